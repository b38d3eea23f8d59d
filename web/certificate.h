/* certificate.h - the names of this machine, and the certificate with which it answers to them. */
#ifndef WEB_CERTIFICATE_H
#define WEB_CERTIFICATE_H

#include "web/core/config.h"

/* The configured ones and the host's own, with blanks between; the caller's. */
char *certificate_names(const struct web_config *config);

/* Checks the one that is given; or makes one that signs itself, unless that of before has all names.
 * *fingerprint: SHA-256, as browsers show it; the caller's. */
struct hf_error *certificate_provide(const struct web_config *config, char **fingerprint) HF_MUST_CHECK;

#endif
