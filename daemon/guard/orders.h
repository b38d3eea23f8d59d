/* orders.h - what holdfastd and agents ordered, as the guard keeps it for its next life.
 *
 * The file lies under /run, beside the gate's pins in /sys/fs/bpf: both end with the boot.  It is written
 * when an order changes, never when a lease is renewed. */
#ifndef GUARD_ORDERS_H
#define GUARD_ORDERS_H

#include "proto/guard/protocol.h"

enum { ORDERS_BOOT_BYTES = 16, ORDERS_FILE_MAX = 8 * 1024 * 1024 };

struct orders {
    struct guard_want *wants;
    size_t want_count;
    struct vip_config *vips; /* of agents, with how each stands in its flags */
    size_t vip_count, vip_capacity;
    struct vip_order *tracks; /* the tracked scripts that are down, or have an amount */
    size_t track_count, track_capacity;
    struct vip_priority *priorities; /* of the VIPs that have flags for an absence of holdfastd */
    size_t priority_count, priority_capacity;
    struct guard_alive alive; /* the last heartbeat; limit_ms 0 for none */
    struct guard_alone alone;
    uint64_t top;             /* the highest token that was ever owned */
};

/* Frees what is in it, and leaves it empty. */
void orders_clear(struct orders *orders);

/* Append the file's bytes: the head, then any orders.  boot: this boot's id; orders of another boot are none. */
void orders_put_head(struct hf_buf *buf, const uint8_t boot[ORDERS_BOOT_BYTES], uint64_t top);
void orders_put_want(struct hf_buf *buf, const struct guard_want *want);
void orders_put_vip(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing);
void orders_put_track(struct hf_buf *buf, const struct vip_order *track);
void orders_put_priority(struct hf_buf *buf, const struct vip_priority *priority);
void orders_put_alive(struct hf_buf *buf, const struct guard_alive *alive);
void orders_put_alone(struct hf_buf *buf, const struct guard_alone *alone);
/* HF_REFUSED, with orders empty, if it is no file of orders; empty and NULL if it is another boot's. */
struct hf_error *orders_decode(const void *bytes, size_t length, const uint8_t boot[ORDERS_BOOT_BYTES],
                               struct orders *orders) HF_MUST_CHECK;

#endif
