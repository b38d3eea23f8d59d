#!/bin/bash
# broken_link.sh - two of three nodes cannot reach each other, but both reach the third. Corosync may then deliver nothing on the
# excluded node. The majority takes over while the link is broken, the resource never runs twice, and no node blames a daemon.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/marker.sh
. "$top/tests/lab/marker.sh"

sample_status() { for node in n1 n2 n3; do hf "$node" status --brief; done >>"$scratch/status" 2>&1; }
times_with_lock() { lab log "$1" holdfastd | awk '/the lock .cluster. is held here/ { n++ } END { print n + 0 }'; }
has_moved() {
    sample_status
    marked n1 || marked n3
}

check "the lab is up" lab up --nodes 3 --guard --lease 2000 --token 3000 --transport knet
[ "$failed" = 0 ] || finish
for node in n1 n2 n3; do agent "$node"; done
check "a resource on n2" hf n1 --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive m ocf:lab:marker op monitor interval=1s timeout=10s op stop timeout=5s
location here m 1000: n2
CRM
within 20 "it runs there" marked n2
within 90 "its node claims the lease" claims_lease n2

check "the link between n2 and n3 is cut" lab cut n3 n2
within 90 "the majority takes over" has_moved
sample_status
equal "no node blames a daemon" 0 "$(grep -cE '(corosync|holdfastd) (is|does) not (running|respond)' "$scratch/status")"
check "the link is repaired" lab heal
within 60 "they are one cluster" online n1 n1 n2 n3
within 60 "the resource runs on n2" marked n2

# Corosync usually excludes n1, which keeps trying to join. The majority then delivers little or nothing.
locks=$(times_with_lock n1)
check "n2 no longer hears n1" lab cut n1 n2 --one-way
sleep 30 # three times as long as a view takes to become stale
if on n3 corosync-quorumtool -l | grep -qw n2; then
    check "the resource still runs on n2" marked n2
    equal "n1 has not taken the lock" "$locks" "$(times_with_lock n1)"
else
    skip "the owner keeps its resource in the majority" "corosync has excluded n2 this time"
fi
check "the link is repaired" lab heal
within 60 "they are one cluster" online n1 n1 n2 n3
check "never on two nodes" never_two

finish
