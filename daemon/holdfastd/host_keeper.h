/* host_keeper.h - keeps the file of known hosts (proto/conf/known_hosts.h) up to date. */
#ifndef HF_HOLDFASTD_HOST_KEEPER_H
#define HF_HOLDFASTD_HOST_KEEPER_H

#include <qb/qbloop.h>

struct host_keeper;

/* guard_config is the path of guard.conf, and is borrowed. */
struct host_keeper *host_keeper_start(qb_loop_t *loop, const char *guard_config);
/* NULL is fine. */
void host_keeper_stop(struct host_keeper *keeper);

#endif
