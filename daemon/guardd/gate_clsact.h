/* gate_clsact.h - a program on an interface by tc's clsact qdisc, in front of all other filters there: for
 * kernels without tcx.  What is attached stays when the process ends.  Functions return 0 or errno. */
#ifndef GUARD_GATE_CLSACT_H
#define GUARD_GATE_CLSACT_H

#include <stdbool.h>
#include <stdint.h>

enum { CLSACT_PRIORITY = 1 /* in front of all others */ };

/* Makes the qdisc; EEXIST: it is there. */
int clsact_make(int ifindex);
/* Removes the qdisc, unless anybody has filters on it. */
void clsact_drop(int ifindex);
/* In front of all others, in place of the gate's program that was there.  EINVAL: another kind of filter has
 * its priority. */
int clsact_put_first(int ifindex, bool in, int program);
/* The gate's program there, 0 for none; and whether another filter comes before it. */
uint32_t clsact_look(int ifindex, bool in, bool *behind);
/* What is not there is fine. */
int clsact_remove(int ifindex, bool in);

#endif
