/* session.h - what a command works on: the cluster through holdfastd, or a CIB in a file.
 *
 * Commands never see which of the two it is.  They read the CIB, and they change its configuration by an
 * editor function; the session turns the edit into one change that names the version it was made from, and
 * makes it again on the newer version if somebody was faster.  While the shell collects changes, edits go
 * to a working copy, which commit merges into the newest version (merge.h). */
#ifndef HF_CLI_SESSION_H
#define HF_CLI_SESSION_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/crm/edit.h"
#include "lib/control.h"
#include "lib/writer.h"

enum {
    SESSION_FILE_LIMIT = 64 * 1024 * 1024, /* bytes of a CIB file */
    SESSION_TEXT_LIMIT = 8 * 1024 * 1024,  /* bytes of any other file that a user names */
    SESSION_CALL_MS = 30000,               /* how long to wait for an ordinary answer */
    SESSION_RETRIES = 10,                  /* edits made again because somebody was faster */
};

struct cib_schema;
struct session_pending; /* private: the shell's working copy */

/* What the current command has changed; see result.h. */
struct session_result {
    struct hf_buf lines;
    struct hf_buf effects;    /* sentences about what the change stops, restarts or moves */
    bool is_confirmed;        /* the user has answered a question with yes */
    bool attempted;           /* the command tried to change something */
    bool prints_data;         /* its standard output is data */
    bool warned_of_unmanaged; /* it has said why a resource keeps its state */
};

struct session {
    struct hf_writer *writer;   /* what the command prints */
    const char *file;           /* the CIB file, or NULL for the cluster */
    const char *home;           /* what file is for each command that does not say another */
    const char *live;           /* what it was when the program began */
    char *shadow, *shadow_file; /* the shadow CIB in use, and its file (shadow.h); owned, or NULL */
    bool borrowed;              /* that one was named for this command only */
    bool json, force;
    bool dry_run;       /* --dry-run: only queries reach the daemon, and the CIB file is not written */
    bool help;          /* --help: what the command is for, instead of it */
    bool once;          /* the program ends with this command */
    bool interactive;   /* a person at a terminal: questions may be asked */
    int verdict;        /* the exit code of a command whose answer is complete; 1 if that answer is no */
    int64_t wait_ms;    /* how long to wait for the cluster to settle after a change; -1: not at all */
    const char *origin; /* what the change is for, for the history: the command's words */

    const char *socket; /* another name than the daemon's usual one; NULL */
    struct hf_control *control;
    struct cib_schema *schema;
    struct session_pending *pending;
    struct session_result result;
};

/* writer format by json; everything else zero. */
void session_init(struct session *session);
void session_free(struct session *session);

/* The grammar of the CIB; the session's. */
const struct cib_schema *session_schema(struct session *session);

/* The whole <cib>, the caller's. In the shell's configure level with the changes not yet committed. */
struct hf_error *session_cib(struct session *session, xmlDoc **cib) HF_MUST_CHECK;
/* The same without them. */
struct hf_error *session_fresh(struct session *session, xmlDoc **cib) HF_MUST_CHECK;
/* The same as session_cib(), but the status may be empty.  This is much faster in a large cluster. */
struct hf_error *session_configuration(struct session *session, xmlDoc **cib) HF_MUST_CHECK;
/* One request to the daemon. HF_USAGE if this session works on a file. */
struct hf_error *session_call(struct session *session, const char *request, int64_t timeout_ms,
                              xmlDoc **reply) HF_MUST_CHECK;

/* Makes one edit; may be called again on a newer configuration. */
typedef struct hf_error *session_editor(struct crm_edit *edit, void *context);

struct session_edit {
    session_editor *editor;
    void *context;
    bool anew;         /* the editor writes the whole configuration anew */
    bool restores;     /* it puts back an earlier configuration */
    bool replaces;     /* it brings a whole configuration, as with anew */
    bool is_internal;  /* it is one step of a command with its own checks, so its effect is not predicted */
    const char *about; /* the only resource that the editor reads or changes, or NULL */
    /* --wait waits for the effect even if the request is already stored, and checks these resources. */
    bool is_request;
    char *const *ids;
    int n_ids;
    /* The CIB that the user had before their eyes, borrowed, or NULL: the editor works on that, and what
     * it changes there is changed in the newest one. HF_CONFLICT if somebody else changed the same
     * meanwhile. */
    const xmlDoc *seen;
};

/* Returns this machine's name in the cluster, or its host name if the daemon does not answer.  The caller
 * frees it. */
char *session_node_name(struct session *session);

enum session_step { STEP_EDITED, STEP_DESCRIBED /* by files */, STEP_UNDONE };

/* Makes the changes that lead from one <configuration> to another, on the newest one.  HF_CONFLICT if
 * somebody else changed the same meanwhile. */
struct hf_error *session_change_step(struct session *session, const xmlNode *before, const xmlNode *after,
                                     enum session_step kind, bool *changed) HF_MUST_CHECK;
/* *changed (may be NULL): whether something was changed, also if the wait for the cluster then failed. */
struct hf_error *session_change(struct session *session, const struct session_edit *edit,
                                bool *changed) HF_MUST_CHECK;
/* Changes the cluster's CIB from before to after without merging: HF_CONFLICT unless before is still the current
 * version.  With bump, a new epoch starts even if no object changes. */
struct hf_error *session_change_exactly(struct session *session, xmlDoc *before, xmlDoc *after,
                                        bool bump) HF_MUST_CHECK;
/* Asks the coordinator to move a VIP to a node without leaving a constraint.  A NULL node cancels that. */
struct hf_error *session_place(struct session *session, const char *vip, const char *node) HF_MUST_CHECK;
/* Waits until the cluster has nothing left to do, at most wait_ms; nothing for a file. */
struct hf_error *session_settle(struct session *session, int64_t wait_ms) HF_MUST_CHECK;

/* --- collecting changes (the shell) --- */

/* From now on edits are collected. */
void session_collect(struct session *session);
bool session_is_collecting(const struct session *session);
/* The CIB that the collected edits were made on, the caller's; as session_cib() if none was made. */
struct hf_error *session_base(struct session *session, xmlDoc **cib) HF_MUST_CHECK;
/* How many edits wait. */
size_t session_pending_count(const struct session *session);
/* Sends what was collected as one change.  HF_CONFLICT names what somebody else changed, too; the edits then
 * go on waiting. */
struct hf_error *session_commit(struct session *session, bool *changed) HF_MUST_CHECK;
/* Forgets what was collected and goes on collecting. */
void session_discard(struct session *session);
/* Stops collecting; what was not committed is lost. */
void session_stop_collecting(struct session *session);

/* Collects further edits on top of the pending ones, until session_end_trial() discards them. Pass the result
 * to that function. */
struct session_pending *session_begin_trial(struct session *session);
void session_end_trial(struct session *session, struct session_pending *outer);
/* Gives the errors and warnings that the change from one CIB to the other would get, without making it. */
struct hf_error *session_check_change(struct session *session, xmlDoc *before, xmlDoc *after,
                                      bool *changes) HF_MUST_CHECK;

/* Tells on standard error, line by line, what old words of a configuration were changed to. */
void session_tell_upgraded(const char *lines);
/* Replaces the old words in a <configuration>, and reports that on standard error. */
void session_upgrade(xmlNode *configuration);
/* A text that the user names ("-": standard input), at most limit bytes; the caller's. HF_REFUSED above. */
struct hf_error *session_read_text(const char *path, size_t limit, char **text, size_t *length) HF_MUST_CHECK;
/* Writes a file as a whole or not at all. "-" is standard output. */
struct hf_error *session_write_text(const char *path, const char *text) HF_MUST_CHECK;

#endif
