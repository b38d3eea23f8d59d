#!/bin/bash
# container.sh - an arbiter joins and runs without systemd, in a container on the machine arb.
. "$(dirname "$0")/../stories.sh"

# The container has its own processes and an empty /run, so nothing of the machine's systemd is visible in it.
start_container() { # COMMAND: its first process
    on arb sh -c "setsid unshare -m -p --fork --kill-child --mount-proc sh -c 'mount -t tmpfs -o mode=755 run /run; $1' \
        </dev/null >>/root/container.log 2>&1 & echo \$! >/root/container.pid" && await 20 inside test ! -e /run/systemd
}
# shellcheck disable=SC2016
inside() { on arb sh -c 'exec nsenter -m -p -t "$(pgrep -P "$(cat /root/container.pid)")" "$@"' sh "$@"; }
# shellcheck disable=SC2016
stop_container() { on arb sh -c 'kill -KILL "$(cat /root/container.pid)"' && await 20 on arb sh -c '! pgrep -f "^[^ ]*holdfast-arbiterd"'; }

token() { sed -n "s/.*holdfast join \($1@.*\)/\1/p"; } # ROLE
answering() { hf n1 status | grep -F "Lock servers: $1 of 3 answer"; }
server_user() { inside ps -o user:32= -C holdfast-arbiterd; }

story "a container in which no lock server runs"
check "the lab is up" lab up --nodes 2 --arbiter --systemd
check "the lock server's user exists" on arb systemd-sysusers
on arb rm -rf /etc/holdfast/lock-keys
check "the container starts" start_container 'exec sleep 600'
hf n1 setup web --arbiter arb >"$scratch/setup"
check "a node cannot join without systemd" says 'does not run systemd' inside holdfast join "$(token node <"$scratch/setup")"
inside holdfast join "$(token arbiter <"$scratch/setup")" >"$scratch/joined" 2>&1
check "the arbiter joins" grep 'is an arbiter of the cluster web' "$scratch/joined"
check "join says that nothing will start the lock server at boot" grep '^hint: .*boot' "$scratch/joined"
equal "the lock server runs as its own user" holdfast-arbiter "$(server_user)"
check "the second node joins" hf n2 join "$(token node <"$scratch/setup")"
within 60 "all three lock servers answer" answering 3

story "a container whose first process is the lock server"
check "the container stops" stop_container
within 60 "the nodes miss the arbiter" answering 2
check "the container starts" start_container 'install -d -o holdfast-arbiter /run/holdfast-arbiter
    exec setpriv --reuid holdfast-arbiter --regid holdfast-arbiter --clear-groups holdfast-arbiterd -f'
within 60 "all three lock servers answer again" answering 3
key=$(inside md5sum /etc/holdfast/lock-keys/web.key)
check "the arbiter takes a new key" inside holdfast join "$(hf n1 rekey | token arbiter)"
refute "its key file has changed" test "$key" = "$(inside md5sum /etc/holdfast/lock-keys/web.key)"
equal "join has started no second lock server" 1 "$(inside pgrep -f '^[^ ]*holdfast-arbiterd')"
within 60 "all three lock servers answer with the new key" answering 3
finish
