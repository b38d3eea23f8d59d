/* steps.c - see steps.h. Standard output goes to the log of holdfastd. */
#include "cli/files/steps.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/files/disk.h"
#include "cli/files/locks.h"
#include "cli/files/services.h"
#include "cli/files/transfer.h"
#include "daemon/cib/query.h"
#include "lib/durable.h"
#include "lib/file.h"

/* A trial without a phase was interrupted by a reboot. */
enum phase { PHASE_NONE, PHASE_WRITTEN = 'w', PHASE_LOADING = 'l', PHASE_READY = 'r' };

struct worker {
    struct session *session;
    const char *node;
    xmlDoc *cib;
    struct peers peers;
    struct stamp installed, trial;
    struct manifest manifest; /* the installed one */
    struct manifest journal;
    enum phase phase;
    const char *cause; /* of a failure, for all users; the error itself may quote a file */
};

static void worker_clear(struct worker *worker)
{
    xmlFreeDoc(worker->cib);
    peers_clear(&worker->peers);
    manifest_clear(&worker->manifest);
    manifest_clear(&worker->journal);
}

static struct hf_error *worker_load(struct worker *worker)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf journal = {0}, phase = {0};
    int number = hf_read_file(FILES_JOURNAL, FILES_MANIFEST_LIMIT, &journal);
    char *rest = journal.data;

    worker->installed = store_current(FILES_STORE, &worker->manifest);
    if (hf_read_file(FILES_PHASE, 1, &phase) == 0)
        worker->phase = (enum phase)hf_buf_text(&phase)[0];
    if (number != 0)
        return number == ENOENT ? NULL : hf_error_errno(number, "cannot read " FILES_JOURNAL);
    worker->trial = stamp_parse(strsep(&rest, "\n"));
    return hf_error_wrap(manifest_decode(rest != NULL ? rest : "", &worker->journal), FILES_JOURNAL);
}

static struct hf_error *set_phase(struct worker *worker, enum phase phase)
{
    char letter = (char)phase;
    int number = hf_replace_file(FILES_PHASE, &letter, 1, 0600, (gid_t)-1);

    worker->phase = phase;
    return number == 0 ? NULL : hf_error_errno(number, "cannot write " FILES_PHASE);
}

/* --- attributes --- */

/* An empty value removes the attribute. */
static struct hf_error *set_attribute(const struct worker *worker, const char *name, const char *value)
{
    const char *old = cib_transient(cib_node_state(xmlDocGetRootElement(worker->cib), worker->node), name);
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    if (strcmp(old != NULL ? old : "", value) == 0)
        return NULL;
    hf_buf_printf(&request, "<attribute name=\"%s%s", name, *value != '\0' ? "\" value=\"" : "");
    hf_buf_xml(&request, value);
    hf_buf_puts(&request, "\"/>");
    return session_call(worker->session, request.data, SESSION_CALL_MS, &reply);
}

/* A node that is ready names both stamps, so that it never looks outdated while the push commits. */
static struct hf_error *publish_trial(const struct worker *worker)
{
    HF_CLEANUP(hf_freep)
    char *value = hf_asprintf("%s %s", worker->installed.serial > 0 ? worker->installed.text : "none",
                              worker->phase == PHASE_READY ? worker->trial.text : "pending");

    return set_attribute(worker, FILES_ATTRIBUTE, value);
}

/* --- installing --- */

static struct hf_error *fetch_manifest(struct worker *worker, const struct stamp *stamp,
                                       struct manifest *manifest)
{
    struct hf_error *error = transfer_fetch(worker->session, &worker->peers, stamp->digest);

    return error != NULL ? error : store_get_manifest(FILES_STORE, stamp, manifest);
}

/* Fetches the files that this node must install to reach the stamp. */
static struct hf_error *fetch_changes(struct worker *worker, const struct stamp *stamp,
                                      struct manifest *changes)
{
    HF_CLEANUP(manifest_clear) struct manifest target = {0};
    struct hf_error *error = fetch_manifest(worker, stamp, &target);

    manifest_changes(&worker->manifest, &target, changes);
    MANIFEST_EACH (entry, changes)
        if (error == NULL)
            error = hf_error_wrap(transfer_fetch(worker->session, &worker->peers, entry->digest), "%s",
                                  entry->path);
    return error;
}

/* Overwritten contents that `known' lacks are kept in FILES_REPLACED. */
static struct hf_error *install(struct worker *worker, const struct manifest *changes,
                                const struct manifest *known)
{
    struct hf_error *error = set_phase(worker, PHASE_WRITTEN);

    MANIFEST_EACH (entry, changes)
        if (error == NULL)
            error = store_install(FILES_STORE, entry, known);
    return error;
}

static struct hf_error *adopt(struct worker *worker, const struct stamp *stamp)
{
    struct hf_error *error = store_set_current(FILES_STORE, stamp);

    manifest_clear(&worker->manifest);
    worker->installed = store_current(FILES_STORE, &worker->manifest);
    return error;
}

/* --- trials --- */

/* The journal gets the old reload command if there is one, because the new one may be what fails. */
static struct hf_error *journal_add(struct worker *worker, const struct file_entry *change)
{
    const struct file_entry *managed = manifest_find(&worker->manifest, change->path, 0);
    HF_CLEANUP(disk_file_clear) struct disk_file file = {0};
    struct hf_error *error = disk_read(change->path, &file);
    struct file_entry old = disk_file_entry(&file, change->path);

    old.reload = managed != NULL && *managed->reload != '\0' ? managed->reload : change->reload;
    manifest_add(&worker->journal, &old);
    return error == NULL && file.exists ? store_put_file(FILES_STORE, change->path, &file.bytes) : error;
}

/* The attribute comes first. It makes holdfastd run sync until the trial is over. */
static struct hf_error *trial_begin(struct worker *worker, const struct stamp *stamp,
                                    const struct manifest *changes)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct hf_error *error;

    worker->trial = *stamp;
    worker->phase = PHASE_NONE;
    error = publish_trial(worker);
    MANIFEST_EACH (entry, changes)
        if (error == NULL)
            error = journal_add(worker, entry);
    hf_buf_printf(&text, "%s\n", stamp->text);
    manifest_encode(&worker->journal, "", &text);
    return error != NULL ? error : store_write(FILES_STORE, "journal", &text);
}

static struct hf_error *trial_end(struct worker *worker)
{
    worker->trial = (struct stamp){0};
    unlink(FILES_PHASE);
    return disk_remove(FILES_JOURNAL);
}

static struct hf_error *roll_back_file(const struct worker *worker, const struct file_entry *old,
                                       const struct file_entry *tried, bool edits_too)
{
    const struct file_entry *managed = manifest_find(&worker->manifest, old->path, 0);

    /* The file was not written yet, or someone has edited it since. */
    if (tried != NULL && disk_compare(tried) != NULL)
        return NULL;
    if (edits_too && managed != NULL && tried != NULL && file_entry_same(old, tried))
        return store_install(FILES_STORE, managed, &worker->manifest);
    return *old->digest == '\0' ? disk_remove(old->path) : store_install(FILES_STORE, old, NULL);
}

/* A failed reload is reported, but does not keep the trial open: that would block the push that fixes it. */
static struct hf_error *trial_roll_back(struct worker *worker, bool edits_too)
{
    HF_CLEANUP(manifest_clear) struct manifest tried = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *reload = NULL;
    struct hf_error *error = NULL;

    hf_error_free(store_get_manifest(FILES_STORE, &worker->trial, &tried));
    MANIFEST_EACH (old, &worker->journal)
        if (error == NULL)
            error = roll_back_file(worker, old, manifest_find(&tried, old->path, 0), edits_too);
    if (error != NULL) {
        hf_error_free(set_attribute(worker, FILES_ATTRIBUTE, "none"));
        return error;
    }
    if (worker->phase != PHASE_WRITTEN || edits_too)
        reload = services_run(SERVICES_ROLL_BACK, &worker->journal, worker->cib, worker->node);
    error = trial_end(worker);
    if (error == NULL && reload == NULL)
        puts("rolled back an unfinished push");
    return error != NULL ? error : hf_error_wrap(HF_STEAL(reload), "the files were rolled back");
}

static struct hf_error *step_write(struct worker *worker, const struct stamp *stamp)
{
    HF_CLEANUP(manifest_clear) struct manifest changes = {0};
    struct hf_error *error;

    if (worker->trial.serial > 0 || stamp->serial <= worker->installed.serial)
        return hf_error_new(HF_CONFLICT, "another command is changing the managed files");
    error = fetch_changes(worker, stamp, &changes);
    if (error == NULL)
        error = trial_begin(worker, stamp, &changes);
    if (error == NULL)
        error = install(worker, &changes, &worker->manifest);
    return error != NULL ? error : services_run(SERVICES_VALIDATE, &changes, worker->cib, worker->node);
}

static struct hf_error *step_reload(struct worker *worker, const struct stamp *stamp)
{
    HF_CLEANUP(manifest_clear) struct manifest changes = {0};
    struct hf_error *error;

    if (!stamp_equal(&worker->trial, stamp) || worker->phase == PHASE_NONE)
        return hf_error_new(HF_FAILED, "the node lost contact with this command");
    error = fetch_changes(worker, stamp, &changes);
    if (error == NULL)
        error = set_phase(worker, PHASE_LOADING);
    if (error == NULL)
        error = services_run(SERVICES_RELOAD, &changes, worker->cib, worker->node);
    if (error == NULL)
        error = set_phase(worker, PHASE_READY);
    return error != NULL ? error : publish_trial(worker);
}

/* --- sync --- */

/* A member that missed the question may be the one that pushes. The time of FILES_PHASE is the push's last
 * sign of life. */
static bool push_may_be_running(const struct worker *worker)
{
    bool unanswered = false;
    struct stat status;

    PEERS_EACH (peer, &worker->peers) {
        if (stamp_equal(&peer->pushed, &worker->trial)) {
            utimensat(AT_FDCWD, FILES_PHASE, NULL, 0);
            return true;
        }
        unanswered |= peer->online && !peer->answered;
    }
    return unanswered && stat(FILES_PHASE, &status) == 0 && time(NULL) - status.st_mtime <= FILES_SILENCE_S;
}

/* Ends the trial unless its push is still running. The CIB is read last, because a push commits before it
 * exits. */
static struct hf_error *trial_resolve(struct worker *worker, const struct stamp *over)
{
    struct hf_error *error = peers_read(worker->session, false, &worker->peers);
    struct stamp wanted;

    if (error != NULL)
        return error;
    if (worker->phase != PHASE_NONE && !stamp_equal(over, &worker->trial) && push_may_be_running(worker))
        return publish_trial(worker);
    xmlFreeDoc(HF_STEAL(worker->cib));
    error = session_fresh(worker->session, &worker->cib);
    if (error != NULL)
        return error;
    wanted = peers_stamp(worker->cib);
    if (!stamp_equal(&wanted, &worker->trial) && !stamp_equal(&worker->installed, &worker->trial))
        return trial_roll_back(worker, false);
    error = adopt(worker, &worker->trial);
    return error != NULL ? error : trial_end(worker);
}

static struct hf_error *catch_up(struct worker *worker, const struct stamp *stamp,
                                 const struct manifest *target)
{
    HF_CLEANUP(manifest_clear) struct manifest changes = {0};
    struct hf_error *error = fetch_changes(worker, stamp, &changes);

    if (error == NULL)
        error = install(worker, &changes, target);
    if (error != NULL)
        return error;
    error = services_run(SERVICES_RELOAD, &changes, worker->cib, worker->node);
    if (error != NULL) {
        worker->cause = "a reload failed (see the log of holdfastd)";
        return error;
    }
    error = adopt(worker, stamp);
    if (error == NULL)
        printf("caught up with push %" PRId64 "\n", stamp->serial);
    return error;
}

/* Users other than root can edit the CIB, so a stamp that is older or that no node knows is set back. */
static struct hf_error *follow_cib(struct worker *worker)
{
    const char *text = cib_property(xmlDocGetRootElement(worker->cib), FILES_PROPERTY);
    HF_CLEANUP(manifest_clear) struct manifest target = {0};
    struct stamp wanted = stamp_parse(text);

    if (strcmp(text != NULL ? text : "", worker->installed.text) == 0)
        return NULL;
    if (wanted.serial > 0 && wanted.serial >= worker->installed.serial) {
        struct hf_error *error = fetch_manifest(worker, &wanted, &target);

        if (hf_error_kind(error) != HF_REFUSED)
            return error != NULL ? error : catch_up(worker, &wanted, &target);
        hf_error_free(error);
    }
    return hf_error_wrap(peers_commit(worker->session, &wanted, &worker->installed),
                         "cannot correct the property " FILES_PROPERTY);
}

/* Fetches the history, which need not delay the node's resources, and deletes unused objects. */
static void tidy(struct worker *worker)
{
    HF_CLEANUP(file_lock_release) int lock = -1;

    for (size_t i = 0; i < worker->manifest.count; i++)
        hf_error_free(transfer_fetch(worker->session, &worker->peers, worker->manifest.entry[i].digest));
    lock = file_lock_take("push", false);
    if (lock >= 0)
        store_collect_garbage(FILES_STORE);
}

static struct hf_error *step_sync(struct worker *worker, const struct stamp *over)
{
    struct hf_error *error = worker->trial.serial > 0 ? trial_resolve(worker, over) : NULL;

    if (error != NULL)
        worker->cause = "a push could not be completed or rolled back (see the log of holdfastd)";
    if (error == NULL && worker->trial.serial == 0) {
        error = follow_cib(worker);
        unlink(FILES_PHASE);
    }
    /* If an attribute cannot be set, holdfastd runs this step again. */
    if (worker->trial.serial == 0)
        hf_error_free(set_attribute(worker, FILES_ATTRIBUTE, worker->installed.text));
    hf_error_free(set_attribute(worker, FILES_ERROR_ATTRIBUTE,
                                worker->cause != NULL ? worker->cause : hf_error_text(error)));
    if (error == NULL && worker->trial.serial == 0)
        tidy(worker);
    return error;
}

struct hf_error *steps_run(struct session *session, const char *node, const char *step,
                           const struct stamp *stamp)
{
    HF_CLEANUP(worker_clear) struct worker worker = {.session = session, .node = node};
    HF_CLEANUP(file_lock_release) int lock = file_lock_take("steps", true);
    struct hf_error *error =
        lock < 0 ? hf_error_errno(errno, "cannot lock " FILES_RUN) : worker_load(&worker);

    if (error == NULL)
        error = session_fresh(session, &worker.cib);
    if (error != NULL)
        return error;
    if (strcmp(step, "sync") == 0)
        return step_sync(&worker, stamp);
    if (strcmp(step, "write") == 0)
        return step_write(&worker, stamp);
    if (strcmp(step, "reload") == 0)
        return step_reload(&worker, stamp);
    if (strcmp(step, "revert") == 0)
        return stamp_equal(&worker.trial, stamp) ? trial_roll_back(&worker, true) : NULL;
    return hf_error_new(HF_USAGE, "unknown step '%s'", step);
}
