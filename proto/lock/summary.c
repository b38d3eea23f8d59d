/* summary.c - see summary.h.
 *
 * An arbiter has no JSON library.  None is needed, because the server writes its members in a fixed order
 * without white space, and names never contain characters that need escaping. */
#include "proto/lock/summary.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

#define KEY(name) "\"" name "\":"

/* Returns the text after the next occurrence of key, or "". */
static const char *value_of(const char *json, const char *key)
{
    const char *at = strstr(json, key);

    return at == NULL ? "" : at + strlen(key);
}

struct lock_summary lock_summary_parse(const char *json)
{
    struct lock_summary summary = {.disk_failed = strstr(json, KEY("disk") "\"good\"") == NULL};
    const char *cause = value_of(json, KEY("overloaded") "\"");

    for (enum lock_overload known = LOCK_OVERLOAD_NONE; known < LOCK_OVERLOAD_END; known++)
        if (strncmp(cause, overload_name(known), strlen(overload_name(known))) == 0)
            summary.overload = known;
    for (const char *at = json; *(at = value_of(at, "{" KEY("cluster") "\"")) != '\0';) {
        hf_grow(&summary.clusters, &summary.capacity, summary.count + 1, sizeof(*summary.clusters));
        summary.clusters[summary.count++] = (struct lock_summary_cluster){
            .identity = hf_strndup(at, strcspn(at, "\"")),
            .has_record = *value_of(at, KEY("record")) == 't',
            .nodes = (unsigned)strtoul(value_of(at, KEY("nodes")), NULL, 10),
            .connected = (unsigned)strtoul(value_of(at, KEY("connected")), NULL, 10)};
    }
    return summary;
}

void lock_summary_clear(struct lock_summary *summary)
{
    for (size_t i = 0; i < summary->count; i++)
        free(summary->clusters[i].identity);
    free(summary->clusters);
    *summary = (struct lock_summary){0};
}
