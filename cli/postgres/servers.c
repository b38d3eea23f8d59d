/* servers.c - `holdfast postgres set', `restart' and `reinit'. */
#include <string.h>

#include "cli/postgres/helpers.h"
#include "cli/postgres/operations.h"
#include "cli/postgres/pause.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/shell/syntax.h"
#include "lib/clock.h"
#include "lib/print.h"
#include "lib/utf8.h"
#include "lib/xml.h"

enum { POLL_MS = 250, STREAM_MS = 60000, ORDER_MS = 10 * 60 * 1000 };

/* --- set --- */

/* A value may be in single quotes, as it would be in postgresql.conf. */
static struct hf_error *set_read(int count, char **words, struct hf_buf *lines)
{
    for (int i = 0; i < count; i++) {
        const char *equals = strchr(words[i], '='), *value = equals != NULL ? equals + 1 : "";
        int length = (int)strlen(value),
            is_quoted = length >= 2 && *value == '\'' && strchr(value + 1, '\'') == value + length - 1;

        if (equals == NULL || !hf_utf8_is_valid(words[i], HF_CHARS_LINE))
            return hf_error_new(HF_USAGE, "found '%s', expected NAME=VALUE on one line, in UTF-8", words[i]);
        hf_buf_printf(lines, "%.*s=%.*s\n", (int)(equals - words[i]), words[i], length - 2 * is_quoted,
                      value + is_quoted);
    }
    return count > 0 ? syntax_check_settings(count, words) : hf_error_new(HF_USAGE, "a setting is missing");
}

/* A failure on one node does not keep the others from getting the change.  Returns the first error. */
static struct hf_error *set_ask_all(const struct postgres_view *view, const char *question, const char *lines,
                                    struct hf_buf *done)
{
    struct hf_error *first = NULL;

    for (size_t i = 0; i < view->database->n_nodes; i++) {
        const struct status_node *node = view->database->nodes[i].node;
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

        if (!node->online && view->session->force)
            continue;
        error =
            node->online
                ? helpers_ask(view->session, node->name, view->id, question, lines, NULL)
                : hf_error_new(HF_REFUSED,
                               "refused (--force overrides): %s is offline, and would keep its old settings",
                               node->name);
        if (error == NULL)
            hf_buf_printf(done, "%s%s", done->length > 0 ? ", " : "", node->name);
        else if (first == NULL)
            first = HF_STEAL(error);
    }
    return first;
}

static const struct status_database_node *first_pending(const struct status_database *database)
{
    for (size_t i = 0; i < database->n_nodes; i++)
        if (database->nodes[i].pending != NULL)
            return &database->nodes[i];
    return NULL;
}

struct hf_error *postgres_set(struct postgres_view *view, int count, char **words)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0}, checked = {0}, changed = {0};
    struct hf_error *error = set_read(count, words, &lines);
    const struct status_database_node *pending;
    const struct finding *unsafe;

    if (error == NULL)
        error = set_ask_all(view, "check", lines.data, &checked);
    if (error == NULL)
        error = set_ask_all(view, "set", lines.data, &changed);
    if (error != NULL)
        return changed.length > 0 ? hf_error_wrap(error, "the change is confirmed only on %s", changed.data)
                                  : error;
    error = result_add(view->session, postgres_view_refresh(view), "Changed the settings on %s.",
                       hf_buf_text(&changed));
    if (error != NULL)
        return error;
    unsafe = findings_find(&view->snapshot.report->findings, FINDING_DATABASE_UNSAFE_SETTING, view->id, NULL);
    if (unsafe != NULL)
        hf_print_message("holdfast: warning: %s\n", unsafe->message);
    pending = first_pending(view->database);
    hf_write_bool(view->session->writer, "pending-restart", NULL, pending != NULL);
    return pending == NULL ? NULL
                           : result_add(view->session, NULL, "Run 'holdfast postgres restart' to apply %s.",
                                        pending->pending);
}

/* --- orders that the node's agent carries out --- */

static void hurry_monitors(const struct postgres_view *view)
{
    HF_CLEANUP(hf_freep) char *hurry = hf_asprintf("<hurry resource=\"%s\"/>", view->id);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

    hf_error_free(session_call(view->session, hurry, SESSION_CALL_MS, &reply));
}

static struct hf_error *order_and_wait(struct postgres_view *view, const char *node, const char *order)
{
    int64_t deadline = hf_monotonic_ms() + (view->session->wait_ms > 0 ? view->session->wait_ms : ORDER_MS);
    struct hf_error *error = helpers_ask(view->session, node, view->id, order, NULL, NULL);

    if (error != NULL)
        return error;
    hurry_monitors(view);
    while (hf_monotonic_ms() < deadline) {
        HF_CLEANUP(hf_freep) char *answer = NULL;

        hf_sleep_ms(POLL_MS);
        error = helpers_ask(view->session, node, view->id, "progress", NULL, &answer);
        if (error != NULL || !helpers_say(answer, "open", "true"))
            return error;
    }
    return hf_error_new(
        HF_TIMED_OUT,
        "%s has not finished, and continues in the background\nhint: run 'holdfast postgres status'", node);
}

static struct hf_error *restart_node(struct postgres_view *view, const struct status_database_node *node)
{
    HF_CLEANUP(hf_freep) char *name = hf_strdup(node->node->name);
    bool is_primary = node == view->database->primary;
    struct hf_child holder = {0};
    struct hf_error *error = is_primary ? postgres_pause(view, &holder) : NULL;

    if (error != NULL)
        return error;
    error = postgres_resume(&holder, order_and_wait(view, name, "restart"));
    hurry_monitors(view);
    if (error == NULL)
        error =
            postgres_view_await(view, name, is_primary ? POSTGRES_PRIMARY : POSTGRES_STREAMING, STREAM_MS);
    if (error == NULL)
        hf_write_string(view->session->writer, NULL, NULL, name);
    return result_add(view->session, hf_error_wrap(error, "the restart has stopped"),
                      "Restarted the %s on %s.", is_primary ? "primary" : "standby", name);
}

/* A standby can lower a limit only after it has replayed the primary's change. */
static struct hf_error *restart_after_primary(struct postgres_view *view, size_t index)
{
    HF_CLEANUP(hf_freep) char *name = hf_strdup(view->database->nodes[index].node->name);
    struct hf_error *error = postgres_view_await(view, name, POSTGRES_STREAMING, STREAM_MS);
    const struct status_database_node *node;

    if (error == NULL)
        error = postgres_view_node(view, name, &node);
    return error != NULL || node->pending == NULL ? error : restart_node(view, node);
}

static bool is_running_standby(const struct status_database_node *node)
{
    return strcmp(node->role, "standby") == 0 && node->is_started && !node->node->maintenance;
}

/* A standby that does not run may have failed because of the very settings that the primary is about to get.
 */
static struct hf_error *restart_check(struct postgres_view *view)
{
    struct hf_error *error = postgres_view_settle(view);

    if (error == NULL && view->database->successor == NULL && view->database->n_nodes > 1 &&
        !view->session->force)
        return hf_error_new(HF_REFUSED, "refused (--force overrides): no standby could take over if the "
                                        "primary failed to start\nhint: run 'holdfast postgres status'");
    return error;
}

/* Standbys go first, which also tries the new settings before the primary depends on them. */
struct hf_error *postgres_restart(struct postgres_view *view, int count, char **words)
{
    struct hf_error *error = restart_check(view);
    const struct status_database_node *pending;

    if (error != NULL)
        return error;
    hf_write_list(view->session->writer, "restarted");
    for (size_t i = 0; error == NULL && i < view->database->n_nodes; i++) {
        const struct status_database_node *node = &view->database->nodes[i];

        if (is_running_standby(node) && node->replication != NULL && view->database->successor != NULL &&
            !(node->lowers_limit && strchr(node->pending, ',') == NULL))
            error = restart_node(view, node);
    }
    if (error == NULL)
        error = restart_check(view);
    if (error == NULL)
        error = restart_node(view, view->database->primary);
    for (size_t i = 0; error == NULL && i < view->database->n_nodes; i++)
        if (is_running_standby(&view->database->nodes[i]))
            error = restart_after_primary(view, i);
    hf_write_end(view->session->writer);
    pending = error == NULL ? first_pending(view->database) : NULL;
    if (pending != NULL)
        hf_print_message("holdfast: warning: %s still has a pending change of %s\nhint: a standby's limits "
                         "cannot be below the primary's; 'holdfast postgres set' changes all nodes\n",
                         pending->node->name, pending->pending);
    return error;
}

struct hf_error *postgres_reinit(struct postgres_view *view, int count, char **words)
{
    const struct status_database_node *node;
    struct hf_error *error = postgres_view_node(view, words[0], &node);

    if (error == NULL)
        error = postgres_view_need_primary(view);
    if (error != NULL)
        return error;
    if (node == view->database->primary)
        return hf_error_new(HF_REFUSED, "%s is the primary\nhint: run 'holdfast postgres switchover' first",
                            words[0]);
    if (!node->is_started || node->node->maintenance)
        return hf_error_new(HF_REFUSED,
                            "the cluster is not running %s on %s\nhint: run 'holdfast explain %s'", view->id,
                            words[0], view->database->clone);
    error = command_confirm(view->session, "Replace the data on %s with a copy from %s?", words[0],
                            view->database->primary->node->name);
    if (error == NULL)
        error = order_and_wait(view, words[0], "reinit");
    if (error == NULL)
        error = postgres_view_await(view, words[0], POSTGRES_STREAMING, STREAM_MS);
    if (error == NULL)
        hf_write_string(view->session->writer, "node", NULL, words[0]);
    return result_add(view->session, error,
                      "%s has a new copy of %s, and is streaming. Its old files are kept.", words[0],
                      view->id);
}
