/* uplinks.h - keeps the gate on every interface and in the namespace's hooks while a VIP needs that.
 *
 * A machine with containers has hundreds of interfaces, and each attachment waits for rtnl and RCU.  A thread
 * therefore does this work in rounds, and the loop only starts a round and reads its result. */
#ifndef GUARDD_UPLINKS_H
#define GUARDD_UPLINKS_H

#include "daemon/guardd/gate.h"
#include "daemon/guardd/loop.h"

struct uplinks;

/* Each includes the previous one. */
enum uplinks_need {
    UPLINKS_NOTHING,
    UPLINKS_PORTS,      /* a VIP has a probe port */
    UPLINKS_EVERYTHING, /* a VIP has no layer 2 */
};

/* Called on the loop after each round. */
typedef void uplinks_handler(void *context);

/* gate and loop outlive it. */
struct uplinks *uplinks_new(struct gate *gate, struct loop *loop, uplinks_handler *handler, void *context);
/* Finishes a pending removal, and otherwise leaves the gate attached.  NULL is fine. */
void uplinks_free(struct uplinks *uplinks);
/* For tests: as on a kernel without BPF programs at netfilter's hooks. */
void uplinks_avoid_netfilter(struct uplinks *uplinks);

void uplinks_need(struct uplinks *uplinks, enum uplinks_need need);
/* Call about once a second, and after a change.  changes counts the kernel's reports about interfaces. */
void uplinks_check(struct uplinks *uplinks, uint64_t changes);
/* Whether uplinks_start() has a round to start. */
bool uplinks_are_due(const struct uplinks *uplinks);
/* Call only between events, when all inherited VIPs are protected. */
void uplinks_start(struct uplinks *uplinks);

/* Whether a round has attached all that it can for this need. */
bool uplinks_are_ready(const struct uplinks *uplinks, enum uplinks_need need);
/* Whether the interfaces have their own programs, as far as possible.  Only those check forwarded packets. */
bool uplinks_have_programs(const struct uplinks *uplinks);
/* Whether the kernel covers all that this need asks for. */
bool uplinks_are_gated(const struct uplinks *uplinks, enum uplinks_need need);

#endif
