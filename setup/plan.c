/* plan.c - see plan.h. */
#include "setup/plan.h"

#include <stdio.h>
#include <string.h>

#include "proto/conf/corosync_conf.h"
#include "lib/buf.h"
#include "lib/ini.h"

#define NODE "nodelist.node"

/* --- addresses --- */

char *plan_addresses_write(const struct plan_addresses *addresses)
{
    struct hf_buf text = {0};

    for (size_t i = 0; i < addresses->count; i++)
        hf_buf_printf(&text, "%s%s/%u", i == 0 ? "" : ",", addresses->list[i].text,
                      addresses->list[i].prefix);
    return hf_buf_take(&text);
}

static int bytes_of(const char *text, unsigned char bytes[16])
{
    return inet_pton(AF_INET, text, bytes) == 1 ? 4 : inet_pton(AF_INET6, text, bytes) == 1 ? 16 : 0;
}

struct hf_error *plan_addresses_read(const char *text, struct plan_addresses *addresses)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy, *word;

    addresses->count = 0;
    while ((word = strsep(&rest, ",")) != NULL && addresses->count < PLAN_LINKS_MAX) {
        struct plan_address *address = &addresses->list[addresses->count++];
        char *slash = strchr(word, '/');
        unsigned char bytes[16];
        uint32_t prefix = 0;

        if (slash != NULL)
            *slash = '\0';
        if (slash == NULL || bytes_of(word, bytes) == 0 || !hf_ini_number(slash + 1, false, 0, 128, &prefix))
            return hf_error_new(HF_REFUSED, "found '%s', expected ADDRESS/PREFIX", word);
        snprintf(address->text, sizeof(address->text), "%s", word);
        address->prefix = prefix;
    }
    return NULL;
}

static bool same_network(const struct plan_address *one, const char *other)
{
    unsigned char a[16], b[16];
    int length = bytes_of(one->text, a);

    if (length == 0 || length != bytes_of(other, b) || one->prefix > 8U * (unsigned)length)
        return false;
    for (unsigned bit = 0; bit < one->prefix; bit++)
        if (((a[bit / 8] ^ b[bit / 8]) & 0x80 >> bit % 8) != 0)
            return false;
    return true;
}

static bool same_family(const char *one, const char *other)
{
    return (strchr(one, ':') == NULL) == (strchr(other, ':') == NULL);
}

/* --- nodes --- */

static char *value_of(const char *conf, int index, const char *key)
{
    HF_CLEANUP(hf_freep) char *node = corosync_conf_section(conf, NODE, index);

    return node == NULL ? NULL : corosync_conf_get(node, key, 0);
}

static char *link_of(const char *conf, int index, int link)
{
    char key[16];

    snprintf(key, sizeof(key), "ring%d_addr", link);
    return value_of(conf, index, key);
}

/* A node without a name is known by its address. */
char *plan_node(const char *conf, int index)
{
    char *name = value_of(conf, index, "name");

    return name != NULL ? name : link_of(conf, index, 0);
}

int plan_count(const char *conf)
{
    int count = 0;

    for (char *node; (node = corosync_conf_section(conf, NODE, count)) != NULL; count++)
        free(node);
    return count;
}

static int index_of(const char *conf, const char *name)
{
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *found = plan_node(conf, i);

        if (found != NULL && strcmp(found, name) == 0)
            return i;
    }
    return -1;
}

bool plan_has(const char *conf, const char *node)
{
    return index_of(conf, node) >= 0;
}

char *plan_id(const char *conf, const char *node)
{
    int at = index_of(conf, node);

    return at < 0 ? NULL : value_of(conf, at, "nodeid");
}

char *plan_address(const char *conf, int index)
{
    return link_of(conf, index, 0);
}

char *plan_address_of(const char *conf, const char *node)
{
    int at = index_of(conf, node);

    return at < 0 ? NULL : link_of(conf, at, 0);
}

bool plan_agrees(const char *conf, const char *other)
{
    int count = plan_count(conf);
    bool same = count == plan_count(other);

    for (int i = 0; i < count && same; i++) {
        HF_CLEANUP(hf_freep) char *name = plan_node(conf, i), *id = value_of(conf, i, "nodeid");
        int at = name == NULL ? -1 : index_of(other, name);
        HF_CLEANUP(hf_freep) char *its_id = at < 0 ? NULL : value_of(other, at, "nodeid");

        /* Corosync generates a missing id. */
        same = at >= 0 && (id == NULL || its_id == NULL || strcmp(id, its_id) == 0);
        for (int link = 0; link < PLAN_LINKS_MAX && same; link++) {
            HF_CLEANUP(hf_freep) char *here = link_of(conf, i, link), *there = link_of(other, at, link);

            same = strcmp(here == NULL ? "" : here, there == NULL ? "" : there) == 0;
        }
    }
    return same;
}

bool plan_is_sample(const char *conf)
{
    HF_CLEANUP(hf_freep) char *address = link_of(conf, 0, 0);

    return plan_count(conf) == 1 && address != NULL &&
           (strncmp(address, "127.", 4) == 0 || strcmp(address, "::1") == 0 ||
            strcmp(address, "localhost") == 0);
}

/* --- corosync.conf --- */

static void put_node(struct hf_buf *text, const char *name, const char *id, char *const *links, int count)
{
    hf_buf_printf(text, "    node {\n        name: %s\n        nodeid: %s\n", name, id);
    for (int i = 0; i < count; i++)
        hf_buf_printf(text, "        ring%d_addr: %s\n", i, links[i]);
    hf_buf_puts(text, "    }\n");
}

char *plan_conf(const char *cluster, const char *node, const struct plan_addresses *addresses)
{
    char *links[PLAN_LINKS_MAX];
    struct hf_buf text = {0};

    for (size_t i = 0; i < addresses->count; i++)
        links[i] = (char *)addresses->list[i].text;
    hf_buf_printf(
        &text,
        "# Made by 'holdfast setup'; corosync.conf(5) tells what else can be here.\n"
        "totem {\n    version: 2\n    cluster_name: %s\n    transport: knet\n    crypto_cipher: aes256\n"
        "    crypto_hash: sha256\n"
        "    # Packets then stay below 1280 bytes, and pass tunnels that drop larger ones.\n    netmtu: "
        "1140\n}\n"
        "quorum {\n    provider: corosync_votequorum\n    two_node: 0\n    wait_for_all: 0\n}\n"
        "logging {\n    to_syslog: yes\n}\n"
        "nodelist {\n",
        cluster);
    put_node(&text, node, "1", links, (int)addresses->count);
    hf_buf_puts(&text, "}\n");
    return hf_buf_take(&text);
}

static char *free_id(const char *conf)
{
    uint32_t highest = 0, id;
    int count = plan_count(conf);

    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *text = value_of(conf, i, "nodeid");

        if (text != NULL && hf_ini_number(text, false, 1, UINT32_MAX - 1, &id) && id > highest)
            highest = id;
    }
    return hf_asprintf("%u", highest + 1);
}

/* Lets either of two nodes keep corosync quorum alone, because the locks decide between them. A configuration
 * with a quorum device is not changed. */
static struct hf_error *count_votes(char **conf)
{
    HF_CLEANUP(hf_freep) char *device = corosync_conf_get(*conf, "quorum.device.model", 0);
    char *changed;
    struct hf_error *error = NULL;

    if (device != NULL)
        return NULL;
    error = corosync_conf_set(*conf, "quorum.two_node", plan_count(*conf) == 2 ? "1" : "0", 0, &changed);
    if (error == NULL) {
        free(*conf);
        *conf = changed;
        error = corosync_conf_set(*conf, "quorum.wait_for_all", "0", 0, &changed);
    }
    if (error == NULL) {
        free(*conf);
        *conf = changed;
    }
    return error;
}

struct hf_error *plan_votes(const char *conf, char **result)
{
    struct hf_error *error = NULL;

    *result = hf_strdup(conf);
    if (plan_count(conf) == 2)
        error = count_votes(result);
    if (error != NULL)
        hf_freep(result);
    return error;
}

/* The joiner's address in the network of a link; NULL if it has none there.  If both machines have the same
 * address, as on the link to a management board, the network does not connect them. */
static const char *match(const char *link, const struct plan_joiner *joiner, const struct plan_addresses *own)
{
    for (size_t i = 0; i < own->count; i++)
        for (size_t k = 0; k < joiner->addresses.count && strcmp(own->list[i].text, link) == 0; k++)
            if (same_network(&own->list[i], joiner->addresses.list[k].text) &&
                strcmp(link, joiner->addresses.list[k].text) != 0)
                return joiner->addresses.list[k].text;
    return NULL;
}

static bool any_matches(const char *conf, const struct plan_joiner *joiner, const struct plan_addresses *own)
{
    for (int link = 0; link < PLAN_LINKS_MAX; link++) {
        HF_CLEANUP(hf_freep) char *there = link_of(conf, 0, link);

        if (there != NULL && match(there, joiner, own) != NULL)
            return true;
    }
    return false;
}

/* Without a common network, the first link is routed. */
static const char *match_first(const char *link, const struct plan_joiner *joiner,
                               const struct plan_addresses *own)
{
    const char *found = match(link, joiner, own);

    if (found != NULL || same_family(link, joiner->seen))
        return found != NULL ? found : joiner->seen;
    for (size_t i = 0; i < joiner->addresses.count; i++)
        if (same_family(link, joiner->addresses.list[i].text))
            return joiner->addresses.list[i].text;
    return NULL;
}

/* A single node has a link for each of its networks. Links that the second node does not share are
 * dropped. */
static struct hf_error *choose_links(char **conf, const struct plan_joiner *joiner,
                                     const struct plan_addresses *own, char *links[PLAN_LINKS_MAX],
                                     int *count)
{
    struct hf_buf lone = {0};
    char *kept[PLAN_LINKS_MAX];
    bool is_lone = plan_count(*conf) == 1, is_near = any_matches(*conf, joiner, own);

    *count = 0;
    for (int link = 0; link < PLAN_LINKS_MAX; link++) {
        HF_CLEANUP(hf_freep) char *there = link_of(*conf, 0, link);
        const char *found;

        if (there == NULL)
            break;
        found =
            link == 0 && !(is_lone && is_near) ? match_first(there, joiner, own) : match(there, joiner, own);
        if (found == NULL && !(is_lone && is_near) && (link == 0 || !is_lone)) {
            for (int i = 0; i < *count; i++)
                free(kept[i]);
            return hf_error_new(HF_REFUSED,
                                "%s has no address in the network of link %d (%s)\n"
                                "hint: add an address in that network",
                                joiner->name, link, there);
        }
        if (found == NULL)
            continue;
        kept[*count] = HF_STEAL(there);
        links[(*count)++] = (char *)found;
    }
    if (is_lone && *count > 0) {
        HF_CLEANUP(hf_freep) char *name = plan_node(*conf, 0), *id = value_of(*conf, 0, "nodeid");
        HF_CLEANUP(hf_freep) char *without = corosync_conf_remove(*conf, NODE, 0);

        put_node(&lone, name, id == NULL ? "1" : id, kept, *count);
        free(*conf);
        *conf = NULL;
        /* This cannot fail, because the nodelist section exists. */
        hf_error_free(corosync_conf_insert(without, "nodelist", hf_buf_text(&lone), conf));
    }
    hf_buf_free(&lone);
    for (int i = 0; i < *count; i++)
        free(kept[i]);
    return *count > 0 ? NULL : hf_error_new(HF_REFUSED, "corosync.conf has no nodelist with addresses");
}

struct hf_error *plan_add(const char *conf, const struct plan_joiner *joiner,
                          const struct plan_addresses *own, char **result)
{
    int had = index_of(conf, joiner->name), count;
    HF_CLEANUP(hf_freep)
    char *id = joiner->id != NULL ? hf_strdup(joiner->id)
               : had < 0          ? free_id(conf)
                                  : value_of(conf, had, "nodeid");
    char *links[PLAN_LINKS_MAX], *changed = had < 0 ? hf_strdup(conf) : corosync_conf_remove(conf, NODE, had);
    struct hf_buf node = {0};
    struct hf_error *error = NULL;

    *result = NULL;
    if (plan_count(changed) >= PLAN_NODES_MAX)
        error = hf_error_new(HF_REFUSED, "the cluster already has the maximum of %d nodes", PLAN_NODES_MAX);
    if (error == NULL)
        error = choose_links(&changed, joiner, own, links, &count);
    if (error == NULL) {
        put_node(&node, joiner->name, id, links, count);
        error = corosync_conf_insert(changed, "nodelist", hf_buf_text(&node), result);
    }
    free(changed);
    hf_buf_free(&node);
    if (error == NULL)
        error = count_votes(result);
    if (error != NULL)
        hf_freep(result);
    return error;
}

struct hf_error *plan_move(const char *conf, const char *node, const char *address,
                           const struct plan_addresses *own, char **result)
{
    int at = index_of(conf, node), link = 0;
    HF_CLEANUP(hf_freep) char *name = value_of(conf, at, "name"), *id = value_of(conf, at, "nodeid");
    char path[48];

    *result = NULL;
    if (name == NULL || id == NULL)
        return hf_error_new(HF_REFUSED,
                            "cannot change the address of %s: it has no name or no nodeid in corosync.conf\n"
                            "hint: run 'holdfast leave' here, then 'holdfast join' again",
                            node);
    for (int i = 0; i < PLAN_LINKS_MAX; i++) {
        HF_CLEANUP(hf_freep) char *there = link_of(conf, at, i);

        for (size_t k = 0; there != NULL && k < own->count; k++)
            if (strcmp(own->list[k].text, there) == 0 && same_network(&own->list[k], address))
                link = i;
    }
    snprintf(path, sizeof(path), NODE ".ring%d_addr", link);
    return corosync_conf_set(conf, path, address, at, result);
}

struct hf_error *plan_remove(const char *conf, const char *node, char **result)
{
    int at = index_of(conf, node);
    struct hf_error *error;

    *result = NULL;
    if (at < 0)
        return hf_error_new(HF_REFUSED, "corosync.conf has no node '%s'", node);
    if (plan_count(conf) == 1)
        return hf_error_new(HF_REFUSED, "%s is the only node", node);
    *result = corosync_conf_remove(conf, NODE, at);
    error = count_votes(result);
    if (error != NULL)
        hf_freep(result);
    return error;
}

/* --- guard.conf --- */

enum { USUAL_LEASE_MS = 300 };

char *plan_guard(const char *cluster, const char *node, const char *arbiter, unsigned lease_ms)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text,
                  "# Made by 'holdfast setup'; holdfast-guard(8) tells what else can be here.\n"
                  "[guard]\ncluster = %s\nnode = %s\nlease = %ums\n",
                  cluster, node, lease_ms != 0 ? lease_ms : USUAL_LEASE_MS);
    if (arbiter != NULL && *arbiter != '\0')
        hf_buf_printf(&text, "arbiter = %s\nkey = arbiter.key\n", arbiter);
    return hf_buf_take(&text);
}

/* Whether a line of guard.conf sets that option. */
static bool sets(const char *line, const char *option)
{
    size_t length = strlen(option);

    line += strspn(line, " \t");
    return strncmp(line, option, length) == 0 && line[length + strspn(line + length, " \t")] == '=';
}

char *plan_guard_set(const char *text, const char *option, const char *value)
{
    struct hf_buf result = {0};
    bool is_set = false;
    size_t length;

    for (const char *line = text; *line != '\0'; line += length) {
        length = strcspn(line, "\n");
        length += line[length] == '\n';
        if (!sets(line, option))
            hf_buf_add(&result, line, length);
        if (is_set || value == NULL || strncmp(line + strspn(line, " \t"), "[guard]", strlen("[guard]")) != 0)
            continue;
        hf_buf_printf(&result, "%s%s = %s\n", line[length - 1] == '\n' ? "" : "\n", option, value);
        is_set = true;
    }
    return hf_buf_take(&result);
}
