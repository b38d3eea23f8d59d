# disks.sh - the part of t/postgres_admin.sh about full disks; sourced.
# shellcheck shell=bash disable=SC2154

# Uses up the room that the cluster has reserved for changes.  Succeeds as soon as a change is refused.
exhaust_reserve() { # NODE
    on "$1" sh -c 'for i in $(seq 1000); do holdfast node attribute n1 set note $i$(printf %0900d 0) || exit 0; done; exit 1'
}

full_coordinator_in_strict_mode() {
    story "in strict mode, the disk of the primary and coordinator is full"
    check "strict mode" hf n1 --wait=30 resource param db set strict true
    lab disk n1 full
    within 60 "the standby is promoted" is_primary n2
    within 10 "strict mode can be turned off" hf n2 resource param db set strict false
    serves n2
    lab disk n1 free
    back_to_n1
}

disks() {
    story "the primary's disk is full"
    lab disk n1 full
    within 30 "status reports an outage" finds n2 database-not-serving
    serves n2
    lab disk n1 free
    back_to_n1

    full_coordinator_in_strict_mode

    story "the standby's disk is full"
    lab disk n2 full
    check "no failover is promised" prints '^Failover: not possible' hf n1 postgres status
    within 30 "the summary agrees" prints 'db-clone .*not ready on n2' hf n1 status --brief
    lab disk n2 free
    serves n1 n2

    story "both disks are full"
    lab disk n2 full && lab disk n1 full
    sleep 14
    refute "the standby is not promoted" is_primary n2
    lab disk n1 free && lab disk n2 free
    serves n1 n2

    story "the standby fails while its disk and the arbiter's are full, which keeps the configuration from changing"
    # Without new rows, the standby survives until then, and frees no space.
    on client pkill -STOP -f lab-rows
    sql n1 checkpoint && sleep 1 && sql n2 checkpoint && lab disk n2 full && lab disk arb full
    check "changes are refused" exhaust_reserve n1
    check "the standby still has its grant" is_granted n1 n2
    signal_child n2 STOP walreceiver
    on client pkill -CONT -f lab-rows
    pkill -CONT -P "${writers[0]}" # nsenter has stopped together with its child
    within 30 "the standby waives its grant" on n2 test -e "$data.holdfast/grant-waived"
    check "clients write" writes
    check "the primary hangs" lab stop n1
    sleep 10
    refute "the standby is not promoted" is_primary n2
    lab cont n1 && lab disk n2 free && lab disk arb free
    within 90 "the waiver ends" on n2 test ! -e "$data.holdfast/grant-waived"
    serves n1 n2
    within 15 "the refusal has ended" exits 4 finds n1 database-not-promotable
    refute "the past refusal does not advise a forced promotion" reports n1 'accept the loss'
}
