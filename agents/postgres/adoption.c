/* adoption.c - see adoption.h. */
#include "agents/postgres/adoption.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "agents/postgres/copy.h"
#include "agents/postgres/files.h"
#include "agents/postgres/new_copy.h"
#include "agents/postgres/parameters.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "proto/database.h"

enum { INITIAL_DATABASES = 3, OLDEST_VERSION = 14, SYSTEMCTL_MS = 120000 };

/* --- discovery --- */

static const char *adoption_setting(const struct instance *pg, const char *directory, int version,
                                    const char *name)
{
    const char *output = "";

    hf_error_free(INSTANCE_RUN(pg, &output, TEXT(pg, "%s/postgres", instance_bindir(pg, version)), "-C", name,
                               "-D", directory));
    return hf_arena_strndup(pg->arena, output, strcspn(output, "\n"));
}

/* Returns the data directory of one of Debian's clusters, or "". */
static const char *adoption_debian_data(const struct instance *pg, const char *config)
{
    return adoption_setting(pg, files_parent(pg, config),
                            (int)strtol(config + strlen("/etc/postgresql/"), NULL, 10), "data_directory");
}

static struct hf_error *adoption_choose_directory(struct instance *pg)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf found = {0};
    int count = 0, version = instance_installed_version(pg, 0);

    if (version == 0)
        return hf_error_new(HF_REFUSED, "PostgreSQL is not installed on %s\nhint: install it, or set bindir",
                            pg->node);
    EACH_PATH (path, pg,
               "{/etc/postgresql/[1-9]*/[!.]*,/var/lib/pgsql/data,/var/lib/pgsql/[1-9]*/data,/var/lib/"
               "postgresql/[!.]*,/var/lib/postgresql/[1-9]*/[!.]*}/postgresql.conf") {
        const char *pgdata = strncmp(path, "/etc/", strlen("/etc/")) == 0 ? adoption_debian_data(pg, path)
                                                                          : files_parent(pg, path);

        if (*pgdata == '\0')
            return hf_error_new(HF_REFUSED,
                                "PostgreSQL cannot read %s, or its data directory is missing\nhint: correct "
                                "that, or add pgdata=DIRECTORY",
                                path);
        if (files_exist(TEXT(pg, "%s/PG_VERSION", pgdata)))
            hf_buf_printf(&found, "%s%s", count++ > 0 ? ", " : "", pgdata);
    }
    if (count > 1)
        return hf_error_new(HF_REFUSED,
                            "%s has several databases: %s\nhint: choose one with pgdata=DIRECTORY", pg->node,
                            found.data);
    if (count == 1)
        pg->pgdata = TEXT(pg, "%s", found.data);
    else if (files_exist("/var/lib/pgsql"))
        pg->pgdata = same(instance_bindir(pg, 0), "/usr/bin") ? "/var/lib/pgsql/data"
                                                              : TEXT(pg, "/var/lib/pgsql/%d/data", version);
    else
        pg->pgdata = TEXT(pg, "/var/lib/postgresql/%d/%s", version, pg->id);
    return NULL;
}

struct hf_error *adoption_discover(struct instance *pg, const char *given, struct hf_buf *answer)
{
    struct hf_error *error = *pg->pgdata == '\0' ? adoption_choose_directory(pg) : NULL;
    const char *config = parameters_from_text(pg, given, "config"), *port;

    if (error != NULL)
        return error;
    EACH_PATH (path, pg, "/etc/postgresql/[1-9]*/[!.]*/postgresql.conf")
        if (config == NULL &&
            same(files_resolve(pg, adoption_debian_data(pg, path)), files_resolve(pg, pg->pgdata)))
            config = path;
    /* A data directory that was moved keeps its separate configuration. */
    if (config == NULL && !files_exist(instance_path(pg, "postgresql.conf")))
        config = parameters_from_text(pg, given, "former-config");
    pg->config = config != NULL ? config : instance_path(pg, "postgresql.conf");
    port = settings_lookup(pg, "port");
    database_answer_put(answer, "pgdata", "%s", pg->pgdata);
    if (config != NULL)
        database_answer_put(answer, "config", "%s", config);
    if (*port != '\0' && !same(port, pg->port))
        database_answer_put(answer, "port", "%s", port);
    return NULL;
}

/* --- inspection --- */

/* initdb creates three databases with the same tables, and nobody can connect to one of them. */
static bool adoption_is_unused(const struct instance *pg)
{
    size_t databases = 0, expected = 0;

    EACH_PATH (database, pg, instance_path(pg, "base/[1-9]*")) {
        size_t tables = 0;

        EACH_PATH (table, pg, TEXT(pg, "%s/[1-9]*[0-9]", database))
            tables++;
        if (databases++ > 0 && tables != expected)
            return false;
        expected = tables;
    }
    return databases == INITIAL_DATABASES && *files_match(pg, instance_path(pg, "pg_tblspc/*")) == NULL;
}

static struct hf_error *adoption_check_settings(const struct instance *pg)
{
    if (!files_exist(pg->config))
        return hf_error_new(HF_REFUSED, "%s does not exist\nhint: add config=FILE", pg->config);
    return settings_check(pg, NULL);
}

struct hf_error *adoption_inspect(struct instance *pg, const char *given, struct hf_buf *answer)
{
    const char *demanded = parameters_from_text(pg, given, "version");
    int wanted = demanded != NULL ? (int)strtol(demanded, NULL, 10) : instance_version(pg),
        version = instance_installed_version(pg, wanted);
    struct hf_error *error = parameters_validate(pg);
    struct copy copy;

    if (error != NULL)
        return error;
    if (version == 0 || (wanted != 0 && wanted != version))
        return hf_error_new(HF_REFUSED, "PostgreSQL%s is not installed\nhint: install it, or set bindir",
                            wanted != 0 ? TEXT(pg, " %d", wanted) : "");
    if (version < OLDEST_VERSION)
        return hf_error_new(HF_REFUSED, "PostgreSQL %d is too old; version %d or later is required", version,
                            OLDEST_VERSION);
    copy = copy_inspect(pg);
    if (copy.kind == DATA_FOREIGN || copy.kind == DATA_UNFINISHED)
        return hf_error_new(HF_REFUSED, "%s", copy_describe_doubt(pg, &copy));
    database_answer_put(answer, "version", "%d", version);
    database_answer_put(answer, "system", "%" PRIu64, copy.wal.control.system);
    database_answer_put(answer, "data", "%s",
                        copy.kind == DATA_NONE      ? "none"
                        : copy.kind != DATA_PRIMARY ? "standby"
                        : adoption_is_unused(pg)    ? "unused"
                                                    : "primary");
    if (server_pid(pg) != 0)
        database_answer_put(answer, "running", "true");
    return copy.kind != DATA_NONE && demanded == NULL ? adoption_check_settings(pg) : NULL;
}

/* --- preparation --- */

/* A unit that does not exist is no error. */
static void adoption_disable_unit(const char *unit)
{
    AS_ROOT;

    if (unit != NULL && files_exist("/run/systemd/system"))
        hf_error_free(program_call(
            (char *[]){(char *)"systemctl", (char *)"disable", (char *)"--now", (char *)unit, NULL}, NULL,
            SYSTEMCTL_MS, NULL));
}

/* Debian's unit `postgresql' starts all clusters whose start.conf says "auto". */
static struct hf_error *adoption_release(const struct instance *pg)
{
    const char *start_conf = TEXT(pg, "%s/start.conf", files_parent(pg, pg->config));
    struct hf_error *error = files_exist(start_conf)
                                 ? files_write(pg, start_conf, "# Holdfast starts this cluster.\nmanual\n")
                                 : NULL;

    if (error != NULL)
        return error;
    adoption_disable_unit(instance_keep(pg, database_distribution_unit(pg->pgdata, pg->config)));
    record_remove(pg);
    return server_stop(pg, SERVER_FAST);
}

static struct hf_error *adoption_create(const struct instance *pg)
{
    const char *hba = instance_path(pg, "pg_hba.conf");
    struct hf_error *error = files_make_directory(pg, pg->pgdata, 0700);

    if (error == NULL)
        error = INSTANCE_RUN(pg, NULL, instance_program(pg, "initdb"), "--data-checksums", "--locale=C.UTF-8",
                             "--auth-local=peer", "--auth-host=scram-sha-256", "-D", pg->pgdata);
    return error != NULL
               ? error
               : files_write(pg, hba,
                             TEXT(pg, "%shost all all samenet scram-sha-256\n", files_read(pg, hba)));
}

/* The server listens on all addresses, because the VIP comes and goes. */
static struct hf_error *adoption_allow_replication(const struct instance *pg)
{
    const char *senders = TEXT(pg, "%zu", 2 * pg->node_count + 6);
    struct hf_error *error = NULL;

    if (!same(settings_lookup(pg, "listen_addresses"), "*"))
        error = SETTINGS_WRITE(pg, {"listen_addresses", "*"});
    if (error == NULL && same(settings_lookup(pg, "wal_level"), "minimal"))
        error = SETTINGS_WRITE(pg, {"wal_level", "replica"});
    if (error == NULL && strtoul(settings_lookup(pg, "max_wal_senders"), NULL, 10) <= 2 * pg->node_count)
        error = SETTINGS_WRITE(pg, {"max_wal_senders", senders});
    if (error == NULL && strtoul(settings_lookup(pg, "max_replication_slots"), NULL, 10) < pg->node_count)
        error = SETTINGS_WRITE(pg, {"max_replication_slots", senders});
    return error;
}

struct hf_error *adoption_prepare_primary(struct instance *pg, const char *given, struct hf_buf *answer)
{
    struct hf_error *error = copy_inspect(pg).kind == DATA_NONE ? adoption_create(pg) : NULL;

    if (error == NULL)
        error = adoption_allow_replication(pg);
    return error != NULL ? error : adoption_release(pg);
}

struct hf_error *adoption_prepare_standby(struct instance *pg, const char *given, struct hf_buf *answer)
{
    struct hf_error *error = adoption_release(pg);
    struct copy copy = copy_inspect(pg);
    const char *place;

    if (error != NULL || copy.kind == DATA_NONE)
        return error;
    /* Machines that were cloned from one image have unused databases with the same identifier. */
    if (same(parameters_from_text(pg, given, "system"), TEXT(pg, "%" PRIu64, copy.wal.control.system)) &&
        !(copy.kind == DATA_PRIMARY && adoption_is_unused(pg)))
        return adoption_allow_replication(pg);
    error = new_copy_set_aside(pg, &place);
    database_answer_put(answer, "moved", "%s", place);
    return error;
}
