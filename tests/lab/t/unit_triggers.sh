#!/bin/bash
# unit_triggers.sh - the services of a socket, timer, path or target unit do not outlive its stop unnoticed.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
. "$top/tests/lab/marker.sh"

act() { on n1 timeout 30 /usr/libexec/holdfast/holdfast-systemd "$@"; } # ACTION UNIT
connect() { on n1 socat -u /dev/null "UNIX-CONNECT:/run/$1.sock"; }     # NAME
works() { on n1 test -e /run/working; }
put_worker() { printf '[Service]\nExecStart=/bin/sh /run/worker\n%b\n' "${2:-}" | put_unit "$1.service"; } # NAME [LINES]
warnings() { hf n1 configure service "$1" with vip 2>&1 | grep -A1 'warning:'; }                           # UNIT

stops_worker() { # UNIT [COMMAND...]: the command triggers the worker
    check "$1 starts" act start "$1"
    "${@:2}"
    within 10 "the worker runs" works
    on n1 systemctl daemon-reload
    check "$1 stops" act stop "$1"
    refute "the worker had ended" works
}

story "a stop ends the triggered services"
units_cluster
put n1 /run/worker <<'SCRIPT'
trap 'sleep 2; rm /run/working; exit' TERM
touch /run/working
while :; do sleep 0.2; done
SCRIPT
for service in one each@ job; do put_worker $service; done
printf '[Socket]\nListenStream=/run/one.sock\n' | put_unit one.socket
printf '[Socket]\nListenStream=/run/each.sock\nAccept=yes\n' | put_unit each.socket
printf '[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms\n' | put_unit job.timer
printf '[Path]\nPathExists=/run/worker\n' | put_unit job.path
stops_worker one.socket connect one
stops_worker each.socket connect each
stops_worker job.timer
stops_worker job.path
put_worker step '[Unit]\nPartOf=steps.target'
printf '[Unit]\nWants=step.service\n' | put_unit steps.target
printf '[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms\nUnit=steps.target\n' | put_unit steps.timer
stops_worker steps.timer

story "a stop ends the job of a timer that has changed since"
for change in 'rm /etc/systemd/system/job.timer' 'echo Unit=one.service >>/etc/systemd/system/job.timer'; do
    stops_worker job.timer eval "await 10 works && on n1 sh -c '$change'"
    printf '[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms\n' | put_unit job.timer
    on n1 systemctl daemon-reload
done

story "a stop ends a unit whose alias has been removed since"
on n1 sh -c 'ln -s job.service /etc/systemd/system/nickname.service && systemctl daemon-reload'
stops_worker nickname on n1 rm /etc/systemd/system/nickname.service

story "a probe finds a service that has outlived its trigger"
on n1 systemctl start job
check "the probe fails" exits 1 act monitor job.timer
check "a stop ends that" act stop job.timer
check "the probe finds nothing" exits 7 act monitor job.timer

story "a service that belongs to another resource is left alone"
for owner in job.service job.path; do
    check "$owner starts" act start $owner
    within 10 "the worker runs" works
    check "the timer stops" act stop job.timer
    check "the worker still runs" works
    check "$owner stops" act stop $owner
done

story "a stop waits for a service that is no longer needed"
put_worker helper '[Unit]\nStopWhenUnneeded=yes'
printf '[Unit]\nWants=helper.service\n' | put_unit tidy.target
stops_worker tidy.target

story "configure service warns about what a stop would leave"
put_worker part '[Unit]\nPartOf=loose.target'
put_worker loose
printf '[Unit]\nWants=helper.service part.service loose.service\n' | put_unit loose.target
check "a target" equal_text "$(warnings loose.target | xargs)" 'does not stop loose.service hint: add PartOf=loose.target'
refute "but not one whose services stop" warnings tidy.target
put_worker one KillMode=process
check "the service of a socket" equal_text "$(warnings one.socket)" 'one.service has KillMode=process'

story "check finds an enabled unit behind an alias"
put_worker mailer '[Install]\nWantedBy=multi-user.target\nAlias=mta.service'
for node in n1 n2; do on $node systemctl -q enable mailer; done
check "the resource names the alias" hf n1 configure primitive mta systemd:mta meta target-role=Stopped
within 30 "the real unit is reported" eval '{ hf n1 check || true; } | grep "mailer.service"'
finish
