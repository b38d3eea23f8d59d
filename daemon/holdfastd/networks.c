/* networks.c - see networks.h. */
#include "daemon/holdfastd/networks.h"

#include <netdb.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "proto/conf/server_paths.h"
#include "lib/buf.h"
#include "lib/durable.h"
#include "lib/log.h"
#include "lib/worker.h"

#define MS UINT64_C(1000000)

enum {
    SETTLE_MS = 200, /* a reload of corosync.conf is reported key by key */
    RETRY_MS = 30000,
};

struct networks {
    qb_loop_t *loop;
    struct hf_worker *worker; /* resolves names; NULL until a node has several links */
    qb_loop_timer_handle timer;
    char *links; /* as in the file, but possibly with host names */
};

struct job {
    struct hf_job head;
    char *links;
    char *problem;
};

/* --- in the worker thread --- */

/* Like the guard, this takes the first address of a name. */
static void add_address(struct job *job, const char *name, struct hf_buf *text)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    char host[NI_MAXHOST];
    int failed = getaddrinfo(name, NULL, &hints, &found);

    if (failed == 0) {
        failed = getnameinfo(found->ai_addr, found->ai_addrlen, host, sizeof(host), NULL, 0, NI_NUMERICHOST);
        freeaddrinfo(found);
    }
    if (failed == 0)
        hf_buf_printf(text, "%s ", host);
    else if (job->problem == NULL)
        job->problem = hf_asprintf("cannot resolve %s: %s", name, gai_strerror(failed));
}

static void run(void *context, struct hf_job *head)
{
    struct job *job = (struct job *)head;
    struct hf_buf text HF_CLEANUP(hf_buf_free) = {0};
    char *lines = NULL, *words = NULL;
    int error;

    for (char *line = strtok_r(job->links, "\n", &lines); line != NULL; line = strtok_r(NULL, "\n", &lines)) {
        for (char *name = strtok_r(line, " ", &words); name != NULL; name = strtok_r(NULL, " ", &words))
            add_address(job, name, &text);
        hf_buf_puts(&text, "\n");
    }
    error = hf_replace_file(GUARD_NETWORKS, hf_buf_text(&text), text.length, 0644, getegid());
    if (error != 0 && job->problem == NULL)
        job->problem = hf_asprintf("cannot write " GUARD_NETWORKS ": %s", strerror(error));
}

/* --- in the main loop --- */

static void on_timer(void *data);

static void write_later(struct networks *networks, uint64_t ms)
{
    if (networks->timer != 0)
        qb_loop_timer_del(networks->loop, networks->timer);
    qb_loop_timer_add(networks->loop, QB_LOOP_LOW, ms * MS, networks, on_timer, &networks->timer);
}

static void done(void *context, struct hf_job *head)
{
    struct networks *networks = context;
    const struct job *job = (struct job *)head;

    if (job->problem == NULL)
        return;
    hf_warn("lock traffic cannot use all corosync links: %s", job->problem);
    if (networks->timer == 0)
        write_later(networks, RETRY_MS);
}

static void job_free(struct hf_job *head)
{
    struct job *job = (struct job *)head;

    free(job->links);
    free(job->problem);
    free(job);
}

static void on_timer(void *data)
{
    static const struct hf_worker_hooks hooks = {.run = run, .done = done, .free = job_free};
    struct networks *networks = data;
    struct job *job;

    networks->timer = 0;
    if (networks->worker == NULL && *networks->links == '\0') {
        unlink(GUARD_NETWORKS);
        return;
    }
    if (networks->worker == NULL)
        networks->worker = hf_worker_start(networks->loop, QB_LOOP_LOW, &hooks, networks);
    job = hf_calloc(1, sizeof(*job));
    job->links = hf_strdup(networks->links);
    hf_worker_add(networks->worker, &job->head);
}

void networks_set(struct networks *networks, const struct corosync_node *nodes, int count)
{
    struct hf_buf text HF_CLEANUP(hf_buf_free) = {0};

    for (int i = 0; i < count; i++)
        if (strchr(nodes[i].links, ' ') != NULL)
            hf_buf_printf(&text, "%s\n", nodes[i].links);
    if (networks->links != NULL && strcmp(networks->links, hf_buf_text(&text)) == 0)
        return;
    free(networks->links);
    networks->links = hf_strdup(hf_buf_text(&text));
    write_later(networks, SETTLE_MS);
}

struct networks *networks_start(qb_loop_t *loop)
{
    struct networks *networks = hf_calloc(1, sizeof(*networks));

    networks->loop = loop;
    return networks;
}

void networks_stop(struct networks *networks)
{
    if (networks == NULL)
        return;
    if (networks->worker != NULL)
        hf_worker_stop(networks->worker, false);
    if (networks->timer != 0)
        qb_loop_timer_del(networks->loop, networks->timer);
    free(networks->links);
    free(networks);
}
