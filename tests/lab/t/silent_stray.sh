#!/bin/bash
# silent_stray.sh - a node that leaves with a gated second instance does not keep the owner from recovering.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

serves() { on client curl -sf -m 1 -o /dev/null "http://$(lab ip "$1"):8080/"; } # NODE

units_cluster
printf '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080\n' | put_unit shop.service
check "the unit starts on n1" hf n1 --wait=60 configure service shop with vip gated=true
check "maintenance begins" hf n1 --wait=60 maintenance on
check "the unit is started on n2" on n2 systemctl start shop
within 10 "status reports it" status_has "the cluster did not start it"
check "n2 stops" hf n2 cluster stop
within 30 "maintenance ends" hf n1 maintenance off
check "the owner's instance is killed" on n1 systemctl kill -s KILL shop
within 30 "n1 serves again" serves n1
refute "n2 stays silent" serves n2
check "n2 starts" hf n2 --wait=60 cluster start
within 30 "n2 stops its instance" is_down n2 shop
check "n1 still serves" serves n1
finish
