/* conditions.c - publishes whether the proxies and the checked resources on this node can serve clients.
 *
 * A monitor runs every few seconds, and a failure of it leads to a restart.  That is too slow for a proxy
 * that has died or hangs, and useless for one that has lost its servers.  The shell therefore looks at the
 * proxies twice a second (NODE_PROXY), and checks.c has the verdicts of protocol checks.  Both become the
 * attribute HISTORY_CONDITION, with which the scheduler takes a VIP to a node that does better.
 *
 * When all nodes lose the same servers, each notices at a different time.  A node therefore reports its doubt
 * at the first failed check, but calls a backend empty only when the others must have noticed too.
 *
 * During a maintenance, what the node sees is reported as a problem, but moves nothing. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

enum {
    STUCK_MS = 1500,     /* after the first query that has timed out */
    START_MS = 1500,     /* for the start of a proxy that clients are waiting for */
    CLOSED_MS = 3000,    /* HAProxy pauses for 2 s during a reload that cannot bind a port */
    DOUBT_MS = 1500,     /* the other nodes share a doubt within this time, if they have the same cause */
    FAILED_MS = 500,     /* one more look, for checks with a longer interval */
    RELAPSE_MS = 600000, /* a second outage within this time is a relapse */
    ORPHANED_MS = 4000,  /* for the coordinator to move a VIP away from a proxy that is down */
    STEADY_MS = 60000,   /* after which a resource must be up for this long to attract a VIP */
    TRIAL_MS = 3000,     /* or for this long, if the VIP's node does not serve */
};

struct watched {
    struct watched *next;
    char *resource;
    bool is_proxy;              /* ocf:holdfast:haproxy or nginx */
    bool has_backends;          /* HAProxy */
    struct node_proxy look;     /* the last one, without its resource */
    int64_t stuck_at, empty_at; /* ms: when the look becomes conclusive */
    int64_t paused_at;          /* ms: likewise for a paused frontend */
    int unbound, next_unbound;  /* the VIPs that it does not listen for; the same after a push */
    bool is_pause_reported;
    const char *reported_outage;
    int64_t late_at;     /* ms: a start that is under way counts as an outage then; or 0 */
    int64_t doubt_until; /* ms: the doubt about backends that were empty lasts until then */
    int64_t leave_at;    /* ms: it is down, and its VIPs should have left by then; or 0 */
    bool is_hung;        /* that has been recorded as a failure */
    struct condition condition;
    bool is_ill, has_failed; /* the latter: since the last look */
    int64_t trusted_at;      /* ms: when its trial after a relapse ends */
    int64_t ill_at,
        steady_at; /* ms: when it was last down or had an empty backend, or 0; the end of a relapse */
    bool is_dirty; /* an update is on its way, so the CIB does not show what was last published */
};

struct conditions {
    struct watched *list;
    struct cib_digest configuration, own_state;
    struct cib_digest *plain; /* by position: the top-level resources that had nothing to watch */
    size_t plain_count, plain_capacity;
    struct cib_digest inheritable; /* of everything that could have given them a check or another agent */
    int64_t look_at;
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

static void conditions_look_by(struct node *node, int64_t time)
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

bool conditions_fail_vip(const struct node *node, struct colocated *sets, const char *vip)
{
    for (const struct watched *each = node->local->conditions->list; each != NULL; each = each->next)
        if ((each->condition.state == CONDITION_DOWN ||
             (each->condition.empty > 0 && !each->look.has_server)) &&
            evictions_is_cloned(node, each->resource) && colocated_with(sets, each->resource, vip))
            return true;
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

static void conditions_report_pause(struct node *node, struct watched *watched, bool is_paused)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;

    if (watched->is_pause_reported == is_paused)
        return;
    watched->is_pause_reported = is_paused;
    name = hf_asprintf(NODE_PAUSED_TROUBLE "%s", watched->resource);
    text = hf_asprintf("a frontend of %s is disabled, and refuses its clients\n"
                       "hint: send 'enable frontend NAME' to HAProxy's stats socket on that node, or restart "
                       "%s if the frontend was shut down or has a maxconn of 0",
                       watched->resource, watched->resource);
    problems_take(node, name, is_paused ? text : NULL);
}

/* For the outages that no monitor reports.  `outage' is a constant that follows the name, or NULL. */
static void conditions_report_outage(struct node *node, struct watched *watched, const char *outage)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;

    if (watched->reported_outage == outage)
        return;
    watched->reported_outage = outage;
    name = hf_asprintf(NODE_INACTIVE_TROUBLE "%s", watched->resource);
    text = outage != NULL ? hf_asprintf("%s %s", watched->resource, outage) : NULL;
    problems_take(node, name, text);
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
    watched =
        *link != NULL ? *link : hf_memdup(&(struct watched){.resource = hf_strdup(id)}, sizeof(*watched));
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
        conditions_report_pause(node, each, false);
        conditions_report_outage(node, each, NULL);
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
}

/* --- proxies --- */

static bool conditions_is_mute(enum node_proxy_state state)
{
    return state == PROXY_STUCK || state == PROXY_CLOSED;
}

/* Returns how long a look must last before it counts. */
static int64_t conditions_patience(enum node_proxy_state state)
{
    return state == PROXY_STUCK ? STUCK_MS : state == PROXY_CLOSED ? CLOSED_MS : 0;
}

/* The coordinator may be unable to hear this node or to reach it, or may be waiting for a dead runner. */
static void conditions_await_move(struct node *node, struct watched *watched, enum node_proxy_state state)
{
    if (state != PROXY_GONE && !conditions_is_mute(state))
        watched->leave_at = 0;
    else if (watched->leave_at == 0)
        watched->leave_at = node->now + ORPHANED_MS + conditions_patience(state);
}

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

/* All nodes usually get the same file, but each loads it at a different moment. */
static void conditions_take_clients(const struct node *node, struct watched *watched,
                                    const struct node_proxy *look)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), watched->resource);

    if (look->clients != NULL && primitive != NULL) {
        struct cib_coverage coverage = cib_coverage_of(primitive, look->clients);

        watched->next_unbound =
            cib_parameter(primitive, "servers") == NULL ? coverage.missed + coverage.indirect : 0;
    }
    if (look->is_pushing || watched->next_unbound == watched->unbound)
        return;
    if (watched->next_unbound > watched->unbound)
        watched->empty_at = node->now + DOUBT_MS;
    else
        watched->doubt_until = node->now + DOUBT_MS;
    watched->unbound = watched->next_unbound;
}

void conditions_take_proxy(struct node *node, const struct node_proxy *look)
{
    struct watched *watched;
    int still_failed;

    conditions_refresh(node);
    watched = *conditions_find(&node->local->conditions->list, look->resource);
    if (watched == NULL)
        return;
    if (conditions_is_mute(look->state) && !conditions_is_mute(watched->look.state))
        watched->stuck_at = node->now + conditions_patience(look->state);
    if (look->paused > 0 && watched->look.paused == 0)
        watched->paused_at = node->now + CLOSED_MS;
    if (look->doubtful > watched->look.doubtful)
        watched->empty_at = node->now + DOUBT_MS;
    if (look->failed > watched->look.failed && watched->empty_at < node->now + FAILED_MS)
        watched->empty_at = node->now + FAILED_MS;
    if (look->doubtful < watched->look.doubtful && watched->ill_at != 0)
        watched->doubt_until = node->now + DOUBT_MS;
    conditions_take_clients(node, watched, look);
    conditions_await_move(node, watched, look->state);
    /* A backend has failed until a server passes its checks.  A reload only makes HAProxy forget the
     * failures. */
    still_failed = watched->look.failed < look->doubtful ? watched->look.failed : look->doubtful;
    watched->look = *look;
    if (look->failed < still_failed)
        watched->look.failed = still_failed;
    watched->look.resource = NULL;
    watched->look.clients = NULL;
    conditions_stir(node);
}

/* Returns the number of frontends that have been paused for longer than a reload takes. */
static int conditions_count_paused(struct node *node, const struct watched *watched)
{
    if (watched->look.paused == 0 || watched->look.state != PROXY_ANSWERS ||
        !conditions_is_running(node, watched->resource))
        return 0;
    conditions_look_by(node, watched->paused_at);
    return node->now >= watched->paused_at ? watched->look.paused : 0;
}

static const char *conditions_proxy_facts(const struct node *node)
{
    char id[12];

    return cib_document_attribute(cib_replica_document(node->replica), node_id_text(node->self, id),
                                  facts_attribute(FACTS_PROXIES));
}

bool conditions_is_proxy(const struct node *node, const char *resource)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, resource);

    return watched != NULL && watched->is_proxy;
}

bool conditions_is_alive(const struct node *node, const char *proxy)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, proxy);

    return watched != NULL && (watched->look.state == PROXY_ANSWERS || watched->look.has_ready_workers);
}

bool conditions_cannot_start(const struct node *node, const char *proxy)
{
    return facts_proxy_cannot_start(conditions_proxy_facts(node), proxy);
}

/* A paused frontend counts like a backend without a server, and so does a VIP that the file does not bind. */
static struct condition conditions_of_backends(struct node *node, const struct watched *watched)
{
    const struct node_proxy *look = &watched->look;
    struct condition before = watched->condition;
    struct condition now = {.state = CONDITION_UP,
                            .empty = look->failed,
                            .doubtful = look->doubtful,
                            .bare = look->bare,
                            .stripped = look->stripped,
                            .backends = look->backends};
    int paused = conditions_count_paused(node, watched);

    if (now.empty < watched->unbound)
        now.empty = watched->unbound;
    if (node->now < watched->empty_at && before.empty < now.empty)
        now.empty = before.empty;
    if (node->now < watched->doubt_until && before.doubtful > now.doubtful)
        now.doubtful = before.doubtful;
    if (paused > 0 && now.empty < paused + watched->unbound)
        now.empty = paused + watched->unbound;
    if (now.doubtful < look->paused + watched->unbound)
        now.doubtful = look->paused + watched->unbound;
    now.unbound = watched->unbound;
    now.lacks_all_servers = now.empty > 0 && look->failed > 0 && !look->has_server;
    conditions_look_by(node, watched->empty_at);
    conditions_look_by(node, watched->doubt_until);
    return now;
}

static bool conditions_awaits_probe(const struct node *node, const char *resource)
{
    return started_is_probed(node, resource) || history_last(executor_history_of(node, resource)) == NULL;
}

static struct condition conditions_of_proxy(struct node *node, struct watched *watched)
{
    enum node_proxy_state state = watched->look.state;
    struct condition kept = watched->condition;
    bool is_running = conditions_is_running(node, watched->resource);

    /* The probe of a hung proxy takes several seconds, and the history may be empty until it begins. */
    if (!is_running && conditions_is_mute(state) && conditions_awaits_probe(node, watched->resource)) {
        conditions_look_by(node, watched->stuck_at);
        return (struct condition){.state =
                                      node->now >= watched->stuck_at ? CONDITION_DOWN : CONDITION_UNPROVEN};
    }
    /* A look during a stop or start does not describe the next instance. */
    if (!is_running && (state == PROXY_GONE || conditions_is_mute(state)))
        watched->look = (struct node_proxy){.state = PROXY_UNSEEN};
    if (history_shown_state(history_last(executor_history_of(node, watched->resource))) == OPERATION_STOPPED)
        watched->look.paused = 0;
    if (!is_running || state == PROXY_UNSEEN)
        return (struct condition){.doubtful = watched->has_backends ? CONDITION_ALL : 0};
    if (state == PROXY_GONE || (conditions_is_mute(state) && node->now >= watched->stuck_at))
        return (struct condition){.state = CONDITION_DOWN};
    if (state == PROXY_ANSWERS)
        return conditions_of_backends(node, watched);
    conditions_look_by(node, watched->stuck_at);
    kept.state = conditions_is_mute(state) ? CONDITION_UNPROVEN : CONDITION_UNKNOWN;
    kept.doubtful = kept.empty;
    return kept;
}

/* --- the attribute --- */

/* A resource that keeps failing must not call its VIP back after each restart. */
static void conditions_count_outage(struct node *node, struct watched *watched, struct condition *now)
{
    bool is_running = conditions_is_running(node, watched->resource);
    bool is_ill = now->state == CONDITION_DOWN || now->empty > 0 || watched->has_failed ||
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
    if (!is_running)
        watched->trusted_at = INT64_MAX;
    else if (watched->trusted_at == INT64_MAX)
        watched->trusted_at = node->now + TRIAL_MS;
    if (now->has_relapsed && node->now < watched->trusted_at && now->state != CONDITION_DOWN)
        now->state = CONDITION_UNPROVEN;
    if (now->has_relapsed && is_running) {
        conditions_look_by(node, watched->trusted_at);
        conditions_look_by(node, watched->steady_at);
    }
}

/* The monitor of a hung proxy would need several seconds more to come to the same result. */
static void conditions_announce(struct node *node, struct watched *watched, struct condition now)
{
    const char *reason = watched->look.state == PROXY_CLOSED ? "it has stopped listening for clients"
                                                             : "HAProxy does not answer on its stats socket";

    if (now.empty > watched->condition.empty && now.empty <= watched->look.failed)
        node_log(node, LOG_WARNING, "%s: a backend has no working server, or only backup servers",
                 watched->resource);
    watched->is_hung = watched->is_hung && now.state != CONDITION_UP;
    if (now.state != CONDITION_DOWN || watched->condition.state == CONDITION_DOWN)
        return;
    node_log(node, LOG_WARNING, "%s does not serve clients on this node", watched->resource);
    watched->is_hung = conditions_is_mute(watched->look.state) &&
                       evictions_fail_monitor(node, watched->resource, reason, false);
    if (!watched->is_hung)
        node_hurry(node, watched->resource);
}

/* Returns NULL if the proxy's monitor will report it. */
static const char *conditions_describe_outage(const struct node *node, const struct watched *watched,
                                              bool is_left_alone)
{
    if (!executor_is_attached(node))
        return "has exited, or does not answer\nhint: the cluster restarts it when holdfast-runner is back";
    if (is_left_alone)
        return "has exited, or does not answer\nhint: the cluster restarts it when the maintenance has ended";
    return conditions_awaits_probe(node, watched->resource) ? "does not answer, and is being probed" : NULL;
}

/* Whether the proxy is meant to run, and a VIP on this node follows it. */
static bool conditions_is_awaited(const struct node *node, const struct watched *watched)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), watched->resource);
    const char *role = primitive != NULL ? cib_meta(primitive, "target-role") : NULL;
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    size_t at = 0;

    if (!watched->is_proxy || (role != NULL && strcasecmp(role, "Stopped") == 0))
        return false;
    sets = colocated_new(node_cib(node));
    for (const char *vip; (vip = vip_next_owned(node, &at)) != NULL;)
        if (colocated_with(sets, watched->resource, vip))
            return true;
    return false;
}

/* The scheduler lets a VIP wait for a planned restart of its proxy, which is usually quick. */
static bool conditions_is_late(struct node *node, struct watched *watched)
{
    if (conditions_is_running(node, watched->resource))
        watched->late_at = 0;
    conditions_look_by(node, watched->late_at);
    return watched->late_at != 0 && node->now >= watched->late_at && conditions_is_awaited(node, watched);
}

static void conditions_look(struct node *node, struct watched *watched, const char *id, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", watched->resource), *text = NULL;
    const char *shown = cib_document_attribute(cib_replica_document(node->replica), id, name);
    enum condition_state checked = checks_look(node, watched->resource, condition_parse(shown).state);
    struct condition now = watched->is_proxy ? conditions_of_proxy(node, watched) : (struct condition){0};
    bool is_left_alone =
        modes_is_unmonitored(node, cib_document_find(cib_replica_document(node->replica), watched->resource));
    bool is_late = conditions_is_late(node, watched), differs;

    conditions_report_outage(node, watched,
                             is_late ? "is still starting"
                             : now.state == CONDITION_DOWN
                                 ? conditions_describe_outage(node, watched, is_left_alone)
                                 : NULL);
    if (is_left_alone) {
        now = (struct condition){.doubtful = watched->has_backends ? CONDITION_ALL : 0};
        checked = checked == CONDITION_UNKNOWN ? checked : CONDITION_UNPROVEN;
    }
    if (watched->is_proxy)
        conditions_announce(node, watched, now);
    conditions_report_pause(node, watched, conditions_count_paused(node, watched) > 0);
    if (checked > now.state)
        now.state = checked;
    if (is_late)
        now.state = CONDITION_DOWN;
    /* A restart would not help such a proxy, so only its VIPs need to know. */
    if (watched->is_proxy && !is_left_alone && conditions_is_running(node, watched->resource) &&
        facts_proxy_is_useless(conditions_proxy_facts(node), watched->resource))
        now.state = CONDITION_DOWN;
    conditions_count_outage(node, watched, &now);
    watched->condition = now;
    text = condition_text(now);
    differs = strcmp(text != NULL ? text : "", shown != NULL ? shown : "") != 0;
    if (differs || watched->is_dirty)
        cib_status_set_attribute(update, id, name, text);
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

void conditions_note_call(const struct node *node, const struct operation *call)
{
    struct watched *watched = *conditions_find(&node->local->conditions->list, call->resource);
    bool is_start = strcmp(call->task, "start") == 0;

    checks_note_call(node, call);
    if (watched == NULL || (!is_start && strcmp(call->task, "stop") != 0))
        return;
    watched->late_at = is_start && watched->is_proxy ? node->now + START_MS : 0;
    node->local->conditions->look_at = 0;
}

bool conditions_is_hung(const struct node *node, const char *proxy)
{
    const struct watched *watched = *conditions_find(&node->local->conditions->list, proxy);

    return watched != NULL && watched->is_hung;
}

bool conditions_keeps_clients_waiting(const struct node *node, const char *stopped)
{
    bool is_deleted = cib_document_find(cib_replica_document(node->replica), stopped) == NULL;

    for (const struct watched *each = node->local->conditions->list; each != NULL; each = each->next)
        if ((is_deleted ? !conditions_is_running(node, each->resource)
                        : strcmp(each->resource, stopped) == 0) &&
            conditions_is_awaited(node, each))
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
