#!/bin/bash
# vip_quorum.sh - a VIP of three nodes whose guard.conf says `right = quorum'.
#
# It moves as soon as corosync has noticed; that two nodes may answer for a moment is what status says then.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/three.sh"

says_for_how_long() { hf n1 status | grep -E 'A partition can cause split-brain for [0-9.]+ s'; }
says_what_ends_it() { hf n1 status | grep "remove 'right = quorum' from guard.conf"; }

story "three nodes, and quorum asked for by name"
check "the lab is up" lab up --nodes 3 --quorum --token 1000
[ $failed = 0 ] || finish
check "without fencing" hf n1 configure property stonith-enabled=false
check "a VIP in one line" hf n1 --wait=30 configure vip $vip/24
within 60 "it is on one node" healthy
[ $failed = 0 ] || finish
within 30 "status says what the right to it is" sh -c 'lab exec n1 holdfast status | grep -E "VRID [0-9]+, ownership by quorum"'
check "for how long two may answer" says_for_how_long
check "and what would end that" says_what_ends_it
fault moved moved_to_next 0
owner=$(vip_owner) next=$(other "$owner")
lab off "$owner" >/dev/null
within 10 "who has it loses power: another takes over" another_has_it
finish
