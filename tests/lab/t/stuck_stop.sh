#!/bin/bash
# stuck_stop.sh - a stop times out, and one of its processes survives SIGKILL, like an umount that waits for its disk.  The
# agent then reports that the resource has stopped, but it must not start elsewhere until that process has exited.
#
# A write to a frozen file system stands in for the umount.
. "$(dirname "$0")/../stories.sh"
need fsfreeze mkfs.ext4

disk=$scratch/disk
thaw() { fsfreeze --unfreeze "$disk" 2>/dev/null; }
names_process() { hf n1 status | grep 'touch (process .*) of an earlier operation is stuck'; }
runs_on() { on "$1" test -e /run/mounted; }

truncate -s 8M "$scratch/image"
mkfs.ext4 -q "$scratch/image"
mkdir -p "$disk"
mount -o loop "$scratch/image" "$disk" || { skip "a process that survives SIGKILL" "no loop device can be mounted"; finish; }
trap 'thaw; umount --lazy "$disk"; ended' EXIT
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 2000
for n in n1 n2; do
    put $n /usr/lib/ocf/resource.d/lab/mount <<AGENT
#!/bin/sh
case \$1 in
start) touch /run/mounted ;;
stop) ! rm /run/mounted || touch /run/disk/flushed ;;
monitor) test -e /run/mounted || exit 7 ;;
*) exit 3 ;;
esac
AGENT
    on $n chmod 755 /usr/lib/ocf/resource.d/lab/mount
done
check "a resource on n1" hf n1 --wait=60 --force configure load update - <<'CRM'
property stonith-enabled=false
op_defaults timeout=3s
primitive fs ocf:lab:mount
location here fs 1000: n1
CRM
within 20 "it runs there" runs_on n1
check "n1 mounts the file system too" on n1 mount --mkdir "$(findmnt -no SOURCE "$disk")" /run/disk
[ "$failed" = 0 ] || finish

fsfreeze --freeze "$disk"
check "the stop times out" says "the resource is blocked" hf n1 --wait=60 node standby n1
hf n1 --wait=60 resource cleanup fs >"$scratch/out" 2>&1
within 60 "status names the process" names_process
refute "n2 has not started the resource" runs_on n2
thaw
within 90 "it does once the process has exited" runs_on n2

story "the runner dies during such a stop"
check "n1 is online again" hf n1 --wait=60 node online n1
hf n1 --wait=60 resource cleanup fs >"$scratch/out" 2>&1
within 30 "the resource returns" runs_on n1
fsfreeze --freeze "$disk"
check "n1 enters standby" hf n1 node standby n1
within 10 "the stop has begun" eval '! runs_on n1'
on n1 pkill -KILL -x holdfast-runner
check "a new runner starts" lab start n1
within 60 "status names the process" names_process
refute "n2 has not started the resource" runs_on n2
thaw
finish
