#!/bin/bash
# gate_changes.sh - a unit keeps serving if its gate is changed while it runs, and it is then handled by hand.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"
. "$top/tests/lab/units.sh"

set_gate() { hf n1 --wait=60 configure service web with vip "gated=$1"; } # true|false
maintenance() { hf n1 --wait=60 maintenance "$1"; }                       # on|off
refresh() { hf n1 resource refresh "$1" && settled n1; }                  # RESOURCE

begin_gated() { # STORY
    story "$1"
    check "the service is gated" set_gate true
    check "it restarts" hf n1 --wait=60 resource restart web
    within 30 "behind the gate" status_has 'service gate: \[ web'
}

keeps_serving() {
    sleep 6 # two leases
    within 30 "n1 answers" answers n1
    within 30 "the cluster is healthy" status_has '^Health: healthy'
}

units_cluster
for n in n1 n2; do install_web_unit $n; done

story "a lock is added to a running unit"
check "an ungated service" set_gate false
for _ in 1 2 3; do on n2 systemctl start web && await 20 is_down n2 web && sleep 1; done
within 10 "repeated starts on n2 are reported" status_has 'keeps being started'
check "it moves there" hf n1 --wait=60 resource move vip n2
within 3 "which ends the report" status_lacks 'keeps being started'
check "it moves back" hf n1 --wait=60 resource move vip n1
check "it gets requires=lease" hf n1 --wait=60 resource meta web set requires lease
check "status claims no lock yet" status_has 'none: \[ web'
check "it restarts" hf n1 --wait=60 resource restart web
within 30 "status shows the lock" status_has 'lease: \[ web'

begin_gated "the gate is removed, and the unit is stopped, probed and started by hand"
check "gated=false" set_gate false
check "status still shows the lock" status_has 'lease: \[ web'
check "the maintenance begins" maintenance on
on n1 systemctl stop web
check "the probe" refresh web
check "it removes the drop-in" on n1 test ! -e /run/systemd/system/web.service.d
check "the unit starts" on n1 systemctl start web
within 10 "n1 answers" answers n1
check "the maintenance ends" maintenance off
keeps_serving

begin_gated "the gate is removed during maintenance, and the lease is interrupted"
check "the maintenance begins" maintenance on
check "gated=false" hf n1 resource meta web set gated false
within 10 "the unit is parked" eval 'hf n1 configure show | grep "holdfast-parked=.*web"'
lab cut n1 all
within 30 "the silenced unit is stopped" is_down n1 web
lab heal
within 60 "n1 is back" online n1 n1 n2
check "the maintenance ends" maintenance off
within 60 "the VIP returns" hf n1 --wait=60 resource move vip n1
keeps_serving

begin_gated "the gate is removed, and the daemons are upgraded"
check "gated=false" set_gate false
check "they restart" on n1 /usr/libexec/holdfast/restart
keeps_serving

begin_gated "the resource is renamed during maintenance"
check "the maintenance begins" maintenance on
check "the new name" hf n1 configure rename web shop
within 10 "it has a standing gate" eval 'on n1 systemctl show -p Requires web | grep holdfast-gate-shop'
check "the unit restarts by hand" on n1 systemctl restart web
within 10 "n1 answers" answers n1
check "the maintenance ends" maintenance off
keeps_serving
within 30 "behind the new gate" status_has 'service gate: \[ shop'
finish
