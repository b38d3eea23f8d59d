/* tablespaces.c - see tablespaces.h. */
#include "agents/postgres/tablespaces.h"

#include <inttypes.h>

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/wal.h"

/* DROP TABLESPACE removes the directory a moment before the link. */
enum { DROP_MS = 300 };

/* Compares the directory with the one that the same server had at the last call.  After a clean shutdown, an
 * administrator may move it. */
static bool tablespace_was_replaced(const struct instance *pg, const char *oid, const char *path,
                                    bool is_shut_down)
{
    const char *note = TEXT(pg, "tablespace-%s", oid), *before = note_get(pg, note);
    const char *run = TEXT(pg, "%s ", server_identify_run(pg)),
               *now = TEXT(pg, "%s%s", run, files_identify(pg, path));
    bool is_running = server_pid(pg) != 0;

    if (is_running && !files_exist(path))
        return false;
    if (!is_running || !same(before, now))
        note_set(pg, note, is_running ? now : NULL);
    return !is_shut_down && files_exist(path) && before != NULL && strncmp(before, run, strlen(run)) == 0 &&
           !same(before, now);
}

static bool tablespace_is_missing(const char *link, const char *path)
{
    POLL_FOR (DROP_MS)
        if (files_exist(path) || lstat(link, &(struct stat){0}) != 0)
            return false;
    return true;
}

/* The mark is in the data directory, so that it stays with this copy and its backups. */
static struct hf_error *tablespace_check(const struct instance *pg, const struct wal_control *control,
                                         const char *link)
{
    const char *path = TEXT(pg, "%s/PG_%d_%" PRIu32, files_resolve(pg, link), instance_version(pg),
                            control->catalog_version);
    const char *mark = TEXT(pg, "%s/holdfast-damaged-%s", pg->pgdata, files_name(link));
    bool was_replaced = tablespace_was_replaced(pg, files_name(link), path,
                                                control->state == WAL_SHUT_DOWN ||
                                                    control->state == WAL_SHUT_DOWN_IN_RECOVERY);

    if (was_replaced)
        instance_warn(files_write(pg, mark, ""));
    if (was_replaced || files_exist(mark))
        return hf_error_new(
            HF_FAILED,
            "the tablespace %s on %s was replaced while the server ran, so it may lack data\nhint: mount its "
            "file system and run %s; if it had no tables, remove %s instead",
            path, pg->node, instance_command(pg, "reinit", pg->node), mark);
    if (tablespace_is_missing(link, path))
        return hf_error_new(HF_FAILED,
                            "the tablespace %s is missing on %s\nhint: mount its file system; if its data is "
                            "lost, run %s; if it had no tables, create that directory",
                            path, pg->node, instance_command(pg, "reinit", pg->node));
    return NULL;
}

struct hf_error *tablespaces_check(const struct instance *pg)
{
    struct hf_error *first = NULL;
    struct wal_control control;

    if (!wal_read_control(pg->pgdata, &control))
        return NULL;
    EACH_PATH (link, pg, instance_path(pg, "pg_tblspc/[1-9]*")) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = tablespace_check(pg, &control, link);

        if (first == NULL)
            first = HF_STEAL(error);
    }
    return first;
}

struct hf_error *tablespaces_protect(const struct instance *pg)
{
    struct hf_error *error = tablespaces_check(pg);

    if (error == NULL)
        return NULL;
    instance_warn(server_stop(pg, SERVER_IMMEDIATE));
    hf_error_free(tablespaces_check(pg)); /* The server may have recreated the directory meanwhile. */
    return error;
}
