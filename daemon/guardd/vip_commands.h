/* vip_commands.h - the commands that holdfast-vip and the VIP agent both give to the local guard.
 *
 * Each returns an OCF exit code.  This module must need no library but libc, so that the agent starts fast.
 */
#ifndef GUARDD_VIP_COMMANDS_H
#define GUARDD_VIP_COMMANDS_H

#include "proto/guard/protocol.h"

/* OCF 1.1, "Exit status codes" */
enum {
    OCF_SUCCESS = 0,
    OCF_ERR_GENERIC = 1,
    OCF_ERR_ARGS = 2,
    OCF_ERR_UNIMPLEMENTED = 3,
    OCF_ERR_INSTALLED = 5,
    OCF_ERR_CONFIGURED = 6,
    OCF_NOT_RUNNING = 7,
    OCF_RUNNING_PROMOTED = 8,
    OCF_FAILED_PROMOTED = 9,
    OCF_DEGRADED = 190,
    OCF_DEGRADED_PROMOTED = 191,
};

/* What a command would have printed. */
struct vip_outcome {
    char *message; /* the last one, or NULL; the caller frees it */
    int weight;    /* from vip_monitor(): what to add to the promotion score */
};

struct vip_command {
    const char *socket;    /* NULL: GUARD_SOCKET */
    const char *successor; /* or NULL */
    int timeout_ms;
    bool json;
    const char *id;
    char **words; /* the arguments after the id */
    int count;
    struct vip_outcome *outcome; /* NULL: the command prints */
};

/* Reports and frees the error, and returns code. */
int vip_complain(const struct vip_command *command, int code, struct hf_error *error);
int vip_give_order(const struct vip_command *command, struct guard_frame *frame);

/* The words are NAME=VALUE for these three.  vip_check() finds the errors that apply to every node, and
 * vip_validate() also examines this node. */
int vip_check(const struct vip_command *command);
int vip_validate(const struct vip_command *command);
int vip_start(const struct vip_command *command);
/* Like vip_start(), unless no interface has the VIP's network.  The guard then keeps watching the last one,
 * whose address may return. */
int vip_find_interface(const struct vip_command *command);

int vip_stop(const struct vip_command *command);
int vip_promote(const struct vip_command *command);
/* The words are further VIPs to demote, as ID=NODE.  The exit code is that of the first VIP. */
int vip_demote(const struct vip_command *command);
int vip_monitor(const struct vip_command *command);

#endif
