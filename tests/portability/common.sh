# common.sh - what the portability tests share; sourced.
# shellcheck shell=bash disable=SC2034
#
# Everything that a test downloads or builds goes into $work. That is a temporary directory, unless
# HOLDFAST_PORTABILITY_DIR names one. Debian roots and downloads in a named directory are kept and used again.
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

if [ -n "${HOLDFAST_PORTABILITY_DIR:-}" ]; then
    mkdir -p "$HOLDFAST_PORTABILITY_DIR" || exit 1
    work=$(readlink -f "$HOLDFAST_PORTABILITY_DIR")
else
    work=$(mktemp -d)
    trap 'rm -rf --one-file-system "$work"' EXIT
fi
jobs=$(nproc)

# Like `check`, but shows the errors and the end of a long output. Returns whether COMMAND succeeded.
stage() { # CLAIM COMMAND...
    local claim=$1 out
    shift
    if out=$("$@" 2>&1 </dev/null); then
        pass "$claim"
    else
        fail "$claim" "$(grep -E 'error:|undefined reference|^(FAIL|ERROR):' <<<"$out" | head -12; tail -8 <<<"$out")"
        return 1
    fi
}

# Copies the sources without any generated file, so that other versions of the autotools can work on them.
copy_source() { # DIR
    rm -rf "$1" && mkdir -p "$1" || return 1
    if [ -e "$top/.git" ]; then git -C "$top" ls-files; else cat "$top/files"; fi |
        tar -C "$top" -cf - --ignore-failed-read -T - | tar -C "$1" -xf -
}

prepare_source() { # DIR
    copy_source "$1" && "$1/autogen.sh"
}

configure_in() { # BUILD SOURCE ARGUMENT...
    rm -rf "$1" && mkdir -p "$1" && (cd "$1" && "$2/configure" --enable-werror --disable-dependency-tracking "${@:3}")
}

# Downloads Debian packages, without their dependencies, and unpacks them in DIR. This machine's apt is not changed.
unpack_packages() { # DIR SUITE ARCHITECTURE PACKAGE...
    local dir=$1 suite=$2 architecture=$3 apt=$1/apt mirror deb link
    shift 3
    [ ! -e "$dir/complete" ] || return 0
    # shellcheck disable=SC2016
    mirror=${HOLDFAST_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | head -1)}
    mkdir -p "$apt"/{lists/partial,cache,debs}
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$apt/sources.list"
    local options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=/nonexistent
        -o "Dir::State::Lists=$apt/lists" -o Dir::State::Status=/dev/null -o "Dir::Cache=$apt/cache"
        -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" -o Acquire::Languages=none
        -o "APT::Sandbox::User=$(id -un)")
    (cd "$apt/debs" && apt-get "${options[@]}" update && apt-get "${options[@]}" download "$@") || return 1
    for deb in "$apt"/debs/*.deb; do dpkg -x "$deb" "$dir" || return 1; done
    find "$dir" -type l -lname '/*' | while read -r link; do ln -sfn "$dir$(readlink "$link")" "$link"; done
    rm -rf "$apt"
    touch "$dir/complete"
}

need_micromamba() {
    command -v micromamba >/dev/null && return
    fail "micromamba is installed" "This test takes files from conda-forge. Debian has no package of micromamba:
install it from the mamba project and put it on PATH."
    finish
}

conda_packages() { # DIR PACKAGE...
    [ ! -e "$1/complete" ] || return 0
    rm -rf "$1"
    micromamba create -y -q --root-prefix "$work/mamba" -p "$1" -c conda-forge "${@:2}" && touch "$1/complete"
}
