#!/bin/bash
# hung_daemon.sh - commands end, and name the cause, if the local holdfastd hangs.
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 1
on n1 pkill -STOP -x holdfastd
commands=(check status 'status --nagios' '--wait=5 cluster settle')
for command in "${commands[@]}"; do
    on n1 sh -c "timeout 100 holdfast $command" >"$scratch/$command" 2>&1 &
done
wait
for command in "${commands[@]}"; do
    check "$command" grep -E 'holdfastd.*not (respond|answer)' "$scratch/$command"
done
finish
