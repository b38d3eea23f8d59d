/* backends.h - asks the local load balancers for the states of their servers. The calls may block. */
#ifndef HF_HOLDFASTD_OBSERVE_BACKENDS_H
#define HF_HOLDFASTD_OBSERVE_BACKENDS_H

#include <stdint.h>

#include "daemon/holdfastd/observe/backend_facts.h"
#include "lib/control.h"

/* Zero-initialised is ready for use. */
struct backend_poll {
    struct backend_facts haproxy, ipvs; /* the latest results */
    unsigned inconclusive;              /* consecutive polls of HAProxy that were ignored */
    size_t pause;                       /* polls of HAProxy to skip */
    struct hf_control *checkd;
    int64_t plan; /* the version of holdfast-checkd's state in `ipvs' */
};

void backend_poll_haproxy(struct backend_poll *poll);
/* Appends a fact to `daemons' if holdfast-checkd is needed and does not answer. */
void backend_poll_ipvs(struct backend_poll *poll, struct hf_buf *daemons);
void backend_poll_clear(struct backend_poll *poll);

#endif
