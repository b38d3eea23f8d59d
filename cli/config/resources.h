/* resources.h - finds resources and their relatives in a configuration. */
#ifndef HF_CLI_CONFIG_RESOURCES_H
#define HF_CLI_CONFIG_RESOURCES_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cli/crm/edit.h"
#include "lib/error.h"

/* A resource of any kind, or NULL. */
xmlNode *resource_find(const struct crm_edit *edit, const char *id);
const xmlNode *resource_in(const xmlDoc *cib, const char *id);
/* Returns the error for an unknown resource, suggesting a similar id. */
struct hf_error *resource_missing(const struct crm_edit *edit, const char *id);
bool resource_node_exists(const xmlNode *configuration, const char *name);
/* Returns the promotable clone that is or contains the resource, or NULL. Moving such a resource moves its
 * promoted role. */
const xmlNode *resource_promotable(const xmlNode *resource);
const xmlNode *resource_member(const xmlNode *resource);
/* Returns the element that names the agent: the primitive or its template. */
const xmlNode *resource_agent(const xmlNode *primitive);
/* Whether the element, which may be NULL, is a primitive with the agent ocf:holdfast:TYPE. */
bool resource_is_own(const xmlNode *element, const char *type);
/* Whether the resource is or contains an ocf:holdfast:VIP primitive. */
bool resource_is_vip(const xmlNode *resource);
/* Whether it is a VIP with announce=anycast, or the clone of one. */
bool resource_is_anycast(const xmlNode *resource);
/* Whether an id from the history or the scheduler ("web:1", "proxy-docker-0") is the resource or a part of
 * it. */
bool resource_covers(const xmlNode *resource, const char *id);
/* Whether a constraint on id affects the resource, because id is the resource, a member or a container of
 * it. */
bool resource_related(const xmlNode *resource, const char *id);
/* Whether a fence device or stonith-enabled is configured. */
bool resource_fencing_is_settled(const xmlNode *configuration);

#endif
