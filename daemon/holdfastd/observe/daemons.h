/* daemons.h - tests whether the other daemons of this node are running and responsive. It never blocks. */
#ifndef HF_HOLDFASTD_OBSERVE_DAEMONS_H
#define HF_HOLDFASTD_OBSERVE_DAEMONS_H

#include "lib/buf.h"

/* The connections that the daemons have yet to close; -1 for none. */
struct daemon_probes {
    int guard, runner, hookd;
    unsigned calls;
};

void daemon_probes_init(struct daemon_probes *probes);
/* Appends a fact for each daemon that is missing or has not answered its last probe. */
void daemon_probes_run(struct daemon_probes *probes, struct hf_buf *facts);
void daemon_probes_close(struct daemon_probes *probes);

#endif
