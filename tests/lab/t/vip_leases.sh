#!/bin/bash
# vip_leases.sh - three nodes protect a VIP by acting as each other's lock servers, without any configuration for it.
#
# A client probes the address every millisecond.  For each fault, the test prints the outage and the duration of
# split-brain, which must be 0.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/three.sh"

arranged=/var/lib/holdfast/lock-servers.conf
same_servers() { [ "$(on n1 cat $arranged)" = "$(on "$1" cat $arranged)" ]; }
all_answer() { [ "$(guard_says "$1" | grep -c '^server .*: answers')" = 3 ]; }
all_publish_view() { [ "$(on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep -c '<node_state .* view=')" = 3 ]; }

story "three nodes, and nothing said of locks"
check "the lab is up" lab up --nodes 3 --guard --token 1000 --max-hold 1000
[ "$failed" = 0 ] || finish
within 60 "all nodes publish that they have lock servers, which lets them send less often" all_publish_view
check "without fencing" hf n1 configure property stonith-enabled=false
check "a VIP in one line" hf n1 --wait=30 configure vip "$vip/24"
within 60 "it is on one node" healthy
[ "$failed" = 0 ] || finish
within 30 "status says what the right to it is" sh -c 'lab exec n1 holdfast status | grep -E "VRID [0-9]+, ownership by lock"'
refute "and that nobody else answers" sh -c 'lab exec n1 holdfast status | grep "can cause split-brain"'
fault one_cable returns
fault isolated moves
fault off moves

story "a node comes back without its disk"
lab off n3 >/dev/null
check "it boots" lab on n3 --wipe
within 60 "it is a member" online n1 n1 n2 n3
within 30 "has the same lock servers" same_servers n3
within 30 "uses them" all_answer n3
within 90 "and is one" all_answer n1
finish
