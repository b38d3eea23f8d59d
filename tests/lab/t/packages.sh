#!/bin/bash
# packages.sh - tests the Debian packages on systemd machines.  Nothing starts before the cluster is set up, an upgrade
# from a released version moves and stops nothing, and a purge restores the machine.  HOLDFAST_PACKAGES may name a directory
# with prebuilt packages.
#
#     packages.sh [0.2.0|0.3.0]      the old version (0.3.0)
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/released.sh"
need dpkg-deb dpkg-buildpackage dh
built=$scratch/packages
mkdir "$built" "$scratch/old"

released_packages() { in_released sh -c "{ ls deb/*.deb || make deb; } && cp deb/*.deb '$scratch/old'"; }
# The same packages with a lower version, for a tree without history.
older() {
    local package tree=$scratch/tree
    for package in "$built"/*.deb; do
        rm -rf "$tree"
        dpkg-deb -R "$package" "$tree" && sed -i "s/$version/0.0.1/" "$tree/DEBIAN/control" &&
            dpkg-deb -Znone -b "$tree" "$scratch/old" || return 1
    done
}

# Lists the machine's accounts and files, except for the bookkeeping of dpkg, apt and systemd.
contents() { # NODE
    on "$1" sh -c 'cat /etc/passwd /etc/group; ls /sys/fs/bpf
        find /etc /run /usr /var /tmp ! -type s | grep -vE "^/(var/(lib/(dpkg|apt|PackageKit|systemd)|cache|log|tmp)|run/(systemd|lab|log|lock)|tmp|etc/(systemd|rc..d|.*-$))(/|$)"
        find /etc/systemd /var/lib/systemd /run/systemd -name "*holdfast*"' | sort
}
idle() { # NODE: nothing of ours runs, waits or is enabled
    local found
    found=$(on "$1" sh -c 'pgrep -l holdfast; systemctl --no-legend list-units "holdfast*"
        systemctl --no-legend list-unit-files --state=enabled "holdfast*"; ls /run/holdfast* 2>/dev/null')
    [ -z "$found" ] || { echo "$found"; return 1; }
}
installed() { on "$1" dpkg-query -W -f '${Version}' "$2"; }
programs() { # NODE: lists the daemons with their pids
    on "$1" sh -c 'for unit in holdfastd holdfast-runner holdfast-guard holdfast-arbiterd; do
        echo "$unit $(systemctl show --value -p MainPID $unit)"; done'
}
all_new() { # NODE: every daemon runs, with a pid that differs from $scratch/NODE.programs
    programs "$1" | sort - "$scratch/$1.programs" | uniq -d | grep . && return 1
    ! programs "$1" | grep ' 0$'
}

story "the packages"
check "are made" debian_packages "$built"
version=$(dpkg-deb -f "$(echo "$built"/holdfast_*.deb)" Version)
if choose_released "${1:-0.3.0}"; then check "so are those of version $released" released_packages; else check "and could be older" older; fi
[ "$failed" = 0 ] || finish

story "three bare machines"
check "boot" lab up --systemd --peer none --nodes 2 --arbiter --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2 arb; do
    on $n rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists # the first blocks service starts, the second slows apt down
    on $n systemctl start systemd-journald
    [ $n != arb ] || check "arb has no Pacemaker" on arb apt-get remove -y pacemaker pacemaker-cli-utils
    contents $n >"$scratch/$n.before"
done

# Since Debian 13 the units have other names than in version 0.2.0, and the node's package diverts the arbiter's.
story "both packages on one machine are upgraded, in either order"
intact() { # PACKAGE: dpkg misses none of its files
    local missing
    missing=$(on arb dpkg --verify "$1" | grep '^missing' | grep -vE ' /usr/share/(doc|man)/')
    [ -z "$missing" ] || { echo "$missing"; return 1; }
}
dpkg_install() { put arb /root/package.deb <"$(echo "$1/$2"_*.deb)" && on arb sh -c 'dpkg -i /root/package.deb && rm /root/package.deb'; }
for order in "holdfast holdfast-arbiter" "holdfast-arbiter holdfast"; do
    for package in $order; do check "the old $package" dpkg_install "$scratch/old" "$package"; done
    for package in $order; do check "is upgraded: $package" dpkg_install "$built" "$package"; done
    for package in $order; do check "and installed once more: $package" dpkg_install "$built" "$package"; done
    for package in $order; do check "$package has all its files" intact "$package"; done
    check "the node's package goes" on arb dpkg --purge holdfast
    check "the arbiter's has all its files" intact holdfast-arbiter
    check "and its units" on arb systemctl cat holdfast-arbiterd holdfast-join
    refute "no diversion is left" on arb sh -c 'dpkg-divert --list | grep holdfast'
    check "it goes too" on arb dpkg --purge holdfast-arbiter
done

story "Pacemaker's commands are upgraded and removed with the package"
tool_files=(/usr/sbin/crmadmin /usr/lib/pacemaker/pacemaker-fenced /usr/lib/systemd/system/{pacemaker.service,holdfastd.service.d})
check "the old package" dpkg_install "$scratch/old" holdfast
check "tools on" hf arb tools on
check "the new package" dpkg_install "$built" holdfast
check "it has added the new files" on arb ls -dL "${tool_files[@]}"
check "the package is purged" on arb dpkg --purge holdfast
equal "the files are gone" "" "$(on arb ls -d "${tool_files[@]}" 2>/dev/null)"

story "the old packages"
check "the arbiter has its package" install_on arb "$scratch/old" holdfast-arbiter
check "n1 has the node's alone" install_on n1 "$scratch/old" holdfast
check "n2 has all" install_on n2 "$scratch/old" holdfast holdfast-arbiter holdfast-doc
for n in n1 n2 arb; do check "nothing runs on $n, nothing will at its next start" idle $n; done
check "the arbiter has the command line" on arb holdfast --version

story "the cluster serves"
token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # node|arbiter
leased() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
check "one command" hf n1 setup web --arbiter arb
check "and one on the arbiter" hf arb join "$(token arbiter)"
check "and on the other node" hf n2 join "$(token node)"
for n in n1 n2; do within 60 "$n has all lock servers" leased $n; done
for n in n1 n2; do check "leases are long on $n" lengthen_lease $n 20s; done
for n in n1 n2; do
    put $n /etc/haproxy/haproxy.cfg <<'CFG'
defaults
    mode http
    timeout client 10s
frontend all
    bind *:80
    http-request return status 200 content-type text/plain string "served"
CFG
done
put n1 /root/cluster.crm <<'CRM'
property stonith-enabled=false
primitive vip ocf:holdfast:VIP params ip=10.77.0.100/24 nic=eth0 op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone vip-clone vip meta promotable=true
location vip-on-n1 vip-clone role=Promoted 100: n1
primitive proxy ocf:holdfast:haproxy op monitor interval=2s
clone proxies proxy
CRM
check "an address and haproxy" hf n1 --wait=60 configure load update /root/cluster.crm
within 60 "serve" served
check "on n1" has_vip n1

story "an upgrade while it serves"
for n in n1 n2; do
    programs $n >"$scratch/$n.programs"
    identity $n >"$scratch/$n.identity"
    check "haproxy runs on $n" test -s "$scratch/$n.identity"
done
fetching
check "the arbiter is upgraded" install_on arb "$built" holdfast-arbiter
for n in n2 n1; do
    check "$n is upgraded" install_on $n "$built" holdfast holdfast-arbiter holdfast-doc
    equal "it has the new version" "$version" "$(installed $n holdfast)"
    within 60 "each daemon is another process" all_new $n
    within 60 "both are in sync" online $n n1 n2
done
check "the cluster rests" settled n1
check "the address is on n1" has_vip n1
refute "and not on n2" has_vip n2
for n in n1 n2; do equal "haproxy on $n ran on" "$(cat "$scratch/$n.identity")" "$(identity $n)"; done
fetching_ended
equal "no client has noticed anything" "0 failed, some fetched" "$missed failed, $([ "${fetched:-0}" -gt 0 ] && echo some || echo none) fetched"

story "logins where the PAM service 'other' denies everybody, as on Red Hat and SUSE"
logs_in() { on n2 curl -ksi -m 30 -d "user=anna&password=$1" https://localhost:7480/login | grep -i '^set-cookie'; } # PASSWORD
logins() {
    check "$1: the password is accepted" logs_in right
    refute "$1: another one is not" logs_in wrong
}
on n2 sh -ec 'cp -a /etc/pam.d /root/pam.d; useradd -G haclient anna; echo anna:right | chpasswd
    printf "%s required pam_deny.so\n" auth account >/etc/pam.d/other'
within 30 "the web page is switched on" hf n2 web on --listen all
logins "Debian and SUSE"
on n2 sh -c 'cd /etc/pam.d && cat common-auth common-account >password-auth && rm common-auth common-account'
put n2 /usr/lib/pam.d/holdfast <"$top/web/pam/password-auth"
logins "Red Hat"
on n2 cp /etc/pam.d/other /etc/pam.d/holdfast
refute "an administrator's rules take precedence" logs_in right
on n2 sh -c 'rm -r /etc/pam.d; mv /root/pam.d /etc; userdel anna'
check "the web page is switched off" hf n2 web off

story "one of two packages with a lock server goes"
check "the arbiter's, from n1" on n1 dpkg --purge holdfast-arbiter
check "the arbiter gets the node's" install_on arb "$built" holdfast
check "and loses it" on arb dpkg --purge holdfast
check "its lock server starts at boot" on arb systemctl is-enabled holdfast-arbiterd
for n in n1 arb; do check "$n can restart its lock server" on $n systemctl restart holdfast-arbiterd; done
within 60 "all three answer" leased n1

story "the packages are removed"
purge() { on "$1" sh -c 'DEBIAN_FRONTEND=noninteractive apt-get purge -y "holdfast*"'; }
check "from n1" purge n1
within 60 "n2 serves" served
refute "n1 has no address any more" has_vip n1
check "from n2" purge n2
check "from the arbiter" purge arb
for n in n1 n2 arb; do
    refute "nothing of it runs on $n" on $n pgrep -l 'holdfast|corosync'
    contents $n >"$scratch/$n.after"
    check "$n is what it was" diff "$scratch/$n.before" "$scratch/$n.after"
done
finish
