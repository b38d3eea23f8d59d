#!/bin/bash
# broken_off.sh - `arbiter move', `replace' and `leave' are interrupted halfway, and completed by running them again.
# Before that, two nodes get their first arbiter.
. "$(dirname "$0")/../stories.sh"
need strace

token() { hf "$@" | sed -n 's/.*holdfast join //p' | head -1; } # NODE COMMAND...
servers() { on "$1" sed -n 's/^server = //p' /var/lib/holdfast/lock-servers.conf | sort | xargs; }
asks() { # NODE SERVER...: these are its lock servers, and each of them grants
    local status
    status=$(hf "$1" status)
    echo "$(servers "$1"): $(grep -i 'lock server' <<<"$status")"
    [ "$(servers "$1")" = "${*:2}" ] && grep -q '3 of 3 answer' <<<"$status" && ! grep -q 'does not grant' <<<"$status"
}
one_owner() { # NODE...
    local n count=0
    for n; do ! has_vip "$n" || count=$((count + 1)); done
    [ $count = 1 ] && on client ping -c 1 -W 1 "$vip"
}
# Kills the node's listener when its guard next restarts.  At that point this node has the new lock servers, and the
# next node does not.
trip() { # NODE
    put "$1" /run/systemd/system/holdfast-guard.service.d/trip.conf <<'UNIT'
[Service]
ExecStartPre=-+/bin/sh -c 'rm /run/trip && systemctl kill --signal=KILL holdfast-join'
UNIT
    on "$1" sh -c 'touch /run/trip; systemctl daemon-reload'
}
differ() { [ "$(servers "$1")" != "$(servers "$2")" ] && ! on "$1" systemctl is-active holdfast-join; }

story "two nodes without an arbiter"
check "the lab is up" lab up --nodes 4 --arbiter --systemd
check "a# holdfast setup" hf n1 setup web
lengthen_lease n1 3s
check "b# holdfast join" hf n2 join "$(token n1 setup)"
check "without a fence device" hf n1 configure property stonith-enabled=false
check "an address" hf n1 --wait=60 configure vip $vip/24
[ "$failed" = 0 ] || finish

story "get their first"
check "c# holdfast join" hf n4 join "$(token n1 arbiter move n4)"
for n in n1 n2; do within 90 "$n has three lock servers" asks $n 10.77.0.1 10.77.0.2 n4; done
within 60 "the address has one owner" one_owner n1 n2

story "arbiter move is interrupted"
line=$(token n1 arbiter move arb)
trip n1
check "the new arbiter is told so" says 'run the command again' hf arb join "$line"
within 30 "the nodes have different lock servers" differ n1 n2
within 60 "the address has one owner" one_owner n1 n2
check "the command is repeated, on the other node" hf arb join "$(token n2 arbiter move arb)"
lab off n4 >/dev/null
for n in n1 n2; do within 120 "$n asks the new arbiter" asks $n 10.77.0.1 10.77.0.2 arb; done

story "replace is interrupted"
lab off n2 >/dev/null
within 60 "n2 is gone" online n1 n1
within 60 "somebody knows that it is off" hf n1 --force fence confirm n2
line=$(token n1 replace n2)
trip n1
on n3 hostname n2
check "the new machine joins" hf n3 join "$line"
within 60 "the nodes have different lock servers" differ n1 n3
within 60 "the address has one owner" one_owner n1 n3
check "the command is repeated" hf n1 replace n2
for n in n1 n3; do within 120 "$n asks the new machine" asks $n 10.77.0.1 10.77.0.3 arb; done
check "a third time there is nothing to replace" says 'n2 is still running' hf n1 replace n2

story "leave is interrupted, on both sides"
forgetter() { on n1 pgrep -xf '/usr/libexec/holdfast/holdfast-join --forget n2'; }
{ await 60 forgetter && on n1 kill -KILL "$(forgetter)"; } &
refute "it is killed while it puts its files away" \
    on n3 strace -o /dev/null -P /etc/corosync/authkey -e inject=/^rename:signal=KILL holdfast leave
wait $!
check "half of them are there" on n3 ls /etc/holdfast/guard.conf.left /etc/corosync/corosync.conf
check "the other node knows it still" on n1 grep -q 'name: n2' /etc/corosync/corosync.conf
within 60 "the address has one owner" one_owner n1 n3
check "the command is repeated" hf n3 leave
refute "the machine is in no cluster" on n3 test -e /etc/corosync/corosync.conf
within 60 "and on the other node" hf n1 leave n2
equal "which is alone" n1 "$(hf n1 node list | xargs)"
within 60 "and has the address" one_owner n1
finish
