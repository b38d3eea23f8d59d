/* commands.c - imports a script of crm and pcs commands. script.c finds the commands. They are replayed on an
 * empty configuration, which is then printed. */
#include <string.h>
#include <strings.h>

#include "cli/crm/print.h"
#include "cli/import/nodes.h"
#include "cli/import/replay.h"
#include "daemon/cib/support.h"
#include "fence/unusable.h"
#include "lib/xml.h"

#define PROGRAMS "crm|pcs"
#define TOOLS "cibadmin|crm_attribute|crm_resource|crm_shadow|stonith_admin"

/* Whether the command may call crm or pcs in a way that is not followed, such as xargs or $PCS. */
static bool hides_program(const struct script_command *command)
{
    const char *const *words = command->words.word;

    for (size_t i = 1; i + 1 < command->words.count; i++)
        if (replay_is(words[i], PROGRAMS) &&
            replay_is(words[i + 1], "configure|resource|stonith|constraint|property|-f|-F"))
            return !replay_is(words[0], "echo");
    return replay_is(words[0], ".|source");
}

/* Returns the first unresolved value that matters, or NULL. Temporary file names and cluster setup commands
 * do not matter. */
static const char *find_unknown(const struct script_command *command)
{
    const char *const *words = command->words.word, *found = NULL;

    if (command->place.unknown == NULL || !replay_is(words[0], PROGRAMS))
        return command->place.unknown;
    for (size_t i = 1; i < command->words.count && found == NULL && !replay_is(words[1], "cluster|host"); i++)
        if (!replay_is(words[i - 1], "-f") && !(i > 2 && replay_is(words[i - 2], "load")))
            found = strpbrk(words[i], *command->place.unknown == '<' ? "$`<" : "$`");
    return found;
}

static void take_command(void *context, struct script *script, const struct script_command *command)
{
    struct replay *replay = context;
    const char *program, *unknown = find_unknown(command);

    replay->conditional = command->conditional;
    replay_begin(replay, &command->place, command->words.word, command->words.count);
    program = replay_next(replay);
    if (command->followed) {
        replay->left = 0;
        import_is(replay->import, replay->item, IMPORT_DONE, "interpreted as shell syntax");
        if (unknown != NULL && *unknown == '<')
            import_look(replay->import, replay->item, "the placeholder %s is not filled in", unknown);
        replay_end(replay, NULL);
    } else if (unknown != NULL && (replay_is(program, PROGRAMS) || command->lost || *program == '$')) {
        replay_end(replay, replay_unknown(unknown));
    } else if (replay_is(program, PROGRAMS) &&
               !crm_is_text(import_item_rest(replay->import->arena, replay->item, 0))) {
        replay_end(replay, hf_error_new(HF_REFUSED, "the command is not valid UTF-8"));
    } else if (replay_is(program, "crm")) {
        crmsh_command(replay, script, command);
    } else if (replay_is(program, "pcs")) {
        replay_end(replay, pcs_command(replay));
    } else if (replay_is(program, TOOLS)) {
        replay_end(replay,
                   hf_error_new(HF_REFUSED,
                                "%s is not imported; it works unchanged after 'holdfast tools on'", program));
    } else if (hides_program(command)) {
        replay_end(replay, hf_error_new(HF_REFUSED,
                                        "the commands that '%s' runs cannot be imported; "
                                        "hint: write them out in the script",
                                        program));
    } else {
        import_is(replay->import, replay->item, IMPORT_IGNORED, "it is not a crm or pcs command");
    }
}

static size_t take_line(void *context, struct script *script, const struct script_text *text)
{
    return crmsh_line(context, script, text);
}

/* Drops node ids and nodes without settings, because nodes join automatically with ids from corosync. */
static void forget_nodes(xmlNode *nodes)
{
    for (xmlNode *node = hf_xml_child(nodes, "node"), *next; node != NULL; node = next) {
        next = hf_xml_next(node, "node");
        hf_xml_set(node, "id", hf_xml_get(node, "uname"));
        if (hf_xml_child(node, NULL) == NULL)
            hf_xml_remove(node);
    }
}

/* Assigns ids to the finished operations, and moves them to their customary place at the end. */
static void finish_operations(xmlNode *resource, crm_id_set *ids)
{
    xmlNode *operations = hf_xml_child(resource, "operations");

    if (operations != NULL) {
        xmlUnlinkNode(operations);
        xmlAddChild(resource, operations);
        crm_name(resource, ids, NULL);
    }
    HF_XML_EACH_ANY (inner, resource)
        finish_operations(inner, ids);
}

/* The remark belongs to the command that made the object. */
static void look_at_object(void *context, const xmlNode *element, const char *text)
{
    struct replay *replay = context;
    const struct import_item *item = NULL;

    for (; item == NULL && element != NULL && element->type == XML_ELEMENT_NODE; element = element->parent)
        item =
            xmlHashLookup(replay->makers,
                          (const xmlChar *)hf_xml_get_or(element, "uname", hf_xml_get_or(element, "id", "")));
    import_look(replay->import, item != NULL ? item : replay->item, "%s", text);
}

static void look_at_unsupported(void *context, const struct cib_unsupported_use *use)
{
    look_at_object(context, use->element, use->message);
}

/* A node that corosync does not know would stay offline for ever, and the cluster would try to fence it. */
static void drop_strangers(struct replay *replay, xmlNode *nodes)
{
    const xmlNode *members = replay->import->input->members;

    for (xmlNode *node = hf_xml_child(nodes, "node"), *next; node != NULL; node = next) {
        const char *name = hf_xml_get_or(node, "uname", "");
        bool known = hf_xml_child(members, "node") == NULL;

        next = hf_xml_next(node, "node");
        HF_XML_EACH (member, members, "node")
            known = known || strcasecmp(hf_xml_get_or(member, "uname", ""), name) == 0;
        if (known)
            continue;
        look_at_object(replay, node,
                       hf_arena_printf(replay->import->arena,
                                       "node %s is not in this cluster and is left out; "
                                       "hint: to keep its settings, add --map-node %s=NODE",
                                       name, name));
        hf_xml_remove(node);
    }
}

static void print(struct replay *replay)
{
    struct hf_buf *text = &replay->import->resources;
    crm_id_set *ids = crm_id_set_new();

    hf_error_free(crm_edit_finish(&replay->edit)); /* a missing object may exist in the cluster */
    cib_each_unsupported(replay->edit.configuration, look_at_unsupported, replay);
    fence_each_unusable(replay->edit.configuration, look_at_unsupported, replay);
    nodes_rename(replay->edit.configuration, replay->import->input->node_map, look_at_object, replay);
    drop_strangers(replay, hf_xml_child(replay->edit.configuration, "nodes"));
    forget_nodes(hf_xml_child(replay->edit.configuration, "nodes"));
    crm_id_set_collect(ids, replay->edit.configuration);
    finish_operations(hf_xml_child(replay->edit.configuration, "resources"), ids);
    crm_id_set_free(ids);
    crm_print_configuration(text, replay->edit.configuration);
    for (size_t i = 0; i < replay->waiting.count; i++)
        crm_print(text, replay->waiting.statement[i].element, NULL);
}

/* Whether a line contains the word "crm" or "pcs" before any comment, or starts a crm statement. */
static bool is_command(const char *line, size_t length)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strndup(line, length);
    char *rest = copy, *word = strsep(&rest, " \t");

    if (replay_is(word, "primitive|property|colocation|location|rsc_defaults") && rest != NULL)
        return true;
    memcpy(copy, line, length);
    for (rest = copy; (word = strsep(&rest, " \t/=\"'(")) != NULL && *word != '#' && *word != '!';)
        if (strcmp(word, "pcs") == 0 || strcmp(word, "crm") == 0)
            return true;
    return false;
}

bool import_is_commands(const char *text)
{
    bool found = false;

    for (; *(text += strspn(text, " \t\r\n")) != '\0'; text += strcspn(text, "\n")) {
        if (strncmp(text, "vrrp_", 5) == 0 || strncmp(text, "virtual_server", 14) == 0)
            return false; /* a keepalived.conf, in which "crm" is only a name */
        text += script_prompt_length(text);
        found = found || is_command(text, strcspn(text, "\r\n"));
    }
    return found;
}

struct hf_error *import_commands(const struct import_input *input, struct import **import)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = xmlNewDoc((const xmlChar *)"1.0");
    struct replay replay = {.import = import_begin(input),
                            .level = "configure",
                            .references = xmlHashCreate(0),
                            .makers = xmlHashCreate(0)};
    struct hf_arena *arena = replay.import->arena;
    const struct script_text text = {
        .file = hf_arena_strdup(arena, input->own.file), .at = input->own.text, .line = 1};
    const struct script_hooks hooks = {&replay, take_command, take_line};
    struct hf_error *error;

    xmlDocSetRootElement(document, xmlNewNode(NULL, (const xmlChar *)"configuration"));
    crm_edit_begin(&replay.edit, xmlDocGetRootElement(document));
    error = script_read(arena, input->host, &text, &hooks);
    if (error == NULL)
        print(&replay);
    else
        import_free(replay.import);
    crm_edit_end(&replay.edit);
    xmlHashFree(replay.references, NULL);
    xmlHashFree(replay.makers, NULL);
    crm_statements_free(&replay.waiting);
    *import = error == NULL ? import_end(replay.import) : NULL;
    return error;
}
