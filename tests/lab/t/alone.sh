#!/bin/bash
# alone.sh - `cluster serve-alone' with two nodes and an arbiter.  tests/sim/alone.c has many more sequences.
. "$(dirname "$0")/../stories.sh"

answers() { on client ping -c 1 -W 1 "$vip"; }
prints() { "${@:2}" 2>&1 | grep -E -- "$1"; } # PATTERN COMMAND...
lacks_vip() { ! has_vip "$1"; }

check "the lab is up" lab up --nodes 2 --arbiter --lease 3000 --token 3000
within 60 "both nodes are members" online n1 n1 n2
within 60 "n1 has quorum" prints 'Quorate: *yes' hf n1 cluster status
within 60 "fencing is disabled" hf n1 configure property stonith-enabled=false
check "a VIP is configured" hf n1 --wait=180 configure vip "$vip/24"
[ "$failed" = 0 ] || finish
check "a node with quorum refuses" says "has quorum" hf n1 --force cluster serve-alone

story "the other node and the arbiter are destroyed"
lab off arb >/dev/null
lab off n2 >/dev/null
within 60 "the command lists them and needs a confirmation" \
    says "must be off: node n2, lock server 10.77.0.200" hf n1 cluster serve-alone
within 60 "the VIP is gone" lacks_vip n1
within 60 "explain names the command" prints "cluster serve-alone" hf n1 explain vip
within 60 "so does the finding" prints "cluster serve-alone" hf n1 cluster health
check "serve-alone" hf n1 --force cluster serve-alone
within 60 "the VIP answers" answers
within 60 "status shows the state" prints "WARNING.*serving alone" hf n1 status --nagios
check "repeating the command succeeds" hf n1 cluster serve-alone
check "the configuration can be changed" hf n1 configure rsc_defaults resource-stickiness=123

story "the state is cancelled, and begins again"
check "--cancel" hf n1 cluster serve-alone --cancel
within 60 "the VIP is gone" lacks_vip n1
within 60 "so is quorum" prints 'Quorate: *no' hf n1 cluster status
check "serve-alone" hf n1 --force cluster serve-alone
within 60 "the VIP answers" answers

story "the machines come back"
check "n2 boots" lab on n2
within 60 "it has the change" prints stickiness=123 hf n2 configure show
within 60 "the state ends by itself" exits 1 prints serving-alone hf n1 cluster health
check "the arbiter boots" lab on arb
within 60 "n1 reaches it" prints '3 of 3 answer' hf n1 status
within 60 "n1 has the VIP" has_vip n1
finish
