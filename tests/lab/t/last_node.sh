#!/bin/bash
# last_node.sh - one of two nodes is removed while it is off. If it boots again, it serves nothing.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

story "the local daemon is the first to stop"
units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 2\n' | put_unit slow.service
check "a resource on n1 stops slowly" hf n1 --wait=60 configure load update - <<'CRM'
primitive slow systemd:slow
location only slow -inf: n2
CRM
check "the whole cluster stops" hf n2 --wait=60 cluster stop --all
check "the command has waited for n1" is_down n1 slow
for n in n1 n2; do check "$n starts" hf $n cluster start; done
within 60 "the resource runs again" unit_is n1 slow active
check "it is deleted" hf n1 --wait=60 --force configure delete slow
within 60 "the VIP moves to n1" hf n1 --wait=60 resource move vip n1

story "the node has left its resources running"
check "a resource follows the VIP" hf n1 --wait=60 configure load update - <<'CRM'
primitive d ocf:heartbeat:Dummy
colocation follows inf: d vip-clone:Promoted
CRM
check "no constraint names n1" hf n1 --wait=60 resource clear vip
check "it still has the VIP" has_vip n1
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "the cluster stops on n1" hf n1 --force cluster stop
within 30 "n2 is alone" online n2 n2
check "node delete names the right command" says 'holdfast fence confirm n1' hf n2 node delete n1
check "n1 cannot be removed" says 'may still be running' hf n2 leave n1

story "the node is off"
lab off n1 >/dev/null
check "that is confirmed" hf n2 --force fence confirm n1
check "the maintenance ends" hf n2 maintenance off
within 60 "n2 serves" has_vip n2
check "n1 is removed" hf n2 leave n1

story "the last node depends on the arbiter"
within 60 "the arbiter knows that" eval 'hf arb status | grep "1 of . nodes connected"'
check "it warns when it is stopped" eval 'hf arb cluster stop 2>&1 | grep "takes the service down"'
check "it starts" hf arb cluster start
within 60 "n2 serves" has_vip n2

story "the removed node boots again"
check "its power is on" lab on n1
within 60 "it sees that n2 holds the lock" eval 'on n1 holdfast-guard --status | grep "^lock cluster.*n2"'
sleep 10
refute "it does not serve" has_vip n1
check "n2 still does" has_vip n2

story "the last node gives up the arbiter"
lab off n1 >/dev/null
equal "the record of the removal has its documented format" n1 "$(on n2 cat /var/lib/holdfast/last-removed)"
check "a misspelled name is refused" says "there is no node 'm1'" hf n2 --force leave m1
check "and the lock servers stay" on n2 test -e /var/lib/holdfast/lock-servers.conf
# The restart of holdfastd takes longer than the lease.
printf '[Service]\nRestartSec=4\n' | put n2 /run/systemd/system/holdfastd.service.d/slow.conf
on n2 systemctl daemon-reload
check "the addresses are watched" on n2 systemd-run -p StandardOutput=file:/run/addresses ip monitor address
check "the command succeeds" hf n2 --force leave n1
lab off arb >/dev/null
sleep 8 # longer than the lease
within 60 "n2 serves" has_vip n2
refute "it has never dropped the VIP" on n2 grep -F "$vip" /run/addresses

story "a single node waits for no other owner of its VIP"
check "the guard stops" on n2 systemctl stop holdfast-guard
within 60 "the VIP lapses" exits 1 on client ping -c 1 -W 1 "$vip"
on n2 sed -i '/^[[:space:]]*token:/d; /^totem/a token: 100000' /etc/corosync/corosync.conf
check "another owner would need minutes to notice a partition" on n2 corosync-cfgtool -R
check "the guard starts" on n2 systemctl start holdfast-guard
within 30 "the VIP answers" on client ping -c 1 -W 1 "$vip"

story "the last node leaves"
on n2 sed -i '/^arbiter/d; /^key/d' /etc/holdfast/guard.conf # as in a cluster that never had an arbiter
check "the command succeeds" hf n2 --force leave
check "the machine is not taken for an arbiter" says 'holdfastd is not running' hf n2 status
finish
