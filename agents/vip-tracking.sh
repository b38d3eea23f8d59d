# shellcheck shell=sh
# vip-tracking.sh - the tracked commands, checks and attributes, and the BGP watcher of ocf:holdfast:VIP.
#
#     sh vip-tracking.sh check|start|reload|monitor|stop
#
# The agent runs this script in its own environment, and only for a VIP that needs it.
# shellcheck source=agents/agent.sh
. "${0%/*}/agent.sh" || exit 5

vip_program=${HOLDFAST_VIP:-holdfast-vip}
rundir=${HOLDFAST_RUNDIR:-/run/holdfast}
id=${OCF_RESOURCE_INSTANCE:-vip}
id=${id%%:*}

tell() { # WHAT up|down
    "$vip_program" --timeout 2 track "$id" "$1" "$2" 2>/dev/null
}

# Up: the node has the attribute, and it is neither false nor 0 or less.
track_attributes() {
    for word in ${OCF_RESKEY_track_attribute:-}; do
        name=${word%:*}
        value=$(crm_attribute -l reboot -n "$name" -G -q -d "" 2>/dev/null) || continue # it cannot be asked for now
        [ -n "$value" ] || value=$(crm_attribute -l forever -n "$name" -G -q -d "" 2>/dev/null) || continue
        case $value in
        '' | 0 | -* | [Ff]alse | FALSE | [Nn]o | NO | [Nn] | [Oo]ff | OFF) tell "attribute-$name" down ;;
        *) tell "attribute-$name" up ;;
        esac
    done
}

# Whether a tracked command is up, from how it ended now and before: what is kept is its state and how often in a row it
# ended otherwise.
settle() { # NUMBER up|down FALL RISE
    kept=$rundir/track-$id-$1
    was=$2 times=0
    [ ! -e "$kept" ] || read -r was times <"$kept"
    if [ "$was" = "$2" ]; then
        times=0
    else
        times=$((times + 1))
        if [ "$2" = down ]; then needed=$3; else needed=$4; fi
        [ $times -lt "$needed" ] || was=$2 times=0
    fi
    echo "$was $times" >"$kept"
    tell "script-$1" "$was"
}

# Whether a line is more than a program and its words.
is_for_shell() { # LINE
    case $1 in
    *[\"\'\|\&\<\>\(\)\$\`]*) return 0 ;;
    *) return 1 ;;
    esac
}

# Runs one line of track_script without its weight.
run_tracked() { # NUMBER LINE
    fall=1 rise=1 limit=5
    line=$2
    while :; do
        case $line in
        fall=[1-9]*\ *) fall=${line%%[!a-z=0-9]*} fall=${fall#*=} ;;
        rise=[1-9]*\ *) rise=${line%%[!a-z=0-9]*} rise=${rise#*=} ;;
        timeout=?*\ *)
            limit=${line%%[[:space:]]*} limit=${limit#*=}
            # timeout(1) takes seconds, and would read 0 as no limit.
            if ms=$(duration_ms "$limit"); then limit=$((ms > 0 ? ms : 1))e-3; fi
            ;;
        *) break ;;
        esac
        line=${line#* }
    done
    number=$1
    if is_for_shell "$line"; then
        set -- run_shell "$limit" "$line"
    else
        # the command's words are words on purpose
        # shellcheck disable=SC2086
        set -- timeout "$limit" $line
    fi
    if "$@" >/dev/null 2>&1; then state=up; else state=down; fi
    if [ "$fall$rise" = 11 ]; then tell "script-$number" $state; else settle "$number" $state "$fall" "$rise"; fi
}

# Runs the tracked commands that are not the watcher's.
track_scripts() {
    [ -n "${OCF_RESKEY_track_script:-}" ] || return 0
    "$vip_program" watch list | while read -r count each; do
        run_tracked "$count" "$each" </dev/null
    done
}

# The watcher runs track_check, and the entries of track_script that have a schedule of their own.  A new one waits for their
# first results.
watcher() { # start|keep|stop SECONDS
    [ -n "${OCF_RESKEY_track_script:-}${OCF_RESKEY_track_check:-}" ] || [ -e "$rundir/watch-$id" ] || return 0
    reason=$("$vip_program" --timeout "$2" watch "$1" 2>&1) || {
        exit_reason "$reason"
        return $OCF_ERR_GENERIC
    }
}

# The BGP watcher tells the guard whether this node has a session.  If it cannot be started now, the next monitor action
# tries again.
bgp_watcher() { # start|keep
    case ${OCF_RESKEY_announce:-} in
    bgp | anycast) "$vip_program" bgp "$id" "$1" || : ;;
    esac
}

# The first tracked command that is no program here.
track_missing() {
    "$vip_program" watch list | while read -r _ word rest; do
        while :; do
            case $word in
            weight=* | fall=* | rise=* | timeout=*) word=${rest%%[[:space:]]*} ;;
            *) break ;;
            esac
            [ "$word" != "$rest" ] || break
            rest=${rest#*[[:space:]]}
        done
        is_for_shell "$word $rest" || [ -z "$word" ] || command -v "$word" >/dev/null || {
            echo "$word"
            break
        }
    done
}

# Tells the guard what has become of what it does not see itself.
track() {
    track_attributes
    track_scripts
    return 0
}

forget_results() {
    rm -f "$rundir/track-$id-"*
}

case $1 in
check)
    watcher check 1 || exit "$OCF_ERR_CONFIGURED"
    missing=$(track_missing)
    [ -z "$missing" ] || {
        exit_reason "track_script: there is no program '$missing' on this machine"
        exit "$OCF_ERR_CONFIGURED"
    }
    ;;
start)
    forget_results
    bgp_watcher start
    watcher start $(($(action_timeout 20) / 2 + 1)) && track
    ;;
reload)
    forget_results
    bgp_watcher keep
    watcher keep 1
    track
    ;;
monitor)
    # After a refused change, the watcher keeps the old parameters too.
    [ -s "$rundir/refused-$id" ] || watcher keep 1
    bgp_watcher keep
    track
    ;;
stop)
    watcher stop 1
    forget_results
    ;;
esac
