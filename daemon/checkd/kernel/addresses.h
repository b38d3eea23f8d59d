/* addresses.h - tracks the addresses of this machine.
 *
 * All addresses are read again whenever the kernel reports a change. */
#ifndef HF_CHECKD_KERNEL_ADDRESSES_H
#define HF_CHECKD_KERNEL_ADDRESSES_H

#include <qb/qbloop.h>

#include "proto/checkd/endpoint.h"

struct address {
    struct endpoint at; /* port 0 */
    uint8_t prefix;     /* prefix length in bits */
    int interface;      /* index */
};

enum { LOOPBACK_INTERFACE = 1 /* in every network namespace */ };

struct addresses;

/* changed() is called after the first read and after every change. */
struct hf_error *addresses_new(qb_loop_t *loop, void (*changed)(void *context), void *context,
                               struct addresses **addresses) HF_MUST_CHECK;
/* Accepts NULL. */
void addresses_free(struct addresses *addresses);
/* Borrowed until the next change. */
const struct address *addresses_list(const struct addresses *addresses, size_t *count);

#endif
