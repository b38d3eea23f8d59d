/* memory.c - all memory allocation of the guard.
 *
 * guard_reserve() inspects each order before the step does.  It allocates the structs that the order may
 * need, their slots in the sets, and room for the updates of the worst possible later event. */
#include "daemon/guard/private.h"

/* Generous estimates of the bytes of updates that one event and its results can produce. */
enum {
    ROOM_ALWAYS = 2 * sizeof(struct guard_update),             /* watchdog, clock, refusal, one full update */
    ROOM_PER_SERVER = 2048,                                    /* its news, greetings and heartbeats */
    ROOM_PER_LOCK = 768,                                       /* its news and log lines */
    ROOM_PER_LOCK_AND_SERVER = 768,                            /* to release it, and queue again */
    ROOM_PER_REQUEST = 640,                                    /* the answer and its log line */
    ROOM_PER_VIP = sizeof(struct vip_state) + 2048,            /* its news, log lines and macvlans */
    ROOM_PER_ADDRESS = 2 * sizeof(struct guard_address) + 512, /* protected, told, opened, announced, shut */
    ROOM_PER_STEPS = sizeof(struct guard_steps) + 512,         /* their news and log line */
    ADVERTS_PER_EVENT = 2,                                     /* a last one, and the resignation */
};

static size_t memory_room_for_vip(const struct vip_config *config)
{
    size_t advert = offsetof(struct guard_update, advert.bytes) +
                    sizeof(struct gate_address) * (vip_named_count(config) + 2);
    size_t destinations = config->peer_count > 0 ? config->peer_count : FAMILIES_MAX;

    return ROOM_PER_VIP + ROOM_PER_STEPS + config->address_count * ROOM_PER_ADDRESS +
           ADVERTS_PER_EVENT * destinations * advert +
           2 * UPDATE_SIZE(routing) * (config->route_count + config->rule_count);
}

/* Reserves memory for these VIPs and locks, in addition to the existing ones. */
static void memory_reserve_for(struct guard *guard, const struct vip_config *vips, size_t vip_count,
                               const struct guard_want *wants, size_t want_count)
{
    size_t calls =
        guard->vips.count + vip_count < VIP_CALLS_MAX ? guard->vips.count + vip_count : VIP_CALLS_MAX;
    size_t servers = guard->settings.lease.servers, locks = vip_count + want_count + calls, addresses = 0;
    size_t families = FAMILIES_MAX * (guard->vips.count + vip_count), annexes = 0;

    guard->room = ROOM_ALWAYS + servers * ROOM_PER_SERVER +
                  (guard->locks.count + locks) * (ROOM_PER_LOCK + servers * ROOM_PER_LOCK_AND_SERVER);
    for (size_t i = 0; i < guard->vips.count; i++)
        guard->room += memory_room_for_vip(guard_vip_at(guard, i));
    for (size_t i = 0; i < vip_count; i++) {
        guard->room += memory_room_for_vip(&vips[i]);
        addresses += vips[i].address_count;
        annexes += vip_more_size(&vips[i]) > 0;
        if (group_right_for(guard, &vips[i]) == VRRP_RIGHT_LOCK)
            lease_reserve(guard->lease, vips[i].lock, &guard->lease_updates);
    }
    for (size_t i = 0; i < want_count && guard->lease != NULL; i++)
        lease_reserve(guard->lease, wants[i].lock, &guard->lease_updates);

    spares_reserve(&guard->spare_vips, vip_count);
    spares_reserve(&guard->spare_annexes, annexes);
    sorted_reserve(&guard->vips, vip_count);
    spares_reserve(&guard->spare_groups, vip_count);
    sorted_reserve(&guard->groups, vip_count);
    spares_reserve(&guard->spare_addresses, addresses);
    sorted_reserve(&guard->addresses, addresses);
    spares_reserve(&guard->spare_locks, locks);
    sorted_reserve(&guard->locks, locks);
    hf_heap_reserve(&guard->timers, guard->groups.count + vip_count);
    hf_grow(&guard->members, &guard->member_capacity, families, sizeof(*guard->members));
    hf_grow(&guard->member_updates, &guard->member_update_capacity, families, sizeof(*guard->member_updates));
}

static void memory_reserve_call(struct guard *guard, const struct vip_priority *order)
{
    char name[GUARD_NAME_MAX + 1];

    vip_call_lock(name, order->id);
    if ((order->flags & (VIP_HEEDS_CALL | VIP_NEEDS_DAEMON)) && calls_are_possible(guard))
        lease_reserve(guard->lease, name, &guard->lease_updates);
}

static void memory_reserve_start(struct guard *guard, const struct orders *orders, int64_t now)
{
    struct lease_config lease = guard->settings.lease;

    if (lease.servers > 0) {
        lease.now = now;
        lease.sum_from = VIPS_FEW + 1;
        if (lease.floor < orders->top)
            lease.floor = orders->top;
        guard->lease = lease_new(&lease);
        lease_reserve(guard->lease, NULL, &guard->lease_updates);
        guard->servers = hf_calloc(lease.servers, sizeof(*guard->servers));
    }
    memory_reserve_for(guard, orders->vips, orders->vip_count, orders->wants, orders->want_count);
    for (size_t i = 0; i < orders->priority_count && orders->vip_count <= VIP_CALLS_MAX; i++)
        memory_reserve_call(guard, &orders->priorities[i]);
}

/* At the start, the inherited orders are not in the sets yet, so they are counted again. */
static void memory_reserve_node_lease(struct guard *guard, uint32_t node, const struct orders *orders)
{
    struct guard_want *wants;

    if (node == 0 || guard->own.lock != NULL)
        return;
    wants = hf_calloc(orders->want_count + 1, sizeof(*wants));
    for (size_t i = 0; i < orders->want_count; i++)
        wants[i] = orders->wants[i];
    node_lease_name_lock(node, &wants[orders->want_count]);
    memory_reserve_for(guard, orders->vips, orders->vip_count, wants, orders->want_count + 1);
    free(wants);
}

static void memory_reserve_order(struct guard *guard, const struct guard_frame *frame)
{
    if (frame->type == GUARD_SET_NODE_LEASE)
        memory_reserve_node_lease(guard, frame->node_order.node, &(struct orders){0});
    if (frame->type == GUARD_VIP_START)
        memory_reserve_for(guard, &frame->vip, 1, NULL, 0);
    if (frame->type == GUARD_VIP_PRIORITY)
        memory_reserve_call(guard, &frame->vip_priority);
    if (frame->type == GUARD_WANT)
        memory_reserve_for(guard, NULL, 0, &frame->want, 1);
    if (guard_is_agents_order(frame->type))
        hf_grow(&guard->requests, &guard->request_capacity, guard->request_count + 1,
                sizeof(*guard->requests));
}

void guard_reserve(struct guard *guard, const struct guard_event *event, struct guard_updates *updates)
{
    size_t room;

    if (event->type == GUARD_ON_START)
        memory_reserve_start(guard, event->orders, event->now);
    if (event->type == GUARD_ON_START && event->node_lease != NULL)
        memory_reserve_node_lease(guard, event->node_lease->order.node, event->orders);
    if (event->type == GUARD_ON_ORDER)
        memory_reserve_order(guard, event->frame);
    room = guard->room + guard->request_capacity * ROOM_PER_REQUEST;
    if (updates->capacity < room) {
        updates->capacity = room + room / 4; /* not doubled, because it is locked in RAM */
        updates->bytes = hf_realloc(updates->bytes, updates->capacity, 1);
    }
}

struct guard *guard_new(const struct guard_settings *settings)
{
    struct guard *guard = hf_calloc(1, sizeof(*guard));

    guard->settings = *settings;
    guard->addresses.key_size = sizeof(struct gate_address);
    guard->spare_vips.item_size = sizeof(struct vip);
    guard->spare_annexes.item_size = sizeof(struct annex);
    guard->spare_addresses.item_size = sizeof(struct address);
    guard->spare_groups.item_size = sizeof(struct group);
    guard->spare_locks.item_size = sizeof(struct lock);
    return guard;
}

void guard_free(struct guard *guard)
{
    if (guard == NULL)
        return;
    for (size_t i = 0; i < guard->vips.count; i++)
        free(((struct vip *)guard->vips.items[i])->annex);
    if (guard->draft != NULL)
        free(guard->draft->annex);
    spares_free(&guard->spare_annexes);
    sorted_free(&guard->vips);
    sorted_free(&guard->addresses);
    sorted_free(&guard->groups);
    sorted_free(&guard->locks);
    spares_free(&guard->spare_vips);
    spares_free(&guard->spare_addresses);
    spares_free(&guard->spare_groups);
    spares_free(&guard->spare_locks);
    lease_free(guard->lease);
    lease_updates_free(&guard->lease_updates);
    free(guard->draft);
    free(guard->servers);
    hf_heap_free(&guard->timers);
    free(guard->requests);
    free(guard->members);
    free(guard->member_updates);
    free(guard);
}
