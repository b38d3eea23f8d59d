/* corosync.c - see corosync.h. */
#include "daemon/holdfastd/corosync.h"

#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "daemon/holdfastd/corosync_calls.h"
#include "daemon/holdfastd/corosync_probe.h"
#include "lib/alloc.h"
#include "lib/log.h"

#define GROUP_NAME "holdfast"
#define MS_TO_NS(ms) ((uint64_t)(ms)*1000000)

enum {
    RECONNECT_MS = 500,
    SEND_RETRY_MS = 1,
    DISPATCH_MAX = 64, /* messages in one turn of the loop */
    LINKS_MAX = 8,
    DEFAULT_TOKEN_MS = 3000,
    QUORUM_WAIT_MS = 3000, /* without a quorum provider, a change gets no quorum update */
};

/* Something libcpg said, kept until it is known how it stands with quorum; or a message to be sent. */
struct item {
    struct item *next;
    uint32_t node, pid;
    struct corosync_member *members; /* members, joined, left behind each other; NULL for a message */
    int n_members, n_joined, n_left;
    size_t length;
    char bytes[];
};

struct queue {
    struct item *first, **last;
};

struct corosync {
    qb_loop_t *loop;
    struct corosync_handlers on;
    bool connected;
    bool stays_out;
    bool has_left; /* the daemon has closed the connection, and corosync has not refused a new one since */
    bool alone; /* the daemon's last view is that of be_alone(), so its messages come straight back */
    uint32_t self;
    struct corosync_settings settings;
    struct corosync_prober *prober;

    cpg_handle_t cpg;
    quorum_handle_t quorum;
    cmap_handle_t cmap;
    int cpg_fd, quorum_fd, cmap_fd;
    qb_loop_timer_handle reconnect, send_retry, quorum_wait, leave;

    struct queue held;    /* said by libcpg, not handed on yet */
    struct queue out;     /* to be sent */
    bool ring_changing;   /* libcpg told of machines, its ring callback is to come */
    bool has_provider;    /* of quorum */
    uint64_t group_ring;  /* of libcpg's last ring callback */
    uint64_t quorum_ring; /* of libquorum's last word */
    bool quorate;         /* libquorum's last word */
    bool told_quorate;    /* what the daemon was told last */
    uint64_t told_ring;
    uint32_t told_notice_ms;
    uint32_t heard[COROSYNC_NODES_MAX]; /* the machines of the ring */
    int n_heard;
    bool closing;
};

static void try_connect(struct corosync *link);
static void disconnect(struct corosync *link, const char *why);

/* --- queues --- */

static void queue_init(struct queue *queue)
{
    *queue = (struct queue){.last = &queue->first};
}

static void queue_add(struct queue *queue, struct item *item)
{
    *queue->last = item;
    queue->last = &item->next;
}

static struct item *queue_take(struct queue *queue)
{
    struct item *item = queue->first;

    if (item == NULL)
        return NULL;
    queue->first = item->next;
    if (queue->first == NULL)
        queue->last = &queue->first;
    return item;
}

static void item_free(struct item *item)
{
    if (item != NULL)
        free(item->members);
    free(item);
}

static void queue_clear(struct queue *queue)
{
    for (struct item *item; (item = queue_take(queue)) != NULL;)
        item_free(item);
}

static struct item *message_item(uint32_t node, uint32_t pid, const void *bytes, size_t length)
{
    struct item *item = hf_calloc(1, sizeof(*item) + length);

    item->node = node;
    item->pid = pid;
    item->length = length;
    memcpy(item->bytes, bytes, length);
    return item;
}

/* --- handing on --- */

static bool settled(const struct corosync *link)
{
    return !link->connected || (!link->ring_changing && link->group_ring == link->quorum_ring);
}

static void cancel_timer(const struct corosync *link, qb_loop_timer_handle *timer)
{
    if (*timer != 0)
        qb_loop_timer_del(link->loop, *timer);
    *timer = 0;
}

/* What the daemon has sent so far was meant for another group. */
static void set_alone(struct corosync *link, bool alone)
{
    link->alone = alone;
    cancel_timer(link, &link->send_retry);
    queue_clear(&link->out);
}

static void hand_on(struct corosync *link, const struct item *item)
{
    if (item->members == NULL) {
        link->on.message(link->on.context, item->node, item->pid, item->bytes, item->length);
        return;
    }
    if (link->alone && link->connected)
        set_alone(link, false);

    struct corosync_view view = {
        .members = item->members,
        .n_members = item->n_members,
        .joined = item->members + item->n_members,
        .n_joined = item->n_joined,
        .left = item->members + item->n_members + item->n_joined,
        .n_left = item->n_left,
        .quorate = link->quorate,
        .ring = link->quorum_ring,
    };

    link->told_quorate = view.quorate;
    link->told_ring = view.ring;
    link->told_notice_ms = link->settings.notice_ms;
    link->on.view(link->on.context, &view);
}

static void hand_on_held(struct corosync *link)
{
    struct item *item;

    while (settled(link) && (item = queue_take(&link->held)) != NULL) {
        hand_on(link, item);
        item_free(item);
    }
    if (settled(link) && link->connected && !link->alone &&
        (link->told_quorate != link->quorate || link->told_ring != link->quorum_ring ||
         link->told_notice_ms != link->settings.notice_ms)) {
        link->told_notice_ms = link->settings.notice_ms;
        link->told_quorate = link->quorate;
        link->told_ring = link->quorum_ring;
        link->on.quorum(link->on.context, link->quorate, link->quorum_ring);
    }
}

static void quorum_is_silent(void *data)
{
    struct corosync *link = data;

    link->quorum_wait = 0;
    if (settled(link))
        return;
    hf_warn("corosync: no quorum update for %d ms after a membership change; assuming no quorum",
            QUORUM_WAIT_MS);
    link->quorate = false;
    link->ring_changing = false;
    link->quorum_ring = link->group_ring;
    hand_on_held(link);
}

/* Packet loss can delay the quorum update.  The node notices that like any other silence (silence.c). */
static void hold(struct corosync *link, struct item *item)
{
    queue_add(&link->held, item);
    hand_on_held(link);
    if (!settled(link) && !link->has_provider && link->quorum_wait == 0)
        qb_loop_timer_add(link->loop, QB_LOOP_HIGH, MS_TO_NS(QUORUM_WAIT_MS), link, quorum_is_silent,
                          &link->quorum_wait);
}

/* --- libcpg --- */

static struct corosync *link_of_cpg(cpg_handle_t handle)
{
    void *context = NULL;

    cpg_context_get(handle, &context);
    return context;
}

static void on_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
                       void *bytes, size_t length)
{
    hold(link_of_cpg(handle), message_item(node, pid, bytes, length));
}

static void copy_members(struct corosync_member *to, const struct cpg_address *from, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        bool machine = from[i].reason == CPG_REASON_NODEDOWN || from[i].reason == CPG_REASON_NODEUP;

        to[i] = (struct corosync_member){from[i].nodeid, from[i].pid,
                                         machine ? COROSYNC_LEFT_MACHINE : COROSYNC_LEFT_PROCESS};
    }
}

static void on_confchg(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
                       size_t n_members, const struct cpg_address *left, size_t n_left,
                       const struct cpg_address *joined, size_t n_joined)
{
    struct corosync *link = link_of_cpg(handle);
    struct item *item = hf_calloc(1, sizeof(*item));

    item->members = hf_calloc(n_members + n_joined + n_left, sizeof(*item->members));
    item->n_members = (int)n_members;
    item->n_joined = (int)n_joined;
    item->n_left = (int)n_left;
    copy_members(item->members, members, n_members);
    copy_members(item->members + n_members, joined, n_joined);
    copy_members(item->members + n_members + n_joined, left, n_left);
    for (int i = (int)n_members; i < (int)(n_members + n_joined + n_left); i++)
        if (item->members[i].left == COROSYNC_LEFT_MACHINE)
            link->ring_changing = true;
    hold(link, item);
}

static void on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count, const uint32_t *nodes)
{
    struct corosync *link = link_of_cpg(handle);

    link->n_heard = (int)(count < COROSYNC_NODES_MAX ? count : COROSYNC_NODES_MAX);
    memcpy(link->heard, nodes, (size_t)link->n_heard * sizeof(nodes[0]));
    link->group_ring = ring.seq;
    link->ring_changing = false;
    hand_on_held(link);
}

/* In a large group messages may never run out, and clients, agents and timers want their turn. */
static bool dispatch_some(struct corosync *link)
{
    cs_error_t rc = CS_OK;

    for (int i = 0; i < DISPATCH_MAX && rc == CS_OK; i++)
        rc = cpg_dispatch(link->cpg, CS_DISPATCH_ONE_NONBLOCKING);
    return rc == CS_OK || rc == CS_ERR_TRY_AGAIN;
}

static int32_t cpg_ready(int32_t fd, int32_t events, void *data)
{
    struct corosync *link = data;

    if ((events & (POLLHUP | POLLNVAL | POLLERR)) != 0 || !dispatch_some(link)) {
        if (!link->closing)
            disconnect(link, "the connection to corosync (cpg) was lost");
        return -1;
    }
    return 0;
}

/* --- libquorum --- */

static void on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t count,
                      const uint32_t *nodes)
{
    const void *context = NULL;

    quorum_context_get(handle, &context);

    struct corosync *link = (struct corosync *)context;

    link->quorate = quorate != 0;
    link->quorum_ring = ring.seq;
    cancel_timer(link, &link->quorum_wait);
    hand_on_held(link);
}

static int32_t quorum_ready(int32_t fd, int32_t events, void *data)
{
    struct corosync *link = data;

    if ((events & (POLLHUP | POLLNVAL | POLLERR)) != 0 ||
        quorum_dispatch(link->quorum, CS_DISPATCH_ALL) != CS_OK) {
        if (!link->closing)
            disconnect(link, "the connection to corosync (quorum) was lost");
        return -1;
    }
    return 0;
}

/* --- libcmap: the names of the nodes, and settings --- */

/* The caller frees the result.  NULL if it cannot be read. */
static char *corosync_string(cmap_handle_t cmap, const char *key)
{
    char *value = NULL;

    /* After a failure, value may point to what libcmap has freed. */
    return cmap_get_string(cmap, key, &value) == CS_OK ? value : NULL;
}

static void read_links(const struct corosync *link, int index, struct corosync_node *node)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    size_t used = 0;

    node->links[0] = '\0';
    for (int i = 0; i < LINKS_MAX; i++) {
        HF_CLEANUP(hf_freep) char *address = NULL;

        snprintf(key, sizeof(key), "nodelist.node.%d.ring%d_addr", index, i);
        address = corosync_string(link->cmap, key);
        if (address != NULL && used + 1 + strlen(address) < sizeof(node->links))
            used += (size_t)snprintf(node->links + used, sizeof(node->links) - used, "%s%s",
                                     used > 0 ? " " : "", address);
    }
}

static bool read_node(const struct corosync *link, int index, struct corosync_node *node)
{
    HF_CLEANUP(hf_freep) char *address = NULL;
    HF_CLEANUP(hf_freep) char *name = NULL;
    char key[CMAP_KEYNAME_MAXLEN + 1];

    snprintf(key, sizeof(key), "nodelist.node.%d.nodeid", index);
    if (cmap_get_uint32(link->cmap, key, &node->id) != CS_OK)
        return false;
    read_links(link, index, node);
    snprintf(key, sizeof(key), "nodelist.node.%d.ring0_addr", index);
    address = corosync_string(link->cmap, key);
    snprintf(key, sizeof(key), "nodelist.node.%d.name", index);
    name = corosync_string(link->cmap, key);
    snprintf(node->address, sizeof(node->address), "%s", address == NULL ? "" : address);
    snprintf(node->name, sizeof(node->name), "%s", name != NULL ? name : address != NULL ? address : "");
    return name != NULL || node->address[0] != '\0';
}

static uint32_t read_number(const struct corosync *link, const char *key, uint32_t missing)
{
    uint32_t value;

    return cmap_get_uint32(link->cmap, key, &value) == CS_OK ? value : missing;
}

/* After corosync has died, every key seems to be missing. */
static bool is_readable(const struct corosync *link)
{
    cs_error_t rc = cmap_get(link->cmap, "totem.version", NULL, NULL, NULL);

    return rc == CS_OK || rc == CS_ERR_NOT_EXIST;
}

static bool read_settings(struct corosync *link)
{
    COROSYNC_LIMIT_CALLS();
    HF_CLEANUP(hf_freep) char *model = corosync_string(link->cmap, "quorum.device.model");
    uint32_t token = read_number(link, "runtime.config.totem.token", DEFAULT_TOKEN_MS);
    struct corosync_settings settings = {
        .notice_ms = token + read_number(link, "runtime.config.totem.consensus", token + token / 5),
        .device_timeout_ms = read_number(link, "quorum.device.timeout", 0),
    };

    if (!is_readable(link))
        return false;
    snprintf(settings.device_model, sizeof(settings.device_model), "%s", model != NULL ? model : "");
    link->settings = settings;
    corosync_calls_set_limit(settings.notice_ms);
    return true;
}

/* False if corosync died meanwhile: what seemed to be missing may be there, and nothing is handed on. */
static bool read_nodes(struct corosync *link)
{
    HF_CLEANUP(hf_freep) char *cluster_name = NULL;
    struct corosync_node nodes[COROSYNC_NODES_MAX];
    int count = 0;

    {
        COROSYNC_LIMIT_CALLS();

        cluster_name = corosync_string(link->cmap, "totem.cluster_name");
        for (int i = 0; i < COROSYNC_NODES_MAX; i++)
            count += read_node(link, i, &nodes[count]);
        if (!is_readable(link))
            return false;
    }
    link->on.nodes(link->on.context, nodes, count, cluster_name != NULL ? cluster_name : "");
    return true;
}

const struct corosync_settings *corosync_settings(const struct corosync *link)
{
    return &link->settings;
}

uint32_t corosync_notice_ms(const struct corosync *link)
{
    return link->settings.notice_ms;
}

static void on_nodes_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
                            struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *data)
{
    if (read_settings(data) && read_nodes(data)) /* the token timeout grows with the number of nodes */
        hand_on_held(data);
}

static void on_settings_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
                               struct cmap_notify_value new_value, struct cmap_notify_value old_value,
                               void *data)
{
    if (read_settings(data))
        hand_on_held(data); /* a reload can change the timeouts without forming a new ring */
}

static bool track_keys(struct corosync *link, const char *prefix, cmap_notify_fn_t notify)
{
    const int32_t changes = CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY | CMAP_TRACK_PREFIX;
    cmap_track_handle_t track;

    return cmap_track_add(link->cmap, prefix, changes, notify, link, &track) == CS_OK;
}

static int32_t cmap_ready(int32_t fd, int32_t events, void *data)
{
    struct corosync *link = data;

    if ((events & (POLLHUP | POLLNVAL | POLLERR)) != 0 ||
        cmap_dispatch(link->cmap, CS_DISPATCH_ALL) != CS_OK) {
        if (!link->closing)
            disconnect(link, "the connection to corosync (cmap) was lost");
        return -1;
    }
    return 0;
}

/* --- connecting --- */

/* The group of one that a node without corosync is. */
static void be_alone(struct corosync *link)
{
    struct item *item = hf_calloc(1, sizeof(*item));

    item->members = hf_calloc(1, sizeof(*item->members));
    item->members[0] = (struct corosync_member){.node = link->self, .pid = (uint32_t)getpid()};
    item->n_members = 1;
    link->quorate = false;
    link->quorum_ring = link->group_ring;
    set_alone(link, true);
    hand_on(link, item);
    item_free(item);
}

static void retry_later(struct corosync *link);

static void on_probed(void *context, bool accepted)
{
    struct corosync *link = context;

    link->has_left = link->has_left && accepted;
    if (accepted && !link->stays_out)
        try_connect(link);
    else
        retry_later(link);
}

static void retry(void *data)
{
    struct corosync *link = data;

    link->reconnect = 0;
    corosync_probe(link->prober, on_probed);
}

static void retry_later(struct corosync *link)
{
    qb_loop_timer_add(link->loop, QB_LOOP_LOW, MS_TO_NS(RECONNECT_MS), link, retry, &link->reconnect);
}

static void release(struct corosync *link)
{
    COROSYNC_LIMIT_CALLS();

    if (link->cpg_fd >= 0)
        qb_loop_poll_del(link->loop, link->cpg_fd);
    if (link->quorum_fd >= 0)
        qb_loop_poll_del(link->loop, link->quorum_fd);
    if (link->cmap_fd >= 0)
        qb_loop_poll_del(link->loop, link->cmap_fd);
    link->cpg_fd = link->quorum_fd = link->cmap_fd = -1;
    if (link->cpg != 0)
        cpg_finalize(link->cpg);
    if (link->quorum != 0)
        quorum_finalize(link->quorum);
    if (link->cmap != 0)
        cmap_finalize(link->cmap);
    link->cpg = link->quorum = link->cmap = 0;
}

static void disconnect(struct corosync *link, const char *why)
{
    hf_error_log("corosync: %s: this node is alone and has no quorum until it has rejoined the group", why);
    release(link);
    link->connected = false;
    link->ring_changing = false;
    queue_clear(&link->held);
    cancel_timer(link, &link->quorum_wait);
    cancel_timer(link, &link->leave);
    be_alone(link);
    retry_later(link);
}

static void leave(void *data)
{
    struct corosync *link = data;

    link->leave = 0;
    if (!link->connected) { /* see corosync_assume_self() */
        be_alone(link);
        return;
    }
    link->has_left = true;
    corosync_calls_disconnect(); /* an orderly leave would wait for corosync's answer */
    disconnect(link, link->stays_out ? "holdfastd has left the group" : "the group does not deliver messages");
}

void corosync_stay_out(struct corosync *link, bool stays_out)
{
    link->stays_out = stays_out;
}

void corosync_leave(struct corosync *link)
{
    if ((link->connected || !link->alone) && link->leave == 0)
        qb_loop_timer_add(link->loop, QB_LOOP_HIGH, 0, link, leave, &link->leave);
}

/* Each step's error, or NULL if all three connections stand. */
static const char *connect_all(struct corosync *link)
{
    COROSYNC_LIMIT_CALLS();
    cpg_model_v1_data_t model = {
        .model = CPG_MODEL_V1,
        .cpg_deliver_fn = on_deliver,
        .cpg_confchg_fn = on_confchg,
        .cpg_totem_confchg_fn = on_ring,
        .flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF,
    };
    quorum_model_v1_data_t quorum_model = {.model = QUORUM_MODEL_V1, .quorum_notify_fn = on_quorum};
    struct cpg_name group = {.length = strlen(GROUP_NAME), .value = GROUP_NAME};
    uint32_t quorum_type = 0;

    if (cmap_initialize(&link->cmap) != CS_OK) {
        link->cmap = 0;
        return "cmap";
    }
    if (cpg_model_initialize(&link->cpg, CPG_MODEL_V1, (cpg_model_data_t *)&model, link) != CS_OK) {
        link->cpg = 0;
        return "cpg";
    }
    if (quorum_model_initialize(&link->quorum, QUORUM_MODEL_V1, (quorum_model_data_t *)&quorum_model,
                                &quorum_type, link) != CS_OK) {
        link->quorum = 0;
        return "quorum";
    }
    link->has_provider = quorum_type == QUORUM_SET;
    if (!link->has_provider)
        hf_warn("corosync: no quorum provider is configured: expected 'provider: corosync_votequorum'");
    if (cpg_local_get(link->cpg, &link->self) != CS_OK || cpg_fd_get(link->cpg, &link->cpg_fd) != CS_OK ||
        quorum_fd_get(link->quorum, &link->quorum_fd) != CS_OK ||
        cmap_fd_get(link->cmap, &link->cmap_fd) != CS_OK)
        return "descriptors";
    if (quorum_trackstart(link->quorum, CS_TRACK_CHANGES | CS_TRACK_CURRENT) != CS_OK)
        return "quorum tracking";
    if (!track_keys(link, "nodelist.", on_nodes_change) ||
        !track_keys(link, "runtime.config.totem.", on_settings_change) ||
        !track_keys(link, "quorum.device.", on_settings_change))
        return "cmap tracking";
    if (cpg_join(link->cpg, &group) != CS_OK)
        return "joining the group";
    return NULL;
}

static void try_connect(struct corosync *link)
{
    const char *failed = connect_all(link);

    if (failed != NULL) {
        hf_debug("corosync: not reachable yet (%s)", failed);
        release(link);
        retry_later(link);
        return;
    }
    hf_notice("corosync: connected, this is node %u", link->self);
    link->connected = true;
    link->has_left = false;
    link->ring_changing = true; /* until libcpg's first ring callback */
    if (!read_settings(link) || !read_nodes(link)) {
        link->connected = false;
        release(link);
        retry_later(link);
        return;
    }
    qb_loop_poll_add(link->loop, QB_LOOP_HIGH, link->cpg_fd, POLLIN, link, cpg_ready);
    qb_loop_poll_add(link->loop, QB_LOOP_HIGH, link->quorum_fd, POLLIN, link, quorum_ready);
    qb_loop_poll_add(link->loop, QB_LOOP_LOW, link->cmap_fd, POLLIN, link, cmap_ready);
}

static void start(void *data)
{
    struct corosync *link = data;

    link->reconnect = 0;
    if (link->self != 0) { /* the daemon has work to do, so it must not block */
        retry(link);
        return;
    }
    try_connect(link);
    if (!link->connected)
        hf_warn("corosync: not reachable: this node is inactive until corosync starts");
}

struct corosync *corosync_open(qb_loop_t *loop, const struct corosync_handlers *handlers)
{
    struct corosync *link = hf_calloc(1, sizeof(*link));

    link->loop = loop;
    link->on = *handlers;
    link->prober = corosync_prober_new(loop, link);
    link->cpg_fd = link->quorum_fd = link->cmap_fd = -1;
    link->settings.notice_ms = 2 * DEFAULT_TOKEN_MS + DEFAULT_TOKEN_MS / 5;
    corosync_calls_set_limit(link->settings.notice_ms);
    queue_init(&link->held);
    queue_init(&link->out);
    qb_loop_timer_add(loop, QB_LOOP_HIGH, 0, link, start, &link->reconnect);
    return link;
}

void corosync_close(struct corosync *link)
{
    if (link == NULL)
        return;
    link->closing = true;
    corosync_prober_free(link->prober);
    release(link);
    queue_clear(&link->held);
    queue_clear(&link->out);
    cancel_timer(link, &link->reconnect);
    cancel_timer(link, &link->send_retry);
    cancel_timer(link, &link->quorum_wait);
    cancel_timer(link, &link->leave);
    free(link);
}

void corosync_assume_self(struct corosync *link, uint32_t self)
{
    link->self = self;
}

uint32_t corosync_self(const struct corosync *link)
{
    return link->self;
}

bool corosync_connected(const struct corosync *link)
{
    return link->connected;
}

bool corosync_is_stopped(const struct corosync *link)
{
    return !link->connected && !link->has_left;
}

bool corosync_is_hung(const struct corosync *link)
{
    return (link->connected && link->alone) || (link->has_left && !link->stays_out) ||
           corosync_prober_is_stuck(link->prober);
}

bool corosync_is_silent(const struct corosync *link)
{
    return corosync_is_hung(link) && !corosync_prober_is_stuck(link->prober);
}

/* A refusal is an answer too. */
static void on_pinged(void *context, bool accepted)
{
    const struct corosync *link = context;

    link->on.pinged(link->on.context);
}

void corosync_ping(struct corosync *link)
{
    corosync_probe_again(link->prober, on_pinged);
}

const uint32_t *corosync_heard(const struct corosync *link, int *count)
{
    *count = link->alone ? 1 : link->n_heard;
    return link->alone ? &link->self : link->heard;
}

/* --- sending --- */

static void loop_back(void *data)
{
    struct corosync *link = data;
    struct item *item;

    link->send_retry = 0;
    while (link->alone && (item = queue_take(&link->out)) != NULL) {
        link->on.message(link->on.context, link->self, (uint32_t)getpid(), item->bytes, item->length);
        item_free(item);
    }
}

static void send_waiting(void *data)
{
    COROSYNC_LIMIT_CALLS(); /* sending blocks once a socket's buffer is full */
    struct corosync *link = data;

    link->send_retry = 0;
    while (link->out.first != NULL) {
        struct item *item = link->out.first;
        struct iovec part = {item->bytes, item->length};
        cs_error_t rc = cpg_mcast_joined(link->cpg, CPG_TYPE_AGREED, &part, 1);

        if (rc == CS_ERR_TRY_AGAIN) {
            qb_loop_timer_add(link->loop, QB_LOOP_HIGH, MS_TO_NS(SEND_RETRY_MS), link, send_waiting,
                              &link->send_retry);
            return;
        }
        if (rc != CS_OK)
            return; /* the connection is gone: its descriptor says so next */
        item_free(queue_take(&link->out));
    }
}

void corosync_send(struct corosync *link, const void *bytes, size_t length)
{
    queue_add(&link->out, message_item(0, 0, bytes, length));
    if (link->send_retry != 0)
        return;
    if (link->alone)
        qb_loop_timer_add(link->loop, QB_LOOP_HIGH, 0, link, loop_back, &link->send_retry);
    else
        send_waiting(link);
}
