/* until.h - reads the end time, user and reason of a standby, maintenance or move. */
#ifndef HF_STATUS_UNTIL_H
#define HF_STATUS_UNTIL_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

/* The id of the attribute set that puts the node in the mode until an end time. The caller frees it. */
char *until_set_id(const char *node, const char *mode);
/* The note, or NULL. */
const char *until_noted(const xmlDoc *cib, const char *subject);
/* Whether the end time has passed. Returns false if end is NULL. */
bool until_is_over(const char *end, int64_t now);
/* Whether the configuration puts the <node>, which may be NULL, in the mode. */
bool until_is_on(const xmlNode *node, const char *mode, int64_t now);

/* Describes an active mode that has an end time or a note: "in standby until ..., by anna: a new disk".
 * Otherwise returns NULL. The caller frees the result. */
char *until_words(const xmlDoc *cib, const xmlNode *node, const char *mode, int64_t now);

#endif
