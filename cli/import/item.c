/* item.c - see item.h. */
#include "cli/import/item.h"

#include "cli/crm/lex.h"
#include "lib/buf.h"

static const char *const no_words[] = {""};

struct import_item *import_item_root(struct hf_arena *arena)
{
    struct import_item *root = HF_ARENA_NEW(arena, struct import_item);

    root->words = no_words;
    root->text = root->file = root->note = "";
    root->has_block = true;
    return root;
}

struct import_item *import_item_add(struct hf_arena *arena, struct import_item *parent,
                                    const struct import_item *like)
{
    struct import_item *item = HF_ARENA_NEW(arena, struct import_item);

    *item = *like;
    if (item->words == NULL)
        item->words = no_words;
    if (item->note == NULL)
        item->note = "";
    item->parent = parent;
    if (parent->last != NULL)
        parent->last->next = item;
    else
        parent->first = item;
    parent->last = item;
    return item;
}

const char *import_item_word(const struct import_item *item, size_t at)
{
    return at < item->count ? item->words[at] : "";
}

const char *import_item_rest(struct hf_arena *arena, const struct import_item *item, size_t at)
{
    struct hf_buf text = {0};
    char *rest;

    for (size_t i = at; i < item->count; i++)
        hf_buf_printf(&text, "%s%s", i > at ? " " : "", item->words[i]);
    rest = hf_arena_strdup(arena, hf_buf_text(&text));
    hf_buf_free(&text);
    return rest;
}

struct import_item *import_item_next(const struct import_item *item)
{
    if (item->first != NULL)
        return item->first;
    while (item != NULL && item->next == NULL)
        item = item->parent;
    return item == NULL ? NULL : item->next;
}

const char *import_one_line(struct hf_arena *arena, const char *text)
{
    char *copy = hf_arena_strdup(arena, text);
    bool fine = crm_is_text(text);

    for (char *at = copy; *at != '\0'; at++)
        if (*at == '\n' || *at == '\r')
            *at = ' ';
        else if (!fine && ((unsigned char)*at >= 0x7f || ((unsigned char)*at < ' ' && *at != '\t')))
            *at = '?';
    return copy;
}
