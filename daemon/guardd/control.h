/* control.h - the guard's end of its control socket (protocol.h): lets root in, takes orders, tells the news.
 */
#ifndef GUARDD_CONTROL_H
#define GUARDD_CONTROL_H

#include "daemon/guardd/loop.h"
#include "proto/guard/protocol.h"

struct control;

struct control_hooks {
    /* An order that this kind of client may give. */
    void (*order)(void *context, uint64_t client, const struct guard_frame *frame);
    /* The owner has come, or is gone. */
    void (*owner)(void *context, bool present);
    /* A new client is to be told all there is to know, by control_reply(), before this returns.
     * only: see GUARD_HEARS_VIP_SHIFT. */
    void (*describe)(void *context, uint64_t client, uint32_t only);
};

/* Listens at path, in place of a socket that nobody serves any more. HF_REFUSED if another guard does. */
struct hf_error *control_new(struct loop *loop, const char *path, const struct control_hooks *hooks,
                             void *context, struct control **control) HF_MUST_CHECK;
/* Closes all connections, and removes the socket. NULL is fine. */
void control_free(struct control *control);

/* News for every client that was greeted. */
void control_tell(struct control *control, const struct guard_frame *frame);
/* Returns false if no owner is connected that has asked for such frames. */
bool control_tell_owner(struct control *control, enum guard_hears hears, const struct guard_frame *frame);
/* After each round of the loop: SYNCED for the clients with GUARD_HEARS_ROUNDS, if it is due. */
void control_end_round(struct control *control, int64_t now);
/* A frame for one client; one that is gone is fine. */
void control_reply(struct control *control, uint64_t client, const struct guard_frame *frame);

#endif
