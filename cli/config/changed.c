/* changed.c - see changed.h. */
#include "cli/config/changed.h"

#include <libxml/hash.h>
#include <string.h>

#include "daemon/cib/query.h"

static const xmlChar *id_of(const xmlNode *element)
{
    return (const xmlChar *)hf_xml_get_or(element, "id", "");
}

static void index_primitives(xmlHashTable *index, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            xmlHashAddEntry(index, id_of(child), child);
        else
            index_primitives(index, child);
    }
}

static struct hf_error *visit_primitives(xmlHashTable *index, const xmlNode *parent, changed_visitor *visit,
                                         void *context)
{
    HF_XML_EACH_ANY (child, parent) {
        struct hf_error *error = hf_xml_is(child, "primitive")
                                     ? visit(context, xmlHashLookup(index, id_of(child)), child)
                                     : visit_primitives(index, child, visit, context);

        if (error != NULL)
            return error;
    }
    return NULL;
}

struct hf_error *changed_each_primitive(const xmlNode *before, const xmlNode *after, changed_visitor *visit,
                                        void *context)
{
    xmlHashTable *index = xmlHashCreate(0);
    struct hf_error *error;

    index_primitives(index, hf_xml_child(before, "resources"));
    error = visit_primitives(index, hf_xml_child(after, "resources"), visit, context);
    xmlHashFree(index, NULL);
    return error;
}

const char *changed_parameter(const xmlNode *old, const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name), *was = cib_parameter(old, name);

    return value != NULL && *value != '\0' && (was == NULL || strcmp(value, was) != 0) ? value : NULL;
}
