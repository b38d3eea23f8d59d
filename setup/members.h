/* members.h - distributes corosync.conf to all nodes through holdfastd, without ssh.
 *
 * All nodes write the file. Corosync then reloads it everywhere at the same point in its message order, and
 * each node confirms the result. A node answers a request with MEMBERS_DONE or with the reason for its
 * failure. */
#ifndef SETUP_MEMBERS_H
#define SETUP_MEMBERS_H

#include <stdbool.h>

#include "lib/error.h"

#define MEMBERS_DONE "done\n"

/* Sends a request to all nodes in conf, and returns HF_REFUSED if one fails. what is the request's keyword
 * (daemon/holdfastd/inquiries.c). except is a node that may be absent, or NULL. */
struct hf_error *members_ask(const char *what, const char *text, const char *conf,
                             const char *except) HF_MUST_CHECK;
/* Like members_ask(), but ignores the nodes that are absent or do not know the request. */
struct hf_error *members_objection(const char *what, const char *text, const char *conf) HF_MUST_CHECK;
/* Like members_ask(), but retries if a node does not answer in time. The request must be idempotent. */
struct hf_error *members_have(const char *what, const char *text, const char *conf,
                              const char *except) HF_MUST_CHECK;
/* Replaces corosync.conf on all nodes or on none. before is the current text. except is the joining node, or
 * NULL. */
struct hf_error *members_write(const char *conf, const char *before, const char *except) HF_MUST_CHECK;

/* Whether the node is reachable through holdfastd or at least through corosync. */
bool members_hear(const char *node);

/* Each node runs these for members_write(), with the request on standard input. The first writes the file,
 * and the second checks that corosync has loaded its nodes. */
struct hf_error *members_take(void) HF_MUST_CHECK;
struct hf_error *members_taken(void) HF_MUST_CHECK;
/* Asks holdfastd for this node's name in the cluster. The caller frees *name. */
struct hf_error *members_own_name(char **name) HF_MUST_CHECK;
/* Reads the request from standard input. The caller frees the result. */
char *members_question(void);
/* Prints MEMBERS_DONE or the error. */
void members_answer(const struct hf_error *error);

#endif
