/* agent.h - HAProxy's agent-check protocol, in which a server reports its own state.
 *
 * The report is one line of words: `ready', `drain', `maint', `up', `down', `fail', `failed', `stopped', or a
 * percentage of the weight such as `50%'.  State that the line does not mention is unchanged. */
#ifndef HF_CHECKD_CHECK_AGENT_H
#define HF_CHECKD_CHECK_AGENT_H

#include <stdbool.h>
#include <stdint.h>

enum agent_order { AGENT_READY, AGENT_DRAIN, AGENT_MAINTENANCE };

struct agent_state {
    enum agent_order order;
    bool down;
    uint16_t percent; /* of the weight */
};

#define AGENT_STATE_NEW ((struct agent_state){.order = AGENT_READY, .percent = 100})

/* Applies a report to state, ignoring unknown words.  Returns false if all words are unknown. */
bool agent_hear(struct agent_state *state, const char *line);

#endif
