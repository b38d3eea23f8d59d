/* overview.c - see overview.h. */
#include "status/render/overview.h"

#include <string.h>

#include "status/render/brief.h"

enum { PROBLEMS_MAX = 5, EFFECTS_MAX = 3, NOTES_MAX = 3, RESOURCES_MIN = 5, NAME_WIDTH = 28 };
enum { OTHER_ROWS = 6 /* the nodes, the last line, blank lines and the next prompt */ };

#define GREEN "\033[32m"
#define YELLOW "\033[33m"
#define RED "\033[1;31m"

struct screen {
    struct hf_writer *writer;
    const struct status_report *report;
    bool colour;
    int rows; /* that are left */
};

static void screen_line(struct screen *screen, const char *colour, const char *head, const char *text)
{
    hf_write_coloured(screen->writer, screen->colour ? colour : NULL, head);
    hf_write_line(screen->writer, "%s", text);
    screen->rows--;
}

static void screen_more(struct screen *screen, size_t count, const char *what, const char *command)
{
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("... and %zu more %s; see 'holdfast %s'", count, what, command);

    screen_line(screen, NULL, "  ", text);
}

/* --- findings --- */

static bool is_problem(const struct finding *finding)
{
    return finding->severity != SEVERITY_INFO;
}

static void write_problem(struct screen *screen, const struct finding *root)
{
    const struct findings *findings = &screen->report->findings;
    const char *remedy = findings_hint(findings, root);
    size_t effects = 0;

    screen_line(screen, RED, "  ! ", root->message);
    for (const struct finding *each = findings->item; each < findings->item + findings->count; each++) {
        HF_CLEANUP(hf_freep) char *effect = NULL;

        if (each == root || !is_problem(each) || findings_root(findings, each) != root)
            continue;
        remedy = remedy != NULL ? remedy : findings_hint(findings, each);
        effect =
            hf_strndup(each->message, each->effect_length > 0 ? each->effect_length : strlen(each->message));
        if (effects++ < EFFECTS_MAX)
            screen_line(screen, NULL, "      so ", effect);
    }
    if (effects > EFFECTS_MAX)
        screen_more(screen, effects - EFFECTS_MAX, "effects", "cluster health");
    if (remedy != NULL)
        screen_line(screen, NULL, "    hint: ", remedy);
}

/* A permanent property of the design is left to `check', and a failure to the problem that quotes it. */
static bool is_note(const struct findings *findings, const struct finding *finding)
{
    return !is_problem(finding) && !finding->fails_check && findings_root(findings, finding) == finding &&
           (finding->code != FINDING_OPERATION_FAILED ||
            findings_find(findings, FINDING_RESOURCE_BARRED, finding->subject, finding->node) == NULL);
}

static void write_findings(struct screen *screen)
{
    const struct findings *findings = &screen->report->findings;
    size_t problems = 0, notes = 0;

    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *each = &findings->item[i];

        if (is_problem(each) &&
            (problems >= PROBLEMS_MAX ? each->cause == FINDING_NONE
                                      : findings_root(findings, each) == each) &&
            problems++ < PROBLEMS_MAX)
            write_problem(screen, each);
    }
    if (problems > PROBLEMS_MAX)
        screen_more(screen, problems - PROBLEMS_MAX, "problems", "cluster health");
    for (size_t i = 0; i < findings->count; i++)
        if (is_note(findings, &findings->item[i]) && notes++ < NOTES_MAX)
            screen_line(screen, YELLOW, "  - ", findings->item[i].message);
    if (notes > NOTES_MAX)
        screen_more(screen, notes - NOTES_MAX, "notes", "cluster health");
}

/* --- what runs where --- */

static void write_nodes(struct screen *screen)
{
    const struct status_model *model = screen->report->model;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    for (int i = 0; i < model->n_nodes; i++) {
        const struct status_node *node = &model->nodes[i];

        hf_buf_printf(&text, "%s%s", i > 0 ? ", " : "", node->name);
        if (!node->online || node->unclean || node->standby || node->maintenance || node->pending)
            hf_buf_printf(&text, " (%s)", node->state);
        else if (node->has_left)
            hf_buf_puts(&text, " (not monitored)");
    }
    screen_line(screen, NULL, "Nodes: ", hf_buf_text(&text));
}

/* A VIP is known by its address.  The caller frees the result. */
static char *name_of(const struct status_report *report, const char *id)
{
    for (int i = 0; i < report->n_services; i++) {
        const struct status_vip *vip = strcmp(report->services[i].id, id) == 0
                                           ? status_vips_find(&report->vips, report->services[i].primitive)
                                           : NULL;

        if (vip != NULL && strcmp(vip->name, vip->id) != 0)
            return hf_asprintf("%s (%s)", vip->id, vip->name);
    }
    return hf_strdup(id);
}

/* Fills `shown' with the resources that need attention, and then with the others.  Returns how many there are
 * in all. */
static size_t choose_resources(const struct brief *brief, size_t room, bool *shown)
{
    size_t count = 0;

    for (int good = 0; good <= 1; good++)
        for (size_t i = 0; i < brief->count; i++)
            if (brief->item[i].kind == BRIEF_RESOURCE && (brief->item[i].level == BRIEF_GOOD) == good)
                shown[i] = count++ < room;
    return count;
}

static void write_resources(struct screen *screen, const struct brief *brief, size_t room)
{
    static const char *const colours[] = {[BRIEF_GOOD] = GREEN, [BRIEF_NOTE] = YELLOW, [BRIEF_BAD] = RED};
    HF_CLEANUP(hf_freep) bool *shown = hf_calloc(brief->count + 1, sizeof(*shown));
    size_t count = choose_resources(brief, room, shown), width = 0;

    for (size_t i = 0; i < brief->count; i++) {
        HF_CLEANUP(hf_freep) char *name = shown[i] ? name_of(screen->report, brief->item[i].name) : NULL;

        if (name != NULL && strlen(name) > width && strlen(name) <= NAME_WIDTH)
            width = strlen(name);
    }
    screen_line(screen, NULL, "Resources:", count == 0 ? " none" : "");
    for (size_t i = 0; i < brief->count; i++) {
        HF_CLEANUP(hf_freep) char *name = shown[i] ? name_of(screen->report, brief->item[i].name) : NULL;
        HF_CLEANUP(hf_freep) char *head = name != NULL ? hf_asprintf("  %-*s  ", (int)width, name) : NULL;

        if (head != NULL)
            screen_line(screen, colours[brief->item[i].level], head, brief->item[i].says);
    }
    if (count > room)
        screen_more(screen, count - room, "resources", "status all");
}

void overview_write(struct hf_writer *writer, const struct status_report *report, int rows, bool colour)
{
    static const char *const colours[] = {
        [VERDICT_HEALTHY] = GREEN, [VERDICT_DEGRADED] = YELLOW, [VERDICT_DOWN] = RED};
    struct screen screen = {writer, report, colour, rows - OTHER_ROWS};
    HF_CLEANUP(brief_free) struct brief brief = brief_of(report);
    HF_CLEANUP(hf_freep)
    char *verdict =
        hf_asprintf("%s%s is %s.", report->cluster != NULL ? "Cluster " : "The cluster",
                    report->cluster != NULL ? report->cluster : "", verdict_name(report->verdict));

    screen_line(&screen, colours[report->verdict], verdict, "");
    write_findings(&screen);
    hf_write_line(writer, "%s", "");
    write_nodes(&screen);
    write_resources(&screen, &brief, screen.rows > RESOURCES_MIN ? (size_t)screen.rows : RESOURCES_MIN);
    hf_write_line(writer, "\n'holdfast status all' also shows protection, failover times, VRRP and locks.");
}
