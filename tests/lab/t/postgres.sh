#!/bin/bash
# postgres.sh [three|link] - ocf:holdfast:postgres with real servers, on two nodes and an arbiter or on three nodes.
#
# Clients write all the time.  No row that they saw acknowledged may be missing on any later primary.
# shellcheck source=tests/lab/postgres.sh
. "$(dirname "$0")/../postgres.sh"

two_nodes() {
    arbiter=yes
    story "setup"
    check "the lab is up" lab up --nodes 2 --arbiter --disk 900 --lease 3000 --token 3000 --max-hold 10000
    check "a database on n1" first_database n1
    check "the recipe" configure_gated n1
    start_clients
    serves n1 n2
    within 30 "status says healthy" reports n1 '^Health: healthy'

    story "a switchover and back"
    check "move to n2" hf n1 --wait=90 resource move db-clone n2
    serves n2 n1
    check "move to n1" hf n1 --wait=90 resource move db-clone n1
    check "clear" hf n1 resource clear db-clone
    serves n1 n2

    local was=n1 next kind before
    story "the primary's guard restarts, and gets a new token"
    before=$(sql n1 'select pg_postmaster_start_time()')
    on n1 pkill -KILL -x holdfast-guard
    lab start n1 holdfast-guard
    sleep 4 # several monitors
    serves n1 n2
    equal "the server was not restarted" "$before" "$(sql n1 'select pg_postmaster_start_time()')"

    for kind in power stop partition; do
        story "$kind: the standby takes over, and the old primary rewinds"
        next=$(other "$was") before=$(inode "$was")
        settled "$was"
        inject $kind "$was"
        serves "$next"
        repair $kind "$was"
        serves "$next" "$was"
        equal "  its data was not copied again" "$before" "$(inode "$was")"
        was=$next
    done

    story "a crash of the server"
    on n2 sh -c "kill -KILL \$(head -n 1 $data/postmaster.pid)"
    serves n1 n2
    check "cleanup" hf n1 resource cleanup db-clone

    story "a standby that has missed commits is never promoted"
    lab off n2 >/dev/null
    serves n1
    within 30 "status says that the cluster is degraded" reports n1 '^Health: degraded'
    within 30 "and promises no failover" exits 1 reports n1 '^ +\* [0-9.]+ s .*\[.* db '
    lab off n1 >/dev/null
    lab on n2
    within 90 "status says why n2 is not promoted" reports n2 'n2 was not the synchronous standby'
    check "the cluster need not wait for n1" hf n2 --force fence confirm n1
    check "a constraint demands n2" hf n2 configure location demand db-clone role=Promoted inf: n2
    check "n2 is not promoted" has_no_primary n2
    check "the constraint is deleted" hf n2 configure delete demand
    lab on n1
    serves n1 n2

    story "a former primary waits for the standby that may have succeeded it"
    lab off n1 >/dev/null
    serves n2
    lab off n2 >/dev/null
    lab on n1
    within 90 "n1 says why" reports n1 'waits for n2'
    check "the cluster need not wait for n2" hf n1 --force fence confirm n2
    check "n1 is not promoted" has_no_primary n1
    lab on n2
    serves n2 n1

    story "after a power cut of both nodes, the synchronous standby can continue alone"
    lab stop n1
    lab off n2 >/dev/null
    lab off n1 >/dev/null
    lab on n1
    within 90 "the cluster need not wait for n2" hf n1 --force fence confirm n2
    serves n1
    lab on n2
    serves n1 n2

    story "a former primary is promoted again if its standby was not"
    check "n2 must not be promoted" hf n1 configure location not-n2 db-clone role=Promoted -inf: n2
    check "stop" hf n1 --wait=90 resource stop db-clone
    check "no server is left on n1" has_no_server n1
    check "no server is left on n2" has_no_server n2
    check "start" hf n1 resource start db-clone
    serves n1 n2
    check "the constraint is deleted" hf n1 configure delete not-n2

    story "changes"
    before=$(sql n1 'select pg_postmaster_start_time()')
    check "a new replication_timeout" hf n1 resource param db set replication_timeout 8s
    within 30 "the primary has it" has_setting n1 wal_sender_timeout 8s
    within 30 "the standby has it" has_setting n2 wal_receiver_timeout 8s
    sql n1 "alter system set synchronous_standby_names = ''" && sql n1 'select pg_reload_conf()' >/dev/null
    within 30 "the agent undoes a change of synchronous_standby_names" has_setting n1 synchronous_standby_names '"n2"'
    serves n1 n2
    equal "the primary was not restarted" "$before" "$(sql n1 'select pg_postmaster_start_time()')"

    story "another database on the standby is neither promoted nor overwritten"
    check "n2 is in standby" hf n1 --wait=60 node standby n2
    on n2 rm -r "$data"
    check "a new database on n2" first_database n2
    check "n2 is online" hf n1 node online n2
    within 60 "status says so" reports n1 'is a different database'
    check "n1 is in standby" hf n1 node standby n1
    check "n2 is not promoted" has_no_primary n1
    check "n1 is online" hf n1 node online n1
    within 60 "n1 is the primary again" is_primary n1
    within 30 "the hint is followed" hf n1 postgres reinit n2
    serves n1 n2

    story "an operator forces a promotion"
    lab off n2 >/dev/null
    serves n1
    stop_clients
    lab off n1 >/dev/null
    lab on n2
    within 30 "n1 is confirmed to be off, as early as possible" hf n2 --force fence confirm n1
    within 90 "status says why n2 is not promoted" reports n2 'n2 was not the synchronous standby'
    check "n2 is forced" hf n2 node attribute n2 set master-db INFINITY
    within 30 "n2 is the primary" is_primary n2
    lab on n1
    within 90 "the commits that only n1 has are not discarded" reports n2 'may have commits that the primary n2 lacks'
    check "the hint is followed" hf n2 postgres reinit n1
    within 90 "n1 is the synchronous standby" protected n2 n1

    story "removal"
    check "delete" hf n2 --wait=90 --force configure delete vip-with-db db-clone db
    within 30 "no server is left on n1" has_no_server n1
    within 30 "no server is left on n2" has_no_server n2
}

# Only the asynchronous standby receives this row, which is never acknowledged.
gets_ahead() { # PRIMARY SYNCHRONOUS ASYNCHRONOUS
    on "$2" nft "add table ip wal; add chain ip wal in { type filter hook input priority 0; };
        add rule ip wal in ip saddr $(lab ip "$1") tcp sport 5432 drop" || return
    sql "$1" "set synchronous_commit = off; insert into rows values ('ahead')" && await 10 has_row "$3" ahead
}
has_row() { sql "$1" "select id from rows where id = '$2'" | grep .; } # NODE ID

three_nodes() {
    servers=(n1 n2 n3)
    # Versions differ in how a standby follows a new timeline, so this prefers the newest.
    [[ -n ${POSTGRES_BINDIR:-} || -z ${POSTGRES_PREFIXES:-} ]] || bin=${POSTGRES_PREFIXES##* }/bin
    story "setup"
    check "the lab is up" lab up --nodes 3 --guard --disk 600 --lease 3000 --token 3000 --max-hold 10000
    check "a database on n1" first_database n1
    check "the recipe" configure_gated n1
    start_clients
    serves n1 n2
    within 60 "n3 has the rows, too" none_lost n3
    refute "n3 cannot be promoted" is_granted n1 n3

    story "the other standby replaces a lost synchronous standby"
    lab off n2 >/dev/null
    serves n1 n3
    refute "n2 cannot be promoted" is_granted n1 n2
    lab on n2
    serves n1 n2

    story "so it does while that standby's node is in maintenance"
    check "on" hf n1 node maintenance n2
    serves n1 n3
    check "off" hf n1 node ready n2
    serves n1 n2

    story "and while that node is banned"
    check "ban" hf n1 resource ban db-clone n2
    serves n1 n3
    check "clear" hf n1 resource clear db-clone
    serves n1 n2

    story "the order of the nodes selects the synchronous standby"
    check "n3 comes first" hf n1 resource param db set nodes "n3 n1 n2=10.77.0.2"
    serves n1 n3

    story "a partition"
    settled n1
    inject partition n1
    serves n3 n2
    repair partition n1
    serves n3 n1

    story "an asynchronous standby that is ahead of the new primary rewinds"
    check "a long replication_timeout" hf n1 --wait=60 resource param db set replication_timeout 5min
    within 30 "n2 streams" none_lost n2
    check "n2 gets ahead of n1" gets_ahead n3 n1 n2
    lab off n3 >/dev/null
    on n1 nft delete table ip wal
    serves n1 n2
    refute "n2 has discarded the row" has_row n2 ahead
    lab on n3
    serves n1 n3

    story "a switchover to the asynchronous standby"
    check "switchover" hf n1 postgres switchover n2
    serves n2 n3

    story "the primary is lost, and the whole machine of its synchronous standby is rolled back"
    take_snapshot n3 && writes && sleep 3
    stop_clients
    within 30 "n1 has every row" none_lost n1
    lab stop n3 && lab off n2 >/dev/null && roll_back n3 machine && lab off n3 >/dev/null && lab on n3
    within 60 "n2 is confirmed to be off" hf n1 --force fence confirm n2
    within 60 "n3 is not promoted" reports n1 'lacks WAL that the standby n1 has received'
    check "the administrator follows the hint" hf n1 postgres promote n1
    within 90 "n3 follows n1" protected n1 n3
    check "no acknowledged row is lost" none_lost n1
}

broken_link() {
    servers=(n1 n2 n3)
    story "of three nodes, the primary and its synchronous standby cannot reach each other"
    check "the lab is up" lab up --nodes 3 --guard --disk 600 --lease 3000 --token 3000 --max-hold 10000 --transport knet
    check "a database on n1" first_database n1
    check "the recipe" configure_gated n1
    start_clients
    serves n1 n2
    lab cut n1 n2 && sleep 25
    refute "the third node promises no failover to that standby" prints 'possible, to n2' hf n3 postgres status
    refute "it blames no daemon" reports n3 'holdfastd is not running'
    lab heal
    check "clients write" await 90 writes
    check "no acknowledged row is lost" none_lost "$(primary)"
    stop_clients
}

case ${1:-} in
three) three_nodes ;;
link) broken_link ;;
*) two_nodes ;;
esac
finish
