/* machine.h - this machine: its name and addresses, its services, and what is in the way of a cluster on it.
 */
#ifndef SETUP_MACHINE_H
#define SETUP_MACHINE_H

#include "arbiter/frame.h"
#include "daemon/guardd/config.h"
#include "setup/plan.h"

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define COROSYNC_KEY "/etc/corosync/authkey"
#define GUARD_CONF HF_SYSCONFDIR "/holdfast/guard.conf"
#define ARBITER_KEY HF_SYSCONFDIR "/holdfast/arbiter.key" /* on nodes */

/* HF_REFUSED if it is no name for a node. */
struct hf_error *machine_name(char name[FRAME_NAME_MAX + 1]) HF_MUST_CHECK;
/* One of each interface that others may be reached by. */
void machine_addresses(struct plan_addresses *addresses);
/* Runs a program that is in one of the usual folders; NULL is behind its last word. */
struct hf_error *machine_run(const char *program, ...) __attribute__((sentinel)) HF_MUST_CHECK;
/* Whether systemd runs this machine. */
bool machine_has_systemd(void);
/* A node needs root, systemd, corosync and no other cluster manager.  An arbiter needs root under systemd.
 * HF_REFUSED says what is missing. */
struct hf_error *machine_check(bool is_node) HF_MUST_CHECK;
/* Its corosync.conf if it is of a cluster, the caller's; NULL for none, and for Debian's sample. */
char *machine_conf(void);
/* The same for a command that changes a node: HF_REFUSED as machine_check() has it, and without a cluster. */
struct hf_error *machine_node_conf(char **conf) HF_MUST_CHECK;
/* Its guard.conf; guard_config_free() follows, also after an error. */
struct hf_error *machine_guard(struct guard_config *guard) HF_MUST_CHECK;
/* Makes users and folders; has the units started now and at each boot.  afresh: corosync has another
 * configuration. */
struct hf_error *machine_start_node(bool afresh) HF_MUST_CHECK;
/* Creates the users and directories that the units need. */
struct hf_error *machine_make_users(void) HF_MUST_CHECK;
/* Where the lock server of this machine has a cluster's key, the caller's. */
char *machine_served_key(const char *cluster);
/* Moves what runs here to other nodes, which takes as long as that takes, and ends holdfastd for good. */
struct hf_error *machine_end_daemon(void) HF_MUST_CHECK;
/* The same until machine_start_node() or the next boot, with corosync. */
struct hf_error *machine_pause_node(void) HF_MUST_CHECK;
/* Whether an interface has that address. */
bool machine_has(const char *address);
/* Whether holdfastd is started at a boot. */
bool machine_serves_at_boot(void);
/* The node's units end, and are not started at a boot; corosync, too, if that is said. */
void machine_stop_node(bool corosync);
/* Until holdfastd is in sync with so many members; HF_TIMED_OUT with what is missing. */
struct hf_error *machine_wait(int members) HF_MUST_CHECK;
/* The node of a corosync.conf that has one of these addresses, the caller's; NULL if there is none.  A file
 * may have names for addresses. */
char *machine_find(const char *conf, const struct plan_addresses *addresses, const char *seen);
/* Whether that node is a member. */
bool machine_hears(const char *node);
/* Whether corosync here hears the machine with that number, whatever runs on it. */
bool machine_hears_id(const char *id);

#endif
