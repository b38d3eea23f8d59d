/* effects.c - see effects.h. */
#include "cli/session/effects.h"

#include <libxml/hash.h>
#include <string.h>

#include "cli/config/changed.h"
#include "cli/config/resources.h"
#include "cli/config/vip_scores.h"
#include "daemon/cib/query.h"
#include "daemon/sched/sched.h"
#include "daemon/sched/status.h"
#include "lib/xml.h"
#include "lib/zone.h"

enum { SENTENCES_MAX = 12, NAMES_MAX = 8 };

/* What the plans say about one primitive, with all its instances. */
struct fate {
    bool is_promotable, starts;
    int serving, ending, beginning; /* instances; those of a promotable clone serve while they are promoted */
    const char *next;               /* the node where one begins to serve */
    size_t effects[EFFECT_MOVE + 1]; /* by kind: 1 + the index, or 0 */
};

struct forecast {
    struct effects *effects;
    xmlHashTable *fates;    /* by id */
    xmlHashTable *expected; /* the changes that need no mention, or no further one */
    xmlHashTable *new;      /* the definitions of the new primitives that start */
};

static void free_fate(void *fate, const xmlChar *id)
{
    free(fate);
}

static void forecast_clear(struct forecast *forecast)
{
    xmlHashFree(forecast->fates, free_fate);
    xmlHashFree(forecast->expected, NULL);
    xmlHashFree(forecast->new, NULL);
}

static char *base_of(const char *instance)
{
    return hf_strndup(instance, strcspn(instance, ":"));
}

static struct fate *fate_of(struct forecast *forecast, const char *instance)
{
    HF_CLEANUP(hf_freep) char *id = base_of(instance);
    struct fate *fate = xmlHashLookup(forecast->fates, (const xmlChar *)id);

    if (fate == NULL) {
        fate = hf_calloc(1, sizeof(*fate));
        xmlHashAddEntry(forecast->fates, (const xmlChar *)id, fate);
    }
    return fate;
}

static char *key_of(const struct sched_change *change)
{
    HF_CLEANUP(hf_freep) char *id = base_of(change->resource != NULL ? change->resource : "");

    return hf_asprintf("%s %s %s", change->what, id, change->from != NULL ? change->from : "");
}

static void expect_change(struct forecast *forecast, const struct sched_change *change)
{
    HF_CLEANUP(hf_freep) char *key = key_of(change);

    xmlHashAddEntry(forecast->expected, (const xmlChar *)key, forecast);
}

/* An instance that is still starting serves nobody, and may get away with a reload once it has started. */
static void note_serving(struct forecast *forecast, const struct status_resource *resource,
                         bool is_promotable)
{
    struct effects *effects = forecast->effects;
    struct fate *fate;

    for (int i = 0; i < resource->n_children; i++)
        note_serving(forecast, &resource->children[i], is_promotable || resource->promotable);
    if (resource->agent == NULL || resource->removed ||
        strncmp(resource->agent, "stonith:", strlen("stonith:")) == 0)
        return;
    fate = fate_of(forecast, resource->id);
    fate->is_promotable = is_promotable;
    if (resource->pending != NULL && strcmp(resource->pending, "start") == 0 && resource->node != NULL)
        expect_change(forecast, &(struct sched_change){
                                    .what = "Restart", .resource = resource->id, .from = resource->node});
    if (!resource->active || resource->failed || (is_promotable && resource->role != STATUS_PROMOTED) ||
        fate->serving++ > 0)
        return;
    hf_grow(&effects->serving, &effects->serving_capacity, effects->serving_count + 1,
            sizeof(*effects->serving));
    effects->serving[effects->serving_count++] = base_of(resource->id);
}

/* --- the plans --- */

static bool is_action(const struct sched_change *change, const char *what)
{
    return change->resource != NULL && !change->blocked && strcmp(change->what, what) == 0;
}

static bool is_role(const char *role, const char *wanted)
{
    return role != NULL && strcmp(role, wanted) == 0;
}

static bool is_serving_role(const struct fate *fate, const char *role)
{
    return role != NULL && strcmp(role, fate->is_promotable ? "Promoted" : "Stopped") == 0
               ? fate->is_promotable
               : !fate->is_promotable;
}

static void count_change(struct forecast *forecast, const struct sched_change *change)
{
    struct fate *fate = change->resource != NULL ? fate_of(forecast, change->resource) : NULL;
    bool begins = is_action(change, "Start") || is_action(change, "Promote") || is_action(change, "Move");

    if (is_action(change, "Stop") || is_action(change, "Demote") || is_action(change, "Move"))
        fate->ending += is_serving_role(fate, change->role);
    if (begins)
        fate->starts = true;
    if (begins && is_serving_role(fate, change->next_role)) {
        fate->beginning++;
        fate->next = change->to;
    }
}

static void add_node(struct hf_buf *list, const char *node)
{
    if (node != NULL)
        hf_buf_printf(list, "%s%s", list->length > 0 ? ", " : "", node);
}

static struct effect *add_effect(struct forecast *forecast, enum effect_kind kind, const char *instance,
                                 const char *from, const char *to)
{
    struct effects *effects = forecast->effects;
    struct fate *fate = fate_of(forecast, instance);
    struct effect *effect;

    if (fate->effects[kind] == 0) {
        hf_grow(&effects->at, &effects->capacity, effects->count + 1, sizeof(*effects->at));
        effects->at[effects->count] = (struct effect){.kind = kind, .resource = base_of(instance)};
        fate->effects[kind] = ++effects->count;
    }
    effect = &effects->at[fate->effects[kind] - 1];
    effect->is_lost =
        kind <= EFFECT_DEMOTE && fate->serving > 0 && fate->ending >= fate->serving + fate->beginning;
    add_node(&effect->from, from);
    add_node(&effect->to, to);
    return effect;
}

static void take_change(struct forecast *forecast, const struct sched_change *change)
{
    const char *id = change->resource;

    if (is_action(change, "Stop"))
        add_effect(forecast, EFFECT_STOP, id, change->from, NULL);
    else if (is_action(change, "Restart"))
        add_effect(forecast, EFFECT_RESTART, id, change->from, NULL);
    else if (is_action(change, "Move"))
        add_effect(forecast, EFFECT_MOVE, id, change->from, change->to);
    else if (is_action(change, "Demote") && fate_of(forecast, id)->next != NULL)
        add_effect(forecast, EFFECT_MOVE, id, change->from, fate_of(forecast, id)->next);
    else if (is_action(change, "Demote"))
        add_effect(forecast, EFFECT_DEMOTE, id, change->from, NULL);
}

static void take_present_plan(struct forecast *forecast, struct sched_output *plan)
{
    const struct status_model *model = sched_status(plan);
    int count = 0;
    const struct sched_change *changes = sched_changes(plan, &count);

    for (int i = 0; i < model->n_resources; i++)
        note_serving(forecast, &model->resources[i], false);
    for (int i = 0; i < count; i++)
        expect_change(forecast, &changes[i]);
}

static void take_new_plan(struct forecast *forecast, struct sched_output *plan)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(plan, &count);

    for (int i = 0; i < count; i++)
        count_change(forecast, &changes[i]);
    for (int i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *key = key_of(&changes[i]);

        if (xmlHashLookup(forecast->expected, (const xmlChar *)key) == NULL)
            take_change(forecast, &changes[i]);
    }
    for (int i = 0; i < count; i++)
        if (is_action(&changes[i], "Stop") || is_action(&changes[i], "Restart"))
            expect_change(forecast, &(struct sched_change){.what = "Restart",
                                                           .resource = changes[i].resource,
                                                           .from = changes[i].from});
}

/* --- renamed primitives --- */

/* Returns the agent and its parameters.  The caller frees the result. */
static char *definition_of(const xmlNode *primitive)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text, "%s:%s:%s", hf_xml_get_or(primitive, "class", ""),
                  hf_xml_get_or(primitive, "provider", ""), hf_xml_get_or(primitive, "type", ""));
    HF_XML_EACH (set, primitive, "instance_attributes")
        HF_XML_EACH (pair, set, "nvpair")
            hf_buf_printf(&text, "\n%s=%s", hf_xml_get_or(pair, "name", ""),
                          hf_xml_get_or(pair, "value", ""));
    return hf_buf_take(&text);
}

static struct hf_error *note_new_primitive(void *context, const xmlNode *old, const xmlNode *primitive)
{
    struct forecast *forecast = context;
    HF_CLEANUP(hf_freep) char *definition = NULL;

    if (old != NULL || !fate_of(forecast, hf_xml_get_or(primitive, "id", ""))->starts)
        return NULL;
    definition = definition_of(primitive);
    xmlHashAddEntry(forecast->new, (const xmlChar *)definition, forecast);
    return NULL;
}

static struct hf_error *note_old_primitive(void *context, const xmlNode *kept, const xmlNode *primitive)
{
    struct forecast *forecast = context;
    size_t stop =
        kept != NULL ? 0 : fate_of(forecast, hf_xml_get_or(primitive, "id", ""))->effects[EFFECT_STOP];
    HF_CLEANUP(hf_freep) char *definition = stop > 0 ? definition_of(primitive) : NULL;

    if (definition != NULL && xmlHashLookup(forecast->new, (const xmlChar *)definition) != NULL) {
        forecast->effects->at[stop - 1].kind = EFFECT_RESTART;
        forecast->effects->at[stop - 1].is_lost = false;
        forecast->effects->may_move |= cib_is_promotable(primitive->parent);
    }
    return NULL;
}

/* The plan stops the old id and starts the new one, which is a restart for the user. */
static struct hf_error *find_renamed(struct forecast *forecast, const xmlDoc *before, const xmlDoc *after)
{
    const xmlNode *old = hf_xml_child(xmlDocGetRootElement(before), "configuration");
    const xmlNode *new = hf_xml_child(xmlDocGetRootElement(after), "configuration");
    struct hf_error *error = changed_each_primitive(old, new, note_new_primitive, forecast);

    return error != NULL ? error : changed_each_primitive(new, old, note_old_primitive, forecast);
}

/* --- restarts that an agent makes by itself --- */

static bool differs(const xmlNode *old, const xmlNode *primitive, const char *name)
{
    return changed_parameter(old, primitive, name) != NULL || changed_parameter(primitive, old, name) != NULL;
}

/* The plan has only a reload, because an HAProxy that was started with a generated file can switch to any
 * other without a restart.  Only the agent knows how it was started. */
static bool changes_own_file(const xmlNode *old, const xmlNode *proxy)
{
    return old != NULL && proxy != NULL && cib_parameter(old, "servers") == NULL &&
           (differs(old, proxy, "config") || differs(old, proxy, "servers"));
}

static void find_new_files(struct forecast *forecast, const struct status_resource *list, int count,
                           const xmlDoc *before, const xmlDoc *after)
{
    for (const struct status_resource *one = list; one < list + count; one++) {
        HF_CLEANUP(hf_freep) char *id = NULL, *key = NULL;

        find_new_files(forecast, one->children, one->n_children, before, after);
        if (one->agent == NULL || strcmp(one->agent, "ocf:holdfast:haproxy") != 0 || !one->active ||
            !one->managed)
            continue;
        id = base_of(one->id);
        key = key_of(&(struct sched_change){.what = "Restart", .resource = id, .from = one->node});
        if (xmlHashLookup(forecast->expected, (const xmlChar *)key) == NULL &&
            changes_own_file(resource_in(before, id), resource_in(after, id)))
            add_effect(forecast, EFFECT_RESTART, id, one->node, NULL)->is_uncertain = true;
    }
}

static bool restarts_vip(const struct effects *effects, const xmlDoc *after)
{
    struct crm_edit look;
    bool found = false;

    crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(after), "configuration"));
    for (size_t i = 0; i < effects->count && !found; i++) {
        const xmlNode *resource = crm_edit_find(&look, effects->at[i].resource);

        found = effects->at[i].kind == EFFECT_RESTART && resource != NULL && resource_is_vip(resource);
    }
    crm_edit_end(&look);
    return found;
}

/* --- the interface --- */

static void plan_freep(struct sched_output **plan)
{
    sched_output_free(*plan);
}

/* A VIP that has yet to start on a node is promoted there only by the next plan, so this one stops its
 * services. */
static bool postpones_promotion(struct sched_output *plan)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(plan, &count);
    bool ends = false, begins = false;

    for (int i = 0; i < count; i++) {
        const struct sched_change *change = &changes[i];

        ends |= (is_action(change, "Stop") || is_action(change, "Move")) && is_role(change->role, "Promoted");
        begins |= (is_action(change, "Start") || is_action(change, "Move")) &&
                  is_role(change->next_role, "Unpromoted");
    }
    return ends && begins;
}

struct hf_error *effects_predict(struct effects *effects, const xmlDoc *before, const xmlDoc *after,
                                 const struct running_unit *units, size_t unit_count, int64_t now)
{
    const struct sched_input input = {.now = now, .utc_offset = hf_utc_offset(now), .probes_first = true};
    HF_CLEANUP(forecast_clear)
    struct forecast forecast = {effects, xmlHashCreate(0), xmlHashCreate(0), xmlHashCreate(0)};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *scored = NULL;
    HF_CLEANUP(plan_freep) struct sched_output *present = NULL, *new = NULL;
    struct hf_error *error = sched_run(before, &input, &present);

    if (error == NULL)
        error = sched_run(after, &input, &new);
    if (error == NULL && postpones_promotion(new)) {
        scored = xmlCopyDoc((xmlDoc *)after, 1);
        vip_scores_assume(xmlDocGetRootElement(scored));
        sched_output_free(HF_STEAL(new));
        error = sched_run(scored, &input, &new);
    }
    if (error != NULL)
        return error;
    if (sched_order_cycle(present) == NULL && sched_order_cycle(new) != NULL)
        effects->cycle = hf_strdup(sched_order_cycle(new));
    take_present_plan(&forecast, present);
    take_new_plan(&forecast, new);
    effects->restarts_vip = restarts_vip(effects, after);
    find_new_files(&forecast, sched_status(new)->resources, sched_status(new)->n_resources, before, after);
    for (size_t i = 0; i < unit_count; i++) {
        const char *next = fate_of(&forecast, units[i].resource)->next;

        if (next == NULL || strcmp(next, units[i].node) != 0)
            add_effect(&forecast, EFFECT_STOP, units[i].resource, units[i].node, NULL);
    }
    return find_renamed(&forecast, before, after);
}

void effects_clear(struct effects *effects)
{
    for (size_t i = 0; i < effects->count; i++) {
        free(effects->at[i].resource);
        hf_buf_free(&effects->at[i].from);
        hf_buf_free(&effects->at[i].to);
    }
    for (size_t i = 0; i < effects->serving_count; i++)
        free(effects->serving[i]);
    free(effects->at);
    free(effects->serving);
    free(effects->cycle);
    *effects = (struct effects){0};
}

/* --- sentences --- */

/* Effects of one kind on the same nodes share a sentence. */
struct sentence {
    const struct effect *named[NAMES_MAX];
    size_t count;
};

static bool is_alike(const struct effect *one, const struct effect *other)
{
    return one->kind == other->kind && one->is_uncertain == other->is_uncertain &&
           strcmp(hf_buf_text(&one->from), hf_buf_text(&other->from)) == 0 &&
           strcmp(hf_buf_text(&one->to), hf_buf_text(&other->to)) == 0;
}

static void write_sentence(const struct sentence *sentence, bool is_made, struct hf_buf *text)
{
    static const char *const verbs[] = {[EFFECT_STOP] = "stop",
                                        [EFFECT_DEMOTE] = "demote",
                                        [EFFECT_RESTART] = "restart",
                                        [EFFECT_MOVE] = "move"};
    const struct effect *first = sentence->named[0];

    if (first->is_uncertain)
        hf_buf_printf(text, "This may %s", verbs[first->kind]);
    else
        hf_buf_printf(text, is_made ? "This %ss" : "This would %s", verbs[first->kind]);
    for (size_t i = 0; i < sentence->count && i < NAMES_MAX; i++)
        hf_buf_printf(text, "%s %s",
                      i == 0                     ? ""
                      : i + 1 == sentence->count ? " and"
                                                 : ",",
                      sentence->named[i]->resource);
    if (sentence->count > NAMES_MAX)
        hf_buf_printf(text, " and %zu more", sentence->count - NAMES_MAX);
    if (first->kind == EFFECT_MOVE)
        hf_buf_printf(text, " from %s to %s.\n", hf_buf_text(&first->from), hf_buf_text(&first->to));
    else
        hf_buf_printf(text, " on %s.\n", hf_buf_text(&first->from));
}

void effects_describe(const struct effects *effects, effect_filter *is_wanted, const void *context,
                      bool is_made, struct hf_buf *text)
{
    struct sentence sentences[SENTENCES_MAX] = {0};
    size_t count = 0, others = 0;

    for (const struct effect *effect = effects->at; effect != NULL && effect < effects->at + effects->count;
         effect++) {
        size_t at = 0;

        if (!is_wanted(context, effect))
            continue;
        while (at < count && !is_alike(sentences[at].named[0], effect))
            at++;
        if (at == SENTENCES_MAX) {
            others++;
            continue;
        }
        count += at == count;
        if (sentences[at].count++ < NAMES_MAX)
            sentences[at].named[sentences[at].count - 1] = effect;
    }
    for (size_t i = 0; i < count; i++)
        write_sentence(&sentences[i], is_made, text);
    if (effects->may_move && count > 0)
        hf_buf_puts(text,
                    "A renamed clone can be promoted on another node, and what follows it then moves too.\n");
    else if (effects->restarts_vip && count > 0)
        hf_buf_puts(
            text,
            "A restarted VIP and its services may come up on another node, if that one is ready first.\n");
    if (others > 0)
        hf_buf_printf(text, "This %s %zu more.\n", is_made ? "affects" : "would affect", others);
}
