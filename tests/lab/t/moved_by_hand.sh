#!/bin/bash
# moved_by_hand.sh - what commands report after a unit was moved by hand in maintenance, and its new node has left.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

prints() { hf "${@:2}" >"$scratch/output" 2>&1; cat "$scratch/output"; grep -q -- "$1" "$scratch/output"; } # PATTERN NODE ARG...

begin() { # STORY
    story "$1"
    check "maintenance begins" hf n1 --wait=60 maintenance on
    check "the unit is started on n2" on n2 systemctl start worker
    check "it is stopped on n1" on n1 systemctl stop worker
    within 20 "n2 has parked it" eval 'hf n1 configure show xml | grep -c "holdfast-parked.*value=.*worker" | grep -x 2'
}

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit worker.service
check "the unit starts on n1" hf n1 --wait=60 configure service worker with vip gated=false stop-timeout=3s

story "the backup node leaves just after a start by hand"
owner=$(invocation n1 worker)
check "n2 starts the unit and stops" on n2 sh -c 'systemctl start worker && holdfast cluster stop'
check "it has stopped the unit" is_down n2 worker
check "n2 starts" hf n2 --wait=60 cluster start
equal "the owner's instance is undisturbed" "$owner" "$(invocation n1 worker)"

begin "the node leaves the cluster"
within 20 "explain does not say that it runs on n1" prints "now: last seen on n1" n1 explain worker
within 20 "the brief status names the other instance" prints "worker.*started outside the cluster on n2" n1 status --brief
check "a backup is made" on n1 sh -c 'echo correct horse battery >/tmp/pass && holdfast backup /tmp/backup --passphrase /tmp/pass'
check "n2 stops with a warning" prints "worker was started on n2 outside the cluster" n2 cluster stop
on n1 tar -C /tmp -c pass backup | on n2 tar -C /tmp -x
check "a restore of the wrong node warns" prints "this machine is named n2" n2 --dry-run restore /tmp/backup --node n1 --passphrase /tmp/pass
check "maintenance ends" hf n1 maintenance off
within 30 "locate says that n1 does not run it" eval 'hf n1 resource locate worker 2>&1 | grep "not running on n1"'
check "status does not present n2's report as current" status_lacks "n2: the unit"
check "n2 starts" hf n2 --wait=60 cluster start
within 30 "the unit returns to n1" unit_is n1 worker active
check "the failures are cleared" hf n1 --wait=60 resource cleanup

begin "the node is cut off"
lab cut n2 all
within 30 "n2 is offline" status_has "OFFLINE.*n2"
within 30 "maintenance ends" hf n1 maintenance off
within 60 "the resource waits for an operator" status_has "worker is waiting.*parked"
refute "a stop does not succeed" hf n1 --wait=20 resource stop worker
check "status says why" status_has "worker is meant to stop but may still be running on n2"
lab heal
within 60 "n2 stops the unit when it returns" is_down n2 worker
finish
