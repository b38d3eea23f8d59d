#!/bin/bash
# runner_hangs.sh - a resource that moves to a node whose runner hangs starts without an administrator.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit shop.service
check "the unit starts on n1" hf n1 --wait=60 configure service shop with vip gated=false
healthy_runner=$(invocation n1 holdfast-runner)
check "the runner of n2 hangs" on n2 systemctl kill --kill-who=main --signal=STOP holdfast-runner
check "n1 goes to standby" hf n1 node standby n1
within 60 "n2 starts the unit" unit_is n2 shop active
check "it had ended on n1" is_down n1 shop
check "the runner of n1 was not restarted" test "$healthy_runner" = "$(invocation n1 holdfast-runner)"
finish
