/* web_settings.c - see web_settings.h. */
#include "proto/conf/web_settings.h"

#include <string.h>

#include "lib/hash.h"
#include "lib/ini.h"
#include "lib/xml.h"
#include "proto/conf/web_conf.h"

xmlNode *web_settings(const xmlNode *configuration, const char *set)
{
    return hf_xml_child_by_id(hf_xml_child(configuration, "crm_config"), "cluster_property_set", set);
}

const char *web_setting_name(const xmlNode *pair)
{
    const char *name = hf_xml_get_or(pair, "name", "");

    return strncmp(name, WEB_SETTING, strlen(WEB_SETTING)) == 0 ? name + strlen(WEB_SETTING) : name;
}

bool web_token_parse(const char *value, struct web_token *token)
{
    char *rest;

    token->operates = strncmp(value, "operate ", strlen("operate ")) == 0;
    if (!token->operates && strncmp(value, "read ", strlen("read ")) != 0)
        return false;
    token->end = strtoll(strchr(value, ' '), &rest, 10);
    token->digest = rest + strspn(rest, " ");
    return strlen(token->digest) == WEB_DIGEST_TEXT - 1;
}

void web_digest(const char *secret, char digest[WEB_DIGEST_TEXT])
{
    hf_sha256_text(secret, strlen(secret), digest);
}

static int settings_match(char *network, const struct in6_addr *address)
{
    const char *first = strsep(&network, "/");
    uint32_t whole = strchr(first, ':') != NULL ? 128 : 32, prefix = whole;
    struct in6_addr begin;

    if (!web_address_parse(first, &begin) ||
        (network != NULL && !hf_ini_number(network, false, 0, whole, &prefix)))
        return -1;
    prefix += 128 - whole;
    for (uint32_t bit = 0; bit < prefix; bit++)
        if (((begin.s6_addr[bit / 8] ^ address->s6_addr[bit / 8]) & 0x80 >> bit % 8) != 0)
            return -1;
    return (int)prefix;
}

int web_networks_match(const char *networks, const char *address)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(networks);
    char *rest = copy, *network;
    struct in6_addr bytes;
    int best = -1;

    if (!web_address_parse(address, &bytes))
        return -1;
    while ((network = strsep(&rest, " ")) != NULL) {
        int prefix = settings_match(network, &bytes);

        best = prefix > best ? prefix : best;
    }
    return best;
}
