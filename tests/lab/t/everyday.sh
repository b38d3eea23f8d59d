#!/bin/bash
# everyday.sh - everyday operations on two nodes, checked against the machines' actual state: maintenance, slow
# services, and adding and removing resources.
. "$(dirname "$0")/../stories.sh"

states=/var/lib/dummies
here() { # lists the running resources as NODE:RESOURCE, from their state files
    local n
    for n in n1 n2; do on "$n" ls $states | sed "s/^/$n:/"; done | xargs
}
is_here() { [ "$(here)" = "$*" ] || { echo "there is: $(here)"; return 1; }; }
runs_once() { [ "$(here | tr ' ' '\n' | grep -c ":$1\$")" = 1 ] || { here; return 1; }; }
dummy() { hf n1 --wait=60 configure primitive "$1" Dummy params state="$states/$1" op monitor interval=1s; }
services_end() { # NODE: as `systemctl stop' does it
    local daemon
    for daemon in holdfastd holdfast-runner corosync; do
        on "$1" pkill -TERM -x $daemon
        await 60 has_ended "$1" $daemon || return 1
    done
}
has_ended() { ! on "$1" pgrep -x "$2"; }

check "two machines" lab up --nodes 2 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do on $n mkdir $states; done
check "no fencing" hf n1 configure property stonith-enabled=false

story "a node in maintenance, whose services end as for an upgrade"
check "a resource" dummy web
check "on n2" hf n1 --wait=60 configure location web-on-n2 web 100: n2
check "maintenance" hf n1 --wait=60 node maintenance n2
check "the services end" services_end n2
sleep 8
check "what runs there runs once" is_here n2:web
check "the services start" lab start n2
within 30 "n2 is a member" online n1 n1 n2
check "and ready" hf n1 --wait=60 node ready n2
check "all is as it was" is_here n2:web

story "an agent that is away for a moment"
agent=/usr/lib/ocf/resource.d/heartbeat/Dummy
for n in n1 n2; do on $n mv $agent /root/Dummy; done
within 30 "what runs is left alone" eval 'hf n1 status | grep "why web is left as it is.*Not installed"'
check "and runs on" is_here n2:web
for n in n1 n2; do on $n mv /root/Dummy $agent; done
is_managed() { ! hf n1 status | grep 'why web is left as it is'; }
within 60 "with the agent it is managed again, by itself" is_managed
for n in n1 n2; do on $n rm -f $states/web; done
within 20 "and started when it fails" runs_once web

story "a slow start"
check "a service that takes 30 s to start" hf n1 configure primitive slow ocf:heartbeat:Delay \
    params startdelay=30 stopdelay=0 mondelay=0 op start timeout=120s interval=0
sleep 2
for n in n1 n2; do on $n rm -f $states/web; done
within 15 "another that fails meanwhile is back" runs_once web
slow_runs() { on n1 test -e /run/resource-agents/Delay-slow.state || on n2 test -e /run/resource-agents/Delay-slow.state; }
refute "before the slow one has started" slow_runs
check "it is not wanted any more" hf n1 configure delete slow --force

story "a move to where the service does not come up"
on n1 mkdir /var/lib/here # and not on n2
check "a service that runs on one machine only" hf n1 --wait=60 configure primitive only Dummy params state=/var/lib/here/only
within 60 "it is there" on n1 test -e /var/lib/here/only
check "its move to the other fails, and is taken back" says 'undone, and the resource is on n1' hf n2 resource move only n2
check "it runs on" on n1 test -e /var/lib/here/only
equal "nothing is left of the move" 0 "$(hf n1 configure show | grep -c cli-)"
check "it is not wanted any more" hf n1 configure delete only --force
finish
