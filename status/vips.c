/* vips.c - see vips.h. */
#include "status/vips.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/alloc.h"
#include "lib/duration.h"
#include "proto/attributes.h"
#include "proto/facts/facts.h"
#include "proto/guard/track.h"
#include "proto/vip_attribute.h"

static char *word(struct hf_arena *arena, const char *line, const char *name)
{
    const char *value = vip_attribute_after(line, name);

    return hf_arena_strndup(arena, value, strcspn(value, " "));
}

static int64_t number(const char *line, const char *name)
{
    return strtoll(vip_attribute_after(line, name), NULL, 10);
}

static struct status_vip_node parse_line(struct hf_arena *arena, const char *line)
{
    char *right = word(arena, line, "right"), *missing = strchr(right, '-'); /* as in "lock-missing" */
    const char *state = word(arena, line, "state");

    if (missing != NULL)
        *missing = '\0';
    return (struct status_vip_node){.state = state,
                                    .right = right,
                                    .vrid = word(arena, line, "vrid"),
                                    .interface = word(arena, line, "interface"),
                                    .serves = word(arena, line, "serves"),
                                    .fault = vip_attribute_after(line, "fault"),
                                    .master = strcmp(state, "MASTER") == 0,
                                    .has_right = missing == NULL,
                                    .contested = strcmp(word(arena, line, "contested"), "yes") == 0,
                                    .priority = number(line, "priority"),
                                    .term = number(line, "term"),
                                    .overlap_ms = number(line, "overlap"),
                                    .failover_ms = number(line, "failover"),
                                    .lease_ms = number(line, "lease")};
}

static bool guard_is_down(const xmlNode *state)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};

    facts_parse(&facts, cib_transient(state, facts_attribute(FACTS_GUARD)));
    facts_parse(&facts, cib_transient(state, facts_attribute(FACTS_DAEMONS)));
    return facts_find(&facts, FACT_DAEMON, "holdfast-guard", NULL) != NULL;
}

/* Without locks all terms are equal, so a dead guard's last report must not hide its successor's. */
static const struct status_vip_node *owner_of(const struct status_vip *vip)
{
    const struct status_vip_node *owner = NULL;

    for (const struct status_vip_node *node = vip->nodes; node < vip->nodes + vip->n_nodes; node++)
        if (node->online && node->master && node->has_right &&
            (owner == NULL || node->term > owner->term || (node->term == owner->term && owner->guard_down)))
            owner = node;
    return owner != NULL && !owner->guard_down ? owner : NULL;
}

/* A node whose daemons hang or have stopped cannot report that it has lost the lock. */
static void mark_deposed(struct status_vip_node *nodes, int count)
{
    int64_t latest = 0;

    for (int i = 0; i < count; i++)
        if (nodes[i].online && nodes[i].master && nodes[i].has_right && nodes[i].term > latest)
            latest = nodes[i].term;
    for (int i = 0; i < count; i++)
        nodes[i].is_deposed =
            nodes[i].master && strcmp(nodes[i].right, "lock") == 0 && nodes[i].term < latest;
}

static const char *explain_fault(struct hf_arena *arena, const struct status_vip *vip, const char *fault)
{
    HF_CLEANUP(hf_freep) char *words = track_explain_fault(fault, vip->scripts, vip->checks);

    return hf_arena_strdup(arena, words);
}

static const char *explain_lowered(struct hf_arena *arena, const struct status_vip *vip, const char *line)
{
    const char *name = word(arena, line, "lowered");
    HF_CLEANUP(hf_freep)
    char *words = *name != '\0' ? track_explain_item(name, vip->scripts, vip->checks) : NULL;

    return words != NULL ? hf_arena_strdup(arena, words) : "";
}

static void read_nodes(struct hf_arena *arena, const xmlNode *cib, const struct status_model *model,
                       const bool *guard_down, struct status_vip *vip)
{
    struct status_vip_node *nodes = hf_arena_alloc(arena, ((size_t)model->n_nodes + 1) * sizeof(*nodes));
    const char *attribute = hf_arena_printf(arena, NODE_VIP_ATTRIBUTE "%s", vip->id);
    const char *unfit = hf_arena_printf(arena, HISTORY_UNFIT "%s", vip->id);

    vip->nodes = nodes;
    for (int i = 0; i < model->n_nodes; i++) {
        const xmlNode *state = cib_node_state(cib, model->nodes[i].name);
        const char *line = cib_transient(state, attribute), *fitness = cib_transient(state, unfit);
        struct status_vip_node *node;

        /* The report of a node that has left with its resources stays in the CIB after its machine is off. */
        if (line == NULL || (!model->nodes[i].online && cib_transient(state, HISTORY_LEFT_ALONE) != NULL))
            continue;
        node = &nodes[vip->n_nodes++];
        *node = parse_line(arena, line);
        node->node = model->nodes[i].name;
        node->online = model->nodes[i].online;
        node->unfit = fitness != NULL;
        node->ineligible =
            fitness != NULL && strncmp(fitness, HISTORY_UNFIT_NO, strlen(HISTORY_UNFIT_NO)) == 0;
        node->guard_down = guard_down[i];
        node->fault_words = explain_fault(arena, vip, node->fault);
        node->lowered = explain_lowered(arena, vip, line);
    }
    mark_deposed(nodes, vip->n_nodes);
    vip->owner = owner_of(vip);
}

static bool is_vip(const xmlNode *primitive)
{
    const xmlNode *template = cib_template(primitive), *agent = template != NULL ? template : primitive;

    return strcmp(hf_xml_get_or(agent, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(agent, "type", ""), "VIP") == 0;
}

static int64_t advert_ms(const xmlNode *vip)
{
    const char *version = cib_parameter(vip, "version");
    int64_t ms = version != NULL && strcmp(version, "2") == 0 ? 1000 : 100;

    hf_duration_ms(cib_parameter(vip, "advert_int"), HF_BARE_SECONDS, &ms);
    return ms;
}

static void read_announce(const xmlNode *element, struct status_vip *vip)
{
    const char *announce = cib_parameter(element, "announce");

    vip->announce = announce != NULL && *announce != '\0' ? announce : "arp";
    vip->has_layer2 = strcmp(vip->announce, "arp") == 0;
    vip->is_anycast = strcmp(vip->announce, "anycast") == 0;
}

static void collect(const xmlNode *parent, struct status_vips *vips)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!hf_xml_is(child, "primitive")) {
            collect(child, vips);
        } else if (is_vip(child)) {
            hf_grow(&vips->item, &vips->capacity, vips->count + 1, sizeof(*vips->item));
            vips->item[vips->count++] = (struct status_vip){.id = hf_xml_get_or(child, "id", ""),
                                                            .ip = cib_parameter(child, "ip"),
                                                            .scripts = cib_parameter(child, "track_script"),
                                                            .checks = cib_parameter(child, "track_check"),
                                                            .advert_ms = advert_ms(child),
                                                            .netmask = cib_parameter(child, "cidr_netmask")};
            read_announce(child, &vips->item[vips->count - 1]);
        }
    }
}

static const bool *read_guards(struct hf_arena *arena, const xmlNode *cib, const struct status_model *model)
{
    bool *guard_down = hf_arena_alloc(arena, ((size_t)model->n_nodes + 1) * sizeof(*guard_down));

    for (int i = 0; i < model->n_nodes; i++)
        guard_down[i] = guard_is_down(cib_node_state(cib, model->nodes[i].name));
    return guard_down;
}

/* An unmanaged VIP keeps the addresses of its last start or reload. */
static void read_kept(struct hf_arena *arena, struct status_vips *vips, const struct status_resource *list,
                      int count)
{
    for (const struct status_resource *one = list; one < list + count; one++) {
        struct status_vip *vip = one->managed ? NULL : (struct status_vip *)status_vips_find(vips, one->id);

        read_kept(arena, vips, one->children, one->n_children);
        if (vip == NULL || vip->owner == NULL || *vip->owner->serves == '\0')
            continue;
        vip->kept = vip->owner->serves;
        vip->name = hf_arena_strndup(arena, vip->kept, strcspn(vip->kept, "/"));
    }
}

struct status_vips status_vips_read(struct hf_arena *arena, const xmlNode *cib,
                                    const struct status_model *model)
{
    struct status_vips vips = {0};
    const bool *guard_down = read_guards(arena, cib, model);

    collect(cib_section(cib, "resources"), &vips);
    for (size_t i = 0; i < vips.count; i++) {
        struct status_vip *vip = &vips.item[i];
        size_t length = vip->ip != NULL ? strcspn(vip->ip, "/, ") : 0;

        vip->name = length > 0 ? hf_arena_strndup(arena, vip->ip, length) : vip->id;
        read_nodes(arena, cib, model, guard_down, vip);
    }
    read_kept(arena, &vips, model->resources, model->n_resources);
    return vips;
}

bool status_vip_may_linger(struct hf_arena *arena, const xmlNode *cib, const struct status_model *model,
                           const char *id)
{
    struct status_vip vip = {.id = id};

    read_nodes(arena, cib, model, read_guards(arena, cib, model), &vip);
    for (const struct status_vip_node *node = vip.nodes; node < vip.nodes + vip.n_nodes; node++)
        if (node->online && !node->guard_down && strcmp(node->state, "BACKUP") == 0 && node->priority > 0)
            return true;
    return vip.owner != NULL;
}

const struct status_vip *status_vips_find(const struct status_vips *vips, const char *id)
{
    for (size_t i = 0; i < vips->count; i++)
        if (strcmp(vips->item[i].id, id) == 0)
            return &vips->item[i];
    return NULL;
}

const struct status_vip_node *status_vip_on(const struct status_vip *vip, const char *node)
{
    for (int i = 0; vip != NULL && i < vip->n_nodes; i++)
        if (strcmp(vip->nodes[i].node, node) == 0)
            return &vip->nodes[i];
    return NULL;
}

bool status_vip_has_backup(const struct status_vip *vip)
{
    for (int i = 0; vip != NULL && i < vip->n_nodes; i++) {
        const struct status_vip_node *node = &vip->nodes[i];

        if (node->online && !node->guard_down && !node->ineligible && strcmp(node->state, "BACKUP") == 0)
            return true;
    }
    return false;
}
