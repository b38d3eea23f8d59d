/* programs.h - loads service.bpf.c and attaches it to a cgroup.
 *
 * Attached programs belong to the cgroup, so they stay in place when any process exits.  In all functions,
 * pins is the directory of the guard's pinned maps, and cgroup is an open directory. */
#ifndef HF_GATE_PROGRAMS_H
#define HF_GATE_PROGRAMS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/error.h"

/* Returns an error if the kernel cannot run the programs. */
struct hf_error *programs_try(void) HF_MUST_CHECK;
/* Fails if this process cannot see the directory of the guard's maps. */
struct hf_error *programs_check_pins(const char *pins) HF_MUST_CHECK;
/* Binds the cgroup to the lease with this token, or to no lease if the token is 0.  The cgroup's previous
 * programs are removed only when the new ones are in place. */
struct hf_error *programs_attach(const char *pins, int cgroup, const char *resource,
                                 uint64_t token) HF_MUST_CHECK;
/* Attaches a gate that no lease opens.  It needs no guard. */
struct hf_error *programs_attach_closed(int cgroup) HF_MUST_CHECK;
struct hf_error *programs_detach(int cgroup) HF_MUST_CHECK;
bool programs_are_attached(int cgroup);
/* Returns the lock's current token if the gate is open for an instance that was bound with this token, and
 * otherwise 0. */
uint64_t programs_current_token(const char *pins, const char *resource, uint64_t token);

#endif
