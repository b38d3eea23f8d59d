/* fuzz_seal.c - the input as a list of keys, as a sealed part, and as a text that is sealed and then damaged.
 *
 * Links: libcopyproto.a libholdfast.a */
#include <assert.h>
#include <string.h>

#include "proto/copy/seal.h"
#include "lib/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct seal_keys older = {{{1}}, 1}, both = {{{2}, {1}}, 2}, other = {{{2}}, 1};
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(hf_buf_free) struct hf_buf sealed = {0}, opened = {0};
    struct hf_reader reader = hf_reader(data, size);
    uint64_t term = hf_get_u64(&reader), found;
    size_t place = hf_get_u16(&reader);
    struct seal_keys parsed;

    hf_error_free(seal_keys_parse(text, &parsed));
    assert(parsed.count <= SEAL_KEYS_MAX);
    assert(!seal_open(&both, data, size, &found, &opened));

    seal_close(&older, term, data, size, &sealed);
    assert(seal_open(&both, sealed.data, sealed.length, &found, &opened));
    assert(found == term && opened.length == size && memcmp(hf_buf_text(&opened), data, size) == 0);

    place %= sealed.length;
    assert(!seal_open(&other, sealed.data, sealed.length, &found, &opened));
    assert(!seal_open(&both, sealed.data, place, &found, &opened));
    ((uint8_t *)sealed.data)[place] ^= 1U << term % 8;
    assert(!seal_open(&both, sealed.data, sealed.length, &found, &opened));
    assert(opened.length == size);
    return 0;
}
