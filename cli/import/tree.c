/* tree.c - see tree.h. */
#include "cli/import/tree.h"

#include <string.h>

#define BLANKS " \t\r\v\f"

struct builder {
    struct hf_arena *arena;
    import_is_outer *is_outer;
    import_doubt_function *doubt;
    void *context;
    struct import_item *root, *parent; /* parent is the current block */
    struct import_item *latest;        /* the item that a following '{' belongs to, or NULL */
    int depth;
};

/* Returns the length of an unfilled {{ NAME }} or ${NAME} at the start of text, or 0. Its braces do not open
 * a block. */
static size_t placeholder_length(const char *text)
{
    const char *close = strncmp(text, "{{", 2) == 0 ? "}}" : strncmp(text, "${", 2) == 0 ? "}" : NULL;
    const char *end = close == NULL ? NULL : strstr(text, close);

    return end == NULL ? 0 : (size_t)(end - text) + strlen(close);
}

static bool is_brace(const char *text)
{
    return (*text == '{' || *text == '}') && placeholder_length(text) == 0;
}

/* The next word of a line: up to a blank or brace, or all between quotes. */
static char *next_word(struct hf_arena *arena, const char **at, bool *open)
{
    const char *text = *at;
    struct hf_buf word = {0};
    char *result;

    if (*text == '\'' && strchr(text + 1, '\'') != NULL) {
        *at = strchrnul(text + 1, '\'') + 1;
        return hf_arena_strndup(arena, text + 1, (size_t)(*at - text - 2));
    }
    if (*text != '"') {
        size_t length = 0;

        while (strchr(BLANKS "\"", text[length]) == NULL && !is_brace(text + length))
            length += placeholder_length(text + length) > 0 ? placeholder_length(text + length) : 1;
        *at = text + length;
        return hf_arena_strndup(arena, text, length);
    }
    for (text++; *text != '\0' && *text != '"'; text++) {
        if (*text == '\\' && (text[1] == '"' || text[1] == '\\'))
            text++;
        hf_buf_putc(&word, *text);
    }
    *open = *text == '\0';
    *at = text + (*text == '"');
    result = hf_arena_strdup(arena, hf_buf_text(&word));
    hf_buf_free(&word);
    return result;
}

static void say(struct builder *builder, const struct import_item *item, const char *text)
{
    builder->doubt(builder->context, item, text);
}

/* Adds an item for the words up to a brace or the end of the line. */
static void take_words(struct builder *builder, const struct import_line *line, const char **at)
{
    const char **words = NULL;
    size_t count = 0, capacity = 0;
    struct import_item item = {.file = line->file, .line = line->number};
    const char *start = *at, *end = *at;
    bool open = false;

    while (**at != '\0' && !is_brace(*at)) {
        item.quoted = item.quoted || (count == 1 && (**at == '"' || **at == '\''));
        hf_grow(&words, &capacity, count + 2, sizeof(*words));
        words[count++] = next_word(builder->arena, at, &open);
        end = *at;
        *at += strspn(*at, BLANKS);
    }
    const char **kept = hf_arena_alloc(builder->arena, (count + 1) * sizeof(*kept));

    for (size_t i = 0; i < count; i++)
        kept[i] = words[i];
    kept[count] = "";
    free(words);
    item.text = hf_arena_strndup(builder->arena, start, (size_t)(end - start));
    item.words = kept;
    item.count = count;
    builder->latest = import_item_add(builder->arena, builder->parent, &item);
    if (line->typographic)
        say(builder, builder->latest,
            "a space, quote or dash comes from a web page or word processor: keepalived treats it as a "
            "letter; the import uses its ASCII equivalent");
    if (open)
        say(builder, builder->latest, "the quote is not closed on this line");
}

static struct import_item *add_brace(struct builder *builder, const struct import_line *line,
                                     const char *note)
{
    const struct import_item item = {
        .file = line->file, .line = line->number, .text = line->text, .fate = IMPORT_IGNORED, .note = note};

    return import_item_add(builder->arena, builder->parent, &item);
}

/* A top-level block inside other blocks shows that those were never closed. */
static void close_forgotten(struct builder *builder, const struct import_item *outer)
{
    struct import_item *item = builder->parent->last;

    for (const struct import_item *open = builder->parent; open != builder->root; open = open->parent)
        say(builder, open,
            hf_arena_printf(builder->arena,
                            "its '}' is missing before line %d: keepalived reads what follows as part of it",
                            outer->line));
    /* Move the item, which is the block's last child, to the top level. */
    if (builder->parent->first == item) {
        builder->parent->first = builder->parent->last = NULL;
    } else {
        struct import_item *before = builder->parent->first;

        while (before->next != item)
            before = before->next;
        before->next = NULL;
        builder->parent->last = before;
    }
    builder->parent = builder->root;
    builder->depth = 0;
    builder->latest = import_item_add(builder->arena, builder->root, item);
}

static struct hf_error *open_block(struct builder *builder, const struct import_line *line)
{
    if (builder->latest == NULL)
        builder->latest = add_brace(builder, line, "a block without a name");
    else if (builder->parent != builder->root && builder->is_outer(import_item_word(builder->latest, 0)))
        close_forgotten(builder, builder->latest);
    if (++builder->depth > IMPORT_NESTING_LIMIT)
        return hf_error_new(HF_REFUSED, "%s: line %d: more than %d nested blocks", line->file, line->number,
                            IMPORT_NESTING_LIMIT);
    builder->latest->has_block = true;
    builder->parent = builder->latest;
    builder->latest = NULL;
    return NULL;
}

static void close_block(struct builder *builder, const struct import_line *line)
{
    builder->latest = NULL;
    if (builder->parent == builder->root) {
        say(builder, add_brace(builder, line, "there is no open block to close"), "unmatched '}'");
        return;
    }
    builder->parent = builder->parent->parent;
    builder->depth--;
}

static struct hf_error *take_line(struct builder *builder, const struct import_line *line)
{
    const char *at = line->text;
    struct hf_error *error = NULL;

    if (line->fate != IMPORT_OPEN) {
        const struct import_item used = {.file = line->file,
                                         .line = line->number,
                                         .text = line->text,
                                         .fate = line->fate,
                                         .note = line->note};

        import_item_add(builder->arena, builder->parent, &used);
        return NULL;
    }
    for (at += strspn(at, BLANKS); *at != '\0' && error == NULL; at += strspn(at, BLANKS)) {
        if (*at == '{' && is_brace(at)) {
            at++;
            error = open_block(builder, line);
        } else if (*at == '}') {
            at++;
            close_block(builder, line);
        } else {
            take_words(builder, line, &at);
        }
    }
    return error;
}

struct hf_error *import_tree_build(struct hf_arena *arena, const struct import_lines *lines,
                                   import_is_outer *is_outer, import_doubt_function *doubt, void *context,
                                   struct import_item *root)
{
    struct builder builder = {.arena = arena,
                              .is_outer = is_outer,
                              .doubt = doubt,
                              .context = context,
                              .root = root,
                              .parent = root};

    for (size_t i = 0; i < lines->count; i++) {
        struct hf_error *error = take_line(&builder, &lines->line[i]);

        if (error != NULL)
            return error;
    }
    for (const struct import_item *open = builder.parent; open != root; open = open->parent)
        say(&builder, open, "its '}' is missing at the end of the file");
    return NULL;
}
