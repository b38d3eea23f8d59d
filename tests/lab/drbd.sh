# drbd.sh - two nodes that serve NFS from a DRBD device, and a client, all in User Mode Linux; sourced after kernels.sh.
# $manager is holdfast or pacemaker.
# shellcheck shell=bash disable=SC2154
need drbdadm exportfs mkfs.ext4

# A command in these kernels costs much processor time, so polls are rare.
slowly() { "$@" || { sleep 1.5; false; }; } # CMD...
has_booted() { on "$1" systemctl is-active multi-user.target; } # MACHINE

install_machine() { # MACHINE
    on "$1" sh -c 'rm -rf /etc/systemd/system/* && lab-kernel prepare && lab-kernel disks'
}

install_manager() { # NODE
    if [ "$manager" = pacemaker ]; then
        on "$1" systemctl -q add-wants multi-user.target pacemaker.service
        return
    fi
    on "$1" sh -e <<'SCRIPT'
dpkg -L pacemaker pacemaker-cli-utils | grep ^/usr/sbin/ | xargs rm -f
holdfast tools on
systemd-sysusers
chown -R holdfast-arbiter: /etc/holdfast/lock-keys
sed -i '/^priority/d' /etc/holdfast/guard.conf
systemctl -q enable holdfast-guard holdfastd
SCRIPT
}

# usage-count would send a report to DRBD's maker.  DRBD notices a lost peer after ping-int (in seconds) plus ping-timeout (in
# tenths of a second).  With the default ping-int of 10 s, that wait would be most of each outage.
install_drbd() { # NODE
    put "$1" /etc/drbd.d/global_common.conf <<<'global { usage-count no; }' &&
        put "$1" /etc/drbd.d/r0.res <<'CONF'
resource r0 {
    device /dev/drbd0;
    disk /dev/ubda;
    meta-disk internal;
    net { protocol C; ping-int 2; ping-timeout 30; connect-int 3; }
    disk { fencing resource-and-stonith; c-plan-ahead 0; resync-rate 50M; }
    handlers {
        fence-peer /usr/lib/drbd/crm-fence-peer.sh;
        unfence-peer /usr/lib/drbd/crm-unfence-peer.sh;
    }
    on n1 { address 10.77.0.1:7789; }
    on n2 { address 10.77.0.2:7789; }
}
CONF
}

# nfsd starts at boot, and the cluster only exports the directory.  Pacemaker 2.1.5 cannot start nfs-server.service here, because
# it gives up on a unit that waits more than 2 s for its dependencies.
install_nfs() { # NODE
    on "$1" sh -e <<'SCRIPT'
systemctl -q mask dbus.service dbus.socket rpc-statd rpc-statd-notify nfs-idmapd nfsdcld
mkdir /etc/systemd/system/resource-agents-deps.target.d
printf '[Unit]\nWants=nfs-server.service\nAfter=nfs-server.service\n' >/etc/systemd/system/resource-agents-deps.target.d/nfs.conf
SCRIPT
}

drbd_lab() {
    local name timeout=$((3000 * ${HOLDFAST_PATIENCE:-1}))
    lab up --nodes 2 --arbiter --fence --no-start --peer "$manager" --token $timeout --lease $timeout && lab start arb || return 1
    for name in n1 n2 client; do install_machine $name || return 1; done
    for name in n1 n2; do install_manager $name && install_drbd $name && install_nfs $name || return 1; done
    for name in n1 n2 client; do power_on $name || return 1; done
    for name in n1 n2 client; do await 120 slowly has_booted $name || return 1; done
}

drbd_is() { equal_text "$(on "$1" cat /proc/drbd)" "$2"; } # NODE PATTERN

create_device() {
    local node
    for node in n1 n2; do on $node sh -c 'modprobe drbd && drbdadm create-md r0 && drbdadm up r0' || return 1; done
    await 60 slowly drbd_is n1 cs:Connected &&
        on n1 sh -c 'drbdadm new-current-uuid --clear-bitmap r0/0 && drbdadm primary r0 && mkfs.ext4 -q /dev/drbd0 && drbdadm secondary r0'
}

both_joined() { [ "$(on n1 cibadmin -Q -o status | grep -c '<node_state .*join="member"')" = 2 ]; }

# Both cluster managers get the same XML.
configure_cluster() {
    await 120 slowly both_joined && on n1 cibadmin -Q >"$scratch/cib.xml" &&
        CIB_file=$scratch/cib.xml "$HOLDFAST_BUILD/holdfast" --force configure load update "$top/tests/lab/service/drbd.crm" &&
        xmllint --xpath /cib/configuration "$scratch/cib.xml" >"$share/configuration.xml" &&
        on n1 cibadmin --replace --scope configuration --xml-file /mnt/configuration.xml
}

is_idle() { # NODE: waits until the cluster has nothing left to do
    if [ "$manager" = pacemaker ]; then on "$1" crm_resource --wait --timeout 300s; else settled "$1" 300; fi
}

cib_has() { on "$1" cibadmin -Q | xmllint --xpath "boolean($2)" - | grep -x true; } # NODE XPATH
constraint='//rsc_location[@id="drbd-fence-by-handler-r0-disks"]'
only_promotable() { cib_has "$1" "$constraint//expression[@operation='ne'][@value='$2']"; } # ASKED NODE
is_fenced() { cib_has "$1" "//node_state[@uname='$2'][@expected='down']"; }                 # ASKED NODE

is_redundant() { # NODE: it is the primary, and its peer could take over
    drbd_is "$1" 'cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate' && is_idle "$1" &&
        cib_has "$1" "not($constraint) and count(//nvpair[@name='master-disk'][@value > 0]) = 2"
}

cut_replication() { # NODE: outside its kernel
    lab exec "$1" nft -f - <<'NFT'
table bridge replication {
    chain cut {
        type filter hook forward priority 0;
        tcp sport 7789 drop
        tcp dport 7789 drop
    }
}
NFT
}
restore_replication() { lab exec "$1" nft delete table bridge replication; } # NODE
