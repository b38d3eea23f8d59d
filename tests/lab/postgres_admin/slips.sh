# slips.sh - the parts of t/postgres_admin.sh about memory that is missing and files that belong to root; sourced.
# shellcheck shell=bash disable=SC2154

unrecovered() {
    story "a restored backup is chosen before its recovery"
    check "a backup" back_up n2 /var/run/postgresql
    check "stop" hf n1 --wait=60 resource stop db-clone
    check "it is restored" restore n2
    as_postgres n2 "rm -f $data/standby.signal; touch $data/recovery.signal"
    check "the choice is refused" says 'recovery has not finished' hf n1 --force postgres promote n2
    check "start" hf n1 --wait=60 resource start db-clone
    serves n1 n2
}

firewall() {
    local chain='table inet site { chain input { type filter hook input priority 0; %s tcp dport 5432 drop; }; }'
    story "the standby's firewall admits only one network"
    on n2 nft "${chain/'%s'/ip saddr 10.77.0.0/24 accept;}"
    refute "that is no problem" prints firewall hf n1 check
    on n2 nft delete table inet site

    story "it admits nobody"
    on n2 nft "${chain/'%s'/}"
    within 30 "status reports it" reports n1 'firewall drops TCP 5432 .* on n2'
    on n2 nft delete table inet site
    serves n1 n2
}

reprobes() {
    story "status is read while the database is probed again"
    for _ in 1 2 3 4 5; do
        settled n1 >/dev/null
        on n1 sh -c 'holdfast resource refresh db; for i in 1 2 3 4 5 6; do holdfast status --brief; done; holdfast postgres status'
    done >"$scratch/statuses"
    check "it has seen a probe" grep -q 'being probed' "$scratch/statuses"
    refute "it reports no start and no missing primary" grep -E 'is starting|promoted nowhere|no primary' "$scratch/statuses"
    check "a switchover waits for the probes" on n1 sh -c 'holdfast resource refresh db && holdfast postgres switchover'
    back_to_n1

    story "the stopped database gets programs that do not exist"
    check "stop" hf n1 --wait=60 resource stop db-clone
    check "that is refused" says 'is not PostgreSQL' hf n1 resource param db set bindir /opt/none
    check "start" hf n1 --wait=60 resource start db-clone
    within 60 "there is a primary" primary
    if is_primary n2; then back_to_n1; else serves n1 n2; fi
}

includes() {
    story "one file of an included directory is unreadable when the standby fails"
    as_postgres n1 "mkdir $data.d && echo 'work_mem = 7MB' >$data.d/2.conf && echo \"include_dir '$data.d'\" >>$data/postgresql.conf"
    signal_server n1 HUP
    within 10 "its settings apply" has_setting n1 work_mem 7MB
    on n1 install -m 600 /dev/null "$data.d/1.conf"
    check "the standby stops" hf n1 --wait=60 node standby n2
    serves n1
    check "the other settings still apply" has_setting n1 work_mem 7MB
    within 30 "status reports the edit" reports n1 'postgresql.conf has a line'
    as_postgres n1 "sed -i /include_dir/d $data/postgresql.conf"

    story "another program has the standby's port on one address"
    on n2 timeout 15 python3 -m http.server -b 127.0.0.1 5432 >/dev/null 2>&1 &
    within 10 "it listens" listens n2 127.0.0.1:5432
    check "the standby starts" hf n1 node online n2
    within 30 "status names the port" reports n1 'cannot listen on port 5432'
    wait $!
    serves n1 n2
    check "switchover" hf n1 postgres switchover
    back_to_n1

    story "only the standby has been restarted for archiving"
    check "set" hf n1 postgres set archive_mode=on archive_command=true
    check "the standby stops" hf n1 --wait=60 node standby n2
    check "it starts" hf n1 node online n2
    serves n1 n2
    refute "no difference is reported" prints differs hf n1 postgres status

    story "the primary is started by hand while another program has its port"
    check "maintenance" hf n1 --wait=60 resource maintenance db-clone on
    check "stop" pg_ctl_on n1 stop
    on n1 timeout 4 python3 -m http.server -b 127.0.0.1 5432 >/dev/null 2>&1 &
    within 10 "it listens" listens n1 127.0.0.1:5432
    check "start" pg_ctl_on n1 start
    within 30 "status reports it" reports n1 'does not listen on port 5432'
    check "the maintenance ends" hf n1 --wait=60 resource maintenance db-clone off
    check "the hint helps" hf n1 postgres restart --force
    serves n1 n2
}

memory() {
    story "more shared memory than the machine has"
    check "is refused" says 'MB of memory' hf n1 postgres set shared_buffers=7TB

    story "the same with ALTER SYSTEM on the standby"
    sql n2 "alter system set shared_buffers = '7TB'" && signal_server n2 HUP
    check "the restart stops there" says 'shared memory' hf n1 postgres restart
    within 30 "status names the cause" prints 'shared memory' hf n1 postgres status
    check "reset" hf n1 postgres set shared_buffers=DEFAULT
    serves n1 n2
}

owners() {
    story "root copies a file in the data directory"
    on n1 cp "$data/pg_hba.conf" "$data/pg_hba.conf.bak"
    within 30 "that is reported" reports n1 'cannot read .*pg_hba.conf.bak on n1'
    on n1 rm "$data/pg_hba.conf.bak"

    story "postgresql.auto.conf becomes unreadable"
    check "set" hf n1 postgres set max_connections=110 shared_buffers=20MB
    check "restart" hf n1 postgres restart
    on n2 chown root "$data/postgresql.auto.conf" && signal_server n2 HUP
    within 30 "that is reported" prints 'cannot read .*postgresql.auto.conf' hf n1 postgres status
    refute "no restart is pending" prints 'max_connections|shared_buffers' hf n1 postgres status
    on n2 chown postgres "$data/postgresql.auto.conf"
    refute "  nor afterwards" prints 'max_connections|shared_buffers' hf n1 postgres status
    serves n1 n2

    story "the data directories are opened to everyone"
    on n1 chmod 755 "$data" && on n2 chmod 777 "$data"
    check "switchover" hf n1 postgres switchover
    back_to_n1

    story "root creates a directory in the standby's data directory"
    on n2 mkdir "$data/saved"
    check "a new copy is refused" says 'cannot move .*/saved' hf n1 --force postgres reinit n2
    check "the old files are in place" on n2 test -e "$data/PG_VERSION" -a -e "$data/base"
    on n2 rmdir "$data/saved"
    serves n1 n2
}
