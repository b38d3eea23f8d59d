/* move_watch.h - waits for a move, and notices at once if it fails.
 *
 * A cluster that retries a failed action may not settle for a long time, and may clear the failure. */
#ifndef HF_CLI_COMMANDS_MOVE_WATCH_H
#define HF_CLI_COMMANDS_MOVE_WATCH_H

#include "cli/commands/move_check.h"

/* Waits until the cluster has settled, for at most the session's wait_ms.  Returns HF_FAILED with the cause,
 * and sets *failed, as soon as a start or promotion fails on the target node.  That applies to the resource
 * itself, and to those that served on another node in `before' and came along. */
struct hf_error *move_watch(struct session *session, const xmlDoc *before, const struct move *move,
                            bool *failed) HF_MUST_CHECK;

#endif
