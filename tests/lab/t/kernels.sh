#!/bin/bash
# kernels.sh - a cluster of machines with kernels of their own: power cuts, hangs, and resets by a real watchdog driver.
#
# Each fault hits n2, which has the resource and a VIP.
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
. "$(dirname "$0")/../kernels.sh"

answering() { on client arping -b -c 2 -I eth0 "$vip" | grep -oE '02:00:00:00:01:0[12]' | sort -u | sed 's/.*0/n/' | xargs; }
answered_by() { equal_text "$(answering)" "^$1\$"; } # NODE: and no other

begin() { # TITLE
    story "$1"
    lab heal
    is_on n2 || power_on n2
    within 90 "n2 has the resource" runs_on n2
    within 30 "and the address" answered_by n2
    [ "$failed" = 0 ] || finish
    forget_resets
}

is_taken_over() {
    within 90 "n1 takes the resource over" runs_on n1
    check "it never ran twice" never_two
    within 30 "n1 alone answers for the address" answered_by n1
}

resets_itself() {
    is_taken_over
    check "n2 was reset, and n1 was not" were_reset n2
    check "the history names the watchdog" equal_text "$(hf n1 fence history n2)" "of n2 success.*watchdog"
    hf n1 fence clear >/dev/null
}

check "the lab is up" kernels_lab
for n in n1 n2; do on $n sh -c 'printf "watchdog = /dev/watchdog1\nwatchdog-timeout = 15s\n" >>/etc/holdfast/guard.conf'; done
power_on n1
power_on n2
within 90 "both are members" both_there
check "a resource, an address, and no fence device" configure n1 <<CRM
property stonith-enabled=true have-watchdog=true stonith-watchdog-timeout=30s
primitive m ocf:lab:marker op stop timeout=600s
primitive address ocf:holdfast:VIP params ip=$vip/24 nic=eth0
clone addresses address meta promotable=true
location here m 1000: n2
location there addresses role=Promoted 1000: n2
op_defaults timeout=120s
CRM

begin "self-fencing: a node is cut off, and cannot stop what it runs"
on n2 touch /run/marker-hangs
lab cut n2 all
resets_itself

begin "self-fencing: no daemon comes back from the kernel, which still answers the network"
freeze n2
check "the machine answers" on client ping -c 1 -W 5 n2
within 10 "but no longer for the address" answered_by n1
lab cut n2 all
resets_itself

begin "a power cut"
check "boards instead of watchdogs" configure n1 <<CRM
property stonith-watchdog-timeout=0 stonith-action=off stonith-timeout=180s
$(board n1)
$(board n2)
CRM
power_off n2
is_taken_over

begin "a kernel that hangs with interrupts off, softdog with it"
relay_takes board-n2 10
lab stop n2
within 90 "n1 takes the resource over" runs_on n1
check "n2 is off by then" is_off n2
equal "by its board" "board-n2 off n2" "$(orders)"
check "n1 answers for the address" answered_by n1
check "n1 was not reset" were_reset
finish
