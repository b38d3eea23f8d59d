/* inspection.h - finds out whether a resource's cgroup really contains the resource. */
#ifndef HF_GATE_INSPECTION_H
#define HF_GATE_INSPECTION_H

#include <stdbool.h>

struct inspection {
    bool has_processes;
    bool has_sockets; /* a process has an IP socket */
    char *leak;       /* describes something that bypasses the gate, or NULL; the caller frees it */
};

/* Examines the processes in the cgroup, their children, and the orphans that this process has adopted. */
struct inspection inspect(const char *cgroup);

#endif
