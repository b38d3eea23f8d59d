#!/bin/bash
# lost_lock.sh - a resource with requires=lease begins to stop as soon as its lock is lost.  That stop must end within the
# node's hold time too.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

put_agent() { # NODE
    put "$1" /usr/lib/ocf/resource.d/lab/Timed <<'AGENT' && on "$1" chmod 755 /usr/lib/ocf/resource.d/lab/Timed
#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Timed"><parameters/><actions/></resource-agent>' ;;
start) touch /run/timed ;;
stop) echo "$OCF_RESKEY_CRM_meta_timeout" >>/run/stop-timeouts && rm -f /run/timed ;;
monitor) [ -e /run/timed ] || exit 7 ;;
*) exit 3 ;;
esac
AGENT
}

units_cluster
within 60 "the cluster uses leases" status_has '3 of 3 answer'
for n in n1 n2; do check "$n has the agent" put_agent $n; done
put_unit deaf.service <<'UNIT'
[Service]
ExecStart=/bin/sh -c 'trap "" TERM; exec sleep infinity'
UNIT
check "the resources start on n1" hf n1 --force --wait=60 configure load update - <<'CRM'
primitive deaf systemd:deaf op stop timeout=6s op monitor interval=5s meta requires=lease
primitive timed ocf:lab:Timed op stop timeout=4s meta requires=lease
location deaf-here deaf 100: n1
location timed-here timed 100: n1
CRM
within 30 "n1 claims the node lease" claims_lease n1
[ "$failed" = 0 ] || finish

story "the owner is cut off"
check "the cable is pulled" lab cut n1 all
within 60 "n2 starts the unit" unit_is n2 deaf active
check "it had ended on n1" is_down n1 deaf
equal "the agent was told its stop timeout" 4000 "$(on n1 head -n 1 /run/stop-timeouts)"
finish
