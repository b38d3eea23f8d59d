#!/bin/bash
# systemd.sh - units as resources while systemd and D-Bus restart, and the shutdown of one machine and of all machines.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/balancer.sh"
. "$top/tests/lab/responder.sh"

token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
shop() { on "$1" systemctl show --value -p "$2" shop; }              # NODE PROPERTY
shop_has() { [ "$(shop "$1" "$2")" = "$3" ]; }                       # NODE PROPERTY VALUE
unit_action() { on n1 timeout 120 /usr/libexec/holdfast/holdfast-systemd "$@"; }
balances() { hf "$1" ipvs status | grep -E "^ *$one:80 +up "; }
is_off() { ! lab pid "$1"; }

# Each unit records the end of its stop, so that the order can be read after the next boot.
record_stops() { # NODE
    on "$1" sh -s <<'SH'
for unit in shop holdfastd holdfast-checkd holdfast-guard holdfast-arbiterd; do
    mkdir -p /etc/systemd/system/$unit.service.d
    printf '[Service]\nExecStopPost=+/bin/sh -c "echo %%N $$SERVICE_RESULT >>/var/lib/stops"\n' >/etc/systemd/system/$unit.service.d/record.conf
done
printf 'ExecStopPost=/bin/sh -c "find /run/holdfast -name *.service >>/var/lib/stops"\n' >>/etc/systemd/system/holdfastd.service.d/record.conf
systemctl daemon-reload
SH
}
stopped_cleanly() { # NODE
    on "$1" cat /var/lib/stops | tee "$scratch/stops"
    ! grep -v ' success$' "$scratch/stops" && xargs <"$scratch/stops" | grep 'holdfastd .*holdfast-guard .*holdfast-arbiterd'
}
# No `lab exec` may be running during a shutdown, because systemd's SIGSTOP would also stop its parent outside the machine.
shut_down() { # reboot|poweroff MACHINE...
    for n in "${@:2}"; do on "$n" rm -f /var/lib/stops; done
    for n in "${@:2}"; do
        on "$n" sh -s "$1" >/dev/null 2>&1 <<'SH'
{ while kill -0 $$; do sleep 0.1; done; systemctl --no-block start --job-mode=replace-irreversibly "$1.target"; } &
SH
    done
    for n in "${@:2}"; do within 60 "$n shuts down" is_off "$n"; done
    [ "$failed" = 0 ] || finish
    for n in "${@:2}"; do check "$n boots" lab on "$n"; done
}

story "a cluster"
check "the lab is up" lab up --nodes 2 --arbiter --systemd --token 3000
for n in n1 n2; do
    stand_in_for_ipvs $n
    printf '[Service]\nEnvironment=LD_PRELOAD=/var/lib/kernel.so\n' | put $n /etc/systemd/system/holdfast-checkd.service.d/kernel.conf
    printf '[Service]\nExecStart=/bin/sleep infinity\n' | put $n /etc/systemd/system/shop.service
    printf '[Service]\nRestart=always\nRestartSec=1h\n' | put $n /etc/systemd/system/shop.service.d/override.conf
    record_stops $n
done
real_servers
check "setup" hf n1 setup web --arbiter arb --lease 3s
check "the arbiter joins" hf arb join "$(token arbiter)"
check "the node joins" hf n2 join "$(token node)"
within 60 "both nodes are members" online n1 n1 n2
[ "$failed" = 0 ] || finish

story "systemd and D-Bus restart"
put n1 /etc/systemd/system/slow.service <<'UNIT'
[Service]
ExecStartPre=/bin/sh -c "touch /run/waiting; until test -e /run/go; do sleep 0.2; done"
ExecStart=/bin/sleep infinity
UNIT
unit_action start slow &
starting=$!
within 30 "a start is in progress" on n1 test -e /run/waiting
on n1 sh -c 'systemctl daemon-reexec; touch /run/go'
wait $starting
equal "it succeeds although systemd was re-executed" 0 $?
check "D-Bus stops" on n1 systemctl stop dbus.socket dbus.service
check "a monitor succeeds" unit_action monitor slow
check "and so does a stop" unit_action stop slow
check "D-Bus starts" on n1 systemctl start dbus.socket dbus.service

story "a running unit with Restart=always becomes a resource"
on n1 sh -c 'systemctl start shop; systemctl kill -s KILL shop'
within 30 "a unit that awaits its restart counts as failed" exits 1 on n1 env HOLDFAST_PROBE=1 /usr/libexec/holdfast/holdfast-systemd monitor shop
on n1 systemctl restart shop
before=$(shop n1 MainPID)
check "it is configured" hf n1 --wait=120 configure load update - <<'CRM'
property stonith-enabled=false
primitive shop systemd:shop meta migration-threshold=1 resource-stickiness=100 op monitor interval=2s timeout=100s
CRM
within 30 "systemd no longer restarts it" shop_has n1 Restart no
check "it kept its process" shop_has n1 MainPID "$before"
on n1 systemctl kill -s KILL shop
within 60 "after a crash, it moves" shop_has n2 ActiveState active
check "cleanup" hf n1 resource cleanup shop

story "units behind the service gate"
for n in n1 n2; do
    install_web_unit $n
    printf '[Socket]\nListenStream=8090\n' | put $n /etc/systemd/system/activated.socket
    printf '[Unit]\nRequires=activated.socket\nAfter=activated.socket\n[Service]\nExecStart=/bin/sleep infinity\n' |
        put $n /etc/systemd/system/activated.service
done
check "they are configured" hf n1 --wait=120 configure load update - <<'CRM'
primitive web-1 systemd:web meta requires=lease gated=true op monitor interval=2s timeout=100s
primitive activated systemd:activated meta requires=lease gated=true op monitor interval=2s timeout=100s
location web-on-n1 web-1 1000: n1
CRM
within 30 "the successor stands by" stands_by n2 web-1
check "the unit answers" answers n1
check "it runs in its own slice" on n1 sh -c 'grep -F "/holdfast.slice/holdfast-web\\x2d1.slice/" /proc/$(cat /run/web.pid)/cgroup'
within 30 "a socket of systemd's is reported" sh -c 'lab exec n1 holdfast status | grep "uses a socket that systemd holds"'
check "systemd is reloaded and re-executed" on n1 sh -c 'systemctl daemon-reload && systemctl daemon-reexec'
on n1 pkill -STOP -x 'holdfastd|holdfast-guard'
within 10 "the unit falls silent when the lease ends" is_silent n1
check "although it still runs" answers_locally n1
on n1 pkill -CONT -x 'holdfastd|holdfast-guard'
within 60 "it answers again after a restart" answers n1
check "they are stopped" hf n1 --wait=120 resource stop web-1 activated
check "and deleted" hf n1 --wait=120 configure delete web-on-n1 web-1 activated
within 10 "no slice is left" on n1 sh -c '! ls -d /sys/fs/cgroup/holdfast.slice/*.slice'

story "a node that runs IPVS reboots"
check "a VIP is configured" hf n1 configure vip "$vip/24"
check "a service is configured" hf n1 --wait=120 configure ipvs "$vip:80" to "$one"
within 60 "n2 balances" balances n2
check "its statement is where the stop's record looks" on n2 sh -c 'find /run/holdfast -name "*.service" | grep .'
on n1 pkill -STOP -x holdfast-checkd
check "a monitor that gets no answer from holdfast-checkd reports no failure" exits 190 on n1 sh -s <<'SH'
OCF_RESOURCE_INSTANCE=$(basename "$(find /run/holdfast -name "*.service")" .service) OCF_RESKEY_CRM_meta_timeout=1000 \
    /usr/lib/ocf/resource.d/holdfast/IPVS monitor
SH
on n1 pkill -CONT -x holdfast-checkd
check "an order to the guard is repeated if the connection breaks" on n1 timeout 120 python3 - <<'PY'
import os, select, socket, subprocess, sys
listener, guard = (socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) for _ in range(2))
listener.bind("/run/relay")
listener.listen()
order = subprocess.Popen(["holdfast-vip", "--socket", "/run/relay", "--timeout", "60", "stop", "unused"])
client = listener.accept()[0]
os.unlink("/run/relay")
os.symlink("/run/holdfast/guard.sock", "/run/relay")
guard.connect("/run/relay")
guard.send(client.recv(65536))
while client not in select.select([client, guard], [], [])[0]:
    client.send(guard.recv(65536))
client.close()
sys.exit(order.wait())
PY
check "holdfast-checkd stops after holdfastd" on n2 sh -c 'systemctl show -p Before holdfast-checkd | grep holdfastd.service'
shut_down reboot n2
check "it stopped its resources, then its daemons" stopped_cleanly n2
within 60 "the unit has moved" shop_has n1 ActiveState active
within 60 "n2 balances again" balances n2
check "the cluster settles" settled n1 120
refute "no stop failed" grep "^Failed" <(hf n1 status)

story "one command names holdfastd after the daemons that it needs"
daemons=(holdfast-checkd holdfast-guard holdfast-runner holdfastd)
for verb in restart stop; do
    check "$verb" on n2 timeout 120 systemctl $verb "${daemons[@]}"
    check "they run again" on n2 systemctl start holdfast-guard holdfastd
    within 60 "n2 balances again" balances n2
    check "the cluster settles" settled n1 120
    refute "no stop failed" grep "^Failed" <(hf n1 status)
done
check "the guard hangs" on n2 sh -ec 'cd /sys/fs/cgroup/system.slice/holdfast-guard.service && mkdir frozen
    pidof holdfast-guard >frozen/cgroup.procs && echo 1 >frozen/cgroup.freeze'
check "a restart kills it" on n2 timeout 30 systemctl restart holdfast-guard
within 60 "the VIP answers" on client ping -c 1 -W 1 "$vip"
check "the cluster settles" settled n1 120

story "all machines shut down at once"
shut_down poweroff arb n1 n2
for n in n1 n2; do
    check "$n stopped its resources, then its daemons" stopped_cleanly $n
    within 60 "$n balances again" balances $n
done
within 60 "the VIP answers" on client ping -c 1 -W 1 "$vip"
finish
