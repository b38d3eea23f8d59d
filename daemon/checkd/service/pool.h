/* pool.h - decides which servers of a service get clients.
 *
 * Pure: takes the statement, the check results, the kernel's table and the time, and returns the service as
 * the kernel should have it.  A server that is drained, fails its check or is removed from the statement gets
 * no new clients.  It keeps its connections until they end or the drain timeout expires. */
#ifndef HF_CHECKD_SERVICE_POOL_H
#define HF_CHECKD_SERVICE_POOL_H

#include "daemon/checkd/check/schedule.h"
#include "daemon/checkd/kernel/table.h"

enum server_state { SERVER_CHECKING, SERVER_UP, SERVER_DRAINING, SERVER_DOWN, SERVER_MAINTENANCE };

struct member {
    const struct real_server *server;
    const struct check_job *job;
    enum server_state state, told; /* told: the last state that pool_news() reported */
    int64_t since;                 /* when the state last changed, ms */
    int64_t idle;                  /* when it stopped getting clients, ms; INT64_MAX: it gets clients */
    int64_t grows;                 /* when its slow start began, ms; POOL_GROWN: full weight */
    bool added;                    /* it was added to a running service */
};

#define POOL_GROWN INT64_MIN

/* A server that is still in the kernel's table but is no longer wanted. */
struct leaver {
    struct endpoint at;
    int64_t since;
};

/* Determines which servers get the clients. */
enum pool_mode {
    POOL_BEGINS, /* first checks are still running and may yet reach the quorum */
    POOL_QUORATE,
    POOL_SHORT, /* too few servers are up, but they still get clients */
    POOL_SORRY, /* too few servers are up, and the sorry server gets the clients */
    POOL_PANIC, /* nearly all failed together, so the check is ignored and all get clients */
};

struct pool {
    struct service *service;
    struct member *members; /* parallel to service->servers */
    struct leaver *leavers; /* sorted by endpoint */
    size_t leaver_count, leaver_capacity;
    uint32_t scale;      /* the kernel's weights are ours times this */
    int64_t epoch;       /* wall clock at time 0, ms since 1970; set by the shell to expire orders */
    enum pool_mode mode; /* what the last plan found */
    enum pool_mode told; /* the last mode that pool_news() reported; POOL_BEGINS: none */
    int64_t mode_since;
};

struct pool *pool_new(struct schedule *checks, struct service *service, int64_t now);
/* Applies a new statement for the same service.  Unchanged servers keep their state and their checks. */
void pool_change(struct pool *pool, struct schedule *checks, struct service *service, int64_t now);
/* Accepts NULL. */
void pool_free(struct pool *pool, struct schedule *checks);

/* Fills wanted with the service as the kernel should have it.  wanted must be empty, and belongs to the
 * caller.  `is' is the kernel's current entry, or NULL. */
void pool_plan(struct pool *pool, const struct table_service *is, int64_t now, struct table_service *wanted);
/* When the plan must be updated or connections must be counted again; INT64_MAX for never. */
int64_t pool_deadline(const struct pool *pool, int64_t now);

/* pool_news() calls the listener for each change since its last call.  member is NULL if the pool's mode has
 * changed.  first is true if no earlier state was reported. */
typedef void pool_listener(void *context, const struct pool *pool, const struct member *member, bool first);
void pool_news(struct pool *pool, pool_listener *listener, void *context);

/* Returns the percentage of its weight that a server has during slow start, otherwise 100. */
unsigned pool_share(const struct pool *pool, const struct member *member, int64_t now);
/* Returns the reason for the last failed check, the report of the server's agent, or "". */
const char *member_reason(const struct member *member);
bool pool_is_quorate(const struct pool *pool);
/* "up", "draining", ... */
const char *server_state_name(enum server_state state);
/* "quorate", "sorry", ... */
const char *pool_mode_name(enum pool_mode mode);
/* Describes a mode for users: "enough servers are up". */
const char *pool_mode_text(enum pool_mode mode);

#endif
