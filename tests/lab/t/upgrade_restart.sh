#!/bin/bash
# upgrade_restart.sh - a restart of the daemons, as after a package upgrade, probes every resource again, and must disturb none.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
. "$top/tests/lab/marker.sh"

agent_file=/usr/lib/ocf/resource.d/lab/marker

restart_daemons() { on n1 /usr/libexec/holdfast/restart && sleep 2 && await 60 online n1 n1 n2 && settled n1 30; }
is_blocked() { says_any n2 'm .*(FAILED|has failed)' && settled n1 30; }

story "a cluster"
units_cluster
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\n' | put_unit shop.service
for n in n1 n2; do agent $n; done
check "a gated service" hf n1 --wait=60 configure service shop with vip
check "and an ungated resource" hf n1 --wait=60 configure load update - <<'CRM'
primitive m ocf:lab:marker op monitor interval=1s timeout=10s
location here m 1000: n1
CRM
check "the service runs on n1" on n1 systemctl is-active shop
check "and so does the resource" marked n1

story "the VIP is probed while its guard restarts"
before=$(invocation n1 shop)
for round in {1..8}; do
    check "restart $round" restart_daemons
    equal "the service was not restarted" "$before" "$(invocation n1 shop)"
done

story "the cluster's services restart during maintenance"
check "n1 is in maintenance" hf n1 --wait=30 node maintenance n1
check "they restart" hf n1 --wait=60 cluster restart
within 60 "n1 is back" online n1 n1 n2
check "its probes end" settled n1 30
check "the maintenance ends" hf n1 --wait=30 node ready n1
equal "the service was not restarted" "$before" "$(invocation n1 shop)"

story "the agent of a running resource is missing"
on n1 mv $agent_file /root/marker
check "the daemons restart" restart_daemons
within 30 "the resource is blocked" is_blocked
hf n1 resource cleanup m >/dev/null
sleep 2
within 30 "a cleanup does not change that" is_blocked
refute "it was not started on n2" marked n2
on n1 mv /root/marker $agent_file
check "with its agent, it can be cleaned up" hf n1 --wait=60 resource cleanup m
within 30 "it runs on n1" marked n1
check "never on two nodes" never_two

story "after a reboot, a missing agent blocks nothing"
on n1 mv $agent_file /root/marker
power_off n1
lab on n1
within 90 "the resource starts on n2" marked n2
within 60 "n1 is back" online n2 n1 n2
check "the cluster is idle" settled n2 30
check "the resource still runs" marked n2
check "never on two nodes" never_two
finish
