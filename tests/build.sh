# build.sh - from a source tree on a fresh Debian 12 or 13 to a built one; sourced by tests/check and tests/demo.
#
#   install_packages SECTION...   what these sections of tests/packages name, as far as it is missing
#   build DIR [CONFIGURE-ARG..]   autogen, configure as README.md says and make, out of tree, warnings as errors
#   build_tests DIR               the programs of `make check`
#
# They print what they do and end the script with the last lines of the log if it does not work.

# The tests need Debian's programs, such as the python3 that has Debian's modules, whatever else the user has installed.
PATH=/usr/sbin:/usr/bin:$PATH

step() { printf '=== %s  (%d s)\n' "$*" "$SECONDS"; }

give_up() { # MESSAGE [LOG]
    echo "$1" >&2
    [ -z "${2:-}" ] || tail -30 "$2" >&2
    exit 1
}

package_names() { # SECTION...
    local others='# Debian 12 only'
    ! grep -qs '^12\.' /etc/debian_version || others='# not Debian 12'
    grep -vF "$others" "$top/tests/packages" | awk -v wanted="$*" '
        /^# --- / { sub(/:$/, "", $4); taken = index(" " wanted " ", " " $4 " ") }
        { sub(/#.*/, "") } taken && NF'
}

# Debian starts a daemon when its package is installed; here nothing may start, on the machine itself.
install_packages() {
    local names missing server policy=/usr/sbin/policy-rc.d
    names=$(package_names "$@" | xargs)
    # shellcheck disable=SC2086
    missing=$(dpkg-query -W -f '${Package} ${db:Status-Status}\n' $names 2>/dev/null |
        awk -v names="$names" '$2 == "installed" { have[$1] = 1 }
            END { n = split(names, name, " "); for (i = 1; i <= n; i++) if (!(name[i] in have)) print name[i] }' | xargs)
    [ -n "$missing" ] || { step "the packages that this needs are installed"; return; }
    [ "$(id -u)" = 0 ] || give_up "run this as root: these packages are missing: $missing"
    step "installing these Debian packages, and what they depend on"
    fold -s -w 116 <<<"$missing" | sed 's/^/    /'
    if [ ! -e $policy ]; then
        printf '#!/bin/sh\nexit 101\n' >$policy
        chmod 755 $policy
        trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    fi
    export DEBIAN_FRONTEND=noninteractive
    # shellcheck disable=SC2086
    { apt-get -q update && apt-get -qy install --no-install-recommends $missing; } >"$log_dir/packages.log" 2>&1 </dev/null ||
        give_up "the packages could not be installed:" "$log_dir/packages.log"
    # sbd ties itself to corosync, and could reset this machine after its next boot.
    [[ " $missing " != *" sbd "* ]] || systemctl disable sbd sbd_remote >>"$log_dir/packages.log" 2>&1
    # These servers listen on the network, and only the lab's machines may run them.
    for server in prometheus patroni etcd-server:etcd openssh-server:ssh bird2:bird frr; do # PACKAGE[:UNIT]
        [[ " $missing " != *" ${server%:*} "* ]] || systemctl disable "${server#*:}" >>"$log_dir/packages.log" 2>&1
    done
    if [ "$(trap -p EXIT)" = "trap -- 'rm -f /usr/sbin/policy-rc.d' EXIT" ]; then
        rm -f $policy
        trap - EXIT
    fi
}

build() {
    local dir=$1 log
    log=$log_dir/build-$(basename "$1").log
    shift
    mkdir -p "$dir"
    {
        { [ -x "$top/configure" ] && [ "$top/configure" -nt "$top/configure.ac" ]; } || (cd "$top" && ./autogen.sh)
    } >"$log" 2>&1 || give_up "autogen.sh failed:" "$log"
    (cd "$dir" && { [ -f Makefile ] || "$top/configure" --enable-werror --prefix=/usr --sysconfdir=/etc --localstatedir=/var \
        CFLAGS="${CFLAGS:--O2 -g1 -pipe}" "$@"; } && make -j"$(nproc)") >>"$log" 2>&1 ||
        give_up "the build in $dir failed:" "$log"
}

build_tests() { # DIR [MAKE-ARG...]
    make -C "$1" -j"$(nproc)" check TESTS= "${@:2}" >"$log_dir/build-tests.log" 2>&1 ||
        give_up "the tests do not build:" "$log_dir/build-tests.log"
}

count() { # NAME PASSED FAILED SKIPPED
    passed=$((passed + $2)) failed=$((failed + $3)) skipped=$((skipped + $4))
    printf '    %-60s %d passed, %d failed, %d skipped\n' "$1" "$2" "$3" "$4"
}

totals_in() { # LOG: prints PASSED FAILED SKIPPED from the line of lib.sh's finish, or nothing
    grep -aE '^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$' "$1" | awk 'END { if (NR) print $1, $3, $5 + 0 }'
}
