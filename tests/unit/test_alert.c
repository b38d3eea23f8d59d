/* test_alert.c - unit tests of daemon/node/alert/alert.h and mailbox.h: recipients and the timing of mails.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/node/alert/mailbox.h"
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

static void tell(const char *alerts, const struct alert_event *event, bool here, struct calls *calls)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct alert_reader reader = {.applies = never, .take = take, .context = calls};

    assert_null(hf_xml_parse(alerts, strlen(alerts), "test", &document));
    reader.alerts = xmlDocGetRootElement(document);
    alert_calls(&reader, event, here);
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
        &failed, true, &calls);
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
    alert_calls(&reader, &failed, true);
    assert_int_equal(calls.count, 2);
    assert_int_equal(calls.call[0]->timeout_ms, 2000);
    equal(calls.call[1], "debug", "true");
    free_calls(&calls);
}

static void an_agent_is_told_what_pacemaker_tells(void **state)
{
    struct calls calls = {0};

    tell("<alerts><alert id='a' path='/a'/></alerts>", &failed, true, &calls);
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
    tell("<alerts><alert id='a' path='/a'/></alerts>", &lost, true, &calls);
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
    tell(plain, &standby, true, &calls);
    tell(nodes, &failed, true, &calls);
    tell(named, &lost, true, &calls);
    tell(named, &other, true, &calls);
    tell(off, &lost, true, &calls);
    tell(plain, &lost, false, &calls);
    assert_int_equal(calls.count, 0);
    tell(nodes, &lost, true, &calls);
    tell(named, &standby, true, &calls);
    assert_int_equal(calls.count, 2);
    equal(calls.call[1], "CRM_alert_attribute_name", "standby");
    equal(calls.call[1], "CRM_alert_attribute_value", "on");
    free_calls(&calls);
}

/* --- mails --- */

static const char mail[] =
    "<alerts><alert id='m' path='smtp'><instance_attributes id='i'><nvpair id='i1' name='server' "
    "value='mx:25&#10;bcc evil@example.com'/></instance_attributes><recipient id='r1' "
    "value='a@x'/><recipient id='r2' "
    "value='b@x'/></alert></alerts>";

static void add(struct mailbox *box, const struct alert_event *event, int64_t now)
{
    struct calls calls = {0};

    tell(mail, event, false, &calls);
    assert_int_equal(calls.count, 1);
    mailbox_add(box, calls.call[0], "12:00", "web", now);
    free_calls(&calls);
}

static void a_burst_is_one_mail(void **state)
{
    struct mailbox *box = mailbox_new();
    uint64_t number = 0;
    char *text;

    add(box, &lost, 1000);
    add(box, &failed, 3000);
    assert_int_equal(mailbox_deadline(box), 3000 + MAILBOX_QUIET_MS);
    assert_null(mailbox_due(box, 3000 + MAILBOX_QUIET_MS - 1, true, &number));
    text = mailbox_due(box, 3000 + MAILBOX_QUIET_MS, true, &number);
    assert_string_equal(text, "server mx:25 bcc evil@example.com\nto a@x\nto b@x\n"
                              "subject web: Node n2 is now lost (and 1 more)\n\n"
                              "12:00  Node n2 is now lost\n12:00  monitor of web on n1: Not running\n");
    free(text);
    assert_null(mailbox_due(box, 100000, true, &number));
    mailbox_free(box);
}

static void a_stream_of_events_does_not_hold_a_mail_up(void **state)
{
    struct mailbox *box = mailbox_new();
    uint64_t number = 0;

    for (int64_t now = 0; now < MAILBOX_COLLECT_MS; now += 1000)
        add(box, &lost, now);
    assert_int_equal(mailbox_deadline(box), MAILBOX_COLLECT_MS);
    free(mailbox_due(box, MAILBOX_COLLECT_MS, true, &number));
    assert_int_not_equal(number, 0);
    mailbox_free(box);
}

static void it_is_tried_again_and_given_up(void **state)
{
    struct mailbox *box = mailbox_new();
    uint64_t number = 0;
    int64_t now = 0;
    int tries = 0;
    char *text;

    add(box, &lost, 0);
    while ((now = mailbox_deadline(box)) != INT64_MAX) {
        /* The node that made the first attempt keeps retrying, even if it no longer coordinates. */
        text = mailbox_due(box, now, tries == 0, &number);
        assert_non_null(text);
        free(text);
        tries++;
        mailbox_result(box, number, MAILBOX_AGAIN, now);
        assert_true(now <= 2 * MAILBOX_KEEP_MS);
    }
    assert_in_range(tries, 5, 50);
    add(box, &lost, 0);
    free(mailbox_due(box, MAILBOX_QUIET_MS, true, &number));
    assert_false(mailbox_result(box, number, MAILBOX_REFUSED, MAILBOX_QUIET_MS));
    assert_int_equal(mailbox_deadline(box), INT64_MAX);
    mailbox_free(box);
}

static void only_the_coordinator_sends(void **state)
{
    struct mailbox *box = mailbox_new();
    uint64_t number = 0;

    add(box, &lost, 0);
    assert_null(mailbox_due(box, MAILBOX_QUIET_MS, false, &number));
    assert_int_equal(mailbox_deadline(box), INT64_MAX);
    mailbox_free(box);
}

static void a_storm_is_bounded(void **state)
{
    struct mailbox *box = mailbox_new();
    uint64_t number = 0;
    char *text;
    size_t lines = 0;

    for (int i = 0; i < 5000; i++)
        add(box, &lost, 0);
    text = mailbox_due(box, MAILBOX_QUIET_MS, true, &number);
    for (const char *c = text; *c != '\0'; c++)
        lines += *c == '\n';
    assert_true(lines < MAILBOX_LINES + 10);
    assert_non_null(strstr(text, "... and 4800 more events\n"));
    free(text);
    mailbox_free(box);
}

/* Marks the mail that is due as sent, and returns its number of lines. */
static int lines_told(struct mailbox *box, int64_t now)
{
    uint64_t number = 0;
    HF_CLEANUP(hf_freep) char *text = mailbox_due(box, now, true, &number);
    int lines = 0;

    if (text == NULL)
        return 0;
    for (const char *c = strstr(text, "\n\n") + 2; *c != '\0'; c++)
        lines += *c == '\n';
    mailbox_result(box, number, MAILBOX_SENT, now);
    return lines;
}

static void a_failure_that_goes_on_is_told_once(void **state)
{
    enum { MINUTE = 60000, HOUR = 60 * MINUTE };
    struct alert_event start = failed, stop = failed, works = failed;
    struct mailbox *box = mailbox_new();
    int64_t now = 0;

    start.task = works.task = "start";
    start.rc = 1;
    stop.task = "stop";
    stop.rc = works.rc = 0;
    for (; now < 59 * MINUTE; now += MINUTE) {
        add(box, &start, now);
        add(box, &stop, now);
        assert_int_equal(lines_told(box, now + MAILBOX_QUIET_MS), now == 0 ? 2 : 0);
    }
    add(box, &start, HOUR);
    assert_int_equal(lines_told(box, HOUR + MAILBOX_QUIET_MS), 1);
    for (int i = 0; i < 3; i++) { /* and each time after it worked */
        now = HOUR + (i + 1) * MINUTE;
        add(box, &works, now);
        add(box, &start, now);
        assert_int_equal(lines_told(box, now + MAILBOX_QUIET_MS), 2);
    }
    mailbox_free(box);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_recipient_is_told_with_its_own_settings),
        cmocka_unit_test(settings_follow_scores_and_references),
        cmocka_unit_test(an_agent_is_told_what_pacemaker_tells),
        cmocka_unit_test(a_selection_holds),
        cmocka_unit_test(a_burst_is_one_mail),
        cmocka_unit_test(a_stream_of_events_does_not_hold_a_mail_up),
        cmocka_unit_test(it_is_tried_again_and_given_up),
        cmocka_unit_test(only_the_coordinator_sends),
        cmocka_unit_test(a_storm_is_bounded),
        cmocka_unit_test(a_failure_that_goes_on_is_told_once),
    };

    hf_xml_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
