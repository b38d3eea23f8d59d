/* judge.h - the invariants of the simulation.  The shells report each action of their programs to the judges.
 *
 * A judge looks at what machines do and at what is on wires and disks, not at what a program believes. */
#ifndef SIM_JUDGE_H
#define SIM_JUDGE_H

#include "arbiter/table.h"
#include "tests/sim/machine.h"

/* rule is a short static string that identifies the invariant. */
void judge_fail(struct cluster *cluster, const char *rule, const char *format, ...) HF_PRINTF(3, 4);

/* --- owners.c: one owner --- */

bool owners_is_exclusive(const struct cluster *cluster, const char *resource, enum service_state claim);
/* An agent begins to start or to promote. */
void owners_claim(struct machine *machine, const struct operation *operation, enum service_state claim);
/* The gate or the state of a resource has changed. */
void owners_gated(struct machine *machine, const struct service *service);
/* The gate or the address of a VIP has changed. */
void owners_vip(struct machine *machine, unsigned vip);
bool owners_answers(const struct machine *machine, unsigned vip);
/* Called when a guard sends a frame to a lock server, or an advert of priority 0. */
void owners_request(struct machine *machine, const void *bytes, size_t length);
void owners_resign(struct machine *machine, unsigned vip);

/* --- promises.c: lock servers honour their grants, and holders do not exceed them --- */

struct promises *promises_new(void);
/* A frame of the lock protocol reaches or leaves the server. */
void promises_frame(const struct connection *connection, const struct table *table, const void *bytes,
                    size_t length);
/* A message about the copy and its answer, without their headers. */
void promises_copy(const struct connection *connection, const void *message, const void *answer);
void promises_restored(struct machine *server, const struct table *table);
void promises_written(struct machine *server);
void promises_disk_lost(struct machine *server);
/* A guard reports the state of its locks. */
void promises_news(struct machine *machine, const struct guard_frame *frame);
/* The token with which the node owned the lock last; 0: it never did. */
uint64_t promises_token(const struct machine *machine, const char *lock);
/* The true time until which a majority of the servers has promised the lock to this boot of the node. */
int64_t promises_held_until(const struct machine *machine, const char *lock);

/* --- lease_judge.c: nothing runs without the node lease --- */

void lease_judge_boot(struct machine *machine);
bool lease_judge_is_parked(const struct machine *machine, const char *resource);
void lease_judge_agent_begins(struct machine *machine, const struct operation *operation);
/* A server has granted the node its own lock, or the node has released it there. */
void lease_judge_promised(struct machine *machine, bool released);

/* --- ledger.c: nothing acknowledged is lost --- */

/* Clients of holdfastd from this number on are the ledger's. */
#define LEDGER_CLIENTS (UINT64_C(1) << 32)

/* A client of this node adds something to the configuration. */
void ledger_write(struct machine *machine);
void ledger_answer(struct machine *machine, uint64_t client, enum hf_error_kind answer);
/* Checks the configuration of a node that may decide.  at_rest means that no newer one can exist. */
void ledger_check(struct machine *machine, bool at_rest);
unsigned ledger_acknowledged(const struct cluster *cluster);

#endif
