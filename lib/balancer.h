/* balancer.h - what a load balancer's daemon tells the cluster, as private attributes of its node.
 *
 * HF_BALANCER_NEWS and the resource's id: what changed last, a record a line of fields between tabs:
 *
 *     TIME WHAT STATE GOOD REASON     1782907200  server 10.0.0.21:80  down  0  Connection refused
 *
 * TIME is in seconds since 1970, GOOD 1 or 0, REASON may be empty.  Members make alerts of them.
 *
 * HF_BALANCER_IDLE and the resource's id: the servers that are out of use by order and have no connection any
 * more on this node, with blanks between them. */
#ifndef HF_BALANCER_H
#define HF_BALANCER_H

#define HF_BALANCER_NEWS "ipvs-news-"
#define HF_BALANCER_IDLE "ipvs-idle-"

/* The most bytes that the parameter values of one service may take together.  They have to fit into one agent
 * call (RUNNER_FRAME_MAX), with room for the parameters that the cluster adds. */
#define HF_BALANCER_BYTES_MAX (120 * 1024)
/* A format for the size (size_t) and the limit. */
#define HF_BALANCER_TOO_LARGE                                                                                \
    "the service has too many servers: its parameters take %zu bytes, and the limit is %d"

#endif
