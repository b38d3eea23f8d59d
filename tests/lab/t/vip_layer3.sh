#!/bin/bash
# vip_layer3.sh - a VIP without layer 2, with a probe port, on a network that answers every ARP request.
# The client and the nodes reach the VIP by static routes, so the client can ask each node by itself.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
vip=192.0.2.10 vip6=2001:db8::10 port=62000

has() { on "$1" ip -o address show dev lo | grep -qF " $vip/32"; } # NODE
answers_by() { # GATEWAY GATEWAY6: for both addresses
    on client sh -c "ip route replace $vip via $1; ip route replace $vip6 via $2; ping -qc 1 -W 1 $vip && ping -qc 1 -W 1 $vip6"
}
silent_by() { # GATEWAY GATEWAY6: the node answers for its own addresses only
    on client sh -c "ip route replace $vip via $1; ip route replace $vip6 via $2
        ping -qc 1 -W 1 $1 && ping -qc 1 -W 1 $2 && ! ping -qc 1 -W 0.3 $vip && ! ping -qc 1 -W 0.3 $vip6"
}
serves() { answers_by "10.77.0.${1#n}" "fd77::${1#n}"; } # NODE
is_silent() { silent_by "10.77.0.${1#n}" "fd77::${1#n}"; }
probe() { on client curl -fsS -m 2 "http://$1:$port/health"; } # HOST
port_is_open() { probe "10.77.0.${1#n}" && probe "[fd77::${1#n}]"; }
port_is_refused() { exits 7 probe "10.77.0.${1#n}" && exits 7 probe "[fd77::${1#n}]"; }
status_says() { hf n2 status | grep -E -- "$1"; }
guard() { on "$1" sh -c "kill -$2 \$(pidof holdfast-guard)"; } # NODE SIGNAL
counted() { on client nft list counter netdev watch noise | awk '$1 == "packets" { print $2 }'; }
traces() { on "$1" sh -c 'ip -br address show dev lo; tc qdisc show; ss -Hltn sport 62000; ls /sys/fs/bpf/holdfast | grep link'; }
is_as_before() { diff <(echo "$before") <(traces "$1"); }

check "a lab" lab up --nodes 2 --arbiter --lease 1000 --token 3000
check "no fence device" hf n1 configure property stonith-enabled=false
[ "$failed" = 0 ] || finish
before=$(traces n1)

story "the network answers every ARP request"
on client ip route add local 10.77.0.96/28 dev lo
check "an ordinary VIP does not come up" exits 1 hf n1 --wait=30 configure vip 10.77.0.100/24 id=cloud
within 10 "status names the remedy" status_says "answers every ARP request.*'holdfast resource param cloud set announce none'"
check "the remedy works" hf n1 --wait=30 resource param cloud set announce none
within 10 "the VIP has an owner" status_says 'cloud \(10.77.0.100/24\): n[12]$'
check "it is deleted" hf n1 --wait=30 --force configure delete cloud-clone cloud

story "a VIP without layer 2"
check "VRRP settings are refused" says 'require announce=arp' hf n1 configure vip $vip announce=none vrid=7
on client nft -f - <<NFT
table netdev watch {
    counter noise {}
    chain in {
        type filter hook ingress device eth0 priority 0
        meta l4proto 112 counter name noise
        arp daddr ip $vip counter name noise
        icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } @th,64,32 0x20010db8 counter name noise
    }
}
NFT
check "it is created" hf n1 --wait=30 configure vip $vip $vip6 announce=none probe_port=$port
check "it moves to n1" eval 'hf n1 --wait=30 resource move vip n1 && hf n1 --wait=30 resource clear vip'
check "a second VIP cannot have its port" says 'also belongs to VIP' hf n1 configure vip 192.0.2.11 announce=none probe_port=$port
within 10 "n1 serves it on lo" eval 'has n1 && serves n1'
check "and answers on the probe port" port_is_open n1
check "n2 does not" port_is_refused n2
check "status describes it" status_says 'No layer 2 \(announce=none\), ownership by lock'
within 20 "the cluster is healthy" status_says '^Health: healthy'

story "the owner's guard is frozen"
guard n1 STOP
within 10 "n2 takes over" eval 'serves n2 && port_is_open n2'
check "n1 still has the address" has n1
check "but does not answer for it" is_silent n1
check "its guard still listens on the probe port" listens n1 "*:$port"
check "but connections are refused" port_is_refused n1
on n1 sh -c 'ip link add link eth0 name late type macvlan mode bridge; ip address add 10.77.9.1/24 dev late
    ip address add fd79::1/64 dev late nodad; ip link set late up; sysctl -qw net.ipv4.conf.eth0.arp_ignore=1'
on client sh -c 'ip address add 10.77.9.250/24 dev eth0; ip address add fd79::250/64 dev eth0 nodad'
if grep -qs bpf_nf_link /sys/kernel/btf/vmlinux; then
    within 10 "an interface that appears now is covered" silent_by 10.77.9.1 fd79::1
else
    skip "an interface that appears now is covered" "this kernel has no BPF programs at netfilter's hooks"
fi
guard n1 CONT
within 10 "the guard removes the address when it resumes" exits 1 has n1
check "the VIP moves back" eval 'hf n1 --wait=30 resource move vip n1 && hf n1 --wait=30 resource clear vip'
within 10 "it is served on the new interface" answers_by 10.77.9.1 fd79::1
equal "no node sent an advert, a probe or an announcement" 0 "$(counted)"
on n1 ip link delete late
on client ip address delete fd79::250/64 dev eth0

story "a drill"
within 20 "the cluster is healthy" status_says '^Health: healthy'
check "without a route to the VIP, it is refused" says 'does not answer pings' hf n1 drill
on n2 ip route add $vip via 10.77.0.1
check "with one, it measures the outage" eval "hf n1 drill | grep -E 'n2 took over. Outage [0-9]{3,} ms, overlap unknown'"
check "n1 is the owner again" serves n1

story "the owner's guard is killed and restarted"
guard n1 KILL
within 10 "n2 takes over" serves n2
check "n1 is silent" is_silent n1
lab start n1 >/dev/null
within 10 "the next guard removes the address" exits 1 has n1

story "the VIP is deleted"
check "it is stopped and deleted" eval 'hf n1 --wait=60 resource stop vip && hf n1 --wait=60 configure delete vip vip-clone'
for n in n1 n2; do within 10 "$n is as it was before" is_as_before $n; done
finish
