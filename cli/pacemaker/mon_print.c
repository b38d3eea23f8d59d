/* mon_print.c - prints the cluster's state like crm_mon: as text, XML, HTML or one line; see mon.h.
 *
 * The scheduler prints nodes, resources and failures (daemon/sched/sched.h).  This file adds the rest. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/mon.h"
#include "daemon/cib/query.h"
#include "daemon/sched/sched.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "lib/utf8.h"

struct state {
    const struct mon_view *view;
    const xmlNode *root; /* <cib> */
    struct sched_output *output;
    const struct status_model *model;
    const char *dc_version;
    time_t now;
};

/* Uses the format of ctime(). */
static void time_text(time_t when, char text[64])
{
    struct tm parts;

    text[0] = '\0';
    if (localtime_r(&when, &parts) != NULL)
        strftime(text, 64, "%a %b %e %H:%M:%S %Y", &parts);
}

/* Converts the time of the last configuration change from ISO 8601 to the format of ctime(). */
static void last_change(const struct state *state, char text[64])
{
    const char *written = hf_xml_get_or(state->root, "cib-last-written", "");
    HF_CLEANUP(hf_freep) char *iso = hf_strdup(written);
    char *blank = strchr(iso, ' ');
    int64_t when;

    if (blank != NULL)
        *blank = 'T';
    if (sched_parse_time(iso, state->now, &when))
        time_text((time_t)when, text);
    else
        snprintf(text, 64, "%s", written);
}

/* The origin of a change is a command line, which an older version may have recorded with its secrets. */
static void put_origin(struct hf_buf *out, const char *word, const char *origin)
{
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(origin);

    hf_buf_printf(out, " %s %s", word, hf_utf8_clean(masked, HF_CHARS_LINE));
}

static const char *dc_id(const struct state *state)
{
    for (int i = 0; i < state->model->n_nodes; i++)
        if (state->model->nodes[i].is_dc)
            return state->model->nodes[i].id;
    return "";
}

/* --- text --- */

static void text_counts(const struct status_model *model, struct hf_buf *out)
{
    hf_buf_printf(out, "  * %d node%s configured\n  * %d resource instance%s configured", model->n_nodes,
                  model->n_nodes == 1 ? "" : "s", model->n_resources_total,
                  model->n_resources_total == 1 ? "" : "s");
    if (model->n_disabled > 0)
        hf_buf_printf(out, " (%d DISABLED", model->n_disabled);
    if (model->n_blocked > 0)
        hf_buf_printf(out, "%s%d BLOCKED from further action due to failure",
                      model->n_disabled > 0 ? ", " : " (", model->n_blocked);
    hf_buf_puts(out, model->n_disabled > 0 || model->n_blocked > 0 ? ")\n" : "\n");
}

static void text_options(const struct status_model *model, struct hf_buf *out)
{
    hf_buf_printf(out, "  * Fencing: %s\n  * No quorum policy: %s\n",
                  model->fencing_enabled ? "enabled" : "disabled", model->no_quorum_policy);
}

static void text_summary(const struct state *state, struct hf_buf *out)
{
    static const struct {
        const char *word, *attribute;
    } parts[] = {{"by", "update-user"}, {"via", "update-client"}, {"on", "update-origin"}};
    const struct status_model *model = state->model;
    unsigned sections = state->view->sections;
    char text[64];

    if ((sections & MON_SUMMARY) == 0)
        return;
    hf_buf_puts(out, "Cluster Summary:\n");
    if (sections & MON_STACK)
        hf_buf_printf(out, "  * Stack: %s\n", model->stack != NULL ? model->stack : "corosync");
    if ((sections & MON_DC) && model->dc == NULL)
        hf_buf_puts(out, "  * Current DC: NONE\n");
    else if (sections & MON_DC)
        hf_buf_printf(out, "  * Current DC: %s (version %s) - partition %s quorum\n", model->dc,
                      state->dc_version, model->have_quorum ? "with" : "WITHOUT");
    if (sections & MON_TIMES) {
        time_text(state->now, text);
        hf_buf_printf(out, "  * Last updated: %s\n", text);
        last_change(state, text);
        hf_buf_printf(out, "  * Last change:  %s", text);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
            if (*hf_xml_get_or(state->root, parts[i].attribute, "") != '\0')
                put_origin(out, parts[i].word, hf_xml_get(state->root, parts[i].attribute));
        hf_buf_putc(out, '\n');
    }
    if (sections & MON_COUNTS)
        text_counts(model, out);
    if (sections & MON_OPTIONS)
        text_options(model, out);
    if (model->maintenance_mode)
        hf_buf_puts(out, "\n              *** Resource management is DISABLED ***\n"
                         "  The cluster will not attempt to start, stop or recover services\n");
}

/* The section that this line of the scheduler's output begins, or 0 if it is not a heading. */
static unsigned heading(const char *line)
{
    static const struct {
        const char *text;
        unsigned section;
    } headings[] = {
        {"* Node List:", MON_NODES},
        {"* Full List of Resources:", MON_RESOURCES},
        {"* Active Resources:", MON_RESOURCES},
        {"* Inactive Resources:", MON_RESOURCES},
        {"* Node Attributes:", MON_ATTRIBUTES},
        {"* Migration Summary:", MON_FAILCOUNTS},
        {"* Failed Resource Actions:", MON_FAILURES},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(headings); i++)
        if (strncmp(line, headings[i].text, strlen(headings[i].text)) == 0)
            return headings[i].section;
    return 0;
}

/* The scheduler prints sections as list items.  They become headings here, each after an empty line. */
static void text_sections(const struct state *state, struct hf_buf *out)
{
    const struct mon_view *view = state->view;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    unsigned flags = (view->inactive ? STATUS_SHOW_INACTIVE : 0U) | (view->detail ? STATUS_SHOW_DETAIL : 0U) |
                     (view->by_node ? STATUS_BY_NODE : 0U) |
                     (view->sections & MON_ATTRIBUTES ? STATUS_SHOW_ATTRIBUTES : 0U) |
                     (view->sections & MON_FAILCOUNTS ? STATUS_SHOW_FAILCOUNTS : 0U) |
                     (view->sections & MON_FAILURES ? STATUS_SHOW_FAILED : 0U) | STATUS_SHOW_PENDING;
    bool shown = false;

    sched_print_status(state->output, flags, "", &text);
    for (const char *line = hf_buf_text(&text); *line != '\0';) {
        size_t length = strcspn(line, "\n"), skip = 0;
        unsigned section = heading(line);

        if (section != 0) {
            shown = (view->sections & section) != 0;
            skip = 2;
            if (shown && out->length > 0)
                hf_buf_putc(out, '\n');
        }
        if (shown && length > 0)
            hf_buf_printf(out, "%.*s\n", (int)(length - skip), line + skip);
        line += length + (line[length] == '\n');
    }
}

static bool ban_counts(const struct state *state, const struct status_ban *ban)
{
    const char *prefix = state->view->ban_prefix;

    return prefix == NULL || strncmp(ban->constraint, prefix, strlen(prefix)) == 0;
}

static void text_rest(const struct state *state, struct hf_buf *out)
{
    const struct status_model *model = state->model;

    if (state->view->sections & MON_TICKETS) {
        hf_buf_puts(out, model->n_tickets > 0 ? "\nTickets:\n" : "");
        for (int i = 0; i < model->n_tickets; i++)
            hf_buf_printf(out, "  * %s\t%s%s\n", model->tickets[i].id,
                          model->tickets[i].granted ? "granted" : "revoked",
                          model->tickets[i].standby ? " [standby]" : "");
    }
    if (state->view->sections & MON_BANS) {
        hf_buf_puts(out, model->n_bans > 0 ? "\nNegative Location Constraints:\n" : "");
        for (int i = 0; i < model->n_bans; i++)
            if (ban_counts(state, &model->bans[i]))
                hf_buf_printf(out, "  * %s\tprevents %s from running %son %s\n", model->bans[i].constraint,
                              model->bans[i].resource, model->bans[i].promoted_only ? "as Promoted " : "",
                              model->bans[i].node);
    }
}

static void print_text(const struct state *state, struct hf_buf *out)
{
    text_summary(state, out);
    text_sections(state, out);
    text_rest(state, out);
}

/* --- HTML: the same headings and items --- */

static int depth_of(const char *line)
{
    size_t blanks = strspn(line, " ");

    return strncmp(line + blanks, "* ", 2) == 0 ? (int)(blanks / 2) : 0;
}

static void print_html(const struct state *state, struct hf_buf *out)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int depth = 0;

    print_text(state, &text);
    hf_buf_puts(out, "<!DOCTYPE html>\n<html>\n <head>\n  <meta charset=\"utf-8\"/>\n");
    if (state->view->refresh_s > 0)
        hf_buf_printf(out, "  <meta http-equiv=\"refresh\" content=\"%d\"/>\n", state->view->refresh_s);
    hf_buf_puts(out, "  <title>");
    hf_buf_xml(out, state->view->title == NULL ? "Cluster Status" : state->view->title);
    hf_buf_puts(out, "</title>\n </head>\n <body>\n");
    for (const char *line = hf_buf_text(&text); *line != '\0';) {
        size_t length = strcspn(line, "\n");
        int to = depth_of(line);
        size_t skip = to > 0 ? (size_t)to * 2 + 2 : 0;
        HF_CLEANUP(hf_freep) char *words = hf_asprintf("%.*s", (int)(length - skip), line + skip);

        for (; depth > to; depth--)
            hf_buf_puts(out, "</ul>\n");
        for (; depth < to; depth++)
            hf_buf_puts(out, "<ul>\n");
        if (*words != '\0') {
            hf_buf_puts(out, to > 0 ? "<li>" : "<h2>");
            hf_buf_xml(out, words);
            hf_buf_puts(out, to > 0 ? "</li>\n" : "</h2>\n");
        }
        line += length + (line[length] == '\n');
    }
    for (; depth > 0; depth--)
        hf_buf_puts(out, "</ul>\n");
    hf_buf_puts(out, " </body>\n</html>\n");
}

/* --- XML --- */

static void set_bool(xmlNode *element, const char *name, bool value)
{
    hf_xml_set(element, name, value ? "true" : "false");
}

static void xml_times(const struct state *state, xmlNode *summary)
{
    xmlNode *xml = hf_xml_add(summary, "last_update");
    HF_CLEANUP(hf_freep) char *client = hf_secret_masked(hf_xml_get_or(state->root, "update-client", ""));
    char text[64];

    time_text(state->now, text);
    hf_xml_set(xml, "time", text);
    xml = hf_xml_add(summary, "last_change");
    last_change(state, text);
    hf_xml_set(xml, "time", text);
    hf_xml_set(xml, "user", hf_xml_get_or(state->root, "update-user", ""));
    hf_xml_set(xml, "client", client);
    hf_xml_set(xml, "origin", hf_xml_get_or(state->root, "update-origin", ""));
}

static void xml_options(const struct state *state, xmlNode *summary)
{
    const struct status_model *model = state->model;
    const xmlNode *options = hf_xml_child(hf_xml_child(state->root, "configuration"), "crm_config");
    const char *symmetric = cib_any_value(options, CIB_PROPERTIES, "symmetric-cluster");
    xmlNode *xml = hf_xml_add(summary, "cluster_options");
    bool everywhere = true;

    hf_parse_bool(symmetric, &everywhere);
    set_bool(xml, "stonith-enabled", model->fencing_enabled);
    set_bool(xml, "symmetric-cluster", everywhere);
    hf_xml_set(xml, "no-quorum-policy", model->no_quorum_policy);
    set_bool(xml, "maintenance-mode", model->maintenance_mode);
    set_bool(xml, "stop-all-resources", model->stop_all);
}

static void xml_summary(const struct state *state, xmlNode *root)
{
    const struct status_model *model = state->model;
    xmlNode *summary = hf_xml_add(root, "summary"), *xml;
    unsigned sections = state->view->sections;

    if (sections & MON_STACK)
        hf_xml_set(hf_xml_add(summary, "stack"), "type", model->stack != NULL ? model->stack : "corosync");
    if (sections & MON_DC) {
        xml = hf_xml_add(summary, "current_dc");
        set_bool(xml, "present", model->dc != NULL);
        if (model->dc != NULL) {
            hf_xml_set(xml, "version", state->dc_version);
            hf_xml_set(xml, "name", model->dc);
            hf_xml_set(xml, "id", dc_id(state));
            set_bool(xml, "with_quorum", model->have_quorum);
        }
    }
    if (sections & MON_TIMES)
        xml_times(state, summary);
    if (sections & MON_COUNTS) {
        hf_xml_setf(hf_xml_add(summary, "nodes_configured"), "number", "%d", model->n_nodes);
        xml = hf_xml_add(summary, "resources_configured");
        hf_xml_setf(xml, "number", "%d", model->n_resources_total);
        hf_xml_setf(xml, "disabled", "%d", model->n_disabled);
        hf_xml_setf(xml, "blocked", "%d", model->n_blocked);
    }
    if (sections & MON_OPTIONS)
        xml_options(state, summary);
}

static void xml_rest(const struct state *state, xmlNode *root)
{
    const struct status_model *model = state->model;
    xmlNode *list = NULL;

    for (int i = 0; (state->view->sections & MON_TICKETS) && i < model->n_tickets; i++) {
        list = i == 0 ? hf_xml_add(root, "tickets") : list;
        xmlNode *xml = hf_xml_add(list, "ticket");
        hf_xml_set(xml, "id", model->tickets[i].id);
        hf_xml_set(xml, "status", model->tickets[i].granted ? "granted" : "revoked");
        set_bool(xml, "standby", model->tickets[i].standby);
    }
    list = NULL;
    for (int i = 0; (state->view->sections & MON_BANS) && i < model->n_bans; i++) {
        if (!ban_counts(state, &model->bans[i]))
            continue;
        list = list == NULL ? hf_xml_add(root, "bans") : list;
        xmlNode *xml = hf_xml_add(list, "ban");
        hf_xml_set(xml, "id", model->bans[i].constraint);
        hf_xml_set(xml, "resource", model->bans[i].resource);
        hf_xml_set(xml, "node", model->bans[i].node);
        hf_xml_setf(xml, "weight", "%d", model->bans[i].score);
        set_bool(xml, "promoted-only", model->bans[i].promoted_only);
        set_bool(xml, "master_only", model->bans[i].promoted_only);
    }
}

static void print_xml(const struct state *state, struct hf_buf *out)
{
    static const struct {
        unsigned section;
        const char *elements[2];
    } parts[] = {
        {MON_NODES, {"nodes", NULL}},
        {MON_RESOURCES, {"resources", NULL}},
    };
    const struct mon_view *view = state->view;
    bool old = view->format == MON_OLD_XML;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *doc = xmlNewDoc((const xmlChar *)"1.0");
    xmlNode *root = xmlNewDocNode(doc, NULL, (const xmlChar *)(old ? "crm_mon" : "pacemaker-result"), NULL);

    xmlDocSetRootElement(doc, root);
    if (old) {
        hf_xml_set(root, "version", HF_VERSION);
    } else {
        hf_xml_set(root, "api-version", "2.30");
        hf_xml_set(root, "request", view->request);
    }
    if (view->sections & MON_SUMMARY)
        xml_summary(state, root);
    sched_print_xml(state->output,
                    (view->sections & MON_ATTRIBUTES ? STATUS_SHOW_ATTRIBUTES : 0U) |
                        (view->sections & MON_OPERATIONS ? STATUS_SHOW_OPERATIONS : 0U) |
                        (view->sections & MON_FAILCOUNTS ? STATUS_SHOW_FAILCOUNTS : 0U) |
                        (view->sections & MON_FAILURES ? STATUS_SHOW_FAILED : 0U),
                    root);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        if ((view->sections & parts[i].section) == 0)
            hf_xml_remove(hf_xml_child(root, parts[i].elements[0]));
    xml_rest(state, root);
    if (!old) {
        xmlNode *status = hf_xml_add(root, "status");
        hf_xml_set(status, "code", "0");
        hf_xml_set(status, "message", "OK");
    }

    HF_CLEANUP(hf_freep) char *text = hf_xml_text(root, true);

    hf_buf_printf(out, "%s\n", text);
}

/* --- one line, for Nagios and the like --- */

static int print_line(const struct state *state, struct hf_buf *out)
{
    const struct status_model *model = state->model;
    int online = 0, standby = 0, maintenance = 0;
    HF_CLEANUP(hf_buf_free) struct hf_buf offline = {0};

    for (int i = 0; i < model->n_nodes; i++) {
        const struct status_node *node = &model->nodes[i];

        if (node->standby && node->online)
            standby++;
        else if (node->maintenance && node->online)
            maintenance++;
        else if (node->online)
            online++;
        else
            hf_buf_printf(&offline, "%soffline node: %s", offline.length > 0 ? ", " : "", node->name);
    }
    if (model->dc == NULL || offline.length > 0) {
        hf_buf_printf(out, "CLUSTER WARN: %s%s%s\n", model->dc == NULL ? "No DC" : "",
                      model->dc == NULL && offline.length > 0 ? ", " : "", hf_buf_text(&offline));
        return COMPAT_ERROR;
    }
    hf_buf_printf(out, "CLUSTER OK: %d node%s online", online, online == 1 ? "" : "s");
    if (standby > 0)
        hf_buf_printf(out, ", %d standby node%s", standby, standby == 1 ? "" : "s");
    if (maintenance > 0)
        hf_buf_printf(out, ", %d maintenance node%s", maintenance, maintenance == 1 ? "" : "s");
    hf_buf_printf(out, ", %d resource instance%s configured\n", model->n_resources_total,
                  model->n_resources_total == 1 ? "" : "s");
    return COMPAT_OK;
}

struct hf_error *mon_print(struct compat *compat, const struct mon_view *view, struct hf_buf *out, int *code)
{
    struct state state = {.view = view, .now = time(NULL)};
    struct hf_error *error = compat_state(compat, &state.output);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    xmlNode *node = NULL;

    if (error != NULL)
        return error;
    if (compat->control != NULL) /* a CIB in a file has no daemon to ask */
        error = compat_node(compat, &reply, &node);
    if (error != NULL)
        return error;
    state.dc_version = node == NULL ? HF_VERSION : hf_xml_get_or(node, "dc-version", "unknown");
    state.root = xmlDocGetRootElement(compat->state_cib);
    state.model = sched_status(state.output);
    *code = COMPAT_OK;
    if (view->format == MON_LINE)
        *code = print_line(&state, out);
    else if (view->format == MON_TEXT)
        print_text(&state, out);
    else if (view->format == MON_HTML)
        print_html(&state, out);
    else
        print_xml(&state, out);
    return NULL;
}
