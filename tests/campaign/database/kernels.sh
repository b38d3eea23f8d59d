# kernels.sh - the database campaign with Holdfast on nodes that have their own kernels and disks; sourced.
# shellcheck shell=bash disable=SC2154,SC2034
# shellcheck source=tests/campaign/database/holdfast.sh
. "$here/holdfast.sh"
need linux.uml mkfs.ext4

events=(primary_loses_power standby_loses_power both_lose_power power_fails_in_rejoin power_fails_in_switchover)

on() { # NODE CMD...
    if [ -e "$scratch/$1.kernel" ]; then lab exec "$1" lab-kernel exec "${@:2}"; else lab exec "$@"; fi
}
hf() { on "$1" holdfast "${@:2}"; } # NODE ARG...

# A command in these kernels costs much processor time, so queries come from outside.
sql() { on client env PGCONNECT_TIMEOUT=5 "$bin/psql" -U postgres -h "$1" -qAtc "$2" postgres; } # NODE STATEMENT

run_kernel() { touch "$scratch/$1.kernel" && lab exec "$1" lab-kernel run; } # NODE
boot() { lab on "$1" && run_kernel "$1"; }                                   # NODE

install_node() { # NODE
    on "$1" sh -ec "rm -rf /etc/systemd/system/*; lab-kernel prepare; lab-kernel disks >/dev/null; systemd-sysusers 2>/dev/null
        chown -R holdfast-arbiter: /etc/holdfast/lock-keys; sed -i '/^priority/d' /etc/holdfast/guard.conf
        systemctl -q enable holdfast-guard holdfastd"
}

loses_unsynced_writes() { # NODE
    on "$1" sh -c 'sync; echo unsynced >/root/unsynced' && lab off "$1" && boot "$1" && await 180 online "$1" n1 n2 &&
        on "$1" test ! -s /root/unsynced
}

cluster_up() {
    local n
    lab up --nodes 2 --arbiter --no-start --token 5000 --lease 4000 --max-hold 20000 && lab start arb || return
    for n in n1 n2; do install_node $n && run_kernel $n || return; done
    await 180 online n1 n1 n2 && loses_unsynced_writes n2 && first_database n1 && on n1 sync &&
        await 180 hf n1 configure show n2 && adopt n1
}

power_fails_in_rejoin() {
    primary_loses_power "$1" "$2" && await 180 on "$1" test -e /run/resource-agents/holdfast-postgres-db/rejoin &&
        sleep "$((RANDOM % 4))" && both_lose_power "$2" "$1"
}

power_fails_in_switchover() {
    switchover "$1" "$2" >/dev/null 2>&1 &
    sleep "$((2 + RANDOM % 4))" && both_lose_power "$1" "$2" && await 180 hf "$1" resource clear db-clone
}
