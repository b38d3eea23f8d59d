#!/bin/bash
# service_gate.sh - an agent's resource with gated=true is silent as soon as its lease ends, and its successor does not
# wait for corosync.  systemd.sh covers units.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"

master_pid() { on "$1" cat "/run/responder-${2:-8080}/pid"; }
is_stopped() { ! on "$1" test -e "/run/responder-${2:-8080}/pid"; }
has_ended() { [ "$(master_pid "$1" 2>/dev/null)" != "$2" ]; } # NODE PID
is_promoted() { on "$1" test -e /run/responder-8081/promoted; }
takeovers() { lab log "$1" holdfastd | grep -c 'the lease of its previous node has expired'; }
starts_ordered_on() { { lab log n1 holdfastd; lab log n2 holdfastd; } | grep -c "web_start_0 on $1\$"; }
status_says() { hf "$1" status | grep -E -- "$2"; }
restart() { # NODE PROGRAM: the daemon crashes, and the lab starts it again
    on "$1" pkill -KILL -x "${2:0:15}"
}

is_owner() { stands_by "$2" web && is_stopped "$2" && answers "$1"; }                   # NODE OTHER
is_primary() { stands_by "$2" db && is_promoted "$1" && ! is_promoted "$2"; } # NODE OTHER
either() { "$1" n1 n2 || "$1" n2 n1; }

# Waits until one node has the role and the other stands by, and sets $owner and $spare.
await_roles() { # CLAIM PREDICATE
    within 60 "$1" either "$2"
    if "$2" n1 n2 >/dev/null 2>&1; then owner=n1 spare=n2; else owner=n2 spare=n1; fi
}

story "a gated service on two nodes without a fence device"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1500 --token 4000 --respawn
[ "$failed" = 0 ] || finish
install_responder n1 n2
put n1 /root/web.crm <<'CRM'
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive web ocf:lab:Responder meta requires=lease gated=true op monitor interval=1s op stop timeout=600s
CRM
check "it is configured" hf n1 --wait=60 configure load update /root/web.crm
await_roles "one node serves it, and the other stands by" is_owner
[ "$failed" = 0 ] || finish
pid=$(master_pid $owner)
check "its daemon is in the gate's cgroup" on $owner grep -q '/gate-web$' "/proc/$pid/cgroup"
check "a runner that holdfastd starts would not share its gates with other machines" \
    on $owner sh -c 'grep -q "^0::.*/$0$" "/proc/$(pgrep -ox holdfastd)/cgroup"' $owner

story "the daemons crash"
check "the lease allows for a slow restart of the guard" hf n1 lease 3s
for daemon in holdfast-guard holdfast-runner holdfastd; do
    restart $owner $daemon
    within 20 "$daemon is back" on $owner pgrep -x "${daemon:0:15}"
    within 30 "the cluster has settled" settled $owner 5
done
within 30 "the successor stands by again" stands_by $spare web
check "the service answers" answers $owner
equal "it is the same process" "$pid" "$(master_pid $owner)"
check "the lease is short again" hf n1 lease 1500ms

story "a planned stop does not call the successor"
check "the resource stops" hf n1 --wait=60 resource stop web
check "it does not run on $owner" is_stopped $owner
check "or on $spare" is_stopped $spare
equal "the cgroup is gone" "" "$(on $owner sh -c 'find /sys/fs/cgroup/*"$0/$1" -name gate-web' "$LAB" $owner)"
check "it starts" hf n1 --wait=60 resource start web
await_roles "the other node stands by" is_owner
equal "no node has taken over by itself" "0 0" "$(takeovers n1) $(takeovers n2)"

story "the owner freezes, and cannot stop the service afterwards"
on $owner touch /run/responder.hang
pid=$(master_pid $owner)
lab stop $owner
within 5 "the successor answers" answers $spare
equal "it has not waited for corosync" 1 "$(takeovers $spare)"
lab cont $owner
within 10 "the old instance runs, and answers on the loopback interface" answers_locally $owner
check "it does not answer the client" is_silent $owner
on $owner rm /run/responder.hang
# If the coordinator sees both instances before that stop has begun, it restarts the service, possibly on this node.
within 30 "the old instance stops" has_ended $owner "$pid"
await_roles "one node serves, and the other stands by" is_owner

story "the lease is interrupted while holdfastd is frozen"
on $owner touch /run/responder.hang
on $owner pkill -STOP -x holdfastd
lab cut $owner arb
on $owner nft 'add table inet cut; add chain inet cut out { type filter hook output priority 0; };
    add rule inet cut out oif eth0 meta l4proto tcp tcp sport != 8080 drop'
within 10 "the service falls silent" is_silent $owner
on $owner nft delete table inet cut
lab heal
within 20 "the node has won the lock again" on $owner sh -c 'holdfast-guard --status | grep "^lock rsc/web: owning"'
check "the old instance stays silent" is_silent $owner
token=$(on $owner holdfast-guard --status | sed -n 's|^lock rsc/web: owning.*token \([0-9]*\).*|\1|p')
for step in start promote start-replica; do
    equal "holdfast-gate refuses another $step with the new token $token" 1 \
        "$(on $owner /usr/libexec/holdfast/holdfast-gate $step agent web "$token" /bin/true 2>/dev/null; echo $?)"
done
check "the old instance is still silent" is_silent $owner
on $owner rm /run/responder.hang
on $owner pkill -CONT -x holdfastd
await_roles "the service is restarted" is_owner
hf n1 --wait=60 resource cleanup web >/dev/null

story "the owner's guard hangs"
await_roles "one node serves, and the other stands by" is_owner
check "the service prefers its node" hf n1 --wait=60 configure location prefer web 1000: $owner
starts=$(starts_ordered_on $owner)
on $owner pkill -STOP -x holdfast-guard
within 20 "the other node takes over" answers $spare
equal "no start was ordered on the node whose guard hangs" "$starts" "$(starts_ordered_on $owner)"
on $owner pkill -CONT -x holdfast-guard
within 60 "the service returns when the guard works again" is_owner $owner $spare
check "the preference is removed" hf n1 --wait=60 configure delete prefer

story "a process leaves the cgroup"
for node in n1 n2; do on $node touch /run/responder.escape; done
check "the resource restarts" hf n1 --wait=60 resource restart web
within 20 "status names the process" status_says n1 'not gated, because process [0-9]+ \(sleep\)'
refute "n1 does not stand by" stands_by n1 web
refute "n2 does not stand by" stands_by n2 web
for node in n1 n2; do on $node rm /run/responder.escape; done

story "the gate is configured for a service that already runs"
check "it runs without the gate" hf n1 --wait=60 resource meta web set gated false
check "after a restart" hf n1 --wait=60 resource restart web
check "gated=true" hf n1 --wait=60 resource meta web set gated true
check "with a new monitor" hf n1 --wait=60 configure set web.monitor.interval 2s
within 20 "status says that it is not gated" status_says n1 'not gated, because it was started outside the gate'
refute "n1 does not stand by" stands_by n1 web
refute "n2 does not stand by" stands_by n2 web
equal "this is no failure" "" "$(on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep fail-count)"
check "a restart" hf n1 --wait=60 resource restart web
await_roles "puts it into the gate" is_owner
hf n1 --wait=60 resource stop web >/dev/null

story "a promotable resource"
put n1 /root/db.crm <<'CRM'
primitive db ocf:lab:Responder params port=8081 meta requires=lease gated=true \
    op monitor interval=1s role=Promoted op monitor interval=2s role=Unpromoted op demote timeout=600s
clone db-clone db meta promotable=true
CRM
check "it is configured" hf n1 --wait=60 configure load update /root/db.crm
await_roles "one instance is promoted, and the other stands by" is_primary
check "the promoted instance answers" answers $owner 8081
check "the replica answers without a lease" answers $spare 8081
on $owner touch /run/responder.hang
# The server reads this request after its lease has ended, and its kernel keeps retransmitting the reply.
on client bash -c 'exec 3<>"/dev/tcp/$0/8081" && touch /run/connected
    until [ -e /run/ask ]; do sleep 0.1; done
    printf "GET / HTTP/1.0\r\n\r\n" >&3 && touch /run/asked
    timeout 120 cat <&3 >/run/reply' "$(lab ip $owner)" 2>/dev/null &
within 10 "a client is connected" on client test -e /run/connected
lab stop $owner
on client touch /run/ask
within 10 "its request reaches the frozen node" on $owner sh -c 'ss -Htn sport = :8081 | awk "\$2 > 0" | grep .'
within 5 "the replica is promoted" is_promoted $spare
lab cont $owner
within 10 "the old primary answers on the loopback interface" answers_locally $owner 8081
check "it does not answer the client" is_silent $owner 8081
on $owner rm /run/responder.hang
within 30 "after its demotion, it answers as a replica" answers $owner 8081
retransmitted() { on "$1" ss -Htn sport = :8081 | awk '$3 > 0' | grep .; }
check "the reply that it wrote without a lease is still queued" retransmitted $owner
await_roles "one instance is promoted, and the other stands by" is_primary
equal "the client has not received that reply" "" "$(on client cat /run/reply)"
on client pkill -x cat

story "the primary loses power"
lab off $owner
within 5 "the replica is promoted" is_promoted $spare
within 30 "corosync notices the loss" online $spare $spare
check "the cluster settles without waiting for the lost node" settled $spare 30
check "the new primary stays" is_promoted $spare
check "it answers" answers $spare 8081
finish
