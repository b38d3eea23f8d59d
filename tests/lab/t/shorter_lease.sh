#!/bin/bash
# shorter_lease.sh - a shorter lease applies to a failover as soon as the command has returned.
# shellcheck disable=SC2317 # the function is called by within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

answers() { on client ping -c 1 -W 0.3 "$vip"; }

units_cluster
check "the lease is raised" hf n1 lease 20s
check "and lowered" hf n1 lease 3s
lab off n1
began=$SECONDS
within 40 "n2 takes the VIP" answers
check "it has not waited for the old lease" test $((SECONDS - began)) -lt 12
finish
