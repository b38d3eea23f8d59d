#!/bin/bash
# sick_service.sh - a gated service leaves a node where it hangs or cannot be stopped, and is retried in place if it starts nowhere.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need socat curl haproxy

is_served_by() { [ "$(served)" = "$1" ]; } # NODE
has_passed() { on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'condition-shop" value="up'; }
is_well() { hf n1 status --nagios && status_has 'ready to take over' && has_passed; }
moves() { since_mark 'moved from'; }
are_served_by() { for port in $ports; do [ "$(on client socat -T1 -u "TCP:$vip:$port,connect-timeout=1" -)" = "$1" ] || return; done; }
never_healthy() { on n1 timeout "$1" sh -c 'until holdfast status --nagios; do sleep 0.05; done' | tail -1 | grep -v OK; } # SECONDS
start_over() {
    hf n1 --wait=60 resource cleanup >/dev/null
    check "the VIP is moved to n1" hf n1 --wait=60 resource move vip n1
    within 60 "the cluster is well again" is_well
}
override() { # NODE [LINE...]: replaces the drop-in of shop.service
    printf '%s\n' '[Service]' "${@:2}" | on "$1" install -D -m 644 /dev/stdin /run/systemd/system/shop.service.d/test.conf
    on "$1" systemctl daemon-reload
}
end_daemon() { # NODE
    on "$1" sh -c 'mkdir -p /run/systemd/system/holdfastd.service.d && cd /run/systemd/system/holdfastd.service.d &&
        printf "[Service]\nRestart=no\n" >once.conf && systemctl daemon-reload && pkill -KILL -x holdfastd'
}
slow_generator() { printf '#!/bin/sh\nsleep %s\n' "$2" | on "$1" install -D /dev/stdin /run/systemd/system-generators/slow; } # NODE SECONDS

story "a service with a check"
units_cluster
put_unit shop.service <<'UNIT'
[Service]
Type=exec
ExecStartPre=test ! -e /run/broken
ExecStart=socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page
UNIT
for node in n1 n2; do
    on $node install -D /dev/stdin /usr/local/bin/page <<'SCRIPT'
#!/bin/sh
while read -r line && [ ${#line} -gt 1 ]; do :; done
[ ! -e /run/sick ] || exec printf 'HTTP/1.0 500 Sick\r\n\r\n'
printf 'HTTP/1.0 200 OK\r\n\r\n%s\n' "$(hostname)"
SCRIPT
done
check "a wrong check is refused" says 'unknown check' hf n1 configure service shop with vip check="htp /"
check "it is configured" hf n1 --wait=60 configure service shop with vip check="http / port 80"
within 30 "n1 serves" is_served_by n1
within 30 "the cluster is well" is_well
[ "$failed" = 0 ] || finish

story "checks that cannot tell the nodes apart"
warns_of() { hf n1 --dry-run resource meta shop set check "http / port 80 at $1" 2>&1 | grep 'wherever the service runs'; } # ADDRESS
check "a node's address draws a warning" warns_of 10.77.0.2
refute "the VIP's does not" warns_of "$vip"
refute "nor does the loopback address" warns_of 127.0.0.1
check "the VIP tracks the service" hf n1 --wait=60 resource param vip set track_check "weight=-1 http / port 80"
check "that draws a warning if the service has no check" \
    eval "hf n1 --wait=60 configure service shop with vip check= 2>&1 | grep 'fails on every backup'"
check "it tracks nothing" hf n1 --wait=60 resource param vip delete track_check
check "the service has its check again" hf n1 --wait=60 configure service shop with vip check="http / port 80"

story "its resource is created while the unit runs"
start_over
check "the resource is deleted" hf n1 --wait=60 --force configure delete shop
on n1 systemctl start shop
mark
check "and configured again" hf n1 --wait=60 configure service shop with vip check="http / port 80"
within 30 "the cluster is well" is_well
check "n1 serves" is_served_by n1
check "the restart is no failure" status_lacks 'shop.*failed'

story "it is frozen most of the time, but answers every retry"
start_over
on n1 sh -c 'for round in $(seq 15); do
    systemctl kill --signal=STOP shop; sleep 1.8; systemctl kill --signal=CONT shop; sleep 0.15
done' 2>/dev/null &
within 25 "n2 serves" is_served_by n2
wait $!
start_over

story "a probe has found a resource running, which is later stopped and cleaned up"
check "the resource" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy
check "is probed while it runs" hf n1 --wait=60 resource refresh idle
check "it is stopped" hf n1 --wait=60 resource stop idle
check "the cleanup" hf n1 --wait=60 resource cleanup
refute "it does not count as having failed" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'cleared-idle'"
check "it is deleted" hf n1 --wait=60 configure delete idle

story "a resource has failed, and is stopped before the cleanup"
check "the resource" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy op monitor interval=1s
for node in n1 n2; do on $node sh -c 'rm -f /run/resource-agents/Dummy-idle.state'; done
within 10 "it fails" eval "hf n1 resource failcount idle show | grep ': 1'"
check "it is stopped" hf n1 --wait=60 resource stop idle
check "the cleanup" hf n1 --wait=60 resource cleanup
refute "its next start is no retry" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'cleared-idle'"
check "it is deleted" hf n1 --wait=60 configure delete idle

story "the backup lacks the password file of a check"
on n1 sh -c 'echo secret >/etc/idle-password'
check "a resource with such a check" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy meta check="redis password-file /etc/idle-password"
within 20 "status names the file" status_has 'idle would go unnoticed on n2, because its check needs /etc/idle-password'
on n2 sh -c 'echo secret >/etc/idle-password'
within 20 "until it exists" status_lacks 'would go unnoticed'
check "it is deleted" hf n1 --wait=60 configure delete idle

story "a check that goes on failing gets another reason"
check "a resource that nothing serves" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy meta check="http / port 8099"
within 20 "status gives the first reason" status_has 'the check of idle fails.*refused'
for node in n1 n2; do
    on $node sh -c 'setsid timeout 60 socat TCP-LISTEN:8099,fork,reuseaddr "SYSTEM:echo HTTP/1.0 500 Sick; echo; sleep 0.2" >/dev/null 2>&1 &'
done
within 10 "and then the second" status_has 'the check of idle fails.*500'
check "it is deleted" hf n1 --wait=60 configure delete idle

story "it exits right after each start on both nodes, and status is polled from the beginning"
for node in n1 n2; do override $node ExecStart= 'ExecStart=sh -c "sleep 0.3; exit 1"'; done
on n1 pkill -KILL -x socat
within 5 "the cluster is down" exits 2 hf n1 status --nagios
check "and is not called healthy during the first attempts" never_healthy 8
override n1 && override n2
start_over

story "its unit file is removed, and restored without a reload"
on n1 sh -c 'mv /etc/systemd/system/shop.service /root && systemctl daemon-reload && pkill -KILL -x socat'
within 6 "n2 serves" is_served_by n2
within 15 "status reports the missing unit" status_has 'the unit of .*shop is not installed'
on n1 mv /root/shop.service /etc/systemd/system
within 10 "that report ends" status_lacks 'the unit of .*shop is not installed'
sleep 5
check "and no other replaces it" status_lacks 'cannot load the unit'
start_over

story "it cannot start for a few seconds, and the backup lacks its unit"
on n2 sh -c 'mv /etc/systemd/system/shop.service /root && systemctl daemon-reload'
within 15 "status reports the missing unit" status_has 'the unit of .*shop is not installed'
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat; sleep 3; rm /run/broken'
within 20 "n1 serves again" is_served_by n1
on n2 sh -c 'mv /root/shop.service /etc/systemd/system && systemctl daemon-reload'
start_over

story "the VIP is moved to a node where the unit file has been removed"
on n2 sh -c 'mv /etc/systemd/system/shop.service /root && systemctl daemon-reload'
within 15 "status reports the missing unit" status_has 'the unit of .*shop is not installed'
mark
refute "a move there fails" hf n1 --wait=60 resource move vip n2
equal "and has interrupted nobody" 0 "$(moves)"
on n2 sh -c 'mv /root/shop.service /etc/systemd/system && systemctl daemon-reload'
within 10 "the report ends" status_lacks 'the unit of .*shop is not installed'
check "the move then works" hf n1 --wait=60 resource move vip n2
start_over

story "the file of the node lease is removed, and the service then exits"
start_over
on n1 rm /run/holdfast/node-lease
on n1 systemctl kill --signal=KILL shop
within 10 "the file is back" on n1 test -s /run/holdfast/node-lease
within 10 "clients are served" served
start_over

story "it hangs"
on n1 systemctl kill --signal=STOP shop
within 8 "n2 serves" is_served_by n2

story "right afterwards, it cannot start on the new owner"
within 10 "it passes its check" has_passed
on n2 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 6 "n1 serves" is_served_by n1
on n2 rm /run/broken

story "it works for a while on each node in turn, and then cannot restart there"
start_over
owner=n1 other=n2
for round in 1 2 3 4; do
    sleep 12
    on "$owner" sh -c 'touch /run/broken; pkill -KILL -x socat'
    within 4 "$other serves in round $round" is_served_by "$other"
    on "$owner" rm /run/broken
    read -r owner other <<<"$other $owner"
done

story "the service is moved after its VIP was"
start_over
check "the later move wins" hf n1 --wait=60 resource move shop n2
check "n2 serves" is_served_by n2
check "its constraint is cleared" hf n1 --wait=60 resource clear shop

story "a move without a node, and the new owner becomes sick"
check "the stickiness is infinite" hf n1 --wait=60 configure rsc_defaults resource-stickiness=INFINITY
start_over
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "a move to a node says why it has no effect" says 'on n1 is infinite.*stickiness' hf n1 --wait=60 resource move shop n2
for moved in shop "vip --for 10min"; do
    start_over
    # shellcheck disable=SC2086 # the option is a word of its own
    check "move $moved" hf n1 --wait=60 resource move $moved
    check "n2 serves" is_served_by n2
    on n2 sh -c 'touch /run/broken; pkill -KILL -x socat'
    within 4 "n1 serves again" is_served_by n1
    on n2 rm /run/broken
    check "n2 is repaired" hf n1 --wait=60 resource cleanup
    within 10 "the move applies again" is_served_by n2
    # shellcheck disable=SC2086
    check "a second move replaces it" hf n1 --wait=60 resource move $moved
    check "n1 serves" is_served_by n1
    check "it is cleared" hf n1 --wait=60 resource clear "${moved%% *}"
done
check "the stickiness is removed" hf n1 --wait=60 configure rsc_defaults resource-stickiness=0

story "it hangs, and its unit is slow to stop even after a kill"
start_over
override n1 'ExecStop=sleep 30' 'ExecStopPost=sleep 4'
on n1 systemctl kill --signal=STOP shop
within 8 "n2 serves" is_served_by n2
waited=$(on n1 journalctl -o short-unix -u holdfastd |
    awk '/monitor of shop.*check has failed/ { failed = $1 } /shop could not be stopped yet/ { gave_up = $1 } END { print int((gave_up - failed) * 1000) }')
check "its gate has closed $waited ms after the failure" test "$waited" -gt 0 -a "$waited" -lt 1450
within 40 "the report ends" status_lacks 'could not be stopped yet'
override n1

story "it dies and cannot restart, and its unit is slow to clean up"
start_over
override n1 'ExecStopPost=sleep 1.3'
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 2 "n2 serves" is_served_by n2
within 40 "the report ends" status_lacks 'could not be stopped yet'
on n1 rm /run/broken
override n1

story "a release exits before it listens, and leaves a process that ignores SIGTERM"
printf '%s\n' '#!/bin/sh' 'env --ignore-signal=TERM sleep 300 &' 'sleep 0.1; exit 1' | on n1 install /dev/stdin /usr/local/bin/release
for type in exec notify; do
    start_over
    override n1 Type=$type ExecStart= ExecStart=/usr/local/bin/release
    on n1 pkill -KILL -x socat
    within 3 "n2 serves with Type=$type" is_served_by n2
    override n1
done

story "its check asks the VIP, and a release listens only on the loopback address"
start_over
check "the check is changed" hf n1 --wait=60 resource meta shop set check "http / port 80 at $vip"
within 10 "it passes" is_well
sleep 11
override n1 ExecStart= 'ExecStart=socat TCP-LISTEN:80,fork,reuseaddr,bind=127.0.0.1 EXEC:/usr/local/bin/page'
on n1 systemctl restart shop
within 30 "n2 serves" is_served_by n2
override n1
check "the former check is restored" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "failed starts are not fatal"
check "the property is set" hf n1 --wait=60 configure property start-failure-is-fatal=false
start_over
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 4 "n2 serves when it cannot start" is_served_by n2
on n1 rm /run/broken
start_over
override n1 ExecStart= 'ExecStart=sh -c "sleep 0.3; exit 1"'
on n1 pkill -KILL -x socat
within 4 "and when it exits after each start" is_served_by n2
override n1
check "the property is reset" hf n1 --wait=60 configure property start-failure-is-fatal=true

story "it is killed, and systemd skips the restart"
start_over
override n1 '[Unit]' 'ConditionPathExists=/run/absent'
on n1 pkill -KILL -x socat
within 6 "n2 serves" is_served_by n2
within 5 "status names the condition" status_has 'a condition is not met'

story "systemd skips a restart by hand, and unloads the unit"
override n1
start_over
override n1 '[Unit]' 'ConditionPathExists=/run/absent'
on n1 systemctl restart shop
within 15 "n2 serves" is_served_by n2
within 5 "status names the condition" status_has 'a condition is not met|ConditionPathExists'
override n1

story "each new instance waits for a while without listening, and then exits"
start_over
override n1 ExecStart= 'ExecStart=sh -c "sleep 13; exit 1"'
sleep 11 # an exit so long after the start leads to a restart in place
on n1 pkill -KILL -x socat
sleep 2.8
check "the cluster is down while it waits" exits 2 hf n1 status --nagios
within 17 "n2 serves" is_served_by n2
override n1

story "each new instance exits a moment after its start"
start_over
override n1 ExecStart= 'ExecStart=sh -c "sleep 0.08; exit 1"'
sleep 11
on n1 pkill -KILL -x socat
within 3 "n2 serves" is_served_by n2

story "it does that on both nodes"
override n2 ExecStart= 'ExecStart=sh -c "sleep 0.08; exit 1"'
on n2 pkill -KILL -x socat
within 10 "the cluster is down" exits 2 hf n1 status --nagios
check "and is never called healthy during the retries" never_healthy 20
override n1 && override n2

story "each new instance fails its check after a few seconds, on both nodes"
start_over
for node in n1 n2; do
    override $node 'ExecStartPre=rm -f /run/sick' ExecStart= \
        'ExecStart=sh -c "(sleep 2; touch /run/sick) & exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page"'
done
mark
on n1 pkill -KILL -x socat
sleep 50
check "the VIP and the service have made only a few moves ($(moves))" test "$(moves)" -le 8
for node in n1 n2; do override $node 'ExecStartPre=rm -f /run/sick'; done
within 30 "a good version is served" eval "sleep 3; served"
for node in n1 n2; do override $node && on $node rm -f /run/sick; done

story "a second service fails its check everywhere, and the first then dies on the owner"
start_over
put_unit worker.service <<<$'[Service]\nExecStart=socat TCP-LISTEN:81,fork,reuseaddr EXEC:hostname'
on client sh -c 'setsid timeout 120 socat TCP-LISTEN:8081,fork,reuseaddr EXEC:true >/dev/null 2>&1 &'
check "it is configured" hf n1 --wait=60 configure service worker with vip check="tcp at 10.77.0.250 port 8081" start-timeout=5s
within 30 "the cluster is well" is_well
on client pkill -f TCP-LISTEN:8081
within 20 "the services move to n2" is_served_by n2
for _ in 1 2; do
    sleep 12
    await 10 served
    from=$(served) to=n1
    [ "$from" != n1 ] || to=n2
    on "$from" sh -c 'touch /run/broken; systemctl kill shop'
    within 6 "$to serves" is_served_by $to
    within 5 "the timeline names that service" eval "hf n1 history story | grep '$vip moved from' | tail -1 | grep 'shop failed on $from'"
    on "$from" rm /run/broken
    hf n1 resource cleanup shop >/dev/null
done
check "it is deleted" hf n1 --wait=60 configure delete worker

story "a tracked item fails on the owner, and the service is banned from the other node"
start_over
check "it is tracked" hf n1 --wait=60 resource param vip set track_script "! file=/run/ill"
check "the ban" hf n1 --wait=60 resource ban shop n2
before=$(invocation n1 shop)
on n1 sh -c 'echo 1 >/run/ill'
within 10 "status reports it" status_has 'n1 has a fault'
sleep 2
check "n1 still serves" is_served_by n1
equal "the service was not restarted" "$before" "$(invocation n1 shop)"
on n1 sh -c 'echo 0 >/run/ill'
check "the ban is lifted" hf n1 resource clear shop

story "a tracked item fails on the owner, and the other node has an old failure"
start_over
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
sleep 11
on n2 sh -c 'echo 1 >/run/ill'
within 8 "n1 serves" is_served_by n1
on n2 rm /run/ill

story "a tracked item is down on the backup, and the owner fails its check for good"
start_over
on n2 sh -c 'echo 1 >/run/ill'
within 10 "status reports it" status_has 'backup node n2 has a fault'
sleep 11 # the previous outage ends
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
within 10 "n1 gets another attempt" has_vip n1
within 12 "which ends early" is_served_by n2
on n1 rm /run/sick && on n2 rm /run/ill
check "nothing is tracked" hf n1 resource param vip delete track_script

for tie in sync_group 'vip-clone:Promoted second-clone:Promoted' 'second-clone:Promoted vip-clone:Promoted'; do
    story "a tracked item of a tied VIP ($tie) fails on the owner, and the other node has an old failure"
    check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script="! file=/run/ill"
    if [ "$tie" = sync_group ]; then
        check "is in a group" hf n1 --wait=60 resource param second set sync_group both
        check "with the first" hf n1 --wait=60 resource param vip set sync_group both
    else
        check "is colocated" hf n1 --wait=60 configure load update - <<<"colocation together inf: $tie"
        check "and on n1" hf n1 --wait=60 resource move second n1
    fi
    start_over
    on n1 touch /run/sick
    within 8 "n2 serves" is_served_by n2
    on n1 rm /run/sick
    sleep 11
    on n2 sh -c 'echo 1 >/run/ill'
    within 8 "n1 serves" is_served_by n1
    on n2 rm /run/ill
    check "the VIP is deleted" hf n1 --wait=60 configure delete --force second-clone second
    [ "$tie" != sync_group ] || check "and the group" hf n1 --wait=60 resource param vip delete sync_group
done

story "it fails its check while a tied VIP has a fault on the backup, and that fault ends"
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script="! file=/run/ill"
check "is colocated" hf n1 --wait=60 configure colocation together inf: second-clone:Promoted vip-clone:Promoted
start_over
on n2 sh -c 'echo 1 >/run/ill'
within 10 "status reports it" status_has 'backup node n2 has a fault'
before=$(invocation n1 shop)
on n1 touch /run/sick
within 15 "the service is restarted in place" eval "invocation n1 shop | grep . | grep -vx '$before'"
check "status does not call n2 ready" eval "hf n1 status --brief | grep 'vip-clone *promoted on n1, not ready on n2'"
on n2 rm /run/ill
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
check "the VIP is deleted" hf n1 --wait=60 configure delete --force second-clone second

story "it hangs while a VIP of its sync group has a fault on the backup"
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script="! file=/run/ill"
for id in vip second; do check "$id joins the group" hf n1 --wait=60 resource param $id set sync_group both; done
start_over
on n2 sh -c 'echo 1 >/run/ill'
within 10 "status does not call n2 ready" eval "hf n1 status --brief | grep 'vip-clone *promoted on n1, not ready on n2'"
before=$(invocation n1 shop)
mark
on n1 systemctl kill --signal=STOP shop
within 6 "the service is restarted in place" eval "invocation n1 shop | grep . | grep -vx '$before'"
within 2 "n1 serves" is_served_by n1
equal "nothing has moved" 0 "$(moves)"
on n2 rm /run/ill
check "the VIP is deleted" hf n1 --wait=60 configure delete --force second-clone second
check "and the group" hf n1 --wait=60 resource param vip delete sync_group

story "a VIP from the other node joins its sync group"
check "the group" hf n1 --wait=60 resource param vip set sync_group joined
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
for node in n2 n1 n2 n1 n2 n1 n2; do check "is moved to $node" hf n1 --wait=60 resource move second $node; done
for id in vip second; do check "the move of $id is cleared" hf n1 --wait=60 resource clear $id; done
before=$(invocation n1 shop)
check "it joins" hf n1 --wait=60 resource param second set sync_group joined
within 10 "it is on n1" located n1 second n1
equal "the service was not restarted" "${before:-none}" "$(invocation n1 shop)"
check "the VIP is deleted" hf n1 --wait=60 configure delete --force second-clone second
check "and the group" hf n1 --wait=60 resource param vip delete sync_group

story "the runner ends for good, together with the watcher of a VIP without services"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script="! file=/run/ill"
check "is on n1" hf n1 --wait=60 resource move second n1
on n1 sh -c 'mkdir -p /run/systemd/system/holdfast-runner.service.d && cd /run/systemd/system/holdfast-runner.service.d &&
    printf "[Service]\nExecStart=\nExecStart=false\n" >broken.conf && systemctl daemon-reload && systemctl kill -s KILL holdfast-runner'
within 10 "it moves to n2" eval "on n2 ip -br address show dev eth0 | grep -F ' 10.77.0.101/'"
check "the cause is known" eval "hf n2 explain second-clone@n1 | grep 'tracked items may not be checked'"
within 10 "status does not call n1 ready" eval "hf n2 status --brief | grep 'second-clone *promoted on n2, not ready on n1'"
check "the VIP with a service stays" is_served_by n1
on n1 sh -c 'rm /run/systemd/system/holdfast-runner.service.d/broken.conf && systemctl daemon-reload'
within 30 "the cluster is well again" is_well
check "the VIP is deleted" hf n1 --wait=60 configure delete second-clone second

story "a start fails with a message, and a later one without"
start_over
override n1 ExecStart= 'ExecStart=sh -c "echo wrong password; sleep 0.2; exit 1"'
on n1 pkill -KILL -x socat
within 20 "status quotes the message" status_has 'last messages: wrong password'
override n1
start_over
override n1 ExecStart= 'ExecStart=sh -c "exit 3"'
on n1 pkill -KILL -x socat
within 20 "status reports the new failure" status_has 'exited with status 3'
refute "without the old message" status_has 'wrong password'
override n1

story "a clone fails its check on all nodes, but passes for a moment after each restart"
start_over
put_unit edge.service <<'UNIT'
[Service]
ExecStartPre=touch /run/edge-started
ExecStart=socat TCP-LISTEN:81,fork,reuseaddr EXEC:/usr/local/bin/edge
UNIT
for node in n1 n2; do
    on $node install -D /dev/stdin /usr/local/bin/edge <<'SCRIPT'
#!/bin/sh
while read -r line && [ ${#line} -gt 1 ]; do :; done
[ ! -e /mnt/no-servers ] || [ -n "$(find /run/edge-started -newermt '1 second ago')" ] || exec printf 'HTTP/1.0 503 No\r\n\r\n'
printf 'HTTP/1.0 200 OK\r\n\r\n'
SCRIPT
done
check "a second VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "follows it" hf n1 --wait=60 configure load update - <<'CRM'
primitive edge systemd:edge op monitor interval=5s meta check="http / port 81"
clone edges edge
colocation edged inf: second-clone:Promoted edges
CRM
sleep 11
mark
on n1 touch /mnt/no-servers
sleep 8
before=$(invocation n1 edge && invocation n2 edge)
sleep 12
equal "it is not restarted again" "$before" "$(invocation n1 edge && invocation n2 edge)"
check "the VIP has moved at most once" test "$(moves)" -le 1
on n1 rm /mnt/no-servers
check "they are deleted" hf n1 --wait=60 configure delete --force edged edges edge second-clone second

story "it works for a while after each start"
start_over
for failure in 1 2 3; do
    sleep 12
    check "n1 serves before failure $failure" is_served_by n1
    on n1 pkill -KILL -x socat
done
within 6 "n2 serves" is_served_by n2

story "it hangs, and its check is edited before anyone has noticed"
start_over
on n1 systemctl kill --signal=STOP shop
check "the edit" hf n1 resource meta shop set check "http / port 80 timeout 2s"
within 12 "n2 serves" is_served_by n2
check "the edit is undone" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "it hangs, and is probed before anyone has noticed"
start_over
on n1 systemctl kill --signal=STOP shop
sleep 1.8
check "the refresh" hf n1 resource refresh shop
within 2 "n2 has the VIP" has_vip n2

story "its check is edited, and its next instance is sick"
start_over
check "the edit" hf n1 --wait=60 resource meta shop set check "http /other port 80"
within 10 "the new check passes" is_well
sleep 2
on n1 sh -c 'touch /run/sick; pkill -KILL -x socat'
within 3 "explain names the check" eval "hf n2 explain vip | grep 'on n1, the check of shop'"
within 10 "n2 serves long before the start timeout" is_served_by n2
on n1 rm /run/sick
check "the edit is undone" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "the owner's daemon is restarted while the backup is sick"
start_over
on n2 touch /run/sick
on n1 systemctl restart holdfastd
within 14 "n1 serves long before the start timeout" is_served_by n1
on n2 rm /run/sick

story "it hangs, and the node that it has left earlier is still sick"
start_over
on n1 touch /run/sick
within 6 "n2 serves" is_served_by n2
sleep 12
on n2 systemctl kill --signal=STOP shop
within 16 "n2 serves again long before the start timeout" is_served_by n2
on n1 rm /run/sick

story "the VIP is moved while the coordinator hangs"
start_over
coordinator=$(hf n1 --json status | jq -r .dc)
other=$([ "$coordinator" = n1 ] && echo n2 || echo n1)
on "$coordinator" pkill -STOP -x holdfastd
(sleep 4 && on "$coordinator" pkill -CONT -x holdfastd) &
refute "the command fails" hf "$other" resource move vip n2
wait $!
refute "and leaves no constraint" eval "hf n1 configure show | grep cli-prefer"

story "its check asks the VIP, which gets another address"
start_over
check "the check" hf n1 --wait=60 resource meta shop set check "http / at $vip:80"
check "a whole new file draws a warning" eval "hf n1 configure show | sed 's|ip=$vip|ip=10.77.0.110|; s|ip=\"$vip|ip=\"10.77.0.110|' |
    hf n1 --dry-run configure load replace - 2>&1 | grep 'shop will fail its check'"
mark
check "the address is changed" hf n1 --wait=60 resource param vip set ip 10.77.0.110/24
equal "the check follows" "http / at 10.77.0.110:80" "$(hf n1 resource meta shop show check)"
sleep 6
check "the cluster is well" is_well
equal "nothing has moved" 0 "$(moves)"
check "the address is changed back" hf n1 --wait=60 resource param vip set ip "$vip/24"
check "so is the check" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "an outdated check is restored"
start_over
for node in n2 n1; do
    check "it moves to $node" hf n1 --wait=60 resource move vip $node
    within 30 "and passes there" is_well
done
override n1 ExecStart= 'ExecStart=socat TCP-LISTEN:81,fork,reuseaddr EXEC:/usr/local/bin/page'
check "the check follows a new release" hf n1 resource meta shop set check "http / port 81"
check "which is installed" hf n1 --wait=60 resource restart shop
within 30 "the cluster is well" is_well
sleep 2
check "the old check returns" hf n1 resource meta shop set check "http / port 80"
within 10 "status suspects the check" status_has 'has not passed yet'
check "the cluster is only degraded" exits 1 hf n1 status --nagios
override n1
check "the old release returns" hf n1 --wait=60 resource restart shop

story "its check is mistyped, and it hangs after a move"
start_over
check "the slip" hf n1 resource meta shop set check "http / port 8"
check "the move" hf n1 --wait=60 resource move vip n2
sleep 22
check "the service stays after its start timeout" is_served_by n2
check "the cluster is only degraded" exits 1 hf n1 status --nagios
check "status suspects the check" status_has "has not passed yet.*'at ADDRESS'"
on n2 systemctl kill --signal=STOP shop
within 8 "n1 serves" is_served_by n1
check "the slip is corrected" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "its check is mistyped, and a cleanup and an upgrade follow"
start_over
check "the slip" hf n1 resource meta shop set check "http / port 8"
check "the cleanup" hf n1 resource cleanup shop
mark
sleep 24
equal "the VIP has not moved" 0 "$(moves)"
check "the daemons restart" on n1 /usr/libexec/holdfast/restart
sleep 24
equal "it has still not moved" 0 "$(moves)"
check "the slip is corrected" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "it has a migration threshold, and fails its check again after the restart"
start_over
check "the threshold" hf n1 --wait=60 resource meta shop set migration-threshold 3
before=$(invocation n1 shop)
on n1 touch /run/sick
within 5 "it is restarted in place" eval "invocation n1 shop | grep . | grep -vx $before"
sleep 12
check "it is probed" hf n1 resource refresh shop
within 13 "n2 serves" is_served_by n2
on n1 rm /run/sick
check "the threshold is removed" hf n1 --wait=60 resource meta shop delete migration-threshold

story "its VIP joins a sync group, whose lock has lower tokens"
start_over
for node in n2 n1 n2 n1; do check "a move to $node" hf n1 --wait=60 resource move vip $node; done
check "the change" hf n1 --wait=20 resource param vip set sync_group web
within 10 "clients are served" served
before=$(invocation n1 shop)$(invocation n2 shop)
sleep 4
equal "the service is not restarted again" "$before" "$(invocation n1 shop)$(invocation n2 shop)"
within 10 "the cluster is well" is_well
check "the change is undone" hf n1 --wait=20 resource param vip delete sync_group

story "it hangs, and is restarted by a command before its check has failed"
start_over
override n1 'ExecStop=sleep 1000'
on n1 systemctl kill --signal=STOP shop
sleep 1.5
hf n1 resource restart shop >"$scratch/restart" 2>&1 &
within 8 "n2 serves" is_served_by n2
wait $!
equal "the command succeeds" 0 "$?"
equal "it leaves no attribute" 0 "$(hf n1 configure show | grep -c restarting)"
within 45 "the old instance ends" status_lacks 'could not be stopped yet'
override n1

story "it hangs, and is moved to a node where it cannot start"
start_over
override n1 'ExecStop=sleep 4'
override n2 ExecStart= 'ExecStart=sleep 0.3'
on n1 systemctl kill --signal=STOP shop
sleep 1.5
hf n1 resource move vip n2 >/dev/null 2>&1 &
within 8 "n2 has the VIP" has_vip n2
within 25 "n1 serves again" is_served_by n1
wait $!
override n1 && override n2

story "it hangs after a restart of holdfastd"
start_over
check "the daemons restart" on n1 /usr/libexec/holdfast/restart
within 60 "the cluster is well again" is_well
on n1 systemctl kill --signal=STOP shop
within 8 "n2 serves" is_served_by n2

story "it hangs just before the daemons restart"
start_over
on n1 sh -c 'systemctl kill --signal=STOP shop; /usr/libexec/holdfast/restart'
within 10 "n2 serves" is_served_by n2

for program in holdfast-checkd holdfast-probe; do
    story "it hangs together with its check's $program"
    start_over
    check "that program is stopped" on n1 pkill -STOP -x $program
    on n1 systemctl kill --signal=STOP shop
    within 10 "n2 serves" is_served_by n2
done

story "it hangs while another check is begun and ended again and again"
start_over
check "a second resource" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy meta check="tcp port 7433"
check "on the same node" hf n1 --wait=60 resource move idle n1
on n1 sh -c 'for round in $(seq 10); do holdfast resource stop idle; sleep 0.7; holdfast resource start idle; sleep 0.7; done' >/dev/null &
on n1 systemctl kill --signal=STOP shop
within 7 "n2 serves" is_served_by n2
wait $!
check "it is deleted" hf n1 --wait=60 configure delete idle cli-prefer-idle

story "it hangs together with holdfastd"
start_over
on n1 sh -c 'systemctl kill --kill-whom=main --signal=STOP holdfastd; systemctl kill --signal=STOP shop'
within 15 "n2 reports the daemon" eval "hf n2 status | grep 'holdfastd is not running on n1'"
on n1 systemctl kill --kill-whom=main --signal=KILL holdfastd
within 10 "the new daemon does not vouch for the service" eval "hf n2 status | grep 'shop has not answered since'"
within 15 "n2 serves" is_served_by n2

story "it prints a long error and exits, and another unit is missing on one node"
start_over
override n1 ExecStart= 'ExecStart=sh -c "seq -f line%%g 9; sleep 0.3; exit 1"'
on n1 pkill -KILL -x socat
within 10 "the last lines are logged" eval "logs_of n1 | grep 'last messages: line7 | line8 | line9'"
override n1
printf '[Service]\nExecStart=sleep 600\n' | put n1 /etc/systemd/system/lone.service
check "the command warns" eval "hf n1 configure service lone with vip 2>&1 | grep 'on node n2, the unit lone.service is not installed'"
check "it is deleted" hf n1 --wait=60 --force configure delete lone

story "it hangs while the nodes are cut apart, and its VIP has a second service"
start_over
check "that service" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy
check "follows the VIP" hf n1 --wait=60 configure colocation idle-vip inf: idle vip-clone:Promoted
lab cut n1 n2
within 30 "n1 has lost n2" status_has 'node n2'
on n1 systemctl kill --signal=STOP shop
within 8 "n1 restarts it" is_served_by n1
lab heal
within 60 "both nodes are members" online n1 n1 n2
check "it is deleted" hf n1 --wait=60 configure delete idle-vip idle

story "it hangs during a maintenance, and is probed afterwards"
start_over
within 10 "it passes its check" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'shop.*value=\"up '"
check "the maintenance begins" hf n1 --wait=60 resource maintenance shop on
on n1 systemctl kill --signal=STOP shop
within 10 "status names the maintenance" status_has 'the check of shop fails.*because it is in maintenance'
check "it ends" hf n1 resource maintenance shop off
check "status is not healthy during the probe" never_healthy 1.5
check "the service is probed" hf n1 resource refresh
check "nor during that one" never_healthy 1.5
within 10 "n2 serves" is_served_by n2

story "it hangs during a maintenance, and holdfastd is restarted"
start_over
sleep 20 # the start timeout
check "the maintenance begins" hf n1 --wait=60 maintenance on
on n1 sh -c 'systemctl kill --signal=STOP shop; sleep 2; systemctl restart holdfastd'
within 30 "status reports it" status_has 'the check of shop fails'
check "the maintenance ends" hf n1 maintenance off
within 8 "n2 serves" is_served_by n2

story "the backup's holdfastd is killed, and its guard is not"
for round in 1 2 3; do
    start_over
    on n2 systemctl kill --signal=KILL holdfastd
    on n1 timeout 7 sh -c 'while :; do holdfast status --brief; done' >"$scratch/said"
    check "status has answered in round $round" grep -q 'nodes online' "$scratch/said"
    refute "it does not blame the guard" grep 'holdfast-guard is not running' "$scratch/said"
done

story "it dies while the guard hangs, so its restart in place never gets the lock"
start_over
on n1 sh -c 'systemctl kill --signal=STOP holdfast-guard; pkill -KILL -x socat'
within 15 "n2 serves" is_served_by n2
within 30 "n1 has its guard again" status_has 'ready to take over'
within 5 "status does not wait for that instance" status_lacks 'has yet to pass'

story "it hangs together with the guard, and so does its stop"
start_over
override n1 'ExecStop=sleep 30'
on n1 systemctl kill --signal=STOP holdfast-guard shop
within 15 "n2 serves" is_served_by n2
within 40 "the old instance ends" status_lacks 'could not be stopped yet'
override n1

story "it hangs while it is not managed"
start_over
check "it is unmanaged" hf n1 --wait=60 resource unmanage shop
on n1 systemctl kill --signal=STOP shop
within 10 "status names the cause" status_has 'the check of shop fails.*because it is not managed'
on n1 systemctl kill --signal=CONT shop
within 10 "the report ends" status_lacks 'the check of shop'
check "it is managed again" hf n1 --wait=60 resource manage shop
check "n1 still serves" is_served_by n1

story "it is stopped by hand during a maintenance"
check "the maintenance begins" hf n1 --wait=60 resource maintenance shop on
on n1 systemctl stop shop
within 10 "status names the maintenance" status_has 'shop is not running.*because it is in maintenance'
on n1 systemctl start shop
within 10 "the report ends" status_lacks 'shop is not running'
check "the maintenance ends" hf n1 --wait=60 resource maintenance shop off

story "a restart by hand hangs"
start_over
mark
on n1 systemctl restart shop
sleep 8
equal "an ordinary restart moves nothing" 0 "$(moves)"
override n1 'ExecStartPre=sleep 1000'
on n1 systemctl restart --no-block shop
within 12 "n2 serves" is_served_by n2
override n1

for delay in 1.1 2.2; do
    story "it hangs, is restarted by hand $delay s later, and its stop hangs too"
    start_over
    override n1 'ExecStop=sleep 60'
    on n1 sh -c "systemctl kill --signal=STOP shop; sleep $delay; systemctl restart --no-block shop"
    within 4 "n2 serves" is_served_by n2
    override n1
done

story "a preferred node that is still sick has forgotten the failure"
start_over
check "n1 is preferred" hf n1 configure location liked vip-clone role=Promoted 100: n1
on n1 touch /run/sick
within 15 "n2 serves" is_served_by n2
within 10 "it passes its check" has_passed
check "the failure is cleared" hf n1 resource cleanup
within 10 "n1 tries it" on n1 systemctl is-active shop
within 12 "n2 serves again, long before the start timeout" is_served_by n2
on n1 rm /run/sick
check "the preference is deleted" hf n1 configure delete liked

story "it dies, and systemd does not answer"
start_over
kill -STOP "$(lab pid n1)"
on n1 pkill -KILL -x socat
within 12 "n2 serves" is_served_by n2
within 10 "status reports the old instance" status_has 'could not be stopped yet'
kill -CONT "$(lab pid n1)"
within 40 "the report ends" status_lacks 'could not be stopped yet'
check "n2 still serves" is_served_by n2

story "a working service does not finish a planned stop"
hanging_stop='ExecStopPost=sh -c "while [ -e /run/hold ]; do sleep 0.2; done"'
start_over
check "its stop has little time" hf n1 --wait=60 configure set shop.stop.timeout 4s
override n1 "$hanging_stop" && on n1 touch /run/hold
check "n1 goes to standby" hf n1 node standby n1
within 8 "n2 serves" is_served_by n2
within 10 "status reports the old instance" status_has 'could not be stopped yet'
check "so does the timeline" eval "hf n1 history story | grep 'shop has yet to stop on n1'"

story "a cleanup follows, and the new instance dies"
check "n1 returns" hf n1 --wait=60 node online n1
check "the failure is cleared" hf n1 resource cleanup shop
sleep 11
on n2 pkill -KILL -x socat
sleep 1
within 3 "n2 serves again" is_served_by n2
on n2 sh -c 'touch /run/broken; pkill -KILL -x socat'
sleep 8
check "explain names the old instance" eval "hf n1 explain shop | grep 'n1: .*old instance has yet to stop'"
on n1 rm /run/hold
within 4 "n1 serves as soon as its old instance has ended" is_served_by n1
on n2 rm /run/broken
within 40 "the report ends" status_lacks 'could not be stopped yet'

story "it does not finish the stop of a restart"
start_over
override n1 "$hanging_stop" && on n1 touch /run/hold
check "the restart succeeds" eval "hf n1 resource restart shop 2>$scratch/warning"
check "the command names the move" grep 'shop has moved from n1 to n2' "$scratch/warning"
within 5 "n2 serves" is_served_by n2
on n1 rm /run/hold
within 40 "the old instance has ended" status_lacks 'could not be stopped yet'

story "it does not finish a stop that was requested"
start_over
on n1 touch /run/hold
check "the command fails" exits 1 hf n1 --wait=30 resource stop shop
check "it is started again" hf n1 resource start shop
within 5 "n2 serves" is_served_by n2
on n1 rm /run/hold && override n1
within 40 "the report ends" status_lacks 'could not be stopped yet'
check "the timeout is restored" hf n1 --wait=60 configure set shop.stop.timeout 20s

story "the other node has an old failure, and the owner needs more than max-hold"
start_over
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
check "a resource that stops slowly" hf n1 --wait=60 configure primitive slow ocf:heartbeat:Dummy op stop timeout=60s
check "on the owner" hf n1 --wait=60 resource move slow n2
within 20 "status adds a lease to the detection" eval "hf n1 status all | grep '9\.6 s (lease).*shop'"
check "it is deleted" hf n1 --wait=60 configure delete slow cli-prefer-slow

story "the owner loses power, and the survivor has an old failure"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 980ms"
within 10 "it has passed" has_passed
sleep 1
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
within 10 "status expects a late takeover" eval "hf n1 status all | grep '6\.. s (lease).*vip'"
within 10 "and relies on the gate" eval "hf n1 status all | grep 'detection by corosync.*shop'"
lab off n2
within 20 "n1 serves" is_served_by n1
within 10 "the wait for the lock is not taken for a slow start" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q |
    grep -E 'id=.status-1-.*proven-shop. value=.[0-9a-f]+ [01]\"'"
check "it has kept quorum since it was alone" exits 1 eval "logs_of n1 | tac | sed '/n2 left/q' | grep 'offering the lock'"
check "n2 boots" lab on n2
within 90 "both nodes are members" online n1 n1 n2

story "it fails its check while the other node waits for its lease"
within 10 "n2 has none" status_has 'does not have its node lease'
sleep 12
on n1 touch /run/sick
within 60 "n2 gets its lease" eval "on n2 holdfast-guard --status --json | jq -e '.locks[] | select(.lock == \"node/2\" and .state == \"owning\")'"
within 5 "n2 serves" is_served_by n2
on n1 rm /run/sick

story "the owner loses power right after a cleanup"
start_over
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
within 30 "the cluster is called degraded" eval "hf n1 history story | grep -E 'HEALTHY|DEGRADED|DOWN' | tail -1 | grep DEGRADED"
mark
check "the cleanup" hf n1 resource cleanup
lab off n2
within 20 "n1 is alone" online n1 n1
equal "no recovery was announced" 0 "$(since_mark 'has recovered')"
check "n2 boots" lab on n2
within 90 "both nodes are members" online n1 n1 n2

story "it dies just after the backup's corosync has begun to hang"
start_over
mark
on n2 systemctl kill --signal=STOP corosync
on n1 systemctl kill --signal=KILL shop
sleep 1.5
check "status is not healthy" never_healthy 3
within 40 "it is served again" served
equal "the crash is not taken for a restart by hand" 0 "$(since_mark 'restarted outside')"
check "n1 has restarted it" is_served_by n1
on n2 systemctl kill --signal=CONT corosync
within 90 "both nodes are members" online n1 n1 n2

story "it dies while the journals hang"
start_over
for node in n1 n2; do on $node sh -c 'pkill -STOP -x systemd-journal; for _ in 1 2 3 4 5; do timeout 0.2 logger -f /etc/services; done'; done
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 6 "n2 serves" is_served_by n2
for node in n1 n2; do on $node pkill -CONT -x systemd-journal; done
on n1 rm /run/broken
start_over
check "the log says that lines are missing" eval "on n1 journalctl -t holdfastd | grep 'lines were dropped'"

story "it dies while the runner hangs"
start_over
on n1 sh -c 'pkill -STOP -x holdfast-runner; pkill -KILL -x socat'
within 10 "n2 serves" is_served_by n2
on n1 pkill -CONT -x holdfast-runner
within 40 "the report ends" status_lacks 'could not be stopped yet'

story "likewise, and the runner is replaced"
start_over
sleep 60 # an earlier failure makes the node report an exit at once
mark
on n1 sh -c 'pkill -STOP -x holdfast-runner; pkill -KILL -x socat'
sleep 1.2
refute "status is not healthy" hf n2 status --nagios
within 10 "n2 serves" is_served_by n2
check "the timeline has the failure" since_mark 'shop failed on n1 .its unit has ended'
on n1 pkill -KILL -x holdfast-runner
within 5 "the report ends" status_lacks 'could not be stopped yet'
sleep 2
check "the failure remains" status_has 'shop .* on n1'
refute "the timeline has none of the VIP" eval "hf n1 history story | grep 'vip failed on'"

story "it hangs while its stop is lost with the runner"
start_over
on n1 pkill -STOP -x holdfast-runner
check "a stop is ordered" hf n1 resource stop shop
sleep 1
on n1 systemctl kill --signal=STOP shop
check "and taken back" hf n1 resource start shop
on n1 pkill -KILL -x holdfast-runner
within 12 "a node serves" served

story "it hangs together with the runner"
start_over
since=$(date +%s)
on n1 sh -c 'pkill -STOP -x holdfast-runner; systemctl kill --signal=STOP shop'
within 15 "n2 serves" is_served_by n2
sleep 6
on n1 pkill -CONT -x holdfast-runner
within 40 "the report ends" status_lacks 'could not be stopped yet'
refute "it is not called a stray" eval "on n1 journalctl -u holdfastd --since @$since | grep -E 'outside the cluster|not by the cluster'"

story "it dies while the node waits for the hung runner's history"
start_over
on n1 pkill -STOP -x holdfast-runner
check "a probe is ordered" hf n1 configure primitive spare ocf:heartbeat:Dummy meta target-role=Stopped
sleep 6
on n1 pkill -KILL -x socat
within 15 "n2 serves" is_served_by n2
on n1 pkill -CONT -x holdfast-runner
within 40 "the report ends" status_lacks 'could not be stopped yet'
check "the probed resource is deleted" hf n1 --wait=30 configure delete spare

story "it fails its check everywhere, and the first node recovers"
start_over
for node in n1 n2; do on $node touch /run/sick; done
within 30 "status gives the current reason" status_has 'n2: the check of shop fails.*500'
on n1 rm /run/sick
within 90 "n1 serves" is_served_by n1
on n2 rm /run/sick

story "likewise, but its check is edited meanwhile"
start_over
for node in n1 n2; do on $node touch /run/sick; done
within 10 "n2 has the VIP" has_vip n2
check "the edit" hf n1 resource meta shop set check "http / port 80 timeout 1100ms"
on n1 rm /run/sick
within 80 "n1 serves" is_served_by n1
on n2 rm /run/sick

story "a recovery does not return it to a preferred node where it has failed"
start_over
check "n1 is preferred" hf n1 configure location liked vip-clone role=Promoted 100: n1
on n1 touch /run/sick
within 15 "n2 serves" is_served_by n2
within 10 "it passes its check" has_passed
on n2 systemctl kill --signal=STOP shop
within 60 "n2 serves again" is_served_by n2
mark
sleep 40
equal "nothing has moved since" 0 "$(moves)"
on n1 rm /run/sick
check "the preference is deleted" hf n1 configure delete liked

story "it fails its check everywhere, and a cleanup comes with the owner's repair"
start_over
for node in n1 n2; do on $node touch /run/sick; done
within 10 "it is tried on n2" has_vip n2
within 30 "it returns to n1" has_vip n1
sleep 22 # the start timeout
mark
on n1 sh -c 'holdfast resource cleanup shop; sleep 1; rm /run/sick' # in this order, the verdict is sure to lag
within 3 "n1 serves" is_served_by n1
sleep 5
equal "nothing has moved" 0 "$(moves)"
on n2 rm /run/sick

story "it fails its check everywhere, is repaired, and a bad version is then restarted by hand"
start_over
for node in n1 n2; do on $node touch /run/sick; done
within 10 "it is tried on n2" has_vip n2
within 30 "it returns to n1" has_vip n1
sleep 22 # the start timeout
for node in n1 n2; do on $node rm /run/sick; done
within 3 "n1 serves" is_served_by n1
sleep 11
on n1 sh -c 'touch /run/sick && systemctl restart shop'
within 10 "n2 serves" is_served_by n2
on n1 rm /run/sick

story "it dies, and the new instance never listens"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 930ms"
check "a start is timed" hf n1 --wait=60 resource restart shop
sleep 11
override n1 ExecStart= 'ExecStart=sleep 1000'
on n1 pkill -KILL -x socat
within 12 "n2 serves before the start timeout" is_served_by n2
override n1

story "it never listens after a start, and no other node is eligible"
start_over
check "n2 goes to standby" hf n1 --wait=60 node standby n2
override n1 ExecStart= 'ExecStart=sleep 1000'
on n1 pkill -KILL -x socat
within 20 "it is stuck" on n1 pgrep -fx 'sleep 1000'
override n1
within 120 "it is restarted" is_served_by n1
check "n2 returns" hf n1 --wait=60 node online n2

story "it fails its check on the node that has quorum in a partition"
start_over
lab cut n1 n2
within 30 "n1 has lost n2" status_has 'node n2'
check "n1 still serves" is_served_by n1
on n1 touch /run/sick
within 90 "n2 serves" is_served_by n2
on n1 rm /run/sick
lab heal
within 60 "both nodes are members" online n1 n1 n2

story "it cannot start on the node that has quorum in a partition, where a second VIP's tracked item is down too"
start_over
check "the second VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script='interval=1 test ! -e /run/broken'
check "is moved to n1" hf n1 --wait=60 resource move second n1
lab cut n1 n2
within 30 "n1 has lost n2" status_has 'node n2'
check "n1 still serves" is_served_by n1
on n1 sh -c 'touch /run/broken && systemctl kill shop'
within 90 "n2 serves" is_served_by n2
on n1 rm /run/broken
lab heal
within 60 "both nodes are members" online n1 n1 n2
check "the second VIP is deleted" hf n1 --wait=60 configure delete second

story "it fails while a planned move waits for the start of another service"
put_unit slow.service <<'UNIT'
[Service]
ExecStartPre=sh -c "while test -e /run/slow; do sleep 0.2; done"
ExecStart=sleep infinity
UNIT
for request in "node standby n1" "resource ban vip n1"; do
    start_over
    on n1 touch /run/slow
    check "that service" hf n1 configure service slow with vip start-timeout=60s
    within 10 "is starting" eval "on n1 systemctl is-active slow | grep activating"
    check "$request" eval "hf n1 $request"
    sleep 2
    check "the move waits" is_served_by n1
    on n1 systemctl kill --signal=KILL shop
    within 5 "n2 serves" is_served_by n2
    on n1 rm /run/slow
    check "it is deleted" hf n1 --wait=60 --force configure delete slow
    check "n1 may serve again" eval "hf n1 node online n1 && hf n1 --wait=60 resource clear vip"
done

story "its colocation is finite, or lacks the role"
start_over
loosen() { on n1 sh -c "holdfast configure show | sed 's/^colocation shop-with-vip .*/colocation shop-with-vip $1/' >/tmp/loose.crm &&
    holdfast --wait=60 configure load replace /tmp/loose.crm"; }
check "the score is lowered" loosen "100: shop vip-clone:Promoted"
on n1 systemctl kill --signal=STOP shop
within 8 "n2 serves, despite the earlier move" is_served_by n2
check "the role is removed" loosen "inf: shop vip-clone"
check "the service is kept on n2" hf n1 --wait=60 resource move shop n2
hf n1 --wait=60 resource move vip n1
within 10 "status reports that they are apart" status_has 'where shop is not running.*constraint shop-with-vip'
check "the colocation is restored" loosen "inf: shop vip-clone:Promoted"
check "the move is cleared" hf n1 --wait=60 resource clear shop

story "a second VIP follows a service of its own, and has a fault"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script='interval=1 test ! -e /run/fault'
check "its service" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy
check "the colocation" hf n1 --wait=60 configure colocation reversed inf: second-clone:Promoted idle
check "they are moved to n1" hf n1 --wait=60 resource move idle n1
on n1 touch /run/fault
within 8 "n2 has the VIP" eval "on n2 ip address | grep -w 10.77.0.101"
within 5 "and its service" eval "hf n1 resource status idle | grep n2"
on n1 rm /run/fault
check "they are deleted" hf n1 --wait=60 --force configure delete reversed second idle

story "it is not managed, and another VIP of its sync group has a fault"
check "the group" hf n1 --wait=60 resource param vip set sync_group g
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second sync_group=g track_script='interval=1 test ! -e /run/fault'
start_over
check "it is unmanaged" hf n1 --wait=60 resource unmanage shop
on n1 touch /run/fault
within 10 "the reason for staying is explained" eval "hf n1 explain second | grep 'on n2: a service.*could not follow'"
on n1 rm /run/fault
check "that VIP is deleted" hf n1 --wait=60 configure delete second
check "it is managed again" hf n1 --wait=60 resource manage shop
check "the group is dissolved" hf n1 --wait=60 resource param vip delete sync_group

story "it is ordered after a resource that keeps crashing on one node"
put_unit base.service <<'UNIT'
[Service]
ExecStart=sh -c "while sleep 0.3; do test ! -e /run/crash || exit 1; done"
UNIT
start_over
check "that resource" hf n1 --wait=60 configure primitive base systemd:base op monitor interval=5s
check "prefers n2" hf n1 --wait=60 configure location based base 100: n2
check "the order" hf n1 --wait=60 configure order base-first Mandatory: base shop
on n2 touch /run/crash
within 15 "it moves to n1" eval "hf n1 resource status base | grep n1"
within 10 "the service is back" served
on n2 rm /run/crash
check "it is deleted" hf n1 --wait=60 --force configure delete base-first based base

story "it is grouped with a resource that is not gated"
start_over
check "that resource" hf n1 --wait=60 configure primitive idle ocf:heartbeat:Dummy
check "the group" hf n1 --wait=60 configure group pair shop idle
within 10 "status expects one failover time for both" eval "hf n1 status all | grep ' s (.*shop idle'"
check "the group is deleted" hf n1 --wait=60 --force configure delete pair idle

story "an order contradicts the one between the VIP and the service"
start_over
check "it is refused" says 'wait for each other' hf n1 configure order early Mandatory: shop:start vip-clone:promote
check "unless it is forced" hf n1 --force configure order early Mandatory: shop:start vip-clone:promote
check "status reports it" status_has 'constraint early contradicts'
check "it is deleted" hf n1 --wait=60 configure delete early

story "its VIP is ordered after another one that stays behind"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "is on n1" hf n1 --wait=60 resource move second n1
check "the order" hf n1 --wait=60 configure order vips Mandatory: second-clone:promote vip-clone:promote
on n1 sh -c 'touch /run/broken && systemctl kill shop'
within 8 "n2 serves" is_served_by n2
on n1 rm /run/broken
check "the second VIP is deleted" hf n1 --wait=60 configure delete vips second

story "a second VIP has a fault, and a colocation ties it to the service"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second track_script='interval=1 test ! -e /run/fault'
for tie in "shop second-clone:Promoted" "second-clone:Promoted shop"; do
    check "it is on n1" hf n1 --wait=60 resource move second n1
    check "the colocation $tie" hf n1 --wait=60 configure colocation tie inf: "${tie% *}" "${tie#* }"
    on n1 touch /run/fault
    within 8 "n2 serves" is_served_by n2
    within 5 "and has both VIPs" eval "on n2 ip address | grep -w 10.77.0.101"
    on n1 rm /run/fault
    within 20 "the cluster is well" is_well
    start_over
    check "the colocation is deleted" hf n1 --wait=60 configure delete tie
done
check "the second VIP is deleted" hf n1 --wait=60 configure delete second

story "holdfastd stays away"
start_over
end_daemon n1
within 20 "n2 serves" is_served_by n2
on n1 systemctl start holdfastd
within 40 "n1 stops its instance" is_down n1 shop
within 10 "clients are served" served

story "holdfastd stays away on the backup, which takes the VIP during the owner's standby"
start_over
end_daemon n2
sleep 12
check "the standby" hf n1 node standby n1
within 20 "n2 has the VIP" has_vip n2
sleep 3
check "the standby ends" hf n1 node online n1
within 15 "n1 serves" is_served_by n1
on n2 systemctl start holdfastd

story "holdfastd stays away, and the guard restarts meanwhile"
start_over
end_daemon n1
on n1 systemctl restart holdfast-guard
within 20 "n2 serves" is_served_by n2
on n1 systemctl start holdfastd
within 40 "n1 stops its instance" is_down n1 shop
within 10 "clients are served" served

story "holdfastd stays away, and the VIP is probed on its new owner"
start_over
end_daemon n1
within 20 "n2 serves" is_served_by n2
sleep 3
pid=$(on n2 systemctl show -p MainPID --value shop)
check "the refresh" hf n2 resource refresh vip
sleep 3
equal "the service has not been restarted" "$pid" "$(on n2 systemctl show -p MainPID --value shop)"
on n1 systemctl start holdfastd
within 40 "n1 stops its instance" is_down n1 shop

story "holdfastd stays away while the other node is in standby, and that node returns"
start_over
check "the standby" hf n1 --wait=60 node standby n2
end_daemon n1
sleep 14
check "n1 still serves" is_served_by n1
check "the standby ends" hf n2 node online n2
within 15 "n2 serves" is_served_by n2
on n1 systemctl start holdfastd
within 40 "n1 stops its instance" is_down n1 shop
within 10 "the call has ended" eval "! on n2 holdfast-guard --status | grep call/ && ! on n1 holdfast-guard --status | grep call/"

prefer_n2() {
    check "the VIP's move is forgotten" hf n1 --wait=60 resource clear vip
    check "the VIP prefers n2" hf n1 --wait=60 configure load update - <<<'location liked vip-clone role=Promoted 5000: n2'
}
is_retried_in_place() {
    mark
    on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
    sleep 7
    on n1 rm /run/broken
    within 15 "n1 serves again" is_served_by n1
    refute "the VIP has stayed for the retries" moves
    check "the preference is deleted" hf n1 --wait=60 configure delete liked
}

story "it cannot start, and is banned from the VIP's preferred node"
start_over
check "the ban" hf n1 --wait=60 resource ban shop n2
prefer_n2
is_retried_in_place
check "the ban is cleared" hf n1 --wait=60 resource clear shop

story "it cannot start, and the VIP's preferred node is in maintenance"
start_over
check "the maintenance begins" hf n1 --wait=60 node maintenance n2
prefer_n2
is_retried_in_place
check "the maintenance ends" hf n1 --wait=60 node ready n2

story "it cannot start, and the VIP's preferred node lacks its unit"
start_over
on n2 sh -c 'mv /etc/systemd/system/shop.service /root && systemctl daemon-reload'
check "a probe finds that out" hf n1 --wait=60 resource refresh shop
prefer_n2
is_retried_in_place
on n2 sh -c 'mv /root/shop.service /etc/systemd/system && systemctl daemon-reload'

story "it needs a resource that cannot run on the VIP's preferred node"
start_over
check "that resource" hf n1 --wait=60 configure load update - <<'CRM'
primitive disk ocf:heartbeat:Dummy
location local-disk disk -inf: n2
colocation shop-with-disk inf: shop disk
CRM
prefer_n2
check "n1 still serves" is_served_by n1
check "a move says why it has no effect" says 'shop would be down' hf n1 --wait=60 resource move vip n2
check "n1 serves nevertheless" is_served_by n1
check "all that is deleted" hf n1 --wait=60 --force configure delete liked shop-with-disk local-disk disk

story "it needs a clone that fails on the preferred node"
start_over
put_unit cache.service <<<$'[Service]\nExecStartPre=test ! -e /run/no-cache\nExecStart=sleep 1000'
check "that clone" hf n1 --wait=60 configure load update - <<'CRM'
primitive cache systemd:cache op monitor interval=5s
clone caches cache
colocation shop-with-cache inf: shop caches
location liked vip-clone role=Promoted 5000: n1
CRM
within 20 "the cluster is well" is_well
on n1 sh -c 'touch /run/no-cache; systemctl kill cache'
within 5 "n2 serves" is_served_by n2
mark
check "the clone is retried" hf n1 --wait=60 resource cleanup cache
refute "that does not bring the VIP back" moves
on n1 rm /run/no-cache
check "it is repaired" hf n1 --wait=60 resource cleanup cache
within 15 "n1 serves again" is_served_by n1
check "all that is deleted" hf n1 --wait=60 --force configure delete liked shop-with-cache caches cache

story "a second service can start nowhere"
start_over
printf '[Service]\nExecStartPre=test ! -e /mnt/broken\nExecStart=sleep 1000\n' | put_unit worker.service
check "it is configured" hf n1 --wait=60 configure service worker with vip gated=false stop-timeout=3s
mark
on n1 sh -c 'touch /mnt/broken; systemctl kill worker'
sleep 45
check "the VIP has moved at most twice" test "$(moves)" -le 2
check "the healthy service is served" served
on n1 rm /mnt/broken
within 90 "the second service recovers by itself" status_has 'worker.*Started'
sleep 35
check "the node where it has not run since is still reported" status_has 'worker cannot run on'
check "the failure is cleared" hf n1 --wait=60 resource cleanup
check "it is stopped" hf n1 --wait=60 resource stop worker

story "it cannot start, and another service prefers to stay"
start_over
check "the second service is started" hf n1 --wait=60 resource start worker
check "it is sticky" hf n1 --wait=60 configure rsc_defaults resource-stickiness=5000
check "the VIP's move is forgotten" hf n1 --wait=60 resource clear vip
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 15 "n2 serves" is_served_by n2
on n1 rm /run/broken
check "the second service is deleted" hf n1 --wait=60 --force configure delete worker

story "it cannot start, and another service is banned from the other node"
start_over
put_unit anchor.service <<<$'[Service]\nExecStart=sleep 1000'
check "that service is configured" hf n1 --wait=60 configure service anchor with vip
check "it is banned" hf n1 --wait=60 resource ban anchor n2
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 15 "status names the ban" status_has 'stays with anchor, which cannot move to n2, because .*ban'
on n1 rm /run/broken
check "that service is deleted" hf n1 --wait=60 --force configure delete anchor

story "it cannot start, and another service is not managed"
start_over
check "that service is configured" hf n1 --wait=60 configure service anchor with vip
check "it is unmanaged" hf n1 --wait=60 resource unmanage anchor
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 15 "status names the cause" status_has 'stays with anchor, .*not managed'
check "the VIP has stayed" has_vip n1
check "that service is managed again" hf n1 resource manage anchor
within 15 "n2 serves" is_served_by n2
on n1 rm /run/broken
check "that service is deleted" hf n1 --wait=60 --force configure delete anchor

story "it cannot start, and is itself banned from the other node"
start_over
check "the ban" hf n1 --wait=60 resource ban shop n2
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 15 "status names the ban" status_has 'it cannot move to n2, because .*ban'
on n1 rm /run/broken
check "the ban is lifted" hf n1 resource clear shop

story "it hangs, and a second service takes long to stop"
start_over
printf '[Service]\nExecStart=sleep 1000\nExecStop=sleep 12\n' | put_unit worker.service
check "that service is configured" hf n1 --wait=60 configure service worker with vip gated=false
on n1 systemctl kill --signal=STOP shop
within 8 "n2 serves" is_served_by n2
check "the second service is still stopping" unit_is n1 worker deactivating
check "and has not started on n2" is_down n2 worker
within 20 "it follows afterwards" unit_is n2 worker active
check "a planned move" hf n1 resource ban shop n2
within 10 "stops it first" unit_is n2 worker deactivating
sleep 2
check "while the VIP waits" has_vip n2
check "the ban is lifted" hf n1 resource clear shop
check "the second service is deleted" hf n1 --wait=60 configure delete worker

story "it dies while an unrelated service takes long to stop"
start_over
put_unit tardy.service <<<$'[Service]\nExecStart=sleep 1000\nExecStop=sleep 9'
check "that service" hf n1 --wait=60 configure primitive tardy systemd:tardy op stop timeout=20s
check "runs on n2" hf n1 --wait=60 resource move tardy n2
check "it is stopped" hf n1 resource stop tardy
within 5 "it is stopping" unit_is n2 tardy deactivating
on n1 sh -c 'touch /run/broken; pkill -KILL -x socat'
within 4 "n2 serves" is_served_by n2
on n1 rm /run/broken
check "that service is deleted" hf n1 --wait=60 --force configure delete tardy

story "it fails its check everywhere for long, and has a healthy neighbour"
start_over
put_unit neighbour.service <<<$'[Service]\nExecStart=socat TCP-LISTEN:83,fork,reuseaddr EXEC:hostname'
check "the neighbour" hf n1 --wait=60 configure service neighbour with vip
for node in n1 n2; do on $node touch /run/sick; done
within 10 "the VIP tries n2" has_vip n2
within 10 "and so does the service" on n2 systemctl is-active shop
mark
instance=$(invocation n2 shop)
within 100 "the service is restarted in place" eval "invocation n2 shop | grep . | grep -vx $instance"
equal "the VIP has stayed" 0 "$(moves)"
for node in n1 n2; do on $node rm /run/sick; done
check "the neighbour is deleted" hf n1 --wait=60 configure delete neighbour

story "it hangs, and another service is slow to pass its check on the healthy node"
start_over
put_unit tardy.service <<<$'[Service]\nExecStart=sh -c "test ! -e /run/cold || sleep 8; exec socat TCP-LISTEN:84,fork,reuseaddr EXEC:hostname"'
check "that service" hf n1 --wait=60 configure service tardy with vip check="tcp port 84"
on n2 touch /run/cold
on n1 touch /run/sick
ports=84
within 20 "n2 serves it" are_served_by n2
check "it has never failed" eval "! hf n1 history story | grep 'tardy failed'"
on n1 rm /run/sick
check "that service is deleted" hf n1 --wait=60 configure delete tardy

story "it fails its check while the other node is in standby, and that node returns"
start_over
check "the standby" hf n1 --wait=60 node standby n2
on n1 touch /run/sick
sleep 4
check "n2 returns" hf n1 node online n2
within 7 "n2 serves" is_served_by n2
on n1 rm /run/sick

story "it fails its check while it is banned from the other node, and the ban is lifted"
start_over
check "the ban" hf n1 --wait=60 resource ban shop n2
before=$(invocation n1 shop)
on n1 touch /run/sick
within 15 "it is restarted in place" eval "invocation n1 shop | grep . | grep -vx $before"
before=$(invocation n1 shop)
sleep 6
equal "that instance gets its time" "$before" "$(invocation n1 shop)"
check "the ban is lifted" hf n1 resource clear shop
within 5 "n2 serves" is_served_by n2
on n1 rm /run/sick

story "likewise, but the ban expires"
start_over
check "the ban" hf n1 resource ban vip n2 --for 8s
on n1 touch /run/sick
within 13 "n2 serves" is_served_by n2
on n1 rm /run/sick
check "the ban is removed" hf n1 resource clear vip

story "a standby takes it to a node where it fails its check, and is undone"
start_over
on n2 touch /run/sick
check "the standby" hf n1 node standby n1
within 10 "n2 has the VIP" has_vip n2
sleep 2
check "n1 returns" hf n1 node online n1
within 9 "n1 serves" is_served_by n1
on n2 rm /run/sick

story "it is restarted, and cannot start on the owner"
start_over
on n1 touch /run/broken
check "the command says so" says 'shop has failed on n1' hf n1 --wait=60 resource restart shop
check "n2 serves" is_served_by n2
on n1 rm /run/broken

story "it is restarted, and exits before it has passed its check"
start_over
override n1 ExecStart= 'ExecStart=sh -c "echo >>/run/attempts; sleep 3; exit 1"'
hf n1 --wait=60 resource restart shop >/dev/null 2>&1
within 5 "n2 serves" is_served_by n2
equal "it was started only once on n1" 1 "$(on n1 sh -c 'wc -l </run/attempts')"
override n1

story "it is restarted, and ignores its clients"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 960ms"
check "a start is timed" hf n1 --wait=60 resource restart shop
override n1 ExecStart= 'ExecStart=socat TCP-LISTEN:80,fork,reuseaddr "EXEC:sleep 30"'
hf n1 --wait=60 resource restart shop >/dev/null 2>&1 &
within 14 "n2 serves before the start timeout" is_served_by n2
wait $!
override n1

story "likewise after it has left that node and returned, without a change of the configuration"
start_over
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
check "the cleanup" hf n1 --wait=60 resource cleanup
on n2 touch /run/sick
within 12 "n1 serves" is_served_by n1
on n2 rm /run/sick
check "another cleanup" hf n1 --wait=60 resource cleanup
override n1 ExecStart= 'ExecStart=socat TCP-LISTEN:80,fork,reuseaddr "EXEC:sleep 30"'
hf n1 --wait=60 resource restart shop >/dev/null 2>&1 &
within 14 "n2 serves before the start timeout" is_served_by n2
wait $!
override n1

story "it has a migration threshold, and hangs again after the restart"
start_over
check "the threshold" hf n1 --wait=60 resource meta shop set migration-threshold 3
override n1 ExecStart= 'ExecStart=socat TCP-LISTEN:80,fork,reuseaddr "EXEC:sleep 30"'
on n1 systemctl kill --signal=STOP shop
within 16 "n2 serves before the start timeout" is_served_by n2
override n1
check "the threshold is removed" hf n1 --wait=60 resource meta shop delete migration-threshold

story "one failure moves it, and it soon fails on the other node"
start_over
check "the threshold" hf n1 --wait=60 resource meta shop set migration-threshold 1
sleep 11 # the start is no longer recent
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
on n1 rm /run/sick
sleep 5
on n2 touch /run/sick
within 10 "n1 serves again" is_served_by n1
on n2 rm /run/sick
check "the threshold is removed" hf n1 --wait=60 resource meta shop delete migration-threshold

story "its unit is missing on the backup"
start_over
on n2 sh -c 'mv /etc/systemd/system/shop.service /root && systemctl daemon-reload'
hf n1 check >/dev/null
within 10 "status does not call the backup ready" eval "hf n1 status --brief | grep 'promoted on n1, not ready on n2'"
on n2 sh -c 'mv /root/shop.service /etc/systemd/system && systemctl daemon-reload'
within 10 "the finding ends" hf n1 check

story "it dies, and on-fail forbids a recovery"
for setting in stop block; do
    start_over
    check "on-fail=$setting" hf n1 --wait=60 configure op_defaults on-fail=$setting
    on n1 pkill -KILL -x socat
    within 8 "status names it" eval "hf n1 status --brief | grep 'on-fail=$setting'"
done
check "the setting is undone" hf n1 --wait=60 configure op_defaults on-fail=restart

story "it is in a sticky group, whose first member has failed on the other node"
start_over
put_unit worker.service <<<$'[Service]\nExecStartPre=test ! -e /run/lazy\nExecStart=socat TCP-LISTEN:81,fork,reuseaddr EXEC:hostname'
hf n1 configure show >"$scratch/plain.crm"
check "that member" hf n1 --wait=60 configure service worker with vip
check "the group" hf n1 --wait=60 configure group both worker shop meta resource-stickiness=INFINITY
on n1 sh -c 'touch /run/lazy; systemctl kill worker'
within 10 "n2 serves" is_served_by n2
within 10 "status names that member" status_has 'worker cannot run on n1'
check "and does not blame the stickiness" status_lacks 'fail over.*stickiness'
on n1 rm /run/lazy
check "the group is removed" hf n1 --wait=60 --force apply - <"$scratch/plain.crm"

story "it hangs just before a move, and so does its stop"
start_over
override n1 'ExecStop=sleep 18'
on n1 sh -c 'systemctl kill --signal=STOP shop; sleep 1; holdfast resource move vip n2' >/dev/null 2>&1 &
within 7 "n2 serves" is_served_by n2
wait $!
override n1
within 30 "the old instance ends" is_down n1 shop
start_over
override n1 'ExecStop=sleep 7'
hf n1 resource move vip n2 >/dev/null 2>&1 &
sleep 5
check "one that has answered until then gets its time to stop" status_lacks 'could not be stopped'
within 15 "n2 serves" is_served_by n2
wait $!
override n1

story "it is not gated, and misses a request just before a move"
start_over
check "the gate is removed" hf n1 --wait=60 resource meta shop set gated false
check "its check is patient" hf n1 --wait=60 resource meta shop set check "http / port 80 fall 9"
within 10 "it passes" has_passed
override n1 'ExecStop=sleep 60'
on n1 sh -c 'systemctl kill --signal=STOP shop; sleep 2.5; holdfast resource move vip n2' >/dev/null 2>&1 &
within 13 "n2 serves" is_served_by n2
wait $!
override n1
check "the check is restored" hf n1 --wait=60 resource meta shop set check "http / port 80"
check "so is the gate" hf n1 --wait=60 resource meta shop set gated true
check "by a restart" hf n1 --wait=60 resource restart shop

story "a check is added while it hangs"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
on n1 systemctl kill --signal=STOP shop
check "the command warns" eval "hf n1 --wait=60 resource meta shop set check 'http / port 80' 2>&1 | grep 'has not passed its check'"
on n1 systemctl kill --signal=CONT shop

story "it is restarted, and opens its socket late"
start_over
override n1 ExecStart= 'ExecStart=sh -c "sleep 6; exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page"'
refute "the command reports no failure" eval "hf n1 --wait=60 resource restart shop 2>&1 | grep 'has failed'"
check "n1 serves" is_served_by n1
check "and status has no objection to its gate" status_lacks 'monitor objects'
override n1
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 940ms"

story "it is restarted right after a cleanup, and has become slow"
start_over
override n1 ExecStart= 'ExecStart=sh -c "sleep 9; exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page"'
check "the cleanup" hf n1 --wait=60 resource cleanup
check "the restart" hf n1 --wait=60 resource restart shop
check "n1 serves" is_served_by n1
override n1
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 950ms"

story "a slower release is installed with systemctl, and later moved"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 925ms"
check "but that of a quick start" hf n1 --wait=60 resource restart shop
for release in n1:3 n2:6; do
    override "${release%:*}" ExecStart= "ExecStart=sh -c \"sleep ${release#*:}; exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page\""
done
on n1 systemctl restart shop
within 10 "n1 serves again" is_served_by n1
within 30 "the cluster is well" is_well
check "the move succeeds" hf n1 --wait=60 resource move vip n2
within 10 "n2 serves" is_served_by n2
override n1 && override n2

story "a cleanup comes while it is warming up on the healthy node"
start_over
override n2 ExecStart= 'ExecStart=sh -c "sleep 10; exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page"'
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 900ms"
check "but that of a quick start" hf n1 --wait=60 resource restart shop
check "the move is forgotten" hf n1 --wait=60 resource clear vip
on n1 touch /run/sick
within 8 "n2 has the VIP" has_vip n2
sleep 4
check "the cleanup" hf n1 resource cleanup shop
within 10 "n2 serves" is_served_by n2
on n1 rm /run/sick
override n2

story "each node fails another service of the VIP"
start_over
check "the check is removed" hf n1 --wait=60 resource meta shop delete check
check "a new check has no history" hf n1 --wait=60 resource meta shop set check "http / port 80 timeout 910ms"
check "a start is timed" hf n1 --wait=60 resource restart shop
put_unit tardy.service <<<$'[Service]\nExecStart=sh -c "test ! -e /run/cold || sleep 1000; exec socat TCP-LISTEN:84,fork,reuseaddr EXEC:hostname"'
check "that service" hf n1 --wait=60 configure service tardy with vip check="tcp port 84" start-timeout=5s
on n2 touch /run/cold
on n1 touch /run/sick
within 8 "n2 serves" is_served_by n2
within 12 "n1 gets another attempt" has_vip n1
within 12 "which ends before the start timeout" is_served_by n2
sleep 20 # each node has had its turn
mark
sleep 30
equal "the VIP has come to rest" 0 "$(moves)"
on n1 rm /run/sick && on n2 rm /run/cold
check "that service is deleted" hf n1 --wait=60 configure delete tardy

story "a second service fails its check everywhere, and the first then fails on its new node"
start_over
put_unit worker.service <<<$'[Service]\nExecStart=socat TCP-LISTEN:81,fork,reuseaddr EXEC:hostname'
on client sh -c 'setsid timeout 120 socat TCP-LISTEN:8081,fork,reuseaddr EXEC:true >/dev/null 2>&1 &'
check "that service" hf n1 --wait=60 configure service worker with vip check="tcp at 10.77.0.250 port 8081" start-timeout=12s
within 30 "the cluster is well" is_well
on client pkill -f TCP-LISTEN:8081
within 15 "n2 serves" is_served_by n2
sleep 7
on n2 touch /run/sick
within 8 "n1 serves" is_served_by n1
mark
sleep 20
equal "the VIP stays" 0 "$(moves)"
on n2 rm /run/sick
check "that service is deleted" hf n1 --wait=60 configure delete worker

story "a command waits until a slow service passes its check"
start_over
for node in n1 n2; do override $node ExecStart= 'ExecStart=sh -c "sleep 2.5; exec socat TCP-LISTEN:80,fork,reuseaddr EXEC:/usr/local/bin/page"'; done
check "it is restarted" hf n1 --wait=60 resource restart shop
check "n1 serves when the command has returned" is_served_by n1
check "it is moved" hf n1 --wait=60 resource move vip n2
check "n2 serves when the command has returned" is_served_by n2
override n1 && override n2
check "a maintenance draws no warning" exits 1 eval "hf n1 --wait=60 maintenance on 2>&1 | grep 'not passed'"
check "it ends" hf n1 --wait=60 maintenance off
within 10 "the check passes again" has_passed
check "a mistyped check draws a warning" eval "hf n1 --wait=60 resource meta shop set check 'http / port 8' 2>&1 | grep 'has not passed its check'"
check "so does a second one" eval "hf n1 --wait=60 resource meta shop set check 'http / port 88' 2>&1 | grep 'has not passed its check'"
check "it is corrected" hf n1 --wait=60 resource meta shop set check "http / port 80"

story "it works, but the runner stays away and the VIP's proxy has died"
start_over
on client sh -c 'setsid timeout 300 socat TCP-LISTEN:8082,fork,reuseaddr EXEC:true >/dev/null 2>&1 &'
check "a proxy" hf n1 --wait=60 configure primitive proxy ocf:holdfast:haproxy params servers=10.77.0.250:8082 bind="$vip:81" op monitor interval=5s
check "on all nodes" hf n1 --wait=60 configure clone proxies proxy
check "which the VIP follows" hf n1 --wait=60 configure colocation proxied 1000: vip-clone:Promoted proxies
override n1 'ExecStop=sleep 4'
check "first, its node goes to standby" hf n1 node standby n1
within 10 "the service is stopping" unit_is n1 shop deactivating
sleep 2
check "the proxy stays as long as the VIP does" on client socat -u /dev/null "TCP:$vip:81,connect-timeout=1"
within 20 "n2 serves" is_served_by n2
override n1
check "n1 returns" hf n1 --wait=60 node online n1
start_over
on n1 sh -c 'systemctl mask --runtime holdfast-runner && pkill -KILL -x holdfast-runner; pkill -KILL -x haproxy'
within 15 "n2 serves" is_served_by n2
within 10 "status reports the proxy" status_has 'proxy has exited'
on n1 sh -c 'systemctl unmask --runtime holdfast-runner && systemctl start holdfast-runner holdfastd'
within 40 "n1 stops its instance" is_down n1 shop
check "the proxy is deleted" hf n1 --wait=60 configure delete proxy

story "slow reloads count against no timeout"
start_over
printf '[Service]\nType=exec\nExecStart=socat TCP-LISTEN:%%i,fork,reuseaddr EXEC:hostname\n' | put_unit echo@.service
ports=$(seq 8081 8085)
for port in $ports; do
    check "echo@$port" hf n1 --wait=60 configure service "echo@$port" with vip gated=false start-timeout=4s stop-timeout=4s
done
mark
slow_generator n1 5 && slow_generator n2 5
on n1 sh -c 'systemctl kill echo@8081; sleep 2' # Its restart begins a reload.
check "n1 goes to standby" hf n1 node standby n1
within 90 "n2 serves them all" are_served_by n2
equal "nothing has timed out" 0 "$(since_mark 'did not complete')"
finish
