/* edit.c - cibadmin's edits; see edit.h. */
#include "cli/pacemaker/tools/edit.h"

#include <string.h>

#include "cli/pacemaker/cib_file.h"
#include "cli/pacemaker/increment.h"
#include "cli/pacemaker/scope.h"
#include "cli/pacemaker/tools/patch.h"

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

/* Whether element has the name of wanted, and its id if it has one. */
static bool is_counterpart(const xmlNode *element, const xmlNode *wanted)
{
    const char *id = hf_xml_get(wanted, "id");

    return hf_xml_is(element, (const char *)wanted->name) &&
           (id == NULL || strcmp(hf_xml_get_or(element, "id", ""), id) == 0);
}

static bool has_same_id(const xmlNode *element, const xmlNode *wanted)
{
    return is_counterpart(element, wanted) && is_counterpart(wanted, element);
}

/* Searches top, which may be NULL, and its descendants. */
static xmlNode *find(xmlNode *top, const xmlNode *wanted, bool (*fits)(const xmlNode *, const xmlNode *))
{
    if (top == NULL || fits(top, wanted))
        return top;
    HF_XML_EACH_ANY (child, top) {
        xmlNode *found = find(child, wanted, fits);

        if (found != NULL)
            return found;
    }
    return NULL;
}

/* --- one element --- */

static void append(xmlNode *parent, const xmlNode *input)
{
    xmlAddChild(parent, xmlDocCopyNode((xmlNode *)input, parent->doc, 1));
}

static void replace(xmlNode *target, const xmlNode *input)
{
    xmlReplaceNode(target, xmlDocCopyNode((xmlNode *)input, target->doc, 1));
    xmlFreeNode(target);
}

/* Copies the attributes, and merges the children by id. Missing children are created. */
static void merge(xmlNode *target, const xmlNode *input)
{
    for (const xmlAttr *attribute = input->properties; attribute != NULL; attribute = attribute->next) {
        const char *name = (const char *)attribute->name;
        HF_CLEANUP(hf_freep)
        char *value = increment_expand(name, hf_xml_get_or(input, name, ""), hf_xml_get(target, name));

        hf_xml_set(target, name, value);
    }
    HF_XML_EACH_ANY (child, input) {
        const char *name = (const char *)child->name, *id = hf_xml_get(child, "id");
        xmlNode *same = id == NULL ? hf_xml_child(target, name) : hf_xml_child_by_id(target, name, id);

        if (same != NULL)
            merge(same, child);
        else
            append(target, child);
    }
}

static int create(const struct tool *tool, xmlNode *parent, const xmlNode *input)
{
    int code = COMPAT_OK;

    if (is_counterpart(parent, input)) {
        HF_XML_EACH_ANY (child, input)
            if (code == COMPAT_OK)
                code = create(tool, parent, child);
        return code;
    }
    HF_XML_EACH_ANY (child, parent)
        if (has_same_id(child, input))
            return tool_fail(tool, COMPAT_EXISTS, "<%s id=\"%s\"> already exists", (const char *)input->name,
                             hf_xml_get_or(input, "id", ""));
    append(parent, input);
    return COMPAT_OK;
}

/* Replaces or modifies the element below top that corresponds to the input. */
static int update(const struct tool *tool, xmlNode *top, const struct edit *edit)
{
    xmlNode *target = find(top, edit->input, has_same_id);

    if (target == NULL && (edit->command != EDIT_MODIFY || !edit->may_create))
        return tool_fail(tool, COMPAT_NO_SUCH, "there is no <%s id=\"%s\">", (const char *)edit->input->name,
                         hf_xml_get_or(edit->input, "id", ""));
    if (target == NULL)
        append(top, edit->input);
    else if (edit->command == EDIT_REPLACE)
        replace(target, edit->input);
    else
        merge(target, edit->input);
    return COMPAT_OK;
}

/* --- selecting the target --- */

static bool deletes(const struct edit *edit)
{
    return edit->command == EDIT_DELETE || edit->command == EDIT_DELETE_ALL;
}

/* It is not an error if the element does not exist. */
static int delete_in_scope(xmlNode *cib, const struct edit *edit)
{
    bool is_list =
        edit->scope != NULL && hf_xml_is(edit->input, edit->scope) && hf_xml_child(edit->input, NULL) != NULL;
    xmlNode *top = scope_find(cib, edit->scope);

    if (!is_list) {
        hf_xml_remove(find(top, edit->input, matches));
        return COMPAT_OK;
    }
    HF_XML_EACH_ANY (wanted, edit->input) {
        xmlNode *found = find(top, wanted, matches);

        if (found != top)
            hf_xml_remove(found);
    }
    return COMPAT_OK;
}

static int edit_scope(const struct tool *tool, xmlNode *cib, const struct edit *edit)
{
    const char *name = (const char *)edit->input->name, *scope = edit->scope;
    xmlNode *top;

    if (scope == NULL)
        scope = scope_is_section(name) ? name : section_of(name);
    if (scope != NULL && scope_is_section(scope))
        hf_xml_ensure(hf_xml_ensure(cib, "configuration"), scope);
    top = scope_find(cib, scope);
    if (top == NULL)
        return tool_fail(tool, COMPAT_NO_SUCH, "the CIB has no section '%s'", scope);
    /* Without a section to add to, --create acts as --modify. */
    return edit->command == EDIT_CREATE && top != cib ? create(tool, top, edit->input)
                                                      : update(tool, top, edit);
}

static int edit_path(const struct tool *tool, xmlDoc *cib, const struct edit *edit)
{
    HF_CLEANUP(scope_matches_free) struct scope_matches found = {0};

    if (!scope_match(cib, edit->path, &found))
        return tool_fail(tool, COMPAT_NO_SUCH, "invalid XPath expression %s", edit->path);
    if (found.count == 0)
        return deletes(edit) ? COMPAT_OK
                             : tool_fail(tool, COMPAT_NO_SUCH, "no element matches %s", edit->path);
    if (deletes(edit)) {
        /* Delete in reverse order, so that descendants are removed before their ancestors. */
        for (size_t i = edit->command == EDIT_DELETE_ALL ? found.count : 1; i-- > 0;)
            hf_xml_remove(found.at[i]);
    } else if (edit->command == EDIT_CREATE) {
        append(found.at[0], edit->input);
    } else if (edit->command == EDIT_REPLACE) {
        replace(found.at[0], edit->input);
    } else {
        return update(tool, found.at[0], edit);
    }
    return COMPAT_OK;
}

/* --- the whole CIB --- */

static int erase(xmlNode *cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *empty = cib_file_empty(NULL);

    replace(hf_xml_ensure(cib, "configuration"), hf_xml_child(xmlDocGetRootElement(empty), "configuration"));
    return COMPAT_OK;
}

/* The content was upgraded when it was read, so only the name of the schema remains. */
static int upgrade(xmlNode *cib)
{
    if (strverscmp(hf_xml_get_or(cib, "validate-with", ""), CIB_FILE_SCHEMA) < 0)
        hf_xml_set(cib, "validate-with", CIB_FILE_SCHEMA);
    return COMPAT_OK;
}

static int apply_patch(const struct tool *tool, xmlDoc *cib, const xmlNode *diff)
{
    const xmlNode *source = hf_xml_child(hf_xml_child(diff, "version"), "source");
    int age = source == NULL
                  ? 0
                  : cib_version_compare(patch_version(source), patch_version(xmlDocGetRootElement(cib)));

    if (age < 0)
        return tool_refuse_old(tool);
    if (age > 0)
        return tool_fail(
            tool, COMPAT_ERROR,
            "the patch is for a newer version of the CIB\nhint: create it with 'crm_diff --no-version'");
    return tool_end_with(tool, COMPAT_ERROR, patch_apply(cib, diff));
}

int edit_apply(const struct tool *tool, xmlDoc *cib, const struct edit *edit)
{
    xmlNode *root = xmlDocGetRootElement(cib);

    switch (edit->command) {
    case EDIT_BUMP:
        return COMPAT_OK;
    case EDIT_ERASE:
        return erase(root);
    case EDIT_UPGRADE:
        return upgrade(root);
    case EDIT_PATCH:
        return apply_patch(tool, cib, edit->input);
    default:
        if (edit->path != NULL)
            return edit_path(tool, cib, edit);
        return deletes(edit) ? delete_in_scope(root, edit) : edit_scope(tool, root, edit);
    }
}
