/* idle_vips.c - see idle_vips.h. */
#include "cli/config/idle_vips.h"

#include <libxml/hash.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"

struct search {
    xmlHashTable *known; /* the ids that need no further warning */
    void (*visit)(void *context, const char *message);
    void *context;
};

static bool idle_vips_is_promotable(const xmlNode *resource)
{
    bool promotable = hf_xml_is(resource, "master");

    if (hf_xml_is(resource, "clone"))
        hf_parse_bool(cib_meta(resource, "promotable"), &promotable);
    return promotable;
}

static void idle_vips_walk(const struct search *search, const xmlNode *container)
{
    HF_XML_EACH_ANY (child, container) {
        const char *id = hf_xml_get_or(child, "id", "");
        HF_CLEANUP(hf_freep) char *message = NULL;

        if (hf_xml_is(child, "group"))
            idle_vips_walk(search, child);
        if (!hf_xml_is(child, "primitive") || !resource_is_vip(child) || resource_is_anycast(child) ||
            xmlHashAddEntry(search->known, BAD_CAST id, (void *)id) != 0 || search->visit == NULL)
            continue;
        message =
            hf_asprintf("no node will serve %s, because a VIP must be in a promotable clone\n"
                        "hint: create it with 'holdfast configure vip', and colocate its services with it",
                        id);
        search->visit(search->context, message);
    }
}

static void idle_vips_search(struct search search, const xmlNode *configuration)
{
    HF_XML_EACH_ANY (top, cib_section(configuration, "resources"))
        if (!idle_vips_is_promotable(top))
            idle_vips_walk(&search, top);
}

void idle_vips_each_warning(const xmlNode *before, const xmlNode *after,
                            void (*visit)(void *context, const char *message), void *context)
{
    xmlHashTable *known = xmlHashCreate(0);

    idle_vips_search((struct search){.known = known}, before);
    idle_vips_search((struct search){.known = known, .visit = visit, .context = context}, after);
    xmlHashFree(known, NULL);
}
