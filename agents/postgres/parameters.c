/* parameters.c - see parameters.h. */
#include "agents/postgres/parameters.h"

#include <stddef.h>
#include <stdlib.h>

#include "lib/duration.h"
#include "lib/utf8.h"
#include "lib/xml.h"
#include "proto/database.h"

#define DIGITS "0123456789"
#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"
#define NAME_CHARACTERS LOWER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ" DIGITS "_.-"
#define RELOADABLE " reloadable=\"1\""

enum { LONGEST_NAME = 63 };

static const struct parameter {
    const char *name;
    size_t member;
    const char *attributes, *type;
    const char *fallback; /* NULL if there is no constant default */
    const char *title, *description;
} parameters[] = {
    {"pgdata", offsetof(struct instance, pgdata), " required=\"1\" unique-group=\"pgdata\"", "string", NULL,
     "Data directory", "The data directory."},
    {"nodes", offsetof(struct instance, node_list), " required=\"1\"" RELOADABLE, "string", NULL,
     "Nodes and their addresses",
     "The nodes that run the database, separated by spaces. Write NODE=ADDRESS to connect to an address "
     "instead of the node's name. The first standby in this list that is streaming becomes the synchronous "
     "standby."},
    {"port", offsetof(struct instance, port), "", "integer", "5432", "Port",
     "The server's port on every node. It overrides postgresql.conf."},
    {"config", offsetof(struct instance, config), "", "string", NULL, "Configuration file",
     "The server's configuration file. The default is postgresql.conf in the data directory."},
    {"bindir", offsetof(struct instance, bindir), "", "string", NULL, "Program directory",
     "The directory of PostgreSQL's programs. By default, the agent looks for the data directory's version "
     "in /usr/lib/postgresql/VERSION/bin and /usr/pgsql-VERSION/bin, and then uses /usr/bin."},
    {"user", offsetof(struct instance, user), "", "string", "postgres", "User",
     "The system user that runs the server. A database superuser must have the same name."},
    {"conninfo", offsetof(struct instance, conninfo), RELOADABLE, "string", "", "Connection settings",
     "Further libpq settings for connections between the nodes, such as \"sslmode=verify-full\". Put a "
     "password in the user's file ~/.pgpass, not here."},
    {"logfile", offsetof(struct instance, logfile), "", "string", NULL, "Log file",
     "The file for the server's output. The default is /var/log/postgresql/holdfast-RESOURCE.log."},
    {"replication_timeout", offsetof(struct instance, replication_timeout), RELOADABLE, "string", "5s",
     "Timeout for a silent standby",
     "How long commits wait for a silent standby before the primary continues without it. This sets "
     "wal_sender_timeout and wal_receiver_timeout. The minimum is 1s."},
    {"wal_keep_size", offsetof(struct instance, wal_keep_size), RELOADABLE, "string", "1GB",
     "WAL to keep for an absent node",
     "How much WAL each server keeps, in MB, GB or TB. A node that has missed more than this makes a new "
     "copy of the database."},
    {"strict", offsetof(struct instance, strict), RELOADABLE, "boolean", "false",
     "Never commit on one node only", "Whether commits keep waiting while there is no standby."},
    {"replication_user", offsetof(struct instance, replication_user), RELOADABLE, "string", "",
     "Role for replication",
     "The role with which the nodes connect to each other. The agent creates it, and manages its password "
     "and its lines in pg_hba.conf. By default, the nodes connect as the superuser, and you must allow that "
     "yourself."},
    {"pgbouncer", offsetof(struct instance, pgbouncer), RELOADABLE, "string", "", "PgBouncers to pause",
     "The libpq settings for each PgBouncer that a switchover or restart pauses, separated by semicolons. "
     "The user must be in admin_users, with a password in ~/.pgpass. With dbname, only that database is "
     "paused."},
};

static const char **parameter_member(const struct instance *pg, const struct parameter *parameter)
{
    return (const char **)((char *)pg + parameter->member);
}

static void parameters_split_nodes(struct instance *pg)
{
    pg->node_count = 0;
    for (char *rest = TEXT(pg, "%s", pg->node_list), *entry; (entry = strsep(&rest, " ")) != NULL;) {
        if (*entry == '\0' || pg->node_count == INSTANCE_NODES_MAX)
            continue;

        const char *name = strsep(&entry, "=");

        pg->nodes[pg->node_count++] = (struct instance_node){name, entry != NULL ? entry : name};
    }
}

void parameters_read(struct instance *pg, parameter_source *source, const void *context)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++) {
        const char *value = source(pg, context, parameters[i].name);

        if (value == NULL || *value == '\0')
            value = parameters[i].fallback;
        *parameter_member(pg, &parameters[i]) = value != NULL ? TEXT(pg, "%s", value) : "";
    }
    for (size_t length = strlen(pg->pgdata); length > 1 && pg->pgdata[length - 1] == '/';)
        pg->pgdata = hf_arena_strndup(pg->arena, pg->pgdata, --length);
    if (*pg->config == '\0')
        pg->config = instance_path(pg, "postgresql.conf");
    if (*pg->logfile == '\0')
        pg->logfile = TEXT(pg, "/var/log/postgresql/holdfast-%s.log", pg->id);
    hf_duration_ms(pg->replication_timeout, HF_BARE_SECONDS, &pg->replication_timeout_ms);
    hf_parse_bool(pg->strict, &pg->is_strict);
    parameters_split_nodes(pg);
    instance_assume_user(pg);
}

const char *parameters_text(const struct instance *pg)
{
    struct hf_buf text = {0};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++)
        database_answer_put(&text, parameters[i].name, "%s", *parameter_member(pg, &parameters[i]));
    return instance_keep(pg, hf_buf_take(&text));
}

const char *parameters_from_text(const struct instance *pg, const void *context, const char *name)
{
    return instance_keep(pg, database_answer_get(context, name));
}

/* --- validation: the values become part of command lines, SQL statements and configuration files --- */

static bool consists_of(const char *text, const char *characters)
{
    return text[strspn(text, characters)] == '\0';
}

static struct hf_error *validate_nodes(const struct instance *pg)
{
    if (!consists_of(pg->node_list, NAME_CHARACTERS ":= "))
        return hf_error_new(HF_USAGE, "nodes must be a list of NODE or NODE=ADDRESS, separated by spaces");
    for (const struct instance_node *node = pg->nodes; node < pg->nodes + pg->node_count; node++) {
        if (*node->name == '\0' || *node->host == '\0' || strchr(node->host, '=') != NULL)
            return hf_error_new(HF_USAGE, "'%s=%s' in nodes is neither NODE nor NODE=ADDRESS", node->name,
                                node->host);
        if (strlen(node->name) > LONGEST_NAME)
            return hf_error_new(
                HF_USAGE, "PostgreSQL limits the name of a standby to %d characters, and '%s' is longer",
                LONGEST_NAME, node->name);
        if (instance_find_node(pg, node->name) != node)
            return hf_error_new(HF_USAGE, "nodes lists %s twice", node->name);
    }
    return pg->node_count > 0 ? NULL : hf_error_new(HF_USAGE, "the parameter nodes is missing");
}

static struct hf_error *validate_conninfo(const struct instance *pg, const char *name, const char *value)
{
    if (strstr(TEXT(pg, " %s", value), " password") != NULL || strstr(value, ";password") != NULL)
        return hf_error_new(HF_USAGE, "%s must not contain a password\nhint: put it in ~%s/.pgpass", name,
                            pg->user);
    if (strpbrk(value, "'\\\t") != NULL || !hf_utf8_is_valid(value, HF_CHARS_LINE))
        return hf_error_new(HF_USAGE, "%s must be one line without quotes or backslashes", name);
    return NULL;
}

static bool is_size(const char *text)
{
    const char *unit = text + strspn(text, DIGITS);

    return *text >= '1' && *text <= '9' && (same(unit, "MB") || same(unit, "GB") || same(unit, "TB"));
}

struct hf_error *parameters_validate(const struct instance *pg)
{
    const char *const paths[] = {pg->pgdata, pg->config, pg->logfile, *pg->bindir != '\0' ? pg->bindir : "/"};
    long port = consists_of(pg->port, DIGITS) ? strtol(pg->port, NULL, 10) : 0;
    struct hf_error *error;

    if (*pg->pgdata == '\0')
        return hf_error_new(HF_USAGE, "the parameter pgdata is missing");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(paths); i++)
        if (*paths[i] != '/' || !consists_of(paths[i], NAME_CHARACTERS "/@+"))
            return hf_error_new(
                HF_USAGE, "'%s' must be an absolute path without spaces or special characters", paths[i]);
    if (port < 1 || port > UINT16_MAX)
        return hf_error_new(HF_USAGE, "port must be a number from 1 to 65535, not '%s'", pg->port);
    if (same(pg->user, "root") || !consists_of(pg->user, NAME_CHARACTERS))
        return hf_error_new(HF_USAGE, "PostgreSQL cannot run as the user '%s'", pg->user);
    if (same(pg->replication_user, pg->user) || strlen(pg->replication_user) > LONGEST_NAME ||
        !consists_of(pg->replication_user, LOWER_CASE DIGITS "_"))
        return hf_error_new(HF_USAGE, "replication_user must differ from user, and consist of lower-case "
                                      "letters, digits and underscores");
    if (pg->replication_timeout_ms < 1000 || pg->replication_timeout_ms > 3600000)
        return hf_error_new(HF_USAGE, "replication_timeout must be a duration from 1s to 1h, not '%s'",
                            pg->replication_timeout);
    if (!is_size(pg->wal_keep_size))
        return hf_error_new(HF_USAGE, "wal_keep_size must be a size such as 500MB or 2GB, not '%s'",
                            pg->wal_keep_size);
    if (!hf_parse_bool(pg->strict, &(bool){false}))
        return hf_error_new(HF_USAGE, "strict must be true or false, not '%s'", pg->strict);
    error = validate_conninfo(pg, "conninfo", pg->conninfo);
    if (error == NULL)
        error = validate_conninfo(pg, "pgbouncer", pg->pgbouncer);
    return error != NULL ? error : validate_nodes(pg);
}

void parameters_write_meta_data(struct hf_buf *xml)
{
    hf_buf_puts(xml, "<?xml version=\"1.0\"?>\n"
                     "<resource-agent name=\"postgres\" version=\"2.0\">\n"
                     "  <version>1.1</version>\n"
                     "  <longdesc lang=\"en\">\n"
                     "Runs PostgreSQL 14 or later as a promotable clone, with one synchronous standby.\n"
                     "A node is promoted only if it can prove that it has every acknowledged commit.\n"
                     "This command creates the resource:\n\n"
                     "  holdfast configure postgres 192.0.2.10/24\n"
                     "  </longdesc>\n"
                     "  <shortdesc lang=\"en\">PostgreSQL with a synchronous standby</shortdesc>\n"
                     "  <parameters>\n");
    for (const struct parameter *at = parameters; at < parameters + HF_ARRAY_LENGTH(parameters); at++) {
        hf_buf_printf(xml,
                      "    <parameter name=\"%s\"%s>\n"
                      "      <longdesc lang=\"en\">%s</longdesc>\n"
                      "      <shortdesc lang=\"en\">%s</shortdesc>\n"
                      "      <content type=\"%s\"",
                      at->name, at->attributes, at->description, at->title, at->type);
        if (at->fallback != NULL)
            hf_buf_printf(xml, " default=\"%s\"", at->fallback);
        hf_buf_puts(xml, "/>\n    </parameter>\n");
    }
    hf_buf_puts(
        xml,
        "  </parameters>\n"
        "  <actions>\n"
        "    <action name=\"start\" timeout=\"60s\"/>\n"
        "    <action name=\"stop\" timeout=\"60s\"/>\n"
        "    <action name=\"promote\" timeout=\"300s\"/>\n"
        "    <action name=\"demote\" timeout=\"60s\"/>\n"
        "    <action name=\"monitor\" timeout=\"20s\" interval=\"1s\" depth=\"0\" role=\"Promoted\"/>\n"
        "    <action name=\"monitor\" timeout=\"20s\" interval=\"2s\" depth=\"0\" role=\"Unpromoted\"/>\n"
        "    <action name=\"reload-agent\" timeout=\"20s\"/>\n"
        "    <action name=\"validate-all\" timeout=\"20s\"/>\n"
        "    <action name=\"meta-data\" timeout=\"5s\"/>\n"
        "  </actions>\n"
        "</resource-agent>\n");
}
