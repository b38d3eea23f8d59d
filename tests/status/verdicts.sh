#!/bin/bash
# verdicts.sh - `make check`: each situation gets the right verdict and findings, and all formats agree on them.
#
# Every case starts from cluster.xml after it has settled: the VIP is on n1, the group shop is on n2, and a proxy
# runs on both nodes.
# shellcheck disable=SC2016,SC2317 # the steps are run by eval
program=$(readlink -f ./holdfast)
top=$(cd "$(dirname "$0")/../.." && pwd)
export OCF_ROOT=$top/tests/cli/ocf LC_ALL=C TZ=UTC CIB_file=cib.xml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
passed=0 failed=0

holdfast() { "$program" "$@"; }
same() { # WHAT EXPECTED ACTUAL
    if [ "$2" = "$3" ]; then passed=$((passed + 1)); return; fi
    failed=$((failed + 1))
    printf 'FAILED  %s: %s\n  expected: %s\n  actual:   %s\n' "$name" "$1" "$2" "$3"
}

# --- steps ---

simulate() { holdfast simulate -x cib.xml -S -O next.xml "$@" && mv next.xml cib.xml; }
settle() { simulate "$@" && simulate; }
attribute() { sed -i "/<instance_attributes id=\"status-${1#n}\">/a <nvpair id=\"$1-${2//#/-}\" name=\"$2\" value=\"$3\"/>" cib.xml; }
guard() { sed -i "/id=\"$1-guard\"/s/value=\"[^\"]*\"/value=\"state=$2 right=$3 vrid=1 priority=100 fault=${4:-}\"/" cib.xml; }
fault() { guard "$1" FAULT lock-missing 'eth0 is down' && attribute "$1" holdfast-unfit-vip 'no eth0 is down'; }
offline() { sed -i "/<node_state id=\"${1#n}\"/s/in_ccm=.*join=\"member\"/in_ccm=\"false\" crmd=\"offline\" join=\"down\"/" cib.xml; }
fact() { attribute "$1" "holdfast-private-#facts-$2" "$(printf '%s\\&#9;' "${@:3}")"; } # NODE SOURCE FIELD...
constraint() { sed -i "s|</constraints>|<$1 id=\"extra\"/>&|" cib.xml; }
forget() { sed -i "/<node_state id=\"${1#n}\"/,/<\/node_state>/{/<lrm_resource id=\"$2\"/,/<\/lrm_resource>/d}" cib.xml; }
fail_start() { forget "$1" "$2" && settle --op-fail "$2_start_0@$1=1"; }
pend() { # NODE RESOURCE OPERATION [SECONDS-AGO]
    local began=$(($(date +%s) - ${4:--3600})) # by default, the operation never becomes slow
    sed -i "/<node_state id=\"${1#n}\"/,/<\/node_state>/{/id=\"$2_monitor_/d
        /id=\"$2_last_0\"/{s/ operation=\"[a-z]*\"/ operation=\"$3\"/; s/op-status=\"0\"/op-status=\"-1\"/
        s/last-rc-change=\"[0-9]*\"/last-rc-change=\"$began\"/}}" cib.xml
}
left_alone() { attribute "$1" maintenance true && attribute "$1" left-alone true; }
crash() { settle --op-inject app_monitor_10000@n2=7; }
third_node() { sed -i 's|</nodes>|<node id="3" uname="n3"/>&|' cib.xml; }
replicated() { # AGENT
    holdfast --force configure primitive sql "ocf:heartbeat:$1" && holdfast --force configure clone sqls sql meta promotable=true &&
        attribute n1 master-sql 100 && settle
}
outdate() { holdfast configure location drbd-fence-by-handler-r0-sqls sqls rule '$role=Master' -inf: '#uname' ne n1; }
follower() { # AGENT
    holdfast --force configure primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.20 && holdfast --force configure primitive lb "$1"
}
capacity() { # CPUS
    holdfast configure property placement-strategy=utilization &&
        holdfast node utilization n1 set cpu "$1" && holdfast node utilization n2 set cpu "$1" &&
        holdfast resource utilization db set cpu 3 && holdfast --force configure primitive worker Dummy utilization cpu=3 &&
        holdfast configure location near worker 10: n1 && settle
}
pinned() {
    holdfast --force configure primitive local Dummy meta critical=false && holdfast configure location only local -inf: n1 && settle
}
device() { # HOSTS
    holdfast --force configure primitive pdu stonith:fence_pdu params pcmk_host_list="$1" &&
        holdfast configure property stonith-enabled=true && settle
}

# --- the comparison ---

# Prints the verdict and the codes. The codes of informational findings are in parentheses.
from_json() {
    holdfast --json "$@" | awk -F'"' '$2 == "verdict" { printf "%s", $4 } $2 == "code" { code = $4 }
        $2 == "severity" { printf $4 == "info" ? " (%s)" : " %s", code }'
}
from_metrics() {
    holdfast metrics | awk -F'"' '/^holdfast_health.* 1$/ { printf "%s", $4 }
        /^holdfast_finding/ { printf $8 == "info" ? " (%s)" : " %s", $4 }'
}

situation() { # NAME 'VERDICT CODE...' STEPS
    local verdict=${2%% *} actual health nagios health_exit nagios_exit
    local -A expected=([healthy]='Well 0 OK 0' [degraded]='TROUBLE 1 WARNING 1' [down]='TROUBLE 1 CRITICAL 2')
    name=$1
    cp settled.xml cib.xml
    eval "$3" >steps.log 2>&1 || same "the steps" "no error" "$(cat steps.log)"
    actual=$(from_json status)
    same "the findings" "$2" "$actual"
    same "the other lists" "$actual|$actual|$actual" "$(from_json status --brief)|$(from_json cluster health)|$(from_metrics)"
    same "the findings of check" "$actual" "$(from_json check)"
    brief=$(holdfast status --brief)
    health=$(holdfast cluster health); health_exit=$?
    nagios=$(holdfast status --nagios); nagios_exit=$?
    same "first words and exit codes" "${expected[$verdict]}" "${brief%%:*} $health_exit $(cut -d' ' -f2 <<<"$nagios") $nagios_exit"
    same "the texts" "Health: $verdict|Health: $verdict" "${health%%$'\n'*}|$(holdfast status | grep ^Health)"
    printf '== %s\n%s\n' "$name" "$brief"
}
owner() { holdfast status | sed -n 's|.*(192.0.2.10/24): ||p'; }
says() { [[ $brief == *"$1"* ]]; same "the brief status contains '$1'" 0 $?; }

cat "$top/tests/status/cluster.xml" >cib.xml
settle >/dev/null && cp cib.xml settled.xml || exit 1

situation "nothing is wrong" healthy true
same "the Nagios line" "HOLDFAST OK - web is healthy | nodes_online=2;;;0;2 problems=0;;;0" "$(holdfast status --nagios)"
situation "a new cluster" 'healthy (resource-starting) (resource-starting) (resource-starting) (resource-starting)' \
    'grep -v "n[12]-guard\|n[12]-score" "$top/tests/status/cluster.xml" >cib.xml'
situation "a planned move" 'healthy (not-on-preferred-node)' 'holdfast resource move shop n1 && settle'
situation "a group is stopped on purpose" 'healthy (resource-disabled) (resource-disabled)' 'holdfast resource stop shop && settle'
says "app is stopped: group shop"

situation "a node is offline" 'degraded node-offline' 'offline n2 && settle'
situation "one of three is offline" 'degraded node-offline no-spare-vote' third_node
failover_times() { holdfast status | sed -n '/^Expected Failover/,/^$/p'; }
situation "standby removes the redundancy" 'degraded no-spare-node (node-standby)' 'holdfast node standby n2 && settle'
same "nothing has a failover time" "" "$(failover_times)"
situation "standby leaves two nodes" 'healthy (node-standby)' 'third_node && holdfast node standby n3 && settle --node-up n3'
situation "a node is in maintenance" 'degraded node-maintenance' 'holdfast node maintenance n2'
situation "the cluster is in maintenance" 'degraded cluster-maintenance' 'holdfast configure property maintenance-mode=true'
maintain='holdfast configure property maintenance-mode=true'
situation "a refresh in maintenance" 'degraded cluster-maintenance (resource-starting) (resource-starting)' \
    "$maintain && forget n2 app && forget n1 proxy && forget n2 proxy"
situation "its probe is running" 'degraded cluster-maintenance (resource-starting)' "$maintain && pend n2 app monitor"
situation "its probe finds nothing" 'down resource-stopped cluster-maintenance' "$maintain && forget n2 app && settle"
cp settled.xml cib.xml && forget n2 app && forget n2 db && attribute n2 'holdfast-private-#started' 'db app'
same "an unprobed resource may be running" "1 2" "$(holdfast status --brief | grep -c 'shop.*may be running') $(holdfast status | grep -c 'Stopped.*may be running')"
cp settled.xml cib.xml && { holdfast configure location pref shop 100: n2 && offline n2 && settle; } >steps.log 2>&1
same "a group avoids no node that is merely offline" 0 "$(holdfast status | grep -c 'avoids this node')"
second_instance() { sed -i '/<node_state id="1"/,/<\/node_state>/{/id="app_last_0"/s/rc-code="7"/rc-code="0"/}' cib.xml; }
situation "a probe finds a second instance in maintenance" 'degraded cluster-maintenance resource-duplicated' \
    "$maintain && second_instance"
says "app was last seen active on both n1 and n2"
failed_stop_on_n1() {
    sed -i '/<node_state id="1"/,/<\/node_state>/{/id="app_last_0"/{s/rc-code="7"/rc-code="1"/; s/ operation="monitor"/ operation="stop"/}}' cib.xml
}
situation "a node returns with a failed stop" 'degraded resource-blocked resource-duplicated resource-barred no-failover (operation-failed)' \
    failed_stop_on_n1
says "app may be running on both n1 and n2"
situation "no quorum during a maintenance" 'down no-quorum vip-not-served node-offline cluster-maintenance' \
    "$maintain && offline n1 && settle --quorum false"
same "the VIP's outage is not blamed on the maintenance" "! 192.0.2.10 is not served in this partition" "$(grep served <<<"$brief")"
situation "a stop is under way without quorum" 'down no-quorum vip-not-served resource-stopped node-offline' \
    'offline n1 && sed -i "s/have-quorum=\"[a-z0-9]*\"/have-quorum=\"0\"/" cib.xml && pend n2 app stop'
says "app is being stopped in this partition"
situation "no quorum" 'down no-quorum vip-not-served resource-stopped resource-stopped resource-stopped node-offline' \
    'offline n1 && settle --quorum false'
says "app is not running in this partition"
says "stopped in this partition"
same "the instances on n1 are not called stopped" 2 "$(holdfast status | grep -cF 'Outside this partition: [ n1 ]')"
same "locate speaks only of this partition" 2 "$(holdfast resource locate app vip | grep -c 'nowhere in this partition')"
same "so does explain" 2 "$({ holdfast explain app && holdfast explain vip; } | grep -c 'now: .*in this partition')"
same "resource status warns" 1 "$(holdfast resource status 2>&1 | grep -c 'only its own partition')"
situation "a member of a group is stopped" 'healthy (resource-disabled)' 'holdfast resource stop app && settle'
says "n2, partly stopped"
situation "one node is in standby, and the other in maintenance" 'degraded node-maintenance (node-standby)' \
    'holdfast node standby n1 && settle && guard n2 MASTER lock && holdfast node maintenance n2'
situation "a requested stop has failed" 'degraded resource-blocked (resource-disabled) (operation-failed)' \
    'holdfast resource stop app && simulate --op-inject app_stop_0@n2=1'
says "app is meant to stop, but may still be running"
situation "a stop fails without quorum" 'down no-quorum vip-not-served resource-stopped node-offline (operation-failed)' \
    'offline n1 && simulate --op-inject app_stop_0@n2=1 && sed -i "s/have-quorum=\"[a-z0-9]*\"/have-quorum=\"0\"/" cib.xml'
same "the resource is not called parked" 0 "$(holdfast status protection | grep -c 'parked.* app ')"
situation "a stop has failed" 'down resource-stopped (operation-failed)' 'simulate --op-inject app_stop_0@n2=1'
says "app has failed, and may still be running"
same "it is not called unmanaged" "" "$(grep unmanaged <<<"$brief")"
situation "the resource is then deleted" 'degraded resource-blocked (operation-failed)' \
    'simulate --op-inject app_stop_0@n2=1 && holdfast --force configure delete app'
says "app is no longer configured but may still be running on n2"
holdfast node attribute n2 set holdfast-parked app >/dev/null
same "the rest of that node would wait for an operator" 1 "$(holdfast status protection | grep -c 'no automatic failover.* db ')"
situation "the stop of a deleted resource hangs" 'degraded resource-blocked' \
    'pend n2 app stop 10 && holdfast --force configure delete app'
says "app is no longer configured, but is still being stopped on n2"
situation "a resource awaits its probe in maintenance" 'degraded cluster-maintenance (resource-starting)' "$maintain && forget n2 app"
same "locate does not call it stopped" "'app' is being probed, and may be running." "$(holdfast resource locate app)"
forget n2 proxy && attribute n2 'holdfast-private-#started' proxy
same "nor does status call an instance of a clone so" "* Being probed: [ n2 ]" "$(holdfast status | grep -o '[*] Being probed.*')"
situation "a resource is deleted in maintenance" 'degraded cluster-maintenance' "$maintain && holdfast --force configure delete app"
says "n2, no longer configured"
situation "a promotable clone is deleted in maintenance" 'degraded cluster-maintenance' \
    "replicated pgsql && $maintain && holdfast --force configure delete sqls sql"
same "its instances are not all shown as promoted" "" "$(holdfast status | grep 'sql.*Promoted')"
situation "a VIP is renamed in maintenance" 'degraded cluster-maintenance resource-waiting' \
    "$maintain && holdfast --force configure rename vip web && settle"
says "the deleted VIP vip is not managed and may still be serving 192.0.2.10"
situation "a demotion and a stop have failed" 'down resource-stopped (operation-failed)' \
    'replicated pgsql && settle --op-inject sql_demote_0@n1=1 --op-fail sql_stop_0@n1=1'
says "sqls has failed, and may still be promoted"
says "promoted on n1"
situation "an unmanaged resource stays on a standby node" 'degraded resource-unmanaged resource-unmanaged no-spare-node (node-standby)' \
    'holdfast resource unmanage shop && holdfast node standby n2 2>&1 | grep "stay on n2: db, app"'
situation "an earlier maintenance of a member does not exempt it" 'degraded resource-unmanaged resource-unmanaged' \
    'holdfast maintenance on app && holdfast maintenance off app && holdfast maintenance on shop'
same "the member has no setting of its own" "" "$(holdfast configure show app | grep maintenance)"
situation "a probe has not finished" 'healthy (resource-starting)' 'pend n2 app monitor'
says "app is being probed"
situation "a refresh has erased the failure of one instance of a clone" 'healthy (resource-starting)' \
    'forget n1 proxy && forget n2 proxy && attribute n1 "holdfast-private-#started" proxy &&
    attribute n2 "holdfast-private-#cleared-proxy" "$(date +%s)"'
situation "the probe hangs" 'down resource-stopped' 'pend n2 app monitor 10'
says "app is still being probed on n2"
situation "the probe has timed out" 'down resource-stopped (operation-failed)' \
    'pend n2 app monitor && sed -i "/op-status=\"-1\"/{s/op-status=\"-1\"/op-status=\"2\"/; s/rc-code=\"0\"/rc-code=\"1\"/}" cib.xml &&
    sed -i s/app_start_0/app_monitor_0/ cib.xml'
says "app has failed, and may still be running"
situation "a monitor has found the resource stopped" 'down resource-stopped (operation-failed)' \
    'sed -i "/id=\"app_monitor_10000\"/s/rc-code=\"0\"/rc-code=\"7\"/" cib.xml'
says "app is not running"
same "explain does not claim that it runs" "  now: failed on n2" "$(holdfast explain app | grep now:)"
situation "a stop precedes a planned start" 'healthy (resource-starting)' 'pend n2 app stop'
says "app is being stopped"
situation "a move has begun with a stop" 'healthy (resource-starting)' \
    'holdfast resource move shop n1 && grep "id=\"app_monitor_10000" cib.xml >monitor.xml && pend n2 app stop &&
     sed -i -e "/op-status=\"-1\"/{s/call-id=\"[0-9]*/&0/; r monitor.xml" -e "}" cib.xml'
says "app is being stopped on n2"
situation "that stop hangs" 'down resource-stopped' 'pend n2 app stop 10'
says "app is still being stopped on n2"
situation "a start waits for the slow stop of another resource" 'down resource-stopped resource-stopped' \
    'forget n2 app && pend n2 db stop 10'
says "its start may have to wait for the slow stop of db on n2"
situation "a start has just begun" 'healthy (resource-starting)' 'pend n2 app start'
says "app is starting"
situation "a start takes long" 'down resource-stopped' 'pend n2 app start 10'
says "app is still being started on n2"
same "explain does not claim that it runs" "  now: starting on n2" "$(holdfast explain app | grep now:)"
situation "another resource waits for such a start" 'down resource-stopped resource-stopped' 'forget n2 app && pend n2 db start 10'
says "its start may have to wait for the slow start of db on n2"
situation "a promotion takes long" 'down resource-stopped' 'replicated mariadb && pend n1 sql promote 10'
says "sqls is still being promoted on n1"
says "(promote on n1)"
situation "no arbiter" 'degraded no-arbiter' 'guard n1 MASTER quorum && guard n2 BACKUP quorum'
situation "the owner has only its guard" 'degraded daemon-not-running' 'left_alone n1'
sed -i /n1-guard/d cib.xml
same "its VIP has a lease even without a report" 1 "$(holdfast status protection | grep -c 'lease and gate.* vip')"
situation "the backup has left during a maintenance" 'degraded daemon-not-running' \
    'left_alone n2 && sed -i "/<node_state id=\"2\"/s/expected=\"member/expected=\"down/" cib.xml'
says "promoted on n1, unknown on n2"
says "2 of 2 nodes online, 1 not monitored"
same "the node is not in maintenance" 1 "$(holdfast status | grep -c 'Node n2: not monitored')"
guard n1 MASTER 'lock term=2' && guard n2 MASTER 'lock term=1'
same "its last report does not make it an owner" n1 "$(holdfast --json status | jq -r '.vips[0].owner')"
same "that report is marked" 1 "$(holdfast status | grep -c 'n2: last reported MASTER.*NOT SERVING')"
holdfast configure property maintenance-mode=true >/dev/null
same "locate warns in maintenance too" 1 "$(holdfast resource locate app 2>&1 | grep -c 'cannot tell')"
situation "a resource is on a node without its daemon" 'degraded daemon-not-running' 'left_alone n2'
says "n2, not monitored"
same "it is not said to be in maintenance" "" "$(grep 'in maintenance' <<<"$brief")"
same "nor in the full status" "" "$(holdfast status | grep 'maintenance\|parked')"
same "explain does not claim that it runs" "  now: may run on n2" "$(holdfast explain app | grep now:)"
same "it has no failover time" "" "$(failover_times | grep app)"
situation "a stopped resource is held for that node" 'down resource-waiting daemon-not-running' \
    'left_alone n2 && forget n2 app && attribute n2 "holdfast-private-#lease-awaited" heard'
situation "its stop is pending there" 'down resource-waiting daemon-not-running' 'left_alone n2 && pend n2 app stop'
unattended() { offline n2 && attribute n2 machine-lost "$(date +%s) 0 0 $1"; } # WORDS
situation "a node without its daemon has reported its resources" 'degraded daemon-not-running resource-waiting' 'unattended heard'
situation "it has reported nothing" 'down resource-waiting daemon-not-running' 'unattended "unknown heard"'
situation "it may have promoted a database" 'down resource-waiting resource-waiting daemon-not-running' \
    'replicated pgsql && sed -i "/master-sql/d" cib.xml && settle && unattended "unknown heard"'
says "may be promoted on n2"
situation "a primary was demoted without the cluster" 'down resource-stopped (operation-failed)' \
    'replicated pgsql && simulate --op-inject sql_monitor_1000@n1=0 && sed -i "/id=\"sql_monitor_1000\"/s/:0:xxxx/:8:xxxx/g" cib.xml'
says "not in the expected role"
situation "the primary's node is lost" 'down vip-not-served resource-waiting node-offline' \
    'replicated pgsql && holdfast --force node attribute n1 set holdfast-parked sql && offline n1 && settle'
says "may be promoted on n1"
situation "a disk is full" 'degraded disk-error' 'attribute n2 holdfast-trouble-disk "a|b\&#10;c"'
same "Nagios gets one line with one bar" "1 |" "$(holdfast status --nagios | wc -l) $(holdfast status --nagios | tr -cd '|')"

gateway() { # VALUE-OF-THE-BACKUP-NODE
    holdfast --force resource param vip set sync_group gw &&
        holdfast --force configure primitive table ocf:holdfast:conntrackd params sync_group=gw vip=vip &&
        holdfast configure clone tables table && attribute n1 holdfast-table-gw sent:new &&
        attribute n2 holdfast-table-gw "$1" && settle && settle
}
promoted() { holdfast resource locate vip; }
prefer_backup='holdfast configure location back vip-clone role=Promoted inf: n2 && settle'
situation "a gateway's backup has the table" healthy 'gateway received:new'
situation "it has the table of an earlier owner" 'healthy (table-not-received)' 'gateway received:old'
situation "it gets nothing from the owner" 'degraded table-not-received' 'gateway unreachable'
situation "it is preferred, and waits for the table" 'healthy (table-not-received) (not-on-preferred-node)' "gateway waiting && $prefer_backup"
same "the promoted node" n1 "$(promoted)"
sed -i 's/"waiting"/"received:new"/' cib.xml && settle >steps.log 2>&1
same "the promoted node when the table has arrived" n2 "$(promoted)"
cp settled.xml cib.xml
{ gateway waiting && sed -i /holdfast-table-gw/d cib.xml && eval "$prefer_backup"; } >steps.log 2>&1
same "the promoted node while conntrackd restarts on both nodes" n1 "$(promoted)"
cp settled.xml cib.xml
{ gateway unreachable && holdfast node standby n1 && settle; } >steps.log 2>&1
same "the promoted node when the owner leaves" n2 "$(promoted)"
situation "conntrackd runs nowhere" 'degraded resource-stopped (table-not-received)' \
    'gateway waiting && holdfast configure location never tables rule -inf: defined "#uname" && settle'

situation "the backup has a fault" 'degraded vip-fault no-failover' 'fault n2'
situation "all nodes have a fault" 'down vip-not-served vip-fault vip-fault' 'fault n1 && fault n2 && settle'
situation "the owner has a fault, and the backup is banned" 'down vip-fault no-failover' \
    'holdfast resource ban vip-clone n2 && settle && attribute n1 holdfast-unfit-vip "poor eth1 has no carrier"'
no_session() {
    local fault='no BGP session is established for IPv4'
    guard "$1" FAULT lock-missing "$fault" && attribute "$1" holdfast-unfit-vip "no $fault"
}
situation "the backup has no BGP session" 'degraded bgp-no-session no-failover' 'no_session n2'
says "node n2 is not eligible: no BGP session is established for IPv4"
situation "no node has a BGP session" 'down bgp-no-session bgp-no-session vip-not-served' 'no_session n1 && no_session n2 && settle'
situation "the owner does not export its route" 'down bgp-not-exported' \
    'guard n1 MASTER lock "the routing daemon does not export the route"'
situation "the owner sends no MED" 'degraded bgp-wrong-med' \
    "guard n1 MASTER lock \"the routing daemon does not send the route's metric as the MED\""
situation "a former owner's warning is out of date" healthy 'guard n2 BACKUP lock-missing "the routing daemon does not export the route"'
situation "the VIP is promoted nowhere" 'down vip-not-served' \
    'sed -i "/n[12]-score/s/100/-1000000/" cib.xml && guard n1 BACKUP lock-missing && settle'
situation "the owner has lost the lock" 'down vip-not-served' 'guard n1 MASTER lock-missing'
situation "the owner's guard is stopped" 'down vip-not-served daemon-not-running' \
    'fact n1 guard daemon holdfast-guard'
same "the owner" nowhere "$(owner)"
situation "the backup took over from a hung guard" 'degraded daemon-not-running' \
    'guard n1 MASTER none && guard n2 MASTER none && fact n1 daemons daemon holdfast-guard hung'
same "the owner" n2 "$(owner)"
anycast='holdfast --force resource param vip set announce anycast && guard n1 MASTER none && guard n2 MASTER none && settle && settle'
situation "an anycast VIP" 'healthy (vip-anycast)' "$anycast"
same "its nodes" "n1 n2" "$(owner)"
situation "an anycast VIP has a fault on one node" 'degraded vip-fault no-failover (vip-anycast)' "$anycast && fault n2 && settle"
same "its nodes" n1 "$(owner)"
situation "no node announces an anycast VIP" 'down vip-not-served' \
    "$anycast && sed -i '/n[12]-score/s/100/-1000000/' cib.xml && guard n1 BACKUP none && guard n2 BACKUP none && settle"
situation "the backup has rebooted, and has no node lease yet" 'degraded no-failover no-failover (not-on-preferred-node)' \
    'holdfast configure colocation shop-with-vip inf: shop vip-clone:Promoted && holdfast resource move vip n2 && settle && settle &&
     sed -i "s/<node_state id=\"1\"/& node-lease-token=\"0\"/" cib.xml'
says "on n1, the node does not have its node lease"
situation "it is the only node that is not in standby" 'down resource-stopped resource-stopped no-spare-node (node-standby)' \
    'sed -i "s/<node_state id=\"1\"/& node-lease-token=\"0\"/" cib.xml && holdfast node standby n2 && settle'
says "db is not running: on n1, the node does not have its node lease"
situation "a stop fails during a standby" 'down resource-stopped resource-stopped no-spare-node (node-standby) (operation-failed)' \
    'holdfast node standby n2 && settle --op-fail db_stop_0@n2=1'
says "app is not running: db on n2: stop failed"
situation "the VIP is banned from the backup" 'degraded no-failover' 'holdfast resource ban vip-clone n2 && settle'
same "it has no failover time" "" "$(failover_times | grep vip)"
situation "the backup's proxy fails" 'degraded instance-stopped no-failover (operation-failed)' 'fail_start n2 proxy'
says "192.0.2.10 may have no node to fail over to, because it needs proxies"
sick_proxy() { # NODE
    holdfast configure monitor proxy 10s && settle &&
        sed -i "/<node_state id=\"${1#n}\"/,/<\/node_state>/{/id=\"proxy_monitor_10000\"/s/rc-code=\"0\"/rc-code=\"1\"/}" cib.xml
}
situation "it fails while the owner is in maintenance" 'degraded node-maintenance instance-stopped no-failover (operation-failed)' \
    'holdfast node maintenance n1 && fail_start n2 proxy'
says "proxies is not running on n2: start failed"
situation "the backup's proxy is about to be restarted" 'degraded instance-stopped (operation-failed)' 'sick_proxy n2'
situation "the owner's proxy is about to be restarted" 'down vip-without-service instance-stopped (operation-failed)' 'sick_proxy n1'
says "192.0.2.10 is on n1, where proxies is not running: monitor failed"
same "explain does not say that it runs there" 0 "$(holdfast explain vip | grep -c 'n1: .*which runs on this node')"
situation "it has been stopped for the restart" 'down vip-without-service (operation-failed)' \
    'holdfast configure monitor proxy 10s && settle && settle --op-inject proxy_monitor_10000@n1=1 &&
     sed -i "/<node_state id=\"1\"/,/<\/node_state>/{/id=\"proxy_monitor_/d; /id=\"proxy_last_0\"/s/ operation=\"start/ operation=\"stop/}" cib.xml'
situation "the proxy is stopped" 'down vip-without-service (resource-disabled)' 'holdfast resource stop proxies && settle'
situation "the proxy in a group with its address is stopped" 'down vip-without-service (resource-disabled)' \
    'follower systemd:haproxy && holdfast configure group site ip lb && settle && holdfast resource stop lb && settle'
situation "the proxy that follows the VIP is stopped" 'down vip-without-service (resource-disabled)' \
    'follower systemd:haproxy && holdfast configure colocation with inf: lb vip-clone:Promoted && holdfast resource stop lb && settle'
situation "the VIP has left a follower in maintenance" 'down vip-without-service node-maintenance' \
    'holdfast node maintenance n2 && holdfast configure colocation with inf: shop vip-clone:Promoted'
says "cannot follow the address"
situation "that node has lost its daemon instead" 'down vip-without-service daemon-not-running' \
    'left_alone n2 && holdfast configure colocation with inf: shop vip-clone:Promoted'
same "no maintenance is blamed" "" "$(grep maintenance <<<"$brief")"
situation "or its agent runner" 'down vip-without-service daemon-not-running' \
    'fact n2 runner daemon holdfast-runner stopped && holdfast configure colocation with inf: shop vip-clone:Promoted'
situation "or has not even reported the loss of the VIP" 'down vip-without-service' \
    'guard n1 MASTER "lock term=2" && guard n2 MASTER "lock term=1" && holdfast configure colocation with inf: shop vip-clone:Promoted'
situation "another follower is stopped" 'healthy (resource-disabled)' \
    'follower ocf:heartbeat:MailTo && holdfast configure group site ip lb && holdfast resource stop lb && settle'
situation "the address is stopping with its proxy" healthy \
    'follower systemd:haproxy && holdfast configure group site ip lb && settle && holdfast resource stop site'

situation "each node has room for everything" healthy 'capacity 6'
situation "the other node has no room" 'degraded no-failover no-failover' 'capacity 4'
says "holdfast simulate --node-standby n1"
situation "a group needs two instances" 'degraded no-failover' \
    'holdfast resource meta proxies set clone-min 2 && holdfast configure order after Mandatory: proxies shop'
situation "a group is ordered after a resource that cannot move" 'degraded no-failover (no-failover)' \
    'pinned && holdfast configure order after Mandatory: local shop'
situation "that order is optional" 'healthy (no-failover)' 'pinned && holdfast configure order after Optional: local shop'
situation "a live migration is no outage" 'healthy (no-failover)' \
    'holdfast --force configure primitive guest Dummy meta allow-migrate=true && pinned'
situation "a late promotion score is no outage" 'healthy (no-failover)' 'replicated mariadb && pinned'
situation "there is one lock server" 'degraded no-spare-vote' 'fact n1 machine guard "servers 1"'
situation "a group is banned" 'degraded no-failover no-failover' 'holdfast resource ban shop n1'
situation "the group is not critical" 'healthy (no-failover) (no-failover)' \
    'holdfast resource ban shop n1 && holdfast resource meta shop set critical false'
situation "a mandatory colocation" 'healthy (not-on-preferred-node)' \
    'constraint "rsc_colocation rsc=\"shop\" with-rsc=\"vip-clone\" with-rsc-role=\"Promoted\" score=\"INFINITY\"" &&
     holdfast configure set vip-on-n1.score 500 && settle'
situation "a service follows its VIP" 'healthy (not-on-preferred-node)' \
    'holdfast --force configure primitive net Dummy && holdfast configure colocation with inf: net vip-clone:Promoted &&
     holdfast configure location near net 1: n2 && settle'
says "net must run with the promoted instance of vip-clone, which is placed on n1"
says "hint: holdfast explain vip-clone"
situation "a replica has no promotion score" 'degraded no-failover' 'replicated pgsql'
situation "a promotion has not finished" 'healthy (resource-starting)' 'replicated mariadb && pend n1 sql promote'
situation "MariaDB's replicas never have one" healthy 'replicated mariadb'
situation "DRBD has outdated the replica" 'degraded no-failover' 'replicated pgsql && attribute n2 master-sql 10 && outdate'
says "deleting the constraint can lose data"
situation "DRBD has lost its only current copy" 'down vip-not-served resource-stopped node-offline' \
    'replicated pgsql && attribute n2 master-sql 10 && outdate && offline n1 && settle'
says "deleting the constraint can lose data"
situation "DRBD's handler lacks a command" 'degraded program-missing' \
    'fact n2 machine program-missing app /usr/sbin/cibadmin drbd-handler missing'
says "holdfast tools on"
situation "a resource is unmanaged" 'degraded resource-unmanaged' 'holdfast resource unmanage app'
situation "an unmanaged VIP has a backup" 'degraded resource-unmanaged' 'holdfast resource unmanage vip'
says "its address still fails over"
situation "it has none" 'degraded resource-unmanaged' 'holdfast resource unmanage vip && guard n2 INIT lock-missing'
same "no failover time is promised" 1 "$(holdfast status protection | grep -c 'no automatic failover.*vip')"
situation "a group must follow that VIP" 'degraded resource-unmanaged (not-on-preferred-node)' \
    'holdfast configure colocation with inf: shop vip-clone:Promoted && settle && holdfast resource unmanage vip &&
     guard n2 MASTER lock && guard n1 INIT lock-missing'
same "its members have no failover time either" "" "$(holdfast status protection | grep -E ' s \(.*(db|app)')"
guard n1 BACKUP lock
same "they have one if the VIP has a backup" 1 "$(holdfast status protection | grep -cE ' s \(.* app')"
situation "a frozen node would keep its resources" 'degraded no-failover' 'holdfast configure property no-quorum-policy=freeze'
says "would not fail over from n2, because no-quorum-policy=freeze"
same "they count as parked" 1 "$(holdfast status protection | grep -c 'parked.* app ')"
holdfast resource meta app set requires lease >/dev/null 2>&1
same "unless they have a lock of their own" 0 "$(holdfast status protection | grep -c 'parked.* app ')"
situation "a watchdog does not change that" 'degraded no-failover' \
    'holdfast configure property no-quorum-policy=freeze && sed -i "s/<node_state /&watchdog-ms=\"10000\" /" cib.xml'
situation "a gate that no monitor has confirmed" 'degraded not-gated' \
    'holdfast resource meta app set requires lease && holdfast resource meta app set gated true && fact n2 guard service-gate yes'
says "app on n2 has gated=true, but it was started or last probed without the gate"
situation "a gated resource before its first monitor" healthy \
    'holdfast resource meta app set requires lease && holdfast resource meta app set gated true && sed -i "/app_monitor_10000/d" cib.xml'
situation "fencing by watchdog, and a node that has been absent since the start" 'down resource-stopped resource-stopped node-unclean' \
    'holdfast configure property stonith-enabled=true stonith-watchdog-timeout=30s have-watchdog=true && offline n2 &&
     sed -i "/<node_state id=\"2\"/,/<\/node_state>/{/<lrm[ >]/,/<\/lrm>/d}; s/<node_state id=\"1\"/& watchdog-ms=\"10000\"/" cib.xml'
situation "a node without a watchdog" 'healthy (no-watchdog)' 'fact n2 machine watchdog no'
situation "a stop may leave processes behind" 'healthy (unit-leaves-processes)' 'fact n2 machine leftovers app none'
situation "the lock servers do not hold a lock for long enough" 'healthy (short-max-hold)' 'fact n2 guard short-max-hold 60000'
situation "a partition stops nothing" 'healthy (protection-waived)' 'holdfast configure property no-quorum-policy=ignore'
situation "nothing is probed" 'healthy (protection-waived)' 'holdfast configure property enable-startup-probes=false'
situation "a failed stop is ignored" 'healthy (protection-waived)' 'holdfast configure op_defaults on-fail=ignore && settle'
situation "a failed demotion is ignored" 'healthy (protection-waived)' \
    'replicated mariadb && holdfast --force configure load update - <<<"primitive sql ocf:heartbeat:mariadb op demote on-fail=ignore"'
situation "gated resources need no watchdog" healthy 'fact n2 machine watchdog no && sed -i "/_monitor_10000/d" cib.xml &&
    holdfast configure monitor db 7s && holdfast resource meta shop set requires lease && holdfast resource meta shop set gated true'
situation "a recovered failure" 'healthy (operation-failed)' crash
situation "an outage after a recovered failure" 'down resource-stopped resource-stopped (operation-failed)' \
    'crash && holdfast configure location never shop rule -inf: defined "#uname" && settle'
same "the failure is not its cause" "" "$(grep 'is not running.*failed' <<<"$brief")"
old_crash() { crash && sed -i "/app_last_failure_0/s/last-rc-change=\"[0-9]*/last-rc-change=\"$(($(date +%s) - 300))/" cib.xml; }
stopped() { holdfast resource stop app && settle && holdfast resource start app; }
situation "a planned start after a recovered failure" 'healthy (resource-starting) (operation-failed)' 'old_crash && stopped'
situation "a takeover by the node of a recovered failure" \
    'down vip-not-served resource-stopped resource-stopped node-offline daemon-not-running (operation-failed)' \
    'crash && holdfast resource move shop n1 && settle && settle && holdfast resource clear shop &&
     sed -i "/app_last_failure_0/s/last-rc-change=\"[0-9]*/last-rc-change=\"$(($(date +%s) - 30))/" cib.xml &&
     offline n1 && fact n2 daemons daemon holdfast-runner hung'
same "the failure is not its cause" "" "$(grep 'is not running.*failed' <<<"$brief")"
situation "a unit runs, but not as the cluster's instance" 'down resource-stopped node-problem' \
    'forget n2 app && holdfast configure location never app rule -inf: defined "#uname" && settle && attribute n1 holdfast-trouble-stray-app text'
says "app is not running under the cluster's control"
situation "that start waits for a daemon" 'down resource-stopped daemon-not-running (operation-failed)' \
    'old_crash && stopped && fact n2 daemons daemon holdfast-runner hung'
says "app is not running: its start waits for a daemon"
old_promotion_failure() {
    replicated pgsql && attribute n2 master-sql 10 && settle --op-inject sql_promote_0@n1=1 &&
        sed -i "/sql_last_failure_0/s/last-rc-change=\"[0-9]*/last-rc-change=\"$(($(date +%s) - 300))/" cib.xml
}
situation "an outage after a recovered promotion" 'down resource-stopped (operation-failed)' \
    'old_promotion_failure && holdfast configure location never sqls rule -inf: defined "#uname" && settle'
says "constraint never forbids"
situation "a move after a recovered promotion" 'healthy (resource-starting) (operation-failed)' \
    'old_promotion_failure && holdfast configure location there sqls role=Promoted inf: n2 && simulate && pend n2 sql promote &&
     sed -i "/operation=\"demote\"/s/ call-id=/ start-call-id=\"99\"&/" cib.xml'
situation "the node of that failure is banned later" 'degraded no-failover (operation-failed)' \
    'old_promotion_failure && holdfast configure location never sqls role=Promoted -inf: n1 && settle'
says "constraint never forbids"
situation "a crash loop" 'degraded resource-flapping' 'crash && crash && crash'
situation "a failure that never expires bars a node" 'degraded resource-barred (not-on-preferred-node) (operation-failed)' \
    'holdfast resource meta app set failure-timeout 0 && fail_start n2 app'
same "no retry is announced" 0 "$(holdfast explain app | grep -c 'is retried')"
situation "a failure bars a node" 'degraded resource-barred (not-on-preferred-node) (operation-failed)' 'fail_start n2 app'
same "a retry is announced" 0 "$(holdfast explain app | grep -q 'is retried'; echo $?)"
situation "it starts nowhere" 'down resource-stopped resource-stopped (operation-failed) (operation-failed)' \
    'fail_start n2 db && fail_start n1 db'
situation "a retry has cleared the failures" 'down resource-stopped' 'forget n2 app && attribute n1 holdfast-trouble-retry-app retried'
situation "a retry on the backup" 'degraded instance-stopped' 'forget n2 proxy && attribute n1 holdfast-trouble-retry-proxy retried'
situation "a takeover waits" 'down resource-waiting node-offline' 'offline n2 && attribute n2 machine-lost "$(date +%s) 3600000 0"'
same "nothing is called failed, blocked or unmanaged" "" "$({ echo "$brief"; holdfast status; holdfast resource status
    holdfast --json status; holdfast metrics; } | grep -E 'FAILED|unmanaged|\(blocked|"blocked": true|"managed": false|managed="false"')"
situation "the node also has a lease of unknown length" 'down resource-waiting node-offline' \
    'offline n2 && attribute n2 machine-lost "$(date +%s) 3600000 0" && attribute n2 "holdfast-private-#lease-awaited" 0'
says "and possibly for the remaining"
same "explain does not claim that it runs" "  now: may run on n2" "$(holdfast explain db | grep now:)"
situation "the node may be renewing a short lease" 'down resource-waiting node-offline' \
    'offline n2 && attribute n2 machine-lost "$(date +%s) 3600000 0" &&
     attribute n2 "holdfast-private-#lease-awaited" $(($(date +%s) + 600))'
says "and possibly for the remaining"
situation "a parked resource of a lost node is renamed" 'down resource-waiting node-offline resource-waiting' \
    'holdfast --force node attribute n2 set holdfast-parked "db app" && offline n2 && holdfast --force configure rename app store'
same "it is still parked" 1 "$(holdfast status protection | grep -c 'parked.* store')"
situation "a lost node has parked a second instance" 'degraded node-offline no-failover' \
    'holdfast --force node attribute n1 set holdfast-parked app && offline n1 && guard n2 MASTER lock && settle'
says "app would not be restarted after a failure: n1 may have another instance"
parked_and_lost='holdfast --force node attribute n2 set holdfast-parked "db app" && offline n2'
situation "parked resources of a lost node are deleted" 'degraded node-offline resource-waiting resource-waiting' \
    "$parked_and_lost && holdfast --force configure delete shop db app"
same "they are not called stopped" "" "$(grep -w stopped <<<"$brief")"
situation "parked resources of a lost node are disabled" 'degraded node-offline resource-waiting resource-waiting' \
    "$parked_and_lost && holdfast resource stop shop"
says "app is meant to stop but may still be running on n2"
situation "they are deleted" 'degraded node-offline resource-waiting resource-waiting' \
    "$parked_and_lost && holdfast --force configure delete shop db app"
says "db is no longer configured but may still be running on n2"
situation "only the last member of a group is parked" 'down resource-waiting node-offline' \
    'holdfast --force node attribute n2 set holdfast-parked app && forget n2 db && offline n2'
same "the order of the group is not reversed" 0 "$(holdfast status | grep -c 'db comes after app')"

situation "fencing without a device" 'degraded no-fence-device' 'holdfast --force configure property stonith-enabled=true'
situation "fencing works" healthy 'device "n1 n2"'
situation "no device covers a node" 'degraded no-fence-device' 'device n1'
situation "the fence test failed" 'degraded fence-test-failed' \
    'device "n1 n2" && attribute n1 holdfast-trouble-fencing-n2 "cannot be fenced: pdu: no route"'
situation "a group is disabled before its node is fenced" 'degraded node-unclean resource-waiting resource-waiting' \
    'device "n1 n2" && offline n2 && holdfast resource stop shop'
situation "fencing fails" 'down resource-waiting node-unclean fencing-failed' 'device "n1 n2" && offline n2 &&
    sed -i "s|</status>|<fence-history><fence-event target=\"n2\" state=\"failed\" reason=\"pdu: no route\"/></fence-history>&|" cib.xml'
situation "fencing failed before the latest loss" 'down resource-waiting node-unclean' 'device "n1 n2" && offline n2 &&
    sed -i "s|<node_state id=\"2\"|& lost-at=\"9\"|
        s|</status>|<fence-history><fence-event target=\"n2\" state=\"failed\" time=\"1\" reason=\"old\"/></fence-history>&|" cib.xml'
says "must be fenced first, because its state is unknown"

situation "a node is lost while fencing has no device" 'down resource-waiting no-fence-device node-unclean' \
    'holdfast configure property stonith-enabled=true && offline n2'
says "power off each UNCLEAN node"
situation "a fence device is unused" 'degraded fencing-disabled' 'device "n1 n2" && holdfast configure property stonith-enabled=false'

situation "all backends are down in an opt-in cluster" 'down all-backends-down' \
    'holdfast configure property symmetric-cluster=false &&
     holdfast configure location anywhere "/.*/" rule 0: defined "#uname" && fact n1 backends backend proxy web 0 2 0'
situation "a unit is missing" 'degraded agent-missing' 'fact n1 machine agent-missing app systemd:app unit'
says "the unit of systemd:app is not installed"
same "it has no failover time" "" "$(failover_times | grep app)"
situation "a unit is masked" 'degraded unit-not-enabled' 'fact n1 machine boot Dummy masked app'
same "it has no failover time" "" "$(failover_times | grep app)"
situation "a program cannot be run" 'degraded program-missing' 'fact n1 machine program-missing app /bin/app'
says "/bin/app is not installed or not executable"
situation "a check lacks its file" 'degraded check-cannot-run' 'fact n2 machine check-file app /etc/password'
situation "an agent is missing where only promotion is banned" 'degraded agent-missing no-failover' \
    'constraint "rsc_location rsc=\"vip-clone\" role=\"Promoted\" node=\"n2\" score=\"-INFINITY\"" && fact n2 machine agent-missing vip VIP'
situation "a node reports faults of its machine" \
    'degraded corosync-config-invalid host-unknown hook-cannot-run multicast-disabled observation-failed' \
    'fact n1 machine corosync.conf invalid && fact n2 machine unknown-host corosync.conf n1 && fact n1 proxies hook vip missing &&
     fact n1 links link 0 eth0 1500 no && fact n2 daemons unobserved files timeout'
situation "the announce step of a new owner is running" 'healthy (step-running)' 'fact n1 guard step vip announce running'
situation "the announce step fails" 'degraded announce-failed' 'fact n1 guard step vip announce lapsed "start timed out"'
situation "a prepare step has failed" 'degraded prepare-failed' 'fact n1 guard step vip prepare failed "start timed out"'
situation "a deleted VIP had a failed step" healthy 'fact n1 guard step gone prepare failed "start timed out"'
unicast='holdfast --force resource param vip set unicast_peer "192.0.2.1 192.0.2.2" && fact n1 links link 0 eth0 1500 no'
situation "multicast is disabled, and no VIP uses it" healthy "$unicast && settle"
situation "multicast is disabled, and one of two VIPs uses it" 'degraded multicast-disabled' \
    "$unicast && holdfast --force configure vip 192.0.2.11/24 && attribute n1 master-vip2 100 && attribute n2 master-vip2 100 && settle && settle"
situation "the arbiter is overloaded" 'degraded lock-server-overloaded' 'fact n1 guard lock-overload arb; fact n2 guard lock-overload arb'
situation "the arbiter's disk is full" 'degraded disk-error' 'fact n1 guard lock-disk arb; fact n2 guard lock-disk arb'
situation "/run is full" 'degraded disk-error' 'fact n2 daemons full /run/holdfast'
situation "no service needs the missing BPF filesystem" healthy \
    'fact n2 daemons pins-missing /sys/fs/bpf/holdfast && fact n2 guard service-gate yes'
situation "a start waits for the lock servers' copy" 'down resource-stopped configuration-not-copied' \
    'forget n2 app && attribute n1 holdfast-trouble-copy text'
says "nothing starts until the lock servers have stored the configuration"
situation "holdfastd reports problems" \
    'degraded guard-not-configured too-few-daemons lock-servers-not-ready configuration-not-copied changes-discarded' \
    'for problem in guard daemons lock-servers copy given-up; do attribute n1 holdfast-trouble-$problem text; done'

database() { # [NODE PROBLEM]: the primary is on n1
    local n tab='\&#9;' line='\&#10;'
    local -A facts=([n1]="database pg primary 1 promoted${line}database-standby pg n2 streaming sync 0 0" [n2]='database pg standby 1 started')
    [ $# = 0 ] || facts[$1]+="${line}database-problem pg $2 text"
    holdfast --force configure primitive pg ocf:holdfast:postgres params pgdata=/data nodes='n1 n2' &&
        holdfast --force configure clone pgs pg meta promotable=true && attribute n1 master-pg 1000 && settle &&
        holdfast node attribute n2 set master-pg 1000 && settle || return
    for n in n1 n2; do attribute $n 'holdfast-private-#facts-databases' "${facts[$n]// /"$tab"}"; done
}
situation "a database with a synchronous standby" healthy database
cp settled.xml cib.xml && { replicated Stateful && settle --op-inject sql_monitor_10000@n1=9 && holdfast node standby n1 &&
    holdfast resource stop sqls && settle && holdfast resource start sqls; } >steps.log 2>&1
same "a failure on a node in standby is not the cause" 0 "$(holdfast status --brief | grep -c 'sqls is not promoted.*monitor failed')"
situation "its commits wait" 'down database-commits-waiting' 'database n1 commits-waiting'
situation "its primary refuses connections" 'down database-not-serving' 'database n1 not-serving'
situation "its standby refuses connections" 'degraded database-not-serving' 'database n2 not-serving'
situation "its only primary was started by hand" 'degraded database-second-primary' 'database n1 second-primary'
says "the cluster stops this server"
hosts() { attribute "$1" 'holdfast-private-#facts-machine' "$(printf 'lock-host\\&#9;%s\\&#9;node\\&#9;%s\\&#10;' n1 n1 n2 n2 arb arb)"; }
situation "its standby cannot reach the arbiter" 'degraded lock-server-unreachable' 'database && hosts n2 && fact n2 guard lock-server arb text'
same "no failover is possible" 1 "$(holdfast --json status | grep -c 'failover-obstacle.*majority')"
situation "its standby has failed" 'degraded database-not-replicating' 'database n2 not-replicating'
says "not ready on n2"
situation "its standby keeps old data" 'healthy (database-old-data)' 'database n2 old-data'

name="Nagios"
unknown() { local line; line=$(holdfast "$@" 2>&1); echo "$? ${line:0:16} $(wc -l <<<"$line")"; }
same "an unreadable CIB" "3 HOLDFAST UNKNOWN 1" "$(unknown --file missing.xml status --nagios)"
same "a usage error" "3 HOLDFAST UNKNOWN 1" "$(unknown status --brief --nagios)"
sed -i '/<node_state/,/<\/node_state>/d' cib.xml
same "a view without the status" "3 HOLDFAST UNKNOWN 1" "$(unknown status --nagios)"

name="doc/health.md"
same "codes that are only in the manual or only in the program" "" "$({
    sed -n 's/^ *X([A-Z0-9_]*, "\(.*\)").*/\1/p' "$top/status/finding.h"
    sed -nE 's/^\| `([a-z0-9-]+)` \| (info|degraded|down).*/\1/p' "$top/doc/health.md"; } | sort | uniq -u | xargs)"

echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
