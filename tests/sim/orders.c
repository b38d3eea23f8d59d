/* orders.c - a mandatory order holds although transitions are interrupted while agents run.
 *
 *     orders [RUNS [FIRST-SEED]]
 *
 * Each run draws a chain of resources, of which each needs the previous one on its node.  The agents are
 * slow, and an administrator keeps moving the chain, changing the configuration and restarting daemons. */
#include <inttypes.h>
#include <stdio.h>

#include "tests/sim/machine.h"
#include "tests/sim/one_resource.h"

enum { DEFAULT_RUNS = 20, LINKS = 3, EVENTS = 12 };
enum {
    AGENT_MS = 2000,
    GAP_MS = 5000,
    LOOK_MS = 20,
    REQUEST_MS = 500,
    ABSENCE_MS = 30000,
    RECOVERY_MS = 90000
};

enum shape { PLAIN, SINGLE_CLONE, PROMOTABLE, CLONE, SHAPES };

struct link {
    enum shape shape;
    bool is_group;
    bool needs_when_promoted; /* only its promoted role needs the previous link */
};

/* A group has both primitives, and any other link has only the last. */
static const struct {
    const char *clone, *group, *first, *last;
} ids[LINKS] = {{"a", "ag", "a1", "a2"}, {"b", "bg", "b1", "b2"}, {"c", "cg", "c1", "c2"}};

struct chain {
    struct cluster *cluster;
    struct report report;
    uint64_t chance;
    unsigned nodes;
    struct link links[LINKS];
    bool was_unmanaged; /* the cluster need not keep an order around a resource that it does not manage */
};

static unsigned draw(struct chain *chain, unsigned limit)
{
    return (unsigned)sim_random(&chain->chance, limit);
}

/* --- the configuration --- */

static const char *top_of(const struct chain *chain, int link)
{
    if (chain->links[link].shape != PLAIN)
        return ids[link].clone;
    return chain->links[link].is_group ? ids[link].group : ids[link].last;
}

static void put_flag(struct hf_buf *xml, const char *id, const char *name, bool value)
{
    hf_buf_printf(xml, "<nvpair id='%s-%s' name='%s' value='%s'/>", id, name, name, value ? "true" : "false");
}

static void put_primitive(struct hf_buf *xml, const char *id, enum shape shape)
{
    hf_buf_printf(xml, "<primitive id='%s' class='ocf' provider='heartbeat' type='Stateful'>", id);
    hf_buf_printf(xml, "<instance_attributes id='%s-params'>", id);
    put_flag(xml, id, "fast", false);
    hf_buf_printf(xml, "</instance_attributes><operations><op id='%s-m' name='monitor' interval='4s'/>", id);
    if (shape == PROMOTABLE)
        hf_buf_printf(xml, "<op id='%s-p' name='monitor' interval='3s' role='Promoted'/>", id);
    hf_buf_puts(xml, "</operations></primitive>");
}

static void put_resource(struct hf_buf *xml, struct chain *chain, int link)
{
    enum shape shape = chain->links[link].shape;
    bool is_group = chain->links[link].is_group;
    const char *id = ids[link].clone;

    hf_buf_puts(xml, "<create into='resources'>");
    if (shape != PLAIN) {
        hf_buf_printf(xml, "<clone id='%s'><meta_attributes id='%s-meta'>", id, id);
        put_flag(xml, id, "promotable", shape == PROMOTABLE);
        put_flag(xml, id, "notify", draw(chain, 2) == 0);
        put_flag(xml, id, "interleave", draw(chain, 2) == 0);
        hf_buf_printf(xml, "<nvpair id='%s-max' name='clone-max' value='%u'/></meta_attributes>", id,
                      shape == SINGLE_CLONE ? 1 : chain->nodes);
    }
    if (is_group) {
        hf_buf_printf(xml, "<group id='%s'>", ids[link].group);
        put_primitive(xml, ids[link].first, shape);
    }
    put_primitive(xml, ids[link].last, shape);
    hf_buf_printf(xml, "%s%s</create>", is_group ? "</group>" : "", shape != PLAIN ? "</clone>" : "");
    if (shape == PROMOTABLE)
        hf_buf_printf(xml,
                      "<create into='constraints'><rsc_location id='%s-may' rsc='%s'>"
                      "<rule id='%s-rule' role='Promoted' score='10'>"
                      "<expression id='%s-any' attribute='#uname' operation='defined'/>"
                      "</rule></rsc_location></create>",
                      id, id, id, id);
}

static void put_dependency(struct hf_buf *xml, const struct chain *chain, int link)
{
    const char *id = top_of(chain, link), *needed = top_of(chain, link - 1);
    bool first_promoted = chain->links[link - 1].shape == PROMOTABLE;
    bool then_promoted = chain->links[link].needs_when_promoted;

    hf_buf_printf(xml,
                  "<create into='constraints'><rsc_order id='%s-after' first='%s' first-action='%s' "
                  "then='%s' then-action='%s'/></create>",
                  id, needed, first_promoted ? "promote" : "start", id, then_promoted ? "promote" : "start");
    hf_buf_printf(xml,
                  "<create into='constraints'><rsc_colocation id='%s-with' score='INFINITY' rsc='%s'%s "
                  "with-rsc='%s'%s/></create>",
                  id, id, then_promoted ? " rsc-role='Promoted'" : "", needed,
                  first_promoted ? " with-rsc-role='Promoted'" : "");
}

/* Whatever runs on every node must find what it needs on every node. */
static struct link draw_link(struct chain *chain, enum shape previous)
{
    struct link link = {.shape = draw(chain, previous == CLONE ? SHAPES : CLONE)};

    link.needs_when_promoted = link.shape == PROMOTABLE && (previous != CLONE || draw(chain, 2) == 0);
    link.is_group = !link.needs_when_promoted && draw(chain, 3) == 0;
    return link;
}

static char *draw_configuration(struct chain *chain)
{
    struct hf_buf xml = {0};

    hf_buf_puts(&xml, STORY_BEGIN("false") "<create into='op_defaults'>" NVPAIR("meta_attributes", "timeout",
                                                                                "4s") "</create>");
    hf_buf_puts(&xml, "<create into='options'>");
    put_flag(&xml, "cluster", "maintenance-mode", false);
    hf_buf_puts(&xml, "</create>");
    for (int link = 0; link < LINKS; link++) {
        chain->links[link] = draw_link(chain, link == 0 ? CLONE : chain->links[link - 1].shape);
        put_resource(&xml, chain, link);
        if (link > 0)
            put_dependency(&xml, chain, link);
    }
    hf_buf_puts(&xml, "</change>");
    return hf_buf_take(&xml);
}

/* --- the rule --- */

static void judge_pair(struct chain *chain, struct machine *machine, const char *id, const char *needed,
                       enum service_state state)
{
    HF_CLEANUP(hf_freep) char *claim = NULL;

    if (service_get(machine, id)->claim == SERVICE_STOPPED || service_get(machine, needed)->state >= state)
        return;
    claim = hf_asprintf("%s is not active without %s on %s", id, needed, machine->name);
    expect(&chain->report, false, claim);
}

/* An order before a promotion is not judged, because a restart in place does not demote what follows. */
static void judge_machine(struct chain *chain, struct machine *machine)
{
    for (int i = 0; i < LINKS && !chain->was_unmanaged; i++) {
        const struct link *link = &chain->links[i];

        if (link->is_group)
            judge_pair(chain, machine, ids[i].last, ids[i].first, SERVICE_STARTED);
        if (i > 0 && !link->needs_when_promoted)
            judge_pair(chain, machine, link->is_group ? ids[i].first : ids[i].last, ids[i - 1].last,
                       link[-1].shape == PROMOTABLE ? SERVICE_PROMOTED : SERVICE_STARTED);
    }
}

static void watch(struct chain *chain, int64_t ms)
{
    for (; ms > 0 && !chain->report.bad; ms -= LOOK_MS) {
        cluster_elapse(chain->cluster, LOOK_MS);
        for (unsigned node = 0; node < chain->nodes; node++)
            judge_machine(chain, &chain->cluster->machines[node]);
        expect(&chain->report, *cluster_wrong(chain->cluster) == '\0', cluster_wrong(chain->cluster));
    }
}

/* --- the administrator --- */

static void request(struct chain *chain, unsigned node, const char *text)
{
    if (chain->report.bad)
        return;
    if (chain->report.print)
        printf("n%u: %s\n", node + 1, text);
    cluster_request(chain->cluster, node, text, REQUEST_MS);
}

static void set_standby(struct chain *chain, unsigned node, bool on)
{
    request(chain, node,
            on ? "<attribute name='standby' value='on' lifetime='forever'/>"
               : "<attribute name='standby' value='off' lifetime='forever'/>");
}

static void set_value(struct chain *chain, unsigned node, const char *id, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep)
    char *change = hf_asprintf("<change><set id='%s-%s'><attr name='value' value='%s'/></set></change>", id,
                               name, value);

    request(chain, node, change);
}

static void pause_briefly(struct chain *chain)
{
    watch(chain, REQUEST_MS + draw(chain, GAP_MS));
}

static void toggle_standby(struct chain *chain, unsigned node)
{
    set_standby(chain, node, draw(chain, 2) == 0);
}

static void move_everything(struct chain *chain, unsigned node)
{
    for (unsigned each = 0; each < chain->nodes; each++)
        set_standby(chain, each, each != node);
}

static void restart_daemon(struct chain *chain, unsigned node)
{
    cluster_crash(chain->cluster, node, 200);
}

static void restart_runner(struct chain *chain, unsigned node)
{
    cluster_runner(chain->cluster, node);
}

static void refresh(struct chain *chain, unsigned node)
{
    request(chain, node, "<cleanup refresh='true'/>");
}

/* A probe that fails does not tell the role, so a promotable instance would be stopped like a replica. */
static void fail_monitor(struct chain *chain, unsigned node)
{
    unsigned link = draw(chain, LINKS);
    const char *id = ids[link].last;

    if (chain->links[link].shape != PROMOTABLE &&
        service_get(&chain->cluster->machines[node], id)->state != SERVICE_STOPPED)
        cluster_sicken(chain->cluster, node, id);
}

static void change_parameter(struct chain *chain, unsigned node)
{
    const char *id = ids[draw(chain, LINKS)].last;

    set_value(chain, node, id, "fast", draw(chain, 2) == 0 ? "true" : "false");
}

static void do_maintenance(struct chain *chain, unsigned node)
{
    set_value(chain, node, "cluster", "maintenance-mode", "true");
    pause_briefly(chain);
    set_value(chain, node, "cluster", "maintenance-mode", "false");
}

static void set_meta(struct chain *chain, unsigned node, const char *name, const char *value)
{
    HF_CLEANUP(hf_freep)
    char *change =
        hf_asprintf("<change><create into='%s'><meta_attributes id='edit'>"
                    "<nvpair id='edit-value' name='%s' value='%s'/></meta_attributes></create></change>",
                    top_of(chain, (int)draw(chain, LINKS)), name, value);

    request(chain, node, change);
}

static void set_location(struct chain *chain, unsigned node, const char *score)
{
    const char *id = top_of(chain, (int)draw(chain, LINKS));
    HF_CLEANUP(hf_freep)
    char *change = hf_asprintf("<change><create into='constraints'>"
                               "<rsc_location id='edit' rsc='%s' node='n%u' score='%s'/></create></change>",
                               id, 1 + draw(chain, chain->nodes), score);

    request(chain, node, change);
}

static void undo_edit(struct chain *chain, unsigned node)
{
    request(chain, node, "<change><delete id='edit'/></change>");
}

static void edit(struct chain *chain, unsigned node)
{
    enum { BAN, MOVE, STOP, UNMANAGE, KINDS };
    unsigned kind = draw(chain, KINDS);

    undo_edit(chain, node);
    chain->was_unmanaged = chain->was_unmanaged || kind == UNMANAGE;
    if (kind == BAN || kind == MOVE)
        set_location(chain, node, kind == BAN ? "-INFINITY" : "INFINITY");
    else if (kind == STOP)
        set_meta(chain, node, "target-role", "Stopped");
    else
        set_meta(chain, node, "is-managed", "false");
}

/* Without a fence device, the cluster leaves the resources of such a node alone. */
static void lose_daemon(struct chain *chain, unsigned node)
{
    chain->was_unmanaged = true;
    cluster_crash(chain->cluster, node, ABSENCE_MS);
    watch(chain, ABSENCE_MS / 2);
    edit(chain, node == N1 ? N2 : N1);
    watch(chain, ABSENCE_MS);
}

static void reboot(struct chain *chain, unsigned node)
{
    cluster_power_off(chain->cluster, node);
    watch(chain, draw(chain, ABSENCE_MS));
    cluster_power_on(chain->cluster, node);
}

static void partition(struct chain *chain, unsigned node)
{
    unsigned side[WORLD_NODES] = {0};

    side[node] = 1;
    cluster_cut(chain->cluster, side);
    cluster_favour(chain->cluster, node == N1 ? N2 : N1);
    watch(chain, draw(chain, ABSENCE_MS / 2));
    edit(chain, node == N1 ? N2 : N1);
    watch(chain, draw(chain, ABSENCE_MS));
    cluster_heal(chain->cluster);
}

static void interfere(struct chain *chain)
{
    static void (*const events[])(struct chain *, unsigned) = {
        toggle_standby, toggle_standby,   move_everything, restart_daemon, restart_runner, refresh,
        fail_monitor,   change_parameter, do_maintenance,  reboot,         partition,      partition,
        edit,           undo_edit,        lose_daemon};
    unsigned node = draw(chain, chain->nodes);

    events[draw(chain, HF_ARRAY_LENGTH(events))](chain, node);
    pause_briefly(chain);
}

static void recover(struct chain *chain)
{
    watch(chain, ABSENCE_MS);
    undo_edit(chain, N1);
    set_standby(chain, N1, false);
    set_value(chain, N1, "cluster", "maintenance-mode", "false");
    watch(chain, RECOVERY_MS);
}

static void run(uint64_t seed, struct report *totals)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("seed %" PRIu64, seed);
    struct chain chain = {
        .chance = seed, .nodes = 2 + seed % 2, .report = {.story = name, .print = totals->print}};
    HF_CLEANUP(hf_freep) char *configuration = draw_configuration(&chain);
    const char *exclusive[2 * LINKS + 1] = {NULL}, **next = exclusive;

    for (int link = 0; link < LINKS; link++)
        if (chain.links[link].shape < PROMOTABLE) {
            *next++ = ids[link].first;
            *next++ = ids[link].last;
        }
    if (totals->print)
        puts(configuration);
    chain.cluster = cluster_new(&(struct cluster_options){.nodes = chain.nodes,
                                                          .seed = seed,
                                                          .configuration = configuration,
                                                          .resources = exclusive,
                                                          .always = true,
                                                          .locks = true,
                                                          .majority = chain.nodes > 2,
                                                          .lease_ms = 3000,
                                                          .token_ms = TOKEN_MS,
                                                          .print = totals->print});
    expect_settled(&chain.report, chain.cluster);
    for (unsigned node = 0; node < chain.nodes; node++)
        chain.cluster->machines[node].ailments.agent_ms = AGENT_MS;
    for (int i = 0; i < EVENTS && !chain.report.bad; i++)
        interfere(&chain);
    recover(&chain);
    expect(&chain.report, chain.report.bad || cluster_where(chain.cluster, ids[LINKS - 1].last) != -1,
           "the chain runs");
    totals->passed += !chain.report.bad;
    totals->failed += chain.report.bad;
    cluster_free(chain.cluster);
}

int main(int argc, char **argv)
{
    static const uint64_t found[] = {113, 574, 0};

    return story_main_seeded(run, DEFAULT_RUNS, found, argc, argv);
}
