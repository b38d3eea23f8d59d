# postgres-rejoin.sh - how an unpromoted instance of ocf:holdfast:postgres follows the primary (POSIX sh; sourced).
# shellcheck shell=sh disable=SC2154
#
# The action `rejoin' runs in the background, because it waits for other machines and may copy a whole database.  It
# makes one attempt.  The monitor starts it whenever the instance is not streaming, and reports its last problem.

agent=$(realpath "$0")

is_rejoining() { [ -e "$state/rejoin" ] && ! flock -n "$state/rejoin" true; }

# The background action inherits the lock, so there is no moment at which it runs unnoticed.
start_rejoin() {
    (
        flock -n 9 || exit 0
        setsid "$agent" rejoin </dev/null >&2 &
        echo $! >"$state/rejoin"
    ) 9>>"$state/rejoin"
}

has_ended_rejoin() {
    is_rejoining || return 0
    kill -KILL "-$(cat "$state/rejoin")" 2>/dev/null
    ! is_rejoining
}

end_rejoin() { poll 10 has_ended_rejoin; }

# Ends the attempt.  A problem that persists is logged only once.
postpone() { # REASON
    [ "$1" = "$(cat "$state/problem" 2>/dev/null)" ] || log_info "$1"
    echo "$1" >"$state/problem.new" && mv "$state/problem.new" "$state/problem"
    exit 1
}

NEW_COPY="to get a new copy, put $this_node in standby, move $pgdata away, and bring $this_node online"
needs_new_copy() { postpone "$1; hint: $NEW_COPY"; } # REASON

# Sets primary, primary_id and primary_timeline, or lists the nodes that cannot be asked in `unreachable'.
find_primary() {
    unreachable=
    for primary in $(node_names); do
        [ "$primary" != "$this_node" ] || continue
        if answer=$(describe "$primary" 2>"$state/error"); then
            # shellcheck disable=SC2086
            set -- $answer
            primary_id=$2 primary_timeline=$3
            [ "$1" != primary ] || return 0
        else
            unreachable="$unreachable ($primary: $(sed -n '1{s/^psql: [^:]*: //;p}' "$state/error" | grep . || echo timeout))"
        fi
    done
    return 1
}

# While the data changes, this node must not be promoted.
resign() {
    { drop_claim && withdraw "$this_node"; } || postpone "cannot withdraw the promotion score of $this_node"
}

copy_database() {
    resign
    log_info "copying the database from $primary"
    echo "$this_node is copying the database from $primary" >"$state/problem"
    install -d -o "$user" -g "$(id -g "$user")" -m 700 "$pgdata" || postpone "cannot create $pgdata"
    write_record copying || postpone "cannot write $record"
    # Anything in the directory is the rest of an interrupted copy.
    as_user find "$pgdata/" -mindepth 1 -delete || postpone "cannot empty $pgdata"
    output=$(as_user "$bindir/pg_basebackup" -w -c fast -D "$pgdata" -d "$(conninfo_of "$primary")" 2>&1) ||
        postpone "cannot copy the database from $primary: $output"
}

# pg_rewind needs a clean shutdown.  Its own crash recovery would recycle the WAL that it is about to read.
recover_from_crash() {
    if [ -e "$pgdata/standby.signal" ]; then
        stop_server fast
    elif ! as_user "$bindir/pg_controldata" "$pgdata" | grep -q 'cluster state: *shut down$'; then
        stop_server immediate && prepare_start &&
            as_user "$bindir/postgres" --single -D "$pgdata" --config-file="$config" -c wal_keep_size=1TB template1 </dev/null
    fi
}

run_rewind() { as_user "$bindir/pg_rewind" -D "$pgdata" --source-server="dbname=postgres $(conninfo_of "$primary")" "$@" 2>&1; }

# The dry run finds most problems while the data is still intact.
rewind_database() {
    resign
    log_info "rewinding $pgdata to follow $primary"
    # Before version 16, pg_rewind takes the primary's timeline from its last checkpoint.
    [ "$(sql_on "$primary" 'SELECT timeline_id FROM pg_control_checkpoint()')" = "$primary_timeline" ] ||
        sql_on "$primary" CHECKPOINT 3600 || postpone "$primary did not complete a checkpoint"
    output=$(recover_from_crash 2>&1) || needs_new_copy "crash recovery failed: $(echo "$output" | tail -n 1)"
    if ! output=$(run_rewind --dry-run); then
        [ ! -e "$pgdata/standby.signal" ] || start_standby
        needs_new_copy "cannot rewind to follow $primary: $(echo "$output" | tail -n 2)"
    fi
    echo "$this_node is rewinding to follow $primary" >"$state/problem"
    write_record rewinding || postpone "cannot write $record"
    output=$(run_rewind) || { log_error "$output"; needs_new_copy "pg_rewind did not finish"; }
}

# An asynchronous standby can have more WAL from the former primary than the standby that was promoted.
has_diverged() {
    # shellcheck disable=SC2046
    set -- $(sql "SELECT pg_last_wal_replay_lsn(), greatest(timeline_id, min_recovery_end_timeline)
        FROM pg_control_checkpoint(), pg_control_recovery()" 2>/dev/null)
    [ $# = 2 ] && [ "$2" -lt "$primary_timeline" ] || return 1
    [ "$(sql_on "$primary" "SELECT NOT EXISTS (
        SELECT FROM regexp_matches(pg_read_file('pg_wal/$(printf %08X "$primary_timeline").history'), '^$2\\t(\\S+)', 'n') AS fork
        WHERE fork[1]::pg_lsn >= '$1')")" = t ]
}

# The agent discards only commits that no client saw acknowledged.
check_ancestry() { # KIND
    [ "$primary_id" = "$(system_id)" ] || needs_new_copy "$pgdata on $this_node is a different database than that on $primary"
    [ "$1" != standby ] || return 0
    if is_sole_copy || [ "$primary_timeline" -le "$(newest_timeline)" ]; then
        needs_new_copy "$pgdata on $this_node may have commits that the primary $primary lacks"
    fi
}

wait_for_primary() { # KIND
    [ "$1" != standby ] || postpone "$this_node finds no primary$unreachable"
    if may_be_promoted; then
        claim
        postpone "$this_node is ready to be promoted"
    fi
    drop_claim
    postpone "$why$unreachable"
}

rejoin() {
    kind=$(data_kind)
    [ "$kind" != rewinding ] || needs_new_copy "pg_rewind did not finish"
    [ "$kind" != foreign ] || needs_new_copy "$pgdata is neither empty nor a PostgreSQL data directory"
    find_primary || wait_for_primary "$kind"
    drop_claim
    case $kind in
    empty | copying) copy_database ;;
    standby) check_ancestry standby && { ! has_diverged || rewind_database; } ;;
    *) check_ancestry "$kind" && rewind_database ;;
    esac
    rm -f "$state/problem"
    start_standby "$primary" || postpone "PostgreSQL did not start: $(last_error)"
    poll 3 is_streaming || postpone "$this_node cannot stream from $primary: $(last_error)"
}
