/* findings.h - writes the verdict and the findings, in the same form for every command. */
#ifndef HF_STATUS_RENDER_FINDINGS_H
#define HF_STATUS_RENDER_FINDINGS_H

#include "lib/writer.h"
#include "status/finding.h"

/* Whether `holdfast check' calls the finding serious. */
bool finding_fails_check(const struct finding *finding);
/* Writes one JSON object that also has the members which `holdfast check' had in version 0.2.0. */
void finding_write_check_json(struct hf_writer *writer, struct finding finding);
/* JSON only: adds "verdict" and "findings" to the open object. */
void findings_write_json(struct hf_writer *writer, const struct findings *findings);
/* Text only: the most important problems, with their remedies. */
void findings_write_problems(struct hf_writer *writer, const struct findings *findings);
/* Text only: the verdict and the most important problems, as a section of the full status. */
void findings_write_section(struct hf_writer *writer, const struct findings *findings);

#endif
