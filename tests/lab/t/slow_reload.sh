#!/bin/bash
# slow_reload.sh - units stop in time, and nothing false is reported, while systemd is slow to reload.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

reloads() { on n1 sh -c 'cat /run/reloads 2>/dev/null | wc -l'; }
is_reloading() { on n1 pgrep -f 'system-generators/[s]low'; }
runs() { on "$1" pgrep -f "^sleep $2\$"; } # NODE SECONDS: each unit sleeps for a time of its own
has_ended() { ! runs "$@"; }
logged() { on n1 journalctl --no-pager -u holdfastd | grep -E -- "$1"; }
all_run_on() { for seconds in 9001 9002 9003 9004; do runs "$1" $seconds || return; done; } # NODE
has_forgotten() { [ "$(on n1 systemctl show --value -p Restart ledger)" = always ]; }

story "a gated unit, and two ungated units of which one has a part"
units_cluster
printf '[Service]\nExecStart=sleep 9001\n' | put_unit web.service
printf '[Service]\nExecStart=sleep 9002\nRestart=always\n' | put_unit ledger.service
printf '[Unit]\nWants=shipper.service\n[Service]\nExecStart=sleep 9003\n' | put_unit worker.service
printf '[Unit]\nPartOf=worker.service\n[Service]\nExecStart=sleep 9004\n' | put_unit shipper.service
printf '[Unit]\nAfter=ledger.service\n[Service]\nExecStart=sleep 9005\n' | put_unit keeper.service
check "another unit keeps ledger loaded" on n1 systemctl start keeper
check "they are configured" hf n1 --wait=120 configure load update - <<'CRM'
primitive web systemd:web meta requires=lease gated=true op stop timeout=6s
primitive ledger systemd:ledger op stop timeout=6s
primitive worker systemd:worker op stop timeout=6s
colocation with-vip inf: ( web ledger worker ) vip-clone:Promoted
order ledger-first Mandatory: ledger worker
CRM
within 30 "n1 runs them" all_run_on n1
put n1 /run/systemd/system-generators/slow <<'SCRIPT'
#!/bin/sh
echo >>/run/reloads
for _ in $(seq 400); do [ -e /run/hang ] && sleep 0.2; done
exit 0
SCRIPT
on n1 chmod 755 /run/systemd/system-generators/slow
[ "$failed" = 0 ] || finish

story "stops cause one reload, when the node is idle"
check "the units stop" hf n1 --wait=60 resource stop web ledger worker
equal "systemd has not reloaded" 0 "$(reloads)"
within 90 "it forgets the drop-in later" has_forgotten
equal "after one reload" 1 "$(reloads)"
check "the units start" hf n1 --wait=60 resource start web ledger worker

story "the report that a unit has ended is late"
watcher=$(on n1 pgrep -f 'holdfast-units [w]atch')
has_new_watcher() { on n1 pgrep -f 'holdfast-units [w]atch' | grep -vx "$watcher"; }
check "the watcher is paused" on n1 kill -STOP "$watcher"
check "the units move" hf n1 --wait=60 resource move vip n2
within 30 "n1 asks systemd again" has_new_watcher
check "they move back" hf n1 --wait=60 resource move vip n1
within 30 "n1 runs them" all_run_on n1
refute "n1 has not taken them for strays" logged 'not by the cluster|running twice'

story "a stop that waits for the runner's own is unblocked, with the drop-in of version 0.3.0 too"
printf '[Service]\nExecStart=sleep 9006\n' | put_unit fresh.service
printf '[Unit]\nBefore=holdfast-runner.service\n' | put n2 /run/systemd/system/fresh.service.d/50-holdfast.conf
on n2 ln -s 50-holdfast.conf /run/systemd/system/fresh.service.d/zz-holdfast.conf
printf '[Service]\nExecStop=/usr/libexec/holdfast/holdfast-systemd stop fresh\n' |
    put n2 /run/systemd/system/holdfast-runner.service.d/stop.conf
check "the unit runs" on n2 sh -c 'systemctl daemon-reload && systemctl start fresh'
check "the daemons stop" on n2 timeout 60 systemctl stop holdfastd holdfast-runner
check "the unit has ended" has_ended n2 9006
check "the daemons start" on n2 systemctl start holdfastd
within 60 "both nodes are members" online n1 n1 n2

story "the owner is cut off while systemd does not answer"
within 30 "n1 claims the node lease" claims_lease n1
on n1 sh -c 'touch /run/hang; systemctl daemon-reload >/dev/null 2>&1 &'
within 10 "a reload hangs" is_reloading
check "holdfast check says what it has left out" eval '{ hf n2 check || true; } | grep "some units were not examined"'
check "n1 loses the network" lab cut n1 all
within 60 "n2 starts ledger" runs n2 9002
for seconds in 9002 9003 9004; do check "sleep $seconds had ended on n1" has_ended n1 $seconds; done
check "the reload still hangs" is_reloading
check "an unrelated unit is untouched" runs n1 9005
on n1 rm /run/hang
check "the network is repaired" lab heal
within 90 "both nodes are members" online n1 n1 n2
refute "nothing false was reported" logged 'not by the cluster|outside the cluster'
finish
