/* judge.h - what is not ready in a cluster, from what its machines say of themselves.
 *
 * Pure.  A machine's facts are lines of a word and fields with tabs between them, which facts.c gathers; a
 * word that is not known here is passed over, and one that is missing says nothing: nodes of several releases
 * may be asked.
 *
 *     version VERSION                  of Holdfast
 *     corosync VERSION
 *     package-manager NAME             empty if it is not known; version 0.2.0 does not say, and has apt
 *     clock MS                         when it was asked; all nodes are asked in the same moment
 *     timekeeper yes|no                whether something keeps the clock right
 *     guard absent|FAULT|servers N|quorum
 *     watchdog yes|no                  whether the guard has one
 *     watchdog-device yes|no           whether the machine has one
 *     corosync.conf FAULT [COMMAND]
 *     unknown-host WHERE HOST
 *     firewall WHAT COMMAND            it drops that, and the command lets it in
 *     link NUMBER INTERFACE MTU yes|no of corosync; whether it can do multicast
 *     unit UNIT RESOURCE CLASS         systemd starts at boot what that resource is; "": what it may become
 *     rival UNIT                       systemd starts at boot what manages the same as the cluster
 *     haproxy FILE FAULT
 *     hook VIP FAULT                   one of its hooks cannot run here
 *     lock-server ADDRESS REASON       it does not answer the guard here, or grants nothing
 *     lock-path SERVER ADDRESS REASON  a reachable lock server is unreachable at this one of its addresses
 *     file PATH DIGEST MTIME RESOURCE  what is the same on all nodes where that resource may run; DIGEST "-":
 * it is not there unread WHAT                      what could not be found out, and why */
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
    const xmlDoc *cib; /* NULL: no daemon here that could be asked */
    bool all_heard;    /* all nodes of the configuration are members now */
};

struct check_finding {
    const char *id;
    bool serious;        /* false: worth knowing, and no reason to say that the cluster is not ready */
    char *nodes;         /* where, with commas; "" for the cluster as a whole */
    char *text, *remedy; /* remedy: a command, typed on each of these nodes (any, if there are none); NULL:
                            text says it */
};

struct check_findings {
    struct check_finding *list; /* the most harmful first */
    size_t count, capacity;
};

struct check_findings check_judge(const struct check_input *input);
void check_findings_clear(struct check_findings *findings);
bool check_is_ready(const struct check_findings *findings);

#endif
