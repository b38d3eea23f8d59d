/* secret.h - what a secret is, and how it is kept out of what is recorded, logged and printed.
 *
 * The one rule: a value is secret if its name speaks of a password, passphrase, secret, credential, token,
 * key or SNMP community, or if the agent's own meta-data calls the parameter private.  The name of a file or
 * program that has the secret is none.  Pure. */
#ifndef HF_SECRET_H
#define HF_SECRET_H

#include <stdbool.h>

#include "lib/buf.h"

#define HF_SECRET_MASK "******"
/* Stands for the digest of parameters that the reader may not see: equal to any. */
#define HF_SECRET_DIGEST "hidden"

/* By its name. */
bool hf_secret_name(const char *name);
/* A copy of any text (a log, a command, XML, JSON) with the values of such names masked: NAME=VALUE, --NAME
 * VALUE, set NAME VALUE, <nvpair name= value=>, "NAME": "VALUE", NAME: VALUE at the start of a line, what
 * stands before @ in a URL, and "password VALUE" in a database check of the load balancer.  The caller's. */
char *hf_secret_masked(const char *text);
/* The words of a command with a blank between them, masked; here a value may have blanks. */
void hf_secret_put_words(struct hf_buf *out, int count, char *const *words);
/* A copy of a process's own arguments, NULL behind the last (the caller's, one block).  In the original,
 * which ps shows, values are overwritten: all of them, for a name need not tell that an agent calls it
 * private. */
char **hf_secret_take_words(int count, char **words);
/* Replaces a known secret wherever it stands in text, which is changed in place; one of less than four bytes
 * would hide what is none, and stays. */
void hf_secret_erase(char *text, const char *value);

#endif
