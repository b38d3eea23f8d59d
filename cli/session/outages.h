/* outages.h - finds changes that are meant to keep a resource running, but leave its clients without service.
 *
 * A script may be about to start the servers, or to add the network or the file, so these are never refused.
 */
#ifndef HF_CLI_SESSION_OUTAGES_H
#define HF_CLI_SESSION_OUTAGES_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Prints a warning for each, and returns whether there was one.  before and after are <configuration>
 * elements.  If the configuration is in use here, this machine's networks and the servers are examined too,
 * which can take a few seconds. */
bool outages_warn(const xmlNode *before, const xmlNode *after, bool is_in_use);

#endif
