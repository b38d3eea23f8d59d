/* xml_table.c - see xml_table.h. */
#include "lib/xml_table.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

struct names {
    char **item;
    size_t count, capacity;
};

static void names_add(void *payload, void *data, const xmlChar *name)
{
    struct names *names = data;

    hf_grow(&names->item, &names->capacity, names->count + 1, sizeof(*names->item));
    names->item[names->count++] = hf_strdup((const char *)name);
}

static int names_compare(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

void hf_xml_table_scan(xmlHashTable *table, xmlHashScanner visit, void *context)
{
    struct names names = {0};

    xmlHashScan(table, names_add, &names);
    if (names.count > 1)
        qsort(names.item, names.count, sizeof(*names.item), names_compare);
    for (size_t i = 0; i < names.count; i++) {
        void *payload = xmlHashLookup(table, BAD_CAST names.item[i]);

        if (payload != NULL)
            visit(payload, context, BAD_CAST names.item[i]);
        free(names.item[i]);
    }
    free(names.item);
}
