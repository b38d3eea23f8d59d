/* identity.h - authentication and authorization: PAM logins, sessions and tokens.
 *
 * A session is a file that only root can read, named by the digest of its secret. It survives a restart of
 * the daemon, but not a reboot. The server process has no access to these files, so it can act only for users
 * whose secret it has received. */
#ifndef WEB_IDENTITY_H
#define WEB_IDENTITY_H

#include <libxml/tree.h>

#include "web/core/json.h"

struct identity {
    char *name;    /* "anna", "token deploy", or "" for an anonymous user */
    char *account; /* the local account that runs the commands */
    bool operates; /* false for read-only access */
    bool limited;  /* by ACLs */
};

/* Creates a session. The caller frees *secret. from is the client's address, for PAM. */
struct hf_error *identity_log_in(const char *user, const char *password, const char *from,
                                 char **secret) HF_MUST_CHECK;
void identity_log_out(const char *secret);

/* Identifies the user by the request's "token" or "session". Without either, the user is anonymous if public
 * access allows it. cib is NULL if holdfastd does not answer. HF_REFUSED explains why a login is required. */
struct hf_error *identity_find(const json_t *request, const xmlNode *cib, bool public,
                               struct identity *identity) HF_MUST_CHECK;
void identity_clear(struct identity *identity);

/* Permanently drops this process's privileges to those of the account. */
struct hf_error *identity_become(const char *account) HF_MUST_CHECK;

#endif
