# postgres-server.sh - the local server and data directory of ocf:holdfast:postgres (POSIX sh; sourced).
# shellcheck shell=sh disable=SC2154

# This file describes the data directory, and survives a reboot.  It is not in that directory, because pg_rewind and
# pg_basebackup would copy it from another node.  It has one line:
#   primary SYSTEM-ID [STANDBY]   The data is a primary's.  No node other than STANDBY can have the grant.
#   rewinding, copying            pg_rewind or pg_basebackup has begun to write, and has not finished.
#   standby                       The data is a standby's.
record=/var/lib/holdfast/postgres/$id

# su and runuser open a PAM session, which would move the process out of the cgroup that the gate covers.
as_user() { setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups --reset-env "$@" 9>&-; }

find_bindir() {
    read -r version 2>/dev/null <"$pgdata/PG_VERSION" || version='[1-9][0-9]'
    found=/usr/bin
    # shellcheck disable=SC2231 # Without data, the pattern selects the newest version.
    for directory in /usr/lib/postgresql/$version/bin /usr/pgsql-$version/bin; do
        [ ! -x "$directory/pg_ctl" ] || found=$directory
    done
    echo "$found"
}

# --- nodes and connections ---

is_listed() { case " $2 " in *" $1 "*) ;; *) return 1 ;; esac } # WORD LIST

node_names() { for entry in $nodes; do printf '%s ' "${entry%%=*}"; done; }

conninfo_of() { # NODE
    host=$1
    for entry in $nodes; do [ "${entry%%=*}" != "$1" ] || host=${entry#*=}; done
    echo "host=$host port=$port user=$user connect_timeout=2 tcp_user_timeout=10000 keepalives_idle=5 keepalives_interval=2${conninfo:+ $conninfo}"
}

socket_directory() { sed -n 5p "$pgdata/postmaster.pid" 2>/dev/null; }

# These two print the fields of a row separated by spaces.
sql() { # STATEMENT
    as_user timeout 8 "$bindir/psql" -XwqAt -F ' ' -h "$(socket_directory)" -p "$port" -d postgres -c "$1"
}
sql_on() { # NODE STATEMENT [SECONDS]
    as_user timeout --foreground "${3:-5}" "$bindir/psql" -XwqAt -F ' ' -d "dbname=postgres $(conninfo_of "$1")" -c "$2"
}

# --- the data directory ---

write_record() { # LINE
    mkdir -p "${record%/*}" && echo "$1" >"$record.new" && sync "$record.new" && mv "$record.new" "$record" && sync "${record%/*}"
}

record_primary() { write_record "primary $(system_id) $1"; } # STANDBY
recorded_standby() { cut -d ' ' -f 3 "$record"; }

system_id() { od -An -N 8 -t d8 "$pgdata/global/pg_control" | tr -d ' '; }

# Prints empty, copying, rewinding, foreign, standby, primary, or unknown for a primary that this agent has not run.
data_kind() {
    recorded='' recorded_id=''
    [ ! -e "$record" ] || read -r recorded recorded_id _ <"$record"
    if [ ! -e "$pgdata/PG_VERSION" ] && [ -z "$(ls -A "$pgdata" 2>/dev/null)" ]; then
        echo empty
    elif [ "$recorded" = copying ] || [ "$recorded" = rewinding ]; then
        echo "$recorded"
    elif [ ! -e "$pgdata/PG_VERSION" ] || [ ! -e "$pgdata/global/pg_control" ]; then
        echo foreign
    elif [ -e "$pgdata/standby.signal" ] || [ -e "$pgdata/backup_label" ]; then
        echo standby
    elif [ "$recorded" = primary ] && [ "$recorded_id" = "$(system_id)" ]; then
        echo primary
    else
        echo unknown
    fi
}

# pg_control names a new timeline only after the next checkpoint, but its history file exists from the promotion on.
newest_timeline() {
    newest=1
    for file in "$pgdata"/pg_wal/*.history; do [ ! -e "$file" ] || newest=${file##*/}; done
    echo $((0x${newest%.history}))
}

# --- settings ---

# Replaces settings in postgresql.auto.conf.  ALTER SYSTEM would need a server that accepts connections.
set_settings() { # NAME=VALUE...
    as_user sh -ec '
        file=$0/postgresql.auto.conf names=
        for setting; do names="$names|${setting%%=*}"; done
        umask 077
        [ -e "$file" ] || : >"$file"
        sed -E "/^[[:space:]]*(${names#|})[[:space:]=]/Id" "$file" >"$file.new"
        for setting; do echo "${setting%%=*} = '\''${setting#*=}'\''"; done >>"$file.new"
        sync "$file.new"
        mv "$file.new" "$file"
        sync "$0"' "$pgdata" "$@" || return
    ! is_running || kill -HUP "$(server_pid)"
}

configure_server() { # NAME=VALUE...
    milliseconds=$(duration_ms "$replication_timeout")
    set_settings wal_log_hints=on wal_keep_size="$wal_keep_size" hot_standby=on wal_retrieve_retry_interval=1s \
        wal_sender_timeout="$milliseconds" wal_receiver_timeout="$milliseconds" "$@"
}

configure_primary() { configure_server synchronous_standby_names="${1:+\"$1\"}"; } # STANDBY

# A standby needs no synchronous standby of its own, so it can commit as soon as it is promoted.  target_session_attrs
# keeps it from streaming from a former primary that has become a standby.
configure_standby() { # [PRIMARY]
    configure_server synchronous_standby_names= recovery_target_timeline=latest \
        ${1:+"primary_conninfo=$(conninfo_of "$1") application_name=$this_node target_session_attrs=primary"} &&
        as_user touch "$pgdata/standby.signal" && sync "$pgdata"
}

# --- processes ---

server_pid() { head -n 1 "$pgdata/postmaster.pid" 2>/dev/null; }

# After a reboot, the number in postmaster.pid may belong to any process.
is_server_process() { # PID
    # shellcheck disable=SC3013 # Every shell on Linux has -ef.
    [ "/proc/$1/cwd" -ef "$pgdata" ] && read -r name 2>/dev/null <"/proc/$1/comm" && [ "$name" = postgres ]
}

server_processes() { for process in /proc/[0-9]*; do ! is_server_process "${process#/proc/}" || echo "${process#/proc/}"; done; }

is_running() { is_server_process "$(server_pid)"; }

# pg_isready exits with 1 while the server is starting up, and with 2 if it does not respond.
is_alive() {
    as_user "$bindir/pg_isready" -q -t 8 -h "$(socket_directory)" -p "$port" -d postgres
    [ $? -le 1 ] || [ "$(server_status)" = starting ]
}

server_status() { sed -n '8s/ *$//p' "$pgdata/postmaster.pid" 2>/dev/null; }
is_ready() { [ "$(server_status)" = ready ]; }
is_gone() { [ -z "$(server_processes)" ]; }

is_streaming() { [ "$(sql 'SELECT status FROM pg_stat_wal_receiver' 2>/dev/null)" = streaming ]; }

# The time is left out, because the cluster records every change of a reason.
last_error() {
    as_user tail -n 20 "$logfile" 2>/dev/null | sed -En 's/.*(FATAL|PANIC): *//p' | tail -n 1 | grep . || echo "see $logfile"
}

# Unlike pg_ctl, which looks every 100 ms, this notices a quick result quickly.
poll() { # SECONDS COMMAND...
    polls=0 poll_end=$(($(date +%s) + $1))
    shift
    until "$@"; do
        [ "$(date +%s)" -le "$poll_end" ] || return 1
        if [ $((polls += 1)) -le 10 ]; then sleep 0.02; else sleep 0.1; fi
    done
}

make_directory() { [ -d "$1" ] || install -d -o "$user" -g "$(id -g "$user")" -m "$2" "$1"; } # DIRECTORY MODE

prepare_start() {
    make_directory /run/postgresql 2775 && make_directory "${logfile%/*}" 750 || return
    ! is_gone || rm -f "$pgdata/postmaster.pid"
}

start_server() { # SECONDS
    prepare_start && as_user "$bindir/pg_ctl" start -s -w -t "$1" -D "$pgdata" -l "$logfile" -o "-p $port --config-file=$config"
}

# A standby may need WAL from the primary before it accepts connections, so this does not wait for long.
start_standby() {
    configure_standby "$@" && write_record standby || return
    is_running || start_server 3 || is_running
}

has_left_recovery() { ! is_running || [ "$(sql 'SELECT pg_is_in_recovery()' 2>/dev/null)" = f ]; }

# The server replays all WAL that it has received before it leaves recovery.
promote_server() {
    is_running || { configure_standby && start_server "$(action_timeout 300)"; } || return
    as_user "$bindir/pg_ctl" promote -s -W -D "$pgdata" && poll "$(action_timeout 300)" has_left_recovery && is_running
}

# Each way to stop gets a quarter of the action's timeout.
stop_server() { # fast|immediate
    patience=$(($(action_timeout 60) / 4))
    if [ "$1" = fast ] && is_running; then
        kill -INT "$(server_pid)"
        ! poll "$patience" is_gone || return 0
    fi
    for signal in QUIT KILL; do
        for process in $(server_processes); do kill -$signal "$process" 2>/dev/null; done
        ! poll "$patience" is_gone || return 0
    done
    return 1
}
