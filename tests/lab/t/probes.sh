#!/bin/bash
# probes.sh - while a VIP is probed again, the resources that are colocated with it keep running.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"

is_undisturbed() {
    check "the cluster settles" settled n1
    equal "the resource has kept running" "$before" "$(cat "$share/marker.log")"
    check "the VIP has stayed" has_vip "$owner"
}

runs_beside_vip() { on "$(hf n1 resource locate vip)" test -e /run/marker-m; }

story "a resource follows a VIP without an order constraint"
marker_up --lease 2000 --token 3000
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
check "a colocation" hf n1 --wait=60 configure colocation follows inf: m vip-clone:Promoted
owner=$(hf n1 resource locate vip)
before=$(cat "$share/marker.log")

story "the VIP is probed again"
check "the command succeeds" hf n1 --wait=60 resource refresh vip-clone "$owner"
is_undisturbed

story "all daemons restart during maintenance, and forget the promotion scores"
check "the maintenance begins" hf n1 --wait=60 maintenance on
for node in n1 n2; do on $node pkill -TERM -x holdfastd; done
for node in n1 n2; do await_exit $node holdfastd >/dev/null; done
for node in n1 n2; do check "holdfastd starts on $node" lab start $node holdfastd; done
within 60 "they are one cluster" whole
check "the maintenance ends" hf n1 --wait=60 maintenance off
is_undisturbed

story "the agent rejects its parameters while the resource runs"
on "$owner" touch /run/marker-refuses
check "the probe blocks the resource" says "'m' is" hf n1 --wait=60 resource refresh m
equal "no other node has started it" "$before" "$(cat "$share/marker.log")"
on "$owner" rm /run/marker-refuses
check "a cleanup finds it again" hf n1 --wait=60 resource cleanup m
within 30 "it runs beside the VIP" runs_beside_vip
owner=$(hf n1 resource locate vip)

story "a stop fails when the owner goes into standby"
check "the stop has 2 s" hf n1 --wait=60 configure op_defaults timeout=2s
on "$owner" touch /run/marker-hangs
check "the command reports it" says "the change was made, but 'm' is" hf n1 --wait=60 node standby "$owner"
check "so does a cleanup of all resources" says "'m' is" hf n1 --wait=60 resource cleanup
finish
