/* software.c - findings about clocks and versions. Only `holdfast check' asks for these facts. */
#include <inttypes.h>

#include "lib/distribution.h"
#include "status/observed/private.h"

enum { CLOCK_TOLERANCE_MS = 1000 };

/* Version 0.2.0 does not name its package manager, and was only built for Debian. */
static void find_time_service(const struct observed *observed, const struct machine *machine)
{
    const struct fact *manager = facts_next(&machine->facts, FACT_PACKAGE_MANAGER, NULL);
    struct finding *finding;

    if (facts_find(&machine->facts, FACT_TIMEKEEPER, "no", NULL) == NULL)
        return;
    finding = findings_add(
        observed->findings, FINDING_CLOCK_UNSYNCHRONIZED, SEVERITY_INFO, machine->name, machine->name,
        "no time service runs on %s; logs, certificates and date rules need a correct clock", machine->name);
    finding->remedy = hf_install_command(manager != NULL ? manager->field[0] : "apt", "chrony");
}

static void find_clock_skew(const struct observed *observed)
{
    int64_t least = INT64_MAX, most = 0;
    const char *behind = "", *ahead = "";
    struct finding *finding;

    EACH_MACHINE (machine, observed) {
        FACTS_EACH (fact, &machine->facts, FACT_CLOCK) {
            int64_t clock = fact_number(fact, 0);

            if (clock < least) {
                least = clock;
                behind = machine->name;
            }
            if (clock > most) {
                most = clock;
                ahead = machine->name;
            }
        }
    }
    if (most - least <= CLOCK_TOLERANCE_MS)
        return;
    finding = findings_add(observed->findings, FINDING_CLOCK_SKEW, SEVERITY_DEGRADED, behind, behind,
                           "the clock of %s is %" PRId64 ".%" PRId64 " s behind that of %s", behind,
                           (most - least) / 1000, (most - least) % 1000 / 100, ahead);
    finding_set_remedy(finding, "synchronize both nodes with the same time servers; see 'timedatectl'");
}

static void find_versions(const struct observed *observed, enum fact_kind kind, const char *subject,
                          const char *product)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf all = {0};
    const char *previous = NULL;
    bool differ = false;

    EACH_MACHINE (machine, observed) {
        FACTS_EACH (fact, &machine->facts, kind) {
            /* Version 0.2.0 calls itself 0.1.0, and version 0.1.0 does not answer at all. */
            const char *version =
                kind == FACT_VERSION && fact_is(fact, 0, "0.1.0") ? "0.2.0" : fact->field[0];

            observed_list(&all, version);
            hf_buf_printf(&all, " on %s", machine->name);
            differ = differ || (previous != NULL && strcmp(previous, version) != 0);
            previous = version;
        }
    }
    if (differ)
        findings_add(observed->findings, FINDING_MIXED_VERSIONS, SEVERITY_INFO, subject, NULL,
                     "versions of %s differ: %s", product, all.data);
}

void observed_find_software(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        find_time_service(observed, machine);
    find_clock_skew(observed);
    find_versions(observed, FACT_VERSION, "", "Holdfast");
    find_versions(observed, FACT_COROSYNC, "corosync", "corosync");
}
