#!/bin/bash
# sick_boot.sh - a cluster boots without DNS, a guard without memory for its gate, and the last node with a full disk.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need strace

answers() { on client ping -c 1 -W 1 "$vip"; }
gate_is() { hf n2 status | grep "Gate: $1"; }

story "the arbiter is given by a name that only /etc/hosts knows, until the next boot"
check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000 --disk 120
for machine in n1 n2 arb; do
    on $machine sh -c 'echo "10.77.0.200 judge.example" >>/etc/hosts; rm -f /etc/resolv.conf; echo nameserver 10.77.0.250 >/etc/resolv.conf'
done
check "setup" hf n1 setup web --arbiter judge.example --lease 2s
check "the arbiter joins" hf arb join "$(join_token arbiter)"
check "the node joins" hf n2 join "$(join_token node)"
within 60 "both nodes are members" online n1 n1 n2
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
within 30 "it answers" answers
[ "$failed" = 0 ] || finish

story "both nodes boot without DNS"
lab off n1 && lab off n2 && lab on n1 && lab on n2
refute "the name does not resolve" on n1 timeout 3 getent hosts judge.example
within 50 "the VIP answers" answers
within 60 "both nodes are members" online n1 n1 n2
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "a guard boots while the kernel has no memory for its gate"
on n2 install -D /dev/stdin /etc/systemd/system/holdfast-guard.service.d/short.conf <<'UNIT'
[Service]
ExecStart=
ExecStart=+strace -D -I1 -o /dev/null -e trace=bpf -e inject=bpf:error=ENOMEM holdfast-guard
UNIT
lab off n2 && lab on n2
within 60 "it works without the kernel's gate" gate_is "user space"
on n2 rm /etc/systemd/system/holdfast-guard.service.d/short.conf
check "the shortage ends" on n2 pkill -x strace
within 15 "the gate is in the kernel" gate_is kernel
within 60 "both nodes are members" online n1 n1 n2

story "the last node boots with a full disk, and needs the arbiter"
check "the disk of n2 is full" lab disk n2 full
lab off n1
within 20 "n2 takes over" has_vip n2
lab off n2 && lab on n2
within 50 "the VIP answers" answers
finish
