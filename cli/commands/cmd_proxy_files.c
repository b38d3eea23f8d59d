/* cmd_proxy_files.c - `resource reload' and `haproxy eject', which act on a proxy's files on every node.
 *
 * cli/check/proxy_orders.c carries out each node's part. */
#include <stdlib.h>
#include <string.h>

#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "cli/history/machine.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "lib/xml.h"

static bool is_member(const xmlNode *node)
{
    return strcmp(hf_xml_get_or(node, "member", ""), "true") == 0;
}

/* Returns why a node did not carry out the order, or NULL if it did.  The caller frees the result. */
static char *node_problem(const xmlNode *node)
{
    static const char refused[] = "\nnot done: ";
    const char *answer = machine_answer(node), *reason = answer == NULL ? NULL : strstr(answer, refused);

    if (reason != NULL)
        return hf_strndup(reason + strlen(refused), strcspn(reason + strlen(refused), "\n"));
    if (answer != NULL && strstr(answer, "\ndone\n") != NULL)
        return NULL;
    return hf_strdup(is_member(node) ? "the node did not answer, or runs an older version"
                                     : "the node is offline");
}

static struct hf_error *ask_nodes(struct session *session, const char *question, xmlDoc **reply)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf escaped = {0};

    hf_buf_xml(&escaped, question);
    return machine_ask(session, hf_buf_text(&escaped), reply);
}

/* --- resource reload --- */

/* Makes the next monitor reload even if it finds no changed file. */
static void request_reload(struct session *session, const char *id)
{
    HF_CLEANUP(hf_freep) char *question = hf_asprintf("reload-proxy %s", id);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = ask_nodes(session, question, &reply);

    if (error != NULL) {
        hf_print_message("holdfast: warning: %s reloads only if its files changed: %s\n", id,
                         hf_error_text(error));
        return;
    }
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        HF_CLEANUP(hf_freep) char *problem = node_problem(node);

        if (problem != NULL && is_member(node))
            hf_print_message("holdfast: warning: %s reloads on %s only if its files changed: %s\n", id,
                             hf_xml_get_or(node, "name", "?"), problem);
    }
}

/* Whether the resource contains an agent whose monitor reloads changed files. */
static bool follows_files(const xmlNode *resource)
{
    if (resource_is_own(resource, "haproxy") || resource_is_own(resource, "nginx"))
        return true;
    HF_XML_EACH_ANY (child, resource)
        if (follows_files(child))
            return true;
    return false;
}

struct hf_error *run_load_files(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *resource = cib == NULL ? NULL : resource_in(cib, argv[1]);

    if (error != NULL)
        return error;
    if (resource == NULL) {
        struct crm_edit look;

        crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
        error = resource_missing(&look, argv[1]);
        crm_edit_end(&look);
        return error;
    }
    if (!follows_files(resource))
        return hf_error_new(
            HF_REFUSED,
            "cannot reload '%s': only ocf:holdfast:haproxy and ocf:holdfast:nginx support this\n"
            "hint: run 'holdfast resource restart %s'",
            argv[1], argv[1]);
    request_reload(session, argv[1]);
    hf_buf_puts(&request, "<hurry resource=\"");
    hf_buf_xml(&request, argv[1]);
    hf_buf_puts(&request, "\"/>");
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    if (error == NULL)
        hf_write_line(session->writer,
                      "Asked '%s' to reload on every node. 'holdfast status' reports any "
                      "file that it rejects.",
                      argv[1]);
    return error;
}

/* --- haproxy eject --- */

struct ejection {
    const char *id, *file;
};

static bool uses_file(const xmlNode *proxy, const char *file)
{
    const char *config = cib_parameter(proxy, "config");

    return !proxy_is_generated(proxy) && strcmp(config != NULL ? config : PROXY_DEFAULT_FILE, file) == 0;
}

/* The agent of versions before 0.3.0 declared that a change of `config' needs a restart. */
static bool config_forces_restart(const xmlNode *element, const xmlNode *proxy)
{
    if (hf_xml_is(element, "lrm_resource") && !resource_covers(proxy, hf_xml_get_or(element, "id", "")))
        return false;
    HF_XML_EACH_ANY (child, element)
        if (strstr(hf_xml_get_or(child, "op-force-restart", ""), " config ") != NULL ||
            config_forces_restart(child, proxy))
            return true;
    return false;
}

static struct hf_error *eject_check(const struct session *session, const xmlDoc *cib, const xmlNode *proxy,
                                    const char *file)
{
    const char *id = hf_xml_get_or(proxy, "id", "");
    const xmlNode *all[PROXIES_MOST];
    size_t count = 0;
    struct hf_error *error = proxies_named(cib, NULL, all, &count);

    if (error != NULL)
        return error;
    if (*file != '/' || strpbrk(file, " \t\r\n*?[") != NULL)
        return hf_error_new(HF_USAGE, "'%s' is not an absolute path without spaces or wildcards", file);
    for (size_t i = 0; i < count; i++)
        if (uses_file(all[i], file))
            return hf_error_new(HF_REFUSED,
                                "%s belongs to resource %s\n"
                                "hint: choose another file with --to",
                                file, hf_xml_get_or(all[i], "id", ""));
    if (!session->force && strcmp(file, PROXY_DEFAULT_FILE) != 0 &&
        config_forces_restart(hf_xml_child(xmlDocGetRootElement(cib), "status"), proxy))
        return hf_error_new(HF_REFUSED,
                            "%s would restart, because an older version of Holdfast started it\n"
                            "hint: add --force to accept the restart, which closes open connections",
                            id);
    return NULL;
}

static struct hf_error *eject_on_nodes(struct session *session, const struct ejection *ejection,
                                       const char *step)
{
    HF_CLEANUP(hf_freep)
    char *question = hf_asprintf("write-proxy-file %s %s %s", ejection->id, step, ejection->file);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = ask_nodes(session, question, &reply);

    if (error != NULL)
        return error;
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        HF_CLEANUP(hf_freep) char *problem = node_problem(node);

        if (problem != NULL && (is_member(node) || !session->force))
            return hf_error_new(HF_REFUSED, "cannot write %s on %s: %s\nhint: %s", ejection->file,
                                hf_xml_get_or(node, "name", "?"), problem,
                                is_member(node)
                                    ? "fix the cause, or choose another file with --to"
                                    : "start the node, or add --force and copy the file to it later");
    }
    return NULL;
}

static struct hf_error *eject_editor(struct crm_edit *edit, void *context)
{
    const struct ejection *ejection = context;
    xmlNode *proxy = resource_find(edit, ejection->id);

    if (proxy == NULL)
        return resource_missing(edit, ejection->id);
    for (const char *const *name = proxy_generated_parameters; *name != NULL; name++)
        crm_edit_set_attribute(edit, proxy, CIB_PARAMETERS, *name, NULL);
    if (proxy_is_generated(proxy))
        return hf_error_new(HF_REFUSED,
                            "%s inherits the parameter 'servers'\n"
                            "hint: set it on the resource itself instead",
                            ejection->id);
    if (!uses_file(proxy, ejection->file))
        crm_edit_set_attribute(edit, proxy, CIB_PARAMETERS, "config", ejection->file);
    return NULL;
}

/* All nodes check the file first, so that a refusal leaves every node unchanged. */
static struct hf_error *eject(struct session *session, struct ejection *ejection)
{
    const struct session_edit edit = {.editor = eject_editor, .context = ejection};
    struct hf_error *error;

    if (session->dry_run)
        return result_add(session, session_change(session, &edit, NULL), "Would write %s on every node.",
                          ejection->file);
    error = eject_on_nodes(session, ejection, "check");
    if (error == NULL)
        error = eject_on_nodes(session, ejection, "write");
    if (error == NULL)
        error = session_change(session, &edit, NULL);
    if (error == NULL) {
        hf_write_string(session->writer, "resource", NULL, ejection->id);
        hf_write_string(session->writer, "file", NULL, ejection->file);
    }
    return result_replace(session, error,
                          "Wrote %s on every online node. %s now uses that file.\n"
                          "To keep it the same on all nodes, run 'holdfast file add %s'.",
                          ejection->file, ejection->id, ejection->file);
}

struct hf_error *run_eject(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *usual = NULL;
    struct ejection ejection = {0};
    const xmlNode *proxy = NULL;
    struct hf_error *error = session_cib(session, &cib);

    for (int i = 1; i < argc; i++)
        if (strcmp(argv[i], "--to") == 0 && i + 1 < argc)
            ejection.file = argv[++i];
        else if (strncmp(argv[i], "--to=", strlen("--to=")) == 0)
            ejection.file = argv[i] + strlen("--to=");
        else
            ejection.id = argv[i];
    if (error == NULL)
        error = proxy_find_generated(cib, ejection.id, &proxy);
    if (error != NULL)
        return error;
    ejection.id = hf_xml_get_or(proxy, "id", "");
    usual = hf_asprintf("/etc/haproxy/%s.cfg", ejection.id);
    if (ejection.file == NULL)
        ejection.file = usual;
    error = eject_check(session, cib, proxy, ejection.file);
    return error != NULL ? error : eject(session, &ejection);
}
