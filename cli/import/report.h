/* report.h - reports the result of an import as text or JSON. */
#ifndef HF_CLI_IMPORT_REPORT_H
#define HF_CLI_IMPORT_REPORT_H

#include "cli/import/import.h"
#include "lib/writer.h"

/* Writes the warnings and omissions as comments with line numbers, followed by the statements. The output is
 * valid input for `configure load'. */
void import_write(struct hf_writer *writer, const struct import *import);
/* The comments alone. */
void import_write_comments(struct hf_writer *writer, const struct import *import);
/* Writes each input line next to its result. */
void import_explain(struct hf_writer *writer, const struct import *import);

/* Writes only the warnings, as comments or as the JSON list "doubts". */
void import_write_doubts(struct hf_writer *writer, const struct import *import);

#endif
