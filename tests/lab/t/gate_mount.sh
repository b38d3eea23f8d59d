#!/bin/bash
# gate_mount.sh - the service gate on a machine whose systemd does not mount the BPF filesystem.
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"
. "$top/tests/lab/marker.sh"

story "only the guard sees a BPF filesystem"
units_cluster
printf '[Service]\nExecStart=/usr/bin/socat TCP-LISTEN:8080,fork,reuseaddr EXEC:hostname\n' | put_unit shop.service
check "n2 loses the mount" on n2 sh -c 'systemctl mask holdfast-bpffs && umount -l /sys/fs/bpf && systemctl restart holdfast-guard'
sleep 2 # until holdfastd has reported the new guard
check "gated=true is refused" says 'refused.*on node n2, .*BPF filesystem' hf n1 configure service shop with vip gated=true
check "the default is no gate" equal_text "$(hf n1 --wait=60 configure service shop with vip)" 'does not use the service gate'

story "the guard's start mounts it for everyone"
check "the guard restarts" on n2 sh -c 'systemctl unmask holdfast-bpffs && systemctl restart holdfast-guard'
check "gated=true is accepted" hf n1 --wait=60 configure service shop with vip gated=true
check "the service moves to n2" hf n1 --wait=60 resource move vip n2
check "it runs there" unit_is n2 shop active
within 20 "behind the gate" status_has 'service gate: \[ shop'

story "the standby's unit is masked until the next boot"
check "it is masked" on n1 sh -c 'mv /etc/systemd/system/shop.service /usr/lib/systemd/system && systemctl mask --runtime shop'
within 20 "status names the remedy" status_has 'systemctl unmask --runtime shop'
check "a move draws a warning" equal_text "$(hf n1 --dry-run resource move vip n1 2>&1)" 'warning: shop cannot start on n1'
check "the remedy works" on n1 systemctl unmask --runtime shop
within 20 "and ends the finding" status_lacks masked

story "the filesystem is replaced under the standby's guard"
within 30 "n1 is ready" status_has 'n1 is ready to take over'
check "another one is mounted over it" on n1 mount -t bpf bpf /sys/fs/bpf
within 20 "status says so" status_has 'gated services cannot run on n1'
refute "n1 is no longer called ready" status_has 'n1 is ready to take over'
check "the guard restarts" on n1 systemctl restart holdfast-guard
within 30 "n1 is ready again" status_has 'n1 is ready to take over'
check "the service moves there" hf n1 --wait=60 resource move vip n1
finish
