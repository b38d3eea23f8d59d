/* output.h - what the `file' commands print. `selection' is described in sources.h. */
#ifndef HF_CLI_FILES_OUTPUT_H
#define HF_CLI_FILES_OUTPUT_H

#include <stdbool.h>

#include "cli/files/push.h"

/* Reports a finished push or a dry run. */
void files_print_result(const struct push *push, const struct manifest *selection);
void files_print_list(const struct push *push, const struct manifest *selection);
void files_print_history(const struct push *push, const struct manifest *selection);
/* Compares one file in push->before and push->after, whose contents are `bytes'. Sets *differs if it differs.
 */
struct hf_error *files_print_diff(const struct push *push, const char *path, const struct hf_buf *bytes,
                                  bool *differs) HF_MUST_CHECK;

#endif
