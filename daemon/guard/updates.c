/* updates.c - the queue of updates.  Entries vary in size, because a frame is a hundred times larger than a
 * gate update. */
#include "daemon/guard/private.h"

#include <stdalign.h>

static size_t update_padded(size_t size)
{
    const size_t unit = alignof(struct guard_update);

    return (size + unit - 1) / unit * unit;
}

struct guard_update *update_add(struct guard *guard, enum guard_action action, size_t size)
{
    struct guard_updates *updates = guard->updates;
    struct guard_update *update;

    /* guard_reserve() has made room.  If its estimate is too low, growing is better than losing an update. */
    hf_grow(&updates->bytes, &updates->capacity, updates->tail + sizeof(*update), 1);
    update = memset(updates->bytes + updates->tail, 0, size);
    update->action = action;
    update->size = (uint16_t)size;
    updates->tail += update_padded(size);
    return update;
}

struct guard_update *update_await(struct guard *guard, enum guard_action action, size_t size)
{
    struct guard_update *update = update_add(guard, action, size);

    update->awaited = true;
    guard->awaited++;
    return update;
}

void update_tell(struct guard *guard, const uint64_t *client, enum guard_frame_type type, const void *body,
                 size_t size)
{
    const size_t head = offsetof(struct guard_update, news.frame.text); /* where every body begins */
    struct guard_update *update =
        update_add(guard, client == NULL ? GUARD_DO_TELL : GUARD_DO_REPLY, head + size);

    update->news.client = client == NULL ? 0 : *client;
    update->news.frame.type = type;
    memcpy((char *)update + head, body, size);
}

void update_log(struct guard *guard, int priority, const char *format, ...)
{
    struct guard_update *update;
    char text[sizeof(update->log.text)];
    va_list arguments;
    size_t size;

    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    size = strlen(text) + 1;
    update = update_add(guard, GUARD_DO_LOG, offsetof(struct guard_update, log.text) + size);
    update->log.priority = priority;
    memcpy(update->log.text, text, size);
}

bool guard_updates_take(struct guard_updates *updates, struct guard_update *update)
{
    const struct guard_update *first;

    if (updates->head == updates->tail)
        return false;
    first = (const void *)(updates->bytes + updates->head);
    memcpy(update, first, first->size);
    updates->head += update_padded(first->size);
    if (updates->head == updates->tail)
        updates->head = updates->tail = 0;
    return true;
}

void guard_updates_free(struct guard_updates *updates)
{
    free(updates->bytes);
    *updates = (struct guard_updates){0};
}
