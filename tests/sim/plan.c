/* plan.c - a plan as text; see plan.h. */
#include "tests/sim/plan.h"

#include <inttypes.h>
#include <string.h>

#include "lib/ini.h"
#include "lib/xml.h"
#include "tests/sim/excuses.h"

enum { STORY_MOST = 64 * 1024, NODES_MOST = 7 };

#define FAULT_NAME(kind, name, meaning) name,
#define FAULT_MEANING(kind, name, meaning) meaning,
static const char *const fault_names[] = {FAULT_KINDS(FAULT_NAME) NULL};
static const char *const fault_meanings[] = {FAULT_KINDS(FAULT_MEANING)};
static const char *const rights[] = {"servers", "arranged", "quorum", NULL};
static const char *const protections[] = {"fence", "watchdog", "none", NULL};
const char *const plan_policies[] = {"stop", "freeze", "demote", NULL};
const char *const plan_on_fails[] = {"restart", "block",  "stop",   "standby",
                                     "fence",   "ignore", "demote", NULL};
static const char *const resources[LOADS + 1] = {
    "vip",  "vip-pair", "plain", "leased",  "group", "promotable", "gated", "gated-promotable",
    "bans", "alert",    "steps", "release", "app",   "solo",       "copies"};

struct field {
    const char *name;
    size_t offset;
    const char *const *words; /* NULL: a number */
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
    {"app", offsetof(struct plan, load[LOAD_APP]), NULL},
    {"solo", offsetof(struct plan, load[LOAD_SOLO]), NULL},
    {"copies", offsetof(struct plan, load[LOAD_COPIES]), NULL},
    {"watchdog-fencing", offsetof(struct plan, setting[SETTING_WATCHDOG_FENCING]), NULL},
    {"no-watchdog", offsetof(struct plan, setting[SETTING_NO_WATCHDOG]), NULL},
    {"slow-watchdog", offsetof(struct plan, setting[SETTING_SLOW_WATCHDOG]), NULL},
    {"drain", offsetof(struct plan, setting[SETTING_DRAIN]), NULL},
    {"no-quorum-policy", offsetof(struct plan, setting[SETTING_POLICY]), plan_policies},
    {"on-fail", offsetof(struct plan, setting[SETTING_ON_FAIL]), plan_on_fails},
    {"on-start-fail", offsetof(struct plan, setting[SETTING_ON_START_FAIL]), plan_on_fails},
    {"stop-blocks", offsetof(struct plan, setting[SETTING_STOP_BLOCKS]), NULL},
    {"timeout", offsetof(struct plan, setting[SETTING_TIMEOUT]), NULL},
    {"start-timeout", offsetof(struct plan, setting[SETTING_START_TIMEOUT]), NULL},
    {"stop-timeout", offsetof(struct plan, setting[SETTING_STOP_TIMEOUT]), NULL},
    {"probe-timeout", offsetof(struct plan, setting[SETTING_PROBE_TIMEOUT]), NULL},
    {"app-timeout", offsetof(struct plan, setting[SETTING_APP_TIMEOUT]), NULL},
    {"colocated", offsetof(struct plan, setting[SETTING_COLOCATED]), NULL},
    {"notify", offsetof(struct plan, setting[SETTING_NOTIFY]), NULL},
    {"migrate", offsetof(struct plan, setting[SETTING_MIGRATE]), NULL},
    {"reload", offsetof(struct plan, setting[SETTING_RELOAD]), NULL},
    {"all-trials", offsetof(struct plan, all_trials), NULL},
    {"unexcused", offsetof(struct plan, unexcused), excuse_names},
    {NULL, 0, NULL},
};

static const struct field fault_fields[] = {
    {"at", offsetof(struct fault, at), NULL},
    {"for", offsetof(struct fault, lasts), NULL},
    {"fault", offsetof(struct fault, kind), fault_names},
    {"on", offsetof(struct fault, on), NULL},
    {"other", offsetof(struct fault, other), NULL},
    {"size", offsetof(struct fault, size), NULL},
    {"resource", offsetof(struct fault, resource), resources},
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

bool fault_is_edit(const struct fault *fault)
{
    return fault->kind >= FAULT_MAINTENANCE_MODE;
}

bool fault_has_resource(const struct fault *fault)
{
    return fault->kind >= FAULT_UNMANAGE;
}

bool fault_is_active(const struct fault *fault, int64_t now)
{
    return now >= fault->at && now < fault->at + fault->lasts;
}

int64_t plan_timeout_ms(const struct plan *plan, enum plan_setting setting)
{
    if (setting == SETTING_APP_TIMEOUT && plan->setting[setting] == 0)
        setting = SETTING_STOP_TIMEOUT;
    if (plan->setting[setting] == 0)
        setting = SETTING_TIMEOUT;
    return plan->setting[setting] != 0 ? plan->setting[setting] : PLAN_TIMEOUT_MS;
}

bool plan_has_fencing(const struct plan *plan)
{
    return plan->protection == PROTECTION_FENCE ||
           (plan->protection == PROTECTION_WATCHDOG && plan->setting[SETTING_WATCHDOG_FENCING] != 0);
}

bool plan_has_watchdog(const struct plan *plan)
{
    return plan->protection == PROTECTION_WATCHDOG ||
           (plan->protection == PROTECTION_FENCE && plan->setting[SETTING_WATCHDOG_FENCING] != 0);
}

/* --- printing --- */

/* Other fields are left out if they are 0. */
static bool plan_always_prints(const struct field *field)
{
    return field->words == rights || field->words == protections || field->words == fault_names;
}

static int plan_print_fields(const struct field *fields, const void *object, FILE *to)
{
    int width = 0;

    for (const struct field *field = fields; field->name != NULL; field++) {
        int64_t value;

        memcpy(&value, (const char *)object + field->offset, sizeof(value));
        if (value == 0 && !plan_always_prints(field))
            continue;
        if (field->words != NULL)
            width += fprintf(to, " %s=%s", field->name, field->words[value]);
        else
            width += fprintf(to, "%s%s=%" PRId64, width > 0 ? " " : "", field->name, value);
    }
    return width;
}

static void plan_print_machines(const struct plan *plan, int64_t set, FILE *to)
{
    for (int64_t machine = 1; set != 0; machine++, set /= 2) {
        if (set % 2 == 0)
            continue;
        if (machine > plan->nodes)
            fputs("the arbiter", to);
        else
            fprintf(to, "n%" PRId64, machine);
        fputs(set == 1 ? "" : ", ", to);
    }
}

void plan_print_fault(const struct plan *plan, const struct fault *fault, FILE *to)
{
    enum { COLUMN = 56 };
    struct fault said = *fault;
    int width;

    if (strchr(fault_meanings[fault->kind], '&') == NULL)
        said.other = 0;
    width = plan_print_fields(fault_fields, &said, to);
    fprintf(to, "%*s# ", width < COLUMN ? COLUMN - width : 1, "");
    for (const char *at = fault_meanings[fault->kind]; *at != '\0'; at++) {
        if (*at == '#')
            fprintf(to, "%" PRId64, fault->size);
        else if (*at == '*')
            fputs(resources[fault->resource], to);
        else if (*at == '$')
            plan_print_machines(plan, fault->size, to);
        else if (*at == '@' || *at == '&')
            plan_print_machines(plan, INT64_C(1) << ((*at == '@' ? fault->on : fault->other) - 1), to);
        else
            fputc(*at, to);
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
    if (fault_has_resource(&fault) != (fault.resource != LOAD_VIP))
        return hf_error_new(HF_USAGE, "fault=%s: expected %s", fault_name(fault.kind),
                            fault.resource == LOAD_VIP ? "a resource other than a VIP" : "no resource");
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
