/* forwarding.c - see forwarding.h. */
#include "daemon/guardd/forwarding.h"

struct hf_error *forwarding_govern(struct gate *gate, struct network *network, int ifindex,
                                   const struct gate_address *vip, bool enable)
{
    struct gate_forwarding forwarding = {0};
    bool is_off = enable && !network_forwards_ipv4(network, ifindex);
    struct hf_error *error;
    int result;

    gate_forwarding_look(gate, ifindex, &forwarding);
    forwarding.vip = *vip;
    forwarding.was_off = forwarding.was_off || is_off;
    error = gate_forwarding_set(gate, ifindex, &forwarding);
    if (error != NULL || !is_off)
        return error;
    result = network_set_ipv4_forwarding(network, ifindex, true);
    return result == 0 ? NULL : hf_error_errno(result, "cannot enable forwarding on interface %d", ifindex);
}

void forwarding_release(struct gate *gate, struct network *network, int ifindex)
{
    struct gate_forwarding forwarding;

    if (gate_forwarding_look(gate, ifindex, &forwarding) && forwarding.was_off)
        network_set_ipv4_forwarding(network, ifindex, false);
    gate_forwarding_remove(gate, ifindex);
}

void forwarding_release_all(struct gate *gate, struct network *network)
{
    for (int count = 0, ifindex; count < GATE_HOOKS_MAX && (ifindex = gate_forwarding_first(gate)) != 0;
         count++)
        forwarding_release(gate, network, ifindex);
}
