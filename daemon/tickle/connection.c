/* connection.c - see connection.h. */
#include "daemon/tickle/connection.h"

#include <string.h>

#include "lib/alloc.h"

_Static_assert(sizeof(struct tickle_connection) == 44, "a connection must have no padding");

static bool address_is_unicast(const struct gate_address *address)
{
    static const uint8_t zeros[15];
    const uint8_t *bytes = address->bytes;

    if (guard_address_is_ipv4(address))
        return bytes[12] != 0 && bytes[12] != 127 && (bytes[12] & 0xf0) != 224 && bytes[12] != 255;
    return bytes[0] != 0xff && memcmp(bytes, zeros, sizeof(zeros)) != 0;
}

bool tickle_connection_is_valid(const struct tickle_connection *connection)
{
    return connection->vip_port != 0 && connection->client_port != 0 &&
           guard_address_is_ipv4(&connection->vip) == guard_address_is_ipv4(&connection->client) &&
           address_is_unicast(&connection->client);
}

static int connection_compare(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(struct tickle_connection));
}

void tickle_set_append(struct tickle_set *set, const struct tickle_connection *connection)
{
    hf_grow(&set->items, &set->capacity, set->count + 1, sizeof(*set->items));
    set->items[set->count++] = *connection;
}

void tickle_set_sort(struct tickle_set *set)
{
    size_t kept = 1;

    if (set->count == 0)
        return;
    qsort(set->items, set->count, sizeof(*set->items), connection_compare);
    for (size_t i = 1; i < set->count; i++)
        if (connection_compare(&set->items[kept - 1], &set->items[i]) != 0)
            set->items[kept++] = set->items[i];
    set->count = kept;
}

bool tickle_set_contains(const struct tickle_set *set, const struct tickle_connection *connection)
{
    return set->count > 0 &&
           bsearch(connection, set->items, set->count, sizeof(*set->items), connection_compare) != NULL;
}

/* Merges from the end, so that no second array is needed.  Duplicates leave a gap, which is closed last. */
void tickle_set_add(struct tickle_set *set, const struct tickle_set *more)
{
    size_t own = set->count, other = more->count, end = own + other, to = end;

    if (other == 0)
        return;
    hf_grow(&set->items, &set->capacity, end, sizeof(*set->items));
    while (other > 0) {
        int order = own == 0 ? -1 : connection_compare(&set->items[own - 1], &more->items[other - 1]);

        set->items[--to] = order > 0 ? set->items[own - 1] : more->items[other - 1];
        own -= order >= 0;
        other -= order <= 0;
    }
    memmove(set->items + own, set->items + to, (end - to) * sizeof(*set->items));
    set->count = own + end - to;
}

void tickle_set_subtract(struct tickle_set *set, const struct tickle_set *fewer)
{
    size_t kept = 0, other = 0;

    for (size_t i = 0; i < set->count; i++) {
        int order = 1;

        while (other < fewer->count && (order = connection_compare(&fewer->items[other], &set->items[i])) < 0)
            other++;
        if (order != 0)
            set->items[kept++] = set->items[i];
    }
    set->count = kept;
}

void tickle_set_remove_node(struct tickle_set *set, uint32_t node)
{
    size_t kept = 0;

    for (size_t i = 0; i < set->count; i++)
        if (set->items[i].node != node)
            set->items[kept++] = set->items[i];
    set->count = kept;
}

struct tickle_set tickle_set_slice(const struct tickle_set *set, const struct gate_address *vip)
{
    size_t first = 0, end = set->count;

    while (first < end) {
        size_t middle = first + (end - first) / 2;

        if (memcmp(&set->items[middle].vip, vip, sizeof(*vip)) < 0)
            first = middle + 1;
        else
            end = middle;
    }
    while (end < set->count && guard_address_equal(&set->items[end].vip, vip))
        end++;
    return (struct tickle_set){.items = end > first ? set->items + first : NULL, .count = end - first};
}

void tickle_set_free(struct tickle_set *set)
{
    free(set->items);
    *set = (struct tickle_set){0};
}
