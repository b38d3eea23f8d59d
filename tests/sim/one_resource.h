/* one_resource.h - clusters with one exclusive resource "r", for stories in which it must never run twice.
 *
 * The clusters have lock servers and the product's default timeouts.  The judge excuses nothing. */
#ifndef SIM_ONE_RESOURCE_H
#define SIM_ONE_RESOURCE_H

#include "tests/sim/story.h"

enum { N1, N2, N3, N4, N5 };
enum {
    TOKEN_MS = 3000,
    WATCHDOG_MS = 5000,
    TAKEOVER_MS = 120000, /* exceeds every timed wait in these stories */
};

#define NVPAIR(set, name, value)                                                                             \
    "<" set " id='" name "-set'><nvpair id='" name "' name='" name "' value='" value "'/></" set ">"
#define PROPERTY(name, value)                                                                                \
    "<create into='crm_config'>" NVPAIR("cluster_property_set", name, value) "</create>"
#define META(name, value) "<create into='r'>" NVPAIR("meta_attributes", name, value) "</create>"
/* monitor holds further attributes of that operation. */
#define R_WITH(monitor, stop_timeout)                                                                        \
    STORY_RESOURCE("<primitive id='r' class='ocf' provider='heartbeat' type='Dummy'><operations>"            \
                   "<op id='r-monitor' name='monitor' interval='2s' " monitor "/>"                           \
                   "<op id='r-stop' name='stop' interval='0' timeout='" stop_timeout "'/>"                   \
                   "</operations></primitive>")
#define R(stop_timeout) R_WITH("timeout='20s'", stop_timeout)
#define WATCHDOG_FENCING                                                                                     \
    STORY_BEGIN("true") PROPERTY("have-watchdog", "true") PROPERTY("stonith-watchdog-timeout", "20s")

/* Creates a settled cluster.  options needs only a configuration; by default there are two nodes. */
struct cluster *one_resource_cluster(struct report *report, struct cluster_options options);
/* Makes r prefer the node, and waits until it runs there. */
void one_resource_place(struct report *report, struct cluster *cluster, unsigned node);
/* Cuts the nodes from `first' on off from N1 and the arbiter. */
void one_resource_cut(struct cluster *cluster, unsigned first);
/* Waits for TAKEOVER_MS, and expects that r runs on the node and has never run twice. */
void one_resource_expect(struct report *report, struct cluster *cluster, unsigned node);
/* Whether `holdfast status' on the node has a finding with this text in its message. */
bool one_resource_status_says(struct cluster *cluster, unsigned node, const char *text);

#endif
