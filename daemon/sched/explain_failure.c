/* explain_failure.c - explains decisions caused by failures, with the agent's message and a remedy. */
#include "daemon/sched/explain.h"

#include "lib/error_hint.h"
#include "proto/attributes.h"

enum { GENERIC_ERROR = 1, TIMED_OUT = 2, LEAST_TIMEOUT_S = 60, TIMES_LONGER = 3 };
enum { LEASED_STOP_S = 45 }; /* the default max-hold of the lock servers covers this */

static const struct status_failure *last_failure(const struct run *run, const struct resource *rsc,
                                                 const struct node *node)
{
    const struct status_failure *found = NULL;
    const char *id = rsc->history_id != NULL ? rsc->history_id : rsc->id;

    for (int i = 0; i < run->model.n_failures; i++) {
        const struct status_failure *failure = &run->model.failures[i];
        if ((sc_eq(failure->resource, id) || sc_eq(failure->resource, rsc->id) ||
             (!(rsc->flags & RSC_UNIQUE) && sc_eq(failure->resource, rsc->xml_id))) &&
            sc_eq(failure->node, node->name) && (found == NULL || failure->last_change >= found->last_change))
            found = failure;
    }
    return found;
}

const struct status_failure *sc_last_failure(const struct run *run, const struct resource *rsc,
                                             const struct node *node)
{
    const struct status_failure *found = rsc->children.n == 0 ? last_failure(run, rsc, node) : NULL;

    for (int i = 0; run->model.n_failures > 0 && i < rsc->children.n; i++) {
        const struct status_failure *failure = sc_last_failure(run, rsc->children.at[i], node);

        if (failure != NULL && (found == NULL || failure->last_change > found->last_change))
            found = failure;
    }
    return found;
}

const char *sc_failure_text(struct run *run, const struct resource *rsc, const struct node *node)
{
    const struct status_failure *failure = last_failure(run, rsc, node);

    if (failure == NULL)
        return NULL;
    if (*failure->exit_reason == '\0')
        return hf_arena_printf(run->arena, "%s failed: %s", failure->operation,
                               failure->status == TIMED_OUT ? "the operation did not complete in time"
                                                            : failure->rc_text);
    if (failure->status == TIMED_OUT || failure->rc == GENERIC_ERROR) /* the code adds nothing */
        return hf_arena_printf(run->arena, "%s failed: %.*s", failure->operation,
                               hf_length_before_hint(failure->exit_reason), failure->exit_reason);
    return hf_arena_printf(run->arena, "%s failed: %.*s (%s)", failure->operation,
                           hf_length_before_hint(failure->exit_reason), failure->exit_reason,
                           failure->rc_text);
}

bool sc_is_failing(struct run *run, const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (sc_is_failing(run, rsc->children.at[i]))
            return true;
    for (int i = 0; rsc->children.n == 0 && rsc->active.n == 0 && i < run->by_name.n; i++)
        if (last_failure(run, rsc, run->by_name.at[i]) != NULL)
            return true;
    return false;
}

/* --- remedies --- */

/* The operation as it is configured for this resource, or NULL. */
static const xmlNode *operation_of(const struct resource *rsc, const struct status_failure *failure)
{
    HF_XML_EACH (op, rsc->ops, "op")
        if (sc_eq(hf_xml_get(op, "name"), failure->operation) &&
            sc_interval_or(hf_xml_get(op, "interval"), 0) == failure->interval_ms)
            return op;
    return NULL;
}

/* Suggests three times the current timeout, which is only a guess.  A probe usually has no <op> to change. */
static const char *longer_timeout(struct run *run, const struct resource *rsc,
                                  const struct status_failure *failure)
{
    const xmlNode *op = operation_of(rsc, failure);
    const char *interval = op != NULL && failure->interval_ms > 0 ? hf_xml_get(op, "interval") : NULL;
    int64_t own = 0, seconds;

    if (op != NULL && hf_xml_get(op, "timeout") != NULL)
        sc_interval(hf_xml_get(op, "timeout"), &own);
    else
        own = failure->exec_ms / 1000 * 1000; /* it has used all of its default timeout */
    seconds = TIMES_LONGER * sc_seconds(own);
    if (seconds < LEAST_TIMEOUT_S)
        seconds = LEAST_TIMEOUT_S;
    if (sc_eq(failure->operation, "stop") && !run->fencing_enabled && sc_seconds(own) < LEASED_STOP_S)
        seconds = LEASED_STOP_S;
    if (op == NULL && sc_eq(failure->operation, "monitor"))
        return hf_arena_printf(run->arena,
                               "holdfast configure op_defaults timeout=%llds && holdfast resource cleanup %s",
                               (long long)seconds, sc_top(rsc)->xml_id);
    return hf_arena_printf(run->arena,
                           "holdfast configure set %s.%s%s%s.timeout %llds && holdfast resource cleanup %s",
                           rsc->xml_id, failure->operation, interval != NULL ? "." : "",
                           interval != NULL ? interval : "", (long long)seconds, sc_top(rsc)->xml_id);
}

/* The VIP agent only waits for the guard, so a longer timeout would not help. */
static const char *timeout_remedy(struct run *run, const struct resource *rsc,
                                  const struct status_failure *failure)
{
    if (!sc_is_vip(rsc))
        return longer_timeout(run, rsc, failure);
    return hf_arena_printf(
        run->arena, "make sure that holdfast-guard runs on %s, then run 'holdfast resource cleanup %s'",
        failure->node, sc_top(rsc)->xml_id);
}

/* Returns the agent's own hint, or else the command that corrects the parameter that it blames, or NULL. */
static const char *parameter_remedy(struct run *run, struct resource *rsc, const struct node *node,
                                    const struct status_failure *failure)
{
    const char *login =
        (rsc->flags & RSC_FENCE_DEVICE) ? sc_login_remedy(run, rsc, failure->exit_reason) : NULL;
    const char *parameter = login != NULL ? NULL : sc_blamed_parameter(run, rsc, node, failure);
    const char *hint = hf_hint_of(failure->exit_reason);

    if (hint != NULL)
        return hf_arena_printf(run->arena, "%s, then run 'holdfast resource cleanup %s'", hint,
                               sc_top(rsc)->xml_id);

    return parameter == NULL ? login
                             : hf_arena_printf(run->arena, "holdfast resource param %s set %s VALUE",
                                               rsc->xml_id, parameter);
}

void sc_failure_remedy(struct run *run, const struct resource *rsc, const struct node *node,
                       struct sched_reason *reason)
{
    const struct status_failure *failure = last_failure(run, rsc, node);

    reason->remedy = failure == NULL ? NULL
                     : failure->status == TIMED_OUT && hf_hint_of(failure->exit_reason) == NULL
                         ? timeout_remedy(run, rsc, failure)
                         : parameter_remedy(run, (struct resource *)rsc, node, failure);
    reason->remedy_corrects = reason->remedy != NULL;
    if (reason->remedy == NULL)
        reason->remedy = hf_arena_printf(run->arena, "holdfast resource cleanup %s", sc_top(rsc)->xml_id);
}

/* --- counted failures --- */

/* Failed promotions explain nothing on a node where a constraint forbids the promotion anyway. */
static bool is_held_back_by_promotions(const struct resource *rsc, const struct node *node)
{
    const struct resource *instance =
        rsc->parent != NULL && rsc->parent->kind == KIND_GROUP ? rsc->parent : rsc;

    return rsc->failed_promotions > 0 && rsc->assigned == node && instance->promotion_wish > -SC_INFINITY;
}

/* Describes the failcount, the time of the last failure, and its expiry. */
static const char *count_words(struct run *run, struct resource *rsc, const struct node *node, int count,
                               int64_t last, bool banned)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (count < SC_INFINITY)
        hf_buf_printf(&text, "; %d failure%s", count, count == 1 ? "" : "s");
    else if (sc_may_be_retried(run, rsc, node))
        hf_buf_puts(&text, sc_top(rsc)->kind == KIND_CLONE ? "; it is retried at intervals"
                                                           : "; it is retried if no other node can run it");
    if (last > 0)
        hf_buf_printf(&text, "%s at %s", count < SC_INFINITY ? ", last" : "; last failure",
                      sc_time_text(run, last));
    if (count < SC_INFINITY && rsc->ban_after_failures > 0 && rsc->ban_after_failures < SC_INFINITY)
        hf_buf_printf(&text, "; migration-threshold is %d", rsc->ban_after_failures);
    if (is_held_back_by_promotions(rsc, node))
        hf_buf_puts(&text, "; the promotion is retried if no other instance can be promoted");
    if (banned && last > 0 && rsc->failure_expiration_ms > 0)
        hf_buf_printf(&text, "; expires at %s (failure-timeout)",
                      sc_time_text(run, last + sc_seconds(rsc->failure_expiration_ms) + 1));
    return hf_arena_strdup(run->arena, hf_buf_text(&text));
}

static bool is_banned(const struct resource *rsc, const struct node *there)
{
    const struct placement *placement = sc_placement(&rsc->allowed, there);

    return placement != NULL && placement->score <= -SC_INFINITY && !(rsc->flags & RSC_IGNORE_FAILURE);
}

/* Whether the cluster answers this failure with a restart.  NULL stands for a fail count without history. */
static bool is_recoverable(const struct resource *rsc, const struct node *there,
                           const struct status_failure *failure)
{
    if ((rsc->flags & (RSC_FAILED | RSC_BLOCKED | RSC_STAYS_STOPPED)) || there->standby_onfail)
        return false;
    if (failure == NULL)
        return true;
    return (failure->interval_ms > 0 || sc_eq(failure->operation, "promote") ||
            sc_eq(failure->operation, "demote")) &&
           (failure->status == TIMED_OUT || failure->rc == OCF_ERROR || failure->rc == OCF_NOT_RUNNING ||
            failure->rc == OCF_FAILED_PROMOTED);
}

static bool can_start(const struct resource *rsc)
{
    for (const struct action *action = rsc->actions_of[TASK_START]; action != NULL;
         action = action->next_of_key)
        if (action->task == TASK_START && (action->flags & ACT_RUNNABLE))
            return true;
    return false;
}

const char *sc_on_fail_words(struct run *run, const struct resource *rsc, const struct node *there)
{
    const struct status_failure *failure = last_failure(run, rsc, there);
    const char *setting = failure != NULL ? sc_final_on_fail(run, (struct resource *)rsc, failure->operation,
                                                             failure->interval_ms)
                                          : NULL;
    bool applies = sc_ieq(setting, "stop") ? is_banned(rsc, there) : (rsc->flags & RSC_BLOCKED) != 0;

    return setting != NULL && applies
               ? hf_arena_printf(run->arena, "; on-fail=%s prevents a recovery", setting)
               : "";
}

/* A cleanup has no effect until then (daemon/node/local/abandoned.c). */
static bool awaits_old_instance(struct run *run, const struct resource *rsc, const struct node *there)
{
    return sc_attr(&there->attrs,
                   hf_arena_printf(run->arena, NODE_TROUBLE_ATTRIBUTE NODE_UNSTOPPED_TROUBLE "%s",
                                   rsc->xml_id)) != NULL;
}

static void explain_on(struct run *run, struct resource *rsc, struct node *there, struct reasons *list)
{
    int64_t last = 0;
    int count = sc_failcount(run, there, rsc, &last, FC_EFFECTIVE, NULL);
    const char *how = sc_failure_text(run, rsc, there);
    bool banned = sc_threshold_reached(run, rsc, there, NULL), failing = how != NULL && rsc->active.n == 0;
    bool runs = sc_will_run(rsc, false) && !failing;

    if (count <= 0 && !failing && (how == NULL || !is_banned(rsc, there)))
        return;
    struct sched_reason reason = {.resource = rsc->id,
                                  .node = there->name,
                                  .score = banned || count <= 0 ? -SC_INFINITY : 0,
                                  .rank =
                                      banned || !runs || count <= 0 ? SCHED_RANK_FAILURE : SCHED_RANK_SCORE,
                                  .kind = SCHED_CAUSE_FAILED,
                                  .root_resource = rsc->xml_id};
    /* Something else prevents the restart, and is the better explanation. */
    if (!banned && count > 0 && (!can_start(rsc) || (there->standby && !there->standby_onfail)) &&
        is_recoverable(rsc, there, last_failure(run, rsc, there)))
        reason.rank = SCHED_RANK_SCORE;
    if (is_held_back_by_promotions(rsc, there)) {
        reason.rank = SCHED_RANK_FAILURE;
        reason.score = -SC_INFINITY;
    }
    sc_failure_remedy(run, rsc, there, &reason);
    reason.cause = hf_arena_printf(run->arena, "%s%s%s", how != NULL ? how : "the resource failed",
                                   sc_on_fail_words(run, rsc, there),
                                   count > 0 ? count_words(run, rsc, there, count, last, banned) : "");
    if (awaits_old_instance(run, rsc, there)) {
        reason.cause = hf_arena_printf(run->arena, "%s; its old instance has yet to stop",
                                       how != NULL ? how : "the resource failed");
        reason.remedy = hf_arena_printf(run->arena, "if %s still has processes on %s, end them", rsc->xml_id,
                                        there->name);
        reason.remedy_corrects = true;
    }
    sc_add_reason(list, reason);
}

void sc_explain_failures(struct run *run, struct resource *rsc, const char *node, struct reasons *list)
{
    for (int i = 0; i < rsc->children.n; i++)
        sc_explain_failures(run, rsc->children.at[i], node, list);
    for (int i = 0; rsc->children.n == 0 && i < run->by_name.n; i++)
        if (sc_is_asked(node, run->by_name.at[i]))
            explain_on(run, rsc, run->by_name.at[i], list);
}
