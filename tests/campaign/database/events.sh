# events.sh - what happens in the database campaign; sourced.  Each event gets the primary and the standby.
#
# An event repairs what it has broken even if one of its expectations fails, and then reports that failure.
# shellcheck shell=bash disable=SC2154,SC2034

events=(
    primary_loses_power standby_loses_power both_lose_power primary_hangs primary_is_cut_off standby_is_cut_off
    primary_is_killed standby_is_killed backend_is_killed wal_sender_hangs switchover
    standby_is_restored primary_is_restored standby_is_rolled_back primary_is_rolled_back machine_is_rolled_back
    standby_is_cloned recovery_target_is_left limit_is_changed limit_is_raised_on_primary configuration_has_typo
    replay_is_paused primary_is_restarted standby_is_restarted standby_is_promoted packages_are_upgraded maintenance
    rollback_in_maintenance standby_misses_wal
    switchover_is_interrupted restart_is_interrupted failover_is_interrupted rejoin_is_interrupted
)

is_written_by() { await 90 first_ack "quick-$1" "$(now)" || { echo "$1 accepts no writes"; false; }; } # NODE

# Runs the command, and returns the status from before it.
finally() { local status=$?; "$@" && return "$status"; }

# --- faults ---

primary_loses_power() { lab off "$1" && is_written_by "$2"; finally boot "$1"; }
standby_loses_power() { lab off "$2" && is_written_by "$1" && await 30 denies_failover "$1"; finally boot "$2"; }
both_lose_power() { lab off "$2" & lab off "$1" && wait $! && boot "$2" && boot "$1"; }
primary_hangs() { lab stop "$1" && is_written_by "$2"; finally lab cont "$1"; }
primary_is_cut_off() { inject partition "$1" && is_written_by "$2"; finally lab heal; }
standby_is_cut_off() { inject partition "$2" && is_written_by "$1"; finally lab heal; }
primary_is_killed() { signal_server "$1" KILL && sleep 1 && some_writes; }
standby_is_killed() { signal_server "$2" KILL && sleep 1 && some_writes; }
backend_is_killed() { signal_child "$1" KILL walwriter && sleep 1 && some_writes; }
wal_sender_hangs() { signal_child "$1" STOP walsender && is_written_by "$1"; finally signal_child "$1" CONT walsender; }

# --- a power cut at a random moment of another event ---

interrupt() { # VICTIM SECONDS COMMAND...: the command may fail
    local command tenths=$((RANDOM % (10 * $2)))
    "${@:3}" &
    command=$!
    sleep "$((tenths / 10)).$((tenths % 10))"
    lab off "$1" && boot "$1" || return
    wait "$command" || true
}

switchover_is_interrupted() { interrupt "n$((RANDOM % 2 + 1))" 3 switchover "$1" "$2"; }
restart_is_interrupted() { interrupt "n$((RANDOM % 2 + 1))" 8 restart_primary "$1"; }
failover_is_interrupted() { interrupt "$2" 3 signal_server "$1" KILL; }
rejoin_is_interrupted() { primary_is_cut_off "$1" "$2" && interrupt "n$((RANDOM % 2 + 1))" 12 true; }

# --- restores: in each, the node with the old data gets a head start ---

while_stopped() { # PRIMARY FIRST-TO-START COMMAND...
    some_writes && write_wal "$1" 2 && some_writes && stop_database "$1" && "${@:3}"
    finally start_database "$2"
}

standby_is_restored() { back_up "$2" "$1" && while_stopped "$1" "$2" restore "$2"; }
primary_is_restored() { back_up "$1" "$1" && while_stopped "$1" "$1" restore "$1"; }
standby_is_rolled_back() { take_snapshot "$2" && while_stopped "$1" "$2" roll_back "$2" data; }
primary_is_rolled_back() { take_snapshot "$1" && while_stopped "$1" "$1" roll_back "$1" data; }
machine_is_rolled_back() { take_snapshot "$2" && while_stopped "$1" "$2" roll_back "$2" machine; }

# The copy runs while the real standby is off, and the primary then fails.
standby_is_cloned() {
    sql "$1" checkpoint && start_clone "$2" "--max_locks_per_transaction=200 --max_connections=120" && lab off "$2" && is_written_by "$1" && sleep 2 && lab off "$1" && boot "$2" &&
        let_take_over "$2" "$1" && boot "$1"
    finally pg_ctl_on client stop -m immediate
}

# --- settings ---

append_setting() { as_postgres "$1" "echo \"$2\" >>$data/postgresql.auto.conf"; }     # NODE LINE
remove_setting() { local n; for n in n1 n2; do as_postgres $n "sed -i /$1/d $data/postgresql.auto.conf"; done; } # PATTERN

recovery_target_is_left() {
    stop_node "$2" && append_setting "$2" "recovery_target_time = '$(date -u '+%F %T+00')'" && start_node "$2" &&
        await 90 is_whole && some_writes && switchover "$1" "$2"
    finally remove_setting recovery_target_time
}

limit_is_changed() {
    local value=$(($(sql "$1" 'show max_connections') == 100 ? 120 : 100))
    change_setting "$1" max_connections $value && await 30 has_setting "$1" max_connections $value &&
        await 30 has_setting "$2" max_connections $value
}

limit_is_raised_on_primary() {
    sql "$1" "alter system set max_locks_per_transaction = $(($(sql "$2" 'show max_locks_per_transaction') + 1))" &&
        restart_primary "$1" || return
    # A standby cannot take over while it restarts for the new limit, which only Holdfast does by itself.
    await 20 has_setting "$2" max_locks_per_transaction "$(sql "$1" 'show max_locks_per_transaction')"
    await 90 is_whole && await 60 status_is_true && primary_loses_power "$1" "$2"
}

configuration_has_typo() {
    append_setting "$1" "wrok_mem = 8MB" && stop_node "$2" && is_written_by "$1"
    finally remove_setting wrok_mem
    finally sql "$1" 'select pg_reload_conf()'
    finally start_node "$2"
}

replay_is_paused() { sql "$2" 'select pg_wal_replay_pause()' && some_writes && primary_loses_power "$1" "$2"; }

# --- work by hand: the manager may get in the way of pg_ctl ---

# A former primary that has run by hand after the failover may have commits of its own, so only an administrator may replace it.
repair_former_primary() { # NODE
    sleep 2 && some_writes && { await 20 is_whole || is_primary "$1" || reinitialize "$(primary)" "$1"; } &&
        await 90 is_whole && regain_control "$(primary)"
}

primary_is_restarted() { pg_ctl_on "$1" restart; repair_former_primary "$1"; }
standby_is_restarted() { pg_ctl_on "$2" restart; sleep 2 && some_writes; }
standby_is_promoted() { pg_ctl_on "$2" promote; sleep 2 && some_writes; }

# As dpkg does, this replaces the program with a new file, and stops and starts the server.
packages_are_upgraded() {
    local n
    for n in "$2" "$1"; do
        [[ $bin != /usr/* ]] || on "$n" sh -c "cp -a $bin/postgres $bin/postgres.new && mv $bin/postgres.new $bin/postgres" || return
        pg_ctl_on "$n" stop
        sleep 1
        pg_ctl_on "$n" start
    done
    repair_former_primary "$1"
}

maintenance() {
    set_maintenance "$1" on && pg_ctl_on "$2" restart && is_written_by "$1" && pg_ctl_on "$1" restart && is_written_by "$1"
    finally set_maintenance "$1" off && await 90 is_whole && regain_control "$(primary)"
}

# The standby must neither confirm the old data's commits nor overwrite its own WAL.  The old data may then need a new copy.
rollback_in_maintenance() {
    set_maintenance "$1" on && take_snapshot "$1" && sleep 4 && pg_ctl_on "$1" stop && roll_back "$1" machine && pg_ctl_on "$1" start &&
        write_wal "$1" 1 && sleep 8
    finally set_maintenance "$1" off && is_written_by "$2" && { await 15 is_whole || reinitialize "$2" "$1"; }
}

standby_misses_wal() {
    stop_node "$2" && is_written_by "$1" && write_wal "$1" 40 && sql "$1" checkpoint && sql "$1" checkpoint
    finally start_node "$2"
}
