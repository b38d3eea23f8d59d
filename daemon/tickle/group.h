/* group.h - the corosync process group in which the nodes exchange their lists.
 *
 * Corosync authenticates the messages.  The group is not that of holdfastd, so nodes of versions without
 * holdfast-tickle never see them.  If corosync is not running, the connection is retried. */
#ifndef HF_TICKLE_GROUP_H
#define HF_TICKLE_GROUP_H

#include <qb/qbloop.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The handlers are called from the loop, and must not call the functions below. */
struct group_handlers {
    void *context;
    void (*members)(void *context, bool has_peers, bool joined);
    /* This node's own messages are left out. */
    void (*message)(void *context, uint32_t node, const void *bytes, size_t length);
};

struct group *group_open(qb_loop_t *loop, const struct group_handlers *handlers);
/* Returns false if corosync cannot take the message now.  Never blocks. */
bool group_send(struct group *group, const void *bytes, size_t length);
void group_close(struct group *group);

#endif
