/* lookup.h - finds the resources and nodes that a command line names. */
#ifndef HF_CLI_PACEMAKER_LOOKUP_H
#define HF_CLI_PACEMAKER_LOOKUP_H

#include "daemon/sched/sched.h"

bool lookup_is_resource(const xmlNode *element);
bool lookup_is_clone(const xmlNode *element);
/* Returns the configured resource, or NULL. An instance name such as "db:1" finds the resource "db". */
xmlNode *lookup_resource(const xmlNode *cib, const char *id);
/* Returns the outermost group or clone around the resource, or the resource itself. */
xmlNode *lookup_top(xmlNode *resource);
/* Whether name is this id, or the name of one of its instances. */
bool lookup_names(const char *name, const char *id);

/* Each member names one object or a tag. NULL selects everything. */
struct filter {
    const xmlNode *cib;
    const char *node, *resource;
};

/* The members of a selected group or clone are selected too. */
bool filter_has_resource(const struct filter *filter, const char *id);
/* Hides everything else from the status. */
void filter_apply(const struct filter *filter, struct sched_output *output);

#endif
