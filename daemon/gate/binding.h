/* binding.h - what the programs of one cgroup know about their resource.  Also compiled for BPF. */
#ifndef HF_GATE_BINDING_H
#define HF_GATE_BINDING_H

#include "proto/guard/service_map.h"

struct binding {
    struct service_lock lock;
    __u64 token; /* of the start or promotion; 0: the instance needs no lease in its current role */
};

#endif
