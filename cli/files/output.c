/* output.c - see output.h. */
#include "cli/files/output.h"

#include <inttypes.h>
#include <time.h>

#include "cli/files/store.h"
#include "cli/session/result.h"
#include "lib/process/program.h"

enum { DIFF_MS = 30 * 1000, DIFF_LIMIT = 8 * FILES_MIB };

static void list_add(struct hf_buf *list, const char *text)
{
    hf_buf_printf(list, "%s%s", list->length > 0 ? ", " : "", text);
}

/* --- changes --- */

static void print_change(const struct push *push, const char *path)
{
    const struct file_entry *entry = manifest_find(&push->after, path, 0);
    struct session *session = push->session;
    bool changed = push_changes(push, path);

    hf_write_object(session->writer, NULL);
    hf_write_string(session->writer, "path", NULL, path);
    hf_write_bool(session->writer, "changed", NULL, changed);
    if (entry != NULL)
        hf_write_int(session->writer, "version", NULL, entry->version);
    hf_write_end(session->writer);
    if (changed && push->read_only)
        hf_error_free(result_add(session, NULL, "%s: would %s", path,
                                 entry != NULL ? "change" : "no longer be managed"));
    else if (entry != NULL)
        hf_write_line(session->writer, "%s: %s (version %" PRId64 ")", path,
                      changed ? "changed" : "unchanged", entry->version);
    else
        hf_write_line(session->writer, "%s: %s", path,
                      changed ? "no longer managed; the file stays on the nodes" : "unchanged (not managed)");
}

void files_print_result(const struct push *push, const struct manifest *selection)
{
    struct hf_writer *writer = push->session->writer;
    HF_CLEANUP(hf_buf_free) struct hf_buf updated = {0}, pending = {0};

    hf_write_bool(writer, "changed", NULL, push->changed);
    hf_write_list(writer, "files");
    MANIFEST_EACH (entry, selection)
        print_change(push, entry->path);
    hf_write_end(writer);
    hf_write_list(writer, "pending");
    PEERS_EACH (peer, &push->peers) {
        list_add(push_includes(push, peer) ? &updated : &pending, peer->name);
        if (!push_includes(push, peer))
            hf_write_string(writer, NULL, NULL, peer->name);
    }
    hf_write_end(writer);
    if (selection->count == 0 && !push->changed)
        hf_write_line(writer, "Nothing changed: no managed file matches.");
    if (!push->changed || push->read_only)
        return;
    hf_write_line(writer, "Updated %s.", hf_buf_text(&updated));
    if (pending.length > 0)
        hf_write_line(writer, "%s must catch up before running resources.", pending.data);
}

/* --- lists --- */

/* Writes the state of each node, and summarizes the exceptions. Returns whether an online node differs. */
static bool print_nodes(const struct push *push, const char *path, struct hf_buf *summary)
{
    struct hf_writer *writer = push->session->writer;
    bool differs = false;

    hf_write_list(writer, "nodes");
    PEERS_EACH (peer, &push->peers) {
        const char *state = !peer->answered                                ? "unknown"
                            : !stamp_equal(&peer->installed, &push->stamp) ? "outdated"
                                                                           : peer_difference(peer, path);

        if (state == NULL && manifest_find(&push->before, path, 0) == NULL)
            continue;
        hf_write_object(writer, NULL);
        hf_write_string(writer, "name", NULL, peer->name);
        hf_write_string(writer, "state", NULL, state != NULL ? state : "current");
        hf_write_end(writer);
        if (state == NULL)
            continue;
        list_add(summary, state);
        hf_buf_printf(summary, " on %s", peer->name);
        differs = differs || peer->online;
    }
    hf_write_end(writer);
    return differs;
}

static void print_entry(struct hf_writer *writer, const struct file_entry *entry, int width,
                        const char *remark)
{
    HF_CLEANUP(hf_freep) char *mode = hf_asprintf("%04o", (unsigned)entry->mode);

    hf_write_string(writer, "path", NULL, entry->path);
    hf_write_int(writer, "version", NULL, entry->version);
    hf_write_string(writer, "mode", NULL, mode);
    hf_write_string(writer, "owner", NULL, entry->owner);
    hf_write_int(writer, "size", NULL, entry->size);
    hf_write_string(writer, "sha256", NULL, entry->digest);
    hf_write_int(writer, "time", NULL, entry->time);
    hf_write_string(writer, "node", NULL, entry->node);
    hf_write_line(writer, "%-*s  %7" PRId64 "  %s  %-17s  %7" PRId64 "  %s", width, entry->path,
                  entry->version, mode, entry->owner, entry->size, remark);
}

/* Returns the width of the first column. */
static int print_heading(struct hf_writer *writer, const struct manifest *selection, const char *last)
{
    int width = (int)strlen("PATH");

    MANIFEST_EACH (entry, selection)
        if ((int)strlen(entry->path) > width)
            width = (int)strlen(entry->path);
    if (selection->count == 0)
        hf_write_line(writer, "There are no managed files.");
    else
        hf_write_line(writer, "%-*s  VERSION  MODE  %-17s     SIZE  %s", width, "PATH", "OWNER", last);
    return width;
}

void files_print_list(const struct push *push, const struct manifest *selection)
{
    struct hf_writer *writer = push->session->writer;
    int width = print_heading(writer, selection, "STATE");

    hf_write_list(writer, "files");
    MANIFEST_EACH (entry, &push->before) {
        HF_CLEANUP(hf_buf_free) struct hf_buf state = {0};

        if (manifest_find(selection, entry->path, 0) == NULL)
            continue;
        hf_write_object(writer, NULL);
        print_nodes(push, entry->path, &state);
        print_entry(writer, entry, width, state.length > 0 ? state.data : "identical");
        hf_write_string(writer, "from", *entry->sources != '\0' ? "  from" : NULL, entry->sources);
        hf_write_string(writer, "validate", *entry->validate != '\0' ? "  validate" : NULL, entry->validate);
        hf_write_string(writer, "reload", *entry->reload != '\0' ? "  reload" : NULL, entry->reload);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

void files_print_history(const struct push *push, const struct manifest *selection)
{
    struct hf_writer *writer = push->session->writer;
    int width = print_heading(writer, selection, "PUSHED");

    hf_write_list(writer, "versions");
    for (size_t i = 0; i < push->before.count; i++) {
        const struct file_entry *entry = &push->before.entry[i];
        HF_CLEANUP(hf_freep) char *remark = NULL;
        time_t when = (time_t)entry->time;
        char date[32] = "";
        struct tm local;

        if (manifest_find(selection, entry->path, 0) == NULL)
            continue;
        if (localtime_r(&when, &local) != NULL)
            strftime(date, sizeof(date), "%F %T", &local);
        remark = hf_asprintf("%s on %s", date, entry->node);
        hf_write_object(writer, NULL);
        print_entry(writer, entry, width, remark);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

/* --- differences --- */

static bool is_printable(const struct hf_buf *bytes)
{
    return strlen(hf_buf_text(bytes)) == bytes->length && strstr(hf_buf_text(bytes), "PRIVATE KEY") == NULL;
}

static struct hf_error *diff_contents(const struct file_entry *old, const struct hf_buf *bytes,
                                      struct hf_buf *text)
{
    HF_CLEANUP(hf_freep)
    char *program = program_find("diff"), *stored = hf_asprintf(FILES_STORE "/%s", old->digest);
    HF_CLEANUP(hf_freep) char *label = hf_asprintf("%s (version %" PRId64 ")", old->path, old->version);
    char *argv[] = {program,           (char *)"-u", (char *)"-L", label, (char *)"-L",
                    (char *)old->path, stored,       (char *)"-",  NULL};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf before = {0};
    struct hf_error *error = store_get(FILES_STORE, old->digest, &before);

    if (error != NULL)
        return error;
    if (program == NULL || !is_printable(&before) || !is_printable(bytes)) {
        hf_buf_printf(text, "%s: the contents differ (%s)\n", old->path,
                      program == NULL ? "diff is not installed" : "binary file or private key");
        return NULL;
    }
    error = program_run(&(struct hf_child_spec){.path = program, .argv = argv, .input = hf_buf_text(bytes)},
                        DIFF_MS, DIFF_LIMIT, &result);
    hf_buf_puts(text, hf_buf_text(&result.output));
    return hf_error_wrap(error, "diff");
}

static struct hf_error *diff_entries(const struct file_entry *old, const struct file_entry *new,
                                     const struct hf_buf *bytes, struct hf_buf *text)
{
    if (old->mode != new->mode)
        hf_buf_printf(text, "%s: mode %04o becomes %04o\n", old->path, (unsigned)old->mode,
                      (unsigned)new->mode);
    if (strcmp(old->owner, new->owner) != 0)
        hf_buf_printf(text, "%s: owner %s becomes %s\n", old->path, old->owner, new->owner);
    if (strcmp(old->validate, new->validate) != 0 || strcmp(old->reload, new->reload) != 0)
        hf_buf_printf(text, "%s: the commands differ\n", old->path);
    return strcmp(old->digest, new->digest) != 0 ? diff_contents(old, bytes, text) : NULL;
}

struct hf_error *files_print_diff(const struct push *push, const char *path, const struct hf_buf *bytes,
                                  bool *differs)
{
    const struct file_entry *old = manifest_find(&push->before, path, 0);
    struct hf_writer *writer = push->session->writer;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0}, nodes = {0};
    struct hf_error *error = NULL;
    bool changed;

    if (old == NULL)
        hf_buf_printf(&text, "%s: not managed yet\n", path);
    else
        error = diff_entries(old, manifest_find(&push->after, path, 0), bytes, &text);
    hf_write_object(writer, NULL);
    hf_write_string(writer, "path", NULL, path);
    changed = print_nodes(push, path, &nodes) || text.length > 0;
    hf_write_bool(writer, "changed", NULL, changed);
    hf_write_string(writer, "diff", NULL, hf_buf_text(&text));
    hf_write_end(writer);
    if (nodes.length > 0)
        hf_write_line(writer, "%s: %s", path, nodes.data);
    hf_write_raw(writer, hf_buf_text(&text));
    *differs = *differs || changed;
    return error;
}
