/* succession.h - which lock server takes the place of which, in the text of GUARD_ARRANGED.
 *
 * Pure. */
#ifndef SETUP_SUCCESSION_H
#define SETUP_SUCCESSION_H

#include <stdbool.h>

#include "lib/error.h"

bool succession_has(const char *text, const char *address);
/* With another in the place of one, the caller's. */
char *succession_swap(const char *text, const char *old, const char *new);
/* The address of the first node that is none yet, the caller's; NULL if all are.  leaving: not this one. */
char *succession_next(const char *text, const char *conf, const char *leaving);
/* The first that is no node's address, nor except (may be NULL); the caller's, NULL if there is none. */
char *succession_outsider(const char *text, const char *conf, const char *except);
/* The one whose place the arbiter new takes: its own after an attempt that was broken off, else that of the
 * one that guard.conf names (may be NULL), else a vacant one.  The caller's, NULL if there is none. */
char *succession_arbiter(const char *text, const char *conf, const char *named, const char *new);
/* HF_REFUSED if the nodes that stay could not do with one lock server less: the reason, and the cure. */
struct hf_error *succession_leave(const char *text, const char *conf, const char *leaving,
                                  const char *arbiter, bool force) HF_MUST_CHECK;
/* HF_REFUSED if more than one of them is another than before. */
struct hf_error *succession_check(const char *had, const char *text) HF_MUST_CHECK;

#endif
