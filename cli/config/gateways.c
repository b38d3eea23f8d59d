/* gateways.c - see gateways.h. */
#include "cli/config/gateways.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "cli/config/resources.h"
#include "cli/config/sentence.h"
#include "cli/config/vips.h"
#include "cli/crm/print.h"
#include "cli/shell/syntax.h"
#include "daemon/cib/query.h"
#include "lib/duration.h"
#include "lib/xml.h"

#define AGENT "ocf:holdfast:conntrackd"
#define DEFAULT_COMMIT_TIMEOUT "5"
#define ID_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"
#define NODES_CONSTRAINT "%s-nodes"
#define ORDER_CONSTRAINT "%s-conntrackd-first"

enum { ID_MAX = 40, PORT_MAX = 65535, COMMIT_MIN_MS = 100, COMMIT_MAX_MS = 25000 };

static const char *const part_names[GATEWAY_PARTS] = {"inside", "outside", "conntrackd"};

/* The words of an option's value, which commas or spaces separate. */
struct list {
    char *text;
    char **item; /* with room for two more */
    int count;
};

static struct list list_of(const char *value)
{
    struct list list = {.text = hf_strdup(value != NULL ? value : "")};
    char *rest = list.text;

    list.item = hf_calloc(strlen(list.text) + 2, sizeof(*list.item));
    for (char *word; (word = strsep(&rest, ", ")) != NULL;)
        if (*word != '\0')
            list.item[list.count++] = word;
    return list;
}

static void list_clear(struct list *list)
{
    free(list->text);
    free(list->item);
}

static char *list_join(const struct list *list, const char *separator)
{
    struct hf_buf text = {0};

    for (int i = 0; i < list->count; i++)
        hf_buf_printf(&text, "%s%s", i > 0 ? separator : "", list->item[i]);
    return list->count > 0 ? hf_buf_take(&text) : NULL;
}

/* --- arguments --- */

/* Returns what follows name and the separator at the beginning of the word, or NULL. */
static const char *after(const char *word, const char *name, char separator)
{
    size_t length = strlen(name);

    return strncmp(word, name, length) == 0 && word[length] == separator ? word + length + 1 : NULL;
}

static const char *option(const struct gateway *gateway, const char *name)
{
    for (int i = 0; i < gateway->count; i++)
        if (after(gateway->words[i], name, '=') != NULL)
            return after(gateway->words[i], name, '=');
    return NULL;
}

/* Whether a parameter of a VIP follows from the gateway's own options. */
static bool is_derived(enum gateway_part side, const char *name)
{
    static const char *const names[] = {"ip", "cidr_netmask", "sync_group", "forward", "lock"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(name, names[i]) == 0)
            return true;
    return side == GATEWAY_INSIDE && strcmp(name, "prepare_step") == 0;
}

/* For a word such as inside-nic=eth0, returns "nic", which the caller frees.  Otherwise returns NULL. */
static char *vip_parameter_name(const char *word, enum gateway_part side)
{
    const char *setting = after(word, part_names[side], '-');

    return setting == NULL ? NULL : hf_strndup(setting, strcspn(setting, "="));
}

static struct hf_error *check_word(const char *word)
{
    static const char *const options[] = {"inside", "outside",        "nodes", "sync",
                                          "port",   "commit-timeout", "id"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++)
        if (after(word, options[i], '=') != NULL)
            return NULL;
    for (enum gateway_part side = GATEWAY_INSIDE; side <= GATEWAY_OUTSIDE; side++) {
        HF_CLEANUP(hf_freep) char *name = vip_parameter_name(word, side);

        if (name != NULL && is_derived(side, name))
            return hf_error_new(HF_USAGE, "the gateway sets the parameter %s of its %s VIP itself", name,
                                part_names[side]);
        if (name != NULL && *name != '\0' && strchr(word, '=') != NULL)
            return NULL;
    }
    return hf_error_new(HF_USAGE,
                        "found '%s', expected inside=, outside=, inside-PARAMETER=, outside-PARAMETER=, "
                        "nodes=, sync=, port=, commit-timeout= or id=",
                        word);
}

static int family_of(const char *address)
{
    unsigned char bytes[16];

    return inet_pton(AF_INET, address, bytes) == 1 ? 4 : inet_pton(AF_INET6, address, bytes) == 1 ? 6 : 0;
}

static bool is_pair(const struct list *list)
{
    return list->count == 2 && strcmp(list->item[0], list->item[1]) != 0;
}

static struct hf_error *check_pairs(const struct gateway *gateway)
{
    HF_CLEANUP(list_clear) struct list nodes = list_of(option(gateway, "nodes"));
    HF_CLEANUP(list_clear) struct list sync = list_of(option(gateway, "sync"));

    if (option(gateway, "nodes") != NULL && !is_pair(&nodes))
        return hf_error_new(HF_USAGE, "found 'nodes=%s', expected two different nodes, as in nodes=a,b",
                            option(gateway, "nodes"));
    if (sync.count > 0 && (!is_pair(&sync) || family_of(sync.item[0]) == 0 ||
                           family_of(sync.item[0]) != family_of(sync.item[1])))
        return hf_error_new(HF_USAGE,
                            "found 'sync=%s', expected one address for each of the two nodes, "
                            "both IPv4 or both IPv6",
                            option(gateway, "sync"));
    return NULL;
}

static bool is_given(const char *value)
{
    return value != NULL && *value != '\0';
}

static struct hf_error *check_values(const struct gateway *gateway)
{
    const char *port = option(gateway, "port"), *timeout = option(gateway, "commit-timeout");
    int64_t number;

    if (!crm_is_id(gateway->id) || strlen(gateway->id) > ID_MAX ||
        gateway->id[strspn(gateway->id, ID_CHARACTERS)] != '\0')
        return hf_error_new(HF_USAGE, "found 'id=%.60s', expected at most %d letters, digits and . _ -",
                            gateway->id, ID_MAX);
    if (is_given(port) && (!hf_parse_int64(port, &number) || number < 1 || number > PORT_MAX))
        return hf_error_new(HF_USAGE, "found 'port=%s', expected a number from 1 to %d", port, PORT_MAX);
    /* The promotion of a VIP waits for the commit, and has a timeout of 30 s. */
    if (is_given(timeout) && (!hf_duration_ms(timeout, HF_BARE_SECONDS, &number) || number < COMMIT_MIN_MS ||
                              number > COMMIT_MAX_MS || strchr(timeout, ' ') != NULL))
        return hf_error_new(HF_USAGE, "found 'commit-timeout=%s', expected a time from 100ms to 25s",
                            timeout);
    return check_pairs(gateway);
}

struct hf_error *gateway_read(struct gateway *gateway, int count, char *const *words)
{
    struct hf_error *error = syntax_check_settings(count, words);

    *gateway = (struct gateway){.words = words, .count = count};
    gateway->id = option(gateway, "id") != NULL ? option(gateway, "id") : GATEWAY_DEFAULT_ID;
    for (int i = 0; i < count && error == NULL; i++)
        error = check_word(words[i]);
    return error != NULL ? error : check_values(gateway);
}

/* --- the parts --- */

char *gateway_part_id(const char *id, enum gateway_part part)
{
    return hf_asprintf("%s-%s", id, part_names[part]);
}

xmlNode *gateway_part(const struct crm_edit *edit, const char *id, enum gateway_part part)
{
    HF_CLEANUP(hf_freep) char *own_id = gateway_part_id(id, part);
    xmlNode *primitive = resource_find(edit, own_id);
    const char *group = primitive == NULL ? NULL : cib_parameter(primitive, "sync_group");

    if (group == NULL || strcmp(group, id) != 0 || !hf_xml_is(primitive->parent, "clone"))
        return NULL;
    return resource_is_own(primitive, part == GATEWAY_CONNTRACKD ? "conntrackd" : "VIP") ? primitive : NULL;
}

static const char *clone_of(const struct crm_edit *edit, const char *id, enum gateway_part part)
{
    return hf_xml_get_or(gateway_part(edit, id, part)->parent, "id", "");
}

static void add_id(char ***ids, size_t *count, const xmlNode *object)
{
    if (object == NULL)
        return;
    *ids = hf_realloc(*ids, *count + 1, sizeof(**ids));
    (*ids)[(*count)++] = hf_strdup(hf_xml_get_or(object, "id", ""));
}

void gateway_objects(const struct crm_edit *edit, const char *id, char ***ids, size_t *count)
{
    HF_CLEANUP(hf_freep) char *location = hf_asprintf(NODES_CONSTRAINT, id);
    HF_CLEANUP(hf_freep) char *order = hf_asprintf(ORDER_CONSTRAINT, id);

    if (gateway_part(edit, id, GATEWAY_CONNTRACKD) == NULL)
        return;
    add_id(ids, count, crm_edit_find(edit, location));
    add_id(ids, count, crm_edit_find(edit, order));
    for (enum gateway_part part = 0; part < GATEWAY_PARTS; part++) {
        const xmlNode *primitive = gateway_part(edit, id, part);

        add_id(ids, count, primitive == NULL ? NULL : primitive->parent);
        add_id(ids, count, primitive);
    }
}

static const char *parameter(const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name);

    return value != NULL ? value : "";
}

static void set_parameter(struct crm_edit *edit, xmlNode *primitive, const char *name, const char *value)
{
    crm_edit_set_attribute(edit, primitive, CIB_PARAMETERS, name, is_given(value) ? value : NULL);
}

static struct hf_error *check_id_is_free(const struct crm_edit *edit, const char *id)
{
    if (crm_edit_find(edit, id) == NULL)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "'%s' already exists and is not part of this gateway\n"
                        "hint: choose another name with id=NAME",
                        id);
}

/* --- the VIPs --- */

static struct hf_error *create_vip(struct crm_edit *edit, const char *id, const char *vip_id,
                                   struct list *addresses)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("id=%s", vip_id);
    struct hf_error *error = check_id_is_free(edit, vip_id);
    xmlNode *vip;

    addresses->item[addresses->count] = name;
    if (error == NULL)
        error = vips_statements(edit->configuration, addresses->count + 1, addresses->item, &statements);
    addresses->item[addresses->count] = NULL;
    if (error == NULL)
        error = crm_edit_apply_all(edit, &statements, CRM_CREATE);
    if (error != NULL)
        return error;
    vip = resource_find(edit, vip_id);
    set_parameter(edit, vip, "sync_group", id);
    /* A tickle would reach clients whose forwarded connections are intact. */
    set_parameter(edit, vip, "reset_clients", "false");
    crm_edit_set_attribute(edit, vip->parent, CIB_META, "clone-max", "2");
    return NULL;
}

/* The VIP's present addresses do not count as taken. */
static struct hf_error *change_addresses(struct crm_edit *edit, xmlNode *vip, const struct list *addresses)
{
    HF_CLEANUP(crm_statements_free) struct crm_statements statements = {0};
    xmlNode *pair = cib_own_pair(vip, CIB_PARAMETERS, "ip");
    struct hf_error *error;

    if (pair != NULL)
        hf_xml_set(pair, "value", "");
    error = vips_statements(edit->configuration, addresses->count, addresses->item, &statements);
    if (error != NULL)
        return error;
    set_parameter(edit, vip, "ip", cib_own_value(statements.statement[0].element, CIB_PARAMETERS, "ip"));
    set_parameter(edit, vip, "cidr_netmask",
                  cib_own_value(statements.statement[0].element, CIB_PARAMETERS, "cidr_netmask"));
    return NULL;
}

static struct hf_error *edit_vip(struct crm_edit *edit, const struct gateway *gateway, enum gateway_part side)
{
    const char *given = option(gateway, part_names[side]);
    HF_CLEANUP(list_clear) struct list addresses = list_of(given);
    HF_CLEANUP(hf_freep) char *vip_id = gateway_part_id(gateway->id, side);
    xmlNode *vip = gateway_part(edit, gateway->id, side);
    struct hf_error *error = NULL;

    if ((addresses.count == 0 && (vip == NULL || given != NULL)) ||
        (given != NULL && strchr(given, '=') != NULL))
        return hf_error_new(HF_USAGE, "the gateway needs an %s address, as in %s=%s", part_names[side],
                            part_names[side], side == GATEWAY_INSIDE ? "192.0.2.10/24" : "203.0.113.10/24");
    if (vip == NULL)
        error = create_vip(edit, gateway->id, vip_id, &addresses);
    else if (given != NULL)
        error = change_addresses(edit, vip, &addresses);
    if (error != NULL)
        return error;
    vip = resource_find(edit, vip_id);
    set_parameter(edit, vip, "forward", "true");
    for (int i = 0; i < gateway->count; i++) {
        HF_CLEANUP(hf_freep) char *name = vip_parameter_name(gateway->words[i], side);

        if (name != NULL)
            set_parameter(edit, vip, name, strchr(gateway->words[i], '=') + 1);
    }
    return NULL;
}

/* A gateway without its connections is better than none, so a failed commit does not release the lock. */
static void edit_prepare_step(struct crm_edit *edit, const struct gateway *gateway)
{
    xmlNode *vip = gateway_part(edit, gateway->id, GATEWAY_INSIDE);
    const char *timeout = option(gateway, "commit-timeout");
    HF_CLEANUP(hf_freep)
    char *step = hf_asprintf("timeout=%s on-failure=continue " AGENT " sync_group=%s",
                             is_given(timeout) ? timeout : DEFAULT_COMMIT_TIMEOUT, gateway->id);

    if (timeout != NULL || cib_parameter(vip, "prepare_step") == NULL)
        set_parameter(edit, vip, "prepare_step", step);
}

/* --- conntrackd --- */

/* While a description is applied, the nodes are known only from the previous configuration. */
static const xmlNode *with_nodes(const struct crm_edit *edit)
{
    return hf_xml_child(cib_section(edit->previous, "nodes"), "node") != NULL ? edit->previous
                                                                              : edit->configuration;
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static struct list cluster_nodes(const struct crm_edit *edit)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf names = {0};
    struct list nodes;

    HF_XML_EACH (node, cib_section(with_nodes(edit), "nodes"), "node")
        if (strcmp(hf_xml_get_or(node, "type", ""), "remote") != 0)
            hf_buf_printf(&names, "%s ", hf_xml_get_or(node, "uname", ""));
    nodes = list_of(hf_buf_text(&names));
    qsort(nodes.item, (size_t)nodes.count, sizeof(*nodes.item), compare_names);
    return nodes;
}

/* A kernel has one connection table, so two gateways cannot share a node. */
static struct hf_error *check_node_is_free(const struct crm_edit *edit, const xmlNode *own, const char *node)
{
    HF_XML_EACH (clone, cib_section(edit->configuration, "resources"), "clone") {
        const xmlNode *other = resource_member(clone);

        if (other == own || !resource_is_own(other, "conntrackd"))
            continue;

        HF_CLEANUP(list_clear) struct list nodes = list_of(cib_parameter(other, "nodes"));

        for (int i = 0; i < nodes.count; i++)
            if (strcmp(nodes.item[i], node) == 0)
                return hf_error_new(HF_REFUSED,
                                    "node %s already replicates its connections with %s\n"
                                    "hint: a node can belong to one gateway only; add VIPs to its sync group",
                                    node, hf_xml_get_or(other, "id", ""));
    }
    return NULL;
}

static struct hf_error *choose_nodes(const struct crm_edit *edit, const struct gateway *gateway,
                                     struct list *nodes)
{
    const xmlNode *old = gateway_part(edit, gateway->id, GATEWAY_CONNTRACKD);
    const char *given = option(gateway, "nodes");
    const char *names = given != NULL || old == NULL ? given : cib_parameter(old, "nodes");
    struct hf_error *error = NULL;

    *nodes = names != NULL ? list_of(names) : cluster_nodes(edit);
    if (!is_pair(nodes))
        return hf_error_new(HF_REFUSED,
                            "a gateway runs on two nodes, and this cluster has %d\n"
                            "hint: name the two nodes, as in nodes=a,b",
                            nodes->count);
    for (int i = 0; i < nodes->count && error == NULL; i++) {
        if (given != NULL && !edit->force && !resource_node_exists(with_nodes(edit), nodes->item[i]))
            return hf_error_new(HF_REFUSED, "refused (--force overrides): node '%s' does not exist",
                                nodes->item[i]);
        error = check_node_is_free(edit, old, nodes->item[i]);
    }
    return error;
}

/* The failure timeout lets the cluster try again after the interface for the replication was missing. */
static struct hf_error *create_conntrackd(struct crm_edit *edit, const char *id)
{
    HF_CLEANUP(hf_freep) char *own_id = gateway_part_id(id, GATEWAY_CONNTRACKD);
    HF_CLEANUP(hf_freep) char *clone_id = hf_asprintf("%s-clone", own_id);
    HF_CLEANUP(hf_freep) char *group = hf_asprintf("sync_group=%s", id);
    /* clang-format off */
    const char *const primitive[] = {"primitive", own_id, AGENT, "params", group,
                                     "meta", "failure-timeout=60s",
                                     "op", "start", "interval=0s", "timeout=30s",
                                     "op", "stop", "interval=0s", "timeout=20s",
                                     "op", "monitor", "interval=2s", "timeout=30s"};
    /* clang-format on */
    const char *const clone[] = {"clone", clone_id, own_id, "meta", "clone-max=2", "interleave=true"};
    struct hf_error *error = check_id_is_free(edit, own_id);

    if (error == NULL)
        error = sentence_apply(edit, primitive, HF_ARRAY_LENGTH(primitive), CRM_CREATE);
    return error != NULL ? error : sentence_apply(edit, clone, HF_ARRAY_LENGTH(clone), CRM_CREATE);
}

static char *vip_addresses(const struct crm_edit *edit, const char *id)
{
    HF_CLEANUP(hf_freep)
    char *both = hf_asprintf("%s %s", parameter(gateway_part(edit, id, GATEWAY_INSIDE), "ip"),
                             parameter(gateway_part(edit, id, GATEWAY_OUTSIDE), "ip"));
    HF_CLEANUP(list_clear) struct list addresses = list_of(both);

    for (int i = 0; i < addresses.count; i++)
        addresses.item[i][strcspn(addresses.item[i], "/")] = '\0';
    return list_join(&addresses, " ");
}

static struct hf_error *edit_conntrackd(struct crm_edit *edit, const struct gateway *gateway,
                                        const struct list *nodes)
{
    HF_CLEANUP(list_clear) struct list sync = list_of(option(gateway, "sync"));
    HF_CLEANUP(hf_freep) char *vip = gateway_part_id(gateway->id, GATEWAY_INSIDE);
    HF_CLEANUP(hf_freep) char *names = list_join(nodes, " ");
    HF_CLEANUP(hf_freep) char *addresses = list_join(&sync, " ");
    HF_CLEANUP(hf_freep) char *ignored = vip_addresses(edit, gateway->id);
    xmlNode *primitive = gateway_part(edit, gateway->id, GATEWAY_CONNTRACKD);
    struct hf_error *error = primitive == NULL ? create_conntrackd(edit, gateway->id) : NULL;

    if (error != NULL)
        return error;
    primitive = gateway_part(edit, gateway->id, GATEWAY_CONNTRACKD);
    if (option(gateway, "sync") == NULL && cib_parameter(primitive, "addresses") != NULL &&
        strcmp(names, parameter(primitive, "nodes")) != 0)
        return hf_error_new(HF_REFUSED, "the addresses in sync= belong to the previous nodes\n"
                                        "hint: give sync= again, in the order of nodes=");
    set_parameter(edit, primitive, "vip", vip);
    set_parameter(edit, primitive, "nodes", names);
    set_parameter(edit, primitive, "ignore", ignored);
    if (option(gateway, "sync") != NULL)
        set_parameter(edit, primitive, "addresses", addresses);
    if (option(gateway, "port") != NULL)
        set_parameter(edit, primitive, "port", option(gateway, "port"));
    return NULL;
}

/* --- the whole --- */

/* The promotion of either VIP takes the lock and runs the commit.  The order is optional, so that a restart
 * of conntrackd does not demote the VIPs. */
static struct hf_error *edit_constraints(struct crm_edit *edit, const char *id, const struct list *nodes)
{
    const char *inside = clone_of(edit, id, GATEWAY_INSIDE), *outside = clone_of(edit, id, GATEWAY_OUTSIDE),
               *conntrackd = clone_of(edit, id, GATEWAY_CONNTRACKD);
    HF_CLEANUP(hf_freep) char *location_id = hf_asprintf(NODES_CONSTRAINT, id);
    HF_CLEANUP(hf_freep) char *order_id = hf_asprintf(ORDER_CONSTRAINT, id);
    HF_CLEANUP(hf_freep) char *first = hf_asprintf("%s:start", conntrackd);
    HF_CLEANUP(hf_freep) char *then_inside = hf_asprintf("%s:promote", inside);
    HF_CLEANUP(hf_freep) char *then_outside = hf_asprintf("%s:promote", outside);
    /* clang-format off */
    const char *const location[] = {"location", location_id, "{", inside, outside, conntrackd, "}",
                                    "rule", "-inf:", "#uname", "ne", nodes->item[0],
                                    "and", "#uname", "ne", nodes->item[1]};
    /* clang-format on */
    const char *const order[] = {"order", order_id, "Optional:", first, "(", then_inside, then_outside, ")"};
    struct hf_error *error = sentence_apply(edit, location, HF_ARRAY_LENGTH(location), CRM_UPDATE);

    return error != NULL ? error : sentence_apply(edit, order, HF_ARRAY_LENGTH(order), CRM_UPDATE);
}

struct hf_error *gateway_edit(struct crm_edit *edit, const struct gateway *gateway)
{
    HF_CLEANUP(list_clear) struct list nodes = {0};
    struct hf_error *error = edit_vip(edit, gateway, GATEWAY_INSIDE);

    if (error == NULL)
        error = edit_vip(edit, gateway, GATEWAY_OUTSIDE);
    if (error == NULL)
        error = choose_nodes(edit, gateway, &nodes);
    if (error == NULL)
        error = edit_conntrackd(edit, gateway, &nodes);
    if (error != NULL)
        return error;
    edit_prepare_step(edit, gateway);
    return edit_constraints(edit, gateway->id, &nodes);
}

/* --- printing --- */

static void print_list(struct hf_buf *line, const char *name, const char *value)
{
    HF_CLEANUP(list_clear) struct list list = list_of(value);
    HF_CLEANUP(hf_freep) char *text = list_join(&list, ",");

    if (text != NULL)
        hf_buf_printf(line, " %s=%s", name, text);
}

static void print_vip(struct hf_buf *line, const xmlNode *vip, enum gateway_part side)
{
    print_list(line, part_names[side], cib_parameter(vip, "ip"));
    if (cib_parameter(vip, "cidr_netmask") != NULL)
        hf_buf_printf(line, "/%s", cib_parameter(vip, "cidr_netmask"));
    CIB_EACH_PAIR (pair, vip, CIB_PARAMETERS) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s-%s", part_names[side], pair.name);

        if (is_derived(side, pair.name) ||
            (strcmp(pair.name, "reset_clients") == 0 && strcmp(pair.value, "false") == 0))
            continue;
        hf_buf_putc(line, ' ');
        crm_print_pair(line, name, pair.value);
    }
}

bool gateway_print(const struct crm_edit *edit, const char *id, struct hf_buf *line)
{
    const xmlNode *inside = gateway_part(edit, id, GATEWAY_INSIDE),
                  *outside = gateway_part(edit, id, GATEWAY_OUTSIDE),
                  *conntrackd = gateway_part(edit, id, GATEWAY_CONNTRACKD);

    if (inside == NULL || outside == NULL || conntrackd == NULL)
        return false;

    HF_CLEANUP(list_clear) struct list step = list_of(cib_parameter(inside, "prepare_step"));
    const char *timeout = step.count > 0 ? after(step.item[0], "timeout", '=') : NULL;

    print_vip(line, inside, GATEWAY_INSIDE);
    print_vip(line, outside, GATEWAY_OUTSIDE);
    print_list(line, "nodes", cib_parameter(conntrackd, "nodes"));
    print_list(line, "sync", cib_parameter(conntrackd, "addresses"));
    print_list(line, "port", cib_parameter(conntrackd, "port"));
    if (timeout != NULL && strcmp(timeout, DEFAULT_COMMIT_TIMEOUT) != 0)
        print_list(line, "commit-timeout", timeout);
    if (strcmp(id, GATEWAY_DEFAULT_ID) != 0)
        print_list(line, "id", id);
    return true;
}
