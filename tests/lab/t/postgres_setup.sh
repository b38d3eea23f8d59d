#!/bin/bash
# postgres_setup.sh debian|unknown|removal|fencing|upgrade - how a database comes under ocf:holdfast:postgres, in different clusters.
# shellcheck source=tests/lab/postgres.sh
. "$(dirname "$0")/../postgres.sh"
# shellcheck source=tests/lab/released.sh
. "$top/tests/lab/released.sh"

as_superuser() { as_postgres "$1" "$bin/psql -qAtc '$2'"; } # NODE STATEMENT
check_names() { hf "$1" check | grep "$2"; }                # NODE PATTERN

cluster_with_systemd() {
    local joins
    lab up --systemd --nodes 2 --arbiter --token 3000 && joins=$(hf n1 setup db --arbiter "$(lab ip arb)" --lease 3s) &&
        on arb sh -c "$(grep -o 'holdfast join arbiter@.*' <<<"$joins")" && on n2 sh -c "$(grep -o 'holdfast join node@.*' <<<"$joins")"
}

debian() {
    local version n
    version=$(basename "${bin%/bin}")
    story "each node has Debian's cluster main, and n2 has the data"
    check "a cluster" cluster_with_systemd
    for n in n1 n2; do
        check "main on $n" on $n sh -c "install -d -o postgres /var/log/postgresql; rm -rf /etc/postgresql/* /var/lib/postgresql/*
            systemctl enable postgresql && pg_createcluster $version main --start -o ssl=off -o shop.node=$n -- -N"
        put $n /root/db.crm <<<"postgres $vip/24"
    done
    as_superuser n2 'create table orders as select 42'
    check "the node without the data refuses" says 'run the command on n2' hf n1 configure postgres "$vip/24"
    check "a preview" exits 1 hf n2 apply --check /root/db.crm
    check "neither has stopped a server" as_superuser n1 select
    check "apply on n2" hf n2 apply /root/db.crm
    within 90 "n1 becomes the synchronous standby" is_granted n2 n1
    equal "it has the data" 42 "$(as_superuser n1 'table orders')"
    equal "and the primary's configuration" n2 "$(as_superuser n1 'show shop.node')"
    check "its empty database is kept" on n1 sh -c "test -e /var/lib/postgresql/$version/main.holdfast/initial-*/PG_VERSION"
    check "the same file matches on n1" hf n1 apply --check /root/db.crm
    refute "systemd no longer starts the server" check_names n1 'starts postgresql'
    put n1 "/etc/postgresql/$version/main/start.conf" <<<auto
    check "check notices when it does again" check_names n1 'starts postgresql at boot on n1'
    put n1 "/etc/postgresql/$version/main/start.conf" <<<manual

    story "a configuration tool takes over pg_hba.conf"
    on n1 sh -c "cd /etc/postgresql/$version/main && sed -i /Holdfast/d pg_hba.conf && chown root . pg_hba.conf"
    within 30 "that is reported" reports n1 'cannot admit standbys'
    on n1 chown -R postgres /etc/postgresql

    story "the standby's node gets another address"
    check "standby" hf n1 --wait=60 node standby n1
    on n1 sh -c 'sysctl -qw net.ipv4.conf.eth0.promote_secondaries=1; ip address add 10.77.0.11/24 dev eth0'
    check "the change" hf n1 address 10.77.0.11
    check "the database has it" prints n1=10.77.0.11 hf n2 resource param db show nodes
    on n1 ip address del 10.77.0.1/24 dev eth0
    within 60 "online" hf n2 node online n1
    within 90 "n1 is the synchronous standby again" is_granted n2 n1
    check "the primary still serves" as_superuser n2 'insert into orders values (43)'

    story "the data directories are moved"
    check "stop" hf n2 --wait=60 resource stop db-clone
    for n in n1 n2; do on $n mv "/var/lib/postgresql/$version/main" "$data"; done
    check "the new directory" hf n2 configure postgres "$vip/24" pgdata="$data"
    check "start" hf n2 --wait=60 resource start db-clone
    within 60 "status says healthy" reports n2 '^Health: healthy'
}

unknown() {
    story "two unknown databases"
    check "the lab is up" lab up --nodes 2 --arbiter --disk 600 --lease 3000 --token 3000 --max-hold 10000
    check "a database on n1" first_database n1
    check "another on n2" first_database n2
    check "an empty list of nodes is refused" says 'no nodes' adopt n2 nodes=,
    check "the setup refuses" says 'different databases' adopt n2
    on n1 ln -sf postgres "$bin/postmaster"
    check "n1 runs its server under the name that Red Hat uses" pg_ctl_on n1 start -p "$bin/postmaster"
    check "a resource that is written by hand" configure_gated n1
    within 60 "status asks" reports n1 'have different databases'
    within 30 "neither node is the primary" has_no_primary n1
    check "the administrator chooses" hf n1 postgres promote n2
    start_clients
    serves n2
    within 30 "the other database stays" reports n1 'is a different database'
    check "until reinit" hf n1 postgres reinit n1
    serves n2 n1
    stop_clients
}

removal() {
    story "the last primary is removed from the cluster"
    check "the lab is up" lab up --nodes 3 --guard --disk 600 --lease 3000 --token 3000 --max-hold 10000
    check "a database on n1" first_database n1
    check "the cluster adopts it" adopt n1 nodes=n1,n3
    start_client vip "$vip" 2 0.05
    serves n1 n3
    refute "the node without the database is no finding" finds n1 instance-stopped
    check "the primary stops" hf n1 --wait=60 node standby n1
    serves n3
    check "the next one stops" hf n1 --wait=60 node standby n3
    lab off n3 >/dev/null
    within 60 "it is confirmed to be off" hf n1 --force fence confirm n3
    within 60 "its entry is deleted" hf n1 --force node delete n3
    check "the former primary starts" hf n1 node online n1
    within 30 "it waits" reports n1 'n1 waits for n3'
    check "it is not promoted" has_no_primary n1
    stop_clients
}

fencing() {
    story "two nodes with a fence device and no arbiter"
    check "the lab is up" lab up --nodes 2 --guard --fence --disk 600 --token 1000
    check "the primary will lose the fencing race" hf n1 --wait=60 configure primitive power stonith:fence_lab \
        params socket=/mnt/power.sock 'pcmk_delay_base=n1:15s;n2:40s'
    check "fenced nodes stay off" hf n1 configure property stonith-action=off
    check "a database on n1" first_database n1
    check "the cluster adopts it" adopt n1
    start_clients
    serves n1 n2
    lab cut n1 n2
    serves n2
    lab heal
    lab on n1
    serves n2 n1

    story "commits are released once the standby has been fenced"
    lab off n1 >/dev/null
    serves n2
    stop_clients
}

# The daemons are restarted as the package does it.
upgrade_node() { # NODE
    put_tree "$1" "$scratch/today" && on "$1" pkill -x holdfast-guard && on "$1" pkill -x holdfast-runner &&
        on "$1" pkill -KILL -x holdfastd
}
start_times() { local n; for n in n1 n2; do sql $n 'select pg_postmaster_start_time()'; done; }

upgrade() { # FIRST
    local before
    choose_released 0.3.0 || { skip "an upgrade" "the tree has no history with version $released"; finish; }
    story "a database under the agent of version $released"
    check "it is built" build_released
    check "this one is installed" install_today
    check "the lab is up" lab up --nodes 2 --arbiter --disk 900 --root "$scratch/released" --lease 3000 --token 3000 --max-hold 10000 --respawn
    check "a database on n1" first_database n1
    check "the recipe" configure_gated n1
    start_clients
    serves n1 n2

    for node in "$1" "$(other "$1")"; do
        story "$node is upgraded"
        before=$(start_times)
        check "the programs are replaced" upgrade_node "$node"
        within 30 "the agent completes its record" on "$node" grep -q open /var/lib/holdfast/postgres/db
        within 60 "the node reports its database" knows_role "$node"
        serves n1 n2
        equal "no server was restarted" "$before" "$(start_times)"
        check "a move" hf "$node" --wait=90 resource move db-clone n2
        check "clear" hf "$node" resource clear db-clone
        serves n2 n1
        settled n1 >/dev/null
        lab off n2 >/dev/null
        serves n1
        lab on n2
        serves n1 n2
    done
    stop_clients
}
knows_role() { hf "$1" postgres status | grep -E "^ +$1 +(primary|standby)"; } # NODE

"$@"
finish
