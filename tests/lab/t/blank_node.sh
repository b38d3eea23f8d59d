#!/bin/bash
# restore_apart.sh - a node is rebuilt from a backup while it cannot reach the other one.  The second restore warns of a
# split-brain, and the warning about the lock servers ends when the node has rejoined.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

restore() { hf n1 "$@" restore /mnt/backup --passphrase /mnt/passphrase 2>&1; } # OPTION...

units_cluster
within 60 "the cluster uses leases" status_has '3 of 3 answer'
put n1 /mnt/passphrase <<<"a long passphrase for the test"
check "a backup" hf n1 backup /mnt/backup --passphrase /mnt/passphrase
[ "$failed" = 0 ] || finish
lab off n1
lab cut n1 n2
check "n1 boots with an empty disk" lab on n1 --wipe
lab cut n1 n2
restore >"$scratch/out"
hf n1 cluster restart >>"$scratch/out" 2>&1
within 45 "n1 warns" status_has "there is no lock server at"
check "so does the second restore" grep 'n2 is unreachable; if it is still running' <(restore --dry-run)
[ "$failed" = 0 ] || finish
lab heal
within 90 "both nodes are members" online n1 n1 n2
within 30 "the warning has ended" status_lacks 'there is no lock server at'
refute "a restore in the whole cluster does not warn" grep unreachable <(restore)
finish
