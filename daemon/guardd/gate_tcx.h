/* gate_tcx.h - programs on an interface by tcx (kernel 6.6): they see a frame before all of tc's filters, in
 * an order that says who is first.  What is attached stays when the process ends.  Functions return 0 or
 * errno. */
#ifndef GUARD_GATE_TCX_H
#define GUARD_GATE_TCX_H

#include <stdbool.h>
#include <stdint.h>

enum { TCX_PROGRAMS_MAX = 64 }; /* the kernel's */

/* The programs on one side of an interface, the first first. */
struct tcx_list {
    uint32_t ids[TCX_PROGRAMS_MAX];
    uint32_t count;
};

/* EINVAL: this kernel has no tcx. */
int tcx_look(int ifindex, bool in, struct tcx_list *list);
/* In front of all others.  EEXIST: that very program is there already. */
int tcx_put_first(int ifindex, bool in, int program);
int tcx_remove(int ifindex, bool in, int program);

#endif
