#!/bin/bash
# sandboxes.sh - under systemd, each process has the user and capabilities that doc/security.md lists, and still does its job.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/balancer.sh"
. "$top/tests/lab/privileges.sh"

token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
is_up() { hf n1 ipvs status | grep -E "^ *$1:80 +up "; }             # SERVER
web() { on n1 curl -fsS --cacert /etc/holdfast/web.crt -b /root/cookies -c /root/cookies "${@:2}" "https://localhost$1"; }
shows() { web "$1" | grep -F "$2"; } # PATH TEXT

story "a cluster"
check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000
for n in n1 n2; do
    stand_in_for_ipvs $n
    printf '[Service]\nEnvironment=LD_PRELOAD=/var/lib/kernel.so\n' | put $n /etc/systemd/system/holdfast-checkd.service.d/kernel.conf
done
real_servers
check "setup" hf n1 setup web --arbiter arb --lease 3s
check "the arbiter joins" hf arb join "$(token arbiter)"
check "the node joins" hf n2 join "$(token node)"
within 60 "both nodes are members" online n1 n1 n2
[ "$failed" = 0 ] || finish

story "the guard and the lock servers"
check "fencing is disabled" hf n1 configure property stonith-enabled=false
check "a VIP is configured" hf n1 configure vip "$vip/24"
within 60 "it answers" on client ping -c 1 -W 1 "$vip"
same_boot() {
    local id=/proc/sys/kernel/random/boot_id
    on n1 sh -c "nsenter -m -t \$(pgrep -x holdfast-guard) cat $id | grep -Fxf $id"
}
within 10 "the guard sees this machine's boot ID" same_boot
within 10 "the lock server is unprivileged" runs_with arb holdfast-arbite holdfast-arbiter 0
within 10 "holdfast-copy is unprivileged" runs_with n1 holdfast-copy holdfast-copy 0
within 10 "holdfast-keys may only read files" runs_with n1 holdfast-keys root 4
within 60 "the arbiter has a copy" on arb sh -c 'find /var/lib/holdfast-arbiter -name "*.copy" -size +100c | grep .'

story "health checks"
check "a service is configured" hf n1 configure ipvs "$vip:80" to "$one" check http / timeout 10s \
    to "$two" own-check command "touch /etc/checked" user root timeout 10s
within 60 "the HTTP check passes" is_up "$one"
within 10 "holdfast-probe is unprivileged" runs_with n1 holdfast-probe holdfast-probe 0
within 60 "a check command has root's rights" on n1 test -e /etc/checked

story "the metrics"
scraped() { on n1 curl -fsS http://127.0.0.1:9664/metrics | grep "$1"; } # PATTERN
check "the unit starts" on n1 systemctl start holdfast-metrics
check "ACLs are enabled, so it must identify its clients" hf n1 configure property enable-acl=true
within 30 "it reaches holdfastd" scraped '^holdfast_up 1'
within 30 "it reaches the guard" scraped '^holdfast_lock_server_up'
within 10 "its HTTP server is unprivileged" runs_with n1 holdfast-metric holdfast-web 0
check "the unit stops" on n1 systemctl stop holdfast-metrics
check "ACLs are disabled" hf n1 configure property enable-acl=false

story "the web page"
check "a user is created" on n1 sh -c 'useradd -G haclient ann && echo ann:opensesame | chpasswd'
check "the page is enabled on a privileged port" hf n1 web on --listen all --port 443
within 30 "it answers" web /login
check "PAM accepts the user" web /login -d user=ann -d password=opensesame
within 30 "a command runs as root" shows /api/v1/status "$vip"
within 30 "a command runs as the user" shows /api/v1/ipvs/status "$one"
within 30 "a preview works" shows '/api/v1/node/standby?node=n2' 'holdfast node standby n2'
within 30 "the endpoints are known" shows /endpoints/ipvs "$one"
check "only the unprivileged process has the port" on n1 sh -s <<'SH'
pid=$(ss -Hltnp 'sport = 443' | grep -o 'pid=[0-9]*' | cut -d= -f2)
[ "$pid" = "$(pgrep -u holdfast-web)" ] && grep -Ex 'CapPrm:\s0+' "/proc/$pid/status"
SH
finish
