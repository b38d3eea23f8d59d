/* orders.c - see orders.h. */
#include "agents/postgres/orders.h"

#include <strings.h>

#include "agents/postgres/copy.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/values.h"
#include "lib/hex.h"

enum { SETTINGS_MAX = 64, CHECKPOINT_MS = 4000 };

struct assignments {
    struct setting at[SETTINGS_MAX];
    size_t count;
};

static struct hf_error *assignments_read(const struct instance *pg, const char *argument,
                                         struct assignments *list)
{
    size_t length = 0;
    HF_CLEANUP(hf_freep) char *bytes = hex_read(argument, &length);

    for (char *rest = hf_arena_strndup(pg->arena, bytes != NULL ? bytes : "", length);
         rest != NULL && *rest != '\0';) {
        char *value = strsep(&rest, "\n"), *name = strsep(&value, "=");

        if (value == NULL || *name == '\0' ||
            name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.")] != '\0' ||
            strchr(name, '.') != strrchr(name, '.'))
            return hf_error_new(HF_USAGE, "'%s' is not the name of a setting", name);
        if (settings_is_reserved(name))
            return hf_error_new(
                HF_REFUSED, "the agent controls %s\nhint: see its parameters in 'man ocf_holdfast_postgres'",
                name);
        if (list->count == SETTINGS_MAX)
            return hf_error_new(HF_REFUSED, "at most %d settings can be changed at once", SETTINGS_MAX);
        list->at[list->count++] = (struct setting){name, strcasecmp(value, "DEFAULT") == 0 ? NULL : value};
    }
    return NULL;
}

struct hf_error *order_check(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    const struct instance *pg = cluster->pg;
    struct assignments list = {0};
    struct hf_error *error = assignments_read(pg, argument, &list);

    if (error == NULL && !data_is_database(copy_inspect(pg).kind))
        return hf_error_new(HF_REFUSED,
                            "there is no database yet\nhint: try again when the copy has finished");
    for (size_t i = 0; i < list.count && error == NULL; i++)
        error = list.at[i].value != NULL ? values_check(pg, &list.at[i])
                                         : values_check_default(pg, list.at[i].name);
    return error != NULL ? error : values_check_start(pg, list.at, list.count);
}

/* Since the files are valid, a reload applies the new values or marks them as pending. */
struct hf_error *order_set(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    const struct instance *pg = cluster->pg;
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
    const char *before = sql_run(&sql, "SELECT pg_conf_load_time()") ? sql_text(&sql, 0, 0) : NULL;
    struct assignments list = {0};
    struct hf_error *error = assignments_read(pg, argument, &list);

    if (error == NULL)
        error = settings_write(pg, list.at, list.count);
    if (error == NULL)
        error = settings_check(pg, NULL);
    if (error != NULL || before == NULL)
        return error;
    server_reload(pg);
    POLL_FOR (SQL_SHORT_MS)
        if (sql_run(&sql, "SELECT pg_conf_load_time()") && !same(before, sql_text(&sql, 0, 0)))
            return NULL;
    return hf_error_new(HF_FAILED, "the setting is stored, but the server has not confirmed a reload");
}

static struct hf_error *order_place(const struct instance *pg, const char *note)
{
    note_set(pg, NOTE_FAILURE, NULL);
    return note_set(pg, note, "") ? NULL : hf_error_new(HF_REFUSED, "the resource is not started there");
}

/* A checkpoint in advance shortens the shutdown.  It continues if it takes too long for this question. */
static void order_checkpoint(const struct instance *pg)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);

    sql.limit_ms = CHECKPOINT_MS;
    sql_run(&sql, "CHECKPOINT");
}

struct hf_error *order_restart(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    struct hf_error *error = settings_check(cluster->pg, NULL);

    if (error == NULL)
        error = values_check_client_rules(cluster->pg);
    if (error == NULL)
        error = values_check_start(cluster->pg, NULL, 0);
    if (error != NULL)
        return error;
    order_checkpoint(cluster->pg);
    return order_place(cluster->pg, NOTE_RESTART);
}

struct hf_error *order_reinit(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    return note_exists(cluster->pg, NOTE_PROMOTED) ? hf_error_new(HF_REFUSED, "it is the primary")
                                                   : order_place(cluster->pg, NOTE_REINIT);
}

static bool order_is_open(const struct instance *pg)
{
    return note_exists(pg, NOTE_RESTART) || note_exists(pg, NOTE_REINIT);
}

struct hf_error *order_progress(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    const struct instance *pg = cluster->pg;
    bool is_open = order_is_open(pg);
    const char *failure = note_get(pg, NOTE_FAILURE);

    if (is_open)
        database_answer_put(answer, "open", "true");
    if (!note_exists(pg, NOTE_STARTED))
        return hf_error_new(HF_FAILED, "the cluster has stopped the instance\nhint: run 'holdfast status'");
    return is_open || failure == NULL ? NULL : hf_error_new(HF_FAILED, "%s", failure);
}

struct hf_error *order_idle(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    return order_is_open(cluster->pg)
               ? hf_error_new(HF_REFUSED,
                              "a restart or a new copy is in progress\nhint: try again when it has finished")
               : NULL;
}

struct hf_error *order_prefer(const struct cluster *cluster, const char *argument, struct hf_buf *answer)
{
    note_set(cluster->pg, NOTE_PREFERRED, argument);
    order_checkpoint(cluster->pg);
    return order_idle(cluster, argument, answer);
}
