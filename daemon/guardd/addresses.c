/* addresses.c - see addresses.h. */
#include "daemon/guardd/addresses.h"

#include <errno.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <string.h>

#include "daemon/guard/containers.h"
#include "daemon/guardd/forwarding.h"
#include "daemon/guardd/loop.h"
#include "daemon/guardd/port_responder.h"
#include "daemon/guardd/uplinks.h"
#include "lib/clock.h"
#include "lib/log.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum {
    SLICE_MS = 5,     /* length of a slice of work on many addresses */
    PAUSE_MS = 1,     /* pause between slices, since this process has real-time priority */
    LEISURE_MS = 10,  /* the pause when no client is waiting */
    LULL_MS = 10,     /* addresses are removed once no gate was shut for this long */
    LINGER_MS = 1000, /* the longest delay of that removal */
    REVIEW_MS = 1000, /* minimum interval between reviews of all addresses */
};

/* When to announce a restored address, in ms.  Busy switches and sleeping neighbours may miss one
 * announcement. */
static const int announce_after[] = {0, 100, 500, 2000};

struct interface {
    char name[GUARD_INTERFACE_MAX + 1]; /* the key */
    uint32_t zone;                      /* its own, or that of a macvlan's parent */
    unsigned users;
    unsigned gated_users;           /* those that need the gate attached for all VIPs */
    struct network_interface found; /* ifindex 0: there is none */
    uint64_t version;               /* network_version() at the last check; 0: to be looked at anyway */
    bool attached;
    bool polling; /* an errand is under way */
    char fault[GUARD_TEXT_MAX + 1];
};

struct entry {
    struct gate_address key;
    struct guard_address state; /* as last reported to the handler */
    struct interface *interface;
    struct interface *outer; /* also carries client traffic; may equal interface */
    bool assigned;           /* the address may be on the interface */
    int free_on;             /* the index of the interface, if it lacked the address when the VIP started */
    uint64_t version;        /* the interface's version at this address's last check */
    bool behind;             /* still to be added or removed to match its gate */
    bool doubted;            /* still to be verified */
    bool renewed;            /* its gate was written since the last check */
    unsigned owed;           /* pending announcements */
    uint32_t metric;         /* that its route should have (proto/guard/bgp.h) */
    uint32_t exported;       /* the metric that its route may have in the kernel */
    uint64_t routing_seen;   /* the count of routing changes when the route was last added */
    int64_t put_back_at;
    size_t announcements_left;
    bool everywhere;                  /* its VIP has no layer 2 */
    uint16_t port;                    /* the probe port, or 0 */
    struct port_responder *responder; /* while the port is open */
    int port_error;                   /* why it could not be opened */
    bool forwards[2]; /* whether its gate is to govern the forwarding on interface, and on outer */
    int governed[2];  /* the indexes of those interfaces once it does, or 0 */
    bool enabled[2];  /* IPv4 forwarding has been turned on there */
    char fault[GUARD_TEXT_MAX + 1];
};

struct addresses {
    struct gate *gate;
    struct network *network;
    struct blocking_calls *errands;
    struct uplinks *uplinks;
    size_t needs[UPLINKS_EVERYTHING + 1]; /* the number of entries with each need */
    size_t forwarders;                    /* entries whose gate governs forwarding */
    bool awaits_uplinks;                  /* an address is not added until they are ready */
    addresses_handler *handler;
    void *context;
    struct sorted entries, interfaces;
    int64_t announce_at;
    bool backlog; /* an entry may be behind */
    int64_t slice_at, review_at;
    int64_t shut_at, backlog_since;
    size_t cursor; /* the next entry to verify and announce */
};

/* --- interfaces --- */

static void interface_set_fault(struct interface *interface, const char *text)
{
    if (text[0] != '\0' && strncmp(interface->fault, text, GUARD_TEXT_MAX) != 0)
        hf_warn("%s: %s", interface->name, text);
    guard_copy(interface->fault, sizeof(interface->fault), text);
}

/* Detaches the gate, unless the interface is also in use under another name. */
static void interface_detach(struct addresses *addresses, const struct interface *interface)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;

    for (size_t i = 0; i < addresses->interfaces.count; i++) {
        const struct interface *other = addresses->interfaces.items[i];

        if (other != interface && other->found.ifindex == interface->found.ifindex)
            return;
    }
    error = gate_detach(addresses->gate, interface->found.ifindex);
    if (error != NULL)
        hf_error_log("%s: %s", interface->name, hf_error_text(error));
}

/* A deleted interface has lost its addresses.  From a renamed one, they must be removed. */
static void interface_leave(struct addresses *addresses, struct interface *interface)
{
    int ifindex = interface->found.ifindex;
    char name[IF_NAMESIZE];
    bool renamed = if_indextoname((unsigned)ifindex, name) != NULL;

    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[i];

        if (entry->interface != interface)
            continue;
        if (renamed && entry->assigned)
            hf_error_free(
                network_unassign(addresses->network, ifindex, &entry->state.address, entry->state.prefix));
        entry->assigned = false;
    }
    interface->attached = interface->polling = false;
    if (!renamed) {
        gate_forget(addresses->gate, ifindex);
        return;
    }
    hf_warn("%s was renamed to %s", interface->name, name);
    interface_detach(addresses, interface);
}

static void interface_attach(struct gate *gate, struct interface *interface)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;
    char before[GATE_NAME_MAX + 1] = "";

    if (interface->attached) {
        if (gate_attached(gate, interface->found.ifindex, before))
            return;
        if (before[0] != '\0')
            hf_warn("%s: %s was attached before the gate; moving the gate to the front", interface->name,
                    before);
        else
            hf_warn("%s: another program removed the gate; restoring it", interface->name);
    }
    error = gate_attach(gate, interface->found.ifindex, interface->found.link_type);
    interface->attached = error == NULL;
    interface_set_fault(interface, hf_error_text(error));
}

/* Attaches the gate to the interface that currently has this name. */
static void interface_check(struct addresses *addresses, struct interface *interface)
{
    struct network_interface found;
    uint64_t before = interface->version;

    if (!network_find(addresses->network, interface->name, &found))
        found.ifindex = 0;
    if (found.ifindex != interface->found.ifindex && interface->found.ifindex != 0)
        interface_leave(addresses, interface);
    if (found.ifindex != interface->found.ifindex && found.ifindex != 0) {
        network_keep_neighbours(addresses->network, found.ifindex);
        gate_set_zone(addresses->gate, found.ifindex, interface->zone);
    }
    interface->found = found;
    interface->version =
        found.ifindex == 0 ? 0 : network_version(addresses->network, interface->name, found.ifindex);
    if (found.ifindex != 0)
        network_forwards_ipv6(addresses->network, &found); /* cached for announcements */
    if (found.ifindex == 0)
        interface_set_fault(interface, "there is no such network interface");
    else if (gate_mode(addresses->gate) == GATE_USER_SPACE || interface->gated_users == 0)
        interface_set_fault(interface, "");
    else if (!interface->attached || interface->version != before)
        interface_attach(addresses->gate, interface);
}

/* A gate for all VIPs on lo would keep local clients from a real server that has another VIP's address. */
static bool interface_is_gated_for(const struct interface *interface, bool everywhere)
{
    return !everywhere || strcmp(interface->name, "lo") != 0;
}

static struct interface *interface_use(struct addresses *addresses, const char *name, const char *link,
                                       bool everywhere)
{
    struct interface *interface = sorted_find(&addresses->interfaces, name);

    if (interface == NULL) {
        interface = hf_calloc(1, sizeof(*interface));
        guard_copy(interface->name, sizeof(interface->name), name);
        interface->zone = guard_zone_of(link);
        sorted_reserve(&addresses->interfaces, 1);
        sorted_insert(&addresses->interfaces, interface);
    }
    interface->users++;
    interface->gated_users += interface_is_gated_for(interface, everywhere);
    if (!interface->attached)
        interface_check(addresses, interface);
    return interface;
}

static void interface_unuse(struct addresses *addresses, struct interface *interface, bool everywhere)
{
    if (interface_is_gated_for(interface, everywhere) && --interface->gated_users == 0) {
        if (interface->found.ifindex != 0)
            interface_detach(addresses, interface);
        interface->attached = false;
    }
    if (--interface->users > 0)
        return;
    sorted_remove(&addresses->interfaces, interface);
    free(interface);
}

/* --- one address --- */

/* Records and frees the error, logging it if it is new.  NULL clears the fault and returns true. */
static bool entry_note(struct entry *entry, struct hf_error *error)
{
    if (error != NULL && strncmp(entry->fault, hf_error_text(error), GUARD_TEXT_MAX) != 0)
        hf_error_log("VIP %s: %s", entry->state.id, hf_error_text(error));
    guard_copy(entry->fault, sizeof(entry->fault), hf_error_text(error));
    hf_error_free(error);
    return entry->fault[0] == '\0';
}

static struct hf_error *entry_error(const struct entry *entry)
{
    return hf_error_new(HF_FAILED, "VIP %s: %s", entry->state.id, entry->fault);
}

static enum uplinks_need entry_need(const struct entry *entry)
{
    return entry->everywhere ? UPLINKS_EVERYTHING : entry->port != 0 ? UPLINKS_PORTS : UPLINKS_NOTHING;
}

/* An interface that does not exist lets nothing in. */
static bool entry_is_gated(const struct addresses *addresses, const struct entry *entry)
{
    if (entry->everywhere)
        return uplinks_are_gated(addresses->uplinks, UPLINKS_EVERYTHING);
    return entry->interface->attached && (entry->outer->attached || entry->outer->found.ifindex == 0);
}

/* ARP on any interface answers for an IPv4 address on lo, so the neighbours there have to learn of it. */
static struct hf_error *entry_announce(struct addresses *addresses, const struct entry *entry)
{
    const struct interface *interface = entry->interface;

    if (entry->everywhere)
        return NULL;
    if (interface->found.link_type == ARPHRD_LOOPBACK && guard_address_is_ipv4(&entry->state.address))
        interface = entry->outer;
    return network_announce(addresses->network, &interface->found, &entry->state.address);
}

static void entry_report(const struct addresses *addresses, struct entry *entry)
{
    const struct interface *interface =
        entry->interface->attached && !entry_is_gated(addresses, entry) ? entry->outer : entry->interface;
    const char *fault = interface->fault[0] != '\0' ? interface->fault : entry->fault;
    /* A gate on lo alone does not see the clients. */
    bool protected =
        (entry->everywhere || (interface->attached && entry->outer->found.link_type != ARPHRD_LOOPBACK)) &&
        uplinks_are_gated(addresses->uplinks, entry_need(entry));

    if (entry->state.protected == protected && strcmp(entry->state.fault, fault) == 0)
        return;
    entry->state.protected = protected;
    guard_copy(entry->state.fault, sizeof(entry->state.fault), fault);
    addresses->handler(addresses->context, &entry->key, &entry->state);
}

static uint32_t entry_flags(const struct entry *entry)
{
    return (entry->state.flags & GUARD_ADDRESS_CLIENTS ? GATE_CLIENTS : 0) |
           (entry->everywhere ? GATE_EVERYWHERE : 0);
}

static struct hf_error *entry_arm(struct gate *gate, const struct entry *entry)
{
    return gate_arm(gate, &entry->key, entry_flags(entry));
}

static bool entry_unexport(struct addresses *addresses, struct entry *entry)
{
    struct hf_error *error = entry->exported == BGP_METRIC_NONE
                                 ? NULL
                                 : network_unexport(addresses->network, &entry->state.address);

    if (error != NULL)
        return entry_note(entry, error);
    entry->exported = BGP_METRIC_NONE;
    return true;
}

/* Gives the address the route that its metric calls for. */
static void entry_export(struct addresses *addresses, struct entry *entry)
{
    if (entry->metric != entry->exported && !entry_unexport(addresses, entry))
        return;
    entry->exported = entry->metric;
    entry->routing_seen = network_changes(addresses->network).routing;
    if (entry->metric != BGP_METRIC_NONE && entry->metric <= BGP_METRIC_WORST)
        entry_note(entry, network_export(addresses->network, &entry->state.address, entry->metric));
}

/* Whether the route has to change, or another program may have removed it. */
static bool entry_export_is_stale(const struct addresses *addresses, const struct entry *entry)
{
    return entry->metric != entry->exported ||
           (entry->metric != BGP_METRIC_NONE &&
            entry->routing_seen != network_changes(addresses->network).routing);
}

/* The port is open while the address is served.  If it is in use, the gate governs the other program. */
static void entry_tend_port(struct entry *entry, bool open)
{
    int error = 0;

    if (!open)
        port_responder_stop(HF_STEAL(entry->responder));
    else if (entry->port != 0 && entry->responder == NULL)
        error = port_responder_start(entry->port, &entry->responder);
    if (error != 0 && error != entry->port_error)
        hf_warn("VIP %s: cannot listen on the probe port %u: %s", entry->state.id, entry->port,
                strerror(error));
    if (error != 0 && error != EADDRINUSE)
        snprintf(entry->fault, sizeof(entry->fault), "cannot listen on the probe port %u: %s", entry->port,
                 strerror(error));
    entry->port_error = error;
}

/* VRRP announces a new address, but a restored one must be announced here. */
static void entry_assign(struct addresses *addresses, struct entry *entry, int64_t now)
{
    const struct guard_address *state = &entry->state;
    int ifindex = entry->interface->found.ifindex;
    bool before = entry->assigned, added = false;

    if (ifindex == 0)
        return;
    /* The address must not exist before the gate can hide it. */
    if (!uplinks_are_ready(addresses->uplinks, entry_need(entry))) {
        addresses->awaits_uplinks = true;
        return;
    }
    entry->assigned = true;
    if (!entry_note(entry, network_assign(addresses->network, ifindex, &state->address, state->prefix,
                                          entry->metric, &added)))
        return;
    entry_export(addresses, entry);
    entry_tend_port(entry, true);
    if (!before || !added)
        return;
    hf_warn("VIP %s: another program removed the address from %s; restoring it", state->id, state->interface);
    entry->announcements_left = HF_ARRAY_LENGTH(announce_after);
    entry->put_back_at = addresses->announce_at = now;
}

/* True if the address is certainly not on the interface. */
static bool entry_unassign(struct addresses *addresses, struct entry *entry)
{
    const struct guard_address *state = &entry->state;
    int ifindex = entry->interface->found.ifindex;

    entry->announcements_left = 0;
    entry_unexport(addresses, entry);
    entry_tend_port(entry, false);
    if (entry->assigned && ifindex != 0 &&
        !entry_note(entry, network_unassign(addresses->network, ifindex, &state->address, state->prefix)))
        return false;
    entry->assigned = false;
    return true;
}

/* A copy of the address that was added behind the gate would answer once the gate is gone.  An older one may
 * be the machine's own address, or belong to the program from which the VIP has taken over. */
static void entry_remove_copies(struct addresses *addresses, struct entry *entry)
{
    const struct guard_address *state = &entry->state;
    int ifindex = entry->interface->found.ifindex, previous = -1, prefix;

    if (ifindex == 0 || ifindex != entry->free_on)
        return;
    while ((prefix = network_foreign_prefix(addresses->network, ifindex, &state->address)) >= 0 &&
           prefix != previous) {
        hf_warn("VIP %s: another program added the address to %s; removing it", state->id, state->interface);
        entry_note(entry, network_unassign(addresses->network, ifindex, &state->address, (uint8_t)prefix));
        previous = prefix;
    }
}

/* Repairs the gate's kernel entry if it is missing or open for too long.  Returns false if that fails. */
static bool entry_check_gate(struct gate *gate, struct entry *entry)
{
    const struct guard_address *state = &entry->state;
    struct hf_error *error = NULL;
    struct gate_entry found;

    if (gate_mode(gate) == GATE_USER_SPACE)
        return true;
    if (!gate_look(gate, &entry->key, &found)) {
        hf_warn("VIP %s: another program removed it from the gate; restoring it", state->id);
        error = entry_arm(gate, entry);
    } else if (found.deadline > (uint64_t)state->until) {
        hf_warn("VIP %s: its gate was open beyond its lease; closing it", state->id);
    } else {
        return true;
    }
    if (error == NULL)
        error = gate_open_until(gate, &entry->key, entry_flags(entry), state->until);
    return error == NULL || entry_note(entry, error);
}

static int64_t entry_announce_at(const struct entry *entry)
{
    size_t done = HF_ARRAY_LENGTH(announce_after) - entry->announcements_left;

    return done >= HF_ARRAY_LENGTH(announce_after) ? NEVER : entry->put_back_at + announce_after[done] * MS;
}

/* Whether the address was added and its interface has not changed since. */
static bool entry_is_settled(const struct addresses *addresses, const struct entry *entry)
{
    return entry->assigned && entry->fault[0] == '\0' && entry->version == entry->interface->version &&
           !entry_export_is_stale(addresses, entry) && (entry->port == 0 || entry->responder != NULL);
}

static void entry_check_address(struct addresses *addresses, struct entry *entry, int64_t now)
{
    if (now >= entry->state.until)
        entry_unassign(addresses, entry);
    else if (!entry_is_settled(addresses, entry))
        entry_assign(addresses, entry, now);
    entry->version = entry->interface->version;
}

/* --- forwarding --- */

/* Another address on the interface inherits the task, if there is one. */
static void forward_leave(struct addresses *addresses, struct entry *entry, size_t side)
{
    int ifindex = entry->governed[side];

    entry->governed[side] = 0;
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *heir = addresses->entries.items[i];

        if (heir->governed[0] == ifindex || heir->governed[1] == ifindex) {
            entry_note(heir,
                       forwarding_govern(addresses->gate, addresses->network, ifindex, &heir->key, false));
            return;
        }
    }
    forwarding_release(addresses->gate, addresses->network, ifindex);
}

/* Follows the interfaces as they come and go.  Forwarding is enabled only when the gate is on every interface
 * by which a packet could leave. */
static void forward_check(struct addresses *addresses, struct entry *entry)
{
    const struct interface *sides[] = {entry->interface, entry->outer};
    bool enable = uplinks_have_programs(addresses->uplinks);

    for (size_t side = 0; side < HF_ARRAY_LENGTH(sides); side++) {
        int ifindex = entry->forwards[side] ? sides[side]->found.ifindex : 0;

        if (entry->governed[side] != 0 && entry->governed[side] != ifindex)
            forward_leave(addresses, entry, side);
        if (ifindex == 0 || (ifindex == entry->governed[side] && (entry->enabled[side] || !enable)) ||
            (!sides[side]->attached && gate_mode(addresses->gate) == GATE_KERNEL))
            continue;

        struct hf_error *error =
            forwarding_govern(addresses->gate, addresses->network, ifindex, &entry->key, enable);

        entry->enabled[side] = enable && error == NULL;
        if (error == NULL)
            entry->governed[side] = ifindex;
        else
            entry_note(entry, error);
    }
}

/* --- many addresses --- */

static bool slices_are_needed(const struct addresses *addresses)
{
    return addresses->entries.count > GUARD_ADDRESSES_FEW;
}

static void slice_soon(struct addresses *addresses)
{
    if (addresses->slice_at == NEVER)
        addresses->slice_at = 0;
}

/* Defers adding or removing the address to a slice.  Returns false if the caller must do it now. */
static bool slice_takes(struct addresses *addresses, struct entry *entry)
{
    if (!slices_are_needed(addresses) || !entry_is_gated(addresses, entry))
        return false;
    if (!addresses->backlog)
        addresses->backlog_since = hf_boottime_ns();
    entry->behind = addresses->backlog = true;
    slice_soon(addresses);
    return true;
}

static void slice_serve(struct addresses *addresses, struct entry *entry, int64_t now)
{
    if (now >= entry->state.until) {
        entry->owed = 0;
        entry_unassign(addresses, entry);
    } else if (entry->behind || entry->doubted) {
        entry_assign(addresses, entry, now);
    }
    entry->behind = entry->doubted = false;
    if (entry->owed > 0) {
        entry->owed--;
        entry_note(entry, entry_announce(addresses, entry));
    }
    entry_report(addresses, entry);
}

/* Removes addresses in reverse order, because removing a subnet's primary address makes the kernel process
 * all the others.  Returns false if the slice has run out of time. */
static bool slice_catch_up(struct addresses *addresses, bool coming, int64_t now)
{
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[coming ? i : addresses->entries.count - 1 - i];

        if (!entry->behind || coming != (now < entry->state.until))
            continue;
        slice_serve(addresses, entry, now);
        if (hf_boottime_ns() >= now + SLICE_MS * MS)
            return false;
    }
    return true;
}

/* Removing an address costs much more than shutting its gate, and the next owner waits only for the gates. */
static bool slice_lingers(const struct addresses *addresses, int64_t now)
{
    return now < addresses->shut_at + LULL_MS * MS && now < addresses->backlog_since + LINGER_MS * MS;
}

/* Announces every address once before repeating any.  Returns when the next slice is due. */
static int64_t slice_run(struct addresses *addresses, int64_t now)
{
    if (addresses->backlog && (!slice_catch_up(addresses, true, now) || slice_lingers(addresses, now) ||
                               !slice_catch_up(addresses, false, now)))
        return hf_boottime_ns() + PAUSE_MS * MS;
    addresses->backlog = false;
    for (size_t idle = 0; idle < addresses->entries.count; idle++) {
        struct entry *entry = addresses->entries.items[addresses->cursor++ % addresses->entries.count];

        if (!entry->doubted && entry->owed == 0)
            continue;
        slice_serve(addresses, entry, now);
        if (hf_boottime_ns() >= now + SLICE_MS * MS)
            break;
    }
    for (size_t i = 0; i < addresses->entries.count; i++) {
        const struct entry *entry = addresses->entries.items[i];

        addresses->backlog = addresses->backlog || entry->behind;
        if (entry->behind || entry->doubted || entry->owed > 0)
            return hf_boottime_ns() + LEISURE_MS * MS;
    }
    return NEVER;
}

static void slice_review(struct addresses *addresses, int64_t now)
{
    if (now < addresses->review_at)
        return;
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[i];

        if (now >= entry->state.until ? !entry->assigned : entry_is_settled(addresses, entry))
            continue;
        entry->doubted = true;
        entry->version = entry->interface->version;
        addresses->review_at = now + REVIEW_MS * MS;
        slice_soon(addresses);
    }
}

void addresses_hurry_for(struct addresses *addresses, const struct vip_route *route, int64_t now)
{
    bool reached = !route->has_gateway;

    for (size_t i = 0; i < addresses->entries.count && addresses->backlog; i++) {
        struct entry *entry = addresses->entries.items[i];
        bool leads = !reached && now < entry->state.until &&
                     guard_address_in(&route->gateway, &entry->state.address, entry->state.prefix);

        reached = reached || leads;
        if (entry->behind &&
            (leads || (route->has_source && guard_address_equal(&entry->state.address, &route->source))))
            slice_serve(addresses, entry, now);
    }
}

bool addresses_have_backlog(const struct addresses *addresses)
{
    return addresses->backlog || addresses->awaits_uplinks;
}

/* --- whether the gate still comes first --- */

static void poll_run(struct blocking_call *errand)
{
    gate_poll(errand->subject, errand->results);
}

/* The thread's result may be stale, so it only triggers a check. */
static void poll_done(const struct blocking_call *errand)
{
    struct addresses *addresses = errand->context;
    bool first = gate_owns(addresses->gate, errand->results);

    for (size_t i = 0; i < addresses->interfaces.count; i++) {
        struct interface *interface = addresses->interfaces.items[i];

        if (interface->found.ifindex != errand->subject)
            continue;
        interface->polling = false;
        if (first)
            continue;
        interface->version = 0;
        interface_check(addresses, interface);
    }
}

static void poll_start(struct addresses *addresses, struct interface *interface)
{
    const struct blocking_call errand = {
        .run = poll_run, .done = poll_done, .context = addresses, .subject = interface->found.ifindex};

    if (!interface->attached || interface->polling || !gate_needs_polling(addresses->gate))
        return;
    interface->polling = blocking_calls_add(addresses->errands, &errand);
    if (!interface->polling)
        interface_attach(addresses->gate, interface);
}

/* --- the gate beyond the VIPs' own interfaces --- */

/* Counts the entry's needs, or with a change of -1 takes them back. */
static void needs_count(struct addresses *addresses, struct entry *entry, int change)
{
    addresses->needs[entry_need(entry)] += (size_t)change;
    if (entry->port != 0)
        entry_note(entry, gate_set_port(addresses->gate, entry->port, change > 0 ? &entry->key : NULL));
}

static void needs_tell(const struct addresses *addresses)
{
    enum uplinks_need need = UPLINKS_EVERYTHING;

    /* A packet that came in by a gateway's interface can leave by any other. */
    while (need > UPLINKS_NOTHING && addresses->needs[need] == 0 && addresses->forwarders == 0)
        need--;
    uplinks_need(addresses->uplinks, need);
}

static void on_uplinks(void *context)
{
    struct addresses *addresses = context;
    int64_t now = hf_boottime_ns();
    bool awaited = addresses->awaits_uplinks;

    addresses->awaits_uplinks = false;
    for (size_t i = 0; i < addresses->entries.count && addresses->forwarders > 0; i++)
        forward_check(addresses, addresses->entries.items[i]);
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[i];

        if (entry_need(entry) == UPLINKS_NOTHING)
            continue;
        if (awaited && now < entry->state.until && !slice_takes(addresses, entry))
            entry_assign(addresses, entry, now);
        entry_report(addresses, entry);
    }
}

/* --- updates --- */

/* Version 0.3.0 has armed a link-local address without its zone. */
static void entry_replace_unzoned(struct addresses *addresses, struct entry *entry)
{
    struct gate_entry old;

    if (sorted_find(&addresses->entries, &entry->state.address) != NULL ||
        !gate_look(addresses->gate, &entry->state.address, &old))
        return;
    if (entry_note(entry,
                   gate_open_until(addresses->gate, &entry->key, entry_flags(entry), entry->state.until)))
        entry_note(entry, gate_disarm(addresses->gate, &entry->state.address));
}

void addresses_protect(struct addresses *addresses, const struct guard_update *update, const char *outer)
{
    const struct guard_address *address = &update->protect.address;
    struct entry *entry = sorted_find(&addresses->entries, &update->protect.key);
    struct interface *before = NULL, *outer_before = NULL;
    bool everywhere_before = entry != NULL && entry->everywhere;

    if (entry != NULL)
        needs_count(addresses, entry, -1);
    if (entry == NULL) {
        entry = hf_calloc(1, sizeof(*entry));
        entry->key = update->protect.key;
        sorted_reserve(&addresses->entries, 1);
        sorted_insert(&addresses->entries, entry);
    } else if (entry_unassign(addresses, entry)) {
        before = entry->interface; /* an interface that keeps the address keeps the gate */
        outer_before = entry->outer;
    }
    entry->state = *address;
    entry->assigned = update->protect.inherited;
    entry->everywhere = update->protect.everywhere;
    entry->port = update->protect.probe_port;
    entry->version = 0;
    entry_note(entry, entry_arm(addresses->gate, entry));
    needs_count(addresses, entry, 1);
    needs_tell(addresses);
    entry->interface =
        interface_use(addresses, address->interface, update->protect.parent, entry->everywhere);
    entry->outer = interface_use(addresses, outer, outer, entry->everywhere);
    entry_replace_unzoned(addresses, entry);
    if (!entry->everywhere &&
        network_foreign_prefix(addresses->network, entry->interface->found.ifindex, &address->address) < 0)
        entry->free_on = entry->interface->found.ifindex;
    if (before != NULL) {
        interface_unuse(addresses, before, everywhere_before);
        interface_unuse(addresses, outer_before, everywhere_before);
    }
    entry_report(addresses, entry);
}

void addresses_forward(struct addresses *addresses, const struct gate_address *key, const char *parent)
{
    struct entry *entry = sorted_find(&addresses->entries, key);

    addresses->forwarders += (size_t)((parent != NULL) - entry->forwards[0]);
    entry->forwards[0] = parent != NULL;
    entry->forwards[1] = parent != NULL && strcmp(parent, entry->interface->name) != 0;
    needs_tell(addresses);
    forward_check(addresses, entry);
}

void addresses_inherit_route(struct addresses *addresses, const struct gate_address *key)
{
    struct entry *entry = sorted_find(&addresses->entries, key);

    entry->metric = entry->exported = BGP_METRIC_INHERITED;
}

void addresses_unprotect(struct addresses *addresses, const struct gate_address *key)
{
    struct entry *entry = sorted_find(&addresses->entries, key);

    addresses_forward(addresses, key, NULL);
    if (entry_unassign(addresses, entry)) {
        entry_remove_copies(addresses, entry);
        entry_note(entry, gate_disarm(addresses->gate, key));
        needs_count(addresses, entry, -1);
        needs_tell(addresses);
        interface_unuse(addresses, entry->interface, entry->everywhere);
        interface_unuse(addresses, entry->outer, entry->everywhere);
    } else {
        hf_error_log("VIP %s stays blocked: its address is still on %s", entry->state.id,
                     entry->state.interface);
        entry_note(entry, gate_shut(addresses->gate, key));
    }
    sorted_remove(&addresses->entries, entry);
    free(entry);
}

struct hf_error *addresses_open(struct addresses *addresses, const struct gate_address *key, int64_t until,
                                uint32_t metric, int64_t now)
{
    struct entry *entry = sorted_find(&addresses->entries, key);
    bool renewal = now < entry->state.until && entry->state.until < until && entry->fault[0] == '\0';
    struct hf_error *error =
        (renewal ? gate_renew : gate_open_until)(addresses->gate, key, entry_flags(entry), until);
    bool open = error == NULL || entry_note(entry, error);

    entry->renewed = renewal && error == NULL;
    if (open)
        entry->state.until = until;
    entry->metric = metric;
    if (open && (!entry->assigned || entry->fault[0] != '\0' || metric != entry->exported) &&
        !slice_takes(addresses, entry))
        entry_assign(addresses, entry, now);
    entry_report(addresses, entry);
    return open ? NULL : entry_error(entry);
}

/* Either is enough: a shut gate on the interface, or no address there. */
struct hf_error *addresses_shut(struct addresses *addresses, const struct gate_address *key)
{
    struct entry *entry = sorted_find(&addresses->entries, key);
    struct hf_error *error = gate_shut(addresses->gate, key);
    bool shut = error == NULL || entry_note(entry, error);
    bool later = shut && entry->assigned && slice_takes(addresses, entry);
    bool gone = !later && entry_unassign(addresses, entry);

    if (later)
        addresses->shut_at = hf_boottime_ns();
    entry->renewed = false;
    entry->state.until = 0; /* even on failure, or addresses_check() would restore the address */
    entry_report(addresses, entry);
    return gone || (shut && entry_is_gated(addresses, entry)) ? NULL : entry_error(entry);
}

void addresses_announce(struct addresses *addresses, const struct gate_address *key, unsigned times,
                        int64_t now)
{
    struct entry *entry = sorted_find(&addresses->entries, key);

    if (slices_are_needed(addresses)) {
        entry->owed = times > entry->owed ? times : entry->owed;
        slice_soon(addresses);
        return;
    }
    for (unsigned i = 0; i < times && now < entry->state.until; i++)
        entry_note(entry, entry_announce(addresses, entry));
    entry_report(addresses, entry);
}

struct hf_error *addresses_check(struct addresses *addresses, int64_t now)
{
    struct hf_error *error = NULL;

    uplinks_check(addresses->uplinks, network_changes(addresses->network).any);
    for (size_t i = 0; i < addresses->interfaces.count; i++) {
        interface_check(addresses, addresses->interfaces.items[i]);
        poll_start(addresses, addresses->interfaces.items[i]);
    }
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[i];

        /* A renewal overwrites the entry, so renewed gates are not read back if there are many. */
        if (!(entry->renewed && slices_are_needed(addresses)) && !entry_check_gate(addresses->gate, entry) &&
            error == NULL)
            error = entry_error(entry);
        entry->renewed = false;
        if (!slices_are_needed(addresses) || !entry_is_gated(addresses, entry))
            entry_check_address(addresses, entry, now);
        forward_check(addresses, entry);
        entry_report(addresses, entry);
    }
    if (slices_are_needed(addresses))
        slice_review(addresses, now);
    return error;
}

/* --- queries, timers and lifetime --- */

const char *addresses_interface(const struct addresses *addresses, const struct gate_address *key)
{
    const struct entry *entry = sorted_find(&addresses->entries, key);

    return entry == NULL ? NULL : entry->state.interface;
}

bool addresses_any_open(const struct addresses *addresses, int64_t now)
{
    for (size_t i = 0; i < addresses->entries.count; i++)
        if (now < ((const struct entry *)addresses->entries.items[i])->state.until)
            return true;
    return false;
}

const struct gate_address *addresses_key_on(const struct addresses *addresses,
                                            const struct gate_address *address, int ifindex)
{
    const struct entry *entry = sorted_find(&addresses->entries, address);

    if (!gate_address_needs_zone(address))
        return entry != NULL && entry->interface->found.ifindex == ifindex ? &entry->key : NULL;
    for (size_t i = 0; i < addresses->entries.count; i++) {
        entry = addresses->entries.items[i];
        if (entry->interface->found.ifindex == ifindex && guard_address_equal(&entry->state.address, address))
            return &entry->key;
    }
    return NULL;
}

int64_t addresses_deadline(const struct addresses *addresses)
{
    if (uplinks_are_due(addresses->uplinks))
        return 0;
    return addresses->announce_at < addresses->slice_at ? addresses->announce_at : addresses->slice_at;
}

void addresses_tick(struct addresses *addresses, int64_t now)
{
    uplinks_start(addresses->uplinks);
    if (now >= addresses->slice_at)
        addresses->slice_at = slice_run(addresses, hf_boottime_ns());
    addresses->announce_at = NEVER;
    for (size_t i = 0; i < addresses->entries.count; i++) {
        struct entry *entry = addresses->entries.items[i];

        if (now >= entry_announce_at(entry)) {
            entry->announcements_left--;
            addresses_announce(addresses, &entry->key, 1, now);
        }
        if (entry_announce_at(entry) < addresses->announce_at)
            addresses->announce_at = entry_announce_at(entry);
    }
}

void addresses_log_stale(const struct addresses *addresses)
{
    struct gate_address *armed HF_CLEANUP(hf_freep) = NULL;
    size_t count = gate_list(addresses->gate, &armed);
    char text[46];

    for (size_t i = 0; i < count; i++) {
        const struct gate_address address = guard_address_of_key(&armed[i]);

        if (sorted_find(&addresses->entries, &armed[i]) != NULL)
            continue;
        guard_address_text(&address, text);
        hf_warn("the gate blocks %s, which belongs to no configured VIP; "
                "hint: to unblock it, stop the guard and "
                "run 'holdfast-guard --clear'",
                text);
    }
}

struct addresses *addresses_new(struct gate *gate, struct network *network, struct loop *loop,
                                struct blocking_calls *errands, addresses_handler *handler, void *context)
{
    struct addresses *addresses = hf_calloc(1, sizeof(*addresses));

    *addresses = (struct addresses){.gate = gate,
                                    .network = network,
                                    .errands = errands,
                                    .uplinks = uplinks_new(gate, loop, on_uplinks, addresses),
                                    .handler = handler,
                                    .context = context,
                                    .entries.key_size = sizeof(struct gate_address),
                                    .slice_at = NEVER,
                                    .announce_at = NEVER};
    return addresses;
}

void addresses_free(struct addresses *addresses)
{
    if (addresses == NULL)
        return;
    for (size_t i = 0; i < addresses->entries.count; i++)
        entry_tend_port(addresses->entries.items[i], false);
    uplinks_free(addresses->uplinks);
    sorted_free(&addresses->entries);
    sorted_free(&addresses->interfaces);
    free(addresses);
}
