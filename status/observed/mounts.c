/* mounts.c - findings about file systems without which a node cannot start its services. */
#include "proto/facts/guard.h"
#include "status/observed/private.h"

static bool has_gated(const struct status_resource *resources, int count)
{
    for (int i = 0; i < count; i++)
        if (resources[i].is_gated || has_gated(resources[i].children, resources[i].n_children))
            return true;
    return false;
}

/* A guard that is stopped or has no gate in the kernel is not expected to have pins. */
static void find_missing_pins(const struct observed *observed, const struct machine *machine)
{
    const struct fact *fact = facts_next(&machine->facts, FACT_PINS_MISSING, NULL);

    if (fact == NULL || facts_find(&machine->facts, FACT_SERVICE_GATE, FACT_GATE_SUPPORTED, NULL) == NULL ||
        observed->report == NULL ||
        !has_gated(observed->report->model->resources, observed->report->model->n_resources))
        return;
    finding_set_remedy(
        findings_add(observed->findings, FINDING_GATE_UNAVAILABLE, SEVERITY_DEGRADED, fact->field[0],
                     machine->name, "gated services cannot run on %s: %s has been unmounted or removed",
                     machine->name, fact->field[0]),
        "mountpoint -q /sys/fs/bpf || mount -t bpf bpf /sys/fs/bpf; systemctl restart holdfast-guard");
}

void observed_find_mounts(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        find_missing_pins(observed, machine);
        FACTS_EACH (fact, &machine->facts, FACT_FULL)
            finding_set_remedy(findings_add(observed->findings, FINDING_DISK_ERROR, SEVERITY_DEGRADED,
                                            fact->field[0], machine->name,
                                            "%s is full on %s, so resources may fail to start there",
                                            fact->field[0], machine->name),
                               "free some space in that file system");
    }
}
