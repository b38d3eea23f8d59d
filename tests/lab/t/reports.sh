#!/bin/bash
# reports.sh - commands say what they have not done, and the timeline states only what the nodes know.
# shellcheck disable=SC2317 # the functions are called by check and within
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

warns() { "${@:2}" >"$scratch/out" 2>&1 && grep -E "$1" "$scratch/out"; } # PATTERN COMMAND...
runs_on() { [ "$(hf n1 resource locate d)" = "$1" ]; }
story_count() { hf "$1" history story | awk -v pattern="$2" '$0 ~ pattern { n++ } END { print n + 0 }'; } # NODE PATTERN
has_regrouped() { lab log "$1" holdfastd | tac | sed '/node lease was not renewed/q' | grep 'corosync: connected'; }
moves() { hf n1 history story | grep -E " d (and $vip )?(moved|started)"; }

check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
[ "$failed" = 0 ] || finish
hf n1 configure property stonith-enabled=false
check "a VIP" hf n1 --wait=60 configure vip "$vip/24"
check "a resource" hf n1 --wait=60 configure primitive d ocf:heartbeat:Dummy op monitor interval=1s op stop timeout=5s
check "it follows the VIP" hf n1 --wait=60 configure colocation with inf: d vip-clone:Promoted
check "they move to n2" hf n1 --wait=60 resource move vip n2
check "the VIP has no preference" hf n1 --wait=60 resource clear vip
check "a rename is predicted" warns "would restart .*vip" hf n1 --dry-run configure rename vip front
equal "it stops nothing for good" 0 "$(grep -c 'would stop' "$scratch/out")"

story "the owner is frozen for a little longer than the token timeout"
lab stop n2 && sleep 4 && lab cont n2
within 60 "the resource runs on n1" runs_on n1
within 60 "both nodes are members" online n1 n1 n2
check "the cluster settles" settled n1
within 10 "the timeline has the move" eval 'moves | grep "from n2 to n1"'
refute "and no outage for it" eval 'moves | grep outage'

story "the owner is cut off"
check "the resource moves to n2" hf n1 --wait=60 resource move vip n2
joins=$(story_count n2 'n2 joined')
lab cut n2 all
within 60 "the guard of n1 has the VIP" eval 'on n1 holdfast-guard --status | grep MASTER'
sleep 0.5
for n in n1 n2; do equal "$n does not say that all is well" TROUBLE "$(hf $n status --brief | head -n 1 | cut -d: -f1)"; done
within 60 "n1 takes over" runs_on n1
within 60 "n2 has stopped its resources, and forms a group of its own" has_regrouped n2
equal "its timeline does not call that a join" "$joins" "$(story_count n2 'n2 joined')"
lab heal
within 60 "both nodes are members" online n1 n1 n2
check "the cluster settles" settled n1
equal "n2 does not log the outage of the others as new" 0 "$(story_count n2 ' n2 .*waiting for takeover from n2')"

story "maintenance"
on n1 sh -c 'echo secret >/root/phrase'
check "a backup" hf n1 backup /root/backup --passphrase /root/phrase
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "status names the limit of a failover" eval "hf n1 status | grep 'unless the other node has rebooted'"
check "a stop says why nothing happens" warns "d keeps running on n1: the cluster is in maintenance" hf n1 --wait=60 resource stop d
equal "it says that once" 1 "$(grep -c warning "$scratch/out")"
check "a restore says that it ends the maintenance" warns "no longer in maintenance mode" \
    hf n1 --wait=60 --force restore /root/backup --passphrase /root/phrase

story "a restored resource cannot start"
for n in n1 n2; do on $n mkdir /root/state; done
check "it starts at first" hf n1 --wait=60 configure primitive e ocf:heartbeat:Dummy params state=/root/state/e
check "a backup" hf n1 backup /root/second-backup --passphrase /root/phrase
check "it is deleted" hf n1 --wait=60 --force configure delete e
for n in n1 n2; do on $n rmdir /root/state; done
check "the error names no temporary file" says "holdfast: the restored configuration: " \
    hf n1 --wait=60 --force restore /root/second-backup --passphrase /root/phrase
check "it is deleted again" hf n1 --wait=60 --force configure delete e

story "standby"
revision=$(hf n1 --json configure history | jq '[.revisions[].number | tonumber] | max')
check "n2 enters standby" hf n1 --wait=60 node standby n2
check "an exchange of the standby is predicted as a move" warns "would move (d and vip|vip and d) from n1 to n2" \
    hf n1 --dry-run configure load update - <<<$'node 1: n1 attributes standby=on\nnode 2: n2 attributes standby=off'
check "a rollback says that it ends the standby" warns "n2 is no longer in standby" \
    hf n1 --wait=60 --force configure rollback "$revision"
for _ in 1 2 3; do
    check "n2 enters standby again" hf n1 --wait=60 node standby n2
    refute "it counts as a successor as soon as its standby has ended" grep 'takes the service down' \
        <(on n1 sh -c 'holdfast node online n2; holdfast node standby n1' 2>&1)
    check "n1 returns" hf n1 --wait=60 node online n1
done
check "the resource returns to n1" hf n1 --wait=60 resource move vip n1

story "a stopped resource that is unmanaged"
check "it is unmanaged" hf n1 --wait=60 resource unmanage d
on n1 rm /run/resource-agents/Dummy-d.state
check "its state is read again" eval 'hf n1 --wait=60 resource refresh d; settled n1'
check "a restart is refused" says "d stays stopped: .* not managed" hf n1 resource restart d

story "a node is lost with a parked resource, and is put in standby"
check "a resource on n2" hf n1 --wait=60 configure load update - <<<$'primitive p ocf:heartbeat:Dummy\nlocation p-at p inf: n2'
check "it is unmanaged" hf n1 --wait=60 resource unmanage p
within 30 "and parked" eval 'hf n1 configure show | grep "holdfast-parked=.*p"'
check "the record cannot be deleted" says 'only holdfastd can change' hf n1 node attribute n2 delete holdfast-parked
check "an edit says that it stays" warns 'ignores changes to the attribute holdfast-parked' hf n1 configure filter 'sed s/parked=p/parked=q/'
lab cut n2 all
within 60 "it waits" eval 'hf n1 status --brief | grep "p is waiting"'
check "--wait does not succeed" says "'p' may still be running on n2" hf n1 --wait=30 node standby n2
check "nor does it for a deletion" says "'p' may still be running on n2" hf n1 --force --wait=30 configure delete p
lab heal
within 60 "both nodes are members" online n1 n1 n2
check "n2 is online again" hf n1 --wait=60 node online n2

story "the backup leaves during its maintenance, and is switched off"
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
check "a resource on both nodes" hf n1 --wait=60 configure load update - <<<$'primitive c ocf:heartbeat:Dummy\nclone cs c'
check "maintenance" hf n1 --wait=60 node maintenance n2
on n2 pkill -x holdfastd
within 30 "its daemon has ended" eval '! on n2 pgrep -x holdfastd'
lab off n2
within 60 "status calls it offline" eval 'hf n1 status --brief | grep "n2 *OFFLINE"'
check "it cannot be deleted" says "may still be running resources" hf n1 node delete n2
check "it is not called ready" warns "promoted on n1, not ready on n2" eval 'hf n1 status --brief || true'
check "its maintenance ends" hf n1 node ready n2
within 10 "its resources are not said to be in maintenance" eval 'hf n1 status | grep "Started n2.* (not monitored)"'
check "the clone is deleted" warns "c may now run on only one node" hf n1 --force configure delete cs
within 10 "the cluster still knows of the instance there" eval 'hf n1 status | grep -E " c\s.*n2"'

finish
