#!/bin/bash
# corosync_hangs.sh [--vote] - corosync hangs on the node that runs a resource. The node stops the resource before the other
# node starts it, and rejoins when corosync continues. With --vote, holdfastd also waits in a call to corosync.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/marker.sh
. "$top/tests/lab/marker.sh"

signal_corosync() { on "$2" pkill "-$1" -x corosync; } # SIGNAL NODE
daemon_of() { on "$1" pgrep -ox holdfastd; }
has_verdict() { hf "$1" cluster health | tee /dev/stderr | head -1 | grep -w "$2"; } # NODE VERDICT
changes() { wc -l <"$share/marker.log"; }

hang_on_owner() { # NODE
    local hung=$1 healthy daemon
    healthy=$(other "$1") daemon=$(daemon_of "$1")
    check "the resource prefers $hung" prefer "$hung" "$hung"
    within 20 "it runs there" marked "$hung"
    check "corosync hangs there" signal_corosync STOP "$hung"
    within 30 "the node stops the resource" unmarked "$hung"
    within 10 "its status names the cause" says_any "$hung" "no quorum.*\(corosync is not responding on $hung\)"
    within 60 "the other node starts it" marked "$healthy"
    check "never both" never_two
    check "corosync continues" signal_corosync CONT "$hung"
    within 60 "they are one cluster" whole
    within 20 "the resource returns" marked "$hung"
    check "never both" never_two
    equal "holdfastd was not restarted" "$daemon" "$(daemon_of "$hung")"
}

marker_up --lease 2000 --token 2000 "$@"
check "its stop is given 5 s" hf n1 --wait=60 configure load update - \
    <<<'primitive m ocf:lab:marker op monitor interval=1s timeout=10s op stop timeout=5s'
within 30 "the arbiter has a copy" arbiter_has_copy

story "corosync pauses for less than its token timeout"
check "the resource prefers n1" prefer n1 n1
before=$(changes)
check "corosync pauses" on n1 sh -c 'pkill -STOP -x corosync; sleep 1; pkill -CONT -x corosync'
within 30 "they are one cluster" whole
equal "nothing was stopped or started" "$before" "$(changes)"

story "corosync hangs on the node without the lock"
hang_on_owner "$(other "$(holder)")"

story "corosync hangs on the holder of the lock"
hang_on_owner "$(holder)"

story "corosync hangs on the holder, and the resource runs on the other node"
if [ "${1:-}" != --vote ]; then # With a quorum device, holdfastd may be waiting in a call, and notices the hang later.
    hung=$(holder)
    healthy=$(other "$hung")
    check "the resource prefers $healthy" prefer "$hung" "$healthy"
    before=$(changes)
    check "corosync hangs" signal_corosync STOP "$hung"
    within 30 "the healthy node has the lock" holds "$healthy"
    within 30 "and is the only member" online "$healthy" "$healthy"
    check "corosync continues" signal_corosync CONT "$hung"
    within 60 "they are one cluster" whole
    equal "nothing was stopped or started" "$before" "$(changes)"
fi

story "holdfastd is stopped and started while corosync hangs"
node=$(other "$(holder)")
check "corosync hangs" signal_corosync STOP "$node"
within 30 "holdfastd notices" says_any "$node" "corosync is not responding on $node"
on "$node" pkill -TERM -x holdfastd
within 30 "holdfastd ends" exits 1 on "$node" pgrep -x holdfastd
check "it is started again" lab start "$node" holdfastd
within 30 "status still names the cause" says "corosync is not responding" hf "$node" status
check "corosync continues" signal_corosync CONT "$node"
within 60 "they are one cluster" whole
check "never both" never_two

story "holdfastd crashes on the owner while corosync hangs, and the node is cut off"
check "the resource prefers n1" prefer n1 n1
within 20 "it runs there" marked n1
check "corosync hangs" signal_corosync STOP n1
on n1 pkill -KILL -x holdfastd
await_exit n1 holdfastd >/dev/null
check "holdfastd is started again" lab start n1 holdfastd
lab cut n1 all
within 60 "the other node starts the resource" marked n2
check "never both" never_two
lab heal
check "corosync continues" signal_corosync CONT n1
within 60 "they are one cluster" whole

story "holdfastd crashes on the owner of a VIP while corosync hangs"
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
check "and a resource that follows it" hf n1 --wait=60 configure load update - <<'CRM'
primitive follower ocf:heartbeat:Dummy meta requires=quorum
colocation follows inf: follower vip-clone:Promoted
order after Mandatory: vip-clone:promote follower:start
CRM
node=$(hf n1 resource locate vip)
healthy=$(other "$node")
check "corosync hangs" signal_corosync STOP "$node"
on "$node" pkill -KILL -x holdfastd
await_exit "$node" holdfastd >/dev/null
within 30 "the other node says what the resource waits for" \
    says_any "$healthy" "follower is waiting for takeover from $node, which is offline but still holds a VIP"
check "the owner has kept the VIP" has_vip "$node"
check "and status shows it there" says_status "$healthy" "vip \($vip/24\): $node"
check "holdfastd is started again" lab start "$node" holdfastd
within 30 "the VIP moves to the healthy node" has_vip "$healthy"
check "corosync continues" signal_corosync CONT "$node"
within 60 "they are one cluster" whole

for signal in STOP KILL; do
    story "a node whose corosync gets SIG$signal gives up the lock, and learns who has taken it"
    node=$(holder)
    check "corosync gets the signal" signal_corosync $signal "$node"
    within 30 "the node names the new holder" says_any "$node" "$node has no quorum, but $(other "$node") holds the cluster lock"
    within 30 "it reports no outage" has_verdict "$node" degraded
    refute "it does not blame the other node" says_any "$node" 'node n. is offline'
    if [ $signal = STOP ]; then signal_corosync CONT "$node"; else lab start "$node" corosync; fi
    within 60 "they are one cluster" whole
done
finish
