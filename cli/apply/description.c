/* description.c - see description.h. */
#include "cli/apply/description.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "cli/apply/equivalence.h"
#include "cli/apply/names.h"
#include "cli/apply/operational.h"
#include "cli/apply/short_form.h"
#include "cli/config/resources.h"
#include "cli/config/statements.h"
#include "cli/crm/print.h"
#include "daemon/cib/query.h"
#include "lib/error_position.h"
#include "lib/print.h"
#include "lib/xml.h"

/* More than that cannot fit into a configuration. */
enum { STATEMENTS_MAX = 100000, SHORT_FORMS_MAX = 15000 };

/* Statements are applied in this order, so that each can refer to any other, whichever file it is in. */
enum stage {
    STAGE_PLAIN,
    STAGE_GROUPS,
    STAGE_CLONES,
    STAGE_VIPS,
    STAGE_DATABASES,
    STAGE_IPVS,
    STAGE_SERVICES,
    STAGE_MONITORS,
    STAGE_END
};

struct entry {
    const char *source;
    int line;
    struct short_form form;
    struct crm_statement statement; /* for a short form, its main resource after the expansion */
};

struct description {
    struct session *session;
    struct entry *entry;
    size_t count, capacity;
    size_t short_count;
    crm_id_set *ids, *references;
    const char *suspect, *symptom; /* a file that may be incomplete, and why */
};

static void description_clear(struct description *description)
{
    for (size_t i = 0; i < description->count; i++) {
        short_form_clear(&description->entry[i].form);
        crm_statement_free(&description->entry[i].statement);
    }
    free(description->entry);
    crm_id_set_free(description->ids);
    crm_id_set_free(description->references);
}

static struct hf_error *located(const struct entry *entry, struct hf_error *error)
{
    return hf_error_wrap(hf_error_at(entry->line, 0, error), "%s", entry->source);
}

/* --- reading --- */

static struct hf_error *with_short_forms(struct hf_error *error)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *cause = error;

    return hf_error_new(
        hf_error_kind(cause),
        "%s\nhint: a description may also use vip, haproxy, ipvs, service, gateway and postgres",
        hf_error_text(cause));
}

static struct hf_error *read_entry(struct description *description, const char *source,
                                   const struct crm_words *words)
{
    hf_grow(&description->entry, &description->capacity, description->count + 1, sizeof(*description->entry));

    struct entry *entry = &description->entry[description->count++];
    const struct crm_statements one = {.statement = &entry->statement, .count = 1};
    struct hf_error *error;

    *entry = (struct entry){.source = source, .line = words->word[0].line};
    names_note_references(description->references, words);
    error = short_form_read(&entry->form, words);
    description->short_count += entry->form.kind != SHORT_NONE;
    if (error == NULL && (description->count > STATEMENTS_MAX || description->short_count > SHORT_FORMS_MAX))
        error = hf_error_new(HF_REFUSED,
                             "a description can have at most %d statements, of which %d are short forms",
                             STATEMENTS_MAX, SHORT_FORMS_MAX);
    if (error != NULL || entry->form.kind != SHORT_NONE)
        return located(entry, error);
    error = crm_parse_words(words, &entry->statement);
    if (error != NULL)
        return hf_error_wrap(!crm_is_statement(words->word[0].text) ? with_short_forms(error) : error, "%s",
                             source);
    return located(entry, statements_prepare(&(struct statements_edit){.session = description->session,
                                                                       .statements = &one}));
}

static struct hf_error *read_file(struct description *description, const char *path)
{
    const char *source = strcmp(path, "-") == 0 ? "standard input" : path;
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(crm_words_free) struct crm_words words = {0};
    size_t length = 0, first = description->count;
    struct hf_error *error = session_read_text(path, SESSION_TEXT_LIMIT, &text, &length);
    struct crm_lexer lexer;

    if (error != NULL)
        return error;
    crm_lexer_init(&lexer, text, length);
    for (bool more = true; more && error == NULL;) {
        error = hf_error_wrap(crm_lex(&lexer, &words, &more), "%s", source);
        if (error == NULL && more)
            error = read_entry(description, source, &words);
    }
    if (description->count == first || length < 2 || text[length - 1] != '\n' || text[length - 2] == '\\') {
        description->suspect = source;
        description->symptom =
            description->count == first ? "has no statements" : "ends in the middle of a line";
    }
    return error;
}

/* --- building --- */

static void adopt_ids(const struct description *description, const xmlNode *current)
{
    HF_CLEANUP(hf_freep)
    struct short_form **forms = hf_calloc(description->count + 1, sizeof(struct short_form *));

    for (size_t i = 0; i < description->count; i++)
        forms[i] = &description->entry[i].form;
    names_adopt(forms, description->count, current, description->references, description->ids);
}

static struct hf_error *reserve_ids(struct description *description, const xmlNode *current)
{
    for (size_t i = 0; i < description->count; i++) {
        struct entry *entry = &description->entry[i];
        const xmlNode *element = entry->statement.element;
        bool is_object =
            element != NULL && entry->statement.merge == CRM_OBJECT && !hf_xml_is(element, "node");
        const char *id = is_object ? hf_xml_get(element, "id") : entry->form.id;

        if (id == NULL || xmlHashAddEntry(description->ids, (const xmlChar *)id, entry) == 0)
            continue;

        const struct entry *first = xmlHashLookup(description->ids, (const xmlChar *)id);

        return located(entry, hf_error_new(HF_REFUSED, "'%s' is already defined in %s, line %d", id,
                                           first->source, first->line));
    }
    adopt_ids(description, current);
    return NULL;
}

static enum stage stage_of(const struct entry *entry)
{
    static const enum stage of_form[] = {
        [SHORT_VIP] = STAGE_VIPS,           [SHORT_HAPROXY] = STAGE_VIPS, [SHORT_GATEWAY] = STAGE_VIPS,
        [SHORT_POSTGRES] = STAGE_DATABASES, [SHORT_IPVS] = STAGE_IPVS,    [SHORT_SERVICE] = STAGE_SERVICES};

    if (entry->form.kind != SHORT_NONE)
        return of_form[entry->form.kind];
    if (hf_xml_child(entry->statement.element, "member") != NULL)
        return hf_xml_is(entry->statement.element, "group") ? STAGE_GROUPS : STAGE_CLONES;
    return entry->statement.merge == CRM_OP ? STAGE_MONITORS : STAGE_PLAIN;
}

/* Corosync decides which nodes a running cluster has, and their numbers. */
static struct hf_error *identify_node(const struct session *session, const struct crm_edit *edit,
                                      xmlNode *node)
{
    const char *name = hf_xml_get_or(node, "uname", "");
    const xmlNode *known = cib_node(edit->previous, name);

    if (known != NULL)
        hf_xml_set(node, "id", hf_xml_get(known, "id"));
    else if (session->file == NULL && strcmp(hf_xml_get_or(node, "type", ""), "remote") != 0)
        return hf_error_new(
            HF_REFUSED, "node '%s' is not in the cluster\nhint: let it join first, or remove the line", name);
    return NULL;
}

static struct hf_error *add_entry(const struct description *description, struct entry *entry,
                                  struct crm_edit *edit, struct short_expansion *expansion)
{
    struct hf_error *error = NULL;

    if (entry->form.kind != SHORT_NONE) {
        error = short_form_expand(&entry->form, edit, expansion);
        if (error == NULL)
            entry->statement = (struct crm_statement){
                .section = "resources",
                .line = entry->line,
                .element = xmlDocCopyNode(crm_edit_find(edit, entry->form.id), NULL, 1)};
        return error;
    }

    HF_CLEANUP(crm_statement_free) struct crm_statement copy = entry->statement;

    copy.element = xmlDocCopyNode(copy.element, NULL, 1);
    copy.target = hf_strdup(copy.target);
    if (hf_xml_is(copy.element, "node"))
        error = identify_node(description->session, edit, copy.element);
    return error != NULL ? error : crm_edit_apply(edit, &copy, CRM_CREATE);
}

static struct hf_error *add_entries(const struct description *description, xmlNode *target)
{
    HF_CLEANUP(crm_edit_end) struct crm_edit edit = {0};
    HF_CLEANUP(short_expansion_clear) struct short_expansion expansion = {.reserved = description->ids};
    struct hf_error *error = NULL;

    crm_edit_begin_anew(&edit, target);
    edit.force = description->session->force;
    for (enum stage stage = STAGE_PLAIN; stage < STAGE_END; stage++)
        for (size_t i = 0; i < description->count && error == NULL; i++)
            if (stage_of(&description->entry[i]) == stage)
                error = located(&description->entry[i],
                                add_entry(description, &description->entry[i], &edit, &expansion));
    return error != NULL ? error : crm_edit_finish(&edit);
}

/* Without any fencing setting nothing could start, so a description that has none keeps the cluster's. */
static void keep_fencing_choice(struct crm_edit *edit, const xmlNode *current)
{
    const char *enabled = cib_property(current, "stonith-enabled");

    if (resource_fencing_is_settled(edit->configuration))
        return;
    if (enabled != NULL)
        operational_set_property(edit, "stonith-enabled", enabled);
    else if (resource_member(hf_xml_child(edit->configuration, "resources")) != NULL)
        hf_print_message("holdfast: warning: no resource can start, because there is no fence device\n"
                         "hint: describe one, or add the line 'property stonith-enabled=false'\n");
}

/* --- checks --- */

/* Each file is checked as a whole, so that an agent is asked for its meta-data only once. */
static struct hf_error *check_statements(const struct description *description, const struct crm_edit *edit)
{
    struct crm_statements borrowed = {.statement =
                                          hf_calloc(description->count + 1, sizeof(*borrowed.statement))};
    const struct statements_edit file = {.session = description->session, .statements = &borrowed};
    struct hf_error *error = NULL;

    for (size_t i = 0; i < description->count && error == NULL; i++) {
        const struct entry *entry = &description->entry[i];

        borrowed.statement[borrowed.count++] = entry->statement;
        if (i + 1 < description->count && entry[1].source == entry->source)
            continue;
        error = hf_error_wrap(statements_check(&file, edit), "%s", entry->source);
        borrowed.count = 0;
    }
    free(borrowed.statement);
    return error;
}

/* `configure service' chooses the gate by default, but a file of version 0.3.0 must keep its meaning. */
static void warn_of_ungated(const struct description *description, const struct crm_edit *edit,
                            const xmlNode *current)
{
    HF_CLEANUP(crm_edit_end) struct crm_edit old = {0};

    crm_edit_begin(&old, (xmlNode *)current);
    for (const struct entry *entry = description->entry; entry < description->entry + description->count;
         entry++) {
        const struct unit_service *service = &entry->form.service;
        const xmlNode *was = entry->form.kind == SHORT_SERVICE ? resource_find(&old, service->id) : NULL;

        if (entry->form.kind != SHORT_SERVICE || service->gated != UNIT_GATE_UNSET ||
            service->requirement != NULL || (was != NULL && !unit_service_is_gated(was)) ||
            unit_service_is_gated(resource_find(edit, service->id)))
            continue;
        hf_print_message(
            "holdfast: warning: %s: line %d: %s %s the service gate, unlike with 'configure service'\n"
            "hint: add gated=true or gated=false to each service\n",
            entry->source, entry->line, service->id, was != NULL ? "will no longer use" : "will not use");
        return;
    }
}

static const char *first_deleted(const xmlNode *parent, const struct crm_edit *edit)
{
    const char *id = NULL;

    HF_XML_EACH_ANY (resource, parent) {
        const char *own = hf_xml_get_or(resource, "id", "");

        if (id == NULL && crm_is_resource(resource))
            id = resource_find(edit, own) == NULL ? own : first_deleted(resource, edit);
    }
    return id;
}

static struct hf_error *check_complete(const struct description *description, const struct crm_edit *edit,
                                       const xmlNode *current)
{
    static const char hint[] =
        "hint: check that the description is complete; --force applies it and deletes what it omits";
    const char *deleted = first_deleted(hf_xml_child(current, "resources"), edit);

    if (description->count == 0)
        return hf_error_new(HF_REFUSED, "the description has no statements\n%s", hint);
    if (deleted != NULL && description->suspect != NULL)
        return hf_error_new(HF_REFUSED, "%s %s, and %s would be deleted\n%s", description->suspect,
                            description->symptom, deleted, hint);
    if (deleted != NULL && resource_member(hf_xml_child(edit->configuration, "resources")) == NULL)
        return hf_error_new(HF_REFUSED, "all resources would be deleted\n%s", hint);
    return NULL;
}

struct hf_error *description_build(struct session *session, char *const *paths, int count,
                                   const xmlNode *current, xmlNode *target)
{
    HF_CLEANUP(description_clear)
    struct description description = {
        .session = session, .ids = crm_id_set_new(), .references = crm_id_set_new()};
    struct hf_error *error = NULL;
    struct crm_edit edit;

    operational_remove(target);
    for (int i = 0; i < count && error == NULL; i++)
        error = read_file(&description, paths[i]);
    if (error == NULL)
        error = reserve_ids(&description, current);
    if (error == NULL)
        error = add_entries(&description, target);
    if (error != NULL)
        return error;
    operational_keep(current, target);
    crm_edit_begin(&edit, target);
    keep_fencing_choice(&edit, current);
    if (!session->force)
        error = check_complete(&description, &edit, current);
    if (!session->force && error == NULL)
        error = check_statements(&description, &edit);
    if (error == NULL && description.short_count > 0)
        warn_of_ungated(&description, &edit, current);
    crm_edit_end(&edit);
    session_upgrade(target);
    equivalence_align(current, target);
    return error;
}
