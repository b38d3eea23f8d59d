/* resource_agent.c - `crm_resource --validate` and `--force-ACTION`, which run an agent on this machine
 * without involving the cluster; see resource.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/pacemaker/resource.h"
#include "daemon/sched/inspect.h"
#include "lib/clock.h"
#include "lib/print.h"
#include "lib/process/program.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "proto/runner/agent.h"

#define REASON_PREFIX "ocf-exit-reason:"

enum { DEFAULT_TIMEOUT_MS = 20000, OUTPUT_LIMIT = 16 << 20 };

struct outcome {
    struct program_result printed;
    int rc;
    enum runner_status status;
    char *reason; /* or NULL */
};

/* --- preparing the call --- */

static const char *task_of(const char *action)
{
    if (strcmp(action, "validate") == 0)
        return "validate-all";
    return strcmp(action, "force-check") == 0 ? "monitor" : action + strlen("force-");
}

static int describe_agent(const struct compat *compat, const struct resource_options *options,
                          struct operation *op)
{
    if (options->class == NULL || options->agent == NULL)
        return compat_fail(compat, COMPAT_USAGE, "both --class and --agent are required");
    operation_set(&op->resource, "test");
    operation_set(&op->class, options->class);
    operation_set(&op->provider, options->provider != NULL ? options->provider : "");
    operation_set(&op->type, options->agent);
    return COMPAT_OK;
}

static int describe_resource(struct compat *compat, const struct resource_options *options,
                             struct operation *op)
{
    HF_CLEANUP(hf_freep) char *node = NULL;
    bool activates =
        strcmp(op->task, "start") == 0 || strcmp(op->task, "promote") == 0 || strcmp(op->task, "demote") == 0;

    if (compat->control != NULL)
        hf_error_free(compat_local_name(compat, &node));
    operation_set(&op->resource, options->resource);
    if (!sched_complete_operation(options->state, node, op))
        return compat_fail(compat, RUNNER_OCF_UNIMPLEMENTED, "--%s does not support groups or bundles",
                           options->action);
    if (activates && !options->force && !hf_xml_is(options->xml, "primitive") &&
        compat_count_active(options->state, options->resource, NULL) > 0)
        return compat_fail(compat, COMPAT_UNSAFE,
                           "'%s' is active in the cluster\nhint: stop it first, or add --force",
                           options->resource);
    return COMPAT_OK;
}

/* Of two parameters with the same name, the agent receives the later one. */
static void add_call_parameters(const struct resource_options *options, struct operation *op)
{
    HF_CLEANUP(hf_freep) char *timeout = NULL;

    if (options->timeout_ms > 0)
        op->timeout_ms = (uint32_t)options->timeout_ms;
    else if (op->timeout_ms == 0)
        op->timeout_ms = DEFAULT_TIMEOUT_MS;
    timeout = hf_asprintf("%u", op->timeout_ms);
    operation_add_param(op, "CRM_meta_timeout", timeout);
    operation_add_param(op, "crm_feature_set", SCHED_FEATURE_SET);
    if (options->name != NULL)
        operation_add_param(op, "OCF_CHECK_LEVEL", options->name);
}

/* --- running the agent --- */

/* ocf-shellfuncs logs to standard error if it has no log facility. */
static void enter_environment(const struct runner_command *command, int verbosity)
{
    clearenv();
    for (char **entry = command->environment; *entry != NULL; entry++) {
        HF_CLEANUP(hf_freep) char *name = hf_strndup(*entry, strcspn(*entry, "="));

        setenv(name, *entry + strlen(name) + 1, 1);
    }
    unsetenv("HA_LOGFACILITY");
    unsetenv("HA_logfacility");
    if (verbosity > 0)
        setenv("HA_debug", "1", 1);
    if (verbosity > 1) {
        setenv("OCF_TRACE_RA", "1", 1);
        setenv("OCF_TRACE_FILE", "/dev/stderr", 1);
    }
}

static char *last_reason(const char *errors)
{
    const char *reason = NULL;

    for (const char *at = errors; (at = strstr(at, REASON_PREFIX)) != NULL; reason = at)
        at += strlen(REASON_PREFIX);
    return reason != NULL ? hf_utf8_clean(hf_strndup(reason, strcspn(reason, "\n")), HF_CHARS_LINE) : NULL;
}

static struct outcome execute(const struct runner_command *command, enum runner_class class,
                              const struct operation *op)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    int64_t deadline = hf_monotonic_ms() + op->timeout_ms;
    struct outcome outcome = {.rc = RUNNER_OCF_ERROR};

    if (access(command->path, X_OK) != 0) {
        struct operation_result failure = runner_exec_failure(errno);

        return (struct outcome){
            .rc = failure.rc, .status = failure.status, .reason = hf_strdup(strerror(errno))};
    }
    error = program_run(&(struct hf_child_spec){.path = command->path, .argv = command->argv}, op->timeout_ms,
                        OUTPUT_LIMIT, &outcome.printed);
    for (size_t i = 0; i < op->n_params; i++) {
        hf_secret_erase_parameter(outcome.printed.output.data, op->params[i].name, op->params[i].value);
        hf_secret_erase_parameter(outcome.printed.errors.data, op->params[i].name, op->params[i].value);
    }
    if (error != NULL) {
        outcome.status = hf_monotonic_ms() >= deadline ? RUNNER_TIMEOUT : RUNNER_ERROR;
        outcome.reason = hf_asprintf("the agent %s", hf_error_text(error));
    } else {
        outcome.rc = runner_exit_code(class, op->task, outcome.printed.code);
        outcome.reason = last_reason(hf_buf_text(&outcome.printed.errors));
    }
    return outcome;
}

/* --- reporting --- */

static void report_xml(xmlNode *result, const struct resource_options *options, const struct operation *op,
                       const struct outcome *outcome)
{
    xmlNode *action = hf_xml_add(result, "resource-agent-action"), *xml = hf_xml_add(action, "overrides");
    const struct hf_buf *streams[] = {&outcome->printed.output, &outcome->printed.errors};

    hf_xml_set(action, "action", options->action);
    hf_xml_set(action, "rsc", options->resource != NULL ? op->resource : NULL);
    hf_xml_set(action, "class", op->class);
    hf_xml_set(action, "provider", *op->provider != '\0' ? op->provider : NULL);
    hf_xml_set(action, "type", op->type);
    for (size_t i = 0; options->resource != NULL && i < options->overrides.n_params; i++) {
        const struct operation_param *param = &options->overrides.params[i];
        xmlNode *override = hf_xml_add(xml, "override");

        hf_xml_set(override, "rsc", op->resource);
        hf_xml_set(override, "name", param->name);
        hf_xml_set(override, "value", hf_secret_name(param->name) ? HF_SECRET_MASK : param->value);
    }
    xml = hf_xml_add(action, "agent-status");
    hf_xml_setf(xml, "code", "%d", outcome->rc);
    hf_xml_set(xml, "message", api_agent_text(outcome->rc));
    hf_xml_setf(xml, "execution_code", "%d", outcome->status);
    hf_xml_set(xml, "execution_message", api_execution_text(outcome->status));
    hf_xml_set(xml, "reason", outcome->reason);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(streams); i++) {
        if (streams[i]->length == 0)
            continue;
        xml = hf_xml_ensure(action, "command");
        hf_xml_setf(xml, "code", "%d", outcome->rc);
        hf_xml_set(api_add_text(xml, "output", streams[i]->data), "source", i == 0 ? "stdout" : "stderr");
    }
}

static void report_text(const struct resource_options *options, const struct operation *op,
                        const struct outcome *outcome)
{
    printf("Operation %s", options->action);
    if (options->resource != NULL)
        printf(" for %s", op->resource);
    printf(" (%s:%s%s%s) ", op->class, op->provider, *op->provider != '\0' ? ":" : "", op->type);
    if (outcome->status == RUNNER_DONE)
        printf("returned %d (%s", outcome->rc, api_agent_text(outcome->rc));
    else
        printf("could not be executed (%s", api_execution_text(outcome->status));
    printf("%s%s)\n", outcome->reason != NULL ? ": " : "", outcome->reason != NULL ? outcome->reason : "");
    if (options->verbosity > 0 || strcmp(options->action, "validate") != 0)
        hf_print_data("%s%s", hf_buf_text(&outcome->printed.output), hf_buf_text(&outcome->printed.errors));
    fflush(stdout);
}

static int run(const struct compat *compat, const struct resource_options *options,
               const struct operation *op)
{
    const struct runner_places places = runner_places_default();
    HF_CLEANUP(hf_freep) char *script = runner_script_path(&places, op->type);
    HF_CLEANUP(runner_command_clear) struct runner_command command = {0};
    enum runner_class class = runner_class_resolve(runner_class_parse(op->class), access(script, X_OK) == 0);
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = runner_command_make(op, class, &places, environ, &command);
    struct outcome outcome;

    if (error != NULL)
        return compat_fail(compat, COMPAT_USAGE, "%s", hf_error_text(error));
    if (class == RUNNER_STONITH)
        return compat_fail(compat, RUNNER_OCF_UNIMPLEMENTED,
                           "--%s does not support fence devices\nhint: use stonith_admin", options->action);
    enter_environment(&command, options->verbosity);
    outcome = execute(&command, class, op);
    if (compat->result != NULL)
        report_xml(compat->result, options, op, &outcome);
    else
        report_text(options, op, &outcome);
    program_result_free(&outcome.printed);
    free(outcome.reason);
    return outcome.rc == RUNNER_OCF_OK
               ? COMPAT_OK
               : compat_fail(compat, outcome.rc, "Error performing operation: %s", api_exit_text(outcome.rc));
}

int resource_run_agent(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(operation_clear) struct operation op = {0};
    int64_t level;
    int code;

    if (options->name != NULL && (!hf_parse_int64(options->name, &level) || level < 0))
        return compat_fail(compat, COMPAT_USAGE, "invalid check level '%s'", options->name);
    operation_copy(&op, &options->overrides);
    operation_set(&op.task, task_of(options->action));
    code = options->resource != NULL ? describe_resource(compat, options, &op)
                                     : describe_agent(compat, options, &op);
    if (code != COMPAT_OK)
        return code;
    add_call_parameters(options, &op);
    return run(compat, options, &op);
}
