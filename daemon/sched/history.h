/* history.h - reads and writes a node's operation history (<lrm>) and transient attributes in a CIB.
 *
 * Used by the daemon when an operation ends and by simulate when it pretends that one did, so that both
 * leave the same trace.  Pure: works on the document it is given. */
#ifndef HF_SCHED_HISTORY_H
#define HF_SCHED_HISTORY_H

#include <libxml/hash.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/sched/graph.h"

/* Where a result is recorded. */
struct history_place {
    const char *node_name, *node_id;
    bool remote;             /* the node is a remote or guest node */
    const char *alias;       /* another name that the history may know the resource by; or NULL */
    const char *feature_set; /* crm_feature_set of the writer; or NULL */
    xmlHashTable *resources; /* of a history that began empty: its <lrm_resource> elements by id; or NULL */
};

/* The attributes of <lrm_rsc_op> that Pacemaker does not have. */
#define HISTORY_TERM "lock-term" /* of the lock by which the resource was promoted */
#define HISTORY_MOVED "moved-by" /* HISTORY_GUARD: the guard, and no agent was called */
#define HISTORY_GUARD "guard"
#define HISTORY_GATE "service-gate" /* of a monitor that found the resource inside its gate */
#define HISTORY_DIGESTS                                                                                      \
    "digests-of" /* HISTORY_START: a change of role, which keeps the digests of the start */
#define HISTORY_START "start"

/* Transient attributes of a node about the VIP whose id is behind these: its guard cannot serve it (the value
 * is HISTORY_UNFIT_POOR if it could, but badly, or HISTORY_UNFIT_NO; a blank, and why), and an operator moved
 * it there.  With more than one fault, a colon and their number come before the blank. */
#define HISTORY_UNFIT "holdfast-unfit-"
#define HISTORY_UNFIT_POOR "poor"
#define HISTORY_UNFIT_NO "no"
#define HISTORY_PLACED "holdfast-placed-"
/* Likewise, for a VIP with a preempt_delay: the node has been free of faults for that long.  After repeated faults, one
 * without that parameter may have the value HISTORY_RELAPSED for a while. */
#define HISTORY_READY "holdfast-ready-"
#define HISTORY_RELAPSED "relapsed"

/* An attribute of a node: who put the node aside or moved something there, and why; behind it what it is about. */
#define HISTORY_NOTE "holdfast-note-"

/* A transient attribute of a node in maintenance: nobody can look or do anything there, and what was configured
 * since cannot run there. */
#define HISTORY_LEFT_ALONE "left-alone"

/* In a node_state: when the coordinator last found the node or its daemon lost, in epoch seconds. */
#define HISTORY_LOST_AT "lost-at"

/* A parameter that the node adds to the reload of a promoted instance. */
#define HISTORY_RELOADS_PROMOTED "CRM_meta_reloads_promoted"
/* The same for the stop of an instance that may be promoted, and the attribute of that stop's entry. */
#define HISTORY_STOPS_PROMOTED "CRM_meta_stops_promoted"
#define HISTORY_WAS_PROMOTED "was-promoted"
/* Marks the operations of an instance that has a lock of its own.  A node before 0.4.0 does not set it. */
#define HISTORY_LEASED "leased"
/* On a pending operation of a transition: its timeout, which a later change of the configuration does not alter. */
#define HISTORY_TIMEOUT "timeout-ms"
/* The entry of a change of role or a stop replaces that of the instance's start, and keeps the start's call id. */
#define HISTORY_START_CALL "start-call-id"

/* A transient attribute of a node that no device fences, and whose machine is not heard: since when (epoch seconds),
 * after how many ms it has noticed, and 0.  Up to version 0.3.0, the last is a watchdog's time that limits the wait.
 * HISTORY_LOST_UNKNOWN behind these: nobody knows what ran there.  HISTORY_LOST_OVER: what did must have stopped.
 * HISTORY_LOST_HEARD behind "unknown": only its daemon is lost, so that nothing stops there and no time counts.
 * HISTORY_LOST_JOINING after "heard": the daemon is a member again, but has not reported what runs there. */
#define HISTORY_LOST "machine-lost"
#define HISTORY_LOST_UNKNOWN "unknown"
#define HISTORY_LOST_HEARD "heard"
#define HISTORY_LOST_JOINING "joining"
#define HISTORY_LOST_OVER "over"

/* Transient attributes that nobody decides by; the attribute's own name is behind these.  The value of a dampened one
 * is how long it has to be stable, in ms, and a blank and the value that it then gets, or nothing if it goes. */
#define HISTORY_PRIVATE "holdfast-private-"
#define HISTORY_DAMPENED "holdfast-dampened-"
/* Accompanies HISTORY_LOST: how long the node may take to stop its resources in ms, and the ids of those that it will
 * not stop, separated by spaces (timed_wait.c). */
#define HISTORY_LOST_STOPS HISTORY_PRIVATE "#lost-stops"
/* The coordinator does not own the node lease of this absent node.  The value is HISTORY_LOST_HEARD,
 * HISTORY_LOST_JOINING, or the time at which the lock is expected to be free (epoch seconds; 0 if unknown). */
#define HISTORY_LEASE_AWAITED HISTORY_PRIVATE "#lease-awaited"
/* An attribute of a node in the configuration: the resources that it keeps without its node lease, separated by spaces.
 * The id of its set ends with the node's id. */
#define HISTORY_PARKED "holdfast-parked"
#define HISTORY_PARKED_SET "holdfast-parked-"
#define HISTORY_PARKED_ALL "*"
/* A copy of that attribute, made when the node was lost. */
#define HISTORY_PARKED_AT_LOSS HISTORY_PRIVATE "#parked"
/* The attributes that the coordinator sets on an absent node. */
#define HISTORY_ABSENCE_MARKS {HISTORY_LOST, HISTORY_LOST_STOPS, HISTORY_LEASE_AWAITED, HISTORY_PARKED_AT_LOSS}
/* The stop timeouts that deleted resources had, for as long as they may be running: ID=MS, separated by spaces. */
#define HISTORY_STOP_TIMEOUTS HISTORY_PRIVATE "#stop-timeouts"
/* The order in which they stop: FIRST>THEN for two primitives, of which at least one is deleted, separated by spaces. */
#define HISTORY_STOP_ORDER HISTORY_PRIVATE "#stop-order"
/* The resources that the node had started when it last lost history, in the format of HISTORY_PARKED.  They are probed there
 * even if probes are turned off, and no healthy resource is disturbed before that. */
#define HISTORY_STARTED_HERE HISTORY_PRIVATE "#started"
enum { HISTORY_STARTED_BYTES_MAX = 4 * 1024 };
/* Followed by the id of a resource that served nowhere when a cleanup erased its failure on this node.  The value is
 * the time of the cleanup in epoch seconds.  The node on which the resource serves next removes the attribute. */
#define HISTORY_CLEARED HISTORY_PRIVATE "#cleared-"
enum { HISTORY_CLEARED_S = 60 }; /* an older one is void, because nodes before version 0.4.0 do not remove it */
/* Present while the node probes deleted resources that it has started, and that are not in its history. */
#define HISTORY_SEARCHING HISTORY_PRIVATE "#searching"
/* Followed by the id of a resource whose start or promotion waits on this node for a lock that another node holds.  The
 * value is the transition key of that operation, a space, and the name of the holder. */
#define HISTORY_LOCK_AWAITED HISTORY_PRIVATE "#lock-awaited-"
/* Followed by the id of a resource whose current instance was inside its service gate when a monitor last examined it. */
#define HISTORY_GATED HISTORY_PRIVATE "#gated-"
/* Followed by the id of a proxy, or of a resource with a check; condition.h has the value. */
#define HISTORY_CONDITION HISTORY_PRIVATE "#condition-"
/* Followed by the id of a resource whose check has passed on this node; see check_proofs.c. */
#define HISTORY_CHECK_PROVEN HISTORY_PRIVATE "#check-proven-"
/* Followed by the id of a resource that has left this node without an attempt to restart it.  The value equals that of
 * the failure's attribute last-failure, or is up to HISTORY_UNTRIED_S less. */
#define HISTORY_UNTRIED HISTORY_PRIVATE "#untried-"
enum { HISTORY_UNTRIED_S = 2 };
/* Followed by the id of a resource of a VIP.  The value is when an instance that had worked for some time failed on
 * this node, in epoch seconds. */
#define HISTORY_WORKED HISTORY_PRIVATE "#worked-until-"
/* The gated resources that the node would take over without waiting for corosync, separated by spaces. */
#define HISTORY_STANDBY HISTORY_PRIVATE "#standby-for"

/* Makes sure that node has a <node_state> and returns it. */
xmlNode *history_node_state(xmlNode *cib, const char *node_id, const char *node_name, bool remote);
/* What node_state (or NULL) says of a resource; NULL: nothing. */
const xmlNode *history_resource(const xmlNode *node_state, const char *resource);
/* Its last operation that was not recurring; NULL: none (or lrm_resource is NULL). */
const xmlNode *history_last(const xmlNode *lrm_resource);
/* operation_shown_state() of an <lrm_rsc_op>, which may be NULL. */
enum operation_state history_shown_state(const xmlNode *op);
/* Whether the resource has been started again on that node since its last failure there. */
bool history_shows_restart(const xmlNode *lrm_resource);
/* Whether the last change of state and every later monitor show the resource running, or promoted. */
bool history_shows_serving(const xmlNode *lrm_resource, bool promoted);
/* Whether a <fence-event> dates from before the latest loss of its target, whose state is node_state. */
bool history_fencing_is_outdated(const xmlNode *node_state, const xmlNode *event);
/* Records one operation in <status>: the entry is made or replaced as Pacemaker's executor would (one entry
 * per task and interval, failures beside it as rsc_last_failure_0). A call id or
 * transition key that is missing is made up.  Returns the <lrm_rsc_op>. */
xmlNode *history_record(xmlNode *cib, const struct history_place *place,
                        const struct operation_result *result);
/* Sets (NULL removes) a transient attribute of a node. */
void history_attribute(xmlNode *cib, const char *node_id, const char *node_name, const char *name,
                       const char *value);

#endif
