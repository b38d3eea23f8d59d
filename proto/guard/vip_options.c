/* vip_options.c - see vip_options.h. */
#include "proto/guard/vip_options.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/duration.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/step_options.h"
#include "proto/guard/track.h"
#include "proto/guard/vip_parameters.h"
#include "proto/guard/vip_routes.h"

enum { VALUE_MAX = 4096, ADDRESSES_VALUE_MAX = 64 * GATE_VIPS_MAX };

/* A value whose meaning depends on other parameters: it is kept until all are known. */
struct deferred {
    const char *name;
    char value[64];
    bool given; /* by the user, not by default */
};

struct parser {
    struct vip_options *options;
    struct deferred interval, netmask;
    bool defaults_taken;
    bool lockless;
    bool has_hooks;
};

/* --- words --- */

/* The next word of a list, or NULL; *rest goes on behind it. */
static char *next_word(char **rest, const char *separators)
{
    char *word = *rest + strspn(*rest, separators);
    size_t length = strcspn(word, separators);

    if (length == 0)
        return NULL;
    *rest = word + length;
    if (**rest != '\0')
        *(*rest)++ = '\0';
    return word;
}

static bool parse_number(const char *text, long least, long most, long *number)
{
    char *end;

    if (!isdigit((unsigned char)text[0]) && text[0] != '-')
        return false;
    errno = 0;
    *number = strtol(text, &end, 10);
    return errno == 0 && *end == '\0' && *number >= least && *number <= most;
}

/* "100ms", "0.1", "2s", "1min" to microseconds. */
static bool parse_time(const char *text, uint64_t *us)
{
    int64_t value;

    if (!hf_duration_us(text, HF_BARE_SECONDS, &value) || value > INT64_C(4000000000))
        return false;
    *us = (uint64_t)value;
    return true;
}

uint32_t vip_options_milliseconds(const char *text)
{
    uint64_t us;

    return text != NULL && parse_time(text, &us) ? (uint32_t)(us / 1000) : 0;
}

static struct hf_error *expected(const char *name, const char *what, const char *value)
{
    return hf_error_new(HF_REFUSED, "%s: expected %s, found '%s'", name, what, value);
}

static struct hf_error *too_many(const char *name, int most, const char *what)
{
    return hf_error_new(HF_REFUSED, "%s: expected at most %d %s", name, most, what);
}

/* --- addresses --- */

static struct hf_error *parse_address(const char *name, const char *text, struct gate_address *address)
{
    struct hf_error *error = guard_address_parse(text, address);

    if (error == NULL)
        return NULL;
    hf_error_free(error);
    return expected(name, "addresses such as 192.0.2.7 or 2001:db8::7", text);
}

/* ADDRESS[/PREFIX]; *given: it had one. Without, the prefix is the address' length. */
static struct hf_error *parse_prefixed(const char *name, char *text, struct vip_address *result,
                                       bool *given)
{
    char *slash = strchr(text, '/');
    struct hf_error *error;

    if (slash != NULL)
        *slash++ = '\0';
    error = parse_address(name, text, &result->address);
    if (error != NULL)
        return error;

    bool ipv4 = guard_address_is_ipv4(&result->address);

    *given = slash != NULL;
    result->prefix = ipv4 ? 32 : 128;
    if (slash != NULL && !guard_prefix_parse(slash, ipv4, &result->prefix))
        return expected(name, ipv4 ? "a netmask of 0 to 32 bits" : "a prefix of 0 to 128 bits", slash);
    return NULL;
}

static struct hf_error *take_ip(struct parser *parser, const char *name, char *value)
{
    struct vip_config *vip = &parser->options->vip;
    char *word;

    while ((word = next_word(&value, " ,\t\n")) != NULL) {
        struct hf_error *error;

        if (vip->address_count == GATE_VIPS_MAX)
            return too_many(name, GATE_VIPS_MAX, "addresses");
        error = parse_prefixed(name, word, vip_options_address(parser->options, vip->address_count),
                               &parser->options->prefix_given[vip->address_count]);
        if (error != NULL)
            return error;
        vip->address_count++;
    }
    return NULL;
}

static struct hf_error *take_peers(struct parser *parser, const char *name, char *value)
{
    struct vip_config *vip = &parser->options->vip;
    char *word;

    while ((word = next_word(&value, " ,\t\n")) != NULL) {
        struct hf_error *error;

        if (vip->peer_count == VIP_PEERS_MAX)
            return too_many(name, VIP_PEERS_MAX, "addresses");
        error = parse_address(name, word, &vip->peers[vip->peer_count]);
        if (error != NULL)
            return error;
        vip->peer_count++;
    }
    return NULL;
}

static struct hf_error *take_source(struct parser *parser, const char *name, char *value)
{
    struct vip_config *vip = &parser->options->vip;
    char *word;

    while ((word = next_word(&value, " ,\t\n")) != NULL) {
        struct gate_address address;
        struct hf_error *error = parse_address(name, word, &address);

        if (error != NULL)
            return error;
        if (guard_address_is_ipv4(&address)) {
            vip->has_source4 = true;
            vip->source4 = address;
        } else {
            vip->has_source6 = true;
            vip->source6 = address;
        }
    }
    return NULL;
}

/* --- simple ones --- */

static struct hf_error *defer(const struct parser *parser, const char *name, const char *value,
                              struct deferred *deferred)
{
    deferred->name = name;
    deferred->given = parser->defaults_taken;
    guard_copy(deferred->value, sizeof(deferred->value), value);
    return NULL;
}

static struct hf_error *take_lock(struct parser *parser, const char *name, char *value)
{
    if (strcmp(value, "none") != 0 && strcmp(value, "auto") != 0)
        return expected(name, "auto or none", value);
    parser->lockless = strcmp(value, "none") == 0;
    return NULL;
}

static struct hf_error *take_announce(struct vip_config *vip, const char *name, const char *value)
{
    static const enum vip_announce known[] = {VIP_ANNOUNCE_ARP, VIP_ANNOUNCE_NONE, VIP_ANNOUNCE_BGP,
                                              VIP_ANNOUNCE_ANYCAST};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++) {
        if (strcmp(value, vip_announce_name(known[i])) != 0)
            continue;
        vip->announce = known[i];
        return NULL;
    }
    return expected(name, "arp, none, bgp or anycast", value);
}

static struct hf_error *take_port(const char *name, const char *value, uint16_t *member)
{
    enum { SSH_PORT = 22, LOCK_SERVER_PORT = 7433 };
    long number;

    if (!parse_number(value, 1, UINT16_MAX, &number))
        return expected(name, "a TCP port from 1 to 65535", value);
    if (number == SSH_PORT || number == LOCK_SERVER_PORT)
        return expected(name, "an unused port, because it is closed on all nodes but the owner", value);
    *member = (uint16_t)number;
    return NULL;
}

static struct hf_error *take_nic(const char *name, const char *value, char member[GUARD_INTERFACE_MAX + 1])
{
    if (!guard_interface_ok(value))
        return expected(name, "the name of a network interface, at most 15 characters", value);
    guard_copy(member, GUARD_INTERFACE_MAX + 1, value);
    return NULL;
}

static struct hf_error *take_group(struct parser *parser, const char *name, char *value)
{
    struct vip_config *vip = &parser->options->vip;

    if (!guard_name_ok(value) || strlen(value) > VIP_ID_MAX)
        return expected(name, "1 to 58 letters, digits and . _ - : @ /", value);
    guard_copy(vip->group, sizeof(vip->group), value);
    return NULL;
}

static struct hf_error *take_password(struct parser *parser, const char *name, char *value)
{
    if (strlen(value) > VIP_PASSWORD_MAX)
        return hf_error_new(HF_REFUSED, "%s: expected a password of at most %d characters", name,
                            VIP_PASSWORD_MAX);
    guard_copy(parser->options->vip.password, sizeof(parser->options->vip.password), value);
    return NULL;
}

static struct hf_error *take_checksum(struct parser *parser, const char *name, char *value)
{
    struct vip_config *vip = &parser->options->vip;

    if (strcmp(value, "plain") == 0)
        vip->flags &= (uint8_t)~VIP_PSEUDO_HEADER;
    else if (strcmp(value, "pseudo") == 0)
        vip->flags |= VIP_PSEUDO_HEADER;
    else
        return expected(name, "pseudo (RFC 5798) or plain (RFC 9568)", value);
    return NULL;
}

/* A number into a member of one byte. */
static struct hf_error *take_byte(const char *name, const char *value, long least, long most, uint8_t *member)
{
    long number;

    if (!parse_number(value, least, most, &number))
        return hf_error_new(HF_REFUSED, "%s: expected a number from %ld to %ld, found '%s'", name, least,
                            most, value);
    *member = (uint8_t)number;
    return NULL;
}

static struct hf_error *take_milliseconds(const char *name, const char *value, uint32_t *member)
{
    uint64_t us;

    if (!parse_time(value, &us))
        return expected(name, "a time such as 5, 0.5 or 100ms (seconds without a unit)", value);
    *member = (uint32_t)(us / 1000);
    return NULL;
}

static struct hf_error *take_flag(const char *name, const char *value, uint8_t flag, uint8_t *flags)
{
    static const char *const yes[] = {"true", "yes", "on", "1", "y"}, *const no[] = {"false", "no", "off",
                                                                                     "0", "n"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(yes); i++) {
        if (strcasecmp(value, yes[i]) == 0) {
            *flags |= flag;
            return NULL;
        }
        if (strcasecmp(value, no[i]) == 0) {
            *flags &= (uint8_t)~flag;
            return NULL;
        }
    }
    return expected(name, "true or false", value);
}

/* --- tracked things --- */

static struct vip_track *add_track(struct vip_config *vip)
{
    return vip->track_count == VIP_TRACKS_MAX ? NULL : &vip->tracks[vip->track_count++];
}

static struct hf_error *parse_weight(const char *name, const char *text, int16_t *weight)
{
    long number;

    if (!parse_number(text, -253, 253, &number))
        return expected(name, "a weight of -253 to 253", text);
    *weight = (int16_t)number;
    return NULL;
}

/* NAME[:WEIGHT]... */
static struct hf_error *take_tracked(struct parser *parser, const char *name, char *value,
                                     enum vip_track_kind kind, const char *prefix,
                                     bool (*ok)(const char *), const char *what)
{
    char *word;

    while ((word = next_word(&value, " ,\t\n")) != NULL) {
        struct vip_track *track = add_track(&parser->options->vip);
        char *colon = strrchr(word, ':');
        struct hf_error *error = NULL;

        if (track == NULL)
            return too_many(name, VIP_TRACKS_MAX, "tracked things");
        if (colon != NULL) {
            *colon = '\0';
            error = parse_weight(name, colon + 1, &track->weight);
        }
        if (error != NULL)
            return error;
        if (!ok(word) || strlen(prefix) + strlen(word) >= sizeof(track->name))
            return expected(name, what, word);
        track->kind = kind;
        snprintf(track->name, sizeof(track->name), "%s%s", prefix, word);
    }
    return NULL;
}

static struct hf_error *take_track_interface(struct parser *parser, const char *name, char *value)
{
    return take_tracked(parser, name, value, VIP_TRACK_INTERFACE, "", guard_interface_ok,
                        "names of network interfaces, each with an optional :WEIGHT");
}

/* To the guard each is a script, whose outcome the agent tells. */
static struct hf_error *take_track_attribute(struct parser *parser, const char *name, char *value)
{
    return take_tracked(parser, name, value, VIP_TRACK_SCRIPT, "attribute-", guard_name_ok,
                        "names of node attributes, each with an optional :WEIGHT");
}

/* The guard knows the n-th entry as script-n or check-n; the agent or its watcher runs them. */
static struct hf_error *take_track_entries(struct parser *parser, const char *name, char *value, bool are_checks)
{
    for (unsigned number = 1; track_has_next(&value); number++) {
        struct vip_track *track = add_track(&parser->options->vip);
        struct track_entry entry;
        struct hf_error *error;

        if (track == NULL)
            return too_many(name, VIP_TRACKS_MAX, "tracked things");
        error = (are_checks ? track_parse_check : track_parse_next)(&value, &entry);
        if (error != NULL)
            return hf_error_wrap(error, "%s", name);
        track->kind = VIP_TRACK_SCRIPT;
        track->weight = (int16_t)entry.weight;
        snprintf(track->name, sizeof(track->name), "%s-%u", are_checks ? "check" : "script", number);
    }
    return NULL;
}

/* --- by the table --- */

static struct hf_error *take_value(struct parser *parser, const struct vip_parameter *parameter,
                                   const char *text)
{
    struct vip_config *vip = &parser->options->vip;
    void *member = (char *)vip + parameter->offset;
    const char *name = parameter->name;
    int size = parameter->syntax == VIP_SYNTAX_ADDRESSES ? ADDRESSES_VALUE_MAX : VALUE_MAX;
    char value[ADDRESSES_VALUE_MAX];

    if (strlen(text) >= (size_t)size)
        return too_many(name, size - 1, "bytes");
    strcpy(value, text);
    switch (parameter->syntax) {
    case VIP_SYNTAX_NUMBER:
        return take_byte(name, value, parameter->least, parameter->most, member);
    case VIP_SYNTAX_TIME:
        return take_milliseconds(name, value, member);
    case VIP_SYNTAX_FLAG:
        return take_flag(name, value, parameter->flag, &vip->flags);
    case VIP_SYNTAX_NETMASK:
        return defer(parser, name, value, &parser->netmask);
    case VIP_SYNTAX_INTERVAL:
        return defer(parser, name, value, &parser->interval);
    case VIP_SYNTAX_ADDRESSES:
        return take_ip(parser, name, value);
    case VIP_SYNTAX_INTERFACE:
        return take_nic(name, value, member);
    case VIP_SYNTAX_LOCK:
        return take_lock(parser, name, value);
    case VIP_SYNTAX_ANNOUNCE:
        return take_announce(vip, name, value);
    case VIP_SYNTAX_PORT:
        return take_port(name, value, &vip->probe_port);
    case VIP_SYNTAX_GROUP:
        return take_group(parser, name, value);
    case VIP_SYNTAX_PEERS:
        return take_peers(parser, name, value);
    case VIP_SYNTAX_SOURCES:
        return take_source(parser, name, value);
    case VIP_SYNTAX_PASSWORD:
        return take_password(parser, name, value);
    case VIP_SYNTAX_CHECKSUM:
        return take_checksum(parser, name, value);
    case VIP_SYNTAX_TRACKED_INTERFACES:
        return take_track_interface(parser, name, value);
    case VIP_SYNTAX_TRACKED_SCRIPTS:
    case VIP_SYNTAX_TRACKED_CHECKS:
        return take_track_entries(parser, name, value, parameter->syntax == VIP_SYNTAX_TRACKED_CHECKS);
    case VIP_SYNTAX_TRACKED_ATTRIBUTES:
        return take_track_attribute(parser, name, value);
    case VIP_SYNTAX_ROUTES:
        return vip_routes_parse(name, value, vip);
    case VIP_SYNTAX_RULES:
        return vip_rules_parse(name, value, vip);
    case VIP_SYNTAX_PREPARE_STEP:
        parser->has_hooks = true;
        return step_configure(STEP_PREPARE, value, &vip->steps);
    case VIP_SYNTAX_ANNOUNCE_STEP:
        parser->has_hooks = true;
        return step_configure(STEP_ANNOUNCE, value, &vip->steps);
    case VIP_SYNTAX_HOOK:
        parser->has_hooks = true;
        return hook_parse(name, value, &(struct hook){0});
    case VIP_SYNTAX_AGENT_FLAG:
        return take_flag(name, value, 1, &(uint8_t){0});
    }
    abort();
}

static struct hf_error *take_defaults(struct parser *parser)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < vip_parameter_count && error == NULL; i++)
        if (vip_parameters[i].by_default != NULL)
            error = take_value(parser, &vip_parameters[i], vip_parameters[i].by_default);
    parser->defaults_taken = true;
    return error;
}

static struct hf_error *take_word(struct parser *parser, const char *word)
{
    size_t length = strcspn(word, "=");
    const struct vip_parameter *parameter = vip_parameter_named(word, length);

    if (word[length] == '\0')
        return hf_error_new(HF_USAGE, "'%s': expected NAME=VALUE", word);
    if (parameter == NULL)
        return hf_error_new(HF_REFUSED, "%.*s: unknown VIP parameter", (int)length, word);
    return word[length + 1] == '\0' ? NULL : take_value(parser, parameter, word + length + 1);
}

/* --- what depends on several --- */

static struct hf_error *set_netmask(struct parser *parser)
{
    struct vip_options *options = parser->options;

    for (unsigned i = 0; i < options->vip.address_count && parser->netmask.given; i++) {
        struct vip_address *address = vip_options_address(options, i);

        if (options->prefix_given[i])
            continue;
        if (!guard_prefix_parse(parser->netmask.value, guard_address_is_ipv4(&address->address), &address->prefix))
            return expected(parser->netmask.name,
                            "a netmask such as 24 or 255.255.255.0 that fits the addresses",
                            parser->netmask.value);
        options->prefix_given[i] = true;
    }
    return NULL;
}

static struct hf_error *set_interval(struct parser *parser)
{
    struct vip_config *vip = &parser->options->vip;
    bool second = vip->version == 2;
    const char *value = second && !parser->interval.given ? "1" : parser->interval.value;
    uint64_t us;

    if (!parse_time(value, &us))
        us = 0;
    if (second ? us < 1000000 || us > 255000000 || us % 1000000 != 0
               : us < 10000 || us > 40950000 || us % 10000 != 0)
        return expected(parser->interval.name,
                        second ? "whole seconds, 1 to 255, for version 2"
                               : "0.01 to 40.95 seconds in steps of 0.01 for version 3",
                        value);
    vip->interval_us = (uint32_t)us;
    return NULL;
}

/* Adverts name the first addresses only, and each family needs one there. */
static void set_more(struct vip_options *options)
{
    enum { LAST = VIP_ADDRESSES_MAX - 1 };
    struct vip_config *vip = &options->vip;
    const struct vip_address last = vip->addresses[LAST];
    bool last_given = options->prefix_given[LAST], ipv4 = guard_address_is_ipv4(&last.address);
    unsigned other = 0;

    if (vip->address_count <= VIP_ADDRESSES_MAX)
        return;
    vip->more = options->more;
    while (other < vip->address_count && guard_address_is_ipv4(&vip_address_at(vip, other)->address) == ipv4)
        other++;
    if (other < LAST || other == vip->address_count)
        return;
    vip->addresses[LAST] = *vip_address_at(vip, other);
    options->prefix_given[LAST] = options->prefix_given[other];
    *vip_options_address(options, other) = last;
    options->prefix_given[other] = last_given;
}

/* With a shorter prefix on lo, the kernel would take the whole network for its own. */
static void set_loopback(struct vip_options *options)
{
    struct vip_config *vip = &options->vip;

    if (vip_has_layer2(vip) || (vip->interface[0] != '\0' && strcmp(vip->interface, "lo") != 0))
        return;
    guard_copy(vip->interface, sizeof(vip->interface), "lo");
    for (unsigned i = 0; i < vip->address_count; i++) {
        struct vip_address *address = vip_options_address(options, i);

        address->prefix = guard_address_is_ipv4(&address->address) ? 32 : 128;
        options->prefix_given[i] = true;
    }
}

static void set_lock(struct parser *parser)
{
    struct vip_config *vip = &parser->options->vip;

    if (!parser->lockless && vip->announce != VIP_ANNOUNCE_ANYCAST)
        snprintf(vip->lock, sizeof(vip->lock), "vip/%.58s",
                 vip->group[0] != '\0' ? vip->group : vip->id);
}

/* Everything but the interface, which may still be open. */
static struct hf_error *check(const struct vip_config *vip, bool has_hooks)
{
    struct vip_config copy = *vip;
    const char *fault;

    if (copy.address_count == 0 &&
        (!vip_has_layer2(vip) || (!has_hooks && copy.route_count + copy.rule_count == 0)))
        return hf_error_new(HF_REFUSED, "ip: expected at least one address, such as 192.0.2.7/24");
    if (copy.address_count == 0 && (copy.interface[0] == '\0' || copy.vrid == 0))
        return hf_error_new(HF_REFUSED, "ip: expected at least one address, or else both nic and vrid");
    if (copy.address_count == 0 && (copy.flags & VIP_VMAC))
        return hf_error_new(HF_REFUSED, "use_vmac: expected an address in ip");
    if (copy.interface[0] == '\0')
        guard_copy(copy.interface, sizeof(copy.interface), "any");
    fault = vip_config_fault(&copy);
    return fault == NULL ? NULL : hf_error_new(HF_REFUSED, "%s", fault);
}

struct hf_error *vip_options_parse(const char *id, char *const *words, int count, struct vip_options *options)
{
    struct parser parser = {.options = options};
    struct hf_error *error;

    memset(options, 0, sizeof(*options));
    guard_copy(options->vip.id, sizeof(options->vip.id), id);
    error = take_defaults(&parser);
    for (int i = 0; i < count && error == NULL; i++)
        error = take_word(&parser, words[i]);
    if (error == NULL)
        error = set_netmask(&parser);
    if (error == NULL)
        error = set_interval(&parser);
    if (error != NULL)
        return error;
    set_more(options);
    set_loopback(options);
    set_lock(&parser);
    return check(&options->vip, parser.has_hooks);
}
