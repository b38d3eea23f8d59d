#!/bin/bash
# virtual_machines.sh - follows doc/virtual-machines.md on two nodes and an arbiter, whose machines pause.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/faults.sh
. "$top/tests/lab/faults.sh"

need jq python3
record=/var/lib/holdfast/delays

is_healthy() { hf n1 cluster health && hf n2 cluster health && settled n1 5; }
token() { on "$1" holdfast-guard --status | grep -oE '^router vip: MASTER.*' | grep -oE 'token [0-9]+'; } # NODE
advises() { hf n1 check | grep -E -- "$1"; } # PATTERN
pause() { # SECONDS MACHINE...
    local machine
    for machine in "${@:2}"; do lab stop "$machine"; done
    sleep "$1"
    for machine in "${@:2}"; do lab cont "$machine"; done
}

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 5000 --max-hold 1000
[ "$failed" = 0 ] || finish
check "without fencing" hf n1 configure property stonith-enabled=false
check "with a VIP" hf n1 --wait=30 configure vip "$vip/24"
within 60 "the cluster is healthy" is_healthy

story "delays are recorded"
pause 1 n2
within 20 "check reports a pause of n2, and a lease that covers it" advises 'n2 or its guard paused .* the lease of 1 s allows .*a lease of [0-9]+ s would'
check "the hint is a command" advises 'hint: holdfast lease [0-9]+s$'
lab stop n2
lab stop arb
sleep 0.8
on n1 chrt -r 10 sh -c 'guard=$(pidof holdfast-guard); kill -STOP $guard; sleep 0.15; kill -CONT $guard'
sleep 0.8
lab cont n2
lab cont arb
within 20 "check reports that n1 waited for the lock servers, although it paused briefly itself" advises 'n1 waited for the lock servers'
within 20 "and that n2 paused again" advises 'n2 or its guard paused [0-9]+ times'
lab off n2 >/dev/null
check "n2 boots after a power cut" lab on n2
within 60 "its record has survived" advises 'n2 or its guard paused [0-9]+ times'
within 60 "the advice does not affect the verdict" is_healthy

story "a disk that hangs does not delay the guard"
is_reading_record() { on n1 sh -c 'grep -qE "wait_for_partner|pipe_wait|fifo_open" /proc/$(pidof holdfastd)/task/*/wchan'; }
before=$(token n1)
check "n1 owns the VIP" test -n "$before"
check "opening its record blocks" on n1 sh -c "rm $record && mkfifo $record"
on n1 chrt -r 10 sh -c 'guard=$(pidof holdfast-guard); kill -STOP $guard; sleep 0.2; kill -CONT $guard'
within 20 "holdfastd waits for the record" is_reading_record
sleep 2
equal "n1 keeps its lock" "$before" "$(token n1)"
check "holdfastd still answers" is_healthy
check "the record becomes readable, but is damaged" on n1 sh -c "echo damaged >$record"
within 20 "a new record replaces it" on n1 sh -c "test -f $record && grep pause $record"

story "the lease changes"
has_lease() { # MILLISECONDS: in the file, the guard and holdfastd of both nodes
    local n
    for n in n1 n2; do
        on $n grep -x "lease = $1\(ms\)\?" /etc/holdfast/guard.conf && hf $n --json lease | grep -E "\"lease-ms\": ?$1\b" &&
            hf $n --json lease | grep -E '"changing": ?false' || return 1
    done
    [ "$(hf n1 --json status | grep -oE '"lease-ms": ?[0-9]+' | grep -oE '[0-9]+' | sort -u)" = "$1" ]
}
daemons() { on n1 pidof holdfast-guard holdfastd && on n2 pidof holdfast-guard holdfastd; }
all_servers_grant() {
    local n
    for n in n1 n2; do
        [ "$(on $n holdfast-guard --status | grep -cE '^server [^ ]*: answers, heard [0-9]+ ms ago$')" = 3 ] || return 1
    done
}
processes=$(daemons)
check "a lease out of range is a usage error" exits 2 hf n1 lease 50ms
check "one that the lock servers would not grant is refused" says 'raise max-hold' hf n1 lease 3s
for n in n1 n2 arb; do
    on $n sed -i 's/^max-hold.*/max-hold = 5s/' /etc/holdfast/arbiter.conf
    kill_hard $n holdfast-arbiterd
    await_exit $n holdfast-arbite >/dev/null
    lab start $n holdfast-arbiterd
    within 30 "the lock server of $n allows 5 s" all_servers_grant
done
check "the other node makes it 5 s" hf n2 lease 5s
within 10 "all nodes use it" has_lease 5000
refute "the advice about the pauses is gone" advises 'n2 or its guard paused'
pause 1.2 n1
equal "the owner has kept its lock, even through a pause longer than the old lease" "$before" "$(token n1)"
check "the owner shortens it again" hf n1 lease 1s
within 10 "all nodes use it" has_lease 1000
equal "the VIP has not moved" "$before" "$(token n1)"
equal "no daemon has restarted" "$processes" "$(daemons)"
within 30 "the cluster is healthy" is_healthy

story "a change that cannot succeed leaves the lease alone"
check "guard.conf of n2 cannot be replaced" on n2 mount --bind /etc/holdfast/guard.conf /etc/holdfast/guard.conf
check "the command names the node" says 'the lease is still 1 s: n2: .*guard.conf' hf n1 lease 2s
on n2 umount /etc/holdfast/guard.conf
within 10 "n1 has returned to the old lease" has_lease 1000
lab stop arb
within 20 "the arbiter is missed" sh -c '! lab exec n1 holdfast cluster health'
check "a drill is refused without it" exits 3 hf n1 drill
check "the change is refused too" says 'not changed: n1: lock server .* is unreachable' hf n1 lease 2s
check "nothing was changed" has_lease 1000
equal "the VIP has not moved" "$before" "$(token n1)"
lab cont arb
within 60 "the cluster is healthy again" is_healthy

story "a drill"
drill_says() { jq -r "$1" "$scratch/drill" | xargs; } # FILTER
check "a resource follows the VIP" hf n1 --wait configure load update - <<'CRM'
primitive app ocf:heartbeat:Dummy
colocation with-vip inf: app vip-clone:Promoted
CRM
configuration=$(hf n1 configure show)
probing 60
hf n1 --json drill >"$scratch/drill"
equal "it passes" "0 true" "$? $(drill_says .passed)"
probed_enough whoever
probed
equal "each node has failed over to the other" "n1 n2 0 n2 n1 0" "$(drill_says '.rounds[] | .owner, .successor, ."overlap-ms"')"
equal "a client saw both moves, and no overlap" "2 0" "$(grep -c ' from .* to ' "$scratch/probe") $overlap"
check "the VIP is back" has_vip n1
check "so is the resource" located n1 app n1
check "the event log has the failover" sh -c "lab exec n1 holdfast history story | grep '$vip moved from n2 to n1'"

story "a drill finds a node that keeps answering"
lab exec n1 python3 - "$vip" <"$top/tests/lab/ungated.py" >"$scratch/ungated" &
responder=$!
within 10 "n1 answers ARP past its gate" test -s "$scratch/ungated"
hf n2 --json drill "$vip" >"$scratch/drill"
equal "the drill fails with an overlap" "1 false true" "$? $(drill_says '.passed, .rounds[0]."overlap-ms" > 0')"
on n1 kill "$(cat "$scratch/ungated")"
wait $responder
check "it has moved the VIP back" has_vip n1
equal "it has left no constraint" "$configuration" "$(hf n1 configure show)"
check "nor a manual placement" sh -c 'lab exec n1 holdfast resource clear vip | grep "neither moved nor banned"'
finish
