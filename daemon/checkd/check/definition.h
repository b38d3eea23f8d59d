/* definition.h - parses and prints the definition of a health check, such as `http /health every 2s'.
 *
 * doc/ipvs.md describes the syntax.  schedule.h schedules the checks, protocol.h implements their protocols,
 * and probe.h does the I/O. */
#ifndef HF_CHECKD_CHECK_DEFINITION_H
#define HF_CHECKD_CHECK_DEFINITION_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/checkd/endpoint.h"
#include "daemon/checkd/check/pattern.h"
#include "proto/checkd/words.h"
#include "lib/error.h"

enum check_kind {
    CHECK_NONE,
    CHECK_TCP,
    CHECK_HTTP,
    CHECK_SMTP,
    CHECK_DNS,
    CHECK_UDP,
    CHECK_PING,
    CHECK_FILE,
    CHECK_SCRIPT,  /* its exit status may be a weight */
    CHECK_COMMAND, /* only exit status 0 is good */
    CHECK_MYSQL,
    CHECK_POSTGRES,
    CHECK_REDIS,
    CHECK_AGENT, /* accompanies another check; the server reports its own state */
};

enum database_role { ROLE_ANY, ROLE_PRIMARY, ROLE_REPLICA };

enum { CHECK_STATUS_FIRST = 100, CHECK_STATUS_COUNT = 500 }; /* of HTTP: 100 to 599 */

/* A check is shared by the servers of a service.  It is reference-counted, and does not change after parsing.
 * Strings that were not configured are NULL. */
struct check {
    unsigned holders;
    enum check_kind kind;
    uint32_t interval_ms, timeout_ms;
    uint32_t retries, retry_ms; /* retries before one check fails, and the delay between them */
    uint32_t rise, fall;        /* consecutive results that mark a server up or down */
    char *argument; /* http: the path; dns: the name; file: its path; script, command: the command */

    struct endpoint at;   /* family or port 0: the server's own */
    struct endpoint from; /* family 0: any */
    char *interface;
    uint32_t mark;
    bool reset;    /* close the TCP connection with RST */
    bool via;      /* connect through the virtual service; see via_service.h */
    uint8_t proxy; /* version of the PROXY protocol header that is sent first; 0: none */

    bool tls;
    char *sni;               /* the requested name, which the certificate must match */
    char *ca;                /* file, or "system"; NULL: any certificate will do */
    char *certificate, *key; /* files of the client certificate */

    char *method, *host, *headers;                /* headers: whole lines */
    uint8_t statuses[CHECK_STATUS_COUNT / 8 + 1]; /* bitmap of the accepted statuses */
    char *digest;        /* of the body: MD5, SHA-1, SHA-256 or SHA-512 by its length */
    char *send, *expect; /* tcp and udp: %XX is a byte */
    struct pattern *match, *no_match;
    char *helo, *type;
    enum { FILE_ZERO, FILE_EXISTS, FILE_MISSING, FILE_NONZERO, FILE_WEIGHT } file;
    int32_t factor; /* FILE_WEIGHT: the file's number times this is added to the server's weight */

    char *user;   /* script, command: USER[:GROUP] to run as; databases: the account to log in with */
    bool dynamic; /* script: the user has confirmed that exit statuses are weights */
    char *password, *password_file, *database;
    enum database_role role;

    struct check *agent; /* the accompanying agent check, or NULL */
};

/* Returns a check with default settings.  The caller holds one reference. */
struct check *check_new(enum check_kind kind);
/* Adds a reference and returns check. */
struct check *check_hold(struct check *check);
/* Drops a reference, and frees the check with the last one.  Accepts NULL. */
void check_release(struct check *check);

/* Creates a check from the next words, which are its kind and argument.  The caller releases *check. */
struct hf_error *check_parse(struct words *words, struct check **check) HF_MUST_CHECK;
/* Whether word is an option of checks. */
bool check_has_word(const char *word);
/* Parses the current word, which must be an option of checks, and its value. */
struct hf_error *check_take_word(struct check *check, struct words *words) HF_MUST_CHECK;

/* Returns the canonical text, which does not depend on the order of the options.  The caller frees. */
char *check_text(const struct check *check);
/* Whether the check needs a port but does not specify one. */
bool check_needs_port(const struct check *check);
bool check_runs_command(const struct check *check);
/* Whether TLS starts in the middle of the dialogue, not right after connecting. */
bool check_negotiates_tls(const struct check *check);
bool check_status_is_good(const struct check *check, int status);
/* "200-399", "200 301-302".  The caller frees. */
char *check_statuses(const struct check *check);

#endif
