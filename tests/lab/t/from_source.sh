#!/bin/bash
# from_source.sh - runs the build and install commands of README.md on a bare machine.  That machine then forms a
# cluster with one that has the usual prefix and another --sysconfdir.  Optimisation is off, which saves most of the
# time.
. "$(dirname "$0")/../stories.sh"

printed() { sed -n "/^## $2/,/^## /s/^    //p" "$top/$1"; } # PAGE HEADING: its commands
in_sources() { on "$1" nice env CFLAGS=-O0 DEB_CFLAGS_SET=-O0 sh -c "cd /root/holdfast && $2"; } # NODE COMMAND
token() { hf n1 setup | sed -n "s/.*holdfast join \($1@.*\)/\1/p"; }
leased() { hf "$1" status | grep -F 'Lock servers: 3 of 3 answer'; }
settings() { on n2 sh -c 'find /etc/opt/holdfast /etc/holdfast /etc/corosync -type f | sort | xargs sha256sum'; }

story "doc/internals/hacking.md: the lab"
while read -r command <&3; do
    check "$command" sh -c "cd '$top' && $command"
done 3< <(printed doc/internals/hacking.md 'The lab' | grep ^tests/)

story "README.md: from the sources"
check "three bare machines" lab up --systemd --peer none --nodes 2 --arbiter
check "the sources are packed" make -C "$HOLDFAST_BUILD" distdir distdir="$scratch/holdfast"
for n in n1 n2; do tar -C "$scratch" -c holdfast | on $n tar -C /root -x; done
while read -r command <&3; do
    check "$command" in_sources n1 "$command"
done 3< <(printed README.md 'Install it')
on n1 sh -c 'cat /root/holdfast/deb/holdfast-arbiter_*.deb' | put arb /root/arbiter.deb
check "the arbiter has its package" on arb dpkg -i /root/arbiter.deb

story "other places"
check "are built and installed" in_sources n2 './configure --sysconfdir=/etc/opt && make && make install'
[ "$failed" = 0 ] || finish
check "a# holdfast setup" hf n1 setup web --arbiter arb
lengthen_lease n1 3s
check "b# holdfast join" hf n2 join "$(token node)"
check "c# holdfast join" hf arb join "$(token arbiter)"
check "guard.conf is in the other place alone" on n2 sh -c 'test -e /etc/opt/holdfast/guard.conf && ! test -e /etc/holdfast/guard.conf'
for n in n1 n2; do within 60 "$n has three lock servers" leased $n; done
check "without a fence device" hf n2 configure property stonith-enabled=false
check "an address" hf n2 --wait=60 configure vip $vip/24
before=$(settings)
check "a backup" on n2 sh -c 'echo "a long passphrase" | holdfast backup /root/backup --passphrase -'
lab off n1 >/dev/null
within 60 "that node serves alone" has_vip n2
on n2 sh -c 'systemctl stop holdfastd; rm -r /etc/opt/holdfast /etc/holdfast'
check "the backup is restored" on n2 sh -c 'echo "a long passphrase" | holdfast restore /root/backup --passphrase -'
equal "each file is where it was" "$before" "$(settings)"
finish
