/* control.c - see control.h.  A client that does not read what it is told is dropped: it comes back and is
 * told everything anew. */
#include "daemon/guardd/control.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"
#include "lib/socket.h"

enum {
    PEERS_MAX = 256,
    SEND_BUFFER = 8 * 1024 * 1024, /* bytes that may wait for a client: all news at once fit */
    READS_AT_ONCE = 64,            /* frames of one client before others have their turn */
    HEARTBEAT_NS = 250000000,      /* the least time between two rounds that are told without news */
};

struct peer {
    struct peer *next;
    struct control *control;
    int fd;
    uint64_t number; /* for answers that come later */
    bool greeted;
    enum guard_client_kind kind;
    uint64_t hears; /* enum guard_hears */
    bool broken;    /* to be closed at the next safe moment */
};

struct control {
    struct loop *loop;
    const struct control_hooks *hooks;
    void *context;
    char *path;
    int lock, listener;
    uint64_t instance;
    struct peer *peers;
    unsigned peer_count;
    uint64_t last_number;
    int64_t round_due;
    bool reading;  /* a peer's frames are being taken: broken peers go afterwards */
    bool dropping; /* they are going */
};

/* --- peers --- */

static void say(struct peer *peer, const struct guard_frame *frame)
{
    struct hf_buf bytes HF_CLEANUP(hf_buf_free) = {0};
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;

    if (peer->broken || (frame->type == GUARD_FITNESS && !(peer->hears & GUARD_HEARS_FITNESS)) ||
        (frame->type == GUARD_FAULTS && !(peer->hears & GUARD_HEARS_FAULTS)) ||
        (frame->type == GUARD_LOWERED && !(peer->hears & GUARD_HEARS_LOWERED)) ||
        (frame->type == GUARD_FAILOVER && !(peer->hears & GUARD_HEARS_FAILOVER)) ||
        (frame->type == GUARD_PATH && !(peer->hears & GUARD_HEARS_PATHS)) ||
        (frame->type == GUARD_LINK_FAULT && !(peer->hears & GUARD_HEARS_LINK_FAULTS)) ||
        (frame->type == GUARD_ALONE && !(peer->hears & GUARD_HEARS_ALONE)) ||
        (frame->type == GUARD_LEASE && !(peer->hears & GUARD_HEARS_LEASE)) ||
        (frame->type == GUARD_NODE_LEASE && !(peer->hears & GUARD_HEARS_NODE_LEASE)) ||
        (frame->type == GUARD_STEPS && !(peer->hears & GUARD_HEARS_STEPS)) ||
        (frame->type == GUARD_BOOT && !(peer->hears & GUARD_HEARS_BOOT)) ||
        (frame->type == GUARD_RIGHT && !(peer->hears & GUARD_HEARS_RIGHT)))
        return;
    error = guard_encode(frame, &bytes);
    if (error != NULL) {
        hf_error_log("%s", hf_error_text(error));
        return;
    }
    if (send(peer->fd, bytes.data, bytes.length, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
        peer->broken = true;
}

static void owner_left(struct control *control)
{
    for (const struct peer *peer = control->peers; peer != NULL; peer = peer->next)
        if (peer->greeted && !peer->broken && peer->kind == GUARD_OWNER)
            return; /* another one took over */
    hf_notice("holdfastd is no longer connected; its orders stay in effect");
    control->hooks->owner(control->context, false);
}

static struct peer *take_broken(struct control *control)
{
    struct peer **link = &control->peers, *peer;

    while ((peer = *link) != NULL && !peer->broken)
        link = &peer->next;
    if (peer != NULL)
        *link = peer->next;
    return peer;
}

/* That the owner left is news for the others, one of which may break by it: so each is looked for from the
 * beginning, and by one walk at a time. */
static void drop_broken(struct control *control)
{
    struct peer *peer;

    if (control->dropping)
        return;
    control->dropping = true;
    while ((peer = take_broken(control)) != NULL) {
        loop_unwatch(control->loop, peer->fd);
        close(peer->fd);
        control->peer_count--;
        if (peer->greeted && peer->kind == GUARD_OWNER)
            owner_left(control);
        free(peer);
    }
    control->dropping = false;
}

void control_end_round(struct control *control, int64_t now)
{
    if (now < control->round_due)
        return;
    control->round_due = now + HEARTBEAT_NS;
    for (struct peer *peer = control->peers; peer != NULL; peer = peer->next)
        if (peer->greeted && (peer->hears & GUARD_HEARS_ROUNDS))
            say(peer, &(struct guard_frame){.type = GUARD_SYNCED});
    drop_broken(control);
}

static bool wants_news(const struct peer *peer, const struct guard_frame *frame)
{
    return !(peer->hears & GUARD_HEARS_ONLY_VIPS) || frame->type == GUARD_ADDRESS ||
           frame->type == GUARD_VIP_STATE;
}

void control_tell(struct control *control, const struct guard_frame *frame)
{
    if (frame->type == GUARD_VIP_STATE || frame->type == GUARD_FITNESS || frame->type == GUARD_STEPS)
        control->round_due = 0;
    for (struct peer *peer = control->peers; peer != NULL; peer = peer->next)
        if (peer->greeted && peer->hears >> GUARD_HEARS_VIP_SHIFT == 0 && wants_news(peer, frame))
            say(peer, frame);
    if (!control->reading)
        drop_broken(control);
}

void control_reply(struct control *control, uint64_t client, const struct guard_frame *frame)
{
    for (struct peer *peer = control->peers; peer != NULL; peer = peer->next)
        if (peer->number == client)
            say(peer, frame);
    if (!control->reading)
        drop_broken(control);
}

bool control_tell_owner(struct control *control, enum guard_hears hears, const struct guard_frame *frame)
{
    bool told = false;

    for (struct peer *peer = control->peers; peer != NULL; peer = peer->next) {
        if (!peer->greeted || peer->kind != GUARD_OWNER || !(peer->hears & hears))
            continue;
        say(peer, frame);
        told = told || !peer->broken;
    }
    if (!control->reading)
        drop_broken(control);
    return told;
}

static void greet(struct peer *peer, const struct guard_frame *hello)
{
    struct control *control = peer->control;

    bool owner = hello->kind == GUARD_OWNER;

    for (struct peer *other = control->peers; other != NULL && owner; other = other->next)
        if (other != peer && other->greeted && other->kind == GUARD_OWNER) {
            hf_notice("another holdfastd (process %u) takes over", hello->pid);
            other->broken = true;
        }
    if (owner)
        hf_notice("holdfastd (process %u) is connected", hello->pid);
    peer->greeted = true;
    peer->kind = hello->kind;
    peer->hears = hello->instance;
    if (owner)
        control->hooks->owner(control->context, true);
    say(peer, &(struct guard_frame){.type = GUARD_HELLO,
                                    .instance = control->instance,
                                    .kind = GUARD_OWNER,
                                    .pid = (uint32_t)getpid()});
    control->hooks->describe(control->context, peer->number,
                             (uint32_t)(peer->hears >> GUARD_HEARS_VIP_SHIFT));
    say(peer, &(struct guard_frame){.type = GUARD_SYNCED});
}

static void take_frame(struct peer *peer, const struct guard_frame *frame)
{
    if (!peer->greeted && frame->type == GUARD_HELLO) {
        greet(peer, frame);
        return;
    }
    if (!peer->greeted || peer->kind != (guard_is_agents_order(frame->type) ? GUARD_AGENT : GUARD_OWNER)) {
        hf_warn("a client sent a forbidden frame of type %u; closing its connection", (unsigned)frame->type);
        peer->broken = true;
        return;
    }
    peer->control->hooks->order(peer->control->context, peer->number, frame);
}

static void on_peer(void *context, uint32_t events)
{
    struct peer *peer = context;
    struct control *control = peer->control;
    uint8_t bytes[GUARD_FRAME_MAX + 1];

    control->reading = true;
    for (int i = 0; i < READS_AT_ONCE && !peer->broken; i++) {
        struct guard_frame frame;
        ssize_t length = recv(peer->fd, bytes, sizeof(bytes), MSG_DONTWAIT);

        if (length < 0 && (errno == EAGAIN || errno == EINTR))
            break;
        if (length <= 0) {
            peer->broken = true;
            break;
        }

        struct hf_error *error HF_CLEANUP(hf_error_freep) = guard_decode(bytes, (size_t)length, &frame);

        if (error == NULL) {
            take_frame(peer, &frame);
        } else {
            hf_warn("%s; closing the connection", hf_error_text(error));
            peer->broken = true;
        }
    }
    control->reading = false;
    drop_broken(control);
}

/* --- the listener --- */

static bool is_root(int fd)
{
    struct ucred who;
    socklen_t length = sizeof(who);

    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &who, &length) == 0 && who.uid == geteuid();
}

static void on_listener(void *context, uint32_t events)
{
    struct control *control = context;
    int fd = accept4(control->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

    if (fd < 0)
        return;
    if (control->peer_count >= PEERS_MAX || !is_root(fd)) {
        hf_warn("a client was refused: %s",
                control->peer_count >= PEERS_MAX ? "too many connections" : "not root");
        close(fd);
        return;
    }
    hf_socket_send_buffer(fd, SEND_BUFFER);

    struct peer *peer = hf_calloc(1, sizeof(*peer));

    *peer =
        (struct peer){.next = control->peers, .control = control, .fd = fd, .number = ++control->last_number};
    control->peers = peer;
    control->peer_count++;
    loop_watch(control->loop, fd, EPOLLIN, on_peer, peer);
}

static uint64_t new_instance(void)
{
    return (uint64_t)hf_boottime_ns() << 16 ^ (uint64_t)getpid();
}

/* One guard a machine: also one that is stopped still has the claim. */
static struct hf_error *open_socket(struct control *control)
{
    bool taken;
    struct hf_error *error = hf_socket_claim(control->path, &control->lock, &taken);

    if (error == NULL && taken)
        error = hf_error_new(HF_REFUSED, "another guard is listening on %s (its process may be suspended)",
                             control->path);
    return error != NULL
               ? error
               : hf_socket_listen(control->path, SOCK_SEQPACKET, 0600, PEERS_MAX, &control->listener);
}

struct hf_error *control_new(struct loop *loop, const char *path, const struct control_hooks *hooks,
                             void *context, struct control **result)
{
    struct control *control = hf_calloc(1, sizeof(*control));

    *control = (struct control){.loop = loop,
                                .hooks = hooks,
                                .context = context,
                                .path = hf_strdup(path),
                                .lock = -1,
                                .listener = -1,
                                .instance = new_instance()};

    struct hf_error *error = open_socket(control);

    if (error != NULL) {
        control_free(control);
        return error;
    }
    loop_watch(loop, control->listener, EPOLLIN, on_listener, control);
    *result = control;
    return NULL;
}

void control_free(struct control *control)
{
    if (control == NULL)
        return;
    for (struct peer *peer = control->peers; peer != NULL; peer = peer->next)
        peer->broken = true;
    drop_broken(control);
    if (control->listener >= 0) {
        loop_unwatch(control->loop, control->listener);
        close(control->listener);
        unlink(control->path);
    }
    if (control->lock >= 0)
        close(control->lock);
    free(control->path);
    free(control);
}
