/* machine.c - see machine.h. */
#include "agents/postgres/machine.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <unistd.h>

#include "agents/postgres/copy.h"
#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/parameters.h"
#include "agents/postgres/server.h"
#include "agents/postgres/values.h"

enum { OLDEST_VERSION = 14 };

struct hf_error *machine_check(const struct instance *pg)
{
    static const char *const programs[] = {"postgres", "pg_basebackup", "pg_controldata", "pg_rewind"};
    int version = instance_version(pg);

    if (instance_find_node(pg, pg->node) == NULL)
        return hf_error_new(HF_USAGE, "%s is not in nodes\nhint: add it, or ban the clone from this node",
                            pg->node);
    if (!pg->has_account)
        return hf_error_new(HF_REFUSED, "the user %s does not exist\nhint: install PostgreSQL", pg->user);
    if (version != 0 && version < OLDEST_VERSION)
        return hf_error_new(HF_REFUSED, "%s is older than PostgreSQL %d", pg->pgdata, OLDEST_VERSION);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(programs); i++)
        if (!files_exist(instance_program(pg, programs[i])))
            return hf_error_new(HF_REFUSED, "%s is missing\nhint: install PostgreSQL, or set bindir",
                                instance_program(pg, programs[i]));
    if (data_is_database(copy_inspect(pg).kind) && !files_exist(pg->config))
        return hf_error_new(HF_USAGE, "%s does not exist\nhint: set the parameter config", pg->config);
    return NULL;
}

/* A missing directory is created at the start. */
static bool machine_can_log(const struct instance *pg)
{
    const char *path = files_exist(pg->logfile) ? pg->logfile : files_parent(pg, pg->logfile);

    return !files_exist(TEXT(pg, "%s/.", pg->logfile)) &&
           (faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0 || errno == ENOENT);
}

struct hf_error *machine_check_port(const struct instance *pg)
{
    const struct instance_node *node = instance_find_node(pg, pg->node);
    const struct addrinfo hints = {.ai_family =
                                       node != NULL && strchr(node->host, ':') != NULL ? AF_INET6 : AF_INET,
                                   .ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_PASSIVE | AI_NUMERICSERV};
    struct hf_error *error = NULL;
    struct addrinfo *any;
    int fd;

    if (getaddrinfo(NULL, pg->port, &hints, &any) != 0)
        return hf_error_new(HF_REFUSED, "%s is not a port", pg->port);
    fd = socket(any->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        error = hf_error_errno(errno, "cannot create a socket");
    } else {
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
        if (bind(fd, any->ai_addr, any->ai_addrlen) != 0)
            error = hf_error_errno(errno, "cannot listen on port %s", pg->port);
        close(fd);
    }
    freeaddrinfo(any);
    return error;
}

static struct hf_error *machine_check_version(const struct instance *pg)
{
    int version = instance_version(pg);

    if (instance_installed_version(pg, version) == version)
        return NULL;
    return hf_error_new(HF_REFUSED, "%s is not PostgreSQL %d\nhint: install that version, or set bindir",
                        instance_program(pg, "postgres"), version);
}

struct hf_error *machine_review(struct instance *pg, const char *given, struct hf_buf *answer)
{
    const char *running = note_get(pg, NOTE_PARAMETERS),
               *pgdata = parameters_from_text(pg, running, "pgdata");
    struct hf_error *error;

    if (pgdata == NULL || !note_exists(pg, NOTE_DIRECTORY))
        return instance_version(pg) != 0 ? machine_check_version(pg) : NULL;
    if (!same(pgdata, pg->pgdata))
        return hf_error_new(HF_REFUSED,
                            "PostgreSQL is running in %s\nhint: stop the resource before you change pgdata",
                            pgdata);
    error = machine_check(pg);
    if (error != NULL)
        return error;
    if (instance_version(pg) == 0)
        return hf_error_new(HF_REFUSED, "the user %s cannot read %s", pg->user, pgdata);
    error = machine_check_version(pg);
    if (error != NULL)
        return error;
    if (!machine_can_log(pg))
        return hf_error_new(HF_REFUSED, "the user %s cannot write to %s", pg->user, pg->logfile);
    if (!same(parameters_from_text(pg, running, "port"), pg->port))
        error = machine_check_port(pg);
    return error != NULL ? error : values_check_files(pg);
}
