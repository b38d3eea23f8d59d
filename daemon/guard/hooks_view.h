/* hooks_view.h - what the guard has reported about its VIPs, reduced to the states that hooks know.  Pure. */
#ifndef GUARD_HOOKS_VIEW_H
#define GUARD_HOOKS_VIEW_H

#include "daemon/guard/containers.h"
#include "proto/guard/hooks_options.h"
#include "proto/guard/protocol.h"

/* Zero-initialised is empty. */
struct hooks_view {
    struct sorted vips, locks;
};

struct hooks_sight {
    bool present;          /* the guard has the VIP; nothing else is set without it */
    enum hook_state state; /* HOOK_NONE while it starts or ends */
    int weight;            /* of what its whole sync group tracks */
    int parted_weight;     /* of the members that have stopped already */
    bool taken;            /* another node is known to be MASTER, or is meant to be */
    int64_t lease_until;   /* as reported last; the guard does not report every renewal of many VIPs */
};

void hooks_view_take(struct hooks_view *view, const struct guard_frame *frame);
struct hooks_sight hooks_view_of(const struct hooks_view *view, const char *id);
void hooks_view_clear(struct hooks_view *view);

#endif
