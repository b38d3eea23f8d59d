#!/bin/bash
# setup.sh - runs the three commands of README.md on bare systemd machines, until an address answers.  Also tests wrong,
# used and expired tokens, and an existing corosync.conf.
. "$(dirname "$0")/../stories.sh"

token() { hf "$1" setup | sed -n "s/.*holdfast join \($2@.*\)/\1/p"; } # NODE ROLE: the join token that setup prints for this role
two_online() { hf "$1" status | grep -F 'Online: [ n1 n2 ]'; }
leased() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
answers() { on client ping -c 1 -W 1 "$vip"; }

misspelled="holdfast setup web --arbiter arbb.invalid --lease 400ms"
interrupted() { # PATH [NODE COMMAND]: setup, or that command, gets Ctrl-C as soon as this file exists
    on "${2:-n1}" python3 -c '
import os, signal, subprocess, sys, time
setup = subprocess.Popen(sys.argv[1].split(), preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
while setup.poll() is None and not os.path.lexists(sys.argv[2]):
    time.sleep(0.002)
setup.send_signal(signal.SIGINT)
sys.exit(setup.wait() not in (0, -signal.SIGINT))' "${3:-$misspelled}" "$1"
}
fingerprint() { # the files and processes of all machines
    local n
    for n in n1 n2 arb; do
        on $n sh -c 'find /etc/corosync /etc/holdfast -type f -printf "%p %T@\n" | sort
            systemctl show -p MainPID corosync holdfastd holdfast-guard holdfast-arbiterd'
    done
}
declined() { # QUESTION COMMAND: on a terminal the command asks, and stops if the answer is no
    on n1 sh -c "echo n | script -qec 'holdfast $2' /dev/null" | tr -d '\r\n' | grep "$1.*cancelled"
}

story "bare machines"
check "the lab is up" lab up --nodes 3 --arbiter --systemd
put n1 /etc/corosync/corosync.conf <<'CONF'
totem {
	version: 2
	cluster_name: debian
}
nodelist {
	node {
		name: node1
		nodeid: 1
		ring0_addr: 127.0.0.1
	}
}
CONF

story "three commands"
check "too short a lease is refused" says 'from 100ms to 60s' hf n1 setup web --lease 99ms
check "setup is interrupted when it has written its first file" interrupted /etc/holdfast/setup.unfinished
check "and again when it has enabled the units" interrupted /etc/systemd/system/multi-user.target.wants/holdfastd.service
check "the next attempt warns about the misspelled arbiter" on n1 sh -c "$misspelled 2>&1 | grep 'cannot resolve.*arbb.invalid'"
check "and starts the node" on n1 systemctl is-active holdfastd
check "a# holdfast setup, with the correct name" hf n1 setup web --arbiter arb --lease 400ms
check "the sample is kept beside" on n1 grep -q 127.0.0.1 /etc/corosync/corosync.conf.sample
node=$(token n1 node) arbiter=$(token n1 arbiter)
wrong=${node%?}0
[ "$wrong" != "$node" ] || wrong=${node%?}1
check "a slip is told" says 'the token is mistyped' hf n2 join "$wrong"
check "an arbiter's token is for an arbiter: c# holdfast join" hf arb join "$arbiter"
on n1 systemctl stop holdfastd
check "an error from the other machine names it" says 'node n1 reports: holdfastd is not running on n1' hf n2 join "$node"
check "its hint helps" hf n1 --wait cluster start
check "the join is interrupted when it has written its files" interrupted /etc/holdfast/guard.conf n2 "holdfast join $node"
check "b# holdfast join, in capitals" hf n2 join "${node^^}"
within 60 "both nodes are there" two_online n1
within 60 "the right to an address is a lease, on one" leased n1
within 60 "and the other" leased n2
equal "no guard has warned about the new lock key" "" "$(on n1 journalctl -u holdfast-guard | grep 'does not accept')"
check "who joined has the lease that was chosen" on n2 grep -x 'lease = 400ms' /etc/holdfast/guard.conf
check "setup does not change it" says 'has a lease of 400 ms' hf n1 setup --lease 100ms
check "the messages between them are encrypted" on n2 grep -q 'crypto_cipher: aes256' /etc/corosync/corosync.conf
check "no key is to be read by others" on n2 sh -c '! find /etc/corosync/authkey /etc/holdfast /var/lib/holdfast -name "*key*" -type f -perm /007 | grep .'
check "said twice, setup says what there is" sh -c "lab exec n1 holdfast setup | grep -x 'Cluster web: n1, n2, arbiter arb'"

story "repeating the commands"
before=$(fingerprint)
check "setup succeeds again" hf n1 setup web --arbiter arb --lease 400ms
check "so does the node's join" hf n2 join "$node"
check "and the arbiter's" hf arb join "$arbiter"
check "another arbiter now needs a move" says 'holdfast arbiter move' hf n1 setup --arbiter n3
check "leave asks on a terminal" declined 'Remove this machine' leave
check "so does stopping the cluster" declined 'service down.*Stop the whole cluster' 'cluster stop --all'
check "leave has no dry run" says 'does not support --dry-run' hf n1 leave --dry-run
check "nor has a transient change" says 'cannot preview' hf n1 node standby n1 reboot --dry-run
check "a misspelled node stops no other" says "'n9' does not exist" hf n1 cluster stop n2 n9
equal "nothing has changed" "$before" "$(fingerprint)"

story "an invalid guard.conf"
before=$(on n2 systemctl show -p MainPID holdfastd holdfast-guard)
on n2 sed -i '$a leese = 1s' /etc/holdfast/guard.conf
for verb in start restart; do check "cluster $verb is refused" says 'guard.conf.*leese' hf n2 cluster $verb; done
on n2 sed -i '/^leese/d; s/^node = n2/node = n1/' /etc/holdfast/guard.conf
check "so is the other node's name" says 'this machine is n2' hf n2 cluster restart
on n2 sed -i 's/^node = n1/node = n2/' /etc/holdfast/guard.conf
equal "no daemon was stopped" "$before" "$(on n2 systemctl show -p MainPID holdfastd holdfast-guard)"

story "an address"
check "without a fence device" hf n1 configure property stonith-enabled=false
check "one command" hf n1 --wait=60 configure vip $vip/24
within 60 "it answers" answers
before=$(hf n1 configure show)
check "a dry run shows the change" on n1 sh -c 'holdfast --wait --dry-run resource stop vip | grep "^+.*target-role=Stopped"'
backup=n2
has_vip n1 || backup=n1
check "also for a move" on n1 sh -c "holdfast --dry-run resource move vip $backup | grep 'would move to node $backup'"
check "deleting a resource asks on a terminal" declined 'Delete vip-clone' 'configure delete vip-clone'
put n1 /root/other.crm <<<"property stonith-enabled=false"
check "so does replacing the configuration" declined 'Replace the whole' 'configure load replace /root/other.crm'
revision=$(hf n1 configure history | awk '$1 ~ /^[0-9]+$/ { print $1; exit }')
check "and a rollback" declined 'Replace the whole' "configure rollback $revision"
equal "none of these changes anything" "$before" "$(hf n1 configure show)"
within 60 "the arbiter has a copy" on arb sh -c 'find /var/lib/holdfast-arbiter -name "*.copy" -size +100c | grep .'
lab off n1 >/dev/null
within 60 "also when its owner lost power" answers
check "that one boots" lab on n1
# Until the token times out, n2 alone would report a member from before the power cut.
for n in n1 n2; do within 60 "and is there again by itself, as $n sees it" online $n n1 n2; done

story "a third node"
check "a# holdfast setup --nodes 3, on whichever node" hf n2 setup --nodes 3
node=$(hf n2 setup --nodes 3 | sed -n 's/.*on another node: .*holdfast join \(node@.*\)/\1/p')
check "a machine whose name is there already is refused" says 'rename this machine' \
    sh -c "lab exec n3 hostname n1; lab exec n3 holdfast join $node; status=\$?; lab exec n3 hostname n3; exit \$status"
check "and is as it was" on n3 sh -c '! systemctl is-active corosync && ! [ -e /etc/holdfast/guard.conf ]'
check "c# holdfast join" hf n3 join "$node"
three_online() { hf "$1" status | grep -F 'Online: [ n1 n2 n3 ]'; }
for n in n1 n2 n3; do within 60 "$n sees three" three_online $n; done
check "all have the same corosync.conf" sh -c 'for n in n1 n2 n3; do lab exec $n cat /etc/corosync/corosync.conf | md5sum; done | uniq | wc -l | grep -x 1'
check "the address is still there" answers

story "a node leaves"
check "a# holdfast leave" hf n1 leave
forgotten() { ! on "$1" grep n1 /etc/corosync/corosync.conf && [ "$(hf "$1" node list | xargs)" = "n2 n3" ]; }
for n in n2 n3; do within 60 "$n has forgotten it" forgotten $n; done
within 60 "the address answers" answers
refute "not from there" has_vip n1
check "nothing is started there at a boot" on n1 sh -c '! systemctl is-enabled corosync holdfastd holdfast-guard'
granted() { leased "$1" && ! hf "$1" status | grep 'does not grant'; }
within 120 "another node is a lock server in its place" granted n2
lab off n2 >/dev/null
within 60 "so that one node and the arbiter go on alone" answers
check "the other boots" lab on n2
for n in n2 n3; do within 60 "$n is there" online $n n2 n3; done

story "another machine under an old name"
refute "not while that is there" hf n2 replace n3
lab off n3 >/dev/null
within 60 "it is gone" online n2 n2
check "what is not heard may run" says 'fence confirm n3' hf n2 replace n3
check "somebody knows that it is off" hf n2 --force fence confirm n3
node=$(hf n2 replace n3 | sed -n 's/.*on n3: .*holdfast join \(node@.*\)/\1/p')
check "the machine has to have its name" says 'hostname n3' hf n1 join "$node"
on n1 hostname n3
check "n3# holdfast join" hf n1 join "$node"
for n in n2 n1; do within 60 "$n sees both" online $n n2 n3; done
check "the number is the same, the address another" sh -c 'lab exec n2 grep -A2 "name: n3" /etc/corosync/corosync.conf | grep -A1 "nodeid: 3" | grep 10.77.0.1'
within 120 "it is the lock server that the old one was" granted n2
within 60 "the address answers" answers

story "another address"
check "which the machine has to have" says 'add it to an interface first' hf n2 address 10.77.0.22
on n2 ip address add 10.77.0.22/24 dev eth0
check "b# holdfast address" hf n2 address 10.77.0.22
for n in n2 n1; do within 60 "$n sees both" online $n n2 n3; done
moved() { on n1 grep -q 'ring0_addr: 10.77.0.22' /etc/corosync/corosync.conf && on n1 grep -qx 'server = 10.77.0.22' /var/lib/holdfast/lock-servers.conf; }
within 90 "the other node knows it, for a lock server as well" moved
within 60 "the address answers" answers

story "new keys"
keys() { on "$1" sh -c 'cat /etc/corosync/authkey /var/lib/holdfast/lock-servers.key | md5sum'; }
before=$(keys n2)
check "c# holdfast join, with what rekey prints" hf arb join "$(hf n2 rekey | sed -n 's/.*holdfast join \(arbiter@.*\)/\1/p')"
refute "the nodes have others" test "$before" = "$(keys n2)"
check "the same ones" test "$(keys n1)" = "$(keys n2)"
check "the arbiter knows no old one" sh -c '[ "$(lab exec arb grep ^key /etc/holdfast/lock-keys/web.key)" = "$(lab exec n2 grep ^key /var/lib/holdfast/lock-servers.key)" ]'
for n in n2 n1; do within 60 "$n sees both" online $n n2 n3; within 60 "$n has its lock servers" leased $n; done
within 60 "the address answers" answers

story "tokens are good once, for an hour"
check "a used one is refused, and says by whom" says 'used by n3|cannot connect to TCP port' hf arb join "$node"
node=$(hf n2 setup --nodes 3 | sed -n 's/.*on another node: .*holdfast join \(node@.*\)/\1/p')
on n2 sed -i -E 's/^([0-9a-z]{20} node) [0-9]+/\1 1/' /run/holdfast/tokens
check "an old one is refused" says 'older than an hour|cannot connect to TCP port' hf arb join "$node"
finish
