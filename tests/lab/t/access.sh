#!/bin/bash
# access.sh - ACL roles apply on every access path, and secrets never appear in logs, the history, process arguments or
# reports.
. "$(dirname "$0")/../stories.sh"

as() { on "$2" runuser -u "$1" -- "${@:3}"; } # USER NODE CMD...
hfas() { as "$1" n1 holdfast "${@:2}"; }      # USER ARG...

users() { # NODE
    on "$1" sh -s <<'SH'
for u in ann op web most mallory; do
    useradd --no-create-home --home-dir /home/$u --groups haclient $u && install -d -o $u /home/$u || exit 1
done
groupadd webbers && usermod -aG webbers web
SH
}

talker() { # NODE: installs an agent that prints its secrets when it fails
    on "$1" sh -c 'mkdir -p /usr/lib/ocf/resource.d/lab && cat >/usr/lib/ocf/resource.d/lab/talker &&
        chmod 755 /usr/lib/ocf/resource.d/lab/talker' <<'AGENT'
#!/bin/sh
case $1 in
meta-data) cat <<'XML' ;;
<?xml version="1.0"?>
<resource-agent name="talker"><version>1.0</version><longdesc lang="en">Fails.</longdesc>
<shortdesc lang="en">Fails</shortdesc><parameters>
<parameter name="pin" private="1"><longdesc lang="en">PIN</longdesc><shortdesc lang="en">PIN</shortdesc><content type="string"/></parameter>
<parameter name="password"><longdesc lang="en">Word</longdesc><shortdesc lang="en">Word</shortdesc><content type="string"/></parameter>
</parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>
XML
start)
    echo "tried $OCF_RESKEY_password and $OCF_RESKEY_pin"
    echo "ocf-exit-reason:no login with $OCF_RESKEY_password, PIN $OCF_RESKEY_pin" >&2
    exit 1 ;;
monitor) exit 7 ;;
esac
AGENT
}

loud() { # NODE: restarts its daemons with the most verbose logging
    on "$1" sh -s <<'SH'
daemon=$(readlink "/proc/$(pgrep -ox holdfastd)/exe") runner=$(readlink "/proc/$(pgrep -ox holdfast-runner)/exe")
for d in holdfastd holdfast-runner; do # in this order, for the first starts the second
    pkill -KILL -x $d
    while pgrep -x $d >/dev/null; do sleep 0.1; done
done
setsid "$runner" -f -v >>/var/log/holdfast/holdfast-runner.log 2>&1 </dev/null &
setsid "$daemon" -f -v -d /var/lib/holdfast >>/var/log/holdfast/holdfastd.log 2>&1 </dev/null &
SH
}

story "two nodes, users, an agent that talks, and daemons that log everything"
check "the lab is up" lab up --nodes 2 --fence --lease 3000 --token 3000
[ "$failed" = 0 ] || finish
for n in n1 n2; do
    check "users on $n" users $n
    talker $n
    loud $n
done
for n in n2 n1; do within 60 "$n is back in the cluster" online $n n1 n2; done
check "a configuration" hf n1 --force --wait=60 configure load update - <<'CRM'
primitive power stonith:fence_lab params socket=/mnt/power.sock password=geheim-fence
primitive d1 ocf:heartbeat:Dummy params fake=covered op monitor interval=10s
primitive d2 ocf:heartbeat:Dummy params fake=plain op monitor interval=10s
alert trap /usr/bin/true attributes trap_community=geheim-community to a
role viewer read xpath:/cib deny xpath:"//primitive[@id='d1']//nvpair[@name='fake']/@value" \
    deny xpath:"//nvpair[contains(@name, 'pass')]" deny type:alert
role operator read xpath:/cib write meta:d2:target-role write type:rsc_location
role web write ref:d2
role almost write xpath:/cib deny ref:power
acl_target ann viewer
acl_target op operator
acl_target most almost
acl_group webbers web
property enable-acl=true
CRM
[ "$failed" = 0 ] || finish

story "testing an alert requires permission to write it"
refute "a reader may not" hfas op alert test trap
refute "nor a user from whom it is hidden" hfas ann alert test
check "a writer may" hfas most alert test trap

# --- secrets ---

story "secrets on every way in"
check "on a command line" hf n1 --force configure primitive t ocf:lab:talker params pin=geheim-pin password=geheim-word \
    meta target-role=Stopped
check "changed" hf n1 resource param t set pin geheim-pin2
check "and once more" hf n1 resource param t set password geheim-word2
refute "in a command that fails" hf n1 resource param nobody set password geheim-failed
check "of a node" hf n1 node attribute n1 set token geheim-node
check "until it boots" hf n1 node status-attr n1 set apikey geheim-status
on n1 holdfast resource start t
told() { hf n1 resource operations | grep -q 't on n.*no login with '; }
within 60 "the agent told what it knows" told
on n1 holdfast --wait=60 resource stop t
hf n1 resource start t --wait=3 >/dev/null 2>&1

while read -r command; do
    # shellcheck disable=SC2086
    for json in '' --json; do
        refute "holdfast $command $json" sh -c 'lab exec n1 holdfast "$@" 2>&1 | grep geheim' sh $command $json
    done
done <<'COMMANDS'
status
status full
history
history events
history log
history resource t
history revisions
configure history
configure diff 2
resource operations
resource scores
explain t
fence history
cluster health
simulate
COMMANDS
for n in n1 n2; do
    refute "a log of $n" on $n grep -r geheim /var/log
    check "$n keeps them where only root reads" on $n sh -c '
        ! find /var/lib /run /var/tmp -xdev -type f -perm /007 \( ! -path "/var/tmp/*" -o -newer /run/lab/init \) \
            -exec grep -l geheim {} + 2>/dev/null | grep .'
done
check "a report" hf n1 report /root/report.tar.gz
refute "has none" on n1 sh -c 'cd /root && tar xzf report.tar.gz && grep -r geheim report*/'
on n1 pkill -STOP -x holdfastd
on n1 sh -c 'holdfast resource param t set pin geheim-argument >/dev/null 2>&1 &'
# A process can overwrite its arguments only after it has started.
waits_masked() { on n1 pgrep -af 'resource param t set pin' >"$scratch/waiting" && ! grep geheim "$scratch/waiting"; }
within 10 "a command that waits for the daemon has none in its arguments" waits_masked
on n1 pkill -CONT -x holdfastd
within 30 "the cluster is whole" online n1 n1 n2

check "what only fails is deleted" hf n1 --force --wait=60 configure delete t

# --- reading ---

story "a user who may not see a value sees it nowhere"
while read -r command; do
    # shellcheck disable=SC2086
    refute "ann: $command" sh -c 'lab exec n1 runuser -u ann -- "$@" 2>&1 | grep -E "covered|geheim-(word|fence|community)"' sh $command
done <<'COMMANDS'
holdfast configure show
holdfast configure show xml
holdfast configure show --json
holdfast configure diff 1
holdfast configure diff 2 --json
holdfast history
holdfast history log
holdfast status full --json
holdfast explain d1
holdfast resource param d1 show fake
holdfast simulate --json
holdfast resource operations
/usr/local/libexec/holdfast/compat/cibadmin -Q
/usr/libexec/holdfast/compat/cibadmin -Q
COMMANDS
check "ann sees the rest" sh -c 'lab exec n1 runuser -u ann -- holdfast configure show | grep "fake=plain"'
check "the status, too" sh -c 'lab exec n1 runuser -u ann -- holdfast status | grep "d1.*Started"'
refute "mallory, who has no role, sees no resource" sh -c 'lab exec n1 runuser -u mallory -- holdfast status | grep d1'
refute "nor the configuration" sh -c 'lab exec n1 runuser -u mallory -- holdfast configure show | grep d1'
check "web sees d2 by the role of a group" sh -c 'lab exec n1 runuser -u web -- holdfast configure show | grep "primitive d2"'
refute "and nothing else" sh -c 'lab exec n1 runuser -u web -- holdfast configure show | grep d1'

# --- writing ---

story "an operator changes what the role says, and nothing else by any way"
settled n1 60 >/dev/null
check "stops d2" hfas op --wait=60 resource stop d2
check "starts d2" hfas op --wait=60 resource start d2
check "says where d1 runs" hfas op --wait=60 configure location there d1 5: n2
check "moves d2" hfas op --wait=60 resource move d2 n1
check "and gives it back" hfas op --wait=60 resource clear d2
on n1 sh -c 'echo "resource meta d2 set priority 7" >/home/web/batch'
check "web, who sees a part only, commits in the shell" on n1 sh -c 'runuser -u web -- holdfast configure </home/web/batch'
equal "and it is so" 7 "$(hf n1 resource meta d2 show priority)"
hf n1 configure show xml >"$scratch/before"
on n1 sh -c 'echo "primitive new ocf:heartbeat:Dummy" >/home/op/new.crm; echo "resource stop d1" >/home/op/batch'
while read -r who command; do
    # shellcheck disable=SC2086
    check "$who may not: $command" exits 3 hfas $who --force $command
done <<'COMMANDS'
op resource stop d1
op resource param d2 set fake x
op resource meta d2 set priority 3
op resource cleanup d1
op resource refresh
op resource failcount d1 set n1 2
op node standby n1
op node attribute n1 set rack 1
op node status-attr n1 set rack 1
op node maintenance n1
op maintenance on
op configure property no-quorum-policy=ignore
op configure load update /home/op/new.crm
op configure delete d1
op configure rollback 2
op fence node n2
op cluster stop n2
op site ticket grant T
ann resource stop d2
ann configure location here d1 5: n2
mallory resource stop d2
mallory configure primitive new ocf:heartbeat:Dummy
mallory resource cleanup
web resource stop d1
web resource cleanup d1
most resource param power set socket /tmp/x
most configure delete power
COMMANDS
hf n1 configure show xml >"$scratch/after"
check "nothing has changed" cmp "$scratch/before" "$scratch/after"
check "n2 is there, and was not fenced" online n1 n1 n2
check "web has d2 cleaned up" hfas web --wait=60 resource cleanup d2
check "and changes its parameter" hfas web --force --wait=60 resource param d2 set fake other
check "who may write all but one thing changes the rest" hfas most --wait=60 configure property no-quorum-policy=freeze
finish
