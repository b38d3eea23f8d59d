/* operation.h - one operation of a resource agent, and its result.
 *
 * The scheduler writes an operation into its graph, the coordinator sends it to a node, the node hands it to
 * the agent runner, and it comes back inside its result, which is written into the CIB's status.  Each of
 * them fills in its own members, and each wire carries those that its other end needs.
 *
 * An operation made by an initializer or an assignment borrows its texts.  One that was copied or decoded
 * owns them, and is cleared. */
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
    RUNNER_CANCELLED = 1,     /* somebody asked for it */
    RUNNER_TIMEOUT = 2,       /* killed for being late */
    RUNNER_NOT_SUPPORTED = 3, /* the class cannot do this operation */
    RUNNER_ERROR = 4,         /* could not be run, or was killed by a signal */
    RUNNER_ERROR_HARD = 5,
    RUNNER_ERROR_FATAL = 6,
    RUNNER_NOT_INSTALLED = 7, /* no such agent here */
    RUNNER_NOT_CONNECTED = 8, /* the runner was lost while it ran (its client says so, not the runner) */
    RUNNER_INVALID = 9,       /* cannot be done now: limits, shutdown */
};

/* Where a result in the runner's history comes from. */
enum runner_history {
    RUNNER_LAST = 0,     /* the last completed run of this operation and interval */
    RUNNER_FAILURE = 1,  /* the resource's last failure */
    RUNNER_INFLIGHT = 2, /* waiting or running; status RUNNER_PENDING, rc RUNNER_OCF_PENDING */
};

/* Of a monitor that is only a backstop: the node hears of trouble by other means, and hurries it then.  Where
 * there are more than a few, the runner gives each a turn less often than its interval says. */
#define RUNNER_BACKSTOP_PARAM "CRM_meta_backstop"
enum { RUNNER_BACKSTOPS_FEW = 8 };

/* The name is without OCF_RESKEY_: "ip", "CRM_meta_timeout". */
struct operation_param {
    const char *name, *value;
};

struct operation {
    /* The scheduler decides what is done, */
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
    int32_t target_rc;       /* the exit code that counts as success; -1: unknown, then 0 does */

    /* the coordinator names it, */
    const char *transition_key; /* ACTION:TRANSITION:TARGET_RC:UUID */

    /* and the node that runs it adds the rest. */
    uint64_t call_id; /* not 0 */
    struct {          /* of the parameters (daemon/sched/digest.h); each may be NULL */
        const char *all;
        const char *restart_list, *restart; /* those whose change needs a restart, if the agent can reload */
        const char *secure_list, *secure;   /* the secret ones, and the digest of the others */
        bool of_start;                      /* of what the resource was started with, not of this operation */
    } digests;
    bool no_record;  /* the result is not written into the status */
    bool leased;     /* the resource has requires=lease */
    bool promotable; /* it is an instance of a promotable clone: a lock is for the promoted role */
    bool everywhere; /* it is one of an anonymous clone: it may run on several nodes */
    void *userdata; /* the runner keeps it unread, and returns it with each result (daemon/node/userdata.h) */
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
    uint64_t term;               /* of the lock by which it was promoted; 0: none */
};

/* The value of a parameter, or NULL. */
const char *operation_param(const struct operation *op, const char *name);
/* Whether the parameter of this name is the cluster's word about the operation, CRM_meta_*. */
bool operation_is_meta(const char *name);
/* Whether both have the same resource, task and interval. */
bool operation_same(const struct operation *one, const struct operation *other);
/* Whether this exit code is a success; a degraded one is. */
bool operation_accepts(const struct operation *op, int rc);

void operation_copy(struct operation *copy, const struct operation *op);
/* The same with those parameters only whose names are wanted. */
void operation_copy_with(struct operation *copy, const struct operation *op,
                         bool (*wanted)(const char *name));
/* Frees what it owns, and leaves it empty. */
void operation_clear(struct operation *op);
/* A copy on the heap, for operation_free(). */
struct operation *operation_dup(const struct operation *op);
/* NULL is fine. */
void operation_free(struct operation *op);

/* These change an operation or result that owns its texts; what they are given is copied. */
void operation_set(const char **member, const char *text);
void operation_add_param(struct operation *op, const char *name, const char *value);
void operation_clear_params(struct operation *op);

/* The parameters as every wire and file has them: their number, then names and values. */
void operation_put_params(struct hf_buf *out, const struct operation *op);
/* They replace those that op owns.  Bytes that cannot have so many fail the reader. */
void operation_get_params(struct hf_reader *in, struct operation *op);

/* What came of an operation at a time (epoch seconds), without reason and output.  Borrows from it. */
struct operation_result operation_result_of(const struct operation *op, int32_t rc, enum runner_status status,
                                            int64_t time);
/* What is under way or was cancelled has not failed. */
bool operation_result_failed(const struct operation_result *result);
void operation_result_copy(struct operation_result *copy, const struct operation_result *result);
void operation_result_clear(struct operation_result *result);

#endif
