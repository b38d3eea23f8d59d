/* copying.c - see copying.h. */
#include "tests/locksim/copying.h"

#include <stdio.h>
#include <string.h>

#include "arbiter/copy_session.h"
#include "proto/lock/copy_frame.h"
#include "daemon/copy/keeper.h"
#include "proto/copy/orders.h"
#include "lib/alloc.h"
#include "tests/locksim/copydisk.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum {
    NODES = 3,
    SERVERS = COPYDISKS,
    CHANGES = 256, /* the limit for one run */
    TICK_MS = 50,  /* the polling interval of holdfast-copy */
    AGAIN_MS = 500,
    RESEND_MS = 200,
    LIMIT = 1024 * 1024,
};

/* --- configurations --- */

/* A configuration, on a node's disk or reconstructed from a copy. */
struct config {
    uint64_t generation; /* term << 32 | count, as doc/internals/cib.md has it */
    uint64_t count;
    uint64_t changes[CHANGES / 64]; /* a bit for each */
};

static void put_config(struct hf_buf *out, const struct config *config)
{
    hf_put_u64(out, config->generation);
    hf_put_u64(out, config->count);
    for (int i = 0; i < CHANGES / 64; i++)
        hf_put_u64(out, config->changes[i]);
}

static struct config get_config(struct hf_reader *in)
{
    struct config config = {.generation = hf_get_u64(in), .count = hf_get_u64(in)};

    for (int i = 0; i < CHANGES / 64; i++)
        config.changes[i] = hf_get_u64(in);
    return config;
}

static void add_change(struct config *config, unsigned change)
{
    config->changes[change / 64] |= UINT64_C(1) << change % 64;
    config->count++;
}

static bool has_change(const struct config *config, unsigned change)
{
    return (config->changes[change / 64] >> change % 64 & 1) != 0;
}

static bool is_newer(const struct config *a, const struct config *b)
{
    return a->generation != b->generation ? a->generation > b->generation : a->count > b->count;
}

/* --- participants --- */

/* The connection between a node and a server.  Messages stay in order. */
struct line {
    uint64_t number; /* the connection id at the node */
    uint64_t served; /* the connection id at the server; 0: none */
    enum keeper_link link;
    const char *why; /* why the keeper closed it */
    struct copy_session talk;
    int64_t last[2];    /* arrival time of the last message in each direction */
    int64_t stalled[2]; /* time of the retransmission, which later messages wait for */
};

/* holdfastd and holdfast-copy on one machine. */
struct node {
    bool runs, leads, open;     /* leads: it believes that it coordinates; open: it has read the copy */
    bool based;                 /* the base is stored, and the next generation is numbered */
    bool begun;                 /* the generation is stored, so changes may be made */
    uint64_t life, term, reign; /* reign: since when it leads */
    struct keeper *keeper;
    struct config config;
    uint64_t ticket, first;   /* this opening's latest ticket, and that of the full configuration */
    unsigned change[CHANGES]; /* made with ticket first + 1 + i */
};

enum kind {
    TO_SERVER,
    TO_NODE,
    CONNECT,
    CLOSED, /* the node hears that its connection is gone */
    LEAD,   /* the node coordinates from now on */
    REST,   /* the node notices that another one coordinates */
    CHANGE, /* a client requests a change */
    AGAIN,  /* the node retries */
    TICK,
};

struct event {
    struct event *next;
    int64_t time;
    uint64_t order; /* unchanged when the event is postponed */
    bool put_off;   /* postponed until a stopped process continues */
    enum kind kind;
    int node, server;
    uint64_t life, number; /* of the node's process, or the connection */
    char *bytes;
    size_t length;
};

struct copying {
    struct world *world;
    int node_count, server_count;
    struct node nodes[NODES];
    struct line lines[NODES][SERVERS];
    struct copybook books[SERVERS];
    char folders[SERVERS][12];
    struct event *events;
    uint64_t order, numbers, term;
    int leader;       /* the node that coordinates, or will when it runs */
    unsigned changes; /* made so far */
    struct config acknowledged;
    struct keeper_updates updates;
};

/* --- events --- */

static void push(struct copying *c, struct event event)
{
    struct event **at = &c->events;

    event.order = event.order != 0 ? event.order : ++c->order;
    while (*at != NULL &&
           ((*at)->time < event.time || ((*at)->time == event.time && (*at)->order < event.order)))
        at = &(*at)->next;
    event.next = *at;
    *at = hf_memdup(&event, sizeof(event));
}

static void later(struct copying *c, enum kind kind, int node, int64_t wait)
{
    push(c, (struct event){
                .kind = kind, .time = world_now(c->world) + wait, .node = node, .life = c->nodes[node].life});
}

static void drop(struct event *event)
{
    free(event->bytes);
    free(event);
}

/* --- the network --- */

/* Gets the next message of a batch, without its header.  Returns false at the end. */
static bool next_message(const struct event *event, size_t *at, const char **message, size_t *length)
{
    int64_t size = copy_size(event->bytes + *at, event->length - *at);

    if (size <= 0)
        return false;
    *message = event->bytes + *at + COPY_HEAD;
    *length = (size_t)size - COPY_HEAD;
    *at += (size_t)size;
    return true;
}

static void post(struct copying *c, int node, int server, bool to_server, const void *bytes, size_t length,
                 int64_t wait)
{
    struct line *line = &c->lines[node][server];
    int64_t trip = world_trip(c->world, node, server, to_server);
    int64_t time = world_now(c->world) + wait + (trip < 0 ? 0 : trip);

    time = time < line->last[!to_server] ? line->last[!to_server] : time;
    line->last[!to_server] = time;
    push(c, (struct event){.kind = to_server ? TO_SERVER : TO_NODE,
                           .time = time,
                           .node = node,
                           .server = server,
                           .number = to_server ? line->number : line->served,
                           .bytes = hf_memdup(bytes, length),
                           .length = length});
}

/* As in TCP, messages stay in order and lost ones are retransmitted. */
static bool is_lost(struct copying *c, struct event *event)
{
    struct line *line = &c->lines[event->node][event->server];
    bool to_server = event->kind == TO_SERVER;
    int64_t *stalled = &line->stalled[!to_server];

    if (event->kind != TO_SERVER && event->kind != TO_NODE)
        return false;
    if (*stalled <= world_now(c->world) && world_trip(c->world, event->node, event->server, to_server) < 0)
        *stalled = world_now(c->world) + RESEND_MS * MS;
    if (*stalled <= world_now(c->world))
        return false;
    event->time = *stalled;
    return true;
}

/* Tells the node that its connection is closed, if the node is reachable. */
static void hang_up(struct copying *c, int node, int server, uint64_t number)
{
    int64_t trip = world_trip(c->world, node, server, false);

    if (trip >= 0)
        push(c, (struct event){.kind = CLOSED,
                               .time = world_now(c->world) + trip,
                               .node = node,
                               .server = server,
                               .number = number});
}

static void end_at_server(struct copying *c, int node, int server)
{
    copy_session_end(&c->books[server], &c->lines[node][server].talk);
    c->lines[node][server].served = 0;
}

/* The server accepts the connection, which replaces any earlier one from the same node. */
static void connect(struct copying *c, const struct event *event)
{
    struct line *line = &c->lines[event->node][event->server];

    if (event->number != line->number || line->link != KEEPER_CONNECTING)
        return;
    if (world_server_at(c->world, event->server) == NEVER ||
        world_trip(c->world, event->node, event->server, true) < 0 ||
        world_trip(c->world, event->node, event->server, false) < 0)
        return; /* nobody answers */
    if (!world_grants(c->world, event->server)) {
        line->link = KEEPER_DOWN;
        return;
    }
    end_at_server(c, event->node, event->server);
    line->talk = (struct copy_session){.cluster = "c1"};
    line->served = line->number;
    line->stalled[0] = line->stalled[1] = 0;
    line->last[0] = line->last[1] = 0;
    line->link = KEEPER_UP;
}

/* --- what is checked --- */

/* A server lets only one connection of a cluster write.  After losing its disk, it also lets a former writer
 * open the copy.  It counts for a writer of an earlier term once that writer has refilled it. */
static bool may_write(const struct copying *c, int node)
{
    int servers = 0;

    for (int i = 0; i < c->server_count; i++)
        servers += c->lines[node][i].served != 0 && c->lines[node][i].talk.writes &&
                   c->lines[node][i].served == c->lines[node][i].number &&
                   (c->nodes[node].term == c->term || copydisk_knows(i));
    return servers > c->server_count / 2;
}

static void check(struct copying *c)
{
    for (int i = 0; i < c->node_count; i++)
        for (unsigned change = 0; c->nodes[i].open && may_write(c, i) && change < c->changes; change++)
            if (has_change(&c->acknowledged, change) && !has_change(&c->nodes[i].config, change))
                world_lost(c->world, i, (int)change);
}

/* --- a node --- */

static const char *why_of(const struct line *line)
{
    return line->why == NULL ? "not tried yet" : line->why;
}

static void order(struct copying *c, int index, const struct hf_buf *bytes)
{
    keeper_order(c->nodes[index].keeper, world_now(c->world) / MS, bytes->data, bytes->length, &c->updates);
}

static void put(struct copying *c, int index, bool whole, const struct hf_buf *part)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    hf_put_u8(&bytes, COPY_ORDER_PUT);
    hf_put_u64(&bytes, ++c->nodes[index].ticket);
    hf_put_u8(&bytes, whole);
    hf_put_bytes(&bytes, part->data, part->length);
    order(c, index, &bytes);
}

static void open_copy(struct copying *c, int index)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct node *node = &c->nodes[index];

    node->open = node->begun = false;
    hf_put_u8(&bytes, COPY_ORDER_OPEN);
    hf_put_u64(&bytes, node->term);
    hf_put_u64(&bytes, node->config.generation >> 32);
    order(c, index, &bytes);
}

static void rest(struct copying *c, int index)
{
    const uint8_t close = COPY_ORDER_CLOSE;
    struct node *node = &c->nodes[index];

    node->leads = node->open = node->begun = false;
    keeper_order(node->keeper, world_now(c->world) / MS, &close, 1, &c->updates);
}

static void put_whole(struct copying *c, int index)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf part = {0};

    put_config(&part, &c->nodes[index].config);
    put(c, index, true, &part);
    c->nodes[index].first = c->nodes[index].ticket;
}

/* Adopts the copy if it is newer. */
static void opened(struct copying *c, int index, struct hf_reader *news)
{
    struct node *node = &c->nodes[index];
    uint64_t term = hf_get_u64(news);

    if (!node->leads || term != node->term)
        return;
    for (uint32_t copies = hf_get_u32(news); copies > 0; copies--) {
        struct config config = {0};

        for (uint32_t parts = hf_get_u32(news); parts > 0; parts--) {
            bool whole = hf_get_u8(news) != 0;
            size_t length;
            const void *bytes = hf_get_bytes(news, &length);
            struct hf_reader reader = hf_reader(bytes, length);

            if (whole)
                config = get_config(&reader);
            else
                add_change(&config, hf_get_u32(&reader));
        }
        if (is_newer(&config, &node->config))
            node->config = config;
    }
    node->open = true;
    node->based = false;
    put_whole(c, index);
}

static void begin_generation(struct copying *c, int index)
{
    struct node *node = &c->nodes[index];
    uint64_t term = node->term;

    if (node->config.generation >> 32 < term)
        node->config.generation = term << 32 | (uint32_t)node->config.generation;
    node->config.generation++;
    node->based = true;
    world_say(c->world, "n%d knows what there is, %d changes, and begins generation %d of term %d", index + 1,
              (int)node->config.count, (int)(node->config.generation & UINT32_MAX), (int)term);
    put_whole(c, index);
}

static void kept(struct copying *c, int index, uint64_t ticket)
{
    struct node *node = &c->nodes[index];

    if (!node->open || ticket < node->first)
        return;
    if (!node->based) {
        begin_generation(c, index);
        return;
    }
    for (uint64_t i = node->first + 1; i <= ticket; i++)
        if (!has_change(&c->acknowledged, node->change[i - node->first - 1]))
            add_change(&c->acknowledged, node->change[i - node->first - 1]);
    if (!node->begun)
        later(c, CHANGE, index, world_pick(c->world, 30 * MS));
    node->begun = true;
}

static void make_change(struct copying *c, int index)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf part = {0};
    struct node *node = &c->nodes[index];

    if (!node->begun || c->changes == CHANGES || node->ticket - node->first >= CHANGES)
        return;
    node->change[node->ticket - node->first] = c->changes;
    add_change(&node->config, c->changes);
    hf_put_u32(&part, c->changes++);
    put(c, index, false, &part);
    later(c, CHANGE, index, (10 + world_pick(c->world, 200)) * MS);
}

static void hear_news(struct copying *c, int index)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf news = c->updates.news;
    int64_t size;

    c->updates.news = (struct hf_buf){0};
    for (size_t at = 0; (size = copy_size(news.data + at, news.length - at)) > 0; at += (size_t)size) {
        struct hf_reader reader = hf_reader(news.data + at + COPY_HEAD, (size_t)size - COPY_HEAD);

        switch ((enum copy_news)hf_get_u8(&reader)) {
        case COPY_NEWS_OPENED:
            opened(c, index, &reader);
            break;
        case COPY_NEWS_KEPT:
            kept(c, index, hf_get_u64(&reader));
            break;
        case COPY_NEWS_LOST:
        case COPY_NEWS_NONE:
            world_say(c->world, "n%d cannot keep its configuration: %.*s", index + 1, (int)reader.left - 4,
                      (const char *)reader.at + 4);
            c->nodes[index].open = c->nodes[index].begun = false;
            later(c, AGAIN, index, AGAIN_MS * MS);
            break;
        }
    }
}

static void perform(struct copying *c, int index)
{
    for (size_t i = 0; i < c->updates.count; i++) {
        const struct keeper_update *update = &c->updates.items[i];
        int server = (int)update->server;
        struct line *line = &c->lines[index][server];

        switch (update->action) {
        case KEEPER_CONNECT:
            line->number = ++c->numbers;
            line->link = KEEPER_CONNECTING;
            push(c, (struct event){.kind = CONNECT,
                                   .time = world_now(c->world) + (1 + world_pick(c->world, 5)) * MS,
                                   .node = index,
                                   .server = server,
                                   .number = line->number});
            break;
        case KEEPER_CLOSE:
            line->number = ++c->numbers;
            line->link = KEEPER_DOWN;
            line->why = update->why != NULL ? update->why : line->why;
            break;
        case KEEPER_SEND:
            if (line->link == KEEPER_UP)
                post(c, index, server, true, c->updates.bytes.data + update->offset, update->length, 0);
            break;
        }
    }
    keeper_updates_reset(&c->updates);
}

/* Processes the keeper's output, which may lead to new orders for it. */
static void perform_all(struct copying *c, int index)
{
    while (c->updates.count > 0 || c->updates.news.length > 0) {
        struct hf_buf news = c->updates.news;

        c->updates.news = (struct hf_buf){0};
        perform(c, index);
        c->updates.news = news;
        hear_news(c, index);
    }
}

static void go_on(struct copying *c, int index)
{
    struct node *node = &c->nodes[index];

    perform_all(c, index);
    for (int i = 0; i < c->server_count; i++)
        keeper_link(node->keeper, (unsigned)i, c->lines[index][i].link, why_of(&c->lines[index][i]));
    keeper_step(node->keeper, world_now(c->world) / MS, &c->updates);
    perform_all(c, index);
    check(c);
}

/* --- a server --- */

static void serve(struct copying *c, const struct event *event)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};
    struct line *line = &c->lines[event->node][event->server];
    const char *message;
    size_t at = 0, length;

    if (event->number != line->served) {
        hang_up(c, event->node, event->server, event->number); /* reset an unknown connection */
        return;
    }
    while (next_message(event, &at, &message, &length))
        copy_session_take(&c->books[event->server], &line->talk, message, length, &answer);
    post(c, event->node, event->server, false, answer.data, answer.length,
         world_write(c->world, event->server));
    check(c);
}

/* --- inputs --- */

static void hear_server(struct copying *c, const struct event *event)
{
    struct keeper *keeper = c->nodes[event->node].keeper;
    const struct line *line = &c->lines[event->node][event->server];
    const char *message;
    size_t at = 0, length;

    keeper_link(keeper, (unsigned)event->server, line->link, why_of(line));
    while (next_message(event, &at, &message, &length))
        keeper_answer(keeper, (unsigned)event->server, message, length, &c->updates);
}

static void happen(struct copying *c, const struct event *event)
{
    struct node *node = &c->nodes[event->node];
    struct line *line = &c->lines[event->node][event->server];

    switch (event->kind) {
    case TO_SERVER:
        serve(c, event);
        return;
    case CONNECT:
        connect(c, event);
        break;
    case TO_NODE:
        if (event->number != line->number)
            return;
        hear_server(c, event);
        break;
    case CLOSED:
        if (event->number == line->number)
            line->link = KEEPER_DOWN;
        break;
    case LEAD:
        if (event->number < node->term)
            return; /* the node already knows a later term */
        node->leads = true;
        node->reign = ++c->numbers;
        node->term = event->number;
        open_copy(c, event->node);
        break;
    case REST:
        if (event->number == node->reign)
            rest(c, event->node);
        break;
    case CHANGE:
        make_change(c, event->node);
        break;
    case AGAIN:
        if (node->leads && !node->open && !keeper_is_open(node->keeper))
            open_copy(c, event->node);
        break;
    case TICK:
        later(c, TICK, event->node, TICK_MS * MS);
        break;
    }
    if (node->runs)
        go_on(c, event->node);
}

static bool is_for_node(const struct event *event)
{
    return event->kind != TO_SERVER && event->kind != CONNECT;
}

void copying_step(struct copying *c)
{
    while (c->events != NULL && c->events->time <= world_now(c->world)) {
        struct event *event = c->events;
        int64_t at = is_for_node(event) ? world_node_at(c->world, event->node)
                                        : world_server_at(c->world, event->server);
        bool old = is_for_node(event) && (!c->nodes[event->node].runs ||
                                          (event->life != 0 && event->life != c->nodes[event->node].life));

        c->events = event->next;
        if (!old && at != NEVER && (at > world_now(c->world) || is_lost(c, event))) {
            event->put_off = at > world_now(c->world);
            event->time = at > event->time ? at : event->time;
            push(c, *event);
            free(event);
            continue;
        }
        if (!old && at != NEVER)
            happen(c, event);
        drop(event);
    }
}

void copying_wake(struct copying *c)
{
    struct event *events = HF_STEAL(c->events);

    while (events != NULL) {
        struct event *event = events;

        events = event->next;
        event->time = event->put_off ? world_now(c->world) : event->time;
        event->put_off = false;
        push(c, *event);
        free(event);
    }
}

int64_t copying_deadline(const struct copying *c)
{
    return c->events == NULL ? NEVER : c->events->time;
}

/* The previous coordinator finds out only after a delay. */
static void appoint(struct copying *c, int next, int64_t wait)
{
    for (int i = 0; i < c->node_count; i++)
        if (i != next && c->nodes[i].leads)
            push(c, (struct event){.kind = REST,
                                   .time = world_now(c->world) + world_pick(c->world, 1500 * MS),
                                   .node = i,
                                   .life = c->nodes[i].life,
                                   .number = c->nodes[i].reign});
    push(c, (struct event){.kind = LEAD,
                           .time = world_now(c->world) + wait,
                           .node = next,
                           .life = c->nodes[next].life,
                           .number = c->term});
    c->leader = next;
}

/* Mostly the owner of the lock coordinates, else another member of its partition. */
void copying_owned(struct copying *c, int owner, uint64_t term)
{
    int other = (int)world_pick(c->world, c->node_count);

    if (term <= c->term)
        return; /* a late report from a process that was stopped */
    c->term = term;
    /* C leaves the order of arguments open, and a seed must give the same run with every compiler. */
    int64_t wait = world_pick(c->world, 20 * MS);

    appoint(c, world_pick(c->world, 3) == 0 && c->nodes[other].runs ? other : owner, wait);
}

void copying_anew(struct copying *c)
{
    appoint(c, c->leader, 0);
}

void copying_node_starts(struct copying *c, int index)
{
    static const char *const names[SERVERS] = {"1", "2", "3", "4", "5"};
    HF_CLEANUP(hf_buf_free) struct hf_buf keys = {0};
    struct node *node = &c->nodes[index];

    if (node->runs)
        return;
    node->runs = true;
    node->life = ++c->numbers;
    node->ticket = 0;
    node->keeper = keeper_new((uint64_t)world_pick(c->world, INT64_MAX));
    keeper_servers(node->keeper, names, (unsigned)c->server_count, NULL);
    hf_put_u8(&keys, COPY_ORDER_KEYS);
    hf_put_string(&keys, "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");
    order(c, index, &keys);
    perform_all(c, index);
    later(c, TICK, index, TICK_MS * MS);
    if (c->term != 0 && (c->leader == index || !c->nodes[c->leader].runs))
        appoint(c, index, world_pick(c->world, 100 * MS));
}

void copying_node_ends(struct copying *c, int index)
{
    struct node *node = &c->nodes[index];

    if (!node->runs)
        return;
    keeper_free(HF_STEAL(node->keeper));
    node->runs = node->leads = node->open = node->begun = false;
    node->life = ++c->numbers;
    for (int i = 0; i < c->server_count; i++) {
        c->lines[index][i].number = ++c->numbers;
        c->lines[index][i].link = KEEPER_DOWN;
    }
    for (int i = 0; i < c->node_count && c->leader == index; i++)
        if (c->nodes[i].runs && world_node_at(c->world, i) != NEVER)
            appoint(c, i, world_pick(c->world, 1000 * MS));
}

void copying_server_ends(struct copying *c, int server)
{
    for (int i = 0; i < c->node_count; i++) {
        if (c->lines[i][server].served != 0)
            hang_up(c, i, server, c->lines[i][server].served);
        end_at_server(c, i, server);
    }
}

void copying_disk_lost(struct copying *c, int server)
{
    (void)c;
    copydisk_lose(server);
}

void copying_disk_full(struct copying *c, int server, bool full)
{
    (void)c;
    copydisk_fill(server, full);
}

bool copying_knows(const struct copying *c, int server)
{
    (void)c;
    return copydisk_knows(server);
}

bool copying_goes_on(const struct copying *c)
{
    for (int i = 0; i < c->node_count; i++)
        if (c->nodes[i].begun && c->nodes[i].term == c->term && may_write(c, i))
            return true;
    return false;
}

struct copying *copying_new(struct world *world, int nodes, int servers, bool known)
{
    struct copying *c = hf_calloc(1, sizeof(*c));

    c->world = world;
    c->node_count = nodes;
    c->server_count = servers;
    copydisks_reset();
    for (int i = 0; i < servers; i++) {
        snprintf(c->folders[i], sizeof(c->folders[i]), "%d", i);
        c->books[i] = (struct copybook){.folder = c->folders[i], .most = LIMIT};
        if (known)
            hf_error_free(copyfile_begin(c->folders[i], "c1"));
    }
    return c;
}

void copying_free(struct copying *c)
{
    for (int i = 0; i < c->node_count; i++) {
        copying_node_ends(c, i);
        for (int k = 0; k < c->server_count; k++)
            end_at_server(c, i, k);
    }
    while (c->events != NULL) {
        struct event *event = c->events;

        c->events = event->next;
        drop(event);
    }
    keeper_updates_free(&c->updates);
    copydisks_reset();
    free(c);
}
