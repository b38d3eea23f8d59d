/* service_gates.h - writes the leases of resources into the kernel's map (proto/guard/service_map.h). */
#ifndef HF_GUARDD_SERVICE_GATES_H
#define HF_GUARDD_SERVICE_GATES_H

#include <stdint.h>

#include "lib/error.h"

struct service_gates;

/* pins is the directory of the guard's pinned maps, or NULL if the guard has no gate in the kernel.  The map
 * is opened or created on first use. */
struct service_gates *service_gates_new(const char *pins);
/* The map stays in the kernel.  Accepts NULL. */
void service_gates_free(struct service_gates *gates);

/* Opens the lock's gate until the deadline, or closes it if the deadline is 0.  Only the first of a series of
 * failures is returned. */
struct hf_error *service_gates_set(struct service_gates *gates, const char *lock, int64_t deadline,
                                   uint64_t token) HF_MUST_CHECK;

/* Brings the deadlines that an earlier guard has left forward to this one, if they are later. */
void service_gates_shorten(struct service_gates *gates, int64_t deadline);

#endif
