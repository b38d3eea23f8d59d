/* access.h - the cluster's ACLs, applied to the clients of holdfast-checkd's control socket.
 *
 * holdfastd evaluates the rules.  A thread asks it, so that health checks continue while it is slow. */
#ifndef HF_CHECKD_ACCESS_H
#define HF_CHECKD_ACCESS_H

#include <libxml/tree.h>
#include <qb/qbloop.h>
#include <stdint.h>

#include "lib/error.h"

struct ipvs_access;

/* restrictions is the element of doc/internals/control.md, or NULL for an unrestricted user.  If error is
 * set, the user's rights are unknown and the request must be refused.  All arguments are borrowed. */
typedef void ipvs_access_handler(void *context, uint64_t client, const xmlNode *request,
                                 const xmlNode *restrictions, const struct hf_error *error);

struct ipvs_access *ipvs_access_new(qb_loop_t *loop, ipvs_access_handler *handler, void *context);
void ipvs_access_free(struct ipvs_access *access);

/* Calls the handler, now or later. */
void ipvs_access_look_up(struct ipvs_access *access, uint64_t client, const char *user,
                         const xmlNode *request);
/* The part of director_status() that the user may read.  The caller frees it. */
char *ipvs_access_filter(const char *status, const xmlNode *restrictions);

#endif
