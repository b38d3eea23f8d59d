/* cluster.c - see cluster.h. */
#include "daemon/checkd/cluster.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/balancer.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "lib/log.h"
#include "lib/xml.h"

enum {
    NEWS_MOST = 16 * 1024, /* queued bytes per resource */
    FIRST_PAUSE_MS = 1000,
    LONGEST_PAUSE_MS = 60 * 1000,
    CALL_MS = 20 * 1000,
};

struct note {
    char *name, *value; /* value NULL: removed */
    bool is_private, is_news;
    char *sending; /* events being sent; they are queued again if that fails */
    unsigned more; /* events dropped because the queue was full */
    bool told, on_its_way;
};

struct cluster {
    qb_loop_t *loop;
    struct tasks *tasks;
    struct note *notes;
    size_t count, capacity;
    bool busy, complained;
    int pause_ms;
    qb_loop_timer_handle timer;
};

static void send_all(void *context);

static void again_later(struct cluster *cluster)
{
    cluster->pause_ms = cluster->pause_ms == 0 ? FIRST_PAUSE_MS : 2 * cluster->pause_ms;
    if (cluster->pause_ms > LONGEST_PAUSE_MS)
        cluster->pause_ms = LONGEST_PAUSE_MS;
    qb_loop_timer_add(cluster->loop, QB_LOOP_LOW, (uint64_t)cluster->pause_ms * 1000000, cluster, send_all,
                      &cluster->timer);
}

/* --- sending a batch --- */

/* Puts undelivered events back in front of newer ones. */
static void take_back(struct note *note)
{
    if (note->is_news && !note->told) {
        char *both = hf_asprintf("%s\n%s", note->sending, note->value);

        free(note->value);
        note->value = both;
    }
    note->told = false;
}

static void on_ended(void *context, const char *reason)
{
    struct cluster *cluster = context;

    cluster->busy = false;
    for (size_t i = 0; i < cluster->count; i++) {
        struct note *note = &cluster->notes[i];

        if (note->on_its_way && reason != NULL)
            take_back(note);
        note->on_its_way = false;
        free(HF_STEAL(note->sending));
    }
    if (reason == NULL) {
        cluster->pause_ms = 0;
        cluster->complained = false;
        send_all(cluster);
        return;
    }
    if (!cluster->complained)
        hf_warn("cannot report server states to the cluster: %s; retrying", reason);
    cluster->complained = true;
    again_later(cluster);
}

static void write_request(struct hf_buf *out, const struct note *note)
{
    hf_buf_puts(out, "<attribute name='");
    hf_buf_xml(out, note->name);
    if (note->value != NULL) {
        hf_buf_puts(out, "' value='");
        hf_buf_xml(out, note->value);
    }
    hf_buf_puts(out, note->is_private ? "' private='true'/>\n" : "'/>\n");
}

static void count_rest(struct note *note)
{
    char *all = hf_asprintf("%s\n%lld\tother servers\t%u changed, too\t0\tsee 'holdfast ipvs status'",
                            note->value, (long long)time(NULL), note->more);

    free(note->value);
    note->value = all;
    note->more = 0;
}

static void send_all(void *context)
{
    struct cluster *cluster = context;
    char *argv[] = {(char *)"holdfast-checkd", (char *)"report", NULL};
    struct hf_buf requests = {0};

    if (cluster->busy)
        return;
    for (size_t i = 0; i < cluster->count; i++) {
        struct note *note = &cluster->notes[i];

        if (note->told)
            continue;
        if (note->more > 0)
            count_rest(note);
        write_request(&requests, note);
        note->told = note->on_its_way = true;
        note->sending = note->is_news ? hf_strdup(note->value) : NULL;
    }
    if (requests.length > 0) {
        cluster->busy = true;
        tasks_add(cluster->tasks, &(struct task_spec){.name = "",
                                                      .path = "/proc/self/exe",
                                                      .argv = argv,
                                                      .input = requests.data,
                                                      .ended = on_ended,
                                                      .context = cluster});
    }
    hf_buf_free(&requests);
}

/* Defers sending, so that simultaneous changes go into one batch. */
static void send_soon(struct cluster *cluster)
{
    if (cluster->busy || qb_loop_timer_is_running(cluster->loop, cluster->timer))
        return;
    qb_loop_timer_add(cluster->loop, QB_LOOP_LOW, 1000000, cluster, send_all, &cluster->timer);
}

/* --- queueing --- */

static struct note *find_note(struct cluster *cluster, const char *name)
{
    for (size_t i = 0; i < cluster->count; i++)
        if (strcmp(cluster->notes[i].name, name) == 0)
            return &cluster->notes[i];
    return NULL;
}

static struct note *get_note(struct cluster *cluster, const char *name)
{
    struct note *note = find_note(cluster, name);

    if (note != NULL)
        return note;
    hf_grow(&cluster->notes, &cluster->capacity, cluster->count + 1, sizeof(*cluster->notes));
    note = &cluster->notes[cluster->count++];
    *note = (struct note){.name = hf_strdup(name)};
    return note;
}

void cluster_set(struct cluster *cluster, const char *name, const char *value, bool is_private)
{
    struct note *note = find_note(cluster, name);

    if (note == NULL && value == NULL)
        return;
    if (note != NULL &&
        (note->value == NULL || value == NULL ? note->value == value : strcmp(note->value, value) == 0))
        return;
    note = get_note(cluster, name);
    free(note->value);
    note->value = hf_strdup(value);
    note->is_private = is_private;
    note->told = false;
    send_soon(cluster);
}

void cluster_tell(struct cluster *cluster, const char *resource, const char *what, const char *state,
                  bool good, const char *reason)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", HF_BALANCER_NEWS, resource);
    HF_CLEANUP(hf_freep) char *words = hf_strdup(reason == NULL ? "" : reason);
    struct note *note = get_note(cluster, name);
    char *record;

    for (char *c = words; *c != '\0'; c++)
        if ((unsigned char)*c < ' ')
            *c = ' ';
    record = hf_asprintf("%s%s%lld\t%s\t%s\t%d\t%s", note->told || note->value == NULL ? "" : note->value,
                         note->told || note->value == NULL ? "" : "\n", (long long)time(NULL), what, state,
                         good, words);
    if (strlen(record) > NEWS_MOST) {
        note->more++;
        free(record);
        return;
    }
    free(note->value);
    note->value = record;
    note->is_private = note->is_news = true;
    note->told = false;
    send_soon(cluster);
}

void cluster_repeat(struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->count; i++)
        if (!cluster->notes[i].is_news && cluster->notes[i].value != NULL)
            cluster->notes[i].told = false;
    if (cluster->count > 0)
        send_soon(cluster);
}

struct cluster *cluster_new(qb_loop_t *loop, struct tasks *tasks)
{
    struct cluster *cluster = hf_calloc(1, sizeof(*cluster));

    cluster->loop = loop;
    cluster->tasks = tasks;
    return cluster;
}

void cluster_free(struct cluster *cluster)
{
    if (cluster == NULL)
        return;
    qb_loop_timer_del(cluster->loop, cluster->timer);
    for (size_t i = 0; i < cluster->count; i++) {
        free(cluster->notes[i].name);
        free(cluster->notes[i].value);
        free(cluster->notes[i].sending);
    }
    free(cluster->notes);
    free(cluster);
}

/* --- the child process --- */

struct hf_error *cluster_report(void)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect(&control);
    char *line = NULL;
    size_t size = 0;

    while (error == NULL && getline(&line, &size, stdin) > 0) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;

        error = hf_control_call(control, line, CALL_MS, &reply);
    }
    free(line);
    return error;
}
