# shellcheck shell=sh disable=SC2154,SC2034,SC2086
# proxy.sh - the life of a proxy under the cluster (POSIX sh; sourced by the agents haproxy and nginx).
#
# A configuration is checked before it is used, and loaded when it changes; a refused one leaves what runs as it
# is.  The agent brings what differs:
#    title, graceful_signal     its name, and the signal that lets open connections finish
#    prepare                    makes what its configuration needs besides
#    configurations, watched    the files that have to be there; all whose change leads to a reload
#    check_config               sets refusal if the program does not take them
#    run_program                becomes the program
#    answers                    whether it serves
#    ask_why                    runs the program once more, to set refusal; succeeds if it starts
#    renew_worker               has the running program load its configuration; fails if it did not
#    loaded                     what is to be done after each start and load
#    unrecorded_group           of a program whose start was interrupted before it said which process it is
#    usual_config               the configuration that the distribution's own service runs on
#
# Files, all in a directory of this boot:   pid   the process group   loaded   digest of the files that run
#    refused   digest of the files that it refuses, and why

program_name=$(basename "$OCF_RESKEY_binary")

# A process group lives on while one member does: this sees workers whose master was killed, too (but not
# the dead that nobody has waited for yet).
master_pid() {
    group=$(cat "$dir/pid" 2>/dev/null) && is_number "$group" || group=$(unrecorded_group) || return 1
    pgrep -g "$group" -r R,S,D,T,t -x "$program_name" >/dev/null && echo "$group"
}

lives() { # PROCESS, and is not only to be waited for
    case $(ps -o stat= -p "$1") in
    '' | Z*) return 1 ;;
    esac
}

# Of the names and contents of all that is watched: of a directory, the files in it.
digest() {
    # shellcheck disable=SC2016
    watched | sort -u | xargs -r -d '\n' sh -c 'find -L "$@" -type f -exec sha256sum {} + 2>&1' sh |
        sort | sha256sum | cut -d' ' -f1
}

# --- parameters that both have ---

validate_shared() {
    if ! command -v "$OCF_RESKEY_binary" >/dev/null; then
        exit_reason "there is no program $OCF_RESKEY_binary: install $program_name"
        return $OCF_ERR_INSTALLED
    fi
    if [ "$OCF_RESKEY_ip_nonlocal_bind" != auto ] && ! is_boolean "$OCF_RESKEY_ip_nonlocal_bind"; then
        exit_reason "ip_nonlocal_bind is '$OCF_RESKEY_ip_nonlocal_bind'; expected auto, true or false"
        return $OCF_ERR_CONFIGURED
    fi
    if ! is_number "$OCF_RESKEY_graceful_seconds"; then
        exit_reason "graceful_seconds is '$OCF_RESKEY_graceful_seconds'; expected a number of seconds"
        return $OCF_ERR_CONFIGURED
    fi
    return $OCF_SUCCESS
}

# --- addresses that this node does not have ---

# Runs a command while they can be bound to.  Two agents do it one after the other, so that none takes the
# other's setting for the machine's.
with_nonlocal_bind() { # COMMAND...
    {
        flock 9
        changed=
        trap put_back EXIT
        trap 'exit 1' TERM INT
        for setting in /proc/sys/net/ipv4/ip_nonlocal_bind /proc/sys/net/ipv6/ip_nonlocal_bind; do
            [ "$(cat $setting 2>/dev/null)" = 0 ] && echo 1 >$setting && changed="$changed $setting"
        done
        bound_anywhere=true
        "$@"
        status=$?
        bound_anywhere=false
        put_back
        trap - EXIT TERM INT
    } 9>"${dir%/*}/holdfast-bind.lock"
    return $status
}
bound_anywhere=false

may_bind_anywhere() { [ "$OCF_RESKEY_ip_nonlocal_bind" = auto ] && ! $bound_anywhere; }

put_back() {
    for setting in $changed; do echo 0 >"$setting"; done
    changed=
}

as_wanted() { # COMMAND...
    if [ "$OCF_RESKEY_ip_nonlocal_bind" = auto ]; then with_nonlocal_bind "$@"; else "$@"; fi
}

allow_nonlocal_bind() {
    [ "$OCF_RESKEY_ip_nonlocal_bind" != auto ] && is_true "$OCF_RESKEY_ip_nonlocal_bind" || return 0
    for family in ipv4 ipv6; do
        [ ! -e /proc/sys/net/$family/ip_nonlocal_bind ] || echo 1 >/proc/sys/net/$family/ip_nonlocal_bind || {
            reason="cannot set net.$family.ip_nonlocal_bind"
            return $OCF_ERR_PERM
        }
    done
}

# --- who else has a port ---

remedy_for() { # PROCESS that must not serve
    unit=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$1/cgroup" 2>/dev/null | head -n 1)
    case $unit in
    '' | holdfast-* | user@*) echo "end it" ;;
    *) echo "systemctl disable --now ${unit%.service}" ;;
    esac
}

# Who listens on the port that a refusal names, and how that ends.
port_holder() { # REFUSAL: ... [ADDRESS:PORT] ... or ... bind() to ADDRESS:PORT failed ...
    port=$(printf '%s\n' "$1" | sed -n 's/.*:\([0-9][0-9]*\)\].*/\1/p; s/.*bind() to .*:\([0-9][0-9]*\) failed.*/\1/p')
    holder=$(ss -Hltnp "sport = :$port" 2>/dev/null | sed -n 's/.*(("\([^"]*\)",pid=\([0-9]*\).*/\1 \2/p' | head -n 1)
    [ -z "$holder" ] || echo ": the port is taken by process $holder: $(remedy_for "${holder##* }")"
}

# The kernel lets several processes listen on one port, each getting a share of the clients. Says who else does;
# fails if nobody.
shared_port() {
    other=$(ss -Hltnp 2>/dev/null | awk -v ours=" $(pgrep -g "$(master_pid)" | tr '\n' ' ') " '
        {
            mine = 0; who = "another process"; port = $4; sub(/.*:/, "", port)
            for (rest = $0; match(rest, /"[^"]*",pid=[0-9]+/); rest = substr(rest, RSTART + RLENGTH)) {
                split(substr(rest, RSTART + 1, RLENGTH - 1), part, /",pid=/)
                who = part[1] " " part[2]
                if (index(ours, " " part[2] " ")) mine = 1
            }
            if (mine) here[$4] = port; else there[$4] = who
        }
        function clash(a, b) {
            if (found == "" && (a in here) && (b in there)) found = here[a] " " there[b]
        }
        END {
            for (a in here) {
                clash(a, a)
                if (a ~ /^\*:/) { clash(a, "0.0.0.0:" here[a]); clash(a, "[::]:" here[a]) }
                if (a ~ /^(0\.0\.0\.0|\[::\]):/) clash(a, "*:" here[a])
            }
            if (found != "") print found
        }')
    [ -n "$other" ] || return 1
    echo "port ${other%% *} is also served by process ${other#* }, which gets a part of the clients:" \
        "$(remedy_for "${other##* }")"
}

# --- start ---

# The configuration belongs to this node: what is wrong with it keeps the resource from this node only.
take_config() { # sets reason, and passing if it may be over in a moment
    if ! prepare; then
        reason="cannot write to $dir"
        return $OCF_ERR_PERM
    fi
    missing=$(configurations | while IFS= read -r name; do [ -r "$name" ] || echo "$name"; done | head -n 1)
    if [ -n "$missing" ]; then
        reason="the configuration $missing does not exist or cannot be read"
        return $OCF_ERR_INSTALLED
    fi
    if ! check_config; then
        reason=$refusal
        # a name that is not known now says nothing about this node
        case $refusal in
        *"could not resolve"* | *"host not found"*)
            passing=true
            return $OCF_ERR_GENERIC ;;
        esac
        return $OCF_ERR_INSTALLED
    fi
    return $OCF_SUCCESS
}

validate_config() {
    as_wanted take_config && return
    status=$?
    exit_reason "$reason"
    return $status
}

# The timeout of the action bounds this, and the death of the program ends it.
launch() {
    run_program </dev/null >&2 9>&- &
    launched=$! ended='' patience=50
    until answers; do
        lives $launched || [ -n "$(master_pid)" ] || is_on_its_way || return $OCF_ERR_GENERIC
        sleep 0.1
    done
}

# A daemon has left the process that was started, without a complaint, before it says which one it is.
is_on_its_way() {
    [ -n "$ended" ] || { wait "$launched"; ended=$?; }
    patience=$((patience - 1))
    [ "$ended" = 0 ] && [ $patience -gt 0 ]
}

# What it said is on its way to the log: once more, to have it here.
explain_launch() {
    if ask_why; then
        stop 0
        passing=true
        reason="$program_name ended right after its start"
        return
    fi
    reason="$program_name did not start: $refusal"
    case $refusal in
    *"Address already in use"*)
        passing=true
        reason="$reason$(port_holder "$refusal")" ;;
    esac
}

start_once() {
    reason='' passing=false
    take_config && allow_nonlocal_bind && {
        before=$(digest)
        rm -f "$dir/refused" "$dir/pid"
        launch
    } && echo "$before" >"$dir/loaded" && return
    status=$?
    # It is not asked first why it ended: the address that it lacked may have come by then.
    case $reason in
    '' | *"Cannot assign requested address"*)
        if may_bind_anywhere; then
            log_info "$title did not start: once more, allowed to listen on addresses that are still to come"
            with_nonlocal_bind start_once
            return
        fi ;;
    esac
    [ -n "$reason" ] || explain_launch
    case $reason in
    *"Cannot assign requested address"*)
        reason="$reason: this node does not have the address; with ip_nonlocal_bind=auto $title runs all the same, and serves as soon as the address comes" ;;
    esac
    return $status
}

# The distribution's service may have started the same at boot, or when the program was installed.
make_room() {
    [ "$OCF_RESKEY_config" = "$usual_config" ] && systemctl --quiet is-active "$program_name.service" 2>/dev/null || return 0
    log_info "$program_name.service runs on $usual_config, and is stopped: the cluster starts $title"
    systemctl stop "$program_name.service"
}

start() {
    if answers; then
        log_info "$title runs already"
        return $OCF_SUCCESS
    fi
    make_room
    # leftovers that do not answer are in the way of a start
    [ -z "$(master_pid)" ] || stop || return
    # what is over in a moment is waited for, in a quarter of the time that there is; later the cluster tries again
    last=$(($(date +%s) + $(action_timeout 20) / 4))
    until start_once; do
        status=$?
        if ! $passing || [ "$(date +%s)" -ge $last ]; then
            exit_reason "$reason"
            return $status
        fi
        sleep 0.5
    done
    if taken=$(shared_port); then
        stop
        exit_reason "$taken"
        return $OCF_ERR_GENERIC
    fi
    loaded
    return $OCF_SUCCESS
}

# --- stop ---

all_gone_within() { # SECONDS
    left=$(($1 * 10))
    while [ -n "$(master_pid)" ]; do
        [ $left -gt 0 ] || return 1
        left=$((left - 1))
        sleep 0.1
    done
}

stop() { # [SECONDS for open connections]
    group=$(master_pid) || {
        rm -rf "$dir"
        return $OCF_SUCCESS
    }
    timeout=$(action_timeout 30)
    graceful=${1:-$OCF_RESKEY_graceful_seconds}
    # five seconds are kept for the hard ways
    [ "$graceful" -le $((timeout - 5)) ] || graceful=$((timeout > 5 ? timeout - 5 : 0))
    # the graceful signal: listen no more, finish what is open.  SIGTERM: end at once, in order.
    if [ "$graceful" -gt 0 ] && kill -s "$graceful_signal" "$group" 2>/dev/null && all_gone_within "$graceful"; then
        :
    elif kill -s TERM -- "-$group" 2>/dev/null && all_gone_within 2; then
        log_info "connections were still open after $graceful s and have been closed"
    else
        kill -s KILL -- "-$group" 2>/dev/null
        until all_gone_within 1; do kill -s KILL -- "-$group" 2>/dev/null; done
        log_info "$title had to be killed"
    fi
    rm -rf "$dir"
    return $OCF_SUCCESS
}

# --- changes ---

# Loads the configuration if it is another than the one that runs.
follow_files() {
    now=$(digest)
    [ "$now" != "$(cat "$dir/loaded" 2>/dev/null)" ] || {
        rm -f "$dir/refused"
        return $OCF_SUCCESS
    }
    if [ "$now" = "$(head -1 "$dir/refused" 2>/dev/null)" ]; then
        exit_reason "$(tail -1 "$dir/refused")"
        return $OCF_DEGRADED
    fi
    load_files "$now"
}

load_files() { # DIGEST
    if as_wanted load_once; then
        loaded
        echo "$1" >"$dir/loaded"
        rm -f "$dir/refused"
        log_info "the changed configuration is loaded"
        return $OCF_SUCCESS
    fi
    printf '%s\n%s\n' "$1" "$refusal" >"$dir/refused"
    exit_reason "$refusal"
    return $OCF_DEGRADED
}

load_once() {
    prepare
    if ! check_config; then
        refusal="the changed configuration is not loaded: $refusal"
        return 1
    fi
    renew_worker && return
    refusal="the changed configuration passed the check, but $title could not load it (see its log)"
    return 1
}

# Fails until there is one that was not there before.
new_process_within() { # SECONDS COMMAND THAT-NAMES-THEM THOSE-BEFORE
    left=$(($1 * 20))
    while [ $left -gt 0 ]; do
        for process in $($2); do
            case " $3 " in *" $process "*) ;; *) return 0 ;; esac
        done
        left=$((left - 1))
        sleep 0.05
    done
    return 1
}

# An order to load must tell its failure.
reload() {
    if [ -z "$(master_pid)" ]; then
        exit_reason "$title does not run"
        return $OCF_NOT_RUNNING
    fi
    load_files "$(digest)"
    status=$?
    [ $status != $OCF_DEGRADED ] || status=$OCF_ERR_GENERIC
    return $status
}

# --- what is asked for ---

perform() { # ACTION, after meta-data and usage
    is_number "$OCF_RESKEY_graceful_seconds" || [ "$1" != stop ] || OCF_RESKEY_graceful_seconds=10
    validate
    status=$?
    if [ $status != $OCF_SUCCESS ]; then
        # nothing can run where the program is not: a probe and a stop are right to say so
        [ $status = $OCF_ERR_INSTALLED ] && is_probe && return $OCF_NOT_RUNNING
        [ "$1" != stop ] || { stop; return; }
        return $status
    fi
    case $1 in
    start) start ;;
    stop) stop ;;
    monitor | status) monitor ;;
    reload) reload ;;
    reload-agent) reload_agent ;;
    validate-all) validate_config ;;
    esac
}
