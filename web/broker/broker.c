/* broker.c - see broker.h. */
#include "web/broker/broker.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/log.h"
#include "lib/text.h"
#include "lib/xml.h"
#include "web/broker/balancers.h"
#include "web/broker/identity.h"
#include "web/broker/run.h"

enum {
    REQUEST_MOST = 128 * 1024,
    LOOK_S = 30,       /* time limit for a job, even if a daemon hangs */
    ACTION_S = 310,    /* longer than the limit in run.c */
    OUTLOOKS_MOST = 8, /* nodes; each is a run of the scheduler */
};

/* A job's standard output is its connection. */
static bool broker_tell(const json_t *line)
{
    return json_dumpf(line, stdout, JSON_COMPACT) == 0 && putchar('\n') != EOF && fflush(stdout) == 0;
}

/* Takes ownership of error. */
static json_t *broker_wants_login(struct hf_error *error)
{
    bool refused = hf_error_kind(error) == HF_REFUSED;
    json_t *answer = run_failure(error);

    json_object_set_new(answer, "login", json_boolean(refused));
    return answer;
}

/* --- jobs on behalf of a user --- */

/* Keeps root privileges only to query the local daemons for a user who is not restricted by ACLs. */
static struct hf_error *broker_take_rights(const struct identity *who, const struct web_command *command)
{
    return (command->flags & WEB_MACHINE) != 0 && !who->limited ? NULL : identity_become(who->account);
}

/* Reports a missing quorum before the user is asked to confirm an action. */
static struct hf_error *broker_check_quorum(void)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = run_request("<query what='node'/>");
    bool quorate = true;

    hf_parse_bool(hf_xml_get(hf_xml_child(xmlDocGetRootElement(reply), "node"), "quorate"), &quorate);
    return quorate
               ? NULL
               : hf_error_new(
                     HF_NO_QUORUM,
                     "this node has no quorum, so it cannot make changes\nhint: use a node that has quorum");
}

static json_t *broker_command(const json_t *request, const struct identity *who)
{
    const struct web_command *command = web_command_find(js_text(request, "path"));
    HF_CLEANUP(hf_freep) char *line = NULL;
    json_auto_t *words = NULL;
    struct hf_error *error;

    if (command == NULL)
        return run_failure(hf_error_new(HF_USAGE, "unknown command"));
    if (command->effect != NULL && *who->name == '\0')
        return broker_wants_login(hf_error_new(HF_REFUSED, "An action needs a login or a token."));
    if (command->effect != NULL && !who->operates)
        return run_failure(hf_error_new(
            HF_REFUSED, "%s is read-only\nhint: use a token with the role 'operate'", who->name));
    error = web_command_words(command, json_object_get(request, "parameters"), &words);
    if (error == NULL && command->effect != NULL)
        error = broker_check_quorum();
    if (error == NULL)
        error = broker_take_rights(who, command);
    if (error != NULL)
        return run_failure(error);
    if (command->effect == NULL)
        return run_command(command, words);
    if (js_is(request, "job", "preview"))
        return run_preview(command, words);
    line = web_command_line(words);
    hf_notice("%s: %s", who->name, line);
    alarm(ACTION_S);
    return run_command(command, words);
}

static json_t *broker_status(const struct identity *who)
{
    json_auto_t *request = json_pack("{ss}", "path", "status");

    return broker_command(request, who);
}

static json_t *broker_what_if(const json_t *request, const struct identity *who)
{
    json_auto_t *status = broker_status(who);

    return js_number(status, "code") != HF_OK
               ? json_incref(status)
               : run_what_if(json_object_get(status, "answer"),
                             js_text(json_object_get(request, "parameters"), "node"));
}

static json_t *broker_outlooks(const json_t *request, const struct identity *who)
{
    json_auto_t *done = broker_status(who);
    const json_t *status = json_object_get(done, "answer"), *nodes = json_object_get(status, "nodes");
    json_t *outlooks = json_object();

    JS_EACH (node, nodes) {
        json_auto_t *what_if = js_flag(node, "online") && json_array_size(nodes) <= OUTLOOKS_MOST
                                   ? run_what_if(status, js_text(node, "name"))
                                   : NULL;

        json_object_set(outlooks, js_text(node, "name"),
                        json_object_get(json_object_get(what_if, "answer"), "outlook"));
    }
    return run_success(outlooks);
}

static json_t *broker_servers(const json_t *request, const struct identity *who)
{
    json_auto_t *services = balancers_everywhere();
    HF_CLEANUP(hf_buf_free) struct hf_buf query = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    const xmlNode *restrictions;
    json_t *shown;

    if (!who->limited)
        return run_success(json_incref(services));
    hf_buf_puts(&query, "<query what=\"restrictions\" user=\"");
    hf_buf_xml(&query, who->account);
    hf_buf_puts(&query, "\"/>");
    reply = run_request(hf_buf_text(&query));
    restrictions = hf_xml_child(xmlDocGetRootElement(reply), "restrictions");
    shown = json_array();
    JS_EACH (service, services) {
        const xmlNode *resource = hf_xml_child_by_id(restrictions, "resource", js_text(service, "resource"));

        if (resource != NULL && hf_xml_child(resource, "hidden") == NULL)
            json_array_append(shown, service);
    }
    return run_success(shown);
}

static json_t *broker_for_somebody(const json_t *request, const struct web_config *config)
{
    static const struct {
        const char *name;
        json_t *(*run)(const json_t *request, const struct identity *who);
    } jobs[] = {{"run", broker_command},
                {"preview", broker_command},
                {"what-if", broker_what_if},
                {"outlooks", broker_outlooks},
                {"servers", broker_servers}};
    HF_CLEANUP(identity_clear) struct identity who = {0};
    xmlDoc *reply = run_request(RUN_CIB);
    struct hf_error *error = identity_find(request, run_cib_in(reply), config->public, &who);

    xmlFreeDoc(reply);
    if (error != NULL)
        return broker_wants_login(error);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(jobs); i++) {
        if (js_is(request, "job", jobs[i].name)) {
            json_t *answer = jobs[i].run(request, &who);

            json_object_set_new(answer, "user", js_string(who.name));
            return answer;
        }
    }
    return run_failure(hf_error_new(HF_USAGE, "unknown job"));
}

/* --- all jobs --- */

static json_t *broker_log_in(const json_t *request)
{
    HF_CLEANUP(hf_freep) char *secret = NULL;
    struct hf_error *error = identity_log_in(js_text(request, "user"), js_text(request, "password"),
                                             js_text(request, "from"), &secret);

    return error != NULL ? broker_wants_login(error) : run_success(json_pack("{ss}", "session", secret));
}

json_t *broker_answer(const json_t *request, const struct web_config *config)
{
    if (js_is(request, "job", "follow") && (unsigned long long)js_number(request, "source") < SOURCES) {
        alarm(0);
        balancers_follow((enum source)js_number(request, "source"), broker_tell);
        return NULL;
    }
    if (js_is(request, "job", "login"))
        return broker_log_in(request);
    if (js_is(request, "job", "logout")) {
        identity_log_out(js_text(request, "session"));
        return run_success(json_object());
    }
    return broker_for_somebody(request, config);
}

static void broker_work(const struct web_config *config)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    json_auto_t *request = NULL;
    json_auto_t *answer = NULL;

    alarm(LOOK_S);
    hf_error_free(hf_text_read(STDOUT_FILENO, REQUEST_MOST, "request", &text));
    request = json_loads(hf_buf_text(&text), 0, NULL);
    answer = broker_answer(request, config);
    if (answer != NULL)
        broker_tell(answer);
}

void broker_serve(int listener, int end, const struct web_config *config)
{
    struct pollfd waits[] = {{.fd = listener, .events = POLLIN}, {.fd = end, .events = POLLIN}};

    signal(SIGCHLD, SIG_IGN);
    while ((poll(waits, HF_ARRAY_LENGTH(waits), -1) >= 0 || errno == EINTR) && waits[1].revents == 0) {
        int connection = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

        if (connection < 0)
            continue;
        if (fork() == 0) {
            signal(SIGCHLD, SIG_DFL);
            close(listener);
            close(end);
            if (dup2(connection, STDOUT_FILENO) >= 0)
                broker_work(config);
            _exit(0);
        }
        close(connection);
    }
}
