/* values.c - see values.h. */
#include "agents/postgres/values.h"

#include <fcntl.h>
#include <grp.h>
#include <inttypes.h>
#include <strings.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/rehearsal.h"
#include "agents/postgres/server.h"

enum { BLOCK_BYTES = 8192 };

static bool breaks_replication(const struct instance *pg, const struct setting *setting)
{
    if (strcasecmp(setting->name, "max_wal_senders") == 0)
        return strtoul(setting->value, NULL, 10) <= pg->node_count;
    if (strcasecmp(setting->name, "listen_addresses") == 0)
        return server_would_hide(pg, setting->value);
    return strcasecmp(setting->name, "wal_level") == 0 && strcasecmp(setting->value, "minimal") == 0;
}

/* A library may refuse to be loaded into a session, so only a missing file counts. */
static struct hf_error *check_library(const struct instance *pg, const char *name)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);

    sql_run(&sql, "LOAD %s", sql_literal(&sql, name));
    return sql_failed_with(&sql, SQL_UNDEFINED_FILE) ? sql_failure(&sql) : NULL;
}

static struct hf_error *check_libraries(const struct instance *pg, const struct setting *setting)
{
    const char *directory =
        strcasecmp(setting->name, "local_preload_libraries") == 0 ? "$libdir/plugins/" : "";
    struct hf_error *error = NULL;

    if (strcasestr(setting->name, "_preload_libraries") == NULL &&
        strcasecmp(setting->name, "archive_library") != 0)
        return NULL;
    for (char *rest = TEXT(pg, "%s", setting->value), *name;
         error == NULL && (name = strsep(&rest, ", \"")) != NULL;)
        if (*name != '\0')
            error = check_library(pg, TEXT(pg, "%s%s", strchr(name, '/') == NULL ? directory : "", name));
    return hf_error_wrap(error, "%s", setting->name);
}

/* The connections that are left for ordinary users after the next start, without the named reservation. */
#define UNRESERVED_WITHOUT(name)                                                                             \
    "(SELECT sum(CASE name WHEN 'max_connections' THEN 1 ELSE -1 END * coalesce((SELECT file.setting FROM "  \
    "pg_file_settings AS file WHERE lower(file.name) = pg_settings.name ORDER BY seqno DESC LIMIT 1), "      \
    "setting)::int) "                                                                                        \
    "FROM pg_settings WHERE name ~ '^max_connections$|reserved_connections$' AND name <> '" name "')"

/* The server finds these conflicts only when it starts.  The conditions compare the new value. */
static struct hf_error *check_conflicts(const struct instance *pg, const struct setting *setting)
{
    static const struct {
        const char *name, *condition, *fault;
    } conflicts[] = {
        {"max_connections",
         "::int <= (SELECT sum(setting::int) FROM pg_settings WHERE name LIKE '%reserved_connections')",
         "too low for the reserved connections"},
        {"reserved_connections", "::int >= " UNRESERVED_WITHOUT("reserved_connections"),
         "too high for max_connections"},
        {"superuser_reserved_connections", "::int >= " UNRESERVED_WITHOUT("superuser_reserved_connections"),
         "too high for max_connections"},
        {"max_prepared_transactions", "::int < (SELECT count(*) FROM pg_prepared_xacts)",
         "too low for the prepared transactions"},
        {"max_replication_slots", "::int < (SELECT count(*) FROM pg_replication_slots)",
         "too low for the existing slots"},
        {"wal_level", " NOT ILIKE 'logical' AND 'logical' IN (SELECT slot_type FROM pg_replication_slots)",
         "too low for the logical slots"},
    };
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(conflicts); i++)
        if (strcasecmp(setting->name, conflicts[i].name) == 0 &&
            SQL_HOLDS(&sql, "SELECT %s%s", sql_literal(&sql, setting->value), conflicts[i].condition))
            return hf_error_new(HF_REFUSED, "%s=%s is %s, so the server would not start", setting->name,
                                setting->value, conflicts[i].fault);
    return NULL;
}

static uint64_t memory_size(const struct instance *pg, const char *label)
{
    const char *text = files_read(pg, "/proc/meminfo"), *line = text != NULL ? strstr(text, label) : NULL;

    return line != NULL ? strtoull(line + strlen(label), NULL, 10) << 10 : 0;
}

static struct hf_error *check_room(const struct instance *pg, const char *subject, uint64_t needed,
                                   bool is_huge)
{
    uint64_t present =
        is_huge ? memory_size(pg, "Hugetlb:") : memory_size(pg, "MemTotal:") + memory_size(pg, "SwapTotal:");

    if (needed <= present || memory_size(pg, "MemTotal:") == 0)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s needs at least %" PRIu64 " MB of %s, but the machine has %" PRIu64
                        " MB, so the server would not start",
                        subject, needed >> 20, is_huge ? "huge pages" : "memory", present >> 20);
}

/* The server needs more than its buffers, so this finds only the values that cannot work. */
static struct hf_error *check_memory(const struct instance *pg, const struct setting *setting)
{
    const char *assignment = TEXT(pg, "%s=%s", setting->name, setting->value);

    if (strcasecmp(setting->name, "shared_buffers") != 0 && strcasecmp(setting->name, "huge_pages") != 0)
        return NULL;
    return check_room(pg, assignment,
                      strtoull(settings_lookup_with(pg, "shared_buffers", assignment), NULL, 10) *
                          BLOCK_BYTES,
                      same(settings_lookup_with(pg, "huge_pages", assignment), "on"));
}

struct hf_error *values_check_start(const struct instance *pg, const struct setting *settings, size_t count)
{
    uint64_t needed;
    struct hf_error *error = rehearsal_run(pg, settings, count, &needed);

    return error != NULL ? error : check_room(pg, "the configuration", needed, false);
}

static bool is_readable(const struct instance *pg, const char *name)
{
    return faccessat(AT_FDCWD, *name == '/' ? name : instance_path(pg, name), R_OK, AT_EACCESS) == 0;
}

static bool names_unreadable_file(const struct instance *pg, const struct setting *setting)
{
    static const char *const files[] = {"hba_file", "ssl_ca_file", "ssl_cert_file", "ssl_crl_file",
                                        "ssl_key_file"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(files); i++)
        if (strcasecmp(setting->name, files[i]) == 0)
            return !is_readable(pg, setting->value);
    return false;
}

/* A name that begins with @ is in the abstract namespace. */
static struct hf_error *check_sockets(const struct instance *pg, const char *directories)
{
    for (char *rest = TEXT(pg, "%s", directories), *path; (path = strsep(&rest, ",")) != NULL;) {
        path += strspn(path, " \"");
        for (size_t length = strlen(path); length > 0 && strchr(" \"", path[length - 1]) != NULL; length--)
            path[length - 1] = '\0';
        if (*path != '@' && (*path != '/' || faccessat(AT_FDCWD, path, W_OK | X_OK, AT_EACCESS) != 0))
            return hf_error_new(HF_REFUSED, "the user %s cannot create a socket in '%s'", pg->user, path);
    }
    return NULL;
}

/* The server also accepts a number. */
static bool names_foreign_group(const struct instance *pg, const struct setting *setting)
{
    if (strcasecmp(setting->name, "unix_socket_group") != 0 ||
        setting->value[strspn(setting->value, "0123456789")] == '\0')
        return false;
    const struct group *group = getgrnam(setting->value);

    if (group == NULL)
        return true;
    for (char **member = group->gr_mem; *member != NULL; member++)
        if (same(*member, pg->user))
            return false;
    return group->gr_gid != pg->account.gid;
}

struct hf_error *values_check_default(const struct instance *pg, const char *name)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);

    sql_run(&sql,
            "SELECT coalesce((SELECT file.setting FROM pg_file_settings AS file WHERE lower(file.name) = "
            "pg_settings.name AND file.sourcefile NOT LIKE '%%/postgresql.auto.conf' ORDER BY seqno DESC "
            "LIMIT 1), boot_val) FROM pg_settings WHERE name = lower(%s)",
            sql_literal(&sql, name));
    return sql_count(&sql) > 0 ? check_conflicts(pg, &(struct setting){name, sql_text(&sql, 0, 0)}) : NULL;
}

struct hf_error *values_check(const struct instance *pg, const struct setting *setting)
{
    struct hf_error *error = settings_check(pg, TEXT(pg, "%s=%s", setting->name, setting->value));

    if (error == NULL && breaks_replication(pg, setting))
        return hf_error_new(HF_REFUSED, "%s=%s would keep standbys or clients from connecting", setting->name,
                            setting->value);
    if (error == NULL && names_unreadable_file(pg, setting))
        return hf_error_new(HF_REFUSED, "the user %s cannot read %s", pg->user, setting->value);
    if (error == NULL && names_foreign_group(pg, setting))
        return hf_error_new(HF_REFUSED, "the user %s is not in the group %s", pg->user, setting->value);
    if (error == NULL && strcasecmp(setting->name, "unix_socket_directories") == 0)
        error = check_sockets(pg, setting->value);
    if (error == NULL)
        error = check_memory(pg, setting);
    if (error == NULL)
        error = check_conflicts(pg, setting);
    return error != NULL ? error : check_libraries(pg, setting);
}

const char *values_find_unreadable_file(struct sql *sql)
{
    sql_run(sql, "SELECT current_setting(name) FROM unnest('{hba_file, ssl_ca_file, ssl_cert_file, "
                 "ssl_crl_file, ssl_key_file}'::text[]) AS name "
                 "WHERE name = 'hba_file' OR current_setting('ssl')::bool");
    for (int row = 0; row < sql_count(sql); row++)
        if (!is_readable(sql->pg, sql_text(sql, row, 0)))
            return sql_text(sql, row, 0);
    return NULL;
}

/* Only a running server can parse pg_hba.conf. */
struct hf_error *values_check_client_rules(const struct instance *pg)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);

    sql_run(&sql,
            "SELECT line_number, error FROM pg_hba_file_rules WHERE error IS NOT NULL AND type IS NULL AND "
            "current_setting('hba_file') = %s",
            sql_literal(&sql, settings_lookup(pg, "hba_file")));
    return sql_count(&sql) == 0 ? NULL
                                : hf_error_new(HF_REFUSED, "line %s of pg_hba.conf: %s", sql_text(&sql, 0, 0),
                                               sql_text(&sql, 0, 1));
}

struct hf_error *values_check_files(const struct instance *pg)
{
    static const char *const names[] = {"hba_file",
                                        "max_connections",
                                        "shared_preload_libraries",
                                        "unix_socket_directories",
                                        "shared_buffers",
                                        "ssl_cert_file",
                                        "ssl_key_file"};
    bool has_ssl = same(settings_lookup(pg, "ssl"), "on");
    struct hf_error *error = settings_check(pg, NULL);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names) && error == NULL; i++)
        if (has_ssl || strncmp(names[i], "ssl_", strlen("ssl_")) != 0)
            error = values_check(pg, &(struct setting){names[i], settings_lookup(pg, names[i])});
    return error != NULL ? error : values_check_client_rules(pg);
}
