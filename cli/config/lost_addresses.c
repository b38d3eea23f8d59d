/* lost_addresses.c - see lost_addresses.h. */
#include "cli/config/lost_addresses.h"

#include <string.h>

#include "cli/config/addresses.h"
#include "cli/config/check_addresses.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/file.h"
#include "proto/checkd/key.h"

enum { FILE_MAX = 4 * 1024 * 1024 };

struct comparison {
    const xmlNode *before, *after;
    struct addresses *old, *new; /* NULL until the first service is found */
    void (*visit)(void *context, const char *message);
    void *context;
};

static bool is_lost(struct comparison *comparison, struct endpoint at, char address[ENDPOINT_TEXT])
{
    if (comparison->old == NULL) {
        comparison->old = addresses_new(hf_xml_child(comparison->before, "resources"));
        comparison->new = addresses_new(hf_xml_child(comparison->after, "resources"));
    }
    at.port = 0;
    endpoint_text(&at, address);
    return addresses_owner(comparison->old, address, NULL) != NULL &&
           addresses_owner(comparison->new, address, NULL) == NULL;
}

static void look_at_balancer(struct comparison *comparison, const xmlNode *primitive)
{
    const char *id = hf_xml_get_or(primitive, "id", ""), *service = cib_parameter(primitive, "service");
    struct service_key key;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = service_key_parse(service != NULL ? service : "", &key);
    HF_CLEANUP(hf_freep) char *message = NULL;
    char address[ENDPOINT_TEXT];

    if (error != NULL || key.mark != 0 || !is_lost(comparison, key.at, address))
        return;
    message = hf_asprintf("no client will reach %s, because no VIP will have its address %s\n"
                          "hint: change the parameter service with 'holdfast configure edit %s'",
                          id, address, id);
    comparison->visit(comparison->context, message);
}

/* Reads HAProxy's `bind ADDRESS:PORT' and nginx's `listen ADDRESS:PORT;'. */
static bool read_listener(char *line, struct endpoint *at)
{
    char *rest = NULL, *keyword = strtok_r(line, " \t", &rest), *word = strtok_r(NULL, " \t\r;,", &rest);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (word == NULL || (strcmp(keyword, "bind") != 0 && strcmp(keyword, "listen") != 0))
        return false;
    error = endpoint_parse(word, at);
    return error == NULL;
}

static void look_at_proxy(struct comparison *comparison, const xmlNode *primitive, const char *usual_path)
{
    const char *config = cib_parameter(primitive, "config"), *path = config != NULL ? config : usual_path;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *message = NULL;
    char address[ENDPOINT_TEXT];
    struct endpoint at;

    if (cib_parameter(primitive, "servers") != NULL || hf_read_file(path, FILE_MAX, &text) != 0)
        return;
    for (char *rest = text.data, *line; message == NULL && (line = strsep(&rest, "\n")) != NULL;)
        if (read_listener(line, &at) && is_lost(comparison, at, address))
            message =
                hf_asprintf("clients will be refused, because %s listens on %s, which no VIP will have\n"
                            "hint: change that address in %s on all nodes",
                            hf_xml_get_or(primitive, "id", ""), address, path);
    if (message != NULL)
        comparison->visit(comparison->context, message);
}

static void look_at_check(struct comparison *comparison, const xmlNode *primitive)
{
    const char *check = cib_meta(primitive, "check"), *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(hf_freep)
    char *endpoint = check != NULL ? check_addresses_endpoint(check) : NULL, *message = NULL;
    struct endpoint at;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = endpoint != NULL ? endpoint_parse(endpoint, &at) : NULL;
    char address[ENDPOINT_TEXT];

    if (endpoint == NULL || error != NULL || !is_lost(comparison, at, address))
        return;
    message = hf_asprintf("%s will fail its check, which asks %s, because no VIP will have that address\n"
                          "hint: change the check with 'holdfast configure edit %s'",
                          id, address, id);
    comparison->visit(comparison->context, message);
}

static void look_below(struct comparison *comparison, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            look_at_check(comparison, child);
        if (resource_is_own(child, "IPVS"))
            look_at_balancer(comparison, child);
        else if (resource_is_own(child, "haproxy"))
            look_at_proxy(comparison, child, "/etc/haproxy/haproxy.cfg");
        else if (resource_is_own(child, "nginx"))
            look_at_proxy(comparison, child, "/etc/nginx/nginx.conf");
        else if (!hf_xml_is(child, "primitive"))
            look_below(comparison, child);
    }
}

void lost_addresses_each_warning(const xmlNode *before, const xmlNode *after,
                                 void (*visit)(void *context, const char *message), void *context)
{
    struct comparison comparison = {.before = before, .after = after, .visit = visit, .context = context};

    look_below(&comparison, hf_xml_child(after, "resources"));
    addresses_freep(&comparison.old);
    addresses_freep(&comparison.new);
}
