import: ucarp as a command, a systemd unit, Red Hat's vip-NNN.conf and Debian's interfaces.
$ unset VIP_ADDRESS BIND_INTERFACE OPTIONS UPSCRIPT DOWNSCRIPT ADDRESS
$ short() { holdfast import "$@" | grep -v '^#$\|^# --apply\|^ *op \|^clone\|^property\|^primitive\|Not needed\|without CARP\|Without effect\|it stays in'; }
$ cat >start.sh <<'X'
> #!/bin/sh
> ucarp --interface=eth0 --srcip=192.0.2.1 --vhid=9 --pass=example --addr=192.0.2.10 \
>     --upscript=up.sh --downscript=down.sh
> X
$ holdfast import start.sh
# --apply loads this into the cluster. Or edit it and run 'holdfast configure load update FILE'.
#
# Needs a look:
#   line 2: down.sh cannot be read here and becomes a hook
#     hint: copy it to every node, and remove the commands that add or delete the address, because Holdfast does that itself
#   line 2: up.sh cannot be read here and becomes a hook
#     hint: copy it to every node, and remove the commands that add or delete the address, because Holdfast does that itself
#
# Not needed:
#   line 2 --srcip, --vhid, --pass: the cluster decides which node has the address, without CARP
#
primitive vip-192.0.2.10 ocf:holdfast:VIP \
    params ip=192.0.2.10 nic=eth0 notify_master="up.sh eth0 192.0.2.10" notify_backup="down.sh eth0 192.0.2.10" notify_fault="down.sh eth0 192.0.2.10" \
    op start interval=0s timeout=20s op stop interval=0s timeout=20s \
    op promote interval=0s timeout=30s op demote interval=0s timeout=20s \
    op monitor interval=10s timeout=20s role=Promoted \
    op monitor interval=11s timeout=20s role=Unpromoted
clone vip-192.0.2.10-clone vip-192.0.2.10 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
property stonith-enabled=false
$ holdfast import start.sh --explain | grep -c example
0
[1]
$ printf '#!/bin/sh\nexec 2>/dev/null\n/sbin/ip addr add "$2"/26 dev "$1"\n' >up.sh
$ printf '#!/bin/sh\n/sbin/ifconfig "$1":254 down\n' >down.sh
$ short start.sh
    params ip=192.0.2.10/26 nic=eth0 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ holdfast --force import start.sh --apply >/dev/null && holdfast configure show | grep ip=
Created clone vip-192.0.2.10-clone and resource vip-192.0.2.10 (192.0.2.10/26).
Disabled fencing (stonith-enabled=false).
	params ip=192.0.2.10/26 nic=eth0 \
$ echo 'systemctl stop shop' >>down.sh
$ echo 'start-stop-daemon --start --exec /usr/sbin/ucarp -- -i eth0 -p $(cat pw) -a192.0.2.10 -znS -x "a b" -u up.sh -d down.sh' | short -
# Needs a look:
#   line 1: --ignoreifstate is left out: the address leaves a node whose link is down
#   line 1: down.sh does more than set the address and becomes a hook
#     hint: copy it to every node, and remove the commands that add or delete the address, because Holdfast does that itself
#   line 1: the commands for giving up the address now also run when a node starts as backup
    params ip=192.0.2.10/26 nic=eth0 notify_backup="down.sh eth0 192.0.2.10 'a b'" notify_fault="down.sh eth0 192.0.2.10 'a b'" notify_stop="down.sh eth0 192.0.2.10 'a b'" \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ printf '[Service]\nExecStart=/usr/sbin/ucarp -i eth1 -a 192.0.2.11 --new\n' | short -
# Needs a look:
#   line 2: '--new' is not an option of ucarp, or lacks its value
#   line 1 [Service]: only ucarp commands are imported
    params ip=192.0.2.11 nic=eth1 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ echo 'ucarp -i eth0 -a $ADDRESS' | short -
# There is nothing to configure.
# Needs a look:
#   line 1: left out: the value of $ADDRESS is unknown
#     hint: write it out, or set it in the environment
$ echo 'ucarp -i eth0 -a 192.0.2.10 -P' >first; echo 'ucarp -i eth0 -a 192.0.2.10 -k 50; ucarp -a 192.0.2.12' >second
$ short first
# Needs a look:
#   line 1: the address stays where it is
#     hint: to keep a preferred node, add --peer FILE with the other machine's file
    params ip=192.0.2.10 nic=eth0 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ short first --peer second --node a
# Needs a look:
#   second line 1: left out: only the other machine has 192.0.2.12
    params ip=192.0.2.10 nic=eth0 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true resource-stickiness=0
location vip-192.0.2.10-prefers vip-192.0.2.10-clone rule $role=Promoted 100: #uname eq a
$ short second --peer first --node b | grep ^location
location vip-192.0.2.10-prefers vip-192.0.2.10-clone rule $role=Promoted 100: #uname ne b
$ printf 'SOURCE_ADDRESS="192.0.2.1"\nVIP_ADDRESS="192.0.2.20"\nUPSCRIPT=up.sh\n' >vip-001.conf
$ short vip-001.conf
# Needs a look:
#   line 1: left out: vip-common.conf cannot be read, so its settings are missing
    params ip=192.0.2.20/26 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ printf 'PASSWORD="example"\nBIND_INTERFACE="bond0"\nOPTIONS="--shutdown --preempt"\n' >vip-common.conf
$ short vip-001.conf
# Needs a look:
#   line 2: the address stays where it is
#     hint: to keep a preferred node, add --peer FILE with the other machine's file
    params ip=192.0.2.20/26 nic=bond0 \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ holdfast import vip-common.conf
holdfast: vip-common.conf has an unknown format
hint: this looks like ucarp's vip-common.conf; import a vip-NNN.conf next to it, which reads both
[3]
$ cat >interfaces <<'X'
> auto eth0
> iface eth0 inet static
> 	address 192.0.2.1
> 	netmask 255.255.255.0
> 	ucarp-vid 3
> 	ucarp-vip 192.0.2.30
> 	ucarp-password example
> 	ucarp-master no
> iface eth0:ucarp inet static
> 	address 192.0.2.30
> 	netmask 255.255.255.255
> 	post-up systemctl start shop
> 	post-up logger up on $IFACE
> 	post-down systemctl stop shop
> 	gateway 192.0.2.254
> X
$ short interfaces
# Needs a look:
#   line 2: the commands for giving up the address now also run when a node starts as backup
#   line 15: left out: the VIP has no such setting; a route belongs in its virtual_routes
    params ip=192.0.2.30/32 nic=eth0 notify_master="systemctl start shop; export IFACE=eth0; logger up on $IFACE" notify_backup="systemctl stop shop" notify_fault="systemctl stop shop" notify_stop="systemctl stop shop" \
    meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true
$ holdfast import interfaces --explain | grep -c example
0
[1]
$ holdfast --force import interfaces --apply >/dev/null && holdfast configure show vip-192.0.2.30 | grep -c notify_master
Created clone vip-192.0.2.30-clone and resource vip-192.0.2.30 (192.0.2.30/32).
1
