/* import.h - translates other programs' configurations into crm statements, and records the result for each
 * line.
 *
 * Holdfast does what the file says. If keepalived behaves differently from what the file appears to say, the
 * import adds a "doubt", which is a warning for the user to review. This module is pure: it reads files and
 * variables through struct import_host (lines.h). */
#ifndef HF_CLI_IMPORT_IMPORT_H
#define HF_CLI_IMPORT_IMPORT_H

#include "cli/import/lines.h"

/* One machine's file. */
struct import_source {
    const char *file, *text; /* text is NULL if there is no file */
    const char *id;          /* what its conditions ("@ID ...") are compared with */
};

struct import_input {
    struct import_source own, peer; /* peer is the other machine's file */
    const char *node;               /* the node name of the machine that `own' comes from */
    bool fenced;                    /* the cluster has fence devices or sets stonith-enabled */
    const char *node_map;           /* "OLD=NEW,..." (nodes.h), or NULL */
    const xmlNode *members;         /* <nodes> of this cluster, or NULL */
    const struct import_host *host;
};

struct import_doubt {
    const struct import_item *item;
    const char *text;
};

struct import; /* private */

/* Returns HF_REFUSED if a limit is exceeded or an include is unreadable. On success, the caller frees
 * *import. */
struct hf_error *import_keepalived(const struct import_input *input, struct import **import) HF_MUST_CHECK;
/* Heartbeat's haresources. input->peer holds its ha.cf. */
bool import_is_haresources(const char *text);
struct hf_error *import_haresources(const struct import_input *input, struct import **import) HF_MUST_CHECK;
/* A script of commands of crm and pcs. */
bool import_is_commands(const char *text);
struct hf_error *import_commands(const struct import_input *input, struct import **import) HF_MUST_CHECK;
/* The output of `ipvsadm -S', or a script that calls ipvsadm.  A rule is a line without the program's name.
 */
bool import_is_ipvsadm_rule(const char *line);
struct hf_error *import_ipvsadm(const struct import_input *input, struct import **import) HF_MUST_CHECK;
struct hf_error *import_ldirectord(const struct import_input *input, struct import **import) HF_MUST_CHECK;
/* A script that calls ucarp, Red Hat's vip-NNN.conf, or Debian's interfaces.  The last two are known by a
 * line. */
bool import_sets_ucarp_address(const char *line);
bool import_is_ucarp_option(const char *line);
struct hf_error *import_ucarp(const struct import_input *input, struct import **import) HF_MUST_CHECK;

/* Selects the problems in a CIB that are errors instead of warnings. */
struct import_policy {
    bool refuses_unmapped; /* settings for nodes that the cluster does not have */
    bool refuses_remote;   /* resources that need Pacemaker Remote */
};

/* A CIB.  Its statements are XML. */
struct hf_error *import_cib(const struct import_input *input, const struct import_policy *policy,
                            struct import **import) HF_MUST_CHECK;
/* Accepts NULL. */
void import_free(struct import *import);

/* The statements, each with its line end; "" if there is nothing to configure. */
const char *import_statements(const struct import *import);
/* The root of all items: every one has a fate. */
const struct import_item *import_items(const struct import *import);
const struct import_doubt *import_doubts(const struct import *import, size_t *count);
/* The programs that the file names and this machine lacks.  The text is the name, which may be repeated. */
const struct import_doubt *import_missing_programs(const struct import *import, size_t *count);

#endif
