/* plan.c - a plan as text; see plan.h. */
#include "tests/sim/plan.h"

#include <inttypes.h>
#include <string.h>

#include "lib/ini.h"
#include "lib/xml.h"

enum { STORY_MOST = 64 * 1024, NODES_MOST = 7 };

#define FAULT_NAME(kind, name, meaning) name,
#define FAULT_MEANING(kind, name, meaning) meaning,
static const char *const fault_names[] = {FAULT_KINDS(FAULT_NAME) NULL};
static const char *const fault_meanings[] = {FAULT_KINDS(FAULT_MEANING)};
static const char *const rights[] = {"servers", "arranged", "quorum", NULL};
static const char *const protections[] = {"fence", "watchdog", "none", NULL};

struct field {
    const char *name;
    size_t offset;
    const char *const *words; /* NULL: a number, which is left out if it is 0 */
};

static const struct field plan_fields[] = {
    {"seed", offsetof(struct plan, seed), NULL},
    {"nodes", offsetof(struct plan, nodes), NULL},
    {"right", offsetof(struct plan, right), rights},
    {"protection", offsetof(struct plan, protection), protections},
    {"lease", offsetof(struct plan, lease_ms), NULL},
    {"token", offsetof(struct plan, token_ms), NULL},
    {"vip", offsetof(struct plan, load[LOAD_VIP]), NULL},
    {"vip-pair", offsetof(struct plan, load[LOAD_VIP_PAIR]), NULL},
    {"plain", offsetof(struct plan, load[LOAD_PLAIN]), NULL},
    {"leased", offsetof(struct plan, load[LOAD_LEASED]), NULL},
    {"group", offsetof(struct plan, load[LOAD_GROUP]), NULL},
    {"promotable", offsetof(struct plan, load[LOAD_PROMOTABLE]), NULL},
    {"gated", offsetof(struct plan, load[LOAD_GATED]), NULL},
    {"gated-promotable", offsetof(struct plan, load[LOAD_GATED_PROMOTABLE]), NULL},
    {"bans", offsetof(struct plan, load[LOAD_BANS]), NULL},
    {"alert", offsetof(struct plan, load[LOAD_ALERT]), NULL},
    {"steps", offsetof(struct plan, load[LOAD_STEPS]), NULL},
    {"release", offsetof(struct plan, load[LOAD_RELEASE]), NULL},
    {"all-trials", offsetof(struct plan, all_trials), NULL},
    {NULL, 0, NULL},
};

static const struct field fault_fields[] = {
    {"at", offsetof(struct fault, at), NULL},
    {"for", offsetof(struct fault, lasts), NULL},
    {"fault", offsetof(struct fault, kind), fault_names},
    {"on", offsetof(struct fault, on), NULL},
    {"other", offsetof(struct fault, other), NULL},
    {"size", offsetof(struct fault, size), NULL},
    {NULL, 0, NULL},
};

const char *fault_name(enum fault_kind kind)
{
    return fault_names[kind];
}

bool fault_is_of_steps(const struct fault *fault)
{
    return fault->kind >= FAULT_KILL_HOOKD && fault->kind <= FAULT_API_LAG;
}

bool fault_is_active(const struct fault *fault, int64_t now)
{
    return now >= fault->at && now < fault->at + fault->lasts;
}

/* --- printing --- */

static int plan_print_fields(const struct field *fields, const void *object, FILE *to)
{
    int width = 0;

    for (const struct field *field = fields; field->name != NULL; field++) {
        int64_t value;

        memcpy(&value, (const char *)object + field->offset, sizeof(value));
        if (field->words != NULL)
            width += fprintf(to, " %s=%s", field->name, field->words[value]);
        else if (value != 0)
            width += fprintf(to, "%s%s=%" PRId64, width > 0 ? " " : "", field->name, value);
    }
    return width;
}

void plan_print_fault(const struct plan *plan, const struct fault *fault, FILE *to)
{
    enum { COLUMN = 56 };
    struct fault said = *fault;

    if (strchr(fault_meanings[fault->kind], '&') == NULL)
        said.other = 0;
    fprintf(to, "%*s# ", COLUMN - plan_print_fields(fault_fields, &said, to), "");
    for (const char *at = fault_meanings[fault->kind]; *at != '\0'; at++) {
        int64_t machine = *at == '@' ? fault->on : fault->other;

        if (*at == '#')
            fprintf(to, "%" PRId64, fault->size);
        else if (*at != '@' && *at != '&')
            fputc(*at, to);
        else if (machine > plan->nodes)
            fputs("the arbiter", to);
        else
            fprintf(to, "n%" PRId64, machine);
    }
    fputc('\n', to);
}

void plan_print(const struct plan *plan, FILE *to)
{
    plan_print_fields(plan_fields, plan, to);
    fputc('\n', to);
    for (size_t i = 0; i < plan->count; i++)
        plan_print_fault(plan, &plan->faults[i], to);
}

/* --- reading --- */

static bool plan_read_word(const struct field *field, char *word, void *object)
{
    const char *name = strsep(&word, "=");
    int64_t value = 0;

    while (field->name != NULL && strcmp(field->name, name) != 0)
        field++;
    if (field->name == NULL || word == NULL)
        return false;
    while (field->words != NULL && field->words[value] != NULL && strcmp(field->words[value], word) != 0)
        value++;
    if (field->words != NULL ? field->words[value] == NULL : !hf_parse_int64(word, &value))
        return false;
    memcpy((char *)object + field->offset, &value, sizeof(value));
    return true;
}

static struct hf_error *plan_read_line(char *line, struct plan *plan)
{
    bool is_fault = strstr(line, "fault=") != NULL;
    struct fault fault = {.other = 1};
    int64_t machines = plan->nodes | (plan->right == RIGHT_SERVERS);

    for (char *word; (word = strsep(&line, " \t\r")) != NULL;)
        if (*word != '\0' && !(is_fault ? plan_read_word(fault_fields, word, &fault)
                                        : plan_read_word(plan_fields, word, plan)))
            return hf_error_new(HF_USAGE, "%s: expected NAME=VALUE as a failing run prints them", word);
    if (!is_fault)
        return NULL;
    if (fault.on < 1 || fault.on > machines || fault.other < 1 || fault.other > machines ||
        fault.at < PLAN_BEGIN_MS || fault.at + fault.lasts > PLAN_END_MS || plan->count == PLAN_FAULTS_MAX)
        return hf_error_new(HF_USAGE,
                            "expected up to %d faults, on machines 1 to %" PRId64 ", from %d to %d ms",
                            PLAN_FAULTS_MAX, machines, PLAN_BEGIN_MS, PLAN_END_MS);
    plan->faults[plan->count++] = fault;
    return NULL;
}

bool plan_is(const struct plan *plan, const char *words)
{
    HF_CLEANUP(hf_freep) char *line = hf_strdup(words);
    struct plan said = *plan;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = plan_read_line(line, &said);

    return error == NULL && memcmp(&said, plan, offsetof(struct plan, faults)) == 0;
}

struct hf_error *plan_read(const char *path, struct plan *plan)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = hf_ini_read(path, STORY_MOST, &text);
    unsigned number = 0;

    *plan = (struct plan){0};
    for (char *rest = text, *line; error == NULL && (line = strsep(&rest, "\n")) != NULL;)
        error = hf_error_wrap(plan_read_line(strsep(&line, "#"), plan), "%s:%u", path, ++number);
    if (error == NULL && (plan->nodes < 2 || plan->nodes > NODES_MOST))
        error = hf_error_new(HF_USAGE, "%s: expected nodes=2 to nodes=%d", path, NODES_MOST);
    return error;
}
