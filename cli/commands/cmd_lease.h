/* cmd_lease.h - `holdfast lease': prints or changes the lease of the running cluster. */
#ifndef HF_CLI_COMMANDS_CMD_LEASE_H
#define HF_CLI_COMMANDS_CMD_LEASE_H

#include "cli/shell/command.h"

command_function run_lease;

#endif
