/* cmd_fence.c - `holdfast fence`: fencing by hand, and what was fenced. */
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "status/render/status.h"
#include "lib/xml.h"
#include "proto/lock/config.h"
#include "setup/machine.h"
#include "setup/tcp.h"

enum { FENCE_WAIT_MS = 120000, SIGN_OF_LIFE_MS = 300 };

static void put_attribute(struct hf_buf *request, const char *name, const char *value)
{
    if (value == NULL)
        return;
    hf_buf_printf(request, " %s=\"", name);
    hf_buf_xml(request, value);
    hf_buf_putc(request, '"');
}

static struct hf_error *run_history(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct hf_error *error = session_cib(session, &cib);

    return error != NULL ? error : status_write_fencing(session->writer, cib, argc > 1 ? argv[1] : NULL);
}

struct hf_error *run_fence(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_freep) char *question = hf_asprintf("fence %s?", argv[1]);
    int64_t wait_ms = session->wait_ms > 0 ? session->wait_ms : FENCE_WAIT_MS;

    if (session->interactive && !session->force && !ask_yes(session, question))
        return hf_error_new(HF_REFUSED, "not fenced");
    hf_buf_printf(&request, "<fence timeout=\"%" PRId64 "\"", wait_ms);
    put_attribute(&request, "node", argv[1]);
    put_attribute(&request, "action", argc > 2 ? argv[2] : NULL);
    hf_buf_puts(&request, "/>");
    return result_add(session,
                      session_call(session, hf_buf_text(&request), wait_ms + SESSION_CALL_MS, &reply),
                      "%s node %s.", argc > 2 && strcmp(argv[2], "on") == 0 ? "Unfenced" : "Fenced", argv[1]);
}

/* A node that has left the cluster keeps its lock server, and may keep resources that were in maintenance. */
static struct hf_error *check_silent(const char *node)
{
    HF_CLEANUP(hf_freep) char *conf = machine_conf(), *address = conf != NULL ? plan_address_of(conf, node) : NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *silence = NULL;
    int fd;

    if (address == NULL)
        return NULL;
    silence = tcp_connect(address, ARBITER_PORT, SIGN_OF_LIFE_MS, &fd);
    if (silence != NULL)
        return NULL;
    close(fd);
    return hf_error_new(HF_REFUSED,
                        "node '%s' is still reachable: its lock server answers\n"
                        "hint: if it has left the cluster, start Holdfast there or power it off; use --force only if "
                        "you have stopped all its resources by hand",
                        node);
}

static bool has_quorum(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    bool quorate = true;

    hf_error_free(session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply));
    hf_parse_bool(hf_xml_get(hf_xml_child(xmlDocGetRootElement(reply), "node"), "quorate"), &quorate);
    return quorate;
}

struct hf_error *run_confirm(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_freep)
    char *question = hf_asprintf("Warning: confirming a node that is still running can corrupt data.\nIs %s "
                                 "off, or disconnected from all shared storage and networks?",
                                 argv[1]);
    struct hf_error *alive = session->force ? NULL : check_silent(argv[1]);

    if (alive != NULL)
        return alive;
    if (session->interactive && !session->force && !ask_yes(session, question))
        return hf_error_new(HF_REFUSED, "not confirmed");
    hf_buf_puts(&request, "<confirm-off");
    put_attribute(&request, "node", argv[1]);
    hf_buf_puts(&request, "/>");
    if (!has_quorum(session))
        return result_add(session, session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply),
                          "Recorded that node %s is off. This node has no quorum yet, so confirm again if the "
                          "cluster waits for %s later.", argv[1], argv[1]);
    return result_add(session, session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply),
                      "Recorded that node %s is off. Other nodes may now take over its resources.", argv[1]);
}

static struct hf_error *run_clear(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};

    hf_buf_puts(&request, "<forget-fencing");
    put_attribute(&request, "node", argc > 1 ? argv[1] : NULL);
    hf_buf_puts(&request, "/>");
    return result_add(session, session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply),
                      "Cleared the fencing history of %s.", argc > 1 ? argv[1] : "all nodes");
}

static const struct command commands[] = {
    {"history", "[NODE]", "List the fencing actions and their results", "node2", run_history, NULL, 0,
     COMPLETE_NODES},
    {"node", "NODE [reboot|off|on]", "Fence a node immediately, even if it is healthy", "node2 reboot",
     run_fence, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"confirm", "NODE",
     "Declare that an unreachable node is off. Warning: if it is still running, data can be corrupted",
     "node2", run_confirm, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"test", "[DEVICE|NODE] | --really NODE",
     "Check whether nodes could be fenced now; --really resets the node", "node2", run_fence_test,
     "[--really] [DEVICE|NODE]", COMMAND_CLUSTER, COMPLETE_NODES},
    {"clear", "[NODE]", "Clear the fencing history", "node2", run_clear, NULL, COMMAND_CLUSTER,
     COMPLETE_NODES},
};

const struct command_area area_fence = {
    "fence", "Manual fencing, fencing tests and the fencing history", commands, HF_ARRAY_LENGTH(commands),
    NULL};
