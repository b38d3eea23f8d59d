# shellcheck shell=sh disable=SC2154,SC2034,SC2086
# proxy.sh - starts, stops and reloads a proxy (POSIX sh; sourced by the agents haproxy and nginx).
#
# A configuration is checked before use, and reloaded when it changes.  If it is refused, the running proxy is left
# alone.  Each agent defines:
#    title, graceful_signal     the program's name, and the signal that lets open connections finish
#    prepare                    creates anything else that the configuration needs
#    configurations, watched    list the required files, and the files whose changes trigger a reload
#    used                       lists all files and directories that the proxy reads, including missing ones
#    check_config               sets refusal if the program rejects the configuration; runs it through $limited
#    new_port_is_free           sets refusal if a reload would interrupt clients, because it cannot bind a port
#    would_stop_listening       succeeds if the present files have no listener at all
#    run_program                replaces the shell with the program
#    answers                    succeeds if the program is serving
#    ask_why                    runs the program again to set refusal; succeeds if it starts
#    renew_worker               makes the running program reload; fails if it did not
#    is_loading                 succeeds if it is still busy with that reload
#    has_loaded                 succeeds if such a reload, which is over, has worked
#    loaded                     runs after each start and reload
#    unrecorded_group           prints the process group if the file pid is missing, as after an interrupted start
#    usual_config               the configuration file of the distribution's own service
#
# Files in the runtime directory:
#    pid                        the process group
#    loaded                     the digest of the files in use
#    worked                     the digest of the files that were in use when a reload was last requested
#    refused                    the digest of the refused files, and the reason
#    loading                    the digest of the files that the program was still loading when the agent gave up
#    retry                      when to try those files again, if the cause may pass
#    requested                  exists from `holdfast resource reload` until the reload begins
#    hung                       exists if the last monitor has found that the program does nothing

program_name=$(basename "$OCF_RESKEY_binary")
limited=

# Looks for any member of the process group, so that workers are found even if their master was killed.  Zombies do not
# count.
master_pid() {
    group=$(cat "$dir/pid" 2>/dev/null) && is_number "$group" || group=$(unrecorded_group) || return 1
    pgrep -g "$group" -r R,S,D,T,t -x "$program_name" >/dev/null
    case $? in
    0) echo "$group" ;;
    1) return 1 ;;
    *) kill -s 0 -- "-$group" 2>/dev/null && echo "$group" ;; # pgrep itself failed
    esac
}

# holdfastd finds the processes by this file too.
restore_record() {
    [ -e "$dir/pid" ] || { group=$(master_pid) && { [ -d "$dir" ] || prepare; } && echo "$group" >"$dir/pid"; }
}

lives() { # PID: succeeds if the process exists and is not a zombie
    case $(ps -o stat= -p "$1") in
    '' | Z*) return 1 ;;
    esac
}

# Hashes the names and contents of all watched files, including those in watched directories.
digest() {
    # shellcheck disable=SC2016
    watched | sort -u | xargs -r -d '\n' sh -c 'find -L "$@" -type f -exec sha256sum {} + 2>&1' sh |
        sort | sha256sum | cut -d' ' -f1
}

# --- parameters of both agents ---

validate_shared() {
    if ! command -v "$OCF_RESKEY_binary" >/dev/null; then
        exit_reason "there is no program $OCF_RESKEY_binary; hint: install $program_name"
        return $OCF_ERR_INSTALLED
    fi
    if [ "$OCF_RESKEY_ip_nonlocal_bind" != auto ] && ! is_boolean "$OCF_RESKEY_ip_nonlocal_bind"; then
        exit_reason "ip_nonlocal_bind is '$OCF_RESKEY_ip_nonlocal_bind'; expected auto, true or false"
        return $OCF_ERR_CONFIGURED
    fi
    if ! duration_ms "$OCF_RESKEY_graceful_seconds" >/dev/null; then
        exit_reason "graceful_seconds is '$OCF_RESKEY_graceful_seconds'; expected a number of seconds"
        return $OCF_ERR_CONFIGURED
    fi
    return $OCF_SUCCESS
}

# --- addresses that this node does not have ---

# Runs a command with ip_nonlocal_bind enabled.  The lock keeps one agent from mistaking another agent's temporary
# setting for the machine's own.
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

# --- port conflicts ---

remedy_for() { # PID: prints how to get that process out of the way
    unit=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$1/cgroup" 2>/dev/null | head -n 1)
    case $unit in
    '' | holdfast-runner.service | user@*) echo "stop that process" ;;
    holdfast* | corosync.service) echo "the cluster needs ${unit%.service}, so choose another port" ;;
    *) echo "systemctl disable --now ${unit%.service}" ;;
    esac
}

# Prints which process listens on the port that a refusal names, and how to stop it.
port_holder() { # REFUSAL: ... [ADDRESS:PORT] ... or ... bind() to ADDRESS:PORT failed ...
    port=$(printf '%s\n' "$1" | sed -n 's/.*:\([0-9][0-9]*\)\].*/\1/p; s/.*bind() to .*:\([0-9][0-9]*\) failed.*/\1/p')
    holder=$(ss -Hltnp "sport = :$port" 2>/dev/null | sed -n 's/.*(("\([^"]*\)",pid=\([0-9]*\).*/\1 \2/p' | head -n 1)
    [ -z "$holder" ] || echo ": the port is taken by process $holder: $(remedy_for "${holder##* }")"
}

# The kernel lets several processes listen on one port and divides the clients among them.  Prints the other process
# that shares a port with the proxy, or fails if there is none.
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
    echo "port ${other%% *} is also served by process ${other#* }, which receives some of the connections:" \
        "$(remedy_for "${other##* }")"
}

# --- start ---

# HAProxy and nginx exit with the same status for every error, so only their messages tell the causes apart.  This
# function has all the words that the agents recognize in those messages.
proxy_complains() { # unresolved|port-taken|no-address MESSAGE
    case $1:$2 in
    unresolved:*"could not resolve"* | unresolved:*"host not found"*) ;;
    port-taken:*"Address already in use"*) ;;
    no-address:*"Cannot assign requested address"*) ;;
    *) return 1 ;;
    esac
}

# The configuration is local, so an error in it bans the resource from this node only.
take_config() { # sets reason, and passing=true if the failure may be temporary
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
        # A failed name lookup may be temporary, and is no reason to ban this node.
        if proxy_complains unresolved "$refusal"; then
            passing=true
            return $OCF_ERR_GENERIC
        fi
        return $OCF_ERR_INSTALLED
    fi
    return $OCF_SUCCESS
}

# A test must not touch the files of the running proxy.
use_scratch_directory() {
    scratch=$(mktemp -d) || exit $OCF_ERR_GENERIC
    trap 'rm -rf "$scratch"' EXIT
    case $OCF_RESKEY_config in "$dir"/*) OCF_RESKEY_config=$scratch/${OCF_RESKEY_config##*/} ;; esac
    dir=$scratch
}

validate_config() {
    mkdir -p "${dir%/*}" && as_wanted validate_in_scratch
}

validate_in_scratch() (
    use_scratch_directory
    take_config && exit
    status=$?
    exit_reason "$(printf %s "$reason" | sed "s|$scratch/||g")"
    exit $status
)

# Waits until the program answers or dies.  The action's timeout limits the wait.
launch() {
    run_program </dev/null >&2 9>&- &
    launched=$! ended='' patience=50
    until answers; do
        lives $launched || [ -n "$(master_pid)" ] || is_on_its_way || return $OCF_ERR_GENERIC
        sleep 0.1
    done
}

# A program that daemonizes exits with status 0 before its pid file exists, so wait a while for that file.
is_on_its_way() {
    [ -n "$ended" ] || { wait "$launched"; ended=$?; }
    patience=$((patience - 1))
    [ "$ended" = 0 ] && [ $patience -gt 0 ]
}

# The error output went to the log, so run the program again to capture it.
explain_launch() {
    if ask_why; then
        stop 0
        passing=true
        reason="$program_name exited immediately after starting"
        return
    fi
    reason="$program_name did not start: $refusal"
    if proxy_complains port-taken "$refusal"; then
        passing=true
        reason="$reason$(port_holder "$refusal")"
    fi
}

start_once() {
    reason='' passing=false
    take_config && allow_nonlocal_bind && {
        before=$(digest)
        rm -f "$dir/refused" "$dir/loading" "$dir/pid"
        launch
    } && echo "$before" >"$dir/loaded" && return
    status=$?
    # Retry without calling explain_launch first, because the missing address may have appeared by then.
    if { [ -z "$reason" ] || proxy_complains no-address "$reason"; } && may_bind_anywhere; then
        log_info "$title did not start; retrying with ip_nonlocal_bind enabled"
        with_nonlocal_bind start_once
        return
    fi
    [ -n "$reason" ] || explain_launch
    if proxy_complains no-address "$reason"; then
        reason="$reason: this node does not have the address; with ip_nonlocal_bind=auto $title can start without it"
    fi
    return $status
}

# The distribution's service may be running on the same configuration, started at boot or on installation.
make_room() {
    [ "$OCF_RESKEY_config" = "$usual_config" ] && systemctl --quiet is-active "$program_name.service" 2>/dev/null || return 0
    log_info "stopping $program_name.service, which uses $usual_config, because the cluster manages $title"
    systemctl stop "$program_name.service"
}

start() {
    if answers; then
        log_info "$title is already running"
        return $OCF_SUCCESS
    fi
    make_room
    # Leftover processes that do not answer would block the start.
    [ -z "$(master_pid)" ] || stop || return
    # Retry temporary failures for a quarter of the timeout.  After that, the cluster retries.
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

read_clock() { # sets clock to the milliseconds since the boot
    read -r clock _ </proc/uptime
    clock=$((${clock%.*} * 1000 + (1${clock#*.} - 100) * 10))
}

# Goes by the clock, because each look can take longer than the pause on a busy machine.
all_gone_within() { # MILLISECONDS
    read_clock
    deadline=$((clock + $1))
    while [ -n "$(master_pid)" ]; do
        read_clock
        [ $clock -lt $deadline ] || return 1
        sleep 0.1
    done
}

listening_ports() {
    ss -Hltnp 2>/dev/null | grep -E "pid=($(pgrep -d '|' -g "$group"))," | awk '{ sub(/.*:/, "", $4); printf "%s ", $4 }'
}

# Succeeds if there are clients on these ports, and their addresses have all left this node.
clients_are_stranded() { # PORTS
    addresses=$(ss -Htn 2>/dev/null | awk -v ports=" $1" '
        { port = $4; sub(/.*:/, "", port); sub(/(%[^:]*)?:[0-9]+$/, "", $4); gsub(/^\[(::ffff:)?|\]$/, "", $4) }
        index(ports, " " port " ") && !seen[$4]++ { print $4 }')
    for address in $addresses; do
        [ -z "$(ip route show table local match "$address" type local 2>/dev/null)$(
            ip -6 route show table local match "$address" type local 2>/dev/null)" ] || return 1
    done
    [ -n "$addresses" ]
}

# A connection to a VIP that has moved can never finish, and the node may soon need a new instance.
# Waits for $graceful ms, or reduces that to the time that it has waited.
drain() { # MASTER
    ports=
    [ "$graceful" -le 1000 ] || ports=$(listening_ports)
    kill -s "$graceful_signal" "$1" 2>/dev/null || return 1
    read_clock
    drained_by=$((clock + graceful))
    until all_gone_within $((drained_by - clock < 500 ? drained_by - clock : 500)); do
        [ $clock -lt $drained_by ] || return 1
        if [ -n "$ports" ] && clients_are_stranded "$ports"; then
            graceful=$((graceful - (drained_by - clock)))
            return 1
        fi
    done
}

stop() { # [SECONDS for open connections]
    group=$(master_pid) || {
        rm -rf "$dir"
        return $OCF_SUCCESS
    }
    timeout=$(action_timeout 30)
    graceful=$(duration_ms "${1:-$OCF_RESKEY_graceful_seconds}")
    # Reserve five seconds for SIGTERM and SIGKILL.
    longest=$((timeout > 5 ? (timeout - 5) * 1000 : 0))
    [ "$graceful" -le $longest ] || graceful=$longest
    # The cluster sets this limit if new clients are refused until the proxy has been restarted.
    if is_number "${OCF_RESKEY_CRM_meta_drain:-}" && [ "$graceful" -gt "$OCF_RESKEY_CRM_meta_drain" ]; then graceful=$OCF_RESKEY_CRM_meta_drain; fi
    # A hung proxy finishes no connection, and new clients would wait with it.
    [ ! -e "$dir/hung" ] || graceful=0
    # The cluster sets this limit if it has found the proxy hung or failing.
    patience=2000
    if is_number "${OCF_RESKEY_CRM_meta_kill_after:-}"; then graceful=0 patience=$OCF_RESKEY_CRM_meta_kill_after; fi
    # The graceful signal closes the listeners and lets connections finish.  SIGTERM exits cleanly at once.
    master=$(pgrep -o -g "$group" -x "$program_name") || master=$group # they differ after a binary upgrade of nginx
    if [ "$graceful" -gt 0 ] && drain "$master"; then
        :
    elif kill -s TERM -- "-$group" 2>/dev/null && all_gone_within "$patience"; then
        log_info "connections were still open after $graceful ms and have been closed"
    else
        kill -s KILL -- "-$group" 2>/dev/null
        until all_gone_within 1000; do group=$(master_pid) && kill -s KILL -- "-$group" 2>/dev/null; done
        log_info "$title had to be killed"
    fi
    rm -rf "$dir"
    return $OCF_SUCCESS
}

# --- changes ---

# For `holdfast resource reload`, which then triggers the monitor.  The monitor should reload, because it never overlaps
# with another action.  A background process does it if no monitor runs, as in maintenance mode.  holdfast-facts sets AGENT.
request_reload() {
    [ -n "$(master_pid)" ] || return $OCF_NOT_RUNNING
    touch "$dir/requested" 2>&1 || return $OCF_ERR_PERM
    # shellcheck disable=SC2016
    AGENT=${AGENT:-$0} setsid -w sh -c '. "$AGENT" &' sh await-reload </dev/null >/dev/null 2>&1
}

await_reload() {
    for _ in 1 2 3 4 5; do
        sleep 1
        [ -e "$dir/requested" ] || return 0
    done
    ! answers || ! claim_request || reload
}

# If the reload is interrupted, as by a cleanup, the next monitor finds no digest and repeats it.
claim_request() {
    [ -e "$dir/requested" ] || return
    mv -f "$dir/loaded" "$dir/worked" 2>/dev/null
    rm "$dir/requested" 2>/dev/null
}

is_retry_due() {
    read_clock
    retry_at=$(cat "$dir/retry" 2>/dev/null) && is_number "$retry_at" && [ "$retry_at" -le $clock ]
}

# Loads the configuration if it differs from the one in use, or if a reload was requested.
follow_files() {
    end_slow_load || return
    if claim_request; then
        load_files "$(digest)"
        return
    fi
    now=$(digest)
    if [ -e "$dir/refused" ] && [ "$now" = "$(head -1 "$dir/refused")" ] && ! is_retry_due; then
        exit_reason "$(tail -1 "$dir/refused")"
        return $OCF_DEGRADED
    fi
    [ "$now" != "$(cat "$dir/loaded" 2>/dev/null)" ] || {
        rm -f "$dir/refused"
        return $OCF_SUCCESS
    }
    # During `holdfast file push`, the nodes reload in turn.
    [ ! -e /run/holdfast/files/changing ] || return $OCF_SUCCESS
    # A file that is being written is often empty for a moment.
    if would_stop_listening; then
        exit_reason "the changed configuration is not loaded: $title would listen nowhere; hint: if that is intended, run 'holdfast resource reload'"
        return $OCF_DEGRADED
    fi
    load_files "$now"
}

# For `holdfast file push`: reloads unless the proxy already uses these files.
load_changes() {
    [ -n "$(master_pid)" ] || return $OCF_NOT_RUNNING
    if [ -e "$dir/refused" ] || [ -e "$dir/loading" ] || [ "$(digest)" != "$(cat "$dir/loaded" 2>/dev/null)" ]; then reload; fi
}

# Its workers keep serving, so this is no reason for a restart.
master_is_stopped() {
    case $(ps -o stat= -p "$(master_pid)") in
    T*) exit_reason "$title's master process has been stopped by a signal, so changes are not loaded; hint: send it SIGCONT, or restart the resource" ;;
    *) return 1 ;;
    esac
}

load_failure() { echo "the changed configuration passed the check, but $title could not load it (see its log)"; }

# A reload cannot be called off, so the program may end up with files that have been replaced since.
end_slow_load() {
    [ -e "$dir/loading" ] || return 0
    if is_loading; then
        exit_reason "$title is still loading a changed configuration"
        return $OCF_DEGRADED
    fi
    if has_loaded; then
        [ "$(cat "$dir/loading")" != "$(digest)" ] || loaded
        mv "$dir/loading" "$dir/loaded"
    else
        printf '%s\n%s\n' "$(cat "$dir/loading")" "$(load_failure)" >"$dir/refused"
        rm -f "$dir/loading"
    fi
}

load_files() { # DIGEST
    validate_shared || return $OCF_DEGRADED # A missing program says nothing about the files.
    ! master_is_stopped || return $OCF_DEGRADED
    end_slow_load || return
    passing=false was_tried=false
    rm -f "$dir/retry"
    if as_wanted load_once; then
        loaded
        echo "$1" >"$dir/loaded"
        rm -f "$dir/refused"
        log_info "the changed configuration is loaded"
        return $OCF_SUCCESS
    fi
    if $was_tried && is_loading; then
        echo "$1" >"$dir/loading"
        rm -f "$dir/refused"
        exit_reason "$title did not finish loading the changed configuration in time"
        return $OCF_DEGRADED
    fi
    printf '%s\n%s\n' "$1" "$refusal" >"$dir/refused"
    ! grep -qsxF "$1" "$dir/loaded" "$dir/worked" || passing=true # These files have worked before.
    read_clock
    ! $passing || echo $((clock + 60000)) >"$dir/retry"
    exit_reason "$refusal"
    return $OCF_DEGRADED
}

# The check can wait for DNS.  If that made the monitor time out, the cluster would stop a proxy that works.
check_in_time() {
    seconds=$(($(action_timeout 60) * 2 / 5))
    [ $seconds -gt 0 ] || seconds=1
    read_clock
    began=$clock limited="timeout -s KILL $seconds"
    check_config
    checked=$? limited=
    [ $checked != 0 ] || return 0
    read_clock
    if [ $((clock - began)) -ge $((seconds * 1000 - 20)) ]; then
        refusal="its check did not finish within $seconds s; hint: make sure that DNS answers, or lengthen the monitor's timeout"
        passing=true
    elif proxy_complains unresolved "$refusal"; then
        passing=true
    fi
    return 1
}

load_once() {
    prepare
    if ! check_in_time || ! new_port_is_free; then
        refusal="the changed configuration is not loaded: $refusal"
        return 1
    fi
    # If the files kill the program, the cluster may have restarted it by the time that a new worker answers.
    reloaded=$(master_pid)
    renew_worker && [ "$(master_pid)" = "$reloaded" ] && return
    if [ "$(master_pid)" = "$reloaded" ]; then
        refusal=$(load_failure) was_tried=true
    else
        refusal="the changed configuration passed the check, but $title exited or was restarted during the reload (see its log)"
    fi
    return 1
}

# Waits until COMMAND lists a process that is not among OLD-PIDS.
new_process_within() { # SECONDS COMMAND OLD-PIDS
    read_clock
    given_up_at=$((clock + $1 * 1000))
    while [ $clock -lt $given_up_at ]; do
        for process in $($2); do
            case " $3 " in *" $process "*) ;; *) return 0 ;; esac
        done
        [ -n "$(master_pid)" ] || return 1
        sleep 0.05
        read_clock
    done
    return 1
}

# An explicit reload fails if the configuration is refused, instead of reporting a degraded state.
reload() {
    if [ -z "$(master_pid)" ]; then
        exit_reason "$title is not running"
        return $OCF_NOT_RUNNING
    fi
    load_files "$(digest)"
    status=$?
    [ $status != $OCF_DEGRADED ] || status=$OCF_ERR_GENERIC
    return $status
}

# --- inspection ---

# Prints a `file` line for each file that the proxy uses, even if it is missing, and a `watch` line for each directory.
list_files() {
    used | while IFS= read -r name; do
        case $name in
        "$dir"/* | [!/]* | '') ;;
        *) if [ -d "$name" ]; then
            find -L "${name%/}/" -maxdepth 4 -type d -printf 'watch\t%p\n' -o -type f -printf 'file\t%p\n'
        else
            printf 'file\t%s\n' "$name"
        fi ;;
        esac
    done | sort -u
}

has_program() { # NAME: sets found to its path, or reports that it is missing
    if found=$(command -v "$1") && [ -x "$found" ]; then
        printf 'watch\t%s\n' "$found"
        return
    fi
    printf 'program-missing\t%s\n' "$1"
    printf 'watch\t%s\n' "/usr/sbin/${1##*/}" "/usr/bin/${1##*/}" "/${1#/}"
    return 1
}

# Tests the configuration that the next start would use, in a directory of its own.  Sets reason if it is refused.
test_next_start() {
    use_scratch_directory
    # Under its own name, the test would look like a running proxy to whatever tracks processes.
    if [ "$(head -c 2 "$found")" != '#!' ] && ln -s "$found" "$dir/config-test"; then
        OCF_RESKEY_binary=$dir/config-test
    fi
    take_config && return
    # nginx binds its addresses as the last step of the test, and a start would allow that.
    if proxy_complains no-address "$reason"; then
        if [ "$OCF_RESKEY_ip_nonlocal_bind" = auto ] || is_true "$OCF_RESKEY_ip_nonlocal_bind"; then reason=; fi
    fi
    reason=$(printf %s "${reason#*" refuses $OCF_RESKEY_config: "}" | sed "s|$scratch/||g")
}

# Prints facts for holdfast-facts (doc/internals/cib.md).  It may run during any other action, so it changes nothing.
inspect() { # [next-start]: ignores an earlier failure to reload
    shown=${OCF_RESKEY_config#"$dir"/} reason='' unloaded=
    case $OCF_RESKEY_config in
    "$dir"/*) (use_scratch_directory; prepare >/dev/null; list_files) ;; # a generated file may be missing or outdated
    *) list_files ;;
    esac
    printf 'watch\t%s\n' "$dir/refused" "$dir/pid"
    if [ -s "$dir/refused" ] && [ "$(head -1 "$dir/refused")" = "$(digest)" ]; then unloaded=$(tail -1 "$dir/refused"); fi
    # All other facts wait for the test, which may wait for DNS or for a file server.
    seconds=10
    [ -z "$unloaded" ] || seconds=2
    if [ "${1:-}" = next-start ]; then unloaded=; else limited="timeout -s KILL $seconds"; fi
    read_clock
    began=$clock
    ! has_program "$OCF_RESKEY_binary" || test_next_start
    read_clock
    [ -z "$limited" ] || [ $((clock - began)) -lt $((seconds * 1000 - 20)) ] || reason=
    [ -z "$reason$unloaded" ] || printf 'haproxy\t%s\t%s\n' "$shown" "$(printf %s "${reason:-$unloaded}" | tr '\n\t' '  ')"
    return $OCF_SUCCESS
}

# --- actions ---

perform() { # ACTION, other than meta-data and usage
    duration_ms "$OCF_RESKEY_graceful_seconds" >/dev/null || [ "$1" != stop ] || OCF_RESKEY_graceful_seconds=10
    validate
    status=$?
    if [ $status != $OCF_SUCCESS ]; then
        # A running proxy still serves if its program file or a tool of the monitor is missing.
        if [ $status = $OCF_ERR_INSTALLED ] && [ "$1" = monitor ] && [ -n "$(master_pid)" ]; then
            is_probe && return $OCF_SUCCESS
            return $OCF_DEGRADED
        fi
        # Otherwise a program that is not installed is not running, so a probe or a stop must not fail.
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
