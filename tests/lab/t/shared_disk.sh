#!/bin/bash
# shared_disk.sh [COUNT [SEED [FAULT[:standby]...]]] - two nodes share a disk, and never write to it at the same time.
#
# The nodes have kernels of their own, softdog, an arbiter and no fence device.  An ext4 file system and a service that writes to it
# run on one of them.  The test injects COUNT faults (default 100), one at a time, and the service must come back after each.  SEED
# (default 1) shuffles the list of faults, which is repeated as often as necessary.  Named faults replace that list, in their order.
# The seed also decides for each fault whether the service runs on the node that holds the lock `cluster'.
#
# The judge is tools/lab-writes, which watches the disk from outside the nodes.  At the end, a control mounts the disk twice.
# shellcheck disable=SC2317
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
. "$(dirname "$0")/../kernels.sh"
. "$(dirname "$0")/../shared_disk_faults.sh"
need mkfs.ext4 e2fsck debugfs jq
count=${1:-100} seed=${2:-1} named=("${@:3}")
writes=$scratch/writes

for fault in "${named[@]}"; do
    declare -F "fault_${fault%:standby}" >/dev/null || { echo "unknown fault '$fault', expected one of: ${all_faults[*]}" >&2; exit 2; }
done
[[ $count$seed =~ ^[0-9]+$ ]] || { echo "usage: $0 [COUNT [SEED [FAULT[:standby]...]]]" >&2; exit 2; }

sequence() {
    python3 - "$count" "$seed" "${#named[@]}" "${named[@]:-${all_faults[@]}}" <<'PYTHON'
import random, sys
count, seed, named = map(int, sys.argv[1:4])
faults, chance = sys.argv[4:], random.Random(seed)
for number in range(count):
    if not named and number % len(faults) == 0:
        faults.sort(key=lambda _: chance.random())
    print(faults[number % len(faults)], "holder" if chance.random() < 0.5 else "other", sep=",")
PYTHON
}

# --- the disk, as seen from outside ---

last_mounter() { awk '$2 == "mounts" { node = $3 } END { print node }' "$writes"; }
never_overlapped() { ! grep -m 5 -E ' (overlap|overflow)' "$writes"; }
since_fault() { tail -n +"$((fault_line + 1))" "$writes"; }

# A mount alone writes for less than a second.
is_served() {
    tail -20 "$writes" | awk -v now="$EPOCHREALTIME" '
        $2 != "writes" { count = 0; next } { count++; last = $1 } END { exit !(count >= 15 && now - last < 1) }'
}
is_remounted() { since_fault | grep " mounts ${1:-}" && is_served; } # [NODE]

outage() { # the longest pause between two writes since the fault, in seconds
    tail -n +"$fault_line" "$writes" | awk '
        $2 == "writes" { if (last && $1 - last > longest) longest = $1 - last; last = $1 } END { printf "%.1f", longest }'
}

# The directory exists for as long as any mount namespace has the file system.
is_unmounted() { on "$1" test ! -e /sys/fs/ext4/ubda; } # NODE

lines_are_consecutive() {
    debugfs -R 'cat lines' "$share/disk" 2>/dev/null | awk '
        $1 + 0 != NR { print "line " NR " is " $0; exit bad = 1 } END { exit bad || NR == 0 }'
}

# --- the cluster ---

prepare_node() { # NODE
    ln "$share/disk" "$share/disks/$1" && touch "$share/disks/$1.mounts" &&
        put "$1" /usr/lib/ocf/resource.d/lab/Writer <"$top/tests/lab/service/Writer" &&
        put "$1" /usr/sbin/mount <<'SCRIPT' &&
#!/bin/bash
# Tells the judge before the shared disk is mounted.
[[ $* != */dev/ubda* ]] || : <"/mnt/disks/$HOSTNAME.mounts"
exec /usr/bin/mount "$@"
SCRIPT
        on "$1" chmod 755 /usr/sbin/mount /usr/lib/ocf/resource.d/lab/Writer
}

set_up() {
    unfenced_kernels_lab --token 3000 --lease 3000 && mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$share/disk" &&
        mkdir "$share/disks" && prepare_node n1 && prepare_node n2 && lab start arb
}

# Each node answers, and the owner has the node lease and an armed watchdog.
is_protected() {
    claims_lease "$(last_mounter)" || return 1
    hf n1 --json watchdog status | jq -e --arg owner "$(last_mounter)" \
        '.nodes | all(.problem == null and .driver == "softdog") and any(.node == $owner and .armed)'
}
has_all_servers() { [ "$(on "$1" holdfast-guard --status | grep -c '^server .*: answers')" = 3 ]; } # NODE
# A cleanup probes all resources again, which takes seconds in these kernels.
is_settled() { { hf n1 --json status | jq -e '.failures == []' || hf n1 resource cleanup; } && settled n1 30; }
is_whole() { is_protected && is_settled && has_all_servers n1 && has_all_servers n2 && is_served; }

take_roles() {
    owner=$(last_mounter)
    standby=$(other "$owner")
    fault_line=$(wc -l <"$writes")
}
move_service() { order_move && comes_back "$standby" && end_move && await 120 is_whole; }

play() { # NUMBER FAULT holder|other
    local began=$SECONDS name=${2%:standby} result=stayed reset decider wanted
    decider=$(holder) wanted=$decider
    [ "$3" = holder ] || wanted=$(other "$decider")
    story "fault $1: $2, while $wanted has the disk and $decider the lock 'cluster'"
    take_roles
    [ "$owner" = "$wanted" ] || check "the service is moved to $wanted first" move_service
    take_roles
    victim=$owner
    [ "$name" = "$2" ] || victim=$standby
    forget_resets
    check "the service survives or comes back" "fault_$name"
    repair
    within 120 "the cluster is whole again" is_whole
    check "the nodes never wrote at the same time" never_overlapped
    check "the other node has no mount left" is_unmounted "$(other "$(last_mounter)")"
    ! since_fault | grep -q ' mounts ' || result="restarted on $(last_mounter)"
    reset=$(resets)
    echo "        the service $result; longest pause $(outage) s; reset: ${reset:-none}; $((SECONDS - began)) s in all"
}

keep_evidence() {
    [ -z "${LAB_KEEP_LOGS:-}" ] || cp "$writes" "$LAB_KEEP_LOGS/$LAB-writes.log"
    finish
}

check "the lab is up" set_up
"$top/tests/lab/tools/lab-writes" "$share/disks" >"$writes" &
judge=$!
trap 'kill $judge; ended' EXIT
within 10 "the judge watches the disk" grep ready "$writes"
power_on n1
power_on n2
within 120 "both are members" both_there
check "the watchdogs are turned on" hf n1 watchdog on
within 60 "the cluster accepts a change" hf n1 configure property no-quorum-policy=stop
check "a file system, a writer, and no fence device" configure n1 <<'CRM'
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive files ocf:heartbeat:Filesystem params device=/dev/ubda directory=/run/shared fstype=ext4 options=sync \
    op start timeout=60s op stop timeout=20s op monitor interval=60s timeout=60s
primitive writer ocf:lab:Writer op stop timeout=10s op monitor interval=30s timeout=60s
group service files writer
CRM
within 120 "the service writes" is_whole
[ "$failed" = 0 ] || keep_evidence

number=0
for step in $(sequence); do
    play $((++number)) "${step%,*}" "${step#*,}"
    [ "$failed" = 0 ] || keep_evidence
done
equal "all faults were played" "$count" "$number"

story "the file system"
check "the service is stopped" hf n1 --wait=120 resource stop service
check "the nodes never wrote at the same time" never_overlapped
[ -z "${LAB_KEEP_LOGS:-}" ] || cp "$share/disk" "$LAB_KEEP_LOGS/$LAB-disk"
check "fsck finds no damage" e2fsck -fn "$share/disk"
check "each writer continued where the previous one had ended" lines_are_consecutive

story "the control: the file system is mounted twice by hand"
check "the service is started" hf n1 --wait=120 resource start service
within 60 "it writes" is_served
owner=$(last_mounter)
on "$(other "$owner")" sh -c 'mkdir -p /run/shared && mount /dev/ubda /run/shared'
within 10 "the judge sees the overlap" grep " overlap $owner " "$writes"
keep_evidence
