/* acl_rules.h - keeping the XPath expressions of ACL rules in step with the objects that they name. */
#ifndef HF_CLI_CRM_ACL_RULES_H
#define HF_CLI_CRM_ACL_RULES_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/buf.h"
#include "lib/error.h"

/* Replaces an id in the expressions of a <configuration>.  Returns whether any of them named it. */
bool crm_acl_rules_rename(xmlNode *configuration, const char *from, const char *to);

/* before and after are a <configuration> in its document, and differ by a rename.  HF_REFUSED if a rule
 * selects fewer elements afterwards, as one with starts-with(@id, 'db') may. */
struct hf_error *crm_acl_rules_check(const xmlNode *before, const xmlNode *after) HF_MUST_CHECK;

/* HF_REFUSED if a change leaves a rule for a primitive that is a group or a clone, as meta:GROUP does. */
struct hf_error *crm_acl_rules_check_effect(const xmlNode *before, const xmlNode *after) HF_MUST_CHECK;

/* Appends a warning for each role that still names an object that the change removed. */
void crm_acl_rules_warn(const xmlNode *before, const xmlNode *after, struct hf_buf *warnings);

#endif
