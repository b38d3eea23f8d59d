#!/bin/bash
# blank_node.sh - one of two nodes loses its state.  It starts nothing while the other node may be running, and uses the lock
# servers again when it has rejoined.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

restore() { hf n1 restore /mnt/backup --passphrase /mnt/passphrase; }
runs() { on "$1" test -e /run/resource-agents/Dummy-d.state; } # NODE
lose_state() { on "$1" sh -c 'systemctl stop holdfastd && rm -rf /var/lib/holdfast/* && systemctl start holdfastd'; } # NODE
coordinates() { hf "$1" status --brief | grep ": quorum, coordinator $1, 2 of 2"; } # NODE
kill_daemon() { on "$1" systemctl kill --kill-who=main --signal=KILL holdfastd; } # NODE

rebuild_n1() {
    lab off n1 >/dev/null
    lab on n1 --wipe && lab cut n1 n2 && restore && { hf n1 cluster restart || true; }
}

stays_idle() {
    within 45 "status says why n1 has no quorum" status_has "n1 has no stored state"
    check "wait_for_startup warns" eval 'hf n1 cluster wait_for_startup 2 2>&1 | grep "no quorum yet"'
    check "the configuration cannot be restored there" says 'no quorum' restore
}

rejoins() {
    lab heal
    within 90 "both nodes are members" online n1 n1 n2
    within 30 "n1 has the lock servers again" on n1 test -e /var/lib/holdfast/lock-servers.conf
    within 30 "it bids for the cluster lock" eval 'on n1 holdfast-guard --status | grep "^lock cluster"'
    within 30 "and reports no missing one" status_lacks 'until a lock server answers at'
}

units_cluster
within 60 "the cluster uses leases" status_has '3 of 3 answer'
check "a resource" hf n1 --wait=60 configure primitive d Dummy op stop timeout=2s
check "it runs on n2" hf n1 --wait=60 resource move d n2
put n1 /mnt/passphrase <<<"a long passphrase for the test"
check "a backup" hf n1 backup /mnt/backup --passphrase /mnt/passphrase
[ "$failed" = 0 ] || finish

story "the state is deleted during a partition, and the guard keeps running"
check "the VIP moves to n2" hf n1 --wait=60 resource move vip n2
lab cut n1 n2
within 30 "n2 is alone" online n2 n2
lose_state n1
stays_idle
rejoins
check "the resource can move to n1" hf n1 --wait=60 resource move d n1
kill_daemon n2
within 30 "n1 coordinates" coordinates n1
check "it can start the resource on n2" hf n1 --wait=30 resource move d n2

story "a coordinator without lock servers"
on n1 sh -c 'systemctl stop holdfastd && sed -i.old "s/^arbiter.*/right = quorum/" /etc/holdfast/guard.conf && systemctl start holdfastd'
within 30 "n1 is back" online n2 n1 n2
kill_daemon n2
within 30 "it coordinates" coordinates n1
hf n1 --wait=5 resource restart d >"$scratch/out" 2>&1
within 30 "status reports the start that n2 keeps refusing" status_has 'the coordinator keeps ordering it'
on n1 mv /etc/holdfast/guard.conf{.old,}
kill_daemon n1
within 30 "n2 coordinates" coordinates n2
within 30 "the resource is back on n2" eval 'hf n2 --wait=60 resource cleanup d && runs n2'

story "a node is rebuilt from a backup during a partition"
check "n1 gets its files back" rebuild_n1
stays_idle
refute "the resource does not run on n1" runs n1
check "n1 does not overwrite the backup" says 'neither quorum nor any resources' hf n1 backup /mnt/backup --passphrase /mnt/passphrase
rejoins

story "the other node is lost for good"
lab off n2 >/dev/null
check "n1 gets its files back" rebuild_n1
stays_idle
check "n2 is confirmed to be down" hf n1 --force fence confirm n2
within 30 "the configuration is restored" restore
within 60 "the resource runs" runs n1
finish
