/* review.c - see review.h. */
#include "cli/config/review.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "proto/checkd/verify.h"
#include "proto/checkd/words.h"
#include "cli/config/changed.h"
#include "cli/config/check_addresses.h"
#include "daemon/cib/unbound.h"
#include "lib/duration.h"
#include "cli/config/gated.h"
#include "cli/config/idle_vips.h"
#include "cli/config/modes.h"
#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "cli/config/shared_units.h"
#include "cli/config/stuck_vips.h"
#include "cli/crm/acl_rules.h"
#include "cli/crm/edit.h"
#include "proto/runner/protocol.h"
#include "daemon/cib/support.h"
#include "fence/unusable.h"
#include "lib/balancer.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/alert.h"
#include "proto/guard/track.h"
#include "proto/guard/vip_options.h"
#include "proto/guard/vip_parameters.h"

enum { CALL_OVERHEAD = 1024 /* bytes of an agent call besides the resource's parameters */ };

#define WEBHOOK_HINT "to post to a URL, run 'holdfast configure alert ID webhook to URL'"

/* cli/config/balancers.c is not used here, because it would link every command into programs that only need a
 * session. */
static bool is_ipvs(const xmlNode *primitive)
{
    return strcmp(hf_xml_get_or(primitive, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(primitive, "type", ""), "IPVS") == 0;
}

static const char *parameter(const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name);

    return value == NULL ? "" : value;
}

/* --- size --- */

/* Sets with rules are alternatives, so the largest one counts. */
static size_t size_of(const xmlNode *primitive)
{
    size_t largest = 0;

    HF_XML_EACH (set, primitive, "instance_attributes") {
        size_t size = 0;

        CIB_EACH_IN_SET (pair, set)
            size += strlen(pair.value);
        largest = size > largest ? size : largest;
    }
    return largest;
}

static bool grows_beyond(const xmlNode *old, const xmlNode *primitive, size_t limit)
{
    size_t size = size_of(primitive);

    return size > limit && size > size_of(old);
}

static struct hf_error *refuse_size(void *context, const xmlNode *old, const xmlNode *primitive)
{
    if (!is_ipvs(primitive) || !grows_beyond(old, primitive, HF_BALANCER_BYTES_MAX))
        return NULL;
    return hf_error_new(HF_REFUSED, "%s: " HF_BALANCER_TOO_LARGE, hf_xml_get_or(primitive, "id", ""),
                        size_of(primitive), HF_BALANCER_BYTES_MAX);
}

/* --- VIPs --- */

static bool lacks_vrid(const xmlNode *primitive)
{
    bool vmac = false;

    return resource_is_own(primitive, "VIP") && hf_parse_bool(parameter(primitive, "use_vmac"), &vmac) &&
           vmac && *parameter(primitive, "vrid") == '\0' &&
           cib_any_value(primitive, CIB_PARAMETERS, "vrid") == NULL &&
           cib_any_value(primitive->parent, CIB_PARAMETERS, "vrid") == NULL;
}

static struct hf_error *refuse_vmac(void *context, const xmlNode *old, const xmlNode *primitive)
{
    if (!lacks_vrid(primitive) || lacks_vrid(old))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s: use_vmac requires vrid, from which the MAC address is derived\n"
                        "hint: set vrid to a number from 1 to 255 that no other router on the network uses",
                        hf_xml_get_or(primitive, "id", ""));
}

/* Earlier versions accepted any other VIP, so --force still does (validity.h). */
static bool has_announce_or_port(const xmlNode *primitive)
{
    return resource_is_own(primitive, "VIP") && *parameter(primitive, "ip") != '\0' &&
           (*parameter(primitive, "announce") != '\0' || *parameter(primitive, "probe_port") != '\0');
}

/* Returns another VIP that has the same probe port, or NULL. */
static const xmlNode *port_rival(const xmlNode *element, const xmlNode *vip)
{
    const xmlNode *found = NULL;

    if (element != vip && resource_is_own(element, "VIP") &&
        strcmp(parameter(element, "probe_port"), parameter(vip, "probe_port")) == 0)
        return element;
    HF_XML_EACH_ANY (child, element)
        found = found != NULL ? found : port_rival(child, vip);
    return found;
}

struct hf_error *review_vip_parameters(const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) struct vip_options *options = hf_calloc(1, sizeof(*options));
    HF_CLEANUP(hf_freep) char **words = hf_calloc(vip_parameter_count, sizeof(*words));
    struct hf_error *error;

    for (size_t i = 0; i < vip_parameter_count; i++)
        words[i] = hf_asprintf("%s=%s", vip_parameters[i].name, parameter(primitive, vip_parameters[i].name));
    error = vip_options_parse(hf_xml_get_or(primitive, "id", ""), words, (int)vip_parameter_count, options);
    for (size_t i = 0; i < vip_parameter_count; i++)
        free(words[i]);
    return error;
}

struct hf_error *review_vip(const xmlNode *resource)
{
    const xmlNode *vip = hf_xml_is(resource, "clone") ? resource_member(resource) : resource, *rival = NULL;
    struct hf_error *error;

    if (!has_announce_or_port(vip))
        return NULL;
    error = review_vip_parameters(vip);
    if (error == NULL && *parameter(vip, "probe_port") != '\0')
        rival = port_rival(cib_section(vip, "resources"), vip);
    if (rival != NULL)
        error = hf_error_new(HF_REFUSED, "probe_port: %s also belongs to VIP %s",
                             parameter(vip, "probe_port"), hf_xml_get_or(rival, "id", ""));
    return hf_error_wrap(error, "%s", hf_xml_get_or(vip, "id", ""));
}

/* A VIP that was invalid before does not block other changes. */
static struct hf_error *refuse_vip(void *context, const xmlNode *old, const xmlNode *primitive)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = review_vip(primitive), *earlier = NULL;

    if (error != NULL)
        earlier = review_vip(old);
    return earlier == NULL ? HF_STEAL(error) : NULL;
}

static bool is_new_value(const char *value, const char *old)
{
    return value != NULL && *value != '\0' && (old == NULL || strcmp(value, old) != 0);
}

static bool is_in_promotable(const xmlNode *primitive)
{
    return cib_is_promotable(primitive->parent) || cib_is_promotable(primitive->parent->parent);
}

/* endpoint is ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT.  Every node has an anycast address itself. */
static bool is_endpoint_of(const xmlNode *vip, const char *endpoint)
{
    HF_CLEANUP(hf_freep) char *with_port = hf_asprintf("%s:0", endpoint), *list = NULL;

    if (!resource_is_own(vip, "VIP") || strcmp(parameter(vip, "announce"), "anycast") == 0)
        return false;
    list = hf_strdup(parameter(vip, "ip"));
    for (char *rest = list, *word; (word = strsep(&rest, " \t\n,")) != NULL;)
        if (cib_binds_address(endpoint, word) || cib_binds_address(with_port, word))
            return true;
    return false;
}

static struct hf_error *refuse_endpoint(const char *rule, const char *endpoint)
{
    return hf_error_new(HF_REFUSED,
                        "%s, because all nodes would test its owner\n"
                        "hint: let the program also listen on 127.0.0.1, and leave out 'at %s'",
                        rule, endpoint);
}

static struct hf_error *refuse_check_of_vip(const xmlNode *primitive, const char *check)
{
    HF_CLEANUP(hf_freep) char *endpoint = check_addresses_endpoint(check);

    if (endpoint == NULL ||
        (!hf_xml_is(primitive->parent, "clone") && !hf_xml_is(primitive->parent->parent, "clone")))
        return NULL;
    HF_XML_EACH (clone, cib_section(primitive, "resources"), "clone")
        if (is_endpoint_of(resource_member(clone), endpoint))
            return refuse_endpoint("the check of a clone cannot ask a VIP", endpoint);
    return NULL;
}

static struct hf_error *refuse_tracked(const xmlNode *vip, const char *entries)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(entries);
    struct hf_error *error = check_verify_tracked(entries);
    struct track_entry entry;

    for (char *rest = text; error == NULL && track_has_next(&rest);) {
        HF_CLEANUP(hf_freep) char *endpoint = NULL;

        error = track_parse_check(&rest, &entry);
        endpoint = error == NULL ? check_addresses_endpoint(entry.subject) : NULL;
        if (endpoint != NULL && is_endpoint_of(vip, endpoint))
            error = refuse_endpoint("track_check cannot ask its own VIP", endpoint);
    }
    return error;
}

static struct hf_error *refuse_check(void *context, const xmlNode *old, const xmlNode *primitive)
{
    const char *own = cib_meta(primitive, "check");
    const char *tracked = resource_is_own(primitive, "VIP") ? cib_parameter(primitive, "track_check") : NULL;
    struct hf_error *error = NULL;

    if (is_new_value(tracked, cib_parameter(old, "track_check")))
        error = refuse_tracked(primitive, tracked);
    if (error == NULL && is_new_value(own, cib_meta(old, "check")))
        error = is_in_promotable(primitive)
                    ? hf_error_new(HF_REFUSED, "a promotable clone cannot have a check\n"
                                               "hint: a VIP has the parameter track_check")
                    : check_verify("check", own);
    if (error == NULL && is_new_value(own, cib_meta(old, "check")))
        error = refuse_check_of_vip(primitive, own);
    return hf_error_wrap(error, "%s", hf_xml_get_or(primitive, "id", ""));
}

struct hf_error *review_refuse(const xmlNode *before, const xmlNode *after)
{
    struct hf_error *error = changed_each_primitive(before, after, refuse_size, NULL);

    if (error == NULL)
        error = changed_each_primitive(before, after, refuse_vip, NULL);
    if (error == NULL)
        error = changed_each_primitive(before, after, refuse_check, NULL);
    return error != NULL ? error : changed_each_primitive(before, after, refuse_vmac, NULL);
}

/* --- warnings --- */

/* The number of `script' checks without the word `dynamic'. */
static int count_scripts(const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep)
    char *text =
        hf_asprintf("%s check %s", parameter(primitive, "real_servers"), parameter(primitive, "check"));
    struct words words = {.text = text};
    bool kind_follows = false;
    int count = 0;

    for (char *word; (word = words_keyword(&words)) != NULL;) {
        word[strcspn(word, ",")] = '\0'; /* a comma separates servers */
        count += kind_follows && strcmp(word, "script") == 0;
        count -= strcmp(word, "dynamic") == 0;
        kind_follows = strcmp(word, "check") == 0 || strcmp(word, "own-check") == 0;
    }
    return count;
}

static bool has_new_script(const xmlNode *old, const xmlNode *primitive)
{
    int count = is_ipvs(primitive) ? count_scripts(primitive) : 0;

    return count > 0 && (old == NULL || count > count_scripts(old) ||
                         strcmp(parameter(old, "check"), parameter(primitive, "check")) != 0);
}

/* Returns an operation whose timeout is less than a second, or NULL. */
static const xmlNode *find_hasty_operation(const xmlNode *primitive)
{
    int64_t ms;

    HF_XML_EACH (op, hf_xml_child(primitive, "operations"), "op")
        if (hf_duration_ms(hf_xml_get_or(op, "timeout", ""), HF_BARE_SECONDS, &ms) && ms > 0 && ms < 1000)
            return op;
    return NULL;
}

/* Whether TLS was switched on or off for a proxy that still has the usual port of the other protocol. */
static bool has_outdated_port(const xmlNode *old, const xmlNode *proxy, bool is_tls)
{
    return old != NULL && resource_is_own(proxy, "haproxy") &&
           is_tls != (cib_parameter(old, "certificate") != NULL) &&
           cib_binds_port(proxy, is_tls ? "80" : "443");
}

static bool is_unwatched_haproxy(const xmlNode *primitive)
{
    const char *type = hf_xml_get_or(primitive, "type", "");

    return strcmp(hf_xml_get_or(primitive, "class", ""), "systemd") == 0 &&
           (strcmp(type, "haproxy") == 0 || strcmp(type, "haproxy.service") == 0) &&
           cib_meta(primitive, "check") == NULL;
}

static struct hf_error *warn(void *context, const xmlNode *old, const xmlNode *primitive)
{
    const char *id = hf_xml_get_or(primitive, "id", "");
    const xmlNode *hasty = find_hasty_operation(primitive);
    bool is_tls = cib_parameter(primitive, "certificate") != NULL;

    if (has_outdated_port(old, primitive, is_tls))
        fprintf(stderr,
                "holdfast: warning: %s now expects %s, so its present clients will fail\n"
                "hint: change the port with 'holdfast resource param %s set bind ADDRESS:%d'\n",
                id, is_tls ? "TLS on port 80" : "no TLS on port 443", id, is_tls ? 443 : 80);
    else if (old != NULL && resource_is_own(primitive, "haproxy") && cib_binds_port(old, "80") && is_tls &&
             !cib_binds_port(primitive, "80") && cib_parameter(primitive, "servers") != NULL)
        fprintf(stderr, "holdfast: warning: %s no longer listens on port 80, so its clients must use HTTPS\n",
                id);
    if (hasty != NULL && find_hasty_operation(old) == NULL)
        fprintf(stderr, "holdfast: warning: the %s of %s is likely to fail, because its timeout is only %s\n",
                hf_xml_get_or(hasty, "name", ""), id, hf_xml_get(hasty, "timeout"));
    if (old == NULL && is_unwatched_haproxy(primitive))
        fprintf(
            stderr,
            "holdfast: warning: %s: Holdfast does not notice when HAProxy's unit hangs or loses its servers\n"
            "hint: use ocf:holdfast:haproxy, or set the meta attribute 'check' to a request that reaches a "
            "server\n",
            id);
    if (strcmp(hf_xml_get_or(resource_agent(primitive), "class", ""), "systemd") == 0 &&
        changed_parameter(old, primitive, "check") != NULL)
        fprintf(stderr,
                "holdfast: warning: the parameter 'check' of %s has no effect\n"
                "hint: a check is a meta attribute; use 'holdfast resource meta %s set check ...'\n",
                id, id);
    if (is_new_value(cib_meta(primitive, "check"), cib_meta(old, "check")))
        check_addresses_warn(primitive);
    if (has_new_script(old, primitive))
        fprintf(stderr,
                "holdfast: warning: %s: 'check script' treats most exit statuses from 2 on as \"up\" with a "
                "weight, "
                "so a failing command such as curl leaves the server in use\n"
                "hint: use 'check command', or add 'dynamic' after the script if the weights are intended\n",
                id);
    if (grows_beyond(old, primitive, RUNNER_FRAME_MAX - CALL_OVERHEAD))
        fprintf(stderr,
                "holdfast: warning: %s will not start: its parameters take %zu bytes, and the limit is %d\n",
                id, size_of(primitive), RUNNER_FRAME_MAX - CALL_OVERHEAD);
    return NULL;
}

/* --- colocations --- */

static struct hf_error *review_role(const xmlNode *colocation, const char *id, const char *role)
{
    const xmlNode *clone;

    if (id == NULL || (role != NULL && strcmp(role, "Started") != 0))
        return NULL;
    clone = hf_xml_child_by_id(cib_section(colocation, "resources"), "clone", id);
    if (clone == NULL || !cib_is_promotable(clone) || !resource_is_vip(clone))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "colocation %s: %s runs on every node\n"
                        "hint: use %s:Promoted for the node that has the VIP",
                        hf_xml_get_or(colocation, "id", ""), id, id);
}

struct hf_error *review_colocation(const xmlNode *element)
{
    struct hf_error *error;

    if (!hf_xml_is(element, "rsc_colocation"))
        return NULL;
    error = review_role(element, hf_xml_get(element, "with-rsc"), hf_xml_get(element, "with-rsc-role"));
    if (error == NULL)
        error = review_role(element, hf_xml_get(element, "rsc"), hf_xml_get(element, "rsc-role"));
    HF_XML_EACH (set, element, "resource_set")
        HF_XML_EACH (member, set, "resource_ref")
            if (error == NULL)
                error = review_role(element, hf_xml_get(member, "id"), hf_xml_get(set, "role"));
    return error;
}

static void warn_colocations(const xmlNode *before, const xmlNode *after)
{
    xmlHashTable *known = xmlHashCreate(64);

    HF_XML_EACH (old, hf_xml_child(before, "constraints"), "rsc_colocation")
        xmlHashAddEntry(known, (const xmlChar *)hf_xml_get_or(old, "id", ""), old);
    HF_XML_EACH (colocation, hf_xml_child(after, "constraints"), "rsc_colocation") {
        const xmlNode *old = xmlHashLookup(known, (const xmlChar *)hf_xml_get_or(colocation, "id", ""));
        HF_CLEANUP(hf_error_freep) struct hf_error *warning = NULL;

        if (old == NULL || !crm_same(old, colocation, true, NULL))
            warning = review_colocation(colocation);
        if (warning != NULL)
            fprintf(stderr, "holdfast: warning: %s\n", hf_error_text(warning));
    }
    xmlHashFree(known, NULL);
}

/* A file may leave out a VIP on purpose, so that draws a warning only when the VIP gets its address. */
static void warn_unbound(void *addresses, const xmlNode *vip, const xmlNode *proxy)
{
    const char *ip = cib_parameter(vip, "ip");
    bool is_new = ip != NULL && xmlHashLookup(addresses, (const xmlChar *)ip) == NULL;
    HF_CLEANUP(hf_freep)
    char *listeners = is_new && !proxy_is_generated(proxy) ? proxy_listeners(proxy) : NULL;

    if (listeners != NULL && *listeners != '\0' && !cib_listeners_may_serve(listeners, vip))
        fprintf(
            stderr,
            "holdfast: warning: %s has no frontend for %s, so it will refuse the clients of that address\n"
            "hint: add a bind line to HAProxy's configuration\n",
            hf_xml_get_or(proxy, "id", ""), hf_xml_get_or(vip, "id", ""));
    if (cib_is_unbound(vip, proxy))
        fprintf(stderr,
                "holdfast: warning: the clients of %s are refused, because %s listens only on %s\n"
                "hint: put the VIP's address into the parameter bind\n",
                hf_xml_get_or(vip, "id", ""), hf_xml_get_or(proxy, "id", ""), cib_parameter(proxy, "bind"));
}

static void note_address(void *addresses, const xmlNode *vip, const xmlNode *proxy)
{
    xmlHashAddEntry(addresses, (const xmlChar *)cib_parameter(vip, "ip"), addresses);
}

static void warn_of_proxies(const xmlNode *before, const xmlNode *after)
{
    xmlHashTable *addresses = xmlHashCreate(0);

    cib_each_followed_proxy(before, note_address, addresses);
    cib_each_followed_proxy(after, warn_unbound, addresses);
    xmlHashFree(addresses, NULL);
}

/* --- alerts --- */

static void warn_alert(const xmlNode *alert, const char *problem, const char *hint)
{
    fprintf(stderr, "holdfast: warning: alert %s: %s\nhint: %s\n", hf_xml_get_or(alert, "id", ""), problem,
            hint);
}

static void review_template(const xmlNode *alert, const xmlNode *owner)
{
    const char *template = cib_any_value(owner, CIB_PARAMETERS, "template");

    if (template != NULL && strcasecmp(template, "json") != 0 && strcasecmp(template, "slack") != 0 &&
        !alert_is_document(template))
        warn_alert(alert, "the template is unknown", "use json, slack, or a JSON document with {{text}}");
}

static void review_builtin(const xmlNode *alert, bool webhook)
{
    if (hf_xml_child(alert, "recipient") == NULL)
        warn_alert(alert, "it has no recipient", webhook ? "add 'to URL'" : "add 'to ADDRESS'");
    review_template(alert, alert);
    HF_XML_EACH (recipient, alert, "recipient") {
        review_template(alert, recipient);
        if (alert_is_url(hf_xml_get_or(recipient, "value", "")) != webhook)
            warn_alert(alert, webhook ? "a recipient is not a URL" : "a recipient is not a mail address",
                       webhook ? "begin it with https:// or http://" : WEBHOOK_HINT);
    }
}

static void review_alert(const xmlNode *before, const xmlNode *alert)
{
    const xmlNode *old =
        hf_xml_child_by_id(hf_xml_child(before, "alerts"), "alert", hf_xml_get_or(alert, "id", ""));
    HF_CLEANUP(hf_freep) char *was = old == NULL ? NULL : hf_xml_text(old, false);
    HF_CLEANUP(hf_freep) char *is = hf_xml_text(alert, false);
    const char *path = hf_xml_get_or(alert, "path", "");

    if (was != NULL && strcmp(was, is) == 0)
        return;
    if (alert_is_builtin(path)) {
        review_builtin(alert, strcmp(path, ALERT_WEBHOOK_PATH) == 0);
    } else if (alert_is_url(path)) {
        warn_alert(alert, "a URL is not a program, so the alert cannot run", WEBHOOK_HINT);
    } else if (*path != '/' || access(path, X_OK) != 0) {
        HF_CLEANUP(hf_freep)
        char *problem = hf_asprintf("%s %s", path,
                                    *path != '/'              ? "is not smtp, webhook or an absolute path"
                                    : access(path, F_OK) != 0 ? "does not exist on this node"
                                                              : "is not executable");

        warn_alert(alert, problem,
                   alert_is_url(hf_xml_get_or(hf_xml_child(alert, "recipient"), "value", ""))
                       ? WEBHOOK_HINT
                       : "install the program on every node, then run 'holdfast alert test'");
    }
}

/* --- unsupported features --- */

struct reported {
    const xmlNode *before;
    xmlHashTable *messages; /* NULL until the first use is found, which saves a pass in most clusters */
};

static void note_unsupported(void *context, const struct cib_unsupported_use *use)
{
    xmlHashAddEntry(context, (const xmlChar *)use->message, context);
}

static void warn_unsupported(void *context, const struct cib_unsupported_use *use)
{
    struct reported *reported = context;

    if (reported->messages == NULL) {
        reported->messages = xmlHashCreate(16);
        cib_each_unsupported(reported->before, note_unsupported, reported->messages);
        fence_each_unusable(reported->before, note_unsupported, reported->messages);
    }
    if (xmlHashAddEntry(reported->messages, (const xmlChar *)use->message, reported) == 0)
        hf_print_message("holdfast: warning: %s\nhint: %s\n", use->message, use->feature->remedy);
}

static void print_warning(void *context, const char *message)
{
    hf_print_message("holdfast: warning: %s\n", message);
}

static bool has_acls(const xmlNode *configuration)
{
    bool is_enabled = false;

    hf_parse_bool(cib_property(configuration, "enable-acl"), &is_enabled);
    return is_enabled;
}

void review_warn(const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf warnings = {0};
    struct reported reported = {.before = before};

    cib_each_unsupported(after, warn_unsupported, &reported);
    fence_each_unusable(after, warn_unsupported, &reported);
    xmlHashFree(reported.messages, NULL);
    crm_acl_rules_warn(before, after, &warnings);
    fputs(hf_buf_text(&warnings), stderr);
    if (has_acls(before) && cib_property(after, "enable-acl") == NULL)
        print_warning(NULL, "without the option enable-acl, the roles no longer restrict anybody");
    hf_error_free(changed_each_primitive(before, after, warn, NULL));
    warn_colocations(before, after);
    warn_of_proxies(before, after);
    gated_each_warning(before, after, print_warning, NULL);
    shared_units_each_warning(before, after, print_warning, NULL);
    idle_vips_each_warning(before, after, print_warning, NULL);
    stuck_vips_each_warning(before, after, print_warning, NULL);
    modes_warn_of_deletions(before, after);
    HF_XML_EACH (alert, hf_xml_child(after, "alerts"), "alert")
        review_alert(before, alert);
}
