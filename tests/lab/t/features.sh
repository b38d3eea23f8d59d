#!/bin/bash
# features.sh [CASE...] - runs the features of the CIB that have no test of their own; see doc/cib-features.md.
#
# The agent keeps a file RESOURCE@NODE for each running resource in a directory that both nodes share.
# shellcheck disable=SC2317 # the cases are called by name
. "$(dirname "$0")/../stories.sh"
share=${HOLDFAST_LAB_DIR:-/tmp/holdfast-lab}/$LAB/share

program() { put "$1" "$2" && on "$1" chmod 755 "$2"; } # NODE FILE
install_programs() { # NODE
    program "$1" /usr/lib/ocf/resource.d/lab/f <<'AGENT'
#!/bin/sh
name=$OCF_RESOURCE_INSTANCE@$OCF_RESKEY_CRM_meta_on_node
state=/mnt/running/$name
if [ "$1" = meta-data ]; then
    echo '<resource-agent name="f"><version>1.1</version><parameters><parameter name="word"/></parameters><actions/></resource-agent>'
    exit
fi
echo "$1 $name word=$OCF_RESKEY_word timeout=$OCF_RESKEY_CRM_meta_timeout interval=${OCF_RESKEY_CRM_meta_interval:-0}" \
    "$OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation" >>/mnt/calls
! rm "/mnt/fail-$1-$name" 2>/dev/null || exit 1
case $1 in
start)
    [ "$OCF_RESKEY_word" != slow ] || { sleep 1; echo "end $name" >>/mnt/calls; }
    [ -z "$OCF_RESKEY_CRM_meta_promoted_max" ] || crm_master -l reboot -v "${name##*n}"
    : >"$state" ;;
demote) : >"$state" ;;
promote) echo promoted >"$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7; [ ! -s "$state" ] || exit 8 ;;
esac
AGENT
    program "$1" /etc/init.d/one <<'SCRIPT'
#!/bin/sh
state=/mnt/running/${0##*/}@$(uname -n)
case $1 in start) : >"$state" ;; stop) rm -f "$state" ;; status) [ -e "$state" ] || exit 3 ;; esac
SCRIPT
    on "$1" cp /etc/init.d/one /etc/init.d/two
    # A stand-in for the command that ocf:heartbeat:podman calls.
    program "$1" /usr/bin/podman <<'SCRIPT'
#!/bin/sh
state=/mnt/running/container@$(uname -n)
case $1 in
run) echo "podman $*" >>/mnt/calls; : >"$state" ;;
stop | rm) rm -f "$state" ;;
exec | inspect) [ -e "$state" ] && echo true || { echo 'Error: no such container' >&2; exit 125; } ;;
esac
SCRIPT
    program "$1" /usr/sbin/fence_storage <<'SCRIPT'
#!/bin/sh
eval "$(grep -E '^(action|nodename|key)=')"
case $action in
metadata) echo '<resource-agent name="fence_storage"><parameters/><actions><action name="on"/><action name="off"/></actions></resource-agent>' ;;
on) echo "unfence $nodename $key" >>/mnt/calls ;;
off) echo "refuse $nodename" >>/mnt/calls; exit 1 ;;
esac
SCRIPT
}

load() { check "configured: ${1:0:70}" change configure load update - <<<"$(printf '%s\n' "$@")"; }
run() { check "$*" change "$@"; }
change() { hf n1 --force "$@" && settled n1; } # --wait would fail if a resource is meant to stay stopped.
are_running() { [ "$(find "$share/running" -type f -printf '%f\n' | sort | xargs | tee /dev/stderr)" = "$*" ]; }
expect() { within 20 "running: ${*:-nothing}" are_running "$@"; }
called() { within 20 "called: $1" grep -E "^$1" "$share/calls"; }
not_called() { refute "not called: $1" grep -E "^$1" "$share/calls"; }
calls() { grep -E "^($1) " "$share/calls" | cut -d' ' -f"$2" | xargs; } # ACTIONS FIELDS
crash() { : >"$share/calls"; touch "$share/fail-monitor-$1"; }           # RESOURCE@NODE
watched='ocf:lab:f op monitor interval=1s'

# Each case starts without resources, and all resources prefer n1.
reset() {
    run configure load replace - <<'CRM'
node 1: n1
node 2: n2
property stonith-enabled=false
location home /.*/ 10: n1
CRM
    run resource cleanup
    expect
    : >"$share/calls"
}

case_classes() {
    load 'primitive one lsb:one' 'primitive two service:two' 'bundle box podman image=shop network port-mapping port=80'
    expect container@n1 one@n1 two@n1
    called 'podman run .*-p 80:80 .*shop'
}

case_reuse() {
    # shellcheck disable=SC2016 # $id is crm syntax
    load 'rsc_template t ocf:lab:f params $id=words word=shared' 'primitive a @t' 'primitive b ocf:lab:f params $id-ref=words' \
        'tag both a b' 'location away both 50: n2' 'op_defaults timeout=33s'
    expect a@n2 b@n2
    called 'start a@n2 word=shared timeout=33000'
    called 'start b@n2 word=shared'
    load 'rsc_defaults target-role=Stopped'
    expect
}

case_constraints() {
    load 'primitive '{a,b,c,d}' ocf:lab:f' 'group g b a' 'order sequence Mandatory: d c g' 'colocation apart -inf: g d' \
        'location hidden c resource-discovery=never -inf: n2' 'location fixed d inf: n1' 'rsc_ticket site key: d loss-policy=stop'
    expect
    run site ticket grant key
    expect a@n2 b@n2 c@n1 d@n1
    equal "in order" "d@n1 c@n1 b@n2 a@n2" "$(calls start 2)"
    not_called 'monitor c@n2'
    run site ticket revoke key
    expect
}

case_clones() {
    load 'primitive a ocf:lab:f' 'clone unique a meta globally-unique=true clone-max=2 clone-node-max=2' 'location one unique -inf: n2' \
        "primitive b $watched role=Promoted on-fail=demote" 'clone pair b meta promotable=true notify=true' \
        'location lead pair role=Promoted -inf: n1'
    expect a:0@n1 a:1@n1 b@n1 b@n2
    called 'notify b@n1 .*post-promote'
    crash b@n2
    called 'promote b@n2'
    equal "on-fail=demote does not stop it" "demote promote" "$(calls 'stop|demote|promote' 1)"
}

case_rules() {
    load 'primitive '{a,b}' ocf:lab:f' 'node 2: n2 attributes rack=7' 'location rack a rule 50: rack eq 7' \
        "location later b rule 50: #uname eq n2 and date gt $(date -u -d '+5 seconds' +%FT%TZ)"
    expect a@n2 b@n2
}

case_utilization() {
    load 'property placement-strategy=utilization' 'node 1: n1 utilization cpu=1' 'node 2: n2 utilization cpu=1' \
        'primitive a ocf:lab:f utilization cpu=1' 'primitive b ocf:lab:f utilization cpu=1 meta priority=1' \
        'primitive c ocf:lab:f utilization cpu=1 meta priority=2'
    expect b@n2 c@n1
}

case_nodes() {
    load 'property node-health-strategy=migrate-on-red' 'primitive a ocf:lab:f' 'primitive b ocf:lab:f meta allow-unhealthy-nodes=true' \
        'primitive c ocf:lab:f meta resource-stickiness=100'
    run node status-attr n1 set '#health-disk' red
    expect a@n2 b@n1 c@n2
    run node status-attr n1 delete '#health-disk'
    expect a@n1 b@n1 c@n2
    load 'node 2: n2:ping'
    expect a@n1 b@n1 c@n1
}

case_management() {
    touch "$share"/running/{a@n2,b@n2,c@n1,c@n2,d@n1,d@n2}
    load 'primitive a ocf:lab:f meta is-managed=false' 'primitive b ocf:lab:f meta maintenance=true' 'primitive c ocf:lab:f' \
        'primitive d ocf:lab:f meta multiple-active=block'
    expect a@n2 b@n2 c@n1 d@n1 d@n2
}

case_failures() {
    touch "$share/fail-start-a@n1"
    load 'property start-failure-is-fatal=false' 'primitive a ocf:lab:f' "primitive b $watched meta migration-threshold=1 failure-timeout=5s" \
        "primitive c $watched on-fail=stop" "primitive d $watched on-fail=restart-container meta container=a" \
        "primitive e $watched on-fail=standby"
    expect {a,b,c,d,e}@n1
    crash b@n1
    called 'start b@n2'
    called 'start b@n1'
    crash d@n1
    called 'start a@n1'
    crash c@n1
    expect {a,b,d,e}@n1
    crash e@n1
    expect {a,b,d,e}@n2
}

case_operations() {
    load "primitive a $watched role=Stopped op monitor interval=2s enabled=false op monitor interval=3s start-delay=1s \
        op monitor interval=4s interval-origin=2020-01-01 op start record-pending=false"
    called 'monitor a@n1 .*interval=3000'
    called 'monitor a@n1 .*interval=4000'
    not_called 'monitor .*interval=2000'
    touch "$share/running/a@n2"
    called 'stop a@n2'
}

case_options() {
    load 'property symmetric-cluster=false enable-startup-probes=false batch-limit=1' 'primitive '{a,b,c}' ocf:lab:f params word=slow' \
        'location home /^[ab]$/ 10: n1'
    expect a@n1 b@n1
    not_called monitor
    equal "one at a time" "start end start end" "$(calls 'start|end' 1)"
    load 'property stop-orphan-resources=false maintenance-mode=true stop-all-resources=true'
    run configure delete a
    expect a@n1 b@n1
    load 'property maintenance-mode=false'
    expect a@n1
}

case_unfencing() {
    local device='primitive disk stonith:fence_storage meta provides=unfencing params pcmk_host_list="n1 n2" pcmk_off_retries=1'
    load "$device key=1" 'primitive a ocf:lab:f' 'property stonith-enabled=true stonith-max-attempts=2'
    called 'unfence n2 1'
    equal "before the start" "unfence start" "$(grep -E '^(unfence |start a@)n1' "$share/calls" | cut -d' ' -f1 | uniq | xargs)"
    load "$device key=2"
    called 'unfence n2 2'
    run node status-attr n2 set terminate true
    equal "fencing is given up after two failures" "n2 n2" "$(calls refuse 2)"
    run node status-attr n2 delete terminate
}

fenced() { hf n1 fence history n2 | grep success; }
case_fencing() {
    run fence clear
    load 'primitive power stonith:fence_lab params pcmk_host_list="n1 n2"' "primitive a $watched on-fail=fence meta priority=5" \
        'location away a 50: n2' 'property stonith-enabled=true'
    crash a@n2
    within 60 "on-fail=fence resets the node" fenced
    within 60 "it comes back" online n1 n1 n2
    load 'property priority-fencing-delay=1h'
    expect a@n2
    run fence clear
    lab off n2
    within 60 "its loss is noticed" on n1 sh -c 'holdfast fence history n2 | grep pending'
    sleep 5
    refute "priority-fencing-delay holds the fencing back" fenced
}

check "the lab is up" lab up --nodes 2 --fence --token 3000
within 30 "both nodes are members" online n1 n1 n2
mkdir "$share/running"
install_programs n1
install_programs n2
[ $# != 0 ] || set -- classes reuse constraints clones rules utilization nodes management failures operations options unfencing fencing
for name; do
    story "$name"
    reset
    "case_$name"
done
finish
