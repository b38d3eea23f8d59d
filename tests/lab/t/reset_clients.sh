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
can_take_over() { on "$1" holdfast-guard --status | grep -E "^router web: BACKUP.*priority [1-9]"; }

story "a VIP with both address families, and one with reset_clients=false"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do check "$n has a server" idle_serve $n; done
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
check "n2 has a stateful firewall" on n2 nft -f - <<'RULES'
table inet filter {
    chain input {
        type filter hook input priority 0
        ct state invalid drop
        tcp dport 7000 ct state new tcp flags != syn drop
    }
}
RULES
check "IPv4 clients connect" idle_connect four "$vip" 300
check "IPv6 clients connect" idle_connect six fd77::100 300
check "clients of the other VIP connect" idle_connect quiet 10.77.0.101 7
check "clients of the node's own address connect" idle_connect own 10.77.0.1 5
within 20 "n2 knows the connections to the first VIP only" tickle_knows n2 600

story "the daemons are restarted"
on n2 pkill -KILL -x holdfast-tickle
within 20 "holdfastd restarts holdfast-tickle" eval 'lab log n2 holdfastd | grep "holdfast-tickle has exited"'
within 20 "which gets the list again" tickle_knows n2 600
check "it has no capabilities" on n2 sh -c 'grep -E "^CapPrm:\s+0+$" "/proc/$(pgrep -x holdfast-tickle)/status"'
on n1 pkill -KILL -x holdfastd
check "it ends with holdfastd" await_exit n1 holdfast-tickle
lab start n1
within 30 "both nodes are members again" online n1 n1 n2
check "the cluster has settled" settled n1
check "no client was disturbed" idle_were_reset 0 four six

story "a planned move"
check "a client connects from the backup node" idle_connect local "$vip" 1 n2
check "the VIP is moved" hf n1 --wait=30 resource move web n2
within 10 "all clients have reconnected" idle_were_reset 300 four six
within 10 "so has the one on the new owner" idle_were_reset 1 local
within 10 "the log says so" eval 'lab log n2 holdfastd | grep "asked the clients of"'
check "the other VIP's clients were left alone" idle_were_reset 0 quiet own

story "the owner loses power"
check "the parameter is changed" hf n1 --wait=30 resource param quiet set reset_clients true
check "more clients of that VIP connect" idle_connect later 10.77.0.101 9
within 20 "n1 knows all connections" tickle_knows n1 610
within 20 "and can take over" can_take_over n1
lab off n2 >/dev/null
within 20 "all clients have reconnected" idle_were_reset 600 four six
within 10 "including those of the changed VIP" idle_were_reset 9 later
check "connections that still work were not disturbed" idle_were_reset 0 quiet own

story "a preferred node returns and takes the VIP at once"
check "n2 is preferred" hf n1 configure location prefer-more web-clone role=Promoted 5000: n2
check "the move is cleared" hf n1 resource clear web
lab on n2 >/dev/null
check "n2 has a server" idle_serve n2
within 60 "all clients have reconnected" idle_were_reset 900 four six
check "to n2" has_vip n2
finish
