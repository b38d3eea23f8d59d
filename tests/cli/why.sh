#!/bin/bash
# why.sh - `make check`: typical problems in simulated clusters.  `explain` must name the true cause first, `status`
# must mention the problem, and the suggested command must fix it.
#
# tests/lab/t/why.sh covers the problems that need real agents, fence devices and lock servers.
program=$(readlink -f ./holdfast)
tests=$(cd "$(dirname "$0")" && pwd)
export OCF_ROOT=$tests/ocf LC_ALL=C TZ=UTC CIB_file=cib.xml
unset EDITOR HOME
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0 passed=0 skipped=

holdfast() { "$program" "$@"; }

fail() {
    failed=$((failed + 1))
    printf 'FAILED  %s: %s\n' "$name" "$1"
    holdfast explain "$resource" | head -12 | sed 's/^/        | /'
    holdfast status | sed -n '/^Stopped or/,/^$/p' | sed 's/^/        | /'
}

# Simulates transitions until the cluster has settled.
settle() {
    for _ in 1 2 3; do # the scheduler reacts to a failure in its next run
        holdfast simulate -x cib.xml -S -O after.xml "$@" >simulated 2>&1 && mv after.xml cib.xml || return
        grep -q 'Executing Cluster Transition' simulated || return 0
    done
}

# OPTION... [+ OPTION... | + run COMMAND...]...: applies these steps in order
happen() {
    local options=()
    for word in "$@" +; do
        if [ "$word" != + ]; then options+=("$word"); continue; fi
        if [ "${options[0]:-}" = run ]; then "${options[@]:1}" >simulated 2>&1; else settle "${options[@]}"; fi || return
        options=()
    done
}

# The first cause in the text of `explain`, and its remedy.
first_cause() { holdfast explain "$1" | awk '/^ +-?(INFINITY|[0-9]+)  / { if (n++) exit; print } n && /hint: /' ; }

# NAME RESOURCE[@NODE] "CAUSE" "REMEDY" [WHAT-HAPPENS...], with the configuration on standard input.  CAUSE and REMEDY
# are extended regular expressions; a remedy that works on a CIB file is run, and must start the resource (on NODE).
trouble() {
    name=$1 asked=$2 resource=${2%@*}
    local cause=$3 remedy=$4 said typed node=
    shift 4
    [ "$asked" = "$resource" ] || node=${asked#*@}
    cat >cib.xml <<'XML'
<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>
XML
    { printf 'node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\n'; cat; } | holdfast --force configure >out 2>&1 ||
        { fail "the configuration is refused: $(cat out)"; return; }
    happen --node-up n1 --node-up n2 "$@" || { fail "it cannot be simulated: $(tail -3 simulated)"; return; }
    [ -z "${EDIT:-}" ] || sed -i "$EDIT" cib.xml
    said=$(first_cause "$asked")
    head -n 1 <<<"$said" | grep -qE -- "$cause" || { fail "the first cause is not '$cause'"; return; }
    holdfast status | grep -E "why $resource(:[0-9]+)? is " | grep -qE -- "$cause" || { fail "status does not say why"; return; }
    typed=$(sed -n 's/^ *hint: //p' <<<"$said")
    grep -qE -- "^($remedy)$" <<<"$typed" || { fail "the remedy is not '$remedy'"; return; }
    case $typed in
    '' | *' resource cleanup '* | *' site ticket '* | *' fence confirm '* | *' VALUE'* | ssh*) ;; # these need a real cluster
    *)
        (eval "$typed") >out 2>&1 || { fail "the remedy is refused: $(cat out)"; return; }
        settle || { fail "it cannot be simulated: $(tail -3 simulated)"; return; }
        holdfast resource locate "$resource" | grep -qE "^${node:-n[12]}$" || { fail "the remedy does not fix it"; return; }
        ;;
    esac
    passed=$((passed + 1))
}

# --- requested by an administrator ---

trouble "the group is stopped" b 'group g is set to be stopped \(target-role=Stopped\)' 'holdfast resource start g' <<'CRM'
primitive a Dummy
primitive b Dummy
group g a b meta target-role=Stopped
CRM
trouble "an earlier member is stopped" c 'resource a is set to be stopped.*c comes after b in group g' 'holdfast resource start a' <<'CRM'
primitive a Dummy meta target-role=Stopped
primitive b Dummy
primitive c Dummy
group g a b c
CRM
trouble "a running group is stopped" b 'group g is set to be stopped' 'holdfast resource start g' + run holdfast resource stop g + <<'CRM'
primitive a Dummy
primitive b Dummy meta target-role=Started
group g a b
CRM
for constraint in 'colocation with inf: a' 'order after Mandatory:'; do
    for primary in g db; do
        trouble "$constraint $primary, in a stopped group" a 'group g is set to be stopped.*a depends on' 'holdfast resource start g' <<CRM
primitive disk Dummy
primitive db Dummy
group g disk db meta target-role=Stopped
primitive a Dummy
$constraint $primary $([[ $constraint != order* ]] || echo a)
CRM
    done
done
trouble "it needs a group whose last member is stopped" a 'resource db is set to be stopped' 'holdfast resource start db' <<'CRM'
primitive disk Dummy
primitive db Dummy meta target-role=Stopped
group g disk db
primitive a Dummy
colocation with inf: a g
order after Mandatory: g a
CRM
trouble "it needs a stopped clone" a 'clone c is set to be stopped.*a depends on c' 'holdfast resource start c' <<'CRM'
primitive db Dummy
clone c db meta target-role=Stopped
primitive a Dummy
colocation with inf: a c
CRM
trouble "a member of a cloned group is stopped" b 'resource b is set to be stopped' 'holdfast resource start b' <<'CRM'
primitive a Dummy
primitive b Dummy meta target-role=Stopped
group g a b
clone c g
CRM
trouble "its promotion needs a stopped clone" webs 'clone c is set to be stopped' 'holdfast resource start c' <<'CRM'
primitive proxy Dummy
clone c proxy meta target-role=Stopped
primitive web ocf:pacemaker:Stateful
clone webs web meta promotable=true
location l webs role=Promoted 5: n1
colocation with inf: webs:Promoted c
CRM
trouble "all resources are stopped" a 'stop-all-resources' 'holdfast configure property stop-all-resources=false' <<'CRM'
property stop-all-resources=true
primitive a Dummy
CRM
trouble "the cluster is in maintenance" a 'maintenance-mode' 'holdfast configure property maintenance-mode=false' <<'CRM'
property maintenance-mode=true
primitive a Dummy
location l a 100: n1
CRM
trouble "a resource is in maintenance" a 'resource a is in maintenance' 'holdfast resource maintenance a off' <<'CRM'
primitive a Dummy meta maintenance=true
CRM
trouble "the group is not managed" b 'group g is not managed' 'holdfast resource manage g' <<'CRM'
primitive a Dummy
primitive b Dummy
group g a b meta is-managed=false
location l g 100: n1
CRM
trouble "the clone is not managed" c 'not managed' 'holdfast resource manage c' <<'CRM'
primitive a Dummy
clone c a meta is-managed=false
CRM
trouble "both nodes are in standby" a 'the node is in standby' 'holdfast node online n1' <<'CRM'
node 1: n1 attributes standby=on
node 2: n2 attributes standby=on
primitive a Dummy
location l a 100: n1
CRM
trouble "the node that it is wanted on is in standby" a@n1 'the node is in standby' 'holdfast node online n1' <<'CRM'
node 1: n1 attributes standby=on
primitive a Dummy
location l a 100: n1
CRM
trouble "both nodes are in maintenance" a 'the node is in maintenance' 'holdfast node ready n1' <<'CRM'
node 1: n1 attributes maintenance=true
node 2: n2 attributes maintenance=true
primitive a Dummy
CRM

# --- moves and bans that were forgotten ---

trouble "it was banned everywhere" a 'cli-ban-a-on-n1' 'holdfast resource clear a' <<'CRM'
primitive a Dummy
location cli-ban-a-on-n1 a -inf: n1
location cli-ban-a-on-n2 a -inf: n2
CRM
trouble "a member of a group was banned" b 'cli-ban-b-on-n1' 'holdfast resource clear (b|g)' <<'CRM'
primitive a Dummy
primitive b Dummy
group g a b
location cli-ban-b-on-n1 b -inf: n1
location cli-ban-b-on-n2 b -inf: n2
CRM
trouble "a forgotten move keeps it from where it is wanted" a@n1 'cli-prefer-a' 'holdfast resource clear a' <<'CRM'
primitive a Dummy
location l a 100: n1
location cli-prefer-a a inf: n2
CRM

# --- constraints ---

trouble "a location forbids each node" a 'never' 'holdfast configure delete never' <<'CRM'
primitive a Dummy
location never a rule -inf: #uname ne n9
CRM
trouble "a rule asks for an attribute that no node has" a 'with-net.*pingd' 'holdfast configure delete with-net' <<'CRM'
primitive a Dummy
location with-net a rule -inf: not_defined pingd or pingd lt 1
CRM
trouble "no location lets it run" a 'symmetric-cluster=false' 'holdfast configure location a-on-n1 a 0: n1' <<'CRM'
property symmetric-cluster=false
primitive a Dummy
CRM
trouble "it has to be where a stopped one is" a 'db.*to be stopped' 'holdfast resource start db' <<'CRM'
primitive db Dummy meta target-role=Stopped
primitive a Dummy
colocation with-db inf: a db
CRM
trouble "it starts after a stopped one" a 'db.*to be stopped' 'holdfast resource start db' <<'CRM'
primitive db Dummy meta target-role=Stopped
primitive a Dummy
order after-db Mandatory: db a
CRM
trouble "it has to be where a stopped one is, and so on" a 'disk.*to be stopped' 'holdfast resource start disk' <<'CRM'
primitive disk Dummy meta target-role=Stopped
primitive db Dummy
primitive a Dummy
colocation db-disk inf: db disk
colocation a-db inf: a db
order disk-db Mandatory: disk db
CRM
trouble "two that must not be together, and one node" a 'n2: the node is in standby' 'holdfast node online n2' <<'CRM'
node 2: n2 attributes standby=on
primitive db Dummy meta priority=10
primitive a Dummy
colocation apart -inf: a db
CRM
trouble "there is no room" a 'no room: cpu=4' 'holdfast node utilization n1 set cpu [0-9]+' <<'CRM'
property placement-strategy=utilization
node 1: n1 utilization cpu=2
node 2: n2 utilization cpu=1
primitive a Dummy utilization cpu=4
CRM
trouble "a clone may have no instance" c 'clone-max=0' 'holdfast resource meta c set clone-max 1' <<'CRM'
primitive a Dummy
clone c a meta clone-max=0
CRM
trouble "a ticket is missing" a 'ticket site is not granted' 'holdfast site ticket grant site' <<'CRM'
primitive a Dummy
rsc_ticket t site: a
CRM
trouble "a node is ill" a 'health is red' "holdfast node attribute n1 delete '#health-disk'" <<'CRM'
property node-health-strategy=migrate-on-red
node 1: n1 attributes #health-disk=red
node 2: n2 attributes #health-disk=red
primitive a Dummy
CRM
trouble "it likes where it is more than where it is wanted" a@n1 'weighs more|stickiness' 'holdfast resource move a n1' -d n1 + -u n1 <<'CRM'
primitive a Dummy meta resource-stickiness=1000
location l a 100: n1
CRM

# --- fencing ---

trouble "fencing without a device" a 'no fence device' 'holdfast configure property stonith-enabled=false  # or .*' <<'CRM'
property stonith-enabled=true
primitive a Dummy
CRM

lost='/node_state.*n2/s/in_ccm="true"/in_ccm="false"/'
# REASON: n2 is lost, and fencing it has failed for this reason and is being retried
unfenced() {
    local event='<fence-event id="%s" action="reboot" target="n2" state="%s" time="1" reason="%s"/>'
    # shellcheck disable=SC2059
    printf "$lost;s|</status>|<fence-history>$event$event</fence-history>&|" 1 failed "$1" 2 pending ''
}
fence_device() {
    cat <<'CRM'
property stonith-enabled=true
primitive power stonith:fence_nowhere params ip=10.0.0.9 password=x pcmk_host_list="n1 n2"
primitive a Dummy
location l a 100: n2
CRM
}
EDIT=$(unfenced 'power: failed on n1: Unable to connect/login to fencing device') \
    trouble "the login of the fence device is refused" a 'n2: the node must be fenced.*Unable to connect/login' \
    'holdfast resource param power set password VALUE' < <(fence_device)
EDIT=$(unfenced 'power: timed out on n1') trouble "the fence device takes too long" a 'n2: the node must be fenced.*timed out on n1' \
    'holdfast resource param power set pcmk_reboot_timeout 180s' < <(fence_device)
EDIT=$(unfenced 'power: failed on n1: /usr/sbin/fence_nowhere: No such file or directory') \
    trouble "the fence agent is not installed" a 'n2: .*fence_nowhere: No such file or directory .the fence agent is not installed' \
    'holdfast fence confirm n2 # Warning: .*' < <(fence_device)

# --- a node that is waited for ---

left() { # EXPECTED: n2 is in maintenance because its daemon is gone
    printf '/node_state.*n2/{s/expected="[a-z]*"/expected="%s"/;s|$|%s|}' "$1" '<transient_attributes id="2"><instance_attributes id="s2"><nvpair id="s21" name="maintenance" value="true"\/><nvpair id="s22" name="left-alone" value="true"\/><\/instance_attributes><\/transient_attributes>'
}
EDIT=$(left down) trouble "a node left with something that runs" a 'n2: the node left' 'ssh root@n2 holdfast cluster start # .*fence confirm n2.*' <<'CRM'
primitive a Dummy
location l a 100: n2
CRM
EDIT=$(left member) trouble "a node's daemon is gone" a "n2: the node's daemon" 'ssh root@n2 systemctl start holdfastd' <<'CRM'
primitive a Dummy
location l a 100: n2
CRM

# --- what failed ---

trouble "it fails to start everywhere" a 'start failed' 'holdfast resource cleanup a' -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
primitive a Dummy
CRM
trouble "the first of a group fails, the second is asked for" b 'a.*start failed' 'holdfast resource cleanup g' -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
primitive a Dummy
primitive b Dummy
group g a b
CRM
trouble "it has to be where a failed one is" a 'db.*start failed' 'holdfast resource cleanup db' -F db_start_0@n1=1 -F db_start_0@n2=1 <<'CRM'
primitive db Dummy
primitive a Dummy
colocation with-db inf: a db
CRM
trouble "it starts after a failed one" a 'db.*start failed' 'holdfast resource cleanup db' -F db_start_0@n1=1 -F db_start_0@n2=1 <<'CRM'
primitive db Dummy
primitive a Dummy
order after-db Mandatory: db a
CRM
trouble "an instance of a clone fails on one node" c@n2 'start failed' 'holdfast resource cleanup c' -F a_start_0@n2=1 <<'CRM'
primitive a Dummy
clone c a
CRM
trouble "it could not be stopped" a 'stop failed' 'holdfast resource cleanup a' + run holdfast resource stop a + -F a_stop_0@n1=1 <<'CRM'
primitive a Dummy
CRM

# REASON: sets the exit reason of the failed operations
said() { printf '/rc-code="1"/s|exit-reason="[^"]*"|exit-reason="%s"|' "$1"; }
EDIT=$(said 'socat is missing; hint: install socat') trouble "the agent has a hint" a 'start failed: socat is missing; it is retried' \
    "install socat, then run 'holdfast resource cleanup a'" -F a_start_0@n1=1 -F a_start_0@n2=1 <<<"primitive a Dummy"
blamed() { # NAME PARAMETER=VALUE WHAT-THE-AGENT-SAYS
    EDIT=$(said "$3") trouble "$1" a "$3" "holdfast resource param a set ${2%%=*} VALUE" -F a_start_0@n1=1 -F a_start_0@n2=1 \
        <<<"primitive a ocf:heartbeat:Dummy params $2"
}
blamed "a gateway is in another network" gateway=10.66.0.1 'Gateway address 10.66.0.1 is unreachable.'
blamed "an address is in no network of the node" ip=10.99.0.1 'Unable to find nic or netmask.'
blamed "a program is not there" binfile=/usr/bin/nope 'nohup /usr/bin/nope could not be started'
EDIT=$(said 'write /var/lib/db/log: No space left on device') trouble "a disk is full" a \
    'write /var/lib/db/log: No space left on device' 'holdfast resource cleanup a' -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
primitive a Dummy
CRM

# The remedy must name the operation as it is configured.
late='/rc-code="1"/{s/op-status="[0-9]*"/op-status="2"/;s/exit-reason="[^"]*"//}'
EDIT=$late trouble "a start takes too long" a 'start failed: the operation did not complete in time' \
    'holdfast configure set a.start.timeout 90s && holdfast resource cleanup a' -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
primitive a Dummy op start interval=0 timeout=30s op monitor interval=10s timeout=5s
CRM

EDIT="$late;"'/rc-code="1"/s/exec-time="[0-9]*"/exec-time="60012"/' trouble "a start uses up its default timeout" a 'did not complete in time' \
    'holdfast configure set a.start.timeout 180s && holdfast resource cleanup a' -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
op_defaults timeout=60s
primitive a Dummy
CRM
EDIT=${late/'exit-reason="[^"]*"//'/'exit-reason="[^"]*"/exit-reason="it was interrupted; hint: see the lock servers"/'} \
    trouble "a start is interrupted" a 'start failed: it was interrupted' "see the lock servers, then run 'holdfast resource cleanup a'" \
    -F a_start_0@n1=1 -F a_start_0@n2=1 <<'CRM'
primitive a Dummy
CRM

# --- VIP faults that the guards report ---

# FAULT: of the VIP vip, on both nodes
unfit() {
    printf '/node_state.*n[12]/s|$|<transient_attributes id="t"><instance_attributes id="s"><nvpair id="v" name="holdfast-unfit-vip" value="no %s"/></instance_attributes></transient_attributes>|' "$1"
}
address() {
    cat <<'CRM'
primitive vip ocf:holdfast:VIP params ip=10.0.0.9 nic=eth1
clone vip-clone vip meta promotable=true
CRM
}
EDIT=$late trouble "the start of a VIP times out" vip-clone 'start failed: the operation did not complete in time' \
    "make sure that holdfast-guard runs on n[12], then run 'holdfast resource cleanup vip-clone'" \
    -F vip_start_0@n1=1 -F vip_start_0@n2=1 < <(address)
EDIT=$(unfit 'there is no network interface eth1') trouble "the interface of an address is missing" vip-clone \
    'no network interface eth1' 'holdfast resource param vip set nic VALUE # unless the address is mistyped' < <(address)
EDIT=$(unfit 'eth1 is down') trouble "the link of an address is down" vip-clone 'eth1 is down' 'ssh root@n1 ip link set eth1 up' < <(address)
EDIT=$(unfit 'eth1 has no IPv4 address of its own to send adverts from') trouble "its interface has no address" vip-clone \
    'eth1 has no IPv4 address' 'ssh root@n1 ip address add VALUE dev eth1' < <(address)
EDIT=$(unfit '10.0.0.9 is in use by another machine, with the MAC address 02:00:00:00:00:fa') trouble "another machine has the address" \
    vip-clone '10.0.0.9 is in use by another machine.*02:00:00:00:00:fa' 'holdfast resource param vip set ip VALUE' < <(address)

# --- node names that contain each other ---

name="n1 is unpromoted while n10 is promoted" resource=webs
holdfast --force configure >out 2>&1 <<'CRM'
node 10: n10
primitive web ocf:pacemaker:Stateful
clone webs web meta promotable=true
location l webs role=Promoted 5: n10
CRM
settle --node-up n10
if holdfast explain webs | grep -q 'promoted on n10; unpromoted on .*n1'; then passed=$((passed + 1)); else fail "n1 is not listed"; fi

# --- moves ---

# A resource is moved to a node on which the resource that it is colocated with has failed.
trouble "a proxy fails on one node" proxies@n2 'start failed' 'holdfast resource cleanup proxies' -F proxy_start_0@n2=5 <<'CRM'
primitive web ocf:pacemaker:Stateful
clone webs web meta promotable=true interleave=true
primitive proxy Dummy
clone proxies proxy meta interleave=true
colocation beside 1000: webs:Promoted proxies
location l webs role=Promoted 5: n1
CRM
name="a move away from the proxy" resource=webs
cp cib.xml failed.xml
# Imitates the coordinator before a retry: the failure is cleared, but the proxy is still not running.
tried_again() { python3 - <<'PY'
import xml.etree.ElementTree as tree
cib = tree.parse("cib.xml")
state = next(node for node in cib.iter("node_state") if node.get("uname") == "n2")
for parent in state.iter():
    for child in list(parent):
        if child.get("id", "").startswith("proxy") or child.get("name", "").split("-")[0] in ("fail", "last"):
            parent.remove(child)
cib.write("cib.xml")
start = tree.SubElement(tree.SubElement(next(state.iter("lrm_resources")), "lrm_resource", id="proxy", type="Dummy",
                        **{"class": "ocf", "provider": "heartbeat"}), "lrm_rsc_op", id="proxy_last_0", operation="start",
                        operation_key="proxy_start_0", interval="0")
key = "9:9:0:00000000-0000-4000-8000-000000000000"
for name, value in {"call-id": "99", "rc-code": "193", "op-status": "-1", "transition-key": key, "transition-magic": "-1:193;" + key,
                    "last-rc-change": "1700000000", "crm_feature_set": "3.19.0"}.items():
    start.set(name, value)
cib.write("starting.xml")
for name, value in {"rc-code": "1", "op-status": "0", "transition-magic": "0:1;" + key}.items():
    start.set(name, value)
cib.write("stopping.xml")
PY
}
states='cib starting stopping'
if command -v python3 >/dev/null; then tried_again; else
    echo "skipped $name while it is tried again (python3 is not installed)"
    states='' skipped=3
fi
for now in $states; do
    [ "$now" = cib ] || cp "$now.xml" cib.xml
    if holdfast resource move web n2 >out 2>&1; then fail "is not refused while the proxy is tried again ($now)"
    else passed=$((passed + 1)); fi
done
cp failed.xml cib.xml
if holdfast resource move web n2 >out 2>&1; then fail "is not refused"
elif ! grep -qz "proxies.*n2.*start failed.*--force" out; then fail "is refused with other words: $(cat out)"
elif ! holdfast --force resource move web n2 >out 2>&1; then fail "is refused with --force: $(cat out)"
else passed=$((passed + 1)); fi

echo "$passed passed, $failed failed${skipped:+, $skipped skipped}"
[ $failed = 0 ]
