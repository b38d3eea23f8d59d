/* acl_rules.c - see acl_rules.h. */
#include "cli/crm/acl_rules.h"

#include <string.h>

#include "cli/crm/edit.h"
#include "daemon/cib/acl_path.h"
#include "lib/xml.h"

bool crm_acl_rules_rename(xmlNode *configuration, const char *from, const char *to)
{
    bool named = false;

    HF_XML_EACH (role, hf_xml_child(configuration, "acls"), "acl_role") {
        HF_XML_EACH (rule, role, "acl_permission") {
            const char *xpath = hf_xml_get_or(rule, "xpath", "");
            HF_CLEANUP(hf_freep) char *renamed = cib_acl_path_renamed(xpath, from, to);

            if (strcmp(xpath, renamed) != 0) {
                hf_xml_set(rule, "xpath", renamed);
                named = true;
            }
        }
    }
    return named;
}

/* The status section does not count, because it follows a change later. */
static int count_selected(const xmlNode *configuration, const char *xpath)
{
    HF_CLEANUP(hf_freep) char *inside = hf_asprintf("(%s)[ancestor::configuration]", xpath);
    xmlXPathObject *found = cib_acl_evaluate(configuration->doc, inside);
    int count = found == NULL || found->nodesetval == NULL ? 0 : found->nodesetval->nodeNr;

    xmlXPathFreeObject(found);
    return count;
}

struct hf_error *crm_acl_rules_check(const xmlNode *before, const xmlNode *after)
{
    const xmlNode *old_role = hf_xml_child(hf_xml_child(before, "acls"), "acl_role");

    HF_XML_EACH (role, hf_xml_child(after, "acls"), "acl_role") {
        const xmlNode *old_rule = hf_xml_child(old_role, "acl_permission");

        HF_XML_EACH (rule, role, "acl_permission") {
            const char *xpath = hf_xml_get(rule, "xpath");

            if (xpath != NULL &&
                count_selected(after, xpath) < count_selected(before, hf_xml_get_or(old_rule, "xpath", "")))
                return hf_error_new(HF_REFUSED,
                                    "a rule of role %s would no longer match: %s\n"
                                    "hint: change the rule first, or use --force",
                                    hf_xml_get_or(role, "id", ""), xpath);
            old_rule = hf_xml_next(old_rule, "acl_permission");
        }
        old_role = hf_xml_next(old_role, "acl_role");
    }
    return NULL;
}

static bool role_names(const xmlNode *role, const char *id)
{
    HF_XML_EACH (rule, role, "acl_permission")
        if (cib_acl_path_names(hf_xml_get_or(rule, "xpath", ""), id))
            return true;
    return false;
}

static bool exists(const xmlNode *configuration, const char *id)
{
    HF_CLEANUP(hf_freep) char *xpath = cib_acl_path("id", id);

    return count_selected(configuration, xpath) > 0;
}

static void warn_below(const xmlNode *parent, const xmlNode *after, const xmlNode *role,
                       struct hf_buf *warnings)
{
    HF_XML_EACH_ANY (element, parent) {
        const char *id = hf_xml_get(element, "id");

        /* The constraints of `resource move' and `resource ban' come and go by design. */
        if (id != NULL && !hf_xml_is(element, "obj_ref") && !hf_xml_is(element, "resource_ref") &&
            strncmp(id, "cli-", strlen("cli-")) != 0 && role_names(role, id) && !exists(after, id))
            hf_buf_printf(warnings,
                          "holdfast: warning: role %s has a rule for '%s', which no longer exists\n",
                          hf_xml_get_or(role, "id", ""), id);
        warn_below(element, after, role, warnings);
    }
}

void crm_acl_rules_warn(const xmlNode *before, const xmlNode *after, struct hf_buf *warnings)
{
    HF_XML_EACH (role, hf_xml_child(after, "acls"), "acl_role")
        warn_below(before, after, role, warnings);
}

/* --- rules that select nothing --- */

/* Returns the element that the rule names as a primitive, if it is something else. */
static const xmlNode *find_mismatch(const struct crm_edit *edit, const char *xpath, const char **rest)
{
    static const char prefix[] = "//primitive[@id='";
    const char *end =
        strncmp(xpath, prefix, strlen(prefix)) == 0 ? strchr(xpath + strlen(prefix), '\'') : NULL;
    HF_CLEANUP(hf_freep)
    char *id =
        end == NULL ? NULL : hf_strndup(xpath + strlen(prefix), (size_t)(end - xpath) - strlen(prefix));
    const xmlNode *element =
        id == NULL || end[1] != ']' || strchr(end, '|') != NULL ? NULL : crm_edit_find(edit, id);

    *rest = xpath + strlen("//primitive");
    return element == NULL || hf_xml_is(element, "primitive") ? NULL : element;
}

static struct hf_error *check_rule(const struct crm_edit *before, const struct crm_edit *after,
                                   const xmlNode *rule)
{
    const char *xpath = hf_xml_get_or(rule, "xpath", ""), *rest;
    const char *old = hf_xml_get_or(crm_edit_find(before, hf_xml_get_or(rule, "id", "")), "xpath", "");
    bool is_known = strcmp(old, xpath) == 0 && find_mismatch(before, old, &rest) != NULL;
    const xmlNode *element = is_known ? NULL : find_mismatch(after, xpath, &rest);

    if (element == NULL)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "a rule of role %s has no effect, because %s is a %s and not a primitive\n"
                        "hint: write xpath:\"//%s%s\"",
                        hf_xml_get_or(rule->parent, "id", ""), hf_xml_get_or(element, "id", ""),
                        (const char *)element->name, (const char *)element->name, rest);
}

struct hf_error *crm_acl_rules_check_effect(const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(crm_edit_end) struct crm_edit old = {0}, new = {0};
    struct hf_error *error = NULL;

    if (hf_xml_child(after, "acls") == NULL)
        return NULL;
    crm_edit_begin(&old, (xmlNode *)before);
    crm_edit_begin(&new, (xmlNode *)after);
    HF_XML_EACH (role, hf_xml_child(after, "acls"), "acl_role")
        HF_XML_EACH (rule, role, "acl_permission")
            error = error != NULL ? error : check_rule(&old, &new, rule);
    return error;
}
