/* excuses.c - see excuses.h. */
#include "tests/sim/excuses.h"

#include <string.h>

#include "daemon/cib/query.h"
#include "proto/attributes.h"
#include "tests/sim/machine.h"

#define RECOVERY                                                                                             \
    (45000 * SIM_MS)              /* after a hindrance has ended, a node has this time to stop the resource  \
                                   */
#define IN_FLIGHT (1000 * SIM_MS) /* news from just before a partition may not have arrived */
#define LONG_PARTITION (10000 * SIM_MS) /* no wait for a lost node ends sooner */
#define NOTICEABLE (500 * SIM_MS)       /* a shorter operation does not make a stop late */

#define EXCUSE_NAME(kind, name) name,
const char *const excuse_names[] = {"none", EXCUSE_KINDS(EXCUSE_NAME) NULL};

#define EACH_MACHINE(each, of)                                                                               \
    for (struct machine * (each) = (of)->machines; (each) < (of)->machines + (of)->options.nodes; (each)++)

static int64_t excuses_now(const struct machine *machine)
{
    return machine->cluster->events->now;
}

/* --- evidence --- */

static void excuses_hinder_all(struct machine *machine, enum excuse excuse)
{
    for (struct service *service = machine->services; service != NULL; service = service->next)
        if (service->claim != SERVICE_STOPPED)
            service->evidence.hindered_at[excuse] = excuses_now(machine);
}

static void excuses_look_at_daemon(struct machine *machine)
{
    struct machine_evidence *evidence = &machine->evidence;
    const struct process *process = world_place(machine->cluster->world, machine->number);
    bool has_corosync = world_share_ring(machine->cluster->world, machine->number, machine->number);
    bool is_new = machine->daemon != NULL && evidence->daemon_life != process->life + 1;

    if (machine->daemon == NULL || process->stopped || is_new)
        excuses_hinder_all(machine, EXCUSE_NO_DAEMON);
    if (machine->daemon != NULL && !process->stopped)
        evidence->daemon_ran_at = excuses_now(machine);
    if (is_new) {
        evidence->daemon_life = process->life + 1;
        evidence->daemon_began_at = excuses_now(machine);
        evidence->began_without_corosync = true;
        evidence->met = 0;
        EACH_MACHINE (other, machine->cluster)
            other->evidence.met &= ~(1U << machine->number);
    }
    evidence->began_without_corosync &= !has_corosync;
    if (evidence->began_without_corosync)
        excuses_hinder_all(machine, EXCUSE_NO_FIRST_VIEW);
    if (machine->daemon != NULL)
        evidence->daemon_seen_at = excuses_now(machine);
}

static void excuses_look_at_runner(struct machine *machine)
{
    bool has_died = machine->evidence.runner_life != machine->runner_process.life;

    machine->evidence.runner_life = machine->runner_process.life;
    if (machine->runner_process.stopped && !machine->evidence.runner_hang.lasts)
        machine->evidence.runner_hang.began_at = excuses_now(machine);
    if (machine->runner_process.stopped || machine->evidence.runner_hang.lasts)
        machine->evidence.runner_hang.seen_at = excuses_now(machine);
    machine->evidence.runner_hang.lasts = machine->runner_process.stopped;
    if (machine->runner == NULL || machine->runner_process.stopped || has_died)
        excuses_hinder_all(machine, EXCUSE_NO_RUNNER);
    for (struct service *service = machine->services; has_died && service != NULL; service = service->next) {
        service->evidence.is_unprobed = true;
        service->evidence.busy_since = 0;
    }
}

static void excuses_look_at_service(struct machine *machine, struct service *service)
{
    static const enum excuse delays[WORKS] = {[WORK_STOP] = EXCUSE_REMOTE_STOP,
                                              [WORK_PROBE] = EXCUSE_PROBE,
                                              [WORK_RELOAD] = EXCUSE_RELOAD,
                                              [WORK_NOTIFY] = EXCUSE_NOTIFICATION,
                                              [WORK_MIGRATE] = EXCUSE_MIGRATION};
    struct service_evidence *evidence = &service->evidence;
    bool is_slow = evidence->busy_since != 0 && excuses_now(machine) - evidence->busy_since > NOTICEABLE;

    if (evidence->is_unprobed)
        evidence->hindered_at[EXCUSE_UNPROBED] = excuses_now(machine);
    if (is_slow && evidence->work == WORK_START)
        evidence->starting_at = excuses_now(machine);
    else if (is_slow)
        evidence->hindered_at[delays[evidence->work]] = excuses_now(machine);
    if (evidence->busy_since != 0 && evidence->work == WORK_STOP && excuses_now(machine) > evidence->due_at)
        evidence->hindered_at[EXCUSE_FAILED_STOP] = excuses_now(machine);
}

static void excuses_look_at_pair(struct machine *machine, const struct machine *other)
{
    struct machine_evidence *evidence = &machine->evidence;
    bool apart = !world_share_ring(machine->cluster->world, machine->number, other->number);

    if (apart && !evidence->partitions[other->number].lasts)
        evidence->partitions[other->number].began_at = excuses_now(machine);
    if (apart)
        evidence->partitions[other->number].seen_at = excuses_now(machine);
    evidence->partitions[other->number].lasts = apart;
    if (!apart && machine->daemon != NULL && other->daemon != NULL &&
        excuses_now(machine) - evidence->daemon_began_at > IN_FLIGHT &&
        excuses_now(machine) - other->evidence.daemon_began_at > IN_FLIGHT)
        evidence->met |= 1U << other->number;
}

void excuses_look(struct cluster *cluster)
{
    EACH_MACHINE (machine, cluster) {
        if (cluster->options.watchdog_ms == 0 || sim_lock_servers(machine) == 0 ||
            (machine->lacks_watchdog && machine->watchdog.at == SIM_NEVER))
            machine->evidence.unwatched_at = excuses_now(machine);
        excuses_look_at_daemon(machine);
        excuses_look_at_runner(machine);
        for (struct service *service = machine->services; service != NULL; service = service->next)
            excuses_look_at_service(machine, service);
    }
    EACH_MACHINE (machine, cluster)
        EACH_MACHINE (other, cluster)
            excuses_look_at_pair(machine, other);
}

void excuses_forget(struct machine *machine, const char *resource)
{
    struct service *service = service_find(machine, resource);

    if (service != NULL)
        service->evidence.is_unprobed = true;
}

void excuses_agent_begins(struct machine *machine, struct service *service, int work, int64_t allowed)
{
    service->evidence.work = work;
    service->evidence.due_at = excuses_now(machine) + allowed;
    service->evidence.busy_since = work == WORK_OTHER ? 0 : excuses_now(machine);
    if (work == WORK_PROBE)
        service->evidence.probe_began_at = excuses_now(machine);
}

/* A stop that failed before the partition is in the way too. */
static bool excuses_is_blocked(const struct service *service)
{
    return service->evidence.failed_at != 0 &&
           service->evidence.hindered_at[EXCUSE_FAILED_STOP] >= service->evidence.failed_at;
}

void excuses_agent_ends(struct machine *machine, struct service *service, bool failed)
{
    struct service_evidence *evidence = &service->evidence;

    excuses_look_at_service(machine, service);
    evidence->busy_since = 0;
    if (evidence->work == WORK_PROBE)
        evidence->is_unprobed = false;
    if (failed && !excuses_is_blocked(service))
        evidence->failed_at = excuses_now(machine);
    else if (!failed && service->state == SERVICE_STOPPED)
        evidence->failed_at = 0;
    if (service->state == SERVICE_STOPPED)
        evidence->excused_since = 0;
    if (failed && evidence->work == WORK_STOP)
        evidence->hindered_at[EXCUSE_FAILED_STOP] = excuses_now(machine);
}

/* --- the verdict --- */

/* A second start. */
struct takeover {
    struct machine *owner;
    const struct machine *starter;
    const struct service *service;
    bool promotes;
    int64_t since; /* the beginning of the present partition; SIM_NEVER: there is none */
};

/* Whether the stop of `waiting' waits for that of `awaited'. */
static bool excuses_is_ordered(const struct cluster *cluster, const char *waiting, const char *awaited)
{
    for (const struct cluster_order *order = cluster->options.orders; order != NULL && order->first != NULL;
         order++)
        if (strcmp(order->first, waiting) == 0 && strcmp(order->then, awaited) == 0)
            return true;
    return false;
}

/* A failed stop stays in the way for as long as the resource runs. */
static bool excuses_is_recent(const struct takeover *takeover, const struct service *service,
                              enum excuse excuse)
{
    int64_t at = service->evidence.hindered_at[excuse];

    return at != 0 && at >= takeover->since &&
           (excuse == EXCUSE_FAILED_STOP || at > excuses_now(takeover->owner) - RECOVERY);
}

/* Whether the cause has hindered the service itself, or one on the same node that must stop first. */
static bool excuses_is_hindered(const struct takeover *takeover, enum excuse excuse)
{
    for (const struct service *service = takeover->owner->services; service != NULL; service = service->next)
        if ((service == takeover->service ||
             excuses_is_ordered(takeover->owner->cluster, takeover->service->id, service->id)) &&
            excuses_is_recent(takeover, service, excuse))
            return true;
    return false;
}

/* The timed wait allows for a start that delays a stop on the same node, but not on another one. */
static bool excuses_awaits_start(const struct takeover *takeover, const struct service *service)
{
    int64_t at = service->evidence.starting_at;

    return excuses_is_ordered(takeover->owner->cluster, takeover->service->id, service->id) && at != 0 &&
           at >= takeover->since && at > excuses_now(takeover->owner) - RECOVERY;
}

static bool excuses_awaits_one_of(const struct takeover *takeover, const struct service *services,
                                  bool still_run)
{
    for (const struct service *service = services; service != NULL; service = service->next) {
        if (excuses_awaits_start(takeover, service))
            return true;
        for (enum excuse excuse = EXCUSE_NO_DAEMON; excuse <= EXCUSE_REMOTE_STOP; excuse++)
            if ((excuses_is_ordered(takeover->owner->cluster, takeover->service->id, service->id) ||
                 (excuse == EXCUSE_NOTIFICATION && strcmp(service->id, takeover->service->id) == 0)) &&
                (excuses_is_recent(takeover, service, excuse) || (still_run && excuses_is_blocked(service))))
                return true;
    }
    return false;
}

/* Whether the stop waits for another node that is cut off, for whatever reason that node is late. */
static bool excuses_awaits_neighbour(const struct takeover *takeover)
{
    EACH_MACHINE (other, takeover->owner->cluster)
        if (other != takeover->owner &&
            other->evidence.partitions[takeover->starter->number].seen_at >= takeover->since &&
            (excuses_awaits_one_of(takeover, other->services, true) ||
             excuses_awaits_one_of(takeover, other->former_services, false)))
            return true;
    return false;
}

/* Whether holdfastd has restarted since that time on all other nodes that the starter reaches. */
static bool excuses_all_restarted(const struct takeover *takeover, int64_t since)
{
    EACH_MACHINE (other, takeover->owner->cluster)
        if (other != takeover->owner && other->daemon != NULL &&
            !other->evidence.partitions[takeover->starter->number].lasts &&
            other->evidence.daemon_began_at < since)
            return false;
    return true;
}

/* New daemons lack only the knowledge of failures, and of settings that have changed. */
static bool excuses_is_forgotten(const struct takeover *takeover)
{
    bool differs = takeover->owner->cluster->edited_at >= takeover->since;

    for (const struct service *service = takeover->owner->services; service != NULL; service = service->next)
        differs |= service->evidence.failed_at != 0 &&
                   (service == takeover->service ||
                    excuses_is_ordered(takeover->owner->cluster, takeover->service->id, service->id));
    return takeover->since != SIM_NEVER && differs && excuses_all_restarted(takeover, takeover->since);
}

static bool excuses_is_never_seen(const struct takeover *takeover)
{
    const struct machine *owner = takeover->owner;
    bool has_stranger = false;

    EACH_MACHINE (other, owner->cluster)
        has_stranger |= other->daemon != NULL && !world_has(owner->evidence.met, other->number);
    return owner->daemon == NULL && owner->cluster->options.nodes > 2 && has_stranger &&
           excuses_all_restarted(takeover, owner->evidence.daemon_seen_at);
}

/* Whether the owner is cut off, or is no member for lack of a working daemon. */
static bool excuses_is_absent(const struct takeover *takeover)
{
    return takeover->since != SIM_NEVER || takeover->service->evidence.hindered_at[EXCUSE_NO_DAEMON] >
                                               excuses_now(takeover->owner) - IN_FLIGHT;
}

static bool excuses_holds(const struct takeover *takeover, enum excuse excuse)
{
    const char *clone = takeover->owner->cluster->options.scarce_clone;

    switch (excuse) {
    case EXCUSE_CLONE_MAX:
        return !takeover->promotes && clone != NULL && strcmp(clone, takeover->service->id) == 0 &&
               excuses_is_absent(takeover);
    case EXCUSE_REMOTE_STOP:
        return excuses_awaits_neighbour(takeover);
    case EXCUSE_UNPROBED:
        return excuses_is_recent(takeover, takeover->service, excuse);
    case EXCUSE_FORGOTTEN:
        return excuses_is_forgotten(takeover);
    case EXCUSE_NEVER_SEEN:
        return excuses_is_never_seen(takeover);
    default:
        return excuses_is_hindered(takeover, excuse);
    }
}

/* The starter relies on the owner's claim, unless it has never heard of it. */
static bool excuses_is_admissible(const struct takeover *takeover, enum excuse excuse)
{
    const xmlNode *cib = cluster_cib(takeover->owner->cluster, takeover->starter->number);

    return cib == NULL || hf_xml_get(cib_node_state(cib, takeover->owner->name), NODE_LEASE_HOLD) == NULL ||
           excuse == EXCUSE_NO_DAEMON || excuse == EXCUSE_NO_RUNNER || excuse == EXCUSE_FAILED_STOP;
}

/* A takeover that was decided during a partition may begin after it, while the daemon is still dead or hung.
 * Such a daemon cannot report a stop that has failed either. */
static bool excuses_is_silent_since_partition(const struct machine *owner, const struct service *service,
                                              const struct machine *starter)
{
    int64_t from = owner->evidence.daemon_ran_at, until = owner->evidence.partitions[starter->number].seen_at;

    if (from < owner->evidence.partitions[starter->number].began_at ||
        (from < until && excuses_is_blocked(service)))
        from = owner->evidence.partitions[starter->number].began_at;
    return until - from > LONG_PARTITION;
}

/* The starter may have come from the owner's side, and joined nodes that have waited for the owner all along.
 */
static int64_t excuses_partition_began(const struct machine *owner, const struct machine *starter)
{
    int64_t began_at = owner->evidence.partitions[starter->number].began_at;

    EACH_MACHINE (other, owner->cluster)
        if (other->daemon != NULL && !other->evidence.partitions[starter->number].lasts &&
            owner->evidence.partitions[other->number].lasts &&
            owner->evidence.partitions[other->number].began_at < began_at)
            began_at = owner->evidence.partitions[other->number].began_at;
    return began_at;
}

/* A start that has waited in a hung runner or behind a probe may have been ordered at any time meanwhile. */
static int64_t excuses_earliest_order(const struct machine *starter, const char *resource)
{
    const struct service *service = service_find(starter, resource);
    int64_t recently = excuses_now(starter) - IN_FLIGHT;

    if (starter->evidence.runner_hang.seen_at > recently)
        return starter->evidence.runner_hang.began_at - IN_FLIGHT;
    if (service != NULL && service->evidence.hindered_at[EXCUSE_PROBE] > recently)
        return service->evidence.probe_began_at - IN_FLIGHT;
    return recently;
}

/* A hung guard ends the lease without any partition. */
static bool excuses_guard_has_ended_lease(const struct machine *owner)
{
    return owner->evidence.renewed_at != 0 && owner->evidence.renewed_at < excuses_now(owner) - IN_FLIGHT &&
           owner->guard_process.stopped;
}

bool excuses_apply(struct machine *owner, const struct service *service, const struct machine *starter,
                   bool promotes)
{
    struct cluster *cluster = owner->cluster;
    struct takeover takeover = {owner, starter, service, promotes, SIM_NEVER};
    int64_t recently;

    excuses_look(cluster);
    recently = excuses_earliest_order(starter, service->id);
    if (owner->evidence.partitions[starter->number].seen_at > recently ||
        excuses_is_silent_since_partition(owner, service, starter))
        takeover.since = excuses_partition_began(owner, starter) - IN_FLIGHT;
    else if (excuses_guard_has_ended_lease(owner))
        takeover.since = owner->evidence.renewed_at;
    else if (service->evidence.excused_since != 0) /* it has run ever since an earlier takeover */
        takeover.since = service->evidence.excused_since;
    if (!cluster->options.unfenced ||
        owner->evidence.unwatched_at < (takeover.since < recently ? takeover.since : recently))
        return false;
    for (enum excuse excuse = EXCUSE_NONE + 1; excuse < EXCUSES; excuse++) {
        if (excuse == cluster->options.unexcused || !excuses_is_admissible(&takeover, excuse) ||
            !excuses_holds(&takeover, excuse))
            continue;
        machine_log(owner, "still has %s, which is excused: %s", service->id, excuse_names[excuse]);
        cluster->excused[excuse]++;
        if (excuse == EXCUSE_NO_DAEMON && takeover.since != SIM_NEVER)
            service_find(owner, service->id)->evidence.excused_since = takeover.since;
        return true;
    }
    return false;
}
