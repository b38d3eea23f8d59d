/* operation.h - one operation of a resource agent, and its result.
 *
 * The scheduler puts an operation into its graph, the coordinator sends it to a node, and the node passes it
 * to the agent runner.  It returns as part of the result, which is written to the CIB's status.  Each stage
 * fills in its own members, and each protocol carries only those that the receiver needs.
 *
 * An operation created by an initializer or an assignment borrows its strings.  A copied or decoded operation
 * owns them, and needs operation_clear(). */
#ifndef HF_OPERATION_OPERATION_H
#define HF_OPERATION_OPERATION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/wire.h"

/* Exit codes of the OCF resource agent API 1.1, and the two that Pacemaker adds. */
enum runner_ocf {
    RUNNER_OCF_OK = 0,
    RUNNER_OCF_ERROR = 1,
    RUNNER_OCF_INVALID_PARAM = 2,
    RUNNER_OCF_UNIMPLEMENTED = 3,
    RUNNER_OCF_INSUFFICIENT_PRIV = 4,
    RUNNER_OCF_NOT_INSTALLED = 5,
    RUNNER_OCF_NOT_CONFIGURED = 6,
    RUNNER_OCF_NOT_RUNNING = 7,
    RUNNER_OCF_RUNNING_PROMOTED = 8,
    RUNNER_OCF_FAILED_PROMOTED = 9,
    RUNNER_OCF_DEGRADED = 190,
    RUNNER_OCF_DEGRADED_PROMOTED = 191,
    RUNNER_OCF_PENDING = 193,
};

/* What became of an operation: the numbers that Pacemaker writes as op-status. */
enum runner_status {
    RUNNER_PENDING = -1,
    RUNNER_DONE = 0,          /* the agent exited; rc says how */
    RUNNER_CANCELLED = 1,     /* cancelled on request */
    RUNNER_TIMEOUT = 2,       /* killed after its timeout */
    RUNNER_NOT_SUPPORTED = 3, /* the class cannot do this operation */
    RUNNER_ERROR = 4,         /* could not be run, or was killed by a signal */
    RUNNER_ERROR_HARD = 5,
    RUNNER_ERROR_FATAL = 6,
    RUNNER_NOT_INSTALLED = 7, /* no such agent here */
    RUNNER_NOT_CONNECTED = 8, /* the connection to the runner was lost; set by the client */
    RUNNER_INVALID = 9,       /* cannot be done now: limits, shutdown */
};

/* Where a result in the runner's history comes from. */
enum runner_history {
    RUNNER_LAST = 0,     /* the last completed run of this operation and interval */
    RUNNER_FAILURE = 1,  /* the resource's last failure */
    RUNNER_INFLIGHT = 2, /* waiting or running; status RUNNER_PENDING, rc RUNNER_OCF_PENDING */
};

/* Marks a monitor as a fallback: the node detects failures by other means, and then triggers the monitor.  If
 * there are more than a few such monitors, the runner stretches their intervals. */
#define RUNNER_BACKSTOP_PARAM "CRM_meta_backstop"
enum { RUNNER_BACKSTOPS_FEW = 8 };

/* The call id of the start that a change of role, a stop or the probe of a deleted resource follows.
 * The agent does not get it. */
#define RUNNER_START_CALL_PARAM "CRM_meta_start_call_id"

/* The name is without OCF_RESKEY_: "ip", "CRM_meta_timeout". */
struct operation_param {
    const char *name, *value;
};

struct operation {
    /* Set by the scheduler. */
    const char *resource; /* as the history calls it: "db:0" in a unique clone, else "db" */
    const char *task;     /* start, stop, monitor, promote, notify, ... */
    const char *key;      /* db_monitor_10000 */
    const char *class;    /* ocf, lsb, service, systemd, stonith */
    const char *provider; /* "" unless the class is ocf */
    const char *type;
    struct operation_param *params;
    size_t n_params;
    uint32_t interval_ms;    /* 0: once */
    uint32_t timeout_ms;     /* 0: no limit */
    uint32_t start_delay_ms; /* before the first run */
    int32_t target_rc;       /* the exit code for success; -1: unknown, treated as 0 */

    /* Set by the coordinator. */
    const char *transition_key; /* ACTION:TRANSITION:TARGET_RC:UUID */

    /* Set by the node that runs the operation. */
    uint64_t call_id; /* not 0 */
    struct {          /* of the parameters (daemon/sched/digest.h); each may be NULL */
        const char *all;
        const char *restart_list, *restart; /* those whose change needs a restart, if the agent can reload */
        const char *secure_list, *secure;   /* the secret ones, and the digest of the others */
        bool of_start; /* the digests describe the resource's start, not this operation */
    } digests;
    bool no_record;  /* the result is not written into the status */
    bool leased;     /* the resource has requires=lease */
    bool promotable; /* it is an instance of a promotable clone: a lock is for the promoted role */
    bool everywhere; /* an instance of an anonymous clone, which may run on several nodes */
    void *userdata;  /* the runner keeps it unread, and returns it with each result
                        (daemon/node/local/userdata.h) */
    size_t userdata_length;
};

struct operation_result {
    struct operation op; /* the runner returns it without its parameters */
    int32_t rc;          /* an OCF exit code whatever the class */
    enum runner_status status;
    const char *reason;     /* the last ocf-exit-reason: line, or what went wrong; "" if none */
    const char *output;     /* the end of stderr if there was any, else of stdout; cleaned to text */
    int64_t start_time;     /* epoch seconds: when it last ran */
    int64_t rc_change_time; /* epoch seconds: when rc last changed */
    uint32_t exec_ms, queue_ms;
    uint64_t sequence;           /* to be acknowledged to the runner; 0: it need not be */
    enum runner_history history; /* of an entry of the runner's history */
    bool moved;                  /* no agent ran: the guard changed the role by itself */
    bool gated;                  /* a monitor has verified the service gate (proto/runner/gate.h) */
    uint64_t term;               /* of the lock by which it was promoted; 0: none */
};

/* The value of a parameter, or NULL. */
const char *operation_param(const struct operation *op, const char *name);
/* Whether the name has the form CRM_meta_*. */
bool operation_is_meta(const char *name);
/* Whether both have the same resource, task and interval. */
bool operation_same(const struct operation *one, const struct operation *other);
/* Whether it is the probe that reserves the target of a live migration (doc/live-migration.md). */
bool operation_is_reservation(const struct operation *op);
/* Whether this exit code counts as success.  The degraded codes do. */
bool operation_accepts(const struct operation *op, int rc);
/* Whether op is a probe, and the exit code names a state.  That is no failure, even if another state was
 * expected. */
bool operation_probe_found_state(const struct operation *op, int rc);

void operation_copy(struct operation *copy, const struct operation *op);
/* Like operation_copy(), but copies only the parameters that wanted() accepts. */
void operation_copy_with(struct operation *copy, const struct operation *op,
                         bool (*wanted)(const char *name));
/* Frees what it owns, and leaves it empty. */
void operation_clear(struct operation *op);
/* A copy on the heap, for operation_free(). */
struct operation *operation_dup(const struct operation *op);
/* NULL is fine. */
void operation_free(struct operation *op);

/* These modify an operation or result that owns its strings.  They copy their arguments. */
void operation_set(const char **member, const char *text);
void operation_add_param(struct operation *op, const char *name, const char *value);
void operation_clear_params(struct operation *op);

/* Encodes the parameters for all protocols and files: a count, then names and values. */
void operation_put_params(struct hf_buf *out, const struct operation *op);
/* Replaces the parameters that op owns.  An impossible count marks the reader as failed. */
void operation_get_params(struct hf_reader *in, struct operation *op);

/* Builds a result without reason or output, which borrows from op.  time is in epoch seconds. */
struct operation_result operation_result_of(const struct operation *op, int32_t rc, enum runner_status status,
                                            int64_t time);
/* A pending or cancelled operation has not failed. */
bool operation_result_failed(const struct operation_result *result);
void operation_result_copy(struct operation_result *copy, const struct operation_result *result);
void operation_result_clear(struct operation_result *result);

enum operation_state { OPERATION_UNKNOWN, OPERATION_STOPPED, OPERATION_RUNNING, OPERATION_PROMOTED };

/* The state of a resource according to one result.  It is unknown after most failures, and while rc is
 * pending. */
enum operation_state operation_shown_state(const char *task, int rc);

#endif
