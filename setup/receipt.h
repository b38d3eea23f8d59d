/* receipt.h - records the tokens with which this machine has joined, so that `holdfast join' can be repeated.
 *
 * A receipt contains the id of the token's key, not its secret. doc/internals/protocol.md describes the
 * file. */
#ifndef SETUP_RECEIPT_H
#define SETUP_RECEIPT_H

#include "setup/token.h"

/* The receipt is valid only while the file at `proof' exists: guard.conf, or the arbiter's key file. */
struct hf_error *receipt_add(const struct setup_token *token, const char *cluster,
                             const char *proof) HF_MUST_CHECK;
/* Returns the cluster that this machine joined with the token, or NULL. The caller frees the result. */
char *receipt_find(const struct setup_token *token);
/* The same for the text of the file, which is overwritten. NULL stands for a missing file. */
char *receipt_find_in(char *text, const struct setup_token *token);

#endif
