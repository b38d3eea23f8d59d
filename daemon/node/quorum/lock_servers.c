/* lock_servers.c - makes the nodes each other's lock servers, so that VIP ownership depends on a lease.
 *
 * Until then, ownership follows quorum as in version 0.1.0, and nodes of that version may be present.  All
 * nodes switch together, in two steps:
 *
 *  1. When all configured nodes are members and reach all future lock servers, the coordinator announces the
 *     servers and their key. Each node stores them, and gives up ownership by quorum for good. No node can
 *     get a lease yet, because no lock server has the key.
 *  2. Once all nodes have confirmed the first step, the lock servers get the key.
 *
 * If a node is lost between the steps, the others wait until it must have noticed that it is alone.  One node
 * therefore never owns a VIP by quorum while another owns it by lease.  A node that joins later, or has lost
 * its disk, gets the announcement before it can own a VIP.
 *
 * This file treats the servers and the key as opaque text from the shell (daemon/holdfastd/lock_setup.c). */
#include "daemon/node/quorum/private.h"

enum {
    AGAIN_MS = 1000, /* doubling */
    AGAIN_MAX_MS = 60000,
    LEAST_NODES = 2,  /* the shell offers servers for two nodes only if they have an arbiter */
    NOTICE_TIMES = 3, /* corosync needs several rounds in a partial partition */
};

/* The announcement to all members. */
enum word { NOTHING, USE, SERVE_NEW, SERVE };

struct servers {
    char *kept, *offer;
    uint8_t flags;
    uint32_t notice_ms;
    bool has_arbiter;
    bool taking; /* the shell was told to adopt the servers */
    enum word said;
    int64_t again_at; /* ms: the earliest repeat of the announcement */
    int64_t pause;
    int64_t view_at; /* ms: members changed */
    bool waiting;    /* for missing nodes to notice */
};

struct servers *servers_new(void)
{
    struct servers *servers = hf_calloc(1, sizeof(*servers));

    servers->kept = hf_strdup("");
    servers->offer = hf_strdup("");
    return servers;
}

void servers_free(struct servers *servers)
{
    if (servers == NULL)
        return;
    free(servers->kept);
    free(servers->offer);
    free(servers);
}

uint8_t servers_flags(const struct node *node)
{
    return node->quorum->servers->flags;
}

bool servers_are_taken(const struct node *node)
{
    return node->quorum->servers->taking || *node->quorum->servers->kept != '\0';
}

bool servers_are_expected(const struct node *node)
{
    return node->quorum->servers->has_arbiter && !servers_are_taken(node);
}

void servers_look(struct node *node, const struct node_servers *known)
{
    struct servers *servers = node->quorum->servers;
    bool news = known->flags != servers->flags;

    free(servers->kept);
    free(servers->offer);
    servers->kept = hf_strdup(known->kept);
    servers->offer = hf_strdup(known->offer);
    servers->flags = known->flags;
    servers->notice_ms = known->notice_ms;
    servers->has_arbiter = known->has_arbiter;
    if (*known->kept != '\0')
        servers->taking = false;
    vip_quorum(node);
    if (news)
        quorum_say(node);
}

void servers_view(struct node *node)
{
    node->quorum->servers->view_at = node->now;
    node->quorum->servers->said = NOTHING;
}

/* --- receiving announcements --- */

static void take(struct node *node, const char *text)
{
    struct node_effect *effect;

    if (!node->quorum->servers->taking)
        node_log(node, LOG_NOTICE,
                 "the nodes become lock servers for each other: VIP ownership now requires a lease");
    node->quorum->servers->taking = true;
    vip_quorum(node);
    effect = node_effect_add(node, NODE_TAKE_SERVERS);
    effect->bytes = hf_strdup(text);
    effect->length = strlen(text);
}

void servers_heard(struct node *node, const struct node_message *message)
{
    struct servers *servers = node->quorum->servers;
    struct node_effect *effect;

    if (*servers->kept != '\0' && strcmp(servers->kept, message->text) != 0) {
        node_log(node, LOG_ERR,
                 "this node's lock servers differ from those of the other nodes: is its disk from another "
                 "cluster?");
        return;
    }
    if (*servers->kept == '\0' && (servers->flags & NODE_SERVERS_TAKES) != 0)
        take(node, message->text);
    if (message->rc == 0 || !servers_are_taken(node) || (servers->flags & NODE_SERVERS_SERVES) != 0)
        return;
    effect = node_effect_add(node, NODE_SERVE_LOCKS);
    effect->bytes = hf_strdup(message->text);
    effect->length = strlen(message->text);
    effect->level = message->status != 0;
    effect->ticket = message->ticket;
}

/* --- sending announcements --- */

static uint8_t flags_of(const struct node *node, uint32_t id)
{
    const struct lock_holder *holder = quorum_holder(node, id);

    return holder == NULL ? 0 : holder->servers;
}

/* Whether each member has one of these flags. */
static bool all_have(const struct node *node, uint8_t flags)
{
    for (size_t i = 0; i < node->n_members; i++)
        if ((flags_of(node, node->members[i].id) & flags) == 0)
            return false;
    return true;
}

static bool any_has(const struct node *node, uint8_t flags)
{
    for (size_t i = 0; i < node->n_members; i++)
        if ((flags_of(node, node->members[i].id) & flags) != 0)
            return true;
    return false;
}

static bool all_are_here(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (!node_is_member(node, node->names[i].id))
            return false;
    return true;
}

/* The first step. */
static enum word begin(const struct node *node)
{
    bool may = node->is_dc && node->n_names >= LEAST_NODES && all_are_here(node) &&
               all_have(node, NODE_SERVERS_REACHES) && *node->quorum->servers->offer != '\0' &&
               !quorum_needs_lock(node);

    return may ? USE : NOTHING;
}

/* Of the members that use the servers, the lowest id announces them.  The coordinator may have lost its
 * disk. */
static bool speaks(const struct node *node)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id < node->self &&
            (flags_of(node, node->members[i].id) & NODE_SERVERS_USES) != 0)
            return false;
    return (flags_of(node, node->self) & NODE_SERVERS_USES) != 0;
}

/* Whether no missing node can still own a VIP by quorum.  On a reachable machine without a daemon, the guard
 * has received no announcement. */
static bool missing_have_noticed(struct node *node)
{
    struct servers *servers = node->quorum->servers;

    if (all_are_here(node))
        return true;
    for (int i = 0; i < node->machines; i++)
        if (!node_is_member(node, node->heard[i]))
            return false;
    servers->waiting = node->now < servers->view_at + NOTICE_TIMES * (int64_t)servers->notice_ms;
    return !servers->waiting;
}

static bool any_serves_not(const struct node *node)
{
    for (size_t i = 0; i < node->n_members; i++)
        if ((flags_of(node, node->members[i].id) & (NODE_SERVERS_USES | NODE_SERVERS_SERVES)) ==
            NODE_SERVERS_USES)
            return true;
    return false;
}

/* The second step, and the announcement to nodes that join later. */
static enum word go_on(struct node *node)
{
    bool lacks = any_has(node, NODE_SERVERS_TAKES);

    if (quorum_needs_lock(node))
        return lacks || any_serves_not(node) ? SERVE : NOTHING;
    if (lacks)
        return USE;
    return any_serves_not(node) && all_have(node, NODE_SERVERS_USES) && node->corosync_quorate &&
                   missing_have_noticed(node)
               ? SERVE_NEW
               : NOTHING;
}

static void say(struct node *node, enum word word)
{
    struct servers *servers = node->quorum->servers;
    const struct node_message message = {.kind = NODE_MESSAGE_SERVERS,
                                         .text = *servers->kept != '\0' ? servers->kept : servers->offer,
                                         .rc = word != USE,
                                         .status = word == SERVE_NEW,
                                         .ticket = cib_replica_generation(node->replica) >> 32};

    servers->pause = word != servers->said ? AGAIN_MS : 2 * servers->pause;
    if (servers->pause > AGAIN_MAX_MS)
        servers->pause = AGAIN_MAX_MS;
    servers->said = word;
    servers->again_at = node->now + servers->pause;
    node_send(node, &message);
}

void servers_settle(struct node *node)
{
    struct servers *servers = node->quorum->servers;
    enum word word = NOTHING;

    servers->waiting = false;
    if (!cib_replica_in_sync(node->replica))
        return;
    if (*servers->kept == '\0')
        word = begin(node);
    else if (speaks(node))
        word = go_on(node);
    if (word != NOTHING && (word != servers->said || servers->again_at <= node->now))
        say(node, word);
}

int64_t servers_deadline(const struct node *node)
{
    const struct servers *servers = node->quorum->servers;

    if (servers->said != NOTHING && servers->again_at > node->now)
        return servers->again_at;
    return servers->waiting ? servers->view_at + NOTICE_TIMES * (int64_t)servers->notice_ms : INT64_MAX;
}
