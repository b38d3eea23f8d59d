/* track_parse.c - the syntax of a VIP's track_script; see track.h. */
#include <ctype.h>
#include <string.h>

#include "lib/buf.h"
#include "proto/phrases.h"
#include "lib/duration.h"
#include "proto/guard/track.h"

#define BLANKS " \t\r"
#define ENDS ";\n"

enum { DAY_MS = 86400 * 1000 };
enum { COMMAND = 1 << TRACK_COMMAND, FILES = 1 << TRACK_FILE, PROCESS = 1 << TRACK_PROCESS };
enum { ANY = COMMAND | FILES | PROCESS };

enum syntax { NUMBER, SECONDS, USER, INIT, PATH, CREATE, RESET, NAME, ARGS };

static const struct track_option {
    const char *name;
    enum syntax syntax;
    unsigned kinds;  /* of the entries that may have it */
    bool by_monitor; /* the agent knows it, too */
    size_t offset;
    int32_t least, most;
} options[] = {
#define AT(member) offsetof(struct track_entry, member)
    {"weight", NUMBER, ANY, true, AT(weight), -TRACK_WEIGHT_MAX, TRACK_WEIGHT_MAX},
    {"fall", NUMBER, ANY, true, AT(fall), 1, INT32_MAX},
    {"rise", NUMBER, ANY, true, AT(rise), 1, INT32_MAX},
    {"timeout", SECONDS, COMMAND, true, AT(timeout_ms), 100, DAY_MS},
    {"interval", SECONDS, ANY, false, AT(interval_ms), 100, DAY_MS},
    {"down_delay", SECONDS, ANY, false, AT(down_delay_ms), 0, DAY_MS},
    {"up_delay", SECONDS, ANY, false, AT(up_delay_ms), 0, DAY_MS},
    {"user", USER, COMMAND, false, 0, 0, 0},
    {"init", INIT, COMMAND, false, 0, 0, 0},
    {"file", PATH, FILES, false, 0, 0, 0},
    {"times", NUMBER, FILES, false, AT(times), -TRACK_WEIGHT_MAX - 1, TRACK_WEIGHT_MAX + 1},
    {"create", CREATE, FILES, false, AT(initial), INT32_MIN, INT32_MAX},
    {"reset", RESET, FILES, false, AT(initial), INT32_MIN, INT32_MAX},
    {"process", NAME, PROCESS, false, 0, 0, 0},
    {"min", NUMBER, PROCESS, false, AT(least), 0, INT32_MAX},
    {"max", NUMBER, PROCESS, false, AT(most), 0, INT32_MAX},
    {"args", ARGS, PROCESS, false, 0, 0, 0},
#undef AT
};

static struct hf_error *expected(const char *what, const char *found)
{
    return hf_error_new(HF_REFUSED, "expected %s, found '%s'", what, found);
}

/* --- options --- */

static const struct track_option *option_at(const char *text)
{
    size_t length = strcspn(text, "=" BLANKS ENDS);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(options) && text[length] == '='; i++)
        if (strlen(options[i].name) == length && strncmp(options[i].name, text, length) == 0)
            return &options[i];
    return NULL;
}

static struct hf_error *take_number(const struct track_option *option, const char *value,
                                    struct track_entry *entry)
{
    int32_t *member = (int32_t *)(void *)((char *)entry + option->offset);
    char *end;
    int64_t number = strtoll(value, &end, 10);
    bool valid = option->syntax == SECONDS ? hf_duration_ms(value, HF_BARE_SECONDS, &number)
                                           : isdigit((unsigned char)value[*value == '-']) && *end == '\0';

    if (valid && number >= option->least && number <= option->most) {
        *member = (int32_t)number;
        return NULL;
    }
    if (option->syntax == SECONDS)
        return hf_error_new(HF_REFUSED, "expected %s of %g to %d seconds, found '%s'", option->name,
                            option->least / 1000.0, option->most / 1000, value);
    return hf_error_new(HF_REFUSED, "expected a %s of %d to %d, found '%s'",
                        option->offset == offsetof(struct track_entry, weight) ? "weight" : "number",
                        option->least, option->most, value);
}

static struct hf_error *take_match(const char *value, struct track_entry *entry)
{
    static const char *const names[] = {
        [TRACK_ARGS_EXACT] = "exact", [TRACK_ARGS_FIRST] = "first", [TRACK_ARGS_PREFIX] = "prefix"};

    for (entry->match = TRACK_ARGS_EXACT; entry->match <= TRACK_ARGS_PREFIX; entry->match++)
        if (strcmp(names[entry->match], value) == 0)
            return NULL;
    return expected("args=exact, args=first or args=prefix", value);
}

static struct hf_error *take_option(const struct track_option *option, const char *value,
                                    struct track_entry *entry)
{
    switch (option->syntax) {
    case CREATE:
    case RESET:
        entry->write = option->syntax == CREATE ? TRACK_WRITE_IF_MISSING : TRACK_WRITE_AT_START;
        return take_number(option, value, entry);
    case NUMBER:
    case SECONDS:
        return take_number(option, value, entry);
    case USER:
        entry->user = value;
        return *value != '\0' ? NULL : expected("user=USER or user=USER:GROUP", value);
    case INIT:
        entry->starts_failed = true;
        return strcmp(value, "failed") == 0 ? NULL : expected("init=failed", value);
    case PATH:
        entry->kind = TRACK_FILE;
        entry->subject = value;
        return *value == '/' ? NULL : expected("an absolute path after file=", value);
    case NAME:
        entry->kind = TRACK_PROCESS;
        entry->subject = value;
        return *value != '\0' ? NULL : expected("a name after process=", value);
    case ARGS:
        return take_match(value, entry);
    }
    abort();
}

/* --- entries of the monitor action --- */

static bool is_for_watcher(const char *text)
{
    for (;;) {
        const struct track_option *option = option_at(text);
        size_t length = strcspn(text, BLANKS ENDS);

        if (option != NULL && !option->by_monitor)
            return true;
        if (option == NULL && (length != 1 || *text != '!'))
            return false;
        text += length + strspn(text + length, BLANKS);
    }
}

/* Quotes do not protect a ';' here, and the agent reads the options after the weight. */
static struct hf_error *parse_for_monitor(char **rest, struct track_entry *entry)
{
    char *text = *rest;
    struct hf_error *error = NULL;

    *rest += strcspn(text, ENDS);
    if (**rest != '\0')
        *(*rest)++ = '\0';
    if (option_at(text) == &options[0]) {
        const char *weight = strsep(&text, " \t");

        error = take_number(&options[0], weight + strlen("weight="), entry);
    }
    entry->subject = text == NULL ? "" : text + strspn(text, " \t");
    if (error == NULL && *entry->subject == '\0')
        return expected("a command after the weight", "none");
    return error;
}

/* --- entries of the watcher --- */

/* Removes the quotes of the word at *rest, in place.  *last: the entry ends after it. */
static struct hf_error *take_word(char **rest, bool *last)
{
    char *from = *rest, *to = from, quote = '\0';

    for (; *from != '\0' && (quote != '\0' || strchr(BLANKS ENDS, *from) == NULL); from++) {
        if (*from == quote)
            quote = '\0';
        else if (quote == '\0' && (*from == '\'' || *from == '"'))
            quote = *from;
        else if (quote == '\0' && strchr("|&<>()$`", *from) != NULL)
            return hf_error_new(HF_REFUSED,
                                "'%c' has no special meaning here, because the command runs without a shell: "
                                "quote it, or use sh -c '...'",
                                *from);
        else if (*from == '\\' && from[1] != '\0' &&
                 (quote == '\0' || (quote == '"' && strchr("\"\\$`", from[1]) != NULL)))
            *to++ = *++from;
        else
            *to++ = *from;
    }
    if (quote != '\0')
        return hf_error_new(HF_REFUSED, "missing closing quote (%c)", quote);
    from += strspn(from, BLANKS);
    *last = *from == '\0' || strchr(ENDS, *from) != NULL;
    *rest = from + (*last && *from != '\0');
    *to = '\0';
    return NULL;
}

/* given: a bit for each of the options that the entry has. */
static struct hf_error *check_entry(const struct track_entry *entry, uint32_t given)
{
    static const char *const kinds[] = {
        [TRACK_COMMAND] = "a command", [TRACK_FILE] = "a file", [TRACK_PROCESS] = "a process"};
    const char *first = entry->words[0];

    for (size_t i = 0; i < HF_ARRAY_LENGTH(options); i++)
        if ((given >> i & 1) != 0 && (options[i].kinds >> entry->kind & 1) == 0)
            return hf_error_new(HF_REFUSED, "%s= does not apply to %s", options[i].name, kinds[entry->kind]);
    if (first != NULL && entry->match == TRACK_NAME && first[strcspn(first, "=/")] == '=')
        return hf_error_new(HF_REFUSED, "unknown option '%s'", first);
    if (entry->kind == TRACK_COMMAND && first == NULL)
        return expected("a command after the options", "none");
    if (entry->kind != TRACK_COMMAND && first != NULL && entry->match == TRACK_NAME)
        return expected("only options", first);
    if (entry->times != 0 && entry->weight != 0)
        return hf_error_new(HF_REFUSED, "times= cannot be combined with weight=");
    if (entry->least > entry->most)
        return hf_error_new(HF_REFUSED, "min=%d is greater than max=%d", entry->least, entry->most);
    return NULL;
}

static struct hf_error *parse_for_watcher(char **rest, struct track_entry *entry)
{
    static const int32_t intervals_ms[] = {
        [TRACK_COMMAND] = 2000, [TRACK_FILE] = 200, [TRACK_PROCESS] = 1000};
    struct hf_error *error = NULL;
    uint32_t given = 0;
    size_t count = 0;

    entry->kind = TRACK_COMMAND;
    for (bool last = false; !last && error == NULL;) {
        char *word = *rest;
        bool in_options = count == 0 && entry->match == TRACK_NAME;
        const struct track_option *option = in_options ? option_at(word) : NULL;

        error = take_word(rest, &last);
        if (error != NULL)
            break;
        if (option != NULL) {
            given |= UINT32_C(1) << (option - options);
            error = take_option(option, word + strlen(option->name) + 1, entry);
        } else if (in_options && strcmp(word, "!") == 0) {
            entry->reversed = !entry->reversed;
        } else if (count < TRACK_WORDS_MAX) {
            entry->words[count++] = word;
        } else {
            error = hf_error_new(HF_REFUSED, "expected at most %d words in a command", TRACK_WORDS_MAX);
        }
    }
    if (entry->interval_ms == 0)
        entry->interval_ms = intervals_ms[entry->kind];
    return error != NULL ? error : check_entry(entry, given);
}

bool track_has_next(char **rest)
{
    *rest += strspn(*rest, " \t" ENDS);
    return **rest != '\0';
}

struct hf_error *track_parse_next(char **rest, struct track_entry *entry)
{
    *entry = (struct track_entry){.fall = 1, .rise = 1, .timeout_ms = 5000, .least = 1, .most = INT32_MAX};
    return is_for_watcher(*rest) ? parse_for_watcher(rest, entry) : parse_for_monitor(rest, entry);
}

/* --- entries of track_check --- */

/* A check has the quoting of proto/checkd/words.h. */
static char *end_of_check(char *text)
{
    for (bool quoted = false; *text != '\0' && (quoted || strchr(ENDS, *text) == NULL); text++) {
        quoted ^= *text == '"';
        text += *text == '\\' && text[1] != '\0';
    }
    return text;
}

struct hf_error *track_parse_check(char **rest, struct track_entry *entry)
{
    char *text = *rest;
    struct hf_error *error = NULL;

    *entry = (struct track_entry){.kind = TRACK_CHECK, .fall = 1, .rise = 1};
    *rest = end_of_check(text);
    if (**rest != '\0')
        *(*rest)++ = '\0';
    if (option_at(text) == &options[0])
        error = take_number(&options[0], strsep(&text, " \t") + strlen("weight="), entry);
    entry->subject = text == NULL ? "" : text + strspn(text, " \t");
    return error == NULL && *entry->subject == '\0' ? expected("a check after the weight", "none") : error;
}

/* --- for people --- */

static char *track_describe(const struct track_entry *entry)
{
    struct hf_buf text = {0};

    if (entry->kind == TRACK_FILE || entry->kind == TRACK_PROCESS)
        return hf_asprintf("the %s %s", entry->kind == TRACK_FILE ? "file" : "process", entry->subject);
    if (entry->kind == TRACK_CHECK)
        return hf_asprintf("the check '%s'", entry->subject);
    if (entry->words[0] == NULL)
        return hf_asprintf("the command '%s'", entry->subject);
    hf_buf_puts(&text, "the command '");
    for (size_t i = 0; entry->words[i] != NULL; i++)
        hf_buf_printf(&text, "%s%s", i > 0 ? " " : "", entry->words[i]);
    hf_buf_putc(&text, '\'');
    return hf_buf_take(&text);
}

static char *track_find(const char *name, const char *entries, bool are_checks)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(entries != NULL ? entries : "");
    char *rest = copy;

    for (unsigned number = 1; track_has_next(&rest); number++) {
        HF_CLEANUP(hf_freep) char *own = hf_asprintf("%s-%u", are_checks ? "check" : "script", number);
        struct track_entry entry;
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = (are_checks ? track_parse_check : track_parse_next)(&rest, &entry);

        if (error != NULL)
            return NULL;
        if (strcmp(own, name) == 0)
            return track_describe(&entry);
    }
    return NULL;
}

char *track_explain_item(const char *name, const char *scripts, const char *checks)
{
    char *entry = track_find(name, scripts, false);

    entry = entry != NULL ? entry : track_find(name, checks, true);
    return entry != NULL ? entry : hf_strdup(name);
}

char *track_explain_fault(const char *fault, const char *scripts, const char *checks)
{
    struct phrase_match match = phrase_decode(PHRASE_IN_VIP_FAULT, fault);
    HF_CLEANUP(hf_freep) char *name = NULL, *entry = NULL;

    if (match.code != PHRASE_TRACKED_DOWN && match.code != PHRASE_TRACKED_FLAPS)
        return hf_strdup(fault);
    name = hf_strndup(match.subject, match.subject_length);
    entry = track_explain_item(name, scripts, checks);
    return hf_asprintf("%.*s%s%s", (int)(match.subject - fault), fault, entry,
                       match.subject + match.subject_length);
}
