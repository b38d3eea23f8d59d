/* settings.c - see settings.h. */
#include "agents/postgres/settings.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <strings.h>
#include <sys/file.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/server.h"
#include "lib/buf.h"
#include "lib/fnv.h"

#define AUTO_CONF "postgresql.auto.conf"
#define EDITED "edited-files"
#define BLOCKING_ERRORS                                                                                      \
    "FROM pg_file_settings WHERE error IS NOT NULL AND NOT EXISTS (SELECT FROM pg_file_settings WHERE "      \
    "applied)"

enum { RELOAD_MS = 500, REPAIRS_MAX = 3 };

/* Formats a line as ALTER SYSTEM does. */
static const char *setting_line(const struct instance *pg, const struct setting *setting)
{
    struct hf_buf line = {0};

    hf_buf_printf(&line, "%s = '", setting->name);
    for (const char *at = setting->value; *at != '\0'; at++) {
        if (*at == '\'' || *at == '\\')
            hf_buf_putc(&line, *at);
        hf_buf_putc(&line, *at);
    }
    hf_buf_putc(&line, '\'');
    return instance_keep(pg, hf_buf_take(&line));
}

static bool line_sets(const char *line, const char *name)
{
    line += strspn(line, " \t");
    return strcspn(line, " \t='") == strlen(name) && strncasecmp(line, name, strlen(name)) == 0;
}

/* Returns the text with one setting changed.  A line that is already right keeps its place. */
static const char *settings_edit(const struct instance *pg, const char *text, const struct setting *setting)
{
    const char *wanted = setting->value != NULL ? setting_line(pg, setting) : NULL;
    struct hf_buf edited = {0};

    for (char *rest = TEXT(pg, "%s", text); rest != NULL && *rest != '\0';) {
        const char *line = strsep(&rest, "\n");

        if (line_sets(line, setting->name))
            line = HF_STEAL(wanted);
        if (line != NULL)
            hf_buf_printf(&edited, "%s\n", line);
    }
    if (wanted != NULL)
        hf_buf_printf(&edited, "%s\n", wanted);
    return instance_keep(pg, hf_buf_take(&edited));
}

static struct hf_error *settings_write_locked(const struct instance *pg, const struct setting *settings,
                                              size_t count)
{
    const char *path = instance_path(pg, AUTO_CONF), *old = files_exist(path) ? files_read(pg, path) : "",
               *text = old;
    struct hf_error *error;

    if (old == NULL)
        return hf_error_new(HF_FAILED, "the user %s cannot read %s", pg->user, path);
    for (size_t i = 0; i < count; i++)
        text = settings_edit(pg, text, &settings[i]);
    if (same(text, old))
        return NULL;
    error = files_write(pg, path, text);
    server_reload(pg);
    return error;
}

/* The helper and the background job write the file, too. */
struct hf_error *settings_write(const struct instance *pg, const struct setting *settings, size_t count)
{
    int directory = open(pg->pgdata, O_RDONLY | O_CLOEXEC);
    struct hf_error *error;

    if (directory < 0)
        return hf_error_new(HF_FAILED, "the user %s cannot open %s", pg->user, pg->pgdata);
    flock(directory, LOCK_EX);
    error = settings_write_locked(pg, settings, count);
    close(directory);
    return error;
}

const char *settings_standby_names(const struct instance *pg, const char *awaited)
{
    return awaited != NULL ? TEXT(pg, "\"%s\"", awaited) : "";
}

/* The interval between a standby's attempts to connect leaves the agent time to detach it (follow.h). */
struct hf_error *settings_write_common(const struct instance *pg, const char *awaited)
{
    const char *timeout = TEXT(pg, "%" PRId64, pg->replication_timeout_ms);

    return SETTINGS_WRITE(pg, {"wal_log_hints", "on"}, {"wal_keep_size", pg->wal_keep_size},
                          {"hot_standby", "on"}, {"wal_retrieve_retry_interval", "5s"},
                          {"wal_sender_timeout", timeout}, {"wal_receiver_timeout", timeout},
                          {"synchronous_standby_names", settings_standby_names(pg, awaited)});
}

bool settings_await(const struct instance *pg, const char *awaited)
{
    const char *last = NULL;

    for (char *rest = files_read(pg, instance_path(pg, AUTO_CONF)), *line;
         (line = strsep(&rest, "\n")) != NULL;)
        if (line_sets(line, "synchronous_standby_names"))
            last = line;
    return same(last, setting_line(pg, &(struct setting){"synchronous_standby_names",
                                                         settings_standby_names(pg, awaited)}));
}

bool settings_is_reserved(const char *name)
{
    static const char *const reserved[] = {"config_file",
                                           "data_directory",
                                           "hot_standby",
                                           "port",
                                           "primary_conninfo",
                                           "primary_slot_name",
                                           "recovery_min_apply_delay",
                                           "sync_replication_slots",
                                           "synchronized_standby_slots",
                                           "synchronous_standby_names",
                                           "wal_keep_size",
                                           "wal_log_hints",
                                           "wal_receiver_timeout",
                                           "wal_retrieve_retry_interval",
                                           "wal_sender_timeout"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(reserved); i++)
        if (strcasecmp(name, reserved[i]) == 0)
            return true;
    return strncasecmp(name, "recovery_target", strlen("recovery_target")) == 0;
}

/* --- checking --- */

/* The server does not list a file that has no active line. */
static void settings_remember_edit(const struct instance *pg, const char *path)
{
    const char *link =
        files_annex(pg, pg->pgdata, TEXT(pg, EDITED "/%08" PRIx32, hf_fnv32_text(HF_FNV32_START, path)));

    instance_warn(files_make_directory(pg, files_parent(pg, link), 0700));
    if (symlink(path, link) != 0 && errno != EEXIST)
        instance_warn(hf_error_errno(errno, "cannot create %s", link));
}

static bool settings_has_disabled_line(const struct instance *pg, const char *path)
{
    const char *text = files_read(pg, path);

    return text != NULL && strstr(text, SETTINGS_DISABLED) != NULL;
}

const char *settings_find_edited_file(struct sql *sql)
{
    const struct instance *pg = sql->pg;

    sql_run(sql, "SELECT DISTINCT sourcefile FROM pg_file_settings");
    for (int row = 0; row < sql_count(sql); row++)
        if (settings_has_disabled_line(pg, sql_text(sql, row, 0)))
            return sql_text(sql, row, 0);
    EACH_PATH (link, pg, files_annex(pg, pg->pgdata, EDITED "/[0-9a-f]*"))
        if (settings_has_disabled_line(pg, files_resolve(pg, link)))
            return files_resolve(pg, link);
    return NULL;
}

/* Returns lines with the values that the server would lose together with a faulty line of this file.  If that
 * line includes other files, those are all the values from further files. */
static const char *settings_endangered(const struct instance *pg, const char *path, bool is_include)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
    struct hf_buf lines = {0};

    sql_run(
        &sql,
        "SELECT name, setting FROM pg_settings, (SELECT %s::text) AS faulty (path) WHERE source = "
        "'configuration file' AND CASE WHEN sourcefile = path THEN lower(name) NOT IN (SELECT "
        "lower(file.name) "
        "FROM pg_file_settings AS file WHERE file.sourcefile = path AND file.name IS NOT NULL) ELSE %s AND "
        "sourcefile <> current_setting('config_file') AND sourcefile NOT LIKE '%%/" AUTO_CONF "' END",
        sql_literal(&sql, path), is_include ? "true" : "false");
    for (int row = 0; row < sql_count(&sql); row++)
        if (!settings_is_reserved(sql_text(&sql, row, 0)))
            hf_buf_printf(
                &lines, "%s\n",
                setting_line(pg, &(struct setting){sql_text(&sql, row, 0), sql_text(&sql, row, 1)}));
    return instance_keep(pg, hf_buf_take(&lines));
}

static struct hf_error *settings_disable_line(const struct instance *pg, const char *path, int64_t number)
{
    const char *text = files_read(pg, path), *line = text, *substitute = "", *values;

    for (int64_t i = 1; i < number && line != NULL; i++)
        if ((line = strchr(line, '\n')) != NULL)
            line++;
    if (line == NULL || *line == '#')
        return NULL;
    instance_log("disabling line %" PRId64 " of %s, because it keeps PostgreSQL from reloading any setting",
                 number, path);
    settings_remember_edit(pg, path);
    values = settings_endangered(pg, path,
                                 strncasecmp(line + strspn(line, " \t"), "include", strlen("include")) == 0);
    if (values != NULL && *values != '\0') {
        const char *kept = files_annex(
            pg, pg->pgdata, TEXT(pg, "kept-%08" PRIx32 ".conf", hf_fnv32_text(HF_FNV32_START, values)));
        struct hf_error *error = files_write(pg, kept, values);

        if (error != NULL)
            return error;
        substitute = TEXT(pg, "include_if_exists '%s' ", kept);
    }
    return files_write(pg, path,
                       TEXT(pg, "%.*s%s" SETTINGS_DISABLED "%s", (int)(line - text), text, substitute, line));
}

/* After a syntax error or an unknown name, the server applies no line at all. */
struct hf_error *settings_verify(struct sql *sql, const char *name, const char *value)
{
    struct hf_error *error = NULL;

    for (int attempt = 0; attempt <= REPAIRS_MAX && error == NULL; attempt++) {
        POLL_FOR (RELOAD_MS) {
            if (!sql_run(sql, "SHOW %s", name))
                return sql_failure(sql);
            if (same(sql_text(sql, 0, 0), value))
                return NULL;
        }
        sql_run(sql, "SELECT sourcefile, sourceline " BLOCKING_ERRORS);
        for (int row = 0; row < sql_count(sql) && error == NULL; row++)
            error = settings_disable_line(sql->pg, sql_text(sql, row, 0), sql_number(sql, row, 1));
        server_reload(sql->pg);
    }
    if (error == NULL)
        error = hf_error_new(HF_FAILED, "see the view pg_file_settings");
    return hf_error_wrap(error, "PostgreSQL on %s does not apply a change of %s", sql->pg->node, name);
}

static bool settings_may(const char *path, int mode)
{
    return faccessat(AT_FDCWD, path, mode, AT_EACCESS) == 0 || errno == ENOENT;
}

bool settings_are_readable(const struct instance *pg)
{
    return settings_may(instance_path(pg, AUTO_CONF), R_OK);
}

const char *settings_find_obstacle(struct sql *sql)
{
    const struct instance *pg = sql->pg;

    if (!settings_are_readable(pg))
        return TEXT(pg, "the user %s cannot read %s", pg->user, instance_path(pg, AUTO_CONF));
    EACH_PATH (path, pg, TEXT(pg, "%s{,/pg_wal,/global/pg_control}", pg->pgdata))
        if (!settings_may(path, W_OK))
            return TEXT(pg, "the user %s cannot write to %s", pg->user, path);
    sql_run(sql, "SELECT sourcefile, error " BLOCKING_ERRORS);
    for (int row = 0; row < sql_count(sql); row++) {
        const char *path = sql_text(sql, row, 0);

        if (*path == '\0')
            return sql_text(sql, row, 1);
        if (!files_can_write(pg, path))
            return TEXT(pg, "%s has an error, and the user %s cannot edit it", path, pg->user);
    }
    return NULL;
}

static struct hf_error *settings_ask(const struct instance *pg, const char *name, const char *assignment,
                                     const char **output)
{
    return INSTANCE_RUN(pg, output, instance_program(pg, "postgres"), "-C", name, "-D", pg->pgdata,
                        "--log-line-prefix=", TEXT(pg, "--data-directory=%s", pg->pgdata),
                        TEXT(pg, "--config-file=%s", pg->config), assignment != NULL ? "-c" : NULL,
                        assignment);
}

const char *settings_lookup_with(const struct instance *pg, const char *name, const char *assignment)
{
    const char *output = "";

    hf_error_free(settings_ask(pg, name, assignment, &output));
    return hf_arena_strndup(pg->arena, output, strcspn(output, "\n"));
}

const char *settings_lookup(const struct instance *pg, const char *name)
{
    return settings_lookup_with(pg, name, NULL);
}

struct hf_error *settings_check(const struct instance *pg, const char *assignment)
{
    return settings_ask(pg, "port", assignment, NULL);
}
