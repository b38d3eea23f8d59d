/* routes.c - imports the virtual_routes and virtual_rules of a vrrp_instance. */
#include <string.h>

#include "cli/import/work.h"

static const char *usual_word(const char *word)
{
    static const char *const same[][2] = {{"gw", "via"},
                                          {"default6", "::/0"},
                                          {"lookup", "table"},
                                          {"preference", "priority"},
                                          {"order", "priority"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(same); i++)
        if (strcmp(same[i][0], word) == 0)
            return same[i][1];
    return word;
}

/* As this machine's iproute2 has it; the name itself if it has none. */
static const char *table_number(struct import *import, const char *name)
{
    const struct import_host *host = import->input->host;
    HF_CLEANUP(hf_buf_free) struct hf_buf tables = {0};
    char *rest, *line;

    hf_error_free(host->read(host->context, "/etc/iproute2/rt_tables", IMPORT_LINE_LIMIT, &tables));
    hf_buf_puts(&tables, "\n254 main");
    for (rest = tables.data; (line = strsep(&rest, "\n")) != NULL;) {
        unsigned long number = strtoul(line, &line, 0);

        line += strspn(line, " \t");
        if (number > 0 && strcmp(strsep(&line, " \t#"), name) == 0)
            return hf_arena_printf(import->arena, "%lu", number);
    }
    return name;
}

/* Routes and rules: their lines with a ';' between them, in the words that the guard knows. */
static void put_lines(struct import *import, struct import_item *instance, struct hf_buf *parameters,
                      const char *block, const char *const *known)
{
    struct import_item *list = import_find(import, instance, block);
    struct hf_buf lines = {0};

    for (struct import_item *item = list == NULL ? NULL : list->first; item != NULL; item = item->next) {
        struct hf_buf line = {0};
        const char *odd = NULL;
        size_t i = 0;

        if (item->fate != IMPORT_OPEN || item->count == 0)
            continue;
        if (strcmp(block, "virtual_routes") == 0) {
            i = strcmp(item->words[0], "to") == 0;
            hf_buf_puts(&line, usual_word(import_item_word(item, i++)));
            if (strcmp(hf_buf_text(&line), "src") == 0) { /* "src ADDRESS [to] NETWORK ..." */
                size_t to = 2 + (strcmp(import_item_word(item, 2), "to") == 0);

                hf_buf_reset(&line);
                hf_buf_printf(&line, "%s src %s", import_item_word(item, to), import_item_word(item, 1));
                i = to + 1;
            }
        }
        for (; i < item->count; i += 2) {
            const char *word = usual_word(item->words[i]);
            bool used = false;

            for (size_t n = 0; known[n] != NULL; n++)
                used = used || strcmp(known[n], word) == 0;
            if (used && strcmp(import_item_word(item, i + 1), "all") == 0)
                continue;
            if (used && i + 1 < item->count)
                hf_buf_printf(&line, "%s%s %s", line.length > 0 ? " " : "", word,
                              strcmp(word, "table") == 0 ? table_number(import, item->words[i + 1])
                                                         : item->words[i + 1]);
            else if (strcmp(word, "no_track") == 0 || strcmp(word, "scope") == 0)
                i -= strcmp(word, "no_track") == 0;
            else
                odd = word;
        }
        if (odd != NULL) {
            import_is(import, item, IMPORT_MISSING, "'%s' is not known to %s", odd, block);
            import_look(import, item, "'%s' is not known to %s: the line is left out", odd, block);
        } else {
            import_vip_add(import, item, NULL, block, &lines, hf_buf_text(&line));
        }
        hf_buf_free(&line);
    }
    import_is(import, list, IMPORT_DONE, "%s", block);
    import_pair(parameters, block, hf_buf_text(&lines));
    hf_buf_free(&lines);
}

void import_routes(struct import *import, struct import_item *instance, struct hf_buf *parameters)
{
    static const char *const route_words[] = {"via", "dev", "src", "table", "metric", NULL},
                             *const rule_words[] = {"from", "to", "table", "priority", NULL};

    put_lines(import, instance, parameters, "virtual_routes", route_words);
    put_lines(import, instance, parameters, "virtual_rules", rule_words);
}
