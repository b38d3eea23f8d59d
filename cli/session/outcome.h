/* outcome.h - checks whether a change took effect after the cluster has settled. */
#ifndef HF_CLI_SESSION_OUTCOME_H
#define HF_CLI_SESSION_OUTCOME_H

#include "cli/session/session.h"

/* Returns HF_FAILED, with the reason, if a relevant resource should run but does not. A resource is relevant
 * if it has changed or failed since `before', or if it is or belongs to `named'. Either may be NULL. If both
 * are, every resource that has failed or is blocked is relevant.  With `before', it also fails in the cases
 * of stuck.h. */
struct hf_error *outcome_check(struct session *session, const xmlDoc *before,
                               const char *named) HF_MUST_CHECK;
/* Like outcome_check(), but the resources in ids count as changed, because a request may be repeated. */
struct hf_error *outcome_check_request(struct session *session, const xmlDoc *before, char *const *ids,
                                       int count) HF_MUST_CHECK;
/* The part of outcome_check() that waits for new instances to pass their checks, and warns if one does not.
 */
struct hf_error *outcome_await_checks(struct session *session, const xmlDoc *before) HF_MUST_CHECK;
/* Prints a warning for each resource that served in `before', should still serve, and does not. */
void outcome_warn_of_losses(struct session *session, const xmlDoc *before);

#endif
