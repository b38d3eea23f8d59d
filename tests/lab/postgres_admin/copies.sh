# copies.sh - the parts of t/postgres_admin.sh about damaged, stray and new copies of the data; sourced.
# shellcheck shell=bash disable=SC2154

# Leaves several segments unreplayed on n2, and prints the path of one in the middle.
unreplayed_segment() {
    sql n2 'select pg_wal_replay_pause()' >/dev/null && write_wal n1 2 &&
        echo "$data/pg_wal/$(sql n1 'select pg_walfile_name(pg_current_wal_lsn())')" && write_wal n1 3 && writes && sleep 3
}

gaps() {
    local segment
    story "a standby fetches a missing segment again"
    segment=$(unreplayed_segment)
    check "it is removed" on n2 rm "$segment"
    within 30 "it is back" on n2 test -e "$segment"
    within 60 "status says healthy" is_healthy n1

    story "a standby that has written to a timeline of its own can take over after the rewind"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    sql n1 'select pg_switch_wal()' >/dev/null && writes
    check "it is promoted by hand" pg_ctl_on n2 promote
    check "it writes" sql n2 'set synchronous_commit = local; create table stray as select generate_series(1, 8000)'
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n1 n2
    within 30 "switchover" hf n1 postgres switchover
    back_to_n1

    story "a standby with damaged WAL yields to the former primary"
    segment=$(unreplayed_segment)
    check "it is damaged" on n2 dd if=/dev/zero of="$segment" count=100 conv=notrunc
    signal_server n1 KILL
    within 60 "the promotion fails" reports n1 'cannot replay its WAL'
    serves n1 n2
    check "it gets a new copy" hf n1 postgres reinit n2
    check "the old failure does not prevent a switchover" hf n1 postgres switchover
    back_to_n1
}

resets() {
    story "a primary is rolled back, recycles its WAL and crashes"
    take_snapshot n1 && writes && sleep 2
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "it stops" pg_ctl_on n1 stop -m immediate
    check "the rollback" roll_back n1 data
    sleep 1
    check "it runs on another port" pg_ctl_on n1 start "-o '-p 5433 --wal_keep_size=0 --synchronous_commit=local'"
    check "it writes" as_postgres n1 "seq 8 | sed 's/.*/create table t& (); select pg_switch_wal(); checkpoint;/' | $bin/psql -p 5433"
    check "it crashes" pg_ctl_on n1 stop -m immediate
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n2
    check "reinit" hf n2 postgres reinit n1
    back_to_n1

    story "pg_resetwal on the primary"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the reset" as_postgres n1 "$bin/pg_ctl stop -m immediate -D $data && $bin/pg_resetwal -f $data"
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n2
    check "reinit" hf n2 postgres reinit n1
    back_to_n1

    story "pg_resetwal on the standby, while the primary is down"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the primary stops" pg_ctl_on n1 stop -m immediate
    check "the reset" as_postgres n2 "$bin/pg_ctl stop -m immediate -D $data && $bin/pg_resetwal -f $data"
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    within 60 "the standby is not promoted" reports n1 'on n2 was restored or rolled back'
    check "the administrator chooses the primary" hf n1 postgres promote n1
    check "reinit" hf n1 postgres reinit n2
    serves n1 n2
}

strays() {
    local before
    story "a standby is promoted by hand just after it has replayed a restart"
    before=$(on n2 cat /var/lib/holdfast/postgres/db)
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the restart" pg_ctl_on n1 restart
    check "clients write" writes
    check "the promotion" pg_ctl_on n2 promote
    as_postgres n2 "timeout 1 $bin/psql -c 'create table waiting ()'"
    check "it stops" pg_ctl_on n2 stop
    put n2 /var/lib/holdfast/postgres/db <<<"$before" # as if the agent had not looked in between
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n1 n2
    check "restart" hf n1 postgres restart

    story "the primary fails next to a standby that was promoted by hand"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the promotion" pg_ctl_on n2 promote
    write_wal n1 1 && signal_server n1 KILL
    check "the end of the maintenance waits for a primary" hf n1 --wait=90 resource maintenance db-clone off
    serves n1 n2

    story "an old failure is not blamed for a missing primary"
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes
    check "stop" hf n1 --wait=60 resource stop db-clone
    hf n1 node standby n1 >/dev/null && hf n1 node online n2 >/dev/null
    check "start" says 'no node can become the primary' hf n1 --wait=60 resource start db-clone
    check "the primary returns" hf n1 node online n1
    serves n1 n2

    story "the agent disables the only line of an included file"
    as_postgres n1 "echo 'work_mem = 8 MB' >$data.conf && echo \"include_if_exists '$data.conf'\" >>$data/postgresql.conf"
    check "the standby stops" hf n1 --wait=60 node standby n2
    within 30 "that is reported" reports n1 "$data.conf has a line"
    on n1 rm "$data.conf"
    check "the standby starts" hf n1 node online n2
    serves n1 n2

    story "single-user work on the primary during a maintenance"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the work" as_postgres n1 "$bin/pg_ctl stop -D $data &&
        echo 'create table single ()' | $bin/postgres --single -D $data -c synchronous_commit=local postgres"
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n1 n2
    check "the table exists" sql n1 'table single'

    story "a bulk load without WAL senders"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the restart" pg_ctl_on n1 restart -o --max_wal_senders=0
    within 30 "the grant ends" exits 1 is_granted n1 n2
    check "clients write" writes
    check "the stop" pg_ctl_on n1 stop
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n1 n2

    story "the former primary commits by hand, unknown to the cluster"
    check "it stops" hf n1 --wait=60 node standby n1
    serves n2
    check "the commit" as_postgres n1 "echo 'create table solo ()' | $bin/postgres --single -D $data -c synchronous_standby_names= postgres"
    check "it returns" hf n1 node online n1
    within 30 "it keeps its data" reports n2 'on n1 may have commits'
    check "reinit" hf n2 postgres reinit n1
    back_to_n1
}

# Counts the rows of the table `spaced' in the newest copy that was set aside.
old_copy_starts() { # NODE
    as_postgres "$1" "cd \$(ls -d $data.holdfast/old-* | tail -n 1) && rm -f standby.signal &&
        echo 'select count(*) from spaced' | $bin/postgres --single -D . postgres | grep 'count = \"1\"'"
}

copies() {
    local n before
    story "a rewind with a read-only file"
    for n in n1 n2; do as_postgres $n "echo $n >$data/server.key && chmod 400 $data/server.key && mkdir $data.space"; done
    sql n1 "create tablespace space location '$data.space'" && sql n1 'create table spaced tablespace space as select 1'
    before=$(inode n1)
    check "n1 fails with WAL of its own" diverge n1
    serves n2
    lab on n1
    serves n2 n1
    equal "the data was not copied again" "$before" "$(inode n1)"
    equal "the file is unchanged" n1 "$(on n1 cat "$data/server.key")"
    check "the discarded WAL is kept" on n1 sh -c "grep -q only- $data.holdfast/discarded-wal-*/*"

    story "a former primary that has missed too much WAL is not rewound"
    check "n2 fails with WAL of its own" diverge n2
    serves n1
    write_wal n1 40 && sql n1 checkpoint && sql n1 checkpoint
    lab on n2
    serves n1 n2
    equal "the new copy has the tablespace" 1 "$(sql n2 'select count(*) from spaced')"
    check "the old copy still starts" old_copy_starts n2

    story "a directory that is moved back after a failed copy stays"
    check "the standby stops" hf n1 --wait=60 node standby n2
    as_postgres n2 "mv $data $data.old && touch $data.old/mark"
    check "it starts without data" hf n1 node online n2
    within 30 "the tablespace is in the way" reports n1 'files of another copy'
    before=$(hf n1 configure history)
    sleep 5
    equal "the retries add no revision" "$before" "$(hf n1 configure history)"
    check "the standby stops" hf n1 --wait=60 node standby n2
    as_postgres n2 "rmdir $data && mv $data.old $data && mv $data/pg_wal $data.wal && ln -s $data.wal $data/pg_wal"
    check "it starts with its old data" hf n1 node online n2
    serves n1 n2
    check "that data is still there" on n2 test -e "$data/mark"

    story "reinit"
    check "the primary is refused" says 'is the primary' hf n1 postgres reinit n1
    check "the standby" hf n1 postgres reinit n2
    serves n1 n2
    equal "pg_wal is still separate" "$data.wal" "$(on n2 readlink "$data/pg_wal")"
    check "the old copy still starts" old_copy_starts n2
}

outrun_standby() { write_wal n1 40 && sql n1 checkpoint && sql n1 checkpoint; }
has_old_copies() { [ "$(on "$1" sh -c "ls -d $data.holdfast/old-*" | wc -l)" = "$2" ]; } # NODE COUNT

futility() {
    local count log=/var/log/postgresql/holdfast-db.log
    story "a standby that cannot start does not fill its disk with new copies"
    on n2 sh -c "rm -rf $data.holdfast/old-*; chown root $log"
    signal_server n2 QUIT
    within 30 "status names the cause" reports n1 "cannot open $log"
    for count in 1 2; do
        outrun_standby
        within 60 "it makes copy $count" has_old_copies n2 $count
    done
    outrun_standby
    within 60 "it gives up" reports n1 'n2 has made 2 new copies'
    on n2 chown postgres $log
    check "reinit" hf n1 postgres reinit n2
    serves n1 n2
    on n2 sh -c "rm -rf $data.holdfast/old-*"
}

lose_volume() { on "$1" mount -t tmpfs -o "uid=$(id -u postgres),mode=700" lost "$data.volume"; } # NODE

tablespaces() {
    local n
    for n in n1 n2; do as_postgres $n "mkdir $data.volume"; done
    sql n1 "create tablespace volume location '$data.volume'" && sql n1 'create table cold tablespace volume as select 1; checkpoint'

    story "the primary loses a tablespace"
    check "the volume disappears" lose_volume n1
    serves n2
    within 30 "status names the cause" reports n1 'db: the tablespace .* is missing on n1'
    check "the server stays down" has_no_server n1
    check "the volume returns" on n1 umount "$data.volume"
    back_to_n1

    story "the standby's replay recreates a lost tablespace"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the volume disappears" lose_volume n2
    sql n1 'create table warm tablespace volume as select 1'
    within 30 "status reports the damage" reports n1 'on n2 was replaced while the server ran'
    check "the volume returns" on n2 umount -l "$data.volume"
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    within 30 "the grant ends" exits 1 is_granted n1 n2
    within 30 "reinit" hf n1 postgres reinit n2
    equal "it has both tables" '1|1' "$(sql n2 'select * from cold, warm')"

    story "a tablespace is moved while its server is stopped"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the move" as_postgres n2 "$bin/pg_ctl stop -D $data && mv $data.volume $data.former && cp -a $data.former $data.volume"
    check "the start" pg_ctl_on n2 start
    check "the maintenance ends" hf n1 --wait=60 resource maintenance db-clone off
    within 60 "switchover" hf n1 postgres switchover
    back_to_n1

    story "a tablespace inside the data directory"
    for n in n1 n2; do as_postgres $n "mkdir $data/inner"; done
    sql n1 "create tablespace inside location '$data/inner'" 2>/dev/null
    check "reinit is refused" says 'inside the data directory' hf n1 postgres reinit n2
    serves n1 n2
    sql n1 'drop table cold, warm' && sql n1 'drop tablespace inside' && sql n1 'drop tablespace volume'
    serves n1 n2
}
