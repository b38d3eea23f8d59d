# shellcheck shell=bash disable=SC2154
# released.sh - machines with the programs of a released version, and their upgrade; sourced after stories.sh.
#
# The released versions are built from git's history. HOLDFAST_RELEASED names a directory that keeps the builds between runs.
declare -A released_commits=([0.1.0]=b45d7c9 [0.2.0]=c2fa8c4 [0.3.0]=5b51289)

choose_released() { # VERSION: sets $released and $released_build; fails if the tree has no history with that version
    released=$1 released_build=${HOLDFAST_RELEASED:-$scratch/builds}/$1
    [ -n "${released_commits[$1]:-}" ] || { echo "unknown version '$1', expected one of ${!released_commits[*]}" >&2; exit 2; }
    git -C "$top" cat-file -e "${released_commits[$1]}^{commit}" 2>/dev/null
}
# The flags are for systems newer than Debian 12: libxml2 no longer includes <stdint.h>, its callbacks have other types, and
# pam.pc names a library that may not be installed.
compile_released() {
    local compiler=gcc
    ! command -v ccache >/dev/null || compiler="ccache gcc"
    git -C "$top" archive "${released_commits[$released]}" | tar -x && ./autogen.sh &&
        ./configure --prefix=/usr --sysconfdir=/etc --localstatedir=/var --disable-dependency-tracking CC="$compiler" \
            CFLAGS='-O0 -w -Wno-error=incompatible-pointer-types' CPPFLAGS='-include stdint.h' \
            WEB_CFLAGS=' ' WEB_LIBS='-lmicrohttpd -lldns -lpam' &&
        make -j2 && touch built
}
in_released() { # COMMAND...: runs it in the built tree of the released version, which other tests may share
    mkdir -p "$released_build"
    (
        cd "$released_build" && flock 9 && { [ -e built ] || compile_released; } && "$@"
    ) 9>"$released_build.lock" >"$scratch/released.log" 2>&1 || { tail "$scratch/released.log"; return 1; }
}
build_released() { in_released make install DESTDIR="$scratch/released"; }
install_today() { # into $scratch/today
    make -s -C "$HOLDFAST_BUILD" install DESTDIR="$scratch/today" >"$scratch/install.log" 2>&1 || { tail -5 "$scratch/install.log"; return 1; }
}
put_tree() { tar -C "$2" -cf - . | on "$1" tar -C / --keep-directory-symlink -xf -; } # NODE TREE
replaced() { # NODE: replaces its programs as a package upgrade would, and stops its services
    local daemon
    put_tree "$1" "$scratch/today" || return 1
    for daemon in holdfastd holdfast-runner holdfast-guard holdfast-arbiterd; do
        on "$1" pkill -TERM -x "$(printf %.15s $daemon)"
        await 20 has_ended "$1" $daemon || return 1
    done
}
has_ended() { ! on "$1" pgrep -x "$(printf %.15s "$2")"; }

today() { sed -n 's/^VERSION = //p' "$HOLDFAST_BUILD/Makefile"; } # the version of this tree
shows_versions() { # ASKED NODE=VERSION...: `status' lists exactly these, as text and as JSON
    local expected text json
    expected=$(printf '%s\n' "${@:2}" | sort)
    text=$(hf "$1" status | sed -n '/^Node Versions:/,/^$/p' | tr -d ':[]' | awk '$1 == "*" { for (i = 3; i <= NF; i++) print $i "=" $2 }' | sort)
    json=$(hf "$1" --json status | jq -r '."node-versions"[] | "\(.node)=\(.version)"' | sort)
    [[ $text = "$expected" && $json = "$expected" ]] || { echo "text: $text"; echo "JSON: $json"; return 1; }
}
