/* script.c - see script.h. */
#include "cli/import/script.h"

#include <ctype.h>
#include <string.h>

#define SSH_VALUED "BbcDEeFIiJLlmOopQRSWw"

enum {
    DEPTH_LIMIT = 32 /* nesting of blocks, calls and files */,
    COMMAND_BYTES = 32 /* the minimum size charged for each command */
};

/* A function, or a file that the script wrote. */
struct named {
    const char *name;
    struct script_text text;
    struct named *next;
};

struct script {
    struct expand_scope scope;
    const struct script_hooks *hooks;
    const char *file;
    struct named *functions, *files;
    struct script_text piped; /* for the next command */
    int depth, conditions;
    bool skips; /* only searching for the end of a block */
    struct hf_error *error;
};

struct cursor {
    struct script_text text;
    const char *resume; /* the position after this line's here-documents, or NULL */
};

/* A command as it is read. */
struct simple {
    struct script_command command;
    const char *output; /* the file that it writes, or NULL */
    bool appends;
};

static void run_list(struct script *script, struct cursor *cursor, const char *closer);

static void refuse(struct script *script, const struct cursor *cursor, const char *why)
{
    if (script->error == NULL)
        script->error =
            hf_error_new(HF_REFUSED, "%s: line %d: %s", cursor->text.file, cursor->text.line, why);
}

static struct named *find_named(struct named *list, const char *name)
{
    while (list != NULL && strcmp(list->name, name) != 0)
        list = list->next;
    return list;
}

static void add_named(struct script *script, struct named **list, const char *name,
                      const struct script_text *text)
{
    struct named *named = HF_ARENA_NEW(script->scope.arena, struct named);

    *named = (struct named){name, *text, *list};
    *list = named;
}

/* Copies the character at *text.  If it only looks like a blank or a dash, the plain one is copied. */
static char *copy_plainly(const char **text, char *to)
{
    char sign[4] = {**text};
    size_t length = 1;

    for (; length < 3 && ((unsigned char)(*text)[length] & 0xc0) == 0x80; length++)
        sign[length] = (*text)[length];
    *text += length;
    if (strncmp(sign, "\xe2\x80", 2) != 0 || strchr("\x98\x99\x9c\x9d", sign[2]) == NULL)
        import_undo_typography(sign);
    /* Word processors turn the two hyphens of a long option into a dash. */
    if (length > 1 && *sign == '-' && islower((unsigned char)**text) && islower((unsigned char)(*text)[1]) &&
        (*text)[-(ptrdiff_t)length - 1] == ' ')
        *to++ = '-';
    return mempcpy(to, sign, strlen(sign));
}

static bool is_curly_quote(const char *text)
{
    return strncmp(text, "\xe2\x80\x9c", 3) == 0 || strncmp(text, "\xe2\x80\x9d", 3) == 0;
}

/* Removes artifacts of copying from a web page: trailing whitespace, and typographic spaces, dashes and
 * double quotes outside plain quotes. */
static const char *tidy(struct hf_arena *arena, const char *original)
{
    char *copy = hf_arena_strdup(arena, original), *to = copy, quote = '\0';
    HF_CLEANUP(hf_freep) char *padded = hf_asprintf(" %s", original);

    for (const char *text = padded + 1; *text != '\0';) {
        while (*text == '\n' && to > copy && strchr(" \t\r", to[-1]) != NULL)
            to--;
        if (*text == '\n' || *text == quote)
            quote = '\0';
        else if (quote == '\0' && (*text == '"' || *text == '\''))
            quote = *text;
        if (quote == '\0' && is_curly_quote(text)) {
            *to++ = '"';
            text += 3;
        } else if (quote == '\0' && (unsigned char)*text >= 0xc0) {
            to = copy_plainly(&text, to);
        } else {
            *to++ = *text++;
        }
    }
    *to = '\0';
    return copy;
}

struct script_text script_file(struct script *script, const char *path)
{
    const struct import_host *host = script->scope.host;
    const struct named *written = find_named(script->files, path);
    const char *slash = strrchr(script->file, '/');
    int folder = *path == '/' || slash == NULL ? 0 : (int)(slash + 1 - script->file);
    struct script_text text = {
        .file = hf_arena_printf(script->scope.arena, "%.*s%s", folder, script->file, path), .line = 1};
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (script->scope.bytes > IMPORT_TEXT_LIMIT || strncmp(path, "/dev/", 5) == 0 || strcmp(path, "-") == 0)
        return text;
    if (written != NULL) {
        text = written->text;
    } else {
        struct hf_error *error = host->read(host->context, text.file, IMPORT_TEXT_LIMIT, &bytes);

        text.at = error == NULL ? tidy(script->scope.arena, hf_buf_text(&bytes)) : NULL;
        hf_error_free(error);
    }
    script->scope.bytes += text.at == NULL ? 0 : strlen(text.at);
    return text;
}

/* --- the cursor --- */

static void move(struct cursor *cursor, const char *to)
{
    for (; cursor->text.at < to; cursor->text.at++)
        cursor->text.line += *cursor->text.at == '\n';
}

/* Skips whitespace and a comment, and returns the next character. */
static char skip_blanks(struct cursor *cursor)
{
    const char *at = cursor->text.at + strspn(cursor->text.at, " \t\r");

    while (*at == '\\' && at[1] == '\n')
        at += 2 + strspn(at + 2, " \t\r");
    move(cursor, *at == '#' ? strchrnul(at, '\n') : at);
    return *cursor->text.at;
}

/* "[root@a ~]# ", "root@a:~# ", "a:~ # ", "crm(live)configure# ", "$ "; the last blank may be missing. */
size_t script_prompt_length(const char *line)
{
    bool bracketed = *line == '[' && isalpha((unsigned char)line[1]);
    size_t end = bracketed ? strcspn(line, "]\n") : 0;

    end += strcspn(line + end, " \t\n=\"'#$;");

    bool has_host = bracketed || memchr(line, '@', end) != NULL || memmem(line, end, ":~", 2) != NULL ||
                    memmem(line, end, ":/", 2) != NULL;

    if (has_host && line[end] == ' ' && line[end + 1] != '\0' && line[end + 2] == ' ')
        end++;
    if ((line[end] == '#' && end > 0) || (line[end] == '$' && (has_host || line[end + 1] == ' ')))
        return end + 1 + strspn(line + end + 1, " ");
    return 0;
}

/* Advances to the next command. Returns false at the end. */
static bool next_command(struct cursor *cursor)
{
    for (char next; (next = skip_blanks(cursor)) != '\0';) {
        if (strchr("\n;&|()", next) == NULL) {
            size_t prompt = script_prompt_length(cursor->text.at);

            if (prompt == 0)
                return true;
            move(cursor, cursor->text.at + prompt);
            continue;
        }
        move(cursor, cursor->text.at + 1);
        if (next == '\n' && cursor->resume != NULL)
            move(cursor, HF_STEAL(cursor->resume));
    }
    return false;
}

static bool take_keyword(struct cursor *cursor, const char *keyword)
{
    size_t length = strcspn(cursor->text.at, " \t\r\n;&|()<>");

    if (length == 0 || length != strlen(keyword) || strncmp(cursor->text.at, keyword, length) != 0)
        return false;
    cursor->text.at += length;
    return true;
}

/* --- reading a command --- */

static void read_word(struct script *script, struct cursor *cursor, bool whole, struct expand_words *words)
{
    const char *end = expand_word(&script->scope, cursor->text.at, whole, words);

    if (end == NULL)
        refuse(script, cursor, "the quote is not closed");
    move(cursor, end == NULL ? strchrnul(cursor->text.at, '\0') : end);
}

static struct script_text read_document(struct script *script, struct cursor *cursor, const char *mark,
                                        bool literal)
{
    struct cursor body = *cursor;
    const char *end = strchrnul(cursor->text.at, '\n');

    move(&body, cursor->resume != NULL ? cursor->resume : end + (*end == '\n'));
    for (end = body.text.at; *end != '\0'; end += *end == '\n') {
        const char *word = end + strspn(end, " \t");

        if (strcspn(word, "\r\n") == strlen(mark) && strncmp(word, mark, strlen(mark)) == 0)
            break;
        end = strchrnul(end, '\n');
    }
    cursor->resume = strchrnul(end, '\n');
    script->scope.bytes += (size_t)(end - body.text.at);
    body.text.at = hf_arena_strndup(script->scope.arena, body.text.at, (size_t)(end - body.text.at));
    script->scope.unknown = NULL;
    if (!literal)
        body.text.at = expand_document(&script->scope, body.text.at);
    body.text.unknown = script->scope.unknown;
    return body.text;
}

static bool read_redirection(struct script *script, struct cursor *cursor, struct simple *simple)
{
    bool other = isdigit((unsigned char)*cursor->text.at) || *cursor->text.at == '&', literal;
    const char *sign = cursor->text.at + other, *unknown = script->scope.unknown, *target;
    size_t length = strspn(sign, "<>");
    struct expand_words words = {0};

    if (length == 0 || expand_placeholder_length(sign) > 0)
        return false;
    move(cursor, sign + length + (sign[length] == '&' || sign[length] == '-'));
    literal = strchr("'\"\\", skip_blanks(cursor)) != NULL;
    read_word(script, cursor, true, &words);
    target = expand_join(&script->scope, &words, 0);
    if (*sign == '<' && length == 3) {
        simple->command.input =
            (struct script_text){cursor->text.file, target, cursor->text.line, script->scope.unknown};
    } else if (*sign == '<') {
        simple->command.input =
            length == 2 ? read_document(script, cursor, target, literal) : script_file(script, target);
    } else if (!other) {
        simple->output = target;
        simple->appends = length == 2;
    }
    script->scope.unknown = unknown;
    return true;
}

static void tell(struct script *script, struct script_command *command, bool followed)
{
    command->followed = followed;
    command->conditional = script->conditions > 0;
    if (!script->skips && script->error == NULL)
        script->hooks->command(script->hooks->context, script, command);
}

/* NAME=VALUE, NAME=(VALUE...); NAME+=... makes it unknown. */
static bool read_assignment(struct script *script, struct cursor *cursor)
{
    struct expand_scope *scope = &script->scope;
    struct script_command command = {.place = cursor->text};
    struct expand_words values = {0};
    size_t length = expand_name_length(cursor->text.at);
    const char *name = cursor->text.at;
    bool adds = name[length] == '+';

    if (length == 0 || name[length + adds] != '=')
        return false;
    cursor->text.at += length + adds + 1;
    scope->unknown = NULL;
    if (*cursor->text.at != '(')
        read_word(script, cursor, true, &values);
    while (*cursor->text.at == '(' || (name[length + adds + 1] == '(' && *cursor->text.at == '\n'))
        for (move(cursor, cursor->text.at + 1); strchr("\n;&|<>()", skip_blanks(cursor)) == NULL;)
            read_word(script, cursor, false, &values);
    name = hf_arena_strndup(scope->arena, name, length);
    command.place.unknown = scope->unknown;
    if (!script->skips)
        expand_set(scope, name, scope->unknown == NULL && !adds ? &values : NULL);
    expand_add(scope, &command.words, hf_arena_printf(scope->arena, "%s=", name));
    tell(script, &command, true);
    return true;
}

static struct simple read_simple(struct script *script, struct cursor *cursor)
{
    struct simple simple = {.command = {.place = cursor->text, .input = script->piped}};

    script->piped.at = NULL;
    script->scope.unknown = NULL;
    for (char next; (next = skip_blanks(cursor)) != '\0';) {
        if (read_redirection(script, cursor, &simple))
            continue;
        if (strchr("\n;&|()", next) != NULL)
            break;
        read_word(script, cursor, false, &simple.command.words);
    }
    simple.command.place.unknown = script->scope.unknown;
    return simple;
}

/* --- commands that run other commands --- */

static void drop(struct expand_words *words, size_t count)
{
    count = count < words->count ? count : words->count;
    if (count > 0)
        *words = (struct expand_words){.word = words->word + count, .count = words->count - count};
}

/* valued: the letters of the options that have a value. */
static void drop_options(struct expand_words *words, const char *valued)
{
    for (bool last = false; !last && words->count > 0 && words->word[0][0] == '-';) {
        const char *letters = words->word[0] + 1;

        last = strcmp(letters, "-") == 0;
        drop(words, *letters != '-' && strcspn(letters, valued) + 1 == strlen(letters) ? 2 : 1);
    }
}

/* If the command starts with this program, removes the program and its options. */
static bool drop_program(struct expand_words *words, const char *program, const char *valued)
{
    if (words->count < 2 || strcmp(basename(words->word[0]), program) != 0)
        return false;
    drop(words, 1);
    drop_options(words, valued);
    return true;
}

/* Removes a wrapper, such as sudo, that only runs the rest of the line. */
static bool drop_wrapper(struct expand_words *words)
{
    if (drop_program(words, "timeout", "ks")) {
        drop(words, 1);
        return true;
    }
    if (!drop_program(words, "sudo", "ug") && !drop_program(words, "env", "u"))
        return drop_program(words, "command", "v") || drop_program(words, "exec", "") ||
               drop_program(words, "nohup", "") || drop_program(words, "nice", "n");
    while (words->count > 0 && words->word[0][expand_name_length(words->word[0])] == '=')
        drop(words, 1);
    return true;
}

/* The argument of -c in a call of a shell or of su, or NULL. */
static const char *shell_argument(const struct expand_words *words)
{
    const char *program = words->word[0];

    if (strcmp(program, "sh") != 0 && strcmp(program, "bash") != 0 && strcmp(program, "su") != 0)
        return NULL;
    for (size_t i = 1; i + 1 < words->count; i++) {
        const char *word = words->word[i];

        if (*word == '-' && word[1] != '-' && word[strlen(word) - 1] == 'c')
            return words->word[i + 1];
        if (*word != '-' && strcmp(program, "su") != 0)
            break;
    }
    return NULL;
}

static void run_text(struct script *script, const struct script_text *text, const char *closer)
{
    struct cursor cursor = {.text = *text};

    cursor.text.unknown = NULL;
    run_list(script, &cursor, closer);
}

/* Returns the script that ssh, sh, eval or source would run. Its `at' is NULL for other programs. */
static struct script_text inner_script(struct script *script, const struct script_command *command)
{
    struct expand_words words = command->words;
    struct script_text text = command->place;

    if (drop_program(&words, ".", "") || drop_program(&words, "source", ""))
        return script_file(script, words.word[0]);
    if ((text.at = shell_argument(&words)) != NULL) {
        script->piped = command->input;
        return text;
    }
    if (drop_program(&words, "ssh", SSH_VALUED)) {
        drop(&words, 1);
        drop_options(&words, SSH_VALUED);
    } else if (!drop_program(&words, "eval", "")) {
        bool reads_input = (strcmp(words.word[0], "sh") == 0 || strcmp(words.word[0], "bash") == 0) &&
                           (words.count == 1 || words.word[1][0] == '-');

        return reads_input ? command->input : (struct script_text){0};
    }
    if (words.count == 0)
        return command->input;
    script->piped = command->input;
    text.at = expand_join(&script->scope, &words, 0);
    return text;
}

static bool is_echo_option(const char *word)
{
    return *word == '-' && word[1] != '\0' && word[1 + strspn(word + 1, "neE")] == '\0';
}

/* Passes the output of cat or echo to a file or to the next command. */
static void pass_output(struct script *script, const struct simple *simple, bool piped)
{
    struct expand_words words = simple->command.words;
    struct script_text text = simple->command.place;
    const struct named *before =
        simple->appends && simple->output != NULL ? find_named(script->files, simple->output) : NULL;

    if (strcmp(words.word[0], "cat") == 0)
        text = words.count == 2 && piped ? script_file(script, words.word[1]) : simple->command.input;
    else if (strcmp(words.word[0], "echo") == 0 && words.count > 1)
        text.at = expand_join(&script->scope, &words, 1 + is_echo_option(words.word[1]));
    else
        return;
    if (before != NULL && before->text.at != NULL && text.at != NULL) {
        text.at = hf_arena_printf(script->scope.arena, "%s\n%s", before->text.at, text.at);
        text.line = before->text.line;
        text.unknown = text.unknown != NULL ? text.unknown : before->text.unknown;
        script->scope.bytes += strlen(text.at);
    }
    if (simple->output != NULL)
        add_named(script, &script->files, simple->output, &text);
    else if (piped)
        script->piped = text;
}

static void call(struct script *script, struct named *function, struct script_command *command)
{
    struct expand_words arguments = script->scope.arguments;
    const char *name = function->name;

    tell(script, command, true);
    script->scope.arguments = command->words;
    drop(&script->scope.arguments, 1);
    function->name = " "; /* within the function, its name refers to the program that it wraps */
    run_text(script, &function->text, "}");
    function->name = name;
    script->scope.arguments = arguments;
}

static void run_simple(struct script *script, struct cursor *cursor)
{
    struct simple simple = read_simple(script, cursor);
    struct script_command *command = &simple.command;
    struct expand_words *words = &command->words;
    struct script_text inner;
    struct named *function;

    while (drop_wrapper(words))
        ;
    if (words->count == 0 || script->skips)
        return;
    function = find_named(script->functions, words->word[0]);
    if (function != NULL && command->place.unknown == NULL) {
        call(script, function, command);
        return;
    }
    if (strrchr(words->word[0], '/') != NULL)
        words->word[0] = strrchr(words->word[0], '/') + 1;
    words->word[0] = import_one_line(script->scope.arena, words->word[0]);
    if (strcmp(words->word[0], "shift") == 0)
        drop(&script->scope.arguments, words->count > 1 ? strtoul(words->word[1], NULL, 10) : 1);
    pass_output(script, &simple, cursor->text.at[0] == '|' && cursor->text.at[1] != '|');
    inner = inner_script(script, command);
    command->lost = function != NULL;
    tell(script, command, inner.at != NULL);
    if (inner.at != NULL)
        run_text(script, &inner, "");
}

/* --- blocks --- */

static void skip_list(struct script *script, struct cursor *cursor, const char *closer)
{
    bool skips = script->skips;

    script->skips = true;
    run_list(script, cursor, closer);
    script->skips = skips;
}

/* for NAME in WORD... If the list is unknown, the body is read once with NAME unresolved. */
static void run_for(struct script *script, struct cursor *cursor)
{
    struct simple head = read_simple(script, cursor);
    const struct expand_words *words = &head.command.words;

    if (words->count < 2 || head.command.place.unknown != NULL || script->skips) {
        if (words->count > 0 && !script->skips)
            expand_set(&script->scope, words->word[0], NULL);
        script->conditions++;
        run_list(script, cursor, "done");
        script->conditions--;
        return;
    }
    for (size_t i = 2; i < words->count; i++) {
        expand_set(&script->scope, words->word[0],
                   &(struct expand_words){.word = words->word + i, .count = 1});
        run_text(script, &cursor->text, "done");
    }
    skip_list(script, cursor, "done");
}

/* NAME() { ... }, function NAME { ... } */
static bool read_function(struct script *script, struct cursor *cursor)
{
    struct cursor body = *cursor;
    bool declared = take_keyword(&body, "function");
    const char *name = body.text.at + strspn(body.text.at, " \t");
    size_t length = strcspn(name, " \t\n({=");

    move(&body, name + length);
    if ((skip_blanks(&body) != '(' && !declared) || !next_command(&body) || !take_keyword(&body, "{"))
        return false;
    add_named(script, &script->functions, hf_arena_strndup(script->scope.arena, name, length), &body.text);
    *cursor = body;
    skip_list(script, cursor, "}");
    return true;
}

static bool run_keyword(struct script *script, struct cursor *cursor)
{
    static const char *const passed[] = {"then",     "else",  "elif",    "do",  "!",  "time", "export",
                                         "readonly", "local", "declare", "env", "-r", "-a"};
    static const struct {
        const char *opener, *closer;
        int conditions;
    } blocks[] = {
        {"if", "fi", 1}, {"case", "esac", 1}, {"while", "done", 1}, {"until", "done", 1}, {"{", "}", 0}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(passed); i++)
        if (take_keyword(cursor, passed[i]))
            return true;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(blocks); i++)
        if (take_keyword(cursor, blocks[i].opener)) {
            script->conditions += blocks[i].conditions;
            run_list(script, cursor, blocks[i].closer);
            script->conditions -= blocks[i].conditions;
            return true;
        }
    if (!take_keyword(cursor, "for"))
        return false;
    run_for(script, cursor);
    return true;
}

static void run_list(struct script *script, struct cursor *cursor, const char *closer)
{
    const char *counted = cursor->text.at;

    if (++script->depth > DEPTH_LIMIT)
        refuse(script, cursor, "more than 32 nested blocks, calls and files");
    while (script->error == NULL) {
        bool more = next_command(cursor);
        size_t taken;

        script->scope.bytes += COMMAND_BYTES + (size_t)(cursor->text.at - counted);
        counted = cursor->text.at;
        if (script->scope.bytes > IMPORT_TEXT_LIMIT)
            refuse(script, cursor, "more than 4 MiB after expanding loops and variables");
        if (!more || take_keyword(cursor, closer))
            break;
        if (run_keyword(script, cursor) || read_assignment(script, cursor) || read_function(script, cursor))
            continue;

        HF_CLEANUP(hf_freep) char *first = hf_strndup(counted, strcspn(counted, " \t\n;"));

        taken = script->depth > 1 || find_named(script->functions, first) != NULL
                    ? 0
                    : script->hooks->foreign(script->hooks->context, script, &cursor->text);
        move(cursor, cursor->text.at + taken);
        if (taken == 0)
            run_simple(script, cursor);
    }
    script->depth--;
}

struct hf_error *script_read(struct hf_arena *arena, const struct import_host *host,
                             const struct script_text *text, const struct script_hooks *hooks)
{
    struct script script = {.scope = {.arena = arena, .host = host}, .hooks = hooks, .file = text->file};
    const struct script_text plain = {.file = text->file, .at = tidy(arena, text->at), .line = text->line};

    run_text(&script, &plain, "");
    return script.error;
}
