#!/bin/bash
# bgp_limits.sh [PART...] - the cases in which the metric alone does not make the routers switch; see doc/bgp.md.
#
# The parts are systems (different ASes), uplink, restarts and wrap.  The last one waits for ten minutes.
# shellcheck source=tests/lab/stories.sh disable=SC2317
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/routed.sh"
need bird birdc vtysh

token() { guard_says "$1" | sed -n 's/^lock vip\/vip: owning.*token \([0-9]*\).*/\1/p'; } # NODE
has_metric() { [ "$(exported_routes "$1" | grep -cw "metric $2")-$(exported_routes "$1" | wc -l)" = 2-2 ]; } # NODE METRIC
sends_med() { [ "$(routed birdc 1 show route all | grep -A6 "\[$1_" | grep -cw "med: $2")" = 2 ]; } # NODE MED
move_to() { hf "$1" --wait=60 resource move vip "$1" && hf "$1" --wait=60 resource clear vip; }

begin() { # ROUTED-OPTION...
    lab down
    check "a routed lab" eval "lab up --nodes 2 --arbiter --lease 1000 --token 3000 && routed up $*"
    [ "$failed" = 0 ] || finish
}

create_vip() {
    check "the VIP is on n1" eval 'routed_vip && move_to n1'
    within 60 "n2 stands by" healthy
}

forget_locks() { # all lock servers restart without their records
    local n
    for n in n1 n2 arb; do kill_hard $n holdfast-arbiterd; done
    for n in n1 n2 arb; do on $n find /var/lib/holdfast-arbiter -maxdepth 1 -type f -delete; done
    for n in n1 n2 arb; do lab start $n holdfast-arbiterd; done
}

part_systems() {
    story "each node has its own AS"
    begin --distinct-as
    create_vip
    lab stop n1
    within 10 "n2 announces the VIP" advertises n2
    check "the routers ignore the MED, and keep the old route" routed_to n1
    for k in 1 2; do
        on client sed -i 's/hold time 90;/& med metric on;/' /run/r$k.conf
        routed birdc $k configure >/dev/null
    done
    lab cont n1
    within 60 "the routers now compare the MED between ASes" healthy
    check "the VIP is on n1 again" move_to n1
    within 60 "n2 stands by" healthy
    lab stop n1
    within 10 "the route of n2 wins" served_by n2
    check "although the routers still have the old route" advertises n1

    story "the routers ignore the MED, but use BFD"
    begin --distinct-as --bfd 1000
    create_vip
    lab off n1 >/dev/null
    within 20 "BFD removes the old route" served_by n2
}

part_uplink() {
    story "an uplink fails behind a switch"
    begin --daemon mixed
    create_vip
    routed pull n1 1
    check "router 1 does not notice" routed_to n1
    check "the uplinks are tracked" hf n1 --wait=60 resource param vip set track_interface "eth1 eth2"
    within 20 "the VIP moves, and the new route wins" served_by n2
}

part_restarts() {
    local before owner next
    begin --daemon mixed
    create_vip
    for owner in n1 n2; do
        story "the guard on $owner restarts"
        check "the VIP is on $owner" move_to $owner
        before=$(token $owner)
        on $owner sh -c 'pkill -KILL -x holdfast-guard; while pgrep -x holdfast-guard; do :; done; setsid -f holdfast-guard --foreground' >/dev/null 2>&1
        within 60 "the cluster is healthy" healthy
        next=$(vip_owner)
        check "the term has risen" test "$(token "$next")" -gt "$before"
        within 10 "each address has one route, with the new metric" has_metric "$next" $((2000000000 - $(token "$next")))
        within 10 "and the routers have it" sends_med "$next" $((2000000000 - $(token "$next")))
    done

    story "the owner's routing daemon hangs, and all lock servers lose their records"
    owner=$(vip_owner) next=$(other "$(vip_owner)")
    before=$(token "$owner")
    fault_routing_stopped
    fault_guard_stopped
    forget_locks
    mend_guard_stopped
    within 60 "the route of $next wins" served_by "$next"
    check "although the routers still have the old route" advertises "$owner"
    check "the term has not gone back" test "$(token "$next")" -gt "$before"
    mend_routing_stopped
    within 60 "$owner stands by" healthy

    story "the owner loses power"
    lab off "$next" >/dev/null
    within 10 "the route of $owner wins" served_by "$owner"
    check "although the routers still have the old route" advertises "$next"
    check "holdfast-guard --clear removes the routes" on "$owner" sh -c \
        'pkill -STOP -x "holdfastd|holdfast-vip"; pkill -KILL -x holdfast-guard; sleep 1; holdfast-guard --clear'
    equal "none is left" "" "$(exported_routes "$owner")"
}

part_wrap() {
    local n owner
    story "the term outgrows the metric"
    begin --daemon mixed
    for n in n1 n2; do on $n pkill -STOP -x holdfast-guard; done
    forget_locks
    for n in n1 n2 arb; do check "$n starts at a high term" on $n holdfast-arbiterd teach lab 1999999990; done
    for n in n1 n2; do on $n pkill -CONT -x holdfast-guard; done
    within 60 "the cluster works again" hf n1 configure property cluster-recheck-interval=5min
    create_vip
    for n in {1..10}; do
        owner=$(vip_owner)
        [ "$(token "$owner")" -lt 1999999999 ] || break
        move_to "$(other "$owner")" >/dev/null
    done
    within 10 "the owner has the lowest metric" sends_med "$owner" 1
    sleep 590
    within 60 "after ten minutes it has the highest" sends_med "$owner" 2000000001
    check "and still serves" served_by "$owner"
    lab stop "$owner"
    within 10 "the first owner of the next round wins" served_by "$(other "$owner")"
    check "with a high metric" has_metric "$(other "$owner")" 2000000000
    check "although the routers still have the old route" advertises "$owner"
}

[ $# -gt 0 ] || set -- systems uplink restarts wrap
for part; do "part_$part"; done
finish
