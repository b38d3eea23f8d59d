/* succession.h - chooses replacements for lock servers. This pure module works on the text of
 * GUARD_ARRANGED. */
#ifndef SETUP_SUCCESSION_H
#define SETUP_SUCCESSION_H

#include <stdbool.h>

#include "lib/error.h"
#include "proto/guard/protocol.h"

bool succession_has(const char *text, const char *address);
/* Returns the text with the server old replaced by new. The caller frees the result. */
char *succession_swap(const char *text, const char *old, const char *new);
/* Returns the address of the first node, other than leaving, that is not a lock server, or NULL. The caller
 * frees the result. */
char *succession_next(const char *text, const char *conf, const char *leaving);
/* Returns the first server that is neither a node nor except (which may be NULL), or NULL. The caller frees
 * the result. */
char *succession_outsider(const char *text, const char *conf, const char *except);
/* Returns the server that the arbiter `new' replaces: itself after an interrupted attempt, or else `named'
 * from guard.conf (which may be NULL), or else a vacant one. Returns NULL if there is none. The caller frees
 * the result. */
char *succession_arbiter(const char *text, const char *conf, const char *named, const char *new);
/* Returns HF_REFUSED, with the reason and a remedy, if the remaining nodes cannot spare a lock server. */
struct hf_error *succession_leave(const char *text, const char *conf, const char *leaving,
                                  const char *arbiter, bool force) HF_MUST_CHECK;
/* Returns HF_REFUSED, naming a server that is at fault, if a guard would have no majority without the server
 * at index `gone'. Only answers since that time count. An unreachable server can always be spared. */
struct hf_error *succession_spare(const struct guard_server *servers, size_t count, size_t gone,
                                  int64_t since) HF_MUST_CHECK;
/* Returns HF_REFUSED if the lists differ in length or in more than one server. */
struct hf_error *succession_check(const char *had, const char *text) HF_MUST_CHECK;

#endif
