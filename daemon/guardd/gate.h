/* gate.h - the gate: what keeps a VIP silent except while this node owns its lock.
 *
 * A map in the kernel gives each VIP an absolute deadline; programs on both ways of its
 * interfaces (gate.bpf.c, by packet.h's rules) drop everything to and from a VIP whose deadline has passed.
 * Map and programs stay when the guard dies: a guard that is stopped, killed or starved changes nothing about
 * when the gate shuts, and the next one takes them over by gate_open() without a gap.
 *
 * Where the kernel or the permissions do not allow this, the gate says why and is GATE_USER_SPACE: it then
 * protects nothing, and gate_arm() and all others do nothing and succeed, except gate_attach().
 *
 * One process at a time may use a directory of pins.  The functions for interfaces may be called from two
 * threads. */
#ifndef GUARDD_GATE_H
#define GUARDD_GATE_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/guard/gate_map.h"
#include "lib/error.h"


struct gate;

enum gate_mode { GATE_KERNEL, GATE_USER_SPACE };
enum { GATE_NAME_MAX = 15 /* bytes of a BPF program's name */ };

/* Loads the programs and takes over the map pinned in the directory pins (NULL: GATE_PINS), or makes both.
 * Mounts /sys/fs/bpf where the directory is below it and nothing is mounted.  Never NULL. */
struct gate *gate_open(const char *pins);
/* Leaves map and programs at work; NULL is fine. */
void gate_close(struct gate *gate);

/* Whether it is in the kernel.  It stays as gate_open() found it. */
enum gate_mode gate_mode(const struct gate *gate);
/* Why it is GATE_USER_SPACE, and what to do; "" if it is not. Borrowed. */
const char *gate_reason(const struct gate *gate);
/* Whether it is GATE_USER_SPACE for want of memory or descriptors, so that gate_open() may succeed later. */
bool gate_lacks_resources(const struct gate *gate);
/* Whether a temporary shortage keeps this process from the gate of an earlier guard, which would stay closed. */
bool gate_is_out_of_reach(const struct gate *gate);

/* By what its programs are on interfaces: "tcx" where the kernel has it (6.6), else "clsact"; "" if it is
 * GATE_USER_SPACE. */
const char *gate_hook(const struct gate *gate);
/* For tests: as on a kernel without tcx. */
void gate_avoid_tcx(struct gate *gate);

/* For gate_namespace.c: the directory of pins, and the descriptor of a map of gate.bpf.c.  Both are borrowed.
 */
const char *gate_pins(const struct gate *gate);
int gate_map_fd(const struct gate *gate, const char *name);

/* Ties a TCP port to the VIP's gate.  NULL releases the port.  This needs GATE_HOOK_SOCKET to take effect. */
struct hf_error *gate_set_port(struct gate *gate, uint16_t port,
                               const struct gate_address *vip) HF_MUST_CHECK;

/* Tells the programs in which zone the link-local addresses of an interface are.  The functions below take
 * the keys of addresses (gate_map.h). */
void gate_set_zone(struct gate *gate, int ifindex, uint32_t zone);

/* From now on the address is a VIP, and shut unless it was one before: then its deadline holds. */
struct hf_error *gate_arm(struct gate *gate, const struct gate_address *vip, uint32_t flags) HF_MUST_CHECK;
/* The address is a VIP no longer: open.  The map is removed with its last VIP. */
struct hf_error *gate_disarm(struct gate *gate, const struct gate_address *vip) HF_MUST_CHECK;
/* It may be open until deadline (CLOCK_BOOTTIME, ns), also if that has passed.  HF_FAILED if it is not armed.
 * flags are those of gate_arm(): to read them back would double the cost of a renewal. */
struct hf_error *gate_open_until(struct gate *gate, const struct gate_address *vip, uint32_t flags,
                                 int64_t deadline) HF_MUST_CHECK;
/* The same for one that is armed and open, with a later deadline.  The kernel gets all renewals in one call,
 * at gate_flush() or before whatever else is written. */
struct hf_error *gate_renew(struct gate *gate, const struct gate_address *vip, uint32_t flags,
                            int64_t deadline) HF_MUST_CHECK;
void gate_flush(struct gate *gate);
/* Shut now, and read back to be sure. */
struct hf_error *gate_shut(struct gate *gate, const struct gate_address *vip) HF_MUST_CHECK;
/* The kernel's entry; false if the address is no VIP. */
bool gate_look(const struct gate *gate, const struct gate_address *vip, struct gate_entry *entry);
/* The VIPs of the kernel's map, the caller's to free; also those that an earlier guard armed. */
size_t gate_list(const struct gate *gate, struct gate_address **vips);

/* From now on, packets are forwarded to and from the interface only while the gate of forwarding->vip is open. */
struct hf_error *gate_forwarding_set(struct gate *gate, int ifindex,
                                     const struct gate_forwarding *forwarding) HF_MUST_CHECK;
/* Returns false if the interface's forwarding is not gated. */
bool gate_forwarding_look(const struct gate *gate, int ifindex, struct gate_forwarding *forwarding);
void gate_forwarding_remove(struct gate *gate, int ifindex);
/* Returns one of the interfaces whose forwarding is gated, or 0. */
int gate_forwarding_first(const struct gate *gate);

/* Puts the programs on an interface, in front of all other filters; replaces those of an earlier guard.
 * link_type: ARPHRD_..., which decides whether frames begin with an Ethernet header.  HF_FAILED says what
 * is in the way. */
struct hf_error *gate_attach(struct gate *gate, int ifindex, unsigned link_type) HF_MUST_CHECK;
/* Whether the gate is on it, both ways, in front of all others.  If somebody came before it, his name is in
 * before; "" otherwise. */
bool gate_attached(const struct gate *gate, int ifindex, char before[GATE_NAME_MAX + 1]);
/* Whether its place can be taken without an event by rtnetlink, as with tcx. */
bool gate_needs_polling(const struct gate *gate);
/* Then: the programs that come first on an interface, out and in; 0 for none.  Waits for rtnl; for any
 * thread. */
void gate_poll(int ifindex, uint32_t first[2]);
/* Whether both are this gate's. */
bool gate_owns(const struct gate *gate, const uint32_t programs[2]);
/* Takes the programs away, also those of an earlier guard; and the clsact qdisc, if the gate put it there and
 * nobody else uses it.  An interface that is gone is fine. */
struct hf_error *gate_detach(struct gate *gate, int ifindex) HF_MUST_CHECK;
/* Call when an interface is gone. */
void gate_forget(struct gate *gate, int ifindex);

/* Whether the programs can read the frames of this ARPHRD_... type. */
bool gate_supports(unsigned link_type);
/* Like gate_attach(), but only for the VIPs with GATE_EVERYWHERE, and only if the programs are not first
 * already.  This and gate_uncover() leave alone an interface that gate_attach() was called for. */
struct hf_error *gate_cover(struct gate *gate, int ifindex, unsigned link_type) HF_MUST_CHECK;
void gate_uncover(struct gate *gate, int ifindex);
/* While this is on, gate_detach() leaves an interface as gate_cover() would. */
void gate_keep_covering(struct gate *gate, bool on);
/* Calls gate_detach() for every interface of this network namespace. */
struct hf_error *gate_detach_all(struct gate *gate) HF_MUST_CHECK;

#endif
