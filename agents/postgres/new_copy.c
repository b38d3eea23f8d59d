/* new_copy.c - see new_copy.h. */
#include "agents/postgres/new_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agents/postgres/access.h"
#include "agents/postgres/files.h"
#include "agents/postgres/server.h"
#include "lib/durable.h"

/* A directory that has a part of the database: the data directory, a separate pg_wal, or a tablespace. */
struct area {
    const char *directory;
    const char *pattern; /* the entries that belong to this database */
    const char *link;    /* the symbolic link in the data directory that leads there, or NULL */
    const char *option;  /* makes pg_basebackup write to the staging directory */
};

/* The data directory comes first. */
struct areas {
    struct area *at;
    size_t count;
};

static const char *area_staging(const struct instance *pg, const char *directory)
{
    return TEXT(pg, "%s/" COPY_STAGING, directory);
}

static const char *area_entries(const struct instance *pg, const struct area *area)
{
    return TEXT(pg, "%s/%s", area->directory, area->pattern);
}

static bool area_has_data(const struct instance *pg, const struct area *area)
{
    EACH_PATH (path, pg, area_entries(pg, area))
        if (copy_is_data(path))
            return true;
    return false;
}

static struct hf_error *areas_list(const struct instance *pg, const struct peer *primary, struct areas *areas)
{
    HF_CLEANUP(sql_close) struct sql sql = peer_connect(pg, primary->node);
    const char *wal = files_resolve(pg, instance_path(pg, "pg_wal"));
    const char *inside = TEXT(pg, "%s/", files_resolve(pg, pg->pgdata));
    struct stat status;

    if (!sql_run(&sql, "SELECT oid, location FROM pg_catalog.pg_tablespace, "
                       "pg_catalog.pg_tablespace_location(oid) AS location WHERE location LIKE '/%%'"))
        return sql_failure(&sql);
    areas->at = hf_arena_alloc(pg->arena, ((size_t)sql_count(&sql) + 2) * sizeof(*areas->at));
    areas->at[areas->count++] =
        (struct area){pg->pgdata, "*", NULL, TEXT(pg, "--pgdata=%s", area_staging(pg, pg->pgdata))};
    if (lstat(instance_path(pg, "pg_wal"), &status) == 0 && S_ISLNK(status.st_mode) && files_exist(wal))
        areas->at[areas->count++] =
            (struct area){wal, "*", "pg_wal", TEXT(pg, "--waldir=%s", area_staging(pg, wal))};
    for (int row = 0; row < sql_count(&sql); row++) {
        const char *location = sql_text(&sql, row, 1);

        if (strncmp(files_resolve(pg, location), inside, strlen(inside)) == 0)
            return hf_error_new(HF_REFUSED,
                                "the tablespace %s is inside the data directory\nhint: move its tables "
                                "elsewhere, and drop it",
                                location);
        areas->at[areas->count++] = (struct area){
            location, TEXT(pg, "PG_%d_*", primary->version), TEXT(pg, "pg_tblspc/%s", sql_text(&sql, row, 0)),
            TEXT(pg, "--tablespace-mapping=%s=%s", location, area_staging(pg, location))};
    }
    return NULL;
}

/* --- checks before the copy --- */

static void add_size(void *context, const char *path, const struct stat *status)
{
    if (strstr(path, "/pg_wal/") == NULL)
        *(uint64_t *)context += (uint64_t)status->st_size;
}

static struct hf_error *area_check_movable(const struct instance *pg, const struct area *area)
{
    const char *annex = files_parent(pg, files_annex(pg, area->directory, "old"));
    struct hf_error *error = files_make_directory(pg, annex, 0700);
    struct stat here, there;

    /* Moving a directory changes its entry "..". */
    EACH_PATH (path, pg, area_entries(pg, area))
        if (error == NULL && copy_is_data(path) && lstat(path, &here) == 0 && S_ISDIR(here.st_mode) &&
            faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0)
            error = hf_error_new(HF_REFUSED, "the user %s cannot move %s\nhint: change its owner", pg->user,
                                 path);
    if (error != NULL ||
        (stat(area->directory, &here) == 0 && stat(annex, &there) == 0 && here.st_dev == there.st_dev))
        return error;
    return hf_error_new(HF_REFUSED,
                        "%s is a mount point, so its files cannot be set aside\nhint: if the primary has all "
                        "the data that you need, move them away yourself",
                        area->directory);
}

static struct hf_error *area_prepare(const struct instance *pg, const struct area *area, bool is_ordered)
{
    const char *directory = files_resolve(pg, area->directory);
    struct statvfs space;
    uint64_t size = 0;

    files_remove(area_staging(pg, directory));
    if (!area_has_data(pg, area))
        return files_make_directory(pg, directory, 0700);
    if (area->link != NULL && !is_ordered &&
        !same(files_resolve(pg, instance_path(pg, area->link)), directory))
        return hf_error_new(HF_REFUSED,
                            "the tablespace %s has files of another copy\nhint: %s sets them aside",
                            directory, instance_command(pg, "reinit", pg->node));
    if (!same(area->link, "pg_wal"))
        files_walk(directory, add_size, &size);
    if (statvfs(directory, &space) == 0 && (uint64_t)space.f_bavail * space.f_frsize < size)
        return hf_error_new(HF_REFUSED,
                            "%s has no room for %" PRIu64
                            " MB next to the old files\nhint: free some space, or empty that directory if "
                            "the primary has all the data that you need",
                            directory, size >> 20);
    return area_check_movable(pg, area);
}

/* --- exchanging the files --- */

/* Without PG_VERSION, a directory counts as no database.  That file therefore leaves first and arrives last.
 */
static struct hf_error *move_entries(const struct instance *pg, const char *pattern, const char *target)
{
    const char *version = TEXT(pg, "%s/PG_VERSION", files_parent(pg, pattern)),
               *hidden = TEXT(pg, "%s/PG_VERSION.moving", target);
    bool has_version = files_exist(version);
    struct hf_error *error = has_version ? files_move(pg, version, hidden) : NULL;

    EACH_PATH (path, pg, pattern)
        if (error == NULL && copy_is_data(path))
            error = files_move(pg, path, TEXT(pg, "%s/%s", target, files_name(path)));
    hf_sync_folder_of(version);
    hf_sync_folder_of(hidden);
    return error != NULL || !has_version ? error : files_move(pg, hidden, TEXT(pg, "%s/PG_VERSION", target));
}

/* Does nothing if there is no such link. */
static struct hf_error *redirect_link(const struct instance *pg, const char *pgdata, const char *link,
                                      const char *target)
{
    const char *path = TEXT(pg, "%s/%s", pgdata, link);

    if (unlink(path) == 0 && symlink(target, path) != 0)
        return hf_error_errno(errno, "cannot create %s", path);
    hf_sync_folder_of(path);
    return NULL;
}

/* The old data directory's links follow its other parts, so it remains a database that can be started. */
static struct hf_error *area_set_aside(const struct instance *pg, const struct area *area, const char *name)
{
    const char *place = files_annex(pg, area->directory, name);
    struct hf_error *error;

    if (!area_has_data(pg, area))
        return NULL;
    if (files_exist(place))
        return hf_error_new(HF_FAILED, "%s already exists", place);
    instance_log("moving the old files in %s to %s", area->directory, place);
    error = files_make_directory(pg, place, 0700);
    if (error == NULL)
        error = move_entries(pg, area_entries(pg, area), place);
    return error != NULL || area->link == NULL
               ? error
               : redirect_link(pg, files_annex(pg, pg->pgdata, name), area->link, place);
}

static struct hf_error *areas_exchange(const struct instance *pg, const struct areas *areas)
{
    const char *name = files_dated_name(pg, "old"), *staged = area_staging(pg, pg->pgdata);
    struct hf_error *error = NULL;
    struct stat status;

    if (stat(staged, &status) == 0)
        chmod(pg->pgdata, status.st_mode & 0750);
    for (size_t i = 0; i < areas->count && error == NULL; i++)
        error = area_set_aside(pg, &areas->at[i], name);
    for (size_t i = areas->count; i > 0 && error == NULL; i--) {
        const struct area *area = &areas->at[i - 1];

        error = move_entries(pg, TEXT(pg, "%s/*", area_staging(pg, area->directory)), area->directory);
        if (error == NULL && area->link != NULL)
            error = redirect_link(pg, staged, area->link, area->directory);
    }
    return error;
}

static struct hf_error *areas_fetch(const struct instance *pg, const struct areas *areas,
                                    const struct peer *primary)
{
    const char *const fixed[] = {TEXT(pg, "%s/pg_basebackup", instance_bindir(pg, primary->version)),
                                 "--no-password", "--checkpoint=fast", "--no-manifest",
                                 TEXT(pg, "--dbname=%s dbname=replication application_name=holdfast-agent",
                                      peer_conninfo(pg, primary->node))};
    const char **argv = hf_arena_alloc(pg->arena, sizeof(fixed) + (areas->count + 1) * sizeof(*argv));

    if (!files_exist(TEXT(pg, "%s/postgres", instance_bindir(pg, primary->version))))
        return hf_error_new(HF_FAILED, "PostgreSQL %d is not installed", primary->version);
    memcpy(argv, fixed, sizeof(fixed));
    for (size_t i = 0; i < areas->count; i++)
        argv[HF_ARRAY_LENGTH(fixed) + i] = areas->at[i].option;
    return instance_run(pg, argv, NULL);
}

static bool new_copy_was_overtaken(const struct instance *pg, const struct copy *old)
{
    struct copy now = copy_inspect(pg);

    return now.kind != old->kind || !same(now.files, old->files) || !server_is_gone(pg);
}

struct hf_error *new_copy_make(const struct instance *pg, const struct copy *old, const struct peer *primary,
                               bool is_ordered)
{
    struct areas areas = {0};
    struct hf_error *error = areas_list(pg, primary, &areas);

    for (size_t i = 0; i < areas.count && error == NULL; i++)
        error = area_prepare(pg, &areas.at[i], is_ordered);
    if (error == NULL)
        error = areas_fetch(pg, &areas, primary);
    if (error == NULL && new_copy_was_overtaken(pg, old))
        error = hf_error_new(HF_FAILED, "another program has changed %s in the meantime", pg->pgdata);
    if (error == NULL && access_is_managed(pg) &&
        (old->record.system != primary->system || !files_exist(pg->config)))
        error = access_fetch_configuration(pg, primary->node);
    if (error == NULL)
        error = areas_exchange(pg, &areas);
    for (size_t i = 0; i < areas.count; i++)
        files_remove(area_staging(pg, areas.at[i].directory));
    return error;
}

struct hf_error *new_copy_set_aside(const struct instance *pg, const char **place)
{
    const struct area area = {.directory = pg->pgdata, .pattern = "*"};
    const char *name = files_dated_name(pg, "initial");
    struct hf_error *error = area_check_movable(pg, &area);

    *place = files_annex(pg, pg->pgdata, name);
    return error != NULL ? error : area_set_aside(pg, &area, name);
}
