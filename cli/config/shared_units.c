/* shared_units.c - see shared_units.h. */
#include "cli/config/shared_units.h"

#include <libxml/hash.h>
#include <string.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "proto/systemd/unit.h"

struct search {
    xmlHashTable *first;  /* unit name -> id of the first resource */
    xmlHashTable *shared; /* the units that need no further warning */
    void (*visit)(void *context, const char *message);
    void *context;
};

static void shared_units_note(struct search *search, const char *id, const char *type)
{
    HF_CLEANUP(hf_freep) char *unit = unit_name(type), *message = NULL;

    if (xmlHashAddEntry(search->first, BAD_CAST unit, (void *)id) == 0 ||
        xmlHashAddEntry(search->shared, BAD_CAST unit, (void *)id) != 0 || search->visit == NULL)
        return;
    message = hf_asprintf("%s and %s both control the unit %s, so it can run on two nodes at once\n"
                          "hint: keep only one resource for each unit",
                          (const char *)xmlHashLookup(search->first, BAD_CAST unit), id, unit);
    search->visit(search->context, message);
}

static void shared_units_walk(struct search *search, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        const xmlNode *agent = hf_xml_is(child, "primitive") ? resource_agent(child) : NULL;
        const char *class = hf_xml_get_or(agent, "class", "");

        if (hf_xml_is(child, "group") || hf_xml_is(child, "clone"))
            shared_units_walk(search, child);
        else if (strcmp(class, "systemd") == 0 || strcmp(class, "service") == 0)
            shared_units_note(search, hf_xml_get_or(child, "id", ""), hf_xml_get_or(agent, "type", ""));
    }
}

static void shared_units_search(struct search search, const xmlNode *configuration)
{
    search.first = xmlHashCreate(0);
    shared_units_walk(&search, cib_section(configuration, "resources"));
    xmlHashFree(search.first, NULL);
}

void shared_units_each_warning(const xmlNode *before, const xmlNode *after,
                               void (*visit)(void *context, const char *message), void *context)
{
    xmlHashTable *shared = xmlHashCreate(0);

    shared_units_search((struct search){.shared = shared}, before);
    shared_units_search((struct search){.shared = shared, .visit = visit, .context = context}, after);
    xmlHashFree(shared, NULL);
}
