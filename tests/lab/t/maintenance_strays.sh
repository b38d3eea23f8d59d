#!/bin/bash
# maintenance_strays.sh - the cluster starts no second instance of a unit that was started by hand on a node in maintenance.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

begin() { # STORY
    story "$1"
    check "n2 is in maintenance" hf n1 --wait=60 node maintenance n2
    check "the unit is started there" on n2 systemctl start worker
    within 2 "status reports it" status_has "the cluster did not start it"
}

end() {
    within 30 "the cluster has adopted it" eval 'hf n1 resource locate worker 2>/dev/null | grep -x n2'
    check "the cluster is idle" settled n1
    check "n1 has not started the unit" is_down n1 worker
    check "the maintenance ends" hf n1 node ready n2
    within 30 "the unit returns to the VIP" unit_is n1 worker active
    check "it has stopped on n2" is_down n2 worker
    check "the failures are cleared" hf n1 --wait=60 resource cleanup
}

units_cluster
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit worker.service
check "the unit starts on n1" hf n1 --wait=60 configure service worker with vip gated=false

begin "the unit is moved by hand, and its old node leaves maintenance first"
check "n1 is in maintenance" hf n1 --wait=60 node maintenance n1
check "the unit is stopped there" on n1 systemctl stop worker
check "n1 is ready" hf n1 node ready n1
end

begin "the resource is stopped and started"
check "a restart is refused" eval 'hf n1 --wait=60 resource restart worker 2>&1 | grep "started its unit on n2"'
check "the stop warns" eval 'hf n1 --wait=60 resource stop worker 2>&1 | grep "still runs on n2"'
check "status does not call it stopped" status_lacks "worker is stopped"
for view in status "--json status" "resource status worker" "explain worker"; do
    check "'$view' says where it runs" eval "hf n1 $view | grep 'started outside the cluster on n2'"
done
check "locate does not wait for a probe" eval 'hf n1 resource locate worker | grep "nowhere under the cluster"'
check "the resource is started" hf n1 resource start worker
end

begin "the owner's instance fails"
check "it is killed" on n1 systemctl kill -s KILL worker
end

story "the unit is started during a timed maintenance"
check "n2 is in maintenance" hf n1 --wait=60 node maintenance n2 --for 5s
check "the unit is started there" on n2 systemctl start worker
within 20 "it is stopped when the time is up" is_down n2 worker
check "the cluster is idle" settled n1
check "it is started again" on n2 systemctl start worker
within 5 "it is stopped again" is_down n2 worker

story "a gated unit is renamed in maintenance, and its node probes it twice"
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\n' | put_unit web0.service
check "the unit starts" hf n1 --wait=60 configure service web0 with vip
for i in 1 2 3 4 5 6 7 8; do
    check "the maintenance begins" hf n1 --wait=60 maintenance on
    check "the command does not call the unit stopped" hf n1 --wait=60 configure rename web$((i - 1)) web$i
    check "the maintenance ends" hf n1 --wait=60 maintenance off
done
check "the resource is deleted" hf n1 --wait=60 --force configure delete web8

# change_unit RESOURCE UNIT
change_unit() {
    hf n1 configure show "$1" | sed "s/systemd:[a-z0-9]*/systemd:$2/" | put n1 /root/change &&
        hf n1 --wait=60 configure load update /root/change
}

story "an unmanaged resource gets another unit, which is started by hand"
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit old.service
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 2\n' | put_unit new.service
check "the old unit starts" hf n1 --wait=60 configure service old with vip gated=false
check "it is unmanaged" hf n1 --wait=60 resource unmanage old
check "the unit is changed" change_unit old new
check "status names the unit that runs" status_has "systemd:old.*Started n1"
check "the units are swapped by hand" on n1 sh -c 'systemctl stop old && sleep 6 && systemctl start new'
within 5 "the cluster adopts the new one" status_has "systemd:new.*Started n1"
check "n1 is in standby" hf n1 --force node standby n1
check "the cluster is idle" settled n1
check "the resource is managed" hf n1 resource manage old
within 30 "the new unit starts on n2" unit_is n2 new active
check "it had stopped on n1" is_down n1 new
check "the resource is deleted" hf n1 --wait=60 --force configure delete old
check "n1 is online" hf n1 --wait=60 node online n1
check "the VIP returns" hf n1 --wait=60 resource move vip n1
within 30 "so does the first unit" unit_is n1 worker active

story "units are swapped in maintenance, and the change is undone"
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\n' | put_unit web1.service
for gated in false true; do
    check "the first unit starts" hf n1 --wait=60 configure service web0 with vip gated=$gated
    check "the maintenance begins" hf n1 --wait=60 maintenance on
    check "the unit is changed" change_unit web0 web1
    check "the units are swapped by hand" on n1 sh -c 'systemctl stop web0 && systemctl start web1'
    within 5 "the cluster adopts the second one" status_has "systemd:web1.*Started n1"
    within 5 "it answers" on n2 curl -sfm 1 -o /dev/null http://n1:8080/
    check "the change is undone" change_unit web0 web0
    check "the maintenance ends" hf n1 --wait=60 maintenance off
    check "the first unit runs" unit_is n1 web0 active
    check "the second one has stopped" is_down n1 web1
    check "the resource is deleted" hf n1 --wait=60 --force configure delete web0
done

story "the new unit of an unmanaged resource starts before the old one stops"
check "the old unit starts" hf n1 --wait=60 configure service old with vip gated=false
check "it is unmanaged" hf n1 --wait=60 resource unmanage old
check "the unit is changed" change_unit old new
check "the new unit is started" on n1 systemctl start new
within 5 "status reports it" status_has "new.service runs, but the cluster did not start it"
check "the old unit is stopped" on n1 systemctl stop old
within 15 "the cluster adopts the new one" status_has "systemd:new.*Started n1"
check "the resource is deleted" hf n1 --wait=60 --force configure delete old
check "the new unit has stopped" is_down n1 new

story "the resource is stopped just after a start on the second node"
put n2 /etc/systemd/system/worker.service.d/slow.conf <<<$'[Service]\nExecStop=/bin/sleep 5'
for delay in 0.5 2; do
    check "the unit is started on n2" on n2 sh -c "systemctl daemon-reload && systemctl start worker && sleep $delay"
    check "the resource is stopped" hf n1 --wait=60 resource stop worker
    check "the command has waited for the second instance" is_down n2 worker
    check "the resource is started" hf n1 --wait=60 resource start worker
done

story "the node is lost while it stops a second instance"
put n2 /etc/systemd/system/worker.service.d/slow.conf <<<$'[Service]\nExecStop=/bin/sleep 45'
check "the unit is started on n2" on n2 sh -c 'systemctl daemon-reload && systemctl start worker'
within 20 "status reports the slow stop" status_has "has not stopped yet"
sleep 1
lab off n2
within 30 "status still warns" status_has "worker would not be restarted"
check "a restart is refused" eval 'hf n1 resource restart worker 2>&1 | grep "would not start again"'
check "so is one of the VIP that it follows" eval 'hf n1 resource restart vip 2>&1 | grep "worker would not start again"'
check "the unit still runs on n1" unit_is n1 worker active
lab on n2
within 60 "the cluster is healthy again" status_has "^Health: healthy"

story "the node is cut off during a slow start by hand"
check "the resource is stopped" hf n1 --wait=60 resource stop worker
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStartPost=/bin/sleep 15\n' | put_unit worker.service
check "n1 reads the unit" on n1 systemctl daemon-reload
check "n1 is in maintenance" hf n1 --wait=60 node maintenance n1
check "the resource is started" hf n1 resource start worker
check "the start begins" on n1 systemctl start --no-block worker
sleep 3
lab cut n1 all
within 60 "the resource waits for an operator" eval 'hf n2 status | grep "fence confirm n1"'
sleep 30
check "n2 has not started the unit" unit_is n2 worker inactive
lab heal
within 60 "n1 has rejoined" online n1 n1 n2
check "the cluster is idle" settled n1
check "n2 has still not started it" unit_is n2 worker inactive
finish
