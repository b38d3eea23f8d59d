/* unit_inspection.h - asks the nodes what could make a systemd unit unsafe as a resource. */
#ifndef HF_CLI_CONFIG_UNIT_INSPECTION_H
#define HF_CLI_CONFIG_UNIT_INSPECTION_H

#include "cli/session/session.h"

/* Each member is a clause that can follow "because", or NULL if no node knows of such a problem. */
struct unit_inspection {
    char *no_gate;   /* a node cannot set up the service gate */
    char *bypass;    /* some of the unit's traffic would bypass the service gate */
    char *leftovers; /* a stop may leave processes behind */
    char *survivors; /* a stop leaves other units running */
    char *unloaded;  /* a node cannot load the unit */
    char *running;   /* not a clause: the nodes where the unit is active, separated by spaces */
};

struct unit_inspection unit_inspection_ask(struct session *session, const char *unit);
void unit_inspection_clear(struct unit_inspection *inspection);

#endif
