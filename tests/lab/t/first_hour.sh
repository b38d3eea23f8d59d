#!/bin/bash
# first_hour.sh - runs the five commands of README.md on bare systemd machines, until clients get a web page.
#
#     first_hour.sh           the machines have the built tree in the place of packages
#     first_hour.sh packages  with the packages
#     first_hour.sh all       with the packages, and then with an import of each file in tests/lab/legacy as the fifth command
#     first_hour.sh repository RELEASE
#                             with the apt repository of a release, on a system that repository.sh has prepared
#
# HOLDFAST_PACKAGES names a directory with prebuilt packages.
. "$(dirname "$0")/../stories.sh"
examples=$top/tests/lab/legacy
packages=
release=
if [ "${1:-}" = repository ]; then release=${2:?the directory of a release}; else need haproxy nginx; fi

# --- machines ---

bare() { # with HAProxy or nginx as Debian's packages leave them
    lab down
    local without_build=$packages$release
    lab up --systemd --nodes 2 --arbiter --token 3000 ${without_build:+--peer none} || return 1
    for n in n1 n2 arb; do
        on $n rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists # the first blocks service starts, the second slows apt down
        on $n systemctl start systemd-journald
    done
    [ -z "$release" ] || return 0 # the first command installs HAProxy
    for n in n1 n2; do
        on $n mkdir -p "/var/log/$1"
        on $n systemctl enable --now "$1" || return 1
    done
}
network() { # PREFIX: adds the client and the nodes to the network that a file uses
    on client ip address add "$1.250/24" dev eth0
    on n1 ip address add "$1.201/24" dev eth0
    on n2 ip address add "$1.202/24" dev eth0
}
web() { # ADDRESS: starts an external web server
    on client ip address add "$1/24" dev eth0
    on client sh -c "lab-web $1:80 'the page of $1' >/dev/null 2>&1 &"
}

# --- the repository ---

url=http://10.77.0.250:8080
subscribe() { # NODE: runs the commands of doc/installation.md that add the repository
    on "$1" env url=$url sh -ec "$(sed -n '/^## Installing from a release/,/^## /s/^    //p' "$top/doc/installation.md")"
}
from_repository() { # NODE PACKAGE
    on "$1" apt-cache policy "$2" | grep -F -A1 ' *** ' | grep -F "$url/apt"
}
publish() {
    local n
    on client sh -c "python3 -m http.server --bind 10.77.0.250 --directory '$release' 8080 >/dev/null 2>&1 &"
    within 30 "a web server publishes the release" gets $url/
    for n in n1 n2 arb; do
        on $n sed -i '/^hacluster:/d; /^haclient:/d' /etc/passwd /etc/group # the lab adds them, but a fresh system has neither
        check "$n adds the repository" subscribe $n
    done
    on n1 sh -c 'sed "s|signed-by=[^]]*|signed-by=$(ls /usr/share/keyrings/debian-archive-keyring.* | head -1)|" \
        /etc/apt/sources.list.d/holdfast.list >/root/other.list; mkdir /root/lists'
    check "apt would refuse it with another key" says 'is not signed' on n1 apt-get update -o Dir::Etc::SourceList=/root/other.list \
        -o Dir::Etc::SourceParts=- -o Dir::State::Lists=/root/lists
}

# --- the README's commands ---

steps() { # prints one line for each: MACHINE COMMAND
    sed -n '/^## First steps/,/^## [^F]/s/^    \([abc]\)# \(.*\)/\1 \2/p' "$top/README.md" | sed 's/  *#.*//'
}
installed() { # COMMAND: README's first line, on the nodes; its comment has the arbiter's package
    local n package arbiter='./holdfast-arbiter_*.deb'
    if [ -n "$release" ]; then
        arbiter=holdfast-arbiter
    elif [ -n "$packages" ]; then
        for n in n1 n2 arb; do
            for package in "$packages"/*.deb; do put $n "/root/${package##*/}" <"$package" || return 1; done
        done
    else
        return 0
    fi
    on n1 sh -c "cd; yes | $1" && on n2 sh -c "cd; yes | $1" && on arb sh -c "cd; yes | apt install $arbiter"
}
token() { grep -o "$1@.*" "$scratch/setup"; } # node|arbiter: as setup has printed it
type_on() { # MACHINE COMMAND: with the lab's names and addresses in the place of README's
    local command=${2//192.0.2./10.77.0.}
    command=${command//c.example/arb}
    case $1-$command in
    a-apt*) installed "$command" >"$scratch/apt" 2>&1 || { tail -20 "$scratch/apt"; false; } ;;
    a-*\ setup\ *) on n1 sh -c "$command" | tee "$scratch/setup" ;;
    a-*) on n1 sh -c "$command" ;;
    b-*) on n2 holdfast join "$(token node)" ;;
    c-*) on arb holdfast join "$(token arbiter)" ;;
    esac
}
five() { # [COMMAND]: replaces the command that configures the service
    local number=0 name command
    while read -r name command <&3; do
        number=$((number + 1))
        [ -z "$release" ] || command=${command/'./holdfast_*.deb'/holdfast}
        [ $number != 5 ] || command=${1:-$command}
        check "$number: $name# $command" type_on "$name" "$command"
    done 3< <(steps)
    equal "that were all" 5 $number
    for n in n1 n2; do lengthen_lease $n 3s; done
}

# --- checks ---

gets() { on client curl -fsS -m 2 "$@"; }
owner() { # ADDRESS: the one node that has it
    local n owners=
    for n in n1 n2; do ! on $n ip -o address show 2>/dev/null | grep -qF " $1/" || owners=$owners$n; done
    case $owners in n1 | n2) echo "$owners" ;; *) echo "owners of $1: $owners"; return 1 ;; esac
}
ready() { # both nodes have the locks, and nothing is left to do: either could take over
    for n in n1 n2; do hf $n status | grep -F 'Lock servers: 3 of 3 answer' && online $n n1 n2 || return 1; done
    on arb find /var/lib/holdfast-arbiter/ -name '*.copy' -size +100c | grep . && settled n1 5
}
survives() { # ADDRESS COMMAND...: the command succeeds before and after the address's owner loses power
    local address=$1 from
    shift
    within 90 "clients have it" "$@"
    within 90 "both nodes are ready" ready
    from=$(owner "$address") || from=n1
    lab off "$from" >/dev/null
    within 90 "clients have it once $from has no power" "$@"
    equal "and it is on the other node" "$([ "$from" = n1 ] && echo n2 || echo n1)" "$(owner "$address")"
}

# --- scenarios ---

if [ "${1:-}" = all ] || [ "${1:-}" = packages ]; then
    packages=$scratch/deb
    check "packages are made" debian_packages "$packages"
fi

story "README.md: an address with HAProxy"
check "three bare machines" bare haproxy
[ "$failed" = 0 ] || finish
web 10.77.0.21
web 10.77.0.22
[ -z "$release" ] || publish
five
if [ -n "$release" ]; then
    for n in n1 n2; do check "$n has the repository's package" from_repository $n holdfast; done
    check "so has the arbiter" from_repository arb holdfast-arbiter
fi
survives 10.77.0.10 gets http://10.77.0.10/
[ "${1:-}" = all ] || finish

story "heartbeat's haresources, with a haproxy.cfg"
check "three bare machines" bare haproxy
network 10.81.0
for n in n1 n2; do
    put $n /etc/ha.d/haresources <"$examples/haresources"
    put $n /etc/haproxy/haproxy.cfg <"$examples/haproxy.cfg"
done
five "holdfast import /etc/ha.d/haresources --apply"
survives 10.81.0.100 gets -u lab:lab http://10.81.0.100:8404/statistics

story "keepalived before nginx"
check "three bare machines" bare nginx
network 10.82.0
for n in n1 n2; do
    put $n /etc/keepalived/keepalived.conf <"$examples/nginx.keepalived.conf"
    put $n /etc/keepalived/nginx-runs <"$examples/nginx-runs"
    on $n chmod 755 /etc/keepalived/nginx-runs
done
five "holdfast import /etc/keepalived/keepalived.conf --apply"
survives 10.82.0.100 gets http://10.82.0.100/

story "keepalived with LVS"
check "three bare machines" bare haproxy
network 10.83.0
for n in n1 n2; do put $n /etc/keepalived/keepalived.conf <"$examples/lvs.keepalived.conf"; done
web 10.83.0.21
web 10.83.0.22
five "holdfast import /etc/keepalived/keepalived.conf --apply"
survives 10.83.0.100 on client ping -c 1 -W 1 10.83.0.100
finish
