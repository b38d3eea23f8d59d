/* vip_routes.c - see vip_routes.h. */
#include "proto/guard/vip_routes.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "proto/guard/protocol.h"

#define BLANKS " \t\r"

/* One route or rule that is being read. */
struct line {
    const char *name; /* of the parameter */
    char *rest;
};

static const char *const type_names[] = {
    [VIP_ROUTE_UNICAST] = "unicast",
    [VIP_ROUTE_BLACKHOLE] = "blackhole",
    [VIP_ROUTE_UNREACHABLE] = "unreachable",
    [VIP_ROUTE_PROHIBIT] = "prohibit",
    [VIP_ROUTE_THROW] = "throw",
    [VIP_ROUTE_LOCAL] = "local",
};

/* --- words --- */

/* Returns "" at the end of the line. */
static char *take_word(struct line *line)
{
    char *word = line->rest + strspn(line->rest, BLANKS);

    line->rest = word + strcspn(word, BLANKS);
    if (*line->rest != '\0')
        *line->rest++ = '\0';
    return word;
}

static struct hf_error *expected(const struct line *line, const char *what, const char *found)
{
    return hf_error_new(HF_REFUSED, "%s: expected %s, found '%s'", line->name, what, found);
}

static bool find_type(const char *word, enum vip_route_type first, enum vip_route_type last, uint8_t *type)
{
    for (unsigned i = first; i <= last; i++) {
        if (strcmp(word, type_names[i]) == 0) {
            *type = (uint8_t)i;
            return true;
        }
    }
    return false;
}

static struct hf_error *parse_number(const struct line *line, const char *text, uint32_t least, uint32_t most,
                                     uint32_t *result)
{
    char *end;
    unsigned long long number;

    errno = 0;
    number = strtoull(text, &end, strncasecmp(text, "0x", 2) == 0 ? 16 : 10);
    if (!isdigit((unsigned char)text[0]) || errno != 0 || *end != '\0' || number < least || number > most)
        return hf_error_new(HF_REFUSED, "%s: expected a number from %u to %u, found '%s'", line->name, least,
                            most, text);
    *result = (uint32_t)number;
    return NULL;
}

static struct hf_error *take_number(struct line *line, uint32_t least, uint32_t most, uint32_t *result)
{
    return parse_number(line, take_word(line), least, most, result);
}

static struct hf_error *take_table(struct line *line, uint32_t *table)
{
    static const char *const builtin[] = {"default", "main", "local"};
    const char *word = take_word(line);

    for (uint32_t i = 0; i < HF_ARRAY_LENGTH(builtin); i++) {
        if (strcmp(word, builtin[i]) == 0) {
            *table = 253 + i;
            return NULL;
        }
    }
    return parse_number(line, word, 1, UINT32_MAX, table);
}

static struct hf_error *take_interface(struct line *line, char name[GUARD_INTERFACE_MAX + 1])
{
    const char *word = take_word(line);

    if (!guard_interface_ok(word))
        return expected(line, "the name of a network interface", word);
    guard_copy(name, GUARD_INTERFACE_MAX + 1, word);
    return NULL;
}

static struct hf_error *parse_address(const struct line *line, const char *text, struct gate_address *address)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = guard_address_parse(text, address);

    return error == NULL ? NULL : expected(line, "addresses such as 192.0.2.7 or 2001:db8::7", text);
}

static struct hf_error *take_address(struct line *line, bool *has, struct gate_address *address)
{
    *has = true;
    return parse_address(line, take_word(line), address);
}

/* ADDRESS[/PREFIX] */
static struct hf_error *parse_network(const struct line *line, char *text, struct vip_address *network)
{
    struct hf_error *error = parse_address(line, strsep(&text, "/"), &network->address);
    bool ipv4 = guard_address_is_ipv4(&network->address);

    network->prefix = ipv4 ? 32 : 128;
    if (error == NULL && text != NULL && !guard_prefix_parse(text, ipv4, &network->prefix))
        return expected(line, ipv4 ? "a netmask of 0 to 32 bits" : "a prefix of 0 to 128 bits", text);
    return error;
}

static struct vip_address all_addresses(bool ipv4)
{
    return ipv4 ? (struct vip_address){.address.bytes = {[10] = 0xff, [11] = 0xff}} : (struct vip_address){0};
}

/* --- routes --- */

static struct hf_error *take_route_option(struct line *line, const char *key, struct vip_route *route)
{
    if (strcmp(key, "via") == 0)
        return take_address(line, &route->has_gateway, &route->gateway);
    if (strcmp(key, "src") == 0)
        return take_address(line, &route->has_source, &route->source);
    if (strcmp(key, "dev") == 0)
        return take_interface(line, route->interface);
    if (strcmp(key, "table") == 0)
        return take_table(line, &route->table);
    if (strcmp(key, "metric") == 0)
        return take_number(line, 0, UINT32_MAX, &route->metric);
    if (strcmp(key, "mtu") == 0)
        return take_number(line, 68, 65520, &route->mtu);
    if (strcmp(key, "advmss") == 0)
        return take_number(line, 1, 65495, &route->advmss);
    if (strcmp(key, "onlink") != 0)
        return expected(line, "via, dev, src, table, metric, mtu, advmss or onlink", key);
    route->onlink = true;
    return NULL;
}

static struct hf_error *take_route(struct line *line, struct vip_route *route)
{
    char *destination = take_word(line);
    struct hf_error *error = NULL;
    bool ipv4;

    if (find_type(destination, VIP_ROUTE_UNICAST, VIP_ROUTE_LOCAL, &route->type))
        destination = take_word(line);
    for (const char *key; error == NULL && *(key = take_word(line)) != '\0';)
        error = take_route_option(line, key, route);
    if (error != NULL)
        return error;
    ipv4 = strcmp(destination, "default") == 0;
    if (!ipv4 && strcmp(destination, "default6") != 0)
        return parse_network(line, destination, &route->destination);
    if (route->type == VIP_ROUTE_UNICAST && !route->has_gateway && route->interface[0] == '\0')
        return expected(line, "default via ADDRESS or default dev NIC", destination);
    if (route->has_gateway || route->has_source)
        ipv4 = ipv4 && guard_address_is_ipv4(route->has_gateway ? &route->gateway : &route->source);
    route->destination = all_addresses(ipv4);
    return NULL;
}

/* --- rules --- */

/* A selector "all" only says that the rule is meant to match every address. */
static struct hf_error *take_selector(struct line *line, bool *has, struct vip_address *network, bool *all)
{
    char *word = take_word(line);

    *has = strcmp(word, "all") != 0;
    *all = *all || !*has;
    return *has ? parse_network(line, word, network) : NULL;
}

/* MARK[/MASK] */
static struct hf_error *take_mark(struct line *line, struct vip_rule *rule)
{
    char *mask = take_word(line);
    struct hf_error *error = parse_number(line, strsep(&mask, "/"), 0, UINT32_MAX, &rule->mark);

    rule->mark_mask = UINT32_MAX;
    return error != NULL || mask == NULL ? error : parse_number(line, mask, 1, UINT32_MAX, &rule->mark_mask);
}

static struct hf_error *take_rule_option(struct line *line, const char *key, struct vip_rule *rule, bool *all)
{
    if (strcmp(key, "from") == 0)
        return take_selector(line, &rule->has_from, &rule->from, all);
    if (strcmp(key, "to") == 0)
        return take_selector(line, &rule->has_to, &rule->to, all);
    if (strcmp(key, "iif") == 0)
        return take_interface(line, rule->input);
    if (strcmp(key, "oif") == 0)
        return take_interface(line, rule->output);
    if (strcmp(key, "fwmark") == 0)
        return take_mark(line, rule);
    if (strcmp(key, "table") == 0 || strcmp(key, "lookup") == 0)
        return take_table(line, &rule->table);
    if (strcmp(key, "priority") == 0)
        return take_number(line, 1, UINT32_MAX, &rule->priority);
    if (strcmp(key, "suppress_prefixlength") == 0) {
        rule->suppresses = true;
        return take_number(line, 0, 128, &rule->suppressed_prefix);
    }
    if (strcmp(key, "not") == 0)
        rule->inverted = true;
    else if (!find_type(key, VIP_ROUTE_BLACKHOLE, VIP_ROUTE_PROHIBIT, &rule->type))
        return expected(line,
                        "from, to, iif, oif, fwmark, not, inet6, priority, suppress_prefixlength, table, "
                        "blackhole, unreachable or prohibit",
                        key);
    return NULL;
}

static struct hf_error *take_rule(struct line *line, struct vip_rule *rule)
{
    struct hf_error *error = NULL;
    bool all = false, ipv6 = false;

    for (const char *key; error == NULL && *(key = take_word(line)) != '\0';) {
        if (strcmp(key, "inet6") == 0)
            ipv6 = true;
        else
            error = take_rule_option(line, key, rule, &all);
    }
    if (error != NULL)
        return error;
    /* The family of a rule is that of its addresses, so a rule without any gets one that matches all. */
    all =
        all || rule->mark_mask != 0 || rule->input[0] != '\0' || rule->output[0] != '\0' || rule->suppresses;
    if (all && !rule->has_from && !rule->has_to) {
        rule->has_from = true;
        rule->from = all_addresses(!ipv6);
    }
    return ipv6 && vip_rule_is_ipv4(rule) ? expected(line, "IPv6 addresses after inet6", "IPv4") : NULL;
}

/* --- lists --- */

/* Moves on to the next entry that is not blank.  Returns false at the end. */
static bool next_line(char **value, struct line *line)
{
    while ((line->rest = strsep(value, ";\n")) != NULL)
        if (line->rest[strspn(line->rest, BLANKS)] != '\0')
            return true;
    return false;
}

struct hf_error *vip_routes_parse(const char *name, char *value, struct vip_config *vip)
{
    struct line line = {.name = name};
    struct hf_error *error = NULL;

    while (error == NULL && next_line(&value, &line)) {
        if (vip->route_count == VIP_ROUTES_MAX)
            return hf_error_new(HF_REFUSED, "%s: expected at most %d routes", name, VIP_ROUTES_MAX);
        error = take_route(&line, &vip->routes[vip->route_count++]);
    }
    return error;
}

struct hf_error *vip_rules_parse(const char *name, char *value, struct vip_config *vip)
{
    struct line line = {.name = name};
    struct hf_error *error = NULL;

    while (error == NULL && next_line(&value, &line)) {
        if (vip->rule_count == VIP_RULES_MAX)
            return hf_error_new(HF_REFUSED, "%s: expected at most %d rules", name, VIP_RULES_MAX);
        error = take_rule(&line, &vip->rules[vip->rule_count++]);
    }
    return error;
}
