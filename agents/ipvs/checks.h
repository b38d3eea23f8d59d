/* checks.h - which server is to be asked when, and what follows from its answers.
 *
 * Pure: time and results come in, whom to ask comes out.  Checks that are the same run once, however many
 * services use them.  They are due at absolute times, spread over their interval: a late answer delays
 * neither the next check nor anybody else's. */
#ifndef HF_IPVS_CHECKS_H
#define HF_IPVS_CHECKS_H

#include <stdbool.h>
#include <stdint.h>

#include "agents/ipvs/agent.h"
#include "agents/ipvs/check.h"
#include "agents/ipvs/detour.h"

enum verdict { VERDICT_NONE, VERDICT_GOOD, VERDICT_BAD };

/* One check of one server. To be read; what begins with `its' is this module's. */
struct check_job {
    struct check *check;
    struct endpoint at;
    struct detour detour;
    enum verdict verdict;
    int weight;    /* that a script said, or -1; of a file with add-weight: what is added, may be negative */
    char *reason;  /* of the last failure; NULL: there was none since it is good */
    int64_t since; /* of the verdict, ms */
    int64_t answered; /* when the last answer came, ms; 0: none did */
    uint32_t took_ms; /* that one */
    void *probe;      /* the shell's, while it is being asked */

    struct check_job *agent; /* that goes with it, or NULL; its reason is what it said last */
    struct agent_state said; /* of an agent */

    struct check_way *its_way;
    char *its_key;
    int64_t its_due, its_planned, its_begin;
    uint32_t its_failures, its_successes, its_falls;
    size_t its_place; /* in the heap */
    void **its_users;
    size_t its_user_count, its_user_capacity;
};

struct checks;

/* drop: a check that is being asked is nobody's any more, and goes. */
struct checks *checks_new(void (*drop)(void *context, struct check_job *job), void *context);
/* Nobody may hold a check any more. */
void checks_free(struct checks *checks);

/* The check of a server, for user, from now on; once it is held by nobody it is gone. */
struct check_job *checks_hold(struct checks *checks, struct check *check, const struct endpoint *server,
                              void *user, int64_t now);
/* The same; it takes the detour, if there is one. */
struct check_job *checks_hold_through(struct checks *checks, struct check *check,
                                      const struct endpoint *server, const struct detour *detour, void *user,
                                      int64_t now);
void checks_release(struct checks *checks, struct check_job *job, void *user);
/* The users of a check, borrowed. */
void *const *check_users(const struct check_job *job, size_t *count);

/* Whom to ask now, or whose time is up (probe is not NULL: the result is then to be told); NULL: nobody. */
struct check_job *checks_next(struct checks *checks, int64_t now);
/* When to call it again; INT64_MAX for never. */
int64_t checks_deadline(const struct checks *checks);

/* What came of asking: reason NULL is a success.  weight: as in struct check_job.  Of an agent the reason
 * is what it said, and weight 0; with -1 it said nothing.  True if users see a difference. */
bool checks_result(struct checks *checks, struct check_job *job, const char *reason, int weight, int64_t now);
/* This machine could not ask, for a reason that says nothing about the server: its verdict stays. */
void checks_postpone(struct checks *checks, struct check_job *job, const char *reason, int64_t now);

#endif
