/* dial.h - connects a joining machine to the node that issued its token.
 *
 * An unprivileged process resolves the name, speaks TLS and relays the messages. */
#ifndef SETUP_DIAL_H
#define SETUP_DIAL_H

#include <sys/types.h>

#include "setup/channel.h"
#include "setup/token.h"

/* Initialize it with zeros, and call dial_end() even after an error. */
struct dial {
    struct channel *channel;
    pid_t relay;
};

/* name is this machine's. */
struct hf_error *dial_begin(const struct setup_token *token, const char *name,
                            struct dial *dial) HF_MUST_CHECK;
void dial_end(struct dial *dial);

#endif
