/* agent.h - what a server says of itself: HAProxy's agent-check protocol.
 *
 * One line of words: `ready', `drain', `maint'; `up', `down', `fail', `failed', `stopped'; `50%' of its
 * weight.  What it does not mention stays as it was. */
#ifndef HF_IPVS_AGENT_H
#define HF_IPVS_AGENT_H

#include <stdbool.h>
#include <stdint.h>

enum agent_order { AGENT_READY, AGENT_DRAIN, AGENT_MAINTENANCE };

struct agent_state {
    enum agent_order order;
    bool down;
    uint16_t percent; /* of the weight */
};

#define AGENT_STATE_NEW ((struct agent_state){.order = AGENT_READY, .percent = 100})

/* Words that it does not know are left out; false if it knows none. */
bool agent_hear(struct agent_state *state, const char *line);

#endif
