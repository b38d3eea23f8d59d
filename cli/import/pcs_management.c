/* pcs_management.c - `pcs resource enable', `disable', `manage' and `unmanage', of resources and of tags. */
#include <string.h>

#include "cli/crm/print.h"
#include "cli/import/replay.h"
#include "lib/xml.h"

typedef void resource_change(struct replay *replay, xmlNode *resource);

static void set_meta(struct replay *replay, xmlNode *resource, const char *name, const char *value)
{
    crm_edit_set_attribute(&replay->edit, resource, "meta_attributes", name, value);
}

/* With --monitor, the monitors are switched on or off together with the management. */
static void switch_monitors(const struct replay *replay, xmlNode *resource, const char *enabled)
{
    if (replay_option(replay, "--monitor") == NULL)
        return;
    HF_XML_EACH (op, hf_xml_child(resource, "operations"), "op")
        if (strcmp(hf_xml_get_or(op, "name", ""), "monitor") == 0)
            hf_xml_set(op, "enabled", enabled);
}

/* pcs marks the primitives and not their group or clone, so that each can be managed again separately. */
static void unmanage(struct replay *replay, xmlNode *resource)
{
    if (hf_xml_is(resource, "primitive"))
        set_meta(replay, resource, "is-managed", "false");
    switch_monitors(replay, resource, "false");
    HF_XML_EACH_ANY (inner, resource)
        if (crm_is_resource(inner))
            unmanage(replay, inner);
}

static void manage_below(struct replay *replay, xmlNode *resource)
{
    set_meta(replay, resource, "is-managed", NULL);
    switch_monitors(replay, resource, NULL);
    HF_XML_EACH_ANY (inner, resource)
        if (crm_is_resource(inner))
            manage_below(replay, inner);
}

static void manage(struct replay *replay, xmlNode *resource)
{
    manage_below(replay, resource);
    for (xmlNode *outer = resource->parent; crm_is_resource(outer); outer = outer->parent)
        set_meta(replay, outer, "is-managed", NULL);
}

static void disable(struct replay *replay, xmlNode *resource)
{
    set_meta(replay, resource, "target-role", "Stopped");
}

/* A clone and the resource in it are enabled together. */
static void enable(struct replay *replay, xmlNode *resource)
{
    set_meta(replay, resource, "target-role", NULL);
    if (hf_xml_is(resource->parent, "clone"))
        set_meta(replay, resource->parent, "target-role", NULL);
    HF_XML_EACH_ANY (inner, resource)
        if (hf_xml_is(resource, "clone") && crm_is_resource(inner))
            set_meta(replay, inner, "target-role", NULL);
}

static struct hf_error *change_tagged(struct replay *replay, const xmlNode *tag, resource_change *change)
{
    HF_XML_EACH (reference, tag, "obj_ref") {
        const char *id = hf_xml_get_or(reference, "id", "");
        xmlNode *resource = crm_edit_find(&replay->edit, id);

        if (resource == NULL || !crm_is_resource(resource))
            return hf_error_new(HF_REFUSED, "the script has not created '%s'", id);
        change(replay, resource);
    }
    return NULL;
}

struct hf_error *pcs_manage(struct replay *replay, const char *verb)
{
    resource_change *change = replay_is(verb, "enable")    ? enable
                              : replay_is(verb, "disable") ? disable
                              : replay_is(verb, "manage")  ? manage
                                                           : unmanage;
    struct hf_error *error = NULL;

    for (xmlNode *object;
         error == NULL && replay->left > 0 && (error = replay_object(replay, &object)) == NULL;) {
        if (hf_xml_is(object, "tag"))
            error = change_tagged(replay, object, change);
        else if (crm_is_resource(object))
            change(replay, object);
        else
            error = hf_error_new(HF_REFUSED, "'%s' is neither a resource nor a tag", replay->item->id);
    }
    return error;
}
