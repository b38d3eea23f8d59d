/* finding.h - a statement about the cluster's health, and the verdict that follows from a list of them.
 *
 * A finding is identified by its code, subject and node. Its message and remedy are for people and may change
 * at any time, so no program decides by them. */
#ifndef HF_STATUS_FINDING_H
#define HF_STATUS_FINDING_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/buf.h"

/* The names are a released interface, and doc/health.md describes each. Findings of one severity are listed
 * in this order, so a cause comes before its consequences. */
#define FINDING_CODES(X)                                                                                     \
    /* The cluster and its nodes */                                                                          \
    X(NO_QUORUM, "no-quorum")                                                                                \
    X(QUORUM_ELSEWHERE, "quorum-elsewhere")                                                                  \
    X(SERVING_ALONE, "serving-alone")                                                                        \
    X(NO_FENCE_DEVICE, "no-fence-device")                                                                    \
    X(NODE_UNCLEAN, "node-unclean")                                                                          \
    X(NODE_OFFLINE, "node-offline")                                                                          \
    X(NODE_JOINING, "node-joining")                                                                          \
    X(NODE_UNHEALTHY, "node-unhealthy")                                                                      \
    X(NODE_STANDBY, "node-standby")                                                                          \
    X(NODE_MAINTENANCE, "node-maintenance")                                                                  \
    X(CLUSTER_MAINTENANCE, "cluster-maintenance")                                                            \
    /* Daemons, lock servers, networks and files */                                                          \
    X(ARBITER_CONFIG_INVALID, "arbiter-config-invalid")                                                      \
    X(DAEMON_NOT_RUNNING, "daemon-not-running")                                                              \
    X(GUARD_CONFIG_INVALID, "guard-config-invalid")                                                          \
    X(COROSYNC_CONFIG_INVALID, "corosync-config-invalid")                                                    \
    X(HOST_UNKNOWN, "host-unknown")                                                                          \
    X(PORT_BLOCKED, "port-blocked")                                                                          \
    X(LINK_DOWN, "link-down")                                                                                \
    X(LOCK_SERVER_OVERLOADED, "lock-server-overloaded")                                                      \
    X(NODES_NOT_CONNECTED, "nodes-not-connected")                                                            \
    X(LOCK_SERVER_UNREACHABLE, "lock-server-unreachable")                                                    \
    X(LOCK_PATH_DOWN, "lock-path-down")                                                                      \
    X(FENCING_DISABLED, "fencing-disabled")                                                                  \
    X(NO_WATCHDOG, "no-watchdog")                                                                            \
    X(PROTECTION_WAIVED, "protection-waived")                                                                \
    X(SHORT_MAX_HOLD, "short-max-hold")                                                                      \
    X(STARTED_BY_SYSTEMD, "started-by-systemd")                                                              \
    X(UNIT_PULLS_IN_UNGATED, "unit-pulls-in-ungated")                                                        \
    X(UNIT_LEAVES_PROCESSES, "unit-leaves-processes")                                                        \
    X(UNIT_ALSO_ENABLED, "unit-also-enabled")                                                                \
    X(UNIT_NOT_ENABLED, "unit-not-enabled")                                                                  \
    X(UNSUPPORTED_FEATURE, "unsupported-feature")                                                            \
    X(AGENT_MISSING, "agent-missing")                                                                        \
    X(PROGRAM_MISSING, "program-missing")                                                                    \
    X(FILES_OUTDATED, "files-outdated")                                                                      \
    X(FILE_MISSING, "file-missing")                                                                          \
    X(PROXY_CONFIG_REFUSED, "proxy-config-refused")                                                          \
    X(FILE_MODIFIED, "file-modified")                                                                        \
    X(FILE_DIFFERS, "file-differs")                                                                          \
    X(ALL_BACKENDS_DOWN, "all-backends-down")                                                                \
    X(BACKEND_DOWN, "backend-down")                                                                          \
    X(BACKEND_DRAINED, "backend-drained")                                                                    \
    X(CERTIFICATE_EXPIRED, "certificate-expired")                                                            \
    X(CERTIFICATE_EXPIRING, "certificate-expiring")                                                          \
    X(CHECK_CANNOT_RUN, "check-cannot-run")                                                                  \
    X(HOOK_CANNOT_RUN, "hook-cannot-run")                                                                    \
    X(COMMAND_FOLLOWS_VIP, "command-follows-vip")                                                            \
    X(ALERT_CANNOT_RUN, "alert-cannot-run")                                                                  \
    X(MULTICAST_DISABLED, "multicast-disabled")                                                              \
    X(LARGE_PACKETS_LOST, "large-packets-lost")                                                              \
    X(MTU_MISMATCH, "mtu-mismatch")                                                                          \
    X(CLOCK_SKEW, "clock-skew")                                                                              \
    X(CLOCK_UNSYNCHRONIZED, "clock-unsynchronized")                                                          \
    X(NODE_PAUSES, "node-pauses")                                                                            \
    X(LOCK_SERVERS_SLOW, "lock-servers-slow")                                                                \
    X(OBSERVATION_FAILED, "observation-failed")                                                              \
    /* Problems that holdfastd reports about itself */                                                       \
    X(NODE_PROBLEM, "node-problem")                                                                          \
    X(DISK_ERROR, "disk-error")                                                                              \
    X(GUARD_NOT_CONFIGURED, "guard-not-configured")                                                          \
    X(TOO_FEW_DAEMONS, "too-few-daemons")                                                                    \
    X(LOCK_SERVERS_NOT_READY, "lock-servers-not-ready")                                                      \
    X(CONFIGURATION_NOT_COPIED, "configuration-not-copied")                                                  \
    X(CHANGES_DISCARDED, "changes-discarded")                                                                \
    X(FENCE_TEST_FAILED, "fence-test-failed")                                                                \
    X(FENCING_FAILED, "fencing-failed")                                                                      \
    /* Resources */                                                                                          \
    X(PREPARE_FAILED, "prepare-failed")                                                                      \
    X(ANNOUNCE_FAILED, "announce-failed")                                                                    \
    X(STEP_RUNNING, "step-running")                                                                          \
    X(BGP_NO_SESSION, "bgp-no-session")                                                                      \
    X(BGP_NOT_EXPORTED, "bgp-not-exported")                                                                  \
    X(BGP_WRONG_MED, "bgp-wrong-med")                                                                        \
    X(DATABASE_NOT_SERVING, "database-not-serving")                                                          \
    X(DATABASE_COMMITS_WAITING, "database-commits-waiting")                                                  \
    X(DATABASE_NOT_PROMOTABLE, "database-not-promotable")                                                    \
    X(DATABASE_SECOND_PRIMARY, "database-second-primary")                                                    \
    X(DATABASE_NOT_REPLICATING, "database-not-replicating")                                                  \
    X(DATABASE_NOT_VERIFIED, "database-not-verified")                                                        \
    X(DATABASE_REPLAY_PAUSED, "database-replay-paused")                                                      \
    X(DATABASE_LAG, "database-lag")                                                                          \
    X(DATABASE_SLOT_RETAINS_WAL, "database-slot-retains-wal")                                                \
    X(DATABASE_ARCHIVE_FAILING, "database-archive-failing")                                                  \
    X(DATABASE_CONFIG_ERROR, "database-config-error")                                                        \
    X(DATABASE_UNSAFE_SETTING, "database-unsafe-setting")                                                    \
    X(DATABASE_NO_CONNECTION, "database-no-connection")                                                      \
    X(DATABASE_DISK_FULL, "database-disk-full")                                                              \
    X(DATABASE_OLD_DATA, "database-old-data")                                                                \
    X(DATABASE_SETTINGS_DIFFER, "database-settings-differ")                                                  \
    X(DATABASE_RESTART_PENDING, "database-restart-pending")                                                  \
    X(TRACKED_ITEM_DOWN, "tracked-item-down")                                                                \
    X(VIP_FAULT, "vip-fault")                                                                                \
    X(VIP_CONTESTED, "vip-contested")                                                                        \
    X(VIP_ANYCAST, "vip-anycast")                                                                            \
    X(VIP_NOT_SERVED, "vip-not-served")                                                                      \
    X(RESOURCE_STOPPED, "resource-stopped")                                                                  \
    X(RESOURCE_WAITING, "resource-waiting")                                                                  \
    X(RESOURCE_BLOCKED, "resource-blocked")                                                                  \
    X(RESOURCE_DUPLICATED, "resource-duplicated")                                                            \
    X(INSTANCE_STOPPED, "instance-stopped")                                                                  \
    X(VIP_WITHOUT_SERVICE, "vip-without-service")                                                            \
    X(RESOURCE_BARRED, "resource-barred")                                                                    \
    X(GATE_UNAVAILABLE, "gate-unavailable")                                                                  \
    X(NOT_GATED, "not-gated")                                                                                \
    X(TABLE_NOT_RECEIVED, "table-not-received")                                                              \
    X(RESOURCE_FLAPPING, "resource-flapping")                                                                \
    X(RESOURCE_UNMANAGED, "resource-unmanaged")                                                              \
    X(RESOURCE_DISABLED, "resource-disabled")                                                                \
    X(RESOURCE_STARTING, "resource-starting")                                                                \
    X(NOT_ON_PREFERRED_NODE, "not-on-preferred-node")                                                        \
    X(OPERATION_FAILED, "operation-failed")                                                                  \
    /* Redundancy */                                                                                         \
    X(SINGLE_NODE, "single-node")                                                                            \
    X(NO_ARBITER, "no-arbiter")                                                                              \
    X(NO_SPARE_VOTE, "no-spare-vote")                                                                        \
    X(NO_SPARE_NODE, "no-spare-node")                                                                        \
    X(NO_FAILOVER, "no-failover")                                                                            \
    X(ALERT_UNDELIVERED, "alert-undelivered")                                                                \
    X(MIXED_VERSIONS, "mixed-versions")

enum finding_code {
    FINDING_NONE,
#define X(symbol, name) FINDING_##symbol,
    FINDING_CODES(X)
#undef X
        FINDING_CODE_END
};

enum finding_severity {
    SEVERITY_INFO,     /* does not affect the verdict */
    SEVERITY_DEGRADED, /* one more failure would stop the service, or something needs attention */
    SEVERITY_DOWN,     /* something that is meant to serve does not */
};

/* The values are the exit codes of a Nagios plugin. */
enum verdict { VERDICT_HEALTHY, VERDICT_DEGRADED, VERDICT_DOWN };

/* The last resort of a node without quorum. */
#define REMEDY_SERVE_ALONE                                                                                   \
    "if the missing machines are destroyed, run 'holdfast cluster serve-alone' (split-brain if they still "  \
    "run)"

/* For a node that may be off.  It joins by itself. */

/* A restart would wait for the stop of a hung corosync to time out. */
#define REMEDY_HUNG_COROSYNC "systemctl kill -s KILL corosync; holdfast cluster start"

struct finding {
    enum finding_code code;
    enum finding_severity severity;
    char *subject;           /* a resource, node, daemon, lock server or file; "" for the cluster */
    char *node;              /* where the problem is, or NULL */
    char *nodes;             /* if node is NULL: the nodes that have the problem, with commas, or NULL */
    char *message;           /* one line that can stand alone, without a full stop */
    char *remedy;            /* a command or a short instruction, or NULL */
    enum finding_code cause; /* another finding in the list that explains this one, or FINDING_NONE */
    size_t effect_length;    /* if not 0, the rest of the message only repeats that cause */
    size_t brief_length;     /* if not 0, this much of the message can stand for the whole in a summary */
    bool fails_check;        /* a risk of the design, which `holdfast check' rejects even at SEVERITY_INFO */
};

struct findings {
    struct finding *item;
    size_t count, capacity;
};

const char *finding_code_name(enum finding_code code);
const char *finding_severity_name(enum finding_severity severity);
const char *verdict_name(enum verdict verdict);

/* Appends a finding, with secrets masked in its message. The result is valid until the list changes. */
struct finding *findings_add(struct findings *list, enum finding_code code, enum finding_severity severity,
                             const char *subject, const char *node, const char *format, ...) HF_PRINTF(6, 7);
/* Extends the message. */
void finding_append(struct finding *finding, const char *format, ...) HF_PRINTF(2, 3);
void finding_set_remedy(struct finding *finding, const char *format, ...) HF_PRINTF(2, 3);
/* Returns the first finding with this code, or NULL. A NULL subject or node matches any. */
struct finding *findings_find(const struct findings *list, enum finding_code code, const char *subject,
                              const char *node);
/* Returns the problem at the end of the finding's chain of causes, which may be the finding itself. */
const struct finding *findings_root(const struct findings *list, const struct finding *finding);
/* Returns the remedy to show with a finding of a sorted list, or NULL.  A problem and its effects get one
 * between them: that of the root cause, unless an outage need not wait for a node to return. */
const char *findings_hint(const struct findings *list, const struct finding *finding);
/* Whether an earlier finding is known to have ended.  Nothing is known without quorum, or about a node that
 * was lost since. */
bool findings_resolve(const struct findings *list, const struct finding *earlier);
/* Whether two findings have the same identity. */
bool finding_is_same(const struct finding *a, const struct finding *b);
/* Sorts the list by severity, with causes first. Of several findings with one identity, it keeps the most
 * severe, or else the one that was added first. */
void findings_sort(struct findings *list);
enum verdict findings_verdict(const struct findings *list);
void findings_clear(struct findings *list);

#endif
