/* fuzz_acl.c - ACL rules from any bytes.
 *
 * Each line is a rule: KIND ATTRIBUTE VALUE.  The rest, from a line that begins with <, is the CIB that the
 * user wants to have.  The user also has a rule that denies one password, so no role may reveal or change it.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/acl.h"
#include "daemon/cib/acl_path.h"
#include "lib/xml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char base[] =
    "<cib><configuration><crm_config><cluster_property_set id='options'>"
    "<nvpair id='acl' name='enable-acl' value='true'/></cluster_property_set></crm_config>"
    "<resources><primitive id='db' type='IPVS'><instance_attributes id='set'>"
    "<nvpair id='pair' name='password' value='covered'/></instance_attributes></primitive></resources>"
    "<acls><acl_role id='role'><acl_permission id='rule' kind='deny' reference='pair'/></acl_role>"
    "<acl_target id='ann'><role id='role'/></acl_target></acls></configuration><status/></cib>";

static void add_rule(xmlNode *role, char *line)
{
    const char *kind = strsep(&line, " "), *attribute = strsep(&line, " ");
    xmlNode *rule;

    if (line == NULL || !xmlCheckUTF8((const xmlChar *)line))
        return;
    rule = hf_xml_add(role, "acl_permission");
    hf_xml_set(rule, "kind", *kind == 'r' ? "read" : *kind == 'w' ? "write" : "deny");
    hf_xml_set(rule, *attribute == 'x' ? "xpath" : *attribute == 'r' ? "reference" : "object-type", line);

    HF_CLEANUP(hf_freep) char *renamed = cib_acl_path_renamed(line, "db", "other");

    if (cib_acl_path_names(renamed, "db"))
        abort();
}

static bool has_password(xmlDoc *cib)
{
    xmlXPathObject *found = cib_acl_evaluate(cib, "//*[@*[local-name()='value']='covered']");
    bool has = found != NULL && found->nodesetval != NULL && found->nodesetval->nodeNr > 0;

    xmlXPathFreeObject(found);
    return has;
}

static void exercise(const xmlNode *cib, xmlDoc *wanted)
{
    const struct cib_acl_user user = {.name = "ann"};
    const xmlNode *after = xmlDocGetRootElement(wanted);
    HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = cib_acl_new(cib, &user);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *visible = cib_acl_visible(acl, cib, NULL);
    HF_CLEANUP(hf_error_freep) struct hf_error *refusal = NULL;

    if (has_password(visible))
        abort();
    if (!hf_xml_is(after, "cib"))
        return;
    refusal = cib_acl_check(acl, cib, after);
    if (refusal == NULL && !has_password(wanted))
        abort();
    xmlFreeDoc(cib_acl_visible(acl, after, NULL));
    xmlFreeDoc(cib_acl_visible_revision(&user, cib, after));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *wanted = NULL;
    char *rest = text;
    xmlNode *acls;

    hf_xml_init();
    hf_error_free(hf_xml_parse(base, strlen(base), "base", &cib));
    acls = hf_xml_child(hf_xml_child(xmlDocGetRootElement(cib), "configuration"), "acls");
    while (rest != NULL && *rest != '<')
        add_rule(hf_xml_child(acls, "acl_role"), strsep(&rest, "\n"));
    if (rest != NULL)
        hf_error_free(hf_xml_parse(rest, strlen(rest), "fuzz", &wanted));
    exercise(xmlDocGetRootElement(cib), wanted);
    return 0;
}
