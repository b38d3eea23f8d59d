/* report.h - the one report on the cluster's state and health.
 *
 * Building a report is pure: it uses no clock, file or socket. The scheduler runs once, and then the finders
 * (find/) add their findings. Commands, metrics, alerts and the web page only render the result (render/). */
#ifndef HF_STATUS_REPORT_H
#define HF_STATUS_REPORT_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/sched/sched.h"
#include "lib/error.h"
#include "status/databases.h"
#include "status/finding.h"
#include "daemon/sched/services.h"
#include "status/problems.h"
#include "status/protection.h"
#include "status/vips.h"

struct guard_status;

/* The facts (proto/facts/facts.h) that a node has just sent for `holdfast check'. */
struct status_fresh_facts {
    const char *node;
    const char *text; /* NULL if the node did not answer */
};

/* Only cib and now are required. The report borrows everything, so it must be freed first. */
struct status_input {
    const xmlDoc *cib;
    int64_t now;                      /* epoch seconds */
    int utc_offset;                   /* seconds east of UTC */
    const xmlNode *node;              /* the <node> in holdfastd's reply to <query what="node"/> */
    const char *local_node;           /* this machine's node name; the default is taken from node */
    const struct guard_status *guard; /* the state of this machine's guard */
    const char *guard_problem;        /* why a configured guard did not answer */
    int64_t boottime;                 /* CLOCK_BOOTTIME in ns, for the times in guard */

    const struct status_fresh_facts *fresh;
    size_t fresh_count;
};

struct status_report {
    struct status_input input;
    struct hf_arena *arena;
    const xmlNode *root; /* <cib> */
    const char *cluster; /* the cluster's name, or NULL */
    struct sched_output *plan;
    const struct status_model *model; /* nodes, resources, failed operations, bans and tickets */
    struct sched_trouble *troubles;   /* why resources are stopped or not on their preferred node */
    int n_troubles;
    const struct sched_service *services; /* whether each resource serves, and could fail over */
    int n_services;
    int n_online;
    bool has_quorum; /* the CIB says so, and the local daemon does not know better */
    struct status_vips vips;
    struct status_databases databases;
    struct status_problems problems;
    struct status_protection protection;
    const xmlNode *fencing;   /* <fence-history>, or NULL */
    struct findings findings; /* sorted */
    enum verdict verdict;
};

/* Fails only if the document is not a CIB. */
struct hf_error *status_report_build(const struct status_input *input,
                                     struct status_report **result) HF_MUST_CHECK;
/* Accepts NULL. */
void status_report_free(struct status_report *report);
void status_report_freep(struct status_report **report);

/* Returns the node with this name, or NULL. */
const struct status_node *status_report_node(const struct status_report *report, const char *name);
/* Returns NULL if no service has this id. */
const struct sched_service *status_report_service(const struct status_report *report, const char *id);

#endif
