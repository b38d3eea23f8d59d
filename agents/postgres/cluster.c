/* cluster.c - see cluster.h. */
#include "agents/postgres/cluster.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agents/postgres/notes.h"
#include "agents/postgres/wal.h"
#include "daemon/cib/databases.h"
#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/control.h"
#include "lib/socket.h"
#include "proto/attributes.h"
#include "proto/agent_socket.h"
#include "proto/guard/report.h"
#include "proto/runner/gate.h"

enum { READ_MS = 1000, CIB_MS = 3000, WRITE_MS = 3000, REPLY_MAX = 1 << 20, MAJORITY_NEEDS = 3 };

/* --- requests --- */

static struct hf_error *cluster_call_libqb(const char *request, int limit_ms, xmlDoc **reply)
{
    AS_ROOT;
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect(&control);

    return error != NULL ? error : hf_control_call(control, request, limit_ms, reply);
}

static struct hf_error *cluster_exchange(int fd, const char *request, int limit_ms, xmlDoc **reply)
{
    HF_CLEANUP(hf_freep) char *text = hf_calloc(REPLY_MAX, 1);
    ssize_t length = -1;
    struct hf_error *error;
    const xmlNode *root;

    if (send(fd, request, strlen(request), MSG_NOSIGNAL) > 0 &&
        poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, limit_ms) > 0)
        length = recv(fd, text, REPLY_MAX, 0);
    if (length <= 0)
        return hf_error_new(HF_TIMED_OUT, "the cluster does not answer");
    error = hf_xml_parse(text, (size_t)length, "reply", reply);
    if (error != NULL)
        return error;
    root = xmlDocGetRootElement(*reply);
    return same(hf_xml_get(root, "status"), "ok")
               ? NULL
               : hf_error_new(HF_FAILED, "%s", hf_xml_get_or(root, "message", ""));
}

struct hf_error *cluster_call(const char *request, int limit_ms, xmlDoc **reply)
{
    AS_ROOT;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *unwanted = NULL;
    struct hf_error *error;
    int fd;

    if (reply == NULL)
        reply = &unwanted;
    if (access(AGENT_SOCKET, F_OK) != 0)
        return cluster_call_libqb(request, limit_ms, reply);
    error = hf_socket_connect(AGENT_SOCKET, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, &fd);
    if (error != NULL)
        return error;
    error = cluster_exchange(fd, request, limit_ms, reply);
    close(fd);
    return error;
}

/* A connection through libqb waits for long if the daemon hangs, so a small request goes first. */
struct cluster cluster_read(const struct instance *pg)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = cluster_call("<query what=\"node\"/>", READ_MS, NULL);
    struct cluster cluster = {.pg = pg};

    if (error == NULL)
        error = cluster_call_libqb("<query what=\"cib\"/>", CIB_MS, &cluster.reply);
    if (error == NULL)
        cluster.cib = hf_xml_child(xmlDocGetRootElement(cluster.reply), "cib");
    return cluster;
}

void cluster_clear(struct cluster *cluster)
{
    xmlFreeDoc(cluster->reply);
}

bool cluster_has_node(const struct cluster *cluster, const char *node)
{
    return cluster->cib == NULL || cib_node(cluster->cib, node) != NULL;
}

bool cluster_has_member(const struct cluster *cluster, const char *node)
{
    return same(hf_xml_get(cib_node_state(cluster->cib, node), "crmd"), "online");
}

static struct hf_error *cluster_set(const struct cluster *cluster, const char *node, const char *lifetime,
                                    const char *name, const char *value)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *request = xmlNewNode(NULL, (const xmlChar *)"attribute");

    if (cluster->cib == NULL)
        return hf_error_new(HF_FAILED, "holdfastd does not answer on %s", cluster->pg->node);
    if (!cluster_has_node(cluster, node))
        return NULL;
    hf_xml_set(request, "node", node);
    hf_xml_set(request, "name", name);
    hf_xml_set(request, "value", value);
    hf_xml_set(request, "lifetime", lifetime);
    return hf_error_wrap(
        cluster_call(instance_keep(cluster->pg, hf_xml_text(request, false)), WRITE_MS, NULL),
        "cannot set %s for %s", name, node);
}

struct hf_error *cluster_ask(const struct instance *pg, bool is_privileged, const char *node,
                             const char *question, int limit_ms, const char *answers[INSTANCE_NODES_MAX])
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = cluster_call(
        instance_keep(pg, database_request(is_privileged, node, pg->id, question)), limit_ms, &reply);

    memset(answers, 0, INSTANCE_NODES_MAX * sizeof(*answers));
    if (error != NULL)
        return error;
    HF_XML_EACH (element, xmlDocGetRootElement(reply), "node") {
        const struct instance_node *sender = instance_find_node(pg, hf_xml_get(element, "name"));
        xmlChar *text = xmlNodeGetContent(hf_xml_child(element, "answer"));

        if (sender != NULL && text != NULL)
            answers[sender - pg->nodes] = TEXT(pg, "%s", (const char *)text);
        xmlFree(text);
    }
    return NULL;
}

/* --- the lease --- */

static struct guard_status cluster_ask_guard(void)
{
    struct guard_status status = {0};
    AS_ROOT;

    hf_error_free(guard_ask(NULL, 2 * READ_MS, &status));
    return status;
}

uint64_t cluster_token(const struct instance *pg)
{
    const char *gate = getenv(GATE_TOKEN_VARIABLE),
               *token = gate != NULL ? gate : note_get(pg, NOTE_PROMOTED);

    return pg->requires_lease && token != NULL ? strtoull(token, NULL, 10) : 0;
}

/* Without a lease, fencing guarantees that there is one primary.  The token changes when the guard restarts,
 * and only the service gate knows whether the lease was interrupted then. */
enum tenure cluster_tenure(const struct instance *pg)
{
    HF_CLEANUP(guard_status_clear) struct guard_status guard = {0};

    if (!pg->requires_lease)
        return TENURE_HELD;
    guard = cluster_ask_guard();
    for (size_t i = 0; i < guard.lock_count; i++) {
        const struct guard_lock *lock = &guard.locks[i];

        if (!same(lock->want.lock, TEXT(pg, "rsc/%s", pg->id)) || lock->state != LEASE_OWNING ||
            lock->until <= hf_boottime_ns())
            continue;
        if (lock->token == cluster_token(pg))
            return TENURE_HELD;
        return getenv(GATE_TOKEN_VARIABLE) == NULL ? TENURE_INTERRUPTED : TENURE_LOST;
    }
    return TENURE_LOST;
}

/* --- scores --- */

static const char *cluster_score_name(const struct cluster *cluster)
{
    return TEXT(cluster->pg, DATABASE_SCORE, cluster->pg->id);
}

const char *cluster_score(const struct cluster *cluster, const char *node)
{
    return cib_node_attribute(cib_node(cluster->cib, node), cluster_score_name(cluster));
}

bool cluster_is_granted(const struct cluster *cluster, const char *node)
{
    return same(cluster_score(cluster, node), DATABASE_ELIGIBLE);
}

bool cluster_is_forced(const struct cluster *cluster, const char *node)
{
    return same(cluster_score(cluster, node), DATABASE_FORCED);
}

bool cluster_is_new(const struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->pg->node_count; i++)
        if (cluster_score(cluster, cluster->pg->nodes[i].name) != NULL)
            return false;
    return cluster->cib != NULL;
}

const char *cluster_granted_peer(const struct cluster *cluster)
{
    EACH_PEER (peer, cluster->pg)
        if (cluster_is_granted(cluster, peer->name))
            return peer->name;
    return NULL;
}

struct hf_error *cluster_set_score(const struct cluster *cluster, const char *node, const char *score)
{
    return cluster_set(cluster, node, "forever", cluster_score_name(cluster), score);
}

/* Two nodes without an arbiter both keep quorum in a partition, so a change binds only the half that made it.
 */
static bool cluster_needs_majority(const struct cluster *cluster)
{
    HF_CLEANUP(guard_status_clear) struct guard_status guard = cluster_ask_guard();

    return guard.server_count >= MAJORITY_NEEDS ||
           xmlChildElementCount(cib_section(cluster->cib, "nodes")) >= MAJORITY_NEEDS;
}

static struct hf_error *cluster_check_not_lost(const char *node)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = cluster_call("<query what=\"lost\"/>", READ_MS, &reply);

    if (error != NULL)
        return error;
    HF_XML_EACH (lost, xmlDocGetRootElement(reply), "lost")
        if (same(hf_xml_get(lost, "name"), node))
            return hf_error_new(HF_FAILED,
                                "%s could still take over, because it has not been fenced\nhint: if it is "
                                "switched off, run 'holdfast fence confirm %s'",
                                node, node);
    return NULL;
}

/* The question ends when the node answers, or when the membership excludes it. */
bool cluster_has_lost(const struct instance *pg, const struct instance_node *node, int limit_ms)
{
    const char *answers[INSTANCE_NODES_MAX];
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = cluster_ask(pg, false, node->name, "idle", limit_ms, answers);

    if (error != NULL || answers[node - pg->nodes] != NULL)
        return false;
    error = cluster_check_not_lost(node->name);
    return error != NULL;
}

static struct hf_error *cluster_check_tenure(const struct instance *pg)
{
    return cluster_tenure(pg) == TENURE_HELD ? NULL
                                             : hf_error_new(HF_FAILED, "%s has lost its lease", pg->node);
}

/* The score is written even if it seems to be right, because a grant that timed out may still be committed.
 */
struct hf_error *cluster_withdraw(const struct cluster *cluster, const char *node)
{
    struct hf_error *error = cluster_check_tenure(cluster->pg);

    if (error == NULL)
        error = cluster_set_score(cluster, node, DATABASE_INELIGIBLE);
    if (error == NULL && !cluster_needs_majority(cluster)) {
        /* A change can be committed just before the membership that excludes the node.  A second one follows
         * that membership. */
        error = cluster_set_score(cluster, node, DATABASE_INELIGIBLE);
        if (error == NULL)
            error = cluster_check_not_lost(node);
    }
    return error != NULL ? error : cluster_check_tenure(cluster->pg);
}

static const char *cluster_transient_score(const struct cluster *cluster, const char *node)
{
    return cib_transient(cib_node_state(cluster->cib, node), cluster_score_name(cluster));
}

bool cluster_has_claim(const struct cluster *cluster, const char *node)
{
    return same(cluster_transient_score(cluster, node), DATABASE_ELIGIBLE);
}

static bool cluster_bans(const struct cluster *cluster, const char *node)
{
    const xmlNode *primitive = cib_database(cluster->cib, cluster->pg->id);

    HF_XML_EACH (location, cib_section(cluster->cib, "constraints"), "rsc_location")
        if (primitive != NULL && same(hf_xml_get(location, "rsc"), cib_database_clone(primitive)) &&
            same(hf_xml_get(location, "node"), node) &&
            same(hf_xml_get(location, "score"), DATABASE_INELIGIBLE))
            return true;
    return false;
}

bool cluster_holds_back(const struct cluster *cluster, const char *node)
{
    bool is_in_maintenance = false;

    hf_parse_bool(cib_node_attribute(cib_node(cluster->cib, node), "maintenance"), &is_in_maintenance);
    return is_in_maintenance || cluster_bans(cluster, node) ||
           same(hf_xml_get(cib_node_state(cluster->cib, node), NODE_LEASE_TOKEN), "0");
}

bool cluster_can_promote(const struct cluster *cluster, const char *node)
{
    return cluster_is_granted(cluster, node) && !cluster_holds_back(cluster, node) &&
           !same(cluster_transient_score(cluster, node), DATABASE_INELIGIBLE) &&
           cluster_has_member(cluster, node);
}

struct hf_error *cluster_override(const struct cluster *cluster, const char *score)
{
    const char *old = cluster_transient_score(cluster, cluster->pg->node);

    return old == score || same(old, score)
               ? NULL
               : cluster_set(cluster, cluster->pg->node, "reboot", cluster_score_name(cluster), score);
}

/* --- floors: a node that was removed from the parameter `nodes' may still have one --- */

static const char *cluster_floor_name(const struct cluster *cluster)
{
    return TEXT(cluster->pg, DATABASE_FLOOR, cluster->pg->id);
}

static struct floor cluster_floor_of(const struct cluster *cluster, const xmlNode *node)
{
    const char *text = cib_node_attribute(node, cluster_floor_name(cluster)),
               *forced = text != NULL ? strchr(text, '/') : NULL,
               *token = forced != NULL ? strchr(forced + 1, '/') : NULL;

    return (struct floor){mark_parse(text), forced != NULL ? (uint32_t)strtoul(forced + 1, NULL, 16) : 0,
                          token != NULL ? strtoull(token + 1, NULL, 16) : 0};
}

struct floor cluster_floor(const struct cluster *cluster, const char *node)
{
    return cluster_floor_of(cluster, cib_node(cluster->cib, node));
}

bool cluster_floors_are_in(const struct cluster *cluster, const struct wal *wal)
{
    HF_XML_EACH (node, cib_section(cluster->cib, "nodes"), "node")
        if (!wal_has(wal, cluster_floor_of(cluster, node).mark))
            return false;
    return true;
}

uint32_t cluster_forced_timeline(const struct cluster *cluster)
{
    uint32_t newest = 0;

    HF_XML_EACH (node, cib_section(cluster->cib, "nodes"), "node")
        if (cluster_floor_of(cluster, node).forced > newest)
            newest = cluster_floor_of(cluster, node).forced;
    return newest;
}

struct hf_error *cluster_set_floor(const struct cluster *cluster, struct floor floor)
{
    const struct instance *pg = cluster->pg;
    const char *name = cluster_floor_name(cluster),
               *value = TEXT(pg, "%s/%" PRIX32 "%s", MARK_FORMAT(floor.mark), floor.forced,
                             floor.token != 0 ? TEXT(pg, "/%" PRIX64, floor.token) : "");
    struct hf_error *error = NULL;

    if (!same(cib_node_attribute(cib_node(cluster->cib, pg->node), name), value))
        error = cluster_set(cluster, pg->node, "forever", name, value);
    HF_XML_EACH (node, cib_section(cluster->cib, "nodes"), "node")
        if (error == NULL && !same(hf_xml_get(node, "uname"), pg->node) &&
            cib_node_attribute(node, name) != NULL)
            error = cluster_set(cluster, hf_xml_get(node, "uname"), "forever", name, NULL);
    return error;
}
