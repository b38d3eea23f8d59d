/* web_conf.c - see web_conf.h. */
#include "proto/conf/web_conf.h"

#include <arpa/inet.h>
#include <string.h>

#include "lib/ini.h"
#include "lib/xml.h"

enum { NAME_MOST = 180, LABEL_MOST = 63 };

struct reader {
    struct web_config *config;
    bool says_public;
};

bool web_address_parse(const char *text, struct in6_addr *address)
{
    *address = (struct in6_addr){.s6_addr = {[10] = 0xff, [11] = 0xff}};
    return inet_pton(AF_INET, text, &address->s6_addr[12]) == 1 || inet_pton(AF_INET6, text, address) == 1;
}

static bool config_is_name(const char *text)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";

    for (const char *label = text;; label++) {
        size_t length = strspn(label, letters);

        if (length == 0 || length > LABEL_MOST)
            return false;
        label += length;
        if (*label != '.')
            return *label == '\0' && label - text <= NAME_MOST;
    }
}

static void config_replace(char **text, char *other)
{
    free(*text);
    *text = other;
}

/* Returns NULL on success, or a description of what was expected. */
static const char *config_set(struct reader *reader, const char *name, const char *value)
{
    struct web_config *config = reader->config;

    if (strcasecmp(name, "listen") == 0) {
        value = strcasecmp(value, "all") == 0         ? "::"
                : strcasecmp(value, "localhost") == 0 ? "127.0.0.1"
                                                      : value;
        return web_address_parse(value, &config->address) ? NULL : "an address, localhost or all";
    }
    if (strcasecmp(name, "port") == 0)
        return hf_ini_number(value, false, 1, UINT16_MAX, &config->port) ? NULL : "a port";
    if (strcasecmp(name, "dns-port") == 0)
        return hf_ini_number(value, false, 0, UINT16_MAX, &config->dns_port) ? NULL : "a port, or 0 for none";
    if (strcasecmp(name, "public") == 0) {
        reader->says_public = true;
        return hf_parse_bool(value, &config->public) ? NULL : "yes or no";
    }
    if (strcasecmp(name, "domain") == 0) {
        config_replace(&config->domain, hf_strdup(value));
        return config_is_name(value) ? NULL : "a domain such as holdfast.internal";
    }
    if (strcasecmp(name, "name") == 0) {
        config_replace(&config->names, hf_asprintf("%s %s", config->names, value));
        return config_is_name(value) ? NULL : "one host name";
    }
    if (strcasecmp(name, "certificate") == 0 || strcasecmp(name, "key") == 0) {
        config_replace(strcasecmp(name, "key") == 0 ? &config->key : &config->certificate, hf_strdup(value));
        return *value == '/' ? NULL : "a path that begins with /";
    }
    return "one of listen, port, name, public, certificate, key, dns-port, domain";
}

static struct hf_error *config_take(void *context, const struct hf_ini_line *line)
{
    const char *expected;

    if (line->name == NULL)
        return strcasecmp(line->section, "web") == 0
                   ? NULL
                   : hf_error_new(HF_REFUSED, "unknown section [%s], expected [web]", line->section);
    expected = config_set(context, line->name, line->value);
    return expected == NULL
               ? NULL
               : hf_error_new(HF_REFUSED, "%s '%s', expected %s", line->name, line->value, expected);
}

struct hf_error *web_config_parse(const char *text, const char *source, struct web_config *config)
{
    struct reader reader = {.config = config};
    struct hf_error *error;
    bool local;

    *config = (struct web_config){.port = WEB_PORT,
                                  .dns_port = WEB_DNS_PORT,
                                  .domain = hf_strdup("holdfast.internal"),
                                  .names = hf_strdup("localhost")};
    web_address_parse("127.0.0.1", &config->address);
    error = hf_ini_parse(text, source, "[web] or OPTION = VALUE", config_take, &reader);
    local = IN6_IS_ADDR_LOOPBACK(&config->address) ||
            (IN6_IS_ADDR_V4MAPPED(&config->address) && config->address.s6_addr[12] == IN_LOOPBACKNET);
    config->tls = !local || config->certificate != NULL;
    if (!reader.says_public)
        config->public = local;
    if (error == NULL && (config->certificate == NULL) != (config->key == NULL))
        return hf_error_new(HF_REFUSED, "%s: expected both certificate and key, or neither", source);
    return error;
}

void web_config_free(struct web_config *config)
{
    free(config->domain);
    free(config->names);
    free(config->certificate);
    free(config->key);
}
