/* operations.h - the commands that change a running database.  Each gets a fresh view, and the words after
 * its name. */
#ifndef HF_CLI_POSTGRES_OPERATIONS_H
#define HF_CLI_POSTGRES_OPERATIONS_H

#include "cli/postgres/view.h"

typedef struct hf_error *postgres_operation(struct postgres_view *view, int count, char **words);

postgres_operation postgres_switchover, postgres_promote;           /* roles.c */
postgres_operation postgres_set, postgres_restart, postgres_reinit; /* servers.c */

#endif
