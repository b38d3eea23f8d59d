#!/bin/bash
# slow_start.sh - a service whose start or probe is slow does not keep the other services of its VIP down.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

is_idle() { is_down "$@" && ! unit_is "$@" activating; } # NODE UNIT

story "the owner goes to standby during the start"
units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit shop.service
put_unit slow.service <<'UNIT'
[Service]
ExecStartPre=/bin/sh -c 'until rm /run/ready 2>/dev/null; do sleep 0.2; done'
ExecStart=/bin/sleep infinity
TimeoutStartSec=300
UNIT
check "a service" hf n1 --wait=60 configure service shop with vip gated=false stop-timeout=5s
check "a slow one" hf n1 configure service slow with vip gated=false stop-timeout=5s start-timeout=300s
within 30 "it is starting" unit_is n1 slow activating
within 20 "the failover time does not include the start" status_has ' 1[0-9] s \(stop timeouts\)'
check "n1 is in standby" hf n1 node standby n1
sleep 5
check "the other service keeps running" unit_is n1 shop active
check "the start ends" on n1 touch /run/ready
within 30 "the other service has moved" unit_is n2 shop active
check "n1 is online" hf n1 node online n1

story "the owner's corosync dies during the start"
within 30 "it is starting" unit_is n2 slow activating
check "corosync dies" on n2 systemctl kill --signal=KILL corosync
within 20 "the other service has moved" unit_is n1 shop active
check "the slow one has stopped" is_idle n2 slow
check "its start ends on n1" on n1 touch /run/ready
check "n2 starts again" hf n2 cluster start
within 60 "both nodes are members" online n1 n1 n2
check "it can start on n2 too" on n2 touch /run/ready
check "the VIP moves back" hf n1 --wait=60 resource move vip n2
within 30 "the interrupted start does not bar n2" unit_is n2 slow active

story "a probe hangs on the node that is to take over"
for node in n1 n2; do
    put $node /usr/lib/ocf/resource.d/heartbeat/Probed <<'AGENT'
#!/bin/sh
while [ "$1" = monitor ] && [ -e /run/hang ]; do sleep 0.2; done
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
AGENT
    on $node chmod +x /usr/lib/ocf/resource.d/heartbeat/Probed
done
put n1 /root/probed.crm <<'CRM'
primitive probed ocf:heartbeat:Probed op monitor interval=10s timeout=120s
colocation probed-with-vip inf: probed vip-clone:Promoted
order probed-after-vip Mandatory: vip-clone:promote probed:start
CRM
check "a resource follows the VIP" hf n1 --wait=60 configure load update /root/probed.crm
check "the daemons restart on n1" on n1 sh -c 'touch /run/hang /run/ready && /usr/libexec/holdfast/restart'
within 30 "the probe hangs" on n1 pgrep -x Probed
check "n2 is in standby" hf n2 node standby n2
sleep 5
check "the other service keeps running" unit_is n2 shop active
check "the probe ends" on n1 rm /run/hang
within 30 "the other service has moved" unit_is n1 shop active
finish
