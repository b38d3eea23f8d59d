/* file_sync.c - see file_sync.h. */
#include "daemon/holdfastd/file_sync.h"

#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "daemon/cib/replica.h"
#include "lib/child.h"
#include "lib/file.h"
#include "lib/log.h"
#include "proto/files.h"

#define SECOND_NS UINT64_C(1000000000)

enum { LIMIT_S = 120, LONGEST_PAUSE_S = 16, MESSAGE_LIMIT = 4096 };

struct file_sync {
    qb_loop_t *loop;
    const struct node *node;
    char id[12];
    struct cib_digest configuration;
    char *stamp;   /* of that configuration, or "" */
    char *message; /* the last one that was logged */
    bool due;      /* a run is needed even if the attribute matches */
    bool running;
    struct hf_child child;
    unsigned pause_s;
    qb_loop_timer_handle pause, limit;
};

static void file_sync_resume(void *data)
{
    struct file_sync *sync = data;

    sync->pause = 0;
    file_sync_check(sync);
}

static void file_sync_pause(struct file_sync *sync, bool failed, const char *message)
{
    if (*message != '\0' && strcmp(message, sync->message) != 0)
        hf_log(failed ? LOG_WARNING : LOG_NOTICE, "managed files: %.*s", (int)strcspn(message, "\n"),
               message);
    free(sync->message);
    sync->message = hf_strdup(message);
    sync->due = failed;
    if (!failed)
        sync->pause_s = 1;
    else if (sync->pause_s < LONGEST_PAUSE_S)
        sync->pause_s *= 2;
    qb_loop_timer_add(sync->loop, QB_LOOP_MED, sync->pause_s * SECOND_NS, sync, file_sync_resume,
                      &sync->pause);
}

static void file_sync_release_child(struct file_sync *sync)
{
    if (sync->limit != 0)
        qb_loop_timer_del(sync->loop, sync->limit);
    sync->limit = 0;
    qb_loop_poll_del(sync->loop, sync->child.pidfd);
    close(sync->child.pidfd);
    close(sync->child.output);
    close(sync->child.errors);
    sync->running = false;
}

/* The program prints one short message, which fits into the pipe. */
static int32_t file_sync_on_exit(int32_t fd, int32_t revents, void *data)
{
    struct file_sync *sync = data;
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0};
    int status;

    if (!hf_child_reap(&sync->child, &status))
        return 0;
    hf_read_all(sync->child.output, MESSAGE_LIMIT, &message);
    file_sync_release_child(sync);
    file_sync_pause(sync, status != 0, hf_buf_text(&message));
    return 0;
}

static void file_sync_on_limit(void *data)
{
    struct file_sync *sync = data;

    sync->limit = 0;
    hf_warn("managed files: holdfast-filesync has not finished within %d s; restarting it", LIMIT_S);
    hf_child_signal(&sync->child, SIGKILL);
}

static void file_sync_start(struct file_sync *sync)
{
    char *argv[] = {(char *)HF_LIBEXECDIR "/holdfast-filesync", (char *)"sync", NULL};

    sync->running = hf_child_start(&(struct hf_child_spec){.path = argv[0], .argv = argv}, &sync->child) == 0;
    if (!sync->running) {
        file_sync_pause(sync, true, "cannot run holdfast-filesync");
        return;
    }
    qb_loop_poll_add(sync->loop, QB_LOOP_MED, sync->child.pidfd, POLLIN, sync, file_sync_on_exit);
    qb_loop_timer_add(sync->loop, QB_LOOP_MED, LIMIT_S * SECOND_NS, sync, file_sync_on_limit, &sync->limit);
}

void file_sync_check(struct file_sync *sync)
{
    const struct cib_replica *replica = node_replica(sync->node);
    const struct cib_document *document = cib_replica_document(replica);
    const char *installed;

    if (sync->running || sync->pause != 0 || !cib_replica_in_sync(replica))
        return;
    if (!cib_digest_equal(sync->configuration, cib_document_configuration_digest(document))) {
        const char *stamp = cib_property(cib_document_root(document), FILES_PROPERTY);

        sync->configuration = cib_document_configuration_digest(document);
        free(sync->stamp);
        sync->stamp = hf_strdup(stamp != NULL ? stamp : "");
    }
    installed = cib_document_attribute(document, sync->id, FILES_ATTRIBUTE);
    if (sync->due || strcmp(sync->stamp, installed != NULL ? installed : "") != 0)
        file_sync_start(sync);
}

struct file_sync *file_sync_new(qb_loop_t *loop, const struct node *node, uint32_t self)
{
    struct file_sync sync = {.loop = loop,
                             .node = node,
                             .stamp = hf_strdup(""),
                             .message = hf_strdup(""),
                             .due = access(FILES_STORE, F_OK) == 0,
                             .pause_s = 1};

    snprintf(sync.id, sizeof(sync.id), "%" PRIu32, self);
    return hf_memdup(&sync, sizeof(sync));
}

void file_sync_free(struct file_sync *sync)
{
    if (sync == NULL)
        return;
    if (sync->pause != 0)
        qb_loop_timer_del(sync->loop, sync->pause);
    if (sync->running) {
        hf_child_signal(&sync->child, SIGTERM);
        file_sync_release_child(sync);
    }
    free(sync->stamp);
    free(sync->message);
    free(sync);
}
