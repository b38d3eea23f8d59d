#!/bin/bash
# gate_crash.sh - status does not blame the gate for a service that exits before it opens a socket.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

# After a slow start, the monitor may end while the service still runs, so the caller repeats this.
fails_without_blame() {
    await 30 status_has 'broken.*Stopped' && hf n1 resource cleanup broken &&
        await 10 status_lacks 'monitor failed|not gated' && await 30 status_has 'monitor failed|not gated' &&
        status_lacks 'not gated'
}

story "the service exits during its first monitor"
units_cluster
printf '[Service]\nType=exec\nExecStart=/bin/sh -c "sleep 1; exit 1"\n' | put_unit broken.service
check "a gated unit" hf n1 configure primitive broken systemd:broken meta requires=lease gated=true op monitor interval=5s on-fail=stop
within 60 "the failure is reported, and the gate is not blamed" fails_without_blame
check "the resource is deleted" hf n1 --wait=60 --force configure delete broken

story "a service that has yet to open its socket"
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put_unit slow.service
check "a gated unit" hf n1 configure primitive slow systemd:slow meta requires=lease gated=true op monitor interval=5s
within 30 "status says that it is not gated" status_has 'network socket yet'
check "its monitor has not failed" status_lacks 'slow: monitor failed'
finish
