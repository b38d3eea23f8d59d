#!/bin/bash
# short_cut.sh - a network interruption of 30% of the lease moves nothing.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"

term() { hf n1 --json status | grep '"term"'; }

check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
check "it is on n1" hf n1 --wait=60 resource move vip n1
check "it has a term" term
# The kernel ends each cut, so that its length does not depend on the load.
check "a filter" on n1 nft 'add table ip cut; add set ip cut links { type ifname; flags timeout; };
    add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in iifname @links drop'

# The cuts begin at different times between two renewals.
for round in $(seq 8); do
    before=$(term)
    check "n1 is cut off for 600 ms" on n1 nft 'add element ip cut links { eth0 timeout 600ms }'
    sleep "4.$round"
    equal "cut $round costs no lock" "$before" "$(term)"
done
finish
