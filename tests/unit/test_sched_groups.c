/* test_sched_groups.c - where the scheduler promotes a sync group in states that last only for a moment, and
 * under unusual constraints.  tests/sim/groups.c has the scenarios of whole clusters. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "daemon/sched/sched.h"
#include "lib/buf.h"

#define PREFER_N1 "<rsc_location id='l' rsc='b-clone' role='Promoted' node='n1' score='100'/>"

static const char *const ids[] = {"a", "b"};

enum { PENDING = -1 };

/* The terms by which a node says that it has promoted a and b; 0 for unpromoted, or PENDING. */
struct side {
    int terms[2];
    const char *unfit; /* what its guard says of b, or NULL */
};

static void add_node(struct hf_buf *xml, int number, struct side side)
{
    hf_buf_printf(xml,
                  "<node_state id='%d' uname='n%d' in_ccm='true' crmd='online' join='member' "
                  "expected='member'><transient_attributes><instance_attributes id='t%d'>"
                  "<nvpair id='master-a' name='master-a' value='1000'/><nvpair id='master-b' name='master-b' "
                  "value='1000'/>",
                  number, number, number);
    if (side.unfit != NULL)
        hf_buf_printf(xml, "<nvpair id='holdfast-unfit-b' name='holdfast-unfit-b' value='%s'/>", side.unfit);
    hf_buf_puts(xml, "</instance_attributes></transient_attributes><lrm><lrm_resources>");
    for (int i = 0; i < 2; i++) {
        const char *task = side.terms[i] != 0 ? "promote" : "start";
        bool pending = side.terms[i] == PENDING;

        hf_buf_printf(xml,
                      "<lrm_resource id='%s' class='ocf' provider='holdfast' type='VIP'>"
                      "<lrm_rsc_op id='%s_last_0' operation_key='%s_%s_0' operation='%s' call-id='1' "
                      "transition-key='1:1:0:00000000-0000-0000-0000-000000000000' "
                      "rc-code='%d' op-status='%d' interval='0' lock-term='%d'/></lrm_resource>",
                      ids[i], ids[i], ids[i], task, task, pending ? 193 : 0, pending ? -1 : 0,
                      pending ? 0 : side.terms[i]);
    }
    hf_buf_puts(xml, "</lrm_resources></lrm></node_state>");
}

static xmlDoc *make_cib(const char *constraints, struct side n1, struct side n2)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    hf_buf_puts(
        &xml,
        "<cib have-quorum='1' dc-uuid='1'><configuration><crm_config>"
        "<cluster_property_set id='o'><nvpair id='stonith-enabled' name='stonith-enabled' value='false'/>"
        "</cluster_property_set></crm_config>"
        "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes><resources>");
    for (int i = 0; i < 2; i++)
        hf_buf_printf(&xml,
                      "<clone id='%s-clone'><meta_attributes id='m%d'>"
                      "<nvpair id='promotable' name='promotable' value='true'/></meta_attributes>"
                      "<primitive id='%s' class='ocf' provider='holdfast' type='VIP'>"
                      "<instance_attributes id='i%d'><nvpair id='sync_group' name='sync_group' value='g'/>"
                      "</instance_attributes></primitive></clone>",
                      ids[i], i, ids[i], i);
    hf_buf_printf(&xml,
                  "<primitive id='web' class='ocf' provider='heartbeat' type='Dummy'/></resources>"
                  "<constraints>%s</constraints></configuration><status>",
                  constraints);
    add_node(&xml, 1, n1);
    add_node(&xml, 2, n2);
    hf_buf_puts(&xml, "</status></cib>");
    return xmlReadMemory(hf_buf_text(&xml), (int)xml.length, NULL, NULL, 0);
}

static void expect_promoted(const char *node, const char *constraints, struct side n1, struct side n2)
{
    xmlDoc *cib = make_cib(constraints, n1, n2);
    const struct sched_promotion *list;
    struct sched_output *output;
    int count, promoted = 0;

    assert_null(sched_run(cib, &(struct sched_input){.now = 1, .under_way = true}, &output));
    list = sched_promotions(output, &count);
    for (int i = 0; i < count; i++) {
        assert_int_equal(list[i].promoted, strcmp(list[i].node, node) == 0);
        promoted += list[i].promoted;
    }
    assert_int_equal(promoted, 2);
    sched_output_free(output);
    xmlFreeDoc(cib);
}

static void a_former_owner_waits_until_it_has_reported_its_loss(void **state)
{
    expect_promoted("n2", PREFER_N1, (struct side){{1, 1}, NULL}, (struct side){{2, 2}, NULL});
    expect_promoted("n2", PREFER_N1, (struct side){{0, 1}, NULL}, (struct side){{2, 0}, NULL});
    expect_promoted("n1", PREFER_N1, (struct side){{0, 0}, NULL}, (struct side){{2, 2}, NULL});
}

static void only_a_faulty_owner_gives_way_to_a_pending_promotion(void **state)
{
    expect_promoted("n2", "", (struct side){{3, 3}, "poor x"}, (struct side){{PENDING, PENDING}, NULL});
    expect_promoted("n2", "", (struct side){{3, 3}, "poor x"}, (struct side){{0, PENDING}, NULL});
    expect_promoted("n2", PREFER_N1, (struct side){{PENDING, PENDING}, NULL}, (struct side){{3, 3}, NULL});
}

static void a_move_that_is_half_recorded_is_completed(void **state)
{
    expect_promoted("n2", "", (struct side){{0, 0}, NULL}, (struct side){{0, 2}, NULL});
    expect_promoted("n1", "", (struct side){{3, 0}, NULL}, (struct side){{0, 2}, NULL});
}

static void faults_count_before_scores(void **state)
{
    expect_promoted("n2", PREFER_N1, (struct side){{1, 1}, "poor:2 x"}, (struct side){{0, 0}, "poor y: 3"});
    expect_promoted("n1", "", (struct side){{1, 1}, "poor x"}, (struct side){{0, 0}, "poor y"});
    expect_promoted("n1", "", (struct side){{1, 1}, "poor:5 x"}, (struct side){{0, 0}, "no y"});
}

static void members_that_depend_on_each_other_stay_together(void **state)
{
    expect_promoted("n1",
                    PREFER_N1 "<rsc_colocation id='c' score='INFINITY' rsc='a-clone' with-rsc='b-clone'/>",
                    (struct side){{0, 0}, NULL}, (struct side){{2, 2}, NULL});
    expect_promoted("n2",
                    "<rsc_colocation id='c' score='INFINITY' rsc='web' with-rsc='a-clone' "
                    "with-rsc-role='Promoted'/>"
                    "<rsc_colocation id='d' score='INFINITY' rsc='b-clone' rsc-role='Promoted' "
                    "with-rsc='web'/>",
                    (struct side){{0, 0}, NULL}, (struct side){{2, 2}, NULL});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_former_owner_waits_until_it_has_reported_its_loss),
        cmocka_unit_test(only_a_faulty_owner_gives_way_to_a_pending_promotion),
        cmocka_unit_test(a_move_that_is_half_recorded_is_completed),
        cmocka_unit_test(faults_count_before_scores),
        cmocka_unit_test(members_that_depend_on_each_other_stay_together),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
