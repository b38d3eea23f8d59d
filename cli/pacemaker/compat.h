/* compat.h - the commands that resource agents expect of a cluster manager, as front-ends of holdfastd.
 *
 * One program with several names, installed in a folder that the agent runner puts first in agents' PATH:
 * crm_node, crm_attribute, crm_master, crm_standby, attrd_updater, crm_resource, crm_mon, crm_simulate,
 * cibadmin and stonith_admin.  Each takes the options of Pacemaker's command that agents use, prints in its
 * format and ends with its exit codes; what it does not do it refuses by name.  Everything goes over the
 * control socket (lib/control.h, doc/internals/control.md), or to the file that CIB_file or CIB_shadow names.
 * What people use besides is in cli/pacemaker/tools/, and is run from here. */
#ifndef HF_RUNNER_COMPAT_H
#define HF_RUNNER_COMPAT_H

#include <stdbool.h>

#include "cli/pacemaker/api.h"
#include "daemon/cib/pairs.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "lib/xml.h"

struct sched_output; /* daemon/sched/sched.h */
struct status_resource;

/* What every command shares. */
struct compat {
    const char *name; /* the command's */
    struct hf_control *control;
    xmlDoc *cib; /* fetched when first asked for */
    xmlDoc *state_cib;
    struct sched_output *state; /* of state_cib, when first asked for */
    xmlNode *result;            /* with --output-as=xml: the <pacemaker-result>, which main() prints */
};

/* Handles --output-as=FORMAT.  Returns COMPAT_OK, or the code to exit with. */
int compat_output_as(struct compat *compat, const char *format, int argc, char **argv);
/* Handles --output-to=PATH in the same way. */
int compat_output_to(const struct compat *compat, const char *path);
/* Reports that getopt_long() rejected an option, and returns COMPAT_USAGE. */
int compat_bad_option(const struct compat *compat);

/* Prints "name: message" to standard error, or adds it to the XML result, and returns code. */
int compat_fail(const struct compat *compat, int code, const char *format, ...) HF_PRINTF(3, 4);
/* The same for an error, which is freed; its kind chooses the code. */
int compat_fail_error(const struct compat *compat, struct hf_error *error);

/* Sends a request; *reply may be NULL if nobody wants it. */
struct hf_error *compat_call(struct compat *compat, const char *request, xmlDoc **reply) HF_MUST_CHECK;
/* The same for what may take ms. */
struct hf_error *compat_call_for(struct compat *compat, const char *request, int64_t ms,
                                 xmlDoc **reply) HF_MUST_CHECK;
/* What compat_call() does where CIB_file is set: a change or an attribute goes into the file, all else is refused. */
struct hf_error *compat_change_file(struct compat *compat, const char *path, const char *request) HF_MUST_CHECK;
/* The CIB's root, borrowed. */
struct hf_error *compat_cib(struct compat *compat, xmlNode **root) HF_MUST_CHECK;
/* What the scheduler reads in its status, borrowed. */
struct hf_error *compat_state(struct compat *compat, struct sched_output **output) HF_MUST_CHECK;
/* A resource at any depth, the first instance of a clone's; or NULL. */
const struct status_resource *compat_find_resource(const struct sched_output *output, const char *id);
/* Counts the active primitives in all instances of a resource, on one node or (NULL) on all. */
int compat_count_active(const struct sched_output *output, const char *id, const char *node);
/* Waits until the cluster has nothing left to do. */
struct hf_error *compat_settle(struct compat *compat, int64_t ms) HF_MUST_CHECK;
/* Adds the <fence_event> that describes an entry of the CIB's fencing history. */
void compat_add_fence_event(xmlNode *list, const xmlNode *event);
/* Frees what was fetched; it is fetched anew when it is asked for the next time. */
void compat_forget(struct compat *compat);
/* The <node> element of <query what="node"/>; *reply owns it. */
struct hf_error *compat_node(struct compat *compat, xmlDoc **reply, xmlNode **node) HF_MUST_CHECK;
/* The node that an attribute belongs to if none was named: what the agent's environment says, else this
 * machine. The caller frees. */
struct hf_error *compat_local_name(struct compat *compat, char **name) HF_MUST_CHECK;

/* Sets a pair of the configuration, or removes it if value is NULL. */
struct hf_error *compat_change_pair(struct compat *compat, const struct cib_pair_place *pair,
                                    const char *value) HF_MUST_CHECK;
/* "value++" and "value+=N" count on from what there is now (NULL: 0); everything else is itself.  The caller frees. */
char *compat_expand(const char *value, const char *now);
/* A node's entry in <nodes>, or its <node_state>, or NULL. */
xmlNode *compat_find_node(xmlNode *root, const char *name);
xmlNode *compat_find_state(xmlNode *root, const char *name);

/* Goes on as holdfast-tools, which is beside this program and does the rest under the same name; comes back only with the
 * code to end with. */
int compat_run_tools(const struct compat *compat, char **argv);
/* As agents read it: what they may expect of the commands. */
int compat_print_version(void);

/* One command: argc and argv as main() got them. */
int compat_run_admin(struct compat *compat, int argc, char **argv);
int compat_run_dates(struct compat *compat, int argc, char **argv);
int compat_run_node(struct compat *compat, int argc, char **argv);
int compat_run_attribute(struct compat *compat, int argc, char **argv);
int compat_run_failcount(struct compat *compat, int argc, char **argv);
int compat_run_ticket(struct compat *compat, int argc, char **argv);
int compat_run_rule(struct compat *compat, int argc, char **argv);
int compat_run_attrd(struct compat *compat, int argc, char **argv);
int compat_run_resource(struct compat *compat, int argc, char **argv);
int compat_run_cibadmin(struct compat *compat, int argc, char **argv);
int compat_run_stonith(struct compat *compat, int argc, char **argv);
int compat_run_mon(struct compat *compat, int argc, char **argv);

#endif
