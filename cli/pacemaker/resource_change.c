/* resource_change.c - the commands of crm_resource that edit or delete a resource; see resource.h. */
#include <string.h>

#include "cli/pacemaker/resource.h"
#include "lib/print.h"
#include "lib/secret.h"

xmlNode *resource_new_change(const struct compat *compat)
{
    xmlNode *change = xmlNewNode(NULL, (const xmlChar *)"change");

    hf_xml_set(change, "origin", compat->name);
    return change;
}

int resource_send(struct compat *compat, const xmlNode *request)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(request, false);
    struct hf_error *error = compat_call(compat, text, NULL);

    return error != NULL ? compat_fail_error(compat, error) : COMPAT_OK;
}

/* --- parameters --- */

static struct cib_pair_place place_in(const struct resource_options *options, const xmlNode *resource)
{
    return (struct cib_pair_place){.owner = resource,
                                   .owner_id = hf_xml_get_or(resource, "id", ""),
                                   .kind = options->element,
                                   .set = options->set,
                                   .id = options->pair,
                                   .name = options->name};
}

static const xmlNode *pair_of(const struct resource_options *options, const xmlNode *resource)
{
    const struct cib_pair_place place = place_in(options, resource);

    return cib_pair_find(&place);
}

static int change_one(struct compat *compat, const struct resource_options *options, const xmlNode *resource)
{
    struct cib_pair_place place = place_in(options, resource);
    HF_CLEANUP(hf_freep) char *new_set = hf_asprintf("%s-%s", place.owner_id, place.kind), *id = NULL;
    const xmlNode *found = cib_pair_find(&place);
    bool deleting = options->command == 'd';
    struct hf_error *error;
    const char *set;

    if (deleting && found == NULL)
        return COMPAT_OK;
    place.new_set = new_set;
    set = found != NULL ? options->set : cib_pair_target_set(&place);
    if (options->pair != NULL)
        id = hf_strdup(options->pair);
    else
        id =
            found != NULL ? hf_strdup(hf_xml_get_or(found, "id", "")) : hf_asprintf("%s-%s", set, place.name);
    error = compat_change_pair(compat, &place, deleting ? NULL : options->value);
    if (error != NULL)
        return compat_fail_error(compat, error);
    resource_say(compat, options, "%s '%s' option: id=%s%s%s name=%s", deleting ? "Deleted" : "Set",
                 place.owner_id, id, set != NULL ? " set=" : "", set != NULL ? set : "", place.name);
    if (!deleting)
        resource_say(compat, options, " value=%s",
                     hf_secret_name(place.name) ? HF_SECRET_MASK : options->value);
    resource_say(compat, options, "\n");
    return COMPAT_OK;
}

/* A meta attribute is changed where it already is, because that value would otherwise stay in effect. */
static int change_meta(struct compat *compat, const struct resource_options *options)
{
    const xmlNode *resource = options->xml;
    int code = COMPAT_OK;

    if (lookup_is_clone(resource->parent) && pair_of(options, resource) != NULL)
        return change_one(compat, options, resource);
    if (lookup_is_clone(resource) || lookup_is_clone(resource->parent)) {
        const xmlNode *relative =
            lookup_is_clone(resource) ? hf_xml_child(resource, "primitive") : resource->parent;

        return change_one(compat, options,
                          relative != NULL && pair_of(options, relative) != NULL ? relative : resource);
    }
    HF_XML_EACH (member, resource, "primitive")
        if (code == COMPAT_OK && pair_of(options, member) != NULL)
            code = change_one(compat, options, member);
    return code != COMPAT_OK ? code : change_one(compat, options, resource);
}

int resource_change_parameter(struct compat *compat, const struct resource_options *options)
{
    if (options->command == 'p' && options->value == NULL)
        return compat_fail(compat, COMPAT_USAGE, "You need to supply a value with the -v option");
    if (options->force)
        return change_one(compat, options, options->xml);
    if (strcmp(options->element, CIB_META) == 0)
        return change_meta(compat, options);
    if (options->command == 'p' && strcmp(options->element, CIB_PARAMETERS) == 0 &&
        cib_own_pair(lookup_top(options->xml), CIB_META, options->name) != NULL)
        hf_print_message("%s: warning: '%s' is also a meta attribute of '%s'\n"
                         "hint: add --meta to change the meta attribute\n",
                         compat->name, options->name, options->resource);
    return change_one(compat, options, options->xml);
}

/* --- deletion --- */

int resource_delete(struct compat *compat, const struct resource_options *options)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *change = resource_new_change(compat);

    if (options->type == NULL || !hf_xml_is(options->xml, options->type))
        return compat_fail(compat, COMPAT_USAGE, "--delete requires --resource-type %s",
                           (const char *)options->xml->name);
    hf_xml_set(hf_xml_add(change, "delete"), "id", options->resource);
    return resource_send(compat, change);
}
