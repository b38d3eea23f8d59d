/* work.c - see work.h. */
#include "cli/import/work.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "cli/crm/print.h"
#include "lib/error_hint.h"
#include "proto/guard/vip_options.h"

/* --- finding --- */

static bool is_named(const struct import_item *item, const char *name)
{
    return item->known != NULL && strcmp(item->known->name, name) == 0;
}

struct import_item *import_each(const struct import_item *parent, const char *name,
                                const struct import_item *before)
{
    struct import_item *item = before == NULL ? parent->first : before->next;

    if (parent->index != NULL && (before == NULL || is_named(before, name)))
        return before == NULL ? import_index_first(parent, name) : before->next_alike;
    while (item != NULL && !is_named(item, name))
        item = item->next;
    return item;
}

struct import_item *import_find(struct import *import, struct import_item *parent, const char *name)
{
    struct import_item *found = NULL;

    if (parent == NULL)
        return NULL;
    for (struct import_item *item = NULL; (item = import_each(parent, name, item)) != NULL; found = item)
        if (found != NULL && found->fate == IMPORT_OPEN)
            import_is(import, found, IMPORT_IGNORED, "overridden by line %d", item->line);
    return found;
}

bool import_is_on(const struct import_item *item)
{
    const char *value = item == NULL ? "off" : import_item_word(item, 1);

    return strcmp(value, "off") != 0 && strcmp(value, "false") != 0 && strcmp(value, "no") != 0;
}

struct import_item *import_global(struct import *import, const char *name)
{
    struct import_item *found = NULL, *item;

    for (struct import_item *block = NULL; (block = import_each(import->root, "global_defs", block)) != NULL;)
        if ((item = import_find(import, block, name)) != NULL)
            found = item;
    return found;
}

struct import_item *import_twin(const struct import *import, const struct import_item *item)
{
    if (import->peer == NULL || item->known == NULL)
        return NULL;
    for (struct import_item *twin =
             import_index_named(import->peer, item->known->name, import_item_word(item, 1));
         twin != NULL; twin = twin->next_namesake)
        if (strcmp(import_item_word(twin, 2), import_item_word(item, 2)) == 0)
            return twin;
    return NULL;
}

bool import_number(struct import *import, struct import_item *item, long least, long most, long *number)
{
    const char *text;
    char *end;

    if (item == NULL)
        return false;
    text = import_item_word(item, 1);
    errno = 0;
    *number = strtol(text, &end, 10);
    if (end != text && *end == '\0' && errno == 0 && *number >= least && *number <= most)
        return true;
    import_is(import, item, IMPORT_IGNORED, "'%s' is not a number from %ld to %ld", text, least, most);
    import_look(import, item, "'%s' is not a number from %ld to %ld: left out", text, least, most);
    return false;
}

bool import_seconds(struct import *import, struct import_item *item, double *seconds)
{
    const char *text;
    char *end;

    if (item == NULL)
        return false;
    text = import_item_word(item, 1);
    *seconds = strtod(text, &end);
    if (end != text && text[strspn(text, "0123456789.")] == '\0' && *end == '\0' && *seconds >= 0 &&
        *seconds <= 86400)
        return true;
    import_is(import, item, IMPORT_IGNORED, "'%s' is not a number of seconds", text);
    import_look(import, item, "'%s' is not a number of seconds: left out", text);
    return false;
}

/* --- fate --- */

struct import_item *import_part(struct import *import, struct import_item *item, size_t from, size_t count)
{
    struct import_item part = {.file = item->file,
                               .line = item->line,
                               .words = item->words + from,
                               .count = count < item->count - from ? count : item->count - from};

    part.text = import_item_rest(import->arena, &part, 0);
    return import_item_add(import->arena, item, &part);
}

static __attribute__((format(printf, 2, 0))) const char *format_text(struct import *import,
                                                                     const char *format, va_list arguments)
{
    HF_CLEANUP(hf_freep) char *text = hf_vasprintf(format, arguments);
    HF_CLEANUP(hf_freep) char *joined = hf_hints_inline(text, '\n');

    return import_one_line(import->arena, joined);
}

void import_is(struct import *import, struct import_item *item, enum import_fate fate, const char *format,
               ...)
{
    va_list arguments;

    if (item == NULL)
        return;
    va_start(arguments, format);
    item->fate = fate;
    item->note = format_text(import, format, arguments);
    va_end(arguments);
}

void import_look(struct import *import, const struct import_item *item, const char *format, ...)
{
    enum { BACK = 64 }; /* a block that instances share repeats its warnings at a short distance */
    va_list arguments;
    const char *text;

    va_start(arguments, format);
    text = format_text(import, format, arguments);
    va_end(arguments);
    for (size_t i = 1; i <= BACK && i <= import->n_doubts; i++)
        if (import->doubts[import->n_doubts - i].item == item &&
            strcmp(import->doubts[import->n_doubts - i].text, text) == 0)
            return;
    hf_grow(&import->doubts, &import->capacity, import->n_doubts + 1, sizeof(*import->doubts));
    import->doubts[import->n_doubts++] = (struct import_doubt){.item = item, .text = text};
}

void import_all_is(struct import_item *item, enum import_fate fate, const char *note)
{
    for (struct import_item *child = item->first; child != NULL; child = child->next) {
        if (child->fate == IMPORT_OPEN) {
            child->fate = fate;
            child->note = note;
        }
        import_all_is(child, fate, note);
    }
}

/* --- writing --- */

static bool is_taken(const struct import *import, const char *id)
{
    if (xmlHashLookup(import->ids, (const xmlChar *)id) != NULL)
        return true;
    return strcasecmp(id, "meta") == 0 ||
           strcasecmp(id, "params") == 0; /* keywords among a group's members */
}

const char *import_name(struct import *import, const char *name)
{
    enum { LONGEST = 40 }; /* leaves room for suffixes such as "-clone"; a VIP's limit is 58 */
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (!isalpha((unsigned char)*name) && *name != '_')
        hf_buf_putc(&text, '_');
    for (; *name != '\0' && text.length < LONGEST; name++) {
        if (isalnum((unsigned char)*name) || strchr("._-", *name) != NULL)
            hf_buf_putc(&text, *name);
        else if (text.data == NULL || text.data[text.length - 1] != '-')
            hf_buf_putc(&text, '-');
    }
    return hf_arena_strdup(import->arena, hf_buf_text(&text));
}

const char *import_id(struct import *import, const char *name)
{
    const char *plain = import_name(import, name), *id = plain;
    int *last = xmlHashLookup(import->ids, (const xmlChar *)plain), first = 1;

    for (last = last != NULL ? last : &first; is_taken(import, id);)
        id = hf_arena_printf(import->arena, "%s-%d", plain, ++*last);
    last = HF_ARENA_NEW(import->arena, int);
    *last = 1;
    xmlHashAddEntry(import->ids, (const xmlChar *)id, last);
    return id;
}

void import_pair(struct hf_buf *text, const char *name, const char *value)
{
    if (*value == '\0')
        return;
    hf_buf_putc(text, ' ');
    crm_print_pair(text, name, value);
}

bool import_vip_add(struct import *import, struct import_item *item, const char *ip, const char *name,
                    struct hf_buf *values, const char *value)
{
    bool has_words = strncmp(name, "virtual_", strlen("virtual_")) == 0 || strcmp(name, "track_script") == 0;
    const char *between = values->length == 0 ? "" : has_words ? "; " : " ";
    const char *stand_in = ip == NULL                   ? "192.0.2.1 2001:db8::1"
                           : strchr(value, ':') != NULL ? "2001:db8::1"
                                                        : "192.0.2.1";
    HF_CLEANUP(hf_freep) char *addresses = hf_asprintf("ip=%s", ip != NULL && *ip != '\0' ? ip : stand_in);
    HF_CLEANUP(hf_freep) char *pair = hf_asprintf("%s=%s%s%s", name, hf_buf_text(values), between, value);
    struct vip_options options;
    struct hf_error *error = vip_options_parse("vip", (char *const[]){addresses, pair}, 2, &options);

    if (error == NULL) {
        hf_buf_printf(values, "%s%s", between, value);
        import_is(import, item, IMPORT_DONE, "%s", name);
        return true;
    }
    import_is(import, item, IMPORT_MISSING, "%s", hf_error_text(error));
    import_look(import, item, "%s: the line is left out", item->note);
    hf_error_free(error);
    return false;
}

void import_write_vip(struct import *import, const char *id, const char *parameters, long interval,
                      const char *meta)
{
    hf_buf_printf(
        &import->resources,
        "primitive %s ocf:holdfast:VIP \\\n    params%s \\\n"
        "    op start interval=0s timeout=20s op stop interval=0s timeout=20s \\\n"
        "    op promote interval=0s timeout=30s op demote interval=0s timeout=20s \\\n"
        "    op monitor interval=%lds timeout=20s role=Promoted \\\n"
        "    op monitor interval=%lds timeout=20s role=Unpromoted\n"
        "clone %s-clone %s \\\n"
        "    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true%s\n",
        id, parameters, interval, interval + 1, id, id, meta);
}
