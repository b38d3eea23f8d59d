/* shadow.c - crm_shadow: copies of the CIB to try changes on, in files where crmsh looks for them. */
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/pacemaker/api.h"
#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/shadow_path.h"
#include "cli/pacemaker/tools/commit.h"
#include "cli/pacemaker/tools/patch.h"

struct shadow {
    int command;
    const char *name, *path, *schema;
    bool force, batch;
};

/* /var/lib/pacemaker does not exist unless Pacemaker's packages are installed. */
static struct hf_error *create_directories(const char *file)
{
    for (const char *slash = strchr(file + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        HF_CLEANUP(hf_freep) char *directory = hf_strndup(file, (size_t)(slash - file));

        if (mkdir(directory, 0750) != 0 && errno != EEXIST)
            return hf_error_errno(errno, "cannot create %s", directory);
    }
    return NULL;
}

/* A user at a terminal expects the next commands to change the shadow CIB, so they get a new shell. A script
 * must not stop at a prompt. Its commands, unlike typed ones, do not lead a process group. */
static int start_using(struct tool *tool, const struct shadow *shadow)
{
    const char *shell = getenv("SHELL");

    if (shadow->batch || shell == NULL || !isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO) ||
        getpgrp() != getpid()) {
        if (shadow->command != 's')
            printf("A new shadow instance was created. To begin using it, enter this into your shell:\n\t");
        printf("export CIB_shadow=%s\n", shadow->name);
        return COMPAT_OK;
    }
    printf(
        "Starting a shell in which Pacemaker's commands use the shadow CIB '%s'. Type 'exit' to leave it.\n",
        shadow->name);
    fflush(stdout);
    hf_control_close(HF_STEAL(tool->session.control));
    unsetenv("CIB_file");
    setenv("CIB_shadow", shadow->name, 1);
    execl(shell, shell, NULL);
    return tool_fail(tool, COMPAT_ERROR, "cannot run %s: %s", shell, strerror(errno));
}

static int create(struct tool *tool, const struct shadow *shadow)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = shadow->command == 'e' ? cib_file_empty(shadow->schema) : NULL;
    int code = cib != NULL ? COMPAT_OK : tool_read_cib(tool, &cib);

    if (code == COMPAT_OK)
        code = tool_end(tool, create_directories(shadow->path));
    if (code == COMPAT_OK)
        code = tool_end(tool, cib_file_write(shadow->path, xmlDocGetRootElement(cib)));
    if (code != COMPAT_OK || (tool->shadow != NULL && strcmp(tool->shadow, shadow->name) == 0))
        return code;
    return start_using(tool, shadow);
}

static int commit(struct tool *tool, const char *path)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = NULL;
    struct hf_error *error = tool_read_xml(NULL, path, &copy);
    const struct edit edit = {.command = EDIT_REPLACE,
                              .input = hf_xml_child(xmlDocGetRootElement(copy), "configuration")};

    if (error != NULL)
        return tool_end(tool, error);
    return edit.input == NULL ? tool_fail(tool, COMPAT_CONFIG, "%s has no <configuration>", path)
                              : commit_edit(tool, &edit);
}

static int show(struct tool *tool, const char *path, bool difference)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *live = NULL, *copy = NULL, *diff = NULL;
    int code = tool_end(tool, tool_read_xml(NULL, path, &copy));

    if (code == COMPAT_OK && difference)
        code = tool_read_cib(tool, &live);
    if (code != COMPAT_OK)
        return code;
    if (difference) {
        diff = patch_between(xmlDocGetRootElement(live), xmlDocGetRootElement(copy), true);
        if (diff == NULL)
            return COMPAT_OK;
    }
    tool_print_xml(difference ? diff : copy);
    return difference ? COMPAT_ERROR : COMPAT_OK;
}

static int run_editor(const struct tool *tool, const char *path)
{
    const char *editor = getenv("EDITOR");

    if (editor == NULL)
        return tool_fail(tool, COMPAT_ERROR, "no editor specified\nhint: set EDITOR");
    execlp(editor, editor, path, NULL);
    return tool_fail(tool, COMPAT_ERROR, "cannot run %s: %s", editor, strerror(errno));
}

static int perform(struct tool *tool, const struct shadow *shadow)
{
    const char *name = shadow->name, *path = shadow->path;
    bool there = access(path, F_OK) == 0;

    if (*name == '\0' || strchr(name, '/') != NULL)
        return tool_fail(tool, COMPAT_USAGE, "invalid shadow CIB name '%s'", name);
    if (strchr("ce", shadow->command) != NULL && there && !shadow->force)
        return tool_fail(tool, COMPAT_CANNOT_CREATE,
                         "shadow CIB '%s' already exists\nhint: add --force to overwrite it", name);
    if (strchr("ceDwF", shadow->command) == NULL && !there)
        return tool_fail(tool, COMPAT_NO_SUCH, "there is no shadow CIB '%s'", name);
    switch (shadow->command) {
    case 'C':
        return commit(tool, path);
    case 'D':
        return unlink(path) == 0 || errno == ENOENT
                   ? COMPAT_OK
                   : tool_fail(tool, COMPAT_ERROR, "cannot remove %s: %s", path, strerror(errno));
    case 's':
        return start_using(tool, shadow);
    case 'w':
    case 'F':
        puts(shadow->command == 'w' ? name : path);
        return COMPAT_OK;
    case 'E':
        return run_editor(tool, path);
    case 'd':
    case 'p':
        return show(tool, path, shadow->command == 'd');
    default:
        return create(tool, shadow);
    }
}

int tool_shadow(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"which", no_argument, NULL, 'w'},        {"display", no_argument, NULL, 'p'},
        {"diff", no_argument, NULL, 'd'},         {"file", no_argument, NULL, 'F'},
        {"create", required_argument, NULL, 'c'}, {"create-empty", required_argument, NULL, 'e'},
        {"commit", required_argument, NULL, 'C'}, {"delete", required_argument, NULL, 'D'},
        {"reset", required_argument, NULL, 'r'},  {"switch", required_argument, NULL, 's'},
        {"edit", no_argument, NULL, 'E'},         {"validate-with", required_argument, NULL, 'v'},
        {"force", no_argument, NULL, 'f'},        {"batch", no_argument, NULL, 'b'},
        {"verbose", no_argument, NULL, 'V'},      {NULL, 0, NULL, 0},
    };
    struct shadow shadow = {.name = tool->shadow};
    HF_CLEANUP(hf_freep) char *path = NULL;
    int option;

    if (api_help(tool->name, argc, argv, known))
        return COMPAT_OK;
    while ((option = getopt_long(argc, argv, "wpdFEc:e:C:D:r:s:v:fbV", known, NULL)) != -1) {
        if (option == '?')
            return tool_bad_option(tool);
        shadow.force = shadow.force || option == 'f';
        shadow.batch = shadow.batch || option == 'b';
        if (option == 'v')
            shadow.schema = optarg;
        if (strchr("vfbV", option) != NULL)
            continue;
        shadow.command = option;
        if (optarg != NULL)
            shadow.name = optarg;
    }
    if (shadow.command == 0)
        return tool_fail(tool, COMPAT_USAGE,
                         "no command specified\nhint: use --create, --commit, --delete, --reset or --diff");
    if (shadow.name == NULL)
        return tool_fail(tool, COMPAT_NO_SUCH,
                         "no shadow CIB is in use\nhint: set CIB_shadow to the name of a shadow CIB");
    if (tool->shadow != NULL) /* here the session stands for the live CIB */
        tool->session.file = NULL;
    path = shadow_path(shadow.name);
    shadow.path = path;
    return perform(tool, &shadow);
}
