/* selffence.c - a node's part in watchdog fencing (stonith-watchdog-timeout).
 *
 * The other nodes consider a node fenced once it has been missing for long enough.  This is safe only if its
 * watchdog is armed whenever it runs resources, and is not fed without quorum (node_duty()).  A node that is
 * still a member has quorum, so it must be ordered to reset itself. */
#include "daemon/node/quorum/private.h"

bool selffence_is_relied_on(const struct node *node)
{
    const char *timeout =
        node_property(node, "fencing-watchdog-timeout", node_property(node, "stonith-watchdog-timeout", "0"));
    int64_t ms = 0;

    return fence_parse_time(timeout, &ms) && ms > 0 && node_fencing_enabled(node);
}

/* A node publishes its watchdog together with its history.  One that has published nothing since the cluster
 * started is taken to be equipped like this one.  If it is not, it has parked its resources (watchdog.c). */
int64_t selffence_reset_ms(const struct node *node, uint32_t target)
{
    const xmlNode *state = node_cib_state(node, target);
    int64_t watchdog_ms = 0;
    /* Fencing may have been enabled after the loss. */
    int64_t stop_ms = hf_xml_get(state, NODE_LEASE_HOLD) != NULL ? SELFFENCE_LEASED_STOP_MS : 0;

    if (hf_xml_child(state, "lrm") == NULL && hf_xml_get(state, NODE_WATCHDOG) == NULL)
        state = node_cib_state(node, node->self);
    hf_parse_int64(hf_xml_get(state, NODE_WATCHDOG), &watchdog_ms);
    return watchdog_ms > 0 ? drain_reaction_ms(node, target) + stop_ms + watchdog_ms : -1;
}

void selffence_ordered(struct node *node, uint32_t by)
{
    node_log(node, LOG_CRIT, "%s is fencing this node: the watchdog is no longer fed", node_name(node, by));
    node->quorum->must_reset = true;
}

bool selffence_is_ordered(const struct node *node)
{
    return node->quorum->must_reset;
}
