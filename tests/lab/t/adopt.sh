#!/bin/bash
# adopt.sh - `holdfast setup' adopts a running corosync cluster without stopping it.  The corosync.conf was edited on
# another operating system, and has host names, no node ids, and udpu.  The cluster then gets another arbiter.
. "$(dirname "$0")/../stories.sh"

conf() { # HOST...: prints a typical corosync.conf
    printf '# the shop\ntotem {\n  version: 2\n  cluster_name: shop\n  transport: udpu\n}\nnodelist {\n'
    printf '  node {\n    ring0_addr: %s\n  }\n' "$@"
    printf '}\nquorum {\n  provider: corosync_votequorum\n}\nlogging {\n  to_syslog: yes\n}\n'
}
quorate() { on "$1" corosync-quorumtool -s | grep -q "Quorate: *Yes" && on "$1" corosync-quorumtool -s | grep "Total votes: *2"; }
corosync_of() { on "$1" systemctl show -p MainPID --value corosync; }
token() { hf n1 setup "${@:2}" | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; }
leased() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
answers() { on client ping -c 1 -W 1 "$vip"; }

story "corosync runs"
check "the lab is up" lab up --nodes 3 --arbiter --systemd
for n in n1 n2; do
    conf n1 n2 | sed 's/$/\r/' | put $n /etc/corosync/corosync.conf
    on $n systemctl start corosync
done
within 60 "two machines have quorum" quorate n1
before=$(corosync_of n1) other=$(corosync_of n2)

story "and is taken over"
check "another name is refused" says "defines the cluster 'shop'" hf n1 setup web --arbiter arb
check "a# holdfast setup" hf n1 setup --arbiter arb
check "b# holdfast join" hf n2 join "$(token node)"
check "c# holdfast join" hf arb join "$(token arbiter)"
for n in n1 n2; do within 60 "VIP ownership requires a lease on $n" leased $n; done
check "corosync was not restarted" test "$before $other" = "$(corosync_of n1) $(corosync_of n2)"
check "without a fence device" hf n1 configure property stonith-enabled=false
check "an address" hf n1 --wait=60 configure vip $vip/24
within 60 "it answers" answers

story "another arbiter"
check "a# holdfast arbiter move" hf n1 arbiter move n3
line=$(hf n1 arbiter move n3 | sed -n 's/.*holdfast join \(arbiter@.*\)/\1/p')
on n2 systemctl stop holdfast-arbiterd
check "the old arbiter stays while another lock server is down" says 'cannot spare' hf n3 join "$line"
on n2 systemctl start holdfast-arbiterd
for n in n1 n2; do within 60 "$n reaches that server again" leased $n; done
printf '[server]\nmax-hold = 600s\n' | put n3 /etc/holdfast/arbiter.conf # It waits this long before it grants locks.
check "d# holdfast join" hf n3 join "$line"
moved() { leased "$1" | grep -F "[ 10.77.0.1:7433 10.77.0.2:7433 10.77.0.3:7433 ]"; }
for n in n1 n2; do within 60 "$n has it for a lock server" moved $n; done
check "no node may leave before it grants locks" says 'grants no locks yet' hf n2 leave
lab off arb >/dev/null
within 60 "the address answers without the old one" answers

story "a file that corosync cannot read"
conf n3 | sed 's/shop/kiosk/; 1s/^/\xef\xbb\xbf/' | put n3 /etc/corosync/corosync.conf
refute "it begins with a byte order mark" on n3 systemctl start corosync
check "a# holdfast setup" hf n3 setup
within 60 "has a node" online n3 n3

story "what is in the way is said"
on n3 rm -rf /etc/holdfast/guard.conf
on n3 sed -i '/^quorum/,/^}/d' /etc/corosync/corosync.conf
check "no quorum" says 'has no quorum provider' hf n3 setup
finish
