/* state.c - the scheduler's view of the CIB, for commands that show where resources run; see compat.h. */
#include <string.h>
#include <time.h>

#include "cli/pacemaker/compat.h"
#include "daemon/sched/sched.h"
#include "lib/zone.h"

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
        if (strcmp(resources[i].id, id) == 0)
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
