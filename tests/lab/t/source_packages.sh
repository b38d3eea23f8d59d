#!/bin/bash
# source_packages.sh - the sources, as a user obtains them, give packages that run the README's five commands.
#
#     source_packages.sh tarball      from `make dist', without autogen.sh; RPM packages are built from it too
#     source_packages.sh git          from a clone of the last commit
#
# Nothing is optimised, which saves most of the time.
. "$(dirname "$0")/../stories.sh"
tree=$scratch/holdfast
export CFLAGS=-O0 DEB_CFLAGS_SET=-O0 CCACHE_BASEDIR=$scratch
! command -v ccache >/dev/null || export CC="ccache gcc"

in_tree() { (cd "$tree" && sh -c "$1") >"$scratch/build.log" 2>&1 || { tail -20 "$scratch/build.log"; return 1; }; }
unpacked() {
    local name=holdfast-dist-$$ # other tests use the same built tree
    XZ_OPT=-0 make -C "$HOLDFAST_BUILD" dist distdir=$name && mv "$HOLDFAST_BUILD/$name.tar.xz" "$scratch" &&
        tar -C "$scratch" -xf "$scratch/$name.tar.xz" && mv "$scratch/$name" "$tree"
}
readme=$(sed -n '/^## Install it/,/^## /s/^    \(.*make deb\).*/\1/p' "$top/README.md")

case ${1:-} in
tarball)
    check "make dist gives a tarball" unpacked
    command=${readme#./autogen.sh && }
    ;;
git)
    [ -e "$top/.git" ] || { skip "a build from a git URL" "the tree is not a clone"; finish; }
    check "the tree is cloned" git clone "file://$top" "$tree"
    command=$readme
    ;;
*)
    echo "usage: $0 tarball|git" >&2
    exit 2
    ;;
esac
check "$command" in_tree "$command"
[ "$1" != tarball ] || check "make rpm" in_tree "make rpm RPMBUILD_FLAGS='--define \"optflags -O0\"'"
[ "$failed" = 0 ] || finish

HOLDFAST_PACKAGES=$tree/deb "$top/tests/lab/t/first_hour.sh" packages | sed 's/^/    /'
equal "the packages run the five commands" 0 "${PIPESTATUS[0]}"
finish
