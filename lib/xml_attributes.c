/* xml_attributes.c - see xml_attributes.h. */
#include "lib/xml_attributes.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

enum { FEW = 32 }; /* fields that fit on the stack */

size_t hf_xml_count_attributes(const xmlNode *element)
{
    size_t count = 0;

    HF_XML_EACH_ATTRIBUTE (attribute, element)
        count++;
    return count;
}

static const xmlChar *intern(const xmlNode *element, const char *name)
{
    const xmlChar *interned = xmlDictLookup(element->doc->dict, (const xmlChar *)name, -1);

    if (interned == NULL)
        abort();
    return interned;
}

static struct hf_xml_packed *make_packed(xmlNode *element, const struct hf_xml_field *fields, size_t count)
{
    size_t offset = sizeof(struct hf_xml_packed) + count * (sizeof(const xmlChar *) + sizeof(uint32_t));
    size_t size = offset;
    struct hf_xml_packed *packed;
    uint32_t *offsets;

    for (size_t i = 0; i < count; i++)
        size += fields[i].length + 1;
    packed = size <= UINT32_MAX ? xmlMalloc(size) : NULL;
    if (packed == NULL)
        abort();
    packed->head = (xmlAttr){._private = packed,
                             .type = XML_ATTRIBUTE_NODE,
                             .name = fields[0].name,
                             .parent = element,
                             .doc = element->doc};
    packed->count = count;
    offsets = (uint32_t *)&packed->names[count];
    for (size_t i = 0; i < count; i++) {
        char *value = (char *)packed + offset;

        packed->names[i] = fields[i].name;
        offsets[i] = (uint32_t)offset;
        memcpy(value, fields[i].value, fields[i].length);
        value[fields[i].length] = '\0';
        offset += fields[i].length + 1;
    }
    return packed;
}

void hf_xml_pack_fields(xmlNode *element, const struct hf_xml_field *fields, size_t count)
{
    xmlAttr *old = element->properties;

    element->properties = count == 0 ? NULL : &make_packed(element, fields, count)->head;
    if (old != NULL)
        xmlFreePropList(old);
}

/* Packs the element's attributes with one of them changed, or with none if name is NULL. */
static void repack(xmlNode *element, const char *name, const char *value)
{
    size_t most = hf_xml_count_attributes(element) + 1, count = 0;
    struct hf_xml_field few[FEW], *fields = most <= FEW ? few : hf_calloc(most, sizeof(*fields));
    bool interned = hf_xml_packed(element) != NULL, found = false;

    HF_XML_EACH_ATTRIBUTE (attribute, element) {
        bool changes = name != NULL && strcmp(attribute.name, name) == 0;
        const char *text = changes ? value : attribute.value;

        found = found || changes;
        if (text != NULL)
            fields[count++] = (struct hf_xml_field){interned ? (const xmlChar *)attribute.name
                                                             : intern(element, attribute.name),
                                                    text, strlen(text)};
    }
    if (!found && value != NULL)
        fields[count++] = (struct hf_xml_field){intern(element, name), value, strlen(value)};
    hf_xml_pack_fields(element, fields, count);
    if (fields != few)
        free(fields);
}

void hf_xml_pack(xmlNode *element)
{
    if (element->properties != NULL && hf_xml_packed(element) == NULL)
        repack(element, NULL, NULL);
}

void hf_xml_set_packed(xmlNode *element, const char *name, const char *value)
{
    repack(element, name, value);
}
