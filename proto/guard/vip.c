/* vip.c - see vip.h. */
#include "proto/guard/vip.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "lib/fnv.h"

static_assert(sizeof(struct vip_address) == 17, "a frame has `more' as memory has it");

/* --- what is acceptable --- */

bool guard_name_ok(const char *name)
{
    size_t length = 0;

    /* strspn() would build a table for each name.  In ASCII, - . / and : surround the digits. */
    for (char c; ((c = name[length]) >= 'a' && c <= 'z') || (c >= '@' && c <= 'Z') || (c >= '-' && c <= ':') || c == '_';)
        length++;
    return length > 0 && length <= GUARD_NAME_MAX && name[length] == '\0';
}

bool guard_interface_ok(const char *name)
{
    size_t length = strlen(name);

    if (length == 0 || length > GUARD_INTERFACE_MAX || strcmp(name, ".") == 0 || strcmp(name, "..") == 0)
        return false;
    for (; *name != '\0'; name++)
        if (*name == '/' || *name == ':' || (unsigned char)*name <= ' ' || (unsigned char)*name >= 127)
            return false;
    return true;
}

uint32_t vip_id_hash(const char *id)
{
    uint32_t hash = hf_fnv32_text(HF_FNV32_START, id);

    return hash == 0 ? 1 : hash;
}

static bool prefix_ok(const struct vip_address *address)
{
    return address->prefix <= (guard_address_is_ipv4(&address->address) ? 32 : 128);
}

bool vip_has_family(const struct vip_config *vip, bool ipv4)
{
    if (vip->address_count == 0)
        return ipv4 == (vip->peer_count == 0 || guard_address_is_ipv4(&vip->peers[0]));
    for (unsigned i = 0; i < vip_named_count(vip); i++)
        if (guard_address_is_ipv4(&vip->addresses[i].address) == ipv4)
            return true;
    return false;
}

static bool has_peer(const struct vip_config *vip, bool ipv4)
{
    for (unsigned i = 0; i < vip->peer_count; i++)
        if (guard_address_is_ipv4(&vip->peers[i]) == ipv4)
            return true;
    return false;
}

static const char *addresses_fault(const struct vip_config *vip)
{
    if ((vip->address_count == 0 && vip->vrid == 0) ||
        vip->address_count > (vip->more == NULL ? VIP_ADDRESSES_MAX : GATE_VIPS_MAX))
        return "a VIP must have 1 to 1024 addresses, or none and a VRID";
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct vip_address *one = vip_address_at(vip, i);

        if (!vip_has_family(vip, guard_address_is_ipv4(&one->address)))
            return "a VIP's first 32 addresses must include each of its address families";
        if (!prefix_ok(one))
            return "an address prefix must be 0 to 32 bits for IPv4, 0 to 128 for IPv6";
        for (unsigned j = 0; j < i; j++)
            if (memcmp(&one->address, &vip_address_at(vip, j)->address, sizeof(one->address)) == 0)
                return "an address is listed twice";
    }
    if (vip->version == 2 && vip_has_family(vip, false))
        return "VRRP version 2 does not support IPv6; hint: use version 3";
    return NULL;
}

static const char *peers_fault(const struct vip_config *vip)
{
    if (vip->peer_count > VIP_PEERS_MAX)
        return "a VIP can have at most 32 unicast peers";
    for (unsigned i = 0; i < vip->peer_count; i++)
        if (!vip_has_family(vip, guard_address_is_ipv4(&vip->peers[i])))
            return "a unicast peer's family must match one of the VIP's addresses";
    for (int ipv4 = 0; ipv4 < 2 && vip->peer_count > 0; ipv4++)
        if (vip_has_family(vip, ipv4) && !has_peer(vip, ipv4))
            return "with unicast peers, each family of addresses needs a peer of its family";
    if (vip->has_source4 && !guard_address_is_ipv4(&vip->source4))
        return "the IPv4 source address is invalid";
    if (vip->has_source6 && guard_address_is_ipv4(&vip->source6))
        return "the IPv6 source address is invalid";
    return NULL;
}

static const char *tracks_fault(const struct vip_config *vip)
{
    if (vip->track_count > VIP_TRACKS_MAX)
        return "a VIP can track at most 16 interfaces, scripts and attributes";
    for (unsigned i = 0; i < vip->track_count; i++) {
        const struct vip_track *track = &vip->tracks[i];

        if ((unsigned)track->kind > VIP_TRACK_SCRIPT)
            return "a tracked item must be an interface or a script";
        if (track->kind == VIP_TRACK_INTERFACE ? !guard_interface_ok(track->name)
                                               : !guard_name_ok(track->name))
            return "a tracked item needs an interface name, or a script name of " GUARD_NAME_RULE;
        if (track->weight < -253 || track->weight > 253)
            return "a tracking weight must be -253 to 253";
    }
    return NULL;
}

static const char *routes_fault(const struct vip_config *vip)
{
    if (vip->route_count > VIP_ROUTES_MAX || vip->rule_count > VIP_RULES_MAX)
        return "a VIP can have at most 16 routes and 16 rules";
    for (unsigned i = 0; i < vip->route_count; i++) {
        const struct vip_route *route = &vip->routes[i];
        bool ipv4 = guard_address_is_ipv4(&route->destination.address);

        if (!prefix_ok(&route->destination))
            return "a route's prefix must be 0 to 32 bits for IPv4, 0 to 128 for IPv6";
        if ((route->has_gateway && guard_address_is_ipv4(&route->gateway) != ipv4) ||
            (route->has_source && guard_address_is_ipv4(&route->source) != ipv4))
            return "a route's destination, gateway and source must be of one family";
        if (route->interface[0] != '\0' && !guard_interface_ok(route->interface))
            return "a route's interface name is invalid";
        if (route->type > VIP_ROUTE_LOCAL)
            return "a route has an unknown type";
        if (route->type != VIP_ROUTE_UNICAST && route->has_gateway)
            return "a blackhole, unreachable, prohibit, throw or local route cannot have a gateway";
        if (route->onlink && !route->has_gateway)
            return "an onlink route needs a gateway";
    }
    for (unsigned i = 0; i < vip->rule_count; i++) {
        const struct vip_rule *rule = &vip->rules[i];

        if (!rule->has_from && !rule->has_to)
            return "a rule needs 'from' or 'to'";
        if ((rule->has_from && !prefix_ok(&rule->from)) || (rule->has_to && !prefix_ok(&rule->to)))
            return "a rule's prefix must be 0 to 32 bits for IPv4, 0 to 128 for IPv6";
        if (rule->has_from && rule->has_to &&
            guard_address_is_ipv4(&rule->from.address) != guard_address_is_ipv4(&rule->to.address))
            return "a rule's 'from' and 'to' must be of one family";
        if (rule->type > VIP_ROUTE_PROHIBIT)
            return "a rule has an unknown type";
        if (rule->type == VIP_ROUTE_UNICAST && rule->table == 0)
            return "a rule needs a routing table, 1 or above";
        if ((rule->input[0] != '\0' && !guard_interface_ok(rule->input)) ||
            (rule->output[0] != '\0' && !guard_interface_ok(rule->output)))
            return "a rule's interface name is invalid";
    }
    return NULL;
}

static const char *timing_fault(const struct vip_config *vip)
{
    uint32_t us = vip->interval_us;

    if (vip->version != 2 && vip->version != 3)
        return "the VRRP version must be 2 or 3";
    if (vip->version == 2 && (us < 1000000 || us > 255000000 || us % 1000000 != 0))
        return "version 2 needs an advertisement interval of whole seconds, 1 to 255";
    if (vip->version == 3 && (us < 10000 || us > 40950000 || us % 10000 != 0))
        return "version 3 needs an advertisement interval of 10 ms to 40.95 s in steps of 10 ms";
    if (vip->password[0] != '\0' && vip->version != 2)
        return "a password requires VRRP version 2";
    if (vip->announce_count == 0)
        return "a burst must have at least one announcement";
    return NULL;
}

static const char *announce_fault(const struct vip_config *vip)
{
    if (vip->announce > VIP_ANNOUNCE_ANYCAST)
        return "a VIP has an unknown kind of announcement";
    if (vip->probe_port != 0 && vip->address_count == 0)
        return "probe_port requires an address in ip";
    if (vip_has_layer2(vip))
        return NULL;
    if (vip->announce == VIP_ANNOUNCE_ANYCAST && (vip->lock[0] != '\0' || vip->group[0] != '\0'))
        return "an anycast VIP has no owner, so it cannot have a lock or a sync group";
    if (vip->withdraw_ms > VIP_WITHDRAW_MAX_MS)
        return "withdraw_delay must be at most 15 seconds";
    if (vip->announce != VIP_ANNOUNCE_ANYCAST && vip->lock[0] == '\0')
        return "lock=none requires announce=arp, because only VRRP could choose the owner";
    if (vip->vrid != 0 || (vip->flags & VIP_VMAC) || vip->peer_count > 0 || vip->advert_interface[0] != '\0')
        return "vrid, use_vmac, unicast_peer and advert_nic require announce=arp; "
               "hint: remove them, because a VIP without layer 2 sends no adverts";
    return NULL;
}

const char *vip_config_fault(const struct vip_config *vip)
{
    const char *fault;

    if (!guard_name_ok(vip->id) || strlen(vip->id) > VIP_ID_MAX)
        return "a VIP's id has to be 1 to 58 letters, digits and . _ - : @ /";
    if (vip->lock[0] != '\0' && !guard_name_ok(vip->lock))
        return "a lock's name has to be " GUARD_NAME_RULE;
    if (vip->lock[0] != '\0' && strncmp(vip->lock, "vip/", 4) != 0)
        return "a VIP's lock must be named vip/ followed by the name of the VIP or its group";
    if (vip->group[0] != '\0' && !guard_name_ok(vip->group))
        return "a sync group's name has to be " GUARD_NAME_RULE;
    if (!guard_interface_ok(vip->interface) || !guard_interface_ok(vip_advert_interface(vip)))
        return "a VIP needs the name of a network interface, 1 to 15 printable characters without / and :";
    if (vip->priority > 254)
        return "a VIP's priority must be 1 to 254, or 0 to disable automatic takeover";
    if ((vip->flags & ~VIP_FLAGS) != 0)
        return "a VIP has an unknown flag";
    if (vip->steps.prepare_ms > VIP_STEP_MAX_MS || vip->steps.announce_ms > VIP_STEP_MAX_MS)
        return "a step's timeout must be at most one hour";
    if ((fault = timing_fault(vip)) != NULL || (fault = addresses_fault(vip)) != NULL ||
        (fault = peers_fault(vip)) != NULL || (fault = tracks_fault(vip)) != NULL ||
        (fault = announce_fault(vip)) != NULL)
        return fault;
    return routes_fault(vip);
}

const char *vip_order_fault(const struct vip_order *order)
{
    if (!guard_name_ok(order->id))
        return "a VIP's id has to be " GUARD_NAME_RULE;
    if (order->node[0] != '\0' && !guard_name_ok(order->node))
        return "a node's name has to be " GUARD_NAME_RULE;
    if (order->track[0] != '\0' && !guard_name_ok(order->track))
        return "a script's name has to be " GUARD_NAME_RULE;
    return NULL;
}

const char *vip_state_fault(const struct vip_state *state)
{
    if (!guard_name_ok(state->id))
        return "a VIP's id has to be " GUARD_NAME_RULE;
    if (state->lock[0] != '\0' && !guard_name_ok(state->lock))
        return "a lock's name has to be " GUARD_NAME_RULE;
    if (!guard_interface_ok(state->interface))
        return "a VIP needs the name of a network interface";
    if ((unsigned)state->state > VRRP_FAULT)
        return "a VIP's state must be 0 to 3";
    if ((unsigned)state->right > VRRP_RIGHT_LOCK)
        return "a VIP's ownership mode must be 0 to 2";
    if (state->address_count > VIP_ADDRESSES_MAX)
        return "a VIP must have 1 to 32 addresses";
    return NULL;
}

/* --- parts --- */

void guard_get_text(struct hf_reader *reader, char *to, size_t size)
{
    size_t length;
    const void *bytes = hf_get_bytes(reader, &length);

    if (length >= size || (length > 0 && memchr(bytes, '\0', length) != NULL)) {
        reader->failed = true;
        length = 0;
    }
    if (length > 0)
        memcpy(to, bytes, length);
    to[length] = '\0';
}

bool guard_get_bool(struct hf_reader *reader)
{
    uint8_t value = hf_get_u8(reader);

    if (value > 1)
        reader->failed = true;
    return value == 1;
}

/* How many of something follow; more than there may be fails. */
static uint8_t get_count(struct hf_reader *reader, unsigned most)
{
    uint8_t count = hf_get_u8(reader);

    if (count > most)
        reader->failed = true;
    return reader->failed ? 0 : count;
}

static void put_address(struct hf_buf *buf, const struct gate_address *address)
{
    hf_buf_add(buf, address->bytes, sizeof(address->bytes));
}

static void get_address(struct hf_reader *reader, struct gate_address *address)
{
    for (size_t i = 0; i < sizeof(address->bytes); i++)
        address->bytes[i] = hf_get_u8(reader);
}

/* One that may be missing: the flag, and the address if it is set. */
static void put_optional(struct hf_buf *buf, bool has, const struct gate_address *address)
{
    hf_put_u8(buf, has);
    if (has)
        put_address(buf, address);
}

static void get_optional(struct hf_reader *reader, bool *has, struct gate_address *address)
{
    *has = guard_get_bool(reader);
    if (*has)
        get_address(reader, address);
}

static void put_prefixed(struct hf_buf *buf, const struct vip_address *address)
{
    put_address(buf, &address->address);
    hf_put_u8(buf, address->prefix);
}

static void get_prefixed(struct hf_reader *reader, struct vip_address *address)
{
    get_address(reader, &address->address);
    address->prefix = hf_get_u8(reader);
}

static void put_addresses(struct hf_buf *buf, const struct vip_address *addresses, uint8_t count)
{
    hf_put_u8(buf, count);
    for (unsigned i = 0; i < count; i++)
        put_prefixed(buf, &addresses[i]);
}

static uint8_t get_addresses(struct hf_reader *reader, struct vip_address *addresses)
{
    uint8_t count = get_count(reader, VIP_ADDRESSES_MAX);

    for (unsigned i = 0; i < count; i++)
        get_prefixed(reader, &addresses[i]);
    return count;
}

/* --- the order --- */

static void put_route(struct hf_buf *buf, const struct vip_route *route)
{
    put_prefixed(buf, &route->destination);
    put_optional(buf, route->has_gateway, &route->gateway);
    put_optional(buf, route->has_source, &route->source);
    hf_put_u32(buf, route->table);
    hf_put_u32(buf, route->metric);
    hf_put_string(buf, route->interface);
}

static void get_route(struct hf_reader *reader, struct vip_route *route)
{
    get_prefixed(reader, &route->destination);
    get_optional(reader, &route->has_gateway, &route->gateway);
    get_optional(reader, &route->has_source, &route->source);
    route->table = hf_get_u32(reader);
    route->metric = hf_get_u32(reader);
    guard_get_text(reader, route->interface, sizeof(route->interface));
}

static void put_rule(struct hf_buf *buf, const struct vip_rule *rule)
{
    hf_put_u8(buf, rule->has_from);
    if (rule->has_from)
        put_prefixed(buf, &rule->from);
    hf_put_u8(buf, rule->has_to);
    if (rule->has_to)
        put_prefixed(buf, &rule->to);
    hf_put_u32(buf, rule->table);
    hf_put_u32(buf, rule->priority);
}

static void get_rule(struct hf_reader *reader, struct vip_rule *rule)
{
    rule->has_from = guard_get_bool(reader);
    if (rule->has_from)
        get_prefixed(reader, &rule->from);
    rule->has_to = guard_get_bool(reader);
    if (rule->has_to)
        get_prefixed(reader, &rule->to);
    rule->table = hf_get_u32(reader);
    rule->priority = hf_get_u32(reader);
}

static void put_head(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing)
{
    hf_put_string(buf, vip->id);
    hf_put_string(buf, vip->lock);
    hf_put_string(buf, vip->group);
    hf_put_string(buf, vip->interface);
    hf_put_u8(buf, vip->version);
    hf_put_u8(buf, vip->vrid);
    hf_put_u8(buf, standing.priority);
    hf_put_u8(buf, standing.flags);
    hf_put_u8(buf, vip->min_ttl);
    hf_put_u32(buf, vip->interval_us);
    hf_put_u32(buf, vip->preempt_delay_ms);
    hf_put_string(buf, vip->password);
    hf_put_u8(buf, vip->announce_count);
    hf_put_u8(buf, vip->refresh_count);
    hf_put_u32(buf, vip->announce_spacing_ms);
    hf_put_u32(buf, vip->announce_again_ms);
    hf_put_u32(buf, vip->refresh_ms);
    put_optional(buf, vip->has_source4, &vip->source4);
    put_optional(buf, vip->has_source6, &vip->source6);
}

static void get_head(struct hf_reader *reader, struct vip_config *vip)
{
    guard_get_text(reader, vip->id, sizeof(vip->id));
    guard_get_text(reader, vip->lock, sizeof(vip->lock));
    guard_get_text(reader, vip->group, sizeof(vip->group));
    guard_get_text(reader, vip->interface, sizeof(vip->interface));
    vip->version = hf_get_u8(reader);
    vip->vrid = hf_get_u8(reader);
    vip->priority = hf_get_u8(reader);
    vip->flags = hf_get_u8(reader);
    vip->min_ttl = hf_get_u8(reader);
    vip->interval_us = hf_get_u32(reader);
    vip->preempt_delay_ms = hf_get_u32(reader);
    guard_get_text(reader, vip->password, sizeof(vip->password));
    vip->announce_count = hf_get_u8(reader);
    vip->refresh_count = hf_get_u8(reader);
    vip->announce_spacing_ms = hf_get_u32(reader);
    vip->announce_again_ms = hf_get_u32(reader);
    vip->refresh_ms = hf_get_u32(reader);
    get_optional(reader, &vip->has_source4, &vip->source4);
    get_optional(reader, &vip->has_source6, &vip->source6);
}

/* Extensions end the frame.  Each is a tag and its fields, and is written only if it is used, so that a guard
 * of version 0.2.0 accepts every VIP that it can serve.  No tag is 0, which is the first byte of `more'. */
enum extension {
    EXTENSION_ROUTE = 1,
    EXTENSION_RULE = 2,
    EXTENSION_ADVERT_INTERFACE = 3,
    EXTENSION_ANNOUNCE = 4,
    EXTENSION_PROBE_PORT = 5,
    EXTENSION_STEPS = 16,
};

static void put_steps_extension(struct hf_buf *buf, const struct vip_steps *steps)
{
    if (steps->prepare_ms == 0 && steps->announce_ms == 0)
        return;
    hf_put_u8(buf, EXTENSION_STEPS);
    hf_put_u32(buf, steps->prepare_ms);
    hf_put_u32(buf, steps->announce_ms);
    hf_put_u16(buf, steps->prepare_hash);
    hf_put_u8(buf, steps->releases);
}

static void get_steps_extension(struct hf_reader *reader, struct vip_steps *steps)
{
    steps->prepare_ms = hf_get_u32(reader);
    steps->announce_ms = hf_get_u32(reader);
    steps->prepare_hash = hf_get_u16(reader);
    steps->releases = guard_get_bool(reader);
}

static void put_route_extension(struct hf_buf *buf, const struct vip_route *route, uint8_t place)
{
    if (route->type == VIP_ROUTE_UNICAST && !route->onlink && route->mtu == 0 && route->advmss == 0)
        return;
    hf_put_u8(buf, EXTENSION_ROUTE);
    hf_put_u8(buf, place);
    hf_put_u8(buf, route->type);
    hf_put_u8(buf, route->onlink);
    hf_put_u32(buf, route->mtu);
    hf_put_u32(buf, route->advmss);
}

static void get_route_extension(struct hf_reader *reader, struct vip_route *route)
{
    route->type = hf_get_u8(reader);
    route->onlink = guard_get_bool(reader);
    route->mtu = hf_get_u32(reader);
    route->advmss = hf_get_u32(reader);
}

static void put_rule_extension(struct hf_buf *buf, const struct vip_rule *rule, uint8_t place)
{
    if (rule->type == VIP_ROUTE_UNICAST && !rule->inverted && !rule->suppresses && rule->mark_mask == 0 &&
        rule->input[0] == '\0' && rule->output[0] == '\0')
        return;
    hf_put_u8(buf, EXTENSION_RULE);
    hf_put_u8(buf, place);
    hf_put_u8(buf, rule->type);
    hf_put_u8(buf, rule->inverted);
    hf_put_u8(buf, rule->suppresses);
    hf_put_u32(buf, rule->suppressed_prefix);
    hf_put_u32(buf, rule->mark);
    hf_put_u32(buf, rule->mark_mask);
    hf_put_string(buf, rule->input);
    hf_put_string(buf, rule->output);
}

static void get_rule_extension(struct hf_reader *reader, struct vip_rule *rule)
{
    rule->type = hf_get_u8(reader);
    rule->inverted = guard_get_bool(reader);
    rule->suppresses = guard_get_bool(reader);
    rule->suppressed_prefix = hf_get_u32(reader);
    rule->mark = hf_get_u32(reader);
    rule->mark_mask = hf_get_u32(reader);
    guard_get_text(reader, rule->input, sizeof(rule->input));
    guard_get_text(reader, rule->output, sizeof(rule->output));
}

static void get_announce_extension(struct hf_reader *reader, struct vip_config *vip)
{
    vip->announce = hf_get_u8(reader);
    if (vip->announce == VIP_ANNOUNCE_ANYCAST)
        vip->withdraw_ms = hf_get_u32(reader);
}

static void put_extensions(struct hf_buf *buf, const struct vip_config *vip)
{
    for (uint8_t i = 0; i < vip->route_count; i++)
        put_route_extension(buf, &vip->routes[i], i);
    for (uint8_t i = 0; i < vip->rule_count; i++)
        put_rule_extension(buf, &vip->rules[i], i);
    if (vip->advert_interface[0] != '\0') {
        hf_put_u8(buf, EXTENSION_ADVERT_INTERFACE);
        hf_put_string(buf, vip->advert_interface);
    }
    if (vip->announce != VIP_ANNOUNCE_ARP) {
        hf_put_u8(buf, EXTENSION_ANNOUNCE);
        hf_put_u8(buf, vip->announce);
        if (vip->announce == VIP_ANNOUNCE_ANYCAST)
            hf_put_u32(buf, vip->withdraw_ms);
    }
    if (vip->probe_port != 0) {
        hf_put_u8(buf, EXTENSION_PROBE_PORT);
        hf_put_u16(buf, vip->probe_port);
    }
    put_steps_extension(buf, &vip->steps);
}

/* Accepts only what put_extensions() would write.  The buffer is too large ever to grow. */
static void get_extensions(struct hf_reader *reader, struct vip_config *vip)
{
    const struct hf_reader start = *reader;
    char bytes[sizeof(*vip)];
    struct hf_buf again = {.data = bytes, .capacity = sizeof(bytes)};

    while (reader->left > 0 && !reader->failed) {
        uint8_t tag = hf_get_u8(reader);

        if (tag == EXTENSION_ROUTE && vip->route_count > 0)
            get_route_extension(reader, &vip->routes[get_count(reader, vip->route_count - 1U)]);
        else if (tag == EXTENSION_RULE && vip->rule_count > 0)
            get_rule_extension(reader, &vip->rules[get_count(reader, vip->rule_count - 1U)]);
        else if (tag == EXTENSION_STEPS)
            get_steps_extension(reader, &vip->steps);
        else if (tag == EXTENSION_ADVERT_INTERFACE)
            guard_get_text(reader, vip->advert_interface, sizeof(vip->advert_interface));
        else if (tag == EXTENSION_ANNOUNCE)
            get_announce_extension(reader, vip);
        else if (tag == EXTENSION_PROBE_PORT)
            vip->probe_port = hf_get_u16(reader);
        else
            reader->failed = true;
    }
    if (reader->failed || start.left == 0)
        return;
    put_extensions(&again, vip);
    reader->failed = again.length != start.left || memcmp(bytes, start.at, start.left) != 0;
}

void vip_config_put(struct hf_buf *buf, const struct vip_config *vip)
{
    vip_config_put_as(buf, vip, (struct vip_standing){vip->priority, vip->flags});
}

void vip_config_put_as(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing)
{
    put_head(buf, vip, standing);
    put_addresses(buf, vip->addresses, vip_named_count(vip));
    hf_put_u8(buf, vip->peer_count);
    for (unsigned i = 0; i < vip->peer_count; i++)
        put_address(buf, &vip->peers[i]);
    hf_put_u8(buf, vip->track_count);
    for (unsigned i = 0; i < vip->track_count; i++) {
        hf_put_u8(buf, (uint8_t)vip->tracks[i].kind);
        hf_put_string(buf, vip->tracks[i].name);
        hf_put_u16(buf, (uint16_t)vip->tracks[i].weight);
    }
    hf_put_u8(buf, vip->route_count);
    for (unsigned i = 0; i < vip->route_count; i++)
        put_route(buf, &vip->routes[i]);
    hf_put_u8(buf, vip->rule_count);
    for (unsigned i = 0; i < vip->rule_count; i++)
        put_rule(buf, &vip->rules[i]);
    if (vip_more_size(vip) > 0)
        hf_put_bytes(buf, vip->more, vip_more_size(vip));
    put_extensions(buf, vip);
}

/* Version 0.1.0 ends the frame before them. */
static void get_more(struct hf_reader *reader, struct vip_config *vip)
{
    size_t size;

    if (vip->address_count < VIP_ADDRESSES_MAX || reader->left == 0 || reader->at[0] != 0)
        return;
    vip->more = hf_get_bytes(reader, &size);
    if (size == 0 || size % sizeof(*vip->more) != 0 || size / sizeof(*vip->more) > VIP_MORE_MAX)
        reader->failed = true;
    else
        vip->address_count = (uint16_t)(VIP_ADDRESSES_MAX + size / sizeof(*vip->more));
}

void vip_config_get(struct hf_reader *reader, struct vip_config *vip)
{
    get_head(reader, vip);
    vip->address_count = get_addresses(reader, vip->addresses);
    vip->peer_count = get_count(reader, VIP_PEERS_MAX);
    for (unsigned i = 0; i < vip->peer_count; i++)
        get_address(reader, &vip->peers[i]);
    vip->track_count = get_count(reader, VIP_TRACKS_MAX);
    for (unsigned i = 0; i < vip->track_count; i++) {
        vip->tracks[i].kind = (enum vip_track_kind)hf_get_u8(reader);
        guard_get_text(reader, vip->tracks[i].name, sizeof(vip->tracks[i].name));
        vip->tracks[i].weight = (int16_t)hf_get_u16(reader);
    }
    vip->route_count = get_count(reader, VIP_ROUTES_MAX);
    for (unsigned i = 0; i < vip->route_count; i++)
        get_route(reader, &vip->routes[i]);
    vip->rule_count = get_count(reader, VIP_RULES_MAX);
    for (unsigned i = 0; i < vip->rule_count; i++)
        get_rule(reader, &vip->rules[i]);
    get_more(reader, vip);
    get_extensions(reader, vip);
}

/* By their encodings, which have no padding and no unused places.  The buffers are too large ever to grow. */
bool vip_config_same(const struct vip_config *a, const struct vip_config *b)
{
    char bytes[2][2 * sizeof(*a)];
    struct hf_buf first = {.data = bytes[0], .capacity = sizeof(bytes[0])};
    struct hf_buf second = {.data = bytes[1], .capacity = sizeof(bytes[1])};
    struct vip_config one = *a, other = *b;

    if (a->address_count != b->address_count ||
        (vip_more_size(a) > 0 && memcmp(a->more, b->more, vip_more_size(a)) != 0))
        return false;
    one.priority = other.priority;
    one.address_count = other.address_count = vip_named_count(a);
    vip_config_put(&first, &one);
    vip_config_put(&second, &other);
    return first.length == second.length && memcmp(first.data, second.data, first.length) == 0;
}

void vip_order_put(struct hf_buf *buf, const struct vip_order *order)
{
    hf_put_string(buf, order->id);
    hf_put_string(buf, order->node);
    hf_put_string(buf, order->track);
    hf_put_u8(buf, order->up);
    hf_put_u32(buf, order->wait_ms);
}

void vip_order_get(struct hf_reader *reader, struct vip_order *order)
{
    guard_get_text(reader, order->id, sizeof(order->id));
    guard_get_text(reader, order->node, sizeof(order->node));
    guard_get_text(reader, order->track, sizeof(order->track));
    order->up = guard_get_bool(reader);
    order->wait_ms = hf_get_u32(reader);
}

/* --- the news --- */

void vip_state_put(struct hf_buf *buf, const struct vip_state *state)
{
    hf_put_string(buf, state->id);
    hf_put_string(buf, state->lock);
    hf_put_string(buf, state->interface);
    hf_put_u8(buf, state->gone);
    hf_put_u8(buf, (uint8_t)state->state);
    hf_put_u8(buf, (uint8_t)state->right);
    hf_put_u8(buf, state->has_right);
    hf_put_u8(buf, state->promoted);
    hf_put_u8(buf, state->stands_back);
    hf_put_u8(buf, state->vrid_chosen);
    hf_put_u8(buf, state->version);
    hf_put_u8(buf, state->vrid);
    hf_put_u8(buf, state->priority);
    hf_put_u16(buf, (uint16_t)state->track_weight);
    put_addresses(buf, state->addresses, state->address_count);
    hf_put_u64(buf, state->token);
    hf_put_u64(buf, state->changes);
    hf_put_u64(buf, (uint64_t)state->since);
    put_optional(buf, state->master_heard, &state->master);
    hf_put_u8(buf, state->master_priority);
    hf_put_u64(buf, state->sent);
    hf_put_u64(buf, state->heard);
    hf_put_u64(buf, state->refused);
    hf_put_u64(buf, state->contested);
    hf_put_u64(buf, state->became_master);
    hf_put_string(buf, state->refusal);
    hf_put_string(buf, state->reason);
    hf_put_string(buf, state->fault);
}

void vip_state_get(struct hf_reader *reader, struct vip_state *state)
{
    guard_get_text(reader, state->id, sizeof(state->id));
    guard_get_text(reader, state->lock, sizeof(state->lock));
    guard_get_text(reader, state->interface, sizeof(state->interface));
    state->gone = guard_get_bool(reader);
    state->state = (enum vrrp_state)hf_get_u8(reader);
    state->right = (enum vrrp_right)hf_get_u8(reader);
    state->has_right = guard_get_bool(reader);
    state->promoted = guard_get_bool(reader);
    state->stands_back = guard_get_bool(reader);
    state->vrid_chosen = guard_get_bool(reader);
    state->version = hf_get_u8(reader);
    state->vrid = hf_get_u8(reader);
    state->priority = hf_get_u8(reader);
    state->track_weight = (int16_t)hf_get_u16(reader);
    state->address_count = get_addresses(reader, state->addresses);
    state->token = hf_get_u64(reader);
    state->changes = hf_get_u64(reader);
    state->since = (int64_t)hf_get_u64(reader);
    get_optional(reader, &state->master_heard, &state->master);
    state->master_priority = hf_get_u8(reader);
    state->sent = hf_get_u64(reader);
    state->heard = hf_get_u64(reader);
    state->refused = hf_get_u64(reader);
    state->contested = hf_get_u64(reader);
    state->became_master = hf_get_u64(reader);
    guard_get_text(reader, state->refusal, sizeof(state->refusal));
    guard_get_text(reader, state->reason, sizeof(state->reason));
    guard_get_text(reader, state->fault, sizeof(state->fault));
}

/* --- words --- */

void vip_macvlan_name(int ifindex, uint8_t vrid, enum vrrp_family family, char name[GUARD_INTERFACE_MAX + 1])
{
    snprintf(name, GUARD_INTERFACE_MAX + 1, "hf%d.%u.%d", ifindex % 100000, vrid, (int)family);
}

const char *vip_state_name(enum vrrp_state state)
{
    static const char *const names[] = {"INIT", "BACKUP", "MASTER", "FAULT"};

    return (unsigned)state < HF_ARRAY_LENGTH(names) ? names[state] : "unknown";
}

const char *vip_announce_name(enum vip_announce announce)
{
    static const char *const names[] = {"arp", "none", "bgp", "anycast"};

    return (unsigned)announce < HF_ARRAY_LENGTH(names) ? names[announce] : "unknown";
}

const char *vip_right_name(enum vrrp_right right)
{
    static const char *const names[] = {"none", "quorum", "lock"};

    return (unsigned)right < HF_ARRAY_LENGTH(names) ? names[right] : "unknown";
}

struct gate_address vip_address_key(const struct vip_config *vip, unsigned place)
{
    const struct gate_address *address = &vip_address_at(vip, place)->address;

    return vip_has_layer2(vip) ? guard_address_key(address, vip->interface) : *address;
}

#define CALL_LOCK_PREFIX "call/"

void vip_call_lock(char lock[GUARD_NAME_MAX + 1], const char *vip)
{
    snprintf(lock, GUARD_NAME_MAX + 1, CALL_LOCK_PREFIX "%.*s", GUARD_NAME_MAX - (int)strlen(CALL_LOCK_PREFIX), vip);
}

bool vip_is_call_lock(const char *lock)
{
    return strncmp(lock, CALL_LOCK_PREFIX, strlen(CALL_LOCK_PREFIX)) == 0;
}
