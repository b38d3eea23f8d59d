/* lease.c - see lease.h. */
#include "daemon/lease/lease.h"

#include <assert.h>
#include <string.h>

#include "daemon/lease/mutant.h"
#include "proto/lock/term.h"

enum { SENT_RING = 256 }; /* frames to one server whose answers may still come, at least */
enum { BUCKETS = 128 };   /* in which locks are found by name */

#define NS_PER_MS INT64_C(1000000)
#define NEVER INT64_MAX
/* Frames are numbered from here, so that a number which overflows after years is nothing that happens only
 * then. */
#define FIRST_SEQ (UINT32_MAX - 40)
/* How long a bid waits for disks, in leases. */
#define BID_LEASES 4

#define HOLD_DOWN_MAX (INT64_C(60000) * NS_PER_MS)
/* How long a second connection to one server stays unused, before it is asked again whom it reaches. */
#define PARKED_TIME (INT64_C(10000) * NS_PER_MS)

/* The time for another owner to reconnect, and to learn that this node serves alone. */
#define RIVAL_TIME (INT64_C(5000) * NS_PER_MS)

/* The longest time that a tied bid waits for a sign of life from a server. */
#define ROLL_CALL_MAX (INT64_C(250) * NS_PER_MS)

enum bid { BID_NONE, BID_ASKED, BID_GRANTED, BID_DENIED };

/* One lock as one server has it. */
struct view {
    uint64_t seen;       /* the server's term */
    uint64_t term;       /* of our grant; 0 for none */
    uint64_t asked_term; /* of our last ACQUIRE; 0 when given back */
    int64_t until;       /* our grant counts until then; 0 for none */
    uint64_t released[2]; /* the terms that the last handover gave back; 0 for none */
    bool renewable;      /* the server has our grant: RENEW, not ACQUIRE */
    uint32_t granted_ms; /* the lease of our grant; 0 once another lease was asked for */
    uint32_t sure_ms;    /* the shortest lease that the server may have on its disk for that grant */
    uint32_t asked_drain_ms; /* of our last ACQUIRE */
    uint32_t drain_ms;       /* lasting locks: the shortest drain time that the server may have for our grant */
    bool other_drain;        /* lasting locks: our grant does not have the drain time that we want */
    enum bid bid;
    uint32_t min_seq; /* answers to what was asked before are ignored */
    int64_t free_at;  /* when it is (or was) free, as far as it said; NEVER if it did not */
    bool kept;        /* and it is kept for us: a planned handover */
    bool held;        /* its last word was that another holds it */
    bool contested;   /* it seemed free, but refused our bid in favour of another node */
    bool passed_on;   /* another node has held it since this process started */
    uint32_t sum_seq;  /* of the last AGAIN that stood for this lock, */
    uint64_t sum_term; /* and the term that it renews; 0: it waits */
    char holder[FRAME_NAME_MAX + 1];
};

struct lock {
    struct lock *same_bucket, *next_changed;
    bool changed;  /* it is in that list */
    size_t slot;   /* its place in lease.slots */
    uint64_t hash; /* of the name */
    char name[FRAME_NAME_MAX + 1];
    enum lease_state state;
    bool wanted, lasting;
    unsigned rank;
    uint32_t drain_ms;                  /* of the present term */
    uint32_t next_drain_ms;             /* of the next */
    char successor[FRAME_NAME_MAX + 1]; /* CLOSING: for RELEASE; may be "" */
    uint64_t token;                     /* OWNING, CLOSING: ours */
    uint64_t bid_term;                  /* BIDDING */
    uint64_t top_asked; /* the highest term of any ACQUIRE: a RELEASE of it may still be under way, so that
                         * no bid may use it again */
    int64_t bid_until;  /* BIDDING: given back if not won by then, or asked for again */
    int64_t bid_end;    /* BIDDING: given back in any case */
    int64_t tie_end;    /* BIDDING: a tied bid waits until then for its rivals to yield; 0 if it is not tied */
    int64_t called_at;  /* BIDDING: when it met a rival and called the silent servers; 0 if it has not */
    int64_t yield_end;  /* the node that won a tie has until then to complete its bid */
    int64_t deadline;   /* OWNING, CLOSING: what the gate was told */
    int64_t owned_since;
    int64_t release_until; /* after a handover: a new session repeats the RELEASE until then */
    int64_t alone_until;   /* the end of the lease that this node has granted itself; 0 for none */
    int64_t unopposed_at;  /* while serving alone: when no majority last held the lock for another node */
    int64_t next_ask;      /* OWNING, CLOSING: RENEW; WAITING: WAIT */
    int64_t not_before;    /* no bid before */
    int64_t urgent_before; /* nor, if one is urged, before this: not_before without the hold-down */
    int64_t backoff;       /* ns, for the next lost bid */
    int64_t hold_down;     /* ns, of the last loss */
    int64_t abandon_at;    /* OWNING: when a drill stops the renewals; 0 for never */
    bool abandon_closes;   /* the gate is closed at that time too */
    bool abandoned;
    struct view views[];   /* one for each server */
};

/* A step reads these through, and looks only at the locks that are due. */
struct slot {
    int64_t due;
    struct lock *lock;
};

struct server {
    bool up;       /* connected */
    bool welcomed; /* in this session */
    uint64_t session;
    uint32_t seq; /* of the last frame sent; not reset by a new session; never 0 */
    int64_t *sent; /* by seq, modulo lease.ring */
    uint32_t sum_seq; /* of the AGAIN that is not answered yet; 0: none */
    uint64_t sum;
    int64_t sum_sent;
    int64_t last_heard;
    int64_t next_beat;  /* something is sent by then */
    int64_t next_hello; /* until it is welcomed */
    /* from WELCOME */
    bool known, granted;
    uint64_t incarnation, top;
    int64_t welcome_sent;  /* when the HELLO was sent that the last WELCOME answered */
    int64_t unknown_since; /* when we first heard that this incarnation has no record */
    int64_t ready_at;
    uint32_t max_hold_ms;
    enum frame_answer refusal;
    /* which of the other entries are other servers */
    int64_t alive_from, alive_to; /* this incarnation began before the first, and ran at the second */
    unsigned distinct;            /* a bit for each entry that is proven to be another server */
    int same_as;                  /* an entry with the same incarnation, or -1 */
    int64_t parked_until;         /* connected, but unused while same_as is up; 0 if not */
    bool writing; /* a REQUEST is being put together in out */
    struct frame_writer out;
};

struct lease {
    struct lease_config config;
    unsigned majority;
    int64_t usable; /* ns of a lease that we use */
    int64_t renew;  /* ns */
    uint32_t asked_ms;  /* the lease in an ACQUIRE; longer than config.lease_ms until shorten_at */
    int64_t shorten_at; /* all deadlines that rest on a longer lease have passed by then */
    bool uneven;        /* a grant may have another lease than config.lease_ms */
    uint64_t random;
    uint64_t last_session;
    uint64_t alone_floor; /* 0 unless this node serves alone */
    int64_t open_until;   /* what an earlier process of this boot opened may be open until then */
    int64_t refreshed_at; /* when all servers were asked for their terms */
    struct server servers[LEASE_SERVERS_MAX];
    uint32_t ring;   /* a power of 2 */
    int64_t next_sum; /* the next round */
    struct slot *slots;
    size_t lock_count, slot_capacity;
    struct lock *buckets[BUCKETS], *changed;
    struct frame_item items[FRAME_ITEMS_MAX];
};

/* One step's surroundings. */
struct step {
    struct lease *lease;
    int64_t now;
    struct lease_updates *updates;
};

const char *lease_state_name(enum lease_state state)
{
    switch (state) {
#define LEASE_STATE_NAME(name, word)                                                                         \
    case name:                                                                                               \
        return word;
        LEASE_STATES(LEASE_STATE_NAME)
#undef LEASE_STATE_NAME
    }
    return "unknown";
}

/* --- updates --- */

void lease_updates_reset(struct lease_updates *updates)
{
    updates->count = 0;
    hf_buf_reset(&updates->bytes);
}

void lease_updates_free(struct lease_updates *updates)
{
    free(updates->items);
    hf_buf_free(&updates->bytes);
    *updates = (struct lease_updates){0};
}

static struct lease_update *add_update(const struct step *step, enum lease_action action)
{
    struct lease_updates *updates = step->updates;

    hf_grow(&updates->items, &updates->capacity, updates->count + 1, sizeof(*updates->items));
    updates->items[updates->count] = (struct lease_update){.action = action};
    return &updates->items[updates->count++];
}

static void send_bytes(const struct step *step, unsigned server, const uint8_t *bytes, size_t length)
{
    struct lease_update *update = add_update(step, LEASE_SEND);

    update->server = server;
    update->offset = step->updates->bytes.length;
    update->length = length;
    hf_buf_add(&step->updates->bytes, bytes, length);
    step->lease->servers[server].next_beat = step->now + step->lease->renew;
}

static uint64_t next_random(struct lease *lease)
{
    uint64_t z = lease->random += UINT64_C(0x9e3779b97f4a7c15);

    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return z ^ z >> 31;
}

static void note_change(struct lease *lease, struct lock *lock)
{
    if (lock->changed)
        return;
    lock->changed = true;
    lock->next_changed = lease->changed;
    lease->changed = lock;
}

/* Something has happened to it: it is settled in this step. */
static void touch(const struct step *step, struct lock *lock)
{
    step->lease->slots[lock->slot].due = step->now;
    note_change(step->lease, lock);
}

static void touch_all(const struct step *step)
{
    for (size_t i = step->lease->lock_count; i-- > 0;)
        touch(step, step->lease->slots[i].lock);
}

/* --- asking --- */

static uint32_t next_seq(const struct step *step, struct server *server)
{
    if (++server->seq == 0)
        server->seq = 1;
    server->sent[server->seq % step->lease->ring] = step->now;
    return server->seq;
}

static void flush(const struct step *step, unsigned index)
{
    struct server *server = &step->lease->servers[index];

    if (!server->writing)
        return;
    server->writing = false;
    send_bytes(step, index, server->out.bytes, server->out.length);
}

static void begin_request(const struct step *step, struct server *server)
{
    uint32_t seq = next_seq(step, server);

    frame_begin(&server->out, FRAME_REQUEST, server->session, seq);
    server->writing = true;
}

/* Adds a request about a lock to what this step sends to a server. */
static void ask(const struct step *step, unsigned index, struct lock *lock, enum frame_op op,
                uint64_t term, const char *successor)
{
    struct server *server = &step->lease->servers[index];
    struct view *view = &lock->views[index];
    struct frame_item item = {.op = (uint8_t)op,
                              .term = term,
                              .lease_ms = step->lease->asked_ms,
                              .drain_ms = lock->drain_ms};

    if (!server->up)
        return;
    if (op == FRAME_ACQUIRE && item.lease_ms != view->granted_ms)
        view->granted_ms = 0;
    if (op == FRAME_ACQUIRE && item.lease_ms < view->sure_ms)
        view->sure_ms = item.lease_ms;
    if (op == FRAME_ACQUIRE)
        view->asked_drain_ms = item.drain_ms;
    strcpy(item.lock, lock->name);
    if (successor != NULL)
        strcpy(item.node, successor);
    if (!server->writing)
        begin_request(step, server);
    if (!frame_add(&server->out, &item)) {
        flush(step, index);
        begin_request(step, server);
        frame_add(&server->out, &item);
    }
}

static void send_simple(const struct step *step, unsigned index, struct frame *frame)
{
    struct server *server = &step->lease->servers[index];
    uint8_t bytes[FRAME_MAX];
    size_t length;

    flush(step, index); /* so that frames leave in the order of their seq */
    frame->session = server->session;
    frame->seq = next_seq(step, server);
    length = frame_encode(frame, bytes);
    send_bytes(step, index, bytes, length);
}

static void send_hello(const struct step *step, unsigned index)
{
    struct frame frame = {.type = FRAME_HELLO};

    memcpy(frame.boot, step->lease->config.boot, FRAME_BOOT_BYTES);
    step->lease->servers[index].next_hello = step->now + step->lease->renew;
    send_simple(step, index, &frame);
}

/* --- the time until which a majority counts --- */

static void sort(int64_t *times, unsigned count)
{
    for (unsigned i = 1; i < count; i++)
        for (unsigned k = i; k > 0 && times[k] > times[k - 1]; k--) {
            int64_t other = times[k];

            times[k] = times[k - 1];
            times[k - 1] = other;
        }
}

static bool are_distinct(const struct lease *lease, unsigned set)
{
    for (unsigned i = 0; i < lease->config.servers; i++)
        if ((set >> i & 1) != 0 && (set & ~(lease->servers[i].distinct | 1U << i)) != 0)
            return HF_MUTANT(MUTANT_ALIAS_COUNTS);
    return true;
}

/* The latest time that a majority of distinct servers has reached, or 0.  Sorts times. */
static int64_t majority_time(const struct lease *lease, int64_t *times)
{
    unsigned majority = HF_MUTANT(MUTANT_MINORITY) ? 1 : lease->majority, voters = 0;
    int64_t best = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        voters |= (unsigned)(times[i] > 0) << i;
    if (are_distinct(lease, voters)) {
        sort(times, lease->config.servers);
        return times[majority - 1];
    }
    for (unsigned set = voters; set != 0; set = (set - 1) & voters) {
        int64_t least = NEVER;

        if ((unsigned)__builtin_popcount(set) != majority || !are_distinct(lease, set))
            continue;
        for (unsigned i = 0; i < lease->config.servers; i++)
            if ((set >> i & 1) != 0 && times[i] < least)
                least = times[i];
        best = least > best ? least : best;
    }
    return best;
}

/* With grants at exactly term (a bid), or at term and above (an owner: a server that joins late may have
 * seen higher terms).  A bid must be won at one term, so that the majority which stored it makes every
 * later owner's term higher. */
static int64_t majority_until(const struct lease *lease, const struct lock *lock, uint64_t term, bool exact)
{
    int64_t times[LEASE_SERVERS_MAX] = {0};

    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct view *view = &lock->views[i];

        times[i] = view->term == term || (!exact && view->term > term) ? view->until : 0;
    }
    return majority_time(lease, times);
}

static uint64_t higher(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static bool can_grant(const struct server *server)
{
    return server->welcomed && server->known && server->ready_at <= server->last_heard;
}

static bool reaches_majority(const struct lease *lease)
{
    unsigned count = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        count += can_grant(&lease->servers[i]);
    return count >= lease->majority;
}

static bool is_taken(const struct lease *lease, const struct lock *lock)
{
    unsigned held = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        held += lock->views[i].held;
    return held >= lease->majority;
}

/* A node asks each server at least every 2 R.  A server that died with the owner has been silent for 3 R when
 * the lock expires, but its connection is closed only after 4 R. */
static bool is_responsive(const struct step *step, const struct server *server)
{
    return server->up && step->now - server->last_heard <= step->lease->renew * 11 / 4;
}

static bool majority_responds(const struct step *step)
{
    unsigned count = 0;

    for (unsigned i = 0; i < step->lease->config.servers; i++)
        count += is_responsive(step, &step->lease->servers[i]);
    return count >= step->lease->majority;
}

/* When a majority of the servers that we reach is free for us, as far as they said.  A server that was away
 * while a node began to serve alone is no freer than one that knows about it. */
static int64_t majority_free(const struct step *step, const struct lock *lock)
{
    const struct lease *lease = step->lease;
    int64_t times[LEASE_SERVERS_MAX] = {0}, newest_free = 0;
    uint64_t terms[LEASE_SERVERS_MAX] = {0}, newest = 0;
    bool selective = majority_responds(step);

    for (unsigned i = 0; i < lease->config.servers; i++) {
        bool counts = lease->servers[i].welcomed && (!selective || is_responsive(step, &lease->servers[i]));

        times[i] = counts ? lock->views[i].free_at : NEVER;
        terms[i] = higher(lease->servers[i].top, lock->views[i].seen);
        if (terms[i] > newest && can_grant(&lease->servers[i])) {
            newest = terms[i];
            newest_free = times[i];
        }
    }
    for (unsigned i = 0; i < lease->config.servers; i++)
        if (term_has_jumped(terms[i], newest) && times[i] < newest_free)
            times[i] = newest_free;
    sort(times, lease->config.servers); /* falling: the majority-th smallest is this one */
    return times[lease->config.servers - lease->majority];
}

/* --- what a lock does --- */

enum release {
    RELEASE_NONE,
    RELEASE_PASSED_ON, /* only where no grant to an earlier process of this boot can be left */
    RELEASE_ALL,
};

/* Gives back everything that was granted or is being asked for; or, if something may still be open on the
 * strength of it, lets it lapse without a word.  Answers to what was asked before, and in the same frame,
 * no longer count. */
static void release_all(const struct step *step, struct lock *lock, enum release which, const char *successor)
{
    lock->alone_until = 0;
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        struct view *view = &lock->views[i];
        struct server *server = &step->lease->servers[i];
        bool say = which == RELEASE_ALL || (which == RELEASE_PASSED_ON && view->passed_on);

        if (say && view->renewable && view->term != view->asked_term)
            ask(step, i, lock, FRAME_RELEASE, view->term, successor);
        if (say && view->asked_term != 0)
            ask(step, i, lock, FRAME_RELEASE, view->asked_term, successor);
        flush(step, i);
        if (view->renewable || view->bid == BID_GRANTED)
            view->free_at = step->now;
        view->until = 0;
        view->held = view->contested = view->kept = false;
        view->sum_seq = 0;
        view->renewable = false;
        view->bid = BID_NONE;
        if (HF_MUTANT(MUTANT_REPLY_AFTER_RELEASE))
            continue;
        view->term = view->asked_term = 0;
        view->min_seq = server->seq + 1;
    }
}

/* All locks are renewed at the same times, so that they share frames. */
static int64_t next_round(const struct step *step)
{
    const struct lease *lease = step->lease;

    return step->now + lease->renew - (step->now - lease->config.now) % lease->renew;
}

/* A node that only waits needs every second round, because the servers announce a free lock. */
static int64_t next_slow_round(const struct step *step)
{
    const struct lease *lease = step->lease;

    return step->now + 2 * lease->renew - (step->now - lease->config.now) % (2 * lease->renew);
}

static void become_owner(const struct step *step, struct lock *lock, uint64_t token, int64_t until)
{
    struct lease_update *update;

    lock->state = LEASE_OWNING;
    lock->token = token;
    lock->deadline = until;
    lock->owned_since = lock->unopposed_at = step->now;
    lock->next_ask = next_round(step);
    lock->backoff = 0;
    update = add_update(step, LEASE_OPEN_GATE);
    update->lock = lock->name;
    update->deadline = until;
    update->token = token;
    update = add_update(step, LEASE_OWNED);
    update->lock = lock->name;
    update->deadline = until;
    update->token = token;
}

static void lost(const struct step *step, struct lock *lock, enum lease_loss why)
{
    struct lease_update *update = add_update(step, LEASE_LOST);

    update->lock = lock->name;
    update->loss = why;
    lock->abandon_at = 0;
    lock->abandoned = false;
    lock->state = lock->wanted ? LEASE_WAITING : LEASE_IDLE;
    lock->next_ask = step->now;
}

/* The lease ran out: the gate has closed by itself; keep away for a while, longer each time.  What needs
 * its drain time is not free yet: the servers count that for us, and no new bid may shorten it. */
static void expire(const struct step *step, struct lock *lock)
{
    struct lease_update *update = add_update(step, LEASE_CLOSE_GATE);
    bool closed = lock->drain_ms == 0 && step->now >= step->lease->open_until && !lock->abandoned;

    update->lock = lock->name;
    release_all(step, lock, closed && !lock->lasting ? RELEASE_ALL : RELEASE_NONE, NULL);
    if (lock->lasting) {
        lost(step, lock, LEASE_EXPIRED);
        return;
    }
    if (step->now - lock->owned_since > HOLD_DOWN_MAX || lock->abandoned)
        lock->hold_down = 0;
    lock->hold_down = lock->hold_down == 0 ? step->lease->config.lease_ms * NS_PER_MS : lock->hold_down * 2;
    if (lock->hold_down > HOLD_DOWN_MAX)
        lock->hold_down = HOLD_DOWN_MAX;
    lock->not_before = step->now + lock->hold_down;
    if (lock->not_before < step->now + lock->drain_ms * NS_PER_MS)
        lock->not_before = step->now + lock->drain_ms * NS_PER_MS;
    /* The servers still hold an abandoned lock for this node, and would grant it again at once. */
    lock->urgent_before = lock->abandoned ? lock->not_before : step->now + lock->drain_ms * NS_PER_MS;
    lost(step, lock, LEASE_EXPIRED);
}

static void give_back(const struct step *step, struct lock *lock)
{
    struct lease *lease = step->lease;

    if (lock->lasting)
        release_all(step, lock, RELEASE_NONE, NULL);
    else
        release_all(step, lock, step->now >= lease->open_until ? RELEASE_ALL : RELEASE_PASSED_ON, NULL);
    lock->backoff = lock->backoff == 0 ? lease->renew / 2 : lock->backoff * 2;
    if (lock->backoff > lease->config.lease_ms * NS_PER_MS)
        lock->backoff = lease->config.lease_ms * NS_PER_MS;
    lock->not_before = step->now + (int64_t)(next_random(lease) % (uint64_t)lock->backoff);
    lock->urgent_before = lock->not_before;
    lock->state = lock->wanted ? LEASE_WAITING : LEASE_IDLE;
    lock->next_ask = step->now;
}

static uint64_t top_term(const struct lease *lease, const struct lock *lock)
{
    uint64_t term = higher(lock->top_asked, lease->config.floor);

    for (unsigned i = 0; i < lease->config.servers; i++)
        term = higher(term, lock->views[i].seen);
    return term;
}

static void start_bid(const struct step *step, struct lock *lock)
{
    struct lease *lease = step->lease;

    lock->bid_term = lock->top_asked = top_term(lease, lock) + 1;
    lock->bid_until = step->now + lease->config.lease_ms * NS_PER_MS / 2;
    lock->bid_end = step->now + BID_LEASES * lease->config.lease_ms * NS_PER_MS;
    lock->tie_end = lock->called_at = 0;
    lock->state = LEASE_BIDDING;
    lock->drain_ms = lock->next_drain_ms;
    for (unsigned i = 0; i < lease->config.servers; i++) {
        struct view *view = &lock->views[i];

        view->bid = lease->servers[i].up ? BID_ASKED : BID_NONE;
        view->contested = false;
        view->asked_term = lock->bid_term;
        ask(step, i, lock, FRAME_ACQUIRE, lock->bid_term, NULL);
    }
}

static bool has_other_lease(const struct lease *lease, const struct view *view)
{
    return view->renewable && (view->granted_ms != lease->asked_ms || view->other_drain);
}

static bool is_left_to_expire(const struct lock *lock)
{
    return lock->abandoned || (lock->lasting && lock->rank == LEASE_RANK_WATCH);
}

/* A server that has restarted with this node holds the lock for the previous boot, and so cannot help if another
 * server fails.  That hold protects nothing once a majority has granted a higher term. */
static bool is_held_for_earlier_boot(const struct step *step, const struct lock *lock, const struct view *view)
{
    const struct lease *lease = step->lease;

    return lock->lasting && view->held && !view->renewable && view->seen < lock->token &&
           lease->config.node != NULL && strcmp(view->holder, lease->config.node) == 0 &&
           majority_until(lease, lock, lock->token, false) > step->now;
}

/* Asks one server to keep what it granted, or to join in.  A new lease needs a new term, and the old grant is
 * renewed until the server has written that term. */
static void renew_at(const struct step *step, struct lock *lock, unsigned index)
{
    struct view *view = &lock->views[index];

    if (is_left_to_expire(lock))
        return;
    if (view->renewable)
        ask(step, index, lock, FRAME_RENEW, view->term, NULL);
    if (view->renewable && !has_other_lease(step->lease, view))
        return;
    if (is_held_for_earlier_boot(step, lock, view))
        ask(step, index, lock, FRAME_RELEASE, view->seen, step->lease->config.node);
    if (view->asked_term < lock->token || view->asked_term <= view->seen)
        view->asked_term = view->seen < lock->token ? lock->token : view->seen + 1;
    else if (view->asked_drain_ms != lock->drain_ms) /* the server may be writing that term with the other time */
        view->asked_term++;
    if (view->asked_term > lock->top_asked)
        lock->top_asked = view->asked_term;
    ask(step, index, lock, FRAME_ACQUIRE, view->asked_term, NULL);
}

static void ask_at(const struct step *step, struct lock *lock, unsigned index)
{
    if (lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING)
        renew_at(step, lock, index);
    else if (lock->state == LEASE_WAITING)
        ask(step, index, lock, FRAME_WAIT, 0, NULL);
}

/* A lasting lock has time enough for the slow rounds, so it adds no frames to those of a node that only waits. */
static bool is_unhurried(const struct lease *lease, const struct lock *lock)
{
    return lock->state == LEASE_WAITING ? is_taken(lease, lock) : lock->lasting;
}

static void ask_all(const struct step *step, struct lock *lock)
{
    if (step->now < lock->next_ask)
        return;
    lock->next_ask = is_unhurried(step->lease, lock) ? next_slow_round(step) : next_round(step);
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        const struct server *server = &step->lease->servers[i];

        if (server->sum_seq == 0 || server->sum_seq != lock->views[i].sum_seq || server->sum_sent != step->now)
            ask_at(step, lock, i);
    }
}

/* Whether the servers that granted, or may still, are enough. */
static bool bid_can_win(const struct lease *lease, const struct lock *lock)
{
    unsigned count = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        count +=
            lock->views[i].bid == BID_GRANTED || (lock->views[i].bid == BID_ASKED && lease->servers[i].up);
    return count >= lease->majority;
}

/* A planned handover to this node: nobody else bids, so that there is nobody to go before. */
static bool kept_for_us(const struct lease *lease, const struct lock *lock)
{
    unsigned count = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        count += lease->servers[i].welcomed && lock->views[i].kept && lock->views[i].free_at != NEVER;
    return count >= lease->majority;
}

/* The pause after a handover lets the successor go first. */
static void end_pause(const struct step *step, struct lock *lock)
{
    lock->not_before = lock->urgent_before = lock->release_until = step->now;
}

static void end_pause_if_handed_back(const struct step *step, struct lock *lock)
{
    if (step->now < lock->release_until && kept_for_us(step->lease, lock))
        end_pause(step, lock);
}

/* --- tied bids --- */

/* How the servers are divided between this node's bid and those of its rivals. */
struct tally {
    unsigned granted, unanswered; /* our bid */
    unsigned freed;               /* by a rival, since it refused our bid */
    bool term_used;               /* one of the freed servers has reached the term of our bid */
    unsigned rivals;              /* still held by rivals */
    bool competed;                /* one of those grants is new */
    bool outranked;               /* and the name of its node sorts before ours */
    bool decided;                 /* one other node has a majority */
};

static unsigned held_by(const struct lease *lease, const struct lock *lock, const char *node)
{
    unsigned count = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        count += lock->views[i].held && strcmp(lock->views[i].holder, node) == 0;
    return count;
}

/* A server that died with the previous owner still counts as responsive if that owner's locks were revoked
 * early.  A bid that has met a rival therefore sends a heartbeat to the servers that have not answered.  One
 * that only has a slow disk answers it immediately. */
static void call_roll(const struct step *step, struct lock *lock)
{
    if (lock->called_at != 0)
        return;
    lock->called_at = step->now;
    for (unsigned i = 0; i < step->lease->config.servers; i++)
        if (lock->views[i].bid == BID_ASKED)
            step->lease->servers[i].next_beat = step->now;
}

static int64_t roll_call_end(const struct lease *lease, const struct lock *lock)
{
    return lock->called_at == 0 ? NEVER : lock->called_at + earlier(lease->renew, ROLL_CALL_MAX);
}

static bool missed_roll_call(const struct step *step, const struct lock *lock, unsigned index)
{
    return lock->views[index].bid == BID_ASKED && step->now >= roll_call_end(step->lease, lock) &&
           step->lease->servers[index].last_heard < lock->called_at;
}

static struct tally count_votes(const struct step *step, const struct lock *lock)
{
    const struct lease *lease = step->lease;
    struct tally tally = {0};

    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct view *view = &lock->views[i];

        if (!is_responsive(step, &lease->servers[i]) || missed_roll_call(step, lock, i))
            continue;
        tally.granted += view->bid == BID_GRANTED;
        tally.unanswered += view->bid == BID_ASKED;
        tally.freed += view->contested && !view->held;
        tally.term_used |= view->contested && !view->held && view->seen >= lock->bid_term;
        if (!view->contested || !view->held)
            continue;
        tally.rivals++;
        tally.decided |= held_by(lease, lock, view->holder) >= lease->majority;
        if (view->free_at <= step->now + lease->renew) /* the previous owner's grant is about to expire */
            continue;
        tally.competed = true;
        tally.outranked |= strcmp(view->holder, lease->config.node) < 0;
    }
    return tally;
}

/* Asks the servers that have become free.  If a rival has used our term there, all servers get a higher one.
 * Our grants stay at the servers meanwhile, so that no rival gets them. */
static void complete_bid(const struct step *step, struct lock *lock, bool raise)
{
    int64_t bid_end = lock->bid_end;

    if (raise) {
        release_all(step, lock, RELEASE_NONE, NULL);
        start_bid(step, lock);
        lock->bid_end = bid_end;
        return;
    }
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        struct view *view = &lock->views[i];

        if (!view->contested || view->held)
            continue;
        view->contested = false;
        view->bid = BID_ASKED;
        ask(step, i, lock, FRAME_ACQUIRE, lock->bid_term, NULL);
    }
}

static void await_rivals(const struct step *step, struct lock *lock)
{
    if (lock->tie_end == 0)
        lock->tie_end = step->now + 2 * step->lease->renew;
    lock->bid_until = lock->tie_end;
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        struct view *view = &lock->views[i];

        if (view->contested && view->bid == BID_DENIED) {
            view->bid = BID_NONE;
            ask(step, i, lock, FRAME_WAIT, 0, NULL);
        }
    }
}

/* Of the bidders that have a grant, the one whose name sorts first keeps it, and the others yield.  A node of
 * version 0.2.0 may not yield, so the first one yields in turn if it waits in vain.  Returns false if the bid
 * is not tied, and is to be treated like any other. */
static bool break_tie(const struct step *step, struct lock *lock)
{
    const struct lease *lease = step->lease;
    struct tally tally = count_votes(step, lock);
    unsigned ours = tally.granted + tally.unanswered;
    bool overdue = step->now >= lock->bid_end || (lock->tie_end != 0 && step->now >= lock->tie_end);

    if (tally.rivals + tally.freed == 0)
        return false;
    call_roll(step, lock);
    if (ours >= lease->majority)
        return false;
    if (tally.decided || ours + tally.freed + tally.rivals < lease->majority) {
        give_back(step, lock);
    } else if (tally.outranked || ours == 0 || overdue) {
        give_back(step, lock);
        lock->yield_end = tally.competed ? step->now + 2 * lease->renew : 0;
    } else if (ours + tally.freed >= lease->majority && (!tally.term_used || tally.unanswered == 0)) {
        complete_bid(step, lock, tally.term_used);
    } else {
        await_rivals(step, lock);
    }
    return true;
}

/* --- serving alone --- */

/* A majority that is within reach decides as usual. */
static bool grants_itself(const struct lease *lease)
{
    return lease->alone_floor != 0 && !reaches_majority(lease);
}

/* When all of the remaining servers are free. */
static int64_t remaining_free(const struct lease *lease, const struct lock *lock)
{
    int64_t free = 0;

    for (unsigned i = 0; i < lease->config.servers; i++)
        if (can_grant(&lease->servers[i]) && lock->views[i].free_at > free)
            free = lock->views[i].free_at;
    return free;
}

/* The part of a drain time that a lasting lock counts as its own. */
static int64_t usable_drain(const struct lock *lock, uint32_t drain_ms)
{
    return lock->lasting ? drain_ms * NS_PER_MS / 10 * 9 : 0;
}

static void take_alone(const struct step *step, struct lock *lock)
{
    struct lease *lease = step->lease;

    lease->config.floor = higher(lease->config.floor, lease->alone_floor);
    lock->top_asked = top_term(lease, lock) + 1;
    lock->drain_ms = lock->next_drain_ms;
    lock->alone_until = step->now + lease->usable + usable_drain(lock, lock->drain_ms);
    become_owner(step, lock, lock->top_asked, lock->alone_until);
    lock->next_ask = step->now;
    ask_all(step, lock);
}

/* Servers that restart hold a lock for its former owner, for one lease and drain.  If a majority holds it for
 * much longer, that owner is alive and does not give way, so this node must. */
static void renew_alone(const struct step *step, struct lock *lock)
{
    const struct lease *lease = step->lease;
    int64_t hold = (lease->config.lease_ms + (int64_t)lock->drain_ms) * NS_PER_MS;

    if (lease->alone_floor == 0 || lock->token <= lease->alone_floor || step->now < lock->next_ask ||
        step->now >= lock->deadline)
        return;
    if (!is_taken(lease, lock))
        lock->unopposed_at = step->now;
    if (step->now - lock->unopposed_at < 3 * hold + RIVAL_TIME)
        lock->alone_until = step->now + lease->usable + usable_drain(lock, lock->drain_ms);
}

/* Whether a server holds the lock for a node that serves alone, of which our majority knew nothing. */
static bool is_superseded(const struct lease *lease, const struct lock *lock)
{
    for (unsigned i = 0; i < lease->config.servers; i++)
        if (lock->views[i].held && term_has_jumped(lock->token, lock->views[i].seen))
            return true;
    return false;
}

/* --- from one state to the next --- */

static int64_t owned_until(const struct lease *lease, const struct lock *lock)
{
    int64_t until = majority_until(lease, lock, lock->token, false);

    if (until < lock->alone_until)
        until = lock->alone_until;
    return until > lock->deadline && (lock->abandoned || is_superseded(lease, lock)) ? lock->deadline : until;
}

/* What is free is asked for now, instead of after the hold-down, which grows to a minute. */
static void urge(const struct step *step, struct lock *lock)
{
    if (lock->state == LEASE_WAITING && lock->urgent_before < lock->not_before)
        lock->not_before = lock->urgent_before;
}

/* A hold-down lets others go first.  Where nobody went for a lease, all that are left hold down, and it would
 * only keep everybody waiting. */
static int64_t bid_time(const struct step *step, const struct lock *lock)
{
    const struct lease *lease = step->lease;
    int64_t free = grants_itself(lease) ? remaining_free(lease, lock) : majority_free(step, lock);
    int64_t not_before = lock->not_before, left;

    if (free == NEVER || lock->rank == LEASE_RANK_WATCH)
        return NEVER;
    if (!kept_for_us(lease, lock)) {
        free += lock->rank * (lease->renew / 8);
        if (free < lock->yield_end)
            free = lock->yield_end;
    }
    left = free + lease->config.lease_ms * NS_PER_MS;
    if (left < lock->urgent_before)
        left = lock->urgent_before;
    if (not_before > left)
        not_before = left;
    return free > not_before ? free : not_before;
}

/* It can still be won, but a disk is slow: the same is asked again.  The server answers once it is written
 * down, and what it answers counts from when it was asked last.  To give it back and bid anew would ask the
 * slow disk for more. A server that does not answer at all is no server after a lease, which ends a bid that
 * cannot be won without it. */
static bool bid_again(const struct step *step, struct lock *lock)
{
    if (step->now >= lock->bid_end)
        return false;
    lock->bid_until = step->now + step->lease->config.lease_ms * NS_PER_MS / 2;
    for (unsigned i = 0; i < step->lease->config.servers; i++)
        if (lock->views[i].bid == BID_ASKED || lock->views[i].bid == BID_GRANTED)
            ask(step, i, lock, FRAME_ACQUIRE, lock->bid_term, NULL);
    return true;
}

/* A longer time counts once it is granted.  A shorter one counts at once, because a server that restarts knows only
 * the last time that it has written. */
static void change_drain(const struct step *step, struct lock *lock)
{
    int64_t cut = usable_drain(lock, lock->drain_ms) - usable_drain(lock, lock->next_drain_ms);

    lock->drain_ms = lock->next_drain_ms;
    for (struct view *view = lock->views; view < lock->views + step->lease->config.servers; view++) {
        view->other_drain = true;
        if (view->drain_ms <= lock->drain_ms)
            continue;
        if (view->until != 0)
            view->until -= usable_drain(lock, view->drain_ms) - usable_drain(lock, lock->drain_ms);
        view->drain_ms = lock->drain_ms;
    }
    if (lock->alone_until != 0)
        lock->alone_until -= cut;
    if (cut > 0)
        lock->deadline = owned_until(step->lease, lock);
    lock->next_ask = step->now;
    step->lease->uneven = true;
}

static void abandon_if_due(const struct step *step, struct lock *lock)
{
    if (lock->abandon_at == 0 || step->now < lock->abandon_at)
        return;
    lock->abandon_at = 0;
    lock->abandoned = true;
    if (lock->abandon_closes && lock->state == LEASE_OWNING)
        add_update(step, LEASE_CLOSE_GATE)->lock = lock->name;
}

/* Brings one lock to where its views and the time say it is. */
static void settle(const struct step *step, struct lock *lock)
{
    int64_t until;

    switch (lock->state) {
    case LEASE_IDLE:
        break;
    case LEASE_WAITING:
        end_pause_if_handed_back(step, lock);
        if (is_taken(step->lease, lock)) /* another node has gone first, and may be the next to fail */
            urge(step, lock);
        if (HF_MUTANT(MUTANT_REPLY_AFTER_RELEASE) && lock->token > 0 &&
            (until = majority_until(step->lease, lock, lock->token, false)) > step->now)
            become_owner(step, lock, lock->token, until);
        else if (step->now < bid_time(step, lock))
            ask_all(step, lock);
        else if (grants_itself(step->lease))
            take_alone(step, lock);
        else
            start_bid(step, lock);
        break;
    case LEASE_BIDDING:
        until = majority_until(step->lease, lock, lock->bid_term, true);
        if (until > step->now)
            become_owner(step, lock, lock->bid_term, until);
        else if (break_tie(step, lock))
            break;
        else if (!bid_can_win(step->lease, lock) || (step->now >= lock->bid_until && !bid_again(step, lock)))
            give_back(step, lock);
        break;
    case LEASE_OWNING:
    case LEASE_CLOSING:
        if (lock->lasting && lock->drain_ms != lock->next_drain_ms)
            change_drain(step, lock);
        abandon_if_due(step, lock);
        renew_alone(step, lock);
        until = owned_until(step->lease, lock);
        if (until <= step->now) {
            expire(step, lock);
            break;
        }
        if (until > lock->deadline) {
            lock->deadline = until;
            if (lock->state == LEASE_OWNING) {
                struct lease_update *update = add_update(step, LEASE_OPEN_GATE);

                update->lock = lock->name;
                update->deadline = until;
                update->token = lock->token;
            }
        }
        ask_all(step, lock);
        break;
    }
}

static int64_t lock_due(const struct step *step, const struct lock *lock)
{
    if (lock->state == LEASE_IDLE)
        return NEVER;
    if (lock->state == LEASE_BIDDING && step->now < roll_call_end(step->lease, lock))
        return earlier(lock->bid_until, roll_call_end(step->lease, lock));
    if (lock->state == LEASE_BIDDING)
        return lock->bid_until;
    if (lock->abandon_at != 0)
        return earlier(lock->abandon_at, earlier(lock->next_ask, lock->deadline));
    if (lock->lasting && lock->state == LEASE_OWNING && lock->drain_ms != lock->next_drain_ms)
        return step->now;
    return earlier(lock->next_ask, lock->state == LEASE_WAITING ? bid_time(step, lock) : lock->deadline);
}

static void settle_due(const struct step *step)
{
    struct lease *lease = step->lease;

    for (size_t i = lease->lock_count; i-- > 0;) {
        struct lock *lock = lease->slots[i].lock;
        enum lease_state state;
        int64_t deadline;

        if (step->now < lease->slots[i].due)
            continue;
        state = lock->state;
        deadline = lock->deadline;
        settle(step, lock);
        lease->slots[i].due = lock_due(step, lock);
        if (lock->state != state || (state == LEASE_CLOSING && lock->deadline != deadline))
            note_change(lease, lock);
    }
}

/* --- answers --- */

static unsigned bucket_of(const char *name)
{
    return frame_hash(name) % BUCKETS;
}

static struct lock *find_lock(const struct lease *lease, const char *name)
{
    struct lock *lock = lease->buckets[bucket_of(name)];

    while (lock != NULL && strcmp(lock->name, name) != 0)
        lock = lock->same_bucket;
    return lock;
}

static int64_t usable_of(const struct lease *lease, uint32_t granted_ms)
{
    int64_t held = (granted_ms < lease->config.lease_ms ? granted_ms : lease->config.lease_ms) * NS_PER_MS;

    return HF_MUTANT(MUTANT_NO_MARGIN) ? held : held / 10 * 9;
}

static void take_grant(const struct step *step, const struct lock *lock, struct view *view,
                       const struct frame_item *item, int64_t sent)
{
    int64_t from = HF_MUTANT(MUTANT_FROM_RECEIPT) ? step->now : sent;
    int64_t until = from + usable_of(step->lease, item->lease_ms < view->sure_ms ? item->lease_ms : view->sure_ms);

    until += usable_drain(lock, view->drain_ms);
    view->term = item->term;
    view->renewable = true;
    if (until > view->until)
        view->until = until;
}

static void take_refusal(const struct step *step, struct server *server, struct view *view,
                         const struct frame_item *item)
{
    enum frame_answer answer = item->op;
    int64_t wait = item->remaining_ms * NS_PER_MS;

    if (view->bid == BID_ASKED)
        view->bid = BID_DENIED;
    if (answer == FRAME_NOT_READY || answer == FRAME_DISK || answer == FRAME_LIMIT) {
        server->refusal = answer;
        if (wait < step->lease->renew)
            wait = step->lease->renew;
    }
    view->kept = false;
    view->free_at = step->now + wait;
}

/* Free; with a node named, kept for that one, which is this node: nobody else is told so.  Asked, it may be
 * free for longer than we know: the place in the queue counts from when it was first said. */
static void take_free(const struct step *step, struct view *view, const struct frame_item *item, bool unasked)
{
    if (unasked || view->free_at > step->now)
        view->free_at = step->now;
    view->kept = item->node[0] != '\0';
    view->held = false;
}

static void note_holder(const struct step *step, struct view *view, const struct frame_item *item)
{
    const struct lease *lease = step->lease;

    if (lease->config.node == NULL || item->node[0] == '\0' || strcmp(item->node, lease->config.node) == 0)
        return;
    view->passed_on = true;
    if (view->bid == BID_ASKED)
        view->contested = strcmp(item->node, view->holder) != 0 || view->free_at <= step->now;
}

/* A waiting node returns to every round as soon as the holder may not last until the next slow one. */
static void keep_pace(const struct step *step, struct lock *lock, const struct view *view)
{
    if (lock->state != LEASE_WAITING || lock->next_ask <= next_round(step))
        return;
    if (view->held ? view->free_at < lock->next_ask + step->lease->renew / 2 : view->free_at <= step->now)
        lock->next_ask = next_round(step);
}

static void take_item(const struct step *step, unsigned index, uint32_t seq, int64_t sent,
                      const struct frame_item *item)
{
    struct server *server = &step->lease->servers[index];
    struct lock *lock = find_lock(step->lease, item->lock);
    struct view *view;
    bool own;

    if (lock == NULL)
        return;
    touch(step, lock);
    view = &lock->views[index];
    if (item->term > view->seen)
        view->seen = item->term;
    if (seq == 0) {
        if (item->op == FRAME_FREE)
            take_free(step, view, item, true);
        keep_pace(step, lock, view);
        return;
    }
    /* While the server was writing this term, it may have refused the next one. */
    if (item->op == FRAME_GRANTED && lock->lasting && lock->state == LEASE_OWNING && item->term < view->asked_term)
        renew_at(step, lock, index);
    if ((int32_t)(seq - view->min_seq) < 0)
        return;
    view->min_seq = seq;
    view->held = item->op == FRAME_HELD;
    if (view->held)
        note_holder(step, view, item);
    if (item->op == FRAME_OLD_TERM && view->bid == BID_ASKED && step->lease->config.node != NULL)
        view->contested = true; /* a rival had the server, and has yielded already */
    own = lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING || lock->state == LEASE_BIDDING;
    own = own || HF_MUTANT(MUTANT_REPLY_AFTER_RELEASE);
    switch ((enum frame_answer)item->op) {
    case FRAME_GRANTED:
        if (!own || item->term != view->asked_term)
            return;
        view->bid = BID_GRANTED;
        view->granted_ms = view->sure_ms = item->lease_ms;
        view->drain_ms = view->asked_drain_ms < lock->drain_ms ? view->asked_drain_ms : lock->drain_ms;
        view->other_drain = lock->lasting && view->asked_drain_ms != lock->drain_ms;
        step->lease->uneven |= item->lease_ms != step->lease->config.lease_ms || view->other_drain;
        server->refusal = 0;
        take_grant(step, lock, view, item, sent);
        break;
    case FRAME_RENEWED:
        if (own && item->term == view->term)
            take_grant(step, lock, view, item, sent);
        break;
    case FRAME_NOT_YOURS:
        view->renewable = false; /* what it promised counts until its time; then we ask anew */
        take_refusal(step, server, view, item);
        break;
    case FRAME_HELD:
    case FRAME_OLD_TERM:
    case FRAME_NOT_READY:
    case FRAME_DISK:
    case FRAME_LIMIT:
        take_refusal(step, server, view, item);
        break;
    case FRAME_FREE:
        take_free(step, view, item, false);
        break;
    case FRAME_RELEASED:
        break;
    }
    /* The other answers name this node itself, if any. */
    strcpy(view->holder, item->op == FRAME_HELD || item->op == FRAME_NOT_YOURS ? item->node : "");
    keep_pace(step, lock, view);
}

/* --- changing the lease --- */

static bool server_has_other_lease(const struct lease *lease, unsigned index)
{
    for (size_t i = 0; lease->uneven && i < lease->lock_count; i++)
        if (has_other_lease(lease, &lease->slots[i].lock->views[index]))
            return true;
    return false;
}

static void set_renewal_interval(const struct step *step, int64_t renew)
{
    struct lease *lease = step->lease;
    bool sooner = renew < lease->renew;

    lease->renew = renew;
    if (!sooner)
        return;
    lease->next_sum = step->now;
    for (unsigned i = 0; i < lease->config.servers; i++)
        lease->servers[i].next_beat = lease->servers[i].next_hello = step->now;
    for (size_t i = 0; i < lease->lock_count; i++)
        lease->slots[i].lock->next_ask = step->now;
    touch_all(step);
}

/* A server that restarts holds a lock only for the lease on its disk.  It must therefore not learn of a shorter
 * lease while a gate may be open because of the longer one. */
static void resize(const struct step *step, uint32_t lease_ms)
{
    struct lease *lease = step->lease;
    int64_t old_until = step->now + lease->config.lease_ms * NS_PER_MS;

    if (lease_ms < lease->config.lease_ms) {
        if (old_until > lease->shorten_at && !HF_MUTANT(MUTANT_SHORTEN_AT_ONCE))
            lease->shorten_at = old_until;
        /* The silence that was normal until now must not end the connections. */
        for (unsigned i = 0; i < lease->config.servers; i++)
            if (lease->servers[i].up)
                lease->servers[i].last_heard = step->now;
    }
    lease->config.lease_ms = lease_ms;
    lease->usable = usable_of(lease, lease_ms);
    if (lease_ms > lease->asked_ms)
        lease->asked_ms = lease_ms;
    lease->uneven = true;
}

/* Renewals keep the pace of the shortest lease that is still in use. */
static void follow_resize(const struct step *step)
{
    struct lease *lease = step->lease;
    uint32_t shortest_ms = lease->config.lease_ms;

    if (!lease->uneven)
        return;
    if (step->now >= lease->shorten_at)
        lease->asked_ms = lease->config.lease_ms;
    lease->uneven = lease->asked_ms != lease->config.lease_ms;
    for (size_t i = 0; i < lease->lock_count; i++) {
        for (unsigned k = 0; k < lease->config.servers; k++) {
            const struct view *view = &lease->slots[i].lock->views[k];

            lease->uneven |= has_other_lease(lease, view);
            if (view->renewable && view->sure_ms != 0 && view->sure_ms < shortest_ms)
                shortest_ms = view->sure_ms;
        }
    }
    set_renewal_interval(step, shortest_ms * NS_PER_MS / 4);
}

/* --- many locks in one frame --- */

/* Stands for the RENEW and WAIT of each lock that the server has as we think. */
static void send_sum(const struct step *step, unsigned index)
{
    struct server *server = &step->lease->servers[index];
    struct frame frame = {.type = FRAME_AGAIN, .session = server->session};
    uint8_t bytes[FRAME_MAX];

    flush(step, index);
    frame.seq = server->sum_seq = next_seq(step, server);
    for (size_t i = 0; i < step->lease->lock_count; i++) {
        struct lock *lock = step->lease->slots[i].lock;
        struct view *view = &lock->views[index];
        bool holds = view->renewable && !is_left_to_expire(lock) && (lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING);

        view->sum_seq = holds || (view->held && lock->state == LEASE_WAITING) ? frame.seq : 0;
        view->sum_term = holds ? view->term : 0;
        if (view->sum_seq != 0)
            frame.sum += frame_summand(lock->hash, holds ? view->term : view->seen, holds);
    }
    server->sum = frame.sum;
    server->sum_sent = step->now;
    send_bytes(step, index, bytes, frame_encode(&frame, bytes));
}

/* A server that has not answered the last one is asked lock by lock. */
static void send_sums(const struct step *step)
{
    struct lease *lease = step->lease;

    if (lease->config.sum_from == 0 || lease->lock_count < lease->config.sum_from || step->now < lease->next_sum)
        return;
    lease->next_sum = next_slow_round(step);
    for (size_t i = 0; i < lease->lock_count; i++)
        if (lease->slots[i].lock->state != LEASE_IDLE && !is_unhurried(lease, lease->slots[i].lock))
            lease->next_sum = next_round(step);
    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];

        if (server->welcomed && frame_is_extended(server->incarnation) && !server_has_other_lease(lease, i) &&
            (server->sum_seq == 0 || step->now - server->sum_sent > lease->config.lease_ms * NS_PER_MS))
            send_sum(step, i);
    }
}

static void take_sum(const struct step *step, unsigned index, const struct frame *frame)
{
    struct lease *lease = step->lease;
    struct server *server = &lease->servers[index];
    struct frame_item renewed = {.lease_ms = lease->config.lease_ms};

    if (frame->seq == 0 || frame->seq != server->sum_seq)
        return;
    server->sum_seq = 0;
    for (size_t i = 0; i < lease->lock_count; i++) {
        struct lock *lock = lease->slots[i].lock;
        struct view *view = &lock->views[index];

        lease->slots[i].due = step->now; /* a sum changes times alone: no status, unless a lease gets longer */
        if (frame->sum != server->sum) {
            ask_at(step, lock, index);
            continue;
        }
        if (view->sum_seq != frame->seq || (int32_t)(frame->seq - view->min_seq) < 0)
            continue;
        view->min_seq = frame->seq;
        renewed.term = view->sum_term;
        if (view->sum_term != 0 && view->sum_term == view->term)
            take_grant(step, lock, view, &renewed, server->sum_sent);
        else if (view->held) /* the server says when it is free */
            view->free_at = step->now + lease->config.lease_ms * NS_PER_MS;
    }
}

/* --- teaching a server that lost its record --- */

/* Since when the last of the servers without a record is known to have none; 0 if all have theirs. */
static int64_t unknown_since(const struct lease *lease)
{
    int64_t since = 0;

    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];

        if (server->welcomed && !server->known && server->unknown_since > since)
            since = server->unknown_since;
    }
    return since;
}

/* From when on what a majority says is enough to teach the others.  For a lease after one lost its record, a
 * bid may still be won with what it granted before, at a term that the majority had not heard of. */
static int64_t words_since(const struct lease *lease)
{
    return unknown_since(lease) + lease->config.lease_ms * NS_PER_MS;
}

/* The term from which the servers without a record have to start: the highest that a majority has; or, if all
 * are without (a new cluster, or all is lost), what we were told at the start; or the highest, if none of all
 * ever granted anything.  False if it is not known yet. */
static bool find_floor(const struct lease *lease, uint64_t *floor)
{
    int64_t since = unknown_since(lease), enough = words_since(lease), knowing[LEASE_SERVERS_MAX] = {0};
    unsigned unknown = 0, fresh = 0;
    bool granted = false;

    *floor = lease->config.floor;
    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];

        if (!server->welcomed || server->welcome_sent < since)
            continue;
        unknown += !server->known;
        if (server->welcome_sent < enough)
            continue;
        fresh++;
        if (!server->known)
            continue;
        knowing[i] = 1;
        granted = granted || server->granted;
        if (server->top > *floor)
            *floor = server->top;
    }
    return unknown == lease->config.servers || majority_time(lease, knowing) > 0 ||
           (!granted && fresh == lease->config.servers);
}

static void teach(const struct step *step)
{
    struct lease *lease = step->lease;
    uint64_t floor;

    if (grants_itself(lease))
        floor = higher(lease->alone_floor, lease_top_term(lease));
    else if (!find_floor(lease, &floor))
        return;
    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];
        struct frame frame = {.type = FRAME_TEACH, .incarnation = server->incarnation, .top = floor};

        if (server->welcomed && !server->known)
            send_simple(step, i, &frame);
    }
}

/* --- one vote for each server --- */

static void link_down(const struct step *step, unsigned index);

/* Two incarnations that ran at the same time are two servers.  That they differ is no proof, because one
 * server may have restarted between two answers. */
static void note_alive(const struct step *step, unsigned index, int64_t sent)
{
    struct server *server = &step->lease->servers[index];

    if (sent > server->alive_to)
        server->alive_to = sent;
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        struct server *other = &step->lease->servers[i];

        if ((server->distinct >> i & 1) != 0 || other->incarnation == server->incarnation ||
            server->alive_to < other->alive_from || other->alive_to < server->alive_from)
            continue;
        server->distinct |= 1U << i;
        other->distinct |= 1U << index;
        if (server->same_as == (int)i)
            server->same_as = -1;
        if (other->same_as == (int)index)
            other->same_as = -1;
        touch_all(step);
    }
}

/* The server has ended the session of the other entry, since it allows each node only one. */
static void note_incarnation(const struct step *step, unsigned index, uint64_t incarnation)
{
    struct server *server = &step->lease->servers[index];

    if (server->alive_from == NEVER || server->incarnation != incarnation) {
        server->alive_from = step->now;
        server->alive_to = 0;
    }
    server->incarnation = incarnation;
    for (unsigned i = 0; i < step->lease->config.servers && !HF_MUTANT(MUTANT_ALIAS_COUNTS); i++) {
        struct server *other = &step->lease->servers[i];

        if (i == index || other->alive_from == NEVER || other->incarnation != incarnation)
            continue;
        server->distinct &= ~(1U << i);
        other->distinct &= ~(1U << index);
        server->same_as = (int)i;
        other->same_as = (int)index;
        if (other->up) {
            link_down(step, i);
            add_update(step, LEASE_RECONNECT)->server = i;
        }
    }
}

static bool alias_is_up(const struct lease *lease, const struct server *server)
{
    return server->same_as >= 0 && lease->servers[server->same_as].up;
}

/* --- frames --- */

static void take_welcome(const struct step *step, unsigned index, const struct frame *frame, int64_t sent)
{
    struct lease *lease = step->lease;
    struct server *server = &lease->servers[index];
    bool news =
        !frame->known && (server->known || !server->welcomed || server->incarnation != frame->incarnation);
    bool first = !server->welcomed;

    if (first || sent > server->welcome_sent)
        server->welcome_sent = sent;
    server->welcomed = true;
    touch_all(step);
    server->known = frame->known;
    server->granted = frame->granted;
    note_incarnation(step, index, frame->incarnation);
    note_alive(step, index, sent);
    server->top = frame->top;
    server->max_hold_ms = frame->max_hold_ms;
    server->ready_at = step->now + frame->ready_ms * NS_PER_MS;
    if (news) {
        server->unknown_since = step->now;
        for (unsigned i = 0; i < lease->config.servers; i++)
            if (lease->servers[i].up)
                send_hello(step, i);
    }
    if (sent == server->welcome_sent)
        teach(step);
}

static void take_frame(const struct step *step, const struct lease_event *event)
{
    struct lease *lease = step->lease;
    struct server *server = &lease->servers[event->server];
    struct frame frame;
    bool well_formed = frame_read(event->bytes, event->length, &frame, lease->items);
    int64_t sent;

    if (!well_formed || (frame.type == FRAME_GOODBYE && server->up)) {
        add_update(step, LEASE_RECONNECT)->server = event->server;
        server->up = server->welcomed = false;
        touch_all(step);
        return;
    }
    if (!server->up || frame.session != server->session)
        return;
    if (frame.seq != 0 && server->seq - frame.seq >= lease->ring)
        return; /* never asked, or so long ago that nothing can be made of the answer; 0 is a hint, unasked */
    sent = frame.seq == 0 ? step->now : server->sent[frame.seq % lease->ring];
    if (!is_responsive(step, server))
        touch_all(step);
    server->last_heard = step->now;
    if (frame.seq == server->seq)
        server->next_beat = sent + 2 * lease->renew;
    if (frame.type == FRAME_WELCOME)
        take_welcome(step, event->server, &frame, sent);
    else if (server->welcomed && frame.seq != 0)
        note_alive(step, event->server, sent);
    if (frame.type == FRAME_SUM)
        take_sum(step, event->server, &frame);
    for (unsigned i = 0; frame.type == FRAME_REPLY && i < frame.items; i++)
        take_item(step, event->server, frame.seq, sent, &lease->items[i]);
}

/* --- connections --- */

static void link_down(const struct step *step, unsigned index)
{
    struct server *server = &step->lease->servers[index];

    server->up = server->welcomed = false;
    server->sum_seq = 0;
    server->parked_until = 0;
    touch_all(step);
    for (size_t i = 0; i < step->lease->lock_count; i++) {
        struct lock *lock = step->lease->slots[i].lock;

        lock->views[index].held = lock->views[index].contested = false;
        lock->views[index].free_at = NEVER;
        if (lock->views[index].bid == BID_ASKED)
            lock->views[index].bid = BID_DENIED;
    }
}

/* The RELEASE of a handover may have been lost with the previous connection.  It is safe to repeat, because
 * no later bid uses its term. */
static void release_again(const struct step *step, struct lock *lock, unsigned index)
{
    struct view *view = &lock->views[index];

    if (step->now >= lock->release_until || (lock->state != LEASE_WAITING && lock->state != LEASE_IDLE))
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(view->released); i++)
        if (view->released[i] != 0)
            ask(step, index, lock, FRAME_RELEASE, view->released[i], lock->successor);
    flush(step, index);
    view->min_seq = step->lease->servers[index].seq + 1;
}

static void begin_session(const struct step *step, unsigned index)
{
    struct lease *lease = step->lease;
    struct server *server = &lease->servers[index];

    link_down(step, index);
    lease->last_session =
        (uint64_t)step->now > lease->last_session ? (uint64_t)step->now : lease->last_session + 1;
    server->session = lease->last_session;
    server->up = true;
    server->last_heard = step->now;
    send_hello(step, index);
    for (size_t i = lease->lock_count; i-- > 0;)
        release_again(step, lease->slots[i].lock, index);
    for (size_t i = lease->lock_count; i-- > 0;)
        ask_at(step, lease->slots[i].lock, index);
}

/* Two sessions with one server would end each other in turn. */
static void link_up(const struct step *step, unsigned index)
{
    struct server *server = &step->lease->servers[index];

    if (!alias_is_up(step->lease, server)) {
        begin_session(step, index);
        return;
    }
    link_down(step, index);
    server->parked_until = step->now + PARKED_TIME;
}

/* Heartbeats, and servers that have fallen silent. */
static void beat(const struct step *step)
{
    struct lease *lease = step->lease;

    for (unsigned i = 0; i < lease->config.servers; i++) {
        struct server *server = &lease->servers[i];

        if (server->parked_until != 0 && (step->now >= server->parked_until || !alias_is_up(lease, server)))
            begin_session(step, i);
        if (!server->up)
            continue;
        if (step->now - server->last_heard > lease->config.lease_ms * NS_PER_MS) {
            link_down(step, i);
            add_update(step, LEASE_RECONNECT)->server = i;
            continue;
        }
        if (!server->welcomed && step->now >= server->next_hello)
            send_hello(step, i);
        else if (step->now >= server->next_beat && !server->writing)
            begin_request(step, server);
    }
}

/* Servers without a record need fresh words from the others; those have locks to talk about, so that
 * their heartbeats do not do it. */
static void refresh(const struct step *step)
{
    struct lease *lease = step->lease;
    int64_t oldest = NEVER, since = words_since(lease), lasts = lease->config.lease_ms * NS_PER_MS;
    bool due;

    if (unknown_since(lease) == 0)
        return;
    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];

        if (server->up && server->welcome_sent < oldest)
            oldest = server->welcome_sent;
    }
    due = oldest < since && step->now >= since && lease->refreshed_at < since;
    if (!due && (step->now - oldest < lasts || step->now - lease->refreshed_at < lasts))
        return;
    lease->refreshed_at = step->now;
    for (unsigned i = 0; i < lease->config.servers; i++)
        if (lease->servers[i].up)
            send_hello(step, i);
}

/* --- wishes --- */

/* Each lock may have frames of its own under way.  What the smaller ring had forgotten was sent at the time 0. */
static void resize_rings(struct lease *lease, uint32_t ring)
{
    for (unsigned i = 0; i < lease->config.servers; i++) {
        struct server *server = &lease->servers[i];
        int64_t *sent = hf_calloc(ring, sizeof(*sent));

        for (uint32_t age = 0; age < lease->ring; age++)
            sent[(server->seq - age) % ring] = server->sent[(server->seq - age) % lease->ring];
        free(server->sent);
        server->sent = sent;
    }
    lease->ring = ring;
}

static struct lock *get_lock(struct lease *lease, const char *name)
{
    struct lock *lock = find_lock(lease, name);

    if (lock != NULL)
        return lock;
    assert(frame_name_ok(name));
    lock = hf_calloc(1, sizeof(*lock) + lease->config.servers * sizeof(*lock->views));
    lock->hash = frame_hash(name);
    strcpy(lock->name, name);
    lock->drain_ms = lock->next_drain_ms = lease->config.drain_ms;
    for (unsigned i = 0; i < lease->config.servers; i++)
        lock->views[i].free_at = NEVER;
    lock->same_bucket = lease->buckets[bucket_of(name)];
    lease->buckets[bucket_of(name)] = lock;
    lock->slot = lease->lock_count++;
    hf_grow(&lease->slots, &lease->slot_capacity, lease->lock_count, sizeof(*lease->slots));
    lease->slots[lock->slot] = (struct slot){.due = NEVER, .lock = lock};
    if (lease->ring < 4 * lease->lock_count)
        resize_rings(lease, 2 * lease->ring);
    return lock;
}

static void want(const struct step *step, const struct lease_event *event)
{
    struct lock *lock = get_lock(step->lease, event->lock);

    touch(step, lock);
    lock->wanted = true;
    lock->rank = event->rank;
    lock->lasting = event->lasting;
    lock->next_drain_ms =
        event->drain_ms == LEASE_DRAIN_DEFAULT ? step->lease->config.drain_ms : event->drain_ms;
    if (event->is_chosen && step->now < lock->release_until)
        end_pause(step, lock);
    if (lock->state == LEASE_BIDDING && lock->rank == LEASE_RANK_WATCH)
        give_back(step, lock);
    if (lock->state != LEASE_IDLE)
        return;
    lock->state = LEASE_WAITING;
    lock->next_ask = step->now;
    for (unsigned i = 0; i < step->lease->config.servers; i++) {
        lock->views[i].min_seq = step->lease->servers[i].seq + 1;
        lock->views[i].held = false;
        lock->views[i].free_at = NEVER; /* others may have used terms since, and a stale bid loses time */
    }
}

/* Closes the gate first; RELEASE comes when that is certain. */
static void start_closing(const struct step *step, struct lock *lock, const char *successor)
{
    struct lease_update *update;

    lock->successor[0] = '\0';
    if (successor != NULL && frame_name_ok(successor))
        strcpy(lock->successor, successor);
    if (lock->state == LEASE_CLOSING)
        return;
    lock->state = LEASE_CLOSING;
    update = add_update(step, LEASE_CLOSE_GATE);
    update->lock = lock->name;
    update->verify = true;
}

static void unwant(const struct step *step, struct lock *lock)
{
    lock->wanted = false;
    if (lock->state == LEASE_OWNING)
        start_closing(step, lock, NULL);
    else if (lock->state == LEASE_BIDDING)
        give_back(step, lock);
    else if (lock->state == LEASE_WAITING)
        lock->state = LEASE_IDLE;
}

static void gate_closed(const struct step *step, struct lock *lock)
{
    if (lock->state != LEASE_CLOSING)
        return;
    for (struct view *view = lock->views; view < lock->views + step->lease->config.servers; view++) {
        view->released[0] = view->renewable && view->term != view->asked_term ? view->term : 0;
        view->released[1] = view->asked_term;
    }
    lock->release_until = step->now + step->lease->config.lease_ms * NS_PER_MS;
    release_all(step, lock, RELEASE_ALL, lock->successor);
    lock->not_before = step->now + (lock->lasting ? 0 : step->lease->config.lease_ms * NS_PER_MS);
    lock->urgent_before = lock->not_before;
    lost(step, lock, LEASE_GIVEN_UP);
}

/* Half way between two renewals gives the outage of an average power cut. */
static void abandon(const struct step *step, struct lock *lock, bool close_gate)
{
    if (lock->state != LEASE_OWNING || lock->abandoned)
        return;
    lock->abandon_at = next_round(step) + step->lease->renew / 2;
    lock->abandon_closes = close_gate;
}

static void take_wish(const struct step *step, const struct lease_event *event)
{
    struct lock *lock;

    if (event->type == LEASE_WANT) {
        want(step, event);
        return;
    }
    lock = find_lock(step->lease, event->lock);
    if (lock == NULL)
        return;
    touch(step, lock);
    if (event->type == LEASE_UNWANT)
        unwant(step, lock);
    else if (event->type == LEASE_HANDOVER && lock->state == LEASE_OWNING)
        start_closing(step, lock, event->successor);
    else if (event->type == LEASE_URGE)
        urge(step, lock);
    else if (event->type == LEASE_ABANDON)
        abandon(step, lock, event->close_gate);
    else if (event->type == LEASE_GATE_CLOSED)
        gate_closed(step, lock);
}

static void revoke_boot(const struct step *step, const struct lease_event *event)
{
    struct frame frame = {.type = FRAME_REVOKE};

    assert(frame_name_ok(event->node));
    strcpy(frame.node, event->node);
    memcpy(frame.boot, event->boot, FRAME_BOOT_BYTES);
    for (unsigned i = 0; i < step->lease->config.servers; i++)
        if (step->lease->servers[i].welcomed && frame_is_extended(step->lease->servers[i].incarnation))
            send_simple(step, i, &frame);
}

/* --- the surface --- */

struct lease *lease_new(const struct lease_config *config)
{
    struct lease *lease = hf_calloc(1, sizeof(*lease));

    assert(config->servers >= 1 && config->servers <= LEASE_SERVERS_MAX && config->servers % 2 == 1);
    assert(config->lease_ms > 0);
    lease->config = *config;
    lease->majority = config->servers / 2 + 1;
    lease->renew = config->lease_ms * NS_PER_MS / 4;
    lease->usable = usable_of(lease, config->lease_ms);
    lease->asked_ms = config->lease_ms;
    lease->random = config->seed;
    for (unsigned i = 0; i < LEASE_SERVERS_MAX; i++) {
        lease->servers[i].seq = FIRST_SEQ;
        lease->servers[i].alive_from = NEVER;
        lease->servers[i].same_as = -1;
    }
    resize_rings(lease, SENT_RING);
    lease->open_until = config->open_until != 0
                            ? config->open_until
                            : config->now + (config->lease_ms + (int64_t)config->drain_ms) * NS_PER_MS;
    return lease;
}

void lease_free(struct lease *lease)
{
    if (lease == NULL)
        return;
    for (size_t i = 0; i < lease->lock_count; i++)
        free(lease->slots[i].lock);
    for (unsigned i = 0; i < lease->config.servers; i++)
        free(lease->servers[i].sent);
    free(lease->slots);
    free(lease);
}

/* In one step a lock fills at most a frame to each server and has two updates of its own; besides, a server gets a
 * few frames to greet and teach it. */
void lease_reserve(struct lease *lease, const char *lock, struct lease_updates *updates)
{
    enum { FRAMES_BESIDES = 6 };
    size_t frames;

    if (lock != NULL)
        get_lock(lease, lock);
    frames = lease->config.servers * (lease->lock_count + FRAMES_BESIDES);
    hf_grow(&updates->items, &updates->capacity, frames + 2 * lease->lock_count, sizeof(*updates->items));
    hf_grow(&updates->bytes.data, &updates->bytes.capacity, frames * FRAME_MAX, 1);
}

void lease_step(struct lease *lease, const struct lease_event *event, struct lease_updates *updates)
{
    struct step step = {.lease = lease, .now = event->now, .updates = updates};

    switch (event->type) {
    case LEASE_TICK:
        break;
    case LEASE_LINK_UP:
        link_up(&step, event->server);
        break;
    case LEASE_LINK_DOWN:
        link_down(&step, event->server);
        break;
    case LEASE_FRAME:
        take_frame(&step, event);
        break;
    case LEASE_PING:
        lease->servers[event->server].next_beat = event->now;
        break;
    case LEASE_WANT:
    case LEASE_UNWANT:
    case LEASE_HANDOVER:
    case LEASE_URGE:
    case LEASE_GATE_CLOSED:
    case LEASE_ABANDON:
        take_wish(&step, event);
        break;
    case LEASE_RESIZE:
        resize(&step, event->lease_ms);
        break;
    case LEASE_REVOKE:
        revoke_boot(&step, event);
        break;
    case LEASE_ALONE:
        lease->alone_floor = event->floor;
        touch_all(&step);
        break;
    }
    follow_resize(&step);
    send_sums(&step);
    settle_due(&step);
    refresh(&step);
    beat(&step);
    for (unsigned i = 0; i < lease->config.servers; i++)
        flush(&step, i);
}

int64_t lease_deadline(const struct lease *lease)
{
    int64_t deadline = NEVER;

    for (unsigned i = 0; i < lease->config.servers; i++) {
        const struct server *server = &lease->servers[i];

        if (server->parked_until != 0 && !alias_is_up(lease, server))
            deadline = 0;
        if (!server->up)
            continue;
        deadline = earlier(deadline, server->next_beat);
        if (!server->welcomed)
            deadline = earlier(deadline, server->next_hello);
        deadline = earlier(deadline, server->last_heard + lease->config.lease_ms * NS_PER_MS + 1);
    }
    for (size_t i = 0; i < lease->lock_count; i++)
        deadline = earlier(deadline, lease->slots[i].due);
    return deadline;
}

uint64_t lease_top_term(const struct lease *lease)
{
    uint64_t term = lease->config.floor;

    for (unsigned i = 0; i < lease->config.servers; i++)
        term = higher(term, lease->servers[i].top);
    for (size_t i = 0; i < lease->lock_count; i++)
        term = higher(term, top_term(lease, lease->slots[i].lock));
    return term;
}

bool lease_has_majority(const struct lease *lease, int64_t now)
{
    if (!reaches_majority(lease))
        return false;
    for (size_t i = 0; i < lease->lock_count; i++) {
        const struct lock *lock = lease->slots[i].lock;

        if (lock->alone_until != 0 && majority_until(lease, lock, lock->token, false) <= now)
            return false;
    }
    return true;
}

bool lease_is_resizing(const struct lease *lease)
{
    for (unsigned i = 0; i < lease->config.servers; i++)
        if (lease->servers[i].welcomed && server_has_other_lease(lease, i))
            return true;
    return lease->asked_ms != lease->config.lease_ms;
}

const char *lease_take_changed(struct lease *lease)
{
    struct lock *lock = lease->changed;

    if (lock == NULL)
        return NULL;
    lease->changed = lock->next_changed;
    lock->changed = false;
    return lock->name;
}

static uint32_t granted_drain_ms(const struct lease *lease, const struct lock *lock)
{
    int64_t times[LEASE_SERVERS_MAX] = {0};

    if (lock->alone_until >= lock->deadline)
        return lock->drain_ms;
    for (unsigned i = 0; i < lease->config.servers; i++)
        times[i] = lock->views[i].until >= lock->deadline ? lock->views[i].drain_ms : 0;
    return (uint32_t)majority_time(lease, times);
}

bool lease_lock_status(const struct lease *lease, const char *name, struct lease_lock_status *status)
{
    const struct lock *lock = find_lock(lease, name);

    *status = (struct lease_lock_status){.holder = ""};
    if (lock == NULL)
        return false;
    status->state = lock->state;
    if (lock->state == LEASE_OWNING || lock->state == LEASE_CLOSING) {
        status->token = lock->token;
        status->majority_until = lock->deadline;
        status->drain_ms = lock->lasting ? granted_drain_ms(lease, lock) : 0;
        return true;
    }
    status->not_before = lock->not_before;
    status->taken = lock->state == LEASE_WAITING && is_taken(lease, lock);
    for (unsigned i = 0; i < lease->config.servers; i++)
        if (lease->servers[i].welcomed && lock->views[i].holder[0] != '\0')
            status->holder = lock->views[i].holder;
    return true;
}

void lease_server_status(const struct lease *lease, unsigned index, struct lease_server_status *status)
{
    const struct server *server = &lease->servers[index];

    *status = (struct lease_server_status){.up = server->up && server->welcomed,
                                           .known = server->known,
                                           .same_as = server->same_as,
                                           .last_heard = server->last_heard,
                                           .ready_at = server->ready_at,
                                           .max_hold_ms = server->max_hold_ms,
                                           .refusal = server->refusal};
}
