/* vip_parameters.c - see vip_parameters.h. */
#include "daemon/guard/vip_parameters.h"

#include <string.h>

#include "daemon/guard/vip.h"

/* These macros fail to compile if the member's type differs from what the parser writes. */
#define MEMBER(member) (((struct vip_config *)NULL)->member)
/* clang-format off */
#define BYTE_AT(member) _Generic(MEMBER(member), uint8_t: offsetof(struct vip_config, member))
#define WORD_AT(member) _Generic(MEMBER(member), uint32_t: offsetof(struct vip_config, member))
/* clang-format on */

#define NUMBER(member, from, to)                                                                             \
    .syntax = VIP_SYNTAX_NUMBER, .offset = BYTE_AT(member), .least = (from), .most = (to)
#define TIME(member) .syntax = VIP_SYNTAX_TIME, .offset = WORD_AT(member)
#define FLAG(bit) .syntax = VIP_SYNTAX_FLAG, .flag = (bit)

const struct vip_parameter vip_parameters[] = {
    {
        .name = "ip",
        .syntax = VIP_SYNTAX_ADDRESSES,
        .identifies = true,
        .hosts = true,
        .example = "192.0.2.10/24 2001:db8::10/64",
        .wrong = "192.0.2.300",
        .summary = "Addresses",
        .description = "IPv4 and IPv6 addresses, separated by spaces, each with /NETMASK or without. They "
                       "move together. Only a VIP with hooks or routes may have no address; it needs nic "
                       "and vrid instead.",
    },
    {
        .name = "cidr_netmask",
        .syntax = VIP_SYNTAX_NETMASK,
        .example = "24",
        .wrong = "255.0.255.0",
        .summary = "Netmask",
        .description = "Netmask of the addresses that have none of their own, as a number of bits (or "
                       "255.255.255.0). By default that of the network of the interface; all bits if the "
                       "addresses are in none.",
    },
    {
        .name = "nic",
        .syntax = VIP_SYNTAX_INTERFACE,
        .offset = offsetof(struct vip_config, interface),
        .example = "eth1",
        .wrong = "a/b",
        .summary = "Network interface",
        .description = "Network interface. By default the one that has an address in the first address' "
                       "network.",
    },
    {
        .name = "advert_nic",
        .syntax = VIP_SYNTAX_INTERFACE,
        .offset = offsetof(struct vip_config, advert_interface),
        .example = "eth0",
        .wrong = "a/b",
        .summary = "Network interface for adverts, if it is not nic",
        .description = "Network interface on which adverts are sent and received, if it is not nic. The VIP "
                       "needs both interfaces. Use it where nic is lo or has no address of its own.",
    },
    {
        .name = "vrid",
        NUMBER(vrid, 1, 255),
        .example = "51",
        .wrong = "0",
        .summary = "Virtual router id, 1 to 255",
        .description = "Virtual router id, 1 to 255. By default one is chosen from the names of cluster "
                       "and resource, the same on all nodes, and another if somebody in the network uses "
                       "it. A given one that is taken is said in status and log.",
    },
    {
        .name = "version",
        NUMBER(version, 2, 3),
        .by_default = "3",
        .example = "2",
        .wrong = "4",
        .summary = "Version of VRRP, 2 or 3",
        .description = "Version of VRRP: 3 (RFC 9568) for IPv4 and IPv6 and intervals down to 10 ms; 2 "
                       "(RFC 3768) for old routers, IPv4 only.",
    },
    {
        .name = "advert_int",
        .syntax = VIP_SYNTAX_INTERVAL,
        .by_default = "0.1",
        .example = "0.05",
        .wrong = "0.005",
        .summary = "Time between adverts, in seconds",
        .description = "Time between adverts, in seconds: 0.01 to 40.95 for version 3 (0.1 by default), "
                       "whole seconds for version 2 (1 by default).",
    },
    {
        .name = "priority",
        NUMBER(priority, 0, 254),
        .by_default = "100",
        .example = "150",
        .wrong = "255",
        .summary = "VRRP priority until the cluster has said one",
        .description = "VRRP priority, 1 to 254, until the cluster has said which one its scores make. 0: "
                       "do not become MASTER without being promoted.",
    },
    {
        .name = "preempt",
        FLAG(VIP_PREEMPT),
        .by_default = "true",
        .example = "false",
        .wrong = "maybe",
        .summary = "With lock=none: take over from a lower priority",
        .description = "With lock=none: take over from a master of lower priority. With a lock the "
                       "cluster's scores and its resource-stickiness decide that, by a planned move.",
    },
    {
        .name = "preempt_delay",
        TIME(preempt_delay_ms),
        .by_default = "0",
        .example = "30",
        .wrong = "-1",
        .summary = "Time before a preferred node takes the VIP back, in seconds",
        .description = "How long a preferred node must have been free of faults before it takes the VIP from "
                       "a working owner, in seconds. A takeover from an owner that is dead or has a fault is "
                       "not delayed, and neither is resource move. In a sync group the longest delay counts.",
    },
    {
        .name = "lock",
        .syntax = VIP_SYNTAX_LOCK,
        .restarts = true,
        .by_default = "auto",
        .example = "none",
        .wrong = "maybe",
        .summary = "auto, or none for plain VRRP",
        .description = "auto: a lock (or, without lock servers, quorum) is needed to be MASTER. none: "
                       "plain VRRP, for a foreign router as peer, such as keepalived; two nodes may then "
                       "have the address while the network is cut.",
    },
    {
        .name = "sync_group",
        .syntax = VIP_SYNTAX_GROUP,
        .restarts = true,
        .example = "gateway",
        .wrong = "two words",
        .summary = "Sync group",
        .description = "Name of a sync group: all VIPs with the same one have one lock and move together.",
    },
    {
        .name = "unicast_peer",
        .syntax = VIP_SYNTAX_PEERS,
        .hosts = true,
        .example = "192.0.2.1 192.0.2.2",
        .wrong = "192.0.2.0/24",
        .summary = "Unicast peers",
        .description = "Addresses of all nodes (of the other ones, where they differ), separated by "
                       "spaces, to send adverts to instead of to the multicast group.",
    },
    {
        .name = "unicast_src_ip",
        .syntax = VIP_SYNTAX_SOURCES,
        .hosts = true,
        .example = "192.0.2.1",
        .wrong = "192.0.2",
        .summary = "Own address in adverts",
        .description = "This node's address in adverts, one for each family, if the interface has it. By "
                       "default one of the interface's.",
    },
    {
        .name = "min_ttl",
        NUMBER(min_ttl, 1, 255),
        .by_default = "255",
        .example = "64",
        .wrong = "0",
        .summary = "Lowest TTL of an advert that is heeded",
        .description = "Lowest TTL (or hop limit) of an advert that is heeded; lower than 255 only for "
                       "unicast peers behind a router, and for keepalived with IPv6 unicast, which sends "
                       "64.",
    },
    {
        .name = "auth_pass",
        .syntax = VIP_SYNTAX_PASSWORD,
        .needs = "version=2",
        .example = "secret",
        .wrong = "123456789",
        .summary = "Version 2: password",
        .description = "Version 2: password, at most eight characters, sent in the clear.",
    },
    {
        .name = "checksum",
        .syntax = VIP_SYNTAX_CHECKSUM,
        .by_default = "pseudo",
        .example = "plain",
        .wrong = "good",
        .summary = "Version 3, IPv4: pseudo or plain",
        .description = "Version 3 over IPv4: pseudo sends the checksum of RFC 5798, as keepalived does, "
                       "which refuses the other; plain that of RFC 9568. Both are understood.",
    },
    {
        .name = "use_vmac",
        FLAG(VIP_VMAC),
        .needs = "vrid=51",
        .by_default = "false",
        .example = "true",
        .wrong = "vrrp51",
        .summary = "Use the virtual router's MAC address",
        .description = "Put the addresses on a macvlan interface with the virtual router's MAC address. "
                       "Needs vrid.",
    },
    {
        .name = "local_clients",
        FLAG(VIP_CLIENTS),
        .by_default = "true",
        .example = "false",
        .wrong = "2",
        .summary = "Let programs of a backup node reach the address",
        .description = "Let programs of a node that does not have the address speak with it where it "
                       "lives.",
    },
    {
        .name = "garp_master_repeat",
        NUMBER(announce_count, 1, 255),
        .by_default = "5",
        .example = "3",
        .wrong = "0",
        .summary = "Announcements of each burst",
        .description = "Gratuitous ARPs (or unsolicited neighbour advertisements) of each burst. A new "
                       "master sends one, and so does a master that heard another router with its VRID.",
    },
    {
        .name = "garp_interval",
        TIME(announce_spacing_ms),
        .by_default = "0",
        .example = "50ms",
        .wrong = "50us",
        .summary = "Time between those of one burst, in seconds",
    },
    {
        .name = "garp_master_delay",
        TIME(announce_again_ms),
        .by_default = "5",
        .example = "10",
        .wrong = "soon",
        .summary = "Time until the second burst, in seconds; 0 for none",
    },
    {
        .name = "garp_master_refresh",
        TIME(refresh_ms),
        .by_default = "60",
        .example = "5min",
        .wrong = "1h",
        .summary = "Time between later announcements, in seconds; 0 for none",
    },
    {
        .name = "garp_master_refresh_repeat",
        NUMBER(refresh_count, 0, 255),
        .by_default = "1",
        .example = "2",
        .wrong = "256",
        .summary = "Announcements of each later one",
    },
    {
        .name = "track_interface",
        .syntax = VIP_SYNTAX_TRACKED_INTERFACES,
        .example = "eth1 eth2:-50",
        .wrong = "eth1:999",
        .summary = "Interfaces to track",
        .description = "Interfaces, separated by spaces, each with :WEIGHT or without. Without one (or "
                       "with 0) this node offers the address to others while the interface is down, and "
                       "keeps it if nobody is better off; with lock=none it gives it up. A weight above 0 "
                       "is added to the priority while it is up, one below 0 while it is down. The sum of "
                       "the weights is added to the node's promotion score, too: if another node's is "
                       "better by more than what makes the VIP stay (resource-stickiness), the cluster "
                       "moves it.",
    },
    {
        .name = "track_script",
        .syntax = VIP_SYNTAX_TRACKED_SCRIPTS,
        .example = "weight=20 /usr/local/bin/check",
        .wrong = "weight=20",
        .summary = "Commands to track",
        .description = "Commands, files and processes, separated by semicolons. A command is [weight=N] "
                       "[fall=N] [rise=N] [timeout=SECONDS] COMMAND. It is up if it exits with 0 within its "
                       "timeout (5 s). It goes down after fall (1) failures in a row, and up after rise (1) "
                       "successes. The monitor action runs it, through the shell if it has quotes or pipes. "
                       "With interval=SECONDS or user=USER[:GROUP] it runs on its own schedule and without a "
                       "shell. file=PATH is up while the number in the file is not 0; with times=N, N times "
                       "the number is a weight. process=NAME is up while such a process exists. A ! "
                       "reverses these three. Weights are those of track_interface. See vip.md for all "
                       "options.",
    },
    {
        .name = "track_attribute",
        .syntax = VIP_SYNTAX_TRACKED_ATTRIBUTES,
        .example = "uplink:-150",
        .wrong = "uplink:much",
        .summary = "Node attributes to track",
        .description = "Node attributes, separated by spaces, each with :WEIGHT or without, that the "
                       "monitor action looks at; it runs at once when one changes. One is up if the node "
                       "has it and it is neither false nor 0 or less. Weights are those of "
                       "track_interface.",
    },
    {
        .name = "virtual_routes",
        .syntax = VIP_SYNTAX_ROUTES,
        .example = "default via 192.0.2.254 table 7",
        .wrong = "default",
        .summary = "Routes that follow the address",
        .description =
            "Routes that are there while the address is, separated by semicolons: "
            "[blackhole|unreachable|prohibit|throw|local] DESTINATION [via ADDRESS] [dev NIC] [src "
            "ADDRESS] [table N] [metric N] [onlink] [mtu N] [advmss N].",
    },
    {
        .name = "virtual_rules",
        .syntax = VIP_SYNTAX_RULES,
        .example = "from 192.0.2.10 table 7",
        .wrong = "from 192.0.2.10 table",
        .summary = "Routing rules that follow the address",
        .description = "Routing rules that are there while the address is, separated by semicolons: [not] "
                       "[inet6] [from ADDRESS/BITS] [to ADDRESS/BITS] [iif NIC] [oif NIC] [fwmark N[/MASK]] "
                       "[priority N] [suppress_prefixlength N], and one of table N, blackhole, unreachable "
                       "and prohibit.",
    },
    {
        .name = "notify_master",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "timeout=30 systemctl start dnsmasq",
        .wrong = "timeout=5",
        .summary = "Hook: this node has become MASTER",
        .description = "Command to run when this node has become MASTER: [user=USER[:GROUP]] "
                       "[timeout=SECONDS] COMMAND. The shell runs it, by default as root and for at most "
                       "60 s. The hooks of a transition wait until those of the previous transition have "
                       "ended.",
    },
    {
        .name = "notify_backup",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "systemctl stop dnsmasq",
        .wrong = "timeout=5",
        .summary = "Hook: this node has become BACKUP",
        .description = "Command to run when this node has become BACKUP, which includes the start of the "
                       "VIP. The syntax is that of notify_master.",
    },
    {
        .name = "notify_fault",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "user=nagios /usr/local/bin/page",
        .wrong = "timeout=5",
        .summary = "Hook: this node has a fault and is not MASTER",
        .description = "Command to run when this node is not MASTER, and the interface or a tracked item "
                       "without a weight has failed for this VIP or another one of its sync group. The "
                       "syntax is that of notify_master.",
    },
    {
        .name = "notify_stop",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/stopped",
        .wrong = "timeout=5",
        .summary = "Hook: the VIP has been stopped on this node",
        .description = "Command to run when the VIP has been stopped on this node. The syntax is that of "
                       "notify_master.",
    },
    {
        .name = "notify",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/transition",
        .wrong = "timeout=5",
        .summary = "Hook for every transition",
        .description = "Command to run at every transition, with the arguments INSTANCE NAME STATE "
                       "PRIORITY. STATE is MASTER, BACKUP, FAULT or STOP. NAME is the id of the resource, "
                       "and PRIORITY is the parameter priority plus the weights of tracked items. The "
                       "syntax is that of notify_master; name=NAME and priority=N before the command "
                       "replace the id and the parameter.",
    },
    {
        .name = "group_notify_master",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/gateway master",
        .wrong = "timeout=5",
        .summary = "As notify_master, but once for the sync group",
    },
    {
        .name = "group_notify_backup",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/gateway backup",
        .wrong = "timeout=5",
        .summary = "As notify_backup, but once for the sync group",
    },
    {
        .name = "group_notify_fault",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/gateway fault",
        .wrong = "timeout=5",
        .summary = "As notify_fault, but once for the sync group",
    },
    {
        .name = "group_notify_stop",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/gateway stop",
        .wrong = "timeout=5",
        .summary = "As notify_stop, but once for the sync group",
    },
    {
        .name = "group_notify",
        .syntax = VIP_SYNTAX_HOOK,
        .example = "/usr/local/bin/transition",
        .wrong = "timeout=5",
        .summary = "As notify, but once for the sync group",
        .description = "As notify, but once for the sync group, with the arguments GROUP NAME STATE 0. Set "
                       "the hooks of a group on one of its VIPs. If several VIPs have the same hook of the "
                       "group, the one whose id sorts first provides it.",
    },
};

const size_t vip_parameter_count = HF_ARRAY_LENGTH(vip_parameters);

const struct vip_parameter *vip_parameter_named(const char *name, size_t length)
{
    for (size_t i = 0; i < vip_parameter_count; i++)
        if (strlen(vip_parameters[i].name) == length && strncmp(vip_parameters[i].name, name, length) == 0)
            return &vip_parameters[i];
    return NULL;
}
