#!/bin/bash
# anycast.sh [bird|frr|mixed] - a VIP with announce=anycast in front of HAProxy, on three nodes and the routers of tests/lab/routed.
# The routers spread the clients over all nodes that announce it.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
need bird birdc haproxy
vip=192.0.2.10 vip6=2001:db8::10

routed() { "$top/tests/lab/routed" "$@"; }
announced_by() { # NODE...: both routers use exactly these nodes for both addresses
    local k address found
    for k in 1 2; do
        for address in $vip $vip6; do
            found=$(routed via $k "$address" | xargs -n 1 | sort | xargs)
            [ "$found" = "$*" ] || { echo "router $k forwards $address to: $found"; return 1; }
        done
    done
}
has() { on "$1" ip -o address show dev lo | grep -qF " $vip/32"; } # NODE
status_says() { hf n1 status | grep -E -- "$1"; }
json_says() { hf n1 --json status | jq -e "$1"; }
# The backend logs each request with the address of the proxy that sent it.
answered_by() { # NODE...: exactly these serve 60 requests, and none fails
    local found
    on client sh -c ": >/root/requests; for i in \$(seq 60); do curl -fsS -m 3 -o /dev/null http://$vip/ || exit; done" || return 1
    found=$(on client sed -n 's/^10.77.0.\([0-9]*\) .*GET.*/n\1/p' /root/requests | sort -u | xargs)
    [ "$found" = "$*" ] || { echo "the requests came through: $found"; return 1; }
}
guard() { on "$1" sh -c "kill -$2 \$(pidof holdfast-guard)"; } # NODE SIGNAL

check "a lab" lab up --nodes 3 --guard --lease 1000 --token 3000
check "routers that use all paths" routed up --multipath --daemon "${1:-bird}"
for k in 1 2; do routed router $k sysctl -qw net.ipv4.fib_multipath_hash_policy=1; done
on client sh -c 'mkdir /root/www; cd /root/www; setsid python3 -m http.server -b 10.77.0.250 8080 </dev/null >>/root/requests 2>&1 &'
for n in n1 n2 n3; do hf n1 node attribute $n set fine 1 >/dev/null; done
check "one command creates the VIP and HAProxy" \
    hf n1 --wait=60 configure haproxy $vip/32 $vip6/128 to 10.77.0.250:8080 announce=anycast track_attribute=fine
[ "$failed" = 0 ] || finish

story "every node announces the address"
within 20 "the routers use all three" announced_by n1 n2 n3
within 20 "and all three serve" answered_by n1 n2 n3
within 20 "the cluster is healthy" status_says '^Health: healthy'
check "status promises no single owner" status_says 'Anycast: there is no single owner'
check "and so does its JSON" json_says '.vips[0] | .announce == "anycast" and ."single-owner" == false and .owner == "n1 n2 n3"'
check "the timeline has no move" exits 1 eval 'hf n1 history story | grep -i moved'
check "a move is refused" says 'no owner' hf n1 resource move vip n2
check "a drill is refused" says 'no owner' hf n1 drill

story "a node is drained"
check "the delay is lengthened" hf n1 --wait=60 resource param vip set withdraw_delay 8
hf n1 node standby n3 >/dev/null
within 20 "it withdraws its route" eval '! on n3 ip route show table 179 | grep .'
check "its HAProxy still answers" on n3 curl -fsS -m 3 -o /dev/null "http://$vip/"
within 20 "the routers stop using it" announced_by n1 n2
check "the cluster settles" settled n1
check "the address is gone" exits 1 has n3
check "and so is HAProxy" exits 1 runs n3 "$serving_haproxy"
check "the delay is shortened" hf n1 --wait=60 resource param vip set withdraw_delay 1
check "the node returns" hf n1 --wait=60 node online n3
within 20 "and announces again" announced_by n1 n2 n3

story "a node is not healthy"
hf n1 node attribute n2 set fine 0 >/dev/null
within 20 "a tracked item withdraws its route" announced_by n1 n3
within 20 "status says why" status_says 'n2: withdrawn, FAULT: attribute-fine'
check "the verdict is degraded" exits 1 hf n1 status --nagios
hf n1 node attribute n2 set fine 1 >/dev/null
within 30 "it announces again" announced_by n1 n2 n3
check "HAProxy is banned from a node" hf n1 --wait=60 resource ban haproxy-clone n2
within 20 "so that node does not announce" announced_by n1 n3
check "the others serve all clients" answered_by n1 n3
check "the ban is lifted" hf n1 --wait=60 resource clear haproxy-clone
within 20 "it announces again" announced_by n1 n2 n3
check "the VIP is banned from a node" hf n1 --wait=60 resource ban vip-clone n1
within 20 "so that node does not announce" announced_by n2 n3
check "the ban is lifted" hf n1 --wait=60 resource clear vip-clone
within 20 "it announces again" announced_by n1 n2 n3
routed stop n2
within 20 "status names a node without a routing daemon" status_says 'node n2 is not eligible'
check "it still serves, as a graceful restart requires" on n2 curl -fsS -m 3 -o /dev/null "http://$vip/"
routed start n2
within 60 "it announces again" announced_by n1 n2 n3

story "a proxy loses its servers"
on n2 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }; add rule inet path out tcp dport 8080 reject'
within 15 "its node withdraws the address" announced_by n1 n3
on n2 nft delete table inet path
within 30 "and announces it again" announced_by n1 n2 n3

story "a guard fails"
guard n2 KILL
lab start n2 >/dev/null
within 20 "a restarted guard keeps serving" answered_by n1 n2 n3
guard n2 STOP
within 20 "the route of a frozen guard is withdrawn" announced_by n1 n3
guard n2 CONT
within 60 "and returns with the guard" announced_by n1 n2 n3
within 60 "the cluster is healthy" status_says '^Health: healthy'

story "the service stops"
check "HAProxy is stopped" hf n1 --wait=60 resource stop haproxy-clone
for n in n1 n2 n3; do check "$n has no address" exits 1 has $n; done
check "status says that it is not served" status_says "$vip is not (served|promoted)|vip-clone is not promoted"
check "HAProxy is started" hf n1 --wait=60 resource start haproxy-clone
within 20 "all announce again" announced_by n1 n2 n3

story "the VIP gets a single owner"
check "announce becomes bgp" hf n1 --wait=60 resource param vip set announce bgp
within 30 "one node owns it" status_says '^  \* vip \(.*\): n[123]$'
check "it is deleted" eval 'hf n1 --wait=60 resource stop vip && hf n1 --wait=60 --force configure delete vip vip-clone'
for n in n1 n2 n3; do check "$n has no address" exits 1 has $n; done
finish
