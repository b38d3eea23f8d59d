/* members.c - see members.h. */
#include "setup/members.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/error_hint.h"
#include "lib/file.h"
#include "proto/conf/corosync_conf.h"
#include "lib/process/program.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "lib/xml.h"
#include "setup/files.h"
#include "lib/hex.h"
#include "setup/machine.h"

#define NOT_DONE "not done: "
#define NODES "nodelist.node."

enum { ASK_MS = 20000, RUN_MS = 10000, TEXT_MAX = 1 << 20, TRIES = 3 };

/* --- the requesting node --- */

/* Returns the node's error, or NULL if it succeeded. */
static struct hf_error *read_answer(const xmlNode *node, bool is_required)
{
    const char *name = hf_xml_get_or(node, "name", "?");
    const xmlNode *answer = hf_xml_child(node, "answer");
    xmlChar *text = answer == NULL ? NULL : xmlNodeGetContent(answer);
    const char *why = text == NULL ? NULL : strstr((const char *)text, NOT_DONE);
    struct hf_error *error = NULL;

    if (why != NULL)
        error = hf_error_new(HF_REFUSED, "%s: %.*s", name, (int)strcspn(why + strlen(NOT_DONE), "\n"),
                             why + strlen(NOT_DONE));
    else if (is_required && (text == NULL || strstr((const char *)text, MEMBERS_DONE) == NULL))
        error = hf_error_new(
            HF_REFUSED,
            "%s does not answer\n"
            "hint: all nodes must be online and run this version of Holdfast; see 'holdfast status'",
            name);
    xmlFree(text);
    return error;
}

/* While a node serves alone, the missing nodes are known to be off.  They can be replaced one by one. */
static bool is_declared_off(const xmlDoc *membership, const char *name)
{
    const xmlNode *node = hf_xml_child(xmlDocGetRootElement(membership), "node");

    HF_XML_EACH (member, node, "member")
        if (strcmp(hf_xml_get_or(member, "name", ""), name) == 0)
            return false;
    return hf_xml_get(node, "alone") != NULL && !members_hear(name);
}

static struct hf_error *ask_all(const char *what, const char *text, const char *conf, const char *except,
                                bool is_required)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *membership = NULL;
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("<ask what=\"%s %s\"/>", what, text);
    struct hf_error *error = hf_control_connect(&control);

    if (error == NULL)
        error = hf_control_call(control, "<query what=\"node\"/>", ASK_MS, &membership);
    if (error == NULL)
        error = hf_control_call(control, request, ASK_MS, &reply);
    if (error != NULL)
        return error;
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        const char *name = hf_xml_get_or(node, "name", "?");

        if (error == NULL && plan_has(conf, name) && (except == NULL || strcmp(name, except) != 0) &&
            !is_declared_off(membership, name))
            error = read_answer(node, is_required);
    }
    return error;
}

struct hf_error *members_ask(const char *what, const char *text, const char *conf, const char *except)
{
    return ask_all(what, text, conf, except, true);
}

struct hf_error *members_objection(const char *what, const char *text, const char *conf)
{
    return ask_all(what, text, conf, NULL, false);
}

struct hf_error *members_have(const char *what, const char *text, const char *conf, const char *except)
{
    struct hf_error *error = members_ask(what, text, conf, except);

    for (int i = 1; i < TRIES && error != NULL; i++) {
        hf_error_free(error);
        sleep(1);
        error = members_ask(what, text, conf, except);
    }
    return error;
}

static struct hf_error *ask(const char *conf, const char *before, const char *except)
{
    HF_CLEANUP(hf_freep) char *new = hex_write(conf, strlen(conf)), *old = hex_write(before, strlen(before));
    HF_CLEANUP(hf_freep) char *both = hf_asprintf("%s %s", old, new);

    return members_have("write-corosync-conf", both, conf, except);
}

struct hf_error *members_write(const char *conf, const char *before, const char *except)
{
    struct hf_error *error = corosync_conf_check(conf);

    if (error != NULL)
        return error;
    error = ask(conf, before, except);
    if (error == NULL)
        error = machine_run("corosync-cfgtool", "-R", NULL);
    if (error == NULL)
        error = members_have("corosync-nodes", "", conf, except);
    if (error != NULL) { /* roll back; a node that did not answer still has the old file */
        hf_error_free(ask(before, conf, except));
        hf_error_free(machine_run("corosync-cfgtool", "-R", NULL));
    }
    return error;
}

/* --- each node --- */

char *members_question(void)
{
    struct hf_buf text = {0};

    hf_read_all(STDIN_FILENO, TEXT_MAX, &text);
    return hf_buf_take(&text);
}

struct hf_error *members_own_name(char **name)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = hf_control_connect(&control);

    if (error == NULL)
        error = hf_control_call(control, "<query what=\"node\"/>", ASK_MS, &reply);
    if (error == NULL)
        *name = hf_strdup(hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", ""));
    return error;
}

void members_answer(const struct hf_error *error)
{
    HF_CLEANUP(hf_freep) char *reason = hf_hints_inline(hf_error_text(error), '\n');

    if (error == NULL)
        fputs(MEMBERS_DONE, stdout);
    else
        printf(NOT_DONE "%s\n", reason);
}

struct hf_error *members_take(void)
{
    HF_CLEANUP(hf_freep)
    char *question = members_question(), *had = machine_conf(), *before = NULL, *conf = NULL;
    char *rest = question;
    const char *old = strsep(&rest, " ");
    size_t length;
    struct hf_error *error;

    before = hex_read(old, &length);
    conf = hex_read(rest == NULL ? "" : rest, &length);
    if (before == NULL || conf == NULL || length == 0)
        return hf_error_new(HF_REFUSED, "the request contains no valid corosync.conf");
    error = corosync_conf_check(conf);
    /* Two changes at a time, on two nodes, would undo each other. */
    if (error == NULL && (had == NULL || (!plan_agrees(had, before) && !plan_agrees(had, conf))))
        error = hf_error_new(
            HF_REFUSED, COROSYNC_CONF
            " lists different nodes\nhint: try again, and if that fails, copy the correct file to all nodes");
    return error != NULL ? error : files_write(COROSYNC_CONF, conf, length, 0644);
}

/* Returns corosync's running node list in corosync.conf syntax. The caller frees the result. */
static char *read_running(void)
{
    char *argv[] = {(char *)"corosync-cmapctl", (char *)NODES, NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
    struct hf_buf conf = {0};
    char *rest, *line;
    long last = -1;

    hf_error_free(program_call(argv, NULL, RUN_MS, &output));
    hf_buf_puts(&conf, "nodelist {\n");
    rest = (char *)hf_buf_text(&output);
    while ((line = strsep(&rest, "\n")) != NULL) { /* nodelist.node.0.name (str) = a */
        const char *value = strstr(line, " = ");
        char *key = strncmp(line, NODES, strlen(NODES)) == 0 ? line + strlen(NODES) : NULL;
        long at = key == NULL ? -1 : strtol(key, &key, 10);

        if (value == NULL || at < 0 || *key != '.')
            continue;
        if (at != last)
            hf_buf_puts(&conf, last < 0 ? "node {\n" : "}\nnode {\n");
        last = at;
        hf_buf_printf(&conf, "%.*s: %s\n", (int)strcspn(key + 1, " "), key + 1, value + strlen(" = "));
    }
    hf_buf_puts(&conf, last < 0 ? "}\n" : "}\n}\n");
    return hf_buf_take(&conf);
}

struct hf_error *members_taken(void)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *running = read_running();

    return conf != NULL && plan_agrees(running, conf)
               ? NULL
               : hf_error_new(
                     HF_REFUSED,
                     "corosync did not load its new configuration\nhint: see 'journalctl -u corosync'");
}

/* Asks corosync for the node id, because corosync.conf may omit it. */
bool members_hear(const char *node)
{
    HF_CLEANUP(hf_freep) char *running = read_running(), *id = plan_id(running, node);

    return machine_hears(node) || (id != NULL && machine_hears_id(id));
}
