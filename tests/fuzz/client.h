/* client.h - lets a fuzz target talk to a real server that runs on a libqb loop, over Unix sockets. */
#ifndef FUZZ_CLIENT_H
#define FUZZ_CLIENT_H

#include <qb/qbloop.h>

#include "lib/buf.h"

/* A listening socket with a name that the kernel chooses. */
int client_listen(void);
/* Sends the bytes in pieces, and runs the loop until the server closes the connection.  With half_close, the
 * server sees the end of the input. */
void client_ask(qb_loop_t *loop, int listener, const struct hf_buf *request, size_t piece, bool half_close,
                struct hf_buf *answer);

#endif
