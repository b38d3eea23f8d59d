/* gate_clsact.h - attaches a program as the first filter of tc's clsact qdisc, for kernels without tcx.
 *
 * The program stays attached when the process exits.  Functions return 0 or errno. */
#ifndef GUARD_GATE_CLSACT_H
#define GUARD_GATE_CLSACT_H

#include <stdbool.h>
#include <stdint.h>

enum { CLSACT_PRIORITY = 1 /* in front of all others */ };

/* Makes the qdisc; EEXIST: it is there. */
int clsact_make(int ifindex);
/* Removes the qdisc, unless anybody has filters on it. */
void clsact_drop(int ifindex);
/* Attaches program first, replacing the gate's previous one.  EINVAL: another kind of filter has this
 * priority. */
int clsact_put_first(int ifindex, bool in, int program);
/* The gate's program there, 0 for none; and whether another filter comes before it. */
uint32_t clsact_look(int ifindex, bool in, bool *behind);
/* A missing filter is not an error. */
int clsact_remove(int ifindex, bool in);

#endif
