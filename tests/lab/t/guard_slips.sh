#!/bin/bash
# guard_slips.sh - a mistake in guard.conf is reported, and a restart of the guard still stops nothing.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/marker.sh"

conf=/etc/holdfast/guard.conf
end_guard() { on "$1" pkill -TERM -x holdfast-guard && await_exit "$1" holdfast-guard; } # NODE
reports() { hf n2 status | grep -E "$1"; }                                             # PATTERN

slip() { # PATTERN CMD...
    story "${*:2}"
    on n1 "${@:2}"
    check "the guard's check names the cause" says "$1" on n1 holdfast-guard --check
    within 30 "so does status" reports "$1"
    end_guard n1 && on n1 sh -c 'setsid -f holdfast-guard --foreground >>/var/log/holdfast-guard.log 2>&1'
    sleep 6 # longer than the node lease is valid
    check "the guard runs" on n1 holdfast-guard --status
    check "the cluster accepts a change" hf n1 node attribute n1 set slip "$SECONDS"
    equal "nothing was stopped" "$before" "$(cat "$share/marker.log")"
    on n1 cp /root/guard.conf $conf
}

marker_up --token 3000
check "the resource runs on n1" prefer n1 n1
within 30 "n1 claims its lease" claims_lease n1
before=$(cat "$share/marker.log")
on n1 cp $conf /root
slip leese sed -i '/^cluster/a leese = 1s' $conf
slip 'typo\.key' sed -i 's,^key = .*,key = /etc/holdfast/typo.key,' $conf
slip 'this machine is n1' sed -i 's/^node = .*/node = n2/' $conf
slip 'No such file' rm $conf

story "the idle node has the owner's file, and no earlier settings, as after a boot"
on n2 sed -i 's/^node = .*/node = n1/' $conf
end_guard n2
on n2 rm /run/holdfast/guard.conf.used
check "its guard does not start" exits 3 on n2 timeout 10 holdfast-guard --foreground
finish
