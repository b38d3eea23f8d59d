/* agent_client.h - an agent's half of the guard's socket: one order after the other, each waited for.
 *
 * For short-lived programs that resource agents call: blocking, with a time limit for each call. */
#ifndef HF_PROTO_GUARD_AGENT_CLIENT_H
#define HF_PROTO_GUARD_AGENT_CLIENT_H

#include "proto/guard/protocol.h"

struct guard_agent;

/* Connects to the guard at socket (NULL: GUARD_SOCKET), trying again while there is none, and reads what it
 * knows of the VIP id (NULL: of all).
 * HF_FAILED, with what to do, if there is none within timeout_ms. */
struct hf_error *guard_agent_open(const char *socket, const char *id, int timeout_ms,
                                  struct guard_agent **agent) HF_MUST_CHECK;
/* The orders stay in effect.  Accepts NULL. */
void guard_agent_close(struct guard_agent *agent);

/* Gives an order (see guard_is_agents_order()) and waits for its answer.  *refusal: why not, the caller's;
 * NULL if it is done.  HF_FAILED if there is no answer in time, or the guard ended meanwhile. */
struct hf_error *guard_agent_order(struct guard_agent *agent, const struct guard_frame *order, int timeout_ms,
                                   char **refusal) HF_MUST_CHECK;

/* For orders whose refusal does not matter: gives one, and waits for answers whenever many are open.  An
 * order that is NULL only waits for those.  All of it within the limit of guard_agent_open(). */
struct hf_error *guard_agent_post(struct guard_agent *agent, const struct guard_frame *order) HF_MUST_CHECK;

/* What the guard said of a VIP when it was connected; NULL if it has no such VIP.  Borrowed. */
const struct vip_state *guard_agent_vip(const struct guard_agent *agent, const char *id);
/* Returns the reason why one of the VIP's addresses could not be added or its gate opened, or "".  The string
 * is borrowed. */
const char *guard_agent_address_fault(const struct guard_agent *agent, const char *id);
/* All of them; *count is how many.  Borrowed. */
const struct vip_state *guard_agent_vips(const struct guard_agent *agent, size_t *count);

#endif
