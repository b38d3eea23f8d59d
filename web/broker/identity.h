/* identity.h - who asks, and whether they may: logins by PAM, their sessions, and tokens.
 *
 * A session is a file that only root reads, named by the digest of its secret, so it outlives the daemon and
 * ends with the machine.  The server holds none: it can act for nobody whose secret it has not seen. */
#ifndef WEB_IDENTITY_H
#define WEB_IDENTITY_H

#include <libxml/tree.h>

#include "web/core/json.h"

struct identity {
    char *name;    /* "anna", "token deploy"; "" for anybody */
    char *account; /* of this machine, with whose rights commands run */
    bool operates; /* else it only reads */
    bool limited;  /* by ACLs */
};

/* *secret: of a new session, the caller's.  from: the client's address, for PAM. */
struct hf_error *identity_log_in(const char *user, const char *password, const char *from,
                                 char **secret) HF_MUST_CHECK;
void identity_log_out(const char *secret);

/* By the request's "token" or "session"; without either, anybody, if that is enough to look.  cib: NULL if
 * holdfastd does not answer.  HF_REFUSED says why one has to log in. */
struct hf_error *identity_find(const json_t *request, const xmlNode *cib, bool public,
                               struct identity *identity) HF_MUST_CHECK;
void identity_clear(struct identity *identity);

/* This process has that account's rights from now on, and no others. */
struct hf_error *identity_become(const char *account) HF_MUST_CHECK;

#endif
