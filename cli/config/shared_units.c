/* shared_units.c - see shared_units.h. */
#include "cli/config/shared_units.h"

#include <libxml/hash.h>
#include <string.h>

#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "proto/systemd/unit.h"

struct search {
    xmlHashTable *first;  /* unit name or device -> id of the first resource */
    xmlHashTable *shared; /* the keys that need no further warning */
    void (*visit)(void *context, const char *message);
    void *context;
};

/* Returns the id of an earlier resource with this key, if that needs a warning; otherwise NULL. */
static const char *shared_units_rival(struct search *search, const char *id, const char *key)
{
    if (xmlHashAddEntry(search->first, BAD_CAST key, (void *)id) == 0 ||
        xmlHashAddEntry(search->shared, BAD_CAST key, (void *)id) != 0 || search->visit == NULL)
        return NULL;
    return xmlHashLookup(search->first, BAD_CAST key);
}

static void shared_units_note(struct search *search, const char *id, const char *type)
{
    HF_CLEANUP(hf_freep) char *unit = unit_name(type), *message = NULL;
    const char *rival = shared_units_rival(search, id, unit);

    if (rival == NULL)
        return;
    message = hf_asprintf("%s and %s both control the unit %s, so it can run on two nodes at once\n"
                          "hint: keep only one resource for each unit",
                          rival, id, unit);
    search->visit(search->context, message);
}

/* Other types of file systems may be mounted more than once. */
static void shared_units_note_mount(struct search *search, const xmlNode *primitive)
{
    const char *device = cib_parameter(primitive, "device"), *type = cib_parameter(primitive, "fstype");
    const char *id = hf_xml_get_or(primitive, "id", ""), *rival;
    HF_CLEANUP(hf_freep) char *message = NULL;

    if (device == NULL || type == NULL ||
        (strncmp(type, "ext", strlen("ext")) != 0 && strcmp(type, "xfs") != 0))
        return;
    rival = shared_units_rival(search, id, device);
    if (rival == NULL)
        return;
    message = hf_asprintf(
        "%s and %s both mount %s, so two nodes can write to it at once unless they are colocated\n"
        "hint: never enable both resources; the stop of one may also unmount the other",
        rival, id, device);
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
        else if (strcmp(hf_xml_get_or(agent, "type", ""), "Filesystem") == 0)
            shared_units_note_mount(search, child);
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
