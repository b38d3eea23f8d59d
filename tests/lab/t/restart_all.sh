#!/bin/bash
# restart_all.sh - `systemctl restart "holdfast*"' on the owner moves its units, and blocks nothing.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit ledger.service
check "the unit starts on n1" hf n1 --wait=60 configure service ledger with vip gated=false stop-timeout=20s
within 30 "it runs there" unit_is n1 ledger active
instance=$(invocation n1 ledger)
has_been_replaced() { is_down n1 ledger || [ "$(invocation n1 ledger)" != "$instance" ]; }
has_no_jobs() { on n1 systemctl list-jobs | grep 'No jobs'; }

# The runner is paused so that all jobs are queued before the stop of the unit.
on n1 systemctl kill --kill-who=main --signal=STOP holdfast-runner
check "all of Holdfast's units are to restart" on n1 systemctl --no-block restart 'holdfast*'
on n1 systemctl kill --kill-who=main --signal=CONT holdfast-runner
within 30 "the restart ends" has_no_jobs
check "the unit was stopped" has_been_replaced
within 60 "both nodes are members" online n1 n1 n2
check "the cluster settles" settled n1
check "the stop has not failed" status_lacks 'FAILED|blocked'
finish
