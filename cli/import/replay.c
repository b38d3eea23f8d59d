/* replay.c - see replay.h. */
#include "cli/import/replay.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "cli/crm/print.h"
#include "lib/xml.h"
#include "lib/error_position.h"

/* --- words --- */

bool replay_is(const char *word, const char *choices)
{
    int (*compare)(const char *, const char *, size_t) = *word == '-' ? strncmp : strncasecmp;

    for (size_t length;; choices += length + 1) {
        length = strcspn(choices, "| ");
        if (length == strlen(word) && compare(word, choices, length) == 0)
            return true;
        if (choices[length] != '|')
            return false;
    }
}

const char *replay_next(struct replay *replay)
{
    if (replay->left == 0)
        return "";
    replay->left--;
    return *replay->words++;
}

bool replay_take(struct replay *replay, const char *choices)
{
    if (!replay_is(*replay->words, choices))
        return false;
    replay_next(replay);
    return true;
}

bool replay_pair(struct replay *replay, const char **name, const char **value)
{
    const char *word = *replay->words, *equals = strchr(word, '=');

    if (equals == NULL || equals == word || memchr(word, ' ', (size_t)(equals - word)) != NULL)
        return false;
    *name = hf_arena_strndup(replay->import->arena, word, (size_t)(equals - word));
    *value = equals + 1;
    replay_next(replay);
    return true;
}

void replay_put_pairs(struct replay *replay, const char *keyword, struct hf_buf *text)
{
    for (const char *name, *value; replay_pair(replay, &name, &value); keyword = "") {
        hf_buf_puts(text, keyword);
        import_pair(text, name, value);
    }
}

const char *replay_quote(struct replay *replay, const char *word)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    crm_print_word(&text, word);
    return hf_arena_strdup(replay->import->arena, hf_buf_text(&text));
}

void replay_drop_options(struct replay *replay, const char *valued)
{
    const char **kept = hf_arena_alloc(replay->import->arena, (replay->left + 1) * sizeof(*kept));
    size_t count = 0;

    while (replay->left > 0) {
        const char *word = replay_next(replay);

        if (*word != '-' || word[1] == '\0' || isdigit((unsigned char)word[1]) ||
            strncasecmp(word, "-inf", 4) == 0)
            kept[count++] = word;
        else if (replay_is(word, valued))
            replay_next(replay);
    }
    kept[count] = "";
    replay->words = kept;
    replay->left = count;
}

const char *replay_option(const struct replay *replay, const char *names)
{
    for (size_t i = 0; i < replay->item->count; i++) {
        const char *word = replay->item->words[i], *equals = strchrnul(word, '=');
        HF_CLEANUP(hf_freep) char *name = hf_strndup(word, (size_t)(equals - word));

        if (replay_is(name, names))
            return *equals == '=' ? equals + 1 : import_item_word(replay->item, i + 1);
    }
    return NULL;
}

/* --- a command --- */

void replay_begin(struct replay *replay, const struct script_text *place, const char *const *words,
                  size_t count)
{
    struct hf_arena *arena = replay->import->arena;
    struct import_item item = {.file = place->file, .line = place->line, .words = words, .count = count};

    item.text = import_one_line(arena, import_item_rest(arena, &item, 0));
    replay->item = import_item_add(arena, replay->import->root, &item);
    replay->words = words;
    replay->left = count;
}

void replay_end(struct replay *replay, struct hf_error *error)
{
    struct import *import = replay->import;
    struct import_item *item = replay->item;

    if (error != NULL) {
        /* The parser's line and column are not the script's. */
        import_is(import, item, IMPORT_MISSING, "%s", hf_error_without_position(error));
        import_look(import, item, "left out: %s", item->note);
        hf_error_free(error);
    }
    if (item->fate == IMPORT_OPEN)
        import_is(import, item, IMPORT_DONE, "%s", item->id != NULL ? item->id : "a configuration change");
    if (item->fate == IMPORT_DONE && replay->left > 0)
        import_look(import, item, "'%s' is not recognized: it and the rest of the command are left out",
                    *replay->words);
    if (item->fate == IMPORT_DONE && replay->conditional)
        import_look(import, item, "the script does this under a condition, which is assumed to be true");
}

struct hf_error *replay_unknown(const char *what)
{
    if (expand_placeholder_length(what) > 0)
        return hf_error_new(HF_REFUSED, "the placeholder %.*s is not filled in",
                            (int)expand_placeholder_length(what), what);
    return hf_error_new(HF_REFUSED,
                        "the value of %s is unknown; "
                        "hint: write it out, or set the variable in the environment",
                        what);
}

struct hf_error *replay_run(struct replay *replay, const struct replay_command *table)
{
    const char *const *words = replay->words;
    size_t left = replay->left;

    for (; table->words != NULL; table++) {
        const char *rest = table->words;

        while (rest != NULL && replay_take(replay, rest))
            rest = strchr(rest, ' ') == NULL ? NULL : strchr(rest, ' ') + 1;
        if (rest == NULL && table->run != NULL)
            return table->run(replay, table->detail);
        if (rest == NULL) {
            import_is(replay->import, replay->item, IMPORT_NEEDLESS, "%s", table->detail);
            return NULL;
        }
        replay->words = words;
        replay->left = left;
    }
    return hf_error_new(HF_REFUSED,
                        "'%s%s%s' cannot be imported; hint: see 'holdfast help' for an equivalent command",
                        words[0], left > 1 ? " " : "", left > 1 ? words[1] : "");
}

/* --- the configuration --- */

static void reindex(struct replay *replay)
{
    xmlNode *configuration = replay->edit.configuration;

    crm_edit_end(&replay->edit);
    crm_edit_begin(&replay->edit, configuration);
}

static bool misses_member(const struct replay *replay, const struct crm_statement *statement)
{
    HF_XML_EACH (member, statement->element, "member")
        if (crm_edit_find(&replay->edit, hf_xml_get_or(member, "id", "")) == NULL)
            return true;
    return false;
}

struct hf_error *replay_apply(struct replay *replay, struct crm_statement *statement, enum crm_mode mode)
{
    struct crm_statements *waiting = &replay->waiting;
    const char *id = hf_xml_get(statement->element, "id");
    struct hf_error *error;

    if (replay->item->id == NULL && id != NULL)
        replay->item->id = hf_arena_strdup(replay->import->arena, id);
    xmlHashUpdateEntry(replay->makers, (const xmlChar *)hf_xml_get_or(statement->element, "uname", id),
                       replay->item, NULL);
    if (strcmp(statement->section, "constraints") == 0)
        replay_note_references(replay, statement->element);
    if (misses_member(replay, statement)) {
        hf_grow(&waiting->statement, &waiting->capacity, waiting->count + 1, sizeof(*statement));
        waiting->statement[waiting->count++] = *statement;
        return NULL;
    }
    error = crm_edit_apply(&replay->edit, statement, mode);
    crm_statement_free(statement);
    if (error != NULL)
        reindex(replay);
    return error;
}

struct hf_error *replay_state(struct replay *replay, enum crm_mode mode, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct crm_statements statements = {0};
    struct hf_error *error;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    error = crm_parse(text, strlen(text), &statements);
    if (error == NULL && statements.count != 1)
        error = hf_error_new(HF_REFUSED, "a name contains a line break");
    if (error == NULL)
        error = replay_apply(replay, &statements.statement[--statements.count], mode);
    crm_statements_free(&statements);
    return error;
}

struct hf_error *replay_object(struct replay *replay, xmlNode **object)
{
    const char *id = replay_next(replay);

    replay->item->id = id;
    *object = crm_edit_find(&replay->edit, id);
    if (*object != NULL && crm_object_of(*object) == *object)
        return NULL;
    return hf_error_new(HF_REFUSED, "the script has not created '%s'", id);
}

const char *replay_free_id(struct replay *replay, const char *wanted)
{
    enum {
        PROBES = 32
    }; /* pcs takes the first free number, but searching further would take quadratic time */
    char *plain = hf_arena_strdup(replay->import->arena, wanted);
    const char *id = plain;

    for (char *at = plain; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at) && strchr("._-", *at) == NULL)
            *at = '_';
    for (int i = 1; crm_edit_find(&replay->edit, id) != NULL; i++)
        id = hf_arena_printf(replay->import->arena, "%s-%d", plain,
                             i < PROBES ? i : PROBES + replay->serial++);
    return id;
}

void replay_index(struct replay *replay, xmlNode *element)
{
    xmlHashAddEntry(replay->edit.index, (const xmlChar *)hf_xml_get(element, "id"), element);
}

void replay_set_pairs(struct replay *replay, xmlNode *object, const char *set)
{
    for (const char *name, *value; replay_pair(replay, &name, &value);)
        crm_edit_set_attribute(&replay->edit, object, set, name, *value == '\0' ? NULL : value);
}

struct hf_error *replay_delete(struct replay *replay, const char *detail)
{
    struct hf_error *error = NULL;

    replay->edit.force = true;
    while (error == NULL && replay->left > 0) {
        char *id = (char *)replay_next(replay);

        if (crm_edit_find(&replay->edit, id) != NULL)
            error = crm_edit_delete(&replay->edit, &id, 1);
        else
            import_is(replay->import, replay->item, IMPORT_NEEDLESS,
                      "the script has not created '%s', and an import deletes nothing in the cluster", id);
    }
    return error;
}

struct hf_error *replay_mark(struct replay *replay, const char *detail)
{
    const char *value = strchrnul(detail, '=') + 1;
    HF_CLEANUP(hf_freep) char *name = hf_strndup(detail, (size_t)(value - 1 - detail));
    struct hf_error *error = NULL;

    for (xmlNode *object; replay->left > 0 && (error = replay_object(replay, &object)) == NULL;) {
        if (!crm_is_resource(object))
            return hf_error_new(HF_REFUSED, "'%s' is not a resource", replay->item->id);
        crm_edit_set_attribute(&replay->edit, object, "meta_attributes", name, *value == '\0' ? NULL : value);
        if (*value != '\0')
            continue;
        /* A clone and what is in it are enabled together. */
        if (hf_xml_is(object->parent, "clone"))
            crm_edit_set_attribute(&replay->edit, object->parent, "meta_attributes", name, NULL);
        HF_XML_EACH_ANY (inner, object)
            if (hf_xml_is(object, "clone") && crm_is_resource(inner))
                crm_edit_set_attribute(&replay->edit, inner, "meta_attributes", name, NULL);
    }
    return error;
}

struct hf_error *replay_move(struct replay *replay, const char *detail)
{
    const char *id = replay_next(replay), *node = replay_next(replay);
    bool bans = strcmp(detail, "ban") == 0;

    if (*node == '\0' || replay->left > 0)
        return hf_error_new(HF_REFUSED, "it acts on the running cluster; hint: use 'holdfast resource %s'",
                            bans ? "ban" : "move");
    return replay_state(replay, CRM_UPDATE, "location cli-%s-%s%s%s %s role=%s %s: %s", detail, id,
                        bans ? "-on-" : "", bans ? node : "", replay_quote(replay, id),
                        replay_option(replay, "--master|--promoted") != NULL ? "Promoted" : "Started",
                        bans ? "-inf" : "inf", replay_quote(replay, node));
}

struct hf_error *replay_clear(struct replay *replay, const char *detail)
{
    const char *id = replay_next(replay), *node = replay_next(replay);

    for (const struct replay_reference *each = replay_references(replay, id); each != NULL;
         each = each->next) {
        xmlNode *location = crm_edit_find(&replay->edit, each->constraint);

        if (hf_xml_is(location, "rsc_location") && strncmp(each->constraint, "cli-", 4) == 0 &&
            strcmp(hf_xml_get_or(location, "rsc", ""), id) == 0 &&
            (*node == '\0' || strcmp(hf_xml_get_or(location, "node", ""), node) == 0))
            crm_edit_remove(&replay->edit, location);
    }
    return NULL;
}
