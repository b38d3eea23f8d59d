# roles.sh - the parts of t/postgres_admin.sh about failures during a change of roles; sourced.
# shellcheck shell=bash disable=SC2154

pooled() { on client timeout 2 "$bin/psql" -h 127.0.0.1 -p 6432 -U postgres -c 'select pg_current_wal_lsn()' postgres; }

# The settings are those of doc/postgres-tasks.md.
start_pgbouncer() {
    need pgbouncer
    put client /tmp/users <<<'"postgres" ""'
    printf '%s\n' '[databases]' "postgres = host=$vip" '[pgbouncer]' 'listen_addr = *' 'pool_mode = transaction' 'auth_type = trust' \
        'auth_file = /tmp/users' 'admin_users = postgres' 'server_login_retry = 1' 'server_connect_timeout = 2' \
        'tcp_keepidle = 5' 'tcp_keepintvl = 2' | put client /tmp/pgbouncer.ini
    pooled >/dev/null 2>&1 || on client sh -c 'setsid pgbouncer -u postgres /tmp/pgbouncer.ini >/dev/null 2>&1 </dev/null &'
    within 30 "PgBouncer serves" pooled
}

# The new primary's node has never heard of these connections, so it cannot reset them.
latecomers() {
    local i
    story "PgBouncer opens connections to a primary that is already cut off"
    start_pgbouncer
    settled n1 >/dev/null
    arbiter=yes inject partition n1
    for i in 1 2 3 4 5; do
        on client timeout 90 "$bin/psql" -h 127.0.0.1 -p 6432 -U postgres -c "insert into rows values ('late-$i')" postgres >/dev/null 2>&1 &
    done
    serves n2
    within 20 "none of its clients keeps waiting" exits 1 on client pgrep -x psql
    repair partition n1
    back_to_n1

    story "PgBouncer logs in at a frozen primary"
    within 30 "PgBouncer serves" pooled
    check "its pool is emptied" on client "$bin/psql" -h 127.0.0.1 -p 6432 -U postgres -c 'RECONNECT postgres' pgbouncer
    settled n1 >/dev/null
    inject stop n1
    pooled >/dev/null 2>&1 &
    within 30 "n2 takes over" is_primary n2
    within 6 "the login does not hold up other clients" pooled
    repair stop n1
    back_to_n1
}

pooler() {
    story "someone else ends the pause of a switchover"
    start_pgbouncer
    check "the cluster knows it" hf n1 --wait=60 resource param db set pgbouncer "host=$(lab ip client) user=postgres"
    on client timeout 20 sh -c "until $bin/psql -h 127.0.0.1 -p 6432 -U postgres -c RESUME pgbouncer; do sleep 0.1; done" >/dev/null 2>&1 &
    check "the switchover succeeds" hf n1 postgres switchover
    wait $!
    equal "the pause was ended" 0 $?
    back_to_n1

    story "the primary loses power during a switchover that it runs"
    check "an archive that delays the shutdown" hf n1 postgres set archive_mode=on archive_command='test ! -e /run/slow || sleep 20'
    check "restart" hf n1 postgres restart
    on n1 touch /run/slow
    hf n1 postgres switchover >/dev/null 2>&1 &
    within 30 "the primary is stopping" on n1 grep -q stopping "$data/postmaster.pid"
    lab off n1 >/dev/null
    within 30 "n2 does not wait for the stop timeout" is_primary n2
    within 40 "PgBouncer is resumed" pooled
    lab on n1
    within 90 "status says healthy" is_healthy n2
    back_to_n1
}

handover() {
    story "the standby fails while the primary stops for a switchover"
    check "the shutdown is made slow" hf n1 postgres set archive_mode=on archive_command='sleep 5'
    check "restart" hf n1 postgres restart
    check "earlier failures are cleared" hf n1 --wait=60 resource cleanup db-clone
    hf n1 resource move db-clone n2 >/dev/null &
    within 30 "the primary is stopping" on n1 grep -q stopping "$data/postmaster.pid"
    lab off n2 >/dev/null
    wait $!
    serves n1
    check "clear" hf n1 resource clear db-clone
    lab on n2
    serves n1 n2
    check "reset" hf n1 postgres set archive_command=true
}

overtaken() {
    story "a failover overtakes a switchover"
    stall_child n1 checkpointer all
    hf n2 postgres switchover n2 >"$scratch/switchover" 2>&1 &
    sleep 1 && arbiter=yes inject partition n1
    wait $!
    end_stall n1
    refute "the command does not wait for the primary to become a standby" grep 'not the synchronous standby' "$scratch/switchover"
    serves n2
    repair partition n1
    back_to_n1
}

hints() {
    local n
    story "the new primary is cut off during its promotion"
    as_postgres n2 "echo \"recovery_end_command = 'touch /tmp/ending; sleep 9'\" >>$data/postgresql.auto.conf" && signal_server n2 HUP
    hf n1 resource move db-clone n2 --for 20s >/dev/null 2>&1 &
    within 30 "it has the lock" on n2 test -e /tmp/ending
    arbiter=yes inject partition n2
    within 60 "the hint is to bring it back" prints 'bring back n2|bring back the database on n2' hf n1 postgres status
    repair partition n2
    as_postgres n2 "sed -i /^recovery_end_command/d $data/postgresql.auto.conf"
    within 120 "the database recovers" hf n1 postgres switchover n1
    serves n1 n2

    story "the only node with every commit may not be promoted yet"
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "the primary is demoted" hf n1 resource ban db-clone n1
    within 30 "there is no primary" has_no_primary n1
    check "the standby starts" hf n1 node online n2
    within 30 "status points to the node with the data" prints 'trying to promote n1' hf n1 postgres status
    refute "it offers no loss of commits" prints 'accept the loss' hf n1 postgres status
    check "clear" hf n1 resource clear db-clone
    serves n1 n2

    story "the data of both nodes is replaced with a backup"
    back_up n1 n1 && back_up n2 n1 && writes >/dev/null
    check "stop" hf n1 --wait=60 resource stop db-clone
    for n in n1 n2; do as_postgres $n "mv $data $data.current && mv $data.backup $data"; done
    check "start" hf n1 resource start db-clone
    within 30 "status asks for the newest data" prints 'put the newest data back' hf n1 postgres status
    refute "neither node points to the other" prints 'bring back' hf n1 postgres status
    check "stop" hf n1 --wait=60 resource stop db-clone
    for n in n1 n2; do as_postgres $n "rm -r $data && mv $data.current $data"; done
    check "start" hf n1 resource start db-clone
    within 120 "the database recovers" hf n1 postgres switchover n1
    serves n1 n2

    story "the standby lacks the directory of a new tablespace"
    as_postgres n1 "mkdir $data.late"
    sql n1 "create tablespace late location '$data.late'"
    within 60 "status names the directory" prints "$data.late.* does not exist" hf n1 postgres status
    as_postgres n2 "mkdir $data.late"
    within 60 "it follows again" none_lost n2
    sql n1 'drop tablespace late'
    serves n1 n2
}

absences() {
    story "the standby leaves while the database is stopped"
    check "stop" hf n1 --wait=60 resource stop db-clone
    lab off n2 >/dev/null
    within 60 "it is confirmed to be off" hf n1 --force fence confirm n2
    check "start" hf n1 resource start db-clone
    serves n1
    lab on n2
    serves n1 n2

    story "the primary's server crashes just after the standby has failed"
    settled n1 >/dev/null && lab off n2 >/dev/null && signal_server n1 KILL
    serves n1
    lab on n2
    serves n1 n2

    story "the standby is promoted, and fails before it has stored anything"
    check "the primary is demoted" hf n1 --wait=60 resource meta db set target-role Unpromoted
    as_postgres n2 "echo \"recovery_end_command = 'touch /tmp/promoted; sleep 9'\" >>$data/postgresql.auto.conf" && signal_server n2 HUP
    check "the former primary stops" hf n1 --wait=60 node standby n1
    check "promote" hf n1 resource meta db delete target-role
    within 30 "it has the lock" on n2 test -e /tmp/promoted
    lab off n2 >/dev/null
    within 60 "the cluster waits for it" reports n1 'fence confirm n2'
    check "a forced promotion is not left pending" says 'still waiting for n2' hf n1 --force postgres promote n1
    within 60 "it is confirmed to be off" hf n1 --force fence confirm n2
    check "the former primary starts" hf n1 node online n1
    within 60 "it waits" reports n1 'n1 waits for n2'
    within 60 "there is no primary" has_no_primary n1
    lab on n2
    as_postgres n2 "sed -i /^recovery_end_command/d $data/postgresql.auto.conf"
    within 120 "the database recovers" hf n1 postgres switchover n1
    serves n1 n2
}

links() {
    local since
    story "the standby holds the lock 'cluster', and only the link between the nodes fails"
    check "switchover" hf n1 postgres switchover
    serves n2 n1
    check "n1 holds the lock" reports n1 'Lock cluster: owned here'
    since=$(sql n2 'select pg_postmaster_start_time()')
    settled n1 >/dev/null && lab cut n1 n2
    within 30 "the primary continues alone" exits 1 is_granted n2 n1
    serves n2
    equal "it was not restarted" "$since" "$(sql n2 'select pg_postmaster_start_time()')"
    lab heal
    back_to_n1

    story "the same while the standby's node is in standby"
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "n2 holds the lock" reports n2 'Lock cluster: owned here'
    since=$(sql n1 'select pg_postmaster_start_time()')
    lab cut n1 n2
    within 30 "n2 loses quorum" reports n2 'n2 has no quorum'
    serves n1
    equal "the primary was not restarted" "$since" "$(sql n1 'select pg_postmaster_start_time()')"
    lab heal
    within 30 "the standby starts" hf n1 node online n2
    serves n1 n2
}
