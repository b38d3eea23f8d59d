#!/bin/bash
# changes.sh - everyday changes to a running cluster.  The old configuration must leave nothing behind, and a harmless
# change must not move or restart anything.
. "$(dirname "$0")/../stories.sh"

# Lists the test's addresses and the state files of Dummy on each node.
here() {
    local n
    for n in n1 n2; do
        on "$n" sh -c 'ip -br -4 address show dev eth0 | grep -o "10\.77\.0\.12[0-9]"; ls /var/lib/dummies'
    done | sort | xargs
}
is_here() { [ "$(here)" = "$*" ] || { echo "there is: $(here)"; return 1; }; }
change() { # CLAIM EXPECTED-STATE ARG...
    check "$1" hf n1 --wait=60 "${@:3}"
    # shellcheck disable=SC2086
    check "the machines have: ${2:-nothing}" is_here $2
}
started() { on "$1" sh -c 'holdfast-runner --list' | grep -c "\"resource\": \"$2\", \"operation\": \"start\""; }

check "two machines" lab up --nodes 2 --token 1000
for n in n1 n2; do on $n mkdir /var/lib/dummies; done
check "no fencing" hf n1 configure property stonith-enabled=false

story "an address"
change "is configured" 10.77.0.120 configure primitive ip IPaddr2 params ip=10.77.0.120 cidr_netmask=24
change "is another" 10.77.0.121 resource param ip set ip 10.77.0.121
change "has another name" 10.77.0.121 configure rename ip address
change "is in a group" "10.77.0.121 d1" configure primitive d Dummy params state=/var/lib/dummies/d1 op monitor interval=1s
check "with another" hf n1 --wait=60 configure group g address d
check "the machines have both, once" is_here 10.77.0.121 d1
check "another agent takes its name" hf n1 --wait=60 --force configure delete address
change "and is something else" "a1 d1" configure primitive address Dummy params state=/var/lib/dummies/a1
change "is deleted" d1 --force configure delete address

equal "only root can read what was started" "600 root" "$(on n1 stat -c '%a %U' /var/lib/holdfast/started)"

story "a harmless parameter of an agent that has only reload"
node=$(hf n1 resource locate d | grep -o 'n[12]')
before=$(started "$node" d)
for value in a b; do check "is $value" hf n1 --wait=60 resource param d set fake $value; done
check "the resource is where it was" located n1 d "$node"
equal "and was not started again" "$before" "$(started "$node" d)"

story "a daemon that was not there"
on "$node" pkill -KILL -x holdfastd
other=$([ "$node" = n1 ] && echo n2 || echo n1)
within 30 "the other node notices" online "$other" "$other"
check "a change meanwhile" hf "$other" resource param d set state /var/lib/dummies/d2
check "the daemon is started" lab start "$node"
within 60 "the machines have what is configured" is_here d2

story "a machine that was off"
check "one resource more" hf n1 --wait=60 configure primitive e Dummy params state=/var/lib/dummies/e1
check "both run on n2" hf n1 --wait=60 configure location l '{' d e '}' inf: n2
check "the power of n2 is cut" lab off n2
within 60 "n1 goes on alone" located n1 e n1
check "one is deleted" hf n1 --wait=60 --force configure delete e
check "the other is changed" hf n1 --wait=60 resource param d set state /var/lib/dummies/d3
check "n2 boots" lab on n2
within 60 "the machines have what is configured" is_here d3

story "an agent that is not there"
agent=/usr/lib/ocf/resource.d/heartbeat/Dummy
on n2 mv $agent /root/Dummy
hf n1 --wait=60 --force configure delete d >/dev/null
check "its resource cannot be stopped" is_here d3
on n2 mv /root/Dummy $agent
check "with the agent there again, a cleanup is enough" hf n1 --wait=60 resource cleanup d
within 20 "the machines have nothing" is_here
finish
