/* xml_table.h - visits the entries of one of libxml2's hash tables in a reproducible order.
 *
 * libxml2 gives each table a random seed.  With xmlHashScan(), the same events could therefore lead to
 * effects or messages in a different order. */
#ifndef HF_XML_TABLE_H
#define HF_XML_TABLE_H

#include <libxml/hash.h>

/* Like xmlHashScan(), but in the order of the names.  Each entry must have only one name.  `visit' may remove
 * entries, and those that it adds are not visited. */
void hf_xml_table_scan(xmlHashTable *table, xmlHashScanner visit, void *context);

#endif
