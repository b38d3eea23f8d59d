/* control_name.h - the names of a control socket.  Private to control_client.c and control_server.c.
 *
 * libqb listens on an abstract name, which any user can take while the daemon is down.  A daemon that finds
 * its name taken listens on a random substitute, and publishes that in a file that only root can write. */
#ifndef HF_CONTROL_NAME_H
#define HF_CONTROL_NAME_H

#include <stdbool.h>
#include <sys/socket.h>

bool control_name_is_free(const char *name);
/* Finds the process that listens on the name, without waiting for it.  Returns false if none accepts. */
bool control_name_holder(const char *name, struct ucred *holder);
/* Returns the path of the file with the substitute.  The caller frees it. */
char *control_name_path(const char *name);
/* Returns the substitute if a trusted process listens on it, and otherwise NULL.  The caller frees it. */
char *control_name_substitute(const char *name);
/* Whether root or this user listens on the name. */
bool control_name_is_served(const char *name);
/* Whether a process holds the name, but does not handle a connection within that time. */
bool control_name_hangs(const char *name, int timeout_ms);

#endif
