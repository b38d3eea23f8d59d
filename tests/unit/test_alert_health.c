/* test_alert_health.c - tests when a change of health is reported, what the notice says, and its retries. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/node/alert/health.h"
#include "daemon/node/alert/outbox.h"
#include "lib/secret.h"

static struct findings healthy, degraded, down;
static const struct notice_events no_events;

static int make_findings(void **state)
{
    findings_add(&degraded, FINDING_NODE_OFFLINE, SEVERITY_DEGRADED, "b", "b", "node b is offline");
    finding_set_remedy(findings_add(&down, FINDING_NO_QUORUM, SEVERITY_DOWN, "", NULL, "no quorum"),
                       "start b");
    findings_add(&down, FINDING_VIP_NOT_SERVED, SEVERITY_DOWN, "vip", NULL, "192.0.2.10 is not served")
        ->cause = FINDING_NO_QUORUM;
    return 0;
}

static int free_findings(void **state)
{
    findings_clear(&degraded);
    findings_clear(&down);
    return 0;
}

/* Observes the findings every second, and returns how often they were reported. */
static int hold(struct health *health, const struct findings *findings, int64_t *now, int seconds)
{
    int reports = 0;

    for (int i = 0; i < seconds; i++, *now += 1000) {
        health_observe(health, findings, *now);
        if (health_due(health) <= *now) {
            health_commit(health, *now);
            reports++;
        }
    }
    return reports;
}

static void only_lasting_changes_are_reported(void **state)
{
    HF_CLEANUP(health_clear) struct health health = {0};
    HF_CLEANUP(findings_clear) struct findings reworded = {0};
    int64_t now = 0;

    findings_add(&reworded, FINDING_NODE_OFFLINE, SEVERITY_DEGRADED, "b", "b",
                 "b has been offline for 1 min");
    findings_add(&reworded, FINDING_RESOURCE_DISABLED, SEVERITY_INFO, "db", NULL, "db is disabled");
    assert_int_equal(hold(&health, &down, &now, 2), 0);
    assert_int_equal(hold(&health, &healthy, &now, 60), 0);
    assert_int_equal(hold(&health, &degraded, &now, 60), 1);
    assert_int_equal(hold(&health, &reworded, &now, 60), 0);
    assert_int_equal(hold(&health, &healthy, &now, 60), 1);
}

static void changing_findings_do_not_hide_an_outage(void **state)
{
    HF_CLEANUP(health_clear) struct health health = {0};
    int64_t now = 0;
    int reports = 0;

    while (now <= HEALTH_LATEST_MS)
        reports += hold(&health, now % 2000 == 0 ? &down : &degraded, &now, 1);
    assert_int_equal(reports, 1);
}

static void an_outage_lasts_until_the_start_has_ended(void **state)
{
    HF_CLEANUP(health_clear) struct health health = {0};
    HF_CLEANUP(findings_clear) struct findings starting = {0};
    int64_t now = 0;

    findings_add(&starting, FINDING_RESOURCE_STARTING, SEVERITY_INFO, "db", NULL, "db is starting");
    assert_int_equal(hold(&health, &down, &now, 60), 1);
    assert_int_equal(hold(&health, &starting, &now, 60), 0);
    assert_int_equal(hold(&health, &healthy, &now, 60), 1);
    /* A node returns, and a resource moves back to it. */
    assert_int_equal(hold(&health, &degraded, &now, 60), 1);
    assert_int_equal(hold(&health, &starting, &now, 60), 0);
    assert_int_equal(hold(&health, &healthy, &now, 60), 1);
}

static void flapping_is_bounded(void **state)
{
    HF_CLEANUP(health_clear) struct health health = {0};
    int64_t now = 0;
    int reports = 0;

    while (now < HEALTH_FLAP_WINDOW_MS / 2) {
        reports += hold(&health, &down, &now, 5);
        assert_int_equal(findings_verdict(&health.reported.findings), VERDICT_DOWN);
        reports += hold(&health, &healthy, &now, 5);
    }
    assert_int_equal(reports, 2 * HEALTH_FLAPS - 1);
    assert_int_equal(hold(&health, &healthy, &now, 60), 1);
    assert_int_equal(hold(&health, &down, &now, 5), 1);
}

static void a_stored_record_is_continued(void **state)
{
    static const char stored[] = "1\t1798353000001\tpending\nno-quorum\tdown\t\t\t\tno quorum\n"
                                 "vip-not-served\tdown\tvip\t\tno-quorum\t192.0.2.10 is not served";
    HF_CLEANUP(health_clear) struct health health = {0};
    HF_CLEANUP(hf_freep) char *text = NULL;
    int64_t now = 0;

    assert_false(health_adopt(&health, ""));
    assert_false(health_adopt(&health, "2\t5\tpending"));
    assert_true(health_adopt(&health, stored));
    assert_false(health_adopt(&health, "1\t1798352000002\tdelivered"));
    text = health_encode(&health.reported);
    assert_string_equal(text, stored);
    assert_int_equal(hold(&health, &down, &now, 60), 0);
    assert_int_equal(hold(&health, &healthy, &now, 60), 1);
}

/* --- notices --- */

static struct notice *notice_of(const char *cluster, const struct findings *before,
                                const struct findings *after)
{
    return notice_new(&(struct notice_input){.cluster = cluster,
                                             .node = "a",
                                             .utc_offset = 3600,
                                             .findings = after,
                                             .before = before,
                                             .events = &no_events});
}

static void the_loss_of_a_node_resolves_none_of_its_problems(void **state)
{
    struct findings before = {0}, now = {0};
    const struct finding *problem =
        findings_add(&before, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "corosync", "b", "hung");

    assert_true(findings_resolve(&now, problem));
    findings_add(&now, FINDING_NODE_OFFLINE, SEVERITY_DEGRADED, "b", "b", "offline");
    assert_false(findings_resolve(&now, problem));
    findings_clear(&now);
    findings_add(&now, FINDING_NO_QUORUM, SEVERITY_DOWN, "", NULL, "no quorum");
    assert_false(findings_resolve(&now, problem));
    findings_clear(&before);
    findings_clear(&now);
}

static void a_failed_check_is_not_resolved_by_the_stop_of_its_resource(void **state)
{
    struct findings before = {0}, now = {0};
    const struct finding *check =
        findings_add(&before, FINDING_RESOURCE_STOPPED, SEVERITY_DOWN, "shop", "a", "its check fails");

    findings_add(&now, FINDING_RESOURCE_BARRED, SEVERITY_DEGRADED, "shop", "a", "it runs elsewhere");
    assert_true(findings_resolve(&now, check));
    findings_add(&now, FINDING_RESOURCE_STOPPED, SEVERITY_DOWN, "shop", NULL, "it is stopped");
    assert_false(findings_resolve(&now, check));
    findings_clear(&before);
    findings_clear(&now);
}

static void a_notice_has_the_cause_and_the_remedy(void **state)
{
    struct notice *notice = notice_of("web", &degraded, &down);

    assert_string_equal(notice->subject, "[web] DOWN: there is no quorum, and 192.0.2.10 is not served");
    assert_string_equal(notice->body, "Problems:\n- down (new): no quorum\n  hint: start b\n"
                                      "- down (new): 192.0.2.10 is not served\n\n"
                                      "Resolved:\n- node b is offline\n\n"
                                      "Reported by node a at 1970-01-01 01:00:00 +0100.\n");
    notice_release(notice);
    notice = notice_of("web", &down, &degraded);
    assert_string_equal(notice->subject, "[web] DEGRADED: service is restored, but node b is offline");
    notice_release(notice);
}

static void a_node_without_quorum_reports_no_recovery(void **state)
{
    HF_CLEANUP(findings_clear) struct findings elsewhere = {0};
    struct notice *notice;

    findings_add(&elsewhere, FINDING_QUORUM_ELSEWHERE, SEVERITY_DEGRADED, "", NULL, "b holds the lock");
    notice = notice_of("web", &down, &elsewhere);
    assert_string_equal(notice->subject, "[web] DEGRADED: b holds the lock");
    notice_release(notice);
}

static void a_subject_omits_why_a_vip_is_not_served(void **state)
{
    static const char stored[] =
        "1\t7\tpending\nno-quorum\tdown\t\t\t\tno quorum\n"
        "vip-not-served\tdown\tvip\t\t\t192.0.2.10 is not served: a is in standby\t24";
    HF_CLEANUP(health_clear) struct health adopted = {0}, health = {0};
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct notice *notice;

    assert_true(health_adopt(&adopted, stored));
    text = health_encode(&adopted.reported);
    assert_string_equal(text, stored);
    health_observe(&health, &adopted.reported.findings, 0);
    notice = notice_of("web", &healthy, &health.current);
    assert_string_equal(notice->subject, "[web] DOWN: there is no quorum, and 192.0.2.10 is not served");
    notice_release(notice);
}

static void text_stays_text_in_templates(void **state)
{
    struct notice *notice = notice_of("<!here>\"{{text}}\n", &down, &healthy);
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};

    notice_render(&out, notice, "{\"c\":\"{{cluster}} is {{verdict}}\"}");
    assert_string_equal(out.data, "{\"c\":\"<!here>\\\"{{text}}\\n is healthy\"}");
    notice_render(&out, notice, "Slack");
    assert_non_null(strstr(out.data, "{\"text\":\"[&lt;!here&gt;\\\"{{text}} ] HEALTHY: "));
    notice_release(notice);
}

static void webhook_urls_are_masked(void **state)
{
    static const char *const cases[][2] = {
        {"alert a webhook to https://h/T0/x to { \"http://u@h:81?k\" }",
         "alert a webhook to https://h/****** to { \"http://******@h:81?******\" }"},
        {"<alert path=\"webhook\">\n<recipient id=\"r\" value=\"https://u:p/q@h/x\"/>",
         "<alert path=\"webhook\">\n<recipient id=\"r\" value=\"https://******\"/>"},
        {"a request to http://h/health", "a request to http://h/health"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(cases[i][0]);

        assert_string_equal(masked, cases[i][1]);
    }
}

/* --- retries --- */

static void only_the_refused_recipient_is_retried(void **state)
{
    HF_CLEANUP(outbox_clear) struct outbox box = {0};
    struct notice *notice = notice_of("web", &healthy, &down);
    int good = 0, busy = 0;

    outbox_add(&box, "m", "good", notice, 0);
    outbox_add(&box, "m", "good", notice, 0);
    outbox_add(&box, "m", "busy", notice, 0);
    for (int64_t now = 0; now < OUTBOX_KEEP_MS; now = outbox_deadline(&box)) {
        struct outbox_queue *queue = outbox_due(&box, now);
        bool accepted = strcmp(queue->recipient, "good") == 0;

        good += accepted;
        busy += !accepted;
        outbox_result(queue, accepted ? OUTBOX_SENT : OUTBOX_AGAIN, "450", now);
        assert_int_equal(queue->problem != NULL, !accepted && busy >= OUTBOX_FAILING_ATTEMPTS);
    }
    assert_int_equal(good, 1);
    assert_in_range(busy, 60, 70);
    outbox_result(outbox_due(&box, outbox_deadline(&box)), OUTBOX_SENT, NULL, 0);
    assert_null(outbox_find(&box, "m", "busy")->problem);
    assert_false(outbox_holds(&box, NOTICE_HEALTH));
    notice_release(notice);
}

static void a_queue_is_ordered_and_keeps_the_latest_notice(void **state)
{
    HF_CLEANUP(outbox_clear) struct outbox box = {0};
    struct outbox_queue *queue;

    for (int i = 0; i <= 1000; i++) {
        struct notice *notice = notice_of("web", &degraded, i < 1000 ? &down : &healthy);

        outbox_add(&box, "m", "a", notice, 0);
        notice_release(notice);
    }
    queue = outbox_due(&box, 0);
    assert_int_equal(queue->waiting[0].notice->verdict, VERDICT_DOWN);
    assert_null(outbox_due(&box, 0));
    outbox_result(queue, OUTBOX_REFUSED, "550", 0);
    assert_string_equal(queue->problem, "550");
    assert_int_equal(outbox_due(&box, OUTBOX_KEEP_MS + 1)->waiting[0].notice->verdict, VERDICT_HEALTHY);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_lasting_changes_are_reported),
        cmocka_unit_test(changing_findings_do_not_hide_an_outage),
        cmocka_unit_test(an_outage_lasts_until_the_start_has_ended),
        cmocka_unit_test(flapping_is_bounded),
        cmocka_unit_test(a_stored_record_is_continued),
        cmocka_unit_test(the_loss_of_a_node_resolves_none_of_its_problems),
        cmocka_unit_test(a_failed_check_is_not_resolved_by_the_stop_of_its_resource),
        cmocka_unit_test(a_notice_has_the_cause_and_the_remedy),
        cmocka_unit_test(a_node_without_quorum_reports_no_recovery),
        cmocka_unit_test(a_subject_omits_why_a_vip_is_not_served),
        cmocka_unit_test(text_stays_text_in_templates),
        cmocka_unit_test(webhook_urls_are_masked),
        cmocka_unit_test(only_the_refused_recipient_is_retried),
        cmocka_unit_test(a_queue_is_ordered_and_keeps_the_latest_notice),
    };

    return cmocka_run_group_tests(tests, make_findings, free_findings);
}
