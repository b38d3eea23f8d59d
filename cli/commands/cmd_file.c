/* cmd_file.c - `holdfast file': keeps chosen files identical on all nodes. */
#include <inttypes.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/files/edits.h"
#include "cli/files/output.h"
#include "cli/files/slips.h"
#include "cli/files/sources.h"
#include "cli/shell/command.h"
#include "lib/xml.h"

/* What a command does with a path that is not managed. */
enum unmanaged { UNMANAGED_REFUSE, UNMANAGED_SELECT, UNMANAGED_SEARCH };

struct request {
    struct source_options options;
    const char *to;
    const char **paths;
    size_t count;
    struct push push;
    struct manifest selection;
    struct manifest named; /* the part of it that is not merely in a directory, or among all files */
};

static void request_clear(struct request *request)
{
    free(request->paths);
    push_clear(&request->push);
    manifest_clear(&request->selection);
    manifest_clear(&request->named);
}

static const char **option_named(struct request *request, const char *word)
{
    struct source_options *options = &request->options;
    const struct {
        const char *name, **value;
    } known[] = {{"--from", &options->from},     {"--root", &options->root},
                 {"--node", &options->node},     {"--owner", &options->owner},
                 {"--mode", &options->mode},     {"--validate", &options->validate},
                 {"--reload", &options->reload}, {"--to", &request->to}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++)
        if (strcspn(word, "=") == strlen(known[i].name) &&
            strncmp(word, known[i].name, strlen(known[i].name)) == 0)
            return known[i].value;
    return NULL;
}

static struct hf_error *request_check(const struct request *request)
{
    const struct source_options *options = &request->options;
    const char *mode = options->mode;
    struct stat status;

    if ((options->from != NULL) + (options->root != NULL) + (options->node != NULL) > 1)
        return hf_error_new(HF_USAGE, "--from, --root and --node cannot be combined");
    if (options->from != NULL && request->count != 1)
        return hf_error_new(HF_USAGE, "--from requires exactly one path");
    if (options->root != NULL && *options->root == '\0')
        return hf_error_new(HF_USAGE, "--root requires a directory");
    if (options->root != NULL && (stat(options->root, &status) != 0 || !S_ISDIR(status.st_mode)))
        return hf_error_new(HF_REFUSED, "cannot find the directory %s", options->root);
    if (mode != NULL &&
        (*mode == '\0' || mode[strspn(mode, "01234567")] != '\0' || strtol(mode, NULL, 8) > 07777))
        return hf_error_new(HF_USAGE, "invalid mode '%s'\nhint: use an octal number such as 640", mode);
    return NULL;
}

static struct hf_error *request_parse(struct request *request, int argc, char **argv)
{
    request->paths = hf_calloc((size_t)argc, sizeof(*request->paths));
    for (int i = 1; i < argc; i++) {
        const char *word = argv[i], **value = option_named(request, word), *equals = strchr(word, '=');

        if (*word == '\0')
            return hf_error_new(HF_USAGE, "a path is empty");
        if (value == NULL) {
            request->paths[request->count++] = word;
            continue;
        }
        if (*value != NULL)
            return hf_error_new(HF_USAGE, "%.*s was given twice", (int)strcspn(word, "="), word);
        *value = equals != NULL ? equals + 1 : argv[++i];
        if (*value == NULL || !files_is_field(*value))
            return hf_error_new(HF_USAGE, "%.*s requires a value without control characters",
                                (int)strcspn(word, "="), word);
    }
    return request_check(request);
}

static struct hf_error *request_select(struct request *request, const char *word, enum unmanaged unmanaged)
{
    HF_CLEANUP(hf_freep) char *path = source_absolute(word);
    const struct push *push = &request->push;

    manifest_add(&request->named, &(struct file_entry){.path = path});
    if (unmanaged == UNMANAGED_SEARCH)
        return source_select_any(push, &request->options, path, &request->selection);
    if ((request->options.from == NULL || manifest_find(&push->before, path, 0) != NULL) &&
        source_select_managed(push, path, &request->selection) > 0)
        return NULL;
    if (unmanaged == UNMANAGED_REFUSE)
        return hf_error_new(HF_REFUSED, "%s is not a managed file\nhint: run 'holdfast file add %s'", path,
                            path);
    manifest_add(&request->selection, &(struct file_entry){.path = path});
    return NULL;
}

/* Parses the words, begins the push and selects the files. */
static struct hf_error *request_begin(struct request *request, int argc, char **argv,
                                      enum unmanaged unmanaged)
{
    struct hf_error *error = request_parse(request, argc, argv);

    if (error == NULL)
        error = push_begin(&request->push);
    if (error == NULL && request->count == 0)
        source_select_managed(&request->push, "/", &request->selection);
    /* diff --root previews add --root, so it also looks for new files. */
    if (unmanaged == UNMANAGED_SELECT && request->options.root != NULL)
        unmanaged = UNMANAGED_SEARCH;
    for (size_t i = 0; i < request->count && error == NULL; i++)
        error = request_select(request, request->paths[i], unmanaged);
    return error;
}

static struct hf_error *request_finish(struct request *request)
{
    struct session *session = request->push.session;
    struct hf_error *error;

    source_include_links(&request->push, &request->selection);
    error = edits_protect(&request->push, request->options.node, &request->named);
    if (error == NULL)
        error = push_finish(&request->push);
    if (error != NULL)
        return error;
    files_print_result(&request->push, &request->selection);
    return session->wait_ms >= 0 ? session_settle(session, session->wait_ms) : NULL;
}

static void name_all(struct request *request)
{
    MANIFEST_EACH (entry, &request->push.before)
        manifest_add(&request->named, &(struct file_entry){.path = entry->path});
}

static struct hf_error *read_and_push(struct request *request, bool remember_sources)
{
    if (request->options.root != NULL)
        name_all(request);
    MANIFEST_EACH (selected, &request->selection) {
        HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
        struct hf_error *error =
            source_read(&request->push, &request->options, selected, remember_sources, &bytes);

        if (error == NULL &&
            slips_warn(selected->path, manifest_find(&request->push.before, selected->path, 0), &bytes))
            error = command_confirm(request->push.session, "Push %s all the same?", selected->path);
        if (error != NULL)
            return error;
    }
    return request_finish(request);
}

static struct hf_error *run_add(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, session->dry_run)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_SEARCH);

    return error != NULL ? error : read_and_push(&request, true);
}

static struct hf_error *run_push(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, session->dry_run)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_REFUSE);
    const char *lineage = getenv("RENEWED_LINEAGE");

    if (error != NULL)
        return error;
    if (lineage != NULL && *lineage != '\0') {
        HF_CLEANUP(hf_freep) char *directory = source_absolute(lineage);
        HF_CLEANUP(manifest_clear) struct manifest renewed = {0};

        source_select_renewed(&request.push, directory, &renewed);
        name_all(&request);
        if (request.count == 0)
            manifest_clear(&request.selection);
        MANIFEST_EACH (entry, &renewed)
            if (request.count == 0 ||
                (request.options.from == NULL && manifest_find(&request.selection, entry->path, 0) != NULL))
                manifest_add(&request.selection, entry);
    }
    return read_and_push(&request, false);
}

static struct hf_error *run_remove(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, session->dry_run)};
    struct hf_error *error = command_confirm(session, "Stop managing the files, and delete their history?");

    if (error == NULL)
        error = request_begin(&request, argc, argv, UNMANAGED_SELECT);
    if (error != NULL)
        return error;
    MANIFEST_EACH (selected, &request.selection)
        push_remove(&request.push, selected->path);
    return request_finish(&request);
}

static struct hf_error *restore_version(struct push *push, const char *path, const char *to)
{
    int64_t version = manifest_find(&push->before, path, 0)->version;
    const struct file_entry *stored;
    struct file_entry entry;

    if (to != NULL && strcmp(to, "previous") == 0)
        version--;
    else if (to != NULL && !hf_parse_int64(to, &version))
        return hf_error_new(HF_USAGE, "invalid version '%s'\nhint: use a number or 'previous'", to);
    stored = version > 0 ? manifest_find(&push->before, path, version) : NULL;
    if (stored == NULL && to != NULL && strcmp(to, "previous") == 0)
        return hf_error_new(HF_REFUSED, "%s has no previous version", path);
    if (stored == NULL)
        return hf_error_new(HF_REFUSED,
                            "%s has no version %" PRId64 "\nhint: 'holdfast file history' lists the versions",
                            path, version);
    entry = *stored;
    entry.sources = entry.validate = entry.reload = NULL;
    push_set(push, &entry);
    return NULL;
}

static struct hf_error *run_restore_version(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, session->dry_run)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_REFUSE);

    MANIFEST_EACH (selected, &request.selection)
        if (error == NULL)
            error = restore_version(&request.push, selected->path, request.to);
    name_all(&request);
    return error != NULL ? error : request_finish(&request);
}

static struct hf_error *diff_file(struct request *request, const struct file_entry *selected, bool *differs)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = source_read(&request->push, &request->options, selected, false, &bytes);

    /* A managed file that is missing here is a difference, not an error. */
    if (error != NULL && (request->options.from != NULL || request->options.root != NULL ||
                          peer_difference(request->push.peers.self, selected->path) == NULL))
        return HF_STEAL(error);
    return files_print_diff(&request->push, selected->path, &bytes, differs);
}

static struct hf_error *run_diff(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, true)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_SELECT);
    bool differs = false;

    hf_write_list(session->writer, "files");
    MANIFEST_EACH (selected, &request.selection)
        if (error == NULL)
            error = diff_file(&request, selected, &differs);
    hf_write_end(session->writer);
    hf_write_bool(session->writer, "changed", NULL, differs);
    session->verdict = differs;
    return error;
}

static struct hf_error *run_list(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, true)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_REFUSE);

    if (error == NULL)
        files_print_list(&request.push, &request.selection);
    return error;
}

static struct hf_error *run_versions(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(request_clear) struct request request = {.push = push_of(session, true)};
    struct hf_error *error = request_begin(&request, argc, argv, UNMANAGED_REFUSE);

    if (error == NULL)
        files_print_history(&request.push, &request.selection);
    return error;
}

#define SOURCE_OPTIONS                                                                                       \
    "[--from FILES] [--root DIRECTORY] [--owner USER:GROUP] [--mode MODE] [--validate COMMAND] [--reload "   \
    "COMMAND]"

static const struct command commands[] = {
    {"add", "PATH... [--node NODE] " SOURCE_OPTIONS, "Keep these files identical on all nodes",
     "/etc/haproxy/haproxy.cfg", run_add, NULL, COMMAND_CLUSTER | COMMAND_DRY_RUN, COMPLETE_FILES},
    {"push", "[PATH...] [--node NODE] " SOURCE_OPTIONS,
     "Validate this node's copies, install them on all nodes, and reload one node at a time",
     "/etc/haproxy/haproxy.cfg", run_push, NULL, COMMAND_CLUSTER | COMMAND_DRY_RUN, COMPLETE_FILES},
    {"diff", "[PATH...] " SOURCE_OPTIONS, "Show what a push would change; exit with 1 if anything differs",
     "/etc/haproxy/haproxy.cfg", run_diff, NULL, COMMAND_CLUSTER, COMPLETE_FILES},
    {"list", "[PATH...]", "List the managed files and their state on the nodes", "/etc/haproxy", run_list,
     NULL, COMMAND_CLUSTER, COMPLETE_FILES},
    {"history", "[PATH...]", "List the stored versions", "/etc/haproxy/haproxy.cfg", run_versions, NULL,
     COMMAND_CLUSTER, COMPLETE_FILES},
    {"restore", "PATH... [--to VERSION]", "Install a stored version on all nodes, by default the current one",
     "/etc/haproxy/haproxy.cfg --to previous", run_restore_version, NULL, COMMAND_CLUSTER | COMMAND_DRY_RUN,
     COMPLETE_FILES},
    {"remove", "PATH...", "Stop managing these files, and leave them on the nodes",
     "/etc/haproxy/haproxy.cfg", run_remove, NULL, COMMAND_CLUSTER | COMMAND_DRY_RUN, COMPLETE_FILES},
};

const struct command_area area_file = {"file", "Files that are kept identical on all nodes", commands,
                                       HF_ARRAY_LENGTH(commands), NULL};
