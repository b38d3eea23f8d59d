/* report.h - what came of a foreign configuration, for people and programs. */
#ifndef HF_CLI_IMPORT_REPORT_H
#define HF_CLI_IMPORT_REPORT_H

#include "cli/import/import.h"
#include "lib/writer.h"

/* What needs a look and what was left out, each with its line, as comments; then the statements: a text that
 * `configure load' takes. */
void import_write(struct hf_writer *writer, const struct import *import);
/* The comments alone. */
void import_write_comments(struct hf_writer *writer, const struct import *import);
/* Each line of the file beside what became of it. */
void import_explain(struct hf_writer *writer, const struct import *import);

/* Only what needs a look: as comments, or as the list "doubts". */
void import_write_doubts(struct hf_writer *writer, const struct import *import);

#endif
