/* access.c - see access.h. */
#include "agents/postgres/access.h"

#include <netdb.h>

#include "agents/postgres/cluster.h"
#include "agents/postgres/files.h"
#include "agents/postgres/server.h"
#include "agents/postgres/witness.h"
#include "lib/hex.h"
#include "lib/random.h"

#define HBA_MARK " # managed by Holdfast"

enum { PASSWORD_BYTES = 24 };

bool access_is_managed(const struct instance *pg)
{
    return *pg->replication_user != '\0';
}

/* --- the password --- */

const char *access_password_file(const struct instance *pg)
{
    return files_annex(pg, pg->pgdata, "pgpass");
}

static const char *access_read_password(const struct instance *pg)
{
    char *text = files_read(pg, access_password_file(pg)),
         *password = text != NULL ? strrchr(text, ':') : NULL;

    return password != NULL ? hf_arena_strndup(pg->arena, password + 1, strcspn(password + 1, "\r\n")) : NULL;
}

static struct hf_error *access_write_password(const struct instance *pg, const char *password)
{
    const char *path = access_password_file(pg),
               *line = TEXT(pg, "*:*:*:%s:%s\n", pg->replication_user, password);
    struct hf_error *error = files_make_directory(pg, files_parent(pg, path), 0700);

    chmod(path, 0600);
    return error != NULL || same(files_read(pg, path), line) ? error : files_write(pg, path, line);
}

/* --- the role --- */

/* The functions are those that pg_rewind calls. */
static struct hf_error *access_create_role(struct sql *sql, const char *password)
{
    const char *role = sql->pg->replication_user;
    char *verifier;
    bool is_done;

    if (same(PQdb(sql->connection), "template1"))
        return hf_error_new(HF_FAILED, "cannot set up the role %s without the database postgres", role);
    if (!sql_run(sql,
                 "SET synchronous_commit = local; SET default_transaction_read_only = off; "
                 "SELECT rolsuper OR NOT rolreplication FROM pg_roles WHERE rolname = '%s'",
                 role))
        return sql_failure(sql);
    if (sql_flag(sql, 0, 0) && !same(role, DATABASE_USUAL_ROLE))
        return hf_error_new(
            HF_REFUSED,
            "the role %s exists, and is not only for replication\nhint: choose another replication_user",
            role);
    verifier = PQencryptPasswordConn(sql->connection, password, role, "scram-sha-256");
    is_done =
        verifier != NULL &&
        sql_run(
            sql,
            "%s ROLE \"%s\" LOGIN REPLICATION CONNECTION LIMIT -1 PASSWORD '%s' VALID UNTIL 'infinity'; "
            "ALTER ROLE \"%s\" SET statement_timeout = 0; ALTER ROLE \"%s\" SET idle_session_timeout = 0; "
            "GRANT CONNECT ON DATABASE postgres TO \"%s\"; "
            "GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), "
            "pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO \"%s\"",
            sql_count(sql) > 0 ? "ALTER" : "CREATE", role, verifier, role, role, role, role);
    PQfreemem(verifier);
    return is_done ? NULL : hf_error_wrap(sql_failure(sql), "cannot set up the role %s", role);
}

/* A host name in pg_hba.conf would need a reverse lookup for each connection. */
static void access_admit(const struct instance *pg, const struct instance_node *node, struct hf_buf *hba)
{
    struct addrinfo *addresses;
    char text[NI_MAXHOST];

    if (getaddrinfo(node->host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &addresses) != 0)
        return;
    for (const struct addrinfo *at = addresses; at != NULL; at = at->ai_next)
        if (getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof(text), NULL, 0, NI_NUMERICHOST) == 0)
            hf_buf_printf(hba, "host replication,postgres \"%s\" %s/%d scram-sha-256" HBA_MARK "\n",
                          pg->replication_user, text, at->ai_family == AF_INET ? 32 : 128);
    freeaddrinfo(addresses);
}

/* The lines come first, because the first match counts. */
static struct hf_error *access_write_hba(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    const char *path = sql_run(sql, "SHOW hba_file") ? sql_text(sql, 0, 0) : "", *old = files_read(pg, path);
    HF_CLEANUP(hf_buf_free) struct hf_buf hba = {0};
    struct hf_error *error;

    if (old == NULL)
        return hf_error_new(HF_FAILED, "cannot read pg_hba.conf on %s", pg->node);
    for (size_t i = 0; i < pg->node_count; i++)
        access_admit(pg, &pg->nodes[i], &hba);
    for (char *rest = TEXT(pg, "%s", old); rest != NULL && *rest != '\0';) {
        const char *line = strsep(&rest, "\n");

        if (strstr(line, HBA_MARK) == NULL)
            hf_buf_printf(&hba, "%s\n", line);
    }
    if (same(old, hf_buf_text(&hba)))
        return NULL;
    error = files_write(pg, path, hf_buf_text(&hba));
    server_reload(pg);
    return error;
}

bool access_is_obstructed(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    const char *path = access_is_managed(pg) && sql_run(sql, "SHOW hba_file") ? sql_text(sql, 0, 0) : NULL;
    const char *text = path != NULL && !files_can_write(pg, path) ? files_read(pg, path) : NULL;

    return text != NULL && strstr(text, pg->replication_user) == NULL;
}

struct hf_error *access_grant(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    const char *password = access_read_password(pg);
    unsigned char bytes[PASSWORD_BYTES];
    struct hf_error *error;

    if (!access_is_managed(pg))
        return NULL;
    if (password == NULL || *password == '\0') {
        hf_random(bytes, sizeof(bytes));
        password = instance_keep(pg, hex_write(bytes, sizeof(bytes)));
    }
    error = access_write_password(pg, password);
    if (error == NULL)
        error = access_create_role(sql, password);
    return error != NULL ? error : access_write_hba(sql);
}

/* --- requests from a standby --- */

static struct hf_error *access_request(const struct instance *pg, const struct instance_node *primary,
                                       const char *question, const char **value)
{
    const char *answers[INSTANCE_NODES_MAX], *reason;
    struct hf_error *error = cluster_ask(pg, true, primary->name, question, WITNESS_PATIENT_MS, answers);

    *value = instance_keep(pg, database_answer_get(answers[primary - pg->nodes], question));
    reason = instance_keep(pg, database_answer_get(answers[primary - pg->nodes], "error"));
    if (error != NULL || *value != NULL)
        return error;
    return hf_error_new(HF_FAILED, "%s",
                        reason != NULL ? TEXT(pg, "on %s, %s", primary->name, reason)
                                       : TEXT(pg, "%s did not send its %s", primary->name, question));
}

struct hf_error *access_send_password(const struct instance *pg, struct hf_buf *answer)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
    struct hf_error *error = access_grant(&sql);
    const char *password = access_read_password(pg);

    if (error == NULL && password != NULL)
        database_answer_put(answer, "password", "%s", password);
    return error;
}

struct hf_error *access_fetch_password(const struct instance *pg, const struct instance_node *primary)
{
    const char *password;
    struct hf_error *error = access_request(pg, primary, "password", &password);

    return error != NULL ? error : access_write_password(pg, password);
}

/* The value has each file's relative name and its text, in hexadecimal and separated by spaces. */
void access_send_configuration(const struct instance *pg, struct hf_buf *answer)
{
    const char *directory = files_parent(pg, pg->config);
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    EACH_PATH (path, pg, TEXT(pg, "%s/{*.conf,environment,conf.d/*.conf}", directory)) {
        const char *name = path + strlen(directory) + 1, *text = files_read(pg, path);

        if (text == NULL)
            continue;
        hex_append(&list, name, strlen(name));
        hf_buf_putc(&list, ' ');
        hex_append(&list, text, strlen(text));
        hf_buf_putc(&list, ' ');
    }
    database_answer_put(answer, "configuration", "%s", hf_buf_text(&list));
}

static const char *access_next_text(const struct instance *pg, char **list)
{
    const char *word = strsep(list, " ");
    size_t length = 0;
    HF_CLEANUP(hf_freep) char *bytes = word != NULL ? hex_read(word, &length) : NULL;

    return bytes != NULL ? hf_arena_strndup(pg->arena, bytes, length) : "";
}

/* Debian's client programs read postgresql.conf, whoever runs them. */
static struct hf_error *access_install(const struct instance *pg, const char *path, const char *text)
{
    const char *old = files_read(pg, path);
    struct hf_error *error = NULL;

    if (same(old, text))
        return NULL;
    if (old != NULL)
        error = files_copy(pg, path, files_dated_name(pg, TEXT(pg, "%s.old", path)));
    if (error == NULL)
        error = files_write(pg, path, text);
    if (old == NULL && (same(path, pg->config) || same(files_name(path), "start.conf")))
        chmod(path, 0644);
    return error;
}

struct hf_error *access_fetch_configuration(const struct instance *pg, const struct instance_node *primary)
{
    const char *directory = files_parent(pg, pg->config), *value;
    struct hf_error *error;

    if (same(directory, pg->pgdata))
        return NULL;
    error = access_request(pg, primary, "configuration", &value);
    if (error != NULL)
        return error;
    error = files_make_directory(pg, TEXT(pg, "%s/conf.d", directory), 0755);
    for (char *list = TEXT(pg, "%s", value); error == NULL && list != NULL && *list != '\0';) {
        const char *path = TEXT(pg, "%s/%s", directory, access_next_text(pg, &list));

        error = access_install(pg, path, access_next_text(pg, &list));
    }
    return error;
}
