/* scram.h - the client's side of SCRAM-SHA-256 (RFC 5802, RFC 7677), without channel binding.  Pure. */
#ifndef HF_CHECKD_CHECK_SCRAM_H
#define HF_CHECKD_CHECK_SCRAM_H

#include <stdbool.h>
#include <stdint.h>

enum { SCRAM_KEY = 32 };

/* The client's first message; the caller frees.  user may not contain ',' or '='. */
char *scram_first(const char *user, const char *nonce);
/* The answer to the server's first message; the caller frees.  signature is what the server has to send last.
 * NULL if the message is malformed, has a wrong nonce, or asks for so many iterations that other checks would
 * be delayed. */
char *scram_final(const char *user, const char *nonce, const char *password, const char *challenge,
                  uint8_t signature[SCRAM_KEY]);
/* Whether the server's last message has that signature. */
bool scram_verify(const char *message, const uint8_t signature[SCRAM_KEY]);

#endif
