/* patch.h - creates and applies CIB patches in crm_diff's format 2. This module is pure. */
#ifndef HF_CLI_PACEMAKER_TOOLS_PATCH_H
#define HF_CLI_PACEMAKER_TOOLS_PATCH_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "daemon/cib/document.h"
#include "lib/error.h"

/* The version in a <cib>, or in a patch's <source>. num_updates is 0, because it only counts status updates.
 */
struct cib_version patch_version(const xmlNode *element);

/* Returns the <diff> between two <cib> elements, or NULL if they are equal. If versions is set, it includes
 * both version numbers. The caller frees the result. */
xmlDoc *patch_between(const xmlNode *before, const xmlNode *after, bool versions);
/* Applies the diff. Returns HF_REFUSED, naming the path, if a target is missing. cib may then be partly
 * changed. */
struct hf_error *patch_apply(xmlDoc *cib, const xmlNode *diff) HF_MUST_CHECK;

#endif
