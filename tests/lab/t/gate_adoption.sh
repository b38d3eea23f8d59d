#!/bin/bash
# gate_adoption.sh - a running unit becomes a gated resource, or gets another name, while the cluster does not manage it.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"
. "$top/tests/lab/units.sh"

keeps_running() {
    sleep 5 # longer than the wait for its lock
    equal "the instance has kept running" "$instance" "$(invocation n1 web)"
    check "and answers" answers n1
}

restart_daemons() {
    check "holdfastd and the runner restart" on n1 sh -c \
        'systemctl kill --kill-who=main -s KILL holdfastd; systemctl restart holdfast-runner; systemctl start holdfastd'
    within 60 "both nodes are members" online n1 n1 n2
}
restart_runner() { check "the runner restarts" on n1 systemctl restart holdfast-runner; }
refresh() { check "the resources are probed" hf n1 --wait=60 resource refresh; }
is_parked() { hf n1 node attribute n1 show holdfast-parked | grep -w "$1"; } # RESOURCE

story "a running unit becomes a gated resource during maintenance"
units_cluster
for n in n1 n2; do install_web_unit $n; done
check "the unit starts" on n1 systemctl start web
within 10 "it answers" answers n1
instance=$(invocation n1 web)
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
check "the resource is created" hf n1 --wait=60 configure service web with vip gated=true
keeps_running
check "the maintenance ends" hf n1 --wait=60 configure property maintenance-mode=false
within 30 "status says that it is not gated yet" status_has 'started outside the gate'
check "it restarts" hf n1 --wait=60 resource restart web
within 30 "its gate is verified" status_has 'service gate.*web'
instance=$(invocation n1 web)

story "it is renamed while it is unmanaged"
check "the resource is unmanaged" hf n1 --wait=60 resource unmanage web
check "the command is refused" exits 3 hf n1 configure rename web site
check "the resource is managed again" hf n1 --wait=60 resource manage web

story "it is renamed during maintenance"
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
check "the resource is renamed" hf n1 --wait=60 configure rename web site
keeps_running
restart_daemons
keeps_running
check "the maintenance ends" hf n1 configure property maintenance-mode=false
within 60 "its new gate is verified" status_has 'service gate.*site'
check "it answers" eval 'answers n1 || answers n2'

story "units are stopped by hand during maintenance, probed, and started by hand"
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit plain.service
check "an ungated unit is added" hf n1 --wait=60 configure service plain with vip gated=false
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
for step in restart_runner refresh restart_daemons; do
    check "the units stop" on n1 systemctl stop web plain
    $step
    for id in site plain; do within 30 "$id is found stopped" status_has "$id is not running"; done
    check "the ungated unit stays parked" is_parked plain
    check "the units start" on n1 systemctl start web plain
    within 20 "the gated unit answers" answers n1
    within 20 "both count as running" status_has '^Health: degraded'
    within 20 "the ungated unit is parked" is_parked plain
done
check "the gated unit starts on n2 too" on n2 systemctl start web
within 20 "status reports it" status_has 'the cluster did not start it'
check "it does not answer" is_silent n2
instance=$(invocation n1 web)
check "the maintenance ends" hf n1 --wait=60 configure property maintenance-mode=false
within 30 "the gate is verified" status_has 'service gate.*site'
keeps_running

story "the maintenance ends just after a start by hand"
for _ in 1 2 3; do
    check "the maintenance begins" hf n1 --wait=60 maintenance on
    check "the unit stops" on n1 systemctl stop web
    refresh
    instance=$(on n1 sh -c 'systemctl start web && systemctl show --value -p InvocationID web && holdfast maintenance off >&2')
    keeps_running
done

story "systemd is slow to remove the slice after a stop"
printf '[Service]\nSlice=holdfast-site.slice\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 0.7\n' | put_unit lodger.service
check "another unit delays that" on n1 systemctl start lodger
check "the service fails" on n1 systemctl kill -s KILL web
within 30 "the slice is stopped" is_down n1 lodger
within 30 "the service answers again" answers n1
within 30 "its gate is verified" status_has 'service gate.*site'
check "the failure is cleared" hf n1 --wait=60 resource cleanup site

for daemons in holdfastd "holdfastd holdfast-runner"; do
    story "its node stops $daemons for a while during maintenance"
    instance=$(invocation n1 web)
    check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
    check "holdfastd restarts" on n1 systemctl restart holdfastd
    within 60 "both nodes are members" online n1 n1 n2
    keeps_running
    check "the lease lapses without it" on n1 sh -c \
        "systemctl stop $daemons holdfast-guard && sleep 5 && systemctl start holdfast-guard && sleep 5 && systemctl start holdfastd"
    within 30 "the silent instance is stopped" is_down n1 web
    check "the maintenance ends" hf n1 --wait=60 configure property maintenance-mode=false
    check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
    within 30 "the service answers again" answers n1
done

story "a running resource gets the gate during maintenance"
check "the gate is turned off" hf n1 --wait=60 configure service web with vip id=site gated=false
check "it restarts" hf n1 --wait=60 resource restart site
instance=$(invocation n1 web)
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
check "the gate is turned on" hf n1 --wait=60 configure service web with vip id=site gated=true
refresh
keeps_running

story "the cluster stops on its node during maintenance"
check "the command names the resource" eval 'hf n1 --force cluster stop 2>&1 | grep "unmanaged or in maintenance: .*site"'
within 30 "n2 reports the loss" eval 'hf n2 cluster health | grep "n1 is offline"'
refute "but no outage of the VIP" eval 'hf n2 cluster health | grep "is not served"'
finish
