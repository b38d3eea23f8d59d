#!/bin/bash
# gate_by_hand.sh - an administrator starts a gated unit on the other node during maintenance.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/responder.sh"
. "$top/tests/lab/units.sh"

story "the unit is moved by hand, and then probed"
units_cluster
for n in n1 n2; do install_web_unit $n; done
check "a gated service" hf n1 --wait=60 configure service web with vip gated=true
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "it stops on n1" on n1 systemctl stop web
check "it starts on n2" on n2 systemctl start web
within 20 "status names the remedy" status_has 'resource refresh web'
check "the resource is probed" hf n1 --wait=60 resource refresh web
within 10 "n2 answers" answers n2

story "the resource is renamed beside a second instance"
instance=$(invocation n2 web)
put n1 /etc/systemd/system/web.service.d/slow.conf <<<$'[Service]\nExecStop=/bin/sleep 6'
check "it starts on n1 too" on n1 sh -c 'systemctl daemon-reload && systemctl start web'
within 20 "status reports that" status_has 'the cluster did not start it here'
check "the resource is renamed" hf n1 configure rename web site
sleep 2 # until the files of the old gate are gone
refute "the second instance stays silent" answers n1
within 20 "it is stopped" is_down n1 web
equal "the owner's has kept running" "$instance" "$(invocation n2 web)"
check "and answers" answers n2
finish
