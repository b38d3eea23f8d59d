/* moves.c - notices that a VIP or another resource has moved, and finds out why.
 *
 * Every member follows the owners, because the node that a failover leaves may have been the sender. */
#include <libxml/hash.h>

#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/alert/private.h"
#include "daemon/node/local/local.h"
#include "daemon/node/quorum/quorum.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/xml_table.h"
#include "proto/attributes.h"
#include "proto/guard/track.h"
#include "proto/vip_attribute.h"

enum {
    DESCRIBE_MS = 100,     /* the new owner's guard reports the outage separately */
    EXPLAIN_MS = 1000,     /* how long to wait for the previous owner's state */
    DRILL_MS = 12000,      /* for one round of a drill, and the move back */
    REGAINED_MS = 5000,    /* from quorum to the takeover of the VIPs */
    RECENT_FAILURE_S = 60, /* an older failure is not the reason for a move */
};

struct owner {
    uint32_t id;
    bool released;
    uint64_t joins; /* the count in struct alerts when it released the resource */
    char *sickness; /* what its proxy lacked then, which may soon be over; or NULL */
};

/* A VIP's move that has not been reported yet. */
struct move {
    struct move *next;
    char *resource;
    uint32_t to;
    int64_t due;
    bool waited;
};

struct moves {
    xmlHashTable *owners;        /* by resource */
    xmlHashTable *configured;    /* the ids of the primitives */
    struct cib_digest resources; /* of the section from which those ids were read */
    int64_t replanned;           /* wall time of the last change that could move a healthy resource */
    int64_t drill_until;
    struct { /* the last time without quorum, in ms */
        int64_t since, until;
        bool lasts;
    } outvoted;
    struct move *pending;
    int64_t due;
};

static struct owner *owner_of(const struct node *node, const char *resource)
{
    struct owner *owner = xmlHashLookup(node->alerts->moves->owners, (const xmlChar *)resource);

    if (owner == NULL) {
        owner = hf_calloc(1, sizeof(*owner));
        xmlHashAddEntry(node->alerts->moves->owners, (const xmlChar *)resource, owner);
    }
    return owner;
}

static void owner_set(struct owner *owner, struct owner value)
{
    free(owner->sickness);
    *owner = value;
}

static bool is_configured(const struct node *node, const char *resource)
{
    return hf_xml_is(cib_document_find(cib_replica_document(node->replica), resource), "primitive");
}

static int64_t number_in(const char *text)
{
    int64_t value = 0;

    hf_parse_int64(text, &value);
    return value;
}

static const xmlNode *state_of(const struct node *node, uint32_t id)
{
    char text[12];

    return cib_document_node_state(cib_replica_document(node->replica), node_id_text(id, text));
}

static const char *vip_value(const struct node *node, uint32_t id, const char *resource, const char *key)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_VIP_ATTRIBUTE "%s", resource);
    char text[12];

    return vip_attribute_after(
        cib_document_attribute(cib_replica_document(node->replica), node_id_text(id, text), name), key);
}

static int64_t vip_number(const struct node *node, uint32_t id, const char *resource, const char *key)
{
    return strtoll(vip_value(node, id, resource, key), NULL, 10);
}

static bool is_master(const struct node *node, uint32_t id, const char *resource)
{
    const char *master = vip_state_name(VRRP_MASTER);

    return strncmp(vip_value(node, id, resource, "state"), master, strlen(master)) == 0;
}

/* --- reasons --- */

/* Whether an operation, and not the guard, ended the VIP's promotion on the node. */
static bool was_ordered(const struct node *node, uint32_t id, const char *resource)
{
    char text[12];
    const xmlNode *history =
        cib_document_history(cib_replica_document(node->replica), node_id_text(id, text), resource);

    HF_XML_EACH (op, history, "lrm_rsc_op") {
        const char *task = hf_xml_get_or(op, "operation", "");

        if ((strcmp(task, "demote") == 0 || strcmp(task, "stop") == 0) &&
            hf_xml_get(op, HISTORY_MOVED) == NULL)
            return true;
    }
    return false;
}

static bool has_failed_elsewhere(struct node *node, uint32_t id, const char *resource)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("fail-count-%s#", resource);

    for (size_t i = 0; i < node->n_members; i++)
        CIB_EACH_TRANSIENT (pair, state_of(node, node->members[i].id), prefix)
            if (node->members[i].id != id)
                return true;
    return false;
}

/* Returns the resource, or one that runs with it, if it has just failed on the node. */
static char *failed_companion(struct node *node, uint32_t id, const char *resource, bool only_there)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    CIB_EACH_TRANSIENT (pair, state_of(node, id), "last-failure-") {
        HF_CLEANUP(hf_freep) char *failed = hf_strndup(pair.suffix, strcspn(pair.suffix, "#"));
        int64_t when = number_in(pair.value);

        if (node->wall - when >= RECENT_FAILURE_S || when < node->alerts->moves->replanned ||
            history_shows_restart(history_resource(state_of(node, id), failed)) ||
            (only_there && has_failed_elsewhere(node, id, failed)))
            continue;
        if (sets == NULL && strcmp(failed, resource) != 0)
            sets = colocated_new(node_cib(node));
        if (strcmp(failed, resource) == 0 || colocated_with(sets, failed, resource))
            return HF_STEAL(failed);
    }
    return NULL;
}

static const char *sickness_of(const xmlNode *state, const char *proxy, struct condition condition)
{
    const char *facts = cib_transient(state, facts_attribute(FACTS_PROXIES));
    HF_CLEANUP(hf_freep) char *rival = hf_asprintf(NODE_TROUBLE_ATTRIBUTE NODE_RIVAL_TROUBLE "%s", proxy);

    if (condition.state == CONDITION_DOWN && !facts_proxy_is_useless(facts, proxy))
        return history_shown_state(history_last(history_resource(state, proxy))) == OPERATION_RUNNING
                   ? "failed"
                   : "was not ready";
    if (condition.state == CONDITION_DOWN || condition.is_unbound)
        return "had no frontend for a VIP";
    if (cib_transient(state, rival) != NULL && !condition.lacks_all_servers)
        return "shared its port with another process";
    if (condition.lacks_all_servers)
        return "had a backend without working servers";
    return condition.paused > 0 ? "had a disabled frontend" : "had a backend with too few working servers";
}

/* Some of what a proxy lacks is a fault only if another node's proxy has it. */
static struct condition compare_with_others(const struct node *node, const char *proxy, const char *vip,
                                            struct condition own)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", proxy);
    bool is_bound_anywhere = false;

    for (size_t i = 0; i < node->n_members; i++) {
        struct condition other =
            condition_parse_view(cib_transient(state_of(node, node->members[i].id), name), vip);

        if (condition_lacks_route(own, other))
            return (struct condition){.state = CONDITION_UP, .empty = CONDITION_UNBOUND, .is_unbound = true};
        if (own.empty == 0)
            own.empty = CONDITION_BACKEND * condition_count_stripped(own, other);
        is_bound_anywhere |= !other.is_unbound;
    }
    if (!is_bound_anywhere && own.empty >= CONDITION_UNBOUND) {
        own.empty -= CONDITION_UNBOUND;
        own.is_unbound = false;
    }
    return own;
}

/* Returns what the node has reported about a proxy that the resource follows, or NULL. */
static char *sick_companion(struct node *node, uint32_t id, const char *resource, bool only_there)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    CIB_EACH_TRANSIENT (pair, state_of(node, id), HISTORY_CONDITION) {
        struct condition condition =
            compare_with_others(node, pair.suffix, resource, condition_parse_view(pair.value, resource));

        if ((condition.state != CONDITION_DOWN && condition.empty == 0) ||
            (only_there && condition.empty == 0 && has_failed_elsewhere(node, id, pair.suffix)))
            continue;
        sets = sets != NULL ? sets : colocated_new(node_cib(node));
        if (colocated_with(sets, pair.suffix, resource))
            return hf_asprintf("%s %s on %s", pair.suffix,
                               sickness_of(state_of(node, id), pair.suffix, condition), node_name(node, id));
    }
    return NULL;
}

static char *blame_companion(struct node *node, uint32_t id, const char *resource, bool only_there)
{
    HF_CLEANUP(hf_freep) char *failed = failed_companion(node, id, resource, only_there);

    return failed == NULL ? sick_companion(node, id, resource, only_there)
                          : hf_asprintf("%s failed on %s", failed, node_name(node, id));
}

void moves_replanned(struct node *node)
{
    node->alerts->moves->replanned = node->wall;
}

void alerts_note_drill(struct node *node)
{
    node->alerts->moves->drill_until = node->now + DRILL_MS;
}

/* A node in a minority, or without corosync, misses the others however well they are. */
static bool may_blame_silence(const struct node *node)
{
    return node->corosync_quorate || node->lock_votes;
}

/* Whether this node has just got quorum, after another one had kept it for longer than a dead node could. */
static bool was_outvoted(const struct node *node)
{
    const struct moves *moves = node->alerts->moves;

    return !moves->outvoted.lasts && node->now < moves->outvoted.until + REGAINED_MS &&
           moves->outvoted.until - moves->outvoted.since > 2 * (int64_t)quorum_own_lock(node)->lease_ms;
}

static void note_quorum(const struct node *node)
{
    struct moves *moves = node->alerts->moves;
    bool lacks_quorum = !cib_replica_quorate(node->replica);

    if (lacks_quorum && !moves->outvoted.lasts)
        moves->outvoted.since = node->now;
    if (lacks_quorum || moves->outvoted.lasts)
        moves->outvoted.until = node->now;
    moves->outvoted.lasts = lacks_quorum;
}

/* Returns the failure that made the resource leave the node, or NULL. */
static char *failure_on(struct node *node, uint32_t id, const char *resource, bool ordered)
{
    const char *name = node_name(node, id);
    const char *fault = vip_value(node, id, resource, "fault");
    char *cause;

    if (!ordered && !node_is_heard(node, id) && was_outvoted(node))
        return hf_asprintf("%s was out of reach, and has given up or lost quorum", name);
    if (!ordered && !node_is_heard(node, id))
        return may_blame_silence(node) ? hf_asprintf("%s stopped responding", name) : NULL;
    if (*fault != '\0') {
        const xmlNode *vip = cib_document_find(cib_replica_document(node->replica), resource);
        HF_CLEANUP(hf_freep)
        char *words =
            track_explain_fault(fault, cib_parameter(vip, "track_script"), cib_parameter(vip, "track_check"));

        return hf_asprintf("on %s, %s", name, words);
    }
    /* What fails on other nodes too is the least likely cause. */
    cause = blame_companion(node, id, resource, true);
    if (cause == NULL)
        cause = hf_strdup(owner_of(node, resource)->sickness);
    if (cause == NULL && !ordered && sched_lacks_guard(state_of(node, id)))
        cause = hf_asprintf("holdfast-guard did not work on %s", name);
    return cause != NULL ? cause : blame_companion(node, id, resource, false);
}

static char *plan_for(struct node *node, uint32_t id)
{
    const char *name = node_name(node, id);

    if (node_left_cleanly(node, id) || cib_transient(state_of(node, id), "shutdown") != NULL)
        return hf_asprintf("Holdfast was stopped on %s", name);
    return modes_in_standby(node, id) ? hf_asprintf("%s is in standby", name) : NULL;
}

/* Returns the reason for a move, or NULL if it is unknown. */
static char *explain(struct node *node, uint32_t from, const char *resource, bool ordered, bool *failover)
{
    char *reason = ordered ? plan_for(node, from) : NULL;

    *failover = false;
    if (reason != NULL)
        return reason;
    reason = failure_on(node, from, resource, ordered);
    *failover = reason != NULL || !ordered;
    if (node->now >= node->alerts->moves->drill_until)
        return reason;
    free(reason);
    return hf_strdup("a drill");
}

static char *describe(const struct event_record *record)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text, "%s ", record->subject);
    event_record_describe_move(&text, record);
    return hf_buf_take(&text);
}

/* --- VIPs --- */

static char *address_of(const struct node *node, const char *resource)
{
    const char *ip = cib_parameter(cib_document_find(cib_replica_document(node->replica), resource), "ip");

    return vip_display_name(resource, ip);
}

/* An anycast VIP has no owner, so it never moves. */
static bool is_anycast(const struct node *node, const char *resource)
{
    const xmlNode *vip = cib_document_find(cib_replica_document(node->replica), resource);
    const char *announce = cib_parameter(vip, "announce");

    return announce != NULL && strcmp(announce, "anycast") == 0;
}

/* The guard measures from the previous owner's last advert until its own gate opens.  That limits the outage
 * only if clients need nothing but the guard's announcement to find the new owner. */
static int64_t longest_outage(const struct node *node, const struct move *move)
{
    const xmlNode *vip = cib_document_find(cib_replica_document(node->replica), move->resource);
    const char *announce = cib_parameter(vip, "announce"), *step = cib_parameter(vip, "announce_step");

    if ((announce != NULL && strcmp(announce, "arp") != 0) || (step != NULL && *step != '\0'))
        return 0;
    return vip_number(node, move->to, move->resource, "failover");
}

/* Returns the outage that clients had at most, or 0 if the guard's measurement says nothing about it. */
static int64_t known_outage(struct node *node, const struct move *move, uint32_t from, bool has_reason)
{
    HF_CLEANUP(hf_freep) char *sickness = sick_companion(node, move->to, move->resource, false);
    int64_t ms = longest_outage(node, move);

    /* Clients also wait for a sick proxy there, or for the start of a service that moves with the VIP. */
    if (sickness != NULL || vip_has_follower(node, move->resource))
        return 0;
    /* The clients of a sick node have waited since before the move. */
    if (node_is_heard(node, from))
        return has_reason ? 0 : ms;
    /* An owner that has released the VIP before its lease could expire was sick too, and not dead. */
    return ms < quorum_own_lock(node)->lease_ms / 2 ? 0 : ms;
}

static void report_vip(struct node *node, const struct move *move, uint32_t from, bool ordered)
{
    bool failover = false;
    HF_CLEANUP(hf_freep)
    char *reason = from == 0 ? NULL : explain(node, from, move->resource, ordered, &failover);
    HF_CLEANUP(hf_freep) char *address = address_of(node, move->resource);
    /* The clients of a planned move wait far less than an advert. */
    int64_t outage_ms = ordered ? 0 : known_outage(node, move, from, reason != NULL);
    const struct event_record record = {.kind = RECORD_MOVED,
                                        .subject = address,
                                        .node = node_name(node, move->to),
                                        .from = from == 0 ? NULL : node_name(node, from),
                                        .reason = reason,
                                        .ms = outage_ms};
    HF_CLEANUP(hf_freep) char *text = describe(&record);

    node_log(node, LOG_NOTICE, "%s", text);
    node_record(node, record);
    if (from != 0)
        verdicts_note(node, text, failover);
}

/* Returns false if the move has to wait. */
static bool finish_move(struct node *node, const struct move *move)
{
    struct owner *owner = owner_of(node, move->resource);
    uint32_t from = owner->id == move->to ? 0 : owner->id;
    bool ordered = from != 0 && was_ordered(node, from, move->resource);

    if (!is_configured(node, move->resource) || !is_master(node, move->to, move->resource) ||
        (owner->id == move->to && !owner->released))
        return true;
    /* A returning node may first publish the state that it had before it was cut off. */
    if (from != 0 && !owner->released &&
        vip_number(node, move->to, move->resource, "term") < vip_number(node, from, move->resource, "term"))
        return true;
    if (from != 0 && !ordered && !move->waited && node_is_heard(node, from))
        return false;
    /* After a merge, the other partition has already reported what moved there. */
    if (move->to == node->self || !owner->released || owner->joins == node->alerts->joins)
        report_vip(node, move, from, ordered);
    owner_set(owner, (struct owner){.id = move->to});
    return true;
}

void moves_vip(struct node *node, const char *node_id, const char *resource)
{
    struct moves *moves = node->alerts->moves;
    uint32_t id = (uint32_t)number_in(node_id);
    struct owner *owner;
    struct move *move;

    if (!alerts_follow_health(node) || !is_configured(node, resource) || is_anycast(node, resource))
        return;
    owner = owner_of(node, resource);
    if (!is_master(node, id, resource)) {
        if (owner->id == id && !owner->released)
            owner_set(owner, (struct owner){.id = id,
                                            .released = true,
                                            .joins = node->alerts->joins,
                                            .sickness = sick_companion(node, id, resource, true)});
        return;
    }
    if (owner->id == id && !owner->released)
        return;
    move = hf_calloc(1, sizeof(*move));
    *move = (struct move){moves->pending, hf_strdup(resource), id, node->now + DESCRIBE_MS, false};
    moves->pending = move;
    moves->due = earlier(moves->due, move->due);
}

static void remove_move(struct move **at)
{
    struct move *move = *at;

    *at = move->next;
    free(move->resource);
    free(move);
}

void moves_settle(struct node *node)
{
    struct moves *moves = node->alerts->moves;

    note_quorum(node);
    if (moves->due > node->now)
        return;
    moves->due = INT64_MAX;
    for (struct move **at = &moves->pending, *move; (move = *at) != NULL;) {
        if (move->due <= node->now) {
            if (finish_move(node, move)) {
                remove_move(at);
                continue;
            }
            move->waited = true;
            move->due = node->now + EXPLAIN_MS;
        }
        moves->due = earlier(moves->due, move->due);
        at = &move->next;
    }
}

int64_t moves_deadline(const struct moves *moves)
{
    return moves->due;
}

/* --- other resources --- */

static bool has_one_instance(const struct node *node, const char *resource)
{
    const xmlNode *element = cib_document_find(cib_replica_document(node->replica), resource);

    for (const xmlNode *above = element; above != NULL; above = above->parent)
        if (hf_xml_is(above, "clone"))
            return false;
    return element != NULL;
}

/* These moves are not logged, because the timeline derives them from the operations. */
static void report_resource(struct node *node, const struct alert_event *event, const struct owner *owner)
{
    bool failover;
    HF_CLEANUP(hf_freep) char *reason = explain(node, owner->id, event->resource, owner->released, &failover);
    HF_CLEANUP(hf_freep)
    char *text = describe(&(struct event_record){.subject = event->resource,
                                                 .node = event->node,
                                                 .from = node_name(node, owner->id),
                                                 .reason = reason});

    verdicts_note(node, text, failover);
}

void moves_operation(struct node *node, const char *node_id, const struct alert_event *event)
{
    uint32_t id = (uint32_t)number_in(node_id);
    struct owner *owner;

    if (!node->alerts->wants_health || event->status != 0 || event->rc != 0 ||
        !has_one_instance(node, event->resource))
        return;
    owner = owner_of(node, event->resource);
    if (strcmp(event->task, "stop") == 0) {
        owner->released |= owner->id == id;
        return;
    }
    if (strcmp(event->task, "start") == 0 && owner->id != 0 && owner->id != id)
        report_resource(node, event, owner);
    owner_set(owner, (struct owner){.id = id});
}

/* --- the owners --- */

static void scan_history(struct node *node, const xmlNode *state, uint32_t id)
{
    HF_XML_EACH (history, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource") {
        const char *resource = hf_xml_get_or(history, "id", "");
        const xmlNode *op = history_last(history);

        if (strcmp(hf_xml_get_or(op, "rc-code", ""), "0") == 0 &&
            strcmp(hf_xml_get_or(op, "operation", ""), "stop") != 0 && has_one_instance(node, resource))
            owner_set(owner_of(node, resource), (struct owner){.id = id});
    }
}

void moves_scan(struct node *node)
{
    for (size_t i = 0; i < node->n_members && alerts_follow_health(node); i++) {
        uint32_t id = node->members[i].id;

        CIB_EACH_TRANSIENT (pair, state_of(node, id), NODE_VIP_ATTRIBUTE)
            if (is_configured(node, pair.suffix) && is_master(node, id, pair.suffix))
                owner_set(owner_of(node, pair.suffix), (struct owner){.id = id});
        if (node->alerts->wants_health)
            scan_history(node, state_of(node, id), id);
    }
}

static void free_owner(void *owner, const xmlChar *name)
{
    free(((struct owner *)owner)->sickness);
    free(owner);
}

static void forget_if_removed(void *payload, void *context, const xmlChar *id)
{
    struct node *node = context;
    const char *resource = (const char *)id;

    if (is_configured(node, resource))
        return;
    node_log(node, LOG_INFO, "%s is no longer configured", resource);
    node_record(node, (struct event_record){.kind = RECORD_REMOVED, .subject = resource});
    xmlHashRemoveEntry(node->alerts->moves->owners, id, free_owner);
}

static void index_primitives(struct moves *moves, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            xmlHashAddEntry(moves->configured, (const xmlChar *)hf_xml_get_or(child, "id", ""), moves);
        else
            index_primitives(moves, child);
    }
}

void moves_configuration(struct node *node)
{
    struct moves *moves = node->alerts->moves;
    const xmlNode *resources =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "resources");
    struct cib_digest digest = cib_document_element_digest(resources);
    int count = xmlHashSize(moves->configured);

    if (cib_digest_equal(digest, moves->resources))
        return;
    moves->resources = digest;
    hf_xml_table_scan(moves->configured, forget_if_removed, node);
    xmlHashFree(moves->configured, NULL);
    moves->configured = xmlHashCreate(count);
    index_primitives(moves, resources);
}

struct moves *moves_new(void)
{
    struct moves *moves = hf_calloc(1, sizeof(*moves));

    moves->owners = xmlHashCreate(32);
    moves->configured = xmlHashCreate(32);
    moves->due = INT64_MAX;
    return moves;
}

void moves_free(struct moves *moves)
{
    while (moves->pending != NULL)
        remove_move(&moves->pending);
    xmlHashFree(moves->owners, free_owner);
    xmlHashFree(moves->configured, NULL);
    free(moves);
}
