/* fuzz_delays.c - a record of delays from any bytes. Writing and reading it again changes nothing, and the
 * advised lease is longer than the current one.
 *
 * Links: proto/delays.o lib/buf.o lib/utf8.o lib/alloc.o */
#include <stdlib.h>
#include <string.h>

#include "proto/delays.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(delays_clear) struct delays record = {0}, again = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf first = {0}, second = {0};

    delays_parse(&record, text);
    delays_write(&record, &first);
    delays_parse(&again, first.data);
    delays_write(&again, &second);
    if (strcmp(first.data, second.data) != 0)
        abort();
    for (enum delay_kind kind = 0; kind < DELAY_KINDS; kind++) {
        struct delay_summary summary = delays_summarize(&record, kind, 300, 20815);

        if (summary.coverable > summary.excessive ||
            (summary.coverable > 0) != (summary.advised_lease_ms > 300))
            abort();
    }
    delays_expire(&record, 20815);
    return 0;
}
