/* hash.c - see hash.h. */
#include "lib/hash.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/hex.h"

#ifdef HF_HASH_BY_OPENSSL

#include <openssl/evp.h>

struct hf_sha256 {
    EVP_MD_CTX *context;
};

struct hf_sha256 *hf_sha256_begin(void)
{
    struct hf_sha256 *hash = hf_calloc(1, sizeof(*hash));

    hash->context = EVP_MD_CTX_new();
    if (hash->context == NULL || EVP_DigestInit_ex(hash->context, EVP_sha256(), NULL) != 1)
        abort();
    return hash;
}

void hf_sha256_add(struct hf_sha256 *hash, const void *bytes, size_t length)
{
    if (EVP_DigestUpdate(hash->context, bytes, length) != 1)
        abort();
}

void hf_sha256_end(struct hf_sha256 *hash, uint8_t digest[HF_SHA256_BYTES])
{
    if (EVP_DigestFinal_ex(hash->context, digest, NULL) != 1)
        abort();
    EVP_MD_CTX_free(hash->context);
    free(hash);
}

void hf_md5_text(const void *bytes, size_t length, char text[HF_MD5_TEXT])
{
    uint8_t digest[HF_MD5_TEXT / 2];

    /* "-fips" asks for MD5 even if the system is in FIPS mode. */
    if (EVP_Q_digest(NULL, "MD5", "-fips", bytes, length, digest, NULL) != 1)
        abort();
    hex_put(text, digest, sizeof(digest));
}

#else

#include <md5.h>
#include <sha2.h>

struct hf_sha256 {
    SHA2_CTX context;
};

struct hf_sha256 *hf_sha256_begin(void)
{
    struct hf_sha256 *hash = hf_calloc(1, sizeof(*hash));

    SHA256Init(&hash->context);
    return hash;
}

void hf_sha256_add(struct hf_sha256 *hash, const void *bytes, size_t length)
{
    SHA256Update(&hash->context, bytes, length);
}

void hf_sha256_end(struct hf_sha256 *hash, uint8_t digest[HF_SHA256_BYTES])
{
    SHA256Final(digest, &hash->context);
    explicit_bzero(hash, sizeof(*hash));
    free(hash);
}

void hf_md5_text(const void *bytes, size_t length, char text[HF_MD5_TEXT])
{
    MD5Data(bytes, length, text);
}

#endif

void hf_sha256_end_text(struct hf_sha256 *hash, char text[HF_SHA256_TEXT])
{
    uint8_t digest[HF_SHA256_BYTES];

    hf_sha256_end(hash, digest);
    hex_put(text, digest, sizeof(digest));
}

void hf_sha256_text(const void *bytes, size_t length, char text[HF_SHA256_TEXT])
{
    struct hf_sha256 *hash = hf_sha256_begin();

    hf_sha256_add(hash, bytes, length);
    hf_sha256_end_text(hash, text);
}
