#!/bin/bash
# sbd.sh - fencing by a shared disk, set up as doc/fencing.md says: Debian's sbd under its own unit, and no Pacemaker.
#
# sbd's watcher resets the kernel that it runs on.  Here it runs only in User Mode Linux.
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
. "$(dirname "$0")/../kernels.sh"
need sbd fence_sbd
msgwait=35 # more than the 30 s after which fence_sbd gives up by itself

set_up() { # NODE
    on "$1" sh -c 'printf "%s\n" "$@" >>/etc/default/sbd' sh SBD_DEVICE=/dev/ubda SBD_WATCHDOG_DEV=/dev/watchdog1 \
        SBD_PACEMAKER=no SBD_SYNC_RESOURCE_STARTUP=no &&
        on "$1" systemctl enable sbd && on "$1" systemctl add-requires holdfastd.service sbd.service
}

has_failed() { on "$1" systemctl is-failed "$2"; } # NODE UNIT
slot() { on n1 sbd -d /dev/ubda list | awk -v node="$1" '$2 == node { print $3 }'; }

begin() { # TITLE
    story "$1"
    lab heal
    within 90 "n2 has the resource" runs_on n2
    equal "its slot is clear" clear "$(slot n2)"
    [ "$failed" = 0 ] || finish
    forget_resets
}

is_fenced() {
    within 90 "n1 takes the resource over" runs_on n1
    check "it never ran twice" never_two
    check "n2 was reset, and n1 was not" were_reset n2
    history=$(hf n1 fence history n2)
    check "the history names the disk" equal_text "$history" "reboot of n2 success.*done by disk on n1"
    refute "and no failure" grep failed <<<"$history"
    hf n1 fence clear >/dev/null
}

story "a node whose sbd does not watch would ignore its slot: it stays out of the cluster"
check "the lab is up" kernels_lab
check "sbd is set up on n1, before its kernel boots" set_up n1
on n1 sh -c 'echo "SBD_OPTS=\"-s 5\"" >>/etc/default/sbd'
power_on n1
within 90 "sbd fails, since the disk has no slots" has_failed n1 sbd
refute "holdfastd was not started" grep 'holdfastd.* started' <(lab log n1 kernel)
check "the slots are made" on n1 sbd -d /dev/ubda -1 15 -4 $msgwait create
on n1 sed -i '/^SBD_OPTS/d' /etc/default/sbd
power_on n2
check "now it starts" on n1 systemctl start holdfastd
within 90 "both are members" both_there

story "sbd comes to a node that runs"
check "it is set up on n2" set_up n2
check "corosync is restarted" on n2 systemctl restart corosync
within 90 "both are members again" both_there
check "a resource that a node keeps when it is cut off, and the disk" configure n1 <<'CRM'
property stonith-enabled=true no-quorum-policy=freeze stonith-timeout=150s
op_defaults timeout=120s
primitive disk stonith:fence_sbd params devices=/dev/ubda
primitive m ocf:lab:marker
location here m 1000: n2
CRM

begin "a node that is cut off reads its slot"
check "fence test finds the slot" equal_text "$(hf n1 fence test n2)" "disk: port n2 is on"
lab cut n2 all
is_fenced
refute "it did not take the watchdog" grep 'Software Watchdog Timer expired' <(lab log n2 kernel)

begin "a node that hangs reads nothing: sbd's watchdog resets it"
freeze n2
lab cut n2 all
is_fenced
check "by the watchdog" grep 'Software Watchdog Timer expired' <(lab log n2 kernel)

begin "a member is fenced by hand, and may be back before msgwait is over"
check "the command succeeds" hf n1 --force --wait=180 fence node n2
within 90 "both are members" both_there
within 90 "n2 has the resource" marked n2
check "it never ran twice" never_two
check "n2 was reset once" were_reset n2
finish
