/* operations.c - `crm_resource --list-operations`, which prints the operation history; see resource.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/pacemaker/resource.h"
#include "daemon/sched/sched.h"

static long call_of(const xmlNode *op)
{
    return strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
}

static bool is_done(const xmlNode *op)
{
    return strcmp(hf_xml_get_or(op, "op-status", "0"), "0") == 0;
}

/* Sorts by call id.  A pending operation has the id -1, and sorts last. */
static int by_call(const void *one, const void *other)
{
    unsigned long a = (unsigned long)call_of(*(const xmlNode *const *)one);
    unsigned long b = (unsigned long)call_of(*(const xmlNode *const *)other);

    return (a > b) - (a < b);
}

/* The index of the last start, or of an operation that implies one.  Returns count if the resource has
 * stopped since. */
static size_t first_active(const xmlNode *const *ops, size_t count)
{
    size_t start = 0, stop = 0, implied = 0; /* positions from 1, 0 for none */

    for (size_t i = 0; i < count; i++) {
        const char *task = hf_xml_get_or(ops[i], "operation", "");
        const char *rc = hf_xml_get_or(ops[i], "rc-code", "");

        if (strcmp(task, "stop") == 0 && is_done(ops[i]))
            stop = i + 1;
        else if (strcmp(task, "start") == 0 || strcmp(task, "migrate_from") == 0)
            start = i + 1;
        else if (strcmp(task, "promote") == 0 || strcmp(task, "demote") == 0 ||
                 (implied <= stop && strcmp(task, "monitor") == 0 &&
                  (strcmp(rc, "0") == 0 || strcmp(rc, "8") == 0)))
            implied = i + 1;
    }
    if (start == 0)
        start = implied;
    return start < stop ? count : start == 0 ? 0 : start - 1;
}

static xmlNode *describe_operation(const struct status_resource *resource, const char *node,
                                   const xmlNode *op)
{
    xmlNode *xml = xmlNewNode(NULL, (const xmlChar *)"operation");
    int64_t when = 0, status = 0;
    char text[API_TIME_SIZE];

    hf_parse_int64(hf_xml_get(op, "op-status"), &status);
    hf_xml_set(xml, "op", hf_xml_get_or(op, "operation_key", hf_xml_get_or(op, "id", "")));
    hf_xml_set(xml, "node", node);
    hf_xml_set(xml, "call", hf_xml_get_or(op, "call-id", "-1"));
    hf_xml_set(xml, "rc", hf_xml_get_or(op, "rc-code", ""));
    hf_xml_set(xml, "status", api_execution_text((int)status));
    if (resource != NULL) {
        hf_xml_set(xml, "rsc", resource->id);
        hf_xml_set(xml, "agent", resource->agent);
    }
    if (hf_parse_int64(hf_xml_get(op, "last-rc-change"), &when) && when > 0) {
        hf_xml_set(xml, "last-rc-change", api_time_text(when, text));
        hf_xml_set(xml, "exec-time", hf_xml_get_or(op, "exec-time", "0"));
    }
    return xml;
}

static void print_operation(const struct compat *compat, const char *node, const xmlNode *op)
{
    const char *id = hf_xml_get_or(op->parent, "id", "");
    const struct status_resource *resource = compat_find_resource(compat->state, id);
    xmlNode *xml = describe_operation(resource, node, op);

    if (compat->result != NULL) {
        xmlAddChild(hf_xml_ensure(compat->result, "operations"), xml);
        return;
    }
    if (resource == NULL)
        printf("Unknown resource %s", id);
    else
        printf("%s\t(%s):\t %s", id, resource->agent, resource->state);
    printf(": %s (node=%s, call=%s, rc=%s", hf_xml_get(xml, "op"), node, hf_xml_get(xml, "call"),
           hf_xml_get(xml, "rc"));
    if (hf_xml_get(xml, "last-rc-change") != NULL)
        printf(", last-rc-change='%s', exec=%sms", hf_xml_get(xml, "last-rc-change"),
               hf_xml_get(xml, "exec-time"));
    printf("): %s\n", hf_xml_get(xml, "status"));
    xmlFreeNode(xml);
}

static void print_history(const struct compat *compat, const char *node, const xmlNode *history, bool all)
{
    size_t count = 0, capacity = 0;
    HF_CLEANUP(hf_freep) const xmlNode **ops = NULL;

    HF_XML_EACH (op, history, "lrm_rsc_op") {
        hf_grow(&ops, &capacity, count + 1, sizeof(*ops));
        ops[count++] = op;
    }
    if (count == 0)
        return;
    qsort(ops, count, sizeof(*ops), by_call);
    for (size_t i = all ? 0 : first_active(ops, count); i < count; i++)
        print_operation(compat, node, ops[i]);
}

int resource_list_operations(struct compat *compat, const struct resource_options *options)
{
    HF_XML_EACH (state, hf_xml_child(options->cib, "status"), "node_state") {
        const char *name = hf_xml_get_or(state, "uname", "");

        if (options->node != NULL && strcmp(options->node, name) != 0)
            continue;
        HF_XML_EACH (history, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
            if (options->resource == NULL || strcmp(hf_xml_get_or(history, "id", ""), options->resource) == 0)
                print_history(compat, name, history, options->command == 'o');
    }
    return COMPAT_OK;
}
