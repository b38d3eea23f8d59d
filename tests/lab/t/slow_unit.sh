#!/bin/bash
# slow_unit.sh - a node that is cut off kills a unit that ignores SIGTERM, before the other node starts it.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

story "systemd would wait longer than the stop timeout"
units_cluster
put_unit deaf.service <<'UNIT'
[Service]
ExecStart=/bin/sh -c 'trap "" TERM; exec sleep infinity'
UNIT
check "the unit starts on n1" hf n1 --wait=60 configure service deaf with vip gated=false stop-timeout=5s
within 30 "n1 claims the node lease" claims_lease n1
check "n1 is cut off" lab cut n1 all
within 60 "n2 starts the unit" unit_is n2 deaf active
check "it had ended on n1" is_down n1 deaf
check "the network is repaired" lab heal
within 60 "both nodes are members" online n1 n1 n2
check "the stop has not failed" status_lacks 'FAILED|blocked'
finish
