# gateway.sh - two nodes as the gateway between the lab's network and a second one; sourced after stories.sh.
#
#     client 10.77.0.250 --- $vip (eth0) [n1, n2] (eth1) $outer --- $beyond
#
# The second network is a bridge in the namespace `wan` of the client's machine.  That namespace is also the host behind
# the gateway.
# shellcheck shell=bash disable=SC2154
outer=203.0.113.10 beyond=203.0.113.50

in_wan() { on client ip netns exec wan "$@"; }

wan_up() {
    on client ip netns add wan &&
        in_wan sh -c "ip link add wan0 type bridge forward_delay 0 mcast_snooping 0 && ip address add $beyond/24 dev wan0 &&
            ip link set wan0 address 02:00:00:00:01:32 up && ip route add default via $outer" &&
        on client ip route add 203.0.113.0/24 via "$vip" && wan_connect n1 && wan_connect n2
}

wan_connect() { # NODE: gives it eth1; needed again after each boot
    in_wan ip link delete "to-$1" 2>/dev/null
    nsenter -t "$(lab pid "$1")" -n ip link add eth1 type veth peer name "to-$1" netns "$(lab pid client)" &&
        on client ip link set "to-$1" netns wan && in_wan ip link set "to-$1" master wan0 up &&
        on "$1" sh -c "sysctl -qw net.ipv4.ip_forward=${ip_forward:-1} && ip address add 203.0.113.${1#n}/24 dev eth1 && ip link set eth1 up"
}

pull_wan() { in_wan ip link set "to-$1" down; } # NODE: its eth1 loses the carrier
plug_wan() { in_wan ip link set "to-$1" up; }

has_address() { on "$1" ip -o address show 2>/dev/null | grep -qF " $2/"; } # NODE ADDRESS
has_gateway() { has_address "$1" "$vip" && has_address "$1" "$outer"; }
gateway_owner() { if has_gateway n1; then echo n1; elif has_gateway n2; then echo n2; else return 1; fi; }
peer_of() { if [ "$1" = n1 ]; then echo n2; else echo n1; fi; }
gateway_on() { # NODE: it has both addresses, and the other node has neither
    has_gateway "$1" && ! has_address "$(peer_of "$1")" "$vip" && ! has_address "$(peer_of "$1")" "$outer"
}
gets_through() { on client ping -c 1 -W 1 $beyond; }

# Holdfast's guard on this node would take both addresses over without waiting for the cluster.
stands_by() { # NODE
    local said
    said=$(on "$1" holdfast-guard --status)
    [ "$(grep -cE '^router (lan|wan): BACKUP.*priority [1-9]' <<<"$said")" = 2 ] &&
        [ "$(grep -cE '^server [^ ]*: answers, heard [0-9]+ ms ago$' <<<"$said")" = 3 ] && ! grep -q 'eth1 has no' <<<"$said" && return
    echo "$said"
    return 1
}

holdfast_gateway() { # INTERFACES: what the VIP `lan` tracks
    hf n1 configure property stonith-enabled=false &&
        hf n1 --wait=60 configure vip "$vip/24" id=lan nic=eth0 sync_group=gateway ${1:+"track_interface=$1"} &&
        hf n1 --wait=60 configure vip "$outer"/24 id=wan nic=eth1 sync_group=gateway
}
