/* proxy_sockets.h - finds whether a proxy listens for clients, and whether another process takes some of
 * them. */
#ifndef HF_HOLDFASTD_OBSERVE_PROXY_SOCKETS_H
#define HF_HOLDFASTD_OBSERVE_PROXY_SOCKETS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"

/* Begin with zeros. */
struct proxy_rivals {
    struct hf_buf listeners; /* ADDRESS:PORT of each such socket, separated by ", " */
    long old_worker;         /* a former worker of the proxy that has one of them, or 0 */
    uint32_t digest;         /* of the machine's listening sockets when they were last compared */
};

/* Returns whether a process of the group listens on a TCP port, other than on the loopback interface.  Also
 * updates rivals, which is NULL for nginx.  HAProxy's master does not count. */
bool proxy_sockets_look(int group, struct proxy_rivals *rivals);

#endif
