/* agent_main.c - the resource agent ocf:holdfast:postgres (OCF 1.1, promotable).
 *
 * doc/internals/databases.md explains how it protects commits, and what each file in this directory does. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agents/postgres/access.h"
#include "agents/postgres/candidacy.h"
#include "agents/postgres/job.h"
#include "agents/postgres/machine.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/parameters.h"
#include "agents/postgres/primary.h"
#include "agents/postgres/server.h"
#include "agents/postgres/standby.h"
#include "agents/postgres/tablespaces.h"
#include "daemon/operation/operation.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { JOB_TIMEOUT_MS = 300000 };

static const char *variable_or(const char *name, const char *fallback)
{
    const char *value = getenv(name);

    return value != NULL && *value != '\0' ? value : fallback;
}

static const char *from_environment(const struct instance *pg, const void *context, const char *name)
{
    return getenv(TEXT(pg, "OCF_RESKEY_%s", name));
}

/* Returns the exit code for an error, which may be NULL. */
static int outcome(const struct instance *pg, struct hf_error *error, int success, int failure)
{
    if (error == NULL)
        return success;
    hf_print_message("ocf-exit-reason:%s\n", instance_reason(pg, error));
    return failure;
}

#define REFUSE(pg, code, ...) outcome((pg), hf_error_new(HF_REFUSED, __VA_ARGS__), (code), (code))

static int validate_parameters(const struct instance *pg)
{
    if (!same(variable_or("OCF_RESKEY_CRM_meta_promoted_max", "1"), "1"))
        return REFUSE(pg, RUNNER_OCF_NOT_CONFIGURED,
                      "there can be only one primary\nhint: set promoted-max=1");
    return outcome(pg, parameters_validate(pg), RUNNER_OCF_OK, RUNNER_OCF_NOT_CONFIGURED);
}

static int validate_machine(const struct instance *pg)
{
    int code = validate_parameters(pg);
    struct hf_error *error = code == RUNNER_OCF_OK ? machine_check(pg) : NULL;

    return outcome(pg, error, code,
                   hf_error_kind(error) == HF_USAGE ? RUNNER_OCF_INVALID_PARAM : RUNNER_OCF_NOT_INSTALLED);
}

/* --- actions --- */

static int action_validate(const struct instance *pg)
{
    return same(getenv("OCF_CHECK_LEVEL"), "10") ? validate_machine(pg) : validate_parameters(pg);
}

static struct hf_error *note_start(const struct instance *pg)
{
    struct hf_error *error = notes_create(pg);

    if (error != NULL || note_exists(pg, NOTE_STARTED))
        return error;
    record_inherit(pg, copy_inspect(pg).files);
    if (note_set(pg, NOTE_LAUNCHED, "") && note_set(pg, NOTE_PARAMETERS, parameters_text(pg)) &&
        note_set(pg, NOTE_STARTED, ""))
        return NULL;
    return hf_error_new(HF_FAILED, "cannot write to %s", pg->notes);
}

static int action_start(const struct instance *pg)
{
    int code = validate_machine(pg);
    struct hf_error *error;

    if (code != RUNNER_OCF_OK || note_exists(pg, NOTE_STARTED))
        return code;
    if (getenv("OCF_RESKEY_CRM_meta_promoted_max") == NULL)
        return REFUSE(
            pg, RUNNER_OCF_NOT_CONFIGURED,
            "%s must be a promotable clone\nhint: holdfast configure clone %s-clone %s meta promotable=true",
            pg->id, pg->id, pg->id);
    error = note_start(pg);
    return outcome(pg, error != NULL ? error : standby_start(pg), RUNNER_OCF_OK, RUNNER_OCF_ERROR);
}

/* The grant stays, because a stopped standby has every commit until the primary withdraws it. */
static int action_stop(const struct instance *pg)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
    struct hf_error *error;
    struct copy copy;

    job_end(pg);
    instance_warn(tablespaces_protect(pg));
    error = note_exists(pg, NOTE_PROMOTED) ? primary_demote(pg) : server_stop(pg, SERVER_FAST);
    if (error != NULL)
        return outcome(pg, error, RUNNER_OCF_OK, RUNNER_OCF_ERROR);
    copy = copy_inspect(pg);
    copy_seal(pg, &copy);
    cluster = cluster_read(pg);
    instance_warn(cluster_override(&cluster, NULL));
    notes_remove(pg);
    return RUNNER_OCF_OK;
}

static int action_promote(const struct instance *pg)
{
    return outcome(pg, primary_promote(pg, variable_or("OCF_RESKEY_CRM_meta_lease_token", "")), RUNNER_OCF_OK,
                   RUNNER_OCF_ERROR);
}

static int action_demote(const struct instance *pg)
{
    struct hf_error *error = primary_demote(pg);

    return outcome(pg, error != NULL ? error : note_start(pg), RUNNER_OCF_OK, RUNNER_OCF_ERROR);
}

/* The monitors apply the new values.  An invalid one must not stop a running database, so the old ones stay
 * in effect. */
static int action_reload(const struct instance *pg)
{
    if (instance_find_node(pg, pg->node) == NULL)
        return validate_machine(pg);
    note_set(pg, NOTE_ACCESS, "");
    return RUNNER_OCF_OK;
}

/* Without a score, the cluster demotes a primary that someone has started or promoted by hand. */
static int report_stray_primary(const struct instance *pg)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = cluster_read(pg);

    instance_warn(cluster_override(&cluster, DATABASE_INELIGIBLE));
    return RUNNER_OCF_RUNNING_PROMOTED;
}

static int action_monitor(const struct instance *pg)
{
    bool is_probe = same(variable_or("OCF_RESKEY_CRM_meta_interval", "0"), "0");

    if (note_exists(pg, NOTE_PROMOTED))
        return outcome(pg, primary_monitor(pg, is_probe), RUNNER_OCF_RUNNING_PROMOTED,
                       RUNNER_OCF_FAILED_PROMOTED);
    if (note_exists(pg, NOTE_STARTED))
        return outcome(pg, standby_monitor(pg, is_probe), RUNNER_OCF_OK, RUNNER_OCF_ERROR);
    if (server_pid(pg) == 0)
        return RUNNER_OCF_NOT_RUNNING;
    if (copy_inspect(pg).kind == DATA_PRIMARY)
        return report_stray_primary(pg);
    return REFUSE(pg, RUNNER_OCF_ERROR,
                  "another program or resource has started PostgreSQL in %s\nhint: if it has a systemd unit, "
                  "stop and disable that",
                  pg->pgdata);
}

static int action_job(const struct instance *pg)
{
    signal(SIGPIPE, SIG_IGN);
    if (note_exists(pg, NOTE_PROMOTED))
        primary_work(pg);
    else
        standby_work(pg);
    return RUNNER_OCF_OK;
}

static int action_meta_data(const struct instance *pg)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf xml = {0};

    parameters_write_meta_data(&xml);
    return fputs(xml.data, stdout) != EOF ? RUNNER_OCF_OK : RUNNER_OCF_ERROR;
}

static int action_usage(const struct instance *pg)
{
    fputs("usage: postgres start|stop|promote|demote|monitor|reload-agent|validate-all|meta-data\n", stderr);
    return RUNNER_OCF_OK;
}

static const struct {
    const char *name;
    int (*run)(const struct instance *pg);
} actions[] = {
    {"start", action_start},         {"stop", action_stop},
    {"promote", action_promote},     {"demote", action_demote},
    {"monitor", action_monitor},     {"status", action_monitor},
    {"reload-agent", action_reload}, {"validate-all", action_validate},
    {JOB_ACTION, action_job},        {"meta-data", action_meta_data},
    {"usage", action_usage},         {"help", action_usage},
};

/* A started instance keeps its last valid parameters, and the helper reports the invalid one. */
static void keep_valid_parameters(struct instance *pg)
{
    const char *problem = instance_reason(pg, parameters_validate(pg)),
               *valid = note_get(pg, NOTE_PARAMETERS);

    note_report(pg, NOTE_INVALID, problem);
    if (problem == NULL) {
        note_set(pg, NOTE_PARAMETERS, parameters_text(pg));
    } else if (valid != NULL) {
        instance_become_root();
        parameters_read(pg, parameters_from_text, valid);
    }
}

int main(int argc, char **argv)
{
    const char *action = argc > 1 ? argv[1] : "";
    HF_CLEANUP(instance_clear) struct instance pg = {0};
    struct utsname machine = {0};

    /* Neither the agent nor an administrator's pkill must take this process for a server. */
    prctl(PR_SET_NAME, "holdfast-agent");
    uname(&machine);
    hf_xml_init();
    pg = instance_new(variable_or("OCF_RESOURCE_INSTANCE", "postgres"),
                      variable_or("OCF_RESKEY_CRM_meta_on_node", machine.nodename));
    pg.requires_lease = same(getenv("OCF_RESKEY_CRM_meta_requires"), "lease");
    hf_parse_int64(variable_or("OCF_RESKEY_CRM_meta_timeout", ""), &pg.timeout_ms);
    if (same(action, JOB_ACTION))
        pg.timeout_ms = JOB_TIMEOUT_MS;
    parameters_read(&pg, from_environment, NULL);
    if (!same(action, "validate-all") && !same(action, "meta-data") && note_exists(&pg, NOTE_STARTED))
        keep_valid_parameters(&pg);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        if (same(actions[i].name, action))
            return actions[i].run(&pg);
    action_usage(&pg);
    return RUNNER_OCF_UNIMPLEMENTED;
}
