#!/bin/bash
# sick_proxy.sh [all] - a VIP leaves a proxy that is down, whatever the preferences are, and stays if no node does better.
# With `all', the daemons hang too.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
need haproxy nft curl python3

is_served_by() { has_vip "$1" && served; } # NODE
is_well() { hf n1 status --nagios; }
status_has() { hf "$1" status --brief | grep -E -- "$2"; } # NODE PATTERN
moves() { since_mark 'moved from'; }
last_move_is_recorded() { ! hf n1 history story | grep "$vip moved from" | tail -1 | grep 'to n2'; }
signal_proxy() { on "$1" pkill "-$2" -f "$serving_haproxy"; } # NODE SIGNAL
break_proxy() { on "$1" sh -c 'echo "  misspelt keyword" >>/etc/haproxy/shop.cfg' && signal_proxy "$1" KILL; }
block_servers() { on "$1" nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8080 reject with tcp reset'; }
unblock_servers() { on "$1" nft delete table inet path; }
lose_servers_in_turn() {
    block_servers n1
    within 8 "n2 serves" is_served_by n2
    sleep 1
    mark
    block_servers n2
    sleep 6
    equal "nothing has moved" 0 "$(moves)"
}
tell_proxy() { on "$1" socat - /run/resource-agents/holdfast-haproxy-haproxy/stats.sock <<<"$2"; } # NODE COMMAND
add_lines() { for node in n1 n2; do printf '%s # misspelt\n' "$@" | on $node tee -a /etc/haproxy/shop.cfg >/dev/null; done; }
both_listen() { listens n1 "$1" && listens n2 "$1"; }
lock_token() { on "$1" holdfast-guard --status --json | jq '.locks[] | select(.lock == "vip/vip" and .state == "owning") | .token'; }
is_prompt() { timeout $((2 * ${HOLDFAST_PATIENCE:-1})) lab exec "$1" holdfast status --brief; [ $? != 124 ]; } # NODE
probes() { lab log "$1" holdfastd | grep -c 'forgetting the history of haproxy'; } # NODE
offers() { lab log "$1" holdfastd | grep -c 'offering the lock'; } # NODE
preview() { hf n1 --dry-run "$@" >"$scratch/preview" 2>&1; }
is_replaced() { on "$1" pgrep -x "$2" | grep -vx "$3"; } # NODE PROGRAM PID

# Repairs both proxies, and returns the VIP to n1.
start_over() {
    for node in n1 n2; do on $node sed -i /misspelt/d /etc/haproxy/shop.cfg; done
    hf n1 --wait=60 resource cleanup >/dev/null
    within 60 "the cluster is well again" is_well
    check "the VIP is moved to n1" hf n1 --wait=60 resource move vip n1
    within 10 "the timeline has that" last_move_is_recorded
}

story "HAProxy, with stickiness, a preference and an earlier move"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 3000
on client sh -c 'mkdir /tmp/site && cd /tmp/site && setsid python3 -m http.server 8080 >/dev/null 2>&1 </dev/null &'
check "it is configured" hf n1 --wait=60 configure haproxy "$vip/24" to 10.77.0.250:8080
check "with a file" hf n1 --wait=60 haproxy eject haproxy --to /etc/haproxy/shop.cfg
check "stickiness" hf n1 configure rsc_defaults resource-stickiness=50000
check "a preference" hf n1 configure location liked vip-clone role=Promoted 5000: n1
check "a move" hf n1 --wait=60 resource move vip n1
within 30 "n1 serves" is_served_by n1
[ "$failed" = 0 ] || finish

story "the servers fail for a moment, and the backup, which has never been sick, notices their return first"
for each in n1:2 n2:200; do
    on "${each%:*}" sed -i.before "s/^ *server .*/& inter 200 fastinter 200 downinter 200 rise 1 fall ${each#*:}/" /etc/haproxy/shop.cfg
done
check "the files are loaded" hf n1 --wait=60 resource reload haproxy
sleep 2 # until its first check has passed, one failure takes a server down
block_servers n2 && block_servers n1
sleep 4
unblock_servers n2
sleep 1.2
check "the owner gets time to notice it too" has_vip n1
within 5 "but not for long" is_served_by n2
unblock_servers n1
for node in n1 n2; do on $node mv /etc/haproxy/shop.cfg.before /etc/haproxy/shop.cfg; done
check "the former files are loaded" hf n1 --wait=60 resource reload haproxy
start_over

story "all nodes lose their servers"
mark
block_servers n1 && block_servers n2
within 20 "status reports it" status_has n1 'all backend servers'
equal "nothing has moved" 0 "$(moves)"

story "only the owner lacks them"
unblock_servers n2
within 10 "n2 serves" is_served_by n2
within 10 "the timeline names the cause, and no outage" eval "hf n1 history story | grep '(haproxy had a backend without working servers on n1)'"
check "status does not call n1 ready" status_has n2 'promoted on n2, not ready on n1'
unblock_servers n1
start_over

story "the VIP is banned from the backup"
check "a constraint bans it" hf n1 configure location never vip-clone role=Promoted -inf: n2
within 10 "status does not call n2 ready" status_has n1 'promoted on n1, not ready on n2'
check "the constraint is deleted" hf n1 configure delete never
within 10 "n2 is ready again" status_has n1 'promoted on n1, ready on n2'

story "the proxy dies, and cannot start again"
break_proxy n1
within 5 "n2 serves" is_served_by n2
within 10 "status does not call n1 ready" status_has n2 'promoted on n2, not ready on n1'

story "a ban or standby keeps the VIP there"
check "n2 is banned" hf n1 resource ban vip-clone n2
within 20 "status names the ban" status_has n1 'cannot move to n2, because .*ban'
check "n2 goes to standby" hf n1 node standby n2
check "the ban is lifted" hf n1 resource clear vip-clone
within 20 "status names the standby" status_has n1 'cannot move to n2, because .*standby'
check "n2 returns" hf n1 node online n2
within 20 "n2 serves" is_served_by n2
[ "${1:-}" = all ] || finish

story "the backup's corosync hangs, and the owner's proxy dies"
start_over
began=$EPOCHSECONDS
on n2 pkill -STOP -x corosync
sleep 1
signal_proxy n1 KILL
within 20 "n2 takes the VIP" has_vip n2
within 30 "and returns it for lack of quorum" is_served_by n1
on n2 pkill -CONT -x corosync
within 30 "the nodes are together again" online n1 n1 n2
hf n1 history story "since=@$began" >"$scratch/story"
check "the timeline has the first move" grep -E "$vip (moved from n1 to|became active on) n2" "$scratch/story"
check "and the return" grep -E "$vip (moved from n2 to|became active on) n1" "$scratch/story"
check "it neither blames n1 nor states an outage" exits 1 grep -E 'n1 stopped responding|outage at most' "$scratch/story"

story "the proxy dies once, and the other node cannot get the lock"
start_over
lab cut n2 arb
on n2 nft 'add table inet locks; add chain inet locks out { type filter hook output priority 0; }
    add rule inet locks out ip daddr 10.77.0.1 tcp dport 7433 drop'
within 30 "the cause is known" eval "hf n1 explain vip-clone@n2 | grep 'majority of the lock servers'"
check "status does not call n2 ready" status_has n1 'promoted on n1, not ready on n2'
signal_proxy n1 KILL
sleep 1
within 10 "n1 serves again" is_served_by n1
on n2 nft delete table inet locks
lab heal

story "the preferred owner loses the lock servers"
start_over
mark
on n1 nft 'add table inet locks; add chain inet locks out { type filter hook output priority 0; }
    add rule inet locks out oifname != lo tcp dport 7433 drop'
within 10 "n2 serves" is_served_by n2
sleep 6
check "and still does" is_served_by n2
equal "the VIP has moved once" 1 "$(moves)"
on n1 nft delete table inet locks

story "the proxy dies once, and the other node has no guard"
start_over
on n2 pkill -STOP -x holdfast-guard
within 30 "the cause is known" eval "hf n1 explain vip-clone@n2 | grep guard"
signal_proxy n1 KILL
sleep 1
within 10 "n1 serves again" is_served_by n1
on n2 pkill -CONT -x holdfast-guard

story "the owner loses its servers while the probe of another clone hangs"
start_over
for node in n1 n2; do
    on $node sh -c 'sed "2i while [ -e /run/hold ]; do sleep 0.2; done" /usr/lib/ocf/resource.d/heartbeat/Dummy |
        install -D /dev/stdin /usr/lib/ocf/resource.d/lab/Slow'
done
check "that resource" hf n1 --wait=60 configure primitive slow ocf:lab:Slow op monitor interval=60s timeout=60s
check "runs on all nodes" hf n1 --wait=60 configure clone slows slow
on n2 touch /run/hold
check "it is probed" hf n1 resource refresh slows
block_servers n1
within 12 "n2 serves" is_served_by n2
on n2 rm /run/hold
unblock_servers n1
check "it is deleted" hf n1 --wait=60 configure delete slows slow

story "the proxy hangs during a maintenance"
start_over
check "the maintenance begins" hf n1 --wait=60 resource maintenance haproxy-clone on
signal_proxy n1 STOP
within 10 "status names the maintenance" status_has n1 'haproxy has exited, or does not answer.*because it is in maintenance'
check "the VIP stays" has_vip n1
check "the maintenance ends" hf n1 resource maintenance haproxy-clone off
sleep 1
check "status is not healthy while it is probed" eval "! hf n1 status --nagios"
within 8 "n2 serves" is_served_by n2

story "the proxies die, and their failures are ignored"
start_over
hf n1 configure show haproxy >"$scratch/haproxy.crm"
for edit in 's/op monitor/& on-fail=ignore/' 's/op monitor[^\\]*//'; do
    check "the monitor is edited with $edit" hf n1 --force --wait=60 configure load update - <<<"$(sed "$edit" "$scratch/haproxy.crm")"
    signal_proxy n1 KILL && signal_proxy n2 KILL
    within 6 "status reports the outage" status_has n1 'haproxy has exited, or does not answer'
    within 3 "as critical" exits 2 hf n1 status --nagios
    check "the monitor is restored" hf n1 --force --wait=60 configure load update - <"$scratch/haproxy.crm"
    start_over
done

story "the proxy hangs while it is not managed"
start_over
check "it is unmanaged" hf n1 --wait=60 resource unmanage haproxy-clone
signal_proxy n1 STOP
within 8 "n2 serves" is_served_by n2
check "it is managed again" hf n1 resource manage haproxy-clone

story "the proxy dies and is slow to fail its start, soon after the other one has failed"
start_over
break_proxy n2
within 20 "it cannot start on n2" eval "hf n1 status | grep 'haproxy start on n2'"
sleep 20 # The retries become rarer.
retries=$(probes n2)
within 20 "one has just failed" eval "[ \$(probes n2) -gt $retries ] && sleep 1"
on n2 sed -i /misspelt/d /etc/haproxy/shop.cfg
on n1 sed -i "1a [ \$1 != start ] || while [ -e /run/hold ]; do sleep 0.2; done" /usr/lib/ocf/resource.d/holdfast/haproxy
on n1 touch /run/hold
signal_proxy n1 KILL
within 10 "n2 serves" is_served_by n2
on n1 rm /run/hold

story "the proxy hangs"
start_over
signal_proxy n1 STOP
within 8 "n2 serves" is_served_by n2

story "the worker hangs, and the master dies"
start_over
on n1 sh -c 'master=$(cat /run/resource-agents/holdfast-haproxy-haproxy/pid); pkill -STOP -P "$master"; kill -KILL "$master"'
within 4 "n2 serves" is_served_by n2

story "the backup has lost its servers, and goes to standby"
start_over
block_servers n2
within 10 "status reports it" status_has n1 'as seen from n2'
refute "the standby draws no warning" eval "hf n1 --wait=60 node standby n2 2>&1 | grep 'may go down'"
unblock_servers n2
check "it returns" hf n1 --wait=60 node online n2

story "a typo leaves a node with only the frontend that redirects"
start_over
add_lines "frontend plain" "  bind $vip:8414" "  http-request redirect scheme https"
within 20 "both proxies have that frontend" both_listen "$vip:8414"
on n2 sed -i "s/$vip:80\b/10.77.0.10:80/" /etc/haproxy/shop.cfg
within 20 "the backup is not ready" status_has n1 'not ready on n2'
mark
signal_proxy n1 KILL
within 5 "n1 serves again" is_served_by n1
equal "nothing has moved" 0 "$(moves)"
on n2 sed -i "s/10.77.0.10:80/$vip:80/" /etc/haproxy/shop.cfg
within 20 "the cluster is well" is_well
on n1 sed -i "s/$vip:80\b/10.77.0.10:80/" /etc/haproxy/shop.cfg
within 20 "the VIP leaves an owner with that typo" is_served_by n2
within 10 "the timeline names the cause" eval "hf n1 history story | tail -5 | grep '(haproxy had no frontend for a VIP on n1)'"
on n1 sed -i "s/10.77.0.10:80/$vip:80/" /etc/haproxy/shop.cfg

story "the stats sockets are removed while both proxies refuse their files"
start_over
add_lines "  misspelt keyword"
within 20 "status reports the files" status_has n1 'refuses'
before=$(identity n1)
for node in n1 n2; do on $node rm /run/resource-agents/holdfast-haproxy-haproxy/stats.sock; done
sleep 8
equal "the owner's proxy keeps running" "$before" "$(identity n1)"
check "and serves" is_served_by n1
for node in n1 n2; do on $node sed -i /misspelt/d /etc/haproxy/shop.cfg; done
within 20 "it is restarted once the file is correct" eval "identity n1 | grep -vxF '$before'"

story "a reload is requested while the backup's program is missing"
start_over
on n2 mv /usr/sbin/haproxy /usr/sbin/haproxy.away
check "the request" hf n1 resource reload haproxy
sleep 7
on n2 mv /usr/sbin/haproxy.away /usr/sbin/haproxy
within 30 "the cluster is well once it is back" is_well

for signal in USR1 TTOU; do
    story "after SIG$signal, the proxy keeps a connection but no longer listens"
    start_over
    add_lines "log-forward relay" "  bind *:1514" "  log 127.0.0.1:9 local0" # The master keeps this port open.
    within 20 "both proxies have loaded a section for syslog" both_listen 0.0.0.0:1514
    on client sh -c "setsid sh -c '{ printf GET; sleep 20; } | socat - TCP:$vip:80' >/dev/null 2>&1 </dev/null &"
    within 5 "a client is connected" eval "on n1 ss -Htn state established src $vip:80 | grep ."
    on n1 pkill "-$signal" -n -f "$serving_haproxy"
    within 8 "n2 serves" is_served_by n2
    within 10 "status names the cause" eval "hf n1 status | grep 'stopped listening'"
done

story "it no longer listens, has a check, and no other node is eligible"
start_over
add_lines "frontend local" "  bind :8411" "  default_backend servers"
within 40 "both proxies listen on all addresses" both_listen :8411
check "the check" hf n1 --wait=60 resource meta haproxy set check "http / port 8411"
check "the standby" hf n1 --wait=60 node standby n2
sleep 2
on client sh -c "setsid sh -c '{ printf GET; sleep 20; } | socat - TCP:$vip:80' >/dev/null 2>&1 </dev/null &"
within 5 "a client is connected" eval "on n1 ss -Htn state established src $vip:80 | grep ."
on n1 pkill -TTOU -n -f "$serving_haproxy"
within 3 "it refuses clients" exits 7 on client curl -s "$vip"
within 9 "it is restarted" is_served_by n1
check "the standby ends" hf n1 --wait=60 node online n2
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check

for order in "haproxy-clone:start vip-clone:promote" "haproxy-clone vip-clone"; do
    story "the owner's proxy must stop for good, under the order $order"
    start_over
    # shellcheck disable=SC2086 # the order is split into words
    check "the order" hf n1 --wait=60 configure order first Mandatory: $order
    check "a ban of the proxy takes effect" hf n1 --wait=10 resource ban haproxy-clone n1
    within 3 "n2 serves" is_served_by n2
    check "the ban is lifted" hf n1 --wait=60 resource clear haproxy-clone
    check "one failure is to end a proxy" hf n1 --wait=60 resource meta haproxy-clone set migration-threshold 1
    start_over
    signal_proxy n1 STOP
    within 5 "the VIP leaves a proxy that hangs" is_served_by n2
    check "the threshold is removed" hf n1 --wait=60 resource meta haproxy-clone delete migration-threshold
    check "the order is deleted" hf n1 --wait=60 configure delete first
done

story "an order starts the proxy after the VIP, and the owner loses its servers"
start_over
check "the order" hf n1 --wait=60 configure order late Mandatory: vip-clone:promote haproxy-clone:start
check "the backup's proxy keeps running" listens n2 :80
block_servers n1
within 8 "n2 serves" is_served_by n2
unblock_servers n1
check "the order is deleted" hf n1 --wait=60 configure delete late

story "the backup's proxy dies, and its monitor has on-fail=stop"
start_over
check "the setting" hf n1 --wait=60 configure op_defaults on-fail=stop
mark
signal_proxy n2 KILL
within 10 "status reports it" status_has n1 'haproxy.* n2'
sleep 7
check "n1 serves" is_served_by n1
equal "nothing has moved" 0 "$(moves)"
refute "the proxy is not retried" listens n2 :80
start_over
sleep 3 # the backup's proxy has failed repeatedly, so it must work for that long first
signal_proxy n1 KILL
within 3 "n2 serves when the owner's dies" is_served_by n2
check "the setting is removed" hf n1 --wait=60 configure op_defaults on-fail=restart

story "the owner gets a new MAC address"
start_over
check "it is changed" on n1 ip link set eth0 address 02:00:00:77:00:01
within 2 "the client learns it" eval "on client ip neighbour show $vip | grep 02:00:00:77:00:01"
for machine in n2 arb client; do on $machine ip neighbour flush 10.77.0.1; done

story "the clients' frontend is disabled, and a statistics page remains"
start_over
on n1 sh -c 'printf "frontend stats # misspelt\n  bind :8405 # misspelt\n" >>/etc/haproxy/shop.cfg'
within 40 "the page is there" listens n1 :8405
tell_proxy n1 'disable frontend clients'
within 10 "n2 serves" is_served_by n2
check "status names the cause" eval "hf n1 status | grep 'a frontend of haproxy is disabled'"
tell_proxy n1 'enable frontend clients'

story "the backup's frontend is disabled, and the owner's proxy hangs"
start_over
add_lines "frontend stats" "  bind :8417" "  stats enable"
within 40 "both proxies have a statistics page" both_listen :8417
tell_proxy n2 "disable frontend clients" >/dev/null
within 10 "status reports the backup" status_has n1 'n2: a frontend of haproxy is disabled'
mark
before=$(identity n1)
signal_proxy n1 STOP
within 10 "the proxy is restarted" eval "identity n1 | grep -vxF '$before'"
within 5 "n1 serves again" is_served_by n1
equal "nothing has moved" 0 "$(moves)"

story "both are disabled, and someone runs a cleanup"
tell_proxy n1 "disable frontend clients" >/dev/null
within 10 "status reports the owner" status_has n1 'n1: a frontend of haproxy is disabled'
check "the verdict is down" exits 2 hf n1 status --nagios
check "and stays so" on n1 sh -c 'holdfast resource refresh haproxy &&
    timeout 2 sh -c "while holdfast status --nagios; [ \$? = 2 ]; do sleep 0.02; done" >/tmp/verdicts
    [ $? = 124 ] || ! tail -1 /tmp/verdicts'
for node in n1 n2; do tell_proxy $node "enable frontend clients" >/dev/null; done

story "the proxy dies during its maintenance, which then ends"
start_over
check "the VIP is tied to n1" hf n1 --wait=60 configure location tied vip-clone role=Promoted -inf: n2
check "the maintenance" hf n1 --wait=60 resource maintenance haproxy on
signal_proxy n1 KILL
within 10 "explain names it" eval "hf n1 explain vip | grep 'in maintenance, and is down on this node'"
check "the first verdict other than down comes when clients are served" on n1 timeout 20 sh -c "holdfast resource maintenance haproxy off
    while holdfast status --nagios; [ \$? = 2 ]; do sleep 0.02; done; curl -sf -m 1 -o /dev/null http://$vip/"
check "the VIP is untied" hf n1 configure delete tied

story "two servers get the weight 0 in quick succession"
start_over
add_lines "listen pair" "  bind :8416" "  server a 10.77.0.250:8080" "  server b 10.77.0.250:8080"
within 40 "both proxies have them" both_listen :8416
check "the second draws a warning" on n1 sh -c 'holdfast haproxy weight pair/a 0 &&
    holdfast --dry-run haproxy weight pair/b 0 2>&1 | grep "pair/b is the last working server"'
check "the first is restored" hf n1 --wait=60 haproxy weight pair/a 100%

story "the clients' frontend is disabled, and the other node lacks the servers of a minor backend"
start_over
add_lines "frontend stats" "  bind :8405" "  stats enable" "backend minor" "  server a 127.0.0.1:8083 check inter 500"
on n1 sh -c 'setsid timeout 40 socat TCP-LISTEN:8083,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
within 20 "status reports that backend" status_has n1 'haproxy/minor.*from n2'
within 20 "the owner has loaded the file too" listens n1 :8405
tell_proxy n1 'disable frontend clients'
within 10 "n2 serves" is_served_by n2
on n1 sh -c 'echo "enable frontend clients" | socat - /run/resource-agents/holdfast-haproxy-haproxy/stats.sock; pkill -x socat'

story "a retired frontend is disabled on the backup, and the owner loses its servers"
start_over
add_lines "frontend legacy" "  bind :8406" "  default_backend servers"
within 40 "both proxies have it" both_listen :8406
tell_proxy n2 'disable frontend legacy'
within 10 "status names it" status_has n1 'n2: a frontend of haproxy is disabled.*legacy'
block_servers n1
within 10 "n2 serves" is_served_by n2
unblock_servers n1
tell_proxy n1 'disable frontend legacy'
within 20 "status names it on both nodes" status_has n1 'n1: a frontend of haproxy is disabled'
within 20 "the cluster is not down" exits 1 hf n1 status --nagios
for node in n1 n2; do tell_proxy $node 'enable frontend legacy'; done

story "the only server has the weight 0, and a rule chooses it"
start_over
for node in n1 n2; do
    on $node sed -i.before 's/^ *server \([^ ]*\) .*/  use-server \1 if TRUE\n& weight 0/' /etc/haproxy/shop.cfg
done
check "the file is loaded" hf n1 --wait=60 resource reload haproxy
within 10 "the backup has that weight" eval "tell_proxy n2 'get weight servers/10.77.0.250:8080' | grep '^0'"
sleep 3
check "the cluster is well" is_well
block_servers n1
within 10 "n2 serves" is_served_by n2
unblock_servers n1
for node in n1 n2; do on $node mv /etc/haproxy/shop.cfg.before /etc/haproxy/shop.cfg; done
check "the former file is loaded" hf n1 --wait=60 resource reload haproxy

story "someone renames the owner's backend, and reloads HAProxy with a signal"
start_over
mark
on n1 sed -i.before 's/backend servers/backend renamed/' /etc/haproxy/shop.cfg
on n1 pkill -USR2 -o -x haproxy
within 5 "it is loaded" eval "tell_proxy n1 'show backend' | grep renamed"
sleep 3
equal "nothing has moved" 0 "$(moves)"
on n1 mv /etc/haproxy/shop.cfg.before /etc/haproxy/shop.cfg
check "the former file is loaded" hf n1 --wait=60 resource reload haproxy

story "a retired backend has lost its server"
add_lines 'backend retired' '  server old 10.77.0.250:9 check'
check "the file is loaded" hf n1 --wait=60 resource reload haproxy
within 10 "status reports it" status_has n1 'all backend servers of haproxy/retired'
check "that is no outage" exits 1 hf n1 status --nagios

story "a backend is disabled on the backup, and the owner loses a minor one"
start_over
on client sh -c 'setsid timeout 60 socat TCP-LISTEN:8084,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
add_lines "frontend minor" "  bind :8407" "  default_backend minor" "backend minor" "  server a 10.77.0.250:8084 check inter 500"
within 40 "both proxies have it" both_listen :8407
tell_proxy n2 'disable server servers/10.77.0.250:8080'
within 10 "the cluster is degraded" exits 1 hf n1 status --nagios
mark
on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8084 reject with tcp reset'
within 20 "status reports the minor backend" status_has n1 'haproxy/minor.*from n1'
sleep 3
equal "nothing has moved" 0 "$(moves)"
unblock_servers n1
within 20 "that backend has recovered" eval "! status_has n1 haproxy/minor"
tell_proxy n2 'enable server servers/10.77.0.250:8080'

story "it is disabled on one node after the other, and later only on the owner"
within 20 "the cluster is well" is_well
mark
for verb in disable enable; do
    for node in n1 n2; do tell_proxy $node "$verb server minor/a"; done
    sleep 3
done
equal "nothing has moved" 0 "$(moves)"
tell_proxy n1 'disable server servers/10.77.0.250:8080'
within 8 "n2 serves" is_served_by n2
tell_proxy n1 'enable server servers/10.77.0.250:8080'
within 5 "the timeline has the reason" since_mark 'moved from n1 to n2.*too few working servers'

story "a server is drained, although its agent check answers 'ready'"
start_over
on client sh -c 'setsid timeout 40 socat TCP-LISTEN:8096,fork,reuseaddr "SYSTEM:echo up ready" >/dev/null 2>&1 </dev/null &'
add_lines "listen told" "  bind :8408" "  server a 10.77.0.250:8080 check agent-check agent-port 8096 agent-inter 200"
within 40 "both proxies have it" both_listen :8408
check "the drain" hf n1 --wait=60 haproxy drain told/a
sleep 1
check "it lasts" eval "tell_proxy n1 'show stat' | grep '^told,a,.*DRAIN'"
check "the drain is withdrawn" hf n1 --wait=60 haproxy ready told/a
tell_proxy n1 'set server told/a state drain'
within 3 "the agent check works again" eval "tell_proxy n1 'show stat' | grep '^told,a,.*,UP,'"

story "each node lacks the servers of another VIP"
start_over
on client sh -c 'cd /tmp/site && setsid timeout 90 python3 -m http.server 8085 >/dev/null 2>&1 </dev/null &'
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "follows the proxy" hf n1 --wait=60 configure colocation proxied 1000: second-clone:Promoted haproxy-clone
check "and is on n1" hf n1 --wait=60 resource move second n1
for node in n1 n2; do on $node sh -c 'echo "10.77.0.101 second.example" >>/etc/hosts'; done
# shellcheck disable=SC2016 # HAProxy expands it
add_lines global "  setenv SECOND second.example" "listen second" '  bind "${SECOND}:81"' "  server inner abns@second" \
    "listen inner" "  bind abns@second" "  server a 10.77.0.250:8085 check inter 500"
within 40 "both proxies have its frontend" both_listen :81
block_servers n2
on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8085 reject with tcp reset'
within 10 "the second VIP moves to n2" eval "hf n1 resource locate second | grep -x n2"
within 5 "it is served" on client curl -fsS -m 1 -o /dev/null http://10.77.0.101:81/
check "n1 still serves the first" is_served_by n1
within 10 "status reports both backends" eval "hf n1 status --brief | grep -c 'all backend servers' | grep -x 2"
within 5 "the cluster is only degraded" exits 1 hf n1 status --nagios
unblock_servers n1 && unblock_servers n2
check "the VIP is deleted" hf n1 --wait=60 configure delete proxied second-clone second

story "the only server of a second VIP is drained on all nodes"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "follows the proxy" hf n1 --wait=60 configure colocation proxied 1000: second-clone:Promoted haproxy-clone
add_lines "listen second" "  bind ::ffff:10.77.0.101:81" "  server a 10.77.0.250:8080 check inter 500"
within 40 "both proxies have its frontend" both_listen :81
refute "its mapped address is not taken for a foreign one" eval "hf n1 check | grep 'neither a VIP' || hf n2 check | grep 'neither a VIP'"
within 10 "the cluster is well" is_well
for node in n1 n2; do tell_proxy $node 'set server second/a state drain'; done
within 10 "status reports the outage" status_has n1 'no usable server for the clients of second'
check "and is critical" exits 2 hf n1 status --nagios
for node in n1 n2; do tell_proxy $node 'set server second/a state ready'; done
within 10 "the cluster is well again" is_well
check "the VIP is deleted" hf n1 --wait=60 configure delete proxied second-clone second

story "someone removes the pid file, and the owner loses its servers"
start_over
on n1 rm /run/resource-agents/holdfast-haproxy-haproxy/pid
block_servers n1
within 15 "n2 serves" is_served_by n2
unblock_servers n1

story "the main backend is drained on all nodes, and a minor one works"
start_over
add_lines "listen minor" "  bind :8407" "  server a 10.77.0.250:8080 check inter 500"
within 40 "both proxies have it" both_listen :8407
within 10 "the cluster is well" is_well
check "the server is drained" hf n1 --wait=60 haproxy drain servers/10.77.0.250:8080
within 10 "status reports it" status_has n1 'has a backend for vip with only drained servers'
check "the cluster is degraded" exits 1 hf n1 status --nagios
check "the drain is withdrawn" hf n1 --wait=60 haproxy ready servers/10.77.0.250:8080
within 10 "the cluster is well again" is_well

story "a server is drained while the backup is in maintenance"
start_over
add_lines "listen minor" "  bind :8410" "  server a 10.77.0.250:8080 check inter 500"
within 40 "both proxies have its backend" both_listen :8410
check "the maintenance" hf n1 --wait=60 node maintenance n2
check "the drain draws a warning" eval "hf n1 --wait=60 haproxy drain minor/a 2>&1 | grep 'does not take effect yet.*on n2'"
sleep 3
mark
check "the maintenance ends" hf n1 --wait=60 node ready n2
sleep 4
equal "nothing has moved" 0 "$(moves)"
check "the drain is withdrawn" hf n1 --wait=60 haproxy ready minor/a

story "one server is drained, and the backup has disabled the other"
start_over
add_lines "listen pair" "  bind :8408" "  server a 10.77.0.250:8080 check inter 500" "  server b 10.77.0.250:8080 check inter 500"
within 40 "both proxies have the backend" both_listen :8408
check "the drain" hf n1 --wait=60 haproxy drain pair/b
tell_proxy n2 'disable server pair/a'
within 10 "status names the backup" status_has n1 'all backend servers of haproxy/pair .*as seen from n2'
check "the cluster is degraded" exits 1 hf n1 status --nagios
within 10 "the backup is not called ready" status_has n1 'promoted on n1, not ready on n2'
tell_proxy n2 'enable server pair/a'
check "the drain is withdrawn" hf n1 --wait=60 haproxy ready pair/b

story "a backend gets its servers at run time, but only on the backup"
start_over
add_lines "frontend api" "  bind :8406" "  default_backend dynamic" "backend dynamic" "  balance roundrobin"
within 40 "both proxies have it" both_listen :8406
sleep 3
check "the VIP stays while no node has a server" is_served_by n1
tell_proxy n2 'add server dynamic/a 10.77.0.250:8080; enable server dynamic/a'
within 10 "n2 serves" is_served_by n2
within 10 "status reports the other node" status_has n1 'on n1 has no server for some clients of vip, unlike on n2'

story "the clients' frontend is shut down"
start_over
on n1 sh -c 'printf "frontend stats # misspelt\n  bind :8405 # misspelt\n" >>/etc/haproxy/shop.cfg'
within 40 "the page is there" listens n1 :8405
tell_proxy n1 'shutdown frontend clients'
within 10 "n2 serves" is_served_by n2
check "the proxies are restarted" hf n1 resource restart haproxy-clone

story "the owner's frontend is limited to no connections"
start_over
within 20 "the earlier edit has been unloaded" eval "! listens n1 :8405"
tell_proxy n1 'set maxconn frontend clients 0'
within 10 "n2 serves" is_served_by n2
within 10 "the timeline names the cause" eval "hf n1 history story | grep '(haproxy had a disabled frontend on n1)'"
before=$(lab log n1 | grep -c 'problem on this node: a frontend')
check "the proxies are restarted" hf n1 resource restart haproxy-clone
equal "the new instance is not reported" "$before" "$(lab log n1 | grep -c 'problem on this node: a frontend')"

story "a changed file has a port that is in use"
start_over
on n1 sh -c 'setsid socat TCP-LISTEN:8404 - >/dev/null 2>&1 </dev/null &'
mark
on n1 sh -c 'printf "frontend taken # misspelt\n  bind :8404 # misspelt\n" >>/etc/haproxy/shop.cfg'
within 40 "status reports it" eval "hf n1 status | grep 'cannot listen on .*8404.*socat'"
check "n1 still serves" is_served_by n1
equal "nothing has moved" 0 "$(moves)"

story "the owner has only a backup server left"
start_over
for node in n1 n2; do on $node sh -c 'echo "  server sorry 127.0.0.1:8099 backup # misspelt" >>/etc/haproxy/shop.cfg'; done
check "the proxies are reloaded" hf n1 resource reload haproxy
block_servers n1
within 10 "n2 serves" is_served_by n2
unblock_servers n1

story "a rule needs two servers, and the owner has lost one"
start_over
on client sh -c 'cd /tmp/site && setsid timeout 60 python3 -m http.server 8086 >/dev/null 2>&1 </dev/null &'
add_lines "  server second 10.77.0.250:8086 check" "  http-request return status 503 if { nbsrv lt 2 }" "frontend own" "  bind :8411" \
    "  default_backend servers"
within 40 "both proxies have loaded that" both_listen :8411
within 20 "the cluster is well" is_well
block_servers n1
within 8 "n2 serves" is_served_by n2
within 10 "the timeline names the cause" eval "hf n1 history story | grep 'moved from n1 to n2' | tail -1 | grep 'too few'"
unblock_servers n1

story "a second VIP is configured for a frontend in the proxy's own file"
start_over
add_lines "frontend second" "  bind 10.77.0.101:8412" "  default_backend servers"
within 40 "both proxies have loaded that" both_listen 10.77.0.101:8412
check "it follows that proxy" eval "hf n1 --wait=60 configure haproxy 10.77.0.101/24 id=second | grep 'where haproxy-clone is running'"
check "the command can be repeated" hf n1 configure haproxy 10.77.0.101/24 id=second
check "an address without a frontend is previewed" preview resource param second set ip 10.77.0.102
check "and draws a warning" grep 'has no frontend for second' "$scratch/preview"
within 20 "the cluster is well" is_well
check "it is deleted" hf n1 --wait=60 --force configure delete second-clone second

story "an edit on the owner removes the default backend, but leaves another"
start_over
for node in n1 n2; do
    on $node sed -i 's|^frontend clients|&\n  use_backend api if { path_beg /api } # misspelt|' /etc/haproxy/shop.cfg
done
add_lines "backend api" "  server a 10.77.0.250:8080 check" "frontend own" "  bind :8414" "  default_backend servers"
within 40 "both proxies have loaded that" both_listen :8414
within 20 "the cluster is well" is_well
on n1 sed -i.good '/default_backend servers$/d' /etc/haproxy/shop.cfg
within 15 "n2 serves" is_served_by n2
within 10 "status reports the other node" status_has n1 'on n1 has no server for some clients of vip, unlike on n2'
on n1 cp /etc/haproxy/shop.cfg /root/bad.cfg
on n1 cp /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg
check "the good file becomes a managed one" hf n1 file add /etc/haproxy/shop.cfg
check "a push of the other warns" eval "hf n1 --dry-run file push /etc/haproxy/shop.cfg --from /root/bad.cfg 2>&1 | grep 'no longer has a default'"
on n1 sh -c "sed 's/^backend servers/&\n  disabled/' /etc/haproxy/shop.cfg >/root/bad.cfg"
check "so does one that disables the default" eval "hf n1 --dry-run file push /etc/haproxy/shop.cfg --from /root/bad.cfg 2>&1 | grep 'servers, which is disabled'"
check "the file is released" hf n1 file remove /etc/haproxy/shop.cfg
within 30 "the cluster is well" is_well
check "the VIP is moved to n1" hf n1 --wait=60 resource move vip n1
on n1 cp /root/bad.cfg /etc/haproxy/shop.cfg
within 15 "the VIP leaves a disabled default backend" is_served_by n2
on n2 sed -i.good 's/^backend servers/&\n  disabled/' /etc/haproxy/shop.cfg
within 15 "it is noted if all nodes have it" eval "hf n1 cluster health | grep 'haproxy has no server for some clients of vip'"
for node in n1 n2; do on $node sh -c "sed '/^ *server /d' /etc/haproxy/shop.cfg.good >/etc/haproxy/shop.cfg"; done
within 15 "files without any server are an outage" status_has n1 'haproxy has no server for the clients of vip'
for node in n1 n2; do on $node cp /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg; done

story "an edit on the owner mistypes the address"
start_over
on n1 sh -c 'printf "frontend stats # misspelt\n  bind :8405 # misspelt\n  stats enable # misspelt\n" >>/etc/haproxy/shop.cfg'
on n1 sh -c 'cp /etc/haproxy/shop.cfg /root/good.cfg && sed -i "s/^\( *bind \)[^ ]*:80/\110.77.0.109:80/" /etc/haproxy/shop.cfg'
within 15 "n2 serves" is_served_by n2
within 10 "the timeline names the cause" eval "hf n1 history story | grep '(haproxy had no frontend for a VIP on n1)'"
on n1 cp /root/good.cfg /etc/haproxy/shop.cfg

for edit in '/^ *server /d' '/default_backend/d' 's/^frontend clients/&\n  disabled/' 's/^backend .*/&\n  disabled/' \
    's/bind [^ ]*:80$/bind 127.0.0.1:80/' 's/bind [^ ]*:80$/bind :::80 v6only/'; do
    story "an edit on the owner leaves a valid file that serves nobody: $edit"
    start_over
    within 20 "the file is loaded again" eval "! listens n1 10.77.0.109:80"
    on n1 sh -c 'printf "listen page # misspelt\n  bind :8405 # misspelt\n  stats enable # misspelt\n" >>/etc/haproxy/shop.cfg'
    within 20 "a statistics page is added" listens n1 :8405
    sleep 2
    check "that moves nothing" has_vip n1
    on n1 sed -i.good "$edit" /etc/haproxy/shop.cfg
    within 15 "n2 serves" is_served_by n2
    on n1 mv /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg
    check "the proxies are reloaded" hf n1 resource reload haproxy
done

story "the owner's kernel keeps IPv4 clients from a wildcard address of IPv6"
start_over
on n1 sh -c 'echo 1 >/proc/sys/net/ipv6/bindv6only'
on n1 sed -i.good 's/bind [^ ]*:80$/bind :::80/' /etc/haproxy/shop.cfg
within 15 "n2 serves" is_served_by n2
on n1 sh -c 'echo 0 >/proc/sys/net/ipv6/bindv6only && mv /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg'
check "the proxies are reloaded" hf n1 resource reload haproxy

story "the proxy freezes again and again, each time too briefly to count as hung"
start_over
worker=$(on n1 pgrep -n -x haproxy)
on n1 sh -c "for round in 1 2 3 4 5 6; do kill -STOP $worker || exit; sleep 2.2; kill -CONT $worker; sleep 0.1; done" 2>/dev/null &
within 12 "n2 serves" is_served_by n2
wait $!

story "a condition leaves out the owner's bind line"
start_over
check "the files are saved" on n1 cp /etc/haproxy/shop.cfg /tmp/plain.cfg
# shellcheck disable=SC2016 # HAProxy expands the variable
on n1 sed -i 's/^ *bind .*:80.*/.if streq("$HAPROXY_LOCALPEER",n1)\n  bind 10.77.0.1:80\n.else\n&\n.endif/' /etc/haproxy/shop.cfg
within 20 "n2 serves" is_served_by n2
on n1 cp /tmp/plain.cfg /etc/haproxy/shop.cfg

story "a monitor page remains when the owner's address is mistyped"
start_over
add_lines "frontend health" "  mode http" "  bind :8410" "  monitor-uri /ping"
within 40 "both proxies have it" both_listen :8410
check "the file is saved" on n1 cp /etc/haproxy/shop.cfg /tmp/plain.cfg
on n1 sed -i 's/^ *bind .*:80.*/  bind 10.77.0.1:80/' /etc/haproxy/shop.cfg
within 20 "n2 serves" is_served_by n2
on n1 cp /tmp/plain.cfg /etc/haproxy/shop.cfg

story "so does a frontend that only says that HAProxy is alive"
start_over
add_lines "frontend alive" "  mode http" "  bind *:8411" "  http-request return status 200"
within 40 "both proxies have it" both_listen :8411
for node in n1 n2; do check "the file of $node is saved" on $node cp /etc/haproxy/shop.cfg /tmp/plain.cfg; done
on n1 sed -i "s/^\\( *bind \\)$vip:80/\\110.77.0.10:80/" /etc/haproxy/shop.cfg
within 20 "n2 serves" is_served_by n2
on n2 sed -i "s/^ *bind $vip:80.*/&\\n  disabled/" /etc/haproxy/shop.cfg
within 20 "the verdict is down if no node serves" exits 2 hf n1 status --nagios
for node in n1 n2; do on $node cp /tmp/plain.cfg /etc/haproxy/shop.cfg; done

story "a forgotten HAProxy shares the owner's port"
start_over
put n1 /tmp/old.cfg <<CONFIG
listen old
  mode http
  bind $vip:80
CONFIG
on n1 haproxy -q -D -p /tmp/old.pid -f /tmp/old.cfg
within 8 "n2 has the VIP" has_vip n2
within 5 "status names the cause" status_has n1 "n1: another process takes clients of haproxy.*$vip:80"
within 10 "so does the timeline" eval "hf n1 history story | grep 'haproxy shared its port with another process on n1'"
on n1 pkill -F /tmp/old.pid

story "a typo in the address is repaired on both nodes"
start_over
for node in n1 n2; do on $node sed -i "s/$vip:80/10.77.0.110:80/" /etc/haproxy/shop.cfg; done
for node in n1 n2; do within 30 "$node has loaded the typo" status_has n1 "$node.*no frontend with a backend"; done
sleep 3 # for a move to the node that has loaded it last
mark
for node in n1 n2; do on $node sed -i "s/10.77.0.110:80/$vip:80/" /etc/haproxy/shop.cfg; done
check "both are reloaded" hf n1 resource reload haproxy
within 20 "the cluster is well" is_well
equal "the VIP has not left n1" 0 "$(since_mark 'moved from n1')"

story "the owner's file ties its port to the loopback interface"
start_over
on n1 sed -i "s/$vip:80/& interface lo/" /etc/haproxy/shop.cfg
within 20 "n2 has the VIP" has_vip n2
check "status is not healthy" exits 1 hf n1 status --nagios
on n1 sed -i 's/ interface lo//' /etc/haproxy/shop.cfg
check "the proxies are reloaded" hf n1 resource reload haproxy

story "an inactive branch has a foreign address"
start_over
add_lines ".if defined(NOWHERE)" "listen other" "  bind 10.77.0.119:8443" "  server a 10.77.0.250:8080" ".endif" \
    "listen mark" "  bind :8409" "  server a 10.77.0.250:8080"
within 40 "both proxies have loaded it" both_listen :8409
sleep 5 # for the facts about the new file
within 20 "the cluster is well" is_well

story "an edit on the owner has a misspelt keyword, so it is not loaded"
start_over
within 20 "n1 serves" is_served_by n1
mark
on n1 sed -i.good 's/default_backend/default_backed/' /etc/haproxy/shop.cfg
within 20 "status reports it" status_has n1 'refuses its configuration'
sleep 2
equal "nothing has moved" 0 "$(moves)"
on n1 mv /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg

story "the proxy dies, and the other one has no server"
start_over
block_servers n2
within 20 "status reports that" status_has n1 'all backend servers'
sleep 3
mark
signal_proxy n1 KILL
sleep 0.5
within 3 "n1 serves again" is_served_by n1
equal "nothing has moved" 0 "$(moves)"
unblock_servers n2

story "it dies twice, and the other one has no server"
start_over
block_servers n2
within 10 "status reports that" status_has n1 'all backend servers.*from n2'
mark
for failure in 1 2; do
    signal_proxy n1 KILL
    sleep 3
    check "n1 serves after failure $failure" is_served_by n1
done
equal "nothing has moved" 0 "$(moves)"
unblock_servers n2

story "the proxy dies, and the other one lacks the main backend"
start_over
on client sh -c 'setsid timeout 90 socat TCP-LISTEN:8083,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
add_lines "listen minor" "  bind :8405" "  server a 10.77.0.250:8083 check inter 500"
within 20 "both have loaded the file" both_listen :8405
block_servers n2
within 20 "status reports that" status_has n1 'all backend servers.*from n2'
sleep 12 # An earlier failure would make this one a crash loop.
mark
signal_proxy n1 KILL
sleep 0.5
within 3 "n1 serves again" is_served_by n1
sleep 3
equal "nothing has moved" 0 "$(moves)"
break_proxy n1
within 5 "the VIP does leave a proxy that cannot start" has_vip n2
unblock_servers n2
on client pkill -f TCP-LISTEN:8083

story "a server fails for both nodes, and the backup checks it much later"
start_over
on n1 sed -i 's/^\( *server .*\)/\1 inter 8s fall 1 # slow/' /etc/haproxy/shop.cfg
on n2 sed -i 's/^\( *server .*\)/\1 inter 8s fall 1 # slow/' /etc/haproxy/shop.cfg
check "the proxies are reloaded" hf n1 resource reload haproxy
sleep 3
mark
block_servers n1
within 15 "the owner has noticed it" eval "tell_proxy n1 'show stat' | grep L4CON"
# The backup's next check is the first to fail, as if both had lost the server at the same moment.
block_servers n2
within 15 "status reports it" status_has n1 'all backend servers'
sleep 10
equal "nothing has moved" 0 "$(moves)"
for node in n1 n2; do
    unblock_servers $node
    on $node sed -i 's/ inter 8s fall 1 # slow//' /etc/haproxy/shop.cfg
done
check "the proxies are reloaded again" hf n1 resource reload haproxy

story "the servers return on a node that a move has asked for"
start_over
within 20 "the file is loaded again" eval "! listens n1 10.77.0.109:80"
on n1 sed -i 's/^\( *server .*\)/\1 rise 5 # slow/' /etc/haproxy/shop.cfg
check "the proxies are reloaded" hf n1 resource reload haproxy
check "the move" hf n1 --wait=60 resource move vip n1 --for 1h
block_servers n1
within 10 "n2 serves" is_served_by n2
unblock_servers n1
within 20 "the VIP returns" has_vip n1
check "but not before its proxy serves" served
check "the move is cleared" hf n1 resource clear vip
on n1 sed -i 's/ rise 5 # slow//' /etc/haproxy/shop.cfg

story "the worker hangs just before a reload, and keeps its port"
start_over
on n1 sh -c 'master=$(cat /run/resource-agents/holdfast-haproxy-haproxy/pid); pkill -STOP -P "$master"; kill -USR2 "$master"'
within 6 "n2 serves" is_served_by n2
within 40 "the worker is gone" eval "! on n1 pgrep -r T -x haproxy"

story "an old worker hangs after it has handed its port over"
start_over
mark
(printf 'GET / HTTP/1.0\r\n' && sleep 8) | on client socat - "TCP:$vip:80" >/dev/null 2>&1 &
sleep 1
check "the old worker hangs" on n1 sh -c 'master=$(cat /run/resource-agents/holdfast-haproxy-haproxy/pid); old=$(pgrep -n -P "$master")
    kill -USR2 "$master" && sleep 1 && kill -STOP "$old"'
sleep 5
check "the cluster is well" is_well
equal "nothing has moved" 0 "$(moves)"
on n1 pkill -CONT -x haproxy
wait $!

story "idle connections fill the stats socket"
start_over
on n1 python3 -c 'import socket, time
idle = [socket.socket(socket.AF_UNIX) for _ in range(110)]
for each in idle: each.connect("/run/resource-agents/holdfast-haproxy-haproxy/stats.sock")
time.sleep(6)' &
within 5 "status reports it" status_has n1 'its servers are not watched'
wait $!
check "n1 still serves" is_served_by n1
within 15 "the cluster is well again" is_well

story "a standby with an open connection is undone, and the other proxy dies"
start_over
(printf 'GET / HTTP/1.0\r\n' && sleep 9) | on client socat - "TCP:$vip:80" >/dev/null 2>&1 &
sleep 1
check "the standby" hf n1 node standby n1
within 5 "n2 serves" is_served_by n2
check "it is undone" hf n1 node online n1
break_proxy n2
within 4 "n1 serves" is_served_by n1
wait $!

story "a proxy has failed twice and recovered, and returns from standby while the other is dead"
start_over
for round in 1 2; do
    signal_proxy n2 KILL
    sleep 2
    within 15 "n2 has recovered from failure $round" is_well
    sleep 4
done
check "the standby" hf n1 --wait=60 node standby n2
break_proxy n1
check "it ends" hf n1 node online n2
within 2 "n2 serves" is_served_by n2

story "a standby leaves a client of the node's own address its time"
start_over
add_lines "frontend own" "  bind :8407" "  default_backend servers"
within 40 "both proxies have it" both_listen :8407
(printf 'GET / HTTP/1.0\r\n' && sleep 4 && printf '\r\n' && sleep 1) | on client socat - TCP:10.77.0.1:8407 >"$scratch/late" &
sleep 1
check "the standby" hf n1 node standby n1
wait $!
check "the client has its answer" grep '200 OK' "$scratch/late"
check "the standby ends" hf n1 --wait=60 node online n1

story "the backup's proxy is retried, and the owner's is left alone"
start_over
signal_proxy n1 KILL
within 20 "the owner's has an old failure" eval "hf n1 status | grep 'haproxy.* on n1'"
within 20 "and runs again" listens n1 :80
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
break_proxy n2
within 20 "it cannot start on n2" eval "hf n1 status | grep 'haproxy start on n2'"
before=$(probes n1) retries=$(probes n2)
within 20 "it is retried" eval "[ \$(probes n2) -gt $retries ]"
equal "n1 was not probed, so status has known all the time that it runs" "$before" "$(probes n1)"

story "the proxy hangs together with the runner"
start_over
on n1 pkill -STOP -x holdfast-runner
signal_proxy n1 STOP
sleep 3.6
refute "status is not healthy" is_well
on n1 pkill -CONT -x holdfast-runner
within 15 "n2 serves" is_served_by n2

story "the stats socket is removed"
start_over
on n1 rm /run/resource-agents/holdfast-haproxy-haproxy/stats.sock
within 20 "the proxy is restarted" on n1 test -S /run/resource-agents/holdfast-haproxy-haproxy/stats.sock

story "a tracked item is down on the backup, and the owner loses its servers"
start_over
check "it is tracked" hf n1 --wait=60 resource param vip set track_script "! file=/run/ill"
on n2 sh -c 'echo 1 >/run/ill'
within 10 "status reports it" status_has n1 'n2 has a fault'
block_servers n1
within 6 "n2 serves" is_served_by n2
unblock_servers n1
within 20 "the VIP returns to the node without a fault" is_served_by n1

story "it is down on both nodes, and the backup leaves and returns"
on n1 sh -c 'echo 1 >/run/ill'
within 10 "status reports it" status_has n1 'n1 has a fault'
before=$(lock_token n1)
check "standby" hf n1 --wait=60 node standby n2
hf n1 --wait=60 node online n2 >/dev/null 2>&1
equal "the owner has kept its lock" "${before:-none}" "$(lock_token n1)"
block_servers n1
within 6 "the VIP still leaves a proxy without servers in time" is_served_by n2
unblock_servers n1
check "nothing is tracked" hf n1 resource param vip delete track_script

story "an administrator disables the servers of one node"
start_over
tell_proxy n1 'disable server servers/10.77.0.250:8080'
within 8 "n2 serves" is_served_by n2
tell_proxy n1 'enable server servers/10.77.0.250:8080'

story "a server that was disabled by hand is set ready"
start_over
server=$(hf n1 --json haproxy status | jq -r '.proxies[0].servers[0].server')
for node in n1 n2; do tell_proxy $node "disable server $server" >/dev/null; done
check "the command is refused" says 'was not drained by Holdfast' hf n1 haproxy ready "$server"
check "the hint is followed" eval "hf n1 --wait=60 haproxy drain $server && hf n1 haproxy ready $server"
check "the command can be repeated at once" hf n1 haproxy ready "$server"
within 5 "clients are served" served

story "a move follows a refresh at once"
start_over
for node in n2 n1 n2 n1; do
    check "the VIP is moved to $node" on n1 sh -c "holdfast resource refresh && holdfast --wait=60 resource move vip $node"
done

story "a timed move follows one that left no constraint"
start_over
check "it succeeds" hf n1 resource move vip n2 --for 1h
check "n2 serves" is_served_by n2
check "it is cleared" hf n1 resource clear vip

story "a check of the proxy fails on all nodes"
start_over
on client touch /tmp/site/flag
check "it is added" hf n1 --wait=60 resource meta haproxy set check "http /flag at 10.77.0.250 port 8080"
within 10 "it passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'proven-haproxy'"
sleep 2
mark
on client rm /tmp/site/flag
sleep 6
within 20 "the verdict is down" exits 2 hf n1 status --nagios
equal "nothing has moved" 0 "$(moves)"
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check

story "it fails for a lost server until the proxies are restarted, and another backend works"
start_over
on client sh -c 'cd /tmp/site && setsid python3 -m http.server 8081 >/dev/null 2>&1 </dev/null &'
add_lines "listen api" "  bind :81" "  server a 10.77.0.250:8081 check inter 1s" "frontend asked" "  bind :82" "  default_backend servers"
within 40 "the proxies have loaded that" both_listen :82
check "the check is added" hf n1 --wait=60 resource meta haproxy set check "http / port 82"
within 10 "it passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'proven-haproxy'"
sleep 2
mark
before=$(identity n1)
block_servers n2
sleep 1
block_servers n1
within 100 "the owner's proxy is restarted" eval "identity n1 | grep -vxF '$before'"
sleep 3
equal "nothing has moved" 0 "$(moves)"
unblock_servers n1 && unblock_servers n2
on client pkill -KILL -f 'http.server 8081'
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check

story "what the owner's check asks stalls again and again"
start_over
for node in n1 n2; do on $node sh -c 'setsid python3 -m http.server 8083 >/dev/null 2>&1 </dev/null & echo $! >/run/asked.pid'; done
within 10 "it listens" both_listen :8083
check "the check is added" hf n1 --wait=60 resource meta haproxy set check "http / port 8083"
within 30 "it passes on both nodes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep -c 'proven-haproxy' | grep -x 2"
on n1 sh -c 'for _ in 1 2 3 4 5 6 7; do pkill -STOP -F /run/asked.pid; sleep 3.3; pkill -CONT -F /run/asked.pid; sleep 0.6; done' &
within 26 "n2 serves" is_served_by n2
wait $!
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check
for node in n1 n2; do on $node pkill -F /run/asked.pid; done

story "the proxy is renamed while a client is connected to the backup"
start_over
add_lines "frontend own" "  bind :82" "  default_backend servers"
within 40 "the proxies have a port on the nodes' addresses" both_listen :82
on client sh -c "setsid timeout 12 sh -c '(printf \"GET / HTTP/1.1\\r\\n\"; sleep 12) | socat - TCP:10.77.0.2:82' >/dev/null 2>&1 &"
within 5 "that client is connected" eval "on n2 ss -Htn state established src 10.77.0.2:82 | grep ."
before=$(identity n1)
check "the change" hf n1 --force configure rename haproxy front
within 6 "n1 has a new proxy" eval "identity n1 | grep -vxF '$before'"
check "the change is undone" hf n1 --force --wait=60 configure rename front haproxy
start_over
within 40 "the proxies have their former file again" eval "! listens n1 :82 && ! listens n2 :82"

story "a server hangs behind the check of both proxies"
start_over
on client sh -c 'cd /tmp/site && setsid python3 -m http.server 8081 >/dev/null 2>&1 </dev/null &'
check "the check is added" hf n1 --wait=60 resource meta haproxy set check "http / at 10.77.0.250 port 8081"
within 10 "it passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'proven-haproxy'"
sleep 2
before=$(identity n1)
on client pkill -STOP -f 'http.server 8081'
within 10 "status reports the check" status_has n1 'the check of haproxy fails'
sleep 3
equal "the proxy is not restarted" "${before:-none}" "$(identity n1)"
on client pkill -KILL -f 'http.server 8081'
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check

story "a server fails only the requests of clients, and HAProxy observes them"
start_over
on client sh -c 'setsid socat TCP-LISTEN:8082,fork,reuseaddr "SYSTEM:read line; echo HTTP/1.0 500 Sick; echo" >/dev/null 2>&1 </dev/null &'
for node in n1 n2; do
    on $node sh -c 'printf "%s # misspelt\n" "listen api" "  mode http" "  bind :81" \
        "  server a 10.77.0.250:8082 check observe layer7 error-limit 3 on-error mark-down" >>/etc/haproxy/shop.cfg'
done
for node in n1 n2; do within 40 "$node has loaded that" listens $node :81; done
sleep 3
mark
on client timeout 12 sh -c "while :; do curl -s -m 1 http://$vip:81/; sleep 0.1; done" >"$scratch/answers"
check "the server was marked down" grep -q 503 "$scratch/answers"
equal "nothing has moved" 0 "$(moves)"
on client pkill -x socat

story "a change restarts the proxies while a client is slow"
start_over
on client sh -c "setsid timeout 12 sh -c '(printf \"GET / HTTP/1.1\\r\\n\"; sleep 12) | socat - TCP:$vip:80' >/dev/null 2>&1 &"
within 5 "that client is connected" eval "on n1 ss -Htn state established src $vip:80 | grep ."
check "the change" hf n1 resource param haproxy set options "-L lb"
within 5 "n1 has a new proxy" runs n1 'haproxy .*-L lb'
check "explain names both instances" eval "hf n1 --wait=60 cluster settle && hf n1 explain haproxy | grep -E 'now: runs on n., n.'"
check "a file that is missing draws a warning" eval "hf n1 --dry-run resource param haproxy set config /etc/haproxy/none.cfg 2>&1 |
    grep 'cannot start again.*does not exist'"
check "the change is undone" hf n1 --wait=60 resource param haproxy delete options

story "a change restarts the proxies, and the owner's is slow to start"
start_over
for node in n1 n2; do
    printf '#!/bin/sh\ncase " $* " in *" -c "*) ;; *) [ ! -e /run/slow ] || sleep 5 ;; esac\nexec /usr/sbin/haproxy "$@"\n' |
        on $node install -D /dev/stdin /usr/local/lib/haproxy
done
on n1 touch /run/slow
check "the change" hf n1 resource param haproxy set binary /usr/local/lib/haproxy
within 7 "n2 serves" is_served_by n2
within 5 "the timeline has the reason" eval "hf n1 history story | grep 'to n2 (haproxy was not ready on n1)'"
on n2 touch /run/slow
check "the cluster settles" settled n1
check "another change" hf n1 resource param haproxy set options "-L lb"
within 6 "status reports that nothing serves" eval "exits 2 hf n1 status --nagios && status_has n1 'haproxy is still starting'"
for node in n1 n2; do on $node rm /run/slow; done
for name in binary options; do check "$name is removed" hf n1 --wait=60 resource param haproxy delete $name; done

story "a check fails while the proxies refuse their files"
start_over
on client touch /tmp/site/flag
check "it is added" hf n1 --wait=60 resource meta haproxy set check "http /flag at 10.77.0.250 port 8080"
within 10 "it passes" eval "on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'proven-haproxy'"
for node in n1 n2; do on $node sh -c 'echo "  misspelt keyword" >>/etc/haproxy/shop.cfg'; done
on client rm /tmp/site/flag
within 10 "status reports the check" status_has n1 'the check of haproxy fails'
sleep 3
check "n1 still serves" is_served_by n1
check "the check is removed" hf n1 resource meta haproxy delete check

story "the proxy dies while the other node's is finishing its connections"
start_over
add_lines "frontend own" "  bind :8407" "  default_backend servers"
within 40 "both proxies have a port on their own address" both_listen :8407
on client sh -c "setsid timeout 12 sh -c '(printf \"GET / HTTP/1.1\\r\\n\"; sleep 12) | socat - TCP:10.77.0.1:8407' >/dev/null 2>&1 &"
within 5 "a client is connected to n1" eval "on n1 ss -Htnp state established sport :8407 | grep haproxy"
check "n1 goes to standby" hf n1 node standby n1
within 5 "n2 serves" is_served_by n2
signal_proxy n2 KILL
sleep 0.5
within 4 "n2 serves again" is_served_by n2
sleep 1.5
check "the old proxy is still running" on n1 pgrep -x haproxy
check "n1 returns" hf n1 --wait=60 node online n1

story "an edit on the owner drops the address of a second VIP"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "follows the proxy" hf n1 --wait=60 configure colocation proxied 1000: second-clone:Promoted haproxy-clone
check "and is on n1" hf n1 --wait=60 resource move second n1
within 20 "the cluster is well, although no node binds it" is_well
on n2 sed -i 's/^frontend clients/&\n  bind 10.77.0.101:80 # misspelt/' /etc/haproxy/shop.cfg
within 20 "it moves to the node that does" eval "hf n1 resource locate second | grep -x n2"
within 10 "status names the other node" status_has n1 'haproxy on n1 has no frontend for second'
on n2 sed -i /misspelt/d /etc/haproxy/shop.cfg
check "the file becomes a managed one" hf n1 file add /etc/haproxy/shop.cfg
on n1 sh -c 'cp /etc/haproxy/shop.cfg /root/one.cfg && sed "s/^frontend clients/&\n  bind 10.77.0.101:80/" /root/one.cfg >/root/two.cfg'
sleep 5
mark
for version in two one two one; do
    check "$version.cfg is pushed" hf n1 file push /etc/haproxy/shop.cfg --from /root/$version.cfg
    sleep 3
done
equal "nothing has moved" 0 "$(moves)"
check "the file is no longer managed" hf n1 file remove /etc/haproxy/shop.cfg
check "it is deleted" hf n1 --wait=60 configure delete proxied second-clone second

story "a VIP that must be with the first one loses its own backend"
start_over
on client sh -c 'setsid timeout 60 socat TCP-LISTEN:8085,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
add_lines "frontend api" "  bind 10.77.0.101:8409" "  default_backend api" "backend api" "  server a 10.77.0.250:8085 check inter 500"
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "follows the proxy" hf n1 --wait=60 configure colocation proxied 1000: second-clone:Promoted haproxy-clone
check "and the first VIP" hf n1 --wait=60 configure colocation together inf: second-clone:Promoted vip-clone:Promoted
within 40 "both proxies have its frontend" both_listen :8409
within 20 "the cluster is well" is_well
on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8085 reject with tcp reset'
within 8 "n2 serves" is_served_by n2
within 2 "and has both" eval "hf n1 resource locate second | grep -x n2"
unblock_servers n1
check "it is deleted" hf n1 --wait=60 configure delete together proxied second-clone second

story "likewise if it does not follow the proxy itself"
for tie in sync_group colocation; do
    start_over
    on client sh -c 'setsid timeout 60 socat TCP-LISTEN:8085,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
    add_lines "frontend api" "  bind 10.77.0.101:8409" "  default_backend api" "backend api" "  server a 10.77.0.250:8085 check inter 500"
    check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
    if [ $tie = sync_group ]; then
        for id in vip second; do check "$id joins a sync group" hf n1 --wait=60 resource param $id set sync_group both; done
    else
        check "it must be with the first" hf n1 --wait=60 configure colocation together inf: second-clone:Promoted vip-clone:Promoted
    fi
    check "both are on n1" hf n1 --wait=60 resource move vip n1
    within 40 "both proxies have its frontend" both_listen :8409
    within 20 "the cluster is well" is_well
    on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
        add rule inet path out tcp dport 8085 reject with tcp reset'
    within 8 "it moves" eval "hf n1 resource locate second | grep -x n2"
    unblock_servers n1
    on client pkill -f TCP-LISTEN:8085
    check "it is deleted" hf n1 --wait=60 configure delete second-clone second
    hf n1 --wait=60 resource param vip delete sync_group >/dev/null
done

story "a second port of the VIP has a prefix"
start_over
add_lines "frontend api" "  bind ipv4@$vip:8410" "  default_backend servers"
within 40 "both proxies have it" both_listen :8410
refute "the address is not taken for a foreign one" eval "hf n2 check | grep 'neither a VIP'"

story "a frontend for another address has a prefix, and the owner loses its backend"
start_over
on client sh -c 'setsid timeout 60 socat TCP-LISTEN:8085,fork,reuseaddr /dev/null >/dev/null 2>&1 </dev/null &'
add_lines "frontend api" "  bind ipv4@10.77.0.101:8409" "  default_backend api" "backend api" "  server a 10.77.0.250:8085 check inter 500"
within 40 "both proxies have it" both_listen :8409
mark
on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8085 reject with tcp reset'
within 15 "status reports it" status_has n1 'haproxy/api'
sleep 3
equal "nothing has moved" 0 "$(moves)"
unblock_servers n1
on client pkill -f TCP-LISTEN:8085

story "one change gives the address of a second VIP to the first"
start_over
hf n1 configure show >"$scratch/one.crm"
sed "s|ip=$vip|ip=\"$vip 10.77.0.101\"|" "$scratch/one.crm" >"$scratch/merged.crm"
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
hf n1 configure show >"$scratch/two.crm"
sed "s/ip=$vip/ip=X/; s/ip=10.77.0.101/ip=$vip/; s/ip=X/ip=10.77.0.101/" "$scratch/two.crm" >"$scratch/swapped.crm"
check "a swap is refused" says 'cannot pass from' hf n1 apply - <"$scratch/swapped.crm"
for round in 1 2 3; do
    on n1 pkill -STOP -x holdfast-runner
    check "they are merged in round $round" hf n1 --force apply - <"$scratch/merged.crm"
    sleep 1
    on n1 pkill -CONT -x holdfast-runner
    within 5 "n1 has the address" eval "hf n1 cluster settle && on n1 ip address show | grep -F 10.77.0.101/"
    check "they are split again" hf n1 --wait=60 apply - <"$scratch/two.crm"
    check "without a failure" is_well
done
check "that VIP is deleted" hf n1 --wait=60 configure delete second-clone second

story "an address passes to another VIP while its node is in maintenance"
start_over
check "a second VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "a third one" hf n1 --wait=60 configure vip 10.77.0.102/24 id=third
check "the second is on n2" hf n1 --wait=60 resource move second n2
check "the third is on n1" hf n1 --wait=60 resource move third n1
check "the maintenance" hf n2 --wait=60 node maintenance n2
check "the second gets a new address" hf n2 --wait=60 resource param second set ip 10.77.0.103
check "the third cannot have the old one" says 'second still serves' hf n2 resource param third set ip 10.77.0.101
check "the second can have it back" hf n1 --wait=60 resource param second set ip 10.77.0.101
check "the maintenance ends" hf n1 --wait=60 node ready n2

story "an address is forced on a VIP before the other one has given it up"
check "both are on n1" hf n1 --wait=60 resource move second n1
check "the second is not managed" hf n1 --wait=60 resource unmanage second
check "and gets a new address" hf n1 --wait=60 resource param second set ip 10.77.0.103
check "the third is given the old one" hf n1 --force resource param third set ip 10.77.0.101
within 20 "status reports the refusal" status_has n1 'old parameters stay in effect'
hf n1 --wait=60 resource manage second >/dev/null
within 30 "the third has given up its own address" eval "! on n1 ip address show | grep -F 10.77.0.102/"
check "and has the new one" eval "on n1 ip address show | grep -F 10.77.0.101/"
within 30 "the cluster is well" is_well

story "a script passes an address on without waiting"
check "both changes are accepted" on n1 sh -c 'holdfast resource param second set ip 10.77.0.102 &&
    holdfast resource param third set ip 10.77.0.103'
check "the VIPs are deleted" hf n1 --wait=60 configure delete second-clone second third-clone third

story "a backup is made in the middle of a restart"
on n1 sh -c 'echo secret-enough-for-a-test >/root/passphrase'
on n2 pkill -STOP -x holdfast-runner
hf n1 resource restart haproxy-clone >/dev/null 2>&1 &
within 10 "the restart has begun" eval "hf n1 configure show haproxy-clone | grep target-role=Stopped"
check "the backup" hf n1 backup /root/restarting --passphrase /root/passphrase
on n2 pkill -CONT -x holdfast-runner
wait $!
check "it is restored" hf n1 --wait=60 restore /root/restarting --passphrase /root/passphrase
refute "the proxy is not to stop" eval "hf n1 configure show | grep -E 'target-role=Stopped|restarting'"
within 30 "clients are served" served

story "the owner loses its servers while the backup fails only its check"
start_over
for node in n1 n2; do on $node sh -c 'mkdir -p /run/page && cd /run/page && touch ok && setsid python3 -m http.server 8406 >/dev/null 2>&1 </dev/null &'; done
check "a check" hf n1 --wait=60 resource meta haproxy set check "http /ok port 8406"
within 20 "it passes" is_well
sleep 3
on n2 rm /run/page/ok
within 15 "it fails on n2" status_has n1 'n2: the check of haproxy fails'
block_servers n1
within 8 "n2 serves" is_served_by n2
unblock_servers n1
check "the check is removed" hf n1 --wait=60 resource meta haproxy delete check
for node in n1 n2; do on $node pkill -f 'http.server 8406'; done

story "one server is put back, and the other is drained at once"
start_over
add_lines 'listen rolling' '  bind :8407' '  server a 10.77.0.250:8080 check' '  server b 10.77.0.250:8080 check'
within 20 "both nodes have the servers" both_listen :8407
check "the first is drained" hf n1 --wait=60 haproxy drain rolling/a
check "the commands succeed" on n1 sh -c 'holdfast haproxy ready rolling/a && holdfast haproxy drain rolling/b 2>/tmp/warning'
refute "without a warning" on n1 grep 'last working server' /tmp/warning
check "the second is put back" hf n1 --wait=60 haproxy ready rolling/b

story "a server is drained just after the proxy has begun to hang"
start_over
backend=$(hf n1 haproxy status | grep -om1 '[a-z]*/10.77.0.250:8080')
slow_reloads() { lab log n1 holdfastd | grep -c 'reload-agent of haproxy.*(ok).* [0-9]\{4\} ms'; }
before=$(slow_reloads)
signal_proxy n1 STOP
check "the change is accepted" hf n2 haproxy weight "$backend" 2
within 5 "n2 serves" is_served_by n2
within 5 "the proxy on n1 is restarted" listens n1 "$vip:80"
equal "the reload has not succeeded" "$before" "$(slow_reloads)"
check "the weight is restored" hf n1 --wait=60 haproxy weight "$backend" 100%

story "a restore is refused, and the backup has another version of a file"
start_over
check "a second VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "a third one" hf n1 --wait=60 configure vip 10.77.0.103/24 id=third
for node in n1 n2; do on $node sh -c 'echo before >/etc/restored.conf && cp /etc/haproxy/shop.cfg /etc/haproxy/copy.cfg'; done
check "a managed file" hf n1 file add /etc/restored.conf
check "the proxy uses a copy of its file" hf n1 --wait=60 resource param haproxy set config /etc/haproxy/copy.cfg
check "the backup" hf n1 backup /root/refused --passphrase - <<<secret-enough-for-a-test
check "the proxy uses the original again" hf n1 --wait=60 resource param haproxy set config /etc/haproxy/shop.cfg
on n1 sh -c 'echo after >/etc/restored.conf'
check "the managed file changes" hf n1 file push /etc/restored.conf
check "the second VIP is renumbered" hf n1 --wait=60 resource param second set ip 10.77.0.102
check "the third takes its former address" hf n1 --wait=60 resource param third set ip 10.77.0.101
versions=$(hf n1 file history | wc -l)
check "that refuses the restore" says 'cannot pass' hf n1 restore /root/refused --passphrase - <<<secret-enough-for-a-test
equal "nothing has been pushed" "$versions" "$(hf n1 file history | wc -l)"
check "the VIPs are deleted" hf n1 --wait=60 configure delete second-clone second third-clone third
for node in n1 n2; do on $node rm /etc/haproxy/copy.cfg; done
check "the missing copy refuses it later" says 'configuration was not restored' \
    hf n1 restore /root/refused --passphrase - <<<secret-enough-for-a-test
equal "the managed file has been put back" after "$(on n2 cat /etc/restored.conf)"
check "it is given up" hf n1 file remove /etc/restored.conf

story "a restore names a file that cannot be pushed"
start_over
for node in n1 n2; do on $node sh -c 'printf "HTTP/1.0 503 No\r\n\r\n" >/etc/haproxy/503.http'; done
on n1 sh -c 'sed "s|^defaults|&\n    errorfile 503 /etc/haproxy/503.http|" /etc/haproxy/shop.cfg >/etc/haproxy/former.cfg'
check "the file is added" hf n1 file add /etc/haproxy/former.cfg
check "its use is previewed" preview resource param haproxy set config /etc/haproxy/former.cfg
check "as a restart" grep 'may restart haproxy on n[12], n[12]\.' "$scratch/preview"
check "it is used" hf n1 --wait=60 resource param haproxy set config /etc/haproxy/former.cfg
on n1 sh -c 'echo secret-enough-for-a-test >/root/passphrase'
check "the backup" hf n1 backup /root/former --passphrase /root/passphrase
check "the other file is used again" hf n1 --wait=60 resource param haproxy set config /etc/haproxy/shop.cfg
check "the first one is given up" hf n1 file remove /etc/haproxy/former.cfg
for node in n1 n2; do on $node rm /etc/haproxy/former.cfg; done
check "the restore is previewed" preview restore /root/former --passphrase /root/passphrase
check "with a reservation" grep 'does not push' "$scratch/preview"
for node in n1 n2; do on $node rm /etc/haproxy/503.http; done
check "the restore is refused" says 'configuration was not restored' hf n1 restore /root/former --passphrase /root/passphrase
check "clients are served" served

story "a server is drained while the backup's proxy is starting"
start_over
check "the standby" hf n1 --wait=60 node standby n2
on n2 pkill -STOP -x holdfast-runner
check "it ends" hf n1 node online n2
within 10 "the start is pending" eval "hf n1 status all | grep -i starting"
check "the drain is previewed" preview haproxy drain 10.77.0.250:8080
refute "no restart is announced" grep 'restart haproxy' "$scratch/preview"
on n2 pkill -CONT -x holdfast-runner

story "the owner is banned while the backup has no server"
start_over
block_servers n2
within 20 "status reports it" status_has n1 'not ready on n2'
check "the ban is previewed" preview resource ban vip n1
check "it draws a warning" grep 'no other node is ready' "$scratch/preview"
unblock_servers n2

story "the owner loses its servers, and is reloaded again and again"
start_over
on n1 sed -i.good '/default-server/d' /etc/haproxy/shop.cfg
check "the checks are slower" hf n1 resource reload haproxy
sleep 3
on n1 nft 'add table inet path; add chain inet path out { type filter hook output priority 0; }
    add rule inet path out tcp dport 8080 drop'
for _ in 1 2 3 4 5; do hf n1 resource reload haproxy >/dev/null; sleep 2.3; done
check "n2 has the VIP" has_vip n2
unblock_servers n1
on n1 mv /etc/haproxy/shop.cfg.good /etc/haproxy/shop.cfg

story "the files are emptied, but not loaded"
start_over
mark
for node in n1 n2; do
    on $node sh -c 'cp /etc/haproxy/shop.cfg /root/good.cfg && : >/etc/haproxy/shop.cfg'
    within 20 "status reports the file of $node" status_has n1 "on $node would serve no clients"
    sleep 2
    check "the cluster is only degraded" exits 1 hf n1 status --nagios
done
equal "nothing has moved" 0 "$(moves)"
block_servers n1
within 8 "n2 takes over from an owner without servers" is_served_by n2
unblock_servers n1
for node in n1 n2; do on $node cp /root/good.cfg /etc/haproxy/shop.cfg; done

story "the proxy dies twice, and the backup lacks the main backend"
start_over
add_lines "listen minor" "  bind :8409" "  server a 10.77.0.250:8080"
within 40 "both proxies have a minor backend" both_listen :8409
block_servers n2
within 10 "status reports the backup" status_has n1 'all backend servers.*as seen from n2'
sleep 12 # A crash in an earlier scenario would leave the proxy no time for a restart.
for limit in 3 6; do
    signal_proxy n1 KILL
    sleep 1
    within $limit "n1 serves again" is_served_by n1
    sleep 3
done
unblock_servers n2

story "the backup has an empty file, and the owner's proxy dies once"
start_over
on n2 sh -c 'cp /etc/haproxy/shop.cfg /root/good.cfg && : >/etc/haproxy/shop.cfg'
within 20 "it is not loaded" status_has n1 'would listen nowhere'
signal_proxy n2 KILL
within 20 "status reports the file" status_has n1 'would serve no clients'
sleep 12 # until that proxy has been restarted
mark
signal_proxy n1 KILL
sleep 1
within 5 "n1 serves again" is_served_by n1
equal "nothing has moved" 0 "$(moves)"
on n2 cp /root/good.cfg /etc/haproxy/shop.cfg

story "an edit on the owner adds a backend that is not deployed yet"
start_over
mark
on n1 sh -c 'printf "listen new # misspelt\n  bind :8408 # misspelt\n  server new 10.77.0.250:8099 check # misspelt\n" >>/etc/haproxy/shop.cfg'
within 20 "status reports it" status_has n1 'servers of haproxy/new'
sleep 3
equal "nothing has moved" 0 "$(moves)"

story "the proxy runs out of file descriptors"
start_over
within 20 "the file is loaded again" eval "! hf n1 haproxy status | grep new"
on n1 sh -c 'worker=$(pgrep -n -P "$(cat /run/resource-agents/holdfast-haproxy-haproxy/pid)")
    setpriv --reuid "$(ps -o uid= -p "$worker" | xargs)" --regid "$(ps -o gid= -p "$worker" | xargs)" --clear-groups prlimit --pid "$worker" --nofile=4:4'
within 8 "n2 serves" is_served_by n2

story "a mistyped check fails everywhere, and then the proxy dies"
start_over
check "it is added" hf n1 --wait=60 resource meta haproxy set check "http / port 8089"
within 20 "status reports it" status_has n1 'n2: the check of haproxy fails'
break_proxy n1
within 15 "n2 serves" is_served_by n2
check "the check is removed" hf n1 resource meta haproxy delete check

story "the proxies are restarted while the preferred node has no server"
start_over
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "stickiness is off" hf n1 configure rsc_defaults resource-stickiness=0
block_servers n1
within 8 "n2 serves" is_served_by n2
sleep 1 # the move is recorded a little later
mark
check "they are restarted" hf n1 --wait=60 resource restart haproxy-clone
sleep 5
equal "nothing has moved" 0 "$(moves)"
check "a stronger preference" hf n1 --wait=60 configure location stronger vip-clone role=Promoted 9000: n2
hf n1 configure show | grep -v '^location stronger' | on n1 tee /tmp/weaker.crm >/dev/null
check "apply expects nothing from its removal" eval "hf n1 --dry-run apply /tmp/weaker.crm | grep 'No resource is expected'"
refute "its removal announces no move" eval "hf n1 --wait=60 configure delete stronger 2>&1 | grep 'This moves'"
unblock_servers n1
check "stickiness is on again" hf n1 configure rsc_defaults resource-stickiness=50000

story "the proxy dies during a maintenance, and the backup's has failed twice before"
start_over
for round in 1 2; do
    signal_proxy n2 KILL
    sleep 11
    within 10 "n2 has recovered from failure $round" is_well
done
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
break_proxy n1
sleep 1
check "it ends" hf n1 configure property maintenance-mode=false
within 2 "n2 serves" is_served_by n2

story "the preferred node loses its servers, and the other one then does too"
start_over
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "stickiness is off" hf n1 configure rsc_defaults resource-stickiness=0
add_lines "frontend idle" "  bind :8409" "  default_backend idle" "backend idle" "  server a 127.0.0.1:8089 check inter 500"
within 40 "both proxies have a backend that has never worked" both_listen :8409
check "the VIP is moved away" hf n1 --wait=60 resource move vip n2
check "and set free" hf n1 --wait=60 resource clear vip
within 70 "the preference applies in spite of that backend" is_served_by n1
lose_servers_in_turn
unblock_servers n1 && unblock_servers n2
check "stickiness is on again" hf n1 configure rsc_defaults resource-stickiness=50000

story "the preferred node loses its servers while it is in standby, and returns"
start_over
check "the move is cleared" hf n1 --wait=60 resource clear vip
check "stickiness is off" hf n1 configure rsc_defaults resource-stickiness=0
for round in 1 2 3 4 5; do
    within 70 "n1 serves" is_served_by n1
    check "standby $round" hf n1 --wait=60 node standby n1
    block_servers n1
    sleep 1
    token=$(lock_token n2)
    check "it ends" hf n1 --wait=60 node online n1
    sleep 3
    equal "the VIP has stayed on n2" "$token" "$(lock_token n2)"
    unblock_servers n1
done
check "stickiness is on again" hf n1 configure rsc_defaults resource-stickiness=50000

story "the target of a move with a constraint loses its servers, and the other node then does too"
start_over
check "the move" hf n1 --wait=60 resource move vip n1 --for 10min
lose_servers_in_turn
unblock_servers n1
within 10 "the move applies when n1 has recovered" is_served_by n1
unblock_servers n2
check "it is cleared" hf n1 --wait=60 resource clear vip

story "only the master process hangs"
start_over
master=$(on n1 cat /run/resource-agents/holdfast-haproxy-haproxy/pid)
on n1 kill -STOP "$master"
within 5 "status reports it" status_has n2 'n1: the master process of haproxy is stopped'
check "n1 still serves" is_served_by n1
on n1 kill -CONT "$master"
within 5 "the report ends" is_well

story "the owner's guard hangs"
on n1 pkill -STOP -x holdfast-guard
within 5 "n2 serves" is_served_by n2
within 1 "status names the guard by then" status_has n2 'holdfast-guard is not responding on n1'
on n1 pkill -CONT -x holdfast-guard

story "the stop of a hung proxy is lost with the runner"
start_over
on n1 pkill -STOP -x holdfast-runner
signal_proxy n1 STOP
within 8 "n2 serves" is_served_by n2
on n1 pkill -KILL -x holdfast-runner
sleep 0.5
lab start n1
refute "status is not healthy while the proxy is probed" on n2 timeout 3 sh -c 'until holdfast status --nagios; do sleep 0.1; done'

story "the runner hangs, and the proxy dies"
start_over
on n1 pkill -STOP -x holdfast-runner
check "status is prompt" is_prompt n1
break_proxy n1
within 8 "n2 serves" is_served_by n2
on n1 pkill -CONT -x holdfast-runner

story "status is prompt while a daemon hangs"
start_over
for daemon in holdfastd holdfast-guard; do
    on n2 pkill -STOP -x $daemon
    check "$daemon hangs" is_prompt n2
    on n2 pkill -CONT -x $daemon
done

story "the VIP's agent fails on all nodes"
start_over
for node in n1 n2; do on $node mount --bind /bin/false /usr/lib/ocf/resource.d/holdfast/VIP; done
hf n1 resource refresh >/dev/null
within 20 "status reports it" status_has n1 'vip-clone has failed on'
check "the guard keeps serving" served
for node in n1 n2; do on $node umount /usr/lib/ocf/resource.d/holdfast/VIP; done

story "a stop has failed on n1, and a start on n2"
start_over
on n1 sed -i "1a [ ! -e /run/crash ] || kill -SEGV \$\$" /usr/lib/ocf/resource.d/holdfast/haproxy && on n1 touch /run/crash
within 20 "the proxy is blocked on n1" eval "hf n1 status | grep 'FAILED n1 (blocked)'"
break_proxy n2
within 20 "it cannot start on n2" eval "hf n1 status | grep 'haproxy start on n2'"
on n2 sed -i /misspelt/d /etc/haproxy/shop.cfg
within 70 "it is retried there" on n2 pgrep -f "$serving_haproxy"
check "n1 is still blocked" eval "hf n1 status | grep 'FAILED n1 (blocked)'"
on n1 rm /run/crash

story "helpers that hang are restarted"
start_over
copy=$(on n1 pgrep -x holdfast-copy) tickle=$(on n1 pgrep -x holdfast-tickle)
check "they are stopped" on n1 kill -STOP "$copy" "$tickle"
within 30 "holdfast-tickle is replaced" is_replaced n1 holdfast-tickle "$tickle"
within 30 "holdfast-copy has ended" exits 1 on n1 kill -0 "$copy"
check "changes still work" hf n1 --wait=60 resource meta vip-clone set priority 1

story "holdfastd dies on the owner, and the other node has no server"
start_over
block_servers n2
within 10 "status reports it" status_has n1 'servers .* are down'
on n1 pkill -KILL -x holdfastd
sleep 18
within 4 "n1 still serves" is_served_by n1
unblock_servers n2
break_proxy n1
within 15 "n2 serves once it has a server" is_served_by n2
check "the daemon is started" lab start n1

story "the nodes are cut apart, and the owner's proxy crashes and then loses its servers"
start_over
check "the link is cut" lab cut n1 n2
within 30 "n1 continues alone" online n1 n1
within 20 "n2 has stopped its proxy" eval "! on n2 pgrep -x haproxy"
offered=$(offers n1)
signal_proxy n1 KILL
within 5 "the proxy is restarted" is_served_by n1
equal "n1 has kept quorum" "$offered" "$(offers n1)"
block_servers n1
within 40 "n2 serves" is_served_by n2
unblock_servers n1
check "the link is repaired" lab heal

story "the nodes are cut apart, and the owner's proxy dies and lacks its program"
start_over
check "the link is cut" lab cut n1 n2
within 30 "n1 continues alone" online n1 n1
within 20 "n2 has stopped its proxy" eval "! on n2 pgrep -x haproxy"
sleep 5
mark
offered=$(offers n1)
on n1 mount --bind /dev/null /usr/sbin/haproxy
signal_proxy n1 KILL
within 3 "n1 offers quorum" eval "[ \$(offers n1) -gt $offered ]"
within 10 "n2 serves" is_served_by n2
within 5 "the timeline does not call n1 dead" eval "hf n2 history story since=@$marked | grep 'n1 was out of reach'"
on n1 umount -l /usr/sbin/haproxy
check "the link is repaired" lab heal

story "the nodes are cut apart, and a proxy with two tiers loses its servers"
start_over
for node in n1 n2; do
    on $node sed -i.flat 's/^\( *default_backend\) .*/\1 relay/' /etc/haproxy/shop.cfg
done
add_lines "backend relay" "  server inner 127.0.0.1:8413 no-check" "frontend inner" "  bind 127.0.0.1:8413" "  default_backend servers"
within 40 "both proxies have loaded that" both_listen 127.0.0.1:8413
within 20 "the cluster is well" is_well
check "the VIP is moved to n1" hf n1 --wait=60 resource move vip n1
check "the link is cut" lab cut n1 n2
within 30 "n1 continues alone" online n1 n1
block_servers n1
within 40 "n2 serves" is_served_by n2
unblock_servers n1
check "the link is repaired" lab heal
for node in n1 n2; do on $node mv /etc/haproxy/shop.cfg.flat /etc/haproxy/shop.cfg; done

story "the nodes are cut apart, the owner's proxy dies, and that of a second VIP can start nowhere"
start_over
check "that VIP" hf n1 --wait=60 configure vip 10.77.0.101/24 id=second
check "is on n1" hf n1 --wait=60 resource move second n1
check "its proxy" hf n1 configure primitive hopeless ocf:heartbeat:Dummy state=/missing/state
check "is cloned" hf n1 configure clone hopeless-clone hopeless
check "and followed" hf n1 configure colocation proxied 1000: second-clone:Promoted hopeless-clone
within 20 "status reports it" status_has n1 'hopeless-clone is not running'
check "the link is cut" lab cut n1 n2
within 30 "n1 continues alone" online n1 n1
within 20 "n2 has stopped its proxy" eval "! on n2 pgrep -x haproxy"
break_proxy n1
within 20 "n2 serves" is_served_by n2
sleep 5
check "and keeps quorum" is_served_by n2
check "the link is repaired" lab heal
within 30 "the nodes are together again" online n1 n1 n2
on n1 sed -i /misspelt/d /etc/haproxy/shop.cfg
check "that VIP is deleted" hf n1 configure delete --force proxied hopeless-clone hopeless second-clone second

story "the backup has lost its servers, and is then cut off"
start_over
block_servers n2
within 20 "status reports the servers" status_has n1 'are down.*as seen from n2'
check "the link is cut" lab cut n1 n2
within 30 "n2 knows that n1 has quorum" status_has n2 'n1 holds the cluster lock'
check "it reports no outage" status_has n2 '^TROUBLE.*\(degraded\)'
check "the link is repaired" lab heal
unblock_servers n2
within 30 "the nodes are together again" online n1 n1 n2

story "corosync hangs, and the proxy dies"
start_over
on n1 pkill -STOP -x corosync
check "status is prompt" is_prompt n1
break_proxy n1
within 18 "n2 serves" is_served_by n2
within 20 "the move is recorded" eval "hf n2 history story | grep '$vip moved from' | tail -1 | grep 'to n2' >'$scratch/move'"
check "without the short outage of the address alone" exits 1 grep 'outage at most 0.0' "$scratch/move"
finish
