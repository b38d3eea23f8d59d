#!/bin/bash
# hung_guard.sh - the owner's guard hangs until its node leaves the group.  The guard's last word says that it owns
# the VIP, which the node must not report as another move.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

logged() { lab log "$1" holdfastd | grep -F -- "$2"; } # NODE TEXT
has_returned() { lab log "$1" holdfastd | sed -n '/leaving the group/,$p' | grep 'this partition has quorum'; }
moves() { hf n1 history story | grep -c '10.77.0.100 moved'; }
is_promoted_on() { [ "$(hf n1 resource locate vip)" = "$1" ]; }

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 2000
[ "$failed" = 0 ] || finish
check "a VIP and two resources run on n2" hf n1 --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive vip ocf:holdfast:VIP params ip=10.77.0.100 cidr_netmask=24
clone vip-clone vip meta promotable=true
primitive app ocf:heartbeat:Dummy
location app-on-n2 app 100: n2
primitive leased ocf:heartbeat:Dummy meta requires=lease
location leased-on-n2 leased 100: n2
location prefer vip-clone role=Promoted 100: n2
CRM
within 60 "n2 owns the VIP" is_promoted_on n2
[ "$failed" = 0 ] || finish
before=$(moves)
on n2 pkill -STOP -x holdfast-guard
within 30 "n1 takes it over" logged n1 'moved from n2 to n1'
within 20 "n2 leaves the group" logged n2 'leaving the group'
within 20 "and returns" has_returned n2
equal "the story has one move" $((before + 1)) "$(moves)"
refute "n2 does not blame n1" logged n2 'n1 stopped responding'
on n2 pkill -CONT -x holdfast-guard
within 60 "the VIP returns when the guard works again" is_promoted_on n2
finish
