#!/bin/bash
# health.sh - each fault of a machine becomes a finding on every node, and the finding ends with the repair.
#
# Faults that do not interfere are applied together, because waiting for each one separately would take long.
. "$(dirname "$0")/../stories.sh"
need openssl
need nginx
need nft

check "the machines are up" lab up --systemd --nodes 2 --arbiter --token 3000
[ "$failed" = 0 ] || finish

# Prints the verdict, then a line "SEVERITY CODE SUBJECT NODE: MESSAGE" for each finding.
findings() { # NODE [COMMAND]
    hf "$1" --json "${2:-status}" | python3 -S -c '
import json, sys
report = json.load(sys.stdin)
print(report["verdict"])
for finding in report["findings"]:
    print("{severity} {code} {subject} {node}: {message}".format(**finding))'
}
matches() { # FILE PATTERN...
    local pattern
    for pattern in "${@:2}"; do
        grep -qE -- "^$pattern" "$1" || { echo "no line matches: $pattern"; cat "$1"; sleep 1; return 1; }
    done
}
reported() { # PATTERN...: by status on both nodes, and by check
    local asked
    for asked in n1:status n2:status n1:check; do
        findings "${asked%:*}" "${asked#*:}" >"$scratch/findings"
        matches "$scratch/findings" "$@" || return 1
    done
}
healthy() { reported healthy && hf n2 check; }
run() { on "$1" sh -ec "$2"; } # NODE SCRIPT
both() { run n1 "$1" && run n2 "$1"; }
drop() { on "$1" nft "add table inet fault; add chain inet fault in { type filter hook input priority 0; }; add rule inet fault in $2"; }
undrop() { on "$1" nft delete table inet fault; }
copy() { on n1 cat "$1" | put n2 "$1"; }
certificate() { # DAYS
    run n1 "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site -days $1 -keyout - \
        >/root/site.pem 2>/dev/null; mv /root/site.pem /etc/site/site.pem" && copy /etc/site/site.pem
}

story "a firewall that was there before the cluster"
drop n1 "iif != lo tcp dport 7433 drop"
tokens=$(hf n1 setup web --arbiter arb --lease 3s)
check "the arbiter joins" hf arb join "$(grep -o 'arbiter@.*' <<<"$tokens")"
check "the second node joins" hf n2 join "$(grep -o 'node@.*' <<<"$tokens")"
within 60 "the lock server's port is named" reported degraded "degraded port-blocked tcp/7433 n1: the firewall drops TCP 7433"
undrop n1
has_lock_servers() { on n1 test -e /var/lib/holdfast/lock-servers.conf && on n2 test -e /var/lib/holdfast/lock-servers.conf; }
within 90 "the nodes become lock servers" has_lock_servers
within 60 "the cluster is healthy" healthy
[ "$failed" = 0 ] || finish

story "backends"
for a in 21 22; do
    run client "ip address add 10.77.0.$a/24 dev eth0; setsid lab-web 10.77.0.$a:80 $a >/dev/null 2>&1 </dev/null &"
done
check "HAProxy is configured" hf n1 --wait=120 configure haproxy "$vip/24" to 10.77.0.21 10.77.0.22
within 60 "the default cluster is healthy" healthy
refute "crm_mon shows no observations" grep facts <<<"$(on n1 /usr/libexec/holdfast/compat/crm_mon -1A 2>&1 || echo facts)"
standby=n2
has_vip n1 || standby=n1
drop client "ip saddr 10.77.0.${standby#n} tcp dport 80 reject with tcp reset"
within 60 "the standby reaches none" reported 'degraded$' "degraded all-backends-down haproxy/servers .*as seen from $standby"
drop client "tcp dport 80 reject with tcp reset"
within 60 "no node reaches any" reported 'down$' "down all-backends-down .*10.77.0.21:80, 10.77.0.22:80"
undrop client
drop client "ip daddr 10.77.0.22 tcp dport 80 reject with tcp reset"
within 60 "one is down" reported 'degraded$' "degraded backend-down .*1 of 2 .*10.77.0.22"
undrop client
check "one is drained" hf n1 haproxy drain servers/10.77.0.22:80
within 60 "that is no fault" reported healthy "info backend-drained"

story "a generated configuration that HAProxy refuses"
check "--wait fails" says "refuses" hf n1 --force --wait=120 resource param haproxy set bind '*:99999'
within 60 "both nodes are named" reported "degraded proxy-config-refused haproxy n1" "degraded proxy-config-refused haproxy n2"
check "it is corrected" hf n1 --wait=120 resource param haproxy set bind '*:80'
within 60 "the cluster is healthy again" healthy

story "daemons and the arbiter"
on arb systemctl stop holdfast-arbiterd
on $standby systemctl service-watchdogs no
on $standby systemctl kill --kill-who=main -s STOP holdfast-runner
within 60 "a stopped arbiter and a hung runner" reported 'degraded$' \
    "degraded lock-server-unreachable .*arbiter arb .*from n1, n2" "degraded daemon-not-running holdfast-runner $standby: .*not responding"
equal "the arbiter is reported once" 1 "$(grep -c 'arbiter arb' "$scratch/findings")"
check "cluster health fails" exits 1 hf n2 cluster health
on $standby systemctl kill --kill-who=main -s CONT holdfast-runner
on arb systemctl start holdfast-arbiterd
within 60 "both are back" healthy
on $standby systemctl service-watchdogs yes
on $standby systemctl stop holdfast-guard
within 60 "a stopped guard" reported "degraded daemon-not-running holdfast-guard $standby: .*not running"
check "check fails" exits 1 hf n2 check
on $standby systemctl start holdfast-guard
within 90 "it is back" healthy

story "files, units, alerts and links"
both 'mkdir -p /etc/site/conf.d /var/log/nginx /var/lib/nginx; cd /etc/site
    echo "a b" >hosts.map; echo site.pem >certificates
    printf "%s\n" global " crt-base /etc/site" defaults " mode http" " timeout client 5s" "frontend f" \
        " bind :8443 ssl crt-list /etc/site/certificates" " http-request set-header X %[path,map(/etc/site/hosts.map)]" >haproxy.cfg
    echo "pid /run/site.pid; events {} http { access_log off; include conf.d/*.conf; server { listen 10.77.0.100:8080; } }" >nginx.conf
    printf "#!/bin/sh\n" >notify; chmod +x notify
    printf "[Service]\nExecStart=/etc/site/notify\n" >/etc/systemd/system/job.service
    printf "[Timer]\nOnActiveSec=1d\n[Install]\nWantedBy=timers.target\n" >/etc/systemd/system/job.timer
    printf "#!/bin/sh\nexit 3\n" >/etc/init.d/legacy; chmod +x /etc/init.d/legacy
    mkdir -p /usr/lib/ocf/resource.d/site; cp /usr/lib/ocf/resource.d/heartbeat/Dummy /usr/lib/ocf/resource.d/site/App
    systemctl daemon-reload'
check "a certificate is installed" certificate 90
for i in 1 2; do
    run n$i "ip link add link eth0 name eth1 type macvlan mode bridge; ip link set eth1 up; ip address add 10.77.9.$i/24 dev eth1"
done
both 'sed -i -E "s/ring0_addr: 10.77.0.([12])/&\n        ring1_addr: 10.77.9.\1/" /etc/corosync/corosync.conf'
check "corosync gets a second link" on n1 corosync-cfgtool -R
check "more is configured" hf n1 --wait=120 configure load update - <<'CRM'
rsc_defaults requires=quorum
primitive tls ocf:holdfast:haproxy params config=/etc/site/haproxy.cfg
primitive site ocf:holdfast:nginx params config=/etc/site/nginx.conf
primitive app ocf:site:App
primitive job systemd:job.timer meta target-role=Stopped
primitive legacy lsb:legacy meta target-role=Stopped
primitive data ocf:heartbeat:Filesystem params device=none directory=/var/site-data/ fstype=tmpfs meta target-role=Stopped
group rest tls site app
location rest-on-n1 rest 1000: n1
alert hook /etc/site/notify
CRM
within 60 "all of it is healthy" healthy
run n2 'cd /etc/site; echo "a c" >hosts.map; echo nonsense\; >conf.d/new.conf; chmod -x notify
    mv /usr/lib/ocf/resource.d/site/App /root; systemctl -q enable job.timer; systemctl -q disable holdfast-guard
    sed -i "s/two_node: 1/two_node: 0/" /etc/corosync/corosync.conf
    echo "none /var/site-data tmpfs defaults" >/etc/fstab; mkdir -p /etc/rc3.d; ln -s ../init.d/legacy /etc/rc3.d/S50legacy
    systemctl daemon-reload'
certificate 3
drop n2 "ip saddr 10.77.9.1 drop"
within 60 "each fault is named" reported 'degraded$' \
    "degraded file-differs /etc/site/hosts.map n1" \
    "degraded file-missing /etc/site/conf.d/new.conf n1" \
    "degraded proxy-config-refused site n2: .*nonsense" \
    "degraded certificate-expiring /etc/site/site.pem .*n1, n2" \
    "degraded alert-cannot-run hook n2: .*/etc/site/notify is not executable" \
    "degraded agent-missing app n2" \
    "degraded unit-also-enabled job.timer n2" \
    "degraded unit-also-enabled legacy n2" \
    "degraded unit-also-enabled var-site.x2ddata.mount n2" \
    "degraded corosync-config-invalid corosync.conf n2: .*two_node" \
    "degraded unit-not-enabled holdfast-guard n2" \
    "degraded link-down link1 .*10.77.9" \
    "degraded lock-path-down 10.77.9"
digest=$(on n1 sha256sum /etc/site/hosts.map)
on n1 /usr/libexec/holdfast/compat/cibadmin -Q >"$scratch/cib"
check "the CIB describes the file" grep -q hosts.map "$scratch/cib"
refute "without its plain digest" grep -q "${digest:0:16}" "$scratch/cib"
run n2 'cd /etc/site; rm conf.d/new.conf; chmod +x notify
    mv /root/App /usr/lib/ocf/resource.d/site; systemctl -q disable job.timer; systemctl -q enable holdfast-guard
    sed -i "s/two_node: 0/two_node: 1/" /etc/corosync/corosync.conf
    echo "none /var/site-data tmpfs noauto" >/etc/fstab; rm /etc/rc3.d/S50legacy; systemctl daemon-reload'
certificate 90
undrop n2
check "the map is declared to differ" hf n1 resource meta tls set node-specific-files '/etc/site/*.map'
within 60 "the repairs end all findings" healthy

story "a proxy that systemd started"
check "n2 stops its resources" hf n1 --wait=120 node standby n2
run n2 'printf "defaults\n timeout client 5s\nfrontend other\n bind :80\n" >/etc/haproxy/haproxy.cfg
    printf "[Service]\nExecStart=/usr/sbin/haproxy -db -f /etc/haproxy/haproxy.cfg\n" >/root/haproxy.service
    mv /root/haproxy.service /etc/systemd/system; systemctl daemon-reload; systemctl start haproxy'
within 30 "it has the port" run n2 'ss -Hltn sport = :80 | grep .'
hf n1 node online n2 >/dev/null
within 60 "it is named" reported "degraded started-by-systemd haproxy n2"

finish
