/* vip_status.h - what status says of VIPs. */
#ifndef HF_CLI_VIP_STATUS_H
#define HF_CLI_VIP_STATUS_H

#include <libxml/tree.h>

#include "lib/writer.h"

/* Each VIP that is configured: where it is, by which right, and how each node stands.  Nothing is written if
 * there is none. */
void vip_status_write(struct hf_writer *writer, const xmlDoc *cib);
/* Calls report for each fault that a guard has with a VIP.  It is serious if the VIP is on that node, or on
 * none. */
void vip_status_each_fault(const xmlDoc *cib,
                           void (*report)(void *context, const char *id, const char *text, bool serious),
                           void *context);
/* Whether the guard of the node with this <node_state> needs a lease for the VIP. */
bool vip_status_is_leased(const xmlNode *state, const char *id);

#endif
