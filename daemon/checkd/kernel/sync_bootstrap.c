/* sync_bootstrap.c - see sync_bootstrap.h. */
#include "daemon/checkd/kernel/sync_bootstrap.h"

#include <string.h>

enum {
    ASK_MS = 1000,
    ALONE_MS = 3000,    /* how long to wait if no director answers */
    GIVE_UP_MS = 60000, /* how long to wait for missing connections */
    CUT_MS = 5000,      /* after this much silence, connections may have been missed */
    SETTLE_MS = 300,    /* time for the kernel to process the sync messages */
    NOTE_VERSION = 1,
};

static const uint8_t magic[4] = {'H', 'f', 'L', NOTE_VERSION};

/* --- notes --- */

static void put(uint8_t *bytes, uint64_t value, int size)
{
    while (size-- > 0)
        *bytes++ = (uint8_t)(value >> (8 * size));
}

static uint64_t get(const uint8_t *bytes, int size)
{
    uint64_t value = 0;

    while (size-- > 0)
        value = value << 8 | *bytes++;
    return value;
}

void note_write(const struct note *note, uint8_t bytes[NOTE_BYTES])
{
    memset(bytes, 0, NOTE_BYTES);
    memcpy(bytes, magic, sizeof(magic));
    put(bytes + 4, note->kind, 1);
    put(bytes + 5, note->id, 1);
    put(bytes + 8, note->connections, 4);
    put(bytes + 12, note->from, 8);
}

bool note_read(const uint8_t *bytes, size_t length, struct note *note)
{
    if (length < NOTE_BYTES || memcmp(bytes, magic, sizeof(magic)) != 0 || bytes[4] > NOTE_TOLD)
        return false;
    *note = (struct note){.kind = (enum note_kind)bytes[4],
                          .id = bytes[5],
                          .connections = (uint32_t)get(bytes + 8, 4),
                          .from = get(bytes + 12, 8)};
    return true;
}

/* --- learning --- */

void sync_bootstrap_begin(struct sync_bootstrap *bootstrap, bool knows, int64_t now)
{
    *bootstrap = (struct sync_bootstrap){
        .knows = knows, .since = now, .heard = now, .asks = knows ? INT64_MAX : now, .counts = INT64_MAX};
}

static void remember(struct sync_bootstrap *bootstrap, const struct note *note)
{
    size_t i = 0;

    while (i < bootstrap->teller_count && bootstrap->tellers[i].from != note->from)
        i++;
    if (i == SYNC_BOOTSTRAP_SENDERS)
        return;
    bootstrap->tellers[i] = (struct teller){note->from, note->connections};
    if (i == bootstrap->teller_count)
        bootstrap->teller_count++;
}

void sync_bootstrap_hear(struct sync_bootstrap *bootstrap, const struct note *note, int64_t now)
{
    if (note->kind == NOTE_ASK)
        return;
    if (bootstrap->knows && now - bootstrap->heard > CUT_MS)
        sync_bootstrap_begin(bootstrap, false, now);
    bootstrap->heard = now;
    if (bootstrap->knows || note->kind != NOTE_TOLD)
        return;
    remember(bootstrap, note);
    bootstrap->asks = INT64_MAX;
    bootstrap->counts = now + SETTLE_MS;
}

uint32_t sync_bootstrap_lacks(const struct sync_bootstrap *bootstrap)
{
    uint64_t told = 0;

    for (size_t i = 0; i < bootstrap->teller_count; i++)
        told += bootstrap->tellers[i].connections;
    return told > bootstrap->known ? (uint32_t)(told - bootstrap->known) : 0;
}

void sync_bootstrap_counted(struct sync_bootstrap *bootstrap, uint32_t known, int64_t now)
{
    bootstrap->known = known;
    if (bootstrap->knows)
        return;
    bootstrap->knows = sync_bootstrap_lacks(bootstrap) == 0;
    bootstrap->asks = bootstrap->knows ? INT64_MAX : now + ASK_MS;
}

struct sync_bootstrap_update sync_bootstrap_step(struct sync_bootstrap *bootstrap, int64_t now)
{
    struct sync_bootstrap_update update = {0};

    if (bootstrap->knows)
        return update;
    if (now - bootstrap->since >= GIVE_UP_MS || now - bootstrap->heard >= ALONE_MS) {
        bootstrap->knows = true;
        bootstrap->late = sync_bootstrap_lacks(bootstrap) > 0;
        bootstrap->asks = bootstrap->counts = INT64_MAX;
        return update;
    }
    update.ask = bootstrap->asks <= now;
    update.count = bootstrap->counts <= now;
    if (update.ask)
        bootstrap->asks = now + ASK_MS;
    if (update.count)
        bootstrap->counts = INT64_MAX;
    return update;
}

int64_t sync_bootstrap_deadline(const struct sync_bootstrap *bootstrap)
{
    int64_t next = bootstrap->heard + ALONE_MS;

    if (bootstrap->knows)
        return INT64_MAX;
    if (bootstrap->since + GIVE_UP_MS < next)
        next = bootstrap->since + GIVE_UP_MS;
    if (bootstrap->asks < next)
        next = bootstrap->asks;
    return bootstrap->counts < next ? bootstrap->counts : next;
}
