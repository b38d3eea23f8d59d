/* lease_judge.c - checks the invariant of the node lease: an exclusive resource is active on a node only
 * while the lock servers hold the node's lock for it, or while a record says that it is parked there.
 *
 * The invariant can break only when an agent begins, when a lock is released, or when a grant runs out.  It
 * applies to a node as long as any daemon's CIB has the node's claim.  A node without a watchdog cannot keep
 * it when its lock expires, so there the judge waits for a second owner (owners.c). */
#include <string.h>

#include "daemon/cib/query.h"
#include "daemon/node/base/id_set.h"
#include "daemon/sched/history.h"
#include "tests/sim/judge.h"

static bool lease_judge_is_claimed(const struct machine *machine)
{
    for (unsigned i = 0; i < machine->cluster->options.nodes; i++) {
        const xmlNode *cib = cluster_cib(machine->cluster, i);

        if (cib != NULL && hf_xml_get(cib_node_state(cib, machine->name), NODE_LEASE_HOLD) != NULL)
            return true;
    }
    return false;
}

static bool lease_judge_is_parked_in(const xmlNode *cib, const struct machine *machine, const char *resource)
{
    struct id_set parked = {0};
    bool is_parked;

    id_set_assign(&parked, cib_own_value(cib_node(hf_xml_child(cib, "configuration"), machine->name),
                                         CIB_ATTRIBUTES, HISTORY_PARKED));
    is_parked = id_set_has(&parked, resource);
    id_set_clear(&parked);
    return is_parked;
}

static bool lease_judge_is_parked_on(unsigned disk, const struct machine *machine, const char *resource)
{
    struct cib_saved saved = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = world_disk_load(machine->cluster->world, disk, &saved);
    bool is_parked = error == NULL && saved.document != NULL &&
                     lease_judge_is_parked_in(cib_document_root(saved.document), machine, resource);

    cib_saved_free(&saved);
    return is_parked;
}

/* The record must be on the node's own disk, or on most disks if that one is full.  Whether the other nodes
 * obey it shows when they start the resource. */
bool lease_judge_is_parked(const struct machine *machine, const char *resource)
{
    unsigned nodes = machine->cluster->options.nodes, copies = 0;

    if (lease_judge_is_parked_on(machine->number, machine, resource))
        return true;
    for (unsigned disk = 0; disk < nodes; disk++)
        copies += lease_judge_is_parked_on(disk, machine, resource);
    return 2 * copies > nodes;
}

static int64_t lease_judge_held_until(const struct machine *machine)
{
    char lock[32];

    snprintf(lock, sizeof(lock), NODE_LEASE_LOCK_PREFIX "%u", machine->number + 1);
    return promises_held_until(machine, lock);
}

/* A gated resource that is taken over on standby has a lock of its own, and may begin before the node is
 * bound. */
static void lease_judge_check_services(struct machine *machine, const char *occasion)
{
    if (machine->served_alone || lease_judge_held_until(machine) > machine->cluster->events->now)
        return;
    for (const struct service *service = machine->services; service != NULL; service = service->next)
        if (service->claim != SERVICE_STOPPED && !service->gate.installed &&
            owners_is_exclusive(machine->cluster, service->id, service->claim) &&
            lease_judge_is_claimed(machine) && !lease_judge_is_parked(machine, service->id))
            judge_fail(machine->cluster, "nothing runs without the node lease", "%s has %s %s", machine->name,
                       service->id, occasion);
}

void lease_judge_agent_begins(struct machine *machine, const struct operation *operation)
{
    if (operation_param(operation, NODE_LEASE_TOKEN_PARAM) != NULL && !machine->served_alone &&
        lease_judge_held_until(machine) <= machine->cluster->events->now)
        judge_fail(machine->cluster, "nothing runs without the node lease",
                   "%s begins to %s %s without its lock", machine->name, operation->task,
                   operation->resource);
}

/* A watchdog that has appeared after the last renewal is too late. */
static void lease_judge_expire(void *context)
{
    struct machine *machine = context;

    excuses_look(machine->cluster);
    if (machine->evidence.unwatched_at < machine->evidence.renewed_at)
        lease_judge_check_services(machine, "after its lock has expired");
}

void lease_judge_promised(struct machine *machine, bool released)
{
    int64_t until = lease_judge_held_until(machine);

    if (!machine->kernel.runs || !machine->cluster->options.always)
        return;
    if (until > machine->cluster->events->now && until != machine->lease_expiry.at && !released)
        machine->evidence.renewed_at = machine->cluster->events->now;
    if (released && machine->lease_expiry.at != SIM_NEVER)
        lease_judge_check_services(machine, "and releases its lock");
    alarm_set(&machine->lease_expiry, until > machine->cluster->events->now ? until : SIM_NEVER);
}

void lease_judge_boot(struct machine *machine)
{
    alarm_init(&machine->lease_expiry, &machine->kernel, lease_judge_expire, machine);
}
