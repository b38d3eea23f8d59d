/* backends.c - findings about the servers behind HAProxy and IPVS.
 *
 * Each node checks the servers itself. A backend without usable servers is an outage if a node that receives
 * the clients sees it so. If only a standby node does, the outage would come with the next failover. */
#include <inttypes.h>

#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "status/observed/observed.h"
#include "status/observed/private.h"

/* The fields of FACT_BACKEND. */
enum { RESOURCE, BACKEND, USABLE, DOWN, DRAINED, MODE };

enum shortage { SOME_DRAINED, ALL_DRAINED, SOME_DOWN, NONE_USABLE };

/* An HAProxy backend whose servers were all disabled on purpose is not an outage while others serve. */
static enum shortage shortage_of(const struct machine *machine, const struct fact *fact)
{
    const struct fact *balancer = facts_find(&machine->facts, FACT_BALANCER, fact->field[RESOURCE], NULL);
    bool failed = fact_number(fact, DOWN) > 0,
         others_serve = balancer != NULL && fact_number(balancer, 2) > 0;

    if (fact_is(fact, MODE, "sorry") || (fact_number(fact, USABLE) == 0 && (failed || !others_serve)))
        return NONE_USABLE;
    if (fact_number(fact, USABLE) == 0)
        return ALL_DRAINED;
    return failed ? SOME_DOWN : SOME_DRAINED;
}

/* --- which nodes receive clients --- */

struct address_search {
    const struct observed *observed;
    const xmlNode *balancer;
    const char *node;
    bool any_here, colocated, colocated_here;
    bool is_hurt; /* an address here may need a backend that has no server */
};

static bool is_served_address(const struct status_resource *resource)
{
    return resource->agent != NULL && resource->n_nodes > 0 && resource->role != STATUS_UNPROMOTED &&
           (strcmp(resource->agent, "ocf:holdfast:VIP") == 0 || strstr(resource->agent, ":IPaddr") != NULL);
}

static struct condition view_on(const struct observed *observed, const char *node, const xmlNode *proxy,
                                const char *vip)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", hf_xml_get_or(proxy, "id", ""));

    return condition_parse_view(cib_transient(cib_node_state(observed->cib, node), name), vip);
}

static bool may_lack_backend(const struct address_search *search, const char *vip)
{
    struct condition view = view_on(search->observed, search->node, search->balancer, vip);

    return view.state != CONDITION_UP || view.doubtful >= CONDITION_BACKEND || view.stripped > 0;
}

static void search_addresses(struct address_search *search, const struct status_resource *resources,
                             int count)
{
    for (int i = 0; i < count; i++) {
        bool here, colocated;

        search_addresses(search, resources[i].children, resources[i].n_children);
        if (!is_served_address(&resources[i]))
            continue;
        here = strcmp(resources[i].nodes[0], search->node) == 0;
        colocated = observed_are_colocated(search->observed->cib, search->balancer,
                                           observed_resource(search->observed, resources[i].id));
        search->any_here = search->any_here || here;
        search->colocated = search->colocated || colocated;
        search->colocated_here = search->colocated_here || (colocated && here);
        search->is_hurt = search->is_hurt || (colocated && here && may_lack_backend(search, resources[i].id));
    }
}

static struct address_search search_on(const struct observed *observed, const char *resource,
                                       const char *node)
{
    struct address_search search = {
        .observed = observed, .balancer = observed_resource(observed, resource), .node = node};

    search_addresses(&search, observed->report->model->resources, observed->report->model->n_resources);
    return search;
}

/* If no address is colocated with the load balancer, any address may lead to it. */
static bool receives_clients(const struct observed *observed, const char *resource, const char *node)
{
    struct address_search search = search_on(observed, resource, node);

    return search.colocated ? search.colocated_here : search.any_here;
}

/* HAProxy may have the backend for a VIP that is on another node. */
static bool fails_clients(const struct observed *observed, const char *resource, const char *node)
{
    struct address_search search = search_on(observed, resource, node);

    return search.colocated ? search.is_hurt : search.any_here;
}

bool observed_has_its_address(const struct status_report *report, const char *resource, const char *node)
{
    return search_on(&(struct observed){.cib = report->root, .report = report}, resource, node)
        .colocated_here;
}

/* --- findings --- */

static void describe(struct hf_buf *text, const struct machine *machine, const struct fact *fact,
                     const char *subject)
{
    const struct fact *servers =
        facts_find(&machine->facts, FACT_BACKEND_SERVERS, fact->field[RESOURCE], fact->field[BACKEND]);
    uint64_t down = (uint64_t)fact_number(fact, DOWN), drained = (uint64_t)fact_number(fact, DRAINED);
    uint64_t total = (uint64_t)fact_number(fact, USABLE) + down + drained, count = down > 0 ? down : drained;
    const char *state = down > 0        ? "down"
                        : count < total ? "drained or in maintenance"
                                        : "drained",
               *names = servers == NULL ? "" : servers->field[down > 0 ? 2 : 3];

    if (fact_number(fact, USABLE) == 0)
        hf_buf_printf(text, "all backend servers of %s are %s", subject,
                      count == total ? state : "down or drained");
    else
        hf_buf_printf(text, "%" PRIu64 " of %" PRIu64 " backend servers of %s %s %s", count, total, subject,
                      count == 1 ? "is" : "are", state);
    if (*names != '\0')
        hf_buf_printf(text, " (%s)", names);
    if (fact_is(fact, MODE, "sorry"))
        hf_buf_puts(text, ", so clients get the sorry server");
}

/* Describes each node's view, if the nodes with this shortage miss different servers.  Otherwise returns
 * false. */
static bool describe_each(struct hf_buf *text, const struct observed *observed, const struct fact *fact,
                          enum shortage shortage, const char *subject)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf views = {0};
    bool differ = false;

    EACH_MACHINE (machine, observed) {
        const struct fact *same =
            facts_find(&machine->facts, FACT_BACKEND, fact->field[RESOURCE], fact->field[BACKEND]);
        HF_CLEANUP(hf_buf_free) struct hf_buf view = {0};

        if (same == NULL || shortage_of(machine, same) != shortage)
            continue;
        describe(&view, machine, same, subject);
        differ = differ || strcmp(view.data, text->data) != 0;
        hf_buf_printf(&views, "%s%s, as seen from %s", views.length > 0 ? "; " : "", view.data,
                      machine->name);
    }
    if (differ) {
        hf_buf_reset(text);
        hf_buf_puts(text, views.data);
    }
    return differ;
}

static void add_backend(const struct observed *observed, const struct machine *first, const struct fact *fact)
{
    static const enum finding_code codes[] = {[SOME_DRAINED] = FINDING_BACKEND_DRAINED,
                                              [ALL_DRAINED] = FINDING_BACKEND_DRAINED,
                                              [SOME_DOWN] = FINDING_BACKEND_DOWN,
                                              [NONE_USABLE] = FINDING_ALL_BACKENDS_DOWN};
    const char *resource = fact->field[RESOURCE], *backend = fact->field[BACKEND];
    HF_CLEANUP(hf_freep)
    char *subject = hf_asprintf("%s%s%s", resource, *backend != '\0' ? "/" : "", backend);
    HF_CLEANUP(hf_buf_free) struct hf_buf nodes = {0}, text = {0};
    enum shortage shortage = shortage_of(first, fact);
    enum finding_severity severity = shortage <= ALL_DRAINED ? SEVERITY_INFO : SEVERITY_DEGRADED;
    bool unanimous = true, is_complete = true, is_used = true;
    struct finding *finding;

    if (findings_find(observed->findings, codes[shortage], subject, NULL) != NULL)
        return;
    EACH_MACHINE (machine, observed) {
        const struct fact *same = facts_find(&machine->facts, FACT_BACKEND, resource, backend);

        if (same == NULL || shortage_of(machine, same) != shortage) {
            unanimous = unanimous && facts_find(&machine->facts, FACT_BALANCER, resource, NULL) == NULL;
            is_complete = *backend == '\0'; /* an IPVS service runs on only one node */
            continue;
        }
        observed_list(&nodes, machine->name);
        if (fact_is(same, MODE, "unused"))
            is_used = false;
        else if (shortage == NONE_USABLE && fails_clients(observed, resource, machine->name))
            severity = SEVERITY_DOWN;
    }
    if (shortage == NONE_USABLE && unanimous && is_used)
        severity = SEVERITY_DOWN;
    if (shortage == ALL_DRAINED && !unanimous)
        severity = SEVERITY_DEGRADED;
    describe(&text, first, fact, subject);
    if (!describe_each(&text, observed, fact, shortage, subject) &&
        (!unanimous || !is_complete || !observed->report->has_quorum))
        hf_buf_printf(&text, ", as seen from %s", hf_buf_text(&nodes));
    finding = findings_add(observed->findings, codes[shortage], severity, subject, NULL, "%s", text.data);
    finding->nodes = hf_buf_take(&nodes);
    finding_set_remedy(finding, "run 'holdfast %s status' on %s for details",
                       *backend != '\0' ? "haproxy" : "ipvs", first->name);
}

/* A backend gets only one finding for each code, so the nodes on which it is empty must come first. */
static void add_backends(const struct observed *observed, bool are_empty)
{
    EACH_MACHINE (machine, observed)
        FACTS_EACH (fact, &machine->facts, FACT_BACKEND)
            if ((fact_number(fact, USABLE) == 0) == are_empty &&
                observed_matters(observed, machine, fact->field[RESOURCE]))
                add_backend(observed, machine, fact);
}

/* Without a working runner no monitor notices that HAProxy has died, so the CIB still shows it as running. */
static void find_silent_proxies(const struct observed *observed, const struct machine *machine,
                                const struct status_resource *resources, int count)
{
    for (int i = 0; i < count; i++) {
        const struct status_resource *proxy = &resources[i];
        struct finding *finding;

        find_silent_proxies(observed, machine, proxy->children, proxy->n_children);
        if (proxy->agent == NULL || strcmp(proxy->agent, "ocf:holdfast:haproxy") != 0 ||
            proxy->n_nodes == 0 || strcmp(proxy->nodes[0], machine->name) != 0 ||
            facts_find(&machine->facts, FACT_BALANCER, proxy->id, NULL) != NULL ||
            !receives_clients(observed, proxy->id, machine->name))
            continue;
        finding = findings_add(observed->findings, FINDING_VIP_WITHOUT_SERVICE, SEVERITY_DOWN, proxy->id,
                               machine->name, "%s does not respond on %s, which receives its clients",
                               proxy->id, machine->name);
        finding->cause = FINDING_DAEMON_NOT_RUNNING;
        finding_set_remedy(finding, "systemctl restart holdfast-runner");
    }
}

static bool is_bound_elsewhere(const struct observed *observed, const xmlNode *proxy, const char *vip,
                               struct condition own)
{
    EACH_MACHINE (machine, observed) {
        struct condition other = view_on(observed, machine->name, proxy, vip);

        if (own.is_unbound ? other.state == CONDITION_UP && !other.is_unbound && other.doubtful < own.empty
                           : condition_lacks_route(own, other))
            return true;
    }
    return false;
}

/* A VIP that no node binds may have another purpose. */
static void find_unbound(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    const struct observed *observed = context;
    const char *id = hf_xml_get_or(proxy, "id", ""), *address = hf_xml_get_or(vip, "id", "");

    EACH_MACHINE (machine, observed) {
        struct condition own = view_on(observed, machine->name, proxy, address);

        if (is_bound_elsewhere(observed, proxy, address, own) &&
            findings_find(observed->findings, FINDING_PROXY_CONFIG_REFUSED, id, machine->name) == NULL)
            finding_set_remedy(findings_add(observed->findings, FINDING_PROXY_CONFIG_REFUSED,
                                            SEVERITY_DEGRADED, id, machine->name,
                                            "%s on %s has no frontend%s for %s, unlike on another node", id,
                                            machine->name, own.is_unbound ? "" : " with a backend", address),
                               "correct the bind lines in HAProxy's configuration on %s", machine->name);
    }
}

static bool has_drained_backend(const struct machine *machine, const char *proxy)
{
    FACTS_EACH (fact, &machine->facts, FACT_BACKEND)
        if (fact_is(fact, RESOURCE, proxy) && shortage_of(machine, fact) == ALL_DRAINED)
            return true;
    return false;
}

static bool owns_address(const struct observed *observed, const struct machine *machine, const char *address)
{
    const struct status_vip *vip = status_vips_find(&observed->report->vips, address);
    const struct status_vip_node *state = status_vip_on(vip, machine->name);

    return state != NULL && state->master;
}

/* The backends that still serve may all belong to other VIPs.  HAProxy also drains a server by itself, as
 * with `disable-on-404'. */
static void find_drained_vip(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    const struct observed *observed = context;
    const char *id = hf_xml_get_or(proxy, "id", ""), *address = hf_xml_get_or(vip, "id", "");

    EACH_MACHINE (machine, observed) {
        struct condition view = view_on(observed, machine->name, proxy, address);
        struct finding *finding = NULL;

        if (view.is_unbound || !owns_address(observed, machine, address) || !has_drained_backend(machine, id))
            continue;
        if (view.lacks_all_servers)
            finding = findings_add(observed->findings, FINDING_ALL_BACKENDS_DOWN, SEVERITY_DOWN, address,
                                   machine->name, "%s on %s has no usable server for the clients of %s", id,
                                   machine->name, address);
        else if (view.stripped > 0)
            finding = findings_add(observed->findings, FINDING_BACKEND_DRAINED, SEVERITY_DEGRADED, address,
                                   machine->name, "%s on %s has a backend for %s with only drained servers",
                                   id, machine->name, address);
        if (finding != NULL)
            finding_set_remedy(finding, "run 'holdfast haproxy status' on %s for details", machine->name);
    }
}

static const struct machine *find_better_machine(const struct observed *observed, const xmlNode *proxy,
                                                 const char *vip, struct condition own)
{
    EACH_MACHINE (machine, observed)
        if (condition_count_stripped(own, view_on(observed, machine->name, proxy, vip)) > 0)
            return machine;
    return NULL;
}

/* A backend without any server has no fact.  It may be intended, unless another node has servers in it. */
static void find_bare_backend(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    const struct observed *observed = context;
    const char *id = hf_xml_get_or(proxy, "id", ""), *address = hf_xml_get_or(vip, "id", "");

    EACH_MACHINE (machine, observed) {
        const struct machine *better =
            find_better_machine(observed, proxy, address, view_on(observed, machine->name, proxy, address));

        if (better == NULL || has_drained_backend(machine, id) ||
            findings_find(observed->findings, FINDING_ALL_BACKENDS_DOWN, address, machine->name) != NULL)
            continue;
        finding_set_remedy(
            findings_add(observed->findings, FINDING_ALL_BACKENDS_DOWN,
                         owns_address(observed, machine, address) ? SEVERITY_DOWN : SEVERITY_DEGRADED,
                         address, machine->name,
                         "%s on %s has no server for some clients of %s, unlike on %s", id, machine->name,
                         address, better->name),
            "compare 'holdfast haproxy status' and the configuration files on %s and %s", machine->name,
            better->name);
    }
}

/* Some files send unwanted requests to an empty backend, so this is an outage only if no backend is left. */
static void find_common_dead_end(void *context, const xmlNode *vip, const xmlNode *proxy)
{
    const struct observed *observed = context;
    const char *id = hf_xml_get_or(proxy, "id", ""), *address = hf_xml_get_or(vip, "id", "");

    EACH_MACHINE (machine, observed) {
        struct condition view = view_on(observed, machine->name, proxy, address);
        struct finding *finding;

        if (view.stripped == 0 || view.is_unbound || !owns_address(observed, machine, address) ||
            has_drained_backend(machine, id) || find_better_machine(observed, proxy, address, view) != NULL)
            continue;
        if (view.lacks_all_servers)
            finding = findings_add(observed->findings, FINDING_ALL_BACKENDS_DOWN, SEVERITY_DOWN, address,
                                   machine->name, "%s has no server for the clients of %s", id, address);
        else
            finding = findings_add(observed->findings, FINDING_BACKEND_DRAINED, SEVERITY_INFO, address,
                                   machine->name, "%s has no server for some clients of %s", id, address);
        finding_set_remedy(finding, "look in HAProxy's configuration for a backend that is empty or "
                                    "disabled, or for a missing default_backend");
    }
}

void observed_find_backends(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        if (observed->report != NULL &&
            facts_find(&machine->facts, FACT_DAEMON, "holdfast-runner", NULL) != NULL)
            find_silent_proxies(observed, machine, observed->report->model->resources,
                                observed->report->model->n_resources);
    if (observed->report == NULL)
        return;
    add_backends(observed, true);
    add_backends(observed, false);
    cib_each_followed_proxy(observed->cib, find_unbound, (void *)observed);
    cib_each_followed_proxy(observed->cib, find_drained_vip, (void *)observed);
    cib_each_followed_proxy(observed->cib, find_bare_backend, (void *)observed);
    cib_each_followed_proxy(observed->cib, find_common_dead_end, (void *)observed);
}
