/* balancer.h - the private node attributes in which a load balancer's daemon reports to the cluster.
 *
 * Each attribute's name is a prefix followed by the resource's id.  HF_BALANCER_NEWS holds the latest
 * changes, one per line, with tab-separated fields:
 *
 *     TIME        WHAT                 STATE  GOOD  REASON
 *     1782907200  server 10.0.0.21:80  down   0     Connection refused
 *
 * TIME is in seconds since 1970, GOOD is 1 or 0, and REASON may be empty.  Members turn the lines into
 * alerts.
 *
 * HF_BALANCER_IDLE lists, separated by spaces, the servers that an administrator took out of use and that
 * have no connections left on this node. */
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
