#!/bin/bash
# postgres_versions.sh [PREFIX...] - takes one database through several major versions, in Red Hat's layout.
#
# Each PREFIX is an installation of PostgreSQL outside /tmp, and the oldest comes first.  The default is Debian's versions, and
# those in $POSTGRES_PREFIXES.  conda-forge has the versions that Debian lacks.
# shellcheck source=tests/lab/postgres.sh
. "$(dirname "$0")/../postgres.sh"

version_of() { "$1/bin/postgres" --version | grep -oE '[0-9]+' | head -n 1; } # PREFIX

use_version() { # PREFIX
    local n
    version=$(version_of "$1") old_bin=$bin old_data=$data
    bin=/usr/pgsql-$version/bin data=/var/lib/pgsql/$version/data
    for n in n1 n2; do on $n sh -c "ln -s $1 /usr/pgsql-$version && install -d -o postgres /var/lib/pgsql"; done
}

create() {
    local n
    for n in n1 n2; do on $n rm -rf /etc/postgresql; done
    check "a database on n1" first_database n1
    as_postgres n1 "echo wal_level=logical >>$data/postgresql.conf"
    check "the cluster finds and adopts it" hf n1 --wait=120 configure postgres "$vip/24" wal_keep_size=32MB
    # pg_upgrade omits a table that was created in single-user mode.
    sql n1 'drop table rows; create table rows (id text primary key)'
    start_client vip "$vip" 2 0.05
}

upgrade() {
    local checksums=
    ((version < 18)) || checksums=--no-data-checksums
    check "stop" hf n1 --wait=60 resource stop db-clone
    check "pg_upgrade" as_postgres n1 "cd /var/lib/pgsql && $bin/initdb -N -A trust --wal-segsize=1 $checksums $data &&
        $bin/pg_upgrade -b $old_bin -B $bin -d $old_data -D $data && cp $old_data/*.conf $data"
    check "the new directory" hf n1 configure postgres "$vip/24" pgdata="$data"
    check "n1 is chosen" hf n1 postgres promote n1
    check "start" hf n1 --wait=60 resource start db-clone
}

# Version 14 has a directory for statistics, which Debian puts under /run, and exclusive backups.
begin_quirks_of_14() {
    check "statistics under /run" hf n1 postgres set stats_temp_directory=/var/run/postgresql/14.pg_stat_tmp
    check "restart" hf n1 postgres restart
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "an exclusive backup begins" sql n1 "select pg_start_backup('snapshot', true)"
    writes && lab off n1 >/dev/null && lab on n1
    serves n1
    check "the standby starts" hf n1 node online n2
    check "another exclusive backup begins" sql n1 "select pg_start_backup('snapshot', true)"
    serves n1 n2
}

consume() { sql "$1" "select data from pg_logical_slot_get_changes('feed', null, null)"; } # PRIMARY
has_feed() { consume "$1" >/dev/null && sql "$2" "select 1 from pg_replication_slots where slot_name = 'feed' and synced and not temporary" | grep 1; }
lacks_feed() { hf n1 postgres status | grep 'logical slots on n2' || has_feed n1 n2; }
delivers() { consume "$1" | grep "$2"; } # PRIMARY ROW

stop_io_workers() {
    check "a table that is not in memory" make_cold_table
    serves n1 n2
    sql n1 "set statement_timeout = 12000; do 'begin loop perform count(*) from cold; end loop; end'" >/dev/null 2>&1 &
    refute "long scans are no fault" await 10 reports n1 'cannot read'
    wait $!
    signal_child n1 STOP 'io worker'
    sql n1 'select count(*) from cold' >/dev/null 2>&1 &
    within 30 "status reports hung I/O workers" reports n1 'cannot read its data files'
    serves n2 n1
    within 30 "switchover" hf n1 postgres switchover
    serves n1 n2
}

exercise() {
    local before
    serves n1 n2
    ((version > 14)) || begin_quirks_of_14
    if ((version >= 17)); then
        check "a logical slot" sql n1 "select pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)"
        check "status says that the standby lacks it" lacks_feed
        within 120 "the standby gets a copy" has_feed n1 n2
        sql n1 "insert into rows values ('unconsumed-$version')"
    fi
    within 30 "status says healthy" reports n1 '^Health: healthy'
    before=$(inode n1)
    settled n1 >/dev/null
    lab cut n1 n2 && write_wal n1 1 && lab off n1 >/dev/null && lab heal
    serves n2
    ((version < 17)) || check "the slot continues on the new primary" delivers n2 "unconsumed-$version"
    lab on n1
    serves n2 n1
    equal "n1 was rewound" "$before" "$(inode n1)"
    check "a higher limit" hf n1 postgres set max_connections=$((100 + version)) stats_temp_directory=DEFAULT
    check "restart" hf n1 postgres restart
    ((version < 17)) || within 120 "the former primary gets a copy of the slot" has_feed n2 n1
    within 30 "switchover" hf n1 postgres switchover
    ((version < 17)) || check "the slot has come along" sql n1 "select pg_drop_replication_slot('feed')"
    ((version < 17)) || refute "its leftover copy is no risk" prints 'not synchronized' hf n1 postgres status
    serves n1 n2
    ((version < 18)) || stop_io_workers
}

# shellcheck disable=SC2046,SC2086 # The paths have no spaces.
[ $# -gt 0 ] || set -- $(for prefix in /usr/lib/postgresql/* ${POSTGRES_PREFIXES:-}; do echo "$(version_of $prefix) $prefix"; done | sort -nu | cut -d ' ' -f 2)
check "the lab is up" lab up --nodes 2 --arbiter --disk 1200 --lease 3000 --token 3000 --max-hold 10000
for prefix; do
    use_version "$prefix"
    story "PostgreSQL $version"
    if [ "$prefix" = "$1" ]; then create; else upgrade; fi
    exercise
done
stop_clients
finish
