/* fuzz_join_token.c - a join token that is accepted can be written and read again without a change. */
#include <string.h>

#include "setup/token.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size), *written = NULL;
    HF_CLEANUP(token_free) struct setup_token token = {0}, again = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = token_read(text, &token);

    if (error != NULL)
        return 0;
    written = token_write(&token);
    if (token_read(written, &again) != NULL || again.role != token.role || again.port != token.port ||
        strcmp(again.secret, token.secret) != 0 || strcmp(again.addresses, token.addresses) != 0)
        abort();
    return 0;
}
