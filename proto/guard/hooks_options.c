/* hooks_options.c - see hooks_options.h. */
#include "proto/guard/hooks_options.h"

#include <string.h>

#include "lib/duration.h"
#include "proto/guard/protocol.h"

#define BLANKS " \t\r\n"

enum { TIMEOUT_MAX_S = 86400, PRIORITY_MAX = 255 };

const char *hook_parameter(enum hook_scope scope, enum hook_state state)
{
    static const char *const names[HOOK_SCOPES][HOOK_STATES] = {
        {"notify", "notify_backup", "notify_master", "notify_fault", "notify_stop"},
        {"group_notify", "group_notify_backup", "group_notify_master", "group_notify_fault",
         "group_notify_stop"}};

    return names[scope][state];
}

const char *hook_state_name(enum hook_state state)
{
    static const char *const names[HOOK_STATES] = {"NONE", "BACKUP", "MASTER", "FAULT", "STOP"};

    return names[state];
}

const char *hook_scope_name(enum hook_scope scope)
{
    return scope == HOOK_GROUP ? "GROUP" : "INSTANCE";
}

/* --- one hook --- */

const char *hook_word_value(const char *word, const char *name)
{
    size_t length = strlen(name);

    return strncmp(word, name, length) == 0 && word[length] == '=' ? word + length + 1 : NULL;
}

/* Copies an option's value, which may be in single quotes.  Returns its end; NULL if it is empty, too long or
 * not closed. */
static const char *copy_value(const char *text, char value[HOOK_WORD_MAX + 1])
{
    bool quoted = *text == '\'';
    size_t length = quoted ? strcspn(++text, "'") : strcspn(text, BLANKS);

    if (length == 0 || length > HOOK_WORD_MAX || (quoted && text[length] != '\''))
        return NULL;
    memcpy(value, text, length);
    value[length] = '\0';
    return text + length + quoted;
}

bool hook_user_ok(const char *value)
{
    const char *colon = strchr(value, ':');

    return value[0] != '\0' && strlen(value) <= HOOK_WORD_MAX &&
           (colon == NULL || (colon != value && colon[1] != '\0' && strchr(colon + 1, ':') == NULL));
}

static bool take_user(const char *value, struct hook *hook)
{
    guard_copy(hook->user, sizeof(hook->user), value);
    return hook_user_ok(value);
}

static bool take_name(const char *value, struct hook *hook)
{
    guard_copy(hook->name, sizeof(hook->name), value);
    return true;
}

static bool take_timeout(const char *value, struct hook *hook)
{
    int64_t ms;

    if (!hf_duration_ms(value, HF_BARE_SECONDS, &ms) || ms < 1 || ms > TIMEOUT_MAX_S * INT64_C(1000))
        return false;
    hook->timeout_ms = (uint32_t)ms;
    return true;
}

static bool read_priority(const char *value, unsigned *priority)
{
    unsigned long number = strtoul(value, NULL, 10);

    if (value[strspn(value, "0123456789")] != '\0' || number < 1 || number > PRIORITY_MAX)
        return false;
    *priority = (unsigned)number;
    return true;
}

static bool take_priority(const char *value, struct hook *hook)
{
    return read_priority(value, &hook->priority);
}

static const struct hook_option {
    const char *name, *expected;
    bool (*take)(const char *value, struct hook *hook);
} hook_options[] = {
    {"user", "user=USER or user=USER:GROUP", take_user},
    {"timeout", "timeout=SECONDS, more than 0 and at most 86400", take_timeout},
    {"name", "name=NAME of 1 to 127 bytes", take_name},
    {"priority", "priority=N from 1 to 255", take_priority},
};

static const struct hook_option *option_at(const char *text)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(hook_options); i++)
        if (hook_word_value(text, hook_options[i].name) != NULL)
            return &hook_options[i];
    return NULL;
}

struct hf_error *hook_parse(const char *parameter, const char *value, struct hook *hook)
{
    const struct hook_option *option;

    *hook = (struct hook){.timeout_ms = HOOK_TIMEOUT_S * 1000, .command = value + strspn(value, BLANKS)};
    while ((option = option_at(hook->command)) != NULL) {
        char word[HOOK_WORD_MAX + 1];
        const char *end = copy_value(hook_word_value(hook->command, option->name), word);

        if (end == NULL || !option->take(word, hook))
            return hf_error_new(HF_REFUSED, "%s: expected %s, found '%.*s'", parameter, option->expected,
                                (int)strcspn(hook->command, BLANKS), hook->command);
        hook->command = end + strspn(end, BLANKS);
    }
    if (*hook->command == '\0')
        return hf_error_new(HF_REFUSED, "%s: expected a command", parameter);
    return NULL;
}

/* --- all hooks of a VIP --- */

static bool take_hook(char **kept, const char *parameter, const char *value)
{
    struct hook hook;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hook_parse(parameter, value, &hook);
    size_t length = strlen(value);

    if (error != NULL)
        return false;
    while (strchr(BLANKS, value[length - 1]) != NULL) /* the arguments of notify go on the command's line */
        length--;
    free(*kept);
    *kept = hf_strndup(value, length);
    return true;
}

static bool tracks_something(const char *word)
{
    static const char *const names[] = {"track_script", "track_check", "track_attribute"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        const char *value = hook_word_value(word, names[i]);

        if (value != NULL && *value != '\0')
            return true;
    }
    return false;
}

bool hook_set_take(struct hook_set *set, const char *word)
{
    const char *value = hook_word_value(word, "sync_group");

    if (value != NULL && guard_name_ok(value)) {
        guard_copy(set->group, sizeof(set->group), value);
        return true;
    }
    if (tracks_something(word)) {
        set->tracks = true;
        return true;
    }
    value = hook_word_value(word, "priority");
    if (value != NULL)
        return read_priority(value, &set->priority);
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES; state++) {
            value = hook_word_value(word, hook_parameter(scope, state));
            if (value != NULL)
                return take_hook(&set->values[scope][state], hook_parameter(scope, state), value);
        }
    return false;
}

bool hook_set_has(const struct hook_set *set, enum hook_scope scope)
{
    for (enum hook_state state = 0; state < HOOK_STATES; state++)
        if (set->values[scope][state] != NULL)
            return true;
    return false;
}

void hook_set_clear(struct hook_set *set)
{
    for (enum hook_scope scope = 0; scope < HOOK_SCOPES; scope++)
        for (enum hook_state state = 0; state < HOOK_STATES; state++)
            free(set->values[scope][state]);
    *set = (struct hook_set){0};
}
