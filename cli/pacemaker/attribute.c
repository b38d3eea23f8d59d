/* attribute.c - crm_attribute, crm_master and crm_standby: node attributes and cluster properties. See compat.h. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "daemon/cib/pairs.h"
#include "lib/print.h"

enum place { PLACE_STATUS, PLACE_NODES, PLACE_CRM_CONFIG };

struct request {
    enum { QUERY, UPDATE, DELETE } what;
    enum place place;
    char *node; /* owned; NULL for PLACE_CRM_CONFIG */
    char *name; /* owned */
    const char *value;
    char *expanded;      /* owned: what value is if it was computed */
    const char *missing; /* what to print if there is no such attribute */
    const char *set;     /* the id of the only set that counts, or NULL */
    bool quiet, utilization;
};

static const char *const place_names[] = {"status", "nodes", "crm_config"};

static void request_clear(struct request *request)
{
    free(request->node);
    free(request->name);
    free(request->expanded);
}

/* --- what is asked for --- */

/* The set's element name and its parent for what a request is about. */
static xmlNode *parent_of(xmlNode *root, const struct request *request, const char **set)
{
    xmlNode *configuration = hf_xml_child(root, "configuration");

    *set = request->utilization ? "utilization" : "instance_attributes";
    if (request->place == PLACE_NODES)
        return compat_find_node(root, request->node);
    if (request->place == PLACE_CRM_CONFIG) {
        *set = "cluster_property_set";
        return configuration == NULL ? NULL : hf_xml_child(configuration, "crm_config");
    }

    xmlNode *state = compat_find_state(root, request->node);

    return state == NULL ? NULL : hf_xml_child(state, "transient_attributes");
}

static struct hf_error *look_up(struct compat *compat, const struct request *request, const char **value)
{
    xmlNode *root;
    struct cib_pair_place pair = {.set = request->set, .name = request->name};
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return error;
    pair.owner = parent_of(root, request, &pair.kind);

    const xmlNode *found = cib_pair_find(&pair);

    *value = found == NULL ? NULL : hf_xml_get_or(found, "value", "");
    return NULL;
}

static int query(struct compat *compat, const struct request *request)
{
    const char *value;
    struct hf_error *error = look_up(compat, request, &value);

    if (error != NULL)
        return compat_fail_error(compat, error);
    if (value == NULL && request->missing == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "Error performing operation: No such device or address");
    if (value == NULL)
        value = request->missing;
    if (request->quiet)
        hf_print_data("%s\n", value);
    else
        hf_print_data("scope=%s  name=%s value=%s\n", place_names[request->place], request->name, value);
    return COMPAT_OK;
}

/* --- changes --- */

static void put(struct hf_buf *buf, const char *name, const char *value)
{
    hf_buf_printf(buf, " %s=\"", name);
    hf_buf_xml(buf, value);
    hf_buf_putc(buf, '"');
}

/* A node attribute; the daemon knows where it goes. */
static struct hf_error *change_attribute(struct compat *compat, const struct request *request)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf buf = {0};

    hf_buf_puts(&buf, "<attribute");
    put(&buf, "node", request->node);
    put(&buf, "name", request->name);
    if (request->what == UPDATE)
        put(&buf, "value", request->value);
    put(&buf, "lifetime", request->place == PLACE_STATUS ? "reboot" : "forever");
    hf_buf_puts(&buf, "/>");
    return compat_call(compat, hf_buf_text(&buf), NULL);
}

/* A cluster property, or a node's utilization. */
static struct hf_error *change_configuration(struct compat *compat, const struct request *request)
{
    bool node = request->place == PLACE_NODES;
    xmlNode *root;
    struct cib_pair_place pair = {.set = request->set, .name = request->name};
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return error;
    pair.owner = parent_of(root, request, &pair.kind);
    if (pair.owner == NULL && node)
        return hf_error_new(HF_REFUSED, "there is no node '%s'", request->node);
    pair.owner_id = node ? hf_xml_get_or(pair.owner, "id", "") : "crm_config";

    HF_CLEANUP(hf_freep)
    char *new_set = node
                        ? hf_asprintf("nodes-%s%s", pair.owner_id, request->utilization ? "-utilization" : "")
                        : hf_strdup("cib-bootstrap-options");

    pair.new_set = new_set;
    return compat_change_pair(compat, &pair, request->what == UPDATE ? request->value : NULL);
}

/* "value++" counts on. */
static struct hf_error *expand(struct compat *compat, struct request *request)
{
    const char *now;
    struct hf_error *error;

    if (request->what != UPDATE || strncmp(request->value, "value", strlen("value")) != 0)
        return NULL;
    error = look_up(compat, request, &now);
    if (error == NULL)
        request->value = request->expanded = compat_expand(request->value, now);
    return error;
}

/* "Deleted nodes attribute: id=... name=...", the caller's; NULL if nothing of the configuration is deleted. */
static char *describe_deletion(struct compat *compat, const struct request *request)
{
    struct cib_pair_place pair = {.set = request->set, .name = request->name};
    const xmlNode *found = NULL;
    xmlNode *root;

    if (request->what != DELETE || request->quiet || request->place == PLACE_STATUS)
        return NULL;
    struct hf_error *error = compat_cib(compat, &root);

    if (error == NULL) {
        pair.owner = parent_of(root, request, &pair.kind);
        found = cib_pair_find(&pair);
    }
    hf_error_free(error); /* the deletion says so */
    return found == NULL ? NULL
                         : hf_asprintf("Deleted %s %s: id=%s name=%s", place_names[request->place],
                                       request->place == PLACE_CRM_CONFIG ? "option" : "attribute",
                                       hf_xml_get_or(found, "id", ""), request->name);
}

static int perform(struct compat *compat, struct request *request)
{
    HF_CLEANUP(hf_freep) char *deleted = describe_deletion(compat, request);
    struct hf_error *error;

    if (request->what == QUERY)
        return query(compat, request);
    error = expand(compat, request);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (request->place == PLACE_CRM_CONFIG || request->utilization)
        error = change_configuration(compat, request);
    else
        error = change_attribute(compat, request);
    if (error == NULL && deleted != NULL)
        puts(deleted);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

/* --- crm_attribute, crm_master, crm_standby --- */

/* "reboot", "forever", or a section's name. False for anything else. */
static bool parse_place(const char *text, enum place *place)
{
    static const struct {
        const char *word;
        enum place place;
    } words[] = {{"reboot", PLACE_STATUS}, {"status", PLACE_STATUS}, {"forever", PLACE_NODES},
                 {"nodes", PLACE_NODES},   {"node", PLACE_NODES},    {"crm_config", PLACE_CRM_CONFIG},
                 {"state", PLACE_STATUS}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++) {
        if (strcmp(words[i].word, text) == 0) {
            *place = words[i].place;
            return true;
        }
    }
    return false;
}

struct options {
    struct request request;
    const char *resource; /* for promotion scores */
    bool promotion, placed, acted;
};

static void score_of(struct options *options, const char *resource)
{
    options->promotion = true;
    if (resource != NULL)
        options->resource = resource;
}

/* One option of crm_attribute's. 0, or the code to exit with. */
static int take_option(struct compat *compat, struct options *options, int option)
{
    struct request *request = &options->request;

    switch (option) {
    case 'n':
        free(request->name);
        request->name = hf_strdup(optarg);
        break;
    case 'N':
    case 'U':
        free(request->node);
        request->node = hf_strdup(optarg);
        break;
    case 'v':
        request->what = UPDATE;
        request->value = optarg;
        options->acted = true;
        break;
    case 'G':
        if (!options->acted)
            request->what = QUERY;
        options->acted = true;
        break;
    case 'D':
        request->what = DELETE;
        options->acted = true;
        break;
    case 'l':
    case 't':
        options->placed = true;
        if (!parse_place(optarg, &request->place))
            return compat_fail(compat, COMPAT_USAGE,
                               "'%s': expected reboot, forever, nodes, status or crm_config", optarg);
        break;
    case 'd':
        request->missing = optarg;
        break;
    case 'p':
        score_of(options, optarg);
        break;
    case 'r':
        score_of(options, optarg);
        break;
    case 's':
        request->set = optarg;
        break;
    case 'z':
        request->utilization = true;
        break;
    case 'q':
        request->quiet = true;
        break;
    case '?':
        return COMPAT_USAGE;
    }
    return 0;
}

static int parse_attribute(struct compat *compat, int argc, char **argv, struct options *options)
{
    static const struct option known[] = {
        {"name", required_argument, NULL, 'n'},       {"attr-name", required_argument, NULL, 'n'},
        {"node", required_argument, NULL, 'N'},       {"node-uname", required_argument, NULL, 'N'},
        {"uname", required_argument, NULL, 'N'},      {"update", required_argument, NULL, 'v'},
        {"attr-value", required_argument, NULL, 'v'}, {"query", no_argument, NULL, 'G'},
        {"get-value", no_argument, NULL, 'G'},        {"delete", no_argument, NULL, 'D'},
        {"delete-attr", no_argument, NULL, 'D'},      {"lifetime", required_argument, NULL, 'l'},
        {"type", required_argument, NULL, 't'},       {"default", required_argument, NULL, 'd'},
        {"promotion", optional_argument, NULL, 'p'},  {"resource", required_argument, NULL, 'r'},
        {"utilization", no_argument, NULL, 'z'},      {"quiet", no_argument, NULL, 'q'},
        {"id", required_argument, NULL, 'i'},         {"set-name", required_argument, NULL, 's'},
        {"verbose", no_argument, NULL, 'V'},          {NULL, 0, NULL, 0},
    };
    int option, code = 0;

    while (code == 0 &&
           (option = getopt_long(argc, argv, "n:N:U:v:GDl:t:d:p::r:zqQi:s:V!", known, NULL)) != -1)
        code = take_option(compat, options, option == 'Q' ? 'q' : option);
    /* A bare value is accepted where Pacemaker accepts it. */
    if (code == 0 && optind < argc && !options->acted) {
        options->request.what = UPDATE;
        options->request.value = argv[optind];
    }
    return code;
}

static int complete(struct compat *compat, struct options *options)
{
    struct request *request = &options->request;
    const char *resource = options->resource != NULL ? options->resource : getenv("OCF_RESOURCE_INSTANCE");

    if (options->promotion) {
        if (resource == NULL)
            return compat_fail(compat, COMPAT_USAGE,
                               "no resource specified, and OCF_RESOURCE_INSTANCE is not set");
        free(request->name);
        request->name = hf_asprintf("master-%s", resource);
        if (!options->placed)
            request->place = PLACE_STATUS;
    } else if (!options->placed) {
        /* As Pacemaker has it: a node's attribute lasts, and without a node it is the cluster's. */
        request->place = request->node == NULL && !request->utilization ? PLACE_CRM_CONFIG : PLACE_NODES;
    }
    if (request->name == NULL)
        return compat_fail(compat, COMPAT_USAGE,
                           "no attribute specified\n"
                           "hint: use --name NAME");
    if (request->place == PLACE_CRM_CONFIG || request->node != NULL)
        return 0;

    struct hf_error *error = compat_local_name(compat, &request->node);

    return error == NULL ? 0 : compat_fail_error(compat, error);
}

int compat_run_attribute(struct compat *compat, int argc, char **argv)
{
    struct options options = {.request = {.what = QUERY}};

    if (strcmp(compat->name, "crm_master") == 0)
        options.promotion = true;
    if (strcmp(compat->name, "crm_standby") == 0) {
        options.request.name = hf_strdup("standby");
        options.request.place = PLACE_NODES;
        options.request.missing = "off";
        options.placed = true;
    }

    int code = parse_attribute(compat, argc, argv, &options);

    if (code == 0)
        code = complete(compat, &options);
    if (code == 0)
        code = perform(compat, &options.request);
    request_clear(&options.request);
    return code;
}
