/* agent_server.h - holdfastd's end of proto/agent_socket.h. */
#ifndef HOLDFASTD_AGENT_SERVER_H
#define HOLDFASTD_AGENT_SERVER_H

#include <stdbool.h>

#include "lib/control.h"

struct agent_server;

/* The handles of these clients differ from those of the control socket.  If the socket cannot be created,
 * this logs a warning, and the agents use the control socket. */
struct agent_server *agent_server_start(qb_loop_t *loop, hf_control_handler *handler, void *context);
/* Returns false if the client is not one of this server's. */
bool agent_server_reply(struct agent_server *server, uint64_t client, const char *reply, size_t length);
/* NULL is fine. */
void agent_server_stop(struct agent_server *server);

#endif
