#!/bin/bash
# broken_link.sh - two of three nodes cannot reach each other, but both reach the third. Corosync may then deliver nothing. The
# resource never runs twice, no node reports that corosync is not running, and the cluster recovers when the link is repaired.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/marker.sh
. "$top/tests/lab/marker.sh"

watch_status() { # SECONDS
    local end=$((SECONDS + $1)) node
    while ((SECONDS < end)); do
        for node in n1 n2 n3; do hf "$node" status --brief; done
        sleep 1
    done >"$scratch/status" 2>&1
}

check "the lab is up" lab up --nodes 3 --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for node in n1 n2 n3; do agent "$node"; done
check "a resource on n2" hf n1 --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive m ocf:lab:marker op monitor interval=1s timeout=10s op stop timeout=5s
location here m 1000: n2
CRM
within 20 "it runs there" marked n2

check "the link between n1 and n2 is cut" lab cut n1 n2
watch_status 40
equal "no node says that corosync is not running" 0 "$(grep -c 'corosync is not running' "$scratch/status")"
check "the link is repaired" lab heal
within 60 "they are one cluster" online n1 n1 n2 n3
within 60 "the resource runs on n2" marked n2
check "never on two nodes" never_two

finish
