/* push.c - see push.h. */
#include "cli/files/push.h"

#include <errno.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/files/absent.h"
#include "cli/files/locks.h"
#include "cli/files/steps.h"
#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "lib/hex.h"
#include "lib/print.h"
#include "lib/random.h"
#include "proto/attributes.h"
#include "proto/vip_attribute.h"

enum { QUEUE_MS = 120 * 1000, STEP_MS = 600 * 1000, BACKOFF_MS = 1000, UNANSWERED_LIMIT = 3 };

/* Repeats the request until the node's job has ended. stamp may be NULL. */
static struct hf_error *push_step(const struct push *push, const struct peer *peer, const char *step,
                                  const struct stamp *stamp)
{
    HF_CLEANUP(hf_freep) char *request = NULL;
    char bytes[HF_SHA256_BYTES], id[HF_SHA256_TEXT];
    int unanswered = 0;

    hf_random(bytes, sizeof(bytes));
    hex_put(id, bytes, sizeof(bytes));
    request = hf_asprintf("job %s %s %s", id, step, stamp != NULL ? stamp->text : "-");
    for (int64_t end = hf_monotonic_ms() + STEP_MS; hf_monotonic_ms() < end;) {
        HF_CLEANUP(hf_freep) char *answer = NULL;
        struct hf_error *error;

        futimens(push->lock, NULL);
        error = peer_call(push->session, peer->name, request, &answer);
        if (hf_error_kind(error) == HF_TIMED_OUT && ++unanswered < UNANSWERED_LIMIT)
            hf_error_free(error);
        else if (error != NULL || *answer != '\0')
            return hf_error_wrap(error, "node %s", peer->name);
    }
    return hf_error_new(HF_TIMED_OUT, "node %s did not finish within %d s", peer->name, STEP_MS / 1000);
}

static void warn(struct hf_error *error)
{
    if (error != NULL)
        hf_print_message("holdfast: warning: %s\n", hf_error_text(error));
    hf_error_free(error);
}

/* --- beginning --- */

static struct hf_error *push_survey(struct push *push)
{
    struct hf_error *error = peers_read(push->session, true, &push->peers);

    xmlFreeDoc(HF_STEAL(push->cib));
    if (error == NULL)
        error = session_fresh(push->session, &push->cib);
    push->stamp = peers_stamp(push->cib);
    return error;
}

/* The daemon answers an empty change with HF_USAGE if it would accept changes. */
static struct hf_error *check_quorum(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = session_call(session, "<change/>", SESSION_CALL_MS, &reply);

    return hf_error_kind(error) == HF_USAGE ? NULL : HF_STEAL(error);
}

/* Each command takes its own node's lock before it looks at the others, so two cannot both succeed. */
static struct hf_error *push_try_lock(struct push *push)
{
    struct hf_error *error;

    push->lock = file_lock_take("push", false);
    if (push->lock < 0 && errno == EAGAIN)
        return NULL;
    if (push->lock < 0 || !file_lock_write(push->lock, ""))
        return hf_error_errno(errno, "cannot lock " FILES_RUN);
    error = push_survey(push);
    PEERS_EACH (peer, &push->peers)
        if (peer->pushing && !peer->is_self)
            file_lock_release(&push->lock);
    return error;
}

static struct hf_error *push_lock(struct push *push, int64_t began_ns)
{
    for (int64_t end = hf_monotonic_ms() + QUEUE_MS; hf_monotonic_ms() < end;) {
        struct hf_error *error = push_try_lock(push);
        uint16_t pause;

        if (error != NULL || push->lock >= 0)
            return error;
        push->waited_since_ns = began_ns;
        hf_random(&pause, sizeof(pause));
        hf_sleep_ms(pause % BACKOFF_MS);
    }
    return hf_error_new(HF_CONFLICT, "another command is changing the managed files\nhint: try again later");
}

static bool is_current(const struct push *push, const struct peer *peer)
{
    return peer->answered && stamp_equal(&peer->installed, &push->stamp);
}

/* Lets the nodes finish or roll back what an earlier push left behind. */
static struct hf_error *push_recover(struct push *push, int64_t began_ns)
{
    bool any = false;

    PEERS_EACH (peer, &push->peers) {
        if (peer->online && !peer->answered)
            return hf_error_new(HF_REFUSED,
                                "node %s does not answer, or a node runs a version without managed files\n"
                                "hint: check 'holdfast status', and upgrade all nodes to 0.3.0 or later",
                                peer->name);
        if (!peer->answered || (is_current(push, peer) && !peer->in_trial))
            continue;
        warn(push_step(push, peer, "sync", NULL));
        push->waited_since_ns = began_ns;
        any = true;
    }
    return any ? push_survey(push) : NULL;
}

/* With --force, this node's files replace a newer state that no online node has. */
static struct hf_error *push_check_outdated(struct push *push)
{
    if (is_current(push, push->peers.self))
        return NULL;
    PEERS_EACH (peer, &push->peers)
        if (is_current(push, peer))
            return hf_error_new(
                HF_REFUSED, "this node has not caught up with the managed files\nhint: run the command on %s",
                peer->name);
    push->changed = true;
    if (push->session->force)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "no online node has the current managed files\n"
                        "hint: start the other nodes, or add --force to discard their newer versions");
}

/* After `cluster serve-alone', a missing node may have pushes that this node never saw. The higher serial
 * number prevails when that node returns, so the numbers follow the clock. The lead covers a slow clock. */
static int64_t push_next_serial(const struct push *push)
{
    enum { ALONE_LEAD_S = 24 * 3600 };
    int64_t last = push->stamp.serial > push->before.serial ? push->stamp.serial : push->before.serial;
    int64_t now = time(NULL);

    return (now > last ? now : last + 1) + (push->peers.serving_alone ? ALONE_LEAD_S : 0);
}

struct hf_error *push_begin(struct push *push)
{
    int64_t began_ns = hf_realtime_ns();
    struct hf_error *error;

    if (geteuid() != 0)
        return hf_error_new(HF_REFUSED, "this command must be run as root");
    error = push->read_only ? push_survey(push) : check_quorum(push->session);
    if (error == NULL && !push->read_only)
        error = push_lock(push, began_ns);
    if (error == NULL && !push->read_only)
        error = push_recover(push, began_ns);
    if (error == NULL && !push->read_only)
        error = push_check_outdated(push);
    store_current(FILES_STORE, &push->before);
    for (size_t i = 0; i < push->before.count; i++)
        manifest_add(&push->after, &push->before.entry[i]);
    push->after.serial = push_next_serial(push);
    return error;
}

void push_clear(struct push *push)
{
    file_lock_release(&push->lock);
    xmlFreeDoc(push->cib);
    peers_clear(&push->peers);
    manifest_clear(&push->before);
    manifest_clear(&push->after);
}

/* --- editing --- */

/* Returns whether the setting differs from the old one. */
static bool inherit(const char **setting, const char *old)
{
    if (*setting == NULL)
        *setting = old;
    return strcmp(*setting, old) != 0;
}

void push_set(struct push *push, const struct file_entry *entry)
{
    const struct file_entry *old = manifest_find(&push->before, entry->path, 0);
    struct file_entry new = *entry;
    bool same = old != NULL && file_entry_same(old, entry), changed = !same;

    if (old != NULL) {
        changed |= inherit(&new.sources, old->sources);
        changed |= inherit(&new.validate, old->validate);
        changed |= inherit(&new.reload, old->reload);
    }
    PEERS_EACH (peer, &push->peers)
        changed |= push_includes(push, peer) && peer_difference(peer, entry->path) != NULL;
    if (!changed)
        return;
    new.version = old == NULL ? 1 : old->version + !same;
    new.time = same ? old->time : time(NULL);
    new.node = same ? old->node : push->peers.self->name;
    new.serial = push->after.serial;
    manifest_add(&push->after, &new);
    push->changed = true;
}

void push_remove(struct push *push, const char *path)
{
    manifest_remove(&push->after, path);
    push->changed |= push_changes(push, path);
}

bool push_changes(const struct push *push, const char *path)
{
    const struct file_entry *entry = manifest_find(&push->after, path, 0);

    return entry != NULL ? entry->serial == push->after.serial
                         : manifest_find(&push->before, path, 0) != NULL;
}

bool push_includes(const struct push *push, const struct peer *peer)
{
    return peer->is_self || is_current(push, peer);
}

/* --- finishing --- */

static bool is_remote(const struct push *push, const struct peer *peer)
{
    return !peer->is_self;
}

static bool owns_vip(const struct push *push, const struct peer *peer)
{
    CIB_EACH_TRANSIENT (pair, cib_node_state(xmlDocGetRootElement(push->cib), peer->name), NODE_VIP_ATTRIBUTE)
        if (strncmp(vip_attribute_after(pair.value, "state"), "MASTER", strlen("MASTER")) == 0)
            return true;
    return false;
}

/* Runs a step on one node after another, until it fails. */
static struct hf_error *push_round(const struct push *push, const char *step, const struct stamp *stamp,
                                   bool (*comes_last)(const struct push *push, const struct peer *peer))
{
    struct hf_error *error = NULL;

    for (int last = 0; last <= 1; last++)
        PEERS_EACH (peer, &push->peers)
            if (error == NULL && push_includes(push, peer) && comes_last(push, peer) == last)
                error = push_step(push, peer, step, stamp);
    return error;
}

static struct hf_error *with_hint(struct hf_error *error, enum hf_error_kind kind, const char *hint)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *cause = error;

    return hf_error_new(kind, "%s\nhint: %s", hf_error_text(cause), hint);
}

static struct hf_error *push_roll_out(const struct push *push, const struct stamp *stamp)
{
    struct hf_error *error = push_round(push, "write", stamp, is_remote);

    if (error != NULL)
        return with_hint(
            error, HF_REFUSED,
            "nothing was pushed; fix the cause, or discard an edit with 'holdfast file restore PATH'");
    error = push_round(push, "reload", stamp, owns_vip);
    if (error == NULL)
        return hf_error_wrap(peers_commit(push->session, &push->stamp, stamp), "cannot record the push");
    warn(push_step(push, push->peers.self, "revert", stamp));
    return with_hint(error, HF_FAILED,
                     "the push was rolled back; files that you edited in place are saved in " FILES_REPLACED);
}

struct hf_error *push_finish(struct push *push)
{
    struct hf_error *error = manifest_apply_limits(&push->after);
    struct stamp stamp;

    if (error != NULL || push->read_only || !push->changed)
        return error;
    error = absent_nodes_await(push);
    if (error == NULL)
        error = store_put_manifest(FILES_STORE, &push->after, &stamp);
    if (error != NULL)
        return error;
    if (!file_lock_write(push->lock, stamp.text))
        return hf_error_errno(errno, "cannot write to " FILES_RUN);
    error = push_roll_out(push, &stamp);

    /* Each node now keeps the files or rolls them back, depending on the CIB. The lock is released before
     * this node's turn, so that its store is cleaned up too. */
    file_lock_write(push->lock, "");
    PEERS_EACH (peer, &push->peers)
        if (!peer->is_self && push_includes(push, peer))
            warn(push_step(push, peer, "sync", &stamp));
    file_lock_release(&push->lock);
    warn(push_step(push, push->peers.self, "sync", &stamp));
    return error;
}
