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

# Prints where relative paths start, without a trailing slash.  HAProxy's option -C changes it.
working_directory() {
    start=$PWD previous=
    for option in $OCF_RESKEY_options; do
        [ "$previous" != -C ] || case $option in /*) start=$option ;; *) start=${PWD%/}/$option ;; esac
        previous=$option
    done
    printf '%s\n' "${start%/}"
}

from_working_directory() {
    while IFS= read -r name; do
        case $name in
        /* | '') printf '%s\n' "$name" ;;
        *) printf '%s/%s\n' "$(working_directory)" "$name" ;;
        esac
    done
}

# Lists the configuration files and directories in HAProxy's order: first from `options`, then from `config`.
configurations() { configuration_names | from_working_directory; }

configuration_names() {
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

# A comment before each file gives its name, which `default-path` needs.
configuration_text() {
    configurations | while IFS= read -r name; do
        if [ -d "$name" ]; then set -- "${name%/}"/*.cfg; else set -- "$name"; fi
        for part; do
            printf '\n#holdfast-file %s\n' "$part"
            cat "$part"
        done
    done 2>/dev/null
}

# Prints the numbers of the lines that begin an active part of the text, with 0 for its beginning.  HAProxy decides that, on a
# file with only the conditions and the variables.  The last number is followed by "end".
active_parts() {
    local_peer=
    previous=
    for option in $OCF_RESKEY_options; do
        [ "$previous" != -L ] || local_peer=$option
        previous=$option
    done
    awk 'BEGIN { print "global\n.notice holdfast-part-0" }
        $1 ~ /^(setenv|presetenv|resetenv|unsetenv|localpeer)\r?$/
        $1 ~ /^\.(if|elif|else|endif)\r?$/ { print; print ".notice holdfast-part-" NR }
        END { print ".notice holdfast-part-end" }' |
        timeout 5 "$OCF_RESKEY_binary" -c ${local_peer:+-L "$local_peer"} -f /dev/stdin 2>&1 |
        sed -n 's/.*holdfast-part-\([0-9end]*\).*/\1/p' | xargs
}

# The text without the inactive branches of `.if'.  They remain if HAProxy gives no answer.
active_text() {
    text=$(configuration_text)
    parts=
    case $text in *.endif*) parts=$(printf '%s\n' "$text" | active_parts) ;; esac
    printf '%s\n' "$text" | awk -v parts=" $parts" '
        parts ~ / end$/ && $1 ~ /^\.(if|elif|else|endif)\r?$/ { skips = !index(parts, " " NR " "); next }
        !skips'
}

# shellcheck disable=SC2016 # it is a program for awk
awk_expansion='
    # Expands $NAME, ${NAME} and ${NAME-DEFAULT}.
    function expanded(word,    name, before, fallback) {
        if (word !~ /"/ && word !~ /\$\{/) {
            gsub(/'\''/, "", word)
            return word
        }
        gsub(/["'\'']/, "", word)
        while (match(word, /\$([A-Za-z0-9_]+|\{[A-Za-z0-9_]+(-[^}]*)?\})/)) {
            name = substr(word, RSTART + 1, RLENGTH - 1)
            gsub(/^\{|\}$/, "", name)
            fallback = index(name, "-") ? substr(name, index(name, "-") + 1) : ""
            sub(/-.*/, "", name)
            before = before substr(word, 1, RSTART - 1) (name in ENVIRON ? ENVIRON[name] : fallback)
            word = substr(word, RSTART + RLENGTH)
        }
        return before word
    }
    function note_variable(    value) {
        if ($1 != "setenv" && ($1 != "presetenv" || $2 in ENVIRON)) return
        value = expanded($3)
        ENVIRON[$2] = value
    }'

# The text as HAProxy understands it: the names of proxies and the addresses have no variables, and `bind' has no host names.
# After one lookup has failed, the other host names are left as they are.  A `bind' has `v6only' if that is the kernel's default.
resolved_text() {
    active_text | awk -v v6only="$(cat /proc/sys/net/ipv6/bindv6only 2>/dev/null)" "$awk_expansion"'
        function resolved(listener,    host, port, command, line, found, list) {
            if (gave_up || listener !~ /^[A-Za-z0-9_][A-Za-z0-9_.-]*:[0-9-]+$/ || listener ~ /^[0-9.]+:/) return listener
            host = port = listener
            sub(/:.*/, "", host)
            sub(/.*:/, "", port)
            command = "timeout 1 getent ahosts " host
            while ((command | getline line) > 0)
                if (split(line, found) > 1 && found[2] == "STREAM") list = list "," found[1] ":" port
            close(command)
            gave_up = list == ""
            return gave_up ? listener : substr(list, 2)
        }
        { sub(/\r$/, ""); note_variable() }
        $1 ~ /^(frontend|backend|listen|default_backend|use_backend)$/ && NF > 1 { $2 = expanded($2) }
        $1 == "server" && NF > 2 { $3 = expanded($3) }
        $1 == "bind" && NF > 1 {
            count = split(expanded($2), each, ",")
            $2 = ""
            for (i = 1; i <= count; i++) $2 = $2 (i > 1 ? "," : "") resolved(each[i])
            if (v6only == 1 && $0 !~ /^[^#]*v4v6/) $2 = $2 " v6only"
        }
        { print }'
}

# Lists the IPv4 listeners as ADDRESS:PORT, or nothing if the configuration has a word that can make one irrelevant.
plain_listeners() {
    configuration_text | awk '
        { sub(/#.*/, "") }
        $1 == ".if" || $1 == "disabled" || ($1 == "bind" && / (namespace|interface) /) { unsure = 1 }
        $1 == "bind" {
            for (i = split($2, each, ","); i > 0; i--) {
                sub(/^\*?:/, "0.0.0.0:", each[i])
                if (each[i] ~ /^[0-9.]+:[0-9]+$/) found[each[i]]
            }
        }
        END { if (!unsure) for (listener in found) print listener }'
}

# Certificates, lists, maps, scripts, error pages: the files and directories that the configuration names.
referenced() {
    references | with_bundles | while IFS= read -r name; do
        case $name in
        \?*) [ ! -f "${name#?}" ] || printf '%s\n' "${name#?}" ;;
        *) printf '%s\n' "$name" ;;
        esac
    done
}

# Prints absolute paths.  A leading question mark means that the word may not be a file name.
references() {
    configuration_text | awk -v start="$(working_directory)" "$awk_expansion"'
        function absolute(word,    directory) {
            if (word ~ /^\//) return word
            directory = policy == "config" ? here : policy == "parent" ? here "/.." : policy == "origin" ? origin : start
            sub(/\/$/, "", directory)
            return directory "/" word
        }
        function refer(word, base, certain) {
            word = expanded(word)
            if (word == "" || word ~ /^@/) return ""
            if (word !~ /^\// && base != "") word = base "/" word
            print (certain || word ~ /^\// ? "" : "?") absolute(word)
            return absolute(word)
        }
        # With ssl-load-extra-del-ext, the key of site.crt is site.key.
        function refer_certificate(word, base, certain,    name) {
            name = refer(word, base, certain)
            if (replaces_extension && sub(/\.crt$/, "", name)) printf "?%s.key\n?%s.ocsp\n?%s.issuer\n", name, name, name
        }
        function refer_list(list,    line, entry, count, j) {
            while (list != "" && (getline line <list) > 0) {
                gsub(/\[|\]|\r/, " ", line)
                count = split(line, entry)
                if (count == 0 || entry[1] ~ /^#/) continue
                refer_certificate(entry[1], certificates, 1)
                for (j = 2; j < count; j++)
                    if (entry[j] in based) refer(entry[j + 1], authorities, 1)
            }
            close(list)
        }
        BEGIN {
            split("ca-verify-file ca-sign-file ca-file crl-file", n)
            for (i in n) based[n[i]] = 1
            split("-f lua-load lua-load-per-thread ssl-dh-param-file file lf-file errorfile config", n)
            for (i in n) plain[n[i]] = 1
        }
        $1 == "#holdfast-file" {
            here = substr($0, length($1) + 2)
            sub(/\/[^\/]*$/, "", here)
        }
        { sub(/\r$/, ""); sub(/(^|[ \t])#.*/, "") }
        $1 == "default-path" {
            policy = ""
            origin = absolute(expanded($3))
            policy = $2
            next
        }
        { note_variable() }
        $1 == "ssl-load-extra-del-ext" { replaces_extension = 1 }
        $1 == "crt-base" { certificates = expanded($2) }
        $1 == "ca-base" { authorities = expanded($2) }
        $1 == "errorfile" { refer($3, "", 1) }
        {
            for (i = 1; i < NF; i++)
                if ($i == "crt-list") {
                    refer_list(refer($(i + 1), "", 1))
                } else if ($i == "crt")
                    refer_certificate($(i + 1), certificates, $1 == "bind")
                else if ($i in based)
                    refer($(i + 1), authorities, $1 == "bind")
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

# If a certificate does not exist, HAProxy loads a bundle with one file for each type of key in its place.
with_bundles() {
    while IFS= read -r name; do
        set --
        [ -e "$name" ] || for member in "$name".rsa "$name".ecdsa "$name".dsa; do
            [ ! -f "$member" ] || set -- "$@" "$member"
        done
        [ $# != 0 ] || set -- "$name"
        printf '%s\n' "$@"
    done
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
