/* seal.h - encrypts the configuration so that the lock servers cannot read it.
 *
 * A sealed part holds the term in which it was written, the name of the key, and the AES-256-GCM ciphertext.
 * The nodes share their keys with each other.  The newest key encrypts, and older keys still decrypt. */
#ifndef HF_PROTO_COPY_SEAL_H
#define HF_PROTO_COPY_SEAL_H

#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"

enum { SEAL_KEY_BYTES = 32, SEAL_KEYS_MAX = 4 };

struct seal_keys {
    uint8_t keys[SEAL_KEYS_MAX][SEAL_KEY_BYTES]; /* the newest first */
    unsigned count;
};

/* Parses lines of 64 hexadecimal digits.  Anything else is HF_REFUSED. */
struct hf_error *seal_keys_parse(const char *text, struct seal_keys *keys) HF_MUST_CHECK;

/* Appends the sealed part. */
void seal_close(const struct seal_keys *keys, uint64_t term, const void *bytes, size_t length,
                struct hf_buf *out);
/* Appends the plaintext and sets *term.  Returns false if no key decrypts the part. */
bool seal_open(const struct seal_keys *keys, const void *sealed, size_t length, uint64_t *term,
               struct hf_buf *out);

#endif
