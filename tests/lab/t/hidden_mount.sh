#!/bin/bash
# hidden_mount.sh - a file system is still in use although its agent no longer sees it.  No other node may mount it.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
need losetup mkfs.ext4

is_mounted() { on "$1" mountpoint /run/data; } # NODE
names_disk() { hf n1 status | tr -s ' \n' ' ' | grep "$disk is still in use"; }
in_background() { on "$1" sh -c "$2 sleep 600 >/dev/null 2>&1 & echo \$! >/run/user.pid"; } # NODE PREFIX
end_user() { on "$1" pkill -F /run/user.pid; }                                            # NODE

truncate -s 8M "$scratch/image"
mkfs.ext4 -q -L "hidden$$" "$scratch/image"
disk=$(losetup --find --show "$scratch/image") || { skip "a hidden mount" "there is no loop device"; finish; }
trap 'losetup --detach "$disk"; ended' EXIT

story "a mount that no probe has seen"
if [ "$(stat -Lc %i /proc/self/ns/pid)" = $((0xEFFFFFFC)) ]; then
    check "the probe fails" says "$disk is still in use" unshare --mount sh -c "mount $disk $scratch && cd $scratch &&
        umount --lazy $scratch && $HOLDFAST_BUILD/holdfast-runner --call --timeout 3000 ocf:heartbeat:Filesystem monitor \
        device=$disk directory=$scratch fstype=ext4"
else
    skip "the probe fails" "this machine is a container"
fi

story "a cluster"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 2000
check "a file system on n1" hf n1 --wait=60 configure load update - <<CRM
property stonith-enabled=false
op_defaults timeout=6s
primitive fs ocf:heartbeat:Filesystem params device=$disk directory=/run/data/ fstype=ext4 force_unmount=false
location here fs 1000: n1
CRM
within 20 "it is mounted there" is_mounted n1
[ "$failed" = 0 ] || finish

story "a lazy unmount"
in_background n1 'cd /run/data;'
check "the mount point is gone" on n1 umount --lazy /run/data
check "the stop fails" says "the resource is blocked" hf n1 --wait=60 node standby n1
check "status names the disk" names_disk
hf n1 --wait=60 resource cleanup fs >"$scratch/out" 2>&1
within 60 "it still does after a cleanup" names_disk
refute "n2 has not mounted the disk" is_mounted n2
end_user n1
within 90 "it does once the process has exited" is_mounted n2

story "a container inherits a disk that is configured by its label"
check "the parameter changes" hf n1 --wait=60 resource param fs set device "-L hidden$$"
check "the failure is cleared" hf n1 --wait=60 resource cleanup fs
in_background n2 'unshare --mount'
within 10 "the container runs" on n2 pgrep -x -F /run/user.pid sleep
check "the stop fails" says "the resource is blocked" hf n1 --wait=60 node online n1
check "status names the disk" names_disk
refute "n1 has not mounted the disk" is_mounted n1
end_user n2
within 90 "it does once the container has exited" is_mounted n1

story "a mount unit"
lab down
units_cluster
# These machines have no udev, so systemd would wait in vain for a path in /dev.
for n in n1 n2; do on $n sh -c "mknod $disk b $(stat -c '%Hr %Lr' "$disk") && ln -s $disk /run/disk"; done
printf '[Mount]\nWhat=/run/disk\nWhere=/run/data\n' | put_unit run-data.mount
check "it runs on n1" hf n1 --wait=60 configure service run-data.mount with vip stop-timeout=6s
in_background n1 'cd /run/data;'
check "the mount point is gone" on n1 umount --lazy /run/data
check "n1 enters standby" hf n1 node standby n1
within 60 "status names the disk" names_disk
refute "n2 has not mounted the disk" is_mounted n2
end_user n1
within 90 "it does once the process has exited" is_mounted n2

story "bind mounts"
on n2 mkdir /run/data/part
check "one is a resource" hf n1 --wait=60 configure primitive part Filesystem params device=/run/data/part directory=/run/part \
    fstype=none options=bind force_unmount=false
check "it stops although the disk stays mounted" hf n1 --wait=60 resource stop part
check "another is made by hand" on n2 mount --mkdir --bind /run/data/part /run/export
check "the unit's stop fails" says "also mounted on /run/export" hf n1 --wait=60 resource stop run-data.mount
check "that mount is removed" on n2 umount /run/export
within 60 "the block ends" status_lacks 'blocked'
finish
