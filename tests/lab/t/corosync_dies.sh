#!/bin/bash
# corosync_dies.sh - corosync dies while holdfastd reads its configuration: the daemon survives and discards what it read.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

has_ended() { ! on n2 pidof "$1"; }
start_fatally() { # KEY
    local corosync
    corosync=$(on n2 pidof -s corosync) || return
    on n2 env LD_PRELOAD=/mnt/cmap_preload.so FATAL_KEY="$1" FATAL_PID="$corosync" \
        sh -c 'setsid -f holdfastd -f -d /var/lib/holdfast </dev/null >/mnt/said 2>&1'
}
has_noticed() { grep -E 'corosync.*(not reachable|was lost)' "$share/said" || { cat "$share/said"; return 1; }; }
has_joined() { hf n2 cluster status | grep -x 'Quorate: yes' && online n2 n1 n2; }

check "the lab is up" lab up --nodes 2 --arbiter --vote --token 1000 --lease 1000
check "without fencing" hf n1 configure property stonith-enabled=false
share=${HOLDFAST_LAB_DIR:-/tmp/holdfast-lab}/$LAB/share
check "the fault is in place" cp "$HOLDFAST_BUILD/tests/lab/cmap_preload.so" "$share"
for key in totem.cluster_name nodelist.node.1.name quorum.device.model; do
    story "in the middle of $key"
    on n2 pkill -KILL -x holdfastd
    within 10 "holdfastd has ended" has_ended holdfastd
    check "it is started again" start_fatally $key
    within 10 "corosync dies" has_ended corosync
    within 10 "holdfastd notices" has_noticed
    check "corosync is started again" lab start n2 corosync
    within 30 "the same daemon joins" has_joined
    refute "it took no address for a node's name" grep '10\.77\.0\.2 \(coordinates\|is in sync\)' "$share/said"
done
finish
