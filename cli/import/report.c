/* report.c - see report.h. */
#include "cli/import/report.h"

#include <string.h>

#include "lib/secret.h"

enum { REMARKS_MOST = 1000 };

static const char *const fate_names[] = {"open", "done", "needless", "missing", "ignored"};

/* --- what several lines have in common --- */

struct remark {
    const char *text;
    enum import_fate fate;
    struct hf_buf lines, words;
    size_t count;
    const char *file;
    int line; /* the last line added */
};

struct remarks {
    struct remark *remark;
    size_t count, capacity;
};

static struct remark *remark_of(struct remarks *remarks, enum import_fate fate, const char *file,
                                const char *text)
{
    for (size_t i = 0; i < remarks->count; i++)
        if (remarks->remark[i].fate == fate && strcmp(remarks->remark[i].text, text) == 0 &&
            strcmp(remarks->remark[i].file, file) == 0)
            return &remarks->remark[i];
    if (remarks->count == REMARKS_MOST)
        return &remarks->remark[REMARKS_MOST - 1];
    if (remarks->count == REMARKS_MOST - 1)
        text = "and more; hint: use --explain to see every line";
    hf_grow(&remarks->remark, &remarks->capacity, remarks->count + 1, sizeof(*remarks->remark));
    remarks->remark[remarks->count] = (struct remark){.text = text, .fate = fate, .file = file};
    return &remarks->remark[remarks->count++];
}

static bool has_word(const struct hf_buf *words, const char *word)
{
    const char *at = hf_buf_text(words);
    size_t length = strlen(word);

    while ((at = strstr(at, word)) != NULL) {
        if ((at == words->data || at[-1] == ' ') && (at[length] == '\0' || at[length] == ','))
            return true;
        at += length;
    }
    return false;
}

static void add_line(struct remark *remark, const struct import_item *item, const char *word)
{
    enum { SHOWN = 12 };

    if (remark->line != item->line) {
        if (remark->count < SHOWN)
            hf_buf_printf(&remark->lines, "%s%d", remark->count > 0 ? ", " : "", item->line);
        else if (remark->count == SHOWN)
            hf_buf_puts(&remark->lines, " ...");
        remark->count++;
    }
    remark->line = item->line;
    if (word != NULL && *word != '\0' && remark->words.length < 200 && !has_word(&remark->words, word))
        hf_buf_printf(&remark->words, "%s%s", remark->words.length > 0 ? ", " : "", word);
}

static void free_remarks(struct remarks *remarks)
{
    for (size_t i = 0; i < remarks->count; i++) {
        hf_buf_free(&remarks->remark[i].lines);
        hf_buf_free(&remarks->remark[i].words);
    }
    free(remarks->remark);
}

/* Returns the line with any password masked. The caller frees the result. */
static char *shown_text(const struct import_item *item)
{
    const char *name = import_item_word(item, 0);

    return hf_secret_name(name) && item->fate != IMPORT_DONE
               ? hf_asprintf("%s %s", name, HF_SECRET_MASK)
               : hf_asprintf("%s%s", item->text, item->has_block ? " {" : "");
}

/* --- as comments --- */

static void write_remarks(struct hf_writer *writer, const struct remarks *remarks, enum import_fate fate,
                          const char *title, const char *file)
{
    bool any = false;

    for (size_t i = 0; i < remarks->count; i++) {
        const struct remark *remark = &remarks->remark[i];

        if (remark->fate != fate)
            continue;
        if (!any)
            hf_write_line(writer, "# %s", title);
        any = true;
        hf_write_with_hint(writer, "#     ", "#   %s%sline%s %s%s%s: %s",
                           strcmp(remark->file, file) == 0 ? "" : remark->file,
                           strcmp(remark->file, file) == 0 ? "" : " ", remark->count > 1 ? "s" : "",
                           hf_buf_text(&remark->lines), remark->words.length > 0 ? " " : "",
                           hf_buf_text(&remark->words), remark->text);
    }
    if (any)
        hf_write_line(writer, "#");
}

/* Returns the index of the item's first warning, or where it would be. The warnings are sorted by item. */
static size_t first_doubt(const struct import_doubt *doubts, size_t count, const struct import_item *item)
{
    size_t low = 0;

    while (low < count) {
        size_t middle = low + (count - low) / 2;

        if (doubts[middle].item->number < item->number)
            low = middle + 1;
        else
            count = middle;
    }
    return low;
}

static bool is_doubted(const struct import *import, const struct import_item *item)
{
    size_t count;
    const struct import_doubt *doubts = import_doubts(import, &count);

    for (size_t i = first_doubt(doubts, count, item); i < count && doubts[i].item == item; i++)
        if (*item->note != '\0' && strstr(doubts[i].text, item->note) != NULL)
            return true;
    return false;
}

static const char *own_file(const struct import *import)
{
    const struct import_item *first = import_item_next(import_items(import));

    return first == NULL ? "" : first->file;
}

static void write_missing_programs(struct hf_writer *writer, const struct import *import)
{
    struct remarks remarks = {0};
    size_t count;
    const struct import_doubt *programs = import_missing_programs(import, &count);

    for (size_t i = 0; i < count; i++)
        add_line(remark_of(&remarks, IMPORT_OPEN, programs[i].item->file, programs[i].text), programs[i].item,
                 NULL);
    write_remarks(writer, &remarks, IMPORT_OPEN,
                  "Programs that this machine lacks, and every node needs:", own_file(import));
    free_remarks(&remarks);
}

void import_write_comments(struct hf_writer *writer, const struct import *import)
{
    struct remarks remarks = {0};
    size_t count;
    const struct import_doubt *doubts = import_doubts(import, &count);

    for (size_t i = 0; i < count; i++)
        add_line(remark_of(&remarks, IMPORT_OPEN, doubts[i].item->file, doubts[i].text), doubts[i].item,
                 NULL);
    for (const struct import_item *item = import_items(import); (item = import_item_next(item)) != NULL;)
        if (item->fate != IMPORT_DONE && !is_doubted(import, item))
            add_line(remark_of(&remarks, item->fate, item->file, item->note), item,
                     import_item_word(item, 0));
    write_remarks(writer, &remarks, IMPORT_OPEN, "Needs a look:", own_file(import));
    write_missing_programs(writer, import);
    write_remarks(writer, &remarks, IMPORT_MISSING, "Not here:", own_file(import));
    write_remarks(writer, &remarks, IMPORT_IGNORED, "Without effect:", own_file(import));
    write_remarks(writer, &remarks, IMPORT_NEEDLESS, "Not needed:", own_file(import));
    free_remarks(&remarks);
}

void import_write_doubts(struct hf_writer *writer, const struct import *import)
{
    size_t count;
    const struct import_doubt *doubts = import_doubts(import, &count);

    if (!hf_writer_is_json(writer)) {
        import_write_comments(writer, import);
        return;
    }
    hf_write_list(writer, "doubts");
    for (size_t i = 0; i < count; i++) {
        hf_write_object(writer, NULL);
        hf_write_string(writer, "file", NULL, doubts[i].item->file);
        hf_write_int(writer, "line", NULL, doubts[i].item->line);
        hf_write_string(writer, "text", NULL, doubts[i].text);
        hf_write_end(writer);
    }
    hf_write_end(writer);
    doubts = import_missing_programs(import, &count);
    hf_write_list(writer, "missing-programs");
    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp(doubts[i].text, doubts[i - 1].text) != 0)
            hf_write_string(writer, NULL, NULL, doubts[i].text);
    hf_write_end(writer);
}

static void write_values(struct hf_writer *writer, const struct import *import)
{
    hf_writer_show_secrets(writer);
    hf_write_string(writer, "statements", NULL, import_statements(import));
    import_write_doubts(writer, import);
    hf_write_list(writer, "lines");
    for (const struct import_item *item = import_items(import); (item = import_item_next(item)) != NULL;) {
        HF_CLEANUP(hf_freep) char *text = shown_text(item);

        hf_write_object(writer, NULL);
        hf_write_string(writer, "file", NULL, item->file);
        hf_write_int(writer, "line", NULL, item->line);
        hf_write_string(writer, "word", NULL, import_item_word(item, 0));
        hf_write_string(writer, "text", NULL, text);
        hf_write_string(writer, "fate", NULL, fate_names[item->fate]);
        hf_write_string(writer, "note", NULL, item->note);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

void import_write(struct hf_writer *writer, const struct import *import)
{
    if (hf_writer_is_json(writer)) {
        write_values(writer, import);
        return;
    }
    if (*import_statements(import) == '\0')
        hf_write_line(writer, "# There is nothing to configure.\n#");
    else
        hf_write_line(writer, "# --apply loads this into the cluster. Or edit it and run 'holdfast "
                              "configure load update FILE'.\n#");
    import_write_comments(writer, import);
    hf_write_raw(writer, import_statements(import));
}

/* --- side by side --- */

static size_t width(const char *text)
{
    size_t count = 0;

    for (; *text != '\0'; text++)
        count += ((unsigned char)*text & 0xc0) != 0x80;
    return count;
}

static int depth(const struct import_item *item)
{
    int count = -1;

    for (; item->parent != NULL; item = item->parent)
        count++;
    return count;
}

static void explain_item(struct hf_writer *writer, const struct import *import,
                         const struct import_item *item)
{
    static const char *const marks[] = {"", "-> ", "   not needed: ", "   not here: ", "   without effect: "};
    enum { COLUMN = 44 };
    HF_CLEANUP(hf_freep) char *text = shown_text(item);
    size_t count, used = width(text) + 2 * (size_t)depth(item);
    const struct import_doubt *doubts = import_doubts(import, &count);

    hf_write_line(writer, "%4d  %*s%s%*s  %s%s", item->line, 2 * depth(item), "", text,
                  used < COLUMN ? (int)(COLUMN - used) : 0, "", *item->note == '\0' ? "" : marks[item->fate],
                  item->note);
    for (size_t i = first_doubt(doubts, count, item); i < count && doubts[i].item == item; i++)
        if (*item->note == '\0' || strstr(doubts[i].text, item->note) == NULL)
            hf_write_line(writer, "%*s   look: %s", COLUMN + 8, "", doubts[i].text);
}

void import_explain(struct hf_writer *writer, const struct import *import)
{
    const char *file = own_file(import);

    if (hf_writer_is_json(writer)) {
        write_values(writer, import);
        return;
    }
    for (const struct import_item *item = import_items(import); (item = import_item_next(item)) != NULL;) {
        if (strcmp(item->file, file) != 0)
            hf_write_line(writer, "%s:", item->file);
        file = item->file;
        explain_item(writer, import, item);
    }
}
