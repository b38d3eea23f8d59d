# hangs.sh - the parts of t/postgres_admin.sh about servers, sessions and commands that hang or admit nobody; sourced.
# shellcheck shell=bash disable=SC2154

# Delays a process of the server in a system call, as a hung disk would.
stall_child() { # NODE TITLE CALL
    on "$1" sh -c "pid=\$(pgrep -n -u postgres -f '$2') || exit
        strace -o /dev/null -e inject=$3:delay_enter=120s -p \$pid >/dev/null 2>&1 & echo \$! >/run/stall"
}
end_stall() { on "$1" sh -c 'kill -KILL $(cat /run/stall)'; } # NODE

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

    story "a primary that cannot read a table is replaced"
    check "a table that is not in memory" make_cold_table
    sql n1 "do 'begin perform pg_sleep(3); perform count(*) from cold; end'" >/dev/null 2>&1 &
    check "the read is stalled" await 3 stall_child n1 'local] DO' pread64,preadv
    within 30 "status reports it" reports n1 'cannot read its data files'
    within 60 "the monitor fails" finds n1 operation-failed
    end_stall n1
    back_to_n1
    sql n1 'drop table cold'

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

keeps_finding() { for _ in {1..12}; do finds "$@" && sleep 1 || return; done; } # NODE CODE

# Only SIGKILL ends this hang.  Unlike strace, the tracer does not delay the exit.
hang_postmaster() { # NODE
    on "$1" sh -c "timeout 100 python3 -c 'import ctypes, os, sys
PTRACE_ATTACH, pid = 16, int(sys.argv[1])
ctypes.CDLL(None).ptrace(PTRACE_ATTACH, pid, None, None)
while os.WIFSTOPPED(os.waitpid(pid, 0)[1]): pass' \$(head -n 1 $data/postmaster.pid) >/dev/null 2>&1 &"
    await 5 on "$1" sh -c "ps -o stat= -p \$(head -n 1 $data/postmaster.pid) | grep ^t"
}

postmasters() {
    story "the standby's postmaster hangs, and the primary's exits"
    check "it hangs" hang_postmaster n2
    signal_server n1 KILL
    within 40 "the promotion does not wait for a clean shutdown" is_primary n2
    back_to_n1
}

replays() {
    story "commits wait for a replay that hangs"
    check "remote_apply" hf n1 postgres set synchronous_commit=remote_apply
    signal_child n2 STOP startup
    within 30 "the standby loses its grant" exits 1 is_granted n1 n2
    check "clients write" writes
    sleep 5
    refute "commits do not wait for it again" sync_standby n1
    signal_child n2 CONT startup
    serves n1 n2

    story "in strict mode, they keep waiting"
    check "strict mode" hf n1 --wait=60 resource param db set strict true
    sql n2 'select pg_wal_replay_pause()'
    within 30 "status reports it" finds n1 database-commits-waiting
    check "the report stays while new commits arrive" keeps_finding n1 database-commits-waiting
    check "no strict mode" hf n1 --wait=60 resource param db set strict false
    check "clients write" writes
    sql n2 'select pg_wal_replay_resume()'
    check "the default" hf n1 postgres set synchronous_commit=DEFAULT
    serves n1 n2
}

preload() { as_postgres "$1" "sed -i /^session_preload/d $data/postgresql.auto.conf; echo \"session_preload_libraries = '$2'\" >>$data/postgresql.auto.conf" && signal_server "$1" HUP; } # NODE LIBRARY

libraries() {
    story "a primary whose sessions lack a library is replaced"
    preload n1 missing
    within 60 "n2 is the primary" is_primary n2
    serves n2

    story "such a standby is not promoted"
    within 60 "status says so" prints 'n1 cannot be promoted' hf n2 postgres status
    signal_server n2 KILL && sleep 2
    serves n2
    preload n1 ''
    back_to_n1
}

set_promote_timeout() { # TIME
    on n1 sh -c "holdfast configure show db | sed -E 's/(op promote [^\\]*timeout=)[0-9]+s/\\1$1/' | holdfast --wait=60 configure load update -"
}

# A recovery reads this file, and waits while it is a pipe.
origins=$data/pg_logical/replorigin_checkpoint
stall_recovery() { as_postgres "$1" "mv $origins $origins.saved && mkfifo $origins"; }                                     # NODE
resume_recovery() { as_postgres "$1" "timeout 20 sh -c '{ mv $origins.saved $origins && cat $origins; } >$origins'"; } # NODE

recovery() {
    local server
    story "a crash recovery that outlasts the promotion's timeout is not begun again"
    check "a short timeout" set_promote_timeout 8s
    check "the standby stops" hf n1 --wait=60 node standby n2
    serves n1
    stall_recovery n1 && signal_server n1 QUIT
    within 60 "status reports the recovery" reports n1 'accepts no connections.*starting up'
    server=$(on n1 head -n 1 "$data/postmaster.pid")
    sleep 25
    equal "it continues" "$server" "$(on n1 head -n 1 "$data/postmaster.pid")"
    resume_recovery n1
    serves n1
    check "the usual timeout" set_promote_timeout 300s
    check "the standby starts" hf n1 node online n2
    serves n1 n2

    story "nor is one during which the standby has failed"
    server=$(on n1 head -n 1 "$data/postmaster.pid")
    stall_recovery n1 && signal_child n1 KILL walwriter
    lab off n2 >/dev/null
    sleep 25
    equal "it continues" "$server" "$(on n1 head -n 1 "$data/postmaster.pid")"
    resume_recovery n1
    serves n1
    lab on n2
    serves n1 n2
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
