#!/bin/bash
# gate_slice.sh - a stop of a gated unit's slice removes its cgroup, but the unit returns behind the same gate.
# shellcheck disable=SC2317 # the functions are called by within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"
. "$top/tests/lab/units.sh"

story "the slice is restarted on the owner"
units_cluster
for n in n1 n2; do install_web_unit $n; done
check "a gated service" hf n1 --wait=60 configure service web with vip gated=true
within 30 "n1 answers" answers n1
within 30 "behind the gate" status_has 'service gate: \[ web'
[ "$failed" = 0 ] || finish
check "the cluster's start has not needed the standing gate" eval '! on n1 systemctl show -p ConditionResult holdfast-gate-web | grep yes'
check "the restart" on n1 systemctl restart holdfast-web.slice
within 30 "n1 answers again" answers n1

story "the drop-ins are reverted"
has_standing_gate() { on "$1" systemctl show -p DropInPaths web | grep zz-holdfast-gate; } # NODE
check "while systemd is re-executed" on n2 sh -c \
    'pkill -STOP -x holdfast-units; systemctl daemon-reexec; systemctl revert web; pkill -CONT -x holdfast-units'
within 10 "the gate is restored" has_standing_gate n2
check "on the owner" on n1 systemctl revert web
within 10 "the gate is restored" has_standing_gate n1
check "the unit can be restarted there" on n1 systemctl restart web
within 30 "n1 answers again" answers n1
check "closing a bound gate changes nothing" on n1 /usr/libexec/holdfast/holdfast-units close web web.service
within 30 "behind the gate" status_has 'service gate: \[ web'

story "the owner's holdfastd hangs, and the node is cut off"
on n1 systemctl service-watchdogs no
on n1 systemctl kill --kill-who=main -s STOP holdfastd
lab cut n1 n2
lab cut n1 arb
within 60 "n2 takes over" answers n2
check "n1 is silent" is_silent n1
check "the slice is restarted again" on n1 systemctl restart holdfast-web.slice
within 30 "the unit runs" answers_locally n1
check "n1 is still silent" is_silent n1
finish
