/* names.h - addresses of lock servers that were given by name. */
#ifndef GUARDD_NAMES_H
#define GUARDD_NAMES_H

#include "daemon/guardd/config.h"

/* Puts an IP address in place of each name; the name is then whom the server's certificate must name, unless
 * another is given.  While a machine boots names may not be known yet: it waits for so many seconds.
 * HF_FAILED names the one that is not found. */
struct hf_error *guard_config_resolve(struct guard_config *config, unsigned patience) HF_MUST_CHECK;

#endif
