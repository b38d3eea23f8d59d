# shellcheck shell=bash disable=SC2034,SC2154 # The variables belong to tests/bench/failover.
# failover-interfaces.sh - the system holdfast-interfaces of tests/bench/failover; sourced.
#
# Corosync and the lock servers use eth0, which never fails.  Each VIP has a network of its own, which also carries
# its adverts.  A macvlan and a bridge stand in for a VLAN and a bond, which the host's kernel may lack.
#
#   carrier   the owner's eth1 loses its carrier
#   down      eth1 is set down
#   delete    eth1 is deleted
#   shared    like carrier, while the owner reaches the lock servers through eth1, with eth0 as the second path
#   stacked   the link under a macvlan loses its carrier
#   bridge    the only port of a bridge loses its carrier; the kernel reports the bridge's loss a second late
#   group     one of the two interfaces of a sync group loses its carrier
interface_faults="carrier down delete shared stacked bridge group"

on_switch() { nsenter -t "$(<"${HOLDFAST_LAB_DIR:-/tmp/holdfast-lab}/$LAB/switch.pid")" -n -- "$@"; }

add_cable() { # MACHINE NUMBER [STACKED-INTERFACE COMMAND]: ethNUMBER, in the network 10.77.NUMBER.0/24
    local host=${1#n} nic=${3:-eth$2}
    on_switch ip link add "$1-$2" up master br0 type veth peer name "eth$2" netns "$(lab pid "$1")" &&
        on "$1" sh -ec "${4:-:}; ip link set eth$2 up; ip link set $nic up
            ip address add 10.77.$2.${host/arb/200}/24 dev $nic"
}

guard_ended() { ! on "$1" pgrep -x holdfast-guard; }
add_interfaces() {
    local n
    for n in n1 n2 arb; do
        on $n sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2 && add_cable $n 1 || return
    done
    for n in n1 n2; do
        add_cable $n 2 stack0 'ip link add link eth2 name stack0 type macvlan' &&
            add_cable $n 3 br1 'ip link add br1 type bridge; ip link set eth3 master br1' && add_cable $n 4 &&
            on $n sed -i 's/^server = 10.77.0.\([0-9]*\).*/server = 10.77.0.\1, 10.77.1.\1/' /etc/holdfast/guard.conf &&
            on $n pkill -TERM -x holdfast-guard && await 10 guard_ended $n && lab start $n || return
    done
}

interface_vips() {
    local vip
    echo "property stonith-enabled=false"
    echo "rsc_defaults resource-stickiness=100"
    for vip in 'plain 1 eth1' 'stacked 2 stack0' 'bridge 3 br1' 'group 4 eth4 sync_group=both' 'other 0 eth0 sync_group=both'; do
        # shellcheck disable=SC2086 # The words are the fields.
        set -- $vip
        echo "primitive $1 ocf:holdfast:VIP params ip=10.77.$2.100/24 nic=$3 ${4:-}" \
            "op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted"
        echo "clone $1-clone $1 meta promotable=true"
    done
}

begin_interfaces() {
    lab up --nodes 2 --arbiter --lease 1000 --token 3000 --priorities && add_interfaces &&
        interface_vips | hf n1 --force --wait=60 configure load update - >/dev/null || return
    resource=plain
    guard_says() { on "$1" holdfast-guard --status; }
    vip_owner() { if guard_says n1 | grep -q "^router $resource: MASTER"; then echo n1; else echo n2; fi; }
    healthy() {
        guard_says n1 >"$scratch/guards" && guard_says n2 >>"$scratch/guards" &&
            [ "$(grep -cE '^router .*: (MASTER|BACKUP).*priority [1-9]' "$scratch/guards")" = 10 ] &&
            ! grep -E '^router .*(no carrier|is down)' "$scratch/guards" && settled n1 5 &&
            sleep 1 # A node that has handed a lock over does not bid for one lease.
    }
    prepare() {
        case $1 in
        stacked) resource=stacked asked=10.77.2.100 ;;
        bridge) resource=bridge asked=10.77.3.100 ;;
        group) resource=group asked=10.77.4.100,10.77.0.100 ;;
        shared) resource=plain asked=10.77.1.100 && use_paths 1 0 ;;
        *) resource=plain asked=10.77.1.100 && use_paths 0 1 ;;
        esac
    }
}

uses_paths() { [ "$(guard_says "$1" | grep -c "^path 10\.77\.$2\..*: active$")" = 3 ]; } # NODE NETWORK
use_paths() { # NETWORK OTHER: makes the owner reach all lock servers through 10.77.NETWORK.0/24
    local node
    node=$(vip_owner)
    uses_paths "$node" "$1" && return
    on "$node" nft "add table ip paths; add chain ip paths out { type filter hook output priority 0; };
        add rule ip paths out ip daddr 10.77.$2.0/24 tcp dport 7433 drop" &&
        await 30 uses_paths "$node" "$1" >/dev/null && on "$node" nft delete table ip paths && await 30 healthy >/dev/null
}

cable() { on_switch ip link set "$owner-$1" "$2"; seen=moved; } # NUMBER up|down
bench_carrier() { cable 1 down; }
mend_bench_carrier() { cable 1 up; }
bench_shared() { cable 1 down; }
mend_bench_shared() { cable 1 up; }
bench_stacked() { cable 2 down; }
mend_bench_stacked() { cable 2 up; }
bench_bridge() { cable 3 down; }
mend_bench_bridge() { cable 3 up; }
bench_group() { cable 4 down; }
mend_bench_group() { cable 4 up; }
bench_down() { on "$owner" ip link set eth1 down; seen=moved; }
mend_bench_down() { on "$owner" ip link set eth1 up; }
bench_delete() { on "$owner" ip link delete eth1; seen=moved; }
mend_bench_delete() { add_cable "$owner" 1; }
