/* cibadmin.c - the command line of cibadmin. Valid queries are answered earlier, in cli/pacemaker/query.c. */
#include <getopt.h>
#include <string.h>

#include "cli/pacemaker/api.h"
#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/scope.h"
#include "cli/pacemaker/tools/commit.h"
#include "daemon/cib/schema-upgrade.h"

enum { OPTION_SCORE = 1 };

struct cibadmin {
    int command;
    struct edit edit;
    const char *text, *file, *schema, *user, *timeout;
    bool force;
};

/* The timeout does not cover reading the input, and must not interrupt the writing of a file. */
static int commit_in_time(struct tool *tool, const struct edit *edit, const char *timeout)
{
    int code;

    api_set_timeout(tool->session.file == NULL ? timeout : NULL);
    code = commit_edit(tool, edit);
    api_set_timeout(NULL);
    return code;
}

static int edit_with_input(struct tool *tool, const struct cibadmin *admin)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *input = NULL;
    struct hf_error *error = tool_read_xml(admin->text, admin->file, &input);
    xmlNode *root = xmlDocGetRootElement(input);
    struct edit edit = admin->edit;

    if (error != NULL)
        return tool_end_with(tool, hf_error_kind(error) == HF_USAGE ? COMPAT_USAGE : COMPAT_CONFIG, error);
    edit.input = root;
    if (hf_xml_is(root, "cib")) {
        HF_CLEANUP(hf_buf_free) struct hf_buf upgraded = {0};

        cib_schema_upgrade(root, &upgraded);
        session_tell_upgraded(hf_buf_text(&upgraded));
        edit.input = scope_find(root, edit.scope);
    }
    if (edit.input == NULL)
        return tool_fail(tool, COMPAT_USAGE, "the input has no section '%s'", edit.scope);
    return commit_in_time(tool, &edit, admin->timeout);
}

static int perform(struct tool *tool, struct cibadmin *admin)
{
    const char *scope = admin->edit.scope;

    if (admin->command == 'a') {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = cib_file_empty(admin->schema);

        hf_xml_set(xmlDocGetRootElement(cib), "epoch", "1");
        tool_print_xml(cib);
        return COMPAT_OK;
    }
    if (admin->user != NULL)
        return tool_fail(tool, COMPAT_USAGE,
                         "--user is only supported for queries\nhint: run the command as that user");
    if (!admin->force && strchr("dE", admin->command) != NULL)
        return tool_fail(tool, COMPAT_UNSAFE,
                         "this command can destroy the configuration\nhint: add --force to confirm");
    if (admin->command == 'E' && (scope != NULL || admin->edit.path != NULL))
        return tool_fail(
            tool, COMPAT_USAGE,
            "--erase cannot be limited to a part of the CIB\nhint: use --replace or --delete-all");
    admin->edit.command = (enum edit_command)admin->command;
    if (strchr("BEu", admin->command) != NULL ||
        (strchr("Dd", admin->command) != NULL && admin->edit.path != NULL))
        return commit_in_time(tool, &admin->edit, admin->timeout);
    return edit_with_input(tool, admin);
}

static const struct option known[] = {
    {"query", no_argument, NULL, 'Q'},          {"bump", no_argument, NULL, 'B'},
    {"upgrade", no_argument, NULL, 'u'},        {"erase", no_argument, NULL, 'E'},
    {"create", no_argument, NULL, 'C'},         {"modify", no_argument, NULL, 'M'},
    {"patch", no_argument, NULL, 'P'},          {"replace", no_argument, NULL, 'R'},
    {"delete", no_argument, NULL, 'D'},         {"delete-all", no_argument, NULL, 'd'},
    {"empty", optional_argument, NULL, 'a'},    {"force", no_argument, NULL, 'f'},
    {"timeout", required_argument, NULL, 't'},  {"sync-call", no_argument, NULL, 's'},
    {"local", no_argument, NULL, 'l'},          {"allow-create", no_argument, NULL, 'c'},
    {"xml-text", required_argument, NULL, 'X'}, {"xml-file", required_argument, NULL, 'x'},
    {"xml-pipe", no_argument, NULL, 'p'},       {"scope", required_argument, NULL, 'o'},
    {"obj_type", required_argument, NULL, 'o'}, {"xpath", required_argument, NULL, 'A'},
    {"no-children", no_argument, NULL, 'n'},    {"node-path", no_argument, NULL, 'e'},
    {"user", required_argument, NULL, 'U'},     {"score", no_argument, NULL, OPTION_SCORE},
    {"verbose", no_argument, NULL, 'V'},        {NULL, 0, NULL, 0},
};

static void take_option(struct cibadmin *admin, int option)
{
    if (strchr("QBuECMPRDda", option) != NULL)
        admin->command = option;
    admin->edit.may_create = admin->edit.may_create || option == 'c';
    admin->force = admin->force || option == 'f';
    if (option == 'X')
        admin->text = optarg;
    else if (option == 'x')
        admin->file = optarg;
    else if (option == 'p')
        admin->file = "-";
    else if (option == 'o')
        admin->edit.scope = optarg;
    else if (option == 'A')
        admin->edit.path = optarg;
    else if (option == 'a')
        admin->schema = optarg;
    else if (option == 'U')
        admin->user = optarg;
    else if (option == 't')
        admin->timeout = optarg;
}

int tool_cibadmin(struct tool *tool, int argc, char **argv)
{
    struct cibadmin admin = {0};
    int option;

    if (api_help(tool->name, argc, argv, known))
        return COMPAT_OK;
    while ((option = getopt_long(argc, argv, "QBuECMPRDdaft:slcX:x:po:A:neU:V", known, NULL)) != -1) {
        if (option == '?')
            return tool_bad_option(tool);
        take_option(&admin, option);
    }
    if (admin.command == 'a' && optind < argc)
        admin.schema = argv[optind++];
    if (optind < argc || admin.command == 'Q')
        return tool_bad_option(tool);
    if (admin.command == 0)
        return tool_fail(
            tool, COMPAT_USAGE,
            "no command specified\nhint: use --query, --create, --modify, --patch, --replace or --delete");
    return perform(tool, &admin);
}
