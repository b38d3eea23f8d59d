#!/bin/bash
# gateway.sh - a LAN and a WAN address in one sync group, and a client that reaches a host behind them.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/gateway.sh"
need ping nsenter

serves() { gateway_on "$1" && gets_through; }
brief() { hf n1 status --brief; }
brief_says() { # PATTERN...
    local said pattern
    said=$(brief)
    for pattern; do grep -qE -- "$pattern" <<<"$said" || { echo "$said"; return 1; }; done
}
promoted_on() { brief_says "lan-clone +promoted on $1" "wan-clone +promoted on $1"; }
rests_on() { await 20 promoted_on "$1" && settled n1 30 && gateway_on "$1"; }
tracked() { on "$1" ip link set "$2-peer" "$3"; } # NODE NAME up|down
add_tracked() {
    local node name
    for node in n1 n2; do
        for name in up1 up2; do
            on $node sh -c "ip link add $name type veth peer name $name-peer && ip link set $name up" &&
                tracked $node $name up || return 1
        done
    done
}

story "a gateway without any constraint"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
check "a second network" wan_up
check "two interfaces to track" add_tracked
check "two VIPs in a sync group" holdfast_gateway "up1 up2"
within 20 "one node has both addresses" gateway_owner
[ "$failed" = 0 ] || finish
first=$(gateway_owner) second=$(peer_of "$first")
within 10 "the client reaches the host behind the gateway" gets_through
within 20 "the other node stands by" stands_by "$second"

story "the owner's WAN cable is pulled"
pull_wan "$first"
within 10 "the other node is the gateway" serves "$second"
check "the cluster follows" rests_on "$second"
within 10 "status names the backup's fault" brief_says "backup node $first has a fault: eth1 has no carrier"

story "both nodes have faults"
tracked "$first" up1 down
tracked "$second" up1 down
within 10 "status reports the owner's fault" brief_says '^TROUBLE' "its owner $second has a fault: up1, which is tracked, is down"
within 10 "the node with one fault keeps the group from the node with two" serves "$second"
tracked "$first" up1 up
tracked "$second" up2 down
within 10 "the group moves when the other node has fewer faults" gateway_on "$first"
tracked "$second" up1 up
tracked "$second" up2 up
within 10 "a node without faults wins" serves "$second"
plug_wan "$first"
within 10 "all is well again" brief_says '^Well'

story "an operator moves one member"
check "a service that follows the WAN address" hf n1 --wait=30 configure primitive nat ocf:heartbeat:Dummy
check "its colocation" hf n1 --wait=30 configure colocation nat-with-wan inf: nat wan-clone:Promoted
check "wan is moved" hf n1 --wait=30 resource move wan "$first"
check "the whole group follows" rests_on "$first"
check "and so does the service" located n1 nat "$first"
check "lan is moved back" hf n1 --wait=30 resource move lan "$second"
check "the later move wins" rests_on "$second"
check "the move is cleared" hf n1 --wait=30 resource clear lan

story "the promoted roles are colocated, and a node is preferred after a delay"
check "the colocation" hf n1 --wait=30 configure colocation together inf: wan-clone:Promoted lan-clone:Promoted
check "a long delay" hf n1 --wait=30 resource param lan set preempt_delay 1000
check "the preference" hf n1 --wait=30 configure location prefer wan-clone role=Promoted 100: "$first"
check "the preferred node has to wait" rests_on "$second"
check "and explain says so" sh -c "lab exec n1 holdfast explain wan-clone@$first | grep preempt_delay"
within 20 "it stands by meanwhile" stands_by "$first"
pull_wan "$second"
within 10 "the delay does not hold a takeover up" serves "$first"
plug_wan "$second"
check "the cluster follows" rests_on "$first"
check "a short delay" hf n1 --wait=30 resource param lan set preempt_delay 2
on "$first" ip link set eth1 down
within 10 "the group leaves an interface that is down" serves "$second"
on "$first" ip link set eth1 up
within 20 "and returns after the delay" serves "$first"
check "the cluster follows" rests_on "$first"
within 20 "the other node stands by" stands_by "$second"

if [ -n "${HOLDFAST_FULL:-}" ]; then
    story "weights, standby, and a member that is stopped"
    check "a weight that outweighs the preference" hf n1 --wait=30 resource param lan set track_interface up1:-200
    tracked "$first" up1 down
    within 10 "moves the group" serves "$second"
    tracked "$first" up1 up
    within 20 "and lets it return" serves "$first"
    check "the owner goes into standby" hf n1 --wait=30 node standby "$first"
    within 10 "the group leaves it" serves "$second"
    check "it is online again" hf n1 --wait=30 node online "$first"
    within 20 "the group returns" serves "$first"
    check "wan is stopped" hf n1 --wait=30 resource stop wan-clone
    within 20 "lan stays in service" has_address "$first" "$vip"
    check "wan is started" hf n1 --wait=30 resource start wan-clone
    check "the group is whole again" rests_on "$first"
    within 20 "the other node stands by" stands_by "$second"
fi

story "the owner loses its power, and the cluster cannot help"
on "$second" pkill -STOP -x holdfastd
lab off "$first" >/dev/null
within 10 "the guard alone moves the group" serves "$second"
on "$second" pkill -CONT -x holdfastd
finish
