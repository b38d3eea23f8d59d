#!/bin/bash
# revoke.sh - a lease of 40 s and a power switch: the VIP of a fenced node moves long before its lease is over, but
# not if the device has left the machine running.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/three.sh"

decides() { guard_says "$1" | grep -q '^lock cluster: owning'; }
has_decider() { for decider in $nodes; do ! decides "$decider" || return 0; done; return 1; }
revocations() { for n in $nodes; do lab log "$n" holdfast-guard; done | grep -c 'revoking its locks'; }
revoked_since() { [ "$(revocations)" -gt "$1" ]; }
fenced_by() { hf "$decider" fence history "$owner" | grep -q "success.*done by $1"; }
moved() { for n in $nodes; do [ "$n" = "$owner" ] || ! has_vip "$n" || return 0; done; return 1; }
device() { hf "$decider" --force configure load update - <<<"primitive $*"; }

# The node with the lock `cluster' cannot be fenced before its lease is over, so the VIP is on another one.
prepare() {
    within 60 "all are members" online n1 n1 n2 n3
    within 60 "a node decides" has_decider
    has_decider
    owner=n3
    [ "$decider" != n3 ] || owner=n2
}

story "three nodes with a long lease"
check "the lab is up" lab up --nodes 3 --guard --fence --lease 40000 --token 1000
[ "$failed" = 0 ] || finish
for n in $nodes; do
    on "$n" sh -c 'sed "s/^    time.sleep.*/    return \"off\"/" /usr/sbin/fence_lab >/usr/sbin/fence_liar; chmod 755 /usr/sbin/fence_liar'
done
prepare
# After a reset the node would have the VIP back within a second, and nobody might have seen it elsewhere.
check "a power switch" device power stonith:fence_lab params pcmk_reboot_action=off
check "a VIP" hf n1 --force --wait=60 configure load update - <<CRM
primitive vip ocf:holdfast:VIP params ip=$vip/24
clone vip-clone vip meta promotable=true
location here vip-clone role=Promoted 100: $owner
CRM
within 60 "it is on $owner" has_vip "$owner"
within 60 "with backups" healthy
[ "$failed" = 0 ] || finish

story "a planned move there and back does not wait for the lease"
began=$SECONDS
check "the VIP moves away" hf n1 --wait=60 resource move vip "$decider"
within 60 "it is on $decider" has_vip "$decider"
check "it moves back" hf n1 --wait=60 resource move vip "$owner"
within 60 "it is on $owner" has_vip "$owner"
took=$((SECONDS - began))
check "after $took s" test "$took" -lt 25
check "the preference is removed" hf n1 --wait=60 resource clear vip
within 60 "the other nodes are backups" healthy

story "the machine hangs, and is switched off"
began=$SECONDS
lab stop "$owner" >/dev/null
within 60 "another node has the VIP" moved
took=$((SECONDS - began))
check "after $took s, of a lease that had 30 s or more to go" test "$took" -lt 25
within 10 "the node was fenced" fenced_by power
lab on "$owner"
within 90 "it comes back, and gets the lock again" has_vip "$owner"

story "a device that says yes and does nothing"
prepare
check "the device" device liar stonith:fence_liar
check "it is the one to use" hf n1 --force --wait=60 configure fencing_topology liar
before=$(revocations)
on "$owner" sh -c "kill -STOP \$(pidof holdfastd corosync)"
within 60 "it is believed" fenced_by liar
within 10 "and the locks are revoked" revoked_since "$before"
sleep 2
check "the guard there has objected, and serves on" owns_vip "$owner"
refute "no other node has the VIP" moved

story "a device that cuts storage off"
check "the device unfences" device liar stonith:fence_liar meta provides=unfencing
before=$(revocations)
check "it fences" hf "$decider" --force fence node "$owner" off
sleep 1
refute "and no lock is revoked" revoked_since "$before"
finish
