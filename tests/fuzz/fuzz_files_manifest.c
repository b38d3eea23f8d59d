/* fuzz_files_manifest.c - libFuzzer target: a manifest is either refused, or has safe paths and survives
 * encoding.
 *
 * Links: cli/files/manifest.c libholdfast.a */
#include <stdlib.h>
#include <string.h>

#include "cli/files/manifest.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(manifest_clear) struct manifest first = {0}, second = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf encoded = {0}, again = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = manifest_decode(text, &first);
    struct stamp stamp = stamp_parse(text);

    if (stamp.serial != 0 && strcmp(stamp.text, text) != 0)
        abort();
    if (error != NULL)
        return 0;
    MANIFEST_EACH (entry, &first)
        if (*entry->path != '/' || strstr(entry->path, "/../") != NULL || strchr(entry->digest, '/') != NULL)
            abort();
    hf_error_free(manifest_apply_limits(&first));
    manifest_encode(&first, "", &encoded);
    if (manifest_decode(encoded.data, &second) != NULL)
        abort();
    manifest_encode(&second, "", &again);
    if (strcmp(encoded.data, again.data) != 0)
        abort();
    return 0;
}
