#!/bin/bash
# sick_settings.sh [WORD] - the settings that people bring from Pacemaker do not keep a VIP on a sick node.
#
# With each setting, a service and a proxy die on n1 and cannot restart.  They are repaired there without a cleanup, and
# then hang on n2.  WORD selects the settings that contain it.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need socat curl haproxy python3

proxied=10.77.0.101
settings=(
    'rsc_defaults failure-timeout=600'
    'rsc_defaults failure-timeout=0'
    'rsc_defaults migration-threshold=1'
    'rsc_defaults migration-threshold=1 failure-timeout=600 resource-stickiness=INFINITY'
    'rsc_defaults resource-stickiness=-100'
    'rsc_defaults priority=100'
    'rsc_defaults multiple-active=block'
    'rsc_defaults multiple-active=stop_only'
    'rsc_defaults allow-migrate=true'
    'rsc_defaults interleave=false'
    'rsc_defaults ordered=true'
    'rsc_defaults notify=true'
    'rsc_defaults target-role=Started'
    'op_defaults timeout=600'
    'op_defaults on-fail=restart'
    'op_defaults record-pending=false'
    'property start-failure-is-fatal=false'
    'property cluster-recheck-interval=0'
    'property transition-delay=10s'
    'property batch-limit=1'
    'property node-action-limit=1'
    'property enable-startup-probes=false'
    'property no-quorum-policy=ignore'
    'property no-quorum-policy=freeze'
    'property placement-strategy=balanced'
    'property placement-strategy=minimal'
    'property node-health-strategy=migrate-on-red'
    'property shutdown-lock=true'
)

serves() { # NODE
    [ "$(on client curl -fsS -m 1 "http://$vip/")" = "$1" ] && on "$1" ip -o address show | grep -F " $proxied/" &&
        on client curl -fsS -m 1 -o /dev/null "http://$proxied:81/"
}
is_well() { hf n1 status --nagios && on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep 'condition-shop" value="up'; }
signal_both() { on "$1" systemctl kill --signal="$2" shop && on "$1" pkill "-$2" -f "$serving_haproxy"; } # NODE SIGNAL
start_over() {
    check "the configuration is restored" hf n1 --force configure load replace /root/plain.crm
    hf n1 --wait=60 resource cleanup >/dev/null
    within 60 "the cluster is well" is_well
    hf n1 --wait=60 resource move vip n1 >/dev/null
    hf n1 --wait=60 resource move proxied n1 >/dev/null
    within 30 "n1 serves" serves n1
}

story "a service and a proxy, each with a VIP"
units_cluster
put_unit shop.service <<'UNIT'
[Service]
Type=exec
ExecStartPre=test ! -e /run/broken
ExecStart=python3 -m http.server --directory /etc/site 80
UNIT
for node in n1 n2; do on $node install -D /dev/stdin /etc/site/index.html <<<$node; done
on client sh -c 'mkdir /tmp/site && cd /tmp/site && setsid python3 -m http.server 8080 >/dev/null 2>&1 </dev/null &'
check "the service" hf n1 --wait=60 configure service shop with vip check="http / port 80"
check "the second VIP" hf n1 --wait=60 configure vip "$proxied/24" id=proxied
check "the proxy" hf n1 --wait=60 configure primitive haproxy ocf:holdfast:haproxy \
    params servers=10.77.0.250:8080 bind=$proxied:81 op monitor interval=5s meta target-role=Stopped
check "is cloned" hf n1 configure clone proxies haproxy
check "and followed" hf n1 configure colocation with-proxy 1000: proxied-clone:Promoted proxies
check "and started" hf n1 --wait=60 resource start proxies
check "with a file" hf n1 --wait=60 haproxy eject haproxy --to /etc/haproxy/shop.cfg
check "the configuration is saved" hf n1 configure save /root/plain.crm
[ "$failed" = 0 ] || finish

for setting in "${settings[@]}"; do
    [[ $setting == *"${1:-}"* ]] || continue
    story "$setting"
    start_over
    # shellcheck disable=SC2086 # a setting has several words
    check "it is set" hf n1 --wait=90 configure $setting
    within 60 "the cluster is well with it" is_well
    on n1 sh -c 'touch /run/broken; echo "  misspelt keyword" >>/etc/haproxy/shop.cfg'
    signal_both n1 KILL
    within 4 "n2 serves" serves n2
    sleep 2
    on n1 sh -c 'rm /run/broken; sed -i /misspelt/d /etc/haproxy/shop.cfg'
    sleep 11
    signal_both n2 STOP
    within 10 "n1 serves again" serves n1
    signal_both n2 CONT 2>/dev/null
done
finish
