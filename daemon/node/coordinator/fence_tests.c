/* fence_tests.c - schedules the coordinator's fencing tests (fence/test.h) and reports their results.
 *
 * One test runs at a time, and an operator's test precedes a scheduled one.  Its agents are called as for
 * real fencing, so members of version 0.1.0 can run them too.  Real fencing cancels a test, because many
 * devices accept only one session.  A failure is published as a problem of the coordinator (problems.c),
 * under the name of the affected node. */
#include "daemon/node/coordinator/private.h"
#include "fence/test.h"

enum {
    AFTER_CHANGE_MS = 5000,         /* changes come in bursts */
    AFTER_MEMBERS_MS = 60 * 1000,   /* and so do the restarts of an upgrade */
    AFTER_FAILURE_MS = 3600 * 1000, /* no sooner: boards lock an account after a few wrong passwords */
    DAY_MS = 24 * 3600 * 1000,
};

/* Marks the run ids of tests.  The shell keeps only 32 bits of an id. */
#define TEST_RUN (UINT64_C(1) << 31)

struct wish {
    struct wish *next;
    struct waiter waiter;
    char *subject;
};

struct fence_tests {
    struct wish *wishes;     /* operators' requests, oldest first */
    struct fence_test *test; /* under way, or NULL */
    char *subject;           /* of the running test */
    int64_t began;           /* ms */
    uint64_t runs;
    int64_t due;             /* ms: the next test of everything */
    int64_t look_at;         /* ms: when to check whether the fencing configuration changed */
    struct hf_buf described; /* the configuration at the last check; empty: not checked yet */
    struct hf_buf problems;  /* errors in that configuration */
    bool watched;            /* it enables fencing and has devices */
};

struct fence_tests *fence_tests_new(void)
{
    struct fence_tests *tests = hf_calloc(1, sizeof(*tests));

    tests->due = tests->look_at = INT64_MAX;
    return tests;
}

static void drop_wish(struct wish **at)
{
    struct wish *wish = *at;

    *at = wish->next;
    free(wish->subject);
    free(wish);
}

void fence_tests_free(struct fence_tests *tests)
{
    while (tests->wishes != NULL)
        drop_wish(&tests->wishes);
    fence_test_free(tests->test);
    free(tests->subject);
    hf_buf_free(&tests->described);
    hf_buf_free(&tests->problems);
    free(tests);
}

static void no_later(int64_t *when, int64_t at)
{
    if (at < *when)
        *when = at;
}

/* Answers all requests for this subject, or all requests if it is NULL. */
static void answer(struct node *node, const char *subject, enum hf_error_kind kind, const char *text)
{
    for (struct wish **at = &node->coordinator->fence_tests->wishes; *at != NULL;) {
        if (subject != NULL && strcmp((*at)->subject, subject) != 0) {
            at = &(*at)->next;
            continue;
        }
        node_send(node, &(struct node_message){.kind = NODE_MESSAGE_SETTLED,
                                               .to = (*at)->waiter.from,
                                               .ticket = (*at)->waiter.ticket,
                                               .rc = (int32_t)kind,
                                               .text = (char *)text});
        drop_wish(at);
    }
}

/* The cancelled test stays requested or due. */
static void cancel(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    struct fence_update order;

    while (tests->test != NULL && fence_test_cancel(tests->test, &order))
        fencing_order(node, &order);
    fence_test_free(HF_STEAL(tests->test));
}

/* --- starting a test --- */

/* Schedules a test if the fencing configuration has changed. */
static void look(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    HF_CLEANUP(hf_freep) char *before = hf_buf_take(&tests->described);
    struct fence_config *config;

    hf_buf_reset(&tests->problems);
    config = fencing_read_config(node, &tests->problems);
    fence_config_describe(config, &tests->described);
    hf_buf_puts(&tests->described, hf_buf_text(&tests->problems));
    tests->watched = config->enabled &&
                     (config->n_devices > 0 || config->watchdog_timeout_ms > 0 || tests->problems.length > 0);
    tests->look_at = INT64_MAX;
    fence_config_free(config);
    if (strcmp(before, hf_buf_text(&tests->described)) == 0)
        return;
    cancel(node);
    tests->due = node->now;
    if (!tests->watched)
        problems_end_all(node, NODE_FENCE_TROUBLE);
}

static struct fence_test_node describe_node(struct node *node, uint32_t id)
{
    return (struct fence_test_node){.name = node_name(node, id),
                                    .member = node_is_member(node, id),
                                    .running = node_is_heard(node, id),
                                    .watchdog = selffence_reset_ms(node, id) >= 0};
}

static void begin(struct node *node, const char *subject)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    size_t count;
    const cib_member *senior = cib_replica_members(node->replica, &count);
    HF_CLEANUP(hf_freep) struct fence_test_node *nodes = hf_calloc(1 + count + node->n_names, sizeof(*nodes));
    struct fence_test_spec spec = {
        .config = fencing_read_config(node, NULL), .nodes = nodes, .subject = subject};
    struct hf_error *error;

    nodes[spec.n_nodes++] = describe_node(node, node->self);
    for (size_t i = 0; i < count; i++) {
        uint32_t id = cib_member_node(senior[i]);

        if (id != node->self && node_is_member(node, id) && node_id_by_name(node, node_name(node, id)) == id)
            nodes[spec.n_nodes++] = describe_node(node, id);
    }
    for (size_t i = 0; i < node->n_names; i++)
        if (!node_is_member(node, node->names[i].id))
            nodes[spec.n_nodes++] = describe_node(node, node->names[i].id);
    free(tests->subject);
    tests->subject = hf_strdup(subject);
    tests->began = node->now;
    error = fence_test_new(&spec, &tests->test);
    if (error != NULL)
        answer(node, tests->subject, hf_error_kind(error), hf_error_text(error));
    hf_error_free(error);
}

/* --- finishing a test --- */

static void add_notes(const struct node *node, xmlNode *report)
{
    HF_CLEANUP(hf_freep) char *problems = hf_strdup(hf_buf_text(&node->coordinator->fence_tests->problems));

    for (char *rest = problems; rest != NULL && *rest != '\0';)
        hf_xml_set(hf_xml_add(report, "note"), "text", strsep(&rest, "\n"));
    if (!node_fencing_enabled(node))
        hf_xml_set(hf_xml_add(report, "note"), "text", "stonith-enabled is false: a lost node is not fenced");
    if (!cib_replica_quorate(node->replica)) {
        hf_xml_set(hf_xml_add(report, "note"), "text", "this partition has no quorum: it may not fence");
        hf_xml_set(report, "passed", "false");
    }
}

static void publish(struct node *node, const xmlNode *report)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    bool passed = strcmp(hf_xml_get_or(report, "passed", ""), "true") == 0;

    if (hf_xml_get(hf_xml_child(report, "node"), "fenceable") == NULL) {
        if (!passed || problems_any(node, NODE_FENCE_TROUBLE))
            tests->due = node->now; /* one device was tested; a verdict on nodes needs all of them */
        return;
    }
    if (*tests->subject == '\0') {
        problems_end_all(node, NODE_FENCE_TROUBLE);
        tests->due = node->now + DAY_MS;
        if (passed)
            node_log(node, LOG_INFO, "fence test: every node can be fenced");
    }
    HF_XML_EACH (each, report, "node") {
        const char *name = hf_xml_get_or(each, "name", ""), *trouble = hf_xml_get(each, "trouble");
        HF_CLEANUP(hf_freep) char *key = hf_asprintf(NODE_FENCE_TROUBLE "%s", name);

        problems_set(node, key, trouble);
        if (trouble != NULL)
            node_log(node, LOG_ERR, "fence test: %s %s", name, trouble);
    }
    if (!passed)
        no_later(&tests->due, node->now + AFTER_FAILURE_MS);
}

static void finish(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    HF_CLEANUP(hf_xml_node_freep) xmlNode *report = fence_test_report(tests->test);
    HF_CLEANUP(hf_freep) char *text = NULL;

    fence_test_free(HF_STEAL(tests->test));
    if (tests->watched)
        publish(node, report);
    if (executor_is_published(node))
        problems_publish(node); /* before the answer, so that the operator's next `status' agrees with it */
    add_notes(node, report);
    hf_xml_setf(report, "ms", "%" PRId64, node->now - tests->began);
    text = hf_xml_text(report, false);
    answer(node, tests->subject, HF_OK, text);
}

/* --- events --- */

void fence_tests_asked(struct node *node, uint32_t from, const struct node_message *message)
{
    struct wish **at = &node->coordinator->fence_tests->wishes;

    if (*at == NULL)
        cancel(node); /* the running test may predate the operator's repair */
    for (; *at != NULL; at = &(*at)->next)
        if ((*at)->waiter.from == from && (*at)->waiter.ticket == message->ticket)
            return;
    *at = hf_calloc(1, sizeof(**at));
    **at = (struct wish){.waiter = {from, message->ticket}, .subject = hf_strdup(message->text)};
    node->coordinator->fence_tests->look_at = node->now;
}

void fence_tests_configured(struct node *node)
{
    no_later(&node->coordinator->fence_tests->look_at, node->now + AFTER_CHANGE_MS);
}

void fence_tests_take_over(struct node *node)
{
    cancel(node);
    node->coordinator->fence_tests->look_at = node->now + AFTER_CHANGE_MS; /* also if it was due earlier */
    no_later(&node->coordinator->fence_tests->due, node->now + AFTER_MEMBERS_MS);
}

void fence_tests_yield(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;

    cancel(node);
    answer(node, NULL, HF_REFUSED,
           "a node is being fenced, which takes priority\nhint: see 'holdfast fence history'");
    if (tests->due < node->now + AFTER_CHANGE_MS)
        tests->due = node->now + AFTER_CHANGE_MS;
}

bool fence_tests_result(struct node *node, const struct fence_event *result)
{
    if (node->coordinator->fence_tests->test != NULL)
        fence_test_result(node->coordinator->fence_tests->test, result);
    return (result->run & TEST_RUN) != 0;
}

/* Requests are repeated once there is a coordinator again.  Another coordinator runs its own tests. */
static void stand_down(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;

    cancel(node);
    while (tests->wishes != NULL)
        drop_wish(&tests->wishes);
    if (cib_member_node(node->dc) != node->self && tests->described.length > 0) {
        problems_end_all(node, NODE_FENCE_TROUBLE);
        hf_buf_free(&tests->described);
        tests->watched = false;
    }
}

/* When the next test begins.  A partition without quorum leaves the devices to the one that may fence. */
static int64_t next_test(const struct node *node)
{
    const struct fence_tests *tests = node->coordinator->fence_tests;

    if (tests->wishes != NULL)
        return node->now;
    return tests->watched && cib_replica_quorate(node->replica) ? tests->due : INT64_MAX;
}

void fence_tests_settle(struct node *node)
{
    struct fence_tests *tests = node->coordinator->fence_tests;
    struct fence_update order;

    if (node->controller == NULL) {
        stand_down(node);
        return;
    }
    if (tests->look_at <= node->now)
        look(node);
    if (fencing_is_busy(node->coordinator->fencing) || node->coordinator->n_foreign > 0)
        fence_tests_yield(node);
    if (tests->test == NULL && next_test(node) <= node->now)
        begin(node, tests->wishes != NULL ? tests->wishes->subject : "");
    if (tests->test == NULL)
        return;
    for (; fence_test_next(tests->test, node->now, TEST_RUN | tests->runs % TEST_RUN, &order); tests->runs++)
        fencing_order(node, &order);
    if (fence_test_deadline(tests->test) == INT64_MAX)
        finish(node);
}

int64_t fence_tests_deadline(const struct node *node)
{
    const struct fence_tests *tests = node->coordinator->fence_tests;
    int64_t deadline = tests->look_at;

    if (node->controller == NULL)
        return INT64_MAX;
    no_later(&deadline, tests->test != NULL ? fence_test_deadline(tests->test) : next_test(node));
    return deadline;
}
