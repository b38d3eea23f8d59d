/* tokens.h - the tokens that this machine has given out: a file that ends with the machine's run.
 *
 * `holdfast setup' adds to it, holdfast-joind reads it for each question.  Used and old ones stay, so that
 * who comes with one hears what is wrong with it. */
#ifndef SETUP_TOKENS_H
#define SETUP_TOKENS_H

#include "setup/token.h"

#define TOKEN_REKEY "=key" /* in the place of a host: the arbiter gets another key */

enum { TOKENS_MAX = 64, TOKEN_SECONDS = 3600, TOKEN_PLACE_MAX = 512 };

struct given_token {
    char secret[TOKEN_SECRET + 1];
    struct lock_key key;
    enum setup_role role;
    int64_t until;                  /* CLOCK_BOOTTIME, s */
    char user[FRAME_NAME_MAX + 1];  /* who used it; "" for nobody yet */
    char replaced[TOKEN_PLACE_MAX]; /* the node whose place it is for, or a new arbiter's addresses; or "" */
};

struct given_tokens {
    uint32_t port;
    struct given_token list[TOKENS_MAX];
    size_t count;
};

int64_t tokens_now(void);
bool token_is_open(const struct given_token *token, int64_t now);
/* None if there is no file. */
void tokens_load(struct given_tokens *tokens);
struct hf_error *tokens_save(const struct given_tokens *tokens) HF_MUST_CHECK;
/* An open one of this role and for this node's place, the skip-th; else a new one.  Borrowed. */
struct given_token *tokens_give(struct given_tokens *tokens, enum setup_role role, const char *replaced,
                                int skip);
/* Marks one as used. */
struct hf_error *tokens_use(const char *key_id, const char *user) HF_MUST_CHECK;

#endif
