/* observed.c - see observed.h: gathers each node's facts, and runs the finders of this directory. */
#include "status/observed/observed.h"

#include <strings.h>

#include "status/find/finders.h"
#include "status/observed/private.h"

static const xmlNode *resource_below(const xmlNode *parent, const char *id)
{
    HF_XML_EACH_ANY (child, parent) {
        const xmlNode *found = NULL;

        if (strcmp(hf_xml_get_or(child, "id", ""), id) == 0)
            return child;
        if (!hf_xml_is(child, "primitive"))
            found = resource_below(child, id);
        if (found != NULL)
            return found;
    }
    return NULL;
}

const xmlNode *observed_resource(const struct observed *observed, const char *id)
{
    HF_CLEANUP(hf_freep) char *without_instance = hf_strndup(id, strcspn(id, ":"));

    return resource_below(cib_section(observed->cib, "resources"), without_instance);
}

bool observed_is_within(const xmlNode *resource, const char *id)
{
    for (; id != NULL && resource != NULL && !hf_xml_is(resource, "resources"); resource = resource->parent)
        if (strcmp(hf_xml_get_or(resource, "id", ""), id) == 0)
            return true;
    return false;
}

bool observed_are_colocated(const xmlNode *cib, const xmlNode *one, const xmlNode *other)
{
    HF_XML_EACH (colocation, cib_section(cib, "constraints"), "rsc_colocation") {
        const char *first = hf_xml_get(colocation, "rsc"), *second = hf_xml_get(colocation, "with-rsc");

        if ((observed_is_within(one, first) && observed_is_within(other, second)) ||
            (observed_is_within(one, second) && observed_is_within(other, first)))
            return true;
    }
    return false;
}

/* A ban from one role leaves the resource running in the other. */
static bool bans_every_role(const xmlNode *location)
{
    const char *role = hf_xml_get_or(location, "role", "");

    return strcmp(hf_xml_get_or(location, "score", ""), "-INFINITY") == 0 &&
           strcasecmp(role, "Promoted") != 0 && strcasecmp(role, "Master") != 0;
}

/* Patterns, sets, tags and templates are not expanded, so they are assumed to include the resource. */
static bool may_apply(const xmlNode *location, const xmlNode *resource)
{
    const char *id = hf_xml_get(location, "rsc");

    return id == NULL || observed_is_within(resource, id) ||
           strcmp(id, hf_xml_get_or(resource, "template", "")) == 0 ||
           hf_xml_child_by_id(cib_section(resource, "tags"), "tag", id) != NULL;
}

bool observed_matters(const struct observed *observed, const struct machine *machine, const char *id)
{
    const xmlNode *resource;
    bool allowed = true;

    if (observed->cib == NULL || *id == '\0')
        return true;
    resource = observed_resource(observed, id);
    if (resource == NULL)
        return false;
    hf_parse_bool(cib_property(observed->cib, "symmetric-cluster"), &allowed);
    HF_XML_EACH (location, cib_section(observed->cib, "constraints"), "rsc_location") {
        /* A constraint without a node has a rule, which may select any node. */
        if (strcmp(hf_xml_get_or(location, "node", machine->name), machine->name) != 0)
            continue;
        if (!bans_every_role(location))
            allowed = allowed || may_apply(location, resource);
        else if (observed_is_within(resource, hf_xml_get(location, "rsc")))
            return false;
    }
    return allowed;
}

bool observed_may_run(const xmlNode *cib, const char *id, const char *node)
{
    return *id != '\0' &&
           observed_matters(&(struct observed){.cib = cib}, &(struct machine){.name = node}, id);
}

void observed_list(struct hf_buf *list, const char *name)
{
    hf_buf_printf(list, "%s%s", list->length > 0 ? ", " : "", name);
}

static void observed_clear(struct observed *observed)
{
    for (size_t i = 0; i < observed->count; i++)
        facts_clear(&observed->machines[i].facts);
    free(observed->machines);
}

/* Also frees the machines. */
static void observed_judge(struct observed *observed)
{
    observed_find_daemons(observed);
    observed_find_mounts(observed);
    observed_find_network(observed);
    observed_find_lock_servers(observed);
    observed_find_watchdogs(observed);
    observed_find_short_holds(observed);
    observed_find_waivers(observed);
    observed_find_files(observed);
    observed_find_managed_files(observed);
    observed_find_services(observed);
    observed_find_backends(observed);
    observed_find_unmonitored(observed);
    observed_find_software(observed);
    observed_find_steps(observed);
    observed_find_delays(observed);
    observed_clear(observed);
}

/* Fresh facts replace those that holdfast-facts produced earlier, unless they are incomplete. */
static void machine_read(struct machine *machine, const struct status_input *input, const xmlNode *state)
{
    bool replaced;

    for (size_t i = 0; i < input->fresh_count; i++)
        if (strcmp(input->fresh[i].node, machine->name) == 0)
            facts_parse(&machine->facts, input->fresh[i].text);
    replaced = facts_next(&machine->facts, FACT_VERSION, NULL) != NULL &&
               facts_next(&machine->facts, FACT_UNREAD, NULL) == NULL;
    for (enum fact_source source = 0; source < FACTS_SOURCE_COUNT; source++)
        if (!replaced || (source != FACTS_MACHINE && source != FACTS_PROXIES))
            facts_parse(&machine->facts, cib_transient(state, facts_attribute(source)));
}

static struct observed observed_read(const struct status_report *report, struct findings *findings)
{
    struct observed observed = {
        .report = report, .cib = xmlDocGetRootElement(report->input.cib), .findings = findings};

    observed.machines = hf_calloc((size_t)report->model->n_nodes + 1, sizeof(*observed.machines));
    for (int i = 0; i < report->model->n_nodes; i++) {
        const struct status_node *node = &report->model->nodes[i];

        struct machine *machine = &observed.machines[observed.count];

        /* The published facts of an offline node are stale. A node that is still joining can send fresh ones.
         */
        machine->name = node->name;
        machine_read(machine, &report->input, node->online ? cib_node_state(observed.cib, node->name) : NULL);
        observed.count += node->online || machine->facts.count > 0;
    }
    return observed;
}

void find_observed_problems(const struct status_report *report, struct findings *findings)
{
    struct observed observed = observed_read(report, findings);

    observed_judge(&observed);
}

static char *lock_host_name(const struct status_report *report, const char *server, bool is_arbiter)
{
    struct observed observed = observed_read(report, NULL);
    struct lock_host host = lock_host_of(&observed, server);
    char *name = host.is_arbiter == is_arbiter ? hf_strdup(host.name) : NULL;

    observed_clear(&observed);
    return name;
}

char *observed_arbiter_name(const struct status_report *report, const char *server)
{
    return lock_host_name(report, server, true);
}

char *observed_lock_node(const struct status_report *report, const char *server)
{
    return lock_host_name(report, server, false);
}

bool observed_reaches_majority(const struct status_report *report, const char *node, const char *lost)
{
    struct observed observed = observed_read(report, NULL);
    size_t all = 0, usable = 0;

    EACH_MACHINE (machine, &observed) {
        if (strcmp(machine->name, node) != 0)
            continue;
        FACTS_EACH (fact, &machine->facts, FACT_LOCK_HOST) {
            struct lock_host host = lock_host_of(&observed, fact->field[0]);

            all++;
            usable += facts_find(&machine->facts, FACT_LOCK_SERVER, fact->field[0], NULL) == NULL &&
                      (host.name == NULL || strcmp(host.name, lost) != 0);
        }
    }
    observed_clear(&observed);
    return all == 0 || 2 * usable > all;
}

void observed_judge_without_cluster(const struct status_fresh_facts *fresh, size_t count,
                                    struct findings *findings)
{
    struct observed observed = {.count = count, .findings = findings};

    observed.machines = hf_calloc(count + 1, sizeof(*observed.machines));
    for (size_t i = 0; i < count; i++) {
        observed.machines[i].name = fresh[i].node;
        facts_parse(&observed.machines[i].facts, fresh[i].text);
    }
    observed_judge(&observed);
    findings_sort(findings);
}
