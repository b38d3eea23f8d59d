/* check_addresses.c - see check_addresses.h. */
#include "cli/config/check_addresses.h"

#include <string.h>

#include "cli/config/haproxies.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "proto/checkd/endpoint.h"
#include "proto/checkd/words.h"

char *check_addresses_endpoint(const char *check)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(check);
    struct words words = {.text = text};

    for (const char *word; (word = words_keyword(&words)) != NULL;)
        if (strcmp(word, "at") == 0)
            return hf_strdup(words_next(&words));
    return NULL;
}

/* Returns the endpoint with its new address, or NULL if it keeps its address.  The caller frees the result.
 */
static char *renumber_endpoint(const char *endpoint, const char *before, const char *after)
{
    struct endpoint at;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = endpoint_parse(endpoint, &at);
    HF_CLEANUP(hf_freep) char *address = NULL;
    char listener[ENDPOINT_TEXT];
    unsigned port;

    if (error != NULL)
        return NULL;
    port = at.port;
    at.port = 1;
    endpoint_text(&at, listener);
    address = haproxies_new_address(listener, before, after);
    if (address == NULL || port == 0)
        return HF_STEAL(address);
    return hf_asprintf(strchr(address, ':') != NULL ? "[%s]:%u" : "%s:%u", address, port);
}

/* A path or a host name may contain the same address, so only one that follows `at' counts. */
static const char *find_word(const char *text, const char *word)
{
    const char *found = NULL;

    for (const char *at = text; (at = strstr(at, word)) != NULL; at++)
        if (at >= text + strlen("at ") && strncmp(at - strlen("at "), "at ", strlen("at ")) == 0)
            found = at;
    return found;
}

static void renumber_below(struct crm_edit *edit, const xmlNode *parent, const char *before,
                           const char *after)
{
    HF_XML_EACH_ANY (child, parent) {
        const char *check = hf_xml_is(child, "primitive") ? cib_own_value(child, CIB_META, "check") : NULL;
        HF_CLEANUP(hf_freep) char *old = check != NULL ? check_addresses_endpoint(check) : NULL;
        HF_CLEANUP(hf_freep) char *new = old != NULL ? renumber_endpoint(old, before, after) : NULL;
        const char *at = new != NULL ? find_word(check, old) : NULL;
        HF_CLEANUP(hf_freep)
        char *changed =
            at != NULL ? hf_asprintf("%.*s%s%s", (int)(at - check), check, new, at + strlen(old)) : NULL;

        if (changed != NULL)
            crm_edit_set_attribute(edit, (xmlNode *)child, CIB_META, "check", changed);
        if (hf_xml_is(child, "group"))
            renumber_below(edit, child, before, after);
    }
}

void check_addresses_follow_vip(struct crm_edit *edit, const char *vip, const char *addresses)
{
    const char *before = cib_parameter(crm_edit_find(edit, vip), "ip");

    if (before != NULL)
        renumber_below(edit, hf_xml_child(edit->configuration, "resources"), before, addresses);
}

/* host is HOST:PORT. */
static bool is_cluster_address(const xmlNode *parent, const char *host)
{
    HF_XML_EACH_ANY (child, parent) {
        HF_CLEANUP(hf_freep)
        char *list = hf_xml_is(child, "primitive") ? hf_strdup(cib_parameter(child, "ip")) : NULL;

        for (char *rest = list, *word; (word = strsep(&rest, " \t\n,")) != NULL;)
            if (cib_binds_address(host, word))
                return true;
        if ((hf_xml_is(child, "clone") || hf_xml_is(child, "group")) && is_cluster_address(child, host))
            return true;
    }
    return false;
}

/* The check of a cloned proxy may be meant for one of its servers. */
void check_addresses_warn(const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) char *endpoint = check_addresses_endpoint(cib_meta(primitive, "check"));
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    char host[ENDPOINT_TEXT];
    struct endpoint at;

    if (endpoint == NULL || hf_xml_is(primitive->parent, "clone") ||
        hf_xml_is(primitive->parent->parent, "clone"))
        return;
    error = endpoint_parse(endpoint, &at);
    if (error != NULL)
        return;
    at.port = 1;
    endpoint_text(&at, host);
    if (cib_listener_is_specific(host) && !is_cluster_address(cib_section(primitive, "resources"), host))
        hf_print_message("holdfast: warning: the check of %s asks %s, wherever the service runs\n"
                         "hint: leave out 'at', or give the address of its VIP\n",
                         hf_xml_get_or(primitive, "id", ""), endpoint);
}
