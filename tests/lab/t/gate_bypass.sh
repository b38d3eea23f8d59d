#!/bin/bash
# gate_bypass.sh - the service gate is verified only if it sees all traffic, and `configure service' promises no more.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

# Keeps what the command said in $scratch/said.
configure() { hf n1 "$@" >"$scratch/said" 2>&1 || { cat "$scratch/said"; return 1; }; }
said() { grep -E -- "$1" "$scratch/said" || { cat "$scratch/said"; return 1; }; }
promises_the_gate() { said 'takes about 3 s'; }
promises_the_wait() { said 'takes about [1-9][0-9] s'; }
remove() { hf n1 --wait=60 resource stop "$1" && hf n1 --wait=60 configure delete "$1-with-vip" "vip-before-$1" "$1"; }

story "a cluster"
units_cluster
for n in n1 n2; do
    put $n /usr/local/bin/opener <<'PY'
"""Opens many files and a UDP socket, and then what its argument names."""
import os, socket, sys, time

kind = sys.argv[1]
if kind == "late":
    time.sleep(6)
kept = [open("/dev/null") for _ in range(400)] + [socket.socket(socket.AF_INET, socket.SOCK_DGRAM)]
if kind == "child":
    while not os.path.exists("/run/now"):
        time.sleep(0.1)
    if os.fork() != 0:
        os.wait()
if kind in ("packet", "child"):
    kept.append(socket.socket(socket.AF_PACKET, socket.SOCK_RAW))
if kind == "tap":
    kept.append(os.open("/dev/net/tun", os.O_RDWR))
time.sleep(3600)
PY
done
printf '[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/opener %%i\n' | put_unit opener@.service
within 30 "both nodes support the gate" on n1 sh -c \
    '[ "$(/usr/libexec/holdfast/compat/cibadmin -Q | grep -cE "service-gate(&#9;|\s)")" = 2 ]'

story "a service that opens its socket after 400 files"
check "it is configured" configure configure service opener@plain with vip
check "the command promises the gate's failover time" promises_the_gate
refute "without a reservation" said 'only once'
check "status agrees" status_has 'service gate.*opener-plain'
check "an ungated resource must start before it" hf n1 --wait=60 configure load update - <<'CRM'
primitive first ocf:heartbeat:Dummy
location first-here first 100: n1
order first-then-opener Mandatory: first opener-plain
CRM
check "it is configured again" configure configure service opener@plain with vip
check "the command allows for that resource" promises_the_wait
check "that resource is removed" hf n1 --force --wait=60 configure delete first
check "it is removed" remove opener-plain

story "a service that is slow to open its socket"
check "it is configured" configure --wait=60 configure service opener@late with vip
check "the warning allows for that" said "if this lasts"
within 30 "its gate is verified later" status_has 'service gate.*opener-late'
check "the cluster is healthy" hf n1 cluster health
check "it is removed" remove opener-late

story "a packet socket or a tap device"
check "a service with a packet socket" configure --wait=60 configure service opener@packet with vip
check "the command names the socket" said 'warning: .*python3\) uses a packet socket'
check "and promises no short failover" promises_the_wait
check "status does not list it as gated" status_lacks 'service gate.*opener-packet'
check "it is removed" remove opener-packet
check "a service with a tap device, without --wait" configure configure service opener@tap with vip
check "the command names the device" said 'warning: .*uses a tun or tap device'
check "and promises no short failover" promises_the_wait
check "it is removed" remove opener-tap

story "a child process opens a packet socket later"
check "it is configured" configure --wait=60 configure service opener@child with vip
check "its gate is verified" status_has 'service gate.*opener-child'
on n1 touch /run/now
within 20 "status reports the socket" status_has 'not gated, because process [0-9]+ \(python3\) uses a packet socket'
check "and no longer lists it as gated" status_lacks 'service gate.*opener-child'
check "it is removed" remove opener-child

story "the unit already runs with a packet socket, on another node"
on n2 systemctl start opener@packet
within 10 "the socket is open" on n2 sh -c 'ss -0p | grep python3'
check "it is configured" configure --wait=60 configure service opener@packet with vip
check "without the gate" said 'does not use the service gate, because on node n2, .*packet socket'
check "it is removed" remove opener-packet

story "socket activation"
printf '[Socket]\nListenStream=8080\n' | put_unit shop.socket
printf '[Unit]\nRequires=shop.socket\n[Service]\nExecStart=/bin/sleep infinity\n' | put_unit shop.service
check "it is configured" configure --wait=60 configure service shop with vip
check "without the gate" said 'does not use the service gate, because .*socket activation \(shop.socket\)'
check "the command promises no short failover" promises_the_wait
within 30 "the cluster is healthy" hf n1 cluster health
check "gated=true is accepted" configure --wait=60 configure service shop with vip gated=true
check "with a warning" said 'warning: the service gate cannot cover shop'
check "and no short failover" promises_the_wait
check "it is removed" remove shop

story "a part of the service is a unit of its own"
printf '[Unit]\nPartOf=whole.service\n[Service]\nExecStart=/bin/sleep infinity\n' | put_unit part.service
printf '[Unit]\nWants=part.service\n[Service]\nExecStart=/bin/sleep infinity\n' | put_unit whole.service
check "it is configured" configure --wait=60 configure service whole with vip
check "without the gate" said 'does not use the service gate, because .*part.service, runs outside the gate'
check "it is removed" remove whole

story "a Unix socket is activated"
printf '[Socket]\nListenStream=/run/local.sock\n' | put_unit local.socket
printf '[Unit]\nRequires=local.socket\n[Service]\nExecStart=/usr/bin/python3 /usr/local/bin/opener plain\n' | put_unit local.service
check "it is configured" configure --wait=60 configure service local with vip
check "with the gate" promises_the_gate

story "a stop leaves a process behind"
put_unit sloppy.service <<'UNIT'
[Service]
KillMode=process
ExecStart=/bin/sh -c 'socat TCP-LISTEN:8081,fork,reuseaddr EXEC:hostname & exec sleep infinity'
UNIT
sloppy_answers() { [ "$(on client socat -T1 -u "TCP:$(lab ip "$1"):8081,connect-timeout=1" -)" = "$1" ]; } # NODE
check "it is configured" configure --wait=60 configure service sloppy with vip
within 10 "it answers" sloppy_answers n1
check "it is stopped" hf n1 --wait=60 resource stop sloppy
refute "with the gate, it no longer answers" sloppy_answers n1
refute "holdfast check does not warn" eval 'hf n1 check | grep KillMode'
check "the gate is turned off" configure --wait=60 configure service sloppy with vip gated=false
check "the command warns" said 'warning: processes of sloppy may keep running .* KillMode=process'
within 20 "so does holdfast check" eval '{ hf n1 check || true; } | grep "sloppy may keep running on n2 .* KillMode=process"'

story "a gated unit pulls in an ungated resource"
printf '[Unit]\nWants=between.target\n' | put_unit local.service.d/wants.conf
printf '[Unit]\nWants=sloppy.service\n' | put_unit between.target
on n2 systemctl daemon-reload
within 20 "holdfast check warns" eval '{ hf n1 check || true; } | grep "sloppy may run on two nodes .* on n2 .* gated resource local"'

story "a drop-in names a program that is missing"
printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/absent\n' | put n2 /etc/systemd/system/local.service.d/program.conf
on n2 systemctl daemon-reload
within 20 "holdfast check reports it" eval '{ hf n1 check || true; } | grep "local cannot start on n2: the program /usr/local/bin/absent"'

story "the unit has a mistake on the backup node"
check "the resource is started" hf n1 --wait=60 resource start sloppy
on n2 sh -c 'sed -i s/ExecStart/ExecStrat/ /etc/systemd/system/sloppy.service && systemctl daemon-reload'
within 20 "status reports it" status_has 'sloppy cannot start on n2: systemd cannot load'
finish
