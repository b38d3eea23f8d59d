#!/bin/bash
# copies.sh - with two nodes and an arbiter, acknowledged changes survive whichever node continues alone.
. "$(dirname "$0")/../stories.sh"

quorate() { hf "$1" cluster status | grep -qx 'Quorate: yes'; }
alone() { online "$1" "$1" && quorate "$1"; } # a change sent before the node notices has an unknown outcome
knows() { hf "$1" configure show | grep -q "tag $2:"; } # NODE TAG

story "two nodes and an arbiter"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000 --max-hold 1000
put n1 /root/c.crm <<'CRM'
property stonith-enabled=false no-quorum-policy=stop
primitive d1 ocf:heartbeat:Dummy
tag start: d1
CRM
check "a configuration" hf n1 --wait=60 configure load update /root/c.crm
within 20 "the lock servers have a copy, with nobody missing" arbiter_has_copy
refute "that nobody else can read" on arb grep -c -a -e heartbeat -e primitive /var/lib/holdfast-arbiter/copies/lab.copy

story "the arbiter loses its disk while nothing changes"
sleep 6 # let pending copies reach the arbiter first
lab off arb
lab on arb --wipe
within 30 "it has a copy again" arbiter_has_copy

story "cables alone are cut and repaired"
lab cut n1 n2
lab cut n1 arb
within 20 "n2 goes on" alone n2
check "n2 acknowledges a change" hf n2 configure tag precious: d1
lab cut n2 arb
lab heal n1 arb
within 30 "n1 goes on" alone n1
check "with what n2 was told" knows n1 precious
check "n1 acknowledges another" hf n1 configure tag dear: d1
lab heal
within 30 "they are one cluster" online n1 n1 n2
within 30 "n2 is in sync" online n2 n1 n2
for n in n1 n2; do for t in precious dear; do check "$n knows $t" knows $n $t; done; done

story "one works alone and dies, the other comes back alone"
lab off n2
within 20 "n1 goes on" alone n1
for i in $(seq 40); do hf n1 node attribute n1 set round "$i" || break; done >/dev/null
equal "40 changes" 40 "$i"
check "the service is stopped" hf n1 --wait=30 resource stop d1
lab off n1
lab on n2
within 30 "n2 goes on" alone n2
check "where n1 ended" sh -c "lab exec n2 holdfast node attribute n1 show round | grep -qw 40"
within 20 "and starts nothing that was stopped" sh -c "lab exec n2 holdfast status | grep -q 'Stopped (disabled)'"

story "the arbiter starts again while n2 is alone"
on arb sh -c 'kill -9 $(pgrep -x holdfast-arbite); sleep 1; setsid holdfast-arbiterd -f >/dev/null 2>&1 </dev/null &'
within 30 "n2 is quorate, or is again" quorate n2
within 30 "a change is taken" hf n2 configure tag later: d1
lab on n1
within 30 "they are one cluster" online n2 n1 n2
within 30 "n1 is in sync" online n1 n1 n2
check "n1 has it" knows n1 later
check "all have the same configuration" same_configuration n1 n2

story "a node that never got the key is alone"
on n2 sh -c 'kill -9 $(pgrep -x holdfastd); rm -rf /var/lib/holdfast/*; sync'
lab off n2
within 20 "n1 goes on" alone n1
check "and changes something" hf n1 configure tag secret: d1
lab off n1
check "n2 comes back without what it knew" lab on n2
waits() { hf n2 status | grep -A1 'a key that this node does not have$' | grep -q '^ *hint: .*accept-loss'; }
within 40 "it waits, and status says for whom" waits
refute "it has no quorum" quorate n2
check "what would be lost is said" says 'would be lost' hf n2 cluster accept-loss
check "it is accepted" hf n2 --force cluster accept-loss
within 20 "n2 goes on" quorate n2
finish
