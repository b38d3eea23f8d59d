#!/bin/bash
# reset_clients.sh - idle clients reconnect after a takeover, because the new owner resets their connections.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/idle.sh
. "$top/tests/lab/idle.sh"
need nft

vip() { # ID PARAMETERS
    echo "primitive $1 ocf:holdfast:VIP params $2 sync_group=all op monitor interval=10s role=Promoted" \
        "op monitor interval=11s role=Unpromoted"
    echo "clone $1-clone $1 meta promotable=true"
}
# The client checks the sequence numbers of port 7003.  The nodes accept only known connections on port 7005.
filter() { # MACHINE
    on "$1" nft -f - <<'RULES'
table inet filter {
    chain input {
        type filter hook input priority 0
        tcp dport 7000-7005 ct state invalid drop
        tcp sport 7003 ct state invalid drop
        tcp dport 7005 ct state new tcp flags != syn drop
    }
}
RULES
}
# The shared source address lets the connections to the other machine survive a move.
forward_ports() { # NODE
    on "$1" sysctl -qw net.ipv4.ip_forward=1 && on "$1" nft -f - <<RULES
table inet nat {
    chain before {
        type nat hook prerouting priority dstnat
        tcp dport 7001 dnat ip to 10.77.0.${1#n}:7000
        tcp dport 7001 dnat ip6 to [fd77::${1#n}]:7000
        tcp dport 7002 dnat ip to 10.77.0.200:7000
    }
    chain after {
        type nat hook postrouting priority srcnat
        ip daddr 10.77.0.200 tcp dport 7000 snat ip to $vip
    }
}
RULES
}
is_forwarded() { on "$1" grep -c 'ESTABLISHED.*dport=7002' /proc/net/nf_conntrack | grep -x "$2"; } # NODE COUNT
has_no_sockets() { ! on "$1" ss -Htn "$2" | grep .; } # NODE FILTER
reports_tickle() { hf n1 status | grep "holdfast-tickle is not running on n2"; }
can_take_over() { on "$1" holdfast-guard --status | grep -E "^router web: BACKUP.*priority [1-9]"; }

story "a VIP with both address families, and one with reset_clients=false"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do check "$n has servers" idle_serve $n 7000 7003 7005; done
refute "without a VIP, holdfast-tickle does not run" on n1 pgrep -x holdfast-tickle
{
    echo "property stonith-enabled=false"
    vip web "ip='$vip/24 fd77::100/64'"
    vip quiet "ip=10.77.0.101/24 reset_clients=false"
    echo "location prefer web-clone role=Promoted 1000: n1"
} | put n1 /root/vips.crm
check "it is configured" hf n1 --wait=60 configure load update /root/vips.crm
check "a wrong value is refused" says "reset_clients: expected" hf n1 resource param web set reset_clients sometimes
within 20 "n1 is the owner" has_vip n1
for n in n1 n2 client; do check "$n has a stateful firewall" filter $n; done
for n in n1 n2; do check "$n forwards port 7001 to itself, and port 7002 to another machine" forward_ports $n; done
check "that machine has a server" idle_serve arb 7000
check "IPv4 clients connect from fixed ports" idle_connect four "$vip" 300 7000 client 10000
check "and so do IPv6 clients" idle_connect six fd77::100 300 7000 client 11000
check "clients of the other VIP connect" idle_connect quiet 10.77.0.101 7
check "clients of the node's own address connect" idle_connect own 10.77.0.1 5
check "IPv4 clients connect through NAT" idle_connect nat-four "$vip" 20 7001
check "IPv6 clients connect through NAT" idle_connect nat-six fd77::100 20 7001
check "clients connect to the other machine" idle_connect forwarded "$vip" 10 7002
check "clients connect through their firewall" idle_connect filtered "$vip" 20 7003
check "a client connects to the strict port" idle_connect strict "$vip" 1 7005
within 20 "n2 knows the connections to the first VIP only" tickle_knows n2 671

story "the daemons are restarted"
on n2 pkill -KILL -x holdfast-tickle
within 20 "holdfastd restarts holdfast-tickle" eval 'lab log n2 holdfastd | grep "holdfast-tickle has exited"'
within 20 "which gets the list again" tickle_knows n2 671
check "it has only CAP_NET_ADMIN" on n2 sh -c 'grep -E "^CapPrm:\s+0+1000$" "/proc/$(pgrep -x holdfast-tickle)/status"'
within 30 "status reports it when it keeps failing" eval 'on n2 pkill -KILL -x holdfast-tickle; reports_tickle'
within 40 "and no longer when it has recovered" eval '! reports_tickle'
on n1 pkill -KILL -x holdfastd
check "it ends with holdfastd" await_exit n1 holdfast-tickle
lab start n1
within 30 "both nodes are members again" online n1 n1 n2
check "the cluster has settled" settled n1
check "no client was disturbed" idle_were_reset 0 four six

story "a planned move"
check "a client connects from the backup node" idle_connect local "$vip" 1 7000 n2
check "the VIP is moved" hf n1 --wait=30 resource move web n2
within 10 "all clients have reconnected" idle_were_reset 300 four six
within 10 "so have those on the new owner and on the strict port" idle_were_reset 1 local strict
within 10 "and those behind NAT or a firewall" idle_were_reset 20 nat-four nat-six filtered
within 10 "the connections to the other machine now pass through n2" is_forwarded n2 10
check "without a reset" idle_were_reset 0 forwarded
within 10 "the log says so" eval 'lab log n2 holdfastd | grep "asked the clients of"'
check "the other VIP's clients were left alone" idle_were_reset 0 quiet own

story "the owner loses power"
check "the parameter is changed" hf n1 --wait=30 resource param quiet set reset_clients true
check "more clients of that VIP connect" idle_connect later 10.77.0.101 9
within 20 "n1 knows all connections" tickle_knows n1 681
within 10 "and has closed its sockets that they replaced" has_no_sockets n1 'dport >= 10000 and dport < 12000'
check "but not the listening one" listens n1 '*:7000'
within 20 "it can take over" can_take_over n1
lab off n2 >/dev/null
within 20 "all clients have reconnected" idle_were_reset 600 four six
within 10 "including those of the changed VIP" idle_were_reset 9 later
check "connections that still work were not disturbed" idle_were_reset 0 quiet own

story "a preferred node returns and takes the VIP at once"
check "n2 is preferred" hf n1 configure location prefer-more web-clone role=Promoted 5000: n2
check "the move is cleared" hf n1 resource clear web
lab on n2 >/dev/null
check "n2 has a server" idle_serve n2 7000
within 60 "all clients have reconnected" idle_were_reset 900 four six
check "to n2" has_vip n2
finish
