/* index.c - see index.h. */
#include "cli/import/index.h"

#include <libxml/hash.h>

#include "cli/import/words.h"

#define CLAIMS "claims"

static struct import_item *index_find(const xmlHashTable *table, const char *key, const char *keyword,
                                      const char *kind)
{
    return xmlHashLookup3((xmlHashTable *)table, (const xmlChar *)key, (const xmlChar *)keyword,
                          (const xmlChar *)kind);
}

/* Only xmlHashAddEntry3() lets the table grow. */
static void index_put(xmlHashTable *table, const char *key, const char *keyword, const char *kind,
                      struct import_item *item)
{
    if (xmlHashAddEntry3(table, (const xmlChar *)key, (const xmlChar *)keyword, (const xmlChar *)kind,
                         item) != 0)
        xmlHashUpdateEntry3(table, (const xmlChar *)key, (const xmlChar *)keyword, (const xmlChar *)kind,
                            item, NULL);
}

/* Returns the previous item with that key, or NULL. */
static struct import_item *index_append(xmlHashTable *table, const char *key, const char *keyword,
                                        struct import_item *item)
{
    struct import_item *last = index_find(table, key, keyword, "last");

    if (last == NULL)
        index_put(table, key, keyword, "first", item);
    index_put(table, key, keyword, "last", item);
    return last;
}

void import_index_build(struct import_item *root)
{
    int number = 0;

    root->index = xmlHashCreate(0);
    for (struct import_item *item = root->first; item != NULL; item = item->next) {
        struct import_item *alike, *namesake;

        item->number = number++;
        if (item->known == NULL)
            continue;
        alike = index_append(root->index, item->known->name, NULL, item);
        namesake = index_append(root->index, import_item_word(item, 1), item->known->name, item);
        if (alike != NULL)
            alike->next_alike = item;
        if (namesake != NULL)
            namesake->next_namesake = item;
    }
}

void import_index_free(struct import_item *root)
{
    if (root != NULL)
        xmlHashFree(root->index, NULL);
}

struct import_item *import_index_first(const struct import_item *root, const char *keyword)
{
    return index_find(root->index, keyword, NULL, "first");
}

struct import_item *import_index_named(const struct import_item *root, const char *keyword, const char *name)
{
    return index_find(root->index, name, keyword, "first");
}

struct import_item *import_index_claim(const struct import_item *root, const char *kind, const char *key,
                                       struct import_item *item)
{
    struct import_item *first = index_find(root->index, key, kind, CLAIMS);

    if (first == NULL && item != NULL)
        index_put(root->index, key, kind, CLAIMS, item);
    return first != NULL ? first : item;
}
