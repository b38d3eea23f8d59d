#!/bin/bash
# rejoin.sh - a node that leaves and joins again has its old name and a new id.  Its old state must not hide the new one.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

node_token() { hf n1 setup --nodes 3 | sed -n 's/.*holdfast join \(node@.*\)/\1/p' | head -n 1; }
is_forgotten() { [ "$(hf n1 node list | xargs)" = "n1 n3" ]; }

story "three nodes"
check "the lab is up" lab up --nodes 3 --systemd --token 3000
check "setup" hf n1 setup web --nodes 3 --lease 3s
for node in n2 n3; do check "$node joins" hf $node join "$(node_token)"; done
within 60 "all are members" online n1 n1 n2 n3
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a resource" hf n1 --wait=60 configure primitive web ocf:heartbeat:Dummy
[ "$failed" = 0 ] || finish

story "a node leaves and joins again"
check "n2 leaves" hf n2 --force leave
within 60 "n1 has forgotten it" is_forgotten
check "it joins" hf n2 join "$(node_token)"
within 60 "all are members" online n1 n1 n2 n3
check "the resource moves there" hf n1 --wait=60 resource move web n2
check "the cluster knows that" located n1 web n2
finish
