/* drill.h - what `holdfast drill' asks of holdfast-drill on each node. doc/internals/protocol.md has the
 * format. */
#ifndef HF_PROTO_DRILL_H
#define HF_PROTO_DRILL_H

#define DRILL_QUESTION "write-drill"

/* The steps. */
#define DRILL_CHECK "check"
#define DRILL_POWER_CUT "power-cut"
#define DRILL_HANG "hang"

/* Ends the question if the VIP has no layer 2, so that the observer sends pings instead of ARP requests. */
#define DRILL_BY_PING "ping"

/* The keywords of the answers. */
#define DRILL_DONE "done"
#define DRILL_FAILED "failed"
#define DRILL_MEASURED "measured"

/* holdfastd gives a node 8 s to answer, and a failover must fit into that time. */
enum { DRILL_LEASE_MAX_MS = 5000 };

#endif
