/* gate_namespace.h - the gate's hooks that belong to the network namespace instead of an interface.
 *
 * They cover an interface from the moment it exists, even if the guard is frozen or dead.  Each is a pinned
 * BPF link, which outlives the process.  These functions can take tens of milliseconds. */
#ifndef GUARDD_GATE_NAMESPACE_H
#define GUARDD_GATE_NAMESPACE_H

#include "daemon/guardd/gate.h"

enum gate_namespace_hook {
    GATE_HOOK_SOCKET,    /* refuses new connections to a shut VIP without layer 2, and to its probe port */
    GATE_HOOK_NETFILTER, /* drops all IP packets of a shut VIP without layer 2; needs Linux 6.4 with BTF */
};

/* Attaches the hook, and then removes that of an earlier guard. */
struct hf_error *gate_namespace_attach(const struct gate *gate, enum gate_namespace_hook hook) HF_MUST_CHECK;
/* Also removes that of an earlier guard.  A missing hook is not an error. */
void gate_namespace_detach(const struct gate *gate, enum gate_namespace_hook hook);
/* Whether the socket hook of this guard or an earlier one exists. */
bool gate_namespace_is_used(const struct gate *gate);

#endif
