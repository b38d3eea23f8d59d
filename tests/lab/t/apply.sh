#!/bin/bash
# apply.sh - `holdfast apply' on a running cluster: one revision, operational state, and the rollback timer.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 2 --arbiter --lease 3000 --token 3000
[ "$failed" = 0 ] || finish

describe() { put n1 /root/site.crm <<<"vip $vip/24"$'\n'"property stonith-enabled=false batch-limit=$1"; }
limit() { hf n1 configure get-property "$1-limit"; }
revisions() { hf n1 configure history | grep -c "$1"; }
timer_ended() { exits 1 on n1 pgrep -f 'holdfast.*rollback-after'; }

# Runs apply in a session of its own, and hangs up as soon as the change has been made.
apply_and_hang_up() {
    on n1 setsid -w sh -c 'holdfast apply --rollback-after 5s /root/site.crm 2>&1 |
        { grep -m1 ^Waiting; kill -HUP 0; }' >"$scratch/out" 2>&1
    grep ^Waiting "$scratch/out"
}

story "a description is applied once"
describe 10
within 60 "both nodes have joined" online n1 n1 n2
check "and are in the configuration" settled n1
check "n2 goes into standby, so the cluster is degraded" hf n1 --wait=60 node standby n2
check "--check predicts the VIP's node" says "Promote vip on n1" hf n1 apply --check /root/site.crm
check "the description is applied" hf n1 apply /root/site.crm
within 60 "the VIP is there" has_vip n1
equal "a second run changes nothing" "Configuration unchanged." "$(hf n1 apply /root/site.crm)"
equal "there is one revision" 1 "$(revisions site.crm)"
check "n2 is still in standby" grep standby=on <<<"$(hf n1 configure show n2)"
put n1 /root/node.crm <<<"node n9 attributes rack=1"
check "an unknown node is refused" says "'n9' is not in the cluster" hf n1 apply /root/site.crm /root/node.crm

story "a change is rolled back if the cluster is not healthy"
describe 20
check "the command fails and says so" says "was rolled back" hf n1 apply --rollback-after 1s /root/site.crm
equal "the old value is back" 10 "$(limit batch)"

story "the timer outlives the terminal, and preserves later changes"
check "the change is made" apply_and_hang_up
check "someone changes another option" hf n1 configure property migration-limit=3
within 60 "the timer ends" timer_ended
equal "only the applied change is undone" "10 3" "$(limit batch) $(limit migration)"
equal "the history shows both rollbacks" 2 "$(revisions 'automatic rollback')"
check "the change is made again" apply_and_hang_up
check "someone changes the same option" hf n1 configure property batch-limit=30
within 60 "the timer ends" timer_ended
equal "the later value stays" 30 "$(limit batch)"

if [ -n "${HOLDFAST_FULL:-}" ]; then
    story "a change stays if the cluster is healthy"
    check "n2 comes back" hf n1 --wait=60 node online n2
    within 60 "the cluster is healthy" hf n1 cluster health
    check "the command succeeds" hf n1 apply --rollback-after 3s /root/site.crm
    equal "the new value stays" 20 "$(limit batch)"
fi
finish
