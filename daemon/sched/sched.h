/* sched.h - the scheduler: CIB and time in, transition graph, scores and reasons out.
 *
 * A pure function.  No clock, file, socket or global; everything of one run is in one arena which goes with
 * sched_output_free().  Policy is Pacemaker's, as its documentation and recorded cases have it; the CIB may
 * be in any schema version (old option names and shapes are brought up to date on a private copy). */
#ifndef HF_SCHED_SCHED_H
#define HF_SCHED_SCHED_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/sched/graph.h"
#include "daemon/sched/status.h"
#include "lib/buf.h"
#include "lib/error.h"

enum { SCHED_LOST_MAX = 32, SCHED_SILENT_TEXT = SCHED_LOST_MAX * sizeof("4294967295 ") };
#define SCHED_NO_END INT64_MAX /* a wait for a lost node that only its return or an operator ends */

/* A machine that is not heard, and for how long, by a clock that nobody sets. */
struct sched_lost {
    int64_t node; /* its id */
    int64_t ms;
};

struct sched_input {
    int64_t now;           /* epoch seconds; must be given */
    int utc_offset;        /* seconds east of UTC: for date specifications and times without a zone */
    int transition_id;     /* the number that the graph gets */
    bool under_way;        /* pending operations will end, and count as steps that are still to be done */
    bool probes_first;     /* the coordinator's rules for probes and sick nodes, not Pacemaker's */
    bool status_only;      /* unpack and stop: no decisions, an empty graph; for `holdfast status` */
    bool frozen;           /* nothing is started, and what runs goes on, whatever no-quorum-policy is */
    bool steady;           /* what runs stays unless something is against it: nothing moves for balance alone */
    bool sanitized;        /* secrets may be masked: a change in these alone is none; for simulate */
    bool all_features;     /* also schedule what a cluster cannot run (daemon/cib/support.h); for simulate */
    bool executes;         /* a cluster will carry out the graph, so the status never implies all_features */
    bool show_utilization; /* the text has capacities and remainders */
    bool show_scores;      /* record scores and reasons (costs time and memory) */
    struct sched_lost lost[SCHED_LOST_MAX]; /* of others only the CIB says since when */
    int n_lost;
    char silent[SCHED_SILENT_TEXT]; /* ids of nodes whose holdfastd does not answer, separated by spaces */
    bool lease_terms;           /* for sched_lease_terms() */
    bool records_losses;        /* with status_only: the output is for sched_record_loss() */
    const char *rehearsed_loss; /* decide as if this node had just become unreachable; or NULL */
    const char *unreachable;    /* ids of nodes, separated by spaces; affects only what status shows; or NULL */
};

enum sched_score_kind {
    SCHED_ALLOCATION,  /* what a resource thinks of a node, at one stage of the decision */
    SCHED_PROMOTION,   /* how much an instance is to be promoted */
    SCHED_CAPACITY,    /* what a node has: all of it ("Original") or what is left ("Remaining") */
    SCHED_UTILIZATION, /* what a resource takes of the node it goes to */
};

/* One line of `simulate -s -U`. */
struct sched_score {
    enum sched_score_kind kind;
    const char *stage;    /* where it was noted, in crm_simulate's words: "pcmk__clone_assign", "Original" */
    const char *resource; /* instance name; NULL for a capacity */
    const char *node;     /* NULL: the instance is nowhere */
    int score;            /* of the first two kinds; INFINITY is 1000000 */
    const struct operation_param *amounts; /* of the other two */
    int n_amounts;
};

/* An instance of a promotable clone and its chances, on the node that it is assigned to. */
struct sched_promotion {
    const char *resource;                 /* as the history and its agent know it */
    const char *class_, *provider, *type; /* provider may be NULL */
    const char *node;
    int score;     /* negative: it must not be promoted there now */
    bool promoted; /* it is to be */
    bool active;   /* it is there already */
    bool has_fault; /* a VIP or its sync group has a fault there, or would serve nobody */
    bool owns;      /* it is promoted now */
    bool is_ready;  /* a VIP lacks no proxy or service there */
    bool cannot_serve; /* a VIP is banned there, or would lack a proxy, a service, or servers that the owner has */
    bool is_portable; /* it could leave without the node's daemon: it follows proxies, or only gated services follow it */
    int followers;  /* how many those services are */
};

/* What kind of cause it is: one that comes earlier here is told first, whatever the scores are. */
enum sched_rank {
    SCHED_RANK_WANTED,  /* somebody said that it is to be so */
    SCHED_RANK_LEFT,    /* maintenance, not managed, blocked: nothing is done to it */
    SCHED_RANK_QUORUM,  /* this partition may not decide */
    SCHED_RANK_TICKET,  /* another site has it */
    SCHED_RANK_FENCING, /* a node must be fenced first */
    SCHED_RANK_FAILURE, /* it was tried, and failed */
    SCHED_RANK_FOLLOWS, /* something else does not run */
    SCHED_RANK_MOVED,   /* left by a move or a ban */
    SCHED_RANK_NODE,    /* standby, maintenance, health */
    SCHED_RANK_RULE,    /* constraints, capacity, limits */
    SCHED_RANK_AWAY,    /* the node is not there */
    SCHED_RANK_SCORE,   /* what only weighs */
};

/* The kind of a reason's root cause.  Programs decide by this code, never by the reason's text. */
enum sched_cause {
    SCHED_CAUSE_OTHER,     /* scores, capacity, limits, or no known reason */
    SCHED_CAUSE_DISABLED,  /* target-role or stop-all-resources, or the resource was deleted */
    SCHED_CAUSE_UNMANAGED, /* is-managed=false, or the resource or the cluster is in maintenance */
    SCHED_CAUSE_NO_DEVICE, /* fencing is enabled without a fence device */
    SCHED_CAUSE_FAILED,    /* an operation failed */
    SCHED_CAUSE_BLOCKED,   /* a failure that needs a cleanup before anything else happens */
    SCHED_CAUSE_VIP_FAULT, /* the node's guard cannot serve the VIP */
    SCHED_CAUSE_NO_QUORUM,
    SCHED_CAUSE_TICKET,
    SCHED_CAUSE_MOVED,       /* resource move or ban */
    SCHED_CAUSE_CONSTRAINT,  /* any other constraint */
    SCHED_CAUSE_FENCING,     /* the node must be fenced first */
    SCHED_CAUSE_TAKEOVER,    /* the resource may still run on an unreachable node; the wait ends by itself */
    SCHED_CAUSE_NODE_ABSENT, /* the node or its holdfastd is gone, and its resources are not taken over */
    SCHED_CAUSE_NODE_OFFLINE,
    SCHED_CAUSE_NODE_JOINING,
    SCHED_CAUSE_NODE_SHUTDOWN,
    SCHED_CAUSE_NODE_STANDBY,
    SCHED_CAUSE_NODE_MAINTENANCE,
    SCHED_CAUSE_NODE_UNHEALTHY,
    SCHED_CAUSE_UNSUPPORTED, /* the resource needs a feature that Holdfast lacks */
    SCHED_CAUSE_CLONE_MAX,   /* the clone has as many instances as it may */
};

/* One cause behind a decision. */
struct sched_reason {
    const char *resource;
    const char *node;   /* NULL: for all nodes */
    int score;          /* what it contributes, +-1000000 for must and must not */
    const char *cause;  /* plain words: "constraint loc-1 prefers n1", "failed there 3 times, ..." */
    const char *id;     /* the id of the XML element behind it, or NULL */
    const char *remedy; /* the holdfast command that changes it, or NULL */
    bool remedy_corrects; /* the remedy for a failure removes its cause, unlike a cleanup */
    bool remedy_deletes;  /* it deletes a constraint that may be there for a good reason */
    enum sched_rank rank;
    const char *on;   /* the resource that it has to be with, or NULL */
    bool on_promoted; /* and where that is promoted */
    /* The root cause.  With SCHED_RANK_FOLLOWS, these describe the end of the chain of dependencies. */
    enum sched_cause kind;
    const char *root_resource; /* its id as configured; NULL if the cause is a node or the whole cluster */
    const char *root_node;     /* NULL if the cause applies to all nodes */
};

enum sched_trouble_kind {
    SCHED_TROUBLE_STOPPED,
    SCHED_TROUBLE_NOT_PROMOTED,  /* instances run, but none is promoted */
    SCHED_TROUBLE_NOT_PREFERRED, /* it runs or is promoted, but not on its preferred node */
    SCHED_TROUBLE_NO_INSTANCE,   /* a clone runs, but not on every online node */
    SCHED_TROUBLE_BLOCKED,       /* it may be running, and a failure blocks all actions */
    SCHED_TROUBLE_AWAITS_FENCING,
    SCHED_TROUBLE_AWAITS_TAKEOVER, /* it may still run on a lost node */
    SCHED_TROUBLE_UNMONITORED,     /* it stays on a node that left or whose holdfastd is gone */
};

/* A resource that does not run, or not where it is wanted. */
struct sched_trouble {
    const char *resource;
    enum sched_trouble_kind kind;
    const char *what; /* for display: "stopped", "not on n1", "promoted nowhere" */
    const char *node; /* the (first) node that it is missing from or held on, or NULL */
    struct sched_reason reason;
};

/* What happens to a resource or node: one line of the "Transition Summary". */
struct sched_change {
    const char *what; /* crm_simulate's word: "Start", "Stop", "Move", "Restart", "Fence", "Shutdown"... */
    const char *resource;         /* NULL: it is about a node */
    const char *from, *to;        /* nodes; NULL for none.  About a node: to is its name */
    const char *role, *next_role; /* "Started", "Promoted"... */
    bool show_roles;              /* the roles matter: a promotable resource */
    const char *how;              /* of fencing: "reboot", "off", "on" */
    const char *launcher;         /* of a guest node: the resource that runs it */
    const char *reason;           /* or NULL */
    bool blocked;                 /* wanted, but cannot be done */
};

/* A node attribute that somebody but the cluster itself has set. */
struct sched_attribute {
    const char *name, *value;
    bool is_ping; /* a running ping resource keeps it, and expects this much */
    int expected;
};

/* A resource that failed on a node and is not cleaned up. */
struct sched_failcount {
    const char *resource; /* as the history calls it */
    int threshold;        /* so many keep it away from the node; INFINITY is 1000000 */
    int count;
    int64_t last; /* epoch seconds, 0 unknown */
};

/* A failure that is held against a node: the resource may not run there until it is forgotten. */
struct sched_barred {
    const char *resource; /* without the number of an instance */
    const char *node;
    int64_t last; /* epoch seconds, 0 unknown */
    bool idle;    /* an instance that should run does not run anywhere */
    bool runs_elsewhere; /* the plan has another node for it */
    bool has_siblings;   /* idle: other instances of its clone, which is not promotable, have a node */
    const char *home;    /* idle: the node of the VIP that it follows, or NULL */
    bool awaits_vip;     /* that node has yet to get the VIP, which a silent member may have taken */
    bool has_neighbours; /* other services work behind that VIP */
    bool is_untried;     /* no restart was attempted on the node after that failure */
    int64_t worked_until; /* epoch seconds: the end of its last instance that has worked there, or 0 */
    bool holds_vip;      /* its VIP would do better on that node, or the clone's instance on another node is blocked */
};

struct sched_output;

/* Runs the policy over cib (root <cib>, not changed).  HF_REFUSED if it is no CIB at all; what is wrong with
 * single elements is reported through sched_warnings() and the element is left out, as Pacemaker does. */
struct hf_error *sched_run(const xmlDoc *cib, const struct sched_input *input,
                           struct sched_output **output) HF_MUST_CHECK;
/* NULL is fine. */
void sched_output_free(struct sched_output *output);

const struct sched_graph *sched_graph(const struct sched_output *output);
/* The cluster as the CIB's status section has it (before the transition). */
const struct status_model *sched_status(const struct sched_output *output);
/* In the order of the decisions; empty unless input->show_scores or show_utilization. */
const struct sched_score *sched_scores(const struct sched_output *output, int *count);
/* One clone after the other; of each, the best instance first. */
const struct sched_promotion *sched_promotions(const struct sched_output *output, int *count);
/* In the order of the summary. */
const struct sched_change *sched_changes(struct sched_output *output, int *count);
/* Of an online node, sorted by name; none of another. */
const struct sched_attribute *sched_attributes(struct sched_output *output, const char *node, int *count);
/* Of an online node, in the order of its history. */
const struct sched_failcount *sched_failcounts(struct sched_output *output, const char *node, int *count);
/* What the present plan cannot start, or would not, for old failures alone; failures that a person has to look
 * at (on-fail=block or stop, a failed stop) and those with a failure-timeout are not among them. */
const struct sched_barred *sched_barred(struct sched_output *output, int *count);
/* If several apply to a node, the last one counts. */
enum sched_hold {
    SCHED_HOLD_NONE,
    SCHED_HOLD_LEFT,    /* no start is due: the node keeps the resource, or the resource was deleted */
    SCHED_HOLD_AWAITED, /* until it must have stopped there */
};

struct sched_loss {
    const char *node;
    bool unknown;  /* any resource may be running there */
    bool was_down; /* it was last known to run nothing, so nothing is held without a time limit */
};

/* Returns the value of HISTORY_LOST_STOPS for a lost node, or NULL if it holds nothing.  The caller frees it.
 * The output needs records_losses, and a status that still shows the node as it was before the loss. */
char *sched_record_loss(struct sched_output *output, const struct sched_loss *loss);
/* Returns the stop timeouts of the primitives that run or are to run, in the format of HISTORY_STOP_TIMEOUTS.  The default
 * may be left out.  The caller frees the text, which is NULL unless the input has executes. */
char *sched_stop_timeouts(const struct sched_output *output);
/* The same for HISTORY_STOP_ORDER: all pairs of primitives that stop one after the other. */
char *sched_stop_order(const struct sched_output *output);
/* Whether this <node_state> shows that the node's guard is not running.  The node then cannot get a lock. */
bool sched_lacks_guard(const xmlNode *state);
/* The same for a guard that cannot use a majority of the lock servers. */
bool sched_lacks_lock_servers(const xmlNode *state);
/* The same for an agent runner that is not running, or hangs. */
bool sched_lacks_runner(const xmlNode *state);
/* The same, but not for one that only hangs. */
bool sched_has_lost_runner(const xmlNode *state);
/* Whether the node needs a node lease to run a service, and does not have it. */
bool sched_lacks_node_lease(const xmlNode *state);
/* Whether something is not started elsewhere because it may still run on node, which is lost. */
enum sched_hold sched_holds(const struct sched_output *output, const char *node);
/* Epoch seconds at which to run again even if nothing happens (rules, failure-timeout), 0 for none. */
int64_t sched_next_recheck(const struct sched_output *output);
/* Whether a VIP stays with a failed proxy only until the proxy on another node has started. */
bool sched_awaits_proxy(const struct sched_output *output);
/* Describes the first order constraint that makes resources wait for each other, or returns NULL. */
const char *sched_order_cycle(const struct sched_output *output);
/* What was wrong with the configuration, in the order found. */
const char *const *sched_warnings(const struct sched_output *output, int *count);

/* Reads a time in ISO 8601 (UTC unless it has a zone); "now" is taken for missing parts. */
bool sched_parse_time(const char *text, int64_t now, int64_t *epoch);
/* Reads an interval as the configuration has it: "10", "10s", "1min", ISO 8601. */
bool sched_parse_interval(const char *text, int64_t *ms);

/* Whether the rules of set, an element of the CIB that was run over, let it count on node (a name) at the
 * time of the run; a set without rules counts. For those who read sets that the scheduler has no use for. */
bool sched_set_applies(struct sched_output *output, const xmlNode *set, const char *node);
/* Whether id names a resource, or is what the history calls one. */
bool sched_knows_resource(const struct sched_output *output, const char *id);

/* Why resource (an instance or a collective) is or is not on node (NULL: any), what explains most first.
 * Needs input->show_scores.  The array is the caller's (free()), its contents the output's. */
struct sched_reason *sched_explain(struct sched_output *output, const char *resource, const char *node,
                                   int *count);

/* The resources that are stopped or away from their place, each with its main reason; empty while one of them
 * is on its way.  The same holds for the array. */
struct sched_trouble *sched_troubles(struct sched_output *output, int *count);

/* The ids of the resources that run, or are promoted, and will do so nowhere after this decision. */
const char *const *sched_outages(struct sched_output *output, int *count);

/* Whether something that resource should be with, and is with, will not be on node after this decision, which
 * resource is moved to: that, and why it is not there.  Needs input->show_scores. */
bool sched_parted(struct sched_output *output, const char *resource, const char *node,
                  struct sched_reason *reason);

/* --- text, in crm_mon's and crm_simulate's shapes --- */

enum {
    STATUS_SHOW_PENDING = 1 << 0,    /* transitional states: "Starting" */
    STATUS_SHOW_INACTIVE = 1 << 1,   /* stopped resources and instances */
    STATUS_SHOW_DETAIL = 1 << 2,     /* every instance on a line of its own, node ids */
    STATUS_SHOW_FAILED = 1 << 3,     /* "Failed Resource Actions" */
    STATUS_SHOW_ATTRIBUTES = 1 << 4, /* "Node Attributes" */
    STATUS_SHOW_FAILCOUNTS = 1 << 5, /* "Migration Summary" */
    STATUS_SHOW_TECHNICAL = 1 << 6,  /* failed actions with their keys and codes */
    STATUS_SHOW_OPERATIONS = 1 << 7, /* XML: what was done with each resource */
    STATUS_BY_NODE = 1 << 8,         /* text: what runs under each node, and then what does not */
    STATUS_HEADINGS = 1 << 9,        /* text: the titles of sections are no list items */
    STATUS_NODE_DETAIL = 1 << 10,    /* text: a line for each node, with its feature set */
    STATUS_BRIEF = 1 << 11,          /* text: primitives are counted by agent instead of listed */
    STATUS_SIMULATE = STATUS_SHOW_PENDING | STATUS_SHOW_INACTIVE, /* what crm_simulate shows */
};

/* "Node List", "Full List of Resources" and what else is asked for; each line with prefix. */
void sched_print_status(const struct sched_output *output, unsigned flags, const char *prefix,
                        struct hf_buf *out);

enum sched_section {
    SCHED_SECTION_NODES,
    SCHED_SECTION_RESOURCES,
    SCHED_SECTION_ATTRIBUTES,
    SCHED_SECTION_FAILCOUNTS,
    SCHED_SECTION_FAILURES,
};

/* depth is 0 for the title of a section, and the level of nesting for its items. */
typedef void sched_outline_visitor(void *context, enum sched_section section, int depth, const char *text);
/* Visits the titles and items of sched_print_status(), for callers with a layout of their own. */
void sched_outline(const struct sched_output *output, unsigned flags, sched_outline_visitor *visit,
                   void *context);
/* <nodes>, <resources> and what else is asked for (attributes, failcounts, failures, operations), in parent; all
 * resources, whatever they do. */
void sched_print_xml(struct sched_output *output, unsigned flags, xmlNode *parent);
/* The lines of "Transition Summary". */
void sched_print_summary(struct sched_output *output, const char *prefix, struct hf_buf *out);
/* The decision as a drawing for Graphviz.  all: also the actions that are not needed or belong to unmanaged
 * resources; ids: each action with its number. */
void sched_print_dot(const struct sched_output *output, bool all, bool ids, struct hf_buf *out);
/* The lines of "Assignment Scores" and "Utilization Information". */
void sched_print_scores(const struct sched_output *output, const char *prefix, struct hf_buf *out);

#endif
