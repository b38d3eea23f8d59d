/* cmd_setup.c - `holdfast setup' and `holdfast join': from a bare machine to a cluster. */
#include <stdio.h>
#include <string.h>

#include "cli/commands/failed_stops.h"
#include "cli/postgres/nodes.h"
#include "cli/shell/command.h"
#include "cli/simulate/outage.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/process/program.h"
#include "proto/conf/guard_conf.h"
#include "lib/ini.h"
#include "lib/print.h"
#include "setup/address.h"
#include "setup/arbiter_paths.h"
#include "setup/first_node.h"
#include "setup/leave.h"
#include "setup/machine.h"
#include "setup/token_input.h"

enum { JOIN_MS = 600000, NODES_MAX = 32 };

static struct hf_error *read_number(const char *option, const char *text, uint32_t least, uint32_t most,
                                    uint32_t *value)
{
    return hf_ini_number(text, false, least, most, value)
               ? NULL
               : hf_error_new(HF_USAGE, "%s: found '%s', expected a number from %u to %u", option, text,
                              least, most);
}

static struct hf_error *read_lease(const char *text, uint32_t *ms)
{
    return hf_ini_number(text, true, GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS, ms)
               ? NULL
               : hf_error_new(HF_USAGE, "--lease: found '%s', expected a time from %dms to %ds", text,
                              GUARD_LEASE_MIN_MS, GUARD_LEASE_MAX_MS / 1000);
}

static struct hf_error *read_wish(int argc, char **argv, struct setup_wish *wish)
{
    struct hf_error *error = NULL;

    for (int i = 1; i < argc && error == NULL; i++) {
        const char *word = argv[i], *value = strncmp(word, "--", 2) == 0 ? strchr(word, '=') : NULL;
        size_t length = value != NULL ? (size_t)(value++ - word) : strlen(word);

        if (word[0] != '-') {
            if (wish->cluster != NULL)
                return hf_error_new(HF_USAGE, "unexpected argument '%s' after the cluster name '%s'", word,
                                    wish->cluster);
            wish->cluster = word;
            continue;
        }
        if (value == NULL && i + 1 < argc)
            value = argv[++i];
        if (value == NULL)
            return hf_error_new(HF_USAGE, "%s needs a value", word);
        if (strncmp(word, "--arbiter", length) == 0 && length == strlen("--arbiter"))
            wish->arbiter = value;
        else if (strncmp(word, "--address", length) == 0 && length == strlen("--address"))
            wish->addresses = value;
        else if (strncmp(word, "--nodes", length) == 0 && length == strlen("--nodes"))
            error = read_number("--nodes", value, 1, NODES_MAX, &wish->nodes);
        else if (strncmp(word, "--port", length) == 0 && length == strlen("--port"))
            error = read_number("--port", value, 1, UINT16_MAX, &wish->port);
        else if (strncmp(word, "--lease", length) == 0 && length == strlen("--lease"))
            error = read_lease(value, &wish->lease_ms);
        else
            error = hf_error_new(
                HF_USAGE, "found '%s', expected --arbiter, --nodes, --lease, --address or --port", word);
    }
    return error;
}

static void write_state(struct hf_writer *writer, const struct setup_state *state)
{
    hf_write_string(writer, "cluster", NULL, state->cluster);
    hf_write_string(writer, "nodes", NULL, state->nodes);
    hf_write_string(writer, "arbiter", NULL, state->arbiter);
    hf_write_line(writer, "Cluster %s: %s%s%s", state->cluster, state->nodes,
                  *state->arbiter != '\0' ? ", arbiter " : "", state->arbiter);
    if (state->count > 0)
        hf_write_line(writer, "Run as root within an hour:");
    hf_write_list(writer, "joins");
    for (size_t i = 0; i < state->count; i++) {
        const char *on = state->joins[i].on == NULL ? "another node" : state->joins[i].on;

        hf_write_object(writer, NULL);
        hf_write_string(writer, "on", NULL, on);
        hf_write_string(writer, "token", NULL, state->joins[i].token);
        hf_write_line(writer, "  on %s:  holdfast join %s", on, state->joins[i].token);
        hf_write_end(writer);
    }
    hf_write_end(writer);
}

static void write_rekeyed(struct hf_writer *writer, const struct setup_state *state)
{
    static const char warning[] =
        "corosync.conf does not enable encryption, so new keys do not lock out a lost machine.";

    if (state->count == 0 && state->has_corosync_key)
        hf_write_line(writer, "The nodes have new keys.");
    else if (state->count == 0 && state->has_lock_key)
        hf_write_line(writer, "The lock servers have a new key.");
    if (state->has_corosync_key)
        return;
    hf_write_string(writer, "warning", NULL, warning);
    hf_write_line(writer, "WARNING  %s", warning);
    hf_write_line(writer, "hint: set crypto_cipher and crypto_hash; see corosync.conf(5)");
}

/* This is only a warning, because the name may be added to DNS later. */
static struct hf_error *check_arbiter(struct session *session, const char *list)
{
    HF_CLEANUP(hf_freep) char *name = list != NULL ? arbiter_paths_unresolved(list) : NULL;

    if (name == NULL)
        return NULL;
    hf_print_message(
        "holdfast: warning: cannot resolve the arbiter's name '%s'\n"
        "hint: add it to DNS or to /etc/hosts on every node, or repeat this command with the correct name\n",
        name);
    return command_confirm(session, "Use this name anyway?");
}

static struct hf_error *grant(struct session *session, const struct setup_wish *wish)
{
    struct setup_state state = {0};
    struct hf_error *error = check_arbiter(session, wish->moved_to != NULL ? wish->moved_to : wish->arbiter);

    if (error != NULL)
        return error;
    error = setup_begin(wish, &state);

    if (error == NULL && wish->rekeys)
        write_rekeyed(session->writer, &state);
    if (error == NULL && state.count == 0 && wish->replaced != NULL)
        hf_write_line(session->writer, "%s had already joined, and is now a lock server.", wish->replaced);
    if (error == NULL)
        write_state(session->writer, &state);
    setup_state_free(&state);
    return error;
}

static void suggest_watchdog(struct hf_writer *writer)
{
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = machine_guard(&guard);

    if (error == NULL && guard.watchdog == NULL)
        hf_write_line(writer, "hint: when all machines have joined, 'holdfast watchdog on' makes a node that "
                              "hangs reset itself");
}

struct hf_error *run_setup(struct session *session, int argc, char **argv)
{
    struct setup_wish wish = {0};
    struct hf_error *error = read_wish(argc, argv, &wish);

    if (error == NULL)
        error = grant(session, &wish);
    if (error == NULL)
        suggest_watchdog(session->writer);
    return error;
}

struct hf_error *run_replace(struct session *session, int argc, char **argv)
{
    struct hf_error *error = command_confirm(
        session, "Is node %s permanently lost, and should a new machine replace it?", argv[1]);

    return error != NULL ? error : grant(session, &(struct setup_wish){.replaced = argv[1]});
}

struct hf_error *run_move_arbiter(struct session *session, int argc, char **argv)
{
    return grant(session, &(struct setup_wish){.moved_to = argv[1]});
}

struct hf_error *run_rekey(struct session *session, int argc, char **argv)
{
    return grant(session, &(struct setup_wish){.rekeys = true});
}

/* Returns the length without a trailing newline. */
static int length_of_lines(const char *text)
{
    size_t length = strlen(text);

    return (int)(length > 0 && text[length - 1] == '\n' ? length - 1 : length);
}

struct hf_error *run_join(struct session *session, int argc, char **argv)
{
    char *words[] = {(char *)"holdfast-join", (char *)"-", NULL};
    struct hf_child_spec spec = {.path = HF_LIBEXECDIR "/holdfast-join", .argv = words};
    struct program_result result = {0};
    struct setup_token token;
    struct hf_error *error = token_input(argc - 1, argv + 1, &token);
    HF_CLEANUP(hf_freep) char *input = error == NULL ? token_write(&token) : NULL;
    const char *text;

    spec.input = input;
    token_free(&token);
    if (error == NULL)
        error = program_run(&spec, JOIN_MS, SESSION_TEXT_LIMIT, &result);
    text = hf_buf_text(error == NULL && result.code != 0 ? &result.errors : &result.output);
    if (strncmp(text, "holdfast-join: ", strlen("holdfast-join: ")) == 0)
        text += strlen("holdfast-join: ");
    if (error == NULL && result.code != 0)
        error = hf_error_new(result.code <= HF_CONFLICT ? (enum hf_error_kind)result.code : HF_FAILED, "%.*s",
                             length_of_lines(text), text);
    if (error == NULL) {
        HF_CLEANUP(hf_freep) char *line = hf_strndup(text, strcspn(text, "\n"));

        hf_write_string(session->writer, "joined", NULL, line);
        hf_write_raw(session->writer, text);
    }
    program_result_free(&result);
    return error;
}

struct hf_error *run_address(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char *old_conf = postgres_nodes_read_conf();
    struct hf_error *error = address_change(argv[1]);

    if (error != NULL)
        return error;
    error = postgres_nodes_follow(session, old_conf);
    if (error != NULL)
        hf_print_message("holdfast: warning: a PostgreSQL resource may still have the old address in its "
                         "parameter 'nodes': %s\n",
                         hf_error_text(error));
    hf_error_free(error);
    hf_write_line(session->writer, "Changed this node's cluster address to %s.", argv[1]);
    hf_write_line(session->writer, "hint: remove the old address while this node is in standby, because open "
                                   "connections still use it");
    return NULL;
}

/* The node would not stop them, and the cluster would forget them. */
static struct hf_error *check_nothing_is_parked(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *cib = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *unknown = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const char *self, *parked;

    if (unknown == NULL)
        unknown = session_cib(session, &cib);
    if (unknown != NULL)
        return NULL;
    self = hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", "");
    parked = cib_own_value(cib_node(xmlDocGetRootElement(cib), self), CIB_ATTRIBUTES, HISTORY_PARKED);
    if (parked == NULL)
        return NULL;
    return hf_error_new(
        HF_REFUSED,
        "this node has resources that the cluster may not stop: %s\n"
        "hint: put them under the cluster's control again, and run 'holdfast --wait node standby %s'",
        parked, self);
}

static struct hf_error *leave_here(const struct session *session)
{
    pid_t watcher = failed_stops_watch(session);
    struct hf_error *error = leave_cluster(session->force);

    failed_stops_end(watcher);
    return error;
}

struct hf_error *run_leave(struct session *session, int argc, char **argv)
{
    struct hf_error *error = argc > 1 || session->force ? NULL : check_nothing_is_parked(session);

    if (error != NULL)
        return error;
    outage_warn(session, ABSENCE_VOTE, argv + 1, argc - 1);
    error = command_confirm(session, "Remove %s from the cluster permanently?",
                            argc > 1 ? argv[1] : "this machine");
    if (error == NULL)
        error = argc > 1 ? leave_for(argv[1], session->force) : leave_here(session);
    if (error == NULL && argc > 1)
        hf_write_line(session->writer, "Removed node %s from the cluster.", argv[1]);
    else if (error == NULL)
        hf_write_line(
            session->writer,
            "This machine has left the cluster. Its configuration files were renamed with the suffix .left.");
    return error;
}
