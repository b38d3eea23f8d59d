#!/bin/bash
# A VIP with announce=bgp, with IPv4 and IPv6 over two uplinks.  n1 runs BIRD and n2 runs FRR, both with the shipped
# configuration.  The routers' hold time is 90 s, so only the metric can make them switch while a test waits.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/routed.sh"
need bird birdc vtysh
overlap=

status_says() { hf "$1" status | grep -E -- "$2"; } # NODE PATTERN
has_finding() { hf "$1" --json status | grep -F "\"$2\"" >/dev/null || { hf "$1" status; return 1; }; } # NODE CODE
exports_nothing() { ! exported_routes "$1" | grep .; }
watcher_runs() { on "$1" pgrep -f 'holdfast-vip bgp-watch'; }
bird_exports() { on n1 sh -c "sed -i -E '/^protocol bgp/s/export [^;]*;/export $1;/' /etc/bird/bird.conf && birdc configure"; }
move_to() { hf "$1" --wait=60 resource move vip "$1" && hf "$1" --wait=60 resource clear vip; }

check "a lab" lab up --nodes 2 --arbiter --lease 1000 --token 3000
check "routers, BIRD and FRR" routed up --daemon mixed
check "one command creates the VIP" routed_vip
[ "$failed" = 0 ] || finish
check "it moves to n1" move_to n1
within 10 "BIRD exports it" served_by n1
check "the backup exports nothing" exports_nothing n2
within 30 "the backup stands by" healthy

for owner in n1 n2; do
    next=$(other $owner)
    story "$owner hangs, and its route stays in the routers"
    probing 60
    lab stop $owner
    within 10 "the route of $next wins" served_by "$next"
    check "although the routers still have the old route" advertises $owner
    lab cont $owner
    within 10 "$owner withdraws its route when it resumes" advertises_nothing $owner
    probed_enough whoever
    probed
    equal "the nodes never answered together" 0 "$overlap"
    within 60 "$owner stands by" healthy
done

story "other programs interfere"
on n1 sh -c 'ip -4 route flush table 179; ip -6 route flush table 179'
within 10 "the guard restores deleted routes" served_by n1
on n1 pkill -KILL -f 'holdfast-vip bgp-watch'
within 30 "the monitor restarts the BGP watcher" watcher_runs n1
on n1 sh -c 'cd /usr/sbin && cp holdfast-vip new && mv new holdfast-vip'
within 10 "after an upgrade, the watcher runs the new program" \
    on n1 sh -c 'test "$(readlink /proc/$(pgrep -f "^[^ ]*holdfast-vip bgp-watch")/exe)" = /usr/sbin/holdfast-vip'

story "the export is misconfigured"
check "BIRD exports without the MED" bird_exports 'where holdfast_route()'
within 20 "status warns" has_finding n2 bgp-wrong-med
check "BIRD exports nothing" bird_exports none
within 20 "status reports the outage" status_says n2 "$vip is unreachable: on its owner n1"
check "BIRD gets the filter back" bird_exports 'filter holdfast_export'
within 20 "the finding disappears" exits 1 has_finding n2 bgp-not-exported

story "sessions fail"
routed birdc 1 disable '"n1_*"' >/dev/null
within 10 "with one uplink left, router 1 forwards through router 2" eval "[ \"\$(routed via 1 $vip)\" = r2 ] && reachable"
check "and the VIP stays" owns_vip n1
routed pull n1 2
within 10 "without a session, the owner hands the VIP over" served_by n2
within 10 "status says why" status_says n2 'node n1 is not eligible: no BGP session is established for IPv4'
check "a move to that node is refused" says 'no BGP session' hf n2 resource move vip n1
routed stop n2
within 10 "without an eligible node, status names the cause" \
    status_says n1 "node n2 is not eligible: neither BIRD nor FRR's bgpd is running"
within 10 "the last owner keeps the address, as a graceful restart requires" owns_vip n2
check "the verdict is down" exits 2 hf n1 status --nagios
routed birdc 1 enable '"n1_*"' >/dev/null
routed plug n1 2
within 30 "the first node with a session takes the VIP" served_by n1
routed start n2
within 60 "both are eligible again" healthy

story "only the guard hangs"
on n1 pkill -STOP -x holdfast-guard
within 10 "the other node takes over" served_by n2
within 10 "the watcher withdraws the old route" advertises_nothing n1
on n1 pkill -CONT -x holdfast-guard
within 60 "the node stands by again" healthy

story "the VIP is deleted"
check "stop and delete" eval 'hf n1 --wait=60 resource stop vip && hf n1 --wait=60 configure delete vip vip-clone'
for n in n1 n2; do
    check "$n has no route" exports_nothing $n
    within 10 "the routers have none from $n" advertises_nothing $n
    within 10 "the watcher on $n has ended" exits 1 watcher_runs $n
done
finish
