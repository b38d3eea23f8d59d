#!/bin/bash
# stateful.sh - `configure gateway`: NAT connections survive moves and failures, and only the owner forwards.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/gateway.sh
. "$top/tests/lab/gateway.sh"
# shellcheck source=tests/lab/stateful.sh
. "$top/tests/lab/stateful.sh"
need ping nsenter nft conntrackd conntrack
ip_forward=0

# The host behind the gateway counts the pings to two further addresses, which the client routes through a node's own address.
add_counter() {
    local node
    in_wan sh -c 'ip address add 203.0.113.51/24 dev wan0 && ip address add fd78::51/64 dev wan0 nodad' || return 1
    for node in n1 n2; do
        on $node sh -c "sysctl -qw net.ipv6.conf.all.forwarding=1 && ip address add fd78::${node#n}/64 dev eth1 nodad" || return 1
    done
    in_wan nft 'add table inet seen; add counter inet seen pings; add chain inet seen in { type filter hook input priority 0; }
        add rule inet seen in ip daddr 203.0.113.51 counter name pings drop
        add rule inet seen in ip6 daddr fd78::51 icmpv6 type echo-request counter name pings drop'
}
forwards() { # NODE [6]
    local target=203.0.113.51 router=10.77.0.${1#n}
    [ -z "${2:-}" ] || target=fd78::51 router=fd77::${1#n}
    in_wan nft reset counter inet seen pings >/dev/null
    on client sh -c "ip route replace $target via $router && ping -c 2 -i 0.05 -W 0.1 $target"
    in_wan nft list counter inet seen pings | grep 'packets [1-9]'
}

# A third network without a VIP, which exists only for this check.
forwards_elsewhere() { # NODE
    on "$1" sh -c 'ip link add side type veth peer name side-end && ip link set side-end up && ip link set side up &&
        ip address add 198.51.100.1/24 dev side && ip neighbour add 198.51.100.2 lladdr 02:00:00:00:02:02 dev side &&
        nft "add table netdev side; add counter netdev side pings
            add chain netdev side in { type filter hook ingress device side-end priority 0; }
            add rule netdev side in ip daddr 198.51.100.2 counter name pings"' 2>/dev/null
    on "$1" nft reset counter netdev side pings >/dev/null
    on client sh -c "ip route replace 198.51.100.2 via 10.77.0.${1#n} && ping -c 2 -i 0.05 -W 0.1 198.51.100.2"
    on "$1" nft list counter netdev side pings | grep 'packets [1-9]'
}
blocks() { ! forwards "$1" && ! forwards "$1" 6 && ! forwards_elsewhere "$1"; } # NODE

machine_state() { # NODE
    on "$1" sh -c 'sysctl -a -r "\.forwarding$|nf_conntrack_events"; ip -br address; pgrep -x conntrackd; ls -d /run/holdfast/conntrackd*' 2>/dev/null |
        grep -v side
}
is_unchanged() { diff "$scratch/before-$1" <(machine_state "$1"); } # NODE
reports() { hf n1 status | grep -E -- "$1"; }
is_healthy() { hf n1 cluster health; }
is_sole_member() { online "$1" "$1" && hf "$1" cluster status | grep -x 'Quorate: yes'; }
serves() { gateway_on "$1" && gets_through; }
listens_udp() { on "$1" ss -Hlun src "$2" | grep .; } # NODE ADDRESS:PORT
has_no_nat_entries() { ! on "$1" conntrack -L --src-nat 2>/dev/null | grep -m 3 dport=7000; }
drop_replication() { on "$1" nft 'add table inet deaf; add chain inet deaf in { type filter hook input priority 0; }
    add rule inet deaf in udp dport 3780 drop'; }

# Three connections from the same client ports as before, with other NAT ports.  They are made by hand, without packets.
reuse_ports() { # NODE FIRST-NAT-PORT
    on "$1" sh -ec "for i in 1 2 3; do
        set -- -p tcp -s 10.77.0.250 -d $beyond --sport 2000\$i --dport 9
        conntrack -D \$* || :
        conntrack -I \$* --state SYN_RECV -t 300 -u SEEN_REPLY --src-nat $outer:\$(($2 + i))
        conntrack -U \$* --state ESTABLISHED -t 300
    done"
}
reused_ports() { on "$1" conntrack -L -p tcp --dport 9 2>/dev/null | grep -o 'sport=9 dport=[0-9]*' | cut -d= -f3 | sort | xargs; }
has_copied_ports() { [ "$(on "$1" conntrackd -C "$table_conf" -e | grep -c 'dport=9 ')" = 3 ]; }

story "one command"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
check "a second network, and NAT" stateful_site
check "a counter behind the gateway" add_counter
machine_state n1 >"$scratch/before-n1"
machine_state n2 >"$scratch/before-n2"
# On a busy machine, the agent's child can take a while to become conntrackd.
put n1 /usr/sbin/setsid <<'SCRIPT' && on n1 chmod 755 /usr/sbin/setsid
#!/bin/sh
[ "$1" != conntrackd ] || { rm "$0" && sleep 1; }
exec /usr/bin/setsid "$@"
SCRIPT
check "the gateway is configured" stateful_gateway
within 20 "one node has both addresses" gateway_owner
[ "$failed" = 0 ] || finish
first=$(gateway_owner) second=$(peer_of "$first")
check "300 connections are open" flows_start 300
began=$((EPOCHSECONDS + 2))
within 10 "the owner forwards IPv4" forwards "$first"
within 10 "and IPv6" forwards "$first" 6
within 10 "also to a new interface without a VIP" forwards_elsewhere "$first"
within 10 "the backup node forwards nothing" blocks "$second"
within 30 "it receives the table" can_take_over "$second"
within 10 "the cluster is healthy" is_healthy

story "a node without the table is not preferred"
check "the replication is blocked" drop_replication "$second"
within 20 "status says so" reports "backup node $second does not receive the connection table from $first"
check "the node is preferred by a constraint" hf n1 --wait=30 configure location prefer gateway-inside-clone role=Promoted inf: "$second"
check "the gateway stays" serves "$first"
check "explain gives the reason" sh -c "lab exec n1 holdfast explain gateway-inside@$second | grep 'connection table'"
check "a move is refused" says "has not received the connection table" hf n1 resource move gateway-inside "$second"
on "$second" nft delete table inet deaf
within 30 "the gateway moves when the table has arrived" serves "$second"
check "the connections survive" flows_survived "$began"
check "the constraint is deleted" hf n1 --wait=30 configure delete prefer
within 30 "the former owner receives the table" can_take_over "$first"
check "and has dropped its own connections" has_no_nat_entries "$first"

story "the owner's guard is frozen"
began=$EPOCHREALTIME
on "$second" pkill -STOP -x holdfast-guard
within 10 "the other node takes over" has_gateway "$first"
check "the frozen node forwards nothing" blocks "$second"
on "$second" pkill -CONT -x holdfast-guard
check "the connections survive" flows_survived "$began"
within 30 "the node stands by again" can_take_over "$second"

story "conntrackd is killed on both nodes, and later the owner loses its power"
stamp=$(table_state n1 "$first")
is_restarted() { [ "$(table_state n1 "$first")" != "$stamp" ] && can_take_over "$second"; }
on n1 pkill -KILL -x conntrackd
on n2 pkill -KILL -x conntrackd
within 40 "the table is sent again" is_restarted
check "the gateway has not moved" serves "$first"
check "a client uses three ports" reuse_ports "$first" 1000
within 10 "the backup node knows them" has_copied_ports "$second"
on "$first" pkill -STOP -x conntrackd
check "the client reuses them while conntrackd is busy" reuse_ports "$first" 60000
on "$first" pkill -CONT -x conntrackd
sleep 1 # only connections of that age have to survive
began=$(lab off "$first")
within 10 "the other node takes over" has_gateway "$second"
equal "the reused ports have their new translation" "60001 60002 60003" "$(reused_ports "$second")"
check "the connections survive" flows_survived "${began##* }"
within 20 "the survivor has formed a cluster of its own" is_sole_member "$second"

if [ -z "${HOLDFAST_FULL:-}" ]; then
    check "the gateway is deleted" hf "$second" --wait=60 configure delete gateway
    within 10 "the node is as it was" is_unchanged "$second"
    finish
fi

story "failback to a node that has just booted"
check "it is preferred" hf "$second" --wait=60 configure location prefer gateway-outside-clone role=Promoted 100: "$first"
began=$EPOCHREALTIME
check "it boots" stateful_boot "$first"
within 90 "the gateway returns" serves "$first"
check "the connections survive" flows_survived "$began"
check "the constraint is deleted" hf n1 --wait=30 configure delete prefer

story "planned moves in quick succession"
began=$EPOCHREALTIME
for node in "$second" "$first" "$second"; do check "to $node" hf n1 --wait=60 resource move gateway-outside "$node"; done
check "back without waiting for the table" hf n1 --force --wait=60 resource move gateway-outside "$first"
check "the connections survive" flows_survived "$began"
check "the move is cleared" hf n1 --wait=30 resource clear gateway-outside

story "standby, and a restart of the guard"
within 30 "the backup node has the table" can_take_over "$second"
began=$EPOCHREALTIME
check "the owner goes into standby" hf n1 --wait=60 node standby "$first"
check "the connections survive" flows_survived "$began"
refute "the node in standby forwards nothing" forwards "$first"
check "it is online again" hf n1 --wait=60 node online "$first"
within 30 "and receives the table" can_take_over "$first"
on "$first" pkill -KILL -x holdfast-guard
refute "a node without a guard forwards nothing" forwards "$first"
check "the guard starts again" lab start "$first" holdfast-guard
within 30 "the node stands by" can_take_over "$first"

story "the gateway is changed and deleted"
began=$EPOCHREALTIME
check "another port and network for the table" hf n1 --wait=60 configure gateway port=3790 sync=fd77::1,fd77::2
check "conntrackd listens there" listens_udp "$first" '[fd77::'"${first#n}"']:3790'
within 30 "the table arrives" can_take_over "$first"
check "a second inside address" hf n1 --wait=60 configure gateway "inside=$vip/24,10.77.0.101/24"
within 10 "the owner has it" has_address "$second" 10.77.0.101
check "a move" hf n1 --wait=60 resource move gateway-inside "$first"
check "the connections survive" flows_survived "$began"
check "the gateway is deleted" hf n1 --wait=60 configure delete gateway
within 10 "the node that never lost its power is as it was" is_unchanged "$second"
finish
