/* broker.h - the part of holdfast-webd that stays root, to use PAM and to run commands as their users. It
 * does not use the network.
 *
 * For each job, the server connects and writes one JSON object. A separate process runs the job and answers
 * with one line of JSON: {"code", "answer", "user"}, and "login": true if a login is required.
 *
 *   "job"      arguments              answer
 *   login      user, password, from   {"session"}
 *   logout     session
 *   follow     source                 one line for each update instead (directory.h)
 *
 * The following jobs need "session" or "token", unless read access is public:
 *
 *   run        path, parameters       the command's output (commands.h)
 *   preview    path, parameters       see run.h
 *   what-if    parameters: node       see run.h
 *   outlooks                          the "outlook" of what-if for each node
 *   servers                           see services.h */
#ifndef WEB_BROKER_H
#define WEB_BROKER_H

#include <stdbool.h>

#include "proto/conf/web_conf.h"
#include "web/core/json.h"

#define BROKER_SOCKET WEB_RUNDIR "/broker.sock"

/* Does one job, which may change this process's user.  The caller owns the answer; `follow' has none. */
json_t *broker_answer(const json_t *request, const struct web_config *config);
/* Serves connections on listener until the descriptor `end' becomes readable. */
void broker_serve(int listener, int end, const struct web_config *config);

#endif
