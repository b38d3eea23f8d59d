#!/bin/bash
# gate_strays.sh - units that someone other than the cluster starts or restarts, on the owner and on the backup node.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"
. "$top/tests/lab/units.sh"

drop_in=/etc/systemd/system.control/web.service.d/zz-holdfast-gate.conf
owners_instances() { for unit in web plain@1 report.timer; do invocation n1 $unit; done; }
has_no_failure() { ! on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep fail-count; }
owner_is_untouched() {
    within 60 "the cluster is healthy" hf n1 cluster health
    equal "the owner's instances have kept running" "$instances" "$(owners_instances)"
    check "nothing has failed" has_no_failure
}
start_on_backup() { on n2 systemctl "$@" && unit_is n2 "${*: -1}" active; } # ARGUMENT... UNIT
stops_by_itself() { within 10 "$1 is stopped on n2" is_down n2 "$1"; }      # UNIT
signal_holdfastd() { on "$1" systemctl kill --kill-who=main -s "$2" holdfastd; } # NODE SIGNAL

story "a gated unit, an ungated instance of a template, and a timer"
units_cluster
for n in n1 n2; do install_web_unit $n; done
put_unit plain@.service <<'UNIT'
[Service]
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c "while test -e /run/slow-stop; do sleep 0.1; done"
[Install]
WantedBy=multi-user.target
UNIT
printf '[Timer]\nOnCalendar=2099-01-01\n' | put_unit report.timer
printf '[Service]\nType=oneshot\nExecStart=/bin/true\n' | put_unit report.service
printf '[Service]\nExecStop=/bin/sh -c "while test -e /run/slow-stop; do sleep 0.1; done"\n[Install]\nWantedBy=multi-user.target\n' |
    put_unit web.service.d/override.conf
check "they are configured" hf n1 --wait=120 configure load update - <<'CRM'
primitive web systemd:web meta requires=lease gated=true op monitor interval=1s timeout=6s
primitive plain systemd:plain@1 op monitor interval=1s timeout=6s
primitive report systemd:report.timer op monitor interval=5s
colocation with-vip inf: ( web plain report ) vip-clone:Promoted
CRM
within 30 "n1 answers" answers n1
within 30 "n2 has a standing gate" on n2 test -e $drop_in
instances=$(owners_instances)
[ "$failed" = 0 ] || finish

story "they are started on the backup node"
for verb in start restart; do
    for unit in web plain@1 report.timer; do check "systemctl $verb $unit" start_on_backup $verb $unit; done
    for unit in web plain@1 report.timer; do stops_by_itself $unit; done
done
on n2 touch /run/slow-stop
check "a unit whose stop is slow" start_on_backup start plain@1
within 10 "is being stopped" unit_is n2 plain@1 deactivating
within 20 "status reports it" status_has 'plain may be running twice'
check "the scheduler runs meanwhile" hf n1 node attribute n1 set colour red
sleep 2
on n2 rm /run/slow-stop
stops_by_itself plain@1
check "try-restart starts nothing" on n2 sh -c 'systemctl try-restart web plain@1 && ! systemctl is-active web plain@1'
printf '[Unit]\nWants=web.service plain@1.service\nAfter=web.service plain@1.service\n' | put_unit everything.target
check "another unit pulls them in" on n2 sh -c 'systemctl start everything.target && systemctl is-active web'
for unit in web plain@1; do stops_by_itself $unit; done
check "another instance of the template starts" start_on_backup start plain@2
on n2 systemctl daemon-reexec
check "a start after systemd was re-executed" start_on_backup start plain@1
stops_by_itself plain@1
check "the other instance of the template is left alone" unit_is n2 plain@2 active
on n2 sh -c 'kill -KILL "$(pgrep -x holdfast-units)"'
check "a start after the watcher was killed" start_on_backup start plain@1
stops_by_itself plain@1
owner_is_untouched

story "the gate does not depend on holdfastd"
signal_holdfastd n2 STOP
check "the unit starts" start_on_backup restart web
check "it answers on the loopback interface" answers_locally n2
check "it does not answer the client" is_silent n2
signal_holdfastd n2 CONT
stops_by_itself web
owner_is_untouched

story "the owner's holdfastd hangs"
signal_holdfastd n1 KILL
within 60 "n2 coordinates" eval 'online n1 n1 n2 && hf n1 cluster status | grep "Coordinator: *n2"'
on n1 systemctl service-watchdogs no
signal_holdfastd n1 STOP
within 60 "n2 has given up on it" eval 'hf n2 status | grep "n1: not monitored"'
check "the ungated unit starts on n2" start_on_backup start plain@1
stops_by_itself plain@1
signal_holdfastd n1 CONT
on n1 systemctl service-watchdogs yes
within 60 "both nodes are members" online n1 n1 n2

story "a socket activates the unit on the backup node"
printf '[Socket]\nListenStream=8090\nService=plain@1.service\n' | put n2 /etc/systemd/system/plain.socket
check "the socket listens" start_on_backup start plain.socket
check "a client connects" on client bash -c 'exec 3<>"/dev/tcp/$0/8090"' "$(lab ip n2)"
stops_by_itself plain.socket
stops_by_itself plain@1
owner_is_untouched

story "the backup node is in standby"
check "standby" hf n1 --wait=60 node standby n2
for unit in web plain@1; do check "$unit starts" start_on_backup start $unit; done
for unit in web plain@1; do stops_by_itself $unit; done
check "online" hf n1 --wait=60 node online n2
owner_is_untouched

while IFS='|' read -r -u 3 begin end; do
    story "the administrator is in control: $begin"
    read -ra words <<<"$begin"
    check "it begins" hf n1 --wait=60 "${words[@]}"
    for unit in web plain@1; do check "$unit starts" start_on_backup start $unit; done
    for unit in web plain@1; do within 20 "status reports $unit" status_has "unit $unit.service runs, but the cluster did not start it"; done
    for unit in web plain@1; do check "$unit is left alone" unit_is n2 $unit active; done
    check "the gated unit does not answer the client" is_silent n2
    read -ra words <<<"$end"
    check "it ends" hf n1 --wait=60 "${words[@]}"
    for unit in web plain@1; do stops_by_itself $unit; done
    owner_is_untouched
done 3<<'CASES'
configure property maintenance-mode=true|configure property maintenance-mode=false
node maintenance n2|node ready n2
resource unmanage web plain|resource manage web plain
CASES

story "they are restarted on the owner"
for verb in restart try-restart reload-or-restart; do
    check "systemctl $verb" on n1 sh -c "for _ in 1 2 3; do systemctl reset-failed; systemctl $verb web plain@1 || exit; done"
done
on n1 sh -c 'touch /run/slow-stop; systemctl reset-failed; systemctl --no-block restart web plain@1; sleep 8; rm /run/slow-stop'
within 10 "a restart that takes longer than the monitor's timeout ends" answers n1
check "a package is upgraded, with a stop before and a start after" on n1 python3 - <<'PY'
import fcntl, subprocess, time
with open("/var/lib/dpkg/lock", "w") as lock:
    fcntl.lockf(lock, fcntl.LOCK_EX)
    subprocess.run("systemctl stop web plain@1".split(), check=True)
    time.sleep(1.5)
    subprocess.run("systemctl start web plain@1".split(), check=True)
PY
instances=$(owners_instances)
check "the unit is in its slice" on n1 sh -c 'grep -F /holdfast-web.slice/ "/proc/$(cat /run/web.pid)/cgroup"'
check "it answers" answers n1
within 30 "its gate is verified" status_has 'service gate.*web'
owner_is_untouched
for unit in web plain@1; do check "$unit does not run on n2" is_down n2 $unit; done

story "the backup node boots with the units enabled"
check "they are enabled, and holdfastd is not" on n2 sh -c 'systemctl enable web plain@1 && systemctl disable holdfastd holdfast-guard'
check "n2 leaves" on n2 systemctl stop holdfastd
lab off n2
check "n2 boots" lab on n2
within 30 "the gated unit answers on the loopback interface" answers_locally n2
check "it does not answer the client" is_silent n2
check "the cluster starts on n2" on n2 sh -c 'systemctl disable web plain@1 && systemctl enable --now holdfast-guard holdfastd'
for unit in web plain@1; do within 60 "$unit is stopped on n2" is_down n2 $unit; done
owner_is_untouched

story "the backup node finds the units while it is alone, and joins while it stops them"
check "n2 leaves" on n2 sh -c 'systemctl stop holdfastd && systemctl stop holdfast-runner corosync'
lab cut n2 all
check "the units and the cluster start" on n2 sh -c 'touch /run/slow-stop && systemctl start web plain@1 holdfastd'
for unit in web plain@1; do within 60 "$unit is being stopped" unit_is n2 $unit deactivating; done
lab heal
within 60 "both nodes are members" online n1 n1 n2
sleep 3 # the scheduler runs
on n2 rm /run/slow-stop
for unit in web plain@1; do stops_by_itself $unit; done
owner_is_untouched

story "the cluster starts the unit on the node where its gate was closed"
check "a start on n2" start_on_backup start web
check "the VIP moves" hf n1 --wait=60 resource move vip n2
within 30 "n2 answers" answers n2
equal "systemd does not restart the unit" no "$(on n2 systemctl show --value -p Restart web)"
check "a start on the former owner" on n1 systemctl start web
check "does not answer" eval '! answers n1'
within 10 "and is stopped" is_down n1 web
check "the VIP moves back" hf n1 --wait=60 resource move vip n1

story "a unit that runs nowhere else"
check "the resources stop" hf n1 --wait=60 resource stop web plain
for unit in web plain@1; do check "$unit starts" start_on_backup start $unit; done
for unit in web plain@1; do within 20 "$unit is stopped" is_down n2 $unit; done
check "a clone that may not run on n2" hf n1 --wait=60 configure load update - <<'CRM'
primitive copy systemd:plain@3 op monitor interval=5s
clone copies copy
location not-on-n2 copies -inf: n2
CRM
before=$(invocation n1 plain@3)
check "starts there" start_on_backup start plain@3
within 20 "it is stopped" is_down n2 plain@3
equal "the other instance has kept running" "$before" "$(invocation n1 plain@3)"

story "the owner loses power, and returns with the units enabled"
check "the resources start" hf n1 --wait=60 resource start web plain
check "the VIP has no preference" hf n1 --wait=60 resource clear vip
check "resources stay where they are" hf n1 --wait=60 configure rsc_defaults resource-stickiness=1000
check "the units are enabled" on n1 systemctl enable web plain@1
within 30 "n2 stands by" stands_by n2 web
check "a start on n2" start_on_backup start web
stops_by_itself web
within 30 "n2 stands by again" stands_by n2 web
lab off n1
within 10 "n2 takes the gated unit over" answers n2
within 90 "and then the other" unit_is n2 plain@1 active
before="$(invocation n2 web) $(invocation n2 plain@1)"
check "n1 boots" lab on n1
within 60 "both nodes are members" online n2 n1 n2
for unit in web plain@1; do within 30 "$unit is stopped on n1" is_down n1 $unit; done
check "they are disabled" on n1 systemctl disable web plain@1
check "the cluster settles" settled n2
equal "the instances on n2 have kept running" "$before" "$(invocation n2 web) $(invocation n2 plain@1)"
check "the VIP moves back" hf n1 --wait=60 resource move vip n1

story "a unit is moved by hand during maintenance, and stops slowly afterwards"
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
check "the unit stops on n1" on n1 systemctl stop plain@1
check "and starts on n2" start_on_backup start plain@1
within 20 "status reports it" status_has "the cluster did not start it"
on n2 touch /run/slow-stop
check "the maintenance ends" hf n1 configure property maintenance-mode=false
within 20 "n2 is stopping it" unit_is n2 plain@1 deactivating
sleep 5
check "n1 waits" is_down n1 plain@1
on n2 rm /run/slow-stop
within 30 "and then starts it" unit_is n1 plain@1 active
check "the failure is cleared" hf n1 --wait=60 resource cleanup plain

story "a unit is moved by hand during maintenance, and its new node is cut off"
check "the resource is unmanaged" hf n1 --wait=60 resource unmanage plain
check "the unit stops on n1" on n1 systemctl stop plain@1
check "and starts on n2" start_on_backup start plain@1
within 20 "n2 parks it" eval 'hf n1 node attribute n2 show holdfast-parked | grep -w plain'
lab cut n2 all
within 60 "n1 is alone" online n1 n1
within 60 "the resource is managed again" hf n1 resource manage plain
within 60 "it waits for n2" status_has 'plain.*parked'
check "n1 forgets its own instance" hf n1 resource refresh plain
sleep 3
check "someone starts it on n1" on n1 systemctl start plain@1
within 20 "n1 stops it instead of adopting it" is_down n1 plain@1
sleep 10 # longer than the lease of n2
check "n1 has not started it" is_down n1 plain@1
lab heal
within 90 "it returns to n1" unit_is n1 plain@1 active
within 30 "and does not run on n2" is_down n2 plain@1

story "an unmanaged gated unit is stopped and started on its owner"
check "earlier failures are cleared" hf n1 --wait=60 resource cleanup
check "the resource is unmanaged" hf n1 --wait=60 resource unmanage web
check "the unit stops" on n1 systemctl stop web
within 20 "its monitor notices" exits 1 has_no_failure
sleep 5 # longer than the lease
check "the unit starts" on n1 systemctl start web
within 10 "it answers" answers n1
before=$(invocation n1 web)
check "the failure is cleared" hf n1 --wait=60 resource cleanup web
check "the resource is managed again" hf n1 --wait=60 resource manage web
equal "the instance has kept running" "$before" "$(invocation n1 web)"
check "and answers" answers n1

story "it is left stopped, and must then run on the other node"
check "the resource is unmanaged" hf n1 --wait=60 resource unmanage web
check "the unit stops" on n1 systemctl stop web
within 20 "its monitor notices" exits 1 has_no_failure
check "it is banned from n1" hf n1 resource ban web n1
check "the VIP moves" hf n1 resource move vip n2
check "the resource is managed again" hf n1 --wait=60 resource manage web
within 20 "n2 answers" answers n2
check "the ban is lifted" hf n1 resource clear web
check "the VIP moves back" hf n1 --wait=60 resource move vip n1

story "the units are restarted while the cluster stops them"
check "earlier failures are cleared" hf n1 --wait=60 resource cleanup
on n1 touch /run/slow-stop
check "n1 goes into standby" hf n1 node standby n1
for unit in web plain@1; do within 20 "$unit is stopping" unit_is n1 $unit deactivating; done
check "systemctl restart" on n1 systemctl --no-block restart web plain@1
sleep 1
on n1 rm /run/slow-stop
within 30 "n2 answers" answers n2
within 30 "and runs the ungated unit" unit_is n2 plain@1 active
check "nothing has failed" has_no_failure
check "n1 is online again" hf n1 --wait=60 node online n1
check "the VIP moves back" hf n1 --wait=60 resource move vip n1
within 30 "n1 answers" answers n1

story "systemd gives up on a stop"
put_unit stubborn.service <<'UNIT'
[Service]
ExecStart=/bin/sh -c 'trap "until test -e /run/may-exit; do sleep 0.2; done; exit" TERM; while :; do sleep 1; done'
SendSIGKILL=no
TimeoutStopSec=1
UNIT
check "the unit starts on n1" hf n1 --wait=60 configure load update - <<'CRM'
primitive stubborn systemd:stubborn op stop timeout=45s
location stubborn-here stubborn 1000: n1
CRM
check "it is to move" hf n1 resource ban stubborn n1
within 20 "it counts as failed for systemd" unit_is n1 stubborn failed
sleep 3
check "n2 waits for its process" is_down n2 stubborn
on n1 touch /run/may-exit
within 20 "and then starts it" unit_is n2 stubborn active

story "a target has a part that stops slowly"
printf '[Unit]\nWants=plain@3.service\n' | put_unit app.target
printf '[Unit]\nPartOf=app.target\n' | put_unit plain@3.service.d/part.conf
check "the target starts on n1" hf n1 --wait=60 configure load update - <<'CRM'
primitive app systemd:app.target op stop timeout=45s
location app-here app 1000: n1
CRM
on n1 touch /run/slow-stop
check "it is to move" hf n1 resource ban app n1
within 20 "the part is stopping" unit_is n1 plain@3 deactivating
sleep 3
check "n2 waits for it" is_down n2 plain@3
on n1 rm /run/slow-stop
within 20 "and then starts it" unit_is n2 plain@3 active

story "systemctl revert"
check "it deletes the standing gate" eval 'on n2 systemctl revert web 2>&1 | grep zz-holdfast-gate'
within 10 "the gate is restored" eval 'on n2 systemctl show -p DropInPaths web | grep zz-holdfast-gate'

story "a later drop-in names another slice"
backup=n2
! unit_is n2 web active || backup=n1
printf '[Service]\nSlice=other.slice\n' | put $backup /etc/systemd/system/web.service.d/zzz.conf
on $backup systemctl daemon-reload
refute "the unit does not start by hand" on $backup systemctl start web
within 10 "the journal says why" eval "on $backup journalctl -u holdfast-gate-web | grep 'sets Slice=other.slice'"
on $backup sh -c 'rm /etc/systemd/system/web.service.d/zzz.conf && systemctl daemon-reload'

story "the gate is removed"
check "the resource is unmanaged" hf n1 --wait=60 resource unmanage web
check "the unit starts" start_on_backup start web
check "it is silent" is_silent n2
check "gated=false" hf n1 --wait=60 resource meta web set gated false
within 10 "it answers" answers n2
for n in n1 n2; do within 10 "$n has no standing gate" on $n sh -c '! ls /etc/systemd/system.control/*'; done

story "a unit is started on a node without quorum"
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit lone.service
check "it runs on n1" hf n1 --wait=60 configure load update - <<'CRM'
primitive lone systemd:lone
location lone-here lone 1000: n1
CRM
lab cut n2 all
within 30 "n2 is alone" online n2 n2
check "it is started there" on n2 systemctl start lone
within 30 "n2 stops it without a probe" eval 'on n2 journalctl -u holdfastd | grep "lone: .*not by the cluster; stopping it"'
finish
