/* fencing.c - tests disturbed fencing operations, and the coordinator's own fence tests.
 *
 * n1 coordinates and "db" runs on the last node.  The judge checks that db never runs twice. */
#include <string.h>

#include "lib/xml.h"
#include "tests/sim/story.h"

enum { N1, N2, N3, N4, N5 };
enum { SEEDS = 4, HOUR_MS = 3600 * 1000 };

#define PAIR(set, name, value)                                                                               \
    "<create into='" set "'><nvpair id='" set "-" name "' name='" name "' value='" value "'/></create>"
#define SPARE                                                                                                \
    STORY_RESOURCE(                                                                                          \
        "<primitive id='spare' class='stonith' type='fence_sim'><instance_attributes id='si'/></primitive>") \
    PAIR("si", "ip", "spare") PAIR("pi", "ip", "main")
#define LEVEL(index, devices)                                                                                \
    "<create into='fencing-topology'><fencing-level id='level" index "' index='" index                       \
    "' target='n3' devices='" devices "'/></create>"

static struct cluster *make(struct report *report, unsigned nodes, uint64_t seed, const char *more)
{
    static const char *const resources[] = {"db", NULL};
    static const char common[] = STORY_BEGIN("true") STORY_FENCING
        "<create into='resources'><primitive id='db' class='ocf' provider='heartbeat' type='Dummy'/></create>"
        "<create into='constraints'><rsc_location id='l1' rsc='power' node='n1' score='9'/></create>";
    HF_CLEANUP(hf_freep)
    char *configuration = hf_asprintf("%s<create into='constraints'><rsc_location id='l2' rsc='db' "
                                      "node='n%u' score='9'/></create>%s</change>",
                                      common, nodes, more);
    struct cluster *cluster = cluster_new(&(struct cluster_options){.nodes = nodes,
                                                                    .seed = seed,
                                                                    .configuration = configuration,
                                                                    .resources = resources,
                                                                    .always = true,
                                                                    .print = report->print});

    expect_settled(report, cluster);
    for (unsigned node = N2; node < nodes; node++) { /* the nodes take turns in order of seniority */
        cluster_crash(cluster, node, 100);
        cluster_elapse(cluster, 2000);
    }
    cluster_elapse(cluster, 8000); /* the first test */
    return cluster;
}

static void end(struct report *report, struct cluster *cluster)
{
    expect_settled(report, cluster);
    expect(report, cluster_where(cluster, "db") >= 0, "db runs on one node");
    cluster_free(cluster);
}

static bool cib_has(const struct cluster *cluster, unsigned node, const char *words)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(cluster_cib(cluster, node), false);

    return strstr(text, words) != NULL;
}

static void await_order(struct report *report, struct cluster *cluster)
{
    for (int i = 0; i < 1000 && cluster_switch(cluster)->orders == 0; i++)
        cluster_elapse(cluster, 10);
    expect(report, cluster_switch(cluster)->orders > 0, "an agent is told to fence");
}

/* --- the coordinator is lost --- */

static void the_coordinator_is_lost_at_any_point(struct report *report)
{
    for (int64_t after = 0; after <= 3600; after += 400) {
        struct cluster *cluster = make(report, 5, (uint64_t)after + 1, PAIR("pi", "pcmk_delay_base", "1"));

        *cluster_switch(cluster) = (struct sim_switch){.acts_ms = 1000, .tells_ms = 1000};
        cluster_cut(cluster, (const unsigned[]){0, 0, 0, 0, 1});
        cluster_elapse(cluster, after);
        cluster_power_off(cluster, N1);
        cluster_elapse(cluster, 15000);
        expect(report, cluster_shots(cluster, N5) > 0, "the target is fenced");
        expect(report, !cib_has(cluster, N2, "state=\"pending\""), "nothing stays pending");
        end(report, cluster);
    }
}

static void a_coordinator_without_quorum_does_not_fire_after_its_delay(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 3, seed, PAIR("pi", "pcmk_delay_base", "n3:4;n1:10"));

        cluster_cut(cluster, (const unsigned[]){0, 0, 1});
        cluster_elapse(cluster, 2000);
        cluster_cut(cluster, (const unsigned[]){1, 0, 0});
        cluster_elapse(cluster, 15000);
        expect(report, cluster_shots(cluster, N3) == 0, "n3, now of the majority, lives");
        expect(report, cluster_shots(cluster, N1) == 1, "n1 is fenced");
        end(report, cluster);
    }
}

/* n1's own attempt fails just after it was cut off, so it orders the second from n2. */
static void an_order_of_a_former_coordinator_is_not_carried_out(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 3, seed, PAIR("pi", "pcmk_delay_base", "n1:60"));

        *cluster_switch(cluster) = (struct sim_switch){.acts_ms = 1000, .cut_off = 1U << N1};
        cluster_request(cluster, N1, "<fence node='n3'/>", 100);
        await_order(report, cluster);
        world_freeze(cluster_world(cluster), N1);
        cluster_elapse(cluster, 1000);
        cluster_cut(cluster, (const unsigned[]){1, 0, 0});
        cluster_elapse(cluster, 2000);
        cluster_heal(cluster);
        cluster_elapse(cluster, 1000);
        world_thaw(cluster_world(cluster), N1);
        cluster_elapse(cluster, 5000);
        expect(report, cluster_shots(cluster, N3) == 0, "n3 lives");
        end(report, cluster);
    }
}

/* --- the device is lost --- */

static void the_next_level_stands_in_for_a_lost_device(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 3, seed, SPARE LEVEL("1", "power") LEVEL("2", "spare"));

        cluster_switch(cluster)->acts_ms = 500;
        cluster_cut(cluster, (const unsigned[]){0, 0, 1});
        await_order(report, cluster);
        cluster_switch(cluster)->silent = "ip=main";
        cluster_elapse(cluster, 55000);
        expect(report, cluster_where(cluster, "db") == -1, "db waits as long as the device may take");
        cluster_elapse(cluster, 15000);
        expect(report, strstr(cluster_shot(cluster), "ip=spare") != NULL, "then the spare fences");
        end(report, cluster);
    }
}

static void a_lost_member_with_the_agent_is_not_waited_for(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 5, seed, PAIR("pi", "pcmk_reboot_retries", "3"));

        *cluster_switch(cluster) = (struct sim_switch){.acts_ms = 1000, .cut_off = 1U << N1};
        cluster_cut(cluster, (const unsigned[]){0, 0, 0, 0, 1});
        await_order(report, cluster);
        cluster_elapse(cluster, 1500);
        cluster_power_off(cluster, N2);
        cluster_elapse(cluster, 12000);
        expect(report, cluster_shots(cluster, N5) == 1, "another member fences, long before the timeout");
        end(report, cluster);
    }
}

static void attempts_are_limited_beside_a_slow_operation(struct report *report)
{
    struct cluster *cluster = make(
        report, 3, 1, PAIR("options", "stonith-max-attempts", "2") PAIR("pi", "pcmk_reboot_retries", "1"));

    cluster_slow(cluster, N3, "db", "stop", 18000);
    expect_done(report, cluster, N1, "<attribute node='n3' name='standby' value='on'/>");
    cluster_elapse(cluster, 500);
    cluster_break_fencing(cluster, true);
    cluster_power_off(cluster, N2);
    cluster_elapse(cluster, 15000);
    expect(report, cluster_switch(cluster)->orders == 2, "two attempts are made");
    cluster_break_fencing(cluster, false);
    cluster_elapse(cluster, 8000);
    expect(report, cluster_shots(cluster, N2) == 1, "and another when the operation has ended");
    end(report, cluster);
}

static void attempts_back_off_although_the_cluster_is_busy(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, PAIR("pi", "pcmk_reboot_retries", "1"));

    cluster_break_fencing(cluster, true);
    cluster_power_off(cluster, N3);
    for (int i = 0; i < 100; i++) {
        HF_CLEANUP(hf_freep) char *request = hf_asprintf("<attribute node='n2' name='load' value='%d'/>", i);

        cluster_elapse(cluster, 250);
        cluster_request(cluster, N1, request, 1);
    }
    expect(report, cluster_switch(cluster)->orders == 4, "four attempts are made in 25 s");
    cluster_break_fencing(cluster, false);
    cluster_elapse(cluster, 15000);
    expect(report, cluster_shots(cluster, N3) == 1, "the next one follows without a further event");
    end(report, cluster);
}

static void a_node_that_is_switched_off_is_not_rebooted(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, "");

    cluster_switch(cluster)->tells_ms = 8000;
    cluster_request(cluster, N2, "<fence node='n3' action='off'/>", 1);
    cluster_elapse(cluster, 20000);
    expect(report, cluster_switch(cluster)->orders == 1, "the agent runs once");
    end(report, cluster);
}

/* --- the target comes back --- */

static void the_target_is_back_before_the_shot(struct report *report)
{
    for (int64_t after = 1000; after <= 5000; after += 500) {
        struct cluster *cluster = make(report, 3, (uint64_t)after, PAIR("pi", "pcmk_delay_base", "2"));

        cluster_switch(cluster)->acts_ms = 2000;
        cluster_cut(cluster, (const unsigned[]){0, 0, 1});
        cluster_elapse(cluster, after);
        cluster_heal(cluster);
        cluster_elapse(cluster, 15000);
        expect(report, cluster_shots(cluster, N3) > 0, "a fencing that was decided is carried out");
        end(report, cluster);
    }
}

/* The target boots, takes db and is cut off, all before the agent reports the reset. */
static void outrun_the_agent(struct report *report, struct cluster *cluster, unsigned target)
{
    unsigned side[3] = {0};

    await_order(report, cluster);
    cluster_elapse(cluster, 1000);
    cluster_switch(cluster)->tells_ms = 0;
    cluster_power_on(cluster, target);
    cluster_elapse(cluster, 8000);
    expect(report, cluster_where(cluster, "db") == (int)target, "db runs on the target again");
    cluster_slow(cluster, target, "db", "stop", 19000);
    side[target] = 1;
    cluster_cut(cluster, side);
    cluster_elapse(cluster, 15000);
    expect(report, cluster_shots(cluster, target) == 2, "the old reset does not count for the new loss");
    end(report, cluster);
}

static void the_target_is_back_before_the_verdict(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 3, seed, "");

        cluster_switch(cluster)->tells_ms = 12000;
        cluster_power_off(cluster, N3);
        outrun_the_agent(report, cluster, N3);
    }
}

static void a_fenced_coordinator_is_back_before_the_verdict(struct report *report)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct cluster *cluster = make(report, 3, seed, "<set id='l2'><attr name='node' value='n1'/></set>");

        cluster_switch(cluster)->tells_ms = 12000;
        cluster_request(cluster, N2, "<fence node='n1'/>", 1);
        outrun_the_agent(report, cluster, N1);
    }
}

/* --- tests of fencing --- */

static bool test_says(struct cluster *cluster, const char *subject, const char *words)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<fence-test subject='%s' timeout='300000'/>", subject);

    return cluster_request(cluster, N2, request, 300000) == HF_OK &&
           strstr(cluster_reply(cluster), words) != NULL;
}

static void tests_run_daily_and_after_a_change(struct report *report)
{
    struct cluster *cluster = make(report, 2, 1, "");
    struct sim_switch *device = cluster_switch(cluster);

    *device = (struct sim_switch){.cut_off = 1U << N1};
    expect_done(report, cluster, N1, "<change>" PAIR("options", "batch-limit", "9") "</change>");
    cluster_elapse(cluster, 23L * HOUR_MS);
    expect(report, device->logins == 0, "another change is no reason to test");
    cluster_elapse(cluster, HOUR_MS);
    expect(report, cib_has(cluster, N2, "fencing-n2\" value=\"cannot be fenced: power: from n1: no route"),
           "a day is, and all know the device's words");
    device->cut_off = 0;
    cluster_elapse(cluster, HOUR_MS);
    expect(report, !cib_has(cluster, N2, "be fenced"), "a repair is noticed within the hour");
    expect_done(report, cluster, N1, "<change>" PAIR("pi", "pcmk_host_map", "n1:7;n2:7") "</change>");
    cluster_elapse(cluster, 8000);
    expect(report, cib_has(cluster, N2, "assigns port 7 to n2"), "a change to the device is tested");
    expect_done(report, cluster, N1,
                "<change><set id='o1'><attr name='value' value='false'/></set></change>");
    cluster_elapse(cluster, 8000);
    expect(report, !cib_has(cluster, N2, "be fenced"), "without fencing there is no trouble with it");
    end(report, cluster);
}

static void few_members_log_in_unless_the_device_is_named(struct report *report)
{
    struct cluster *cluster = make(report, 5, 1, "");
    struct sim_switch *device = cluster_switch(cluster);

    *device = (struct sim_switch){.cut_off = 1U << N5};
    expect(report, test_says(cluster, "", "passed=\"true\"") && device->logins == 3, "three log in");
    expect(report, test_says(cluster, "power", "from n5: no route"), "all do for a named device");
    device->cut_off = 1U << N1 | 1U << N2;
    expect(report, test_says(cluster, "n5", "fenceable=\"false\""),
           "a member that gets no attempt is no help");
    end(report, cluster);
}

static void a_test_follows_the_levels(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, SPARE LEVEL("1", "power,spare"));

    expect(report, test_says(cluster, "n3", "passed=\"true\""), "both devices work");
    cluster_switch(cluster)->silent = "ip=main";
    expect(report, test_says(cluster, "n3", "cannot be fenced: power: from n1 n2: no answer within 60 s"),
           "a level needs all of its devices");
    expect_done(report, cluster, N1, "<change>" LEVEL("2", "spare") "</change>");
    expect(report, test_says(cluster, "n3", "can be fenced, but"), "one whole level is enough");
    end(report, cluster);
}

static void a_test_finds_a_wrong_port(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, PAIR("pi", "pcmk_host_map", "n3:empty"));

    expect(report, test_says(cluster, "n3", "port empty is off, but n3 is running"), "by its power");
    expect_done(report, cluster, N1, "<change>" PAIR("pi", "pcmk_host_check", "dynamic-list") "</change>");
    expect(report, test_says(cluster, "n3", "its list has no port empty"), "by the device's list");
    expect(report, test_says(cluster, "n2", "passed=\"true\""), "which has the others");
    end(report, cluster);
}

static void a_test_switches_nothing(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, PAIR("pi", "pcmk_status_action", "off"));

    expect(report, test_says(cluster, "", "<from") && cluster_switch(cluster)->orders == 0,
           "not even where status is mapped to off");
    end(report, cluster);
}

static void a_fencing_does_not_wait_for_a_test(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, "");

    cluster_switch(cluster)->silent = "action=monitor";
    cluster_request(cluster, N2, "<fence-test/>", 1000);
    expect(report, cluster_request(cluster, N1, "<fence node='n3'/>", 1500) == HF_OK, "n3 is fenced at once");
    expect(report, cluster_switch(cluster)->ended == 1, "the test's agent is ended");
    end(report, cluster);
}

static void the_next_coordinator_tests_for_itself(struct report *report)
{
    struct cluster *cluster = make(report, 3, 1, "<set id='p1'><attr name='value' value='n1 n2'/></set>");

    cluster_power_off(cluster, N1);
    cluster_elapse(cluster, 15000);
    expect(report, cib_has(cluster, N3, "no fence device reaches it"), "the trouble outlives n1");
    end(report, cluster);
}

static const struct story stories[] = {
    STORY(the_coordinator_is_lost_at_any_point),
    STORY(a_coordinator_without_quorum_does_not_fire_after_its_delay),
    STORY(an_order_of_a_former_coordinator_is_not_carried_out),
    STORY(the_next_level_stands_in_for_a_lost_device),
    STORY(a_lost_member_with_the_agent_is_not_waited_for),
    STORY(attempts_are_limited_beside_a_slow_operation),
    STORY(attempts_back_off_although_the_cluster_is_busy),
    STORY(a_node_that_is_switched_off_is_not_rebooted),
    STORY(the_target_is_back_before_the_shot),
    STORY(the_target_is_back_before_the_verdict),
    STORY(a_fenced_coordinator_is_back_before_the_verdict),
    STORY(tests_run_daily_and_after_a_change),
    STORY(few_members_log_in_unless_the_device_is_named),
    STORY(a_test_follows_the_levels),
    STORY(a_test_finds_a_wrong_port),
    STORY(a_test_switches_nothing),
    STORY(a_fencing_does_not_wait_for_a_test),
    STORY(the_next_coordinator_tests_for_itself),
    {NULL, NULL},
};

int main(int argc, char **argv)
{
    return story_main(stories, argc, argv);
}
