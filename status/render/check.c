/* check.c - see check.h. */
#include "status/render/check.h"

#include "proto/facts/facts.h"
#include "status/render/findings.h"

bool check_is_ready(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (finding_fails_check(&findings->item[i]))
            return false;
    return true;
}

static void check_write_finding(struct hf_writer *writer, const struct findings *findings,
                                const struct finding *finding)
{
    hf_write_line(writer, "  * %s", finding->message);
    if (findings_hint(findings, finding) != NULL)
        hf_write_line(writer, "    hint: %s", finding->remedy);
    finding_write_check_json(writer, *finding);
}

static void check_write_section(struct hf_writer *writer, const struct findings *findings, bool serious,
                                const char *heading)
{
    for (size_t i = 0; i < findings->count; i++) {
        if (finding_fails_check(&findings->item[i]) != serious)
            continue;
        if (heading != NULL)
            hf_write_line(writer, "%s", heading);
        heading = NULL;
        check_write_finding(writer, findings, &findings->item[i]);
    }
}

static void check_write_gap(struct hf_writer *writer, const char *what, const char *node, bool *headed)
{
    if (!*headed)
        hf_write_line(writer, "Not known:");
    *headed = true;
    hf_write_string(writer, NULL, NULL, what);
    hf_write_line(writer, "  * %s%s%s", node, *node != '\0' ? ": " : "", what);
}

static void check_write_unknown(struct hf_writer *writer, const struct status_fresh_facts *fresh,
                                size_t count, bool has_cluster)
{
    bool headed = false;

    hf_write_list(writer, "unknown");
    if (!has_cluster)
        check_write_gap(writer, "the other nodes and the resources, because holdfastd does not answer here",
                        "", &headed);
    else if (count == 0)
        check_write_gap(writer, "clocks and versions, because the nodes could not be asked", "", &headed);
    for (size_t i = 0; i < count; i++) {
        HF_CLEANUP(facts_clear) struct facts facts = {0};

        if (fresh[i].text == NULL)
            check_write_gap(writer, "the node did not answer, or the cluster has a node of version 0.1.0",
                            fresh[i].node, &headed);
        facts_parse(&facts, fresh[i].text);
        FACTS_EACH (fact, &facts, FACT_UNREAD)
            check_write_gap(writer, fact->field[0], fresh[i].node, &headed);
    }
    hf_write_end(writer);
}

void check_write(struct hf_writer *writer, const struct findings *findings,
                 const struct status_fresh_facts *fresh, size_t count, bool has_cluster)
{
    enum verdict verdict = findings_verdict(findings);
    bool ready = check_is_ready(findings);
    HF_CLEANUP(hf_freep)
    char *heading = hf_asprintf("Not ready (%s%s):", verdict_name(verdict),
                                verdict == VERDICT_HEALTHY ? ", but unprotected" : "");

    hf_write_bool(writer, "ready", NULL, ready);
    hf_write_string(writer, "verdict", NULL, verdict_name(verdict));
    hf_write_list(writer, "findings");
    check_write_section(writer, findings, true, heading);
    check_write_section(writer, findings, false, "Worth knowing:");
    hf_write_end(writer);
    check_write_unknown(writer, fresh, count, has_cluster);
    if (ready)
        hf_write_line(writer, "Ready%s.", has_cluster ? "" : ", as far as this machine knows");
}
