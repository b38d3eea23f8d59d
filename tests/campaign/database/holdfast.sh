# holdfast.sh - how the database campaign operates Holdfast; sourced.  patroni.sh has the same functions.
# shellcheck shell=bash disable=SC2154

cluster_up() { lab up --nodes 2 --arbiter --disk 900 --lease 2000 --token 3000 --max-hold 10000 && first_database n1 && adopt n1; }
boot() { lab on "$1"; } # NODE
start_address_client() { start_client vip "$vip" 2 0.1; }
can_fail_over() { protected "$1" "$2"; } # PRIMARY STANDBY
describe_cluster() { hf n1 postgres status; hf n1 status; }

switchover() { hf "$1" postgres switchover "$2"; }                            # PRIMARY STANDBY
stop_node() { hf "$1" --wait=60 node standby "$1"; }                          # NODE
start_node() { hf "$1" node online "$1"; }                                    # NODE
stop_database() { hf "$1" --wait=60 resource stop db-clone; }                 # PRIMARY
set_maintenance() { hf "$1" --wait=60 resource maintenance db-clone "$2"; }   # NODE on|off
restart_primary() { hf "$1" postgres restart; }                               # PRIMARY
change_setting() { hf "$1" postgres set "$2=$3" && hf "$1" postgres restart; } # PRIMARY NAME VALUE
reinitialize() { hf "$1" postgres reinit "$2"; }                              # PRIMARY NODE

start_database() { # FIRST
    stop_node "$(other "$1")" && hf "$1" resource start db-clone && settled "$1" && sleep 1
    finally start_node "$(other "$1")"
}

# Gives a node the chance to be promoted while the other one is off.
let_take_over() { await 30 hf "$1" --force fence confirm "$2" && await 60 finds "$1" database-not-promotable; } # NODE ABSENT

# A primary that was started by hand is outside the gate until the cluster restarts it.
regain_control() { # PRIMARY
    on "$1" sh -c "grep -q gate-db /proc/\$(head -n 1 $data/postmaster.pid)/cgroup" ||
        { await 30 finds "$1" not-gated && await 30 restart_primary "$1"; }
}

tidy_up() { # PRIMARY
    local n
    for n in n1 n2; do on $n sh -c "rm -rf $data.holdfast/old-* $data.holdfast/discarded-*"; done
    ! hf "$1" status | grep -q '^Failed' || hf "$1" resource cleanup
}

denies_failover() { hf "$1" --json status | jq -e '.verdict != "healthy" and (.databases[0]."failover-possible" | not)'; } # NODE

status_is_true() {
    local node
    node=$(primary) && is_whole && settled "$node" && first_ack vip $(($(now) - 2000000)) || return
    hf "$node" --json status | jq -e --arg primary "$node" --arg standby "$(other "$node")" '.verdict == "healthy" and
        (.databases[0] | .primary == $primary and ."failover-to" == $standby and
            all(.nodes[]; if .node == $primary then .role == "primary" else .role == "standby" and .synchronous end))' ||
        { describe_cluster; false; }
}
