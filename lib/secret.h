/* secret.h - recognises secrets and keeps them out of records, logs and output.
 *
 * Pure.  A value is secret if its name refers to a password, passphrase, secret, credential, token, key or
 * SNMP community, or if the agent's meta-data marks the parameter as private.  The name of a file or program
 * that provides a secret is not secret. */
#ifndef HF_SECRET_H
#define HF_SECRET_H

#include <stdbool.h>

#include "lib/buf.h"

#define HF_SECRET_MASK "******"
/* Replaces the digest of parameters that the reader may not see.  It matches any digest. */
#define HF_SECRET_DIGEST "hidden"

/* Whether a value with this name is secret. */
bool hf_secret_name(const char *name);
/* Returns a copy of any text (a log, a command, XML, JSON) with its secrets masked.  The caller frees it.
 * The recognised forms are NAME=VALUE, --NAME VALUE, set NAME VALUE, <nvpair name= value=>, "NAME": "VALUE",
 * NAME: VALUE in a file, a URL's password, -u USER:PASSWORD, HTTP headers with credentials, and "password
 * VALUE" in a load balancer's database check.  hf_log(), hf_print_message() and every hf_writer call this
 * function. */
char *hf_secret_masked(const char *text);
/* Returns a webhook's URL with only its scheme, host and port visible.  The caller frees it. */
char *hf_secret_masked_url(const char *url);
/* Whether hf_secret_masked() would change the text. */
bool hf_secret_occurs(const char *text);
/* Appends a command's words, masked and separated by spaces.  A value may contain spaces. */
void hf_secret_put_words(struct hf_buf *out, int count, char *const *words);
/* Returns a NULL-terminated copy of argv in one block, which the caller frees.  Overwrites all values in the
 * original, which ps shows, because a name alone does not tell whether an agent marks it as private. */
char **hf_secret_take_words(int count, char **words);
/* Masks every occurrence of value in text, in place.  Values under four bytes are ignored to avoid false
 * matches. */
void hf_secret_erase(char *text, const char *value);
/* The same for a parameter of the program that printed the text: the whole value if the name indicates a
 * secret, and otherwise the secrets within the value, such as the password in a URL.  text and value may be
 * NULL. */
void hf_secret_erase_parameter(char *text, const char *name, const char *value);

#endif
