/* owners.c - checks that each VIP and each exclusive resource has at most one owner.
 *
 * A second owner can appear only when a gate opens, an address is assigned, or an agent begins a start or
 * promotion.  Checking these events therefore covers every moment. */
#include <inttypes.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "lib/xml.h"
#include "tests/locksim/gate.h"
#include "tests/sim/judge.h"

/* --- resources --- */

bool owners_is_exclusive(const struct cluster *cluster, const char *resource, enum service_state claim)
{
    for (const char *const *id = cluster->options.resources; *id != NULL; id++)
        if (strcmp(*id, resource) == 0)
            return true;
    return claim == SERVICE_PROMOTED;
}

static void owners_check_token(struct machine *machine, const struct operation *operation)
{
    HF_CLEANUP(hf_freep) char *lock = hf_asprintf("rsc/%s", operation->resource);
    uint64_t token = strtoull(agent_param(operation, "CRM_meta_lease_token"), NULL, 10);

    if (token == 0 || token > promises_token(machine, lock))
        judge_fail(machine->cluster, "no start without its lock",
                   "%s starts %s with token %" PRIu64 ", which it never had", machine->name,
                   operation->resource, token);
}

/* Such an instance may keep running.  owners_gated() checks that it is silent. */
static bool owners_is_gated(const struct service *service)
{
    return service->gate.installed && !service->gate.leaks;
}

/* The other nodes rely on this claim.  A gated resource is exempt, because its takeover cannot wait.
 * A parked one is not taken over at all. */
static void owners_check_watchdog(struct machine *machine, const struct operation *operation)
{
    const xmlNode *cib = cluster_cib(machine->cluster, machine->number);
    int64_t claimed_ms = 0;

    if (cib != NULL)
        hf_parse_int64(hf_xml_get(cib_node_state(cib, machine->name), NODE_WATCHDOG), &claimed_ms);
    if (claimed_ms > 0 && machine->watchdog.at == SIM_NEVER &&
        !service_find(machine, operation->resource)->gate.installed &&
        !lease_judge_is_parked(machine, operation->resource))
        judge_fail(machine->cluster, "a claimed watchdog is armed", "%s begins to %s %s without it",
                   machine->name, operation->task, operation->resource);
}

void owners_claim(struct machine *machine, const struct operation *operation, enum service_state claim)
{
    struct cluster *cluster = machine->cluster;

    if (!cluster->options.always || !owners_is_exclusive(cluster, operation->resource, claim))
        return;
    if (strcmp(agent_param(operation, "CRM_meta_requires"), "lease") == 0)
        owners_check_token(machine, operation);
    owners_check_watchdog(machine, operation);
    lease_judge_agent_begins(machine, operation);
    for (struct machine *other = cluster->machines; other < cluster->machines + cluster->options.nodes;
         other++) {
        const struct service *service = service_find(other, operation->resource);

        if (other != machine && service != NULL && service->claim >= claim && !owners_is_gated(service) &&
            !excuses_apply(other, service, machine, claim == SERVICE_PROMOTED))
            judge_fail(cluster, "no start before stop or fence", "%s begins to %s %s, which %s has still",
                       machine->name, operation->task, operation->resource, other->name);
    }
}

/* --- gated resources --- */

static bool owners_is_active(const struct service *service)
{
    return service != NULL && service->gate.installed &&
           (service->state >= service->gate.role || service->claim >= service->gate.role);
}

/* No machine is excused from these rules, because the gate needs no help from user space. */
void owners_gated(struct machine *machine, const struct service *service)
{
    struct cluster *cluster = machine->cluster;

    if (!owners_is_active(service) || !owners_is_gated(service) || !sim_gate_passes(machine, service))
        return;
    if (service->gate.superseded)
        judge_fail(cluster, "an old instance stays silent",
                   "%s on %s reaches the network again after a newer instance", service->id, machine->name);
    for (const struct machine *other = cluster->machines; other < cluster->machines + cluster->options.nodes;
         other++) {
        struct service *rival = service_find(other, service->id);

        if (other == machine || !owners_is_active(rival) || !owners_is_gated(rival))
            continue;
        if (sim_gate_passes(other, rival))
            judge_fail(cluster, "one instance reaches the network", "%s reaches it on %s and %s", service->id,
                       other->name, machine->name);
        rival->gate.superseded = true;
    }
}

static void owners_check_release(struct machine *machine, const struct frame_item *item)
{
    const struct service *service;

    if (item->op != FRAME_RELEASE ||
        strncmp(item->lock, SERVICE_LOCK_PREFIX, strlen(SERVICE_LOCK_PREFIX)) != 0)
        return;
    service = service_find(machine, item->lock + strlen(SERVICE_LOCK_PREFIX));
    if (service != NULL && item->term >= service->gate.lease.token &&
        (uint64_t)machine_now(machine) < service->gate.lease.deadline)
        judge_fail(machine->cluster, "shut before release", "%s releases %s while its service gate is open",
                   machine->name, item->lock);
}

/* --- VIPs --- */

static bool owners_gate_is_open(const struct machine *machine, unsigned vip)
{
    return machine->gates[vip].until != 0 && locksim_answers(machine_now(machine), machine->gates[vip].until);
}

bool owners_answers(const struct machine *machine, unsigned vip)
{
    return machine->gates[vip].assigned && !machine->link_down && owners_gate_is_open(machine, vip);
}

void owners_vip(struct machine *machine, unsigned vip)
{
    struct cluster *cluster = machine->cluster;

    for (const struct machine *other = cluster->machines; other < cluster->machines + cluster->options.nodes;
         other++)
        if (other != machine && owners_answers(other, vip) && owners_answers(machine, vip) &&
            (!cluster->options.vips_may_overlap || sim_guard_has_servers(machine) ||
             sim_guard_has_servers(other)))
            judge_fail(cluster, "one owner for a VIP", "%s and %s answer for %s", other->name, machine->name,
                       cluster->options.vips[vip]);
}

/* The guard's updates are performed in order, so a gate that is open now was not shut before this request. */
void owners_request(struct machine *machine, const void *bytes, size_t length)
{
    struct cluster *cluster = machine->cluster;
    struct frame frame;
    struct frame_item items[FRAME_ITEMS_MAX];

    /* Only a release matters here, and a frame with one contains its code. */
    if (memchr((const char *)bytes + FRAME_HEADER, FRAME_RELEASE, length - FRAME_HEADER) == NULL)
        return;
    if (frame_decode(bytes, length, &frame, items) != NULL)
        abort();
    for (const struct frame_item *item = items; item < items + frame.items; item++)
        owners_check_release(machine, item);
    for (const struct frame_item *item = items; item < items + frame.items; item++)
        for (unsigned vip = 0; item->op == FRAME_RELEASE && vip < SIM_VIPS; vip++)
            if (strcmp(cluster->vip_locks[vip], item->lock) == 0 && owners_gate_is_open(machine, vip) &&
                item->term >= promises_token(machine, item->lock))
                judge_fail(cluster, "shut before release", "%s releases %s while the gate of %s is open",
                           machine->name, item->lock, cluster->options.vips[vip]);
}

void owners_resign(struct machine *machine, unsigned vip)
{
    if (owners_gate_is_open(machine, vip))
        judge_fail(machine->cluster, "shut before resign",
                   "%s advertises priority 0 while the gate of %s is open", machine->name,
                   machine->cluster->options.vips[vip]);
}
