/* readiness.h - finds a resource that has started, but has yet to pass its check. */
#ifndef HF_CLI_SESSION_READINESS_H
#define HF_CLI_SESSION_READINESS_H

#include <stdbool.h>

#include <libxml/tree.h>

struct unready {
    const char *resource, *node; /* NULL if there is none; otherwise, they point into the CIB */
    bool is_expected;            /* the check has passed before, or has no result yet */
};

/* Ignores an instance that was already running and failing in `before', which may be NULL. */
struct unready readiness_find(const xmlDoc *before, const xmlDoc *cib);

#endif
