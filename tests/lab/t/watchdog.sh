#!/bin/bash
# watchdog.sh - `holdfast watchdog' with the real softdog, on two nodes with kernels of their own.
#
# The cluster is created with `holdfast setup'.  The resource runs on n1 throughout, and must never be restarted.
# shellcheck disable=SC2317
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../marker.sh"
. "$(dirname "$0")/../rack.sh"
. "$(dirname "$0")/../kernels.sh"
need jq

states() { hf n1 --json watchdog status | jq -r '.nodes[] | [.node, .armed, .device, .driver, ."timeout-ms"] | join(" ")' | xargs; }
states_are() { equal_text "$(states)" "^$*\$"; }
token() { grep -o "$1@.*" "$scratch/setup"; }                                        # ROLE
has_locks() { [ "$(on "$1" holdfast-guard --status | grep -c '^server .*: answers')" = 3 ]; } # NODE
claims() { equal_text "$(hf n2 status protection | xargs)" "watchdog: \[ m \].* s \(watchdog"; }
guard_pid() { on "$1" systemctl show --value -p MainPID holdfast-guard; }            # NODE
boot() { power_on "$1" && await 120 on "$1" systemctl is-active multi-user.target; } # NODE

is_undisturbed() { # SECONDS: longer than the watchdog's timeout
    sleep "$1"
    check "no machine was reset" were_reset
    equal "the resource was not restarted" "start n1" "$(cut -d' ' -f2,3 "$share/marker.log" | xargs)"
}

make_bare() { # NODE
    on "$1" sh -c 'rm -rf /etc/holdfast/* /etc/corosync/corosync.conf /etc/systemd/system/multi-user.target.wants'
}

story "a new cluster"
check "the lab is up" unfenced_kernels_lab --max-hold 30000 # enough for a timeout of 12 s
for machine in n1 n2 arb; do make_bare $machine; done
power_on n2
check "n1 boots" boot n1
hf n1 setup lab --arbiter arb --lease 5s >"$scratch/setup"
check "setup names the command" grep "holdfast watchdog on" "$scratch/setup"
check "a watchdog needs lock servers" says 'needs lock servers' hf n1 watchdog on
check "the arbiter joins" hf arb join "$(token arbiter)"
on n1 sh -c 'printf "watchdog = /dev/watchdog7\nwatchdog-timeout = 8s\n" >>/etc/holdfast/guard.conf'
check "a joining node finds its own device" equal_text "$(hf n2 join "$(token node)")" \
    "Its watchdog is /dev/watchdog1, with a timeout of 8 s"
for n in n1 n2; do within 90 "$n uses the lock servers" has_locks $n; done
check "status reports the missing device of n1" says '/dev/watchdog7 does not exist' hf n1 watchdog status
check "off removes both" hf n1 watchdog off
check "a resource" configure n1 <<'CRM'
property stonith-enabled=false
primitive m ocf:lab:marker
location here m 1000: n1
op_defaults timeout=120s
CRM
check "the finding names the command" says 'hint: holdfast watchdog on' hf n1 check
[ "$failed" = 0 ] || finish

story "nodes that cannot have a watchdog"
on n1 sh -c 'echo "install softdog /bin/false" >/etc/modprobe.d/absent.conf'
check "softdog cannot be loaded" says 'cannot load the kernel module softdog' hf n2 watchdog on n1
on n1 modprobe --ignore-install softdog soft_noboot=1
check "a softdog that only logs is refused" says 'soft_noboot=1' hf n2 watchdog on n1
on n1 rmmod softdog
on n1 rm /etc/modprobe.d/absent.conf
check "a device that is not a watchdog" says '/dev/null is not a watchdog' hf n2 watchdog on --device /dev/null n1
on n2 sh -c 'mkdir /run/systemd/system.conf.d
    printf "[Manager]\nWatchdogDevice=/dev/watchdog1\nRuntimeWatchdogSec=120\n" >/run/systemd/system.conf.d/watchdog.conf
    systemctl daemon-reexec'
check "systemd has the device of n2" says 'in use by systemd' hf n1 watchdog on n2
on n2 sh -c 'sed -i s/=120/=0/ /run/systemd/system.conf.d/watchdog.conf && systemctl daemon-reexec'
check "nothing has changed" states_are n1 false n2 false

story "on"
check "the command succeeds" hf n2 watchdog on
within 30 "softdog is armed where the resource runs" \
    states_are n1 true /dev/watchdog1 softdog 5000 n2 false /dev/watchdog1 softdog 5000
within 30 "the cluster relies on it" claims
before=$(guard_pid n1)
check "it can be repeated" hf n1 watchdog on
equal "without a restart of the guard" "$before" "$(guard_pid n1)"
check "a longer timeout, which needs a longer hold time" equal_text "$(hf n1 watchdog on --timeout 12s n1)" 'timeout 12 s, armed$'
check "the timeout of an armed watchdog can be changed" equal_text "$(hf n1 watchdog on --timeout 7s n1)" \
    '^n1: /dev/watchdog1 \(softdog\), timeout 7 s, armed$'
is_undisturbed 10

story "a typo in guard.conf"
on n1 sh -c 'echo "watchdog-timout 10s" >>/etc/holdfast/guard.conf'
check "an upgrade leaves the daemons running" says 'no daemon was restarted' on n1 /usr/libexec/holdfast/restart
check "holdfastd crashes" on n1 systemctl kill --kill-who=main --signal=KILL holdfastd
is_undisturbed 20
on n1 sed -i /timout/d /etc/holdfast/guard.conf

story "guard.conf loses the watchdog"
for edit in 's/watchdog1/watchdog7/' '/^watchdog/d'; do
    on n1 sed -i "$edit" /etc/holdfast/guard.conf
    check "the guard restarts after $edit" on n1 systemctl restart holdfast-guard
    is_undisturbed 10
    check "the cluster still relies on the watchdog" claims
    check "status reports the difference" says 'does not match' hf n1 watchdog status
done
check "check warns about the next boot" says 'guard.conf on n1 does not name the watchdog' hf n1 check
check "on restores the setting" hf n1 watchdog on --timeout 7s n1
on n1 rm /etc/holdfast/softdog
check "check notices that softdog would not be loaded" equal_text "$(hf n1 check)" 'will not load that module'
check "on restores the file" hf n1 watchdog on --timeout 7s n1

story "a reboot"
lab off n2 >/dev/null
check "n2 boots" boot n2
within 120 "both are members" both_there
within 30 "softdog is loaded again" states_are n1 true /dev/watchdog1 softdog 7000 n2 false /dev/watchdog1 softdog 5000
check "status finds no problem" hf n2 watchdog status
check "softdog is reloaded so that it only logs" on n2 sh -c 'rmmod softdog && modprobe softdog soft_noboot=1'
check "check reports it" says 'the watchdog of n2 does not reset it' hf n1 check
on n2 sh -c 'rmmod softdog && modprobe softdog nowayout=0'

story "softdog is unloaded before a resource needs it"
on n2 rmmod softdog
check "a second resource starts on n2" configure n1 <<'CRM'
primitive d ocf:heartbeat:Dummy op stop timeout=2s
location there d inf: n2
CRM
check "on reports success" equal_text "$(hf n1 watchdog on n2; echo "exit $?")" 'exit 0'
check "n2 is armed" states_are n1 true /dev/watchdog1 softdog 7000 n2 true /dev/watchdog1 softdog 5000
check "the resource is deleted" hf n1 --force --wait=120 configure delete d

story "off"
check "a gated resource on shared storage relies on the watchdog" configure n1 <<'CRM'
primitive disk ocf:heartbeat:Filesystem params device=/dev/ubda directory=/run/shared fstype=ext4
primitive api ocf:heartbeat:Dummy meta requires=lease gated=true
group stored disk api meta target-role=Stopped
CRM
hf n2 watchdog off >"$scratch/out" 2>&1
equal "the command succeeds" $'n1: off\nn2: off' "$(grep '^n[12]' "$scratch/out")"
check "and warns about that resource" grep 'warning: api has gated=true' "$scratch/out"
check "which is deleted" hf n1 --force --wait=120 configure delete stored disk api
refute "the cluster no longer relies on it" claims
refute "softdog will not be loaded at boot" on n1 test -e /etc/holdfast/softdog
is_undisturbed 10

story "a watchdog that the kernel does not allow stopping"
check "softdog is loaded with nowayout" on n1 sh -c 'rmmod softdog && modprobe softdog nowayout=1'
check "it is turned on" hf n1 watchdog on --timeout 10s n1
within 30 "and armed" claims
check "off is refused" says 'does not allow stopping /dev/watchdog1' hf n1 watchdog off n1
within 30 "the guard has the device again" states_are n1 true /dev/watchdog1 softdog 10000 n2 false
is_undisturbed 12
check "the resource is stopped" hf n1 --wait=120 resource stop m
check "the idle guard is restarted" on n1 systemctl restart holdfast-guard
sleep 12
check "the next guard keeps feeding the device" were_reset

story "the watchdog works"
check "the resource is started" hf n1 --wait=120 resource start m
on n1 systemctl kill --kill-who=main --signal=STOP holdfast-guard
within 60 "a node whose guard hangs is reset" were_reset n1
check "by softdog" grep 'Software Watchdog Timer expired' <(lab log n1 kernel)

story "off does not postpone the reset of a node that has just been cut off"
within 120 "both are members" both_there
within 60 "the resource is on n1 again" eval 'marked n1 && claims'
forget_resets
on n1 touch /run/marker-hangs
lab cut n1 all
hf n1 watchdog off n1 >"$scratch/out" 2>&1 &
within 60 "n2 takes over" marked n2
check "n1 has been reset by then" were_reset n1
lab heal
wait $!

story "the last node gives up the lock servers"
within 120 "both are members" both_there
check "n2 stops" hf n2 --force cluster stop
lab off n2 >/dev/null
within 120 "the watchdog of n1 is armed" eval 'hf n1 watchdog status 2>&1 | grep "^n1: .*, armed"'
forget_resets
check "n2 is removed" hf n1 --force leave n2
sleep 25 # longer than the heartbeat's limit and the timeout
check "no machine was reset" were_reset
finish
