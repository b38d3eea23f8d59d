/* private.h - what the finders in this directory share. */
#ifndef HF_STATUS_OBSERVED_PRIVATE_H
#define HF_STATUS_OBSERVED_PRIVATE_H

#include <stdlib.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "proto/facts/facts.h"
#include "status/report.h"

struct machine {
    const char *name;
    struct facts facts;
};

struct observed {
    const struct status_report *report; /* NULL without a cluster */
    const xmlNode *cib;                 /* NULL without a cluster */
    struct machine *machines;           /* only the nodes that are online */
    size_t count;
    struct findings *findings;
};

#define EACH_MACHINE(name, observed)                                                                         \
    for (const struct machine *(name) = (observed)->machines;                                                \
         (name) < (observed)->machines + (observed)->count; (name)++)

/* Returns the resource with this id, or NULL. */
const xmlNode *observed_resource(const struct observed *observed, const char *id);
/* Whether id names the resource or its group or clone. */
bool observed_is_within(const xmlNode *resource, const char *id);
/* Whether a colocation constraint names both resources, or their groups or clones. */
bool observed_are_colocated(const xmlNode *cib, const xmlNode *one, const xmlNode *other);
/* Whether a fact about a resource matters on a machine. It does not if the resource was deleted, or if
 * constraints exclude it from that node permanently. An id of "" always matters. */
bool observed_matters(const struct observed *observed, const struct machine *machine, const char *id);
/* Appends a name to a comma-separated list. */
void observed_list(struct hf_buf *list, const char *name);

/* Whether the path can appear in a shell command without quotes. */
bool observed_is_plain_path(const char *path);
/* Whether a push, or a finding about managed files, accounts for a file that differs between nodes. */
bool observed_explains_difference(const struct observed *observed, const char *path);

struct lock_host {
    const char *name; /* NULL if no node has said which machine it is */
    bool is_arbiter;
};

struct lock_host lock_host_of(const struct observed *observed, const char *server);

void observed_find_backends(const struct observed *observed);
void observed_find_daemons(const struct observed *observed);
void observed_find_delays(const struct observed *observed);
void observed_find_files(const struct observed *observed);
void observed_find_lock_servers(const struct observed *observed);
void observed_find_managed_files(const struct observed *observed);
void observed_find_mounts(const struct observed *observed);
void observed_find_network(const struct observed *observed);
void observed_find_services(const struct observed *observed);
void observed_find_software(const struct observed *observed);
void observed_find_steps(const struct observed *observed);
void observed_find_unmonitored(const struct observed *observed);
void observed_find_watchdogs(const struct observed *observed);
void observed_find_short_holds(const struct observed *observed);
void observed_find_waivers(const struct observed *observed);

#endif
