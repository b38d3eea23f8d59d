/* cmd_move.c - `holdfast resource move`, `ban` and `clear`: temporary placement of a resource. */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/session/outcome.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/crm/print.h"
#include "cli/simulate/explain.h"
#include "cli/commands/move_check.h"
#include "cli/commands/move_watch.h"
#include "cli/commands/unmanaged.h"
#include "cli/config/moves.h"
#include "cli/config/resources.h"
#include "daemon/cib/new_parameters.h"
#include "daemon/cib/query.h"
#include "status/render/status.h"
#include "cli/config/until.h"
#include "daemon/sched/history.h"
#include "lib/print.h"
#include "lib/xml.h"

/* Parses an ISO 8601 duration (P1DT2H, PT30M) into seconds. */
static bool parse_lifetime(const char *text, int64_t *seconds)
{
    static const struct {
        char unit;
        bool time;
        int64_t seconds;
    } units[] = {
        {'W', false, 604800}, {'D', false, 86400}, {'H', true, 3600}, {'M', true, 60}, {'S', true, 1}};
    bool time = false, any = false;

    *seconds = 0;
    if (*text++ != 'P')
        return false;
    while (*text != '\0') {
        char *end;
        long number;
        bool found = false;

        if (*text == 'T' && !time) {
            time = true;
            text++;
            continue;
        }
        if (!isdigit((unsigned char)*text))
            return false;
        number = strtol(text, &end, 10);
        for (size_t i = 0; i < HF_ARRAY_LENGTH(units); i++)
            if (*end == units[i].unit && units[i].time == time && number <= 100000) {
                *seconds += number * units[i].seconds;
                found = true;
            }
        if (!found)
            return false;
        any = true;
        text = end + 1;
    }
    return any;
}

/* --- the constraint --- */

struct move_edit {
    struct move move;
    bool last_choice; /* the node that it must leave stays eligible */
    char until[64];   /* "" if it does not expire */
    const char *note; /* user and reason, or NULL */
    char *left;       /* out: a description of the constraint */
};

static struct hf_error *check_names(const struct crm_edit *edit, const struct move *move)
{
    if (resource_find(edit, move->id) == NULL)
        return resource_missing(edit, move->id);
    if (!resource_node_exists(edit->configuration, move->node))
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", move->node);
    return NULL;
}

/* Writes the constraint in crm syntax. */
static void write_constraint(const struct move_edit *wanted, const char *id, const xmlNode *clone,
                             struct hf_buf *text)
{
    const char *score = wanted->last_choice ? MOVE_LAST_CHOICE ":" : wanted->move.away ? "-inf:" : "inf:";

    hf_buf_printf(text, "location %s ", id);
    crm_print_word(text, clone != NULL ? hf_xml_get_or(clone, "id", "") : wanted->move.id);
    if (clone != NULL && wanted->until[0] == '\0')
        hf_buf_puts(text, " role=Promoted");
    if (wanted->until[0] == '\0')
        hf_buf_printf(text, " %s ", score);
    else
        hf_buf_printf(text, " rule %s%s #uname eq ", clone != NULL ? "$role=Promoted " : "", score);
    crm_print_word(text, wanted->move.node);
    if (wanted->until[0] != '\0')
        hf_buf_printf(text, " and date lt \"%s\"", wanted->until);
}

/* If all nodes were the last choice, the resource would stay where it is. */
static struct hf_error *end_last_choices(struct crm_edit *edit, const struct move *move)
{
    HF_XML_EACH (node, hf_xml_child(edit->configuration, "nodes"), "node") {
        HF_CLEANUP(hf_freep)
        char *id = hf_asprintf("cli-ban-%s-on-%s", move->id, hf_xml_get_or(node, "uname", ""));
        const xmlNode *old = crm_edit_find(edit, id);
        struct hf_error *error;

        if (old == NULL || !move_is_last_choice(old) ||
            strcmp(hf_xml_get_or(node, "uname", ""), move->node) == 0)
            continue;
        error = crm_edit_delete(edit, &(char *){id}, 1);
        if (error != NULL)
            return error;
        until_note(edit, "", id, NULL);
    }
    return NULL;
}

static struct hf_error *move_editor(struct crm_edit *edit, void *context)
{
    struct move_edit *wanted = context;
    const struct move *move = &wanted->move;
    const xmlNode *clone = resource_promotable(resource_find(edit, move->id));
    struct crm_statements statements;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep) char *prefer = hf_asprintf("cli-prefer-%s", move->id);
    HF_CLEANUP(hf_freep) char *ban = hf_asprintf("cli-ban-%s-on-%s", move->id, move->node);
    char *id = move->away ? ban : prefer, *opposite = move->away ? prefer : ban;
    struct hf_error *error = check_names(edit, move);
    const xmlNode *old;

    if (error == NULL && wanted->last_choice)
        error = end_last_choices(edit, move);
    if (error != NULL)
        return error;
    old = crm_edit_find(edit, opposite);
    if (old != NULL && (!move->away || strcmp(hf_xml_get_or(old, "node", ""), move->node) == 0) &&
        (error = crm_edit_delete(edit, &opposite, 1)) != NULL)
        return error;
    write_constraint(wanted, id, clone, &text);
    error = crm_parse(text.data, text.length, &statements);
    if (error == NULL)
        error = crm_edit_apply_all(edit, &statements, CRM_UPDATE);
    crm_statements_free(&statements);
    free(wanted->left);
    wanted->left = NULL;
    until_note(edit, "", opposite, NULL);
    until_note(edit, move->node, id, wanted->note);
    if (error == NULL) {
        HF_CLEANUP(hf_freep) char *words = move_words(crm_edit_find(edit, id));

        wanted->left = hf_asprintf("%s (constraint %s)", words, id);
    }
    return error;
}

/* --- clear --- */

struct clear_edit {
    const char *id;
    int cleared;
};

static struct hf_error *clear_editor(struct crm_edit *edit, void *context)
{
    struct clear_edit *wanted = context;
    const xmlNode *resource = resource_find(edit, wanted->id);
    xmlNode *next;

    wanted->cleared = 0;
    if (resource == NULL)
        return resource_missing(edit, wanted->id);
    for (xmlNode *each = hf_xml_child(hf_xml_child(edit->configuration, "constraints"), "rsc_location");
         each != NULL; each = next) {
        HF_CLEANUP(hf_freep) char *id = hf_strdup(hf_xml_get_or(each, "id", ""));
        struct hf_error *error;

        next = hf_xml_next(each, "rsc_location");
        if (!move_is_one(each, NULL) || !resource_related(resource, hf_xml_get_or(each, "rsc", "")))
            continue;
        error = crm_edit_delete(edit, &(char *){id}, 1);
        if (error != NULL)
            return error;
        until_note(edit, "", id, NULL);
        wanted->cleared++;
    }
    return NULL;
}

/* --- VIPs --- */

/* An old coordinator does not answer a request for a placement, but neither does one that has just died. */
static bool may_ignore_placements(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    hf_error_free(session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply));
    HF_XML_EACH (member, hf_xml_child(xmlDocGetRootElement(reply), "node"), "member")
        if (cib_ignores_new_parameters(hf_xml_get_or(member, "version", "0.2.0")))
            return true;
    return false;
}

/* Asks the coordinator to move a VIP without leaving a constraint. A NULL node cancels the placement. *known
 * reports whether the coordinator's version supports this request. */
static struct hf_error *place(struct session *session, const char *id, const char *node, bool *known)
{
    struct hf_error *error = session->dry_run ? NULL : session_place(session, id, node);

    *known = hf_error_kind(error) == HF_TIMED_OUT ? !may_ignore_placements(session)
                                                  : hf_error_kind(error) != HF_USAGE;
    if (*known)
        return error;
    hf_error_free(error);
    return NULL;
}

/* Whether any node records a manual placement of the VIP. */
static bool is_placed(const xmlDoc *cib, const xmlNode *resource)
{
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "status");

    HF_XML_EACH (state, status, "node_state")
        CIB_EACH_TRANSIENT (pair, state, HISTORY_PLACED)
            if (resource_covers(resource, pair.suffix))
                return true;
    return false;
}

/* Also clears earlier move constraints, which would hold the VIP in place or pull it back. */
static struct hf_error *place_vip(struct session *session, const struct move *move, bool *known)
{
    struct clear_edit old = {.id = move->id};
    struct session_edit edit = {.editor = clear_editor, .context = &old};
    struct hf_error *error = place(session, move->id, move->node, known);

    if (error == NULL && *known)
        error = session_change(session, &edit, NULL);
    return error;
}

/* --- move, ban --- */

/* Finds the node on which the resource runs, or on which a promotable clone is promoted. Returns HF_REFUSED
 * unless there is exactly one. */
static struct hf_error *current_node(const xmlDoc *cib, const char *id, char **node)
{
    HF_CLEANUP(hf_freep) char **nodes = NULL;
    int count = 0;
    struct hf_error *error =
        status_locate(cib, id, resource_promotable(resource_in(cib, id)) != NULL, &nodes, &count);

    *node = NULL;
    if (error != NULL)
        return error;
    if (count == 1)
        *node = hf_strdup(nodes[0]);
    else
        error = hf_error_new(HF_REFUSED,
                             "'%s' runs on %d nodes\n"
                             "hint: specify a node",
                             id, count);
    for (int i = 0; i < count; i++)
        free(nodes[i]);
    return error;
}

/* Reports if another infinite score holds the resource, because a move cannot outweigh it. cib includes the
 * move. */
static struct hf_error *say_if_held(struct session *session, const xmlDoc *cib, const struct move *move)
{
    const xmlNode *resource = resource_in(cib, move->id);

    if (hf_xml_is(resource, "bundle"))
        return NULL; /* its primitive runs only in its containers */
    while (resource != NULL && !hf_xml_is(resource, "primitive"))
        resource = resource_member(resource);
    return resource == NULL ? NULL
                            : explain_if_held(session->writer, cib, hf_xml_get_or(resource, "id", ""),
                                              move->node, move->promoted);
}

static struct hf_error *read_lifetime(const char *lifetime, char *until, size_t size)
{
    int64_t seconds;
    struct tm parts;
    time_t end;

    if (!parse_lifetime(lifetime, &seconds))
        return hf_error_new(HF_USAGE, "found '%s', expected a duration such as PT30M or P1DT12H", lifetime);
    end = time(NULL) + (time_t)seconds;
    gmtime_r(&end, &parts);
    strftime(until, size, "%Y-%m-%d %H:%M:%SZ", &parts);
    return NULL;
}

/* A resource in a bundle moves with its container. */
static const char *moved_with(const xmlDoc *cib, const char *id)
{
    const xmlNode *resource = resource_in(cib, id);

    return resource != NULL && hf_xml_is(resource->parent, "bundle")
               ? hf_xml_get_or(resource->parent, "id", id)
               : id;
}

/* Parses RESOURCE [NODE] [LIFETIME]. Without a node, the resource must leave its current one. */
static struct hf_error *read_arguments(int argc, char **argv, const xmlDoc *cib, struct move_edit *wanted,
                                       char **here)
{
    int64_t seconds;
    bool alone = argc == 3 && argv[2][0] == 'P' && parse_lifetime(argv[2], &seconds);
    const char *lifetime = argc == 4 ? argv[3] : alone ? argv[2] : NULL;
    struct hf_error *error =
        lifetime == NULL ? NULL : read_lifetime(lifetime, wanted->until, sizeof(wanted->until));

    wanted->move.id = moved_with(cib, argv[1]);
    wanted->move.promoted = resource_promotable(resource_in(cib, argv[1])) != NULL;
    wanted->move.node = argc > 2 && !alone ? argv[2] : NULL;
    if (error != NULL || wanted->move.node != NULL)
        return error;
    error = current_node(cib, wanted->move.id, here);
    wanted->move.node = *here;
    wanted->move.away = true;
    return error;
}

/* Chooses the best other node for a VIP that must leave its node. */
static struct hf_error *name_goal(const xmlDoc *cib, struct move *move, char **goal)
{
    if (!move->away)
        return NULL;
    *goal = move_elsewhere(cib, move);
    if (*goal == NULL)
        return hf_error_new(HF_REFUSED,
                            "'%s' cannot run on any node other than %s\n"
                            "hint: run 'holdfast explain %s' to see why",
                            move->id, move->node, move->id);
    move->node = *goal;
    move->away = false;
    return NULL;
}

enum { MOVE_WAIT_MS = 120000, CHAIN_MAX = 4 };

/* The state of a move or ban command. */
struct request {
    struct move_edit wanted;
    xmlDoc *before;  /* the CIB before the change */
    char *goal;      /* the node that was chosen for a VIP that must leave its own, or NULL */
    int64_t wait_ms; /* how long the command itself watches the cluster; -1: not at all */
    bool ban, live;
    bool placed;  /* a VIP was moved without a constraint */
    bool waits;   /* the command waits although --wait was not given */
    bool changed; /* the configuration was changed */
    bool failed;  /* a start or promotion has failed on the target node */
    bool undone;
};

static struct hf_error *move_vip(struct session *session, struct request *request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *supposed = NULL;
    const xmlDoc *cib = request->before;
    struct move move = request->wanted.move;
    struct hf_error *error = name_goal(cib, &move, &request->goal);

    if (error == NULL && !session->force)
        error = move_check_company(session, cib, &move);
    if (error == NULL && !session->force)
        error = move_check_table(session, cib, &move);
    if (error == NULL)
        error = place_vip(session, &move, &request->placed);
    if (error != NULL || !request->placed)
        return error;
    request->wanted.move = move;
    if (session->dry_run)
        return cib_node(xmlDocGetRootElement(cib), move.node) == NULL
                   ? hf_error_new(HF_REFUSED, "node '%s' does not exist", move.node)
                   : result_add(session, NULL, "%s would move to node %s, without a constraint.", move.id,
                                move.node);
    if (request->wait_ms >= 0)
        return NULL;
    supposed = move_supposed(cib, &move);
    return say_if_held(session, supposed, &move);
}

static void say_what_is_left(struct session *session, const struct move_edit *wanted)
{
    if (wanted->left == NULL)
        return;
    hf_write_line(session->writer, "'%s' %s.", wanted->move.id, wanted->left);
    hf_write_line(session->writer, "hint: to remove the constraint, run 'holdfast resource clear %s'",
                  wanted->move.id);
}

static bool is_followed_by_vip(const xmlDoc *cib, const xmlNode *resource)
{
    HF_XML_EACH (colocation, cib_section(xmlDocGetRootElement(cib), "constraints"), "rsc_colocation")
        if (resource_related(resource, hf_xml_get_or(colocation, "with-rsc", "")) &&
            resource_is_vip(resource_in(cib, hf_xml_get_or(colocation, "rsc", ""))))
            return true;
    return false;
}

/* People try to move a proxy when they mean its VIP. */
static void warn_of_clone(const xmlDoc *cib, const struct move *move)
{
    const xmlNode *resource = resource_in(cib, move->id);
    HF_CLEANUP(hf_freep) char **nodes = NULL;
    int count = 0;
    bool is_there = false;

    if (move->away || move->promoted || resource == NULL || !is_followed_by_vip(cib, resource))
        return;
    hf_error_free(status_locate(cib, move->id, false, &nodes, &count));
    for (int i = 0; i < count; i++) {
        is_there = is_there || strcmp(nodes[i], move->node) == 0;
        free(nodes[i]);
    }
    if (is_there && count > 1)
        hf_print_message(
            "holdfast: warning: '%s' already runs on %d nodes, including %s, so none of its instances moves\n"
            "hint: to send its clients to that node, move their VIP\n",
            move->id, count, move->node);
}

static struct hf_error *leave_constraint(struct session *session, struct request *request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct move_edit *wanted = &request->wanted;
    struct session_edit edit = {.editor = move_editor, .context = wanted};
    struct hf_error *error = session_change(session, &edit, &request->changed);

    if (error == NULL)
        warn_of_clone(request->before, &wanted->move);
    if (error != NULL || request->wait_ms >= 0)
        return error;
    say_what_is_left(session, wanted);
    if (session_is_collecting(session))
        return NULL;
    error = wanted->move.away ? NULL : session_cib(session, &cib);
    return error != NULL || cib == NULL ? error : say_if_held(session, cib, &wanted->move);
}

/* Returns the VIP that the resource is, or that it follows; or NULL. */
static const xmlNode *leading_vip(const xmlDoc *cib, const xmlNode *resource)
{
    if (resource == NULL || resource_is_vip(resource))
        return resource;
    HF_XML_EACH (colocation, cib_section(xmlDocGetRootElement(cib), "constraints"), "rsc_colocation") {
        const xmlNode *primary = resource_in(cib, hf_xml_get_or(colocation, "with-rsc", ""));

        if (resource_is_vip(primary) && hf_xml_get_or(colocation, "score", "")[0] != '-' &&
            resource_related(resource, hf_xml_get_or(colocation, "rsc", "")))
            return primary;
    }
    return NULL;
}

/* Whether the resource is a VIP, or runs only on the owner of one.  depth bounds a cycle of colocations. */
static bool goes_with_vip(const xmlDoc *cib, const xmlNode *resource, int depth)
{
    if (resource == NULL || resource_is_vip(resource))
        return resource != NULL;
    HF_XML_EACH (colocation, cib_section(xmlDocGetRootElement(cib), "constraints"), "rsc_colocation") {
        const xmlNode *primary;

        if (depth == 0 || strcmp(hf_xml_get_or(colocation, "score", ""), "INFINITY") != 0 ||
            !resource_related(resource, hf_xml_get_or(colocation, "rsc", "")))
            continue;
        primary = resource_in(cib, hf_xml_get_or(colocation, "with-rsc", ""));
        if ((!resource_is_vip(primary) || hf_xml_get(colocation, "with-rsc-role") != NULL) &&
            goes_with_vip(cib, primary, depth - 1))
            return true;
    }
    return false;
}

/* An earlier move of a VIP that left no constraint would outweigh the new constraint. */
static struct hf_error *end_placement(struct session *session, const struct request *request)
{
    const struct move *move = &request->wanted.move;
    const xmlNode *vip = leading_vip(request->before, resource_in(request->before, move->id));
    bool known;

    if ((move->away && !request->wanted.last_choice) || !request->live || vip == NULL ||
        !is_placed(request->before, vip))
        return NULL;
    return place(session, hf_xml_get_or(vip, "id", ""), NULL, &known);
}

/* --- failed moves --- */

/* Sets *after to a copy of the CIB with the edit applied. */
static struct hf_error *suppose(const xmlDoc *cib, session_editor *editor, void *context, xmlDoc **after)
{
    struct crm_edit edit;
    struct hf_error *error;

    *after = xmlCopyDoc((xmlDoc *)cib, 1);
    crm_edit_begin(&edit, hf_xml_child(xmlDocGetRootElement(*after), "configuration"));
    error = editor(&edit, context);
    if (error == NULL)
        error = crm_edit_finish(&edit);
    crm_edit_end(&edit);
    return error;
}

/* Changes the configuration from one state to another without waiting, and keeps changes by others. */
static struct hf_error *step(struct session *session, const xmlDoc *from, const xmlDoc *to)
{
    int64_t wait_ms = session->wait_ms;
    struct hf_error *error;

    session->wait_ms = -1;
    error = session_change_step(session, hf_xml_child(xmlDocGetRootElement(from), "configuration"),
                                hf_xml_child(xmlDocGetRootElement(to), "configuration"), STEP_UNDONE, NULL);
    session->wait_ms = wait_ms;
    return error;
}

/* Waits until the resource is back.  The caller reports where it really is, so an error is only a cause. */
static struct hf_error *await_return(struct session *session, const xmlDoc *now, const struct move *back)
{
    bool failed = false;
    struct hf_error *error = move_watch(session, now, back, &failed);

    return error != NULL ? error : move_check_done(session, back);
}

/* Removing the constraint is not enough, because stickiness would keep the resource on any node that it has
 * fallen back to.  A constraint for the previous node therefore replaces it for a while. */
static struct hf_error *take_back(struct session *session, struct request *request, const xmlDoc *now,
                                  const struct move *back, struct hf_error **astray)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *moved = NULL, *returned = NULL;
    struct move_edit pull = {.move = *back};
    struct hf_error *error = suppose(request->before, move_editor, &request->wanted, &moved);

    if (error != NULL || back->node == NULL)
        return error != NULL ? error : step(session, moved, request->before);
    error = suppose(request->before, move_editor, &pull, &returned);
    free(pull.left);
    if (error == NULL)
        error = step(session, moved, returned);
    if (error != NULL)
        return error;
    *astray = await_return(session, now, back);
    return step(session, returned, request->before);
}

/* Also restores the move constraints that place_vip() has cleared. */
static struct hf_error *place_back(struct session *session, const struct request *request, const xmlDoc *now,
                                   const struct move *back, struct hf_error **astray)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cleared = NULL;
    struct clear_edit old = {.id = back->id};
    bool known;
    struct hf_error *error = place(session, back->id, back->node, &known);

    if (error == NULL)
        error = suppose(request->before, clear_editor, &old, &cleared);
    if (error == NULL && old.cleared > 0)
        error = step(session, cleared, request->before);
    if (error != NULL || back->node == NULL)
        return error;
    *astray = await_return(session, now, back);
    return is_placed(request->before, resource_in(request->before, back->id))
               ? NULL
               : place(session, back->id, NULL, &known);
}

/* Returns the only node on which the resource runs or is promoted, or NULL. */
static char *only_node(const xmlDoc *cib, const char *id)
{
    char *node = NULL;

    if (cib != NULL)
        hf_error_free(current_node(cib, id, &node));
    return node;
}

static void describe_return(struct session *session, const struct move *back, struct hf_buf *text)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *node = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_settle(session, session->wait_ms);

    if (error == NULL)
        error = session_fresh(session, &cib);
    node = only_node(cib, back->id);
    if (error != NULL)
        hf_buf_puts(text, ", but the cluster has not settled");
    else if (node != NULL && (back->node == NULL || strcmp(node, back->node) == 0))
        hf_buf_printf(text, ", and the resource is on %s", node);
    else if (node != NULL)
        hf_buf_printf(text, ", but the resource is on %s instead of %s", node, back->node);
    else if (back->node != NULL)
        hf_buf_printf(text, ", but the resource has not returned to %s", back->node);
}

/* Returns the resource to its previous node after the move failed with the error `why'.  If it had no single
 * node, only the configuration is reverted. */
static struct hf_error *go_back(struct session *session, struct request *request, const struct hf_error *why)
{
    const struct move *move = &request->wanted.move;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *now = NULL;
    HF_CLEANUP(hf_freep) char *from = only_node(request->before, move->id);
    HF_CLEANUP(hf_buf_free) struct hf_buf where = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *astray = NULL, *error = session_fresh(session, &now);
    struct move back = {.id = move->id, .node = from, .promoted = move->promoted};

    if (error == NULL)
        error = request->placed ? place_back(session, request, now, &back, &astray)
                                : take_back(session, request, now, &back, &astray);
    request->undone = true;
    if (error != NULL)
        return hf_error_new(HF_FAILED,
                            "%s\nUndoing the move also failed: %s\n"
                            "hint: run 'holdfast resource clear %s' to remove what is left of the move",
                            hf_error_text(why), hf_error_text(error), move->id);
    result_forget(session);
    describe_return(session, &back, &where);
    return hf_error_new(HF_FAILED, "the move was undone%s\n%s%s%s", hf_buf_text(&where), hf_error_text(why),
                        astray != NULL ? "\nThe return also failed: " : "",
                        astray != NULL ? hf_error_text(astray) : "");
}

/* Handles a move that has not succeeded, and reverts it if it has failed.  Takes the error. */
static struct hf_error *conclude(struct session *session, struct request *request, struct hf_error *result)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = result;
    bool there = false;

    if (hf_error_kind(error) == HF_TIMED_OUT)
        return hf_error_new(HF_TIMED_OUT, "%s\nhint: run 'holdfast status --watch' to follow the move",
                            hf_error_text(error));
    if (hf_error_kind(error) != HF_FAILED || request->ban || session->force)
        return HF_STEAL(error);
    if (!request->failed)
        hf_error_free(move_came_up(session, &request->wanted.move, &there));
    if (!there)
        return go_back(session, request, error);
    if (!request->waits)
        return HF_STEAL(error);
    hf_write_line(session->writer, "The resource has moved, but there is a problem:");
    hf_write_lines(session->writer, hf_error_text(error));
    return NULL;
}

/* --- the commands --- */

static struct hf_error *await_move(struct session *session, struct request *request)
{
    const struct move *move = &request->wanted.move;
    struct hf_error *error = move_watch(session, request->before, move, &request->failed);

    if (error == NULL)
        error = request->changed ? outcome_check(session, request->before, NULL)
                                 : outcome_await_checks(session, request->before);
    if (error == NULL)
        error = move_check_done(session, move);
    /* The cluster may have settled before it noticed the move, so a failure can still be news. */
    if (!request->failed && (error == NULL || hf_error_kind(error) == HF_FAILED)) {
        struct hf_error *late = move_watch(session, request->before, move, &request->failed);

        if (late != NULL) {
            hf_error_free(error);
            error = late;
        }
    }
    if (error == NULL)
        outcome_warn_of_losses(session, request->before);
    else
        error = conclude(session, request, error);
    if (request->placed)
        return result_add(session, error, "%s is now on node %s. The move left no constraint.", move->id,
                          move->node);
    if (!request->undone)
        say_what_is_left(session, &request->wanted);
    return error;
}

/* The other node would try to promote the VIP again and again, while the owner keeps its lock. */
static struct hf_error *check_owner_is_managed(xmlDoc *cib, const struct move *move)
{
    HF_CLEANUP(hf_freep) char *owner = only_node(cib, move->id);

    if (owner == NULL || move->node == NULL || (strcmp(owner, move->node) == 0) != move->away)
        return NULL;
    return unmanaged_check_move(cib, move->id, owner);
}

/* Whether the move takes the resource from the only node that runs it. */
static bool needs_stop(xmlDoc *cib, const struct move *move)
{
    HF_CLEANUP(hf_freep) char *owner = only_node(cib, move->id);

    return owner != NULL && move->node != NULL && (strcmp(owner, move->node) == 0) == move->away;
}

static struct hf_error *carry_out(struct session *session, int argc, char **argv, struct request *request)
{
    HF_CLEANUP(hf_freep) char *here = NULL;
    struct move_edit *wanted = &request->wanted;
    struct hf_error *error;

    if (!request->ban && resource_is_anycast(resource_in(request->before, argv[1])))
        return hf_error_new(HF_REFUSED,
                            "%s is an anycast VIP, so it has no owner that could change\n"
                            "hint: to withdraw it from a node, run 'holdfast resource ban %s NODE'",
                            argv[1], argv[1]);
    error = read_arguments(argc, argv, request->before, wanted, &here);
    wanted->last_choice = wanted->move.away && !request->ban &&
                          goes_with_vip(request->before, resource_in(request->before, argv[1]), CHAIN_MAX);
    if (error == NULL && request->live && !session->force &&
        resource_is_vip(resource_in(request->before, argv[1])))
        error = check_owner_is_managed(request->before, &wanted->move);
    if (error == NULL && !resource_is_vip(resource_in(request->before, argv[1])) &&
        needs_stop(request->before, &wanted->move))
        unmanaged_warn_of_request(session, argv + 1, 1, UNMANAGED_STOP);
    if (error == NULL && request->ban && request->live && needs_stop(request->before, &wanted->move))
        move_warn_of_ban(request->before, &wanted->move);
    if (error == NULL && !wanted->move.away && !session->force)
        error = move_check_target(session, request->before, &wanted->move);
    session->wait_ms = -1; /* the changes must return at once, so that the move can be watched */
    if (error == NULL && !request->ban && request->live && wanted->until[0] == '\0' &&
        resource_is_vip(resource_in(request->before, argv[1])))
        error = move_vip(session, request);
    else if (error == NULL && !wanted->move.away && !session->force)
        error = move_check_company(session, request->before, &wanted->move);
    if (error == NULL && !request->placed)
        error = leave_constraint(session, request);
    if (error == NULL && !request->placed)
        error = end_placement(session, request);
    session->wait_ms = request->wait_ms;
    return error != NULL || request->wait_ms < 0 ? error : await_move(session, request);
}

static struct hf_error *move_or_ban(struct session *session, int argc, char **argv, bool ban)
{
    struct request request = {.wanted.move.away = ban,
                              .ban = ban,
                              .live = session->file == NULL &&
                                      (session->dry_run || !session_is_collecting(session))};
    int64_t wait_ms = session->wait_ms;
    struct until until;
    struct hf_error *error = until_take(&argc, argv, time(NULL), &until);

    argc = command_force(session, argc, argv);
    if (error == NULL)
        error = session_cib(session, &request.before);
    request.wanted.note = until.note;
    snprintf(request.wanted.until, sizeof(request.wanted.until), "%s", until.end);
    request.waits = !ban && request.live && wait_ms < 0 && !session->dry_run;
    request.wait_ms = request.waits ? MOVE_WAIT_MS : request.live && !session->dry_run ? wait_ms : -1;
    if (error == NULL)
        error = carry_out(session, argc, argv, &request);
    session->wait_ms = wait_ms;
    free(request.wanted.left);
    free(request.goal);
    xmlFreeDoc(request.before);
    until_clear(&until);
    return error;
}

struct hf_error *run_move(struct session *session, int argc, char **argv)
{
    return move_or_ban(session, argc, argv, false);
}

struct hf_error *run_ban(struct session *session, int argc, char **argv)
{
    return move_or_ban(session, argc, argv, true);
}

struct hf_error *run_unmove(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct clear_edit wanted = {.id = argv[1]};
    struct session_edit edit = {.editor = clear_editor, .context = &wanted};
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *resource = cib == NULL ? NULL : resource_in(cib, argv[1]);
    bool placed = false;

    if (error == NULL && session->file == NULL && resource_is_vip(resource) && is_placed(cib, resource))
        error = place(session, argv[1], NULL, &placed);
    if (placed)
        error = result_add(session, error, "%s the manual placement of %s.",
                           session->dry_run ? "Would clear" : "Cleared", argv[1]);
    if (error == NULL)
        error = session_change(session, &edit, NULL);
    if (error == NULL && wanted.cleared == 0 && !placed)
        hf_write_line(session->writer, "'%s' was neither moved nor banned.", argv[1]);
    return error;
}
