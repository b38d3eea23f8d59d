#!/bin/bash
# virtual_machines.sh - follows doc/virtual-machines.md on two nodes and an arbiter, whose machines pause.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/faults.sh
. "$top/tests/lab/faults.sh"

record=/var/lib/holdfast/delays

is_healthy() { hf n1 cluster health && hf n2 cluster health && settled n1 5; }
advises() { hf n1 check | grep -E -- "$1"; } # PATTERN
pause() { # SECONDS MACHINE...
    local machine
    for machine in "${@:2}"; do lab stop "$machine"; done
    sleep "$1"
    for machine in "${@:2}"; do lab cont "$machine"; done
}

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 3000
[ "$failed" = 0 ] || finish
check "without fencing" hf n1 configure property stonith-enabled=false
check "with a VIP" hf n1 --wait=30 configure vip "$vip/24"
within 60 "the cluster is healthy" is_healthy

story "delays are recorded"
pause 1 n2
within 20 "check reports a pause of n2, and a lease that covers it" advises 'n2 paused .* the lease of 1 s allows .*a lease of [0-9]+ s would'
check "the hint is a command" advises 'hint: holdfast lease [0-9]+s$'
pause 1.2 n2 arb
within 20 "check reports that n1 waited for the lock servers" advises 'n1 waited for the lock servers'
lab off n2 >/dev/null
check "n2 boots after a power cut" lab on n2
within 60 "its record has survived" advises 'n2 paused (2|[3-9]) times'
within 60 "the advice does not affect the verdict" is_healthy

story "a disk that hangs does not delay the guard"
token() { on "$1" holdfast-guard --status | grep -oE '^router vip: MASTER.*' | grep -oE 'token [0-9]+'; } # NODE
is_reading_record() { on n1 sh -c 'grep -qE "wait_for_partner|pipe_wait|fifo_open" /proc/$(pidof holdfastd)/task/*/wchan'; }
before=$(token n1)
check "n1 owns the VIP" test -n "$before"
check "opening its record blocks" on n1 sh -c "rm $record && mkfifo $record"
on n1 sh -c 'guard=$(pidof holdfast-guard); kill -STOP $guard; sleep 0.2; kill -CONT $guard'
within 20 "holdfastd waits for the record" is_reading_record
sleep 2
equal "n1 keeps its lock" "$before" "$(token n1)"
check "holdfastd still answers" is_healthy
check "the record becomes readable, but is damaged" on n1 sh -c "echo damaged >$record"
within 20 "a new record replaces it" on n1 sh -c "test -f $record && grep pause $record"
finish
