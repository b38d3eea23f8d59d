# shellcheck shell=bash disable=SC2154
# three.sh - adapts faults.sh to a VIP on three nodes; sourced after faults.sh, which defines $owner and $next.
nodes="n1 n2 n3"

guard_says() { on "$1" holdfast-guard --status 2>/dev/null; }
owns_vip() { guard_says "$1" | grep -q '^router vip: MASTER'; }
vip_owner() {
    local n owners=
    for n in $nodes; do ! owns_vip "$n" || owners="$owners $n"; done
    [ "$(wc -w <<<"$owners")" = 1 ] && echo "${owners# }"
}
booted() { :; }
other() { # the node that the scheduler would move the VIP to
    local n
    for n in $nodes; do
        [ "$n" = "$1" ] || ! guard_says "$n" | grep -qE '^router vip: BACKUP.*priority 240' || { echo "$n"; return; }
    done
}
healthy() {
    local n owner
    for n in $nodes; do lab start "$n"; done
    online n1 n1 n2 n3 || return 1
    owner=$(vip_owner) || { echo "nobody has it, or several"; return 1; }
    for n in $nodes; do
        hf "$n" status | grep -qF "* Promoted: [ $owner ]" || { hf "$n" status; return 1; }
    done
    [ -n "$(other "$owner")" ] && settled n1 5
}
fault_one_cable() { lab cut "$owner" "$next"; }
fault_isolated() { lab cut "$owner" all; }
fault_deaf() { for n in $nodes; do [ "$n" = "$owner" ] || lab cut "$n" "$owner" --one-way; done; }
fault_moved() { hf "$next" --wait=20 resource move vip "$next" >/dev/null; }
moved_to_next() { owns_vip "$next"; }
mend_moved() { hf "$next" --wait=20 resource clear vip >/dev/null; }
