/* findings.c - see findings.h. */
#include "status/render/findings.h"

enum { SECTION_FINDINGS = 8 };

void finding_write_members(struct hf_writer *writer, const struct finding *finding)
{
    hf_write_string(writer, "code", NULL, finding_code_name(finding->code));
    hf_write_string(writer, "severity", NULL, finding_severity_name(finding->severity));
    hf_write_string(writer, "subject", NULL, finding->subject);
    hf_write_string(writer, "node", NULL, finding->node);
    hf_write_string(writer, "message", NULL, finding->message);
    hf_write_string(writer, "remedy", NULL, finding->remedy);
    hf_write_string(writer, "caused-by", NULL, finding_code_name(finding->cause));
    if (finding->cause != FINDING_NONE && finding->effect_length > 0) {
        HF_CLEANUP(hf_freep)
        char *effect = hf_asprintf("%.*s", (int)finding->effect_length, finding->message);

        hf_write_string(writer, "effect", NULL, effect);
    }
}

void findings_write_json(struct hf_writer *writer, const struct findings *findings)
{
    hf_write_string(writer, "verdict", NULL, verdict_name(findings_verdict(findings)));
    hf_write_list(writer, "findings");
    for (size_t i = 0; i < findings->count; i++) {
        hf_write_object(writer, NULL);
        finding_write_members(writer, &findings->item[i]);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

void findings_write_problems(struct hf_writer *writer, const struct findings *findings)
{
    size_t problems = 0;

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->item[i];

        if (finding->severity == SEVERITY_INFO || ++problems > SECTION_FINDINGS)
            continue;
        hf_write_line(writer, "  ! %s", finding->message);
        if (finding->remedy != NULL)
            hf_write_line(writer, "    hint: %s", finding->remedy);
    }
    if (problems > SECTION_FINDINGS)
        hf_write_line(writer, "  ... and %zu more (holdfast cluster health)", problems - SECTION_FINDINGS);
}

void findings_write_section(struct hf_writer *writer, const struct findings *findings)
{
    hf_write_line(writer, "Health: %s", verdict_name(findings_verdict(findings)));
    findings_write_problems(writer, findings);
    hf_write_line(writer, "%s", "");
}
