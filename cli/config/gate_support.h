/* gate_support.h - tells whether a cluster can use the service gate, from what its nodes have published. */
#ifndef HF_CLI_CONFIG_GATE_SUPPORT_H
#define HF_CLI_CONFIG_GATE_SUPPORT_H

#include <stdbool.h>

#include "status/report.h"

struct gate_support {
    char *obstacle;  /* a clause that can follow "because", or NULL if every node supports the gate */
    bool is_certain; /* a node has reported the obstacle; otherwise its support is only unknown */
};

struct gate_support gate_support_read(const struct status_report *report);
void gate_support_clear(struct gate_support *support);

#endif
