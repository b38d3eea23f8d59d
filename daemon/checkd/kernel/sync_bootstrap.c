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

void learner_begin(struct learner *learner, bool knows, int64_t now)
{
    *learner = (struct learner){
        .knows = knows, .since = now, .heard = now, .asks = knows ? INT64_MAX : now, .counts = INT64_MAX};
}

static void remember(struct learner *learner, const struct note *note)
{
    size_t i = 0;

    while (i < learner->teller_count && learner->tellers[i].from != note->from)
        i++;
    if (i == LEARNER_TELLERS)
        return;
    learner->tellers[i] = (struct teller){note->from, note->connections};
    if (i == learner->teller_count)
        learner->teller_count++;
}

void learner_hear(struct learner *learner, const struct note *note, int64_t now)
{
    if (note->kind == NOTE_ASK)
        return;
    if (learner->knows && now - learner->heard > CUT_MS)
        learner_begin(learner, false, now);
    learner->heard = now;
    if (learner->knows || note->kind != NOTE_TOLD)
        return;
    remember(learner, note);
    learner->asks = INT64_MAX;
    learner->counts = now + SETTLE_MS;
}

uint32_t learner_lacks(const struct learner *learner)
{
    uint64_t told = 0;

    for (size_t i = 0; i < learner->teller_count; i++)
        told += learner->tellers[i].connections;
    return told > learner->known ? (uint32_t)(told - learner->known) : 0;
}

void learner_counted(struct learner *learner, uint32_t known, int64_t now)
{
    learner->known = known;
    if (learner->knows)
        return;
    learner->knows = learner_lacks(learner) == 0;
    learner->asks = learner->knows ? INT64_MAX : now + ASK_MS;
}

struct learner_update learner_step(struct learner *learner, int64_t now)
{
    struct learner_update update = {0};

    if (learner->knows)
        return update;
    if (now - learner->since >= GIVE_UP_MS || now - learner->heard >= ALONE_MS) {
        learner->knows = true;
        learner->late = learner_lacks(learner) > 0;
        learner->asks = learner->counts = INT64_MAX;
        return update;
    }
    update.ask = learner->asks <= now;
    update.count = learner->counts <= now;
    if (update.ask)
        learner->asks = now + ASK_MS;
    if (update.count)
        learner->counts = INT64_MAX;
    return update;
}

int64_t learner_deadline(const struct learner *learner)
{
    int64_t next = learner->heard + ALONE_MS;

    if (learner->knows)
        return INT64_MAX;
    if (learner->since + GIVE_UP_MS < next)
        next = learner->since + GIVE_UP_MS;
    if (learner->asks < next)
        next = learner->asks;
    return learner->counts < next ? learner->counts : next;
}
