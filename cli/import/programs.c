/* programs.c - the commands of a keepalived.conf: their words, and the user that they run as.
 *
 * keepalived splits the line into words, splits the word after the keyword once more, and executes the
 * result without a shell. */
#include <ctype.h>
#include <string.h>

#include "cli/import/work.h"

#define BLANKS " \t\r\v\f\n"

/* Returns the character that an escape sequence stands for.  *at points after the backslash, and moves on. */
static char unescape(const char **at)
{
    static const char letters[] = "abEfnrtv", controls[] = "\a\b\033\f\n\r\t\v";
    const char *text = *at, *letter = strchr(letters, *text);
    unsigned value = 0;

    if (text[0] == 'x' && isxdigit((unsigned char)text[1])) {
        for (text++; isxdigit((unsigned char)*text); text++)
            value = value * 16 + (unsigned)(isdigit((unsigned char)*text) ? *text - '0' : (*text & 7) + 9);
    } else if (text[0] == 'c' && text[1] != '\0') {
        value = (unsigned)text[1] & 0x1f;
        text += 2;
    } else if (*text >= '0' && *text <= '7') {
        for (; text < *at + 3 && *text >= '0' && *text <= '7'; text++)
            value = value * 8 + (unsigned)(*text - '0');
    } else {
        value = (unsigned char)(letter != NULL ? controls[letter - letters] : *text);
        text++;
    }
    *at = text;
    return (char)value;
}

/* Returns the next word without its quotes, or NULL at the end.  Sets *open if a quote does not end. */
static const char *next_word(struct import *import, const char **at, bool *open)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf word = {0};
    char quote = '\0';

    *at += strspn(*at, BLANKS);
    if (**at == '\0')
        return NULL;
    while (**at != '\0' && (quote != '\0' || strchr(BLANKS, **at) == NULL)) {
        char c = *(*at)++;

        if (c == '\\' && **at != '\0')
            hf_buf_putc(&word, unescape(at));
        else if (c == quote)
            quote = '\0';
        else if (quote == '\0' && (c == '"' || c == '\''))
            quote = c;
        else
            hf_buf_putc(&word, c);
    }
    *open = *open || quote != '\0';
    return hf_arena_strdup(import->arena, hf_buf_text(&word));
}

const char *import_quoted(struct import *import, const char *word)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    bool plain = *word != '\0';

    for (const char *at = word; *at != '\0'; at++)
        plain = plain && (isalnum((unsigned char)*at) || strchr("/._-+:,@%=", *at) != NULL);
    if (plain)
        return word;
    hf_buf_putc(&text, '\'');
    for (; *word != '\0'; word++)
        if (*word == '\'')
            hf_buf_puts(&text, "'\\''");
        else
            hf_buf_putc(&text, *word);
    hf_buf_putc(&text, '\'');
    return hf_arena_strdup(import->arena, hf_buf_text(&text));
}

static bool is_shell_operator(const char *word)
{
    static const char *const operators[] = {"|", "||", "&&", "&", ";", ">", ">>", "<", "2>&1", ">/dev/null"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(operators); i++)
        if (strcmp(word, operators[i]) == 0)
            return true;
    return false;
}

void import_note_program(struct import *import, const struct import_item *item, const char *program)
{
    const struct import_host *host = import->input->host;

    if (item == NULL || *program == '\0' || host->has_program == NULL ||
        host->has_program(host->context, program))
        return;
    hf_grow(&import->programs, &import->programs_capacity, import->n_programs + 1, sizeof(*import->programs));
    import->programs[import->n_programs++] =
        (struct import_doubt){.item = item, .text = import_one_line(import->arena, program)};
}

const char *import_script_line(struct import *import, struct import_item *item)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    const char *at = item == NULL ? "" : item->text, *word;
    bool open = false;

    next_word(import, &at, &open);
    at = next_word(import, &at, &open);
    if (at == NULL)
        return "";
    /* keepalived passes a lone redirection to the shell.  It is used with bash's /dev/tcp. */
    if (*at == '<')
        return hf_arena_printf(import->arena, "bash -c %s", import_quoted(import, at));
    while ((word = next_word(import, &at, &open)) != NULL) {
        if (line.length == 0)
            import_note_program(import, item, word);
        if (is_shell_operator(word))
            import_look(import, item,
                        "keepalived uses no shell, so '%s' is an argument of the program, and it stays one; "
                        "hint: write sh -c '...' if a shell was intended",
                        word);
        hf_buf_printf(&line, "%s%s", line.length > 0 ? " " : "", import_quoted(import, word));
    }
    if (open)
        import_look(import, item, "the command has an unclosed quote, so keepalived does not run it");
    return import_one_line(import->arena, hf_buf_text(&line));
}

static const char *user_of(struct import *import, const struct import_item *item, size_t at)
{
    if (item->count > at + 1)
        return hf_arena_printf(import->arena, "%s:%s", item->words[at], item->words[at + 1]);
    return item->words[at];
}

bool import_has_account(struct import *import, const char *name)
{
    const struct import_host *host = import->input->host;
    HF_CLEANUP(hf_buf_free) struct hf_buf accounts = {0};

    hf_error_free(host->read(host->context, "/etc/passwd", IMPORT_TEXT_LIMIT, &accounts));
    for (char *rest = accounts.data, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (strcmp(strsep(&line, ":"), name) == 0)
            return true;
    return false;
}

static const char *default_user(struct import *import)
{
    struct import_item *item = import_global(import, "script_user");

    if (item != NULL && item->count > 1) {
        import_is(import, item, IMPORT_DONE, "the default user for commands");
        return user_of(import, item, 1);
    }
    if (import_has_account(import, "keepalived_script"))
        return "keepalived_script";
    item = import_global(import, "enable_script_security");
    if (item != NULL)
        import_look(
            import, item,
            "this machine has no user keepalived_script, so keepalived did not run commands that name "
            "no user; here they run as root");
    return "root";
}

const char *import_script_user(struct import *import, const struct import_item *item, size_t at)
{
    if (!import->runs_scripts)
        import_is(import, import_global(import, "enable_script_security"), IMPORT_MISSING,
                  "Holdfast does not check who can write a script; hint: make sure that only its user can");
    import->runs_scripts = true;
    if (item != NULL && item->count > at)
        return user_of(import, item, at);
    if (import->script_user == NULL)
        import->script_user = default_user(import);
    return import->script_user;
}
