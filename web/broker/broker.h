/* broker.h - the part of holdfast-webd that stays root, for PAM and to run commands as their users.  It has
 * no network.
 *
 * The server connects once for each job, and writes one JSON object; a process of its own does the job and
 * answers with a line of JSON, {"code", "answer", "user"}, and "login": true if that is what is missing.
 *
 *     "job"      with                         answer
 *     login      user, password, from         {"session"}
 *     logout     session
 *     follow     source                       no such line, but one for each piece of news (directory.h)
 *
 * These need "session" or "token", unless anybody may look:
 *
 *     run        path, parameters             of that command (commands.h)
 *     preview    path, parameters             run.h
 *     what-if    parameters: node             run.h
 *     outlooks                                for each node the "outlook" of that
 *     servers                                 services.h */
#ifndef WEB_BROKER_H
#define WEB_BROKER_H

#include <stdbool.h>

#include "web/core/config.h"

#define BROKER_SOCKET WEB_RUNDIR "/broker.sock"

/* Serves those who connect to listener until end is readable. */
void broker_serve(int listener, int end, const struct web_config *config);

#endif
