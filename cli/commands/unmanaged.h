/* unmanaged.h - what commands must say about resources that run while the cluster does not manage them. */
#ifndef HF_CLI_UNMANAGED_H
#define HF_CLI_UNMANAGED_H

#include "cli/session/session.h"

/* Returns HF_REFUSED if the cluster would stop the resource under its old id, and not start it under the new
 * one. */
struct hf_error *unmanaged_check_rename(struct session *session, const char *id) HF_MUST_CHECK;

enum unmanaged_request { UNMANAGED_START, UNMANAGED_STOP };

/* Warns about each resource or tag on which the request has no effect yet, and says why.  A move needs a
 * stop. */
void unmanaged_warn_of_request(struct session *session, char *const *ids, int count,
                               enum unmanaged_request request);
/* Warns if changed parameters do not reach a running instance of the resource yet, and says why. */
void unmanaged_warn_of_change(struct session *session, const char *id);
/* Returns HF_REFUSED if a part of the resource would keep running through a restart, or if anything that the
 * restart stops would stay stopped. */
struct hf_error *unmanaged_check_restart(struct session *session, const char *id) HF_MUST_CHECK;
/* Returns HF_REFUSED if the resource runs on this node, and the cluster would leave it there. */
struct hf_error *unmanaged_check_move(xmlDoc *cib, const char *id, const char *node) HF_MUST_CHECK;
/* Warns if the resource's last known node is out of reach, or a node reports another state. */
void unmanaged_warn_of_location(const xmlDoc *cib, const xmlNode *resource);
/* Warns about the resources that keep running when holdfastd stops on this node. */
void unmanaged_warn_of_stop(struct session *session);
/* Warns about the resources that stay on the node if it goes into standby. */
void unmanaged_warn_of_standby(struct session *session, const char *node);
/* Call after holdfastd has stopped.  Fails if it has left resources behind that are not parked. */
struct hf_error *unmanaged_check_stopped(void) HF_MUST_CHECK;
/* Whether a probe has yet to show if the resource, which may be NULL, is running. */
bool unmanaged_awaits_probe(const xmlDoc *cib, const xmlNode *resource);

#endif
