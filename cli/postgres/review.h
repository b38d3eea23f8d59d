/* review.h - refuses a change of parameters after which a running database would not start again. */
#ifndef HF_CLI_POSTGRES_REVIEW_H
#define HF_CLI_POSTGRES_REVIEW_H

#include "cli/session/session.h"

/* before and after are <configuration>s.  Only root can ask the nodes, and a node that does not answer has no
 * objection.  A database without replication_user is not reviewed, because version 0.3.0 accepted any change
 * of it. */
struct hf_error *postgres_review(struct session *session, const xmlNode *before,
                                 const xmlNode *after) HF_MUST_CHECK;
/* Refuses a database that shares its directory or its port with another one on the same node. */
struct hf_error *postgres_review_overlap(const xmlNode *configuration,
                                         const xmlNode *primitive) HF_MUST_CHECK;

#endif
