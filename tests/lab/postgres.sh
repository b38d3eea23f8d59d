# postgres.sh - PostgreSQL in the lab, and clients that record their acknowledged rows; sourced.
# shellcheck shell=bash
# shellcheck source=tests/lab/stories.sh
. "$(dirname "${BASH_SOURCE[0]}")/stories.sh"
bin=$(postgres_programs) data=/var/lib/postgresql/ha
need "$bin/postgres"
servers=(n1 n2)

as_postgres() { on "$1" setpriv --reuid=postgres --regid=postgres --init-groups sh -c "cd / && $2"; } # NODE SCRIPT
sql() { on "$1" "$bin/psql" -U postgres -h /var/run/postgresql -qAtc "$2" postgres; }                 # NODE STATEMENT
is_primary() { [ "$(sql "$1" 'select pg_is_in_recovery()' 2>/dev/null)" = f ]; }
primary() { for n in "${servers[@]}"; do ! is_primary "$n" || { echo "$n"; return; }; done; return 1; }
sync_standby() { sql "$1" "select application_name from pg_stat_replication where state = 'streaming' and sync_state = 'sync'" | grep .; }
other() { [ "$1" = n1 ] && echo n2 || echo n1; }

# Small WAL segments keep pg_rewind and pg_basebackup short.
first_database() { # NODE
    on "$1" install -d -o postgres /var/lib/postgresql /var/run/postgresql &&
        as_postgres "$1" "$bin/initdb -N -A trust --wal-segsize=1 -D $data >/dev/null && cd $data &&
            printf 'host %s all 10.77.0.0/24 trust\n' all replication >>pg_hba.conf &&
            printf '%s\n' \"listen_addresses = '*'\" 'shared_buffers = 16MB' >>postgresql.conf &&
            echo 'create table rows (id text primary key)' | $bin/postgres --single -D . postgres >/dev/null"
}

# --- ocf:holdfast:postgres ---

# The configuration of doc/postgres.md.
configure_gated() { # NODE
    put "$1" /root/postgres.crm <<CRM
property stonith-enabled=false
primitive db ocf:holdfast:postgres params pgdata=$data nodes="${servers[*]}" wal_keep_size=32MB \\
    meta requires=lease gated=true \\
    op start timeout=60s op stop timeout=60s op promote timeout=300s op demote timeout=60s \\
    op monitor interval=1s timeout=20s role=Promoted op monitor interval=2s timeout=20s role=Unpromoted
clone db-clone db meta promotable=true
CRM
    hf "$1" configure load update /root/postgres.crm && hf "$1" configure vip "$vip/24" &&
        hf "$1" configure colocation vip-with-db 10000: vip-clone:Promoted db-clone:Promoted
}

is_granted() { hf "$1" node attribute "$2" show master-db | grep -q '[= ]1000$'; } # ASKED NODE

# The node is the primary, has the VIP, and can fail over to its standby.
protected() { # PRIMARY [STANDBY]
    local standby
    standby=$(sync_standby "$1") && [ "$standby" = "${2:-$standby}" ] && is_granted "$1" "$standby" && has_vip "$1"
}

# --- faults ---

# In a partition, the clients still reach the node.
inject() { # power|stop|partition NODE
    local n
    case $1 in
    power) lab off "$2" >/dev/null ;;
    stop) lab stop "$2" ;;
    partition) for n in "${servers[@]}" ${arbiter:+arb}; do [ "$n" = "$2" ] || lab cut "$2" "$n"; done ;;
    esac
}

repair() { # power|stop|partition NODE
    case $1 in
    power) lab on "$2" ;;
    stop) lab cont "$2" ;;
    partition) lab heal ;;
    esac
}

# --- clients ---

now() { echo "${EPOCHREALTIME/./}"; } # microseconds

writers=()
start_client() { # NAME ADDRESS PATIENCE PAUSE
    on client lab-rows "$@" >"$scratch/acked-$1" 2>/dev/null &
    writers+=("$!")
}

# These clients wait for as long as it takes, so they would hear a former primary that acknowledges a commit too late.
start_direct_clients() { # PAUSE
    local n
    for n in "${servers[@]}"; do start_client "$n" "$(lab ip "$n")" 60 "$1"; done
}

stop_clients() {
    on client pkill -f lab-rows
    wait "${writers[@]}" 2>/dev/null
    writers=()
}

# Prints when the first row was acknowledged that this client sent after TIME.
first_ack() { # CLIENT TIME
    tac "$scratch/acked-$1" | awk -v t="$2" 'NF < 3 { next } $3 <= t { exit } { first = $1 } END { if (!first) exit 1; print first }'
}

none_lost() { # NODE
    awk 'NF == 3 { print $2 }' "$scratch"/acked-* | sort >"$scratch/acked"
    sql "$1" 'select id from rows' | sort | comm -23 "$scratch/acked" - >"$scratch/lost"
    [ -s "$scratch/acked" ] || { echo "no row was acknowledged"; return 1; }
    [ ! -s "$scratch/lost" ] || { echo "$(wc -l <"$scratch/lost") of $(wc -l <"$scratch/acked") lost: $(head -5 "$scratch/lost" | xargs)"; return 1; }
}
