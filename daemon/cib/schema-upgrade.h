/* schema-upgrade.h - upgrades a configuration of Pacemaker 0.7 to 1.1 (schemas 1.0 to 2.10).
 *
 * As in Pacemaker's own upgrade, settings that were renamed, moved or restructured are converted, and
 * obsolete ones are dropped.  The upgrade happens on input, before validation.  Members of all versions must
 * reach the same verdict on a change, so no member may translate what another would refuse. */
#ifndef CIB_SCHEMA_UPGRADE_H
#define CIB_SCHEMA_UPGRADE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/buf.h"

/* Whether some names have a different meaning in this schema (validate-with; may be NULL) than they do
 * now. */
bool cib_schema_is_old(const char *schema);

/* Upgrades a <cib> according to its validate-with, and sets that to the current schema.  In a bare
 * <configuration>, whose schema is unknown, only what the current grammar refuses is upgraded.  Appends a
 * line for each change to said (may be NULL).  Returns true if anything changed. */
bool cib_schema_upgrade(xmlNode *root, struct hf_buf *said);
/* Upgrades a <configuration> for which the caller knows whether its schema is old. */
bool cib_schema_upgrade_configuration(xmlNode *configuration, bool old, struct hf_buf *said);

/* Upgrades a <primitive> or <template> from a user or a shell.  Ambiguous names have their old meaning. */
void cib_schema_upgrade_typed(xmlNode *resource, struct hf_buf *said);

/* Returns the current name of an old cluster option, "" if it is obsolete, or NULL if the name is not old. */
const char *cib_schema_old_option(const char *name);

#endif
