/* managed_files.c - findings about the files that `holdfast file' keeps identical. */
#include <stdbool.h>

#include "proto/files.h"
#include "status/observed/private.h"

static const char *attribute_of(const struct observed *observed, const struct machine *machine,
                                const char *name)
{
    return cib_transient(cib_node_state(observed->cib, machine->name), name);
}

static bool is_outdated(const struct observed *observed, const struct machine *machine)
{
    return files_are_outdated(cib_property(observed->cib, FILES_PROPERTY),
                              attribute_of(observed, machine, FILES_ATTRIBUTE));
}

static bool is_pushing(const struct observed *observed)
{
    EACH_MACHINE (machine, observed)
        if (files_are_changing(attribute_of(observed, machine, FILES_ATTRIBUTE)))
            return true;
    return false;
}

bool observed_explains_difference(const struct observed *observed, const char *path)
{
    EACH_MACHINE (machine, observed)
        if (facts_find(&machine->facts, FACT_FILE_MODIFIED, path, NULL) != NULL ||
            is_outdated(observed, machine))
            return true;
    return is_pushing(observed);
}

static void add_outdated(const struct observed *observed, const struct machine *machine)
{
    const char *cause = attribute_of(observed, machine, FILES_ERROR_ATTRIBUTE);
    struct finding *finding = findings_add(
        observed->findings, FINDING_FILES_OUTDATED, SEVERITY_DEGRADED, machine->name, machine->name,
        "%s cannot take over resources until it has the current managed files%s%s", machine->name,
        cause != NULL ? ": " : "", cause != NULL ? cause : "");
    bool available = false;

    EACH_MACHINE (other, observed)
        available = available || !is_outdated(observed, other);
    if (cause == NULL)
        finding_set_remedy(finding,
                           "wait for the node to catch up; a version before 0.3.0 must be upgraded first");
    else if (available)
        finding_set_remedy(finding, "fix the cause; the node retries automatically");
    else
        finding_set_remedy(finding, "start a node that has the files, or discard its newer versions with "
                                    "'holdfast --force file push'");
}

static void add_modified(const struct observed *observed, const struct machine *machine,
                         const struct fact *fact)
{
    const char *path = fact->field[0], *word = observed_is_plain_path(path) ? path : "PATH";
    struct finding *finding =
        findings_add(observed->findings, FINDING_FILE_MODIFIED, SEVERITY_DEGRADED, path, machine->name,
                     "the managed file %s is %s on %s", path, fact->field[1], machine->name);

    if (facts_find(&machine->facts, FACT_PROXY_REFUSED, path, NULL) != NULL)
        finding->cause = FINDING_PROXY_CONFIG_REFUSED;
    if (fact_is(fact, 1, "modified"))
        finding_set_remedy(finding,
                           "keep the change with 'holdfast file push %s --node %s', or discard it with "
                           "'holdfast file restore %s'",
                           word, machine->name, word);
    else
        finding_set_remedy(finding, "holdfast file restore %s", word);
}

void observed_find_managed_files(const struct observed *observed)
{
    bool pushing = is_pushing(observed);

    EACH_MACHINE (machine, observed) {
        if (is_outdated(observed, machine))
            add_outdated(observed, machine);
        else if (!pushing)
            FACTS_EACH (fact, &machine->facts, FACT_FILE_MODIFIED)
                add_modified(observed, machine, fact);
    }
}
