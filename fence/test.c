/* test.c - see test.h: which questions are asked, and by which members. */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "fence/state.h"
#include "fence/test-private.h"
#include "lib/utf8.h"

enum {
    AGENTS_AT_ONCE = 8,
    ASKERS_LEAST = 2, /* per target, since the first may fail together with the target */
    ASKERS_MOST = 4,  /* however many attempts are configured */
    WORDS_MAX = 240,
    EXIT_OFF = 2, /* of "status" */
};

/* --- who asks --- */

enum fence_host_check fence_test_check(const struct tested_device *tested)
{
    return fence_device_check(tested->device, tested->list.kind == ANSWER_BAD);
}

bool fence_test_unlisted(const struct fence_test *test, const struct tested_device *tested, size_t target)
{
    return fence_test_check(tested) == FENCE_CHECK_LIST &&
           !fence_device_listed(tested->device, test->nodes[target].name, tested->listed);
}

const struct answer *fence_test_obstacle(const struct pairing *member)
{
    if (member->secrets.kind == ANSWER_BAD)
        return &member->secrets;
    return member->login.kind == ANSWER_BAD ? &member->login : NULL;
}

/* The member that runs an attempt.  The target itself is used only if it is the only member. */
static size_t member_of_attempt(const struct fence_test *test, size_t target, size_t attempt)
{
    size_t others = test->n_members - (target < test->n_members);

    if (others == 0)
        return target;
    attempt %= others;
    return attempt < target ? attempt : attempt + 1;
}

static size_t attempts_of(const struct fence_device *device)
{
    return (size_t)device->commands[fence_device_effective(device, FENCE_REBOOT)].attempts;
}

bool fence_test_executor(const struct fence_test *test, const struct tested_device *tested, size_t target,
                         size_t *member)
{
    enum fence_host_check check = fence_test_check(tested);
    /* Only the coordinator asks a device which nodes it can fence. */
    size_t attempts =
        check == FENCE_CHECK_LIST || check == FENCE_CHECK_STATUS ? 1 : attempts_of(tested->device);

    for (size_t i = 0; i < attempts && i < test->n_members; i++) {
        *member = member_of_attempt(test, target, i);
        if (tested->nodes[*member].asks && fence_test_obstacle(&tested->nodes[*member]) == NULL)
            return true;
        if (tested->nodes[*member].login.timed_out)
            break; /* the attempts share one timeout */
    }
    return false;
}

static size_t count_askers(const struct fence_test *test, const struct fence_device *device)
{
    size_t attempts = attempts_of(device);

    if (test->only_node != NULL || test->only_device != NULL)
        return test->n_members;
    if (attempts < ASKERS_LEAST)
        return ASKERS_LEAST;
    return attempts < ASKERS_MOST ? attempts : ASKERS_MOST;
}

static void plan_device(struct fence_test *test, struct tested_device *tested)
{
    tested->nodes = hf_arena_alloc(test->arena, test->n_nodes * sizeof(*tested->nodes));
    if (test->only_device != NULL && test->only_device != tested->device)
        return;
    for (size_t target = 0; target < test->n_nodes; target++) {
        if ((test->only_node != NULL && test->only_node != &test->nodes[target]) ||
            !fence_config_tries(test->config, tested->device, test->nodes[target].name))
            continue;
        tested->wanted = tested->nodes[target].target = true;
        for (size_t i = 0; i < count_askers(test, tested->device); i++)
            tested->nodes[member_of_attempt(test, target, i)].asks = true;
    }
}

/* --- the next question for a device --- */

static bool ask(struct tested_device *tested, struct answer *answer, enum fence_action action,
                const char *member, const char *target)
{
    if (answer->kind != ANSWER_NONE)
        return false;
    tested->awaited = answer;
    tested->order = (struct fence_update){.order = FENCE_RUN,
                                          .node = member,
                                          .device = tested->device->id,
                                          .action = action,
                                          .target = target,
                                          .parameter = fence_device_target_parameter(tested->device)};
    return true;
}

/* Whether the agent supports the action, and pcmk_ACTION_action does not map it to one that switches
 * power. */
static bool may_ask(const struct fence_device *device, enum fence_action action)
{
    static const enum fence_action switching[] = {FENCE_OFF, FENCE_ON, FENCE_REBOOT};
    const char *word = device->commands[action].name;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(switching); i++)
        if (strcasecmp(word, fence_action_name(switching[i])) == 0 ||
            strcasecmp(word, device->commands[switching[i]].name) == 0)
            return false;
    return device->abilities.actions[action] || strcmp(word, fence_action_name(action)) != 0;
}

static bool ask_member(const struct fence_test *test, struct tested_device *tested, size_t member)
{
    struct pairing *pairing = &tested->nodes[member];
    const char *name = test->nodes[member].name;

    if (fence_device_has_references(tested->device) &&
        ask(tested, &pairing->secrets, FENCE_READ_SECRETS, name, NULL))
        return true;
    return pairing->asks && pairing->secrets.kind != ANSWER_BAD && may_ask(tested->device, FENCE_MONITOR) &&
           ask(tested, &pairing->login, FENCE_MONITOR, name, NULL);
}

static bool ask_about(const struct fence_test *test, struct tested_device *tested, size_t target)
{
    size_t member;

    if (!tested->nodes[target].target || !fence_test_executor(test, tested, target, &member))
        return false;
    if (fence_test_check(tested) == FENCE_CHECK_LIST && may_ask(tested->device, FENCE_LIST) &&
        ask(tested, &tested->list, FENCE_LIST, test->nodes[member].name, NULL))
        return true;
    /* The "status" of cluster-glue is that of the device, not of a port. */
    return !tested->device->glue && !fence_test_unlisted(test, tested, target) &&
           may_ask(tested->device, FENCE_STATUS) &&
           ask(tested, &tested->nodes[target].port, FENCE_STATUS, test->nodes[member].name,
               test->nodes[target].name);
}

static bool ask_next(const struct fence_test *test, struct tested_device *tested)
{
    if (may_ask(tested->device, FENCE_METADATA) &&
        ask(tested, &tested->metadata, FENCE_METADATA, test->nodes[0].name, NULL))
        return true;
    for (size_t member = 0; member < test->n_members; member++)
        if (ask_member(test, tested, member))
            return true;
    for (size_t target = 0; target < test->n_nodes; target++)
        if (ask_about(test, tested, target))
            return true;
    return false;
}

static int64_t timeout_of(const struct fence_test *test, const struct tested_device *tested)
{
    enum fence_action action = tested->order.action;
    const struct fence_command *commands = tested->device->commands;

    if (action == FENCE_READ_SECRETS || action == FENCE_METADATA)
        return METADATA_TIMEOUT_MS;
    if (commands[action].timeout_ms == 0) /* fall back on the timeout of real fencing */
        action = fence_device_effective(tested->device, FENCE_REBOOT);
    return commands[action].timeout_ms > 0 ? commands[action].timeout_ms : test->config->timeout_ms;
}

/* --- answers --- */

/* The agent's message, sanitised for XML and terminals. */
static const char *words_of(struct fence_test *test, const struct fence_event *result, int64_t timeout_ms)
{
    if (result->timed_out)
        return hf_arena_printf(test->arena, "no answer within %g s", (double)timeout_ms / 1000);
    if (result->reason == NULL || *result->reason == '\0')
        return hf_arena_printf(test->arena, "exit code %d", result->exit_status);
    return hf_utf8_clean(hf_arena_printf(test->arena, "%.*s", WORDS_MAX, result->reason), HF_CHARS_LINE);
}

static void share_metadata(struct fence_test *test, const char *agent, const char *text)
{
    for (size_t i = 0; i < test->config->n_devices; i++) {
        struct tested_device *tested = &test->devices[i];

        if (tested->metadata.kind != ANSWER_NONE || strcmp(tested->device->agent, agent) != 0)
            continue;
        hf_error_free(fence_device_read_metadata(tested->device, text, strlen(text)));
        tested->metadata.kind = ANSWER_GOOD;
    }
}

static void take_answer(struct fence_test *test, struct tested_device *tested,
                        const struct fence_event *result)
{
    struct answer *answer = HF_STEAL(tested->awaited);
    enum fence_action action = tested->order.action;
    const char *output = result->output != NULL ? result->output : "";

    answer->timed_out = result->timed_out;
    answer->ms = result->now - tested->since;
    if (result->timed_out || result->exit_status != 0) {
        bool off = !result->timed_out && action == FENCE_STATUS && result->exit_status == EXIT_OFF;

        answer->kind = off ? ANSWER_OFF : ANSWER_BAD;
        answer->words = words_of(test, result, tested->order.timeout_ms);
        return;
    }
    if (action == FENCE_METADATA)
        share_metadata(test, tested->device->agent, output);
    if (action == FENCE_LIST)
        tested->listed = hf_arena_strdup(test->arena, output);
    answer->kind = ANSWER_GOOD;
}

static int64_t overdue_at(const struct tested_device *tested)
{
    return tested->awaited != NULL ? tested->since + tested->order.timeout_ms + RESULT_GRACE_MS : INT64_MAX;
}

static bool forget_overdue(struct fence_test *test, int64_t now, struct fence_update *order)
{
    for (size_t i = 0; i < test->config->n_devices; i++) {
        struct tested_device *tested = &test->devices[i];

        if (tested->awaited == NULL || overdue_at(tested) > now)
            continue;
        take_answer(test, tested, &(struct fence_event){.now = now, .timed_out = true});
        *order = tested->order;
        order->order = FENCE_FORGET;
        return true;
    }
    return false;
}

/* --- the interface --- */

struct hf_error *fence_test_new(const struct fence_test_spec *spec, struct fence_test **made)
{
    struct fence_test *test = hf_calloc(1, sizeof(*test));

    *test = (struct fence_test){.arena = hf_arena_new(), .config = spec->config, .n_nodes = spec->n_nodes};
    test->nodes = hf_arena_alloc(test->arena, spec->n_nodes * sizeof(*test->nodes));
    test->only_device = fence_config_device(test->config, spec->subject);
    for (size_t i = 0; i < spec->n_nodes; i++) {
        test->nodes[i] = spec->nodes[i];
        test->nodes[i].name = hf_arena_strdup(test->arena, spec->nodes[i].name);
        test->n_members += spec->nodes[i].member;
        if (strcasecmp(spec->nodes[i].name, spec->subject) == 0) {
            test->only_node = &test->nodes[i];
            test->only_device = NULL;
        }
    }
    if (*spec->subject != '\0' && test->only_node == NULL && test->only_device == NULL) {
        fence_test_free(test);
        return hf_error_new(HF_REFUSED, "'%s' is not a node or an enabled fence device", spec->subject);
    }
    test->devices = hf_arena_alloc(test->arena, (test->config->n_devices + 1) * sizeof(*test->devices));
    for (size_t i = 0; i < test->config->n_devices; i++) {
        test->devices[i].device = test->config->devices[i];
        plan_device(test, &test->devices[i]);
    }
    *made = test;
    return NULL;
}

void fence_test_free(struct fence_test *test)
{
    if (test == NULL)
        return;
    fence_config_free(test->config);
    hf_arena_free(test->arena);
    free(test);
}

bool fence_test_next(struct fence_test *test, int64_t now, uint64_t run, struct fence_update *order)
{
    size_t running = 0;

    if (forget_overdue(test, now, order))
        return true;
    for (size_t i = 0; i < test->config->n_devices; i++)
        running += test->devices[i].awaited != NULL;
    for (size_t i = 0; i < test->config->n_devices && running < AGENTS_AT_ONCE; i++) {
        struct tested_device *tested = &test->devices[i];

        if (!tested->wanted || tested->awaited != NULL)
            continue;
        tested->wanted = ask_next(test, tested);
        if (!tested->wanted)
            continue;
        tested->since = now;
        tested->order.run = run;
        tested->order.timeout_ms = timeout_of(test, tested);
        *order = tested->order;
        return true;
    }
    return false;
}

void fence_test_result(struct fence_test *test, const struct fence_event *result)
{
    for (size_t i = 0; i < test->config->n_devices; i++)
        if (test->devices[i].awaited != NULL && test->devices[i].order.run == result->run)
            take_answer(test, &test->devices[i], result);
}

bool fence_test_cancel(struct fence_test *test, struct fence_update *order)
{
    return forget_overdue(test, INT64_MAX, order);
}

int64_t fence_test_deadline(const struct fence_test *test)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < test->config->n_devices; i++)
        if (overdue_at(&test->devices[i]) < deadline)
            deadline = overdue_at(&test->devices[i]);
    return deadline;
}
