/* resource_digests.c - `crm_resource --digests`, which shows the hashes that the scheduler uses to detect a
 * changed parameter; see resource.h. */
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/resource.h"
#include "daemon/sched/digest.h"
#include "daemon/sched/inspect.h"

struct digest_kind {
    const char *type, *description;
    const char *list; /* names between spaces, or NULL */
    bool keep;        /* whether the digest covers the listed parameters or the others */
};

/* Returns the history entry that records which parameters are private or reloadable, or NULL. */
static const xmlNode *find_entry(const struct resource_options *options)
{
    const xmlNode *lrm = hf_xml_child(cib_node_state(options->cib, options->node), "lrm");
    const xmlNode *history =
        hf_xml_child_by_id(hf_xml_child(lrm, "lrm_resources"), "lrm_resource", options->resource);
    const xmlNode *best = NULL;

    HF_XML_EACH (entry, history, "lrm_rsc_op") {
        if (hf_xml_get(entry, "op-restart-digest") != NULL)
            return entry;
        if (best == NULL && strcmp(hf_xml_get_or(entry, "interval", "0"), "0") == 0)
            best = entry;
    }
    return best;
}

static void add_parameters(xmlNode *parameters, const struct operation *op, const struct digest_kind *kind)
{
    for (size_t i = 0; i < op->n_params; i++) {
        const char *name = op->params[i].name;
        HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", name);
        bool listed = kind->list != NULL && strstr(kind->list, word) != NULL;
        bool counts =
            !operation_is_meta(name) || (op->interval_ms > 0 && strcmp(name, "CRM_meta_timeout") == 0);

        if (counts && listed == kind->keep && xmlValidateNCName((const xmlChar *)name, 0) == 0)
            hf_xml_set(parameters, name, op->params[i].value);
    }
}

static void print_digest(xmlNode *parent, const struct operation *op, const struct digest_kind *kind)
{
    char hash[SCHED_DIGEST_SIZE];

    sched_digest_operation(op, kind->list, kind->keep, hash);
    if (parent == NULL) {
        printf("%s (%s parameters)\n", hash, kind->description);
        return;
    }

    xmlNode *xml = hf_xml_add(parent, "digest");

    hf_xml_set(xml, "type", kind->type);
    hf_xml_set(xml, "hash", hash);
    add_parameters(hf_xml_add(xml, "parameters"), op, kind);
}

int resource_show_digests(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(operation_clear) struct operation op = {0};
    const xmlNode *entry;
    const char *secrets;
    xmlNode *xml = NULL;
    int64_t interval = 0;

    if (options->node == NULL)
        return compat_fail(compat, COMPAT_USAGE, "--digests requires --node");
    entry = find_entry(options);
    operation_copy(&op, &options->overrides);
    operation_set(&op.resource, options->resource);
    operation_set(&op.task, entry != NULL ? hf_xml_get_or(entry, "operation", "start") : "start");
    hf_parse_int64(operation_param(&op, "CRM_meta_interval"), &interval);
    op.interval_ms = (uint32_t)interval;
    if (!hf_xml_is(options->xml, "primitive") ||
        !sched_complete_operation(options->state, options->node, &op))
        return compat_fail(compat, RUNNER_OCF_UNIMPLEMENTED, "--digests requires a primitive resource");
    if (compat->result != NULL) {
        xml = hf_xml_add(compat->result, "digests");
        hf_xml_set(xml, "resource", op.resource);
        hf_xml_set(xml, "node", options->node);
        hf_xml_set(xml, "task", op.task);
        hf_xml_setf(xml, "interval", "%ums", op.interval_ms);
    }
    secrets = entry != NULL ? hf_xml_get(entry, "op-secure-params") : " passwd password user ";
    print_digest(xml, &op, &(struct digest_kind){"all", "all", NULL, false});
    print_digest(xml, &op, &(struct digest_kind){"nonprivate", "non-private", secrets, false});
    if (entry != NULL && hf_xml_get(entry, "op-restart-digest") != NULL)
        print_digest(xml, &op,
                     &(struct digest_kind){"nonreloadable", "non-reloadable",
                                           hf_xml_get(entry, "op-force-restart"), true});
    return COMPAT_OK;
}
