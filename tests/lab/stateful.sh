# shellcheck shell=bash disable=SC2154,SC2034
# stateful.sh - NAT and many connections through the gateway of gateway.sh; sourced after that file.

table_conf=/run/holdfast/conntrackd-gateway/conntrackd.conf

# With random ports, a node that lacks a connection cannot find its translation again by luck.  Packets to other hosts keep
# their source, so that only the gate for forwarded packets can stop them.
load_nat() { # NODE: needed again after each boot
    on "$1" nft -f - <<RULES
table inet gateway {
    chain forward {
        type filter hook forward priority filter; policy drop;
        ct state established,related accept
        iifname != "eth1" accept
    }
    chain postrouting {
        type nat hook postrouting priority srcnat;
        oifname "eth1" ip daddr $beyond snat ip to $outer fully-random
    }
}
RULES
}

stateful_site() { wan_up && load_nat n1 && load_nat n2; }
stateful_boot() { lab on "$1" && load_nat "$1" && wan_connect "$1"; } # NODE

stateful_gateway() { # [OPTION...]
    hf n1 configure property stonith-enabled=false &&
        hf n1 --wait=60 configure gateway "inside=$vip/24" "outside=$outer/24" "$@"
}

table_state() { # ASKED NODE
    on "$1" /usr/libexec/holdfast/compat/crm_attribute -q -N "$2" -l reboot -n holdfast-table-gateway -G -d none
}
has_table() { # NODE: it has received the table of the other node
    local own other
    own=$(table_state "$1" "$1") other=$(table_state "$1" "$(peer_of "$1")")
    [ "$own" = "received:${other#sent:}" ] || { echo "$1: $own, the other node: $other"; return 1; }
}
can_take_over() { # NODE
    local said
    said=$(on "$1" holdfast-guard --status)
    [ "$(grep -cE '^router gateway-(in|out)side: BACKUP.*priority [1-9]' <<<"$said")" = 2 ] &&
        [ "$(grep -cE '^server [^ ]*: answers' <<<"$said")" = 3 ] && ! grep -qE 'has no|no network' <<<"$said" &&
        has_table "$1" && return
    echo "$said"
    return 1
}

# --- the clients ---

flows_start() { # COUNT
    (in_wan lab-flows serve 7000 >/dev/null 2>&1 &)
    await 10 sh -c "lab exec client ip netns exec wan ss -Hltn sport 7000 | grep ." || return 1
    (on client lab-flows connect "$beyond" 7000 "$1" >"$scratch/flows" 2>&1 &)
    await 180 grep -x "connected $1" "$scratch/flows" || { tail -5 "$scratch/flows"; return 1; }
    flows_check
}
flows_reports() { grep -c '^checked' "$scratch/flows"; }
flows_reported() { [ "$(flows_reports)" -gt "$1" ]; } # COUNT
flows_check() {                                       # uses every connection, and prints the client's report
    local before
    before=$(flows_reports)
    on client pkill -USR1 -f '^lab-flows connect' && await 120 flows_reported "$before" &&
        grep '^checked' "$scratch/flows" | tail -1
}
# Prints how many connections broke after a fault, of those that were at least a second old and of the younger ones.
flows_broken() { # TIME-OF-THE-FAULT
    awk -v fault="$1" '$1 == "broken" && $3 >= fault { if ($2 <= fault - 1) old++; else young++ }
        END { print old + 0, young + 0 }' "$scratch/flows"
}
flows_survived() { # TIME-OF-THE-FAULT
    local old
    flows_check && read -r old _ < <(flows_broken "$1") || return 1
    [ "$old" = 0 ] || { echo "$old connections broke"; return 1; }
}
