/* inspect.h - details of a scheduler run that Pacemaker's commands show. A status-only run is sufficient. */
#ifndef HF_SCHED_INSPECT_H
#define HF_SCHED_INSPECT_H

#include "daemon/sched/sched.h"

/* The value of crm_feature_set that agents receive. */
#define SCHED_FEATURE_SET "3.20.5"

/* Completes op, which owns its strings and has a resource, a task and an interval, with the agent, timeout
 * and parameters that it would have on the node (or NULL). Parameters that op already has take precedence. A
 * clone stands for its first instance. Returns false if that is not a primitive. */
bool sched_complete_operation(struct sched_output *output, const char *node, struct operation *op);

/* The resource's configuration with its template merged in, or NULL. */
const xmlNode *sched_resource_xml(const struct sched_output *output, const char *resource);

/* Reads the constraints, which a status-only run skips. The status then also has the bans that come from
 * rules. */
void sched_read_constraints(struct sched_output *output);

/* A constraint after its sets, tags and rules have been resolved. */
struct sched_constraint {
    const char *id, *resource;
    const char *target; /* the node of a location, or the primary resource of a colocation */
    int score;
    const char *role, *target_role, *attribute; /* of a colocation; each may be NULL */
};

enum sched_relation { SCHED_LOCATIONS, SCHED_DEPENDENTS, SCHED_PRIMARIES };

/* Returns the resource's constraints of one kind, after sched_read_constraints(). The caller frees the array.
 */
struct sched_constraint *sched_constraints(const struct sched_output *output, const char *resource,
                                           enum sched_relation relation, size_t *count);

struct sched_filter {
    bool (*node)(const void *context, const struct status_node *node);
    bool (*resource)(const void *context, const char *id);
    const void *context;
};

/* Removes the nodes and resources that the filter rejects from sched_status(), and therefore from all that is
 * printed. A collective stays if one of its members does. Copies of the earlier model remain valid. */
void sched_restrict_status(struct sched_output *output, const struct sched_filter *filter);

#endif
