#!/bin/bash
# acl.sh [FIRST-SEED ROUNDS] - ACLs hold after renames, in holdfast-checkd, on the metrics port, and for random roles.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"
# shellcheck source=tests/lab/balancer.sh
. "$top/tests/lab/balancer.sh"
need /usr/sbin/cibadmin

as() { on n1 runuser -u "$1" -- "${@:2}"; } # USER CMD...
shows() { "${@:2}" 2>&1 | grep -E -- "$1"; } # PATTERN CMD...
hides() { # PATTERN CMD...: CMD succeeds without printing it
    local out
    out=$("${@:2}" 2>&1) || { echo "it failed: $out"; return 1; }
    ! grep -E -- "$1" <<<"$out"
}

story "a node with users and a load balancer"
check "the lab is up" lab up --nodes 1 --token 3000
[ "$failed" = 0 ] || finish
check "a stand-in for IPVS" stand_in_for_ipvs n1
check "users" on n1 sh -es <<'SH'
for user in ann dora tom norole rand; do useradd -M -G haclient $user; done
useradd -M scraper
echo rand:rand | chpasswd
for number in $(seq 70); do echo "team$number:x:$((40000 + number)):tom"; done >>/etc/group
SH
check "no fencing" hf n1 configure property stonith-enabled=false
check "the service's address" on n1 ip address add $vip/24 dev eth0
check "a service" hf n1 --wait=90 configure ipvs $vip:80 sync none to 10.77.0.250 check tcp port 9 id=lb
check "a database" hf n1 --wait=90 configure primitive store Dummy params fake=covered state=/run/store op monitor interval=60s
revision=$(hf n1 --json configure history | jq '[.. | .number? | values | tonumber] | max')
on n1 sh -c 'setsid holdfast metrics --listen 0.0.0.0:9664 </dev/null >/var/log/metrics.log 2>&1 &'
scrape=(curl -sS --fail-with-body -m 60 http://10.77.0.1:9664/metrics)
within 30 "without ACLs, any machine gets the metrics" shows 'resource="store"' on client "${scrape[@]}"
within 30 "and any member of haclient sees the servers" shows '10.77.0.250.*refused' as norole holdfast ipvs status
check "roles" hf n1 configure load update - <<'CRM'
role viewer read cib deny params:store deny params:lb:real_servers
role drainer read cib write params:lb:drained deny params:lb:check
role tuner read cib write property deny property:enable-acl write ref:store
role discreet deny params:store:fake
role monitor read cib deny ref:store
acl_target ann viewer
acl_target dora drainer
acl_target tom tuner
acl_group team70 discreet
acl_target scraper monitor
property enable-acl=true
CRM

story "holdfast-checkd applies the ACLs"
for user in norole ann; do
    check "$user sees no server" hides 10.77.0.250 as $user /usr/sbin/holdfast-checkd status
    check "nor the service's state" exits 3 as $user /usr/sbin/holdfast-checkd state lb
done
within 30 "the status section names the server" shows 'ipvs-news.*10.77.0.250' on n1 /usr/libexec/holdfast/compat/cibadmin -Q
within 60 "so does the record of the last alert" shows 'alerts-reported.*10.77.0.250' on n1 /usr/libexec/holdfast/compat/cibadmin -Q
check "but not for ann" hides 10.77.0.250 as ann /usr/libexec/holdfast/compat/cibadmin -Q
check "dora sees the server" shows 10.77.0.250 as dora holdfast ipvs status
check "but not the result of the hidden check" hides refused as dora holdfast ipvs status
check "dora may not reload" exits 3 as dora /usr/sbin/holdfast-checkd reload
check "dora drains the server" as dora holdfast ipvs drain lb 10.77.0.250
as dora holdfast --force resource param lb set drained $'10.77.0.250\tto\t10.77.0.66' >/dev/null 2>&1
within 60 "the agent refuses other words in that value" on n1 grep "'to' is not an address" /run/holdfast/ipvs/lb.service.refused
check "no server was added" hides 10.77.0.66 hf n1 ipvs status

story "the metrics port applies the ACLs"
check "root gets everything" shows 'resource="store"' on n1 "${scrape[@]}"
check "a local user without a role gets nothing" says 'user norole may not read' as norole "${scrape[@]}"
check "a local user with a role gets that view" shows 'resource="lb' as scraper "${scrape[@]}"
check "without the denied resource" hides '"store"' as scraper "${scrape[@]}"
check "another machine gets nothing" says 'user holdfast-metrics may not read' on client "${scrape[@]}"
check "other machines get a role" hf n1 configure acl_target holdfast-metrics monitor
check "and then that view" hides '"store"' on client "${scrape[@]}"
check "the HTTP server is not root" shows '^ *[1-9][0-9]* .*/holdfast-metrics-http' on n1 ps -eo uid,args
check "incomplete requests do not keep a client out" on n1 python3 - <<'PYTHON'
import socket, urllib.request
slow = []
for _ in range(600):
    slow.append(socket.create_connection(("127.0.0.1", 9664), 60))
    slow[-1].sendall(b"GET /metr")
assert b"holdfast_up 1" in urllib.request.urlopen("http://127.0.0.1:9664/metrics", timeout=60).read()
PYTHON
on n1 pkill -f '^holdfast metrics'
within 30 "the port closes with the command" exits 7 on n1 "${scrape[@]}"

story "a user with some write permissions"
check "the 70th group's deny rule applies" hides covered as tom holdfast configure show
check "enable-acl does not go with its set" exits 3 as tom holdfast --force configure delete cib-bootstrap-options
check "tom gets no token" says 'may not change web tokens' as tom holdfast web token mine operate
check "a reader cannot rewrite a status attribute" exits 3 as ann holdfast node status-attr n1 set rack 1
check "tom stops a resource that has a hidden parameter" as tom holdfast --wait=90 resource stop store
check "and deletes its last visible parameter" as tom holdfast --force resource param store delete state
equal "the hidden one stays" fake=covered "$(hf n1 resource param store show)"

story "rules follow a rename"
check "root renames the resource" hf n1 configure rename store vault
check "its parameters stay hidden" hides covered as ann holdfast configure show
check "root finds them in a revision that predates the rule" shows covered hf n1 configure diff "$revision"
check "ann does not" hides covered as ann holdfast configure diff "$revision"

story "the web server's user can enter /run/holdfast if holdfastd creates it"
on client sh -c 'setsid holdfastd -f -d /var/lib/alone </dev/null >/dev/null 2>&1 &'
within 30 "on a machine without the other daemons" shows 755 on client stat -c %a /run/holdfast
on client pkill -KILL -x holdfastd

story "random roles and edits"
check "the configuration" hf n1 --force --wait=90 configure load replace - <"$top/tests/acl/configuration.crm"
within 30 "the web server is enabled" hf n1 web on
within 30 "and answers" on n1 curl -sSm 60 -o /dev/null http://localhost:7480/
rounds=20
[ -z "${HOLDFAST_FULL:-}" ] || rounds=300
on n1 python3 - "${1:-1}" "${2:-$rounds}" <"$top/tests/acl/properties.py"
equal "nothing protected changed, nothing hidden appeared, and Pacemaker denies none of the changes" 0 $?
finish
