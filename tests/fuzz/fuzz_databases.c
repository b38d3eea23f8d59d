/* fuzz_databases.c - libFuzzer target for the answers of MySQL, PostgreSQL and Redis to a check.
 *
 * The first byte of the input selects the check, the second the size of the pieces, and the rest is what the
 * server sends.  Every dialogue must end with a verdict whose reason is printable. */
#include <stdint.h>
#include <stdlib.h>

#include "daemon/checkd/check/protocol.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { WITH_PASSWORD = 4, WITH_ROLE = 8, WITH_TLS = 16 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const enum check_kind kinds[] = {CHECK_MYSQL, CHECK_POSTGRES, CHECK_REDIS, CHECK_MYSQL};
    struct check *check;
    struct protocol_state dialogue;

    if (size < 2)
        return 0;
    check = check_new(kinds[data[0] % HF_ARRAY_LENGTH(kinds)]);
    check->role = (data[0] & WITH_ROLE) != 0 ? ROLE_PRIMARY : ROLE_ANY;
    check->tls = (data[0] & WITH_TLS) != 0;
    protocol_begin(&dialogue, check, &(struct endpoint){0}, 1,
                   &(struct protocol_secrets){(data[0] & WITH_PASSWORD) != 0 ? "secret" : NULL, "nonce"});
    for (size_t at = 2, piece = data[1] + 1U; at < size; at += piece) {
        protocol_take(&dialogue, (const char *)data + at, size - at < piece ? size - at : piece);
        hf_buf_reset(&dialogue.after_tls);
    }
    if (!protocol_take(&dialogue, "", 0))
        abort();
    for (const char *c = dialogue.reason; c != NULL && *c != '\0'; c++)
        if (*c < ' ' || *c > '~')
            abort();
    protocol_clear(&dialogue);
    check_release(check);
    return 0;
}
