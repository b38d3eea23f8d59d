/* fuzz_ipvs.c - libFuzzer target for IPVS statements and check dialogues.
 *
 * A statement must be parsed or refused with a message, and its checks must survive printing and parsing
 * again.  Any answer from a server must give at most one verdict and stay within the buffer limit.
 *
 * The input is a statement, a zero byte, a byte that sets the size of the pieces, and the server's answer.
 *
 * Links: libipvs.a libcheckdproto.a libholdfast.a */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/check/agent.h"
#include "daemon/checkd/check/protocol.h"
#include "daemon/checkd/service/service.h"
#include "lib/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { CHECKS_MOST = 4 };

static void written_again(const struct check *check)
{
    HF_CLEANUP(hf_freep) char *text = check_text(check);
    HF_CLEANUP(hf_freep) char *statement = hf_asprintf("10.0.0.1:80 to 10.0.0.2 check %s", text);
    struct service *service;
    struct hf_error *error = service_parse(statement, &service);

    if (error != NULL)
        abort();

    HF_CLEANUP(hf_freep) char *again = check_text(service->servers[0].check);

    if (strcmp(text, again) != 0)
        abort();
    service_free(service);
}

static void talk(const struct check *check, const struct endpoint *at, const uint8_t *answer, size_t length)
{
    struct protocol_state dialogue;
    size_t piece = length == 0 ? 1 : answer[0] + 1U;

    if (check->kind == CHECK_NONE || check->kind == CHECK_FILE || check_runs_command(check))
        return;
    protocol_begin(&dialogue, check, at, 0x4142, &(struct protocol_secrets){check->password, "nonce"});
    for (size_t from = 1; from < length && !dialogue.judged; from += piece) {
        size_t part = length - from < piece ? length - from : piece;
        char *copy = hf_memdup(answer + from, part); /* lets ASan detect reads past the end */

        protocol_take(&dialogue, copy, part);
        free(copy);
    }
    protocol_take(&dialogue, "", 0);
    if (dialogue.in.length > PROTOCOL_KEEPS + 0x10000 || (dialogue.reason != NULL && !dialogue.judged))
        abort();
    if (check->kind == CHECK_AGENT && dialogue.reason != NULL)
        agent_hear(&(struct agent_state){0}, dialogue.reason);
    protocol_clear(&dialogue);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = memchr(data, 0, size);
    size_t length = end == NULL ? size : (size_t)(end - data);
    HF_CLEANUP(hf_freep) char *statement = hf_strndup((const char *)data, length);
    struct service *service;
    struct hf_error *error = service_parse(statement, &service);

    if ((error == NULL) == (service == NULL) || (error != NULL && *hf_error_text(error) == '\0'))
        abort();
    for (size_t i = 0; service != NULL && i < service->count && i < CHECKS_MOST; i++) {
        const struct check *check = service->servers[i].check;

        written_again(check);
        if (end != NULL)
            talk(check, &service->servers[i].at, end + 1, size - length - 1);
        if (check->agent != NULL)
            talk(check->agent, &service->servers[i].at, end == NULL ? data : end + 1,
                 end == NULL ? 0 : size - length - 1);
    }
    hf_error_free(error);
    service_free(service);
    return 0;
}
