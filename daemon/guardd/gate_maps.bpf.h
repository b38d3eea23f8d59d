/* gate_maps.bpf.h - the maps that the gate's hooks in the network namespace share with gate.bpf.c.
 *
 * gate_namespace.c replaces them with those of the loaded gate, so the sizes here do not matter. */
#ifndef GUARDD_GATE_MAPS_BPF_H
#define GUARDD_GATE_MAPS_BPF_H

#include "proto/guard/gate_map.h"

struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, 1);
    __type(key, struct gate_address);
    __type(value, struct gate_entry);
} vips SEC(".maps");

struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, 1);
    __type(key, __u32);
    __type(value, struct gate_address);
} ports SEC(".maps");

#endif
