/* old_nodes.c - see old_nodes.h. */
#include "cli/config/old_nodes.h"

#include <libxml/hash.h>

#include "lib/xml.h"

struct search {
    xmlHashTable *known; /* the ids of the VIPs that had a new parameter before */
    struct cib_new_parameter found;
};

static void note_use(void *context, const struct cib_new_parameter *use)
{
    xmlHashAddEntry(context, (const xmlChar *)hf_xml_get_or(use->vip, "id", ""), context);
}

static void take_if_new(void *context, const struct cib_new_parameter *use)
{
    struct search *search = context;

    if (xmlHashLookup(search->known, (const xmlChar *)hf_xml_get_or(use->vip, "id", "")) == NULL)
        search->found = *use;
}

bool old_nodes_find_new_use(const xmlNode *before, const xmlNode *after, struct cib_new_parameter *use)
{
    struct search search = {.known = xmlHashCreate(16)};

    cib_each_new_parameter(before, note_use, search.known);
    cib_each_new_parameter(after, take_if_new, &search);
    xmlHashFree(search.known, NULL);
    *use = search.found;
    return use->vip != NULL;
}

struct hf_error *old_nodes_refuse(const xmlNode *node, const struct cib_new_parameter *use)
{
    /* A daemon that does not report versions is itself older. */
    HF_XML_EACH (member, node, "member")
        if (cib_ignores_new_parameters(hf_xml_get_or(member, "version", "0.2.0")))
            return hf_error_new(HF_REFUSED,
                                "%s: node %s runs an older version of Holdfast, which would ignore %s\n"
                                "hint: upgrade all nodes to " CIB_NEW_PARAMETERS_VERSION " or later first",
                                hf_xml_get_or(use->vip, "id", ""), hf_xml_get_or(member, "name", ""),
                                use->name);
    return NULL;
}
