/* timeline.c - see timeline.h. */
#include "cli/history/timeline.h"

#include <inttypes.h>
#include <libxml/hash.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "cli/config/resources.h"
#include "daemon/cib/past.h"
#include "daemon/cib/query.h"
#include "proto/vip_attribute.h"
#include "status/finding.h"

enum {
    SAME_MOMENT_MS = 1000, /* events further apart get entries of their own */
    QUIET_MS = 60000,
    BRIEF_LOSS_MS = 3000, /* a shorter loss of quorum is a normal part of a failover */
    SLOW_MS = 1000,       /* the duration of a faster start or stop is not shown */
    SUBJECTS_SHOWN = 5,
};

struct entry {
    size_t chapter;
    size_t number;   /* in the order of creation */
    size_t position; /* entries are shown in this order; see position_after() */
    int64_t ms;
    const char *node;
    const char *subjects[SUBJECTS_SHOWN];
    size_t n_subjects;
    const char *text; /* what follows the subjects; NULL if the entry was withdrawn */
};

/* The node that wrote a log. */
struct witness {
    int64_t last; /* the time of its previous line */
    size_t chapter;
    bool quorate;
    const struct logged *no_quorum; /* when it lost quorum, unless it has regained it */
    size_t no_quorum_entry;
    const struct logged *alone; /* when it formed a group of its own, unless it has joined since */
    size_t alone_entry;
};

/* What one witness knows about another node. */
struct absence {
    const struct logged *loss; /* when it lost that node, unless the node has joined since */
};

/* When a guard took a VIP whose move has not been described yet. */
struct takeover {
    const struct logged *line;
    size_t chapter, entry;
};

/* The most recent statement about a subject. */
struct statement {
    const char *text;
    size_t chapter;
};

/* No record shows when clients were served.  A resource may serve during a slow stop or on a node that is cut
 * off, and may be silent on a frozen node that nobody has missed yet.  The timeline therefore states no
 * outage. It states only how long an operation took, and the time between two records of one node. */
struct service {
    const xmlNode *element;
    const char *node;           /* where it last ran, or NULL */
    const struct logged *began; /* the result of its last start, or the order if that node's log is missing */
    const struct logged *end;   /* the first order or result since then that stops it there */
    const char *stopped_on;     /* another node that has stopped it since then */
    const struct logged *failure; /* its first failure there since then */
    bool failed;
    bool is_removed; /* it has left the configuration since its last start */
};

struct timeline {
    const struct timeline_input *input;
    struct hf_arena *arena;
    struct witness *witnesses;
    xmlHashTable *known; /* statements and services, by topic and name */
    struct entry *entries;
    size_t count, capacity;
    size_t chapter;
    uint64_t revision; /* the last one that has an entry */
};

/* --- entries --- */

static bool in_period(const struct timeline_input *input, int64_t ms)
{
    return ms / 1000 >= input->since && (input->until == 0 || ms / 1000 <= input->until);
}

static const char *writer_of(const struct timeline *timeline, const struct logged *line)
{
    return timeline->input->logs[line->writer].node;
}

/* Entries have odd positions at first, so an entry can be moved behind the first `count' ones. */
static size_t position_after(size_t count)
{
    return 2 * count;
}

static struct entry *add_entry(struct timeline *timeline, int64_t ms, const char *node, const char *text)
{
    hf_grow(&timeline->entries, &timeline->capacity, timeline->count + 1, sizeof(*timeline->entries));
    timeline->entries[timeline->count] = (struct entry){.chapter = timeline->chapter,
                                                        .number = timeline->count,
                                                        .position = position_after(timeline->count) + 1,
                                                        .ms = ms,
                                                        .node = node,
                                                        .text = in_period(timeline->input, ms) ? text : NULL};
    return &timeline->entries[timeline->count++];
}

/* Adds "SUBJECT TEXT", or only the subject if the previous entry has the same text and time. */
static void say(struct timeline *timeline, const struct logged *line, const char *subject, const char *text)
{
    struct entry *entry = timeline->count == 0 ? NULL : &timeline->entries[timeline->count - 1];
    const char *node = writer_of(timeline, line);

    if (entry == NULL || entry->text == NULL || entry->node != node || entry->chapter != timeline->chapter ||
        line->ms - entry->ms >= SAME_MOMENT_MS || entry->n_subjects == 0 ||
        strcmp(entry->subjects[0], subject) == 0 || strcmp(entry->text, text) != 0)
        entry = add_entry(timeline, line->ms, node, text);
    if (entry->n_subjects < SUBJECTS_SHOWN)
        entry->subjects[entry->n_subjects] = subject;
    entry->n_subjects++;
}

/* Returns the state that is kept under this topic and name. It is zeroed at first. */
static void *state_of(struct timeline *timeline, const char *topic, const char *name, size_t size)
{
    void *state = xmlHashLookup2(timeline->known, (const xmlChar *)name, (const xmlChar *)topic);

    if (state == NULL) {
        state = hf_arena_alloc(timeline->arena, size);
        xmlHashAddEntry2(timeline->known, (const xmlChar *)name, (const xmlChar *)topic, state);
    }
    return state;
}

enum memory { THIS_CHAPTER, ALL_CHAPTERS };

/* Notes a statement, and returns whether it differs from the previous one about the same thing. */
static bool is_news(struct timeline *timeline, const char *topic, const char *name, const char *text,
                    enum memory memory)
{
    struct statement *last = state_of(timeline, topic, name, sizeof(*last));

    if (last->text != NULL && strcmp(last->text, text) == 0 &&
        (memory == ALL_CHAPTERS || last->chapter == timeline->chapter))
        return false;
    *last = (struct statement){text, timeline->chapter};
    return true;
}

static void quote(struct timeline *timeline, const struct logged *line, const char *topic, const char *name)
{
    if (is_news(timeline, topic, name, line->text, THIS_CHAPTER))
        add_entry(timeline, line->ms, writer_of(timeline, line), line->text);
}

/* --- configuration changes --- */

static int64_t number_of(const xmlNode *element, const char *name)
{
    int64_t number = 0;

    hf_parse_int64(hf_xml_get(element, name), &number);
    return number;
}

/* The daemons keep their own records in the configuration, such as the parked resources.  A client chooses
 * its origin, so the origin alone must not hide a change. */
static bool is_automatic(const xmlNode *revision)
{
    return strcmp(hf_xml_get_or(revision, "origin", ""), CIB_ORIGIN_MEMBERS) == 0 &&
           strcmp(hf_xml_get_or(revision, "user", ""), "root") == 0;
}

/* Adds who changed what, before the first line that was logged under the new configuration. */
static void describe_changes(struct timeline *timeline, uint64_t epoch)
{
    while (timeline->revision < epoch) {
        const xmlNode *next = NULL;
        uint64_t lowest = epoch;

        HF_XML_EACH (revision, timeline->input->revisions, "revision") {
            uint64_t number = (uint64_t)number_of(revision, "number");

            if (number > timeline->revision && number <= lowest) {
                lowest = number;
                next = revision;
            }
        }
        timeline->revision = lowest;
        if (next != NULL && !is_automatic(next))
            add_entry(timeline, number_of(next, "time") * 1000, NULL,
                      hf_arena_printf(timeline->arena, "%s changed the configuration: %s",
                                      hf_xml_get_or(next, "user", "?"), hf_xml_get_or(next, "origin", "?")));
    }
}

/* --- nodes --- */

static struct absence *absence_of(struct timeline *timeline, const struct logged *line, const char *node)
{
    HF_CLEANUP(hf_freep) char *topic = hf_asprintf("absence %zu", line->writer);

    return state_of(timeline, topic, node, sizeof(struct absence));
}

/* A witness that joins has missed what the other nodes did meanwhile. */
static void end_absence(struct timeline *timeline, const struct logged *line)
{
    if (*line->record.node != '\0')
        absence_of(timeline, line, line->record.node)->loss = NULL;
    for (size_t i = 0; *line->record.node == '\0' && i < timeline->input->count; i++)
        absence_of(timeline, line, timeline->input->logs[i].node)->loss = NULL;
}

static void describe_membership(struct timeline *timeline, const struct logged *line)
{
    const char *name = cib_property(xmlDocGetRootElement(timeline->input->cib), "cluster-name");
    const char *cluster = name == NULL ? "the cluster" : hf_arena_printf(timeline->arena, "cluster %s", name);
    bool own = *line->record.node == '\0', joined = line->record.kind == RECORD_JOINED;
    const char *node = own ? writer_of(timeline, line) : line->record.node, *text, *state;
    struct witness *witness = &timeline->witnesses[line->writer];

    if (joined)
        end_absence(timeline, line);
    if (joined && witness->alone != NULL &&
        (own || line->place[PLACE_GENERATION] > witness->alone->place[PLACE_GENERATION]))
        witness->alone = NULL;
    if (line->record.kind == RECORD_LOST) {
        absence_of(timeline, line, node)->loss = line;
        state = text = "stopped responding";
    } else {
        state = joined ? "joined" : "left";
        text = hf_arena_printf(timeline->arena, "%s %s%s", state, cluster,
                               joined                             ? ""
                               : line->record.kind == RECORD_LEFT ? " (clean shutdown)"
                                                                  : " (holdfastd exited or disconnected)");
    }
    if (own)
        witness->quorate = false; /* a node has no quorum to lose while it starts or stops */
    /* After the whole cluster was down, no node has recorded a departure. */
    if (is_news(timeline, "node", node, state, own ? THIS_CHAPTER : ALL_CHAPTERS))
        say(timeline, line, node, text);
}

static void describe_solitude(struct timeline *timeline, const struct logged *line)
{
    const char *node = writer_of(timeline, line);
    struct witness *witness = &timeline->witnesses[line->writer];

    witness->quorate = false;
    if (!is_news(timeline, "node", node, "alone", THIS_CHAPTER))
        return;
    say(timeline, line, node, "formed a group of its own");
    witness->alone = line;
    witness->alone_entry = timeline->count - 1;
}

/* A node that boots has the version of the CIB that it last stored, so only the clocks can place its record.
 */
static void postpone_solitudes(struct timeline *timeline, const struct logged *line)
{
    for (const struct witness *each = timeline->witnesses;
         each < timeline->witnesses + timeline->input->count; each++) {
        if (each->alone == NULL || each->alone->writer == line->writer || each->alone->ms <= line->ms)
            continue;
        timeline->entries[each->alone_entry].position = position_after(timeline->count);
        timeline->entries[each->alone_entry].chapter = timeline->chapter;
    }
}

static void describe_quorum(struct timeline *timeline, const struct logged *line)
{
    struct witness *witness = &timeline->witnesses[line->writer];
    bool quorate = line->record.kind == RECORD_QUORUM;

    if (!quorate && witness->quorate) {
        say(timeline, line, writer_of(timeline, line), "lost quorum");
        witness->no_quorum = line;
        witness->no_quorum_entry = timeline->count - 1;
    } else if (quorate && witness->no_quorum != NULL) {
        if (line->ms - witness->no_quorum->ms < BRIEF_LOSS_MS)
            timeline->entries[witness->no_quorum_entry].text = NULL;
        else
            say(timeline, line, writer_of(timeline, line), "regained quorum");
        witness->no_quorum = NULL;
    }
    witness->quorate = quorate;
}

/* --- resources --- */

static struct service *service_of(struct timeline *timeline, const char *resource)
{
    return state_of(timeline, "service", resource, sizeof(struct service));
}

static void index_resources(struct timeline *timeline, const xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            service_of(timeline, hf_xml_get_or(child, "id", ""))->element = child;
        else
            index_resources(timeline, child);
    }
}

/* Whether the record's task is the one that begins or ends the service. The instances of a plain clone
 * provide it together, so none of their tasks does. */
static bool decides(const struct service *service, const struct logged *line, const char *task,
                    const char *promotable_task)
{
    for (const xmlNode *above = service->element; above != NULL; above = above->parent)
        if (hf_xml_is(above, "clone"))
            return cib_is_promotable(above) && strcmp(line->record.task, promotable_task) == 0;
    return strcmp(line->record.task, task) == 0;
}

static bool has_log(const struct timeline *timeline, const char *node)
{
    for (size_t i = 0; i < timeline->input->count; i++)
        if (strcmp(timeline->input->logs[i].node, node) == 0)
            return timeline->input->logs[i].text != NULL;
    return false;
}

static bool has_all_logs(const struct timeline *timeline)
{
    for (size_t i = 0; i < timeline->input->count; i++)
        if (timeline->input->logs[i].text == NULL)
            return false;
    return true;
}

static void note_start(struct service *service, const struct logged *line, const char *node)
{
    *service = (struct service){.element = service->element, .node = node, .began = line};
}

/* The stop of a second instance, such as one that a returning node still had, does not end the service. */
static void note_stop(struct service *service, const struct logged *line, const char *node)
{
    if (service->is_removed)
        return;
    if (service->node != NULL && strcmp(service->node, node) != 0) {
        service->stopped_on = node;
        return;
    }
    service->node = node;
    if (service->end == NULL)
        service->end = line;
}

static void note_order(struct timeline *timeline, const struct logged *line)
{
    struct service *service = service_of(timeline, line->record.subject);

    if (has_log(timeline, line->record.node))
        return; /* the result says more */
    if (decides(service, line, "stop", "demote"))
        note_stop(service, line, line->record.node);
    else if (decides(service, line, "start", "promote"))
        note_start(service, line, line->record.node);
}

static bool same_configuration(const struct logged *one, const struct logged *other)
{
    return one->place[PLACE_EPOCH] == other->place[PLACE_EPOCH];
}

/* Returns the record in which the writer of `start' lost the node that was running the resource, or NULL. */
static const struct logged *loss_before(struct timeline *timeline, const struct service *service,
                                        const struct logged *start)
{
    const struct logged *loss =
        service->began == NULL ? NULL : absence_of(timeline, start, service->node)->loss;

    if (loss == NULL || loss < service->began || (service->end != NULL && service->end < loss))
        return NULL;
    /* Only the missing log could show that the resource had been disabled. */
    return service->began->record.kind == RECORD_DONE || same_configuration(loss, start) ? loss : NULL;
}

static void add_time(struct hf_buf *details, const char *before, int64_t ms, const char *after)
{
    int64_t tenths = (ms + 50) / 100;

    if (ms >= 0) /* the clock may have been set back */
        hf_buf_printf(details, "; %s %" PRId64 ".%d s%s", before, tenths / 10, (int)(tenths % 10), after);
}

static const char *with_details(struct timeline *timeline, const char *text, const struct hf_buf *details)
{
    return details->length == 0
               ? text
               : hf_arena_printf(timeline->arena, "%s (%s)", text, details->data + strlen("; "));
}

static const char *describe_start(struct timeline *timeline, const struct service *service,
                                  const struct logged *line, const char *verb)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf details = {0};
    const char *node = writer_of(timeline, line);
    /* A stop on this node shows that it has been here meanwhile, although no record has that start. */
    bool was_here = service->stopped_on != NULL && strcmp(service->stopped_on, node) == 0;
    const struct logged *loss = was_here ? NULL : loss_before(timeline, service, line);
    /* A node whose log is missing may have run the service since that failure. */
    const struct logged *failure = has_all_logs(timeline) ? service->failure : NULL;
    bool has_moved = (loss != NULL || service->end != NULL) && !was_here && strcmp(service->node, node) != 0;

    if (loss != NULL) {
        hf_buf_printf(&details, "; %s stopped responding", service->node);
        add_time(&details, verb, line->ms - loss->ms, " after that was detected");
    } else if (failure != NULL && failure->writer == line->writer && same_configuration(failure, line)) {
        add_time(&details, verb, line->ms - failure->ms, " after the failure was detected");
    } else if (line->record.ms >= SLOW_MS) {
        add_time(&details, strcmp(line->record.task, "start") == 0 ? "the start took" : "the promotion took",
                 line->record.ms, "");
    }
    return with_details(timeline,
                        has_moved
                            ? hf_arena_printf(timeline->arena, "moved from %s to %s", service->node, node)
                            : hf_arena_printf(timeline->arena, "%s on %s", verb, node),
                        &details);
}

static const char *describe_operation(struct timeline *timeline, const struct logged *line, const char *verb)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf details = {0};

    if (*line->record.reason != '\0') /* the node has given up waiting for a stop */
        return hf_arena_printf(timeline->arena, "has yet to stop on %s (%s)", writer_of(timeline, line),
                               line->record.reason);
    if (line->record.ms >= SLOW_MS)
        add_time(&details, "that took", line->record.ms, "");
    return with_details(
        timeline, hf_arena_printf(timeline->arena, "%s on %s", verb, writer_of(timeline, line)), &details);
}

static const char *verb_for(const char *task)
{
    static const char *const verbs[][2] = {{"start", "started"},       {"stop", "stopped"},
                                           {"promote", "promoted"},    {"demote", "demoted"},
                                           {"reload", "reloaded"},     {"reload-agent", "reconfigured"},
                                           {"migrate_from", "resumed"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(verbs); i++)
        if (strcmp(verbs[i][0], task) == 0)
            return verbs[i][1];
    return NULL;
}

/* The VIP may have moved on before the cluster records the first move. */
static struct takeover *takeover_by(struct timeline *timeline, const char *node, const char *vip)
{
    HF_CLEANUP(hf_freep) char *topic = hf_asprintf("takeover by %s", node);

    return state_of(timeline, topic, vip, sizeof(struct takeover));
}

/* While corosync delivers nothing, only the new owner knows of a move.  Its entry therefore stands unless
 * describe_move() has a better one. */
static void note_takeover(struct timeline *timeline, const struct logged *line)
{
    const char *node = writer_of(timeline, line), *vip = line->record.subject;
    struct statement *owner = state_of(timeline, "owner", vip, sizeof(*owner));
    bool has_changed_hands = is_news(timeline, "guard", vip, node, THIS_CHAPTER);

    *takeover_by(timeline, node, vip) = (struct takeover){line, timeline->chapter, timeline->count};
    add_entry(timeline, line->ms, node,
              has_changed_hands ? hf_arena_printf(timeline->arena, "%s became active on %s", vip, node)
                                : NULL);
    if (has_changed_hands)
        owner->text = NULL;
}

/* Every member records a move, but they need not agree on its reason.  They learn of a failover only when
 * corosync has noticed the loss, so the new owner's own record has the better time. */
static void describe_move(struct timeline *timeline, const struct logged *line,
                          const struct event_record *move)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    struct takeover *takeover = takeover_by(timeline, move->node, move->subject);
    const struct logged *taken = takeover->chapter == timeline->chapter ? takeover->line : NULL;
    size_t count = timeline->count;

    takeover->line = NULL;
    if (taken != NULL && takeover->entry < count)
        timeline->entries[takeover->entry].text = NULL;
    event_record_describe_move(&text, move);
    if (!is_news(timeline, "owner", move->subject, move->node, THIS_CHAPTER))
        return;
    if (taken == NULL)
        is_news(timeline, "guard", move->subject, move->node, THIS_CHAPTER);
    say(timeline, taken != NULL ? taken : line, move->subject,
        hf_arena_strdup(timeline->arena, hf_buf_text(&text)));
    if (taken != NULL && timeline->count > count)
        timeline->entries[count].position = position_after(takeover->entry);
}

static void describe_vip_result(struct timeline *timeline, const struct logged *line, const xmlNode *element)
{
    HF_CLEANUP(hf_freep) char *name = vip_display_name(line->record.subject, cib_parameter(element, "ip"));
    const char *address = hf_arena_strdup(timeline->arena, name), *node = writer_of(timeline, line);
    struct statement *owner = state_of(timeline, "owner", address, sizeof(*owner));
    bool owns = owner->text != NULL && strcmp(owner->text, node) == 0;

    if (line->legacy && strcmp(line->record.task, "promote") == 0) {
        describe_move(
            timeline, line,
            &(struct event_record){.subject = address, .node = node, .from = owns ? NULL : owner->text});
    } else if (owns && strcmp(line->record.task, "stop") == 0) {
        owner->text = NULL;
        say(timeline, line, address, hf_arena_printf(timeline->arena, "stopped on %s", node));
    }
}

/* A node repeats a stop until it knows that the instance has ended. */
static bool repeats_stop(struct timeline *timeline, const struct logged *line)
{
    HF_CLEANUP(hf_freep) char *topic = hf_asprintf("task on %s", writer_of(timeline, line));
    const char *outcome = *line->record.reason != '\0' ? line->record.reason : line->record.task;

    return !is_news(timeline, topic, line->record.subject, outcome, THIS_CHAPTER) &&
           strcmp(line->record.task, "stop") == 0;
}

static void describe_result(struct timeline *timeline, const struct logged *line)
{
    const struct event_record *record = &line->record;
    struct service *service = service_of(timeline, record->subject);
    const char *node = writer_of(timeline, line), *verb = verb_for(record->task), *text;

    if (decides(service, line, "stop", "demote"))
        note_stop(service, line, node);
    if (repeats_stop(timeline, line))
        return;
    if (verb == NULL || (service->failed && strcmp(record->task, "stop") == 0))
        return; /* that stop is only a consequence of the failure */
    text = decides(service, line, "start", "promote") ? describe_start(timeline, service, line, verb)
                                                      : describe_operation(timeline, line, verb);
    if (decides(service, line, "start", "promote") || strcmp(record->task, "migrate_from") == 0)
        note_start(service, line, node);
    if (strcmp(record->task, "start") == 0) {
        service->failed = false;
        is_news(timeline, "failure", record->subject, "", THIS_CHAPTER);
    }
    if (service->element != NULL && resource_is_vip(service->element))
        describe_vip_result(timeline, line, service->element);
    else
        say(timeline, line, record->subject, text);
}

static void describe_failure(struct timeline *timeline, const struct logged *line)
{
    const struct event_record *record = &line->record;
    struct service *service = service_of(timeline, record->subject);
    bool monitor = strcmp(record->task, "monitor") == 0;
    const char *text =
        hf_arena_printf(timeline->arena, "failed%s%s on %s (%s)", monitor ? "" : " to ",
                        monitor ? "" : record->task, writer_of(timeline, line), record->reason);

    if (service->failure == NULL && service->node != NULL &&
        strcmp(service->node, writer_of(timeline, line)) == 0)
        service->failure = line;
    service->failed = true;
    if (is_news(timeline, "failure", record->subject, text, THIS_CHAPTER))
        say(timeline, line, record->subject, text);
}

/* The id may later name a new resource, which has not moved. */
static void note_removal(struct service *service)
{
    *service = (struct service){.element = service->element, .is_removed = true};
}

/* --- records --- */

static bool repeats_membership(const struct event_record *record)
{
    static const enum finding_code codes[] = {FINDING_NODE_OFFLINE, FINDING_NODE_UNCLEAN, FINDING_NO_QUORUM};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(codes); i++)
        if (strcmp(record->subject, finding_code_name(codes[i])) == 0)
            return true;
    return false;
}

static void describe(struct timeline *timeline, const struct logged *line)
{
    switch (line->record.kind) {
    case RECORD_JOINED:
    case RECORD_LOST:
    case RECORD_CRASHED:
    case RECORD_LEFT:
        describe_membership(timeline, line);
        break;
    case RECORD_ALONE:
        describe_solitude(timeline, line);
        break;
    case RECORD_QUORUM:
    case RECORD_NO_QUORUM:
        describe_quorum(timeline, line);
        break;
    case RECORD_ORDERED:
        note_order(timeline, line);
        break;
    case RECORD_DONE:
        describe_result(timeline, line);
        break;
    case RECORD_FAILED:
        describe_failure(timeline, line);
        break;
    case RECORD_REMOVED:
        note_removal(service_of(timeline, line->record.subject));
        break;
    case RECORD_TAKEN:
        note_takeover(timeline, line);
        break;
    case RECORD_MOVED:
        describe_move(timeline, line, &line->record);
        break;
    case RECORD_VERDICT:
    case RECORD_ADOPTED:
        if (is_news(timeline, "verdict", "", line->record.subject, ALL_CHAPTERS) ||
            line->record.kind == RECORD_VERDICT)
            quote(timeline, line, "headline", "");
        break;
    case RECORD_FINDING:
    case RECORD_RESOLVED:
        if (!repeats_membership(&line->record))
            add_entry(timeline, line->ms, writer_of(timeline, line), line->text);
        break;
    case RECORD_NOTICE:
        add_entry(timeline, line->ms, writer_of(timeline, line), line->text);
        break;
    case RECORD_LOG:
        if (line->priority <= LOG_WARNING)
            quote(timeline, line, "warning", line->text);
        break;
    case RECORD_DETAIL:
        break;
    }
}

static void follow_chapters(struct timeline *timeline, const struct logged *line)
{
    struct witness *witness = &timeline->witnesses[line->writer];

    if (timeline->chapter == 0 ||
        (witness->chapter == timeline->chapter && line->ms - witness->last > QUIET_MS))
        timeline->chapter++;
    witness->chapter = timeline->chapter;
    witness->last = line->ms;
}

/* --- output --- */

static int by_position(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;

    if (a->position != b->position)
        return a->position < b->position ? -1 : 1;
    return a->number < b->number ? -1 : a->number > b->number;
}

static char *text_of(const struct entry *entry)
{
    struct hf_buf text = {0};

    for (size_t i = 0; i < entry->n_subjects && i < SUBJECTS_SHOWN; i++)
        hf_buf_printf(&text, "%s%s",
                      i == 0                       ? ""
                      : i + 1 == entry->n_subjects ? " and "
                                                   : ", ",
                      entry->subjects[i]);
    if (entry->n_subjects > SUBJECTS_SHOWN)
        hf_buf_printf(&text, " and %zu more", entry->n_subjects - SUBJECTS_SHOWN);
    hf_buf_printf(&text, "%s%s", entry->n_subjects > 0 ? " " : "", entry->text);
    return hf_buf_take(&text);
}

static void write_entry(struct hf_writer *writer, const struct entry *entry, int64_t chapter, bool heading)
{
    HF_CLEANUP(hf_freep) char *text = text_of(entry);
    const char *node = entry->node == NULL ? "" : entry->node;
    time_t seconds = (time_t)(entry->ms / 1000);
    char when[64] = "?";
    struct tm parts;

    if (localtime_r(&seconds, &parts) != NULL)
        strftime(when, sizeof(when), heading ? "%F %T" : "%T", &parts);
    hf_write_object(writer, NULL);
    hf_write_int(writer, "chapter", NULL, chapter);
    hf_write_int(writer, "time-ms", NULL, entry->ms);
    hf_write_string(writer, "node", NULL, entry->node);
    hf_write_string(writer, "text", NULL, text);
    hf_write_end(writer);
    if (heading)
        hf_write_line(writer, chapter > 1 ? "\n%s  %s%s%s" : "%s  %s%s%s", when, node,
                      *node == '\0' ? "" : ": ", text);
    else
        hf_write_line(writer, "  %s  %-10s %s", when, node, text);
}

static void write_entries(struct hf_writer *writer, const struct timeline *timeline)
{
    size_t previous = 0;
    int64_t number = 0;

    hf_write_list(writer, "story");
    for (size_t i = 0; i < timeline->count; i++) {
        const struct entry *entry = &timeline->entries[i];

        if (entry->text == NULL)
            continue;
        number += entry->chapter != previous;
        write_entry(writer, entry, number, entry->chapter != previous);
        previous = entry->chapter;
    }
    hf_write_end(writer);
}

/* Records before the period are read too, because they tell where the resources ran. */
void timeline_write(struct hf_writer *writer, const struct timeline_input *input)
{
    struct timeline timeline = {.input = input,
                                .arena = hf_arena_new(),
                                .known = xmlHashCreate(256),
                                .witnesses = hf_calloc(input->count + 1, sizeof(struct witness))};
    struct records records = records_merge(timeline.arena, input->logs, input->count);

    for (size_t i = 0; i < input->count; i++)
        timeline.witnesses[i].quorate = true; /* a log may begin in the middle of a daemon's life */
    index_resources(&timeline, cib_section(xmlDocGetRootElement(input->cib), "resources"));
    for (size_t i = 0; i < records.count; i++) {
        follow_chapters(&timeline, &records.item[i]);
        describe_changes(&timeline, records.item[i].place[PLACE_EPOCH]);
        describe(&timeline, &records.item[i]);
        postpone_solitudes(&timeline, &records.item[i]);
    }
    if (timeline.count > 0)
        qsort(timeline.entries, timeline.count, sizeof(*timeline.entries), by_position);
    write_entries(writer, &timeline);
    free(records.item);
    free(timeline.entries);
    free(timeline.witnesses);
    xmlHashFree(timeline.known, NULL);
    hf_arena_free(timeline.arena);
}
