/* mon_print.c - prints the cluster's state like crm_mon: as text, XML, HTML or one line; see mon.h.
 *
 * The scheduler prints nodes, resources and failures (daemon/sched/sched.h).  This file adds the rest. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/mon.h"
#include "daemon/cib/query.h"
#include "daemon/sched/inspect.h"
#include "lib/duration.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "lib/utf8.h"

struct state {
    const struct mon_view *view;
    const xmlNode *root; /* <cib> */
    struct sched_output *output;
    const struct status_model *model; /* of the whole cluster; sched_status() has only the selection */
    struct filter filter;
    const char *dc_version;
    time_t now;
};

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
        api_time_text(when, text);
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

/* --- the layout of text and HTML: headings with nested lists --- */

static void outline_nest(struct outline *outline, int depth)
{
    for (; outline->open_lists > depth; outline->open_lists--)
        hf_buf_puts(outline->out, "</ul>\n");
    for (; outline->open_lists < depth; outline->open_lists++)
        hf_buf_puts(outline->out, "<ul>\n");
}

void outline_add(struct outline *outline, int depth, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    if (outline->view->format != MON_HTML) {
        hf_buf_printf(outline->out, "%*s%s%s\n", depth * 2, "", depth > 0 ? "* " : "", text);
        return;
    }
    outline_nest(outline, depth);
    hf_buf_puts(outline->out, depth > 0 ? "<li>" : "<h2>");
    hf_buf_xml(outline->out, text);
    hf_buf_puts(outline->out, depth > 0 ? "</li>\n" : "</h2>\n");
}

void outline_section(struct outline *outline, const char *title)
{
    if (outline->view->format != MON_HTML && outline->out->length > 0)
        hf_buf_putc(outline->out, '\n');
    outline_add(outline, 0, "%s", title);
}

/* --- the content of text and HTML --- */

static void outline_counts(struct outline *outline, const struct status_model *model)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf notes = {0};

    if (model->n_disabled > 0)
        hf_buf_printf(&notes, " (%d DISABLED", model->n_disabled);
    if (model->n_blocked > 0)
        hf_buf_printf(&notes, "%s%d BLOCKED from further action due to failure",
                      model->n_disabled > 0 ? ", " : " (", model->n_blocked);
    outline_add(outline, 1, "%d node%s configured", model->n_nodes, model->n_nodes == 1 ? "" : "s");
    outline_add(outline, 1, "%d resource instance%s configured%s%s", model->n_resources_total,
                model->n_resources_total == 1 ? "" : "s", hf_buf_text(&notes), notes.length > 0 ? ")" : "");
}

static void outline_times(struct outline *outline, const struct state *state)
{
    static const struct {
        const char *word, *attribute;
    } parts[] = {{"by", "update-user"}, {"via", "update-client"}, {"on", "update-origin"}};
    HF_CLEANUP(hf_buf_free) struct hf_buf origin = {0};
    char text[64];

    api_time_text(state->now, text);
    outline_add(outline, 1, "Last updated: %s", text);
    last_change(state, text);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        if (*hf_xml_get_or(state->root, parts[i].attribute, "") != '\0')
            put_origin(&origin, parts[i].word, hf_xml_get(state->root, parts[i].attribute));
    outline_add(outline, 1, "Last change:  %s%s", text, hf_buf_text(&origin));
}

static void outline_summary(struct outline *outline, const struct state *state)
{
    const struct status_model *model = state->model;
    unsigned sections = state->view->sections;

    outline_add(outline, 0, "Cluster Summary:");
    if (sections & MON_STACK)
        outline_add(outline, 1, "Stack: %s", model->stack != NULL ? model->stack : "corosync");
    if ((sections & MON_DC) && model->dc == NULL)
        outline_add(outline, 1, "Current DC: NONE");
    else if ((sections & MON_DC) && state->view->detail)
        outline_add(outline, 1, "Current DC: %s (%s) (version %s) - partition %s quorum", model->dc,
                    dc_id(state), state->dc_version, model->have_quorum ? "with" : "WITHOUT");
    else if (sections & MON_DC)
        outline_add(outline, 1, "Current DC: %s (version %s) - partition %s quorum", model->dc,
                    state->dc_version, model->have_quorum ? "with" : "WITHOUT");
    if (sections & MON_TIMES)
        outline_times(outline, state);
    if (sections & MON_COUNTS)
        outline_counts(outline, model);
    if (sections & MON_OPTIONS) {
        outline_add(outline, 1, "Fencing: %s", model->fencing_enabled ? "enabled" : "disabled");
        outline_add(outline, 1, "No quorum policy: %s", model->no_quorum_policy);
    }
}

static void outline_maintenance(struct outline *outline, const struct status_model *model)
{
    if (!model->maintenance_mode && !model->stop_all)
        return;
    outline_section(outline, "              *** Resource management is DISABLED ***");
    outline_add(outline, 0, "  The cluster will %s",
                model->maintenance_mode ? "not attempt to start, stop or recover services"
                                        : "keep all resources stopped");
}

static void outline_status_item(void *context, enum sched_section section, int depth, const char *text)
{
    static const unsigned sections[] = {
        [SCHED_SECTION_NODES] = MON_NODES,           [SCHED_SECTION_RESOURCES] = MON_RESOURCES,
        [SCHED_SECTION_ATTRIBUTES] = MON_ATTRIBUTES, [SCHED_SECTION_FAILCOUNTS] = MON_FAILCOUNTS,
        [SCHED_SECTION_FAILURES] = MON_FAILURES,
    };
    struct outline *outline = context;

    if ((outline->view->sections & outline->sections & sections[section]) == 0)
        return;
    if (depth == 0)
        outline_section(outline, text);
    else
        outline_add(outline, depth, "%s", text);
}

static bool ban_counts(const struct state *state, const struct status_ban *ban)
{
    const char *prefix = state->view->ban_prefix;

    return prefix == NULL || strncmp(ban->constraint, prefix, strlen(prefix)) == 0;
}

static void outline_tickets(struct outline *outline, const struct status_model *model)
{
    if (model->n_tickets > 0)
        outline_section(outline, "Tickets:");
    for (int i = 0; i < model->n_tickets; i++) {
        const struct status_ticket *ticket = &model->tickets[i];
        char text[API_TIME_SIZE];
        HF_CLEANUP(hf_freep)
        char *since = hf_asprintf(" last-granted=\"%s\"", api_time_text(ticket->last_granted, text));

        outline_add(outline, 1, "%s:\t%s%s%s", ticket->id, ticket->granted ? "granted" : "revoked",
                    ticket->standby ? " [standby]" : "", ticket->last_granted > 0 ? since : "");
    }
}

static void outline_bans(struct outline *outline, const struct state *state)
{
    const struct status_model *model = sched_status(state->output);

    if (model->n_bans > 0)
        outline_section(outline, "Negative Location Constraints:");
    for (int i = 0; i < model->n_bans; i++)
        if (ban_counts(state, &model->bans[i]))
            outline_add(outline, 1, "%s\tprevents %s from running %son %s", model->bans[i].constraint,
                        model->bans[i].resource, model->bans[i].promoted_only ? "in Promoted role " : "",
                        model->bans[i].node);
}

/* Adds the sections from <nodes> to <fence_history>. */
static void add_status(const struct state *state, xmlNode *root)
{
    unsigned sections = state->view->sections;

    sched_print_xml(state->output,
                    (sections & MON_ATTRIBUTES ? STATUS_SHOW_ATTRIBUTES : 0U) |
                        (sections & MON_OPERATIONS ? STATUS_SHOW_OPERATIONS : 0U) |
                        (sections & MON_FAILCOUNTS ? STATUS_SHOW_FAILCOUNTS : 0U) |
                        (sections & MON_FAILURES ? STATUS_SHOW_FAILED : 0U),
                    root);
    mon_restrict_history(hf_xml_child(root, "node_history"), &state->filter);
    mon_add_fencing(root, state->view, state->root);
    api_fit_status(root);
}

static void print_outline(const struct state *state, struct hf_buf *out)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *xml = xmlNewNode(NULL, (const xmlChar *)"status");
    const struct mon_view *view = state->view;
    struct outline outline = {.view = view, .out = out, .sections = MON_ALL};
    unsigned flags = (view->inactive ? STATUS_SHOW_INACTIVE : 0U) |
                     (view->detail ? STATUS_SHOW_DETAIL | STATUS_SHOW_TECHNICAL | STATUS_NODE_DETAIL : 0U) |
                     (view->by_node ? STATUS_BY_NODE : 0U) | (view->brief ? STATUS_BRIEF : 0U) |
                     STATUS_SHOW_PENDING;

    add_status(state, xml);
    if (view->sections & MON_SUMMARY)
        outline_summary(&outline, state);
    if (view->sections & MON_MAINTENANCE)
        outline_maintenance(&outline, state->model);
    sched_outline(state->output, flags | STATUS_SHOW_ATTRIBUTES, outline_status_item, &outline);
    mon_outline_history(&outline, hf_xml_child(xml, "node_history"), state->root);
    outline.sections = MON_FAILURES;
    if (state->model->n_failures > 0)
        sched_outline(state->output, flags | STATUS_SHOW_FAILED, outline_status_item, &outline);
    mon_outline_fencing(&outline, hf_xml_child(xml, "fence_history"), MON_FENCING_FAILED,
                        "Failed Fencing Actions:");
    if (view->sections & MON_TICKETS)
        outline_tickets(&outline, state->model);
    if (view->sections & MON_BANS)
        outline_bans(&outline, state);
    mon_outline_fencing(
        &outline, hf_xml_child(xml, "fence_history"), MON_FENCING_PENDING | MON_FENCING_SUCCEEDED,
        (view->sections & MON_FENCING_SUCCEEDED) ? "Fencing History:" : "Pending Fencing Actions:");
    outline_nest(&outline, 0);
}

static void print_html(const struct state *state, struct hf_buf *out)
{
    hf_buf_puts(out, "<!DOCTYPE html>\n<html>\n <head>\n  <meta charset=\"utf-8\"/>\n");
    if (state->view->refresh_s > 0)
        hf_buf_printf(out, "  <meta http-equiv=\"refresh\" content=\"%d\"/>\n", state->view->refresh_s);
    hf_buf_puts(out, "  <title>");
    hf_buf_xml(out, state->view->title == NULL ? "Cluster Status" : state->view->title);
    hf_buf_puts(out, "</title>\n </head>\n <body>\n");
    print_outline(state, out);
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

    api_time_text(state->now, text);
    hf_xml_set(xml, "time", text);
    xml = hf_xml_add(summary, "last_change");
    last_change(state, text);
    hf_xml_set(xml, "time", text);
    hf_xml_set(xml, "user", hf_xml_get_or(state->root, "update-user", ""));
    hf_xml_set(xml, "client", client);
    hf_xml_set(xml, "origin", hf_xml_get_or(state->root, "update-origin", ""));
}

static void set_milliseconds(xmlNode *element, const char *name, const char *duration, int64_t ms)
{
    hf_duration_ms_lenient(duration, HF_BARE_SECONDS, &ms);
    hf_xml_setf(element, name, "%lld", (long long)ms);
}

static void xml_options(const struct state *state, xmlNode *summary)
{
    const struct status_model *model = state->model;
    const xmlNode *options = hf_xml_child(hf_xml_child(state->root, "configuration"), "crm_config");
    const char *symmetric = cib_any_value(options, CIB_PROPERTIES, "symmetric-cluster");
    xmlNode *xml = hf_xml_add(summary, "cluster_options");
    const char *timeout = cib_property(state->root, "fencing-timeout");
    bool everywhere = true;

    hf_parse_bool(symmetric, &everywhere);
    set_bool(xml, "stonith-enabled", model->fencing_enabled);
    set_bool(xml, "symmetric-cluster", everywhere);
    hf_xml_set(xml, "no-quorum-policy", model->no_quorum_policy);
    set_bool(xml, "maintenance-mode", model->maintenance_mode);
    set_bool(xml, "stop-all-resources", model->stop_all);
    set_milliseconds(xml, "stonith-timeout-ms",
                     timeout != NULL ? timeout : cib_property(state->root, "stonith-timeout"), 60000);
    set_milliseconds(xml, "priority-fencing-delay-ms", cib_property(state->root, "priority-fencing-delay"),
                     0);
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
    const struct status_model *model = sched_status(state->output);
    xmlNode *list = NULL;
    char text[API_TIME_SIZE];

    for (int i = 0; (state->view->sections & MON_TICKETS) && i < model->n_tickets; i++) {
        list = i == 0 ? hf_xml_add(root, "tickets") : list;
        xmlNode *xml = hf_xml_add(list, "ticket");
        hf_xml_set(xml, "id", model->tickets[i].id);
        hf_xml_set(xml, "status", model->tickets[i].granted ? "granted" : "revoked");
        set_bool(xml, "standby", model->tickets[i].standby);
        if (model->tickets[i].last_granted > 0)
            hf_xml_set(xml, "last-granted", api_time_text(model->tickets[i].last_granted, text));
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

/* Copies each primitive below parent into the nodes where it runs. */
static void xml_group_by_node(xmlNode *nodes, const xmlNode *parent)
{
    HF_XML_EACH_ANY (resource, parent) {
        if (!hf_xml_is(resource, "resource"))
            xml_group_by_node(nodes, resource);
        HF_XML_EACH (place, resource, "node") {
            xmlNode *node = hf_xml_child_by_id(nodes, "node", hf_xml_get_or(place, "id", ""));

            if (node != NULL)
                xmlAddChild(node, xmlCopyNode(resource, 1));
        }
    }
}

static void print_xml(const struct state *state, struct hf_buf *out)
{
    const struct mon_view *view = state->view;
    bool old = view->format == MON_OLD_XML;
    HF_CLEANUP(hf_xml_node_freep)
    xmlNode *root = old ? xmlNewNode(NULL, (const xmlChar *)"crm_mon") : xmlCopyNode(view->envelope, 1);

    if (old)
        hf_xml_set(root, "version", HF_VERSION);
    if (view->sections & MON_SUMMARY)
        xml_summary(state, root);
    add_status(state, root);
    if (view->by_node)
        xml_group_by_node(hf_xml_child(root, "nodes"), hf_xml_child(root, "resources"));
    if ((view->sections & MON_NODES) == 0)
        hf_xml_remove(hf_xml_child(root, "nodes"));
    if ((view->sections & MON_RESOURCES) == 0)
        hf_xml_remove(hf_xml_child(root, "resources"));
    xml_rest(state, root);
    if (!old)
        api_result_finish(root, COMPAT_OK);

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
    struct status_model whole;
    xmlNode *node = NULL;

    if (error != NULL)
        return error;
    if (compat->control != NULL) /* a CIB in a file has no daemon to ask */
        error = compat_node(compat, &reply, &node);
    if (error != NULL)
        return error;
    state.dc_version = node == NULL ? HF_VERSION : hf_xml_get_or(node, "dc-version", "unknown");
    state.root = xmlDocGetRootElement(compat->state_cib);
    if (view->sections & MON_BANS)
        sched_read_constraints(state.output);
    whole = *sched_status(state.output);
    state.model = &whole;
    state.filter = (struct filter){state.root, view->node, view->resource};
    filter_apply(&state.filter, state.output);
    *code = COMPAT_OK;
    if (view->format == MON_LINE)
        *code = print_line(&state, out);
    else if (view->format == MON_TEXT)
        print_outline(&state, out);
    else if (view->format == MON_HTML)
        print_html(&state, out);
    else
        print_xml(&state, out);
    return NULL;
}
