/* main.c - holdfast-checkd checks real servers and maintains the kernel's IPVS table.  See doc/ipvs.md.
 *
 * The same program is also the client with which the resource agent and administrators query the daemon. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "daemon/checkd/access.h"
#include "proto/checkd/client.h"
#include "daemon/checkd/cluster.h"
#include "daemon/checkd/director.h"
#include "daemon/checkd/service/files.h"
#include "daemon/checkd/service/parameters.h"
#include "daemon/checkd/check/sandbox.h"
#include "daemon/checkd/service/save.h"
#include "daemon/checkd/check/run_once.h"
#include "daemon/checkd/check/watch.h"
#include "proto/checkd/watch.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "lib/keepalive.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/secret.h"
#include "lib/socket.h"
#include "lib/text.h"
#include "lib/xml.h"

#define NAME "holdfast-checkd"

enum { GOODBYE_MS = 100, INPUT_MOST = 64 * 1024 * 1024 };

static const char usage_text[] =
    "usage: holdfast-checkd [-d DIR] [-f] [-v]         run the IPVS services that are defined in DIR\n"
    "       holdfast-checkd reload                     reload them, and wait until the kernel is updated\n"
    "       holdfast-checkd status [--json]            print the state of services and servers\n"
    "       holdfast-checkd state RESOURCE             report whether a service has enough servers\n"
    "       holdfast-checkd check STATEMENT...         validate a statement\n"
    "       holdfast-checkd try [--json] STATEMENT...  check its servers once, and print the results\n"
    "       holdfast-checkd parameters STATEMENT...    convert it to parameters of ocf:holdfast:IPVS\n"
    "  If STATEMENT is -, it is read from standard input.\n"
    "  -d, --folder DIR     the directory of statements [" IPVS_DIRECTORY "]\n"
    "  -f, --foreground     log to standard error instead of syslog\n"
    "  -v, --verbose        log debug messages too\n"
    "  -V, --version\n"
    "Example: holdfast-checkd try 192.0.2.10:80 to 192.0.2.21 check http /health\n";

/* --- the daemon --- */

struct asker {
    uint64_t client;
    xmlNode *restrictions; /* NULL: none */
};

struct daemon {
    qb_loop_t *loop;
    struct director *director;
    struct hf_control_server *control;
    struct ipvs_access *access;
    uint64_t waiting;     /* a client whose reload is under way; 0: none */
    struct asker *asking; /* clients that want to know the status */
    size_t asking_count, asking_capacity;
};

static void answer(struct daemon *daemon, uint64_t client, enum hf_error_kind kind, const char *message,
                   const char *content)
{
    struct hf_buf reply = {0};

    hf_buf_printf(&reply, "<reply status='%s' message='", hf_error_kind_name(kind));
    hf_buf_xml(&reply, message);
    hf_buf_printf(&reply, "'>%s</reply>", content);
    hf_control_reply(daemon->control, client, hf_buf_text(&reply), reply.length);
    hf_buf_free(&reply);
}

static void say_goodbye(void *context)
{
    struct daemon *daemon = context;

    if (!director_is_idle(daemon->director)) /* another resource has started */
        return;
    if (director_is_telling(daemon->director))
        qb_loop_timer_add(daemon->loop, QB_LOOP_LOW, GOODBYE_MS * 1000000ULL, daemon, say_goodbye, NULL);
    else
        qb_loop_stop(daemon->loop);
}

static void on_settled(void *context, const char *refused)
{
    struct daemon *daemon = context;

    answer(daemon, daemon->waiting, refused == NULL ? HF_OK : HF_REFUSED, refused == NULL ? "" : refused, "");
    daemon->waiting = 0;
    if (director_is_idle(daemon->director)) /* no resource is left; exit after the answer is sent */
        qb_loop_timer_add(daemon->loop, QB_LOOP_LOW, GOODBYE_MS * 1000000ULL, daemon, say_goodbye, NULL);
}

static void reload(struct daemon *daemon, uint64_t client)
{
    struct hf_error *error = director_load(daemon->director);

    if (error != NULL) {
        answer(daemon, client, hf_error_kind(error), hf_error_text(error), "");
        hf_error_free(error);
        return;
    }
    if (daemon->waiting != 0)
        answer(daemon, daemon->waiting, HF_CONFLICT,
               "another reload arrived before the kernel was fully updated", "");
    daemon->waiting = client;
    director_settle(daemon->director, on_settled, daemon);
}

static void answer_status(struct daemon *daemon, uint64_t client, const xmlNode *restrictions,
                          const char *status)
{
    HF_CLEANUP(hf_freep) char *visible = ipvs_access_filter(status, restrictions);

    answer(daemon, client, HF_OK, "", visible);
}

static void forget_askers(struct daemon *daemon)
{
    while (daemon->asking_count > 0)
        xmlFreeNode(daemon->asking[--daemon->asking_count].restrictions);
}

static void on_counted(void *context)
{
    struct daemon *daemon = context;
    HF_CLEANUP(hf_freep) char *status = director_status(daemon->director, NULL);

    for (size_t i = 0; i < daemon->asking_count; i++)
        answer_status(daemon, daemon->asking[i].client, daemon->asking[i].restrictions, status);
    forget_askers(daemon);
}

/* holdfast-webd polls many times a second, so this neither reads the kernel's table nor repeats an unchanged
 * status. */
static void answer_if_changed(struct daemon *daemon, uint64_t client, const char *after)
{
    HF_CLEANUP(hf_freep) char *status = NULL, *content = NULL;
    int64_t plans = director_plans(daemon->director), known;

    if (hf_parse_int64(after, &known) && known == plans) {
        answer(daemon, client, HF_OK, "", "<unchanged/>");
        return;
    }
    status = director_status(daemon->director, NULL);
    content = hf_asprintf("<plan number='%lld'/>%s", (long long)plans, status);
    answer(daemon, client, HF_OK, "", content);
}

static void handle(void *context, uint64_t client, const xmlNode *request, const xmlNode *restrictions,
                   const struct hf_error *error)
{
    struct daemon *daemon = context;

    if (error != NULL) {
        answer(daemon, client, hf_error_kind(error), hf_error_text(error), "");
    } else if (hf_xml_is(request, "reload") && restrictions != NULL) {
        answer(daemon, client, HF_REFUSED, "only root may reload while ACLs are enabled", "");
    } else if (hf_xml_is(request, "reload")) {
        reload(daemon, client);
    } else if (!hf_xml_is(request, "status")) {
        answer(daemon, client, HF_USAGE, "expected <reload/> or <status/>", "");
    } else if (hf_xml_get(request, "resource") != NULL) {
        /* Every service's monitor sends this request, so it must not cause a read of the whole table. */
        HF_CLEANUP(hf_freep)
        char *status = director_status(daemon->director, hf_xml_get(request, "resource"));

        answer_status(daemon, client, restrictions, status);
    } else if (hf_xml_get(request, "after") != NULL && restrictions == NULL) {
        answer_if_changed(daemon, client, hf_xml_get(request, "after"));
    } else {
        hf_grow(&daemon->asking, &daemon->asking_capacity, daemon->asking_count + 1, sizeof(*daemon->asking));
        daemon->asking[daemon->asking_count++] =
            (struct asker){client, xmlCopyNode((xmlNode *)restrictions, 1)};
        if (daemon->asking_count == 1)
            director_count(daemon->director, on_counted, daemon);
    }
}

static void on_request(void *context, uint64_t client, const char *user, const char *request, size_t length)
{
    struct daemon *daemon = context;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_xml_parse(request, length, "request", &document);

    if (error != NULL)
        answer(daemon, client, HF_USAGE, hf_error_text(error), "");
    else
        ipvs_access_look_up(daemon->access, client, user, xmlDocGetRootElement(document));
}

/* An invalid statement does not stop the daemon, even at startup, because the agent asks it for the
 * reason. */
static void load(struct daemon *daemon)
{
    struct hf_error *error = director_load(daemon->director);

    if (error != NULL)
        hf_warn("nothing was changed: %s", hf_error_text(error));
    hf_error_free(error);
}

static int32_t on_signal(int32_t number, void *context)
{
    struct daemon *daemon = context;

    if (number == SIGHUP)
        load(daemon);
    else
        qb_loop_stop(daemon->loop);
    return 0;
}

/* Raises the file limit, because each running check needs a descriptor. */
static void take_descriptors(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < limit.rlim_max) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

static struct hf_error *serve(const char *folder)
{
    struct daemon daemon = {.loop = qb_loop_create()};
    HF_CLEANUP(hf_freep) char *inside = hf_asprintf("%s/services", folder);
    struct hf_keepalive keepalive;
    struct hf_error *error;

    hf_keepalive_init(&keepalive);
    hf_keepalive_hide();
    take_descriptors();
    hf_make_folder_of(inside);
    daemon.access = ipvs_access_new(daemon.loop, handle, &daemon);
    /* Listen first, so that a second daemon exits before it changes anything. */
    error = hf_control_listen(daemon.loop, IPVS_CONTROL_NAME, on_request, &daemon, &daemon.control);
    if (error == NULL)
        error = director_new(daemon.loop, folder, &daemon.director);
    if (error == NULL) {
        load(&daemon);
        qb_loop_signal_add(daemon.loop, QB_LOOP_HIGH, SIGTERM, &daemon, on_signal, NULL);
        qb_loop_signal_add(daemon.loop, QB_LOOP_HIGH, SIGINT, &daemon, on_signal, NULL);
        qb_loop_signal_add(daemon.loop, QB_LOOP_HIGH, SIGHUP, &daemon, on_signal, NULL);
        hf_notice("serving %s", folder);
        hf_keepalive_attach(&keepalive, daemon.loop);
        qb_loop_run(daemon.loop);
        hf_notice("stopped; the kernel keeps forwarding with its current table");
    }
    hf_control_unlisten(daemon.control);
    ipvs_access_free(daemon.access);
    forget_askers(&daemon);
    free(daemon.asking);
    director_free(daemon.director);
    qb_loop_destroy(daemon.loop);
    return error;
}

/* --- the client --- */

/* Prints the output and frees the writer. */
static void show(struct hf_writer *writer)
{
    HF_CLEANUP(hf_freep) char *text = hf_writer_finish(writer);

    fputs(text, stdout);
    hf_writer_free(writer);
}

static struct hf_error *run_status(bool json)
{
    struct hf_writer *writer = hf_writer_new(json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    struct hf_error *error = ipvs_write_status(writer);

    if (error == NULL)
        show(writer);
    else
        hf_writer_free(writer);
    return error;
}

/* "-" is standard input: an argument is limited to 128 KiB, and other users can read a password in it. */
static struct hf_error *read_statement(char *const *words, struct hf_buf *statement)
{
    if (words[0] != NULL && strcmp(words[0], "-") == 0 && words[1] == NULL)
        return hf_text_read(STDIN_FILENO, INPUT_MOST, "standard input", statement);
    for (; *words != NULL; words++)
        hf_buf_printf(statement, "%s ", *words);
    return NULL;
}

/* Prints the agent parameters that correspond to a statement. */
static struct hf_error *run_parameters(char *const *words)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf statement = {0};
    char *values[PARAMETERS] = {0};
    struct hf_error *error = read_statement(words, &statement);

    if (error == NULL)
        error = parameters_parse(hf_buf_text(&statement), values);
    for (enum parameter i = 0; i < PARAMETERS && error == NULL; i++) {
        for (char *c = values[i]; c != NULL && *c != '\0'; c++)
            *c = *c == '\n' ? ' ' : *c;
        if (values[i] != NULL)
            printf("%s %s\n", parameter_name(i), values[i]);
    }
    parameters_free(values);
    return error;
}

/* Validates a statement on this machine.  With a writer, also checks its servers once. */
static struct hf_error *run_check(char *const *words, struct hf_writer *writer)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf statement = {0};
    struct service *service = NULL;
    struct hf_error *error = read_statement(words, &statement);

    if (error == NULL)
        error = service_parse(hf_buf_text(&statement), &service);
    if (error == NULL)
        error = files_check(service);
    if (error == NULL && writer != NULL)
        error = run_once_service(service, writer);
    service_free(service);
    return error;
}

static struct hf_error *run_try(char *const *words, bool json)
{
    struct hf_writer *writer = hf_writer_new(json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    struct hf_error *error;

    take_descriptors();
    error = run_check(words, writer);
    show(writer);
    return error;
}

/* For the resource agent: the statement of the parameters in the environment. */
static struct hf_error *run_statement(void)
{
    HF_CLEANUP(hf_freep) char *statement = NULL;
    char *values[PARAMETERS];
    struct hf_error *error;

    for (enum parameter i = 0; i < PARAMETERS; i++) {
        HF_CLEANUP(hf_freep) char *variable = hf_asprintf("OCF_RESKEY_%s", parameter_name(i));

        values[i] = getenv(variable);
    }
    error = parameters_statement(values, &statement);
    if (error == NULL)
        fputs(statement, stdout);
    return error;
}

/* Appends the statement of a <service>, whose attributes are the parameters, as one line. */
static struct hf_error *put_statement(struct hf_buf *statements, const xmlNode *service)
{
    HF_CLEANUP(hf_freep) char *statement = NULL;
    char *values[PARAMETERS];
    struct hf_error *error;

    for (enum parameter i = 0; i < PARAMETERS; i++)
        values[i] = (char *)hf_xml_get(service, parameter_name(i));
    error = parameters_statement(values, &statement);
    if (error != NULL)
        return hf_error_wrap(error, "%s", hf_xml_get_or(service, "service", ""));
    for (char *end = statement; (end = strchr(end, '\n')) != NULL;)
        *end = '\r'; /* a backslash could escape a blank */
    hf_buf_printf(statements, "%s\n", statement);
    return NULL;
}

/* For `holdfast ipvs save', which writes <services> to standard input. */
static struct hf_error *run_save(void)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf input = {0}, statements = {0}, rules = {0}, warnings = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *services = NULL;
    struct hf_error *error = hf_text_read(STDIN_FILENO, INPUT_MOST, "standard input", &input);

    if (error == NULL)
        error = hf_xml_parse(hf_buf_text(&input), input.length, "standard input", &services);
    HF_XML_EACH (service, xmlDocGetRootElement(services), "service")
        if (error == NULL)
            error = put_statement(&statements, service);
    if (error == NULL)
        error = services_save(hf_buf_text(&statements), time(NULL), &rules, &warnings);
    if (error == NULL) {
        fputs(hf_buf_text(&rules), stdout);
        fputs(hf_buf_text(&warnings), stderr);
    }
    return error;
}

/* For holdfastd and the watchers of VIPs, which write a list of local checks to standard input. */
static struct hf_error *run_local(const char *command)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    struct hf_error *error = hf_text_read(STDIN_FILENO, INPUT_MOST, "standard input", &list);

    if (error != NULL || list.length == 0)
        return error;
    if (strcmp(command, CHECK_VERIFY_COMMAND) == 0)
        return watch_verify(list.data);
    watch_checks(list.data,
                 strcmp(command, CHECK_ANY_COMMAND) == 0 ? WATCH_UNTIL_DECIDED : WATCH_UNTIL_READER_GOES);
    return NULL;
}

static int run(int argc, char **argv)
{
    const char *folder = IPVS_DIRECTORY;
    bool foreground = false, verbose = false, json = false;
    const struct hf_option known[] = {
        {.name = "folder", .letter = 'd', .text = &folder},
        {.name = "foreground", .letter = 'f', .flag = &foreground},
        {.name = "verbose", .letter = 'v', .flag = &verbose},
        {.name = "json", .flag = &json},
    };
    const struct hf_program program = {.name = NAME,
                                       .usage = usage_text,
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known),
                                       .words = HF_WORDS_AMONG};
    const char *command;
    int code;

    hf_xml_init();
    code = hf_program_options(&program, argc, argv);
    if (code >= 0)
        return code;
    command = argv[optind];
    if (command == NULL) {
        hf_daemon_begin(NAME, foreground, verbose);
        code = hf_daemon_fail(NAME, serve(folder));
        hf_log_close();
        return code;
    }
    if (strcmp(command, "check") == 0)
        return hf_program_fail(NAME, run_check(argv + optind + 1, NULL));
    if (strcmp(command, "try") == 0)
        return hf_program_fail(NAME, run_try(argv + optind + 1, json));
    if (strcmp(command, "parameters") == 0)
        return hf_program_fail(NAME, run_parameters(argv + optind + 1));
    if (strcmp(command, "statement") == 0)
        return hf_program_fail(NAME, run_statement());
    if (strcmp(command, "save") == 0)
        return hf_program_fail(NAME, run_save());
    if (strcmp(command, "reload") == 0)
        return hf_program_fail(NAME, ipvs_reload());
    if (strcmp(command, "state") == 0 && argv[optind + 1] != NULL)
        return hf_program_fail(NAME, ipvs_check_state(argv[optind + 1]));
    if (strcmp(command, "report") == 0) /* internal; see cluster.h */
        return hf_program_fail(NAME, cluster_report());
    if (strcmp(command, CHECK_WATCH_COMMAND) == 0 || strcmp(command, CHECK_VERIFY_COMMAND) == 0 ||
        strcmp(command, CHECK_ANY_COMMAND) == 0)
        return hf_program_fail(NAME, run_local(command));
    if (strcmp(command, CHECK_FOLLOW_COMMAND) == 0) {
        watch_follow(STDIN_FILENO);
        return HF_OK;
    }
    if (strcmp(command, SANDBOX_COMMAND) == 0)
        return hf_program_fail(SANDBOX_NAME, sandbox_main());
    if (strcmp(command, "status") == 0)
        return hf_program_fail(NAME, run_status(json));
    return hf_program_fail(NAME, hf_error_new(HF_USAGE,
                                              "unknown command '%s'\n"
                                              "hint: use reload, status, state, check, try or parameters",
                                              command));
}

int main(int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **words = hf_secret_take_words(argc, argv);

    return run(argc, words);
}
