# shellcheck shell=bash disable=SC2154
# guards.sh - runs guards and lock servers on the machines of a lab, without a cluster.  Sourced after lib.sh, with LAB set.
build=${HOLDFAST_BUILD:?the built tree}
share=${HOLDFAST_LAB_DIR:-/tmp/holdfast-lab}/$LAB/share
scratch=$(mktemp -d)
trap 'lab down; rm -rf "$scratch"' EXIT
vip=10.77.0.100 vip6=fd77::100

# --- machines ---

configure() { # on each machine: its lock server, and on the nodes the guard
    cp "$build/holdfast-guard" "$build/holdfast-vip" "$build/holdfast-arbiterd" "$build/tests/guard/guardctl" \
        "$build/tests/lab/lab-arpprobe" "$share/"
    mkdir -p "$share/keys"
    "$build/holdfast-arbiterd" lock-key new web "$share/keys/web.key" >/dev/null
    chmod 600 "$share/keys/web.key"
    printf '[server]\nlisten = *:7433\nstate = /var/lib/holdfast\nkeys = /root/keys\n' >"$share/arbiter.conf"
    printf 'status-socket = /run/holdfast/arbiter.sock\nmax-hold = %s\n' "${lease:-1s}" >>"$share/arbiter.conf"
    for m in n1 n2 arb; do
        printf '[guard]\ncluster = web\nnode = %s\n' $m >"$share/$m.alone"
        {
            cat "$share/$m.alone"
            printf 'key = /root/keys/web.key\nlease = %s\n' "${lease:-300ms}"
            for s in n1 n2 arb; do echo "server = $(lab ip $s)"; done
        } >"$share/$m.conf"
        boot $m
    done
}

boot() { # MACHINE: its lock server, and the guard
    lab exec "$1" sh -c 'mkdir -p -m 700 /root/keys /run/holdfast /var/log/holdfast
        cp /mnt/keys/web.key /root/keys/; chmod 600 /root/keys/*
        chrt -r 5 /mnt/holdfast-arbiterd -c /mnt/arbiter.conf -f >/var/log/holdfast/arbiter.log 2>&1 &' "$1"
    [ "$1" = arb ] || guard "$1" conf
}

guard() { # NODE KIND: conf, or alone (without lock servers)
    lab exec "$1" sh -c '/mnt/holdfast-guard --config /mnt/$0.$1 -f >>/var/log/holdfast/guard.log 2>&1 &' "$1" "$2"
}
guards() { # SIGNAL NODE...
    local signal=$1 n
    shift
    for n in "$@"; do lab exec "$n" sh -c 'kill -$0 $(pidof holdfast-guard)' "$signal"; done
}
restart_alone() { # both guards without their orders, and without lock servers
    guards KILL n1 n2
    for n in n1 n2; do
        await 10 lab exec $n sh -c '! pgrep -x holdfast-guard'
        lab exec $n sh -c 'rm -f /run/holdfast/guard.orders; ip addr del 10.77.0.100/24 dev eth0; ip addr del fd77::100/64 dev eth0' 2>/dev/null
        guard $n alone
    done
}

ask() { # NODE ARG...: holdfast-vip there
    local n=$1
    shift
    lab exec "$n" /mnt/holdfast-vip "$@"
}
guardctl() { # NODE ORDER...: what holdfastd would say
    lab exec "$1" /mnt/guardctl "${@:2}" once >/dev/null
}
is() { # NODE CODE: what monitor says
    ask "$1" monitor web >/dev/null 2>&1
    [ $? = "$2" ]
}
master() { is "$1" 8 && is "$2" 0; }
says() { ask "$1" status | grep -q "$2"; }
other() { [ "$1" = n1 ] && echo n2 || echo n1; }
owner() { if is n1 8; then echo n1; else echo n2; fi; }
start() { # NODE NAME=VALUE...
    local n=$1
    shift
    ask "$n" start web "$@"
}
begin() { # NAME=VALUE...: on both nodes, n1 is MASTER
    for n in n1 n2; do check "$n starts" start $n "$@"; done
    check "n1 is promoted" ask n1 promote web
    within 10 "n1 is MASTER, n2 has heard it" heard_by_n2
}
heard_by_n2() { master n1 n2 && says n2 'last heard' && ! says n2 'passive until'; }
end() {
    for n in n1 n2; do check "$n stops" ask $n stop web; done
    check "the addresses are gone" nothing_left
}
nothing_left() {
    for n in n1 n2; do ! lab exec $n ip addr show | grep -q "$vip\|$vip6" || return 1; done
}
