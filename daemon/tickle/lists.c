/* lists.c - see lists.h. */
#include "daemon/tickle/lists.h"

#include <string.h>

enum entry_state {
    ENTRY_BACKUP,
    ENTRY_TAKING,   /* the owner, which has not sent its first list yet */
    ENTRY_OWNING,   /* the owner, which sends changes */
    ENTRY_LEAVING,  /* the previous owner, before its last scan */
    ENTRY_RETAINING /* the previous owner, which still sends its list to new members */
};

struct lists_entry {
    struct lists_address vip; /* first, so that entries and addresses are compared alike */
    enum entry_state state;
    int64_t since;          /* when the address was last gained or lost */
    bool configured;        /* an entry outlives its address only while it is leaving or retaining */
    bool resend;            /* another node needs the whole list */
    struct tickle_set sent; /* for a backup, the connections of its last time as the owner */
    struct tickle_set received;
};

static int address_compare(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(struct gate_address));
}

static struct lists_entry *entry_find(const struct lists *lists, const struct gate_address *address)
{
    return lists->count == 0
               ? NULL
               : bsearch(address, lists->entries, lists->count, sizeof(*lists->entries), address_compare);
}

static void entry_clear_received(struct lists *lists, struct lists_entry *entry)
{
    lists->received -= entry->received.count;
    tickle_set_free(&entry->received);
}

static void lists_tickle(struct lists *lists, const struct tickle_set *connections, int64_t now)
{
    if (!tickle_queue_add(&lists->queue, connections, now))
        lists->overflows++;
}

/* --- this node's addresses --- */

static void entry_set_owned(struct lists *lists, struct lists_entry *entry, bool owned, int64_t now)
{
    if (entry->vip.owned == owned)
        return;
    entry->vip.owned = owned;
    entry->state = owned ? ENTRY_TAKING : ENTRY_LEAVING;
    entry->since = now;
    if (owned) {
        tickle_set_free(&entry->sent);
        lists_tickle(lists, &entry->received, now);
        entry_clear_received(lists, entry);
    } else {
        tickle_queue_cancel(&lists->queue, &entry->vip.address);
    }
}

static void lists_remove_unused(struct lists *lists)
{
    size_t kept = 0;

    for (size_t i = 0; i < lists->count; i++) {
        struct lists_entry *entry = &lists->entries[i];

        if (!entry->configured)
            entry_clear_received(lists, entry);
        if (entry->configured || entry->state != ENTRY_BACKUP)
            lists->entries[kept++] = *entry;
        else
            tickle_set_free(&entry->sent);
    }
    lists->count = kept;
}

static void lists_add_missing(struct lists *lists, const struct lists_address *addresses, size_t count)
{
    size_t end = lists->count;

    for (size_t i = 0; i < count; i++) {
        const struct gate_address *address = &addresses[i].address;

        if (entry_find(lists, address) != NULL || (i > 0 && address_compare(address, &addresses[i - 1]) == 0))
            continue;
        lists->entries = hf_realloc(lists->entries, end + 1, sizeof(*lists->entries));
        lists->entries[end++] = (struct lists_entry){.vip.address = *address};
    }
    if (end > lists->count)
        qsort(lists->entries, end, sizeof(*lists->entries), address_compare);
    lists->count = end;
}

void lists_set_addresses(struct lists *lists, struct lists_address *addresses, size_t count, int64_t now)
{
    if (count > 0)
        qsort(addresses, count, sizeof(*addresses), address_compare);
    lists_add_missing(lists, addresses, count);
    for (struct lists_entry *entry = lists->entries; entry < lists->entries + lists->count; entry++) {
        const struct lists_address *address =
            count == 0 ? NULL : bsearch(&entry->vip, addresses, count, sizeof(*addresses), address_compare);

        if (address != NULL && !entry->configured && lists->has_peers)
            tickle_outbox_put(&lists->outbox, TICKLE_REQUEST, &address->address);
        if (address != NULL && address->owned)
            entry->vip.interface = address->interface;
        entry->configured = address != NULL;
        entry_set_owned(lists, entry, address != NULL && address->owned, now);
    }
    lists_remove_unused(lists);
}

const struct lists_address *lists_find(const struct lists *lists, const struct gate_address *address)
{
    const struct lists_entry *entry = entry_find(lists, address);

    return entry == NULL ? NULL : &entry->vip;
}

/* --- other nodes --- */

/* The list of a node that has left is kept, because the takeover may follow much later. */
void lists_set_members(struct lists *lists, bool has_peers, bool joined)
{
    lists->has_peers = has_peers;
    if (!has_peers)
        tickle_outbox_free(&lists->outbox);
    for (size_t i = 0; i < lists->count && joined; i++)
        lists->entries[i].resend = true;
}

/* If two nodes have a socket for one connection, the backup's is dead.  A connection that the owner only
 * forwards proves nothing, because this node may be its real server. */
static void entry_find_stale(struct lists *lists, struct lists_entry *entry, const struct tickle_set *listed)
{
    HF_CLEANUP(tickle_set_free) struct tickle_set replaced = {0};

    for (size_t i = 0; i < listed->count; i++) {
        struct tickle_connection own = listed->items[i];

        own.node = 0;
        if (own.flags == 0 && tickle_set_contains(&entry->sent, &own))
            tickle_set_append(&replaced, &own);
    }
    tickle_set_add(&lists->stale, &replaced);
    if (replaced.count > 0)
        tickle_set_subtract(&entry->sent, &replaced);
}

bool lists_next_stale(struct lists *lists, struct tickle_connection *connection)
{
    while (lists->stale.count > 0) {
        const struct lists_entry *entry;

        *connection = lists->stale.items[--lists->stale.count];
        entry = entry_find(lists, &connection->vip);
        if (entry != NULL && !entry->vip.owned)
            return true;
    }
    tickle_set_free(&lists->stale);
    return false;
}

static void entry_receive_added(struct lists *lists, struct lists_entry *entry,
                                const struct tickle_set *added, int64_t now)
{
    if (entry->vip.owned) {
        lists_tickle(lists, added, now);
        return;
    }
    entry_find_stale(lists, entry, added);
    if (lists->received + added->count > LISTS_RECEIVED_MAX)
        lists->overflows++;
    else if (entry->configured)
        tickle_set_add(&entry->received, added);
}

static void entry_receive(struct lists *lists, struct lists_entry *entry, uint32_t node,
                          const struct tickle_section *section, int64_t now)
{
    size_t others = lists->received - entry->received.count;

    switch (section->type) {
    case TICKLE_REQUEST:
        entry->resend = true;
        break;
    case TICKLE_TAKEOVER:
        tickle_set_free(&entry->received);
        break;
    case TICKLE_CLEAR:
        tickle_set_remove_node(&entry->received, node);
        break;
    case TICKLE_ADD:
        entry_receive_added(lists, entry, &section->connections, now);
        break;
    case TICKLE_REMOVE:
        tickle_set_subtract(&entry->received, &section->connections);
        break;
    default:
        break;
    }
    if (entry->received.count == 0)
        tickle_set_free(&entry->received);
    lists->received = others + entry->received.count;
}

bool lists_receive(struct lists *lists, uint32_t node, const void *bytes, size_t length, int64_t now)
{
    struct hf_reader reader = hf_reader(bytes, length);
    struct tickle_section section = {0};

    if (length > TICKLE_MESSAGE_MAX)
        return false;
    while (tickle_section_read(&reader, node, &section)) {
        struct lists_entry *entry = entry_find(lists, &section.vip);

        if (entry != NULL)
            entry_receive(lists, entry, node, &section, now);
    }
    tickle_set_free(&section.connections);
    return !reader.failed;
}

/* --- scans --- */

static int64_t later(int64_t one, int64_t other)
{
    return one > other ? one : other;
}

/* A new owner waits before its first list.  Until then, a third node keeps the previous owner's list, and can
 * finish the work if the new owner fails too. */
static int64_t entry_scan_due(const struct lists *lists, const struct lists_entry *entry)
{
    switch (entry->state) {
    case ENTRY_TAKING:
        return lists->has_peers ? later(lists->scan_at, entry->since + LISTS_SCAN_MS) : INT64_MAX;
    case ENTRY_OWNING:
        return lists->has_peers ? lists->scan_at : INT64_MAX;
    case ENTRY_LEAVING:
        return entry->since;
    case ENTRY_RETAINING:
        return entry->resend && lists->has_peers ? lists->scan_at : entry->since + LISTS_RETAIN_MS;
    case ENTRY_BACKUP:
        break;
    }
    return INT64_MAX;
}

/* No scan begins while corosync is busy with the previous one, which limits the size of the outbox. */
int64_t lists_scan_due(const struct lists *lists)
{
    int64_t first = INT64_MAX;

    for (size_t i = 0; i < lists->count && tickle_outbox_peek(&lists->outbox) == NULL; i++)
        if (entry_scan_due(lists, &lists->entries[i]) < first)
            first = entry_scan_due(lists, &lists->entries[i]);
    return first;
}

bool lists_want(const struct lists *lists, const struct gate_address *address)
{
    const struct lists_entry *entry = entry_find(lists, address);

    return entry != NULL && (entry->vip.owned || entry->state == ENTRY_LEAVING);
}

static void entry_send_all(struct lists *lists, struct lists_entry *entry, enum tickle_section_type type)
{
    tickle_outbox_put(&lists->outbox, type, &entry->vip.address);
    tickle_outbox_put_connections(&lists->outbox, TICKLE_ADD, &entry->sent);
    entry->resend = false;
}

/* After the address is lost, closed connections stay in the list, because their clients were not told. */
static void entry_send_changes(struct lists *lists, struct lists_entry *entry, const struct tickle_set *found)
{
    HF_CLEANUP(tickle_set_free) struct tickle_set opened = {0}, closed = {0};

    tickle_set_add(&opened, found);
    tickle_set_subtract(&opened, &entry->sent);
    if (entry->vip.owned && entry->sent.count + opened.count > found->count) {
        tickle_set_add(&closed, &entry->sent);
        tickle_set_subtract(&closed, found);
        tickle_set_subtract(&entry->sent, &closed);
    }
    tickle_set_add(&entry->sent, &opened);
    if (entry->resend) {
        entry_send_all(lists, entry, TICKLE_CLEAR);
        return;
    }
    tickle_outbox_put_connections(&lists->outbox, TICKLE_REMOVE, &closed);
    tickle_outbox_put_connections(&lists->outbox, TICKLE_ADD, &opened);
}

static void entry_scanned(struct lists *lists, struct lists_entry *entry, const struct tickle_set *all,
                          int64_t now)
{
    const struct tickle_set found = all == NULL ? entry->sent : tickle_set_slice(all, &entry->vip.address);

    if (entry->state == ENTRY_TAKING && all != NULL && now >= entry->since + LISTS_SCAN_MS) {
        tickle_set_add(&entry->sent, &found);
        entry_send_all(lists, entry, TICKLE_TAKEOVER);
        entry->state = ENTRY_OWNING;
    } else if (entry->state == ENTRY_OWNING) {
        entry_send_changes(lists, entry, &found);
    } else if (entry->state == ENTRY_LEAVING) {
        entry_send_changes(lists, entry, &found);
        entry->state = ENTRY_RETAINING;
    } else if (entry->state == ENTRY_RETAINING && now >= entry->since + LISTS_RETAIN_MS) {
        entry->state = ENTRY_BACKUP;
    } else if (entry->state == ENTRY_RETAINING && entry->resend) {
        entry_send_all(lists, entry, TICKLE_CLEAR);
    }
}

void lists_scanned(struct lists *lists, const struct tickle_set *found, int64_t cpu_us, int64_t now)
{
    uint64_t before = lists->outbox.total;
    int64_t for_traffic;

    for (size_t i = 0; i < lists->count; i++)
        entry_scanned(lists, &lists->entries[i], found, now);
    lists_remove_unused(lists);
    if (!lists->has_peers)
        tickle_outbox_free(&lists->outbox);
    for_traffic = (int64_t)(lists->outbox.total - before) / LISTS_BYTES_PER_MS;
    lists->scan_at = now + later(LISTS_SCAN_MS, later(cpu_us * LISTS_CPU_SHARE / 1000, for_traffic));
}

void lists_count(const struct lists *lists, size_t *listed, size_t *received)
{
    *listed = 0;
    *received = lists->received;
    for (size_t i = 0; i < lists->count; i++)
        if (lists->entries[i].state == ENTRY_OWNING)
            *listed += lists->entries[i].sent.count;
}

void lists_free(struct lists *lists)
{
    for (size_t i = 0; i < lists->count; i++) {
        tickle_set_free(&lists->entries[i].sent);
        tickle_set_free(&lists->entries[i].received);
    }
    free(lists->entries);
    tickle_outbox_free(&lists->outbox);
    tickle_queue_free(&lists->queue);
    tickle_set_free(&lists->stale);
    *lists = (struct lists){0};
}
