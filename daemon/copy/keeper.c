/* keeper.c - see keeper.h. */
#include "daemon/copy/keeper.h"

#include <string.h>

#include "proto/lock/copy_frame.h"
#include "proto/copy/orders.h"
#include "proto/copy/seal.h"
#include "daemon/lease/mutant.h"
#include "lib/alloc.h"
#include "lib/error_hint.h"

#define ROUND_SHIFT 16 /* the bits of an opening number below the round are random */

enum { PATIENCE_MS = 1500, PAUSE_MS = 200, ILL_MS = 5000 };

struct server {
    const char *name, *why; /* why: what is wrong with the connection */
    enum keeper_link link;
    int64_t retry_at, patience; /* patience: the deadline for connecting */
    bool asked, opened;
    bool refuses, full; /* refuses: do not ask it again; full: the copy exceeds its limit */
    bool ill;           /* its disk failed; retry after ILL_MS */
    bool blank;         /* it has no copy, and may have lost one */
    bool filled;        /* it was sent the current copy, and receives new parts */
    unsigned asks;      /* outstanding replies to COPY_OPEN */
    unsigned stale;     /* how many of those replies are obsolete */
    uint64_t heard;     /* the value of keeper.heard when it replied */
    struct hf_buf had;  /* the body of COPY_HAVE from the count on */
    uint64_t kept;      /* the last ticket on its disk */
};

struct keeper {
    struct keeper_updates *updates; /* of this step */
    uint64_t random;
    struct server servers[KEEPER_SERVERS_MAX];
    unsigned count;
    struct seal_keys keys;
    bool open, established; /* established: holdfastd was told what the servers keep */
    bool leaving;           /* closed by holdfastd; waiting only for lagging servers */
    uint64_t number, heard; /* the opening number; the count of replies so far */
    uint64_t ticket;        /* holdfastd's identifier for this opening */
    uint64_t term, own_term, put, told;
    int64_t deadline;     /* ms: the end of the current wait; INT64_MAX: none */
    struct hf_buf replay; /* messages since the last whole part */
    char *why;            /* the last refusal */
};

/* --- updates --- */

void keeper_updates_reset(struct keeper_updates *updates)
{
    updates->count = 0;
    hf_buf_free(&updates->bytes);
    hf_buf_free(&updates->news);
}

void keeper_updates_free(struct keeper_updates *updates)
{
    free(updates->items);
    hf_buf_free(&updates->bytes);
    hf_buf_free(&updates->news);
    *updates = (struct keeper_updates){0};
}

static void add(const struct keeper *keeper, struct keeper_update update)
{
    struct keeper_updates *updates = keeper->updates;

    hf_grow(&updates->items, &updates->capacity, updates->count + 1, sizeof(*updates->items));
    updates->items[updates->count++] = update;
}

static void give(const struct keeper *keeper, const struct server *server, const struct hf_buf *message)
{
    add(keeper, (struct keeper_update){.action = KEEPER_SEND,
                                       .server = (unsigned)(server - keeper->servers),
                                       .offset = keeper->updates->bytes.length,
                                       .length = message->length});
    hf_buf_add(&keeper->updates->bytes, message->data, message->length);
}

static void hang_up(const struct keeper *keeper, struct server *server, const char *why)
{
    if (server->link == KEEPER_DOWN)
        return;
    server->link = KEEPER_DOWN;
    server->why = why != NULL ? why : server->why;
    add(keeper, (struct keeper_update){
                    .action = KEEPER_CLOSE, .server = (unsigned)(server - keeper->servers), .why = why});
}

static unsigned majority(const struct keeper *keeper)
{
    return keeper->count / 2 + 1;
}

/* --- news for holdfastd --- */

static void close_all(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->count; i++) {
        struct server *server = &keeper->servers[i];

        hang_up(keeper, server, NULL);
        hf_buf_free(&server->had);
        *server = (struct server){.name = server->name, .why = server->why};
    }
    hf_buf_free(&keeper->replay);
    keeper->open = keeper->established = keeper->leaving = false;
    keeper->put = keeper->told = 0;
    keeper->deadline = INT64_MAX;
}

#define HINT_ACCEPT_LOSS                                                                                     \
    "start the missing node, or discard its changes permanently with 'holdfast cluster accept-loss'"

/* Lists what is wrong with each server, followed by a single hint.  A lost copy determines the hint. */
static void describe_servers(const struct keeper *keeper, struct hf_buf *out)
{
    const char *hint = NULL;

    for (unsigned i = 0; i < keeper->count; i++) {
        const struct server *server = &keeper->servers[i];
        const char *why = server->why;

        if (server->link == KEEPER_OLD) {
            why = "its holdfast-arbiterd is too old to store a copy";
        } else if (server->link == KEEPER_UP) {
            if (!server->blank || keeper->established)
                continue;
            why = "it lost its copy, and another node may have newer changes";
            hint = HINT_ACCEPT_LOSS;
        }
        hf_buf_printf(out, "%s%s: %.*s", out->length > 0 ? "; " : "", server->name,
                      hf_length_before_hint(why), why);
        if (hint == NULL)
            hint = hf_hint_of(why);
    }
    if (out->length == 0)
        hf_buf_puts(out, "they did not answer in time");
    if (hint != NULL)
        hf_buf_printf(out, "\nhint: %s", hint);
}

static void tell_end(struct keeper *keeper, enum copy_news news)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf why = {0};
    size_t begin;

    if (keeper->leaving) {
        close_all(keeper);
        return;
    }
    begin = copy_begin(&keeper->updates->news, (enum copy_type)news);
    describe_servers(keeper, &why);
    hf_put_string(&keeper->updates->news, keeper->why != NULL ? keeper->why : hf_buf_text(&why));
    copy_end(&keeper->updates->news, begin);
    free(HF_STEAL(keeper->why));
    close_all(keeper);
}

/* --- what the servers keep --- */

/* Decrypts a server's parts into out.  Returns false if a key is missing, unless the copy is older than the
 * local configuration; such a copy counts as empty. */
static bool open_parts(const struct keeper *keeper, const struct server *server, struct hf_buf *out)
{
    struct hf_reader reader = hf_reader(server->had.data, server->had.length);
    uint32_t count = hf_get_u32(&reader);

    hf_buf_free(out);
    hf_put_u32(out, count);
    for (uint32_t i = 0; i < count && !reader.failed; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf part = {0};
        size_t length;
        const void *sealed = hf_get_bytes(&reader, &length);
        uint64_t term;

        if (sealed == NULL)
            return false;
        if (!seal_open(&keeper->keys, sealed, length, &term, &part)) {
            hf_buf_free(out);
            hf_put_u32(out, 0);
            return term < keeper->own_term;
        }
        hf_put_u8(out, i == 0);
        hf_put_bytes(out, part.data, part.length);
    }
    return !reader.failed;
}

static bool is_another(const struct keeper *keeper, const struct server *server)
{
    for (const struct server *other = keeper->servers; other < server; other++)
        if (other->opened && other->had.length == server->had.length &&
            memcmp(other->had.data, server->had.data, server->had.length) == 0)
            return false;
    return true;
}

static void establish(struct keeper *keeper)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf copies = {0};
    uint32_t count = 0;
    size_t begin;

    for (struct server *server = keeper->servers; server < keeper->servers + keeper->count; server++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf copy = {0};

        if (!server->opened || !is_another(keeper, server))
            continue;
        if (!open_parts(keeper, server, &copy)) {
            keeper->why = hf_strdup("it was last changed with a key that this node does not have\n"
                                    "hint: " HINT_ACCEPT_LOSS);
            tell_end(keeper, COPY_NEWS_LOST);
            return;
        }
        hf_buf_add(&copies, copy.data, copy.length);
        count++;
    }
    begin = copy_begin(&keeper->updates->news, (enum copy_type)COPY_NEWS_OPENED);
    hf_put_u64(&keeper->updates->news, keeper->ticket);
    hf_put_u32(&keeper->updates->news, count);
    hf_buf_add(&keeper->updates->news, copies.data, copies.length);
    copy_end(&keeper->updates->news, begin);
    keeper->established = true;
    keeper->deadline = INT64_MAX;
    for (unsigned i = 0; i < keeper->count; i++)
        hf_buf_free(&keeper->servers[i].had);
}

/* --- a server's answers --- */

static void refused(struct keeper *keeper, struct server *server, enum copy_answer answer)
{
    static const char *const reasons[] = {[COPY_DONE] = "",
                                          [COPY_TAKEN] = "another node is writing the copy",
                                          [COPY_DISK] = "its disk cannot be written",
                                          [COPY_LIMIT] =
                                              "the configuration exceeds its size limit (copy-kib)"};

    server->refuses = true;
    server->full = answer == COPY_LIMIT;
    server->ill = answer == COPY_DISK;
    server->opened = false;
    hang_up(keeper, server, answer <= COPY_LIMIT ? reasons[answer] : "it refuses");
}

static void ask_again(struct server *server)
{
    server->asked = server->opened = server->filled = false;
    server->stale = server->asks;
}

static uint64_t random_bits(struct keeper *keeper, unsigned bits)
{
    keeper->random = keeper->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return keeper->random >> (64 - bits);
}

/* Another opening in the same term had a higher number, so choose a still higher one.  Asks all servers again
 * if the copy is not established yet.  Otherwise holdfastd must reopen it. */
static bool outbid(struct keeper *keeper, uint64_t number)
{
    if (number >> 32 != keeper->term || number < keeper->number)
        return false;
    keeper->number = (((number >> ROUND_SHIFT) + 1) << ROUND_SHIFT) | random_bits(keeper, ROUND_SHIFT);
    for (unsigned i = 0; i < keeper->count && !keeper->established; i++)
        ask_again(&keeper->servers[i]);
    return !keeper->established;
}

/* Whether this reply answers the latest request. */
static bool is_of_use(struct server *server)
{
    server->asks -= server->asks > 0;
    if (server->stale == 0)
        return true;
    server->stale--;
    return false;
}

static void have(struct keeper *keeper, struct server *server, bool blank, const struct hf_reader *rest)
{
    server->opened = true;
    server->filled = false;
    server->blank = blank;
    server->heard = ++keeper->heard;
    hf_buf_free(&server->had);
    if (!keeper->established)
        hf_buf_add(&server->had, rest->at, rest->left);
}

static void take_answer(struct keeper *keeper, struct server *server, const char *message, size_t length)
{
    struct hf_reader reader = hf_reader(message, length);
    enum copy_type type = hf_get_u8(&reader);
    enum copy_answer answer = hf_get_u8(&reader);
    uint64_t number = hf_get_u64(&reader);

    if (type == COPY_HAVE && !is_of_use(server))
        return;
    if (type == COPY_KEPT && answer == COPY_DONE && number > keeper->put)
        return; /* The server cannot have stored a part that was never sent. */
    if (type == COPY_HAVE && !reader.failed && (answer == COPY_DONE || answer == COPY_BLANK))
        have(keeper, server, answer == COPY_BLANK, &reader);
    else if (type == COPY_KEPT && !reader.failed && answer == COPY_DONE)
        server->kept = number;
    else if (type != COPY_HAVE || answer != COPY_TAKEN || !outbid(keeper, number))
        refused(keeper, server, answer);
}

/* --- progress --- */

static void ask(struct keeper *keeper, struct server *server)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0};
    size_t begin = copy_begin(&message, COPY_OPEN);

    hf_put_u64(&message, keeper->number);
    copy_end(&message, begin);
    server->asked = true;
    server->asks++;
    give(keeper, server, &message);
}

static void mind(struct keeper *keeper, struct server *server, int64_t now)
{
    /* TCP's own retries could take a minute to reach a machine that has come back. */
    if (server->link == KEEPER_CONNECTING && now >= server->patience)
        hang_up(keeper, server, "no answer");
    if (server->link != KEEPER_DOWN)
        return;
    if (server->asked || server->retry_at == 0)
        server->retry_at = now + (server->ill ? ILL_MS : server->asked ? PAUSE_MS : 0);
    server->asked = server->opened = server->filled = false;
    server->asks = server->stale = 0;
    if (server->ill && now >= server->retry_at)
        server->refuses = server->ill = false;
    if (!server->refuses && now >= server->retry_at) {
        server->retry_at = now + PAUSE_MS;
        server->patience = now + PATIENCE_MS;
        server->link = KEEPER_CONNECTING;
        add(keeper,
            (struct keeper_update){.action = KEEPER_CONNECT, .server = (unsigned)(server - keeper->servers)});
    }
}

static void tell_kept(struct keeper *keeper, int64_t now)
{
    uint64_t most = 0;

    if (keeper->leaving)
        return;
    for (unsigned i = 0; i < keeper->count; i++) {
        uint64_t kept = keeper->servers[i].opened ? keeper->servers[i].kept : 0;
        unsigned with_it = 0;

        for (unsigned k = 0; k < keeper->count; k++)
            with_it += keeper->servers[k].opened && keeper->servers[k].kept >= kept;
        if (with_it >= (HF_MUTANT(MUTANT_COPY_ONE_KEPT) ? 1 : majority(keeper)) && kept > most)
            most = kept;
    }
    if (most <= keeper->told)
        return;

    size_t begin = copy_begin(&keeper->updates->news, (enum copy_type)COPY_NEWS_KEPT);

    hf_put_u64(&keeper->updates->news, most);
    copy_end(&keeper->updates->news, begin);
    keeper->told = most;
    keeper->deadline = most == keeper->put ? INT64_MAX : now + PATIENCE_MS;
}

struct census {
    unsigned opened, knowing, blank, old, useless, refusing; /* knowing: opened, and not blank */
};

static struct census take_census(const struct keeper *keeper)
{
    struct census census = {0};

    for (unsigned i = 0; i < keeper->count; i++) {
        const struct server *server = &keeper->servers[i];
        bool old = server->link == KEEPER_OLD;

        census.opened += server->opened;
        census.knowing += server->opened && !server->blank;
        census.blank += server->opened && server->blank;
        census.old += old;
        census.useless += old || server->full;
        census.refusing += server->refuses;
    }
    return census;
}

static bool accepts_loss(const struct keeper *keeper)
{
    return keeper->own_term == UINT32_MAX;
}

/* Whether at least one server of every majority that may have been written has replied.  One disk may be
 * lost. */
static bool is_read(const struct keeper *keeper, const struct census *census)
{
    if (HF_MUTANT(MUTANT_COPY_ONE_READ))
        return census->opened > 0;
    if (HF_MUTANT(MUTANT_COPY_BLANK_COUNTS))
        return census->opened >= majority(keeper);
    return census->opened >= majority(keeper) &&
           (accepts_loss(keeper) || census->knowing >= majority(keeper) || census->opened == keeper->count);
}

/* Handles a mix of version 0.1.0 servers, which store no copy, and unreachable servers.  The lock owner may
 * proceed if every majority of servers that can store a copy includes one that replied. */
static bool is_all_there_is(const struct keeper *keeper, const struct census *census)
{
    unsigned able = keeper->count - census->old;

    return census->old > 0 && census->opened + census->old >= majority(keeper) &&
           (census->opened == able || census->knowing + majority(keeper) > able);
}

/* --- lagging servers --- */

/* Whether a majority confirmed this opening after the server was found blank.  Only one disk is assumed lost
 * at a time, so two blank servers mean that there never was a copy. */
static bool is_confirmed(const struct keeper *keeper, const struct server *blank, const struct census *census)
{
    unsigned since = 0;

    for (unsigned i = 0; i < keeper->count; i++) {
        const struct server *server = &keeper->servers[i];

        since += server->opened && !server->blank && server->heard > blank->heard;
    }
    return since >= majority(keeper) || census->blank > 1 || accepts_loss(keeper);
}

static void fill(struct keeper *keeper, struct server *server)
{
    server->filled = true;
    if (keeper->replay.length > 0)
        give(keeper, server, &keeper->replay);
}

static void fill_all(struct keeper *keeper, const struct census *census)
{
    for (unsigned i = 0; i < keeper->count; i++) {
        struct server *server = &keeper->servers[i];

        if (!server->opened || server->filled)
            continue;
        if (!server->blank || is_confirmed(keeper, server, census)) {
            fill(keeper, server);
            continue;
        }
        for (struct server *other = keeper->servers; other < keeper->servers + keeper->count; other++)
            if (other->opened && !other->blank && other->heard < server->heard)
                ask_again(other);
    }
}

static bool is_everywhere(const struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->count; i++)
        if (!keeper->servers[i].filled || keeper->servers[i].kept < keeper->put)
            return false;
    return true;
}

static void do_without(struct keeper *keeper)
{
    establish(keeper);
    if (keeper->established)
        tell_end(keeper, COPY_NEWS_NONE);
}

static void ask_all(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->count; i++)
        if (keeper->servers[i].link == KEEPER_UP && !keeper->servers[i].asked)
            ask(keeper, &keeper->servers[i]);
}

void keeper_step(struct keeper *keeper, int64_t now, struct keeper_updates *updates)
{
    struct census census;

    keeper->updates = updates;
    if (!keeper->open)
        return;
    for (unsigned i = 0; i < keeper->count; i++)
        mind(keeper, &keeper->servers[i], now);
    census = take_census(keeper);
    if (!keeper->established && is_read(keeper, &census))
        establish(keeper);
    if (keeper->established) {
        fill_all(keeper, &census);
        tell_kept(keeper, now);
    }
    if (!keeper->open)
        return;
    ask_all(keeper);
    if (keeper->leaving && (now >= keeper->deadline || is_everywhere(keeper)))
        close_all(keeper);
    else if (keeper->count - census.useless < majority(keeper))
        tell_end(keeper, COPY_NEWS_NONE);
    else if (!keeper->established && now >= keeper->deadline && is_all_there_is(keeper, &census))
        do_without(keeper);
    else if (keeper->count - census.refusing < majority(keeper) || now >= keeper->deadline)
        tell_end(keeper, COPY_NEWS_LOST);
}

/* --- holdfastd's orders --- */

static void open_copy(struct keeper *keeper, int64_t now, struct hf_reader *order)
{
    close_all(keeper);
    keeper->ticket = hf_get_u64(order);
    keeper->term = (uint32_t)keeper->ticket;
    keeper->own_term = hf_get_u64(order);
    if (keeper->count > 0 && keeper->keys.count == 0)
        keeper->why = hf_strdup("there is no key to encrypt the copy with");
    if (keeper->count == 0 || keeper->keys.count == 0) {
        tell_end(keeper, COPY_NEWS_LOST);
        return;
    }
    keeper->open = true;
    keeper->deadline = now + PATIENCE_MS;
    if (keeper->number >> 32 != keeper->term)
        keeper->number = keeper->term << 32 | random_bits(keeper, ROUND_SHIFT);
}

/* Gives lagging servers a moment to catch up. */
static void leave(struct keeper *keeper, int64_t now)
{
    if (!keeper->established) {
        close_all(keeper);
        return;
    }
    keeper->leaving = true;
    keeper->deadline = now + PATIENCE_MS;
}

static void put(struct keeper *keeper, int64_t now, struct hf_reader *order)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0}, sealed = {0};
    uint64_t ticket = hf_get_u64(order);
    bool whole = hf_get_u8(order) != 0;
    size_t length, begin;
    const void *bytes = hf_get_bytes(order, &length);

    if (!keeper->established || keeper->leaving || order->failed)
        return;
    if (whole)
        hf_buf_free(&keeper->replay);
    seal_close(&keeper->keys, keeper->term, bytes, length, &sealed);
    begin = copy_begin(&message, whole ? COPY_WHOLE : COPY_PUT);
    hf_put_u64(&message, ticket);
    hf_put_bytes(&message, sealed.data, sealed.length);
    copy_end(&message, begin);
    hf_buf_add(&keeper->replay, message.data, message.length);
    for (unsigned i = 0; i < keeper->count; i++)
        if (keeper->servers[i].filled)
            give(keeper, &keeper->servers[i], &message);
    keeper->put = ticket;
    if (keeper->deadline == INT64_MAX)
        keeper->deadline = now + PATIENCE_MS;
}

/* If no key is valid, the next opening fails. */
static void take_keys(struct keeper *keeper, struct hf_reader *order)
{
    HF_CLEANUP(hf_freep) char *text = hf_get_string(order);

    hf_error_free(seal_keys_parse(text == NULL ? "" : text, &keeper->keys));
}

void keeper_order(struct keeper *keeper, int64_t now, const void *bytes, size_t length,
                  struct keeper_updates *updates)
{
    struct hf_reader order = hf_reader(bytes, length);

    keeper->updates = updates;
    switch ((enum copy_order)hf_get_u8(&order)) {
    case COPY_ORDER_KEYS:
        take_keys(keeper, &order);
        break;
    case COPY_ORDER_OPEN:
        open_copy(keeper, now, &order);
        break;
    case COPY_ORDER_PUT:
        put(keeper, now, &order);
        break;
    case COPY_ORDER_CLOSE:
        leave(keeper, now);
        break;
    case COPY_ORDER_PING:
        break;
    }
}

/* --- interface to the shell --- */

struct keeper *keeper_new(uint64_t seed)
{
    struct keeper *keeper = hf_calloc(1, sizeof(*keeper));

    keeper->random = seed;
    keeper->deadline = INT64_MAX;
    return keeper;
}

static void forget_servers(struct keeper *keeper)
{
    for (unsigned i = 0; i < keeper->count; i++)
        hf_buf_free(&keeper->servers[i].had);
    memset(keeper->servers, 0, sizeof(keeper->servers));
    keeper->count = 0;
}

void keeper_free(struct keeper *keeper)
{
    if (keeper == NULL)
        return;
    forget_servers(keeper);
    hf_buf_free(&keeper->replay);
    free(keeper->why);
    free(keeper);
}

void keeper_servers(struct keeper *keeper, const char *const *names, unsigned count, const char *why)
{
    forget_servers(keeper);
    free(keeper->why);
    keeper->why = why == NULL ? NULL : hf_strdup(why);
    keeper->count = count;
    for (unsigned i = 0; i < count; i++)
        keeper->servers[i] = (struct server){.name = names[i], .why = "not tried yet"};
}

void keeper_link(struct keeper *keeper, unsigned server, enum keeper_link link, const char *why)
{
    keeper->servers[server].link = link;
    keeper->servers[server].why = why;
}

void keeper_answer(struct keeper *keeper, unsigned server, const void *message, size_t length,
                   struct keeper_updates *updates)
{
    keeper->updates = updates;
    if (keeper->open && keeper->servers[server].link == KEEPER_UP)
        take_answer(keeper, &keeper->servers[server], message, length);
}

bool keeper_is_open(const struct keeper *keeper)
{
    return keeper->open;
}
