/* explain.h - internal declarations of the files that explain the scheduler's decisions.
 *
 * Each file adds one kind of reason.  explain.c sorts the reasons, and follows those that lead to another
 * resource. */
#ifndef HF_SCHED_EXPLAIN_H
#define HF_SCHED_EXPLAIN_H

#include "daemon/sched/model.h"

struct reasons {
    struct sched_reason *at;
    int n, capacity;
};

void sc_add_reason(struct reasons *list, struct sched_reason reason);
/* Makes reason say that rsc depends on other, which does not run or is not promoted.  The root cause comes
 * first, and supplies the codes and the remedy. */
void sc_follow(struct run *run, const struct resource *rsc, const struct resource *other, bool promoted,
               struct sched_reason *reason);
/* The command that declares a node to be down, with its warning as a shell comment. */
const char *sc_confirm_remedy(struct run *run, const struct node *node);
/* node: the one that is asked about, or NULL for all. */
bool sc_is_asked(const char *node, const struct node *there);
/* Describes the resource's last failure on the node, as in "start failed: ...".  NULL if there is none. */
const char *sc_failure_text(struct run *run, const struct resource *rsc, const struct node *node);
/* A clause that begins with a semicolon, if on-fail keeps the resource down after that failure; or "". */
const char *sc_on_fail_words(struct run *run, const struct resource *rsc, const struct node *there);
/* The latest failure of the resource or one of its members on the node, even if it is over; or NULL. */
const struct status_failure *sc_last_failure(const struct run *run, const struct resource *rsc,
                                             const struct node *node);
/* Whether the resource or one of its members is inactive and has failed somewhere, even if a retry is
 * planned. */
bool sc_is_failing(struct run *run, const struct resource *rsc);
/* Sets the remedy for the resource's last failure on the node. */
void sc_failure_remedy(struct run *run, const struct resource *rsc, const struct node *node,
                       struct sched_reason *reason);
/* Explains why the node is not fenced yet, with the remedy. */
void sc_fencing_words(struct run *run, const struct node *node, struct sched_reason *reason);
/* Explains how long rsc or a member may still run on a lost node.  Returns false if that does not apply. */
bool sc_held_words(struct run *run, const struct resource *rsc, struct sched_reason *reason);
/* Explains that a start or promotion of the primitive waits for its own lock.  Returns false if none does. */
bool sc_lock_words(struct run *run, const struct resource *rsc, struct sched_reason *reason);
/* Whether the node is absent but keeps its resources.  If so, sets the cause and remedy. */
bool sc_left_words(struct run *run, const struct node *node, struct sched_reason *reason);

/* The resource that defines this meta attribute: rsc itself or an ancestor. */
const struct resource *sc_meta_owner(struct run *run, const struct resource *rsc, const char *name);
/* Whether an instance is to be active, or promoted, somewhere after this decision. */
bool sc_will_run(const struct resource *rsc, bool promoted);
bool sc_will_be_on(const struct resource *rsc, const struct node *node);

/* The parameter whose value the agent complains about, or NULL. */
const char *sc_blamed_parameter(struct run *run, struct resource *rsc, const struct node *node,
                                const struct status_failure *failure);
/* If said reports a refused login, returns the command that corrects the device's parameter; otherwise
 * NULL. */
const char *sc_login_remedy(struct run *run, struct resource *device, const char *said);
bool sc_lacks_fence_agent(const char *said);

void sc_explain_failures(struct run *run, struct resource *rsc, const char *node, struct reasons *list);
void sc_explain_nodes(struct run *run, const struct resource *rsc, const char *node, struct reasons *list);
void sc_explain_state(struct run *run, const struct resource *rsc, const char *node, struct reasons *list);
/* Only for notes whose words are fixed. */
const char *sc_note_cause(enum note_kind note);
void sc_explain_notes(struct run *run, const struct resource *rsc, const char *node, struct reasons *list);
void sc_explain_limits(struct run *run, const struct resource *rsc, const char *node, struct reasons *list);

/* The main root cause why rsc is not on node (NULL: on any node).  Its cause is NULL if none is found. */
struct sched_reason sc_main_reason(struct run *run, struct resource *rsc, const char *node);
/* Why the resource could not run on the node.  A preference for another node is no such reason.  With
 * prefers_own, one that concerns the resource itself comes before those of the resources that it needs. */
struct sched_reason sc_barring_reason(struct run *run, struct resource *rsc, const char *node,
                                      bool prefers_own);

#endif
