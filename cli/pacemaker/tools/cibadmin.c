/* cibadmin.c - cibadmin's changes to the CIB. Queries are in cli/pacemaker/node.c.
 *
 * Each change is made on a copy of the configuration. The session then applies the difference to the latest
 * configuration. */
#include <getopt.h>
#include <libxml/xpath.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/tools/patch.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/xml.h"

struct cibadmin {
    int command;
    const char *text, *file, *scope, *path;
    bool all, may_create, force;
};

/* The section that elements of this name are in. */
static const char *section_of(const char *name)
{
    static const char *const sections[][2] = {{"node", "nodes"},
                                              {"primitive", "resources"},
                                              {"group", "resources"},
                                              {"clone", "resources"},
                                              {"master", "resources"},
                                              {"bundle", "resources"},
                                              {"template", "resources"},
                                              {"cluster_property_set", "crm_config"},
                                              {"tag", "tags"},
                                              {"alert", "alerts"},
                                              {"acl_role", "acls"},
                                              {"acl_target", "acls"},
                                              {"acl_group", "acls"},
                                              {"fencing-level", "fencing-topology"},
                                              {"rsc_ticket", "constraints"}};

    if (strncmp(name, "rsc_", 4) == 0 && strcmp(name, "rsc_defaults") != 0)
        return "constraints";
    for (size_t i = 0; i < HF_ARRAY_LENGTH(sections); i++)
        if (strcmp(sections[i][0], name) == 0)
            return sections[i][1];
    return NULL;
}

static bool is_section(const char *name)
{
    static const char *const names[] = {"crm_config", "rsc_defaults",    "op_defaults", "nodes",
                                        "resources",  "constraints",     "tags",        "acls",
                                        "alerts",     "fencing-topology"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return false;
}

/* Whether element has the name and all attributes of wanted. */
static bool matches(const xmlNode *element, const xmlNode *wanted)
{
    if (!hf_xml_is(element, (const char *)wanted->name))
        return false;
    for (const xmlAttr *attribute = wanted->properties; attribute != NULL; attribute = attribute->next) {
        const char *name = (const char *)attribute->name, *value = hf_xml_get(element, name);

        if (value == NULL || strcmp(value, hf_xml_get_or(wanted, name, "")) != 0)
            return false;
    }
    return true;
}

static xmlNode *find_match(xmlNode *parent, const xmlNode *wanted)
{
    HF_XML_EACH_ANY (child, parent) {
        xmlNode *below = matches(child, wanted) ? child : find_match(child, wanted);

        if (below != NULL)
            return below;
    }
    return NULL;
}

static xmlNode *find_by_id(xmlNode *parent, const xmlNode *wanted)
{
    const char *id = hf_xml_get(wanted, "id");

    HF_XML_EACH_ANY (child, parent) {
        bool found = hf_xml_is(child, (const char *)wanted->name) && id != NULL &&
                     strcmp(hf_xml_get_or(child, "id", ""), id) == 0;
        xmlNode *below = found ? child : find_by_id(child, wanted);

        if (below != NULL)
            return below;
    }
    return NULL;
}

/* Returns the element that input applies to: the configuration, a section, or the element with the same id.
 * May return NULL. */
static xmlNode *target_of(xmlNode *configuration, const xmlNode *input)
{
    const char *name = (const char *)input->name;

    if (strcmp(name, "configuration") == 0)
        return configuration;
    return is_section(name) ? hf_xml_ensure(configuration, name) : find_by_id(configuration, input);
}

static struct hf_error *missing(const xmlNode *input)
{
    return hf_error_new(HF_REFUSED, "there is no <%s id=\"%s\">", (const char *)input->name,
                        hf_xml_get_or(input, "id", ""));
}

static struct hf_error *create(const struct cibadmin *admin, xmlNode *configuration, const xmlNode *input)
{
    const char *name = (const char *)input->name,
               *section = admin->scope != NULL ? admin->scope : section_of(name);
    struct hf_error *error = NULL;

    if (is_section(name)) {
        HF_XML_EACH_ANY (child, input)
            if (error == NULL)
                error = create(admin, configuration, child);
        return error;
    }
    if (section == NULL || !is_section(section))
        return hf_error_new(HF_USAGE, "cannot determine the section for <%s>\nhint: use --scope SECTION",
                            name);
    if (find_by_id(configuration, input) != NULL)
        return hf_error_new(HF_REFUSED, "<%s id=\"%s\"> already exists", name,
                            hf_xml_get_or(input, "id", ""));
    xmlAddChild(hf_xml_ensure(configuration, section),
                xmlDocCopyNode((xmlNode *)input, configuration->doc, 1));
    return NULL;
}

static void replace(xmlNode *target, const xmlNode *input)
{
    xmlReplaceNode(target, xmlDocCopyNode((xmlNode *)input, target->doc, 1));
    xmlFreeNode(target);
}

/* Copies the attributes, and merges the children by id. Missing children are created. */
static void merge(xmlNode *target, const xmlNode *input)
{
    for (const xmlAttr *attribute = input->properties; attribute != NULL; attribute = attribute->next)
        hf_xml_set(target, (const char *)attribute->name, hf_xml_get(input, (const char *)attribute->name));
    HF_XML_EACH_ANY (child, input) {
        const char *name = (const char *)child->name, *id = hf_xml_get(child, "id");
        xmlNode *same = id == NULL ? hf_xml_child(target, name) : hf_xml_child_by_id(target, name, id);

        if (same != NULL)
            merge(same, child);
        else
            xmlAddChild(target, xmlDocCopyNode(child, target->doc, 1));
    }
}

static struct hf_error *delete_path(const struct cibadmin *admin, xmlDoc *cib)
{
    xmlXPathContext *context = xmlXPathNewContext(cib);
    xmlXPathObject *found = xmlXPathEvalExpression((const xmlChar *)admin->path, context);
    int count = found == NULL || found->nodesetval == NULL ? 0 : found->nodesetval->nodeNr;

    /* Delete in reverse order, so that descendants are removed before their ancestors. */
    for (int i = admin->all ? count - 1 : count > 0 ? 0 : -1; i >= 0; i--)
        if (found->nodesetval->nodeTab[i]->type == XML_ELEMENT_NODE &&
            found->nodesetval->nodeTab[i] != xmlDocGetRootElement(cib))
            hf_xml_remove(found->nodesetval->nodeTab[i]);
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return count > 0 ? NULL : hf_error_new(HF_REFUSED, "no element matches %s", admin->path);
}

static struct hf_error *erase(xmlNode *configuration)
{
    HF_XML_EACH_ANY (section, configuration)
        while (hf_xml_child(section, NULL) != NULL)
            hf_xml_remove(hf_xml_child(section, NULL));
    return NULL;
}

static struct hf_error *change(const struct cibadmin *admin, xmlDoc *cib, const xmlNode *input)
{
    xmlNode *configuration = hf_xml_ensure(xmlDocGetRootElement(cib), "configuration"), *target = NULL;

    if (admin->command == 'E')
        return erase(configuration);
    if (admin->command == 'D' && admin->path != NULL)
        return delete_path(admin, cib);
    if (admin->command == 'P')
        return patch_apply(cib, input);
    if (hf_xml_is(input, "cib"))
        input = hf_xml_child(input, "configuration");
    if (input == NULL) /* only <cib> attributes, which the cluster manages */
        return NULL;
    if (admin->command == 'C')
        return create(admin, configuration, input);
    target = admin->command == 'D' ? find_match(configuration, input) : target_of(configuration, input);
    if (target == NULL)
        return admin->command == 'M' && admin->may_create ? create(admin, configuration, input)
               : admin->command == 'D'                    ? NULL /* as in Pacemaker */
                                                          : missing(input);
    if (admin->command == 'D')
        hf_xml_remove(target);
    else if (admin->command == 'R')
        replace(target, input);
    else
        merge(target, input);
    return NULL;
}

static int perform(struct tool *tool, const struct cibadmin *admin)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *input = NULL, *before = NULL, *after = NULL;
    bool needs_input =
        strchr("CMRP", admin->command) != NULL || (admin->command == 'D' && admin->path == NULL);
    struct hf_error *error = needs_input ? tool_read_xml(admin->text, admin->file, &input) : NULL;

    if (error == NULL)
        error = session_fresh(&tool->session, &before);
    if (error != NULL)
        return tool_end(tool, error);
    after = xmlCopyDoc(before, 1);
    error = change(admin, after, xmlDocGetRootElement(input));
    if (error == NULL)
        error =
            session_change_step(&tool->session, hf_xml_child(xmlDocGetRootElement(before), "configuration"),
                                hf_xml_child(xmlDocGetRootElement(after), "configuration"), NULL);
    return tool_end(tool, error);
}

static const struct option known[] = {
    {"upgrade", no_argument, NULL, 'u'},        {"erase", no_argument, NULL, 'E'},
    {"create", no_argument, NULL, 'C'},         {"modify", no_argument, NULL, 'M'},
    {"patch", no_argument, NULL, 'P'},          {"replace", no_argument, NULL, 'R'},
    {"delete", no_argument, NULL, 'D'},         {"delete-all", no_argument, NULL, 'd'},
    {"empty", no_argument, NULL, 'a'},          {"force", no_argument, NULL, 'f'},
    {"timeout", required_argument, NULL, 't'},  {"sync-call", no_argument, NULL, 's'},
    {"local", no_argument, NULL, 'l'},          {"allow-create", no_argument, NULL, 'c'},
    {"xml-text", required_argument, NULL, 'X'}, {"xml-file", required_argument, NULL, 'x'},
    {"xml-pipe", no_argument, NULL, 'p'},       {"scope", required_argument, NULL, 'o'},
    {"obj_type", required_argument, NULL, 'o'}, {"xpath", required_argument, NULL, 'A'},
    {"verbose", no_argument, NULL, 'V'},        {NULL, 0, NULL, 0},
};

static void take_option(struct cibadmin *admin, int option)
{
    if (strchr("uECMPRDda", option) != NULL)
        admin->command = option == 'd' ? 'D' : option;
    admin->all = admin->all || option == 'd';
    admin->may_create = admin->may_create || option == 'c';
    admin->force = admin->force || option == 'f';
    if (option == 'X')
        admin->text = optarg;
    else if (option == 'x')
        admin->file = optarg;
    else if (option == 'p')
        admin->file = "-";
    else if (option == 'o')
        admin->scope = optarg;
    else if (option == 'A')
        admin->path = optarg;
}

int tool_cibadmin(struct tool *tool, int argc, char **argv)
{
    struct cibadmin admin = {0};
    int option;

    while ((option = getopt_long(argc, argv, "uECMPRDdaft:slcX:x:po:A:V", known, NULL)) != -1) {
        if (option == '?')
            return tool_fail(
                tool, TOOL_USAGE,
                "invalid or unsupported option\nhint: see 'holdfast help configure' for other operations");
        take_option(&admin, option);
    }
    if (admin.command == 0)
        return tool_fail(
            tool, TOOL_USAGE,
            "expected one of --query, --create, --modify, --patch, --replace, --delete, --erase");
    if (!admin.force && (admin.all || admin.command == 'E'))
        return tool_fail(tool, TOOL_UNSAFE,
                         "this command can destroy the configuration\nhint: add --force to confirm");
    if (admin.command == 'a')
        puts("<cib admin_epoch=\"0\" epoch=\"0\" num_updates=\"0\" validate-with=\"pacemaker-3.9\">\n"
             "  <configuration>\n    <crm_config/>\n    <nodes/>\n    <resources/>\n    <constraints/>\n"
             "  </configuration>\n  <status/>\n</cib>");
    if (strchr("ua", admin.command) != NULL) /* the CIB always has the latest syntax */
        return TOOL_OK;
    return perform(tool, &admin);
}
