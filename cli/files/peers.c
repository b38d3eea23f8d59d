/* peers.c - see peers.h. */
#include "cli/files/peers.h"

#include <stdlib.h>

#include "cli/history/machine.h"
#include "daemon/cib/pairs.h"
#include "lib/fields.h"
#include "proto/files.h"

/* Callers send only requests that change no file during a dry run. */
static struct hf_error *ask(struct session *session, const char *node, const char *request, xmlDoc **reply)
{
    HF_CLEANUP(hf_freep) char *question = hf_asprintf("write-files %s %s", node, request);
    HF_CLEANUP(hf_buf_free) struct hf_buf escaped = {0};
    bool dry_run = session->dry_run;
    struct hf_error *error;

    hf_buf_xml(&escaped, question);
    session->dry_run = false;
    error = machine_ask(session, escaped.data, reply);
    session->dry_run = dry_run;
    return error;
}

/* holdfastd adds a first line. The second line names the kind of error. */
static struct hf_error *read_answer(const xmlNode *node, char **answer)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(machine_answer(node));
    char *rest = text;
    const char *kind;

    strsep(&rest, "\n");
    kind = strsep(&rest, "\n");
    if (rest == NULL || *kind == '\0')
        return hf_error_new(HF_TIMED_OUT, "the node does not answer");
    if (strcmp(kind, hf_error_kind_name(HF_OK)) != 0)
        return hf_error_new(hf_error_kind_parse(kind), "%s", rest);
    *answer = hf_strdup(rest);
    return NULL;
}

struct hf_error *peer_call(struct session *session, const char *node, const char *request, char **answer)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = ask(session, node, request, &reply);

    if (error != NULL)
        return error;
    HF_XML_EACH (each, xmlDocGetRootElement(reply), "node")
        if (strcmp(hf_xml_get_or(each, "name", ""), node) == 0)
            return read_answer(each, answer);
    return hf_error_new(HF_REFUSED, "there is no such node");
}

static struct peer peer_of(const xmlNode *node, const char *self)
{
    HF_CLEANUP(hf_freep) char *answer = NULL;
    struct peer peer = {.name = hf_strdup(hf_xml_get_or(node, "name", ""))};
    char *rest, *line;

    hf_error_free(read_answer(node, &answer));
    hf_parse_bool(hf_xml_get(node, "member"), &peer.online);
    peer.is_self = strcmp(peer.name, self) == 0;
    peer.answered = answer != NULL;
    rest = answer;
    line = strsep(&rest, "\n");
    peer.installed = stamp_parse(hf_field_next(&line));
    hf_parse_bool(hf_field_next(&line), &peer.in_trial);
    hf_parse_bool(hf_field_next(&line), &peer.pushing);
    peer.pushed = stamp_parse(hf_field_next(&line));
    peer.differences = hf_asprintf("\n%s", rest != NULL ? rest : "");
    return peer;
}

struct hf_error *peers_read(struct session *session, bool compare, struct peers *peers)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *self = NULL;
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &self);

    peers_clear(peers);
    if (error == NULL)
        error = ask(session, "*", compare ? "compare" : "status", &reply);
    if (error != NULL)
        return error;
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        peers->peer = hf_realloc(peers->peer, peers->count + 1, sizeof(*peers->peer));
        peers->peer[peers->count++] =
            peer_of(node, hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(self), "node"), "name", ""));
    }
    hf_parse_bool(hf_xml_get(hf_xml_child(xmlDocGetRootElement(self), "node"), "alone"),
                  &peers->serving_alone);
    PEERS_EACH (peer, peers)
        if (peer->is_self)
            peers->self = peer;
    return peers->self != NULL ? NULL : hf_error_new(HF_FAILED, "this machine is not a node of the cluster");
}

void peers_clear(struct peers *peers)
{
    for (size_t i = 0; i < peers->count; i++) {
        free(peers->peer[i].name);
        free(peers->peer[i].differences);
    }
    free(peers->peer);
    *peers = (struct peers){0};
}

const char *peer_difference(const struct peer *peer, const char *path)
{
    static const char *const states[] = {"missing", "unreadable", "modified"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(states); i++) {
        HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%s\t%s\n", states[i], path);

        if (strstr(peer->differences, line) != NULL)
            return states[i];
    }
    return NULL;
}

struct stamp peers_stamp(const xmlDoc *cib)
{
    return stamp_parse(cib_property(xmlDocGetRootElement(cib), FILES_PROPERTY));
}

/* session_change() cannot be used, because it protects the stamp from edits. */
static struct hf_error *send_stamp(struct session *session, const xmlNode *cib, const struct stamp *stamp)
{
    const struct cib_pair_place place = {
        .owner = cib_section(cib, "crm_config"),
        .owner_id = "crm_config",
        .kind = CIB_PROPERTIES,
        .set = cib_property(cib, FILES_PROPERTY) == NULL ? "cib-bootstrap-options" : NULL,
        .new_set = "cib-bootstrap-options",
        .name = FILES_PROPERTY};
    HF_CLEANUP(hf_freep)
    char *text = cib_pair_change(&place, stamp->serial > 0 ? stamp->text : NULL, "managed files"),
         *request = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *change = NULL, *reply = NULL;
    struct hf_error *error = text == NULL ? NULL : hf_xml_parse(text, strlen(text), "change", &change);

    if (text == NULL || error != NULL)
        return error;
    hf_xml_setf(xmlDocGetRootElement(change), "expect", "%s.%s", hf_xml_get_or(cib, "admin_epoch", "0"),
                hf_xml_get_or(cib, "epoch", "0"));
    request = hf_xml_text(xmlDocGetRootElement(change), false);
    return session_call(session, request, SESSION_CALL_MS, &reply);
}

struct hf_error *peers_commit(struct session *session, const struct stamp *from, const struct stamp *to)
{
    for (int attempt = 0;; attempt++) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        struct hf_error *error = session_fresh(session, &cib);
        struct stamp current = peers_stamp(cib);

        if (error != NULL || (to->serial > 0 && stamp_equal(&current, to)))
            return error;
        if (!stamp_equal(&current, from))
            return hf_error_new(HF_CONFLICT, "another command changed the managed files");
        error = send_stamp(session, xmlDocGetRootElement(cib), to);
        if (hf_error_kind(error) != HF_CONFLICT || attempt == SESSION_RETRIES)
            return error;
        hf_error_free(error);
    }
}
