#!/bin/bash
# old_dump.sh - two nodes load an unmodified configuration dump from a ten-year-old cluster.
. "$(dirname "$0")/../stories.sh"

fenced() { hf "$1" fence history "$2" | grep -qE "$3"; } # ASKED NODE PATTERN
numbered() { hf n1 configure show xml n1 | tr -d '\n' | grep '<node id="1" .*name="rack" value="7"'; }
plugin=/usr/lib/stonith/plugins/external/lab

story "a dump of 2012: old options, a node that is not there, a plugin of cluster-glue, lines of another system"
check "the lab is up" lab up --nodes 2 --fence --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    put $n $plugin <<'PLUGIN'
#!/bin/sh
switch() { printf 'action=%s\nport=%s\nsocket=%s\n' "$1" "$2" "$lab_socket" | fence_lab; }
case $1 in
gethosts) printf '%s\n' $hostlist ;;
reset) switch reboot "$2" ;;
on | off) switch "$1" "$2" ;;
status) [ -e "$lab_socket" ] || { ha_log.sh err "no switch at $lab_socket"; exit 1; } ;;
getconfignames) printf 'hostlist\nlab_socket\n' ;;
getinfo-xml) echo '<parameters><parameter name="hostlist"/><parameter name="lab_socket"/></parameters>' ;;
getinfo-*) echo 'the power switch of the lab' ;;
*) exit 1 ;;
esac
PLUGIN
    on $n chmod +x $plugin
done
sed 's/$/\r/' >"$scratch/dump" <<'CRM'
node $id="1084752129" n1 \
	attributes rack="7"
primitive d1 ocf:pacemaker:Dummy \
	operations $id="d1-operations" \
	op monitor interval="10" timeout="20"
primitive power stonith:external/lab \
	params hostlist="n1 n2" lab_socket="/mnt/power.sock" \
	op monitor interval="3600"
location d1-on-n9 d1 50: n9
location d1-on-n2 d1 100: n2
property $id="cib-bootstrap-options" \
	dc-version="1.1.7-ee0730e13d124c3d58f00016c3376a1de5323cff" \
	cluster-infrastructure="openais" \
	expected-quorum-votes="2" \
	stonith-enabled="true" \
	default-resource-stickiness="100" \
	last-lrm-refresh="1350000000"
CRM
put n1 /root/dump.crm <"$scratch/dump"
check "it is loaded" hf n1 --wait=60 configure load update /root/dump.crm
within 30 "d1 runs where it says" located n1 d1 n2
check "n1 has what the dump says, and its own number" numbered
within 30 "both have the same" same_configuration n1 n2
check "a change is made beside it" hf n2 --wait=30 configure primitive d2 ocf:pacemaker:Dummy

story "its plugin fences"
settled n1 30 >/dev/null
lab stop n2 >/dev/null
within 60 "n2 was fenced by it" fenced n1 n2 'reboot of n2 success.*done by power'
within 60 "n2 is a member again" online n1 n1 n2
finish
