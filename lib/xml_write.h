/* xml_write.h - writes an XML tree as text. */
#ifndef HF_XML_WRITE_H
#define HF_XML_WRITE_H

#include <libxml/tree.h>

#include "lib/buf.h"

/* Appends a subtree in UTF-8, without indentation. */
void hf_xml_write(struct hf_buf *out, const xmlNode *node);
/* Appends the start tag of an element without namespaces. */
void hf_xml_write_start_tag(struct hf_buf *out, const xmlNode *element);

#endif
