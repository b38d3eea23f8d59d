/* apply.c - what is delivered in agreed order, and the disk.  See replica.h and doc/internals/cib.md.
 *
 * Everything that decides here (quorate, open, a full disk somewhere, duplicates) came by message in agreed
 * order, so that every member decides the same. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/cib/replica-private.h"
#include "lib/xml.h"

struct cib_digest cib_apply_digest(const struct cib_document *document)
{
    struct cib_version version = cib_document_version(document);
    struct cib_digest numbers = cib_digest_pair((struct cib_digest){version.admin_epoch, version.epoch},
                                                (struct cib_digest){version.num_updates, 0});

    return cib_digest_pair(
        cib_digest_pair(cib_document_configuration_digest(document), cib_document_status_digest(document)),
        numbers);
}

struct sender *cib_apply_sender(struct cib_replica *replica, cib_member member)
{
    struct sender *sender;

    for (size_t i = 0; i < replica->n_senders; i++)
        if (replica->senders[i].member == member)
            return &replica->senders[i];
    if (replica->n_senders == SENDER_LIMIT) {
        replica->n_senders--;
        memmove(replica->senders, replica->senders + 1, replica->n_senders * sizeof(*sender));
    }
    hf_grow(&replica->senders, &replica->c_senders, replica->n_senders + 1, sizeof(*sender));
    sender = &replica->senders[replica->n_senders++];
    *sender = (struct sender){.member = member};
    return sender;
}

/* --- entries --- */

static void push_unwritten(struct cib_replica *replica)
{
    if (replica->first_unwritten == replica->n_unwritten)
        replica->first_unwritten = replica->n_unwritten = 0;
    hf_grow(&replica->unwritten, &replica->c_unwritten, replica->n_unwritten + 1,
            sizeof(*replica->unwritten));
    replica->unwritten[replica->n_unwritten++] = (struct unwritten){.index = replica->index};
}

void cib_apply_entry(struct cib_replica *replica, bool written)
{
    replica->index++;
    replica->n_results = 0;
    replica->digests[replica->index % DIGEST_WINDOW] = cib_apply_digest(replica->document);
    if (replica->index - replica->digests_from >= DIGEST_WINDOW)
        replica->digests_from = replica->index - DIGEST_WINDOW + 1;
    if (!written)
        return;
    push_unwritten(replica);
    replica->progress.last_change = replica->index;
}

static void put_record(struct cib_replica *replica, enum cib_record_type type,
                       const struct cib_request_change *change)
{
    struct cib_record record = {
        .type = type,
        .lineage = {replica->generation, cib_document_version(replica->document)},
        .digest = cib_document_configuration_digest(replica->document),
    };

    record.lineage.version.num_updates = 0;
    if (change != NULL) {
        record.time = change->time;
        record.origin = change->origin;
        record.user = change->user;
        record.change = change->text;
        record.length = change->length;
        cib_past_add(&replica->past, &record);
    }
    cib_log_put_record(&replica->records, &record);
}

/* A fault for the simulation: something slips into this member's document. */
static void spoil(struct cib_replica *replica)
{
    static const char text[] = "<change><create into='tags'><tag id='spoilt'/></create></change>";
    struct cib_version version = cib_document_version(replica->document);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *xml = NULL;

    if (++replica->applied_changes % 50 != 0)
        return;
    hf_error_free(hf_xml_parse(text, strlen(text), "fault", &xml));
    hf_error_free(cib_document_replay(replica->document, xmlDocGetRootElement(xml)));
    cib_document_set_version(replica->document, version);
}

static struct hf_error *apply_change(struct cib_replica *replica, const struct cib_request *request)
{
    struct cib_request_change change;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *xml = NULL;
    struct cib_update *update;
    struct hf_error *error;

    if (!cib_get_change(request->body, request->length, &change))
        return hf_error_new(HF_USAGE, "malformed request");
    error = hf_xml_parse(change.text, change.length, "request", &xml);
    cib_document_refuse_absent(replica->document, replica->refuses_absent);
    if (error == NULL)
        error = cib_document_change(replica->document, xmlDocGetRootElement(xml));
    if (error == NULL) {
        cib_document_set_origin(replica->document, change.time, change.origin, change.user);
        put_record(replica, CIB_RECORD_CHANGE, &change);
        if ((replica->broken & CIB_BROKEN_APPLY) != 0)
            spoil(replica);
        cib_apply_entry(replica, true);
        update = cib_tell(replica, CIB_UPDATE_APPLIED);
        update->configuration = true;
        hf_buf_add(&update->bytes, change.text, change.length);
    }
    cib_request_change_free(&change);
    return error;
}

/* Acknowledgements cost the square of the group's size.  In a large group, a routine status update is therefore
 * answered on delivery: it is stored nowhere, and every member applies it before anything that follows from it. */
static bool is_unconfirmed(const struct cib_replica *replica, const struct cib_request *request)
{
    return replica->confirms_late && request->kind == CIB_REQUEST_STATUS &&
           cib_status_is_routine(request->body, request->length);
}

static struct hf_error *apply_status(struct cib_replica *replica, const struct cib_request *request)
{
    struct hf_error *error = cib_document_status_update(replica->document, request->body, request->length);
    uint64_t results = replica->n_results;
    struct cib_update *update;

    if (error != NULL)
        return error;
    cib_apply_entry(replica, false);
    if (is_unconfirmed(replica, request) || cib_status_is_results(request->body, request->length, "")) {
        replica->n_results = results + 1;
        replica->result_at = replica->now;
    }
    update = cib_tell(replica, CIB_UPDATE_APPLIED);
    update->status = true;
    hf_buf_add(&update->bytes, request->body, request->length);
    return NULL;
}

static struct hf_error *apply(struct cib_replica *replica, const struct cib_request *request)
{
    if (request->kind == CIB_REQUEST_STATUS)
        return apply_status(replica, request);
    if (!replica->quorate && (replica->broken & CIB_BROKEN_MINORITY) == 0)
        return hf_error_new(HF_NO_QUORUM,
                            "this partition has no quorum: the configuration cannot be changed");
    if (cib_disks_blocker(replica) != NULL)
        return cib_disks_refusal(replica);
    return apply_change(replica, request);
}

void cib_apply_request(struct cib_replica *replica, cib_member sender, const struct cib_request *request)
{
    uint64_t *last = &cib_apply_sender(replica, sender)->last[request->kind];
    struct request mine = {0};
    bool own =
        sender == replica->self && cib_request_landed(replica, request->kind, request->sequence, &mine);
    struct hf_error *error = NULL;

    if (request->sequence <= *last) {
        error = hf_error_new(HF_TIMED_OUT,
                             "the cluster membership changed during the request: the outcome is unknown");
    } else if (request->kind == CIB_REQUEST_CHANGE && replica->quorate && !replica->open) {
        /* A new generation is not on disk everywhere yet: not now, and the same for everybody. */
        if (own)
            cib_request_again(replica, &mine);
        return;
    } else {
        *last = request->sequence;
        error = apply(replica, request);
    }
    if (!own) {
        hf_error_free(error);
        return;
    }
    mine.index = replica->index;
    mine.version = cib_document_version(replica->document);
    if (error != NULL || mine.client == 0 || is_unconfirmed(replica, request) ||
        (replica->broken & CIB_BROKEN_EARLY_ANSWER) != 0)
        cib_request_answer(replica, &mine, error);
    else
        cib_request_wait(replica, &mine);
}

/* --- quorum --- */

/* All members have to count alike.  The first release does it at once, and from 1 in each term. */
static bool counts_at_once(const struct cib_replica *replica)
{
    return cib_replica_first_release(replica);
}

static void begin_generation(struct cib_replica *replica)
{
    uint32_t count = counts_at_once(replica) ? 0 : (uint32_t)replica->generation;

    if (replica->term > replica->generation >> 32)
        replica->generation = (uint64_t)replica->term << 32 | count;
    replica->generation++;
    put_record(replica, CIB_RECORD_GENERATION, NULL);
    cib_apply_entry(replica, true);
    replica->open_index = replica->index;
    replica->begun = true;
}

void cib_say_quorum(struct cib_replica *replica)
{
    struct cib_message message;
    bool quorate = replica->local_quorum == CIB_QUORUM_YES;

    if (cib_dc(replica) != replica->self || !replica->synced || replica->local_quorum == CIB_QUORUM_UNKNOWN)
        return;
    if (replica->said_quorum && replica->said_quorate == quorate &&
        (!quorate || (replica->local_term <= replica->said_term && replica->local_blind == replica->said_blind)))
        return;
    message = (struct cib_message){.type = CIB_QUORUM, .tag = replica->tag};
    replica->said_quorum = true;
    replica->said_quorate = message.quorate = quorate;
    replica->said_blind = message.blind = replica->local_blind;
    replica->said_term = message.term = replica->local_term;
    message.spare = (uint16_t)(replica->local_spare < UINT16_MAX ? replica->local_spare : UINT16_MAX);
    cib_multicast(replica, &message);
}

/* Two steps, each when the one before is on all disks: the generation begins, then changes may. */
static void check_open(struct cib_replica *replica)
{
    if (!replica->quorate || replica->blind || replica->open)
        return;
    if (!replica->begun && (counts_at_once(replica) || cib_disks_everywhere(replica) >= replica->open_index))
        begin_generation(replica);
    replica->open = replica->begun && (cib_disks_everywhere(replica) >= replica->open_index ||
                                       (replica->broken & CIB_BROKEN_NO_PROMISE) != 0);
    if (replica->open)
        cib_tell(replica, CIB_UPDATE_QUORUM)->quorate = true;
}

void cib_apply_quorum(struct cib_replica *replica, cib_member sender, const struct cib_message *message)
{
    bool quorate = message->quorate;
    char text[16];

    if (sender != cib_dc(replica)) {
        cib_protocol_error(replica, sender, "quorum announcement from a node that is not the coordinator");
        return;
    }
    replica->agreed = true;
    replica->quorate = quorate;
    replica->spare = message->spare;
    replica->term = message->term;
    replica->blind = message->blind && !counts_at_once(replica);
    replica->begun = replica->open = false;
    cib_document_set_root(replica->document, "have-quorum", quorate ? "1" : "0");
    snprintf(text, sizeof(text), "%" PRIu32, cib_member_node(sender));
    cib_document_set_root(replica->document, "dc-uuid", text);
    replica->open_index = replica->index;
    if (!quorate || replica->blind) {
        cib_apply_entry(replica, false);
        cib_request_lost(replica, quorate ? "most nodes left" : "this partition lost quorum", true);
        cib_tell(replica, CIB_UPDATE_QUORUM)->quorate = quorate;
    }
    check_open(replica);
}

/* --- acknowledgements --- */

static bool has_other_digest(const struct cib_replica *replica, const struct cib_message *message)
{
    if ((replica->broken & CIB_BROKEN_NO_DIGEST) != 0 ||
        cib_digest_equal(message->digest, (struct cib_digest){0}))
        return false;
    return message->index >= replica->digests_from && message->index <= replica->index &&
           !cib_digest_equal(message->digest, replica->digests[message->index % DIGEST_WINDOW]);
}

/* The DC is right by definition. The one who differs sees it from the DC's acknowledgements; the DC tells it
 * too. */
static bool compare(struct cib_replica *replica, struct peer *peer, const struct cib_message *message)
{
    HF_CLEANUP(hf_freep) char *where = NULL;
    struct cib_update *update;

    if (peer->member == replica->self || !has_other_digest(replica, message))
        return true;
    where = hf_asprintf("digests differ after entry %" PRIu64, message->index);
    if (peer->member == cib_dc(replica)) {
        cib_exchange_lost(replica, where);
        return false;
    }
    if (cib_dc(replica) != replica->self)
        return true;
    update = cib_tell(replica, CIB_UPDATE_DIVERGED);
    update->member = peer->member;
    update->text = HF_STEAL(where);
    cib_multicast(replica,
                  &(struct cib_message){.type = CIB_RESYNC, .tag = replica->tag, .member = peer->member});
    return true;
}

void cib_apply_ack(struct cib_replica *replica, cib_member sender, const struct cib_message *message)
{
    struct peer *peer = cib_peer(replica, sender);

    if (message->index > replica->index) {
        cib_protocol_error(replica, sender, "acknowledgement of an entry that was not sent");
        return;
    }
    if (sender == replica->self)
        replica->ack_flying = false;
    if (!compare(replica, peer, message))
        return;
    if (!peer->in_sync) {
        peer->in_sync = true;
        cib_tell(replica, CIB_UPDATE_MEMBER)->member = sender;
    }
    if (message->index > peer->acked) {
        peer->acked = message->index;
        peer->since = peer->reported = 0;
    }
    peer->full = message->full;
    if (sender == cib_dc(replica))
        replica->kept = message->kept;
    check_open(replica);
}

/* The last entry up to which everything is on disk. */
static uint64_t durable(const struct cib_replica *replica)
{
    return replica->first_unwritten == replica->n_unwritten
               ? replica->index
               : replica->unwritten[replica->first_unwritten].index - 1;
}

/* What the keeper outside of the group has is not known yet; without quorum nothing is done anyway. */
static bool must_learn(const struct cib_replica *replica)
{
    return replica->keeper && !replica->learned && cib_dc(replica) == replica->self &&
           !(replica->agreed && !replica->quorate);
}

/* All members acknowledge to all, which in a large group is most of what is said while resources start.  Neither a
 * client nor the transition waits for that of a result: these are acknowledged together, when no more come.
 * A small group does the same after a batch of results. */
int64_t cib_apply_ack_at(const struct cib_replica *replica)
{
    int64_t pause = cib_replica_pause(replica);
    int64_t calm = replica->result_at + (pause > 0 ? 2 * pause : BATCH_CALM_MS);
    int64_t latest = replica->said_at + replica->ack_limit / 8;

    if (!replica->said_any || replica->said_index == replica->index ||
        replica->said_index + replica->n_results < replica->index ||
        (pause == 0 && replica->index - replica->said_index < BATCH_RESULTS))
        return 0;
    if (replica->confirms_late)
        return replica->said_at + replica->ack_limit / 2;
    return calm < latest ? calm : latest;
}

void cib_say_ack(struct cib_replica *replica)
{
    uint64_t index = durable(replica), kept = cib_keeper_reach(replica);
    bool full = replica->disk_low || replica->disk_failed;
    struct cib_message message; /* large, and most steps send none */

    if (replica->phase != PHASE_ACTIVE || !replica->synced || replica->ack_flying || must_learn(replica))
        return;
    if (replica->said_any && (index == replica->said_index || replica->now < cib_apply_ack_at(replica)) &&
        full == replica->said_full && kept == replica->said_kept && replica->now < cib_watch_ping_at(replica))
        return;
    message = (struct cib_message){.type = CIB_ACK, .tag = replica->tag, .index = index, .full = full, .kept = kept};
    if (message.index >= replica->digests_from)
        message.digest = replica->digests[message.index % DIGEST_WINDOW];
    else if (!replica->said_any && !message.full)
        return; /* what it was given is not on its disk yet */
    replica->said_any = replica->ack_flying = true;
    replica->before_ack = replica->window;
    replica->said_index = message.index;
    replica->said_at = replica->now;
    replica->said_full = message.full;
    replica->said_kept = kept;
    cib_multicast(replica, &message);
}

/* --- disk --- */

/* Everything that has no ticket yet gets this one. */
static void assign(struct cib_replica *replica, uint64_t ticket)
{
    for (size_t i = replica->n_unwritten; i-- > replica->first_unwritten;) {
        if (replica->unwritten[i].ticket != 0)
            return;
        replica->unwritten[i].ticket = ticket;
    }
}

/* Hands the contents over, leaving an empty buffer. */
static struct hf_buf take(struct hf_buf *buf)
{
    struct hf_buf taken = *buf;

    *buf = (struct hf_buf){0};
    return taken;
}

static uint64_t persist(struct cib_replica *replica, struct hf_buf bytes, bool snapshot)
{
    struct cib_update *update = cib_tell(replica, CIB_UPDATE_PERSIST);

    update->ticket = ++replica->next_ticket;
    update->bytes = bytes;
    update->snapshot = snapshot;
    if (bytes.length > 0)
        cib_keeper_sent(replica, update->ticket);
    return update->ticket;
}

static uint64_t persist_snapshot(struct cib_replica *replica)
{
    struct hf_buf bytes = {0};
    uint64_t ticket;

    cib_log_put_snapshot(&bytes, replica->document, replica->generation);
    ticket = persist(replica, bytes, true);
    assign(replica, ticket);
    replica->want_snapshot = false;
    replica->log_bytes = 0;
    return ticket;
}

void cib_disk_installed(struct cib_replica *replica, bool written)
{
    written |= replica->first_unwritten != replica->n_unwritten || replica->disk_failed;
    hf_buf_reset(&replica->records);
    replica->first_unwritten = replica->n_unwritten = 0;
    if (!written)
        return;
    push_unwritten(replica);
    replica->want_snapshot = true;
}

void cib_disk_again(struct cib_replica *replica)
{
    if (!replica->said_any) { /* under this tag nothing counts yet */
        replica->digests_from = replica->index;
        cib_disk_installed(replica, true);
        return;
    }
    for (size_t i = replica->first_unwritten; i < replica->n_unwritten; i++)
        replica->unwritten[i].ticket = 0;
    replica->want_snapshot = true;
}

void cib_disk_flush(struct cib_replica *replica)
{
    if (replica->disk_failed) { /* the next snapshot will have it */
        hf_buf_reset(&replica->records);
        return;
    }
    if (replica->want_snapshot) {
        hf_buf_reset(&replica->records);
        persist_snapshot(replica);
        return;
    }
    if (replica->records.length == 0)
        return;
    replica->log_bytes += replica->records.length;
    assign(replica, persist(replica, take(&replica->records), false));
    replica->want_snapshot = replica->log_bytes > replica->snapshot_after;
}

void cib_disk_done(struct cib_replica *replica, uint64_t ticket, bool low)
{
    while (replica->first_unwritten < replica->n_unwritten) {
        const struct unwritten *first = &replica->unwritten[replica->first_unwritten];

        if (first->ticket == 0 || first->ticket > ticket)
            break;
        replica->first_unwritten++;
    }
    if (low && !replica->disk_low)
        replica->probe_at = replica->now + PROBE_INTERVAL;
    replica->disk_low = low;
    if (!replica->probing || ticket < replica->probe_ticket)
        return;
    replica->probing = false;
    replica->probe_at = replica->now + PROBE_INTERVAL;
    if (replica->disk_failed)
        replica->want_snapshot |= replica->n_unwritten > replica->first_unwritten;
    replica->disk_failed = false;
}

void cib_disk_failed(struct cib_replica *replica, uint64_t ticket)
{
    if (ticket < replica->probe_ticket)
        return; /* the snapshot that is on its way covers it */
    replica->disk_failed = true;
    replica->probing = false;
    replica->probe_at = replica->now + PROBE_INTERVAL;
    for (size_t i = replica->first_unwritten; i < replica->n_unwritten; i++)
        if (replica->unwritten[i].ticket >= ticket)
            replica->unwritten[i].ticket = 0;
}

void cib_disk_tick(struct cib_replica *replica)
{
    if ((!replica->disk_low && !replica->disk_failed) || replica->probing || replica->now < replica->probe_at)
        return;
    replica->probing = true;
    replica->probe_ticket =
        replica->disk_failed ? persist_snapshot(replica) : persist(replica, (struct hf_buf){0}, false);
}

int64_t cib_disk_deadline(const struct cib_replica *replica)
{
    return (replica->disk_low || replica->disk_failed) && !replica->probing ? replica->probe_at : INT64_MAX;
}
