/* proxy_orders.h - this node's part of `resource reload' and `haproxy eject'.
 *
 * Both functions read the order from standard input and append the answer; see doc/internals/control.md. */
#ifndef HF_CLI_CHECK_PROXY_ORDERS_H
#define HF_CLI_CHECK_PROXY_ORDERS_H

#include "cli/session/session.h"
#include "lib/buf.h"

void proxy_order_reload(struct session *session, struct hf_buf *answer);
void proxy_order_file(struct session *session, struct hf_buf *answer);

#endif
