/* proxies.c - see proxies.h. */
#include "cli/config/proxies.h"

#include <stdlib.h>
#include <string.h>

#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/buf.h"
#include "lib/xml.h"
#include "proto/checkd/endpoint.h"
#include "proto/haproxy/client.h"
#include "proto/haproxy/listeners.h"

#define BACKEND "servers/"

enum { HTTP_PORT = 80 };

const char *const proxy_generated_parameters[] = {
    "servers", "bind",           "mode",           "certificate",     "check",
    "timeout", "timeout_client", "timeout_server", "timeout_connect", NULL};

/* --- the resources --- */

/* Collects the HAProxy primitives in an element, in document order. */
static size_t proxies_find(const xmlNode *element, const xmlNode **found, size_t count)
{
    if (resource_is_own(element, "haproxy") && count < PROXIES_MOST)
        found[count++] = element;
    HF_XML_EACH_ANY (child, element)
        count = proxies_find(child, found, count);
    return count;
}

struct hf_error *proxies_named(const xmlDoc *cib, const char *id, const xmlNode **found, size_t *count)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");
    const xmlNode *within = id == NULL ? hf_xml_child(configuration, "resources") : resource_in(cib, id);

    *count = proxies_find(within, found, 0);
    if (*count > 0)
        return NULL;
    return id == NULL ? hf_error_new(HF_REFUSED, "no ocf:holdfast:haproxy resource is configured")
                      : hf_error_new(HF_REFUSED,
                                     "'%s' neither is nor contains an ocf:holdfast:haproxy resource", id);
}

bool proxy_is_generated(const xmlNode *proxy)
{
    const char *servers = cib_parameter(proxy, "servers");

    return servers != NULL && *servers != '\0';
}

struct hf_error *proxy_find_generated(const xmlDoc *cib, const char *id, const xmlNode **proxy)
{
    const xmlNode *all[PROXIES_MOST] = {0};
    size_t count = 0;
    struct hf_error *error = proxies_named(cib, id, all, &count);

    *proxy = NULL;
    if (error != NULL)
        return error;
    for (size_t i = 0; i < count; i++) {
        if (!proxy_is_generated(all[i]))
            continue;
        if (*proxy != NULL)
            return hf_error_new(HF_REFUSED,
                                "several HAProxy resources have a list of servers\n"
                                "hint: add the name of the resource, such as %s",
                                hf_xml_get_or(*proxy, "id", ""));
        *proxy = all[i];
    }
    if (*proxy == NULL)
        return hf_error_new(HF_REFUSED,
                            "%s takes its servers from a configuration file\n"
                            "hint: edit that file, and distribute it with 'holdfast file add'",
                            hf_xml_get_or(all[0], "id", ""));
    return NULL;
}

/* --- servers --- */

uint16_t proxy_default_port(const xmlNode *proxy)
{
    const char *bind = cib_parameter(proxy, "bind"), *mode = cib_parameter(proxy, "mode");
    const char *certificate = cib_parameter(proxy, "certificate");
    HF_CLEANUP(hf_freep) char *first = bind == NULL ? hf_strdup("") : hf_strndup(bind, strcspn(bind, " ,"));
    const char *colon = strrchr(first, ':');
    bool https = certificate != NULL && *certificate != '\0' && (mode == NULL || strcmp(mode, "http") == 0);
    int64_t port;

    return !https && colon != NULL && hf_parse_int64(colon + 1, &port) ? (uint16_t)port : HTTP_PORT;
}

static char *without_brackets(const char *text)
{
    struct hf_buf plain = {0};

    for (; *text != '\0'; text++)
        if (*text != '[' && *text != ']')
            hf_buf_putc(&plain, *text);
    return hf_buf_take(&plain);
}

static bool has_port(const char *entry)
{
    const char *bracket = strrchr(entry, ']');

    return strpbrk(bracket != NULL ? bracket : entry, ":/") != NULL;
}

/* A full name always ends in a port, even if it has an IPv6 address without brackets. */
static char *without_backend(const char *word)
{
    const char *colon = strrchr(word, ':');

    if (strncmp(word, BACKEND, strlen(BACKEND)) != 0)
        return hf_strdup(word);
    word += strlen(BACKEND);
    if (*word == '[' || colon == strchr(word, ':'))
        return hf_strdup(word);
    return hf_asprintf("[%.*s]%s", (int)(colon - word), word, colon);
}

struct hf_error *proxy_server_entry(const char *word, uint16_t default_port, char **entry)
{
    HF_CLEANUP(hf_freep) char *host = without_backend(word), *address = NULL;
    char text[ENDPOINT_TEXT];
    struct endpoint at;
    struct hf_error *error = hosts_address(host, &address);

    if (error == NULL)
        error = endpoint_parse(address, &at);
    if (error != NULL)
        return error;
    if (at.port == 0)
        at.port = default_port;
    endpoint_text(&at, text);
    *entry = hf_strdup(text);
    return NULL;
}

char *proxy_server_names(const xmlNode *proxy, const char *entries)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(entries);
    struct hf_buf names = {0};

    for (char *rest = copy, *entry; (entry = strsep(&rest, " \t\n")) != NULL;) {
        HF_CLEANUP(hf_freep) char *plain = without_brackets(entry);

        if (*entry == '\0')
            continue;
        hf_buf_printf(&names, "%s" BACKEND "%s", names.length > 0 ? " " : "", plain);
        if (!has_port(entry))
            hf_buf_printf(&names, ":%u", proxy_default_port(proxy));
    }
    return hf_buf_take(&names);
}

static bool server_matches(const char *name, const char *word)
{
    HF_CLEANUP(hf_freep) char *plain = without_brackets(word);
    const char *slash = strchr(name, '/');
    size_t length = strlen(plain);

    if (slash != NULL && strchr(word, '/') == NULL)
        name = slash + 1;
    return length > 0 && strncmp(name, plain, length) == 0 &&
           (name[length] == '\0' || name + length == strrchr(name, ':'));
}

static struct hf_error *find_by_text(const char *names, const char *word, char **found)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(names);
    const char *first = NULL, *second = NULL;

    for (char *rest = copy, *name; (name = strsep(&rest, " \t\n")) != NULL;) {
        name[strcspn(name, "=")] = '\0';
        if (!server_matches(name, word))
            continue;
        if (strcmp(name, word) == 0) {
            *found = hf_strdup(name);
            return NULL;
        }
        if (first == NULL)
            first = name;
        else if (strcmp(first, name) != 0)
            second = name;
    }
    if (second != NULL)
        return hf_error_new(HF_REFUSED,
                            "'%s' matches both %s and %s\n"
                            "hint: use one of these names",
                            word, first, second);
    *found = first == NULL ? NULL : hf_strdup(first);
    return NULL;
}

struct hf_error *proxy_server_find(const char *names, const char *word, char **name)
{
    HF_CLEANUP(hf_freep) char *entry = NULL;
    struct hf_error *error;

    *name = NULL;
    error = find_by_text(names, word, name);
    /* Only the servers of a generated backend are named after their addresses. */
    if (error != NULL || *name != NULL || strchr(word, '/') != NULL || strstr(names, BACKEND) == NULL)
        return error;
    hf_error_free(proxy_server_entry(word, 0, &entry));
    return entry == NULL ? NULL : find_by_text(names, entry, name);
}

char *proxy_listeners(const xmlNode *proxy)
{
    HF_CLEANUP(haproxy_clients_clear) struct haproxy_clients clients = {0};
    HF_CLEANUP(hf_freep) char *loaded = haproxy_loaded_path(hf_xml_get_or(proxy, "id", ""));

    if (cib_parameter(proxy, "servers") != NULL)
        return hf_strdup(cib_parameter(proxy, "bind"));
    haproxy_clients_read(&clients, loaded);
    return hf_strdup(hf_buf_text(&clients.listeners));
}
