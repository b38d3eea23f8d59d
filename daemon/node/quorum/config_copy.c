/* config_copy.c - the copy of the configuration on the lock servers.
 *
 * While all configured nodes are members, every change is on all of their disks, and any node can continue
 * alone.  A partition that continues without some nodes holds the lock `cluster', so it reaches a majority of
 * the lock servers, as does any successor.  Members therefore first read the servers' copy, and adopt it if
 * it is newer.  While a node is missing, a change is acknowledged only once a majority of the servers has
 * stored it.  Opening the copy revokes the previous writer, so a node that has unknowingly lost the lock
 * cannot acknowledge anything.
 *
 * While no node is missing, changes do not wait for the servers, unless they stand in for a full disk
 * (daemon/cib/full_disks.c).  Changes are copied a little later, to survive the loss of one more disk.  Lock
 * servers of version 0.1.0 store no copy; with them, the cluster works as that version did. */
#include "daemon/node/quorum/private.h"

#include "proto/lock/term.h"

enum {
    AGAIN_MS = 500,
    SOON_MS = 300,      /* delay of the servers' copy while no node is missing, for the changes that follow */
    BEHIND_MS = 5000,   /* between two such copies */
    ANEW_MS = 600000,   /* refresh interval without changes, in case a server missed one */
    GROWTH = 16 * 1024, /* bytes by which the changes may exceed the snapshot before a new snapshot */
    KEYS_MAX = 4,
};

enum copy_state { COPY_CLOSED, COPY_ASKED, COPY_OPEN };

struct copies {
    char *keys;  /* encryption keys, one per line, newest first; "": none */
    bool shared; /* as coordinator: the newest key was sent to the others */
    enum copy_state state;
    uint32_t term;          /* the term of the current opening */
    uint32_t openings;      /* so far */
    bool without;           /* the servers cannot store a copy */
    bool learned;           /* these members have read the copy, or found it unavailable */
    bool based;             /* since this opening, the servers have stored the next generation's base */
    bool said;              /* a problem with the copy is being reported */
    bool accepts_loss;      /* an operator chose to continue without the unreadable copy */
    int64_t again_at;       /* ms; 0: at once */
    uint64_t stored;        /* last ticket on the local disk */
    uint64_t kept;          /* last ticket on the servers */
    uint64_t told;          /* last ticket reported to the replica */
    uint64_t told_kept;     /* likewise, of those on the servers; 0 while the copy is not being written */
    uint64_t whole;         /* ticket of the last snapshot sent; 0: none since the opening */
    size_t size, grown;     /* bytes of that snapshot, and of the changes since */
    bool low, told_low;     /* the disk's low-space flag: latest, and last reported */
    struct cib_lineage has; /* the servers' version when the copy was last closed */
    int64_t brought_at;     /* ms: when that was */
    int64_t servers_at;     /* ms: when the last server came back; may be still to come */
    int64_t behind_at;      /* ms: when the servers are next updated; 0: not scheduled */
};

struct copies *copies_new(const char *keys)
{
    struct copies *copies = hf_calloc(1, sizeof(*copies));

    copies->keys = hf_strdup(keys == NULL ? "" : keys);
    return copies;
}

void copies_free(struct copies *copies)
{
    free(copies->keys);
    free(copies);
}

/* --- the keys --- */

/* A node that continues alone must be able to decrypt what another node wrote. */
static void share_key(struct node *node)
{
    struct copies *copies = node->quorum->copies;
    HF_CLEANUP(hf_freep) char *newest = NULL;

    if (copies->shared || node->n_members < 2)
        return;
    newest = hf_strndup(copies->keys, strcspn(copies->keys, "\n"));
    if (*newest == '\0')
        return;
    copies->shared = true;
    node_send(node, &(struct node_message){.kind = NODE_MESSAGE_KEY, .text = newest});
}

void copies_key(struct node *node, const char *key)
{
    struct copies *copies = node->quorum->copies;
    HF_CLEANUP(hf_freep) char *old = copies->keys;
    struct hf_buf keys = {0};
    unsigned count = 1;

    hf_buf_printf(&keys, "%s\n", key);
    for (const char *line = old; *line != '\0'; line += strcspn(line, "\n") + 1) {
        size_t length = strcspn(line, "\n");

        if ((length != strlen(key) || strncmp(line, key, length) != 0) && count++ < KEYS_MAX)
            hf_buf_printf(&keys, "%.*s\n", (int)length, line);
        if (line[length] == '\0')
            break;
    }
    copies->keys = hf_buf_take(&keys);
    if (strcmp(copies->keys, old) == 0)
        return;

    struct node_effect *effect = node_effect_add(node, NODE_COPY_KEYS);

    effect->length = strlen(copies->keys);
    effect->bytes = hf_strdup(copies->keys);
}

/* --- when the copy is needed --- */

static bool is_there(const struct node *node)
{
    return node->quorum->lock.configured && !node->quorum->copies->without &&
           serve_alone_state(node) != NODE_ALONE;
}

/* Whether the servers store a copy and a configured node is missing. */
static bool is_needed(const struct node *node)
{
    return is_there(node) && node->n_names > node->n_members;
}

static void say(struct node *node, const char *trouble)
{
    if (trouble == NULL && !node->quorum->copies->said)
        return;
    node->quorum->copies->said = trouble != NULL;
    problems_take(node, "copy", trouble);
}

static bool is_ready(const struct node *node, uint32_t term)
{
    return node->quorum->copies->state == COPY_OPEN && node->quorum->copies->based &&
           node->quorum->copies->term == term;
}

bool copies_are_stored(const struct node *node, uint32_t term)
{
    return node->quorum->copies->without ||
           (is_needed(node) ? is_ready(node, term) : node->quorum->copies->learned);
}

/* An administrator who lets a node serve alone has chosen that node's configuration. */
static bool accepts_loss(const struct node *node)
{
    return node->quorum->copies->accepts_loss || serve_alone_member(node) != 0;
}

void copies_quorum(const struct node *node, struct cib_event *event)
{
    event->keeper = is_needed(node);
    if (event->quorum == CIB_QUORUM_YES && is_there(node) &&
        !(event->keeper ? is_ready(node, event->term) : node->quorum->copies->learned))
        event->quorum = CIB_QUORUM_UNKNOWN;
}

/* --- what is durable --- */

/* Only the coordinator writes the copy, so only it delays its acknowledgements.  Once the group knows that it
 * has no quorum, no change is reported as done anyway. */
static bool holds_back(const struct node *node)
{
    cib_member dc = cib_replica_dc(node->replica);

    return is_needed(node) && (dc == 0 || cib_member_node(dc) == node->self) &&
           !(cib_replica_agreed(node->replica) && !cib_replica_quorate(node->replica));
}

static void tell_stored(struct node *node)
{
    struct copies *copies = node->quorum->copies;
    struct cib_event event = {.type = CIB_EVENT_PERSISTED, .ticket = copies->stored, .low = copies->low};

    if (holds_back(node) && copies->kept < event.ticket)
        event.ticket = copies->kept;
    if (event.ticket <= copies->told && event.low == copies->told_low)
        return;
    copies->told = event.ticket;
    copies->told_low = event.low;
    node_replica_step(node, &event);
}

static void tell_kept(struct node *node)
{
    struct copies *copies = node->quorum->copies;
    struct cib_event event = {.type = CIB_EVENT_KEPT,
                              .ticket = copies->state == COPY_OPEN && copies->based ? copies->kept : 0};

    if (event.ticket == copies->told_kept)
        return;
    copies->told_kept = event.ticket;
    node_replica_step(node, &event);
}

void copies_stored(struct node *node, uint64_t ticket, bool low)
{
    node->quorum->copies->stored = ticket;
    node->quorum->copies->low = low;
    tell_stored(node);
}

void copies_persist(struct node *node, const struct node_effect *store)
{
    struct node_effect copy = {
        .type = NODE_COPY_PUT, .ticket = store->ticket, .snapshot = store->snapshot, .length = store->length};

    if (node->quorum->copies->state != COPY_OPEN)
        return;
    if (store->snapshot) {
        node->quorum->copies->whole = store->ticket;
        node->quorum->copies->size = store->length;
        node->quorum->copies->grown = 0;
    }
    node->quorum->copies->grown += store->snapshot ? 0 : store->length;
    copy.bytes = hf_memdup(store->bytes, store->length);
    *node_effect_add(node, NODE_COPY_PUT) = copy;
}

/* --- opening and closing --- */

/* Omits num_updates, which changes with every status update. */
static struct cib_lineage lineage_here(const struct node *node)
{
    struct cib_lineage lineage = {cib_replica_generation(node->replica),
                                  cib_document_version(cib_replica_document(node->replica))};

    lineage.version.num_updates = 0;
    return lineage;
}

static void shut(struct node *node)
{
    if (node->quorum->copies->state != COPY_CLOSED)
        node_effect_add(node, NODE_COPY_CLOSE);
    node->quorum->copies->state = COPY_CLOSED;
}

void copies_close(struct node *node)
{
    shut(node);
    node->quorum->copies->without = false; /* the servers may have been upgraded */
    node->quorum->copies->shared = node->quorum->copies->learned = false;
    node->quorum->copies->again_at = 0;
}

/* The answer to an earlier opening, at the same term too, may still be on its way. */
static uint64_t opening_ticket(const struct copies *copies)
{
    return (uint64_t)copies->openings << 32 | copies->term;
}

static void open_copy(struct node *node, uint32_t term)
{
    struct copies *copies = node->quorum->copies;
    struct node_effect *effect = node_effect_add(node, NODE_COPY_OPEN);

    copies->state = COPY_ASKED;
    copies->term = term;
    copies->again_at = copies->behind_at = 0;
    copies->whole = 0;
    copies->based = false;
    copies->openings++;
    effect->ticket = opening_ticket(copies);
    effect->bytes = hf_strdup(copies->keys);
    effect->length = strlen(copies->keys);
    effect->interval_ms =
        accepts_loss(node) ? UINT32_MAX : (uint32_t)(cib_replica_generation(node->replica) >> 32);
}

void copies_servers(struct node *node, int64_t at)
{
    node->quorum->copies->servers_at = at;
}

/* A server that lost its disk is of no use to a node that has to go on alone, until it has a copy again.  It
 * counts as healthy as soon as it grants locks, so it gets the copy at that moment. */
static int64_t anew_at(const struct copies *copies)
{
    int64_t regular = copies->brought_at + ANEW_MS, soonest = copies->brought_at + AGAIN_MS;
    int64_t for_server = copies->servers_at > soonest ? copies->servers_at : soonest;

    return copies->servers_at > copies->brought_at && for_server < regular ? for_server : regular;
}

/* While no node is missing: whether the servers' copy is due for an update. */
static bool is_behind(const struct node *node)
{
    struct copies *copies = node->quorum->copies;
    struct cib_lineage here = lineage_here(node);
    int64_t due = node->now + SOON_MS;

    if (!copies->learned)
        return true;
    if (due < copies->brought_at + BEHIND_MS)
        due = copies->brought_at + BEHIND_MS;
    if (cib_lineage_compare(&here, &copies->has) == 0)
        copies->behind_at = anew_at(copies);
    else if (copies->behind_at == 0 || copies->behind_at > due)
        copies->behind_at = due;
    return copies->behind_at <= node->now;
}

static void put_whole(struct node *node)
{
    struct cib_saved nothing = {0};
    struct cib_event learn = {.type = CIB_EVENT_LEARN, .saved = &nothing};

    node->quorum->copies->grown = 0;
    node_replica_step(node, &learn);
}

static void keep_open(struct node *node, uint32_t term)
{
    struct copies *copies = node->quorum->copies;
    bool needed = is_needed(node) || cib_replica_wants_keeper(node->replica);

    if (copies->again_at <= node->now)
        copies->again_at = 0; /* even if there is nothing left to retry */
    if (copies->state == COPY_OPEN && !needed && copies->whole != 0 && copies->kept >= copies->whole) {
        copies->has = lineage_here(node);
        copies->brought_at = node->now;
        shut(node);
    } else if (copies->state == COPY_OPEN && copies->grown > copies->size + GROWTH) {
        put_whole(node);
    } else if (copies->again_at <= node->now && (needed ? copies->state == COPY_CLOSED || copies->term != term
                                                        : copies->state == COPY_CLOSED && is_behind(node))) {
        open_copy(node, term);
    }
}

void copies_settle(struct node *node)
{
    bool coordinates = node->quorum->lock.configured && cib_replica_in_sync(node->replica) &&
                       cib_member_node(cib_replica_dc(node->replica)) == node->self;
    uint32_t term;

    if (coordinates)
        share_key(node);
    if (cib_replica_in_sync(node->replica) && (!coordinates || !is_needed(node)))
        say(node, NULL);
    if (coordinates && is_there(node) && quorum_now(node, &term) == CIB_QUORUM_YES)
        keep_open(node, term);
    else
        node->quorum->copies->again_at = node->quorum->copies->behind_at = 0;
    tell_stored(node);
    tell_kept(node);
}

struct hf_error *copies_accept_loss(struct node *node)
{
    if (!node->quorum->copies->said)
        return hf_error_new(HF_REFUSED,
                            "this node is not waiting for other nodes: there is no loss to accept");
    node_log(node, LOG_WARNING, "%s accepts the loss of changes made while this node was offline",
             node->asker == NULL ? "root" : node->asker);
    node->quorum->copies->accepts_loss = true;
    node->quorum->copies->again_at = 0;
    return NULL;
}

int64_t copies_deadline(const struct node *node)
{
    int64_t at = node->quorum->copies->again_at != 0 ? node->quorum->copies->again_at
                                                     : node->quorum->copies->behind_at;

    return at == 0 || node->quorum->copies->state != COPY_CLOSED ? INT64_MAX : at;
}

/* --- what the servers say --- */

static void opened(struct node *node, struct cib_saved *saved)
{
    struct cib_event learn = {.type = CIB_EVENT_LEARN, .saved = saved};
    uint64_t epoch = cib_document_version(cib_replica_document(node->replica)).epoch;

    node->quorum->copies->state = COPY_OPEN;
    node->quorum->copies->accepts_loss = false;
    if (saved->document != NULL && saved->generation > cib_replica_generation(node->replica)) {
        node->quorum->others_decided = true;
        if (cib_document_version(saved->document).epoch == epoch)
            node_log(node, LOG_NOTICE, "using the lock servers' copy of the configuration, revision %" PRIu64,
                     epoch);
        else
            node_log(node, LOG_NOTICE,
                     "the lock servers keep a newer configuration, revision %" PRIu64 " (here: %" PRIu64
                     "): taking it over",
                     cib_document_version(saved->document).epoch, epoch);
    }
    node_replica_step(node, &learn);
    quorum_changed(node);
}

/* Quorum, and thus the next generation, waits until the servers have stored the snapshot.  A successor in the
 * same term may reuse the generation number.  If it started from an older state, the longer history on this
 * disk would override its acknowledged changes. */
static void kept(struct node *node, uint64_t ticket)
{
    struct copies *copies = node->quorum->copies;

    copies->kept = ticket;
    if (copies->based || copies->whole == 0 || ticket < copies->whole)
        return;
    copies->based = copies->learned = true;
    quorum_changed(node);
}

void copies_reset(struct node *node)
{
    copies_close(node);
    say(node, NULL);
}

/* The lock's term shows that a node has served alone since any configuration that is available here. */
static bool misses_changes(const struct node *node, const struct cib_saved *saved)
{
    uint64_t generation = cib_replica_generation(node->replica);

    if (saved->document != NULL && saved->generation > generation)
        generation = saved->generation;
    return is_needed(node) && !accepts_loss(node) &&
           term_has_jumped(generation >> 32, node->quorum->copies->term);
}

void copies_heard(struct node *node, const struct node_copy *copy)
{
    struct copies *copies = node->quorum->copies;
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (copies->state == COPY_CLOSED || (copy->what == NODE_COPY_OPENED && copies->state != COPY_ASKED))
        return;
    switch (copy->what) {
    case NODE_COPY_OPENED:
        if (copy->ticket != opening_ticket(copies))
            return;
        if (misses_changes(node, copy->saved)) {
            shut(node);
            copies->again_at = node->now + AGAIN_MS;
            say(node, "another node has served alone, and only it has the latest configuration\n"
                      "hint: start that node, or discard its changes permanently with "
                      "'holdfast cluster accept-loss'");
            return;
        }
        say(node, NULL);
        opened(node, copy->saved);
        return;
    case NODE_COPY_KEPT:
        kept(node, copy->ticket);
        return;
    case NODE_COPY_NONE:
        node_log(node, LOG_WARNING, "the lock servers keep no copy of the configuration: %s", copy->why);
        copies->state = COPY_CLOSED;
        copies->without = true;
        quorum_changed(node);
        return;
    case NODE_COPY_LOST:
        copies->state = COPY_CLOSED;
        copies->again_at = node->now + AGAIN_MS;
        if (is_needed(node)) {
            text = hf_asprintf("cannot store the configuration on the lock servers: %s", copy->why);
            say(node, text);
        } else if (!copies->learned) { /* these members have every acknowledged change */
            copies->learned = true;
            quorum_changed(node);
        }
        return;
    }
}

bool copies_others_decided(const struct node *node)
{
    return node->quorum->others_decided;
}

void copies_clear_others_decided(struct node *node)
{
    node->quorum->others_decided = false;
}
