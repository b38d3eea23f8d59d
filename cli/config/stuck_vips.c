/* stuck_vips.c - see stuck_vips.h. */
#include "cli/config/stuck_vips.h"

#include <string.h>

#include <libxml/hash.h>

#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "daemon/cib/unbound.h"
#include "lib/alloc.h"
#include "lib/xml.h"
#include "proto/attributes.h"

struct search {
    xmlHashTable *resources; /* the outermost ones, by id */
    xmlHashTable *followed;  /* the clones that VIPs follow, by the ids of both */
    xmlHashTable *loose;     /* the VIPs that nothing ties to another resource, by id */
    xmlHashTable *known;     /* the constraints and VIPs that need no further warning */
    void (*visit)(void *context, const char *message);
    void *context;
};

static const xmlChar *stuck_vips_key(const xmlNode *element, const char *attribute)
{
    return (const xmlChar *)hf_xml_get_or(element, attribute, "");
}

static bool stuck_vips_has(const xmlNode *element, const char *attribute, const char *value)
{
    return strcmp(hf_xml_get_or(element, attribute, ""), value) == 0;
}

static bool stuck_vips_is_movable(const xmlNode *resource)
{
    return hf_xml_is(resource, "clone") && resource_is_vip(resource) && !resource_is_anycast(resource);
}

static bool stuck_vips_is_news(const struct search *search, xmlNode *element)
{
    return xmlHashAddEntry(search->known, stuck_vips_key(element, "id"), element) == 0 &&
           search->visit != NULL;
}

/* Nodes report the condition of a resource, and not that of numbered instances. */
static char *stuck_vips_review_clone(const xmlNode *vip, const xmlNode *clone)
{
    bool is_unique = false;

    hf_parse_bool(cib_meta(clone, "globally-unique"), &is_unique);
    if (!is_unique || !resource_is_own(resource_member(clone), "haproxy"))
        return NULL;
    return hf_asprintf("%s will stay on a node where %s has lost its servers, and leave late if it hangs\n"
                       "hint: delete the meta attribute globally-unique",
                       hf_xml_get_or(vip, "id", ""), hf_xml_get_or(clone, "id", ""));
}

static char *stuck_vips_review_follower(const xmlNode *vip, const xmlNode *follower)
{
    if (!resource_is_own(follower, "haproxy") || cib_meta(follower, NODE_CHECK_META) != NULL)
        return NULL;
    return hf_asprintf("%s will stay on a node where %s has lost its servers\n"
                       "hint: let the VIP follow a clone of the proxy, or set the proxy's meta attribute "
                       "'check' to a request that reaches a server",
                       hf_xml_get_or(vip, "id", ""), hf_xml_get_or(follower, "id", ""));
}

static void stuck_vips_take_colocation(const struct search *search, xmlNode *colocation)
{
    const xmlChar *id = stuck_vips_key(colocation, "rsc"), *with_id = stuck_vips_key(colocation, "with-rsc");
    const xmlNode *resource = xmlHashLookup(search->resources, id);
    const xmlNode *with = xmlHashLookup(search->resources, with_id);
    HF_CLEANUP(hf_freep) char *message = NULL;

    xmlHashRemoveEntry(search->loose, id, NULL);
    xmlHashRemoveEntry(search->loose, with_id, NULL);
    HF_XML_EACH (set, colocation, "resource_set")
        HF_XML_EACH (member, set, "resource_ref")
            xmlHashRemoveEntry(search->loose, stuck_vips_key(member, "id"), NULL);
    if (resource == NULL || with == NULL || *stuck_vips_key(colocation, "score") == '-')
        return;
    if (stuck_vips_is_movable(with)) {
        message = stuck_vips_review_follower(with, resource);
    } else if (stuck_vips_is_movable(resource) && hf_xml_is(with, "clone") && !cib_is_promotable(with)) {
        xmlHashAddEntry2(search->followed, id, with_id, colocation);
        message = stuck_vips_review_clone(resource, with);
    }
    if (message != NULL && stuck_vips_is_news(search, colocation))
        search->visit(search->context, message);
}

/* Needs all colocations to have been taken, because the VIP may follow the clone as well. */
static void stuck_vips_take_reversed(const struct search *search, xmlNode *colocation)
{
    const xmlChar *id = stuck_vips_key(colocation, "rsc"), *with_id = stuck_vips_key(colocation, "with-rsc");
    const xmlNode *clone = xmlHashLookup(search->resources, id),
                  *vip = xmlHashLookup(search->resources, with_id);
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (!hf_xml_is(clone, "clone") || !resource_is_own(resource_member(clone), "haproxy") ||
        !stuck_vips_is_movable(vip) || *stuck_vips_key(colocation, "score") == '-' ||
        xmlHashLookup2(search->followed, with_id, id) != NULL || !stuck_vips_is_news(search, colocation))
        return;
    message = hf_asprintf("%s will stay on a node where %s has lost its servers, because constraint %s names "
                          "them in the wrong order\n"
                          "hint: replace it with 'colocation %s 1000: %s:Promoted %s'",
                          with_id, id, stuck_vips_key(colocation, "id"), stuck_vips_key(colocation, "id"),
                          with_id, id);
    search->visit(search->context, message);
}

static void stuck_vips_take_order(const struct search *search, xmlNode *order)
{
    const xmlChar *vip = stuck_vips_key(order, "first"), *clone = stuck_vips_key(order, "then");
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (!stuck_vips_has(order, "first-action", "promote") || !stuck_vips_has(order, "then-action", "start") ||
        xmlHashLookup2(search->followed, vip, clone) == NULL || !stuck_vips_is_news(search, order))
        return;
    message = hf_asprintf("order %s starts %s after %s, which goes only where %s is already running\n"
                          "hint: delete the order; it is either ignored, or keeps the VIP on a sick node",
                          stuck_vips_key(order, "id"), clone, vip, clone);
    search->visit(search->context, message);
}

static void stuck_vips_take_proxy(const struct search *search, const xmlNode *clone)
{
    HF_CLEANUP(hf_freep) char *listeners = proxy_listeners(resource_member(clone));
    const char *proxy = hf_xml_get_or(clone, "id", "");

    HF_XML_EACH (vip, clone->parent, "clone") {
        const char *id = hf_xml_get_or(vip, "id", "");
        HF_CLEANUP(hf_freep) char *message = NULL;

        if (xmlHashLookup(search->loose, (const xmlChar *)id) == NULL ||
            !cib_listeners_name(listeners, resource_member(vip)) || !stuck_vips_is_news(search, vip))
            continue;
        message =
            hf_asprintf("%s will stay on a node where %s is down, although that proxy serves its address\n"
                        "hint: holdfast configure colocation %s-with-proxy 1000: %s:Promoted %s",
                        id, proxy, hf_xml_get_or(resource_member(vip), "id", ""), id, proxy);
        search->visit(search->context, message);
    }
}

static void stuck_vips_take_resource(const struct search *search, xmlNode *resource)
{
    xmlHashAddEntry(search->resources, stuck_vips_key(resource, "id"), resource);
    if (stuck_vips_is_movable(resource) && cib_parameter(resource_member(resource), "sync_group") == NULL)
        xmlHashAddEntry(search->loose, stuck_vips_key(resource, "id"), resource);
}

static void stuck_vips_search(struct search search, const xmlNode *configuration)
{
    search.resources = xmlHashCreate(0);
    search.followed = xmlHashCreate(0);
    search.loose = xmlHashCreate(0);
    HF_XML_EACH_ANY (resource, cib_section(configuration, "resources"))
        stuck_vips_take_resource(&search, resource);
    HF_XML_EACH (colocation, cib_section(configuration, "constraints"), "rsc_colocation")
        stuck_vips_take_colocation(&search, colocation);
    HF_XML_EACH (colocation, cib_section(configuration, "constraints"), "rsc_colocation")
        stuck_vips_take_reversed(&search, colocation);
    HF_XML_EACH (order, cib_section(configuration, "constraints"), "rsc_order")
        stuck_vips_take_order(&search, order);
    HF_XML_EACH (clone, cib_section(configuration, "resources"), "clone")
        if (xmlHashSize(search.loose) > 0 && resource_is_own(resource_member(clone), "haproxy"))
            stuck_vips_take_proxy(&search, clone);
    xmlHashFree(search.loose, NULL);
    xmlHashFree(search.resources, NULL);
    xmlHashFree(search.followed, NULL);
}

void stuck_vips_each_warning(const xmlNode *before, const xmlNode *after,
                             void (*visit)(void *context, const char *message), void *context)
{
    xmlHashTable *known = xmlHashCreate(0);

    stuck_vips_search((struct search){.known = known}, before);
    stuck_vips_search((struct search){.known = known, .visit = visit, .context = context}, after);
    xmlHashFree(known, NULL);
}
