#!/bin/bash
# upgrade_restart.sh - a restart of the daemons, as after a package upgrade, probes every resource again, and must disturb none.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
. "$top/tests/lab/marker.sh"

agent_file=/usr/lib/ocf/resource.d/lab/marker

restart_daemons() { on n1 /usr/libexec/holdfast/restart && sleep 2 && await 60 online n1 n1 n2 && settled n1 30; }
has_restarted() { unit_is n1 "$1" active && [ "$(invocation n1 "$1")" != "$before" ]; } # UNIT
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

story "the daemons restart while a unit is starting"
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c "until test -e /run/ready; do sleep 0.2; done"\n' |
    put_unit slow.service
check "a unit that starts slowly" hf n1 configure load update - <<'CRM'
primitive slow systemd:slow op start timeout=600s
location slow-here slow inf: n1
CRM
within 30 "it is starting" unit_is n1 slow activating
before=$(invocation n1 holdfastd)
on n1 systemctl kill --kill-who=main --signal=KILL holdfastd
within 30 "holdfastd does not wait for it" has_restarted holdfastd
within 60 "n1 is back" online n1 n1 n2
before=$(invocation n1 holdfast-runner)
on n1 systemctl --no-block restart holdfast-runner
within 30 "the runner waits for the start" on n1 journalctl -q "_SYSTEMD_INVOCATION_ID=$before" --grep 'shutting down'
lab cut n1 all
within 90 "the other resource moves when n1 is cut off" marked n2
check "never on two nodes" never_two
within 30 "the new runner does not wait for the unit" has_restarted holdfast-runner
for n in n1 n2; do on $n touch /run/ready; done
lab heal
within 60 "n1 is back" online n1 n1 n2
check "the unit is removed" hf n1 --force --wait=90 configure delete slow
within 60 "the resource returns to n1" marked n1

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
