#!/bin/bash
# full_disks.sh - a failover needs room on the arbiter's disk and in /run.  Status says so before a node is lost.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

fill() { on "$1" sh -c "cat /dev/zero >$2/fill 2>/dev/null; true"; } # NODE DIRECTORY
verdict_is() { { hf "$1" cluster health || true; } | grep -i "^Health: $2\|^$2"; } # NODE VERDICT
shop_pid() { on n1 systemctl show --value -p MainPID shop; }

shrink_arbiter_disk() {
    # shellcheck disable=SC2016 # the node's shell expands it
    on arb sh -ec 'state=/var/lib/holdfast-arbiter; systemctl stop holdfast-arbiterd; cp -a $state /root/state
        mount -t tmpfs -o size=1m tmpfs $state; cp -a /root/state/. $state; systemctl start holdfast-arbiterd'
}

# The gate's record then fits, but a second copy of it does not.
leave_one_page_in_run() {
    # shellcheck disable=SC2016
    on n1 sh -ec 'mount -o remount,size=$(($(df -k --output=used /run | tail -n 1) + 512))k /run
        cat /dev/zero >/run/fill 2>/dev/null || true'
}

units_cluster
printf '[Service]\nExecStart=/usr/bin/socat TCP-LISTEN:8080,fork,reuseaddr EXEC:hostname\n' | put_unit shop.service
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit mail.service
check "a gated service" hf n1 --wait=60 configure service shop with vip gated=true
check "an ungated one" hf n1 --wait=60 configure service mail with vip gated=false stop-timeout=2s
check "both run on n1" hf n1 --wait=60 resource move vip n1
[ "$failed" = 0 ] || finish

story "/run fills up on the owner"
check "it is full" leave_one_page_in_run
within 20 "status says so" status_has '/run/holdfast is full on n1'
check "the service restarts" hf n1 --wait=60 resource restart shop
before=$(shop_pid)
sleep 13 # two monitors
equal "and keeps running" "$before" "$(shop_pid)"
check "the file is removed" on n1 sh -c 'rm /run/fill && mount -o remount,size=200m /run'
within 20 "the cluster is healthy" verdict_is n1 healthy

story "the arbiter's disk fills up"
check "it has a small disk" shrink_arbiter_disk
within 60 "the cluster is healthy" verdict_is n1 healthy
fill arb /var/lib/holdfast-arbiter
within 20 "the nodes say so" status_has 'arbiter .*cannot write to its disk'
check "so does the arbiter" verdict_is arb down

story "the other node is lost too"
lab off n2 >/dev/null
check "the ungated service dies" on n1 systemctl kill -s KILL mail
within 40 "status names the cause" status_has 'cannot store the configuration'
within 20 "the verdict is down" verdict_is n1 down
check "the file is removed" on arb rm /var/lib/holdfast-arbiter/fill
within 60 "the service returns" unit_is n1 mail active
finish
