/* safety_net.h - finishes a command's last step even if the command is killed, for example with its terminal.
 */
#ifndef HF_CLI_COMMANDS_SAFETY_NET_H
#define HF_CLI_COMMANDS_SAFETY_NET_H

#include <sys/types.h>

#include "cli/session/session.h"

struct safety_net {
    pid_t pid; /* -1 if there is none */
    int fd;
};

typedef struct hf_error *safety_net_step(struct session *session, void *context);

/* Starts a process that takes the step, in a session of its own, if this process ends before
 * safety_net_remove(). */
struct safety_net safety_net_spread(const struct session *session, safety_net_step *step, void *context);
void safety_net_remove(struct safety_net net);
/* Has the step taken now, and waits until it has succeeded or was given up. */
void safety_net_use(struct safety_net net);

#endif
