/* commit.h - edits a copy of the CIB and stores the result, in the cluster or in CIB_file. */
#ifndef HF_CLI_PACEMAKER_TOOLS_COMMIT_H
#define HF_CLI_PACEMAKER_TOOLS_COMMIT_H

#include "cli/pacemaker/tools/edit.h"

/* Returns the code to exit with. The edit is repeated if another client changes the CIB first, and refused if
 * it lowers the version. */
int commit_edit(struct tool *tool, const struct edit *edit);

#endif
