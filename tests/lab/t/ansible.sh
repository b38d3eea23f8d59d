#!/bin/bash
# ansible.sh [STORY...] - runs the packaged Ansible role over SSH, against systemd machines that start without Holdfast.
#
# The first story is `creation', or `released' for a cluster of version 0.2.0. The others continue with that cluster.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/released.sh"
[ $# -gt 0 ] || set -- creation upgrade changes mistakes replacement repository
lease=3s
token='[0-9a-z]{5}(-[0-9a-z]{5}){3}'
secret='not-for-the-logs'

play() { # OPTION...: runs the playbook, and keeps its output
    local status=0
    on client sh -c 'cd /root/site && exec ansible-playbook -vvv --diff site.yml "$@"' sh "$@" >"$scratch/play" 2>&1 </dev/null || status=$?
    cat "$scratch/play" >>"$scratch/plays"
    grep -E '^(fatal|failed|\[?ERROR)|^ *"(msg|stderr)": "[^"]|ok=[0-9]' "$scratch/play" | grep -v '"All ' | tail -15
    return $status
}
printed() { grep -E -- "$1" "$scratch/play"; }
changed_hosts() { awk '/ok=[0-9]+ +changed=[1-9]/ { print $1 }' "$scratch/play" | xargs; }
versions() { for n in arb n1 n2; do on $n dpkg-query -W -f '${Version}\n' holdfast holdfast-arbiter 2>/dev/null; done | xargs; }
answers() { [ "$(served)" = "$1" ]; }
edit() { on client sed -i "$2" "/root/site/$1"; }
stop_if_failed() { [ "$failed" = 0 ] || finish; }

repack() { # DIRECTORY VERSION: gives the client the built packages under another version
    on client sh -ec 'mkdir -p "$1"; for package in /root/deb/holdfast_* /root/deb/holdfast-arbiter_*; do
        dpkg-deb -R "$package" /tmp/tree; sed -i "s/^Version: .*/Version: $2/" /tmp/tree/DEBIAN/control
        dpkg-deb -Znone -b /tmp/tree "$1"; rm -r /tmp/tree; done' sh "$@"
}

write_site() {
    printf '[defaults]\ninventory = hosts\ninterpreter_python = /usr/bin/python3\npipelining = true\n' | put client /root/site/ansible.cfg
    # The inventory's names differ from the host names on purpose.
    printf '[nodes]\none ansible_host=n1\ntwo ansible_host=n2\n[arbiter]\nthird ansible_host=arb\n' | put client /root/site/hosts
    put client /root/site/site.yml <<YAML
- hosts: all
  gather_facts: false
  roles: [holdfast]
  vars:
    holdfast_cluster: web
    holdfast_lease: $lease
    holdfast_package_dir: /root/deb
    holdfast_proxies: [haproxy]
    holdfast_configuration: [site.crm]
    holdfast_files:
      - {src: haproxy.cfg, dest: /etc/haproxy/haproxy.cfg, mode: "0644"}
      - {src: key, dest: "/etc/shop/a \$HOME key", mode: "0640", group: daemon}
      - {content: "{{ holdfast_cluster }}", dest: /etc/shop/name, mode: "0644", reload: touch /run/reloaded}
YAML
    printf '%s\n\377\0\r\n' $secret | tee "$scratch/key" | put client /root/site/files/key
    put client /root/site/files/haproxy.cfg <<'CFG'
defaults
    mode http
    timeout client 10s
frontend all
    bind *:80
    http-request return status 200 content-type text/plain string "first"
CFG
    put client /root/site/site.crm <<CRM
property stonith-enabled=false
primitive vip ocf:holdfast:VIP params ip=$vip/24 nic=eth0 op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone vip-clone vip meta promotable=true
primitive proxy ocf:holdfast:haproxy op monitor interval=10s
clone proxies proxy
primitive job ocf:heartbeat:Dummy
location job-home job inf: n1
CRM
}

story_creation() {
    story "bare machines become a cluster"
    check "older packages" repack /root/old 0.0.1
    check "HAProxy runs, as after its installation" on n2 systemctl enable --now haproxy
    check "--check works on bare machines" play --check
    equal "it expects changes on all of them" "one third two" "$(changed_hosts)"
    equal "it installs nothing" "" "$(versions)"
    check "a part of the inventory cannot create a cluster" says "run omits third, two" play --limit one
    check "the first run" play -e holdfast_package_dir=/root/old
    stop_if_failed
    within 30 "the site is served" answers first
    within 60 "the cluster is healthy" hf n2 cluster health
    check "a binary file arrives intact" cmp "$scratch/key" <(on n2 sh -c 'cat /etc/shop/a?\$HOME?key')
    equal "with its owner and mode" "root:daemon 640" "$(on n2 sh -c 'stat -c "%U:%G %a" /etc/shop/*key')"
    check "a file's reload command has run" on n2 test -e /run/reloaded
}

old_token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; }
story_released() {
    story "a cluster of version 0.2.0 was set up by hand"
    choose_released 0.2.0 || { skip "an upgrade from version 0.2.0" "the tree has no history"; finish; }
    check "its packages" in_released sh -c 'ls deb/*.deb || make deb'
    check "the arbiter's package" install_on arb "$released_build/deb" holdfast-arbiter
    for n in n1 n2; do
        check "the package of $n" install_on $n "$released_build/deb" holdfast
        on client cat /root/site/files/haproxy.cfg | put $n /etc/haproxy/haproxy.cfg
    done
    check "setup" hf n1 setup web --arbiter arb
    check "the arbiter joins" hf arb join "$(old_token arbiter)"
    check "the node joins" hf n2 join "$(old_token node)"
    for n in n1 n2; do within 60 "$n uses leases" on $n sh -c 'holdfast status | grep "3 of 3 answer"'; done
    for n in n1 n2; do check "leases are long on $n" lengthen_lease $n $lease; done
    check "the configuration" hf n1 --wait=120 configure load update - < <(on client cat /root/site/site.crm)
    within 60 "the site is served" answers first
}

# Prints the machines in the order of their dpkg log's lines. A machine appears once if its upgrade overlapped no other.
upgrade_order() { for n in arb n1 n2; do on $n cut -c1-19 /var/log/dpkg.log | sed "s/$/ $n/"; done | sort | cut -d' ' -f3 | uniq | xargs; }
upgrade_under_load() { # VERSION OPTION...
    local version=$1 client requests ok before
    shift
    for n in arb n1 n2; do on $n truncate -s 0 /var/log/dpkg.log; done
    before=$(on n1 systemctl show --value -p MainPID holdfast-guard)
    on client lab-httpload $vip 80 50 1800 >"$scratch/load" &
    client=$!
    within 10 "a client sends requests" on client pgrep -x lab-httpload
    check "the upgrade" play "$@"
    on client sh -c 'kill "$(pgrep -x lab-httpload)"'
    wait $client
    tail -1 "$scratch/load"
    read -r _ requests _ ok _ < <(tail -1 "$scratch/load")
    check "the client has sent requests" test "$requests" -gt 100
    equal "every request was answered" "$requests" "$ok"
    equal "all machines have the new version" "$version $version $version" "$(versions)"
    equal "they were upgraded one at a time" "arb n1 n2" "$(upgrade_order)"
    check "the guard was restarted" test "$before" != "$(on n1 systemctl show --value -p MainPID holdfast-guard)"
}

story_upgrade() {
    local before
    story "an upgrade"
    before=$(versions)
    check "--check" play --check
    check "names the packages" printed "Would install holdfast_.*deb on two"
    on n2 systemctl stop holdfast-arbiterd
    check "a missing lock server prevents the upgrade" says "lock server .* grants no locks" play -e holdfast_timeout=5
    on n2 systemctl start holdfast-arbiterd
    equal "nothing was installed" "$before" "$(versions)"
    on arb sh -c 'echo "DPkg::Pre-Invoke {false;};" >/etc/apt/apt.conf.d/broken'
    check "the first machine's upgrade fails" says Pre-Invoke play
    on arb rm /etc/apt/apt.conf.d/broken
    equal "the others are left alone" "$before" "$(versions)"
    upgrade_under_load "$(on client sh -c 'dpkg-deb -f /root/deb/holdfast_*.deb Version')"
    check "a second run" play
    equal "changes nothing" "" "$(changed_hosts)"
}

story_changes() {
    story "a change is previewed and applied"
    edit site.crm 's/inf: n1/inf: n2/; $a service idle with vip'
    edit files/haproxy.cfg s/first/second/
    edit files/key "\$a $secret"
    edit site.yml '$a\      - {content: "[Service]\\nExecStart=/bin/sleep 1d\\n", dest: /etc/systemd/system/idle.service, mode: "0644"}'
    check "--check --diff" play --check
    check "shows the file's difference" printed '^\+.*"second"'
    check "and the configuration's" printed '^\+location job-home job inf: n2'
    check "and what would move" printed '^  \* Move job from n1 to n2'
    check "and a service whose unit is new" printed '^  \* Start idle on n'
    check "nothing has moved" located n1 job n1
    refute "no file was written" on n1 grep second /etc/haproxy/haproxy.cfg
    check "the change is applied" play
    check "the resource has moved" located n1 job n2
    within 30 "the proxy uses the new file" answers second
    put n2 /etc/shop/name <<<edited
    check "a run after an edit on another node" play
    equal "restores the file" web "$(on n2 cat /etc/shop/name)"
}

story_mistakes() {
    story "mistakes are reported"
    check "another cluster's name" says "node of the cluster 'web'" play -e holdfast_cluster=other
    check "an error of setup, despite no_log" says "already has a lease" play -e holdfast_lease=7s
    check "contents without a value" says 'has no value' play --check -e '{"holdfast_files": [{"dest": "/etc/shop/name", "content": null}]}'
    check "one description needs no brackets" play --check -e holdfast_configuration=site.crm
    edit files/haproxy.cfg '$a nonsense'
    check "a file that HAProxy rejects" says nonsense play
    edit files/haproxy.cfg '$d'
    refute "is not kept" on n1 grep nonsense /etc/haproxy/haproxy.cfg
    edit site.crm '1i nonsense'
    check "a syntax error, with its file and line" says 'site.crm.*line 1' play --check
    edit site.crm 1d
    edit site.crm '$a location nowhere job -inf: n1'
    check "a change that leaves the cluster degraded" says 'was rolled back' play -e holdfast_rollback_after=5s
    edit site.crm '$d'
    check "the site is still served" served
}

leaks() { grep -aE "$token|$secret|base64:[A-Za-z0-9]" "$@"; }
check_journal() { # MACHINE
    on "$1" journalctl --all -o verbose >"$scratch/journal"
    check "the journal of $1 has Ansible's calls" grep -a ansible-holdfast_machine "$scratch/journal"
    refute "but no token or private file" leaks "$scratch/journal"
}

reinstall() { lab off "$1" && lab on "$1" --wipe && control-node "$1"; }
story_replacement() {
    story "the first node and the arbiter are reinstalled"
    for n in n1 arb; do check_journal $n; done
    check "n1 loses its disk" reinstall n1
    check "the role does not create a second cluster" says holdfast_replace=one play
    within 60 "the administrator confirms the loss" hf n2 --force fence confirm n1
    check "the role replaces the node" play -e holdfast_replace=one
    within 60 "the cluster is healthy" hf n1 cluster health
    check "the arbiter loses its disk" reinstall arb
    check "the role names the remedy" says holdfast_replace=third play
    check "the role replaces the arbiter" play -e holdfast_replace=third
    within 60 "the cluster is healthy again" hf n1 cluster health
}

story_repository() {
    story "an upgrade and a new node from a repository"
    check "newer packages" repack /root/repository 99
    check "their index" on client sh -c 'cd /root/repository && dpkg-scanpackages . >Packages'
    for n in arb n1 n2 n3; do
        on client tar -C /root -c repository | on $n tar -C /var/cache -x
        put $n /etc/apt/sources.list <<<'deb [trusted=yes] file:/var/cache/repository ./'
        [ $n = n3 ] || check "$n reads the index" on $n apt-get update
    done
    edit site.yml 's/holdfast_package_dir.*/holdfast_package_state: latest/'
    edit hosts '1a n3'
    upgrade_under_load 99
    within 60 "the node at the top of the inventory has joined" online n3 n1 n2 n3
    within 60 "it gets the files" on n3 grep web /etc/shop/name
    check "a second run" play
    equal "changes nothing" "" "$(changed_hosts)"
}

check "the machines boot" lab up --systemd --peer none --nodes 3 --arbiter
check "the client becomes the control node" control-node n1 n2 n3 arb
write_site
for name; do
    stop_if_failed
    "story_$name"
done

story "the logs"
refute "the output of -vvv has no token or private file" leaks "$scratch/plays"
refute "and no deprecation warning" grep DEPRECATION "$scratch/plays"
for n in n1 n2 arb; do check_journal $n; done
finish
