/* service_gate.c - determines whether the service gate would silence an instance when its lease ends.
 *
 * The configuration alone does not say so: the instance may have been adopted, a process may have left the
 * cgroup, or the node may run an older version.  Only a monitor that has verified the gate counts. */
#include "daemon/cib/monitors.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/sched/history.h"
#include "daemon/sched/model.h"
#include "daemon/sched/takeover.h"

/* VIPs and fence devices may inherit the attributes from the resource defaults. */
bool sc_is_gated(const struct resource *rsc)
{
    return rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_FENCE_DEVICE) && !sc_is_vip(rsc) &&
           sc_true(sc_attr(&rsc->meta, "gated")) && sc_ieq(sc_attr(&rsc->meta, "requires"), "lease");
}

/* A monitor describes the current instance only if it was ordered after the last change of state. */
static enum status_gate monitored_state(const struct history *history)
{
    const struct past_op *change = sc_last_change(history);
    enum status_gate state = STATUS_GATE_PENDING;

    for (int i = 0; change != NULL && i < history->n; i++) {
        const struct past_op *op = &history->ops[i];

        if (op->interval_ms == 0 || op->call <= change->call || !sc_eq(sc_op_says(op, OP_TASK), "monitor") ||
            sc_eq(sc_op_says(op, OP_STATUS), "-1"))
            continue;
        if (sc_get(op->xml, HISTORY_GATE) == NULL)
            return STATUS_GATE_UNVERIFIED;
        state = STATUS_GATE_VERIFIED;
    }
    return state;
}

/* The node's mark outlasts the monitor's entry.  Where no monitor runs, someone may have replaced the
 * instance. */
static bool is_marked(struct run *run, const struct node *node, const struct resource *rsc)
{
    const char *id = (rsc->flags & RSC_UNIQUE) ? rsc->id : rsc->xml_id;

    return sc_attr(&node->attrs, hf_arena_printf(run->arena, HISTORY_GATED "%s", id)) != NULL &&
           (rsc->flags & RSC_MANAGED) && !node->maintenance && !sc_is_parked_on(run, node, rsc) &&
           cib_has_monitor(rsc->ops, (sc_top(rsc)->flags & RSC_PROMOTABLE) != 0);
}

enum status_gate sc_gate_on(struct run *run, const struct node *node, const struct resource *rsc)
{
    enum status_gate state;

    if (!sc_is_gated(rsc))
        return STATUS_GATE_NONE;
    state = monitored_state(sc_instance_history(run, node, rsc));
    if (state != STATUS_GATE_VERIFIED && is_marked(run, node, rsc))
        state = STATUS_GATE_VERIFIED;
    if (state == STATUS_GATE_VERIFIED && shared_storage_of(run->config, rsc->xml_id) != NULL)
        return STATUS_GATE_STORAGE;
    return state;
}
