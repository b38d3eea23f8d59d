/* push.h - changes the managed files on all nodes, or on none.
 *
 * Call push_begin(), then push_set() or push_remove() for each file, and then push_finish(). steps.h has the
 * nodes' side. */
#ifndef HF_CLI_FILES_PUSH_H
#define HF_CLI_FILES_PUSH_H

#include <stdbool.h>

#include "cli/files/peers.h"

struct push {
    struct session *session;
    bool read_only;
    int lock;
    xmlDoc *cib;
    struct peers peers;
    struct stamp stamp; /* in the CIB */
    struct manifest before, after;
    bool changed;
    int64_t waited_since_ns; /* when the command began to wait for other changes, or 0 */
};

static inline struct push push_of(struct session *session, bool read_only)
{
    return (struct push){.session = session, .read_only = read_only, .lock = -1};
}

/* Reads the state of the nodes. Unless read_only is set, waits for other pushes and excludes new ones. */
struct hf_error *push_begin(struct push *push) HF_MUST_CHECK;
/* Makes the entry the current version. An online node's store must have its contents. Sources and commands
 * that are NULL keep their values. */
void push_set(struct push *push, const struct file_entry *entry);
void push_remove(struct push *push, const char *path);
/* Only checks the limits if read_only is set or nothing has changed. */
struct hf_error *push_finish(struct push *push) HF_MUST_CHECK;
void push_clear(struct push *push);

/* Whether the push changes this file on any node. */
bool push_changes(const struct push *push, const char *path);
/* Whether the node takes part. The others catch up later. */
bool push_includes(const struct push *push, const struct peer *peer);

#endif
