/* network_route.c - adds and deletes the routes and rules of VIPs in the kernel (network.h).
 *
 * They carry the protocol PROTOCOL_VIP, and every request to delete names it, so the machine's own routes and
 * rules are never deleted.  Routes are never listed, because a router may have a million of them.  Rules are
 * listed once after each change. */
#include <errno.h>
#include <linux/fib_rules.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

#include "daemon/guardd/network-private.h"

enum {
    IPV6_METRIC = 1024, /* the kernel's default */
    MAIN_RULE = 32766,  /* the priority of the rule that looks up the main table */
    ATTEMPTS = 32,
};

static const uint8_t route_types[] = {
    [VIP_ROUTE_UNICAST] = RTN_UNICAST,
    [VIP_ROUTE_BLACKHOLE] = RTN_BLACKHOLE,
    [VIP_ROUTE_UNREACHABLE] = RTN_UNREACHABLE,
    [VIP_ROUTE_PROHIBIT] = RTN_PROHIBIT,
    [VIP_ROUTE_THROW] = RTN_THROW,
    [VIP_ROUTE_LOCAL] = RTN_LOCAL,
};
static const uint8_t rule_actions[] = {
    [VIP_ROUTE_UNICAST] = FR_ACT_TO_TBL,
    [VIP_ROUTE_BLACKHOLE] = FR_ACT_BLACKHOLE,
    [VIP_ROUTE_UNREACHABLE] = FR_ACT_UNREACHABLE,
    [VIP_ROUTE_PROHIBIT] = FR_ACT_PROHIBIT,
};

/* --- routes --- */

uint32_t network_route_table(const struct vip_route *route)
{
    if (route->table != 0)
        return route->table;
    return route->type == VIP_ROUTE_LOCAL ? RT_TABLE_LOCAL : RT_TABLE_MAIN;
}

static uint8_t route_scope(const struct vip_route *route)
{
    if (!guard_address_is_ipv4(&route->destination.address))
        return RT_SCOPE_UNIVERSE;
    if (route->type == VIP_ROUTE_LOCAL)
        return RT_SCOPE_HOST;
    return route->type == VIP_ROUTE_UNICAST && !route->has_gateway ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
}

static int change_route(struct network *network, uint16_t type, int flags, const struct vip_route *route,
                        struct network_placement place)
{
    const struct rtmsg fixed = {
        .rtm_family = guard_address_is_ipv4(&route->destination.address) ? AF_INET : AF_INET6,
        .rtm_dst_len = route->destination.prefix,
        .rtm_protocol = PROTOCOL_VIP,
        .rtm_scope = route_scope(route),
        .rtm_type = route_types[route->type],
        .rtm_flags = route->onlink ? RTNH_F_ONLINK : 0,
    };
    struct network_request request = network_request(type, flags, &fixed, sizeof(fixed));

    if (route->destination.prefix > 0)
        network_put_address(&request, RTA_DST, &route->destination.address);
    network_put_number(&request, RTA_TABLE, network_route_table(route));
    if (place.ifindex != 0)
        network_put_number(&request, RTA_OIF, (uint32_t)place.ifindex);
    if (route->has_gateway)
        network_put_address(&request, RTA_GATEWAY, &route->gateway);
    if (route->has_source)
        network_put_address(&request, RTA_PREFSRC, &route->source);
    if (place.metric > 0)
        network_put_number(&request, RTA_PRIORITY, place.metric);
    if (route->mtu != 0 || route->advmss != 0) {
        uint32_t metrics = network_begin_nest(&request, RTA_METRICS);

        if (route->mtu != 0)
            network_put_number(&request, RTAX_MTU, route->mtu);
        if (route->advmss != 0)
            network_put_number(&request, RTAX_ADVMSS, route->advmss);
        network_end_nest(&request, metrics);
    }
    return network_ask(network, &request);
}

/* IPv4 puts a new route in front of those with the same metric, and reports EEXIST only for an identical
 * one.  IPv6 would merge it with them into one multipath route, so there the route gets the next lower metric
 * that is free. */
int network_route_add(struct network *network, const struct vip_route *route, struct network_placement *place)
{
    bool ipv4 = guard_address_is_ipv4(&route->destination.address), search = !ipv4 && place->metric == 0;
    struct network_placement tried = *place;
    int result = EEXIST;

    if (tried.metric == 0)
        tried.metric = ipv4 || route->metric != 0 ? route->metric : IPV6_METRIC;
    for (int i = 0; i < ATTEMPTS; i++, tried.metric--) {
        result = change_route(network, RTM_NEWROUTE, NLM_F_CREATE | (ipv4 ? 0 : NLM_F_EXCL), route, tried);
        if (result != EEXIST || !search || tried.metric == 1)
            break;
    }
    if (result == 0)
        *place = tried;
    return result;
}

int network_route_delete(struct network *network, const struct vip_route *route,
                         struct network_placement place)
{
    int result = 0;

    if (guard_address_is_ipv4(&route->destination.address))
        place.metric = route->metric;
    for (int i = 0; i < ATTEMPTS && result == 0; i++)
        result = change_route(network, RTM_DELROUTE, 0, route, place);
    return result == ESRCH || result == ENODEV ? 0 : result;
}

/* No packet uses the route.  As a blackhole route, it depends on no interface. */
static struct vip_route exported_route(const struct gate_address *address, uint32_t metric)
{
    return (struct vip_route){.destination = {*address, guard_address_is_ipv4(address) ? 32 : 128},
                              .type = VIP_ROUTE_BLACKHOLE,
                              .table = BGP_TABLE,
                              .metric = metric};
}

struct hf_error *network_export(struct network *network, const struct gate_address *address, uint32_t metric)
{
    const struct vip_route route = exported_route(address, metric);
    int result = network_route_add(network, &route, &(struct network_placement){.metric = metric});

    if (result == 0 || result == EEXIST)
        return NULL;
    return hf_error_errno(result, "cannot add the VIP's route to table %d", BGP_TABLE);
}

struct hf_error *network_unexport(struct network *network, const struct gate_address *address)
{
    const struct vip_route route = exported_route(address, 0);
    int result = network_route_delete(network, &route, (struct network_placement){0});

    return result == 0 ? NULL
                       : hf_error_errno(result, "cannot remove the VIP's route from table %d", BGP_TABLE);
}

/* --- the rules that the kernel has --- */

void network_forget_rules(struct network *network)
{
    network->rule_count = 0;
    network->rules_listed = false;
}

static void remember_rule(struct network *network, const struct held_rule *held)
{
    hf_grow(&network->rules, &network->rule_capacity, network->rule_count + 1, sizeof(*held));
    network->rules[network->rule_count++] = *held;
}

static void read_rule_attribute(const struct rtattr *at, struct held_rule *held)
{
    struct vip_rule *rule = &held->rule;
    uint32_t number = 0;

    if (RTA_PAYLOAD(at) == sizeof(number))
        memcpy(&number, RTA_DATA(at), sizeof(number));
    switch (at->rta_type) {
    case FRA_SRC:
        rule->from.address = network_get_address(at);
        break;
    case FRA_DST:
        rule->to.address = network_get_address(at);
        break;
    case FRA_IIFNAME:
        guard_copy(rule->input, sizeof(rule->input), RTA_DATA(at));
        break;
    case FRA_OIFNAME:
        guard_copy(rule->output, sizeof(rule->output), RTA_DATA(at));
        break;
    case FRA_TABLE:
        rule->table = number;
        break;
    case FRA_PRIORITY:
        rule->priority = number;
        break;
    case FRA_FWMARK:
        rule->mark = number;
        break;
    case FRA_FWMASK:
        rule->mark_mask = number;
        break;
    case FRA_SUPPRESS_PREFIXLEN:
        rule->suppresses = number != UINT32_MAX;
        rule->suppressed_prefix = rule->suppresses ? number : 0;
        break;
    case FRA_PROTOCOL:
        held->protocol = *(const uint8_t *)RTA_DATA(at);
        break;
    default:
        held->foreign = held->foreign || at->rta_type != FRA_PAD;
    }
}

static void read_rule(struct network *network, const struct nlmsghdr *message, void *context)
{
    const struct fib_rule_hdr *fixed = NLMSG_DATA(message);
    const uint8_t *action = memchr(rule_actions, fixed->action, sizeof(rule_actions));
    struct held_rule held = {
        .rule = {.has_from = true,
                 .from.prefix = fixed->src_len,
                 .to.prefix = fixed->dst_len,
                 .type = action == NULL ? 0 : (uint8_t)(action - rule_actions),
                 .inverted = (fixed->flags & FIB_RULE_INVERT) != 0},
        .foreign = action == NULL || fixed->tos != 0,
    };
    int length = (int)NLMSG_PAYLOAD(message, sizeof(*fixed));

    if (message->nlmsg_type != RTM_NEWRULE || (fixed->family != AF_INET && fixed->family != AF_INET6))
        return;
    if (fixed->family == AF_INET)
        held.rule.from.address = (struct gate_address){.bytes = {[10] = 0xff, [11] = 0xff}};
    for (const struct rtattr *at = (const void *)(fixed + 1); RTA_OK(at, length); at = RTA_NEXT(at, length))
        read_rule_attribute(at, &held);
    remember_rule(network, &held);
}

static int list_rules(struct network *network)
{
    const struct fib_rule_hdr fixed = {.family = AF_UNSPEC};
    struct network_request request = network_request(RTM_GETRULE, NLM_F_DUMP, &fixed, sizeof(fixed));
    int result;

    if (network->rules_listed)
        return 0;
    network->rule_count = 0;
    result = network_query(network, &request, read_rule, NULL);
    network->rules_listed = result == 0;
    return result;
}

static bool same_selector(const struct vip_address *a, const struct vip_address *b)
{
    return a->prefix == b->prefix && (a->prefix == 0 || guard_address_equal(&a->address, &b->address));
}

bool network_rule_same(const struct vip_rule *a, const struct vip_rule *b)
{
    return same_selector(&a->from, &b->from) && same_selector(&a->to, &b->to) &&
           vip_rule_is_ipv4(a) == vip_rule_is_ipv4(b) && a->table == b->table && a->type == b->type &&
           a->inverted == b->inverted && a->suppresses == b->suppresses &&
           a->suppressed_prefix == b->suppressed_prefix && a->mark == b->mark &&
           a->mark_mask == b->mark_mask && strcmp(a->input, b->input) == 0 &&
           strcmp(a->output, b->output) == 0;
}

/* A rule without a priority is found with any. */
static struct held_rule *find_rule(const struct network *network, const struct vip_rule *rule,
                                   uint8_t protocol)
{
    for (size_t i = 0; i < network->rule_count; i++) {
        struct held_rule *held = &network->rules[i];

        if (held->protocol == protocol && !held->foreign &&
            (rule->priority == 0 || rule->priority == held->rule.priority) &&
            network_rule_same(&held->rule, rule))
            return held;
    }
    return NULL;
}

/* --- changing rules --- */

static int change_rule(struct network *network, uint16_t type, const struct vip_rule *rule, uint8_t protocol)
{
    const struct fib_rule_hdr fixed = {.family = vip_rule_is_ipv4(rule) ? AF_INET : AF_INET6,
                                       .src_len = rule->from.prefix,
                                       .dst_len = rule->to.prefix,
                                       .action = rule_actions[rule->type],
                                       .flags = rule->inverted ? FIB_RULE_INVERT : 0};
    struct network_request request =
        network_request(type, type == RTM_NEWRULE ? NLM_F_CREATE : 0, &fixed, sizeof(fixed));

    if (rule->from.prefix > 0)
        network_put_address(&request, FRA_SRC, &rule->from.address);
    if (rule->to.prefix > 0)
        network_put_address(&request, FRA_DST, &rule->to.address);
    if (rule->input[0] != '\0')
        network_put(&request, FRA_IIFNAME, rule->input, strlen(rule->input) + 1);
    if (rule->output[0] != '\0')
        network_put(&request, FRA_OIFNAME, rule->output, strlen(rule->output) + 1);
    if (rule->mark_mask != 0) {
        network_put_number(&request, FRA_FWMARK, rule->mark);
        network_put_number(&request, FRA_FWMASK, rule->mark_mask);
    }
    if (rule->suppresses)
        network_put_number(&request, FRA_SUPPRESS_PREFIXLEN, rule->suppressed_prefix);
    network_put_number(&request, FRA_TABLE, rule->table);
    network_put_number(&request, FRA_PRIORITY, rule->priority);
    network_put(&request, FRA_PROTOCOL, &protocol, sizeof(protocol));
    return network_ask(network, &request);
}

/* As the kernel would choose: before all rules except those of priority 0. */
static uint32_t free_priority(const struct network *network, bool ipv4)
{
    uint32_t lowest = MAIN_RULE;

    for (size_t i = 0; i < network->rule_count; i++) {
        const struct vip_rule *rule = &network->rules[i].rule;

        if (vip_rule_is_ipv4(rule) == ipv4 && rule->priority > 0 && rule->priority < lowest)
            lowest = rule->priority;
    }
    return lowest > 1 ? lowest - 1 : 1;
}

int network_rule_add(struct network *network, struct vip_rule *rule)
{
    int result = list_rules(network);
    const struct held_rule *held = find_rule(network, rule, PROTOCOL_VIP);

    if (result != 0)
        return result;
    if (held != NULL) {
        rule->priority = held->rule.priority;
        return EEXIST;
    }
    if (rule->priority == 0)
        rule->priority = free_priority(network, vip_rule_is_ipv4(rule));
    result = change_rule(network, RTM_NEWRULE, rule, PROTOCOL_VIP);
    if (result == 0)
        remember_rule(network, &(struct held_rule){.rule = *rule, .protocol = PROTOCOL_VIP});
    return result;
}

/* The kernel deletes the first rule that has the attributes of the request, even if that rule has more. */
static bool may_hit_another(const struct network *network, const struct held_rule *held)
{
    for (const struct held_rule *other = network->rules; other < held; other++)
        if (other->rule.priority == held->rule.priority &&
            vip_rule_is_ipv4(&other->rule) == vip_rule_is_ipv4(&held->rule) &&
            (held->protocol == RTPROT_UNSPEC || other->protocol == held->protocol) &&
            (held->rule.table == 0 || other->rule.table == held->rule.table) &&
            (held->rule.from.prefix == 0 || same_selector(&other->rule.from, &held->rule.from)) &&
            (held->rule.to.prefix == 0 || same_selector(&other->rule.to, &held->rule.to)))
            return true;
    return false;
}

static int delete_held_rule(struct network *network, struct held_rule *held)
{
    int result = change_rule(network, RTM_DELRULE, &held->rule, held->protocol);

    if (result != 0 || may_hit_another(network, held))
        network_forget_rules(network);
    else
        memmove(held, held + 1, (size_t)(network->rules + --network->rule_count - held) * sizeof(*held));
    return result == ENOENT ? 0 : result;
}

int network_rule_delete(struct network *network, const struct vip_rule *rule)
{
    struct held_rule *held;
    int result = 0;

    for (int i = 0; i < ATTEMPTS && result == 0; i++) {
        result = list_rules(network);
        if (result != 0 || (held = find_rule(network, rule, PROTOCOL_VIP)) == NULL)
            break;
        result = delete_held_rule(network, held);
    }
    return result;
}

void network_rule_adopt(struct network *network, const struct vip_rule *rule)
{
    struct vip_rule marked = *rule;
    struct held_rule *held;

    if (list_rules(network) != 0 || find_rule(network, rule, PROTOCOL_VIP) != NULL ||
        (held = find_rule(network, rule, RTPROT_UNSPEC)) == NULL)
        return;
    marked.priority = held->rule.priority;
    if (network_rule_add(network, &marked) != 0)
        return;
    held = find_rule(network, &marked, RTPROT_UNSPEC);
    if (!may_hit_another(network, held))
        delete_held_rule(network, held);
}
