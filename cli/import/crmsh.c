/* crmsh.c - replays crm shell commands from the arguments of `crm', its standard input, or a file that it
 * loads. */
#include <string.h>
#include <strings.h>

#include "cli/import/replay.h"
#include "lib/xml.h"

#define LEVELS "configure|conf|config|resource|node|cib|ra|options|cluster|corosync"

static bool is_statement(const char *word)
{
    for (const char *const *name = crm_statement_names(); *name != NULL; name++)
        if (strcasecmp(*name, word) == 0)
            return true;
    return replay_is(word, "collocation|master");
}

/* --- commands other than statements --- */

/* RESOURCE set NAME VALUE, RESOURCE delete NAME */
static struct hf_error *change_set(struct replay *replay, const char *set)
{
    xmlNode *object;
    struct hf_error *error = replay_object(replay, &object);
    const char *verb = replay_next(replay), *name = replay_next(replay), *value = replay_next(replay);

    if (error == NULL && replay_is(verb, "set|delete"))
        crm_edit_set_attribute(&replay->edit, object, set, name, replay_is(verb, "set") ? value : NULL);
    else
        import_is(replay->import, replay->item, IMPORT_NEEDLESS, REPLAY_LOOKS);
    return error;
}

/* NODE set NAME VALUE */
static struct hf_error *change_node(struct replay *replay, const char *set)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf pair = {0};
    const char *node = replay_next(replay), *verb = replay_next(replay), *name = replay_next(replay);

    if (!replay_is(verb, "set"))
        return hf_error_new(HF_REFUSED, "found '%s', expected 'set'", verb);
    import_pair(&pair, name, replay_next(replay));
    return replay_state(replay, CRM_CREATE, "node %s %s%s", replay_quote(replay, node), set,
                        hf_buf_text(&pair));
}

static struct hf_error *rename_object(struct replay *replay, const char *detail)
{
    const char *from = replay_next(replay), *to = replay_next(replay);
    struct hf_error *error = crm_edit_rename(&replay->edit, from, to);

    if (error == NULL)
        replay_move_constraints(replay, from, to);
    return error;
}

static const struct replay_command commands[] = {
    {"configure delete|del|rm", replay_delete, ""},
    {"configure rename", rename_object, ""},
    {"configure show|verify|save|ptest|simulate|graph", NULL, REPLAY_LOOKS},
    {"configure commit|cib|refresh", NULL, REPLAY_AT_ONCE},
    {"configure erase", NULL,
     "an import deletes nothing; 'holdfast configure erase' deletes the configuration"},
    {"resource start", replay_mark, "target-role="},
    {"resource stop", replay_mark, "target-role=Stopped"},
    {"resource manage", replay_mark, "is-managed="},
    {"resource unmanage", replay_mark, "is-managed=false"},
    {"resource move|migrate", replay_move, "prefer"},
    {"resource ban", replay_move, "ban"},
    {"resource clear|unmove|unmigrate|unban", replay_clear, ""},
    {"resource param", change_set, "instance_attributes"},
    {"resource meta", change_set, "meta_attributes"},
    {"resource utilization", change_set, "utilization"},
    {"resource cleanup|refresh|reprobe|restart|failcount", NULL, REPLAY_PASSES},
    {"resource|node status|show|list|locate", NULL, REPLAY_LOOKS},
    {"node attribute", change_node, "attributes"},
    {"node utilization", change_node, "utilization"},
    {"node standby|online|maintenance|ready", NULL,
     "an import does not change node states; hint: use 'holdfast node'"},
    {"cluster|corosync", NULL, REPLAY_SETS_UP},
    {"cib", NULL, REPLAY_AT_ONCE},
    {"status|ra|options|history|report|help", NULL, REPLAY_LOOKS},
    {NULL, NULL, NULL},
};

/* --- a command --- */

static void read_text(struct replay *replay, struct script *script, struct script_text text,
                      const char *level);

static void load(struct replay *replay, struct script *script, const struct script_text *text,
                 const char *level)
{
    if (text->at == NULL || replay->loads == IMPORT_INCLUDES_LIMIT) {
        replay_end(
            replay,
            hf_error_new(HF_REFUSED, "the file that it loads cannot be read; import that file separately"));
    } else if (text->at[strspn(text->at, " \t\n")] == '<') {
        replay_end(replay, hf_error_new(HF_REFUSED, "it loads XML; import that file separately"));
    } else {
        import_is(replay->import, replay->item, IMPORT_DONE, "its input is imported");
        read_text(replay, script, *text, level);
    }
}

/* Returns the level that the command names, or else the shell's current level. */
static const char *take_level(struct replay *replay)
{
    bool states_node = replay_is(*replay->words, "node") && replay->left > 1 &&
                       !replay_is(replay->words[1], "fence|delete|clearstate|attribute|utilization|standby|"
                                                    "online|maintenance|ready|status|show|list");

    if (replay_take(replay, "configure|conf|config") || states_node)
        return "configure";
    return replay_is(*replay->words, LEVELS "|status|history|report|help") ? replay_next(replay)
                                                                           : replay->level;
}

static struct hf_error *run_in_level(struct replay *replay, const char *level)
{
    const char **words = hf_arena_alloc(replay->import->arena, (replay->left + 2) * sizeof(*words));

    words[0] = level;
    memcpy(words + 1, replay->words, ++replay->left * sizeof(*words));
    replay->words = words;
    replay_drop_options(replay, "");
    return replay_run(replay, commands);
}

/* Runs the current command, whose words are at the end of `all'. */
static void run(struct replay *replay, struct script *script, const struct crm_words *all,
                const struct script_text *input)
{
    const char *level = replay_take(replay, "up|end|cd|back|quit|exit|bye") ? NULL : take_level(replay);

    if (level != NULL && replay->left == 0 && input->at != NULL) {
        load(replay, script, input, level);
    } else if (level == NULL || (replay->left == 0 && replay_is(level, LEVELS))) {
        replay->level = level == NULL ? "configure" : level;
        import_is(replay->import, replay->item, IMPORT_NEEDLESS, "it changes the level of the crm shell");
    } else if (replay_is(level, "configure") && replay_take(replay, "load")) {
        const char *path = replay->left > 0 ? replay->words[replay->left - 1] : "";
        struct script_text text = replay_is(path, "-|/dev/stdin") ? *input : script_file(script, path);

        load(replay, script, &text, level);
    } else if (replay_is(level, "configure") && is_statement(*replay->words)) {
        struct crm_words words = *all;
        struct crm_statement statement = {0};
        struct hf_error *error;

        words.word += all->count - replay->left;
        words.count = replay->left;
        replay->left = 0;
        error = crm_parse_words(&words, &statement);
        replay_end(replay, error != NULL ? error
                                         : replay_apply(replay, &statement,
                                                        hf_xml_is(statement.element, "node") ? CRM_CREATE
                                                                                             : CRM_UPDATE));
    } else {
        replay_end(replay, run_in_level(replay, level));
    }
}

/* --- texts --- */

/* Returns the first unexpanded shell variable, or NULL. $id and $role are crm syntax. */
static const char *find_unknown(const struct crm_words *words)
{
    for (size_t i = 0; i < words->count; i++) {
        const char *word = words->word[i].text, *equals = strchr(word, '=');
        const char *found = strpbrk(*word == '$' && equals != NULL ? equals : word, "$`");

        if (found != NULL)
            return found;
    }
    return NULL;
}

/* Returns the position after a line and its continuation lines. */
static struct script_text line_end(struct script_text text)
{
    for (bool goes_on = true; goes_on && *text.at != '\0'; text.line++) {
        size_t length = strcspn(text.at, "\n");
        const char *slash = memrchr(text.at, '\\', length);

        goes_on = slash != NULL && slash[1 + strspn(slash + 1, " \t\r")] == '\n';
        text.at += length + (text.at[length] == '\n');
    }
    return text;
}

/* Reads one line, and returns its end. */
static struct script_text read_line(struct replay *replay, struct script *script, struct script_text text)
{
    const struct script_text end = line_end(text);
    struct expand_scope scope = {.arena = replay->import->arena};
    struct expand_words kept = {0};
    HF_CLEANUP(crm_words_free) struct crm_words words = {0};
    struct crm_lexer lexer;
    struct hf_error *error;
    const char *placeholder = memmem(text.at, (size_t)(end.at - text.at), "=<", 2);
    bool more = false;

    if (text.at[strspn(text.at, " \t")] == '#') /* a comment may be in any encoding */
        return end;
    crm_lexer_init(&lexer, text.at, (size_t)(end.at - text.at));
    error = crm_lex(&lexer, &words, &more);
    if (error == NULL && words.count == 0)
        return end;
    for (size_t i = 0; error == NULL && i < words.count; i++)
        expand_add(&scope, &kept, words.word[i].text);
    if (error != NULL)
        expand_add(&scope, &kept, "crm");
    else if (placeholder != NULL && expand_placeholder_length(placeholder + 1) > 0)
        error = replay_unknown(placeholder + 1);
    else if (text.unknown != NULL && find_unknown(&words) != NULL)
        error = replay_unknown(find_unknown(&words));
    replay_begin(replay, &text, kept.word, kept.count);
    if (error != NULL)
        replay_end(replay, error);
    else
        run(replay, script, &words, &(struct script_text){0});
    return end;
}

static void read_text(struct replay *replay, struct script *script, struct script_text text,
                      const char *level)
{
    const char *outer = replay->level;

    replay->level = level;
    replay->loads++;
    while (*text.at != '\0')
        text = read_line(replay, script, text);
    replay->loads--;
    replay->level = outer;
}

size_t crmsh_line(struct replay *replay, struct script *script, const struct script_text *text)
{
    HF_CLEANUP(hf_freep) char *word = hf_strndup(text->at, strcspn(text->at, " \t\r\n"));

    if (!is_statement(word) &&
        !replay_is(word,
                   "configure|resource|cib|commit|verify|show|delete|rename|load|erase|up|end|quit|bye") &&
        !(replay_is(replay->level, "resource|node") &&
          replay_is(word,
                    "start|stop|manage|unmanage|move|migrate|ban|clear|param|meta|attribute|utilization")))
        return 0;
    replay->conditional = false;
    return (size_t)(read_line(replay, script, *text).at - text->at);
}

void crmsh_command(struct replay *replay, struct script *script, const struct script_command *command)
{
    struct crm_words words = {0};
    const char *path = replay_option(replay, "-f|--file");
    struct script_text input =
        path == NULL || strcmp(path, "-") == 0 ? command->input : script_file(script, path);

    replay_drop_options(replay, "-f|--file|-c|--cib|-D|--display");
    replay->level = "configure";
    if (path != NULL && replay->left == 0) {
        load(replay, script, &input, replay->level);
    } else if (replay->left > 0 && replay->left <= 2 &&
               strchr(replay->words[replay->left - 1], ' ') != NULL) {
        input = command->place; /* crm configure "primitive ..." */
        input.at = replay->words[replay->left - 1];
        load(replay, script, &input, take_level(replay));
    } else {
        crm_words_from_arguments(&words, (int)replay->left, (char *const *)replay->words);
        run(replay, script, &words, &input);
        crm_words_free(&words);
    }
}
