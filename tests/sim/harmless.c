/* harmless.c - restarts of daemons, probes and maintenance stop nothing, whatever the configuration.
 *
 *     harmless [RUNS [FIRST-SEED]]
 *
 * Each run draws resources and constraints, and then a series of events that must not affect a service.  A
 * single run prints the logs of its machines. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/xml.h"
#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { DEFAULT_RUNS = 40, EVENTS = 6, RESTART_MS = 200, PROBE_MS = 3000, SETTLE_MS = 15000 };

enum shape { PLAIN, GATED, GROUP, CLONE, PROMOTABLE, VIP, SHAPES };

static const char *const ids[] = {"a", "b", "c", "d", "e"};

struct site {
    uint64_t chance;
    unsigned nodes, count;
    enum shape shapes[HF_ARRAY_LENGTH(ids)];
    const char *vips[HF_ARRAY_LENGTH(ids) + 1], *exclusive[HF_ARRAY_LENGTH(ids) + 1];
    struct hf_buf xml;
    struct cluster *cluster;
    struct report report;
};

static unsigned draw(struct site *site, unsigned limit)
{
    return (unsigned)sim_random(&site->chance, limit);
}

/* --- the configuration --- */

static void add_meta(struct site *site, const char *id, const char *name, const char *value)
{
    hf_buf_printf(
        &site->xml,
        "<meta_attributes id='%s-%s-set'><nvpair id='%s-%s' name='%s' value='%s'/></meta_attributes>", id,
        name, id, name, name, value);
}

static void add_primitive(struct site *site, const char *id, enum shape shape)
{
    hf_buf_printf(&site->xml, "<primitive id='%s' class='ocf' provider='%s' type='%s'>", id,
                  shape == VIP ? "holdfast" : "heartbeat",
                  shape == VIP          ? "VIP"
                  : shape == PROMOTABLE ? "Stateful"
                                        : "Dummy");
    if (shape == GATED) {
        add_meta(site, id, "requires", "lease");
        add_meta(site, id, "gated", "true");
    }
    if (draw(site, 2) == 0)
        add_meta(site, id, "resource-stickiness", "100");
    hf_buf_printf(&site->xml,
                  "<operations><op id='%s-monitor' name='monitor' interval='10s' timeout='20s'/></operations>"
                  "</primitive>",
                  id);
}

static void add_resource(struct site *site, const char *id, enum shape shape)
{
    HF_CLEANUP(hf_freep) char *second = hf_asprintf("%s2", id);
    const char *parent = shape == GROUP ? "group" : "clone";

    hf_buf_puts(&site->xml, "<create into='resources'>");
    if (shape >= GROUP)
        hf_buf_printf(&site->xml, "<%s id='%s-all'>", parent, id);
    if (shape >= PROMOTABLE)
        add_meta(site, id, "promotable", "true");
    add_primitive(site, id, shape);
    if (shape == GROUP)
        add_primitive(site, second, draw(site, 2) == 0 ? PLAIN : GATED);
    if (shape >= GROUP)
        hf_buf_printf(&site->xml, "</%s>", parent);
    hf_buf_puts(&site->xml, "</create>");
    if (shape >= PROMOTABLE)
        hf_buf_printf(&site->xml,
                      "<create into='constraints'><rsc_location id='%s-may' rsc='%s-all'>"
                      "<rule id='%s-rule' role='Promoted' score='1000'>"
                      "<expression id='%s-any' attribute='#uname' operation='defined'/>"
                      "</rule></rsc_location></create>",
                      id, id, id, id);
}

/* Writes the attribute that names a resource, and another one if its promoted role is meant. */
static void add_reference(struct site *site, unsigned index, const char *attribute, const char *if_promoted)
{
    enum shape shape = site->shapes[index];

    hf_buf_printf(&site->xml, " %s='%s%s' %s", attribute, ids[index], shape >= GROUP ? "-all" : "",
                  shape >= PROMOTABLE ? if_promoted : "");
}

static void add_constraints(struct site *site, unsigned index)
{
    static const char *const scores[] = {"INFINITY", "INFINITY", "INFINITY", "200", "-200", "-INFINITY"};
    unsigned primary = draw(site, index), node = draw(site, site->nodes);

    if (draw(site, 3) == 0) {
        hf_buf_printf(&site->xml, "<create into='constraints'><rsc_location id='%s-on' node='n%u' score='50'",
                      ids[index], node + 1);
        add_reference(site, index, "rsc", "role='Promoted'");
        hf_buf_puts(&site->xml, "/></create>");
    }
    if (index > 0 && draw(site, 3) > 0) {
        hf_buf_printf(&site->xml, "<create into='constraints'><rsc_colocation id='%s-with' score='%s'",
                      ids[index], scores[draw(site, HF_ARRAY_LENGTH(scores))]);
        add_reference(site, index, "rsc", "rsc-role='Promoted'");
        add_reference(site, primary, "with-rsc", "with-rsc-role='Promoted'");
        hf_buf_puts(&site->xml, "/></create>");
    }
    if (index > 0 && draw(site, 2) == 0) {
        hf_buf_printf(&site->xml, "<create into='constraints'><rsc_order id='%s-after'", ids[index]);
        add_reference(site, primary, "first", "first-action='promote'");
        add_reference(site, index, "then", "then-action='promote'");
        hf_buf_printf(&site->xml, "%s/></create>",
                      site->shapes[index] < PROMOTABLE ? "then-action='start'" : "");
    }
}

static void draw_configuration(struct site *site)
{
    const char **vip = site->vips, **exclusive = site->exclusive;

    site->nodes = 2 + draw(site, 2);
    site->count = 2 + draw(site, HF_ARRAY_LENGTH(ids) - 1);
    hf_buf_puts(&site->xml, STORY_BEGIN("false"));
    for (unsigned i = 0; i < site->count; i++) {
        site->shapes[i] = draw(site, SHAPES);
        if (site->shapes[i] == VIP)
            *vip++ = ids[i];
        else if (site->shapes[i] < CLONE)
            *exclusive++ = ids[i];
        add_resource(site, ids[i], site->shapes[i]);
        add_constraints(site, i);
    }
    hf_buf_puts(&site->xml, "</change>");
}

/* --- the events --- */

static void set_attribute(struct site *site, unsigned node, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep)
    char *request =
        hf_asprintf("<attribute node='n%u' name='%s' value='%s' lifetime='forever'/>", node + 1, name, value);

    expect_done(&site->report, site->cluster, N1, request);
    cluster_elapse(site->cluster, SETTLE_MS);
}

static void restart_runner(struct site *site, unsigned node)
{
    cluster_runner(site->cluster, node);
}

static void restart_daemon(struct site *site, unsigned node)
{
    cluster_crash(site->cluster, node, RESTART_MS);
}

static void restart_guard(struct site *site, unsigned node)
{
    sim_guard_kill(&site->cluster->machines[node]);
    cluster_elapse(site->cluster, RESTART_MS);
    sim_guard_start(&site->cluster->machines[node]);
}

static void upgrade(struct site *site, unsigned node)
{
    restart_guard(site, node);
    cluster_kill(site->cluster, node, RESTART_MS);
}

static void refresh_node(struct site *site, unsigned node)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<cleanup node='n%u' refresh='true'/>", node + 1);

    expect_done(&site->report, site->cluster, N1, request);
}

static void refresh_resource(struct site *site, unsigned node)
{
    HF_CLEANUP(hf_freep)
    char *request = hf_asprintf("<cleanup resource='%s' refresh='true'/>", ids[draw(site, site->count)]);

    expect_done(&site->report, site->cluster, node, request);
}

static void refresh_all(struct site *site, unsigned node)
{
    expect_done(&site->report, site->cluster, node, "<cleanup refresh='true'/>");
}

static void upgrade_in_maintenance(struct site *site, unsigned node)
{
    expect_done(&site->report, site->cluster, node,
                "<change>" PROPERTY("maintenance-mode", "true") "</change>");
    cluster_elapse(site->cluster, PROBE_MS);
    upgrade(site, node);
    cluster_elapse(site->cluster, SETTLE_MS);
    expect_done(&site->report, site->cluster, node, "<change><delete id='maintenance-mode-set'/></change>");
}

static void upgrade_in_node_maintenance(struct site *site, unsigned node)
{
    set_attribute(site, node, "maintenance", "on");
    upgrade(site, node);
    cluster_elapse(site->cluster, SETTLE_MS);
    set_attribute(site, node, "maintenance", "off");
}

static void upgrade_all_at_once(struct site *site, unsigned first)
{
    for (unsigned i = 0; i < site->nodes; i++) {
        upgrade(site, (first + i) % site->nodes);
        cluster_elapse(site->cluster, draw(site, PROBE_MS));
    }
}

static void lose_lock_server(struct site *site, unsigned node)
{
    sim_server_kill(&site->cluster->machines[node]);
    cluster_elapse(site->cluster, SETTLE_MS);
    sim_server_start(&site->cluster->machines[node]);
}

static const struct event {
    const char *name;
    void (*happen)(struct site *site, unsigned node);
} events[] = {
    STORY(restart_runner),
    STORY(restart_daemon),
    STORY(restart_guard),
    STORY(upgrade),
    STORY(refresh_node),
    STORY(refresh_resource),
    STORY(refresh_all),
    STORY(upgrade_in_maintenance),
    STORY(upgrade_in_node_maintenance),
    STORY(upgrade_all_at_once),
    STORY(lose_lock_server),
};

/* --- a run --- */

static unsigned disturbances(const struct site *site)
{
    return cluster_count(site->cluster, "stop") + cluster_count(site->cluster, "demote") +
           cluster_resets(site->cluster);
}

/* Some constraints make every plan move something, as they do under Pacemaker. */
static bool is_stable(struct site *site)
{
    unsigned node = draw(site, site->nodes), before;

    cluster_elapse(site->cluster, SETTLE_MS);
    set_attribute(site, node, "standby", "on");
    set_attribute(site, node, "standby", "off");
    set_attribute(site, node, "colour", "red");
    before = disturbances(site);
    set_attribute(site, node, "colour", "green");
    return disturbances(site) == before;
}

static void play_event(struct site *site)
{
    const struct event *event = &events[draw(site, HF_ARRAY_LENGTH(events))];
    unsigned node = draw(site, site->nodes), slow = draw(site, site->count), before = disturbances(site);
    HF_CLEANUP(hf_freep) char *claim = hf_asprintf("%s on n%u stops nothing", event->name, node + 1);

    if (site->report.print)
        printf("--- %s on n%u; the probe of %s is slow\n", event->name, node + 1, ids[slow]);
    cluster_slow(site->cluster, node, ids[slow], "monitor", PROBE_MS);
    event->happen(site, node);
    cluster_elapse(site->cluster, SETTLE_MS);
    cluster_slow(site->cluster, node, ids[slow], "monitor", 0);
    expect_settled(&site->report, site->cluster);
    expect(&site->report, disturbances(site) == before, claim);
}

/* An unstable configuration counts neither as passed nor as failed. */
static void run(uint64_t seed, struct report *totals)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("seed %" PRIu64, seed);
    struct site site = {.chance = seed, .report = {.story = name, .print = totals->print}};

    draw_configuration(&site);
    if (totals->print)
        puts(hf_buf_text(&site.xml));
    site.cluster = cluster_new(&(struct cluster_options){
        .nodes = site.nodes,
        .seed = seed,
        .configuration = hf_buf_text(&site.xml),
        .resources = site.exclusive,
        .vips = site.vips,
        .always = true,
        .locks = true,
        .majority = site.nodes > 2,
        .lease_ms = 1000,
        .token_ms = TOKEN_MS,
        .watchdog_ms = draw(&site, 2) * WATCHDOG_MS,
        .print = totals->print,
    });
    expect_settled(&site.report, site.cluster);
    if (is_stable(&site)) {
        for (int i = 0; i < EVENTS && !site.report.bad; i++)
            play_event(&site);
        totals->passed += !site.report.bad;
    }
    totals->failed += site.report.bad;
    cluster_free(site.cluster);
    hf_buf_free(&site.xml);
}

int main(int argc, char **argv)
{
    return story_main_seeded(run, DEFAULT_RUNS, NULL, argc, argv);
}
