# postgres.sh - PostgreSQL in the lab, and clients that record their acknowledged rows; sourced.
# shellcheck shell=bash
# shellcheck source=tests/lab/stories.sh
. "$(dirname "${BASH_SOURCE[0]}")/stories.sh"
bin=${POSTGRES_BINDIR:-$(postgres_programs)} data=/var/lib/postgresql/ha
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
            printf '%s\n' \"listen_addresses = '*'\" 'shared_buffers = 16MB' 'max_wal_size = 32MB' 'min_wal_size = 4MB' >>postgresql.conf &&
            echo \"unix_socket_directories = '/var/run/postgresql'\" >>postgresql.conf &&
            echo 'create table rows (id text primary key)' | $bin/postgres --single -D . postgres >/dev/null"
}

# --- ocf:holdfast:postgres ---

adopt() { hf "$1" --wait=120 configure postgres "$vip/24" pgdata="$data" bindir="$bin" wal_keep_size=32MB "${@:2}"; } # NODE [OPTION...]

# The configuration that the manual of version 0.3.0 gave.
configure_gated() { # NODE
    put "$1" /root/postgres.crm <<CRM
property stonith-enabled=false
primitive db ocf:holdfast:postgres params pgdata=$data bindir=$bin nodes="${servers[*]}" wal_keep_size=32MB \\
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

# --- what an administrator does ---

pg_ctl_on() { as_postgres "$1" "$bin/pg_ctl -s -t 30 -D $data -l /tmp/by-hand.log ${*:2} </dev/null"; } # NODE ARGUMENT...
signal_server() { on "$1" sh -c "kill -$2 \$(head -n 1 $data/postmaster.pid)"; }                        # NODE SIGNAL
signal_child() { on "$1" sh -c "pkill -$2 -P \$(head -n 1 $data/postmaster.pid) -f '$3'"; }             # NODE SIGNAL TITLE
back_up() { as_postgres "$1" "rm -rf $data.backup && $bin/pg_basebackup -h $2 -c fast -D $data.backup"; } # NODE SOURCE
restore() { as_postgres "$1" "rm -r $data && mv $data.backup $data"; }                                  # NODE

take_snapshot() { # NODE: of the data and of the agent's record
    on "$1" sh -c "server=\$(head -n 1 $data/postmaster.pid); kill -STOP \$server; pkill -STOP -P \$server
        rm -rf $data.snapshot; cp -a $data $data.snapshot; cp /var/lib/holdfast/postgres/db /root/record 2>/dev/null
        pkill -CONT -P \$server; kill -CONT \$server; rm $data.snapshot/postmaster.pid"
}

# Like a rollback of the block device, this keeps the identity of the control file.
roll_back() { # NODE data|machine
    on "$1" sh -ec "cat $data.snapshot/global/pg_control >$data/global/pg_control; mv $data/global/pg_control $data.snapshot/global
        rm -r $data; mv $data.snapshot $data
        [ $2 = data ] || [ ! -e /root/record ] || cp /root/record /var/lib/holdfast/postgres/db"
}

# Starts a copy of a standby on the client's machine.
start_clone() { # STANDBY [OPTIONS]
    on client install -d -o postgres /var/lib/postgresql /var/run/postgresql && on client rm -rf "$data" &&
        as_postgres client "$bin/pg_basebackup -h $1 -c fast -D $data" && pg_ctl_on client start "${2:+-o \"$2\"}"
}

write_wal() { # PRIMARY SEGMENTS
    sql "$1" "set synchronous_commit = local; select pg_logical_emit_message(true, 'filler', repeat('x', $2 << 20))" >/dev/null
}

make_cold_table() { sql n1 'create table cold as select generate_series(1, 1000000)' && hf n1 postgres restart; }

# --- checks ---

finds() { hf "$1" --json status | jq -e ".findings[] | select(.code == \"$2\") | .message"; } # NODE CODE
writes() { await 60 first_ack vip "$(now)"; }
reports() { hf "$1" status | grep -E "$2"; } # NODE PATTERN
prints() { local out; out=$("${@:2}"); grep -E -- "$1" <<<"$out" || { echo "$out"; false; }; } # PATTERN COMMAND...
has_no_primary() { settled "$1" && ! primary; }
has_no_server() { ! on "$1" pgrep -x postgres; }
has_setting() { [ "$(sql "$1" "show $2")" = "$3" ]; } # NODE NAME VALUE
inode() { on "$1" stat -c %i "$data/PG_VERSION"; }    # NODE

serves() { # PRIMARY [STANDBY]
    if [ $# = 2 ]; then
        within 90 "$1 is the primary, and $2 its synchronous standby" protected "$1" "$2"
    else
        within 90 "$1 is the primary" is_primary "$1"
    fi
    check "  clients write" writes
    check "  no acknowledged row is lost" none_lost "$1"
    [ "$failed" = 0 ] || { hf "$1" status; stop_clients; finish; }
}

start_clients() {
    start_client vip "$vip" 2 0.05
    start_direct_clients 0.05
}
