#!/bin/bash
# gate_handover.sh - an owner that rejoins while its successor waits for the lock gives way, and logs the true reason.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

has_logged() { on "$1" journalctl -q -u holdfastd --grep "$2"; } # NODE PATTERN

story "the daemons restart while corosync hangs"
units_cluster
printf '[Service]\nExecStart=/usr/bin/socat TCP-LISTEN:8080,fork,reuseaddr EXEC:hostname\n' | put_unit shop.service
check "a gated unit on n1" hf n1 --wait=60 configure load update - <<'CRM'
primitive shop systemd:shop meta requires=lease gated=true resource-stickiness=200 op monitor interval=5s
location here shop 100: n1
CRM
on n1 systemctl kill --signal=STOP corosync
on n1 /usr/libexec/holdfast/restart &
within 30 "n2 orders its start" has_logged n2 'shop_start_0 on n2'
on n1 systemctl kill --signal=CONT corosync
wait $!
within 30 "n2 runs the unit" unit_is n2 shop active
check "n1 has stopped it" is_down n1 shop
refute "n1 does not blame a start by hand" has_logged n1 'not by the cluster'
check "nothing has failed" status_lacks FAILED
finish
