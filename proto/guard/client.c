/* client.c - holdfastd's half of the guard's socket; see client.h.
 *
 * A connection that cannot take a frame is closed and made anew: what both sides know is brought together
 * again after each HELLO, so nothing has to be queued here. */
#include "proto/guard/client.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"
#include "lib/socket.h"

enum {
    RETRY_MIN_MS = 20,
    RETRY_MAX_MS = 1000,
    SEND_BUFFER = 2 * 1024 * 1024, /* bytes; all orders at once fit */
    READS_AT_ONCE = 256,
    NEWS_ONE_BY_ONE = 32, /* of more addresses, the hooks hear once for all that was read */
    LOOK_MS = 250,        /* between two looks at whether the guard has read its socket */
    LOOKS = 4,            /* after so many in vain, it counts as silent */
};

struct ownership {
    char lock[GUARD_NAME_MAX + 1];
    uint64_t token;
    int64_t until;
    bool carried; /* an earlier life of the guard owned it: the lease goes on, and the next one takes it up */
    bool ended;   /* the guard has reported its loss, and the hooks have not heard of that yet */
};

/* A lock that was taken back before the guard was first reached: not adopted. */
struct dropped {
    char name[GUARD_NAME_MAX + 1];
};

struct guard_client {
    qb_loop_t *loop;
    const struct guard_client_hooks *hooks;
    void *context;
    char *socket_path;
    bool observer, only_vips;
    int fd; /* -1: not connected */
    bool synced, ever_synced;
    bool told_stranger;                   /* that somebody else serves the socket */
    uint64_t instance, incoming_instance; /* of the guard: another one was started in between */
    uint32_t retry_ms;
    qb_loop_timer_handle retry, lapse, look;
    bool retry_set, lapse_set, look_set;
    bool has_spoken;     /* the guard, since the last look */
    unsigned vain_looks; /* in a row */
    bool unsettled, changed; /* by frames that the hooks have not heard of yet */
    /* what is ordered */
    struct guard_want *wants;
    size_t want_count;
    uint32_t serial; /* of the last one that is new */
    struct dropped *dropped;
    size_t dropped_count;
    struct vip_priority *priorities;
    size_t priority_count;
    struct guard_quorum quorum;
    bool quorum_known;
    /* what the guard said: status is shown, incoming is being filled until SYNCED */
    struct guard_status status, incoming;
    struct ownership *owned;
    size_t owned_count;
};

/* --- what the guard said --- */

static void status_clear(struct guard_status *status)
{
    free(status->locks);
    free(status->addresses);
    free(status->vips);
    free(status->steps);
    free(status->paths);
    *status = (struct guard_status){0};
}

static struct guard_lock *status_lock(const struct guard_status *status, const char *name)
{
    for (size_t i = 0; i < status->lock_count; i++)
        if (strcmp(status->locks[i].want.lock, name) == 0)
            return &status->locks[i];
    return NULL;
}

static struct guard_address *status_gated(const struct guard_status *status, const char *id)
{
    for (size_t i = 0; i < status->address_count; i++)
        if (strcmp(status->addresses[i].id, id) == 0)
            return &status->addresses[i];
    return NULL;
}

static void status_set_lock(struct guard_status *status, const struct guard_lock *lock)
{
    struct guard_lock *known = status_lock(status, lock->want.lock);

    if (!lock->wanted && lock->state == LEASE_IDLE && lock->holder[0] == '\0') {
        if (known != NULL)
            *known = status->locks[--status->lock_count];
        return;
    }
    if (known == NULL) {
        status->locks = hf_realloc(status->locks, status->lock_count + 1, sizeof(*status->locks));
        known = &status->locks[status->lock_count++];
    }
    *known = *lock;
}

static void status_set_gated(struct guard_status *status, const struct guard_address *gated)
{
    struct guard_address *known = status_gated(status, gated->id);

    if (gated->gone) {
        if (known != NULL)
            *known = status->addresses[--status->address_count];
        return;
    }
    if (known == NULL) {
        status->addresses =
            hf_realloc(status->addresses, status->address_count + 1, sizeof(*status->addresses));
        known = &status->addresses[status->address_count++];
    }
    *known = *gated;
}

static struct vip_state *status_vip(const struct guard_status *status, const char *id)
{
    for (size_t i = 0; i < status->vip_count; i++)
        if (strcmp(status->vips[i].id, id) == 0)
            return &status->vips[i];
    return NULL;
}

struct guard_steps *guard_status_steps(const struct guard_status *status, const char *id)
{
    for (size_t i = 0; i < status->steps_count; i++)
        if (strcmp(status->steps[i].id, id) == 0)
            return &status->steps[i];
    return NULL;
}

static void status_set_steps(struct guard_status *status, const struct guard_steps *steps)
{
    struct guard_steps *known = guard_status_steps(status, steps->id);

    if (known == NULL) {
        status->steps = hf_realloc(status->steps, status->steps_count + 1, sizeof(*status->steps));
        known = &status->steps[status->steps_count++];
    }
    *known = *steps;
}

static void status_set_vip(struct guard_status *status, const struct vip_state *vip)
{
    struct vip_state *known = status_vip(status, vip->id);
    struct vip_state next = *vip;

    if (vip->gone) {
        struct guard_steps *steps = guard_status_steps(status, vip->id);

        if (steps != NULL)
            *steps = status->steps[--status->steps_count];
        if (known != NULL)
            *known = status->vips[--status->vip_count];
        return;
    }
    if (known == NULL) {
        status->vips = hf_realloc(status->vips, status->vip_count + 1, sizeof(*status->vips));
        known = &status->vips[status->vip_count++];
    } else {
        next.poor = known->poor;
        next.faults = known->faults;
        memcpy(next.lowered, known->lowered, sizeof(next.lowered));
        next.failover_ms = known->failover_ms;
    }
    *known = next;
}

static void status_set_server(struct guard_status *status, const struct guard_server *server)
{
    if (server->index >= status->server_count)
        status->server_count = (size_t)server->index + 1;
    status->servers[server->index] = *server;
}

static void status_set_times(struct guard_status *status, const struct guard_frame *frame)
{
    for (unsigned i = 0; i < frame->times.count; i++) {
        struct guard_lock *lock = status_lock(status, frame->times.items[i].lock);

        if (lock != NULL)
            lock->until = frame->times.items[i].until;
    }
}

/* --- ownership --- */

static struct guard_want *find_want(const struct guard_client *client, const char *lock)
{
    for (size_t i = 0; i < client->want_count; i++)
        if (strcmp(client->wants[i].lock, lock) == 0)
            return &client->wants[i];
    return NULL;
}

/* What is being given up is owned no more, though nobody else gets it yet.  Nor is what the guard says of
 * before it was told to give the lock up, and then to get it anew. */
static bool lock_owned(const struct guard_client *client, const struct guard_lock *lock, int64_t now)
{
    const struct guard_want *want = find_want(client, lock->want.lock);

    return lock->state == LEASE_OWNING && now < lock->until &&
           (client->observer || (want != NULL && want->serial == lock->want.serial));
}

static void lapse(void *data);
static int32_t on_readable(int32_t fd, int32_t events, void *data);

/* One timer for the lease that ends first.  A renewal moves it, because libqb polls without sleeping during a
 * timer's last millisecond. */
static void arm_lapse(struct guard_client *client)
{
    int64_t now = hf_boottime_ns(), first = INT64_MAX;

    for (size_t i = 0; i < client->owned_count; i++)
        if (client->owned[i].until < first)
            first = client->owned[i].until;
    if (first == INT64_MAX || (client->lapse_set && first <= now))
        return;
    if (client->lapse_set)
        qb_loop_timer_del(client->loop, client->lapse);
    client->lapse_set =
        qb_loop_timer_add(client->loop, QB_LOOP_HIGH, first > now ? (uint64_t)(first - now) : 0, client,
                          lapse, &client->lapse) == 0;
}

static struct ownership *find_owned(struct ownership *list, size_t count, const char *lock)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(list[i].lock, lock) == 0)
            return &list[i];
    return NULL;
}

/* What is owned now, into owned (as long as both lists). restarted: another guard than before speaks. */
static size_t collect_owned(const struct guard_client *client, bool restarted, struct ownership *owned)
{
    int64_t now = hf_boottime_ns();
    size_t count = 0;

    for (size_t i = 0; i < client->status.lock_count; i++) {
        const struct guard_lock *lock = &client->status.locks[i];
        const struct ownership *before = find_owned(client->owned, client->owned_count, lock->want.lock);

        if (!lock_owned(client, lock, now) || (before != NULL && before->ended))
            continue;
        guard_copy(owned[count].lock, sizeof(owned[count].lock), lock->want.lock);
        owned[count].token = lock->token;
        owned[count++].until = lock->until;
    }
    for (size_t i = 0; i < client->owned_count; i++) {
        const struct ownership *before = &client->owned[i];
        const struct guard_lock *lock = status_lock(&client->status, before->lock);

        if (now >= before->until || !(restarted || before->carried) || lock == NULL || !lock->wanted ||
            find_owned(owned, count, before->lock) != NULL)
            continue;
        owned[count] = *before;
        owned[count++].carried = true;
    }
    return count;
}

/* What was owned before guard_client_owns() began to say what is owned now. */
struct change {
    struct ownership *before;
    size_t count;
};

static struct change take_ownership(struct guard_client *client, bool restarted)
{
    struct change change = {client->owned, client->owned_count};
    struct ownership *owned = hf_calloc(client->status.lock_count + change.count + 1, sizeof(*owned));

    client->owned_count = collect_owned(client, restarted, owned);
    client->owned = owned;
    arm_lapse(client);
    return change;
}

/* Tells what is owned now and was not, and the other way round. A hook may change it once more. */
static void tell_ownership(struct guard_client *client, struct change change)
{
    size_t count = client->owned_count;
    struct ownership *owned HF_CLEANUP(hf_freep) = hf_memdup(client->owned, (count + 1) * sizeof(*owned));
    struct ownership *before HF_CLEANUP(hf_freep) = change.before;

    for (size_t i = 0; i < change.count; i++)
        if (client->hooks->lost != NULL && find_owned(owned, count, before[i].lock) == NULL)
            client->hooks->lost(client->context, before[i].lock, before[i].token);
    for (size_t i = 0; i < count; i++) {
        const struct ownership *known = find_owned(before, change.count, owned[i].lock);

        if (client->hooks->owned != NULL && (known == NULL || known->token != owned[i].token))
            client->hooks->owned(client->context, owned[i].lock, owned[i].token);
    }
}

static void settle_ownership(struct guard_client *client, bool restarted)
{
    tell_ownership(client, take_ownership(client, restarted));
}

/* Leases that go on; one that had run out here before it was heard is owned again. */
static void extend_owned(struct guard_client *client, const struct guard_frame *frame)
{
    bool missing = false;

    for (unsigned i = 0; i < frame->times.count && client->synced; i++) {
        struct ownership *owned = find_owned(client->owned, client->owned_count, frame->times.items[i].lock);

        if (owned == NULL) {
            missing = missing || find_want(client, frame->times.items[i].lock) != NULL;
            continue;
        }
        if (client->hooks->extended != NULL)
            client->hooks->extended(client->context, owned->lock, owned->until - hf_boottime_ns());
        owned->until = frame->times.items[i].until;
    }
    if (missing)
        client->unsettled = true;
    arm_lapse(client);
}

/* Whether a lease only seems to have run out: frames that waited while this daemon was busy are old, and
 * the renewals may be behind them.  The loss of one lock says nothing about the others. */
static bool is_behind(const struct guard_client *client)
{
    int64_t now = hf_boottime_ns();

    for (size_t i = 0; i < client->owned_count; i++) {
        const struct guard_lock *lock =
            now < client->owned[i].until ? NULL : status_lock(&client->status, client->owned[i].lock);

        if (lock != NULL && lock->state == LEASE_OWNING)
            return true;
    }
    return false;
}

/* The hooks must hear of a loss even if a later frame of the backlog says that the lock is owned again. */
static void note_loss(struct guard_client *client, const struct guard_lock *lock)
{
    struct ownership *owned = find_owned(client->owned, client->owned_count, lock->want.lock);

    if (owned != NULL && !owned->carried && lock->state != LEASE_OWNING)
        owned->ended = true;
}

static bool has_untold_loss(const struct guard_client *client)
{
    for (size_t i = 0; i < client->owned_count; i++)
        if (client->owned[i].ended)
            return true;
    return false;
}

static void tell_changes(struct guard_client *client)
{
    bool unsettled = client->unsettled, changed = client->changed;

    client->unsettled = client->changed = false;
    if (unsettled && has_untold_loss(client))
        settle_ownership(client, false);
    if (unsettled)
        settle_ownership(client, false);
    if (changed && client->hooks->changed != NULL)
        client->hooks->changed(client->context);
}

static void lapse(void *data)
{
    struct guard_client *client = data;

    client->lapse_set = false;
    /* This daemon may have been busy for a while: what the guard said meanwhile comes first. */
    if (client->fd >= 0)
        on_readable(client->fd, POLLIN, client);
    settle_ownership(client, false);
    arm_lapse(client);
}

/* --- the connection --- */

static void try_now(void *data);

static void retry_later(struct guard_client *client)
{
    if (client->retry_set)
        return;
    client->retry_set = qb_loop_timer_add(client->loop, QB_LOOP_MED, (uint64_t)client->retry_ms * 1000000,
                                          client, try_now, &client->retry) == 0;
    client->retry_ms = client->retry_ms * 2 > RETRY_MAX_MS ? RETRY_MAX_MS : client->retry_ms * 2;
}

static void disconnect(struct guard_client *client, const char *why)
{
    bool was_synced = client->synced;

    if (client->fd < 0)
        return;
    qb_loop_poll_del(client->loop, client->fd);
    close(client->fd);
    client->fd = -1;
    client->synced = false;
    client->status.attached = false;
    status_clear(&client->incoming);
    retry_later(client);
    if (was_synced && client->hooks->detached != NULL)
        client->hooks->detached(client->context, why);
}

/* False if the connection had to be given up, or there is none. */
static bool say(struct guard_client *client, const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error HF_CLEANUP(hf_error_freep) = guard_encode(frame, &bytes);

    if (error != NULL || client->fd < 0)
        return false;
    if (send(client->fd, bytes.data, bytes.length, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0)
        return true;
    disconnect(client, errno == EAGAIN ? "the guard is not reading its socket" : strerror(errno));
    return false;
}

static bool say_want(struct guard_client *client, const struct guard_want *want)
{
    const struct guard_frame frame = {.type = GUARD_WANT, .want = *want};

    return say(client, &frame);
}

static bool say_unwant(struct guard_client *client, const char *lock)
{
    struct guard_frame frame = {.type = GUARD_UNWANT};

    guard_copy(frame.want.lock, sizeof(frame.want.lock), lock);
    return say(client, &frame);
}

/* --- orders --- */

static struct vip_priority *find_priority(const struct guard_client *client, const char *id)
{
    for (size_t i = 0; i < client->priority_count; i++)
        if (strcmp(client->priorities[i].id, id) == 0)
            return &client->priorities[i];
    return NULL;
}

static void say_priority(struct guard_client *client, const struct vip_priority *priority)
{
    struct guard_frame frame = {.type = GUARD_VIP_PRIORITY, .vip_priority = *priority};

    if (!client->status.node_lease_known) /* the guard is older than version 0.4.0 */
        frame.vip_priority.flags = 0;
    say(client, &frame);
}

static void say_quorum(struct guard_client *client)
{
    if (client->quorum_known)
        say(client, &(struct guard_frame){.type = GUARD_QUORUM, .quorum = client->quorum});
}

/* A VIP that was not there before, or not in this life of the guard, has to hear its priority. */
static void follow_vip(struct guard_client *client, const struct vip_state *vip, bool known)
{
    const struct vip_priority *priority = find_priority(client, vip->id);

    if (!known && !vip->gone && priority != NULL && !client->observer)
        say_priority(client, priority);
}

static void keep_want(struct guard_client *client, const struct guard_want *want)
{
    struct guard_want *known = find_want(client, want->lock);

    if (known == NULL) {
        client->wants = hf_realloc(client->wants, client->want_count + 1, sizeof(*client->wants));
        known = &client->wants[client->want_count++];
    }
    *known = *want;
}

static void drop(struct guard_client *client, const char *name)
{
    if (client->ever_synced)
        return;
    client->dropped = hf_realloc(client->dropped, client->dropped_count + 1, sizeof(*client->dropped));
    guard_copy(client->dropped[client->dropped_count].name, GUARD_NAME_MAX + 1, name);
    client->dropped_count++;
}

static bool is_dropped(const struct guard_client *client, const char *name)
{
    for (size_t i = 0; i < client->dropped_count; i++)
        if (strcmp(client->dropped[i].name, name) == 0)
            return true;
    return false;
}

/* The first time: what the guard was told by an earlier life of this daemon is still what holds. */
static void adopt(struct guard_client *client)
{
    for (size_t i = 0; i < client->status.lock_count; i++) {
        const struct guard_lock *lock = &client->status.locks[i];
        struct guard_want *want = find_want(client, lock->want.lock);

        if (!lock->wanted || is_dropped(client, lock->want.lock))
            continue;
        if (want == NULL)
            keep_want(client, &lock->want);
        else
            want->serial = lock->want.serial; /* it is wanted still, not anew */
    }
    free(client->dropped);
    client->dropped = NULL;
    client->dropped_count = 0;
}

/* Makes the guard's orders the same as ours. */
static void reconcile(struct guard_client *client)
{
    const struct guard_status *status = &client->status;

    for (size_t i = 0; i < status->lock_count; i++)
        if (status->locks[i].wanted && find_want(client, status->locks[i].want.lock) == NULL &&
            !say_unwant(client, status->locks[i].want.lock))
            return;
    for (size_t i = 0; i < client->want_count; i++) {
        const struct guard_lock *lock = status_lock(status, client->wants[i].lock);

        if ((lock == NULL || !lock->wanted || lock->want.rank != client->wants[i].rank ||
             lock->want.serial != client->wants[i].serial ||
             lock->want.drain_ms != client->wants[i].drain_ms) &&
            !say_want(client, &client->wants[i]))
            return;
    }
}

static void on_synced(struct guard_client *client)
{
    bool same = client->ever_synced, restarted = same && client->instance != client->incoming_instance;
    uint32_t pid = client->incoming.pid;
    struct change change;

    status_clear(&client->status);
    client->status = client->incoming;
    client->status.attached = true;
    client->status.pid = pid;
    client->incoming = (struct guard_status){0};
    client->synced = true;
    client->instance = client->incoming_instance;
    client->retry_ms = RETRY_MIN_MS;
    if (!client->observer && !client->ever_synced)
        adopt(client);
    client->ever_synced = true;
    if (!client->observer) {
        reconcile(client);
        say_quorum(client);
    }
    change = take_ownership(client, restarted); /* before anybody asks what is owned */
    if (client->hooks->attached != NULL)
        client->hooks->attached(client->context, same);
    tell_ownership(client, change);
    for (size_t i = 0; i < client->status.vip_count; i++)
        follow_vip(client, &client->status.vips[i], false);
}

/* --- frames from the guard --- */

/* False if this is nothing that a guard says. */
static bool take_state(struct guard_client *client, const struct guard_frame *frame)
{
    struct guard_status *status = client->synced ? &client->status : &client->incoming;
    struct vip_state *vip;

    switch (frame->type) {
    case GUARD_LOCK:
        status_set_lock(status, &frame->lock);
        return true;
    case GUARD_ADDRESS:
        status_set_gated(status, &frame->address);
        return true;
    case GUARD_VIP_STATE:
        status_set_vip(status, &frame->vip_state);
        return true;
    case GUARD_STEPS:
        status_set_steps(status, &frame->steps);
        return true;
    case GUARD_FITNESS:
        vip = status_vip(status, frame->fitness.id);
        if (vip != NULL)
            vip->poor = frame->fitness.poor;
        return true;
    case GUARD_FAULTS:
        vip = status_vip(status, frame->faults.id);
        if (vip != NULL)
            vip->faults = frame->faults.count;
        return true;
    case GUARD_LOWERED:
        vip = status_vip(status, frame->lowered.id);
        if (vip != NULL)
            memcpy(vip->lowered, frame->lowered.track, sizeof(vip->lowered));
        return true;
    case GUARD_FAILOVER:
        vip = status_vip(status, frame->failover.id);
        if (vip != NULL)
            vip->failover_ms = frame->failover.ms;
        return true;
    case GUARD_SERVER:
        status_set_server(status, &frame->server);
        return true;
    case GUARD_LINK_FAULT:
        status->link_faults[frame->link_fault.server] = frame->link_fault.fault;
        return true;
    case GUARD_PATH:
        status->paths = hf_realloc(status->paths, status->path_count + 1, sizeof(*status->paths));
        status->paths[status->path_count++] = frame->path;
        return true;
    case GUARD_GATE:
        status->gate = frame->gate;
        return true;
    case GUARD_WATCHDOG:
        status->watchdog = frame->watchdog;
        return true;
    case GUARD_CLOCK:
        status->clock = frame->clock;
        return true;
    case GUARD_BOOT:
        memcpy(status->boot, frame->boot, sizeof(status->boot));
        status->boot_known = true;
        return true;
    case GUARD_ALONE:
        status->alone = frame->alone;
        status->alone_known = true;
        return true;
    case GUARD_LEASE:
        status->lease = frame->lease;
        return true;
    case GUARD_NODE_LEASE:
        status->node_lease = frame->node_lease;
        status->node_lease_known = true;
        return true;
    case GUARD_RIGHT:
        status->right = frame->right;
        status->right_known = true;
        return true;
    default:
        return false;
    }
}

/* False if this is nothing that a guard says. */
static bool take_frame(struct guard_client *client, const struct guard_frame *frame)
{
    switch (frame->type) {
    case GUARD_HELLO:
        client->incoming.pid = frame->pid;
        client->incoming_instance = frame->instance;
        return true;
    case GUARD_SYNCED:
        if (!client->synced)
            on_synced(client);
        return true;
    case GUARD_TIMES:
        status_set_times(client->synced ? &client->status : &client->incoming, frame);
        extend_owned(client, frame);
        return true;
    case GUARD_FAILOVER:
        return take_state(client, frame); /* a change together with the VIP_STATE that follows */
    case GUARD_NODE_LEASE:
        take_state(client, frame);
        if (client->synced && client->hooks->node_lease != NULL)
            client->hooks->node_lease(client->context);
        return true;
    case GUARD_DELAYS:
        if (client->hooks->delays != NULL)
            client->hooks->delays(client->context, &frame->delays);
        return true;
    case GUARD_REFUSED:
        if (client->hooks->refused != NULL)
            client->hooks->refused(client->context, frame->text);
        return true;
    default:
        break;
    }
    bool known = frame->type == GUARD_VIP_STATE && status_vip(&client->status, frame->vip_state.id) != NULL;

    if (!take_state(client, frame))
        return false;
    if (client->synced) {
        if (frame->type == GUARD_LOCK) {
            note_loss(client, &frame->lock);
            client->unsettled = true;
        }
        if (frame->type == GUARD_VIP_STATE)
            follow_vip(client, &frame->vip_state, known);
        client->changed = true;
    }
    return true;
}

static int32_t on_readable(int32_t fd, int32_t events, void *data)
{
    struct guard_client *client = data;
    uint8_t bytes[GUARD_FRAME_MAX + 1];
    bool behind = false;

    for (int i = 0; (i < READS_AT_ONCE || behind) && client->fd == fd; i++) {
        ssize_t length = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT);
        struct guard_frame frame;

        if (length < 0 && (errno == EAGAIN || errno == EINTR))
            break;
        if (length <= 0) {
            disconnect(client, length == 0 ? "the guard closed the connection" : strerror(errno));
            break;
        }

        struct hf_error *error HF_CLEANUP(hf_error_freep) = guard_decode(bytes, (size_t)length, &frame);

        client->has_spoken = true;
        if (error != NULL)
            disconnect(client, hf_error_text(error));
        else if (!take_frame(client, &frame))
            disconnect(client, "the process on the guard's socket is not a guard");
        behind = is_behind(client);
        if (!behind && (client->status.address_count <= NEWS_ONE_BY_ONE ||
                        (error == NULL && frame.type == GUARD_LOCK && frame.lock.wanted)))
            tell_changes(client);
    }
    tell_changes(client);
    return 0;
}

static bool try_to_connect(struct guard_client *client)
{
    const struct guard_frame hello = {.type = GUARD_HELLO,
                                      .instance = GUARD_HEARS_FITNESS | GUARD_HEARS_RIGHT | GUARD_HEARS_FAULTS |
                                                  (client->only_vips ? GUARD_HEARS_ONLY_VIPS : 0) |
                                                  GUARD_HEARS_FAILOVER | GUARD_HEARS_BOOT | GUARD_HEARS_PATHS |
                                                  GUARD_HEARS_LINK_FAULTS | GUARD_HEARS_ALONE | GUARD_HEARS_LOWERED |
                                                  (client->hooks->node_lease != NULL ? GUARD_HEARS_NODE_LEASE : 0) |
                                                  GUARD_HEARS_LEASE | GUARD_HEARS_STEPS | GUARD_HEARS_DELAYS,
                                      .kind = client->observer ? GUARD_OBSERVER : GUARD_OWNER,
                                      .pid = (uint32_t)getpid()};
    int fd;
    struct hf_error *error =
        hf_socket_connect(client->socket_path, SOCK_SEQPACKET | SOCK_NONBLOCK, SEND_BUFFER, &fd);

    if (hf_error_kind(error) == HF_REFUSED && !client->told_stranger)
        hf_error_log("guard: %s", hf_error_text(error));
    client->told_stranger = hf_error_kind(error) == HF_REFUSED;
    hf_error_free(error);
    if (fd < 0)
        return false;
    if (qb_loop_poll_add(client->loop, QB_LOOP_HIGH, fd, POLLIN, client, on_readable) != 0) {
        close(fd);
        return false;
    }
    client->fd = fd;
    client->synced = false;
    return say(client, &hello) || client->fd >= 0;
}

static void try_now(void *data)
{
    struct guard_client *client = data;

    client->retry_set = false;
    if (client->fd < 0 && !try_to_connect(client))
        retry_later(client);
}

/* --- for holdfastd --- */

struct guard_client *guard_client_new(qb_loop_t *loop, const struct guard_client_settings *settings,
                                      const struct guard_client_hooks *hooks, void *context)
{
    struct guard_client *client = hf_calloc(1, sizeof(*client));

    client->loop = loop;
    client->hooks = hooks;
    client->context = context;
    client->socket_path = hf_strdup(settings->socket == NULL ? GUARD_SOCKET : settings->socket);
    client->observer = settings->observer;
    client->only_vips = settings->only_vips;
    client->fd = -1;
    client->serial = (uint32_t)(hf_boottime_ns() / 1000000); /* more than an earlier life of this daemon got to */
    client->retry_ms = RETRY_MIN_MS;
    client->retry_set = qb_loop_timer_add(loop, QB_LOOP_MED, 0, client, try_now, &client->retry) == 0;
    return client;
}

void guard_client_free(struct guard_client *client)
{
    if (client == NULL)
        return;
    if (client->retry_set)
        qb_loop_timer_del(client->loop, client->retry);
    if (client->look_set)
        qb_loop_timer_del(client->loop, client->look);
    if (client->lapse_set)
        qb_loop_timer_del(client->loop, client->lapse);
    if (client->fd >= 0) {
        qb_loop_poll_del(client->loop, client->fd);
        close(client->fd);
    }
    status_clear(&client->status);
    status_clear(&client->incoming);
    free(client->wants);
    free(client->dropped);
    free(client->priorities);
    free(client->owned);
    free(client->socket_path);
    free(client);
}

/* What is wrong with an order, found where all frames are checked. */
static struct hf_error *check_order(const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};

    return guard_encode(frame, &bytes);
}

struct hf_error *guard_client_want(struct guard_client *client, const struct guard_want *want)
{
    struct guard_frame frame = {.type = GUARD_WANT, .want = *want};
    const struct guard_want *known = find_want(client, want->lock);
    struct hf_error *error = check_order(&frame);

    if (error != NULL)
        return error;
    frame.want.serial = known != NULL ? known->serial : ++client->serial;
    keep_want(client, &frame.want);
    if (client->synced)
        say(client, &frame);
    return NULL;
}

void guard_client_unwant(struct guard_client *client, const char *lock)
{
    struct guard_want *want = find_want(client, lock);

    struct ownership *owned = find_owned(client->owned, client->owned_count, lock);

    if (want != NULL)
        *want = client->wants[--client->want_count];
    if (owned != NULL)
        *owned = client->owned[--client->owned_count];
    drop(client, lock);
    if (client->synced)
        say_unwant(client, lock);
}

void guard_client_alive(struct guard_client *client, const struct guard_alive *alive)
{
    const struct guard_frame frame = {.type = GUARD_ALIVE, .alive = *alive};

    if (client->synced)
        say(client, &frame);
}

struct hf_error *guard_client_priority(struct guard_client *client, const struct vip_priority *priority)
{
    const struct guard_frame frame = {.type = GUARD_VIP_PRIORITY, .vip_priority = *priority};
    struct hf_error *error = check_order(&frame);
    struct vip_priority *known = find_priority(client, priority->id);

    if (error != NULL)
        return error;
    if (known != NULL && known->priority == priority->priority && known->rank == priority->rank &&
        known->flags == priority->flags)
        return NULL;
    if (known == NULL) {
        client->priorities =
            hf_realloc(client->priorities, client->priority_count + 1, sizeof(*client->priorities));
        known = &client->priorities[client->priority_count++];
    }
    *known = *priority;
    if (client->synced && status_vip(&client->status, priority->id) != NULL)
        say_priority(client, priority);
    return NULL;
}

void guard_client_quorum(struct guard_client *client, const struct guard_quorum *quorum)
{
    if (client->quorum_known && client->quorum.quorate == quorum->quorate &&
        client->quorum.notice_ms == quorum->notice_ms)
        return;
    client->quorum = *quorum;
    client->quorum_known = true;
    if (client->synced)
        say_quorum(client);
}

void guard_client_hint(struct guard_client *client, const char *node, bool fenced)
{
    struct guard_frame frame = {.type = GUARD_HINT, .hint = {.fenced = fenced}};

    guard_copy(frame.hint.node, sizeof(frame.hint.node), node);
    if (client->synced)
        say(client, &frame);
}

void guard_client_serve_alone(struct guard_client *client, bool active, uint64_t term)
{
    if (client->synced && client->status.alone_known)
        say(client, &(struct guard_frame){.type = GUARD_SERVE_ALONE, .alone = {.active = active, .term = term}});
}

void guard_client_node_lease(struct guard_client *client, const struct node_lease_order *order)
{
    if (client->synced && client->status.node_lease_known)
        say(client, &(struct guard_frame){.type = GUARD_SET_NODE_LEASE, .node_order = *order});
}

void guard_client_revoke(struct guard_client *client, const char *node, const uint8_t boot[FRAME_BOOT_BYTES])
{
    struct guard_frame frame = {.type = GUARD_REVOKE};

    guard_copy(frame.revoke.node, sizeof(frame.revoke.node), node);
    memcpy(frame.revoke.boot, boot, sizeof(frame.revoke.boot));
    if (client->synced && client->status.boot_known)
        say(client, &frame);
}

const struct guard_status *guard_client_status(const struct guard_client *client)
{
    return &client->status;
}

bool guard_client_owns(const struct guard_client *client, const char *lock, uint64_t *token)
{
    const struct ownership *owned = find_owned(client->owned, client->owned_count, lock);

    if (owned == NULL || hf_boottime_ns() >= owned->until)
        return false;
    if (token != NULL)
        *token = owned->token;
    return true;
}

static void look(void *data)
{
    struct guard_client *client = data;
    bool was_silent = client->vain_looks == LOOKS;

    client->look_set = false;
    if (client->fd < 0 || client->has_spoken || !hf_socket_has_unread(client->fd))
        client->vain_looks = 0;
    else if (!was_silent)
        client->vain_looks++;
    if (client->vain_looks > 0)
        guard_client_watch_reading(client);
    if (was_silent != (client->vain_looks == LOOKS) && client->hooks->changed != NULL)
        client->hooks->changed(client->context);
}

void guard_client_watch_reading(struct guard_client *client)
{
    if (client->look_set)
        return;
    client->has_spoken = false;
    client->look_set = qb_loop_timer_add(client->loop, QB_LOOP_MED, (uint64_t)LOOK_MS * 1000000, client, look,
                                         &client->look) == 0;
}

bool guard_client_is_silent(const struct guard_client *client)
{
    int64_t now = hf_boottime_ns();

    if (client->vain_looks == LOOKS)
        return true;
    for (size_t i = 0; i < client->status.lock_count; i++) {
        const struct guard_lock *lock = &client->status.locks[i];

        if (lock->wanted && lock->state == LEASE_OWNING && now >= lock->until)
            return true;
    }
    return false;
}

uint64_t guard_client_losses(const struct guard_client *client)
{
    uint64_t losses = 0;

    for (size_t i = 0; i < client->status.lock_count; i++)
        if (client->status.locks[i].losses > losses)
            losses = client->status.locks[i].losses;
    return losses;
}
