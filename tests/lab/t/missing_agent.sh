#!/bin/bash
# missing_agent.sh - a deleted resource whose agent is missing blocks its successor until it is known to have stopped.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
. "$top/tests/lab/marker.sh"

load() { # ID NODE
    hf n2 --force configure load replace - <<CRM
property stonith-enabled=false
primitive $1 ocf:lab:marker op stop timeout=3s
location here $1 inf: $2
CRM
}
successor_runs() { on n2 test -e /run/marker-next; }

stays_blocked() {
    sleep 3
    within 30 "status has the hint" says_any n2 'm is no longer configured.*--force resource cleanup m'
    refute "the successor waits" successor_runs
}

replace_without_agent() {
    agent n1
    check "m is configured" load m n1
    within 60 "it runs on n1" marked n1
    check "the cluster is idle" settled n2
    on n1 rm /usr/lib/ocf/resource.d/lab/marker
    check "it is replaced" load next n2
    stays_blocked
    check "a cleanup" hf n2 resource cleanup
    stays_blocked
}

story "nothing makes the cluster forget the resource"
units_cluster
agent n2
replace_without_agent
check "a forced refresh without a name" hf n2 --force resource refresh
stays_blocked
check "the daemons restart" on n1 /usr/libexec/holdfast/restart
stays_blocked
sleep 30 # until the periodic search
on n1 systemctl kill --kill-who=main --signal=KILL holdfastd
stays_blocked
lab cut n1 all
sleep 35 # longer than the hold time
refute "the successor also waits for a lost node" successor_runs
lab heal
within 60 "n1 is back" online n2 n1 n2
stays_blocked

story "the agent returns"
agent n1
within 60 "the successor starts" successor_runs
check "never on two nodes" never_two

story "the administrator confirms the stop"
replace_without_agent
on n1 rm /run/marker-m
check "a forced cleanup" hf n2 --force resource cleanup m
within 30 "the successor starts" successor_runs
within 30 "nothing stays parked" eval '! hf n2 configure show xml | grep holdfast-parked'

story "the node reboots"
replace_without_agent
power_off n1
lab on n1
within 90 "the successor starts" successor_runs

story "a missing agent blocks a shutdown"
on n2 rm /usr/lib/ocf/resource.d/lab/marker
check "the shutdown begins" on n2 systemctl stop --no-block holdfastd
within 30 "the stop fails" says_any n2 blocked
check "cluster start keeps to its time limit" says "still shutting down" on n2 timeout 60 holdfast --wait=2 cluster start
agent n2
check "it succeeds once the agent is back" hf n2 --wait=120 cluster start
finish
