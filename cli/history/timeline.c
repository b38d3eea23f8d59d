/* timeline.c - see timeline.h. */
#include "cli/history/timeline.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/config/resources.h"
#include "lib/xml.h"

enum { REST_MS = 60000, PLACES = 4 };

/* --- reading --- */

/* generation, admin_epoch, epoch, num_updates */
struct place {
    uint64_t at[PLACES];
};

struct line {
    struct place place;
    int64_t ms;
    size_t teller;
    char *text;
};

struct lines {
    struct line *line;
    size_t count, capacity;
};

static int place_compare(const struct place *one, const struct place *other)
{
    for (int i = 0; i < PLACES; i++)
        if (one->at[i] != other->at[i])
            return one->at[i] < other->at[i] ? -1 : 1;
    return 0;
}

/* Consumes a number and the following space. */
static bool take_number(const char **text, uint64_t *number)
{
    char *end;

    *number = strtoull(*text, &end, 10);
    if (end == *text || *end != ' ')
        return false;
    *text = end + 1;
    return true;
}

static void read_line(struct lines *lines, size_t teller, const char *text, size_t length)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strndup(text, length);
    struct line line = {.teller = teller};
    const char *rest = copy;
    uint64_t ms, priority;

    for (int i = 0; i < PLACES; i++)
        if (!take_number(&rest, &line.place.at[i]))
            return;
    if (!take_number(&rest, &ms) || !take_number(&rest, &priority) || *rest == '\0')
        return;
    line.ms = (int64_t)ms;
    line.text = hf_strdup(rest);
    hf_grow(&lines->line, &lines->capacity, lines->count + 1, sizeof(*lines->line));
    lines->line[lines->count++] = line;
}

static void read_chronicle(struct lines *lines, size_t teller, const char *text)
{
    while (text != NULL && *text != '\0') {
        size_t length = strcspn(text, "\n");

        read_line(lines, teller, text, length);
        text += length + (text[length] == '\n');
    }
}

/* Merges the nodes' lines in cluster order. The lines of each node keep their own order. */
static struct lines merge(const struct story_input *input)
{
    struct lines *of = hf_calloc(input->count + 1, sizeof(*of)), all = {0};
    size_t *next = hf_calloc(input->count + 1, sizeof(*next));

    for (size_t i = 0; i < input->count; i++)
        read_chronicle(&of[i], i, input->teller[i].chronicle);
    for (;;) {
        const struct line *best = NULL;

        for (size_t i = 0; i < input->count; i++)
            if (next[i] < of[i].count &&
                (best == NULL || place_compare(&of[i].line[next[i]].place, &best->place) < 0))
                best = &of[i].line[next[i]];
        if (best == NULL)
            break;
        hf_grow(&all.line, &all.capacity, all.count + 1, sizeof(*all.line));
        all.line[all.count++] = *best;
        next[best->teller]++;
    }
    for (size_t i = 0; i < input->count; i++)
        free(of[i].line);
    free(of);
    free(next);
    return all;
}

/* --- output --- */

/* An outage of a resource, timed by the clock of the node that observed it. */
struct outage {
    char *resource;
    size_t teller;
    int64_t since, start; /* start is when that node ordered a start elsewhere, or 0 */
};

struct told {
    int64_t last; /* time of the node's previous line in ms, or 0 */
    size_t chapter;
    int64_t loss; /* time in ms when it saw a member leave in this chapter, or 0 */
};

struct story {
    struct hf_writer *writer;
    const struct story_input *input;
    struct told *told; /* indexed by teller */
    size_t chapter;
    struct outage *outage;
    size_t n_outages, outages_capacity;
    char *last; /* the last event printed, to skip other nodes' duplicates */
    bool heading;
    uint64_t revision; /* the last revision printed */
};

static void put(struct story *story, int64_t ms, const char *node, const char *text)
{
    time_t seconds = (time_t)(ms / 1000);
    char when[64] = "?";
    struct tm parts;

    if (localtime_r(&seconds, &parts) != NULL)
        strftime(when, sizeof(when), story->heading ? "%F %T" : "%T", &parts);
    hf_write_object(story->writer, NULL);
    hf_write_int(story->writer, "chapter", NULL, (int64_t)story->chapter);
    hf_write_int(story->writer, "time-ms", NULL, ms);
    hf_write_string(story->writer, "node", NULL, node);
    hf_write_string(story->writer, "text", NULL, text);
    hf_write_end(story->writer);
    if (story->heading)
        hf_write_line(story->writer, story->chapter > 1 ? "\n%s  %s%s%s" : "%s  %s%s%s", when,
                      node != NULL ? node : "", node != NULL ? ": " : "", text);
    else
        hf_write_line(story->writer, "  %s  %-10s %s", when, node != NULL ? node : "", text);
    story->heading = false;
}

static void begin_if_rested(struct story *story, const struct line *line)
{
    struct told *told = &story->told[line->teller];

    if (story->chapter == 0 || (told->chapter == story->chapter && line->ms - told->last > REST_MS)) {
        story->chapter++;
        story->heading = true;
        free(story->last);
        story->last = NULL;
    }
    if (told->chapter != story->chapter)
        told->loss = 0;
    told->chapter = story->chapter;
    told->last = line->ms;
}

/* Prints who changed what, before the first line that was logged under the new configuration. */
static void tell_changes(struct story *story, const struct line *line)
{
    const xmlNode *best;

    do {
        uint64_t lowest = line->place.at[2] + 1;

        best = NULL;
        HF_XML_EACH (revision, story->input->revisions, "revision") {
            int64_t number = 0;

            if (hf_parse_int64(hf_xml_get(revision, "number"), &number) &&
                (uint64_t)number > story->revision && (uint64_t)number < lowest) {
                lowest = (uint64_t)number;
                best = revision;
            }
        }
        if (best != NULL) {
            int64_t seconds = 0;
            HF_CLEANUP(hf_freep)
            char *text = hf_asprintf("%s changed the configuration: %s", hf_xml_get_or(best, "user", "?"),
                                     hf_xml_get_or(best, "origin", "?"));

            hf_parse_int64(hf_xml_get(best, "time"), &seconds);
            put(story, seconds * 1000, NULL, text);
            story->revision = lowest;
        }
    } while (best != NULL);
}

/* --- outage durations --- */

static struct outage *find_outage(struct story *story, const char *resource, size_t teller)
{
    for (size_t i = 0; i < story->n_outages; i++)
        if (story->outage[i].teller == teller && strcmp(story->outage[i].resource, resource) == 0)
            return &story->outage[i];
    return NULL;
}

/* Whether the task starts or ends an outage. For a clone only promotion and demotion do, because other
 * instances keep running. */
static bool is_service(const struct story *story, const char *resource, const char *task)
{
    const xmlNode *element = story->input->cib == NULL ? NULL : resource_in(story->input->cib, resource);
    bool promotable = element != NULL && resource_promotable(element) != NULL,
         promotion = strcmp(task, "promote") == 0 || strcmp(task, "demote") == 0;

    for (const xmlNode *above = element; above != NULL; above = above->parent)
        if (hf_xml_is(above, "clone") && !promotable)
            return false;
    return promotable == promotion;
}

static void note_task(struct story *story, const struct line *line, const char *resource, const char *task)
{
    struct outage *outage = find_outage(story, resource, line->teller);
    bool ends = strcmp(task, "stop") == 0 || strcmp(task, "demote") == 0,
         begins = strcmp(task, "start") == 0 || strcmp(task, "promote") == 0;

    if ((!ends && !begins) || !is_service(story, resource, task))
        return;
    if (outage == NULL) {
        if (begins && story->told[line->teller].loss == 0)
            return; /* a first start, not a recovery */
        hf_grow(&story->outage, &story->outages_capacity, story->n_outages + 1, sizeof(*story->outage));
        outage = &story->outage[story->n_outages++];
        *outage = (struct outage){.resource = hf_strdup(resource), .teller = line->teller, .since = line->ms};
        if (begins)
            outage->since = story->told[line->teller].loss;
    }
    if (begins)
        outage->start = line->ms;
}

static void tell_outage(struct story *story, const struct line *line, const char *resource, int64_t took)
{
    int64_t away = -1;

    for (size_t i = 0; i < story->n_outages;) {
        struct outage *outage = &story->outage[i];

        if (strcmp(outage->resource, resource) != 0) {
            i++;
            continue;
        }
        if (outage->start != 0)
            away = outage->start - outage->since + took;
        free(outage->resource);
        *outage = story->outage[--story->n_outages];
    }
    if (away >= 0) {
        HF_CLEANUP(hf_freep)
        char *text = hf_asprintf("%s gave no service for %" PRId64 ".%01d s", resource, away / 1000,
                                 (int)(away % 1000 / 100));

        put(story, line->ms, story->input->teller[line->teller].node, text);
    }
}

/* --- the lines of the log --- */

/* Recognizes a coordinator's order, such as "web_start_0 on n1". Only its result is printed. */
static bool is_order(struct story *story, const struct line *line)
{
    const char *on = strstr(line->text, " on ");
    HF_CLEANUP(hf_freep) char *key = on == NULL ? NULL : hf_strndup(line->text, (size_t)(on - line->text));
    char *interval = key == NULL ? NULL : strrchr(key, '_'), *task;

    if (interval == NULL || interval[1] == '\0' || interval[1 + strspn(interval + 1, "0123456789")] != '\0' ||
        strchr(key, ' ') != NULL)
        return false;
    *interval = '\0';
    task = strrchr(key, '_');
    if (task == NULL)
        return false;
    *task++ = '\0';
    note_task(story, line, key, task);
    return true;
}

/* "start of web: done, exit code 0 (ok), 28 ms" */
static bool is_result(struct story *story, const struct line *line)
{
    static const char exit_code[] = ", exit code ";
    char task[32], resource[256], status[32];
    const char *last = strrchr(line->text, ','), *code = strstr(line->text, exit_code);
    int64_t took = last != NULL ? strtoll(last + 1, NULL, 10) : 0;
    long rc;
    bool good;

    if (code == NULL || sscanf(line->text, "%31s of %255[^:]: %31[^,]", task, resource, status) != 3)
        return false;
    rc = strtol(code + strlen(exit_code), NULL, 10);
    good = strcmp(status, "done") == 0 && rc == 0;
    if (strcmp(task, "monitor") == 0 && strcmp(status, "done") == 0 && (rc == 0 || rc == 7 || rc == 8))
        return true; /* usually a probe; a failure appears as the reason for the next transition */
    put(story, line->ms, story->input->teller[line->teller].node, line->text);
    if (good && (strcmp(task, "start") == 0 || strcmp(task, "promote") == 0) &&
        is_service(story, resource, task))
        tell_outage(story, line, resource, took);
    return true;
}

static bool is_routine(const char *text)
{
    static const char *const parts[] = {" is in sync",
                                        ": 0 actions",
                                        ": 0 of 0 actions",
                                        "configuration: ",
                                        "the agent runner is there",
                                        "looking again at",
                                        " is marked as lost"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        if (strstr(text, parts[i]) != NULL)
            return true;
    return false;
}

static void tell(struct story *story, const struct line *line)
{
    begin_if_rested(story, line);
    tell_changes(story, line);
    if (strstr(line->text, " left: ") != NULL && story->told[line->teller].loss == 0)
        story->told[line->teller].loss = line->ms;
    if (is_routine(line->text) || is_order(story, line) || is_result(story, line) ||
        (story->last != NULL && strcmp(story->last, line->text) == 0))
        return;
    put(story, line->ms, story->input->teller[line->teller].node, line->text);
    free(story->last);
    story->last = hf_strdup(line->text);
}

/* Returns the last revision before the period. Only later ones are printed. */
static uint64_t first_revision(const struct story_input *input)
{
    uint64_t before = 0;

    HF_XML_EACH (revision, input->revisions, "revision") {
        int64_t number = 0, seconds = 0;

        hf_parse_int64(hf_xml_get(revision, "number"), &number);
        hf_parse_int64(hf_xml_get(revision, "time"), &seconds);
        if (seconds < input->since && (uint64_t)number > before)
            before = (uint64_t)number;
    }
    return before;
}

void story_write(struct hf_writer *writer, const struct story_input *input)
{
    struct lines all = merge(input);
    struct story story = {.writer = writer, .input = input, .revision = first_revision(input)};

    story.told = hf_calloc(input->count + 1, sizeof(*story.told));
    hf_write_list(writer, "story");
    for (size_t i = 0; i < all.count; i++)
        if (all.line[i].ms >= input->since * 1000 &&
            (input->until == 0 || all.line[i].ms <= input->until * 1000))
            tell(&story, &all.line[i]);
    hf_write_end(writer);
    for (size_t i = 0; i < all.count; i++)
        free(all.line[i].text);
    for (size_t i = 0; i < story.n_outages; i++)
        free(story.outage[i].resource);
    free(all.line);
    free(story.told);
    free(story.outage);
    free(story.last);
}
