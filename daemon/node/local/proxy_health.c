/* proxy_health.c - turns what the shell has seen of a proxy into its condition.
 *
 * A monitor runs every few seconds, and a failure of it leads to a restart.  That is too slow for a proxy
 * that has died or hangs, and useless for one that has lost its servers.  The shell therefore looks at the
 * proxies twice a second (NODE_PROXY).  proxy_views.c judges HAProxy's frontends and backends. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/watched.h"
#include "daemon/sched/history.h"

enum {
    STUCK_MS = 1500,    /* after the first query that has timed out */
    BUSY_MS = 1500,     /* likewise */
    START_MS = 1500,    /* for the start of a proxy that clients are waiting for */
    MONITOR_MS = 2000,  /* for the stop that follows a failed monitor */
    USEFUL_MS = 2000,   /* after a common repair of their files, all nodes know it within this time */
    RESUMED_MS = 5000,  /* for the probe and the start after a maintenance; status reports slower ones */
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
    return state == PROXY_STUCK ? STUCK_MS : state == PROXY_CLOSED ? PROXY_PAUSE_MS : 0;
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

/* A proxy that freezes again and again serves hardly anybody, although each pause is short. */
static void proxy_health_count_stall(const struct node *node, struct watched *watched,
                                     enum node_proxy_state state)
{
    if (state == PROXY_STUCK && watched->state != PROXY_STUCK)
        watched->stuck_at = node->now + flapping_fails(&watched->stalls, STUCK_MS, node->now);
    else if (state == PROXY_ANSWERS && watched->state == PROXY_STUCK)
        flapping_passes(&watched->stalls, STUCK_MS, node->now);
    else if (state == PROXY_GONE || state == PROXY_UNSEEN)
        watched->stalls = (struct flapping){0};
}

void proxy_health_take(const struct node *node, struct watched *watched, const struct node_proxy *look)
{
    struct hf_buf paused = {0};

    if (proxy_health_is_mute(look->state) && !proxy_health_is_mute(watched->state))
        watched->stuck_at = node->now + proxy_health_patience(look->state);
    if (watched->state != PROXY_CLOSED)
        proxy_health_count_stall(node, watched, look->state);
    if (look->state == PROXY_RUNS && watched->state != PROXY_RUNS)
        watched->busy_at = node->now + BUSY_MS;
    proxy_health_await_move(node, watched, look->state);
    watched->state = look->state;
    watched->is_hung = watched->is_hung && look->state != PROXY_GONE;
    watched->has_ready_workers = look->has_ready_workers;
    watched->is_master_stopped = look->is_master_stopped;
    if (look->clients == NULL)
        return;
    proxy_views_take(node, watched, look);
    haproxy_list_paused(look->health, look->clients, &paused);
    free(watched->paused);
    watched->paused = hf_buf_take(&paused);
    free(watched->rivals);
    watched->rivals = hf_strdup(look->rivals);
}

void proxy_health_note_call(const struct node *node, struct watched *watched, bool is_start)
{
    watched->late_at = is_start ? node->now + START_MS : 0;
}

/* --- problems --- */

static void proxy_health_report(struct node *node, const struct watched *watched, const char *kind,
                                const char *text)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", kind, watched->resource);

    if (problems_would_change(node, name, text))
        problems_take(node, name, text);
}

/* A frontend may have been retired, so this is an outage only if a VIP has no other. */
static void proxy_health_report_pause(struct node *node, const struct watched *watched, bool is_paused)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    bool is_outage = is_paused && proxy_views_are_shut(node, watched);

    if (is_paused)
        text = hf_asprintf(
            "a frontend of %s is disabled, and refuses its clients (%s)\n"
            "hint: send 'enable frontend NAME' to HAProxy's stats socket on that node, or restart "
            "%s if the frontend was shut down or has a maxconn of 0",
            watched->resource, watched->paused, watched->resource);
    proxy_health_report(node, watched, NODE_PAUSED_TROUBLE, is_outage ? text : NULL);
    proxy_health_report(node, watched, NODE_FRONTEND_TROUBLE, is_outage ? NULL : text);
}

static void proxy_health_report_rival(struct node *node, const struct watched *watched, bool has_rival)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (has_rival)
        text = hf_asprintf("another process takes clients of %s, because it also listens on %s\n"
                           "hint: find it with 'ss -ltnp' on that node, and stop it",
                           watched->resource, watched->rivals);
    proxy_health_report(node, watched, NODE_RIVAL_TROUBLE, text);
}

static void proxy_health_report_busy(struct node *node, const struct watched *watched, bool is_busy)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (is_busy)
        text = hf_asprintf(
            "%s runs, but does not answer on its stats socket, so its servers are not watched\n"
            "hint: look for programs that keep stats connections open, with 'ss -xp' on that node",
            watched->resource);
    proxy_health_report(node, watched, NODE_BUSY_TROUBLE, text);
}

static void proxy_health_report_master(struct node *node, const struct watched *watched, bool is_stopped)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (is_stopped)
        text = hf_asprintf("the master process of %s is stopped, so it cannot be reloaded\n"
                           "hint: send it SIGCONT on that node",
                           watched->resource);
    proxy_health_report(node, watched, NODE_MASTER_TROUBLE, text);
}

/* For the outages that no monitor reports.  `outage' follows the name, or is NULL. */
static void proxy_health_report_outage(struct node *node, const struct watched *watched, const char *outage)
{
    HF_CLEANUP(hf_freep) char *text = outage != NULL ? hf_asprintf("%s %s", watched->resource, outage) : NULL;

    proxy_health_report(node, watched, NODE_INACTIVE_TROUBLE, text);
}

/* Returns NULL while the proxy's monitor may still report it. */
static const char *proxy_health_describe_outage(const struct node *node, const struct watched *watched,
                                                bool is_left_alone)
{
    if (!executor_is_attached(node))
        return "has exited, or does not answer\nhint: the cluster restarts it when holdfast-runner is back";
    if (is_left_alone)
        return "has exited, or does not answer\nhint: the cluster restarts it when the maintenance has ended";
    if (conditions_awaits_probe(node, watched->resource))
        return "does not answer, and is being probed";
    if (node->now < watched->stop_by) /* the record of a hang may have to wait for a hung runner */
        return proxy_health_is_mute(watched->state) && proxy_health_is_awaited(node, watched)
                   ? "does not answer"
                   : NULL;
    return "has exited, or does not answer\n"
           "hint: the cluster restarts it only if it is managed and monitored, and on-fail allows that";
}

void proxy_health_withdraw(struct node *node, struct watched *watched)
{
    proxy_health_report_pause(node, watched, false);
    proxy_health_report_rival(node, watched, false);
    proxy_health_report_busy(node, watched, false);
    proxy_health_report_master(node, watched, false);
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

/* For a proxy about whose backends nothing is known. */
static struct condition proxy_health_suspend(struct watched *watched, enum condition_state state)
{
    proxy_views_suspend(watched);
    return (struct condition){
        .state = state, .doubtful = watched->has_backends && state == CONDITION_UNKNOWN ? CONDITION_ALL : 0};
}

/* Looks are discarded during a stop.  If that is lost with the runner, the proxy still hangs. */
static enum node_proxy_state proxy_health_recall_hang(const struct node *node, struct watched *watched)
{
    if (history_shown_state(history_last(executor_history_of(node, watched->resource))) == OPERATION_STOPPED)
        watched->is_hung = false;
    if (watched->is_hung && watched->state == PROXY_UNSEEN &&
        conditions_awaits_probe(node, watched->resource))
        watched->state = PROXY_STUCK;
    return watched->state;
}

static struct condition proxy_health_observe(struct node *node, struct watched *watched)
{
    enum node_proxy_state state = proxy_health_recall_hang(node, watched);
    struct condition kept;
    bool is_running = conditions_is_running(node, watched->resource);

    /* The probe of a hung proxy takes several seconds, and the history may be empty until it begins. */
    if (!is_running && proxy_health_is_mute(state) && conditions_awaits_probe(node, watched->resource)) {
        conditions_look_by(node, watched->stuck_at);
        return proxy_health_suspend(watched,
                                    node->now >= watched->stuck_at ? CONDITION_DOWN : CONDITION_UNPROVEN);
    }
    /* A look during a stop or start does not describe the next instance. */
    if (!is_running)
        watched->busy_at = node->now + BUSY_MS;
    if (!is_running && (state == PROXY_GONE || proxy_health_is_mute(state))) {
        watched->state = PROXY_UNSEEN;
        watched->has_ready_workers = false;
    }
    if (history_shown_state(history_last(executor_history_of(node, watched->resource))) == OPERATION_STOPPED)
        proxy_views_forget_pauses(watched);
    if (!is_running || state == PROXY_UNSEEN)
        return proxy_health_suspend(watched, CONDITION_UNKNOWN);
    if (state == PROXY_GONE || (proxy_health_is_mute(state) && node->now >= watched->stuck_at))
        return proxy_health_suspend(watched, CONDITION_DOWN);
    if (state == PROXY_ANSWERS)
        return proxy_views_judge(node, watched);
    conditions_look_by(node, watched->stuck_at);
    kept = proxy_views_keep(watched);
    kept.state = proxy_health_is_mute(state) ? CONDITION_UNPROVEN : CONDITION_UNKNOWN;
    return kept;
}

/* There is no monitor to fail during a reload.  The reload would wait for the proxy, and the coordinator for
 * the reload. */
static void proxy_health_end_reload(struct node *node, struct watched *watched)
{
    if (modes_is_unmanaged(node, cib_document_find(cib_replica_document(node->replica), watched->resource)))
        return;
    watched->is_hung = true;
    executor_cancel(node, &(struct operation){.resource = watched->resource, .task = RUNNER_INTERRUPT});
}

/* The monitor of a hung proxy would need several seconds more to come to the same result.  A check may have
 * failed first, but that leads to a restart only if it has recorded a failure. */
static void proxy_health_announce(struct node *node, struct watched *watched, struct condition now)
{
    const char *reason = watched->state == PROXY_CLOSED
                             ? "it has stopped listening for clients"
                             : "HAProxy does not answer on its stats socket, or an old worker hangs";
    bool was_down = watched->is_down;

    watched->is_down = now.state == CONDITION_DOWN;
    watched->is_hung = watched->is_hung && now.state != CONDITION_UP;
    if (!watched->is_down || was_down || checks_failure(node, watched->resource) != FAILURE_NONE)
        return;
    node_log(node, LOG_WARNING, "%s does not serve clients on this node", watched->resource);
    watched->is_hung = proxy_health_is_mute(watched->state) &&
                       evictions_fail_monitor(node, watched->resource, reason, false);
    if (watched->is_hung)
        return;
    node_hurry(node, watched->resource);
    if (watched->state == PROXY_STUCK && conditions_is_running(node, watched->resource))
        proxy_health_end_reload(node, watched);
}

static bool proxy_health_is_followed(const struct node *node, const struct watched *watched, bool by_own_vip)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), watched->resource);
    const char *role = primitive != NULL ? cib_meta(primitive, "target-role") : NULL;
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    size_t at = 0;

    if (!watched->is_proxy || (role != NULL && strcasecmp(role, "Stopped") == 0))
        return false;
    sets = colocated_new(node_cib(node));
    for (const char *vip; (vip = vip_next_started(node, &at)) != NULL;)
        if ((!by_own_vip || vip_is_promoted(node, vip)) && colocated_with(sets, watched->resource, vip))
            return true;
    return false;
}

bool proxy_health_is_awaited(const struct node *node, const struct watched *watched)
{
    return proxy_health_is_followed(node, watched, true);
}

bool proxy_health_is_wanted(const struct node *node, const struct watched *watched)
{
    return proxy_health_is_followed(node, watched, false);
}

static bool proxy_health_is_busy(struct node *node, const struct watched *watched)
{
    if (!watched->has_backends || watched->state != PROXY_RUNS ||
        !conditions_is_running(node, watched->resource))
        return false;
    conditions_look_by(node, watched->busy_at);
    return node->now >= watched->busy_at;
}

/* The scheduler lets a VIP wait for a planned restart of its proxy, which is usually quick. */
static bool proxy_health_is_late(struct node *node, struct watched *watched)
{
    if (conditions_is_running(node, watched->resource) || conditions_is_at_rest(node, watched->resource))
        watched->late_at = 0;
    conditions_look_by(node, watched->late_at);
    watched->is_late = watched->late_at != 0 && node->now >= watched->late_at &&
                       (watched->is_late || proxy_health_is_awaited(node, watched));
    return watched->is_late;
}

/* A backend that fails while the VIP is elsewhere has not driven the VIP away. */
static void proxy_health_compare_with_best(const struct node *node, struct watched *watched,
                                           struct condition *now)
{
    struct condition *best = &watched->best;

    if (conditions_is_at_rest(node, watched->resource))
        best->state = CONDITION_UNKNOWN;
    if (now->state == CONDITION_UP &&
        (best->state != CONDITION_UP || now->backends != best->backends || now->doubtful < best->doubtful))
        *best = *now;
    watched->is_worse = best->state == CONDITION_UP && now->empty > best->doubtful;
    if (best->state != CONDITION_UP || now->doubtful <= best->doubtful)
        watched->has_failed_clients = false;
    else if (watched->is_worse && now->empty > watched->condition.empty)
        watched->has_failed_clients |= proxy_health_is_awaited(node, watched);
    now->has_worsened = watched->has_failed_clients;
}

/* No failure is recorded for a proxy that has ended during a maintenance, so its start would look planned. */
static bool proxy_health_is_still_out(struct node *node, struct watched *watched, bool is_down,
                                      bool is_left_alone)
{
    if (is_down && is_left_alone)
        watched->out_until = INT64_MAX;
    else if (!is_down && conditions_is_running(node, watched->resource))
        watched->out_until = 0;
    else if (watched->out_until == INT64_MAX)
        watched->out_until = node->now + RESUMED_MS;
    if (watched->out_until != INT64_MAX)
        conditions_look_by(node, watched->out_until);
    return node->now < watched->out_until && proxy_health_is_awaited(node, watched);
}

static void proxy_health_report_all(struct node *node, struct watched *watched, struct condition now,
                                    bool is_left_alone)
{
    bool is_down = now.state == CONDITION_DOWN, is_running = conditions_is_running(node, watched->resource);
    const char *outage = is_down ? proxy_health_describe_outage(node, watched, is_left_alone) : NULL;

    if (proxy_health_is_still_out(node, watched, is_down, is_left_alone) && outage == NULL)
        outage = "has not been started again yet";
    proxy_health_report_outage(node, watched, watched->is_late ? "is still starting" : outage);
    /* A cleanup only hides the proxy for a moment, which is no recovery. */
    if (!is_running && watched->state == PROXY_ANSWERS && conditions_awaits_probe(node, watched->resource))
        return;
    proxy_health_report_pause(node, watched, now.paused > 0 && watched->state == PROXY_ANSWERS);
    proxy_health_report_rival(node, watched, proxy_views_have_rival(watched));
    proxy_health_report_busy(node, watched, proxy_health_is_busy(node, watched));
    proxy_health_report_master(node, watched, watched->is_master_stopped && is_running);
}

struct condition proxy_health_judge(struct node *node, struct watched *watched, bool is_left_alone)
{
    struct condition now = proxy_health_observe(node, watched);
    bool is_late = proxy_health_is_late(node, watched), is_useless;

    if (now.state != CONDITION_DOWN)
        watched->stop_by = 0;
    else if (watched->stop_by == 0)
        watched->stop_by = node->now + MONITOR_MS;
    conditions_look_by(node, watched->stop_by);
    proxy_health_report_all(node, watched, now, is_left_alone);
    if (is_left_alone)
        now = (struct condition){.doubtful = watched->has_backends ? CONDITION_ALL : 0};
    proxy_health_compare_with_best(node, watched, &now);
    proxy_health_announce(node, watched, now);
    /* A restart would not help a useless proxy, so only its VIPs need to know. */
    is_useless = !is_left_alone && conditions_is_running(node, watched->resource) &&
                 facts_proxy_is_useless(proxy_health_facts(node), watched->resource);
    if (watched->was_useless && !is_useless)
        watched->useful_at = node->now + USEFUL_MS;
    watched->was_useless = is_useless;
    conditions_look_by(node, watched->useful_at);
    if (is_late || is_useless)
        now.state = CONDITION_DOWN;
    else if (now.state == CONDITION_UP && node->now < watched->useful_at)
        now.state = CONDITION_UNPROVEN;
    return now;
}
