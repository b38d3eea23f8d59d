/* release.h - which version of Holdfast a member runs, as its HELLO tells.
 *
 * A HELLO has no field for the version, and older members refuse a longer message.  They do skip entries of
 * the seniority list that name no member, so the version travels there.  See doc/internals/cib.md. */
#ifndef CIB_RELEASE_H
#define CIB_RELEASE_H

#include "daemon/cib/message.h"

/* The seniority entry that announces a version such as "0.3.0". */
cib_member cib_release_mark(const char *version);
/* Writes the version of the member that sent this HELLO. */
void cib_release_of(const struct cib_hello *hello, char version[CIB_RELEASE_TEXT]);
/* Whether the sender runs this version, which must be 0.3.0 or later, or a newer one. */
bool cib_release_is_at_least(const struct cib_hello *hello, const char *version);

#endif
