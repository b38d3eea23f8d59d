/* files.h - how the CIB refers to the managed files (doc/internals/protocol.md). This module is pure.
 *
 * A stamp has the form SERIAL:COUNT:DIGEST, and identifies one state of all managed files. */
#ifndef HF_PROTO_FILES_H
#define HF_PROTO_FILES_H

#include <stdbool.h>
#include <string.h>

#define FILES_STORE HF_STATEDIR "/files"
#define FILES_RUN HF_RUNDIR "/files"
/* Holds the phase of a push. While it exists, the monitors in agents/proxy.sh do not load changed files. */
#define FILES_PHASE FILES_RUN "/changing"
/* The cluster property with the current stamp. */
#define FILES_PROPERTY "holdfast-files"
/* The transient attribute with a node's stamp. During a push, a space and a second word follow. */
#define FILES_ATTRIBUTE "#holdfast-files"
/* The transient attribute that says why a node cannot catch up. */
#define FILES_ERROR_ATTRIBUTE "holdfast-private-#files-error"

/* Whether a node lacks the current files. Both arguments may be NULL. */
static inline bool files_are_outdated(const char *property, const char *attribute)
{
    return property != NULL && *property != '\0' && strstr(property, ":0:") == NULL &&
           (attribute == NULL || strstr(attribute, property) == NULL);
}

static inline bool files_are_changing(const char *attribute)
{
    return attribute != NULL && strchr(attribute, ' ') != NULL;
}

#endif
