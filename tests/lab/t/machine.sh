#!/bin/bash
# machine.sh - Holdfast with the other programs of a machine: systemd units, a corosync that is stopped or renames a
# node, and corosync's quorum device.
. "$(dirname "$0")/../stories.sh"

dummy_on() { on "$1" test -e /run/resource-agents/Dummy-d.state; }
device_flags() { on "$1" corosync-quorumtool -s | awk -v id="$2" '$1 == id { print $3 }'; } # ASKED NODE-ID
flags_are() { [ "$(device_flags "$1" "$2")" = "$3" ]; }
names() { hf "$1" node list | xargs; }
named() { [ "$(names "$1")" = "$2" ]; }

story "two nodes, an arbiter; the lock votes"
check "the lab is up" lab up --nodes 2 --vote --arbiter --token 1000 --lease 1000
check "a resource" hf n1 --wait=30 configure property stonith-enabled=false
check "runs" hf n1 --wait=30 configure primitive d ocf:heartbeat:Dummy
check "on n1" hf n1 --wait=30 configure location d-on-n1 d 10: n1
check "it does" dummy_on n1

story "the units"
units="holdfastd.service holdfast-runner.service holdfast-guard.service holdfast-arbiterd.service"
# shellcheck disable=SC2086
said=$(on n1 systemd-analyze verify $units 2>&1)
equal "systemd has nothing to object" "0 " "$? $said"
for unit in holdfastd holdfast-runner; do
    for needed in resource-agents-deps.target dbus.service; do
        check "$unit starts after $needed, and stops before it" \
            on n1 sh -c "cat /usr/lib/systemd/system/$unit.service /usr/local/lib/systemd/system/$unit.service 2>/dev/null |
                grep -E '^After=(.* )?$needed( |\$)'"
    done
done

story "corosync is told to end"
on n1 corosync-cfgtool -H >/dev/null 2>&1
on n2 corosync-cfgtool -H >/dev/null 2>&1
corosync_gone() { ! on "$1" pidof corosync >/dev/null; }
within 20 "it does where nothing runs" corosync_gone n2
check "it goes on where a resource runs" on n1 pidof corosync
check "which has not stopped" dummy_on n1
within 30 "the log says why" sh -c "lab log n1 holdfastd | grep 'refused to let corosync stop while resources run'"
lab start n2
within 30 "both are there again" online n1 n1 n2

story "holdfastd ends in order: the quorum device is none of this node any more"
within 20 "the device is alive and votes on both" flags_are n1 2 A,V,NMW
on n2 pkill -TERM -x holdfastd
within 30 "it is not registered on n2" flags_are n2 2 NR
await_exit n2 holdfastd
lab start n2
within 30 "and is again" flags_are n2 2 A,V,NMW

story "a node has another name in corosync.conf"
for n in n1 n2; do on $n sed -i 's/name: n2$/name: new2/' /etc/corosync/corosync.conf; done
check "corosync reads it" on n1 corosync-cfgtool -R
for n in n1 n2; do within 20 "$n knows it by the new name alone" named $n "n1 new2"; done
within 30 "status, too" sh -c "lab exec n1 holdfast status | grep -F 'Online: [ n1 new2 ]'"
check "the resource moves there by that name" hf n1 --wait=30 resource move d new2
check "and runs there" dummy_on n2
check "what named the node names it still" sh -c "lab exec n1 holdfast configure show | grep -E 'location cli-prefer-d .* new2'"
lab off n2 >/dev/null
within 20 "it is lost" online n1 n1
check "it boots" lab on n2
within 60 "both are there" online n1 n1 new2
within 20 "under their names" named n2 "n1 new2"
guard_named() { hf n1 status | grep -F 'guard.conf calls this node n2, and corosync.conf calls it new2'; }
within 20 "status says what else has the old name" guard_named
on n2 sed -i 's/^node = n2/node = new2/' /etc/holdfast/guard.conf
on n2 pkill -TERM holdfast-guard
on n2 pkill -KILL -x holdfastd
await_exit n2 'holdfastd|holdfast-guard'
lab start n2
within 30 "corrected, both are there" online n1 n1 new2
unsaid() { ! guard_named; }
within 20 "and nothing is said" unsaid
check "standby by that name" hf n1 --wait=30 node standby new2
within 20 "moves the resource away" dummy_on n1
finish
