/* acting_user.h - handles CIB_user, with which pcsd runs a command as root on behalf of another user. */
#ifndef HF_CLI_PACEMAKER_ACTING_USER_H
#define HF_CLI_PACEMAKER_ACTING_USER_H

#include <stdbool.h>

/* The daemon applies the ACLs of the process's own user, so a restricted user would gain root's permissions.
 * In that case, this prints a message and returns false. */
bool acting_user_permitted(const char *tool);

#endif
