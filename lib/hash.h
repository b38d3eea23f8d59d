/* hash.h - SHA-256 and MD5.
 *
 * They come from libmd where it is installed, because loading libcrypto slows down every command.  Otherwise
 * (HF_HASH_BY_OPENSSL) they come from libcrypto.  Link with $(MD_LIBS). */
#ifndef HF_HASH_H
#define HF_HASH_H

#include <stddef.h>
#include <stdint.h>

/* A digest as text is in lower-case hexadecimal, with a terminating NUL. */
enum { HF_SHA256_BYTES = 32, HF_SHA256_TEXT = 65, HF_MD5_TEXT = 33 };

struct hf_sha256;

struct hf_sha256 *hf_sha256_begin(void);
void hf_sha256_add(struct hf_sha256 *hash, const void *bytes, size_t length);
/* Both erase and free the hash. */
void hf_sha256_end(struct hf_sha256 *hash, uint8_t digest[HF_SHA256_BYTES]);
void hf_sha256_end_text(struct hf_sha256 *hash, char text[HF_SHA256_TEXT]);

void hf_sha256_text(const void *bytes, size_t length, char text[HF_SHA256_TEXT]);
/* For fingerprints only: MD5 does not resist an attacker. */
void hf_md5_text(const void *bytes, size_t length, char text[HF_MD5_TEXT]);

#endif
