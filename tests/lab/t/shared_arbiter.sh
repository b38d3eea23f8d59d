#!/bin/bash
# shared_arbiter.sh - two clusters called web share one arbiter. The first also tests join tokens and the join port.
# The second has a corosync.conf with secauth and keyfile, and replaces its keys.
. "$(dirname "$0")/../stories.sh"

token() { sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
leased() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
connected() { hf arb arbiter status | grep -F "cluster $1: 2 of 2 nodes connected"; }
sum() { on "$1" md5sum "$2"; }
prints() { "${@:2}" 2>&1 | grep -E -- "$1"; } # PATTERN COMMAND...
unprivileged() { # NODE SS-ARGUMENT...: only the user holdfast-join, without capabilities, has these sockets
    local pids pid
    pids=$(on "$1" ss -Htnp "${@:2}" | grep -oP 'pid=\K[0-9]+') || return 1
    for pid in $pids; do
        on "$1" ps -o user:32= -p "$pid" | grep -x holdfast-join || return 1
        on "$1" grep -E '^CapPrm:\s0+$' "/proc/$pid/status" || return 1
    done
}
keys=/etc/holdfast/lock-keys

check "the lab is up" lab up --nodes 4 --arbiter --systemd
hf n1 setup web --arbiter arb --lease 3000ms >"$scratch/first"
node=$(token node <"$scratch/first") arbiter=$(token arbiter <"$scratch/first")
within 30 "the join port belongs to an unprivileged process" unprivileged n1 -l 'sport = 7434'

story "a token is bound to its role"
check "an arbiter's token is refused for a node" says 'token is for an arbiter' hf n2 join "node@${arbiter#*@}"
check "a node's token is refused for an arbiter" says 'token is for a node' hf arb join "arbiter@${node#*@}"
check "the node is unchanged" on n2 test ! -e /etc/holdfast/guard.conf
check "the arbiter is unchanged" on arb test ! -e $keys/web.key
equal "the cluster is unchanged" 1 "$(on n1 grep -c nodeid /etc/corosync/corosync.conf)"
check "an unknown token is refused" says 'does not know this token' hf n2 join "${node%/*}/00000-00000-00000-00000"

story "other users cannot see the token"
on n2 systemd-sysusers 2>/dev/null
on n1 systemctl kill --signal STOP holdfast-join
hf n2 join "$node" >"$scratch/joined" 2>&1 &
joining=$!
within 30 "an unprivileged process has the connection" unprivileged n2 'dport = 7434'
on n2 ps -eo args >"$scratch/ps"
on n1 systemctl kill --signal CONT holdfast-join
check "ps lists the command" grep 'holdfast join' "$scratch/ps"
refute "without the secret" grep -F "${node##*/}" "$scratch/ps"
wait $joining
check "the node joins" grep 'n2 is a node' "$scratch/joined"

story "idle connections do not keep a token out"
on arb python3 -c 'import os, socket, time
held = [socket.create_connection(("10.77.0.1", 7434)) for _ in range(300)]
for connection in held[150:]:
    connection.send(b"\x16")
open("/run/held", "w").close()
for _ in range(1000):
    time.sleep(0.3 if os.path.exists("/run/held") else 0)' &
holding=$!
within 30 "300 connections from the arbiter's address are open" on arb test -e /run/held
check "the arbiter joins with the token on standard input" hf arb join - <<<"$arbiter"
on arb rm /run/held
wait $holding
within 60 "the first cluster has three lock servers" leased n2
first=$(sum arb $keys/web.key)

story "a second cluster called web"
put n3 /etc/corosync/corosync.conf <<'CONF'
totem {
    version: 2
    cluster_name: web
    secauth: on
    keyfile: /etc/corosync/own.key
}
quorum {
    provider: corosync_votequorum
}
nodelist {
    node {
        name: n3
        nodeid: 1
        ring0_addr: 10.77.0.3
    }
}
CONF
on n3 corosync-keygen -k /etc/corosync/own.key >/dev/null
hf n3 setup web --arbiter arb --lease 3000ms >"$scratch/second"
check "its join port is open when setup returns" on n3 bash -c ': </dev/tcp/10.77.0.3/7434'
check "a node of the first cluster cannot join it" says 'another cluster called web' hf n2 join "$(token node <"$scratch/second")"
check "its second node joins" hf n4 join "$(token node <"$scratch/second")"
within 60 "the nodes find the arbiter's port open" on n3 test -e /var/lib/holdfast/lock-servers.conf
hf n3 setup >"$scratch/second"
check "setup still prints the arbiter's token" grep arbiter@ "$scratch/second"
printf '\xef\xbb\xbf%s\r\n' "$(token arbiter <"$scratch/second")" | put arb /root/token
hf arb join --token-file /root/token >"$scratch/joined" 2>&1
check "the arbiter joins with a token file, and names the identity" grep 'as web@2' "$scratch/joined"
for n in n3 n4; do within 60 "$n has three lock servers" leased $n; done
for identity in web web@2; do within 60 "the arbiter serves $identity" connected $identity; done

story "the arbiter has too few connections for both clusters"
printf '[server]\nconnections = 3\n' | on arb sh -c 'cat >>/etc/holdfast/arbiter.conf'
on arb systemctl restart holdfast-arbiterd
for n in n1 n3; do within 60 "$n reports the overload" prints 'arbiter .* is overloaded' hf $n status; done
check "the arbiter gives the cause and the remedy" prints "raise 'connections'" hf arb status
check "so do its metrics" prints 'overloaded.cause="connections". 1' on arb holdfast-arbiterd metrics
on arb sed -i 's/^connections = 3$/connections = 100/' /etc/holdfast/arbiter.conf
on arb systemctl restart holdfast-arbiterd
for n in n1 n2 n3 n4; do within 60 "$n has three lock servers again" leased $n; done
within 60 "the report ends" sh -c '! lab exec n1 holdfast status | grep overloaded'

story "the second cluster replaces its keys"
before=$(sum n3 /etc/corosync/own.key)
hf n3 rekey >"$scratch/rekey"
check "the arbiter takes the new key" hf arb join "$(token arbiter <"$scratch/rekey")"
refute "corosync's key file has changed" test "$before" = "$(sum n3 /etc/corosync/own.key)"
equal "the cluster keeps its identity, with only the new key" "$(on n4 grep ^key /etc/holdfast/arbiter.key)" \
    "$(on arb grep ^key $keys/web@2.key)"
check "corosync restarts on one node, and reads the file" on n4 systemctl restart corosync holdfastd
within 60 "the other node's running corosync has the same key" online n4 n3 n4
on n3 sed -i 's/keyfile:.*/key: inline/' /etc/corosync/corosync.conf
check "rekey refuses a key inside corosync.conf" says 'totem.key' hf n3 rekey

story "a token expires while its machine connects"
late=$(hf n1 setup --nodes 3 | token node)
on n1 systemctl kill --kill-whom main --signal STOP holdfast-join
on n1 sed -i -E 's/^([0-9a-z]{20} node) [0-9]+/\1 1/' /run/holdfast/tokens
hf arb join "$late" >"$scratch/late" 2>&1 &
joining=$!
within 30 "the machine has connected" unprivileged arb 'dport = 7434'
on n1 systemctl kill --kill-whom main --signal CONT holdfast-join
wait $joining
check "it is told the reason" grep 'older than an hour' "$scratch/late"

story "the first cluster still survives a power cut"
equal "its key is unchanged" "$first" "$(sum arb $keys/web.key)"
check "fencing is disabled" hf n1 configure property stonith-enabled=false
check "it has a VIP" hf n1 --wait=120 configure vip $vip/24
within 60 "the arbiter has granted its lock" sh -c "lab exec arb holdfast arbiter status | grep -E 'vip.* n[12], term'"
lab off n1 >/dev/null
within 60 "the VIP answers without n1" on client ping -c 1 -W 1 "$vip"
finish
