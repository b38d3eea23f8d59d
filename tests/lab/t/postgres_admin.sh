#!/bin/bash
# postgres_admin.sh PART... - administration of ocf:holdfast:postgres, on two nodes and an arbiter, while clients write.
#
# The parts are the functions below.  tests/campaign/database has the restores, rollbacks and restarts by hand.
# shellcheck source=tests/lab/postgres.sh
. "$(dirname "$0")/../postgres.sh"

started_before() { [ "$(sql "$1" "select pg_postmaster_start_time() < '$(sql "$2" 'select pg_postmaster_start_time()')'")" = t ]; } # NODE NODE
is_healthy() { reports "$1" '^Health: healthy' || { hf "$1" status; false; }; }
is_silent() { local began; began=$(now); sleep 3; ! first_ack vip "$began"; }
prints() { "${@:2}" | grep -E -- "$1"; } # PATTERN COMMAND...

# Delays a process of the server in a system call, as a hung disk would.
stall_child() { # NODE TITLE CALL
    on "$1" sh -c "pid=\$(pgrep -n -u postgres -f '$2') || exit
        strace -o /dev/null -e inject=$3:delay_enter=120s -p \$pid >/dev/null 2>&1 & echo \$! >/run/stall"
}
end_stall() { on "$1" sh -c 'kill -KILL $(cat /run/stall)'; } # NODE

# Each part begins with n1 as the primary, and all but `deadlock' end that way.
back_to_n1() {
    serves n2 n1
    check "switchover" hf n1 postgres switchover n1
    serves n1 n2
}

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

    story "settings"
    check "an unknown name is refused" says unrecognized hf n1 postgres set wrok_mem=8MB
    check "an invalid value is refused" says 'invalid value' hf n1 postgres set work_mem=much
    check "a conflict is refused" says 'would not start' hf n1 postgres set max_connections=3
    check "a missing file is refused" says 'cannot read' hf n1 postgres set ssl_cert_file=missing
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
    check "on" hf n1 --wait=60 resource maintenance db-clone on
    check "the standby is stopped by hand" pg_ctl_on n2 stop
    within 30 "status reports waiting commits" finds n1 database-commits-waiting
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

checkpointer() {
    story "a stopped checkpointer does not keep commits waiting"
    signal_child n1 STOP checkpointer
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes

    story "commits do not wait while the checkpointer is stalled"
    check "it is stalled" stall_child n1 checkpointer all
    check "strict mode" hf n1 --wait=60 resource param db set strict true
    within 30 "status says that it is not in effect" reports n1 'strict mode has not taken effect'
    check "no strict mode" hf n1 --wait=60 resource param db set strict false
    check "the standby starts" hf n1 node online n2
    within 30 "status says why it cannot take over" reports n1 'commits do not wait for it'
    refute "it has no grant" is_granted n1 n2
    end_stall n1
    serves n1 n2

    story "a slow archive_cleanup_command does not delay commits after a failover"
    sql n2 "alter system set archive_cleanup_command = 'sleep 300'" && signal_server n2 HUP
    sql n1 checkpoint && writes && { sql n2 checkpoint >/dev/null 2>&1 & }
    within 30 "it runs" on n2 pgrep -u postgres -x sleep
    settled n1 >/dev/null
    arbiter=yes inject partition n1
    serves n2
    sql n2 'alter system reset archive_cleanup_command'
    repair partition n1
    back_to_n1
}

stalls() {
    story "a primary that cannot write its WAL is replaced"
    check "the client's session is stalled" stall_child n1 'postgres postgres 10' fdatasync
    within 30 "status reports it" reports n1 'cannot write its WAL'
    within 60 "the monitor fails" finds n1 operation-failed
    end_stall n1
    back_to_n1

    story "an archive_command that hangs"
    check "set" hf n1 postgres set archive_mode=on archive_command='while test -e /tmp/hang; do sleep 1; done'
    check "restart" hf n1 postgres restart
    on n1 touch /tmp/hang && write_wal n1 2
    within 60 "is reported" finds n1 database-archive-failing
    check "a restart does not wait for it" hf n1 --wait=50 postgres restart
    on n1 rm /tmp/hang

    story "it hangs for the segments that a new primary has inherited"
    check "set" hf n1 postgres set archive_command='case %p in ../*) sleep 200; esac'
    within 30 "switchover" hf n1 postgres switchover
    within 30 "the agent waits for it" on n2 pgrep -u postgres -x sleep
    check "it is corrected" hf n1 postgres set archive_command=true
    check "a restart does not wait" hf n1 --wait=40 postgres restart
    back_to_n1

    story "a standby whose WAL receiver hangs is restarted"
    signal_child n2 STOP walreceiver
    within 30 "it loses its grant" exits 1 is_granted n1 n2
    serves n1 n2

    story "a disk that is nearly full"
    on n2 sh -c "fallocate -l \$((\$(df -m --output=avail $data | tail -n 1) - 25))M $data.filler"
    within 30 "is reported" finds n1 database-disk-full
    on n2 rm "$data.filler"

    story "an interrupted switchover leaves no preference"
    on n1 sh -c 'holdfast postgres switchover & for i in $(seq 200); do holdfast configure show | grep -q cli-prefer && break; done; kill $!; wait'
    refute "there is no constraint" prints cli-prefer hf n1 configure show
    back_to_n1
}

obstacles() {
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

logins() {
    story "a primary that can admit nobody is replaced"
    on n1 sh -c 'rm /dev/shm/PostgreSQL.*'
    check "status reports it" prints 'accepts no connections' hf n1 postgres status
    back_to_n1

    story "such a standby is restarted"
    on n2 sh -c 'rm /dev/shm/PostgreSQL.*'
    within 60 "it answers again" sql n2 select
    serves n1 n2

    story "commits are released by hand during a maintenance, while the server refuses the agent"
    check "on" hf n1 --wait=60 resource maintenance db-clone on
    as_postgres n1 "sed -i '1i local all all reject' $data/pg_hba.conf; sed -i /^synchronous_standby_names/d $data/postgresql.auto.conf"
    signal_server n1 HUP
    within 30 "the grant ends" exits 1 is_granted n1 n2
    as_postgres n1 "sed -i /reject\$/d $data/pg_hba.conf" && signal_server n1 HUP
    check "off" hf n1 resource maintenance db-clone off
    serves n1 n2
}

strays() {
    story "the primary fails next to a standby that was promoted by hand"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "the promotion" pg_ctl_on n2 promote
    write_wal n1 1 && signal_server n1 KILL
    check "the maintenance ends" hf n1 resource maintenance db-clone off
    serves n1 n2

    story "the agent disables the only line of an included file"
    as_postgres n1 "echo 'work_mem = 8 MB' >$data.conf && echo \"include_if_exists '$data.conf'\" >>$data/postgresql.conf"
    check "the standby stops" hf n1 --wait=60 node standby n2
    within 30 "that is reported" reports n1 "$data.conf has a line"
    on n1 rm "$data.conf"
    check "the standby starts" hf n1 node online n2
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

hooks() {
    local command
    for command in /missing 'sleep 300'; do
        story "recovery_end_command='$command' does not prevent a promotion"
        check "set" hf n1 postgres set recovery_end_command="$command"
        check "switchover" hf n1 postgres switchover
        check "reset" hf n1 postgres set recovery_end_command=DEFAULT
        back_to_n1
    done
}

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

# The numbers of the archived segments are consecutive, whatever their timelines.
archive_is_complete() { # NODE LAST-SEGMENT
    on "$1" ls /mnt/wal | grep -E '^[0-9A-F]{24}$' | cut -c 17- | sort -u | sed -n "/${first:16}/,\$p" >"$scratch/archived"
    xargs <"$scratch/archived"
    [[ ! $(tail -n 1 "$scratch/archived") < ${2:16} ]] &&
        (($(wc -l <"$scratch/archived") == 16#$(tail -n 1 "$scratch/archived") - 16#$(head -n 1 "$scratch/archived") + 1))
}

break_archive() { # PRIMARY SEGMENTS
    local i
    on "$1" touch /tmp/no-archive
    for ((i = 0; i < $2; i += 4)); do write_wal "$1" 4 && writes; done
    sql "$1" checkpoint && writes && sql "$(other "$1")" checkpoint
    within 30 "the failing archive is reported" finds "$1" database-archive-failing
    last=$(sql "$1" 'select pg_walfile_name(pg_switch_wal())')
    writes && await 30 protected "$1" && settled "$1" >/dev/null
}

archive() {
    local before
    story "the new primary closes a hole in the archive"
    on n1 install -d -o postgres /mnt/wal
    check "set" hf n1 postgres set archive_mode=on restore_command='cp /mnt/wal/%f %p' \
        archive_command='test ! -e /tmp/no-archive -a ! -e /mnt/wal/%f && cp %p /mnt/wal/%f'
    check "restart" hf n1 postgres restart
    first=$(sql n1 'select pg_walfile_name(pg_current_wal_lsn())')
    write_wal n1 2
    within 30 "archiving works" prints '^0' on n1 ls /mnt/wal
    break_archive n1 4
    lab off n1 >/dev/null
    serves n2
    within 60 "the archive is complete" archive_is_complete n2 "$last"
    lab on n1
    serves n2 n1

    story "the former primary adds a backlog beyond wal_keep_size"
    break_archive n2 48
    lab off n2 >/dev/null
    serves n1
    lab on n2
    serves n1 n2
    within 60 "the archive is complete" archive_is_complete n1 "$last"

    story "a standby catches up from the archive"
    before=$(inode n2)
    check "the standby stops" hf n1 --wait=60 node standby n2
    writes && write_wal n1 48 && await 60 archive_is_complete n1 "$(sql n1 'select pg_walfile_name(pg_switch_wal())')"
    sql n1 checkpoint && sql n1 checkpoint
    check "the standby starts" hf n1 node online n2
    serves n1 n2
    equal "the data was not copied again" "$before" "$(inode n2)"

    story "a trial restore has archived the current segment and a timeline"
    within 30 "status says healthy" is_healthy n1
    last=$(sql n1 'select pg_walfile_name(pg_current_wal_lsn())') && before=$((16#${last:0:8}))
    as_postgres n1 "cp $data/pg_wal/$last /mnt/wal && echo '$before 0/100 trial' >/mnt/wal/$(printf %08X $((before + 1))).history"
    as_postgres n1 "touch /mnt/wal/$last.partial"
    writes && lab off n1 >/dev/null
    serves n2
    check "the new timeline has an unused number" prints "^$(printf %08X $((before + 2)))" sql n2 'select pg_walfile_name(pg_current_wal_lsn())'
    lab on n1
    within 90 "status says healthy" is_healthy n2
    back_to_n1

    story "a stray timeline in the archive does not mislead the standby"
    check "the standby is promoted by hand" pg_ctl_on n2 promote
    within 30 "it has archived its timeline" exits 1 is_primary n2
    serves n1 n2
    check "the archive cannot be read any more" hf n1 postgres set restore_command=DEFAULT
    write_wal n1 2
    within 30 "switchover" hf n1 postgres switchover
    within 30 "the new timeline has an unused number" archive_is_complete n2 "$(sql n2 'select pg_walfile_name(pg_switch_wal())')"

    story "a switchover lets a slow archive command finish"
    check "set" hf n1 postgres set archive_command='test ! -e /mnt/wal/%f && { sleep 4; cat %p; } >/mnt/wal/%f'
    last=$(sql n2 'select pg_walfile_name(pg_current_wal_lsn())')
    back_to_n1
    check "the last segment is complete" on n1 test -s "/mnt/wal/$last"
    check "the archive is turned off" hf n1 postgres set archive_command=true
}

catalogs() {
    local started
    story "a locked catalog of one database is no failure"
    started=$(sql n1 'select pg_postmaster_start_time()')
    check "it is locked" sql n1 'begin; lock pg_class; select pg_sleep(30)'
    serves n1 n2

    story "a commit that waits for a lost standby has locked a shared catalog"
    lab off n2 >/dev/null
    check "it finishes" sql n1 'vacuum full pg_authid'
    equal "the server was not restarted" "$started" "$(sql n1 'select pg_postmaster_start_time()')"
    lab on n2
    within 90 "status says healthy" is_healthy n1

    story "the primary fails with such a lock"
    sql n1 'begin; lock pg_authid; select pg_switch_wal(), pg_sleep(60)' >/dev/null 2>&1 &
    within 30 "the standby admits nobody" exits 124 on n2 timeout 2 "$bin/psql" -U postgres -c select
    lab off n1 >/dev/null
    check "clients write" writes
    lab on n1
    within 90 "status says healthy" is_healthy n2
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

forced() {
    story "a forced standby gets the commits that it lacks from the archive"
    on n1 install -d -o postgres /mnt/forced
    check "set" hf n1 postgres set archive_mode=on restore_command='cp /mnt/forced/%f %p' archive_command='cp %p /mnt/forced/%f'
    check "restart" hf n1 postgres restart
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "clients write" writes
    check "the primary stops" hf n1 --wait=60 node standby n1
    check "the standby starts" hf n1 node online n2
    within 30 "it is not promoted" finds n2 database-not-promotable
    check "the administrator forces it" hf n1 postgres promote n2
    check "the former primary starts" hf n1 node online n1
    back_to_n1
}

pooled() { on client timeout 2 "$bin/psql" -h 127.0.0.1 -p 6432 -U postgres -c 'select pg_current_wal_lsn()' postgres; }

pooler() {
    story "the primary loses power during a switchover that it runs"
    need pgbouncer
    put client /tmp/users <<<'"postgres" ""'
    printf '%s\n' '[databases]' "postgres = host=$vip" '[pgbouncer]' 'listen_addr = *' 'pool_mode = transaction' 'auth_type = trust' \
        'auth_file = /tmp/users' 'admin_users = postgres' 'server_login_retry = 1' | put client /tmp/pgbouncer.ini
    on client sh -c 'setsid pgbouncer -u postgres /tmp/pgbouncer.ini >/dev/null 2>&1 </dev/null &'
    within 30 "PgBouncer serves" pooled
    check "the cluster knows it" hf n1 --wait=60 resource param db set pgbouncer "host=$(lab ip client) user=postgres"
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

# The row is in the primary's WAL, but reaches no other node.
diverge() { # PRIMARY
    settled "$1" && lab cut "$1" "$(other "$1")" && sql "$1" "set synchronous_commit = local; insert into rows values ('only-$RANDOM')" &&
        lab off "$1" && lab heal
}

deadlock() {
    story "in strict mode, waiting commits occupy the connections that a rewind needs"
    check "few connections" hf n1 postgres set max_connections=12
    check "restart" hf n1 postgres restart
    check "strict mode" hf n1 --wait=60 resource param db set strict true
    within 30 "status says healthy" is_healthy n1
    check "n1 fails with WAL of its own" diverge n1
    within 60 "n2 is the primary" is_primary n2
    within 90 "the client's attempts fill the server" finds n2 database-not-serving
    lab on n1
    within 120 "n1 rejoins" protected n2 n1
    serves n2 n1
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

story "setup"
check "the lab is up" lab up --nodes 2 --arbiter --disk 900 --lease 3000 --token 3000 --max-hold 10000
check "a database on n1" first_database n1
check "the cluster adopts it" adopt n1
start_client vip "$vip" 2 0.05
serves n1 n2
for part; do "$part"; done
stop_clients
finish
