#!/bin/bash
# left_behind.sh - commands and status tell the truth about a unit whose node has left without stopping it.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

story "a node whose guard is stopped leaves nothing behind"
units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit worker.service
check "the unit starts" hf n1 --wait=60 configure primitive worker systemd:worker op monitor interval=10s
check "it runs on n2" hf n1 --wait=60 resource move worker n2
check "the VIP, which cannot stop without a guard, is stopped" hf n1 --wait=60 resource stop vip
for how in stop "mask --now"; do
    check "the command succeeds after a $how" on n2 sh -c "systemctl $how holdfast-guard && sleep 2 && timeout 30 holdfast cluster stop"
    check "the unit has stopped" unit_is n2 worker inactive
    check "a guard runs" on n2 sh -c 'systemctl unmask holdfast-guard && systemctl start holdfast-guard && sleep 2'
    equal "it does not hold the node lease" 0 "$(on n2 holdfast-guard --status | grep -c 'node/2: owning')"
    check "n2 returns" hf n2 --wait=60 cluster start
    within 90 "so does the unit" unit_is n2 worker active
    check "the cluster is idle" settled n1
done
check "the VIP is started" hf n1 --wait=60 resource start vip

story "the node of an unmanaged unit leaves"
check "it is unmanaged" hf n1 --wait=60 resource unmanage worker
check "n2 leaves" hf n2 --force cluster stop
check "managing it again has no effect" exits 1 hf n1 --wait=20 resource manage worker
check "a restart names the cause" says "left without stopping" hf n1 resource restart worker
check "no maintenance is blamed" eval 'hf n1 resource status worker | grep "not monitored"'
check "a stop fails" exits 1 hf n1 --wait=20 resource stop worker
check "so does a second one" exits 1 hf n1 --wait=20 resource stop worker
check "standby cannot empty the node" says "out of reach" hf n1 --wait=20 node standby n2
check "the unit still runs" unit_is n2 worker active
check "status says that it may" status_has "worker is meant to stop but may still be running on n2"

story "the other node restarts its daemons, and so loses the history"
check "they restart" on n1 /usr/libexec/holdfast/restart
within 30 "status still has doubts" status_has "worker is meant to stop but may still be running on n2"

story "that node is switched off"
check "n2 is off" lab off n2
check "a start fails" exits 1 hf n1 --wait=20 resource start worker
check "so does a second one" exits 1 hf n1 --wait=20 resource start worker
check "locate has doubts" eval 'hf n1 resource locate worker 2>&1 | grep "cannot tell"'
check "the administrator confirms" hf n1 --force fence confirm n2
within 60 "n1 starts the unit" unit_is n1 worker active

story "a second request waits for the first"
printf '[Service]\nExecStop=/bin/sleep 2\n' | put n1 /etc/systemd/system/worker.service.d/slow.conf
on n1 systemctl daemon-reload
check "a stop is requested" hf n1 resource stop worker
check "it is repeated" hf n1 --wait=60 resource stop worker
check "the unit has ended" is_down n1 worker
finish
