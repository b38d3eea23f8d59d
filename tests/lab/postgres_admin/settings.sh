# settings.sh - the parts of t/postgres_admin.sh about commands, settings and findings; sourced.
# shellcheck shell=bash disable=SC2154

commands() {
    local slip
    story "the setup"
    equal "the role is no superuser" "f|t" "$(sql n1 "select rolsuper, rolreplication from pg_roles where rolname = 'holdfast_replication'")"
    equal "the standby uses it" holdfast_replication "$(sql n1 'select usename from pg_stat_replication')"
    check "the short form" prints "^postgres $vip/24 pgdata=$data" hf n1 configure show --short
    check "it describes the cluster" on n2 sh -c 'holdfast configure show --short >/root/all.crm && holdfast apply --check /root/all.crm'
    within 30 "the metrics" prints '^holdfast_database_synchronous.*node="n2"} 1' hf n1 metrics
    check "the web page is switched on" hf n1 web on --listen all --public
    within 30 "it shows the standby" prints 'can fail over to n2.*n2<td>standby<td>[0-9]+<td>synchronous' on client curl -ksm 5 https://n1:7480/
    check "it is switched off" hf n1 web off

    story "parameters with which the servers would not start"
    for slip in pgdata=/var/lib/postgresql/ah bindir=/usr/lib config=/etc/hosts logfile=/var/log/db.log port=543 user=nobody; do
        check "$slip is refused" says 'cannot restart' hf n1 resource param db set "${slip%=*}" "${slip#*=}"
    done
    check "a second primary is refused" says 'only one primary' hf n1 resource meta db-clone set promoted-max 2

    story "a second database"
    for slip in "$data/" "$data/../ha" "$data/second"; do
        check "pgdata=$slip is refused" says 'same directory' hf n1 configure postgres 10.77.0.101/24 id=second port=5433 pgdata="$slip"
    done
    check "the same address is refused" says 'its own address' hf n1 configure postgres "$vip/24" id=second port=5433 pgdata="$data.second"
    check "one that is stopped" hf n1 configure primitive second ocf:holdfast:postgres params pgdata="$data.second" port=5433 \
        nodes=n1 meta target-role=Stopped
    check "commands then need an id" says 'several databases' hf n1 postgres switchover
    check "it is deleted" hf n1 --wait=30 configure delete second

    story "settings"
    check "an unknown name is refused" says unrecognized hf n1 postgres set wrok_mem=8MB
    check "an invalid value is refused" says 'invalid value' hf n1 postgres set work_mem=much
    check "too many reserved connections are refused" says 'too high' hf n1 postgres set superuser_reserved_connections=100
    check "an unsafe value gets a warning" prints 'can lose' sh -c 'lab exec n1 holdfast postgres set synchronous_commit=local 2>&1'
    check "the default" hf n1 postgres set synchronous_commit=DEFAULT
    check "a conflict is refused" says 'would not start' hf n1 postgres set max_connections=3
    check "what only a start would find is refused" says 'must be less' \
        hf n1 postgres set max_connections=40 superuser_reserved_connections=50
    check "too much shared memory is refused" says 'would not start' hf n1 postgres set max_locks_per_transaction=5000000
    check "an unknown group is refused" says 'not in the group' hf n1 postgres set unix_socket_group=nosuch
    check "a missing file is refused" says 'cannot read' hf n1 postgres set ssl_cert_file=missing
    check "a missing directory is refused" says 'cannot create a socket' hf n1 postgres set 'unix_socket_directories=/tmp, /missing'
    check "a missing library is refused" says 'could not access' hf n1 postgres set 'shared_preload_libraries=auto_explain, missing'
    check "a setting of the agent is refused" says controls hf n1 postgres set Synchronous_Standby_Names=
    check "text stays text" hf n1 postgres set "shop.motto=it's \\ <b>" max_connections=120
    check "  on the standby, too" has_setting n2 shop.motto "it's \\ <b>"
    check "a restart is pending" prints 'n2 .*max_connections' hf n1 postgres status
    check "restart" hf n1 postgres restart
    check "a raised limit reaches the standby first" started_before n2 n1
    check "a lower limit" hf n1 postgres set max_connections=30
    check "restart" hf n1 postgres restart
    check "it reaches the primary first" started_before n1 n2
    check "  and then the standby" has_setting n2 max_connections 30

    story "a restored standby is not promoted"
    check "a backup" back_up n2 n1
    write_wal n1 1 && writes
    check "stop" hf n1 --wait=60 resource stop db-clone
    check "the restore" restore n2
    check "start" hf n1 --wait=60 resource start db-clone
    serves n1 n2
    check "switchover" hf n1 postgres switchover
    back_to_n1
}

settings() {
    story "a setting that keeps the server from starting stops at the standby"
    check "set" hf n1 postgres set ssl=on
    check "status reports the missing certificate" prints 'cannot read server.crt' hf n1 postgres status
    check "restart" says 'could not load server certificate' hf n1 postgres restart
    check "a second attempt is refused" says 'no standby' hf n1 postgres restart
    check "the setting is removed" hf n1 postgres set ssl=DEFAULT
    serves n1 n2

    story "a change that is undone needs no restart"
    check "set" hf n1 postgres set shared_preload_libraries=auto_explain
    check "reset" hf n1 postgres set shared_preload_libraries=DEFAULT
    refute "nothing is pending" prints shared_preload hf n1 postgres status

    story "work on the stopped primary ends the grant"
    check "stop" hf n1 --wait=60 resource stop db-clone
    check "single-user mode" as_postgres n1 "echo 'create table repaired ()' | $bin/postgres --single -D $data -c synchronous_commit=local postgres"
    within 30 "n2 has no grant" exits 1 is_granted n1 n2
    check "start" hf n1 --wait=60 resource start db-clone
    serves n1 n2

    story "a lowered limit does not keep the clone from starting"
    check "set" hf n1 postgres set max_connections=20
    check "n2 must not be promoted" hf n1 configure location not-n2 db-clone role=Promoted -inf: n2
    check "restart" hf n1 --wait=90 resource restart db-clone
    serves n1 n2
    check "the constraint is deleted" hf n1 configure delete not-n2

    story "waiting commits occupy all connections"
    lab off n2 >/dev/null
    on client sh -c "for i in \$(seq 30); do timeout 5 $bin/psql -h $vip -U postgres -c \"insert into rows values ('burst\$i')\" & done; wait" >/dev/null 2>&1
    serves n1
    lab on n2
    serves n1 n2

    story "the server refuses the agent"
    as_postgres n1 "sed -i '1i local all all reject' $data/pg_hba.conf" && signal_server n1 HUP
    within 30 "status says so" finds n1 database-no-connection
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "the commits are released" writes
    hf n1 --force --wait=20 postgres restart >/dev/null 2>&1
    refute "an ordered restart is carried out" on n1 test -e /run/resource-agents/holdfast-postgres-db/restart
    as_postgres n1 "sed -i /reject\$/d $data/pg_hba.conf" && signal_server n1 HUP

    story "an old configuration does not bring back a grant"
    check "the standby starts" hf n1 node online n2
    serves n1 n2
    check "the configuration is saved" hf n1 configure save /root/old.crm
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes
    check "the primary stops" hf n1 --wait=60 node standby n1
    check "the configuration is restored" hf n1 --force configure load replace /root/old.crm
    serves n1 n2

    story "a standby whose configuration differs"
    sql n2 "alter system set listen_addresses = 'localhost, n2'"
    as_postgres n2 "echo 'host all nobody all reject' >>$data/pg_hba.conf"
    within 30 "the client rules are reported" finds n1 database-settings-differ
    check "a switchover is refused" says differs hf n1 postgres switchover
    as_postgres n2 "sed -i /nobody/d $data/pg_hba.conf"
    check "restart" hf n1 postgres restart
    check "it still serves clients after a switchover" hf n1 postgres switchover
    back_to_n1

    story "a read-only primary"
    check "set" hf n1 postgres set default_transaction_read_only=on
    within 30 "is reported" finds n1 database-not-serving
    check "reset" hf n1 postgres set default_transaction_read_only=DEFAULT

    story "the replication password is changed by hand"
    sql n1 "alter role holdfast_replication password 'other'; select pg_terminate_backend(pid) from pg_stat_replication" >/dev/null
    serves n1 n2

    story "an invalid parameter does not stop the database"
    check "set" hf n1 --force resource param db set wal_keep_size 1gb
    within 30 "status reports it" finds n1 database-config-error
    serves n1 n2
    check "it is corrected" hf n1 resource param db set wal_keep_size 32MB
}

findings() {
    story "strict mode"
    check "on" hf n1 --wait=60 resource param db set strict true
    check "the standby stops" hf n1 --wait=60 node standby n2
    within 30 "status reports waiting commits" finds n1 database-commits-waiting
    check "nothing is acknowledged" is_silent
    check "off" hf n1 resource param db set strict false
    serves n1
    check "the standby starts" hf n1 node online n2
    serves n1 n2

    story "maintenance"
    check "strict mode" hf n1 --wait=60 resource param db set strict true
    check "on" hf n1 --wait=60 resource maintenance db-clone on
    check "the standby is stopped by hand" pg_ctl_on n2 stop
    check "strict mode ends" hf n1 resource param db set strict false
    within 30 "status reports waiting commits" finds n1 database-commits-waiting
    refute "it does not blame strict mode" reports n1 'strict is set'
    refute "neither does the database's status" prints strict hf n1 postgres status
    sql n1 "alter system set synchronous_standby_names = ''" && signal_server n1 HUP
    within 30 "releasing them by hand ends the grant" exits 1 is_granted n1 n2
    check "off" hf n1 resource maintenance db-clone off
    serves n1 n2

    story "paused replay"
    sql n2 'select pg_wal_replay_pause()' >/dev/null
    within 30 "is reported" finds n1 database-replay-paused
    within 60 "and so is the lag" finds n1 database-lag
    check "a switchover is refused" says paused hf n1 postgres switchover
    sql n2 'select pg_wal_replay_resume()' >/dev/null

    story "another server uses the standby's name"
    sql n1 checkpoint
    check "a copy starts" start_clone n2 "--primary_conninfo='host=n1 application_name=n2'"
    within 30 "status reports it" reports n1 '2 servers stream under the name n2'
    refute "n2 has lost its grant" is_granted n1 n2
    check "the real standby stops" hf n1 --wait=60 node standby n2
    within 30 "status reports the copy" reports n1 'n2 does not confirm'
    refute "the copy does not earn the grant" is_granted n1 n2
    check "the copy stops" pg_ctl_on client stop
    check "the standby starts" hf n1 node online n2
    serves n1 n2

    story "slots"
    sql n1 "select pg_create_physical_replication_slot('forgotten', true)" >/dev/null
    write_wal n1 20 && write_wal n1 20
    within 30 "a slot that retains WAL is reported" finds n1 database-slot-retains-wal
    within 30 "switchover" hf n1 postgres switchover
    equal "the former primary has dropped it" 0 "$(sql n1 'select count(*) from pg_replication_slots')"
    back_to_n1
    within 30 "status says healthy" is_healthy n1
}

install_locale() { on "$1" cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/xx_XX.utf8; } # NODE

locales() {
    story "the standby lacks a database's locale"
    install_locale n1
    check "the database" sql n1 "create database abroad template template0 encoding utf8 locale 'xx_XX.utf8'"
    within 30 "status reports it" reports n1 'abroad on n2, which lacks the locale'
    check "a switchover is refused" says 'lacks the locale' hf n1 postgres switchover
    install_locale n2
    within 30 "status says healthy" is_healthy n1
    sql n1 'drop database abroad'
}

after_change() { hf n1 node attribute n1 set touched "$RANDOM" && "$@"; } # COMMAND...

obstacles() {
    story "changes of the configuration do not delay the findings"
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "set" hf n1 postgres set fsync=off
    within 15 "a finding appears" after_change finds n1 database-unsafe-setting
    check "reset" after_change hf n1 postgres set fsync=DEFAULT
    within 15 "it disappears" after_change exits 4 finds n1 database-unsafe-setting
    check "the standby starts" hf n1 node online n2
    serves n1 n2

    story "a primary that refuses new connections"
    sql n1 'alter system set session_preload_libraries = missing' && signal_server n1 HUP
    within 30 "is reported" finds n1 database-not-serving
    check "reset" hf n1 postgres set session_preload_libraries=DEFAULT

    story "the VIP is away from the primary"
    check "ban" hf n1 resource ban db-vip-clone n1
    within 30 "that is reported" prints 'where db-clone is not promoted' hf n1 postgres status
    check "clear" hf n1 --wait=60 resource clear db-vip-clone

    story "the VIP cannot follow the primary"
    check "ban" hf n1 --wait=60 resource ban db-vip-clone n2
    check "status says so" prints 'not possible.*may not follow' hf n1 postgres status
    check "a switchover is refused" says 'may not follow' hf n1 postgres switchover
    check "clear" hf n1 --wait=60 resource clear db-vip-clone
    check "maintenance" hf n1 --wait=60 resource maintenance db-vip-clone on
    check "a switchover is refused" says 'may not follow' hf n1 postgres switchover
    check "it ends" hf n1 --wait=60 resource maintenance db-vip-clone off

    story "an application's role is named as replication_user"
    sql n1 'create user app'
    check "set" hf n1 --wait=60 resource param db set replication_user app
    within 30 "that is reported" reports n1 'role app exists'
    equal "the role is unchanged" f "$(sql n1 "select rolreplication from pg_roles where rolname = 'app'")"
    check "it is corrected" hf n1 --wait=60 resource param db set replication_user holdfast_replication
    serves n1 n2

    story "only the reserved connections are free"
    sql n1 'create user idler'
    on client sh -c "for i in \$(seq $(sql n1 'show max_connections') -1 -5); do
        $bin/psql -h $vip -U idler postgres -c 'select pg_sleep(60)' & sleep 0.1; done" >/dev/null 2>&1
    within 30 "that is reported" finds n1 database-not-serving
    within 10 "the sessions end" sql n1 "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'idler'"

    story "a restore_command that hangs blocks neither a failover nor a rejoin"
    check "set" hf n1 postgres set restore_command='sleep 300'
    settled n1 >/dev/null
    arbiter=yes inject partition n1
    serves n2
    repair partition n1
    serves n2 n1
    check "reset" hf n2 postgres set restore_command=DEFAULT
    back_to_n1
}

sessions() {
    local file n
    story "the superuser's defaults do not affect the agent"
    sql n1 "create user shop; grant all on rows to shop; alter role postgres set exit_on_error = on; alter role postgres set role = shop"
    check "switchover" hf n1 postgres switchover
    within 30 "status says healthy" is_healthy n2
    check "the standby stops" hf n2 --wait=60 node standby n1
    check "clients write" writes
    check "the defaults are removed" sql n2 'set role none; alter role postgres reset role; alter role postgres reset all'
    check "the standby starts" hf n2 node online n1
    back_to_n1

    story "the standby's configuration belongs to root"
    for file in postgresql.auto.conf postgresql.conf; do
        on n2 chown root "$data/$file"
        within 30 "$file prevents a failover" prints 'not possible, because n2 cannot be promoted' hf n1 postgres status
        check "a switchover is refused" says "$file" hf n1 postgres switchover
        on n2 chown postgres "$data/$file"
    done

    story "such a standby leaves the database to a primary that has crashed"
    on n2 chown root "$data/postgresql.conf"
    signal_server n1 KILL
    within 60 "its promotion fails" reports n1 'promote.*postgresql.conf'
    serves n1
    on n2 chown postgres "$data/postgresql.conf"
    serves n1 n2

    story "a reload is forgotten"
    check "set" hf n1 postgres set synchronous_commit=local default_transaction_read_only=on
    as_postgres n1 "sed -i '/synchronous_commit/d; /read_only/d' $data/postgresql.auto.conf"
    check "the running value is reported" prints 'n1 has synchronous_commit=local' hf n1 postgres status
    check "and so is the other" prints 'n1 is configured to be read-only' hf n1 postgres status
    check "reset" hf n1 postgres set synchronous_commit=DEFAULT default_transaction_read_only=DEFAULT

    story "the same client rules in another order"
    as_postgres n1 "echo 'host all nobody all reject' >>$data/pg_hba.conf"
    as_postgres n2 "sed -i '1i host all nobody all reject' $data/pg_hba.conf"
    check "that is reported" prints 'differs from the primary in pg_hba.conf' hf n1 postgres status
    for n in n1 n2; do as_postgres $n "sed -i /nobody/d $data/pg_hba.conf"; done

    story "the database postgres is closed"
    as_postgres n1 "$bin/psql -qc 'alter database postgres allow_connections false' template1"
    within 30 "that is reported" finds n1 database-no-connection
    as_postgres n1 "$bin/psql -qc 'alter database postgres allow_connections true' template1"
    serves n1 n2
}

overrides() {
    story "a signal file is created on the wrong node"
    as_postgres n1 "touch $data/standby.signal"
    within 10 "the agent removes it" on n1 test ! -e "$data/standby.signal"
    serves n1 n2

    story "a default with which the server would not start"
    check "set" hf n1 postgres set max_prepared_transactions=2
    check "restart" hf n1 postgres restart
    sql n1 "begin; prepare transaction 'open'"
    check "it is refused" says 'would not start' hf n1 postgres set max_prepared_transactions=DEFAULT
    sql n1 "rollback prepared 'open'"

    story "max_wal_senders=0 does not end the replication"
    sql n1 'alter system set max_wal_senders = 0' && sql n1 'alter system set wal_level = minimal'
    check "restart" hf n1 postgres restart
    serves n1 n2
    check "reset" hf n1 postgres set max_wal_senders=DEFAULT wal_level=DEFAULT

    story "a database with one node still listens on the VIP"
    check "n2 is removed" adopt n1 nodes=n1
    sql n1 "alter system set listen_addresses = 'localhost'"
    check "restart" hf n1 postgres restart
    serves n1
    check "n2 cannot replace n1" says 'keep n1 in the list' on n1 holdfast resource param db set nodes n2
    check "n2 is added" adopt n1 nodes=n1,n2
    serves n1 n2
}

starts() {
    local n slip before
    story "a new configuration file with which no server starts"
    for slip in "hba_file = '/missing'" "shared_preload_libraries = missing"; do
        for n in n1 n2; do put $n /etc/new.conf <<<"include '$data/postgresql.conf'"$'\n'"$slip"; done
        check "$slip is refused" says 'cannot restart' hf n1 resource param db set config /etc/new.conf
    done
    refute "--wait fails after a forced change" hf n1 --force --wait=12 configure postgres "$vip/24" config=/etc/new.conf
    within 30 "status names the cause" reports n1 'db.*could not access file'
    within 60 "the retries slow down" reports n1 'promote failed.*\(([5-9]|[1-9][0-9]) failures'
    before=$(hf n1 configure history)
    sleep 9
    equal "they add no revision" "$before" "$(hf n1 configure history)"
    refute "--wait fails between two attempts, too" hf n1 --wait=2 resource param db set replication_timeout 6s

    story "the next error goes to the logging collector"
    for n in n1 n2; do on $n sed -i "2c logging_collector = on\nhba_file = '/missing'" /etc/new.conf; done
    within 60 "the old one is not blamed" prints 'did not start on n2: see' hf n1 postgres status
    for n in n1 n2; do on $n sed -i '2,$d' /etc/new.conf; done
    within 120 "the database recovers" hf n1 postgres switchover n1
    serves n1 n2

    story "a restart of all servers with an error in pg_hba.conf"
    as_postgres n2 "echo typo >>$data/pg_hba.conf"
    check "is refused" says 'of pg_hba.conf' hf n1 resource param db set logfile /tmp/db.log
    check "so is a restart of one server" says 'of pg_hba.conf' hf n1 postgres restart
    as_postgres n2 "sed -i /^typo/d $data/pg_hba.conf"
}

hooks() {
    local command before
    story "archiving is on"
    check "set" hf n1 postgres set archive_mode=on archive_command=true
    check "restart" hf n1 postgres restart
    for command in /missing 'sleep 300'; do
        story "recovery_end_command='$command' does not prevent a promotion"
        check "set" hf n1 postgres set recovery_end_command="$command"
        before=$(inode n1)
        check "switchover" hf n1 postgres switchover
        serves n2 n1
        equal "the former primary needs no new copy" "$before" "$(inode n1)"
        check "reset" hf n1 postgres set recovery_end_command=DEFAULT
        back_to_n1
    done
}

renames() {
    story "an earlier id does not bring back its grant"
    check "rename" hf n1 --wait=60 configure rename db shop
    within 60 "n2 can take over" prints 'possible, to n2' hf n1 postgres status
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes
    check "the primary's node leaves" hf n1 --wait=60 node standby n1
    lab off n1 >/dev/null
    within 30 "the standby starts" hf n2 node online n2
    within 60 "n1 is confirmed to be off" hf n2 --force fence confirm n1
    check "rename it back" hf n2 configure rename shop db
    within 60 "the standby is not promoted" finds n2 database-not-promotable
    check "the floor is removed by hand" on n2 /usr/libexec/holdfast/compat/crm_attribute -N n1 -n master-db-floor -D
    check "and a grant is added" hf n2 node attribute n2 set master-db 1000
    within 30 "the standby still refuses" has_no_primary n2
    lab on n1
    within 30 "the primary starts" hf n2 node online n1
    serves n1 n2
}
