#!/bin/bash
# ipvs.sh - a load-balanced service in a cluster.  One command creates it, a failed server causes one alert, a drain
# order applies on all nodes, and the address leaves a node that reaches no server.
#
# This kernel may have no IPVS, so a stand-in keeps the table.  tests/ipvs tests real traffic.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/balancer.sh"
. "$top/tests/lab/privileges.sh"

node_of() { # NODE: its balancer talks to the stand-in, and alerts go into a file
    stand_in_for_ipvs "$1" && on "$1" sh -s <<'SH'
program() { cat >"$1" && chmod 755 "$1"; }
mkdir -p /var/lib/alerts /var/log/alerts
chown hacluster /var/log/alerts
program /var/lib/alerts/told <<'X'
#!/bin/sh
echo "$CRM_alert_rsc: $CRM_alert_task: $CRM_alert_desc" >>/var/log/alerts/told
X
SH
}
server() { on client sh -c "cd /root && $1 dead/$2"; } # touch|rm ADDRESS
state() { # NODE SERVER STATE
    hf "$1" ipvs status | grep -qE "^ *$2:80 +$3 "
}
told() { for n in n1 n2; do on $n cat /var/log/alerts/told 2>/dev/null; done | grep -cE "$1"; }
told_of() { [ "$(told "$1")" -gt 0 ]; }

story "two nodes, two servers, and three lines"
check "the lab is up" lab up --nodes 2 --arbiter --lease 1000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do check "a stand-in for the kernel on $n" node_of $n; done
real_servers
check "no fencing here" hf n1 configure property stonith-enabled=false
check "an alert" hf n1 configure alert told /var/lib/alerts/told
check "the VIP" hf n1 --wait=60 configure vip $vip/24
made=$(hf n1 --wait=60 configure ipvs $vip:80 to $one to $two check http / every 500ms retries 0)
equal "a service" "Created clone ipvs-clone and resource ipvs." "$(head -1 <<<"$made")"
equal "the VIP knows it" "vip provides the service's address, and moves off a node that reaches too few servers." "$(tail -1 <<<"$made")"
for n in n1 n2; do
    within 20 "$n has the first server up" state $n $one up
    within 20 "and the second" state $n $two up
done
within 30 "the address is somewhere" sh -c "lab exec n1 ip -br address show dev eth0 | grep -q '$vip/' || lab exec n2 ip -br address show dev eth0 | grep -q '$vip/'"
owner=$(if has_vip n1; then echo n1; else echo n2; fi)
other=$([ "$owner" = n1 ] && echo n2 || echo n1)

story "a server dies"
server touch $two
within 20 "both nodes see it" state "$other" $two down
down="^ipvs: server $two:80: down \(Connection re"
within 20 "an alert tells of it" told_of "$down"
server rm $two
within 20 "and that it is back" told_of "^ipvs: server $two:80: up"
equal "once, though two nodes saw it" "1 1" "$(told "$down") $(told "^ipvs: server $two:80: up")"

story "orders hold on all nodes, and through a failure"
check "a server is drained, until nobody is left" hf "$other" --wait=60 ipvs drain $vip:80 $one --for 1h
check "here" state "$owner" $one draining
check "and there" state "$other" $one draining
check "draining the other one draws a warning" eval "hf n1 --dry-run ipvs drain all $two 2>&1 | grep 'is the last working server'"
hf n1 --force resource param ipvs set scheduler nonsense >/dev/null
within 30 "a bad change is refused, and status says what" sh -c "lab exec n1 holdfast status | grep -q \"unknown keyword 'nonsense'\""
check "the service goes on" state "$owner" $two up
hf n1 resource param ipvs set scheduler wlc >/dev/null
within 30 "the arbiter has a copy" arbiter_has_copy
lab off "$owner" >/dev/null
within 30 "the address moved" has_vip "$other"
check "the server is still drained" state "$other" $one draining
lab on "$owner" >/dev/null
within 60 "the node is back" online "$other" n1 n2
within 60 "there, too" state "$owner" $one draining
check "it is used again" hf "$other" --wait=60 ipvs ready all $one
within 20 "everywhere" state "$owner" $one up

story "the node with the address sees no server"
lab cut "$other" client >/dev/null
within 60 "the address goes to the one that sees them" has_vip "$owner"
lab heal "$other" client >/dev/null

story "a service just below the size limit starts, and a larger one is refused"
many() { for i in $(seq 0 $(($1 - 1))); do echo "to 10.1.$((i / 250)).$((i % 250 + 1)):80"; done; }
has_many() { [ "$(hf "$1" ipvs status | grep -cE '^ *10\.1\..* up ')" = 7900 ]; }
mapfile -t servers < <(many 10000 | tr ' ' '\n')
check "10,000 servers are refused with the limit" grep -q 'the limit is 122880' \
    <<<"$(hf n1 configure ipvs id=large 10.77.0.101:80 "${servers[@]}" check none 2>&1)"
check "7,900 are accepted" hf n1 --wait=60 configure ipvs id=large 10.77.0.101:80 "${servers[@]:0:15800}" check none
within 30 "and are in use" has_many n1
check "that service is deleted" hf n1 --wait=60 configure delete large large-clone

story "network input is parsed without privileges, although systemd started nothing"
for name in holdfast-probe holdfast-copy; do
    within 10 "$name is unprivileged" runs_with n1 $name "$(user_or_nobody n1 $name)" 0
done
probe=$(on n1 pgrep -x holdfast-probe)
check "holdfast-probe is killed" on n1 kill -KILL "$probe"
within 20 "another one starts" on n1 sh -c "pgrep -x holdfast-probe | grep -vx $probe"

story "it is deleted"
check "by its names" hf n1 --wait=60 configure delete ipvs ipvs-clone
within 20 "the daemon has ended" sh -c '! lab exec n1 pgrep -f "^/usr/sbin/holdfast-checkd"'
within 20 "and so has holdfast-probe" exits 1 on n1 pgrep -x holdfast-probe
finish
