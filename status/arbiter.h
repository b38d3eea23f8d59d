/* arbiter.h - the findings about a machine that is only a lock server.  Pure, and independent of the CIB. */
#ifndef HF_STATUS_ARBITER_H
#define HF_STATUS_ARBITER_H

#include "proto/lock/summary.h"
#include "status/finding.h"

#define ARBITER_UNIT "holdfast-arbiterd"

struct arbiter_facts {
    const struct lock_summary *server; /* NULL if the lock server does not answer */
    const char *config_error;          /* why it would refuse arbiter.conf at its next start, or NULL */
    bool unit_disabled;
    unsigned port;
    const char *firewall_remedy; /* NULL unless the firewall drops new connections to the port */
};

/* The verdict describes this machine: "down" means that it grants no locks. */
struct findings arbiter_findings(const struct arbiter_facts *facts);

#endif
