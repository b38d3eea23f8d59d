# shellcheck shell=sh disable=SC2154
# haproxy-files.sh - finds the files that HAProxy's configuration uses (POSIX sh; sourced by the agent haproxy).
#
# The configuration files are read with the environment that HAProxy gets.  Missing files are skipped, so it is harmless
# if a word is mistaken for a file name.

# Reads NAME=value lines like systemd's EnvironmentFile=: enclosing quotes are removed and nothing is expanded.
read_environment() { # FILE
    [ -r "$1" ] || return 0
    while IFS= read -r line || [ -n "$line" ]; do
        name=${line%%=*} value=${line#*=}
        case $name in
        "$line" | '' | [0-9]* | *[!A-Za-z0-9_]* | OCF_* | PATH | IFS) continue ;;
        esac
        value=${value%"${value##*[![:space:]]}"}
        case $value in
        \"*\" | \'*\')
            value=${value#?}
            value=${value%?} ;;
        esac
        export "$name=$value"
    done <"$1"
}

# Lists the configuration files and directories in HAProxy's order: first from `options`, then from `config`.
configurations() {
    # Word splitting is intended.
    # shellcheck disable=SC2086
    set -- $OCF_RESKEY_options
    while [ $# -gt 0 ]; do
        case $1 in
        -f) [ $# = 1 ] || printf '%s\n' "$2" ;;
        --)
            shift
            [ $# = 0 ] || printf '%s\n' "$@"
            break ;;
        esac
        shift
    done
    if [ -e "$OCF_RESKEY_config" ]; then
        printf '%s\n' "$OCF_RESKEY_config"
    else
        # several names, or one that is missing
        # shellcheck disable=SC2086
        printf '%s\n' $OCF_RESKEY_config
    fi
    [ -z "${config_directory:-}" ] || printf '%s\n' "$config_directory"
}

configuration_text() {
    configurations | while IFS= read -r name; do
        if [ -d "$name" ]; then cat "$name"/*.cfg; else cat "$name"; fi
        echo
    done 2>/dev/null
}

# Certificates, lists, maps, scripts, error pages: the files and directories that the configuration names.
referenced() {
    configuration_text | awk '
        function expanded(word,    name, before) {
            gsub(/["'\'']/, "", word)
            while (match(word, /\$\{[A-Za-z0-9_]+\}/)) {
                name = substr(word, RSTART + 2, RLENGTH - 3)
                before = before substr(word, 1, RSTART - 1) ENVIRON[name]
                word = substr(word, RSTART + RLENGTH)
            }
            return before word
        }
        function refer(word, base) {
            word = expanded(word)
            if (word !~ /^\// && base != "") word = base "/" word
            print word
            return word
        }
        function refer_list(list,    line, entry) {
            while ((getline line <list) > 0)
                if (split(line, entry) > 0 && entry[1] !~ /^#/) refer(entry[1], certificates)
            close(list)
        }
        BEGIN {
            split("crt ca-verify-file ca-sign-file ca-file crl-file", n)
            for (i in n) based[n[i]] = 1
            split("-f lua-load lua-load-per-thread ssl-dh-param-file file lf-file config", n)
            for (i in n) plain[n[i]] = 1
        }
        /^[ \t]*#/ { next }
        $1 == "crt-base" { certificates = expanded($2) }
        $1 == "ca-base" { authorities = expanded($2) }
        $1 == "errorfile" { refer($3, "") }
        {
            for (i = 1; i < NF; i++)
                if ($i == "crt-list") {
                    refer_list(refer($(i + 1), certificates))
                } else if ($i in based)
                    refer($(i + 1), $i ~ /^crt/ ? certificates : authorities)
                else if ($i in plain)
                    refer($(i + 1), "")
            rest = $0
            while (match(rest, /map[a-z_]*\([^,)]+/)) {
                word = substr(rest, RSTART, RLENGTH)
                rest = substr(rest, RSTART + RLENGTH) # expanded() overwrites RSTART and RLENGTH
                refer(substr(word, index(word, "(") + 1), "")
            }
        }'
}

# Adds the files that accompany a certificate, such as its key.
with_companions() {
    while IFS= read -r name; do
        printf '%s\n' "$name"
        [ -f "$name" ] || continue
        for companion in "$name".key "$name".ocsp "$name".issuer "$name".sctl "$name".rsa "$name".ecdsa "$name".dsa; do
            [ ! -e "$companion" ] || printf '%s\n' "$companion"
        done
    done
}

# Lists the files whose changes trigger a reload.
watched() {
    configurations
    referenced | with_companions | while IFS= read -r name; do
        case $name in /*) [ ! -e "$name" ] || printf '%s\n' "$name" ;; esac
    done
    # Word splitting and globbing are intended.
    for name in $OCF_RESKEY_watch; do printf '%s\n' "$name"; done
}

# HAProxy reads only the *.cfg files of a configuration directory, so an editor's backup there does not count.
used() {
    configurations | while IFS= read -r name; do
        if [ -d "$name" ]; then printf '%s\n' "${name%/}"/*.cfg | grep -vF '/*.cfg'; else printf '%s\n' "$name"; fi
    done
    referenced | with_companions
    for name in $OCF_RESKEY_watch; do printf '%s\n' "$name"; done
}

# Lists the sockets of `log /PATH` that are missing in HAProxy's chroot: PATH, a tab, and the expected location.
missing_log_sockets() { # [HAPROXY'S ROOT]
    configuration_text | awk '
        { gsub(/["'\'']/, "") }
        $1 == "chroot" { jail = $2 }
        $1 == "log" { sub(/^unix@/, "", $2) }
        $1 == "log" && $2 ~ /^\// { logs[$2] }
        END { if (jail != "") for (path in logs) print path "\t" jail path }' |
        while IFS='	' read -r path place; do
            [ ! -S "$path" ] || [ -S "${1:-}$place" ] || printf '%s\t%s\n' "$path" "$place"
        done
}
