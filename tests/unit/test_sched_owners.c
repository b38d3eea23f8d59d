/* test_sched_owners.c - chooses the owner of a VIP in every combination of preferences and obstacles.
 *
 * The VIP, its service and its proxy run on n1.  Each choice says by itself where it keeps the service or the
 * proxy from working, so the right owner is known without the scheduler. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <libxml/parser.h>

#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/buf.h"
#include "lib/xml.h"

#define DUMMY(id) "<primitive id='" id "' class='ocf' provider='holdfast' type='Dummy'/>"
#define UNMANAGED(id)                                                                                        \
    "<primitive id='" id "' class='ocf' provider='holdfast' type='Dummy'><meta_attributes id='m" id "'>"     \
    "<nvpair id='u" id "' name='is-managed' value='false'/></meta_attributes></primitive>"
#define PROMOTABLE(id, type)                                                                                 \
    "<clone id='" id "s'><meta_attributes id='m" id "'><nvpair id='p" id                                     \
    "' name='promotable' value='true'/>"                                                                     \
    "</meta_attributes><primitive id='" id "' class='ocf' provider='holdfast' type='" type "'/></clone>"
#define VIP_CLONE PROMOTABLE("vip", "VIP")
#define OTHERS                                                                                               \
    "<clone id='proxies'><primitive id='proxy' class='ocf' provider='holdfast' type='haproxy'/></clone>"     \
    "<clone id='caches'>" DUMMY("cache") "</clone>" DUMMY("disk") PROMOTABLE("db", "Stateful")
#define AT(rsc, node, score)                                                                                 \
    "<rsc_location id='" rsc node score "' rsc='" rsc "' node='" node "' score='" score "'/>"
#define PREFERS(node, score)                                                                                 \
    "<rsc_location id='liked' rsc='vips' role='Promoted' node='" node "' score='" score "'/>"
#define WITH(rsc, other)                                                                                     \
    "<rsc_colocation id='" rsc other "' score='INFINITY' rsc='" rsc "' with-rsc='" other "'/>"
#define FOLLOWS(rsc)                                                                                         \
    "<rsc_colocation id='follows-" rsc "' score='INFINITY' rsc='" rsc                                        \
    "' with-rsc='vips' with-rsc-role='Promoted'/>"
#define WITH_PRIMARY(standby)                                                                                \
    "<rsc_colocation id='writes' score='INFINITY' rsc='shop' with-rsc='dbs' with-rsc-role='Promoted'/>"      \
    "<rsc_location id='reads' rsc='dbs' role='Promoted' node='" standby "' score='-INFINITY'/>"
#define APART "<rsc_colocation id='apart' score='-INFINITY' rsc='shop' with-rsc='disk'/>"
#define PROXIED                                                                                              \
    "<rsc_colocation id='proxied' score='1000' rsc='vips' rsc-role='Promoted' with-rsc='proxies'/>"
#define SAYS(name, value) "<nvpair id='" name "' name='" name "' value='" value "'/>"
#define FAILED(rsc) SAYS("fail-count-" rsc "#start_0", "INFINITY")
#define PROXY_DOWN SAYS(HISTORY_CONDITION "proxy", "down 0 0 0 0 0")
#define MOVED SAYS(HISTORY_PLACED "vip", "1")
#define STICKY(score) SAYS("resource-stickiness", score)

enum { N1 = 1, N2 = 2, CHOICES_MAX = 12 };

struct choice {
    const char *name; /* NULL after the last one */
    const char *resources, *constraints, *defaults, *says[2];
    unsigned lacks_service, lacks_need, lacks_proxy; /* on these nodes */
    bool is_order;                                   /* an administrator has moved the VIP to n2 */
    bool is_group;  /* its other member cannot run without the service's needs either */
    bool is_pinned; /* another service of the VIP works, and cannot leave n1 */
};

static const struct choice choices[][CHOICES_MAX] = {
    {
        {.name = "direct",
         .resources = VIP_CLONE DUMMY("mid") DUMMY("shop") OTHERS,
         .constraints = FOLLOWS("shop")},
        {.name = "VIP last",
         .resources = OTHERS DUMMY("shop") DUMMY("mid") VIP_CLONE,
         .constraints = FOLLOWS("shop")},
        {.name = "chain",
         .resources = VIP_CLONE DUMMY("mid") DUMMY("shop") OTHERS,
         .constraints = FOLLOWS("mid") WITH("shop", "mid")},
        {.name = "group",
         .resources = VIP_CLONE "<group id='g'>" DUMMY("mid") DUMMY("shop") "</group>" OTHERS,
         .constraints = FOLLOWS("g"),
         .is_group = true},
        {.name = "unmanaged neighbour",
         .resources = VIP_CLONE UNMANAGED("mid") DUMMY("shop") OTHERS,
         .constraints = FOLLOWS("mid") FOLLOWS("shop"),
         .is_pinned = true},
    },
    {
        {.name = "no preference"},
        {.name = "n1 preferred", .constraints = PREFERS("n1", "INFINITY")},
        {.name = "n2 preferred", .constraints = PREFERS("n2", "5000")},
        {.name = "n2 demanded", .constraints = PREFERS("n2", "INFINITY")},
        {.name = "n1 disliked", .constraints = PREFERS("n1", "-5000")},
        {.name = "service dislikes n2", .constraints = AT("shop", "n2", "-5000")},
        {.name = "moved to n1", .says = {MOVED}},
        {.name = "moved to n2", .says = {NULL, MOVED}, .is_order = true},
        {.name = "service prefers n1", .constraints = AT("shop", "n1", "INFINITY")},
        {.name = "service prefers n2", .constraints = AT("shop", "n2", "5000")},
    },
    {
        {.name = "not sticky"},
        {.name = "sticky", .defaults = STICKY("INFINITY")},
    },
    {
        {.name = "works on n1"},
        {.name = "banned from n1", .constraints = AT("shop", "n1", "-INFINITY"), .lacks_service = N1},
        {.name = "failed on n1", .says = {FAILED("shop")}, .lacks_service = N1},
    },
    {
        {.name = "works on n2"},
        {.name = "banned from n2", .constraints = AT("shop", "n2", "-INFINITY"), .lacks_service = N2},
        {.name = "failed on n2", .says = {NULL, FAILED("shop")}, .lacks_service = N2},
    },
    {
        {.name = "needs nothing"},
        {.name = "disk on n1",
         .constraints = WITH("shop", "disk") AT("disk", "n2", "-INFINITY"),
         .lacks_need = N2},
        {.name = "disk failed on n1",
         .constraints = WITH("shop", "disk"),
         .says = {FAILED("disk")},
         .lacks_need = N1},
        {.name = "apart from the disk", .constraints = APART AT("disk", "n1", "-INFINITY"), .lacks_need = N2},
        {.name = "primary on n1", .constraints = WITH_PRIMARY("n2"), .lacks_need = N2},
        {.name = "primary on n2", .constraints = WITH_PRIMARY("n1"), .lacks_need = N1},
        {.name = "cache failed on n1",
         .constraints = WITH("shop", "caches"),
         .says = {FAILED("cache")},
         .lacks_need = N1},
        {.name = "cache banned from n2",
         .constraints = WITH("shop", "caches") AT("caches", "n2", "-INFINITY"),
         .lacks_need = N2},
    },
    {
        {.name = "no proxy"},
        {.name = "proxy", .constraints = PROXIED},
        {.name = "proxy down on n1", .constraints = PROXIED, .says = {PROXY_DOWN}, .lacks_proxy = N1},
        {.name = "proxy down on n2", .constraints = PROXIED, .says = {NULL, PROXY_DOWN}, .lacks_proxy = N2},
    },
};

struct cluster {
    struct hf_buf name, resources, constraints, defaults, says[2];
    unsigned lacks_service, lacks_need, lacks_proxy;
    bool is_order, is_group, is_pinned;
};

static void cluster_clear(struct cluster *cluster)
{
    struct hf_buf *texts[] = {&cluster->name,     &cluster->resources, &cluster->constraints,
                              &cluster->defaults, &cluster->says[0],   &cluster->says[1]};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        hf_buf_free(texts[i]);
}

static void append(struct hf_buf *text, const char *part)
{
    hf_buf_puts(text, part != NULL ? part : "");
}

/* Returns false if the number is beyond the last combination. */
static bool cluster_choose(struct cluster *cluster, size_t number)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(choices); i++) {
        const struct choice *choice;
        size_t count = 1;

        while (choices[i][count].name != NULL)
            count++;
        choice = &choices[i][number % count];
        number /= count;
        hf_buf_printf(&cluster->name, "%s; ", choice->name);
        append(&cluster->resources, choice->resources);
        append(&cluster->constraints, choice->constraints);
        append(&cluster->defaults, choice->defaults);
        append(&cluster->says[0], choice->says[0]);
        append(&cluster->says[1], choice->says[1]);
        cluster->lacks_service |= choice->lacks_service | choice->lacks_need;
        cluster->lacks_need |= choice->lacks_need;
        cluster->is_pinned |= choice->is_pinned;
        cluster->is_group |= choice->is_group;
        cluster->lacks_proxy |= choice->lacks_proxy;
        cluster->is_order |= choice->is_order;
    }
    return number == 0;
}

static void add_history(struct hf_buf *xml, const char *id, const char *type, const char *task, int term)
{
    hf_buf_printf(xml,
                  "<lrm_resource id='%s' class='ocf' provider='holdfast' type='%s'>"
                  "<lrm_rsc_op id='%s_last_0' operation_key='%s_%s_0' operation='%s' call-id='1' "
                  "transition-key='1:1:0:00000000-0000-0000-0000-000000000000' "
                  "rc-code='0' op-status='0' interval='0' lock-term='%d'/></lrm_resource>",
                  id, type, id, id, task, task, term);
}

static void add_node(struct hf_buf *xml, int number, const char *says)
{
    static const char *const services[] = {"shop", "mid", "disk"};

    hf_buf_printf(xml,
                  "<node_state id='%d' uname='n%d' in_ccm='true' crmd='online' join='member' "
                  "expected='member'><transient_attributes><instance_attributes "
                  "id='t%d'>%s%s</instance_attributes></transient_attributes><lrm><lrm_resources>",
                  number, number, number, SAYS("master-vip", "1000") SAYS("master-db", "100"), says);
    add_history(xml, "vip", "VIP", number == 1 ? "promote" : "start", number == 1);
    add_history(xml, "proxy", "haproxy", "start", 0);
    add_history(xml, "db", "Stateful", number == 1 ? "promote" : "start", 0);
    add_history(xml, "cache", "Dummy", "start", 0);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(services); i++)
        add_history(xml, services[i], "Dummy", number == 1 ? "start" : "stop", 0);
    hf_buf_puts(xml, "</lrm_resources></lrm></node_state>");
}

static xmlDoc *make_cib(const struct cluster *cluster)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    hf_buf_printf(&xml,
                  "<cib have-quorum='1' dc-uuid='1'><configuration><crm_config><cluster_property_set id='o'>"
                  "<nvpair id='s' name='stonith-enabled' value='false'/></cluster_property_set></crm_config>"
                  "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>"
                  "<resources>%s</resources><constraints>%s</constraints>"
                  "<rsc_defaults><meta_attributes id='d'>%s</meta_attributes></rsc_defaults>"
                  "</configuration><status>",
                  hf_buf_text(&cluster->resources), hf_buf_text(&cluster->constraints),
                  hf_buf_text(&cluster->defaults));
    add_node(&xml, 1, hf_buf_text(&cluster->says[0]));
    add_node(&xml, 2, hf_buf_text(&cluster->says[1]));
    hf_buf_puts(&xml, "</status></cib>");
    return xmlReadMemory(hf_buf_text(&xml), (int)xml.length, NULL, NULL, 0);
}

/* Returns N1, N2, or 0 for none. */
static unsigned planned_owner(struct sched_output *output)
{
    int count;
    const struct sched_promotion *list = sched_promotions(output, &count);

    for (int i = 0; i < count; i++)
        if (list[i].promoted && strcmp(list[i].resource, "vip") == 0)
            return strcmp(list[i].node, "n1") == 0 ? N1 : N2;
    return 0;
}

static bool stops_service(struct sched_output *output)
{
    int count;
    const struct sched_change *changes = sched_changes(output, &count);

    for (int i = 0; i < count; i++)
        if (strcmp(changes[i].what, "Stop") == 0 && strcmp(changes[i].resource, "shop") == 0)
            return true;
    return false;
}

static int lack(const struct cluster *cluster, unsigned node)
{
    return ((cluster->lacks_service & node) != 0) + ((cluster->lacks_proxy & node) != 0) +
           (cluster->is_group && (cluster->lacks_need & node));
}

/* Returns what is wrong with the plan, or NULL. */
static const char *judge(const struct cluster *cluster, struct sched_output *output)
{
    unsigned owner = planned_owner(output);

    if (owner == 0)
        return "the VIP has no owner";
    if (cluster->is_pinned && lack(cluster, N1) > 0 && !cluster->is_order)
        return owner == N2 ? "the VIP leaves a service that works" : NULL;
    if (lack(cluster, owner) > lack(cluster, owner == N1 ? N2 : N1))
        return "the other node would do better";
    if (owner == N2 && lack(cluster, N2) > 0 && lack(cluster, N2) == lack(cluster, N1) && !cluster->is_order)
        return "the VIP moves without gain";
    return !(cluster->lacks_service & owner) && stops_service(output) ? "the service is stopped" : NULL;
}

static void health_beats_preference(void **state)
{
    int wrong = 0;

    for (size_t number = 0;; number++) {
        HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        struct sched_output *output;
        const char *fault;

        if (!cluster_choose(&cluster, number))
            break;
        cib = make_cib(&cluster);
        assert_null(sched_run(cib, &(struct sched_input){.now = 100, .probes_first = true}, &output));
        fault = judge(&cluster, output);
        if (fault != NULL)
            print_error("%s%s\n", hf_buf_text(&cluster.name), fault);
        wrong += fault != NULL;
        sched_output_free(output);
    }
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(health_beats_preference)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
