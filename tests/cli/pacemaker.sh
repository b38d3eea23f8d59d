#!/bin/bash
# pacemaker.sh - `make check`: Pacemaker's own programs accept what `holdfast export' writes.
. "$(dirname "$0")/../lib.sh"

program=$(readlink -f "${HOLDFAST_BUILD:-.}/holdfast")
schema=/usr/share/pacemaker/pacemaker-3.9.rng
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ ! -x /usr/sbin/crm_verify ] || [ ! -e $schema ]; then
    skip "what is exported is a CIB of Pacemaker's" "it is not installed"
    finish
fi

holdfast() { CIB_file=$work/cib.xml "$program" --force "$@"; }

# crm_verify fails if Pacemaker finds an error in the configuration.
takes() { # FILE
    xmllint --noout --relaxng "$schema" "$1" 2>&1 && CIB_file='' /usr/sbin/crm_verify -V -x "$1"
}

cp "$top/tests/runner/compat.xml" "$work/cib.xml"
check "a configuration is exported" holdfast export "$work/export.xml"
check "Pacemaker takes it" takes "$work/export.xml"

# a VIP and its related resources, in syntax that is newer than Pacemaker 2.1.5
sed -n '/^> primitive vip/,/^> X/{/^> X/d;s/^> //;s/ no-quorum-policy=fence//;p}' "$top/tests/cli/export.t" >"$work/web.crm"
check "a load balancer is configured" holdfast configure load replace "$work/web.crm"
check "and exported" holdfast export "$work/export.xml"
check "Pacemaker takes it, too" takes "$work/export.xml"
check "and with its own agents" holdfast export --plain "$work/plain.xml"
check "as well" takes "$work/plain.xml"
refute "where no address is Holdfast's any more" grep -q 'type="VIP"' "$work/plain.xml"
finish
