#!/bin/bash
# rename.sh - a running resource gets another name. Its dependents stop first, and everything runs again afterwards.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"

events() { on n1 cat /run/events | xargs; }
events_are() { [ "$(events)" = "$*" ] || { events; return 1; }; }

story "a group whose agent knows its services by a parameter"
check "the lab is up" lab up --nodes 1 --token 3000
put n1 /usr/lib/ocf/resource.d/lab/named <<'AGENT'
#!/bin/sh
state=/run/named-$OCF_RESKEY_name
case $1 in
start) touch "$state" && echo "+$OCF_RESKEY_name" >>/run/events ;;
stop) [ ! -e "$state" ] || { sleep "$(cat /run/delay 2>/dev/null || cat "/run/delay-$OCF_RESKEY_name" 2>/dev/null || echo 0.3)" && rm "$state" && echo "-$OCF_RESKEY_name" >>/run/events; } ;;
monitor) [ ! -e /run/slow-probes ] || sleep 2; [ -e "$state" ] || exit 7 ;;
*) exit 3 ;;
esac
AGENT
on n1 chmod 755 /usr/lib/ocf/resource.d/lab/named
check "it starts" hf n1 --force --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive fs ocf:lab:named params name=disk
primitive db ocf:lab:named params name=database
group g fs db
CRM
within 10 "in order" events_are +disk +database

story "its first member is restarted"
check "the command succeeds" hf n1 --wait=60 resource restart fs
check "the whole group has restarted" events_are +disk +database -database -disk +disk +database

story "its first member is renamed"
on n1 rm /run/events
check "the command succeeds" hf n1 --force --wait=60 configure rename fs fs2
within 10 "the group restarts in order" events_are -database -disk +disk +database

story "one edit changes its id and a parameter"
on n1 truncate -s 0 /run/events
hf n1 configure show | sed 's/fs2/fs1/; s/name=disk/& options=sync/' >"$scratch/edited"
check "the command succeeds" hf n1 --force --wait=60 configure load replace - <"$scratch/edited"
within 10 "the group restarts in order" events_are -database -disk +disk +database

story "the group is deleted after a refresh"
on n1 sh -c 'truncate -s 0 /run/events && touch /run/slow-probes && echo 2 >/run/delay-database'
check "the probes replace the starts" hf n1 --wait=60 resource refresh
on n1 rm /run/slow-probes
check "it is deleted" hf n1 --force --wait=60 configure load replace - <<<'property stonith-enabled=false'
within 10 "it stops in order" events_are -database -disk
on n1 rm /run/delay-database
check "it is created again" hf n1 --force --wait=60 configure load replace - <"$scratch/edited"

story "it is renamed during maintenance"
on n1 truncate -s 0 /run/events
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "the command succeeds" hf n1 --force --wait=60 configure rename fs1 fs3
check "nothing has stopped" events_are
put n1 /run/delay <<<8 # The node compares the CIB with its own history meanwhile.
check "the maintenance ends" hf n1 --wait=60 maintenance off
within 10 "the group restarts in order, although it has no monitor" events_are -database -disk +disk +database

story "one change undoes a rename and ends the maintenance"
on n1 sh -c 'truncate -s 0 /run/events && rm /run/delay'
hf n1 configure show >"$scratch/saved"
check "the maintenance begins" hf n1 --wait=60 maintenance on
check "the member is renamed" hf n1 --force --wait=60 configure rename fs3 fs4
check "the saved configuration is loaded" hf n1 --force --wait=60 configure load replace - <"$scratch/saved"
within 10 "the group restarts in order" events_are -database -disk +disk +database

story "an unmanaged member blocks a stop"
check "the database is unmanaged" hf n1 --wait=60 resource unmanage db
check "the command reports it" says "'fs3' cannot stop on n1" hf n1 --wait=60 resource stop fs3
finish
