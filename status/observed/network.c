/* network.c - findings about corosync's links, host names, interfaces and firewalls. */
#include <inttypes.h>

#include "lib/error_hint.h"
#include "status/observed/private.h"

static void find_configuration(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_COROSYNC_CONF) {
        const char *text = fact->field[0];
        struct finding *finding = findings_add(
            observed->findings, FINDING_COROSYNC_CONFIG_INVALID, SEVERITY_DEGRADED, "corosync.conf",
            machine->name, "on %s, %.*s", machine->name, hf_length_before_hint(text), text);

        if (hf_hint_of(text) != NULL)
            finding_set_remedy(finding, "%s", hf_hint_of(text));
    }
    FACTS_EACH (fact, &machine->facts, FACT_UNKNOWN_HOST) {
        struct finding *finding = findings_add(
            observed->findings, FINDING_HOST_UNKNOWN, SEVERITY_DEGRADED, fact->field[1], machine->name,
            "%s cannot resolve the name %s in %s", machine->name, fact->field[1], fact->field[0]);

        finding_set_remedy(finding, "add the name to /etc/hosts, or replace it with an address");
    }
}

/* A cluster without VIPs counts as needing VRRP, because that is the default for its first VIP. */
static bool needs_vrrp(const struct observed *observed)
{
    size_t count = observed->report == NULL ? 0 : observed->report->vips.count;

    for (size_t i = 0; i < count; i++)
        if (observed->report->vips.item[i].has_layer2)
            return true;
    return count == 0;
}

/* Version 0.2.0 names the traffic only in words. A rule against corosync is harmless while all nodes are
 * members: each node's own packets open the firewall for the others, or corosync uses another port. */
static void find_blocked_ports(const struct observed *observed, const struct machine *machine)
{
    bool complete = observed->report != NULL && observed->count == (size_t)observed->report->model->n_nodes;

    FACTS_EACH (fact, &machine->facts, FACT_FIREWALL) {
        HF_CLEANUP(hf_freep)
        char *subject = fact_number(fact, 3) > 0 ? hf_asprintf("%s/%s", fact->field[2], fact->field[3])
                                                 : hf_strdup(fact->field[fact_is(fact, 2, "") ? 0 : 2]);
        struct finding *finding;

        if ((complete && strncasecmp(subject, "udp", 3) == 0) ||
            (fact_is(fact, 2, "vrrp") && !needs_vrrp(observed)) ||
            !observed_matters(observed, machine, fact->field[4]))
            continue;
        finding = findings_add(observed->findings, FINDING_PORT_BLOCKED, SEVERITY_DEGRADED, subject,
                               machine->name, "the firewall drops %s on %s", fact->field[0], machine->name);
        finding_set_remedy(finding, "%s", fact->field[1]);
    }
}

static void add_link_down(const struct observed *observed, const char *number)
{
    HF_CLEANUP(hf_freep) char *subject = hf_asprintf("link%s", number);
    HF_CLEANUP(hf_buf_free) struct hf_buf peers = {0}, observers = {0};
    struct finding *finding;

    if (findings_find(observed->findings, FINDING_LINK_DOWN, subject, NULL) != NULL)
        return;
    EACH_MACHINE (peer, observed) {
        const struct fact *fact = NULL;

        EACH_MACHINE (machine, observed)
            fact = fact != NULL ? fact : facts_find(&machine->facts, FACT_LINK_DOWN, number, peer->name);
        if (facts_find(&peer->facts, FACT_LINK_DOWN, number, NULL) != NULL)
            observed_list(&observers, peer->name);
        if (fact == NULL)
            continue;
        observed_list(&peers, peer->name);
        hf_buf_printf(&peers, " (%s)", fact->field[2]);
    }
    if (peers.length == 0)
        return;
    finding = findings_add(observed->findings, FINDING_LINK_DOWN, SEVERITY_DEGRADED, subject, NULL,
                           "corosync link %s is down to %s", number, peers.data);
    finding->nodes = hf_buf_take(&observers);
    finding_set_remedy(finding,
                       "check the cables, switches and firewalls of that network; see 'corosync-cfgtool -n'");
}

/* Each link is a separate network, so MTUs are compared only within a link. */
static void find_mtu(const struct observed *observed, const struct machine *machine, const struct fact *link)
{
    int64_t own = fact_number(link, 2), least = own;
    const char *smallest = NULL;
    struct finding *finding;

    EACH_MACHINE (other, observed) {
        const struct fact *same = facts_find(&other->facts, FACT_LINK, link->field[0], NULL);

        if (same != NULL && fact_number(same, 2) > 0 && fact_number(same, 2) < least) {
            least = fact_number(same, 2);
            smallest = other->name;
        }
    }
    if (smallest == NULL)
        return;
    finding = findings_add(
        observed->findings, FINDING_MTU_MISMATCH, SEVERITY_DEGRADED, link->field[1], machine->name,
        "%s on %s has an MTU of %" PRId64 " but %s has %" PRId64 ", so larger packets are lost",
        link->field[1], machine->name, own, smallest, least);
    finding_set_remedy(finding, "ip link set dev %s mtu %" PRId64, link->field[1], least);
}

static bool uses_unicast(const xmlNode *vip)
{
    const char *peers = cib_parameter(vip, "unicast_peer");

    if (peers == NULL) /* each node may have its own list, which a rule selects */
        peers = cib_any_value(vip, CIB_PARAMETERS, "unicast_peer");
    return peers != NULL && *peers != '\0';
}

/* A cluster without VIPs counts as needing multicast, because that is the default for its first VIP. */
static bool needs_multicast(const struct observed *observed)
{
    size_t count = observed->report == NULL ? 0 : observed->report->vips.count;

    for (size_t i = 0; i < count; i++)
        if (observed->report->vips.item[i].has_layer2 &&
            !uses_unicast(observed_resource(observed, observed->report->vips.item[i].id)))
            return true;
    return count == 0;
}

static void find_multicast(const struct observed *observed, const struct machine *machine,
                           const struct fact *link)
{
    struct finding *finding;

    if (!fact_is(link, 3, "no") || !needs_multicast(observed))
        return;
    finding = findings_add(observed->findings, FINDING_MULTICAST_DISABLED, SEVERITY_DEGRADED, link->field[1],
                           machine->name, "%s on %s has multicast disabled, which VRRP needs", link->field[1],
                           machine->name);
    finding_set_remedy(finding, "ip link set dev %s multicast on", link->field[1]);
}

void observed_find_network(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        find_configuration(observed, machine);
        find_blocked_ports(observed, machine);
        FACTS_EACH (fact, &machine->facts, FACT_LINK_DOWN)
            add_link_down(observed, fact->field[0]);
        FACTS_EACH (link, &machine->facts, FACT_LINK) {
            find_multicast(observed, machine, link);
            find_mtu(observed, machine, link);
        }
    }
}
