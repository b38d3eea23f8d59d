/* orders.h - one node's part of the commands in `holdfast postgres'. */
#ifndef HF_AGENTS_POSTGRES_ORDERS_H
#define HF_AGENTS_POSTGRES_ORDERS_H

#include "agents/postgres/cluster.h"

/* Each function answers the question of the same name.  The argument is the rest of the question. */
typedef struct hf_error *order_function(const struct cluster *cluster, const char *argument,
                                        struct hf_buf *answer);

/* The argument is a list of lines NAME=VALUE, in hexadecimal. */
order_function order_check, order_set;
/* The next monitor carries these out, because only its processes are inside the service gate. */
order_function order_restart, order_reinit;
/* Tells whether such an order is still open, or has failed. */
order_function order_progress;
/* Fails if such an order is open. */
order_function order_idle;
/* Prepares a switchover to the node in the argument. */
order_function order_prefer;

#endif
