/* helper_main.c - holdfast-postgres, which answers questions about this node's instances of
 * ocf:holdfast:postgres.
 *
 *   holdfast-postgres observe-databases    prints the facts that holdfastd publishes
 *   holdfast-postgres ask|change           answers "NODE ID VERB ARGUMENT" from standard input
 *   holdfast-postgres pause ID             pauses PgBouncer (pgbouncer.h) */
#include <stdio.h>
#include <unistd.h>

#include "agents/postgres/waiver.h"
#include "agents/postgres/access.h"
#include "agents/postgres/adoption.h"
#include "agents/postgres/machine.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/observe.h"
#include "agents/postgres/orders.h"
#include "agents/postgres/parameters.h"
#include "agents/postgres/pgbouncer.h"
#include "agents/postgres/unmanaged.h"
#include "agents/postgres/witness.h"
#include "daemon/cib/databases.h"
#include "lib/file.h"
#include "lib/hex.h"
#include "lib/print.h"

enum { QUESTION_LIMIT = 1 << 20, NAME_MS = 3000 };

static struct hf_error *answer_testify(const struct cluster *cluster, const char *argument,
                                       struct hf_buf *answer)
{
    witness_testify(cluster, answer);
    return NULL;
}

static struct hf_error *answer_observe(const struct cluster *cluster, const char *argument,
                                       struct hf_buf *answer)
{
    observe_instance(cluster, false, answer);
    return NULL;
}

static struct hf_error *answer_password(const struct cluster *cluster, const char *argument,
                                        struct hf_buf *answer)
{
    return access_send_password(cluster->pg, answer);
}

static struct hf_error *answer_waive(const struct cluster *cluster, const char *argument,
                                     struct hf_buf *answer)
{
    return waiver_give(cluster->pg);
}

static struct hf_error *answer_configuration(const struct cluster *cluster, const char *argument,
                                             struct hf_buf *answer)
{
    access_send_configuration(cluster->pg, answer);
    return NULL;
}

/* A question is either about a resource, or has the parameters of a future one as its argument. */
static const struct question {
    const char *verb;
    bool is_privileged;
    order_function *about_resource;
    adoption_function *about_machine;
} questions[] = {
    {"testify", false, answer_testify, NULL},
    {"observe", false, answer_observe, NULL},
    {"progress", false, order_progress, NULL},
    {"idle", false, order_idle, NULL},
    {"password", true, answer_password, NULL},
    {"configuration", true, answer_configuration, NULL},
    {"waive", true, answer_waive, NULL},
    {"check", true, order_check, NULL},
    {"set", true, order_set, NULL},
    {"restart", true, order_restart, NULL},
    {"reinit", true, order_reinit, NULL},
    {"prefer", true, order_prefer, NULL},
    {"paused", true, pgbouncer_remember, NULL},
    {"review", true, NULL, machine_review},
    {"discover", true, NULL, adoption_discover},
    {"inspect", true, NULL, adoption_inspect},
    {"prepare-primary", true, NULL, adoption_prepare_primary},
    {"prepare-standby", true, NULL, adoption_prepare_standby},
};

static const char *from_cib(const struct instance *pg, const void *context, const char *name)
{
    return cib_parameter(context, name);
}

static struct hf_error *load_resource(struct instance *pg, const xmlNode *cib)
{
    const xmlNode *primitive = cib_database(cib, pg->id);
    const char *noted = note_get(pg, NOTE_PARAMETERS);

    if (primitive == NULL)
        return hf_error_new(HF_REFUSED, "there is no database '%s'", pg->id);
    if (noted != NULL)
        parameters_read(pg, parameters_from_text, noted);
    else
        parameters_read(pg, from_cib, primitive);
    return parameters_validate(pg);
}

static struct hf_error *answer_question(struct instance *pg, const struct question *question,
                                        const char *argument, struct hf_buf *answer)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
    struct hf_error *error;

    if (question->about_machine != NULL) {
        size_t length = 0;
        HF_CLEANUP(hf_freep) char *bytes = hex_read(argument, &length);
        const char *given = hf_arena_strndup(pg->arena, bytes != NULL ? bytes : "", length);

        parameters_read(pg, parameters_from_text, given);
        return question->about_machine(pg, given, answer);
    }
    cluster = cluster_read(pg);
    error = load_resource(pg, cluster.cib);
    return error != NULL ? error : question->about_resource(&cluster, argument, answer);
}

static void answer_input(const char *node, bool is_privileged, struct hf_buf *answer)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0};
    char *rest = hf_read_all(STDIN_FILENO, QUESTION_LIMIT, &input) == 0 ? input.data : NULL;
    const char *addressee = strsep(&rest, " "), *id = strsep(&rest, " "), *verb = strsep(&rest, " \n");

    if (verb == NULL || strchr(id, '/') != NULL || !(same(addressee, "*") || same(addressee, node)))
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(questions); i++) {
        if (same(questions[i].verb, verb) && (is_privileged || !questions[i].is_privileged)) {
            HF_CLEANUP(instance_clear) struct instance pg = instance_new(id, node);
            const char *failure =
                instance_reason(&pg, answer_question(&pg, &questions[i], rest != NULL ? rest : "", answer));

            database_answer_put(answer, failure != NULL ? "error" : "done", "%s",
                                failure != NULL ? failure : "true");
        }
    }
}

static int observe_all(const char *node, struct hf_buf *facts)
{
    HF_CLEANUP(cluster_clear) struct cluster all = cluster_read(NULL);

    CIB_EACH_DATABASE (primitive, all.cib) {
        HF_CLEANUP(instance_clear)
        struct instance pg = instance_new(hf_xml_get_or(primitive, "id", ""), node);
        HF_CLEANUP(hf_error_freep) struct hf_error *error = load_resource(&pg, all.cib);
        const struct cluster cluster = {.pg = &pg, .cib = all.cib};

        if (error != NULL || instance_find_node(&pg, node) == NULL)
            continue;
        unmanaged_tend(&cluster);
        pgbouncer_resume_abandoned(&pg);
        observe_instance(&cluster, true, facts);
    }
    return all.cib != NULL ? HF_OK : HF_FAILED;
}

static int pause_pgbouncer(const char *node, const char *id)
{
    HF_CLEANUP(instance_clear) struct instance pg = instance_new(id, node);
    HF_CLEANUP(cluster_clear) struct cluster cluster = cluster_read(&pg);
    const char *failure;

    parameters_read(&pg, from_cib, cib_database(cluster.cib, id));
    failure = cluster.cib != NULL ? instance_reason(&pg, pgbouncer_hold(&pg)) : "holdfastd does not answer";
    if (failure != NULL)
        hf_print_message("%s\n", failure);
    return failure != NULL ? HF_FAILED : HF_OK;
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
    const char *mode = argc > 1 ? argv[1] : "", *node;
    int status = HF_OK;

    hf_xml_init();
    hf_error_free(cluster_call("<query what=\"node\"/>", NAME_MS, &reply));
    node = hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", "this machine");
    if (same(mode, "observe-databases")) {
        status = observe_all(node, &output);
    } else if (same(mode, "ask") || same(mode, "change")) {
        answer_input(node, same(mode, "change"), &output);
    } else if (same(mode, "pause") && argc == 3) {
        status = pause_pgbouncer(node, argv[2]);
    } else {
        fputs("usage: holdfast-postgres observe-databases | ask | change | pause ID\n", stderr);
        status = HF_USAGE;
    }
    fputs(hf_buf_text(&output), stdout);
    return status;
}
