# routed.sh - a VIP with announce=bgp on the network of tests/lab/routed; sourced after stories.sh and faults.sh.
#
# It defines what faults.sh needs, so that `fault NAME EXPECTED' works, and adds the faults of a routed network.
# shellcheck shell=bash disable=SC2154,SC2034
vip=192.0.2.10 vip6=2001:db8::10

routed_vip() {
    booted n1 && booted n2 && hf n1 configure property stonith-enabled=false &&
        hf n1 --wait=60 configure vip "$vip/32" "$vip6/128" id=vip announce=bgp
}

guard_says() { on "$1" holdfast-guard --status 2>/dev/null; }
owns_vip() { guard_says "$1" | grep -q '^router vip: MASTER'; }
vip_owner() { if owns_vip n1; then echo n1; elif owns_vip n2; then echo n2; else return 1; fi; }
booted() { # NODE
    local address
    for address in $vip $vip6; do on "$1" setsid -f lab-routeprobe --echo "$address" >/dev/null 2>&1; done
}

exported_routes() { on "$1" sh -c 'ip -4 route show table 179; ip -6 route show table 179' 2>/dev/null; } # NODE
routes_at_router() { routed birdc 1 show route protocol "$1_4"; routed birdc 1 show route protocol "$1_6"; } # NODE
advertises() { [ "$(routes_at_router "$1" | grep -c unicast)" = 2 ]; }
advertises_nothing() { ! routes_at_router "$1" | grep unicast; }

routed_to() { # NODE: both routers forward both addresses to it
    local found
    found=$(for k in 1 2; do routed via $k $vip; routed via $k $vip6; done | xargs)
    [ "$found" = "$1 $1 $1 $1" ] || { echo "the routers forward to: $found"; return 1; }
}

reachable() { # over both routers, by IPv4 and IPv6
    on client sh -c "for k in 1 2; do
        ping -qc 1 -W 1 -I 10.79.\$k.250 $vip && ping -qc 1 -W 1 -I fd79:\$k::250 $vip6 || exit; done"
}

served_by() { routed_to "$1" && reachable; } # NODE

stands_by() { # NODE: its guard would take over at once
    local said
    said=$(guard_says "$1")
    [ "$(grep -cE '^server [^ ]*: answers, heard [0-9]+ ms ago$' <<<"$said")" = 3 ] &&
        grep -qE '^router vip: BACKUP.*priority [1-9]' <<<"$said" &&
        grep -qE '^lock vip/vip: waiting, held by n[12]$' <<<"$said" && return
    echo "$said"
    return 1
}

# After a power cut, a router lists the old session as established until it sends its next keepalive.
has_own_sessions() { [ "$(on "$1" ss -Htn state established '( dport = :179 or sport = :179 )' | wc -l)" -ge 4 ]; } # NODE

healthy() {
    local owner
    owner=$(vip_owner) || { echo "the VIP has no owner"; return 1; }
    has_own_sessions "$(other "$owner")" && stands_by "$(other "$owner")" && online n1 n1 n2 && settled n1 5 &&
        routed established && routed_to "$owner"
}

# As in faults.sh, but from router 1.  $asked may be $vip6.
probing() { # SECONDS
    local sources=(10.79.1.254 10.78.1.101 10.78.1.102)
    [[ ${asked:-$vip} != *:* ]] || sources=(fd79:1::254 fd78:1::101 fd78:1::102)
    : >"$scratch/probe"
    routed router 1 chrt -f 1 lab-routeprobe "${asked:-$vip}" "$1" "${sources[@]}" >"$scratch/probe" &
    probe=$!
    await 5 grep -q '^began' "$scratch/probe" >/dev/null
    sleep 0.2
}
probed_enough() { on client pkill "-$([ "$1" = moved ] && echo USR1 || echo USR2)" -x lab-routeprobe; }

fault_move() { hf "$next" --wait=20 resource move vip "$next" >/dev/null; }
mend_move() { hf "$next" --wait=20 resource clear vip >/dev/null; }
fault_uplink() { routed pull "$owner" 1; }
mend_uplink() { routed plug "$owner" 1; }
fault_uplinks() { routed pull "$owner" 1 && routed pull "$owner" 2; }
mend_uplinks() { routed plug "$owner" 1 && routed plug "$owner" 2; }
fault_routing_killed() { on "$owner" pkill -KILL -x 'bird|bgpd'; }
mend_routing_killed() { routed start "$owner"; }
fault_routing_stopped() { on "$owner" pkill -STOP -x 'bird|bgpd'; }
mend_routing_stopped() { on "$owner" pkill -CONT -x 'bird|bgpd'; }
