#!/bin/bash
# networks.sh - two nodes and an arbiter share two networks, and either network fails. The VIP is on a third.
#
#     networks.sh [manual|setup|released]
#
# manual    guard.conf lists the lock servers, and corosync gets its second link while the cluster runs (default)
# setup     `holdfast setup' and `holdfast arbiter move' configure everything
# released  like manual, but the lock servers run version 0.2.0
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/released.sh
. "$top/tests/lab/released.sh"

mode=${1:-manual}
vip=10.77.8.100
lease=${NETWORKS_LEASE:-2000}

# The networks share one segment. By default eth0 would answer ARP for all of them, and take their traffic down with it.
add_networks() {
    local machine
    for machine in n1:1 n2:2 arb:200 client:250; do
        on "${machine%:*}" sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2 || return 1
        on "${machine%:*}" sh -ec "for n in 1:9 2:8; do
            ip link add link eth0 name eth\${n%:*} type macvlan mode bridge
            ip link set eth\${n%:*} up
            ip address add 10.77.\${n#*:}.${machine#*:}/24 dev eth\${n%:*}
        done" || return 1
    done
}
# The first network silently drops packets. The second loses its interfaces, so that connecting fails at once.
break_eth0() {
    local n
    for n in n1 n2 arb; do
        on $n nft "add table inet dead; add chain inet dead in { type filter hook input priority 0; }; add rule inet dead in iifname eth0 drop" ||
            return 1
    done
}
set_eth1() { for n in n1 n2 arb; do on $n ip link set eth1 "$1" || return 1; done; } # up|down

guard_says() { on "$1" holdfast-guard --status; }
paths_up() { # NODE COUNT
    guard_says "$1" >"$scratch/guard"
    [ "$(grep -cE '^path .*: (active|standby)$' "$scratch/guard")" = "$2" ] || { cat "$scratch/guard"; return 1; }
}
all_answer() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
shows_down() { hf "$1" status | grep -E "Path $2 to lock server .* DOWN"; } # NODE ADDRESS
has_address() { on "$1" ip -br address show dev eth2 | grep -F " $vip/"; }
answers() { on client ping -c 1 -W 3 $vip; }
# A lease that ran out, however briefly, is acquired again with another token.
token() { on "$1" holdfast-guard --status --json | jq -er '.locks[] | select((.lock | startswith("vip/")) and .state == "owning") | .token'; }
find_owner() { if token n1; then echo n1 >"$scratch/owner"; else token n2 && echo n2 >"$scratch/owner"; fi; }
has_released() { logs_of "$1" | grep "released lock vip/.* (token $2)"; } # NODE TOKEN
is_first() { on "$1" holdfast-guard --status --json | jq -e '.locks[] | select(.lock | startswith("vip/")) | .rank == 0'; }
is_ready_again() { is_first n1 && is_first n2 && settled n1 && find_owner; }
wakeups() { on "$1" sh -c "awk '/^voluntary/ { print \$2 }' /proc/\$(pidof $2)/status"; } # NODE PROGRAM
adverts_heard() { guard_says "$1" | grep -oP '\d+(?= heard, )'; }
sleeps() { # NODE
    local heard guard tickle
    heard=$(adverts_heard "$1") guard=$(wakeups "$1" holdfast-guard) tickle=$(wakeups "$1" holdfast-tickle)
    sleep 2
    guard=$(($(wakeups "$1" holdfast-guard) - guard)) tickle=$(($(wakeups "$1" holdfast-tickle) - tickle))
    heard=$(($(adverts_heard "$1") - heard))
    echo "$heard adverts; the guard woke up $guard times, holdfast-tickle $tickle times"
    [ $((2 * guard)) -lt "$heard" ] && [ "$tickle" = 0 ]
}
linked() { on n1 corosync-cfgtool -n | grep 'LINK: 1.* connected'; }
restart_daemon() { on "$1" pkill -TERM -x "${2:0:15}" && await 10 has_ended "$1" "$2" && lab start "$1"; } # NODE DAEMON

start_manually() {
    local n
    lab up --nodes 2 --arbiter --transport knet --token 3000 --lease "$lease" && add_networks || return 1
    for n in n1 n2; do
        on $n sed -i 's/^server = 10.77.0.200.*/server = 10.77.0.200, 10.77.9.200/' /etc/holdfast/guard.conf &&
            restart_daemon $n holdfast-guard && await 20 paths_up $n 2 || return 1
    done
}
add_link() {
    local n
    for n in n1 n2; do
        on $n sed -i 's/^\( *\)ring0_addr: 10.77.0.\(.*\)/&\n\1ring1_addr: 10.77.9.\2/' /etc/corosync/corosync.conf || return 1
    done
    on n1 corosync-cfgtool -R
}
downgrade_servers() {
    local n
    build_released || return 1
    for n in n1 n2 arb; do
        on $n sh -c 'cat >/usr/sbin/old && chmod +x /usr/sbin/old && mv /usr/sbin/old /usr/sbin/holdfast-arbiterd' \
            <"$scratch/released/usr/sbin/holdfast-arbiterd" && restart_daemon $n holdfast-arbiterd || return 1
    done
}
start_by_setup() {
    local said
    lab up --systemd --nodes 2 --arbiter && add_networks || return 1
    on n2 ip address flush dev eth2 # corosync gets only the networks that both nodes have
    said=$(hf n1 setup web --arbiter 10.77.0.200,10.77.9.200 --lease "${lease}ms") &&
        hf arb join "$(grep -o 'arbiter@.*' <<<"$said")" && hf n2 join "$(grep -o 'node@.*' <<<"$said")" &&
        on n2 ip address add 10.77.8.2/24 dev eth2
}

lose_network() { # PREFIX COMMAND...
    local n
    check "$1.0/24 fails" "${@:2}"
    for n in n1 n2; do
        within 30 "status on $n shows the path to the arbiter as down" shows_down $n "$1.200"
        within 30 "$n reaches all lock servers" all_answer $n
    done
    sleep $((lease / 1000 + 1))
    equal "the owner's lease never ran out" "$held" "$(token "$owner")"
    check "the VIP answers" answers
}

story "two networks ($mode)"
if [ "$mode" = setup ]; then
    check "setup takes two addresses for the arbiter" start_by_setup
else
    [ "$mode" = manual ] || choose_released 0.2.0 || { skip "old lock servers" "the tree has no history"; finish; }
    check "guard.conf gives the arbiter two addresses" start_manually
    [ "$mode" = manual ] || check "the lock servers are of version 0.2.0" downgrade_servers
    check "corosync gets a second link" add_link
fi
[ "$failed" = 0 ] || finish
for n in n1 n2; do within 60 "$n has two paths to each lock server" paths_up $n 6; done
within 30 "corosync uses the second link" linked
check "without fencing" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip $vip/24 nic=eth2 advert_int=0.01

if [ "$mode" = setup ]; then
    story "the arbiter's addresses change"
    check "the shared list of lock servers has one address each, as version 0.2.0 expects" \
        on n2 sh -c '! grep "^server.*," /var/lib/holdfast/lock-servers.conf'
    check "an empty address is refused" says 'comma-separated list' hf n1 arbiter move 10.77.0.200,
    check "arbiter move removes the first address" hf n1 arbiter move 10.77.9.200
    for n in n1 n2; do
        within 30 "$n has no second path to the arbiter" paths_up $n 4
        within 30 "and reaches all lock servers" all_answer $n
    done
    check "arbiter move adds an address" hf n2 arbiter move 10.77.0.200,10.77.9.200
    for n in n1 n2; do within 30 "$n has both paths again" paths_up $n 6; done
    check "the cluster is idle" settled n1
fi
within 30 "the VIP answers" answers
within 30 "a node owns its lock" find_owner
[ "$failed" = 0 ] || finish
owner=$(cat "$scratch/owner") held=$(token "$owner")
other=$([ "$owner" = n1 ] && echo n2 || echo n1)

story "an idle backup node"
within 60 "its guard wakes up less than once for two adverts, and holdfast-tickle not at all" sleeps "$other"

if [ -n "${HOLDFAST_FULL:-}" ] || [ "$mode" != manual ]; then
    story "the second network fails"
    lose_network 10.77.9 set_eth1 down
    check "it is repaired" set_eth1 up
    for n in n1 n2; do within 30 "all paths of $n are up again" paths_up $n 6; done
    within 30 "and so is corosync's link" linked
fi

story "the first network fails"
lose_network 10.77.0 break_eth0
within 30 "check reports the path" sh -c "lab exec n1 holdfast check | grep 'path 10.77.0.200 to arbiter .* is down'"

story "the owner loses the VIP's interface"
within 30 "the successor is first in the queue for the lock" is_first "$other"
check "the interface is deleted" on "$owner" ip link delete eth2
within 30 "the other node takes the VIP" has_address "$other"
within 10 "the owner released the lock" has_released "$owner" "$held"
check "the interface is back" on "$owner" sh -ec "ip link add link eth0 name eth2 up type macvlan mode bridge
    ip address add 10.77.8.${owner#n}/24 dev eth2"
within 30 "the cluster is idle" is_ready_again
owner=$(cat "$scratch/owner")
other=$([ "$owner" = n1 ] && echo n2 || echo n1)

story "failover on the remaining network"
lab off "$owner" >/dev/null
within 30 "the other node takes the VIP" has_address "$other"
within 30 "the VIP answers" answers
# A node that is alone acknowledges a change only when the arbiter has a copy.
within 60 "the configuration can be changed" hf "$other" configure rsc_defaults resource-stickiness=7
finish
