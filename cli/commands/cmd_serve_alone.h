/* cmd_serve_alone.h - `holdfast cluster serve-alone', with which a node continues without a majority. */
#ifndef HF_CLI_COMMANDS_CMD_SERVE_ALONE_H
#define HF_CLI_COMMANDS_CMD_SERVE_ALONE_H

#include "cli/shell/command.h"

command_function run_serve_alone;

#endif
