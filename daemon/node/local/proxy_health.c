/* proxy_health.c - turns what the shell has seen of a proxy into its condition.
 *
 * A monitor runs every few seconds, and a failure of it leads to a restart.  That is too slow for a proxy
 * that has died or hangs, and useless for one that has lost its servers.  The shell therefore looks at the
 * proxies twice a second (NODE_PROXY).
 *
 * When all nodes lose the same servers, each notices at a different time.  A node therefore reports its doubt
 * at the first failed check, but calls a backend empty only when the others must have noticed too. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "daemon/node/local/watched.h"
#include "daemon/sched/history.h"

enum {
    STUCK_MS = 1500,    /* after the first query that has timed out */
    START_MS = 1500,    /* for the start of a proxy that clients are waiting for */
    CLOSED_MS = 3000,   /* HAProxy pauses for 2 s during a reload that cannot bind a port */
    DOUBT_MS = 1500,    /* the other nodes share a doubt within this time, if they have the same cause */
    FAILED_MS = 500,    /* one more look, for checks with a longer interval */
    ORPHANED_MS = 4000, /* for the coordinator to move a VIP away from a proxy that is down */
};

/* --- looks --- */

static bool proxy_health_is_mute(enum node_proxy_state state)
{
    return state == PROXY_STUCK || state == PROXY_CLOSED;
}

/* Returns how long a look must last before it counts. */
static int64_t proxy_health_patience(enum node_proxy_state state)
{
    return state == PROXY_STUCK ? STUCK_MS : state == PROXY_CLOSED ? CLOSED_MS : 0;
}

/* The coordinator may be unable to hear this node or to reach it, or may be waiting for a dead runner. */
static void proxy_health_await_move(const struct node *node, struct watched *watched,
                                    enum node_proxy_state state)
{
    if (state != PROXY_GONE && !proxy_health_is_mute(state))
        watched->leave_at = 0;
    else if (watched->leave_at == 0)
        watched->leave_at = node->now + ORPHANED_MS + proxy_health_patience(state);
}

/* All nodes usually get the same file, but each loads it at a different moment. */
static void proxy_health_take_clients(const struct node *node, struct watched *watched,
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

void proxy_health_take(const struct node *node, struct watched *watched, const struct node_proxy *look)
{
    int still_failed;

    if (proxy_health_is_mute(look->state) && !proxy_health_is_mute(watched->look.state))
        watched->stuck_at = node->now + proxy_health_patience(look->state);
    if (look->paused > 0 && watched->look.paused == 0)
        watched->paused_at = node->now + CLOSED_MS;
    if (look->doubtful > watched->look.doubtful)
        watched->empty_at = node->now + DOUBT_MS;
    if (look->failed > watched->look.failed && watched->empty_at < node->now + FAILED_MS)
        watched->empty_at = node->now + FAILED_MS;
    if (look->doubtful < watched->look.doubtful && watched->ill_at != 0)
        watched->doubt_until = node->now + DOUBT_MS;
    proxy_health_take_clients(node, watched, look);
    proxy_health_await_move(node, watched, look->state);
    /* A backend has failed until a server passes its checks.  A reload only makes HAProxy forget the
     * failures. */
    still_failed = watched->look.failed < look->doubtful ? watched->look.failed : look->doubtful;
    watched->look = *look;
    if (look->failed < still_failed)
        watched->look.failed = still_failed;
    watched->look.resource = NULL;
    watched->look.clients = NULL;
}

void proxy_health_note_call(const struct node *node, struct watched *watched, bool is_start)
{
    watched->late_at = is_start ? node->now + START_MS : 0;
}

/* --- problems --- */

static void proxy_health_report_pause(struct node *node, struct watched *watched, bool is_paused)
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
static void proxy_health_report_outage(struct node *node, struct watched *watched, const char *outage)
{
    HF_CLEANUP(hf_freep) char *name = NULL, *text = NULL;

    if (watched->reported_outage == outage)
        return;
    watched->reported_outage = outage;
    name = hf_asprintf(NODE_INACTIVE_TROUBLE "%s", watched->resource);
    text = outage != NULL ? hf_asprintf("%s %s", watched->resource, outage) : NULL;
    problems_take(node, name, text);
}

static bool proxy_health_awaits_probe(const struct node *node, const char *resource)
{
    return started_is_probed(node, resource) || history_last(executor_history_of(node, resource)) == NULL;
}

/* Returns NULL if the proxy's monitor will report it. */
static const char *proxy_health_describe_outage(const struct node *node, const struct watched *watched,
                                                bool is_left_alone)
{
    if (!executor_is_attached(node))
        return "has exited, or does not answer\nhint: the cluster restarts it when holdfast-runner is back";
    if (is_left_alone)
        return "has exited, or does not answer\nhint: the cluster restarts it when the maintenance has ended";
    return proxy_health_awaits_probe(node, watched->resource) ? "does not answer, and is being probed" : NULL;
}

void proxy_health_withdraw(struct node *node, struct watched *watched)
{
    proxy_health_report_pause(node, watched, false);
    proxy_health_report_outage(node, watched, NULL);
}

/* --- the condition --- */

static const char *proxy_health_facts(const struct node *node)
{
    char id[12];

    return cib_document_attribute(cib_replica_document(node->replica), node_id_text(node->self, id),
                                  facts_attribute(FACTS_PROXIES));
}

bool proxy_health_cannot_start(const struct node *node, const char *proxy)
{
    return facts_proxy_cannot_start(proxy_health_facts(node), proxy);
}

/* Returns the number of frontends that have been paused for longer than a reload takes. */
static int proxy_health_count_paused(struct node *node, const struct watched *watched)
{
    if (watched->look.paused == 0 || watched->look.state != PROXY_ANSWERS ||
        !conditions_is_running(node, watched->resource))
        return 0;
    conditions_look_by(node, watched->paused_at);
    return node->now >= watched->paused_at ? watched->look.paused : 0;
}

/* A paused frontend counts like a backend without a server, and so does a VIP that the file does not bind. */
static struct condition proxy_health_of_backends(struct node *node, const struct watched *watched)
{
    const struct node_proxy *look = &watched->look;
    struct condition before = watched->condition;
    struct condition now = {.state = CONDITION_UP,
                            .empty = look->failed,
                            .doubtful = look->doubtful,
                            .bare = look->bare,
                            .stripped = look->stripped,
                            .backends = look->backends};
    int paused = proxy_health_count_paused(node, watched);

    if (now.empty < watched->unbound)
        now.empty = watched->unbound;
    if (node->now < watched->empty_at && before.empty < now.empty)
        now.empty = before.empty;
    if (node->now < watched->doubt_until && before.doubtful > now.doubtful)
        now.doubtful = before.doubtful;
    if (paused > 0 && now.empty < paused + watched->unbound)
        now.empty = paused + watched->unbound;
    if (paused > 0 && look->is_shut) /* That is worse than any lack of servers. */
        now.empty = now.doubtful = CONDITION_ALL;
    if (now.doubtful < look->paused + watched->unbound)
        now.doubtful = look->paused + watched->unbound;
    now.unbound = watched->unbound;
    now.lacks_all_servers = now.empty > 0 && look->failed > 0 && !look->has_server;
    conditions_look_by(node, watched->empty_at);
    conditions_look_by(node, watched->doubt_until);
    return now;
}

static struct condition proxy_health_observe(struct node *node, struct watched *watched)
{
    enum node_proxy_state state = watched->look.state;
    struct condition kept = watched->condition;
    bool is_running = conditions_is_running(node, watched->resource);

    /* The probe of a hung proxy takes several seconds, and the history may be empty until it begins. */
    if (!is_running && proxy_health_is_mute(state) && proxy_health_awaits_probe(node, watched->resource)) {
        conditions_look_by(node, watched->stuck_at);
        return (struct condition){.state =
                                      node->now >= watched->stuck_at ? CONDITION_DOWN : CONDITION_UNPROVEN};
    }
    /* A look during a stop or start does not describe the next instance. */
    if (!is_running && (state == PROXY_GONE || proxy_health_is_mute(state)))
        watched->look = (struct node_proxy){.state = PROXY_UNSEEN};
    if (history_shown_state(history_last(executor_history_of(node, watched->resource))) == OPERATION_STOPPED)
        watched->look.paused = 0;
    if (!is_running || state == PROXY_UNSEEN)
        return (struct condition){.doubtful = watched->has_backends ? CONDITION_ALL : 0};
    if (state == PROXY_GONE || (proxy_health_is_mute(state) && node->now >= watched->stuck_at))
        return (struct condition){.state = CONDITION_DOWN};
    if (state == PROXY_ANSWERS)
        return proxy_health_of_backends(node, watched);
    conditions_look_by(node, watched->stuck_at);
    kept.state = proxy_health_is_mute(state) ? CONDITION_UNPROVEN : CONDITION_UNKNOWN;
    kept.doubtful = kept.empty;
    return kept;
}

/* The monitor of a hung proxy would need several seconds more to come to the same result. */
static void proxy_health_announce(struct node *node, struct watched *watched, struct condition now)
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
    watched->is_hung = proxy_health_is_mute(watched->look.state) &&
                       evictions_fail_monitor(node, watched->resource, reason, false);
    if (!watched->is_hung)
        node_hurry(node, watched->resource);
}

bool proxy_health_is_awaited(const struct node *node, const struct watched *watched)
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
static bool proxy_health_is_late(struct node *node, struct watched *watched)
{
    if (conditions_is_running(node, watched->resource))
        watched->late_at = 0;
    conditions_look_by(node, watched->late_at);
    return watched->late_at != 0 && node->now >= watched->late_at && proxy_health_is_awaited(node, watched);
}

struct condition proxy_health_judge(struct node *node, struct watched *watched, bool is_left_alone)
{
    struct condition now = proxy_health_observe(node, watched);
    const char *outage =
        now.state == CONDITION_DOWN ? proxy_health_describe_outage(node, watched, is_left_alone) : NULL;
    bool is_late = proxy_health_is_late(node, watched);

    proxy_health_report_outage(node, watched, is_late ? "is still starting" : outage);
    proxy_health_report_pause(node, watched, proxy_health_count_paused(node, watched) > 0);
    if (is_left_alone)
        now = (struct condition){.doubtful = watched->has_backends ? CONDITION_ALL : 0};
    proxy_health_announce(node, watched, now);
    /* A restart would not help such a proxy, so only its VIPs need to know. */
    if (is_late || (!is_left_alone && conditions_is_running(node, watched->resource) &&
                    facts_proxy_is_useless(proxy_health_facts(node), watched->resource)))
        now.state = CONDITION_DOWN;
    return now;
}
