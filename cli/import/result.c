/* result.c - creates and finishes the struct import that all importers use; see import.h. */
#include <string.h>

#include "cli/import/work.h"

struct import *import_begin(const struct import_input *input)
{
    struct import *work = hf_calloc(1, sizeof(*work));

    work->arena = hf_arena_new();
    work->input = input;
    work->ids = xmlHashCreate(0);
    work->uncreated = xmlHashCreate(0);
    work->root = import_item_root(work->arena);
    return work;
}

/* An item that no translator handled inherits its parent's fate. If the parent has none, the item is
 * ignored. */
static void finish(struct import_item *parent)
{
    for (struct import_item *item = parent->first; item != NULL; item = item->next) {
        finish(item);
        if (item->fate != IMPORT_OPEN)
            continue;
        item->fate = parent->fate == IMPORT_OPEN ? IMPORT_IGNORED : parent->fate;
        item->note =
            parent->fate == IMPORT_OPEN || *parent->note == '\0' ? "it has no effect here" : parent->note;
    }
}

/* Numbers the items in file order. This machine's file comes first. */
static void number_items(struct import_item *root, int *number)
{
    for (struct import_item *item = root; item != NULL; item = import_item_next(item))
        item->number = (*number)++;
}

static int by_place(const void *one, const void *other)
{
    const struct import_doubt *a = one, *b = other;

    if (a->item->number != b->item->number)
        return a->item->number < b->item->number ? -1 : 1;
    return strcmp(a->text, b->text);
}

/* The old setup had no fencing. With fencing enabled and no device, the cluster would start nothing. */
static void do_without_fencing(struct import *import)
{
    if (!import->input->fenced && import->resources.length > 0)
        hf_buf_puts(&import->others, "property stonith-enabled=false\n");
}

struct import *import_end(struct import *work)
{
    int number = 0;

    do_without_fencing(work);
    finish(work->root);
    number_items(work->root, &number);
    number_items(work->peer, &number);
    if (work->n_doubts > 0)
        qsort(work->doubts, work->n_doubts, sizeof(*work->doubts), by_place);
    hf_buf_puts(&work->resources, hf_buf_text(&work->constraints));
    hf_buf_puts(&work->resources, hf_buf_text(&work->others));
    work->input = NULL;
    return work;
}

void import_free(struct import *import)
{
    if (import == NULL)
        return;
    hf_buf_free(&import->resources);
    hf_buf_free(&import->constraints);
    hf_buf_free(&import->others);
    import_index_free(import->root);
    import_index_free(import->peer);
    hf_arena_free(import->arena);
    free(import->doubts);
    free(import->programs);
    xmlHashFree(import->ids, NULL);
    xmlHashFree(import->uncreated, NULL);
    free(import);
}

const char *import_statements(const struct import *import)
{
    return hf_buf_text(&import->resources);
}

const struct import_item *import_items(const struct import *import)
{
    return import->root;
}

const struct import_doubt *import_doubts(const struct import *import, size_t *count)
{
    *count = import->n_doubts;
    return import->doubts;
}

const struct import_doubt *import_missing_programs(const struct import *import, size_t *count)
{
    *count = import->n_programs;
    return import->programs;
}
