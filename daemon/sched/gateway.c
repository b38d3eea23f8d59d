/* gateway.c - see gateway.h. */
#include "daemon/sched/gateway.h"

#include <string.h>

static const char *stamp_of(const char *value, const char *prefix)
{
    return value != NULL && strncmp(value, prefix, strlen(prefix)) == 0 ? value + strlen(prefix) : NULL;
}

bool gateway_is_conntrackd(const char *provider, const char *type)
{
    return provider != NULL && type != NULL && strcmp(provider, "holdfast") == 0 &&
           strcmp(type, "conntrackd") == 0;
}

bool gateway_has_table(const char *backup, const char *owner)
{
    const char *received = stamp_of(backup, "received:"), *sent = stamp_of(owner, "sent:");

    return received != NULL && sent != NULL && strcmp(received, sent) == 0;
}

bool gateway_had_table(const char *value)
{
    return stamp_of(value, "received:") != NULL || stamp_of(value, "sent:") != NULL;
}
