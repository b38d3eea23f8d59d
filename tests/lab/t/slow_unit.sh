#!/bin/bash
# slow_unit.sh - a unit that is slow to stop has ended, with all its parts, before the other node starts it.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

story "systemd would wait longer than the stop timeout"
units_cluster
put_unit deaf.service <<'UNIT'
[Unit]
RefuseManualStop=yes
[Service]
ExecStart=/bin/sh -c 'trap "" TERM; exec sleep infinity'
UNIT
put_unit deaf-job.service <<'UNIT'
[Unit]
PartOf=deaf.service
[Service]
ExecStart=/bin/sh -c 'trap "" TERM; exec sleep infinity'
UNIT
check "the unit starts on n1" hf n1 --wait=60 configure service deaf with vip gated=false stop-timeout=10s
check "a part of it starts too" on n1 systemctl start deaf-job
within 30 "n1 claims the node lease" claims_lease n1
check "n1 is cut off" lab cut n1 all
within 30 "n1 begins to stop the unit" unit_is n1 deaf deactivating
sleep 5 # half of the stop timeout
check "its runner crashes" on n1 systemctl kill --signal=KILL holdfast-runner
within 60 "n2 starts the unit" unit_is n2 deaf active
check "it had ended on n1" is_down n1 deaf
check "its part had ended too" is_down n1 deaf-job
check "the network is repaired" lab heal
within 60 "both nodes are members" online n1 n1 n2
check "the stop has not failed" status_lacks 'FAILED|blocked'

story "a restart is interrupted"
instance=$(invocation n2 deaf)
has_restarted() { unit_is n2 deaf active && [ "$(invocation n2 deaf)" != "$instance" ]; }
check "the command is killed during the stop" exits 137 on n2 timeout -s KILL 3 holdfast resource restart deaf
check "the unit ends" on n2 systemctl kill --signal=KILL deaf
within 60 "it starts again" has_restarted

story "a restart by hand is slow"
check "it begins" on n2 systemctl --no-block restart deaf
within 30 "status reports the outage" eval 'status_has "deaf.service .*stopped or restarted" && status_has "Health: down"'
check "the old process ends" on n2 systemctl kill --signal=KILL deaf
within 30 "the finding is gone" status_lacks 'stopped or restarted'

story "cluster stop cannot stop a unit without holdfastd"
within 30 "n2 still has the unit" unit_is n2 deaf active
printf '[Service]\nRestart=no\n' | put_unit holdfastd.service.d/once.conf
check "holdfastd is killed" on n2 systemctl kill --kill-who=main --signal=KILL holdfastd
check "the command says so" says "without stopping the resources" hf n2 cluster stop
check "the cluster starts again" hf n2 --wait=60 cluster start

story "holdfastd is killed during cluster stop, while the unit is parked"
within 30 "n2 still has the unit" unit_is n2 deaf active
within 60 "the node is in maintenance" hf n1 --wait=60 node maintenance n2
within 30 "the unit is parked" eval 'hf n1 node attribute n2 show holdfast-parked | grep -w deaf'
printf '[Service]\nExecStop=/bin/kill -KILL $MAINPID\nExecStop=/bin/sleep 1\n' | put n2 /etc/systemd/system/holdfastd.service.d/kill.conf
on n2 systemctl daemon-reload
check "the command says so" says "without stopping the resources" hf n2 --force cluster stop

agent() { on n1 timeout 60 /usr/libexec/holdfast/holdfast-systemd "$@"; } # ACTION UNIT
stops_worker() { # UNIT
    check "$1 starts" agent start "$1"
    within 10 "the worker runs" on n1 test -e /run/working
    check "$1 stops" agent stop "$1"
    check "the worker had ended" on n1 test ! -e /run/working
}

story "a unit that refuses manual stops was started by hand"
printf '[Unit]\nRefuseManualStop=yes\n[Service]\nExecStart=/bin/sleep infinity\n' | put_unit stubborn.service
check "it starts" on n1 systemctl start stubborn
check "the cluster stops it" agent stop stubborn
check "it has ended" is_down n1 stubborn

put n1 /run/worker <<'SCRIPT'
trap 'sleep 2; while [ -e /run/busy ]; do sleep 0.2; done; rm /run/working; exit' TERM
touch /run/working
while :; do sleep 0.2; done
SCRIPT

story "a stop waits for the parts of parts"
printf '[Unit]\nWants=inner.target\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n' | put_unit outer.service
printf '[Unit]\nPartOf=outer.service\nWants=worker.service\n' | put_unit inner.target
printf '[Unit]\nBindsTo=inner.target\n[Service]\nExecStart=/bin/sh /run/worker\n' | put_unit worker.service
stops_worker outer

story "a probe does not overlook a part that is still stopping"
check "the unit starts" agent start outer
within 10 "the worker runs" on n1 test -e /run/working
check "a stop begins" on n1 sh -c 'touch /run/busy && systemctl stop --no-block outer'
within 10 "the probe fails" exits 1 agent monitor outer
on n1 rm /run/busy
check "a stop ends that" agent stop outer

story "a stop waits for a child on which systemd has given up"
printf '[Service]\nExecStart=/bin/sh -c "sh /run/worker; true"\nSendSIGKILL=no\nTimeoutStopSec=100ms\n' | put_unit wrapped.service
stops_worker wrapped

story "a restart that systemd refuses leaves the old process behind"
check "the unit starts" agent start wrapped
within 10 "the worker runs" on n1 test -e /run/working
refute "the restart fails" on n1 sh -c 'touch /run/busy && systemctl restart wrapped'
check "the probe does not call the unit stopped" exits 1 agent monitor wrapped
on n1 rm /run/busy
check "a stop ends that" agent stop wrapped

story "the stop command of a unit without a process fails"
for command in '/bin/sleep 60' /bin/false; do
    printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\nExecStop=%s\nTimeoutStopSec=200ms\n' "$command" |
        put_unit remote.service
    check "the unit starts" agent start remote
    check "its stop fails with $command" exits 1 agent stop remote
    check "so does a probe" exits 1 agent monitor remote
    on n1 systemctl reset-failed remote
    check "until the failure is reset" exits 7 agent monitor remote
done
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/false\nExecStop=/bin/false\n' | put_unit remote.service
refute "a start fails" agent start remote
check "that leaves nothing to stop" agent stop remote

story "a monitor coincides with the end of a restart"
printf '[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/sleep infinity\nKillSignal=SIGWINCH\nTimeoutStopSec=100ms\n' |
    put_unit stubborn.service
survives_restarts() {
    local restarts failures=0
    on n1 sh -c 'for i in $(seq 40); do systemctl restart stubborn; done' &
    restarts=$!
    while kill -0 "$restarts" 2>/dev/null; do agent monitor stubborn || failures=$((failures + 1)); done
    wait "$restarts" && [ "$failures" = 0 ]
}
check "the unit starts" agent start stubborn
check "no monitor fails" survives_restarts

story "a probe waits for a start that systemd has queued"
printf '[Service]\nType=oneshot\nExecStart=/bin/sleep 3\n' | put_unit early.service
printf '[Unit]\nWants=early.service\nAfter=early.service\n[Service]\nExecStart=/bin/sleep infinity\n' | put_unit late.service
check "the start is queued" on n1 systemctl start --no-block late
check "the unit counts as running" agent monitor late
finish
