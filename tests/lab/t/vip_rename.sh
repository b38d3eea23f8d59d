#!/bin/bash
# vip_rename.sh - a VIP does not get a second lock, and a second owner, while its owner cannot release the first.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

story "the owner is in maintenance"
units_cluster
check "the maintenance begins" hf n2 --wait=60 node maintenance n1
for node in n1 n2; do
    check "a rename on $node is refused" says "would keep the address" hf $node configure rename vip web
done
check "so is a sync group" says "would keep the address" hf n2 resource param vip set sync_group g
check "other changes are accepted" hf n2 configure tag t: vip-clone
check "the maintenance ends" hf n2 --wait=60 node ready n1

story "the owner has only its guard"
check "n2 is in standby, so its guard knows no VIP" hf n1 --wait=60 node standby n2
check "the cluster is in maintenance" hf n1 --wait=60 maintenance on
check "n1 leaves" hf n1 --force cluster stop
within 30 "a rename is refused" says "would keep the address" hf n2 configure rename vip web
check "status allows that n1 serves" says "n1 has left the cluster with it" eval 'hf n2 status; false'
check "n1 cannot be confirmed as off" says "its lock server answers" hf n2 fence confirm n1
lab off n1
within 30 "that is confirmed" hf n2 fence confirm n1
within 30 "it is accepted once n1 is off" hf n2 --force configure rename vip web
within 30 "the maintenance ends" hf n2 maintenance off
check "n2 is online" hf n2 node online n2
within 60 "n2 has the address" has_vip n2
finish
