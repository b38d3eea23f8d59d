/* readers.h - the groups of clients, and what they may see of old revisions.
 *
 * What the disk answers is not the node's CIB: it is filtered here, by the permissions of today. */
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

/* Looks up the groups of user if its rights depend on them: cib has the rules. To be cleared. */
void reader_find(struct reader *reader, const xmlNode *cib, const char *user);
void reader_clear(struct reader *reader);

struct readers;

struct readers *readers_new(void);
void readers_free(struct readers *readers);
/* This client asked the disk. */
void readers_ask(struct readers *readers, uint64_t client, const char *user);
/* The answer, <revision>s or a <configuration>, as this client may see it; the caller's, NULL: as it is. */
char *readers_answer(struct readers *readers, uint64_t client, const xmlNode *cib, const char *text);

#endif
