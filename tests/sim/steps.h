/* steps.h - prepare and announce steps in the simulation: holdfast-hookd, a cloud provider, and their rules.
 *
 * A prepare step only takes time.  An announce step asks the provider to route the VIP to its machine, or
 * reads the route back. */
#ifndef SIM_STEPS_H
#define SIM_STEPS_H

#include "daemon/guard/step_runner.h"
#include "tests/sim/events.h"

struct cluster;
struct machine;

/* The temporary faults of a machine's steps.  All zero means healthy. */
struct step_ailments {
    bool hookd_dead;
    bool api_down;
    unsigned prepare_percent; /* failure rate */
    int64_t step_ms;          /* maximum extra duration of a step, and delay of its result */
    int64_t api_ms;           /* maximum time until the provider applies a call */
};

/* One VIP's steps on one machine. */
struct machine_steps {
    /* Its process. */
    uint64_t run;         /* 0: there is none */
    struct step_job *job; /* NULL once its daemon is gone */
    enum step_kind kind;
    bool monitors;
    uint64_t token;
    int64_t began_at;
    bool unsupervised; /* nothing could have killed it in time */
    /* What step_rules.c has seen. */
    uint64_t ticket, prepared_token;
    int64_t requested_at; /* by the machine's clock; 0: never */
    bool prepared, was_open;
    int64_t open_until; /* by the machine's clock, when the gate closed or will close */
};

/* One VIP's steps in the whole cluster. */
struct cluster_steps {
    struct step_set set;
    struct vip_steps config;
    unsigned route; /* the provider's: a machine's number plus 1, or 0 */
    unsigned calls; /* that the provider has yet to apply */
};

/* --- hookd.c --- */

/* Does nothing unless a VIP has steps. */
void sim_hookd_start(struct machine *machine);
void sim_hookd_kill(struct machine *machine);
/* The guard sends a frame, or hangs up if it is NULL. */
void sim_hookd_tell(struct machine *machine, const struct guard_frame *frame);
/* Returns a VIP whose traffic the provider does not send to its owner for good, or NULL. */
const char *sim_provider_misrouted(const struct cluster *cluster);

/* --- guard.c; the context is the machine, and a length of 0 connects --- */

event_handler sim_guard_read_hookd;

/* --- step_rules.c --- */

void step_rules_news(struct machine *machine, const struct guard_frame *frame);
/* The process of a prepare step has ended by itself. */
void step_rules_prepared(struct machine *machine, unsigned vip, bool succeeded);
/* The guard has carried out a list of updates. */
void step_rules_gates(struct machine *machine);
/* The process of an announce step calls the provider. */
void step_rules_call(struct machine *machine, unsigned vip);

#endif
