/* token.h - the token that `holdfast setup' prints and `holdfast join' takes. It is a single shell word.
 *
 *   node@192.0.2.1,fd77::1/7kqm3-xw9p2-fd8hn-t4yzc
 *   arbiter@192.0.2.1+7500/...    with a port other than SETUP_PORT
 *
 * This module is pure. The secret avoids characters that are easily confused. Its last character is a
 * checksum, which distinguishes a typing mistake from a used token. */
#ifndef SETUP_TOKEN_H
#define SETUP_TOKEN_H

#include "proto/lock/key.h"

enum {
    SETUP_PORT = 7434,
    TOKEN_SECRET = 20, /* characters: 95 bits and the checksum */
};

enum setup_role { SETUP_NODE, SETUP_ARBITER };

struct setup_token {
    enum setup_role role;
    char *addresses; /* of the listening node, comma-separated */
    uint32_t port;
    char secret[TOKEN_SECRET + 1]; /* without the dashes */
};

/* The word for a role, "node" or "arbiter". */
const char *setup_role_name(enum setup_role role);
/* HF_REFUSED unless a token that was issued for this role is used for the role with that name. */
struct hf_error *token_check_role(enum setup_role issued, const char *used) HF_MUST_CHECK;
void token_secret_new(char secret[TOKEN_SECRET + 1]);
/* The caller frees the result. */
char *token_write(const struct setup_token *token);
/* Returns HF_USAGE for a malformed token. Accepts upper case, spaces and missing dashes. */
struct hf_error *token_read(const char *text, struct setup_token *token) HF_MUST_CHECK;
void token_free(struct setup_token *token);
/* Derives the connection's key from the secret. */
void token_key(const char *secret, struct lock_key *key);

#endif
