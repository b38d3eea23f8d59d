/* dead_servers.h - finds a change that would leave a working HAProxy without a server that passes its check.
 */
#ifndef HF_CLI_CONFIG_DEAD_SERVERS_H
#define HF_CLI_CONFIG_DEAD_SERVERS_H

#include <libxml/tree.h>

/* Runs the checks of generated proxies whose servers or check have changed, from this machine.  That can take
 * a few seconds.  Returns a sentence without its full stop, or NULL.  The caller frees the result. */
char *dead_servers_find(const xmlNode *before, const xmlNode *after);
/* The same for two versions of a file.  It only connects to the servers, and finds nothing in other kinds of
 * files. */
char *dead_servers_find_in_file(const char *before, const char *after);

#endif
