/* unsent.h - finds the data that a stopped service has left in its TCP connections.
 *
 * The kernel keeps sending after a process has closed a socket, but only while the gate is open. */
#ifndef HF_GATE_UNSENT_H
#define HF_GATE_UNSENT_H

#include <stddef.h>
#include <stdint.h>

/* The ids of a cgroup and its descendants.  A socket keeps its id after the cgroup has been removed. */
struct unsent_cgroups {
    uint64_t *ids;
    size_t count, capacity;
};

/* Call before the stop, which removes the cgroups of a unit.  The path may be NULL. */
struct unsent_cgroups unsent_find_cgroups(const char *path);
void unsent_cgroups_clear(struct unsent_cgroups *cgroups);

/* The bytes that the peers of closed connections have not acknowledged, or 0 if the kernel does not tell. */
uint64_t unsent_count_bytes(const struct unsent_cgroups *cgroups);

#endif
