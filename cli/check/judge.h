/* judge.h - finds readiness problems in a cluster from the facts that its machines report.
 *
 * This module is pure. facts.c gathers the facts as lines of a keyword and tab-separated fields. Unknown and
 * missing keywords are ignored, because nodes may run different versions.
 *
 *   version VERSION                   of Holdfast
 *   corosync VERSION
 *   package-manager NAME              empty if unknown; version 0.2.0 omits it and uses apt
 *   clock MS                          the time of the query, which goes to all nodes at once
 *   timekeeper yes|no                 whether the clock is kept synchronized
 *   guard absent|FAULT|servers N|quorum
 *   watchdog yes|no                   whether the guard has one
 *   watchdog-device yes|no            whether the machine has one
 *   corosync.conf FAULT [COMMAND]
 *   unknown-host WHERE HOST
 *   firewall WHAT COMMAND             the firewall drops WHAT, and COMMAND allows it
 *   link NUMBER INTERFACE MTU yes|no  a corosync link, and whether it supports multicast
 *   unit UNIT RESOURCE CLASS          systemd starts this service at boot; RESOURCE is "" if none exists yet
 *   rival UNIT                        systemd starts a conflicting cluster manager at boot
 *   haproxy FILE FAULT
 *   hook VIP FAULT                    one of the VIP's hooks cannot run here
 *   lock-server ADDRESS REASON        the server is unreachable from this guard, or grants no locks
 *   lock-path SERVER ADDRESS REASON   one address of a reachable lock server is unreachable
 *   file PATH DIGEST MTIME RESOURCE   must be equal wherever RESOURCE may run; DIGEST is "-" if missing
 *   unread WHAT                       what could not be determined, and why */
#ifndef HF_CLI_CHECK_JUDGE_H
#define HF_CLI_CHECK_JUDGE_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

struct check_machine {
    const char *name;
    const char *facts; /* NULL: it has not answered */
    bool away;         /* it is not in the cluster now, and cannot be asked */
};

struct check_input {
    const struct check_machine *machines;
    size_t count;
    const xmlDoc *cib; /* NULL if no local daemon could be queried */
    bool all_heard;    /* all nodes of the configuration are members now */
};

struct check_finding {
    const char *id;
    bool serious; /* false for a note that does not affect readiness */
    char *nodes;  /* comma-separated; "" for the whole cluster */
    /* remedy is a command to run on each of the nodes (on any node if there are none), or NULL. */
    char *text, *remedy;
};

struct check_findings {
    struct check_finding *list; /* the most harmful first */
    size_t count, capacity;
};

struct check_findings check_judge(const struct check_input *input);
void check_findings_clear(struct check_findings *findings);
bool check_is_ready(const struct check_findings *findings);

#endif
