/* cmd_drill.h - `holdfast drill': tests the failover of a VIP in the running cluster. */
#ifndef HF_CLI_COMMANDS_CMD_DRILL_H
#define HF_CLI_COMMANDS_CMD_DRILL_H

#include "cli/shell/command.h"

command_function run_drill;

#endif
