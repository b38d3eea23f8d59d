/* instance.h - one node's instance of a PostgreSQL resource, as the agent and its helper see it.
 *
 * Both programs are short-lived, so every string that a function in this directory returns belongs to the
 * instance's arena. They run with the database user's effective id, because that user controls the files that
 * they work on.  A block that needs root's rights begins with AS_ROOT. */
#ifndef HF_AGENTS_POSTGRES_INSTANCE_H
#define HF_AGENTS_POSTGRES_INSTANCE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/arena.h"
#include "lib/child.h"
#include "lib/error.h"
#include "lib/process/program.h"

enum { INSTANCE_NODES_MAX = 32 };

struct instance_node {
    const char *name, *host;
};

struct instance {
    struct hf_arena *arena;
    const char *id, *node;

    /* The parameters, with their defaults (parameters.h). */
    const char *pgdata, *node_list, *port, *config, *bindir, *user, *conninfo, *logfile, *replication_timeout,
        *wal_keep_size, *strict, *replication_user, *pgbouncer;

    struct instance_node nodes[INSTANCE_NODES_MAX];
    size_t node_count;
    int64_t replication_timeout_ms;
    bool is_strict;
    bool requires_lease;
    bool has_account;
    struct hf_child_user account;
    char *environment[7]; /* for PostgreSQL's programs */
    const char *notes;    /* the directory of notes.h */
    int64_t timeout_ms;   /* of the current action */
};

#define TEXT(pg, ...) hf_arena_printf((pg)->arena, __VA_ARGS__)

#define EACH_PEER(peer, pg)                                                                                  \
    for (const struct instance_node *(peer) = instance_next_peer((pg), NULL); (peer) != NULL;                \
         (peer) = instance_next_peer((pg), (peer)))

/* Runs its body at once, and then at growing intervals until the time is over. */
#define POLL_FOR(ms) for (struct polling polling_ = polling_begin(ms); polling_next(&polling_);)

#define AS_ROOT                                                                                              \
    HF_CLEANUP(instance_restore_user) __attribute__((unused)) uid_t former_user_ = instance_become_root()

static inline bool same(const char *one, const char *other)
{
    return one != NULL && other != NULL && strcmp(one, other) == 0;
}

struct instance instance_new(const char *id, const char *node);
void instance_clear(struct instance *pg);
/* Takes on the database user's identity, if that user exists. */
void instance_assume_user(struct instance *pg);

/* Moves an allocated string, which may be NULL, into the arena. */
char *instance_keep(const struct instance *pg, char *text);
/* Returns the text of an error on one line, or NULL for success.  Frees the error. */
const char *instance_reason(const struct instance *pg, struct hf_error *error);
/* Returns the path of a file in the data directory. */
const char *instance_path(const struct instance *pg, const char *name);
/* Returns the data directory's major version, or 0. */
int instance_version(const struct instance *pg);
/* Returns the directory of the programs of a major version, or of the newest one if version is 0. */
const char *instance_bindir(const struct instance *pg, int version);
/* Returns the major version of the programs in that directory, or 0. */
int instance_installed_version(const struct instance *pg, int wanted);
/* Returns the path of one of PostgreSQL's programs. */
const char *instance_program(const struct instance *pg, const char *name);
/* Returns NULL if the node is not in the parameter `nodes'. */
const struct instance_node *instance_find_node(const struct instance *pg, const char *name);
/* Returns a command for a hint, in quotes.  argument may be NULL. */
const char *instance_command(const struct instance *pg, const char *verb, const char *argument);

/* Runs a program as the database user.  The error has the end of its messages.  output may be NULL. */
struct hf_error *instance_run(const struct instance *pg, const char *const *argv,
                              const char **output) HF_MUST_CHECK;
#define INSTANCE_RUN(pg, output, ...) instance_run((pg), (const char *const[]){__VA_ARGS__, NULL}, (output))

void instance_log(const char *format, ...) HF_PRINTF(1, 2);
/* Logs and frees an error, which may be NULL. */
void instance_warn(struct hf_error *error);

/* For the macros above. */
struct polling {
    int64_t began, limit_ms;
    bool has_run;
};

struct polling polling_begin(int64_t limit_ms);
bool polling_next(struct polling *polling);
const struct instance_node *instance_next_peer(const struct instance *pg, const struct instance_node *after);
uid_t instance_become_root(void);
void instance_restore_user(const uid_t *user);

#endif
