/* machine.h - this machine's name, addresses and services, and its prerequisites for a cluster. */
#ifndef SETUP_MACHINE_H
#define SETUP_MACHINE_H

#include "proto/lock/frame.h"
#include "proto/conf/corosync_conf.h"
#include "proto/conf/guard_conf.h"
#include "setup/plan.h"

#define GUARD_CONF HF_SYSCONFDIR "/holdfast/guard.conf"
#define ARRANGED_KEY HF_STATEDIR "/lock-servers.key"
#define ARBITER_KEY HF_SYSCONFDIR "/holdfast/arbiter.key" /* on nodes */

/* Returns HF_REFUSED if the host name is not a valid node name. */
struct hf_error *machine_name(char name[FRAME_NAME_MAX + 1]) HF_MUST_CHECK;
/* Collects one address from each interface that may reach other machines. */
void machine_addresses(struct plan_addresses *addresses);
/* Whether the host is another machine in one of this machine's networks. */
bool machine_has_neighbour(const char *host);
/* Whether the name or IPv4 address is one of this machine's. */
bool machine_is_host(const char *host);
/* Runs a program from the standard directories. The arguments end with NULL. */
struct hf_error *machine_run(const char *program, ...) __attribute__((sentinel)) HF_MUST_CHECK;
/* Whether systemd runs this machine. */
bool machine_has_systemd(void);
/* A node needs root, systemd, corosync and no other cluster manager.  An arbiter needs root under systemd.
 * HF_REFUSED says what is missing. */
struct hf_error *machine_check(bool is_node) HF_MUST_CHECK;
/* Returns the text of corosync.conf, or NULL if it is missing or is Debian's sample. The caller frees the
 * result. */
char *machine_conf(void);
/* Like machine_conf(), but returns HF_REFUSED if machine_check() fails or the machine is not in a cluster. */
struct hf_error *machine_node_conf(char **conf) HF_MUST_CHECK;
/* Reads guard.conf. Call guard_config_free() afterwards, even on error. */
struct hf_error *machine_guard(struct guard_config *guard) HF_MUST_CHECK;
/* Creates the users and directories, then enables and starts the units. afresh restarts corosync for a new
 * configuration. */
struct hf_error *machine_start_node(bool afresh) HF_MUST_CHECK;
/* Creates the users and directories that the units need. */
struct hf_error *machine_make_users(void) HF_MUST_CHECK;
/* Stops and disables holdfastd, and waits while its resources move to other nodes. */
struct hf_error *machine_end_daemon(void) HF_MUST_CHECK;
/* Stops holdfastd, the guard and corosync until machine_start_node() or the next boot. */
struct hf_error *machine_pause_node(void) HF_MUST_CHECK;
/* Whether this machine is a lock server for clusters without being a node of any. */
bool machine_is_arbiter(void);
bool machine_unit_is_enabled(const char *unit);
bool machine_unit_has_failed(const char *unit);
/* Whether holdfastd is started at a boot. */
bool machine_serves_at_boot(void);
/* Stops and disables the node's units, optionally including corosync. */
void machine_stop_node(bool corosync);
/* Waits until holdfastd is in sync with this many members. HF_TIMED_OUT says what is missing. */
struct hf_error *machine_wait(int members) HF_MUST_CHECK;
/* Returns the node in conf that has one of these addresses, or NULL. conf may use host names. The caller
 * frees the result. */
char *machine_find(const char *conf, const struct plan_addresses *addresses, const char *seen);
/* Whether that node is a member. */
bool machine_hears(const char *node);
/* Whether corosync can reach the node with this id, even if holdfastd does not run there. */
bool machine_hears_id(const char *id);

#endif
