#!/bin/bash
# alone_replace.sh - two of three nodes are destroyed with their fence device, and replaced while the third serves alone.
. "$(dirname "$0")/../stories.sh"

answers() { on client ping -c 1 -W 1 "$vip"; }
prints() { "${@:2}" 2>&1 | grep -E -- "$1"; }                            # PATTERN COMMAND...
token() { hf n1 "$@" | sed -n 's/.*holdfast join \(node@.*\)/\1/p' | head -1; } # ARGUMENT...

check "the lab is up" lab up --nodes 4 --systemd --token 3000
check "setup" hf n1 setup web --nodes 3 --lease 3s
for n in n2 n3; do check "$n joins" hf $n join "$(token setup --nodes 3)"; done
within 60 "the lock servers are in use" prints '3 of 3 answer' hf n1 status
for n in n1 n2 n3; do
    printf '#!/bin/sh\n! grep -qE "^action=(off|reboot)"\n' | put $n /usr/sbin/fence_broken
    on $n chmod +x /usr/sbin/fence_broken
done
check "a fence device that cannot fence" hf n1 --force configure primitive power stonith:fence_broken params "pcmk_host_list=n1 n2 n3"
check "a VIP" hf n1 --wait=180 configure vip "$vip/24"
[ "$failed" = 0 ] || finish

story "a node is running, but its corosync is not"
check "n2 stops" hf n2 --force cluster stop
lab off n3 >/dev/null
within 60 "the command refuses" says "n2 is still running" hf n1 cluster serve-alone

story "both nodes are destroyed"
lab off n2 >/dev/null
within 60 "n1 notices" says "must be off: node n2, node n3$" hf n1 cluster serve-alone
check "serve-alone" hf n1 --force cluster serve-alone
within 60 "the VIP answers" answers
within 60 "n3 is recorded as off" prints 'n3.*(manual|by hand)' hf n1 fence history
check "the daemons restart" on n1 systemctl restart holdfast-guard holdfastd
within 60 "the state continues" prints "WARNING.*serving alone" hf n1 status --nagios
within 60 "the VIP answers" answers

story "n2 is replaced with a machine at another address"
on n4 hostname n2
check "it joins" hf n4 join "$(token replace n2)"
within 60 "it becomes a lock server" prints '2 of 3 answer' hf n1 status
within 120 "the state ends by itself" exits 1 prints serving-alone hf n1 cluster health
within 60 "the VIP answers" answers

story "n3 is replaced"
check "it boots" lab on n3 --wipe
check "it joins" hf n3 join "$(token replace n3)"
within 60 "all lock servers answer" prints '3 of 3 answer' hf n3 status
within 60 "the VIP answers" answers
finish
