/* operations.c - `crm_resource --list-operations`, which prints the operation history; see resource.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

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

static const char *status_text(const xmlNode *op)
{
    static const char *const texts[] = {"pending",           "complete",
                                        "Cancelled",         "Timed Out",
                                        "Not supported",     "Error",
                                        "Hard error",        "Fatal error",
                                        "Not installed",     "Internal communication failure",
                                        "Cannot execute now"};
    long status = strtol(hf_xml_get_or(op, "op-status", "0"), NULL, 10);

    return status >= -1 && status < (long)HF_ARRAY_LENGTH(texts) - 1 ? texts[status + 1] : "unknown";
}

static void print_operation(const struct sched_output *output, const char *node, const xmlNode *history,
                            const xmlNode *op)
{
    const char *id = hf_xml_get_or(history, "id", "");
    const struct status_resource *resource = compat_find_resource(output, id);
    int64_t when = 0;
    char text[64] = "";
    struct tm parts;

    if (resource == NULL)
        printf("Unknown resource %s", id);
    else
        printf("%s\t(%s):\t %s", id, resource->agent, resource->state);
    printf(": %s (node=%s, call=%s, rc=%s", hf_xml_get_or(op, "operation_key", hf_xml_get_or(op, "id", "")),
           node, hf_xml_get_or(op, "call-id", "-1"), hf_xml_get_or(op, "rc-code", ""));
    if (hf_parse_int64(hf_xml_get(op, "last-rc-change"), &when) && when > 0) {
        time_t seconds = (time_t)when;

        if (localtime_r(&seconds, &parts) != NULL)
            strftime(text, sizeof(text), "%a %b %e %H:%M:%S %Y", &parts);
        printf(", last-rc-change='%s', exec=%sms", text, hf_xml_get_or(op, "exec-time", "0"));
    }
    printf("): %s\n", status_text(op));
}

static void print_history(const struct sched_output *output, const char *node, const xmlNode *history,
                          bool all)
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
        print_operation(output, node, history, ops[i]);
}

struct hf_error *resource_list_operations(struct compat *compat, const char *resource, const char *node,
                                          bool all)
{
    struct sched_output *output;
    xmlNode *root;
    struct hf_error *error = compat_state(compat, &output);

    if (error == NULL)
        error = compat_cib(compat, &root);
    if (error != NULL)
        return error;
    HF_XML_EACH (state, hf_xml_child(root, "status"), "node_state") {
        const char *name = hf_xml_get_or(state, "uname", "");

        if (node != NULL && strcmp(node, name) != 0)
            continue;
        HF_XML_EACH (history, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
            if (resource == NULL || strcmp(hf_xml_get_or(history, "id", ""), resource) == 0)
                print_history(output, name, history, all);
    }
    return NULL;
}
