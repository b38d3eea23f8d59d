/* vip_options.h - the parameters of ocf:holdfast:VIP, as NAME=VALUE words, to a VIP's order.
 *
 * Pure: what depends on this machine's interfaces (nic, netmask, if they are not given) is left open and said
 * so. Names and defaults are those of vip_parameters.h; each error says what was expected. */
#ifndef GUARD_VIP_OPTIONS_H
#define GUARD_VIP_OPTIONS_H

#include "proto/guard/protocol.h"

struct vip_options {
    struct vip_config vip;
    struct vip_address more[VIP_MORE_MAX]; /* vip's */
    bool prefix_given[GATE_VIPS_MAX]; /* of each address; the others' prefix is open */
};

static inline struct vip_address *vip_options_address(struct vip_options *options, unsigned place)
{
    return place < VIP_ADDRESSES_MAX ? &options->vip.addresses[place]
                                     : &options->more[place - VIP_ADDRESSES_MAX];
}

/* The value of a parameter that is a time; 0 if it is NULL or invalid. */
uint32_t vip_options_milliseconds(const char *text);

/* id: the resource's.  words: count of NAME=VALUE; an empty value is as if it were not there.  HF_REFUSED,
 * with the parameter's name and what was expected.  The interface is "" if nic is not given. */
struct hf_error *vip_options_parse(const char *id, char *const *words, int count,
                                   struct vip_options *options) HF_MUST_CHECK;

#endif
