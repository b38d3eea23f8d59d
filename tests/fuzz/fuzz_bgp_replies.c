/* fuzz_bgp_replies.c - libFuzzer target: any reply from BIRD or FRR is read without a crash.
 *
 * Links: daemon/guard/bgp_replies.o lib/alloc.o */
#include <stdlib.h>
#include <string.h>

#include "daemon/guard/bgp_replies.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = hf_strndup((const char *)data, size);
    struct bgp_sessions sessions;

    bird_reply_is_complete((const char *)data, size);
    frr_reply_is_complete((const char *)data, size);
    bird_read_sessions(text, size % 2 == 0, &sessions);
    for (size_t i = 0; i < sessions.count; i++)
        if (strpbrk(sessions.names[i], " \n") != NULL) /* The name becomes part of a command. */
            abort();
    bird_read_export(text, 7);
    frr_has_session(text);
    frr_read_export(text, 7);
    free(text);
    return 0;
}
