/* certificate.h - this machine's host names and TLS certificate. */
#ifndef WEB_CERTIFICATE_H
#define WEB_CERTIFICATE_H

#include "proto/conf/web_conf.h"

/* Returns the configured names and the host's own, separated by spaces. The caller frees the result. */
char *certificate_names(const struct web_config *config);

/* Checks the configured certificate. Without one, creates a self-signed certificate unless the existing one
 * is valid for all names. *fingerprint is the SHA-256 digest as browsers show it, and the caller frees it. */
struct hf_error *certificate_provide(const struct web_config *config, char **fingerprint) HF_MUST_CHECK;

#endif
