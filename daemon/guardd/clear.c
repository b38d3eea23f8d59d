/* clear.c - `holdfast-guard --clear': takes away what a guard that ended left in the kernel. */
#include "daemon/guardd/guardd.h"

#include <errno.h>
#include <unistd.h>

#include "daemon/guardd/forwarding.h"
#include "daemon/guardd/gate_namespace.h"
#include "lib/socket.h"

static struct hf_error *clear_address(struct network *network, const char *interface,
                                      const struct gate_address *address, uint8_t prefix)
{
    struct network_interface found;

    if (!network_find(network, interface, &found))
        return NULL;
    return network_unassign(network, found.ifindex, address, prefix);
}

/* Those with the virtual MAC address go with their macvlan interface. */
static struct hf_error *clear_vip(struct network *network, const struct vip_config *vip)
{
    struct network_interface found;
    struct hf_error *error = NULL;

    if (vip->flags & VIP_VMAC && !network_find(network, vip->interface, &found))
        return NULL;
    for (int family = VRRP_IPV4; family <= VRRP_IPV6 && vip->flags & VIP_VMAC; family += 2) {
        char name[GUARD_INTERFACE_MAX + 1];

        /* 0: it was made for an interface that came later */
        for (int i = 0; i < 2 && error == NULL; i++) {
            vip_macvlan_name(i == 0 ? found.ifindex : 0, vip->vrid, (enum vrrp_family)family, name);
            error = network_macvlan_remove(network, name);
        }
    }
    for (unsigned i = 0; i < vip->address_count && error == NULL && vip_uses_bgp(vip); i++)
        error = network_unexport(network, &vip_address_at(vip, i)->address);
    for (unsigned i = 0; i < vip->address_count && error == NULL; i++)
        error = clear_address(network, vip->interface, &vip_address_at(vip, i)->address,
                              vip_address_at(vip, i)->prefix);
    return error;
}

/* The addresses that it put on interfaces: once their gates are open they would answer. */
static struct hf_error *clear_orders(struct network *network, const struct orders *orders)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < orders->vip_count && error == NULL; i++)
        error = clear_vip(network, &orders->vips[i]);
    return error;
}

static void clear_routes(struct network *network, const struct gate *gate, const struct orders *orders)
{
    struct routing *routing = routing_new(network, NULL, NULL);

    for (size_t i = 0; i < orders->vip_count; i++) {
        const struct gate_address key = vip_address_key(&orders->vips[i], 0);
        struct gate_entry entry = {0};

        gate_look(gate, &key, &entry);
        routing_inherit(routing, &orders->vips[i], (int64_t)entry.deadline);
    }
    routing_check(routing, INT64_MAX);
    routing_free(routing);
}

static struct hf_error *clear_addresses(const struct guard_config *config, struct gate *gate)
{
    uint8_t boot[ORDERS_BOOT_BYTES];
    struct orders orders = {0};
    struct network *network = NULL;
    struct hf_error *error = orders_boot(boot);

    if (error == NULL)
        error = network_new(&network);
    if (error == NULL)
        error = orders_load(config->orders, boot, &orders);
    if (error == NULL) {
        forwarding_release_all(gate, network);
        clear_routes(network, gate, &orders);
        error = clear_orders(network, &orders);
    }
    orders_clear(&orders);
    network_free(network);
    return error;
}

static struct hf_error *clear_gates(struct gate *gate)
{
    struct gate_address *addresses HF_CLEANUP(hf_freep) = NULL;
    size_t count = gate_list(gate, &addresses);
    struct hf_error *error = gate_detach_all(gate);

    gate_namespace_detach(gate, GATE_HOOK_NETFILTER);
    gate_namespace_detach(gate, GATE_HOOK_SOCKET);
    for (size_t i = 0; i < count && error == NULL; i++)
        error = gate_disarm(gate, &addresses[i]);
    return error;
}

static struct hf_error *clear_claimed(const struct guard_config *config)
{
    struct gate *gate = gate_open(config->pins);
    struct hf_error *error = NULL;

    if (gate_mode(gate) == GATE_USER_SPACE)
        error = hf_error_new(HF_FAILED, "no gate in the kernel: %s", gate_reason(gate));
    if (error == NULL)
        error = clear_addresses(config, gate);
    if (error == NULL)
        error = clear_gates(gate);
    gate_close(gate);
    if (error == NULL && unlink(config->orders) != 0 && errno != ENOENT)
        error = hf_error_errno(errno, "cannot remove %s", config->orders);
    return error;
}

struct hf_error *clear_all(const struct guard_config *config)
{
    struct hf_error *error;
    bool taken;
    int claim;

    hf_make_folder_of(config->socket);
    error = hf_socket_claim(config->socket, &claim, &taken);
    if (error == NULL && taken)
        error = hf_error_new(HF_REFUSED, "a guard is still listening on %s (its process may be suspended)",
                             config->socket);
    if (error != NULL)
        return error;
    error = clear_claimed(config);
    close(claim);
    return error;
}
