#!/bin/bash
# move_reboot.sh - a VIP does not return to the target of an earlier move that has rebooted before corosync noticed.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

units_cluster
check "the VIP moves to n2" hf n1 --wait=60 resource move vip n2
lab off n2
check "n2 boots at once" lab on n2
within 60 "n1 has taken over" has_vip n1
within 60 "the new daemon of n2 has joined" eval 'online n2 n1 n2 && hf n2 status --brief | grep "ready on n2"'
check "the cluster settles" settled n1
sleep 5
check "the VIP has stayed on n1" has_vip n1
equal "the move is over" 0 "$(hf n1 explain vip | grep -c 'administrator moved')"
finish
