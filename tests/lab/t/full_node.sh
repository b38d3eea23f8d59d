#!/bin/bash
# full_node.sh - with two nodes and an arbiter, one full disk does not keep the configuration from changing.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"

note_is() { hf "$1" node attribute n1 show note | grep -qw "$2"; }               # NODE VALUE
reports_disk() { hf "$1" status | grep -F "$2: its disk cannot be written"; }    # ASKED NODE
is_well() { ! reports_disk "$1" "$2"; }                                          # ASKED NODE
coordinator() { hf n1 status --brief | grep -om 1 'n[12]' | head -n 1; }

# Together, these changes exceed the room that a node has reserved.  The first may meet the full disk before it is reported.
outgrow_reserve() { # NODE
    local i
    for i in 1 2 3 4 5 6; do
        await 10 on "$1" sh -c "holdfast node attribute n1 set filler $i\$(printf %0100000d 0)" || return
    done
}

survives_full_disk() { # FULL OTHER
    check "the disk of $1 is full" lab disk "$1" full
    check "large changes are accepted" outgrow_reserve "$2"
    check "the disk is reported" reports_disk "$2" "$1"
    check "a change on the full node" hf "$1" node attribute n1 set note "first-$1"
    check "and one on the other" hf "$2" node attribute n1 set note "last-$1"
    lab off n1 >/dev/null && lab off n2 >/dev/null && lab disk "$1" free
    check "after a power cut, $1 boots alone" lab on "$1"
    within 90 "it has the last change" note_is "$1" "last-$1"
    check "$2 boots" lab on "$2"
    within 60 "both are online" online "$2" n1 n2
    within 10 "they have the same configuration" same_configuration n1 n2
}

check "the lab is up" lab up --nodes 2 --arbiter --disk 24 --lease 2000 --token 2000 --max-hold 10000
check "no fencing" hf n1 configure property stonith-enabled=false

story "the coordinator's disk is full"
if [ "$(coordinator)" = n1 ]; then first=n1 second=n2; else first=n2 second=n1; fi
survives_full_disk $first $second

story "the other node's disk is full"
equal "$first is the coordinator again" $first "$(coordinator)"
survives_full_disk $second $first

story "the report ends with the fault"
lab disk $second full
within 40 "the disk is reported" reports_disk $first $second
lab disk $second free
within 8 "no longer" is_well $first $second

story "the arbiter's disk is full too"
lab disk $second full && lab disk arb full
refute "changes are refused" outgrow_reserve $first
check "with the reason" says 'is full' hf $first node attribute n1 set note refused
lab disk arb free
within 20 "they are accepted when the arbiter has room" hf $first node attribute n1 set note accepted
finish
