#!/bin/bash
# stopped_guard.sh - a node shuts down although the daemons that stop its resources are not running.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

brief_has() { hf n1 status --brief | grep -- "$1"; }

is_well() {
    within 60 "both nodes are members" online n1 n1 n2
    within 60 "no resource is blocked" status_lacks 'blocked|FAILED'
    check "the VIP moves to n2" hf n1 --wait=60 resource move vip n2
    check "it answers" on client ping -c 1 -W 1 "$vip"
}

story "the guard was stopped first"
units_cluster
check "the guard stops" on n2 systemctl stop holdfast-guard
within 10 "the VIP is not ready there" brief_has 'not ready on n2'
check "the node restarts" on n2 timeout 40 holdfast cluster restart
is_well

story "the daemons are stopped one by one"
for unit in holdfast-guard corosync; do
    check "$unit stops" on n2 timeout 40 systemctl stop $unit
done
check "the node starts" hf n2 cluster start
is_well

story "the stop of the VIP has already failed"
check "the guard stops" on n2 systemctl stop holdfast-guard
check "n2 is in standby" hf n1 node standby n2
within 90 "the stop fails" status_has 'stop.* (failed|timed out)'
check "the node restarts" on n2 timeout 60 holdfast cluster restart
check "n2 is online" hf n1 node online n2
is_well

story "the guard and the runner crash during the shutdown"
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 3\n' | put_unit slow.service
check "a service with a slow stop" hf n1 --wait=60 configure service slow with vip gated=false
check "the shutdown begins" on n2 systemctl stop --no-block holdfastd
within 10 "the service is stopping" unit_is n2 slow deactivating
check "they crash" on n2 systemctl kill --kill-who=main --signal=KILL holdfast-guard holdfast-runner
within 20 "holdfastd has stopped" is_down n2 holdfastd
within 20 "the service runs on n1" unit_is n1 slow active

finish
