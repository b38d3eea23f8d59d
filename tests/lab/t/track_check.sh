#!/bin/bash
# track_check.sh - a VIP tracks a protocol check, and a check that flaps causes no futile move.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
need dnsmasq ping

start_dns() { on "$1" dnsmasq --conf-file=/dev/null --user=root --no-resolv --address=/example.org/192.0.2.1 --pid-file=/run/dns.pid; }
signal_dns() { on "$1" pkill "-$2" -F /run/dns.pid; } # NODE SIGNAL
is_well() { hf n1 status --nagios; }
status_has() { hf n1 status | grep -E -- "$1"; }
never_healthy() { on n1 timeout "$1" sh -c 'until holdfast status --nagios; do sleep 0.05; done' | tail -1 | grep -v OK; } # SECONDS
flap() { for _ in 1 2 3; do signal_dns "$1" KILL; sleep 2.5; start_dns "$1"; sleep 1.5; done; }
stall() { for _ in 1 2 3 4 5 6 7; do signal_dns "$1" STOP; sleep 3.3; signal_dns "$1" CONT; sleep 0.6; done; }
freeze() { for _ in $(seq 10); do signal_dns "$1" STOP; sleep 2.3; signal_dns "$1" CONT; sleep 0.2; done; }
promotions() { for n in n1 n2; do lab log $n; done | grep "acquired lock vip/${1:-vip}"; } # [GROUP]
restart_guard() { on "$1" pkill "-$2" -x holdfast-guard && sleep 0.5 && lab start "$1"; } # NODE SIGNAL
loses_little() { on client ping -q -i 0.1 -c 60 "$vip" | grep -E " (5[5-9]|60) received"; }
loses_nothing() { on client ping -q -i 0.1 -c 110 "$vip" | grep " 110 received"; }

story "a VIP in front of DNS servers"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
start_dns n1 && start_dns n2
check "fencing is off" hf n1 configure property stonith-enabled=false
check "a wrong check is refused" says "'evry' is not an option" hf n1 configure vip "$vip/24" track_check="dns example.org evry 1s"
check "so is a command" says 'expected a network check' hf n1 configure vip "$vip/24" track_check="command true"
check "and one that asks the VIP" says 'its own VIP' hf n1 configure vip "$vip/24" track_check="tcp port 25; http / at $vip"
check "it is configured" hf n1 --wait=60 configure vip "$vip/24" track_check="dns example.org every 1s timeout 1s"
within 30 "the cluster is well" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1
[ "$failed" = 0 ] || finish

story "the backup's network is restarted, and the owner's server dies"
on n2 sh -c 'ip link set eth0 down; ip address flush dev eth0; sleep 1; ip link set eth0 up; ip address add 10.77.0.2/24 dev eth0'
within 4 "the backup has no fault" is_well
signal_dns n1 KILL
within 3 "n2 has the VIP" has_vip n2
start_dns n1
within 30 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

for sick in n1 n2; do
    well=n$((3 - ${sick#n}))
    story "the nodes are cut apart while $sick has no server, but serves a second VIP"
    check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
    check "is moved to $sick" hf n1 --wait=60 resource move second $sick
    signal_dns $sick KILL
    within 10 "status names the fault" status_has "$sick.*is down"
    within 10 "$well has the first VIP" has_vip $well
    sleep 3
    lab cut n1 n2
    within 30 "$well serves both" eval "has_vip $well && on $well ip address | grep -w 10.77.0.101"
    start_dns $sick
    lab heal
    within 60 "the cluster is well again" is_well
    check "the second VIP is deleted" hf n1 --wait=60 configure delete second
done

story "the nodes are cut apart, and the owner's server dies afterwards"
check "it is moved to n1" hf n1 --wait=60 resource move vip n1
lab cut n1 n2
within 30 "n1 has lost n2" status_has 'node n2'
sleep 5
check "n1 still has the VIP" has_vip n1
refute "n2 does not advise turning n1 on" eval "hf n2 status --brief | grep 'turn n1 on'"
signal_dns n1 KILL
within 20 "n2 has it" has_vip n2
start_dns n1
lab heal
within 60 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "the backup has been shut down, and the owner's server dies"
on n2 pkill -TERM -x holdfastd
check "its daemon has left" await_exit n2 holdfastd
within 10 "status knows that" status_has 'n2 is offline'
before=$(promotions)
signal_dns n1 KILL
check "the VIP is not offered in vain" loses_little
equal "it has kept its lock" "$before" "$(promotions)"
start_dns n1
lab start n2
within 30 "the cluster is well again" is_well

story "the backup has been shut down during its maintenance, so its guard might still take the VIP"
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
check "the maintenance" hf n1 --wait=60 node maintenance n2
within 10 "n2 is not called ready" eval "hf n1 status --brief | tee /dev/stderr | grep 'not ready on n2'"
on n2 pkill -TERM -x holdfastd
check "its daemon has left" await_exit n2 holdfastd
on n2 pkill -KILL -x holdfast-guard
sleep 2
signal_dns n1 KILL
polled=$(on n1 timeout 5 sh -c 'while :; do holdfast status --brief | paste -s; sleep 0.1; done')
check "the VIP is offered" test "$(grep -c "promoted nowhere" <<<"$polled")" -gt 0
equal "and is never called degraded meanwhile" 0 "$(grep -c '(degraded).*n1 has a fault.*promoted nowhere' <<<"$polled")"
start_dns n1
lab start n2
within 30 "n2 has joined" online n1 n1 n2
check "the maintenance ends" hf n1 --wait=60 node ready n2
within 30 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

# Here n1 is the coordinator, because n2 has just left.  Otherwise n2 might take the VIP in spite of its fault.
story "both servers are down, the owner loses its holdfastd, and the backup's server returns"
signal_dns n2 KILL
within 10 "status reports the backup" status_has 'backup node n2 has a fault'
signal_dns n1 KILL
within 10 "and the owner" status_has 'its owner n1 has a fault'
on n1 pkill -KILL -x holdfastd
within 20 "the missing daemon is blamed" eval "hf n2 status --brief | grep 'alone, because holdfastd is not running there'"
sleep 15 # the guard makes its own offer
start_dns n2
within 8 "n2 has the VIP" has_vip n2
start_dns n1
lab start n1
within 30 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "the owner's watcher hangs or dies, and so does its server"
for fault in STOP:10 KILL:6 KILL:6; do
    check "the watcher gets SIG${fault%:*}" on n1 pkill "-${fault%:*}" -x holdfast-vip
    signal_dns n1 KILL
    within "${fault#*:}" "n2 has the VIP" has_vip n2
    start_dns n1
    within 30 "the cluster is well again" is_well
    check "it is moved to n1" hf n1 --wait=60 resource move vip n1
done

story "the owner's server stalls again and again"
stall n1 &
within 26 "n2 has the VIP" has_vip n2
wait $!
within 30 "the cluster is well again" is_well

story "both servers do"
before=$(promotions)
stall n1 &
stall n2
wait $!
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
within 30 "the cluster is well again" is_well

story "the owner's server is frozen most of the time, but answers every retry"
within 40 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1
freeze n1 &
within 25 "n2 has the VIP" has_vip n2
check "status names the fault" status_has 'n1.*dns example.org|dns example.org.*n1'
wait $!

story "both servers are"
within 40 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1
before=$(promotions)
freeze n1 &
freezer=$!
sleep 1
freeze n2
wait $freezer
within 40 "the cluster is well again" is_well
equal "nothing has moved" "$before" "$(promotions)"

story "the backup's server has stalled, and the owner's dies"
check "the VIP is moved to n1" hf n1 --wait=60 resource move vip n1
for _ in 1 2 3; do signal_dns n2 STOP; sleep 3.3; signal_dns n2 CONT; sleep 1.5; done
within 4 "status says what is wrong" status_has 'n2 has a fault.*has been flapping'
signal_dns n1 KILL
within 4 "n2 has the VIP" has_vip n2
start_dns n1
within 30 "the cluster is well again" is_well

story "the owner's server dies, and the backup takes over without its holdfastd"
check "it is moved to n2" hf n1 --wait=60 resource move vip n2
on n1 pkill -KILL -x holdfastd
within 20 "status knows that" eval "hf n2 status | grep 'not monitored'"
sleep 11 # the coordinator begins to call for the VIP
signal_dns n2 KILL
within 6 "n1 has the VIP" has_vip n1
within 10 "status says so" eval "hf n2 status --brief | grep 'promoted on n1, not ready on n2'"
polled=$(on n2 timeout 4 sh -c 'while :; do holdfast status --brief | grep vip-clone; sleep 0.1; done')
check "and announces no move" test -n "$polled" -a "$(grep -c 'promoted\? on n2\|unknown on' <<<"$polled")" = 0
start_dns n2
lab start n1
within 30 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "the backup loses its holdfastd, both servers die, and the backup's returns"
on n2 pkill -KILL -x holdfastd
sleep 12
signal_dns n2 KILL
sleep 2
signal_dns n1 KILL
sleep 5 # the owner's offer ends
before=$(promotions)
check "the VIP is not offered again in vain" loses_nothing
equal "it has kept its lock" "${before:-no promotions}" "$(promotions)"
start_dns n2
within 8 "n2 has the VIP" has_vip n2
start_dns n1
lab start n2
within 30 "the cluster is well again" is_well
within 10 "no guard calls any more" eval "on n2 holdfast-guard --status --json | jq -e '[.locks[] | select(.lock == \"call/vip\" and .state == \"owning\")] == []'"
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "the backup's server dies, and returns after its holdfastd has gone"
signal_dns n2 KILL
within 10 "status reports it" status_has "backup node n2 has a fault"
on n2 pkill -KILL -x holdfastd
sleep 3
start_dns n2
sleep 12
signal_dns n1 KILL
within 8 "n2 has the VIP" has_vip n2
sleep 5
within 10 "the cluster is only degraded" exits 1 hf n1 status --nagios
check "status does not repeat the old report" eval "hf n1 status --brief | tee /dev/stderr | grep -c 'n2 has a fault' | grep -x 0"
start_dns n1
lab start n2
within 30 "the cluster is well again" is_well
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "the owner loses only its holdfastd"
before=$(promotions)
on n1 pkill -KILL -x holdfastd
sleep 15
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
lab start n1
within 30 "the cluster is well again" is_well

story "a second VIP must be with the first"
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "is colocated" hf n1 --wait=60 configure colocation together inf: second-clone:Promoted vip-clone:Promoted
within 10 "its failover waits for corosync" eval "hf n1 status all | grep 'detection by corosync): . second .'"
check "the backup is ready for it" eval "hf n1 status --brief | grep 'second-clone *promoted on n1, ready on n2'"
check "it is deleted" hf n1 --wait=60 configure delete --force second-clone second

story "a member of its sync group is stopped, restarted and deleted"
check "the group" hf n1 --wait=60 resource param vip set sync_group g
check "the member" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second sync_group=g
within 30 "the cluster is well" is_well
check "the group is on n1" hf n1 --wait=60 resource move vip n1
before=$(promotions g)
check "the stop" hf n1 --wait=60 resource stop second
refute "removes the address" eval "on n1 ip address | grep -w 10.77.0.101"
check "the start" hf n1 --wait=60 resource start second
check "a change that restarts it" hf n1 --wait=60 resource param second set vrid 77
check "it leaves the group" hf n1 --wait=60 resource param second delete sync_group
check "and joins it again" hf n1 --wait=60 resource param second set sync_group g
check "the deletion" hf n1 --wait=60 configure delete second
refute "removes the address too" eval "on n1 ip address | grep -w 10.77.0.101"
equal "the group has kept its lock" "${before:-no promotions}" "$(promotions g)"
check "the group is dissolved" hf n1 --wait=60 resource param vip delete sync_group
within 30 "the cluster is well again" is_well
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1

story "the owner's server hangs"
signal_dns n1 STOP
within 6 "n2 has the VIP" has_vip n2
within 20 "status names the check" status_has "the check '.*', which is tracked"
check "so does a refused move" says "cannot serve vip now: the check 'dns example.org" hf n1 resource move vip n1
check "so does explain" eval "hf n1 explain vip@n1 | grep \"the check 'dns example.org\""

story "the check flaps on the owner, and the backup is worse"
within 10 "status does not call the backup ready" eval "hf n1 status --brief | grep 'promoted on n2, not ready on n1'"
flap n2 &
flapper=$!
check "no packet is lost" loses_nothing
wait $flapper

story "the other server recovers, and the owner's dies"
signal_dns n1 CONT
within 30 "the cluster is well" is_well
check "it is moved to n2" hf n1 --wait=60 resource move vip n2
signal_dns n2 KILL
within 4 "n1 has the VIP" has_vip n1

story "the port of the check is mistyped"
start_dns n2
within 30 "the cluster is well" is_well
before=$(promotions)
check "it is changed" hf n1 resource param vip set track_check "dns example.org port 35"
within 10 "status reports it" status_has "its owner n1 has a fault"
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"

story "it is corrected, and the owner's server is the slower one"
signal_dns n1 STOP
check "it is changed" hf n1 resource param vip set track_check "dns example.org"
sleep 0.7
signal_dns n1 CONT
within 10 "the cluster is well" is_well
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"

story "it is edited while it fails everywhere, and then fails only on the owner"
check "it is mistyped again" hf n1 resource param vip set track_check "dns example.org port 35"
within 10 "status reports it" status_has "its owner n1 has a fault"
signal_dns n1 KILL
check "it is changed" hf n1 resource param vip set track_check "dns example.org"
check "status is never healthy" never_healthy 4
within 2 "n2 has the VIP" has_vip n2
start_dns n1

story "a second check fails on all nodes, and is removed again"
before=$(promotions)
for round in 1 2 3; do
    check "one check is left in round $round" hf n1 --wait=60 resource param vip set track_check "dns example.org"
    within 30 "the cluster is well" is_well
    check "the second is added" hf n1 resource param vip set track_check "dns example.org; tcp port 35"
    within 10 "status reports it" status_has "its owner n[12] has a fault"
done
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"

story "the VIP is probed while its check fails on all nodes"
for owner in n2 n1; do
    check "the check is corrected" hf n1 --wait=60 resource param vip set track_check "dns example.org"
    within 30 "the cluster is well" is_well
    check "it is moved to $owner" hf n1 --wait=60 resource move vip $owner
    check "the move is cleared" hf n1 --wait=60 resource clear vip
    check "the check is mistyped" hf n1 resource param vip set track_check "dns example.org port 35"
    within 10 "status reports it" status_has "its owner $owner has a fault"
    sleep 2
    before=$(promotions)
    check "the refresh" hf n1 --wait=60 resource refresh
    sleep 2
    equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
done
check "a ban would draw a warning" eval "hf n1 --dry-run resource ban vip n1 2>&1 | grep 'may take the service down'"

story "the guard restarts on a preferred node whose server is down"
check "the check is corrected" hf n1 --wait=60 resource param vip set track_check "dns example.org"
check "n1 is preferred" hf n1 --wait=60 configure location vip-prefers-n1 vip-clone role=Promoted 500: n1
signal_dns n1 KILL
within 6 "n2 has the VIP" has_vip n2
for signal in TERM KILL; do
    before=$(promotions)
    check "the guard is restarted with SIG$signal" restart_guard n1 $signal
    check "no packet is lost" loses_nothing
    equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
done

story "the guard restarts on the owner, and both servers are down"
signal_dns n2 KILL
within 10 "status reports it" status_has "its owner n[12] has a fault"
for signal in TERM KILL; do
    if has_vip n1; then owner=n1; else owner=n2; fi
    check "the guard is restarted with SIG$signal" restart_guard $owner $signal
    within 4 "the VIP answers" on client ping -c 1 -W 0.2 "$vip"
    check "and goes on" loses_little
done
start_dns n1 && start_dns n2
within 30 "the cluster is well" is_well
check "the preference is deleted" hf n1 --wait=60 configure delete vip-prefers-n1
check "it is moved to n1" hf n1 --wait=60 resource move vip n1

story "a strongly preferred node returns from standby"
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "n1 is preferred" hf n1 --wait=60 configure location vip-prefers-n1 vip-clone role=Promoted inf: n1
check "the standby" hf n1 --wait=60 node standby n1
signal_dns n1 STOP
before=$(promotions)
check "it ends while the server hangs" hf n1 --wait=60 node online n1
equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
check "another standby" hf n1 --wait=60 node standby n1
signal_dns n1 CONT
check "it ends" hf n1 node online n1
within 2 "n1 has the VIP" has_vip n1
check "the preference is deleted" hf n1 --wait=60 configure delete vip-prefers-n1

story "a mistyped check draws a warning"
check "a wrong port" eval "hf n1 --dry-run resource param vip set track_check 'dns example.org port 54' 2>&1 | grep 'check .dns example.org port 54. fails here'"
check "one with a weight is only preferred" eval "hf n1 --dry-run resource param vip set track_check 'weight=-10 dns example.org port 54' 2>&1 |
    grep 'prefers a node where it passes'"
check "so does a wrong interface" eval "hf n1 --dry-run resource param vip set nic eht0 2>&1 | grep 'has no interface eht0'"
equal "a right one draws none" 0 "$(hf n1 --dry-run resource param vip set track_check 'dns example.org port 53' 2>&1 | grep -c warning)"

story "a new VIP has a check that fails on all nodes"
check "it is configured" hf n1 --wait=60 configure vip 10.77.0.109/24 id=wrong track_check="tcp port 54"
within 10 "explain says why it stays" eval "hf n1 explain wrong | grep 'the owner keeps the VIP unless'"
{ lab log n1 && lab log n2; } >"$scratch/log"
check "the log has the failure" grep 'VIP wrong: .* is down' "$scratch/log"
check "and does not call it flapping" exits 1 grep 'VIP wrong: .*flapping' "$scratch/log"
check "it is deleted" hf n1 --wait=60 --force configure delete wrong

story "a VIP is created again and again while one server hangs"
signal_dns n1 STOP
for _ in 1 2 3; do
    before=$(lab log n1 | grep -c 'acquired lock vip/second')
    check "it is created" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_check="dns example.org"
    within 10 "it is on n2" eval 'hf n1 resource locate second | grep -x n2'
    equal "n1 has never had it" "$before" "$(lab log n1 | grep -c 'acquired lock vip/second')"
    check "it is deleted" hf n1 --wait=60 --force configure delete second-clone second
done
signal_dns n1 CONT
within 30 "the cluster is well again" is_well

story "the list is edited while the server of a preferred node hangs"
dns="dns example.org every 1s timeout 1s"
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "n1 is preferred" hf n1 --wait=60 configure location vip-prefers-n1 vip-clone role=Promoted 100: n1
check "the check gets a weight" hf n1 --wait=60 resource param vip set track_check "weight=-150 $dns"
within 30 "n1 has the VIP" has_vip n1
signal_dns n1 STOP
within 15 "n2 has it" has_vip n2
sleep 4
before=$(promotions)
for list in "tcp port 53; weight=-150 $dns" "$dns" "tcp port 53; $dns" "$dns; tcp port 53" "$dns"; do
    check "the list becomes '$list'" hf n1 resource param vip set track_check "$list"
    sleep 6
    equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
done
signal_dns n1 CONT
within 70 "n1 has the VIP again" has_vip n1
check "the preference is deleted" hf n1 --wait=60 configure delete vip-prefers-n1

story "the server of a preferred node keeps crashing"
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "n1 is preferred" hf n1 --wait=60 configure location vip-prefers-n1 vip-clone role=Promoted 100: n1
sleep 60 # until the earlier faults are forgotten
for crash in 1 2 3; do
    within 5 "n1 has the VIP before crash $crash" has_vip n1
    signal_dns n1 KILL
    within 3 "n2 has it" has_vip n2
    sleep 1
    before=$(promotions)
    start_dns n1
done
within 10 "the cluster is well" is_well
sleep 10
equal "the VIP has not returned" "${before:-no promotions}" "$(promotions)"
check "the wait is explained" eval 'hf n1 explain vip@n1 | grep "repeated faults"'
within 60 "it returns after a minute" has_vip n1
check "the preference is deleted" hf n1 --wait=60 configure delete vip-prefers-n1

story "the owner's server closes its port, and the backup's a moment later"
within 30 "the cluster is well" is_well
signal_dns n1 KILL
(for _ in {1..100}; do has_vip n2 >/dev/null && break; sleep 0.05; done && signal_dns n2 KILL) &
check "the VIP is not left without an owner" loses_little
wait $!

for weight in "" "weight=-20"; do
    story "something that all nodes check fails and returns${weight:+, with a weight}"
    check "the check is changed" hf n1 --wait=60 resource param vip set track_check "$weight dns example.org at 10.77.0.250"
    start_dns client
    within 30 "the cluster is well" is_well
    before=$(promotions)
    flap client && flap client
    within 30 "the cluster is well again" is_well
    equal "the VIP has not moved" "${before:-no promotions}" "$(promotions)"
    signal_dns client KILL
done
finish
