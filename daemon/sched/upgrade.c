/* upgrade.c - brings an old configuration into today's shape, on a copy.
 *
 * Most of what changed its name since schema 3.0 is understood where it is read.  What is older is the
 * business of daemon/cib/schema-upgrade.h, and mostly done before the configuration gets here.  Here are the
 * changes of shape before 4.0: <master>; ping nodes; agents of upstart and nagios, and rkt's containers,
 * which nothing runs any more. */
#include "daemon/cib/pairs.h"
#include "daemon/cib/schema-upgrade.h"
#include "daemon/sched/model.h"

enum { BEFORE_3 = 1, BEFORE_4 = 2 };

static bool is_resource(const xmlNode *element)
{
    return hf_xml_is(element, "primitive") || hf_xml_is(element, "group") || hf_xml_is(element, "clone") ||
           hf_xml_is(element, "master") || hf_xml_is(element, "bundle");
}

/* --- before 4.0 --- */

static bool is_gone_class(const char *class)
{
    return sc_ieq(class, "upstart") || sc_ieq(class, "nagios");
}

/* Whether nothing runs such a resource any more: by its class, its template's, or that of all its members. */
static bool is_gone(const xmlNode *resources, const xmlNode *resource)
{
    bool any = false;

    if (hf_xml_is(resource, "bundle"))
        return hf_xml_child(resource, "rkt") != NULL;
    if (hf_xml_is(resource, "primitive") || hf_xml_is(resource, "template")) {
        const char *template = hf_xml_get(resource, "template");
        const xmlNode *source =
            template == NULL ? resource : hf_xml_child_by_id(resources, "template", template);
        return source != NULL && is_gone_class(hf_xml_get(source, "class"));
    }
    HF_XML_EACH_ANY (child, resource) {
        if (!hf_xml_is(child, "primitive") && !hf_xml_is(child, "group"))
            continue;
        if (!is_gone(resources, child))
            return false;
        any = true;
    }
    return any;
}

static void make_promotable(xmlNode *resource)
{
    xmlNode *set = hf_xml_add(resource, "meta_attributes");

    xmlNodeSetName(resource, (const xmlChar *)"clone");
    hf_xml_setf(set, "id", "%s-promotable", hf_xml_get_or(resource, "id", ""));
    hf_xml_set(set, "score", "INFINITY"); /* whatever else is said */
    cib_pair_add(set, "promotable", "true");
}

/* The first element outside of going that means that one by its id; NULL: there is none. */
static xmlNode *first_reference(xmlNode *below, const xmlNode *meant, const xmlNode *going)
{
    HF_XML_EACH_ANY (child, below) {
        if (child == going)
            continue;
        if (hf_xml_is(child, (const char *)meant->name) &&
            sc_eq(hf_xml_get(child, "id-ref"), hf_xml_get(meant, "id")))
            return child;
        xmlNode *found = first_reference(child, meant, going);
        if (found != NULL)
            return found;
    }
    return NULL;
}

/* What is defined in going and meant elsewhere is defined there from now on. */
static void keep_definitions(xmlNode *configuration, xmlNode *part, const xmlNode *going)
{
    xmlNode *reference = hf_xml_get(part, "id") == NULL ? NULL : first_reference(configuration, part, going);

    if (reference != NULL) {
        HF_XML_EACH_ATTRIBUTE (attr, part)
            if (sc_get(reference, attr.name) == NULL)
                hf_xml_set(reference, attr.name, attr.value);
        hf_xml_set(reference, "id-ref", NULL);
        xmlAddChildList(reference, xmlDocCopyNodeList(part->doc, part->children));
        return;
    }
    HF_XML_EACH_ANY (child, part)
        keep_definitions(configuration, child, going);
}

static void drop(xmlNode *configuration, xmlNode *going)
{
    keep_definitions(configuration, going, going);
    hf_xml_remove(going);
}

/* References to what is gone go too, and so do the constraints of which nothing is left. */
static void drop_references(xmlNode *configuration, const char *id)
{
    static const char *const named[] = {"rsc", "with-rsc", "first", "then"};
    xmlNode *next = NULL;

    for (xmlNode *constraint = hf_xml_child(hf_xml_child(configuration, "constraints"), NULL);
         constraint != NULL; constraint = next) {
        bool empty = false, had_set = hf_xml_child(constraint, "resource_set") != NULL;
        next = hf_xml_next(constraint, NULL);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(named); i++)
            empty |= sc_eq(hf_xml_get(constraint, named[i]), id);
        xmlNode *next_set = NULL;
        for (xmlNode *set = hf_xml_child(constraint, "resource_set"); set != NULL; set = next_set) {
            xmlNode *ref = hf_xml_child_by_id(set, "resource_ref", id);
            next_set = hf_xml_next(set, "resource_set");
            if (ref != NULL)
                hf_xml_remove(ref);
            if (ref != NULL && hf_xml_child(set, "resource_ref") == NULL)
                hf_xml_remove(set);
        }
        if (empty || (had_set && hf_xml_child(constraint, "resource_set") == NULL))
            drop(configuration, constraint);
    }
}

static void upgrade_to_4(xmlNode *configuration, xmlNode *parent)
{
    const xmlNode *resources = hf_xml_child(configuration, "resources");
    xmlNode *next = NULL;

    for (xmlNode *child = hf_xml_child(parent, NULL); child != NULL; child = next) {
        next = hf_xml_next(child, NULL);
        if (!is_resource(child))
            continue;
        bool gone = is_gone(resources, child);
        upgrade_to_4(configuration, child);
        if (gone) {
            drop_references(configuration, hf_xml_get_or(child, "id", ""));
            drop(configuration, child);
        } else if (hf_xml_is(child, "master")) {
            make_promotable(child);
        }
    }
}

/* A ping node is one on which nothing may run, and nothing need be looked for. */
static void upgrade_nodes(xmlNode *configuration)
{
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        if (!sc_eq(hf_xml_get(node, "type"), "ping"))
            continue;
        xmlNode *ban = hf_xml_add(hf_xml_ensure(configuration, "constraints"), "rsc_location");
        hf_xml_set(node, "type", "member");
        hf_xml_setf(ban, "id", "ping-node-%s", hf_xml_get_or(node, "id", ""));
        hf_xml_set(ban, "rsc-pattern", ".*");
        hf_xml_set(ban, "node", hf_xml_get(node, "uname"));
        hf_xml_set(ban, "score", "-INFINITY");
        hf_xml_set(ban, "resource-discovery", "never");
    }
}

/* --- the whole --- */

static bool has_old_resource(const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "master") || hf_xml_child(child, "rkt") != NULL ||
            is_gone_class(hf_xml_get(child, "class")))
            return true;
        if (is_resource(child) && !hf_xml_is(child, "primitive") && has_old_resource(child))
            return true;
    }
    return false;
}

/* Which upgrades the configuration needs. */
static int is_old(const xmlNode *root)
{
    const xmlNode *configuration = hf_xml_child(root, "configuration");
    int old = 0;

    if (cib_schema_is_old(hf_xml_get(root, "validate-with")))
        old |= BEFORE_3;
    if (has_old_resource(hf_xml_child(configuration, "resources")))
        old |= BEFORE_4;
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node")
        if (sc_eq(hf_xml_get(node, "type"), "ping"))
            old |= BEFORE_4;
    return old;
}

/* A copy of cib in today's shape, or NULL if it has that already. */
xmlDoc *sc_upgrade(const xmlDoc *cib)
{
    int old = is_old(xmlDocGetRootElement(cib));

    if (old == 0)
        return NULL;
    xmlDoc *copy = hf_xml_copy_as_document(xmlDocGetRootElement(cib));
    xmlNode *configuration = hf_xml_child(xmlDocGetRootElement(copy), "configuration");
    if (configuration == NULL)
        return copy;
    if (old & BEFORE_3)
        cib_schema_upgrade_configuration(configuration, true, NULL);
    upgrade_to_4(configuration, hf_xml_child(configuration, "resources"));
    upgrade_nodes(configuration);
    return copy;
}
