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
 */
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "lib/fnv.h"

enum {
    PATIENCE_MS = 20000, /* if the start timeout is unknown */
    ROAM_LOOK_MS = 5000,
    PROOF_LOOK_MS = 1000, /* between looks for a node where a new check has passed */
    RESTART_MS = 75000,   /* more than the wait for another node's turn */
    RESTART_DOUBLINGS = 4,
    DOUBT_MS = 90000,   /* an instance that follows a failed one so soon is reported until it passes */
    RECOVERY_MS = 3000, /* when a common cause ends, the checks of all nodes pass within this time */
    SHARED_MS = 1200,   /* when a common cause begins, they all fail within this time */
    REPORT_MS = 3000,   /* a new instance that fails its check for this long is reported */
};

struct check {
    struct check *next;
    char *resource, *text;
    bool is_configured;
    bool is_inherited; /* the previous daemon may have seen it pass */
    bool is_untested;  /* it was added or changed while the resource was running */
    bool has_served;   /* the instance has passed, possibly in a run before a probe or a maintenance */
    uint64_t run;  /* tells the reports about one instance from those about the next; 0: none is running */
    int64_t since; /* ms: when that run began */
    int64_t due;   /* ms: when to look again */
    int64_t doubt_until;  /* ms */
    int64_t trusted_at;   /* ms: a clone that has recovered attracts no VIP until then */
    int64_t spared_until; /* ms: a clone that has failed keeps its VIP until then */
    int restarts;         /* of instances that have never passed, since the last one that has */
    enum check_verdict verdict;
    char *reason;
    bool has_passed, has_failed; /* in this run; the failure has been recorded */
    bool is_reported, has_news;  /* the latter: its reason has changed since */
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

/* --- whether a check is known to be right --- */

static char *checks_hash(const struct check *check)
{
    return hf_asprintf("%08" PRIx32, hf_fnv32(0, check->text, strlen(check->text)));
}

static void checks_publish_proof(struct node *node, const struct check *check, bool has_passed)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CHECK_PROVEN "%s", check->resource);
    HF_CLEANUP(hf_freep) char *hash = has_passed ? checks_hash(check) : NULL;
    struct hf_buf update = {0};
    char id[12];

    if (!executor_is_known(node))
        return;
    cib_status_set_attribute(&update, node_id_text(node->self, id), name, hash);
    node_status_update(node, &update, 0);
}

static bool checks_is_proven(const struct node *node, const struct check *check)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CHECK_PROVEN "%s", check->resource);
    HF_CLEANUP(hf_freep) char *hash = checks_hash(check);

    for (size_t i = 0; i < node->n_members; i++) {
        const char *value = cib_transient(node_cib_state(node, node->members[i].id), name);

        if (value != NULL && strcmp(value, hash) == 0)
            return true;
    }
    return false;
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
                       check->resource, is_usable ? "fails" : "cannot run", check->reason, check->resource);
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
    free(check->text);
    check->text = hf_strdup(text);
    check->run = 0;
    check->has_served = false;
    check->is_inherited = !checks->was_configured;
    check->is_untested = checks->was_configured && conditions_is_running(node, id);
    return true;
}

void checks_drop_unconfigured(struct node *node)
{
    node->local->checks->was_configured = true;
    for (struct check **link = &node->local->checks->list; *link != NULL;) {
        if (!(*link)->is_configured) {
            checks_report(node, *link, false);
            checks_publish_proof(node, *link, false);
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

static bool checks_is_failing(const struct check *check)
{
    return check->verdict == CHECK_FAILS || check->verdict == CHECK_TIMES_OUT;
}

void checks_note_call(const struct node *node, const struct operation *call)
{
    struct check *check = checks_find(node, call->resource);

    if (check != NULL && (strcmp(call->task, "start") == 0 || strcmp(call->task, "stop") == 0))
        check->has_served = false;
}

/* The program is restarted when the list changes, which must not erase the verdicts of the other checks. */
void checks_take(struct node *node, const struct check_report *report)
{
    uint64_t run = strtoull(report->name, NULL, 10);

    for (struct check *check = node->local->checks->list; check != NULL; check = check->next) {
        if (check->run != run || report->verdict == CHECK_PENDING ||
            (report->verdict == check->verdict && check->reason != NULL &&
             strcmp(report->reason, check->reason) == 0))
            continue;
        if (report->verdict == CHECK_PASSES && !checks_is_proven(node, check))
            checks_publish_proof(node, check, true);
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
            check->has_failed = check->is_untested = false;
            check->restarts = 0;
        }
        conditions_stir(node);
    }
}

static bool checks_has_come(const struct node *node, struct check *check, int64_t after_ms)
{
    int64_t time = check->since + after_ms;

    if (node->now < time && time < check->due)
        check->due = time;
    return node->now >= time;
}

static void checks_act(struct node *node, struct check *check)
{
    const struct operation *start = started_with(node, check->resource);
    /* The record of an earlier daemon's start has no task. */
    bool was_started =
        start != NULL && start->task != NULL && strcmp(start->task, "start") == 0 && start->timeout_ms > 0;
    HF_CLEANUP(hf_freep) char *reason = NULL;
    bool moves, is_overdue = false;

    if (check->has_failed || check->is_untested ||
        (!check->has_passed && !checks_has_come(node, check, was_started ? start->timeout_ms : PATIENCE_MS)))
        return;
    moves = evictions_may_move(node, check->resource, check->has_passed);
    if (!moves && !check->has_passed && checks_is_proven(node, check)) {
        moves = evictions_may_roam(node, check->resource);
        check->due = node->now + ROAM_LOOK_MS;
        is_overdue = checks_has_come(node, check, (int64_t)RESTART_MS << check->restarts);
    }
    if (!moves && !is_overdue && !check->has_passed && check->verdict != CHECK_TIMES_OUT)
        return;
    reason = hf_asprintf("its check has failed: %s", check->reason);
    check->has_failed = evictions_fail_monitor(node, check->resource, reason, moves);
    if (check->has_failed && is_overdue && check->restarts < RESTART_DOUBLINGS)
        check->restarts++;
    if (check->has_failed)
        check->doubt_until = node->now + DOUBT_MS;
    if (check->has_failed && moves && check->has_passed)
        evictions_note_untried(node, check->resource);
}

static bool checks_is_worth_reporting(const struct node *node, struct check *check)
{
    if (check->verdict == CHECK_PASSES)
        check->doubt_until = 0;
    if (check->verdict == CHECK_UNUSABLE || node->now < check->doubt_until)
        return true;
    return checks_is_failing(check) && (check->has_passed || checks_has_come(node, check, REPORT_MS));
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
        check->since = node->now - (check->is_inherited ? checks_age_ms(node, resource) : 0);
        check->verdict = check->is_inherited && published == CONDITION_UP ? CHECK_PASSES : CHECK_PENDING;
        check->has_served = check->has_served || check->verdict == CHECK_PASSES;
        check->has_passed = check->has_served;
        check->has_failed = false;
    }
    check->is_inherited = false;
    if (!is_running) {
        if (check->is_reported && !check->has_passed)
            check->doubt_until = node->now + DOUBT_MS;
        check->run = 0;
        check->is_untested = false;
        check->has_served = check->has_served && !units_is_down(node, resource);
        checks_report(node, check, false);
        return CONDITION_UNPROVEN;
    }
    if (checks_is_failing(check) && !checks_has_come(node, check, check->spared_until - check->since))
        return CONDITION_UNPROVEN;
    checks_report(node, check, checks_is_worth_reporting(node, check));
    if (checks_is_failing(check) && check->is_untested && !checks_is_proven(node, check)) {
        check->due = node->now + PROOF_LOOK_MS;
        return CONDITION_UNKNOWN;
    }
    if (checks_is_failing(check)) {
        checks_act(node, check);
        return CONDITION_DOWN;
    }
    if (!checks_has_come(node, check, check->trusted_at - check->since))
        return CONDITION_UNPROVEN;
    return check->verdict == CHECK_PASSES    ? CONDITION_UP
           : check->verdict == CHECK_PENDING ? CONDITION_UNPROVEN
                                             : CONDITION_UNKNOWN;
}

enum check_verdict checks_failure(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->has_failed ? check->verdict : CHECK_PENDING;
}

bool checks_fails(const struct node *node, const char *resource)
{
    const struct check *check = checks_find(node, resource);

    return check != NULL && check->run != 0 && check->has_passed && checks_is_failing(check);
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
