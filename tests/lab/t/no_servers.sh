#!/bin/bash
# no_servers.sh - a node whose guard.conf has lost the lock servers runs nothing without the node that has them.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/marker.sh"

story "n2 restarts with an old guard.conf"
marker_up --token 1000
check "the resource runs on n1" prefer n1 n1
on n2 sed -i '/^server/d' /etc/holdfast/guard.conf
on n2 pkill -TERM holdfast-guard
on n2 pkill -KILL -x holdfastd
await_exit n2 'holdfastd|holdfast-guard'
lab start n2
within 60 "both nodes are members" online n2 n1 n2
within 30 "n1 has the lock" holds n1

story "the link between the nodes fails"
lab cut n1 n2
within 30 "n2 is alone" online n2 n2
within 20 "it has no quorum" says_any n2 'WITHOUT quorum'
check "the resource stays on n1" marked n1
lab heal
within 60 "they are one cluster" whole
check "never both" never_two
finish
