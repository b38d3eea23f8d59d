#!/bin/bash
# routes.sh - the routes, rules and addresses of VIPs next to those of the machine, with real guards and lock servers.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib.sh"
export LAB=${LAB:-routes-$$}
. "$top/tests/guard/guards.sh"

on() { lab exec "$1" sh -ec "$2"; }
shows() { lab exec "$1" ip "${@:3}" 2>&1 | grep -E -- "$2" || { lab exec "$1" ip "${@:3}"; false; }; } # NODE PATTERN ARG...
routing() { on "$1" 'for f in -4 -6; do ip $f rule; ip $f route show table all; done | grep -v -e fe80: -e ff00:'; }
routing_is() { diff <(echo "$2") <(routing "$1"); }
pings() { lab exec "$1" ping -q -c 1 -W 1 "${@:2}"; }
knows() { on client "ip neigh flush to $1; ping -q -c 1 -W 1 $1; ip neigh show $1 | grep $2"; } # ADDRESS MAC
mac() { lab exec "$1" cat /sys/class/net/eth0/address; }
serve() { start "$@" && ask "$1" promote web; }
move() { ask "$1" --successor "$2" demote web && await 10 master "$2" "$1"; }
kill_guard() { on "$1" 'p=$(pidof holdfast-guard); kill -KILL $p; while [ -e /proc/$p ]; do sleep 0.01; done'; }

story "two nodes with a default route, a rule and a second interface of their own"
check "the lab is up" lab up --nodes 2 --arbiter --peer none
lease=2s configure
for n in n1 n2; do
    on $n "ip route add default via 10.77.0.250; ip route add default via fd77::250; ip rule add from $vip table 9 priority 900
        ip link add link eth0 name eth1 type macvlan mode bridge; ip link set eth1 addrgenmode none; ip link set eth1 up
        ip link add far type veth peer name far1; ip link set far up; ip link set far1 up; ip address add 10.88.0.1/24 dev far"
    within 10 "$n hears the lock servers" says $n 'server.*200: answers'
done
on client 'ip address add 203.0.113.14/29 dev eth0; ip address add fd99::14/64 dev eth0 nodad'
own=$(routing n1)

story "every kind of route and rule"
routes="default via 10.77.0.250 src $vip; default via fd77::200 src $vip6; 10.9.0.0/16 via 10.88.0.9
    default via 192.0.2.1 onlink table 9 mtu 1400; blackhole 10.1.0.0/16; unreachable fd01::/64; prohibit 10.3.0.0/16
    throw 10.4.0.0/16 table 9; local 10.5.0.0/24 dev lo; 10.6.0.0/16 via 10.7.0.1; 10.7.0.1 dev eth0"
rules="from $vip table 9 priority 900; fwmark 0x10/0xf0 table 9; inet6 iif far prohibit
    from 10.8.0.0/16 to 10.2.0.0/16 table 9 priority 950; from 10.8.0.0/16 table 9 priority 950"
full=(ip="$vip/24 $vip6/64" virtual_routes="$routes" virtual_rules="$rules")
count() { [ "$(routing n1 | grep -Ec 'proto (18|keepalived)')" = "$1" ] || { routing n1; false; }; }
check "n1 serves" serve n1 "${full[@]}"
within 10 "all 16 are there" count 16
check "the VIP's default route is used" shows n1 "src $vip " route get 198.51.100.7
check "for IPv6, too" shows n1 "via fd77::200 .*src $vip6 " route get 2001:db8::7
check "the machine's own routes and rules are still there" eval '! diff <(echo "$own") <(routing n1) | grep "^<"'
check "a gateway is found on another interface" shows n1 'via 10.88.0.9 dev far' route get 10.9.0.1
check "onlink and mtu are set" shows n1 'via 192.0.2.1 dev eth0 .*onlink mtu 1400|mtu 1400 onlink' route show table 9
check "a mark selects a table" shows n1 'via 192.0.2.1 ' route get 198.51.100.7 mark 0x11
check "the types are set" on n1 'ip route | grep "^blackhole 10.1"; ip route | grep "^prohibit 10.3"; ip -6 route | grep "^unreach"'
served=$(routing n1 | sort)
as_served() { diff <(echo "$served") <(routing n1 | sort); }

story "something removes them"
on n1 'for f in -4 -6; do ip $f route flush table all proto 18; ip $f rule flush protocol 18; done'
within 10 "they are restored, with the same priorities" as_served
on n1 'ip link set far down; ip link set far up'
within 10 "a route returns with its interface" as_served
on n1 'ip route replace 10.1.0.0/16 dev far'
within 10 "a route that is replaced returns" shows n1 '^blackhole 10.1' route
on n1 'ip route del 10.1.0.0/16 dev far'

story "the guard is restarted"
kill_guard n1
guard n1 conf
within 10 "n1 serves again" is n1 8
within 10 "nothing is missing or there twice" as_served
check "the less specific of two rules is dropped from the VIP" start n1 "${full[@]:0:2}" virtual_rules="${rules%;*}"
check "the other rule stays" shows n1 '^950:.*to 10.2' rule
check "one rule less is there" count 15
check "n1 is demoted" ask n1 demote web
check "the machine has exactly what it had before" routing_is n1 "$own"

story "two VIPs share a route and a rule"
shared=(virtual_routes='10.6.0.0/16 via 10.77.0.250; fd06::/64 via fd77::250' virtual_rules='to 10.6.0.0/16 table 9')
check "one serves" serve n1 ip=$vip/24 "${shared[@]}"
check "the other, too" eval 'ask n1 start other ip=10.77.0.101/24 "${shared[@]}" && ask n1 promote other'
check "each is there once" count 3
check "the first VIP stops" ask n1 stop web
check "they stay" count 3
check "the second VIP stops" ask n1 stop other
check "they are gone" routing_is n1 "$own"

story "a route cannot be added"
check "n1 serves" serve n1 ip=$vip/24 virtual_routes='10.6.0.0/16 via 10.99.0.9'
within 10 "status names the route" says n1 'cannot add the route to 10.6.0.0/16 via 10.99.0.9'
on n1 'ip route add 10.99.0.9 dev far'
within 10 "it is added once its gateway is reachable" count 1
on n1 'ip route del 10.99.0.9 dev far'
check "n1 stops" ask n1 stop web

story "a guard of version 0.2.0 dies, and the VIP moves"
begin ip=$vip/24 virtual_routes='10.6.0.0/16 via 10.77.0.250' virtual_rules='to 10.6.0.0/16 table 9'
kill_guard n1
on n1 'ip rule flush protocol 18; ip rule add to 10.6.0.0/16 table 9' # that version did not mark its rules
within 10 "n2 takes over" is n2 8
guard n1 conf
within 10 "the next guard removes the route and the rule" routing_is n1 "$own"
within 10 "the VIP moves back" move n2 n1
check "n2 stops" ask n2 stop web
kill_guard n1
check "--clear succeeds" lab exec n1 /mnt/holdfast-guard --config /mnt/n1.conf --clear
check "and removes them, too" routing_is n1 "$own"
guard n1 conf
within 10 "n1 hears the lock servers" says n1 'server.*200: answers'

story "the IPv6 router flag"
check "n1 serves" serve n1 ip=$vip6/64
within 5 "a client learns the address" knows $vip6 "$(mac n1)"
is_router() { lab exec client ip neigh show "$vip6" | grep -w router; }
on n1 'sysctl -qw net.ipv6.conf.eth0.forwarding=1'
within 5 "an interface that forwards announces a router" eval 'ask n1 promote web; is_router'
on n1 'sysctl -qw net.ipv6.conf.eth0.forwarding=0'
within 5 "one that does not announces a host" eval 'ask n1 promote web; ! is_router'
check "n1 stops" ask n1 stop web

story "a VIP is the only address on its interface"
outer_works() { pings client 203.0.113.10 && pings client fd99::10 && pings "$1" 203.0.113.14 && pings "$1" fd99::14; }
outer=(ip='203.0.113.10/29 fd99::10/64' nic=eth1 vrid=64)
for n in n1 n2; do check "$n starts" start $n "${outer[@]}"; done
check "n1 is promoted" ask n1 promote web
within 10 "n1 and a host in the VIP's network reach each other" outer_works n1
check "n1 uses the VIP as the source there" on n1 'ip route get 203.0.113.14 | grep "src 203.0.113.10"; ip route get fd99::14 | grep "src fd99::10"'
within 10 "n2 learns of the owner from the lock" eval '! says n2 "passive until"'
guards STOP n1
within 10 "n2 takes over by itself" is n2 8
within 10 "and serves" outer_works n2
guards CONT n1
end
check "no route is left" routing_is n1 "$own"

story "a VIP on lo, with adverts on eth0"
for n in n1 n2; do on $n 'ip link del eth1'; done
begin ip=$vip/32 nic=lo advert_nic=eth0
within 5 "a client reaches n1" knows $vip "$(mac n1)"
guards STOP n1
within 10 "n2 takes over" is n2 8
within 5 "the client is told" shows client "$(mac n2)" neigh show $vip
check "n1 still has the address" shows n1 "$vip/32" address show lo
lab exec client /mnt/lab-arpprobe eth0 $vip 1 >"$scratch/probe"
check "but only n2 answers" eval 'grep -q "overlap-ms 0" "$scratch/probe" && grep -q "changes 0" "$scratch/probe" && knows $vip "$(mac n2)"'
guards CONT n1
end
check "it starts without advert_nic, too" start n1 ip=$vip/32 nic=lo
check "status then says that the gate does not protect it" says n1 'NOT protected'
check "n1 stops" ask n1 stop web

story "the virtual MAC address with strict reverse path filtering, and without a lock"
for n in n1 n2; do on $n 'sysctl -qw net.ipv4.conf.all.rp_filter=1'; done
begin ip="$vip/24 $vip6/64" use_vmac=true vrid=77 lock=none advert_int=1
answers() { lab exec client /mnt/lab-arpprobe eth0 "$1" 1 >"$scratch/probe" && grep -q 'changes 0' "$scratch/probe"; }
for n in n1 n2; do
    within 5 "a client reaches $n by the virtual MAC address" knows $vip 00:00:5e:00:01:4d
    within 5 "by IPv6, too" knows $vip6 00:00:5e:00:02:4d
    within 5 "so does the backup node" eval 'pings "$(other $n)" $vip && pings "$(other $n)" $vip6'
    on $n 'ip neigh flush all'
    check "the owner's ARP requests do not name the VIP" eval 'pings client $vip && shows client 00:00:5e neigh show $vip'
    check "only one MAC address answers for the VIP and the nodes" answers $vip,10.77.0.1,10.77.0.2
    [ $n = n2 ] || check "the VIP moves" move n1 n2
done
check "a node's own address has its real MAC address" knows 10.77.0.1 "$(mac n1)"
kill_guard n1
guard n1 conf
within 10 "a new guard takes the interfaces over" says n1 'last heard'
end
story "the virtual MAC address for IPv6 alone"
begin ip=$vip6/64 use_vmac=true vrid=77
end
equal "the settings of eth0 are restored" "0 0 1" \
    "$(on n1 'sysctl -n net.ipv4.conf.eth0.arp_ignore net.ipv4.conf.eth0.arp_announce net.ipv4.conf.all.rp_filter' | xargs)"
finish
