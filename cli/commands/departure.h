/* departure.h - waits for the daemons that were asked to shut down. */
#ifndef HF_CLI_COMMANDS_DEPARTURE_H
#define HF_CLI_COMMANDS_DEPARTURE_H

#include "cli/session/session.h"

/* Does nothing without --wait.  members is the <node> of a reply to <query what="node"/> from before the
 * requests.  A count of 0 stands for all members. */
struct hf_error *departure_await(struct session *session, const xmlNode *members, char *const *names,
                                 int count) HF_MUST_CHECK;

#endif
