/* instance.c - see instance.h. */
#include "agents/postgres/instance.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/print.h"
#include "proto/database.h"

enum {
    GROUPS_MAX = 256,
    OLDEST_VERSION = 10,
    NEWEST_VERSION = 40,
    OUTPUT_LIMIT = 64 << 20,
    MESSAGE_TAIL = 400
};

/* A copy of a large database can take days. */
#define PROGRAM_LIMIT_MS INT64_C(2000000000)

struct instance instance_new(const char *id, const char *node)
{
    struct instance pg = {.arena = hf_arena_new(), .timeout_ms = 60000};
    const char *run = getenv("HA_RSCTMP");

    pg.id = hf_arena_strndup(pg.arena, id, strcspn(id, ":"));
    pg.node = TEXT(&pg, "%s", node);
    pg.notes = TEXT(&pg, "%s/holdfast-postgres-%s", run != NULL ? run : "/run/resource-agents", pg.id);
    return pg;
}

void instance_clear(struct instance *pg)
{
    hf_arena_free(pg->arena);
    instance_become_root();
}

/* --- users --- */

uid_t instance_become_root(void)
{
    uid_t former = geteuid();

    if (seteuid(getuid()) != 0)
        abort();
    return former;
}

void instance_restore_user(const uid_t *user)
{
    if (seteuid(*user) != 0)
        abort();
}

/* su and runuser open a PAM session, which would move the server out of the cgroup that the gate covers. */
void instance_assume_user(struct instance *pg)
{
    const struct passwd *entry = getpwnam(pg->user);
    gid_t *groups = hf_arena_alloc(pg->arena, GROUPS_MAX * sizeof(*groups));
    int count = GROUPS_MAX;

    if (entry == NULL)
        return;
    pg->environment[0] = TEXT(pg, "HOME=%s", entry->pw_dir);
    pg->environment[1] = TEXT(pg, "USER=%s", pg->user);
    pg->environment[2] = TEXT(pg, "LOGNAME=%s", pg->user);
    pg->environment[3] = TEXT(pg, "SHELL=%s", entry->pw_shell);
    pg->environment[4] = TEXT(pg, "PATH=/usr/local/bin:/bin:/usr/bin");
    /* A standby gets its name from here, so that a copy of its files does not inherit the name. */
    pg->environment[5] = TEXT(pg, "PGAPPNAME=%s", pg->node);
    setenv("HOME", entry->pw_dir, 1);
    pg->account = (struct hf_child_user){.uid = entry->pw_uid, .gid = entry->pw_gid, .groups = groups};
    pg->account.group_count =
        getgrouplist(pg->user, pg->account.gid, groups, &count) < 0 ? GROUPS_MAX : (size_t)count;
    pg->has_account = setgroups(pg->account.group_count, groups) == 0 && setegid(pg->account.gid) == 0 &&
                      seteuid(pg->account.uid) == 0;
    umask(022);
}

/* --- names and paths --- */

char *instance_keep(const struct instance *pg, char *text)
{
    char *kept = text == NULL ? NULL : hf_arena_strdup(pg->arena, text);

    free(text);
    return kept;
}

const char *instance_reason(const struct instance *pg, struct hf_error *error)
{
    char *line = error == NULL ? NULL : instance_keep(pg, hf_hints_inline(hf_error_text(error), '\n'));

    for (char *at = line; at != NULL && (at = strpbrk(at, "\n\t")) != NULL;)
        *at = ' ';
    hf_error_free(error);
    return line;
}

const char *instance_path(const struct instance *pg, const char *name)
{
    return TEXT(pg, "%s/%s", pg->pgdata, name);
}

int instance_version(const struct instance *pg)
{
    const char *text = files_read(pg, instance_path(pg, "PG_VERSION"));

    return text == NULL ? 0 : (int)strtol(text, NULL, 10);
}

const char *instance_bindir(const struct instance *pg, int version)
{
    if (*pg->bindir != '\0')
        return pg->bindir;
    for (int tried = NEWEST_VERSION; tried >= OLDEST_VERSION; tried--) {
        if (version != 0 && version != tried)
            continue;
        if (files_exist(TEXT(pg, "/usr/pgsql-%d/bin/pg_ctl", tried)))
            return TEXT(pg, "/usr/pgsql-%d/bin", tried);
        if (files_exist(TEXT(pg, "/usr/lib/postgresql/%d/bin/pg_ctl", tried)))
            return TEXT(pg, "/usr/lib/postgresql/%d/bin", tried);
    }
    return "/usr/bin";
}

int instance_installed_version(const struct instance *pg, int wanted)
{
    const char *output = "";

    hf_error_free(
        INSTANCE_RUN(pg, &output, TEXT(pg, "%s/postgres", instance_bindir(pg, wanted)), "--version"));
    return (int)strtol(output + strcspn(output, "0123456789"), NULL, 10);
}

const char *instance_program(const struct instance *pg, const char *name)
{
    return TEXT(pg, "%s/%s", instance_bindir(pg, instance_version(pg)), name);
}

const struct instance_node *instance_find_node(const struct instance *pg, const char *name)
{
    for (size_t i = 0; i < pg->node_count; i++)
        if (same(pg->nodes[i].name, name))
            return &pg->nodes[i];
    return NULL;
}

const struct instance_node *instance_next_peer(const struct instance *pg, const struct instance_node *after)
{
    for (const struct instance_node *node = after == NULL ? pg->nodes : after + 1;
         node < pg->nodes + pg->node_count; node++)
        if (!same(node->name, pg->node))
            return node;
    return NULL;
}

const char *instance_command(const struct instance *pg, const char *verb, const char *argument)
{
    return TEXT(pg, "'holdfast postgres %s%s%s'", verb, argument != NULL ? TEXT(pg, " %s", argument) : "",
                same(pg->id, DATABASE_USUAL_ID) ? "" : TEXT(pg, " id=%s", pg->id));
}

/* --- programs, the log and time --- */

static struct hf_error *instance_failure(const char *program, const struct program_result *result)
{
    const char *text = hf_buf_text(&result->errors), *end = text + result->errors.length, *next;

    if (text == end)
        return hf_error_new(HF_FAILED, "%s exited with status %d", program, result->code);
    end -= end[-1] == '\n';
    while (end - text > MESSAGE_TAIL && (next = memchr(text, '\n', (size_t)(end - text))) != NULL)
        text = next + 1;
    return hf_error_new(HF_FAILED, "%.*s", (int)(end - text), text);
}

struct hf_error *instance_run(const struct instance *pg, const char *const *argv, const char **output)
{
    const struct hf_child_spec spec = {
        .path = argv[0], .argv = (char *const *)argv, .environment = pg->environment, .user = &pg->account};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error;
    AS_ROOT;

    if (!pg->has_account)
        return hf_error_new(HF_FAILED, "the user %s does not exist\nhint: install PostgreSQL", pg->user);
    error = program_run(&spec, PROGRAM_LIMIT_MS, OUTPUT_LIMIT, &result);
    if (output != NULL)
        *output = TEXT(pg, "%s", hf_buf_text(&result.output));
    return error != NULL || result.code == 0 ? error : instance_failure(argv[0], &result);
}

void instance_log(const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_print_message("INFO: %s\n", text);
}

void instance_warn(struct hf_error *error)
{
    if (error != NULL)
        hf_print_message("WARNING: %s\n", hf_error_text(error));
    hf_error_free(error);
}

struct polling polling_begin(int64_t limit_ms)
{
    return (struct polling){.began = hf_monotonic_ms(), .limit_ms = limit_ms};
}

bool polling_next(struct polling *polling)
{
    int64_t elapsed = hf_monotonic_ms() - polling->began;

    if (polling->has_run && elapsed >= polling->limit_ms)
        return false;
    if (polling->has_run)
        hf_sleep_ms(elapsed < 2000 ? 3 + elapsed / 20 : 100);
    polling->has_run = true;
    return true;
}
