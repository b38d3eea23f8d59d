/* hosts.c - see hosts.h. */
#include "cli/config/hosts.h"

#include <ctype.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "daemon/cib/query.h"
#include "proto/guard/vip_parameters.h"
#include "lib/buf.h"
#include "lib/print.h"
#include "lib/xml.h"

#define BLANKS " \t\n"

/* --- one name --- */

/* Whether text is a host name with at least one letter, optionally followed by a port or a prefix. */
static bool is_name(const char *text)
{
    size_t length = 0;
    bool letter = false;

    for (; isalnum((unsigned char)text[length]) ||
           (text[length] != '\0' && strchr(".-_", text[length]) != NULL);
         length++)
        letter = letter || isalpha((unsigned char)text[length]);
    return letter && (text[length] == '\0' || strchr(":/", text[length]) != NULL) &&
           strchr(text + length + (text[length] != '\0'), ':') == NULL;
}

static int look_up(const char *host, int family, char text[NI_MAXHOST])
{
    const struct addrinfo hints = {.ai_family = family, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    int failed = getaddrinfo(host, NULL, &hints, &found);

    if (failed == 0)
        failed = getnameinfo(found->ai_addr, found->ai_addrlen, text, NI_MAXHOST, NULL, 0, NI_NUMERICHOST);
    if (found != NULL)
        freeaddrinfo(found);
    return failed;
}

struct hf_error *hosts_address(const char *text, char **address)
{
    size_t length = strcspn(text, ":/");
    HF_CLEANUP(hf_freep) char *host = hf_strndup(text, length);
    char found[NI_MAXHOST];
    int failed;

    if (!is_name(text)) {
        *address = hf_strdup(text);
        return NULL;
    }
    *address = NULL;
    failed = look_up(host, AF_INET, found);
    if (failed != 0 && look_up(host, AF_INET6, found) != 0)
        return hf_error_new(HF_REFUSED, "'%s' is neither an address nor a host name that resolves (%s)", host,
                            gai_strerror(failed));
    hf_print_message("holdfast: resolved %s to %s; the name will not be looked up again\n", host, found);
    *address = hf_asprintf(strchr(found, ':') != NULL && text[length] == ':' ? "[%s]%s" : "%s%s", found,
                           text + length);
    return NULL;
}

/* --- parameters --- */

/* Where the addresses are in a parameter's value. */
enum form {
    ALL,   /* every word */
    FIRST, /* the first word */
    LIST,  /* the first word of each comma-separated item */
};

static const struct {
    const char *provider, *type, *parameter;
    enum form form;
} parameters[] = {
    {"holdfast", "realserver", "ip", ALL},        {"holdfast", "IPVS", "service", FIRST},
    {"holdfast", "IPVS", "real_servers", LIST},   {"holdfast", "IPVS", "sorry_server", FIRST},
    {"heartbeat", "IPaddr2", "ip", ALL},          {"heartbeat", "IPaddr", "ip", ALL},
    {"heartbeat", "IPsrcaddr", "ipaddress", ALL},
};

static struct hf_error *replace(const char *value, enum form form, char **changed)
{
    struct hf_buf text = {0};
    struct hf_error *error = NULL;
    bool is_due = true;

    while (*value != '\0' && error == NULL) {
        size_t length = strcspn(value, BLANKS ",");
        HF_CLEANUP(hf_freep) char *word = hf_strndup(value, length), *address = NULL;

        if (length == 0) {
            is_due = is_due || (*value == ',' && form == LIST);
            hf_buf_putc(&text, *value++);
            continue;
        }
        if (is_due && strcmp(word, "mark") != 0)
            error = hosts_address(word, &address);
        is_due = form == ALL;
        hf_buf_puts(&text, address != NULL ? address : word);
        value += length;
    }
    if (error == NULL)
        *changed = hf_buf_take(&text);
    hf_buf_free(&text);
    return error;
}

static bool is_of_vip(const char *provider, const char *type, const char *name)
{
    const struct vip_parameter *parameter = vip_parameter_named(name, strlen(name));

    return strcmp(provider, "holdfast") == 0 && strcmp(type, "VIP") == 0 && parameter != NULL &&
           parameter->hosts;
}

struct hf_error *hosts_value(const char *provider, const char *type, const char *parameter, const char *value,
                             char **changed)
{
    struct hf_error *error = NULL;

    *changed = NULL;
    if (is_of_vip(provider, type, parameter))
        error = replace(value, ALL, changed);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++)
        if (strcmp(parameters[i].provider, provider) == 0 && strcmp(parameters[i].type, type) == 0 &&
            strcmp(parameters[i].parameter, parameter) == 0)
            error = replace(value, parameters[i].form, changed);
    if (*changed != NULL && strcmp(*changed, value) == 0)
        hf_freep(changed);
    return error;
}

/* A value that does not resolve is no error for other providers' agents, which may interpret it
 * differently. */
static struct hf_error *replace_pair(const xmlNode *resource, xmlNode *pair, bool lenient)
{
    const char *provider = hf_xml_get_or(resource, "provider", ""), *name = hf_xml_get_or(pair, "name", "");
    HF_CLEANUP(hf_freep) char *changed = NULL;
    struct hf_error *error = hosts_value(provider, hf_xml_get_or(resource, "type", ""), name,
                                         hf_xml_get_or(pair, "value", ""), &changed);

    if (changed != NULL)
        hf_xml_set(pair, "value", changed);
    if (error != NULL && (lenient || strcmp(provider, "holdfast") != 0)) {
        hf_error_free(error);
        return NULL;
    }
    return hf_error_wrap(error, "%s %s: %s", (const char *)resource->name, hf_xml_get_or(resource, "id", ""),
                         name);
}

struct hf_error *hosts_resource(xmlNode *resource, bool lenient)
{
    struct hf_error *error = NULL;

    HF_XML_EACH_ANY (child, resource) {
        if (error == NULL && !hf_xml_is(child, "instance_attributes"))
            error = hosts_resource(child, lenient);
        HF_XML_EACH_ANY (pair, hf_xml_is(child, CIB_PARAMETERS) ? child : NULL)
            if (error == NULL && cib_is_pair(pair) && hf_xml_get(resource, "provider") != NULL)
                error = replace_pair(resource, pair, lenient);
    }
    return error;
}

/* --- a statement --- */

struct hf_error *hosts_statement(const char *statement, char **changed)
{
    struct hf_buf text = {0};
    struct hf_error *error = NULL;
    bool is_due = true, quoted = false;

    *changed = NULL;
    while (*statement != '\0' && error == NULL) {
        size_t length = strcspn(statement, BLANKS);
        HF_CLEANUP(hf_freep) char *word = hf_strndup(statement, length), *address = NULL;

        if (length == 0) {
            hf_buf_putc(&text, *statement++);
            continue;
        }
        if (is_due && !quoted && strcmp(word, "mark") != 0)
            error = hosts_address(word, &address);
        for (const char *c = word; *c != '\0'; c++)
            quoted = quoted != (*c == '"');
        is_due = !quoted && (strcmp(word, "to") == 0 || strcmp(word, "sorry") == 0);
        hf_buf_puts(&text, address != NULL ? address : word);
        statement += length;
    }
    if (error == NULL)
        *changed = hf_buf_take(&text);
    hf_buf_free(&text);
    return error;
}

/* --- this host --- */

bool hosts_interface(const char *address, char interface[IFNAMSIZ])
{
    struct ifaddrs *all = NULL;
    char text[NI_MAXHOST];
    bool found = false;

    if (getifaddrs(&all) != 0)
        return false;
    for (const struct ifaddrs *at = all; at != NULL && !found; at = at->ifa_next) {
        int family = at->ifa_addr == NULL ? AF_UNSPEC : at->ifa_addr->sa_family;
        socklen_t length = family == AF_INET    ? sizeof(struct sockaddr_in)
                           : family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                                : 0;

        if (length == 0 ||
            getnameinfo(at->ifa_addr, length, text, sizeof(text), NULL, 0, NI_NUMERICHOST) != 0)
            continue;
        found = strcmp(text, address) == 0;
        if (found)
            snprintf(interface, IFNAMSIZ, "%s", at->ifa_name);
    }
    freeifaddrs(all);
    return found;
}
