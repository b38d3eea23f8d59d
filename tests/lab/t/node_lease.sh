#!/bin/bash
# node_lease.sh - an ungated resource runs under its node's lease, with the default lease and token timeout.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/marker.sh
. "$top/tests/lab/marker.sh"

need jq
hold_ms=9523 # 300 + (3300 + 5000) / 0.9

changes() { wc -l <"$share/marker.log"; }
is_parked() { hf "$1" configure show | grep 'holdfast-parked="\?m'; } # ASKED
reports() { hf "$1" --json status | grep -F "$2"; } # ASKED TEXT
last_time() { awk -v what="$1" '$2 == what { time = $1 } END { printf "%.0f\n", time * 1000 }' "$share/marker.log"; }
stop_timeout() {
    hf n1 --wait=60 configure load update - <<<"primitive m ocf:lab:marker op monitor interval=1s timeout=10s op stop timeout=$1"
}
restart() { # NODE DAEMON
    on "$1" sh -c "kill -KILL \$(pidof $2)" && await_exit "$1" "${2:0:15}" && lab start "$1" "$2"
}
undisturbed() {
    within 60 "they are one cluster" whole
    equal "nothing was stopped or started" "$before" "$(changes)"
}

marker_up --token 3000
check "the resource stays where it is" hf n1 configure rsc_defaults resource-stickiness=100
check "its stop is given 5 s" stop_timeout 5s
within 30 "the arbiter has a copy" arbiter_has_copy
a=$(marked n1 && echo n1 || echo n2)
b=$(other "$a")
within 20 "$a claims a lease that covers the stop" claims_lease "$a" $hold_ms
before=$(changes)

story "the link between the nodes fails while the idle node holds the lock"
if holds "$a"; then
    a=$b b=$(other "$b")
    check "the resource moves away from the lock" prefer "$a" "$a"
    check "and stays there" hf "$a" --wait=60 configure delete here
    before=$(changes)
fi
lab cut n1 n2
within 30 "$a is the only member" online "$a" "$a"
check "it has the lock" holds "$a"
lab heal
undisturbed

story "a pause that corosync tolerates"
lab stop "$a" && sleep 2 && lab cont "$a"
undisturbed

story "restarts of the daemons, and the loss of a lock server"
for daemon in holdfast-guard holdfastd; do
    check "$daemon is killed and started again" restart "$a" $daemon
    undisturbed
done
check "holdfast-runner is killed; holdfastd starts it again" on "$a" pkill -KILL -ox holdfast-runner
undisturbed
check "the arbiter loses power" lab off arb
sleep 4
undisturbed
check "it boots" lab on arb

story "the idle node's guard restarts with a wrong name"
on "$b" sed -i "s/^node = .*/node = wrong/" /etc/holdfast/guard.conf
check "it restarts" restart "$b" holdfast-guard
within 20 "status names the mistake" reports "$b" "calls this node wrong"
on "$b" sed -i "s/^node = .*/node = $b/" /etc/holdfast/guard.conf
check "it restarts with its own name" restart "$b" holdfast-guard
within 20 "the finding goes" exits 1 reports "$b" "calls this node"
undisturbed

story "the node is lost while the resource is unmanaged"
revision=$(hf "$b" --json configure history | jq '[.revisions[].number | tonumber] | max')
check "the resource is unmanaged" hf "$b" --wait=60 resource unmanage m
within 10 "it is parked" is_parked "$b"
check "it is managed again" hf "$b" --wait=60 resource manage m
within 10 "the record goes" exits 1 is_parked "$b"
check "the resource is unmanaged again" hf "$b" --wait=60 resource unmanage m
within 10 "it is parked" is_parked "$b"
check "the node cannot leave" says 'may not stop: m' hf "$a" leave
lab cut "$a" all
within 30 "$b is the only member" online "$b" "$b"
within 20 "a rollback makes the resource managed again" hf "$b" configure rollback "$revision"
check "but keeps the record" is_parked "$b"
check "a maintenance begins" hf "$b" --wait=60 maintenance on
check "its end reports the wait" says "'m' is" hf "$b" --wait=60 maintenance off
check "the node cannot be deleted" says 'may still be running resources' hf "$b" node delete "$a"
check "holdfastd restarts on $b" restart "$b" holdfastd
within 30 "status says that it waits" says_any "$b" "m is waiting"
sleep 5
check "it still runs on $a" marked "$a"
check "never both" never_two
lab heal
undisturbed
within 10 "the record goes" exits 1 is_parked "$b"
within 20 "$a claims its lease" claims_lease "$a" $hold_ms

story "the stop timeout exceeds what the lock servers grant"
check "the stop is given 2 min" stop_timeout 2min
within 20 "a finding says so" reports "$b" "$a cannot rely on the node lease"
refute "$a has withdrawn its claim" claims_lease "$a"
check "the stop is given 5 s" stop_timeout 5s
within 20 "$a claims its lease" claims_lease "$a" $hold_ms
undisturbed

story "the node loses power"
power_off "$a"
within 90 "the resource starts on $b" marked "$b" # The servers have just granted their max-hold of 60 s.
check "not before the lock was free" test $(($(last_time start) - $(last_time stop))) -gt $((hold_ms - 2000))
check "never both" never_two
finish
