/* addresses.c - see addresses.h. */
#include "cli/config/addresses.h"

#include <arpa/inet.h>
#include <libxml/hash.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "lib/error.h"
#include "lib/file.h"
#include "proto/attributes.h"
#include "proto/conf/corosync_conf.h"
#include "proto/conf/known_hosts.h"
#include "proto/conf/guard_conf.h"
#include "proto/lock/config.h"
#include "proto/vip_attribute.h"

#define SEPARATORS " \t\n,"

enum { LINKS_MAX = 8, CONF_MAX = 1024 * 1024 };

struct addresses {
    xmlHashTable *owners; /* by the address in canonical form; the values are owned */
};

/* Returns NULL if the word is no address.  A link-local one is unique only on its interface, which may be
 * NULL. The caller frees the result. */
static char *key_of(const char *word, const char *interface)
{
    HF_CLEANUP(hf_freep) char *address = hf_strndup(word, strcspn(word, "/"));
    int family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    char text[INET6_ADDRSTRLEN];
    struct in6_addr bytes;

    if (inet_pton(family, address, &bytes) != 1 || inet_ntop(family, &bytes, text, sizeof(text)) == NULL)
        return NULL;
    if (family == AF_INET6 && IN6_IS_ADDR_LINKLOCAL(&bytes) && interface != NULL)
        return hf_asprintf("%s%%%s", text, interface);
    return hf_strdup(text);
}

static void addresses_put(struct addresses *index, const char *word, const char *interface, const char *owner)
{
    HF_CLEANUP(hf_freep) char *key = key_of(word, interface);

    if (key != NULL && xmlHashLookup(index->owners, (const xmlChar *)key) == NULL)
        xmlHashAddEntry(index->owners, (const xmlChar *)key, hf_strdup(owner));
}

void addresses_add(struct addresses *index, const xmlNode *primitive)
{
    CIB_EACH_PAIR (pair, primitive, CIB_PARAMETERS) {
        HF_CLEANUP(hf_freep) char *list = strcmp(pair.name, "ip") == 0 ? hf_strdup(pair.value) : NULL;

        for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;) {
            addresses_put(index, word, NULL, hf_xml_get_or(primitive, "id", ""));
            addresses_put(index, word, cib_parameter(primitive, "nic"), hf_xml_get_or(primitive, "id", ""));
        }
    }
}

static void addresses_add_below(struct addresses *index, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent)
        (hf_xml_is(child, "primitive") ? addresses_add : addresses_add_below)(index, child);
}

struct addresses *addresses_new(const xmlNode *resources)
{
    struct addresses *index = hf_calloc(1, sizeof(*index));

    index->owners = xmlHashCreate(0);
    addresses_add_below(index, resources);
    return index;
}

struct addresses *addresses_in_service(const xmlNode *cib)
{
    struct addresses *index = addresses_new(NULL);

    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        CIB_EACH_TRANSIENT (pair, state, NODE_VIP_ATTRIBUTE) {
            const char *served = vip_attribute_after(pair.value, "serves");
            HF_CLEANUP(hf_freep) char *list = hf_strndup(served, strcspn(served, " "));

            for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;)
                addresses_put(index, word, NULL, pair.suffix);
        }
    return index;
}

static void free_owner(void *owner, const xmlChar *key)
{
    free(owner);
}

void addresses_freep(struct addresses **index)
{
    if (*index != NULL)
        xmlHashFree((*index)->owners, free_owner);
    free(HF_STEAL(*index));
}

const char *addresses_owner(const struct addresses *index, const char *word, const char *interface)
{
    HF_CLEANUP(hf_freep) char *key = key_of(word, interface);

    return key == NULL || index == NULL ? NULL : xmlHashLookup(index->owners, (const xmlChar *)key);
}

const char *addresses_rival(const struct addresses *index, const xmlNode *primitive,
                            const struct addresses *except, char **address)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(primitive, "ip"));
    const char *interface = cib_parameter(primitive, "nic");

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;) {
        const char *owner = addresses_owner(index, word, interface);

        if (owner == NULL || strcmp(owner, hf_xml_get_or(primitive, "id", "")) == 0 ||
            addresses_owner(except, word, interface) != NULL)
            continue;
        *address = hf_strndup(word, strcspn(word, "/"));
        return owner;
    }
    return NULL;
}

const char *addresses_interface_in(int count, char *const *words)
{
    for (int i = 0; i < count; i++)
        if (strncmp(words[i], "nic=", strlen("nic=")) == 0)
            return words[i] + strlen("nic=");
    return NULL;
}

/* --- the cluster's machines --- */

/* Takes HOST[:PORT],...  A name that does not resolve at once is left out. */
static void addresses_put_hosts(struct addresses *index, const char *hosts, const char *owner)
{
    enum { LOOK_UP_MS = 200 };
    HF_CLEANUP(hf_freep) char *list = hf_strdup(hosts);

    for (char *rest = list, *word; (word = strsep(&rest, SEPARATORS)) != NULL;) {
        HF_CLEANUP(hf_freep) char *address = NULL;
        char host[256], port[8];

        addresses_put(index, word, NULL, owner);
        if (!arbiter_address_parse(word, host, port) || host[0] == '\0')
            continue;
        if (host_is_name(host))
            hf_error_free(host_look_up(host, LOOK_UP_MS, &address));
        addresses_put(index, address != NULL ? address : host, NULL, owner);
    }
}

static void addresses_put_node(struct addresses *index, const char *section)
{
    HF_CLEANUP(hf_freep) char *name = corosync_conf_get(section, "name", 0);
    HF_CLEANUP(hf_freep) char *owner = name != NULL ? hf_asprintf("node %s", name) : hf_strdup("a node");

    for (int link = 0; link < LINKS_MAX; link++) {
        HF_CLEANUP(hf_freep)
        char *key = hf_asprintf("ring%d_addr", link), *host = corosync_conf_get(section, key, 0);

        addresses_put_hosts(index, host, owner);
    }
}

struct addresses *addresses_of_machines(void)
{
    struct addresses *index = addresses_new(NULL);
    HF_CLEANUP(hf_buf_free) struct hf_buf conf = {0};
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};

    hf_read_file(COROSYNC_CONF, CONF_MAX, &conf);
    for (int i = 0;; i++) {
        HF_CLEANUP(hf_freep) char *section = corosync_conf_section(hf_buf_text(&conf), "nodelist.node", i);

        if (section == NULL)
            break;
        addresses_put_node(index, section);
    }
    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard));
    addresses_put_hosts(index, guard.arbiter, "the arbiter");
    addresses_put_hosts(index, guard.arbiter_others, "the arbiter");
    for (unsigned i = 0; i < guard.server_count; i++) {
        addresses_put_hosts(index, guard.servers[i].address, "a lock server");
        addresses_put_hosts(index, guard.servers[i].others, "a lock server");
    }
    return index;
}
