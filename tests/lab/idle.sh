# shellcheck shell=bash
# idle.sh - idle TCP clients of a VIP, for tests and benchmarks; sourced after stories.sh.
# shellcheck disable=SC2154

idle_serve() { # NODE PORT...: starts servers on all its addresses
    local port
    for port in "${@:2}"; do
        on "$1" sh -c "setsid lab-idle serve $port >/dev/null 2>&1 &" && await 10 listens "$1" "*:$port" >/dev/null || return 1
    done
}
idle_connect() { # NAME ADDRESS COUNT [PORT [MACHINE [FIRST-LOCAL-PORT]]]: returns when all clients are connected
    (lab exec "${5:-client}" lab-idle connect "$2" "${4:-7000}" "$3" "${6:-0}" >"$scratch/idle-$1" 2>&1 &)
    await 30 grep -x "connected $3" "$scratch/idle-$1"
}
idle_resets() { grep -c ' reset$' "$scratch/idle-$1"; } # NAME: how often its clients have reconnected after a reset
idle_were_reset() {                                     # COUNT NAME...
    local name
    for name in "${@:2}"; do
        [ "$(idle_resets "$name")" = "$1" ] || { echo "$name: $(idle_resets "$name") resets"; return 1; }
    done
}
tickle_knows() { # NODE COUNT: whether the backup node has a list of that length
    on "$1" pkill -USR1 -x holdfast-tickle && sleep 0.05 &&
        lab log "$1" holdfastd | grep 'known as backup' | tail -1 | grep -F ", $2 known"
}
