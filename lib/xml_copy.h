/* xml_copy.h - copies XML trees, whether or not their attributes are packed (xml_attributes.h).
 *
 * A copy keeps the line numbers, and belongs to the caller.  A NULL original gives a NULL copy. */
#ifndef HF_XML_COPY_H
#define HF_XML_COPY_H

#include <libxml/tree.h>

/* Returns a copy of the subtree in libxml2's own form, which is not yet linked into document.  That may be
 * NULL. */
xmlNode *hf_xml_copy(const xmlNode *node, xmlDoc *document);
/* The same without the children. */
xmlNode *hf_xml_copy_element(const xmlNode *element, xmlDoc *document);
/* The same as hf_xml_copy() with packed attributes.  The document needs a dictionary. */
xmlNode *hf_xml_copy_packed(const xmlNode *node, xmlDoc *document);

/* Return a new document, whose root is a copy of element.  It shares nothing with the original, so another
 * thread may use it. */
xmlDoc *hf_xml_copy_as_document(const xmlNode *element);
xmlDoc *hf_xml_copy_as_packed_document(const xmlNode *element);

/* Returns an empty document with a dictionary, which stores each name only once. */
xmlDoc *hf_xml_new_document(void) __attribute__((returns_nonnull));

#endif
