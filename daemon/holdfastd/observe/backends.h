/* backends.h - asks holdfast-checkd for the states of its servers. The calls may block. */
#ifndef HF_HOLDFASTD_OBSERVE_BACKENDS_H
#define HF_HOLDFASTD_OBSERVE_BACKENDS_H

#include <stdint.h>

#include "daemon/holdfastd/observe/backend_facts.h"
#include "lib/control.h"

/* Zero-initialised is ready for use. */
struct backend_poll {
    struct backend_facts ipvs; /* the latest results */
    struct hf_control *checkd;
    int64_t plan; /* the version of holdfast-checkd's state in `ipvs' */
};

/* Appends a fact to `daemons' if holdfast-checkd is needed and does not answer. */
void backend_poll_ipvs(struct backend_poll *poll, struct hf_buf *daemons);
void backend_poll_clear(struct backend_poll *poll);

#endif
