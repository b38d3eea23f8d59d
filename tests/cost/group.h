/* group.h - three nodes in one process, with a network, disks and agents that cost next to nothing.  Whatever
 * is counted while they work is therefore the cost of holdfastd's core. */
#ifndef HF_TESTS_COST_GROUP_H
#define HF_TESTS_COST_GROUP_H

#include <stdbool.h>
#include <stddef.h>

enum { GROUP_NODES = 3 };

struct group_counts {
    size_t messages, bytes; /* sent to the group */
    size_t stored;          /* bytes written to the disks */
    size_t operations;      /* runs of an agent */
    size_t running;         /* resources */
};

/* Called before and after each run of the scheduler. */
typedef void group_hook(bool begins);

/* Returns a quorate group with an empty configuration. */
struct group *group_new(group_hook *around_scheduler);
/* Submits a <change> to the first node, and returns when the cluster has settled.  Exits if it does not. */
void group_change(struct group *group, const char *change);
/* Lets time pass. */
void group_rest(struct group *group, int ms);
struct group_counts group_counts(const struct group *group);
void group_free(struct group *group);

#endif
