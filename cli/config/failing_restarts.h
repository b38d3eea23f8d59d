/* failing_restarts.h - finds a change that restarts a working proxy with parameters that it cannot start
 * with. */
#ifndef HF_CLI_CONFIG_FAILING_RESTARTS_H
#define HF_CLI_CONFIG_FAILING_RESTARTS_H

#include <libxml/tree.h>

/* Has the agents of the proxies that run on this machine test their new parameters, which only root can do.
 * before and after are <configuration> elements.  Returns a sentence without its full stop, or NULL.  The
 * caller frees the result. */
char *failing_restarts_find(const xmlNode *before, const xmlNode *after);

#endif
