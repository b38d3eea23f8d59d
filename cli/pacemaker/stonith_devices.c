/* stonith_devices.c - the commands of stonith_admin that list, query and validate devices and agents. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/pacemaker/stonith.h"
#include "fence/environment.h"
#include "fence/secrets.h"
#include "lib/print.h"
#include "lib/process/program.h"

enum { OUTPUT_MAX = 1024 * 1024, NOT_RUN = 127, STATUS_OFF = 2 };

/* Runs the agent. If it cannot be run, the result has the code NOT_RUN and the reason. */
static struct program_result call(const struct stonith_options *options, const struct fence_device *device,
                                  enum fence_action action, const char *node)
{
    HF_CLEANUP(fence_secrets_clear) struct fence_input_text text = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep)
    char *path =
        device->glue ? hf_strdup(HF_LIBEXECDIR "/fence-glue") : hf_asprintf("/usr/sbin/%s", device->agent);
    char *argv[] = {path, device->glue ? device->agent : NULL, NULL};
    struct hf_child_spec spec = {
        .path = path, .argv = argv, .environment = fence_environment(options->arena)};
    struct program_result result = {0};

    fence_device_input(device, action, node, fence_device_target_parameter(device), &input);
    error = fence_secrets_resolve(hf_buf_text(&input), &text);
    spec.input = hf_buf_text(&text.lines);
    if (error == NULL)
        error = program_run(&spec, options->timeout_ms, OUTPUT_MAX, &result);
    /* Only --validate shows all messages, unless they might contain a secret that the caller did not type. */
    if (error != NULL || options->command != 'K' || fence_device_has_references(device)) {
        HF_CLEANUP(hf_freep)
        char *reason =
            hf_strdup(error != NULL ? hf_error_text(error) : fence_secrets_reason(&text, &result.errors));

        hf_buf_reset(&result.errors);
        hf_buf_puts(&result.errors, reason);
    }
    if (error != NULL)
        result.code = NOT_RUN;
    return result;
}

static int fail(const struct compat *compat, const char *name, const struct program_result *result)
{
    return compat_fail(compat, result->code == NOT_RUN ? COMPAT_NO_SUCH : COMPAT_ERROR, "%s failed%s%s", name,
                       result->errors.length > 0 ? ": " : "", hf_buf_text(&result->errors));
}

static void read_metadata(const struct stonith_options *options, struct fence_device *device)
{
    HF_CLEANUP(program_result_free)
    struct program_result result = call(options, device, FENCE_METADATA, NULL);

    hf_error_free(fence_device_read_metadata(device, hf_buf_text(&result.output), result.output.length));
}

static void add_words(struct stonith_list *list, const char *kind, const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);

    /* A device's list may also give the power state of each port. */
    for (char *rest = copy, *word; (word = strsep(&rest, " \t\r\n,;")) != NULL;)
        if (*word != '\0' && strcmp(word, "on") != 0 && strcmp(word, "off") != 0)
            stonith_list_add(list, kind, word);
}

/* --- agents --- */

int stonith_installed(struct compat *compat, const struct stonith_options *options)
{
    struct stonith_list list = stonith_list_begin(compat, "installed fence devices", "fence device");
    HF_CLEANUP(hf_buf_free) struct hf_buf plugins = {0};
    char *glue[] = {(char *)"stonith", (char *)"-L", NULL};
    glob_t agents = {0};

    hf_error_free(program_call(glue, NULL, options->timeout_ms, &plugins)); /* cluster-glue is optional */
    add_words(&list, "device", hf_buf_text(&plugins));
    glob("/usr/sbin/fence_*", 0, NULL, &agents);
    for (size_t i = 0; i < agents.gl_pathc; i++)
        stonith_list_add(&list, "device", strrchr(agents.gl_pathv[i], '/') + 1);
    globfree(&agents);
    stonith_list_end(&list);
    return COMPAT_OK;
}

static int show_metadata(struct compat *compat, const struct stonith_options *options,
                         const struct fence_device *device)
{
    HF_CLEANUP(program_result_free)
    struct program_result result = call(options, device, FENCE_METADATA, NULL);

    if (result.code != 0)
        return fail(compat, device->agent, &result);
    if (compat->result != NULL)
        api_add_text(compat->result, "metadata", hf_buf_text(&result.output));
    else
        hf_print_data("%s", hf_buf_text(&result.output));
    return COMPAT_OK;
}

static void add_validation(xmlNode *parent, const char *agent, const struct program_result *result)
{
    xmlNode *validation = hf_xml_add(parent, "validate"), *command = hf_xml_add(validation, "command");

    hf_xml_set(validation, "agent", agent);
    hf_xml_set(validation, "valid", result->code == 0 ? "true" : "false");
    hf_xml_setf(command, "code", "%d", result->code);
    if (result->output.length > 0)
        hf_xml_set(api_add_text(command, "output", hf_buf_text(&result->output)), "source", "stdout");
    if (result->errors.length > 0)
        hf_xml_set(api_add_text(command, "output", hf_buf_text(&result->errors)), "source", "stderr");
}

static int validate(struct compat *compat, const struct stonith_options *options, struct fence_device *device)
{
    HF_CLEANUP(program_result_free) struct program_result result = {0};

    read_metadata(options, device);
    free(device->commands[FENCE_STATUS].name);
    device->commands[FENCE_STATUS].name = hf_strdup("validate-all");
    /* Agents require a port, which the cluster normally supplies. */
    result = call(options, device, FENCE_STATUS, "node1");
    if (compat->result != NULL) {
        add_validation(compat->result, device->agent, &result);
    } else if (!options->quiet) {
        hf_print_data("Validation of %s %s\n", device->agent, result.code == 0 ? "succeeded" : "failed");
        if (result.output.length + result.errors.length > 0)
            hf_print_data("%s%s\n", hf_buf_text(&result.output), hf_buf_text(&result.errors));
    }
    return result.code == 0 ? COMPAT_OK : result.code == NOT_RUN ? COMPAT_NO_SUCH : COMPAT_ERROR;
}

int stonith_ask_agent(struct compat *compat, const struct stonith_options *options)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct fence_device *device;
    int code;

    if (options->agent == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--agent is required");
    error = fence_device_new(options->agent, options->agent, options->pairs, options->n_pairs, &device);
    if (error != NULL)
        return compat_fail(compat, COMPAT_ERROR, "%s", hf_error_text(error));
    code =
        options->command == 'M' ? show_metadata(compat, options, device) : validate(compat, options, device);
    fence_device_free(device);
    return code;
}

/* --- configured devices --- */

static bool can_fence(const struct stonith_options *options, struct fence_device *device, const char *node)
{
    HF_CLEANUP(program_result_free) struct program_result list = {0};
    HF_CLEANUP(program_result_free) struct program_result status = {0};

    if (fence_device_check(device, false) == FENCE_CHECK_STATIC)
        return fence_device_lists(device, node);
    read_metadata(options, device);
    if (fence_device_check(device, false) == FENCE_CHECK_LIST)
        list = call(options, device, FENCE_LIST, NULL);
    switch (fence_device_check(device, list.code != 0)) {
    case FENCE_CHECK_LIST:
        return list.code == 0 && fence_device_listed(device, node, hf_buf_text(&list.output));
    case FENCE_CHECK_STATUS:
        status = call(options, device, FENCE_STATUS, node);
        return status.code == 0 || status.code == STATUS_OFF;
    default:
        return true;
    }
}

int stonith_devices(struct compat *compat, const struct stonith_options *options,
                    const struct fence_config *config)
{
    struct stonith_list list = stonith_list_begin(compat, "registered fence devices", "fence device");

    for (size_t i = 0; i < config->n_devices; i++)
        if (options->command == 'L' || can_fence(options, config->devices[i], options->subject))
            stonith_list_add(&list, "device", config->devices[i]->id);
    stonith_list_end(&list);
    return COMPAT_OK;
}

int stonith_ask_device(struct compat *compat, const struct stonith_options *options,
                       const struct fence_config *config)
{
    const struct fence_device *device = fence_config_device(config, options->subject);
    HF_CLEANUP(program_result_free) struct program_result result = {0};

    if (device == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "there is no usable fence device '%s'", options->subject);
    result = call(options, device, options->command == 'Q' ? FENCE_MONITOR : FENCE_LIST, NULL);
    if (result.code != 0)
        return fail(compat, device->id, &result);
    if (options->command == 's') {
        struct stonith_list list = stonith_list_begin(compat, "fence targets", "fence target");

        add_words(&list, NULL, hf_buf_text(&result.output));
        stonith_list_end(&list);
    }
    return COMPAT_OK;
}
