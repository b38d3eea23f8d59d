/* interface_list.h - all interfaces of the network namespace.  Unlike network.h, it works in any thread. */
#ifndef GUARDD_INTERFACE_LIST_H
#define GUARDD_INTERFACE_LIST_H

#include <net/if.h>
#include <stdbool.h>
#include <stddef.h>

#include "lib/error.h"

struct listed_interface {
    int ifindex;
    char name[IF_NAMESIZE];
    unsigned link_type; /* ARPHRD_... */
    bool has_ip;        /* it can carry IP, which a CAN interface, for example, cannot */
    bool is_port;       /* of a bridge or a bond */
};

/* Sorted by ifindex. */
struct interface_list {
    struct listed_interface *items;
    size_t count, capacity;
};

/* Fills an empty list, which the caller clears even after an error.  Waits for rtnl. */
struct hf_error *interface_list_read(struct interface_list *list) HF_MUST_CHECK;
void interface_list_clear(struct interface_list *list);
/* Returns NULL if the interface is not in the list. */
const struct listed_interface *interface_list_find(const struct interface_list *list, int ifindex);
bool interface_exists(int ifindex);

#endif
