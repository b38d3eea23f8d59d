/* links.h - the guard's connections (link.h) to all of its lock servers, on its loop.
 *
 * A server may have several paths (daemon/lease/paths.h).  The handler sees only the one in use. */
#ifndef GUARDD_LINKS_H
#define GUARDD_LINKS_H

#include "daemon/guard/guard.h"
#include "proto/conf/guard_conf.h"
#include "daemon/guardd/control.h"
#include "daemon/guardd/loop.h"

struct links;

/* One of GUARD_ON_LINK_..., without its time. */
typedef void links_handler(void *context, struct guard_event event);

/* loop and config must outlive the links, and the servers' names must be resolved.  Nothing connects before
 * links_tick().  The caller frees *links, even after an error. */
struct hf_error *links_new(struct loop *loop, const struct guard_config *config, uint64_t seed,
                           links_handler *handler, void *context, struct links **links) HF_MUST_CHECK;
/* NULL is fine. */
void links_free(struct links *links);

void links_send(struct links *links, unsigned server, const uint8_t *bytes, size_t length);
/* Takes effect at the next links_tick(), so the handler may call it. */
void links_reconnect(struct links *links, unsigned server);
/* An interface has failed.  The active paths are replaced unless they answer promptly. */
void links_suspect(struct links *links);
/* The lease determines when an answer is overdue. */
void links_set_lease(struct links *links, uint32_t lease_ms);
/* Whether links_new() could read the keys or certificates. */
struct hf_error *links_check_keys(const struct guard_config *config) HF_MUST_CHECK;
/* Reloads the keys or certificates for future connections. */
void links_reload_keys(struct links *links);

/* Sends a client one GUARD_PATH for each path of the servers that have several, and a
 * GUARD_LINK_FAULT for each server that has sent a notice or has no connection. */
void links_describe(const struct links *links, struct control *control, uint64_t client);
/* Sends all clients a GUARD_LINK_FAULT for each server whose overload or disk fault has begun or ended. */
void links_tell_notices(struct links *links, struct control *control);

/* CLOCK_BOOTTIME, ns */
int64_t links_deadline(const struct links *links);
/* Does what is due, if anything. */
void links_tick(struct links *links, int64_t now);

#endif
