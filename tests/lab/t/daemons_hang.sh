#!/bin/bash
# daemons_hang.sh - systemd restarts a daemon that hangs, and the cluster continues without an administrator.
# shellcheck disable=SC2317
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

hang() { on "$1" systemctl kill --kill-who=main --signal=STOP "${@:2}"; } # NODE UNIT...
restarts() { on "$1" systemctl show --value -p NRestarts "${@:2}" | xargs; } # NODE UNIT...
has_restarted() { [ "$(restarts "$1" "$2")" = 1 ] && unit_is "$1" "$2" active; } # NODE UNIT

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit shop.service
check "the unit starts on n1" hf n1 --wait=60 configure service shop with vip gated=false

story "a resource moves to a node whose runner hangs"
check "the runner of n2 hangs" hang n2 holdfast-runner
check "so does the arbiter" hang arb holdfast-arbiterd
check "n1 goes to standby" hf n1 node standby n1
within 60 "n2 starts the unit" unit_is n2 shop active
check "it had ended on n1" is_down n1 shop
within 60 "the arbiter was restarted" has_restarted arb holdfast-arbiterd
equal "no daemon of n1 was restarted" "0 0 0 0" "$(restarts n1 holdfastd holdfast-guard holdfast-runner holdfast-arbiterd)"

story "the service fails while its node's holdfastd hangs"
check "the cluster is idle" settled n1
check "holdfastd hangs on the owner" hang n2 holdfastd
check "the service fails" on n2 systemctl stop shop
within 90 "it runs again" unit_is n2 shop active
check "holdfastd was restarted" has_restarted n2 holdfastd

story "the guard hangs on the only node that may serve"
check "the guard hangs" hang n2 holdfast-guard
within 60 "it is restarted" has_restarted n2 holdfast-guard
within 90 "the VIP answers" on client ping -c 1 -W 1 "$vip"
within 90 "the service runs" unit_is n2 shop active

story "a mistake in the file of a running lock server"
on n1 sh -c 'printf "[server]\nmax-hold = soon\n" >>/etc/holdfast/arbiter.conf'
check "check reports it" says 'the lock server cannot start on n1: .*arbiter.conf' hf n2 check
finish
