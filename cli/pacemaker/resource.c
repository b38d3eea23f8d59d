/* resource.c - the command line of crm_resource; see resource.h. */
#include "cli/pacemaker/resource.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "lib/duration.h"
#include "lib/print.h"

enum {
    OPT_AGENTS = 256, /* holdfast-tools answers these */
    OPT_WAIT,
    OPT_RESTART,
    OPT_DIGESTS,
    OPT_VALIDATE,
    OPT_FORCE_START,
    OPT_FORCE_STOP,
    OPT_FORCE_CHECK,
    OPT_FORCE_PROMOTE,
    OPT_FORCE_DEMOTE,
    OPT_PROMOTED,
    OPT_RECURSIVE,
    OPT_CLASS,
    OPT_PROVIDER,
    OPT_AGENT,
    OPT_OPTION,
    OPT_OUTPUT_AS,
    OPT_OUTPUT_TO,
};

static const char letters[] = "r:LlOoWqwaAYg:p:d:v:BMUeu:mzs:i:CRPn:I:Dt:T:N:H:x:QVf";
static const struct option known[] = {
    {"list", no_argument, NULL, 'L'},
    {"list-raw", no_argument, NULL, 'l'},
    {"list-operations", no_argument, NULL, 'O'},
    {"list-all-operations", no_argument, NULL, 'o'},
    {"list-standards", no_argument, NULL, OPT_AGENTS},
    {"list-ocf-providers", no_argument, NULL, OPT_AGENTS},
    {"list-ocf-alternatives", required_argument, NULL, OPT_AGENTS},
    {"list-agents", required_argument, NULL, OPT_AGENTS},
    {"list-options", required_argument, NULL, OPT_AGENTS},
    {"all", no_argument, NULL, OPT_AGENTS},
    {"show-metadata", required_argument, NULL, OPT_AGENTS},
    {"locate", no_argument, NULL, 'W'},
    {"query-xml", no_argument, NULL, 'q'},
    {"query-xml-raw", no_argument, NULL, 'w'},
    {"constraints", no_argument, NULL, 'a'},
    {"stack", no_argument, NULL, 'A'},
    {"why", no_argument, NULL, 'Y'},
    {"digests", no_argument, NULL, OPT_DIGESTS},
    {"get-parameter", required_argument, NULL, 'g'},
    {"set-parameter", required_argument, NULL, 'p'},
    {"delete-parameter", required_argument, NULL, 'd'},
    {"ban", no_argument, NULL, 'B'},
    {"move", no_argument, NULL, 'M'},
    {"clear", no_argument, NULL, 'U'},
    {"cleanup", no_argument, NULL, 'C'},
    {"refresh", no_argument, NULL, 'R'},
    {"reprobe", no_argument, NULL, 'P'},
    {"delete", no_argument, NULL, 'D'},
    {"wait", no_argument, NULL, OPT_WAIT},
    {"restart", no_argument, NULL, OPT_RESTART},
    {"validate", optional_argument, NULL, OPT_VALIDATE},
    {"force-start", no_argument, NULL, OPT_FORCE_START},
    {"force-stop", no_argument, NULL, OPT_FORCE_STOP},
    {"force-check", optional_argument, NULL, OPT_FORCE_CHECK},
    {"force-promote", no_argument, NULL, OPT_FORCE_PROMOTE},
    {"force-demote", no_argument, NULL, OPT_FORCE_DEMOTE},
    {"resource", required_argument, NULL, 'r'},
    {"resource-type", required_argument, NULL, 't'},
    {"node", required_argument, NULL, 'N'},
    {"host-uname", required_argument, NULL, 'N'},
    {"parameter-value", required_argument, NULL, 'v'},
    {"meta", no_argument, NULL, 'm'},
    {"utilization", no_argument, NULL, 'z'},
    {"set-name", required_argument, NULL, 's'},
    {"nvpair", required_argument, NULL, 'i'},
    {"lifetime", required_argument, NULL, 'u'},
    {"expired", no_argument, NULL, 'e'},
    {"promoted", no_argument, NULL, OPT_PROMOTED},
    {"master", no_argument, NULL, OPT_PROMOTED},
    {"recursive", no_argument, NULL, OPT_RECURSIVE},
    {"operation", required_argument, NULL, 'n'},
    {"interval", required_argument, NULL, 'I'},
    {"class", required_argument, NULL, OPT_CLASS},
    {"provider", required_argument, NULL, OPT_PROVIDER},
    {"agent", required_argument, NULL, OPT_AGENT},
    {"option", required_argument, NULL, OPT_OPTION},
    {"timeout", required_argument, NULL, 'T'},
    {"xml-file", required_argument, NULL, 'x'},
    {"output-as", required_argument, NULL, OPT_OUTPUT_AS},
    {"output-to", required_argument, NULL, OPT_OUTPUT_TO},
    {"quiet", no_argument, NULL, 'Q'},
    {"verbose", no_argument, NULL, 'V'},
    {"force", no_argument, NULL, 'f'},
    {NULL, 0, NULL, 0},
};

enum {
    NEEDS_RESOURCE = 1 << 0,
    NEEDS_STATE = 1 << 1,
    TAKES_OVERRIDES = 1 << 2, /* arguments of the form NAME=VALUE */
    TAKES_ORPHAN = 1 << 3,    /* a resource that is only in the history */
    AGENT_CALL = NEEDS_RESOURCE | NEEDS_STATE | TAKES_OVERRIDES,
};

static const struct command {
    int option;
    unsigned flags;
    resource_command *run;
} commands[] = {
    {'L', NEEDS_STATE, resource_list},
    {'l', NEEDS_STATE, resource_list_ids},
    {'O', NEEDS_STATE | TAKES_ORPHAN, resource_list_operations},
    {'o', NEEDS_STATE | TAKES_ORPHAN, resource_list_operations},
    {'W', NEEDS_RESOURCE, resource_locate},
    {'q', NEEDS_RESOURCE | NEEDS_STATE, resource_show_xml},
    {'w', NEEDS_RESOURCE | NEEDS_STATE, resource_show_xml},
    {'a', NEEDS_RESOURCE | NEEDS_STATE, resource_show_constraints},
    {'A', NEEDS_RESOURCE | NEEDS_STATE, resource_show_constraints},
    {'Y', NEEDS_STATE, resource_why},
    {'g', NEEDS_RESOURCE, resource_get_parameter},
    {'p', NEEDS_RESOURCE, resource_change_parameter},
    {'d', NEEDS_RESOURCE, resource_change_parameter},
    {'B', NEEDS_RESOURCE | NEEDS_STATE, resource_move},
    {'M', NEEDS_RESOURCE | NEEDS_STATE, resource_move},
    {'U', NEEDS_STATE, resource_clear},
    {'C', NEEDS_STATE | TAKES_ORPHAN, resource_clean_up},
    {'R', NEEDS_STATE | TAKES_ORPHAN, resource_clean_up},
    {'P', NEEDS_STATE | TAKES_ORPHAN, resource_clean_up},
    {'D', NEEDS_RESOURCE, resource_delete},
    {OPT_WAIT, 0, resource_wait},
    {OPT_RESTART, NEEDS_RESOURCE | NEEDS_STATE, resource_restart},
    {OPT_DIGESTS, AGENT_CALL, resource_show_digests},
    {OPT_VALIDATE, AGENT_CALL, resource_run_agent},
    {OPT_FORCE_START, AGENT_CALL, resource_run_agent},
    {OPT_FORCE_STOP, AGENT_CALL, resource_run_agent},
    {OPT_FORCE_CHECK, AGENT_CALL, resource_run_agent},
    {OPT_FORCE_PROMOTE, AGENT_CALL, resource_run_agent},
    {OPT_FORCE_DEMOTE, AGENT_CALL, resource_run_agent},
};

void resource_say(const struct compat *compat, const struct resource_options *options, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    if (options->quiet || compat->result != NULL)
        return;
    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_print_data("%s", text);
}

/* --- options --- */

static const struct command *find_command(int option)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++)
        if (commands[i].option == option)
            return &commands[i];
    return NULL;
}

static int take_override(const struct compat *compat, struct resource_options *options, const char *word)
{
    size_t length = strcspn(word, "=");
    HF_CLEANUP(hf_freep) char *name = hf_strndup(word, length);

    if (length == 0 || word[length] == '\0')
        return compat_fail(compat, COMPAT_USAGE, "'%s' is not of the form NAME=VALUE", word);
    operation_add_param(&options->overrides, name, word + length + 1);
    return COMPAT_OK;
}

/* Timeouts are passed on as an int, so a longer one is reduced to about twelve days. */
static int take_duration(const struct compat *compat, int64_t *ms)
{
    if (!hf_duration_ms(optarg, HF_BARE_SECONDS, ms))
        return compat_fail(compat, COMPAT_USAGE, "invalid duration '%s'", optarg);
    *ms = *ms < INT_MAX / 2 ? *ms : INT_MAX / 2;
    return COMPAT_OK;
}

/* Handles the options that only set a member. */
static bool take_plain_option(struct resource_options *options, int option)
{
    const struct {
        int option;
        const char **text;
        bool *flag;
    } members[] = {
        {'r', &options->resource, NULL},
        {'t', &options->type, NULL},
        {'N', &options->node, NULL},
        {'H', &options->node, NULL},
        {'v', &options->value, NULL},
        {'s', &options->set, NULL},
        {'i', &options->pair, NULL},
        {'u', &options->lifetime, NULL},
        {'n', &options->operation, NULL},
        {OPT_CLASS, &options->class, NULL},
        {OPT_PROVIDER, &options->provider, NULL},
        {OPT_AGENT, &options->agent, NULL},
        {OPT_PROMOTED, NULL, &options->promoted},
        {OPT_RECURSIVE, NULL, &options->recursive},
        {'e', NULL, &options->expired},
        {'Q', NULL, &options->quiet},
        {'f', NULL, &options->force},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(members); i++) {
        if (members[i].option != option)
            continue;
        if (members[i].text != NULL)
            *members[i].text = optarg;
        else
            *members[i].flag = true;
        return true;
    }
    return false;
}

static int take_option(struct compat *compat, struct resource_options *options, int option)
{
    switch (option) {
    case 'm':
    case 'z':
        options->element = option == 'm' ? CIB_META : CIB_UTILIZATION;
        return COMPAT_OK;
    case 'V':
        options->verbosity++;
        return COMPAT_OK;
    case 'x':
        setenv("CIB_file", optarg, 1);
        return COMPAT_OK;
    case 'T':
        return take_duration(compat, &options->timeout_ms);
    case 'I':
        return take_duration(compat, &options->interval_ms);
    case OPT_OPTION:
        return take_override(compat, options, optarg);
    case OPT_OUTPUT_TO:
        return compat_output_to(compat, optarg);
    default:
        return take_plain_option(options, option) ? COMPAT_OK : compat_bad_option(compat);
    }
}

static int parse(struct compat *compat, struct resource_options *options, int argc, char **argv)
{
    int option, index = 0, code = COMPAT_OK;

    while (code == COMPAT_OK && (option = getopt_long(argc, argv, letters, known, &index)) != -1) {
        if (find_command(option) != NULL || option == OPT_AGENTS) {
            options->command = option;
            options->action = option >= OPT_AGENTS ? known[index].name : NULL;
            options->name = optarg;
            /* Pacemaker also takes the level of a check from the next word. */
            if ((option == OPT_VALIDATE || option == OPT_FORCE_CHECK) && optarg == NULL && optind < argc && isdigit((unsigned char)argv[optind][0]))
                options->name = argv[optind++];
        } else if (option == OPT_OUTPUT_AS) {
            code = compat_output_as(compat, optarg, argc, argv);
        } else {
            code = take_option(compat, options, option);
        }
    }
    for (int i = optind; code == COMPAT_OK && i < argc; i++) {
        const struct command *command = find_command(options->command);

        code = command != NULL && (command->flags & TAKES_OVERRIDES)
                   ? take_override(compat, options, argv[i])
                   : compat_fail(compat, COMPAT_USAGE, "unexpected argument '%s'", argv[i]);
    }
    return code;
}

/* --- running a command --- */

/* Replaces the node's name with its configured spelling. */
static int look_up_node(const struct compat *compat, struct resource_options *options)
{
    const struct status_model *model = sched_status(options->state);

    for (int i = 0; i < model->n_nodes; i++)
        if (strcasecmp(model->nodes[i].name, options->node) == 0) {
            options->node = model->nodes[i].name;
            return COMPAT_OK;
        }
    return compat_fail(compat, COMPAT_NO_SUCH, "Node '%s' not found", options->node);
}

static int look_up(struct compat *compat, struct resource_options *options, unsigned flags)
{
    struct hf_error *error = compat_cib(compat, &options->cib);

    if (error == NULL && (flags & NEEDS_STATE))
        error = compat_state(compat, &options->state);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (options->resource != NULL) {
        options->xml = lookup_resource(options->cib, options->resource);
        if (options->xml == NULL && !((flags & TAKES_ORPHAN) && sched_knows_resource(options->state, options->resource)))
            return compat_fail(compat, COMPAT_NO_SUCH, "Resource '%s' not found", options->resource);
    }
    return options->node != NULL && options->state != NULL ? look_up_node(compat, options) : COMPAT_OK;
}

static int perform(struct compat *compat, struct resource_options *options)
{
    const struct command *command = find_command(options->command);
    bool names_agent = options->class != NULL || options->provider != NULL || options->agent != NULL;
    int code = COMPAT_OK;

    if (options->expired && command->run != resource_clear)
        return compat_fail(compat, COMPAT_USAGE, "--expired requires --clear");
    if (options->recursive && command->run != resource_show_constraints)
        return compat_fail(compat, COMPAT_USAGE, "--recursive is supported only with --constraints");
    if (names_agent && (command->run != resource_run_agent || options->resource != NULL))
        return compat_fail(compat, COMPAT_USAGE, "--class, --provider and --agent require --validate without --resource");
    if (!names_agent && (command->flags & NEEDS_RESOURCE) && options->resource == NULL)
        return compat_fail(compat, COMPAT_USAGE, "Must supply a resource id with -r");
    if (!names_agent && command->flags != 0)
        code = look_up(compat, options, command->flags);
    return code != COMPAT_OK ? code : command->run(compat, options);
}

int compat_run_resource(struct compat *compat, int argc, char **argv)
{
    struct resource_options options = {.command = 'L', .element = CIB_PARAMETERS};
    int code;

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    code = parse(compat, &options, argc, argv);
    if (code == COMPAT_OK)
        code = options.command == OPT_AGENTS ? compat_run_tools(compat, argv) : perform(compat, &options);
    operation_clear(&options.overrides);
    return code;
}
