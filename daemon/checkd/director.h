/* director.h - keeps the kernel's table in line with the services and pools of this machine.
 *
 * Each resource has a statement file in one directory, and requests a reload after writing it.  The kernel's
 * table outlives the daemon, which adopts it at startup.  A service is removed only when its statement is. */
#ifndef HF_CHECKD_DIRECTOR_H
#define HF_CHECKD_DIRECTOR_H

#include <qb/qbloop.h>
#include <stdbool.h>

#include "lib/error.h"

struct director;

/* director_load() reads the statements from the files NAME.service in folder.  The caller owns loop. */
struct hf_error *director_new(qb_loop_t *loop, const char *folder, struct director **director) HF_MUST_CHECK;
/* Leaves the kernel's table unchanged.  Accepts NULL. */
void director_free(struct director *director);

/* Reloads the statements.  HF_USAGE names the file and the invalid word, and nothing is changed. */
struct hf_error *director_load(struct director *director) HF_MUST_CHECK;
/* Calls ready() once the kernel has answered all changes.  refused is NULL, or describes a rejected change.
 * Only one call may be pending. */
void director_settle(struct director *director, void (*ready)(void *context, const char *refused),
                     void *context);
/* Counts the plans made so far.  While the count is unchanged, so are all states and weights. */
int64_t director_plans(const struct director *director);
/* Whether there are no statements. */
bool director_is_idle(const struct director *director);
/* Whether notifications are still being delivered. */
bool director_is_telling(const struct director *director);
/* Reads the connection counts from the kernel, then calls ready().  Only one call may be pending. */
void director_count(struct director *director, void (*ready)(void *context), void *context);
/* Returns the service of a resource and its servers as XML, or all if resource is NULL.  The caller frees. */
char *director_status(struct director *director, const char *resource);

#endif
