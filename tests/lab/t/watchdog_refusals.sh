#!/bin/bash
# watchdog_refusals.sh - `holdfast watchdog' on nodes that cannot have one: a container, a released version, and an offline node.
#
# These machines share the host's kernel, so no case may reach a device.  watchdog.sh has the cases with softdog.
# shellcheck disable=SC2317
. "$(dirname "$0")/../stories.sh"
. "$(dirname "$0")/../released.sh"
need jq setpriv

as() { on n1 setpriv --reuid "$1" --regid haclient --clear-groups holdfast "${@:2}"; } # USER ARG...
differs() { hf n1 --json check | jq -e '.. | objects | select(.code? == "file-differs")'; }
agrees() { hf n1 --json check | jq -e '[.. | objects | .code?] | index("no-watchdog") and (index("file-differs") | not)'; }
warning() { hf n1 configure "$@" 2>&1 | grep -o 'cannot cover stops that may take [0-9]* s' || echo none; } # ARG...
add_setting() { on "$1" sh -c 'echo "$0" >>/etc/holdfast/guard.conf' "$2"; } # NODE LINE

choose_released 0.3.0 || { skip "a node of a released version" "git's history has no version 0.3.0"; finish; }
check "version 0.3.0 is built" build_released
check "the lab is up" lab up --nodes 2 --arbiter --lease 2000 --token 2000
check "a resource" hf n1 --wait=60 configure load update - <<'CRM'
property stonith-enabled=false
primitive d ocf:heartbeat:Dummy
CRM
[ "$failed" = 0 ] || finish

story "containers"
equal "a new cluster has no watchdog" $'n1: off\nn2: off' "$(hf n1 watchdog status)"
before=$(on n2 cat /etc/holdfast/guard.conf)
check "on fails" exits 1 hf n1 watchdog on
equal "each node says why, and the last line names them" "n1: off
  * this node is a container, so a watchdog would reset its host
    hint: use a fence device for this node, or run it in a virtual machine
n2: off
  * this node is a container, so a watchdog would reset its host
    hint: use a fence device for this node, or run it in a virtual machine
The command failed on n1, n2." "$(hf n1 watchdog on)"
equal "JSON has the named node only" '[["n2","off",false,null,true]]' \
    "$(hf n1 --json watchdog on --softdog n2 | jq -c '.nodes | map([.node, .state, .armed, .device, .problem != null])')"
check "off has nothing to do" hf n1 watchdog off
equal "guard.conf is unchanged" "$before" "$(on n2 cat /etc/holdfast/guard.conf)"

story "mistakes"
check "an unknown node" exits 3 hf n1 watchdog off n9
check "a timeout that is too short" exits 2 hf n1 watchdog on --timeout 5
check "one that a restart of the guard could exceed" says 'use at least 5s' hf n1 watchdog on --timeout 2s
refute "unless it is forced" says 'use at least' hf n1 --force watchdog on --timeout 2s
check "a timeout beyond max-hold" says 'set max-hold to at least 139s' hf n1 watchdog on --timeout 120s
refute "a timeout within it" says max-hold hf n1 watchdog on --timeout 40s
equal "a stop timeout beyond max-hold" 'cannot cover stops that may take 70 s' "$(warning set d.stop.timeout 70s)"
equal "one within it" none "$(warning set d.stop.timeout 30s)"
equal "another one within it" none "$(warning primitive e ocf:heartbeat:Dummy op stop timeout=35s)"
equal "a group of both" 'cannot cover stops that may take 65 s' "$(warning group g d e)"
equal "a gated resource beside them" 'cannot cover stops that may take 90 s' \
    "$(warning primitive f ocf:heartbeat:Dummy meta requires=lease gated=true target-role=Stopped op monitor interval=5s op stop timeout=90s)"
check "a device that is not a path" exits 2 hf n1 watchdog on --device '/dev/a b'
check "two devices" exits 2 hf n1 watchdog on --softdog --device=/dev/watchdog

story "users"
on n1 useradd --no-create-home ann
check "a member of haclient may see the state" as ann watchdog status
check "but may not change it" exits 3 as ann watchdog off
check "ACLs are enabled" hf n1 configure load update - <<'CRM'
role viewer read xpath:/cib
acl_target ann viewer
property enable-acl=true
CRM
check "a restricted user may not ask the nodes" exits 3 as ann watchdog status

story "guard.conf"
add_setting n1 'watchdog = /nowhere/watchdog0'
add_setting n2 'watchdog = /nowhere/watchdog1'
add_setting n2 'watchdog-timeout = 30s'
check "different watchdogs are not a difference" agrees
check "status notices the edit" says 'does not match the watchdog' hf n1 watchdog status
add_setting n2 'pins = /sys/fs/bpf/holdfast'
check "another setting is a difference" differs
for n in n1 n2; do on $n sed -i '/^watchdog/d; /^pins/d' /etc/holdfast/guard.conf; done

story "an offline node, and a released version"
check "n2 gets the programs of version 0.3.0" put_tree n2 "$scratch/released"
lab off n2 >/dev/null
within 60 "n1 is alone" online n1 n1
check "status reports n2" says 'the node is offline' hf n1 watchdog status
check "a command for n1 alone succeeds" hf n1 watchdog off n1
lab on n2
within 60 "n2 is back" online n1 n1 n2
check "it needs an upgrade" says 'a version of Holdfast without this command' hf n1 watchdog off
check "its guard.conf equals that of n1" agrees
finish
