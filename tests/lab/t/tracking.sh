#!/bin/bash
# tracking.sh - the scripts, files and processes that an imported keepalived.conf tracks move the address.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

only_on() { has_vip "$1" && ! has_vip "$2"; }
watchers() { on "$1" pgrep -fc '^holdfast-vip .*watch'; }
has_watchers() { [ "$(watchers "$1")" = "$2" ]; }
start_worker() { on "$1" sh -c '/usr/local/bin/queue-worker >/dev/null 2>&1 &'; }
keepalived_pair() { hf n1 "$@" import /root/keepalived.conf --id n1 --peer /root/keepalived.conf --peer-id n2 --apply; }

lock_token() { on "$1" holdfast-guard --status --json | jq -r '.locks[] | select((.lock | startswith("vip/")) and .state == "owning") | .token'; }
took_over() { lock_token "$1" | grep -vx "$2"; } # NODE FORMER-TOKEN
demotions() { lab log n1 | grep -c 'demote of web: done'; }
offer_ended() { took_over n1 "$1" || [ "$(demotions)" -gt "$2" ]; } # TOKEN DEMOTIONS

# The coordinator may demote the owner before it learns of the offer.  The owner then does not ask for the lock again.
miss_turn() {
    local taken demoted
    for _ in 1 2 3; do
        taken=$(lock_token n1) demoted=$(demotions)
        on n2 pkill -STOP -x holdfast-guard
        on n1 touch /tmp/fail
        await 20 offer_ended "$taken" "$demoted" || return
        took_over n1 "$taken" && return
        on n2 pkill -CONT -x holdfast-guard
        await 20 only_on n2 n1 && on n1 rm /tmp/fail && await 20 only_on n1 n2 || return
    done
    return 1
}

story "two machines and an arbiter"
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 1000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    put $n /usr/local/bin/probe <<'END'
#!/bin/sh
echo "$(id -un) $# $1" >>/tmp/probe.log
[ ! -e /tmp/hang ] || exec sleep 600
[ ! -e /tmp/period ] || exec awk -v now="$(date +%s)" '{ exit now >= $1 && now < $2 }' /tmp/period
[ ! -e /tmp/fail ]
END
    printf '#!/bin/sh\nwhile sleep 1; do :; done\n' | put $n /usr/local/bin/queue-worker
    printf 'echo ran >>/tmp/rare.log\n' | put $n /usr/local/bin/rare
    on $n chmod 755 /usr/local/bin/probe /usr/local/bin/queue-worker /usr/local/bin/rare
    start_worker $n
done
put n1 /root/keepalived.conf <<'END'
vrrp_script probe {
    script "/usr/local/bin/probe a&b;'c d'"
    user nobody
    timeout 2
    fall 2
}
vrrp_script rare {
    script /usr/local/bin/rare
    interval 3600
}
track_file load {
    file /run/load
    weight -4
    init_file 1
}
vrrp_track_process worker {
    process queue-worker
}
vrrp_instance web {
    interface eth0
    virtual_router_id 51
    @n1 priority 110
    @n2 priority 100
    virtual_ipaddress {
        10.77.0.100/24
    }
    track_script {
        probe
        rare
    }
    track_file {
        load
    }
    track_process {
        worker
    }
}
END
check "the file is imported" keepalived_pair --wait=60
within 30 "the preferred node has the address" only_on n1 n2

story "a script"
equal "it runs as its user, and its argument is text" "nobody 1 a&b;c d" "$(on n1 head -1 /tmp/probe.log)"
on n1 touch /tmp/fail
within 20 "it fails: the address moves" only_on n2 n1
on n1 rm /tmp/fail
within 20 "it recovers: the address comes back" only_on n1 n2

# The coordinator promotes the standby after one second, and the owner takes its lock back after one lease.
story "the standby misses its turn"
check "the owner offers its lock, and takes it back" miss_turn
on n2 pkill -CONT -x holdfast-guard
within 5 "the address still moves, long before the promotion times out" only_on n2 n1
on n1 rm /tmp/fail
within 20 "it comes back when the script recovers" only_on n1 n2

# The nodes must report within 0.4 s of each other, which takes a machine that is not overloaded.
if [ -n "${HOLDFAST_FULL:-}" ]; then
    story "a script fails on both nodes in the same second"
    held=$(lock_token n1)
    for _ in 1 2; do
        period="$((EPOCHSECONDS + 3)) $((EPOCHSECONDS + 10))"
        for n in n1 n2; do put $n /tmp/period <<<"$period"; done
        within 20 "status reports it" eval "hf n1 status all | grep 'its owner n1 has a fault'"
        within 20 "it recovers" eval "! hf n1 status all | grep 'has a fault'"
    done
    for n in n1 n2; do on $n rm /tmp/period; done
    equal "the owner has kept its lock" "${held:-none}" "$(lock_token n1)"
fi

story "a file"
equal "it was created with its initial number" 1 "$(on n1 cat /run/load)"
on n1 sh -c 'echo 5 >/run/load'
within 20 "five times the weight outweighs the priority" only_on n2 n1
held=$(lock_token n2)
check "the preferred node leaves" hf n1 --wait=60 node standby n1
check "and returns with that weight" hf n1 --wait=60 node online n1
equal "it did not take the address meanwhile" "${held:-none}" "$(lock_token n2)"
on n1 sh -c 'echo 2 >/run/load'
within 20 "twice the weight does not" only_on n1 n2

story "a process that is a script"
on n1 pkill -x queue-worker
within 20 "it ends: the address moves" only_on n2 n1
start_worker n1
within 20 "it runs again: the address comes back" only_on n1 n2
equal "the script with a long interval has run once for each start" "ran ran" "$(on n1 xargs -a /tmp/rare.log)"

if [ -n "${HOLDFAST_FULL:-}" ]; then
    story "a script that hangs, and a watcher that dies"
    on n1 touch /tmp/hang
    within 30 "the script times out: the address moves" only_on n2 n1
    on n1 rm /tmp/hang
    within 30 "it recovers: the address comes back" only_on n1 n2
    on n1 pkill -KILL -f '^holdfast-vip .*watch'
    on n1 sh -c 'echo 64 >/run/load'
    within 40 "the next monitor starts another watcher, and a product below -253 is a fault" only_on n2 n1
    check "there is one watcher" has_watchers n1 1
    check "a missing user is refused" says nosuchuser hf n1 resource param web set track_script "user=nosuchuser true"
    check "track_script is changed" hf n1 --wait=30 resource param web set track_script "process=holdfastd"
    within 30 "the file no longer counts" only_on n1 n2
fi

story "the end"
check "the VIP is stopped" hf n1 --wait=30 resource stop web-clone
for n in n1 n2; do within 10 "no watcher is left on $n" has_watchers $n 0; done
finish
