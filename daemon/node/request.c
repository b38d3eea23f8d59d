/* request.c - answers the requests of the control socket (doc/internals/control.md).
 *
 * Reading is answered from this node's copy of the CIB; a change goes through the replica, which answers
 * when every member has it; `settle` is a question to the coordinator. */
#include "daemon/cib/excerpt.h"
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "daemon/node/alert/alerts.h"
#include "daemon/node/private.h"
#include "lib/secret.h"
#include "lib/xml_attributes.h"
#include "lib/xml_copy.h"
#include "lib/xml_write.h"

/* What a client asked and the coordinator must answer. */
struct question {
    enum node_message_kind kind; /* NODE_MESSAGE_SETTLE, CONFIRM, SHOOT or MOVE */
    uint64_t client;
    int64_t deadline;
    char *target; /* CONFIRM: the node that is said to be down; SHOOT: the one to fence; MOVE: the VIP */
    char *place;  /* MOVE: the node that is to have it, "" for any */
    int32_t action;
    cib_member asked; /* the coordinator */
};

struct requests {
    struct question *questions;
    size_t n_questions, questions_capacity;
    struct waiter *settles; /* the coordinator was asked for these: it is to hear that this node is done */
    size_t n_settles, settles_capacity;
};

enum { SETTLE_DEFAULT_MS = 60000, CONFIRM_MS = 10000, FENCE_MS = 120000, PLACE_MS = 3000 };

struct request {
    const char *name;
    const char *attributes; /* those it may have, space-separated */
    bool has_children;
    void (*handle)(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                   size_t length);
};

/* --- query --- */

/* The status is most of a large CIB, and nothing to who edits the configuration. */
static char *text_without_status(const xmlNode *root)
{
    struct hf_buf text = {0};

    hf_xml_write_start_tag(&text, root);
    hf_xml_write(&text, hf_xml_child(root, "configuration"));
    hf_buf_puts(&text, "<status/></cib>");
    return hf_buf_take(&text);
}

static void query_cib(struct node *node, uint64_t client, bool status, const char *about)
{
    const struct cib_document *document = cib_replica_document(node->replica);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *visible = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    char version[CIB_VERSION_TEXT];
    HF_CLEANUP(hf_freep) char *attribute = NULL;
    bool whole = true;

    if (node->asker_acl != NULL)
        visible = cib_acl_visible(node->asker_acl, cib_document_root(document), &whole);
    attribute = hf_asprintf("version=\"%s\"%s", cib_version_text(cib_document_version(document), version),
                            visible == NULL ? "" : whole ? " view=\"whole\"" : " view=\"partial\"");
    if (visible != NULL)
        text = hf_xml_text(xmlDocGetRootElement(visible), false);
    else if (about != NULL)
        text = cib_excerpt(document, about);
    if (text == NULL)
        text = status ? hf_xml_text(node_cib(node), false) : text_without_status(node_cib(node));
    node_reply(node, client, NULL, attribute, text);
}

static void put_member(struct node *node, struct hf_buf *text, cib_member member, size_t rank)
{
    uint32_t id = cib_member_node(member);
    char version[CIB_RELEASE_TEXT];

    hf_buf_printf(text, "<member id=\"%" PRIu32 "\" name=\"", id);
    hf_buf_xml(text, node_name(node, id));
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id == id)
            hf_buf_printf(text, "\" departures=\"%u", node->names[i].departures);
    if (cib_replica_member_release(node->replica, member, version))
        hf_buf_printf(text, "\" version=\"%s", version);
    if (cib_replica_member_is_silent(node->replica, member))
        hf_buf_puts(text, "\" silent=\"true");
    hf_buf_printf(text, "\" uptime-order=\"%zu\" joined=\"%s\"/>", rank,
                  cib_replica_member_in_sync(node->replica, member) ? "true" : "false");
}

static void query_node(struct node *node, uint64_t client)
{
    struct hf_buf text = {0};
    size_t count;
    const cib_member *members = cib_replica_members(node->replica, &count);
    cib_member dc = cib_replica_dc(node->replica);
    char version[CIB_RELEASE_TEXT];
    bool is_leaving = node->leaving || cib_transient(node_cib_state(node, node->self), "shutdown") != NULL;

    hf_buf_printf(&text, "<node id=\"%" PRIu32 "\" name=\"", node->self);
    hf_buf_xml(&text, node_name(node, node->self));
    hf_buf_puts(&text, "\" dc=\"");
    hf_buf_xml(&text, dc == 0 ? "" : node_name(node, cib_member_node(dc)));
    hf_buf_printf(&text, "\" quorate=\"%s\" joined=\"%s\" runner=\"%s\" leaving=\"%s\"",
                  cib_replica_quorate(node->replica) ? "true" : "false",
                  cib_replica_in_sync(node->replica) ? "true" : "false",
                  executor_is_attached(node) ? "true" : "false", is_leaving ? "true" : "false");
    if (node->is_dc)
        hf_buf_printf(&text, " settled=\"%s\" transition=\"%d\"", node_settled(node) ? "true" : "false",
                      coordinator_last_transition(node));
    if (cib_replica_member_release(node->replica, dc, version))
        hf_buf_printf(&text, " dc-version=\"%s\"", version);
    if (serve_alone_member(node) != 0)
        hf_buf_puts(&text, " alone=\"true\"");
    if (alerts_group_is_stalled(node))
        hf_buf_puts(&text, " stalled=\"true\"");
    if (silence_is_delayed(node)) /* an alert would only anticipate the one about the lost node */
        hf_buf_printf(&text, " delayed=\"%s\"", silence_is_held_up(node) ? "long" : "true");
    silence_describe(node, &text);
    if (problems_text(node, NODE_LARGE_PACKETS_TROUBLE) != NULL) {
        hf_buf_puts(&text, " " NODE_LARGE_PACKETS_TROUBLE "=\"");
        hf_buf_xml(&text, problems_text(node, NODE_LARGE_PACKETS_TROUBLE));
        hf_buf_putc(&text, '"');
    }
    hf_buf_puts(&text, " cluster=\"");
    hf_buf_xml(&text, node->cluster == NULL ? "" : node->cluster);
    hf_buf_puts(&text, "\" version=\"" HF_VERSION "\">");
    for (size_t i = 0; i < count; i++)
        put_member(node, &text, members[i], i + 1);
    /* While they agree on their seniority they are members all the same. */
    for (size_t i = 0; count == 0 && i < node->n_members; i++)
        put_member(node, &text, cib_member_make(node->members[i].id, node->members[i].pid), i + 1);
    hf_buf_puts(&text, "</node>");
    node_reply(node, client, NULL, NULL, hf_buf_text(&text));
    hf_buf_free(&text);
}

static void query_metrics(struct node *node, uint64_t client)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    measures_write(&node->measures, &text);
    node_reply(node, client, NULL, NULL, hf_buf_text(&text));
}

static void query_restrictions(struct node *node, uint64_t client)
{
    HF_CLEANUP(hf_xml_node_freep)
    xmlNode *list = node->asker_acl == NULL ? NULL : cib_acl_restrictions(node->asker_acl, node_cib(node));
    HF_CLEANUP(hf_freep) char *text = list == NULL ? NULL : hf_xml_text(list, false);

    node_reply(node, client, NULL, NULL, text);
}

/* The shell has checked that the client may ask for the `user' of a query, and has made that user the asker. */
static void handle_query(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                         size_t length)
{
    const char *what = hf_xml_get_or(request, "what", "");

    if (hf_xml_get(request, "user") != NULL && length >= CIB_ACL_QUERY_MAX)
        node_reply(node, client, hf_error_new(HF_USAGE, "the query for another user is too long"), NULL, NULL);
    else if (strcmp(what, "cib") == 0 || strcmp(what, "configuration") == 0)
        query_cib(node, client, strcmp(what, "cib") == 0, hf_xml_get(request, "about"));
    else if (strcmp(what, "node") == 0)
        query_node(node, client);
    else if (strcmp(what, "lost") == 0)
        lost_answer_query(node, client);
    else if (strcmp(what, "metrics") == 0)
        query_metrics(node, client);
    else if (strcmp(what, "restrictions") == 0 && hf_xml_get(request, "user") != NULL)
        query_restrictions(node, client);
    else
        node_reply(node, client,
                   hf_error_new(HF_USAGE,
                                "query of '%s', expected cib, configuration, lost, metrics, node, revisions or revision", what),
                   NULL, NULL);
}

/* --- changes --- */

/* What the command was is recorded for everybody to see; the values are in the change itself.  A change that
 * was permitted is for the CIB that it was permitted for. */
static char *sent_change(const struct node *node, const xmlNode *change, const char *text, size_t length)
{
    const struct cib_version version = cib_document_version(cib_replica_document(node->replica));
    const char *origin = hf_xml_get(change, "origin");
    HF_CLEANUP(hf_freep) char *masked = origin == NULL ? NULL : hf_secret_masked(origin);
    HF_CLEANUP(hf_xml_node_freep) xmlNode *copy = NULL;

    if (node->asker_acl == NULL && (origin == NULL || strcmp(origin, masked) == 0))
        return hf_strndup(text, length);
    copy = hf_xml_copy(change, NULL);
    hf_xml_set(copy, "origin", masked);
    if (node->asker_acl != NULL && hf_xml_get(copy, "expect") == NULL)
        hf_xml_setf(copy, "expect", "%" PRIu64 ".%" PRIu64, version.admin_epoch, version.epoch);
    return hf_xml_text(copy, false);
}

static void client_change(struct node *node, uint64_t client, const xmlNode *change, const char *text,
                          size_t length)
{
    struct hf_error *error = quorum_may_change(node);
    HF_CLEANUP(hf_freep) char *sent = NULL;
    HF_CLEANUP(hf_freep) char *origin = NULL;

    if (error == NULL)
        error = access_change(node, change);
    if (error == NULL)
        error = kept_vips_check(node, change);
    if (error == NULL) {
        sent = sent_change(node, change, text, length);
        error = kept_nodes_amend(node, change, &sent);
    }
    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    origin = hf_xml_get(change, "origin") == NULL ? NULL : hf_secret_masked(hf_xml_get(change, "origin"));
    node_change(node, client, sent, strlen(sent), origin);
}

static void handle_change(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                          size_t length)
{
    client_change(node, client, request, text, length);
}

static struct hf_error *find_node(struct node *node, const xmlNode *request, uint32_t *id)
{
    const char *name = hf_xml_get(request, "node");

    *id = name == NULL ? node->self : node_id_by_name(node, name);
    if (*id == 0)
        return hf_error_new(HF_REFUSED, "there is no node '%s'", name);
    return NULL;
}

static void set_forever(struct node *node, uint64_t client, uint32_t id, const char *name, const char *value)
{
    char number[12];
    const xmlNode *element = cib_document_find(cib_replica_document(node->replica), node_id_text(id, number));
    HF_CLEANUP(hf_freep) char *set_id = hf_asprintf("nodes-%s", number);
    const struct cib_pair_place place = {
        .owner = element, .owner_id = number, .kind = CIB_ATTRIBUTES, .new_set = set_id, .name = name};
    HF_CLEANUP(hf_freep) char *change = cib_pair_change(&place, value, "attribute");
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct hf_error *error =
        change == NULL ? NULL : hf_xml_parse(change, strlen(change), "change", &document);

    if (change == NULL || error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        client_change(node, client, xmlDocGetRootElement(document), change, strlen(change));
}

/* Has the update made, if the client may; it is freed. */
static void client_status(struct node *node, uint64_t client, struct hf_buf *update)
{
    struct hf_error *error = access_status(node, update);

    if (error == NULL) {
        node_status_update(node, update, client);
        return;
    }
    hf_buf_free(update);
    node_reply(node, client, error, NULL, NULL);
}

static void handle_attribute(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                             size_t length)
{
    const char *name = hf_xml_get(request, "name");
    const char *value = hf_xml_get(request, "value");
    const char *lifetime = hf_xml_get_or(request, "lifetime", "reboot");
    struct hidden_attr_request asked = {.name = name, .value = value};
    struct hf_buf update = {0};
    char number[12];
    uint32_t id;
    struct hf_error *error = find_node(node, request, &id);

    if (error == NULL && (name == NULL || name[0] == '\0'))
        error = hf_error_new(HF_USAGE, "<attribute> without a name");
    if (error == NULL && strcmp(lifetime, "reboot") != 0 && strcmp(lifetime, "forever") != 0)
        error = hf_error_new(HF_USAGE, "lifetime '%s', expected reboot or forever", lifetime);
    if (error == NULL && !hf_parse_int64(hf_xml_get_or(request, "dampening", "0"), &asked.dampening_ms))
        error = hf_error_new(HF_USAGE, "dampening: expected milliseconds");
    if (error == NULL && !hf_parse_bool(hf_xml_get_or(request, "private", "false"), &asked.is_private))
        error = hf_error_new(HF_USAGE, "private: expected true or false");
    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    if (strcmp(lifetime, "forever") == 0) {
        set_forever(node, client, id, name, value);
        return;
    }
    error = access_attribute(node, node_id_text(id, number), name, value);
    if (error == NULL)
        hidden_attr_put(node, number, &asked, &update);
    if (update.length == 0)
        node_reply(node, client, error, NULL, NULL);
    else
        node_status_update(node, &update, client);
}

static void handle_cleanup(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                           size_t length)
{
    const char *refresh = hf_xml_get_or(request, "refresh", "false");
    struct node_message message = {.kind = NODE_MESSAGE_CLEANUP,
                                   .text = (char *)hf_xml_get_or(request, "resource", "")};
    struct hf_error *error = NULL;

    if (!hf_parse_bool(refresh, &message.refresh))
        error = hf_error_new(HF_USAGE, "refresh '%s', expected true or false", refresh);
    else if (!hf_parse_bool(hf_xml_get_or(request, "stopped", "false"), &message.confirms_stop) ||
             (message.confirms_stop && *message.text == '\0'))
        error = hf_error_new(HF_USAGE, "stopped must be true or false, and needs a resource");
    if (error == NULL && hf_xml_get(request, "node") != NULL)
        error = find_node(node, request, &message.to);
    if (error == NULL && message.to != 0 && !node_is_member(node, message.to))
        error = hf_error_new(HF_REFUSED, "node '%s' is not a member of the cluster now",
                             hf_xml_get(request, "node"));
    if (error == NULL && !cib_replica_in_sync(node->replica))
        error = hf_error_new(HF_NO_QUORUM, "this node is not in sync with the cluster yet");
    if (error == NULL)
        error = access_cleanup(node, message.text);
    if (error == NULL)
        node_send(node, &message);
    node_reply(node, client, error, NULL, NULL);
}

static void handle_hurry(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                         size_t length)
{
    struct node_message message = {.kind = NODE_MESSAGE_HURRY,
                                   .text = (char *)hf_xml_get_or(request, "resource", "")};
    struct hf_error *error = NULL;

    if (message.text[0] == '\0')
        error = hf_error_new(HF_USAGE, "<hurry> without a resource");
    if (error == NULL && !cib_replica_in_sync(node->replica))
        error = hf_error_new(HF_NO_QUORUM, "this node is not in sync with the cluster yet");
    if (error == NULL)
        error = access_cleanup(node, message.text);
    if (error == NULL)
        node_send(node, &message);
    node_reply(node, client, error, NULL, NULL);
}

static void handle_shutdown(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                            size_t length)
{
    struct hf_buf update = {0};
    HF_CLEANUP(hf_freep) char *when = hf_asprintf("%" PRId64, node->wall);
    char number[12];
    uint32_t id;
    struct hf_error *error = find_node(node, request, &id);

    if (error == NULL && !node_is_member(node, id))
        error = hf_error_new(HF_REFUSED, "node '%s' is not a member of the cluster now", node_name(node, id));
    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    cib_status_set_attribute(&update, node_id_text(id, number), "shutdown", when);
    client_status(node, client, &update);
}

/* --- questions to the coordinator --- */

static void ask(struct node *node, struct question *question)
{
    cib_member dc = cib_replica_dc(node->replica);
    struct node_message message = {
        .kind = question->kind,
        .to = cib_member_node(dc),
        .ticket = question->client,
        .rc = question->action,
        .text = question->target,
        .key = question->place,
    };

    if (dc == 0)
        return;
    question->asked = dc;
    node_send(node, &message);
}

/* What question points to is taken over. */
static void add_question(struct node *node, const struct question *question, int64_t timeout)
{
    hf_grow(&node->requests->questions, &node->requests->questions_capacity, node->requests->n_questions + 1,
            sizeof(*node->requests->questions));

    struct question *added = &node->requests->questions[node->requests->n_questions++];

    *added = *question;
    added->deadline = node->now + timeout;
    ask(node, added);
}

static void drop_question(struct node *node, size_t i)
{
    free(node->requests->questions[i].target);
    free(node->requests->questions[i].place);
    node->requests->questions[i] = node->requests->questions[--node->requests->n_questions];
}

static struct hf_error *read_timeout(const xmlNode *request, int64_t otherwise, int64_t *timeout)
{
    const char *given = hf_xml_get(request, "timeout");

    *timeout = otherwise;
    if (given != NULL && (!hf_parse_int64(given, timeout) || *timeout < 0))
        return hf_error_new(HF_USAGE, "timeout '%s', expected milliseconds", given);
    return NULL;
}

static void handle_settle(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                          size_t length)
{
    int64_t timeout;
    struct hf_error *error = read_timeout(request, SETTLE_DEFAULT_MS, &timeout);

    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        add_question(node, &(struct question){.kind = NODE_MESSAGE_SETTLE, .client = client}, timeout);
}

void request_note_settle(struct node *node, uint32_t from, uint64_t ticket)
{
    hf_grow(&node->requests->settles, &node->requests->settles_capacity, node->requests->n_settles + 1,
            sizeof(*node->requests->settles));
    node->requests->settles[node->requests->n_settles++] = (struct waiter){from, ticket};
}

void request_catch_up(struct node *node)
{
    cib_member dc = cib_replica_dc(node->replica);

    if (node->requests->n_settles == 0 || dc == 0 ||
        (!node->is_dc && (!cib_replica_idle(node->replica) || started_searching(node))))
        return;
    for (size_t i = 0; i < node->requests->n_settles && !node->is_dc; i++) {
        struct node_message message = {.kind = NODE_MESSAGE_CAUGHT_UP,
                                       .to = cib_member_node(dc),
                                       .rc = (int32_t)node->requests->settles[i].from,
                                       .ticket = node->requests->settles[i].ticket};

        node_send(node, &message);
    }
    node->requests->n_settles = 0;
}

static void handle_confirm(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                           size_t length)
{
    uint32_t id = 0;
    struct hf_error *error = NULL;

    if (hf_xml_get(request, "node") == NULL)
        error = hf_error_new(HF_USAGE, "<confirm-off> without a node");
    else
        error = find_node(node, request, &id);
    if (error == NULL)
        error = access_node(node, "confirm the fencing of", node_name(node, id));
    if (error == NULL && node_is_member(node, id))
        error = hf_error_new(HF_REFUSED, "node '%s' is a member of the cluster now: it is not down",
                             node_name(node, id));
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        add_question(node,
                     &(struct question){.kind = NODE_MESSAGE_CONFIRM,
                                        .client = client,
                                        .target = hf_strdup(node_name(node, id))},
                     CONFIRM_MS);
}

static struct hf_error *accept_loss(struct node *node)
{
    if (!quorum_is_blind(node))
        return copies_accept_loss(node);
    quorum_accept_loss(node);
    controller_want(node, "an operator accepts a loss");
    return NULL;
}

static void handle_accept_loss(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                               size_t length)
{
    struct hf_error *error = access_node(node, "accept a loss on", node_name(node, node->self));

    if (error == NULL)
        error = accept_loss(node);
    node_reply(node, client, error, NULL, NULL);
}

static struct hf_error *serve_alone(struct node *node, const char *action)
{
    if (strcmp(action, "check") == 0)
        return serve_alone_check(node);
    if (strcmp(action, "begin") == 0)
        return serve_alone_begin(node);
    if (strcmp(action, "cancel") != 0)
        return hf_error_new(HF_USAGE, "action '%s', expected check, begin or cancel", action);
    serve_alone_cancel(node);
    return NULL;
}

static void handle_serve_alone(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                               size_t length)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < node->n_names && error == NULL; i++)
        error = access_node(node, "override the quorum of", node->names[i].name);
    if (error == NULL)
        error = serve_alone(node, hf_xml_get_or(request, "action", ""));
    node_reply(node, client, error, NULL, NULL);
}

static void handle_fence(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                         size_t length)
{
    const char *how = hf_xml_get_or(request, "action", "reboot");
    enum fence_action action = FENCE_REBOOT;
    int64_t timeout = 0;
    uint32_t id = 0;
    struct hf_error *error = NULL;

    if (hf_xml_get(request, "node") == NULL)
        error = hf_error_new(HF_USAGE, "<fence> without a node");
    else if (!fence_action_parse(how, &action) ||
             (action != FENCE_OFF && action != FENCE_ON && action != FENCE_REBOOT))
        error = hf_error_new(HF_USAGE, "fencing action '%s', expected reboot, off or on", how);
    else
        error = read_timeout(request, FENCE_MS, &timeout);
    if (error == NULL)
        error = find_node(node, request, &id);
    if (error == NULL && !cib_replica_quorate(node->replica))
        error = hf_error_new(HF_NO_QUORUM, "this partition has no quorum: it may not fence");
    if (error == NULL)
        error = access_node(node, "fence", node_name(node, id));
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        add_question(node,
                     &(struct question){.kind = NODE_MESSAGE_SHOOT,
                                        .client = client,
                                        .target = hf_strdup(node_name(node, id)),
                                        .action = action},
                     timeout);
}

/* A test logs in to devices and shows their answers: it takes the right to fence the nodes concerned. */
static void handle_fence_test(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                              size_t length)
{
    const char *subject = hf_xml_get_or(request, "subject", "");
    uint32_t only = node_id_by_name(node, subject);
    int64_t timeout;
    struct hf_error *error = read_timeout(request, FENCE_MS, &timeout);

    for (size_t i = 0; i < node->n_names && error == NULL; i++)
        if (only == 0 || only == node->names[i].id)
            error = access_node(node, "test the fencing of", node->names[i].name);
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        add_question(node,
                     &(struct question){.kind = NODE_MESSAGE_SHOOT,
                                        .client = client,
                                        .target = hf_strdup(subject),
                                        .action = FENCE_STATUS},
                     timeout);
}

static bool is_fence_test(const struct question *question)
{
    return question->kind == NODE_MESSAGE_SHOOT && question->action == FENCE_STATUS;
}

/* The VIP that id names: itself, or the clone around it; NULL if it is none. */
static const char *find_vip(const struct node *node, const char *id)
{
    const xmlNode *found = id == NULL ? NULL : cib_document_find(cib_replica_document(node->replica), id);

    if (hf_xml_is(found, "clone") || hf_xml_is(found, "master"))
        found = hf_xml_child(found, "primitive");
    return hf_xml_is(found, "primitive") &&
                   vip_is(hf_xml_get_or(found, "class", ""), hf_xml_get(found, "provider"),
                          hf_xml_get_or(found, "type", ""))
               ? hf_xml_get(found, "id")
               : NULL;
}

static void handle_place(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                         size_t length)
{
    const char *id = hf_xml_get(request, "resource"), *to = hf_xml_get(request, "node");
    const char *vip = find_vip(node, id);
    struct hf_error *error = NULL;
    uint32_t number;

    if (id == NULL)
        error = hf_error_new(HF_USAGE, "<place> without a resource");
    else if (vip == NULL)
        error = hf_error_new(HF_REFUSED, "'%s' is not a VIP (ocf:holdfast:VIP)", id);
    else if (to != NULL)
        error = find_node(node, request, &number);
    if (error == NULL && !cib_replica_quorate(node->replica))
        error = hf_error_new(HF_NO_QUORUM, "this partition has no quorum");
    if (error == NULL)
        error = access_place(node, id, to == NULL ? node_name(node, node->self) : to);
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        add_question(node,
                     &(struct question){.kind = NODE_MESSAGE_MOVE,
                                        .client = client,
                                        .target = hf_strdup(vip),
                                        .place = hf_strdup(to == NULL ? "" : to)},
                     PLACE_MS);
}

static void handle_forget_fencing(struct node *node, uint64_t client, const xmlNode *request,
                                  const char *text, size_t length)
{
    struct hf_buf update = {0};
    uint32_t id;
    struct hf_error *error = find_node(node, request, &id);

    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    cib_status_remove_fencing(&update, hf_xml_get(request, "node"));
    client_status(node, client, &update);
}

/* --- tickets --- */

static const xmlNode *find_ticket(const struct node *node, const char *id)
{
    const xmlNode *tickets =
        hf_xml_child(cib_document_status(cib_replica_document(node->replica)), "tickets");

    return hf_xml_child_by_id(tickets, "ticket_state", id);
}

static struct hf_error *ticket_attributes(const char *id, const xmlNode *request, struct hf_buf *update)
{
    HF_XML_EACH_ANY (attribute, request) {
        const char *name = hf_xml_get_or(attribute, "name", "");

        /* The name becomes that of an XML attribute, and xmlns would declare a namespace. */
        if (!hf_xml_is(attribute, "attr") || xmlValidateNCName((const xmlChar *)name, 0) != 0 ||
            strcmp(name, "id") == 0 || strcmp(name, "xmlns") == 0)
            return hf_error_new(HF_USAGE, "invalid ticket attribute '%s'", name);
        cib_status_set_ticket(update, id, name, hf_xml_get(attribute, "value"));
    }
    return NULL;
}

/* A ticket is granted or revoked, put in standby or made active, or forgotten with all that is known of
 * it. */
static struct hf_error *ticket_update(const struct node *node, const xmlNode *request, struct hf_buf *update)
{
    const char *id = hf_xml_get_or(request, "id", ""), *granted = hf_xml_get(request, "granted"),
               *standby = hf_xml_get(request, "standby"), *forget = hf_xml_get(request, "forget");
    HF_CLEANUP(hf_freep) char *now = hf_asprintf("%" PRId64, node->wall);
    const xmlNode *ticket = find_ticket(node, id);
    bool grant = false, pause = false, drop = false, listed = hf_xml_child(request, NULL) != NULL;

    if (*id == '\0' || (granted != NULL) + (standby != NULL) + (forget != NULL) + listed != 1)
        return hf_error_new(HF_USAGE, "<ticket> requires an id and one of granted, standby, forget, <attr>");
    if (listed)
        return ticket_attributes(id, request, update);
    if ((granted != NULL && !hf_parse_bool(granted, &grant)) ||
        (standby != NULL && !hf_parse_bool(standby, &pause)) ||
        (forget != NULL && !hf_parse_bool(forget, &drop)))
        return hf_error_new(HF_USAGE, "<ticket>: expected true or false");
    if (granted != NULL) {
        cib_status_set_ticket(update, id, "granted", grant ? "true" : "false");
        if (grant)
            cib_status_set_ticket(update, id, "last-granted", now);
        return NULL;
    }
    if (ticket == NULL)
        return hf_error_new(HF_REFUSED, "ticket '%s' is not known: it was never granted here", id);
    if (standby != NULL)
        cib_status_set_ticket(update, id, "standby", pause ? "true" : "false");
    HF_XML_EACH_ATTRIBUTE (each, ticket)
        if (drop && strcmp(each.name, "id") != 0)
            cib_status_set_ticket(update, id, each.name, NULL);
    return NULL;
}

static void handle_ticket(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                          size_t length)
{
    struct hf_buf update = {0};
    struct hf_error *error = ticket_update(node, request, &update);

    if (error == NULL && !cib_replica_quorate(node->replica))
        error = hf_error_new(HF_NO_QUORUM, "this partition has no quorum");
    if (error != NULL) {
        hf_buf_free(&update);
        node_reply(node, client, error, NULL, NULL);
        return;
    }
    client_status(node, client, &update);
}

/* Fencing twice is a second reboot: a new coordinator is not asked to. */
static void answer_unknown(struct node *node, size_t i)
{
    uint64_t client = node->requests->questions[i].client;

    drop_question(node, i);
    node_reply(node, client,
               hf_error_new(HF_TIMED_OUT, "the coordinator was lost: the outcome is unknown\nhint: check 'holdfast "
                                          "fence history'"),
               NULL, NULL);
}

void request_ask_again(struct node *node)
{
    cib_member dc = cib_replica_dc(node->replica);

    for (size_t i = node->requests->n_questions; i-- > 0;) {
        struct question *question = &node->requests->questions[i];

        if (question->kind != NODE_MESSAGE_SHOOT || is_fence_test(question) || question->asked == 0)
            ask(node, question);
        else if (dc != 0 && question->asked != dc)
            answer_unknown(node, i);
    }
}

void request_answered(struct node *node, const struct node_message *message)
{
    for (size_t i = 0; i < node->requests->n_questions; i++) {
        if (node->requests->questions[i].client != message->ticket)
            continue;

        bool tested = is_fence_test(&node->requests->questions[i]);
        const char *text = message->text;

        drop_question(node, i);
        if (tested && message->rc == HF_FAILED) /* it took the question for a malformed fencing */
            text = "the coordinator runs an earlier version, which cannot test fencing\nhint: upgrade it first";
        if (message->rc == HF_OK)
            node_reply(node, message->ticket, NULL, NULL, tested ? text : NULL);
        else
            node_reply(node, message->ticket, hf_error_new((enum hf_error_kind)message->rc, "%s", text), NULL, NULL);
        return;
    }
}

void request_tick(struct node *node)
{
    for (size_t i = 0; i < node->requests->n_questions;) {
        uint64_t client = node->requests->questions[i].client;
        enum node_message_kind kind = node->requests->questions[i].kind;
        bool tested = is_fence_test(&node->requests->questions[i]);

        if (node->requests->questions[i].deadline > node->now) {
            i++;
            continue;
        }
        drop_question(node, i);
        node_reply(node, client,
                   hf_error_new(HF_TIMED_OUT, "%s",
                                kind == NODE_MESSAGE_CONFIRM ? "the coordinator did not answer"
                                : kind == NODE_MESSAGE_MOVE
                                    ? "the coordinator did not answer, so the VIP may or may not move\n"
                                      "hint: check 'holdfast status', and repeat the command"
                                : tested ? "the test is still running\nhint: 'holdfast status' will show any "
                                           "failures"
                                : kind == NODE_MESSAGE_SHOOT ? "fencing is still in progress: the outcome is "
                                                               "unknown"
                                                             : "the cluster still has work to do"),
                   NULL, NULL);
    }
}

int64_t request_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < node->requests->n_questions; i++)
        if (node->requests->questions[i].deadline < deadline)
            deadline = node->requests->questions[i].deadline;
    return deadline;
}

void request_init(struct node *node)
{
    node->requests = hf_calloc(1, sizeof(*node->requests));
}

void request_free(struct node *node)
{
    while (node->requests->n_questions > 0)
        drop_question(node, 0);
    free(node->requests->questions);
    free(node->requests->settles);
    free(node->requests);
}

/* --- the table --- */

static void handle_ask(struct node *node, uint64_t client, const xmlNode *request, const char *text, size_t length)
{
    inquiries_begin(node, client, hf_xml_get_or(request, "what", ""));
}

static void handle_alert_test(struct node *node, uint64_t client, const xmlNode *request, const char *text,
                              size_t length)
{
    alerts_test(node, client, hf_xml_get(request, "id"));
}

static const struct request requests[] = {
    {"alert-test", "id", false, handle_alert_test},
    {"ask", "what", false, handle_ask},
    {"query", "what user about", false, handle_query},
    {"change", "expect origin", true, handle_change},
    {"cleanup", "resource node refresh stopped", false, handle_cleanup},
    {"hurry", "resource", false, handle_hurry},
    {"attribute", "node name value lifetime dampening private", false, handle_attribute},
    {"settle", "timeout", false, handle_settle},
    {"shutdown", "node", false, handle_shutdown},
    {"confirm-off", "node", false, handle_confirm},
    {"accept-loss", "", false, handle_accept_loss},
    {"serve-alone", "action", false, handle_serve_alone},
    {"fence", "node action timeout", false, handle_fence},
    {"fence-test", "subject timeout", false, handle_fence_test},
    {"forget-fencing", "node", false, handle_forget_fencing},
    {"place", "resource node", false, handle_place},
    {"ticket", "id granted standby forget", true, handle_ticket},
};

static bool in_list(const char *list, const char *word)
{
    size_t length = strlen(word);

    for (const char *at = list; (at = strstr(at, word)) != NULL; at += length)
        if ((at == list || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
            return true;
    return false;
}

static struct hf_error *check(const struct request *request, const xmlNode *root)
{
    for (const xmlAttr *attribute = root->properties; attribute != NULL; attribute = attribute->next)
        if (!in_list(request->attributes, (const char *)attribute->name))
            return hf_error_new(HF_USAGE, "<%s> has no attribute '%s', expected: %s", request->name,
                                attribute->name, request->attributes);
    if (!request->has_children && hf_xml_child(root, NULL) != NULL)
        return hf_error_new(HF_USAGE, "<%s> takes no elements", request->name);
    return NULL;
}

static const struct request *find_request(const char *name)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(requests); i++)
        if (strcmp(requests[i].name, name) == 0)
            return &requests[i];
    return NULL;
}

void request_handle(struct node *node, uint64_t client, const char *text, size_t length)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    struct hf_error *error = hf_xml_parse(text, length, "request", &document);

    if (error != NULL) {
        node_reply(node, client, error, NULL, NULL);
        return;
    }

    const xmlNode *root = xmlDocGetRootElement(document);
    const struct request *request = find_request((const char *)root->name);

    if (request == NULL)
        error = hf_error_new(HF_USAGE,
                             "unknown request <%s>, expected query, ask, change, cleanup, hurry, attribute, settle, "
                             "shutdown, confirm-off, fence, fence-test, forget-fencing, place or ticket",
                             root->name);
    else
        error = check(request, root);
    if (error != NULL)
        node_reply(node, client, error, NULL, NULL);
    else
        request->handle(node, client, root, text, length);
}
