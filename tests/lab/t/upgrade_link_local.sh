#!/bin/bash
# upgrade_link_local.sh - a new guard takes over a link-local address that version 0.3.0 has put into the gate without its zone.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/released.sh"

choose_released 0.3.0 || { skip "an upgrade" "the tree has no history with version $released"; finish; }
answers() { on client ping -c 1 -W 1 fe80::1%eth0; }

story "version $released serves fe80::1"
check "it is built" build_released
check "this one is installed" install_today
check "the lab is up" lab up --nodes 2 --arbiter --root "$scratch/released" --lease 3000 --token 3000
check "without fencing" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip fe80::1/64 nic=eth0
check "on n1" hf n1 --wait=60 resource move vip n1
within 10 "it answers" answers
[ "$failed" = 0 ] || finish

story "the owner's guard is replaced"
check "the programs are installed" put_tree n1 "$scratch/today"
on n1 pkill -KILL -x holdfast-guard
await_exit n1 holdfast-guard
check "the new guard starts" lab start n1
sleep 4
check "n1 still has the address" eval "on n1 ip -br address show dev eth0 | grep fe80::1/"
check "it answers after more than a lease" answers
refute "no entry is left over" eval "lab log n1 | grep 'belongs to no configured VIP'"

story "the gate still closes"
check "n2 is off" lab off n2
on n1 pkill -STOP -x holdfast-guard
sleep 4
refute "the address is silent" answers
finish
