/* failing_checks.h - finds an edit that replaces a VIP's working track_check with one that fails. */
#ifndef HF_CLI_CONFIG_FAILING_CHECKS_H
#define HF_CLI_CONFIG_FAILING_CHECKS_H

#include <libxml/tree.h>

/* Tries the checks from this machine.  before and after are <configuration> elements.  Returns a sentence
 * without its full stop, or NULL.  The caller frees the result. */
char *failing_checks_find(const xmlNode *before, const xmlNode *after);

#endif
