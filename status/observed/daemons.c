/* daemons.c - findings about daemons that do not run now, or would not run after a reboot. */
#include "proto/conf/guard_conf.h"
#include "proto/facts/guard.h"
#include "status/observed/private.h"

static void add_silent_corosync(const struct observed *observed, const struct machine *machine)
{
    finding_set_remedy(
        findings_add(observed->findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "corosync",
                     machine->name, "corosync delivers nothing on %s", machine->name),
        "check the network between each pair of nodes with 'corosync-cfgtool -s'; if all links "
        "work, run '" REMEDY_HUNG_COROSYNC "'");
}

static void add_daemon(const struct observed *observed, const struct machine *machine, const char *daemon,
                       const char *state)
{
    bool hung = strcmp(state, "hung") == 0, restarted_in_vain = strcmp(state, "failing") == 0;
    struct finding *finding =
        findings_add(observed->findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, daemon, machine->name,
                     "%s is not %s on %s", daemon, hung ? "responding" : "running", machine->name);

    if (restarted_in_vain)
        finding_set_remedy(finding, "journalctl -u holdfastd");
    else if (hung && strcmp(daemon, "corosync") == 0)
        finding_set_remedy(finding, REMEDY_HUNG_COROSYNC);
    else
        finding_set_remedy(finding, "systemctl %s %s", hung ? "restart" : "start", daemon);
}

static void find_stopped(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_DAEMON) {
        if (fact_is(fact, 1, "silent"))
            add_silent_corosync(observed, machine);
        else
            add_daemon(observed, machine, fact->field[0], fact->field[1]);
    }
    /* An expired lease shows a hung guard several seconds before its probe does. */
    if (facts_find(&machine->facts, FACT_SERVICE_GATE, FACT_GATE_NO_GUARD, FACT_GATE_SILENT) != NULL &&
        facts_find(&machine->facts, FACT_DAEMON, "holdfast-guard", NULL) == NULL)
        add_daemon(observed, machine, "holdfast-guard", "hung");
    FACTS_EACH (fact, &machine->facts, FACT_UNOBSERVED)
        findings_add(observed->findings, FINDING_OBSERVATION_FAILED, SEVERITY_DEGRADED, fact->field[0],
                     machine->name, "the health of %s is not fully known: %s", machine->name, fact->field[1]);
}

static void find_not_enabled(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_BOOT) {
        const char *unit = fact->field[0], *resource = fact->field[2];
        struct finding *finding;

        if (!observed_matters(observed, machine, resource))
            continue;
        finding = findings_add(observed->findings, FINDING_UNIT_NOT_ENABLED, SEVERITY_DEGRADED, unit,
                               machine->name, "%s is %s on %s and would not start %s%s", unit, fact->field[1],
                               machine->name, *resource != '\0' ? "for the resource " : "at boot", resource);
        finding_set_remedy(finding, "systemctl %s %s%s", fact_is(fact, 1, "masked") ? "unmask" : "enable",
                           fact_is(fact, 3, "runtime") ? "--runtime " : "", unit);
    }
}

/* In the released format, any value other than these three is an error message. */
static void find_guard_configuration(const struct observed *observed, const struct machine *machine)
{
    const struct fact *fact = facts_next(&machine->facts, FACT_GUARD, NULL);

    if (fact == NULL || fact_is(fact, 0, "quorum") ||
        strncmp(fact->field[0], "servers ", strlen("servers ")) == 0)
        return;
    if (!fact_is(fact, 0, "absent"))
        findings_add(observed->findings, FINDING_GUARD_CONFIG_INVALID, SEVERITY_DEGRADED, GUARD_CONFIG,
                     machine->name, "the guard cannot use its settings on %s: %s", machine->name,
                     fact->field[0]);
    else if (observed->cib == NULL)
        findings_add(
            observed->findings, FINDING_GUARD_CONFIG_INVALID, SEVERITY_INFO, GUARD_CONFIG, machine->name,
            GUARD_CONFIG " does not exist on %s, so the node can neither serve a VIP nor prevent split-brain",
            machine->name);
}

static void find_server_configuration(const struct observed *observed, const struct machine *machine)
{
    FACTS_EACH (fact, &machine->facts, FACT_ARBITER_CONF)
        findings_add(observed->findings, FINDING_ARBITER_CONFIG_INVALID, SEVERITY_DEGRADED,
                     "holdfast-arbiterd", machine->name, "the lock server cannot start on %s: %s",
                     machine->name, fact->field[0]);
}

void observed_find_daemons(const struct observed *observed)
{
    EACH_MACHINE (machine, observed) {
        find_stopped(observed, machine);
        find_not_enabled(observed, machine);
        find_guard_configuration(observed, machine);
        find_server_configuration(observed, machine);
    }
}
