/* attribute.c - the command lines of crm_attribute, crm_master and crm_standby; see attribute.h. */
#include "cli/pacemaker/attribute.h"

#include <stdlib.h>
#include <string.h>

#include "cli/pacemaker/arguments.h"

enum { OPTION_SCORE = 256 };

struct options {
    struct attribute_request request;
    char **argv;
    const char *resource; /* for promotion scores */
    bool promotion, placed, acted, list;
};

static const struct option known[] = {
    {"name", required_argument, NULL, 'n'},
    {"attr-name", required_argument, NULL, 'n'},
    {"node", required_argument, NULL, 'N'},
    {"node-uname", required_argument, NULL, 'N'},
    {"uname", required_argument, NULL, 'N'},
    {"update", required_argument, NULL, 'v'},
    {"attr-value", required_argument, NULL, 'v'},
    {"query", no_argument, NULL, 'G'},
    {"get-value", no_argument, NULL, 'G'},
    {"delete", no_argument, NULL, 'D'},
    {"delete-attr", no_argument, NULL, 'D'},
    {"lifetime", required_argument, NULL, 'l'},
    {"type", required_argument, NULL, 't'},
    {"default", required_argument, NULL, 'd'},
    {"promotion", optional_argument, NULL, 'p'},
    {"resource", required_argument, NULL, 'r'},
    {"utilization", no_argument, NULL, 'z'},
    {"quiet", no_argument, NULL, 'q'},
    {"id", required_argument, NULL, 'i'},
    {"attr-id", required_argument, NULL, 'i'},
    {"set-name", required_argument, NULL, 's'},
    {"pattern", required_argument, NULL, 'P'},
    {"wait", required_argument, NULL, 'W'},
    {"score", no_argument, NULL, OPTION_SCORE},
    {"all", no_argument, NULL, 'a'},
    {"list-options", required_argument, NULL, 'L'},
    {NULL, 0, NULL, 0},
};

/* Where an option that only stores its value keeps it, or NULL. */
static const char **field_of(struct attribute_request *request, int option)
{
    switch (option) {
    case 'n':
        return &request->name;
    case 'N':
    case 'U':
        return &request->node;
    case 'P':
        return &request->pattern;
    case 'd':
        return &request->missing;
    case 's':
        return &request->set;
    case 'i':
        return &request->id;
    default:
        return NULL;
    }
}

static int take_option(struct compat *compat, void *context, int option)
{
    struct options *options = context;
    struct attribute_request *request = &options->request;
    const char **field = field_of(request, option), *next = options->argv[optind];

    if (field != NULL)
        *field = optarg;
    switch (option) {
    case 'v':
    case 'D':
        request->what = option == 'v' ? ATTRIBUTE_UPDATE : ATTRIBUTE_DELETE;
        request->value = optarg;
        options->acted = true;
        break;
    case 'G':
        options->acted = true;
        break;
    case 'l':
    case 't':
        options->placed = true;
        if (!attribute_parse_place(optarg, &request->place))
            return compat_fail(
                compat, COMPAT_USAGE,
                "invalid lifetime or section '%s'\n"
                "hint: use reboot, forever, nodes, status, crm_config, rsc_defaults or op_defaults",
                optarg);
        break;
    case 'p':
    case 'r':
        options->promotion = true;
        if (optarg != NULL)
            options->resource = optarg;
        else if (next != NULL && *next != '-')
            options->resource = options->argv[optind++];
        break;
    case 'z':
        request->utilization = true;
        break;
    case 'q':
    case 'Q':
        request->quiet = true;
        break;
    case 'L':
        options->list = true;
        break;
    case 'W':
        return attribute_check_wait(compat, optarg);
    }
    return COMPAT_OK;
}

/* Without a lifetime, crm_standby deletes both attributes, and shows the permanent one if it exists. */
static int run_standby(struct compat *compat, struct attribute_request request)
{
    int code = COMPAT_OK;

    if (request.what == ATTRIBUTE_DELETE) {
        code = attribute_perform(compat, request);
        request.place = PLACE_STATUS;
    } else if (request.what == ATTRIBUTE_QUERY) {
        xmlNode *cib;
        struct hf_error *error = compat_cib(compat, &cib);

        if (error != NULL)
            return compat_fail_error(compat, error);
        if (cib_node_attribute(cib_node(cib, request.node), request.name) == NULL)
            request.place = PLACE_STATUS;
    }
    return code != COMPAT_OK ? code : attribute_perform(compat, request);
}

static enum attribute_place usual_place(const struct compat *compat, const struct options *options)
{
    if (strcmp(compat->name, "crm_standby") == 0 || options->request.utilization)
        return PLACE_NODES;
    if (options->promotion)
        return PLACE_STATUS;
    return options->request.node == NULL ? PLACE_CRM_CONFIG : PLACE_NODES;
}

/* Fills in what the command line leaves out, and performs the request. */
static int run(struct compat *compat, const struct options *options, bool standby)
{
    struct attribute_request request = options->request;
    HF_CLEANUP(hf_freep) char *score = NULL, *here = NULL;

    if (options->promotion && options->resource == NULL)
        return compat_fail(compat, COMPAT_USAGE,
                           "no resource specified, and OCF_RESOURCE_INSTANCE is not set");
    if (options->promotion)
        request.name = score = hf_asprintf("master-%s", options->resource);
    if (!options->placed)
        request.place = usual_place(compat, options);
    if (request.what != ATTRIBUTE_QUERY && request.name == NULL && request.pattern == NULL)
        return compat_fail(compat, COMPAT_USAGE, "no attribute specified\nhint: use --name or --pattern");
    if (request.utilization && request.place != PLACE_NODES)
        return compat_fail(compat, COMPAT_USAGE, "--utilization is only supported with --lifetime forever");
    if (request.place != PLACE_STATUS && request.place != PLACE_NODES) {
        request.node = NULL;
    } else if (request.node == NULL) {
        struct hf_error *error = compat_local_name(compat, &here);

        if (error != NULL)
            return compat_fail_error(compat, error);
        request.node = here;
    }
    return standby && !options->placed ? run_standby(compat, request) : attribute_perform(compat, request);
}

int compat_run_attribute(struct compat *compat, int argc, char **argv)
{
    const struct arguments arguments = {argc, argv, "n:N:U:v:GDl:t:d:p::r:zqQi:s:P:W:L:a!", known,
                                        take_option};
    struct options options = {.argv = argv,
                              .resource = getenv("OCF_RESOURCE_INSTANCE"),
                              .promotion = strcmp(compat->name, "crm_master") == 0};
    bool standby = strcmp(compat->name, "crm_standby") == 0;
    int code;

    if (standby)
        options.request = (struct attribute_request){.name = "standby", .missing = "off"};
    if (!arguments_read(compat, &arguments, &options, &code))
        return code;
    if (options.list)
        return compat_run_tools(compat, argv);
    if (optind < argc && !options.acted) {
        options.request.what = ATTRIBUTE_UPDATE;
        options.request.value = argv[optind];
    }
    return run(compat, &options, standby);
}
