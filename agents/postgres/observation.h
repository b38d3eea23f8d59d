/* observation.h - what observe.c and audit.c share while they describe an instance. */
#ifndef HF_AGENTS_POSTGRES_OBSERVATION_H
#define HF_AGENTS_POSTGRES_OBSERVATION_H

#include "agents/postgres/cluster.h"
#include "agents/postgres/copy.h"
#include "agents/postgres/sql.h"
#include "proto/facts/facts.h"

enum { MEGABYTE = 1 << 20, LAG_BYTES = 64 * MEGABYTE };

struct observation {
    const struct instance *pg;
    const struct cluster *cluster;
    struct copy copy;
    struct sql *sql;
    bool is_for_cib;
    struct hf_buf *facts;
};

#define PROBLEM(seen, problem, ...)                                                                          \
    FACT_WRITE((seen)->facts, FACT_DATABASE_PROBLEM, (seen)->pg->id, database_problem_name(problem),         \
               TEXT((seen)->pg, __VA_ARGS__))

static inline uint64_t observation_distance(const struct observation *seen, uint64_t from, uint64_t to)
{
    uint64_t bytes = to > from ? to - from : 0;

    if (!seen->is_for_cib)
        return bytes;
    return bytes < MEGABYTE ? 0 : UINT64_C(1) << (63 - __builtin_clzll(bytes));
}

#endif
