/* coordination.c - tests the coordinator while operations are slow or components are absent. */
#include "tests/sim/story.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/balancer.h"
#include "lib/xml.h"

static const char *const exclusive[] = {"slow", "quick", "after", NULL};

/* `after` starts after `slow` and stops before it; `quick` has nothing to do with them. */
#define SLOW                                                                                                 \
    STORY_RESOURCE(STORY_PRIMITIVE("slow"))                                                                  \
    STORY_RESOURCE(STORY_PRIMITIVE("after"))                                                                 \
    "<create into='constraints'><rsc_order id='order' first='slow' then='after'/></create>"

static const char three[] = STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("quick")) SLOW "</change>";

static const char without_fencing[] =
    STORY_BEGIN("false") STORY_RESOURCE(STORY_PRIMITIVE("quick")) "</change>";

static struct cluster *make(const struct report *report, unsigned nodes, uint64_t seed,
                            const char *configuration)
{
    struct cluster_options options = {.nodes = nodes,
                                      .seed = seed,
                                      .configuration = configuration,
                                      .resources = exclusive,
                                      .always = true,
                                      .print = report->print};

    return cluster_new(&options);
}

/* Without fencing, a node whose daemon is gone is left alone, and the scheduler does not run repeatedly. */
static void a_daemon_that_stays_away_is_left_in_peace(struct report *report)
{
    for (unsigned node = 0; node < 2; node++) {
        struct cluster *cluster = make(report, 2, 20 + node, without_fencing);
        unsigned before;

        expect_settled(report, cluster);
        cluster_crash(cluster, node, 1000000);
        cluster_elapse(cluster, 20000);
        before = cluster_transitions(cluster);
        cluster_elapse(cluster, 60000);
        expect(report, cluster_transitions(cluster) - before <= 2,
               "nothing is decided while nothing happens");
        cluster_free(cluster);
    }
}

static void slow_everywhere(struct cluster *cluster, const char *operation, int64_t ms)
{
    for (unsigned node = 0; node < world_size(cluster_world(cluster)); node++)
        cluster_slow(cluster, node, "slow", operation, ms);
}

/* A resource that is independent of the slow one must be restarted promptly. */
static void expect_quick(struct report *report, struct cluster *cluster)
{
    for (int round = 0; round < 3; round++) {
        cluster_break(cluster, (unsigned)cluster_where(cluster, "quick"), "quick");
        cluster_elapse(cluster, 2500);
        expect(report, cluster_where(cluster, "quick") >= 0, "what is not slow is recovered meanwhile");
        if (cluster_where(cluster, "quick") < 0)
            return;
    }
}

static void a_slow_start_holds_up_what_follows_it_only(struct report *report)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster *cluster = make(report, 2, seed, without_fencing);

        expect_settled(report, cluster);
        slow_everywhere(cluster, "start", 15000);
        expect_done(report, cluster, 0, "<change>" SLOW "</change>");
        cluster_elapse(cluster, 1000);
        expect_quick(report, cluster);
        if (seed % 2 == 0)
            cluster_crash(cluster, (unsigned)seed / 2 % 2, 200);
        cluster_elapse(cluster, 1000);
        expect(report, cluster_where(cluster, "slow") < 0, "the start is slow");
        expect(report, cluster_where(cluster, "after") < 0, "what follows it waits");
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "after") >= 0, "all runs in the end");
        cluster_free(cluster);
    }
}

/* All instances of a clone must be notified of a promotion, however slow it is and whatever happens
 * meanwhile. */
static void a_slow_promotion_is_told_to_all_instances(struct report *report)
{
    static const char *const single[] = {"quick", NULL};
    static const char clone[] = "<change>" STORY_RESOURCE(
        "<clone id='clone'><meta_attributes id='cm'><nvpair id='cm1' name='notify' value='true'/>"
        "<nvpair id='cm2' name='promotable' value='true'/></meta_attributes>" STORY_PRIMITIVE(
            "slow") "</clone>") "</change>";

    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster_options options = {.nodes = 2,
                                          .seed = seed,
                                          .configuration = without_fencing,
                                          .resources = single,
                                          .always = true,
                                          .print = report->print};
        struct cluster *cluster = cluster_new(&options);
        unsigned told;

        expect_settled(report, cluster);
        expect_done(report, cluster, 0, clone);
        expect_settled(report, cluster);
        slow_everywhere(cluster, "promote", 15000);
        expect_done(report, cluster, 0, "<attribute node='n1' name='master-slow' value='10'/>");
        cluster_elapse(cluster, 5000);
        told = cluster_count(cluster, "notify");
        expect_done(report, cluster, 0, "<attribute node='n1' name='something' value='else'/>");
        cluster_elapse(cluster, 5000);
        expect_settled(report, cluster);
        expect(report, cluster_promoted(cluster, "slow") == 0, "it is promoted");
        expect(report, cluster_count(cluster, "notify") - told >= 2, "both are told of it");
        cluster_free(cluster);
    }
}

static void a_slow_stop_holds_up_what_precedes_it_only(struct report *report)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster *cluster = make(report, 2, seed, three);
        HF_CLEANUP(hf_freep) char *standby = NULL;
        int where;

        expect_settled(report, cluster);
        where = cluster_where(cluster, "slow");
        slow_everywhere(cluster, "stop", 15000);
        standby =
            hf_asprintf("<attribute node='n%d' name='standby' value='on' lifetime='forever'/>", where + 1);
        expect_done(report, cluster, 0, standby);
        cluster_elapse(cluster, 3000);
        expect_quick(report, cluster);
        if (seed % 2 == 0)
            cluster_crash(cluster, (unsigned)seed / 2 % 2, 200);
        cluster_elapse(cluster, 1000);
        expect(report, cluster_where(cluster, "slow") == where, "the stop is slow");
        expect(report, cluster_where(cluster, "after") < 0, "what follows it waits");
        expect_settled(report, cluster); /* and it never ran twice */
        expect(report, cluster_where(cluster, "slow") == !where, "it has moved in the end");
        expect(report, cluster_where(cluster, "after") >= 0, "all runs in the end");
        cluster_free(cluster);
    }
}

/* A new resource is not probed on a node whose daemon is gone. */
static void a_daemon_that_stays_away_holds_up_nothing_new(struct report *report)
{
    for (unsigned node = 0; node < 2; node++) {
        struct cluster *cluster = make(report, 2, 30 + node, without_fencing);

        expect_settled(report, cluster);
        cluster_crash(cluster, node, 1000000);
        cluster_elapse(cluster, 20000);
        expect_done(report, cluster, !node, "<change>" STORY_RESOURCE(STORY_PRIMITIVE("after")) "</change>");
        cluster_elapse(cluster, 3000);
        expect(report, cluster_where(cluster, "after") == (int)!node, "a new resource starts where it can");
        cluster_free(cluster);
    }
}

/* As in an upgrade, the node is in maintenance, and its daemon and corosync stop cleanly. */
static void what_is_left_running_is_not_started_twice(struct report *report)
{
    for (unsigned seed = 0; seed < 4; seed++) {
        struct cluster *cluster = make(report, 3, 40 + seed, without_fencing);
        HF_CLEANUP(hf_freep) char *request = NULL;
        HF_CLEANUP(hf_freep) char *leave = NULL;
        HF_CLEANUP(hf_freep) char *confirm = NULL;
        unsigned side[3] = {0, 0, 0};
        int where;

        expect_settled(report, cluster);
        where = cluster_where(cluster, "quick");
        confirm = hf_asprintf("<confirm-off node='n%d'/>", where + 1);
        leave = hf_asprintf("<shutdown node='n%d'/>", where + 1);
        request = hf_asprintf("<attribute node='n%d' name='maintenance' value='on' lifetime='forever'/>",
                              where + 1);
        expect_done(report, cluster, 0, request);
        expect_settled(report, cluster);
        expect_done(report, cluster, 0, leave);
        cluster_elapse(cluster, 5000);
        expect(report, !world_is_on(cluster_world(cluster), (unsigned)where), "its daemon has ended");
        side[where] = 1;
        cluster_cut(cluster, side);
        cluster_elapse(cluster, 30000);
        expect(report, cluster_where(cluster, "quick") == where, "what is left running runs once");
        if (seed % 2 == 1) { /* an administrator intervenes */
            cluster_power_off(cluster, (unsigned)where);
            cluster_heal(cluster);
            expect_done(report, cluster, where == 0, confirm);
            cluster_elapse(cluster, 5000);
            expect(report, cluster_where(cluster, "quick") >= 0, "what is down is replaced");
            cluster_free(cluster);
            continue;
        }
        cluster_heal(cluster);
        cluster_power_on(cluster, (unsigned)where);
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "quick") == where, "and goes on there");
        cluster_free(cluster);
    }
}

/* Slow disks on a busy machine delay changes, but must not get a node expelled. */
static void a_busy_machine_expels_nobody(struct report *report)
{
    for (unsigned nodes = 2; nodes <= WORLD_NODES; nodes *= 2) {
        struct cluster *cluster = make(report, nodes, 50 + nodes, without_fencing);

        expect_settled(report, cluster);
        for (unsigned node = 0; node < nodes; node++)
            world_disk_slow(cluster_world(cluster), node, 3000 + 400 * node);
        for (unsigned change = 0; change < 3; change++) {
            HF_CLEANUP(hf_freep)
            char *request =
                hf_asprintf("<change><create into='tags'><tag id='t%u'><obj_ref id='quick'/></tag></create>"
                            "</change>",
                            change);

            cluster_request(cluster, change % nodes, request, 20000); /* the request may time out */
        }
        for (unsigned round = 0; round < 8; round++) { /* a briefly paused process is not expelled either */
            unsigned busy = (unsigned)world_random(cluster_world(cluster), nodes);

            world_freeze(cluster_world(cluster), busy);
            cluster_elapse(cluster, 3000);
            world_thaw(cluster_world(cluster), busy);
            cluster_elapse(cluster, 1000);
        }
        expect(report, cluster_exits(cluster) == 0, "no daemon had to end");
        for (unsigned node = 0; node < nodes; node++)
            world_disk_slow(cluster_world(cluster), node, 0);
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

#define CLONE                                                                                                \
    STORY_RESOURCE(                                                                                          \
        "<clone id='clone'><meta_attributes id='cm'><nvpair id='cm1' name='promotable' value='true'/>"       \
        "</meta_attributes>" STORY_PRIMITIVE("c") "</clone>")

/* Daemons and agent runners die at random while agents of a resource, and of a clone, are slow. */
static void whatever_is_slow_ends(struct report *report)
{
    static const char *const operations[] = {"start", "stop", "monitor", "promote", "demote"};

    for (uint64_t seed = 100; seed < 116; seed++) {
        struct cluster *cluster = make(report, 3, seed, three);
        struct world *world = cluster_world(cluster);

        expect_settled(report, cluster);
        expect_done(report, cluster, 0, "<change>" CLONE "</change>");
        for (unsigned round = 0; round < 8; round++) {
            unsigned node = (unsigned)world_random(world, 3);
            const char *operation = operations[world_random(world, HF_ARRAY_LENGTH(operations))];
            HF_CLEANUP(hf_freep)
            char *standby = hf_asprintf("<attribute node='n%u' name='standby' %s lifetime='forever'/>",
                                        node + 1, world_chance(world, 50) ? "value='on'" : "");

            cluster_slow(cluster, node, world_chance(world, 50) ? "slow" : "c", operation, 8000);
            cluster_request(cluster, (unsigned)world_random(world, 3), standby, 3000);
            if (world_chance(world, 40))
                cluster_break(cluster, node, world_chance(world, 50) ? "slow" : "c");
            if (world_chance(world, 30))
                cluster_crash(cluster, (unsigned)world_random(world, 3), 200);
            else if (world_chance(world, 20))
                cluster_kill(cluster, (unsigned)world_random(world, 3), 200);
            cluster_elapse(cluster, (int64_t)world_random(world, 4000));
        }
        for (unsigned node = 0; node < 3; node++) {
            HF_CLEANUP(hf_freep)
            char *online = hf_asprintf("<attribute node='n%u' name='standby' lifetime='forever'/>", node + 1);

            cluster_slow(cluster, node, "slow", "start", 0);
            cluster_slow(cluster, node, "c", "start", 0);
            while (cluster_request(cluster, 0, online, 5000) != HF_OK)
                cluster_elapse(cluster, 500);
        }
        expect_settled(report, cluster);
        for (size_t i = 0; exclusive[i] != NULL; i++)
            expect(report, cluster_where(cluster, exclusive[i]) >= 0, "each runs once");
        for (unsigned node = 0; node < 3; node++)
            expect(report, cluster_runs_with(cluster, node, "c") != NULL, "the clone is everywhere");
        if (report->bad) {
            printf("seed %" PRIu64 "\n", seed);
            cluster_free(cluster);
            return;
        }
        cluster_free(cluster);
    }
}

/* All instances of a clone must also be notified of a slow start or stop. */
static void a_slow_start_or_stop_is_told_to_all_instances(struct report *report)
{
    static const char *const single[] = {"quick", NULL};
    static const char clone[] = "<change>" STORY_RESOURCE(
        "<clone id='clone'><meta_attributes id='cm'><nvpair id='cm1' name='notify' "
        "value='true'/></meta_attributes>" STORY_PRIMITIVE("slow") "</clone>") "</change>";

    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster_options options = {.nodes = 2,
                                          .seed = seed,
                                          .configuration = without_fencing,
                                          .resources = single,
                                          .always = true,
                                          .print = report->print};
        struct cluster *cluster = cluster_new(&options);
        bool stop = seed % 2 == 0;
        unsigned told;

        expect_settled(report, cluster);
        if (stop)
            expect_done(report, cluster, 0, clone);
        expect_settled(report, cluster);
        slow_everywhere(cluster, stop ? "stop" : "start", 6000);
        expect_done(report, cluster, 0,
                    stop ? "<attribute node='n2' name='standby' value='on' lifetime='forever'/>" : clone);
        cluster_elapse(cluster, 2000);
        expect_done(report, cluster, 0, "<attribute node='n1' name='something' value='else'/>");
        cluster_elapse(cluster, 2000);
        told = cluster_count(cluster, "notify");
        expect_settled(report, cluster);
        expect(report, cluster_count(cluster, "notify") - told >= (stop ? 1 : 2),
               "who is there is told of it");
        cluster_free(cluster);
    }
}

/* Every director reports the same failed real server (lib/balancer.h). */
static void a_server_that_fails_is_one_alert(struct report *report)
{
#define NEWS(node, time, state, good, reason)                                                                \
    "<attribute node='" node "' name='" HF_BALANCER_NEWS "web' private='true' value='" time                  \
    "&#9;server 10.0.0.21:80&#9;" state "&#9;" good "&#9;" reason "'/>"
    static const char down[] = "server 10.0.0.21:80 of web on n1: down (refused)",
                      up[] = "server 10.0.0.21:80 of web on n2: up";
    struct cluster *cluster = make(report, 2, 50, without_fencing);

    expect_settled(report, cluster);
    expect_done(report, cluster, 0,
                "<change><create into='alerts'><alert id='a' path='/a'/></create></change>");
    expect_settled(report, cluster);
    expect_done(report, cluster, 0, NEWS("n1", "9000000001", "down", "0", "refused"));
    cluster_elapse(cluster, 1000);
    expect_done(report, cluster, 1, NEWS("n2", "9000000002", "down", "0", "timed out"));
    cluster_elapse(cluster, 1000);
    expect(report, cluster_alerts(cluster, "10.0.0.21") == 1, "two directors, one alert");
    expect(report, cluster_alerts(cluster, down) == 1, "which has the reason");
    expect_done(report, cluster, 1, NEWS("n2", "9000000003", "up", "1", ""));
    expect_done(report, cluster, 0, NEWS("n1", "9000000003", "up", "1", ""));
    cluster_elapse(cluster, 1000);
    expect(report, cluster_alerts(cluster, up) == 1 && cluster_alerts(cluster, "10.0.0.21") == 2,
           "another when it is back");
    expect_done(report, cluster, 0, NEWS("n1", "1", "down", "0", "long ago"));
    cluster_elapse(cluster, 1000);
    expect(report, cluster_alerts(cluster, "10.0.0.21") == 2, "what is old is no news");
    cluster_free(cluster);
#undef NEWS
}

/* A hung daemon is expelled, but is cut off before it learns of that.  It returns with its old state. */
static void who_never_heard_that_it_was_expelled_is_a_member_again(struct report *report)
{
    static const unsigned side[] = {0, 1};

    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster *cluster = make(report, 2, seed, without_fencing);
        struct world *world = cluster_world(cluster);
        unsigned there = cluster_decider(cluster), before;

        expect_settled(report, cluster);
        world_freeze(world, !there);
        cluster_request(cluster, there, "<cleanup refresh='true'/>", 1000);
        cluster_elapse(cluster, 7000 + (int64_t)seed * 100); /* it is expelled for not acknowledging */
        cluster_cut(cluster, side);
        cluster_elapse(cluster, 1000);
        world_thaw(world, !there);
        cluster_heal(cluster);
        expect_settled(report, cluster);
        before = cluster_transitions(cluster);
        cluster_elapse(cluster, 10000);
        expect(report, cluster_transitions(cluster) - before <= 2, "all agree on who is there");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

/* The group lists a dead daemon beside its successor.  The successor took the expulsion of the dead one for
 * its own, and so did each daemon after it. */
static void a_dead_daemon_that_stays_in_the_group_does_no_harm(struct report *report)
{
    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct cluster *cluster = make(report, 2 + seed % 2, seed, without_fencing);
        unsigned node = (unsigned)(seed / 2 % 2), exits;

        expect_settled(report, cluster);
        world_keep_listed(cluster_world(cluster), node);
        cluster_kill(cluster, node, seed > 3 ? 15000 : 500);
        exits = cluster_exits(cluster);
        cluster_elapse(cluster, 40000);
        expect(report, cluster_exits(cluster) == exits, "the new daemon stays");
        expect_settled(report, cluster);
        expect(report, cluster_request(cluster, node, "<cleanup refresh='true'/>", 5000) == HF_OK,
               "it works");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

/* A query about machines is answered by all nodes that are present.  Absent nodes are listed without an
 * answer. */
static void all_machines_are_asked(struct report *report)
{
    struct cluster *cluster = make(report, 3, 5, three);

    expect_settled(report, cluster);
    expect(report, cluster_request(cluster, 1, "<ask what='check'/>", 1000) == HF_OK,
           "the machines are asked");
    for (unsigned node = 1; node <= 3; node++) {
        HF_CLEANUP(hf_freep)
        char *answer = hf_asprintf("name=\"n%u\"><answer>machine %u</answer>", node, node);

        expect(report, strstr(cluster_reply(cluster), answer) != NULL, "each answers");
    }
    world_freeze(cluster_world(cluster), 2);
    expect(report, cluster_request(cluster, 0, "<ask what='check'/>", 20000) == HF_OK, "one does not answer");
    expect(report, strstr(cluster_reply(cluster), "name=\"n3\"></node>") != NULL, "it is named");
    expect(report, strstr(cluster_reply(cluster), "machine 2") != NULL, "the others have answered");
    world_thaw(cluster_world(cluster), 2);
    expect(report, cluster_request(cluster, 0, "<ask/>", 1000) == HF_USAGE, "a question is needed");
    expect_settled(report, cluster);
    cluster_free(cluster);
}

/* The coordinator's runner reconnects and reports its history during a membership change. */
static void a_runner_comes_back_while_members_change(struct report *report)
{
    for (int64_t ms = 0; ms < 60; ms++) {
        struct cluster *cluster = make(report, 3, 11, three);

        expect_settled(report, cluster);
        cluster_crash(cluster, 1, 20);
        cluster_elapse(cluster, ms);
        cluster_runner(cluster, 0);
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

/* The fencing of n3 is given up in a transition that never ends, because a stop takes its time on n2.  Then
 * n3 is back and n2 is lost, whose fencing fails for the first time. */
static void a_fencing_that_was_given_up_does_not_count_for_the_next(struct report *report)
{
    static const char configuration[] = STORY_BEGIN("true") STORY_FENCING STORY_RESOURCE(STORY_PRIMITIVE(
        "slow")) "<create into='options'><nvpair id='o2' name='stonith-max-attempts' value='3'/></create>"
                 "<create into='constraints'><rsc_location id='l1' rsc='slow' node='n2' "
                 "score='100'/></create>"
                 "<create into='constraints'><rsc_location id='l2' rsc='power' node='n1' "
                 "score='100'/></create>"
                 "</change>";

    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct cluster *cluster = make(report, 3, seed, configuration);

        expect_settled(report, cluster);
        cluster_break_fencing(cluster, true);
        cluster_slow(cluster, 1, "slow", "stop", 18000);
        expect_done(report, cluster, 0,
                    "<attribute node='n2' name='standby' value='on' lifetime='forever'/>");
        cluster_elapse(cluster, 500);
        cluster_cut(cluster, (const unsigned[]){0, 0, 1});
        cluster_elapse(cluster, 12000);
        cluster_cut(cluster, (const unsigned[]){0, 1, 0});
        cluster_elapse(cluster, 1800);
        cluster_break_fencing(cluster, false);
        cluster_elapse(cluster, 10000);
        expect(report, cluster_shots(cluster, 1) == 1, "n2 is fenced at the next attempt");
        expect(report, cluster_where(cluster, "slow") >= 0, "what ran there runs again");
        cluster_free(cluster);
    }
}

/* n2 is slow to say HELLO when n3 has gone. */
static void members_are_listed_while_they_agree(struct report *report)
{
    struct cluster *cluster = make(report, 3, 11, three);

    expect_settled(report, cluster);
    world_freeze(cluster_world(cluster), 1);
    cluster_power_off(cluster, 2);
    cluster_elapse(cluster, 1000);
    expect_done(report, cluster, 0, "<query what='node'/>");
    expect(report, strstr(cluster_reply(cluster), "dc=\"\"") != NULL, "they have not agreed yet");
    expect(report, strstr(cluster_reply(cluster), "name=\"n2\"") != NULL, "n2 is a member");
    expect(report, strstr(cluster_reply(cluster), "name=\"n3\"") == NULL, "n3 is none");
    cluster_free(cluster);
}

/* The node is told to leave right after a refresh, while the state of its resources is unknown. */
static void a_node_leaves_after_its_probes(struct report *report)
{
    for (int64_t ms = 0; ms <= 1000; ms += 500) {
        struct cluster *cluster = make(report, 3, 11, without_fencing);
        unsigned where;

        expect_settled(report, cluster);
        where = (unsigned)cluster_where(cluster, "quick");
        cluster_slow(cluster, where, "quick", "monitor", 3000);
        expect_done(report, cluster, where, "<cleanup refresh='true'/>");
        cluster_elapse(cluster, ms);
        cluster_request(cluster, where, "<shutdown/>", 10);
        cluster_elapse(cluster, 15000);
        expect(report, cluster_exits(cluster) == 1, "it has left");
        expect(report, cluster_runs_with(cluster, where, "quick") == NULL, "and has stopped what ran there");
        expect(report, cluster_where(cluster, "quick") >= 0, "which runs on one other node");
        expect(report, *cluster_wrong(cluster) == '\0', "never on two");
        cluster_free(cluster);
    }
}

static const char reloadable[] = "<change>" STORY_RESOURCE(
    "<primitive id='slow' class='ocf' provider='heartbeat' type='Reloadable'>"
    "<instance_attributes id='params'/><operations>"
    "<op id='slow-m' name='monitor' interval='1s' timeout='60s'/></operations></primitive>") "</change>";

static const char new_size[] =
    "<change><create into='params'><nvpair id='size' name='size' value='2'/></create></change>";

/* A reload cancels the monitor, so the transition must not wait for the result of the monitor's first run. */
static void a_reload_restarts_a_pending_monitor(struct report *report)
{
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct cluster *cluster = make(report, 2, seed, without_fencing);

        expect_settled(report, cluster);
        slow_everywhere(cluster, "monitor", 4000);
        expect_done(report, cluster, 0, reloadable);
        cluster_elapse(cluster, 6000); /* the probe, the start, and half of the monitor's first run */
        expect(report, cluster_where(cluster, "slow") >= 0, "the resource runs");
        slow_everywhere(cluster, "monitor", 0);
        expect_done(report, cluster, 0, new_size);
        cluster_elapse(cluster, 5000);
        expect(report, cluster_count(cluster, "reload-agent") == 1, "it is reloaded");
        expect(report, cluster_is_settled(cluster), "the transition ends");
        for (unsigned node = 0; node < 2; node++)
            cluster_break(cluster, node, "slow");
        cluster_elapse(cluster, 5000);
        expect(report, cluster_where(cluster, "slow") >= 0, "a failure after the reload is recovered");
        expect_settled(report, cluster);
        cluster_free(cluster);
    }
}

static bool has_completed_start(const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent)
        if (has_completed_start(child))
            return true;
    return strcmp(hf_xml_get_or(parent, "operation_key", ""), "slow_start_0") == 0 &&
           strcmp(hf_xml_get_or(parent, "op-status", ""), "0") == 0;
}

/* In the later rounds, the daemon of one node restarts during the reload. */
static void a_reloading_resource_counts_as_started(struct report *report)
{
    for (unsigned round = 0; round < 3; round++) {
        struct cluster *cluster = make(report, 2, 1 + round, without_fencing);
        int where;

        expect_settled(report, cluster);
        expect_done(report, cluster, 0, reloadable);
        expect_settled(report, cluster);
        where = cluster_where(cluster, "slow");
        slow_everywhere(cluster, "reload-agent", 8000);
        expect_done(report, cluster, 0, new_size);
        cluster_elapse(cluster, 2000);
        expect(report, !cluster_is_settled(cluster), "the reload is under way");
        expect(report, has_completed_start(cluster_cib(cluster, 0)), "the history still has the start");
        if (round > 0)
            cluster_kill(cluster, round - 1, 500);
        expect_settled(report, cluster);
        expect(report, cluster_where(cluster, "slow") == where, "the resource stays on its node");
        expect(report, cluster_count(cluster, "stop") == 0, "nothing was stopped");
        expect(report, *cluster_wrong(cluster) == '\0', "never on two");
        cluster_free(cluster);
    }
}

static const struct story stories[] = {
    STORY(a_reloading_resource_counts_as_started),
    STORY(a_reload_restarts_a_pending_monitor),
    STORY(a_node_leaves_after_its_probes),
    STORY(members_are_listed_while_they_agree),
    STORY(a_fencing_that_was_given_up_does_not_count_for_the_next),
    STORY(a_runner_comes_back_while_members_change),
    STORY(all_machines_are_asked),
    STORY(who_never_heard_that_it_was_expelled_is_a_member_again),
    STORY(a_dead_daemon_that_stays_in_the_group_does_no_harm),
    STORY(a_server_that_fails_is_one_alert),
    STORY(a_slow_start_or_stop_is_told_to_all_instances),
    STORY(whatever_is_slow_ends),
    STORY(a_busy_machine_expels_nobody),
    STORY(what_is_left_running_is_not_started_twice),
    STORY(a_daemon_that_stays_away_holds_up_nothing_new),
    STORY(a_slow_start_holds_up_what_follows_it_only),
    STORY(a_slow_stop_holds_up_what_precedes_it_only),
    STORY(a_daemon_that_stays_away_is_left_in_peace),
    STORY(a_slow_promotion_is_told_to_all_instances),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
