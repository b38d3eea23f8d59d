/* rehearsal.c - see rehearsal.h. */
#include "agents/postgres/rehearsal.h"

#include <unistd.h>

#include "agents/postgres/files.h"

enum { FIRST_VERSION = 15 };

static struct hf_error *rehearsal_prepare(const struct instance *pg, const struct instance *scratch,
                                          const struct setting *settings, size_t count)
{
    struct hf_error *error = files_make_directory(pg, scratch->pgdata, 0700);

    if (error == NULL)
        error = files_make_directory(pg, instance_path(scratch, "global"), 0700);
    EACH_PATH (path, pg, instance_path(pg, "{PG_VERSION,global/pg_control,postgresql.auto.conf}"))
        if (error == NULL)
            error = files_copy(pg, path, instance_path(scratch, path + strlen(instance_path(pg, ""))));
    return error != NULL ? error : settings_write(scratch, settings, count);
}

/* The paths of the TLS files may be relative to the real data directory, so they are checked elsewhere. */
struct hf_error *rehearsal_run(const struct instance *pg, const struct setting *settings, size_t count,
                               uint64_t *shared_bytes)
{
    struct instance scratch = *pg;
    const char *megabytes = "";
    struct hf_error *error;

    *shared_bytes = 0;
    if (instance_version(pg) < FIRST_VERSION)
        return NULL;
    scratch.pgdata = files_annex(pg, pg->pgdata, TEXT(pg, "rehearsal-%d", getpid()));
    error = rehearsal_prepare(pg, &scratch, settings, count);
    /* A full disk must not keep an administrator from changing a setting. */
    if (error != NULL)
        instance_warn(HF_STEAL(error));
    else
        error = INSTANCE_RUN(pg, &megabytes, instance_program(pg, "postgres"), "-C", "shared_memory_size",
                             "-D", scratch.pgdata, TEXT(pg, "--data-directory=%s", scratch.pgdata),
                             TEXT(pg, "--config-file=%s", pg->config), "--log-line-prefix=", "--ssl=off",
                             "--log-destination=stderr");
    files_remove(scratch.pgdata);
    *shared_bytes = strtoull(megabytes, NULL, 10) << 20;
    return hf_error_wrap(error, "the server would not start");
}
