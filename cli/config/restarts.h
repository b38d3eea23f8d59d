/* restarts.h - the mark that `resource restart' leaves in the configuration until it starts the resource
 * again. */
#ifndef HF_CLI_CONFIG_RESTARTS_H
#define HF_CLI_CONFIG_RESTARTS_H

#include "cli/crm/edit.h"

/* A backup or a revision may date from the middle of a restart.  This removes the stops of all such restarts,
 * because no command is left to end them. */
void restarts_complete(struct crm_edit *edit);

#endif
