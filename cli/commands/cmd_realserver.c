/* cmd_realserver.c - `holdfast realserver': configures this machine as a real server of a load balancer,
 * without a cluster.
 *
 * It runs the agent ocf:holdfast:realserver once for each address. */
#include <string.h>

#include "cli/config/agents.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/config/hosts.h"
#include "lib/xml.h"

enum { OPTIONS_MOST = 2, ADDRESSES_MOST = 256 };

static const struct agent_name agent = {.class = "ocf", .provider = "holdfast", .type = "realserver"};

/* Runs an action of the agent. output may be NULL; otherwise the caller frees *output. */
static struct hf_error *ask_agent(const char *action, const char *address, char *const *options, size_t count,
                                  char **output)
{
    HF_CLEANUP(hf_freep) char *instance = hf_asprintf("by-hand-%s", address);
    HF_CLEANUP(hf_freep) char *ip = hf_asprintf("ip=%s", address);
    char *pairs[OPTIONS_MOST + 1] = {ip};
    struct program_result result;
    struct hf_error *error;

    for (size_t i = 0; i < count; i++)
        pairs[i + 1] = options[i];
    error = agent_call(&agent, action, instance, pairs, count + 1, &result);
    if (error == NULL && result.code != 0) {
        const char *words = hf_buf_text(&result.errors);
        HF_CLEANUP(hf_freep) char *reason = agent_exit_reason(words, words);

        error = hf_error_new(result.code == 6 ? HF_USAGE : HF_FAILED, "%s", reason);
    }
    if (error == NULL && output != NULL)
        *output = hf_buf_take(&result.output);
    program_result_free(&result);
    return error;
}

/* The agent prints lines of INSTANCE ADDRESS present|absent. */
static struct hf_error *write_list(struct session *session)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    char *rest, *line;
    bool any = false;
    struct hf_error *error = ask_agent("list", "", NULL, 0, &text);

    if (error != NULL)
        return error;
    hf_write_answer(session->writer);
    hf_write_list(session->writer, "addresses");
    for (rest = text; (line = strsep(&rest, "\n")) != NULL;) {
        const char *instance = strsep(&line, " "), *address = strsep(&line, " ");

        if (address == NULL || line == NULL)
            continue;
        any = true;
        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "address", NULL, address);
        hf_write_string(session->writer, "resource", NULL, instance);
        hf_write_bool(session->writer, "present", NULL, strcmp(line, "present") == 0);
        hf_write_end(session->writer);
        hf_write_line(session->writer, "%s%s%s%s", address,
                      strncmp(instance, "by-hand-", 8) == 0 ? "" : ", managed by resource ",
                      strncmp(instance, "by-hand-", 8) == 0 ? "" : instance,
                      strcmp(line, "present") == 0 ? "" : ": missing from the interface lo");
    }
    hf_write_end(session->writer);
    if (!any)
        hf_write_line(session->writer, "This machine is not a real server.");
    return NULL;
}

/* Stops only the instances that this command created. */
static struct hf_error *stop_all(struct session *session)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = ask_agent("list", "", NULL, 0, &text);
    char *rest = text, *line;

    session->result.attempted = true;
    while (error == NULL && (line = strsep(&rest, "\n")) != NULL) {
        const char *instance = strsep(&line, " "), *address = strsep(&line, " ");

        if (address != NULL && strncmp(instance, "by-hand-", 8) == 0)
            error = result_add(session, ask_agent("stop", address, NULL, 0, NULL),
                               "This machine is no longer a real server for %s.", address);
    }
    return error;
}

struct hf_error *run_realserver(struct session *session, int argc, char **argv)
{
    char *addresses[ADDRESSES_MOST], *found[ADDRESSES_MOST] = {NULL}, *options[OPTIONS_MOST];
    size_t n_addresses = 0, n_options = 0;
    bool stop = false;
    struct hf_error *error = NULL;

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--stop") == 0) {
            stop = true;
        } else if (strncmp(argv[i], "method=", 7) == 0 || strncmp(argv[i], "port=", 5) == 0) {
            if (n_options == OPTIONS_MOST)
                return hf_error_new(HF_USAGE, "too many options at '%s'", argv[i]);
            options[n_options++] = argv[i];
        } else if (argv[i][0] == '-' || strchr(argv[i], '=') != NULL) {
            return hf_error_new(HF_USAGE,
                                "found '%s', expected an address, method=dr|tun|gre|gue, port=N or --stop",
                                argv[i]);
        } else if (n_addresses < ADDRESSES_MOST) {
            addresses[n_addresses++] = argv[i];
        } else {
            return hf_error_new(HF_USAGE, "too many addresses; the limit is %d", ADDRESSES_MOST);
        }
    }

    bool status = n_addresses == 1 && strcmp(addresses[0], "status") == 0;

    if (status && argc > 2)
        return hf_error_new(HF_USAGE, "'status' cannot be combined with other arguments");
    if (n_addresses == 0 && n_options > 0)
        return hf_error_new(HF_USAGE, "'%s' needs an address", options[0]);
    if (n_addresses == 0 || status)
        return stop ? stop_all(session) : write_list(session);
    /* Validate all addresses before changing anything. */
    for (size_t i = 0; i < n_addresses && error == NULL; i++)
        error = hosts_address(addresses[i], &found[i]);
    for (size_t i = 0; i < n_addresses && error == NULL; i++)
        error = ask_agent("validate-all", found[i], options, n_options, NULL);
    for (size_t i = 0; i < n_addresses && error == NULL; i++)
        error = result_add(session, ask_agent(stop ? "stop" : "start", found[i], options, n_options, NULL),
                           "This machine is %s a real server for %s.", stop ? "no longer" : "now", found[i]);
    for (size_t i = 0; i < n_addresses; i++)
        free(found[i]);
    return error;
}
