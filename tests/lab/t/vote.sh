#!/bin/bash
# vote.sh - the lock as a quorum device of corosync's: corosync-quorumtool tells the same story as Holdfast.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/marker.sh"

tool_says() { # NODE Yes|No: is it quorate to corosync?
    [ "$(on "$1" corosync-quorumtool -s 2>/dev/null | awk '/^Quorate:/ { print $2 }')" = "$2" ] ||
        { on "$1" corosync-quorumtool -s; return 1; }
}
holdfast_says() { # NODE yes|no
    hf "$1" cluster status | grep -qx "Quorate: $2" || { hf "$1" cluster status; return 1; }
}
both_say() { # NODE yes|no
    holdfast_says "$1" "$2" && tool_says "$1" "$([ "$2" = yes ] && echo Yes || echo No)"
}
votes() { on "$1" corosync-quorumtool -s | grep -qE 'Qdevice|holdfast' || { on "$1" corosync-quorumtool -s; return 1; }; }

story "two nodes, an arbiter; the lock votes"
marker_up --vote --drain 1000 --lease 1000 --token 1000
for n in n1 n2; do within 15 "$n is quorate to both" both_say $n yes; done
check "corosync-quorumtool lists the device" votes n1
a=$(holder) b=$(other $a)
check "the resource is told to be where the lock is not" prefer n1 $b
within 20 "it runs there" marked $b

story "the holder is powered off"
within 30 "the arbiter has a copy" arbiter_has_copy
power_off $a
within 20 "$b is quorate to both" both_say $b yes
sleep 2
check "the resource ran on" equal_text "$(grep -c " stop $b" "$share/marker.log")" '^0$'
check "the other is back" lab on $a
agent $a
within 60 "they are one cluster" whole
for n in n1 n2; do within 15 "$n is quorate to both" both_say $n yes; done

story "the cable between the nodes is cut"
a=$(holder) b=$(other $a)
check "the holder runs something" occupy $a
lab cut n1 n2
within 20 "$b is quorate to neither" both_say $b no
within 10 "and has stopped the resource" unmarked $b
within 20 "$a is quorate to both" both_say $a yes
within 20 "and runs the resource" marked $a
check "never both" never_two
lab heal
within 60 "healed, they are one cluster" whole
for n in n1 n2; do within 15 "$n is quorate to both" both_say $n yes; done
check "never both" never_two

story "the other node is powered off while the holder's main loop waits"
# A request to corosync's configuration map blocks the main thread like this, until the device has voted.
block_main_thread() { # NODE: until /run/blocked is removed
    on "$1" python3 -c 'import ctypes, os, subprocess, time
PTRACE_ATTACH, PTRACE_DETACH, ptrace = 16, 17, ctypes.CDLL(None).ptrace
pid = int(subprocess.check_output(["pgrep", "-ox", "holdfastd"]))
assert ptrace(PTRACE_ATTACH, pid, None, None) == 0
os.waitpid(pid, 0)
open("/run/blocked", "w").close()
for _ in range(2000):
    time.sleep(0.05 if os.path.exists("/run/blocked") else 0)
ptrace(PTRACE_DETACH, pid, None, None)'
}
finished_changes() { lab log "$1" corosync | grep -c 'Completed service synchronization'; }
has_finished_another() { [ "$(finished_changes "$1")" -gt "$2" ]; }
device_voted() { # NODE: on the last loss of a node
    lab log "$1" corosync | awk '/Sync left/ { waits = 1; lost = 0 } waits && /lost contact/ { lost = 1 } /Completed/ { waits = 0 }
        END { exit lost }'
}
a=$(holder) b=$(other $a) before=$(finished_changes $a)
block_main_thread $a &
blocker=$!
within 20 "the main thread is blocked" on $a test -e /run/blocked
power_off $b
within 40 "corosync finishes the membership change" has_finished_another $a $before
check "without giving up on the device" device_voted $a
on $a rm /run/blocked
wait $blocker
within 20 "$a is quorate to both" both_say $a yes
check "the other is back" lab on $b
agent $b
within 60 "they are one cluster" whole
for n in n1 n2; do within 15 "$n is quorate to both" both_say $n yes; done

story "no lock server but one's own"
lab cut arb all
a=$(holder) b=$(other $a)
check "two servers are enough" both_say $a yes
power_off $b
within 20 "alone, $a is quorate to neither" both_say $a no
lab heal
within 20 "with the arbiter, it is quorate to both" both_say $a yes

story "Holdfast ends, corosync goes on"
a=$(holder)
on "$a" pkill -TERM -x holdfastd
within 20 "holdfastd has ended" eval '! on $a pgrep -x holdfastd'
within 10 "corosync counts no device any more" eval 'on $a corosync-quorumtool -s | grep -x "Flags: *"'
finish
