#!/bin/bash
# repository.sh SUITE RELEASE - fresh machines of a Debian suite install from the apt repository of a release, and run the
# README's five commands. RELEASE is the directory that `make release` wrote. Needs root.
#
# The lab's machines cannot reach Debian's mirror. They get a local repository with the dependencies, which are not installed.
. "$(dirname "$0")/../../portability/common.sh"
. "$top/tests/portability/roots.sh"
[[ $# = 2 && -d $2/apt ]] || { echo "usage: repository.sh SUITE RELEASE" >&2; exit 2; }
need debootstrap unshare dpkg-scanpackages
suite=$1 release=$(realpath "$2") root=$work/$1-machine
mirror=/var/local/mirror
logs=${LAB_KEEP_LOGS:-$work}/repository-$suite
mkdir -p "$logs"

inside() { # COMMAND...
    "$top/tests/portability/enter" --bind "$top" /srv/holdfast --bind "$release" /srv/release --bind "$logs" /srv/logs "$root" "$@"
}

install_lab() {
    inside env DEBIAN_FRONTEND=noninteractive sh -ec 'apt-get -q update
        apt-get -qy --no-install-recommends install systemd dbus python3 iproute2 nftables procps curl'
}

mirror_dependencies() {
    inside sh -ec "mkdir -p $mirror/partial
        apt-get -qy -o Dir::Cache::Archives=$mirror --download-only install /srv/release/apt/pool/holdfast_*.deb \
            /srv/release/apt/pool/holdfast-arbiter_*.deb haproxy
        rm -rf $mirror/holdfast* /etc/apt/sources.list.d/* /var/lib/apt/lists/*
        echo 'deb [trusted=yes] file:$mirror ./' >/etc/apt/sources.list" &&
        (cd "$root$mirror" && dpkg-scanpackages . >Packages)
}

story "Debian $suite"
stage "is installed" fresh_root "$suite" "$root" || finish
stage "with the programs of the lab" install_lab || finish
stage "Debian has the dependencies of the packages" mirror_dependencies || finish
refute "the system has no Holdfast, corosync or HAProxy" grep -E '^Package: (holdfast|corosync|libqb|haproxy)' "$root/var/lib/dpkg/status"

# The labs' disks are in memory, as under tests/check. A lab of bare machines ignores HOLDFAST_ROOT, but stories.sh requires it.
inside env HOLDFAST_ROOT=/ HOLDFAST_LAB_DIR=/tmp/labs LAB_KEEP_LOGS=/srv/logs HOLDFAST_PATIENCE="${HOLDFAST_PATIENCE:-1}" sh -ec '
    mkdir /tmp/labs; mount -t tmpfs -o mode=755 labs /tmp/labs
    exec /srv/holdfast/tests/lab/t/first_hour.sh repository /srv/release' | sed -u 's/^/    /'
equal "the packages run the five commands" 0 "${PIPESTATUS[0]}"
finish
