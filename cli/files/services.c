/* services.c - see services.h. */
#include "cli/files/services.h"

#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/process/program.h"
#include "status/observed/observed.h"

enum { COMMAND_MS = 60 * 1000, OUTPUT_LIMIT = 1024 * 1024, REASON_LIMIT = 500, OCF_NOT_RUNNING = 7 };

struct pass {
    enum services_action action;
    const struct manifest *files;
    const xmlNode *cib;
    const char *node;
    struct hf_error *error;
};

static bool pass_continues(const struct pass *pass)
{
    return pass->error == NULL || pass->action == SERVICES_ROLL_BACK;
}

static void pass_record(struct pass *pass, struct hf_error *error)
{
    if (pass->error == NULL)
        pass->error = error;
    else
        hf_error_free(error);
}

/* The last line of output usually has the reason. */
static struct hf_error *failure_of(const struct program_result *result)
{
    HF_CLEANUP(hf_freep)
    char *text = hf_strdup(hf_buf_text(result->errors.length > 0 ? &result->errors : &result->output));
    static const char prefix[] = "ocf-exit-reason:";
    const char *reason = NULL;

    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (*line != '\0')
            reason = line + (strncmp(line, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0);
    if (reason == NULL)
        return hf_error_new(HF_FAILED, "exit status %d", result->code);
    return hf_error_new(HF_FAILED, "%.*s", REASON_LIMIT, reason);
}

static struct hf_error *run_shell(const char *command)
{
    char *argv[] = {(char *)"/bin/sh", (char *)"-c", (char *)command, NULL};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error = program_run(&(struct hf_child_spec){.path = argv[0], .argv = argv}, COMMAND_MS,
                                         OUTPUT_LIMIT, &result);

    return error == NULL && result.code != 0 ? failure_of(&result) : error;
}

/* --- proxies --- */

static bool uses_files(const struct facts *facts, const struct manifest *files)
{
    FACTS_EACH (fact, facts, FACT_FILE) {
        struct stat used, managed;

        if (stat(fact->field[0], &used) != 0)
            continue;
        MANIFEST_EACH (entry, files)
            if (stat(entry->path, &managed) == 0 && used.st_dev == managed.st_dev &&
                used.st_ino == managed.st_ino)
                return true;
    }
    return false;
}

static struct hf_error *proxy_verdict(const struct pass *pass, const struct facts *facts, const char *agent)
{
    const struct fact *refusal = facts_next(facts, FACT_PROXY_REFUSED, NULL);

    /* A standby node cannot test a configuration that needs the shared storage. */
    FACTS_EACH (file, facts, FACT_FILE)
        if (access(file->field[0], F_OK) != 0 &&
            survey_is_on_shared_storage(&(struct survey){.cib = pass->cib}, file->field[0]))
            return NULL;
    return refusal == NULL
               ? NULL
               : hf_error_new(HF_REFUSED, "%s rejects %s: %s", agent, refusal->field[0], refusal->field[1]);
}

static struct hf_error *proxy_reload(const xmlNode *primitive, const char *agent)
{
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    const char *class = hf_xml_get_or(resource_agent(primitive), "class", "");
    struct hf_error *error = NULL;

    if (resource_is_own(primitive, agent)) {
        error = facts_run_proxy_agent(primitive, agent, "load-changes", NULL, &result);
        if (error == NULL && result.code != 0 && result.code != OCF_NOT_RUNNING)
            error = failure_of(&result);
    } else if (strcmp(class, "ocf") != 0) {
        HF_CLEANUP(hf_freep)
        char *command = hf_asprintf("! systemctl -q is-active %s || systemctl reload %s", agent, agent);

        error = run_shell(command);
    }
    return hf_error_wrap(error, "cannot reload %s", hf_xml_get_or(primitive, "id", ""));
}

static struct hf_error *run_proxy(const struct pass *pass, const xmlNode *primitive)
{
    const char *agent = facts_proxy_agent(hf_xml_get_or(resource_agent(primitive), "type", ""));
    const char *id = hf_xml_get_or(primitive, "id", "");
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(facts_clear) struct facts facts = {0};
    struct hf_error *error;

    if (agent == NULL || !observed_may_run(pass->cib, id, pass->node) ||
        !facts_can_inspect_proxy(primitive, agent))
        return NULL;
    if (pass->action == SERVICES_ROLL_BACK)
        return proxy_reload(primitive, agent);
    error =
        facts_run_proxy_agent(primitive, agent, pass->action == SERVICES_VALIDATE ? "inspect" : "list-files",
                              "next-start", &result);
    if (error != NULL || result.code != 0)
        return hf_error_wrap(error != NULL ? error : failure_of(&result), "cannot examine %s", id);
    facts_parse(&facts, result.output.data);
    if (!uses_files(&facts, pass->files))
        return NULL;
    return pass->action == SERVICES_VALIDATE ? proxy_verdict(pass, &facts, agent)
                                             : proxy_reload(primitive, agent);
}

static void run_proxies(struct pass *pass, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!pass_continues(pass))
            return;
        if (hf_xml_is(child, "primitive"))
            pass_record(pass, run_proxy(pass, child));
        else if (!hf_xml_is(child, "bundle"))
            run_proxies(pass, child);
    }
}

/* --- units and the user's commands --- */

static bool has_unit_file(const struct manifest *files)
{
    MANIFEST_EACH (entry, files)
        if (strstr(entry->path, "/systemd/system/") != NULL)
            return true;
    return false;
}

/* A command that several files share runs once. */
static void run_commands(struct pass *pass)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf done = {0};
    bool validates = pass->action == SERVICES_VALIDATE;

    MANIFEST_EACH (entry, pass->files) {
        const char *command = validates ? entry->validate : entry->reload;
        HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%s\n", command);

        if (*command == '\0' || !pass_continues(pass) || strstr(hf_buf_text(&done), line) != NULL)
            continue;
        hf_buf_puts(&done, line);
        pass_record(pass, hf_error_wrap(run_shell(command), "the %s command of %s failed",
                                        validates ? "validation" : "reload", entry->path));
    }
}

struct hf_error *services_run(enum services_action action, const struct manifest *files, const xmlDoc *cib,
                              const char *node)
{
    struct pass pass = {action, files, xmlDocGetRootElement(cib), node, NULL};

    if (files->count == 0)
        return NULL;
    if (action != SERVICES_VALIDATE && has_unit_file(files) && access("/run/systemd/system", F_OK) == 0)
        pass_record(&pass, hf_error_wrap(run_shell("systemctl daemon-reload"), "cannot reload systemd"));
    run_proxies(&pass, cib_section(pass.cib, "resources"));
    run_commands(&pass);
    return pass.error;
}
