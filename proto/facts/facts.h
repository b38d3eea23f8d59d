/* facts.h - the format in which a node describes its machine. This module is pure.
 *
 * A fact is one line: a keyword and tab-separated fields. Nodes publish facts in the CIB, and send them in
 * reply to `holdfast check'. Readers ignore unknown keywords and extra fields, because nodes may run
 * different versions. doc/internals/cib.md describes the fields. */
#ifndef HF_PROTO_FACTS_FACTS_H
#define HF_PROTO_FACTS_FACTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/buf.h"

/* The prefix of the transient node attributes. Private attributes do not reach the scheduler, crm_mon or
 * alert agents, even on nodes of version 0.2.0. */
#define FACTS_ATTRIBUTE "holdfast-private-#facts-"

/* Each source has its own attribute, so that a frequent change does not resend the other facts. */
enum fact_source {
    FACTS_GUARD,
    FACTS_RUNNER,
    FACTS_DAEMONS,
    FACTS_PATHS,
    FACTS_LINKS,
    FACTS_BACKENDS,
    FACTS_SERVERS,
    FACTS_MACHINE,
    FACTS_PROXIES,
    FACTS_DATABASES,
    FACTS_SOURCE_COUNT
};

/* The last column is the number of leading fields that identify a fact which must persist before it is
 * published (debounce.h). Facts with 0 are published at once. */
#define FACT_MINORITY_KEYWORD "lock-minority"
#define FACT_KINDS(X)                                                                                        \
    X(AGENT_MISSING, "agent-missing", 1)                                                                     \
    X(ALERT, "alert", 0)                                                                                     \
    X(ARBITER_CONF, "arbiter.conf", 1)                                                                       \
    X(BACKEND, "backend", 0)                                                                                 \
    X(BACKEND_SERVERS, "backend-servers", 0)                                                                 \
    X(BALANCER, "balancer", 0)                                                                               \
    X(BOOT, "boot", 1)                                                                                       \
    X(CERTIFICATE, "certificate", 0)                                                                         \
    X(CHANGING, "changing", 0)                                                                               \
    X(CHECK_FILE, "check-file", 0)                                                                           \
    X(CLOCK, "clock", 0)                                                                                     \
    X(COROSYNC, "corosync", 0)                                                                               \
    X(COROSYNC_CONF, "corosync.conf", 1)                                                                     \
    X(DAEMON, "daemon", 1)                                                                                   \
    X(DATABASE, "database", 0)                                                                               \
    X(DATABASE_END, "database-end", 0)                                                                       \
    X(DATABASE_PROBLEM, "database-problem", 2)                                                               \
    X(DATABASE_SETTINGS, "database-settings", 2)                                                             \
    X(DATABASE_STANDBY, "database-standby", 0)                                                               \
    X(DELAYS, "delays", 0)                                                                                   \
    X(FILE, "file", 2)                                                                                       \
    X(FILE_MODIFIED, "file-modified", 1)                                                                     \
    X(FILES_LISTED, "files-listed", 0)                                                                       \
    X(FIREWALL, "firewall", 0)                                                                               \
    X(FULL, "full", 1)                                                                                       \
    X(GUARD, "guard", 0)                                                                                     \
    X(HOOK, "hook", 0)                                                                                       \
    X(LEFTOVERS, "leftovers", 0)                                                                             \
    X(LINK, "link", 0)                                                                                       \
    X(LINK_DOWN, "link-down", 2)                                                                             \
    X(LOCK_DISK, "lock-disk", 1)                                                                             \
    X(LOCK_HOST, "lock-host", 0)                                                                             \
    X(LOCK_MINORITY, FACT_MINORITY_KEYWORD, 0)                                                               \
    X(LOCK_OVERLOAD, "lock-overload", 1)                                                                     \
    X(LOCK_PATH, "lock-path", 2)                                                                             \
    X(LOCK_SERVER, "lock-server", 1)                                                                         \
    X(PACKAGE_MANAGER, "package-manager", 0)                                                                 \
    X(PINS_MISSING, "pins-missing", 1)                                                                       \
    X(PROGRAM_MISSING, "program-missing", 0)                                                                 \
    X(PROXY_REFUSED, "haproxy", 0)                                                                           \
    X(PULLS_IN, "pulls-in", 0)                                                                               \
    X(RIVAL, "rival", 0)                                                                                     \
    X(SERVICE_GATE, "service-gate", 0)                                                                       \
    X(SHORT_MAX_HOLD, "short-max-hold", 0)                                                                   \
    X(STEP, "step", 0)                                                                                       \
    X(TIMEKEEPER, "timekeeper", 0)                                                                           \
    X(TIMING, "timing", 0)                                                                                   \
    X(UNIT, "unit", 0)                                                                                       \
    X(UNIT_RUNNING, "unit-running", 2)                                                                       \
    X(UNKNOWN_HOST, "unknown-host", 0)                                                                       \
    X(UNOBSERVED, "unobserved", 1)                                                                           \
    X(UNREAD, "unread", 0)                                                                                   \
    X(VERSION, "version", 0)                                                                                 \
    X(VIP_REFUSES, "vip-refuses", 1)                                                                         \
    X(WATCH, "watch", 0)                                                                                     \
    X(WATCHDOG, "watchdog", 0)                                                                               \
    X(WATCHDOG_DEVICE, "watchdog-device", 0)                                                                 \
    X(WATCHDOG_STATE, "watchdog-state", 0)

enum fact_kind {
#define X(symbol, keyword, key_fields) FACT_##symbol,
    FACT_KINDS(X)
#undef X
};

enum { FACT_FIELDS = 6, FACT_FIELD_LIMIT = 1024 /* bytes */ };

struct fact {
    enum fact_kind kind;
    const char *field[FACT_FIELDS]; /* "" if absent */
    char *storage;
};

struct facts {
    struct fact *item;
    size_t count, capacity;
};

/* Returns the name of the source's node attribute. */
const char *facts_attribute(enum fact_source source);

/* Returns the ocf:holdfast agent that can inspect a resource of this type, or NULL if it is not a proxy. */
const char *facts_proxy_agent(const char *type);
/* Whether a FACT_PROXY_REFUSED means that no client is served.  A running proxy may not have loaded the file.
 */
bool fact_means_useless_proxy(const struct fact *refusal);
/* Whether those facts say that the proxy's file serves no clients at all. */
bool facts_proxy_is_useless(const char *text, const char *resource);
/* Whether those facts say that the proxy's next start would fail. */
bool facts_proxy_cannot_start(const char *text, const char *resource);
/* Returns the resource that cannot start because of the fact, or NULL, and the thing that it lacks. */
const char *fact_hinders(const struct fact *fact, const char **lacking);
/* Whether those facts, from FACTS_MACHINE, say that the resource lacks its unit, agent or program. */
bool facts_service_cannot_start(const char *text, const char *resource);

/* Appends one line. Control characters and invalid UTF-8 are replaced, and overlong fields are cut. */
void fact_write(struct hf_buf *text, enum fact_kind kind, const char *const *fields, size_t count);
#define FACT_WRITE(text, kind, ...)                                                                          \
    fact_write((text), (kind), (const char *const[]){__VA_ARGS__},                                           \
               HF_ARRAY_LENGTH(((const char *const[]){__VA_ARGS__})))
/* Formats a number as a field, which is valid until the end of the enclosing block. */
#define FACT_NUMBER(number) fact_format_number((char[24]){0}, (int64_t)(number))
const char *fact_format_number(char text[24], int64_t number);

/* Appends the facts in text, which may be NULL. */
void facts_parse(struct facts *facts, const char *text);
void facts_clear(struct facts *facts);
/* Returns the next fact of this kind, or NULL. `after' is NULL for the first. */
const struct fact *facts_next(const struct facts *facts, enum fact_kind kind, const struct fact *after);
#define FACTS_EACH(name, facts, kind)                                                                        \
    for (const struct fact *(name) = facts_next((facts), (kind), NULL); (name) != NULL;                      \
         (name) = facts_next((facts), (kind), (name)))
/* Returns the first fact with these leading fields, or NULL. A NULL field matches any. */
const struct fact *facts_find(const struct facts *facts, enum fact_kind kind, const char *first,
                              const char *second);
bool fact_is(const struct fact *fact, size_t field, const char *value);
/* Returns 0 unless the field is a number that is not negative. */
int64_t fact_number(const struct fact *fact, size_t field);

#endif
