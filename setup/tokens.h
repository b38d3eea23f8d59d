/* tokens.h - the tokens that this machine has issued, in a file that lasts until the next boot.
 *
 * `holdfast setup' adds tokens, and holdfast-join reads the file for each request. Used and expired tokens
 * are kept, so that a joiner can be told why its token is rejected. */
#ifndef SETUP_TOKENS_H
#define SETUP_TOKENS_H

#include "setup/token.h"

#define TOKEN_REKEY "=key" /* a value of `replaced': the arbiter gets a new key */

enum { TOKENS_MAX = 64, TOKEN_SECONDS = 3600, TOKEN_PLACE_MAX = 512 };

struct given_token {
    char secret[TOKEN_SECRET + 1];
    struct lock_key key;
    enum setup_role role;
    int64_t until;                  /* CLOCK_BOOTTIME, s */
    char user[FRAME_NAME_MAX + 1];  /* the machine that used it, or "" */
    char replaced[TOKEN_PLACE_MAX]; /* the node to replace, a new arbiter's addresses, or "" */
};

struct given_tokens {
    uint32_t port;
    struct given_token list[TOKENS_MAX];
    size_t count;
};

int64_t tokens_now(void);
bool token_is_open(const struct given_token *token, int64_t now);
/* The list is empty if the file does not exist. */
void tokens_load(struct given_tokens *tokens);
struct hf_error *tokens_save(const struct given_tokens *tokens) HF_MUST_CHECK;
/* Returns an open token with this role and `replaced', after skipping `skip' matches, or else a new token.
 * The result is borrowed. */
struct given_token *tokens_give(struct given_tokens *tokens, enum setup_role role, const char *replaced,
                                int skip);
/* The token whose key has this id, or NULL.  Borrowed. */
const struct given_token *tokens_find(const struct given_tokens *tokens, const char *key_id);
/* Removes the record of which machines have joined in this role. */
struct hf_error *tokens_forget_used(enum setup_role role) HF_MUST_CHECK;
/* Marks one as used. */
struct hf_error *tokens_use(const char *key_id, const char *user) HF_MUST_CHECK;

#endif
