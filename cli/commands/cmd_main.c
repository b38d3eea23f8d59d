/* cmd_main.c - the commands that stand alone: status, verify, simulate, explain, help, version. */
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <strings.h>
#include <time.h>

#include "cli/config/resources.h"
#include "cli/simulate/explain.h"
#include "cli/commands/cmd_drill.h"
#include "cli/commands/cmd_lease.h"
#include "cli/shell/command.h"
#include "cli/config/constraints.h"
#include "cli/session/snapshot.h"
#include "daemon/cib/query.h"
#include "status/render/nagios.h"
#include "status/render/locks.h"
#include "cli/config/gated.h"
#include "cli/config/idle_vips.h"
#include "cli/config/stuck_vips.h"
#include "cli/config/shared_units.h"
#include "cli/config/moves.h"
#include "daemon/cib/support.h"
#include "fence/unusable.h"
#include "cli/config/options.h"
#include "cli/config/review.h"
#include "cli/config/rules.h"
#include "cli/simulate/simulate.h"
#include "cli/config/statements.h"
#include "status/render/overview.h"
#include "status/render/status.h"
#include "cli/config/until.h"
#include "cli/commands/watch.h"
#include "status/render/why.h"
#include "daemon/cib/document.h"
#include "daemon/cib/schema-upgrade.h"
#include "daemon/sched/sched.h"
#include "lib/xml.h"
#include "lib/xml_copy.h"
#include "cli/session/why_locks.h"

/* --- status --- */

/* What a word of crm_mon adds: NULL for what is printed anyway. */
static struct hf_error *status_part(const char *word, command_function **part)
{
    static const struct {
        const char *word;
        command_function *part;
    } parts[] = {{"-1", NULL},
                 {"all", NULL},
                 {"inactive", NULL},
                 {"protection", NULL},
                 {"full", run_operations},
                 {"detail", run_operations},
                 {"verbose", run_operations},
                 {"ops", run_operations},
                 {"timing", run_operations},
                 {"failcounts", run_all_failcounts},
                 {"tickets", run_tickets}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts); i++)
        if (strcmp(word, parts[i].word) == 0) {
            *part = parts[i].part;
            return NULL;
        }
    return hf_error_new(HF_USAGE,
                        "unknown argument '%s'\n"
                        "hint: use --brief, --watch, --nagios, all, inactive, full, detail, ops, timing, "
                        "failcounts, tickets or protection",
                        word);
}

static struct hf_error *write_brief(struct session *session)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    struct hf_error *error = snapshot_take_promptly(session, &snapshot);
    struct brief brief;

    if (snapshot_arbiter_instead(session, &error, ARBITER_VIEW_BRIEF) || error != NULL)
        return error;
    brief = brief_of(snapshot.report);
    brief_write(session->writer, &brief, watch_has_colour());
    brief_free(&brief);
    return NULL;
}

/* Every error is UNKNOWN, because Nagios would read the usual exit codes 1 and 2 as verdicts. */
static void write_nagios(struct session *session, int argc)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = argc > 2
                                 ? hf_error_new(HF_USAGE, "--nagios cannot be combined with other arguments")
                                 : snapshot_take_promptly(session, &snapshot);

    if (argc <= 2 && snapshot_arbiter_instead(session, &error, ARBITER_VIEW_NAGIOS))
        return;
    if (error == NULL && hf_xml_child(hf_xml_child(snapshot.report->root, "status"), "node_state") == NULL)
        error = hf_error_new(HF_REFUSED, "the cluster has no status yet, or this user may not read it");
    if (error != NULL) {
        session->verdict = nagios_write_unknown(session->writer, hf_error_text(error));
        return;
    }

    const struct status_report *report = snapshot.report;
    HF_CLEANUP(hf_freep) char *nodes = hf_asprintf("nodes_online=%d;;;0;%d", report->n_online, report->model->n_nodes);

    session->verdict = nagios_write(session->writer, report->cluster != NULL ? report->cluster : "the cluster",
                                    &report->findings, nodes);
}

static void write_why(struct session *session, const struct status_report *report)
{
    HF_CLEANUP(why_locks_clear) struct why_locks locks = {0};

    if (session->file == NULL && !report->model->have_quorum && report->n_troubles > 0)
        locks = why_locks_ask();
    why_write(session->writer, report, &locks);
}

/* --brief, --nagios or --watch[=SECONDS] in place of the words of crm_mon; *done: it was one of them. */
static struct hf_error *status_option(struct session *session, int argc, char **argv, bool *done)
{
    const char *word = argc > 1 ? argv[1] : "";
    bool brief = strcmp(word, "--brief") == 0, watch = strcmp(word, "--watch") == 0;
    int64_t interval_ms = 1000;

    for (int i = 1; i < argc; i++)
        if (strcmp(argv[i], "--nagios") == 0) {
            write_nagios(session, argc);
            *done = true;
            return NULL;
        }
    if (strncmp(word, "--watch=", 8) == 0) {
        if (!parse_duration(word + 8, &interval_ms) || interval_ms < 100 || interval_ms > 3600000)
            return hf_error_new(HF_USAGE, "invalid interval '%s'\nhint: --watch accepts 100ms to 1h", word + 8);
        watch = true;
    }
    *done = brief || watch;
    /* The screen is brief anyway. */
    for (int i = 2; i < argc && *done; i++)
        if (strcmp(argv[i], "--brief") != 0 && strcmp(argv[i], "--watch") != 0)
            return hf_error_new(HF_USAGE, "'%s' cannot be combined with %s", argv[i], word);
        else
            watch = watch || strcmp(argv[i], "--watch") == 0;
    if (!*done)
        return NULL;
    return watch ? watch_run(session, interval_ms) : write_brief(session);
}

static int terminal_rows(void)
{
    struct winsize size = {0};

    return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 ? size.ws_row : 24;
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    command_function *parts[3] = {NULL};
    enum protection_names names = session->file == NULL ? PROTECTION_FEW : PROTECTION_NO_TEXT;
    bool done = false;
    struct hf_error *error = status_option(session, argc, argv, &done);

    if (done)
        return error;
    for (int i = 1; i < argc && error == NULL; i++) {
        error = status_part(argv[i], &parts[i - 1]);
        if (strcmp(argv[i], "protection") == 0)
            names = PROTECTION_ALL;
    }
    if (error != NULL)
        return error;
    error = snapshot_take_promptly(session, &snapshot);
    if (snapshot_arbiter_instead(session, &error, ARBITER_VIEW_FULL) || error != NULL)
        return error;
    if (argc == 1 && !session->json && isatty(STDOUT_FILENO)) {
        overview_write(session->writer, snapshot.report, terminal_rows(), watch_has_colour());
        return NULL;
    }
    status_write(session->writer, snapshot.report, names);
    write_why(session, snapshot.report);
    moves_write(session->writer, snapshot.cib);
    until_write(session->writer, snapshot.cib, time(NULL));
    locks_write(session->writer, snapshot.report);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(parts) && error == NULL; i++)
        if (parts[i] != NULL) {
            hf_write_line(session->writer, "%s", "");
            error = parts[i](session, 1, (char *[]){(char *)"status", NULL});
        }
    return error;
}

/* --- verify --- */

static void write_warning(struct hf_writer *writer, const char *text)
{
    hf_write_string(writer, NULL, NULL, text);
    hf_write_with_hint(writer, "", "warning: %s", text);
}

static void write_doubt(struct hf_writer *writer, struct hf_error *error)
{
    if (error != NULL)
        write_warning(writer, hf_error_text(error));
    hf_error_free(error);
}

/* Only an instance of a promotable clone can be promoted. */
static struct hf_error *role_check(const xmlNode *resource)
{
    const char *role = hf_xml_get(cib_own_pair(resource, CIB_META, "target-role"), "value");
    struct hf_error *error = NULL;

    if (role != NULL && (strcasecmp(role, "Promoted") == 0 || strcasecmp(role, "Master") == 0) &&
        resource_promotable(resource) == NULL)
        return hf_error_new(HF_REFUSED,
                            "%s %s: target-role=%s has no effect: it is not in a promotable clone",
                            (const char *)resource->name, hf_xml_get_or(resource, "id", ""), role);
    HF_XML_EACH_ANY (child, resource)
        if (error == NULL && crm_section_of((const char *)child->name) != NULL)
            error = role_check(child);
    return error;
}

static void write_absent(void *context, const xmlNode *element, const char *attribute, const char *name)
{
    HF_CLEANUP(hf_freep) char *text = constraint_absent_text(element, attribute, name);

    write_warning(context, text);
}

static void write_unsupported(void *context, const struct cib_unsupported_use *use)
{
    write_warning(context, use->message);
}

static void write_warning_text(void *context, const char *message)
{
    write_warning(context, message);
}

/* What the command line would refuse, were it written here. */
static void write_doubts(struct hf_writer *writer, const xmlNode *configuration)
{
    struct crm_edit edit;

    crm_edit_begin(&edit, (xmlNode *)configuration);
    HF_XML_EACH_ANY (section, configuration) {
        HF_XML_EACH_ANY (element, section) {
            const char *name = (const char *)section->name;
            struct hf_error *error = strcmp(name, "constraints") == 0 ? constraint_check(&edit, element)
                                                                      : option_check_element(element, name);

            if (error == NULL)
                error = rule_check(element);
            if (error == NULL)
                error = review_colocation(element);
            if (error == NULL && strcmp(name, "resources") == 0)
                error = role_check(element);
            if (error == NULL)
                error = review_vip(element);
            write_doubt(writer, error);
        }
    }
    write_doubt(writer, statements_check_steps(hf_xml_child(configuration, "resources")));
    write_doubt(writer, topology_check(&edit, hf_xml_child(configuration, "fencing-topology")));
    cib_configuration_each_absent(configuration, write_absent, writer);
    cib_each_unsupported(configuration, write_unsupported, writer);
    fence_each_unusable(configuration, write_unsupported, writer);
    gated_each_warning(NULL, configuration, write_warning_text, writer);
    shared_units_each_warning(NULL, configuration, write_warning_text, writer);
    idle_vips_each_warning(NULL, configuration, write_warning_text, writer);
    stuck_vips_each_warning(NULL, configuration, write_warning_text, writer);
    crm_edit_end(&edit);
}

struct hf_error *write_warnings(struct hf_writer *writer, const xmlDoc *cib)
{
    struct sched_input input = {.now = (int64_t)time(NULL)};
    struct sched_output *output;
    struct hf_error *error = sched_run(cib, &input, &output);
    const char *const *warning;
    int count;

    if (error != NULL)
        return error;
    warning = sched_warnings(output, &count);
    hf_write_list(writer, "warnings");
    write_doubts(writer, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
    for (int i = 0; i < count; i++)
        write_warning(writer, warning[i]);
    hf_write_end(writer);
    sched_output_free(output);
    return NULL;
}

void write_upgraded(struct hf_writer *writer, const char *lines)
{
    if (*lines == '\0')
        return;
    hf_write_list(writer, "upgraded");
    for (size_t length; *lines != '\0'; lines += length + (lines[length] == '\n')) {
        length = strcspn(lines, "\n");
        HF_CLEANUP(hf_freep) char *line = hf_strndup(lines, length);

        hf_write_string(writer, NULL, NULL, line);
        hf_write_line(writer, "upgraded: %s", line);
    }
    hf_write_end(writer);
}

/* Not every message begins with the file. */
static struct hf_error *name_source(struct hf_error *error, const char *source)
{
    return error == NULL || strncmp(hf_error_text(error), source, strlen(source)) == 0
               ? error
               : hf_error_wrap(error, "%s", source);
}

static struct hf_error *verify_text(struct session *session, const char *text, size_t length,
                                    const char *source)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf upgraded = {0};
    struct cib_document *document = NULL;
    xmlDoc *cib;
    struct hf_error *error;

    error = cib_document_read(session_schema(session), text, length, source, true, &upgraded, &document);
    if (error != NULL)
        return name_source(error, source);
    cib = xmlNewDoc((const xmlChar *)"1.0");
    xmlDocSetRootElement(cib, hf_xml_copy(cib_document_root(document), cib));
    cib_document_free(document);
    error = gated_verify(xmlDocGetRootElement(cib));
    if (error != NULL) {
        xmlFreeDoc(cib);
        return name_source(error, source);
    }
    hf_write_bool(session->writer, "valid", NULL, true);
    write_upgraded(session->writer, hf_buf_text(&upgraded));
    error = write_warnings(session->writer, cib);
    if (error == NULL)
        hf_write_line(session->writer, "%s is valid.", source);
    xmlFreeDoc(cib);
    return error;
}

static struct hf_error *run_verify(struct session *session, int argc, char **argv)
{
    const char *file = argc > 1 ? argv[1] : session->file;
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length;
    struct hf_error *error;

    if (file == NULL) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;

        error = session_cib(session, &cib);
        if (error != NULL)
            return error;
        text = hf_xml_text(xmlDocGetRootElement(cib), true);
        return verify_text(session, text, strlen(text), "the cluster's configuration");
    }
    error = session_read_text(file, SESSION_FILE_LIMIT, &text, &length);
    return error != NULL
               ? error
               : verify_text(session, text, length, strcmp(file, "-") == 0 ? "standard input" : file);
}

/* --- simulate --- */

static struct hf_error *live_cib(void *context, xmlDoc **cib)
{
    return session_cib(context, cib);
}

/* What verify refuses has no meaning that could be tried. */
static struct hf_error *check_cib(void *context, xmlDoc *cib, const char *source)
{
    xmlNode *root = xmlDocGetRootElement(cib);
    const xmlNode *configuration = hf_xml_child(root, "configuration");

    if (configuration == NULL)
        return hf_error_new(HF_REFUSED, "%s: <cib> has no <configuration>", source);
    cib_schema_upgrade(root, NULL);
    return name_source(cib_configuration_check(session_schema(context), configuration, source), source);
}

/* Lines "delete ID..." are taken out of a text of statements; what they name is the caller's. */
static char **cut_deletions(char *text, size_t *count)
{
    char **ids = NULL, *save = NULL;
    size_t capacity = 0;

    *count = 0;
    for (char *line = text; line != NULL && *line != '\0'; line = *line == '\0' ? line : line + 1) {
        size_t length = strcspn(line, "\n");
        if (strncmp(line, "delete ", 7) == 0) {
            HF_CLEANUP(hf_freep) char *words = hf_strndup(line + 7, length - 7);
            for (char *id = strtok_r(words, " \t\r", &save); id != NULL;
                 id = strtok_r(NULL, " \t\r", &save)) {
                hf_grow(&ids, &capacity, *count + 1, sizeof(*ids));
                ids[(*count)++] = hf_strdup(id);
            }
            memset(line, ' ', length);
        }
        line += length;
    }
    return ids;
}

/* For simulate --change: the statements as an update of the CIB's configuration, then the deletions. */
static struct hf_error *change_cib(xmlDoc *cib, const char *path)
{
    struct crm_statements statements = {0};
    struct crm_edit edit;
    HF_CLEANUP(hf_freep) char *text = NULL;
    size_t length, n_ids;
    struct hf_error *error = session_read_text(path, SESSION_TEXT_LIMIT, &text, &length);
    const char *name = strcmp(path, "-") == 0 ? "standard input" : path;

    if (error != NULL)
        return error;
    char **ids = statements_are_xml(text, length) ? (n_ids = 0, NULL) : cut_deletions(text, &n_ids);
    error = statements_read(text, length, name, &statements);
    crm_edit_begin(&edit, hf_xml_ensure(xmlDocGetRootElement(cib), "configuration"));
    edit.force = true;
    if (error == NULL)
        error = hf_error_wrap(crm_edit_apply_all(&edit, &statements, CRM_UPDATE), "%s", name);
    if (error == NULL && n_ids > 0)
        error = hf_error_wrap(crm_edit_delete(&edit, ids, n_ids), "%s", name);
    if (error == NULL)
        error = hf_error_wrap(crm_edit_finish(&edit), "%s", name);
    crm_edit_end(&edit);
    crm_statements_free(&statements);
    for (size_t i = 0; i < n_ids; i++)
        free(ids[i]);
    free(ids);
    return error;
}

static struct hf_error *run_simulate(struct session *session, int argc, char **argv)
{
    struct simulate_host host = {.live = live_cib,
                                 .context = session,
                                 .change = change_cib,
                                 .check = check_cib,
                                 .json = session->json,
                                 .once = session->once};
    int code = cmd_simulate(argc, argv, &host);

    /* It has said what there was to say. */
    return code == 0 ? NULL : hf_error_new((enum hf_error_kind)code, "simulate failed");
}

/* --- explain --- */

static struct hf_error *run_explain(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_freep) char *id = hf_strndup(argv[1], strcspn(argv[1], "@")), *owner = NULL;
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *resource = error == NULL ? resource_in(cib, id) : NULL;

    if (resource != NULL && resource_is_vip(resource) && session->file == NULL)
        owner = snapshot_absent_owner(session, resource);
    return error != NULL ? error : explain_write(session->writer, cib, argv[1], session->file == NULL, owner);
}

/* --- version, help --- */

static struct hf_error *run_version(struct session *session, int argc, char **argv)
{
    hf_write_string(session->writer, "version", NULL, HF_VERSION);
    hf_write_line(session->writer, "holdfast %s", HF_VERSION);
    return NULL;
}

static void write_command(struct hf_writer *writer, const struct command_area *area,
                          const struct command *command, bool in_list)
{
    const char *space = area->name[0] != '\0' ? " " : "";
    HF_CLEANUP(hf_freep) char *example = hf_asprintf("holdfast %s%s%s%s%s", area->name, space, command->name,
                                                     command->example[0] != '\0' ? " " : "", command->example);

    hf_write_object(writer, NULL);
    hf_write_string(writer, "area", NULL, area->name);
    hf_write_string(writer, "name", NULL, command->name);
    hf_write_string(writer, "arguments", NULL, command->arguments);
    hf_write_string(writer, "summary", NULL, command->summary);
    hf_write_string(writer, "example", NULL, example);
    hf_write_end(writer);
    if (in_list && (command->flags & COMMAND_ALIAS) != 0)
        return;
    hf_write_line(writer, "  %s%s%s %s\n      %s", area->name, space, command->name, command->arguments,
                  command->summary);
    if (!in_list)
        hf_write_line(writer, "      Example: %s", example);
}

static void write_area(struct hf_writer *writer, const struct command_area *area)
{
    hf_write_line(writer, "%s:", area->summary);
    for (size_t i = 0; i < area->count; i++)
        write_command(writer, area, &area->command[i], true);
}

static struct hf_error *run_help(struct session *session, int argc, char **argv)
{
    size_t count, found = 0;
    const struct command_area *const *area = command_areas(&count);
    const struct command_area *asked = argc > 1 ? command_area_named(argv[1]) : NULL;

    if (argc > 2 && asked == NULL)
        return hf_error_new(HF_USAGE, "'%s' has no subcommands\nhint: 'holdfast help' lists the commands", argv[1]);
    hf_write_list(session->writer, "commands");
    if (argc == 1) {
        hf_write_line(session->writer,
                      "Usage: holdfast [--json] [--force] [--dry-run] [--wait[=SECONDS]] [--file CIB] COMMAND\n"
                      "       holdfast                   (start a shell, or read commands from standard input)\n");
        write_area(session->writer, area[0]);
        hf_write_line(session->writer,
                      "\nCommands may be abbreviated. Add --help to a command to see an example.\n"
                      "Exit codes: 0 success, 1 failed, 2 usage error, 3 refused, 4 no quorum,\n"
                      "5 timed out or outcome unknown, 6 conflict (someone else changed the same item first).");
        hf_write_line(session->writer, "\nMore commands, listed by 'holdfast help AREA':");
        for (size_t i = 1; i < count; i++)
            hf_write_line(session->writer, "  %-11s %s", area[i]->name, area[i]->summary);
        hf_write_end(session->writer);
        return NULL;
    }
    if (asked != NULL && argc == 2)
        write_area(session->writer, asked);
    for (size_t i = 0; i < count && (asked == NULL || argc > 2); i++) {
        const struct command *command = command_named(asked != NULL ? asked : area[i], argv[argc - 1]);

        if (command == NULL)
            continue;
        write_command(session->writer, asked != NULL ? asked : area[i], command, false);
        found++;
        if (asked != NULL)
            break;
    }
    hf_write_end(session->writer);
    if (found == 0 && (asked == NULL || argc > 2))
        return command_unknown(asked != NULL ? asked : &area_main, argv[argc - 1]);
    return NULL;
}

static const struct command commands[] = {
    {"status", "[--brief|--watch[=SECONDS]|--nagios|all|full|inactive|ops|failcounts|tickets|protection ...]",
     "Print the state of the cluster; --brief prints a summary, --watch keeps it up to date, and --nagios "
     "acts as a Nagios plugin",
     "--brief", run_status, "[VALUE [VALUE [VALUE]]]", 0, COMPLETE_NOTHING},
    {"check", "",
     "List the problems of this machine and its cluster, with fixes; exit with status 1 if not ready", "",
     run_check, NULL, 0, COMPLETE_NOTHING},
    {"drill", "[VIP]", "Make a VIP of the healthy cluster fail over, measure the outage, and move it back", "vip",
     run_drill, NULL, COMMAND_CLUSTER | COMMAND_WHOLE, COMPLETE_RESOURCES},
    {"verify", "[FILE]", "Check a CIB for grammar errors, broken references and scheduler warnings",
     "cib.xml", run_verify, NULL, 0, COMPLETE_FILES},
    {"simulate", "[-x FILE|-L] [-S] [-t TIME] ...", "Print what the scheduler would do", "--node-fail node1",
     run_simulate, "[VALUE...]", COMMAND_RAW, COMPLETE_FILES},
    {"explain", "RESOURCE[@NODE]", "Explain why a resource is or is not running on a node", "web@node2",
     run_explain, NULL, 0, COMPLETE_RESOURCES},
    {"apply", "FILE... [--check] [--rollback-after TIME]",
     "Make the configuration match the files; --check only prints what would change", "site.crm",
     run_apply, NULL, COMMAND_WHOLE | COMMAND_DRY_RUN, COMPLETE_FILES},
    {"backup", "FILE [--passphrase FILE]",
     "Write the cluster's configuration, keys and settings to a file, encrypted with a passphrase",
     "shop.backup", run_backup, NULL, COMMAND_CLUSTER | COMMAND_WHOLE, COMPLETE_FILES},
    {"restore", "FILE [--node NAME] [--passphrase FILE]",
     "Restore this machine's files from a backup, or the configuration if the cluster is running",
     "shop.backup --node node1", run_restore, NULL, COMMAND_CLUSTER | COMMAND_WHOLE | COMMAND_DRY_RUN,
     COMPLETE_FILES},
    {"metrics", "[--file FILE|--listen [[ADDRESS:]PORT]]",
     "Print the cluster's metrics for Prometheus, write them to a file, or serve them on a port",
     "--file holdfast.prom", run_metrics, "[VALUE...]", COMMAND_RAW, COMPLETE_FILES},
    {"endpoints",
     "[--watch] SERVICE [--from URL,...] [--ca FILE] [--file FILE] [--format plain|nginx|json] [--exec COMMAND]",
     "Print the healthy servers of a load-balanced service, or keep a file of them up to date",
     "app --format nginx", run_endpoints, "VALUE...", COMMAND_RAW | COMMAND_WHOLE, COMPLETE_NOTHING},
    {"report", "FILE",
     "Collect the cluster's status, configuration and logs in a .tar.gz archive for a bug report",
     "report.tar.gz", run_report, NULL, 0, COMPLETE_FILES},
    {"import", "FILE [--peer FILE] [--explain] [--apply]",
     "Convert a configuration of keepalived, Pacemaker, heartbeat, ipvsadm, ldirectord or ucarp",
     "keepalived.conf --explain", run_import_foreign,
     "FILE [--peer FILE] [--node NAME] [--map-node MAP...] [--id ID] [--peer-id ID] [--explain] [--apply]",
     COMMAND_DRY_RUN, COMPLETE_FILES},
    {"export", "[FILE] [--plain]", "Write the configuration as a CIB for Pacemaker", "pacemaker.xml --plain",
     run_export, NULL, COMMAND_WHOLE, COMPLETE_FILES},
    {"tools", "on|off [DIRECTORY]",
     "Install or remove Holdfast's versions of crm_mon, cibadmin and other Pacemaker commands", "on",
     run_tools, NULL, COMMAND_WHOLE, COMPLETE_NOTHING},
    {"realserver", "[ADDRESS... [method=dr|tun|gre|gue] [port=N] | --stop [ADDRESS...] | status]",
     "Configure this machine as a real server behind a load balancer; no cluster is needed",
     "192.0.2.10 method=dr", run_realserver, "[--stop] [ADDRESS...]", 0, COMPLETE_NOTHING},
    {"setup", "[CLUSTER] [--arbiter HOST,...] [--nodes N] [--lease TIME] [--address HOST,...] [--port N]",
     "Make this machine the first node of a cluster, and print the commands to run on the others",
     "shop --arbiter 192.0.2.3", run_setup, NULL, 0, COMPLETE_NOTHING},
    {"join", "[TOKEN | - | --token-file FILE]",
     "Add this machine to a cluster as a node or the arbiter, with a token from 'holdfast setup'",
     "node@192.0.2.1/7kqm3-xw9p2-fd8hn-t4yzc", run_join, NULL, 0, COMPLETE_NOTHING},
    {"replace", "NODE", "Replace a permanently lost node, and print the command to run on the new machine",
     "node2", run_replace, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"rekey", "", "Replace the keys of the running cluster, and print the command to run on the arbiter", "",
     run_rekey, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"lease", "[TIME]", "Change the lease on all nodes of the running cluster, or print it with this node's delays",
     "2s", run_lease, NULL, COMMAND_CLUSTER | COMMAND_WHOLE, COMPLETE_NOTHING},
    {"address", "ADDRESS",
     "Change this node's cluster address; the machine needs both addresses during the change", "192.0.2.5",
     run_address, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
    {"leave", "[NODE]",
     "Remove this machine, or a node that is down, from the cluster permanently; resources move first",
     "node3", run_leave, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"version", "", "Print the version of this program", "", run_version, NULL, 0, COMPLETE_NOTHING},
    {"help", "[AREA] [COMMAND]", "List the commands, or describe one with an example", "resource move",
     run_help, "[AREA [COMMAND]]", 0, COMPLETE_NOTHING},
};

const struct command_area area_main = {"", "Commands", commands, HF_ARRAY_LENGTH(commands), NULL};
