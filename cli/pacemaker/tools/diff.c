/* diff.c - crm_diff: the difference of two CIBs as a patch, and a patch applied to one. */
#include <getopt.h>
#include <stdio.h>

#include "cli/pacemaker/api.h"
#include "cli/pacemaker/tools/patch.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/xml.h"

struct source {
    const char *text, *file;
};

static void copy_version(const xmlNode *from, xmlNode *to)
{
    static const char *const numbers[] = {"admin_epoch", "epoch", "num_updates"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(numbers); i++)
        hf_xml_set(to, numbers[i], hf_xml_get(from, numbers[i]));
}

static int compare(struct tool *tool, xmlDoc *before, const struct source *newer, bool versions)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *after = NULL, *diff = NULL;
    struct hf_error *error = tool_read_xml(newer->text, newer->file, &after);

    if (error != NULL)
        return tool_end_with(tool, COMPAT_BAD_DATA, error);
    if (!versions)
        copy_version(xmlDocGetRootElement(before), xmlDocGetRootElement(after));
    diff = patch_between(xmlDocGetRootElement(before), xmlDocGetRootElement(after), versions);
    if (diff == NULL)
        return COMPAT_OK;
    tool_print_xml(diff);
    return COMPAT_ERROR; /* as diff(1): they differ */
}

static int apply(struct tool *tool, xmlDoc *before, const char *patch)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *diff = NULL;
    struct hf_error *error = tool_read_xml(NULL, patch, &diff);

    if (error != NULL)
        return tool_end_with(tool, COMPAT_BAD_DATA, error);
    error = patch_apply(before, xmlDocGetRootElement(diff));
    if (error == NULL)
        tool_print_xml(before);
    return tool_end_with(tool, COMPAT_ERROR, error);
}

int tool_diff(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"original", required_argument, NULL, 'o'}, {"original-string", required_argument, NULL, 'O'},
        {"new", required_argument, NULL, 'n'},      {"new-string", required_argument, NULL, 'N'},
        {"patch", required_argument, NULL, 'p'},    {"cib", no_argument, NULL, 'c'},
        {"stdin", no_argument, NULL, 's'},          {"no-version", no_argument, NULL, 'u'},
        {"verbose", no_argument, NULL, 'V'},        {NULL, 0, NULL, 0},
    };
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL;
    struct source older = {0}, newer = {0};
    const char *patch = NULL;
    bool versions = true;
    struct hf_error *error;
    int option;

    if (api_help(tool->name, argc, argv, known))
        return COMPAT_OK;
    while ((option = getopt_long(argc, argv, "o:O:n:N:p:csuV", known, NULL)) != -1)
        switch (option) {
        case 'o':
            older.file = optarg;
            break;
        case 'O':
            older.text = optarg;
            break;
        case 'n':
            newer.file = optarg;
            break;
        case 'N':
            newer.text = optarg;
            break;
        case 's':
            newer.file = "-";
            break;
        case 'p':
            patch = optarg;
            break;
        case 'u':
            versions = false;
            break;
        case '?':
            return tool_bad_option(tool);
        default:
            break;
        }
    error = tool_read_xml(older.text, older.file, &before);
    if (error != NULL)
        return tool_end_with(tool, COMPAT_BAD_DATA, error);
    return patch != NULL ? apply(tool, before, patch) : compare(tool, before, &newer, versions);
}
