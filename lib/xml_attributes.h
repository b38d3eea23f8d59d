/* xml_attributes.h - visits the attributes of an element, and packs them into one allocation.
 *
 * libxml2 needs three allocations and about 270 bytes for each attribute, which is nine tenths of a CIB.  A
 * packed element has a single xmlAttr, which is followed by all names and values, and is freed with the
 * element.
 *
 * The functions of lib/xml*.h treat both forms alike, but libxml2's own functions cannot read packed
 * attributes. Give them a copy from hf_xml_copy().  A packed element must stay in its document, whose
 * dictionary has the names.  Changing one of its attributes invalidates the borrowed values of all. */
#ifndef HF_XML_ATTRIBUTES_H
#define HF_XML_ATTRIBUTES_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/error.h"

/* The names are followed by as many 32-bit offsets, and then by the values. */
struct hf_xml_packed {
    xmlAttr head; /* _private points to itself */
    size_t count;
    const xmlChar *names[];
};

/* Returns NULL if the attributes are not packed. */
static inline const struct hf_xml_packed *hf_xml_packed(const xmlNode *element)
{
    const xmlAttr *first = element->properties;

    return first != NULL && first->_private == first ? (const struct hf_xml_packed *)first : NULL;
}

static inline const char *hf_xml_packed_value(const struct hf_xml_packed *packed, size_t index)
{
    const uint32_t *offsets = (const uint32_t *)&packed->names[packed->count];

    return (const char *)packed + offsets[index];
}

/* The current attribute of HF_XML_EACH_ATTRIBUTE.  The strings are borrowed. */
struct hf_xml_attribute {
    const char *name, *value;
    /* private */
    const struct hf_xml_packed *packed;
    size_t index;
    const xmlAttr *next;
};

static inline bool hf_xml_next_attribute(struct hf_xml_attribute *at)
{
    const xmlAttr *plain = at->next;

    if (at->packed != NULL && at->index < at->packed->count) {
        at->name = (const char *)at->packed->names[at->index];
        at->value = hf_xml_packed_value(at->packed, at->index++);
        return true;
    }
    if (plain == NULL)
        return false;
    at->name = (const char *)plain->name;
    at->value = plain->children == NULL || plain->children->content == NULL
                    ? ""
                    : (const char *)plain->children->content;
    at->next = plain->next;
    return true;
}

static inline struct hf_xml_attribute hf_xml_before_attributes(const xmlNode *element)
{
    const struct hf_xml_packed *packed = element == NULL ? NULL : hf_xml_packed(element);

    return (struct hf_xml_attribute){.packed = packed,
                                     .next = element == NULL || packed != NULL ? NULL : element->properties};
}

/* The element may be NULL. */
#define HF_XML_EACH_ATTRIBUTE(attribute, element)                                                            \
    for (struct hf_xml_attribute attribute = hf_xml_before_attributes(element);                              \
         hf_xml_next_attribute(&(attribute));)

size_t hf_xml_count_attributes(const xmlNode *element);

/* hf_xml_parse() for a document in which nearly all elements are packed. */
struct hf_error *hf_xml_parse_packed(const char *bytes, size_t length, const char *source,
                                     xmlDoc **document) HF_MUST_CHECK;

/* An attribute that is to be packed.  The value need not end with a NUL. */
struct hf_xml_field {
    const xmlChar *name; /* from the dictionary of the element's document */
    const char *value;
    size_t length;
};

/* Replaces the attributes of an element with fields, which may borrow from them.  The names must differ. */
void hf_xml_pack_fields(xmlNode *element, const struct hf_xml_field *fields, size_t count);
/* Packs the attributes of one element, which must be plain text without namespaces.  The document needs a
 * dictionary. */
void hf_xml_pack(xmlNode *element);
/* Sets an attribute of a packed element, or removes it if value is NULL.  hf_xml_set() calls this. */
void hf_xml_set_packed(xmlNode *element, const char *name, const char *value);

#endif
