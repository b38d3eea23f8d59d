/* reports.c - reports to clients: the full state when they connect, and changes after that. */
#include "daemon/guard/private.h"

#include <inttypes.h>

/* Below any noticeable clock step, but above the delay between reading the two clocks. */
enum { CLOCK_JUMP_MS = 500 };

/* --- VIPs --- */

static enum vrrp_state news_vrrp_state(const struct vip *vip)
{
    enum vrrp_state state = vip_serves(vip) ? VRRP_MASTER : VRRP_BACKUP;

    for (unsigned i = 0; i < vip->family_count; i++) {
        if (vip->families[i].vrrp.state == VRRP_FAULT)
            return VRRP_FAULT;
        if (vip->families[i].vrrp.state == VRRP_INITIALIZE)
            state = VRRP_INITIALIZE;
    }
    return state;
}

static void news_count_adverts(struct vip *vip)
{
    struct vip_state *state = &vip->state;

    state->sent = state->heard = state->refused = state->contested = state->became_master = 0;
    for (unsigned i = 0; i < vip->family_count; i++) {
        const struct vrrp_counters *counters = &vip->families[i].vrrp.counters;

        state->sent += counters->sent;
        state->heard += counters->heard;
        state->contested += counters->contested;
        state->became_master += counters->became_master;
        for (unsigned why = 0; why < VRRP_REFUSALS; why++)
            if (why != VRRP_ACCEPTED && why != VRRP_OWN_PACKET)
                state->refused += counters->refused[why];
    }
}

/* The VIP's fault, or else the first fault of its addresses. */
static const char *news_fault(const struct vip *vip)
{
    const char *fault = vip->health.fault;

    for (unsigned i = 0; i < vip->config.address_count && fault[0] == '\0'; i++)
        fault = vip->addresses[i]->state.fault;
    return fault;
}

/* Rounded up, since 0 says that there was no master. */
static void news_time_failover(const struct guard *guard, struct vip *vip)
{
    int64_t ms = vip->master_heard_at == 0 ? 0 : (guard->now - vip->master_heard_at) / MS + 1;

    vip->state.failover_ms = ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
    vip->master_heard_at = 0;
}

static void news_refresh_vip(const struct guard *guard, struct vip *vip)
{
    const struct vrrp_router *vrrp = &vip->families[0].vrrp;
    const struct lock *lock = vip->group->lock;
    const char *fault = news_fault(vip);
    struct vip_state *state = &vip->state;

    state->state = news_vrrp_state(vip);
    if (vip->told.id[0] != '\0' && state->state != vip->told.state) {
        state->since = guard->now;
        state->changes++;
        if (state->state == VRRP_MASTER)
            news_time_failover(guard, vip);
    }
    state->has_right = vrrp->has_right;
    state->promoted = vip->role == ROLE_PROMOTED;
    state->stands_back = vip->role == ROLE_STANDING_BACK;
    state->priority = role_takes_over(vip) || state->state == VRRP_MASTER ? vrrp->priority : 0;
    state->token = state->state == VRRP_MASTER && lock != NULL ? lock->token : 0;
    state->poor = !vip->health.sound || fault[0] != '\0';
    state->faults = vip->health.faults > 0 ? vip->health.faults : state->poor;
    COPY_TEXT(state->fault, fault[0] != '\0' ? fault : vip->warning);
    if (state->fault[0] == '\0')
        COPY_TEXT(state->fault, bgp_warning(vip));
    news_count_adverts(vip);
}

/* A change in the counters alone is not reported. */
static bool news_same_vip(const struct vip_state *a, const struct vip_state *b)
{
    return a->state == b->state && a->has_right == b->has_right && a->promoted == b->promoted &&
           a->stands_back == b->stands_back && a->vrid == b->vrid && a->priority == b->priority &&
           a->track_weight == b->track_weight && a->token == b->token && a->poor == b->poor &&
           a->faults == b->faults && strcmp(a->lowered, b->lowered) == 0 &&
           a->master_heard == b->master_heard && a->master_priority == b->master_priority &&
           guard_address_equal(&a->master, &b->master) && strcmp(a->fault, b->fault) == 0 &&
           strcmp(a->interface, b->interface) == 0 && a->address_count == b->address_count &&
           memcmp(a->addresses, b->addresses, a->address_count * sizeof(*a->addresses)) == 0;
}

static void news_tell_fitness(struct guard *guard, const uint64_t *client, const struct vip *vip)
{
    struct guard_fitness fitness = {.poor = vip->state.poor};

    COPY_TEXT(fitness.id, vip->state.id);
    update_tell(guard, client, GUARD_FITNESS, &fitness, sizeof(fitness));
}

static void news_tell_faults(struct guard *guard, const uint64_t *client, const struct vip *vip)
{
    struct guard_faults faults = {.count = vip->state.faults};

    COPY_TEXT(faults.id, vip->state.id);
    update_tell(guard, client, GUARD_FAULTS, &faults, sizeof(faults));
}

static void news_tell_lowered(struct guard *guard, const uint64_t *client, const struct vip *vip)
{
    struct guard_lowered lowered = {0};

    COPY_TEXT(lowered.id, vip->state.id);
    COPY_TEXT(lowered.track, vip->state.lowered);
    update_tell(guard, client, GUARD_LOWERED, &lowered, sizeof(lowered));
}

static void news_tell_failover(struct guard *guard, const uint64_t *client, const struct vip *vip)
{
    struct guard_failover failover = {.ms = vip->state.failover_ms};

    COPY_TEXT(failover.id, vip->state.id);
    update_tell(guard, client, GUARD_FAILOVER, &failover, sizeof(failover));
}

static void news_of_vip(struct guard *guard, struct vip *vip)
{
    vip->touched = false;
    news_refresh_vip(guard, vip);
    if (!news_same_vip(&vip->state, &vip->told)) {
        guard->stirred = true;
        /* holdfastd acts on each frame.  If the coordinator saw a release without the fault that caused it,
         * it would call the VIP back.  An owner that stays names its fault first, because the coordinator
         * compares it with those of the other nodes. */
        if (vip->state.poor && !vip->told.poor && vip->told.state == VRRP_MASTER &&
            vip->state.state != VRRP_MASTER)
            news_tell_fitness(guard, NULL, vip);
        if (vip->state.failover_ms != vip->told.failover_ms)
            news_tell_failover(guard, NULL, vip);
        update_tell(guard, NULL, GUARD_VIP_STATE, &vip->state, sizeof(vip->state));
        if (vip->state.faults != vip->told.faults)
            news_tell_faults(guard, NULL, vip);
        if (strcmp(vip->state.lowered, vip->told.lowered) != 0)
            news_tell_lowered(guard, NULL, vip);
        if (vip->state.poor != vip->told.poor)
            news_tell_fitness(guard, NULL, vip);
        vip->told = vip->state;
    }
    if (vip->group->has_steps)
        steps_tell_changes(guard, vip);
    for (unsigned i = 0; i < vip->config.address_count; i++) {
        struct address *address = vip->addresses[i];

        if (address->changed)
            update_tell(guard, NULL, GUARD_ADDRESS, &address->state, sizeof(address->state));
        address->changed = false;
    }
}

/* --- locks --- */

/* Clients see a lock as wanted if holdfastd ordered it and a retiring guard has not given it up. */
static struct guard_lock news_lock(const struct guard *guard, const struct lock *lock)
{
    struct guard_lock report = {.want = lock->want,
                                .wanted = lock->ordered && (lock->wanted || !guard->retiring),
                                .losses = guard->losses};
    struct lease_lock_status status;

    lease_lock_status(guard->lease, lock->want.lock, &status);
    if (status.state == LEASE_IDLE)
        status.holder = "";
    if (lock->is_own) {
        report.want.rank = 0;
    } else if (report.want.rank == LEASE_RANK_WATCH) {           /* watching a lock is not bidding for it */
        report.want.rank = lock->ordered ? LEASE_RANK_WATCH : 0; /* holdfastd compares it with its order */
        /* A bid may have won before that order came.  Only holdfastd can then give the lock up. */
        if (!lock->ordered || status.state != LEASE_OWNING)
            status = (struct lease_lock_status){.state = LEASE_IDLE, .holder = status.holder};
    }
    report.state = status.state;
    report.token = status.token;
    report.until = status.majority_until;
    report.not_before = status.not_before;
    COPY_TEXT(report.holder, status.holder);
    return report;
}

static bool news_same_lock(const struct guard_lock *a, const struct guard_lock *b)
{
    return a->wanted == b->wanted && a->state == b->state && a->token == b->token && a->losses == b->losses &&
           a->want.rank == b->want.rank && a->want.drain_ms == b->want.drain_ms &&
           a->want.serial == b->want.serial && strcmp(a->holder, b->holder) == 0;
}

static void news_flush_times(struct guard *guard, struct guard_times *times)
{
    if (times->count > 0)
        update_tell(guard, NULL, GUARD_TIMES, times,
                    offsetof(struct guard_times, items) + times->count * sizeof(*times->items));
    times->count = 0;
}

/* Lease extensions are batched into shared frames. */
static void news_of_locks(struct guard *guard)
{
    struct guard_times times;

    times.count = 0;
    for (struct lock *lock; (lock = guard->changed_locks) != NULL;) {
        const struct guard_lock report = news_lock(guard, lock);

        if (!news_same_lock(&report, &lock->told)) {
            update_tell(guard, NULL, GUARD_LOCK, &report, sizeof(report));
        } else if (report.until != lock->told.until && locks_is_followed(guard, lock)) {
            struct guard_time *time = &times.items[times.count++];

            COPY_TEXT(time->lock, lock->want.lock);
            time->until = report.until;
        }
        lock->told = report;
        lock->changed = false;
        guard->changed_locks = lock->next_changed;
        locks_drop_if_unused(guard, lock); /* its final state has now been reported */
        if (times.count == GUARD_TIMES_MAX)
            news_flush_times(guard, &times);
    }
    news_flush_times(guard, &times);
}

/* --- lock servers --- */

static const char *news_server_trouble(const struct server *server, const struct lease_server_status *status)
{
    if (!status->up)
        return server->why_down;
    if (!status->known)
        return "it has no record of this cluster, and grants no locks until it learns the term";
    if (status->refusal == FRAME_DISK)
        return "it cannot write to its disk, and grants no locks";
    if (status->refusal == FRAME_LIMIT)
        return "a server limit was exceeded: the lease and drain are too long, or there are too many locks";
    if (status->refusal == FRAME_NOT_READY && status->last_heard < status->ready_at)
        return "it started recently, and waits before it grants locks";
    return "";
}

static void news_of_server(struct guard *guard, struct server *server)
{
    struct guard_server *told = &server->told;
    struct lease_server_status status;
    const char *trouble;
    char alias[TEXT_SIZE];

    lease_server_status(guard->lease, told->index, &status);
    trouble = news_server_trouble(server, &status);
    if (!status.up && status.same_as >= 0) {
        snprintf(alias, sizeof(alias), "it is the same lock server as %.100s and has no vote of its own",
                 guard->servers[status.same_as].told.name);
        trouble = alias;
    }
    told->last_heard = status.last_heard;
    told->ready_at = status.ready_at;
    if (told->up == status.up && told->known == status.known && strcmp(told->reason, trouble) == 0)
        return;
    told->up = status.up;
    told->known = status.known;
    COPY_TEXT(told->reason, trouble);
    if (status.up && trouble[0] == '\0')
        update_log(guard, LOG_NOTICE, "lock server %s answers", told->name);
    else
        update_log(guard, LOG_WARNING, "lock server %s: %s", told->name, trouble);
    update_tell(guard, NULL, GUARD_SERVER, told, sizeof(*told));
}

void reports_server_down(struct guard *guard, unsigned server, const char *why)
{
    COPY_TEXT(guard->servers[server].why_down, why);
    guard->lease_changed = true;
}

/* --- the wall clock --- */

/* The wall clock keeps its offset from CLOCK_BOOTTIME even while it is slewed.  A change means that it was
 * set. */
void reports_clock(struct guard *guard, int64_t wall)
{
    int64_t offset = wall - guard->now;
    int64_t step = guard->wall_offset == NEVER ? 0 : offset - guard->wall_offset;
    int64_t ms = (step > 0 ? step : -step) / MS;

    guard->wall_offset = offset;
    if (ms < CLOCK_JUMP_MS)
        return;
    guard->clock = (struct guard_clock){.at = guard->now, .step = step};
    update_log(guard, LOG_WARNING,
               "this machine's clock was set %s by %" PRId64 " ms: leases do not depend on it, but "
               "certificates, rules with dates and the order of the logs do",
               step > 0 ? "forward" : "back", ms);
    update_tell(guard, NULL, GUARD_CLOCK, &guard->clock, sizeof(guard->clock));
}

/* --- entry points --- */

void reports_start(struct guard *guard)
{
    guard->wall_offset = NEVER;
    for (unsigned i = 0; i < guard->settings.lease.servers; i++) {
        struct server *server = &guard->servers[i];

        server->told.index = (uint8_t)i;
        COPY_TEXT(server->told.name, guard->settings.servers[i]);
        COPY_TEXT(server->why_down, "not yet connected");
        COPY_TEXT(server->told.reason, server->why_down);
    }
}

void reports_tell_changes(struct guard *guard)
{
    for (struct group *group; !guard->backlog && (group = agenda_take(guard, AGENDA_TELL)) != NULL;) {
        for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
            if (vip->touched || group->all_touched)
                news_of_vip(guard, vip);
        group->all_touched = false;
    }
    if (!guard->lease_changed)
        return;
    guard->lease_changed = false;
    news_of_locks(guard);
    for (unsigned i = 0; i < guard->settings.lease.servers; i++)
        news_of_server(guard, &guard->servers[i]);
}

void reports_tell_all(struct guard *guard, uint64_t client)
{
    update_tell(guard, &client, GUARD_GATE, &guard->settings.gate, sizeof(guard->settings.gate));
    for (unsigned i = 0; i < guard->settings.lease.servers; i++)
        update_tell(guard, &client, GUARD_SERVER, &guard->servers[i].told, sizeof(guard->servers[i].told));
    for (size_t i = 0; i < guard->locks.count; i++) {
        const struct lock *lock = guard->locks.items[i];

        if (lock->told.wanted || lock->told.state != LEASE_IDLE || lock->told.holder[0] != '\0')
            update_tell(guard, &client, GUARD_LOCK, &lock->told, sizeof(lock->told));
    }
    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];

        news_count_adverts(vip);
        update_tell(guard, &client, GUARD_VIP_STATE, &vip->state, sizeof(vip->state));
        news_tell_fitness(guard, &client, vip);
        if (vip->state.faults > 0)
            news_tell_faults(guard, &client, vip);
        if (vip->state.lowered[0] != '\0')
            news_tell_lowered(guard, &client, vip);
        news_tell_failover(guard, &client, vip);
        steps_tell_client(guard, client, vip);
        for (unsigned k = 0; k < vip->config.address_count; k++)
            update_tell(guard, &client, GUARD_ADDRESS, &vip->addresses[k]->state,
                        sizeof(struct guard_address));
    }
    update_tell(guard, &client, GUARD_WATCHDOG, &guard->watchdog, sizeof(guard->watchdog));
    update_tell(guard, &client, GUARD_CLOCK, &guard->clock, sizeof(guard->clock));
    update_tell(guard, &client, GUARD_RIGHT, &guard->right, sizeof(guard->right));
    update_tell(guard, &client, GUARD_ALONE, &guard->alone, sizeof(guard->alone));
    update_tell(guard, &client, GUARD_BOOT, guard->settings.lease.boot, FRAME_BOOT_BYTES);
}

void reports_tell_only(struct guard *guard, uint64_t client, uint32_t hash)
{
    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];

        if (vip->id_hash != hash)
            continue;
        news_count_adverts(vip);
        update_tell(guard, &client, GUARD_VIP_STATE, &vip->state, sizeof(vip->state));
        news_tell_fitness(guard, &client, vip);
        for (unsigned k = 0; k < vip->config.address_count; k++)
            if (vip->addresses[k]->state.fault[0] != '\0')
                update_tell(guard, &client, GUARD_ADDRESS, &vip->addresses[k]->state,
                            sizeof(struct guard_address));
    }
}
