/* cmd_postgres.c - `holdfast postgres' and `holdfast configure postgres'. */
#include <string.h>

#include "cli/config/gate_support.h"
#include "cli/postgres/form.h"
#include "cli/postgres/operations.h"
#include "cli/postgres/setup.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "daemon/cib/databases.h"
#include "lib/xml_copy.h"
#include "status/render/databases.h"
#include "status/render/findings.h"

enum { START_MS = 60000, FIRST_COPY_MS = 30000 };

/* --- configure postgres --- */

static struct hf_error *configure_edit(struct crm_edit *edit, void *context)
{
    return postgres_form_edit(edit, context);
}

/* Tries the change on a copy, because the nodes must be prepared before it is committed. */
static struct hf_error *configure_prepare(struct session *session, struct postgres_form *form, bool *is_new)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(gate_support_clear) struct gate_support support = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *after = NULL;
    HF_CLEANUP(crm_edit_end) struct crm_edit edit = {0};
    struct hf_error *error = session_cib(session, &snapshot.cib);

    if (error == NULL)
        error = snapshot_build(&snapshot);
    if (error != NULL)
        return error;
    support = gate_support_read(snapshot.report);
    form->gate_by_default = !support.is_certain || !snapshot.report->model->fencing_enabled ||
                            sched_lacks_fence_device(snapshot.report->plan);
    *is_new = cib_database(snapshot.report->root, form->id) == NULL;
    after = hf_xml_copy_as_document(snapshot.report->root);
    crm_edit_begin(&edit, hf_xml_child(xmlDocGetRootElement(after), "configuration"));
    error = postgres_form_edit(&edit, form);
    if (error == NULL && *is_new && session->file == NULL && !session->dry_run)
        error = session_check_change(session, snapshot.cib, after, &(bool){false});
    result_forget(session);
    return error != NULL ? error
                         : postgres_setup(session, hf_xml_child(snapshot.report->root, "configuration"),
                                          edit.configuration);
}

/* The copy of a large database takes long, so only --wait makes an unfinished one an error. */
static struct hf_error *configure_await(struct session *session, const char *id)
{
    HF_CLEANUP(postgres_view_clear) struct postgres_view view = {0};
    HF_CLEANUP(hf_freep) char *local = NULL, *standby = NULL;
    struct hf_error *error = postgres_view_open(&view, session, id);

    if (error != NULL)
        return error;
    local = hf_strdup(view.snapshot.report->input.local_node);
    for (size_t i = 0; i < view.database->n_nodes && standby == NULL; i++)
        if (strcmp(view.database->nodes[i].node->name, local) != 0 && !view.database->nodes[i].node->standby)
            standby = hf_strdup(view.database->nodes[i].node->name);
    error = postgres_view_await(&view, local, POSTGRES_SERVED, START_MS);
    if (error == NULL && standby != NULL) {
        error = postgres_view_await(&view, standby, POSTGRES_STREAMING, FIRST_COPY_MS);
        if (hf_error_kind(error) == HF_TIMED_OUT && session->wait_ms < 0)
            hf_error_free(HF_STEAL(error));
    }
    if (view.database != NULL)
        database_write_text(session->writer, view.snapshot.report, view.database);
    return error;
}

struct hf_error *run_postgres(struct session *session, int argc, char **argv)
{
    struct postgres_form form;
    struct hf_error *error = postgres_form_read(&form, argc - 1, argv + 1);
    bool is_new = false;

    if (error == NULL)
        error = configure_prepare(session, &form, &is_new);
    if (error == NULL)
        error =
            session_change(session, &(struct session_edit){.editor = configure_edit, .context = &form}, NULL);
    if (error != NULL)
        return error;
    hf_write_string(session->writer, "id", NULL, form.id);
    return is_new && session->file == NULL && !session->dry_run && !session_is_collecting(session)
               ? configure_await(session, form.id)
               : NULL;
}

/* --- the area --- */

/* Removes the word id=NAME, and returns the name or NULL. */
static const char *take_id(int *argc, char **argv)
{
    const char *id = NULL;
    int kept = 1;

    for (int i = 1; i < *argc; i++) {
        if (strncmp(argv[i], "id=", strlen("id=")) == 0)
            id = argv[i] + strlen("id=");
        else
            argv[kept++] = argv[i];
    }
    *argc = kept;
    return id;
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(postgres_view_clear) struct postgres_view view = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    const char *id = take_id(&argc, argv);
    struct hf_error *error = session_configuration(session, &cib);
    const struct status_report *report;

    if (error == NULL)
        error = postgres_view_open(
            &view, session,
            id != NULL ? id : hf_xml_get(cib_next_database(xmlDocGetRootElement(cib), NULL), "id"));
    if (error != NULL)
        return error;
    report = view.snapshot.report;
    databases_write_json(session->writer, report, id != NULL ? view.database : NULL);
    findings_write_json(session->writer, &report->findings);
    for (size_t i = 0; i < report->databases.count; i++)
        if (id == NULL || view.database == &report->databases.item[i])
            database_write_text(session->writer, report, &report->databases.item[i]);
    return NULL;
}

static struct hf_error *operate(struct session *session, int argc, char **argv, postgres_operation *operation,
                                int required)
{
    HF_CLEANUP(postgres_view_clear) struct postgres_view view = {0};
    const char *id = take_id(&argc, argv);
    struct hf_error *error = argc > required ? postgres_view_open(&view, session, id)
                                             : hf_error_new(HF_USAGE, "an argument is missing");

    if (error == NULL)
        error = operation(&view, argc - 1, argv + 1);
    if (error == NULL)
        hf_write_string(session->writer, "id", NULL, view.id);
    return error;
}

static struct hf_error *run_switchover(struct session *session, int argc, char **argv)
{
    return operate(session, argc, argv, postgres_switchover, 0);
}

static struct hf_error *run_set(struct session *session, int argc, char **argv)
{
    return operate(session, argc, argv, postgres_set, 1);
}

static struct hf_error *run_restart(struct session *session, int argc, char **argv)
{
    return operate(session, argc, argv, postgres_restart, 0);
}

static struct hf_error *run_reinit(struct session *session, int argc, char **argv)
{
    return operate(session, argc, argv, postgres_reinit, 1);
}

static struct hf_error *run_promote(struct session *session, int argc, char **argv)
{
    return operate(session, argc, argv, postgres_promote, 1);
}

static const struct command commands[] = {
    {"status", "[id=NAME]",
     "Print each node's role, timeline and lag, and whether a failover is possible now", "", run_status, NULL,
     0, COMPLETE_NOTHING},
    {"switchover", "[NODE] [id=NAME]", "Make a standby the primary, and pause PgBouncer meanwhile", "node2",
     run_switchover, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"set", "NAME=VALUE... [id=NAME]",
     "Change PostgreSQL's settings on all nodes; the value DEFAULT removes a setting", "max_connections=200",
     run_set, "SETTING...", COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"restart", "[id=NAME]", "Restart all servers, in the order that the changed settings require", "",
     run_restart, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"reinit", "NODE [id=NAME]", "Give a node a new copy of the primary's data, and set its old files aside",
     "node2", run_reinit, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"promote", "NODE [id=NAME]",
     "Choose the primary when no node can prove that it has every commit; commits may be lost", "node2",
     run_promote, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
};

const struct command_area area_postgres = {"postgres", "The daily work on a PostgreSQL database", commands,
                                           HF_ARRAY_LENGTH(commands), "status"};
