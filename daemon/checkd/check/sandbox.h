/* sandbox.h - the unprivileged process that reads what real servers send, as holdfast-checkd sees it.
 *
 * The daemon stays root, because it changes the kernel's table and runs commands as their users.  It opens
 * each connection and the files that the check names, and passes them to the sandbox process.  That process
 * does the TLS handshake and the dialogue (session.h), and returns the verdict.  It cannot request
 * anything from the daemon.  A check that only connects never involves it. */
#ifndef HF_CHECKD_CHECK_SANDBOX_H
#define HF_CHECKD_CHECK_SANDBOX_H

#include "daemon/checkd/check/session.h"

#define SANDBOX_NAME "holdfast-probe" /* of the process and of its user */
#define SANDBOX_COMMAND "sandbox"

enum { SANDBOX_CHANNEL = 3, SANDBOX_REQUEST_MAX = 1024 * 1024 };

struct sandbox;

/* owner: as given to sandbox_ask().  The other arguments are those of probe_result. */
typedef void sandbox_result(void *context, void *owner, enum probe_outcome outcome, const char *reason,
                            int weight);

/* Adds its descriptors to the epoll set, with the sandbox itself as their data. */
struct sandbox *sandbox_new(int epoll, sandbox_result *result, void *context);
/* Ends the process and reports no more results. */
void sandbox_free(struct sandbox *sandbox);

/* Starts the process unless it is running. */
struct hf_error *sandbox_start(struct sandbox *sandbox) HF_MUST_CHECK;
/* Sets request->id and takes the descriptors; see session_begin().  Unless there is an error, a later
 * sandbox_turn() reports exactly one result, even if the process dies or hangs.  password may be NULL. */
struct hf_error *sandbox_ask(struct sandbox *sandbox, void *owner, struct session_request *request,
                             const struct check *check, const char *password,
                             struct hf_descriptors *fds) HF_MUST_CHECK;
/* Discards the result of a request. */
void sandbox_forget(struct sandbox *sandbox, uint32_t id);
/* Call this for each event of the sandbox in the epoll set. */
void sandbox_turn(struct sandbox *sandbox);

/* The main function of the process (sandbox_main.c).  Returns when the daemon has closed the channel. */
struct hf_error *sandbox_main(void) HF_MUST_CHECK;

#endif
