#!/bin/bash
# old_failure.sh - a failed stop that has been overcome does not hide the resource from later probes, and does not come back
# after a cleanup.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"

put_agent() { # NODE
    put "$1" /usr/lib/ocf/resource.d/lab/Stuck <<'AGENT' && on "$1" chmod 755 /usr/lib/ocf/resource.d/lab/Stuck
#!/bin/sh
case $1 in
start) touch /run/active ;;
stop) [ ! -e /run/crashes ] || kill -KILL $$; [ ! -e /run/stuck ] && rm -f /run/active ;;
monitor) [ -e /run/active ] || exit 7 ;;
*) exit 3 ;;
esac
AGENT
}
is_active() { on "$1" test -e /run/active; } # NODE
is_single() { [ "$(for n in n1 n2; do ! is_active $n || echo $n; done | wc -l)" = 1 ]; }

overcome_failed_stop() { # on n1
    check "the resource runs on n1" hf n1 --wait=60 resource move r n1
    check "it has no preference" hf n1 --wait=60 resource clear r
    on n1 touch /run/stuck
    check "its stop fails" says 'stop failed' hf n1 --wait=60 node standby n1
    on n1 rm /run/stuck /run/active
    within 60 "n2 starts it after it has ended" is_active n2
    check "n1 is online again" hf n1 node online n1
    check "the cluster settles" settled n1
}

rejoin() { lab cut n1 all && await 60 online n2 n2 && "$@" && lab heal && await 60 online n1 n1 n2 && settled n1; } # CMD...

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
for n in n1 n2; do check "$n has the agent" put_agent $n; done
check "a resource" hf n1 --force --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive r ocf:lab:Stuck op stop timeout=2s op monitor interval=5s meta resource-stickiness=100
CRM
[ "$failed" = 0 ] || finish

story "the failure is cleared"
overcome_failed_stop
check "a cleanup" hf n1 --wait=60 resource cleanup
refute "the runner has forgotten the failure" grep '"kind": "failure".*"rc": 1,' <(on n1 holdfast-runner --list)
check "n1 leaves and rejoins" rejoin true
refute "status does not report it again" grep 'stop failed' <(hf n1 status)

story "the agent crashes in a stop"
check "the resource runs on n1" hf n1 --wait=60 resource move r n1
check "it has no preference" hf n1 --wait=60 resource clear r
on n1 touch /run/crashes
check "its stop fails" says 'stop failed' hf n1 --wait=60 node standby n1
on n1 rm /run/crashes
within 30 "the stop is repeated, and n2 starts it" is_active n2
check "it runs only there" is_single
check "n1 is online again" hf n1 node online n1
check "a cleanup" hf n1 --wait=60 resource cleanup

story "it is not cleared, and the resource is started by hand during a partition"
overcome_failed_stop
check "n1 leaves and rejoins" rejoin on n1 touch /run/active
within 30 "the second instance is found and stopped" is_single
finish
