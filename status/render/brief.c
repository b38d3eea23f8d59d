/* brief.c - see brief.h. */
#include "status/render/brief.h"

#include <string.h>

#include "status/render/status.h"
#include "cli/config/until.h"
#include "status/render/vips.h"
#include "daemon/sched/sched.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "lib/xml.h"
#include "lib/zone.h"

enum { NAME_WIDTH = 28 }; /* a longer name shifts its description to the right */

static struct brief_item *add(struct brief *brief, enum brief_kind kind, enum brief_level level,
                              const char *name, char *says)
{
    struct brief_item *item;

    hf_grow(&brief->item, &brief->capacity, brief->count + 1, sizeof(*brief->item));
    item = &brief->item[brief->count++];
    *item = (struct brief_item){.kind = kind, .level = level, .name = hf_strdup(name)};
    item->says =
        hf_utf8_clean(hf_secret_masked(says), HF_CHARS_LINE); /* --watch also prints it without a writer */
    free(says);
    if (level == BRIEF_BAD)
        brief->well = false;
    return item;
}

/* --- nodes --- */

static int count_online(const struct status_model *model)
{
    int online = 0;

    for (int i = 0; i < model->n_nodes; i++)
        online += model->nodes[i].online && !model->nodes[i].unclean;
    return online;
}

/* Describes the end time, user and reason of a node's standby or maintenance, as far as they are known. */
static char *node_words(const xmlDoc *cib, const struct status_node *node, int64_t now)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");
    char *words = NULL;

    HF_XML_EACH (each, hf_xml_child(configuration, "nodes"), "node")
        if (words == NULL && strcmp(hf_xml_get_or(each, "uname", ""), node->name) == 0)
            words = until_words(cib, each, node->maintenance ? "maintenance" : "standby", now);
    return words;
}

static void add_nodes(struct brief *brief, const xmlDoc *cib, const struct status_model *model, int64_t now)
{
    for (int i = 0; i < model->n_nodes; i++) {
        const struct status_node *node = &model->nodes[i];
        bool up = node->online && !node->unclean;

        HF_CLEANUP(hf_freep) char *words = node_words(cib, node, now);

        if (!up || strcmp(node->state, "online") != 0)
            add(brief, BRIEF_NODE, up ? BRIEF_NOTE : BRIEF_BAD, node->name,
                hf_asprintf("%s%s%s", node->state, words != NULL ? " " : "", words != NULL ? words : ""));
    }
}

/* --- resources --- */

struct places {
    struct hf_buf promoted, other;
    const char *pending;
    bool failed;
};

static void add_place(struct hf_buf *list, const char *node)
{
    size_t length = strlen(node);

    for (const char *at = hf_buf_text(list); *at != '\0'; at += strspn(at, " ")) {
        if (strncmp(at, node, length) == 0 && (at[length] == ' ' || at[length] == '\0'))
            return;
        at += strcspn(at, " ");
    }
    hf_buf_printf(list, "%s%s", list->length > 0 ? " " : "", node);
}

static void find_places(const struct status_resource *resource, struct places *places)
{
    if (places->pending == NULL)
        places->pending = resource->pending;
    places->failed = places->failed || resource->failed || resource->blocked;
    for (int i = 0; i < resource->n_nodes && resource->n_children == 0; i++)
        add_place(resource->role == STATUS_PROMOTED ? &places->promoted : &places->other, resource->nodes[i]);
    for (int i = 0; i < resource->n_children; i++)
        find_places(&resource->children[i], places);
}

static void add_resource(struct brief *brief, const struct status_resource *resource)
{
    struct places places = {0};
    struct hf_buf says = {0};
    bool runs;

    find_places(resource, &places);
    runs = places.promoted.length + places.other.length > 0;
    if (places.promoted.length > 0)
        hf_buf_printf(&says, "promoted on %s%s", hf_buf_text(&places.promoted),
                      places.other.length > 0 ? ", ready on " : "");
    if (places.promoted.length == 0 && resource->promotable && runs)
        hf_buf_puts(&says, "promoted nowhere, ready on ");
    hf_buf_puts(&says, runs ? hf_buf_text(&places.other) : "stopped");
    if (places.failed)
        hf_buf_puts(&says, ", FAILED");
    if (resource->maintenance)
        hf_buf_puts(&says, ", in maintenance");
    else if (!resource->managed)
        hf_buf_puts(&says, ", unmanaged");
    if (places.pending != NULL)
        hf_buf_printf(&says, " (%s)", places.pending);
    add(brief, BRIEF_RESOURCE,
        places.failed                                                            ? BRIEF_BAD
        : runs && resource->managed && !resource->maintenance && !places.pending ? BRIEF_GOOD
                                                                                 : BRIEF_NOTE,
        resource->id, hf_buf_take(&says));
    hf_buf_free(&places.promoted);
    hf_buf_free(&places.other);
}

/* --- problems --- */

static void add_machine(void *context, const char *node, const char *text)
{
    add(context, BRIEF_TROUBLE, BRIEF_BAD, node, hf_strdup(text));
}

static void add_vip_fault(void *context, const char *id, const char *text, bool serious)
{
    add(context, BRIEF_TROUBLE, serious ? BRIEF_BAD : BRIEF_NOTE, id, hf_strdup(text));
}

static void add_why(struct brief *brief, struct sched_output *output)
{
    int count = 0;
    struct sched_trouble *troubles = sched_troubles(output, &count);

    for (int i = 0; i < count; i++) {
        const struct sched_reason *reason = &troubles[i].reason;
        bool stopped = strcmp(troubles[i].what, "stopped") == 0,
             chosen = reason->rank == SCHED_RANK_WANTED || !stopped;

        add(brief, BRIEF_TROUBLE, chosen ? BRIEF_NOTE : BRIEF_BAD, troubles[i].resource,
            hf_asprintf("%s: %s%s%s%s%s", troubles[i].what, reason->node != NULL ? reason->node : "",
                        reason->node != NULL ? ": " : "",
                        reason->cause != NULL ? reason->cause : "the scheduler has no reason",
                        reason->remedy != NULL ? "; change it: " : "",
                        reason->remedy != NULL ? reason->remedy : ""));
    }
    free(troubles);
}

static void add_failures(struct brief *brief, const struct status_model *model)
{
    for (int i = 0; i < model->n_failures; i++) {
        const struct status_failure *failure = &model->failures[i];
        const char *why = failure->exit_reason != NULL && *failure->exit_reason != '\0' ? failure->exit_reason
                                                                                        : failure->rc_text;

        add(brief, BRIEF_TROUBLE, BRIEF_NOTE, failure->resource,
            hf_asprintf("%s failed on %s: %s; forget it: holdfast resource cleanup %s", failure->operation,
                        failure->node, why, failure->resource));
    }
}

/* --- reading the status --- */

struct hf_error *brief_read(const xmlDoc *cib, int64_t now, const char *locks, struct brief *brief)
{
    struct sched_input input = {.now = now, .utc_offset = hf_utc_offset(now), .show_scores = true};
    struct sched_output *output;
    const struct status_model *model;
    struct hf_error *error = sched_run(cib, &input, &output);

    *brief = (struct brief){.well = true};
    if (error != NULL)
        return error;
    model = sched_status(output);
    if (!model->have_quorum)
        add(brief, BRIEF_TROUBLE, BRIEF_BAD, "",
            hf_strdup("no quorum: this part of the cluster may not decide"));
    if (locks != NULL)
        add(brief, BRIEF_TROUBLE, BRIEF_BAD, "", hf_strdup(locks));
    if (model->maintenance_mode)
        add(brief, BRIEF_TROUBLE, BRIEF_NOTE, "",
            hf_strdup("the cluster is in maintenance: nothing is started, stopped or recovered"));
    add_nodes(brief, cib, model, now);
    status_each_trouble(cib, add_machine, brief);
    vip_status_each_fault(cib, add_vip_fault, brief);
    add_why(brief, output);
    add_failures(brief, model);
    for (int i = 0; i < model->n_resources; i++)
        if (!model->resources[i].implicit)
            add_resource(brief, &model->resources[i]);
    brief->summary =
        hf_asprintf("%s: %s, coordinator %s, %d of %d nodes online", brief->well ? "Well" : "TROUBLE",
                    model->have_quorum ? "quorum" : "NO quorum", model->dc != NULL ? model->dc : "none",
                    count_online(model), model->n_nodes);
    sched_output_free(output);
    return NULL;
}

void brief_free(struct brief *brief)
{
    for (size_t i = 0; i < brief->count; i++) {
        free(brief->item[i].name);
        free(brief->item[i].says);
    }
    free(brief->item);
    free(brief->summary);
    *brief = (struct brief){0};
}

/* --- writing --- */

static const char *colour_of(enum brief_level level)
{
    static const char *const colours[] = {"\033[32m", "\033[33m", "\033[1;31m"};

    return colours[level];
}

static int name_width(const struct brief *brief)
{
    size_t width = 0;

    for (size_t i = 0; i < brief->count; i++) {
        size_t length = strlen(brief->item[i].name);

        if (length > width && length <= NAME_WIDTH)
            width = length;
    }
    return (int)width;
}

/* Whether a problem item already explains why this resource is stopped. */
static bool is_told(const struct brief *brief, const struct brief_item *item)
{
    if (item->kind != BRIEF_RESOURCE || strcmp(item->says, "stopped") != 0)
        return false;
    for (size_t i = 0; i < brief->count; i++)
        if (brief->item[i].kind == BRIEF_TROUBLE && strcmp(brief->item[i].name, item->name) == 0)
            return true;
    return false;
}

void brief_write(struct hf_writer *writer, const struct brief *brief, bool colour)
{
    static const char *const levels[] = {"good", "note", "bad"},
                             *const kinds[] = {"trouble", "node", "resource"},
                             *const marks[] = {" ", "-", "!"};
    int width = name_width(brief);

    hf_write_bool(writer, "well", NULL, brief->well);
    hf_write_string(writer, "summary", NULL, brief->summary);
    hf_write_coloured(writer, colour ? colour_of(brief->well ? BRIEF_GOOD : BRIEF_BAD) : NULL,
                      brief->summary);
    hf_write_lines(writer, "");
    hf_write_list(writer, "items");
    for (size_t i = 0; i < brief->count; i++) {
        const struct brief_item *item = &brief->item[i];

        hf_write_object(writer, NULL);
        hf_write_string(writer, "kind", NULL, kinds[item->kind]);
        hf_write_string(writer, "level", NULL, levels[item->level]);
        hf_write_string(writer, "name", NULL, item->name);
        hf_write_string(writer, "says", NULL, item->says);
        hf_write_end(writer);
        if (is_told(brief, item))
            continue;
        HF_CLEANUP(hf_freep)
        char *head = hf_asprintf("%s %-*s", marks[item->level], *item->name == '\0' ? 0 : width, item->name);

        hf_write_coloured(writer, colour ? colour_of(item->level) : NULL, head);
        hf_write_line(writer, " %s", item->says);
    }
    hf_write_end(writer);
}

/* --- comparing two states --- */

static const char *said_of(const struct brief *brief, const struct brief_item *wanted, const char *otherwise)
{
    for (size_t i = 0; i < brief->count; i++)
        if (brief->item[i].kind == wanted->kind && strcmp(brief->item[i].name, wanted->name) == 0)
            return brief->item[i].says;
    return otherwise;
}

void brief_changes(const struct brief *before, const struct brief *after, struct hf_buf *lines)
{
    for (size_t i = 0; i < after->count; i++) {
        const struct brief_item *item = &after->item[i];
        const char *old = said_of(before, item, item->kind == BRIEF_NODE ? "online" : "not there");

        if (item->kind != BRIEF_TROUBLE && strcmp(old, item->says) != 0)
            hf_buf_printf(lines, "%s: %s -> %s\n", item->name, old, item->says);
    }
    for (size_t i = 0; i < before->count; i++) {
        const struct brief_item *item = &before->item[i];

        if (item->kind != BRIEF_TROUBLE && said_of(after, item, NULL) == NULL)
            hf_buf_printf(lines, "%s: %s -> %s\n", item->name, item->says,
                          item->kind == BRIEF_NODE ? "online" : "gone");
    }
}
