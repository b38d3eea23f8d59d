/* safeguards.c - see safeguards.h. */
#include "cli/session/safeguards.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/config/changed.h"
#include "cli/config/gated.h"
#include "cli/config/max_hold.h"
#include "cli/config/modes.h"
#include "cli/config/old_nodes.h"
#include "cli/config/resources.h"
#include "cli/config/review.h"
#include "cli/config/unit_inspection.h"
#include "cli/config/validity.h"
#include "cli/postgres/review.h"
#include "cli/session/mistakes.h"
#include "cli/session/outages.h"
#include "cli/session/question.h"
#include "daemon/cib/query.h"
#include "lib/xml_copy.h"

enum { UNITS_ASKED_MAX = 32 }; /* each takes a request to all nodes */
enum { RELOAD_MS = 3000 };

static xmlNode *configuration_of(const xmlDoc *cib)
{
    return hf_xml_child(xmlDocGetRootElement(cib), "configuration");
}

/* --- values --- */

static struct hf_error *review_versions(struct session *session, xmlDoc *before, xmlDoc *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct cib_new_parameter use;
    struct hf_error *error;

    if (session->file != NULL ||
        !old_nodes_find_new_use(configuration_of(before), configuration_of(after), &use))
        return NULL;
    error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    if (error != NULL)
        return error;
    return old_nodes_refuse(hf_xml_child(xmlDocGetRootElement(reply), "node"), &use);
}

/* A script may have just taken an address from another VIP, which then gets a moment to give it up. */
struct hf_error *safeguards_review_values(struct session *session, const xmlNode *before,
                                          const xmlNode *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;

    if (session->file == NULL && validity_needs_status(before, after)) {
        hf_error_free(session_settle(session, RELOAD_MS));
        hf_error_free(session_fresh(session, &cib));
    }
    return validity_check(before, after, session->file == NULL, xmlDocGetRootElement(cib));
}

/* The status is fetched only if the change needs watchdogs. */
struct hf_error *safeguards_validate(struct session *session, xmlDoc *before, xmlDoc *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *refusal = NULL;
    struct hf_error *error = review_refuse(configuration_of(before), configuration_of(after));

    if (error == NULL && !session->force && session->origin != NULL)
        error = safeguards_review_values(session, configuration_of(before), configuration_of(after));
    if (error == NULL)
        error = review_versions(session, before, after);
    if (error == NULL)
        error = postgres_review(session, configuration_of(before), configuration_of(after));
    if (error == NULL)
        refusal = gated_refuse_storage(configuration_of(before), configuration_of(after));
    if (refusal != NULL)
        error = session_fresh(session, &cib);
    if (cib == NULL || gated_has_watchdogs(configuration_of(after), xmlDocGetRootElement(cib)))
        return error;
    return HF_STEAL(refusal);
}

/* The status is fetched only if the change makes the stops longer, or a resource exclusive. */
void safeguards_warn(struct session *session, xmlDoc *before, xmlDoc *after)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    int64_t stop_ms = max_hold_longest_stop(configuration_of(after));
    bool is_slower = session->file == NULL && stop_ms > max_hold_longest_stop(configuration_of(before));
    const char *exclusive = modes_find_newly_exclusive(configuration_of(before), configuration_of(after));

    review_warn(configuration_of(before), configuration_of(after));
    if (is_slower || exclusive != NULL)
        hf_error_free(session_fresh(session, &cib));
    if (cib != NULL && is_slower)
        max_hold_warn_of_stop(xmlDocGetRootElement(cib), stop_ms);
    if (cib != NULL && exclusive != NULL)
        modes_warn_of_absent_nodes(xmlDocGetRootElement(cib), exclusive);
}

/* --- units that already run --- */

struct units {
    struct session *session;
    struct running_unit *at;
    size_t count, capacity, asked;
};

static void units_clear(struct units *units)
{
    for (size_t i = 0; i < units->count; i++) {
        free(units->at[i].resource);
        free(units->at[i].node);
    }
    free(units->at);
}

static bool is_true(const char *value, bool by_default)
{
    hf_parse_bool(value, &by_default);
    return by_default;
}

static bool is_exclusive_unit(const xmlNode *primitive)
{
    const char *class = hf_xml_get_or(resource_agent(primitive), "class", "");

    return (strcmp(class, "systemd") == 0 || strcmp(class, "service") == 0) &&
           !hf_xml_is(primitive->parent, "clone") && !hf_xml_is(primitive->parent->parent, "clone") &&
           is_true(cib_meta(primitive, "is-managed"), true) &&
           !is_true(cib_meta(primitive, "maintenance"), false) &&
           !is_true(cib_property(primitive, "maintenance-mode"), false);
}

static struct hf_error *units_look_for(void *context, const xmlNode *old, const xmlNode *primitive)
{
    HF_CLEANUP(unit_inspection_clear) struct unit_inspection unit = {0};
    struct units *units = context;

    if (old != NULL || !is_exclusive_unit(primitive) || units->asked++ >= UNITS_ASKED_MAX)
        return NULL;
    unit = unit_inspection_ask(units->session, hf_xml_get_or(resource_agent(primitive), "type", ""));
    for (char *rest = unit.running, *node; (node = strsep(&rest, " ")) != NULL;) {
        hf_grow(&units->at, &units->capacity, units->count + 1, sizeof(*units->at));
        units->at[units->count++] =
            (struct running_unit){hf_strdup(hf_xml_get_or(primitive, "id", "")), hf_strdup(node)};
    }
    return NULL;
}

/* --- effects --- */

static bool only_grows(const xmlNode *before, const xmlNode *after)
{
    const xmlNode *new = hf_xml_child(after, NULL);

    HF_XML_EACH_ANY (old, before) {
        if (new == NULL || !crm_same(old, new, true, NULL))
            return false;
        new = hf_xml_next(new, NULL);
    }
    return true;
}

/* Saves the status and two runs of the scheduler, which take a second in a large cluster. */
static bool is_harmless(const xmlNode *before, const xmlNode *after)
{
    static const char *const sections[] = {"crm_config", "nodes", "constraints", "rsc_defaults",
                                           "op_defaults"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(sections); i++) {
        const xmlNode *old = hf_xml_child(before, sections[i]), *new = hf_xml_child(after, sections[i]);

        if (!only_grows(old, new) ||
            xmlChildElementCount((xmlNode *)old) != xmlChildElementCount((xmlNode *)new))
            return false;
    }
    return only_grows(hf_xml_child(before, "resources"), hf_xml_child(after, "resources"));
}

static struct hf_error *predict(struct session *session, const struct safeguards_change *change,
                                struct effects *effects)
{
    HF_CLEANUP(units_clear) struct units units = {.session = session};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
    struct hf_error *error = changed_each_primitive(configuration_of(change->before),
                                                    configuration_of(change->after), units_look_for, &units);

    if (error != NULL ||
        (units.count == 0 && is_harmless(configuration_of(change->before), configuration_of(change->after))))
        return error;
    if (change->has_status)
        return effects_predict(effects, change->before, change->after, units.at, units.count, time(NULL));
    error = session_fresh(session, &before);
    if (error != NULL)
        return error;
    after = hf_xml_copy_as_document(xmlDocGetRootElement(before));
    xmlFreeNode(xmlReplaceNode(configuration_of(after), hf_xml_copy(configuration_of(change->after), after)));
    return effects_predict(effects, before, after, units.at, units.count, time(NULL));
}

static bool lacks_any(const struct intention *intention, const struct effects *effects)
{
    for (size_t i = 0; i < effects->count; i++)
        if (intention_lacks(intention, &effects->at[i]))
            return true;
    return false;
}

static struct hf_error *judge(struct session *session, const struct intention *intention,
                              const struct effects *effects)
{
    HF_CLEANUP(hf_freep) char *mistake = mistake_find(intention, effects);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    effects_describe(effects, intention_leaves_unsaid, intention, false, &text);
    if (session->interactive && !session->dry_run && (mistake != NULL || lacks_any(intention, effects)))
        return command_confirm(session, "%s%s%s%sContinue?", hf_buf_text(&text),
                               mistake != NULL ? "Note that " : "", mistake != NULL ? mistake : "",
                               mistake != NULL ? ". " : "");
    if (mistake == NULL)
        return NULL;
    return hf_error_new(HF_REFUSED, "%s, so nothing was changed\n%shint: if that is intended, add --force",
                        mistake, hf_buf_text(&text));
}

/* A user who sees only a part of the CIB would get a wrong prediction.  Changing a file stops nothing. */
static bool can_predict(const struct session *session, const xmlDoc *cib)
{
    return session->origin != NULL && (session->file == NULL || session->dry_run) &&
           (geteuid() == 0 || !is_true(cib_property(configuration_of(cib), "enable-acl"), false));
}

struct hf_error *safeguards_predict(struct session *session, const struct safeguards_change *change,
                                    struct hf_buf *sentences)
{
    HF_CLEANUP(effects_clear) struct effects effects = {0};
    HF_CLEANUP(intention_end) struct intention intention = {0};
    struct hf_error *error = can_predict(session, change->before) ? predict(session, change, &effects) : NULL;

    if (error == NULL &&
        outages_warn(configuration_of(change->before), configuration_of(change->after),
                     session->file == NULL && effects.serving_count > 0) &&
        effects.serving_count > 0 && !session->result.is_confirmed)
        error = command_confirm(session, "Continue?");
    if (error != NULL || effects.count + effects.serving_count == 0)
        return error;
    intention_begin(&intention, session->origin, configuration_of(change->before),
                    configuration_of(change->after), change->replaces);
    if (!session->force && !session->result.is_confirmed)
        error = judge(session, &intention, &effects);
    effects_describe(&effects, intention_leaves_unsaid, &intention, !session->dry_run, sentences);
    return error;
}
