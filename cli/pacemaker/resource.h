/* resource.h - internal declarations of crm_resource: resource.c (options, queries), resource_change.c
 * (parameters, bans, cleanups) and operations.c (history). */
#ifndef HF_CLI_PACEMAKER_RESOURCE_H
#define HF_CLI_PACEMAKER_RESOURCE_H

#include "cli/pacemaker/compat.h"

struct resource_options {
    int command; /* the option's letter */
    const char *resource;
    const char *name;  /* of a parameter */
    const char *value; /* to set */
    const char *node;
    const char *element;  /* the element name of the attribute set */
    const char *set;      /* restricts the command to the set with this id, or NULL */
    const char *lifetime; /* of a constraint: an ISO 8601 duration, or NULL */
    bool promoted, quiet, force;
};

/* -p, -d: changes the resource's own element, not that of its parent. */
int resource_change_parameter(struct compat *compat, const struct resource_options *options,
                              xmlNode *resource);
/* -B, -M: a constraint that keeps it off a node, or brings it there. */
int resource_move(struct compat *compat, const struct resource_options *options);
/* -U: removes those constraints. */
int resource_clear(struct compat *compat, const struct resource_options *options);
/* -C, -R */
struct hf_error *resource_clean_up(struct compat *compat,
                                   const struct resource_options *options) HF_MUST_CHECK;
/* -O, and -o for all; resource and node may be NULL. */
struct hf_error *resource_list_operations(struct compat *compat, const char *resource, const char *node,
                                          bool all) HF_MUST_CHECK;

#endif
