/* validity.h - the rules for values, which are the same whichever command or file sets them.
 *
 * Only new values are checked, so an old fault does not block other changes.  --force overrides these rules.
 */
#ifndef HF_CLI_CONFIG_VALIDITY_H
#define HF_CLI_CONFIG_VALIDITY_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/error.h"

/* before and after are <configuration> elements.  With is_local, they describe the cluster of this machine.
 * cib has the status, or is NULL. */
struct hf_error *validity_check(const xmlNode *before, const xmlNode *after, bool is_local,
                                const xmlNode *cib) HF_MUST_CHECK;
/* Whether validity_check() would use the status. */
bool validity_needs_status(const xmlNode *before, const xmlNode *after);
/* Checks one parameter of ocf:holdfast:haproxy.  Returns HF_USAGE if the value is invalid. */
struct hf_error *validity_of_haproxy(const char *name, const char *value) HF_MUST_CHECK;

#endif
