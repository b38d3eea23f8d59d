/* watchdogs.c - the findings about resources that nothing keeps from running on two nodes. */
#include "status/observed/private.h"
#include "status/protection.h"

enum { NAMES_LIMIT = 80 }; /* bytes */

static bool ignores_failed_stop(const xmlNode *primitive)
{
    return status_ignores_failed_stop(primitive) && status_is_exclusive(primitive);
}

static bool runs_everywhere(const xmlNode *clone)
{
    int64_t most = INT64_MAX;
    bool unique = false;

    hf_parse_int64(cib_meta(clone, "clone-max"), &most);
    hf_parse_bool(cib_meta(clone, "globally-unique"), &unique);
    HF_XML_EACH (node, cib_section(clone, "nodes"), "node")
        most--;
    return most >= 0 && !unique && !cib_is_promotable(clone);
}

/* Lists the primitives that pass the test, except those of a clone that may run on all nodes. */
static void list_such(const xmlNode *parent, bool (*test)(const xmlNode *), struct hf_buf *ids)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive")) {
            if (ids->length <= NAMES_LIMIT && test(child))
                observed_list(ids, hf_xml_get_or(child, "id", ""));
        } else if (!hf_xml_is(child, "clone") || !runs_everywhere(child)) {
            list_such(child, test, ids);
        }
    }
}

/* Lists the resources that must not run on two nodes and have no protection of their own. */
static void list_exclusive(const xmlNode *resources, struct hf_buf *ids)
{
    list_such(resources, status_is_exclusive, ids);
}

/* The guard keeps an armed watchdog that guard.conf no longer names. */
static void find_unconfigured(const struct observed *observed, const struct machine *machine)
{
    struct finding *finding;

    if (facts_find(&machine->facts, FACT_WATCHDOG, "yes", "until-reboot") == NULL)
        return;
    finding = findings_add(observed->findings, FINDING_NO_WATCHDOG, SEVERITY_INFO, "", machine->name,
                           "guard.conf on %s does not name the watchdog, so it will be off after a reboot",
                           machine->name);
    finding->fails_check = true;
    finding_set_remedy(finding, "holdfast watchdog on");
}

/* The administrator may load the module in another way, so the check does not fail. */
static void find_unloaded(const struct observed *observed, const struct machine *machine)
{
    if (facts_find(&machine->facts, FACT_WATCHDOG, "yes", "not-loaded-at-boot") != NULL)
        finding_set_remedy(
            findings_add(observed->findings, FINDING_NO_WATCHDOG, SEVERITY_INFO, "", machine->name,
                         "%s uses softdog, but Holdfast will not load that module at the next boot",
                         machine->name),
            "holdfast watchdog on");
}

/* The guard cannot read the kernel's log, so it relies on such a watchdog. */
static void find_ineffective(const struct observed *observed, const struct machine *machine)
{
    struct finding *finding;

    if (facts_find(&machine->facts, FACT_WATCHDOG, "yes", "only-logs") == NULL)
        return;
    finding = findings_add(observed->findings, FINDING_NO_WATCHDOG, SEVERITY_DEGRADED, "", machine->name,
                           "the watchdog of %s does not reset it, because softdog was loaded with "
                           "soft_noboot=1; a resource can run twice after a partition",
                           machine->name);
    finding_set_remedy(finding, "holdfast watchdog status");
}

void observed_find_watchdogs(const struct observed *observed)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ids = {0}, nodes = {0};
    bool guards = true;
    struct finding *finding;

    EACH_MACHINE (machine, observed) {
        find_unconfigured(observed, machine);
        find_unloaded(observed, machine);
        find_ineffective(observed, machine);
        if (facts_find(&machine->facts, FACT_WATCHDOG, "no", NULL) == NULL)
            continue;
        observed_list(&nodes, machine->name);
        guards = guards && facts_find(&machine->facts, FACT_GUARD, "absent", NULL) == NULL;
    }
    if (nodes.length == 0 || (observed->report != NULL && observed->report->model->fencing_enabled))
        return;
    list_exclusive(cib_section(observed->cib, "resources"), &ids);
    if (observed->report == NULL)
        finding = findings_add(observed->findings, FINDING_NO_WATCHDOG, SEVERITY_INFO, "", NULL,
                               "%s has no watchdog; a database or a file system needs one, or a fence device",
                               nodes.data);
    else if (ids.length > 0)
        finding = findings_add(
            observed->findings, FINDING_NO_WATCHDOG, SEVERITY_INFO, "", NULL,
            "without fencing or a watchdog on %s, a node that hangs may keep running %.*s%s after a failover",
            nodes.data, NAMES_LIMIT, ids.data, ids.length > NAMES_LIMIT ? "..." : "");
    else
        return;
    finding->nodes = hf_buf_take(&nodes);
    finding->fails_check = observed->report != NULL;
    if (guards)
        finding_set_remedy(finding, "holdfast watchdog on");
}

void observed_find_short_holds(const struct observed *observed)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf ids = {0}, nodes = {0};
    struct finding *finding;

    EACH_MACHINE (machine, observed)
        if (facts_next(&machine->facts, FACT_SHORT_MAX_HOLD, NULL) != NULL)
            observed_list(&nodes, machine->name);
    if (nodes.length == 0 || observed->report == NULL || observed->report->model->fencing_enabled)
        return;
    list_exclusive(cib_section(observed->cib, "resources"), &ids);
    if (ids.length == 0)
        return;
    finding = findings_add(observed->findings, FINDING_SHORT_MAX_HOLD, SEVERITY_INFO, "", NULL,
                           "%s cannot rely on the node lease, because the stop timeouts or the watchdog's "
                           "timeout exceed max-hold in a lock server's arbiter.conf",
                           nodes.data);
    finding->fails_check = true;
    finding_set_remedy(
        finding,
        "shorten those timeouts, or raise max-hold on all lock servers and restart them one at a time");
    finding->nodes = hf_buf_take(&nodes);
}

static void add_waiver(const struct observed *observed, const char *setting, const char *value,
                       const struct hf_buf *ids, const char *event, const char *remedy)
{
    struct finding *finding;

    if (ids->length == 0)
        return;
    finding = findings_add(observed->findings, FINDING_PROTECTION_WAIVED, SEVERITY_INFO, setting, NULL,
                           "because of %s=%s, %.*s%s can run on two nodes after %s", setting, value,
                           NAMES_LIMIT, ids->data, ids->length > NAMES_LIMIT ? "..." : "", event);
    finding->fails_check = true;
    finding_set_remedy(finding, "%s", remedy);
}

void observed_find_waivers(const struct observed *observed)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf split = {0}, unstopped = {0}, unprobed = {0};
    const xmlNode *resources = cib_section(observed->cib, "resources");
    bool probes;

    if (observed->report == NULL)
        return;
    if (!observed->report->model->fencing_enabled &&
        strcmp(observed->report->model->no_quorum_policy, "ignore") == 0)
        list_exclusive(resources, &split);
    list_such(resources, ignores_failed_stop, &unstopped);
    if (hf_parse_bool(cib_property(observed->cib, "enable-startup-probes"), &probes) && !probes)
        list_exclusive(resources, &unprobed);
    add_waiver(observed, "no-quorum-policy", "ignore", &split, "a network partition",
               "holdfast configure property no-quorum-policy=stop");
    add_waiver(observed, "on-fail", "ignore", &unstopped, "a failed stop",
               "remove on-fail=ignore from the stop or demote operation, or from op_defaults");
    add_waiver(observed, "enable-startup-probes", "false", &unprobed, "a start by hand",
               "holdfast configure property enable-startup-probes=true");
}
