#!/bin/bash
# unsupported.sh [released] - a cluster warns about what it cannot run, leaves it alone, and fences nothing.
#
# With `released', version 0.2.0 first fails to run these resources, and is then upgraded.
# shellcheck disable=SC2317 # the functions are run by check and within
. "$(dirname "$0")/../stories.sh"

load() {
    hf n1 --force configure load update - 2>&1 <<'CRM'
primitive power stonith:fence_lab params pcmk_host_list="n1 n2"
primitive far ocf:pacemaker:remote params server=10.77.0.50 op monitor interval=1s
primitive vm ocf:heartbeat:Dummy meta remote-node=guest
primitive inside ocf:heartbeat:Dummy
bundle box podman image=none network ip-range-start=10.77.0.100 primitive inside
primitive app ocf:heartbeat:Dummy
location app-far app 100: far
CRM
}
is_running() { hf n1 resource locate "$1" | grep -w 'n[12]'; }
status_lacks() { local text; text=$(hf n1 status) && ! grep -E "$1" <<<"$text"; }
has_failed_stop() { on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep -E 'far_stop_0.*rc-code="[1-9]"'; }
nothing_is_fenced() {
    check "the cluster settles" settled n1 90
    check "nothing is unclean or failed" status_lacks 'UNCLEAN|FAILED'
    equal "no fencing was attempted" 0 "$(hf n1 fence history | grep -cE 'reboot|off')"
}

if [ "${1:-}" = released ]; then
    . "$top/tests/lab/released.sh"
    story "version 0.2.0 has tried to run them"
    choose_released 0.2.0 || { skip "an upgrade" "the tree has no history with version 0.2.0"; finish; }
    check "it is built" build_released
    check "this version is installed" install_today
    check "the lab is up" lab up --nodes 2 --fence --token 3000 --root "$scratch/released"
    within 30 "both nodes are members" online n1 n1 n2
    check "fencing is off at first" hf n1 configure property stonith-enabled=false
    check "they are configured" load
    within 60 "the connection's stop has failed" has_failed_stop
    for node in n2 n1; do # The agent runners keep running, and so keep the history.
        put_tree $node "$scratch/today"
        on $node pkill -KILL -x holdfastd
        await_exit $node holdfastd
        check "$node is upgraded" lab start $node
        within 30 "and joins" online $node n1 n2
    done
    check "the cluster settles" settled n1 90
    check "the failure is still stored" has_failed_stop
else
    story "remote nodes, guest nodes and bundles are configured"
    check "the lab is up" lab up --nodes 2 --fence --token 3000
    within 30 "both nodes are members" online n1 n1 n2
    check "fencing is off at first" hf n1 --wait=90 configure property stonith-enabled=false
    equal "configure warns about each" 3 "$(load | grep -cE 'warning: (far|vm|box): .*not supported')"
fi

story "fencing is enabled"
check "the option is set" hf n1 configure property stonith-enabled=true
within 30 "an ordinary resource runs" is_running app
within 30 "the virtual machine runs" is_running vm
nothing_is_fenced
equal "check names each" 3 "$(hf n1 --json check | grep -c '"code": "unsupported-feature"')"
if [ -z "${1:-}" ]; then
    equal "no agent ran for them" "app power vm" \
        "$(on n1 /usr/libexec/holdfast/compat/cibadmin -Q | grep -o '<lrm_resource id="[^"]*' | cut -d'"' -f2 | sort -u | xargs)"
    check "simulate still schedules them" grep -E 'Start +far' <<<"$(hf n1 simulate -LR)"
fi

story "they are deleted"
check "the command succeeds" hf n1 --force configure delete app-far far vm box inside
nothing_is_fenced
check "no trace remains" status_lacks 'Remote|ORPHAN|not supported'
finish
