/* gateway.h - the unprivileged process that handles the join port.
 *
 * It performs the TLS handshakes and relays the messages of authenticated machines to its parent, which runs
 * as root.  It cannot list the tokens, and receives a token's key only when it names that key's id. */
#ifndef SETUP_GATEWAY_H
#define SETUP_GATEWAY_H

#include <netinet/in.h>

#include "setup/tokens.h"

/* The limit is per token, so that a used or expired token cannot keep a valid one out. */
enum { GATEWAY_RELAYS_PER_TOKEN = 4, GATEWAY_RELAYS_MAX = GATEWAY_RELAYS_PER_TOKEN * TOKENS_MAX };

/* A message to the parent.  With a descriptor, it starts a conversation on that descriptor.  Without one, the
 * parent replies with a struct lock_key, which is all zeros if there is no such token. */
struct gateway_request {
    char key_id[LOCK_KEY_ID + 1];
    char address[INET6_ADDRSTRLEN];
};

/* Gives up root, receives the listening socket from parent, and serves until parent is closed. */
struct hf_error *gateway_run(int parent) HF_MUST_CHECK;

#endif
