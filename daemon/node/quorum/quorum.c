/* quorum.c - who may decide: corosync's answer and, where lock servers are configured, the lock `cluster`.
 *
 * Two halves of a two-node cluster are both quorate to corosync; the lock breaks the tie.  A partition is
 * quorate if corosync says so and the holder of the lock is in it.  Each member says what it holds; whoever
 * coordinates puts the group's quorum together (daemon/cib/replica.h announces it in agreed order).  The
 * lock's term orders the CIB's generations: what the side without the lock did never wins. */
#include "daemon/node/quorum/private.h"

#include "daemon/lease/lease.h"

/* Lock servers that have just come, too. */
static bool has_servers(const struct node *node)
{
    return node->quorum->lock.configured || node->quorum->lock_new;
}

/* A guard keeps the lock for ten seconds without its daemon.  It notices a hung one up to ten seconds late. */
enum { HOLDER_AWAY_MS = 12 * 1000, HOLDER_HUNG_MS = 22 * 1000 };

static struct lock_holder *find_holder(struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->quorum->n_holders; i++)
        if (node->quorum->holders[i].id == id)
            return &node->quorum->holders[i];
    return NULL;
}

const struct lock_holder *quorum_holder(const struct node *node, uint32_t id)
{
    return find_holder((struct node *)node, id);
}

/* The term of the lock if a member holds it, 0 if none does. */
static uint32_t held_term(const struct node *node)
{
    uint64_t term = 0;

    for (size_t i = 0; i < node->quorum->n_holders; i++)
        if (node_is_member(node, node->quorum->holders[i].id) && node->quorum->holders[i].owned &&
            node->quorum->holders[i].token > term)
            term = node->quorum->holders[i].token;
    return (uint32_t)term;
}

bool node_lock_among(const struct node *node, const uint32_t *ids, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (ids[i] == node->self && node->quorum->lock.owned)
            return true;
        for (size_t h = 0; h < node->quorum->n_holders; h++)
            if (node->quorum->holders[h].id == ids[i] && ids[i] != node->self &&
                node->quorum->holders[h].owned)
                return true;
    }
    return false;
}

/* A node that was lost goes on under the lock if it can get it, and takes the others for stopped. */
static bool may_decide(const struct node *node, uint32_t id)
{
    return node_is_member(node, id) ||
           (!node_fencing_enabled(node) && node_is_configured(node, id) && !node_left_cleanly(node, id));
}

/* One node that has lock servers is enough: the others do not know them yet, or have a wrong guard.conf. */
bool quorum_needs_lock(const struct node *node)
{
    for (size_t i = 0; i < node->quorum->n_holders; i++)
        if (node->quorum->holders[i].configured && may_decide(node, node->quorum->holders[i].id))
            return true;
    return node->quorum->lock.configured;
}

static bool has_votes(const struct node *node)
{
    return (node->corosync_quorate && !blank_is_waiting(node)) || serve_alone_member(node) != 0;
}

enum cib_quorum quorum_now(const struct node *node, uint32_t *term)
{
    *term = held_term(node);
    if (!has_votes(node))
        return CIB_QUORUM_NO;
    return quorum_needs_lock(node) && *term == 0 ? CIB_QUORUM_NO : CIB_QUORUM_YES;
}

/* The machine that has the lock is there, and only its daemon is not: its guard keeps the lock meanwhile, so that
 * nobody else decides, and nothing has to stop.  If its corosync stops too, a node with a claim can still wait. */
static bool is_holder_away(const struct node *node)
{
    const struct quorum *quorum = node->quorum;
    bool was_away = quorum->delay == DELAY_HOLDER_AWAY || quorum->delay == DELAY_HOLDER_HUNG;

    return quorum->decider != 0 && !node_is_member(node, quorum->decider) &&
           (node_is_heard(node, quorum->decider) || (was_away && quorum->pause_ms != 0));
}

static enum quorum_delay find_delay(const struct node *node, bool quorate)
{
    if (is_holder_away(node))
        return node->n_expelled > 0 ? DELAY_HOLDER_HUNG : DELAY_HOLDER_AWAY;
    if (!quorate && node->quorum->lock.owned && has_votes(node) && node->quorum->pause_ms != 0)
        return DELAY_OWN_REPORT;
    return DELAY_NONE;
}

void quorum_locks(struct node *node, const struct node_own_lock *locks, size_t count)
{
    uint32_t before = node->quorum->decider;

    node->quorum->decider = 0;
    for (size_t i = 0; i < count; i++)
        if (strcmp(locks[i].name, NODE_CLUSTER_LOCK) == 0)
            node->quorum->decider = node_id_by_name(node, locks[i].holder);
    if (node->quorum->decider != before)
        node->quorum->decider_since = node->now;
    quorum_note(node);
}

void quorum_note(struct node *node)
{
    uint32_t term;
    bool quorate = quorum_now(node, &term) == CIB_QUORUM_YES, agreed = cib_replica_quorate(node->replica);
    enum quorum_delay delay = find_delay(node, quorate);

    if (node->quorum->delay != DELAY_NONE && delay != node->quorum->delay && node->quorum->quorum_left != 0)
        node->quorum->quorum_left = node->now; /* somebody else may have it now, and says so soon */
    if (delay != DELAY_NONE && !quorate && node->quorum->quorum_left == 0)
        node->quorum->quorum_left = node->now; /* a new daemon waits too */
    node->quorum->delay = delay;

    if (quorate && !node->quorum->was_quorate && quorum_needs_lock(node))
        drain_lock_gained(node);
    if (quorate && agreed)
        node->quorum->quorum_left = 0;
    else if (quorate ? node->quorum->quorum_left == 0 : node->quorum->was_quorate)
        node->quorum->quorum_left = node->now; /* quorate: the CIB does not say so yet, which is on its way */
    node->quorum->was_quorate = quorate;
}

/* However few the members are, the lock servers' copy shows them what others acknowledged. */
void quorum_describe(const struct node *node, struct cib_event *event)
{
    event->quorum = quorum_now(node, &event->term);
    event->spare = quorum_spare(node);
    copies_quorum(node, event);
    event->blind = quorum_is_blind(node) && !event->keeper;
}

void quorum_changed(struct node *node)
{
    struct cib_event event = {.type = CIB_EVENT_QUORUM};

    quorum_note(node);
    quorum_describe(node, &event);
    node_replica_step(node, &event);
}

void quorum_allow_pause(struct node *node, int64_t ms)
{
    node->quorum->pause_ms = ms;
}

/* After a pause, a member gets the lock again.  There is no point in waiting if another partition has it. */
static int64_t grace_ms(const struct node *node)
{
    const struct quorum *quorum = node->quorum;
    bool is_elsewhere = quorum->decider != 0 && !node_is_member(node, quorum->decider);

    if (quorum->delay != DELAY_NONE)
        return quorum->delay == DELAY_HOLDER_AWAY ? HOLDER_AWAY_MS : HOLDER_HUNG_MS;
    return 2 * (int64_t)quorum->lock.lease_ms + (is_elsewhere ? 0 : quorum->pause_ms);
}

int64_t quorum_grace(const struct node *node)
{
    int64_t until = node->quorum->quorum_left + grace_ms(node);

    if (node->quorum->quorum_left == 0 || (!has_votes(node) && !node->lock_votes) || until <= node->now)
        return INT64_MAX;
    return until;
}

unsigned quorum_spare(const struct node *node)
{
    size_t all = node->n_names > node->n_members ? node->n_names : node->n_members, enough = all / 2 + 1;

    return node->n_names > 0 && node->n_members > enough ? (unsigned)(node->n_members - enough) : 0;
}

/* Corosync counts machines, a change is on the disks of members.  If members that are not more than half of
 * the nodes could acknowledge one, the daemons of the other half, started without them, would not know of it;
 * and what these know of the others' changes may be old.  Where each machine that is heard has its daemon it is
 * as corosync says.  Of two nodes one member is enough all the same: the other's daemon may be down for as long
 * as it takes. */
bool quorum_is_blind(const struct node *node)
{
    size_t machines = (size_t)node->machines, all = node->n_names > machines ? node->n_names : machines;

    if (serve_alone_member(node) != 0)
        return false;
    return all > 2 && node->n_members < machines && node->n_members * 2 <= all && !node->quorum->accepts_loss;
}

/* Without corosync's quorum, the other machines may be a majority that takes the resources over. */
bool quorum_is_frozen(const struct node *node)
{
    return quorum_is_blind(node) && node->corosync_quorate;
}

struct hf_error *quorum_may_change(const struct node *node)
{
    if (!cib_replica_in_sync(node->replica))
        return hf_error_new(HF_NO_QUORUM, "this node is not in sync with the cluster yet");
    if (quorum_is_blind(node))
        return hf_error_new(HF_NO_QUORUM,
                            "only %zu of %zu nodes run holdfastd: the configuration cannot be changed",
                            node->n_members, node->n_names > 0 ? node->n_names : (size_t)node->machines);
    return NULL;
}

/* The nodes whose machines are heard without a daemon: those to be started. */
static char *silent_daemons(struct node *node)
{
    struct hf_buf names = {0};

    for (int i = 0; i < node->machines; i++)
        if (!node_is_member(node, node->heard[i]))
            hf_buf_printf(&names, "%s%s", names.length > 0 ? " or " : "", node_name(node, node->heard[i]));
    return hf_buf_take(&names);
}

/* Whether anybody has used locks: a member now, another one since this daemon began, or this cluster ever. */
static bool had_locks(const struct node *node)
{
    for (size_t i = 0; i < node->quorum->n_holders; i++)
        if (node->quorum->holders[i].configured)
            return true;
    return cib_replica_generation(node->replica) >> 32 != 0;
}

void quorum_guard_missing(struct node *node, bool missing)
{
    node->quorum->guard_missing = missing;
}

/* A node without a guard is quorate by corosync alone: of two that are cut off from each other it would start what the
 * other runs. */
static void look_for_guard(struct node *node)
{
    int say = node->quorum->guard_missing && !node->quorum->lock.configured && had_locks(node) ? -1 : 1;

    if (say == node->quorum->guard_said)
        return;
    node->quorum->guard_said = say;
    problems_take(node, "guard",
                  say > 0 ? NULL
                          : "there is no " HF_SYSCONFDIR "/holdfast/guard.conf, so this node serves no address and "
                            "a partition can cause split-brain\n"
                            "hint: copy the file and its key from another node, set 'node =' to this node's name, "
                            "then run 'systemctl restart holdfast-guard holdfastd'");
}

/* Once in each view, and not to members of the first release, which would complain of it. */
static void say_boot(struct node *node)
{
    struct lock_holder *own = find_holder(node, node->self);
    struct node_message message;

    if (own == NULL || own->boot.known || !node->quorum->lock.boot.known ||
        !cib_replica_in_sync(node->replica) || !cib_replica_agreed(node->replica) ||
        cib_replica_first_release(node->replica) || !node_fencing_enabled(node))
        return;
    own->boot = node->quorum->lock.boot;
    message = (struct node_message){.kind = NODE_MESSAGE_BOOT};
    memcpy(message.boot, own->boot.id, sizeof(message.boot));
    node_send(node, &message);
}

void quorum_look(struct node *node)
{
    HF_CLEANUP(hf_freep) char *names = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    bool blind = quorum_is_blind(node);

    look_for_guard(node);
    say_boot(node);
    if (blind == node->quorum->was_blind)
        return;
    node->quorum->was_blind = blind;
    quorum_changed(node);
    if (blind) {
        names = silent_daemons(node);
        text = hf_asprintf("only %zu of %zu nodes run holdfastd, so nothing is started or changed\n"
                           "hint: start holdfastd on %s, which may have a newer configuration, or run "
                           "'holdfast cluster accept-loss', which permanently discards any newer changes",
                           node->n_members, node->n_names, names);
    }
    problems_take(node, "daemons", text);
}

void quorum_accept_loss(struct node *node)
{
    node_log(node, LOG_WARNING, "%s accepts the loss of changes made while this node was offline",
             node->asker == NULL ? "root" : node->asker);
    node->quorum->accepts_loss = true;
}

void quorum_end_accepted_loss(struct node *node)
{
    node->quorum->accepts_loss = false;
}

/* The lock cannot make a part quorate that has too few machines for corosync, or none. */
static bool is_lock_useless(const struct node *node)
{
    return has_servers(node) && !node->corosync_quorate && !node->lock_votes &&
           node->quorum->lock.alone == NODE_NOT_ALONE;
}

bool quorum_wastes_lock(const struct node *node)
{
    return is_lock_useless(node) && held_term(node) != 0 && serve_alone_member(node) == 0;
}

static void give_up_lock(struct node *node)
{
    node->quorum->lock_wanted = false;
    node->quorum->has_given_up = true;
    node->quorum->lock.owned = false; /* what is given up is not reported as lost */
    node->quorum->lock.token = 0;
    quorum_say(node);
    node_effect_add(node, NODE_UNWANT_LOCK)->resource = hf_strdup(NODE_CLUSTER_LOCK);
}

/* Returning lock servers would grant the lock to this node, until the member that serves alone reaches them.
 * An owner with a higher term keeps the lock, because the servers' copy may refuse the lower term. */
static bool leaves_lock_to_survivor(const struct node *node)
{
    uint32_t survivor = serve_alone_member(node);

    return survivor != 0 && survivor != node->self && quorum_holder(node, survivor)->owned &&
           quorum_holder(node, survivor)->token > node->quorum->lock.token;
}

/* Everybody to whom it can be of use takes part in the lock; the more senior bids earlier.  Who has it and
 * lost corosync's quorum keeps it until nothing runs here that others would start (quorum_drained()). */
static void want(struct node *node)
{
    size_t count, rank = 0;
    const cib_member *members = cib_replica_members(node->replica, &count);
    /* With the lock, a minority would look like a partition that works (silence.c).  It only watches, so that
     * its status can say whether another partition has the lock. */
    bool only_watches = is_lock_useless(node) && !node->quorum->lock.owned;

    if (!only_watches && (leaves_lock_to_survivor(node) || silence_is_hang(node) || yield_is_under_way(node))) {
        if (node->quorum->lock_wanted)
            give_up_lock(node);
        return;
    }
    if (!has_servers(node) || (only_watches && !node->quorum->lock_wanted && !node->quorum->has_given_up))
        return;
    while (rank < count && cib_member_node(members[rank]) != node->self)
        rank++;
    if (only_watches)
        rank = LEASE_RANK_WATCH;
    if (node->quorum->lock_wanted && node->quorum->lock_rank == rank)
        return;
    node->quorum->lock_wanted = true;
    node->quorum->lock_rank = rank;

    struct node_effect *effect = node_effect_add(node, NODE_WANT_LOCK);

    effect->resource = hf_strdup(NODE_CLUSTER_LOCK);
    effect->interval_ms = (uint32_t)rank;
}

void quorum_drained(struct node *node)
{
    bool is_watching = node->quorum->lock_rank == LEASE_RANK_WATCH && !node->quorum->lock.owned;

    if (!quorum_wastes_lock(node) || !node->quorum->lock_wanted || is_watching)
        return;
    node_log(node, LOG_NOTICE,
             "giving up the lock 'cluster': corosync has no quorum here, others may have it");
    give_up_lock(node);
    want(node);
}

void quorum_say(struct node *node)
{
    struct node_message message = {
        .kind = NODE_MESSAGE_LOCK,
        .ticket = node->quorum->lock.token,
        .rc = node->quorum->lock.owned,
        .status = node->quorum->lock.configured || node->quorum->lock.owned,
        .servers = servers_flags(node) | serve_alone_to_flags(node->quorum->lock.alone),
    };

    if (node->n_members > 0)
        node_send(node, &message);
}

void quorum_lock(struct node *node, const struct node_lock *lock)
{
    if (node->quorum->lock.owned != lock->owned && lock->configured)
        node_log(node, LOG_NOTICE,
                 lock->owned ? "the lock 'cluster' is held here, term %" PRIu64
                             : "the lock 'cluster' is not held here any more, term %" PRIu64,
                 lock->token);
    if (node->quorum->lock.owned && !lock->owned)
        node->quorum->lock_lost_at = node->now;
    serve_alone_report(node, lock->alone);
    node->quorum->lock = *lock;
    node->quorum->lock_new = lock->configured && lock->is_arranged && !node->quorum->lock_used &&
                     (lock->is_new || cib_replica_generation(node->replica) >> 32 == 0);
    if (node->quorum->lock_new)
        node->quorum->lock.configured = false;
    if (lock->owned && !node->quorum->lock_wanted) { /* an earlier daemon has asked for it */
        node->quorum->lock_wanted = true;
        node->quorum->lock_rank = SIZE_MAX;
    }
    want(node);
    quorum_say(node);
    quorum_note(node);
}

const struct node_lock *quorum_own_lock(const struct node *node)
{
    return &node->quorum->lock;
}

void quorum_leave(struct node *node)
{
    if (node->quorum->lock_wanted)
        node_effect_add(node, NODE_UNWANT_LOCK)->resource = hf_strdup(NODE_CLUSTER_LOCK);
    node->quorum->lock_wanted = false;
}

void quorum_begin_view(struct node *node)
{
    struct lock_holder *own = find_holder(node, node->self);
    bool is_majority = node->n_members > 1 && node->n_members * 2 > node->n_names;

    for (size_t i = 0; i < node->quorum->n_holders; i++)
        node->quorum->holders[i].servers = 0; /* each says it again, unless its release is another by now */
    if (node->quorum->lock.configured || servers_flags(node) != 0)
        quorum_say(node);
    if (own != NULL)
        own->boot.known = false;
    /* A node that joins a majority may coordinate it, and must allow it the same time to get the lock. */
    if (is_majority && !node->quorum->was_majority && !node->quorum->was_quorate && has_servers(node))
        node->quorum->quorum_left = node->now;
    node->quorum->was_majority = is_majority;
}

void quorum_view(struct node *node)
{
    want(node);
}

void quorum_bid_again(struct node *node)
{
    node->quorum->lock_wanted = true;
    node->quorum->lock_rank = SIZE_MAX;
    want(node);
}

/* Somebody has the lock of new servers for the first time: from now on none is quorate without it. */
static void begin_to_need(struct node *node)
{
    node->quorum->lock_used = true;
    if (!node->quorum->lock_new)
        return;
    node->quorum->lock_new = false;
    node->quorum->lock.configured = true;
    quorum_say(node);
}

void quorum_heard(struct node *node, uint32_t from, const struct node_message *message)
{
    struct lock_holder *holder = find_holder(node, from);
    uint32_t before, after;
    enum cib_quorum was = quorum_now(node, &before), is;
    bool left_lock = leaves_lock_to_survivor(node);

    if (holder == NULL) {
        hf_grow(&node->quorum->holders, &node->quorum->holders_capacity, node->quorum->n_holders + 1,
                sizeof(*node->quorum->holders));
        holder = &node->quorum->holders[node->quorum->n_holders++];
        holder->boot = (struct node_boot){0};
    }
    *holder = (struct lock_holder){.id = from,
                                   .boot = holder->boot,
                                   .configured = message->status != 0,
                                   .owned = message->rc != 0,
                                   .alone = serve_alone_from_flags(message->servers),
                                   .servers = message->servers,
                                   .token = message->ticket};
    if (message->status != 0)
        begin_to_need(node);
    if (left_lock != leaves_lock_to_survivor(node))
        want(node);
    vip_quorum(node);
    is = quorum_now(node, &after);
    quorum_note(node);
    if (is != was || after != before)
        quorum_changed(node);
}

/* --- the locks of fenced nodes (doc/internals/protocol.md) --- */

void quorum_boot_heard(struct node *node, uint32_t from, const struct node_message *message)
{
    struct lock_holder *holder = find_holder(node, from);

    if (holder == NULL)
        return;
    holder->boot.known = true;
    memcpy(holder->boot.id, message->boot, sizeof(holder->boot.id));
}

struct node_boot quorum_boot_of(struct node *node, const char *name)
{
    const struct lock_holder *holder = find_holder(node, node_id_by_name(node, name));

    return holder == NULL ? (struct node_boot){0} : holder->boot;
}

void quorum_revoke(struct node *node, const char *name, const struct node_boot *boot)
{
    struct node_effect *effect;

    if (!boot->known)
        return;
    effect = node_effect_add(node, NODE_REVOKE);
    effect->resource = hf_strdup(name);
    effect->boot = *boot;
}

/* --- the state of this directory --- */

void quorum_init(struct node *node, const struct node_config *config)
{
    node->quorum = hf_calloc(1, sizeof(*node->quorum));
    node->quorum->copies = copies_new(config->copy_keys);
    node->quorum->servers = servers_new();
    node->quorum->discarded = discarded_new();
}

void quorum_free(struct node *node)
{
    servers_free(node->quorum->servers);
    copies_free(node->quorum->copies);
    discarded_free(node->quorum->discarded);
    free(node->quorum->alone.absent);
    free(node->quorum->holders);
    free(node->quorum);
}
