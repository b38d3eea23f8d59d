/* seal.c - see seal.h. */
#include "proto/copy/seal.h"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <string.h>

#include "lib/wire.h"

enum {
    FORMAT = 1,
    NAME_BYTES = 8,
    NONCE_BYTES = 12,
    TAG_BYTES = 16,
    HEAD = 1 + 8 + NAME_BYTES + NONCE_BYTES
};

struct hf_error *seal_keys_parse(const char *text, struct seal_keys *keys)
{
    *keys = (struct seal_keys){0};
    while (*text != '\0') {
        size_t length = strcspn(text, "\n"), got = 0;
        uint8_t key[SEAL_KEY_BYTES + 1];
        HF_CLEANUP(hf_freep) char *line = hf_asprintf("%.*s", (int)length, text);

        if (length != 2 * (size_t)SEAL_KEY_BYTES ||
            OPENSSL_hexstr2buf_ex(key, sizeof(key), &got, line, '\0') != 1)
            return hf_error_new(HF_REFUSED, "expected lines of %d hexadecimal digits", 2 * SEAL_KEY_BYTES);
        if (keys->count < SEAL_KEYS_MAX)
            memcpy(keys->keys[keys->count++], key, SEAL_KEY_BYTES);
        text += length + (text[length] == '\n');
    }
    return keys->count > 0 ? NULL : hf_error_new(HF_REFUSED, "the file contains no key");
}

static void name_of(const uint8_t key[SEAL_KEY_BYTES], uint8_t name[NAME_BYTES])
{
    uint8_t digest[EVP_MAX_MD_SIZE];

    if (EVP_Digest(key, SEAL_KEY_BYTES, digest, NULL, EVP_sha256(), NULL) != 1)
        abort();
    memcpy(name, digest, NAME_BYTES);
}

/* The header is authenticated too, so an old part cannot be passed off as a new one. */
static bool crypt(bool seals, const uint8_t key[SEAL_KEY_BYTES], const uint8_t *head, const void *from,
                  int length, uint8_t *to, uint8_t tag[TAG_BYTES])
{
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    int done = 0, last = 0;
    bool well =
        context != NULL &&
        EVP_CipherInit_ex2(context, EVP_aes_256_gcm(), key, head + HEAD - NONCE_BYTES, seals, NULL) == 1 &&
        EVP_CipherUpdate(context, NULL, &done, head, HEAD) == 1 &&
        EVP_CipherUpdate(context, to, &done, from, length) == 1;

    if (well && !seals)
        well = EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag) == 1;
    well = well && EVP_CipherFinal_ex(context, to + done, &last) == 1;
    if (well && seals)
        well = EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag) == 1;
    EVP_CIPHER_CTX_free(context);
    return well;
}

void seal_close(const struct seal_keys *keys, uint64_t term, const void *bytes, size_t length,
                struct hf_buf *out)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf part = {0};
    HF_CLEANUP(hf_freep) uint8_t *sealed = hf_calloc(1, length + TAG_BYTES);
    uint8_t name[NAME_BYTES], nonce[NONCE_BYTES];

    name_of(keys->keys[0], name);
    if (RAND_bytes(nonce, sizeof(nonce)) != 1)
        abort();
    hf_put_u8(&part, FORMAT);
    hf_put_u64(&part, term);
    hf_buf_add(&part, name, sizeof(name));
    hf_buf_add(&part, nonce, sizeof(nonce));
    if (!crypt(true, keys->keys[0], (const uint8_t *)part.data, bytes, (int)length, sealed, sealed + length))
        abort();
    hf_buf_add(out, part.data, part.length);
    hf_buf_add(out, sealed, length + TAG_BYTES);
}

bool seal_open(const struct seal_keys *keys, const void *sealed, size_t length, uint64_t *term,
               struct hf_buf *out)
{
    struct hf_reader reader = hf_reader(sealed, length);
    const uint8_t *bytes = sealed;
    unsigned format = hf_get_u8(&reader);

    *term = hf_get_u64(&reader);
    if (format != FORMAT || length < HEAD + TAG_BYTES)
        return false;
    length -= HEAD + TAG_BYTES;
    for (unsigned i = 0; i < keys->count; i++) {
        HF_CLEANUP(hf_freep) uint8_t *opened = hf_calloc(1, length + 1);
        uint8_t name[NAME_BYTES], tag[TAG_BYTES];

        name_of(keys->keys[i], name);
        memcpy(tag, bytes + HEAD + length, TAG_BYTES);
        if (memcmp(name, bytes + 9, NAME_BYTES) != 0 ||
            !crypt(false, keys->keys[i], bytes, bytes + HEAD, (int)length, opened, tag))
            continue;
        hf_buf_add(out, opened, length);
        return true;
    }
    return false;
}
