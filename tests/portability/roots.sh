# roots.sh - fresh Debian systems for the tests of a release; sourced after common.sh.
# shellcheck shell=bash disable=SC2154

# The minimal system is installed once, and is only ever copied.
fresh_root() { # SUITE ROOT
    local minimal=$work/$1-minimal
    if [ ! -e "$minimal/etc/apt/apt.conf.d/99host" ]; then
        rm -rf --one-file-system "$minimal"
        "$top/tests/portability/make-root" "$1" "$minimal" || return 1
    fi
    rm -rf --one-file-system "$2" && cp -a "$minimal" "$2"
}
