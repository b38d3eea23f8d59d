#!/bin/bash
# lease_monitor.sh - a resource loses its lease during its first monitor.  The node stops the resource, and the coordinator must
# start it again without waiting for that monitor's timeout, which is far longer than this test waits.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

install_agent() { # NODE
    put "$1" /usr/lib/ocf/resource.d/lab/slow <<'AGENT' && on "$1" chmod 755 /usr/lib/ocf/resource.d/lab/slow
#!/bin/sh
case $1 in
start | stop) echo "$1" >>/mnt/operations; echo "$1" >/run/slow ;;
monitor)
    grep -qsx start /run/slow || exit 7
    # Only the first monitor hangs, until the test lets it go or its timeout ends it.
    if mkdir /mnt/monitoring 2>/dev/null; then until [ -e /mnt/go ]; do sleep 0.1; done; fi ;;
meta-data)
    echo '<resource-agent name="slow"><version>1.0</version><parameters/><actions><action name="start" timeout="20s"/>
        <action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="2s"/></actions></resource-agent>' ;;
esac
AGENT
}
operations_begin() { [[ $(on client cat /mnt/operations | xargs) = "$*"* ]]; }

check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000 --drain 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do check "$n has the agent" install_agent $n; done
check "a resource with a lease" hf n1 configure load update - <<'CRM'
property stonith-enabled=false no-quorum-policy=stop
primitive m ocf:lab:slow meta requires=lease op monitor interval=2s timeout=3600s
location here m 100: n1
CRM
[ "$failed" = 0 ] || finish
within 60 "its first monitor runs" on client test -d /mnt/monitoring
on n1 pkill -STOP -x holdfast-guard
sleep 1.5 # longer than the lease
on n1 pkill -CONT -x holdfast-guard
on client touch /mnt/go
within 60 "it is stopped and started again" operations_begin start stop start
check "the cluster settles" settled n1
finish
