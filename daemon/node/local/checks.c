/* checks.c - runs the protocol checks that resources have in their meta attribute `check', and acts on them.
 *
 * The shell has holdfast-checkd run the list of node_checks(), which has the checks of the resources that run
 * here.  probation.h decides what a failure leads to.  This file gives it the facts, and records its remedy
 * as a failure of the resource's monitor.
 *
 * An edited check may be wrong, so the former one continues until the new one has passed on some node.  While
 * the former one passes, the new one is only reported.  The resource has failed if both fail. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "proto/checkd/flapping.h"

enum {
    PATIENCE_MS = 20000, /* if the start timeout is unknown */
    LOOK_MS = 1000,      /* between looks at the other nodes, while a check fails */
    DOUBT_MS = 90000,    /* an instance that follows a failed one so soon is reported until it passes */
    RECOVERY_MS = 3000,  /* when a common cause ends, the checks of all nodes pass within this time */
    SHARED_MS = 1200,    /* when a common cause begins, they all fail within this time */
    HOPELESS_MS = 30000, /* less than the time between two offers of quorum */
    REPORT_MS = 1500,    /* a new instance that fails its check for this long is reported */
    SOCKET_MS = 2000,    /* the first monitor of a gated service waits this long for a socket */
    WITNESS_MS = 5000,   /* a check runs this far into a stop, so that its last request gets a result */
    VERIFY_MS = 1000,    /* for a monitor to verify the gate */
};

struct check {
    struct check *next;
    char *resource, *text;
    bool is_configured;
    bool is_inherited; /* the previous daemon may have seen it pass */
    struct probation probation;
    struct flapping flapping; /* of this instance of a clone */
    uint64_t run;         /* tells the reports about one instance from those about the next; 0: none runs */
    int64_t due;          /* ms: when to look again */
    int64_t stopped_at;   /* epoch seconds, or 0; a cleanup erases this from the history */
    int64_t outage_at;    /* epoch seconds: the first start since the check last passed, or 0 */
    int64_t doubt_until;  /* ms: an instance has failed, so its successor is reported until it passes */
    int64_t trusted_at;   /* ms: an instance that has begun to pass counts as unproven until then */
    int64_t spared_until; /* ms: a clone that has failed keeps its VIP until then */
    int64_t repaired_by;  /* ms: a repair that has preceded a cleanup shows by then */
    struct {              /* what the other nodes have published, which is lost when they leave */
        int64_t usual_ms; /* as in struct circumstances */
        bool has_served;  /* one of them had the last working instance */
    } others;
    struct { /* when an instance was last to move in this outage */
        struct cib_digest configuration;
        int obstacles; /* on the other nodes */
    } refused;
    struct {
        char *text; /* NULL: there is none */
        uint64_t run;
        bool fails;
        char *reason; /* of its last verdict */
    } former;
    struct {
        uint64_t run;  /* of the working instance that is being stopped, or 0 */
        int64_t since; /* ms */
    } stopping;
    enum check_verdict verdict;
    int64_t verdict_at; /* ms */
    bool is_unanswered; /* its last request has timed out, whatever the verdict is */
    bool is_refused;    /* it fails because nothing listens */
    char *reason;
    enum check_failure failure; /* it has been recorded in this run */
    bool has_answered;          /* since this daemon started */
    bool has_crashed;           /* the monitor has failed in this run, for a reason of its own */
    bool is_reported, has_news; /* the latter: its reason has changed since */
};

struct checks {
    struct check *list;
    uint64_t runs, generation;
    char *text;
    struct cib_digest status; /* when the other nodes were last looked at */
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
    free(check->former.reason);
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

/* Whether a failure is known not to be the check's own fault. */
static bool checks_is_credible(const struct node *node, const struct check *check)
{
    return (check->former.text != NULL && check->former.fails) || checks_is_proven(node, check);
}

static bool checks_is_in(const struct check *check, enum probation_phase phase)
{
    return check->probation.phase == phase;
}

/* Also arranges a look at that time. */
static bool checks_is_past(const struct node *node, struct check *check, int64_t time)
{
    if (node->now < time && time < check->due)
        check->due = time;
    return node->now >= time;
}

/* --- problems --- */

/* A check that has never passed often asks where the service does not listen. */
static const char *checks_hint(const struct node *node, const struct check *check)
{
    if (check->verdict == CHECK_FAILS && !checks_is_credible(node, check))
        return "the check has not passed yet; repair the service or, if it listens elsewhere, add "
               "'at ADDRESS' or 'port N' to the check in";
    return "look at the service on that node, and at the check in";
}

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
    /* The report also ends when the instance is stopped, which is no recovery. */
    if (!is_failing && check->verdict == CHECK_PASSES) {
        problems_take(node, outage, NULL);
        problems_take(node, other, NULL);
    }
    problems_set(node, outage, NULL);
    problems_set(node, other, NULL);
    if (!is_failing)
        return;
    text = hf_asprintf("the check of %s %s: %s\nhint: %s 'holdfast configure show %s'", check->resource,
                       !is_usable                        ? "cannot run"
                       : check->verdict == CHECK_PENDING ? "has yet to pass"
                                                         : "fails",
                       check->reason, checks_hint(node, check), check->resource);
    is_outage = is_usable &&
                (checks_is_credible(node, check) ||
                 (!checks_is_in(check, PROBATION_UNTESTED) && !evictions_is_cloned(node, check->resource)));
    problems_take(node, is_outage ? outage : other, text);
}

static bool checks_is_worth_reporting(const struct node *node, struct check *check)
{
    if (check->verdict == CHECK_PASSES)
        check->doubt_until = 0;
    if (check->verdict == CHECK_UNUSABLE || node->now < check->doubt_until)
        return true;
    return checks_is_failing(check) && (checks_is_in(check, PROBATION_PROVEN) ||
                                        checks_is_past(node, check, check->probation.runs_since + REPORT_MS));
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
    probation_new_check(&check->probation,
                        checks->was_configured && conditions_is_running(node, id) &&
                            (check->text == NULL || checks_is_in(check, PROBATION_UNTESTED) ||
                             checks_is_in(check, PROBATION_PROVEN)),
                        node->now);
    if (check->text != NULL && checks_is_proven(node, check)) {
        proofs_forget_others(node, id, check->text);
        free(check->former.text);
        check->former.text = HF_STEAL(check->text);
        check->former.run = check->run;
        check->former.fails = check->run != 0 && checks_is_failing(check);
    }
    free(check->text);
    check->text = hf_strdup(text);
    check->run = 0;
    check->others.usual_ms = PROBATION_UNTIMED;
    check->is_inherited = !checks->was_configured;
    if (check->is_inherited)
        probation_inherit(&check->probation, node->now);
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

        snprintf(name, sizeof(name), "%" PRIu64, check->run != 0 ? check->run : check->stopping.run);
        if (check->run != 0 || check->stopping.run != 0)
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

    if (check == NULL)
        return;
    check->doubt_until = node->now + DOUBT_MS;
    check->has_crashed = check->failure == FAILURE_NONE;
    if (check->has_crashed)
        probation_crashes(&check->probation);
}

static bool checks_was_started(const struct node *node, const struct check *check)
{
    return probation_start_age(&check->probation, node->now) != PROBATION_UNTIMED;
}

static void checks_await_verdict(const struct node *node, struct check *check)
{
    check->verdict = CHECK_PENDING;
    free(check->reason);
    check->reason = hf_strdup(checks_was_started(node, check)
                                  ? "the previous instance has failed, and the new one has not answered yet"
                                  : "it has not answered since it last failed");
}

/* A cleanup often follows a repair, which the last verdict does not show yet.  One that erases a failure
 * before the end of the stop has cancelled the move, so a start here says nothing about other nodes. */
void checks_note_cleanup(const struct node *node, const char *resource, bool erases_failure)
{
    struct check *check = checks_find(node, resource);

    if (check == NULL)
        return;
    if (erases_failure && leases_is_active(node, resource))
        check->refused.configuration = (struct cib_digest){0};
    if (checks_is_in(check, PROBATION_NEW) && node->now >= check->repaired_by + RECOVERY_MS)
        check->repaired_by = node->now + RECOVERY_MS;
}

static int64_t checks_start_timeout(const struct node *node, const struct check *check)
{
    const struct operation *start = started_with(node, check->resource);

    /* The record of an earlier daemon's start has no task. */
    if (start == NULL || start->task == NULL || strcmp(start->task, "start") != 0 || start->timeout_ms == 0)
        return PATIENCE_MS;
    return start->timeout_ms;
}

/* The last monitor of a slow service has found no socket, and so has not verified its gate. */
static void checks_verify_gate(struct node *node, struct check *check)
{
    node_hurry(node, check->resource);
    check->trusted_at = node->now + VERIFY_MS;
}

/* The start itself counts towards the usual time, but the wait for a lock does not.  An instance that passes
 * after its start timeout has probably been repaired. */
static void checks_take_pass(struct node *node, struct check *check)
{
    int64_t age_ms = probation_age_at_pass(&check->probation, node->now), start_ms = 0;

    hf_parse_int64(hf_xml_get(history_last(executor_history_of(node, check->resource)), "exec-time"),
                   &start_ms);
    if (age_ms > checks_start_timeout(node, check))
        age_ms = PROBATION_UNTIMED;
    proofs_add(node, check->resource, check->text, age_ms != PROBATION_UNTIMED ? start_ms + age_ms : age_ms);
    if (checks_is_failing(check) && evictions_is_cloned(node, check->resource))
        check->trusted_at = node->now + flapping_passes(&check->flapping, RECOVERY_MS, node->now);
    else if (checks_is_in(check, PROBATION_NEW) && checks_is_failing(check) &&
             node->now >= check->probation.runs_since + SOCKET_MS)
        checks_verify_gate(node, check);
    probation_passes(&check->probation);
    free(HF_STEAL(check->former.text));
    check->failure = FAILURE_NONE;
    check->outage_at = 0;
    check->refused.configuration = (struct cib_digest){0};
}

static void checks_take_verdict(struct node *node, struct check *check, const struct check_report *report)
{
    if (!check->has_answered)
        conditions_stir(node);
    check->has_answered = true;
    check->is_unanswered = report->silence_ms != 0;
    check->is_refused = report->is_refused;
    if (report->verdict == check->verdict && check->reason != NULL &&
        strcmp(report->reason, check->reason) == 0)
        return;
    if (report->verdict == CHECK_PASSES)
        checks_take_pass(node, check);
    else
        probation_fails(&check->probation, node->now);
    if (check->verdict == CHECK_PASSES && evictions_is_cloned(node, check->resource))
        check->spared_until = node->now + flapping_fails(&check->flapping, SHARED_MS, node->now);
    if (check->verdict != report->verdict)
        check->verdict_at = node->now;
    check->verdict = report->verdict;
    check->has_news = true;
    free(check->reason);
    check->reason = hf_strdup(report->reason);
    conditions_stir(node);
}

static void checks_take_former(struct node *node, struct check *check, const struct check_report *report)
{
    enum check_verdict verdict = report->verdict;

    free(check->former.reason);
    check->former.reason = hf_strdup(report->reason);
    check->former.fails = verdict == CHECK_FAILS || verdict == CHECK_TIMES_OUT;
    if (verdict == CHECK_PASSES && !checks_is_in(check, PROBATION_UNTESTED) &&
        check->failure == FAILURE_NONE) {
        probation_former_check(&check->probation, false, node->now);
        check->has_news = true;
    }
    conditions_stir(node);
}

/* The instance had ceased to answer before its stop began, whoever has begun that. */
static void checks_note_hang(struct node *node, struct check *check)
{
    abandoned_note_hang(node, check->resource);
    probation_had_hung(&check->probation, node->now);
    conditions_stir(node);
}

/* A restart of the program must not erase the verdicts. */
void checks_take(struct node *node, const struct check_report *report)
{
    uint64_t run = strtoull(report->name, NULL, 10);

    if (report->verdict == CHECK_PENDING)
        return;
    for (struct check *check = node->local->checks->list; check != NULL; check = check->next) {
        if (check->former.text != NULL && check->former.run == run)
            checks_take_former(node, check, report);
        if (check->stopping.run == run && node->now - report->silence_ms < check->stopping.since)
            checks_note_hang(node, check);
        if (check->run == run)
            checks_take_verdict(node, check, report);
    }
}

static void checks_consult_former(const struct node *node, struct check *check)
{
    bool is_untested = checks_is_in(check, PROBATION_UNTESTED);

    if (check->former.text != NULL && !is_untested && checks_is_proven(node, check))
        free(HF_STEAL(check->former.text));
    if (check->former.text == NULL)
        return;
    if (check->former.run == 0)
        check->former.run = ++node->local->checks->runs;
    if (is_untested && check->former.fails && checks_is_failing(check)) {
        probation_former_check(&check->probation, true, node->now);
        check->has_news = true;
    }
}

/* --- remedies --- */

static enum refuge checks_find_refuge(const struct node *node, const struct check *check)
{
    if (!evictions_may_move(node, check->resource, true))
        return REFUGE_NONE;
    if (evictions_may_move(node, check->resource, false))
        return REFUGE_UNTRIED;
    if (evictions_may_roam(node, check->resource) ||
        evictions_has_untried_node(node, check->resource, check->outage_at))
        return REFUGE_RETRY;
    return REFUGE_FAILED;
}

/* Only the scheduler knows whether a constraint bars the other nodes.  This changes when the answer may have.
 */
static struct cib_digest checks_configuration(const struct node *node)
{
    return cib_digest_add(cib_document_configuration_digest(cib_replica_document(node->replica)),
                          (struct cib_digest){modes_count_expired_locations(node), 0});
}

static bool checks_is_shared(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", resource);
    bool has_other = false;

    for (size_t i = 0; i < node->n_members; i++) {
        const xmlNode *state = node_cib_state(node, node->members[i].id);

        if (node->members[i].id == node->self ||
            history_shown_state(history_last(history_resource(state, resource))) != OPERATION_RUNNING)
            continue;
        if (condition_parse(cib_transient(state, name)).state == CONDITION_UP)
            return false;
        has_other = true;
    }
    return has_other && evictions_is_cloned(node, resource);
}

static bool checks_passes_elsewhere(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", resource);

    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id != node->self &&
            condition_parse(cib_transient(node_cib_state(node, node->members[i].id), name)).state ==
                CONDITION_UP)
            return !evictions_is_cloned(node, resource);
    return false;
}

void checks_watch_others(const struct node *node)
{
    struct checks *checks = node->local->checks;
    struct cib_digest status = cib_document_status_digest(cib_replica_document(node->replica));

    if (cib_digest_equal(status, checks->status))
        return;
    checks->status = status;
    for (struct check *check = checks->list; check != NULL; check = check->next) {
        int64_t usual_ms = proofs_longest(node, check->resource, check->text);

        if (usual_ms != PROBATION_UNTIMED)
            check->others.usual_ms = usual_ms;
        check->others.has_served =
            check->run == 0 && (check->others.has_served || checks_passes_elsewhere(node, check->resource));
    }
}

static struct circumstances checks_survey(const struct node *node, const struct check *check)
{
    const char *resource = check->resource;
    bool is_proxy = conditions_is_proxy(node, resource) && evictions_is_cloned(node, resource);
    int64_t usual_ms = proofs_longest(node, resource, check->text);

    return (struct circumstances){
        .refuge = checks_find_refuge(node, check),
        .start_timeout_ms = checks_start_timeout(node, check),
        .usual_ms = usual_ms != PROBATION_UNTIMED ? usual_ms : check->others.usual_ms,
        .has_untried_node = evictions_has_node_without_failed_start(node, resource),
        .verdict_at = check->verdict_at,
        .is_origin_healthy =
            proofs_has_healthy_node(node, resource, check->text, probation_setback(&check->probation)),
        .is_check_proven = checks_is_credible(node, check),
        .is_silent = check->verdict == CHECK_TIMES_OUT && !(is_proxy && conditions_is_alive(node, resource)),
        .is_refused = check->is_refused,
        .is_move_futile = cib_digest_equal(checks_configuration(node), check->refused.configuration) &&
                          evictions_count_obstacles(node) >= check->refused.obstacles,
        .is_shared = checks_is_shared(node, resource),
        .is_proxy = is_proxy,
        .cannot_start = is_proxy && proxy_health_cannot_start(node, resource),
        .has_threshold = evictions_has_threshold(node, resource),
        .has_neighbours = evictions_has_neighbour(node, resource),
    };
}

static char *checks_explain(const struct node *node, const struct check *check)
{
    if (probation_is_stuck(&check->probation))
        return hf_strdup("it had stopped answering, and a restart outside the cluster did not bring it back");
    if (check->run == 0)
        return hf_strdup("its unit was restarted outside the cluster, and did not come back in time");
    if (check->former.text != NULL && check->former.fails && check->former.reason != NULL)
        return hf_asprintf("its check has failed: %s; so has the one before the edit: %s", check->reason,
                           check->former.reason);
    if (checks_is_in(check, PROBATION_PROVEN))
        return hf_asprintf("its check has failed: %s", check->reason);
    return hf_asprintf("its check has not passed within %" PRId64 " s: %s",
                       (node->now - check->probation.runs_since) / 1000, check->reason);
}

static enum check_failure checks_classify(const struct check *check, const struct circumstances *seen)
{
    if (check->run == 0)
        return probation_is_stuck(&check->probation) ? FAILURE_SILENCE : FAILURE_RESTART;
    return seen->is_silent ? FAILURE_SILENCE : FAILURE_ANSWER;
}

/* Returns whether the instance is late.  Nothing tells this node when another one becomes eligible. */
static bool checks_act(struct node *node, struct check *check)
{
    HF_CLEANUP(hf_freep) char *reason = NULL;
    struct circumstances seen = checks_survey(node, check);
    enum remedy remedy = probation_remedy(&check->probation, &seen, node->now);
    bool is_late = checks_is_past(node, check, probation_late_at(&check->probation, &seen));

    checks_is_past(node, check, node->now + LOOK_MS);
    /* The last move may have failed only because the other node was already hung, and it can come back. */
    if (seen.refuge == REFUGE_NONE)
        check->refused.configuration = (struct cib_digest){0};
    if (remedy == REMEDY_NONE || check->failure != FAILURE_NONE ||
        !checks_is_past(node, check, check->repaired_by))
        return is_late;
    reason = checks_explain(node, check);
    check->failure = checks_classify(check, &seen);
    if (!evictions_fail_monitor(node, check->resource, reason, remedy == REMEDY_MOVE)) {
        check->failure = FAILURE_NONE; /* evictions_note() asks for it during that call */
        return is_late;
    }
    if ((remedy == REMEDY_MOVE || evictions_leaves_at_once(node, check->resource)) &&
        probation_leaves_untried(&check->probation, node->now))
        evictions_note_untried(node, check->resource);
    check->refused.configuration =
        remedy == REMEDY_MOVE ? checks_configuration(node) : (struct cib_digest){0};
    check->refused.obstacles = evictions_count_obstacles(node);
    check->doubt_until = node->now + DOUBT_MS;
    probation_remedied(&check->probation, &seen, remedy, node->now);
    return is_late;
}

/* If another service's failure cuts a hopeless start short, this node must not pass for untried. */
static void checks_note_unfinished(struct node *node, const struct check *check)
{
    struct circumstances seen;

    if (check->run == 0 || !checks_is_failing(check) || check->failure != FAILURE_NONE)
        return;
    seen = checks_survey(node, check);
    if (probation_is_overdue(&check->probation, &seen, node->now))
        evictions_follow_neighbour(node, check->resource);
}

static void checks_witness_stop(struct node *node, struct check *check, bool has_worked)
{
    check->stopping.run = has_worked ? check->run : 0;
    check->stopping.since = node->now;
    if (check->stopping.run != 0 && check->is_unanswered)
        checks_note_hang(node, check);
}

void checks_note_call(struct node *node, const struct operation *call)
{
    struct check *check = checks_find(node, call->resource);
    enum probation_origin origin;

    if (check != NULL && strcmp(call->task, "stop") == 0) {
        checks_note_unfinished(node, check);
        checks_witness_stop(node, check, checks_is_in(check, PROBATION_PROVEN));
        probation_stop(&check->probation);
        check->stopped_at = node->wall;
    }
    if (check == NULL || strcmp(call->task, "start") != 0)
        return;
    origin = proofs_origin(node, check->resource, check->text, check->stopped_at,
                           probation_setback(&check->probation));
    probation_start(&check->probation,
                    origin == ORIGIN_HERE && check->others.has_served ? ORIGIN_ELSEWHERE : origin, node->now);
    check->others.has_served = false;
    check->outage_at = check->outage_at != 0 ? check->outage_at : node->wall;
    checks_await_verdict(node, check);
    if (evictions_has_just_left(node, call->resource))
        check->doubt_until = node->now + DOUBT_MS;
}

/* --- looks --- */

/* The instance has ended, or is only being probed.  A report about it lasts until its end has been recorded,
 * and one about its successor begins with the start.  Otherwise, status would be healthy for a moment. */
static enum condition_state checks_suspend(struct node *node, struct check *check)
{
    const xmlNode *last = history_last(executor_history_of(node, check->resource));
    bool is_stopped = history_shown_state(last) == OPERATION_STOPPED;
    bool is_expected = conditions_is_running(node, check->resource);
    bool is_starting = checks_is_in(check, PROBATION_STARTING) && checks_was_started(node, check) &&
                       check->doubt_until > node->now && !conditions_is_at_rest(node, check->resource);

    if (check->is_reported && !(is_stopped && checks_is_in(check, PROBATION_PROVEN)))
        check->doubt_until = node->now + DOUBT_MS;
    if (is_stopped ||
        (check->stopping.run != 0 && checks_is_past(node, check, check->stopping.since + WITNESS_MS)))
        check->stopping.run = 0;
    checks_report(node, check, is_starting || (check->is_reported && !is_stopped));
    if (is_stopped || units_is_down(node, check->resource))
        probation_ended(&check->probation, is_expected, node->now);
    if (check->run != 0 && checks_is_in(check, PROBATION_AWAY))
        checks_witness_stop(node, check, true);
    check->run = check->former.run = 0;
    check->former.fails = false;
    if (check->has_crashed && checks_is_in(check, PROBATION_AWAY))
        probation_stop(&check->probation);
    /* The monitor of a unit that someone is restarting would wait for systemd for minutes. */
    if (is_expected && check->probation.cause == CAUSE_BY_HAND && checks_act(node, check))
        return CONDITION_DOWN;
    return CONDITION_UNPROVEN;
}

/* A request that is about to time out must not be forgotten.  A check that has failed does start afresh,
 * because a cleanup often follows a repair. */
static bool checks_outlasts_probe(const struct node *node, const struct check *check)
{
    return check->run != 0 && checks_is_in(check, PROBATION_PROVEN) && !check->is_reported &&
           check->failure == FAILURE_NONE && conditions_awaits_probe(node, check->resource) &&
           !units_is_down(node, check->resource);
}

/* How long the instance has been running, at least. */
static int64_t checks_age_ms(const struct node *node, const char *resource)
{
    int64_t started = node->wall;

    hf_parse_int64(hf_xml_get(history_last(executor_history_of(node, resource)), "last-rc-change"), &started);
    return started > 0 && started < node->wall ? (node->wall - started) * 1000 : 0;
}

static void checks_begin_run(const struct node *node, struct check *check, enum condition_state published)
{
    check->run = ++node->local->checks->runs;
    check->failure = FAILURE_NONE;
    check->has_crashed = check->is_unanswered = false;
    check->flapping = (struct flapping){0};
    check->stopping.run = 0;
    probation_runs(&check->probation,
                   node->now - (check->is_inherited ? checks_age_ms(node, check->resource) : 0));
    if (check->probation.cause == CAUSE_INHERITED && !checks_is_proven(node, check))
        probation_new_check(&check->probation, true, node->now);
    checks_await_verdict(node, check);
    if (check->is_inherited && published == CONDITION_UP) {
        check->verdict = CHECK_PASSES;
        probation_passes(&check->probation);
    }
}

enum condition_state checks_look(struct node *node, const char *resource, enum condition_state published)
{
    struct check *check = checks_find(node, resource);
    bool is_running;

    if (check == NULL)
        return CONDITION_UNKNOWN;
    is_running = conditions_is_running(node, resource) && !units_is_down(node, resource);
    check->due = INT64_MAX;
    if (is_running && check->run == 0)
        checks_begin_run(node, check, published);
    check->is_inherited = false;
    if (!is_running)
        return checks_outlasts_probe(node, check) ? CONDITION_UNPROVEN : checks_suspend(node, check);
    checks_consult_former(node, check);
    if (checks_is_failing(check) && !checks_is_past(node, check, check->spared_until))
        return CONDITION_UNPROVEN;
    checks_report(node, check, checks_is_worth_reporting(node, check));
    if (checks_is_failing(check)) {
        checks_act(node, check);
        /* A wrong check must not make this node look as bad as one where the resource has died. */
        return checks_is_credible(node, check) ? CONDITION_DOWN : CONDITION_UNKNOWN;
    }
    if (!checks_is_past(node, check, check->trusted_at))
        return CONDITION_UNPROVEN;
    return check->verdict == CHECK_PASSES    ? CONDITION_UP
           : check->verdict == CHECK_PENDING ? CONDITION_UNPROVEN
                                             : CONDITION_UNKNOWN;
}

/* --- questions --- */

enum check_failure checks_failure(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL ? check->failure : FAILURE_NONE;
}

bool checks_is_unanswered(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->run != 0 && checks_is_in(check, PROBATION_PROVEN) && check->is_unanswered;
}

bool checks_fails(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->run != 0 && checks_is_in(check, PROBATION_PROVEN) &&
           checks_is_failing(check);
}

/* An offer of quorum restarts the service even if the other node is dead.  That must happen only once for
 * each failure, or a long recovery would never end. */
static bool checks_is_hopeless(const struct node *node, const struct check *check)
{
    int64_t since = check->probation.outage.since;
    int64_t overdue_ms = node->now - since - checks_start_timeout(node, check);

    return check->run != 0 && since != 0 && overdue_ms >= 0 && overdue_ms < HOPELESS_MS;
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

bool checks_awaits_answer(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->run != 0 && !check->has_answered;
}

bool checks_follows_restart_by_hand(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->probation.cause == CAUSE_BY_HAND;
}

bool checks_awaits_first_pass(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && !checks_is_in(check, PROBATION_PROVEN) && !checks_is_in(check, PROBATION_AWAY) &&
           checks_is_proven(node, check);
}

int64_t checks_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (const struct check *check = node->local->checks->list; check != NULL; check = check->next)
        if (check->due < deadline)
            deadline = check->due;
    return deadline;
}
