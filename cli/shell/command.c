/* command.c - see command.h: options, dispatch, errors and what several commands share. */
#include "cli/shell/command.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/session/result.h"
#include "cli/shell/dry_run.h"
#include "cli/shell/foreign.h"
#include "cli/shell/syntax.h"
#include "cli/session/shadow.h"
#include "lib/duration.h"
#include "lib/print.h"
#include "lib/secret.h"
#include "lib/xml.h"

const struct command_area *const *command_areas(size_t *count)
{
    static const struct command_area *const areas[] = {
        &area_main,    &area_configure, &area_resource, &area_node,       &area_cluster,
        &area_fence,   &area_ra,        &area_arbiter,  &area_lock_key,   &area_cib,
        &area_history, &area_corosync,  &area_site,     &area_maintenance,
        &area_ipvs,    &area_haproxy,   &area_web,      &area_alert,      &area_file,
        &area_watchdog, &area_postgres};

    *count = HF_ARRAY_LENGTH(areas);
    return areas;
}

const struct command_area *command_area_named(const char *name)
{
    size_t count;
    const struct command_area *const *area = command_areas(&count);

    for (size_t i = 1; i < count; i++)
        if (strcmp(area[i]->name, name) == 0)
            return area[i];
    return NULL;
}

const struct command *command_named(const struct command_area *area, const char *name)
{
    for (size_t i = 0; i < area->count; i++)
        if (strcmp(area->command[i].name, name) == 0)
            return &area->command[i];
    return NULL;
}

/* --- abbreviations --- */

struct matches {
    const char *word[64];
    command_function *run[64];
    size_t count;
};

static void match(struct matches *matches, const char *begin, const char *word, command_function *run)
{
    if (strncmp(word, begin, strlen(begin)) != 0 || matches->count == HF_ARRAY_LENGTH(matches->word))
        return;
    for (size_t i = 0; i < matches->count; i++)
        if (run != NULL && matches->run[i] == run && strcmp(begin, word) != 0)
            return; /* two words for one thing */
    matches->word[matches->count] = word;
    matches->run[matches->count++] = run;
}

static void match_area(struct matches *matches, const char *begin, const struct command_area *area)
{
    for (size_t i = 0; i < area->count; i++) /* statements share their function */
        if ((area->command[i].flags & COMMAND_WHOLE) == 0)
            match(matches, begin, area->command[i].name,
                  area->command[i].completion == COMPLETE_STATEMENT ? NULL : area->command[i].run);
}

static bool is_whole_word(const struct command_area *level, const char *word)
{
    return command_named(level, word) != NULL || command_named(&area_main, word) != NULL ||
           command_area_named(word) != NULL || foreign_word(level->name, word) != NULL ||
           foreign_word("", word) != NULL;
}

const char *command_expand(const struct command_area *level, const char *word, struct hf_error **error)
{
    struct matches matches = {.count = 0};
    struct hf_buf list = {0};
    size_t areas;
    const struct command_area *const *area = command_areas(&areas);

    *error = NULL;
    if (is_whole_word(level, word) || strlen(word) < 2)
        return word;
    match_area(&matches, word, level);
    if (matches.count == 0 || level == &area_main) {
        for (size_t i = 1; i < areas; i++)
            match(&matches, word, area[i]->name, NULL);
        if (level != &area_main)
            match_area(&matches, word, &area_main);
    }
    if (matches.count <= 1)
        return matches.count == 1 ? matches.word[0] : word;
    for (size_t i = 0; i < matches.count; i++)
        hf_buf_printf(&list, "%s%s", i > 0 ? ", " : "", matches.word[i]);
    *error = hf_error_new(HF_USAGE, "'%s' is ambiguous: %s", word, hf_buf_text(&list));
    hf_buf_free(&list);
    return NULL;
}

/* Returns NULL unless an area has a command of this name. */
static struct hf_error *command_lacks_area(const char *word)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    size_t areas;
    const struct command_area *const *each = command_areas(&areas);

    for (size_t i = 1; i < areas; i++)
        for (size_t k = 0; k < each[i]->count; k++)
            if (strcmp(each[i]->command[k].name, word) == 0)
                hf_buf_printf(&list, "%s'%s %s'", list.length > 0 ? " or " : "", each[i]->name, word);
    if (list.length == 0)
        return NULL;
    return hf_error_new(HF_USAGE, "'%s' is not a command; did you mean %s?", word, hf_buf_text(&list));
}

struct hf_error *command_unknown(const struct command_area *area, const char *word)
{
    const char *candidate[128];
    size_t count = 0, areas;
    const struct command_area *const *each = command_areas(&areas);
    const char *near, *instead = foreign_word(area->name, word);
    struct hf_error *error;

    if (instead == NULL)
        instead = foreign_word("", word);
    if (instead != NULL)
        return hf_error_new(HF_USAGE,
                            "'%s%s%s' is not available\n"
                            "hint: %s",
                            area->name, area->name[0] != '\0' ? " " : "", word, instead);
    if (area == &area_main && (error = command_lacks_area(word)) != NULL)
        return error;
    for (size_t i = 0; i < area->count && count < HF_ARRAY_LENGTH(candidate); i++)
        candidate[count++] = area->command[i].name;
    for (size_t i = 1; area == &area_main && i < areas && count < HF_ARRAY_LENGTH(candidate); i++)
        candidate[count++] = each[i]->name;
    near = crm_near_miss(word, candidate, count);
    if (near != NULL)
        return hf_error_new(HF_USAGE, "'%s' is not a command%s%s; did you mean '%s'?", word,
                            area->name[0] != '\0' ? " of " : "", area->name, near);
    return hf_error_new(HF_USAGE,
                        "'%s' is not a command%s%s\n"
                        "hint: 'holdfast help%s%s' lists the commands",
                        word, area->name[0] != '\0' ? " of " : "", area->name,
                        area->name[0] != '\0' ? " " : "", area->name);
}

/* --- options --- */

bool parse_duration(const char *text, int64_t *ms)
{
    const int64_t longest_ms = INT64_C(10000000) * 3600000;

    return hf_duration_ms(text, HF_BARE_SECONDS, ms) && *ms <= longest_ms;
}

/* Takes one option at argv[at]; *used is how many words it was (0: none of ours). */
static struct hf_error *take_option(struct session *session, int argc, char **argv, int at, int *used)
{
    const char *word = argv[at];

    *used = 1;
    if (strcmp(word, "--json") == 0) {
        session->json = true;
    } else if (strcmp(word, "--force") == 0) {
        session->force = true;
    } else if (strcmp(word, "--dry-run") == 0) {
        session->dry_run = true;
    } else if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0) {
        session->help = true;
    } else if (strcmp(word, "--wait") == 0) {
        session->wait_ms = 120000;
    } else if (strncmp(word, "--wait=", 7) == 0) {
        if (!parse_duration(word + 7, &session->wait_ms))
            return hf_error_new(HF_USAGE, "found '%s', expected --wait=SECONDS", word);
    } else if (strcmp(word, "--cib") == 0) {
        if (at + 1 == argc)
            return hf_error_new(HF_USAGE, "--cib needs a name\n"
                                          "hint: 'holdfast cib list' lists the shadow CIBs");
        *used = 2;
        session->borrowed = true;
        return shadow_use(session, argv[at + 1]);
    } else if (strncmp(word, "--cib=", 6) == 0) {
        session->borrowed = true;
        return shadow_use(session, word + 6);
    } else if (strcmp(word, "--file") == 0) {
        if (at + 1 == argc)
            return hf_error_new(HF_USAGE, "--file needs a file name");
        session->file = argv[at + 1];
        *used = 2;
    } else if (strncmp(word, "--file=", 7) == 0) {
        session->file = word + 7;
    } else {
        *used = 0;
    }
    return NULL;
}

/* Takes the options out of argv, up to "--" or a command that takes all as it is.  After a wrong one it goes
 * on:
 * --json may stand behind it, and says how the error is to be told. *literal: the words after "--". */
static struct hf_error *take_options(struct session *session, int *argc, char **argv, int *literal)
{
    const struct command *command = NULL;
    struct hf_error *first = NULL;
    int kept = 0;
    bool done = false;

    for (int i = 0; i < *argc;) {
        struct hf_error *error;
        int used = 0;

        if (!done && strcmp(argv[i], "--") == 0) {
            done = true;
            i++;
            *literal = *argc - i;
            continue;
        }
        error = done ? NULL : take_option(session, *argc, argv, i, &used);
        if (first == NULL)
            first = error;
        else
            hf_error_free(error);
        i += used;
        if (used > 0)
            continue;
        argv[kept++] = argv[i++];
        if (kept == 1 && (command = command_named(&area_main, argv[0])) != NULL &&
            (command->flags & COMMAND_RAW) != 0)
            done = true;
    }
    *argc = kept;
    argv[kept] = NULL;
    return first;
}

/* --- dispatch --- */

struct hf_error *command_check_features(unsigned flags)
{
    if ((flags & COMMAND_WEB) != 0 && !HF_WITH_WEB)
        return hf_error_new(HF_REFUSED, "this build of Holdfast has no web interface (--disable-web)");
    if ((flags & COMMAND_IPVS) != 0 && !HF_WITH_IPVS)
        return hf_error_new(HF_REFUSED, "this build of Holdfast has no IPVS load balancer (--disable-ipvs)");
    return NULL;
}

static struct hf_error *check_arguments(const struct session *session, const struct command *command,
                                        const struct command_area *area, int argc, char **argv, int literal)
{
    HF_CLEANUP(hf_freep)
    char *name = hf_asprintf("%s%s%s", area->name, area->name[0] != '\0' ? " " : "", command->name);
    HF_CLEANUP(hf_error_freep)
    struct hf_error *wrong =
        syntax_check(command->syntax != NULL ? command->syntax : command->arguments, argc - 1, argv + 1, literal);

    if (wrong != NULL)
        return hf_error_new(HF_USAGE, "wrong usage of '%s': %s\nhint: usage: %s%s%s", name, hf_error_text(wrong),
                            name, command->arguments[0] != '\0' ? " " : "", command->arguments);
    if (session->dry_run && (command->flags & COMMAND_DRY_RUN) == 0)
        return hf_error_new(HF_USAGE, "'%s' does not support --dry-run, and was not run", name);
    if ((command->flags & COMMAND_CLUSTER) != 0 && session->file != NULL)
        return hf_error_new(HF_USAGE, "'%s' needs a running cluster, but --file (or CIB_file) names %s", name,
                            session->file);
    return NULL;
}

/* --help: of a command, of an area (command NULL), or of the program. */
static struct hf_error *run_help(struct session *session, const struct command_area *area,
                                 const struct command *command)
{
    char *argv[4] = {(char *)"help"};
    int argc = 1;

    if (area->name[0] != '\0')
        argv[argc++] = (char *)area->name;
    if (command != NULL)
        argv[argc++] = (char *)command->name;
    return command_named(&area_main, "help")->run(session, argc, argv);
}

static struct hf_error *run_command(struct session *session, const struct command_area *area,
                                    const struct command *command, int argc, char **argv, int literal)
{
    struct hf_buf origin = {0};
    struct hf_error *error;

    if (session->help && (argc == 1 || (command->flags & COMMAND_HELPS) == 0))
        return run_help(session, area, command);
    error = command_check_features(command->flags);
    if (error == NULL)
        error = check_arguments(session, command, area, argc, argv, literal);
    if (error != NULL)
        return error;
    hf_buf_printf(&origin, "%s%s", area->name, area->name[0] != '\0' ? " " : "");
    hf_secret_put_words(&origin, argc, argv);
    session->origin = hf_buf_text(&origin);
    error = session->dry_run ? dry_run_command(session, command, argc, argv) : command->run(session, argc, argv);
    session->origin = NULL;
    hf_buf_free(&origin);
    return error;
}

static struct hf_error *expand(const struct command_area *level, char **word)
{
    struct hf_error *error;
    const char *whole = command_expand(level, *word, &error);

    if (whole != NULL)
        *word = (char *)whole;
    return error;
}

/* Behind an area's name: only what is in it, or another area. */
static struct hf_error *expand_in(const struct command_area *area, char **word)
{
    struct hf_error *error = NULL;
    const char *whole = command_area_named(*word) != NULL ? *word : command_expand(area, *word, &error);

    if (whole != NULL && command_named(area, whole) != NULL)
        *word = (char *)whole;
    return error;
}

struct hf_error *command_dispatch(struct session *session, const struct command_area *level, int argc,
                                  char **argv)
{
    const struct command_area *area = level;
    const struct command *command;
    int literal = 0;
    struct hf_error *error = take_options(session, &argc, argv, &literal);

    for (int i = 0; i < argc && error == NULL; i++)
        if (!crm_is_text(argv[i]))
            error = hf_error_new(HF_USAGE, "word %d of the command is not valid UTF-8", i + 1);
    if (error != NULL)
        return error;
    if (session->writer == NULL)
        session->writer = hf_writer_new(session->json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    hf_writer_set_terminal(session->writer, isatty(STDOUT_FILENO));
    if (argc == 0 && session->help)
        return run_help(session, level, NULL);
    if (argc == 0)
        return hf_error_new(HF_USAGE, "no command was given\n"
                                      "hint: 'holdfast help' lists the commands");
    error = expand(level, &argv[0]);
    if (error != NULL)
        return error;
    command = command_named(area, argv[0]);
    if (command == NULL && area != &area_main)
        command = command_named(area = &area_main, argv[0]);
    /* An area, or two: "configure ra info" is "ra info". */
    for (int depth = 0; depth < 2 && command == NULL && command_area_named(argv[0]) != NULL; depth++) {
        area = command_area_named(argv[0]);
        if (argc == 1 && session->help)
            return run_help(session, area, NULL);
        if (argc == 1 && area->alone == NULL)
            return hf_error_new(HF_USAGE,
                                "'%s' needs a command\n"
                                "hint: 'holdfast help %s' lists the commands",
                                area->name, area->name);
        if (argc == 1) {
            command = command_named(area, area->alone);
            break;
        }
        argv++;
        argc--;
        error = expand_in(area, &argv[0]);
        if (error != NULL)
            return error;
        command = command_named(area, argv[0]);
    }
    if (command == NULL && area == &area_configure && argc == 1 && strpbrk(argv[0], " \t\n") != NULL) {
        char *statement[] = {(char *)"statement", argv[0], NULL}; /* a whole statement as one argument */

        return run_command(session, area, command_named(area, "statement"), 2, statement, literal);
    }
    if (command == NULL)
        return command_unknown(area == &area_main ? level : area, argv[0]);
    return run_command(session, area, command, argc, argv, literal);
}

struct hf_error *command_flush(struct session *session)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = NULL;

    if (session->writer == NULL)
        return NULL;
    if (!hf_writer_is_empty(session->writer)) {
        text = hf_writer_finish(session->writer);
        error = session_write_text("-", text);
    }
    hf_writer_free(session->writer);
    session->writer = NULL;
    return error;
}

void command_print_error(struct session *session, const struct hf_error *error)
{
    if (session->json) {
        HF_CLEANUP(hf_freep) char *text = NULL;
        struct hf_writer *writer = hf_writer_new(HF_WRITER_JSON);

        hf_write_string(writer, "status", NULL, hf_error_kind_name(hf_error_kind(error)));
        hf_write_string(writer, "message", NULL, hf_error_text(error));
        text = hf_writer_finish(writer);
        hf_writer_free(writer);
        hf_error_free(session_write_text("-", text));
    }
    hf_print_message("holdfast: %s\n", hf_error_text(error));
}

int command_run(struct session *session, const struct command_area *level, int argc, char **argv)
{
    bool json = session->json, force = session->force;
    int64_t wait_ms = session->wait_ms;
    HF_CLEANUP(hf_freep) char *shadow = hf_strdup(session->shadow);
    struct hf_error *error = command_dispatch(session, level, argc, argv);
    enum hf_error_kind kind;

    result_print(session, error == NULL);
    if (error != NULL) {
        /* What a failed command began to write is not an answer; as text it may explain. */
        if (session->json) {
            hf_writer_free(session->writer);
            session->writer = NULL;
        } else {
            hf_error_free(command_flush(session));
        }
        command_print_error(session, error);
    } else if ((error = command_flush(session)) != NULL) {
        command_print_error(session, error);
    }
    kind = error == NULL ? (enum hf_error_kind)session->verdict : hf_error_kind(error);
    hf_error_free(error);
    session->verdict = 0;
    session->json = json;
    session->force = force;
    session->help = false;
    session->dry_run = false;
    session->wait_ms = wait_ms;
    session->file = session->home;
    if (session->borrowed)
        hf_error_free(shadow_use(session, shadow)); /* as it was: it can be gone, then the cluster is meant */
    session->borrowed = false;
    return (int)kind;
}

/* --- shared --- */

int command_force(struct session *session, int argc, char **argv)
{
    if (argc <= 2 || strcmp(argv[argc - 1], "force") != 0)
        return argc;
    session->force = true;
    return argc - 1;
}

struct hf_error *attribute_editor(struct crm_edit *edit, void *context)
{
    struct attribute_edit *wanted = context;
    xmlNode *object = NULL;

    if (wanted->node) {
        HF_XML_EACH (node, hf_xml_child(edit->configuration, "nodes"), "node")
            if (strcmp(hf_xml_get_or(node, "uname", ""), wanted->id) == 0)
                object = node;
        if (object == NULL)
            return hf_error_new(HF_REFUSED, "node '%s' does not exist", wanted->id);
    } else {
        object = crm_edit_find(edit, wanted->id);
        if (object == NULL || (xmlNode *)crm_object_of(object) != object ||
            strcmp(crm_section_of((const char *)object->name) != NULL
                       ? crm_section_of((const char *)object->name)
                       : "",
                   "resources") != 0)
            return hf_error_new(HF_REFUSED, "resource '%s' does not exist", wanted->id);
    }
    wanted->changed = crm_edit_set_attribute(edit, object, wanted->set, wanted->name, wanted->value);
    return NULL;
}

struct hf_error *change_attribute(struct session *session, const char *id, bool node, const char *set,
                                  const char *name, const char *value)
{
    struct attribute_edit wanted = {.id = id, .node = node, .set = set, .name = name, .value = value};
    struct session_edit edit = {.editor = attribute_editor, .context = &wanted};

    return session_change(session, &edit, NULL);
}

struct hf_error *remove_attribute(struct session *session, const char *id, bool node, const char *set,
                                  const char *name)
{
    struct attribute_edit wanted = {.id = id, .node = node, .set = set, .name = name};
    struct session_edit edit = {.editor = attribute_editor, .context = &wanted};
    struct hf_error *error = session_change(session, &edit, NULL);

    if (error == NULL && !wanted.changed)
        hf_write_line(session->writer, "Nothing changed: '%s' has no setting '%s'.", id, name);
    return error;
}

struct hf_error *edit_possible(const struct session *session)
{
    return session->interactive || getenv("EDITOR") != NULL
               ? NULL
               : hf_error_new(HF_USAGE, "cannot start an editor without a terminal\n"
                                        "hint: set EDITOR, or use 'configure save' and 'configure load'");
}

struct hf_error *edit_text(struct session *session, const char *text, char **edited, size_t *length)
{
    char path[] = "/tmp/holdfast-edit-XXXXXX";
    const char *editor = getenv("EDITOR") != NULL ? getenv("EDITOR") : "vi";
    HF_CLEANUP(hf_freep) char *command = NULL;
    struct hf_error *error = edit_possible(session);
    int fd, status;

    if (error != NULL)
        return error;
    fd = mkstemp(path);
    if (fd < 0)
        return hf_error_errno(errno, "cannot create a temporary file for the editor");
    close(fd);
    error = session_write_text(path, text);
    command = hf_asprintf("%s %s", editor, path);
    if (error == NULL) {
        status = system(command);
        if (status == -1 || !WIFEXITED(status) || WEXITSTATUS(status) != 0)
            error = hf_error_new(HF_FAILED, "the editor '%s' exited with status %d, so nothing was changed",
                                 editor, status == -1 ? -1 : WEXITSTATUS(status));
    }
    if (error == NULL)
        error = session_read_text(path, SESSION_TEXT_LIMIT, edited, length);
    unlink(path);
    return error;
}
