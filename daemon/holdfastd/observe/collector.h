/* collector.h - runs a program that prints facts, whenever its previous result may be out of date. */
#ifndef HF_HOLDFASTD_OBSERVE_COLLECTOR_H
#define HF_HOLDFASTD_OBSERVE_COLLECTOR_H

#include <qb/qbloop.h>
#include <stdbool.h>

#include "daemon/cib/document.h"

struct collector;

/* facts is the result to publish. watches has the `watch' facts (proto/facts/watch.h). */
typedef void collector_done(void *context, const char *facts, const char *watches);

struct collector_task {
    const char *program, *query;
    int refresh_ticks; /* the longest time between two runs */
};

struct collector *collector_new(qb_loop_t *loop, struct collector_task task, collector_done *done,
                                void *context);
/* Call this once a second, with a digest of the configuration that the facts depend on. */
void collector_tick(struct collector *collector, struct cib_digest configuration);
/* Reports that a watched thing has changed. */
void collector_invalidate(struct collector *collector);
void collector_free(struct collector *collector);

#endif
