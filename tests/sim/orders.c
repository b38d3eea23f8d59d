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

enum { DEFAULT_RUNS = 30, LINKS = 3, EVENTS = 12 };
enum { AGENT_MS = 2000, GAP_MS = 5000, LOOK_MS = 20, REQUEST_MS = 500, RECOVERY_MS = 90000 };

enum shape { PRIMITIVE, GROUP, CLONE, PROMOTABLE, SHAPES };

/* A group has both primitives, and the other shapes have only the last. */
static const struct {
    const char *top, *first, *last;
} ids[LINKS] = {{"a", "a1", "a2"}, {"b", "b1", "b2"}, {"c", "c1", "c2"}};

struct chain {
    struct cluster *cluster;
    struct report report;
    uint64_t chance;
    unsigned nodes;
    enum shape shapes[LINKS];
};

static unsigned draw(struct chain *chain, unsigned limit)
{
    return (unsigned)sim_random(&chain->chance, limit);
}

/* --- the configuration --- */

static const char *top_of(const struct chain *chain, int link)
{
    return chain->shapes[link] == PRIMITIVE ? ids[link].last : ids[link].top;
}

static void put_primitive(struct hf_buf *xml, const char *id)
{
    hf_buf_printf(xml, "<primitive id='%s' class='ocf' provider='heartbeat' type='Stateful'/>", id);
}

static void put_flag(struct hf_buf *xml, const char *id, const char *name, bool value)
{
    hf_buf_printf(xml, "<nvpair id='%s-%s' name='%s' value='%s'/>", id, name, name, value ? "true" : "false");
}

static void put_resource(struct hf_buf *xml, struct chain *chain, int link)
{
    enum shape shape = chain->shapes[link];
    const char *id = ids[link].top;

    hf_buf_puts(xml, "<create into='resources'>");
    if (shape == GROUP) {
        hf_buf_printf(xml, "<group id='%s'>", id);
        put_primitive(xml, ids[link].first);
    } else if (shape != PRIMITIVE) {
        hf_buf_printf(xml, "<clone id='%s'><meta_attributes id='%s-meta'>", id, id);
        put_flag(xml, id, "promotable", shape == PROMOTABLE);
        put_flag(xml, id, "notify", draw(chain, 2) == 0);
        put_flag(xml, id, "interleave", draw(chain, 2) == 0);
        hf_buf_puts(xml, "</meta_attributes>");
    }
    put_primitive(xml, ids[link].last);
    hf_buf_printf(xml, "%s</create>", shape == GROUP ? "</group>" : shape == PRIMITIVE ? "" : "</clone>");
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
    bool promoted = chain->shapes[link - 1] == PROMOTABLE;

    hf_buf_printf(
        xml,
        "<create into='constraints'><rsc_order id='%s-after' first='%s' first-action='%s' then='%s' "
        "then-action='start'/></create>"
        "<create into='constraints'><rsc_colocation id='%s-with' score='INFINITY' rsc='%s' "
        "with-rsc='%s'%s/></create>",
        id, needed, promoted ? "promote" : "start", id, id, id, needed,
        promoted ? " with-rsc-role='Promoted'" : "");
}

/* Only a clone that runs everywhere has another clone on top of it. */
static char *draw_configuration(struct chain *chain)
{
    struct hf_buf xml = {0};

    hf_buf_puts(&xml, STORY_BEGIN("false"));
    for (int link = 0; link < LINKS; link++) {
        chain->shapes[link] = draw(chain, link == 0 || chain->shapes[link - 1] == CLONE ? SHAPES : CLONE);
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

static void judge_machine(struct chain *chain, struct machine *machine)
{
    for (int link = 0; link < LINKS; link++) {
        bool is_group = chain->shapes[link] == GROUP;

        if (is_group)
            judge_pair(chain, machine, ids[link].last, ids[link].first, SERVICE_STARTED);
        if (link > 0)
            judge_pair(chain, machine, is_group ? ids[link].first : ids[link].last, ids[link - 1].last,
                       chain->shapes[link - 1] == PROMOTABLE ? SERVICE_PROMOTED : SERVICE_STARTED);
    }
}

static void watch(struct chain *chain, int64_t ms)
{
    for (; ms > 0 && !chain->report.bad; ms -= LOOK_MS) {
        cluster_elapse(chain->cluster, LOOK_MS);
        for (unsigned node = 0; node < chain->nodes; node++)
            judge_machine(chain, &chain->cluster->machines[node]);
    }
}

/* --- the administrator --- */

static void request(struct chain *chain, unsigned node, const char *text)
{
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

static void interfere(struct chain *chain)
{
    enum { STANDBY, ONLINE, SWITCH, DAEMON, RUNNER, REFRESH, KINDS };
    unsigned node = draw(chain, chain->nodes), kind = draw(chain, KINDS);

    if (kind == STANDBY || kind == ONLINE)
        set_standby(chain, node, kind == STANDBY);
    for (unsigned each = 0; kind == SWITCH && each < chain->nodes; each++)
        set_standby(chain, each, each != node);
    if (kind == DAEMON)
        cluster_crash(chain->cluster, node, 200);
    if (kind == RUNNER)
        cluster_runner(chain->cluster, node);
    if (kind == REFRESH)
        request(chain, node, "<cleanup refresh='true'/>");
}

static void run(uint64_t seed, struct report *totals)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("seed %" PRIu64, seed);
    struct chain chain = {
        .chance = seed, .nodes = 2 + seed % 2, .report = {.story = name, .print = totals->print}};
    HF_CLEANUP(hf_freep) char *configuration = draw_configuration(&chain);
    const char *exclusive[2 * LINKS + 1] = {NULL}, **next = exclusive;

    for (int link = 0; link < LINKS; link++)
        if (chain.shapes[link] < CLONE) {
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
    for (int i = 0; i < EVENTS && !chain.report.bad; i++) {
        interfere(&chain);
        watch(&chain, REQUEST_MS + draw(&chain, GAP_MS));
    }
    if (!chain.report.bad)
        set_standby(&chain, N1, false);
    watch(&chain, RECOVERY_MS);
    expect(&chain.report, *cluster_wrong(chain.cluster) == '\0', cluster_wrong(chain.cluster));
    expect(&chain.report, chain.report.bad || cluster_where(chain.cluster, ids[LINKS - 1].last) != -1,
           "the chain runs");
    totals->passed += !chain.report.bad;
    totals->failed += chain.report.bad;
    cluster_free(chain.cluster);
}

int main(int argc, char **argv)
{
    return story_main_seeded(run, DEFAULT_RUNS, NULL, argc, argv);
}
