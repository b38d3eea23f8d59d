/* cmd_cleanup.c - `holdfast resource cleanup`, `refresh` and `failcount`: show and clear failures. */
#include <inttypes.h>
#include <string.h>

#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/crm/print.h"
#include "cli/session/fresh_faults.h"
#include "cli/session/outcome.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/clock.h"
#include "lib/xml.h"

enum { POLL_MS = 250 };

/* The daemons accept only names from the operation history. A primitive's name also covers its instances. */
static struct hf_error *clean_one(struct session *session, const char *resource, const char *node,
                                  bool refresh, bool confirms_stop)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};

    hf_buf_puts(&request, "<cleanup");
    if (resource != NULL) {
        hf_buf_puts(&request, " resource=\"");
        hf_buf_xml(&request, resource);
        hf_buf_putc(&request, '"');
    }
    if (node != NULL) {
        hf_buf_puts(&request, " node=\"");
        hf_buf_xml(&request, node);
        hf_buf_putc(&request, '"');
    }
    if (confirms_stop)
        hf_buf_puts(&request, " stopped=\"true\"");
    hf_buf_printf(&request, "%s/>", refresh ? " refresh=\"true\"" : "");
    return session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
}

/* Cleans up all primitives in a group or clone. */
static struct hf_error *clean_below(struct session *session, const xmlNode *resource, const char *node,
                                    bool refresh)
{
    struct hf_error *error = NULL;

    if (hf_xml_is(resource, "primitive"))
        return clean_one(session, hf_xml_get_or(resource, "id", ""), node, refresh, false);
    HF_XML_EACH_ANY (child, resource)
        if (error == NULL && crm_is_resource(child))
            error = clean_below(session, child, node, refresh);
    return error;
}

/* A bundle's implicit resources appear only in the operation history. */
static struct hf_error *clean_bundle(struct session *session, const xmlDoc *cib, const xmlNode *bundle,
                                     const char *node, bool refresh)
{
    struct hf_error *error = NULL;

    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "status"), "node_state")
        HF_XML_EACH (entry, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
            const char *id = hf_xml_get_or(entry, "id", "");

            if (error == NULL && resource_covers(bundle, id))
                error =
                    clean_one(session, id, node != NULL ? node : hf_xml_get(state, "uname"), refresh, false);
        }
    return error;
}

/* Whether the resource (NULL: any resource) is being started on some node. */
static bool is_starting(const xmlDoc *cib, const xmlNode *resource)
{
    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "status"), "node_state")
        HF_XML_EACH (entry, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
            const xmlNode *last = history_last(entry);

            if (strcmp(hf_xml_get_or(last, "op-status", ""), "-1") == 0 &&
                strcmp(hf_xml_get_or(last, "operation", ""), "start") == 0 &&
                (resource == NULL || resource_covers(resource, hf_xml_get_or(entry, "id", ""))))
                return true;
        }
    return false;
}

/* An automatic retry may have begun before the administrator fixed the cause.  Its failure would arrive after
 * the cleanup and undo it, so the retry gets up to half of the time to end first. */
static void await_retry(struct session *session, const char *id)
{
    for (int64_t waited = 0; waited < session->wait_ms / 2; waited += POLL_MS) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = session_fresh(session, &cib);

        if (error != NULL || !is_starting(cib, id == NULL ? NULL : resource_in(cib, id)))
            return;
        hf_sleep_ms(POLL_MS);
    }
}

/* Cleans up all resources if id is NULL. */
static struct hf_error *clean(struct session *session, const char *id, const char *node, bool refresh)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = id == NULL ? NULL : session_cib(session, &cib);
    const xmlNode *resource = cib == NULL ? NULL : resource_in(cib, id);

    if (error != NULL)
        return error;
    if (session->file == NULL) {
        await_retry(session, id);
        fresh_faults_await(session);
    }
    if (hf_xml_is(resource, "bundle"))
        error = clean_bundle(session, cib, resource, node, refresh);
    else if (resource != NULL && crm_is_resource(resource))
        error = clean_below(session, resource, node, refresh);
    else
        error = clean_one(session, id, node, refresh, id != NULL && session->force);
    error =
        result_add(session, error, "Cleared the %s of %s on %s.", refresh ? "operation history" : "failures",
                   id != NULL ? id : "all resources", node != NULL ? node : "all online nodes");
    if (error == NULL && session->wait_ms >= 0)
        error = session_settle(session, session->wait_ms);
    return error == NULL && session->wait_ms >= 0 ? outcome_check(session, NULL, id) : error;
}

static bool has_history(const xmlNode *status, const char *resource)
{
    HF_XML_EACH (state, status, "node_state")
        HF_XML_EACH (lrm, state, "lrm")
            HF_XML_EACH (each, hf_xml_child(lrm, "lrm_resources"), "lrm_resource")
                if (strcmp(hf_xml_get_or(each, "id", ""), resource) == 0)
                    return true;
    return false;
}

/* Checks that the resource is configured or has a history, and that the node exists. */
static struct hf_error *check_cleanup(struct session *session, const char *id, const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *root = xmlDocGetRootElement(cib);
    struct crm_edit look;

    if (error != NULL)
        return error;
    crm_edit_begin(&look, hf_xml_child(root, "configuration"));
    if (resource_find(&look, id) == NULL && !has_history(hf_xml_child(root, "status"), id))
        error = resource_missing(&look, id);
    else if (node != NULL && !resource_node_exists(look.configuration, node))
        error = hf_error_new(HF_REFUSED, "node '%s' does not exist", node);
    crm_edit_end(&look);
    return error;
}

struct hf_error *run_cleanup(struct session *session, int argc, char **argv)
{
    struct hf_error *error;

    argc = command_force(session, argc, argv);
    error = argc > 1 ? check_cleanup(session, argv[1], argc > 2 ? argv[2] : NULL) : NULL;

    return error != NULL ? error
                         : clean(session, argc > 1 ? argv[1] : NULL, argc > 2 ? argv[2] : NULL,
                                 strcmp(argv[0], "refresh") == 0);
}

/* Returns "web" for "fail-count-web#start_0", or NULL for other attributes. The caller frees the result. */
static char *counted(const char *name)
{
    static const char prefix[] = "fail-count-";
    const char *rest = name + sizeof(prefix) - 1, *hash;

    if (strncmp(name, prefix, sizeof(prefix) - 1) != 0)
        return NULL;
    hash = strrchr(rest, '#');
    return hash == NULL ? hf_strdup(rest) : hf_strndup(rest, (size_t)(hash - rest));
}

/* Whether the fail count of `name' belongs to the resource or one of its members. */
static bool is_meant(const xmlNode *resource, const char *id, const char *name)
{
    size_t length = strlen(id);

    if (resource != NULL && crm_is_resource(resource))
        return resource_covers(resource, name);
    return strncmp(name, id, length) == 0 && (name[length] == '\0' || name[length] == ':');
}

/* The sum of a node's counts; -1 for infinity. */
static int64_t fail_count(const xmlDoc *cib, const xmlNode *state, const char *id)
{
    const xmlNode *resource = resource_in(cib, id);
    int64_t sum = 0, number;

    CIB_EACH_TRANSIENT (pair, state, "fail-count-") {
        HF_CLEANUP(hf_freep) char *name = counted(pair.name);
        const char *value = pair.value;

        if (name == NULL || !is_meant(resource, id, name))
            continue;
        if (strcmp(value, "INFINITY") == 0 || sum < 0)
            sum = -1;
        else if (hf_parse_int64(value, &number))
            sum += number;
    }
    return sum;
}

/* Sets the resource's total fail count, and clears the counts of individual operations. */
static struct hf_error *set_failcount(struct session *session, const char *resource, const char *node,
                                      const char *count)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error;
    int64_t number;

    if (strcmp(count, "INFINITY") != 0 && (!hf_parse_int64(count, &number) || number < 0))
        return hf_error_new(HF_USAGE, "found '%s', expected a number, or INFINITY", count);
    error = check_cleanup(session, resource, node);
    if (error == NULL)
        error = clean(session, resource, node, false);
    if (error != NULL)
        return error;
    hf_buf_puts(&request, "<attribute node=\"");
    hf_buf_xml(&request, node);
    hf_buf_puts(&request, "\" name=\"fail-count-");
    hf_buf_xml(&request, resource);
    hf_buf_puts(&request, "#monitor_0\" value=\"");
    hf_buf_xml(&request, count);
    hf_buf_puts(&request, "\" lifetime=\"reboot\"/>");
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    error = result_replace(session, error, "Set the fail count of %s on %s to %s.", resource, node, count);
    return error == NULL && session->wait_ms >= 0 ? session_settle(session, session->wait_ms) : error;
}

/* Lists all nonzero fail counts. */
struct hf_error *run_all_failcounts(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    hf_write_list(session->writer, "failcounts");
    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement(cib), "status"), "node_state")
        CIB_EACH_TRANSIENT (pair, state, "fail-count-") {
            if (strcmp(pair.value, "0") == 0)
                continue;
            hf_write_object(session->writer, NULL);
            hf_write_string(session->writer, "node", NULL, hf_xml_get_or(state, "uname", ""));
            hf_write_string(session->writer, "operation", NULL, pair.suffix);
            hf_write_string(session->writer, "failcount", NULL, pair.value);
            hf_write_end(session->writer);
            hf_write_line(session->writer, "%s failed on %s: %s", pair.suffix,
                          hf_xml_get_or(state, "uname", "?"), pair.value);
        }
    hf_write_end(session->writer);
    return NULL;
}

struct hf_error *run_failcount(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    const char *node = argc > 3 ? argv[3] : NULL;
    struct hf_error *error;
    bool found = node == NULL;

    if (argc > 2 && strcmp(argv[2], "delete") == 0)
        return clean(session, argv[1], node, false);
    if (argc == 5 && strcmp(argv[2], "set") == 0)
        return set_failcount(session, argv[1], argv[3], argv[4]);
    error = session_cib(session, &cib);
    if (error != NULL)
        return error;
    hf_write_list(session->writer, "failcounts");
    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement(cib), "status"), "node_state") {
        const char *name = hf_xml_get_or(state, "uname", hf_xml_get_or(state, "id", ""));
        int64_t count;

        if (node != NULL && strcmp(node, name) != 0)
            continue;
        found = true;
        count = fail_count(cib, state, argv[1]);
        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "node", NULL, name);
        hf_write_int(session->writer, "failcount", NULL, count < 0 ? 1000000 : count);
        hf_write_end(session->writer);
        if (count < 0)
            hf_write_line(session->writer, "%s: INFINITY", name);
        else
            hf_write_line(session->writer, "%s: %" PRId64, name, count);
    }
    hf_write_end(session->writer);
    return found ? NULL : hf_error_new(HF_REFUSED, "node '%s' has no status", node);
}
