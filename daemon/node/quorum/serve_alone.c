/* serve_alone.c - lets a partition decide without a majority, after an administrator has declared that the
 * other machines are off.  "Serving alone" in doc/internals/protocol.md has the rules.
 *
 * The guard keeps the state (daemon/guard/alone.c), and each member reports it along with the lock `cluster'.
 * This file decides when the state may begin and when it ends. */
#include "daemon/node/quorum/private.h"

#include "proto/lock/term.h"

enum { STABLE_MS = 3000 }; /* also gives a coordinator on another node the time to store the copy */

/* --- the state of the partition --- */

uint8_t serve_alone_to_flags(enum node_alone state)
{
    if (state == NODE_NOT_ALONE)
        return 0;
    return state == NODE_ALONE ? NODE_SERVERS_ALONE : NODE_SERVERS_ALONE | NODE_SERVERS_MAJORITY;
}

enum node_alone serve_alone_from_flags(uint8_t flags)
{
    if ((flags & NODE_SERVERS_ALONE) == 0)
        return NODE_NOT_ALONE;
    return (flags & NODE_SERVERS_MAJORITY) != 0 ? NODE_ALONE_WITH_SERVERS : NODE_ALONE;
}

/* If the command was run in two partitions that have merged since, the lowest id prevails. */
uint32_t serve_alone_member(const struct node *node)
{
    uint32_t id = 0;

    for (size_t i = 0; i < node->quorum->n_holders; i++) {
        const struct lock_holder *holder = &node->quorum->holders[i];

        if (holder->alone != NODE_NOT_ALONE && node_is_member(node, holder->id) &&
            (id == 0 || holder->id < id))
            id = holder->id;
    }
    return id;
}

enum node_alone serve_alone_state(const struct node *node)
{
    uint32_t id = serve_alone_member(node);

    return id == 0 ? NODE_NOT_ALONE : quorum_holder(node, id)->alone;
}

static bool is_active_here(const struct node *node)
{
    return node->quorum->lock.alone != NODE_NOT_ALONE;
}

void serve_alone_report(struct node *node, enum node_alone state)
{
    bool active = state != NODE_NOT_ALONE;
    const char *text = active ? "serving alone, without protection against split-brain" : NULL;

    if (active != is_active_here(node))
        problems_take(node, NODE_ALONE_TROUBLE, text);
    else /* The previous daemon may have left the attribute behind. */
        problems_set(node, NODE_ALONE_TROUBLE, text);
}

/* --- the administrator's requests --- */

static uint64_t configuration_term(const struct node *node)
{
    return cib_replica_generation(node->replica) >> 32;
}

static void order_guard(struct node *node, bool active)
{
    struct node_effect *effect = node_effect_add(node, NODE_SERVE_ALONE);

    effect->level = active;
    effect->ticket = configuration_term(node);
}

static bool another_holds_lock(const struct node *node)
{
    return node->quorum->decider != 0 && node->quorum->decider != node->self;
}

static struct hf_error *check_others(struct node *node)
{
    if (another_holds_lock(node))
        return hf_error_new(HF_REFUSED,
                            "%s is still running: it holds the cluster lock\n"
                            "hint: repair the network between the nodes",
                            node_name(node, node->quorum->decider));
    for (int i = 0; i < node->machines; i++)
        if (!node_is_member(node, node->heard[i]))
            return hf_error_new(HF_REFUSED,
                                "%s is still running: its corosync is reachable\n"
                                "hint: run 'holdfast cluster start' on that node, or power it off",
                                node_name(node, node->heard[i]));
    return NULL;
}

struct hf_error *serve_alone_check(struct node *node)
{
    uint32_t term, member = serve_alone_member(node);

    if (is_active_here(node))
        return NULL;
    if (member != 0)
        return hf_error_new(HF_REFUSED, "%s is already serving alone", node_name(node, member));
    if (!cib_replica_in_sync(node->replica))
        return hf_error_new(HF_REFUSED, "the membership is changing\nhint: try again in a few seconds");
    if (quorum_now(node, &term) == CIB_QUORUM_YES)
        return hf_error_new(HF_REFUSED, "this node has quorum, so it need not serve alone\n"
                                        "hint: if a resource does not run, see 'holdfast status'");
    if (blank_is_waiting(node))
        return hf_error_new(HF_REFUSED, "this node has an empty disk, and is waiting for the other node\n"
                                        "hint: if that node is off, run 'holdfast fence confirm NODE'");
    if (!node->quorum->lock.configured)
        return hf_error_new(HF_REFUSED,
                            "this node has no lock servers, so only corosync decides about quorum\n"
                            "hint: if the other nodes are off, run 'corosync-quorumtool -e %zu'",
                            node->n_members);
    if (configuration_term(node) > UINT32_MAX - 10 * TERM_JUMP)
        return hf_error_new(HF_REFUSED, "the term of the cluster lock is too high to serve alone again");
    return check_others(node);
}

struct hf_error *serve_alone_begin(struct node *node)
{
    struct hf_error *error = serve_alone_check(node);

    if (error != NULL || is_active_here(node))
        return error;
    node_log(node, LOG_WARNING, "%s declares that the missing nodes and lock servers are off",
             node->asker == NULL ? "root" : node->asker);
    order_guard(node, true);
    return NULL;
}

void serve_alone_cancel(struct node *node)
{
    if (!is_active_here(node))
        return;
    node_log(node, LOG_WARNING, "%s cancels serving alone", node->asker == NULL ? "root" : node->asker);
    order_guard(node, false);
}

/* --- the nodes that are off --- */

static void list_absent(struct node *node)
{
    struct quorum *quorum = node->quorum;

    free(quorum->alone.absent);
    quorum->alone.absent = hf_calloc(node->n_names + 1, sizeof(*quorum->alone.absent));
    quorum->alone.n_absent = node->n_names;
    for (size_t i = 0; i < node->n_names; i++)
        quorum->alone.absent[i] = node->names[i].id;
}

/* The declaration does not cover a node that returns and is lost again. */
static void forget_returned(struct node *node)
{
    struct quorum *quorum = node->quorum;

    for (size_t i = quorum->alone.n_absent; i-- > 0;)
        if (quorum->alone.state == NODE_NOT_ALONE || node_is_heard(node, quorum->alone.absent[i]))
            quorum->alone.absent[i] = quorum->alone.absent[--quorum->alone.n_absent];
}

uint32_t serve_alone_take_absent(struct node *node)
{
    struct quorum *quorum = node->quorum;

    return quorum->alone.n_absent == 0 ? 0 : quorum->alone.absent[--quorum->alone.n_absent];
}

/* --- ending --- */

/* Returns NULL while this node has to serve alone. */
static const char *reason_to_end(const struct node *node)
{
    uint32_t term, member = serve_alone_member(node);

    if (!is_active_here(node) || member == 0)
        return NULL;
    if (member != node->self || another_holds_lock(node))
        return "another node has taken over";
    if (node->quorum->lock.alone == NODE_ALONE_WITH_SERVERS && node->corosync_quorate &&
        quorum_now(node, &term) == CIB_QUORUM_YES && cib_replica_quorate(node->replica) &&
        (!node->is_dc || copies_are_stored(node, term)))
        return "a majority is back";
    return NULL;
}

static void end_if_due(struct node *node)
{
    const char *reason = reason_to_end(node);
    int64_t *ends_at = &node->quorum->alone.ends_at;

    if (reason == NULL) {
        *ends_at = 0;
    } else if (*ends_at == 0) {
        *ends_at = node->now + STABLE_MS;
    } else if (*ends_at <= node->now) {
        *ends_at = node->now + STABLE_MS; /* A guard that is restarting misses the order. */
        node_log(node, LOG_NOTICE, "serving alone ends: %s", reason);
        order_guard(node, false);
    }
}

void serve_alone_settle(struct node *node)
{
    enum node_alone before = node->quorum->alone.state, state = serve_alone_state(node);

    node->quorum->alone.state = state;
    if (before == NODE_NOT_ALONE && state != NODE_NOT_ALONE)
        list_absent(node);
    forget_returned(node);
    if ((before == NODE_ALONE) != (state == NODE_ALONE)) {
        copies_reset(node);
        quorum_changed(node);
    }
    end_if_due(node);
}

int64_t serve_alone_deadline(const struct node *node)
{
    return node->quorum->alone.ends_at == 0 ? INT64_MAX : node->quorum->alone.ends_at;
}
