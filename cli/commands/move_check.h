/* move_check.h - predicts the result of a move, and verifies it afterwards. */
#ifndef HF_CLI_COMMANDS_MOVE_CHECK_H
#define HF_CLI_COMMANDS_MOVE_CHECK_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cli/session/session.h"

/* A resource and its target node. For a promotable clone, the target is where it should be promoted. */
struct move {
    const char *id, *node;
    bool promoted;
    bool away; /* move to any other node */
};

/* Returns a copy of the CIB with the move added as a constraint. The caller frees the result. */
xmlDoc *move_supposed(const xmlDoc *cib, const struct move *move);
/* Returns HF_REFUSED if the move would separate the resource from a colocated one. For example, a VIP is
 * useless without its proxy. */
struct hf_error *move_check_company(struct session *session, const xmlDoc *cib,
                                    const struct move *move) HF_MUST_CHECK;
/* Returns HF_REFUSED if the VIP belongs to a gateway whose connection table the target node lacks.  A
 * transfer that is in progress gets some time to finish. */
struct hf_error *move_check_table(struct session *session, const xmlDoc *cib,
                                  const struct move *move) HF_MUST_CHECK;
/* Warns, and asks on a terminal, if the target node has reported a missing program, or a tracked item with a
 * weight that is down. */
struct hf_error *move_check_target(struct session *session, const xmlDoc *cib,
                                   const struct move *move) HF_MUST_CHECK;
/* Warns if no other node is ready to take the resource over. */
void move_warn_of_ban(const xmlDoc *cib, const struct move *ban);
/* Returns the node that a promoted resource would move to if it had to leave, or NULL. The caller frees the
 * result. */
char *move_elsewhere(const xmlDoc *cib, const struct move *away);
/* Sets *done if the resource now runs as the move requested. */
struct hf_error *move_came_up(struct session *session, const struct move *move, bool *done) HF_MUST_CHECK;
/* Returns HF_FAILED, with the cause, if the cluster has settled and the move did not take effect. */
struct hf_error *move_check_done(struct session *session, const struct move *move) HF_MUST_CHECK;

#endif
