/* stonith_history.c - the commands of stonith_admin that read or clear the fencing history. */
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "cli/pacemaker/stonith.h"
#include "daemon/cib/query.h"
#include "lib/print.h"

static bool has(const xmlNode *event, const char *name, const char *value)
{
    return strcasecmp(hf_xml_get_or(event, name, ""), value) == 0;
}

static time_t time_of(const xmlNode *event)
{
    int64_t when = 0;

    hf_parse_int64(hf_xml_get(event, "time"), &when);
    return (time_t)when;
}

/* Steps through the events of a node, or of "*", from the newest to the oldest. NULL begins and ends. */
static const xmlNode *older(const xmlNode *cib, const char *node, const xmlNode *event)
{
    event = event != NULL ? xmlPreviousElementSibling((xmlNode *)event)
                          : xmlLastElementChild(hf_xml_child(hf_xml_child(cib, "status"), "fence-history"));
    while (event != NULL && strcmp(node, "*") != 0 && !has(event, "target", node))
        event = xmlPreviousElementSibling((xmlNode *)event);
    return event;
}

static const xmlNode *latest_success(const xmlNode *cib, const char *node, bool with_unfencing)
{
    for (const xmlNode *event = NULL; (event = older(cib, node, event)) != NULL;)
        if (has(event, "state", "success") && (with_unfencing || !has(event, "action", "on")))
            return event;
    return NULL;
}

bool stonith_done_lately(const struct stonith_options *options, const xmlNode *cib, const char *action)
{
    const xmlNode *event = latest_success(cib, options->subject, true);
    time_t now = time(NULL);

    return has(event, "target", options->subject) && has(event, "action", action) && time_of(event) <= now &&
           time_of(event) >= now - options->tolerance_ms / 1000;
}

void compat_add_fence_event(xmlNode *list, const xmlNode *event)
{
    xmlNode *xml = hf_xml_add(list, "fence_event");
    char when[API_TIME_SIZE];

    hf_xml_set(xml, "action", hf_xml_get_or(event, "action", ""));
    hf_xml_set(xml, "target", hf_xml_get_or(event, "target", ""));
    hf_xml_set(xml, "client", "holdfastd");
    hf_xml_set(xml, "origin", hf_xml_get_or(event, "origin", ""));
    hf_xml_set(xml, "status", hf_xml_get_or(event, "state", "failed"));
    if (has(event, "state", "pending")) {
        hf_xml_set(xml, "extended-status", "pending");
        return;
    }
    hf_xml_set(xml, "delegate", hf_xml_get(event, "node"));
    hf_xml_set(xml, "exit-reason", hf_xml_get(event, "reason"));
    hf_xml_set(xml, "completed", api_utc_text(time_of(event), when));
}

static void print_event(const xmlNode *event, bool verbose)
{
    const char *action = has(event, "action", "off")  ? "turning off"
                         : has(event, "action", "on") ? "unfencing"
                                                      : "reboot";
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    char when[API_TIME_SIZE];

    hf_buf_printf(&line, "%s of %s ", action, hf_xml_get_or(event, "target", ""));
    if (has(event, "state", "failed"))
        hf_buf_printf(&line, "failed (%s): ", hf_xml_get_or(event, "reason", "unknown error"));
    else
        hf_buf_puts(&line, has(event, "state", "success") ? "successful: " : "pending: ");
    if (hf_xml_get(event, "node") != NULL)
        hf_buf_printf(&line, "delegate=%s, ", hf_xml_get(event, "node"));
    hf_buf_printf(&line, "client=holdfastd, origin=%s", hf_xml_get_or(event, "origin", ""));
    if (!has(event, "state", "pending"))
        hf_buf_printf(&line, ", %s='%s'", verbose ? "completed" : "last-successful",
                      api_utc_text(time_of(event), when));
    hf_print_data("%s\n", hf_buf_text(&line));
}

static int clear_history(struct compat *compat, const struct stonith_options *options)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *request = xmlNewNode(NULL, BAD_CAST "forget-fencing");
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error;

    if (strcmp(options->subject, "*") != 0)
        hf_xml_set(request, "node", options->subject);
    text = hf_xml_text(request, false);
    error = compat_call(compat, text, NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (compat->result == NULL && !options->quiet)
        hf_print_data("cleaning up fencing-history for node %s\n", options->subject);
    return COMPAT_OK;
}

int stonith_history(struct compat *compat, const struct stonith_options *options, const xmlNode *cib)
{
    const xmlNode *latest = latest_success(cib, options->subject, true);
    bool time_only = options->quiet && compat->result == NULL;
    struct stonith_list list;

    if (options->cleanup)
        return clear_history(compat, options);
    /* The history is part of the CIB, so this node already has that of all others. */
    if (options->broadcast && compat->result == NULL && !options->quiet)
        puts("gather fencing-history from all nodes");
    list = stonith_list_begin(compat, "fencing history", "event");
    if (time_only && latest != NULL)
        printf("%lld\n", (long long)time_of(latest));
    for (const xmlNode *event = NULL; !time_only && (event = older(cib, options->subject, event)) != NULL;) {
        /* ocf:pacemaker:controld looks for pending operations without --verbose. */
        if (!options->verbose && event != latest && !has(event, "state", "pending"))
            continue;
        list.count++;
        if (list.xml != NULL)
            compat_add_fence_event(list.xml, event);
        else
            print_event(event, options->verbose);
    }
    stonith_list_end(&list);
    return COMPAT_OK;
}

int stonith_last(struct compat *compat, const struct stonith_options *options, const xmlNode *cib)
{
    const xmlNode *by_id = hf_xml_child_by_id(cib_section(cib, "nodes"), "node", options->subject);
    const xmlNode *event = latest_success(
        cib, options->as_node_id ? hf_xml_get_or(by_id, "uname", "") : options->subject, false);
    char text[API_TIME_SIZE] = "";

    if (event != NULL && compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "last-fenced");

        hf_xml_set(xml, "target", options->subject);
        hf_xml_set(xml, "when", api_utc_text(time_of(event), text));
    } else if (event != NULL) {
        hf_print_data("Node %s last fenced at: %s\n", options->subject, api_time_text(time_of(event), text));
    } else if (compat->result == NULL) {
        hf_print_data("Node %s has never been fenced\n", options->subject);
    }
    return COMPAT_OK;
}
