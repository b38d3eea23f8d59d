/* test_moves.c - moves and promotions that fail: what the scheduler decides, and what the commands report. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "cli/session/stuck.h"
#include "lib/xml.h"
#include "proto/guard/client.h"
#include "status/render/brief.h"
#include "status/render/status.h"

enum { NOW = 1000, NODES = 3 };

#define PAIR(name, value) "<nvpair id='" name "' name='" name "' value='" value "'/>"
#define DUMMY "class='ocf' provider='heartbeat' type='Dummy'"
#define VIP "class='ocf' provider='holdfast' type='VIP'"
#define PRIMITIVE(id, agent) "<primitive id='" id "' " agent "/>"
#define PROMOTABLE(id, agent)                                                                                \
    "<clone id='" id "-clone'><meta_attributes id='m'>" PAIR(                                                \
        "promotable", "true") "</meta_attributes>" PRIMITIVE(id, agent) "</clone>"
#define HISTORY(id, agent, task, rc, status)                                                                 \
    "<lrm_resource id='" id "' " agent "><lrm_rsc_op id='" id "_last_0' operation_key='" id "_" task         \
    "_0' operation='" task "' call-id='1' transition-key='1:1:0:00000000-0000-0000-0000-000000000000' "      \
    "rc-code='" rc "' op-status='" status "' interval='0'/></lrm_resource>"
#define DONE(id, agent, task) HISTORY(id, agent, task, "0", "0")
#define FAILED(id, agent, task) HISTORY(id, agent, task, "1", "0")
#define FAILURES(id, task, count, time)                                                                      \
    "<nvpair id='f' name='fail-count-" id "#" task "_0' value='" count "'/>"                                 \
    "<nvpair id='l' name='last-failure-" id "#" task "_0' value='" time "'/>"

struct cluster {
    const char *resources, *constraints;
    struct {
        const char *attributes, *history; /* without a history, the node is offline */
    } nodes[NODES];
};

static const char *or_empty(const char *text)
{
    return text != NULL ? text : "";
}

static xmlDoc *make_cib(const struct cluster *cluster)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    hf_buf_printf(
        &xml,
        "<cib have-quorum='1' dc-uuid='1'><configuration><crm_config><cluster_property_set id='o'>%s"
        "</cluster_property_set></crm_config><nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>"
        "<node id='3' uname='n3'/></nodes><resources>%s</resources><constraints>%s</constraints>"
        "</configuration><status>",
        PAIR("stonith-enabled", "false"), cluster->resources, or_empty(cluster->constraints));
    for (int i = 0; i < NODES; i++)
        if (cluster->nodes[i].history != NULL)
            hf_buf_printf(
                &xml,
                "<node_state id='%d' uname='n%d' in_ccm='true' crmd='online' join='member' "
                "expected='member'><transient_attributes><instance_attributes id='t'>%s"
                "</instance_attributes></transient_attributes><lrm><lrm_resources>%s</lrm_resources>"
                "</lrm></node_state>",
                i + 1, i + 1, or_empty(cluster->nodes[i].attributes), cluster->nodes[i].history);
    hf_buf_puts(&xml, "</status></cib>");
    return xmlReadMemory(hf_buf_text(&xml), (int)xml.length, NULL, NULL, 0);
}

static struct sched_output *decide(const xmlDoc *cib)
{
    struct sched_input input = {.now = NOW, .under_way = true, .probes_first = true, .show_scores = true};
    struct sched_output *output;

    assert_null(sched_run(cib, &input, &output));
    return output;
}

/* Returns the time of the next scheduler run. */
static int64_t expect_promoted(const char *node, const struct cluster *cluster)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = make_cib(cluster);
    struct sched_output *output = decide(cib);
    int64_t recheck = sched_next_recheck(output);
    const char *promoted = "nowhere";
    int count;
    const struct sched_promotion *list = sched_promotions(output, &count);

    for (int i = 0; i < count; i++)
        if (list[i].promoted)
            promoted = list[i].node;
    assert_string_equal(promoted, node);
    sched_output_free(output);
    return recheck;
}

/* --- a VIP that was moved --- */

#define SCORE PAIR("master-vip", "1000")
#define PLACED SCORE PAIR("holdfast-placed-vip", "5.1")
#define OWNER DONE("vip", VIP, "promote")
#define BACKUP DONE("vip", VIP, "start")
#define BROKEN(id) FAILURES(id, "start", "INFINITY", "990")
#define FOLLOWS(id, more)                                                                                    \
    "<rsc_colocation id='c' score='INFINITY' rsc='" id                                                       \
    "' with-rsc='vip-clone' with-rsc-role='Promoted' " more "/>"
#define WITH_PROXY                                                                                           \
    "<rsc_colocation id='c' score='1000' rsc='vip-clone' rsc-role='Promoted' with-rsc='proxies'/>"
#define PREFER(id, role)                                                                                     \
    "<rsc_location id='cli-prefer-" id "' rsc='" id "-clone' role='" role "' node='n2' score='INFINITY'/>"
#define PROXY DONE("proxy", DUMMY, "start")

static void a_moved_vip_leaves_a_service_that_cannot_start(void **state)
{
    struct cluster cluster = {PROMOTABLE("vip", VIP) PRIMITIVE("web", DUMMY),
                              FOLLOWS("web", ""),
                              {{SCORE, BACKUP}, {PLACED BROKEN("web"), OWNER}}};

    expect_promoted("n1", &cluster);
    cluster.constraints = FOLLOWS("web", "influence='false'");
    expect_promoted("n2", &cluster);
    cluster.resources =
        PROMOTABLE("vip", VIP) "<group id='g'>" PRIMITIVE("fs", DUMMY) PRIMITIVE("web", DUMMY) "</group>";
    cluster.constraints = FOLLOWS("g", "");
    expect_promoted("n1", &cluster);
    cluster.nodes[0].attributes = SCORE BROKEN("web");
    expect_promoted("n2", &cluster);
}

static void a_moved_vip_leaves_a_proxy_that_cannot_start(void **state)
{
    struct cluster cluster = {
        PROMOTABLE("vip", VIP) "<clone id='proxies'>" PRIMITIVE("proxy", DUMMY) "</clone>",
        WITH_PROXY,
        {{SCORE, BACKUP PROXY}, {PLACED BROKEN("proxy"), OWNER}}};

    expect_promoted("n1", &cluster);
    cluster.nodes[1].attributes = SCORE BROKEN("proxy");
    cluster.constraints = WITH_PROXY PREFER("vip", "Promoted");
    expect_promoted("n1", &cluster);
    cluster.constraints = WITH_PROXY PREFER("vip", "Started");
    expect_promoted("n1", &cluster);

    /* A retry does not call the VIP back until the proxy runs. */
    cluster.constraints = WITH_PROXY PREFER("vip", "Promoted");
    cluster.nodes[0].history = OWNER PROXY;
    cluster.nodes[1].attributes = SCORE;
    cluster.nodes[1].history = BACKUP;
    expect_promoted("n1", &cluster);
    cluster.nodes[1].history = BACKUP PROXY;
    expect_promoted("n2", &cluster);
}

/* --- promotions that fail --- */

#define REPLICA DONE("db", DUMMY, "start")
#define DB_SCORE(score) PAIR("master-db", score)

static void a_promotion_that_keeps_failing_goes_to_another_instance(void **state)
{
    struct cluster cluster = {
        PROMOTABLE("db", DUMMY),
        PREFER("db", "Promoted"),
        {{DB_SCORE("5"), REPLICA}, {DB_SCORE("10") FAILURES("db", "promote", "2", "999"), REPLICA}}};

    expect_promoted("n2", &cluster);
    cluster.nodes[0].history = DONE("db", DUMMY, "promote");
    expect_promoted("n1", &cluster);
    cluster.nodes[0].history = REPLICA;
    cluster.nodes[1].attributes = DB_SCORE("10") FAILURES("db", "promote", "3", "1");
    expect_promoted("n1", &cluster);
    cluster.nodes[1].history = FAILED("db", DUMMY, "promote");
    expect_promoted("n1", &cluster);
    cluster.nodes[1].history = DONE("db", DUMMY, "promote");
    expect_promoted("n2", &cluster);
}

static void the_only_candidate_is_retried_after_a_pause(void **state)
{
    struct cluster cluster = {
        PROMOTABLE("db", DUMMY),
        NULL,
        {{NULL, REPLICA}, {DB_SCORE("10") FAILURES("db", "promote", "5", "999"), REPLICA}}};

    assert_int_equal(expect_promoted("nowhere", &cluster), 999 + 8);
    cluster.nodes[1].attributes = DB_SCORE("10") FAILURES("db", "promote", "141", "940");
    expect_promoted("n2", &cluster);
    cluster.nodes[1].attributes = DB_SCORE("10") FAILURES("db", "promote", "5", "90000");
    expect_promoted("n2", &cluster);
}

static void a_pending_or_failed_promotion_does_not_count_as_one(void **state)
{
    static const char *const histories[] = {HISTORY("vip", VIP, "promote", "193", "-1"),
                                            FAILED("vip", VIP, "promote")};
    struct vip_state vip = {.id = "vip", .lock = "vip/vip"};
    struct guard_lock lock = {.want.lock = "vip/vip", .holder = "n1"};
    struct guard_status guard = {.vips = &vip,
                                 .vip_count = 1,
                                 .locks = &lock,
                                 .lock_count = 1,
                                 .server_count = 1,
                                 .servers = {{.up = true}}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(histories); i++) {
        HF_CLEANUP(hf_xml_doc_freep)
        xmlDoc *cib = make_cib(
            &(struct cluster){PROMOTABLE("vip", VIP), NULL, {{0}, {SCORE, histories[i]}, {SCORE, BACKUP}}});
        HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
        struct brief brief;
        char **nodes;
        int count;

        assert_null(status_locate(cib, "vip-clone", true, &nodes, &count));
        assert_int_equal(count, 0);
        assert_null(
            status_report_build(&(struct status_input){.cib = cib, .now = NOW, .guard = &guard}, &report));
        brief = brief_of(report);
        assert_non_null(
            strstr(brief.item[brief.count - 1].says, "promoted on n1, not yet promoted on n2, ready on n3"));
        brief_free(&brief);
    }
}

/* --- changes that get stuck --- */

static void expect_stuck(const char *words, const struct cluster *before, const struct cluster *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *old = make_cib(before), *cib = make_cib(after);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct sched_output *then = decide(old), *now = decide(cib);

    assert_int_equal(stuck_describe(then, now, &text), words != NULL);
    assert_non_null(strstr(hf_buf_text(&text), or_empty(words)));
    sched_output_free(then);
    sched_output_free(now);
}

#define STANDBY PAIR("standby", "on")

static void a_failed_stop_fails_the_change_that_needs_it(void **state)
{
    struct cluster running = {PRIMITIVE("worker", DUMMY), NULL, {{NULL, DONE("worker", DUMMY, "start")}}};
    struct cluster deleted = {"", NULL, {{NULL, FAILED("worker", DUMMY, "stop")}}};
    struct cluster standby = {"", NULL, {{STANDBY, FAILED("worker", DUMMY, "stop")}}};

    expect_stuck("the deleted resource 'worker' has failed and may still be running on n1", &running,
                 &deleted);
    expect_stuck("may still be running on n1", &deleted, &standby);
    expect_stuck(NULL, &deleted, &deleted);
    expect_stuck(NULL, &standby, &standby);
}

static void only_a_requested_outage_is_a_success(void **state)
{
    struct cluster running = {PRIMITIVE("web", DUMMY), NULL, {{NULL, DONE("web", DUMMY, "start")}}};
    struct cluster after = {PRIMITIVE("web", DUMMY), NULL, {{STANDBY, DONE("web", DUMMY, "stop")}}};

    expect_stuck(NULL, &running, &after);
    after.nodes[1].attributes = BROKEN("web");
    after.nodes[1].history = DONE("web", DUMMY, "stop");
    expect_stuck("'web' is down", &running, &after);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_moved_vip_leaves_a_service_that_cannot_start),
        cmocka_unit_test(a_moved_vip_leaves_a_proxy_that_cannot_start),
        cmocka_unit_test(a_promotion_that_keeps_failing_goes_to_another_instance),
        cmocka_unit_test(the_only_candidate_is_retried_after_a_pause),
        cmocka_unit_test(a_pending_or_failed_promotion_does_not_count_as_one),
        cmocka_unit_test(a_failed_stop_fails_the_change_that_needs_it),
        cmocka_unit_test(only_a_requested_outage_is_a_success),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
