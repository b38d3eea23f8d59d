#!/bin/bash
# packet_loss.sh - packet loss on the idle node keeps corosync from completing a ring, and the owner keeps its resource.
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"

marker_up --lease 2000 --token 3000 --transport knet
owner=$(holder)
check "the resource prefers $owner" prefer "$owner" "$owner"
within 30 "its node claims the lease" claims_lease "$owner"
before=$(cat "$share/marker.log")

story "the other node loses a quarter of its packets"
for node in n1 n2; do on $node sh -c 'chrt -a -o -p 0 "$(pidof corosync)"'; done # it spins, and would starve the guards
check "the loss begins" lab loss "$(other "$owner")" all 25
sleep 50 # the owner waits for a ring for up to a minute
check "the loss ends" lab heal
within 60 "they are one cluster" whole
equal "nothing was stopped or started" "$before" "$(cat "$share/marker.log")"
finish
