#!/bin/bash
# vip_network.sh - VIPs with network problems: interfaces without a link, interfaces that appear late, and foreign
# addresses next to a VIP or in conflict with it.  The test checks which machine actually has the address.
. "$(dirname "$0")/../stories.sh"

has() { on "$1" ip -o address show | grep -qF " $2/"; } # NODE ADDRESS
only_on() { has "$1" "$3" && ! has "$2" "$3"; }         # NODE OTHER ADDRESS
nowhere() { ! has n1 "$1" && ! has n2 "$1"; }           # ADDRESS
second_interface() { # NAME NET: on each node, NET.N/24
    for n in 1 2; do
        on n$n sh -c "ip link add link eth0 name $1 type macvlan mode bridge && ip address add $2.$n/24 dev $1 &&
            ip link set $1 up" || return 1
    done
}
stays_on() { # NODE OTHER ADDRESS: for five seconds
    for _ in $(seq 25); do
        only_on "$@" || return 1
        sleep 0.2
    done
}

story "two nodes, an arbiter, a second network"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
check "a second interface" second_interface eth1 10.77.7
check "no fence device" hf n1 configure property stonith-enabled=false
check "a VIP on it" hf n1 --wait=30 configure vip 10.77.7.100/24 nic=eth1
check "it prefers n1" hf n1 --wait=30 configure location prefer vip-clone role=Promoted 100: n1
within 20 "that is where it is" only_on n1 n2 10.77.7.100

story "its interface goes down on the preferred node"
on n1 ip link set eth1 down
within 10 "the address moves" only_on n2 n1 10.77.7.100
check "and is not called back" stays_on n2 n1 10.77.7.100
on n1 ip link set eth1 up
within 40 "it comes back with the interface" only_on n1 n2 10.77.7.100

story "a parameter is changed where the address is"
check "a tracked command that is found in the PATH" hf n1 --wait=30 resource param vip set track_script "weight=2 killall -0 holdfastd"
check "the address is there" only_on n1 n2 10.77.7.100
check "another address" hf n1 --wait=30 resource param vip set ip 10.77.7.101/24
within 10 "is there in its place" eval 'only_on n1 n2 10.77.7.101 && nowhere 10.77.7.100'

story "an interface that comes late"
check "a VIP on eth2, which is not there, is not up" exits 1 hf n1 --wait=30 configure vip 10.77.8.100/24 id=late nic=eth2
within 30 "status says so" eval 'hf n1 status | grep "there is no network interface eth2"'
check "the interface comes" second_interface eth2 10.77.8
within 20 "so does the address" eval 'has n1 10.77.8.100 || has n2 10.77.8.100'

story "an address that another machine has"
mac=$(on client cat /sys/class/net/eth0/address)
check "the client takes two" on client sh -c "ip address add 10.77.0.150/24 dev eth0; ip address add fd77::150/64 dev eth0 nodad"
check "a VIP for one of them is not up" exits 1 hf n1 --wait=30 configure vip 10.77.0.150/24 id=taken
check "nor one for the other" exits 1 hf n1 --wait=30 configure vip fd77::150/64 id=taken6
within 10 "status names the machine" eval "hf n2 status | grep '10.77.0.150 is in use by another machine.*$mac'"
within 10 "and for IPv6" eval "hf n2 status | grep 'fd77::150 is in use by another machine.*$mac'"
check "the cluster does not have it" eval 'nowhere 10.77.0.150 && nowhere fd77::150'
on client sh -c "ip address del 10.77.0.150/24 dev eth0; ip address del fd77::150/64 dev eth0"
within 20 "it is free: the cluster has it" eval 'has n1 10.77.0.150 || has n2 10.77.0.150'
within 20 "and the other" eval 'has n1 fd77::150 || has n2 fd77::150'
on client ip address add 10.77.0.150/24 dev eth0
within 15 "somebody takes it meanwhile: status names him" eval "hf n2 status | grep '10.77.0.150 is in use by another machine.*$mac'"
check "the cluster keeps it" eval 'has n1 10.77.0.150 || has n2 10.77.0.150'
check "the verdict includes it" eval '{ hf n1 cluster health || true; } | grep vip-contested'
check "a client has learned the wrong MAC address" on arb ip neighbour replace 10.77.0.150 dev eth0 lladdr "$mac" nud reachable
on client ip address del 10.77.0.150/24 dev eth0
within 8 "the owner corrects that" eval "on arb ip neighbour show 10.77.0.150 | grep lladdr | grep -v $mac"
within 20 "the finding ends" eval '! { hf n1 cluster health || true; } | grep vip-contested'

story "the address is added by hand on the backup node"
check "with two prefixes" on n2 sh -c 'ip address add 10.77.7.101/24 dev eth1 && ip address add 10.77.7.101/32 dev eth1'
check "n2 enters standby" hf n1 --wait=30 node standby n2
check "that does not expose the copies" only_on n1 n2 10.77.7.101
check "the address is added before the VIP starts there" on n2 ip address add 10.77.7.101/24 dev eth1
check "the VIP starts and stops" eval 'hf n1 --wait=30 node online n2 && hf n1 --wait=30 node standby n2'
check "that address was left alone" on n2 ip address del 10.77.7.101/24 dev eth1
check "n2 returns" hf n1 --wait=30 node online n2

story "the address is changed in maintenance"
check "the maintenance begins" hf n1 --wait=30 maintenance on
check "the parameter is set" hf n1 resource param vip set ip 10.77.7.103/24
check "status shows the address that is served" eval 'hf n1 status | grep -F "vip (10.77.7.101/24): n1"'
check "the maintenance ends" hf n1 --wait=30 maintenance off
check "status shows the new one" eval 'hf n1 status | grep -F "vip (10.77.7.103/24)"'

story "what the owner speaks by"
check "IPv6 from the owner to the other node and back" eval 'on n1 ping -c 1 -W 2 fd77::2 && on n2 ping -c 1 -W 2 fd77::1'
finish
