/* watch.h - what holdfastd and `holdfast-units watch' say to each other, and the answer to a query.
 *
 * The program's standard input has a line "MODE RESOURCE UNIT" for each unit.  It prints the state of each,
 * and then every change, as "active RESOURCE", "starting RESOURCE" or "inactive RESOURCE".  "problem TEXT"
 * says that a gate could not be set up.  An empty line only shows that the program is alive. */
#ifndef HF_PROTO_SYSTEMD_WATCH_H
#define HF_PROTO_SYSTEMD_WATCH_H

#define UNITS_PROGRAM HF_LIBEXECDIR "/holdfast-units"

enum { UNITS_ALIVE_MS = 10000, UNITS_HUNG_MS = 30000 /* without a line */ };

/* The modes differ in what happens to the unit's standing gate. */
#define UNITS_UNGATED "ungated"     /* it is removed */
#define UNITS_GATED "gated"         /* it is installed */
#define UNITS_UNDECIDED "undecided" /* it stays if it exists */

#define UNITS_ACTIVE "active "
#define UNITS_STARTING "starting "
#define UNITS_INACTIVE "inactive "
#define UNITS_PROBLEM "problem "

/* The lines of the answer to <ask what="unit NAME"/>.  A clause follows each key. */
#define UNITS_NO_GATE "no-gate\t"     /* the node cannot gate any unit */
#define UNITS_BYPASS "bypass\t"       /* something would bypass the gate */
#define UNITS_LEFTOVERS "leftovers\t" /* a stop may leave processes behind */
#define UNITS_SURVIVORS "survivors\t" /* a stop leaves other units running */
#define UNITS_UNLOADED "unloaded\t"   /* systemd cannot load the unit */
#define UNITS_RUNNING "running\t"     /* the unit is active; the clause is its state */

#endif
