/* guardd.h - internal declarations of holdfast-guard, the shell around daemon/guard/.
 *
 * events.c turns input from sockets, signals and the clock into events.  perform.c steps the guard and
 * carries out its updates.  Neither makes decisions. */
#ifndef GUARDD_GUARDD_H
#define GUARDD_GUARDD_H

#include "daemon/guard/delay_meter.h"
#include "daemon/guardd/addresses.h"
#include "daemon/guardd/carriers.h"
#include "proto/conf/guard_conf.h"
#include "daemon/guardd/control.h"
#include "daemon/guardd/links.h"
#include "daemon/guardd/node_lease_file.h"
#include "daemon/guardd/orders_file.h"
#include "daemon/guardd/probe.h"
#include "daemon/guardd/routing.h"
#include "daemon/guardd/service_gates.h"
#include "daemon/guardd/sockets.h"
#include "daemon/guardd/watchdog.h"
#include "lib/keepalive.h"

struct guardd {
    const char *config_path;
    struct guard_config config;
    uint8_t boot[FRAME_BOOT_BYTES];
    struct guard *guard;
    struct guard_updates updates;
    bool performing;
    bool backlog;       /* as the guard was told */
    bool sockets_stale; /* the VRRP sockets no longer match the VIPs */
    struct loop *loop;
    struct blocking_calls *errands;
    struct gate *gate;
    struct service_gates *service_gates;
    struct network *network;
    struct carriers *carriers;
    struct addresses *addresses;
    struct routing *routing;
    struct watchdog *watchdog;
    struct node_lease_file node_lease;
    struct control *control;
    struct sockets *sockets;
    struct probe *probe;
    struct links *links;
    struct delay_meter delays;
    struct hf_keepalive keepalive;
    int signals;
    int64_t clock_at; /* when the clocks are compared next */
    int64_t gate_at;  /* when a gate that lacked resources is tried again */
    bool ending;
    bool again; /* restart with a new configuration after ending */
};

/* --- survey.c: the current state of interfaces, each queried once --- */

struct survey {
    struct network *network;
    struct guard_network seen;
    struct guard_interface *interfaces; /* those of seen */
    size_t capacity;
};

/* The result is borrowed until the next call.  Its ifindex is 0 if the interface does not exist. */
struct guard_interface *survey_interface(struct survey *survey, const char *name);
/* The VIP's interface with its addresses, and those that it tracks. */
void survey_vip(struct survey *survey, const struct vip_config *config);
void survey_free(struct survey *survey);

/* --- perform.c --- */

/* Timestamps an event, steps the guard and performs all updates.  A nested event is stepped immediately, and
 * its updates are queued. */
void guardd_step(struct guardd *guardd, struct guard_event event);

/* --- events.c --- */

/* Before any thread is started. */
void guardd_block_signals(void);
/* Keeps a pending reset on time.  It comes first, because the configuration may be invalid, and guardd_open()
 * may fail or wait. */
void guardd_keep_reset(const struct guardd *guardd);
struct hf_error *guardd_open(struct guardd *guardd) HF_MUST_CHECK;
/* Until a signal ends it. */
void guardd_run(struct guardd *guardd);
/* May also be called after guardd_open() has failed. */
void guardd_close(struct guardd *guardd);

/* --- clear.c --- */

/* Removes what a guard left behind: routes, addresses and macvlans, then the gates, then the file of orders.
 * HF_REFUSED if a guard is running.  After HF_FAILED, the gates stay shut. */
struct hf_error *clear_all(const struct guard_config *config) HF_MUST_CHECK;

#endif
