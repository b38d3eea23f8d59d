#!/bin/bash
# zsh.sh - `make check`: tests completion in a real zsh on a terminal.
. "$(dirname "$0")/../lib.sh"

build=$(readlink -f "${HOLDFAST_BUILD:-.}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if ! command -v zsh >/dev/null; then
    skip "zsh completes" "it is not installed"
    finish
fi
mkdir "$work/bin"
ln -s "$build/holdfast" "$work/bin/holdfast"
cp "$top/tests/runner/compat.xml" "$work/cib.xml"

# ^G prints the completed line and exits.
cat >"$work/setup" <<SETUP
PS1=; PATH=$work/bin:\$PATH; export CIB_file=$work/cib.xml
fpath=($top/cli/zsh-completion \$fpath); autoload -Uz compinit; compinit -u -d $work/dump
show() { print -r -- "\$BUFFER" >$work/new; mv $work/new $work/line; exit }
zle -N show; bindkey '^G' show; bindkey '^I' complete-word; setopt no_beep
: >$work/ready
SETUP
cat >"$work/type" <<'TYPE'
await() { repeat 600; do [[ -e $1 ]] && return; sleep 0.1; done }
zmodload zsh/zpty
zpty typed "zsh -f -i"
zpty -w typed "source $1/setup"
await $1/ready
zpty -w -n typed "$2"$'\t\a'
await $1/line
TYPE
become() { # LINE
    rm -f "$work/line" "$work/ready"
    zsh -f "$work/type" "$work" "$1" >"$work/log" 2>&1
    cat "$work/line" || cat "$work/log"
}

equal "a command" "holdfast configure " "$(become 'holdfast config')"
equal "one of an area" "holdfast node standby " "$(become 'holdfast node standb')"
equal "a resource" "holdfast explain db-clone " "$(become 'holdfast explain db-')"
equal "a node behind it" "holdfast resource move ip n2 " "$(become 'holdfast resource move ip n2')"
equal "a parameter, with its value to come" "holdfast configure property symmetric-cluster=" \
    "$(become 'holdfast configure property symm')"
equal "an agent" "holdfast configure primitive x systemd:" "$(become 'holdfast configure primitive x syste')"
finish
