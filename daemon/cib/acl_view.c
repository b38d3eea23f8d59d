/* acl_view.c - what a user may read of the CIB and of old revisions; see acl.h. */
#include <string.h>

#include "daemon/cib/acl-private.h"
#include "daemon/cib/query.h"
#include "lib/balancer.h"
#include "lib/secret.h"
#include "lib/xml.h"
#include "proto/alert.h"
#include "proto/facts/facts.h"

/* --- the parameters of resources --- */

enum { REFERENCES_MAX = 4 }; /* ends a cycle of id-refs */

static void list_hidden(xmlHashTable *index, const xmlNode *element, int references, xmlNode *resource)
{
    const xmlNode *source = references < REFERENCES_MAX ? acl_source(index, element) : NULL;

    /* A hidden reference has no name, because it can stand for any parameter. */
    if ((acl_rights(element) & READ) == 0 && (cib_is_pair(element) || source != NULL))
        hf_xml_set(hf_xml_add(resource, "hidden"), "id", hf_xml_get(element, "name"));
    if (source != NULL)
        list_hidden(index, source, references + 1, resource);
    HF_XML_EACH_ANY (child, element)
        if (hf_xml_is(child, "instance_attributes") || cib_is_pair(child))
            list_hidden(index, child, references, resource);
}

static void list_resources(xmlHashTable *index, const xmlNode *parent, xmlNode *list)
{
    HF_XML_EACH_ANY (element, parent) {
        xmlNode *resource;

        if (!hf_xml_is(element, "primitive")) {
            list_resources(index, element, list);
            continue;
        }
        resource = hf_xml_add(list, "resource");
        hf_xml_set(resource, "id", hf_xml_get(element, "id"));
        hf_xml_set(resource, "type", hf_xml_get(element, "type"));
        if ((acl_rights(element) & READ) == 0 && hf_xml_child(element, "instance_attributes") == NULL)
            hf_xml_add(resource, "hidden");
        /* A primitive inherits the parameters of its group and its clone. */
        for (const xmlNode *owner = element; !hf_xml_is(owner, "resources"); owner = owner->parent)
            list_hidden(index, owner, 0, resource);
    }
}

static xmlNode *hidden_parameters(const xmlNode *marked)
{
    HF_CLEANUP(acl_index_freep) xmlHashTable *index = acl_index(marked);
    xmlNode *list = xmlNewNode(NULL, (const xmlChar *)"restrictions");

    list_resources(index, hf_xml_child(hf_xml_child(marked, "configuration"), "resources"), list);
    return list;
}

xmlNode *cib_acl_restrictions(const struct cib_acl *acl, const xmlNode *cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = acl_marked_copy(acl, cib);

    return hidden_parameters(xmlDocGetRootElement(copy));
}

static bool is_report(const xmlNode *element, const char *kind, const char *id)
{
    const char *found = strstr(hf_xml_get_or(element, "name", ""), kind);

    return found != NULL && strcmp(found + strlen(kind), id) == 0;
}

/* The status of a load balancer quotes parts of its parameters, such as the address of one server. */
static void hide_balancer_status(xmlNode *element, const xmlNode *resource)
{
    const char *id = hf_xml_get_or(resource, "id", "");

    if (is_report(element, HF_BALANCER_NEWS, id) ||
        strcmp(hf_xml_get_or(element, "name", ""), facts_attribute(FACTS_SERVERS)) == 0 ||
        (is_report(element, HF_BALANCER_IDLE, id) &&
         hf_xml_child_by_id(resource, "hidden", "real_servers") != NULL))
        acl_mark(element, DENY);
    if (hf_xml_is(element, "lrm_resource")) {
        const char *instance = hf_xml_get_or(element, "id", "");

        if (strcspn(instance, ":") == strlen(id) && strncmp(instance, id, strlen(id)) == 0)
            HF_XML_EACH (operation, element, "lrm_rsc_op")
                hf_xml_set(operation, "exit-reason", NULL);
        return;
    }
    HF_XML_EACH_ANY (child, element)
        hide_balancer_status(child, resource);
}

static void hide_balancers(const xmlNode *marked)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *list = hidden_parameters(marked);

    HF_XML_EACH (resource, list, "resource")
        if (strcmp(hf_xml_get_or(resource, "type", ""), "IPVS") == 0 &&
            hf_xml_child(resource, "hidden") != NULL)
            hide_balancer_status(hf_xml_child(marked, "status"), resource);
}

/* --- the current CIB --- */

static void keep_attributes(xmlNode *element, const char *const *names, size_t count)
{
    for (xmlAttr *attribute = element->properties, *next; attribute != NULL; attribute = next) {
        next = attribute->next;
        if (!acl_is_among((const char *)attribute->name, names, count))
            xmlRemoveProp(attribute);
    }
}

/* Every program expects these elements, and their presence reveals nothing. */
static bool is_frame(const xmlNode *element)
{
    static const char *const frame[] = {"cib",   "configuration", "status",     "crm_config",
                                        "nodes", "resources",     "constraints"};
    int depth = 0;

    for (const xmlNode *parent = element->parent; parent != NULL && parent->type == XML_ELEMENT_NODE;
         parent = parent->parent)
        depth++;
    return depth <= 2 && acl_is_among((const char *)element->name, frame, HF_ARRAY_LENGTH(frame));
}

/* The content that was removed from the user's view. */
struct hidden {
    bool any;
    char **values; /* of nvpairs */
    size_t count, capacity;
};

static void note_value(struct hidden *hidden, const xmlNode *element)
{
    const char *value = cib_is_pair(element) ? hf_xml_get(element, "value") : NULL;

    if (value == NULL)
        return;
    hf_grow(&hidden->values, &hidden->capacity, hidden->count + 1, sizeof(*hidden->values));
    hidden->values[hidden->count++] = hf_strdup(value);
}

static void hidden_clear(struct hidden *hidden)
{
    for (size_t i = 0; i < hidden->count; i++)
        free(hidden->values[i]);
    free(hidden->values);
}

/* Removes unreadable content.  Returns false if the element itself can be removed. */
static bool purge(xmlNode *element, unsigned inherited, struct hidden *hidden)
{
    static const char *const names[] = {"id"};
    static const char *const versions[] = {"admin_epoch", "epoch", "num_updates", "validate-with",
                                           "crm_feature_set"};
    unsigned rights = acl_permitted(element, inherited);
    bool visible = (rights & READ) != 0 || is_frame(element);

    for (xmlNode *child = element->children, *next; child != NULL; child = next) {
        next = child->next;
        if (child->type != XML_ELEMENT_NODE)
            continue;
        if (purge(child, rights, hidden))
            visible = true;
        else
            hf_xml_remove(child);
    }
    if ((rights & READ) == 0) {
        if (!is_frame(element))
            hidden->any = true;
        note_value(hidden, element);
        if (hf_xml_is(element, "cib"))
            keep_attributes(element, versions, HF_ARRAY_LENGTH(versions));
        else
            keep_attributes(element, names, HF_ARRAY_LENGTH(names));
    }
    return visible;
}

/* A digest would let the user verify guesses of a hidden parameter. */
static void remove_digests(xmlNode *element)
{
    if (hf_xml_is(element, "lrm_rsc_op") && hf_xml_get(element, "op-digest") != NULL) {
        hf_xml_set(element, "op-digest", HF_SECRET_DIGEST);
        hf_xml_set(element, "op-restart-digest", NULL);
        hf_xml_set(element, "op-secure-digest", NULL);
    }
    HF_XML_EACH_ANY (child, element)
        remove_digests(child);
}

/* A failed agent may have quoted hidden values. */
static void remove_from_reasons(xmlNode *element, const struct hidden *hidden)
{
    const char *reason = hf_xml_is(element, "lrm_rsc_op") ? hf_xml_get(element, "exit-reason") : NULL;

    if (reason != NULL && *reason != '\0') {
        HF_CLEANUP(hf_freep) char *text = hf_strdup(reason);

        for (size_t i = 0; i < hidden->count; i++)
            hf_secret_erase(text, hidden->values[i]);
        hf_xml_set(element, "exit-reason", text);
    }
    HF_XML_EACH_ANY (child, element)
        remove_from_reasons(child, hidden);
}

/* The record of the last alert quotes the findings about every resource. */
static void remove_alert_records(xmlNode *element)
{
    for (xmlNode *child = xmlFirstElementChild(element), *next; child != NULL; child = next) {
        next = xmlNextElementSibling(child);
        if (strcmp(hf_xml_get_or(child, "name", ""), ALERT_REPORTED_ATTRIBUTE) == 0)
            hf_xml_remove(child);
        else
            remove_alert_records(child);
    }
}

/* The command line of the last change may contain hidden values. */
static void remove_origin(xmlNode *cib)
{
    hf_xml_set(cib, "update-client", NULL);
}

xmlDoc *cib_acl_visible(const struct cib_acl *acl, const xmlNode *cib, bool *whole)
{
    xmlDoc *copy = acl_marked_copy(acl, cib);
    xmlNode *root = xmlDocGetRootElement(copy);
    struct hidden configuration = {.any = false}, status = {.any = false};
    unsigned rights = acl_permitted(root, 0);

    hide_balancers(root);
    HF_XML_EACH (section, root, "configuration")
        purge(section, rights, &configuration);
    HF_XML_EACH (section, root, "status")
        purge(section, rights, &status);
    purge(root, 0, &status);
    if (configuration.any) {
        remove_digests(root);
        remove_from_reasons(root, &configuration);
        remove_alert_records(hf_xml_child(root, "status"));
        remove_origin(root);
    }
    if (whole != NULL)
        *whole = !configuration.any;
    hidden_clear(&configuration);
    hidden_clear(&status);
    return copy;
}

/* --- old revisions --- */

/* A renamed object is recognized by its children, which keep their ids. */
static const xmlNode *successor_of(xmlHashTable *current, const xmlNode *old)
{
    const xmlNode *same = acl_find(current, old, "id");

    if (same != NULL)
        return same;
    HF_XML_EACH_ANY (child, old) {
        same = successor_of(current, child);
        if (same != NULL && xmlStrEqual(same->parent->name, old->name))
            return same->parent;
    }
    return NULL;
}

static void mark_as_current(xmlHashTable *current, const xmlNode *parent)
{
    HF_XML_EACH_ANY (old, parent) {
        const xmlNode *successor = successor_of(current, old);

        if (successor != NULL ? (acl_rights(successor) & READ) == 0 : (acl_marks(old) & WAS_DENIED) != 0)
            acl_mark(old, DENY);
        mark_as_current(current, old);
    }
}

xmlDoc *cib_acl_visible_revision(const struct cib_acl_user *user, const xmlNode *cib, const xmlNode *old)
{
    HF_CLEANUP(cib_acl_freep) struct cib_acl *acl = acl_read(cib, user), *old_acl = acl_read(old, user);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *marked = acl_marked_copy(acl, cib);
    HF_CLEANUP(acl_index_freep) xmlHashTable *current = acl_index(xmlDocGetRootElement(marked));
    HF_CLEANUP(hidden_clear) struct hidden hidden = {.any = false};
    xmlDoc *copy = acl_marked_copy(acl, old);

    for (size_t i = 0; i < old_acl->count; i++)
        if (old_acl->permissions[i].kind == DENY)
            acl_apply(copy, &(struct permission){WAS_DENIED, old_acl->permissions[i].xpath});
    mark_as_current(current, xmlDocGetRootElement(copy));
    purge(xmlDocGetRootElement(copy), 0, &hidden);
    return copy;
}

/* --- messages --- */

static void conceal_ids(const xmlNode *parent, char *message)
{
    HF_XML_EACH_ANY (element, parent) {
        const char *id = hf_xml_get(element, "id");

        if (id != NULL && (acl_rights(element) & READ) == 0) {
            HF_CLEANUP(hf_freep) char *quoted = hf_asprintf("\"%s\"", id);

            for (char *at = message; (at = strstr(at, quoted)) != NULL; at++)
                memset(at + 1, '*', strlen(id));
        }
        conceal_ids(element, message);
    }
}

struct hf_error *cib_acl_conceal(const struct cib_acl *acl, const xmlNode *cib, const struct hf_error *error)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = acl_marked_copy(acl, cib);
    HF_CLEANUP(hf_freep) char *message = hf_strdup(hf_error_text(error));

    conceal_ids(hf_xml_child(xmlDocGetRootElement(copy), "configuration"), message);
    return hf_error_new(hf_error_kind(error), "%s", message);
}
