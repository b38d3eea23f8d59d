/* services.c - findings about resources and alerts that cannot run on a node, or that systemd also starts. */
#include "status/observed/observed.h"
#include "status/observed/private.h"
#include "status/protection.h"

#include <strings.h>

#include "daemon/cib/query.h"

static bool has_failed_on(const struct observed *observed, const char *resource, const char *node)
{
    const struct status_model *model = observed->report != NULL ? observed->report->model : NULL;

    for (int i = 0; model != NULL && i < model->n_failures; i++)
        if (strcmp(model->failures[i].resource, resource) == 0 && strcmp(model->failures[i].node, node) == 0)
            return true;
    return false;
}

/* A proxy with another configuration may be intended, so it is named only when the cluster's proxy fails. */
static void find_running_units(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_UNIT_RUNNING) {
        const char *unit = fact->field[0], *resource = fact->field[1];
        struct finding *finding;

        if (!observed_matters(observed, machine, resource) ||
            (!fact_is(fact, 2, "same") && !has_failed_on(observed, resource, machine->name)))
            continue;
        finding = findings_add(observed->findings, FINDING_STARTED_BY_SYSTEMD, SEVERITY_DEGRADED, resource,
                               machine->name,
                               "systemd has started %s.service on %s, which competes with the resource %s",
                               unit, machine->name, resource);
        finding_set_remedy(finding, "systemctl disable --now %s && holdfast resource cleanup %s", unit,
                           resource);
    }
}

static void find_enabled_units(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_UNIT) {
        const char *unit = fact->field[0], *resource = fact->field[1];
        struct finding *finding;

        if (!observed_matters(observed, machine, resource))
            continue;
        if (*resource == '\0')
            finding = findings_add(
                observed->findings, FINDING_UNIT_ALSO_ENABLED, SEVERITY_INFO, unit, machine->name,
                "systemd starts %s at boot on %s, which is a problem if the cluster is to run it", unit,
                machine->name);
        else
            finding = findings_add(
                observed->findings, FINDING_UNIT_ALSO_ENABLED, SEVERITY_DEGRADED, unit, machine->name,
                "systemd starts %s at boot on %s, so the resource %s can run outside the cluster's control",
                unit, machine->name, resource);
        if (fact_is(fact, 2, "fstab"))
            finding_set_remedy(finding,
                               "add the option noauto in /etc/fstab, then run 'systemctl daemon-reload'");
        else
            finding_set_remedy(finding, "systemctl disable %s%s", fact_is(fact, 2, "systemd") ? "" : "--now ",
                               unit);
    }
    FACTS_EACH (fact, &machine->facts, FACT_RIVAL) {
        struct finding *finding = findings_add(
            observed->findings, FINDING_UNIT_ALSO_ENABLED, SEVERITY_DEGRADED, fact->field[0], machine->name,
            *fact->field[1] != '\0'
                ? "%s is running on %s, and manages the same resources as this cluster"
                : "systemd starts %s at boot on %s, which manages the same resources as this cluster",
            fact->field[0], machine->name);

        finding_set_remedy(finding, "systemctl disable --now %s", fact->field[0]);
    }
}

/* The gate silences the processes that a gated unit leaves behind. */
static void find_leftovers(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_LEFTOVERS) {
        const char *id = fact->field[0];
        const xmlNode *primitive = observed_resource(observed, id);

        if (primitive == NULL || !observed_matters(observed, machine, id) || status_relies_on_gate(primitive))
            continue;
        finding_set_remedy(
            findings_add(
                observed->findings, FINDING_UNIT_LEAVES_PROCESSES, SEVERITY_INFO, id, machine->name,
                "processes of %s may keep running on %s after a stop, because its unit has KillMode=%s", id,
                machine->name, fact->field[1]),
            "set KillMode=mixed in the unit, unless the service has only one process");
    }
}

static bool may_run_twice(const xmlNode *primitive)
{
    const char *needs = cib_meta(primitive, "requires");

    return needs != NULL && (strcasecmp(needs, "quorum") == 0 || strcasecmp(needs, "nothing") == 0);
}

/* With fencing, a gated unit also waits until the lost node runs nothing. */
static void find_pulled_in(const struct observed *observed, const struct machine *machine)
{
    if (observed->report != NULL && observed->report->model->fencing_enabled)
        return;
    FACTS_EACH (fact, &machine->facts, FACT_PULLS_IN) {
        const char *id = fact->field[0], *other_id = fact->field[1];
        const xmlNode *gated = observed_resource(observed, id),
                      *other = observed_resource(observed, other_id);

        if (gated == NULL || other == NULL || !observed_matters(observed, machine, id) ||
            !status_relies_on_gate(gated) || status_relies_on_gate(other) || may_run_twice(other))
            continue;
        finding_set_remedy(
            findings_add(observed->findings, FINDING_UNIT_PULLS_IN_UNGATED, SEVERITY_INFO, id, machine->name,
                         "%s may run on two nodes after a partition, because it is not gated and systemd "
                         "starts it on %s together with the gated resource %s",
                         other_id, machine->name, id),
            "replace Wants= or Requires= in the unit of %s with an order constraint", id);
    }
}

static void add_drbd_handler(const struct observed *observed, const struct machine *machine,
                             const struct fact *fact)
{
    bool foreign = fact_is(fact, 3, "foreign");
    struct finding *finding = findings_add(
        observed->findings, FINDING_PROGRAM_MISSING, SEVERITY_DEGRADED, fact->field[0], machine->name,
        "DRBD's fence-peer handler for %s would fail on %s: %s %s", fact->field[0], machine->name,
        fact->field[1], foreign ? "is not Holdfast's" : "is missing");

    finding_set_remedy(finding, "%s",
                       foreign ? "uninstall Pacemaker's commands, then run 'holdfast tools on'"
                               : "holdfast tools on");
}

static void add_invalid_unit(const struct observed *observed, const struct machine *machine,
                             const struct fact *fact)
{
    finding_set_remedy(
        findings_add(observed->findings, FINDING_AGENT_MISSING, SEVERITY_DEGRADED, fact->field[0],
                     machine->name, "%s cannot start on %s: systemd cannot load the unit %s", fact->field[0],
                     machine->name, fact->field[1]),
        "run 'systemctl status %s' on %s, and correct the unit", fact->field[1], machine->name);
}

static void add_missing_unit(const struct observed *observed, const struct machine *machine,
                             const struct fact *fact)
{
    finding_set_remedy(findings_add(observed->findings, FINDING_AGENT_MISSING, SEVERITY_DEGRADED,
                                    fact->field[0], machine->name,
                                    "%s cannot start on %s: the unit of %s is not installed", fact->field[0],
                                    machine->name, fact->field[1]),
                       "install the unit file on %s, and run 'systemctl daemon-reload' there", machine->name);
}

static void find_missing(const struct observed *observed, const struct machine *machine, enum fact_kind kind,
                         enum finding_code code, const char *noun)
{
    FACTS_EACH (fact, &machine->facts, kind) {
        struct finding *finding;

        if (!observed_matters(observed, machine, fact->field[0]))
            continue;
        if (fact_is(fact, 2, "drbd-handler")) {
            add_drbd_handler(observed, machine, fact);
            continue;
        }
        if (fact_is(fact, 2, "invalid-unit")) {
            add_invalid_unit(observed, machine, fact);
            continue;
        }
        if (fact_is(fact, 2, "unit")) {
            add_missing_unit(observed, machine, fact);
            continue;
        }
        finding = findings_add(observed->findings, code, SEVERITY_DEGRADED, fact->field[0], machine->name,
                               "%s cannot start on %s: the %s %s is not installed or not executable",
                               fact->field[0], machine->name, noun, fact->field[1]);
        finding_set_remedy(finding, "install the %s on %s, and make it executable", noun, machine->name);
    }
}

/* Version 0.2.0 does not name the resource. */
static void find_refused(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_PROXY_REFUSED) {
        const char *file = fact->field[0], *resource = fact->field[2];
        struct finding *finding;

        if (!observed_matters(observed, machine, resource))
            continue;
        finding = findings_add(
            observed->findings, FINDING_PROXY_CONFIG_REFUSED,
            observed->cib != NULL ? SEVERITY_DEGRADED : SEVERITY_INFO, *resource != '\0' ? resource : file,
            machine->name, "%s on %s %s: %s", *resource != '\0' ? resource : "the proxy", machine->name,
            fact_is(fact, 4, "stray")     ? "serves no clients on one of its ports"
            : fact_is(fact, 3, "useless") ? "would serve no clients with its configuration"
                                          : "refuses its configuration and would fail at its next start",
            fact->field[1]);
        if (fact_means_useless_proxy(fact) && *resource != '\0' && observed->report != NULL &&
            observed_has_its_address(observed->report, resource, machine->name))
            finding->severity = SEVERITY_DOWN;
        if (*file == '/')
            finding_set_remedy(finding, "correct %s, or the file that it refers to", file);
        else
            finding_set_remedy(finding, "correct the parameters with 'holdfast configure edit %s'", resource);
    }
}

static void find_hooks(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_HOOK)
        if (observed_matters(observed, machine, fact->field[0]))
            findings_add(observed->findings, FINDING_HOOK_CANNOT_RUN, SEVERITY_DEGRADED, fact->field[0],
                         machine->name, "a hook or step of the VIP %s cannot run on %s: %s", fact->field[0],
                         machine->name, fact->field[1]);
}

static void find_check_files(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_CHECK_FILE)
        if (observed_matters(observed, machine, fact->field[0]))
            finding_set_remedy(
                findings_add(observed->findings, FINDING_CHECK_CANNOT_RUN, SEVERITY_DEGRADED, fact->field[0],
                             machine->name,
                             "a hang of %s would go unnoticed on %s, because its check needs %s",
                             fact->field[0], machine->name, fact->field[1]),
                "create that file on %s", machine->name);
}

static void find_alerts(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_ALERT) {
        const char *id = fact->field[0],
                   *path = hf_xml_get(hf_xml_child_by_id(cib_section(observed->cib, "alerts"), "alert", id),
                                      "path");
        const char *fault = fact_is(fact, 1, "missing") ? "does not exist"
                            : fact_is(fact, 1, "no-interpreter")
                                ? "names a missing interpreter or has CRLF line endings"
                                : "is not executable";
        struct finding *finding;

        if (path == NULL)
            continue;
        /* A URL may be a secret. */
        finding = findings_add(observed->findings, FINDING_ALERT_CANNOT_RUN, SEVERITY_DEGRADED, id,
                               machine->name, "the alert %s cannot run on %s: %s %s", id, machine->name,
                               strstr(path, "://") == NULL ? path : "a URL",
                               *path == '/' ? fault : "is not the absolute path of a program");
        finding_set_remedy(finding, "%s",
                           *path == '/' ? "install the program on every node, and make it executable"
                                        : "use an absolute path, 'smtp' or 'webhook'");
    }
}

void observed_find_services(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        find_running_units(observed, machine);
        find_enabled_units(observed, machine);
        find_missing(observed, machine, FACT_AGENT_MISSING, FINDING_AGENT_MISSING, "agent");
        find_missing(observed, machine, FACT_PROGRAM_MISSING, FINDING_PROGRAM_MISSING, "program");
        find_leftovers(observed, machine);
        find_pulled_in(observed, machine);
        find_refused(observed, machine);
        find_hooks(observed, machine);
        find_check_files(observed, machine);
        find_alerts(observed, machine);
    }
}
