/* cmd_fence_test.c - `holdfast fence test`: the coordinator's report, and the drill of --really. */
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/shell/command.h"
#include "daemon/sched/sched.h"
#include "lib/clock.h"
#include "lib/xml.h"

enum {
    WAIT_MS = 10 * 60 * 1000, /* for each step, without --wait */
    LEAVE_MS = 60 * 1000,     /* for corosync to detect the loss; larger clusters take longer */
    POLL_MS = 200,
};

static int64_t wait_of(const struct session *session, int64_t otherwise)
{
    return session->wait_ms > 0 ? session->wait_ms : otherwise;
}

static bool is_true(const xmlNode *element, const char *name)
{
    return strcmp(hf_xml_get_or(element, name, ""), "true") == 0;
}

static int64_t number_of(const xmlNode *element, const char *name)
{
    int64_t number = 0;

    hf_parse_int64(hf_xml_get(element, name), &number);
    return number;
}

static const xmlNode *payload_of(const xmlDoc *reply)
{
    return hf_xml_child(xmlDocGetRootElement(reply), NULL);
}

/* Sends <REQUEST NAME="VALUE"/> with a long timeout. */
static struct hf_error *call(struct session *session, const char *request, const char *name,
                             const char *value, xmlDoc **reply)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int64_t wait_ms = wait_of(session, WAIT_MS);

    hf_buf_printf(&text, "<%s timeout=\"%" PRId64 "\" %s=\"", request, wait_ms, name);
    hf_buf_xml(&text, value);
    hf_buf_puts(&text, "\"/>");
    return session_call(session, hf_buf_text(&text), wait_ms + SESSION_CALL_MS, reply);
}

/* --- the report --- */

static void write_login(struct hf_writer *writer, const xmlNode *from)
{
    hf_write_object(writer, NULL);
    hf_write_string(writer, "node", NULL, hf_xml_get(from, "node"));
    hf_write_int(writer, "ms", NULL, number_of(from, "ms"));
    hf_write_string(writer, "problem", NULL, hf_xml_get(from, "problem"));
    hf_write_end(writer);
    hf_write_line(writer, "    * login from %s: %s (%" PRId64 " ms)", hf_xml_get_or(from, "node", ""),
                  hf_xml_get_or(from, "problem", "ok"), number_of(from, "ms"));
}

static void write_device(struct hf_writer *writer, const xmlNode *device)
{
    static const char *const texts[] = {"id", "port", "power", "problem"};
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};

    if (number_of(device, "level") > 0)
        hf_buf_printf(&line, " (level %" PRId64 ")", number_of(device, "level"));
    if (!is_true(device, "works"))
        hf_buf_printf(&line, ": FAILED: %s", hf_xml_get_or(device, "problem", ""));
    else if (hf_xml_get(device, "power") == NULL)
        hf_buf_puts(&line, ": cannot report the node's state");
    else
        hf_buf_printf(&line, ": port %s is %s (%" PRId64 " ms)", hf_xml_get_or(device, "port", ""),
                      hf_xml_get_or(device, "power", ""), number_of(device, "ms"));
    hf_write_line(writer, "  * %s%s", hf_xml_get_or(device, "id", ""), hf_buf_text(&line));
    hf_write_object(writer, NULL);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        hf_write_string(writer, texts[i], NULL, hf_xml_get(device, texts[i]));
    hf_write_bool(writer, "works", NULL, is_true(device, "works"));
    hf_write_int(writer, "level", NULL, number_of(device, "level"));
    hf_write_int(writer, "ms", NULL, number_of(device, "ms"));
    hf_write_list(writer, "logins");
    HF_XML_EACH (from, device, "from")
        write_login(writer, from);
    hf_write_end(writer);
    hf_write_end(writer);
}

static const char *verdict_of(const xmlNode *node)
{
    if (hf_xml_get(node, "fenceable") == NULL)
        return "";
    if (is_true(node, "fenceable"))
        return hf_xml_get(node, "trouble") == NULL ? " can be fenced"
                                                   : " can be fenced, but some methods failed";
    return node->children != NULL ? " CANNOT be fenced" : " CANNOT be fenced: no fence device reaches it";
}

static void write_node(struct hf_writer *writer, const xmlNode *node)
{
    hf_write_line(writer, "%s:%s", hf_xml_get_or(node, "name", ""), verdict_of(node));
    hf_write_object(writer, NULL);
    hf_write_string(writer, "name", NULL, hf_xml_get(node, "name"));
    if (hf_xml_get(node, "fenceable") != NULL)
        hf_write_bool(writer, "fenceable", NULL, is_true(node, "fenceable"));
    hf_write_string(writer, "trouble", NULL, hf_xml_get(node, "trouble"));
    hf_write_list(writer, "devices");
    HF_XML_EACH (device, node, "device")
        write_device(writer, device);
    hf_write_end(writer);
    hf_write_end(writer);
}

static int by_name(const void *one, const void *other)
{
    const xmlNode *const *a = one, *const *b = other;

    return strverscmp(hf_xml_get_or(*a, "name", ""), hf_xml_get_or(*b, "name", ""));
}

static void write_report(struct hf_writer *writer, const xmlNode *report)
{
    HF_CLEANUP(hf_freep)
    const xmlNode **nodes = hf_calloc(xmlChildElementCount((xmlNode *)report) + 1, sizeof(xmlNode *));
    size_t count = 0;

    HF_XML_EACH (node, report, "node")
        nodes[count++] = node;
    qsort(nodes, count, sizeof(xmlNode *), by_name);
    hf_write_bool(writer, "passed", NULL, is_true(report, "passed"));
    hf_write_int(writer, "ms", NULL, number_of(report, "ms"));
    hf_write_list(writer, "nodes");
    for (size_t i = 0; i < count; i++)
        write_node(writer, nodes[i]);
    hf_write_end(writer);
    hf_write_list(writer, "notes");
    HF_XML_EACH (note, report, "note") {
        hf_write_string(writer, NULL, NULL, hf_xml_get(note, "text"));
        hf_write_with_hint(writer, "", "Note: %s", hf_xml_get_or(note, "text", "-"));
    }
    hf_write_end(writer);
}

/* --- the drill: draining --- */

struct snapshot {
    xmlDoc *cib;
    struct sched_output *output;
};

static void snapshot_clear(struct snapshot *snapshot)
{
    sched_output_free(snapshot->output);
    xmlFreeDoc(snapshot->cib);
}

static struct hf_error *snapshot_take(struct session *session, struct snapshot *snapshot)
{
    struct sched_input input = {.now = time(NULL), .status_only = true};
    struct hf_error *error = session_fresh(session, &snapshot->cib);

    return error != NULL ? error : sched_run(snapshot->cib, &input, &snapshot->output);
}

static const struct status_node *find_node(const struct status_model *model, const char *name)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (strcmp(model->nodes[i].name, name) == 0)
            return &model->nodes[i];
    return NULL;
}

/* This standby is transient, so the node accepts resources again after its restart. */
static struct hf_error *set_standby(struct session *session, const char *node, bool on)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hf_buf_printf(&text, "<attribute name=\"standby\"%s node=\"", on ? " value=\"on\"" : "");
    hf_buf_xml(&text, node);
    hf_buf_puts(&text, "\"/>");
    return session_call(session, hf_buf_text(&text), SESSION_CALL_MS, &reply);
}

/* Whether the resource was stopped or demoted. Fence devices are ignored, because they work without being
 * started. */
static bool has_lost(const struct status_resource *before, const struct status_resource *now)
{
    if (before->agent != NULL && strncmp(before->agent, "stonith:", strlen("stonith:")) == 0)
        return false;
    for (int i = 0; now->kind == STATUS_GROUP && i < now->n_children && i < before->n_children; i++)
        if (has_lost(&before->children[i], &now->children[i]))
            return true;
    return now->kind != STATUS_GROUP && now->role < before->role;
}

static struct hf_error *drain(struct session *session, const char *name, const struct status_model *before)
{
    HF_CLEANUP(snapshot_clear) struct snapshot after = {0};
    struct hf_error *error = session_settle(session, wait_of(session, WAIT_MS));

    if (error == NULL)
        error = snapshot_take(session, &after);
    if (error != NULL)
        return hf_error_wrap(error, "not fenced: draining %s", name);

    const struct status_model *now = sched_status(after.output);
    const struct status_node *node = find_node(now, name);

    if (node == NULL || node->n_resources > 0)
        return hf_error_new(HF_REFUSED,
                            "not fenced: resources are still running on %s\n"
                            "hint: check whether they are unmanaged or blocked",
                            name);
    for (int i = 0; !session->force && i < before->n_resources; i++)
        for (int k = 0; k < now->n_resources; k++)
            if (strcmp(before->resources[i].id, now->resources[k].id) == 0 &&
                has_lost(&before->resources[i], &now->resources[k]))
                return hf_error_new(HF_REFUSED,
                                    "not fenced: no other node took over '%s'\n"
                                    "hint: --force fences the node anyway, and the resource stays down",
                                    now->resources[k].id);
    return NULL;
}

/* --- the drill: fencing --- */

static struct hf_error *query_members(struct session *session, xmlDoc **reply)
{
    return session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, reply);
}

/* Returns how often the node has left the cluster, or -1 if it is not a member. */
static int64_t departures_of(const xmlDoc *members, const char *name)
{
    HF_XML_EACH (member, payload_of(members), "member")
        if (strcmp(hf_xml_get_or(member, "name", ""), name) == 0)
            return number_of(member, "departures");
    return -1;
}

/* The device's report is not trusted. The target must leave the cluster, and no other node may leave. */
static struct hf_error *await_departure(struct session *session, const char *name, const xmlDoc *before)
{
    for (int64_t end = hf_monotonic_ms() + wait_of(session, LEAVE_MS); hf_monotonic_ms() < end;
         hf_sleep_ms(POLL_MS)) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *now = NULL;
        struct hf_error *error = query_members(session, &now);

        if (error != NULL)
            return error;
        HF_XML_EACH (member, payload_of(before), "member") {
            const char *other = hf_xml_get_or(member, "name", "");

            if (strcmp(other, name) != 0 && departures_of(now, other) != number_of(member, "departures"))
                return hf_error_new(HF_FAILED,
                                    "%s went down when %s was fenced\n"
                                    "hint: check the fence device's addresses, ports and cables",
                                    other, name);
        }
        if (departures_of(now, name) != departures_of(before, name))
            return NULL;
    }
    return hf_error_new(HF_FAILED, "the device reported success, but %s is still running", name);
}

static bool has_state(const xmlNode *event, const char *state)
{
    return strcmp(hf_xml_get_or(event, "state", ""), state) == 0;
}

/* Returns the node's latest fence event, or NULL. */
static const xmlNode *last_fencing(const xmlDoc *cib, const char *name)
{
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement(cib), "status"), *last = NULL;

    HF_XML_EACH (event, hf_xml_child(status, "fence-history"), "fence-event")
        if (strcmp(hf_xml_get_or(event, "target", ""), name) == 0 &&
            (last == NULL || number_of(event, "time") > number_of(last, "time") ||
             (number_of(event, "time") == number_of(last, "time") && has_state(event, "success"))))
            last = event;
    return last;
}

/* Waits until the fence history records success. A fenced coordinator cannot reply, but the node that ran the
 * agent writes the record. The caller frees *cib. */
static struct hf_error *await_history(struct session *session, const char *name, xmlDoc **cib)
{
    for (int64_t end = hf_monotonic_ms() + wait_of(session, LEAVE_MS); hf_monotonic_ms() < end;
         hf_sleep_ms(POLL_MS)) {
        struct hf_error *error;

        xmlFreeDoc(*cib);
        error = session_fresh(session, cib);
        if (error != NULL || has_state(last_fencing(*cib, name), "success"))
            return error;
    }
    return hf_error_new(HF_TIMED_OUT,
                        "no device confirmed the fencing\n"
                        "hint: see 'holdfast fence history %s'",
                        name);
}

/* On success, *cib has this fencing in its history. The caller frees it. */
static struct hf_error *fence(struct session *session, const char *name, xmlDoc **cib)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *members = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = query_members(session, &members);

    if (error != NULL)
        return error;
    error = call(session, "fence", "node", name, &reply);
    if (hf_error_kind(error) == HF_TIMED_OUT) {
        hf_error_free(error);
        error = await_history(session, name, cib);
    }
    if (error == NULL)
        error = await_departure(session, name, members);
    return error != NULL || *cib != NULL ? error : await_history(session, name, cib);
}

/* --- the drill --- */

static struct hf_error *check_nodes(struct session *session, const char *name,
                                    const struct status_model *model)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *members = NULL;
    struct hf_error *error = query_members(session, &members);

    if (error != NULL)
        return error;
    if (departures_of(members, name) < 0)
        return hf_error_new(HF_REFUSED, "'%s' is not an online node", name);
    if (strcmp(hf_xml_get_or(payload_of(members), "name", ""), name) == 0)
        return hf_error_new(HF_REFUSED,
                            "%s cannot test its own fencing\n"
                            "hint: run the command on another node",
                            name);
    for (int i = 0; !session->force && i < model->n_nodes; i++)
        if (model->nodes[i].type == STATUS_NODE_CLUSTER && !model->nodes[i].online)
            return hf_error_new(HF_REFUSED,
                                "not fenced: %s is missing, so quorum may be lost\n"
                                "hint: --force fences the node anyway, which may stop all resources",
                                model->nodes[i].name);
    return NULL;
}

static struct hf_error *check_devices(struct session *session, const char *name)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = call(session, "fence-test", "subject", name, &reply);
    const xmlNode *node = hf_xml_child(payload_of(reply), "node");

    if (error != NULL || is_true(node, "fenceable"))
        return error;
    return hf_error_new(HF_FAILED, "%s %s", name, hf_xml_get_or(node, "trouble", ""));
}

/* Reports a failed device even if another device succeeded in its place. */
static void write_devices(struct session *session, const xmlNode *event)
{
    const char *failed = hf_xml_get(event, "reason");

    hf_write_string(session->writer, "device", NULL, hf_xml_get(event, "device"));
    hf_write_string(session->writer, "problem", NULL, failed);
    hf_write_line(session->writer, "  * done by %s on %s", hf_xml_get_or(event, "device", ""),
                  hf_xml_get_or(event, "node", ""));
    if (failed != NULL)
        hf_write_line(session->writer, "  * FAILED: %s", failed);
    session->verdict = failed != NULL;
}

static struct hf_error *drain_and_fence(struct session *session, const char *name,
                                        const struct status_model *before)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    int64_t began = hf_monotonic_ms();
    struct hf_error *error = drain(session, name, before);
    int64_t drained = hf_monotonic_ms(), fenced;

    if (error == NULL)
        error = fence(session, name, &cib);
    if (error != NULL)
        return error;
    fenced = hf_monotonic_ms();
    hf_write_string(session->writer, "fenced", NULL, name);
    hf_write_int(session->writer, "drain-ms", NULL, drained - began);
    hf_write_int(session->writer, "fence-ms", NULL, fenced - drained);
    hf_write_line(session->writer, "%s was drained in %.1f s, then fenced and seen to go down in %.1f s",
                  name, (double)(drained - began) / 1000, (double)(fenced - drained) / 1000);
    write_devices(session, last_fencing(cib, name));
    return NULL;
}

static struct hf_error *drill(struct session *session, const char *name)
{
    HF_CLEANUP(snapshot_clear) struct snapshot before = {0};
    HF_CLEANUP(hf_freep) char *question = hf_asprintf("move everything off %s, and reset it?", name);
    struct hf_error *error = snapshot_take(session, &before);
    const struct status_node *node;

    if (error == NULL)
        error = check_nodes(session, name, sched_status(before.output));
    if (error == NULL && !session->force)
        error = check_devices(session, name);
    if (error != NULL)
        return error;
    if (session->interactive && !session->force && !ask_yes(session, question))
        return hf_error_new(HF_REFUSED, "not fenced");
    node = find_node(sched_status(before.output), name);
    if (node != NULL && node->standby)
        return drain_and_fence(session, name, sched_status(before.output));
    error = set_standby(session, name, true);
    if (error == NULL)
        error = drain_and_fence(session, name, sched_status(before.output));
    if (error != NULL)
        hf_error_free(set_standby(session, name, false));
    return error;
}

struct hf_error *run_fence_test(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    const char *subject = "";
    bool really = false;
    struct hf_error *error;

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--really") == 0)
            really = true;
        else if (*subject == '\0' && argv[i][0] != '-')
            subject = argv[i];
        else
            return hf_error_new(HF_USAGE, "found '%s', expected one device or node", argv[i]);
    }
    if (really)
        return *subject != '\0' ? drill(session, subject)
                                : hf_error_new(HF_USAGE, "--really requires a node");
    error = call(session, "fence-test", "subject", subject, &reply);
    if (error != NULL)
        return error;
    write_report(session->writer, payload_of(reply));
    session->verdict = !is_true(payload_of(reply), "passed");
    return NULL;
}
