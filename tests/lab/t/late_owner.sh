#!/bin/bash
# late_owner.sh - all daemons stop during a maintenance, which ends before the owner's daemon is back.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 3\n' | put_unit worker.service
check "a service follows the VIP" hf n1 --wait=60 configure service worker with vip gated=false
instance=$(invocation n1 worker)

story "only the owner stops in maintenance"
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "the owner leaves" hf n1 --wait=60 cluster stop
check "the maintenance ends" hf n2 maintenance off
hf n2 status --brief | tee "$scratch/brief"
refute "the service is no longer said to be in maintenance" grep 'in maintenance' "$scratch/brief"
check "the owner returns" hf n1 --wait=60 cluster start
check "the cluster settles" settled n1 120

story "the cluster stops in maintenance"
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "the command announces no outage" eval 'hf n1 --wait=60 cluster stop --all 2>&1 | grep "keep running"'
check "the backup node starts" hf n2 --wait=60 cluster start
within 30 "it reports no outage" eval 'hf n2 status | grep "^Health: degraded"'

story "the owner returns after the maintenance"
check "the maintenance ends" hf n2 maintenance off
within 30 "n2 bids for the VIP" eval 'hf n2 status | grep Promoting'
check "the owner starts" hf n1 --wait=60 cluster start
check "the cluster settles" settled n1 120
check "n2 has not waited for its promotion to time out" on n2 grep 'ending the promotion' /var/lib/holdfast/chronicle
on n2 systemctl kill --kill-who=main -s KILL holdfastd
within 60 "n2 reports its history again" eval 'on n2 systemctl is-active holdfastd && online n2 n1 n2 && settled n2'
refute "the promotion is no failure in it" grep -i 'promote failed' <(hf n1 status)
refute "and the VIP was not restarted there" on n2 grep 'stop of vip' /var/lib/holdfast/chronicle
check "the VIP has stayed" has_vip n1
equal "so has the service" "$instance" "$(invocation n1 worker)"

story "holdfastd dies during a restart of the service"
hf n1 resource restart worker >"$scratch/restart" 2>&1 &
within 30 "the service stops" unit_is n1 worker deactivating
on n1 systemctl kill --kill-who=main -s KILL holdfastd
wait
within 60 "it starts again" unit_is n1 worker active
finish
