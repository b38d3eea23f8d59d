/* address.h - changes a node's address while the other nodes keep serving.
 *
 * The node has both addresses during the change. Corosync accepts a new address for a node id only after that
 * id was removed. So the node shuts down cleanly, another node removes it from corosync.conf and adds it
 * again, and the node restarts. */
#ifndef SETUP_ADDRESS_H
#define SETUP_ADDRESS_H

#include "lib/error.h"

/* Runs on the node whose address changes. */
struct hf_error *address_change(const char *address) HF_MUST_CHECK;
/* Runs on each node. Standard input has "NODE CONF", where CONF is the new corosync.conf. */
struct hf_error *address_take(void) HF_MUST_CHECK;
/* Runs on the node that was chosen to change corosync.conf. */
struct hf_error *address_follow(const char *question) HF_MUST_CHECK;

#endif
