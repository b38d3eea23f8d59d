/* cmd_tools.c - `holdfast tools': puts the Pacemaker-compatible commands on the users' PATH.
 *
 * They are symbolic links into the directory that agents use. Pacemaker's own programs are never overwritten
 * or shadowed. */
#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/commands/tools_unit.h"
#include "cli/shell/command.h"

#define TOOLS HF_LIBEXECDIR "/compat"
#define USUAL "/usr/sbin"

/* pcs runs Pacemaker's daemons by their full path, which depends on the distribution. */
static const char *const daemon_directories[] = {"/usr/lib/pacemaker", "/usr/libexec/pacemaker"};

enum place { PLACE_OURS, PLACE_FREE, PLACE_TAKEN };

static int is_tool(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strncmp(entry->d_name, "holdfast-", 9) != 0;
}

/* Checks whether the name in this directory is free, one of our links, or another file. */
static enum place look(const char *folder, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", folder, name);
    char target[sizeof(TOOLS) + 1] = "";

    if (access(path, F_OK) != 0 && readlink(path, target, 1) < 0)
        return PLACE_FREE;
    return readlink(path, target, sizeof(target) - 1) > 0 && strncmp(target, TOOLS "/", sizeof(TOOLS)) == 0
               ? PLACE_OURS
               : PLACE_TAKEN;
}

/* Returns the directory of another program with this name, or NULL. The caller frees the result. */
static char *folder_of_another(const char *folder, const char *name)
{
    const char *path = getenv("PATH");
    HF_CLEANUP(hf_freep) char *folders = hf_asprintf("%s:%s", folder, path == NULL ? "" : path);
    char *rest = folders, *each;

    while ((each = strsep(&rest, ":")) != NULL)
        if (*each != '\0' && strcmp(each, TOOLS) != 0 && look(each, name) == PLACE_TAKEN)
            return hf_strdup(each);
    return NULL;
}

static struct hf_error *put(const char *folder, const char *name)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", folder, name);
    HF_CLEANUP(hf_freep) char *target = hf_asprintf(TOOLS "/%s", name);

    if (look(folder, name) == PLACE_OURS || symlink(target, path) == 0)
        return NULL;
    return hf_error_errno(errno, "cannot create %s", path);
}

/* attrd_updater is kept, because agents call it by its full path and each boot recreates it. */
static struct hf_error *take(const char *folder, const char *name, bool *taken)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/%s", folder, name);

    *taken = look(folder, name) == PLACE_OURS &&
             (strcmp(folder, USUAL) != 0 || strcmp(name, "attrd_updater") != 0);
    return !*taken || unlink(path) == 0 ? NULL : hf_error_errno(errno, "cannot remove %s", path);
}

static struct hf_error *link_daemon(const char *name)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(daemon_directories); i++)
        if (look(daemon_directories[i], name) == PLACE_TAKEN)
            return NULL;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(daemon_directories) && error == NULL; i++) {
        mkdir(daemon_directories[i], 0755);
        error = put(daemon_directories[i], name);
    }
    return error;
}

static struct hf_error *unlink_daemon(const char *name)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(daemon_directories) && error == NULL; i++) {
        bool taken;

        error = take(daemon_directories[i], name, &taken);
        if (taken)
            rmdir(daemon_directories[i]); /* succeeds after the last link */
    }
    return error;
}

/* Installs or removes what pcs and crmsh expect outside PATH. */
static struct hf_error *switch_system(struct session *session, bool on, char **names)
{
    struct hf_error *error = NULL;
    mode_t before = umask(022);

    for (char **name = names; *name != NULL && error == NULL; name++)
        if (strncmp(*name, "pacemaker-", strlen("pacemaker-")) == 0)
            error = on ? link_daemon(*name) : unlink_daemon(*name);
    if (error == NULL)
        error = on ? tools_unit_install(session->writer) : tools_unit_remove(session->writer);
    umask(before);
    return error;
}

static void write_names(struct session *session, const char *key, const struct hf_buf *names,
                        const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(hf_buf_text(names));
    char *rest = copy, *name;

    hf_write_list(session->writer, key);
    while ((name = strsep(&rest, " ")) != NULL)
        if (*name != '\0')
            hf_write_string(session->writer, NULL, NULL, name);
    hf_write_end(session->writer);
    if (names->length > 0)
        hf_write_line(session->writer, "%s:%s", text, hf_buf_text(names));
}

static struct hf_error *turn_on(struct session *session, const char *folder, char **names, int count)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf placed = {0}, kept = {0};
    struct hf_error *error = NULL;

    for (int i = 0; i < count && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *other = folder_of_another(folder, names[i]);

        if (other != NULL) {
            hf_buf_printf(&kept, " %s/%s", other, names[i]);
            continue;
        }
        error = put(folder, names[i]);
        hf_buf_printf(&placed, " %s", names[i]);
    }
    if (error != NULL)
        return error;
    write_names(session, "on", &placed, "Installed on PATH");
    write_names(session, "kept", &kept,
                "Not replaced (Pacemaker's own commands, which cannot reach this cluster)");
    if (kept.length > 0)
        hf_write_line(session->writer, "To use Holdfast's versions: PATH=%s:$PATH crm status", TOOLS);
    return NULL;
}

static struct hf_error *turn_off(struct session *session, const char *folder, char **names, int count)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf gone = {0};
    struct hf_error *error = NULL;

    for (int i = 0; i < count && error == NULL; i++) {
        bool taken;

        error = take(folder, names[i], &taken);
        if (taken && error == NULL)
            hf_buf_printf(&gone, " %s", names[i]);
    }
    if (error != NULL)
        return error;
    write_names(session, "off", &gone, "Removed");
    if (gone.length == 0)
        hf_write_line(session->writer, "None of the commands was installed.");
    return NULL;
}

struct hf_error *run_tools(struct session *session, int argc, char **argv)
{
    bool on = strcmp(argv[1], "on") == 0;
    const char *folder = argc > 2 ? argv[2] : USUAL;
    struct dirent **found = NULL;
    struct hf_error *error;
    char **names;
    int count;

    count = scandir(TOOLS, &found, is_tool, alphasort);
    if (count < 0)
        return hf_error_errno(errno, "cannot read %s", TOOLS);
    names = hf_calloc((size_t)count + 1, sizeof(*names));
    for (int i = 0; i < count; i++)
        names[i] = found[i]->d_name;
    error = on ? turn_on(session, folder, names, count) : turn_off(session, folder, names, count);
    if (error == NULL && strcmp(folder, USUAL) == 0)
        error = switch_system(session, on, names);
    for (int i = 0; i < count; i++)
        free(found[i]);
    free((void *)found);
    free((void *)names);
    return error;
}
