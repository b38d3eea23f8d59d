/* director.h - the services of this machine: their pools, the kernel's table, and what goes between them.
 *
 * The statements are files in one folder, one for each resource; who writes one says so (director_load()).
 * The table in the kernel lives without this program: it is taken over at the start, and only a statement
 * that went removes a service. */
#ifndef HF_IPVS_DIRECTOR_H
#define HF_IPVS_DIRECTOR_H

#include <qb/qbloop.h>
#include <stdbool.h>

#include "lib/error.h"

struct director;

/* folder: where the statements are, NAME.service, for director_load(); the loop is the caller's. */
struct hf_error *director_new(qb_loop_t *loop, const char *folder, struct director **director) HF_MUST_CHECK;
/* What the kernel has stays.  NULL is fine. */
void director_free(struct director *director);

/* Reads the statements anew.  HF_USAGE names file and word; then everything stays as it was. */
struct hf_error *director_load(struct director *director) HF_MUST_CHECK;
/* Calls ready once the kernel has what is wanted: NULL, or what it refused.  One at a time. */
void director_settle(struct director *director, void (*ready)(void *context, const char *refused),
                     void *context);
/* How often a service was planned: while that stays, no server has another state or weight. */
int64_t director_plans(const struct director *director);
/* There is no statement: nothing to do. */
bool director_is_idle(const struct director *director);
/* Somebody is being told of what changed. */
bool director_is_telling(const struct director *director);
/* Has the kernel count connections now, and calls ready then.  One at a time. */
void director_count(struct director *director, void (*ready)(void *context), void *context);
/* Services and servers as XML elements: all, or that of one resource.  The caller frees. */
char *director_status(struct director *director, const char *resource);

#endif
