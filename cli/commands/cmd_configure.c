/* cmd_configure.c - `holdfast configure`: the configuration in the crm language. */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/apply/shorten.h"
#include "cli/commands/unmanaged.h"
#include "cli/config/balancers.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/shell/syntax.h"
#include "cli/crm/acl_rules.h"
#include "cli/crm/print.h"
#include "cli/config/gated.h"
#include "cli/config/gateways.h"
#include "cli/config/haproxies.h"
#include "cli/config/options.h"
#include "cli/config/resources.h"
#include "cli/config/secrets.h"
#include "cli/config/services.h"
#include "cli/config/statements.h"
#include "cli/config/vips.h"
#include "daemon/cib/document.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "lib/secret.h"
#include "lib/xml.h"

static xmlNode *configuration_of(xmlDoc *cib)
{
    return hf_xml_child(xmlDocGetRootElement(cib), "configuration");
}

/* --- statements --- */

static struct hf_error *list_options(struct session *session)
{
    const char *name;

    hf_write_list(session->writer, "options");
    for (size_t i = 0; (name = option_name(OPTION_CLUSTER, i)) != NULL; i++) {
        hf_write_string(session->writer, NULL, NULL, name);
        hf_write_line(session->writer, "%s", name);
    }
    hf_write_end(session->writer);
    return NULL;
}

static struct hf_error *run_statement(struct session *session, int argc, char **argv)
{
    struct crm_words words = {0};
    struct hf_error *error;

    crm_words_from_arguments(&words, argc, argv);
    error = statements_change_words(session, &words, NULL);
    crm_words_free(&words);
    return error;
}

static void write_values(struct hf_writer *writer, const char *values)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (; *values != '\0'; values++)
        hf_buf_puts(&text, *values == '|' ? ", " : (const char[]){*values, '\0'});
    hf_write_string(writer, "values", NULL, hf_buf_text(&text));
    hf_write_line(writer, "    Values: %s", hf_buf_text(&text));
}

/* property NAME... --help */
static struct hf_error *describe_options(struct session *session, int count, char **names)
{
    struct hf_writer *writer = session->writer;

    hf_write_list(writer, "options");
    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *name = hf_strndup(names[i], strcspn(names[i], "="));
        const struct option_help *help = option_help(name);
        struct hf_error *error = help == NULL ? option_check(OPTION_CLUSTER, name, NULL) : NULL;

        if (error != NULL)
            return error;
        if (help == NULL)
            return hf_error_new(HF_REFUSED,
                                "there is no cluster option '%s'\n"
                                "hint: 'holdfast configure property' lists the options",
                                name);
        hf_write_object(writer, NULL);
        hf_write_string(writer, "name", NULL, name);
        hf_write_string(writer, "summary", NULL, help->text);
        hf_write_line(writer, "%s\n    %s.", name, help->text);
        write_values(writer, option_values(OPTION_CLUSTER, name));
        hf_write_string(writer, "default", NULL, help->missing);
        if (help->missing != NULL)
            hf_write_line(writer, "    Default: %s", help->missing);
        hf_write_end(writer);
    }
    hf_write_end(writer);
    return NULL;
}

/* Without a name: the names that there are. */
static struct hf_error *run_property(struct session *session, int argc, char **argv)
{
    if (session->help)
        return describe_options(session, argc - 1, argv + 1);
    return argc == 1 ? list_options(session) : run_statement(session, argc, argv);
}

/* Refuses a further statement, and options that the parser would take for names. */
static struct hf_error *check_sole_statement(struct crm_lexer *lexer, const struct crm_words *words)
{
    const char *option = statements_find_option(words);
    struct crm_words next = {0};
    struct hf_error *error;
    bool more;

    if (option != NULL)
        return hf_error_new(HF_USAGE, "unexpected option '%s' inside the statement", option);
    error = crm_lex(lexer, &next, &more);
    crm_words_free(&next);
    return error != NULL || !more ? error
                                  : hf_error_new(HF_USAGE, "the argument contains more than one statement\n"
                                                           "hint: use 'holdfast configure load update FILE'");
}

/* A statement as one text. */
static struct hf_error *run_statement_text(struct session *session, int argc, char **argv)
{
    struct crm_words words = {0};
    struct crm_lexer lexer;
    struct hf_error *error;
    bool more;

    crm_lexer_init(&lexer, argv[1], strlen(argv[1]));
    error = crm_lex(&lexer, &words, &more);
    if (error == NULL && !more)
        error = hf_error_new(HF_USAGE, "the statement is empty");
    if (error == NULL)
        error = check_sole_statement(&lexer, &words);
    if (error == NULL && !words.word[0].quoted) {
        const char *whole = command_expand(&area_configure, words.word[0].text, &error);
        char *kept = words.word[0].text;

        if (whole != NULL && whole != kept) {
            words.word[0].text = hf_strdup(whole);
            free(kept);
        }
    }
    if (error == NULL)
        error = statements_change_words(session, &words, argv[1]);
    crm_words_free(&words);
    return error;
}

/* --- vip --- */

/* Ends a repeated command, which changes nothing but still honours --wait. */
static struct hf_error *end_unchanged(struct session *session)
{
    session->result.attempted = !session_is_collecting(session);
    return session->result.attempted && session->wait_ms >= 0 ? session_settle(session, session->wait_ms) : NULL;
}

static struct hf_error *run_vip(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct crm_statements statements;
    struct statements_edit edit = {.session = session, .statements = &statements, .scope = STATEMENTS_CREATE};
    struct hf_error *error = session_configuration(session, &cib);
    const xmlNode *old;

    if (error == NULL)
        error = syntax_check_settings(argc - 1, argv + 1);
    if (error != NULL)
        return error;
    error = vips_statements(configuration_of(cib), argc - 1, argv + 1, &statements);
    if (error != NULL && (old = vips_find_same(configuration_of(cib), argc - 1, argv + 1)) != NULL) {
        hf_error_free(error);
        hf_write_string(session->writer, "id", NULL, hf_xml_get(old, "id"));
        hf_write_string(session->writer, "clone", NULL, hf_xml_get(old->parent, "id"));
        return end_unchanged(session);
    }
    if (error != NULL)
        return error;
    error = statements_change(&edit, NULL);
    if (error == NULL) {
        const char *id = hf_xml_get_or(statements.statement[0].element, "id", "");

        hf_write_string(session->writer, "id", NULL, id);
        hf_write_string(session->writer, "clone", NULL, hf_xml_get(statements.statement[1].element, "id"));
        if (!resource_fencing_is_settled(configuration_of(cib)))
            fputs("holdfast: warning: no resource can start, because there is no fence device\n"
                  "hint: if the cluster runs only VIPs, run 'holdfast configure property "
                  "stonith-enabled=false'\n",
                  stderr);
    }
    crm_statements_free(&statements);
    return error;
}

struct proxy_words {
    int count;
    char **words;
};

static struct hf_error *proxy_options_editor(struct crm_edit *edit, void *context)
{
    const struct proxy_words *given = context;

    haproxies_set_options(edit, given->count, given->words);
    return NULL;
}

static struct hf_error *run_haproxy(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *proxy = NULL, *changes = NULL;
    struct crm_statements statements;
    struct statements_edit edit = {.session = session, .statements = &statements, .scope = STATEMENTS_CREATE};
    struct hf_error *error = session_configuration(session, &cib);
    const char *old_vip, *old_proxy;

    if (error == NULL)
        error = syntax_check_settings(argc - 1, argv + 1);
    if (error != NULL)
        return error;
    error = haproxies_statements(configuration_of(cib), NULL, argc - 1, argv + 1, &statements, &proxy);
    if (error != NULL && haproxies_exist(configuration_of(cib), argc - 1, argv + 1, &old_vip, &old_proxy)) {
        hf_error_free(error);
        hf_write_string(session->writer, "vip", NULL, old_vip);
        hf_write_string(session->writer, "clone", NULL, old_proxy);
        return end_unchanged(session);
    }
    if (error != NULL && haproxies_add_options(configuration_of(cib), argc - 1, argv + 1)) {
        struct session_edit options = {.editor = proxy_options_editor, .context = &(struct proxy_words){argc - 1, argv + 1}};

        hf_error_free(error);
        return session_change(session, &options, NULL);
    }
    if (error != NULL && (changes = haproxies_changes(configuration_of(cib), argc - 1, argv + 1)) != NULL) {
        HF_CLEANUP(hf_error_freep) struct hf_error *refusal = error;

        return hf_error_new(HF_REFUSED, "%s\nhint: to change its proxy instead, run:%s",
                            hf_error_text(refusal), changes);
    }
    if (error != NULL)
        return error;
    error = statements_change(&edit, NULL);
    if (error == NULL) {
        const char *vip = hf_xml_get_or(statements.statement[0].element, "id", "");

        hf_write_string(session->writer, "vip", NULL, vip);
        hf_write_string(session->writer, "clone", NULL, proxy);
        hf_write_line(session->writer, "%s will be placed on %s node where %s is running.", vip,
                      resource_is_anycast(statements.statement[0].element) ? "every" : "a", proxy);
    }
    crm_statements_free(&statements);
    return error;
}

/* --- show --- */

static void write_element(struct hf_writer *writer, const xmlNode *element)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "element", NULL, (const char *)element->name);
    if (element->properties != NULL) {
        hf_write_object(writer, "attributes");
        for (const xmlAttr *attribute = element->properties; attribute != NULL; attribute = attribute->next)
            hf_write_string(writer, (const char *)attribute->name, NULL,
                            hf_xml_get(element, (const char *)attribute->name));
        hf_write_end(writer);
    }
    if (hf_xml_child(element, NULL) != NULL) {
        hf_write_list(writer, "children");
        HF_XML_EACH_ANY (child, element)
            write_element(writer, child);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

/* What a person asks for: ids, names of nodes, patterns of them, "property", "type:NAME", "tag:ID",
 * "related:WORD", "changed"; any of these, or those between which "and" stands together. "obscure:PATTERN"
 * only hides values. */
struct selection {
    char *const *word;
    size_t count;
    const xmlNode *configuration;
    const struct crm_edit *base; /* before the changes that are not yet committed */
};

static bool has_prefix(const char *word, const char *prefix)
{
    return strncmp(word, prefix, strlen(prefix)) == 0;
}

/* Whether a word stands for one object, which must then be there. */
static bool names_one(const char *word)
{
    static const char *const others[] = {"property", "fencing_topology", "changed", "and", "or"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(word, others[i]) == 0)
            return false;
    return !has_prefix(word, "type:") && !has_prefix(word, "tag:") && !has_prefix(word, "related:") &&
           !has_prefix(word, "obscure:") && strstr(word, "_defaults") == NULL && strpbrk(word, "*?[") == NULL;
}

static bool is_of_kind(const xmlNode *object, const char *word, bool type)
{
    static const struct {
        const char *word, *element;
    } types[] = {{"rsc_template", "template"},
                 {"location", "rsc_location"},
                 {"colocation", "rsc_colocation"},
                 {"order", "rsc_order"},
                 {"property", "cluster_property_set"},
                 {"fencing_topology", "fencing-topology"},
                 {"user", "acl_target"},
                 {"role", "acl_role"}};

    const xmlNode *section = object->parent;

    if (type && hf_xml_is(object, word))
        return true;
    if (type && (strcmp(word, "ms") == 0 || strcmp(word, "master") == 0))
        return cib_is_promotable(object);
    if (section != NULL && hf_xml_is(section->parent, "configuration") && hf_xml_is(section, word) &&
        (type || strstr(word, "_defaults") != NULL))
        return true;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(types); i++)
        if (strcmp(word, types[i].word) == 0 && hf_xml_is(object, types[i].element) &&
            (type || strcmp(word, "property") == 0 || strcmp(word, "fencing_topology") == 0))
            return true;
    return false;
}

static bool is_tagged(const struct selection *selection, const xmlNode *object, const char *tag)
{
    HF_XML_EACH (each, hf_xml_child(selection->configuration, "tags"), "tag")
        if (strcmp(hf_xml_get_or(each, "id", ""), tag) == 0)
            return hf_xml_child_by_id(each, "obj_ref", hf_xml_get_or(object, "id", "")) != NULL;
    return false;
}

/* A resource and the constraints on it, or the resources of an agent whose name has these letters. */
static bool is_related(const xmlNode *object, const char *word)
{
    const char *class = hf_xml_get(object, "class"), *provider = hf_xml_get(object, "provider");
    HF_CLEANUP(hf_freep)
    char *agent = hf_asprintf("%s%s%s:%s", class != NULL ? class : "", provider != NULL ? ":" : "",
                              provider != NULL ? provider : "", hf_xml_get_or(object, "type", ""));

    return strcmp(hf_xml_get_or(object, "id", ""), word) == 0 ||
           (class != NULL && strcasestr(agent, word) != NULL) ||
           (crm_section_of((const char *)object->name) != NULL &&
            strcmp(crm_section_of((const char *)object->name), "constraints") == 0 &&
            constraint_names(object, word));
}

static bool matches_name(const xmlNode *object, const char *word)
{
    const char *id = hf_xml_get(object, "id"),
               *name = hf_xml_is(object, "node") ? hf_xml_get(object, "uname") : NULL;
    bool pattern = strpbrk(word, "*?[") != NULL;

    return (id != NULL && (pattern ? fnmatch(word, id, 0) : strcmp(word, id)) == 0) ||
           (name != NULL && (pattern ? fnmatch(word, name, 0) : strcmp(word, name)) == 0);
}

static bool is_changed(const struct selection *selection, const xmlNode *object)
{
    const char *key = hf_xml_is(object, "node") ? "uname" : "id";
    const xmlNode *before = crm_edit_find(selection->base, hf_xml_get_or(object, key, ""));

    return before == NULL || !crm_same(before, object, true, NULL);
}

static bool matches(const struct selection *selection, const xmlNode *object, const char *word)
{
    if (has_prefix(word, "type:"))
        return is_of_kind(object, word + 5, true);
    if (hf_xml_get(object, "id") == NULL)
        return is_of_kind(object, word, false);
    if (has_prefix(word, "tag:"))
        return is_tagged(selection, object, word + 4);
    if (has_prefix(word, "related:"))
        return is_related(object, word + 8);
    if (strcmp(word, "changed") == 0)
        return is_changed(selection, object);
    return matches_name(object, word) || is_of_kind(object, word, false);
}

static bool is_asked_for(const struct selection *selection, const xmlNode *object)
{
    bool all = false, any = false, joined = false;

    for (size_t i = 0; i < selection->count; i++) {
        const char *word = selection->word[i];

        if (strcmp(word, "or") == 0 || has_prefix(word, "obscure:"))
            continue;
        if (strcmp(word, "and") == 0) {
            joined = true;
            continue;
        }
        if (!joined) {
            any = any || all;
            all = matches(selection, object, word);
        } else {
            all = all && matches(selection, object, word);
        }
        joined = false;
    }
    return any || all;
}

static bool selects(char *const *asked, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!has_prefix(asked[i], "obscure:"))
            return true;
    return false;
}

/* Puts stars in the place of values whose names match. */
static void obscure(xmlNode *element, const char *pattern)
{
    if (cib_is_pair(element) && hf_xml_get(element, "value") != NULL &&
        fnmatch(pattern, hf_xml_get_or(element, "name", ""), 0) == 0)
        hf_xml_set(element, "value", "******");
    HF_XML_EACH_ANY (child, element)
        obscure(child, pattern);
}

struct shown {
    struct session *session;
    struct selection selection;
    bool xml;
    const crm_id_set *significant;
    size_t found;
};

static void show_object(struct shown *shown, const xmlNode *object)
{
    struct hf_buf text = {0};

    shown->found++;
    if (hf_writer_is_json(shown->session->writer)) {
        write_element(shown->session->writer, object);
        return;
    }
    if (shown->xml) {
        HF_CLEANUP(hf_freep) char *xml = crm_xml_text(object);

        hf_write_raw(shown->session->writer, xml);
        hf_write_raw(shown->session->writer, xml[strlen(xml) - 1] == '\n' ? "" : "\n");
        return;
    }
    crm_print(&text, object, shown->significant);
    hf_write_raw(shown->session->writer, hf_buf_text(&text));
    hf_buf_free(&text);
}

static void show_asked(struct shown *shown, const xmlNode *parent)
{
    HF_XML_EACH_ANY (object, parent) {
        if (crm_is_resource(parent) && !crm_is_resource(object))
            continue; /* a part of it, and no object */
        if (is_asked_for(&shown->selection, object))
            show_object(shown, object);
        if (crm_is_resource(object))
            show_asked(shown, object);
    }
}

static bool is_type(const char *word)
{
    static const char *const others[] = {
        "template",    "rsc_location", "rsc_colocation",       "rsc_order",
        "acl_role",    "user",         "cluster_property_set", "resources",
        "constraints", "nodes",        "crm_config",           "tags",
        "acls",        "alerts",       "fencing-topology",     "collocation"};
    const char *const *name = crm_statement_names();

    for (; *name != NULL; name++)
        if (strcmp(*name, word) == 0)
            return true;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(others[i], word) == 0)
            return true;
    return false;
}

/* Each word must stand for something that is there. */
static struct hf_error *check_asked(const xmlNode *configuration, char *const *asked, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct crm_edit edit;
        bool found;

        if (has_prefix(asked[i], "type:") && !is_type(asked[i] + 5))
            return hf_error_new(HF_USAGE,
                                "unknown object type in '%s'\n"
                                "hint: use the first word of a statement, as in type:primitive",
                                asked[i]);
        if (!names_one(asked[i]))
            continue;
        crm_edit_begin(&edit, (xmlNode *)configuration);
        found = crm_edit_find(&edit, asked[i]) != NULL;
        crm_edit_end(&edit);
        if (!found)
            return hf_error_new(HF_REFUSED, "'%s' does not exist", asked[i]);
    }
    return NULL;
}

static struct hf_error *show_some(struct session *session, const xmlNode *configuration, char *const *asked,
                                  size_t count, bool xml)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *base = NULL;
    struct shown shown = {.session = session, .selection = {asked, count, configuration, NULL}, .xml = xml};
    crm_id_set *significant = crm_id_set_new();
    struct hf_error *error = check_asked(configuration, asked, count);
    struct crm_edit before;

    if (error == NULL)
        error = session_base(session, &base);
    if (error != NULL) {
        crm_id_set_free(significant);
        return error;
    }
    crm_edit_begin(&before, configuration_of(base));
    shown.selection.base = &before;
    crm_id_set_references(significant, configuration);
    shown.significant = significant;
    hf_write_list(session->writer, "objects");
    HF_XML_EACH_ANY (section, configuration) {
        if (is_asked_for(&shown.selection, section))
            show_object(&shown, section);
        else
            show_asked(&shown, section);
    }
    hf_write_end(session->writer);
    crm_id_set_free(significant);
    crm_edit_end(&before);
    return NULL;
}

static void show_all(struct session *session, const xmlNode *configuration, bool xml)
{
    struct hf_buf text = {0};

    if (hf_writer_is_json(session->writer)) {
        hf_write_list(session->writer, "configuration");
        HF_XML_EACH_ANY (section, configuration)
            write_element(session->writer, section);
        hf_write_end(session->writer);
        return;
    }
    if (xml) {
        HF_CLEANUP(hf_freep) char *all = crm_xml_text(configuration);

        hf_buf_puts(&text, all);
        if (text.length > 0 && text.data[text.length - 1] != '\n')
            hf_buf_putc(&text, '\n');
    } else {
        crm_print_configuration(&text, configuration);
    }
    hf_write_raw(session->writer, hf_buf_text(&text));
    hf_buf_free(&text);
}

/* asked: as struct selection has it; none is all. cib loses the values that are to be hidden. */
static struct hf_error *show(struct session *session, xmlDoc *cib, char *const *asked, size_t count, bool xml)
{
    hf_writer_show_secrets(session->writer);
    for (size_t i = 0; i < count; i++)
        if (has_prefix(asked[i], "obscure:"))
            obscure(configuration_of(cib), asked[i] + 8);
    if (selects(asked, count))
        return show_some(session, configuration_of(cib), asked, count, xml);
    show_all(session, configuration_of(cib), xml);
    return NULL;
}

/* What show prints, as a text; the caller's. */
static struct hf_error *shown_text(struct session *session, const xmlDoc *cib, char *const *asked,
                                   size_t count, bool xml, char **text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *copy = xmlCopyDoc((xmlDoc *)cib, 1);
    struct hf_writer *kept = session->writer;
    struct hf_error *error;

    session->writer = hf_writer_new(HF_WRITER_TEXT);
    error = show(session, copy, asked, count, xml);
    *text = hf_writer_finish(session->writer);
    hf_writer_free(session->writer);
    session->writer = kept;
    return error;
}

struct hf_error *configure_text(struct session *session, const xmlDoc *cib, char *const *asked, size_t count,
                                char **text)
{
    for (size_t i = 0; i < count; i++)
        if (has_prefix(asked[i], "obscure:"))
            return hf_error_new(HF_USAGE,
                                "hidden values cannot be written back\n"
                                "hint: omit '%s'",
                                asked[i]);
    return shown_text(session, cib, asked, count, false, text);
}

/* Takes the word "xml" out of the arguments. */
static bool take_xml(int *argc, char **argv)
{
    for (int i = 1; i < *argc; i++) {
        if (strcmp(argv[i], "xml") != 0)
            continue;
        memmove(argv + i, argv + i + 1, (size_t)(*argc - i) * sizeof(*argv));
        (*argc)--;
        return true;
    }
    return false;
}

static void show_short(struct hf_writer *writer, xmlDoc *cib)
{
    HF_CLEANUP(hf_freep) char *text = shorten_configuration(configuration_of(cib));

    hf_writer_show_secrets(writer);
    hf_write_string(writer, "description", NULL, text);
    hf_write_raw(writer, text);
}

static struct hf_error *run_show(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    bool xml = take_xml(&argc, argv);
    struct hf_error *error = session_configuration(session, &cib);

    if (error != NULL)
        return error;
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--short") != 0)
            continue;
        if (xml || argc > 2)
            return hf_error_new(HF_USAGE, "--short prints the whole configuration, and takes no other arguments");
        show_short(session->writer, cib);
        return NULL;
    }
    return show(session, cib, argv + 1, (size_t)argc - 1, xml);
}

static struct hf_error *run_save(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    bool xml = take_xml(&argc, argv);
    struct hf_error *error = session_configuration(session, &cib);

    if (error != NULL)
        return error;
    if (argc < 2)
        return hf_error_new(HF_USAGE, "no file was specified\n"
                                      "hint: run 'configure save [xml] [ID...] FILE'");
    error = shown_text(session, cib, argv + 1, (size_t)argc - 2, xml, &text);
    return error != NULL ? error
                         : result_save(session, argc > 2 ? "the selected objects" : "the configuration",
                                       argv[argc - 1], text);
}

/* --- load, edit --- */

/* A change to a file or a shadow CIB, or one that waits for a commit, needs no confirmation. */
static bool takes_effect_at_once(const struct session *session)
{
    return session->file == NULL && !session_is_collecting(session);
}

struct hf_error *configure_load(struct session *session, const char *file, const char *source, bool replaces)
{
    struct crm_statements statements;
    struct statements_edit edit = {.session = session, .statements = &statements,
                                   .scope = replaces ? STATEMENTS_REPLACE : STATEMENTS_UPDATE};
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error;
    size_t length;

    error = session_read_text(file, SESSION_TEXT_LIMIT, &text, &length);
    if (error == NULL)
        error = statements_read(text, length, source, &statements);
    if (error != NULL)
        return error;
    if (edit.scope == STATEMENTS_REPLACE && statements.count > 0 && takes_effect_at_once(session))
        error = command_confirm(session, "Replace the whole configuration, including any standby, maintenance and moves?");
    if (error != NULL) {
        crm_statements_free(&statements);
        return error;
    }
    session->result.is_confirmed = false; /* the question did not say what would stop */
    edit.foreign = statements_are_xml(text, length);
    if (statements.count > 0)
        error = statements_change(&edit, NULL);
    else
        error = hf_error_new(HF_REFUSED, "no statements found\n"
                                         "hint: to delete the whole configuration, use 'configure erase'");
    crm_statements_free(&statements);
    return edit.foreign && error != NULL ? statements_place_error(session, text, length, source, error)
                                         : hf_error_wrap(error, "%s", source);
}

static struct hf_error *run_load(struct session *session, int argc, char **argv)
{
    const char *file;

    take_xml(&argc, argv); /* whether it is XML is seen */
    if (argc < 2)
        return hf_error_new(HF_USAGE, "no file was specified\n"
                                      "hint: run 'configure load [xml] [replace|update|push] FILE'");
    file = argv[argc - 1];
    return configure_load(session, file, strcmp(file, "-") == 0 ? "standard input" : file,
                          argc == 3 && (strcmp(argv[1], "replace") == 0 || strcmp(argv[1], "push") == 0));
}

/* What of the objects asked for the edited text no longer has. */
static size_t find_gone(const struct crm_statements *statements, char *const *asked, size_t count,
                        char **gone)
{
    size_t n = 0;

    for (size_t i = 0; i < count; i++) {
        bool there = false;

        for (size_t j = 0; j < statements->count && !there; j++) {
            const xmlNode *element = statements->statement[j].element;

            there =
                strcmp(hf_xml_get_or(element, "id", ""), asked[i]) == 0 ||
                (hf_xml_is(element, "node") && strcmp(hf_xml_get_or(element, "uname", ""), asked[i]) == 0);
        }
        if (!there && names_one(asked[i]))
            gone[n++] = asked[i];
    }
    return n;
}

struct hf_error *configure_apply_text(struct session *session, const xmlDoc *seen, const char *text,
                                      size_t length, char *const *asked, size_t count)
{
    struct crm_statements statements;
    struct hf_error *error = crm_parse(text, length, &statements);
    char **gone = hf_calloc(count + 1, sizeof(*gone));
    struct statements_edit edit = {.session = session,
                                   .statements = &statements,
                                   .scope = count > 0 ? STATEMENTS_UPDATE : STATEMENTS_REPLACE,
                                   .gone = gone,
                                   .seen = seen};

    if (error == NULL && count == 0 && statements.count == 0 && !session->force)
        error = hf_error_new(HF_REFUSED, "the text has no statements\n"
                                         "hint: use --force only if you want to delete all of these objects");
    if (error == NULL) {
        edit.n_gone = find_gone(&statements, asked, count, gone);
        error = statements_change(&edit, NULL);
        crm_statements_free(&statements);
    }
    free(gone);
    return error;
}

static struct hf_error *run_edit(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = edit_possible(session);

    if (error != NULL)
        return error;
    error = session_configuration(session, &cib);
    if (error != NULL)
        return error;
    error = configure_text(session, cib, argv + 1, (size_t)argc - 1, &text);
    while (error == NULL) {
        HF_CLEANUP(hf_freep) char *edited = NULL;
        size_t length = 0;

        error = edit_text(session, text, &edited, &length);
        if (error != NULL || (length == strlen(text) && memcmp(text, edited, length) == 0))
            return session->dry_run ? error : result_add(session, error, "Nothing changed.");
        error = configure_apply_text(session, cib, edited, length, argv + 1, (size_t)argc - 1);
        if (error == NULL || !session->interactive)
            return error;
        hf_print_message("holdfast: %s\n", hf_error_text(error));
        if (!ask_yes(session, "edit again?"))
            return error;
        hf_error_free(error);
        error = NULL;
        free(text);
        text = HF_STEAL(edited);
    }
    return error;
}

/* --- delete, rename, modgroup, unset, erase --- */

struct names_edit {
    struct session *session;
    int count;
    char **names;
};

static void add_id(char ***ids, size_t *total, const char *id)
{
    for (size_t i = 0; i < *total; i++)
        if (strcmp((*ids)[i], id) == 0)
            return;
    *ids = hf_realloc(*ids, *total + 1, sizeof(**ids));
    (*ids)[(*total)++] = hf_strdup(id);
}

static bool is_always_cloned(const xmlNode *primitive)
{
    return resource_is_own(primitive, "VIP") || resource_is_own(primitive, "haproxy") ||
           resource_is_own(primitive, "IPVS");
}

/* Adds a primitive's clone, the constraints that only say where it runs, and a VIP's preference for it. */
static void add_clone_objects(const struct crm_edit *edit, const xmlNode *primitive, char ***ids,
                              size_t *total)
{
    const char *clone = hf_xml_get_or(primitive->parent, "id", "");

    HF_XML_EACH_ANY (constraint, hf_xml_child(edit->configuration, "constraints")) {
        const char *dependent = hf_xml_get_or(constraint, "rsc", "");

        if (strcmp(dependent, clone) == 0 ||
            (strcmp(hf_xml_get_or(constraint, "with-rsc", ""), clone) == 0 &&
             !resource_is_own(primitive, "VIP") &&
             resource_is_own(hf_xml_child(crm_edit_find(edit, dependent), "primitive"), "VIP")))
            add_id(ids, total, hf_xml_get_or(constraint, "id", ""));
    }
    add_id(ids, total, clone);
}

/* The name of a gateway stands for all its objects.  That of a service includes its constraints, and that of
 * a VIP its clone. */
static struct hf_error *delete_named(struct crm_edit *edit, char *const *names, int count)
{
    char **ids = NULL;
    size_t total = 0;
    struct hf_error *error;

    for (int i = 0; i < count; i++) {
        const xmlNode *element = crm_edit_find(edit, names[i]);
        size_t before = total;

        if (element == NULL)
            gateway_objects(edit, names[i], &ids, &total);
        if (total > before)
            continue;
        if (hf_xml_is(element, "primitive"))
            unit_service_objects(edit, names[i], &ids, &total);
        if (is_always_cloned(element) && hf_xml_is(element->parent, "clone"))
            add_clone_objects(edit, element, &ids, &total);
        add_id(&ids, &total, names[i]);
    }
    error = crm_edit_delete(edit, ids, total);
    for (size_t i = 0; i < total; i++)
        free(ids[i]);
    free(ids);
    return error;
}

static struct hf_error *delete_editor(struct crm_edit *edit, void *context)
{
    const struct names_edit *wanted = context;
    HF_CLEANUP(hf_freep) char *attributes = balancers_attributes(edit);
    struct hf_error *error;

    edit->force = wanted->session->force;
    error = delete_named(edit, wanted->names, wanted->count);
    if (error == NULL)
        balancers_untrack(edit, attributes);
    return error;
}

static struct hf_error *rename_editor(struct crm_edit *edit, void *context)
{
    const struct names_edit *wanted = context;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = xmlCopyDoc(edit->configuration->doc, 1);
    struct hf_error *error = crm_edit_rename(edit, wanted->names[0], wanted->names[1]);

    if (error != NULL || wanted->session->force)
        return error;
    return crm_acl_rules_check(hf_xml_child(xmlDocGetRootElement(before), "configuration"), edit->configuration);
}

static struct hf_error *change_by(struct session *session, session_editor *editor, int argc, char **argv)
{
    struct names_edit wanted = {.session = session, .count = argc - 1, .names = argv + 1};
    struct session_edit edit = {.editor = editor, .context = &wanted};

    return session_change(session, &edit, NULL);
}

static struct hf_error *confirm_deletion(struct session *session, int count, char **ids)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf resources = {0};
    struct hf_error *error = session_configuration(session, &cib);

    for (int i = 0; i < count && error == NULL; i++) {
        HF_CLEANUP(hf_freep) char *of_gateway = gateway_part_id(ids[i], GATEWAY_CONNTRACKD);
        const xmlNode *object = resource_in(cib, resource_in(cib, ids[i]) != NULL ? ids[i] : of_gateway);

        if (object != NULL && crm_is_resource(object))
            hf_buf_printf(&resources, "%s%s", resources.length > 0 ? ", " : "", ids[i]);
    }
    return resources.length == 0
               ? error
               : command_confirm(session, "Deleting a resource can stop it. Delete %s?", hf_buf_text(&resources));
}

static struct hf_error *run_delete(struct session *session, int argc, char **argv)
{
    struct hf_error *error =
        session->interactive && takes_effect_at_once(session) ? confirm_deletion(session, argc - 1, argv + 1) : NULL;

    return error != NULL ? error : change_by(session, delete_editor, argc, argv);
}

static struct hf_error *run_rename(struct session *session, int argc, char **argv)
{
    struct hf_error *error =
        takes_effect_at_once(session) && !session->force ? unmanaged_check_rename(session, argv[1]) : NULL;

    if (error != NULL)
        return error;
    return result_replace(session, change_by(session, rename_editor, argc, argv),
                          "Renamed %s to %s, and updated all references.", argv[1], argv[2]);
}

static struct hf_error *find_of_kind(const struct crm_edit *edit, const char *id, const char *kind,
                                     xmlNode **found)
{
    *found = crm_edit_find(edit, id);
    return *found != NULL && hf_xml_is(*found, kind)
               ? NULL
               : hf_error_new(HF_REFUSED, "'%s' does not exist or is not a %s", id, kind);
}

static struct hf_error *add_to_group(const struct crm_edit *edit, xmlNode *group,
                                     const struct names_edit *wanted)
{
    xmlNode *member, *beside = NULL;
    struct hf_error *error = find_of_kind(edit, wanted->names[2], "primitive", &member);

    if (error == NULL && wanted->count == 5)
        error = find_of_kind(edit, wanted->names[4], "primitive", &beside);
    if (error != NULL)
        return error;
    if (wanted->count == 4 || (wanted->count == 5 && strcmp(wanted->names[3], "before") != 0 &&
                               strcmp(wanted->names[3], "after") != 0))
        return hf_error_new(HF_USAGE, "found '%s', expected before ID or after ID", wanted->names[3]);
    if (beside != NULL && beside->parent != group)
        return hf_error_new(HF_REFUSED, "'%s' is not in group %s", wanted->names[4], wanted->names[0]);
    if (crm_is_resource(member->parent) && member->parent != group)
        return hf_error_new(HF_REFUSED, "'%s' is already in %s %s", wanted->names[2],
                            (const char *)member->parent->name, hf_xml_get_or(member->parent, "id", ""));
    if (member == beside)
        return NULL;
    xmlUnlinkNode(member);
    if (beside == NULL)
        xmlAddChild(group, member);
    else if (strcmp(wanted->names[3], "before") == 0)
        xmlAddPrevSibling(beside, member);
    else
        xmlAddNextSibling(beside, member);
    return NULL;
}

static struct hf_error *modgroup_editor(struct crm_edit *edit, void *context)
{
    const struct names_edit *wanted = context;
    xmlNode *group, *member;
    struct hf_error *error = find_of_kind(edit, wanted->names[0], "group", &group);
    size_t members = 0;

    if (error != NULL)
        return error;
    if (strcmp(wanted->names[1], "add") == 0)
        return add_to_group(edit, group, wanted);
    if (strcmp(wanted->names[1], "remove") != 0 || wanted->count != 3)
        return hf_error_new(HF_USAGE, "found '%s', expected add ID [before|after ID] or remove ID",
                            wanted->names[1]);
    error = find_of_kind(edit, wanted->names[2], "primitive", &member);
    if (error != NULL)
        return error;
    if (member->parent != group)
        return hf_error_new(HF_REFUSED, "'%s' is not in group %s", wanted->names[2], wanted->names[0]);
    HF_XML_EACH (each, group, "primitive")
        members++;
    if (members == 1)
        return hf_error_new(HF_REFUSED,
                            "'%s' is the only member of group %s\n"
                            "hint: to remove the group, run 'holdfast configure delete %s'",
                            wanted->names[2], wanted->names[0], wanted->names[0]);
    xmlUnlinkNode(member);
    xmlAddNextSibling(hf_xml_is(group->parent, "clone") ? group->parent : group, member);
    return NULL;
}

static struct hf_error *run_modgroup(struct session *session, int argc, char **argv)
{
    return change_by(session, modgroup_editor, argc, argv);
}

static struct hf_error *unset_editor(struct crm_edit *edit, void *context)
{
    const struct names_edit *wanted = context;
    static const struct {
        const char *word, *section, *set;
    } kinds[] = {{"property", "crm_config", "cluster_property_set"},
                 {"rsc_defaults", "rsc_defaults", "meta_attributes"},
                 {"op_defaults", "op_defaults", "meta_attributes"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(kinds); i++) {
        if (strcmp(wanted->names[0], kinds[i].word) != 0)
            continue;
        for (int j = 1; j < wanted->count; j++) {
            xmlNode *section = hf_xml_child(edit->configuration, kinds[i].section);

            if (section == NULL ||
                !crm_edit_set_attribute(edit, section, kinds[i].set, wanted->names[j], NULL))
                return hf_error_new(HF_REFUSED, "%s '%s' is not set", kinds[i].word, wanted->names[j]);
        }
        return NULL;
    }
    return hf_error_new(HF_USAGE, "found '%s', expected one of property, rsc_defaults, op_defaults",
                        wanted->names[0]);
}

static struct hf_error *run_get_property(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_configuration(session, &cib);
    bool truth = argc > 1 && (strcmp(argv[1], "-t") == 0 || strcmp(argv[1], "--true") == 0);

    hf_writer_show_secrets(session->writer);
    if (error == NULL && argc == (truth ? 2 : 1))
        return list_options(session);
    for (int i = truth ? 2 : 1; error == NULL && i < argc; i++) {
        const char *value = cib_property(configuration_of(cib), argv[i]);
        const struct option_help *help = option_help(argv[i]);
        bool is_true = false;

        if (value == NULL && help != NULL)
            value = help->missing;

        if (truth) {
            hf_parse_bool(value, &is_true);
            value = is_true ? "true" : "false";
        }
        if (value == NULL)
            error = hf_error_new(HF_REFUSED, "cluster option '%s' is not set and has no default", argv[i]);
        hf_write_string(session->writer, argv[i], NULL, value);
        if (value != NULL) {
            hf_write_raw(session->writer, value);
            hf_write_raw(session->writer, "\n");
        }
    }
    return error;
}

static struct hf_error *run_unset(struct session *session, int argc, char **argv)
{
    return change_by(session, unset_editor, argc, argv);
}

static struct hf_error *run_erase(struct session *session, int argc, char **argv)
{
    struct crm_statements none = {0};
    struct statements_edit edit = {.session = session, .statements = &none, .scope = STATEMENTS_REPLACE};

    if (argc > 1)
        return hf_error_new(
            HF_USAGE,
            "unexpected argument '%s': nodes cannot be erased\n"
            "hint: to remove a node that has left permanently, run 'holdfast node delete NODE'",
            argv[1]);
    if (!session->force && !session->dry_run && !ask_yes(session, "delete the whole configuration?"))
        return hf_error_new(HF_REFUSED,
                            "'configure erase' deletes the whole configuration and stops all resources\n"
                            "hint: add --force to confirm");
    return statements_change(&edit, NULL);
}

/* --- verify --- */

static struct hf_error *run_verify_pending(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct cib_document *document = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error != NULL)
        return error;
    text = hf_xml_text(xmlDocGetRootElement(cib), true);
    error = cib_document_parse(session_schema(session), text, strlen(text), "configuration", true, &document);
    cib_document_free(document);
    if (error == NULL)
        error = gated_verify(xmlDocGetRootElement(cib));
    if (error == NULL) {
        hf_write_bool(session->writer, "valid", NULL, true);
        error = write_warnings(session->writer, cib);
    }
    if (error == NULL)
        hf_write_line(session->writer, "The configuration is valid.");
    return error;
}

/* --- history, diff, rollback --- */

/* Before the number of a configuration that was given up (daemon/holdfastd/discarded_store.h). */
#define REVISION_GIVEN_UP "given-up."

static bool is_revision(const char *name)
{
    const char *number = strncmp(name, REVISION_GIVEN_UP, strlen(REVISION_GIVEN_UP)) == 0 ? name + strlen(REVISION_GIVEN_UP) : name;
    int64_t value;

    return hf_parse_int64(number, &value) && value >= 0;
}

static struct hf_error *fetch_revision(struct session *session, const char *number, xmlDoc **cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_buf request = {0};
    struct hf_error *error;
    xmlNode *configuration;

    *cib = NULL;
    if (!is_revision(number))
        return hf_error_new(HF_USAGE,
                            "'%s' is not a revision number\n"
                            "hint: 'holdfast configure history' lists the revisions",
                            number);
    hf_buf_printf(&request, "<query what=\"revision\" number=\"%s\"/>", number);
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    hf_buf_free(&request);
    if (error != NULL)
        return error;
    configuration = hf_xml_child(xmlDocGetRootElement(reply), "configuration");
    if (configuration == NULL)
        return hf_error_new(HF_FAILED, "holdfastd's answer has no <configuration>");
    *cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(*cib, xmlNewDocNode(*cib, NULL, (const xmlChar *)"cib", NULL));
    xmlAddChild(xmlDocGetRootElement(*cib), xmlDocCopyNode(configuration, *cib, 1));
    return NULL;
}

static void write_time(struct hf_writer *writer, const char *key, const char *seconds, char text[64])
{
    int64_t number = 0;
    time_t when;
    struct tm parts;

    hf_parse_int64(seconds, &number);
    when = (time_t)number;
    if (number == 0 || localtime_r(&when, &parts) == NULL || strftime(text, 64, "%F %T", &parts) == 0)
        snprintf(text, 64, "-");
    hf_write_int(writer, key, NULL, number);
}

static struct hf_error *run_history(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = session_call(session, "<query what=\"revisions\"/>", SESSION_CALL_MS, &reply);

    if (error != NULL)
        return error;
    hf_write_line(session->writer, "%-10s %-12s %-20s %-12s %8s  %s", "Revision", "Version", "Time", "User",
                  "Size", "Change");
    hf_write_list(session->writer, "revisions");
    HF_XML_EACH (revision, xmlDocGetRootElement(reply), "revision") {
        char when[64];

        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "number", NULL, hf_xml_get(revision, "number"));
        hf_write_string(session->writer, "version", NULL, hf_xml_get(revision, "version"));
        write_time(session->writer, "time", hf_xml_get(revision, "time"), when);
        hf_write_string(session->writer, "user", NULL, hf_xml_get(revision, "user"));
        hf_write_string(session->writer, "size", NULL, hf_xml_get(revision, "size"));
        hf_write_string(session->writer, "origin", NULL, hf_xml_get(revision, "origin"));
        hf_write_end(session->writer);
        hf_write_line(session->writer, "%-10s %-12s %-20s %-12s %8s  %s",
                      hf_xml_get_or(revision, "number", "-"), hf_xml_get_or(revision, "version", "-"), when,
                      hf_xml_get_or(revision, "user", "-"), hf_xml_get_or(revision, "size", "-"),
                      hf_xml_get_or(revision, "origin", "-"));
    }
    hf_write_end(session->writer);
    return NULL;
}

static void put_lines(struct hf_writer *writer, const char *key, char sign, const char *text)
{
    hf_write_string(writer, key, NULL, text);
    while (*text != '\0') {
        size_t length = strcspn(text, "\n");

        hf_write_line(writer, "%c%.*s", sign, (int)length, text);
        text += length + (text[length] == '\n');
    }
}

static char *object_text(const xmlNode *object, const crm_id_set *significant)
{
    struct hf_buf text = {0};

    if (object == NULL)
        return hf_strdup("");
    if (crm_is_resource(object))
        crm_print_resource(&text, object, significant);
    else
        crm_print(&text, object, significant);
    return hf_buf_take(&text);
}

static void write_difference(struct hf_writer *writer, const xmlNode *before, const xmlNode *after,
                             const crm_id_set *significant)
{
    HF_CLEANUP(hf_freep) char *old = object_text(before, significant), *now = object_text(after, significant);
    HF_CLEANUP(hf_freep) char *old_masked = NULL, *now_masked = NULL;
    HF_CLEANUP(secrets_free) struct secrets secrets = {0};

    if (strcmp(old, now) == 0)
        return;
    old_masked = hf_secret_masked(old);
    now_masked = hf_secret_masked(now);
    secrets_find(&secrets, before, old_masked);
    secrets_find(&secrets, after, now_masked);
    secrets_erase(&secrets, old_masked);
    secrets_erase(&secrets, now_masked);
    hf_write_object(writer, NULL);
    put_lines(writer, "before", '-', old_masked);
    put_lines(writer, "after", '+', now_masked);
    hf_write_end(writer);
}

/* Objects by what names them: their id, and for nodes their name. */
static const xmlChar *key_of(const xmlNode *object)
{
    return (const xmlChar *)hf_xml_get_or(object, hf_xml_is(object, "node") ? "uname" : "id", "");
}

static xmlHashTable *index_objects(const xmlNode *configuration)
{
    xmlHashTable *index = xmlHashCreate(0);

    HF_XML_EACH_ANY (section, configuration)
        HF_XML_EACH_ANY (object, section)
            xmlHashAddEntry3(index, key_of(object), object->name, section->name, object);
    return index;
}

static const xmlNode *object_in(xmlHashTable *index, const xmlNode *object)
{
    return xmlHashLookup3(index, key_of(object), object->name, object->parent->name);
}

void configure_write_differences(struct hf_writer *writer, const xmlNode *before, const xmlNode *after)
{
    crm_id_set *significant = crm_id_set_new();
    xmlHashTable *old = index_objects(before), *new = index_objects(after);

    crm_id_set_references(significant, before);
    crm_id_set_references(significant, after);
    hf_write_list(writer, "differences");
    HF_XML_EACH_ANY (section, before)
        HF_XML_EACH_ANY (object, section)
            if (!hf_xml_is(object, "fencing-level"))
                write_difference(writer, object, object_in(new, object), significant);
    HF_XML_EACH_ANY (section, after)
        HF_XML_EACH_ANY (object, section)
            if (!hf_xml_is(object, "fencing-level") && object_in(old, object) == NULL)
                write_difference(writer, NULL, object, significant);
    write_difference(writer, hf_xml_child(before, "fencing-topology"),
                     hf_xml_child(after, "fencing-topology"), significant);
    hf_write_end(writer);
    xmlHashFree(old, NULL);
    xmlHashFree(new, NULL);
    crm_id_set_free(significant);
}

static struct hf_error *run_diff(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
    struct hf_error *error =
        argc > 1 ? fetch_revision(session, argv[1], &before) : session_base(session, &before);

    if (error == NULL)
        error = argc > 2 ? fetch_revision(session, argv[2], &after) : session_cib(session, &after);
    if (error == NULL)
        configure_write_differences(session->writer, configuration_of(before), configuration_of(after));
    return error;
}

struct rollback {
    const xmlNode *configuration;
};

static struct hf_error *rollback_editor(struct crm_edit *edit, void *context)
{
    const struct rollback *wanted = context;
    xmlNode *child, *configuration = edit->configuration;

    while ((child = configuration->children) != NULL) {
        xmlUnlinkNode(child);
        xmlFreeNode(child);
    }
    for (const xmlNode *each = wanted->configuration->children; each != NULL; each = each->next)
        xmlAddChild(configuration, xmlDocCopyNode((xmlNode *)each, configuration->doc, 1));
    crm_edit_end(edit);
    crm_edit_begin(edit, configuration);
    return NULL;
}

static struct hf_error *run_rollback(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *revision = NULL;
    struct rollback wanted;
    struct session_edit edit = {.editor = rollback_editor, .context = &wanted, .restores = true};
    struct hf_error *error = fetch_revision(session, argv[1], &revision);
    bool changed = false;

    if (error == NULL && takes_effect_at_once(session))
        error = command_confirm(session, "Replace the whole configuration with revision %s?", argv[1]);
    if (error != NULL)
        return error;
    session->result.is_confirmed = false; /* the question did not say what would stop */
    wanted.configuration = configuration_of(revision);
    error = session_change(session, &edit, &changed);
    if (error == NULL && !changed)
        hf_write_line(session->writer, "The configuration already matches revision %s.", argv[1]);
    return error;
}

#define STATEMENT(name_, arguments_, summary_, example_)                                                     \
    {                                                                                                        \
        name_, arguments_, summary_, example_, run_statement, "[WORD...]", COMMAND_DRY_RUN,                  \
            COMPLETE_STATEMENT                                                                               \
    }

static const struct command commands[] = {
    STATEMENT("primitive",
              "ID [CLASS:[PROVIDER:]]TYPE|@TEMPLATE [params ...] [meta ...] [utilization ...] [op NAME ...]",
              "Define a resource", "app systemd:myapp op monitor interval=10s"),
    {"vip", "ADDRESS[/PREFIX]... [id=NAME] [PARAMETER=VALUE...]",
     "Create a virtual IP address (VIP): a primitive and its promotable clone", "192.0.2.10/24", run_vip,
     "WORD...", COMMAND_DRY_RUN, COMPLETE_VIP},
    {"haproxy",
     "ADDRESS[/PREFIX]... [to SERVER[:PORT]...] [port=N] [mode=http|tcp] [certificate=FILE] [check=/PATH] "
     "[timeout=DURATION] [id=NAME]",
     "Create a VIP with HAProxy, which uses the given servers or its own configuration file",
     "192.0.2.10/24 to 192.0.2.21 192.0.2.22", run_haproxy, "WORD...", COMMAND_WHOLE | COMMAND_DRY_RUN,
     COMPLETE_NOTHING},
    {"ipvs", "ADDRESS:PORT [SCHEDULER] [nat|dr|tun] to SERVER [weight N]... [check KIND] [WORD...] [id=NAME]",
     "Create or change an IPVS service, which distributes clients over real servers",
     "192.0.2.10:80 wlc dr to 192.0.2.21 to 192.0.2.22 check http /health", run_ipvs, "WORD...",
     COMMAND_IPVS | COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"service", "UNIT with VIP [id=NAME] [start-timeout=TIME] [stop-timeout=TIME] [check=CHECK] [gated=BOOLEAN] [requires=quorum]",
     "Run a systemd service or timer on the node that has a VIP", "myapp with vip", run_service,
     "UNIT with VIP [OPTION...]", COMMAND_WHOLE | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"gateway",
     "inside=ADDRESS/PREFIX outside=ADDRESS/PREFIX [inside-PARAMETER=VALUE...] [outside-PARAMETER=VALUE...] "
     "[nodes=NODE,NODE] [sync=ADDRESS,ADDRESS] [port=N] [commit-timeout=TIME] [id=NAME]",
     "Create or change a gateway whose connections survive a failover: two VIPs and conntrackd",
     "inside=192.0.2.30/24 outside=203.0.113.30/24 nodes=node1,node2", run_gateway, "SETTING...",
     COMMAND_WHOLE | COMMAND_DRY_RUN, COMPLETE_GATEWAY},
    {"postgres", "ADDRESS[/PREFIX] [pgdata=DIR] [strict=true] [PARAMETER=VALUE...] [gated=false] [nic=NAME] [id=NAME]",
     "Adopt or create this node's PostgreSQL database, and give it a standby and a VIP",
     "192.0.2.40/24 pgdata=/var/lib/postgresql/15/main id=orders", run_postgres, "ADDRESS [SETTING...]",
     COMMAND_WHOLE | COMMAND_DRY_RUN, COMPLETE_NOTHING},
    STATEMENT("group", "ID PRIMITIVE... [meta ...]",
              "Define a group of primitives that run on the same node and start in order", "shop db web"),
    STATEMENT("clone", "ID RESOURCE [meta ...]", "Run a primitive or group on several nodes",
              "web-clone web"),
    STATEMENT("ms", "ID RESOURCE [meta ...]", "Define a promotable clone", "db-clone db meta notify=true"),
    {"master", "ID RESOURCE [meta ...]", "An older name for ms", "db-clone db", run_statement, "[WORD...]",
     COMMAND_ALIAS | COMMAND_DRY_RUN, COMPLETE_STATEMENT},
    STATEMENT("bundle", "ID docker|podman ... [network ...] [storage ...] [primitive ID]",
              "Run a resource in containers", "httpd podman image=localhost/httpd replicas=2"),
    STATEMENT("rsc_template", "ID [CLASS:[PROVIDER:]]TYPE [params ...] [meta ...] [op NAME ...]",
              "Define settings that several primitives share",
              "vm ocf:heartbeat:VirtualDomain op monitor interval=30s"),
    STATEMENT("location", "ID RESOURCE SCORE: NODE | rule SCORE: EXPRESSION...",
              "Specify where a resource prefers to run, or must not run", "web-on-node1 web 100: node1"),
    STATEMENT("colocation", "ID SCORE: RESOURCE[:ROLE] RESOURCE[:ROLE]",
              "Keep resources on the same node, or apart with a negative score", "web-with-db inf: web db"),
    {"collocation", "ID SCORE: RESOURCE[:ROLE] RESOURCE[:ROLE]", "An older name for colocation",
     "web-with-db inf: web db", run_statement, "[WORD...]", COMMAND_ALIAS | COMMAND_DRY_RUN,
     COMPLETE_STATEMENT},
    STATEMENT("order", "ID [KIND:] FIRST[:ACTION] THEN[:ACTION]", "Start resources in order",
              "db-before-web Mandatory: db web"),
    STATEMENT("rsc_ticket", "ID TICKET: RESOURCE[:ROLE]... [loss-policy=POLICY]",
              "Make resources depend on a ticket", "db-needs-site site-a: db loss-policy=stop"),
    {"property", "[SET-ID:] NAME=VALUE...",
     "Set or list cluster options; 'property NAME --help' describes an option", "no-quorum-policy=stop",
     run_property, "[WORD...]", COMMAND_HELPS | COMMAND_DRY_RUN, COMPLETE_STATEMENT},
    STATEMENT("rsc_defaults", "[SET-ID:] NAME=VALUE...", "Set defaults for all resources",
              "resource-stickiness=100"),
    STATEMENT("op_defaults", "[SET-ID:] NAME=VALUE...", "Set defaults for all operations", "timeout=30s"),
    STATEMENT("node", "[ID:] NAME[:TYPE] [attributes ...] [utilization ...]",
              "Define a node and its attributes", "node3 attributes rack=2"),
    STATEMENT("tag", "ID: OBJECT...", "Give a name to a set of objects", "shop: db web"),
    STATEMENT("fencing_topology", "[NODE:|attr:NAME=VALUE|pattern:REGEX] DEVICE[,DEVICE...]...",
              "Specify which fence devices are tried, and in which order", "node1: ipmi pdu"),
    STATEMENT("alert", "ID smtp|webhook|PATH [attributes ...] [meta ...] [select ...] [to RECIPIENT]",
              "Report problems by mail or webhook, or run a program when an event occurs",
              "log /usr/local/bin/log-event to /var/log/cluster-events"),
    STATEMENT("role", "ID read|write|deny SPECIFICATION...", "Define a set of access rights",
              "observer read xpath:/cib"),
    STATEMENT("acl_target", "USER ROLE...", "Assign roles to a user", "monitoring viewer"),
    STATEMENT("acl_group", "GROUP ROLE...", "Assign roles to a group of users", "staff viewer"),
    {"user", "USER role:ROLE...", "An older name for acl_target", "monitoring role:viewer", run_statement,
     "[WORD...]", COMMAND_ALIAS | COMMAND_DRY_RUN, COMPLETE_STATEMENT},
    STATEMENT("monitor", "RESOURCE[:ROLE] INTERVAL[:TIMEOUT]", "Add a monitor operation to a primitive",
              "web 30s:20s"),
    STATEMENT("xml", "ELEMENT", "Define an object in XML", "'<tag id=\"shop\"><obj_ref id=\"web\"/></tag>'"),
    {"statement", "TEXT", "Run a statement that is given as a single argument", "'group shop db web'",
     run_statement_text, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"show", "[xml] [ID|PATTERN|type:TYPE|tag:ID|related:WORD|changed|obscure:PATTERN ... [and|or] ...] | --short",
     "Print the configuration or selected objects", "type:primitive", run_show, "[ID...] [--short]", 0,
     COMPLETE_OBJECTS},
    {"edit", "[ID...]", "Edit the configuration or selected objects in an editor", "web", run_edit, NULL,
     COMMAND_DRY_RUN, COMPLETE_OBJECTS},
    {"load", "[xml] [replace|update|push] FILE", "Load statements or XML from a file (- is standard input)",
     "update site.crm", run_load,
     "[xml] [replace|update|push] FILE | replace|update|push xml FILE | [replace|update|push] FILE xml",
     COMMAND_DRY_RUN, COMPLETE_FILES},
    {"save", "[xml] [ID|type:TYPE...] FILE", "Write the configuration or selected objects to a file",
     "site.crm", run_save, "[ID...] FILE", 0, COMPLETE_FILES},
    {"delete", "ID...", "Delete objects", "web", run_delete, NULL, COMMAND_DRY_RUN, COMPLETE_OBJECTS},
    {"rename", "ID NEW-ID", "Change an object's id, and update all references to it", "web frontend",
     run_rename, NULL, COMMAND_DRY_RUN, COMPLETE_OBJECTS},
    {"modgroup", "GROUP add ID [before|after ID] | GROUP remove ID",
     "Add a resource to a group, or remove it", "backend add db", run_modgroup, NULL, COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
    {"unset", "property|rsc_defaults|op_defaults NAME...", "Remove cluster options or defaults",
     "property no-quorum-policy", run_unset, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"get_property", "[-t] [NAME...]", "An older name for get-property", "stonith-enabled", run_get_property,
     "[-t] [--true] [NAME...]", COMMAND_ALIAS, COMPLETE_NOTHING},
    {"get-property", "[-t] [NAME...]", "Print the values of cluster options, or their defaults",
     "stonith-enabled", run_get_property, "[-t] [--true] [NAME...]", 0, COMPLETE_NOTHING},
    {"set", "ID.[OPERATION.[INTERVAL.]]NAME VALUE",
     "Change an existing value, such as a parameter or an operation's timeout", "web.monitor.timeout 40s",
     run_set_value, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"filter", "COMMAND [ID...]",
     "Change the configuration by piping it through a program, one statement per line",
     "'sed s/interval=10s/interval=5s/' web", run_filter, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"validate-all", "RESOURCE", "Check a resource's parameters with its agent on this machine", "web",
     run_validate_all, NULL, 0, COMPLETE_RESOURCES},
    {"ptest", "[scores] [utilization]",
     "Show what the cluster would do if the pending changes were committed", "scores", run_ptest,
     "[VALUE...]", 0, COMPLETE_NOTHING},
    {"simulate", "[scores] [utilization] | OPTION...",
     "Like ptest, but also accepts the options of 'holdfast simulate'", "scores", run_ptest, "[VALUE...]", 0,
     COMPLETE_NOTHING},
    {"schema", "[VERSION]", "Print the version of the schema that the CIB is validated against", "",
     run_schema, NULL, 0, COMPLETE_NOTHING},
    {"upgrade", "[force]", "Convert a CIB of an older version to the current syntax", "", run_upgrade, NULL,
     COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"erase", "", "Delete everything except the nodes", "", run_erase, "[nodes]", COMMAND_DRY_RUN,
     COMPLETE_NOTHING},
    {"verify", "", "Check the configuration, including uncommitted changes", "", run_verify_pending, NULL, 0,
     COMPLETE_NOTHING},
    {"diff", "[REVISION [REVISION]]",
     "Show the uncommitted changes, the changes since a revision, or those between two revisions", "",
     run_diff, NULL, 0, COMPLETE_NOTHING},
    {"history", "", "List the revisions of the configuration", "", run_history, NULL, COMMAND_CLUSTER,
     COMPLETE_NOTHING},
    {"rollback", "REVISION", "Restore the configuration of an earlier revision", "41", run_rollback, NULL,
     COMMAND_CLUSTER | COMMAND_DRY_RUN, COMPLETE_NOTHING},
};

const struct command_area area_configure = {"configure", "The configuration, in the crm shell's language",
                                            commands, HF_ARRAY_LENGTH(commands), NULL};
