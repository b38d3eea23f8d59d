/* state.c - the scheduler's view of the CIB, for commands that show where resources run; see compat.h. */
#include <string.h>
#include <time.h>

#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/lookup.h"
#include "daemon/sched/inspect.h"
#include "lib/zone.h"

/* Holdfast's nodes do not store this attribute. Without it, they would be shown as very old Pacemaker nodes.
 */
static void add_feature_sets(xmlNode *cib)
{
    HF_XML_EACH (state, hf_xml_child(cib, "status"), "node_state")
        cib_pair_add(hf_xml_ensure(hf_xml_ensure(state, "transient_attributes"), CIB_ATTRIBUTES),
                     "#feature-set", SCHED_FEATURE_SET);
}

struct hf_error *compat_state(struct compat *compat, struct sched_output **output)
{
    int64_t now = (int64_t)time(NULL);
    struct sched_input input = {.now = now, .utc_offset = hf_utc_offset(now), .status_only = true};
    xmlNode *root;
    struct hf_error *error = NULL;

    if (compat->state == NULL)
        error = compat_cib(compat, &root);
    if (error == NULL && compat->state == NULL) {
        /* The scheduler needs <cib> as the root, but it is nested in the daemon's reply. */
        compat->state_cib = xmlNewDoc((const xmlChar *)"1.0");
        xmlDocSetRootElement(compat->state_cib, xmlDocCopyNode(root, compat->state_cib, 1));
        if (compat->control != NULL)
            add_feature_sets(xmlDocGetRootElement(compat->state_cib));
        error = sched_run(compat->state_cib, &input, &compat->state);
    }
    *output = compat->state;
    return error;
}

void compat_forget(struct compat *compat)
{
    sched_output_free(compat->state);
    compat->state = NULL;
    xmlFreeDoc(compat->state_cib);
    compat->state_cib = NULL;
    xmlFreeDoc(compat->cib);
    compat->cib = NULL;
    hf_control_close(compat->control);
    compat->control = NULL;
}

static const struct status_resource *find(const struct status_resource *resources, int count, const char *id)
{
    for (int i = 0; i < count; i++) {
        if (lookup_names(resources[i].id, id))
            return &resources[i];

        const struct status_resource *below = find(resources[i].children, resources[i].n_children, id);

        if (below != NULL)
            return below;
    }
    return NULL;
}

const struct status_resource *compat_find_resource(const struct sched_output *output, const char *id)
{
    const struct status_model *model = sched_status(output);

    return find(model->resources, model->n_resources, id);
}

static int count_active(const struct status_resource *resources, int count, const char *id, const char *node)
{
    int active = 0;

    for (int i = 0; i < count; i++) {
        const struct status_resource *each = &resources[i];
        bool wanted = id == NULL || lookup_names(each->id, id);

        active += count_active(each->children, each->n_children, wanted ? NULL : id, node);
        for (int n = 0; wanted && each->kind == STATUS_PRIMITIVE && n < each->n_nodes; n++)
            active += node == NULL || strcmp(each->nodes[n], node) == 0;
    }
    return active;
}

int compat_count_active(const struct sched_output *output, const char *id, const char *node)
{
    const struct status_model *model = sched_status(output);

    return count_active(model->resources, model->n_resources, id, node);
}

struct hf_error *compat_settle(struct compat *compat, int64_t ms)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<settle timeout=\"%lld\"/>", (long long)ms);

    return compat_call_for(compat, request, ms, NULL);
}
