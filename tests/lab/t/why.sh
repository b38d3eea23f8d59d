#!/bin/bash
# why.sh - problems that need real machines.  `explain` and `status` must name the true cause first, quoting the
# component that reported it, and the suggested command must fix it.
#
# problem                                  the first cause names                the remedy is run and works
# a wrong line in a configuration file     file and line                        yes
# a port that is taken                     port                                 free again: by itself
# a start that takes longer than it may    the operation                        yes, its timeout
# an agent that is not installed           agent                                -
# an interface of IPaddr2 that is missing  interface                            -
# the interface of a VIP is missing        interface                            yes
# the interface of a VIP is down           interface                            yes
# another machine has the address          address and MAC address              yes
# no quorum: a lock server does not run    lock server                          yes
# no quorum: the key is another one        lock server                          yes
# a node left with something that runs     node                                 yes
# the fence device refuses the login       device, in the agent's words         yes
# the fence device takes too long          device                               yes
# the fence agent is not installed         program                              yes
#
# tests/cli/why.sh covers the problems that need only a configuration and a history:
# a group is stopped, and its member asked for; the same with is-managed        yes, on the group
# the cluster, the resource or the node is in maintenance; standby              yes
# a ban or a move that was forgotten                                            yes
# a location, or its rule, forbids each node                                    yes, the constraint
# what it must be with, or starts after, is stopped, or has failed              yes, on that one
# no room; clone-max; a ticket; a node's health; no fence device                yes
# a disk that is full; a stop that failed                                       cleanup
. "$(dirname "$0")/../stories.sh"

check "the lab is up" lab up --nodes 2 --arbiter --fence --lease 1000 --token 1000
[ "$failed" = 0 ] || finish

first() { hf n1 explain "$1" | awk '/^ +-?(INFINITY|[0-9]+)  / { if (n++) exit; print } n && /hint: /'; }
because() { # RESOURCE PATTERN: the first cause, and the line in status
    if first "$1" | head -n 1 | grep -E -- "$2" && hf n1 status | grep -E "why $1 is .*$2"; then return; fi
    hf n1 explain "$1"
    hf n1 status | grep ' why '
    false
}
# Imitates an administrator's shell.  `ssh', `scp' and `systemctl' act on the lab's machines, and nothing runs outside
# them.
type_at() { # NODE COMMAND-LINE
    local here=$1 line=$2
    if grep -vE '^(holdfast|ssh|scp|systemctl) ' <<<"${line// && /$'\n'}"; then return 1; fi
    # shellcheck disable=SC2317
    (
        holdfast() { hf "$here" "$@"; }
        machine() { case $1 in *.200) echo arb ;; *.*) echo "n${1##*.}" ;; *) echo "${1#root@}" ;; esac; }
        ssh() { if [ "$2" = systemctl ]; then type_at "$(machine "$1")" "${*:2}"; else on "$(machine "$1")" "${@:2}"; fi; }
        scp() { on "$(machine "${2%%:*}")" cat "${2#*:}" | on "$here" sh -c "cat >'$3'"; } # -p root@HOST:FILE FILE
        systemctl() {
            local daemon
            for daemon in "${@:2}"; do
                case $1 in
                start) lab start "$here" "$daemon" ;;
                try-reload-or-restart) on "$here" pkill -HUP -x "$(printf %.15s "$daemon")" ;;
                *) return 2 ;;
                esac
            done
        }
        eval "$line"
    )
}
# A further hint, such as the one about serving alone, is an alternative to the first.
remedy_for() { first "$1" | sed -n 's/^ *hint: //p' | grep -m 1 .; } # RESOURCE
typed() { # RESOURCE [VALUE]: runs the command that `explain` suggests, filling in the placeholder VALUE
    local remedy
    remedy=$(remedy_for "$1")
    echo "$remedy"
    [ -n "$remedy" ] && type_at n1 "${remedy//VALUE/${2:-}}"
}
dummy_runs() { on n1 test -e "/run/resource-agents/Dummy-$1.state" || on n2 test -e "/run/resource-agents/Dummy-$1.state"; }
web_answers() { on "$1" curl -fsS -m 10 -o /dev/null "http://127.0.0.1:$2/"; }

story "what agents say"
for n in n1 n2; do
    put $n /etc/nginx/bad.conf <<<'pid /run/nginx-8081.pid; events {}
http { access_log off; server { listen 8081; location / { return 204; } }
  nonsense on; }'
    put $n /etc/nginx/port.conf <<<'pid /run/nginx-8082.pid; events {}
http { access_log off; server { listen 8082; location / { return 204; } } }'
    on $n sh -c 'python3 -m http.server 8082 --bind 0.0.0.0 >/dev/null 2>&1 & echo $! >/run/taken.pid'
    within 30 "another program has a port on $n" listens $n :8082
done
put n1 /root/why.crm <<'CRM'
property stonith-enabled=false
primitive bad ocf:heartbeat:nginx params configfile=/etc/nginx/bad.conf op start interval=0 timeout=20s
primitive port ocf:heartbeat:nginx params configfile=/etc/nginx/port.conf op start interval=0 timeout=20s
primitive slow ocf:pacemaker:Dummy params op_sleep=4 state=/run/resource-agents/Dummy-slow.state op start interval=0 timeout=2s
primitive missing ocf:heartbeat:Nonesuch
primitive nic ocf:heartbeat:IPaddr2 params ip=10.99.0.1 cidr_netmask=24 nic=eth9
CRM
check "what should run and does not is a failure with --wait" exits 1 hf n1 --force --wait=60 configure load update /root/why.crm
check "a script sees it, too" exits 1 hf n1 cluster health
is_retried() { on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep holdfast-trouble-retry-; }
within 60 "an automatic retry is noted, because it clears the failures" is_retried
within 30 "a wrong line: the file, and the line in it" because bad 'nonsense.*/etc/nginx/bad.conf:3'
within 30 "a port that is taken" because port '8082.*Address already in use'
within 30 "a timeout that is too short" because slow 'start.*(Timed out|did not (end|complete))'
within 30 "an agent that is missing" because missing 'Nonesuch'
within 30 "an interface that is missing" because nic 'eth9'

story "the remedies, typed"
# Once the file is corrected, an automatic retry may start the resource, and explain then suggests nothing.
save_remedy() { remedy_for "$1" >"$scratch/remedy"; }
within 30 "there is one for bad" save_remedy bad
for n in n1 n2; do
    on $n sed -i /nonsense/d /etc/nginx/bad.conf
    on $n sh -c 'echo "}" >>/etc/nginx/bad.conf; kill $(cat /run/taken.pid)'
done
check "that of bad is accepted" type_at n1 "$(cat "$scratch/remedy")"
within 30 "that of slow is accepted" typed slow
within 60 "the corrected one serves" eval 'web_answers n1 8081 || web_answers n2 8081'
within 60 "the one whose port is free serves" eval 'web_answers n1 8082 || web_answers n2 8082'
within 60 "the slow one has started" dummy_runs slow
another_change() { sleep 1; hf n1 --wait=60 node attribute n1 set rack "$RANDOM"; }
within 30 "what fails as before does not fail another change" another_change
check "the others go" hf n1 --force --wait=60 configure delete missing nic bad port slow

story "a move says what it left"
check "a resource" hf n1 --wait=60 configure primitive d ocf:heartbeat:Dummy meta resource-stickiness=1000
equal "and how to end it" 1 "$(hf n1 --wait=60 resource move d n2 | grep -c '^hint: .*resource clear d')"
check "it is there" on n2 test -e /run/resource-agents/Dummy-d.state
equal "status has it" 1 "$(hf n1 status | grep -c 'cli-prefer-d')"
check "it is cleared" hf n1 --wait=60 resource clear d
equal "nothing is left" 0 "$(hf n1 configure show | grep -c cli-prefer)"
within 30 "the notes are gone" eval '! is_retried'
within 30 "the cluster is healthy" hf n1 cluster health

story "a cleanup of a clone"
hf n1 --wait=60 configure primitive web ocf:heartbeat:nginx params configfile=/etc/nginx/missing.conf >"$scratch/out" 2>&1
hf n1 --wait=60 configure clone webs web >>"$scratch/out" 2>&1
for n in n1 n2; do put $n /etc/nginx/missing.conf <<<'pid /run/nginx-8083.pid; events {} http { access_log off; server { listen 8083; location / { return 204; } } }'; done
check "cleans what is in it" hf n1 --wait=60 resource cleanup webs
for n in n1 n2; do check "it serves on $n" web_answers $n 8083; done

story "an address"
check "a VIP whose interface is missing is a failure with --wait" exits 1 hf n1 --wait=30 configure vip 10.77.8.100/24 id=late nic=eth2
within 20 "it is named" because late-clone 'no network interface eth2'
has_late() { on n1 ip -o address show | grep -qF 10.77.8.100; }
for n in 1 2; do
    on n$n sh -c "ip link add link eth0 name eth3 type macvlan mode bridge && ip address add 10.77.8.$n/24 dev eth3 && ip link set eth3 up"
done
within 30 "another one" typed late-clone eth3
within 30 "somebody has the address" eval 'on n1 ip -o address | grep -qF 10.77.8.100 || on n2 ip -o address | grep -qF 10.77.8.100'
for n in n2 n1; do on $n ip link set eth3 down; done
within 20 "a link that is down" because late-clone 'eth3 is down'
within 30 "it is up" typed late-clone
within 30 "the address is there" has_late
check "it goes" hf n1 --wait=30 configure delete late-clone late
mac=$(on client cat /sys/class/net/eth0/address)
on client ip address add 10.77.0.150/24 dev eth0
check "one that another machine has is a failure, too" exits 1 hf n1 --wait=30 configure vip 10.77.0.150/24 id=taken
within 20 "that machine is named" because taken-clone "10.77.0.150 is in use by another machine.*$mac"
within 30 "another address" typed taken-clone 10.77.0.151
within 30 "is there" eval 'on n1 ip -o address | grep -qF 10.77.0.151 || on n2 ip -o address | grep -qF 10.77.0.151'
check "it goes" hf n1 --wait=30 configure delete taken-clone taken

story "no quorum"
check "a resource" hf n1 --wait=60 configure primitive q ocf:heartbeat:Dummy
check "it is to be on n2" hf n1 --wait=60 configure location q-there q 100: n2
q_runs() { on "$1" test -e /run/resource-agents/Dummy-q.state; }
back() { # switches n2 on and restores the initial state
    lab on n2 >/dev/null 2>&1
    within 60 "n2 is back" online n1 n1 n2
    within 60 "with the resource" q_runs n2
}
on arb pkill -x holdfast-arbite
lab off n2 >/dev/null
within 30 "a lock server that does not run" because q 'no quorum.*10.77.0.200.*Connection refused'
within 10 "it is started" typed q
within 60 "the resource runs" q_runs n1
back
on n1 holdfast lock-key new lab /root/other.key
on n1 cp /root/other.key /etc/holdfast/lock-keys/lab.key
type_at n1 "systemctl try-reload-or-restart holdfast-guard holdfast-arbiterd"
on arb pkill -x holdfast-arbite
await_exit arb holdfast-arbite
lab start arb holdfast-arbiterd
lab off n2 >/dev/null
within 30 "another key than the lock server's" because q "no quorum.*10.77.0.200.*does not accept this cluster's lock key"
within 10 "its key is fetched" typed q
within 60 "the resource runs" q_runs n1
back

story "a node that left with what it runs"
check "n2 is in maintenance" hf n1 --wait=30 node maintenance n2
on n2 pkill -x holdfastd
within 30 "it is waited for" because q 'n2: the node left'
lab off n2 >/dev/null
within 30 "somebody says that it is down" hf n1 --force fence confirm n2
within 60 "the resource runs" q_runs n1
check "n2 is ready again" hf n1 node ready n2
back

story "a node that must be fenced"
q_recovered() { q_runs n1 || q_runs n2; } # a rebooted n2 takes it back within a moment
check "a fence device with a wrong password" hf n1 --force --wait=60 configure load update - <<'CRM'
property stonith-enabled=true
primitive power stonith:fence_lab params password=wrong accepts=right pcmk_host_list="n1 n2" pcmk_reboot_retries=1
location power-here power inf: n1
CRM
within 60 "the resource is on n2" q_runs n2
lab off n2 >/dev/null
within 30 "a login that is refused" because q 'must be fenced.*power: failed on n1: Unable to connect/login to fencing device'
within 10 "the password is corrected" typed q right
within 60 "the resource runs" q_recovered
within 60 "n2 was switched on" online n1 n1 n2
check "a device that takes longer than it may" hf n1 --wait=60 configure load update - <<'CRM'
primitive power stonith:fence_lab params takes=3 pcmk_host_list="n1 n2" pcmk_reboot_retries=1 pcmk_reboot_timeout=2s
CRM
within 60 "the resource is on n2" q_runs n2
lab off n2 >/dev/null
within 30 "it is named" because q 'must be fenced.*power: timed out on n1'
confirms() { for _ in {1..10}; do first q; sleep 0.4; done | grep -c 'fence confirm'; }
equal "the advice stays while it is tried again" 0 "$(confirms)"
within 10 "it gets more time" typed q
within 60 "the resource runs" q_recovered
within 60 "n2 was switched on" online n1 n1 n2
within 60 "the resource is on n2" q_runs n2
check "its start has ended" settled n1
on n1 mv /usr/sbin/fence_lab /root
lab off n2 >/dev/null
within 30 "an agent that is not installed" because q 'must be fenced.*/usr/sbin/fence_lab: No such file or directory .the fence agent is not installed'
within 30 "somebody says that n2 is down" typed q
within 60 "the resource runs" q_runs n1

finish
