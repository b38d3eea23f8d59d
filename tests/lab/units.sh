# units.sh - a cluster whose machines run systemd, for tests of units as resources; sourced after stories.sh.
# shellcheck shell=bash disable=SC2154

join_token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE

# Two nodes and an arbiter without a fence device, and a VIP on n1.
units_cluster() {
    check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000
    check "setup" hf n1 setup web --arbiter arb --lease 3s
    check "the arbiter joins" hf arb join "$(join_token arbiter)"
    check "the node joins" hf n2 join "$(join_token node)"
    within 60 "both nodes are members" online n1 n1 n2
    check "fencing is off" hf n1 configure property stonith-enabled=false
    check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
    check "it prefers n1" hf n1 --wait=60 resource move vip n1
    [ "$failed" = 0 ] || finish
}

put_unit() { # NAME: on both nodes, from standard input
    local text node
    text=$(cat)
    for node in n1 n2; do put $node "/etc/systemd/system/$1" <<<"$text"; done
}

unit_is() { [ "$(on "$1" systemctl is-active "$2")" = "$3" ]; }  # NODE UNIT STATE
is_down() { ! unit_is "$1" "$2" active && ! unit_is "$1" "$2" deactivating; } # NODE UNIT
invocation() { on "$1" systemctl show --value -p InvocationID "$2"; } # NODE UNIT: it changes with each start
status_has() { hf n1 status | grep -E -- "$1"; }
status_lacks() { hf n1 status >"$scratch/status" && ! grep -E -- "$1" "$scratch/status"; }
