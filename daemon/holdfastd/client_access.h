/* client_access.h - looks up clients' groups, and applies ACLs to old revisions.
 *
 * Old revisions come from the disk, not from the node's CIB, so they are filtered here with the current
 * ACLs. */
#ifndef HF_HOLDFASTD_CLIENT_ACCESS_H
#define HF_HOLDFASTD_CLIENT_ACCESS_H

#include <stdint.h>

#include "daemon/cib/acl.h"

struct reader {
    char *user;
    char **groups;
    size_t n_groups;
};

/* The user whose rights apply to a request: the client's, or the one that a query names.  Only an
 * unrestricted client may name another.  Groups are looked up if the rules in cib apply.  To be cleared after
 * success. */
struct hf_error *reader_of_request(struct reader *reader, const xmlNode *cib, const char *user,
                                   const char *text, size_t length) HF_MUST_CHECK;
void reader_clear(struct reader *reader);

struct client_access;

struct client_access *client_access_new(void);
void client_access_free(struct client_access *readers);
/* Records the user of a client that has requested old revisions. */
void client_access_ask(struct client_access *readers, uint64_t client, const char *user);
/* Filters <revision> elements or a <configuration> for this client.  Returns a text that the caller frees, or
 * NULL if no filtering is needed. */
char *client_access_answer(struct client_access *readers, uint64_t client, const xmlNode *cib,
                           const char *text);

#endif
