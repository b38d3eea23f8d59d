#!/bin/bash
# gate_flush.sh - the data that a gated service writes just before it exits reaches a slow peer.
# shellcheck disable=SC2317 # the functions are called by check and within
. "$(dirname "$0")/../stories.sh"
. "$top/tests/lab/units.sh"

has_received() { [ "$(on n2 cat /run/received)" = "$1" ]; } # BYTES
collect() { # PAUSE: in seconds, before each read
    on n2 rm -f /run/received
    on n2 systemd-run -q --unit=collector --collect -p Type=notify -p NotifyAccess=all python3 /run/collector "$1"
}

story "a planned stop"
units_cluster
put n2 /run/collector <<'PYTHON'
import socket, subprocess, sys, time
listener = socket.create_server(("", 9000))
listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16384)
subprocess.run(["systemd-notify", "--ready"])
peer, total = listener.accept()[0], 0
while data := peer.recv(16384):
    total += len(data)
    time.sleep(float(sys.argv[1]))
with open("/run/received", "w") as result:
    result.write(str(total))
PYTHON
put n1 /run/sender <<'PYTHON'
import signal, socket
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
peer = socket.create_connection(("10.77.0.2", 9000))
peer.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 200000)
signal.sigwait({signal.SIGTERM})
peer.sendall(bytes(200000))
PYTHON
printf '[Service]\nExecStart=python3 /run/sender\n' | put_unit sender.service
check "a slow peer listens" collect 0.15
check "the service starts on n1" hf n1 --wait=60 configure service sender with vip gated=true stop-timeout=20s
check "it stops" hf n1 --wait=60 resource stop sender
within 10 "the peer has all its data" has_received 200000

story "the peer does not read"
check "it listens" collect 600
check "the service starts" hf n1 --wait=60 resource start sender
within 10 "it has connected" eval 'on n2 ss -Htn state established sport 9000 | grep 9000'
check "the stop succeeds all the same" hf n1 --wait=60 resource stop sender
check "nothing has failed" status_lacks FAILED
finish
