/* lease_change.c - simulates `holdfast lease': the counterpart of setup/lease.c.
 *
 * Each step goes to all nodes, one after another.  A step that fails ends the command as an interruption
 * would, so the nodes may keep different leases. */
#include "tests/sim/machine.h"

#define ORDER_MOST (100 * SIM_MS)

enum { CONFIRMATIONS = 100 }; /* attempts, while the guard waits for its lock servers */

struct progress {
    enum guard_lease_step step;
    unsigned node, attempts;
};

static bool lease_change_order(struct machine *machine, enum guard_lease_step step)
{
    uint32_t lease_ms = machine->cluster->next_lease_ms;

    if (machine->daemon == NULL || !daemon_knows_all(machine))
        return false;
    if (step == GUARD_LEASE_APPLY)
        machine->lease_ms = lease_ms;
    return sim_guard_command(machine,
                             &(struct guard_frame){.type = GUARD_SET_LEASE,
                                                   .serial = 1,
                                                   .lease_order = {.step = step, .lease_ms = lease_ms}});
}

static void lease_change_continue(void *context, const void *bytes, size_t length)
{
    struct cluster *cluster = context;
    struct progress next = *(const struct progress *)bytes;
    bool goes_on;

    if (!lease_change_order(&cluster->machines[next.node], next.step)) {
        goes_on = next.step == GUARD_LEASE_CONFIRM && ++next.attempts < CONFIRMATIONS;
    } else if (++next.node == cluster->options.nodes) {
        goes_on = next.step != GUARD_LEASE_FINISH;
        next = (struct progress){.step = next.step + goes_on};
    } else {
        goes_on = true;
    }
    if (goes_on)
        process_post(&cluster->provider, machine_random(cluster->machines, ORDER_MOST), lease_change_continue,
                     cluster, &next, sizeof(next));
    else
        cluster->next_lease_ms = 0;
}

void sim_lease_change(struct cluster *cluster, uint32_t lease_ms)
{
    if (cluster->next_lease_ms != 0)
        return;
    cluster->next_lease_ms = lease_ms;
    process_post(&cluster->provider, 0, lease_change_continue, cluster,
                 &(struct progress){.step = GUARD_LEASE_CHECK}, sizeof(struct progress));
}
