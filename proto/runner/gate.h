/* gate.h - the agreement between holdfastd, the agent runner and holdfast-gate about gated resources.  Pure.
 *
 * The runner does not execute the agent of a gated resource, but
 *
 *   holdfast-gate STEP unit|agent RESOURCE TOKEN AGENT ARGUMENT... */
#ifndef HF_PROTO_RUNNER_GATE_H
#define HF_PROTO_RUNNER_GATE_H

#include "daemon/operation/operation.h"

/* The scheduler sets the first parameter to "true" for a gated resource.  holdfastd adds the second while it
 * owns the resource's lock. */
#define GATE_PARAM "CRM_meta_gated"
#define GATE_TOKEN_PARAM "CRM_meta_lease_token"

/* The whole exit reason of a successful monitor that found the resource inside its gate.  An older runner
 * never sends it, because it does not use holdfast-gate. */
#define GATE_VERIFIED "holdfast-gate=verified"
/* The exit reason contains this mark if a monitor found the resource behind a gate that will not open again.
 */
#define GATE_INTERRUPTED "holdfast-gate=interrupted"

/* A guard that restarts gets a new token without an interruption of the lease.  If the lease has lasted since
 * the start or promotion, agents find its current token in this environment variable. */
#define GATE_TOKEN_VARIABLE "HOLDFAST_GATE_TOKEN"
/* Tells holdfast-systemd the slice for the unit. */
#define GATE_SLICE_VARIABLE "HOLDFAST_SLICE"
#define GATE_PARENT_SLICE "holdfast.slice"
/* With that variable, a monitor of holdfast-systemd exits with this code while the unit is being restarted.
 */
enum { GATE_UNIT_RESTARTING = RUNNER_OCF_PENDING };
/* The name of the service that closes a standing gate begins with this. */
#define GATE_SERVICE_PREFIX "holdfast-gate-"

enum { GATE_ARGUMENTS = 4 }; /* before the agent */

enum gate_step {
    GATE_NONE,          /* the agent is run directly */
    GATE_START,         /* bind a new gate to the lease */
    GATE_START_REPLICA, /* create a gate that needs no lease yet */
    GATE_START_OUTSIDE, /* the resource is no longer gated; remove what is left of its gate */
    GATE_PROMOTE,       /* bind the gate to the lease */
    GATE_DEMOTE,        /* release the gate from the lease after the action has succeeded */
    GATE_STOP,          /* remove the gate after the action has succeeded */
    GATE_PROBE,         /* also check that the machine supports gates */
    GATE_MONITOR,       /* also verify the gate */
    GATE_MONITOR_PROMOTABLE,
    GATE_MONITOR_REMNANT, /* a monitor or probe of an instance that has lost gated=true since its start */
    GATE_ENTER,           /* only run the action in the cgroup */
};

/* has_gate says that the resource's record exists, which it does from a gated start until the stop. */
enum gate_step gate_step_for(const struct operation *call, bool has_gate);
const char *gate_step_name(enum gate_step step);
/* Returns GATE_NONE for an unknown name. */
enum gate_step gate_step_parse(const char *name);

/* The caller frees these results. */
char *gate_record_path(const char *resource);
char *gate_slice(const char *resource);
char *gate_service(const char *resource);

#endif
