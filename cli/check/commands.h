/* commands.h - resources of ocf:holdfast:command that follow a VIP, which is how versions up to 0.2.0
 * imported keepalived's notify commands.  Hooks do that work better. */
#ifndef HF_CLI_CHECK_COMMANDS_H
#define HF_CLI_CHECK_COMMANDS_H

#include <libxml/tree.h>

#include "status/finding.h"

/* Appends an informational finding for each such resource, with the commands that convert it. */
void check_commands_beside_vips(const xmlDoc *cib, struct findings *findings);

#endif
