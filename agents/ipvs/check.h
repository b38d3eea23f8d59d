/* check.h - how a server is checked, as a statement describes it: `http /health every 2s' (doc/ipvs.md has
 * the words).
 *
 * Reads and describes; checks.h knows when, dialogue.h what is said, probe.h how it gets there. */
#ifndef HF_IPVS_CHECK_H
#define HF_IPVS_CHECK_H

#include <stdbool.h>
#include <stdint.h>

#include "agents/ipvs/endpoint.h"
#include "agents/ipvs/pattern.h"
#include "agents/ipvs/words.h"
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
    CHECK_AGENT, /* beside another: the server itself says how it is */
};

enum database_role { ROLE_ANY, ROLE_PRIMARY, ROLE_REPLICA };

enum { CHECK_STATUS_FIRST = 100, CHECK_STATUS_COUNT = 500 }; /* of HTTP: 100 to 599 */

/* All servers of a service share one: it is counted who holds it, and it does not change once it is read.
 * Texts are NULL where nothing was said. */
struct check {
    unsigned holders;
    enum check_kind kind;
    uint32_t interval_ms, timeout_ms;
    uint32_t retries, retry_ms; /* of one check, before it has failed, and the time between them */
    uint32_t rise, fall;        /* checks in a row that make a server good, or bad */
    char *argument; /* http: the path; dns: the name; file: its path; script, command: the command */

    struct endpoint at;   /* family or port 0: the server's own */
    struct endpoint from; /* family 0: any */
    char *interface;
    uint32_t mark;
    bool reset;    /* TCP ends by RST */
    bool via;      /* it goes through the service: detour.h */
    uint8_t proxy; /* version of the PROXY protocol header that is sent first; 0: none */

    bool tls;
    char *sni;               /* the name asked for, which the certificate must have */
    char *ca;                /* file, or "system"; NULL: any certificate will do */
    char *certificate, *key; /* ours: files */

    char *method, *host, *headers;                /* headers: whole lines */
    uint8_t statuses[CHECK_STATUS_COUNT / 8 + 1]; /* a bit for each that is good */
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

    struct check *agent; /* that goes with it, or NULL */
};

/* The usual one of a kind, held by the caller. */
struct check *check_new(enum check_kind kind);
/* The same check, held once more. */
struct check *check_hold(struct check *check);
/* Gone with its last holder.  NULL is fine. */
void check_release(struct check *check);

/* Begins one: its kind, and what belongs to that, are the next words.  The caller releases *check. */
struct hf_error *check_parse(struct words *words, struct check **check) HF_MUST_CHECK;
/* Whether a word describes checks. */
bool check_has_word(const char *word);
/* Takes the word at hand, one of these, and what belongs to it. */
struct hf_error *check_take_word(struct check *check, struct words *words) HF_MUST_CHECK;

/* The same words for the same check, whatever the order in which they were written.  The caller frees. */
char *check_text(const struct check *check);
/* It takes a port, and names none. */
bool check_needs_port(const struct check *check);
bool check_runs_command(const struct check *check);
/* Whether TLS starts in the middle of the dialogue, not right after connecting. */
bool check_negotiates_tls(const struct check *check);
bool check_status_is_good(const struct check *check, int status);
/* "200-399", "200 301-302".  The caller frees. */
char *check_statuses(const struct check *check);

#endif
