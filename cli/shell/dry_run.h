/* dry_run.h - --dry-run: runs a command on a copy of the configuration, and prints what it would change. */
#ifndef HF_CLI_SHELL_DRY_RUN_H
#define HF_CLI_SHELL_DRY_RUN_H

#include "cli/shell/command.h"

/* The session discards the command's edits and refuses every request that is not a query. A command with
 * other effects must skip them if session->dry_run is set, and may describe them with result_add(). */
struct hf_error *dry_run_command(struct session *session, const struct command *command, int argc,
                                 char **argv) HF_MUST_CHECK;

#endif
