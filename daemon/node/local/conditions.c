/* conditions.c - publishes whether the proxies and the checked resources on this node can serve clients.
 *
 * The verdicts of proxy_health.c and checks.c become the attribute HISTORY_CONDITION, with which the
 * scheduler takes a VIP to a node that does better.
 *
 * During a maintenance, what the node sees is reported as a problem, but moves nothing. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/watched.h"
#include "daemon/sched/history.h"

enum {
    RESTART_MS = 1500,
    RESUME_MS = 2000,
    CRASH_LOOP_MS = 10000,
    RELAPSE_MS = 600000, /* a second outage within this time is a relapse */
    STEADY_MS = 60000,   /* after which a resource must be up for this long to attract a VIP */
    TRIAL_MS = 3000,     /* or for this long, if the VIP's node does not serve */
};

struct conditions {
    struct watched *list;
    struct cib_digest configuration, own_state;
    struct cib_digest *plain; /* by position: the top-level resources that had nothing to watch */
    size_t plain_count, plain_capacity;
    struct cib_digest inheritable; /* of everything that could have given them a check or another agent */
    int64_t look_at;
    bool was_configured;
};

struct conditions *conditions_new(void)
{
    return hf_calloc(1, sizeof(struct conditions));
}

static void conditions_free_list(struct watched *list)
{
    for (struct watched *next; list != NULL; list = next) {
        next = list->next;
        free(list->resource);
        free(list->paused);
        free(list->rivals);
        proxy_views_free(list->views);
        free(list);
    }
}

void conditions_free(struct conditions *conditions)
{
    conditions_free_list(conditions->list);
    free(conditions->plain);
    free(conditions);
}

static struct watched **conditions_find(struct watched **link, const char *resource)
{
    while (*link != NULL && strcmp((*link)->resource, resource) != 0)
        link = &(*link)->next;
    return link;
}

void conditions_look_by(struct node *node, int64_t time)
{
    if (time > node->now && time < node->local->conditions->look_at)
        node->local->conditions->look_at = time;
}

void conditions_stir(struct node *node)
{
    node->local->conditions->look_at = 0;
}

bool conditions_is_running(const struct node *node, const char *resource)
{
    return history_shown_state(history_last(executor_history_of(node, resource))) == OPERATION_RUNNING &&
           started_keeps_role(node, resource);
}

bool conditions_awaits_probe(const struct node *node, const char *resource)
{
    return started_is_probed(node, resource) || history_last(executor_history_of(node, resource)) == NULL;
}

bool conditions_is_at_rest(const struct node *node, const char *resource)
{
    return history_shown_state(history_last(executor_history_of(node, resource))) == OPERATION_STOPPED &&
           !leases_waits(node, resource) && !leases_is_active(node, resource);
}

/* A proxy whose program is missing is stopped after its exit, and no start is tried that could fail. */
static bool conditions_stays_down(const struct node *node, const struct watched *watched)
{
    return node->now >= watched->restart_by &&
           (watched->condition.state == CONDITION_DOWN ||
            (watched->is_ill && watched->has_exited && conditions_is_at_rest(node, watched->resource)));
}

bool conditions_fail_vip(const struct node *node, struct colocated *sets, const char *vip)
{
    for (const struct watched *each = node->local->conditions->list; each != NULL; each = each->next)
        if ((conditions_stays_down(node, each) ||
             (each->condition.empty > 0 && proxy_views_serve_nobody(each, vip))) &&
            evictions_is_cloned(node, each->resource) && colocated_with(sets, each->resource, vip))
            return true;
    return false;
}

bool conditions_lack_proxy(const struct node *node, struct colocated **sets, const char *vip)
{
    for (const struct watched *each = node->local->conditions->list; each != NULL; each = each->next) {
        if (!each->is_proxy || !evictions_is_cloned(node, each->resource) ||
            (each->condition.state != CONDITION_DOWN && conditions_is_running(node, each->resource)))
            continue;
        if (*sets == NULL)
            *sets = colocated_new(node_cib(node));
        if (colocated_with(*sets, each->resource, vip))
            return true;
    }
    return false;
}

void conditions_note_failure(struct node *node, const char *resource)
{
    struct watched *watched = *conditions_find(&node->local->conditions->list, resource);

    if (watched != NULL)
        watched->has_failed = true;
    checks_note_failure(node, resource);
    conditions_stir(node);
}

/* The resource may have begun to hang while the previous daemon hung.  That takes seconds to establish, and
 * status must not be healthy meanwhile.  The usual answer comes at once, so this is not logged. */
static void conditions_report_unseen(struct node *node, struct watched *watched, bool is_unseen)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;

    if (!watched->is_inherited)
        return;
    watched->is_inherited = is_unseen;
    name = hf_asprintf(NODE_UNSEEN_TROUBLE "%s", watched->resource);
    text = is_unseen ? hf_asprintf("%s has not answered since holdfastd started", watched->resource) : NULL;
    if (problems_would_change(node, name, text))
        problems_set(node, name, text);
}

static bool conditions_is_unseen(const struct node *node, const struct watched *watched)
{
    return conditions_is_running(node, watched->resource) && watched->condition.state != CONDITION_DOWN &&
           (checks_awaits_answer(node, watched->resource) ||
            (watched->has_backends && watched->state != PROXY_ANSWERS && watched->state != PROXY_RUNS));
}

/* --- the configuration --- */

static bool conditions_has_agent(const xmlNode *primitive, const char *type)
{
    const xmlNode *agent = cib_template(primitive) != NULL ? cib_template(primitive) : primitive;

    return strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(agent, "type", ""), type) == 0;
}

/* Moves the entries of a resource's primitives from *old to the list, and creates the missing ones. */
static void conditions_collect(struct node *node, const xmlNode *resource, struct watched **old)
{
    const char *id = hf_xml_get_or(resource, "id", "");
    bool is_haproxy = conditions_has_agent(resource, "haproxy");
    bool is_proxy = is_haproxy || conditions_has_agent(resource, "nginx");
    struct watched **link, *watched;

    if (hf_xml_is(resource, "group") || (hf_xml_is(resource, "clone") && !cib_is_promotable(resource))) {
        HF_XML_EACH_ANY (child, resource)
            conditions_collect(node, child, old);
    }
    if (!hf_xml_is(resource, "primitive") || (!checks_configure(node, resource) && !is_proxy))
        return;
    link = conditions_find(old, id);
    watched = *link != NULL
                  ? *link
                  : hf_memdup(&(struct watched){.resource = hf_strdup(id),
                                                .is_inherited = !node->local->conditions->was_configured},
                              sizeof(*watched));
    *link = watched->next;
    watched->is_proxy = is_proxy;
    watched->has_backends = is_haproxy;
    watched->next = node->local->conditions->list;
    node->local->conditions->list = watched;
}

/* Skips the plain resources, so that a change costs little in a large cluster.  Returns the digest of what
 * those could inherit. */
static struct cib_digest conditions_collect_all(struct node *node)
{
    struct conditions *conditions = node->local->conditions;
    struct cib_digest inheritable = cib_document_element_digest(cib_section(node_cib(node), "rsc_defaults"));
    struct watched *old = HF_STEAL(conditions->list);
    size_t count = 0;

    HF_XML_EACH_ANY (resource, cib_section(node_cib(node), "resources")) {
        struct cib_digest digest = cib_document_element_digest(resource);
        const struct watched *before = conditions->list;
        size_t at = count++;

        if (at < conditions->plain_count && cib_digest_equal(digest, conditions->plain[at]))
            continue;
        conditions_collect(node, resource, &old);
        hf_grow(&conditions->plain, &conditions->plain_capacity, count, sizeof(digest));
        conditions->plain[at] = (struct cib_digest){0};
        if (conditions->list == before && !hf_xml_is(resource, "template"))
            conditions->plain[at] = digest;
        else
            inheritable = cib_digest_add(inheritable, digest);
    }
    conditions->plain_count = count;
    for (struct watched *each = old; each != NULL; each = each->next) {
        proxy_health_withdraw(node, each);
        conditions_report_unseen(node, each, false);
    }
    conditions_free_list(old);
    return inheritable;
}

static void conditions_refresh(struct node *node)
{
    struct conditions *conditions = node->local->conditions;
    struct cib_digest digest = cib_document_configuration_digest(cib_replica_document(node->replica));

    if (cib_digest_equal(digest, conditions->configuration))
        return;
    conditions->configuration = digest;
    conditions_stir(node);
    if (!cib_digest_equal(conditions_collect_all(node), conditions->inheritable)) {
        conditions->plain_count = 0;
        conditions->inheritable = conditions_collect_all(node);
    }
    checks_drop_unconfigured(node);
    conditions->was_configured = true;
}

/* --- proxies --- */

static int64_t conditions_next_leave(const struct node *node)
{
    int64_t next = INT64_MAX;

    for (const struct watched *watched = node->local->conditions->list; watched != NULL;
         watched = watched->next)
        if (watched->leave_at != 0 && watched->leave_at < next)
            next = watched->leave_at;
    return next;
}

static void conditions_release_vips(struct node *node)
{
    for (struct watched *watched = node->local->conditions->list; watched != NULL; watched = watched->next) {
        if (watched->leave_at == 0 || watched->leave_at > node->now)
            continue;
        watched->leave_at = INT64_MAX;
        if ((node_misses_others(node) || !executor_is_attached(node)) &&
            !modes_is_unmanaged(node,
                                cib_document_find(cib_replica_document(node->replica), watched->resource)))
            vip_leave(node, watched->resource);
    }
}

void conditions_take_proxy(struct node *node, const struct node_proxy *look)
{
    struct watched *watched;

    conditions_refresh(node);
    watched = *conditions_find(&node->local->conditions->list, look->resource);
    if (watched == NULL)
        return;
    proxy_health_take(node, watched, look);
    conditions_stir(node);
}

bool conditions_is_proxy(const struct node *node, const char *resource)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, resource);

    return watched != NULL && watched->is_proxy;
}

bool conditions_is_alive(const struct node *node, const char *proxy)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, proxy);

    return watched != NULL && (watched->state == PROXY_ANSWERS || watched->has_ready_workers);
}

bool conditions_has_been_better(const struct node *node, const char *proxy, int empty)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, proxy);

    return watched != NULL && watched->best.state == CONDITION_UP && watched->best.doubtful < empty;
}

/* --- the attribute --- */

/* A resource that keeps failing must not call its VIP back after each restart. */
static void conditions_count_outage(struct node *node, struct watched *watched, struct condition *now)
{
    const xmlNode *last = history_last(executor_history_of(node, watched->resource));
    bool is_running = conditions_is_running(node, watched->resource);
    bool is_ill = now->state == CONDITION_DOWN || watched->is_worse || watched->has_failed ||
                  (watched->is_ill && !is_running);
    bool relapses =
        is_ill && !watched->is_ill && watched->ill_at != 0 && node->now < watched->ill_at + RELAPSE_MS;

    if (relapses || (watched->is_ill && watched->condition.has_relapsed))
        watched->steady_at = node->now + STEADY_MS;
    if (is_ill || watched->is_ill)
        watched->ill_at = node->now;
    watched->is_ill = is_ill;
    now->has_relapsed = node->now < watched->steady_at;
    watched->has_failed = false;
    /* A probe hides a working instance for a moment, which must not restart its trial.  Nor must the planned
     * stop of one that has passed it. */
    if (!is_running &&
        (is_ill || (history_shown_state(last) == OPERATION_STOPPED && node->now < watched->trusted_at)))
        watched->trusted_at = INT64_MAX;
    else if (is_running && watched->trusted_at == INT64_MAX)
        watched->trusted_at = node->now + TRIAL_MS;
    if (now->has_relapsed && node->now < watched->trusted_at && now->state != CONDITION_DOWN)
        now->state = CONDITION_UNPROVEN;
    if (now->has_relapsed && is_running) {
        conditions_look_by(node, watched->trusted_at);
        conditions_look_by(node, watched->steady_at);
    }
}

/* A restart is better than a move to a node that lacks a backend.  And a lone node that offered its quorum at
 * once could not restart the resource until it had quorum back.  A crash loop gets no such time. */
static void conditions_allow_restart(struct node *node, struct watched *watched, struct condition *now)
{
    bool has_exited =
        watched->has_backends && !watched->is_hung && (watched->state == PROXY_GONE || watched->has_failed);

    if ((now->state == CONDITION_DOWN || has_exited) && watched->condition.state != CONDITION_DOWN &&
        (watched->restart_by == 0 || node->now >= watched->restart_by + CRASH_LOOP_MS)) {
        watched->restart_by = node->now + RESTART_MS;
        watched->has_exited = has_exited;
    }
    now->is_restarting = watched->has_exited && now->state != CONDITION_UP && node->now < watched->restart_by;
    conditions_look_by(node, watched->restart_by);
}

/* Until then, the proxy could look better or worse than the others only because it lacks a drain. */
static bool conditions_awaits_orders(struct node *node, struct watched *watched, bool is_left_alone)
{
    if (is_left_alone)
        watched->resumes_at = INT64_MAX;
    else if (watched->resumes_at == INT64_MAX)
        watched->resumes_at = node->now + RESUME_MS;
    if (is_left_alone || !watched->has_backends)
        return false;
    conditions_look_by(node, watched->resumes_at);
    return node->now < watched->resumes_at;
}

/* Whether only its check counts against a proxy.  That stays so during a prompt restart, or each restart for
 * a check that fails on all nodes would move the VIP. */
static bool conditions_blame_check(struct node *node, struct watched *watched, enum condition_state checked,
                                   enum condition_state seen)
{
    if (conditions_is_running(node, watched->resource))
        watched->blamed_until =
            watched->is_proxy && checked == CONDITION_DOWN && seen <= CONDITION_UP ? INT64_MAX : 0;
    else if (watched->blamed_until == INT64_MAX)
        watched->blamed_until = node->now + RESTART_MS;
    if (watched->blamed_until != INT64_MAX)
        conditions_look_by(node, watched->blamed_until);
    return node->now < watched->blamed_until;
}

static void conditions_look(struct node *node, struct watched *watched, const char *id, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", watched->resource);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    const char *shown = cib_document_attribute(cib_replica_document(node->replica), id, name);
    enum condition_state checked = checks_look(node, watched->resource, condition_parse(shown).state);
    bool is_left_alone =
        modes_is_unmonitored(node, cib_document_find(cib_replica_document(node->replica), watched->resource));
    struct condition now =
        watched->is_proxy ? proxy_health_judge(node, watched, is_left_alone) : (struct condition){0};
    bool is_outdated = conditions_awaits_orders(node, watched, is_left_alone) && now.state == CONDITION_UP;
    bool differs;

    if (is_outdated)
        now = (struct condition){.doubtful = CONDITION_ALL};
    if (is_left_alone && checked != CONDITION_UNKNOWN)
        checked = CONDITION_UNPROVEN;
    now.fails_only_check = conditions_blame_check(node, watched, checked, now.state);
    if (checked > now.state)
        now.state = checked;
    conditions_allow_restart(node, watched, &now);
    conditions_count_outage(node, watched, &now);
    watched->condition = now;
    conditions_report_unseen(node, watched, watched->is_inherited && conditions_is_unseen(node, watched));
    condition_print(&text, now);
    if (!is_left_alone && !is_outdated)
        proxy_views_print(watched, &text);
    differs = strcmp(hf_buf_text(&text), shown != NULL ? shown : "") != 0;
    if (differs || watched->is_dirty)
        cib_status_set_attribute(update, id, name, text.length > 0 ? text.data : NULL);
    watched->is_dirty = differs;
}

void conditions_settle(struct node *node)
{
    struct conditions *conditions = node->local->conditions;
    struct hf_buf update = {0};
    const xmlNode *state;
    char id[12];

    conditions_release_vips(node);
    if (!executor_is_known(node)) {
        conditions->look_at = 0;
        return;
    }
    state = cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));
    conditions_refresh(node);
    checks_watch_others(node);
    if (conditions->list != NULL &&
        !cib_digest_equal(conditions->own_state, cib_document_element_digest(state)))
        conditions_stir(node);
    if (node->now < conditions->look_at && node->now < checks_deadline(node))
        return;
    conditions->own_state = cib_document_element_digest(state);
    conditions->look_at = INT64_MAX;
    for (struct watched *watched = conditions->list; watched != NULL; watched = watched->next)
        conditions_look(node, watched, id, &update);
    checks_write_list(node);
    CIB_EACH_TRANSIENT (pair, state, HISTORY_CONDITION)
        if (*conditions_find(&conditions->list, pair.suffix) == NULL)
            cib_status_set_attribute(&update, id, pair.name, NULL);
    node_status_update(node, &update, 0);
}

void conditions_note_call(struct node *node, const struct operation *call)
{
    struct watched *watched = *conditions_find(&node->local->conditions->list, call->resource);
    bool is_start = strcmp(call->task, "start") == 0;

    checks_note_call(node, call);
    if (watched == NULL || !watched->is_proxy || (!is_start && strcmp(call->task, "stop") != 0))
        return;
    proxy_health_note_call(node, watched, is_start);
    node->local->conditions->look_at = 0;
}

bool conditions_is_hung(const struct node *node, const char *proxy)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, proxy);

    return watched != NULL && watched->is_hung;
}

/* A renamed proxy starts only after all nodes have stopped the old one and probed the new one. */
bool conditions_keeps_clients_waiting(const struct node *node, const char *stopped)
{
    bool is_deleted = cib_document_find(cib_replica_document(node->replica), stopped) == NULL;

    for (const struct watched *each = node->local->conditions->list; each != NULL; each = each->next)
        if (is_deleted ? !conditions_is_running(node, each->resource) && proxy_health_is_wanted(node, each)
                       : strcmp(each->resource, stopped) == 0 && proxy_health_is_awaited(node, each))
            return true;
    return false;
}

int64_t conditions_deadline(const struct node *node)
{
    int64_t due = checks_deadline(node), leave_at = conditions_next_leave(node);

    if (!executor_is_known(node))
        return leave_at;
    due = leave_at < due ? leave_at : due;
    return due < node->local->conditions->look_at ? due : node->local->conditions->look_at;
}
