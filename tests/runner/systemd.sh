#!/bin/bash
# systemd.sh - a systemd unit as a resource, with a manager of our own at the other end of the bus.
. "$(dirname "$0")/../lib.sh"

build=${HOLDFAST_BUILD:-$PWD}
dir=$(mktemp -d)
fake=
trap 'rm -rf "$dir"' EXIT

with() { # STATE JOB-RESULT ACTION UNIT: runs the helper against a fake manager; its code, then what both said
    local code
    rm -f "$dir/bus"
    "$build/tests/runner/fake_systemd" "$dir/bus" "$1" "$2" >"$dir/calls" &
    fake=$!
    await 5 test -S "$dir/bus"
    DBUS_SYSTEM_BUS_ADDRESS=unix:path=$dir/bus HOLDFAST_SYSTEMD_RUN=$dir \
        timeout 15 "$build/holdfast-systemd" "$3" "$4" >"$dir/out" 2>&1
    code=$?
    wait "$fake"
    echo "$code $(cat "$dir/out")"
}

story "a unit's state in OCF terms"
equal "an active unit runs" "0 " "$(with active done monitor web)"
equal "a reloading unit runs" "0 " "$(with reloading done status web.service)"
equal "an inactive unit does not run" "7 ocf-exit-reason:web.service: it has exited or was stopped" "$(with inactive done monitor web)"
equal "a failed unit does not run" "7 " "$(with failed done monitor web.socket)"

story "start and stop wait for the end of the job"
equal "a start that succeeds" "0 " "$(with inactive done start web)"
equal "and what it asked of systemd" "Reload AddMatch Subscribe StartUnit LoadUnit" \
    "$(grep -vx 'RemoveMatch\|Get' "$dir/calls" | tr '\n' ' ' | sed 's/ $//')"
check "the drop-in keeps systemd's hands off" grep -qx 'Restart=no' "$dir/web.service.d/50-holdfast.conf"
equal "a start that fails says how" "1 ocf-exit-reason:web.service: failed" "$(with inactive failed start web)"
equal "a stop that succeeds" "0 " "$(with active done stop web)"
equal "it does not reload systemd" "StopUnit" "$(grep -x 'StopUnit\|Reload' "$dir/calls" | xargs)"
refute "the drop-in is gone" test -e "$dir/web.service.d"
equal "a stop that times out says so" "1 ocf-exit-reason:web.service: timeout" "$(with active timeout stop web)"
equal "a timer starts" "0 " "$(with inactive done start job.timer)"
equal "its drop-in has no section for services" "[Unit]" "$(grep '^\[' "$dir/job.timer.d/50-holdfast.conf")"

story "a unit that was already running"
equal "a probe finds it" "0 " "$(HOLDFAST_PROBE=1 with active done monitor old)"
refute "and changes nothing" test -e "$dir/old.service.d"
exec {stopping}>"$dir/.holdfast-stops"
flock --shared $stopping
with active done monitor old >/dev/null
refute "a monitor does not reload systemd during a stop" grep Reload "$dir/calls"
exec {stopping}>&-
equal "a monitor finds it" "0 " "$(with active done monitor old)"
check "and adds the drop-in" grep -qx 'Restart=no' "$dir/old.service.d/zz-holdfast.conf"
with active done monitor old >/dev/null
refute "the next monitor does not reload systemd" grep Reload "$dir/calls"
equal "a monitor does not wait for the end of a crashed unit" \
    "1 ocf-exit-reason:old.service: it has exited or was stopped, and systemd is still cleaning up" "$(with deactivating done monitor old)"

story "systemd is unreachable for a while"
DBUS_SYSTEM_BUS_ADDRESS=unix:path=$dir/late HOLDFAST_SYSTEMD_RUN=$dir timeout 120 "$build/holdfast-systemd" monitor old 2>"$dir/out" &
monitor=$!
within 30 "the monitor retries" grep -q retrying "$dir/out"
"$build/tests/runner/fake_systemd" "$dir/late" active done >/dev/null
wait $monitor
equal "and succeeds when systemd is back" 0 $?

story "a unit that is not there"
equal "cannot start" "5 ocf-exit-reason:missing.service: Unit missing.service not found." \
    "$(with inactive done start missing)"
equal "is stopped" "0 " "$(with inactive done stop missing)"

story "a machine without systemd"
out=$(DBUS_SYSTEM_BUS_ADDRESS=unix:path=$dir/nothing HOLDFAST_SYSTEMD_RUN=$dir/nothing "$build/holdfast-systemd" monitor web 2>&1)
equal "is not installed" 5 $?
equal "and says why" "ocf-exit-reason:cannot connect to systemd on this machine: No such file or directory" "$out"
out=$("$build/holdfast-systemd" promote web 2>&1)
equal "what a unit cannot do is unimplemented" 3 $?
if command -v python3 >/dev/null; then
    check "meta-data is XML" python3 -c 'import sys, xml.dom.minidom as m; m.parseString(sys.argv[1])' \
        "$("$build/holdfast-systemd" meta-data web)"
else
    skip "meta-data is XML" "python3 is not installed"
fi
finish
