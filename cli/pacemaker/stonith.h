/* stonith.h - what the parts of stonith_admin share. */
#ifndef HF_CLI_PACEMAKER_STONITH_H
#define HF_CLI_PACEMAKER_STONITH_H

#include <stdbool.h>
#include <stdint.h>

#include "cli/pacemaker/compat.h"
#include "fence/config.h"
#include "lib/arena.h"

struct stonith_options {
    struct hf_arena *arena;
    int command;         /* the letter of its option */
    const char *subject; /* that option's argument: a node or a device */
    const char *agent;
    struct fence_pair *pairs;
    size_t n_pairs;
    int64_t timeout_ms, tolerance_ms;
    int64_t delay_s; /* -1 asks to skip the devices' delays */
    bool quiet, verbose, cleanup, broadcast, as_node_id;
};

/* A list in the output, which ends with a line such as "2 events found". */
struct stonith_list {
    xmlNode *xml; /* NULL for text output */
    const char *noun;
    int count;
};

struct stonith_list stonith_list_begin(const struct compat *compat, const char *title, const char *noun);
void stonith_list_add(struct stonith_list *list, const char *kind, const char *text);
void stonith_list_end(const struct stonith_list *list);

/* --- stonith_history.c --- */

int stonith_history(struct compat *compat, const struct stonith_options *options, const xmlNode *cib);
int stonith_last(struct compat *compat, const struct stonith_options *options, const xmlNode *cib);
/* Whether the node's latest successful operation was this action, and ended within the tolerance. */
bool stonith_done_lately(const struct stonith_options *options, const xmlNode *cib, const char *action);

/* --- stonith_devices.c; these run agents on this machine, with the caller's rights --- */

int stonith_installed(struct compat *compat, const struct stonith_options *options);
/* --metadata and --validate */
int stonith_ask_agent(struct compat *compat, const struct stonith_options *options);
/* --list and --list-registered */
int stonith_devices(struct compat *compat, const struct stonith_options *options,
                    const struct fence_config *config);
/* --query and --list-targets */
int stonith_ask_device(struct compat *compat, const struct stonith_options *options,
                       const struct fence_config *config);

#endif
