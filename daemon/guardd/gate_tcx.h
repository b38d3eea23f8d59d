/* gate_tcx.h - attaches programs with tcx (Linux 6.6), which runs them in a defined order before all tc
 * filters.
 *
 * A program stays attached when the process exits.  Functions return 0 or errno. */
#ifndef GUARD_GATE_TCX_H
#define GUARD_GATE_TCX_H

#include <stdbool.h>
#include <stdint.h>

enum { TCX_PROGRAMS_MAX = 64 }; /* the kernel's limit */

/* The programs in one direction of an interface, in execution order. */
struct tcx_list {
    uint32_t ids[TCX_PROGRAMS_MAX];
    uint32_t count;
};

/* EINVAL: this kernel has no tcx. */
int tcx_look(int ifindex, bool in, struct tcx_list *list);
/* Attaches program before all others.  EEXIST: it is already attached. */
int tcx_put_first(int ifindex, bool in, int program);
int tcx_remove(int ifindex, bool in, int program);

#endif
