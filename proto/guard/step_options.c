/* step_options.c - see step_options.h. */
#include "proto/guard/step_options.h"

#include <string.h>

#include "lib/duration.h"
#include "lib/fnv.h"
#include "proto/guard/protocol.h"

#define BLANKS " \t\r\n"
#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
#define AGENT_PREFIX "ocf:"

enum { INTERVAL_MIN_MS = 100 };

const char *step_parameter_name(enum step_kind kind)
{
    return kind == STEP_PREPARE ? "prepare_step" : "announce_step";
}

/* Ends the value at *rest, which may be in single or double quotes, and moves *rest to the next word. Returns
 * NULL if a quote is not closed at the end of a word. */
static char *cut_value(char **rest)
{
    char *value = *rest, *end = value + strcspn(value, BLANKS);

    if (*value == '\'' || *value == '"') {
        end = strchr(value + 1, *value);
        if (end == NULL || (end[1] != '\0' && strchr(BLANKS, end[1]) == NULL))
            return NULL;
        value++;
    }
    *rest = *end == '\0' ? end : end + 1 + strspn(end + 1, BLANKS);
    *end = '\0';
    return value;
}

/* --- options --- */

static bool take_time(const char *value, int64_t least_ms, uint32_t *member)
{
    int64_t ms;

    if (!hf_duration_ms(value, HF_BARE_SECONDS, &ms) || ms < least_ms || ms > VIP_STEP_MAX_MS)
        return false;
    *member = (uint32_t)ms;
    return true;
}

static bool take_timeout(const char *value, struct step *step)
{
    return take_time(value, 1, &step->timeout_ms);
}

static bool take_interval(const char *value, struct step *step)
{
    return take_time(value, INTERVAL_MIN_MS, &step->interval_ms);
}

static bool take_policy(const char *value, struct step *step)
{
    step->releases = strcmp(value, "release") == 0;
    return step->releases || strcmp(value, "continue") == 0;
}

static bool take_user(const char *value, struct step *step)
{
    guard_copy(step->user, sizeof(step->user), value);
    return hook_user_ok(value);
}

static const struct step_option {
    const char *prefix, *expected;
    enum step_kind only; /* STEP_KINDS: both steps have it */
    bool (*take)(const char *value, struct step *step);
} step_options[] = {
    {"user=", "user=USER or user=USER:GROUP", STEP_KINDS, take_user},
    {"timeout=", "timeout=SECONDS, more than 0 and at most 3600", STEP_KINDS, take_timeout},
    {"interval=", "interval=SECONDS from 0.1 to 3600", STEP_ANNOUNCE, take_interval},
    {"on-failure=", "on-failure=continue or on-failure=release", STEP_PREPARE, take_policy},
};

static const struct step_option *option_at(const char *text)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(step_options); i++)
        if (strncmp(text, step_options[i].prefix, strlen(step_options[i].prefix)) == 0)
            return &step_options[i];
    return NULL;
}

static struct hf_error *parse_options(enum step_kind kind, char **rest, struct step *step)
{
    for (const struct step_option *option; (option = option_at(*rest)) != NULL;) {
        char *word = *rest;
        const char *value;

        if (option->only != STEP_KINDS && option->only != kind)
            return hf_error_new(HF_REFUSED, "%s is an option of %s only", option->prefix,
                                step_parameter_name(option->only));
        *rest += strlen(option->prefix);
        value = cut_value(rest);
        if (value == NULL || !option->take(value, step))
            return hf_error_new(HF_REFUSED, "expected %s, found '%.*s'", option->expected,
                                (int)strcspn(word, BLANKS), word);
    }
    return NULL;
}

/* --- agents --- */

/* The name becomes part of a path, which must not leave the directory of agents. */
static bool is_file_name(const char *name)
{
    return name != NULL && name[0] != '\0' && name[0] != '.' && name[strspn(name, NAME_BYTES ".")] == '\0';
}

static struct hf_error *parse_agent(char *rest, struct step *step)
{
    char *type = cut_value(&rest) + strlen(AGENT_PREFIX);

    step->provider = strsep(&type, ":");
    step->type = type;
    if (!is_file_name(step->provider) || !is_file_name(step->type))
        return hf_error_new(HF_REFUSED, "expected an agent as ocf:PROVIDER:TYPE");
    while (*rest != '\0') {
        struct step_parameter parameter = {.name = rest};
        size_t length = strspn(rest, NAME_BYTES);

        if (step->parameter_count == STEP_AGENT_PARAMETERS_MAX)
            return hf_error_new(HF_REFUSED, "an agent can have at most %d parameters",
                                STEP_AGENT_PARAMETERS_MAX);
        if (length == 0 || rest[length] != '=')
            return hf_error_new(HF_REFUSED, "expected NAME=VALUE as the agent's parameter number %u",
                                step->parameter_count + 1);
        rest[length] = '\0';
        rest += length + 1;
        parameter.value = cut_value(&rest);
        if (parameter.value == NULL)
            return hf_error_new(HF_REFUSED, "the value of %s must end with its closing quote",
                                parameter.name);
        step->parameters[step->parameter_count++] = parameter;
    }
    return NULL;
}

/* --- one step --- */

static struct hf_error *parse_text(enum step_kind kind, struct step *step)
{
    char *rest = step->text + strspn(step->text, BLANKS);
    struct hf_error *error = parse_options(kind, &rest, step);

    if (error != NULL)
        return error;
    if (*rest == '\0')
        return hf_error_new(HF_REFUSED, "expected a command, or an agent as ocf:PROVIDER:TYPE");
    if (strncmp(rest, AGENT_PREFIX, strlen(AGENT_PREFIX)) == 0)
        return parse_agent(rest, step);
    step->command = rest;
    return NULL;
}

struct hf_error *step_parse(enum step_kind kind, const char *value, struct step *step)
{
    *step = (struct step){
        .timeout_ms = 1000 * (kind == STEP_PREPARE ? STEP_PREPARE_TIMEOUT_S : STEP_ANNOUNCE_TIMEOUT_S),
        .interval_ms = 1000 * STEP_INTERVAL_S};
    if (strlen(value) > STEP_VALUE_MAX)
        return hf_error_new(HF_REFUSED, "%s: expected at most %d bytes", step_parameter_name(kind),
                            STEP_VALUE_MAX);
    guard_copy(step->text, sizeof(step->text), value);
    return hf_error_wrap(parse_text(kind, step), "%s", step_parameter_name(kind));
}

char *step_program(const struct step *step)
{
    size_t length;

    if (step->command == NULL)
        return hf_asprintf(HF_OCF_ROOT "/resource.d/%s/%s", step->provider, step->type);
    length = strspn(step->command, NAME_BYTES "./");
    if (step->command[0] != '/' || strchr(BLANKS, step->command[length]) == NULL)
        return NULL;
    return hf_strndup(step->command, length);
}

struct hf_error *step_configure(enum step_kind kind, const char *value, struct vip_steps *steps)
{
    struct step step;
    struct hf_error *error = step_parse(kind, value, &step);

    if (error != NULL)
        return error;
    if (kind == STEP_ANNOUNCE) {
        steps->announce_ms = step.timeout_ms;
        return NULL;
    }
    steps->prepare_ms = step.timeout_ms;
    steps->releases = step.releases;
    steps->prepare_hash = (uint16_t)hf_fnv32_text(HF_FNV32_START, value);
    return NULL;
}

/* --- both steps of a VIP --- */

static bool keep_value(char **kept, const char *value)
{
    free(*kept);
    *kept = hf_strdup(value);
    return true;
}

bool step_set_take(struct step_set *set, const char *word)
{
    const char *value = hook_word_value(word, "ip");

    if (value != NULL && *value != '\0')
        return keep_value(&set->addresses, value);
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
        struct step step;

        value = hook_word_value(word, step_parameter_name(kind));
        if (value == NULL)
            continue;
        error = step_parse(kind, value, &step);
        return error == NULL && keep_value(&set->values[kind], value);
    }
    return false;
}

bool step_set_has_any(const struct step_set *set)
{
    return set->values[STEP_PREPARE] != NULL || set->values[STEP_ANNOUNCE] != NULL;
}

void step_set_clear(struct step_set *set)
{
    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
        free(set->values[kind]);
    free(set->addresses);
    *set = (struct step_set){0};
}
