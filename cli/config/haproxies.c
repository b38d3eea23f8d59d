/* haproxies.c - see haproxies.h. */
#include "cli/config/haproxies.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "proto/checkd/endpoint.h"
#include "cli/config/hosts.h"
#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "cli/config/sentence.h"
#include "cli/config/validity.h"
#include "cli/config/vips.h"
#include "daemon/cib/unbound.h"
#include "lib/buf.h"
#include "lib/quote.h"
#include "lib/xml.h"

enum { PORT = 80, TLS_PORT = 443 };

/* The options that become agent parameters of the same name. */
static const char *const settings[] = {"certificate",    "check",          "timeout",
                                       "timeout_client", "timeout_server", "timeout_connect"};

/* The parsed arguments. The strings in vip are borrowed, and the array has room for all arguments. The
 * buffers are owned. */
struct request {
    char **vip;
    int n_vip, n_addresses;
    struct hf_buf servers, bind;
    const char *mode;
    const char *setting[HF_ARRAY_LENGTH(settings)]; /* NAME=VALUE, or NULL */
    uint16_t port;                                  /* 0: not given */
    /* The last address's family, to catch a forgotten `to' before a server's address becomes a VIP. */
    uint16_t family;
};

static void request_clear(struct request *request)
{
    free(request->vip);
    hf_buf_free(&request->servers);
    hf_buf_free(&request->bind);
}

/* Returns the index of NAME or NAME=VALUE in settings, or -1. */
static int setting_index(const char *word)
{
    size_t length = strcspn(word, "=");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        if (strlen(settings[i]) == length && strncmp(settings[i], word, length) == 0)
            return (int)i;
    return -1;
}

static const char *setting_of(const struct request *request, const char *name)
{
    int index = setting_index(name);

    return index < 0 ? NULL : request->setting[index];
}

static struct hf_error *take_setting(struct request *request, int index, const char *word)
{
    request->setting[index] = word;
    return validity_of_haproxy(settings[index], word + strlen(settings[index]) + 1);
}

static struct hf_error *take_option(struct request *request, char *word)
{
    int index = setting_index(word);
    int64_t port;

    if (index >= 0)
        return take_setting(request, index, word);
    if (strncmp(word, "mode=", 5) == 0) {
        request->mode = word + 5;
        return validity_of_haproxy("mode", request->mode);
    }
    if (strncmp(word, "port=", 5) == 0) {
        if (!hf_parse_int64(word + 5, &port) || port < 1 || port > UINT16_MAX)
            return hf_error_new(HF_USAGE, "found '%s', expected a port from 1 to %d", word, UINT16_MAX);
        request->port = (uint16_t)port;
    } else {
        request->vip[request->n_vip++] = word;
    }
    return NULL;
}

static bool serves_https(const struct request *request)
{
    return setting_of(request, "certificate") != NULL &&
           (request->mode == NULL || strcmp(request->mode, "http") == 0);
}

static uint16_t listener_port(const struct request *request)
{
    if (request->port != 0)
        return request->port;
    return setting_of(request, "certificate") != NULL ? TLS_PORT : PORT;
}

/* Adds a default port, because HAProxy needs one for each server. */
static struct hf_error *take_server(struct request *request, const char *word)
{
    HF_CLEANUP(hf_freep) char *entry = NULL;
    struct hf_error *error =
        proxy_server_entry(word, serves_https(request) ? PORT : listener_port(request), &entry);

    if (error == NULL)
        hf_buf_printf(&request->servers, "%s%s", request->servers.length > 0 ? " " : "", entry);
    return error;
}

static struct hf_error *take_listener(struct request *request, const char *word)
{
    HF_CLEANUP(hf_freep) char *found = NULL;
    char text[ENDPOINT_TEXT];
    struct endpoint at;
    struct hf_error *error = hosts_address(word, &found);

    if (error != NULL)
        return error;
    found[strcspn(found, "/")] = '\0';
    error = endpoint_parse(found, &at);
    if (error == NULL && at.port != 0)
        error = hf_error_new(HF_USAGE,
                             "the address '%s' must not include a port\n"
                             "hint: use port=%u",
                             word, at.port);
    if (error == NULL && at.family == request->family)
        error = hf_error_new(HF_USAGE, "found '%s' after the address, expected 'to SERVER...' or NAME=VALUE",
                             word);
    if (error != NULL)
        return error;
    request->family = at.family;
    at.port = listener_port(request);
    endpoint_text(&at, text);
    hf_buf_printf(&request->bind, "%s%s", request->bind.length > 0 ? " " : "", text);
    return NULL;
}

static struct hf_error *read_request(struct request *request, int count, char *const *words)
{
    struct hf_error *error = NULL;
    int to = 0;

    while (to < count && strcmp(words[to], "to") != 0)
        to++;
    request->vip = hf_calloc((size_t)count + 1, sizeof(*request->vip));
    /* Options may appear anywhere after the addresses, and apply to all servers. */
    for (int i = 0; error == NULL && i < count; i++)
        if (strchr(words[i], '=') != NULL)
            error = take_option(request, words[i]);
        else if (i < to && request->n_vip == request->n_addresses)
            request->vip[request->n_vip++] = words[request->n_addresses++];
        else if (i < to)
            error = hf_error_new(HF_USAGE, "found '%s', expected 'to SERVER...' or NAME=VALUE", words[i]);
    for (int i = 0; error == NULL && i < request->n_addresses; i++)
        error = take_listener(request, words[i]);
    for (int i = to + 1; error == NULL && i < count; i++)
        if (strchr(words[i], '=') == NULL)
            error = take_server(request, words[i]);
    if (error == NULL && to < count && request->servers.length == 0)
        error = hf_error_new(HF_USAGE, "'to' needs a server, such as 192.0.2.21:80");
    if (error == NULL && to == count && (request->port != 0 || request->mode != NULL))
        error = hf_error_new(HF_USAGE,
                             "port= and mode= require 'to SERVER...'\n"
                             "hint: without servers, set the port and mode in HAProxy's configuration file");
    for (size_t i = 0; error == NULL && to == count && i < HF_ARRAY_LENGTH(settings); i++)
        if (request->setting[i] != NULL)
            error = hf_error_new(HF_USAGE,
                                 "%s= requires 'to SERVER...'\n"
                                 "hint: without servers, set it in HAProxy's configuration file",
                                 settings[i]);
    return error;
}

/* Returns an HAProxy resource that uses the default configuration file, or NULL. */
static const xmlNode *find_usual(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *found = find_usual(child);

        if (found != NULL)
            return found;
        if (hf_xml_is(child, "primitive") && strcmp(hf_xml_get_or(child, "provider", ""), "holdfast") == 0 &&
            strcmp(hf_xml_get_or(child, "type", ""), "haproxy") == 0 &&
            cib_parameter(child, "servers") == NULL && cib_parameter(child, "config") == NULL)
            return child;
    }
    return NULL;
}

/* Returns a clone of HAProxy whose own configuration file has a frontend for the VIP, or NULL. */
static const xmlNode *find_listening(const xmlNode *resources, const xmlNode *vip)
{
    HF_XML_EACH (clone, resources, "clone") {
        const xmlNode *proxy = resource_member(clone);
        HF_CLEANUP(hf_freep) char *listeners = NULL;

        if (!resource_is_own(proxy, "haproxy") || proxy_is_generated(proxy))
            continue;
        listeners = proxy_listeners(proxy);
        if (cib_listeners_name(listeners, vip))
            return clone;
    }
    return NULL;
}

static char *free_id(const xmlNode *configuration)
{
    struct crm_edit edit;
    char *id = hf_strdup("haproxy");

    crm_edit_begin(&edit, (xmlNode *)configuration);
    for (unsigned i = 2;; i++) {
        HF_CLEANUP(hf_freep) char *clone = hf_asprintf("%s-clone", id);

        if (crm_edit_find(&edit, id) == NULL && crm_edit_find(&edit, clone) == NULL)
            break;
        free(id);
        id = hf_asprintf("haproxy%u", i);
    }
    crm_edit_end(&edit);
    return id;
}

static struct hf_error *say_proxy(const struct request *request, const char *id, const char *clone,
                                  struct crm_statements *statements)
{
    static const char *const operations[] = {"op", "start",   "interval=0s", "timeout=20s",
                                             "op", "stop",    "interval=0s", "timeout=30s",
                                             "op", "monitor", "interval=5s", "timeout=20s"};
    const char *const primitive[] = {"primitive", id, "ocf:holdfast:haproxy"}, *const around[] = {
                                                                                   "clone", clone, id, "meta",
                                                                                   "interleave=true"};
    struct sentence sentence = {0};
    struct hf_error *error;

    sentence_say_all(&sentence, primitive, HF_ARRAY_LENGTH(primitive));
    if (request->servers.length > 0) {
        HF_CLEANUP(hf_freep)
        char *servers = hf_asprintf("servers=%s", hf_buf_text(&request->servers)),
             *bind = hf_asprintf("bind=%s", hf_buf_text(&request->bind)),
             *mode = hf_asprintf("mode=%s", request->mode == NULL ? "" : request->mode);

        sentence_say(&sentence, "params");
        sentence_say(&sentence, servers);
        sentence_say(&sentence, bind);
        if (request->mode != NULL)
            sentence_say(&sentence, mode);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
            if (request->setting[i] != NULL)
                sentence_say(&sentence, request->setting[i]);
    }
    sentence_say_all(&sentence, operations, HF_ARRAY_LENGTH(operations));
    error = sentence_end(&sentence, statements);
    if (error != NULL)
        return error;
    sentence_say_all(&sentence, around, HF_ARRAY_LENGTH(around));
    return sentence_end(&sentence, statements);
}

/* HAProxy runs on all nodes, and the VIP prefers a node where it works. The manual explains why. */
static struct hf_error *say_constraint(const char *vip, const char *proxy, struct crm_statements *statements)
{
    HF_CLEANUP(hf_freep)
    char *id = hf_asprintf("%s-with-%s", vip, proxy), *promoted = hf_asprintf("%s-clone:Promoted", vip);
    const char *const words[] = {"colocation", id, "1000:", promoted, proxy};
    struct sentence sentence = {0};

    sentence_say_all(&sentence, words, HF_ARRAY_LENGTH(words));
    return sentence_end(&sentence, statements);
}

static struct hf_error *do_without_fencing(struct crm_statements *statements)
{
    struct sentence sentence = {0};

    sentence_say(&sentence, "property");
    sentence_say(&sentence, "stonith-enabled=false");
    return sentence_end(&sentence, statements);
}

struct hf_error *haproxies_statements(const xmlNode *configuration, const struct haproxy_batch *batch,
                                      int count, char *const *words, struct crm_statements *statements,
                                      char **proxy)
{
    HF_CLEANUP(request_clear) struct request request = {0};
    const xmlNode *there = NULL;
    struct hf_error *error = read_request(&request, count, words);

    *statements = (struct crm_statements){0};
    *proxy = NULL;
    if (error == NULL)
        error = batch != NULL ? vips_statements_among(configuration, batch->taken, request.n_vip, request.vip,
                                                      statements)
                              : vips_statements(configuration, request.n_vip, request.vip, statements);
    if (error != NULL)
        return error;
    /* A description must mean the same on every machine, so only the command looks at the running proxies. */
    if (request.servers.length == 0 && batch == NULL)
        there = find_listening(hf_xml_child(configuration, "resources"), statements->statement[0].element);
    if (request.servers.length == 0 && there == NULL)
        there = find_usual(hf_xml_child(configuration, "resources"));
    while (there != NULL && !hf_xml_is(there->parent, "resources"))
        there = there->parent;
    if (there != NULL) {
        *proxy = hf_strdup(hf_xml_get_or(there, "id", ""));
    } else {
        HF_CLEANUP(hf_freep) char *id = batch != NULL ? hf_strdup(batch->id) : free_id(configuration);

        *proxy = hf_asprintf("%s-clone", id);
        error = say_proxy(&request, id, *proxy, statements);
    }
    if (error == NULL)
        error = say_constraint(hf_xml_get_or(statements->statement[0].element, "id", ""), *proxy, statements);
    if (error == NULL && !resource_fencing_is_settled(configuration))
        error = do_without_fencing(statements);
    if (error != NULL) {
        crm_statements_free(statements);
        free(HF_STEAL(*proxy));
    }
    return error;
}

/* --- a repeated command --- */

static bool same_parameter(const xmlNode *wanted, const xmlNode *present, const char *name)
{
    const char *one = cib_own_value(wanted, CIB_PARAMETERS, name), *other = cib_parameter(present, name);

    return strcmp(one != NULL ? one : "", other != NULL ? other : "") == 0;
}

static bool has_proxy(const xmlNode *resource, const xmlNode *wanted)
{
    if (resource_is_own(resource, "haproxy")) {
        for (const char *const *name = proxy_generated_parameters; *name != NULL; name++)
            if (!same_parameter(wanted, resource, *name))
                return false;
        return same_parameter(wanted, resource, "config");
    }
    HF_XML_EACH_ANY (child, resource)
        if (has_proxy(child, wanted))
            return true;
    return false;
}

static const xmlNode *find_same_vip(const xmlNode *configuration, const xmlNode *wanted, int count,
                                    char *const *words)
{
    const char *addresses = cib_own_value(wanted, CIB_PARAMETERS, "ip");
    HF_CLEANUP(hf_freep) char *first = hf_strndup(addresses, strcspn(addresses, " "));
    const xmlNode *vip = vips_find(hf_xml_child(configuration, "resources"), first);

    if (vip == NULL)
        return NULL;
    for (int i = 0; i < count; i++)
        if (strncmp(words[i], "id=", 3) == 0 && strcmp(words[i] + 3, hf_xml_get_or(vip, "id", "")) != 0)
            return NULL;
    CIB_EACH_PAIR (pair, wanted, CIB_PARAMETERS)
        if (!same_parameter(wanted, vip, pair.name))
            return NULL;
    return vip;
}

enum { VIP, VIP_CLONE, PROXY }; /* the first statements */

/* Returns the VIP that the arguments describe, or NULL.  *wanted is what they would create in an empty
 * cluster. */
static const xmlNode *find_repeated(const xmlNode *configuration, int count, char *const *words,
                                    struct crm_statements *wanted)
{
    static const char nothing[] =
        "<configuration><crm_config/><nodes/><resources/><constraints/></configuration>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *empty = NULL;
    HF_CLEANUP(hf_freep) char *clone = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = hf_xml_parse(nothing, strlen(nothing), "configuration", &empty);

    if (error == NULL)
        error = haproxies_statements(xmlDocGetRootElement(empty), NULL, count, words, wanted, &clone);
    return error == NULL ? find_same_vip(configuration, wanted->statement[VIP].element, count, words) : NULL;
}

bool haproxies_exist(const xmlNode *configuration, int count, char *const *words, const char **vip_id,
                     const char **proxy_id)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements wanted = {0};
    const xmlNode *vip = find_repeated(configuration, count, words, &wanted), *listening = NULL;

    if (vip == NULL)
        return false;
    if (!proxy_is_generated(wanted.statement[PROXY].element))
        listening = find_listening(hf_xml_child(configuration, "resources"), vip);
    *vip_id = hf_xml_get_or(vip, "id", "");
    HF_XML_EACH (colocation, hf_xml_child(configuration, "constraints"), "rsc_colocation") {
        *proxy_id = hf_xml_get_or(colocation, "with-rsc", "");
        if (resource_related(vip, hf_xml_get_or(colocation, "rsc", "")) &&
            (has_proxy(resource_in(configuration->doc, *proxy_id), wanted.statement[PROXY].element) ||
             (listening != NULL && listening == resource_in(configuration->doc, *proxy_id))))
            return true;
    }
    return false;
}

struct repetition {
    struct crm_statements wanted;
    const xmlNode *vip, *proxy; /* the present ones */
};

static void repetition_clear(struct repetition *repetition)
{
    crm_statements_free(&repetition->wanted);
}

static void note_proxy(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    struct repetition *repetition = context;

    if (vip == repetition->vip && proxy_is_generated(proxy))
        repetition->proxy = proxy;
}

/* Returns the described proxy if the VIP exists with a generated one, or else NULL. */
static const xmlNode *repetition_find(struct repetition *repetition, const xmlNode *configuration, int count,
                                      char *const *words)
{
    repetition->vip = find_repeated(configuration, count, words, &repetition->wanted);
    if (repetition->vip != NULL)
        cib_each_followed_proxy(configuration, note_proxy, repetition);
    return repetition->proxy != NULL && proxy_is_generated(repetition->wanted.statement[PROXY].element)
               ? repetition->wanted.statement[PROXY].element
               : NULL;
}

/* Other servers may be meant for another site.  An omitted option may come from an outdated command. */
static bool only_adds_options(const xmlNode *wanted, const xmlNode *proxy)
{
    static const char *const protocol[] = {"certificate", "mode"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(protocol); i++)
        if (cib_parameter(proxy, protocol[i]) != NULL &&
            cib_own_value(wanted, CIB_PARAMETERS, protocol[i]) == NULL)
            return false;
    return same_parameter(wanted, proxy, "servers");
}

static bool changes_parameter(const xmlNode *wanted, const xmlNode *proxy, const char *name)
{
    return cib_own_value(wanted, CIB_PARAMETERS, name) != NULL && !same_parameter(wanted, proxy, name);
}

bool haproxies_add_options(const xmlNode *configuration, int count, char *const *words)
{
    HF_CLEANUP(repetition_clear) struct repetition repetition = {0};
    const xmlNode *wanted = repetition_find(&repetition, configuration, count, words);
    bool has_option = false;

    for (size_t i = 0; wanted != NULL && i < HF_ARRAY_LENGTH(settings); i++)
        has_option = has_option || changes_parameter(wanted, repetition.proxy, settings[i]);
    return has_option && only_adds_options(wanted, repetition.proxy);
}

/* The present port stays, unless the command names one or turns TLS on. */
static bool keeps_port(const xmlNode *wanted, const xmlNode *proxy, int count, char *const *words)
{
    for (int i = 0; i < count; i++)
        if (strncmp(words[i], "port=", strlen("port=")) == 0)
            return false;
    return cib_parameter(proxy, "certificate") != NULL || !changes_parameter(wanted, proxy, "certificate");
}

void haproxies_set_options(struct crm_edit *edit, int count, char *const *words)
{
    HF_CLEANUP(repetition_clear) struct repetition repetition = {0};
    const xmlNode *wanted = repetition_find(&repetition, edit->configuration, count, words);
    bool keeps_bind = wanted != NULL && keeps_port(wanted, repetition.proxy, count, words);

    for (const char *const *name = proxy_generated_parameters; wanted != NULL && *name != NULL; name++)
        if (changes_parameter(wanted, repetition.proxy, *name) && !(keeps_bind && strcmp(*name, "bind") == 0))
            crm_edit_set_attribute(edit, (xmlNode *)repetition.proxy, CIB_PARAMETERS, *name,
                                   cib_own_value(wanted, CIB_PARAMETERS, *name));
}

char *haproxies_changes(const xmlNode *configuration, int count, char *const *words)
{
    HF_CLEANUP(repetition_clear) struct repetition repetition = {0};
    const xmlNode *wanted = repetition_find(&repetition, configuration, count, words);
    struct hf_buf commands = {0};

    for (const char *const *name = proxy_generated_parameters; wanted != NULL && *name != NULL; name++) {
        if (!changes_parameter(wanted, repetition.proxy, *name) ||
            (strcmp(*name, "bind") == 0 && keeps_port(wanted, repetition.proxy, count, words)))
            continue;
        hf_buf_printf(&commands, "\n  holdfast resource param %s set %s ",
                      hf_xml_get_or(repetition.proxy, "id", ""), *name);
        hf_buf_quoted(&commands, cib_own_value(wanted, CIB_PARAMETERS, *name));
    }
    return commands.data;
}

/* --- a VIP's new address --- */

struct renumbering {
    struct crm_edit *edit;
    const char *vip, *before, *after;
};

char *haproxies_new_address(const char *listener, const char *old_addresses, const char *new_addresses)
{
    HF_CLEANUP(hf_freep)
    char *before = hf_strdup(old_addresses), *after = hf_strdup(new_addresses), *found = NULL;
    char *old_rest = NULL, *new_rest = NULL;
    char *old = strtok_r(before, " \t\n,", &old_rest), *new = strtok_r(after, " \t\n,", &new_rest);

    for (; new != NULL; new = strtok_r(NULL, " \t\n,", &new_rest)) {
        if (cib_binds_address(listener, new))
            return NULL;
        if (old != NULL && found == NULL && cib_binds_address(listener, old))
            found = hf_strndup(new, strcspn(new, "/"));
        old = old != NULL ? strtok_r(NULL, " \t\n,", &old_rest) : NULL;
    }
    return HF_STEAL(found);
}

static void rebind(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    const struct renumbering *change = context;
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_own_value(proxy, CIB_PARAMETERS, "bind"));
    HF_CLEANUP(hf_buf_free) struct hf_buf bind = {0};

    if (list == NULL || strcmp(hf_xml_get_or(vip, "id", ""), change->vip) != 0)
        return;
    for (char *rest = list, *word; (word = strsep(&rest, " ")) != NULL;) {
        HF_CLEANUP(hf_freep) char *address = haproxies_new_address(word, change->before, change->after);

        hf_buf_puts(&bind, bind.length > 0 ? " " : "");
        if (address == NULL)
            hf_buf_puts(&bind, word);
        else
            hf_buf_printf(&bind, strchr(address, ':') != NULL ? "[%s]%s" : "%s%s", address,
                          strrchr(word, ':'));
    }
    crm_edit_set_attribute(change->edit, (xmlNode *)proxy, CIB_PARAMETERS, "bind", hf_buf_text(&bind));
}

void haproxies_follow_vip(struct crm_edit *edit, const char *vip, const char *addresses)
{
    struct renumbering change = {edit, vip, cib_parameter(crm_edit_find(edit, vip), "ip"), addresses};

    if (change.before != NULL)
        cib_each_followed_proxy(edit->configuration, rebind, &change);
}
