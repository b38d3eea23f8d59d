/* test_alert.c - tests the calls of alert agents, and the batches of selected events. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/node/alert/batch.h"
#include "lib/xml.h"

enum { CALLS_MAX = 16 };

struct calls {
    struct alert_call *call[CALLS_MAX];
    size_t count;
};

static void take(void *context, struct alert_call *call)
{
    struct calls *calls = context;

    assert_true(calls->count < CALLS_MAX);
    calls->call[calls->count++] = call;
}

static bool never(void *context, const xmlNode *set)
{
    return false;
}

static void free_calls(struct calls *calls)
{
    for (size_t i = 0; i < calls->count; i++)
        alert_call_free(calls->call[i]);
    calls->count = 0;
}

static void tell(const char *alerts, const struct alert_event *event, struct calls *calls)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct alert_reader reader = {.applies = never, .take = take, .context = calls};

    assert_null(hf_xml_parse(alerts, strlen(alerts), "test", &document));
    reader.alerts = xmlDocGetRootElement(document);
    alert_calls(&reader, event);
}

static const struct alert_event lost = {.kind = ALERT_NODE, .node = "n2", .node_id = "2", .desc = "lost"};
static const struct alert_event failed = {.kind = ALERT_RESOURCE,
                                          .node = "n1",
                                          .resource = "web",
                                          .task = "monitor",
                                          .rc = 7,
                                          .target_rc = 0,
                                          .interval_ms = 10000,
                                          .exec_time_ms = 12};
static const struct alert_event standby = {
    .kind = ALERT_ATTRIBUTE, .node = "n1", .node_id = "1", .name = "standby", .value = "on"};

static void equal(const struct alert_call *call, const char *name, const char *value)
{
    assert_string_equal(alert_call_get(call, name, "(none)"), value);
}

/* --- calls --- */

static void each_recipient_is_told_with_its_own_settings(void **state)
{
    struct calls calls = {0};

    tell(
        "<alerts><alert id='a' path='/a'><meta_attributes id='m'><nvpair id='m1' name='timeout' value='15s'/>"
        "</meta_attributes><instance_attributes id='i'><nvpair id='i1' name='debug' value='false'/>"
        "</instance_attributes><recipient id='r1' value='one'/><recipient id='r2' value='two'>"
        "<meta_attributes id='n'><nvpair id='n1' name='timeout' value='2min'/><nvpair id='n2' "
        "name='timestamp-format' value='%D'/></meta_attributes><instance_attributes id='j'><nvpair id='j1' "
        "name='debug' value='true'/></instance_attributes></recipient></alert></alerts>",
        &failed, &calls);
    assert_int_equal(calls.count, 2);
    equal(calls.call[0], "CRM_alert_recipient", "one");
    equal(calls.call[0], "debug", "false");
    assert_int_equal(calls.call[0]->timeout_ms, 15000);
    assert_string_equal(calls.call[0]->timestamp_format, "%H:%M:%S.%06N");
    equal(calls.call[1], "CRM_alert_recipient", "two");
    equal(calls.call[1], "debug", "true");
    assert_int_equal(calls.call[1]->timeout_ms, 120000);
    assert_string_equal(calls.call[1]->timestamp_format, "%D");
    free_calls(&calls);
}

static void settings_follow_scores_and_references(void **state)
{
    static const char text[] =
        "<configuration><alerts><alert id='a' path='/a'>"
        "<meta_attributes score='1'><nvpair name='timeout' value='1s'/></meta_attributes>"
        "<meta_attributes score='2'><nvpair name='timeout' value='2s'/></meta_attributes>"
        "<instance_attributes id='i'><nvpair name='debug' value='true'/></instance_attributes></alert>"
        "<alert id='b' path='/b'><instance_attributes id-ref='i'/></alert></alerts></configuration>";
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct calls calls = {0};
    struct alert_reader reader = {.take = take, .context = &calls};

    assert_null(hf_xml_parse(text, strlen(text), "test", &document));
    reader.alerts = hf_xml_child(xmlDocGetRootElement(document), "alerts");
    alert_calls(&reader, &failed);
    assert_int_equal(calls.count, 2);
    assert_int_equal(calls.call[0]->timeout_ms, 2000);
    equal(calls.call[1], "debug", "true");
    free_calls(&calls);
}

static void an_agent_is_told_what_pacemaker_tells(void **state)
{
    struct calls calls = {0};

    tell("<alerts><alert id='a' path='/a'/></alerts>", &failed, &calls);
    assert_int_equal(calls.count, 1);
    equal(calls.call[0], "CRM_alert_kind", "resource");
    equal(calls.call[0], "CRM_alert_node", "n1");
    equal(calls.call[0], "CRM_alert_rsc", "web");
    equal(calls.call[0], "CRM_alert_task", "monitor");
    equal(calls.call[0], "CRM_alert_interval", "10000");
    equal(calls.call[0], "CRM_alert_rc", "7");
    equal(calls.call[0], "CRM_alert_target_rc", "0");
    equal(calls.call[0], "CRM_alert_status", "0");
    equal(calls.call[0], "CRM_alert_exec_time", "12");
    equal(calls.call[0], "CRM_alert_desc", "Not running");
    equal(calls.call[0], "CRM_alert_recipient", "");
    equal(calls.call[0], "CRM_notify_rsc", "web");
    equal(calls.call[0], "CRM_alert_nodeid", "(none)");
    free_calls(&calls);
    tell("<alerts><alert id='a' path='/a'/></alerts>", &lost, &calls);
    equal(calls.call[0], "CRM_alert_nodeid", "2");
    equal(calls.call[0], "CRM_alert_desc", "lost");
    free_calls(&calls);
}

static void a_selection_holds(void **state)
{
    static const char plain[] = "<alerts><alert id='a' path='/a'/></alerts>";
    static const char nodes[] =
        "<alerts><alert id='a' path='/a'><select><select_nodes/></select></alert></alerts>";
    static const char named[] =
        "<alerts><alert id='a' path='/a'><select><select_attributes><attribute id='x' "
        "name='standby'/></select_attributes></select></alert></alerts>";
    static const char off[] = "<alerts><alert id='a' path='/a'><meta_attributes id='m'><nvpair id='n' "
                              "name='enabled' value='false'/></meta_attributes></alert></alerts>";
    struct alert_event other = standby;
    struct calls calls = {0};

    other.name = "colour";
    tell(plain, &standby, &calls);
    tell(nodes, &failed, &calls);
    tell(named, &lost, &calls);
    tell(named, &other, &calls);
    tell(off, &lost, &calls);
    tell("<alerts><alert id='a' path='smtp'><recipient id='r' value='a@x'/></alert></alerts>", &lost, &calls);
    assert_int_equal(calls.count, 0);
    tell(nodes, &lost, &calls);
    tell(named, &standby, &calls);
    assert_int_equal(calls.count, 2);
    equal(calls.call[1], "CRM_alert_attribute_name", "standby");
    equal(calls.call[1], "CRM_alert_attribute_value", "on");
    free_calls(&calls);
}

/* --- batches --- */

static void add(struct batches *box, const struct alert_event *event, int64_t now)
{
    batches_add(box, "m", event, now, 0);
}

static void a_burst_is_one_batch_headed_by_its_first_failure(void **state)
{
    HF_CLEANUP(batches_clear) struct batches box = {0};
    struct batch *batch;

    add(&box, &standby, 0);
    add(&box, &lost, 1000);
    add(&box, &failed, 3000);
    assert_null(batches_take(&box, 3000 + BATCH_QUIET_MS - 1));
    batch = batches_take(&box, 3000 + BATCH_QUIET_MS);
    assert_string_equal(batch->events.headline, "Node n2 is now lost");
    assert_non_null(strstr(batch->events.lines.data, "00:00:00  monitor of web on n1: Not running\n"));
    assert_int_equal(batches_deadline(&box), INT64_MAX);
    batch_free(batch);
}

/* Takes the batch that is due, and returns its number of lines. */
static int lines_told(struct batches *box, int64_t now)
{
    struct batch *batch = batches_take(box, now);
    int lines = 0;

    if (batch == NULL)
        return 0;
    for (const char *c = batch->events.lines.data; *c != '\0'; c++)
        lines += *c == '\n';
    batch_free(batch);
    return lines;
}

static void a_storm_is_bounded_in_time_and_size(void **state)
{
    HF_CLEANUP(batches_clear) struct batches box = {0};

    for (int64_t now = 0; now < BATCH_COLLECT_MS; now += 10)
        add(&box, &lost, now);
    assert_int_equal(lines_told(&box, BATCH_COLLECT_MS), NOTICE_EVENTS_MAX);
}

static void a_failure_that_goes_on_is_told_once(void **state)
{
    enum { MINUTE = 60000, HOUR = 60 * MINUTE };
    struct alert_event start = failed, stop = failed, works = failed;
    struct batches *box = &(struct batches){0};
    int64_t now = 0;

    start.task = works.task = "start";
    start.rc = 1;
    stop.task = "stop";
    stop.rc = works.rc = 0;
    for (; now < 59 * MINUTE; now += MINUTE) {
        add(box, &start, now);
        add(box, &stop, now);
        assert_int_equal(lines_told(box, now + BATCH_QUIET_MS), now == 0 ? 2 : 0);
    }
    add(box, &start, HOUR);
    assert_int_equal(lines_told(box, HOUR + BATCH_QUIET_MS), 1);
    for (int i = 0; i < 3; i++) { /* and each time after it worked */
        now = HOUR + (i + 1) * MINUTE;
        add(box, &works, now);
        add(box, &start, now);
        assert_int_equal(lines_told(box, now + BATCH_QUIET_MS), 2);
    }
    batches_clear(box);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_recipient_is_told_with_its_own_settings),
        cmocka_unit_test(settings_follow_scores_and_references),
        cmocka_unit_test(an_agent_is_told_what_pacemaker_tells),
        cmocka_unit_test(a_selection_holds),
        cmocka_unit_test(a_burst_is_one_batch_headed_by_its_first_failure),
        cmocka_unit_test(a_storm_is_bounded_in_time_and_size),
        cmocka_unit_test(a_failure_that_goes_on_is_told_once),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
