#!/bin/bash
# upgrade_leases.sh - three machines of a released version are upgraded one after the other, while a client asks for a VIP
# every millisecond, and two never answer. Version 0.1.0 relies on quorum, so leases begin with the last upgrade. Later versions
# have them throughout.
#
#     upgrade_leases.sh [0.1.0|0.2.0|0.3.0 [first|last]]      the old version (0.3.0), and when the coordinator is upgraded (last)
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/faults.sh"
. "$top/tests/lab/three.sh"
. "$top/tests/lab/released.sh"

choose_released "${1:-0.3.0}" || { skip "an upgrade" "the tree has no history with version $released"; finish; }
coordinator=${2:-last}

right_is() { hf n1 status | grep -E "VRID [0-9]+, (right:|ownership by) $1"; } # WORD
all_answer() { [ "$(guard_says "$1" | grep -c '^server .*: answers')" = 3 ]; }
upgraded() { # NODE, as README says it
    check "$1 is emptied" hf "$1" --wait=60 node standby "$1"
    check "and upgraded" replaced "$1"
    check "it starts" lab start "$1"
    within 60 "is a member again" online "$1" n1 n2 n3
    check "and is used again" hf "$1" --wait=60 node online "$1"
}

story "three machines with version $released"
check "it is built" build_released
check "this one is installed" install_today
[ "$failed" = 0 ] || finish
check "they are one cluster" lab up --nodes 3 --guard --root "$scratch/released" --token 1000
[ "$failed" = 0 ] || finish
check "without fencing" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=30 configure vip "$vip/24"
within 60 "it is on one node" vip_owner
before=lock
[ "$released" != 0.1.0 ] || before=quorum
within 60 "it is owned by $before" right_is $before
dc=$(hf n1 --json status | jq -r .dc)
others=$(printf '%s\n' n1 n2 n3 | grep -vx "$dc" | xargs)
if [ "$coordinator" = first ]; then order="$dc $others"; else order="$others $dc"; fi
read -r one two three <<<"$order"

story "one after the other"
probing 900
upgraded "$one"
check "status shows the versions" shows_versions "$one" "$one=$(today)" "$two=$released" "$three=$released"
put client /root/receivers.py <"$top/tests/lab/receivers.py"
on client sh -c 'setsid python3 /root/receivers.py 10.77.0.250 /root/inbox </dev/null >/dev/null 2>&1 &'
check "a webhook" hf "$one" configure alert hook webhook to http://10.77.0.250:8080/hook
check "a resource that cannot run" hf "$one" configure load update - <<<$'primitive idle Dummy\nlocation nowhere idle rule -inf: defined #uname'
# The coordinator sends alerts. Versions before 0.3.0 cannot build these reports, so the upgraded node does it for them.
if [[ $released = 0.[12].0 ]]; then sender=$one; else sender=$(hf "$one" --json status | jq -r .dc); fi
within 60 "$sender reports it" on client grep "\"node\":\"$sender\".*idle" /root/inbox/hook
[ "$released" = 0.1.0 ] || check "an old node reads the new event log" hf "$three" history story
check "they are deleted" hf "$one" --force configure delete nowhere idle hook
upgraded "$two"
check "status shows the versions" shows_versions "$one" "$one=$(today)" "$two=$(today)" "$three=$released"
check "it is still owned by $before" right_is $before
upgraded "$three"
within 60 "with the last one it is a lease" right_is lock
for n in $nodes; do within 20 "$n has three lock servers" all_answer "$n"; done
within 30 "one has the VIP" vip_owner
sleep 1
probed_enough whoever
probed
equal "never did two answer" 0 "$overlap"
echo "        silent for $gap ms at most"

story "and a cable is cut"
owner=$(vip_owner) next=$(other "$owner")
within 30 "all is well" healthy
fault isolated moves
finish
