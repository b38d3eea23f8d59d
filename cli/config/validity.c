/* validity.c - see validity.h. */
#include "cli/config/validity.h"

#include <arpa/inet.h>
#include <string.h>

#include "cli/config/addresses.h"
#include "cli/config/changed.h"
#include "cli/config/neighbours.h"
#include "cli/config/resources.h"
#include "cli/config/review.h"
#include "cli/crm/acl_rules.h"
#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "proto/checkd/endpoint.h"
#include "proto/guard/address.h"
#include "proto/guard/vip_parameters.h"

enum { TIMEOUT_MAX_MS = 24 * 24 * 3600 * 1000 }; /* HAProxy counts milliseconds in 31 bits */
enum { PROBES_MAX = 8 };                         /* limits the time that a large change takes */

/* --- HAProxy --- */

static struct hf_error *check_path(const char *name, const char *value)
{
    if (*value == '/' && strpbrk(value, " \t\r\n\"'\\#$") == NULL)
        return NULL;
    return hf_error_new(HF_USAGE,
                        "invalid path in '%s=%s'\n"
                        "hint: begin it with /, and use no spaces, quotes, backslashes, # or $",
                        name, value);
}

static struct hf_error *check_timeout(const char *name, const char *value)
{
    int64_t ms;

    if (hf_duration_ms(value, HF_BARE_SECONDS, &ms) && ms >= 1 && ms <= TIMEOUT_MAX_MS)
        return NULL;
    return hf_error_new(HF_USAGE, "found '%s=%s', expected a duration from 1ms to 24d", name, value);
}

static struct hf_error *check_mode(const char *name, const char *value)
{
    if (strcmp(value, "http") == 0 || strcmp(value, "tcp") == 0)
        return NULL;
    return hf_error_new(HF_USAGE, "found 'mode=%s', expected mode=http or mode=tcp", value);
}

/* HAProxy also takes the path of a Unix socket, and an address with a prefix such as unix@. */
static struct hf_error *check_endpoint(const char *word, bool is_listener)
{
    const char *port = strrchr(word, ':');
    bool is_wildcard = is_listener && port != NULL && port - word <= (long)strspn(word, "*:");
    HF_CLEANUP(hf_freep) char *text = is_wildcard ? hf_asprintf("0.0.0.0%s", port) : hf_strdup(word);
    struct endpoint at;
    struct hf_error *error;

    if (*word == '\0' || *word == '/' || strchr(word, '@') != NULL)
        return NULL;
    if (is_listener && port != NULL && strchr(port, '-') != NULL) /* a range of ports */
        *strrchr(text, '-') = '\0';
    error = endpoint_parse(text, &at);
    if (error == NULL && is_listener && at.port == 0)
        error = hf_error_new(HF_USAGE, "found '%s', expected ADDRESS:PORT", word);
    return error;
}

static struct hf_error *check_endpoints(const char *name, const char *value)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(value);
    struct hf_error *error = NULL;

    for (char *rest = list, *word; error == NULL && (word = strsep(&rest, " \t\n")) != NULL;)
        error = check_endpoint(word, strcmp(name, "bind") == 0);
    return hf_error_wrap(error, "%s", name);
}

static const struct {
    const char *name;
    struct hf_error *(*check)(const char *name, const char *value);
} haproxy_rules[] = {
    {"certificate", check_path},
    {"check", check_path},
    {"timeout", check_timeout},
    {"timeout_client", check_timeout},
    {"timeout_server", check_timeout},
    {"timeout_connect", check_timeout},
    {"mode", check_mode},
    {"servers", check_endpoints},
    {"bind", check_endpoints},
};

struct hf_error *validity_of_haproxy(const char *name, const char *value)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(haproxy_rules); i++)
        if (strcmp(name, haproxy_rules[i].name) == 0)
            return haproxy_rules[i].check(name, value);
    return NULL;
}

static bool is_set(const xmlNode *primitive, const char *name)
{
    return changed_parameter(NULL, primitive, name) != NULL;
}

static bool parses(const char *word, struct endpoint *at)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = endpoint_parse(word, at);

    return error == NULL;
}

/* Returns a server that is one of the proxy's own listeners, or NULL.  The caller frees the result. */
static char *find_loop(const xmlNode *proxy)
{
    HF_CLEANUP(hf_freep) char *listeners = hf_strdup(changed_parameter(NULL, proxy, "bind"));
    struct endpoint listener, server;

    for (char *others = listeners, *bind; (bind = strsep(&others, " \t\n")) != NULL;) {
        HF_CLEANUP(hf_freep)
        char *servers = parses(bind, &listener) ? hf_strdup(changed_parameter(NULL, proxy, "servers")) : NULL;

        for (char *rest = servers, *word; (word = strsep(&rest, " \t\n")) != NULL;)
            if (parses(word, &server) && endpoint_equal(&server, &listener))
                return hf_strdup(word);
    }
    return NULL;
}

/* Such a server passes its checks, so it also hides the loss of all others. */
static struct hf_error *check_loop(const xmlNode *old, const xmlNode *proxy)
{
    HF_CLEANUP(hf_freep) char *server = find_loop(proxy), *earlier = server != NULL ? find_loop(old) : NULL;

    if (server == NULL || earlier != NULL)
        return NULL;
    return hf_error_new(HF_USAGE, "server %s is the proxy's own address, so requests would loop", server);
}

static struct hf_error *check_haproxy(const xmlNode *old, const xmlNode *proxy)
{
    bool has_servers = is_set(proxy, "servers");

    if (has_servers && is_set(proxy, "config") && !(is_set(old, "servers") && is_set(old, "config")))
        return hf_error_new(HF_USAGE, "both servers and config are given\n"
                                      "hint: 'holdfast haproxy eject' replaces the servers with a file");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(haproxy_rules); i++) {
        const char *name = haproxy_rules[i].name, *value = changed_parameter(old, proxy, name);
        struct hf_error *error = value != NULL ? haproxy_rules[i].check(name, value) : NULL;

        if (error != NULL)
            return error;
    }
    return check_loop(old, proxy);
}

/* --- addresses --- */

/* The machines are looked up when the first new address is found. */
struct validity {
    bool is_local;
    struct addresses *machines, *resources;
    const xmlNode *before;
    struct addresses *earlier; /* those of `before' */
    struct addresses *served;
    int probes;
};

static void validity_clear(struct validity *validity)
{
    addresses_freep(&validity->machines);
    addresses_freep(&validity->resources);
    addresses_freep(&validity->earlier);
    addresses_freep(&validity->served);
}

static bool adds_address(const xmlNode *primitive)
{
    const char *type = hf_xml_get_or(resource_agent(primitive), "type", "");

    return resource_is_own(primitive, "VIP") || strcmp(type, "IPaddr2") == 0 || strcmp(type, "IPaddr") == 0;
}

static bool is_stopped(const xmlNode *primitive)
{
    const char *role = cib_meta(primitive, "target-role");

    return role != NULL && strcasecmp(role, "Stopped") == 0;
}

static bool is_running_vip(const xmlNode *primitive)
{
    return resource_is_own(primitive, "VIP") && !is_stopped(primitive);
}

static bool has_new_address(const xmlNode *old, const xmlNode *primitive)
{
    return changed_parameter(old, primitive, "ip") != NULL ||
           changed_parameter(old, primitive, "nic") != NULL;
}

/* The unchanged resources come first, so that the changed one is blamed for a duplicate. */
static struct hf_error *index_unchanged(void *context, const xmlNode *old, const xmlNode *primitive)
{
    if (adds_address(primitive) && !is_stopped(primitive) && !has_new_address(old, primitive))
        addresses_add(context, primitive);
    return NULL;
}

static const struct addresses *earlier_addresses(struct validity *validity)
{
    if (validity->earlier == NULL)
        validity->earlier = addresses_new(hf_xml_child(validity->before, "resources"));
    return validity->earlier;
}

/* Returns the id of another VIP that has one of the new addresses in this index, and keeps running; or NULL.
 */
static const char *find_giver(const struct addresses *index, const xmlNode *vip,
                              const struct addresses *known, char **address)
{
    const char *id = addresses_rival(index, vip, known, address);
    const xmlNode *giver = id != NULL ? resource_in(vip->doc, id) : NULL;

    return is_running_vip(giver) ? id : NULL;
}

/* Both VIPs would be reloaded at once, and the guard refuses an address that the other one still has. */
static struct hf_error *check_handover(struct validity *validity, const xmlNode *vip,
                                       const struct addresses *known)
{
    HF_CLEANUP(hf_freep) char *address = NULL, *served = NULL;
    const char *id = find_giver(earlier_addresses(validity), vip, known, &address);

    if (id != NULL)
        return hf_error_new(HF_REFUSED,
                            "address %s cannot pass from %s to another running VIP in one change\n"
                            "hint: first remove it from %s",
                            address, id, id);
    id = find_giver(validity->served, vip, known, &served);
    if (id != NULL)
        return hf_error_new(HF_REFUSED,
                            "%s still serves the address %s, because its change has not taken effect\n"
                            "hint: if %s or its node is in maintenance, end that first",
                            id, served, id);
    return NULL;
}

/* The guard probes before a VIP starts, but a running one takes a new address at once. */
static struct hf_error *check_neighbours(struct validity *validity, const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(vip, "ip"));

    for (char *rest = list, *word; (word = strsep(&rest, " \t\n,")) != NULL;) {
        const char *text = strsep(&word, "/");
        struct gate_address address;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = guard_address_parse(text, &address);
        uint8_t mac[6];

        if (error == NULL && addresses_owner(earlier_addresses(validity), text, NULL) == NULL &&
            addresses_owner(validity->served, text, NULL) == NULL && validity->probes++ < PROBES_MAX &&
            neighbour_answers(&address, mac))
            return hf_error_new(HF_REFUSED,
                                "another machine (%02x:%02x:%02x:%02x:%02x:%02x) has the address %s\n"
                                "hint: use a free address",
                                mac[0], mac[1], mac[2], mac[3], mac[4], mac[5], text);
    }
    return NULL;
}

static struct hf_error *check_addresses(struct validity *validity, const xmlNode *old,
                                        const xmlNode *primitive)
{
    HF_CLEANUP(addresses_freep) struct addresses *known = addresses_new(NULL);
    HF_CLEANUP(hf_freep) char *address = NULL;
    struct hf_error *error;
    const char *owner;

    addresses_add(known, old);
    if (validity->machines == NULL && validity->is_local)
        validity->machines = addresses_of_machines();
    owner = addresses_rival(validity->machines, primitive, known, &address);
    if (owner != NULL)
        return hf_error_new(HF_REFUSED,
                            "%s is the address of %s, which would be cut off\nhint: use a free address",
                            address, owner);
    /* Constraints may keep two resources of other agents apart. */
    if (resource_is_own(primitive, "VIP") && !is_stopped(primitive))
        owner = addresses_rival(validity->resources, primitive, known, &address);
    addresses_add(validity->resources, primitive);
    if (owner != NULL)
        return hf_error_new(HF_REFUSED, "address %s already belongs to resource %s", address, owner);
    if (!is_running_vip(old))
        return NULL;
    error = check_handover(validity, primitive, known);
    return error == NULL && validity->is_local && !is_set(primitive, "announce")
               ? check_neighbours(validity, primitive)
               : error;
}

/* --- VIPs --- */

static bool has_other_parameters(const xmlNode *old, const xmlNode *vip)
{
    for (size_t i = 0; i < vip_parameter_count; i++)
        if (changed_parameter(old, vip, vip_parameters[i].name) != NULL ||
            is_set(old, vip_parameters[i].name) != is_set(vip, vip_parameters[i].name))
            return true;
    return false;
}

/* Parameters that depend on rules are left to the agent. */
static bool has_rules(const xmlNode *vip)
{
    HF_XML_EACH (set, vip, CIB_PARAMETERS)
        if (hf_xml_child(set, "rule") != NULL)
            return true;
    return false;
}

/* Takes ADDRESS[/PREFIX].  The guard accepts both of these slips. */
static struct hf_error *check_prefix(char *word, const char *netmask)
{
    enum { PREFIX_MIN = 8, PREFIX_WITHOUT_BROADCAST = 31 };
    const char *text = strsep(&word, "/");
    struct in_addr address;
    uint8_t prefix;

    word = word != NULL ? word : (char *)netmask;
    if (word == NULL || inet_pton(AF_INET, text, &address) != 1 || !guard_prefix_parse(word, true, &prefix))
        return NULL;
    if (prefix < PREFIX_MIN)
        return hf_error_new(HF_REFUSED, "with the prefix /%u, %s would make much of the Internet unreachable",
                            prefix, text);
    if (prefix < PREFIX_WITHOUT_BROADCAST && (uint32_t)(~ntohl(address.s_addr) << prefix) == 0)
        return hf_error_new(HF_REFUSED, "%s is the broadcast address of its network", text);
    return NULL;
}

static struct hf_error *check_prefixes(const xmlNode *vip)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(vip, "ip"));
    struct hf_error *error = NULL;

    for (char *rest = list, *word; error == NULL && (word = strsep(&rest, " \t\n,")) != NULL;)
        error = check_prefix(word, cib_parameter(vip, "cidr_netmask"));
    return error;
}

static struct hf_error *check_parameters(const xmlNode *vip)
{
    struct hf_error *error = review_vip_parameters(vip);

    return error != NULL ? error : check_prefixes(vip);
}

static struct hf_error *check_vip(const xmlNode *old, const xmlNode *vip)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL, *earlier = NULL;

    if (has_rules(vip) || !has_other_parameters(old, vip))
        return NULL;
    error = check_parameters(vip);
    if (error != NULL && resource_is_own(old, "VIP"))
        earlier = check_parameters(old);
    return earlier == NULL ? HF_STEAL(error) : NULL;
}

/* --- the whole --- */

static struct hf_error *check_primitive(void *context, const xmlNode *old, const xmlNode *primitive)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (resource_is_own(primitive, "haproxy"))
        error = check_haproxy(old, primitive);
    else if (resource_is_own(primitive, "VIP"))
        error = check_vip(old, primitive);
    if (error == NULL && adds_address(primitive) && has_new_address(old, primitive))
        error = check_addresses(context, old, primitive);
    return error == NULL
               ? NULL
               : hf_error_new(HF_REFUSED, "%s: %s", hf_xml_get_or(primitive, "id", ""), hf_error_text(error));
}

static struct hf_error *note_renumbering(void *is_found, const xmlNode *old, const xmlNode *primitive)
{
    *(bool *)is_found |= is_running_vip(old) && changed_parameter(old, primitive, "ip") != NULL;
    return NULL;
}

bool validity_needs_status(const xmlNode *before, const xmlNode *after)
{
    bool is_found = false;

    hf_error_free(changed_each_primitive(before, after, note_renumbering, &is_found));
    return is_found;
}

struct hf_error *validity_check(const xmlNode *before, const xmlNode *after, bool is_local,
                                const xmlNode *cib)
{
    HF_CLEANUP(validity_clear)
    struct validity validity = {.is_local = is_local,
                                .resources = addresses_new(NULL),
                                .before = before,
                                .served = addresses_in_service(cib)};
    struct hf_error *error = changed_each_primitive(before, after, index_unchanged, validity.resources);

    if (error == NULL)
        error = changed_each_primitive(before, after, check_primitive, &validity);
    if (error == NULL)
        error = crm_acl_rules_check_effect(before, after);
    return hf_error_wrap(error, "refused (--force overrides)");
}
