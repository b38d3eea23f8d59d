/* stray_listeners.h - finds a port that HAProxy opens only on addresses which do not exist. */
#ifndef HF_CLI_CHECK_STRAY_LISTENERS_H
#define HF_CLI_CHECK_STRAY_LISTENERS_H

#include <libxml/tree.h>

/* listeners is a list of HOST:PORT.  Returns one whose port is bound to no wildcard, and to no address of
 * this machine or of a resource; or NULL.  cib is any element.  The caller frees the result. */
char *stray_listener_find(const char *listeners, const xmlNode *cib);

#endif
