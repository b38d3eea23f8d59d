/* lock_servers.c - findings about lock servers and the paths to them. Each is reported once for all nodes. */
#include "lib/error_hint.h"
#include "proto/attributes.h"
#include "proto/conf/guard_conf.h"
#include "status/find/evidence.h"
#include "status/observed/private.h"

#define REMEDY_TURN_ON "turn %s on, or repair its network"

/* A node's own statement takes precedence, because the others know only its corosync addresses. */
struct lock_host lock_host_of(const struct observed *observed, const char *server)
{
    struct lock_host host = {0};

    EACH_MACHINE (machine, observed) {
        const struct fact *fact = facts_find(&machine->facts, FACT_LOCK_HOST, server, NULL);

        if (fact != NULL && fact_is(fact, 1, "self"))
            return (struct lock_host){machine->name, false};
        if (fact != NULL && host.name == NULL)
            host = (struct lock_host){fact->field[2], fact_is(fact, 1, "arbiter")};
    }
    return host;
}

static char *lock_host_title(struct lock_host host, const char *server)
{
    if (host.name == NULL)
        return hf_asprintf("lock server %s", server);
    if (!host.is_arbiter)
        return hf_asprintf("the lock server on %s (%s)", host.name, server);
    return strcmp(host.name, server) == 0 ? hf_asprintf("arbiter %s", server)
                                          : hf_asprintf("arbiter %s (%s)", host.name, server);
}

static char *observers_of(const struct observed *observed, enum fact_kind kind, const char *server,
                          const char *path)
{
    struct hf_buf names = {0};

    EACH_MACHINE (machine, observed)
        if (facts_find(&machine->facts, kind, server, path) != NULL)
            observed_list(&names, machine->name);
    return hf_buf_take(&names);
}

static enum finding_code cause_on(const struct observed *observed, const char *node)
{
    if (findings_find(observed->findings, FINDING_NODE_UNCLEAN, NULL, node) != NULL)
        return FINDING_NODE_UNCLEAN;
    if (findings_find(observed->findings, FINDING_NODE_OFFLINE, NULL, node) != NULL)
        return FINDING_NODE_OFFLINE;
    return findings_find(observed->findings, FINDING_PORT_BLOCKED, "tcp/7433", node) != NULL
               ? FINDING_PORT_BLOCKED
               : FINDING_NONE;
}

static bool holds_cluster_lock(const struct observed *observed, const char *node)
{
    const char *holder = evidence_lock_holder(observed->report, NODE_CLUSTER_LOCK);

    return holder != NULL && node != NULL && strcmp(holder, node) == 0;
}

static void add_server(const struct observed *observed, const struct fact *fact)
{
    const char *server = fact->field[0], *reason = fact->field[1], *hint = hf_hint_of(reason);
    struct lock_host host = lock_host_of(observed, server);
    HF_CLEANUP(hf_freep) char *title = lock_host_title(host, server);
    char *observers = observers_of(observed, FACT_LOCK_SERVER, server, NULL);
    bool refusing = fact_is(fact, 2, "refusing");
    struct finding *finding =
        findings_add(observed->findings, FINDING_LOCK_SERVER_UNREACHABLE, SEVERITY_DEGRADED, server, NULL,
                     "%s %s %s: %.*s", title, refusing ? "grants no locks to" : "is unreachable from",
                     observers, hf_length_before_hint(reason), reason);

    finding->nodes = observers;
    if (host.name != NULL && !host.is_arbiter)
        finding->cause = cause_on(observed, host.name);
    if (findings_find(observed->findings, FINDING_LOCK_SERVER_OVERLOADED, server, NULL) != NULL)
        finding->cause = FINDING_LOCK_SERVER_OVERLOADED;
    if (finding->cause == FINDING_NODE_OFFLINE && holds_cluster_lock(observed, host.name)) {
        finding_set_remedy(finding, "check the network between the nodes");
        return;
    }
    if (finding->cause == FINDING_NODE_OFFLINE || finding->cause == FINDING_NODE_UNCLEAN) {
        finding_set_remedy(finding, REMEDY_TURN_ON, host.name);
        if (finding->cause == FINDING_NODE_OFFLINE && !refusing)
            finding_set_remedy(findings_find(observed->findings, FINDING_NODE_OFFLINE, NULL, host.name),
                               REMEDY_TURN_ON, host.name);
        return;
    }
    if (hint == NULL && !refusing)
        hint = "check the network";
    finding_set_remedy(finding, "%s%srun 'systemctl status holdfast-arbiterd' and 'holdfast check' on %s",
                       hint != NULL ? hint : "",
                       hint == NULL ? ""
                       : refusing   ? "; for details, "
                                    : "; if it is on, ",
                       host.name != NULL ? host.name : "that machine");
}

static void add_overload(const struct observed *observed, const char *server)
{
    struct lock_host host = lock_host_of(observed, server);
    HF_CLEANUP(hf_freep) char *title = lock_host_title(host, server);

    if (findings_find(observed->findings, FINDING_LOCK_SERVER_OVERLOADED, server, NULL) != NULL)
        return;
    finding_set_remedy(
        findings_add(observed->findings, FINDING_LOCK_SERVER_OVERLOADED, SEVERITY_DEGRADED, server, NULL,
                     "%s is overloaded: it serves too many clusters, and admits no more", title),
        "lengthen the clusters' leases, or move clusters to another arbiter; "
        "for details, run 'holdfast arbiter status' on %s",
        host.name != NULL ? host.name : "that machine");
}

static void add_disk_fault(const struct observed *observed, const char *server)
{
    struct lock_host host = lock_host_of(observed, server);
    HF_CLEANUP(hf_freep) char *title = lock_host_title(host, server);

    if (findings_find(observed->findings, FINDING_DISK_ERROR, server, NULL) != NULL)
        return;
    finding_set_remedy(findings_add(observed->findings, FINDING_DISK_ERROR, SEVERITY_DEGRADED, server, NULL,
                                    "%s cannot write to its disk, so a failover may fail", title),
                       "free some space or repair the disk; for details, run 'holdfast arbiter status' on %s",
                       host.name != NULL ? host.name : "that machine");
}

static void add_path(const struct observed *observed, const struct fact *fact)
{
    const char *server = fact->field[0], *address = fact->field[1];
    HF_CLEANUP(hf_freep) char *title = lock_host_title(lock_host_of(observed, server), server);
    char *observers = observers_of(observed, FACT_LOCK_PATH, server, address);
    struct finding *finding =
        findings_add(observed->findings, FINDING_LOCK_PATH_DOWN, SEVERITY_DEGRADED, address, NULL,
                     "path %s to %s is down from %s: %.*s", address, title, observers,
                     hf_length_before_hint(fact->field[2]), fact->field[2]);

    finding->nodes = observers;
    finding_set_remedy(finding, "check the cables, switches and firewalls on the network of %s", address);
    EACH_MACHINE (machine, observed)
        FACTS_EACH (link, &machine->facts, FACT_LINK_DOWN)
            if (fact_is(link, 2, address) &&
                findings_find(observed->findings, FINDING_LINK_DOWN, NULL, NULL) != NULL)
                finding->cause = FINDING_LINK_DOWN;
}

/* guard.conf allows only odd numbers of servers, and any other number tolerates the loss of one. */
static void find_single_server(const struct observed *observed, const struct machine *machine)
{
    if (observed->report == NULL || observed->report->model->n_nodes < 2 ||
        facts_find(&machine->facts, FACT_GUARD, "servers 1", NULL) == NULL)
        return;
    finding_set_remedy(findings_add(observed->findings, FINDING_NO_SPARE_VOTE, SEVERITY_DEGRADED,
                                    GUARD_CONFIG, NULL,
                                    "there is only one lock server; the cluster stops if it fails"),
                       "use three lock servers; see setup.md in the manual");
}

void observed_find_lock_servers(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        FACTS_EACH (fact, &machine->facts, FACT_LOCK_OVERLOAD)
            add_overload(observed, fact->field[0]);
    EACH_MACHINE (machine, observed) {
        find_single_server(observed, machine);
        FACTS_EACH (fact, &machine->facts, FACT_LOCK_DISK)
            add_disk_fault(observed, fact->field[0]);
        FACTS_EACH (fact, &machine->facts, FACT_LOCK_SERVER)
            if (findings_find(observed->findings, FINDING_LOCK_SERVER_UNREACHABLE, fact->field[0], NULL) ==
                NULL)
                add_server(observed, fact);
        FACTS_EACH (fact, &machine->facts, FACT_LOCK_PATH)
            if (findings_find(observed->findings, FINDING_LOCK_PATH_DOWN, fact->field[1], NULL) == NULL)
                add_path(observed, fact);
    }
}
