/* readers.h - looks up clients' groups, and applies ACLs to old revisions.
 *
 * Old revisions come from the disk, not from the node's CIB, so they are filtered here with the current
 * ACLs. */
#ifndef HF_HOLDFASTD_READERS_H
#define HF_HOLDFASTD_READERS_H

#include <stdint.h>

#include "daemon/cib/acl.h"

enum { READER_GROUPS_MAX = 64 };

struct reader {
    char *user;
    char *groups[READER_GROUPS_MAX];
    size_t n_groups;
};

/* Looks up the user's groups if the ACLs in cib apply to the user.  Free the result with reader_clear(). */
void reader_find(struct reader *reader, const xmlNode *cib, const char *user);
void reader_clear(struct reader *reader);

struct readers;

struct readers *readers_new(void);
void readers_free(struct readers *readers);
/* Records the user of a client that has requested old revisions. */
void readers_ask(struct readers *readers, uint64_t client, const char *user);
/* Filters <revision> elements or a <configuration> for this client.  Returns a text that the caller frees, or
 * NULL if no filtering is needed. */
char *readers_answer(struct readers *readers, uint64_t client, const xmlNode *cib, const char *text);

#endif
