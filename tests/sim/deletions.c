/* deletions.c - resources that are deleted or renamed stop in the order of their dependencies, and never run
 * together with their successors.
 *
 *     deletions [RUNS [FIRST-SEED]]
 *
 * Each run draws resources that depend on each other, an event that rewrites their history, and one change
 * that deletes or renames some of them.  A single run prints the logs of its machines. */
#include <inttypes.h>
#include <stdio.h>

#include "lib/buf.h"
#include "lib/xml.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { DEFAULT_RUNS = 40, PARTS_MAX = 8, NONE = -1, SETTLE_MS = 15000, CHANGE_MS = 40000, LOOK_MS = 2 };

enum shape { PLAIN, GROUP, CLONE, PROMOTABLE, SHAPES };
enum fate { KEPT, DELETED, RENAMED, RENAMED_AND_CHANGED, FATES };

/* A primitive.  A group consists of a part with that shape and the part that follows it. */
struct part {
    char id[4], new_id[4];
    enum shape shape;
    enum fate fate;
    bool is_second; /* in its group */
    bool is_colocated;
    int needs; /* the index of the part that must start first, or NONE */
    unsigned prefers, instances;
    bool has_stopped;
};

struct site {
    uint64_t chance;
    unsigned nodes;
    int count;
    struct part parts[PARTS_MAX];
    struct cluster *cluster;
    struct report report;
};

static unsigned draw(struct site *site, unsigned limit)
{
    return (unsigned)sim_random(&site->chance, limit);
}

/* --- the configuration --- */

static struct part *draw_part(struct site *site, enum shape shape)
{
    struct part *part = &site->parts[site->count];

    *part = (struct part){
        .id = {(char)('a' + site->count)},
        .new_id = {(char)('a' + site->count), '2'},
        .shape = shape,
        .needs = site->count > 0 && draw(site, 4) > 0 ? (int)draw(site, (unsigned)site->count) : NONE};
    part->fate = draw(site, 3) == 0 ? KEPT : draw(site, FATES);
    /* As under Pacemaker, an order that restarts a promoted instance may leave its dependents running. */
    if (shape == PROMOTABLE && part->fate == KEPT)
        part->needs = NONE;
    part->is_colocated = draw(site, 2) == 0;
    part->prefers = draw(site, site->nodes);
    site->count++;
    return part;
}

static void draw_parts(struct site *site)
{
    site->nodes = 2 + draw(site, 2);
    for (unsigned left = 2 + draw(site, 3); left > 0; left--) {
        const struct part *first = draw_part(site, draw(site, SHAPES));
        struct part *second = first->shape == GROUP ? draw_part(site, PLAIN) : NULL;

        if (second == NULL)
            continue;
        second->is_second = true;
        second->needs = site->count - 2;
        if (first->fate == DELETED)
            second->fate = DELETED;
    }
}

static const char *id_of(const struct part *part, bool is_after)
{
    return is_after && part->fate >= RENAMED ? part->new_id : part->id;
}

static bool exists(const struct part *part, bool is_after)
{
    return !is_after || part->fate != DELETED;
}

static void put_primitive(struct hf_buf *xml, const struct part *part, bool is_after)
{
    const char *id = id_of(part, is_after);

    if (!exists(part, is_after))
        return;
    hf_buf_printf(
        xml,
        "<primitive id='%s' class='ocf' provider='heartbeat' type='%s'><instance_attributes id='%s-set'>"
        "<nvpair id='%s-name' name='" SIM_PARAMETER "' value='%s'/></instance_attributes><operations>"
        "<op id='%s-monitor' name='monitor' interval='10s' timeout='20s'/></operations></primitive>",
        id, part->shape == PROMOTABLE ? "Stateful" : "Dummy", id, id,
        part->fate == RENAMED_AND_CHANGED ? id : part->id, id);
}

static void put_resource(struct hf_buf *xml, const struct part *part, bool is_after)
{
    const char *parent = part->shape == GROUP ? "group" : "clone";

    hf_buf_puts(xml, "<create into='resources'>");
    if (part->shape != PLAIN)
        hf_buf_printf(xml, "<%s id='%s-all'>", parent, part->id);
    if (part->shape == PROMOTABLE)
        hf_buf_printf(xml,
                      "<meta_attributes id='%s-meta'><nvpair id='%s-roles' name='promotable' value='true'/>"
                      "</meta_attributes>",
                      part->id, part->id);
    put_primitive(xml, part, is_after);
    if (part->shape == GROUP)
        put_primitive(xml, part + 1, is_after);
    if (part->shape != PLAIN)
        hf_buf_printf(xml, "</%s>", parent);
    hf_buf_puts(xml, "</create>");
}

/* The id by which a constraint names the part.  The caller frees it. */
static char *reference_to(const struct part *part, bool is_after)
{
    return part->shape == PLAIN ? hf_strdup(id_of(part, is_after)) : hf_asprintf("%s-all", part->id);
}

static void put_constraints(struct hf_buf *xml, const struct site *site, const struct part *part,
                            bool is_after)
{
    const struct part *needed = part->needs != NONE ? &site->parts[part->needs] : NULL;
    HF_CLEANUP(hf_freep) char *then = reference_to(part, is_after), *first = NULL;
    unsigned node =
        part->fate == RENAMED_AND_CHANGED && is_after ? site->nodes - 1 - part->prefers : part->prefers;

    hf_buf_printf(
        xml,
        "<create into='constraints'><rsc_location id='%s-on' rsc='%s' node='n%u' score='50' %s/></create>",
        part->id, then, node + 1, part->shape == PROMOTABLE ? "role='Promoted'" : "");
    if (needed == NULL || !exists(needed, is_after))
        return;
    first = reference_to(needed, is_after);
    hf_buf_printf(
        xml,
        "<create into='constraints'><rsc_order id='%s-after' first='%s' first-action='%s' then='%s' "
        "then-action='start'/></create>",
        part->id, first, needed->shape == PROMOTABLE ? "promote" : "start", then);
    if (part->is_colocated && part->shape < CLONE)
        hf_buf_printf(xml,
                      "<create into='constraints'><rsc_colocation id='%s-with' score='INFINITY' rsc='%s' "
                      "with-rsc='%s' %s/></create>",
                      part->id, then, first, needed->shape == PROMOTABLE ? "with-rsc-role='Promoted'" : "");
}

static void put_configuration(struct hf_buf *xml, const struct site *site, bool is_after)
{
    for (const struct part *part = site->parts; part < site->parts + site->count; part++) {
        if (part->is_second || !exists(part, is_after))
            continue;
        put_resource(xml, part, is_after);
        put_constraints(xml, site, part, is_after);
    }
    hf_buf_puts(xml, "</change>");
}

static void put_erasure(struct hf_buf *xml, const struct site *site)
{
    const xmlNode *configuration = hf_xml_child(cluster_cib(site->cluster, N1), "configuration");

    HF_XML_EACH_ANY (element, hf_xml_child(configuration, "constraints"))
        hf_buf_printf(xml, "<delete id='%s'/>", hf_xml_get(element, "id"));
    HF_XML_EACH_ANY (element, hf_xml_child(configuration, "resources"))
        hf_buf_printf(xml, "<delete id='%s'/>", hf_xml_get(element, "id"));
}

/* --- the judge --- */

static unsigned instances_of(const struct site *site, const char *id, enum service_state least)
{
    unsigned count = 0;

    for (unsigned i = 0; i < site->nodes; i++) {
        const struct service *service = service_find(&site->cluster->machines[i], id);

        count += service != NULL && service->state >= least;
    }
    return count;
}

/* Counts the instances that another resource can depend on. */
static unsigned serving(const struct site *site, const struct part *part, const char *id)
{
    return instances_of(site, id, part->shape == PROMOTABLE ? SERVICE_PROMOTED : SERVICE_STARTED);
}

static void judge_part(struct site *site, const struct part *part)
{
    const struct part *needed = part->needs != NONE ? &site->parts[part->needs] : NULL;
    HF_CLEANUP(hf_freep) char *claim = NULL;

    /* A resource that stays has lost its dependency on a deleted one, and need not stop. */
    if (needed != NULL && !part->has_stopped && (part->fate != KEPT || needed->fate != DELETED) &&
        serving(site, needed, needed->id) < needed->instances)
        claim = hf_asprintf("%s stops before %s", part->id, needed->id);
    else if (part->shape != CLONE && serving(site, part, part->id) + serving(site, part, part->new_id) > 1)
        claim = hf_asprintf("%s runs only once", part->id);
    if (claim != NULL)
        expect(&site->report, false, claim);
}

static void watch(struct site *site, int64_t ms)
{
    for (; ms > 0 && !site->report.bad; ms -= LOOK_MS) {
        cluster_elapse(site->cluster, LOOK_MS);
        for (struct part *part = site->parts; part < site->parts + site->count; part++)
            part->has_stopped = part->has_stopped || instances_of(site, part->id, SERVICE_STARTED) == 0;
        for (int i = 0; i < site->count; i++)
            judge_part(site, &site->parts[i]);
    }
}

static void expect_result(struct site *site)
{
    expect_settled(&site->report, site->cluster);
    for (const struct part *part = site->parts; part < site->parts + site->count; part++) {
        expect(&site->report, part->fate == KEPT || instances_of(site, part->id, SERVICE_STARTED) == 0,
               "the old resources have stopped");
        expect(&site->report, part->fate == DELETED || serving(site, part, id_of(part, true)) > 0,
               "the configured resources run");
    }
}

/* --- a run --- */

static void request(struct site *site, const char *text)
{
    if (site->report.print)
        printf("--- %s\n", text);
    expect_done(&site->report, site->cluster, N1, text);
}

static void rewrite_history(struct site *site)
{
    unsigned node = draw(site, site->nodes);

    switch (draw(site, 4)) {
    case 0:
        request(site, "<cleanup refresh='true'/>");
        break;
    case 1:
        cluster_runner(site->cluster, node);
        break;
    case 2:
        cluster_crash(site->cluster, node, 200);
        break;
    default:
        break;
    }
    cluster_elapse(site->cluster, SETTLE_MS);
}

static void slow_down_stops(struct site *site)
{
    for (struct part *part = site->parts; part < site->parts + site->count; part++) {
        int64_t ms = (int64_t)draw(site, 3) * 1000;
        const char *operation = part->shape == PROMOTABLE && draw(site, 2) == 0 ? "demote" : "stop";

        part->instances = serving(site, part, part->id);
        expect(&site->report, part->instances > 0, "everything runs before the change");
        for (unsigned i = 0; i < site->nodes; i++)
            cluster_slow(site->cluster, i, part->id, operation, ms);
    }
}

/* During a maintenance, the coordinator may change before anything stops. */
static void change(struct site *site)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};
    bool is_in_maintenance = draw(site, 3) == 0;

    if (is_in_maintenance)
        request(site, "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    hf_buf_puts(&xml, "<change>");
    put_erasure(&xml, site);
    put_configuration(&xml, site, true);
    request(site, hf_buf_text(&xml));
    if (is_in_maintenance) {
        watch(site, SETTLE_MS);
        rewrite_history(site);
        request(site, "<change><delete id='maintenance-mode-set'/></change>");
    }
    watch(site, CHANGE_MS);
}

static void run(uint64_t seed, struct report *totals)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("seed %" PRIu64, seed);
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};
    struct site site = {.chance = seed, .report = {.story = name, .print = totals->print}};

    draw_parts(&site);
    hf_buf_puts(&xml, STORY_BEGIN("false") "<create into='rsc_defaults'>" NVPAIR(
                          "meta_attributes", "resource-stickiness", "1000") "</create>");
    put_configuration(&xml, &site, false);
    if (totals->print)
        puts(hf_buf_text(&xml));
    site.cluster = cluster_new(&(struct cluster_options){.nodes = site.nodes,
                                                         .seed = seed,
                                                         .configuration = hf_buf_text(&xml),
                                                         .locks = true,
                                                         .majority = site.nodes > 2,
                                                         .lease_ms = 1000,
                                                         .token_ms = TOKEN_MS,
                                                         .print = totals->print});
    expect_settled(&site.report, site.cluster);
    cluster_elapse(site.cluster, SETTLE_MS);
    rewrite_history(&site);
    slow_down_stops(&site);
    change(&site);
    if (!site.report.bad)
        expect_result(&site);
    totals->passed += !site.report.bad;
    totals->failed += site.report.bad;
    cluster_free(site.cluster);
}

int main(int argc, char **argv)
{
    return story_main_seeded(run, DEFAULT_RUNS, NULL, argc, argv);
}
