#!/bin/bash
# move_undo.sh - a move that fails is undone and reports the cause, even if a third node could take the resource.  A
# promotion that keeps failing goes to another instance.  --wait fails if a stop does.
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 3 --token 3000
[ "$failed" = 0 ] || finish

# An action fails if /etc/fail-RESOURCE-ACTION exists, and takes as long as /etc/slow-RESOURCE-ACTION does.
for n in n1 n2 n3; do
    put $n /usr/lib/ocf/resource.d/test/Faulty <<'AGENT'
#!/bin/sh
name=${OCF_RESOURCE_INSTANCE%:*}
state=/run/faulty-$name
[ ! -e "/etc/fail-$name-$1" ] || { echo "ocf-exit-reason:$1 is broken" >&2; exit 1; }
for _ in $(seq 50); do [ ! -e "/etc/slow-$name-$1" ] || sleep 1; done
case $1 in
meta-data)
    echo '<resource-agent name="Faulty"><version>1.1</version><parameters/><actions>'
    printf '<action name="%s" timeout="20s"/>' start stop monitor promote demote meta-data
    echo '</actions></resource-agent>'
    ;;
start | demote) echo 0 >"$state" ;;
promote) echo 8 >"$state" ;;
stop) rm -f "$state" ;;
monitor) exit "$(cat "$state" 2>/dev/null || echo 7)" ;;
esac
AGENT
    on $n chmod +x /usr/lib/ocf/resource.d/test/Faulty
done
put n1 /root/site.crm <<'CRM'
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive solo ocf:test:Faulty op start timeout=60s
location solo-n2 solo 10: n2
primitive db ocf:test:Faulty
clone db-clone db meta promotable=true
location db-n1 db-clone role=Promoted 30: n1
location db-n2 db-clone role=Promoted 20: n2
location db-n3 db-clone role=Promoted 10: n3
CRM
promoted_on() { on "$1" grep -qx 8 /run/faulty-db; }
printed() { grep -qE "$1" "$scratch/out" || { cat "$scratch/out"; return 1; }; }
fails() { exits "$1" hf n1 "${@:2}" >"$scratch/out" || { cat "$scratch/out"; return 1; }; }
check "the resources start" hf n1 --wait=60 configure load update /root/site.crm
within 30 "the database is promoted" promoted_on n1

story "the start fails on the target, and another node has a better score than the previous one"
check "the resource is moved to n1" hf n1 resource move solo n1
check "and stays there by its stickiness" hf n1 --wait=60 resource clear solo
on n3 touch /etc/fail-solo-start
check "the move fails" fails 1 resource move solo n3
check "with the cause" printed 'start failed on n3: start is broken'
check "and the node" printed 'undone, and the resource is on n1'
refute "without naming a constraint" grep cli-prefer "$scratch/out"
equal "the resource is back" n1 "$(hf n1 resource locate solo)"
equal "no constraint is left" 0 "$(hf n1 configure show | grep -c cli-)"

story "the promotion fails on the target"
on n3 touch /etc/fail-db-promote
check "the move fails" fails 1 resource move db-clone n3
check "with the cause" printed 'promote failed on n3: promote is broken'
check "the primary is back" promoted_on n1
equal "no constraint is left" 0 "$(hf n1 configure show | grep -c cli-)"
check "the failure is cleared" hf n1 --wait=60 resource cleanup db-clone
check "a forced move fails too" fails 1 --force resource move db-clone n3
check "and says that its constraint stays" printed 'must be promoted on n3 until cleared'
check "the cluster gives up" settled n1
check "and promotes another instance" promoted_on n1
hf n1 explain db-clone >"$scratch/out"
check "explain gives the cause" printed 'INFINITY.*promote is broken'

story "the move does not end in time"
on n2 touch /etc/slow-solo-start
check "the exit code says so" fails 5 --wait=2 resource move solo n2
on n2 rm /etc/slow-solo-start
check "the move continues" settled n1
equal "to its end" n2 "$(hf n1 resource locate solo)"

story "the stop of a deleted resource fails"
on n2 touch /etc/fail-solo-stop
check "the deletion fails" fails 1 --wait=60 --force configure delete solo
check "and names the node" printed "deleted resource 'solo'.*running on n2"
check "so does a standby of that node" fails 1 --wait=60 node standby n2 reboot
finish
