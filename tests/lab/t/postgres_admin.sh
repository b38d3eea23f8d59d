#!/bin/bash
# postgres_admin.sh PART... - administration of ocf:holdfast:postgres, on two nodes and an arbiter, while clients write.
#
# The parts are the functions in ../postgres_admin.  tests/campaign/database has the restores, rollbacks and restarts by hand.
# shellcheck source=tests/lab/postgres.sh
. "$(dirname "$0")/../postgres.sh"
# shellcheck source=tests/lab/postgres_admin/settings.sh
. "$top/tests/lab/postgres_admin/settings.sh"
# shellcheck source=tests/lab/postgres_admin/hangs.sh
. "$top/tests/lab/postgres_admin/hangs.sh"
# shellcheck source=tests/lab/postgres_admin/roles.sh
. "$top/tests/lab/postgres_admin/roles.sh"
# shellcheck source=tests/lab/postgres_admin/copies.sh
. "$top/tests/lab/postgres_admin/copies.sh"
# shellcheck source=tests/lab/postgres_admin/archive.sh
. "$top/tests/lab/postgres_admin/archive.sh"
# shellcheck source=tests/lab/postgres_admin/disks.sh
. "$top/tests/lab/postgres_admin/disks.sh"
# shellcheck source=tests/lab/postgres_admin/slips.sh
. "$top/tests/lab/postgres_admin/slips.sh"

started_before() { [ "$(sql "$1" "select pg_postmaster_start_time() < '$(sql "$2" 'select pg_postmaster_start_time()')'")" = t ]; } # NODE NODE
is_healthy() { reports "$1" '^Health: healthy' || { hf "$1" status; false; }; }
is_silent() { local began; began=$(now); sleep 3; ! first_ack vip "$began"; }

# Each part begins with n1 as the primary, and all but `deadlock' end that way.
back_to_n1() {
    serves n2 n1
    check "switchover" hf n1 postgres switchover n1
    serves n1 n2
}

# The row is in the primary's WAL, but reaches no other node.
diverge() { # PRIMARY
    settled "$1" && lab cut "$1" "$(other "$1")" && sql "$1" "set synchronous_commit = local; insert into rows values ('only-$RANDOM')" &&
        lab off "$1" && lab heal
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
