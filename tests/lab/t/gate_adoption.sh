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
check "the maintenance ends" hf n1 configure property maintenance-mode=false
within 60 "its new gate is verified" status_has 'service gate.*site'
check "it answers" eval 'answers n1 || answers n2'

story "the cluster stops on its node during maintenance"
check "the VIP is on n1" hf n1 --wait=60 resource move vip n1
check "the maintenance begins" hf n1 --wait=60 configure property maintenance-mode=true
check "the command names the resource" eval 'hf n1 --force cluster stop 2>&1 | grep "unmanaged or in maintenance: .*site"'
finish
