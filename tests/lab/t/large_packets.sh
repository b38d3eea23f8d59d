#!/bin/bash
# large_packets.sh - a path that drops large packets is named, and does not harm a cluster that `holdfast setup' has made.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need nft

drop_large() {
    for node in n1 n2; do
        on $node nft 'add table inet path; add chain inet path in { type filter hook prerouting priority -500; }
            add rule inet path in meta length gt 1280 drop' || return
    done
}
change() { on n1 timeout 20 holdfast configure primitive large ocf:heartbeat:Dummy params fake="$(seq -s x 1000)"; }
names_cause() { hf "$1" status | grep 'drops large packets'; }
is_silent() { ! names_cause "$1"; }

story "corosync has its default packet size"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
check "the path drops large packets" drop_large
refute "a large change fails" change
for node in n1 n2; do within 40 "$node names the cause" names_cause $node; done
refute "n2 does not call the cluster healthy" hf n2 status --nagios
for node in n1 n2; do on $node nft delete table inet path; done
for node in n1 n2; do within 90 "$node no longer reports it" is_silent $node; done
lab down

story "setup has limited the size"
units_cluster
check "the path drops large packets" drop_large
check "a large change succeeds" change
check "the VIP can move" hf n1 --wait=60 resource move vip n2
check "a restarted guard reaches the lock servers" on n1 systemctl restart holdfast-guard
within 30 "the cluster is well" hf n1 status --nagios
finish
