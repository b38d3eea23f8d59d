/* setup.c - see setup.h. */
#include "cli/postgres/setup.h"

#include <string.h>
#include <unistd.h>

#include "cli/config/gate_support.h"
#include "cli/config/services.h"
#include "cli/postgres/helpers.h"
#include "cli/postgres/review.h"
#include "cli/session/result.h"
#include "cli/session/snapshot.h"
#include "cli/shell/command.h"
#include "daemon/cib/databases.h"

struct setup {
    struct session *session;
    const struct status_report *report;
    const xmlNode *primitive;
    const char *id, *pgdata, *local;
    struct hf_buf *given; /* the parameters, followed by the local node's description of its data */
};

typedef struct hf_error *setup_step(const struct setup *setup, const char *node);

static struct hf_error *setup_each_other_node(const struct setup *setup, setup_step *step)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(cib_parameter(setup->primitive, "nodes"));
    struct hf_error *error = NULL;

    for (char *rest = list, *entry; error == NULL && (entry = strsep(&rest, " ")) != NULL;) {
        const char *node = strsep(&entry, "=");

        if (*node != '\0' && strcmp(node, setup->local) != 0)
            error = step(setup, node);
    }
    return error;
}

static struct hf_error *setup_check_cluster(const struct setup *setup)
{
    HF_CLEANUP(gate_support_clear) struct gate_support support = gate_support_read(setup->report);
    const struct status_node *local = status_report_node(setup->report, setup->local);
    bool in_maintenance = false;

    hf_parse_bool(cib_property(setup->report->root, "maintenance-mode"), &in_maintenance);
    if (geteuid() != 0 || session_is_collecting(setup->session))
        return hf_error_new(HF_REFUSED,
                            "only root can set up a database, and only with an immediate change\nhint: run "
                            "'holdfast configure postgres' as a command of its own");
    if (!setup->report->has_quorum)
        return hf_error_new(HF_NO_QUORUM, "this partition has no quorum");
    if (local == NULL || !cib_database_has_node(setup->primitive, setup->local))
        return hf_error_new(
            HF_REFUSED,
            "this node is not in the parameter nodes\nhint: run the command on the node that has the data");
    if (local->standby || local->maintenance || in_maintenance)
        return hf_error_new(HF_REFUSED,
                            "%s is in standby or maintenance, so the cluster could not start the database",
                            setup->local);
    if (unit_service_is_gated(setup->primitive) && support.is_certain)
        return hf_error_new(HF_REFUSED,
                            "%s cannot use the service gate, because %s\nhint: add an arbiter, or configure "
                            "a fence device and add gated=false",
                            setup->id, support.obstacle);
    return postgres_review_overlap(hf_xml_child(setup->report->root, "configuration"), setup->primitive);
}

static struct hf_error *setup_inspect_local(const struct setup *setup)
{
    HF_CLEANUP(hf_freep) char *answer = NULL;
    struct hf_error *error = helpers_ask_local(setup->id, "inspect", setup->given->data, &answer);

    if (error != NULL)
        return hf_error_wrap(error, "%s", setup->local);
    hf_buf_puts(setup->given, answer);
    if (helpers_say(answer, "data", "standby"))
        return hf_error_new(
            HF_REFUSED,
            "%s on %s is a standby or an unrecovered backup\nhint: run the command on the primary",
            setup->pgdata, setup->local);
    return NULL;
}

static struct hf_error *setup_check_online(const struct setup *setup, const char *name)
{
    const struct status_node *node = status_report_node(setup->report, name);

    if (node != NULL && node->online)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s is not online, and may have the newest data\nhint: start it; to undo the "
                        "deletion of a database, use 'holdfast configure rollback'",
                        name);
}

static struct hf_error *setup_inspect_other(const struct setup *setup, const char *node)
{
    HF_CLEANUP(hf_freep) char *answer = NULL, *system = database_answer_get(setup->given->data, "system");
    struct hf_error *error =
        helpers_ask(setup->session, node, setup->id, "inspect", setup->given->data, &answer);
    bool has_data = helpers_say(setup->given->data, "data", "primary"),
         is_same = helpers_say(answer, "system", system);

    if (error != NULL || helpers_say(answer, "data", "none") || helpers_say(answer, "data", "unused") ||
        (is_same && (has_data || helpers_say(answer, "data", "standby"))))
        return error;
    if (!has_data)
        return hf_error_new(HF_REFUSED, "%s has data in %s, and %s has none\nhint: run the command on %s",
                            node, setup->pgdata, setup->local, node);
    if (!setup->session->force)
        return hf_error_new(HF_REFUSED,
                            "%s and %s have different databases in %s\nhint: run the command with --force on "
                            "the node whose data is right; the other database is set aside",
                            setup->local, node, setup->pgdata);
    return NULL;
}

static struct hf_error *setup_prepare_other(const struct setup *setup, const char *node)
{
    HF_CLEANUP(hf_freep) char *answer = NULL;
    struct hf_error *error =
        helpers_ask(setup->session, node, setup->id, "prepare-standby", setup->given->data, &answer);
    HF_CLEANUP(hf_freep) char *place = database_answer_get(answer, "moved");

    return place == NULL ? error
                         : result_add(setup->session, error, "Moved the database of %s to %s.", node, place);
}

/* An earlier database with the same id may have left its attributes. */
static struct hf_error *setup_forget_scores(struct crm_edit *edit, void *context)
{
    HF_CLEANUP(hf_freep)
    char *score = hf_asprintf(DATABASE_SCORE, (char *)context),
         *floor = hf_asprintf(DATABASE_FLOOR, (char *)context);

    HF_XML_EACH (node, hf_xml_child(edit->configuration, "nodes"), "node") {
        crm_edit_set_attribute(edit, node, CIB_ATTRIBUTES, score, NULL);
        crm_edit_set_attribute(edit, node, CIB_ATTRIBUTES, floor, NULL);
    }
    return NULL;
}

static struct hf_error *setup_database(const struct setup *setup)
{
    struct session *session = setup->session;
    struct hf_error *error = setup_check_cluster(setup);

    CIB_EACH_PAIR (pair, setup->primitive, CIB_PARAMETERS)
        database_answer_put(setup->given, pair.name, "%s", pair.value);
    if (error == NULL)
        error = setup_each_other_node(setup, setup_check_online);
    if (error == NULL)
        error = setup_inspect_local(setup);
    if (error == NULL)
        error = setup_each_other_node(setup, setup_inspect_other);
    if (error == NULL && helpers_say(setup->given->data, "running", "true"))
        error = command_confirm(session, "PostgreSQL on %s must be restarted. Continue?", setup->local);
    if (error == NULL)
        error = session_change(session,
                               &(struct session_edit){.editor = setup_forget_scores,
                                                      .is_internal = true,
                                                      .context = (void *)setup->id},
                               NULL);
    if (error == NULL)
        error = setup_each_other_node(setup, setup_prepare_other);
    if (error == NULL)
        error = helpers_ask_local(setup->id, "prepare-primary", setup->given->data, NULL);
    return result_add(session, error, "%s database in %s on %s.",
                      helpers_say(setup->given->data, "data", "none") ? "Created a new" : "Adopted the",
                      setup->pgdata, setup->local);
}

struct hf_error *postgres_setup(struct session *session, const xmlNode *before, const xmlNode *after)
{
    CIB_EACH_DATABASE (primitive, after) {
        HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
        HF_CLEANUP(hf_buf_free) struct hf_buf given = {0};
        struct setup setup = {.session = session,
                              .primitive = primitive,
                              .id = hf_xml_get_or(primitive, "id", ""),
                              .pgdata = cib_parameter(primitive, "pgdata"),
                              .given = &given};
        struct hf_error *error;

        if (session->file != NULL || session->dry_run || setup.pgdata == NULL ||
            cib_parameter(primitive, "replication_user") == NULL || cib_database(before, setup.id) != NULL)
            continue;
        error = snapshot_take(session, &snapshot);
        if (error != NULL)
            return error;
        setup.report = snapshot.report;
        setup.local = snapshot.report->input.local_node;
        error = setup_database(&setup);
        if (error != NULL)
            return error;
    }
    return NULL;
}
