/* main.c - holdfast-filesync, which holdfastd runs to maintain this node's managed files.
 *
 *   holdfast-filesync sync     runs the step of that name (steps.h)
 *   holdfast-filesync answer   answers the request on standard input (doc/internals/protocol.md) */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdbool.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "cli/files/disk.h"
#include "cli/files/locks.h"
#include "cli/files/steps.h"
#include "cli/files/transfer.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/xml.h"

/* holdfastd allows an answer 8 s. */
enum { JOB_WAIT_MS = 3000, JOB_POLL_MS = 10, JOB_KEEP_S = 3600, TEXT_LIMIT = 8192 };

/* Uses a connection of its own, so that a job inherits none. The caller frees the name. */
static struct hf_error *read_node_name(char **name)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = hf_control_connect(&control);

    if (error == NULL)
        error = hf_control_call(control, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    *name = hf_strdup(hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", ""));
    return error;
}

static struct hf_error *run_step(const char *node, const char *step, const char *stamp_text)
{
    struct stamp stamp = stamp_parse(stamp_text);
    struct session session;
    struct hf_error *error;

    session_init(&session);
    error = steps_run(&session, node, step, &stamp);
    session_free(&session);
    return error;
}

/* --- steps in the background --- */

static void delete_old_jobs(void)
{
    glob_t jobs = {0};
    struct stat status;

    glob(FILES_RUN "/job-*", GLOB_NOSORT, NULL, &jobs);
    for (size_t i = 0; i < jobs.gl_pathc; i++)
        if (stat(jobs.gl_pathv[i], &status) == 0 && time(NULL) - status.st_mtime > JOB_KEEP_S)
            unlink(jobs.gl_pathv[i]);
    globfree(&jobs);
}

/* The child inherits the lock, and replaces the provisional result when it has finished. */
static struct hf_error *job_start(int lock, const char *node, char *arguments)
{
    pid_t child = file_lock_write(lock, "failed\nholdfast-filesync was killed") ? fork() : -1;
    const char *step = strsep(&arguments, " ");
    const struct hf_error *error;

    if (child != 0)
        return child > 0 ? NULL : hf_error_errno(errno, "cannot start a job");
    if (setsid() < 0 || freopen("/dev/null", "w", stdout) == NULL ||
        freopen("/dev/null", "w", stderr) == NULL)
        _exit(1);
    delete_old_jobs();
    error = run_step(node, step, arguments);
    _exit(!file_lock_write(
        lock, hf_asprintf("%s\n%s", hf_error_kind_name(hf_error_kind(error)), hf_error_text(error))));
}

/* "job ID STEP STAMP" starts the job if it is new, and waits briefly for its result. */
static struct hf_error *answer_job(const char *node, char *arguments, struct hf_buf *answer)
{
    const char *id = strsep(&arguments, " ");
    HF_CLEANUP(hf_freep) char *name = NULL;
    struct hf_error *error = NULL;

    if (arguments == NULL || !files_is_digest(id))
        return hf_error_new(HF_USAGE, "invalid request");
    name = hf_asprintf("job-%s", id);
    for (int64_t end = hf_monotonic_ms() + JOB_WAIT_MS; error == NULL && hf_monotonic_ms() < end;
         hf_sleep_ms(JOB_POLL_MS)) {
        HF_CLEANUP(hf_buf_free) struct hf_buf result = {0};
        HF_CLEANUP(file_lock_release) int lock = file_lock_take(name, false);

        if (lock < 0) {
            error = errno == EAGAIN ? NULL : hf_error_errno(errno, "cannot lock " FILES_RUN);
        } else if (hf_read_all(lock, TEXT_LIMIT, &result) == 0 && result.length == 0) {
            error = job_start(lock, node, arguments);
        } else {
            char *message = result.data;
            enum hf_error_kind kind = hf_error_kind_parse(strsep(&message, "\n"));

            hf_buf_puts(answer, "done");
            return kind == HF_OK ? NULL : hf_error_new(kind, "%s", message != NULL ? message : "");
        }
    }
    return error;
}

/* --- immediate answers --- */

static void answer_status(bool compare, struct hf_buf *answer)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    bool in_trial = access(FILES_JOURNAL, F_OK) == 0;
    struct stamp installed = store_current(FILES_STORE, &manifest), pushed = {0};
    bool pushing = file_lock_is_pushing(&pushed);

    hf_buf_printf(answer, "%s\t%d\t%d\t%s\n", installed.text, in_trial, pushing, pushed.text);
    MANIFEST_EACH (entry, &manifest) {
        const char *difference = compare ? disk_compare(entry) : NULL;

        if (difference != NULL)
            hf_buf_printf(answer, "%s\t%s\n", difference, entry->path);
    }
}

/* Puts a local file into the store, and describes it in a manifest. */
static struct hf_error *answer_offer(const char *path, struct hf_buf *answer)
{
    HF_CLEANUP(manifest_clear) struct manifest manifest = {0};
    HF_CLEANUP(disk_file_clear) struct disk_file file = {0};
    HF_CLEANUP(hf_freep) char *directories = disk_directories(path);
    struct hf_error *error = disk_read(path, &file);
    struct file_entry entry = disk_file_entry(&file, path);

    if (!file.exists)
        return error != NULL ? error : hf_error_new(HF_REFUSED, "%s does not exist", path);
    entry.directories = directories;
    manifest_add(&manifest, &entry);
    manifest_encode(&manifest, "", answer);
    return store_put_file(FILES_STORE, path, &file.bytes);
}

static struct hf_error *answer_request(char *request, struct hf_buf *answer)
{
    const char *target = strsep(&request, " "), *verb = strsep(&request, " ");
    HF_CLEANUP(hf_freep) char *node = NULL;
    struct hf_error *error;

    if (target == NULL || verb == NULL)
        return hf_error_new(HF_USAGE, "invalid request");
    if (strcmp(verb, "status") == 0 || strcmp(verb, "compare") == 0) {
        answer_status(strcmp(verb, "compare") == 0, answer);
        return NULL;
    }
    error = read_node_name(&node);
    if (error != NULL || strcmp(node, target) != 0)
        return error;
    if (strcmp(verb, "get") == 0)
        return transfer_serve(request, answer);
    if (strcmp(verb, "job") == 0)
        return answer_job(node, request, answer);
    if (strcmp(verb, "offer") == 0 && request != NULL && files_is_path(request))
        return answer_offer(request, answer);
    return hf_error_new(HF_USAGE, "invalid request");
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0}, answer = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep) char *node = NULL;

    hf_xml_init();
    if (argc == 2 && strcmp(argv[1], "sync") == 0) {
        error = read_node_name(&node);
        if (error == NULL)
            error = run_step(node, "sync", NULL);
        printf("%.*s", TEXT_LIMIT, hf_error_text(error));
    } else if (argc == 2 && strcmp(argv[1], "answer") == 0) {
        error = answer_request(hf_read_all(STDIN_FILENO, TEXT_LIMIT, &request) == 0 ? request.data : NULL,
                               &answer);
        printf("%s\n%s", hf_error_kind_name(hf_error_kind(error)),
               error != NULL ? hf_error_text(error) : hf_buf_text(&answer));
    } else {
        fputs("Usage: holdfast-filesync sync|answer\n", stderr);
        return HF_USAGE;
    }
    return (int)hf_error_kind(error);
}
