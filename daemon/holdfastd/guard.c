/* guard.c - see guard.h. */
#include "daemon/holdfastd/guard.h"

#include <errno.h>
#include <linux/magic.h>
#include <signal.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "proto/facts/guard.h"
#include "proto/guard/client.h"
#include "proto/guard/watchdog_sysfs.h"
#include "proto/conf/guard_conf.h"
#include "lib/child.h"
#include "lib/log.h"

#define MS UINT64_C(1000000)

enum {
    LIMIT_MIN_MS = 1000, /* of silence, before the guard stops feeding the watchdog */
    LIMIT_WATCHED_MS = 5000, /* with a watchdog, and nothing said of how long others wait */
    LIMIT_MAX_MS = 10000,
    REVIVAL_MS = 500,
    ANSWER_MIN_MS = 300, /* for the first answer of the guard, however short the lease */
};

struct guard_side {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    void (*extended)(void *context, int64_t left_ms);
    void (*measured)(void *context, const struct guard_delays *delays);
    struct guard_client *client;
    char *path;    /* of the guard's file */
    char *node;    /* what that calls this node */
    char *cluster; /* ... and the cluster */
    char *arbiter, *arbiter_key; /* ... and a lock server beside the nodes */
    bool locks;    /* lock servers are configured */
    bool arranged; /* ... which are the nodes themselves */
    bool is_new;   /* ... and came while this daemon ran */
    bool own_right; /* the file has servers, or wants none */
    bool expected; /* there is a guard, or is to be */
    bool configured; /* it has its file */
    bool is_unread;  /* ... which was invalid */
    bool is_vacant;  /* the last order has given up the node lease */
    uint32_t lease_ms, drain_ms;
    uint32_t longest_lease_ms;                /* that another node may be using while the lease changes */
    bool drains;                              /* guard.conf says how long */
    uint32_t limit_ms;     /* 0: there are no locks, and no heartbeat */
    struct node_duty duty; /* the last that was said */
    struct guard_alive said;
    bool has_watchdog;              /* guard.conf names one, or one is still armed */
    struct guard_watchdog watchdog; /* of the last NODE_WATCHDOG_NEWS event, */
    bool watchdog_current;          /* and whether the guard was attached then */
    enum node_alone alone; /* of the last NODE_LOCK event */
    char *facts; /* of the last NODE_FACTS event */
    uint32_t notice_ms; /* corosync's, or 0 until it is known */
    bool has_cgroup2;
    int64_t short_hold_ms; /* in those facts */
    bool is_silent;     /* see guard_client_is_silent() */
    bool is_awaited;    /* this daemon has just begun, and the guard has had no time to answer */
    qb_loop_timer_handle beat, silence, absence, new_timing, renewal, revival, first_answer;
};

/* --- what the guard says --- */

static enum node_alone alone_state(const struct guard_side *side)
{
    const struct guard_alone *alone = &guard_client_status(side->client)->alone;

    /* A guard that has been gone for a lease serves nothing. */
    if (!guard_client_status(side->client)->attached && !guard_client_owns(side->client, NODE_CLUSTER_LOCK, NULL))
        return NODE_NOT_ALONE;
    return !alone->active ? NODE_NOT_ALONE : alone->has_majority ? NODE_ALONE_WITH_SERVERS : NODE_ALONE;
}

static void tell_cluster_lock(struct guard_side *side)
{
    struct node_lock lock = {.configured = true,
                             .is_arranged = side->arranged,
                             .is_new = side->is_new,
                             .lease_ms = side->lease_ms,
                             .drain_ms = side->drain_ms,
                             .drains = side->drains};
    struct node_event event = {.type = NODE_LOCK};

    if (!side->locks)
        return;
    lock.owned = guard_client_owns(side->client, NODE_CLUSTER_LOCK, &lock.token);
    /* While the lease changes, a survivor must allow for the longest lease of a lost node.  A node without the
     * lock must give up within its own lease, which is all that the others allow for. */
    if (lock.owned && side->longest_lease_ms > lock.lease_ms)
        lock.lease_ms = side->longest_lease_ms;
    lock.boot.known = guard_client_status(side->client)->boot_known;
    memcpy(lock.boot.id, guard_client_status(side->client)->boot, sizeof(lock.boot.id));
    lock.alone = side->alone = alone_state(side);
    event.lock = &lock;
    side->step(side->context, &event);
}

static void step_watchdog(struct guard_side *side, const struct node_watchdog *news)
{
    side->step(side->context, &(struct node_event){.type = NODE_WATCHDOG_NEWS, .watchdog = news});
}

static bool is_same_watchdog(const struct guard_watchdog *one, const struct guard_watchdog *other)
{
    return one->mode == other->mode && one->timeout_ms == other->timeout_ms &&
           strcmp(one->reason, other->reason) == 0;
}

/* A watchdog keeps its state when the guard dies, so the guard's last report stays in force. */
static void tell_watchdog(struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);
    const struct guard_watchdog *last = &side->watchdog;
    struct node_watchdog news = {.is_current = status->attached, .fault = last->reason};

    if (!side->locks || (status->attached == side->watchdog_current &&
                         (!status->attached || is_same_watchdog(last, &status->watchdog))))
        return;
    side->watchdog_current = status->attached;
    if (status->attached)
        side->watchdog = status->watchdog;
    news.reset_ms = side->limit_ms + last->timeout_ms;
    switch (last->mode) {
    case GUARD_WATCHDOG_OFF:
        news.state = NODE_WATCHDOG_NONE;
        break;
    case GUARD_WATCHDOG_MISSING:
        news.state = NODE_WATCHDOG_MISSING;
        break;
    case GUARD_WATCHDOG_IDLE:
        news.state = NODE_WATCHDOG_IDLE;
        break;
    case GUARD_WATCHDOG_FED:
    case GUARD_WATCHDOG_STARVED:
        news.state = NODE_WATCHDOG_ARMED;
        news.is_on_duty = guard_watchdog_is_on_duty(last);
        break;
    }
    step_watchdog(side, &news);
}

static int64_t last_ready_ms(const struct guard_status *status)
{
    int64_t last = 0;

    for (size_t i = 0; i < status->server_count; i++)
        if (status->servers[i].up && status->servers[i].known && status->servers[i].ready_at > last)
            last = status->servers[i].ready_at;
    return last / (int64_t)MS;
}

static void tell_own_locks(struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);
    HF_CLEANUP(hf_freep) struct node_own_lock *locks = hf_calloc(status->lock_count, sizeof(*locks));
    HF_CLEANUP(hf_freep) struct guard_lock *copies = hf_calloc(status->lock_count, sizeof(*copies));
    struct node_event event = {.type = NODE_OWN_LOCKS};
    size_t count = 0;

    /* An order of the node in this very step may change what the status has. */
    for (size_t i = 0; i < status->lock_count; i++)
        copies[i] = status->locks[i];
    for (size_t i = 0; i < status->lock_count; i++) {
        if (!copies[i].wanted)
            continue;
        locks[count] = (struct node_own_lock){
            .name = copies[i].want.lock, .until = copies[i].until / (int64_t)MS, .holder = copies[i].holder};
        locks[count].owned = guard_client_owns(side->client, copies[i].want.lock, &locks[count].token);
        count++;
    }
    event.own_locks.list = locks;
    event.own_locks.count = count;
    event.own_locks.servers_at = last_ready_ms(status);
    side->step(side->context, &event);
}

/* A struct guard_lock begins with its name. */
static int by_name(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* The sync groups whose master has been heard.  It counts for all members, since some networks carry no adverts. */
struct heard_groups {
    char (*names)[GUARD_NAME_MAX + 1]; /* sorted */
    size_t count;
};

static struct heard_groups list_heard_groups(const struct guard_status *status)
{
    struct heard_groups heard = {.names = hf_calloc(status->vip_count + 1, sizeof(*heard.names))};

    for (size_t i = 0; i < status->vip_count; i++)
        if (status->vips[i].master_heard && status->vips[i].lock[0] != '\0')
            memcpy(heard.names[heard.count++], status->vips[i].lock, sizeof(*heard.names));
    qsort(heard.names, heard.count, sizeof(*heard.names), by_name);
    return heard;
}

static bool taken_by_another(const struct guard_lock *sorted, size_t count, const struct heard_groups *heard,
                             const struct vip_state *vip)
{
    const struct guard_lock *lock = bsearch(vip->lock, sorted, count, sizeof(*sorted), by_name);

    if (vip->state == VRRP_MASTER)
        return false;
    if (lock != NULL && lock->state != LEASE_IDLE)
        return lock->holder[0] != '\0';
    return vip->master_heard ||
           bsearch(vip->lock, heard->names, heard->count, sizeof(*heard->names), by_name) != NULL;
}

static bool is_preparing(const struct guard_status *status, const struct vip_state *vip)
{
    const struct guard_steps *steps = guard_status_steps(status, vip->id);

    return steps != NULL && (steps->phase == STEP_PHASE_PREPARING || steps->phase == STEP_PHASE_WAITING);
}

static const char *service_gate_support(const struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);

    if (!side->locks)
        return FACT_GATE_NO_LOCKS;
    if (!status->attached || side->is_silent)
        return FACT_GATE_NO_GUARD;
    if (!status->gate.kernel)
        return FACT_GATE_NO_BPF;
    return side->has_cgroup2 ? FACT_GATE_SUPPORTED : FACT_GATE_NO_CGROUP;
}

static void tell_facts(struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct node_event event = {.type = NODE_FACTS};

    side->is_awaited = side->is_awaited && !status->attached;
    if (side->is_awaited)
        return;
    if (status->attached)
        facts_of_lock_servers(status, &text);
    else if (side->configured)
        FACT_WRITE(&text, FACT_DAEMON, "holdfast-guard", "stopped");
    if (status->attached)
        facts_of_steps(status, &text);
    side->short_hold_ms = facts_short_hold_ms(status);
    if (side->short_hold_ms >= 0)
        FACT_WRITE(&text, FACT_SHORT_MAX_HOLD, FACT_NUMBER(side->short_hold_ms));
    FACT_WRITE(&text, FACT_SERVICE_GATE, service_gate_support(side),
               status->attached && side->is_silent ? FACT_GATE_SILENT : "");
    if (side->notice_ms > 0)
        FACT_WRITE(&text, FACT_TIMING, FACT_NUMBER(side->notice_ms), FACT_NUMBER(side->locks ? side->lease_ms : 0),
                   side->locks && side->drains ? FACT_NUMBER(side->drain_ms) : "");
    if (side->facts != NULL && strcmp(side->facts, hf_buf_text(&text)) == 0)
        return;
    free(side->facts);
    side->facts = hf_buf_take(&text);
    event.facts.source = FACTS_GUARD;
    event.facts.text = side->facts;
    event.facts.is_urgent = side->is_silent;
    side->step(side->context, &event);
}

static void tell_vips(struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);
    HF_CLEANUP(hf_freep) struct vip_state *list = hf_calloc(status->vip_count, sizeof(*list));
    HF_CLEANUP(hf_freep) struct guard_lock *locks = hf_calloc(status->lock_count + 1, sizeof(*locks));
    struct heard_groups heard = list_heard_groups(status);
    struct node_event event = {.type = NODE_VIPS};

    for (size_t i = 0; i < status->lock_count; i++)
        locks[i] = status->locks[i];
    qsort(locks, status->lock_count, sizeof(*locks), by_name);
    for (size_t i = 0; i < status->vip_count; i++) {
        list[i] = status->vips[i];
        /* A prepare step may outlast the promote action, which is then no failure of the resource. */
        list[i].taken =
            taken_by_another(locks, status->lock_count, &heard, &list[i]) || is_preparing(status, &list[i]);
    }
    free(heard.names);
    event.vips.expected = true;
    event.vips.attached = status->attached;
    event.vips.silent = side->is_silent = guard_client_is_silent(side->client);
    event.vips.notice_ms = status->right.notice_ms;
    event.vips.lease_ms = side->lease_ms;
    event.vips.list = list;
    event.vips.count = status->vip_count;
    side->step(side->context, &event);
    tell_facts(side);
}

static void beat(struct guard_side *side);
static void on_beat(void *data);
static void read_config(struct guard_side *side);
static void follow_config(struct guard_side *side);

/* The nodes have become lock servers since this daemon began. */
static void take_new_servers(struct guard_side *side)
{
    bool beats = side->limit_ms != 0;

    read_config(side);
    side->is_new = side->locks;
    if (!beats && side->limit_ms != 0)
        on_beat(side);
}

/* Adopts the guard's lease, which `holdfast lease' can change.  Returns whether it has changed. */
static bool follow_lease(struct guard_side *side)
{
    const struct guard_lease *lease = &guard_client_status(side->client)->lease;

    if (lease->lease_ms == 0 || (lease->lease_ms == side->lease_ms && lease->longest_ms == side->longest_lease_ms))
        return false;
    side->lease_ms = lease->lease_ms;
    side->longest_lease_ms = lease->longest_ms;
    return true;
}

static void tell_node_lease(struct guard_side *side, bool is_first)
{
    const struct guard_status *status = guard_client_status(side->client);
    const struct node_lease report = status->node_lease;
    struct node_event event = {.type = NODE_LEASE_NEWS};

    event.node_lease.report = status->node_lease_known ? &report : NULL;
    event.node_lease.is_first = is_first;
    if (side->locks)
        side->step(side->context, &event);
}

static void on_node_lease(void *context)
{
    struct guard_side *side = context;

    tell_node_lease(side, false);
    if (side->short_hold_ms != facts_short_hold_ms(guard_client_status(side->client)))
        tell_facts(side);
}

static void on_attached(void *context, bool same)
{
    struct guard_side *side = context;

    hf_info("guard: attached");
    if (!side->locks && guard_client_status(side->client)->server_count > 0)
        take_new_servers(side);
    else if (side->is_unread && guard_client_status(side->client)->server_count > 0)
        read_config(side);
    if (!side->locks && guard_client_status(side->client)->server_count > 0) /* They are being removed. */
        guard_client_unwant(side->client, NODE_CLUSTER_LOCK);
    follow_config(side);
    follow_lease(side);
    if (side->silence != 0)
        qb_loop_timer_del(side->loop, side->silence);
    side->silence = 0;
    tell_watchdog(side);
    tell_node_lease(side, true);
    tell_cluster_lock(side);
    tell_own_locks(side);
    tell_vips(side);
    beat(side);
    /* The lock servers were removed, and the guard still waits for the heartbeats of an earlier daemon. */
    if (side->limit_ms == 0 && guard_watchdog_is_on_duty(&guard_client_status(side->client)->watchdog))
        guard_client_alive(side->client, &(struct guard_alive){.limit_ms = LIMIT_MAX_MS, .needed = false});
}

static void tell_absence(void *data)
{
    struct guard_side *side = data;

    side->absence = 0;
    tell_watchdog(side);
    tell_vips(side);
}

/* Also called when an order cannot be sent: amid the node's effects, which another step would free. */
static void on_detached(void *context, const char *why)
{
    struct guard_side *side = context;

    hf_warn("guard: the connection was lost: %s", why);
    if (side->absence == 0)
        qb_loop_timer_add(side->loop, QB_LOOP_HIGH, 0, side, tell_absence, &side->absence);
}

/* A renewal ends the silence too, but the client does not report it as a change. */
static void review_silence(struct guard_side *side)
{
    if (side->is_silent && side->absence == 0 && !guard_client_is_silent(side->client))
        qb_loop_timer_add(side->loop, QB_LOOP_HIGH, 0, side, tell_absence, &side->absence);
}

static void on_lock(void *context, const char *lock, uint64_t token)
{
    struct guard_side *side = context;

    /* The coordinator must know this before a resource stops, or it would order the start here again. */
    if (!side->is_silent && guard_client_is_silent(side->client))
        tell_vips(side);
    else
        review_silence(side);
    if (strcmp(lock, NODE_CLUSTER_LOCK) == 0)
        tell_cluster_lock(context);
    else
        tell_own_locks(context);
}

static void on_changed(void *context)
{
    struct guard_side *side = context;

    tell_watchdog(side);
    if (follow_lease(side) || side->alone != alone_state(side))
        tell_cluster_lock(side);
    tell_own_locks(side);
    if (guard_client_status(side->client)->attached)
        tell_vips(side);
}

static void on_refused(void *context, const char *text)
{
    hf_error_log("guard: a request failed: %s", text);
}

static void tell_renewal(void *data)
{
    struct guard_side *side = data;

    side->renewal = 0;
    tell_own_locks(side);
}

static void on_extended(void *context, const char *lock, int64_t left_ns)
{
    struct guard_side *side = context;

    if (strncmp(lock, NODE_LEASE_LOCK_PREFIX, strlen(NODE_LEASE_LOCK_PREFIX)) == 0 && side->renewal == 0)
        qb_loop_timer_add(side->loop, QB_LOOP_HIGH, 0, side, tell_renewal, &side->renewal);
    review_silence(side);
    if (side->extended != NULL)
        side->extended(side->context, left_ns / (int64_t)MS);
}

void guard_side_measure(struct guard_side *side, void (*extended)(void *context, int64_t left_ms))
{
    if (side != NULL)
        side->extended = extended;
}

static void on_delays(void *context, const struct guard_delays *delays)
{
    const struct guard_side *side = context;

    if (side->measured != NULL)
        side->measured(side->context, delays);
}

void guard_side_report_delays(struct guard_side *side,
                              void (*measured)(void *context, const struct guard_delays *delays))
{
    side->measured = measured;
}

static const struct guard_client_hooks hooks = {
    .extended = on_extended,
    .attached = on_attached,
    .detached = on_detached,
    .owned = on_lock,
    .lost = on_lock,
    .changed = on_changed,
    .node_lease = on_node_lease,
    .refused = on_refused,
    .delays = on_delays,
};

/* The guard has not been there since this daemon began: whatever it owned then has run out. */
static void on_silence(void *data)
{
    struct guard_side *side = data;

    side->silence = 0;
    hf_warn("guard: no response for a full lease; this node no longer owns any lock");
    tell_own_locks(side);
}

static void on_answer_due(void *data)
{
    struct guard_side *side = data;

    side->first_answer = 0;
    side->is_awaited = false;
    tell_facts(side);
}

/* From the first turn of the loop, in which the guard is asked: starting may take longer than a lease. */
static void await_answer(void *data)
{
    struct guard_side *side = data;
    uint32_t wait_ms = side->lease_ms > ANSWER_MIN_MS ? side->lease_ms : ANSWER_MIN_MS;

    qb_loop_timer_add(side->loop, QB_LOOP_MED, wait_ms * MS, side, on_silence, &side->silence);
    qb_loop_timer_add(side->loop, QB_LOOP_MED, ANSWER_MIN_MS * MS, side, on_answer_due, &side->first_answer);
}

/* --- orders --- */

void guard_side_want(struct guard_side *side, const char *lock, uint32_t rank, bool standing_by)
{
    /* The lock `cluster' is the right to decide, which ends with the lease: whoever gets it next waits for
     * the drain before it takes anything over (daemon/node/coordinator/controller.c), but need not wait before it
     * decides. */
    bool only_decides = standing_by || strcmp(lock, NODE_CLUSTER_LOCK) == 0;
    struct guard_want want = {.rank = rank, .drain_ms = only_decides ? 0 : GUARD_DRAIN_DEFAULT};
    struct hf_error *error = NULL;

    if (side == NULL)
        return;
    guard_copy(want.lock, sizeof(want.lock), lock);
    error = guard_client_want(side->client, &want);
    if (error != NULL)
        hf_error_log("guard: %s", hf_error_text(error));
    hf_error_free(error);
}

void guard_side_unwant(struct guard_side *side, const char *lock)
{
    if (side != NULL)
        guard_client_unwant(side->client, lock);
}

void guard_side_priority(struct guard_side *side, const char *vip, unsigned priority, unsigned rank,
                         unsigned flags)
{
    struct vip_priority order = {.priority = (uint8_t)priority, .rank = (uint8_t)rank, .flags = (uint8_t)flags};
    struct hf_error *error;

    guard_copy(order.id, sizeof(order.id), vip);
    error = side == NULL ? NULL : guard_client_priority(side->client, &order);
    if (error != NULL)
        hf_error_log("guard: %s", hf_error_text(error));
    hf_error_free(error);
}

static void tell_timing(void *data)
{
    struct guard_side *side = data;

    side->new_timing = 0;
    tell_facts(side);
}

void guard_side_quorum(struct guard_side *side, bool quorate, uint32_t notice_ms)
{
    struct guard_quorum quorum = {.quorate = quorate, .notice_ms = notice_ms};

    if (side == NULL)
        return;
    guard_client_quorum(side->client, &quorum);
    /* This function runs amid the node's effects, where another step is not allowed. */
    if (notice_ms != side->notice_ms && side->new_timing == 0)
        qb_loop_timer_add(side->loop, QB_LOOP_LOW, 0, side, tell_timing, &side->new_timing);
    side->notice_ms = notice_ms;
}

void guard_side_hint(struct guard_side *side, const char *node, bool fenced)
{
    if (side != NULL)
        guard_client_hint(side->client, node, fenced);
}

void guard_side_serve_alone(struct guard_side *side, bool active, uint64_t term)
{
    if (side != NULL)
        guard_client_serve_alone(side->client, active, term);
}

void guard_side_node_lease(struct guard_side *side, const struct node_lease_order *order)
{
    if (side == NULL)
        return;
    side->is_vacant = !order->wanted && !order->occupied;
    guard_client_node_lease(side->client, order);
}

void guard_side_revoke(struct guard_side *side, const char *node, const struct node_boot *boot)
{
    if (side != NULL)
        guard_client_revoke(side->client, node, boot->id);
}

/* --- the heartbeat --- */

static void beat(struct guard_side *side)
{
    if (side->limit_ms == 0 || !side->duty.known)
        return;
    side->said.limit_ms = side->limit_ms;
    side->said.needed = side->duty.needed;
    side->said.late = side->duty.late;
    if (!side->duty.late)
        side->said.obeyed = guard_client_losses(side->client);
    guard_client_alive(side->client, &side->said);
}

static void on_beat(void *data)
{
    struct guard_side *side = data;

    beat(side);
    qb_loop_timer_add(side->loop, QB_LOOP_HIGH, side->limit_ms / GUARD_BEATS_IN_LIMIT * MS, side,
                      on_beat, &side->beat);
}

void guard_side_test(struct guard_side *side)
{
    if (side == NULL)
        return;
    beat(side);
    guard_client_watch_reading(side->client);
}

void guard_side_duty(struct guard_side *side, struct node_duty duty)
{
    if (side == NULL ||
        (duty.known == side->duty.known && duty.needed == side->duty.needed && duty.late == side->duty.late &&
         (duty.late || side->said.obeyed == guard_client_losses(side->client))))
        return;
    side->duty = duty;
    beat(side);
}

/* A guard keeps an armed watchdog even if guard.conf no longer names it. */
static bool uses_watchdog(const struct guard_config *config)
{
    HF_CLEANUP(hf_freep) char *note = hf_asprintf("%s" WATCHDOG_NOTE_SUFFIX, config->orders);

    return config->watchdog != NULL || access(note, F_OK) == 0;
}

/* A silent holdfastd has to be noticed, and the machine reset, before the drain is over; without a watchdog
 * it only loses its locks. */
static uint32_t heartbeat_limit(const struct guard_config *config)
{
    uint32_t least = config->lease_ms > LIMIT_MIN_MS ? config->lease_ms : LIMIT_MIN_MS;
    uint32_t limit = config->drain_ms > config->watchdog_ms ? config->drain_ms - config->watchdog_ms : 0;

    if (config->server_count == 0)
        return 0;
    if (!uses_watchdog(config))
        return LIMIT_MAX_MS;
    if (!config->drains)
        return LIMIT_WATCHED_MS;
    if (limit < least)
        hf_warn(
            "guard.conf: drain is %u ms, watchdog-timeout %u ms: without a fence device, drain must be at least %u "
            "ms longer, or a resource may run on two nodes",
            config->drain_ms, config->watchdog_ms, least);
    return limit < least ? least : limit > LIMIT_MAX_MS ? LIMIT_MAX_MS : limit;
}

/* A restart of only the guard can change its name and its watchdog, on which the limit depends. */
static void follow_config(struct guard_side *side)
{
    HF_CLEANUP(guard_config_free) struct guard_config config;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    uint32_t limit_ms;

    guard_config_init(&config);
    error = guard_config_read(side->path, &config);
    if (error == NULL) {
        free(side->node);
        side->node = hf_strdup(config.node);
    }
    limit_ms = error == NULL && side->limit_ms != 0 ? heartbeat_limit(&config) : 0;
    if (limit_ms == 0 || limit_ms == side->limit_ms)
        return;
    side->limit_ms = limit_ms;
    qb_loop_timer_del(side->loop, side->beat);
    on_beat(side);
}

/* --- life --- */

static void read_config(struct guard_side *side)
{
    struct guard_config config;
    struct hf_error *error;

    guard_config_init(&config);
    error = guard_config_read(side->path, &config);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
    /* What cannot be read may well name lock servers: no quorum without the lock. */
    side->locks = error != NULL || config.server_count > 0;
    side->arranged = config.is_arranged;
    side->own_right = error == NULL && (config.quorum || (config.server_count > 0 && !config.is_arranged));
    side->is_unread = error != NULL;
    hf_error_free(error);
    side->lease_ms = config.lease_ms;
    side->drain_ms = config.drain_ms;
    side->drains = config.drains;
    /* The guard may be running with an earlier file, and would reset the machine without heartbeats. */
    side->limit_ms = side->is_unread ? LIMIT_WATCHED_MS : heartbeat_limit(&config);
    side->has_watchdog = side->is_unread || uses_watchdog(&config);
    free(side->node);
    free(side->cluster);
    side->node = config.node == NULL ? NULL : hf_strdup(config.node);
    side->cluster = config.cluster == NULL ? NULL : hf_strdup(config.cluster);
    free(side->arbiter);
    free(side->arbiter_key);
    side->arbiter = hf_strdup(config.arbiter);
    side->arbiter_key = hf_strdup(config.key);
    guard_config_free(&config);
}

static bool has_cgroup2(void)
{
    struct statfs mounted;

    return statfs("/sys/fs/cgroup", &mounted) == 0 && mounted.f_type == CGROUP2_SUPER_MAGIC;
}

struct guard_side *guard_side_open(qb_loop_t *loop, const char *path,
                                   void (*step)(void *context, struct node_event *event), void *context)
{
    struct guard_client_settings settings = {0};
    struct guard_side *side = hf_calloc(1, sizeof(*side));

    *side = (struct guard_side){.loop = loop, .step = step, .context = context, .path = hf_strdup(path)};
    side->has_cgroup2 = has_cgroup2();
    side->configured = access(path, F_OK) == 0;
    side->expected = side->configured || access(GUARD_SOCKET, F_OK) == 0;
    if (side->configured)
        read_config(side);
    side->client = guard_client_new(loop, &settings, &hooks, side);
    return side;
}

void guard_side_start(struct guard_side *side)
{
    struct node_event event = {.type = NODE_VIPS};

    side->is_awaited = side->locks;
    event.vips.expected = side->expected;
    event.vips.missing = !side->configured;
    event.vips.lease_ms = side->lease_ms;
    side->step(side->context, &event);
    if (side->locks && side->has_watchdog)
        step_watchdog(side, &(struct node_watchdog){.state = NODE_WATCHDOG_UNKNOWN});
    if (side->locks)
        qb_loop_timer_add(side->loop, QB_LOOP_MED, 0, side, await_answer, &side->silence);
    if (side->limit_ms != 0)
        on_beat(side);
    tell_cluster_lock(side);
    tell_facts(side);
}

static void revive(void *data)
{
    struct guard_side *side = data;

    if (!guard_client_status(side->client)->attached && hf_child_start_daemon("holdfast-guard.service", NULL) == 0)
        hf_info("starting holdfast-guard, which is needed to stop the resources");
    qb_loop_timer_add(side->loop, QB_LOOP_MED, REVIVAL_MS * MS, side, revive, &side->revival);
}

void guard_side_keep_running(struct guard_side *side)
{
    if (side->configured && side->revival == 0)
        revive(side);
}

const struct guard_status *guard_side_status(const struct guard_side *side)
{
    return side == NULL || side->client == NULL ? NULL : guard_client_status(side->client);
}

const char *guard_side_node(const struct guard_side *side)
{
    return side->node;
}

const char *guard_side_cluster(const struct guard_side *side)
{
    return side->cluster;
}

const char *guard_side_arbiter(const struct guard_side *side)
{
    return side->arbiter;
}

const char *guard_side_arbiter_key(const struct guard_side *side)
{
    return side->arbiter == NULL ? NULL : side->arbiter_key;
}

enum guard_side_right guard_side_right(const struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);

    if (!status->attached || side->own_right)
        return GUARD_SIDE_OTHER;
    if (status->server_count > 0 && !side->locks) /* it outlived the file that named them */
        return GUARD_SIDE_TAKES;
    if (status->server_count > 0)
        return side->arranged ? GUARD_SIDE_ARRANGED : GUARD_SIDE_OTHER;
    return status->right_known && !status->right.by_name ? GUARD_SIDE_TAKES : GUARD_SIDE_OTHER;
}

bool guard_side_has_own_right(const struct guard_side *side)
{
    return side->own_right;
}

void guard_side_take_servers(struct guard_side *side)
{
    const struct guard_status *status = guard_client_status(side->client);

    if (status->attached && status->server_count > 0) /* it already has them, so it will not restart */
        on_attached(side, true);
    else if (status->attached && status->pid > 1)
        kill((pid_t)status->pid, SIGHUP);
}

/* A guard that starts later would renew the lease for ever.  The file is kept, because a hung guard has it open. */
static void void_node_lease(const struct guard_side *side)
{
    if (side->is_vacant && node_lease_read().is_bound && truncate(NODE_LEASE_FILE, 0) != 0)
        hf_warn("cannot clear " NODE_LEASE_FILE ": %s", strerror(errno));
}

void guard_side_close(struct guard_side *side)
{
    if (side == NULL)
        return;
    void_node_lease(side);
    if (side->beat != 0)
        qb_loop_timer_del(side->loop, side->beat);
    if (side->silence != 0)
        qb_loop_timer_del(side->loop, side->silence);
    if (side->absence != 0)
        qb_loop_timer_del(side->loop, side->absence);
    if (side->new_timing != 0)
        qb_loop_timer_del(side->loop, side->new_timing);
    if (side->renewal != 0)
        qb_loop_timer_del(side->loop, side->renewal);
    if (side->revival != 0)
        qb_loop_timer_del(side->loop, side->revival);
    if (side->first_answer != 0)
        qb_loop_timer_del(side->loop, side->first_answer);
    guard_client_free(side->client);
    free(side->node);
    free(side->cluster);
    free(side->arbiter);
    free(side->arbiter_key);
    free(side->path);
    free(side->facts);
    free(side);
}
