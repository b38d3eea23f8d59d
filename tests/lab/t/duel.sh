#!/bin/bash
# duel.sh [ROUNDS [CONTROL-ROUNDS]] - two nodes are partitioned, but each still reaches the other's management board.
# Exactly one must be fenced.  The control run uses corosync's two_node without locks, where both are fenced.
#
# A board takes a second to switch, and no device has a delay.  Cuts are two-way or one-way.
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
need ipmi_sim ipmitool fence_ipmilan
rounds=${1:-3} control_rounds=${2:-1}
cuts=("n1 n2" "n1 n2 --one-way" "n1 n2" "n2 n1 --one-way")

arm() { # LAB-OPTION...
    rack_up --token 1000 "$@" && relay_takes board-n1 1 && relay_takes board-n2 1 || return 1
    hf n1 --wait=120 configure load update - <<CRM
property stonith-enabled=true stonith-action=off
$(board n1)
$(board n2)
primitive m ocf:lab:marker
CRM
}

ordered() { [ -s "$relays/orders" ]; }
relays_rest() { flock "$relays/board-n1.lock" true && flock "$relays/board-n2.lock" true; }
living() { for n in n1 n2; do is_off $n || echo $n; done | xargs; }

duel() { # CUT...: waits until the first target is off and the boards have executed all commands
    forget_orders
    lab cut "$@" && await 30 ordered && read -r _ _ target <"$relays/orders" && await 30 is_off "$target" && relays_rest
}

revive() {
    lab heal
    for n in n1 n2; do is_on $n || lab on $n; done
    await 60 online n1 n1 n2 && await 60 settled n1
}

round() { # NUMBER
    local survivor target began
    prefer n1 "n$(($1 / 4 % 2 + 1))" || return 1
    began=${EPOCHREALTIME/./}
    # shellcheck disable=SC2086
    duel ${cuts[$1 % 4]} || { echo "none died"; return 1; }
    echo "$target $(((${EPOCHREALTIME/./} - began) / 1000))" >>"$scratch/deaths"
    survivor=$(other "$target")
    [ "$(living)" = "$survivor" ] || { echo "both died"; return 1; }
    await 30 settled "$survivor" && await 30 marked "$survivor" && revive || return 1
    equal_text "$(orders)" "^board-$target off $target\$"
}

# Moves the lock to the other node, because the survivor would otherwise win every duel.
pass_lock() {
    local owner
    owner=$(holder)
    lab cut "$owner" all && await 30 is_off "$owner" && await 30 settled "$(other "$owner")" && revive
}

story "two nodes and an arbiter"
check "the lab is up" arm --arbiter --lease 1000
within 30 "the arbiter has a copy" arbiter_has_copy
for ((i = 0; i < rounds && failed == 0; i++)); do
    check "cut $((i + 1)), ${cuts[i % 4]}: one shot, one dies, the other runs the resource" round $i
    ((i % 25 != 1)) || check "the owner of the lock is cut off from all: it dies" pass_lock
done
[ "$failed" = 0 ] || finish
sort -nk2 "$scratch/deaths" | awk '{ died[$1]++; ms[NR] = $2 } END {
    printf "        n1 died %d times, n2 %d; from cut to death: median %d ms, worst %d ms\n", died["n1"], died["n2"], ms[int((NR + 1) / 2)], ms[NR] }'

story "the control: two_node, and no locks"
# On a busy machine one may be a second ahead, and survive.  Each cut has a new lab: without locks, the node that boots first
# fences the other.
for ((i = 0, both = 0; i < control_rounds || (both == 0 && i < 10); i++)); do
    lab down
    check "the lab is up" arm
    check "cut $((i + 1)): a node dies" duel n1 n2
    [ "$failed" = 0 ] || finish
    [ -n "$(living)" ] || both=$((both + 1))
done
check "both die: in $both of $i cuts" test $both -gt 0
finish
