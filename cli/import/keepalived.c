/* keepalived.c - see import.h: from the text of a keepalived.conf to the statements. */
#include "cli/import/import.h"

#include <string.h>

#include "cli/import/tracking.h"
#include "cli/import/tree.h"

static void look(void *context, const struct import_item *item, const char *text)
{
    import_look(context, item, "%s", text);
}

/* Explains an unknown keyword by naming the block where it belongs, or a similar keyword. */
static void explain_unknown(struct import *import, struct import_item *item, enum import_block block)
{
    const char *name = import_item_word(item, 0), *near = import_word_near(block, name);
    const struct import_word *elsewhere = import_word_anywhere(name);
    enum import_block home = BLOCK_TOP;

    while (elsewhere != NULL && home < BLOCK_REST && (elsewhere->in & UINT32_C(1) << home) == 0)
        home++;
    if (strcmp(name, "nb_get_retry") == 0 && import_word_in(block, "retry") != NULL)
        import_is(import, item, IMPORT_IGNORED,
                  "keepalived ignores nb_get_retry here (the keyword is 'retry'): a check is retried once, "
                  "not %s times",
                  import_item_word(item, 1));
    else if (elsewhere != NULL)
        import_is(import, item, IMPORT_IGNORED, "keepalived ignores '%s' here: it belongs in %s", name,
                  import_block_name(home));
    else if (near != NULL)
        import_is(import, item, IMPORT_IGNORED, "keepalived ignores '%s'; did you mean '%s'?", name, near);
    else
        import_is(import, item, IMPORT_IGNORED, "keepalived ignores the unknown keyword '%s'", name);
    import_look(import, item, "%s", item->note);
    if (item->has_block && block != BLOCK_TOP)
        import_look(import, item,
                    "keepalived treats the '}' of this block as the end of %s, and ignores the rest of it",
                    import_block_name(block));
    import_all_is(item, IMPORT_IGNORED, "in a block that keepalived ignores");
}

/* Warns about a keyword after a value on the same line, which keepalived ignores. */
static void look_at_rest(struct import *import, const struct import_item *item, enum import_block block)
{
    for (size_t i = 2; i < item->count; i++)
        if (import_word_in(block, item->words[i]) != NULL) {
            import_look(import, item, "'%s' is on the same line as '%s', so keepalived ignores it",
                        item->words[i], item->words[0]);
            return;
        }
}

/* Looks up each item's keyword, and sets the fates that do not depend on context. */
static void name_words(struct import *import, struct import_item *parent, enum import_block block)
{
    for (struct import_item *item = parent->first; item != NULL; item = item->next) {
        if (item->fate != IMPORT_OPEN || block == BLOCK_VALUES)
            continue;
        if (block == BLOCK_REST) {
            item->fate = parent->fate;
            item->note = parent->note;
            name_words(import, item, block);
            continue;
        }
        item->known = import_word_in(block, import_item_word(item, 0));
        if (item->known == NULL) {
            explain_unknown(import, item, block);
            continue;
        }
        item->fate = item->known->fate;
        item->note = item->known->note;
        if (item->fate == IMPORT_MISSING && item->count == 2 && !import_is_on(item))
            import_is(import, item, IMPORT_NEEDLESS, "it is turned off");
        if (item->known->opens == BLOCK_NONE)
            look_at_rest(import, item, block);
        if (item->known->opens != BLOCK_NONE)
            name_words(import, item, item->known->opens);
        else if (item->has_block)
            import_all_is(item, IMPORT_IGNORED, "its keyword does not take a block");
    }
}

static struct hf_error *read_source(struct import *import, const struct import_source *source,
                                    struct import_item *root)
{
    struct import_lines lines;
    struct hf_error *error =
        import_lines_read(import->arena, import->input->host, source->id, source->file, source->text, &lines);

    if (error == NULL)
        error = import_tree_build(import->arena, &lines, import_word_is_outer, look, import, root);
    free(lines.line);
    if (error == NULL)
        name_words(import, root, BLOCK_TOP);
    import_index_build(root);
    return error;
}

static int by_item(const void *one, const void *other)
{
    uintptr_t a = (uintptr_t)((const struct import_doubt *)one)->item,
              b = (uintptr_t)((const struct import_doubt *)other)->item;

    return a < b ? -1 : a > b;
}

/* An unsupported setting changes the meaning of the file, so each one gets a warning. */
static void look_at_missing(struct import *import)
{
    size_t count = import->n_doubts;

    if (count > 0)
        qsort(import->doubts, count, sizeof(*import->doubts), by_item);
    for (const struct import_item *item = import->root; (item = import_item_next(item)) != NULL;)
        if (item->fate == IMPORT_MISSING && item->parent->fate != IMPORT_MISSING &&
            (count == 0 || bsearch(&(struct import_doubt){.item = item}, import->doubts, count,
                                   sizeof(*import->doubts), by_item) == NULL))
            import_look(import, item, "%s%s%s", import_item_word(item, 0), item->count > 0 ? ": " : "",
                        item->note);
}

struct hf_error *import_keepalived(const struct import_input *input, struct import **import)
{
    struct import *work = import_begin(input);
    struct hf_error *error = read_source(work, &input->own, work->root);
    size_t own = work->n_doubts;

    if (error == NULL && input->peer.text != NULL) {
        work->peer = import_item_root(work->arena);
        error = read_source(work, &input->peer, work->peer);
        work->n_doubts = own; /* the peer's warnings are duplicates, or belong to its own import */
    }
    if (error != NULL) {
        import_free(work);
        *import = NULL;
        return error;
    }
    import_list_addresses(work);
    import_services(work);
    import_addresses(work);
    import_machine(work);
    import_differences(work);
    look_at_missing(work);
    *import = import_end(work);
    return NULL;
}
