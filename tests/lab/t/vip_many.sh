#!/bin/bash
# vip_many.sh - more VIPs leave a node than agents may run at once.  They must move together, each to its own successor,
# except for those that have to wait or stay.
. "$(dirname "$0")/../stories.sh"

count=80
configuration() {
    local i
    for ((i = 1; i <= count; i++)); do
        echo "primitive v$i ocf:holdfast:VIP params nic=eth0 ip=10.78.0.$i/24 op monitor interval=60s role=Promoted"
        echo "clone c$i v$i meta promotable=true"
        echo "location first$i c$i role=Promoted 2000: n1"
        echo "location second$i c$i role=Promoted 1000: n$((2 + i % 2))"
    done
    echo "primitive user ocf:lab:Slow op stop timeout=300s"
    echo "colocation beside inf: user c80:Promoted"
    echo "order behind Mandatory: c80:promote user:start"
}
slow_agent() { # NODE: it stops when /mnt/go is there
    sed 's#^stop) #stop) until [ -e /mnt/go ]; do sleep 0.1; done; #' "$top/tests/bench/Mark" |
        put "$1" /usr/lib/ocf/resource.d/lab/Slow
    on "$1" sh -c 'chmod +x /usr/lib/ocf/resource.d/lab/Slow; mkdir -p /mnt/running /mnt/last'
}
has() { # NODE FIRST STEP LAST: the node has exactly these addresses
    diff <(seq "${@:2}") <(on "$1" ip -4 address show dev eth0 | sed -n 's/.* 10\.78\.0\.\([0-9]*\).*/\1/p' | sort -n)
}

story "$count VIPs on one node"
check "the lab is up" lab up --nodes 3 --guard --lease 3000 --token 3000
check "without fencing" hf n1 configure property stonith-enabled=false
within 60 "with leases" sh -c 'lab exec n1 holdfast-guard --status | grep -q "^lock cluster"'
for n in n1 n2 n3; do slow_agent $n; done
configuration | put n1 /root/vips.crm
for n in n2 n3; do check "$n waits" hf n1 node standby $n; done
check "they are configured" hf n1 --force --wait=200 configure load update /root/vips.crm
for n in n2 n3; do check "$n joins" hf n1 --wait=200 node online $n; done
check "one is left alone" hf n1 --wait=60 resource unmanage c79
check "all are on n1" has n1 1 1 $count
[ "$failed" = 0 ] || finish

story "the node is taken out of use"
# Each demotion blocks until /mnt/go exists.  VIPs after the first 48 can therefore move only through the list that the
# first agent gets.
on n1 mv /usr/lib/ocf/resource.d/holdfast/VIP /root/VIP
on n1 install /dev/stdin /usr/lib/ocf/resource.d/holdfast/VIP <<'AGENT'
#!/bin/sh
/root/VIP "$1" || exit
while [ "$1" = demote ] && [ ! -e /mnt/go ]; do sleep 1; done
AGENT
check "demotions may take long" hf n1 --wait=200 configure op_defaults timeout=300s
check "standby" hf n1 node standby n1
within 30 "the even ones are on n2" has n2 2 2 78
within 30 "the odd ones on n3" has n3 1 2 77
check "the one that is left alone, and the one whose user has not stopped, are on n1" has n1 79 1 80
on n1 touch /mnt/go
check "the cluster follows" settled n2 200
check "the one with the user has moved" has n2 2 2 80
check "the one that is left alone has not" has n1 79 1 79
refute "nothing has failed" sh -c 'lab exec n2 /usr/libexec/holdfast/compat/cibadmin -Q | grep fail-count'
finish
