/* facts.h - collects facts about this machine (proto/facts/facts.h). */
#ifndef HF_CLI_CHECK_FACTS_H
#define HF_CLI_CHECK_FACTS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/hash.h"
#include "proto/conf/corosync_conf.h"
#include "proto/facts/facts.h"

#define COROSYNC_KEY "/etc/corosync/authkey"

/* One run of the collectors below. */
struct survey {
    struct hf_buf facts;
    const xmlNode *cib;     /* NULL if it is unavailable */
    bool published;         /* the facts are for the CIB, which more users can read than `check' */
    bool serves_locks;      /* set by survey_guard() */
    bool has_skipped_units; /* systemd did not answer in time */
    int64_t began_ns;
    int netlink;
    char key[HF_SHA256_TEXT]; /* a secret that all nodes share, or "" */
};

#define SURVEY_FACT(survey, kind, ...) FACT_WRITE(&(survey)->facts, (kind), __VA_ARGS__)

/* cib may be NULL. */
struct survey survey_begin(const xmlDoc *cib, bool published);
void survey_clear(struct survey *survey);
/* Makes holdfastd repeat the survey when the target (proto/facts/watch.h) changes. */
void survey_watch(struct survey *survey, const char *target);
/* Calls visit for each primitive resource. */
void survey_each_primitive(struct survey *survey,
                           void (*visit)(struct survey *survey, const xmlNode *primitive));
/* Whether the path is on a file system that the cluster mounts, and therefore absent on a standby node. */
bool survey_is_on_shared_storage(const struct survey *survey, const char *path);

/* facts_files.c: files that must be equal on all nodes. primitive is the resource that needs them, or NULL.
 */
void survey_file(struct survey *survey, const char *path, const xmlNode *primitive);
/* Describes several files in one fact, under the name of their directory. */
void survey_file_set(struct survey *survey, const char *directory, char *const *paths, size_t count,
                     const xmlNode *primitive);
/* Describes a file by the part of its content that matters, which must not be secret.  shared is the part of
 * that text which must be equal on all nodes. */
void survey_file_text(struct survey *survey, const char *path, const char *text, const char *shared);
/* Reports the managed files that differ from their current version. */
void survey_managed_files(struct survey *survey);
/* Stores the digest of a regular file's content. Returns 0 or an errno value. */
int survey_digest(const char *path, char digest[HF_SHA256_TEXT]);

/* Each of these is in the file facts_NAME.c. */
void survey_software(struct survey *survey);
void survey_services(struct survey *survey);
void survey_units(struct survey *survey);
void survey_guard(struct survey *survey);
void survey_network(struct survey *survey);
/* Runs all of the above. flush, if not NULL, is called after each and may empty the buffer. */
void survey_machine(struct survey *survey, void (*flush)(struct hf_buf *facts));

/* facts_services.c: returns the distribution's unit for the program that an OCF resource runs, or NULL.
 * `index' counts from 0, because distributions differ. *same_file is whether both use the same configuration.
 */
const char *survey_distribution_unit(const xmlNode *primitive, size_t index, bool *same_file);

/* facts_drbd.c: does nothing unless the primitive is a DRBD device. */
void survey_drbd(struct survey *survey, const xmlNode *primitive);

/* facts_unit_pulls.c: does nothing unless the primitive is a gated unit. */
void survey_unit_pulls(struct survey *survey, const xmlNode *primitive);

/* facts_units.c: whether a generator has made the unit, for example from /etc/fstab. */
bool survey_unit_is_generated(const char *name);

/* Only holdfast-facts has the following, because they need libcrypto. */
void survey_proxies(struct survey *survey);
/* False if the proxy's files depend on a rule or on a modified unit. */
bool facts_can_inspect_proxy(const xmlNode *primitive, const char *agent);
/* Runs an action of the agent "haproxy" or "nginx" with the primitive's parameters. argument may be NULL. */
struct program_result;
struct hf_error *facts_run_proxy_agent(const xmlNode *primitive, const char *agent, const char *action,
                                       const char *argument, struct program_result *result) HF_MUST_CHECK;
/* Reports the certificate in a file if it has expired or expires soon. primitive may be NULL. */
void survey_certificate(struct survey *survey, const char *path, const xmlNode *primitive);
/* The same for the certificates of the guard and the web page. */
void survey_own_certificates(struct survey *survey);

#endif
