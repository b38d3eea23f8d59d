/* ticket.h - what the two halves of crm_ticket share: ticket.c changes tickets, and ticket_print.c shows
 * them. */
#ifndef HF_CLI_PACEMAKER_TICKET_H
#define HF_CLI_PACEMAKER_TICKET_H

#include "cli/pacemaker/compat.h"

struct ticket_query {
    int command;                     /* the letter of the option */
    const char *id;                  /* NULL selects all tickets */
    const char *attribute, *missing; /* for --get-attr and --default */
};

/* Returns the code to exit with. */
int ticket_print(const struct compat *compat, const xmlNode *cib, const struct ticket_query *query);
/* Whether a boolean attribute of a <ticket_state> is true. The state may be NULL. */
bool ticket_is(const xmlNode *state, const char *attribute);
/* Returns a new <tickets> with a <ticket_state> for each ticket that has a state or a constraint. */
xmlNode *ticket_states(const xmlNode *cib);

#endif
