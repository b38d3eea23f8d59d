/* shadow.c - crm_shadow: copies of the CIB to try changes on, in files where crmsh looks for them. */
#include <errno.h>
#include <getopt.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/pacemaker/tools/patch.h"
#include "cli/pacemaker/shadow_path.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/xml.h"

#define EMPTY                                                                                                \
    "<cib admin_epoch=\"0\" epoch=\"0\" num_updates=\"0\" "                                                  \
    "validate-with=\"pacemaker-3.9\"><configuration><crm_config/>"                                           \
    "<nodes/><resources/><constraints/></configuration><status/></cib>"

static struct hf_error *write_copy(const char *path, const xmlDoc *cib)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(xmlDocGetRootElement(cib), true), *copy = hf_strdup(path);

    if (mkdir(dirname(copy), 0750) != 0 && errno != EEXIST && errno != ENOENT)
        return hf_error_errno(errno, "cannot create the directory for %s", path);
    return session_write_text(path, text);
}

/* Reads the live CIB, ignoring CIB_shadow. */
static struct hf_error *read_live(struct tool *tool, xmlDoc **cib)
{
    if (tool->shadow != NULL)
        tool->session.file = NULL;
    return session_fresh(&tool->session, cib);
}

static int create(struct tool *tool, const char *name, const char *path, bool empty)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error =
        empty ? hf_xml_parse(EMPTY, strlen(EMPTY), "an empty CIB", &cib) : read_live(tool, &cib);

    if (error == NULL)
        error = write_copy(path, cib);
    if (error == NULL)
        printf("A new shadow instance was created. To begin using it, enter this into your shell:\n"
               "\texport CIB_shadow=%s\n",
               name);
    return tool_end(tool, error);
}

static int commit(struct tool *tool, const char *path)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *live = NULL, *copy = NULL;
    struct hf_error *error = tool_read_xml(NULL, path, &copy);

    if (error == NULL)
        error = read_live(tool, &live);
    if (error == NULL)
        error = session_change_step(&tool->session, hf_xml_child(xmlDocGetRootElement(live), "configuration"),
                                    hf_xml_child(xmlDocGetRootElement(copy), "configuration"), NULL);
    return tool_end(tool, error);
}

static int show(struct tool *tool, const char *path, bool difference)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *live = NULL, *copy = NULL, *diff = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = tool_read_xml(NULL, path, &copy);

    if (error == NULL && difference)
        error = read_live(tool, &live);
    if (error != NULL)
        return tool_end(tool, error);
    if (difference) {
        diff = patch_between(xmlDocGetRootElement(live), xmlDocGetRootElement(copy), true);
        if (diff == NULL)
            return TOOL_OK;
    }
    text = hf_xml_text(xmlDocGetRootElement(difference ? diff : copy), true);
    hf_print_data("%s\n", text);
    return difference ? TOOL_ERROR : TOOL_OK;
}

static int perform(struct tool *tool, int command, const char *name, bool force)
{
    HF_CLEANUP(hf_freep) char *path = shadow_path(name);
    bool there = access(path, F_OK) == 0;

    if (*name == '\0' || strchr(name, '/') != NULL)
        return tool_fail(tool, TOOL_USAGE, "invalid shadow CIB name '%s'", name);
    if (strchr("ce", command) != NULL && there && !force)
        return tool_fail(tool, TOOL_EXISTS,
                         "A shadow instance '%s' already exists. To overwrite it use --force", name);
    if (strchr("ce", command) == NULL && !there)
        return tool_fail(tool, TOOL_NO_SUCH, "there is no shadow CIB '%s'", name);
    switch (command) {
    case 'C':
        return commit(tool, path);
    case 'D':
        return unlink(path) == 0 ? TOOL_OK
                                 : tool_fail(tool, TOOL_ERROR, "cannot remove %s: %s", path, strerror(errno));
    case 's':
        printf("export CIB_shadow=%s\n", name);
        return TOOL_OK;
    case 'w':
        puts(name);
        return TOOL_OK;
    case 'F':
        puts(path);
        return TOOL_OK;
    case 'd':
    case 'p':
        return show(tool, path, command == 'd');
    default:
        return create(tool, name, path, command == 'e');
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
        {"force", no_argument, NULL, 'f'},        {"batch", no_argument, NULL, 'b'},
        {"verbose", no_argument, NULL, 'V'},      {NULL, 0, NULL, 0},
    };
    const char *name = tool->shadow;
    int option, command = 0;
    bool force = false;

    while ((option = getopt_long(argc, argv, "wpdFc:e:C:D:r:s:fbV", known, NULL)) != -1) {
        if (option == '?')
            return TOOL_USAGE;
        force = force || option == 'f' || option == 'r';
        if (strchr("fbV", option) != NULL)
            continue;
        command = option;
        if (optarg != NULL)
            name = optarg;
    }
    if (command == 0)
        return tool_fail(tool, TOOL_USAGE,
                         "expected one of --create, --commit, --delete, --reset, --diff NAME");
    if (name == NULL)
        return tool_fail(tool, TOOL_NO_SUCH,
                         "no shadow CIB is in use\nhint: set CIB_shadow to the name of a shadow CIB");
    return perform(tool, command, name, force);
}
