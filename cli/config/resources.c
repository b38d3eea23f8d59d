/* resources.c - see resources.h. */
#include "cli/config/resources.h"

#include <string.h>

#include "cli/crm/print.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

xmlNode *resource_find(const struct crm_edit *edit, const char *id)
{
    xmlNode *found = crm_edit_find(edit, id);

    return found != NULL && crm_is_resource(found) ? found : NULL;
}

struct hf_error *resource_missing(const struct crm_edit *edit, const char *id)
{
    const char *candidate[512], *near;
    size_t count = 0;

    HF_XML_EACH_ANY (resource, hf_xml_child(edit->configuration, "resources"))
        if (count < HF_ARRAY_LENGTH(candidate))
            candidate[count++] = hf_xml_get_or(resource, "id", "");
    near = crm_near_miss(id, candidate, count);
    return hf_error_new(HF_REFUSED, "resource '%s' does not exist%s%s%s", id,
                        near != NULL ? "; did you mean '" : "", near != NULL ? near : "",
                        near != NULL ? "'?" : "\nhint: 'holdfast resource list' lists the resources");
}

bool resource_node_exists(const xmlNode *configuration, const char *name)
{
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node")
        if (strcmp(hf_xml_get_or(node, "uname", ""), name) == 0)
            return true;
    /* Remote and guest nodes need not be in <nodes>. */
    HF_XML_EACH_ANY (resource, hf_xml_child(configuration, "resources"))
        if (strcmp(hf_xml_get_or(resource, "id", ""), name) == 0)
            return true;
    return false;
}

const xmlNode *resource_promotable(const xmlNode *resource)
{
    for (; resource != NULL && crm_is_resource(resource); resource = resource->parent)
        if (cib_is_promotable(resource))
            return resource;
    return NULL;
}

const xmlNode *resource_member(const xmlNode *resource)
{
    HF_XML_EACH_ANY (child, resource)
        if (crm_is_resource(child))
            return child;
    return NULL;
}

const xmlNode *resource_agent(const xmlNode *primitive)
{
    const char *template = hf_xml_get(primitive, "template");
    const xmlNode *section = primitive == NULL ? NULL : primitive->parent;

    while (section != NULL && !hf_xml_is(section, "resources"))
        section = section->parent;
    return template == NULL ? primitive : hf_xml_child_by_id(section, "template", template);
}

bool resource_is_own(const xmlNode *element, const char *type)
{
    return hf_xml_is(element, "primitive") &&
           strcmp(hf_xml_get_or(resource_agent(element), "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(resource_agent(element), "type", ""), type) == 0;
}

bool resource_is_anycast(const xmlNode *resource)
{
    const xmlNode *vip = hf_xml_is(resource, "clone") ? resource_member(resource) : resource;
    const char *announce = resource_is_own(vip, "VIP") ? cib_parameter(vip, "announce") : NULL;

    return announce != NULL && strcmp(announce, "anycast") == 0;
}

bool resource_is_vip(const xmlNode *resource)
{
    while (resource != NULL && !hf_xml_is(resource, "primitive"))
        resource = resource_member(resource);
    resource = resource_agent(resource);
    return strcmp(hf_xml_get_or(resource, "class", ""), "ocf") == 0 &&
           strcmp(hf_xml_get_or(resource, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(resource, "type", ""), "VIP") == 0;
}

const xmlNode *resource_in(const xmlDoc *cib, const char *id)
{
    struct crm_edit edit;
    const xmlNode *found;

    crm_edit_begin(&edit, hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration"));
    found = crm_edit_find(&edit, id);
    crm_edit_end(&edit);
    return found;
}

/* Whether id is an implicit resource of the bundle: BUNDLE-ip-ADDRESS, BUNDLE-docker-0 or the connection
 * BUNDLE-0. */
static bool is_of_bundle(const char *bundle, const char *id)
{
    static const char *const parts[] = {"ip-", "docker-", "podman-", "rkt-"};
    size_t length = strlen(bundle);
    const char *rest = id + length + 1;

    if (strncmp(id, bundle, length) != 0 || id[length] != '-')
        return false;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        if (strncmp(rest, parts[i], strlen(parts[i])) == 0)
            return true;
    return *rest != '\0' && strspn(rest, "0123456789") == strlen(rest);
}

bool resource_covers(const xmlNode *resource, const char *id)
{
    const char *own = hf_xml_get_or(resource, "id", "");
    size_t length = strlen(own);

    if (strncmp(id, own, length) == 0 && (id[length] == '\0' || id[length] == ':'))
        return true;
    if (hf_xml_is(resource, "bundle") && is_of_bundle(own, id))
        return true;
    HF_XML_EACH_ANY (child, resource)
        if (crm_is_resource(child) && resource_covers(child, id))
            return true;
    return false;
}

bool resource_related(const xmlNode *resource, const char *id)
{
    for (const xmlNode *at = resource->parent; at != NULL && crm_is_resource(at); at = at->parent)
        if (strcmp(hf_xml_get_or(at, "id", ""), id) == 0)
            return true;
    return resource_covers(resource, id);
}

static bool has_fence_device(const xmlNode *element)
{
    HF_XML_EACH_ANY (child, element)
        if (strcmp(hf_xml_get_or(child, "class", ""), "stonith") == 0 || has_fence_device(child))
            return true;
    return false;
}

bool resource_fencing_is_settled(const xmlNode *configuration)
{
    return cib_any_value(hf_xml_child(configuration, "crm_config"), CIB_PROPERTIES, "stonith-enabled") !=
               NULL ||
           has_fence_device(hf_xml_child(configuration, "resources"));
}
