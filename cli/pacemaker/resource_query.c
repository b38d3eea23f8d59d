/* resource_query.c - the commands of crm_resource that show where a resource runs and how it is configured;
 * see resource.h. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "cli/pacemaker/resource.h"
#include "daemon/sched/inspect.h"
#include "lib/print.h"

/* --- where a resource runs --- */

struct role {
    long newest; /* call id */
    bool active, promoted;
};

/* What one completed operation says, if it is the newest so far. */
static void take_operation(const xmlNode *op, struct role *role)
{
    long call = strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
    const char *operation = hf_xml_get_or(op, "operation", "");
    const char *rc = hf_xml_get_or(op, "rc-code", "");
    bool good = strcmp(rc, "0") == 0 || strcmp(rc, "190") == 0;
    bool promoted = strcmp(rc, "8") == 0 || strcmp(rc, "191") == 0;

    if (call < role->newest || strcmp(hf_xml_get_or(op, "op-status", "0"), "0") != 0)
        return;
    if (strcmp(operation, "stop") == 0 && good)
        *role = (struct role){.newest = call};
    else if (strcmp(operation, "monitor") == 0 && (good || promoted || strcmp(rc, "7") == 0))
        *role = (struct role){
            .newest = call, .active = good || promoted, .promoted = promoted || (good && role->promoted)};
    else if (good && strcmp(operation, "promote") == 0)
        *role = (struct role){.newest = call, .active = true, .promoted = true};
    else if (good && (strcmp(operation, "start") == 0 || strcmp(operation, "demote") == 0 ||
                      strcmp(operation, "migrate_from") == 0))
        *role = (struct role){.newest = call, .active = true};
}

static long call_id(const xmlNode *op)
{
    return strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
}

/* Operations in the order of their call ids, each looked at once; histories are short. */
static struct role role_of(const xmlNode *history)
{
    struct role role = {.newest = -1};
    long done = -1;

    while (true) {
        const xmlNode *next = NULL;

        HF_XML_EACH (op, history, "lrm_rsc_op")
            if (call_id(op) > done && (next == NULL || call_id(op) < call_id(next)))
                next = op;
        if (next == NULL)
            return role;
        done = call_id(next);
        take_operation(next, &role);
    }
}

/* A name such as "ip:1" selects one instance. The history has instance numbers only for unique clones. */
static bool is_other_instance(const char *id, const char *wanted)
{
    const char *number = strchr(id, ':'), *wanted_number = strchr(wanted, ':');

    return number != NULL && wanted_number != NULL && strcmp(number, wanted_number) != 0;
}

/* Combines the roles that the resource's members and instances have on one node. */
static struct role role_on(const xmlNode *state, const xmlNode *resource, const char *wanted)
{
    struct role sum = {0};

    HF_XML_EACH (history, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
        const char *id = hf_xml_get_or(history, "id", "");

        if (lookup_names(id, hf_xml_get_or(resource, "id", "")) && !is_other_instance(id, wanted)) {
            struct role role = role_of(history);

            sum = role.active && !sum.promoted ? role : sum;
        }
    }
    HF_XML_EACH_ANY (member, resource)
        if (lookup_is_resource(member)) {
            struct role role = role_on(state, member, wanted);

            sum = role.active && !sum.promoted ? role : sum;
        }
    return sum;
}

int resource_locate(struct compat *compat, const struct resource_options *options)
{
    xmlNode *list = compat->result != NULL ? hf_xml_add(compat->result, "nodes") : NULL;
    bool found = false;

    HF_XML_EACH (state, hf_xml_child(options->cib, "status"), "node_state") {
        const char *node = hf_xml_get_or(state, "uname", ""),
                   *daemon = hf_xml_get_or(state, "crmd", "online");
        struct role role = role_on(state, options->xml, options->resource);

        if (!role.active || strcmp(daemon, "offline") == 0 || strcmp(daemon, "0") == 0)
            continue;
        found = true;
        if (list != NULL)
            hf_xml_set(api_add_text(list, "node", node), "state", role.promoted ? "promoted" : NULL);
        else if (options->quiet)
            printf("%s\n", node);
        else
            printf("resource %s is running on: %s%s\n", options->resource, node,
                   role.promoted ? " Promoted" : "");
    }
    if (list != NULL)
        hf_xml_set(list, "resource", options->resource);
    else if (!found && !options->quiet)
        hf_print_message("resource %s is NOT running\n", options->resource);
    return COMPAT_OK;
}

/* --- lists and values --- */

/* Prints a line, or adds it to the generic list of the XML result. */
static void print_item(const struct compat *compat, const char *title, const char *name, const char *text)
{
    if (compat->result == NULL) {
        hf_print_data("%s\n", text);
        return;
    }

    xmlNode *list = hf_xml_ensure(compat->result, "list");

    hf_xml_set(api_add_text(list, "item", text), "name", name);
    hf_xml_set(list, "name", title);
    hf_xml_setf(list, "count", "%lu", xmlChildElementCount(list));
}

/* Values are inherited from the template and from the enclosing group or clone. */
int resource_get_parameter(struct compat *compat, const struct resource_options *options)
{
    const char *value = NULL;

    for (const xmlNode *at = options->xml; value == NULL && lookup_is_resource(at); at = at->parent)
        value = cib_any_value(at, options->element, options->name);
    if (value == NULL && strcmp(options->element, CIB_META) == 0)
        value = cib_any_value(cib_section(options->cib, "rsc_defaults"), CIB_META, options->name);
    if (value == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "Attribute '%s' not found for '%s'", options->name,
                           options->resource);
    print_item(compat, "Attributes", options->name, value);
    return COMPAT_OK;
}

static void list_ids(const struct compat *compat, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            print_item(compat, "Resource Names", "resource", hf_xml_get_or(child, "id", ""));
        else if (lookup_is_resource(child))
            list_ids(compat, child);
    }
}

int resource_list_ids(struct compat *compat, const struct resource_options *options)
{
    list_ids(compat, cib_section(options->cib, "resources"));
    return COMPAT_OK;
}

static void print_listed(void *context, enum sched_section section, int depth, const char *text)
{
    if (section == SCHED_SECTION_RESOURCES)
        printf("%*s%s%s\n", depth * 2, "", depth > 0 ? "* " : "", text);
}

static xmlNode *add_resources(xmlNode *result, struct sched_output *state)
{
    sched_print_xml(state, 0, result);
    hf_xml_remove(hf_xml_child(result, "nodes"));
    api_fit_status(result);
    return hf_xml_child(result, "resources");
}

int resource_list(struct compat *compat, const struct resource_options *options)
{
    if (compat->result != NULL)
        add_resources(compat->result, options->state);
    else
        sched_outline(options->state, STATUS_SHOW_INACTIVE | STATUS_SHOW_PENDING, print_listed, NULL);
    return COMPAT_OK;
}

struct state_lines {
    int depth; /* of the resource in the outline */
    int instances;
    bool collective;
};

/* Prints the first instance of the resource. Its heading and the collectives around it are left out. */
static void print_state_line(void *context, enum sched_section section, int depth, const char *text)
{
    struct state_lines *lines = context;

    if (section != SCHED_SECTION_RESOURCES)
        return;
    lines->instances += depth == lines->depth;
    if (lines->instances == 1 && depth >= lines->depth + lines->collective)
        printf("%s\n", text);
}

static void print_state(const struct resource_options *options)
{
    struct state_lines lines = {.collective = !hf_xml_is(options->xml, "primitive")};
    unsigned flags = STATUS_SHOW_PENDING | (lines.collective ? 0 : STATUS_SHOW_INACTIVE);

    for (const xmlNode *at = options->xml; lookup_is_resource(at); at = at->parent) {
        lines.depth++;
        if (lookup_is_clone(at->parent))
            flags |= STATUS_SHOW_DETAIL;
    }
    sched_outline(options->state, flags, print_state_line, &lines);
}

int resource_show_xml(struct compat *compat, const struct resource_options *options)
{
    const xmlNode *expanded = options->command == 'q' && cib_template(options->xml) != NULL
                                  ? sched_resource_xml(options->state, options->resource)
                                  : NULL;
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(expanded != NULL ? expanded : options->xml, true);

    filter_apply(&(struct filter){.cib = options->cib, .resource = options->resource}, options->state);
    if (compat->result != NULL) {
        xmlNode *configuration = add_resources(compat->result, options->state);

        xmlNodeSetName(configuration, (const xmlChar *)"resource_config");
        api_add_text(configuration, "xml", text);
        return COMPAT_OK;
    }
    print_state(options);
    hf_print_data("Resource XML:\n%s\n", text);
    return COMPAT_OK;
}

/* --- why a resource does not run --- */

static void print_obstacles(const struct status_resource *top, xmlNode *parent)
{
    bool stopped = top->target_role != NULL && strcasecmp(top->target_role, "Stopped") == 0;
    const struct {
        bool applies;
        const char *attribute, *value, *text;
    } obstacles[] = {
        {stopped, "remain_stopped", "true", "is configured to remain stopped"},
        {!stopped && top->disabled, "promotable", "false", "is configured not to be promoted"},
        {!top->managed, "unmanaged", "true", "is unmanaged, so the cluster does not start or stop it"},
        {top->locked_to != NULL, "locked-to", top->locked_to, "is locked to a node that was shut down"},
    };
    xmlNode *check = parent != NULL ? hf_xml_add(parent, "check") : NULL;

    if (check != NULL)
        hf_xml_set(check, "id", top->id);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(obstacles); i++) {
        if (obstacles[i].applies && check != NULL)
            hf_xml_set(check, obstacles[i].attribute, obstacles[i].value);
        else if (obstacles[i].applies)
            printf("'%s' %s\n", top->id, obstacles[i].text);
    }
}

/* Describes the resource in xml, or as text if xml is NULL. */
static void explain(const struct resource_options *options, const xmlNode *resource, xmlNode *xml)
{
    const char *id = hf_xml_get_or(resource, "id", ""), *node = options->node;
    const struct status_resource *status = compat_find_resource(options->state, id);
    bool running = compat_count_active(options->state, id, node) > 0;

    if (xml == NULL) {
        printf("Resource %s is %srunning%s%s\n", id, running ? "" : "not ", node != NULL ? " on host " : "",
               node != NULL ? node : "");
    } else if (options->xml != NULL && node != NULL) {
        hf_xml_set(xml, "running_on", running ? node : NULL);
    } else {
        hf_xml_set(xml, "id", options->xml == NULL ? id : NULL);
        hf_xml_set(xml, "running", running ? "true" : "false");
        hf_xml_set(xml, "host", node);
    }
    print_obstacles(status != NULL ? status : &(struct status_resource){.id = id, .managed = true}, xml);
}

int resource_why(struct compat *compat, const struct resource_options *options)
{
    xmlNode *reason = compat->result != NULL ? hf_xml_add(compat->result, "reason") : NULL, *list;

    if (options->xml != NULL) {
        explain(options, options->xml, reason);
        return COMPAT_OK;
    }
    list = reason != NULL ? hf_xml_add(reason, "resources") : NULL;
    HF_XML_EACH_ANY (resource, cib_section(options->cib, "resources"))
        if (lookup_is_resource(resource))
            explain(options, resource, list != NULL ? hf_xml_add(list, "resource") : NULL);
    return COMPAT_OK;
}
