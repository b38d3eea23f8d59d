/* operational.h - the parts of a <configuration> that record what operators and the cluster have done, such
 * as a standby or a drain, and that a description therefore does not control.  holdfast(8) lists them. */
#ifndef HF_CLI_APPLY_OPERATIONAL_H
#define HF_CLI_APPLY_OPERATIONAL_H

#include "cli/crm/edit.h"

void operational_remove(xmlNode *configuration);
/* Gives target the operational state of current, and the nodes that target omits.  Prints a warning for each
 * value of target that this overrides. */
void operational_keep(const xmlNode *current, xmlNode *target);
/* Sets a cluster property, or removes it if value is NULL. */
void operational_set_property(struct crm_edit *edit, const char *name, const char *value);

#endif
