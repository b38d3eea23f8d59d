#!/bin/bash
# vip_old_node.sh - a node of version 0.2.0 never runs a VIP whose parameters it would ignore, even as the coordinator.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/released.sh"

choose_released 0.2.0 || { skip "an older node" "the tree has no history with version 0.2.0"; finish; }

upgrade() { replaced "$1" && lab start "$1"; } # NODE
has_instance() { on "$1" holdfast-guard --status | grep '^router vip:'; }
is_banned() { hf "$1" configure show | grep -E '^location holdfast-old-version-vip-clone-[0-9]+ vip-clone -inf: n3'; } # ASKED
is_coordinator() { [ "$(hf "$1" --json status | jq -r .dc)" = "$1" ]; }

check "version 0.2.0 is built" build_released
check "this version is installed" install_today
check "three nodes of version 0.2.0" lab up --nodes 3 --guard --root "$scratch/released" --token 1000
[ "$failed" = 0 ] || finish
check "no fence device" hf n1 configure property stonith-enabled=false
for n in n1 n2; do
    check "$n is upgraded" upgrade $n
    within 60 "and rejoins" online $n n1 n2 n3
done

story "the older node is a member"
for parameter in announce=none probe_port=62000; do
    check "$parameter is refused" says 'node n3 runs an older version' hf n1 configure vip "$vip" nic=eth0 $parameter
done

story "the older node joins later"
lab off n3
within 60 "it has left" online n1 n1 n2
check "the VIP is created" hf n1 --wait=60 configure vip "$vip" nic=eth0 announce=none
lab on n3
within 60 "the node rejoins" online n1 n1 n2 n3
within 30 "the coordinator bans the VIP from it" is_banned n3
check "the cluster settles" settled n1
check "the node has no instance" exits 1 has_instance n3

story "the older node becomes the coordinator"
for n in n1 n2; do
    check "$n restarts" upgrade $n
    within 60 "and rejoins" online $n n1 n2 n3
done
within 30 "n3 is the coordinator" is_coordinator n3
check "the cluster settles" settled n3
check "the node still has no instance" exits 1 has_instance n3

story "the older node is upgraded"
check "it is upgraded" upgrade n3
within 60 "the ban is removed" exits 1 is_banned n1
within 60 "and the node gets an instance" has_instance n3
finish
