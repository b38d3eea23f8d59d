/* checks.c - acts on the protocol checks that resources have in their meta attribute `check'.
 *
 * The shell has holdfast-checkd run the list of node_checks(), which has the checks of the resources that run
 * here.  A check that has passed and then fails is a failure of the resource's monitor.  A service that
 * follows a VIP then moves at once, because a restart in place may not help.
 *
 * A new instance has the time of its start timeout to pass.  If it does not, the check may be wrong, or the
 * service may lack something that no restart provides.  It is then tried on each node once, and is left
 * running on the last one unless it hangs.  If the check has ever passed, the other nodes are tried again
 * later, or else the instance is restarted.  Each restart allows it more time, because it may be recovering.
 *
 * An edited check may be wrong, so the former one continues until the new one
 * has passed on some node.  While the former one passes, the new one is only reported.  The resource has
 * failed if both fail.
 *
 * The wait is shorter if the service has just left a node where it works, as for a preferred node.  That node
 * knows how long a start takes (check_proofs.c).  The same time limits a restart of the unit by hand. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

enum {
    PATIENCE_MS = 20000, /* if the start timeout is unknown */
    GRACE_MS = 3000,     /* a start is overdue after this time, plus SLOWNESS times its usual duration */
    SLOWNESS = 3,
    STOP_GRACE_MS = 2000, /* a restart by hand gets this in addition */
    ROAM_LOOK_MS = 5000,
    PROOF_LOOK_MS = 1000, /* between looks for a node where a new check has passed */
    RESTART_MS = 75000,   /* more than the wait for another node's turn */
    RESTART_DOUBLINGS = 4,
    DOUBT_MS = 90000,    /* an instance that follows a failed one so soon is reported until it passes */
    RECOVERY_MS = 3000,  /* when a common cause ends, the checks of all nodes pass within this time */
    SHARED_MS = 1200,    /* when a common cause begins, they all fail within this time */
    HOPELESS_MS = 30000, /* less than the time between two offers of quorum */
    REPORT_MS = 3000,    /* a new instance that fails its check for this long is reported */
};

struct check {
    struct check *next;
    char *resource, *text;
    bool is_configured;
    bool is_inherited; /* the previous daemon may have seen it pass */
    bool is_untested;  /* it was added or changed while the resource was running */
    bool is_timed;     /* `since' is about the present instance, so that a probe gives it no more time */
    bool has_served;   /* the instance has passed, possibly in a run before a probe or a maintenance */
    uint64_t run;  /* tells the reports about one instance from those about the next; 0: none is running */
    int64_t since; /* ms: when that run began */
    int64_t due;   /* ms: when to look again */
    int64_t started_at;    /* ms: when the cluster began to start an instance that has yet to pass, or 0 */
    int64_t restarted_at;  /* ms: likewise, when someone else stopped the unit */
    int64_t failing_since; /* ms: no instance has passed since it failed then, or 0 */
    int64_t outage_at;     /* epoch seconds: the first start since the check last passed, or 0 */
    int64_t doubt_until;   /* ms: an instance has failed, so its successor is reported until it passes */
    int64_t trusted_at;    /* ms: a clone that has recovered attracts no VIP until then */
    int64_t spared_until;  /* ms: a clone that has failed keeps its VIP until then */
    int restarts;          /* of instances that have never passed, since the last one that has */
    int departures;        /* likewise, the moves of such instances */
    int64_t stays_until;   /* ms: the next one of those does not take working services along before then */
    bool may_return;       /* the instance came from a node that was healthy at that time */
    bool owes_move;        /* its predecessor was restarted only because no other node was eligible */
    struct {
        char *text; /* NULL: there is none */
        uint64_t run;
        bool fails;
    } former;
    enum check_verdict verdict;
    char *reason;
    bool has_passed;            /* in this run */
    enum check_failure failure; /* it has been recorded in this run */
    bool is_reported, has_news; /* the latter: its reason has changed since */
};

struct checks {
    struct check *list;
    uint64_t runs, generation;
    char *text;
    bool was_configured;
};

struct checks *checks_new(void)
{
    return hf_calloc(1, sizeof(struct checks));
}

static void checks_remove(struct check **link)
{
    struct check *check = *link;

    *link = check->next;
    free(check->resource);
    free(check->text);
    free(check->former.text);
    free(check->reason);
    free(check);
}

void checks_free(struct checks *checks)
{
    while (checks->list != NULL)
        checks_remove(&checks->list);
    free(checks->text);
    free(checks);
}

static struct check *checks_find(const struct node *node, const char *resource)
{
    struct check *check = node->local->checks->list;

    while (check != NULL && strcmp(check->resource, resource) != 0)
        check = check->next;
    return check;
}

static bool checks_is_failing(const struct check *check)
{
    return check->verdict == CHECK_FAILS || check->verdict == CHECK_TIMES_OUT;
}

static bool checks_is_proven(const struct node *node, const struct check *check)
{
    return proofs_exist(node, check->resource, check->text);
}

/* --- problems --- */

/* Whether a failing instance of a clone is an outage depends on where its VIP is, which status knows. */
static void checks_report(struct node *node, struct check *check, bool is_failing)
{
    HF_CLEANUP(hf_freep) char *outage = NULL, *other = NULL, *text = NULL;
    bool is_usable = check->verdict != CHECK_UNUSABLE, is_outage;

    if (check->is_reported == is_failing && !(is_failing && check->has_news))
        return;
    check->is_reported = is_failing;
    check->has_news = false;
    outage = hf_asprintf(NODE_UNSERVED_TROUBLE "%s", check->resource);
    other = hf_asprintf(NODE_CHECK_TROUBLE "%s", check->resource);
    if (!is_failing) {
        problems_take(node, outage, NULL);
        problems_take(node, other, NULL);
        return;
    }
    text = hf_asprintf("the check of %s %s: %s\nhint: look at the service on that node, and at the check in "
                       "'holdfast configure show %s'",
                       check->resource,
                       !is_usable                        ? "cannot run"
                       : check->verdict == CHECK_PENDING ? "has yet to pass"
                                                         : "fails",
                       check->reason, check->resource);
    is_outage = is_usable && (checks_is_proven(node, check) ||
                              (!check->is_untested && !evictions_is_cloned(node, check->resource)));
    problems_take(node, is_outage ? outage : other, text);
    problems_take(node, is_outage ? other : outage, NULL);
}

/* --- the configuration --- */

bool checks_configure(struct node *node, const xmlNode *primitive)
{
    struct checks *checks = node->local->checks;
    const char *id = hf_xml_get_or(primitive, "id", ""), *text = cib_meta(primitive, NODE_CHECK_META);
    struct check *check = checks_find(node, id);

    if (text == NULL || *text == '\0')
        return false;
    if (check == NULL) {
        check = hf_calloc(1, sizeof(*check));
        *check = (struct check){.next = checks->list, .resource = hf_strdup(id), .due = INT64_MAX};
        checks->list = check;
    }
    check->is_configured = true;
    if (check->text != NULL && strcmp(check->text, text) == 0)
        return true;
    check->is_untested = checks->was_configured && conditions_is_running(node, id) &&
                         (check->text == NULL || check->is_untested || check->has_served);
    if (check->text != NULL && checks_is_proven(node, check)) {
        free(check->former.text);
        check->former.text = HF_STEAL(check->text);
        check->former.run = check->run;
        check->former.fails = check->run != 0 && checks_is_failing(check);
    }
    free(check->text);
    check->text = hf_strdup(text);
    check->run = 0;
    check->has_served = check->is_timed = false;
    check->started_at = check->restarted_at = check->failing_since = 0;
    check->is_inherited = !checks->was_configured;
    return true;
}

void checks_drop_unconfigured(struct node *node)
{
    node->local->checks->was_configured = true;
    for (struct check **link = &node->local->checks->list; *link != NULL;) {
        if (!(*link)->is_configured) {
            checks_report(node, *link, false);
            proofs_withdraw(node, (*link)->resource);
            checks_remove(link);
            continue;
        }
        (*link)->is_configured = false;
        link = &(*link)->next;
    }
}

void checks_write_list(struct node *node)
{
    struct checks *checks = node->local->checks;
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (const struct check *check = checks->list; check != NULL; check = check->next) {
        char name[24];

        snprintf(name, sizeof(name), "%" PRIu64, check->run);
        if (check->run != 0)
            check_watch_add(&list, name, check->text);
        snprintf(name, sizeof(name), "%" PRIu64, check->former.run);
        if (check->former.text != NULL && check->former.run != 0)
            check_watch_add(&list, name, check->former.text);
    }
    if (strcmp(checks->text != NULL ? checks->text : "", hf_buf_text(&list)) == 0)
        return;
    free(checks->text);
    checks->text = hf_strdup(hf_buf_text(&list));
    checks->generation++;
}

struct node_list node_checks(const struct node *node)
{
    return (struct node_list){node->local->checks->generation, node->local->checks->text};
}

/* --- verdicts --- */

void checks_note_failure(const struct node *node, const char *resource)
{
    struct check *check = checks_find(node, resource);

    if (check != NULL)
        check->doubt_until = node->now + DOUBT_MS;
}

static void checks_await_verdict(struct check *check)
{
    check->verdict = CHECK_PENDING;
    free(check->reason);
    check->reason = hf_strdup(check->started_at != 0
                                  ? "the previous instance has failed, and the new one has not answered yet"
                                  : "it has not answered since it last failed");
}

void checks_note_call(const struct node *node, const struct operation *call)
{
    struct check *check = checks_find(node, call->resource);
    bool is_start = strcmp(call->task, "start") == 0;

    if (check == NULL || (!is_start && strcmp(call->task, "stop") != 0))
        return;
    check->has_served = check->has_served && !is_start; /* a stop may be lost with the runner */
    check->started_at = is_start ? node->now : 0;
    check->restarted_at = 0;
    if (!is_start)
        return;
    check->is_timed = false;
    check->may_return =
        proofs_ready_elsewhere(node, check->resource, check->text, node->wall) != PROOF_UNTIMED;
    check->outage_at = check->outage_at != 0 ? check->outage_at : node->wall;
    checks_await_verdict(check);
    if (evictions_has_just_left(node, call->resource))
        check->doubt_until = node->now + DOUBT_MS;
}

/* The program is restarted when the list changes, which must not erase the verdicts of the other checks. */
void checks_take(struct node *node, const struct check_report *report)
{
    uint64_t run = strtoull(report->name, NULL, 10);

    for (struct check *check = node->local->checks->list; check != NULL; check = check->next) {
        if (check->former.text != NULL && check->former.run == run && report->verdict != CHECK_PENDING) {
            check->former.fails = report->verdict == CHECK_FAILS || report->verdict == CHECK_TIMES_OUT;
            if (report->verdict == CHECK_PASSES && !check->is_untested && check->failure == FAILURE_NONE)
                check->is_untested = check->has_news = true;
            conditions_stir(node);
        }
        if (check->run != run || report->verdict == CHECK_PENDING ||
            (report->verdict == check->verdict && check->reason != NULL &&
             strcmp(report->reason, check->reason) == 0))
            continue;
        if (report->verdict == CHECK_PASSES)
            proofs_add(node, check->resource, check->text,
                       check->started_at != 0 ? node->now - check->started_at : PROOF_UNTIMED);
        if (report->verdict == CHECK_PASSES && checks_is_failing(check) &&
            evictions_is_cloned(node, check->resource))
            check->trusted_at = node->now + RECOVERY_MS;
        if (check->verdict == CHECK_PASSES && evictions_is_cloned(node, check->resource))
            check->spared_until = node->now + SHARED_MS;
        check->verdict = report->verdict;
        check->has_news = true;
        free(check->reason);
        check->reason = hf_strdup(report->reason);
        if (report->verdict == CHECK_PASSES) {
            check->has_passed = check->has_served = true;
            check->is_untested = false;
            free(HF_STEAL(check->former.text));
            check->failure = FAILURE_NONE;
            check->started_at = check->restarted_at = check->failing_since = check->outage_at = 0;
            check->restarts = check->departures = 0;
            check->stays_until = 0;
            check->owes_move = false;
        } else if (check->has_passed && check->failing_since == 0) {
            check->failing_since = node->now;
        }
        conditions_stir(node);
    }
}

static bool checks_is_past(const struct node *node, struct check *check, int64_t time)
{
    if (node->now < time && time < check->due)
        check->due = time;
    return node->now >= time;
}

static bool checks_has_come(const struct node *node, struct check *check, int64_t after_ms)
{
    return checks_is_past(node, check, check->since + after_ms);
}

static int64_t checks_start_timeout(const struct node *node, const struct check *check)
{
    const struct operation *start = started_with(node, check->resource);

    /* The record of an earlier daemon's start has no task. */
    if (start == NULL || start->task == NULL || strcmp(start->task, "start") != 0 || start->timeout_ms == 0)
        return PATIENCE_MS;
    return start->timeout_ms;
}

/* Whether a start has taken much longer than on a healthy node that the service has just left. */
static bool checks_start_is_slow(const struct node *node, struct check *check)
{
    int64_t ready_ms = proofs_ready_elsewhere(node, check->resource, check->text,
                                              node->wall - (node->now - check->started_at) / 1000);
    int64_t own_ms = proofs_of(node, node->self, check->resource, check->text).ready_ms;

    return check->started_at != 0 && check->may_return && ready_ms != PROOF_UNTIMED &&
           checks_has_come(node, check, GRACE_MS + SLOWNESS * (own_ms > ready_ms ? own_ms : ready_ms)) &&
           evictions_may_move(node, check->resource, false);
}

static bool checks_restart_is_slow(const struct node *node, struct check *check)
{
    int64_t ready_ms = proofs_of(node, node->self, check->resource, check->text).ready_ms;
    int64_t limit_ms =
        ready_ms != PROOF_UNTIMED ? GRACE_MS + SLOWNESS * ready_ms : checks_start_timeout(node, check);

    return check->restarted_at != 0 &&
           checks_is_past(node, check, check->restarted_at + STOP_GRACE_MS + limit_ms);
}

static bool checks_record(struct node *node, struct check *check, enum check_failure failure, bool moves)
{
    HF_CLEANUP(hf_freep)
    char *reason =
        failure == FAILURE_RESTART
            ? hf_strdup("its unit was restarted outside the cluster, and did not come back in time")
        : check->has_passed ? hf_asprintf("its check has failed: %s", check->reason)
                            : hf_asprintf("its check has not passed within %" PRId64 " s: %s",
                                          (node->now - check->since) / 1000, check->reason);

    check->failure = failure; /* evictions_note() asks for it */
    if (!evictions_fail_monitor(node, check->resource, reason, moves)) {
        check->failure = FAILURE_NONE;
        return false;
    }
    check->doubt_until = node->now + DOUBT_MS;
    return true;
}

/* A proxy's wrong answers usually come from its servers.  It will serve again when they do, unless a restart
 * has failed in the meantime.  Its VIP leaves without a restart. */
static bool checks_spares_proxy(const struct node *node, struct check *check)
{
    return conditions_is_proxy(node, check->resource) && evictions_is_cloned(node, check->resource) &&
           (conditions_cannot_start(node, check->resource) ||
            (check->verdict == CHECK_FAILS && check->has_passed &&
             !checks_is_past(node, check, check->failing_since + RESTART_MS)));
}

/* Whether a new instance has had its time, although its start timeout has not passed. */
static bool checks_is_cut_short(const struct node *node, struct check *check)
{
    if (check->owes_move) /* Nothing tells this node when another one becomes eligible. */
        checks_is_past(node, check, node->now + PROOF_LOOK_MS);
    return checks_start_is_slow(node, check) ||
           ((checks_restart_is_slow(node, check) ||
             (check->owes_move && checks_has_come(node, check, GRACE_MS))) &&
            evictions_may_move(node, check->resource, false));
}

/* If each node fails another service of the VIP, they would take turns for ever. */
static bool checks_stays_for_neighbours(const struct node *node, struct check *check)
{
    return !checks_is_past(node, check, check->stays_until) && evictions_has_neighbour(node, check->resource);
}

static void checks_note_departure(struct node *node, struct check *check)
{
    if (check->has_passed) {
        evictions_note_untried(node, check->resource);
        return;
    }
    check->stays_until = node->now + ((int64_t)RESTART_MS << check->departures);
    check->departures += check->departures < RESTART_DOUBLINGS;
}

static void checks_act(struct node *node, struct check *check)
{
    bool moves, is_cut_short, is_overdue = false;

    if (check->failure != FAILURE_NONE || check->is_untested || checks_spares_proxy(node, check))
        return;
    is_cut_short = !check->has_passed && checks_is_cut_short(node, check);
    if (!check->has_passed && !is_cut_short &&
        !checks_has_come(node, check, checks_start_timeout(node, check)))
        return;
    moves = evictions_may_move(node, check->resource, check->has_passed) &&
            !(check->has_passed && evictions_has_threshold(node, check->resource));
    if (!moves && !check->has_passed && checks_is_proven(node, check)) {
        moves = evictions_may_roam(node, check->resource) ||
                evictions_has_untried_node(node, check->resource, check->outage_at);
        check->due = node->now + ROAM_LOOK_MS;
        is_overdue = checks_has_come(node, check, (int64_t)RESTART_MS << check->restarts);
    }
    moves = moves && (check->has_passed || is_cut_short || !checks_stays_for_neighbours(node, check));
    if (!moves && !is_overdue && !check->has_passed && check->verdict != CHECK_TIMES_OUT)
        return;
    if (!checks_record(node, check, check->verdict == CHECK_TIMES_OUT ? FAILURE_SILENCE : FAILURE_ANSWER,
                       moves))
        return;
    if (is_overdue && check->restarts < RESTART_DOUBLINGS)
        check->restarts++;
    check->owes_move = !moves && (check->owes_move ||
                                  (check->has_passed && !evictions_has_threshold(node, check->resource)));
    if (moves)
        checks_note_departure(node, check);
}

/* The unit is down although the cluster has not stopped it.  The monitor would wait for systemd for minutes.
 */
static enum condition_state checks_await_restart(struct node *node, struct check *check)
{
    if (check->has_served)
        check->restarted_at = node->now;
    check->has_served = false;
    if (!checks_restart_is_slow(node, check))
        return CONDITION_UNPROVEN;
    if (check->failure == FAILURE_NONE && evictions_may_move(node, check->resource, false))
        checks_record(node, check, FAILURE_RESTART, true);
    return CONDITION_DOWN;
}

static bool checks_is_worth_reporting(const struct node *node, struct check *check)
{
    if (check->verdict == CHECK_PASSES)
        check->doubt_until = 0;
    if (check->verdict == CHECK_UNUSABLE || node->now < check->doubt_until)
        return true;
    return checks_is_failing(check) && (check->has_passed || checks_has_come(node, check, REPORT_MS));
}

/* The instance has ended, or is only being probed.  A report about it lasts until its end has been recorded,
 * and one about its successor begins with the start.  Otherwise, status would be healthy for a moment. */
static enum condition_state checks_suspend(struct node *node, struct check *check)
{
    const xmlNode *last = history_last(executor_history_of(node, check->resource));
    bool is_stopped = history_shown_state(last) == OPERATION_STOPPED;
    bool is_starting = check->started_at != 0 && !check->is_timed && check->doubt_until > node->now;

    if (check->is_reported && !check->has_passed)
        check->doubt_until = node->now + DOUBT_MS;
    check->run = check->former.run = 0;
    check->is_untested = check->former.fails = false;
    checks_report(node, check, is_starting || (check->is_reported && !is_stopped));
    if (is_stopped || units_is_down(node, check->resource))
        check->is_timed = false;
    if (conditions_is_running(node, check->resource))
        return checks_await_restart(node, check);
    check->has_served = check->has_served && !is_stopped && !units_is_down(node, check->resource);
    return CONDITION_UNPROVEN;
}

static void checks_consult_former(const struct node *node, struct check *check)
{
    if (check->former.text != NULL && !check->is_untested && checks_is_proven(node, check))
        free(HF_STEAL(check->former.text));
    if (check->former.text == NULL)
        return;
    if (check->former.run == 0)
        check->former.run = ++node->local->checks->runs;
    if (check->is_untested && check->former.fails && checks_is_failing(check)) {
        check->is_untested = false;
        check->has_passed = check->has_news = true;
    }
}

/* How long the instance has been running, at least. */
static int64_t checks_age_ms(const struct node *node, const char *resource)
{
    int64_t started = node->wall;

    hf_parse_int64(hf_xml_get(history_last(executor_history_of(node, resource)), "last-rc-change"), &started);
    return started > 0 && started < node->wall ? (node->wall - started) * 1000 : 0;
}

enum condition_state checks_look(struct node *node, const char *resource, enum condition_state published)
{
    struct check *check = checks_find(node, resource);
    bool is_running;

    if (check == NULL)
        return CONDITION_UNKNOWN;
    is_running = conditions_is_running(node, resource) && !units_is_down(node, resource);
    check->due = INT64_MAX;
    if (is_running && check->run == 0) {
        check->run = ++node->local->checks->runs;
        if (!check->is_timed)
            check->since = node->now - (check->is_inherited ? checks_age_ms(node, resource) : 0);
        check->is_timed = true;
        checks_await_verdict(check);
        if (check->is_inherited && published == CONDITION_UP)
            check->verdict = CHECK_PASSES;
        check->has_served = check->has_served || check->verdict == CHECK_PASSES;
        check->has_passed = check->has_served;
        check->failure = FAILURE_NONE;
    }
    check->is_inherited = false;
    if (!is_running)
        return checks_suspend(node, check);
    checks_consult_former(node, check);
    if (checks_is_failing(check) && !checks_has_come(node, check, check->spared_until - check->since))
        return CONDITION_UNPROVEN;
    checks_report(node, check, checks_is_worth_reporting(node, check));
    if (checks_is_failing(check)) {
        checks_act(node, check);
        if (checks_is_proven(node, check))
            return CONDITION_DOWN;
        /* A wrong check must not make this node look as bad as one where the resource has died. */
        checks_is_past(node, check, node->now + PROOF_LOOK_MS);
        return CONDITION_UNKNOWN;
    }
    if (!checks_has_come(node, check, check->trusted_at - check->since))
        return CONDITION_UNPROVEN;
    return check->verdict == CHECK_PASSES    ? CONDITION_UP
           : check->verdict == CHECK_PENDING ? CONDITION_UNPROVEN
                                             : CONDITION_UNKNOWN;
}

enum check_failure checks_failure(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL ? check->failure : FAILURE_NONE;
}

bool checks_fails(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->run != 0 && check->has_passed && checks_is_failing(check);
}

/* An offer of quorum restarts the service even if the other node is dead.  That must happen only once for
 * each failure, or a long recovery would never end. */
static bool checks_is_hopeless(const struct node *node, const struct check *check)
{
    int64_t overdue_ms = node->now - check->failing_since - checks_start_timeout(node, check);

    return check->run != 0 && check->failing_since != 0 && overdue_ms >= 0 && overdue_ms < HOPELESS_MS;
}

size_t checks_count_hopeless(const struct node *node)
{
    size_t count = 0;

    for (const struct check *check = node->local->checks->list; check != NULL; check = check->next)
        count += checks_is_hopeless(node, check) && !evictions_is_cloned(node, check->resource);
    return count;
}

bool checks_fail_vip(const struct node *node, struct colocated *sets, const char *vip)
{
    for (const struct check *check = node->local->checks->list; check != NULL; check = check->next)
        if (checks_is_hopeless(node, check) && colocated_with(sets, check->resource, vip))
            return true;
    return false;
}

bool checks_awaits_first_pass(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && !check->has_passed && checks_is_proven(node, check);
}

int64_t checks_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (const struct check *check = node->local->checks->list; check != NULL; check = check->next)
        if (check->due < deadline)
            deadline = check->due;
    return deadline;
}
