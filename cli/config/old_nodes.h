/* old_nodes.h - refuses a change that nodes of an older version would carry out only in part. */
#ifndef HF_CLI_CONFIG_OLD_NODES_H
#define HF_CLI_CONFIG_OLD_NODES_H

#include "daemon/cib/new_parameters.h"
#include "lib/error.h"

/* Finds a VIP that has a new parameter after the change, and had none before.  before and after are
 * <configuration> elements. */
bool old_nodes_find_new_use(const xmlNode *before, const xmlNode *after, struct cib_new_parameter *use);
/* HF_REFUSED if a member would ignore the parameter.  node is the daemon's reply to the query "node". */
struct hf_error *old_nodes_refuse(const xmlNode *node, const struct cib_new_parameter *use) HF_MUST_CHECK;

#endif
