/* nodes.h - the parameter `nodes', which repeats the addresses in corosync.conf. */
#ifndef HF_CLI_POSTGRES_NODES_H
#define HF_CLI_POSTGRES_NODES_H

#include "cli/crm/edit.h"
#include "cli/session/session.h"

/* Returns the value for the user's list of names, or for all nodes if that is NULL. */
char *postgres_nodes_list(const struct crm_edit *edit, const char *given);
/* Returns the text of corosync.conf, or NULL. */
char *postgres_nodes_read_conf(void);
/* Updates all databases for the addresses that have changed since corosync.conf had this text. */
struct hf_error *postgres_nodes_follow(struct session *session, const char *old_conf) HF_MUST_CHECK;

#endif
