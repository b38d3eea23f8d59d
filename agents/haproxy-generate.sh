# shellcheck shell=sh disable=SC2154,SC2086
# haproxy-generate.sh - generates HAProxy's configuration from the parameter `servers` (POSIX sh; sourced by the agent
# haproxy).

# Succeeds for an empty value, and for a path that needs no quoting in HAProxy's configuration.
validate_path() { # PARAMETER VALUE
    case $2 in
    [!/]* | *[[:space:]\"\'\\\#\$]*)
        exit_reason "$1 is '$2'; expected a path that begins with / and has no spaces, quotes, backslashes, # or \$"
        return 1 ;;
    esac
}

# HAProxy counts milliseconds in 31 bits.
validate_timeout() { # PARAMETER VALUE
    [ -n "$2" ] || return 0
    ms=$(duration_ms "$2") && [ "$ms" -ge 1 ] && [ "$ms" -le $((24 * 86400000)) ] && return
    exit_reason "$1 is '$2'; expected a duration from 1ms to 24d"
    return 1
}

validate_generated() {
    validate_path certificate "${OCF_RESKEY_certificate:-}" &&
        validate_path check "${OCF_RESKEY_check:-}" &&
        validate_timeout timeout "${OCF_RESKEY_timeout:-}" &&
        validate_timeout timeout_connect "${OCF_RESKEY_timeout_connect:-}" &&
        validate_timeout timeout_client "${OCF_RESKEY_timeout_client:-}" &&
        validate_timeout timeout_server "${OCF_RESKEY_timeout_server:-}"
}

timeout_line() { # NAME DURATION
    ms=$(duration_ms "$2")
    if [ $((ms % 1000)) = 0 ]; then echo "    timeout $1 $((ms / 1000))s"; else echo "    timeout $1 ${ms}ms"; fi
}

serves_https() { [ -n "${OCF_RESKEY_certificate:-}" ] && [ "$OCF_RESKEY_mode" = http ]; }

# Database sessions stay idle for hours, so mode tcp relies on keepalive probes to find dead peers.
generated_defaults() {
    printf 'defaults\n    log global\n    mode %s\n' "$OCF_RESKEY_mode"
    if [ "$OCF_RESKEY_mode" = tcp ]; then
        idle=${OCF_RESKEY_timeout:-86400}
        printf '    option %s\n' dontlognull redispatch tcpka
    else
        idle=${OCF_RESKEY_timeout:-50}
        printf '    option %s\n' dontlognull redispatch httplog forwardfor
    fi
    timeout_line connect "${OCF_RESKEY_timeout_connect:-5}"
    timeout_line client "${OCF_RESKEY_timeout_client:-$idle}"
    timeout_line server "${OCF_RESKEY_timeout_server:-$idle}"
}

generated_backend() {
    echo "backend servers"
    echo "    default-server inter 1s fastinter 500ms"
    [ -z "${OCF_RESKEY_check:-}" ] || printf '    option httpchk GET %s\n    timeout check 2s\n' "$OCF_RESKEY_check"
    # The default port is the same as in `holdfast configure haproxy`.
    first_listener=${OCF_RESKEY_bind%%[ ,]*}
    if serves_https; then port=80; else port=${first_listener##*:}; fi
    for server in $OCF_RESKEY_servers; do
        case ${server##*]} in
        *:* | */*) ;;
        *) server=$server:$port ;;
        esac
        printf '    server %s %s check\n' "$(printf %s "$server" | tr -d '[]')" "$server"
    done
}

# Debian's file has the same user and chroot.
generated_configuration() (
    set -f
    echo "global"
    [ ! -d /var/lib/haproxy ] || echo "    chroot /var/lib/haproxy"
    ! id haproxy >/dev/null 2>&1 || printf '    user haproxy\n    group haproxy\n'
    echo "    log /dev/log local0"
    generated_defaults
    echo "frontend clients"
    for listener in $OCF_RESKEY_bind; do
        printf '    bind %s%s\n' "$listener" "${OCF_RESKEY_certificate:+ ssl crt $OCF_RESKEY_certificate}"
    done
    ! serves_https || echo "    http-request set-header X-Forwarded-Proto https"
    echo "    default_backend servers"
    generated_backend
)

# --- holdfast haproxy eject; both functions print the reason if they fail ---

has_frontend() { grep -qE '^[[:space:]]*(frontend|listen)[[:space:]]'; }

# The only file that may be replaced is the distribution's sample, which serves nothing.
eject_check() { # FILE
    sample=/etc/haproxy/haproxy.cfg
    if [ -z "$OCF_RESKEY_servers" ]; then
        echo "the resource has no generated configuration"
    elif [ ! -d "${1%/*}/" ] || [ ! -w "${1%/*}/" ]; then
        echo "${1%/*}/ is not a writable directory"
    elif [ "$1" = $sample ] && [ "$usual_config" != $sample ]; then
        echo "HAProxy's default file is $usual_config"
    elif [ "$1" = "$usual_config" ] && [ -d "${CFGDIR:-}" ]; then
        echo "HAProxy would need a restart to read $CFGDIR along with that file"
    elif [ -e "$1" ] && ! generated_configuration | cmp -s - "$1" && { [ "$1" != $sample ] || has_frontend <"$1"; }; then
        echo "the file already exists"
    else
        return 0
    fi
    return 1
}

eject_write() { # FILE
    eject_check "$1" || return
    ! generated_configuration | cmp -s - "$1" || return 0
    {
        { [ ! -e "$1" ] || cp -p --backup=numbered "$1" "$1.orig"; } &&
            draft=$(mktemp "$1.XXXXXX") && generated_configuration >"$draft" && chmod 644 "$draft" &&
            sync "$draft" && mv "$draft" "$1" && sync "${1%/*}/" && return
    } 2>&1
    rm -f "${draft:-}"
    return 1
}
