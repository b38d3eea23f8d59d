/* reprobe.c - has resources probed again when their maintenance ends (daemon/sched/maintenance.h).
 *
 * Only the scheduler knows what is managed, so the first plan after a maintenance is made, and then
 * discarded. The next plan finds no history for those resources, and probes them before it starts anything.
 */
#include "daemon/node/coordinator/private.h"
#include "daemon/sched/maintenance.h"

static void reprobe_drop_history(void *update, const char *node_id, const char *resource, const char *started)
{
    if (started != NULL)
        cib_status_set_attribute(update, node_id, HISTORY_STARTED_HERE, started);
    cib_status_remove_history(update, node_id, resource, NULL);
}

bool reprobe_outdates(struct node *node, struct sched_output *plan)
{
    struct controller *controller = node->controller;
    HF_CLEANUP(hf_freep) char *earlier = NULL;
    struct hf_buf update = {0};

    if (!sched_status(plan)->have_quorum) /* nothing may delay the stops */
        return false;
    earlier = controller->left_alone;
    controller->left_alone = sched_left_alone(plan, earlier);
    sched_each_outdated_history(plan, earlier, controller->left_alone, reprobe_drop_history, &update);
    if (update.length == 0)
        return false;
    controller->marking = true;
    node_status_update(node, &update, TICKET_OWN | OWN_MARK);
    return true;
}
