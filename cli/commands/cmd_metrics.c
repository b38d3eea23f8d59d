/* cmd_metrics.c - `holdfast metrics`: prints the metrics, writes them to a file for node_exporter, or serves
 * them to Prometheus. */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/shell/command.h"
#include "status/render/metrics.h"
#include "cli/metrics/server.h"
#include "daemon/cib/acl.h"
#include "lib/xml.h"
#include "cli/session/snapshot.h"
#include "lib/clock.h"

/* Takes over cib. Omits the metrics of a daemon that does not answer; see holdfast_up. */
static struct hf_error *gather_with(struct session *session, xmlDoc *cib, bool with_guard, struct hf_buf *out)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {.cib = cib};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error;

    if (session->file == NULL && cib != NULL)
        hf_error_free(session_call(session, "<query what=\"metrics\"/>", SESSION_CALL_MS, &reply));
    if (with_guard && cib != NULL)
        hf_error_free(snapshot_ask_members(session, &snapshot));
    if (with_guard)
        snapshot_ask_guard(&snapshot);
    error = cib != NULL ? snapshot_build(&snapshot) : NULL;
    metrics_write(&(struct metrics_input){.report = snapshot.report,
                                          .measures = hf_xml_child(xmlDocGetRootElement(reply), "metrics"),
                                          .guard = snapshot.guard_answered ? &snapshot.guard : NULL,
                                          .boottime = hf_boottime_ns()},
                  out);
    return error;
}

static struct hf_error *gather(struct session *session, struct hf_buf *out)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL && session->file != NULL)
        return error;
    hf_error_free(error);
    return gather_with(session, HF_STEAL(cib), session->file == NULL, out);
}

/* --- a file --- */

/* A new file is made world-readable, because node_exporter runs as another user. */
static struct hf_error *write_file(const char *path, const char *text)
{
    bool is_new = access(path, F_OK) != 0;
    struct hf_error *error = session_write_text(path, text);

    if (error == NULL && is_new && strcmp(path, "-") != 0 && chmod(path, 0644) != 0)
        error = hf_error_errno(errno, "cannot make %s readable by other users", path);
    return error;
}

/* --- a port --- */

struct exporter {
    struct session *session;
    bool open_to_all; /* ACLs were disabled when holdfastd last answered */
};

/* Only an unrestricted user may ask for another one.  A restricted user's server offers that user's own view.
 */
static xmlDoc *query_for(struct session *session, const char *user)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf query = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    xmlDoc *reply;

    hf_buf_puts(&query, "<query what=\"cib\" user=\"");
    hf_buf_xml(&query, user);
    hf_buf_puts(&query, "\"/>");
    error = session_call(session, hf_buf_text(&query), SESSION_CALL_MS, &reply);
    if (hf_error_kind(error) == HF_REFUSED && geteuid() != 0)
        hf_error_free(session_call(session, "<query what=\"cib\"/>", SESSION_CALL_MS, &reply));
    return reply;
}

static struct hf_error *scrape(void *context, const char *user, struct hf_buf *out)
{
    struct exporter *exporter = context;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *cib = NULL;
    const char *view;
    xmlNode *root;

    if (exporter->session->file != NULL || strcmp(user, "root") == 0)
        return gather(exporter->session, out);
    reply = query_for(exporter->session, user);
    root = hf_xml_child(xmlDocGetRootElement(reply), "cib");
    if (root == NULL)
        return gather_with(exporter->session, NULL, exporter->open_to_all, out);
    view = hf_xml_get(xmlDocGetRootElement(reply), "view");
    exporter->open_to_all = view == NULL && !cib_acl_concerns(root, METRICS_REMOTE_USER);
    /* Metrics without the status would report an outage that does not exist. */
    if (view != NULL && hf_xml_child(hf_xml_child(root, "status"), "node_state") == NULL)
        return hf_error_new(HF_REFUSED,
                            "user %s may not read the cluster's status\n"
                            "hint: assign a role with 'holdfast configure acl_target %s ROLE'",
                            user, user);
    cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(cib, xmlDocCopyNode(root, cib, 1));
    return gather_with(exporter->session, HF_STEAL(cib), view == NULL || strcmp(view, "whole") == 0, out);
}

/* --- the command --- */

/* --json is the only global option that this command accepts. */
static int take_json(struct session *session, int argc, char **argv)
{
    if (argc < 2 || strcmp(argv[argc - 1], "--json") != 0)
        return argc;
    session->json = true;
    hf_writer_free(session->writer);
    session->writer = hf_writer_new(HF_WRITER_JSON);
    return argc - 1;
}

/* Parses its own options, because --file names the output file here, not a CIB. */
struct hf_error *run_metrics(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    argc = take_json(session, argc, argv);

    const char *word = argc > 1 ? argv[1] : "", *value = strchr(word, '=');
    size_t length = strcspn(word, "=");
    bool file = length == 6 && strncmp(word, "--file", 6) == 0,
         port = length == 8 && strncmp(word, "--listen", 8) == 0;
    struct hf_error *error;

    if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0)
        return command_named(&area_main, "help")
            ->run(session, 2, (char *[]){(char *)"help", (char *)"metrics", NULL});
    if ((argc > 1 && !file && !port) || argc > 3 || (value != NULL && argc > 2))
        return hf_error_new(HF_USAGE, "found '%s', expected --file FILE or --listen [[ADDRESS:]PORT]",
                            file || port ? argv[argc - 1] : word);
    value = value != NULL ? value + 1 : argc > 2 ? argv[2] : "";
    if (port)
        return metrics_serve(value, scrape, &(struct exporter){.session = session});
    error = gather(session, &text);
    if (error == NULL && file)
        return write_file(value, hf_buf_text(&text));
    hf_write_string(session->writer, "text", NULL, hf_buf_text(&text));
    hf_write_raw(session->writer, hf_buf_text(&text));
    return error;
}
