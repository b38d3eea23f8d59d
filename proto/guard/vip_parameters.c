/* vip_parameters.c - see vip_parameters.h. */
#include "proto/guard/vip_parameters.h"

#include <string.h>

#include "proto/guard/vip.h"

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
        .description =
            "IPv4 and IPv6 addresses, separated by spaces, each with an optional /NETMASK. They move "
            "together. A VIP with hooks or routes may omit this parameter, but then needs nic and vrid.",
    },
    {
        .name = "cidr_netmask",
        .syntax = VIP_SYNTAX_NETMASK,
        .example = "24",
        .wrong = "255.0.255.0",
        .summary = "Netmask",
        .description = "Netmask for addresses that are given without one, such as 24 or 255.255.255.0. The "
                       "default is the netmask of the interface's network. An address outside the "
                       "interface's networks gets /32 or /128.",
    },
    {
        .name = "nic",
        .syntax = VIP_SYNTAX_INTERFACE,
        .offset = offsetof(struct vip_config, interface),
        .example = "eth1",
        .wrong = "a/b",
        .summary = "Network interface",
        .description = "Network interface. The default is the interface that is on the same network as the "
                       "first address, or lo if announce is not arp.",
    },
    {
        .name = "announce",
        .syntax = VIP_SYNTAX_ANNOUNCE,
        .restarts = true,
        .by_default = "arp",
        .example = "none",
        .wrong = "maybe",
        .summary = "How the network learns which node has the addresses",
        .description =
            "With arp, the owner sends gratuitous ARP or neighbour advertisements. With none, "
            "something else must route the addresses to the owner. With bgp, the owner's BIRD or FRR "
            "exports a route to each address. With anycast, every healthy node serves and exports them. "
            "Any value but arp makes a VIP without layer 2: it sends no probes or adverts, and is blocked "
            "on every interface of the other nodes. The values none and bgp need lock servers.",
    },
    {
        .name = "withdraw_delay",
        TIME(withdraw_ms),
        .needs = "announce=anycast",
        .by_default = "2",
        .example = "5",
        .wrong = "soon",
        .summary = "Anycast: time between the withdrawal and the end of the service, in seconds",
        .description =
            "With announce=anycast: how long a demoted node keeps serving after it has withdrawn its "
            "route, in seconds, at most 15. The routers must choose the other nodes in that time.",
    },
    {
        .name = "probe_port",
        .syntax = VIP_SYNTAX_PORT,
        .example = "62000",
        .wrong = "65536",
        .summary = "TCP port that answers only on the owner",
        .description = "TCP port for the health checks of a load balancer. The owner accepts connections to "
                       "it on all its addresses, and answers HTTP requests with the status 200. The kernel "
                       "refuses connections from the moment the lease ends. Each VIP needs its own port.",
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
        .description =
            "Virtual router id, 1 to 255. By default, all nodes derive the same id from the names of the "
            "cluster and the resource, and choose another if it is already in use on the network. If you set "
            "an id that is in use, the status and the log report the conflict.",
    },
    {
        .name = "version",
        NUMBER(version, 2, 3),
        .by_default = "3",
        .example = "2",
        .wrong = "4",
        .summary = "Version of VRRP, 2 or 3",
        .description = "VRRP version. Version 3 (RFC 9568) supports IPv4, IPv6 and intervals down to 10 ms. "
                       "Version 2 (RFC 3768) is for old routers, and supports only IPv4.",
    },
    {
        .name = "advert_int",
        .syntax = VIP_SYNTAX_INTERVAL,
        .by_default = "0.1",
        .example = "0.05",
        .wrong = "0.005",
        .summary = "Time between adverts, in seconds",
        .description =
            "Time between adverts, in seconds: 0.01 to 40.95 for version 3 (0.1 by default), "
            "whole seconds for version 2 (1 by default). With lock servers and without vrid, 0.1 means a "
            "quarter of the lease, from 0.1 to 1 s, because no failover then depends on adverts.",
    },
    {
        .name = "priority",
        NUMBER(priority, 0, 254),
        .by_default = "100",
        .example = "150",
        .wrong = "255",
        .summary = "Initial VRRP priority",
        .description = "VRRP priority, 1 to 254. It applies until the cluster has derived a priority from "
                       "its scores. With 0, the node does not become MASTER unless it is promoted.",
    },
    {
        .name = "preempt",
        FLAG(VIP_PREEMPT),
        .by_default = "true",
        .example = "false",
        .wrong = "maybe",
        .summary = "With lock=none: take over from a lower priority",
        .description =
            "With lock=none: whether to take over from a master that has a lower priority. With a lock, the "
            "cluster's scores and resource-stickiness decide about failback, which is a planned move.",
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
        .description = "With auto, a node needs a lock to be MASTER, or quorum if there are no lock servers. "
                       "With none, the VIP uses plain VRRP, so its peer can be a router outside the cluster, "
                       "such as keepalived. A network partition can then cause split-brain.",
    },
    {
        .name = "sync_group",
        .syntax = VIP_SYNTAX_GROUP,
        .restarts = true,
        .example = "gateway",
        .wrong = "two words",
        .summary = "Sync group",
        .description = "Name of a sync group. All VIPs in the group share one lock and move together.",
    },
    {
        .name = "unicast_peer",
        .syntax = VIP_SYNTAX_PEERS,
        .hosts = true,
        .example = "192.0.2.1 192.0.2.2",
        .wrong = "192.0.2.0/24",
        .summary = "Unicast peers",
        .description = "Addresses to send adverts to instead of the multicast group, separated by spaces. "
                       "List all nodes, or only the other nodes if each node has its own value.",
    },
    {
        .name = "unicast_src_ip",
        .syntax = VIP_SYNTAX_SOURCES,
        .hosts = true,
        .example = "192.0.2.1",
        .wrong = "192.0.2",
        .summary = "Source address of adverts",
        .description = "Source address of this node's adverts, one for each address family. It is used only "
                       "if the interface has that address. The default is one of the interface's addresses.",
    },
    {
        .name = "min_ttl",
        NUMBER(min_ttl, 1, 255),
        .by_default = "255",
        .example = "64",
        .wrong = "0",
        .summary = "Minimum TTL of received adverts",
        .description = "Adverts with a lower TTL or hop limit are ignored. Set this below 255 only for "
                       "unicast peers behind a router, or for keepalived with IPv6 unicast, which sends 64.",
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
        .description = "Checksum to send with version 3 over IPv4: pseudo (RFC 5798) or plain (RFC 9568). "
                       "keepalived sends pseudo and rejects plain. Holdfast accepts both.",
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
        .summary = "Let programs on a backup node reach the address",
        .description =
            "Whether programs on a backup node can connect to the address on the node that owns it.",
    },
    {
        .name = "forward",
        FLAG(VIP_FORWARD),
        .by_default = "false",
        .example = "true",
        .wrong = "eth1",
        .summary = "Forward packets on the interface only as the owner",
        .description = "Whether the VIP's interface belongs to a gateway. The guard enables IPv4 forwarding "
                       "on it while the VIP is started. The gate drops all IPv4 and IPv6 packets that would "
                       "be forwarded to or from it, unless this node is the owner.",
    },
    {
        .name = "reset_clients",
        .syntax = VIP_SYNTAX_AGENT_FLAG,
        .by_default = "true",
        .example = "false",
        .wrong = "2",
        .summary = "Reset the clients' TCP connections after a takeover",
        .description = "Whether a new owner resets the TCP connections that clients had to the previous "
                       "owner, so that idle clients reconnect immediately. Connections that IPVS "
                       "synchronizes are not affected.",
    },
    {
        .name = "garp_master_repeat",
        NUMBER(announce_count, 1, 255),
        .by_default = "5",
        .example = "3",
        .wrong = "0",
        .summary = "Number of announcements in a burst",
        .description = "Number of gratuitous ARPs or unsolicited neighbour advertisements in a burst. A node "
                       "sends a burst when it becomes MASTER. A master also sends one when it detects "
                       "another router with its VRID.",
    },
    {
        .name = "garp_interval",
        TIME(announce_spacing_ms),
        .by_default = "0",
        .example = "50ms",
        .wrong = "50ns",
        .summary = "Time between the announcements in a burst, in seconds",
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
        .wrong = "1w",
        .summary = "Time between periodic announcements, in seconds; 0 for none",
    },
    {
        .name = "garp_master_refresh_repeat",
        NUMBER(refresh_count, 0, 255),
        .by_default = "1",
        .example = "2",
        .wrong = "256",
        .summary = "Number of packets in each periodic announcement",
    },
    {
        .name = "track_interface",
        .syntax = VIP_SYNTAX_TRACKED_INTERFACES,
        .example = "eth1 eth2:-50",
        .wrong = "eth1:999",
        .summary = "Interfaces to track",
        .description =
            "Interfaces, separated by spaces, each with an optional :WEIGHT. While an interface with no "
            "weight or weight 0 is down, this node offers the address to the other nodes, and keeps it only "
            "if none is healthier. With lock=none, it always gives up the address. A positive weight is "
            "added to the priority while the interface is up, and a negative weight while it is down. The "
            "sum of the weights is also added to the node's promotion score. The cluster moves the VIP if "
            "another node's score is higher by more than resource-stickiness.",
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
                       "reverses these three. Weights are those of track_interface. TRACKING in "
                       "ocf_holdfast_VIP(7) has all options.",
    },
    {
        .name = "track_check",
        .syntax = VIP_SYNTAX_TRACKED_CHECKS,
        .example = "weight=-20 dns example.org every 1s timeout 1s",
        .wrong = "weight=20",
        .summary = "Protocol checks to track",
        .description = "Checks, separated by semicolons. Each is [weight=N] CHECK, where CHECK is a network "
                       "check of ocf_holdfast_IPVS(7), such as 'http /health', 'dns example.org', 'tcp port "
                       "25' or 'postgres'. By default, a check runs every second, and asks the protocol's "
                       "usual port on 127.0.0.1; 'every', 'port' and 'at' change that. Weights are those of "
                       "track_interface.",
    },
    {
        .name = "track_attribute",
        .syntax = VIP_SYNTAX_TRACKED_ATTRIBUTES,
        .example = "uplink:-150",
        .wrong = "uplink:much",
        .summary = "Node attributes to track",
        .description = "Node attributes, separated by spaces, each with an optional :WEIGHT. The monitor "
                       "action checks them, and runs immediately when one changes. An attribute is down if "
                       "it is missing, false, 0 or negative. Weights work as in track_interface.",
    },
    {
        .name = "virtual_routes",
        .syntax = VIP_SYNTAX_ROUTES,
        .example = "default via 192.0.2.254 table 7",
        .wrong = "default",
        .summary = "Routes that follow the address",
        .description = "Routes that exist only on the node that owns the address, separated by semicolons: "
                       "[blackhole|unreachable|prohibit|throw|local] DESTINATION [via ADDRESS] [dev NIC] "
                       "[src ADDRESS] [table N] [metric N] [onlink] [mtu N] [advmss N].",
    },
    {
        .name = "virtual_rules",
        .syntax = VIP_SYNTAX_RULES,
        .example = "from 192.0.2.10 table 7",
        .wrong = "from 192.0.2.10 table",
        .summary = "Routing rules that follow the address",
        .description =
            "Routing rules that exist only on the node that owns the address, separated by semicolons: [not] "
            "[inet6] [from ADDRESS/BITS] [to ADDRESS/BITS] [iif NIC] [oif NIC] [fwmark N[/MASK]] [priority "
            "N] [suppress_prefixlength N], and one of table N, blackhole, unreachable and prohibit.",
    },
    {
        .name = "prepare_step",
        .syntax = VIP_SYNTAX_PREPARE_STEP,
        .example = "timeout=2 on-failure=release /usr/local/bin/load-state",
        .wrong = "on-failure=stop true",
        .summary = "Step that runs after the lock is won, before the addresses answer",
        .description = "Step that a new owner runs before any address of its sync group answers: "
                       "[timeout=SECONDS] [on-failure=continue|release] [user=USER[:GROUP]] COMMAND. In "
                       "place of COMMAND, ocf:PROVIDER:TYPE NAME=VALUE... starts an agent and checks it "
                       "with monitor. If the step fails or exceeds its timeout (5 s), the node serves "
                       "anyway (continue, the default) or leaves the VIP to another node (release).",
    },
    {
        .name = "announce_step",
        .syntax = VIP_SYNTAX_ANNOUNCE_STEP,
        .example = "interval=5 /usr/local/bin/route-address",
        .wrong = "interval=0 true",
        .summary = "Step that directs traffic to the owner, and is verified repeatedly",
        .description =
            "Step that the owner runs once its addresses answer: [timeout=SECONDS] "
            "[interval=SECONDS] [user=USER[:GROUP]] COMMAND, or an agent as in prepare_step. It "
            "runs with the action start, and then with monitor every interval (10 s). A failed "
            "monitor is followed by another start. A command finds the action in "
            "HOLDFAST_ACTION. The timeout is 30 s. A failure is a warning, and never moves the VIP.",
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

const char *vip_parameter_type(const struct vip_parameter *parameter)
{
    if (parameter->syntax == VIP_SYNTAX_NUMBER)
        return "integer";
    return parameter->syntax == VIP_SYNTAX_FLAG ? "boolean" : "string";
}
