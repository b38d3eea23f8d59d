/* vip_attribute.h - reads the attribute in which a node publishes a VIP's state (NODE_VIP_ATTRIBUTE). */
#ifndef HF_PROTO_VIP_ATTRIBUTE_H
#define HF_PROTO_VIP_ATTRIBUTE_H

#include <string.h>

#include "lib/alloc.h"

/* Returns the rest of the line from the value of this name on, or "". line may be NULL. */
static inline const char *vip_attribute_after(const char *line, const char *name)
{
    size_t length = strlen(name);

    for (const char *at = line; at != NULL; at = strchr(at, ' ')) {
        at += *at == ' ';
        if (strncmp(at, name, length) == 0 && at[length] == '=')
            return at + length + 1;
    }
    return "";
}

/* Users know a VIP by its first address. ip is its parameter, which may be NULL. The caller frees the result.
 */
static inline char *vip_display_name(const char *resource, const char *ip)
{
    return ip == NULL || *ip == '\0' ? hf_strdup(resource) : hf_strndup(ip, strcspn(ip, "/ ,"));
}

#endif
