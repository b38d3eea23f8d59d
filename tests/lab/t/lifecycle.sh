#!/bin/bash
# lifecycle.sh - the commands that start and stop machines cover every daemon, and warn before they cause an outage.
# The arbiter reports on itself, and --wait notices a clone that fails on one node.
. "$(dirname "$0")/../stories.sh"

token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
units() { on "$1" systemctl "$2" "${@:3}" | sort -u; }               # NODE VERB UNIT...: prints their distinct states
nagios() { # MACHINE CODE PATTERN
    hf "$1" status --nagios | grep -E "$3"
    [ "${PIPESTATUS[*]}" = "$2 0" ]
}
prints() { # PATTERN COMMAND...
    local output
    output=$("${@:2}" 2>&1)
    echo "$output"
    grep -qE -- "$1" <<<"$output"
}
has_promoted() { prints "Promoted: \[ $1 \]" hf "$1" status && settled "$1"; } # NODE
outage='warning: this takes the service down'

check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000
check "setup" hf n1 setup web --arbiter arb --lease 3s
check "the arbiter joins" hf arb join "$(token arbiter)"
check "the node joins" hf n2 join "$(token node)"
within 60 "the lock servers are in use" prints '3 of 3 answer' hf n1 status
check "fencing is disabled" hf n1 configure property stonith-enabled=false
check "a VIP is configured" hf n1 configure vip 10.77.0.100/24
within 60 "it answers" on client ping -c 1 -W 1 10.77.0.100
within 60 "the cluster is healthy" hf n1 cluster health
refute "the new cluster has not warned about its lock key" on n1 sh -c 'journalctl -p warning -u holdfastd -u holdfast-guard | grep "lock key"'
[ "$failed" = 0 ] || finish

check "holdfast-vip accepts a timeout that version 0.2.0 accepted" on n1 holdfast-vip --timeout 60seconds status
printf '2026-11-20T17:00:0%s+00:00 n1 holdfastd[1]: transition 3: %s\n' 1 '1 actions, because done changed' \
    2 '1 of 1 actions done, 0 failed' | put n1 /root/log
equal "the word 'done' in its reason does not hide a transition" 2 \
    "$(on n1 env HOLDFAST_LOG=/root/log holdfast history transition 3 | grep -c 'transition 3:')"

story "the arbiter reports on itself"
within 30 "check passes" hf arb check
check "status lists the cluster" prints 'cluster web: 2 of 2 nodes connected' hf arb status
check "the brief status keeps its first word" prints '^Well' hf arb status --brief
check "JSON has the verdict" prints '"verdict": *"healthy"' hf arb --json status
check "cluster disable" hf arb cluster disable
check "a disabled unit is a warning" nagios arb 1 'holdfast-arbiterd.*boot'
refute "check fails" hf arb check
equal "its JSON has the keys of version 0.2.0" "check findings nodes ready remedy serious text unknown" \
    "$(hf arb --json check | grep -oE '"(check|findings|nodes|ready|remedy|serious|text|unknown)":' | tr -d '":' | sort -u | xargs)"
check "cluster enable" hf arb cluster enable
on arb nft 'add table inet fw; add chain inet fw in { type filter hook input priority 0; policy drop; }
    add rule inet fw in ct state established accept'
check "a blocked port is a warning" nagios arb 1 'firewall.*7433'
on arb nft delete table inet fw
check "cluster stop" hf arb cluster stop
check "a stopped lock server is critical" nagios arb 2 'holdfast-arbiterd'
within 60 "the nodes notice it" nagios n1 1 'arbiter'
check "standby warns that a shutdown is unsafe" prints 'already degraded.*arbiter' hf n1 node standby n2
check "online" hf n1 node online n2
check "cluster start" hf arb cluster start
within 60 "the arbiter is healthy again" nagios arb 0 healthy

story "cluster enable and cluster start cover the guard and the lock server"
check "n2 stops" hf n2 cluster stop
equal "its lock server keeps running" active "$(units n2 is-active holdfast-arbiterd)"
check "everything is disabled" on n2 systemctl disable --now holdfast-guard holdfast-arbiterd holdfastd corosync
check "cluster enable" hf n2 cluster enable
equal "the units are enabled" enabled "$(units n2 is-enabled holdfast-guard holdfastd corosync)"
check "cluster start" hf n2 cluster start
equal "the daemons run" active "$(units n2 is-active holdfast-{guard,arbiterd,runner} holdfastd corosync)"
within 90 "the cluster is healthy" hf n1 cluster health

story "restore enables the daemons"
check "a backup is made" on n2 sh -c 'echo "a long passphrase" | holdfast backup /root/backup --passphrase -'
check "n2 stops" hf n2 cluster stop
check "everything is disabled" on n2 systemctl disable --now holdfast-guard holdfastd corosync
check "n2 gets another key" on n2 corosync-keygen
check "restore, which says that it replaces the key" prints "replaced this node's keys" \
    on n2 sh -c 'echo "a long passphrase" | holdfast restore /root/backup --passphrase -'
equal "the units are enabled" enabled "$(units n2 is-enabled holdfast-guard holdfastd corosync)"
check "cluster restart" hf n2 cluster restart
within 90 "the cluster is healthy" hf n1 cluster health

story "--wait fails when a clone fails on one node"
on n1 mkdir /root/only-here
printf 'primitive app ocf:heartbeat:Dummy params state=/root/only-here/state\nclone apps app\n' | put n1 /root/clone
hf n1 --wait=120 configure load update /root/clone >"$scratch/wait" 2>&1
equal "the exit status" 1 $?
check "the message names the node" grep n2 "$scratch/wait"
check "the clone is deleted" hf n1 --force configure delete apps app

story "warnings before an outage"
on n1 mkdir /run/only-here
hf n1 --wait=120 configure load update - >/dev/null 2>&1 <<'CRM'
primitive picky ocf:heartbeat:Dummy params state=/run/only-here/state
location picky-on-n2 picky 10: n2
CRM
within 60 "a resource has failed on n2" located n1 picky n1
check "the warning allows for its retry" prints 'may take the service down.*picky' hf n1 node standby n1
check "n1 returns" hf n1 node online n1
check "the resource is deleted" hf n1 --wait=120 --force configure delete picky-on-n2 picky
refute "the first standby causes none" prints "$outage" hf n1 --wait=120 node standby n2
within 60 "n1 has the VIP" has_promoted n1
check "the second standby warns" prints "$outage.*without n1.*vip" hf n1 --wait=120 node standby n1
refute "and is right" on client ping -c 1 -W 1 10.77.0.100
check "n1 returns" hf n1 --wait=120 node online n1
within 60 "and has the VIP" has_promoted n1
check "cluster stop warns" prints "$outage.*without n1.*vip" hf n1 cluster stop
check "n1 starts" hf n1 --wait=120 cluster start
check "it has quorum when the command returns" prints "partition with quorum" hf n1 status
within 60 "the VIP answers" on client ping -c 1 -W 1 10.77.0.100
within 60 "and the cluster knows it" has_promoted n1
check "a resource that is slow to stop" hf n1 --wait=120 configure primitive slow ocf:heartbeat:Delay params startdelay=0 stopdelay=5 mondelay=0
check "n1 is asked to shut down" hf n1 cluster stop n1
check "and is started before it has ended" hf n1 --wait=120 cluster start
within 60 "it serves again" has_promoted n1
check "a resource that needs a lock" hf n1 --wait=120 configure primitive leased ocf:heartbeat:Dummy meta requires=lease
check "leave warns" prints "$outage.*without n1.*vip" hf n1 leave

story "the last node keeps the lock servers that a resource needs"
is_last() { [ "$(hf n2 node list | grep -cw 'n[12]')" = 1 ]; }
within 60 "n1 is forgotten" is_last
check "n2 returns" hf n2 node online n2
within 60 "it runs the resource" located n2 leased n2
finish
