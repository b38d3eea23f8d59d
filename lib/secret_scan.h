/* secret_scan.h - finds secrets in free text by the syntax around them.  Private to secret.c. */
#ifndef HF_SECRET_SCAN_H
#define HF_SECRET_SCAN_H

#include <stdbool.h>
#include <stddef.h>

typedef void hf_secret_found(void *context, const char *start, size_t length);

/* Reports each secret, from left to right, in linear time.  The secrets do not overlap and are not empty.
 * `previous' is the word that precedes the text, such as the previous argument of a command, or NULL. */
void hf_secret_scan(const char *previous, const char *text, hf_secret_found *found, void *context);
/* Reports the user information and the path of a webhook's URL, which need not have a scheme. */
void hf_secret_scan_url(const char *url, size_t length, hf_secret_found *found, void *context);
/* Whether a name, which may be an option with dashes, indicates a secret value. */
bool hf_secret_scan_name(const char *name, size_t length);

#endif
